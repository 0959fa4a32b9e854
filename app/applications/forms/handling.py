"""Forms of the handling: calls, the list, completion, questions, dismissal."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import fields
from datetime import date
from enum import StrEnum
from typing import Any, Self, TypeVar

from wtforms import BooleanField, Field, RadioField, SearchField, SelectField
from wtforms.validators import InputRequired

from app.applications import domain
from app.applications.domain import ApplicationKind, InitiativeDirection, asking
from app.applications.domain.listing import STANDING_WORDS, StateGroup, Wanted
from app.applications.domain.tailoring import Start
from app.applications.forms import NamedForm, NumbersForm
from app.applications.models import Call, Collaborator
from app.applications.services.calls import CallFacts
from app.kernel.forms import Day, EditForm, Form, LongText, Text
from app.kernel.texts import searched


class StartingForm(Form):
    """Which of the ready forms a call begins from."""

    start = RadioField(
        "Formulär",
        [InputRequired("Välj ett formulär.")],
        choices={str(start): words for start, words in asking.START_WORDS.items()},
    )


class CallForm(EditForm):
    """What the office writes about a call."""

    title = Text(
        "Rubrik",
        "Skriv vad utlysningen heter.",
        limit=200,
        description="Till exempel Insatser 2027.",
    )
    text = LongText(
        "Vad man kan söka för",
        "Skriv vad man kan söka medel för. Texten visas öppet.",
        limit=10_000,
        description="En tom rad delar stycken. Börja en rad med - för en punkt.",
    )
    criteria = LongText(
        "Vad som vägs in",
        limit=10_000,
        description="Det som styrelsen och beredningen ser till när de bedömer ansökningarna.",
    )
    opens_on = Day("Första ansökningsdag", "Fyll i första dagen att söka.")
    closes_on = Day("Sista ansökningsdag", description="Lämna tomt om man kan söka hela tiden.")
    open_to_all = BooleanField("Öppen för alla. Visas på de öppna sidorna.", default=True)

    def to_facts(self) -> CallFacts:
        """Return what was typed, as the service wants it."""
        given = self.given
        return CallFacts(**{one.name: given[one.name] for one in fields(CallFacts)})


class NewCallForm(CallForm):
    """The same for a new one, with the form that it begins from."""

    start = RadioField(
        "Formulär",
        choices={str(start): words for start, words in asking.START_WORDS.items()},
        default=str(Start.WHOLE),
    )


class ReopenForm(Form):
    """Until when a draft may be sent after the last day, and why."""

    until = Day("Öppen till och med", "Fyll i vilken dag ansökan senast ska vara inskickad.")
    reason = LongText("Skäl", "Skriv skälet. Det antecknas i loggen.", limit=2000)


_MOST = 2_000


_LETTER = 5_000


class DismissForm(NumbersForm):
    """Why the application is written off."""

    where = "skälet"

    reason = LongText(
        "Skäl",
        "Skriv varför ansökan avskrivs. Den sökande får läsa det.",
        limit=_MOST,
        description="Den sökande får skälet i ett brev, och det står i ärendet.",
    )


class PartiesForm(Form):
    """Why one slag of parties is enough (rule F5)."""

    reason = LongText(
        "Skäl",
        "Skriv varför det räcker med ett slags part.",
        limit=_MOST,
        description="Skälet står i ansökans händelser.",
    )


class ContactForm(NamedForm):
    """Who answers for an application from now on, and instead of whom."""

    leaving = SelectField("Ersätter", coerce=int)

    @classmethod
    def choosing(cls, people: Iterable[Collaborator]) -> Self:
        """Return the form with those who can be replaced."""
        form = cls()
        those = {one.person_id: one.person.name for one in people}
        form.leaving.choices = [(0, "Ingen, alla är kvar"), *those.items()]
        return form


_PREFIX = "point_"


class CompletionForm(NumbersForm):
    """By when, and something more to say; the parts are added for the version of the form."""

    where = "begäran om komplettering"

    due_on = Day(
        "Svar senast",
        "Fyll i senast vilken dag svaret ska ha kommit.",
        description="Den sökande påminns tre dagar före och två dagar efter.",
    )
    message = LongText(
        "Något mer att säga", limit=_MOST, description="Står efter punkterna i begäran."
    )

    @classmethod
    def for_parts(
        cls, titles: Mapping[str, str], *, due_on: date, suggested: Mapping[str, str]
    ) -> Self:
        """Return the form with a field for each part; ``suggested`` are texts to begin with."""
        parts = {
            f"{_PREFIX}{key}": LongText(
                f"Vad som saknas under {title}, och varför det behövs", limit=_MOST
            )
            for key, title in titles.items()
        }
        made = cls.with_fields(parts)
        for field in made.parts().values():
            field.flags.optional = False  # that a part may be left empty is said once, at the top
        if not made.is_submitted():
            made.due_on.data = due_on
            for key, text in suggested.items():
                made[f"{_PREFIX}{key}"].data = text
        return made

    def parts(self) -> dict[str, Field]:
        """Return the field of each part, by its key."""
        return {
            field.name.removeprefix(_PREFIX): field
            for field in self
            if field.name.startswith(_PREFIX)
        }

    @property
    def given(self) -> dict[str, Any]:
        """Return what was written, as the service wants it; empty parts are left out."""
        return {
            "points": [(key, field.data) for key, field in self.parts().items() if field.data],
            "due_on": self.due_on.data,
            "message": self.message.data or "",
        }


class WholeForm(NumbersForm):
    """Which questions an idea goes on with, and by when."""

    where = "begäran om en ansökan"

    asks = RadioField("Frågor", [InputRequired("Välj vilka frågor ansökan ska svara på.")])
    due_on = Day("Svar senast", "Fyll i senast vilken dag ansökan ska ha kommit.")
    message = LongText(
        "Något mer att säga",
        limit=_MOST,
        default="Vi vill att ni går vidare med idén. Det ni redan har skrivit följer med.",
    )

    @classmethod
    def choosing(cls, calls: Iterable[Call], due_on: date) -> Self:
        """Return the form with the ready forms, and those of the calls that ask otherwise."""
        form = cls(due_on=due_on)
        ready = {str(start): asking.START_WORDS[start] for start in (Start.WHOLE, Start.SHORT)}
        form.asks.choices = ready | {
            str(one.id): f"Som i utlysningen {one.title}"
            for one in calls
            if one.own_form and one.form.start in {Start.WHOLE, Start.SHORT}
        }
        return form


E = TypeVar("E", bound=StrEnum)


def _choice(kinds: type[E], text: str | None) -> E | None:
    return kinds(text) if text in set(kinds) else None


def _words(first: str, words: dict[Any, str]) -> dict[str, str]:
    return {"": first} | {str(value): word for value, word in words.items()}


class ListForm(Form):
    """The filters; sent by GET, so it never fails."""

    text = SearchField("Sök", filters=[searched], description="Namn, sökande eller ärendenummer.")
    year = SelectField("Inkommen år", validate_choice=False)
    standing = SelectField("Läge", choices=_words("Alla", STANDING_WORDS), validate_choice=False)
    kind = SelectField("Slag", choices=_words("Alla", domain.KIND_WORDS), validate_choice=False)
    direction = SelectField(
        "Inriktning", choices=_words("Alla", domain.DIRECTION_WORDS), validate_choice=False
    )
    municipality = SelectField("Kommun", validate_choice=False)

    @classmethod
    def from_query(cls, query: Any, years: Sequence[int], municipalities: Sequence[str]) -> Self:
        """Read the address."""
        form = cls(query, meta={"csrf": False})
        form.year.choices = {"": "Alla"} | {str(year): str(year) for year in years}
        form.municipality.choices = {"": "Alla"} | {name: name for name in municipalities}
        return form

    def to_wanted(self) -> Wanted:
        """Return what to look for; what cannot be understood is left out."""
        years = self.year.choices or {}
        kommuner = self.municipality.choices or {}
        return Wanted(
            text=self.text.data or "",
            year=int(self.year.data) if self.year.data and self.year.data in years else None,
            standing=_choice(StateGroup, self.standing.data),
            kind=_choice(ApplicationKind, self.kind.data),
            direction=_choice(InitiativeDirection, self.direction.data),
            municipality=self.municipality.data if self.municipality.data in kommuner else "",
        )


class ViewForm(Form):
    """The name of a choice to come back to."""

    name = Text(
        "Namn på urvalet",
        "Ge urvalet ett namn, till exempel Förstudier i Norsjö.",
        limit=60,
        description="Urvalet sparas för dig och visas ovanför listan.",
    )


class WordsForm(NumbersForm):
    """What the applicant says beside the changes, or instead of them."""

    where = "svaret"

    text = LongText(
        "Svar med egna ord",
        limit=_LETTER,
        description="Skriv här om något inte kan ändras i ansökan, och varför.",
    )


class QuestionForm(NumbersForm):
    """A question to the office, maybe for more time."""

    where = "frågan"

    text = LongText("Fråga", "Skriv vad ni undrar, eller varför ni behöver mer tid.", limit=_LETTER)
    wanted_until = Day("Vi behöver tid till och med")


class AnswerForm(NumbersForm):
    """The office's answer."""

    where = "svaret"

    text = LongText("Svar", "Skriv ett svar.", limit=_LETTER)
    given_until = Day("Ny sista dag", description="Lämna tomt om den gamla ska gälla.")
