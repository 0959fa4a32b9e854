"""Pages for a meeting that did not go as planned.

They undo an opening made by mistake, correct the day, record that the meeting could not be held, handle a lost
quorum, and adjourn to another day or call that off. An "obstacle" is the reason why an action would be refused, which
its page shows in advance.
"""

from datetime import date
from typing import TYPE_CHECKING
from zlib import crc32

from flask import flash, request

from app.association.accounts import queries as accounts_queries
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda.domain.items.pasted_agenda import quote_headings
from app.meetings.agenda.domain.meeting.change_notices import Audience, Recipient, list_names
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingState
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.meeting.notice_recipients import other_recipients
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.routes import get_authorized_meeting
from app.meetings.minutes import queries, routes
from app.meetings.minutes.domain.decision import outcomes
from app.meetings.minutes.domain.facts import WRITING_STATES, ParagraphFacts
from app.meetings.minutes.domain.lifecycle import adjournment_days
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.forms import interrupted_meeting as forms
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.lifecycle import adjournment_days as day_services
from app.meetings.minutes.services.lifecycle import date_correction, lost_quorum, not_held, undo_opening

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_UNOPENED = AGENDA_OPEN | {MeetingState.CANCELLED}


def _list_written(meeting: Meeting) -> tuple[list[ParagraphFacts], int]:
    """Return the §§ whose text would be dropped, and a checksum of them.

    The checksum is the form's version, so that the form is refused if more is written after the page was shown.
    """
    written = undo_opening.list_written(db.session(), meeting) if meeting.state in WRITING_STATES else []
    contents = [(paragraph.id, paragraph.version, other_texts) for paragraph, other_texts in written]
    checksum = crc32(repr(contents).encode()) % 10**9 + 1  # positive and small, like a version number
    return [paragraph for paragraph, _ in written], checksum


def _list_decided(meeting: Meeting) -> list[ParagraphFacts]:
    is_writing = meeting.state in WRITING_STATES
    return outcomes.list_decided(queries.load_minutes(db.session(), meeting.id)) if is_writing else []


def _format_obstacle(obstacle: DomainError | None) -> str:
    return format_error(obstacle) if obstacle else ""


@routes.pages.route("/<day:day>/angra-oppnandet", methods=GET_POST)
@requires(PLAN_MEETINGS)
def take_back_opening(day: date) -> ViewResponse:
    """Show which text would be dropped, and take back the opening. Safe to submit twice."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    if meeting.state in _UNOPENED:
        return redirect_to("meetings.workspace", day=day)
    written, version = _list_written(meeting)
    form = forms.DropMinutesForm(data={"version": version})
    if form.run_on_submit(undo_opening.take_back_opening, meeting=meeting):
        kept = " Det som var skrivet finns under Borttaget." if written else ""
        return flash_and_redirect(f"Öppnandet är ångrat.{kept}", "meetings.workspace", day=day)
    obstacle = _format_obstacle(undo_opening.find_obstacle(db.session(), meeting))
    return form.render(
        "meetings/minutes/take_back_opening.html",
        meeting=meeting,
        written=written,
        decided=_list_decided(meeting),
        obstacle=obstacle,
    )


@routes.pages.route("/<day:day>/ratta-dag", methods=GET_POST)
@requires(PLAN_MEETINGS)
def correct_day(day: date) -> ViewResponse:
    """Correct the first or the last day of an opened meeting."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    if meeting.state in _UNOPENED:
        return redirect_to("meetings.edit", day=day)
    session = db.session()
    is_adjourned = bool(queries.load_minutes(session, meeting.id).day_breaks)
    stored = {"held_on": meeting.held_on, "ends_on": meeting.hours.other_day, "version": meeting.version_id}
    form = forms.DayForm(data=stored)
    # An emptied last day means that the meeting ends on its first.
    ends_on = form.ends_on.data or form.held_on.data
    if form.run_on_submit(date_correction.correct_day, meeting=meeting, ends_on=ends_on):
        flash("Dagen är sparad.", "success")
        if meeting.held_on != stored["held_on"]:
            flash("Närvarolistan följer uppdragen den nya dagen. Kontrollera vilka som deltog.", "warning")
        return redirect_to("minutes.edit", day=meeting.day)
    return form.render(
        "meetings/minutes/correct_day.html",
        meeting=meeting,
        is_adjourned=is_adjourned,
        obstacle=_format_obstacle(date_correction.find_obstacle(session, meeting)),
    )


@routes.pages.route("/<day:day>/kunde-inte-hallas", methods=GET_POST)
@requires(PLAN_MEETINGS)
def record_not_held(day: date) -> ViewResponse:
    """Record that the meeting could not be held; a second click changes nothing."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    if meeting.state is MeetingState.CANCELLED:
        return redirect_to("meetings.workspace", day=day)
    session = db.session()
    written, version = _list_written(meeting)
    form = forms.NotHeldForm(data={"version": version, "came_ids": _list_preselected_ids(meeting)})
    names = {person.id: person.name for person in accounts_queries.list_people(session)}
    expected = not_held.list_expected(session, meeting)
    form.came_ids.choices = [(row.person_id, names.get(row.person_id) or row.person.name) for row in expected]
    if form.run_on_submit(not_held.record_not_held, meeting=meeting):
        message = "Det är registrerat att sammanträdet inte kunde hållas. Ärendena väntar på ett annat sammanträde."
        return flash_and_redirect(message, "meetings.workspace", day=day)
    obstacle = _format_obstacle(not_held.find_obstacle(session, meeting))
    return form.render(
        "meetings/minutes/not_held.html",
        meeting=meeting,
        written=written,
        decided=_list_decided(meeting),
        obstacle=obstacle,
    )


def _list_preselected_ids(meeting: Meeting) -> list[int]:
    """Return the people to preselect as having come: those marked as present, if they are too few for a quorum.

    Attendance with a quorum is ignored, since it may be only the default that the opening filled in.
    """
    facts = queries.load_minutes(db.session(), meeting.id) if meeting.state in WRITING_STATES else None
    if facts is None or not facts.paragraphs or facts.table.quorum(1).reached:
        return []
    return [person.person_id for person in facts.attendees if facts.table.ever_present(person)]


@routes.pages.post("/<day:day>/kunde-inte-hallas/angra")
@requires(PLAN_MEETINGS)
def undo_not_held(day: date) -> ViewResponse:
    """Undo that the meeting could not be held. Items that have been taken up elsewhere since are dropped, and named."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    if meeting.not_held_cause is None:
        return redirect_to("meetings.workspace", day=day)
    message = "Registreringen är ångrad."
    if headings := routes.run_in_transaction(not_held.undo_not_held, meeting):
        message += f" Följande har redan tagits upp och har därför tagits bort: {quote_headings(headings)}."
    return flash_and_redirect(message, "meetings.workspace", day=day)


@routes.pages.route("/<day:day>/protokoll/inte-beslutsfor", methods=GET_POST)
@requires(WRITE_MINUTES)
def no_quorum(day: date) -> ViewResponse:
    """Show the options when there is no quorum. A POST leaves the remaining items untreated."""
    meeting, facts = routes.load_writable_or_redirect(day)
    form = forms.UntreatedForm()
    form.from_paragraph_id.choices = list(forms.build_paragraph_choices(outcomes.list_untreatable(facts)).items())
    if form.run_on_submit(lost_quorum.leave_untreated, meeting=meeting):
        message = "Ärendena lämnas obehandlade. De läggs bland Väntande ärenden när protokollet är justerat."
        return flash_and_redirect(message, "minutes.edit", day=day)
    return form.render(
        "meetings/minutes/no_quorum.html",
        meeting=meeting,
        facts=facts,
        untreated=facts.spans(
            each.place
            for each in facts.paragraphs
            if each.outcome is Outcome.UNTREATED and not facts.is_never_reached(each.place)
        ),
        never_quorate=not any(facts.table.quorum(place).reached for place in facts.table.every),
    )


@routes.pages.post("/<day:day>/protokoll/inte-beslutsfor/angra")
@requires(WRITE_MINUTES)
def resume_treatment(day: date) -> ViewResponse:
    """Give the untreated §§ their decisions back."""
    meeting, _ = routes.load_writable_or_redirect(day)
    routes.run_in_transaction(lost_quorum.resume_treatment, meeting)
    return flash_and_redirect("Paragraferna har sina beslut igen. Läs igenom dem.", "minutes.edit", day=day)


@routes.pages.route("/<day:day>/protokoll/ajournera", methods=GET_POST)
@requires(WRITE_MINUTES)
def adjourn_to_day(day: date) -> ViewResponse:
    """Adjourn the meeting to another day, or correct the adjournment whose id is in the parameter ``andra``."""
    meeting, facts = routes.load_writable_or_redirect(day)
    if facts.called_off:
        return redirect_to("minutes.call_off_resumption", day=day)
    edited = next((each for each in facts.day_breaks if each.id == request.args.get("andra", type=int)), None)
    stored: dict[str, object] = {
        "starts_on": facts.day_of(len(facts.paragraphs)),
        "first_paragraph_id": request.args.get("paragraf", type=int),
    }
    if edited:
        stored = {name: getattr(edited, name) for name in ("starts_on", "starts_at", "resumes_on")}
        stored |= {"resumes_at": edited.ends_at, "first_paragraph_id": facts.at(edited.place).id}
    form = forms.DayAdjournmentForm(data=stored)
    form.first_paragraph_id.choices = [
        ("", "Välj paragraf"),
        *forms.build_paragraph_choices(facts.paragraphs[1:]).items(),
    ]
    if form.run_on_submit(day_services.adjourn_to_day, meeting=meeting, replaces_id=edited.id if edited else None):
        resumed = adjournment_days.format_moment(form.resumes_on.data, form.resumes_at.data)
        flash(f"Sammanträdet är ajournerat till {resumed}.", "success")
        flash(f"Anteckna under Närvaro vilka som deltar den {ui.long_date(form.resumes_on.data)}.", "info")
        return redirect_to("minutes.edit", day=day)
    is_ahead = meeting.state is MeetingState.IN_SESSION or meeting.hours.last_day >= clock.today()
    recipients = _list_recipients(meeting) if is_ahead else []
    return form.render(
        "meetings/minutes/adjourn_to_day.html",
        meeting=meeting,
        names=list_names(recipients, is_emailed=True),
        by_hand=list_names(recipients, is_emailed=False),
    )


def _list_recipients(meeting: Meeting) -> list[Recipient]:
    """List everybody who should be notified of the day that the meeting resumes."""
    summoned = deliveries.load_convened(db.session(), meeting).everybody
    recipients = [Recipient(Audience.SUMMONED, person.name, is_emailed=bool(person.email)) for person in summoned]
    for others in other_recipients(db.session(), meeting):
        recipients += others
    return recipients


@routes.pages.route("/<day:day>/protokoll/aterupptas-inte", methods=GET_POST)
@requires(WRITE_MINUTES)
def call_off_resumption(day: date) -> ViewResponse:
    """Record that an adjourned meeting does not resume, notify people of that, or undo it."""
    meeting, facts = routes.load_for_writer(day)
    # The adjournment that has been called off, or else the last one.
    day_break = facts.called_off or next(reversed(facts.day_breaks), None)
    if day_break is None or not (facts.writable or facts.called_off):
        return redirect_to("meetings.workspace", day=day)
    if request.form.get("do") == "undo":
        routes.run_in_transaction(day_services.undo_call_off, meeting)
        return flash_and_redirect("Ajourneringen gäller igen. Läs igenom paragraferna.", "minutes.edit", day=day)
    form = forms.CallOffForm()
    if form.run_on_submit(day_services.call_off_resumption, meeting=meeting):
        flash("Det är registrerat att sammanträdet inte återupptas.", "success")
        if not facts.called_off:
            flash("Ta bort närvaro som gällde den inställda dagen. Avsluta och lås sedan som vanligt.", "info")
        return redirect_to("minutes.edit" if facts.writable else "meetings.workspace", day=day)
    stored = draft_rows.find_called_off(db.session(), meeting.id)
    # ``is_known`` means that people have already been notified of the call-off.
    needs_notice = day_break.resumes_on >= clock.today() and not (stored and stored.is_known)
    recipients = _list_recipients(meeting) if needs_notice else []
    return form.render(
        "meetings/minutes/call_off_resumption.html",
        meeting=meeting,
        facts=facts,
        planned=adjournment_days.format_moment(day_break.resumes_on, day_break.ends_at),
        decided=outcomes.list_decided(facts, day_break.place),
        remaining=facts.span_of(day_break.place, len(facts.paragraphs)),
        names=list_names(recipients, is_emailed=True),
        by_hand=list_names(recipients, is_emailed=False),
    )
