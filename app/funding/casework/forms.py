"""Forms of the office: the list, saved views, dismissal, too few parties."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Any, Self, TypeVar

from wtforms import SearchField, SelectField

from app.funding.applications import domain
from app.funding.applications.domain import ApplicationKind, InitiativeDirection
from app.funding.applications.forms import NumbersForm
from app.funding.casework.domain.lists import STANDING_WORDS, StateGroup, Wanted
from app.kernel.http.forms import Form, LongTextField, TextField
from app.kernel.text.cleaning import clean_query

_MOST = 2_000


class DismissForm(NumbersForm):
    """The reason for dismissing an application."""

    where = "skälet"

    reason = LongTextField(
        "Skäl",
        "Skriv varför ansökan avskrivs. Den sökande får läsa det.",
        limit=_MOST,
        description="Den sökande får skälet med e-post, och det står i ärendet.",
    )


class PartiesForm(Form):
    """The reason why one type of party is enough (rule F5)."""

    reason = LongTextField(
        "Skäl",
        "Skriv varför det räcker med ett slags part.",
        limit=_MOST,
        description="Skälet står i ansökans händelser.",
    )


E = TypeVar("E", bound=StrEnum)


def _choice(kinds: type[E], text: str | None) -> E | None:
    return kinds(text) if text in set(kinds) else None


def _words(first: str, words: dict[Any, str]) -> dict[str, str]:
    return {"": first} | {str(value): word for value, word in words.items()}


class ListForm(Form):
    """The filters; sent by GET, so it never fails."""

    text = SearchField(
        "Sök", filters=[clean_query], description="Namn, sökande eller diarienummer."
    )
    year = SelectField("Inkommen år", validate_choice=False)
    standing = SelectField("Status", choices=_words("Alla", STANDING_WORDS), validate_choice=False)
    kind = SelectField("Typ", choices=_words("Alla", domain.KIND_WORDS), validate_choice=False)
    direction = SelectField(
        "Inriktning", choices=_words("Alla", domain.DIRECTION_WORDS), validate_choice=False
    )
    municipality = SelectField("Kommun", validate_choice=False)

    @classmethod
    def from_query(cls, query: Any, years: Sequence[int], municipalities: Sequence[str]) -> Self:
        """Build the form from the URL's query parameters."""
        form = cls(query, meta={"csrf": False})
        form.year.choices = {"": "Alla"} | {str(year): str(year) for year in years}
        form.municipality.choices = {"": "Alla"} | {name: name for name in municipalities}
        return form

    def to_wanted(self) -> Wanted:
        """Convert the input to a filter, ignoring invalid values."""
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
    """The name under which to save the current filters."""

    name = TextField(
        "Namn på urvalet",
        "Ge urvalet ett namn, till exempel Förstudier i Norsjö.",
        limit=60,
        description="Urvalet sparas för dig och visas ovanför listan.",
    )
