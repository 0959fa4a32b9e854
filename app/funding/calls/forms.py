"""Forms of calls: the call, its questions, reopening a draft, a filled-in Word form."""

from collections.abc import Iterable
from typing import Self

from flask_wtf.file import FileField, FileRequired
from wtforms import BooleanField, HiddenField, RadioField, SelectField
from wtforms.validators import InputRequired

from app.funding.applications.domain.call_form import START_WORDS, FormPreset
from app.funding.applications.models import Application, Call
from app.funding.calls.services import CallFacts
from app.kernel.http.forms import DateField, EditForm, Form, LongTextField, ProseField, TellField, TextField, coerce_id


class FilledInForm(Form):
    """A Word form that somebody has filled in."""

    file = FileField(
        "Ifylld blankett",
        [FileRequired("Välj den ifyllda blanketten.")],
        description="En Word-fil (.docx).",
        render_kw={"accept": ".docx"},
    )


class FormChangesForm(Form):
    """The changes that a Word form was shown to make."""

    changes = HiddenField()


class PresetChoiceForm(Form):
    """The preset form that a call begins from."""

    start = RadioField(
        "Formulär",
        [InputRequired("Välj ett formulär.")],
        choices={str(start): words for start, words in START_WORDS.items()},
    )


class CallForm(EditForm):
    """What the office writes about a call."""

    text_owner = "application_call"
    title = TextField("Rubrik", "Skriv vad utlysningen heter.", limit=200, description="Till exempel Insatser 2027.")
    text = ProseField("Ändamål", "Skriv vad man kan söka medel för. Texten publiceras.", limit=10_000)
    criteria = ProseField(
        "Bedömningskriterier",
        limit=10_000,
        description="Det som styrelsen och beredningen ser till när de bedömer ansökningarna.",
    )
    opens_on = DateField("Första ansökningsdag", "Fyll i första dagen att söka.")
    closes_on = DateField(
        "Sista ansökningsdag",
        description="Lämna tomt om man kan söka hela tiden. En passerad dag stänger utlysningen direkt.",
    )
    open_to_all = BooleanField("Öppen för alla. Visas på de publika sidorna.", default=True)

    def to_facts(self) -> CallFacts:
        """Convert the input to CallFacts."""
        return self.to_dataclass(CallFacts)


class EditCallForm(CallForm):
    """A stored call. A post without ``status`` leaves it as it is."""

    status = RadioField("Status", choices={"on": "Utlysningen gäller", "off": "Utlysningen är inställd"})
    tell = TellField()

    @classmethod
    def for_call(cls, call: Call) -> Self:
        return cls(obj=call, status="off" if call.is_called_off else "on")

    def to_facts(self) -> CallFacts:
        return self.to_dataclass(CallFacts, is_called_off=self.status.data == "off")


class MoveForm(Form):
    """An application that was meant for this call."""

    application_id = SelectField("Ansökan", [InputRequired("Välj en ansökan.")], coerce=coerce_id)

    @classmethod
    def with_choices(cls, applications: Iterable[Application]) -> Self:
        form = cls()
        form.application_id.choices = {"": "Välj"} | {
            str(row.id): f"{row.title} ({row.call.title if row.call else 'utan utlysning'})" for row in applications
        }
        return form


class NewCallForm(CallForm):
    """A new call, with the form that it begins from."""

    start = RadioField(
        "Formulär", choices={str(start): words for start, words in START_WORDS.items()}, default=str(FormPreset.WHOLE)
    )


class ReopenForm(Form):
    """Until when a draft may be sent after the last day, and why."""

    until = DateField("Öppen till och med", "Fyll i vilken dag ansökan senast ska vara inskickad.")
    reason = LongTextField("Skäl", "Skriv skälet. Det antecknas i loggen.", plain="reason", limit=2000)
