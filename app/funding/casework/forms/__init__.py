"""Forms of the office: the list, saved views, dismissal, too few parties."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Any, Self

from wtforms import BooleanField, SearchField, SelectField

from app.funding.applications.domain.states import DIRECTION_WORDS, KIND_WORDS, ApplicationKind, InitiativeDirection
from app.funding.applications.forms import NumbersForm
from app.funding.casework.domain.lists import STATE_GROUP_LABELS, ApplicationFilter, StateGroup
from app.kernel.http.forms import Form, LongTextField, TextField
from app.kernel.http.widgets import LongSelect
from app.kernel.text.cleaning import clean_query

_MAX_REASON_LENGTH = 2_000


class DismissForm(NumbersForm):
    """The reason for dismissing an application."""

    where = "skälet"

    reason = LongTextField(
        "Skäl",
        "Skriv varför ansökan avskrivs. Den sökande får läsa det.",
        plain="reason",
        limit=_MAX_REASON_LENGTH,
        description="Den sökande får skälet med e-post, och det står i ärendet.",
    )
    is_own_slip = BooleanField("Kansliet registrerade ansökan av misstag. Skicka ingen e-post till den sökande.")


class PartiesForm(Form):
    """The reason why one type of party is enough (rule F5)."""

    reason = LongTextField(
        "Skäl",
        "Skriv varför det räcker med ett slags part.",
        plain="reason",
        limit=_MAX_REASON_LENGTH,
        description="Skälet står i ansökans händelser.",
    )


def _parse_enum[E: StrEnum](enum_class: type[E], text: str | None) -> E | None:
    return enum_class(text) if text in set(enum_class) else None


def _create_filter_field(label: str, labels: dict[Any, str]) -> SelectField:
    choices = {"": "Alla"} | {str(value): text for value, text in labels.items()}
    return SelectField(label, choices=choices, validate_choice=False, widget=LongSelect())


class ListForm(Form):
    """The filters; sent by GET, so it never fails."""

    text = SearchField("Sök", filters=[clean_query], description="Namn, sökande eller diarienummer.")
    year = _create_filter_field("Inkommen år", {})
    standing = _create_filter_field("Status", STATE_GROUP_LABELS)
    kind = _create_filter_field("Typ", KIND_WORDS)
    direction = _create_filter_field("Inriktning", DIRECTION_WORDS)
    municipality = _create_filter_field("Kommun", {})

    @classmethod
    def from_query(cls, query: Any, years: Sequence[int], municipalities: Sequence[str]) -> Self:
        """Build the form from the URL's query parameters."""
        form = cls(query, meta={"csrf": False})
        form.year.choices = {"": "Alla"} | {str(year): str(year) for year in years}
        form.municipality.choices = {"": "Alla"} | {name: name for name in municipalities}
        return form

    def to_filter(self) -> ApplicationFilter:
        """Convert the input to a filter, ignoring invalid values."""
        years = self.year.choices or ()
        kommuner = self.municipality.choices or ()
        return ApplicationFilter(
            text=self.text.data or "",
            year=int(self.year.data) if self.year.data and self.year.data in years else None,
            standing=_parse_enum(StateGroup, self.standing.data),
            kind=_parse_enum(ApplicationKind, self.kind.data),
            direction=_parse_enum(InitiativeDirection, self.direction.data),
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
