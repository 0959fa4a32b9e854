"""The association's own accessibility statement."""

from datetime import date

from sqlalchemy import CheckConstraint
from sqlalchemy.orm import Mapped, mapped_column

from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.site.accessibility.domain import Conformance, Method

_LABEL = "Tillgänglighetsredogörelse"


class AccessibilityStatement(Base):
    """At most one row, with the fields of ``domain.Statement``."""

    __tablename__ = "accessibility_statement"
    __table_args__ = (
        CheckConstraint("id = 1", name="only_one"),
        enum_check("conformance", Conformance),
        enum_check("method", Method),
    )

    id: Mapped[int] = mapped_column(primary_key=True, default=1, autoincrement=False)
    conformance: Mapped[Conformance]
    faults: Mapped[str] = mapped_column(info=holds.typed(_LABEL))
    burdens: Mapped[str] = mapped_column(info=holds.typed(_LABEL))
    exemptions: Mapped[str] = mapped_column(info=holds.typed(_LABEL))
    method: Mapped[Method]
    method_note: Mapped[str] = mapped_column(info=holds.typed(_LABEL))
    assessed_on: Mapped[date]
    updated_on: Mapped[date]
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it
