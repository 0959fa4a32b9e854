"""Rows about initiatives."""

from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, ForeignKeyConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.organisation.models import Body
from app.association.register.models import Case
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.applications.models import Application
from app.funding.initiatives.domain import FINISHED_STATES, InitiativeState
from app.kernel.core.errors import NotFound
from app.kernel.database import holds, secrecy
from app.kernel.database.append_only import append_only, freeze_once_set
from app.kernel.database.db import Base, enum_check


class SignedGrant(NamedTuple):
    """The application and the agreement that a granted initiative began with."""

    application_id: int
    agreement_id: int
    signed_on: date


class Initiative(Base):
    """What the association finances: a grant whose agreement is signed (rules AGR, TYPE), or an own project.

    An own project has no application. It is made when a budget or the books first name it, and gets its
    case and its period when the office describes it. Code that is only about grants reads ``grant``.
    """

    __tablename__ = "initiative"
    __table_args__ = (
        enum_check("state", InitiativeState),
        enum_check("direction", InitiativeDirection),
        CheckConstraint("ends_on >= starts_on", name="ends_after_start"),
        CheckConstraint(
            "(activity_id IS NULL) = (application_id IS NOT NULL) "
            "AND (application_id IS NULL) = (agreement_id IS NULL) "
            "AND (application_id IS NULL) = (agreement_signed_on IS NULL) "
            "AND (application_id IS NULL OR case_id IS NOT NULL)",
            name="granted_or_own",
        ),
        # Rule AGR: the database itself asks for a signed agreement; only those have a day.
        ForeignKeyConstraint(
            ["agreement_id", "agreement_signed_on"],
            ["agreement.id", "agreement.signed_on"],
            name="fk_initiative_signed_agreement",
            onupdate="CASCADE",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    # The application that it began with; an extension adds its own to the same initiative.
    application_id: Mapped[int | None] = mapped_column(ForeignKey("application.id"), unique=True)
    # What the budget and the books point at for an own project.
    activity_id: Mapped[int | None] = mapped_column(ForeignKey("activity.id"), unique=True)
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), index=True)
    following_body_id: Mapped[int | None] = mapped_column(ForeignKey("body.id"))  # it reads the approved reports
    agreement_id: Mapped[int | None]
    agreement_signed_on: Mapped[date | None]
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Namn på en insats")))
    # What an own project has been called, oldest first. Books, spreadsheets and adopted budgets may still say so.
    former_names: Mapped[list[Any]] = mapped_column(
        default=list, info=holds.naming(holds.typed("Tidigare namn på ett eget projekt"))
    )
    owner: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Insatsägare")))
    direction: Mapped[InitiativeDirection]  # locked at start (rule TYPE)
    starts_on: Mapped[date]
    ends_on: Mapped[date]
    # The agreement's last day, while the office has ended it on the earlier ``ends_on``.
    agreed_ends_on: Mapped[date | None]
    # as the application had them; reports are written against them
    goals: Mapped[list[Any]] = mapped_column(info=holds.typed("Mål för en insats"))
    # What the office says of an own project in place of an application, by the fields of ``OwnAnswers``.
    own_answers: Mapped[dict[str, Any]] = mapped_column(
        default=dict, info=holds.typed("Beskrivning av ett eget projekt")
    )
    first_report_year: Mapped[int | None]  # of an own project; a grant's agreement has the report days
    # True: it was under way at the upgrade or the move, and what it had been paid is unknown.
    # False: the office has said what had been paid. None: nobody has been asked.
    payments_missing: Mapped[bool | None]
    payments_known_on: Mapped[date | None]  # when that went from True to False
    state: Mapped[InitiativeState] = mapped_column(default=InitiativeState.AGREED)
    # Imported: granted before Klubba was in use.
    moved_in: Mapped[bool] = mapped_column(default=False)
    budgeted_from: Mapped[int | None]  # of a standing initiative: the first year whose budget is its decision
    account_version: Mapped[int] = mapped_column(default=0)  # grows with each entry on its money
    version_id: Mapped[int] = mapped_column()

    application: Mapped[Application | None] = relationship()
    following_body: Mapped[Body | None] = relationship()
    case: Mapped[Case | None] = relationship()
    extensions: Mapped[list[InitiativeExtension]] = relationship(
        order_by="InitiativeExtension.agreement_signed_on, InitiativeExtension.id"
    )

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def is_own(self) -> bool:
        return self.application_id is None

    @property
    def is_described(self) -> bool:
        """Whether it has a period; only an own project can lack one."""
        return self.case_id is not None

    def is_over(self, today: date) -> bool:
        """Return whether it is ended or cancelled. Nobody ends an own project: its last day does."""
        return self.state in FINISHED_STATES or (self.is_own and self.is_described and self.ends_on < today)

    @property
    def case_number(self) -> str:
        return self.case.number if self.case else ""

    @property
    def application_ids(self) -> list[int]:
        """The applications that fund it, the original first; none for an own project."""
        return [] if self.is_own else [self.grant.application_id, *(row.application_id for row in self.extensions)]

    @property
    def grant(self) -> SignedGrant:
        """What it began with. Raises NotFound for an own project, which has none of a grant's pages."""
        if self.application_id is None or self.agreement_id is None or self.agreement_signed_on is None:
            raise NotFound
        return SignedGrant(self.application_id, self.agreement_id, self.agreement_signed_on)

    @property
    def first_application(self) -> Application:
        """The application of ``grant``; raises NotFound likewise."""
        if self.application is None:
            raise NotFound
        return self.application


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


# Rule TYPE: a grant's direction is locked, and one that began here is never removed.
freeze_once_set(Initiative, "application_id", "direction", unless="moved_in")
append_only(InitiativeExtension)

secrecy.link(Initiative.case_id, Initiative.id)
secrecy.link(Initiative.application_id, Initiative.id)
secrecy.link(Initiative.id, Initiative.application_id)
secrecy.link(InitiativeExtension.application_id, InitiativeExtension.initiative_id)
secrecy.link(InitiativeExtension.initiative_id, InitiativeExtension.application_id)
