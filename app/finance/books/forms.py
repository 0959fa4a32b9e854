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
from wtforms.fields.choices import SelectChoice
from wtforms.validators import Optional, ValidationError

from app.finance.books.domain import charts_of_accounts, checks
from app.finance.books.domain.bookkeeping_file import dimension_of
from app.finance.books.domain.lines import NOTE_SECTIONS, SECTION_LABELS, BookLine, StatementSection
from app.finance.books.domain.outcome import CONTINGENCY_LABELS, Contingencies, LinePlacement
from app.finance.books.domain.states import CHART_LABELS, AccountChart
from app.finance.books.domain.suggestions import suggest_project_name
from app.finance.books.models import Book
from app.finance.books.services import KEY_FIGURE_LABELS, NEW_LINE, Period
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
from app.kernel.text.cleaning import normalize_name

_ANY = [Optional()]


def _validate_not_negative(_form: Form, field: Field) -> None:
    if field.data and field.data < 0:
        raise ValidationError("Skriv det utan minus.")


_NOT_NEGATIVE = [Optional(), _validate_not_negative]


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
        choices={account_chart.value: label for account_chart, label in CHART_LABELS.items()},
        description="Styr bara vilka rader Klubba föreslår.",
    )
    dimension = RadioField("Indelningen som visar insatserna")

    def __init__(self, book: Book) -> None:
        parsed = book.parsed
        saved_end = None if book.year_index else book.ends_on
        super().__init__(
            version=book.version_id,
            year_index=book.year_index,
            ends_on=saved_end or checks.propose_end_date(parsed),
            previous_year_confirmed=(
                book.previous_year_confirmed if saved_end else checks.is_previous_year_likely_complete(parsed)
            ),
            chart=book.chart.value,
            dimension=book.dimension,
        )
        self.book = book
        end_dates = {index: balances.ends_on for index, balances in parsed.years.items() if balances.ends_on}
        if end_dates.keys() == {0, -1}:
            self.year_index.choices = {
                "0": str(end_dates[0].year),
                "-1": f"Bara hela {end_dates[-1].year}, ur filens jämförelsetal",
            }
        else:
            del self.year_index
        if -1 not in parsed.years:
            del self.previous_year_confirmed
        elif -1 in end_dates:
            label = f"Hela {end_dates[-1].year} var bokfört när filen skapades"
            self.previous_year_confirmed.label.text = label
        if len(dimensions := parsed.used_dimensions()) > 1:
            self.dimension.choices = dimensions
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
class PlacementRow:
    """An account or an object with its amount and its fields."""

    key: str
    # The number and name of the account or object.
    called: str
    ore: int
    # Whether it has no saved placement yet.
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
            html.append(f'<optgroup label="{escape(group)}">{options}</optgroup>' if group else options)
        sorted_attributes = sorted({"name": field.name, "id": field.id, **attributes}.items())
        params = " ".join(f'{name}="{escape(text)}"' for name, text in sorted_attributes)
        return Markup(f"<select {params}>{mark_selected(''.join(html), field.data)}</select>")  # noqa: S704 -- every part is escaped


class PlacingForm(InlineConflictForm):
    """Selects a line, and for costs an initiative, for every account and object.

    Built by ``build_placing_form``.
    """

    everywhere = BooleanField("Gör samma ändringar i förbundets andra inlästa filer")
    rows: list[PlacementRow]
    activities: dict[str, Activity]  # by the value of their choice

    @property
    def service_kwargs(self) -> dict[str, Any]:
        placements = {row.key: self._read_placement(row) for row in self.rows if row.line.raw_data}
        return {"version": self.expected_version, "places": placements, "everywhere": self.everywhere.data}

    def _read_placement(self, row: PlacementRow) -> LinePlacement:
        activity_value = (row.initiative and row.initiative.data) or ""
        return LinePlacement(row.line.data or None, self.activities.get(activity_value))


def _activity_choice_value(activity: Activity | None) -> str:
    return str(activity.initiative_id or activity.key) if activity else ""


def _find_new_project(name: str, placement: LinePlacement, known_names: Collection[str]) -> Activity | None:
    """Return a new project to offer: the suggested one, or else one with an unused name."""
    if placement.activity and not (placement.activity.is_funded or placement.activity.project_id):
        return placement.activity
    return None if normalize_name(name) in known_names else build_project_activity(name)


def build_placing_form(
    book: Book,
    placements: Mapping[str, LinePlacement],
    lines: Mapping[str, BookLine],
    activities: Mapping[Activity, str],
) -> PlacingForm:
    """Build the form that places a book's accounts and objects on lines and initiatives.

    ``placements`` includes suggestions for the keys that are not placed yet.
    """
    parsed = book.parsed
    fields: dict[str, Any] = {}
    widget = _PlacingSelect()
    activities_by_value = {_activity_choice_value(activity): activity for activity in activities}
    activity_choices = {"": SelectChoice("", "Ingen")} | {
        value: SelectChoice(value, activities[activity]) for value, activity in activities_by_value.items()
    }
    line_choices = {
        line.key: SelectChoice(line.key, line.name, optgroup=SECTION_LABELS[line.section]) for line in lines.values()
    }
    names = {normalize_name(name) for activity in activities for name in activity.names}
    placed_keys = book.placed_keys
    for key in book.keys_to_place:
        placement, label = placements[key], parsed.format_label(key)
        allowed_choices = [line_choices[line.key] for line in charts_of_accounts.list_allowed_lines(parsed, key, lines)]
        choices = _build_line_choices(book, key, allowed_choices, is_placed=key in placed_keys)
        fields[_build_field_name("rad", key)] = SelectField(
            f"Rad för {label}", [Optional()], choices=choices, default=placement.line or "", widget=widget
        )
        section = lines[placement.line].section if placement.line else None
        is_cost = StatementSection.COST in (section, charts_of_accounts.guess_section(parsed, book.chart, key))
        if is_cost or placement.activity:
            row_choices = dict(activity_choices)
            name = suggest_project_name(parsed, key)
            if new_project := _find_new_project(name, placement, names):
                value = _activity_choice_value(new_project)
                activities_by_value[value] = new_project
                row_choices[value] = SelectChoice(value, f"Nytt eget projekt: {name}")
            fields[_build_field_name("insats", key)] = SelectField(
                f"Insats för {label}",
                [Optional()],
                choices=list(row_choices.values()),
                widget=widget,
                default=_activity_choice_value(placement.activity),
            )
    form = PlacingForm.with_fields(fields, version=book.version_id)
    form.activities, new_keys = activities_by_value, set(book.new)
    for field in form:
        field.flags.optional = False
    year = parsed.years[book.year_index]
    amounts = year.amounts | {key: sum(parts.values()) for key, parts in year.parts.items()}
    form.rows = [
        PlacementRow(
            key,
            parsed.format_label(key),
            amounts.get(key, 0),
            key in new_keys,
            form[_build_field_name("rad", key)],
            getattr(form, _build_field_name("insats", key), None),
        )
        for key in book.keys_to_place
    ]
    return form


def _build_field_name(kind: str, key: str) -> str:
    """Build a field name such as "rad-4010", escaping characters that an id cannot hold."""
    escaped_chars = (char if char.isascii() and char.isalnum() else f"_{ord(char)}_" for char in key)
    return f"{kind}-{''.join(escaped_chars)}"


def _build_line_choices(
    book: Book, key: str, allowed_choices: Iterable[SelectChoice], *, is_placed: bool
) -> list[SelectChoice]:
    """Return the allowed lines, plus an empty choice and "Ny rad" where they apply."""
    choices = list(allowed_choices)
    if dimension_of(key):
        choices.insert(0, SelectChoice("", "Samma rad som kontot"))
    elif not is_placed:
        choices.insert(0, SelectChoice("", "Välj en rad"))
    name = book.parsed.names.get(key, "")
    if book.own_line_section(key) and name not in {choice.label for choice in choices}:
        choices.append(SelectChoice(NEW_LINE, f"Ny rad: {name}", optgroup="Egen rad"))
    return choices


class NameForm(InlineConflictForm):
    """The name of an own line."""

    name = TextField("Radens namn", "Skriv vad raden ska heta.", limit=120)


class LineForm(NameForm):
    """A new own line."""

    section = RadioField(
        "Redovisas under",
        choices={section.value: SECTION_LABELS[section] for section in NOTE_SECTIONS},
        default=StatementSection.COST,
        coerce=StatementSection,
    )


class TypedYearForm(EditForm):
    """Key figures of one year."""

    income = MoneyField(KEY_FIGURE_LABELS["income"], _NOT_NEGATIVE)
    cost = MoneyField(KEY_FIGURE_LABELS["cost"], _ANY, description="Med eller utan minustecken.")
    result = MoneyField(KEY_FIGURE_LABELS["result"], _ANY, description="Ett underskott skrivs med minus.")
    equity = MoneyField(KEY_FIGURE_LABELS["equity"], _ANY, description="Vid årets slut, med årets resultat.")
    assets = MoneyField(KEY_FIGURE_LABELS["assets"], _NOT_NEGATIVE, description="Ger soliditeten.")
    staff = WholeNumberField(
        KEY_FIGURE_LABELS["staff"], _NOT_NEGATIVE, description="Personer vid årets slut, inte årsarbetare."
    )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The entered figures, with the cost made positive: reports print either sign."""
        figures = {name: self[name].data for name in KEY_FIGURE_LABELS if name in self}
        figures |= {"cost": abs(cost)} if (cost := figures.get("cost")) else {}
        return {"version": self.expected_version, "figures": figures}


class ContingenciesForm(EditForm):
    """The pledges and contingent liabilities of one day. An empty field is 0 kr."""

    pledges = MoneyField(CONTINGENCY_LABELS["pledges"], _NOT_NEGATIVE)
    pension_obligations = MoneyField(CONTINGENCY_LABELS["pension_obligations"], _NOT_NEGATIVE)
    other_obligations = MoneyField(CONTINGENCY_LABELS["other_obligations"], _NOT_NEGATIVE)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        amounts = Contingencies(**{name: self[name].data or 0 for name in CONTINGENCY_LABELS})
        return {"version": self.expected_version, "amounts": amounts}
