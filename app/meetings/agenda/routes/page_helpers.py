"""Helpers shared by a meeting's pages: labels, status marks, checks and sent summonses."""

from collections.abc import Container, Iterable, Sequence
from datetime import date, time
from typing import Any

from flask import url_for

from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.mail import statuses
from app.kernel.text.swedish import pluralize
from app.meetings.agenda.documents import ChangesSinceSummons, compute_changes_since_summons
from app.meetings.agenda.domain.items import agenda
from app.meetings.agenda.domain.meeting import progress
from app.meetings.agenda.domain.meeting.panels import PanelLack
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.kinds import SUMMONS_WORDS
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries.meeting.meetings import MeetingWhole, RecipientRow, SummonsRow
from app.meetings.agenda.services.summons.revision_check import plan_revision

# Prefixes of the audit actions that make the sent summons out of date.
AGENDA_CHANGE_ACTIONS = ("agenda.", "agenda_item.", "meeting.edited", "meeting.invitees", "meeting.put_back")


def get_changes_since_summons(whole: MeetingWhole) -> ChangesSinceSummons:
    """Return how the draft agenda differs from the summons that was last sent."""
    summons_json = whole.summonses[0].data if whole.summonses else None
    return compute_changes_since_summons(db.session(), whole.meeting, whole.items, summons_json)


def _check_summons_outdated(whole: MeetingWhole) -> tuple[bool, list[str]]:
    """Return whether anything changed since the last summons, and who has not received it."""
    if not whole.summonses:
        return False, []
    newest = whole.summonses[0]
    recipient_ids = {recipient.person_id for recipient in newest.recipients}
    names_by_id = {convenee.person_id: convenee.name for convenee in whole.convened.everybody}
    later_actions = {event.action for event in whole.events if event.at > newest.sent_at}
    if "meeting.edited" in later_actions and plan_revision(db.session(), whole.meeting, clock.today()) is None:
        later_actions.remove("meeting.edited")  # it has been taken back, or needs only a notice
    was_edited = any(action.startswith(AGENDA_CHANGE_ACTIONS) for action in later_actions)
    changed = bool(recipient_ids - names_by_id.keys() or was_edited or get_changes_since_summons(whole))
    return changed, [name for person_id, name in names_by_id.items() if person_id not in recipient_ids]


def build_agenda_facts(whole: MeetingWhole, summons_days: int | None) -> progress.AgendaFacts:
    """Collect the facts that the checks for missing things need about a meeting."""
    meeting, convened = whole.meeting, whole.convened
    charter = settings_queries.get_charter(db.session())
    fixed_headings = {standing_item.heading for standing_item in agenda.build_standing_items(charter.fixed_items, "")}
    changed, unsummoned = _check_summons_outdated(whole)
    return progress.AgendaFacts(
        state=meeting.state,
        held_on=meeting.day,
        today=clock.today(),
        summons_days=summons_days,
        starts_at=meeting.starts_at,
        place=meeting.place,
        items=[_build_item_facts(item, fixed_headings) for item in whole.items],
        regulars=len(convened.regulars),
        without_address=[(convenee.person_id, convenee.name) for convenee in convened.everybody if not convenee.email],
        changed_since=changed,
        unsummoned=unsummoned,
    )


def _build_item_facts(item: ItemRow, fixed_headings: Container[str]) -> progress.ItemFacts:
    is_empty = not (item.clauses or item.background or item.annexes)
    return progress.ItemFacts(
        id=item.id,
        label=item.label,
        kind=agenda.ItemKind.INFORMATION if item.is_close else item.kind,
        has_proposal=bool(item.clauses),
        fixed=item.standing is not agenda.StandingPart.NONE or (item.heading in fixed_headings and is_empty),
        numbered=bool(item.numbers),
        text="\n".join([item.background, *item.clauses]),
        has_annex=bool(item.annexes),
        has_references=bool(item.references),
        remarks=item.remarks,
        namesakes=[(number, later.number) for number, later in item.newer_annexes.items()],
    )


def list_draft_rows(day: date, items: Iterable[ItemRow]) -> list[tuple[str, str, str]]:
    """Return the rows that the macro ``unsent_drafts`` takes. An item has three forms."""
    agenda_url = url_for("meetings.agenda", day=day)
    rows = []
    for item in items:
        path, anchor = f"{agenda_url}/{item.id}", f"#arende-{item.id}"
        rows += [
            (path, f"Ärende {item.label}, {item.heading}", f"{agenda_url}?oppen={item.id}{anchor}"),
            (f"{path}/rubrik", f"Rubriken till ärende {item.label}", agenda_url + anchor),
            (f"{path}/skriv", f"Underlaget till ärende {item.label}", f"{path}/skriv"),
        ]
    return rows


def item_url(day: date, item_id: int | None) -> str:
    """Return the URL of the agenda with this item open."""
    return append_open_item(url_for("meetings.agenda", day=day), item_id)


def append_open_item(agenda_url: str, item_id: int | None) -> str:
    """Like ``item_url``, from a ready agenda URL: ``url_for`` is slow for many links."""
    return f"{agenda_url}?oppen={item_id}#arende-{item_id}" if item_id else agenda_url


def add_fix_links(meeting: Meeting, lacks: Iterable[progress.Lack]) -> list[PanelLack]:
    """Pair each missing thing with the URL of the page where it can be fixed."""
    return [PanelLack(lack.text, _build_fix_url(meeting, lack), lack.kind) for lack in lacks]


def _build_fix_url(meeting: Meeting, lack: progress.Lack) -> str:
    place, _, number = lack.place.partition(":")
    if place == "send":
        return url_for("meetings.summons", day=meeting.day, _anchor="skicka")
    if place == "seats":
        return "/forbundet"
    if place == "person":
        return url_for("accounts.person", person_id=int(number))
    if number:
        return item_url(meeting.day, int(number))
    return url_for(f"meetings.{place}", day=meeting.day)


STATE_MARKS = {
    MeetingState.PLANNED: "coming",
    MeetingState.DRAFTING: "draft",
    MeetingState.SUMMONED: "done",
    MeetingState.IN_SESSION: "current",
    MeetingState.MINUTES_DRAFTING: "draft",
    MeetingState.FROZEN: "locked",
    MeetingState.ATTESTED: "done",
    MeetingState.POSTED: "done",
    MeetingState.FINAL: "done",
    MeetingState.CANCELLED: "rejected",
}


def describe_delivery(recipients: Sequence[RecipientRow]) -> str:
    """Summarize the delivery of a summons: "12 av 14 skickade, 2 på papper"."""
    email_statuses = [recipient.letter for recipient in recipients if recipient.email]
    paper_count = len(recipients) - len(email_statuses)
    summary = statuses.summarize(email_statuses)
    return f"{summary}, {paper_count} på papper" if paper_count else summary


def list_item_start_times(items: Sequence[ItemRow], starts_at: time) -> list[str]:
    """Return each item's estimated start: from the summons if it has one, else computed."""
    planned = agenda.format_starting_times(starts_at, [item.details.planned_minutes for item in items])
    return [item.at or planned_time for item, planned_time in zip(items, planned, strict=True)]


def _build_recipient_row(recipient: RecipientRow) -> dict[str, str]:
    mark, word = (recipient.letter.mark, recipient.letter.word) if recipient.email else ("info", "Skickas på papper")
    return {"name": recipient.name, "note": recipient.email, "kind": mark, "state": word}


def build_summons_view(summons: SummonsRow) -> dict[str, Any]:
    """Build the template data for a sent summons and each recipient's delivery status."""
    return {
        "word": SUMMONS_WORDS[summons.kind],
        "version": summons.version,
        "document": summons.file_version_id is not None,
        "sent_at": summons.sent_at,
        "sent_by": summons.sent_by,
        "late": summons.late,
        "outside": summons.outside,
        "count": pluralize(len(summons.recipients), "en person", "personer"),
        "delivered": describe_delivery(summons.recipients),
        "recipients": [_build_recipient_row(recipient) for recipient in summons.recipients],
    }
