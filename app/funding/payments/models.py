"""Payment requests, payments and line changes. A wrong entry is voided, never deleted."""

from datetime import date
from typing import Any

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index, UniqueConstraint, false, text
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.documents.files.models import FileVersion
from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.repayment_claims import follow_repayments
from app.funding.payments.domain.requests import KIND_WORDS, STATE_TAGS, PaymentKind, RequestState
from app.funding.payments.domain.vat import format_with_vat
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.database import holds, points
from app.kernel.database.append_only import append_only, freeze_once_set
from app.kernel.database.db import EMPTY_TEXT, Base, enum_check
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.database.holds import Stays

_OPEN = text("state IN ('draft', 'returned', 'sent', 'checked')")


class _LineAmountMixin:
    """An amount on one granted line."""

    text: Mapped[str] = mapped_column(
        info=holds.naming(holds.kept("Budgetrad i en rekvisition eller betalning", Stays.BOOKKEEPING))
    )
    year: Mapped[int]
    ore: Mapped[int] = mapped_column(BigInteger)

    @property
    def key(self) -> Key:
        """Return the line."""
        return Key(self.text, self.year)


class PaymentRequest(Base):
    """A payment request (rekvisition) for an initiative with a signed agreement (rule AGR)."""

    __tablename__ = "payment_request"
    __table_args__ = (
        enum_check("state", RequestState),
        UniqueConstraint("initiative_id", "number"),
        # Rule PAY: the database itself asks for two persons, and for one open request per payee.
        CheckConstraint(
            "approved_by_id IS NULL OR (checked_by_id IS NOT NULL "
            "AND approved_by_id <> checked_by_id AND approved_by_id <> written_by_id)",
            name="two_persons",
        ),
        Index(
            "uq_payment_request_open", "initiative_id", "payee", unique=True, sqlite_where=_OPEN, postgresql_where=_OPEN
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    initiative_id: Mapped[int] = mapped_column(ForeignKey("initiative.id"))
    number: Mapped[int]
    state: Mapped[RequestState] = mapped_column(index=True)
    payee: Mapped[str] = mapped_column(
        info=holds.typed("Mottagare i en rekvisition", stays=Stays.BOOKKEEPING, once="payment_request.approved_by_id")
    )
    is_other_party: Mapped[bool] = mapped_column(default=False, server_default=false())  # than the owner, when saved
    organisation_number: Mapped[str] = mapped_column(info=holds.corrected("Organisationsnummer i en rekvisition"))
    # "Bankgiro 670-6600"
    giro: Mapped[str] = mapped_column(info=holds.kept("Konto i en rekvisition", Stays.BOOKKEEPING))
    # Set by the upgrade, since earlier releases named the owner as the payee of every party's invoice.
    is_account_in_doubt: Mapped[bool] = mapped_column(default=False, server_default=false())
    # The office's correction, if the account is not the payee's. An approved request's payee cannot change.
    account_holder: Mapped[str | None] = mapped_column(info=holds.typed("Kontoinnehavare i en rekvisition"))
    reference: Mapped[str] = mapped_column(
        info=holds.typed("Referens i en rekvisition", stays=Stays.BOOKKEEPING, once="payment_request.approved_by_id")
    )
    invoice_number: Mapped[str] = mapped_column(default="", info=holds.typed("Fakturanummer i en rekvisition"))
    vat_ore: Mapped[int] = mapped_column(BigInteger, default=0)  # paid, but not from the grant
    # in the association's books
    project_code: Mapped[str] = mapped_column(default="", info=holds.typed("Projektkod i en rekvisition"))
    purpose: Mapped[str] = mapped_column(info=holds.typed("Vad en rekvisition avser"))
    signatory: Mapped[str] = mapped_column(info=holds.typed("Undertecknare av en rekvisition"))
    written_by_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    sent_on: Mapped[date | None]
    checked_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    checked_on: Mapped[date | None]
    # Who compared an account that was new with the payee; None when it was known.
    account_confirmed_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    approved_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    approved_on: Mapped[date | None]
    # The ids of the decisions whose conditions the checker and the approver confirmed.
    checked_conditions: Mapped[list[Any] | None] = mapped_column(info=holds.NO_TEXT)
    approved_conditions: Mapped[list[Any] | None] = mapped_column(info=holds.NO_TEXT)
    reconfirmed_conditions: Mapped[list[Any] | None] = mapped_column(info=holds.NO_TEXT)  # after the approval
    # why a later year's money is paid
    early_reason: Mapped[str] = mapped_column(
        default="", server_default=EMPTY_TEXT, info=holds.typed("Skäl till förskott i en rekvisition")
    )
    # why it was returned, refused or stopped
    remark: Mapped[str] = mapped_column(default="", info=holds.typed("Kansliets besked om en rekvisition"))
    returned_on: Mapped[date | None]
    file_version_id: Mapped[int | None] = mapped_column(ForeignKey("file_version.id"))
    version_id: Mapped[int] = mapped_column()

    initiative: Mapped[Initiative] = relationship()
    checked_by: Mapped[Person | None] = relationship(foreign_keys=[checked_by_id])
    account_confirmed_by: Mapped[Person | None] = relationship(foreign_keys=[account_confirmed_by_id])
    approved_by: Mapped[Person | None] = relationship(foreign_keys=[approved_by_id])
    file_version: Mapped[FileVersion | None] = relationship()
    lines: Mapped[list[RequestLine]] = relationship(
        order_by="RequestLine.id", cascade="all, delete-orphan", lazy="selectin"
    )
    files: Mapped[list[RequestFile]] = relationship(order_by="RequestFile.id", cascade="all, delete-orphan")
    payment: Mapped[Payment | None] = relationship(back_populates="request")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    def has_payee_of(self, other: PaymentRequest) -> bool:
        """Whether two requests go to the same party, by its name or its account."""
        return self.payee == other.payee or self.giro == other.giro

    @property
    def amounts(self) -> dict[Key, int]:
        """The requested öre by line."""
        return {line.key: line.ore for line in self.lines}

    @property
    def ore(self) -> int:
        """The total requested from the grant, without moms."""
        return sum(line.ore for line in self.lines)

    @property
    def gross_ore(self) -> int:
        """The öre to transfer, including moms."""
        return self.ore + self.vat_ore

    @property
    def amount_words(self) -> str:
        """Return "12 500 kr (varav moms 2 500 kr)"."""
        return format_with_vat(self.ore, self.vat_ore)

    @property
    def account_warning(self) -> str:
        """A sentence if the account is not the payee's, or may not be."""
        if self.is_account_in_doubt:
            return f"{self.giro} kan tillhöra en annan part än {self.payee}."
        if self.account_holder:
            return f"{self.giro} tillhör {self.account_holder}, inte {self.payee}."
        return ""

    @property
    def frozen(self) -> dict[str, Any]:
        """The template data of its document when it was last sent or approved."""
        return (self.file_version.data if self.file_version else None) or {}

    @property
    def frozen_sha256(self) -> str:
        return self.file_version.sha256 if self.file_version else ""

    @property
    def tag(self) -> tuple[str, str]:
        """The state as (icon, label)."""
        return STATE_TAGS[self.state]

    @property
    def place(self) -> str:
        """The URL path of the request's page."""
        return f"/insatser/{self.initiative_id}/rekvisitioner/{self.number}"


class RequestLine(_LineAmountMixin, Base):
    """What a request asks for on one line."""

    __tablename__ = "request_line"
    __table_args__ = (CheckConstraint("ore > 0", name="positive"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    request_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), index=True)


class RequestFile(Base):
    """Underlag: an invoice, an extract from the books."""

    __tablename__ = "request_file"

    id: Mapped[int] = mapped_column(primary_key=True)
    request_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), index=True)
    file_version_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))

    file_version: Mapped[FileVersion] = relationship(lazy="joined")


class RequestWriter(Base):
    """Somebody who has saved or sent a request, and so may not approve it (rule PAY)."""

    __tablename__ = "request_writer"

    request_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True, info=points.HISTORY)


class PaymentList(Base):
    """Approved payments that went to the accounting firm together; each is on one list only."""

    __tablename__ = "payment_list"

    id: Mapped[int] = mapped_column(primary_key=True)
    number: Mapped[int] = mapped_column(unique=True)
    made_on: Mapped[date]
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)

    payments: Mapped[list[Payment]] = relationship(order_by="Payment.id", back_populates="listed")

    @property
    def unpaid(self) -> list[Payment]:
        """The payments that are neither paid nor voided."""
        return [payment for payment in self.payments if not (payment.paid_on or payment.struck_on)]

    @property
    def gross_ore(self) -> int:
        """The öre of the payments that are not stopped, including moms."""
        return sum(payment.gross_ore for payment in self.payments if payment.paid_on or not payment.struck_on)

    @property
    def unpaid_gross_ore(self) -> int:
        return sum(payment.gross_ore for payment in self.unpaid)

    @property
    def tag(self) -> tuple[str, str]:
        """The style and label of the state tag."""
        return ("current", "Att betala") if self.unpaid else ("done", "Klar")


class Payment(Base):
    """A payment to the owner, from its approval; negative for a repayment."""

    __tablename__ = "payment"
    __table_args__ = (
        enum_check("kind", PaymentKind),
        CheckConstraint("(kind = 'requested') = (request_id IS NOT NULL)", name="requested"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    initiative_id: Mapped[int] = mapped_column(ForeignKey("initiative.id"), index=True)
    kind: Mapped[PaymentKind]
    request_id: Mapped[int | None] = mapped_column(ForeignKey("payment_request.id"), unique=True)
    claim_id: Mapped[int | None] = mapped_column(ForeignKey("repayment_claim.id"))
    note: Mapped[str] = mapped_column(default="", info=holds.typed("Anteckning om en betalning"))
    made_on: Mapped[date]
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    list_id: Mapped[int | None] = mapped_column(ForeignKey("payment_list.id"), index=True)
    paid_on: Mapped[date | None] = mapped_column(index=True)
    marked_paid_on: Mapped[date | None]  # when the office registered that a request was paid
    struck_on: Mapped[date | None]
    # Who has asked to void or move it, and why; another person does it (rule PAY).
    doubted_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    doubt: Mapped[str] = mapped_column(default="", info=holds.typed("Skäl att makulera en betalning", personal=True))
    # Where she has asked to move it: "initiative_id", and "amounts" with the öre by ``Key.field``.
    proposed_move: Mapped[dict[str, Any] | None] = mapped_column(info=holds.NO_TEXT)
    replaces_id: Mapped[int | None] = mapped_column(ForeignKey("payment.id"))  # of a moved payment: the voided entry
    # Moms on a payment that has no request, if the office stated any; negative for a repayment.
    entered_vat_ore: Mapped[int | None] = mapped_column(BigInteger)

    initiative: Mapped[Initiative] = relationship()
    doubted_by: Mapped[Person | None] = relationship()
    replaces: Mapped[Payment | None] = relationship(remote_side="Payment.id")
    request: Mapped[PaymentRequest | None] = relationship(back_populates="payment")
    listed: Mapped[PaymentList | None] = relationship(back_populates="payments")
    parts: Mapped[list[PaymentPart]] = relationship(order_by="PaymentPart.id", lazy="selectin")

    @property
    def ore(self) -> int:
        """The total in öre, without moms; negative for a repayment."""
        return sum(part.ore for part in self.parts)

    @property
    def amounts(self) -> dict[Key, int]:
        return dict(sum_by_key((part.key, part.ore) for part in self.parts))

    @property
    def approved_request(self) -> PaymentRequest | None:
        """The request that it was paid on. Unlike ``request``, it follows a move."""
        return self.replaces.approved_request if self.replaces else self.request

    @property
    def is_movable(self) -> bool:
        """Whether it is money that has been paid out, and still counts."""
        return bool(self.paid_on) and self.ore > 0 and not self.struck_on

    @property
    def vat_ore(self) -> int:
        """The moms on top of ``ore``. It is no cost and takes nothing from the grant."""
        return self.request.vat_ore if self.request else self.entered_vat_ore or 0

    @property
    def gross_ore(self) -> int:
        """The öre on the bank statement."""
        return self.ore + self.vat_ore

    @property
    def amount_words(self) -> str:
        """The amount without its sign or moms. For a deduction, whose total is 0, it is the amount deducted."""
        return format_kronor(abs(self.ore) or sum(part.ore for part in self.parts if part.ore > 0))

    @property
    def by_year(self) -> dict[int, int]:
        """Return its amount by the year that it is for."""
        return dict(sorted(sum_by_key((part.year, part.ore) for part in self.parts).items()))

    @property
    def is_listed(self) -> bool:
        """Whether it changes what is paid for some year, as a set-off between years does, or can be voided."""
        return any(self.by_year.values()) or self.kind is PaymentKind.DEDUCTED

    @property
    def name(self) -> str:
        """The Swedish label in lists: "Rekvisition 3", or the kind of payment."""
        return f"Rekvisition {self.request.number}" if self.request else KIND_WORDS[self.kind]

    @property
    def grants(self) -> list[Application]:
        """The applications whose decisions fund the payment."""
        return list(dict.fromkeys(part.application for part in self.parts))


class UndonePayment(Base):
    """A request was marked as paid by mistake. The ledger needs it to say what was known meanwhile."""

    __tablename__ = "undone_payment"

    id: Mapped[int] = mapped_column(primary_key=True)
    payment_id: Mapped[int] = mapped_column(ForeignKey("payment.id"), index=True)
    paid_on: Mapped[date]
    marked_paid_on: Mapped[date]
    undone_on: Mapped[date]


class PaymentPart(_LineAmountMixin, Base):
    """The share of a payment on one line that one § has granted."""

    __tablename__ = "payment_part"
    __table_args__ = (CheckConstraint("ore <> 0", name="something"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    payment_id: Mapped[int] = mapped_column(ForeignKey("payment.id"), index=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)

    application: Mapped[Application] = relationship()


class LineChange(_LineAmountMixin, Base):
    """Money that the office took from a line: to another (rule MOVE), or back to the frame."""

    __tablename__ = "line_change"
    __table_args__ = (CheckConstraint("ore > 0", name="positive"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    initiative_id: Mapped[int] = mapped_column(ForeignKey("initiative.id"), index=True)
    # the cost that got it, in the same year; None: the frame
    target: Mapped[str | None] = mapped_column(info=holds.NO_TEXT)
    payment_id: Mapped[int | None] = mapped_column(ForeignKey("payment.id"))  # that goes with it
    note: Mapped[str] = mapped_column(info=holds.typed("Skäl till en flytt av medel"))
    made_on: Mapped[date]
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    struck_on: Mapped[date | None]
    # The day of the ruling that struck it. It was no mistake, and so it counts until then.
    overruled_on: Mapped[date | None]
    # Only for what a ruling left of a release, whose ``made_on`` is the ruling's day: when the row was added.
    entered_on: Mapped[date | None]

    @property
    def name(self) -> str:
        """The Swedish label in lists, for a move or for a release to the frame."""
        return "Omfördelning" if self.target else "Återföring till ramen"


class CarryOver(_LineAmountMixin, Base):
    """Unused money that an extension took from a line to the same cost in the next year.

    A row is never changed. A corrected report adds one with the difference, which may be negative.
    """

    __tablename__ = "carry_over"

    id: Mapped[int] = mapped_column(primary_key=True)
    application_id: Mapped[int] = mapped_column(ForeignKey("application.id"), index=True)  # the extension
    applies_on: Mapped[date]  # 31 December, or the day of a later decision
    made_on: Mapped[date]


class RepaymentClaim(Base):
    """Återkrav: money that the owner has been asked to pay back (rule BACK)."""

    __tablename__ = "repayment_claim"
    __table_args__ = (CheckConstraint("ore > 0", name="positive"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    initiative_id: Mapped[int] = mapped_column(ForeignKey("initiative.id"), index=True)
    ore: Mapped[int] = mapped_column(BigInteger)
    # the association's own; empty when a revision claimed before any was known
    giro: Mapped[str] = mapped_column(info=holds.kept("Konto i ett återkrav", Stays.BOOKKEEPING))
    note: Mapped[str] = mapped_column(info=holds.typed("Skäl till ett återkrav"))
    made_on: Mapped[date]
    due_on: Mapped[date]
    struck_on: Mapped[date | None]
    vat_ore: Mapped[int | None] = mapped_column(BigInteger)  # on top of ``ore``, if the office stated any

    initiative: Mapped[Initiative] = relationship()
    payments: Mapped[list[Payment]] = relationship(viewonly=True, lazy="selectin")
    # Empty for a claim of an earlier release whose year could not be told.
    years: Mapped[list[ClaimYear]] = relationship(order_by="ClaimYear.year")

    name = "Återkrav"

    @property
    def account_words(self) -> str:
        """Return where the money is to be paid, as it reads after "till"."""
        return self.giro.lower() or "det konto som kansliet anger"

    @property
    def outstanding(self) -> int:
        """The öre still to be repaid."""
        repaid_ore = sum(payment.ore for payment in self.payments if not payment.struck_on)
        return 0 if self.struck_on else max(self.ore + repaid_ore, 0)

    @property
    def outstanding_by_year(self) -> dict[int, int]:
        """The öre still to be repaid for each year that it concerns."""
        parts = (part for payment in self.payments if not payment.struck_on for part in payment.parts)
        repaid = sum_by_key((part.year, -part.ore) for part in parts)
        claimed = follow_repayments({part.year: part.ore for part in self.years}, repaid)
        return {year: max(ore - repaid.get(year, 0), 0) for year, ore in claimed.items()}

    @property
    def outstanding_vat(self) -> int:
        """The moms to be repaid together with what is outstanding."""
        repaid_vat = sum(payment.vat_ore for payment in self.payments if not payment.struck_on)
        return max((self.vat_ore or 0) + repaid_vat, 0) if self.outstanding else 0

    @property
    def amount_words(self) -> str:
        """Return what the owner is to transfer: "12 500 kr (varav moms 2 500 kr)"."""
        return format_with_vat(self.outstanding, self.outstanding_vat)

    @property
    def disallowed_ore(self) -> int:
        """The öre that it states to be for costs that are not accepted."""
        return sum(part.disallowed_ore or 0 for part in self.years)

    @property
    def unpaid_disallowed(self) -> dict[int, int] | None:
        """The öre for disallowed costs that repayments have not covered, by year; None if the claim does not say."""
        own = {part.year: 0 if part.taken_over_on else part.disallowed_ore for part in self.years}
        stated = {year: ore for year, ore in own.items() if ore is not None}
        repayments = [payment.by_year for payment in self.payments if not payment.struck_on]
        unpaid = {year: max(ore + sum(paid.get(year, 0) for paid in repayments), 0) for year, ore in stated.items()}
        return unpaid or None


class ClaimYear(Base):
    """The part of a claim that concerns one year's grant."""

    __tablename__ = "claim_year"
    __table_args__ = (CheckConstraint("ore > 0", name="positive"), UniqueConstraint("claim_id", "year"))

    id: Mapped[int] = mapped_column(primary_key=True)
    claim_id: Mapped[int] = mapped_column(ForeignKey("repayment_claim.id"))
    year: Mapped[int]
    ore: Mapped[int] = mapped_column(BigInteger)
    # Of that, the costs that the claim itself disallows, as in 1.0.0. None for a claim from before that.
    disallowed_ore: Mapped[int | None] = mapped_column(BigInteger)
    is_in_doubt: Mapped[bool | None]  # whether a report that was accepted later includes those costs is not known
    taken_over_on: Mapped[date | None]  # from then on the office's statement on a report applies instead


class Waiver(_LineAmountMixin, Base):
    """Eftergift: money that is owed on a line, and that the association does not claim (rule BACK)."""

    __tablename__ = "waiver"
    __table_args__ = (CheckConstraint("ore > 0", name="positive"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    initiative_id: Mapped[int] = mapped_column(ForeignKey("initiative.id"), index=True)
    note: Mapped[str] = mapped_column(info=holds.typed("Skäl till en eftergift"))
    made_on: Mapped[date]
    made_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    struck_on: Mapped[date | None]

    name = "Eftergift"


VoidableEntry = Payment | LineChange | RepaymentClaim | Waiver  # what the office enters itself


class Settlement(Base):
    """The office has closed the money against a final report; a corrected one needs a new."""

    __tablename__ = "settlement"

    id: Mapped[int] = mapped_column(primary_key=True)
    report_version_id: Mapped[int] = mapped_column(ForeignKey("report_version.id"), unique=True)
    made_on: Mapped[date]


freeze_once_set(PaymentRequest, "approved_by_id", "checked_by_id", "payee", "giro", "reference", "vat_ore")
append_only(
    Payment,
    mutable=("list_id", "paid_on", "marked_paid_on", "struck_on", "doubted_by_id", "doubt", "proposed_move"),
    erasable={"note": ERASED_TEXT},
)
freeze_once_set(Payment, "list_id")
append_only(UndonePayment)
append_only(PaymentPart)
append_only(PaymentList)
append_only(ClaimYear, mutable=("is_in_doubt", "taken_over_on"))
append_only(LineChange, mutable=("struck_on", "overruled_on", "entered_on"), erasable={"note": ERASED_TEXT})
append_only(RepaymentClaim, mutable=("struck_on",), erasable={"note": ERASED_TEXT})
append_only(Waiver, mutable=("struck_on",), erasable={"note": ERASED_TEXT})
