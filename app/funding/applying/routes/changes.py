"""Choosing what to change in an initiative, and declining what was granted."""

from flask import request, url_for

from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.queries import in_force
from app.funding.applications import models, policies, queries
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.grant_changes import TOPIC_HELP, Topic, build_declined_table
from app.funding.applications.routes import ONE, application_view, get_application_or_404, pages, redirect_to_page
from app.funding.applying.forms import WHOLE_FORM, DeclineForm, TopicForm
from app.funding.applying.routes import redirect_to_section
from app.funding.applying.services import changes
from app.funding.applying.services import declines as services
from app.funding.initiatives import routes as initiative_routes
from app.funding.rulings import queries as ruling_queries
from app.kernel.core.actor import is_office
from app.kernel.core.errors import NotFound, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to


def get_changeable_or_404(application_id: int) -> tuple[models.Application, in_force.InForce | None]:
    """Return an application and its current terms; 404 unless office or owner's writer."""
    session, actor = db.session(), require_actor()
    application = queries.get_application(session, application_id)
    current = in_force.find_in_force_in_chain(session, application)
    if is_office(actor, None):
        if not application.moved_in:
            get_application_or_404(application_id, policies.READ_APPLICATION)
    elif current is None:
        get_application_or_404(application_id, policies.WRITE_APPLICATION)
    elif not current.is_written_by(actor):
        raise NotFound
    return application, current


@pages.route(f"{ONE}/andra", methods=GET_POST)
@requires(policies.APPLY)
def change(application_id: int) -> ViewResponse:
    """Show an initiative's current terms, and begin a change on the chosen topic."""
    application, current = get_changeable_or_404(application_id)
    obstacle = in_force.check_change_allowed(db.session(), application, current)
    form = TopicForm.with_choices(begun=bool(current and current.begun), on_paper=is_office(require_actor(), None))
    if not form.is_submitted() and request.args.get("amne") == Topic.END:
        form.topic.data = str(Topic.END)
    if obstacle is None and form.topic.data == WHOLE_FORM:
        return redirect_to("applications.start", utgar_fran=application.id)
    if (
        obstacle is None
        and form.validate_on_submit()
        and (
            draft := form.run_for_result(
                changes.begin_change,
                actor=require_actor(),
                application_id=application.id,
                topic=Topic(form.topic.data),
                on_paper=is_office(require_actor(), None),
            )
        )
    ):
        return redirect_to_section(draft.id, "change", "Ansökan är påbörjad. Allt sparas medan du skriver.")
    session = db.session()
    drafts = agreement_queries.list_draft_changes(session, [current.applications[-1].id if current else application.id])
    readable_ids = queries.filter_readable_ids(session, require_actor(), [candidate.id for candidate in drafts])
    initiative = initiative_routes.build_initiative_link(session, application.id, require_actor())
    return form.render(
        "funding/applying/change.html",
        drafts=[candidate for candidate in drafts if candidate.id in readable_ids],
        application=application,
        grant=current and current.grant,
        granted_id=current and current.applications[0].id,
        obstacle=obstacle and format_error(obstacle),
        helps={**TOPIC_HELP, WHOLE_FORM: "Hela ansökan öppnas med era tidigare svar."},
        on_paper=is_office(require_actor(), None),
        back=initiative.href if initiative else url_for("applications.workspace", application_id=application.id),
    )


@application_view(f"{ONE}/avsta", policies.DECLINE_GRANT, GET_POST)
def decline(application: models.Application, _: Access) -> ViewResponse:
    """Ask for a reason, then record that the applicant declines the grant."""
    form = DeclineForm()
    if form.save_on_submit(services.decline_grant, application):
        return redirect_to_page("applications.workspace", application.id, "Avståendet är registrerat.")
    table = build_declined_table(ruling_queries.sum_granted_by_year(db.session(), [application.id]))
    return form.render("funding/applying/decline.html", application=application, comparison=table)
