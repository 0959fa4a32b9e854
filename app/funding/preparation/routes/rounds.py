"""The office's side of the preparation, and the preparatory groups' meetings."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING

from flask import render_template, request

from app.association.organisation import queries as organisation
from app.association.organisation.domain import BodyKind
from app.funding.applications import routes
from app.funding.applications.domain import OFFICE_WORDS, Access, ApplicationState
from app.funding.applications.models import Application, GroupMeeting, Preparation
from app.funding.applications.policies import (
    HANDLE_APPLICATION,
    KEEP_GROUPS,
    READ_GROUPS,
    READ_PREPARATION,
)
from app.funding.applications.queries import access
from app.funding.preparation import queries
from app.funding.preparation.documents import report_context
from app.funding.preparation.forms import (
    AssignForm,
    GroupMeetingForm,
    MatterForm,
    NewMeetingForm,
    PositionForm,
    ReasonForm,
    TimesForm,
)
from app.funding.preparation.services import opinions
from app.funding.preparation.services import rounds as services
from app.funding.preparation.services.briefs import brief, make_brief
from app.funding.preparation.services.opinions import may_see, notes_place
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.core.actor import is_auditor, is_office
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import pluralize

if TYPE_CHECKING:
    from app.association.organisation.models import Body


_PAGE = f"{routes.ONE}/beredning"
_ASSIGNABLE = frozenset({ApplicationState.REGISTERED, ApplicationState.IN_PREPARATION})


@routes.pages.get(_PAGE)
@requires(READ_PREPARATION)
def preparation(application_id: int) -> ViewResponse:
    """Show every round: who has answered, what they said, where the group stands."""
    return _preparation_page(*routes.opened(application_id, READ_PREPARATION), Form())


def _preparation_page(application: Application, access: Access, form: Form) -> ViewResponse:
    session, actor = db.session(), require_actor()
    found = queries.rounds(session, application.id)
    shown = [(one, may_see(session, actor=actor, access=access, round_=one)) for one in found]
    return form.render(
        "funding/preparation/preparation.html",
        application=application,
        state_word=OFFICE_WORDS[application.state],
        rounds=shown,
        meetings=[one for one in found if one.meeting_id and actor.may(READ_GROUPS, one.body_id)],
        office=actor.may(HANDLE_APPLICATION, access),
        has_proposal=ruling_queries.proposal(session, application.id) is not None,
        own=found and queries.own_opinions(session, found[0], actor.person_id),
        brief_shown=all(visible for _, visible in shown),
    )


def _in_state(application_id: int, *states: ApplicationState) -> Application:
    """Return the application when it is where the office's page belongs; raises NotFound."""
    application, _ = routes.opened(application_id, HANDLE_APPLICATION)
    if application.state not in states:
        raise NotFound
    return application


def _groups() -> list[Body]:
    found = organisation.bodies(db.session(), clock.today())
    return [body for body in found if body.kind is BodyKind.PREPARATORY]


@routes.pages.route(f"{_PAGE}/ny", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def prepare(application_id: int) -> ViewResponse:
    """Choose which group prepares the application, and by when."""
    application = _in_state(application_id, *_ASSIGNABLE)
    groups = _groups()
    form = AssignForm.for_bodies(groups)
    if form.validate_on_submit() and (
        made := form.run_for_result(
            services.assign,
            actor=require_actor(),
            application_id=application_id,
            body_id=int(form.body_id.data),
            meets_on=form.meets_on.data,
            due_on=form.due_on.data,
            meeting_only=bool(form.meeting_only.data),
            notify=True,
        )
    ):
        if made.meeting_only:
            message = f"Ansökan bereds av {made.group}. Ingen e-post har skickats."
            return routes.see_page("applications.preparation", application_id, message)
        asked = len(made.opinions)
        words = pluralize(asked, "en medlem", "medlemmar")
        told = f"Ansökan bereds nu, och {words} är ombedda att yttra sig."
        return routes.see_page("applications.preparation", application_id, told)
    session, today = db.session(), clock.today()
    return form.render(
        "funding/preparation/prepare.html",
        application=application,
        groups=groups,
        members={
            body.id: queries.seated_members(session, body_id=body.id, day=today) for body in groups
        },
        latest=queries.standing(session, application_id),
    )


@routes.pages.route(f"{_PAGE}/tid", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def preparation_times(application_id: int) -> ViewResponse:
    """Move the group's meeting or the last day for opinions."""
    application, standing = _open_round(application_id)
    form = TimesForm(obj=standing)
    if form.run_on_submit(services.reschedule, application_id=application_id):
        return routes.see_page("applications.preparation", application_id, "Tiden är ändrad.")
    page = "funding/preparation/preparation_times.html"
    return form.render(page, application=application, standing=standing)


def _open_round(application_id: int) -> tuple[Application, Preparation]:
    """Return an application that is prepared with the round that goes on; raises NotFound."""
    application = _in_state(application_id, ApplicationState.IN_PREPARATION)
    standing = queries.standing(db.session(), application_id)
    if standing is None or not standing.open:
        raise NotFound
    return application, standing


@routes.pages.route(f"{_PAGE}/stallningstagande", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def position(application_id: int) -> ViewResponse:
    """Write where the group stands, beside what its members have said."""
    application, standing = _open_round(application_id)
    form = PositionForm.for_round(standing)
    if form.saves(services.set_position, application):
        told = "Gruppens ställningstagande är sparat."
        return routes.see_page("applications.preparation", application_id, told)
    return form.render(
        "funding/preparation/position.html", application=application, standing=standing
    )


@routes.pages.route(f"{_PAGE}/utan", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def preparation_skip(application_id: int) -> ViewResponse:
    """Ask why, then send the application on to the board without preparation."""
    application = _in_state(application_id, ApplicationState.REGISTERED)
    form = ReasonForm()
    if form.saves(services.go_without, application):
        told = "Ansökan är klar för styrelsen, utan beredning."
        return routes.see_page("applications.workspace", application_id, told)
    return form.render("funding/preparation/preparation_skip.html", application=application)


@routes.view(f"{_PAGE}/klar", HANDLE_APPLICATION, routes.POST)
def preparation_close(application: Application, access: Access) -> ViewResponse:
    """End the preparation: the application is ready for the board."""
    form = Form()
    if form.run_service(services.close, actor=require_actor(), application_id=application.id):
        told = "Beredningen är klar. Ansökan väntar på att läggas på en dagordning."
        return routes.see_page("applications.workspace", application.id, told)
    return _preparation_page(application, access, form)


@routes.view(f"{_PAGE}/begar-igen", HANDLE_APPLICATION, routes.POST)
def preparation_request_again(application: Application, access: Access) -> ViewResponse:
    form = Form()
    if count := form.run_for_result(
        services.request_again, actor=require_actor(), application_id=application.id
    ):
        message = f"Begäran om yttrande skickas till {pluralize(count, 'en person', 'personer')}."
        return routes.see_page("applications.preparation", application.id, message)
    return _preparation_page(application, access, form)


@routes.view(f"{_PAGE}/ta-tillbaka", HANDLE_APPLICATION, routes.POST)
def preparation_take_back(application: Application, access: Access) -> ViewResponse:
    """Take the application back to its group."""
    form = Form()
    if form.run_service(services.take_back, actor=require_actor(), application_id=application.id):
        return routes.see_page("applications.preparation", application.id, "Ansökan bereds igen.")
    return _preparation_page(application, access, form)


@routes.pages.route(f"{_PAGE}/underlag", methods=GET_POST)
@requires(READ_PREPARATION)
def preparation_brief(application_id: int) -> ViewResponse:
    """Show the brief to the board as things stand, and make it in Word for the office."""
    session = db.session()
    application, access = _briefed(application_id)
    office = require_actor().may(HANDLE_APPLICATION, access)
    form = Form()
    if office and form.run_on_submit(make_brief, application_id=application_id):
        told = "Underlaget är gjort och registrerat i ärendet."
        return routes.see_page("applications.preparation_brief", application_id, told)
    stored_brief = queries.stored_brief(session, application.case_id or 0)
    shown = brief(session, application)
    return form.render(
        "funding/preparation/brief.html",
        application=application,
        d=shown,
        stored=stored_brief,
        same=stored_brief is not None and stored_brief.data == shown,
        office=office,
    )


def _briefed(application_id: int) -> tuple[Application, Access]:
    """Return the application for somebody who may see its members' opinions."""
    session = db.session()
    application, access = routes.opened(application_id, READ_PREPARATION)
    latest = queries.standing(session, application_id)
    if latest is not None and not may_see(
        session, actor=require_actor(), access=access, round_=latest
    ):
        raise NotFound
    return application, access


@routes.pages.get(f"{_PAGE}/underlag.docx")
@requires(READ_PREPARATION)
def preparation_document(application_id: int) -> ViewResponse:
    """Give the latest brief as it was made."""
    application, _ = _briefed(application_id)
    return routes.stored(queries.stored_brief(db.session(), application.case_id or 0))


_LIST = "/grupper"
_ONE = f"{_LIST}/<int:meeting_id>"


def _read(meeting_id: int) -> GroupMeeting:
    """Return a meeting for somebody who may read it; another group's does not exist."""
    found = queries.group_meeting(db.session(), meeting_id)
    if not require_actor().may(READ_GROUPS, found.body_id):
        raise NotFound
    return found


def _hidden(rounds: Iterable[Preparation]) -> frozenset[int]:
    """Return the rounds whose outcome waits for the person's own opinion (rule PREP)."""
    session, actor = db.session(), require_actor()
    if actor.may(KEEP_GROUPS):
        return frozenset()
    return frozenset(
        one.id
        for one in rounds
        if not may_see(session, actor=actor, access=access(session, one.application), round_=one)
    )


def _reported(meeting_id: int) -> GroupMeeting:
    """Return a meeting whose report the person may read: nothing in it waits for an opinion."""
    found = _read(meeting_id)
    if _hidden(queries.treated(db.session(), meeting_id)):
        raise NotFound
    return found


@routes.pages.get(_LIST)
@requires(READ_GROUPS)
def group_meetings() -> ViewResponse:
    """List the meetings of the groups that the person may read of."""
    session, actor = db.session(), require_actor()
    everything = is_office(actor, None) or is_auditor(actor, None)
    own = [body_id for _, body_id in sorted(actor.seats, key=str) if body_id is not None]
    return render_template(
        "funding/preparation/group_meetings.html",
        meetings=queries.group_meetings(session, None if everything else own),
        matters=queries.matters_by_meeting(session),
        today=clock.today(),
        may_keep=actor.may(KEEP_GROUPS),
    )


@routes.pages.route(f"{_LIST}/ny", methods=GET_POST)
@requires(KEEP_GROUPS)
def group_meeting_new() -> ViewResponse:
    """Note a meeting of a group."""
    form = NewMeetingForm.for_bodies(_groups())
    if form.validate_on_submit() and (
        made := form.run_for_result(
            opinions.create_meeting,
            actor=require_actor(),
            body_id=int(form.body_id.data),
            held_on=form.held_on.data or clock.today(),
            place=form.place.data or "",
        )
    ):
        return flash_and_redirect(
            "Mötet är upplagt.", "applications.group_meeting", meeting_id=made.id
        )
    return form.render("funding/preparation/group_meeting_new.html")


@routes.pages.route(_ONE, methods=GET_POST)
@requires(READ_GROUPS)
def group_meeting(meeting_id: int) -> ViewResponse:
    """Show a group's meeting, and save the office's notes from it."""
    meeting = _read(meeting_id)
    keeper = require_actor().may(KEEP_GROUPS)
    if request.method == "POST" and not keeper:
        raise NotFound
    seats = organisation.seats_at(db.session(), body_id=meeting.body_id, day=meeting.held_on)
    form = GroupMeetingForm.for_meeting(meeting, seats)
    save = form.explaining(notes_place(meeting_id), opinions.save_meeting)
    if form.run_on_submit(save, meeting_id=meeting_id):
        told = "Anteckningarna är sparade."
        return flash_and_redirect(told, "applications.group_meeting", meeting_id=meeting_id)
    return _meeting_page(meeting, form, keeper=keeper)


def _meeting_page(meeting: GroupMeeting, form: GroupMeetingForm, *, keeper: bool) -> ViewResponse:
    session = db.session()
    rounds = queries.treated(session, meeting.id)

    addable = queries.addable(session, meeting) if keeper else []
    return form.render(
        "funding/preparation/group_meeting.html",
        meeting=meeting,
        keeper=keeper,
        rounds=rounds,
        hidden=_hidden(rounds),
        matter_form=MatterForm.for_matters(addable) if addable else None,
    )


@routes.pages.post(f"{_ONE}/arende")
@requires(KEEP_GROUPS)
def group_matter(meeting_id: int) -> ViewResponse:
    """Take a matter up in the meeting, or off it."""
    do, _, number = request.form.get("do", "").partition(":")
    chosen = number or request.form.get("preparation_id", "")
    act = opinions.remove_matter if do == "remove" else opinions.add_matter
    with db.transaction() as session:
        act(session, actor=require_actor(), meeting_id=meeting_id, preparation_id=coerce_id(chosen))
    return redirect_to("applications.group_meeting", meeting_id=meeting_id, _anchor="arenden")


@routes.pages.route(f"{_ONE}/rapport", methods=GET_POST)
@requires(READ_GROUPS)
def group_report(meeting_id: int) -> ViewResponse:
    """Show the group's report as things stand, and make it in Word for the office."""
    meeting = _reported(meeting_id)
    keeper = require_actor().may(KEEP_GROUPS)
    form = Form()
    if keeper and form.run_on_submit(opinions.make_report, meeting_id=meeting_id):
        told = "Rapporten är gjord och registrerad."
        return flash_and_redirect(told, "applications.group_report", meeting_id=meeting_id)
    file = meeting.file_version
    shown = report_context(db.session(), meeting)
    return form.render(
        "funding/preparation/group_report.html",
        meeting=meeting,
        d=shown,
        file=file,
        same=file is not None and file.data == shown,
        keeper=keeper,
    )


@routes.pages.get(f"{_ONE}/rapport.docx")
@requires(READ_GROUPS)
def group_report_file(meeting_id: int) -> ViewResponse:
    """Give the group's report as it was made."""
    return routes.stored(_reported(meeting_id).file_version)
