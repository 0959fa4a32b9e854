"""The demonstration's books: a SIE file for each year, which agrees with what Klubba has paid."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import Decimal
from itertools import pairwise
from zlib import crc32

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.devtools.demo import earlier_years, frozen_on
from app.devtools.seed_files import read_seed
from app.finance.books import queries, services
from app.finance.books.domain.outcome import Contingencies, LinePlacement
from app.finance.books.domain.states import AccountChart
from app.funding.payments import queries as payments
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.money import to_kronor, to_ore

_SEED = read_seed("books")
_BANK, _EQUITY, _INITIATIVES, _OWN_LINE = "1930", "2067", "4010", "1680"
_PREPAID = "2971"
_CONTRIBUTIONS = ("3980", "3982", "3983", "3984")
_MONTHS, _HALF_YEAR = 12, 6
_SWINGS = (-38, 14, -21, 27, -9, 33, -44, 6, -27, 19, -15, 40, 15)  # per mille; they add up to nothing


@dataclass(frozen=True, slots=True)
class _Year:
    ends_on: date
    opening: dict[str, int]  # without equity, which is what is left
    closing: dict[str, int]
    results: Counter[tuple[str, str]]  # by account and project


def play_bookkeeping(session: Session, actor: Actor, today: date) -> None:
    """Import SIE files for each year from 2024 (or else last year) up to the last whole month."""
    if earlier_years.are_seed_years_past():
        _enter_key_figures(session, actor)
    so_far = today.replace(day=1) - timedelta(days=1)
    years = _build_years(session, so_far)
    for before, year in pairwise(years):
        _import_year(session, actor, year, before, is_first=before is years[0])


def import_part_year(session: Session, actor: Actor, ends_on: date) -> None:
    """Import a year's books up to an earlier day than its latest ones."""
    *_, before, year = _build_years(session, ends_on)
    _import_year(session, actor, year, before)


def _build_years(session: Session, so_far: date) -> list[_Year]:
    years: list[_Year] = []
    if earlier_years.are_seed_years_past():
        years = [_build_seeded_year(session, year, n) for n, year in enumerate(earlier_years.YEARS)]
    first = years[-1].ends_on.year + 1 if years else so_far.year - 1
    for ends_on in (*(date(year, 12, 31) for year in range(first, so_far.year)), so_far):
        years.append(_build_later_year(session, ends_on, years[-1].closing if years else _read_balances(-1)))
    return years


def _import_year(session: Session, actor: Actor, year: _Year, before: _Year, *, is_first: bool = False) -> None:
    day = min(year.ends_on + timedelta(days=41), clock.today())
    with frozen_on(day):
        import_sie_file(session, actor, year.ends_on, _build_sie_file(session, year, before, clock.today()))
        for ends_on in (before.ends_on, year.ends_on) if is_first else (year.ends_on,):
            services.save_contingencies(session, actor=actor, day=ends_on, version=0, amounts=Contingencies())


def _read_balances(column: int) -> dict[str, int]:
    """Return the öre per balance account in one year column of the seed."""
    return {number: to_ore(Decimal(ends[column])) for number, _, *ends in _SEED["balances"]}


def _sum_payments(session: Session, ends_on: date) -> Counter[tuple[str, str]]:
    """Sum what Klubba has paid in a year up to a day, in öre per (account, initiative)."""
    ore_by_account: Counter[tuple[str, str]] = Counter()
    for payment in payments.list_paid_in_year(session, ends_on.year):
        if payment.paid_on and payment.paid_on <= ends_on and not payment.struck_on:
            ore_by_account[_INITIATIVES, payment.initiative.name] += payment.ore
    return ore_by_account


def _build_seeded_year(session: Session, year: int, column: int) -> _Year:
    ends_on = date(year, 12, 31)
    results = Counter({(row[0], row[2]): to_ore(Decimal(row[3:][column])) for row in _SEED["results"]})
    results.update(_sum_payments(session, ends_on))
    return _Year(ends_on, _read_balances(column), _read_balances(column + 1), results)


def _build_later_year(session: Session, ends_on: date, opening: dict[str, int]) -> _Year:
    """Build books near those of 2024. Only the members' contributions are the same every year."""
    results: Counter[tuple[str, str]] = Counter()
    rows = [(number, project, amounts[-1]) for number, _, project, *amounts in _SEED["results"]]
    for place, (number, project, kronor) in enumerate([*rows, _SEED["later"]]):
        ore = to_ore(Decimal(kronor)) * ends_on.month // _MONTHS
        results[number, project] = ore if number in _CONTRIBUTIONS else _vary(ore, ends_on.year + 3 * place)
    results.update(_sum_payments(session, ends_on))

    month = ends_on.year * _MONTHS + ends_on.month
    balances = _read_balances(-1).items()
    closing = {key: _vary(ore, month + 2 * place, times=4) for place, (key, ore) in enumerate(balances) if key != _BANK}
    if ends_on.month % _HALF_YEAR > 1:  # the members pay for a half-year in its second month
        months_ahead = -ends_on.month % _HALF_YEAR
        closing[_PREPAID] += sum(results[number, ""] for number in _CONTRIBUTIONS) * months_ahead // ends_on.month
    closing[_BANK] = sum(opening.values()) - results.total() - sum(closing.values())
    return _Year(ends_on, opening, closing, results)


def _vary(ore: int, step: int, *, times: int = 1) -> int:
    """Move an amount by a few per cent, always alike for one step and differently for the next twelve."""
    return ore * (1000 + times * _SWINGS[step % len(_SWINGS)]) // 100_000 * 100


def _build_sie_file(session: Session, year: _Year, previous_year: _Year, day: date) -> bytes:
    projects = {project for book_year in (year, previous_year) for _, project in book_year.results if project}
    codes = {name: 1000 + crc32(name.encode()) % 9000 for name in sorted(projects)}
    names = {row[0]: row[1] for row in (*_SEED["balances"], *_SEED["results"])}
    lines = [
        '#FLAGGA 0\n#PROGRAM "Byråns bokföring" 1\n#FORMAT PC8\n#SIETYP 3\n#KPTYP EUBAS97',
        f"#GEN {day:%Y%m%d}\n#OMFATTN {year.ends_on:%Y%m%d}",
        f'#FNAMN "{_SEED["company"]}"',
        f"#ORGNR {organisation.get_association(session).organisation_number}",
        f'#KONTO {_EQUITY} "Balanserat resultat"\n#DIM 6 Projekt',
        *(f'#KONTO {number} "{name}"' for number, name in names.items()),
        *(f'#OBJEKT 6 {code} "{name}"' for name, code in codes.items()),
        *_list_sie_records(0, year, codes),
        *_list_sie_records(-1, previous_year, codes),
    ]
    return "\n".join(lines).encode("cp437", "replace")


def _list_sie_records(index: int, year: _Year, codes: dict[str, int]) -> Iterator[str]:
    yield f"#RAR {index} {year.ends_on.year}0101 {year.ends_on.year}1231"
    equity = {_EQUITY: -sum(year.opening.values())}
    totals: Counter[str] = Counter()
    for (number, project), ore in year.results.items():
        totals[number] += ore
        if project:
            marked = f"{number} {{6 {codes[project]}}}"
            yield f"#PSALDO {index} {year.ends_on:%Y%m} {marked} {to_kronor(ore)}"
    kinds = {"#IB": year.opening | equity, "#UB": year.closing | equity, "#RES": dict(totals)}
    for label, amounts in kinds.items():
        yield from (f"{label} {index} {key} {to_kronor(ore)}" for key, ore in amounts.items())


def import_sie_file(session: Session, actor: Actor, ends_on: date, content: bytes) -> None:
    """Import a SIE file through every step until its figures are in use."""
    parsed_file = services.parse_upload(f"Bokföring {ends_on:%Y-%m}.se", content)
    book = services.add_book(session, actor=actor, upload=parsed_file)
    period = services.Period(ends_on, AccountChart.BAS, book.dimension, previous_year_confirmed=ends_on.month > 3)
    services.confirm_period(session, actor=actor, book=book, version=book.version_id, period=period)
    places = queries.suggest_placements(session, book)
    if _OWN_LINE in places:
        places[_OWN_LINE] = LinePlacement(services.NEW_LINE)
    services.place_accounts(session, actor=actor, book=book, version=book.version_id, places=places)
    services.use_book(session, actor=actor, book=book, version=book.version_id)


def _enter_key_figures(session: Session, actor: Actor) -> None:
    kronor_by_year = {int(year): kronor for year, kronor in _SEED["key_figures"].items()}
    with frozen_on(date(earlier_years.YEARS[-1] + 1, 2, 10)):
        for year in (*kronor_by_year, *earlier_years.YEARS):
            ore = [100 * kronor for kronor in kronor_by_year.get(year, ())]
            figures = dict(zip(services.KEY_FIGURE_LABELS, ore, strict=False)) | {"staff": 0}
            services.save_key_figures(session, actor=actor, year=year, version=0, figures=figures)
