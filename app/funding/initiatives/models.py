"""Rows about initiatives."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, ForeignKeyConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.register.models import Case
from app.funding.applications.domain import InitiativeDirection
from app.funding.applications.models import Application
from app.funding.initiatives.domain import InitiativeState
from app.kernel.database import holds
from app.kernel.database.append_only import append_only, freeze_once_set
from app.kernel.database.db import Base, enum_check


class Initiative(Base):
    """What the association finances, made when its agreement is signed (rules AGR, TYPE)."""

    __tablename__ = "initiative"
    __table_args__ = (
        enum_check("state", InitiativeState),
        enum_check("direction", InitiativeDirection),
        CheckConstraint("ends_on >= starts_on", name="ends_after_start"),
        # Rule AGR: the database itself asks for a signed agreement; only those have a day.
        ForeignKeyConstraint(
            ["agreement_id", "agreement_signed_on"],
            ["agreement.id", "agreement.signed_on"],
            name="fk_initiative_signed_agreement",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    # The application that it began with; an extension adds its own to the same initiative.
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), unique=True)
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), index=True)
    agreement_id: Mapped[int]
    agreement_signed_on: Mapped[date]
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Namn på en insats")))
    owner: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Insatsägare")))
    direction: Mapped[InitiativeDirection]  # locked at start (rule TYPE)
    starts_on: Mapped[date]
    ends_on: Mapped[date]
    # as the application had them; reports are written against them
    goals: Mapped[list[Any]] = mapped_column(info=holds.typed("Mål för en insats"))
    # True: it was under way at the upgrade or the move, and what it had been paid is unknown.
    # False: the office has said what had been paid. None: nobody has been asked.
    payments_missing: Mapped[bool | None]
    state: Mapped[InitiativeState] = mapped_column(default=InitiativeState.AGREED)
    # Imported: granted before Klubba was in use.
    moved_in: Mapped[bool] = mapped_column(default=False)
    account_version: Mapped[int] = mapped_column(default=0)  # grows with each entry on its money
    version_id: Mapped[int] = mapped_column()

    application: Mapped[Application] = relationship()
    case: Mapped[Case] = relationship()
    extensions: Mapped[list[InitiativeExtension]] = relationship(
        order_by="InitiativeExtension.agreement_signed_on, InitiativeExtension.id"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class InitiativeExtension(Base):
    """A granted extension or change whose signed agreement added to the initiative (rule AGR)."""

    __tablename__ = "initiative_extension"
    __table_args__ = (
        ForeignKeyConstraint(
            ["agreement_id", "agreement_signed_on"],
            ["agreement.id", "agreement.signed_on"],
            name="fk_initiative_extension_signed_agreement",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    initiative_id: Mapped[int] = mapped_column(ForeignKey("initiative.id"), index=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), unique=True)
    agreement_id: Mapped[int]
    agreement_signed_on: Mapped[date]
    ends_on: Mapped[date]  # the initiative's last day after it
    granted_ore: Mapped[int] = mapped_column(BigInteger)  # as signed; below zero: given back
    added_at: Mapped[datetime]

    application: Mapped[Application] = relationship()


# Rule TYPE: the direction is locked, and an initiative that began here is never removed.
freeze_once_set(Initiative, "direction", "application_id", unless="moved_in")
append_only(InitiativeExtension)
