"""Forms that give applications to a group, and choose the group's meeting."""

from collections.abc import Sequence
from datetime import date
from typing import TYPE_CHECKING, Any, Self

from wtforms import BooleanField, RadioField
from wtforms.validators import Optional

from app.funding.preparation.domain import describe_notified
from app.kernel.core.money import format_kronor
from app.kernel.http import ui
from app.kernel.http.forms import DateField, Form, InlineConflictForm, MultiCheckboxField, OwnLinesField, TellField

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.funding.applications.models import Application, GroupMeeting


class MeetingChoiceForm(Form):
    """One of the meetings that exist, or the date of another."""

    chosen_meeting = RadioField("Möte", [Optional()], choices={})
    meets_on = DateField("Gruppens möte", description="Lämna tomt om dagen inte är bestämd.")
    due_on = DateField("Yttranden senast", description="Sista dag för medlemmarna att yttra sig.")

    def offer_meetings(self, meetings: Sequence[GroupMeeting]) -> None:
        self._meetings = {str(meeting.id): meeting for meeting in meetings}
        labels = {key: f"{row.body.name} {ui.long_date(row.held_on)}" for key, row in self._meetings.items()}
        self.chosen_meeting.choices = labels | {"": "Ett annat möte"}
        self.chosen_meeting.flags.optional = False
        self.chosen_meeting.data = self.chosen_meeting.data or ""

    @property
    def offers_meetings(self) -> bool:
        return bool(self._meetings)

    @property
    def meeting(self) -> GroupMeeting | None:
        return self._meetings.get(self.chosen_meeting.data)

    @property
    def meeting_day(self) -> date | None:
        return self.meeting.held_on if self.meeting else self.meets_on.data


class AssignForm(MeetingChoiceForm):
    """Which applications go to which group, when it meets, and by when the members answer."""

    others = MultiCheckboxField("Lämna också dessa ansökningar")
    body_id = RadioField("Grupp", [Optional()])
    meeting_only = BooleanField(
        "Gruppen tar ställning på sitt möte, utan skriftliga yttranden",
        description="Ingen e-post skickas. Mötet får redan ha varit.",
    )
    own_lines = OwnLinesField()

    @classmethod
    def for_choices(
        cls, bodies: Sequence[Body], meetings: Sequence[GroupMeeting], others: Sequence[Application]
    ) -> Self:
        """Build the form; an association's only group is chosen, and so is its next meeting."""
        form = cls()
        form.offer_meetings(meetings)
        form.body_id.choices = {str(body.id): body.name for body in bodies}
        form.body_id.flags.optional = False
        form.others.choices = {str(row.id): f"{row.title}, {format_kronor(row.applied_ore)}" for row in others}
        if len(bodies) == 1 and not form.is_submitted():
            form.body_id.data = str(bodies[0].id)
            form.chosen_meeting.data = str(meetings[0].id) if meetings else ""
        return form

    def validate(self, extra_validators: Any = None) -> bool:
        is_valid = bool(super().validate(extra_validators))
        if is_valid and not (self.meeting or self.body_id.data):
            self.body_id.errors = ["Välj vilken grupp som ska bereda ansökan."]
            return False
        return is_valid

    @property
    def service_kwargs(self) -> dict[str, Any]:
        return {
            "body_id": self.meeting.body_id if self.meeting else int(self.body_id.data),
            "meets_on": self.meeting_day,
            "due_on": self.due_on.data,
            "meeting_only": bool(self.meeting_only.data),
            "own_lines": self.own_lines.data or "",
        }


class TimesForm(MeetingChoiceForm, InlineConflictForm):
    """When the group meets, and by when the members answer."""

    tell = TellField()

    def warn_of_move(self, recipients: int) -> None:
        """Say beside the date that the meeting itself moves, and that the group is told."""
        warning = "Mötet gäller bara den här ansökan, så det flyttas om du anger en dag då gruppen inte redan möts."
        if recipients:
            warning += f" {describe_notified(recipients)} Ingen får det om dagen har passerat."
        self.meets_on.description = f"{warning} {self.meets_on.description}"

    @property
    def service_kwargs(self) -> dict[str, Any]:
        return {"meets_on": self.meeting_day, "due_on": self.due_on.data, "tell": self.tell.data}
