"""Forms of calls: the call, its questions, reopening a draft, a filled-in Word form."""

from dataclasses import fields

from flask_wtf.file import FileField, FileRequired
from wtforms import BooleanField, RadioField
from wtforms.validators import InputRequired

from app.funding.applications.domain.tailoring import START_WORDS, FormPreset
from app.funding.calls.services import CallFacts
from app.kernel.http.forms import DateField, EditForm, Form, LongTextField, ProseField, TextField


class FilledInForm(Form):
    """A Word form that somebody has filled in."""

    file = FileField(
        "Ifylld blankett",
        [FileRequired("Välj den ifyllda blanketten.")],
        description="En Word-fil (.docx).",
        render_kw={"accept": ".docx"},
    )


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
    closes_on = DateField("Sista ansökningsdag", description="Lämna tomt om man kan söka hela tiden.")
    open_to_all = BooleanField("Öppen för alla. Visas på de publika sidorna.", default=True)

    def to_facts(self) -> CallFacts:
        """Convert the input to CallFacts."""
        values = self.service_kwargs
        return CallFacts(**{field.name: values[field.name] for field in fields(CallFacts)})


class NewCallForm(CallForm):
    """A new call, with the form that it begins from."""

    start = RadioField(
        "Formulär", choices={str(start): words for start, words in START_WORDS.items()}, default=str(FormPreset.WHOLE)
    )


class ReopenForm(Form):
    """Until when a draft may be sent after the last day, and why."""

    until = DateField("Öppen till och med", "Fyll i vilken dag ansökan senast ska vara inskickad.")
    reason = LongTextField("Skäl", "Skriv skälet. Det antecknas i loggen.", plain="reason", limit=2000)
