"""Keeping secret what would lose its ground when an item or an annex goes or is moved (rule O3)."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from app.documents.secrecy.services import keep_secret
from app.kernel.database import secrecy
from app.meetings.agenda.domain import AGENDA_OPEN, ItemDetails, ItemKind
from app.meetings.agenda.domain.by_link import list_summons_annexes
from app.meetings.agenda.models import AgendaItem, Annex, ItemCopy, LeftMark, QuotedMatter, Summons, WaitingMatter
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.queries import earlier


class _Mark(NamedTuple):
    provision: str
    annex_title: str | None = None  # None for the item's own
    document_id: int | None = None


def choose_mark_of_copy(session: Session, source: AgendaItem) -> str:
    """Return the provision to put in a copy's own field, where the office can clear it. The case goes with the copy."""
    grounds = secrecy.list_grounds(session, source)
    return next((ground.provision for ground in grounds if ground[1:] != ("case_file", source.case_id)), "")


def _list_marks(session: Session, item: AgendaItem) -> list[_Mark]:
    # A list of decisions may be secret for the sake of one of them, and that one keeps its own ground.
    provision = item.secrecy if item.kind is ItemKind.NOTIFICATION else choose_mark_of_copy(session, item)
    annexes = item_queries.list_item_annexes(session, item)
    of_annexes = [_Mark(a.secrecy, a.title, a.file_version.document_id) for a in annexes if a.secrecy]
    return [_Mark(provision), *of_annexes] if provision else of_annexes


def follow_marks(session: Session, item: AgendaItem, *, is_new: bool = True) -> None:
    """Give an item and its annexes the marks that its matters or its case had on other agendas.

    Every way back to an agenda ends here. An item that is not new takes only those of later items.
    The item's own mark is the one that it last had. An annex gets any mark that it has had.
    """
    session.flush()
    matter_ids = [matter.id for matter in item_queries.list_matters_of_item(session, item.id)]
    case_id = item.case_id if item.kind is ItemKind.DECISION else None
    others = [
        *earlier.list_for_matters(session, matter_ids),
        *(earlier.list_for_case(session, case_id) if case_id else ()),
    ]
    marked = [
        (other.id, mark)
        for other in others
        if other is not item and (is_new or other.id > item.id)
        for mark in _list_marks(session, other)
    ]
    outdated_ids = earlier.find_outdated_ids(session, item, matter_ids, case_id) if marked else set()
    found = [mark for other_id, mark in marked if mark.annex_title is not None or other_id not in outdated_ids]
    for left in earlier.list_left_marks(session, matter_ids, case_id):
        found.append(_Mark(left.provision, left.annex_title, left.document_id))
        session.delete(left)
    annexes = item_queries.list_item_annexes(session, item) if found else ()
    for mark in found:
        if mark.annex_title is None:
            item.secrecy = item.secrecy or mark.provision
        for annex in annexes:  # a paper that is made anew has only its title in common with the old one
            if annex.title == mark.annex_title or annex.file_version.document_id == mark.document_id:
                annex.secrecy = annex.secrecy or mark.provision
    session.flush()


def _leave_marks(session: Session, item: AgendaItem) -> None:
    """Store the marks of an item that is about to go, for :func:`follow_marks`."""
    owners = [{"waiting_matter_id": matter.id} for matter in item_queries.list_matters_of_item(session, item.id)]
    if item.case_id and item.kind is ItemKind.DECISION:
        owners.append({"case_id": item.case_id})
    for mark in _list_marks(session, item) if owners else ():
        session.add_all(LeftMark(**owner, **mark._asdict()) for owner in owners)


def keep_annex_mark(session: Session, annex: Annex) -> None:
    """Leave the mark of an annex on its file and on the summonses that list it. Call this before the annex goes."""
    _keep_on_files(session, annex)


def keep_item_marks(session: Session, item: AgendaItem, annexes: Iterable[Annex]) -> None:
    """Leave the marks of an item and its annexes on their files, copies and matters. Call this before the item goes."""
    provision = _keep_on_files(session, item)
    copy_ids = select(ItemCopy.agenda_item_id).where(ItemCopy.original_id == item.id)
    copies = session.scalars(select(AgendaItem).where(AgendaItem.id.in_(copy_ids))).all()
    open_copies = [copy for copy in copies if copy.meeting.state in AGENDA_OPEN]
    for copy in open_copies:
        copy.secrecy = copy.secrecy or (
            choose_mark_of_copy(session, item) if copy.case_id == item.case_id else provision
        )
    if not (item.ruling and any(copy.ruling for copy in open_copies)):  # else it has moved, with its marks
        _leave_marks(session, item)
    for annex in annexes:
        _keep_on_files(session, annex)


def _keep_on_files(session: Session, row: AgendaItem | Annex) -> str:
    """Mark the summonses that have the row, and its annexes that they list. Return the provision, or ""."""
    provision = secrecy.find_provision(session, row)
    if not provision:
        return ""
    covered = secrecy.trace(session, row)
    summonses = [session.get_one(Summons, summons_id) for summons_id in covered.get(Summons.__tablename__, ())]
    sent = {annex.get("sha256") for summons in summonses for annex in list_summons_annexes(summons.data)}
    annexes = [session.get_one(Annex, annex_id) for annex_id in covered.get(Annex.__tablename__, ())]
    # An unsent annex that is secret only through its item may be an ordinary paper, and has not come into the register.
    file_ids = [annex.file_version_id for annex in annexes if annex.secrecy or annex.file_version.sha256 in sent]
    keep_secret(session, [*file_ids, *filter(None, (summons.file_version_id for summons in summonses))], provision)
    return provision


@contextmanager
def keeping_items_secret(session: Session, meeting_id: int, *, only_sub_items: bool = False) -> Iterator[None]:
    """Wrap a change that may part items from a secret item or §. Those that it parts get the provision as their own."""
    statement = select(AgendaItem.id).filter_by(meeting_id=meeting_id, secrecy="")
    item_ids = session.scalars(statement.filter_by(subordinate=True) if only_sub_items else statement).all()
    before = secrecy.map_grounds(session, AgendaItem, item_ids)
    yield
    for item_id in before.keys() - secrecy.map_grounds(session, AgendaItem, before).keys():
        if item := session.get(AgendaItem, item_id):
            item.secrecy = before[item_id][0].provision


def keeping_sub_items_secret(session: Session, meeting_id: int) -> AbstractContextManager[None]:
    return keeping_items_secret(session, meeting_id, only_sub_items=True)


def describe_details(session: Session, item: AgendaItem, details: ItemDetails) -> ItemDetails:
    """Return the details to restore an item with. A sub-item may come back under another item."""
    return replace(details, secrecy=secrecy.find_provision(session, item)) if item.subordinate else details


def forget_original(session: Session, item: AgendaItem) -> None:
    """Cut a copy loose from its original: the office has taken away the mark that came with it."""
    session.execute(delete(ItemCopy).where(ItemCopy.agenda_item_id == item.id))


def describe_links(session: Session, item: AgendaItem) -> dict[str, list[int]]:
    """Return the links that go with an item, for :func:`restore_links`."""
    statements = {
        "quoted": select(QuotedMatter.waiting_matter_id).where(QuotedMatter.agenda_item_id == item.id),
        "originals": select(ItemCopy.original_id).where(ItemCopy.agenda_item_id == item.id),
        "copies": select(ItemCopy.agenda_item_id).where(ItemCopy.original_id == item.id),
    }
    return {name: sorted(session.scalars(statement)) for name, statement in statements.items()}


def restore_links(session: Session, item: AgendaItem, links: Mapping[str, Sequence[int]]) -> None:
    """Link a restored item to what it was made from, and to its copies, as far as they still exist."""
    for matter_id in session.scalars(select(WaitingMatter.id).where(WaitingMatter.id.in_(links["quoted"]))).all():
        session.merge(QuotedMatter(waiting_matter_id=matter_id, agenda_item_id=item.id))
    others = select(AgendaItem.id).where(AgendaItem.meeting_id != item.meeting_id)
    for original_id in session.scalars(others.where(AgendaItem.id.in_(links.get("originals", ())))).all():
        session.merge(ItemCopy(agenda_item_id=item.id, original_id=original_id))
    for copy_id in session.scalars(others.where(AgendaItem.id.in_(links.get("copies", ())))).all():
        session.merge(ItemCopy(agenda_item_id=copy_id, original_id=item.id))
