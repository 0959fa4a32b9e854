"""Styrkort and socialt bokslut as chapters, and the fields that their prose may hold. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from types import MappingProxyType

from app.funding.figures.domain import small_groups
from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, Picture, Row, RowWeight, Table
from app.funding.figures.domain.goals import VERDICT_MARKS, VERDICT_WORDS, GoalVerdict, JudgedGoal
from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.prose import ProseField
from app.kernel.text.swedish import pluralize
from app.reporting.goals.domain import gender_index
from app.reporting.goals.domain.examples import PARTS
from app.reporting.goals.domain.goals import NO_READING, SURVEY_PREFIX, Area, flatten_goals
from app.reporting.goals.domain.participants import Participants

_PARTICIPANTS, _RESULTS = "Deltagarna i siffror", "Mål och resultat"
_EQUIVALENTS = (
    "En helårsekvivalent motsvarar en person som försörjs ett helt år av sjukpenning, sjuk- eller "
    "aktivitetsersättning, ersättning vid arbetslöshet, etableringsersättning eller ekonomiskt "
    "bistånd. Talen påverkas av mycket annat än förbundets insatser."
)


def verdict_cell(goal: JudgedGoal) -> Cell:
    """Build the cell for a goal's verdict, always with both a word and a mark."""
    if goal.verdict in {GoalVerdict.REACHED, GoalVerdict.MISSED}:
        return Cell(VERDICT_WORDS[goal.verdict], mark=VERDICT_MARKS[goal.verdict])
    return Cell("Inte bedömt", mark="coming")


def summarize_goals(goals: Sequence[JudgedGoal]) -> str:
    """Summarize how many goals are reached, such as "3 av 5 mål är uppnådda."."""
    reached = sum(goal.verdict is GoalVerdict.REACHED for goal in goals)
    unjudged = sum(goal.verdict is GoalVerdict.OPEN for goal in goals)
    if unjudged == len(goals):
        return "Inget mål är bedömt."
    if len(goals) == 1:
        return "Målet är uppnått." if reached else "Målet är inte uppnått."
    reached_text = f"{reached} av {len(goals)} mål är {'uppnått' if reached == 1 else 'uppnådda'}."
    unjudged_text = pluralize(unjudged, "Ett mål är inte bedömt.", "mål är inte bedömda.")
    return f"{reached_text} {unjudged_text}" if unjudged else reached_text


def _build_result_row(key: str, goal: JudgedGoal) -> Row:
    return Row(key, goal.text, (Cell(goal.target), Cell(goal.result), verdict_cell(goal)))


def _build_planned_row(key: str, goal: JudgedGoal) -> Row:
    return Row(key, goal.text, (Cell(goal.indicator or "Förbundets egen uppföljning"), Cell(goal.target)))


def build_goals_table(areas: Sequence[Area], year: int, *, results: bool) -> Table:
    """Build the table of all goals by area, with their results or as planned."""
    rows: list[Row] = []
    for area_number, area in enumerate((candidate for candidate in areas if candidate.goals), 1):
        rows.append(Row(str(area_number), area.name, weight=RowWeight.HEADING))
        build_row = _build_result_row if results else _build_planned_row
        rows += [build_row(f"{area_number}.{goal_number}", goal) for goal_number, goal in enumerate(area.goals, 1)]
    columns = ("Målvärde", "Resultat", "Status") if results else ("Mäts med", "Målvärde")
    return Table("goals", f"Förbundets mål {year}", ("Mål", *columns), tuple(rows))


def format_comments(goals: Sequence[JudgedGoal], *, include_reached: bool = False) -> tuple[str, ...]:
    """Format the comments on unreached goals, or on all goals, as a Markdown list."""
    lines = [
        f"- **{goal.text.rstrip('.').replace('*', '')}:** {' '.join(goal.comment.split())}"
        for goal in goals
        if goal.comment and (include_reached or goal.verdict is not GoalVerdict.REACHED)
    ]
    return ("\n".join(lines),) if lines else ()


def build_scorecard(areas: Sequence[Area], year: int, remark: str = "") -> list[Chapter]:
    """Return the styrkort: one chapter with one table."""
    goals = flatten_goals(areas)
    table = replace(build_goals_table(areas, year, results=True), remark=remark)
    return [Chapter(table.caption, (summarize_goals(goals), table, *format_comments(goals)))] if goals else []


def _goal_identity(goal: JudgedGoal) -> tuple[str, str]:
    """Identify a goal across years: a computed one by its measure, a manual one by its text."""
    return goal.measure, "" if goal.indicator else goal.text


def _build_area_table(area: Area, previous_goals: Sequence[JudgedGoal], year: int) -> Table:
    previous_results = {_goal_identity(goal): goal.result for goal in previous_goals if goal.result != NO_READING.words}
    columns = ["Mål", "Målvärde", "Resultat", "Status"]
    rows = [_build_result_row(str(index), goal) for index, goal in enumerate(area.goals)]
    if any(_goal_identity(goal) in previous_results for goal in area.goals):
        columns.append(f"Resultat {year - 1}")
        previous_cells = (Cell(previous_results.get(_goal_identity(goal), "–")) for goal in area.goals)
        rows = [replace(row, cells=(*row.cells, cell)) for row, cell in zip(rows, previous_cells, strict=True)]
    questions = [goal.indicator for goal in area.goals if goal.measure.startswith(SURVEY_PREFIX)]
    remark = f"Andel höga svar i enkät. {' '.join(questions)}" if questions else ""
    return Table(area.name, area.name, tuple(columns), tuple(rows), remark)


def _build_area_chapter(
    area: Area, previous_goals: Sequence[JudgedGoal], year: int, pictures: Sequence[Picture]
) -> Chapter:
    text = [area.text] if area.text else []
    table = [_build_area_table(area, previous_goals, year)] if area.goals else []
    return Chapter(area.name, (*text, *pictures, *table, *format_comments(area.goals, include_reached=True)), level=2)


def build_example_chapter(texts: Mapping[str, str]) -> Chapter:
    """Return a good example as it is printed."""
    paragraphs = (f"**{label}.** {texts[name]}" for name, label in PARTS.items() if name != "heading")
    return Chapter(texts["heading"], tuple(paragraphs), level=2)


def build_social_accounts(
    year: int,
    *,
    intro: str,
    areas: Sequence[Area],
    previous_areas: Sequence[Area],
    participants: Sequence[str | Table],
    measures: Sequence[gender_index.GenderComparison],
    equivalents: Sequence[Table | Chart],
    examples: Sequence[Mapping[str, str]],
    pictures: Mapping[str | None, Sequence[Picture]] = MappingProxyType({}),
) -> Iterator[Chapter]:
    """Yield the chapters of the socialt bokslut, omitting empty ones; ``pictures`` go by area name."""
    if intro or None in pictures:
        text = [intro] if intro else []
        yield Chapter("Inledning", (*text, *pictures.get(None, ())))
    if participants:
        yield Chapter(_PARTICIPANTS, tuple(participants))
    if equivalents:
        yield Chapter("Helårsekvivalenter", (_EQUIVALENTS, *equivalents))
    yield Chapter(_RESULTS, (summarize_goals(flatten_goals(areas)),))
    yield from (
        _build_area_chapter(area, flatten_goals(previous_areas), year, pictures.get(area.name, ()))
        for area in areas
        if area.goals or area.text or area.name in pictures
    )
    if measures:
        index = gender_index.compute_index(measures)
        index_text = f"Årets index är {index.words}." if index.value is not None else "Index saknas."
        index_paragraph = f"{index_text} Indexet är den andel av måtten, i procent, som ligger inom sin gräns."
        yield Chapter("Jämställdhetsindex", (index_paragraph, gender_index.build_gender_table(measures)))
    if examples:
        yield Chapter("Goda exempel")
        yield from map(build_example_chapter, examples)


def without_repeats(chapters: Sequence[Chapter], *, has_initiatives: bool) -> list[Chapter]:
    """Return the socialt bokslut without what an årsredovisning prints in other places.

    That is the table of each area's goals and, with ``has_initiatives``, that of the initiatives.
    """
    remaining = []
    for chapter in chapters:
        repeated = {chapter.heading, *["initiatives"] * has_initiatives}
        parts = [part for part in chapter.parts if not (isinstance(part, Table) and part.key in repeated)]
        if has_initiatives and chapter.heading == _PARTICIPANTS:
            parts = [part for part in parts if not isinstance(part, str)]
        if chapter.heading == _RESULTS:
            parts.append("Varje mål och dess resultat finns i tabellen över förbundets mål.")
        if parts or not chapter.parts:
            remaining.append(replace(chapter, parts=tuple(parts)))
    return remaining


# Called as in the årsredovisning, so that a text can be moved between the two.
_COUNT_FIELDS = {
    "deltagare": (("participants", Gender.ALL), "Antal deltagare"),
    "deltagare.kvinnor": (("participants", Gender.WOMEN), "Antal kvinnor bland deltagarna"),
    "deltagare.man": (("participants", Gender.MEN), "Antal män bland deltagarna"),
    "deltagare.nya": (("new", Gender.ALL), "Antal nya deltagare"),
    "deltagare.avslutade": (("ended", Gender.ALL), "Antal deltagare som har avslutats"),
}


def build_prose_fields(
    year: int,
    goals: Mapping[int, JudgedGoal],
    participants: Participants | None,
    measures: Sequence[gender_index.GenderComparison],
) -> dict[str, ProseField]:
    """Build the prose fields by name; hidden figures have no value (rule SMALL)."""
    fields = [ProseField("ar", "Året", str(year))]
    for name, (cell, explanation) in _COUNT_FIELDS.items():
        count = participants.published[cell] if participants else None
        fields.append(ProseField(name, explanation, None if count is None else small_groups.format_count(count)))
    index = gender_index.compute_index(measures)
    fields.append(ProseField("index", "Jämställdhetsindex", None if index is NO_READING else index.words))
    fields.append(ProseField("mal", "Hur många mål som är uppnådda", summarize_goals([*goals.values()])))
    for goal_id, goal in goals.items():
        result = None if goal.result == NO_READING.words else goal.result
        fields.append(ProseField(f"mal.{goal_id}", f"Resultatet för ”{goal.text}”", result))
    return {field.name: field for field in fields}
