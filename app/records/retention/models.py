"""The terms that the association has decided on."""

from datetime import date

from sqlalchemy import CheckConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.records.retention.domain.kinds import Disposable


class RetentionTerm(Base):
    """The decided retention term of a record kind; a kind without a row is kept.

    Earlier terms are in the audit log.
    """

    __tablename__ = "retention_term"
    __table_args__ = (
        enum_check("kind", Disposable),
        CheckConstraint("years > 0 AND decision <> ''", name="is_decided"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[Disposable] = mapped_column(unique=True)
    years: Mapped[int]
    decision: Mapped[str] = mapped_column(info=holds.typed("Beslut om en gallringsfrist"))
    decided_on: Mapped[date]
