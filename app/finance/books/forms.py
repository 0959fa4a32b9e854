"""Forms for a bookkeeping file, its period and placements, own lines and key figures."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import cache
from itertools import groupby, starmap
from operator import attrgetter
from typing import Any

from flask_wtf.file import FileField, FileRequired
from markupsafe import Markup, escape
from wtforms import BooleanField, Field, RadioField, SelectField
from wtforms.fields.choices import SelectChoice  # type: ignore[attr-defined]  # stubs are older
from wtforms.validators import Optional, ValidationError

from app.finance.books.domain import CHART_WORDS, AccountChart, charts, checks
from app.finance.books.domain.lines import (
    NOTE_SECTIONS,
    SECTION_WORDS,
    BookLine,
    StatementSection,
    as_read,
)
from app.finance.books.domain.outcome import Belonging
from app.finance.books.domain.parsed import dimension_of
from app.finance.books.domain.suggestions import name_project
from app.finance.books.models import Book
from app.finance.books.services import NEW_LINE, TYPED_WORDS, Period
from app.funding.ledger.domain.activities import Activity, build_project_activity
from app.kernel.http.forms import (
    DateField,
    EditForm,
    Form,
    InlineConflictForm,
    MoneyField,
    TextField,
    VersionForm,
    WholeNumberField,
)
from app.kernel.http.widgets import mark_selected, render_option

_ANY = [Optional()]


def _not_negative(_form: Form, field: Field) -> None:
    if field.data and field.data < 0:
        raise ValidationError("Skriv det utan minus.")


_NOT_NEGATIVE = [Optional(), _not_negative]


class FileForm(Form):
    """A SIE file or a balance list."""

    file = FileField(
        "Fil från den som bokför",
        [FileRequired("Välj en fil.")],
        description="SIE-fil (helst typ 4) eller saldolista i Excel eller CSV, högst 25 MB.",
    )
    keep = BooleanField(
        "Spara själva filen åt revisorerna",
        default=True,
        description="Verifikationerna kan nämna personer. Bara kansliet och revisorerna ser filen.",
    )


class PeriodForm(VersionForm):
    """Confirms a file's year and end date; fields with only one possible answer are omitted."""

    year_index = RadioField("Året i filen som ska användas", coerce=int)
    ends_on = DateField(
        "Bokfört till och med",
        "Skriv den sista dag som är bokförd.",
        description="Den 31 december för ett helt år. En tidigare dag ger en del av året.",
    )
    previous_year_confirmed = BooleanField(
        "Hela året före var bokfört när filen skapades",
        description="Då används filens jämförelsetal för det året, om det saknar en egen fil. "
        "I början av ett år är december och bokslutet ofta inte bokförda.",
    )
    chart = RadioField(
        "Kontoplan",
        choices={one.value: word for one, word in CHART_WORDS.items()},
        description="Styr bara vilka rader Klubba föreslår.",
    )
    dimension = RadioField("Indelningen som visar insatserna")

    def __init__(self, book: Book) -> None:
        parsed = book.parsed
        own_end = None if book.year_index else book.ends_on
        super().__init__(
            version=book.version_id,
            year_index=book.year_index,
            ends_on=own_end or checks.propose_end(parsed),
            previous_year_confirmed=(
                book.previous_year_confirmed if own_end else checks.propose_previous_year(parsed)
            ),
            chart=book.chart.value,
            dimension=book.dimension,
        )
        self.book = book
        ends = {index: one.ends_on for index, one in parsed.years.items() if one.ends_on}
        if ends.keys() == {0, -1}:
            self.year_index.choices = {
                "0": str(ends[0].year),
                "-1": f"Bara hela {ends[-1].year}, ur filens jämförelsetal",
            }
        else:
            del self.year_index
        if -1 not in parsed.years:
            del self.previous_year_confirmed
        elif -1 in ends:
            label = f"Hela {ends[-1].year} var bokfört när filen skapades"
            self.previous_year_confirmed.label.text = label
        if len(used := parsed.used_dimensions()) > 1:
            self.dimension.choices = used
        else:
            del self.dimension

    @property
    def service_kwargs(self) -> dict[str, Any]:
        index = self.year_index.data if "year_index" in self else 0
        ends_on: Any = self.book.parsed.years[index].ends_on if index else self.ends_on.data
        dimension = self.dimension.data if "dimension" in self else self.book.dimension
        confirmed = "previous_year_confirmed" in self and self.previous_year_confirmed.data
        return {
            "version": self.expected_version,
            "period": Period(ends_on, AccountChart(self.chart.data), dimension, index, confirmed),
        }


@dataclass(frozen=True, slots=True)
class PlaceRow:
    """An account or an object with its amount and its fields."""

    key: str
    called: str
    ore: int
    new: bool
    line: Any
    initiative: Any

    @property
    def is_object(self) -> bool:
        return bool(dimension_of(self.key))


class _PlacingSelect:
    """The widget of one form's selects. They offer the same options, so each is rendered once."""

    input_type = "select"

    def __init__(self) -> None:
        self._render_option = cache(render_option)

    def __call__(self, field: Any, **attributes: str) -> Markup:
        html = []
        for group, choices in groupby(field.choices, attrgetter("optgroup")):
            pairs = map(attrgetter("value", "label"), choices)
            options = "".join(starmap(self._render_option, pairs))
            html.append(
                f'<optgroup label="{escape(group)}">{options}</optgroup>' if group else options
            )
        named = sorted({"name": field.name, "id": field.id, **attributes}.items())
        params = " ".join(f'{name}="{escape(text)}"' for name, text in named)
        return Markup(f"<select {params}>{mark_selected(''.join(html), field.data)}</select>")  # noqa: S704 -- every part is escaped


class PlacingForm(InlineConflictForm):
    """Selects a line, and for costs an initiative, for every account and object.

    Built by ``build_placing_form``.
    """

    everywhere = BooleanField("Gör samma ändringar i förbundets andra inlästa filer")
    rows: list[PlaceRow]
    activities: dict[str, Activity]  # by the value of their choice

    @property
    def service_kwargs(self) -> dict[str, Any]:
        places = {row.key: self._place(row) for row in self.rows if row.line.raw_data}
        return {
            "version": self.expected_version,
            "places": places,
            "everywhere": self.everywhere.data,
        }

    def _place(self, row: PlaceRow) -> Belonging:
        chosen = (row.initiative and row.initiative.data) or ""
        return Belonging(row.line.data or None, self.activities.get(chosen))


def _value_of(activity: Activity | None) -> str:
    return str(activity.initiative_id or activity.key) if activity else ""


def _find_new_project(name: str, place: Belonging, known_names: Collection[str]) -> Activity | None:
    """Return a new project to offer: the suggested one, or else one with an unused name."""
    if place.activity and not (place.activity.is_funded or place.activity.project_id):
        return place.activity
    return None if as_read(name) in known_names else build_project_activity(name)


def placing_form(
    book: Book,
    places: Mapping[str, Belonging],
    lines: Mapping[str, BookLine],
    activities: Mapping[Activity, str],
) -> PlacingForm:
    """Build the form that places a book's accounts and objects on lines and initiatives.

    ``placements`` includes suggestions for the keys that are not placed yet.
    """
    parsed = book.parsed
    fields: dict[str, Any] = {}
    widget = _PlacingSelect()
    by_value = {_value_of(activity): activity for activity in activities}
    known = {"": SelectChoice("", "Ingen")} | {
        _value_of(activity): SelectChoice(_value_of(activity), text)
        for activity, text in activities.items()
    }
    line_choices = {
        line.key: SelectChoice(line.key, line.name, optgroup=SECTION_WORDS[line.section])
        for line in lines.values()
    }
    names = {as_read(activity.name) for activity in activities}
    placed_keys = book.placed_keys
    for key in book.to_place:
        place, called = places[key], parsed.called(key)
        fitting = [line_choices[line.key] for line in charts.fitting(parsed, key, lines)]
        choices = _line_choices(book, key, fitting, is_placed=key in placed_keys)
        fields[_field("rad", key)] = SelectField(
            f"Rad för {called}",
            [Optional()],
            choices=choices,
            default=place.line or "",
            widget=widget,
        )
        section = lines[place.line].section if place.line else None
        is_cost = StatementSection.COST in (section, charts.section_of(parsed, book.chart, key))
        if is_cost or place.activity:
            offered = dict(known)
            name = name_project(parsed, key)
            if new_project := _find_new_project(name, place, names):
                value = _value_of(new_project)
                by_value[value] = new_project
                offered[value] = SelectChoice(value, f"Nytt eget projekt: {name}")
            fields[_field("insats", key)] = SelectField(
                f"Insats för {called}",
                [Optional()],
                choices=list(offered.values()),
                widget=widget,
                default=_value_of(place.activity),
            )
    form = PlacingForm.with_fields(fields, version=book.version_id)
    form.activities, new_keys = by_value, set(book.new)
    for field in form:
        field.flags.optional = False
    year = parsed.years[book.year_index]
    amounts = year.amounts | {key: sum(parts.values()) for key, parts in year.parts.items()}
    form.rows = [
        PlaceRow(
            key,
            parsed.called(key),
            amounts.get(key, 0),
            key in new_keys,
            form[_field("rad", key)],
            getattr(form, _field("insats", key), None),
        )
        for key in book.to_place
    ]
    return form


def _field(kind: str, key: str) -> str:
    """Build a field name such as "rad-4010", escaping characters that an id cannot hold."""
    signs = (one if one.isascii() and one.isalnum() else f"_{ord(one)}_" for one in key)
    return f"{kind}-{''.join(signs)}"


def _line_choices(
    book: Book, key: str, fitting: Iterable[SelectChoice], *, is_placed: bool
) -> list[SelectChoice]:
    choices = list(fitting)
    if dimension_of(key):
        choices.insert(0, SelectChoice("", "Samma rad som kontot"))
    elif not is_placed:
        choices.insert(0, SelectChoice("", "Välj en rad"))
    name = book.parsed.names.get(key, "")
    if book.own_line_section(key) and name not in {one.label for one in choices}:
        choices.append(SelectChoice(NEW_LINE, f"Ny rad: {name}", optgroup="Egen rad"))
    return choices


class NameForm(InlineConflictForm):
    """The name of an own line."""

    name = TextField("Radens namn", "Skriv vad raden ska heta.", limit=120)


class LineForm(NameForm):
    """A new own line."""

    section = RadioField(
        "Redovisas under",
        choices={section.value: SECTION_WORDS[section] for section in NOTE_SECTIONS},
        default=StatementSection.COST,
        coerce=StatementSection,
    )


class TypedYearForm(EditForm):
    """Key figures of one year."""

    income = MoneyField(TYPED_WORDS["income"], _NOT_NEGATIVE)
    cost = MoneyField(TYPED_WORDS["cost"], _ANY, description="Med eller utan minustecken.")
    result = MoneyField(TYPED_WORDS["result"], _ANY, description="Ett underskott skrivs med minus.")
    equity = MoneyField(
        TYPED_WORDS["equity"], _ANY, description="Vid årets slut, med årets resultat."
    )
    assets = MoneyField(TYPED_WORDS["assets"], _NOT_NEGATIVE, description="Ger soliditeten.")
    staff = WholeNumberField(
        TYPED_WORDS["staff"],
        _NOT_NEGATIVE,
        description="Personer vid årets slut, inte årsarbetare.",
    )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The entered figures, with the cost made positive: reports print either sign."""
        found = {name: self[name].data for name in TYPED_WORDS if name in self}
        found |= {"cost": abs(cost)} if (cost := found.get("cost")) else {}
        return {"version": self.expected_version, "figures": found}
