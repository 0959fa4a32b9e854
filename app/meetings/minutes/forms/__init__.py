"""Forms of the minutes' text, of freezing them and of extracts, and fields that all have."""

from collections.abc import Iterable, Sequence
from typing import Any, Self

from wtforms import BooleanField, HiddenField, RadioField, SelectField, SelectMultipleField
from wtforms.validators import InputRequired, Optional
from wtforms.widgets import CheckboxInput, HiddenInput, ListWidget

from app.kernel.http import forms
from app.meetings.agenda.domain import ItemKind
from app.meetings.agenda.domain.agenda import KIND_WORDS
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.presence import Attendee

NOBODY = 0


def named(people: Iterable[Attendee], nobody: str = "") -> dict[str, str]:
    """Return people as choices, after the words for none of them if that can be chosen."""
    first = {str(NOBODY): nobody} if nobody else {}
    return first | {str(person.id): person.name for person in people}


class ParagraphForm(forms.ClauseForm, forms.EditForm):
    """One § as it is written; ``paragraph`` says which, should the order change meanwhile."""

    autosaved = True
    heading = forms.TextField("Rubrik", "Skriv en rubrik för paragrafen.")
    background = forms.RichTextField("Bakgrund")
    clauses = forms.clauses_field()
    notes = forms.RichTextField(
        "Anteckningar efter beslutet",
        description="Yttranden och reservationer skrivs in längre ned.",
    )
    dispatch_to = forms.LongTextField(
        "Expedieras till", limit=2000, description="En mottagare på varje rad."
    )
    kind = forms.EnumRadioField("Vad paragrafen gäller", KIND_WORDS, "Välj vad paragrafen gäller.")
    paragraph = forms.WholeNumberField("Paragraf", widget=HiddenInput())

    @classmethod
    def of(cls, paragraph: ParagraphFacts, **how: Any) -> Self:
        """Return the form filled from a §."""
        return cls(obj=paragraph, paragraph=paragraph.id, **how)

    @property
    def whole_text(self) -> str:
        """Return everything that was typed, to be read."""
        clauses = [f"att {text}" for text in self.clause_texts if text.strip()]
        parts = (self.heading.data, self.background.data, "\n".join(clauses), self.notes.data)
        return "\n\n".join(part for part in parts if part)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """Return what was typed, as the services want it."""
        return {**self.service_kwargs_except("paragraph"), "clauses": self.clause_texts}


class NewParagraphForm(forms.Form):
    """A § for something that came up at the meeting."""

    prevent_double_submit = True
    heading = forms.TextField("Rubrik", "Skriv en rubrik för paragrafen.")
    kind = forms.EnumRadioField(
        "Vad paragrafen gäller",
        KIND_WORDS,
        "Välj vad paragrafen gäller.",
        default=ItemKind.DECISION,
    )
    after = SelectField("Placering", [Optional()], coerce=int)

    @classmethod
    def of(cls, facts: MinutesFacts, after: int) -> Self:
        """Return the form with the §§ that the new one may follow; ``after`` is a place."""
        form = cls()
        form.after.choices = {str(p.id): f"Efter {p.label} {p.heading}" for p in facts.paragraphs}
        if not form.is_submitted() and facts.paragraphs:
            form.after.data = facts.at(min(after, len(facts.paragraphs))).id
        return form


class FreezeForm(forms.Form):
    """Freeze the minutes in the very text that was read."""

    version = HiddenField()
    without_unsaved = BooleanField("Lås utan den text som inte är sparad")
    without_left_out = BooleanField("Lås utan den text som Word-mallen utelämnar")


class UnlockParagraphForm(forms.Form):
    """Open again a § that was frozen by itself."""

    reason = forms.LongTextField(
        "Varför behöver paragrafen låsas upp?",
        "Skriv varför paragrafen låses upp. Skälet sparas i historiken.",
        limit=1000,
    )


class ExtractForm(forms.Form):
    """Which §§ an extract holds."""

    numbers = forms.MultiCheckboxField(
        "Paragrafer i utdraget", [InputRequired("Välj minst en paragraf.")], coerce=int
    )
