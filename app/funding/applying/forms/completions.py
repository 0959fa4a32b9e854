"""Forms of completions and of questions to the office."""

from collections.abc import Iterable, Mapping
from datetime import date
from typing import Any, Self

from wtforms import Field, RadioField
from wtforms.validators import InputRequired

from app.funding.applications.domain.call_form import START_WORDS, FormPreset
from app.funding.applications.forms import NumbersForm
from app.funding.applications.models import Call
from app.kernel.http.forms import ConfirmForm, DateField, Form, LongTextField, ProseField

_MAX_POINT_LENGTH = 2_000


_MAX_MESSAGE_LENGTH = 5_000


_PREFIX = "point_"


class CompletionForm(NumbersForm):
    """A request for completion: due date, message, and one added field per form page."""

    where = "begäran om komplettering"

    due_on = DateField(
        "Svar senast",
        "Fyll i senast vilken dag svaret ska ha kommit.",
        description="Den sökande påminns tre dagar före och två dagar efter.",
    )
    message = ProseField("Övrig information", limit=_MAX_POINT_LENGTH, description="Står efter punkterna i begäran.")

    @classmethod
    def for_parts(cls, titles: Mapping[str, str], *, due_on: date, suggested: Mapping[str, str]) -> Self:
        """Return the form with a field for each part; ``suggested`` are texts to begin with."""
        parts = {
            f"{_PREFIX}{key}": ProseField(
                f"Vad som saknas under {title}, och varför det behövs", limit=_MAX_POINT_LENGTH
            )
            for key, title in titles.items()
        }
        form = cls.with_fields(parts)
        for field in form.parts().values():
            field.flags.optional = False  # that a part may be left empty is said once, at the top
        if not form.is_submitted():
            form.due_on.data = due_on
            for key, text in suggested.items():
                form[f"{_PREFIX}{key}"].process_data(text)
        return form

    def parts(self) -> dict[str, Field]:
        """Return the field of each part, by its key."""
        return {field.name.removeprefix(_PREFIX): field for field in self if field.name.startswith(_PREFIX)}

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The input as service arguments, leaving out empty points."""
        return {
            "points": [(key, field.data) for key, field in self.parts().items() if field.data],
            "due_on": self.due_on.data,
            "message": self.message.data or "",
        }


class FullApplicationRequestForm(NumbersForm):
    """The form and due date for turning an idea into a full application."""

    where = "begäran om en ansökan"

    asks = RadioField("Frågor", [InputRequired("Välj vilka frågor ansökan ska svara på.")])
    due_on = DateField("Svar senast", "Fyll i senast vilken dag ansökan ska ha kommit.")
    message = ProseField(
        "Övrig information",
        limit=_MAX_POINT_LENGTH,
        default="Vi vill att ni går vidare med idén. Det ni redan har skrivit följer med.",
    )

    @classmethod
    def with_choices(cls, calls: Iterable[Call], due_on: date) -> Self:
        """Build the form, offering the preset forms and the calls' customised forms."""
        form = cls(due_on=due_on)
        preset_choices = {str(start): START_WORDS[start] for start in (FormPreset.WHOLE, FormPreset.SHORT)}
        form.asks.choices = preset_choices | {
            str(call.id): f"Som i utlysningen {call.title}"
            for call in calls
            if call.own_form and call.form.start in {FormPreset.WHOLE, FormPreset.SHORT}
        }
        return form


class CompletionReplyForm(NumbersForm, ConfirmForm):
    """The applicant's free-text reply, beside the changed answers or instead of them."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    where = "svaret"

    text = LongTextField(
        "Svar med egna ord",
        plain="message",
        limit=_MAX_MESSAGE_LENGTH,
        description="Skriv här om något inte kan ändras i ansökan, och varför.",
    )


class QuestionForm(NumbersForm):
    """A question to the office, maybe for more time."""

    where = "frågan"

    text = LongTextField(
        "Fråga", "Skriv vad ni undrar, eller varför ni behöver mer tid.", plain="message", limit=_MAX_MESSAGE_LENGTH
    )
    wanted_until = DateField("Vi behöver tid till och med")


class AnswerForm(NumbersForm):
    """The office's answer."""

    where = "svaret"

    text = LongTextField("Svar", "Skriv ett svar.", plain="message", limit=_MAX_MESSAGE_LENGTH)
    given_until = DateField("Ny sista dag", description="Lämna tomt om den gamla ska gälla.")


class DueDateForm(Form):
    """Another last day for an open request."""

    due_on = DateField("Ny sista dag", "Fyll i senast vilken dag svaret ska ha kommit.")
