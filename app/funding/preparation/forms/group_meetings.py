"""Forms of a preparatory group's meeting."""

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from datetime import date
from typing import TYPE_CHECKING, Any, Self, cast

from flask import request
from sqlalchemy.orm import Session
from wtforms import BooleanField, SelectField
from wtforms.validators import InputRequired, Optional

from app.association.organisation.domain.bodies import MEETS
from app.funding.applications.domain.group_amounts import Share, get_year_field_name
from app.funding.applications.domain.states import STANCE_WORDS, Stance
from app.funding.applications.forms import NumbersForm
from app.funding.applications.notifications import get_screening_place
from app.funding.preparation.domain import MEMBERS_OPINION_LIMIT
from app.funding.preparation.forms import STANCE_BY_WORD
from app.funding.preparation.forms.summons import OccasionFields
from app.funding.preparation.models import GroupPoint
from app.funding.preparation.services.group_meeting import attendance, meetings, positions
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import (
    DateField,
    EditForm,
    Form,
    InlineConflictForm,
    LongTextField,
    MoneyField,
    MultiCheckboxField,
    ProseField,
    TextField,
    ValidationError,
)
from app.kernel.text.parsing import ParseError, parse_date, parse_near_date

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.association.organisation.queries.seats import SeatRow
    from app.funding.applications.models import Application, GroupMeeting, Preparation
    from app.funding.preparation.services.group_meeting.meeting_page import Column
    from app.kernel.database.wordings import EarlierWording


_TEXT_NAME = re.compile(r"round\d+-(text|notes)|note\d+")
_OTHER_FIELDS_MESSAGE = "Ansökan har ändrats sedan du öppnade sidan. Kontrollera beloppen och spara igen."


class PositionForm(NumbersForm, InlineConflictForm):
    """One application's part of the meeting's form: an amount for each year, or else a stance.

    It suggests nothing, since saving the attendance would then take a position.
    """

    text_owner = "preparation"
    where = "ställningstagandet"
    linked_prefixes = ("refers_back",)
    column: Column

    text = ProseField("Skäl", limit=MEMBERS_OPINION_LIMIT)
    notes = ProseField("Anteckningar", limit=20_000, description="Står i gruppens rapport.")

    @classmethod
    def for_column(cls, column: Column, formdata: Any = None) -> PositionForm:
        round_, share = column.round, column.share
        stored: dict[str, Any] = {"text": round_.position_text, "notes": round_.notes}
        fields: dict[str, Any] = {}
        if column.is_divisible:
            for year in column.applied:
                fields[get_year_field_name(year)] = MoneyField(f"Belopp {year}")
                stored[get_year_field_name(year)] = share.years.get(year)
            fields["refers_back"] = BooleanField("Återremittera i stället")
            stored["refers_back"] = share.chosen is Stance.REFER_BACK
        else:
            choices = {word: word for word, stance in STANCE_BY_WORD.items() if stance is not Stance.GRANT_IN_PART}
            fields["stance"] = SelectField("Ställningstagande", [Optional()], choices={"": "Inget ännu", **choices})
            stored["stance"] = STANCE_WORDS[share.chosen] if share.chosen else ""
        prefix = f"round{round_.id}"
        form = cls.with_fields(
            fields,
            formdata=request.form if f"{prefix}-version" in request.form else formdata,
            prefix=prefix,
            data=stored,
            version=round_.version_id,
            owner_id=round_.id,
            owner_part="meeting",
            meta={"csrf": False},
        )
        form.column = column
        for name in stored.keys() - {"refers_back"}:
            form[name].flags.optional = False
            form[name].label.text = f"{form[name].label.text}, {column.application.name}"
        return form

    @property
    def is_posted(self) -> bool:
        return bool(self.version.raw_data)

    @property
    def has_conflict(self) -> bool:
        """Whether somebody else has changed a value that this page changes too."""
        return bool(self._three_way and self._three_way.conflicts)

    def validate(self, extra_validators: Any = None) -> bool:
        """Also refuse a page whose fields are no longer the application's, as after a completion."""
        if self._three_way is None:
            self.general_errors.append(_OTHER_FIELDS_MESSAGE)
            self.rebase_on(self.version.object_data)
            return False
        return super().validate(extra_validators)

    @property
    def round(self) -> Preparation:
        return self.column.round

    def amount_field(self, year: int) -> MoneyField:
        return cast("MoneyField", self[get_year_field_name(year)])

    @property
    def share(self) -> Share:
        if not self.column.is_divisible:
            return Share(chosen=STANCE_BY_WORD.get(self["stance"].data or ""))
        years = {year: ore for year in self.column.applied if (ore := self.amount_field(year).data) is not None}
        return Share(years, Stance.REFER_BACK if self["refers_back"].data else None)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        return {
            "application_id": self.column.application.id,
            "version": self.expected_version,
            "share": self.share,
            "text": self.text.data or "",
            "notes": self.notes.data or "",
            "is_correction": not self.column.is_open,
        }

    @property
    def is_stored(self) -> bool:
        return positions.is_stored(self.column, self.share, self.text.data or "", self.notes.data or "")

    def save(self, session: Session, *, is_final: bool = False) -> None:
        save = self.with_number_explanation(get_screening_place(self.column.application), positions.save_share)
        save(session, actor=require_actor(), is_final=is_final, **self.service_kwargs)


class MoveMeetingForm(Form):
    """Another date for a meeting. It is no part of the form that autosaves, since it e-mails the group."""

    held_on = DateField("Datum", "Fyll i vilken dag gruppen möts.")


class NewMeetingForm(OccasionFields):
    """New meetings of a preparatory group or the presidium, or a medlemssamråd."""

    body_id = SelectField("Grupp", [InputRequired("Välj grupp.")])
    held_on = DateField("Datum", "Fyll i vilken dag gruppen möts.")
    more_days = LongTextField(
        "Fler datum", plain="list", limit=600, description="Ett på varje rad. Mötena får samma tid och plats."
    )
    other_days: Sequence[date] = ()

    def validate_more_days(self, field: LongTextField) -> None:
        for line in filter(str.strip, (field.data or "").splitlines()):
            try:
                self.other_days = [*self.other_days, self._parse_day(line)]
            except ParseError as error:
                raise ValidationError(f"”{line}”: {error}") from error

    def _parse_day(self, line: str) -> date:
        """A day later in the first meeting's year needs no year."""
        with suppress(ParseError):
            if (first := self.held_on.data) and (day := parse_date(line, year=first.year)) >= first:
                return day
        return parse_near_date(line)

    @classmethod
    def for_bodies(cls, bodies: Sequence[Body], board: Body) -> NewMeetingForm:
        """Return the form with the bodies that keep notes to choose among."""
        form = cls()
        groups = {str(body.id): body.name for body in bodies if body.kind not in MEETS}
        form.body_id.choices = groups | {str(board.id): "Medlemssamråd"}
        return form


class GroupMeetingForm(NumbersForm, EditForm):
    """Where a group met, who was there and what else came up, with a part for each open application."""

    text_owner = "group_meeting"
    where = "anteckningarna"
    has_unversioned_data = True  # the ticks are of the seats as they are now
    autosaved = True

    place = TextField("Plats")
    seated = MultiCheckboxField("Närvarande", description="De som inte är markerade står som frånvarande i rapporten.")
    others = LongTextField(
        "Fler närvarande",
        plain="list",
        limit=2_000,
        description="Ett namn på varje rad, till exempel Ann Ek, Norrsele kommun.",
    )
    other_points = ProseField("Övriga punkter", limit=20_000)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.points: Sequence[GroupPoint] = ()
        self.positions: dict[int, PositionForm] = {}  # by round
        self.unplaced_texts: list[str] = []  # posted for applications that the page no longer has fields for

    def add_positions(self, columns: Iterable[Column]) -> None:
        """Add a part for each open round, and refuse a part posted for one that has closed."""
        for column in columns:
            if column.is_open:
                self.positions[column.round.id] = PositionForm.for_column(column)
            elif f"round{column.round.id}-version" in request.form:
                self.add_domain_error(DomainError("group.round_closed", name=column.application.name))
        own_names = {field.name for part in (self, *self.positions.values()) for field in part}
        self.unplaced_texts = [
            text for name, text in request.form.items() if _TEXT_NAME.fullmatch(name) and name not in own_names and text
        ]
        if self.unplaced_texts and not self.general_errors:
            is_point = any(re.fullmatch(r"note\d+", name) for name in request.form.keys() - own_names)
            self.add_domain_error(DomainError("group.point_gone" if is_point else "group.round_gone"))

    @property
    def submitted_positions(self) -> list[PositionForm]:
        return [position for position in self.positions.values() if position.is_posted]

    def validate_with_positions(self) -> bool:
        results = [part.validate() for part in (self, *self.submitted_positions)]
        return all(results) and not self.general_errors

    @property
    def earlier_wordings(self) -> Sequence[EarlierWording]:
        """One list for the whole page; each entry names its field and application."""
        of_positions = [wording for part in self.positions.values() for wording in part.earlier_wordings]
        return [*of_positions, *super().earlier_wordings]

    @property
    def summary_errors(self) -> list[tuple[str | None, str]]:
        return super().summary_errors + [
            (anchor, f"{position.column.application.name}: {message}")
            for position in self.positions.values()
            for anchor, message in position.summary_errors
        ]

    @classmethod
    def for_meeting(
        cls, meeting: GroupMeeting, seats: Sequence[SeatRow], points: Sequence[GroupPoint] = (), **options: Any
    ) -> Self:
        """Build the form from a meeting; with nobody recorded as present, all but the absent are ticked.

        The director is then proposed as the one who led it.
        """
        names, present, absent = attendance.read_attendance(meeting, seats)
        seated = [name for name in names if (name in present if present else name not in absent)]
        others = (
            "\n".join(line for line in present if line not in names) if present else attendance.propose_leader(meeting)
        )
        fields = {
            f"note{point.id}": ProseField(f"Anteckning till punkt {point.position}", limit=20_000) for point in points
        }
        notes = {f"note{point.id}": point.note for point in points}
        form = cls.with_fields(fields, obj=meeting, data={"seated": seated, "others": others, **notes}, **options)
        form.points = points
        form.seated.choices = {name: name for name in names}
        if not names:
            form.others.label.text = "Närvarande"
        return form

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The input as service arguments."""
        choices = [str(name) for name in self.seated.choices or ()]
        typed = [_complete_name(line, choices) for line in (self.others.data or "").splitlines() if line.strip()]
        chosen = [name for name in choices if name in (*(self.seated.data or ()), *typed)]
        others = [line for line in typed if line not in choices]
        return {
            "version": self.version.data or 0,
            "place": self.place.data or "",
            "present": "\n".join([*chosen, *others]),
            "absent": "\n".join(name for name in choices if name not in chosen),
            "other_points": self.other_points.data or "",
            "notes": {
                point: self[name].data or "" for point in self.points if (name := f"note{point.id}") in request.form
            },
        }

    def save(self, session: Session, meeting: GroupMeeting) -> None:
        """Save the meeting's own fields, without the positions."""
        save = self.with_number_explanation(meetings.get_meeting_notes_place(meeting.id), meetings.save_meeting)
        values = self.service_kwargs
        is_default = not (self.others.data or "").strip()
        if is_default and meeting.held_on > clock.today():
            values["present"] = ""  # the group may change before it meets
        save(session, actor=require_actor(), meeting_id=meeting.id, **values)


def _complete_name(typed: str, seats: Sequence[str]) -> str:
    """Return the line of the one seat whose holder has this name, or else what was typed."""
    name = " ".join(typed.split()).casefold()
    matches = [seat for seat in seats if name in {seat.casefold(), seat.partition(", ")[0].casefold()}]
    return matches[0] if len(matches) == 1 else typed.strip()


class MatterForm(Form):
    """A matter to take up in a group's meeting."""

    UNASSIGNED = "application-"  # prefix of a choice that has no round yet

    preparation_id = SelectField("Ärende", [InputRequired("Välj ett ärende.")])

    @classmethod
    def for_matters(cls, matters: Iterable[Preparation], unassigned: Iterable[Application]) -> MatterForm:
        """Return the form with the matters to choose among."""
        form = cls()
        form.preparation_id.choices = {str(preparation.id): preparation.application.name for preparation in matters} | {
            f"{cls.UNASSIGNED}{row.id}": f"{row.name} (utan skriftliga yttranden)" for row in unassigned
        }
        return form
