"""Rows about commissions."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from app.association.accounts.models import Person
from app.association.register.models import Record
from app.kernel.database import holds, points, secrecy
from app.kernel.database.append_only import freeze_once_set
from app.kernel.database.db import Base
from app.kernel.database.holds import Stays
from app.meetings.corrections.models import Correction
from app.meetings.minutes.models import WORDS_OF_PARAGRAPH, Paragraph


class Commission(Base):
    """What a § asks somebody to do; reported once, in words and perhaps as a record too."""

    __tablename__ = "commission"
    __table_args__ = (
        CheckConstraint("what <> ''", name="says_what"),
        CheckConstraint("to_words <> ''", name="says_to_whom"),
        CheckConstraint(
            "(reported_on IS NULL) = (report = '') AND (reported_on IS NULL) = (reported_by = '')",
            name="reported_by_somebody",
        ),
        CheckConstraint("record_id IS NULL OR reported_on IS NOT NULL", name="record_of_report"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    paragraph_id: Mapped[int] = mapped_column(ForeignKey(Paragraph.id), index=True)
    clause_key: Mapped[int | None]  # in the §'s draft; None before att-satser had keys
    what: Mapped[str] = mapped_column(info=holds.kept("Uppdrag från styrelsen", Stays.DECISION))  # without "att"
    # as the decision says
    to_words: Mapped[str] = mapped_column(info=holds.kept("Mottagare av ett uppdrag", Stays.DECISION, personal=True))
    person_id: Mapped[int | None] = mapped_column(ForeignKey(Person.id), index=True, info=points.OFFICE)
    # the person whose name ``to_words`` is; the att-sats follows that name until the minutes are locked
    named_person_id: Mapped[int | None] = mapped_column(ForeignKey(Person.id), info=points.HISTORY)
    due_on: Mapped[date | None]
    # the latest rättelse of its att-sats that the office has entered
    correction_id: Mapped[int | None] = mapped_column(ForeignKey(Correction.id))
    given_at: Mapped[datetime]
    given_by: Mapped[str] = mapped_column(info=holds.ACTOR_NAME)
    reported_on: Mapped[date | None]
    report: Mapped[str] = mapped_column(default="", info=holds.typed("Redovisning av ett uppdrag", personal=True))
    reported_by: Mapped[str] = mapped_column(default="", info=holds.ACTOR_NAME)
    record_id: Mapped[int | None] = mapped_column(ForeignKey(Record.id))


# A report that is in the register can no longer be taken back.
freeze_once_set(
    Commission,
    "record_id",
    "reported_on",
    "reported_by",
    "what",
    "to_words",
    "due_on",
    "paragraph_id",
    erasable=["report"],
)

secrecy.link(Commission.paragraph_id, Commission.id)
secrecy.link(Commission.paragraph_id, Commission.id, source=WORDS_OF_PARAGRAPH)
secrecy.link(Commission.id, Commission.record_id)
