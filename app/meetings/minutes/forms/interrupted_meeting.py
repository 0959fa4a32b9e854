"""The forms for a meeting that did not go as planned: opened by mistake, not held, without a quorum, or adjourned."""

from collections.abc import Iterable

from wtforms import BooleanField, SelectField
from wtforms.validators import InputRequired

from app.kernel.http import forms
from app.kernel.http.fields import coerce_id
from app.meetings.agenda.domain.meeting.not_held import CAUSE_WORDS
from app.meetings.minutes.domain.facts import ParagraphFacts


def build_paragraph_choices(paragraphs: Iterable[ParagraphFacts]) -> dict[str, str]:
    return {str(paragraph.id): f"{paragraph.label} {paragraph.heading}" for paragraph in paragraphs}


class DayForm(forms.ConfirmForm):
    """The corrected first and last day of an opened meeting."""

    held_on = forms.DateField("Datum", "Fyll i vilken dag sammanträdet hölls.")
    ends_on = forms.DateField("Sista dag", description="Bara om sammanträdet pågår flera dagar i följd.")


class DropMinutesForm(forms.ConfirmForm):
    """The confirmation needed before draft minutes with decisions are deleted."""

    nothing_decided = BooleanField("Inget av de här besluten har fattats")


class NotHeldForm(DropMinutesForm):
    """Why a meeting could not be held, and who came."""

    # A form with a long text must archive the text that a save overwrites, or say here why it does not.
    keeps_no_wordings = "its text is written anew for this action, and replaces none"

    cause = forms.EnumRadioField("Skäl", CAUSE_WORDS, "Välj varför sammanträdet inte kunde hållas.")
    came_ids = forms.MultiCheckboxField("Närvarande", coerce=coerce_id)
    note = forms.LongTextField(
        "Anteckning", plain="reason", limit=2000, description="De kallade kan läsa anteckningen."
    )


class UntreatedForm(forms.Form):
    """The first § that was left untreated."""

    from_paragraph_id = SelectField("Från och med", [InputRequired("Välj en paragraf.")], coerce=coerce_id)


class DayAdjournmentForm(forms.Form):
    """When the meeting stopped, and when and at which § it resumes. ``tell`` e-mails that to the people concerned."""

    starts_on = forms.DateField("Ajourneras den", "Fyll i vilken dag sammanträdet ajourneras.")
    starts_at = forms.TimeField("Ajourneras kl.", "Skriv när sammanträdet ajourneras.")
    resumes_on = forms.DateField("Återupptas den", "Fyll i vilken dag sammanträdet återupptas.")
    resumes_at = forms.TimeField("Återupptas kl.", "Skriv när sammanträdet återupptas.")
    first_paragraph_id = SelectField(
        "Första paragraf den nya dagen",
        [InputRequired("Välj en paragraf.")],
        coerce=coerce_id,
        description="Den och de följande beslutas den nya dagen.",
    )
    tell = forms.TellField()
    is_known = BooleanField("Alla som berörs har redan fått veta den nya dagen")


class CallOffForm(forms.Form):
    """Calls off the resumption of an adjourned meeting, and asks whether to notify people."""

    tell = forms.TellField()
    is_known = BooleanField("Alla som berörs har redan fått veta det")
    nothing_decided = BooleanField("Inget av de här besluten har fattats")
