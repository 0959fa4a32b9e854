"""The data of a report and of Läget i insatserna: for the page, for Word and for Excel."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any

from app.association.organisation.domain.letterhead import Letterhead, build_letterhead
from app.documents.word import parse_prose
from app.funding.figures.domain import measures
from app.funding.figures.domain.goals import THINGS, VERDICT_WORDS, GoalVerdict, JudgedGoal, describe_goals_reached
from app.funding.figures.domain.measures import BreakdownChoice, FigureCount, Listing, Measure
from app.funding.figures.domain.secrecy import mask_names
from app.funding.figures.domain.small_groups import HIDDEN, format_count
from app.funding.initiatives.queries import describe_owners
from app.funding.ledger.domain.entries import Ledger
from app.funding.ledger.domain.entries import Measure as MoneyMeasure
from app.funding.ledger.queries import build_initiative_activity
from app.funding.reports.domain.questions import Sheet, list_report_warnings, sum_unused
from app.funding.reports.domain.results import COLUMNS, NOT_PERSONS, Counted
from app.funding.reports.queries.results import InitiativeYear, Situation
from app.funding.reports.queries.schedules import Schedule
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.text.json_notation import unique_slugs
from app.kernel.text.spreadsheets.table_writer import Ore, Row
from app.kernel.text.swedish import format_day, join_words

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

Context = dict[str, Any]
_SIGNS = {GoalVerdict.REACHED: "✔ ", GoalVerdict.MISSED: "✘ ", GoalVerdict.OPEN: ""}
_FLOW = {"carried": "Pågående vid början", "new": "Nya", "ended": "Avslutade", "ongoing": "Pågående vid slutet"}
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
SITUATION_TYPE = "Uppföljning"
_NAMING_FIELDS = ("insatser", "avvikelser", "deltagare", "noter")


def build_filename(title: str, suffix: str = "docx") -> str:
    """Build a file name from a title's slug."""
    return f"{unique_slugs([title])[0][:_LONGEST_NAME]}.{suffix}"


def build_report_context(
    sheet: Sheet, initiative: Initiative, association: Letterhead, *, by: str, serial: int, today: date
) -> Context:
    """Build the INSATSRAPPORT template data for a progress or final report."""
    period = sheet.period
    parts = [_build_participants_part("Deltagare under perioden", sheet, sheet.rows, sheet.counts)]
    if period.final and sheet.earlier:
        all_counts = [*sheet.before, *sheet.counts]
        flow = {
            measure.value: [measures.sum_figures(all_counts, measure, gender=gender) for gender in measures.GENDERS]
            for measure in (Measure.CARRIED, Measure.NEW, Measure.ENDED)
        } | {"ongoing": [measures.count_ongoing(all_counts, gender) for gender in measures.GENDERS]}
        period_text = f"sedan {sheet.since}" if sheet.since else "under hela tiden"
        parts.append(_build_participants_part(f"Deltagare {period_text}", sheet, flow, all_counts))
    since_start_text = f" och för hela insatsen sedan den {format_day(initiative.starts_on)}"
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": period.name,
        "organ": initiative.owner,
        "datum": today.isoformat(),
        "dnr": initiative.case_number,
        "rubrik": f"{period.title}: {initiative.name}",
        "huvudman": describe_owners(initiative, period.starts_on, period.ends_on),
        "period": period.span + (since_start_text if period.final and period.number > 1 else ""),
        "att_notera": list_report_warnings(sheet, today),
        "lamnad_av": by,
        "rattelse": f"Version {serial}. {sheet.text('reason')}" if serial > 1 else "",
        "deltagare": [part for part in parts if part["flode"] or part["antal"]],
        "mal": [build_goal_row(sheet.outcome(key)) for key in sheet.goals],
        **_build_money_context(sheet),
        "texter": [
            {"rubrik": question.label, "text": parse_prose(sheet.text(name), pasted=True)}
            for name, question in sheet.texts.items()
            if sheet.text(name)
        ],
    }


def omit_participant_counts(context: Context) -> Context:
    """Return a report without the parts that count participants, since they show small groups (rule SMALL)."""
    goals = [{name: goal[name] for name in ("mal", "varde", "bedomning")} for goal in context["mal"]]
    return {**context, "deltagare": [], "att_notera": [], "rattelse": "", "mal": goals}


def _build_gender_row(label: str, row: Sequence[int]) -> Context:
    values = map(format_count, (*row, sum(row)))
    return {"rad": label, **dict(zip(("kvinnor", "man", "annat", "alla"), values, strict=True))}


def _build_participants_part(
    heading: str, sheet: Sheet, flow: Mapping[str, Sequence[int]], counts: Sequence[FigureCount]
) -> Context:
    reasons = {
        choice.name: [
            measures.sum_figures(counts, Measure.ENDED, gender=gender, breakdowns={choice.key})
            for gender in measures.GENDERS
        ]
        for choice in sheet.choices
        if choice.listing is Listing.REASON
    }
    headcount_measure = Measure.VOLUME if sheet.individual else Measure.ATTENDED
    headcount = measures.sum_figures(counts, headcount_measure)
    has_flow = sheet.individual and (not headcount or any(any(flow[name]) for name in _FLOW))
    return {
        "rubrik": heading,
        "flode": [_build_gender_row(label, flow[name]) for name, label in _FLOW.items() if has_flow],
        "antal": f"{measures.MEASURE_WORDS[headcount_measure]}: {format_count(headcount)}." if headcount else "",
        "orsaker": [_build_gender_row(label, row) for label, row in reasons.items() if any(row)],
        "remittenter": [
            {"rad": choice.name, "alla": format_count(referred)}
            for choice in sheet.choices
            if (referred := measures.sum_figures(counts, Measure.REFERRED, breakdowns={choice.key}))
        ],
    }


def build_goal_row(goal: JudgedGoal) -> Context:
    """Format a goal as a template row. It shows the office a claim that lifts rule SMALL."""
    is_about_things = goal.measure == THINGS and goal.value is not None
    return {
        "mal": goal.text,
        "varde": ": ".join(filter(None, (goal.indicator, goal.target))),
        "resultat": f"{goal.result}, gäller inte personer" if is_about_things else goal.result,
        "bedomning": _SIGNS[goal.verdict] + VERDICT_WORDS[goal.verdict] if goal.verdict else "",
        "kommentar": goal.comment,
    }


def _build_money_context(sheet: Sheet) -> Context:
    def build_row(label: str, granted: int, used: int) -> Context:
        amounts = {"beviljat": granted, "anvant": used, "kvar": granted - used}
        return {"rad": label, **{name: format_kronor(ore) for name, ore in amounts.items()}}

    granted = sum(line.ore for line in sheet.lines.values())
    used = measures.sum_figures(sheet.counts, Measure.USED)
    notes = []
    if question := sheet.questions.get("forecast"):
        notes.append(f"{question.label}: {format_kronor(sheet.count('forecast'))}.")
    if sheet.period.final and (unused := sum_unused(sheet)):
        notes.append(
            f"{format_kronor(unused)} av det beviljade är inte använt. "
            "Det som är utbetalt men inte använt betalas tillbaka."
        )
        if (overspent := unused - (granted - used)) > 0:
            notes.append(
                f"På andra rader är {format_kronor(overspent)} mer än beviljat använt. "
                "Det räknas bara av om medel flyttas dit."
            )
    return {
        "pengar": [
            build_row(f"{line.text} {line.year}", line.ore, sheet.count(name)) for name, line in sheet.lines.items()
        ],
        "summa": build_row("Summa", granted, used),
        "om_pengar": notes,
    }


def _build_participants_row(label: str, line: Counted) -> Context:
    return {"rad": label, **{field: format_count(line[name]) for field, name in _FIELDS.items()}}


MEASURES = (MoneyMeasure.GRANTED, MoneyMeasure.USED, MoneyMeasure.FORECAST)


def _format_amounts(*ore: int | None) -> Context:
    texts = ("–" if amount is None else format_kronor(amount) for amount in ore)
    return dict(zip(("beviljat", "anvant", "prognos"), texts, strict=True))


def _list_measure_amounts(ledger: Ledger, year: int, initiative_year: InitiativeYear) -> list[int | None]:
    return [ledger.amount(measure, year, build_initiative_activity(initiative_year.initiative)) for measure in MEASURES]


def _sum_measures(situation: Situation, ledger: Ledger) -> list[int | None]:
    """Return the sum of each measure over the initiatives that are listed."""
    rows = [
        _list_measure_amounts(ledger, situation.year, initiative_year) for initiative_year in situation.initiative_years
    ]
    amounts_by_measure = ([ore for row in rows if (ore := row[index]) is not None] for index in range(len(MEASURES)))
    return [sum(amounts) if amounts else None for amounts in amounts_by_measure]


def _iter_deviations(situation: Situation, ledger: Ledger, secret_names: Collection[str]) -> Iterator[str]:
    """Yield Swedish notes on missed goals, overspending and reports made elsewhere."""
    if situation.outside:
        yield (f"Inte med i tabellerna, eftersom rapporterna kom tidigare: {join_words(situation.outside)}.")
    for initiative_year in situation.initiative_years:
        name = initiative_year.initiative.name
        for goal in initiative_year.goals:
            if goal.verdict is GoalVerdict.MISSED and name not in secret_names:  # a goal would tell which it is
                yield f"{name} har inte nått målet ”{goal.text.rstrip('.')}”."
        activity = build_initiative_activity(initiative_year.initiative)
        granted = ledger.total(MoneyMeasure.GRANTED, situation.year, activity)
        if (excess := ledger.total(MoneyMeasure.USED, situation.year, activity) - granted) > 0:
            yield f"{name} har förbrukat {format_kronor(excess)} mer än beviljat."
        elif (excess := (ledger.owner_estimate(situation.year, activity) or 0) - granted) > 0:
            yield f"{name} räknar med att använda {format_kronor(excess)} mer än beviljat."


def build_situation_context(
    situation: Situation,
    ledger: Ledger,
    association: Letterhead,
    *,
    body: str,
    today: date,
    secret_names: Collection[str] = (),
) -> Context:
    """Build the LAGET template data for a year's overview of all initiatives, with ``secret_names`` masked."""
    results, initiative_years = situation.results, situation.initiative_years
    attended = sum(initiative_year.attended for initiative_year in initiative_years)
    notes = [
        NOT_PERSONS if len(results.lines) > 1 else "",
        *(
            f"{initiative_year.initiative.name} har dessutom {format_count(volume)} som bara räknas som antal."
            for initiative_year in initiative_years
            if (volume := results.lines.get(initiative_year.initiative.id, {}).get("volume"))
        ),
        f"Strukturövergripande insatser hade {format_count(attended)} deltagare i sina aktiviteter."
        if attended >= max(results.least, 1)
        else "",
    ]
    reported = sum(initiative_year.latest is not None for initiative_year in initiative_years)
    opening = f"Insatser som har rapporterat: {reported} av {len(initiative_years)}."
    context = {
        "forbund": build_letterhead(association),
        "dokumenttyp": SITUATION_TYPE,
        "organ": body,
        "datum": today.isoformat(),
        "dnr": "",
        "rubrik": f"Insatsuppföljning {situation.year}",
        "inledning": f"{opening} {situation.summary}".strip(),
        "insatser": [
            {
                "rad": initiative_year.initiative.name,
                "rapporterat": initiative_year.reporting,
                "mal": describe_goals_reached(initiative_year.goals) or "–",
                **_format_amounts(*_list_measure_amounts(ledger, situation.year, initiative_year)),
            }
            for initiative_year in initiative_years
        ],
        "summa": _format_amounts(*_sum_measures(situation, ledger)),
        "avvikelser": list(_iter_deviations(situation, ledger, secret_names)),
        "deltagare": [
            _build_participants_row(initiative_year.initiative.name, results.lines[initiative_year.initiative.id])
            for initiative_year in initiative_years
            if initiative_year.initiative.id in results.lines
        ],
        "alla": _build_participants_row("Summa", results.whole),
        "noter": list(filter(None, notes)),
        "dolt": results.hidden_note,
        "diagram": [
            {
                "rubrik": heading,
                "rader": [
                    {"rad": bar.label, "antal": bar.texts[0], "stapel": "█" * -(-bar.lengths[0] // 4)} for bar in bars
                ],
            }
            for heading, bars in results.charts.items()
        ],
    }
    return context | {key: _mask_texts(context[key], secret_names) for key in _NAMING_FIELDS}


def _mask_texts(value: Any, names: Collection[str]) -> Any:
    if isinstance(value, list):
        return [_mask_texts(element, names) for element in value]
    if isinstance(value, dict):
        return {key: _mask_texts(element, names) for key, element in value.items()}
    return mask_names(value, names)


def iter_situation_rows(situation: Situation, ledger: Ledger) -> Iterator[Row]:
    """Yield a year's overview as spreadsheet rows: header, initiatives, totals."""
    yield (
        "Insats",
        "Ärende",
        "Huvudman",
        "Rapporterat",
        *COLUMNS.values(),
        "Mål",
        *(measure.heading(situation.year) for measure in MEASURES),
    )
    for initiative_year in situation.initiative_years:
        line = situation.results.lines.get(initiative_year.initiative.id)
        yield (
            initiative_year.initiative.name,
            initiative_year.initiative.case_number,
            initiative_year.initiative.owner,
            initiative_year.reporting,
            *(_format_count_cell(line[name]) if line else None for name in COLUMNS),
            describe_goals_reached(initiative_year.goals),
            *(
                None if ore is None else Ore(ore)
                for ore in _list_measure_amounts(ledger, situation.year, initiative_year)
            ),
        )
    money = (None if ore is None else Ore(ore) for ore in _sum_measures(situation, ledger))
    yield ("Summa", None, None, None, *map(_format_count_cell, situation.results.whole.values()), None, *money)


def _format_count_cell(value: int | None) -> int | str:
    return HIDDEN if value is None else value


def iter_chart_rows(situation: Situation) -> Iterator[Row]:
    """Yield the charts' data as spreadsheet rows, header first."""
    yield ("Fråga", "Svar", "Antal")
    for heading, bars in situation.results.charts.items():
        yield from ((heading, bar.label, _format_count_cell(bar.value)) for bar in bars)


def iter_figure_rows(
    schedules: Sequence[Schedule], counts: Mapping[int, Sequence[FigureCount]], choices: Sequence[BreakdownChoice]
) -> Iterator[Row]:
    """Yield a header and a row per current figure; money only from the latest report."""
    yield ("Insats", "Rapport", "Från", "Till", "Mått", "Indelning", "Kön", "Antal", "Kronor", "Lämnad", "Lämnad av")
    names = {choice.key: choice.name for choice in choices}
    for schedule in schedules:
        batches = [version.batch for version in schedule.sent.values()]
        for batch in batches:
            for count in counts[batch.id]:
                is_money = count.measure.is_money
                if is_money and batch is not batches[-1]:
                    continue  # The latest report repeats it, so it would be summed twice.
                yield (
                    schedule.initiative.name,
                    batch.source,
                    count.starts_on,
                    count.ends_on,
                    measures.MEASURE_WORDS[count.measure],
                    count.breakdown if is_money else names.get(count.breakdown),
                    measures.GENDERS.get(count.gender),
                    None if is_money else count.value,
                    Ore(count.value) if is_money else None,
                    clock.local_date(batch.given_at),
                    batch.given_by,
                )
