"""Models for the export to national tools: the office's order, own values and ticks."""

from typing import Any

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base


class ExportTool(Base):
    """The office's settings for one tool's page. The tool's audit log is attached to it."""

    __tablename__ = "export_tool"

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # a key of ``TOOLS``
    thousands: Mapped[bool]
    key_order: Mapped[list[Any]] = mapped_column(default=list, info=holds.NO_TEXT)


class ExportValue(Base):
    """The office's own value and tick for one exported value of one year."""

    __tablename__ = "export_value"
    __table_args__ = (UniqueConstraint("tool", "year", "key"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    tool: Mapped[str] = mapped_column(ForeignKey("export_tool.name"), info=holds.NO_TEXT)
    year: Mapped[int]
    key: Mapped[str] = mapped_column(info=holds.NO_TEXT)
    # The office's override of Klubba's value; money in öre.
    own: Mapped[str | None] = mapped_column(info=holds.typed("Eget värde i en nationell rapportering"))
    # The value as it read when it was ticked. The tick holds for as long as it reads the same,
    # so nothing that changes the books or a report has to know of it.
    carried: Mapped[str | None] = mapped_column(info=holds.typed("Överfört värde i en nationell rapportering"))
