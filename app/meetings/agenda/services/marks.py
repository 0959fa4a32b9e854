"""Keeping secret what was made from an item or an annex that goes (rule O3)."""

from collections.abc import Iterable, Mapping, Sequence

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from app.documents.secrecy.services import keep_secret
from app.kernel.database import secrecy
from app.meetings.agenda.domain import AGENDA_OPEN
from app.meetings.agenda.models import AgendaItem, Annex, ItemCopy, QuotedMatter, WaitingMatter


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
    """Return the provision by which the row is secret, or ""."""
    provision = secrecy.find_provision(session, row)
    if provision:
        keep_secret(session, secrecy.trace(session, row).get(secrecy.FILES, ()), provision)
    return provision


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
