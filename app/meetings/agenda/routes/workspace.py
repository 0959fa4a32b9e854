"""A meeting's overview pages: its state, next step, missing things, follow-up and history."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import current_app, render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.register.domain import READ_REGISTER, CasePanel
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import ViewResponse, redirect_to
from app.kernel.mail.statuses import UNDELIVERED_STATES
from app.kernel.text.stepper import Step
from app.meetings.agenda import domain, policies, queries, services
from app.meetings.agenda.domain import MeetingState, Panel, PanelLack, journey
from app.meetings.agenda.domain.agenda import KIND_WORDS
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries import ItemRow, sending
from app.meetings.agenda.queries.meetings import MeetingWhole, StoryRow, meeting_of_case
from app.meetings.agenda.routes import may_open, meeting_for, pages, parts, replying
from app.meetings.agenda.routes.summons import opened
from app.meetings.agenda.services import by_link

if TYPE_CHECKING:
    from app.association.register.models import Case


_SENT = f"meeting.{domain.MeetingEvent.SUMMON}"
_PAPERS = "reading.papers"  # of a package above


def _called(session: Session, meeting: Meeting, actor: Actor) -> ViewResponse:
    """Render the page for a summoned user who has no seat today: only their own links."""
    panels = services.workspace_panels(session, meeting, actor)
    own = [link for panel in panels for link in panel.own]
    return render_template(
        "meetings/agenda/called.html",
        meeting=meeting,
        own=[*own, *replying.way_to_answer(meeting, actor.person_id)],
        papers=by_link.own_link(session, meeting, actor),
        term=organisation_queries.describe_term_gap(session, actor.person_id, clock.today()),
    )


@pages.get("/<day:day>")
@requires(policies.FOLLOW_SUMMONS)
def workspace(day: date) -> ViewResponse:
    """Show a meeting's overview; e-mails link here, so it also serves a user whose seat ended."""
    session, actor = db.session(), require_actor()
    meeting = queries.meeting_on(session, day)
    if not actor.may(READ_MEETINGS, meeting) and sending.was_called(
        session, meeting.id, actor.person_id
    ):
        return _called(session, meeting, actor)
    authorize(READ_MEETINGS, meeting)
    office = actor.may(PLAN_MEETINGS, meeting)
    reads = actor.may(READ_AGENDA, meeting)
    whole = sending.meeting_whole(session, meeting, written=office)
    days = (
        organisation_queries.get_charter(session).summons_days
        if meeting.state in domain.UNSENT
        else None
    )
    if reads and not office and whole.summonses:
        opened(whole.summonses[0].id)  # the e-mail links here, and the whole agenda is shown
    panels = services.workspace_panels(session, meeting, actor)
    answers, convener = replying.replies_part(whole, actor, office=office), meeting.convener
    said = answers["by_person"] if answers else {}
    # Answers are shown for the people that the forecast counts; a summons has only names.
    called = whole.sent.convened if whole.sent and not said else whole.convened
    next_ = _next(meeting, panels, office=office)
    return render_template(
        "meetings/agenda/workspace.html",
        meeting=meeting,
        whole=whole,
        office=office,
        reads=reads,
        open=meeting.state in domain.AGENDA_OPEN,
        has_begun=meeting.state in domain.AGENDA_OPEN and meeting.hours.begins <= clock.now(),
        state_word=domain.STATE_WORDS[meeting.state],
        state_mark=parts.STATE_MARKS[meeting.state],
        steps=_steps(whole, days),
        next=next_,
        missing=_missing(whole, panels, days, office=office)
        + (answers["lacks"] if answers else []),
        answers=answers,
        panels=[panel for panel in panels if panel.links]
        if meeting.state in domain.NOT_OVER
        else (),
        papers=reads
        and not (next_ and next_["endpoint"] == _PAPERS)
        and may_open(_PAPERS, meeting),
        may_wish=meeting.state in domain.AGENDA_OPEN and actor.may(policies.WISH_MATTER, meeting),
        kinds=KIND_WORDS,
        times=parts.times_of(whole.items, meeting.starts_at),
        marks=(office and parts.since_sent_of(whole).marks) or _added_late(whole.items),
        register=actor.may(READ_REGISTER),
        columns=replying.columns_of(called, said),
        convener=whole.sent.convener if whole.sent else convener.name if convener else "",
        called=len(called.everybody),
    )


def _steps(whole: MeetingWhole, days: int | None) -> tuple[Step, ...]:
    """Build the stepper's rows, with the dates of past and coming steps."""
    taken = {event: clock.local_date(at) for event, at in whole.story.taken.items()}
    if whole.summonses and whole.summonses[0].outside_on:
        taken[domain.MeetingEvent.SUMMON] = whole.summonses[0].outside_on
    is_afterwards = whole.meeting.case.opened_on > whole.meeting.held_on
    if is_afterwards:  # when it was entered says nothing about its planning
        taken.pop(domain.MeetingEvent.BEGIN_AGENDA, None)
    return journey.steps(
        whole.meeting.state,
        planned_on=None if is_afterwards else whole.meeting.case.opened_on,
        held_on=whole.meeting.day,
        summons_days=days,
        taken=taken,
    )


def _added_late(items: Sequence[ItemRow]) -> dict[int, str]:
    """Return a mark for each item that no summons has, once one has been sent."""
    sent = any(item.sent_as for item in items)
    return {item.id: "Tillagt efter kallelsen" for item in items if sent and not item.sent_as}


@pages.get("/<day:day>/efter")
@requires(READ_MEETINGS)
def after(day: date) -> ViewResponse:
    """Show what is done once the meeting is over: signatures, notices, extracts, corrections."""
    meeting = meeting_for(day, READ_MEETINGS)
    if meeting.state in domain.NOT_OVER:
        return redirect_to("meetings.workspace", day=day)
    panels = services.workspace_panels(db.session(), meeting, require_actor())
    return render_template(
        "meetings/agenda/after.html",
        meeting=meeting,
        next=_next(meeting, panels, office=require_actor().may(PLAN_MEETINGS, meeting)),
        missing=[lack for panel in panels for lack in panel.lacks],
        panels=[panel for panel in panels if panel.links],
    )


@pages.get("/<day:day>/handelser")
@requires(READ_MEETINGS)
def events(day: date) -> ViewResponse:
    """Show the meeting's history, newest first."""
    meeting, actor = meeting_for(day, READ_MEETINGS), require_actor()
    whole = sending.meeting_whole(db.session(), meeting, written=actor.may(PLAN_MEETINGS, meeting))
    everything = actor.may(READ_AGENDA, meeting)  # what was done to a draft is for its readers
    shown = [
        {"when": ui.date_and_time(e.at), "iso": e.at.isoformat(), "who": e.who, "text": e.sentence}
        for e in _story(whole)
        if everything or e.action.startswith("meeting.")
    ]
    return render_template("meetings/agenda/events.html", meeting=meeting, events=shown)


def _story(whole: MeetingWhole) -> tuple[StoryRow, ...]:
    """Return the meeting's events; a reader of the summons does not see later agenda edits."""
    events = whole.story.events  # the newest first
    if whole.sent is None:
        return events
    sent = next((n for n, one in enumerate(events) if one.action == _SENT), len(events))
    since = tuple(one for one in events[:sent] if not one.action.startswith(parts.AGENDA_ACTS))
    return since + events[sent:]


def _next(meeting: Meeting, panels: Sequence[Panel], *, office: bool) -> dict[str, Any] | None:
    called_off = meeting.calendar_sequence > 0
    found = journey.next_step(meeting.state, office=office, called_off=called_off)
    begins = journey.can_be_led(meeting.state, meeting.held_on, clock.today())
    if begins and policies.chairs_its_body(require_actor(), meeting):
        found = journey.LEAD
    if office and journey.awaits_minutes(meeting.state, meeting.hours.last_day, clock.today()):
        found = journey.RECORD_HELD
    if found is None or not may_open(found.endpoint, meeting):
        return None
    text = next((panel.next_text for panel in panels if panel.next_text), found.text)
    label = next((panel.next_label for panel in panels if panel.next_label), found.label)
    of_meeting = any("day" in r.arguments for r in current_app.url_map.iter_rules(found.endpoint))
    href = url_for(found.endpoint, day=meeting.day) if of_meeting else url_for(found.endpoint)
    # An action for the day of the meeting is not a primary button before that day.
    early = meeting.state is MeetingState.SUMMONED and clock.today() < meeting.held_on
    return {
        "label": label,
        "href": href,
        "text": text,
        "early": early and office,
        "endpoint": found.endpoint,
    }


def _missing(
    whole: MeetingWhole, panels: Sequence[Panel], days: int | None, *, office: bool
) -> list[PanelLack]:
    """List what the meeting lacks: everything for the office, the panels' part for others."""
    others = [lack for panel in panels for lack in panel.lacks]
    if not office:
        return others
    own = parts.put_right(whole.meeting, journey.lacks(parts.facts_of(whole, days)))
    return [*_unreached(whole), *own, *others]


def _unreached(whole: MeetingWhole) -> list[PanelLack]:
    """Warn of recipients whom the newest summons did not reach, until the meeting begins."""
    if whole.meeting.state not in domain.AGENDA_OPEN or not whole.summonses:
        return []
    names = [
        one.name for one in whole.summonses[0].recipients if one.letter.state in UNDELIVERED_STATES
    ]
    if not names:
        return []
    to = names[0] if len(names) == 1 else f"{len(names)} personer"
    text = f"Meddelandet med kallelsen kom inte fram till {to}"
    return [PanelLack(text, url_for("letters.index"), "late")]


def meeting_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel that links to the meeting whose records the case holds."""
    meeting = meeting_of_case(session, case.id)
    if meeting is None or not actor.may(READ_MEETINGS, meeting):
        return CasePanel()
    link = PanelLink(
        f"{meeting.body.name} {ui.short_date(meeting.day)}",
        url_for("meetings.workspace", day=meeting.day),
        state=domain.STATE_WORDS[meeting.state],
        kind=parts.STATE_MARKS[meeting.state],
    )
    return CasePanel("Sammanträde", (link,))
