"""What the books in use say of a year, and the accounts behind every amount."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from flask import render_template, request, url_for

from app.books import queries, routes
from app.books.domain import showing
from app.books.domain.lines import EQUITY_BROUGHT, SECTION_WORDS, Section
from app.books.domain.outcome import Outcome, Post, period_words
from app.books.policies import SEE_BOOKS
from app.figures.domain.exhibits import Table
from app.figures.services import as_workbook
from app.kernel import db, spreadsheets
from app.kernel.authz import requires
from app.kernel.errors import NotFound
from app.kernel.web import Answer, download

_YEAR = "/<int(min=2000, max=2100):year>"


@dataclass(frozen=True, slots=True)
class _Shown:
    """The books of a year that were asked for, those to compare with, and the year's others."""

    years: list[Outcome]
    others: list[Outcome]

    @classmethod
    def of(cls, year: int) -> "_Shown":
        known = queries.periods(db.session(), [year - 1, year])
        own = {str(day): one for day, one in known.items() if day.year == year}
        found = own.get(request.args.get("till", "")) or next(reversed(own.values()), None)
        if found is None:
            return cls([], [])
        # Beside a part of a year stands the same part of the last one, where there is such a book.
        before = [one for day, one in known.items() if day.year < year]
        same = [one for one in before if one.ends_on.month == found.ends_on.month]
        return cls([found, *(same or before)[-1:]], list(own.values()))


def _path(endpoint: str, of: Outcome, **values: Any) -> str:
    return url_for(endpoint, year=of.year, till=None if of.whole_year else of.ends_on, **values)


def _tables(shown: _Shown, names: queries.PlaceNames) -> list[Table]:
    found = shown.years[0]
    tables = showing.by_line(shown.years, names.lines, lambda of, key: _path(".line", of, key=key))
    initiatives = showing.by_initiative(
        found,
        names.initiatives,
        queries.paid(db.session(), found.ends_on),
        lambda of, key: _path(".initiative", of, initiative_id=int(key)),
    )
    return [*tables, *filter(None, [initiatives])]


@routes.pages.get(_YEAR)
@requires(SEE_BOOKS)
def year(year: int) -> Answer:
    """Show the year line by line; ``till`` picks one of its part-year books."""
    session, shown = db.session(), _Shown.of(year)
    waiting = queries.waiting(session, year)
    if not shown.years:
        return render_template("books/no_year.html", year=year, waiting=waiting)
    found = shown.years[0]
    book = queries.book(session, found.book_id)
    return render_template(
        "books/year.html",
        found=found,
        period=period_words(found.ends_on),
        book=book,
        waiting=waiting,
        tables=_tables(shown, queries.PlaceNames.of(session)),
        breaks=[] if found.compared else queries.breaks_of(session, book),
        periods=[
            {
                "label": period_words(one.ends_on),
                "href": url_for(".year", year=year, till=one.ends_on),
                "current": one is found,
            }
            for one in shown.others
        ],
        excel=_path(".workbook", found),
    )


@routes.pages.get(f"{_YEAR}/bokforing.xlsx")
@requires(SEE_BOOKS)
def workbook(year: int) -> Answer:
    """Give the year's tables, and every account with its place."""
    shown, names = _Shown.of(year), queries.PlaceNames.of(db.session())
    found = db.required(next(iter(shown.years), None))
    title = f"Bokföring {period_words(found.ends_on)}"
    tables = [*_tables(shown, names), showing.every_account(found, names.initiatives)]
    return download(
        as_workbook(title, tables), filename=f"{title}.xlsx", media_type=spreadsheets.XLSX
    )


@routes.pages.get(f"{_YEAR}/rader/<key>")
@requires(SEE_BOOKS)
def line(year: int, key: str) -> Answer:
    """Show the accounts behind a line, or behind all lines of a section."""
    if found := queries.lines(db.session()).get(key):
        return _behind(
            year, found.name, lambda one: one.line == found, equity=key == EQUITY_BROUGHT
        )
    if key not in SECTION_WORDS:
        raise NotFound
    section = Section(key)
    name = (
        "Eget kapital före årets resultat" if section is Section.EQUITY else SECTION_WORDS[section]
    )
    return _behind(
        year, name, lambda one: one.line.section is section, equity=key == Section.EQUITY
    )


@routes.pages.get(f"{_YEAR}/insatser/<int:initiative_id>")
@requires(SEE_BOOKS)
def initiative(year: int, initiative_id: int) -> Answer:
    """Show the accounts behind what is booked on an initiative."""
    name = db.required(queries.PlaceNames.of(db.session()).initiatives.get(initiative_id))
    return _behind(
        year,
        name,
        lambda one: one.initiative_id == initiative_id and one.line.section is Section.COST,
    )


def _behind(
    year: int, name: str, wanted: Callable[[Post], bool], *, equity: bool = False
) -> Answer:
    shown = _Shown.of(year)
    if not shown.years:
        return render_template("books/no_year.html", year=year, waiting=None)
    found = shown.years[0]
    return render_template(
        "books/behind.html",
        name=name,
        period=period_words(found.ends_on),
        book=queries.book(db.session(), found.book_id),
        accounts=showing.accounts("Konton", shown.years, wanted, equity=equity),
        back=_path(".year", found),
        excel=_path(".workbook", found),
    )
