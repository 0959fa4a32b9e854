"""Models for the export to national tools: the office's order, own values and ticks."""

from typing import Any

from sqlalchemy import ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database.db import Base


class ExportTool(Base):
    """The office's settings for one tool's page. The tool's audit log is attached to it."""

    __tablename__ = "export_tool"

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(unique=True)  # a key of ``TOOLS``
    thousands: Mapped[bool]
    key_order: Mapped[list[Any]] = mapped_column(default=list)


class ExportValue(Base):
    """The office's own value and tick for one exported value of one year."""

    __tablename__ = "export_value"
    __table_args__ = (UniqueConstraint("tool", "year", "key"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    tool: Mapped[str] = mapped_column(ForeignKey("export_tool.name"))
    year: Mapped[int]
    key: Mapped[str]
    # The office's override of Klubba's value; money in öre.
    own: Mapped[str | None]
    # The value as it read when it was ticked. The tick holds for as long as it reads the same,
    # so nothing that changes the books or a report has to know of it.
    carried: Mapped[str | None]
