"""Database models for imports: what each created, and its files until it is saved."""

from datetime import datetime
from typing import Any

from sqlalchemy import ForeignKey, LargeBinary
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.imports.existing_data.domain.drafts import MoveState
from app.kernel.database import holds, points
from app.kernel.database.counters import prevent_id_reuse
from app.kernel.database.db import Base, enum_check


class Move(Base):
    """One import: some files that are saved together."""

    __tablename__ = "move"
    __table_args__ = (enum_check("state", MoveState),)

    id: Mapped[int] = mapped_column(primary_key=True)
    state: Mapped[MoveState] = mapped_column(default=MoveState.DRAFT)
    user_id: Mapped[int | None] = mapped_column(ForeignKey("user_account.id"), info=points.HISTORY)  # None: a command
    changed_at: Mapped[datetime]
    # why the worker could not save it
    trouble: Mapped[str] = mapped_column(default="", info=holds.typed("Fel vid en import"))
    # The keys of the rows that it added, by table; those of the log too.
    made: Mapped[dict[str, Any]] = mapped_column(default=dict, deferred=True, info=holds.typed("Resultat av en import"))

    parts: Mapped[list[MovePart]] = relationship(order_by="MovePart.id", cascade="all, delete-orphan")


class MovePart(Base):
    """One file or paste. What it held is emptied when the import is saved."""

    __tablename__ = "move_part"

    id: Mapped[int] = mapped_column(primary_key=True)
    move_id: Mapped[int] = mapped_column(ForeignKey("move.id"), index=True)
    name: Mapped[str] = mapped_column(info=holds.typed("Namn på en importerad fil"))
    kind: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # empty when nothing could be read
    # Why nothing could be read
    refusal: Mapped[str] = mapped_column(default="", info=holds.typed("Fel i en importerad fil"))
    rows: Mapped[list[Any]] = mapped_column(
        default=list, deferred=True, info=holds.typed("Rader i en import som inte är sparad")
    )
    content: Mapped[bytes] = mapped_column(
        LargeBinary, default=b"", deferred=True, info=holds.expiring("Fil i en import som inte är sparad")
    )
    # A list's masked cells, to be read again; and its answers, choices, unread parts and remarks.
    source: Mapped[dict[str, Any]] = mapped_column(default=dict, deferred=True, info=holds.typed("Källa för en import"))
    mapping: Mapped[dict[str, Any]] = mapped_column(default=dict, deferred=True, info=holds.typed("Val i en import"))
    # The number of new rows that were saved.
    saved: Mapped[int] = mapped_column(default=0)
    known: Mapped[int] = mapped_column(default=0)  # rows that were there already
    # This file's part of ``Move.made``
    made: Mapped[dict[str, Any]] = mapped_column(
        default=dict, deferred=True, info=holds.typed("Resultat av en importerad fil")
    )


prevent_id_reuse(Move)
