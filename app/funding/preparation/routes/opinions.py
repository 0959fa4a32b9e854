"""Pages for group members: the opinions requested of them, and saving and sending one."""

from http import HTTPStatus

from flask import flash, make_response, redirect, render_template, request

from app.funding.applications import notifications, policies
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import OpinionState
from app.funding.applications.models import Application, Opinion
from app.funding.applications.routes import (
    ONE,
    application_view,
    build_reviewers_url,
    pages,
    redirect_to_page,
    redirect_to_reviewers_page,
)
from app.funding.casework.routes.workspace import render_reviewers_page
from app.funding.preparation import queries
from app.funding.preparation.domain import validate_stance
from app.funding.preparation.forms import OpinionForm, SendOpinionForm
from app.funding.preparation.routes.application_page import find_next_stop
from app.funding.preparation.routes.own_opinion import choose_opinion, list_stops
from app.funding.preparation.services.opinions.member_opinions import save_opinion, send_opinion
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, autosave_failed, autosave_ok, wants_json

_ONE = f"{ONE}/beredning/yttrande"


@pages.get("/yttranden")
@requires(policies.GIVE_OPINION)
def opinions() -> ViewResponse:
    """List the opinions requested of the user, open ones first."""
    requested = queries.list_requested_opinions(db.session(), require_actor().person_id, clock.today())
    waiting = [row for row in requested if row.waits]
    waiting.sort(key=lambda row: (row.by_when is None, row.by_when, row.preparation_id))
    return render_template(
        "funding/preparation/opinions.html",
        waiting=waiting,
        answered=[row for row in requested if not row.waits],
        sentences=application_queries.map_one_sentences(db.session(), [row.application_id for row in waiting]),
        today=clock.today(),
    )


@application_view(_ONE, policies.GIVE_OPINION, GET_POST)
def opinion(application: Application, access: Access) -> ViewResponse:
    """Save the opinion of the user's organisation. A GET leads to the application, where the form is."""
    actor = require_actor()
    round_ = db.or_404(queries.find_latest_round(db.session(), application.id))
    own_opinions = queries.list_own_opinions(db.session(), round_, actor.person_id)
    if not own_opinions:
        if wants_json() or policies.has_seat_in_body(actor, round_.body_id):
            raise NotFound
        # Her list and her e-mail link here even after her group has passed it on.
        flash(f"Ansökan har lämnats till {round_.group} för beredning.", "info")
        return redirect_to_reviewers_page(access)
    chosen = choose_opinion(own_opinions)
    if request.method != "POST":
        return redirect_to_reviewers_page(access, medlem=chosen.member_organisation_id)
    if "replaces" in request.form:
        return _replace(application, access, chosen)
    return _save_draft(application, access, chosen)


def _replace(application: Application, access: Access, sent: Opinion) -> ViewResponse:
    form = SendOpinionForm.for_opinion(sent)
    if not form.send(require_actor(), sent):
        return render_reviewers_page(application, access, form), form.error_status
    flash("Det nya svaret ersätter det tidigare.", "success")
    return redirect_to_reviewers_page(access, medlem=sent.member_organisation_id)


def _save_draft(application: Application, access: Access, chosen: Opinion) -> ViewResponse:
    form = OpinionForm.for_opinion(chosen)
    if form.validate_on_submit():
        for _ in form.save_attempts():
            save = form.with_number_explanation(notifications.get_screening_place(application), save_opinion)
            saved_opinion = form.run_for_result(
                save, actor=require_actor(), opinion_id=chosen.id, **form.service_kwargs
            )
        if saved_opinion and request.form.get("do") == "send":
            _validate_before_sending(application, saved_opinion, form)
        if saved_opinion and not form.summary_errors:
            return _respond_after_saving(access, saved_opinion, form)
    if wants_json():
        return autosave_failed(form)
    return render_reviewers_page(application, access, form), form.error_status


def _validate_before_sending(application: Application, saved_opinion: Opinion, form: OpinionForm) -> None:
    """Show on the form what is missing before sending; the draft stays saved."""
    form.rebase_on(saved_opinion.version_id)
    if not saved_opinion.ground:
        with form.catch_domain_errors():
            validate_stance(saved_opinion.stance, saved_opinion.ore, saved_opinion.text, application.applied_ore)


def _respond_after_saving(access: Access, saved_opinion: Opinion, form: OpinionForm) -> ViewResponse:
    if wants_json():
        return autosave_ok(form, version=saved_opinion.version_id)
    if request.form.get("do") == "send":
        return redirect_to_page("applications.opinion_send", access.application_id, opinion_id=saved_opinion.id)
    flash("Utkastet är sparat. Bara ni som företräder medlemmen ser det.", "success")
    return redirect_to_reviewers_page(access, medlem=saved_opinion.member_organisation_id)


@application_view(f"{_ONE}/<int:opinion_id>/skicka", policies.GIVE_OPINION, GET_POST)
def opinion_send(application: Application, access: Access, opinion_id: int) -> ViewResponse:
    """Show the opinion for a last review; on POST, send and lock it, and go on to the next that waits."""
    session = db.session()
    round_ = db.or_404(queries.find_latest_round(session, application.id))
    own_opinions = queries.list_own_opinions(session, round_, require_actor().person_id)
    own_opinion = db.or_404({candidate.id: candidate for candidate in own_opinions}.get(opinion_id))
    if own_opinion.state is not OpinionState.OPEN:
        flash(format_error(DomainError("opinion.locked")), "info")
        return redirect_to_reviewers_page(access, medlem=own_opinion.member_organisation_id)
    form = VersionForm(version=own_opinion.version_id)
    if form.is_stale():
        return redirect_to_page("applications.opinion_send", application.id, opinion_id=own_opinion.id)
    if not form.run_on_submit(send_opinion, opinion_id=own_opinion.id):
        back = build_reviewers_url(access, medlem=own_opinion.member_organisation_id)
        template = "funding/preparation/opinion_send.html"
        return form.render(template, application=application, opinion=own_opinion, back=back)
    name = application.title
    message = f"Jävet i {name} är anmält." if own_opinion.ground else f"Yttrandet om {name} är lämnat."
    if following := find_next_stop(list_stops(session, round_, own_opinion)):
        flash(f"{message} Här är nästa.", "success")
        return make_response(redirect(following.href, HTTPStatus.SEE_OTHER))
    flash(message, "success")
    return redirect_to_reviewers_page(access, medlem=own_opinion.member_organisation_id)
