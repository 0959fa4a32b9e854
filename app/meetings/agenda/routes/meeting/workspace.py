"""A meeting's overview pages: its state, next step, missing things, follow-up and history."""

from collections.abc import Sequence
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import current_app, render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.matters import CasePanel
from app.association.register.domain.permissions import READ_REGISTER
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import ViewResponse
from app.kernel.mail.statuses import UNDELIVERED_STATES
from app.meetings.agenda import policies, queries, services
from app.meetings.agenda.domain.items.agenda import KIND_WORDS
from app.meetings.agenda.domain.meeting import progress, states
from app.meetings.agenda.domain.meeting.change_notices import list_names
from app.meetings.agenda.domain.meeting.panels import Panel, PanelLack
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.forms import CarryForm, ReinstateForm
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries.meeting.meetings import MeetingWhole, StoryRow, find_meeting_of_case
from app.meetings.agenda.queries.meeting.notice_recipients import (
    list_notified_of_cancellation,
    map_recipients,
    map_unnotified_recipients,
)
from app.meetings.agenda.queries.summons import accepted_warnings, deliveries
from app.meetings.agenda.queries.summons.guests import find_convener
from app.meetings.agenda.routes import get_authorized_meeting, may_open, page_helpers, pages
from app.meetings.agenda.routes.summons import replies
from app.meetings.agenda.routes.summons.send_summons import record_opened
from app.meetings.agenda.services.items import requeue
from app.meetings.agenda.services.meeting import early_notices
from app.meetings.agenda.services.summons import personal_links
from app.meetings.minutes.queries.meeting_times import map_time_and_place

if TYPE_CHECKING:
    from app.association.register.models import Case


_SUMMON_ACTION = f"meeting.{states.MeetingEvent.SUMMON}"
_PAPERS_ENDPOINT = "reading.papers"  # of a package above


def _render_for_unseated_recipient(session: Session, meeting: Meeting, actor: Actor) -> ViewResponse:
    """Render the page for a summoned user who has no seat today: only their own links."""
    panels = services.workspace_panels(session, meeting, actor)
    own_links = [link for panel in panels for link in panel.remaining_tasks]
    return render_template(
        "meetings/agenda/called.html",
        meeting=meeting,
        own_links=[*own_links, *replies.list_reply_links(meeting, actor.person_id)],
        papers=personal_links.find_own_link(session, meeting, actor),
        term=seat_queries.describe_term_gap(session, actor.person_id, clock.today()),
    )


@pages.get("/<day:day>")
@requires(policies.FOLLOW_SUMMONS)
def workspace(day: date) -> ViewResponse:
    """Show a meeting's overview, and record that a reader has opened the summons.

    E-mails link here, so a summoned user whose seat has ended gets a page with their own links.
    """
    session, actor = db.session(), require_actor()
    meeting = queries.get_meeting_on(session, day)
    if not actor.may(READ_MEETINGS, meeting) and deliveries.was_summoned(session, meeting.id, actor.person_id):
        return _render_for_unseated_recipient(session, meeting, actor)
    authorize(READ_MEETINGS, meeting)
    may_plan = actor.may(PLAN_MEETINGS, meeting)
    may_read_agenda = actor.may(READ_AGENDA, meeting)
    whole = deliveries.load_meeting_whole(session, meeting, as_draft=may_plan)
    summons_days = settings_queries.get_charter(session).summons_days if meeting.state in states.UNSENT else None
    if may_read_agenda and not may_plan and whole.summonses:
        record_opened(whole.summonses[0].id)  # the e-mail links here, and the whole agenda is shown
    panels = services.workspace_panels(session, meeting, actor)
    replies_panel = replies.build_replies_panel(whole, actor, office=may_plan)
    convener = None if whole.sent else find_convener(session, meeting)
    answers_by_person = replies_panel["by_person"] if replies_panel else {}
    # Answers are shown for the people that the forecast counts; a summons has only names.
    convened = whole.sent.convened if whole.sent and not answers_by_person else whole.convened
    next_ = _build_next_step(meeting, panels, office=may_plan)
    return render_template(
        "meetings/agenda/workspace.html",
        meeting=meeting,
        whole=whole,
        held=map_time_and_place(session, [meeting])[meeting.id] if meeting.state in states.OPENED else None,
        office=may_plan,
        reads=may_read_agenda,
        open=meeting.state in states.AGENDA_OPEN,
        has_begun=meeting.state in states.AGENDA_OPEN and meeting.hours.begins <= clock.now(),
        state_word=states.describe_state(meeting.state, meeting.not_held_cause),
        notices=[panel.notice for panel in panels if panel.notice],
        state_mark=page_helpers.STATE_MARKS[meeting.state],
        next=next_,
        missing=_list_missing(whole, panels, summons_days, office=may_plan)
        + (replies_panel["lacks"] if replies_panel else []),
        answers=replies_panel,
        reinstating=_build_reinstating(meeting) if may_plan and meeting.state is MeetingState.CANCELLED else None,
        carry_form=_build_carry_form(meeting) if may_plan and meeting.state is MeetingState.CANCELLED else None,
        panels=[panel for panel in panels if panel.links] if meeting.state in states.NOT_OVER else (),
        papers=may_read_agenda
        and not (next_ and next_["endpoint"] == _PAPERS_ENDPOINT)
        and may_open(_PAPERS_ENDPOINT, meeting),
        may_wish=meeting.state in states.AGENDA_OPEN and actor.may(policies.WISH_MATTER, meeting),
        kinds=KIND_WORDS,
        times=page_helpers.list_item_start_times(whole.items, meeting.starts_at),
        marks=(may_plan and page_helpers.get_changes_since_summons(whole).marks) or _map_added_late_marks(whole.items),
        register=actor.may(READ_REGISTER),
        columns=replies.build_convened_columns(convened, answers_by_person),
        convener=whole.sent.convener if whole.sent else convener.name if convener else "",
        summoned_count=len(convened.everybody),
    )


def _build_reinstating(meeting: Meeting) -> dict[str, Any]:
    holders = (
        list_notified_of_cancellation(map_recipients(db.session(), meeting)) if meeting.hours.ends > clock.now() else []
    )
    members = early_notices.list_members(db.session(), meeting, of_cancellation=False)
    return {
        "form": ReinstateForm(),
        "names": list_names(holders, is_emailed=True) + [seat.name for seat in members],
        "by_hand": list_names(holders, is_emailed=False),
    }


def _build_carry_form(meeting: Meeting) -> CarryForm:
    form = CarryForm()
    form.carry.offer(requeue.list_own_items(db.session(), meeting))
    return form


def _map_added_late_marks(items: Sequence[ItemRow]) -> dict[int, str]:
    """Return a mark for each item that no summons has, once one has been sent."""
    has_summons = any(item.sent_as for item in items)
    return {item.id: "Tillagt efter kallelsen" for item in items if has_summons and not item.sent_as}


@pages.get("/<day:day>/handelser")
@requires(READ_MEETINGS)
def events(day: date) -> ViewResponse:
    """Show the meeting's history, newest first."""
    meeting, actor = get_authorized_meeting(day, READ_MEETINGS), require_actor()
    whole = deliveries.load_meeting_whole(db.session(), meeting, as_draft=actor.may(PLAN_MEETINGS, meeting))
    may_read_agenda = actor.may(READ_AGENDA, meeting)  # what was done to a draft is for its readers
    event_rows = [
        {"when": ui.iso_date_and_time(e.at), "iso": e.at.isoformat(), "who": e.who, "text": e.sentence}
        for e in _list_visible_events(whole)
        if may_read_agenda or e.action.startswith("meeting.")
    ]
    return render_template("meetings/agenda/events.html", meeting=meeting, events=event_rows)


def _list_visible_events(whole: MeetingWhole) -> tuple[StoryRow, ...]:
    """Return the meeting's events; a reader of the summons does not see later agenda edits."""
    events = whole.events  # the newest first
    if whole.sent is None:
        return events
    summons_index = next((n for n, event in enumerate(events) if event.action == _SUMMON_ACTION), len(events))
    events_since = tuple(
        event for event in events[:summons_index] if not event.action.startswith(page_helpers.AGENDA_CHANGE_ACTIONS)
    )
    return events_since + events[summons_index:]


def _build_next_step(meeting: Meeting, panels: Sequence[Panel], *, office: bool) -> dict[str, Any] | None:
    """Build the next-step button for this user; None if there is none they may open."""
    called_off = meeting.calendar_sequence > 0
    step = progress.next_step(meeting.state, is_office=office, cancellation_sent=called_off)
    is_leadable = progress.can_be_led(meeting.state, meeting.held_on, clock.today())
    if is_leadable and policies.chairs_its_body(require_actor(), meeting):
        step = progress.LEAD_MEETING
    if office and progress.awaits_minutes(meeting.state, meeting.hours.last_day, clock.today()):
        step = progress.RECORD_HELD
    if step is None or not may_open(step.endpoint, meeting):
        return None
    text = next((panel.next_text for panel in panels if panel.next_text), step.text)
    label = next((panel.next_label for panel in panels if panel.next_label), step.label)
    takes_day = any("day" in r.arguments for r in current_app.url_map.iter_rules(step.endpoint))
    href = url_for(step.endpoint, day=meeting.day) if takes_day else url_for(step.endpoint)
    # An action for the day of the meeting is not a primary button before that day.
    early = meeting.state is MeetingState.SUMMONED and clock.today() < meeting.held_on
    return {"label": label, "href": href, "text": text, "early": early and office, "endpoint": step.endpoint}


def _list_missing(
    whole: MeetingWhole, panels: Sequence[Panel], summons_days: int | None, *, office: bool
) -> list[PanelLack]:
    """List what the meeting lacks: everything for the office, the panels' part for others."""
    panel_lacks = [lack for panel in panels for lack in panel.lacks]
    if not office:
        return panel_lacks
    facts = accepted_warnings.add_answers(
        db.session(), whole.meeting.id, page_helpers.build_agenda_facts(whole, summons_days)
    )
    agenda_lacks = page_helpers.add_fix_links(whole.meeting, progress.check_before_meeting(facts))
    lacks = []
    if map_unnotified_recipients(db.session(), whole.meeting):
        href = url_for("meetings.tell", day=whole.meeting.day)
        lacks.append(PanelLack("Alla har inte fått besked om ändringen. Meddela dem", href, "late"))
    return [*lacks, *_list_undelivered_warnings(whole), *agenda_lacks, *panel_lacks]


def _list_undelivered_warnings(whole: MeetingWhole) -> list[PanelLack]:
    """Warn of recipients whom the newest summons did not reach, until the meeting begins."""
    if whole.meeting.state not in states.AGENDA_OPEN or not whole.summonses:
        return []
    names = [
        recipient.name for recipient in whole.summonses[0].recipients if recipient.letter.state in UNDELIVERED_STATES
    ]
    if not names:
        return []
    addressee = names[0] if len(names) == 1 else f"{len(names)} personer"
    text = f"Meddelandet med kallelsen kom inte fram till {addressee}"
    return [PanelLack(text, url_for("letters.index"), "late")]


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel that links to the meeting whose records the case holds."""
    meeting = find_meeting_of_case(session, case.id)
    if meeting is None or not actor.may(READ_MEETINGS, meeting):
        return CasePanel()
    link = PanelLink(
        f"{meeting.body.name} {ui.long_date(meeting.day)}",
        url_for("meetings.workspace", day=meeting.day),
        state=states.describe_state(meeting.state, meeting.not_held_cause),
        kind=page_helpers.STATE_MARKS[meeting.state],
    )
    return CasePanel("Sammanträde", (link,))
