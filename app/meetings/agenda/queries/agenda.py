"""Agenda queries: items, annexes, cases, co-authors, waiting matters and removed items."""

from collections.abc import Iterable, Sequence
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, case, func, or_, select
from sqlalchemy.orm import Session, contains_eager, joinedload

from app.association.accounts import queries as accounts
from app.association.organisation.domain import BodyKind
from app.association.register.domain import CaseState, MeetingAhead
from app.association.register.models import Case
from app.documents.files.models import FileVersion
from app.kernel.database import audit_log, db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.db import Statement, execute, prepared
from app.kernel.database.erasure_log import ERASED_TEXT
from app.meetings.agenda.domain import AGENDA_OPEN, ItemDetails, MeetingState
from app.meetings.agenda.domain.agenda import item_labels
from app.meetings.agenda.models import (
    AgendaItem,
    Annex,
    ItemAuthor,
    Meeting,
    ProposalClause,
    WaitingMatter,
)
from app.meetings.agenda.queries.budget import adopts_budget
from app.meetings.agenda.queries.meetings import AnnexRow, ItemRow, meetings

AUTOSAVED = "agenda_item.autosaved"
EVENTS_OF_ITEM = 50


def annexes(session: Session, meeting_id: int) -> tuple[AnnexRow, ...]:
    """Return the meeting's annexes by number."""
    return db.memoize(
        session,
        f"annexes {meeting_id}",
        lambda: tuple(db.fetch_all(session, AnnexRow, _annexes(meeting_id=meeting_id))),
    )


@prepared
def _annexes(*, meeting_id: int) -> Statement:
    return (
        select(
            Annex.id,
            Annex.number,
            Annex.title,
            Annex.agenda_item_id.label("item_id"),
            FileVersion.id.label("file_version_id"),
            FileVersion.filename,
            FileVersion.media_type,
            FileVersion.size,
            FileVersion.sha256,
            Annex.secrecy,
        )
        .join(FileVersion, FileVersion.id == Annex.file_version_id)
        .where(Annex.meeting_id == meeting_id)
        .order_by(Annex.number)
    )


def numbered(rows: Iterable[AnnexRow], number: int) -> AnnexRow | None:
    return next((row for row in rows if row.number == number), None)


def annex(session: Session, *, meeting_id: int, number: int) -> Annex:
    """Return a meeting's annex by its number, as an ORM entity; raises NotFound."""
    wanted = select(Annex).where(Annex.meeting_id == meeting_id, Annex.number == number)
    return db.or_404(session.scalar(wanted))


def annex_entities(session: Session, meeting_id: int) -> Sequence[Annex]:
    """Return the annexes as ORM entities, in agenda order and then in the order added."""
    return session.scalars(
        select(Annex)
        .outerjoin(AgendaItem, AgendaItem.id == Annex.agenda_item_id)
        .where(Annex.meeting_id == meeting_id)
        .order_by(AgendaItem.id.is_(None), AgendaItem.position, AgendaItem.id, Annex.id)
    ).all()


def papers_of(session: Session, item: AgendaItem) -> Sequence[Annex]:
    """Return the annexes of one item, in order."""
    return session.scalars(
        select(Annex).where(Annex.agenda_item_id == item.id).order_by(Annex.number)
    ).all()


@prepared
def _items(*, meeting_id: int) -> Statement:
    return (
        select(
            AgendaItem.id,
            AgendaItem.position,
            AgendaItem.kind,
            AgendaItem.standing,
            AgendaItem.heading,
            AgendaItem.background_words.label("background_words"),
            AgendaItem.background_blocks,
            AgendaItem.presenter,
            AgendaItem.subordinate,
            AgendaItem.added_late,
            AgendaItem.case_id,
            func.coalesce(Case.number, "").label("case_number"),
            AgendaItem.version_id.label("version"),
            AgendaItem.sent_as,
            func.coalesce(
                func.nullif(AgendaItem.secrecy, ""), Case.confidentiality_provision, ""
            ).label("secrecy"),
            AgendaItem.marked_up,
            ProposalClause.text.label("clause"),
            adopts_budget().label("adopts_budget"),
            *(getattr(AgendaItem, name).label(f"own_{name}") for name in ItemDetails.__slots__),
        )
        .outerjoin(Case, Case.id == AgendaItem.case_id)
        .outerjoin(ProposalClause, ProposalClause.agenda_item_id == AgendaItem.id)
        .where(AgendaItem.meeting_id == meeting_id)
        .order_by(AgendaItem.position, AgendaItem.id, ProposalClause.position)
    )


def _item_rows(session: Session, meeting_id: int) -> Sequence[Any]:
    statement = _items(meeting_id=meeting_id)
    return db.memoize(
        session, f"agenda {meeting_id}", lambda: db.fetch_rows(session, statement).all()
    )


def budget_item_ids(session: Session, meeting: Meeting) -> list[int]:
    """Return the items of the board's agenda that adopt a budget (rule F19)."""
    if meeting.body.kind is not BodyKind.BOARD:
        return []
    rows = _item_rows(session, meeting.id)
    return list(dict.fromkeys(row.id for row in rows if row.adopts_budget))


def agenda(
    session: Session, meeting_id: int, annex_rows: Iterable[AnnexRow] | None = None
) -> tuple[ItemRow, ...]:
    """Return the agenda in order with numbers, proposals and annexes, in two statements."""
    facts: dict[int, dict[str, Any]] = {}
    clauses: dict[int, tuple[str, ...]] = {}
    for row in _item_rows(session, meeting_id):
        number, clause = row.id, row.clause
        if number not in facts:  # an item has a row for each of its clauses
            fact = row._asdict()
            del fact["adopts_budget"], fact["clause"]
            own = {name: fact.pop(f"own_{name}") for name in ItemDetails.__slots__}
            words, blocks = fact.pop("background_words"), fact.pop("background_blocks")
            background = AgendaItem.background.read(words, blocks, marked=fact.pop("marked_up"))
            facts[number] = fact | {"details": ItemDetails(**own), "background": background}
        if clause is not None:
            clauses[number] = (*clauses.get(number, ()), clause)
    papers: dict[int | None, list[AnnexRow]] = {}
    for paper in annex_rows if annex_rows is not None else annexes(session, meeting_id):
        papers.setdefault(paper.item_id, []).append(paper)
    labels = item_labels(
        [fact["subordinate"] for fact in facts.values()],
        [fact["sent_as"] for fact in facts.values()],
    )
    return tuple(
        ItemRow(
            label=label,
            clauses=clauses.get(item_id, ()),
            annexes=tuple(papers.get(item_id, ())),
            **fact,
        )
        for (item_id, fact), label in zip(facts.items(), labels, strict=True)
    )


def item(session: Session, *, meeting_id: int, item_id: int) -> AgendaItem:
    """Return an agenda item by id if it belongs to the meeting; raises NotFound."""
    own = AgendaItem.meeting_id == meeting_id
    return db.or_404(next(iter(_found(session, AgendaItem.id == item_id, own)), None))


def item_of_body(session: Session, *, body_id: int, item_id: int) -> AgendaItem:
    """Return an item of any meeting of a body; raises NotFound."""
    own = Meeting.body_id == body_id
    return db.or_404(next(iter(_found(session, AgendaItem.id == item_id, own)), None))


def _found(session: Session, *wanted: ColumnElement[bool]) -> Sequence[AgendaItem]:
    """Return the matching items with their meetings, by meeting and agenda order."""
    return session.scalars(_select_items(*wanted)).all()


def _select_items(*wanted: ColumnElement[bool]) -> Select[AgendaItem]:
    return (
        select(AgendaItem)
        .join(AgendaItem.meeting)
        .where(*wanted)
        .order_by(Meeting.held_on, Meeting.id, AgendaItem.position, AgendaItem.id)
        .options(contains_eager(AgendaItem.meeting))
    )


def item_of_form(session: Session, meeting: Meeting, once: str) -> AgendaItem | None:
    """Return the item that an earlier submit of the same form created, if it still exists."""
    rows = audit_log.list_entries(session, meeting) if once else ()
    made = next((row.details["item"] for row in rows if row.details.get("form") == once), None)
    return session.get(AgendaItem, made) if made else None


def items(session: Session, meeting_id: int) -> Sequence[AgendaItem]:
    """Return a meeting's items as ORM entities, in agenda order."""
    return _found(session, AgendaItem.meeting_id == meeting_id)


def cases_for_items(session: Session, item: AgendaItem | None = None) -> dict[str, str]:
    """Return labels by id for the cases that an item can link to, newest first.

    They are the open cases and the item's current one. A meeting's own case only holds its papers,
    so it is left out.
    """
    own = select(Meeting.case_id)
    choosable = and_(Case.state == CaseState.OPEN, Case.id.not_in(own))
    pointed_at = Case.id == (item.case_id if item else None)
    rows = session.execute(
        select(Case.id, Case.number, Case.heading)
        .where(or_(choosable, pointed_at))
        .order_by(Case.opened_on.desc(), Case.id.desc())
    )
    return {str(case_id): f"{number}  {heading}" for case_id, number, heading in rows}


def item_events(session: Session, item: AgendaItem) -> Sequence[AuditEntry]:
    """Return an item's audit log entries, newest first.

    An autosave is included only when the entry before it is another user's.
    """
    rows = (
        select(
            AuditEntry.id,
            AuditEntry.action,
            AuditEntry.user_id,
            func.lag(AuditEntry.user_id).over(order_by=AuditEntry.id).label("before"),
        )
        .where(
            AuditEntry.subject_type == AgendaItem.__tablename__, AuditEntry.subject_id == item.id
        )
        .subquery()
    )
    others = rows.c.user_id.is_distinct_from(rows.c.before)
    return session.scalars(
        select(AuditEntry)
        .join(rows, rows.c.id == AuditEntry.id)
        .where(or_(rows.c.action != AUTOSAVED, others))
        .order_by(AuditEntry.id.desc())
        .limit(EVENTS_OF_ITEM)
    ).all()


def meetings_with_open_agenda(session: Session, day: date) -> Sequence[Meeting]:
    """Return the meetings from a day on whose agenda can still be written, nearest first."""
    return meetings(session, Meeting.held_on >= day, Meeting.state.in_(AGENDA_OPEN))


def meetings_about(session: Session, case_id: int) -> Sequence[Meeting]:
    """Return the meetings with an item about a case, the latest first; cancelled ones left out."""
    about = select(AgendaItem.meeting_id).where(AgendaItem.case_id == case_id)
    held = Meeting.state != MeetingState.CANCELLED
    return meetings(session, Meeting.id.in_(about), held)[::-1]


def item_about(session: Session, *, meeting_id: int, case_id: int) -> AgendaItem | None:
    """Return the first item of a meeting about a case, or None."""
    about = AgendaItem.case_id == case_id
    return next(iter(_found(session, AgendaItem.meeting_id == meeting_id, about)), None)


def items_about(session: Session, case_id: int) -> Sequence[AgendaItem]:
    """Return every item about a case with its meeting."""
    return _found(session, AgendaItem.case_id == case_id)


def cases_on_agenda(session: Session, meeting_id: int) -> Sequence[int]:
    """Return the ids of the cases that a meeting's items are about, each once."""
    found = session.scalars(select(AgendaItem.case_id).filter_by(meeting_id=meeting_id))
    return sorted(set(filter(None, found)))


def annex_of_document(session: Session, *, item_id: int, file_version_id: int) -> Annex | None:
    """Return an item's annex that is a version of the same document as a file, or None."""
    document = select(FileVersion.document_id).where(FileVersion.id == file_version_id)
    return session.scalar(
        select(Annex)
        .join(FileVersion, FileVersion.id == Annex.file_version_id)
        .where(
            Annex.agenda_item_id == item_id,
            FileVersion.document_id == document.scalar_subquery(),
        )
        .order_by(Annex.number)
        .limit(1)
    )


def waiting(session: Session, *, body_id: int, day: date) -> Sequence[WaitingMatter]:
    """Return the matters waiting for a body's meeting on a day, in priority order.

    First those postponed until that day or earlier, then those waiting for the next meeting, then
    those postponed until later; the oldest first in each group.
    """
    return execute(session, _waiting(body_id=body_id, day=day)).scalars().all()


@prepared
def _waiting(*, body_id: int, day: date) -> Statement:
    turn = case(
        (WaitingMatter.not_before.is_(None), 1), (WaitingMatter.not_before <= day, 0), else_=2
    )
    return (
        select(WaitingMatter)
        .where(
            WaitingMatter.body_id == body_id,
            WaitingMatter.agenda_item_id.is_(None),
            WaitingMatter.dropped_at.is_(None),
        )
        .order_by(turn, WaitingMatter.not_before, WaitingMatter.added_at, WaitingMatter.id)
        .options(joinedload(WaitingMatter.case))
    )


def waiting_matter(session: Session, waiting_id: int) -> WaitingMatter:
    """Lock and return a matter, even if it no longer waits; raises NotFound."""
    wanted = select(WaitingMatter).where(WaitingMatter.id == waiting_id).with_for_update()
    return db.or_404(session.scalar(wanted))


def matter_from(session: Session, source: str) -> WaitingMatter | None:
    """Return the waiting matter created from a source ("paragraph:12"), or None."""
    return session.scalar(select(WaitingMatter).where(WaitingMatter.source == source))


def taken_up_at(session: Session, meeting_id: int) -> Sequence[WaitingMatter]:
    """Return the waiting matters that have become items on a meeting's agenda."""
    own = select(AgendaItem.id).where(AgendaItem.meeting_id == meeting_id)
    return _matters(session, WaitingMatter.agenda_item_id.in_(own))


def matters_of_item(session: Session, item_id: int) -> Sequence[WaitingMatter]:
    """Return the matters that an agenda item was made from."""
    return _matters(session, WaitingMatter.agenda_item_id == item_id)


def _matters(session: Session, wanted: ColumnElement[bool]) -> Sequence[WaitingMatter]:
    return session.scalars(select(WaitingMatter).where(wanted).order_by(WaitingMatter.id)).all()


def possible_authors(session: Session) -> dict[int, str]:
    """Return the label of everybody with a login by person id, in the order of the names."""
    return {row.id: row.label for row in accounts.list_people(session) if row.user_id is not None}


def author_ids(session: Session, item_id: int) -> Sequence[int]:
    """Return the person ids of an item's co-authors."""
    return sorted(session.scalars(select(ItemAuthor.person_id).filter_by(agenda_item_id=item_id)))


def items_written_by(session: Session, person_id: int, day: date) -> Sequence[AgendaItem]:
    """Return the items that a person may write for meetings from a day on, the nearest first."""
    statement = _select_items_written_by(person_id=person_id, day=day)
    return db.execute(session, statement).scalars().all()


@prepared
def _select_items_written_by(*, person_id: int, day: date) -> Statement:
    written = select(ItemAuthor.agenda_item_id).where(ItemAuthor.person_id == person_id)
    ahead = Meeting.state.in_(AGENDA_OPEN), Meeting.held_on >= day
    return _select_items(AgendaItem.id.in_(written), *ahead)


def meetings_to_copy_from(session: Session, meeting: Meeting) -> Sequence[Meeting]:
    """Return the body's other meetings with an agenda, the latest first."""
    written = Meeting.state != MeetingState.PLANNED
    others = Meeting.body_id == meeting.body_id, Meeting.id != meeting.id
    return meetings(session, *others, written)[::-1]


ITEM_REMOVED = "agenda.item_removed"
PARAGRAPH_REMOVED = "minutes.paragraph_removed"
_PUT_BACK = "meeting.put_back"


def removed(session: Session, meeting_id: int) -> list[AuditEntry]:
    """Return the audit entries of a meeting's removed, unrestored items and §§, newest first."""
    rows = session.scalars(
        select(AuditEntry)
        .where(
            AuditEntry.subject_type == Meeting.__tablename__,
            AuditEntry.subject_id == meeting_id,
            AuditEntry.action.in_((ITEM_REMOVED, PARAGRAPH_REMOVED, _PUT_BACK)),
            AuditEntry.sentence != ERASED_TEXT,
        )
        .order_by(AuditEntry.id.desc())
    ).all()
    back = {row.details["entry"] for row in rows if row.action == _PUT_BACK}
    return [row for row in rows if row.action != _PUT_BACK and row.id not in back]


def heading_of(entry: AuditEntry) -> str:
    """Return the removed heading from an audit entry; older entries have it only in the text."""
    return str(entry.details.get("heading") or entry.sentence.partition("”")[2].rstrip("”"))


def list_meetings_ahead(session: Session, day: date) -> tuple[MeetingAhead, ...]:
    """Return the meetings from a day on whose agenda can still be written, nearest first."""
    return _as_ahead(meetings_with_open_agenda(session, day))


def list_meetings_for_case(session: Session, case_id: int) -> tuple[MeetingAhead, ...]:
    """Return the meetings that have a case on their agenda, the latest first."""
    return _as_ahead(meetings_about(session, case_id))


def _as_ahead(meetings: Iterable[Meeting]) -> tuple[MeetingAhead, ...]:
    return tuple(
        MeetingAhead(
            one.id,
            one.day,
            one.body_id,
            one.body.name,
            one.state is MeetingState.SUMMONED,
            is_board=one.body.kind is BodyKind.BOARD,
        )
        for one in meetings
    )
