"""The indicator report, and what the public page may show of results and initiatives."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, partial

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.funding.figures.domain.display import format_count
from app.funding.figures.domain.exhibits import Cell, Chapter, Row, Table, build_count_cell
from app.funding.figures.domain.goals import VERDICT_MARKS, VERDICT_WORDS
from app.funding.initiatives import queries as initiatives
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import read_initiative
from app.funding.reports import queries as reports
from app.funding.reports.domain.results import COLUMNS
from app.funding.rulings.domain.open_data import PublicGrant
from app.funding.rulings.queries import open_data as open_data_queries
from app.kernel.core.money import format_kronor
from app.kernel.text import sensitive
from app.kernel.text.swedish import format_day
from app.reporting.indicators import queries
from app.reporting.indicators.domain import COMMENTS, DETAILS, OVERVIEW, Offer
from app.reporting.indicators.domain.entries import ASKS, LABELS, Source
from app.reporting.indicators.domain.report import Report

_TO_FILL = {
    Source.NATIONAL: ("Riket", "Riket kvinnor", "Riket män"),
    Source.OWN: (
        *("Positiva svar", "Antal svar", "Kvinnor positiva", "Kvinnor antal svar"),
        *("Män positiva", "Män antal svar", "Tillfrågade"),
    ),
}


def report_chapters(session: Session, year: int) -> list[Chapter]:
    """Return the year's report with the office's comments; nothing without results."""
    return queries.report(session, year).chapters()


def sheet_to_fill(source: Source) -> list[tuple[str, ...]]:
    """Build the spreadsheet template: headings, and a row for each figure that can be pasted."""
    rows = [
        (str(ask.indicator), ask.group_word, ask.text)
        if (ask := ASKS.get(key))
        else ("", label.partition(":")[0], "Svarsfrekvens")
        for key, label in LABELS.items()
    ]
    return [("Indikator", "Grupp", "Fråga", *_TO_FILL[source]), *rows]


def result_offers(session: Session, year: int) -> list[Offer]:
    """List the publishable parts of the indicator report; comments are a separate part."""
    if year not in queries.years(session) or queries.compute_results(session, year).is_empty:
        return []

    def has_results(*, public: bool = True) -> bool:
        return not queries.compute_results(session, year, public=public).is_empty

    def part(key: str, *, public: bool) -> list[Chapter]:
        whole = queries.report(session, year, public=public)
        bare = Report(whole.now, whole.before)
        if key == COMMENTS:
            return whole.comment_chapters()
        if not has_results(public=public):
            return []
        if key == OVERVIEW:
            return [*bare.overview(), bare.method()]
        return [*map(bare.chapter, bare.titles), bare.method()]

    words = {
        OVERVIEW: (
            "Enkäternas resultat",
            "Svarsfrekvens och ett diagram per svarsgrupp, med förra året och riket bredvid.",
        ),
        DETAILS: (
            "Resultat per indikator",
            "Varje fråga för kvinnor, män och insatser, och svaren på förbundets egna frågor.",
        ),
    }
    if any(one.text for one in queries.comment_rows(session, year).values()):
        told = "Vad förbundet säger om resultaten, ord för ord som kansliet har skrivit det."
        words[COMMENTS] = ("Kommentarer till resultaten", told)
    return [
        Offer(
            key,
            *said,
            partial(part, key, public=True),
            preview=partial(part, key, public=False),
            has_chapters=None if key == COMMENTS else has_results,
        )
        for key, said in words.items()
    ]


def initiative_offers(session: Session, year: int) -> list[Offer]:
    """List the year's publishable initiatives, except those that may be secret (rule O2)."""
    every = {
        initiative.id: initiative
        for initiative in initiatives.map_public_initiatives(session).values()
    }
    of_year = [row for row in every.values() if row.starts_on.year <= year <= row.ends_on.year]

    @cache
    def load() -> tuple[dict[int, reports.Schedule], list[PublicGrant]]:
        ids = [key for row in of_year for key in initiatives.list_application_ids(row)]
        schedules = {own.initiative.id: own for own in reports.load_schedules(session, of_year)}
        return schedules, open_data_queries.list_public_grants(session, among=ids)

    def describe(initiative_id: int) -> list[Chapter]:
        schedules, grants = load()
        return _initiative(session, schedules[initiative_id], grants, year)

    return [
        Offer(
            f"insats.{initiative.id}",
            f"Insatsen {sensitive.mask_personal_numbers(initiative.name)}",
            "Insatsägare och beviljat belopp, och deltagare och mål enligt godkända rapporter.",
            partial(describe, initiative.id),
        )
        for initiative in sorted(of_year, key=lambda initiative: initiative.name)
    ]


def _initiative(
    session: Session, own: reports.Schedule, every_grant: Sequence[PublicGrant], year: int
) -> list[Chapter]:
    initiative = own.initiative
    ids = initiatives.list_application_ids(initiative)
    grants = [grant for grant in every_grant if grant.application_id in ids]
    purpose = next((one.summary for one in grants if one.open and one.summary), "")
    ledger = read_initiative(session, initiative)
    of_year = ledger.total(Measure.GRANTED, year)
    said = f"Insatsägare är {initiative.owner}."
    if open_data_queries.get_masked_application_ids(session).isdisjoint(
        one.application_id for one in grants
    ):
        whole = format_kronor(ledger.total(Measure.GRANTED))
        said += (
            f" Förbundet har beviljat {format_kronor(of_year)} för {year} och {whole} sammanlagt."
        )
    # Use exactly the figures of the initiative's public page: two periods could be subtracted.
    least = organisation.get_charter(session).smallest_group
    results = reports.compute_public_results(session, own, least=least)
    reported = (
        _reported(initiative.id, results)
        if results
        else ["Det finns inga deltagare eller mål att visa ännu."]
    )
    texts = map(sensitive.mask_personal_numbers, filter(None, [purpose, said]))
    return [Chapter("Om insatsen", (*texts, *reported))]


def _reported(initiative_id: int, found: reports.InitiativeResults) -> Iterator[str | Table]:
    period = f"{format_day(found.since)} till och med {format_day(found.until)}"
    yield f"Insatsägaren har rapporterat från {period}. {found.results.summary()}".strip()
    if found.attended:
        yield f"Utbildningar och andra aktiviteter har haft {format_count(found.attended)} deltagare."
    counted = tuple(
        Row(key, COLUMNS[key], (build_count_cell(value),))
        for key, value in found.results.whole.items()
        if value != 0
    )
    if counted:
        columns, hidden = ("Vilka", "Antal"), found.results.hidden_note
        yield Table(f"deltagare-{initiative_id}", "Deltagare", columns, counted, hidden)
    # An owner's text about a result may identify people, so only the verdict is shown.
    goals = tuple(
        Row(
            str(at),
            sensitive.mask_personal_numbers(one.text),
            (
                Cell(sensitive.mask_personal_numbers(one.target)),
                Cell(VERDICT_WORDS[one.verdict], mark=VERDICT_MARKS[one.verdict]),
            ),
        )
        for at, one in enumerate(found.goals)
        if one.verdict
    )
    if goals:
        yield Table(f"mal-{initiative_id}", "Mål", ("Mål", "Målvärde", "Bedömning"), goals)
