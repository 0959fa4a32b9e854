"""Agenda items from elsewhere (cases, waiting matters, copies), and their co-authors."""

import re
from collections.abc import Collection, Iterable
from dataclasses import replace
from datetime import date
from typing import Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.register.domain import AgendaMatter
from app.association.register.domain.rulings import MatterRuling
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.kernel.text import cleaning
from app.kernel.text.rich_text import RichText
from app.meetings.agenda import domain, queries
from app.meetings.agenda.domain import ItemDetails, ItemKind, WaitingReason
from app.meetings.agenda.models import AgendaItem, Annex, ItemAuthor, Meeting, WaitingMatter
from app.meetings.agenda.queries import ItemRow
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.services import agenda, annexes
from app.meetings.legacy_minutes import queries as legacy_queries


def put_case_on_agenda(
    session: Session, actor: Actor, meeting_id: int, matter: AgendaMatter
) -> None:
    """Put a case on a meeting's agenda, or update the item that it already has there.

    Papers are stored files: one that is an annex already is not added again, and a newer version
    of the same document takes the place of the older.

    Raises:
        DomainError: ``meeting.agenda_closed`` when the meeting has begun.
        NotFound: when there is no such meeting.
    """
    meeting = queries.meeting(session, meeting_id)
    item = queries.item_about(session, meeting_id=meeting.id, case_id=matter.case_id)
    words: agenda.ItemValues = {
        "heading": matter.heading,
        "kind": ItemKind.DECISION,
        "background": matter.background,
        "presenter": matter.presenter or (item.presenter if item else ""),
        "case_id": matter.case_id,
    }
    given: dict[str, Any] = {"actor": actor, "meeting": meeting, "ruling": matter.ruling}
    if item is None:
        item = agenda.add_item(session, **given, clauses=matter.clauses, **words)
    else:
        keeps_free_text = item.ruling and not matter.clauses
        given["clauses"] = None if keeps_free_text else matter.clauses
        agenda.edit_item(session, **given, item_id=item.id, version=item.version_id, **words)
    papers = [(paper.title, paper.file_version_id, "") for paper in matter.papers]
    annexes.add_stored(session, actor=actor, meeting=meeting, item_id=item.id, papers=papers)


def take_case_off_agenda(
    session: Session, actor: Actor, case_id: int, *, keep: Collection[int] = ()
) -> bool:
    """Remove a case from every agenda that is still open; return whether it was on any.

    Meetings in ``keep_meeting_ids`` keep it.
    """
    open_items = [
        item
        for item in item_queries.items_about(session, case_id)
        if item.meeting.state in domain.AGENDA_OPEN and item.meeting_id not in keep
    ]
    for item in open_items:
        agenda.remove_item(session, actor=actor, meeting=item.meeting, item_id=item.id)
    return bool(open_items)


def replace_ruling(session: Session, actor: Actor, item: AgendaItem, ruling: MatterRuling) -> None:
    """Give an item another proposed ruling, and leave what people have written in it."""
    agenda.edit_item(
        session,
        actor=actor,
        meeting=item.meeting,
        item_id=item.id,
        version=item.version_id,
        kind=ItemKind.DECISION,
        clauses=[text for text in item.free_texts if text not in ruling.clauses],
        ruling=ruling,
    )


def set_authors(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    item_id: int,
    person_ids: Iterable[int],
) -> None:
    """Set an item's co-authors, who may edit its text, proposal and annexes.

    Raises:
        NotFound: when the item is not on this meeting's agenda.
        DomainError: ``agenda.author_without_login`` on ``people``; ``meeting.agenda_closed``.
    """
    item = item_queries.item(session, meeting_id=meeting.id, item_id=item_id)
    if meeting.state not in domain.AGENDA_OPEN:
        raise DomainError("meeting.agenda_closed")
    known = item_queries.possible_authors(session)
    wanted = set(person_ids)
    if wanted - known.keys():
        raise DomainError("agenda.author_without_login", field="people")
    present = set(item_queries.author_ids(session, item.id))
    if wanted == present:
        return
    session.execute(delete(ItemAuthor).where(ItemAuthor.agenda_item_id == item.id))
    for person_id in sorted(wanted):
        session.add(ItemAuthor(agenda_item_id=item.id, person_id=person_id))
    names = ", ".join(known[person_id] for person_id in sorted(wanted)) or "ingen"
    sentence = f"ändrade medförfattare till ”{item.heading}”: {names}"
    audit_log.Recorder("agenda_item")(session, actor, item, "authors", sentence)


def copy_item(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    item_id: int,
    with_annexes: bool = False,
) -> AgendaItem:
    """Copy an item of another meeting of the same body to a meeting's agenda.

    Heading, kind, background, proposal, presenter, case and details go along; the annexes, which
    stay the same stored files, only when that is asked for.

    Raises:
        NotFound: when there is no such item in the meetings of the body.
        DomainError: ``meeting.agenda_closed``.
    """
    source = item_queries.item_of_body(session, body_id=meeting.body_id, item_id=item_id)
    clauses = [clause.text for clause in source.clauses]
    papers = item_queries.papers_of(session, source) if with_annexes else ()
    return _made_of(session, actor, meeting, source, clauses, agenda.details_of(source), papers)


def _made_of(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    source: AgendaItem | WaitingMatter,
    clauses: Iterable[str],
    details: ItemDetails,
    papers: Iterable[Annex],
) -> AgendaItem:
    item = agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading=source.heading,
        kind=source.kind,
        background=source.background,
        presenter=source.presenter,
        clauses=clauses,
        case_id=source.case_id,
        details=details,
    )
    kept = [(paper.title, paper.file_version_id, paper.secrecy) for paper in papers]
    annexes.add_stored(session, actor=actor, meeting=meeting, item_id=item.id, papers=kept)
    return item


NOTIFY_HEADING = "Anmälan av beslut på delegation"
NOTIFY_CLAUSES = ("lägga anmälan till handlingarna",)
_note = audit_log.Recorder("waiting")


def wait(
    session: Session,
    *,
    actor: Actor | None,
    body_id: int,
    reason: WaitingReason,
    kind: ItemKind,
    heading: str,
    background: str = "",
    clauses: Iterable[str] = (),
    case_id: int | None = None,
    presenter: str = "",
    not_before: date | None = None,
    told: str = "",
    source: str | None = None,
    earlier_item_id: int | None = None,
) -> WaitingMatter:
    """Queue a matter for a coming meeting of a body; one source is never queued twice.

    ``source`` identifies its origin ("paragraph:12") and ``told`` says the same for readers ("§ 63,
    24 februari 2017"). ``not_before`` is the day that it was postponed until. Annexes and election
    details come from ``earlier_item_id``. ``actor`` is None when Klubba queues it automatically.

    Raises:
        DomainError: ``waiting.no_heading`` on ``heading``.
    """
    if not heading.strip():
        raise DomainError("waiting.no_heading", field="heading")
    present = queries.matter_from(session, source) if source else None
    if present is not None:
        return present
    matter = WaitingMatter(
        body_id=body_id,
        reason=reason,
        kind=kind,
        heading=heading.strip(),
        background=background.strip(),
        clauses=list(cleaning.split_att_clauses(clauses)),
        case_id=case_id,
        presenter=presenter.strip(),
        not_before=not_before,
        told=told.strip(),
        source=source,
        earlier_item_id=earlier_item_id,
        added_at=clock.now(),
        added_by=actor.name if actor else audit_log.SYSTEM_NAME,
    )
    session.add(matter)
    _note(session, actor, matter, "added", f"lade ”{matter.heading}” bland det som väntar")
    return matter


def take_up(
    session: Session, *, actor: Actor | None, meeting: Meeting, waiting_id: int
) -> AgendaItem:
    """Make an item of a waiting matter on the agenda of a meeting of its body.

    Decisions to notify are gathered in one item (rules F17/K16).

    Raises:
        NotFound: when the matter waits for another body.
        DomainError: ``waiting.gone`` when it has been taken up or struck already;
            ``meeting.agenda_closed``.
    """
    matter = _still_waiting(session, waiting_id)
    if matter.body_id != meeting.body_id:
        raise NotFound
    if matter.reason is WaitingReason.NOTIFICATION:
        item = _notify_in_one(session, actor, meeting, matter)
    else:
        earlier = matter.earlier_item
        details = agenda.details_of(earlier) if earlier else ItemDetails()
        papers = item_queries.papers_of(session, earlier) if earlier else ()
        item = _made_of(session, actor, meeting, matter, matter.clauses, details, papers)
    matter.agenda_item_id = item.id
    day = meeting.day.text
    _note(session, actor, matter, "taken_up", f"tog upp ”{matter.heading}” den {day}")
    return item


def _notify_in_one(
    session: Session, actor: Actor | None, meeting: Meeting, matter: WaitingMatter
) -> AgendaItem:
    """Add a delegated decision as a bullet to the notification item, creating it if needed."""
    point = {"punkt": f"{matter.heading}{f', {matter.told}' if matter.told else ''}"}
    gathered = (
        other.agenda_item_id
        for other in queries.taken_up_at(session, meeting.id)
        if other.reason is WaitingReason.NOTIFICATION
    )
    item_id = next(gathered, None)
    if item_id is None:
        return agenda.add_item(
            session,
            actor=actor,
            meeting=meeting,
            heading=NOTIFY_HEADING,
            kind=ItemKind.NOTIFICATION,
            background=RichText.from_blocks([point]),
            clauses=NOTIFY_CLAUSES,
        )
    item = item_queries.item(session, meeting_id=meeting.id, item_id=item_id)
    return agenda.edit_item(
        session,
        actor=actor,
        meeting=meeting,
        item_id=item.id,
        version=item.version_id,
        background=item.background.append(point),
    )


def drop(session: Session, *, actor: Actor | None, waiting_id: int, reason: str) -> WaitingMatter:
    """Drop a waiting matter, so that no meeting takes it up; the reason is stored.

    Raises:
        DomainError: ``waiting.no_reason`` on ``reason``; ``waiting.gone``; ``waiting.must_notify``
            for a decision that has to be notified (rules F17/K16).
    """
    if not reason.strip():
        raise DomainError("waiting.no_reason", field="reason")
    matter = _still_waiting(session, waiting_id)
    if matter.reason is WaitingReason.NOTIFICATION:
        raise DomainError("waiting.must_notify")
    matter.dropped_at = clock.now()
    matter.dropped_because = reason.strip()
    sentence = f"strök ”{matter.heading}” från det som väntar"
    _note(session, actor, matter, "dropped", sentence, reason=matter.dropped_because)
    return matter


def _still_waiting(session: Session, waiting_id: int) -> WaitingMatter:
    matter = item_queries.waiting_matter(session, waiting_id)
    if not matter.waits:
        raise DomainError("waiting.gone")
    return matter


_FIXED = re.compile(  # what every agenda has already, in whatever words
    r"(?i)öppna|justera|dagordning|föregående|övriga frågor|mötets? avslut|^avslut|^se filen$"
)


def _same(row: ItemRow, present: Collection[AgendaItem]) -> int | None:
    """Return the id of the item with the same heading as the row, or None."""
    alike = (one for one in present if one.heading.casefold() == row.heading.casefold())
    return next((one.id for one in alike), None)


def missing(session: Session, meeting: Meeting, source: Meeting) -> list[ItemRow]:
    """Return the items of the ``source`` that the meeting's agenda does not have."""
    present = item_queries.items(session, meeting.id)
    return [row for row in item_queries.agenda(session, source.id) if _same(row, present) is None]


def missing_from_earlier(session: Session, meeting: Meeting) -> tuple[date | None, dict[int, str]]:
    """Return the latest imported minutes' date, and by § the headings that the agenda lacks."""
    there = {one.heading.casefold() for one in item_queries.items(session, meeting.id)}
    last = legacy_queries.find_last_headings(session, meeting.body_id, meeting.held_on)
    held_on, headings = last or (None, {})
    return held_on, {
        number: heading
        for number, heading in headings.items()
        if heading.casefold() not in there and not _FIXED.search(heading)
    }


def copy_earlier(
    session: Session, *, actor: Actor | None, meeting: Meeting, numbers: Collection[int]
) -> None:
    """Add an agenda item for each chosen § of the latest imported minutes."""
    queries.lock_meeting(session, meeting.id)
    for number, heading in missing_from_earlier(session, meeting)[1].items():
        if number in numbers:
            agenda.add_item(session, actor=actor, meeting=meeting, heading=heading)


def copy_agenda(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    source: Meeting,
    items: Collection[int],
    with_texts: bool,
) -> None:
    """Copy chosen items from another meeting, in their order, without cases and annexes.

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    present = item_queries.items(session, meeting.id)
    order, at = [one.id for one in present], 0
    for row in item_queries.agenda(session, source.id):
        if same := _same(row, present):
            at = order.index(same) + 1
        elif row.id in items:
            order.insert(at, _copy(session, actor, meeting, row, with_texts=with_texts).id)
            at += 1
    agenda.order_items(session, actor=actor, meeting=meeting, order=order)


def _copy(
    session: Session, actor: Actor | None, meeting: Meeting, row: ItemRow, *, with_texts: bool
) -> AgendaItem:
    return agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading=row.heading,
        kind=row.kind,
        presenter=row.presenter,
        subordinate=row.subordinate,
        background=row.background if with_texts else "",
        clauses=row.clauses if with_texts else (),
        details=replace(row.details, secrecy=row.secrecy),  # its case's mark too
    )
