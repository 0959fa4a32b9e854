"""Agenda queries: items, annexes, cases, co-authors, waiting matters and removed items."""

from collections.abc import Iterable, Sequence
from dataclasses import asdict
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, case, func, or_, select
from sqlalchemy.orm import Session, contains_eager, joinedload

from app.association.accounts import queries as accounts
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries.departures import has_given_up
from app.association.register.domain.matters import MeetingAhead
from app.association.register.domain.records import CaseState
from app.association.register.models import Case
from app.documents.files.models import FileVersion
from app.kernel.database import audit_log, db, memo, secrecy
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.annexes.annex_references import parse_references
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, Origin, StandingPart, compute_item_labels
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, NOT_OVER, MeetingState
from app.meetings.agenda.models import (
    ANNEX_ITSELF,
    IS_CARRIED,
    AgendaItem,
    Annex,
    ItemAuthor,
    Meeting,
    ProposalClause,
    RequeuedMatter,
    WaitingMatter,
)
from app.meetings.agenda.queries.annexes.annex_withdrawal import is_withdrawn
from app.meetings.agenda.queries.meeting.budget_items import adopts_budget
from app.meetings.agenda.queries.meeting.meetings import AnnexRow, ItemRow, list_meetings_where

AUTOSAVED = "agenda_item.autosaved"
MAX_ITEM_EVENTS = 50


def list_annexes(session: Session, meeting_id: int) -> tuple[AnnexRow, ...]:
    """Return the meeting's annexes by number."""
    return memo.memoize(
        session,
        f"annexes {meeting_id}",
        lambda: tuple(db.fetch_all(session, AnnexRow, _select_annexes(meeting_id=meeting_id))),
    )


@prepared
def _select_annexes(*, meeting_id: int) -> Statement:
    secret = secrecy.select_provisions(ANNEX_ITSELF)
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
            func.coalesce(secret.c.provision, "").label("secrecy"),
            is_withdrawn(Annex.meeting_id, Annex.file_version_id).label("is_withdrawn"),
        )
        .join(FileVersion, FileVersion.id == Annex.file_version_id)
        .outerjoin(secret, secret.c.id == Annex.id)
        .where(Annex.meeting_id == meeting_id)
        .order_by(Annex.number)
    )


def find_annex_by_number(rows: Iterable[AnnexRow], number: int) -> AnnexRow | None:
    return next((row for row in rows if row.number == number), None)


def get_annex(session: Session, *, meeting_id: int, number: int) -> Annex:
    """Return a meeting's annex by its number, as an ORM entity; raises NotFound."""
    statement = select(Annex).where(Annex.meeting_id == meeting_id, Annex.number == number)
    return db.or_404(session.scalar(statement))


def list_annex_entities(session: Session, meeting_id: int) -> Sequence[Annex]:
    """Return the annexes as ORM entities, in agenda order and then in the order added."""
    return session.scalars(
        select(Annex)
        .outerjoin(AgendaItem, AgendaItem.id == Annex.agenda_item_id)
        .where(Annex.meeting_id == meeting_id)
        .order_by(AgendaItem.id.is_(None), AgendaItem.position, AgendaItem.id, Annex.id)
    ).all()


def list_item_annexes(session: Session, item: AgendaItem) -> Sequence[Annex]:
    """Return the annexes of one item, in order."""
    return session.scalars(select(Annex).where(Annex.agenda_item_id == item.id).order_by(Annex.number)).all()


def map_annex_numbers(session: Session, item_id: int) -> dict[int, int]:
    """Return the numbers of an item's annexes by their ids."""
    statement = select(Annex.id, Annex.number).where(Annex.agenda_item_id == item_id).order_by(Annex.number)
    return {row.id: row.number for row in session.execute(statement)}


@prepared
def _select_item_rows(*, meeting_id: int) -> Statement:
    """Select one row for each proposed clause, and one for an agenda item without clauses."""
    secret = secrecy.select_provisions(AgendaItem)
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
            func.coalesce(secret.c.provision, "").label("secrecy"),
            AgendaItem.marked_up,
            AgendaItem.annex_references,
            AgendaItem.ruling,
            ProposalClause.text.label("clause"),
            adopts_budget().label("adopts_budget"),
            *(getattr(AgendaItem, name).label(f"own_{name}") for name in ItemDetails.__slots__),
        )
        .outerjoin(Case, Case.id == AgendaItem.case_id)
        .outerjoin(secret, secret.c.id == AgendaItem.id)
        .outerjoin(ProposalClause, ProposalClause.agenda_item_id == AgendaItem.id)
        .where(AgendaItem.meeting_id == meeting_id)
        .order_by(AgendaItem.position, AgendaItem.id, ProposalClause.position)
    )


def _load_item_rows(session: Session, meeting_id: int) -> Sequence[Any]:
    statement = _select_item_rows(meeting_id=meeting_id)
    return memo.memoize(session, f"agenda {meeting_id}", lambda: db.fetch_tuples(session, statement))


def list_budget_item_ids(session: Session, meeting: Meeting) -> list[int]:
    """Return the items of the board's agenda that adopt a budget (rule F19)."""
    if meeting.body.kind is not BodyKind.BOARD:
        return []
    rows = _load_item_rows(session, meeting.id)
    return list(dict.fromkeys(row.id for row in rows if row.adopts_budget))


def has_item_with_ruling(session: Session, meeting_id: int) -> bool:
    return any(row.ruling and row.ruling["clauses"] for row in _load_item_rows(session, meeting_id))


def load_agenda(session: Session, meeting_id: int, annex_rows: Iterable[AnnexRow] | None = None) -> tuple[ItemRow, ...]:
    """Return the agenda in order with numbers, proposals and annexes, in two statements."""
    fields_by_item: dict[int, dict[str, Any]] = {}
    clauses: dict[int, tuple[str, ...]] = {}
    for row in _load_item_rows(session, meeting_id):
        row_item_id, clause = row.id, row.clause
        if row_item_id not in fields_by_item:  # an item has a row for each of its clauses
            fields = row._asdict()
            del fields["adopts_budget"], fields["clause"]
            details = {name: fields.pop(f"own_{name}") for name in ItemDetails.__slots__}
            words, blocks = fields.pop("background_words"), fields.pop("background_blocks")
            background = AgendaItem.background.read(words, blocks, marked=fields.pop("marked_up"))
            fields["references"] = parse_references(fields.pop("annex_references"))
            fields["ruled"] = len(ruling["clauses"]) if (ruling := fields.pop("ruling")) else 0
            fields_by_item[row_item_id] = fields | {"details": ItemDetails(**details), "background": background}
        if clause is not None:
            clauses[row_item_id] = (*clauses.get(row_item_id, ()), clause)
    annexes_by_item: dict[int | None, list[AnnexRow]] = {}
    for annex_row in annex_rows if annex_rows is not None else list_annexes(session, meeting_id):
        annexes_by_item.setdefault(annex_row.item_id, []).append(annex_row)
    labels = compute_item_labels(
        [fields["subordinate"] for fields in fields_by_item.values()],
        [fields["sent_as"] for fields in fields_by_item.values()],
    )
    return tuple(
        ItemRow(
            label=label, clauses=clauses.get(item_id, ()), annexes=tuple(annexes_by_item.get(item_id, ())), **fields
        )
        for (item_id, fields), label in zip(fields_by_item.items(), labels, strict=True)
    )


def get_item(session: Session, *, meeting_id: int, item_id: int) -> AgendaItem:
    """Return an agenda item by id if it belongs to the meeting; raises NotFound."""
    in_meeting = AgendaItem.meeting_id == meeting_id
    return db.or_404(next(iter(_list_items_where(session, AgendaItem.id == item_id, in_meeting)), None))


def get_item_of_body(session: Session, *, body_id: int, item_id: int) -> AgendaItem:
    """Return an item of any meeting of a body; raises NotFound."""
    in_body = Meeting.body_id == body_id
    return db.or_404(next(iter(_list_items_where(session, AgendaItem.id == item_id, in_body)), None))


def _list_items_where(session: Session, *conditions: ColumnElement[bool]) -> Sequence[AgendaItem]:
    """Return the matching items with their meetings, by meeting and agenda order."""
    return session.scalars(_select_items(*conditions)).all()


def _select_items(*conditions: ColumnElement[bool]) -> Select[AgendaItem]:
    return (
        select(AgendaItem)
        .join(AgendaItem.meeting)
        .where(*conditions)
        .order_by(Meeting.held_on, Meeting.id, AgendaItem.position, AgendaItem.id)
        .options(contains_eager(AgendaItem.meeting))
    )


def find_item_created_by_form(session: Session, meeting: Meeting, form_token: str) -> AgendaItem | None:
    """Return the item that an earlier submit of the same form created, if it still exists."""
    entries = audit_log.list_entries(session, meeting) if form_token else ()
    item_id = next((entry.details["item"] for entry in entries if entry.details.get("form") == form_token), None)
    return session.get(AgendaItem, item_id) if item_id else None


def list_item_entities(session: Session, meeting_id: int) -> Sequence[AgendaItem]:
    """Return a meeting's items as ORM entities, in agenda order."""
    return _list_items_where(session, AgendaItem.meeting_id == meeting_id)


def map_case_choices(session: Session, item: AgendaItem | None = None) -> dict[str, str]:
    """Return labels by id for the cases that an item can link to, newest first.

    They are the open cases and the item's current one. A meeting's own case only holds its papers,
    so it is left out.
    """
    meeting_case_ids = select(Meeting.case_id)
    is_selectable = and_(Case.state == CaseState.OPEN, Case.id.not_in(meeting_case_ids))
    is_current_case = Case.id == (item.case_id if item else None)
    rows = session.execute(
        select(Case.id, Case.number, Case.heading)
        .where(or_(is_selectable, is_current_case))
        .order_by(Case.opened_on.desc(), Case.id.desc())
    )
    return {str(case_id): f"{number}  {heading}" for case_id, number, heading in rows}


def list_item_events(session: Session, item: AgendaItem) -> Sequence[AuditEntry]:
    """Return an item's latest audit entries, newest first, with autosaves collapsed.

    An autosave is included only when the entry before it is another user's.
    """
    return execute(session, _select_item_events(item_id=item.id)).scalars().all()


@prepared
def _select_item_events(*, item_id: int) -> Statement:
    rows = (
        select(
            AuditEntry.id,
            AuditEntry.action,
            AuditEntry.user_id,
            func.lag(AuditEntry.user_id).over(order_by=AuditEntry.id).label("before"),
        )
        .where(AuditEntry.subject_type == AgendaItem.__tablename__, AuditEntry.subject_id == item_id)
        .subquery()
    )
    user_changed = rows.c.user_id.is_distinct_from(rows.c.before)
    return (
        select(AuditEntry)
        .join(rows, rows.c.id == AuditEntry.id)
        .where(or_(rows.c.action != AUTOSAVED, user_changed))
        .order_by(AuditEntry.id.desc())
        .limit(MAX_ITEM_EVENTS)
    )


def list_meetings_with_open_agenda(session: Session, day: date) -> Sequence[Meeting]:
    """Return the meetings from a day on whose agenda can still be written, nearest first."""
    return list_meetings_where(session, Meeting.held_on >= day, Meeting.state.in_(AGENDA_OPEN))


def list_meetings_about_case(session: Session, case_id: int) -> Sequence[Meeting]:
    """Return the meetings with an item about a case, the latest first; cancelled ones left out."""
    meeting_ids = select(AgendaItem.meeting_id).where(AgendaItem.case_id == case_id)
    not_cancelled = Meeting.state != MeetingState.CANCELLED
    return list_meetings_where(session, Meeting.id.in_(meeting_ids), not_cancelled)[::-1]


def find_item_about_case(session: Session, *, meeting_id: int, case_id: int) -> AgendaItem | None:
    """Return the first item of a meeting about a case, or None."""
    has_case = AgendaItem.case_id == case_id
    return next(iter(_list_items_where(session, AgendaItem.meeting_id == meeting_id, has_case)), None)


def list_items_about_case(session: Session, case_id: int) -> Sequence[AgendaItem]:
    """Return every item about a case with its meeting."""
    return _list_items_where(session, AgendaItem.case_id == case_id)


def list_case_ids_on_agenda(session: Session, meeting_id: int) -> Sequence[int]:
    """Return the ids of the cases that a meeting's items are about, each once."""
    case_ids = session.scalars(select(AgendaItem.case_id).filter_by(meeting_id=meeting_id))
    return sorted(set(filter(None, case_ids)))


def find_annex_of_document(session: Session, *, item_id: int, file_version_id: int) -> Annex | None:
    """Return an item's annex that is a version of the same document as a file, or None."""
    document = select(FileVersion.document_id).where(FileVersion.id == file_version_id)
    return session.scalar(
        select(Annex)
        .join(FileVersion, FileVersion.id == Annex.file_version_id)
        .where(Annex.agenda_item_id == item_id, FileVersion.document_id == document.scalar_subquery())
        .order_by(Annex.number)
        .limit(1)
    )


def list_generated_annexes(session: Session, item_ids: Iterable[int]) -> Sequence[Annex]:
    """Return those annexes of some items that Klubba has made from data, with their files."""
    file = contains_eager(Annex.file_version).joinedload(FileVersion.document)
    statement = select(Annex).join(Annex.file_version).options(file).order_by(Annex.number)
    annexes = session.scalars(statement.where(Annex.agenda_item_id.in_(item_ids), ~FileVersion.edited_by_hand))
    return [annex for annex in annexes if annex.file_version.data]


def map_item_groups(session: Session, meeting_id: int) -> dict[int, list[int]]:
    """Map each main item's id to the ids that move with it: its own, then those of its sub-items."""
    groups: list[list[int]] = []
    for item in list_item_entities(session, meeting_id):
        if not (item.subordinate and groups):
            groups.append([])
        groups[-1].append(item.id)
    return {group[0]: group for group in groups}


def find_parent_id(session: Session, item: AgendaItem) -> int | None:
    groups = map_item_groups(session, item.meeting_id) if item.subordinate else {}
    return next((first for first, group in groups.items() if item.id in group[1:]), None)


def list_sub_item_ids(session: Session, meeting_id: int, item_id: int) -> list[int]:
    return map_item_groups(session, meeting_id).get(item_id, [])[1:]


def list_waiting_matters(session: Session, *, body_id: int, day: date) -> Sequence[WaitingMatter]:
    """Return the matters waiting for a body's meeting on a day, in priority order.

    First those postponed until that day or earlier, then those waiting for the next meeting, then
    those postponed until later; the oldest first in each group.
    """
    return execute(session, _select_waiting_matters(body_id=body_id, day=day)).scalars().all()


@prepared
def _select_waiting_matters(*, body_id: int, day: date) -> Statement:
    priority = case((WaitingMatter.not_before.is_(None), 1), (WaitingMatter.not_before <= day, 0), else_=2)
    return (
        select(WaitingMatter)
        .where(
            WaitingMatter.body_id == body_id, WaitingMatter.agenda_item_id.is_(None), WaitingMatter.dropped_at.is_(None)
        )
        .order_by(priority, WaitingMatter.not_before, WaitingMatter.added_at, WaitingMatter.id)
        .options(joinedload(WaitingMatter.case), joinedload(WaitingMatter.record))
    )


def lock_waiting_matter(session: Session, waiting_id: int) -> WaitingMatter:
    """Lock and return a matter, even if it no longer waits; raises NotFound."""
    statement = select(WaitingMatter).where(WaitingMatter.id == waiting_id).with_for_update()
    return db.or_404(session.scalar(statement))


def find_matter_by_origin(session: Session, origin: Origin) -> WaitingMatter | None:
    return session.scalar(select(WaitingMatter).filter_by(**asdict(origin)))


def list_requeued_matters(session: Session, meeting_id: int) -> Sequence[RequeuedMatter]:
    """List the matters that left a meeting's items when it was cancelled."""
    statement = select(RequeuedMatter).join(AgendaItem).where(AgendaItem.meeting_id == meeting_id)
    return session.scalars(statement.order_by(RequeuedMatter.waiting_matter_id)).all()


def list_items_without_matter(session: Session, meeting_id: int) -> Sequence[AgendaItem]:
    """List a meeting's items that no waiting matter would bring to another meeting."""
    return _list_items_where(
        session,
        AgendaItem.meeting_id == meeting_id,
        ~select(WaitingMatter.id).where(WaitingMatter.agenda_item_id == AgendaItem.id, ~IS_CARRIED).exists(),
        ~select(WaitingMatter.id).where(WaitingMatter.earlier_item_id == AgendaItem.id, IS_CARRIED).exists(),
        AgendaItem.id.not_in(select(RequeuedMatter.agenda_item_id)),
    )


def lock_matters_carried_from(session: Session, meeting_id: int) -> Sequence[WaitingMatter]:
    item_ids = select(AgendaItem.id).where(AgendaItem.meeting_id == meeting_id)
    statement = select(WaitingMatter).where(IS_CARRIED, WaitingMatter.earlier_item_id.in_(item_ids))
    return session.scalars(statement.order_by(WaitingMatter.id).with_for_update()).all()


def list_matters_on_agenda(session: Session, meeting_id: int) -> Sequence[WaitingMatter]:
    """Return the waiting matters that have become items on a meeting's agenda."""
    item_ids = select(AgendaItem.id).where(AgendaItem.meeting_id == meeting_id)
    return _list_matters_where(session, WaitingMatter.agenda_item_id.in_(item_ids))


def list_matters_of_item(session: Session, item_id: int) -> Sequence[WaitingMatter]:
    """Return the matters that an agenda item was made from."""
    return _list_matters_where(session, WaitingMatter.agenda_item_id == item_id)


def list_matters_ever_of_item(session: Session, item_id: int) -> Sequence[WaitingMatter]:
    """Also list those that wait again since the item was not dealt with."""
    left_ids = select(RequeuedMatter.waiting_matter_id).filter_by(agenda_item_id=item_id)
    return _list_matters_where(session, (WaitingMatter.agenda_item_id == item_id) | WaitingMatter.id.in_(left_ids))


def _list_matters_where(session: Session, condition: ColumnElement[bool]) -> Sequence[WaitingMatter]:
    return session.scalars(select(WaitingMatter).where(condition).order_by(WaitingMatter.id)).all()


def map_possible_authors(session: Session) -> dict[int, str]:
    """Return the label of everybody with a login by person id, in the order of the names."""
    return {row.id: row.label for row in accounts.list_people(session) if row.user_id is not None}


def list_author_ids(session: Session, item_id: int) -> Sequence[int]:
    """Return the person ids of an item's co-authors."""
    return sorted(session.scalars(select(ItemAuthor.person_id).filter_by(agenda_item_id=item_id)))


_IS_STILL_AUTHOR = ~has_given_up(ItemAuthor.person_id, "author")


def get_remaining_author_ids(session: Session, item_id: int) -> frozenset[int]:
    """Return an item's co-authors, less those who have left."""
    statement = select(ItemAuthor.person_id).where(ItemAuthor.agenda_item_id == item_id, _IS_STILL_AUTHOR)
    return frozenset(session.scalars(statement))


def list_items_written_by(session: Session, person_id: int, day: date) -> Sequence[AgendaItem]:
    """Return a co-author's items on open agendas from a day on, the nearest first."""
    statement = _select_items_written_by(person_id=person_id, day=day)
    return execute(session, statement).scalars().all()


@prepared
def _select_items_written_by(*, person_id: int, day: date) -> Statement:
    authored_item_ids = select(ItemAuthor.agenda_item_id).where(ItemAuthor.person_id == person_id, _IS_STILL_AUTHOR)
    is_upcoming = Meeting.state.in_(AGENDA_OPEN), Meeting.held_on >= day
    return _select_items(AgendaItem.id.in_(authored_item_ids), *is_upcoming)


def list_meetings_to_copy_from(session: Session, meeting: Meeting) -> Sequence[Meeting]:
    """Return the body's other meetings that are past the planned state, latest first."""
    has_agenda = Meeting.state != MeetingState.PLANNED
    is_other_meeting = Meeting.body_id == meeting.body_id, Meeting.id != meeting.id
    return list_meetings_where(session, *is_other_meeting, has_agenda)[::-1]


ITEM_REMOVED = "agenda.item_removed"
PARAGRAPH_REMOVED = "minutes.paragraph_removed"
_PUT_BACK = "meeting.put_back"


def list_removal_entries(session: Session, meeting_id: int) -> list[AuditEntry]:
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
    restored_entry_ids = {row.details["entry"] for row in rows if row.action == _PUT_BACK}
    return [row for row in rows if row.action != _PUT_BACK and row.id not in restored_entry_ids]


def get_removed_heading(entry: AuditEntry) -> str:
    """Return the removed heading from an audit entry; older entries have it only in the text."""
    return str(entry.details.get("heading") or entry.sentence.partition("”")[2].rstrip("”"))


def list_meetings_ahead(session: Session, day: date) -> tuple[MeetingAhead, ...]:
    """Return the meetings from a day on whose agenda can still be written, nearest first."""
    return _to_meetings_ahead(list_meetings_with_open_agenda(session, day))


_UNSIGNED = (*sorted(NOT_OVER), MeetingState.MINUTES_DRAFTING, MeetingState.FROZEN)


def list_meetings_for_case(session: Session, case_id: int, *, only_unsigned: bool = False) -> tuple[MeetingAhead, ...]:
    """Return the meetings that have a case on their agenda, the latest first."""
    meetings = list_meetings_about_case(session, case_id)
    return _to_meetings_ahead(meeting for meeting in meetings if not only_unsigned or meeting.state in _UNSIGNED)


def _to_meetings_ahead(meetings: Iterable[Meeting]) -> tuple[MeetingAhead, ...]:
    return tuple(
        MeetingAhead(
            meeting.id,
            meeting.day,
            meeting.body_id,
            meeting.body.name,
            meeting.state is MeetingState.SUMMONED,
            is_board=meeting.body.kind is BodyKind.BOARD,
        )
        for meeting in meetings
    )


def list_unsigned_election_texts(session: Session, meeting: Meeting) -> list[str]:
    """Return the headings and offices of the elections at this and earlier meetings that are not yet signed."""
    rows = session.execute(
        select(AgendaItem.heading, AgendaItem.election_of)
        .join(AgendaItem.meeting)
        .where(Meeting.body_id == meeting.body_id, Meeting.held_on <= meeting.held_on, Meeting.state.in_(_UNSIGNED))
        .where(AgendaItem.kind == ItemKind.ELECTION, AgendaItem.standing == StandingPart.NONE)
    )
    return [text for row in rows for text in row]
