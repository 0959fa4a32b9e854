"""Keeping secret what would lose its ground when an item or an annex goes or is moved (rule O3)."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from app.documents.secrecy.services import keep_secret
from app.kernel.database import secrecy
from app.meetings.agenda.domain import AGENDA_OPEN, ItemDetails
from app.meetings.agenda.domain.by_link import list_summons_annexes
from app.meetings.agenda.models import AgendaItem, Annex, ItemCopy, QuotedMatter, Summons, WaitingMatter


def keep_annex_mark(session: Session, annex: Annex) -> None:
    """Leave the mark of an annex on its file and on the summonses that list it. Call this before the annex goes."""
    _keep_on_files(session, annex)


def keep_item_marks(session: Session, item: AgendaItem, annexes: Iterable[Annex]) -> None:
    """Leave the marks of an item and its annexes on their files and copies. Call this before the item goes."""
    provision = _keep_on_files(session, item)
    copy_ids = select(ItemCopy.agenda_item_id).where(ItemCopy.original_id == item.id)
    for copy in session.scalars(select(AgendaItem).where(AgendaItem.id.in_(copy_ids))) if provision else ():
        if copy.meeting.state in AGENDA_OPEN:
            copy.secrecy = copy.secrecy or provision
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
def keeping_sub_items_secret(session: Session, meeting_id: int) -> Iterator[None]:
    """Wrap a change that may part sub-items from a secret item. Those that it parts get the provision as their own."""
    statement = select(AgendaItem.id).filter_by(meeting_id=meeting_id, subordinate=True, secrecy="")
    before = secrecy.map_grounds(session, AgendaItem, session.scalars(statement).all())
    yield
    for item_id in before.keys() - secrecy.map_grounds(session, AgendaItem, before).keys():
        if item := session.get(AgendaItem, item_id):
            item.secrecy = before[item_id][0].provision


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
