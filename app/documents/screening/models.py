"""Scan results for files, and users' approvals of findings."""

from datetime import datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base, enum_check
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.text.sensitive_content import SensitiveKind


class FindingApproval(Base):
    """A user's approval to send out a finding. Records where it was, never its text."""

    __tablename__ = "release"
    __table_args__ = (enum_check("what", SensitiveKind), CheckConstraint("reason <> ''", name="has_reason"))

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[str] = mapped_column(unique=True, info=holds.NO_TEXT)  # of the finding
    what: Mapped[SensitiveKind]
    # "Ärende 6"
    found_in: Mapped[str] = mapped_column(info=holds.typed("Plats för en känslig uppgift som fick skickas"))
    reason: Mapped[str] = mapped_column(info=holds.typed("Skäl till att en känslig uppgift fick skickas"))
    decided_at: Mapped[datetime]
    decided_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)


class FileScan(Base):
    """The scan result for a file, keyed by content so that identical files are scanned once."""

    __tablename__ = "file_look"

    sha256: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    looked_at: Mapped[datetime]
    # [what, place in the file, text]
    finds: Mapped[list[Any]] = mapped_column(JSON, info=holds.derived("Känslig uppgift som har hittats i en fil"))
    # [place in the file, keyed hash] of each personnummer, and which key. Both are None if 1.0.0 or earlier scanned.
    numbers: Mapped[list[Any] | None] = mapped_column(JSON(none_as_null=True), info=holds.NO_TEXT)
    key_id: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    is_stale: Mapped[bool | None]  # set by a migration when the scan has learnt to find more


append_only(FindingApproval, erasable={"found_in": ERASED_TEXT, "reason": ERASED_TEXT})
