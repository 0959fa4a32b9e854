"""The disclosures that a document's figures call for. Pure.

The rule reads the computed tables and never the text, so no wording can satisfy it by accident.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from app.finance.books.domain.outcome import format_whole_kronor, whole_kronor
from app.finance.statements.domain import income_statement
from app.finance.statements.domain.tables import PaperKind, Statements
from app.kernel.text.swedish import join_words
from app.reporting.annual_report.domain.figures import Figure, iter_figures

# The answers are stored under these keys, among the explanations of failed checks.
DEFICIT = "disclosure:deficit"
EARLIER_DEFICIT = "disclosure:earlier_deficit"
USEFUL_LIFE = "disclosure:useful_life"
VALUATION = "disclosure:valuation"
SICK_LEAVE = "disclosure:sick_leave"
PLANNED_DEFICIT = "disclosure:planned_deficit"
FORECAST_DEFICIT = "disclosure:forecast_deficit"

_YEARS_TO_RESTORE = 3  # 11 kap. 12 § kommunallagen
_MOST_STAFF_WITHOUT_SICK_LEAVE = 10
# Rows of the balansräkning.
_DEPRECIATED_ROWS = ("intangible", "tangible", "unsplit")
_VALUED_ROWS = {
    "fixed_assets": "anläggningstillgångar",
    "placements": "kortfristiga placeringar",
    "provisions": "avsättningar",
}


@dataclass(frozen=True, slots=True)
class Disclosure:
    """A question whose answer is printed after the text of a section."""

    key: str
    section_key: str
    heading: str
    question: str
    figures: tuple[Figure, ...]  # what it concerns; the answer is asked for again when they change
    stops: bool = True
    is_lasting: bool = False  # the answer seldom changes, so last year's is offered
    may_contradict: bool = False  # last year's text of the section probably says the opposite


def list_disclosures(computed: Statements) -> list[Disclosure]:
    """List what the figures call for in a document. Only what the law demands stops it."""
    if computed.kind is PaperKind.PLAN:
        return [*_ask_about_planned_deficit(computed)]
    if computed.kind is PaperKind.ANNUAL:
        return [*_ask_about_deficits(computed), *_ask_about_sick_leave(computed), *_ask_about_assets(computed)]
    return [*_ask_about_forecast_deficit(computed)]


def _read_row(computed: Statements, table_key: str, row_key: str) -> list[int | None]:
    rows = (row for table in computed.tables if table.key == table_key for row in table.rows if row.key == row_key)
    return [cell.value for row in rows for cell in row.cells]


def _pick_figures(
    computed: Statements, table_key: str, row_keys: Collection[str], columns: slice
) -> tuple[Figure, ...]:
    return tuple(iter_figures((table for table in computed.tables if table.key == table_key), row_keys, columns))


def _pick_results(computed: Statements, years: int) -> tuple[Figure, ...]:
    totals = _pick_figures(computed, "balance_requirement", ["total"], slice(years))
    return totals + _pick_figures(computed, "overview", ["result"], slice(len(totals), years))


def _describe_deficits(ore_by_year: dict[int, int | None]) -> str:
    negative = {year: ore for year, ore in sorted(ore_by_year.items()) if ore and whole_kronor(ore) < 0}
    return join_words(f"{year} ({format_whole_kronor(ore)})" for year, ore in negative.items())


def _ask_about_deficits(computed: Statements) -> Iterator[Disclosure]:
    # Where the document has no balanskravsutredning for a year, its result is the best that is known.
    ore_by_year: dict[int, int | None] = {}
    for table_key, row_key in (("overview", "result"), ("balance_requirement", "total")):
        amounts = _read_row(computed, table_key, row_key)[: _YEARS_TO_RESTORE + 1]
        ore_by_year |= {computed.year - age: ore for age, ore in enumerate(amounts) if ore is not None}
    if deficit := _describe_deficits({computed.year: ore_by_year.pop(computed.year, None)}):
        question = (
            f"Balanskravsresultatet är negativt för {deficit}. Ange när och hur det ska regleras, "
            f"eller skälen till att det inte regleras (11 kap. 11 § lag (2018:597))."
        )
        yield Disclosure(
            DEFICIT, "balance", "Årets underskott", question, _pick_results(computed, 1), may_contradict=True
        )
    if deficits := _describe_deficits(ore_by_year):
        question = (
            f"Förbundet hade underskott {deficits}. Ange hur negativa balanskravsresultat har "
            f"reglerats och vad som återstår att reglera (11 kap. 11 § lag (2018:597))."
        )
        results = _pick_results(computed, _YEARS_TO_RESTORE + 1)  # this year's decides what remains
        yield Disclosure(EARLIER_DEFICIT, "balance", "Tidigare års underskott", question, results, may_contradict=True)


def _ask_about_sick_leave(computed: Statements) -> Iterator[Disclosure]:
    staff = [count for count in _read_row(computed, "overview", "staff")[:2] if count is not None]
    if sum(staff) > _MOST_STAFF_WITHOUT_SICK_LEAVE * len(staff):
        question = (
            "Förbundet har i medeltal haft fler än tio anställda. Ange sjukfrånvaron i procent av "
            "ordinarie arbetstid, och hur stor del av den som har varat i 60 dagar eller mer. Ange den också "
            "för kvinnor, män och åldrarna högst 29, 30–49 och minst 50 år, men inte för en grupp med högst tio "
            "anställda eller om uppgiften kan hänföras till en enskild (11 kap. 6 § lag (2018:597))."
        )
        yield Disclosure(
            SICK_LEAVE, "staff", "Sjukfrånvaro", question, _pick_figures(computed, "overview", ["staff"], slice(2))
        )


def _ask_about_assets(computed: Statements) -> Iterator[Disclosure]:
    def is_held(row_key: str) -> bool:
        return any(_read_row(computed, "balance_sheet", row_key)[:1])

    if items := join_words(name for row_key, name in _VALUED_ROWS.items() if is_held(row_key)):
        question = f"Balansräkningen innehåller {items}. Ange principerna för värderingen (9 kap. 4 § lag (2018:597))."
        amounts = _pick_figures(computed, "balance_sheet", _VALUED_ROWS, slice(1))
        yield Disclosure(VALUATION, "principles", "Värderingsprinciper", question, amounts, is_lasting=True)
    if any(map(is_held, _DEPRECIATED_ROWS)):
        question = (
            "Ange den bedömda genomsnittliga nyttjandeperioden för inventarier och andra materiella "
            "anläggningstillgångar, och skälen om en immateriell tillgång skrivs av på mer än fem år "
            "(9 kap. 9 och 10 §§ lag (2018:597))."
        )
        amounts = _pick_figures(computed, "balance_sheet", _DEPRECIATED_ROWS, slice(1))
        yield Disclosure(USEFUL_LIFE, "principles", "Nyttjandeperioder", question, amounts, is_lasting=True)


def _ask_about_forecast_deficit(computed: Statements) -> Iterator[Disclosure]:
    # 13 kap. 2 § demands "en förenklad förvaltningsberättelse" and does not say what it holds.
    results = dict(enumerate(_read_row(computed, income_statement.KEY, "result")))
    if deficit := _describe_deficits({computed.year: results.get(income_statement.FORECAST)}):
        question = (
            f"Prognosen visar underskott för {deficit}. Ange om balanskravet väntas uppfyllas, och annars när och "
            "hur underskottet ska regleras eller skälen till att det inte regleras. Årsredovisningen måste "
            "svara på det om balanskravsresultatet blir negativt (11 kap. 11 § lag (2018:597))."
        )
        heading = "Bedömning av balanskravet"
        column = slice(income_statement.FORECAST, income_statement.FORECAST + 1)
        forecast = _pick_figures(computed, income_statement.KEY, ["result"], column)
        yield Disclosure(FORECAST_DEFICIT, "forecast", heading, question, forecast, stops=False, may_contradict=True)


def _ask_about_planned_deficit(computed: Statements) -> Iterator[Disclosure]:
    results = dict(enumerate(_read_row(computed, "budget", "resultat"), start=computed.year))
    if deficits := _describe_deficits(results):
        question = (
            f"Budgeten och planen visar underskott {deficits}. Budgetens intäkter ska överstiga kostnaderna "
            "(11 kap. 5 § kommunallagen), så ange skälen, till exempel att eget kapital ska användas."
        )
        planned = _pick_figures(computed, "budget", ["resultat"], slice(None))
        yield Disclosure(PLANNED_DEFICIT, "budget", "Skäl till planerat underskott", question, planned, stops=False)
