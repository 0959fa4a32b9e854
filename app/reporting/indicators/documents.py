"""The indicator report, and what the public page may show of results and initiatives."""

from collections.abc import Iterator, Sequence
from functools import cache, partial

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.funding.figures.domain.exhibits import Cell, Chapter, Row, Table, build_count_cell
from app.funding.figures.domain.goals import VERDICT_MARKS, VERDICT_WORDS
from app.funding.figures.domain.small_groups import format_count
from app.funding.initiatives.queries import names as name_queries
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_initiative
from app.funding.reports.domain.results import COLUMNS
from app.funding.reports.queries.results import InitiativeResults, compute_public_results
from app.funding.reports.queries.schedules import Schedule, load_schedules
from app.funding.rulings.domain.open_data import PublicGrant
from app.funding.rulings.queries import open_data as open_data_queries
from app.kernel.core.money import format_kronor
from app.kernel.text import sensitive_content
from app.kernel.text.swedish import format_day
from app.reporting.indicators import queries
from app.reporting.indicators.domain.entries import LABELS, NATIONAL_QUESTIONS, Source
from app.reporting.indicators.domain.key_figures import COMMENTS, DETAILS, OVERVIEW, Offer
from app.reporting.indicators.domain.report import Report

_TEMPLATE_COLUMNS = {
    Source.NATIONAL: ("Riket", "Riket kvinnor", "Riket män"),
    Source.OWN: (
        *("Positiva svar", "Antal svar", "Kvinnor positiva", "Kvinnor antal svar"),
        *("Män positiva", "Män antal svar", "Tillfrågade"),
    ),
}


def report_chapters(session: Session, year: int) -> list[Chapter]:
    """Return the year's report with the office's comments; nothing without results."""
    return queries.build_report(session, year).chapters()


def build_paste_template(source: Source) -> list[tuple[str, ...]]:
    """Build the spreadsheet template: headings, and a row for each figure that can be pasted."""
    rows = [
        (str(ask.indicator), ask.group_word, ask.text)
        if (ask := NATIONAL_QUESTIONS.get(key))
        else ("", label.partition(":")[0], "Svarsfrekvens")
        for key, label in LABELS.items()
    ]
    return [("Indikator", "Grupp", "Fråga", *_TEMPLATE_COLUMNS[source]), *rows]


def list_result_offers(session: Session, year: int) -> list[Offer]:
    """List the publishable parts of the indicator report; comments are a separate part."""
    if year not in queries.list_years(session) or queries.compute_results(session, year).is_empty:
        return []

    def has_results(*, public: bool = True) -> bool:
        return not queries.compute_results(session, year, public=public).is_empty

    def build_chapters(key: str, *, public: bool) -> list[Chapter]:
        report = queries.build_report(session, year, public=public)
        without_comments = Report(report.now, report.before)
        if key == COMMENTS:
            return report.comment_chapters()
        if not has_results(public=public):
            return []
        if key == OVERVIEW:
            return [*without_comments.overview(), without_comments.method()]
        return [*map(without_comments.chapter, without_comments.titles), without_comments.method()]

    texts_by_key = {
        OVERVIEW: (
            "Enkäternas resultat",
            "Svarsfrekvens och ett diagram per svarsgrupp, med förra året och riket bredvid.",
        ),
        DETAILS: (
            "Resultat per indikator",
            "Varje fråga för kvinnor, män och insatser, och svaren på förbundets egna frågor.",
        ),
    }
    if any(comment.text for comment in queries.map_comments(session, year).values()):
        comments_note = "Vad förbundet säger om resultaten, ord för ord som kansliet har skrivit det."
        texts_by_key[COMMENTS] = ("Kommentarer till resultaten", comments_note)
    return [
        Offer(
            key,
            *title_and_note,
            partial(build_chapters, key, public=True),
            preview=partial(build_chapters, key, public=False),
            has_chapters=None if key == COMMENTS else has_results,
        )
        for key, title_and_note in texts_by_key.items()
    ]


def list_initiative_offers(session: Session, year: int) -> list[Offer]:
    """List the year's publishable initiatives, except those that may be secret (rule O2)."""
    year_initiatives = name_queries.list_public_in_year(session, year)

    @cache
    def load() -> tuple[dict[int, Schedule], list[PublicGrant]]:
        ids = [key for row in year_initiatives for key in row.application_ids]
        schedules = {schedule.initiative.id: schedule for schedule in load_schedules(session, year_initiatives)}
        return schedules, open_data_queries.list_public_grants(session, among=ids)

    def describe(initiative_id: int) -> list[Chapter]:
        schedules, grants = load()
        return _build_initiative_chapters(session, schedules[initiative_id], grants, year)

    return [
        Offer(
            f"insats.{initiative.id}",
            f"Insatsen {sensitive_content.mask_personal_numbers(initiative.name)}",
            "Insatsägare och beviljat belopp, och deltagare och mål enligt godkända rapporter.",
            partial(describe, initiative.id),
        )
        for initiative in sorted(year_initiatives, key=lambda initiative: initiative.name)
    ]


def _build_initiative_chapters(
    session: Session, schedule: Schedule, all_grants: Sequence[PublicGrant], year: int
) -> list[Chapter]:
    """Build an initiative's public chapter: purpose, unmasked grants and results."""
    initiative = schedule.initiative
    ids = initiative.application_ids
    grants = [grant for grant in all_grants if grant.application_id in ids]
    purpose = next((candidate.summary for candidate in grants if candidate.open and candidate.summary), "")
    ledger = read_initiative(session, initiative)
    year_ore = ledger.total(Measure.GRANTED, year)
    summary = f"Insatsägare är {initiative.owner}."
    if open_data_queries.get_masked_application_ids(session).isdisjoint(grant.application_id for grant in grants):
        total_text = format_kronor(ledger.total(Measure.GRANTED))
        summary += f" Förbundet har beviljat {format_kronor(year_ore)} för {year} och {total_text} sammanlagt."
    # Use exactly the figures of the initiative's public page: two periods could be subtracted.
    min_group_size = settings_queries.get_charter(session).smallest_group
    results = compute_public_results(session, schedule, least=min_group_size)
    reported = (
        _build_reported_parts(initiative.id, results)
        if results
        else ["Det finns inga deltagare eller mål att visa ännu."]
    )
    court_sentences = [grant.court_sentence for grant in grants]
    texts = map(sensitive_content.mask_personal_numbers, filter(None, [purpose, summary, *court_sentences]))
    return [Chapter("Om insatsen", (*texts, *reported))]


def _build_reported_parts(initiative_id: int, reported: InitiativeResults) -> Iterator[str | Table]:
    """Yield the public sentences and tables on participants and goal verdicts."""
    period = f"{format_day(reported.since)} till och med {format_day(reported.until)}"
    yield f"Insatsägaren har rapporterat från {period}. {reported.results.summary()}".strip()
    if reported.attended:
        yield (f"Utbildningar och andra aktiviteter har haft {format_count(reported.attended)} deltagare.")
    count_rows = tuple(
        Row(key, COLUMNS[key], (build_count_cell(count),))
        for key, count in reported.results.whole.items()
        if count != 0
    )
    if count_rows:
        columns, hidden = ("Vilka", "Antal"), reported.results.hidden_note
        yield Table(f"deltagare-{initiative_id}", "Deltagare", columns, count_rows, hidden)
    # An owner's text about a result may identify people, so only the verdict is shown.
    goals = []
    for index, goal in enumerate(reported.goals):
        if goal.verdict:
            text, target = map(sensitive_content.mask_personal_numbers, (goal.text, goal.target))
            verdict = Cell(VERDICT_WORDS[goal.verdict], mark=VERDICT_MARKS[goal.verdict])
            goals.append(Row(str(index), text, (Cell(target), verdict)))
    if goals:
        yield Table(f"mal-{initiative_id}", "Mål", ("Mål", "Målvärde", "Bedömning"), tuple(goals))
