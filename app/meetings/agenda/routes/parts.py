"""Helpers shared by a meeting's pages: labels, status marks, checks and sent summonses."""

from collections.abc import Container, Iterable, Sequence
from datetime import date, time
from typing import Any, NamedTuple

from flask import url_for

from app.association.organisation import queries as organisation_queries
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.mail import statuses
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import domain
from app.meetings.agenda.documents import SinceSent, since_sent
from app.meetings.agenda.domain import MeetingState, PanelLack, agenda, journey
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries.meetings import MeetingRow, MeetingWhole, RecipientRow, SummonsRow

# Prefixes of the audit actions that make the sent summons out of date.
AGENDA_ACTS = (
    "agenda.",
    "agenda_item.",
    "meeting.edited",
    "meeting.invitees",
    "meeting.put_back",
)


def since_sent_of(whole: MeetingWhole) -> SinceSent:
    """Return how the draft agenda differs from the summons that was last sent."""
    data = whole.summonses[0].data if whole.summonses else None
    return since_sent(db.session(), whole.meeting, whole.items, data)


def _since_summons(whole: MeetingWhole) -> tuple[bool, list[str]]:
    """Return whether anything changed since the last summons, and who has not received it."""
    if not whole.summonses:
        return False, []
    newest = whole.summonses[0]
    had = {one.person_id for one in newest.recipients}
    called = {one.person_id: one.name for one in whole.convened.everybody}
    later = (event.action for event in whole.story.events if event.at > newest.sent_at)
    touched = any(action.startswith(AGENDA_ACTS) for action in later)
    changed = bool(had - called.keys() or touched or since_sent_of(whole))
    return changed, [name for person_id, name in called.items() if person_id not in had]


def facts_of(whole: MeetingWhole, days: int | None) -> journey.AgendaFacts:
    """Collect the facts that the checks for missing things need about a meeting."""
    meeting, called = whole.meeting, whole.convened
    charter = organisation_queries.get_charter(db.session())
    fixed = {one.heading for one in agenda.standing_items(charter.fixed_items, "")}
    changed, unsummoned = _since_summons(whole)
    return journey.AgendaFacts(
        state=meeting.state,
        held_on=meeting.day,
        today=clock.today(),
        summons_days=days,
        starts_at=meeting.starts_at,
        place=meeting.place,
        items=[_item_facts(item, fixed) for item in whole.items],
        regulars=len(called.regulars),
        without_address=[(one.person_id, one.name) for one in called.everybody if not one.email],
        changed_since=changed,
        unsummoned=unsummoned,
    )


def _item_facts(item: ItemRow, fixed: Container[str]) -> journey.ItemFacts:
    empty = not (item.clauses or item.background or item.annexes)
    return journey.ItemFacts(
        id=item.id,
        label=item.label,
        kind=item.kind,
        has_proposal=bool(item.clauses),
        fixed=item.standing is not domain.StandingPart.NONE or (item.heading in fixed and empty),
        elects=bool(item.details.election_of),
        numbered=bool(item.numbers),
        text="\n".join([item.background, *item.clauses]),
        has_annex=bool(item.annexes),
    )


def item_url(day: date, item_id: int | None) -> str:
    """Return the URL of the agenda with this item open."""
    return open_item(url_for("meetings.agenda", day=day), item_id)


def open_item(agenda_url: str, item_id: int | None) -> str:
    """Like ``item_url``, from a ready agenda URL: ``url_for`` is slow for many links."""
    return f"{agenda_url}?oppen={item_id}#arende-{item_id}" if item_id else agenda_url


def put_right(meeting: Meeting, found: Iterable[journey.Lack]) -> list[PanelLack]:
    """Pair each missing thing with the URL of the page where it can be fixed."""
    return [PanelLack(lack.text, _place(meeting, lack), lack.kind) for lack in found]


def _place(meeting: Meeting, lack: journey.Lack) -> str:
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


class Listed(NamedTuple):
    """A meeting in a list, with the label and status mark of its state."""

    row: MeetingRow
    word: str
    mark: str


def listed(row: MeetingRow) -> Listed:
    return Listed(row, domain.STATE_WORDS[row.state], STATE_MARKS[row.state])


def listed_meetings(
    rows: Iterable[MeetingRow], today: date
) -> tuple[tuple[str, tuple[Listed, ...]], ...]:
    """Group a year's meetings as upcoming, unfinished and finished (latest first)."""
    found = list(rows)
    done = [row for row in found if row.state in domain.FINISHED]
    coming = [row for row in found if row.state in domain.NOT_OVER and row.hours.last_day >= today]
    left = [row for row in found if row not in done and row not in coming]
    groups = [("Kommande", coming), ("Inte klara", left), ("Klara", done[::-1])]
    return tuple((heading, tuple(map(listed, own))) for heading, own in groups if own)


def delivered(recipients: Sequence[RecipientRow]) -> str:
    """Summarize the delivery of a summons: "12 av 14 skickade, 2 på papper"."""
    by_mail = [recipient.letter for recipient in recipients if recipient.email]
    paper = len(recipients) - len(by_mail)
    words = statuses.summarize(by_mail)
    return f"{words}, {paper} på papper" if paper else words


def times_of(items: Sequence[ItemRow], starts_at: time) -> list[str]:
    """Return each item's estimated start: from the summons if it has one, else computed."""
    planned = agenda.starting_times(starts_at, [item.details.planned_minutes for item in items])
    return [item.at or at for item, at in zip(items, planned, strict=True)]


def _recipient(one: RecipientRow) -> dict[str, str]:
    mark, word = (one.letter.mark, one.letter.word) if one.email else ("info", "Skickas på papper")
    return {"name": one.name, "note": one.email, "kind": mark, "state": word}


def sending_shown(sent: SummonsRow) -> dict[str, Any]:
    """Build the template data for a sent summons and each recipient's delivery status."""
    return {
        "word": domain.SUMMONS_WORDS[sent.kind],
        "version": sent.version,
        "document": sent.file_version_id is not None,
        "sent_at": sent.sent_at,
        "sent_by": sent.sent_by,
        "late": sent.late,
        "outside": sent.outside,
        "count": pluralize(len(sent.recipients), "en person", "personer"),
        "delivered": delivered(sent.recipients),
        "recipients": [_recipient(one) for one in sent.recipients],
    }
