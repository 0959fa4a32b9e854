"""Models for the association's goals, gender measures, good examples and SCB's files."""

from datetime import datetime
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column, relationship

from app.association.accounts.models import Person
from app.documents.files.models import FileVersion
from app.kernel.database import db, holds, points
from app.kernel.database.db import Base, enum_check
from app.kernel.database.rich_text import RichTextAttribute, blocks_column
from app.kernel.text.rich.notation import Notation
from app.reporting.goals.domain.equivalents import DEFAULT_AGES
from app.reporting.goals.domain.examples import PARTS, Access, ExampleState
from app.reporting.goals.domain.goals import Aim, Bound


class GoalYear(Base):
    """A year of goals; once it is final, ``frozen`` holds all that its documents say."""

    __tablename__ = "goal_year"
    __table_args__ = (CheckConstraint("(final_at IS NULL) = (frozen = '')", name="final_is_frozen"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int] = mapped_column(unique=True)
    text = RichTextAttribute(Notation.MARKED)  # the introduction of the socialt bokslut
    text_words: Mapped[str] = mapped_column(
        "text", default="", info=holds.typed("Inledning till det sociala bokslutet")
    )
    text_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    final_at: Mapped[datetime | None]
    edition: Mapped[int] = mapped_column(default=0)  # how many times it has been made final
    # JSON
    frozen: Mapped[str] = mapped_column(
        default="", deferred=True, info=holds.typed("Fastställd text om årets mål", is_json=True)
    )
    version_id: Mapped[int] = mapped_column()

    areas: Mapped[list[GoalArea]] = relationship(order_by="GoalArea.position", cascade="all, delete-orphan")
    measures: Mapped[list[GenderMeasure]] = relationship(order_by="GenderMeasure.id", cascade="all, delete-orphan")
    pictures: Mapped[list[GoalPicture]] = relationship(order_by="GoalPicture.id", cascade="all, delete-orphan")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def is_empty(self) -> bool:
        """Whether the year has nothing but area names."""
        return not (self.goals or self.measures or self.pictures or any(area.text for area in self.areas))

    @property
    def goals(self) -> list[YearGoal]:
        """Return the goals of all areas, in their order."""
        return [goal for area in self.areas for goal in area.goals]


class GoalArea(Base):
    """A målområde, with what the socialt bokslut says about it."""

    __tablename__ = "goal_area"
    __table_args__ = (UniqueConstraint("year_id", "name"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    year_id: Mapped[int] = mapped_column(ForeignKey("goal_year.id"))
    position: Mapped[int] = mapped_column(default=0)
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Namn på ett målområde")))
    text = RichTextAttribute(Notation.MARKED)
    text_words: Mapped[str] = mapped_column("text", default="", info=holds.typed("Text om ett målområde"))
    text_blocks: Mapped[dict[str, Any] | None] = blocks_column()
    version_id: Mapped[int] = mapped_column()

    goals: Mapped[list[YearGoal]] = relationship(order_by="YearGoal.position", lazy="selectin", cascade="all")

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class GoalPicture(Base):
    """A picture after an area's text or, without one, after the introduction. Its size is in pixels."""

    __tablename__ = "goal_picture"
    __table_args__ = (CheckConstraint("alt_text <> ''", name="has_alt_text"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    year_id: Mapped[int] = mapped_column(ForeignKey("goal_year.id"), index=True)
    area_id: Mapped[int | None] = mapped_column(ForeignKey("goal_area.id"))
    file_id: Mapped[int] = mapped_column(ForeignKey("file_version.id"))
    width: Mapped[int]
    height: Mapped[int]
    alt_text: Mapped[str] = mapped_column(info=holds.typed("Beskrivning av en bild i det sociala bokslutet"))
    caption: Mapped[str] = mapped_column(info=holds.typed("Bildtext i det sociala bokslutet"))

    area: Mapped[GoalArea | None] = relationship()
    file: Mapped[FileVersion] = relationship(lazy="joined")


class YearGoal(Base):
    """A goal of the association; a result is stored only where Klubba cannot compute it."""

    __tablename__ = "year_goal"
    __table_args__ = (
        enum_check("bound", Bound),
        CheckConstraint("(bound = 'yes') = (target IS NULL)", name="has_target"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    area_id: Mapped[int] = mapped_column(ForeignKey("goal_area.id"), index=True)
    position: Mapped[int] = mapped_column(default=0)
    text: Mapped[str] = mapped_column(info=holds.typed("Förbundets mål"))
    measure: Mapped[str] = mapped_column(info=holds.typed("Mått för förbundets mål"))
    indicator: Mapped[str] = mapped_column(info=holds.corrected("Indikator för förbundets mål"))
    bound: Mapped[Bound]
    target: Mapped[int | None]
    result: Mapped[str] = mapped_column(info=holds.typed("Resultat för förbundets mål"))
    comment: Mapped[str] = mapped_column(info=holds.typed("Kommentar till förbundets mål"))
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def aim(self) -> Aim:
        """The goal as a domain object."""
        return db.from_row(Aim, self)


class GenderMeasure(Base):
    """One measure of the jämställdhetsindex; numbers only where they are typed."""

    __tablename__ = "gender_measure"
    __table_args__ = (
        UniqueConstraint("year_id", "name"),
        CheckConstraint("women <= women_whole AND men <= men_whole", name="part_of_whole"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    year_id: Mapped[int] = mapped_column(ForeignKey("goal_year.id"))
    name: Mapped[str] = mapped_column(info=holds.naming(holds.typed("Mått i jämställdhetsindex")))
    source: Mapped[str] = mapped_column(info=holds.corrected("Källa för ett mått i jämställdhetsindex"))
    women: Mapped[int | None]
    men: Mapped[int | None]
    women_whole: Mapped[int | None]
    men_whole: Mapped[int | None]
    version_id: Mapped[int] = mapped_column()

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it


class GoodExample(Base):
    """A good example; its texts are in no log, so that removing it removes them."""

    __tablename__ = "good_example"
    __table_args__ = (
        enum_check("state", ExampleState),
        UniqueConstraint("year", "heading"),
        CheckConstraint(  # rule ANON
            "state <> 'passed' OR (read_by_id IS NOT NULL AND read_by_id <> written_by_id "
            "AND read_by_id <> changed_by_id)",
            name="passed_by_another",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    year: Mapped[int]
    heading: Mapped[str] = mapped_column(info=holds.typed("Rubrik på ett gott exempel"))
    situation: Mapped[str] = mapped_column(info=holds.typed("Utgångsläge i ett gott exempel"))
    together: Mapped[str] = mapped_column(info=holds.typed("Samverkan i ett gott exempel"))
    changed: Mapped[str] = mapped_column(info=holds.typed("Förändring i ett gott exempel"))
    state: Mapped[ExampleState] = mapped_column(default=ExampleState.DRAFT)
    written_by_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    changed_by_id: Mapped[int] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    asks_chair: Mapped[bool] = mapped_column(default=False)
    read_by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), info=points.HISTORY)
    # The reviewer's comment.
    remark: Mapped[str] = mapped_column(default="", info=holds.typed("Kommentar till ett gott exempel"))
    version_id: Mapped[int] = mapped_column()

    read_by: Mapped[Person | None] = relationship(foreign_keys=[read_by_id])

    __mapper_args__ = {"version_id_col": version_id}  # noqa: RUF012 -- SQLAlchemy reads it

    @property
    def texts(self) -> dict[str, str]:
        """Return its heading and its three parts."""
        return {name: getattr(self, name) for name in PARTS}

    @property
    def access(self) -> Access:
        """The facts that decide who may read and approve it."""
        return Access(self.state, {self.written_by_id, self.changed_by_id}, self.asks_chair)


class EquivalentsFile(Base):
    """The figures of an SCB file. They count once saved, and a later file takes precedence."""

    __tablename__ = "equivalents_file"

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(info=holds.typed("Namn på en fil från SCB"))
    read_at: Mapped[datetime]
    saved_at: Mapped[datetime | None]
    # region, gender, year, month, helårsekvivalenter, inhabitants
    rows: Mapped[list[Any]] = mapped_column(info=holds.corrected("Rader i en fil från SCB"))
    ages: Mapped[str] = mapped_column(default=DEFAULT_AGES, info=holds.typed("Åldrar i en fil från SCB"))
    remarks: Mapped[list[Any]] = mapped_column(info=holds.typed("Anmärkningar om en fil från SCB"))
