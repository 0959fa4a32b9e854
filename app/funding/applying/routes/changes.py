"""Choosing what to change in an initiative, and declining what was granted."""

from flask import url_for

from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.queries import in_force
from app.funding.applications import domain, models, policies, queries
from app.funding.applications.domain.changes import TOPIC_HELP, Topic, declined
from app.funding.applications.routes import ONE, opened, pages, see_page, view
from app.funding.applying.forms import WHOLE_FORM, DeclineForm, TopicForm
from app.funding.applying.routes import see_part
from app.funding.applying.services import changes
from app.funding.applying.services import declines as services
from app.funding.initiatives import routes as initiative_routes
from app.funding.rulings import queries as ruling_queries
from app.kernel.core.actor import is_office
from app.kernel.core.errors import NotFound, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to


def to_change(application_id: int) -> tuple[models.Application, in_force.InForce | None]:
    """Return an application and its current terms; 404 unless office or owner's writer."""
    session, actor = db.session(), require_actor()
    found = queries.application(session, application_id)
    now = in_force.in_force(session, found)
    if is_office(actor, None):
        if not found.moved_in:
            opened(application_id, policies.READ_APPLICATION)
    elif now is None:
        opened(application_id, policies.WRITE_APPLICATION)
    elif not now.is_written_by(actor):
        raise NotFound
    return found, now


@pages.route(f"{ONE}/andra", methods=GET_POST)
@requires(policies.APPLY)
def change(application_id: int) -> ViewResponse:
    """Show an initiative's current terms, and begin a change on the chosen topic."""
    found, now = to_change(application_id)
    obstacle = in_force.obstacle(db.session(), found, now)
    form = TopicForm.offering(begun=bool(now and now.begun))
    if obstacle is None and form.topic.data == WHOLE_FORM:
        return redirect_to("applications.start", utgar_fran=found.id)
    if (
        obstacle is None
        and form.validate_on_submit()
        and (
            made := form.run_for_result(
                changes.begin_change,
                actor=require_actor(),
                application_id=found.id,
                topic=Topic(form.topic.data),
                on_paper=is_office(require_actor(), None),
            )
        )
    ):
        return see_part(made.id, "change", "Ansökan är påbörjad. Allt sparas medan du skriver.")
    session = db.session()
    drafts = agreement_queries.list_draft_changes(
        session, [now.applications[-1].id if now else found.id]
    )
    own = queries.readable(session, require_actor(), [one.id for one in drafts])
    initiative = initiative_routes.initiative_link(session, found.id, require_actor())
    return form.render(
        "funding/applying/change.html",
        drafts=[one for one in drafts if one.id in own],
        application=found,
        grant=now and now.grant,
        obstacle=obstacle and format_error(obstacle),
        helps={**TOPIC_HELP, WHOLE_FORM: "Hela ansökan öppnas med era tidigare svar."},
        on_paper=is_office(require_actor(), None),
        back=initiative.href
        if initiative
        else url_for("applications.workspace", application_id=found.id),
    )


@view(f"{ONE}/avsta", policies.DECLINE_GRANT, GET_POST)
def decline(found: models.Application, _: domain.Access) -> ViewResponse:
    """Ask for a reason, then record that the applicant declines the grant."""
    form = DeclineForm()
    if form.saves(services.decline, found):
        return see_page("applications.workspace", found.id, "Avståendet är registrerat.")
    table = declined(ruling_queries.granted_by_year(db.session(), [found.id]))
    return form.render("funding/applying/decline.html", application=found, comparison=table)
