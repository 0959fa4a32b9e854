"""Words, marks and groups that the pages of meetings show."""

from collections.abc import Container, Iterable, Sequence
from datetime import date
from typing import NamedTuple

from flask import url_for

from app.association import queries as association_queries
from app.kernel import clock, db, mail_states
from app.meetings.documents import SinceSent, since_sent
from app.meetings.domain import NOT_OVER, STATE_WORDS, MeetingState, Standing, standing_items
from app.meetings.domain.journey import AgendaFacts, ItemFacts, Lack, PanelLack
from app.meetings.models import Meeting
from app.meetings.queries import ItemRow, MeetingRow, MeetingWhole, RecipientRow

_AGENDA_ACTS = (
    "agenda.",
    "agenda_item.",
    "meeting.edited",
    "meeting.invitees",
    "meeting.put_back",
)


def _since_sent(whole: MeetingWhole) -> SinceSent:
    """Return how what is being written differs from what others read."""
    data = whole.summonses[0].data if whole.summonses else None
    return since_sent(db.session(), whole.meeting, whole.items, data)


def _unsummoned(whole: MeetingWhole) -> list[str]:
    """Return those who are called and are not among the recipients of the newest sending."""
    if not whole.summonses:
        return []
    had = {one.person_id for one in whole.summonses[0].recipients}
    return [one.name for one in whole.convened.everybody if one.person_id not in had]


def _changed_since(whole: MeetingWhole) -> bool:
    """Say whether the agenda was touched after the newest sending."""
    if not whole.summonses:
        return False
    sent_at = whole.summonses[0].sent_at
    called = {one.person_id for one in whole.convened.everybody}
    if any(one.person_id not in called for one in whole.summonses[0].recipients):
        return True
    return bool(_since_sent(whole)) or any(
        event.at > sent_at and event.action.startswith(_AGENDA_ACTS) for event in whole.story.events
    )


def facts_of(whole: MeetingWhole, days: int | None) -> AgendaFacts:
    """Return what the domain looks at to tell what is missing in a meeting."""
    meeting, called = whole.meeting, whole.convened
    charter = association_queries.charter(db.session())
    fixed = {one.heading for one in standing_items(charter.fixed_items, "")}
    return AgendaFacts(
        state=meeting.state,
        held_on=meeting.day,
        today=clock.today(),
        summons_days=days,
        starts_at=meeting.starts_at,
        place=meeting.place,
        items=[_item_facts(item, fixed) for item in whole.items],
        regulars=len(called.regulars),
        without_address=[(one.person_id, one.name) for one in called.everybody if not one.email],
        changed_since=_changed_since(whole),
        unsummoned=_unsummoned(whole),
    )


def _item_facts(item: ItemRow, fixed: Container[str]) -> ItemFacts:
    empty = not (item.clauses or item.background or item.annexes)
    return ItemFacts(
        id=item.id,
        label=item.label,
        kind=item.kind,
        has_proposal=bool(item.clauses),
        fixed=item.standing is not Standing.NONE or (item.heading in fixed and empty),
        elects=bool(item.details.election_of),
        numbered=bool(item.numbers),
        text="\n".join([item.background, *item.clauses]),
        has_annex=bool(item.annexes),
    )


def put_right(meeting: Meeting, found: Iterable[Lack]) -> list[PanelLack]:
    """Return what is missing with the place where it is put right."""
    return [PanelLack(lack.text, _place(meeting, lack), lack.kind) for lack in found]


def _place(meeting: Meeting, lack: Lack) -> str:
    place, _, number = lack.place.partition(":")
    if place == "send":
        return "#skicka"
    if place == "seats":
        return "/forbundet"
    if place == "person":
        return url_for("accounts.person", person_id=int(number))
    if place == "annexes":
        return url_for("meetings.item_annexes", day=meeting.day, item_id=int(number))
    if place == "item":
        return url_for("meetings.item", day=meeting.day, item_id=int(number))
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
_OVER = {MeetingState.POSTED, MeetingState.FINAL, MeetingState.CANCELLED}


class Listed(NamedTuple):
    """A meeting in a list, with its state in a word and a mark."""

    row: MeetingRow
    word: str
    mark: str


def listed(row: MeetingRow) -> Listed:
    """Return a meeting as lists show it."""
    return Listed(row, STATE_WORDS[row.state], STATE_MARKS[row.state])


def listed_meetings(
    rows: Iterable[MeetingRow], today: date
) -> tuple[tuple[str, tuple[Listed, ...]], ...]:
    """Group a year's meetings: to come, under way, done; what is done begins with the latest."""
    coming: list[MeetingRow] = []
    open_: list[MeetingRow] = []
    done: list[MeetingRow] = []
    for row in rows:
        if row.state in _OVER:
            done.append(row)
        elif row.state in NOT_OVER and row.hours.last_day >= today:
            coming.append(row)
        else:
            open_.append(row)
    groups = [("Kommande", coming), ("Inte klara", open_), ("Klara", done[::-1])]
    return tuple((heading, tuple(map(listed, found))) for heading, found in groups if found)


def delivery(recipient: RecipientRow) -> tuple[str, str]:
    """Return mark and words for how far one mail has come."""
    if not recipient.email:
        return ("info", "Skickas på papper")
    return (recipient.letter.mark, recipient.letter.word)


def delivered(recipients: Sequence[RecipientRow]) -> str:
    """Return "12 av 14 skickade, 2 på papper", in a sentence's words."""
    by_mail = [recipient.letter for recipient in recipients if recipient.email]
    paper = len(recipients) - len(by_mail)
    words = mail_states.summary(by_mail)
    return f"{words}, {paper} på papper" if paper else words
