"""Preserve secrecy marks when agenda items and annexes are removed, copied or brought back (rule O3).

A row is secret either through its own ``secrecy`` field, which names a legal provision, or through a link to another
secret row (a *ground*). Removing or moving a row breaks such links. The ``keep_`` functions therefore copy the
provision first, to three places: the files that were sent, the items on other agendas that were copied from this one
(``ItemCopy``), and ``LeftMark`` rows, which hold it until the same matter or case is on an agenda again. Then
``follow_marks`` gives the new item the marks of those rows and of the earlier items.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from app.documents.secrecy.services import keep_secret
from app.kernel.database import secrecy
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.domain.summons.personal_links import list_summons_annexes
from app.meetings.agenda.models import AgendaItem, Annex, ItemCopy, LeftMark, QuotedMatter, Summons, WaitingMatter
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.items import earlier_items


class _Mark(NamedTuple):
    provision: str
    annex_title: str | None = None  # None if the mark is on the item itself
    document_id: int | None = None


def choose_mark_of_copy(session: Session, source: AgendaItem) -> str:
    """Return the provision to store in the ``secrecy`` field of an item that is copied from ``source``, or "".

    A mark on the item's case is skipped, since the copy has the same case and is secret through it anyway.
    """
    for ground in secrecy.list_grounds(session, source):
        if (ground.table, ground.row_id) != ("case_file", source.case_id):  # "case_file" is the table of cases
            return ground.provision
    return ""


def _list_marks(session: Session, item: AgendaItem) -> list[_Mark]:
    """List the marks that an item and its annexes pass on to a later item."""
    # An item that reports decisions passes on only its own mark. If it is secret through one of those decisions, the
    # next item to report that decision is secret in the same way.
    provision = item.secrecy if item.kind is ItemKind.NOTIFICATION else choose_mark_of_copy(session, item)
    annexes = item_queries.list_item_annexes(session, item)
    marks = [_Mark(provision)] if provision else []
    marks += [_Mark(annex.secrecy, annex.title, annex.file_version.document_id) for annex in annexes if annex.secrecy]
    return marks


def follow_marks(session: Session, item: AgendaItem, *, is_new: bool = True) -> None:
    """Give an item and its annexes the marks that its matters or its case had on other agendas.

    Call this whenever a matter returns to an agenda. An item that is not new has had the earlier items' marks,
    and the office may have cleared them, so it inherits only from later items.
    """
    session.flush()
    matter_ids = [matter.id for matter in item_queries.list_matters_of_item(session, item.id)]
    case_id = item.case_id if item.kind is ItemKind.DECISION else None
    marks = _list_inherited_marks(session, item, matter_ids, case_id, is_new=is_new)
    for saved in earlier_items.list_left_marks(session, matter_ids, case_id):
        marks.append(_Mark(saved.provision, saved.annex_title, saved.document_id))
        session.delete(saved)
    annexes = item_queries.list_item_annexes(session, item) if marks else ()
    for mark in marks:
        if mark.annex_title is None:
            item.secrecy = item.secrecy or mark.provision
        for annex in annexes:  # a document that is generated anew shares only its title with the old one
            if annex.title == mark.annex_title or annex.file_version.document_id == mark.document_id:
                annex.secrecy = annex.secrecy or mark.provision
    session.flush()


def _list_inherited_marks(
    session: Session, item: AgendaItem, matter_ids: Sequence[int], case_id: int | None, *, is_new: bool
) -> list[_Mark]:
    """List the marks of other items about the same matters or case.

    An item that a newer one has replaced, or that is decided and signed, is outdated and gives only its annexes' marks.
    """
    others = list(earlier_items.list_for_matters(session, matter_ids))
    if case_id:
        others += earlier_items.list_for_case(session, case_id)
    candidates: list[tuple[int, _Mark]] = []
    for other in others:
        if other is not item and (is_new or other.id > item.id):
            candidates += [(other.id, mark) for mark in _list_marks(session, other)]
    if not candidates:
        return []
    outdated_ids = earlier_items.find_outdated_ids(session, item, matter_ids, case_id)
    return [mark for other_id, mark in candidates if mark.annex_title is not None or other_id not in outdated_ids]


def _save_marks_for_next_item(session: Session, item: AgendaItem) -> None:
    """Store the marks of an item that is about to be removed, for :func:`follow_marks` to pick up."""
    owners = [{"waiting_matter_id": matter.id} for matter in item_queries.list_matters_of_item(session, item.id)]
    if item.case_id and item.kind is ItemKind.DECISION:
        owners.append({"case_id": item.case_id})
    if not owners:
        return
    for mark in _list_marks(session, item):
        session.add_all(LeftMark(**owner, **mark._asdict()) for owner in owners)


def keep_item_marks(session: Session, item: AgendaItem, annexes: Iterable[Annex]) -> None:
    """Copy the marks of an item and its annexes to their files, copies and matters. Call this before removing it."""
    provision = keep_on_files(session, item)
    copy_ids = select(ItemCopy.agenda_item_id).where(ItemCopy.original_id == item.id)
    copies = session.scalars(select(AgendaItem).where(AgendaItem.id.in_(copy_ids))).all()
    open_copies = [copy for copy in copies if copy.meeting.state in AGENDA_OPEN]
    for copy in open_copies:
        if not copy.secrecy:  # a copy in another case also needs a mark that came from this item's case
            copy.secrecy = choose_mark_of_copy(session, item) if copy.case_id == item.case_id else provision
    # If a copy carries the proposed decision (``ruling``), the matter has moved there, and the copy has the marks.
    has_moved = item.ruling and any(copy.ruling for copy in open_copies)
    if not has_moved:
        _save_marks_for_next_item(session, item)
    for annex in annexes:
        keep_on_files(session, annex)


def keep_on_files(session: Session, row: AgendaItem | Annex) -> str:
    """Mark the files of the summonses and annexes that are secret through this row. Return the provision, or "".

    Call this before removing the row.
    """
    provision = secrecy.find_provision(session, row)
    if not provision:
        return ""
    covered = secrecy.trace(session, row)  # the ids, by table, of the rows that are secret through this one
    summonses = [session.get_one(Summons, summons_id) for summons_id in covered.get(Summons.__tablename__, ())]
    sent_hashes = {annex.get("sha256") for summons in summonses for annex in list_summons_annexes(summons.data)}
    annexes = [session.get_one(Annex, annex_id) for annex_id in covered.get(Annex.__tablename__, ())]
    # An unsent annex that is secret only through its item is skipped: it may be harmless, and is not in the register.
    file_ids = [annex.file_version_id for annex in annexes if annex.secrecy or annex.file_version.sha256 in sent_hashes]
    file_ids += [summons.file_version_id for summons in summonses if summons.file_version_id]
    keep_secret(session, file_ids, provision)
    return provision


@contextmanager
def keeping_items_secret(session: Session, meeting_id: int, *, only_sub_items: bool = False) -> Iterator[None]:
    """Wrap a change that may unlink items from a secret item or §. An item that loses its ground gets its own mark."""
    unmarked = select(AgendaItem.id).filter_by(meeting_id=meeting_id, secrecy="")
    if only_sub_items:
        unmarked = unmarked.filter_by(subordinate=True)
    grounds_before = secrecy.map_grounds(session, AgendaItem, session.scalars(unmarked).all())
    yield
    grounds_after = secrecy.map_grounds(session, AgendaItem, grounds_before)
    for item_id in grounds_before.keys() - grounds_after.keys():
        if item := session.get(AgendaItem, item_id):
            item.secrecy = grounds_before[item_id][0].provision


def keeping_sub_items_secret(session: Session, meeting_id: int) -> AbstractContextManager[None]:
    return keeping_items_secret(session, meeting_id, only_sub_items=True)


def describe_details(session: Session, item: AgendaItem, details: ItemDetails) -> ItemDetails:
    """Return the details for restoring a removed item. A sub-item gets any inherited provision as its own mark."""
    return replace(details, secrecy=secrecy.find_provision(session, item)) if item.subordinate else details


def forget_original(session: Session, item: AgendaItem) -> None:
    """Unlink a copy from its original, after the office has cleared the mark that it inherited."""
    session.execute(delete(ItemCopy).where(ItemCopy.agenda_item_id == item.id))


def describe_links(session: Session, item: AgendaItem) -> dict[str, list[int]]:
    """Return the links to matters, originals and copies that are deleted with an item, for :func:`restore_links`."""
    statements = {
        "quoted": select(QuotedMatter.waiting_matter_id).where(QuotedMatter.agenda_item_id == item.id),
        "originals": select(ItemCopy.original_id).where(ItemCopy.agenda_item_id == item.id),
        "copies": select(ItemCopy.agenda_item_id).where(ItemCopy.original_id == item.id),
    }
    return {name: sorted(session.scalars(statement)) for name, statement in statements.items()}


def restore_links(session: Session, item: AgendaItem, links: Mapping[str, Sequence[int]]) -> None:
    """Link a restored item to its matters, originals and copies, as far as they still exist."""
    for matter_id in session.scalars(select(WaitingMatter.id).where(WaitingMatter.id.in_(links["quoted"]))).all():
        session.merge(QuotedMatter(waiting_matter_id=matter_id, agenda_item_id=item.id))
    others = select(AgendaItem.id).where(AgendaItem.meeting_id != item.meeting_id)
    for original_id in session.scalars(others.where(AgendaItem.id.in_(links.get("originals", ())))).all():
        session.merge(ItemCopy(agenda_item_id=item.id, original_id=original_id))
    for copy_id in session.scalars(others.where(AgendaItem.id.in_(links.get("copies", ())))).all():
        session.merge(ItemCopy(agenda_item_id=copy_id, original_id=item.id))
