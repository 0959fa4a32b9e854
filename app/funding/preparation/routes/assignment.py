"""Give applications to a group, and choose the meeting that takes them up."""

from datetime import timedelta

from flask import flash, request

from app.funding.applications import routes
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import ApplicationState, OpinionState
from app.funding.applications.models import Application, Preparation
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.preparation import queries
from app.funding.preparation.domain import describe_notified
from app.funding.preparation.forms.assignment import AssignForm, TimesForm
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.group_meeting import meetings, recipients
from app.funding.preparation.services.opinions import change_notices, next_group, rounds
from app.funding.preparation.services.opinions.personal_links import check_request
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import pluralize

_PAGE = f"{routes.ONE}/beredning"
_ASSIGNABLE = frozenset({ApplicationState.REGISTERED, ApplicationState.IN_PREPARATION})
_RECENT = timedelta(days=30)  # a meeting that was held this long ago is still offered for a round that has none


@routes.application_view(f"{_PAGE}/ny", HANDLE_APPLICATION, GET_POST)
def prepare(application: Application, _: Access) -> ViewResponse:
    """Give the application, and any others that are registered, to a group."""
    session, today = db.session(), clock.today()
    if application.state not in _ASSIGNABLE:
        raise NotFound
    groups = queries.list_groups(session)
    others = [row for row in queries.list_unassigned(session) if row.id != application.id]
    coming = meeting_queries.list_meetings_since(session, [body.id for body in groups], today)
    form = AssignForm.for_choices(groups, coming, others)
    if form.validate_on_submit() and (
        assigned := form.run_for_result(
            rounds.assign_together,
            actor=require_actor(),
            application_ids=[application.id, *map(int, dict.fromkeys(form.others.data or ()))],
            **form.service_kwargs,
        )
    ):
        return _redirect_after_assigning(assigned)
    return form.render(
        "funding/preparation/prepare.html",
        application=application,
        groups=groups,
        members={body.id: queries.list_seated_members(session, body_id=body.id, day=today) for body in groups},
        latest=queries.find_latest_round(session, application.id),
        send_check=check_request(session, application, [body.id for body in groups]),
    )


@routes.application_view(f"{_PAGE}/vidare", HANDLE_APPLICATION, routes.POST)
def preparation_pass_on(application: Application, _: Access) -> ViewResponse:
    """Pass the application to the next group."""
    was_on_agenda = application.state is ApplicationState.ON_AGENDA
    form, body_id = Form(), coerce_id(request.form.get("body_id", ""))
    round_ = form.run_for_result(
        next_group.pass_on, actor=require_actor(), application_id=application.id, body_id=body_id
    )
    if round_ is None:
        form.flash_errors()
        return routes.redirect_to_page("applications.workspace", application.id)
    if was_on_agenda:
        flash("Ärendet är borttaget från dagordningen. Är kallelsen skickad behöver den revideras.", "warning")
    return _redirect_after_assigning([round_])


def _redirect_after_assigning(assigned: list[Preparation]) -> ViewResponse:
    first = assigned[0]
    subject = pluralize(len(assigned), "Ansökan", "ansökningar")
    if first.awaits_summons:
        return _redirect_to_round(first, f"{subject} bereds av {first.group}. Skicka kallelsen, så får gruppen läsa.")
    if first.meeting_only:
        return _redirect_to_round(first, f"{subject} bereds av {first.group}. Ingen e-post har skickats.")
    members = pluralize(len(first.opinions), "en medlem är ombedd", "medlemmar är ombedda")
    return _redirect_to_round(first, f"{subject} bereds nu, och {members} att yttra sig.")


def _redirect_to_round(round_: Preparation, message: str) -> ViewResponse:
    if round_.meeting is None:
        return routes.redirect_to_page("applications.workspace", round_.application_id, message)
    return flash_and_redirect(message, "applications.group_meeting", meeting_id=round_.meeting.id)


@routes.application_view(f"{_PAGE}/tid", HANDLE_APPLICATION, GET_POST)
def preparation_times(application: Application, _: Access) -> ViewResponse:
    """Choose another meeting for the application, or change the due date for opinions."""
    session = db.session()
    round_ = queries.find_latest_round(session, application.id)
    if round_ is None or not round_.is_in_progress:
        raise NotFound
    form = TimesForm(obj=round_)
    recent = meeting_queries.list_meetings_since(session, [round_.body_id], clock.today() - _RECENT)
    form.offer_meetings([meeting for meeting in recent if meeting.id != round_.meeting_id])
    if meetings.find_meeting_that_follows(session, round_):
        form.warn_of_move(len(recipients.map_group_recipients(session, round_.body_id)))
    if form.validate_on_submit():
        notified = form.run_for_result(
            rounds.reschedule_round, actor=require_actor(), application_id=application.id, **form.service_kwargs
        )
        if not form.summary_errors:
            move = "" if notified is None else f"Gruppens möte är flyttat. {describe_notified(notified)}"
            return _redirect_to_round(round_, f"Tiden är sparad. {move}".strip())
    is_asked = not (round_.meeting_only or round_.awaits_summons)
    waiting = [row for row in round_.opinions if row.state is OpinionState.OPEN and is_asked]
    return form.render(
        "funding/preparation/preparation_times.html",
        application=application,
        round_=round_,
        asked=change_notices.list_people(session, round_, waiting),
    )


@routes.application_view(f"{_PAGE}/stallningstagande", HANDLE_APPLICATION)
def position(application: Application, _: Access) -> ViewResponse:
    """Lead to the application's place at the group's meeting, or first to the choice of a meeting."""
    round_ = db.or_404(queries.find_latest_round(db.session(), application.id))
    if round_.meeting_id:
        return redirect_to("applications.group_meeting", meeting_id=round_.meeting_id, _anchor=f"ansokan-{round_.id}")
    if not round_.is_in_progress:
        return routes.redirect_to_page("applications.workspace", application.id)
    flash("Ställningstagandet skrivs på gruppens möte. Ange vilken dag gruppen möts eller möttes.", "info")
    return routes.redirect_to_page("applications.preparation_times", application.id)
