"""Styrkort and socialt bokslut as chapters, and the fields that their prose may hold. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from app.funding.figures.domain import Gender, display
from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, Row, RowWeight, Table
from app.funding.figures.domain.goals import VERDICT_MARKS, VERDICT_WORDS, GoalVerdict, JudgedGoal
from app.funding.figures.domain.prose import ProseField
from app.kernel.text.swedish import pluralize
from app.reporting.goals.domain import gender
from app.reporting.goals.domain.examples import PARTS
from app.reporting.goals.domain.goals import ASKED, NOTHING, Area, goals_in
from app.reporting.goals.domain.participants import Participants

_PARTICIPANTS, _RESULTS = "Deltagarna i siffror", "Mål och resultat"
_EQUIVALENTS = (
    "En helårsekvivalent motsvarar en person som försörjs ett helt år av sjukpenning, sjuk- eller "
    "aktivitetsersättning, ersättning vid arbetslöshet, etableringsersättning eller ekonomiskt "
    "bistånd. Talen påverkas av mycket annat än förbundets insatser."
)


def light(goal: JudgedGoal) -> Cell:
    """Build the cell for a goal's verdict, always with both a word and a mark."""
    if goal.verdict in {GoalVerdict.REACHED, GoalVerdict.MISSED}:
        return Cell(VERDICT_WORDS[goal.verdict], mark=VERDICT_MARKS[goal.verdict])
    return Cell("Inte bedömt", mark="coming")


def summary(goals: Sequence[JudgedGoal]) -> str:
    """Summarize how many goals are reached, such as "3 av 5 mål är uppnådda."."""
    reached = sum(one.verdict is GoalVerdict.REACHED for one in goals)
    left = sum(one.verdict is GoalVerdict.OPEN for one in goals)
    if left == len(goals):
        return "Inget mål är bedömt."
    if len(goals) == 1:
        return "Målet är uppnått." if reached else "Målet är inte uppnått."
    said = f"{reached} av {len(goals)} mål är {'uppnått' if reached == 1 else 'uppnådda'}."
    rest = pluralize(left, "Ett mål är inte bedömt.", "mål är inte bedömda.")
    return f"{said} {rest}" if left else said


def _row(key: str, goal: JudgedGoal) -> Row:
    return Row(key, goal.text, (Cell(goal.target), Cell(goal.result), light(goal)))


def _planned(key: str, goal: JudgedGoal) -> Row:
    return Row(
        key, goal.text, (Cell(goal.indicator or "Förbundets egen uppföljning"), Cell(goal.target))
    )


def goals_table(areas: Sequence[Area], year: int, *, results: bool) -> Table:
    """Build the table of all goals by area, with their results or as planned."""
    rows: list[Row] = []
    for n, area in enumerate((one for one in areas if one.goals), 1):
        rows.append(Row(str(n), area.name, weight=RowWeight.HEADING))
        made = _row if results else _planned
        rows += [made(f"{n}.{m}", goal) for m, goal in enumerate(area.goals, 1)]
    columns = ("Målvärde", "Resultat", "Status") if results else ("Mäts med", "Målvärde")
    return Table("goals", f"Förbundets mål {year}", ("Mål", *columns), tuple(rows))


def comments(goals: Sequence[JudgedGoal], *, every: bool = False) -> tuple[str, ...]:
    """Format the comments on unreached goals, or on all goals, as a Markdown list."""
    lines = [
        f"- **{one.text.rstrip('.').replace('*', '')}:** {' '.join(one.comment.split())}"
        for one in goals
        if one.comment and (every or one.verdict is not GoalVerdict.REACHED)
    ]
    return ("\n".join(lines),) if lines else ()


def scorecard(areas: Sequence[Area], year: int) -> list[Chapter]:
    """Return the styrkort: one chapter with one table."""
    goals = goals_in(areas)
    table = goals_table(areas, year, results=True)
    return [Chapter(table.caption, (summary(goals), table, *comments(goals)))] if goals else []


def _measured(goal: JudgedGoal) -> tuple[str, str]:
    """Identify a goal across years: a computed one by its measure, a manual one by its text."""
    return goal.measure, "" if goal.indicator else goal.text


def _area_table(area: Area, before: Sequence[JudgedGoal], year: int) -> Table:
    earlier = {_measured(one): one.result for one in before if one.result != NOTHING.words}
    columns = ["Mål", "Målvärde", "Resultat", "Status"]
    rows = [_row(str(n), goal) for n, goal in enumerate(area.goals)]
    if any(_measured(one) in earlier for one in area.goals):
        columns.append(f"Resultat {year - 1}")
        last = (Cell(earlier.get(_measured(one), "–")) for one in area.goals)
        rows = [replace(row, cells=(*row.cells, one)) for row, one in zip(rows, last, strict=True)]
    asked = [one.indicator for one in area.goals if one.measure.startswith(ASKED)]
    remark = f"Andel höga svar i enkät. {' '.join(asked)}" if asked else ""
    return Table(area.name, area.name, tuple(columns), tuple(rows), remark)


def _area(area: Area, before: Sequence[JudgedGoal], year: int) -> Chapter:
    text = [area.text] if area.text else []
    table = [_area_table(area, before, year)] if area.goals else []
    return Chapter(area.name, (*text, *table, *comments(area.goals, every=True)), level=2)


def example(texts: Mapping[str, str]) -> Chapter:
    """Return a good example as it is printed."""
    told = (f"**{word}.** {texts[name]}" for name, word in PARTS.items() if name != "heading")
    return Chapter(texts["heading"], tuple(told), level=2)


def accounts(
    year: int,
    *,
    intro: str,
    areas: Sequence[Area],
    before: Sequence[Area],
    participants: Sequence[str | Table],
    measures: Sequence[gender.Compared],
    equivalents: Sequence[Table | Chart],
    examples: Sequence[Mapping[str, str]],
) -> Iterator[Chapter]:
    """Yield the chapters of the socialt bokslut, omitting empty ones."""
    if intro:
        yield Chapter("Inledning", (intro,))
    if participants:
        yield Chapter(_PARTICIPANTS, tuple(participants))
    if equivalents:
        yield Chapter("Helårsekvivalenter", (_EQUIVALENTS, *equivalents))
    yield Chapter(_RESULTS, (summary(goals_in(areas)),))
    yield from (_area(one, goals_in(before), year) for one in areas if one.goals or one.text)
    if measures:
        index = gender.index(measures)
        said = f"Årets index är {index.words}." if index.value is not None else "Index saknas."
        told = f"{said} Indexet är den andel av måtten, i procent, som ligger inom sin gräns."
        yield Chapter("Jämställdhetsindex", (told, gender.table(measures)))
    if examples:
        yield Chapter("Goda exempel")
        yield from map(example, examples)


def without_repeats(chapters: Sequence[Chapter], *, has_initiatives: bool) -> list[Chapter]:
    """Return the socialt bokslut without what an årsredovisning prints in other places.

    That is the table of each area's goals and, with ``has_initiatives``, that of the initiatives.
    """
    kept = []
    for chapter in chapters:
        repeated = {chapter.heading, *["initiatives"] * has_initiatives}
        parts = [
            part for part in chapter.parts if not (isinstance(part, Table) and part.key in repeated)
        ]
        if has_initiatives and chapter.heading == _PARTICIPANTS:
            parts = [part for part in parts if not isinstance(part, str)]
        if chapter.heading == _RESULTS:
            parts.append("Varje mål och dess resultat finns i tabellen över förbundets mål.")
        if parts or not chapter.parts:
            kept.append(replace(chapter, parts=tuple(parts)))
    return kept


# Called as in the årsredovisning, so that a text can be moved between the two.
_COUNTED = {
    "deltagare": (("participants", Gender.ALL), "Antal deltagare"),
    "deltagare.kvinnor": (("participants", Gender.WOMEN), "Antal kvinnor bland deltagarna"),
    "deltagare.man": (("participants", Gender.MEN), "Antal män bland deltagarna"),
    "deltagare.nya": (("new", Gender.ALL), "Antal nya deltagare"),
    "deltagare.avslutade": (("ended", Gender.ALL), "Antal deltagare som har avslutats"),
}


def fields(
    year: int,
    goals: Mapping[int, JudgedGoal],
    participants: Participants | None,
    measures: Sequence[gender.Compared],
) -> dict[str, ProseField]:
    """Build the prose fields by name; hidden figures have no value (rule SMALL)."""

    def every() -> Iterator[ProseField]:
        yield ProseField("ar", "Året", str(year))
        for name, (cell, explanation) in _COUNTED.items():
            shown = participants.shown[cell] if participants else None
            yield ProseField(
                name, explanation, None if shown is None else display.format_count(shown)
            )
        index = gender.index(measures)
        yield ProseField("index", "Jämställdhetsindex", None if index is NOTHING else index.words)
        yield ProseField("mal", "Hur många mål som är uppnådda", summary([*goals.values()]))
        for key, goal in goals.items():
            result = None if goal.result == NOTHING.words else goal.result
            yield ProseField(f"mal.{key}", f"Resultatet för ”{goal.text}”", result)

    return {one.name: one for one in every()}
