"""Earlier wordings: texts that a save removed much of, kept for a while so that they can be brought back.

They are working copies and no records: not sealed, not searched, not exported, and deleted with their owner.
"""

from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Connection, Index, and_, delete, event, select
from sqlalchemy.orm import Mapped, Mapper, Session, mapped_column

from app.kernel.core import clock
from app.kernel.database import db, holds, memo
from app.kernel.database.audit_log import HasIdentity

KEPT_DAYS = 30

OWNER_TABLES = frozenset(
    {
        *("agenda_item", "meeting", "paragraph", "motion", "dissent", "statement", "private_note"),
        *("earlier_paragraph", "per_capsulam_decision", "association", "budget", "member_view"),
        *("application", "application_call", "agreement", "opinion", "preparation", "group_meeting"),
        *("payment_request", "progress_report", "year_document", "year_section", "survey"),
        *("goal_year", "goal_area", "year_goal", "good_example", "indicator_comment", "own_duty"),
    }
)
"""The tables whose rows may own wordings. Such a row must be deleted through the session."""


class Owner(NamedTuple):
    """The row that a form's texts belong to. ``part`` tells apart forms with other texts or other writers."""

    table: str
    id: int
    part: str = ""


class Text(NamedTuple):
    """What one input held. ``tree`` is the look of running text, as the editor posts it."""

    field: str
    label: str
    words: str
    tree: str = ""


class EarlierWording(db.Base):
    """A text as it was before a save."""

    __tablename__ = "earlier_wording"
    __table_args__ = (Index(None, "owner_table", "owner_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    owner_table: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    owner_id: Mapped[int]
    part: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    field: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    label: Mapped[str] = mapped_column(info=holds.typed("Fält för en ersatt text"))
    words: Mapped[str] = mapped_column(info=holds.typed("Ersatt text"))
    tree: Mapped[str] = mapped_column(info=holds.typed("Ersatt text", is_json=True))
    replaced_at: Mapped[datetime]
    user_id: Mapped[int | None]  # who replaced it; None through a personal link


def _belongs_to(table: str, row_id: int) -> ColumnElement[bool]:
    return and_(EarlierWording.owner_table == table, EarlierWording.owner_id == row_id)


def list_wordings(session: Session, owner: Owner) -> Sequence[EarlierWording]:
    """List an owner's wordings, newest first. The caller has checked that the user may write the texts."""
    if owner.id not in _find_owner_ids(session, owner.table):
        return ()
    statement = select(EarlierWording).where(_belongs_to(owner.table, owner.id), EarlierWording.part == owner.part)
    return session.scalars(statement.order_by(EarlierWording.replaced_at.desc(), EarlierWording.id.desc())).all()


def _find_owner_ids(session: Session, table: str) -> set[int]:
    """Return the rows that have wordings, so that a page with many forms asks only once."""
    statement = select(EarlierWording.owner_id).filter_by(owner_table=table)
    return memo.memoize(session, f"wordings of {table}", lambda: set(session.scalars(statement)))


def keep(session: Session, owner: Owner, texts: Iterable[Text], *, user_id: int | None) -> None:
    """Store the texts, unless their owner is gone."""
    if owner.table not in OWNER_TABLES:
        raise ValueError(f"{owner.table} is not among the owners of wordings")
    table = db.Base.metadata.tables[owner.table]
    session.flush()
    if session.scalar(select(table.c.id).where(table.c.id == owner.id)) is None:
        return
    kept = [wording for wording in list_wordings(session, owner) if wording.user_id == user_id]
    for text in texts:
        # Holding the delete key saves ever shorter pieces of one text, and the first has them all.
        whole = next((wording for wording in kept if wording.field == text.field and text.words in wording.words), None)
        if whole is None:
            whole = EarlierWording(owner_table=owner.table, owner_id=owner.id, part=owner.part, **text._asdict())
            session.add(whole)
        elif whole.words == text.words:
            whole.tree = text.tree
        whole.replaced_at, whole.user_id = clock.now(), user_id


def delete_chosen(session: Session, owner: Owner, wording_ids: Sequence[int]) -> None:
    """Delete those of the wordings that are this owner's."""
    for wording in list_wordings(session, owner):
        if wording.id in wording_ids:
            session.delete(wording)


def delete_all_of(session: Session, row: HasIdentity) -> None:
    """Delete the wordings of a row whose texts are being erased."""
    session.execute(delete(EarlierWording).where(_belongs_to(row.__tablename__, row.id)))


def delete_expired(session: Session) -> None:
    """Delete the wordings that are older than ``KEPT_DAYS``. Run by the worker."""
    session.execute(delete(EarlierWording).where(EarlierWording.replaced_at < clock.now() - timedelta(days=KEPT_DAYS)))


@event.listens_for(db.Base, "after_delete", propagate=True)
def _delete_with_owner(mapper: Mapper[Any], connection: Connection, row: HasIdentity) -> None:
    if (table := db.get_table(mapper.class_).name) in OWNER_TABLES:
        connection.execute(delete(EarlierWording).where(_belongs_to(table, row.id)))
