"""Database models for the association, its members, bodies, seats and settings."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import JSON, CheckConstraint, ForeignKey, Index, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.association.organisation.domain.bodies import BodyKind, PartyType
from app.association.organisation.domain.departures import Outcome
from app.kernel.core.actor import Role
from app.kernel.database import holds, points
from app.kernel.database.counters import prevent_id_reuse
from app.kernel.database.db import EMPTY_TEXT, Base, enum_check


class Association(Base):
    """The legal person that runs this installation; exactly one row."""

    __tablename__ = "association"
    __table_args__ = (CheckConstraint("id = 1", name="only_one"),)

    id: Mapped[int] = mapped_column(primary_key=True, default=1, autoincrement=False)
    name: Mapped[str] = mapped_column(info=holds.corrected("Förbundets namn"))
    organisation_number: Mapped[str] = mapped_column(info=holds.corrected("Förbundets organisationsnummer"))
    town: Mapped[str] = mapped_column(info=holds.typed("Förbundets ort"))
    postal_address: Mapped[str] = mapped_column(default="", info=holds.typed("Förbundets postadress"))  # lines
    visiting_address: Mapped[str] = mapped_column(default="", info=holds.typed("Förbundets besöksadress"))  # lines
    telephone: Mapped[str] = mapped_column(default="", info=holds.corrected("Förbundets telefonnummer"))
    email: Mapped[str] = mapped_column(default="", info=holds.corrected("Förbundets e-postadress"))
    web_page: Mapped[str] = mapped_column(default="", info=holds.corrected("Förbundets webbadress"))
    hidden_features: Mapped[list[str]] = mapped_column(JSON, default=list, info=holds.NO_TEXT)  # values of Feature
    shows_first_steps: Mapped[bool] = mapped_column(default=False)  # from set-up until dismissed
    disposal_review_year: Mapped[int | None]  # the next one; None without retention terms
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class MemberOrganisation(Base):
    """A member of the association, of one of the four party types (rule F1)."""

    __tablename__ = "member_organisation"
    __table_args__ = (enum_check("party_type", PartyType),)

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(unique=True, info=holds.corrected("Namn på en medlem"))
    party_type: Mapped[PartyType]
    position: Mapped[int]  # the order in lists
    joined_on: Mapped[date | None]  # None: from the start
    left_on: Mapped[date | None]
    outside_region: Mapped[bool] = mapped_column(default=False)  # a kommun such as Gotland
    # gets the signed minutes; if empty, the registrar of its notice board does
    email: Mapped[str] = mapped_column(default="", info=holds.corrected("E-postadress till en medlem"))
    organisation_number: Mapped[str] = mapped_column(
        default="", server_default=EMPTY_TEXT, info=holds.corrected("En medlems organisationsnummer")
    )


class Body(Base):
    """A body of the association: the board, LSG, a preparatory group."""

    __tablename__ = "body"
    __table_args__ = (enum_check("kind", BodyKind),)

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(unique=True, info=holds.corrected("Namn på ett organ"))
    kind: Mapped[BodyKind]
    ended_on: Mapped[date | None]
    # the latest choice, offered at the next summons
    attaches_packet: Mapped[bool] = mapped_column(default=False, server_default=false())


class Seat(Base):
    """A person's mandate: what somebody may do follows from the seats that are valid today."""

    __tablename__ = "seat"
    __table_args__ = (
        enum_check("role", Role),
        CheckConstraint("valid_to IS NULL OR valid_to >= valid_from", name="ends_after_start"),
        CheckConstraint(
            "(body_id IS NOT NULL) = (role IN ('chair', 'vice_chair', 'regular', 'substitute', 'member'))",
            name="body_roles_have_body",
        ),
        Index(None, "person_id", "valid_from"),
        Index(None, "body_id", "valid_from"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OFFICE)
    role: Mapped[Role]
    body_id: Mapped[int | None] = mapped_column(ForeignKey("body.id"))
    member_organisation_id: Mapped[int | None] = mapped_column(ForeignKey("member_organisation.id"))
    appointed_by: Mapped[str] = mapped_column(
        default="", info=holds.typed("Vem som har utsett någon till ett uppdrag", personal=True)
    )
    order_of_call: Mapped[int] = mapped_column(default=0)  # substitutes serve in this order (SUB)
    valid_from: Mapped[date]
    valid_to: Mapped[date | None]

    person: Mapped[Person] = relationship()
    body: Mapped[Body | None] = relationship()
    member_organisation: Mapped[MemberOrganisation | None] = relationship()


class Departure(Base):
    """A person's last day, with what is needed to take it back."""

    __tablename__ = "departure"
    __table_args__ = (UniqueConstraint("person_id", "last_day"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.OWN)
    last_day: Mapped[date]
    keeps_duties: Mapped[bool] = mapped_column(default=False)  # so she has not left, even without a seat
    closes_account: Mapped[bool] = mapped_column(default=False)
    is_pending: Mapped[bool] = mapped_column(default=True)  # until it is carried out, after the last day
    # Each changed seat's id, its last day before and after as ISO dates, and whether it was added; or a removed seat.
    seat_changes: Mapped[list[dict[str, Any]]] = mapped_column(JSON, default=list, info=holds.NO_TEXT)

    person: Mapped[Person] = relationship()
    handovers: Mapped[list[Handover]] = relationship(order_by="Handover.id", cascade="all, delete-orphan")


class Handover(Base):
    """What becomes of one kind of duty at a departure."""

    __tablename__ = "handover"
    __table_args__ = (
        enum_check("outcome", Outcome),
        CheckConstraint("(outcome = 'hand_over') = (successor_id IS NOT NULL)", name="successor_if_handed_over"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    departure_id: Mapped[int] = mapped_column(ForeignKey("departure.id"), index=True)
    duty: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # its key
    outcome: Mapped[Outcome]
    successor_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    is_done: Mapped[bool] = mapped_column(default=False)
    # Each moved row's id, her part in it, and the part that the successor had before.
    moved: Mapped[list[Any]] = mapped_column(JSON, default=list, info=holds.NO_TEXT)


class Setting(Base):
    """One value from the charter or the rules of procedure that differs from the default."""

    __tablename__ = "setting"

    name: Mapped[str] = mapped_column(primary_key=True, info=holds.NO_TEXT)
    value: Mapped[Any] = mapped_column(JSON, info=holds.corrected("Inställning"))
    changed_at: Mapped[datetime]


class ConfirmedBoardSize(Base):
    """The board's ordinary seats by the charter, from a day until the next row (rule F13)."""

    __tablename__ = "confirmed_board_size"

    valid_from: Mapped[date] = mapped_column(primary_key=True)
    seats: Mapped[int]  # 0: no number is confirmed


class ParagraphPattern(Base):
    """A body's own § number format from a year on, overriding the default (rule NUM)."""

    __tablename__ = "paragraph_pattern"
    __table_args__ = (
        UniqueConstraint("body_id", "from_year"),
        CheckConstraint("from_year BETWEEN 1990 AND 2200", name="year_in_range"),
        CheckConstraint("pattern LIKE '%{number%'", name="has_number"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    body_id: Mapped[int] = mapped_column(ForeignKey("body.id"))
    from_year: Mapped[int]
    pattern: Mapped[str] = mapped_column(info=holds.corrected("Mönster för paragrafnummer"))  # "§ {number}/{year}"


class NoticeBoard(Base):
    """A board on which the association announces: a member's, or its own (rule F7)."""

    __tablename__ = "notice_board"
    __table_args__ = (UniqueConstraint("name"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Namn på en anslagstavla")))
    # "Förbundets webbplats" or a physical place
    place: Mapped[str] = mapped_column(info=holds.typed("Plats för en anslagstavla"))
    digital: Mapped[bool]  # shown by this system at /anslagstavla
    ended_on: Mapped[date | None]
    member_organisation_id: Mapped[int | None] = mapped_column(ForeignKey("member_organisation.id"))
    # gets the notices to post
    registrar_email: Mapped[str] = mapped_column(default="", info=holds.corrected("E-postadress till en anslagstavla"))

    member_organisation: Mapped[MemberOrganisation | None] = relationship()


prevent_id_reuse(Seat)
