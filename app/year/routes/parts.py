"""The parts of a year as its workspace lists them: before, during and after."""

from collections.abc import Iterator

from flask import url_for

from app.annual_report.domain import life
from app.budget.domain.plan import STATE_TAGS
from app.kernel.authz import acting, way
from app.kernel.hooks import PanelLink
from app.kernel.words import day_words
from app.statements.domain import Kind, Statements
from app.year.domain import HANDLE_YEAR
from app.year.queries import Year
from app.year.routes import document_link, opens


def _document(found: Year, kind: Kind) -> PanelLink:
    """Return a document; the office is led to begin one, unless its time is over."""
    if kind in found.documents:
        return document_link(found.documents[kind])
    in_time = kind is Kind.ANNUAL or not found.facts.is_over
    path = life.path(kind, found.facts.year) if in_time and acting().may(HANDLE_YEAR) else ""
    return PanelLink(life.KIND_WORDS[kind], path, state="Inte påbörjad")


def _tables(name: str, year: int, closing: Statements | None) -> PanelLink:
    word, mark = "", ""
    if closing and closing.disagrees:
        word, mark = "Stämmer inte", "missing"
    elif closing:
        word, mark = ("Att se över", "warning") if closing.faults else ("Stämmer", "done")
    return PanelLink(name, url_for("statements.year", year=year), "Tabeller och noter", word, mark)


def _before(found: Year) -> Iterator[PanelLink]:
    year, talks = found.facts.year, found.consultation
    yield PanelLink("Medlemmarnas bidrag", f"/bidrag/{year}")
    mark, word = STATE_TAGS[found.budgets[0].state] if found.budgets else ("", "Inte påbörjad")
    version = f"Version {found.budgets[0].number}" if found.budgets[1:] else ""
    yield PanelLink("Budget", f"/budget/{year}", version, word, mark)
    yield PanelLink("Förbundets mål", way("social_accounts.year", year=year))
    if talks:
        note = f"{sum(bool(one.answer) for one in talks.views)} av {len(talks.views)} har svarat"
        word, mark = ("Avslutat", "done") if talks.closed_on else ("Pågår", "current")
        yield PanelLink("Medlemssamråd", f"/samrad/{year}", note, word, mark)
    elif found.budgets and not found.facts.budget_adopted_on:
        yield PanelLink("Medlemssamråd", f"/samrad/{year}", state="Inte utskickat")
    yield _document(found, Kind.PLAN)


def _during(found: Year, closing: Statements | None) -> Iterator[PanelLink]:
    facts, year = found.facts, found.facts.year
    yield PanelLink("Ekonomi", f"/ekonomi/{year}", "Budget, beviljat, bokfört och prognos")
    if facts.booked_to:
        note = f"Inläst till och med den {day_words(facts.booked_to)}"
        yield PanelLink("Bokföring", f"/bokforing/{year}", note)
    else:
        yield PanelLink("Bokföring", "/bokforing", state="Inte inläst")
    if closing and closing.kind is Kind.INTERIM:
        yield _tables("Delårsbokslut", year, closing)
    yield PanelLink("Indikatorer", way("indicators.year", year=year))
    if facts.wants_interim or Kind.INTERIM in found.documents:
        yield _document(found, Kind.INTERIM)


def _after(found: Year, closing: Statements | None) -> Iterator[PanelLink]:
    year = found.facts.year
    if closing is None or closing.kind is Kind.ANNUAL:
        yield _tables("Bokslut", year, closing)
    yield _document(found, Kind.ANNUAL)
    yield PanelLink("Revision", way("audit.show", year=year), "Underlag för revisorerna")
    yield PanelLink("Uppföljning Finsam", way("exports.page", year=year, name="finsam"))
    yield PanelLink("Räkenskapssammandrag till SCB", way("exports.page", year=year, name="scb"))


def parts(found: Year, closing: Statements | None) -> dict[str, list[PanelLink]]:
    """Return the pages of the year that this reader may open, by heading."""
    every = {"Inför året": _before(found)}
    if found.facts.year <= found.facts.today.year:
        every |= {"Under året": _during(found, closing), "Efter året": _after(found, closing)}
    return {
        name: [one for one in links if one.href and opens(one.href)]
        for name, links in every.items()
    }
