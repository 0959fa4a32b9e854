"""Rows about to whom signed minutes have been sent."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from app.decisions.circulation.domain import Audience
from app.kernel.database.append_only import append_only
from app.kernel.database.db import Base, enum_check


class Circulation(Base):
    """Signed minutes sent to the body, the auditors or one member organisation. Its e-mails are filed under it."""

    __tablename__ = "circulation"
    __table_args__ = (
        enum_check("audience", Audience),
        CheckConstraint("(audience = 'members') = (member_organisation_id IS NOT NULL)", name="members_one_by_one"),
        UniqueConstraint(
            "minutes_version_id", "member_organisation_id", "correction_count", name="uq_circulation_member"
        ),
        Index(
            "uq_circulation_audience",
            "minutes_version_id",
            "audience",
            "correction_count",
            unique=True,
            sqlite_where=text("member_organisation_id IS NULL"),
            postgresql_where=text("member_organisation_id IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    minutes_version_id: Mapped[int] = mapped_column(ForeignKey("minutes_version.id"))
    audience: Mapped[Audience]
    member_organisation_id: Mapped[int | None] = mapped_column(ForeignKey("member_organisation.id"))
    sent_at: Mapped[datetime]
    correction_count: Mapped[int]  # how many rättelser the minutes had then


append_only(Circulation)
