"""Models for a year's contributions, its budget versions and its samråd."""

from datetime import date
from typing import Any

from sqlalchemy import JSON, BigInteger, CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.organisation.models import MemberOrganisation
from app.association.register.domain.matters import DecisionCited
from app.association.register.models import Case
from app.documents.files.models import FileVersion
from app.finance.budget.domain.consultation import Answer, Stance, choose_answer_tag
from app.finance.budget.domain.contribution_shares import ENTRY_LABELS, Basis, EntryKind
from app.finance.budget.domain.plan import STATE_TAGS, BudgetState
from app.kernel.database import holds
from app.kernel.database.append_only import DRIVERS, append_only, reject_when
from app.kernel.database.db import Base, enum_check
from app.kernel.database.holds import Stays

_OPEN = text("state <> 'adopted'")


class BudgetYear(Base):
    """A year's budget and its case. Actions on its versions are audited on this row."""

    __tablename__ = "budget_year"

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(unique=True)
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"), unique=True)
    version_id: Mapped[int] = mapped_column(default=0)  # grows with each act on a version

    case: Mapped[Case | None] = relationship()


class Budget(Base):
    """One version of a year's budget."""

    __tablename__ = "budget"
    __table_args__ = (
        enum_check("state", BudgetState),
        UniqueConstraint("year", "number"),
        CheckConstraint("state <> 'adopted' OR (decided_on IS NOT NULL AND reference <> '')", name="has_decision"),
        CheckConstraint("adopted_by_id IS NULL OR state = 'adopted'", name="adopted_by"),
        Index("uq_budget_open", "year", unique=True, sqlite_where=_OPEN, postgresql_where=_OPEN),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(ForeignKey("budget_year.year"))
    number: Mapped[int]
    state: Mapped[BudgetState] = mapped_column(default=BudgetState.DRAFT)
    comment: Mapped[str] = mapped_column(
        default="", info=holds.typed("Kommentar till budgeten", stays=Stays.DECISION, once="budget.adopted_by_id")
    )
    # Names of initiatives outside the frame.
    reserved: Mapped[list[Any]] = mapped_column(
        default=list,
        info=holds.typed("Reserverade medel i budgeten", stays=Stays.DECISION, once="budget.adopted_by_id"),
    )
    # The att-sats proposed to the board.
    clause: Mapped[str] = mapped_column(
        default="", info=holds.typed("Att-sats om budgeten", stays=Stays.DECISION, once="budget.adopted_by_id")
    )
    held: Mapped[bool] = mapped_column(default=False)  # Locked by a frozen verksamhetsplan.
    # "§ 45"
    reference: Mapped[str] = mapped_column(
        default="",
        info=holds.typed("Hänvisning till beslutet om budgeten", stays=Stays.DECISION, once="budget.adopted_by_id"),
    )
    decided_on: Mapped[date | None]
    # The attested § that adopted it; none when the office has entered the reference.
    adopted_by_id: Mapped[int | None] = mapped_column(ForeignKey("record.id"))
    # An attested § worded differently from the proposal; the office must interpret it.
    heard: Mapped[dict[str, Any]] = mapped_column(
        default=dict,
        info=holds.typed("Samråd som budgeten bygger på", stays=Stays.DECISION, once="budget.adopted_by_id"),
    )
    # What it held when it came from 0.3.0 or earlier, whose rulings name it by its sums alone.
    digest_at_upgrade: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    # The öre that cells had before the ruling that adopted it changed them.
    amended_from: Mapped[dict[str, Any] | None] = mapped_column(
        JSON(none_as_null=True),
        info=holds.typed("Budgetförslag före styrelsens ändring", stays=Stays.DECISION, once="budget.adopted_by_id"),
    )

    lines: Mapped[list[BudgetLine]] = relationship(
        order_by="BudgetLine.id", cascade="all, delete-orphan", lazy="selectin"
    )

    @property
    def tag(self) -> tuple[str, str]:
        """The style and label of the state tag."""
        return STATE_TAGS[self.state]

    def choose_tag(self, in_force: Budget | None) -> tuple[str, str]:
        """Return the state tag, or that a later version has been adopted."""
        return ("skipped", "Ersatt") if self.decided_on and self is not in_force else self.tag

    @property
    def cited(self) -> DecisionCited:
        """A reference to the § that adopted it."""
        return DecisionCited(self.adopted_by_id or 0, self.reference)


class BudgetLine(Base):
    """What a version has on one line of the books, or on a named part of it."""

    __tablename__ = "budget_line"
    __table_args__ = (CheckConstraint("ore >= 0 AND next_ore >= 0 AND last_ore >= 0", name="sign"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    budget_id: Mapped[int] = mapped_column(ForeignKey("budget.id"), index=True)
    line: Mapped[str] = mapped_column(index=True, info=holds.NO_TEXT)
    name: Mapped[str] = mapped_column(
        info=holds.naming(holds.typed("Namn på en budgetrad", stays=Stays.DECISION, once="budget.adopted_by_id"))
    )
    # It may change after the version is adopted, since no amount does.
    activity_id: Mapped[int | None] = mapped_column(ForeignKey("activity.id"), index=True)
    ore: Mapped[int] = mapped_column(BigInteger)
    # The first plan year; ``last_ore`` is the second.
    next_ore: Mapped[int] = mapped_column(BigInteger)
    last_ore: Mapped[int] = mapped_column(BigInteger)


class OwnForecast(Base):
    """The office's full-year forecast for a row. The latest one applies."""

    __tablename__ = "own_forecast"
    __table_args__ = (CheckConstraint("ore >= 0", name="sign"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(index=True)
    line: Mapped[str] = mapped_column(index=True, info=holds.NO_TEXT)
    activity_id: Mapped[int | None] = mapped_column(ForeignKey("activity.id"), index=True)
    ore: Mapped[int] = mapped_column(BigInteger)
    why: Mapped[str] = mapped_column(info=holds.typed("Skäl till en prognos"))
    made_on: Mapped[date]


class ContributionYear(Base):
    """What the members give in one year together, and how it is shared."""

    __tablename__ = "contribution_year"
    __table_args__ = (enum_check("basis", Basis),)

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(unique=True)
    ore: Mapped[int] = mapped_column(BigInteger)
    basis: Mapped[Basis]
    # the association's own
    giro: Mapped[str] = mapped_column(default="", info=holds.corrected("Konto för medlemsbidrag"))
    case_id: Mapped[int | None] = mapped_column(ForeignKey("case_file.id"))
    version_id: Mapped[int] = mapped_column(default=0)  # grows with each act

    case: Mapped[Case | None] = relationship()
    contributions: Mapped[list[Contribution]] = relationship(
        order_by="Contribution.id", cascade="all, delete-orphan", lazy="selectin"
    )


class Contribution(Base):
    """What one member pays in one year."""

    __tablename__ = "contribution"
    __table_args__ = (
        UniqueConstraint("year_id", "member_id"),
        CheckConstraint("by_key_ore >= 0 AND coalesce(own_ore, 0) >= 0", name="sign"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    year_id: Mapped[int] = mapped_column(ForeignKey("contribution_year.id"))
    member_id: Mapped[int] = mapped_column(ForeignKey("member_organisation.id"))
    key: Mapped[int] = mapped_column(BigInteger)  # millionths or inhabitants; 0 when it is alone
    by_key_ore: Mapped[int] = mapped_column(BigInteger)
    own_ore: Mapped[int | None] = mapped_column(BigInteger)  # when the member decided otherwise
    # to the member's own decision
    reference: Mapped[str] = mapped_column(default="", info=holds.typed("Referens för ett medlemsbidrag"))
    email: Mapped[str] = mapped_column(default="", info=holds.corrected("E-postadress för medlemsbidrag"))

    member: Mapped[MemberOrganisation] = relationship(lazy="joined")
    entries: Mapped[list[ContributionEntry]] = relationship(order_by="ContributionEntry.id", lazy="selectin")

    @property
    def ore(self) -> int:
        """The decided amount: the member's own if it has one, otherwise the key's."""
        return self.by_key_ore if self.own_ore is None else self.own_ore

    def list_active_entries(self, kind: EntryKind) -> list[ContributionEntry]:
        """Return the requests or the payments, excluding voided ones."""
        return [entry for entry in self.entries if entry.kind is kind and not entry.struck_on]


class ContributionEntry(Base):
    """A requested or received part of a contribution. A wrong entry is voided."""

    __tablename__ = "contribution_entry"
    __table_args__ = (enum_check("kind", EntryKind), CheckConstraint("ore > 0", name="positive"))

    id: Mapped[int] = mapped_column(primary_key=True)
    contribution_id: Mapped[int] = mapped_column(ForeignKey("contribution.id"), index=True)
    kind: Mapped[EntryKind]
    ore: Mapped[int] = mapped_column(BigInteger)
    dated: Mapped[date]
    due_on: Mapped[date | None]
    sent_to: Mapped[str] = mapped_column(
        default="", info=holds.kept("Mottagare av en begäran om medlemsbidrag", Stays.RECIPIENT)
    )
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    struck_on: Mapped[date | None]

    file_version: Mapped[FileVersion | None] = relationship()

    @property
    def name(self) -> str:
        """The label of the entry's kind."""
        return ENTRY_LABELS[self.kind]


class Consultation(Base):
    """A year's medlemssamråd, about the proposal as it was when it was sent."""

    __tablename__ = "consultation"

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(ForeignKey("budget_year.year"), unique=True)
    budget_id: Mapped[int] = mapped_column(ForeignKey("budget.id"))
    # [line, name, initiative, öre of three years]
    amounts: Mapped[list[Any]] = mapped_column(info=holds.naming(holds.typed("Budgetrader i ett samråd")))
    proposal_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    message: Mapped[str] = mapped_column(info=holds.typed("Meddelande i ett samråd"))
    sent_on: Mapped[date]
    due_on: Mapped[date]
    closed_on: Mapped[date | None]
    annex_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))

    proposal: Mapped[FileVersion] = relationship(foreign_keys=[proposal_id])
    annex: Mapped[FileVersion | None] = relationship(foreign_keys=[annex_id])
    views: Mapped[list[MemberView]] = relationship(
        order_by="MemberView.id", cascade="all, delete-orphan", lazy="selectin", back_populates="consultation"
    )


class MemberView(Base):
    """A member's answer in a samråd, empty until given. Only the link token's hash is stored."""

    __tablename__ = "member_view"
    __table_args__ = (
        enum_check("stance", Stance),
        UniqueConstraint("consultation_id", "member_id"),
        CheckConstraint("(stance IS NULL) = (answered_on IS NULL)", name="answered_some_day"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    consultation_id: Mapped[int] = mapped_column(ForeignKey("consultation.id"))
    member_id: Mapped[int] = mapped_column(ForeignKey("member_organisation.id"))
    email: Mapped[str] = mapped_column(default="", info=holds.corrected("E-postadress för ett samråd"))
    token_hash: Mapped[str | None] = mapped_column(unique=True, info=holds.NO_TEXT)
    stance: Mapped[Stance | None]
    text: Mapped[str] = mapped_column(default="", info=holds.typed("Medlems svar i ett samråd"))
    answered_by: Mapped[str] = mapped_column(default="", info=holds.typed("Vem som svarade i ett samråd"))
    answered_on: Mapped[date | None]
    # Who entered it; empty if it came by link.
    typed_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    version_id: Mapped[int] = mapped_column(default=0)

    consultation: Mapped[Consultation] = relationship(back_populates="views")
    member: Mapped[MemberOrganisation] = relationship(lazy="joined")

    @property
    def answer(self) -> Answer | None:
        """The member's answer, or None if it has not answered."""
        if self.stance is None or self.answered_on is None:
            return None
        return Answer(self.stance, self.text, self.answered_by, self.answered_on)

    def tag(self, today: date) -> tuple[str, str]:
        """Return the style and label of the answer's tag."""
        consultation = self.consultation
        return choose_answer_tag(self.stance, due_on=consultation.due_on, closed_on=consultation.closed_on, today=today)


append_only(ContributionEntry, mutable=("struck_on",))
# An adoption by a § is never edited. A new ruling may revoke it whole (ADR 52).
reject_when(
    Budget,
    "adopted_by_id_kept",
    "UPDATE OF adopted_by_id, state, reference, decided_on",
    dict.fromkeys(
        DRIVERS,
        "OLD.adopted_by_id IS NOT NULL AND (NEW.adopted_by_id IS NOT NULL OR NEW.state <> 'draft') "
        "AND (NEW.adopted_by_id IS NULL OR NEW.adopted_by_id <> OLD.adopted_by_id "
        "OR NEW.reference <> OLD.reference OR NEW.decided_on <> OLD.decided_on)",
    ),
)
reject_when(Budget, "adopted_by_id_stays", "DELETE", dict.fromkeys(DRIVERS, "OLD.adopted_by_id IS NOT NULL"))
