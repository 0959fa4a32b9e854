"""The row beside a request's case, and the records that the office has found for it."""

from datetime import date

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.register.models import Case, Record
from app.kernel.database import holds
from app.kernel.database.db import Base, enum_check
from app.records.record_requests.domain import APPEAL_LABELS, AppealResult, Outcome, Step, list_steps


class RecordRequest(Base):
    """A request's current state. What was said and sent is in its case's records."""

    __tablename__ = "record_request"
    __table_args__ = (enum_check("outcome", Outcome), enum_check("appeal_result", AppealResult))

    id: Mapped[int] = mapped_column(primary_key=True)
    case_id: Mapped[int] = mapped_column(ForeignKey("case_file.id"), unique=True)
    record_id: Mapped[int] = mapped_column(ForeignKey("record.id"))  # the request as it came in
    received_on: Mapped[date]
    subject: Mapped[str] = mapped_column(info=holds.typed("Vad en begäran om allmän handling gäller", personal=True))
    email: Mapped[str] = mapped_column(
        default="", info=holds.typed("E-postadress i en begäran om allmän handling", personal=True)
    )
    # a postal address, or "hämtar själv"
    reply_note: Mapped[str] = mapped_column(
        default="", info=holds.typed("Svarsadress i en begäran om allmän handling", personal=True)
    )
    outcome: Mapped[Outcome | None]
    provision: Mapped[str] = mapped_column(default="", info=holds.typed("Bestämmelse i ett beslut om utlämnande"))
    answered_on: Mapped[date | None]
    decision_asked_on: Mapped[date | None]  # set only while the decision is waited for
    decided_on: Mapped[date | None]
    court: Mapped[str] = mapped_column(default="", info=holds.typed("Domstol i ett beslut om utlämnande"))
    appealed_on: Mapped[date | None]  # set only while the appeal has not been forwarded
    appeal_result: Mapped[AppealResult | None]  # of the appeal against the latest decision

    case: Mapped[Case] = relationship(lazy="joined", innerjoin=True)

    @property
    def steps(self) -> tuple[Step, ...]:
        """The steps that the office still has to take; empty when finished."""
        return list_steps(outcome=self.outcome, decision_asked_on=self.decision_asked_on, appealed_on=self.appealed_on)

    @property
    def withholds(self) -> bool:
        return self.outcome is not None and self.outcome.withholds

    @property
    def stage(self) -> str:
        """The label for how far a refusal has been contested; "" before a written decision."""
        if self.appeal_result is not None:
            return APPEAL_LABELS[self.appeal_result]
        return "Skriftligt beslut" if self.decided_on else ""


class RequestedRecord(Base):
    """A registered record that a request is about."""

    __tablename__ = "requested_record"

    request_id: Mapped[int] = mapped_column(ForeignKey("record_request.id"), primary_key=True)
    record_id: Mapped[int] = mapped_column(ForeignKey("record.id"), primary_key=True)
    given_on: Mapped[date | None]  # when it was first given whole

    record: Mapped[Record] = relationship()
