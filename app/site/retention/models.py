"""The terms that the association has decided on."""

from datetime import date

from sqlalchemy import CheckConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database.db import Base, enum_check
from app.site.retention.domain.kinds import Disposable


class RetentionTerm(Base):
    """A kind without a row is kept. The log has the earlier terms."""

    __tablename__ = "retention_term"
    __table_args__ = (
        enum_check("kind", Disposable),
        CheckConstraint("years > 0 AND decision <> ''", name="is_decided"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[Disposable] = mapped_column(unique=True)
    years: Mapped[int]
    decision: Mapped[str]
    decided_on: Mapped[date]
