"""The data of a report and of Läget i insatserna: for the page, for Word and for Excel."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any

from app.association.organisation.domain import Letterhead, build_letterhead
from app.documents.word import parse_prose
from app.funding.figures import domain
from app.funding.figures.domain import BreakdownChoice, FigureCount, Listing, Measure
from app.funding.figures.domain.goals import VERDICT_WORDS, GoalVerdict, JudgedGoal, summary
from app.funding.figures.domain.showing import HIDDEN, number
from app.funding.ledger.domain import Ledger
from app.funding.ledger.domain import Measure as MoneyMeasure
from app.funding.ledger.queries import activity_of
from app.funding.reports.domain.results import COLUMNS, NOT_PERSONS, Counted
from app.funding.reports.domain.sheet import Sheet, remarks
from app.funding.reports.queries import InitiativeYear, Schedule, Situation
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.text.json_notation import unique_slugs
from app.kernel.text.swedish import format_day, join_words
from app.kernel.text.table_writer import Ore, Row

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

Context = dict[str, Any]
_SIGNS = {GoalVerdict.REACHED: "✔ ", GoalVerdict.MISSED: "✘ ", GoalVerdict.OPEN: ""}
_FLOW = {
    "carried": "Pågående vid början",
    "new": "Nya",
    "ended": "Avslutade",
    "ongoing": "Pågående vid slutet",
}
_FIELDS = {
    "deltagare": "participants",
    "kvinnor": "women",
    "man": "men",
    "annat": "others",
    "avslutade": "ended",
    "arbete": "to_work",
    "pagaende": "ongoing",
}
PARTICIPANTS = {field: COLUMNS[name] for field, name in _FIELDS.items()}
_LONGEST_NAME = 80


def filename(title: str, suffix: str = "docx") -> str:
    """Build a file name from a title's slug."""
    return f"{unique_slugs([title])[0][:_LONGEST_NAME]}.{suffix}"


def report_context(
    sheet: Sheet,
    initiative: Initiative,
    association: Letterhead,
    *,
    by: str,
    serial: int,
    today: date,
) -> Context:
    """Build the INSATSRAPPORT template data for a progress or final report."""
    period = sheet.period
    parts = [_participants("Deltagare under perioden", sheet, sheet.rows, sheet.counts)]
    if period.final and sheet.earlier:
        every = [*sheet.before, *sheet.counts]
        flow = {
            measure.value: [domain.total(every, measure, gender=one) for one in domain.GENDERS]
            for measure in (Measure.CARRIED, Measure.NEW, Measure.ENDED)
        } | {"ongoing": [domain.ongoing(every, one) for one in domain.GENDERS]}
        when = f"sedan {sheet.since}" if sheet.since else "under hela tiden"
        parts.append(_participants(f"Deltagare {when}", sheet, flow, every))
    whole = f" och för hela insatsen sedan den {format_day(initiative.starts_on)}"
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": period.name,
        "organ": initiative.owner,
        "datum": today.isoformat(),
        "dnr": initiative.case.number,
        "rubrik": f"{period.title}: {initiative.name}",
        "huvudman": initiative.owner,
        "period": period.span + (whole if period.final and period.number > 1 else ""),
        "att_notera": remarks(sheet, today),
        "lamnad_av": by,
        "rattelse": f"Version {serial}. {sheet.text('reason')}" if serial > 1 else "",
        "deltagare": [one for one in parts if one["flode"] or one["antal"]],
        "mal": [goal_row(sheet.outcome(key)) for key in sheet.goals],
        **_money(sheet),
        "texter": [
            {"rubrik": one.label, "text": parse_prose(sheet.text(name), pasted=True)}
            for name, one in sheet.texts.items()
            if sheet.text(name)
        ],
    }


def _by_gender(label: str, row: Sequence[int]) -> Context:
    values = map(number, (*row, sum(row)))
    return {"rad": label, **dict(zip(("kvinnor", "man", "annat", "alla"), values, strict=True))}


def _participants(
    heading: str, sheet: Sheet, flow: Mapping[str, Sequence[int]], counts: Sequence[FigureCount]
) -> Context:
    reasons = {
        one.name: [
            domain.total(counts, Measure.ENDED, gender=g, among={one.key}) for g in domain.GENDERS
        ]
        for one in sheet.choices
        if one.listing is Listing.REASON
    }
    alone = Measure.VOLUME if sheet.individual else Measure.ATTENDED
    counted = domain.total(counts, alone)
    followed = sheet.individual and (not counted or any(any(flow[name]) for name in _FLOW))
    return {
        "rubrik": heading,
        "flode": [_by_gender(label, flow[name]) for name, label in _FLOW.items() if followed],
        "antal": f"{domain.MEASURE_WORDS[alone]}: {number(counted)}." if counted else "",
        "orsaker": [_by_gender(label, row) for label, row in reasons.items() if any(row)],
        "remittenter": [
            {"rad": one.name, "alla": number(referred)}
            for one in sheet.choices
            if (referred := domain.total(counts, Measure.REFERRED, among={one.key}))
        ],
    }


def goal_row(goal: JudgedGoal) -> Context:
    """Format a goal as a template row."""
    return {
        "mal": goal.text,
        "varde": ": ".join(filter(None, (goal.indicator, goal.target))),
        "resultat": goal.result,
        "bedomning": _SIGNS[goal.verdict] + VERDICT_WORDS[goal.verdict] if goal.verdict else "",
        "kommentar": goal.comment,
    }


def _money(sheet: Sheet) -> Context:
    def row(label: str, granted: int, used: int) -> Context:
        amounts = {"beviljat": granted, "anvant": used, "kvar": granted - used}
        return {"rad": label, **{name: format_kronor(ore) for name, ore in amounts.items()}}

    granted = sum(one.ore for one in sheet.lines.values())
    used = domain.total(sheet.counts, Measure.USED)
    said = []
    if question := sheet.questions.get("forecast"):
        said.append(f"{question.label}: {format_kronor(sheet.count('forecast'))}.")
    if sheet.period.final and used < granted:
        said.append(
            f"{format_kronor(granted - used)} av det beviljade är inte använt. "
            "Det som är utbetalt men "
            "inte använt betalas tillbaka."
        )
    return {
        "pengar": [
            row(f"{one.text} {one.year}", one.ore, sheet.count(name))
            for name, one in sheet.lines.items()
        ],
        "summa": row("Summa", granted, used),
        "om_pengar": said,
    }


def _line(label: str, line: Counted) -> Context:
    return {"rad": label, **{field: number(line[name]) for field, name in _FIELDS.items()}}


MEASURES = (MoneyMeasure.GRANTED, MoneyMeasure.USED, MoneyMeasure.FORECAST)


def _amounts(*ore: int | None) -> Context:
    written = ("–" if one is None else format_kronor(one) for one in ore)
    return dict(zip(("beviljat", "anvant", "prognos"), written, strict=True))


def _measures(ledger: Ledger, year: int, standing: InitiativeYear) -> list[int | None]:
    return [ledger.amount(measure, year, activity_of(standing.initiative)) for measure in MEASURES]


def _sums(found: Situation, ledger: Ledger) -> list[int | None]:
    """Return the sum of each measure over the initiatives that are listed."""
    rows = [_measures(ledger, found.year, standing) for standing in found.standings]
    known = ([ore for row in rows if (ore := row[at]) is not None] for at in range(len(MEASURES)))
    return [sum(amounts) if amounts else None for amounts in known]


def _deviations(found: Situation, ledger: Ledger) -> Iterator[str]:
    """Yield Swedish notes on missed goals, overspending and reports made elsewhere."""
    if found.outside:
        yield (
            "Inte med i tabellerna, eftersom rapporterna kom tidigare: "
            f"{join_words(found.outside)}."
        )
    for one in found.standings:
        name = one.initiative.name
        for goal in one.goals:
            if goal.verdict is GoalVerdict.MISSED:
                yield f"{name} har inte nått målet ”{goal.text.rstrip('.')}”."
        activity = activity_of(one.initiative)
        granted = ledger.total(MoneyMeasure.GRANTED, found.year, activity)
        if (over := ledger.total(MoneyMeasure.USED, found.year, activity) - granted) > 0:
            yield f"{name} har förbrukat {format_kronor(over)} mer än beviljat."
        elif (over := (ledger.owner_estimate(found.year, activity) or 0) - granted) > 0:
            yield f"{name} räknar med att använda {format_kronor(over)} mer än beviljat."


def situation_context(
    found: Situation, ledger: Ledger, association: Letterhead, *, body: str, today: date
) -> Context:
    """Build the LAGET template data for a year's overview of all initiatives."""
    results, standings = found.results, found.standings
    attended = sum(one.attended for one in standings)
    notes = [
        NOT_PERSONS if len(results.lines) > 1 else "",
        *(
            f"{one.initiative.name} har dessutom {number(volume)} som bara räknas som antal."
            for one in standings
            if (volume := results.lines.get(one.initiative.id, {}).get("volume"))
        ),
        f"Strukturövergripande insatser hade {number(attended)} deltagare i sina aktiviteter."
        if attended >= max(results.least, 1)
        else "",
    ]
    reported = sum(one.latest is not None for one in standings)
    opening = f"Insatser som har rapporterat: {reported} av {len(standings)}."
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Uppföljning",
        "organ": body,
        "datum": today.isoformat(),
        "dnr": "",
        "rubrik": f"Insatsuppföljning {found.year}",
        "inledning": f"{opening} {found.summary}".strip(),
        "insatser": [
            {
                "rad": one.initiative.name,
                "rapporterat": one.reporting,
                "mal": summary(one.goals) or "–",
                **_amounts(*_measures(ledger, found.year, one)),
            }
            for one in standings
        ],
        "summa": _amounts(*_sums(found, ledger)),
        "avvikelser": list(_deviations(found, ledger)),
        "deltagare": [
            _line(one.initiative.name, results.lines[one.initiative.id])
            for one in standings
            if one.initiative.id in results.lines
        ],
        "alla": _line("Summa", results.whole),
        "noter": list(filter(None, notes)),
        "dolt": results.hidden_note,
        "diagram": [
            {
                "rubrik": heading,
                "rader": [
                    {
                        "rad": one.label,
                        "antal": one.texts[0],
                        "stapel": "█" * -(-one.lengths[0] // 4),
                    }
                    for one in bars
                ],
            }
            for heading, bars in results.charts.items()
        ],
    }


def situation_table(found: Situation, ledger: Ledger) -> Iterator[Row]:
    """Yield a year's overview as spreadsheet rows: header, initiatives, totals."""
    yield (
        "Insats",
        "Ärende",
        "Huvudman",
        "Rapporterat",
        *COLUMNS.values(),
        "Mål",
        *(measure.heading(found.year) for measure in MEASURES),
    )
    for one in found.standings:
        line = found.results.lines.get(one.initiative.id)
        yield (
            one.initiative.name,
            one.initiative.case.number,
            one.initiative.owner,
            one.reporting,
            *(_cell(line[name]) if line else None for name in COLUMNS),
            summary(one.goals),
            *(None if ore is None else Ore(ore) for ore in _measures(ledger, found.year, one)),
        )
    money = (None if ore is None else Ore(ore) for ore in _sums(found, ledger))
    yield ("Summa", None, None, None, *map(_cell, found.results.whole.values()), None, *money)


def _cell(value: int | None) -> int | str:
    return HIDDEN if value is None else value


def charts_table(found: Situation) -> Iterator[Row]:
    """Yield the charts' data as spreadsheet rows, header first."""
    yield ("Fråga", "Svar", "Antal")
    for heading, bars in found.results.charts.items():
        yield from ((heading, one.label, _cell(one.value)) for one in bars)


def figures_table(
    every: Sequence[Schedule],
    counts: Mapping[int, Sequence[FigureCount]],
    choices: Sequence[BreakdownChoice],
) -> Iterator[Row]:
    """Yield every current figure as a spreadsheet row, with who reported it and when."""
    yield (
        "Insats",
        "Rapport",
        "Från",
        "Till",
        "Mått",
        "Indelning",
        "Kön",
        "Antal",
        "Kronor",
        "Lämnad",
        "Lämnad av",
    )
    names = {one.key: one.name for one in choices}
    for own in every:
        batches = [one.batch for one in own.sent.values()]
        for batch in batches:
            for one in counts[batch.id]:
                money = one.measure.is_money
                if money and batch is not batches[-1]:
                    continue  # The latest report repeats it, so it would be summed twice.
                yield (
                    own.initiative.name,
                    batch.source,
                    one.starts_on,
                    one.ends_on,
                    domain.MEASURE_WORDS[one.measure],
                    one.breakdown if money else names.get(one.breakdown),
                    domain.GENDERS.get(one.gender),
                    None if money else one.value,
                    Ore(one.value) if money else None,
                    clock.local_date(batch.given_at),
                    batch.given_by,
                )
