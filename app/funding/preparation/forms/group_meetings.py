"""Forms of a preparatory group's meeting."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any

from flask import request
from wtforms import SelectField
from wtforms.validators import InputRequired, Optional

from app.funding.applications.domain import ApplicationState, Stance
from app.funding.applications.forms import NumbersForm
from app.funding.preparation.forms import STANCE_BY_WORD, STANCE_CHOICES, PositionForm, format_stance
from app.kernel.core.errors import DomainError
from app.kernel.http.forms import (
    DateField,
    EditForm,
    Form,
    InlineConflictForm,
    LongTextField,
    MultiCheckboxField,
    ProseField,
    TextField,
)

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.association.organisation.queries import SeatRow
    from app.funding.applications.models import Application, GroupMeeting, Preparation


class MeetingPositionForm(PositionForm, InlineConflictForm):
    """One application's part of the meeting's form.

    It suggests no stance, since saving the attendance would then take a position.
    """

    round: Preparation

    stance = SelectField(  # type: ignore[assignment]  # a stance can be unchosen in a list
        "Gruppens ställningstagande", [Optional()], choices={"": "Inget ännu", **STANCE_CHOICES}
    )

    @classmethod
    def for_meeting(cls, round_: Preparation) -> MeetingPositionForm:
        stored = {
            "stance": format_stance(round_.position) or "",
            "ore": round_.position_ore,
            "text": round_.position_text,
            "notes": round_.notes,
        }
        prefix = f"round{round_.id}"
        is_posted = f"{prefix}-version" in request.form
        form = cls(
            formdata=request.form if is_posted else None,
            prefix=prefix,
            data=stored,
            version=round_.version_id,
            owner_id=round_.id,
            owner_part="meeting",  # its inputs have other names than on the round's own page
            meta={"csrf": False},
        )
        form.round = round_
        form.stance.flags.optional = form.text.flags.optional = False
        return form

    @property
    def is_posted(self) -> bool:
        return bool(self.version.raw_data)

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate, and refuse an amount unless the stance is a partial grant."""
        is_valid = bool(super().validate(extra_validators))
        if self.ore.data and STANCE_BY_WORD.get(self.stance.data or "") is not Stance.GRANT_IN_PART:
            self.ore.errors = [*self.ore.errors, "Välj Tillstyrker delvis, eller ta bort beloppet."]
            return False
        return is_valid


class NewMeetingForm(Form):
    """A new meeting of a preparatory group."""

    body_id = SelectField("Grupp", [InputRequired("Välj grupp.")])
    held_on = DateField("Datum", "Fyll i vilken dag gruppen möts.")
    place = TextField("Plats")

    @classmethod
    def for_bodies(cls, bodies: Iterable[Body]) -> NewMeetingForm:
        """Return the form with the groups to choose among."""
        form = cls()
        form.body_id.choices = {str(body.id): body.name for body in bodies}
        return form


class GroupMeetingForm(NumbersForm, EditForm):
    """When and where a group met, who was there, what else came up."""

    text_owner = "group_meeting"
    where = "anteckningarna"
    has_unversioned_data = True  # the ticks are of the seats as they are now

    held_on = DateField("Datum", "Fyll i vilken dag gruppen möts.")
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
        self.positions: dict[int, MeetingPositionForm] = {}  # by round

    def add_positions(self, rounds: Iterable[Preparation]) -> None:
        """Add a part for each open round, and refuse a part posted for one that has closed."""
        for round_ in rounds:
            position, application = MeetingPositionForm.for_meeting(round_), round_.application
            if round_.open and application.state is ApplicationState.IN_PREPARATION:
                self.positions[round_.id] = position
            elif position.is_posted:
                self.add_domain_error(DomainError("group.round_closed", name=application.name))

    @property
    def submitted_positions(self) -> list[MeetingPositionForm]:
        return [position for position in self.positions.values() if position.is_posted]

    def validate(self, extra_validators: Any = None) -> bool:
        results = [position.validate() for position in self.submitted_positions]
        return bool(super().validate(extra_validators)) and all(results) and not self.general_errors

    @property
    def summary_errors(self) -> list[tuple[str | None, str]]:
        return super().summary_errors + [
            (anchor, f"{position.round.application.name}: {message}")
            for position in self.positions.values()
            for anchor, message in position.summary_errors
        ]

    @classmethod
    def for_meeting(cls, meeting: GroupMeeting, seats: Sequence[SeatRow]) -> GroupMeetingForm:
        """Build the form from a meeting; with no attendance recorded, everyone is ticked."""
        names = list(dict.fromkeys(_format_attendee(seat) for seat in seats))
        recorded_lines = f"{meeting.present}\n{meeting.absent}".splitlines()
        unrecorded_names = [name for name in names if name not in recorded_lines]
        present = [
            line if line in names else _match_renamed_seat(line, unrecorded_names)
            for line in meeting.present.splitlines()
            if line.strip()
        ]
        untouched = not present and not meeting.absent
        seated = names if untouched else [name for name in names if name in present]
        others = "\n".join(line for line in present if line not in names)
        form = cls(obj=meeting, data={"seated": seated, "others": others})
        form.seated.choices = {name: name for name in names}
        return form

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The input as service arguments."""
        choices = [str(name) for name in self.seated.choices or ()]
        chosen = [name for name in choices if name in (self.seated.data or ())]
        others = [line.strip() for line in (self.others.data or "").splitlines() if line.strip()]
        return {
            "version": self.version.data or 0,
            "held_on": self.held_on.data,
            "place": self.place.data or "",
            "present": "\n".join([*chosen, *others]),
            "absent": "\n".join(name for name in choices if name not in chosen),
            "other_points": self.other_points.data or "",
        }


def _format_attendee(seat: SeatRow) -> str:
    """Return "Gun Berg, Norrsele kommun"."""
    return ", ".join(filter(None, (seat.name, seat.member_organisation)))


def _match_renamed_seat(line: str, candidates: Sequence[str]) -> str:
    """Return the current line for an attendee whose name or member has changed since."""
    name, _, member = line.partition(", ")
    for candidate in candidates:
        candidate_name, _, candidate_member = candidate.partition(", ")
        if candidate_name == name or (candidate_member == member and set(candidate_name.split()) & set(name.split())):
            return candidate
    return line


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
