"""A year's results as tables, charts and chapters, for pages, Word and Excel. Pure."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from app.funding.figures.domain import exhibits
from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, Row, RowWeight, Table, Unit, build_per_cent_cell
from app.funding.figures.domain.measures import GENDERS, Gender
from app.funding.figures.domain.small_groups import HIDDEN, compute_percent, format_count
from app.kernel.core.money import NBSP
from app.kernel.text.rich.notation import Block, shift_formats
from app.kernel.text.rich.rich_text import RichText, has_own_blocks
from app.kernel.text.swedish import join_words, pluralize
from app.reporting.indicators.domain import entries
from app.reporting.indicators.domain.key_figures import KeyFigure, Question, Share
from app.reporting.indicators.domain.results import Results, Trend, Turnout, compute_trend
from app.reporting.indicators.domain.small_numbers import Margin, Origin
from app.reporting.surveys.domain.catalogue import INDICATORS, SOURCE

SUMMARY, OWN = "sammanfattning", "egna"  # the keys of chapters, beside the indicators' numbers
_QUESTION_KEY_PREFIX = "indikator-"  # how the key of a question's table begins
_NONE = Cell("–")
_ARROWS = {Trend.UP: f"↑{NBSP}Högre", Trend.DOWN: f"↓{NBSP}Lägre"}
_FEW_LEFT_OUT = "En insats får en egen rad bara när den inte röjer en liten grupp."
_LEFT_OUT = "Några få svar som kom in för sig räknas inte in, eftersom de skulle gå att läsa ut."
_METHOD_TEXT = (
    "Andelen är de som har valt något av frågans högsta svar, av alla som har besvarat frågan. En "
    "pil visas när skillnaden är större än två procentenheter och större än ett enda svar väger: "
    "med 11 svar väger en person 9 procentenheter. En fråga jämförs bara med samma fråga, ställd på samma sätt."
)
_SOURCE_TEXT = (
    f"De nationella indikatorerna är {len(INDICATORS)}. Den elfte är en registerstudie, de övriga "
    f"mäts med enkäter. Källa: {SOURCE}."
)
_PER_CENT = re.compile(r"(?<![\d,.])(\d{1,3})\s*(?:%|procent\b)")


def chapter_key(ask: Question) -> str:
    """Return the key of a question's chapter: its indicator number, or ``OWN``."""
    return str(ask.indicator or OWN)


def chapter_heading(key: str) -> str:
    return {SUMMARY: "Sammanfattning", OWN: "Förbundets egna frågor"}.get(key, f"Indikator {key}")


def _build_result_cells(shares: Mapping[Margin, Share | None], margin: Margin) -> tuple[Cell, Cell]:
    """Return the cells for a percentage and the counts that it rests on (rule SHARE)."""
    share = shares.get(margin)
    if share is None:
        return (Cell(HIDDEN), Cell(HIDDEN)) if margin in shares else (_NONE, _NONE)
    counts_text = f"{format_count(share.part)} av {format_count(share.whole)}".replace(" ", NBSP)
    return build_per_cent_cell(share.percent), Cell(counts_text)


def _build_combined_cell(shares: Mapping[Margin, Share | None], margin: Margin) -> Cell:
    """Return per cent and the answers that it rests on in one cell, on two lines."""
    share, answers = _build_result_cells(shares, margin)
    return share if share.value is None else replace(share, text=f"{share.text}\n{answers.text}")


def _format_numbered_question(ask: Question) -> str:
    return ". ".join(filter(None, [str(ask.indicator or ""), ask.text]))


def _trend_cell(current: Share | None, other: Share | int | None, unchanged_label: str) -> Cell:
    return (
        _NONE if current is None or other is None else Cell(_ARROWS.get(compute_trend(current, other), unchanged_label))
    )


def _map_shares_by_margin(figure: KeyFigure | None) -> dict[Margin, Share | None]:
    by_initiative = {Origin(name): share for name, share in figure.initiatives.items()} if figure else {}
    return dict([*(figure.genders.items() if figure else ()), *by_initiative.items()])


def _margin_label(margin: Margin) -> str:
    return margin.name if isinstance(margin, Origin) else GENDERS.get(margin, "Alla")


@dataclass(frozen=True)
class Report:
    """A year beside the one before, with the office's comments by chapter."""

    now: Results
    before: Results
    comments: Mapping[str, str] = field(default_factory=dict)

    @cached_property
    def titles(self) -> dict[str, str]:
        """The title of each chapter after the summary, by key."""
        return {chapter_key(figure.ask): INDICATORS.get(figure.ask.indicator or 0, "") for figure in self.now.answered}

    @property
    def is_empty(self) -> bool:
        """Say whether the association has no answers of the year."""
        return self.now.is_empty

    def chapters(self) -> list[Chapter]:
        """Return the whole report."""
        details = [replace(self.chapter(key), level=2) for key in self.titles]
        details_heading = [Chapter("Resultat per indikator")] if details else []
        return [] if self.is_empty else [*self.overview(), *details_heading, *details, self.method()]

    def build_annex(self) -> list[Chapter]:
        """Return the report for an årsredovisning: each result once, and none that is hidden."""
        if self.is_empty:
            return []
        summary, *results = self.overview()
        chapters = [summary, self.method(), *results]
        if tables := tuple(self._build_breakdowns()):
            chapters.append(Chapter("Resultat per kön och insats", tables))
        unscaled = [figure for figure in self.now.answered if not figure.ask.positive]
        if spreads := [
            self._build_distribution_chart(f"fordelning-{index}", ask) for index, ask in enumerate(unscaled)
        ]:
            chapters.append(Chapter(chapter_heading(OWN), tuple(spreads)))
        lines = [
            " ".join([f"**{chapter_heading(key)}.**", *[f"{title}."] * bool(title), *self._list_comment_parts(key)])
            for key, title in self.titles.items()
            if title or self._list_comment_parts(key)
        ]
        if lines:
            chapters.append(Chapter("Indikatorerna", ("\n".join(lines),)))
        return chapters

    def _iter_groups(self) -> Iterator[tuple[str, str, list[KeyFigure]]]:
        """Yield each group's key and label, and its questions that have a key figure."""
        figures = [figure for figure in self.now.answered if figure.ask.positive]
        for group, label in {figure.ask.group: figure.ask.group_word for figure in figures}.items():
            yield group, label, [figure for figure in figures if figure.ask.group == group]

    def _build_breakdowns(self) -> Iterator[Table]:
        """Yield a table for each group, with the genders and initiatives that can be shown."""
        for group, group_label, figures in self._iter_groups():
            shares = {figure.ask: _map_shares_by_margin(figure) for figure in figures}
            margins = dict.fromkeys(
                margin
                for by_margin in shares.values()
                for margin, share in by_margin.items()
                if share and margin is not Gender.ALL
            )
            rows = []
            for index, (ask, by_margin) in enumerate(shares.items()):
                if any(map(by_margin.get, margins)):
                    cells = tuple(_build_combined_cell(by_margin, margin) for margin in margins)
                    rows.append(Row(str(index), _format_numbered_question(ask), cells))
            if rows:
                yield Table(f"delar-{group}", group_label, ("Fråga", *map(_margin_label, margins)), tuple(rows))

    def overview(self) -> list[Chapter]:
        """Return the summary, the responses, and a chart for each group."""
        summary_text = " ".join(self._iter_summary_sentences())
        chapters = [Chapter(chapter_heading(SUMMARY), (summary_text, *self._list_comment_parts(SUMMARY)))]
        if self.now.turnouts:
            chapters.append(Chapter("Svarsfrekvens", (self._build_responses_table(),)))
        if charts := tuple(self._build_charts()):
            chapters.append(Chapter("Resultat per svarsgrupp", charts))
        return chapters

    def chapter(self, key: str) -> Chapter:
        """Return one indicator, or the association's own questions, by gender and initiative."""
        figures = [candidate for candidate in self.now.answered if chapter_key(candidate.ask) == key]
        parts: list[str | Table | Chart] = []
        for position, figure in enumerate(figures, start=1):
            if figure.ask.positive:
                parts.append(self._build_question_table(f"{_QUESTION_KEY_PREFIX}{key}-{position}", figure))
            if key == OWN:
                parts.append(self._build_distribution_chart(f"svar-{position}", figure))
        if key == OWN:
            return Chapter(chapter_heading(key), (*parts, *self._list_comment_parts(key)))
        return Chapter(chapter_heading(key), (f"{self.titles[key]}.", *parts, *self._list_comment_parts(key)))

    def method(self) -> Chapter:
        """Return the chapter that explains how to read the figures."""
        hidden_note = (
            f"Där det står ”{HIDDEN}” har färre än {self.now.least} svarat, eller så skulle talet "
            "röja en sådan grupp eller vad var och en har svarat. Ett streck betyder att uppgiften "
            "saknas. De som inte har angett kön eller insats ingår i Alla."
        )
        return Chapter("Så läses resultaten", (_METHOD_TEXT, hidden_note, _SOURCE_TEXT))

    def comment_chapters(self) -> list[Chapter]:
        """Return the office's comments as chapters of their own, without the tables."""
        keys = [key for key in (SUMMARY, *self.titles) if key in self.comments]
        return [Chapter(chapter_heading(key), (self.comments[key],)) for key in keys]

    def list_unmatched_percentages(self, key: str) -> list[str]:
        """List the percentages in a chapter's comment that its tables do not show."""
        mentioned = dict.fromkeys(map(int, _PER_CENT.findall(self.comments.get(key, ""))))
        if not mentioned:
            return []
        chapters = Report(self.now, self.before).chapters() if key == SUMMARY else [self.chapter(key)]
        cells = (cell for table in exhibits.iter_tables(chapters) for row in table.rows for cell in row.cells)
        printed = {cell.value for cell in cells if cell.unit is Unit.PER_CENT}
        return [entries.format_per_cent(percentage) for percentage in mentioned if percentage not in printed]

    def _list_comment_parts(self, key: str) -> list[str]:
        return [_label_comment(self.comments[key])] if self.comments.get(key) else []

    def _iter_summary_sentences(self) -> Iterator[str]:
        now, before = self.now, self.before
        answers, earlier = now.answers, before.answers
        if answers:
            compared = f", mot {format_count(earlier)} år {before.year}" if earlier else ""
            yield f"År {now.year} kom det in {format_count(answers)} svar{compared}."
        figures = [figure for figure in now.answered if figure.ask.positive]
        visible = [(figure, figure.share) for figure in figures if figure.share]
        year_pairs = [
            (share, _map_shares_by_margin(before.figures.get(figure.ask)).get(Gender.ALL)) for figure, share in visible
        ]
        yield from _describe_trends(f"Jämfört med {before.year}", "oförändrat", year_pairs)
        yield from _describe_trends(
            "Jämfört med riket", "i nivå", [(share, figure.national.get(Gender.ALL)) for figure, share in visible]
        )
        if any(figure.some_left_out for figure in figures):
            yield _LEFT_OUT
        if hidden_count := len(figures) - len(visible):
            questions = pluralize(hidden_count, "En fråga", "frågor")
            yield f"{questions} har för få svar för att visas, eller svar som röjer var och en."

    def _build_responses_table(self) -> Table:
        rows: list[Row] = []
        for group, turnout in self.now.turnouts.items():
            earlier = self.before.turnouts.get(group)
            origins = [
                margin
                for margin, count in turnout.parts.items()
                if count and isinstance(margin, Origin) and margin.name
            ]
            rows.append(Row(group, turnout.word, _build_turnout_cells(turnout, earlier, Gender.ALL)))
            rows += [
                Row(f"{group}.{origin.name}", f"varav {origin.name}", _build_turnout_cells(turnout, earlier, origin))
                for origin in origins
            ]
        earlier_total = exhibits.build_count_cell(self.before.answers) if self.before.answers else _NONE
        total_cells = (exhibits.build_count_cell(self.now.answers), earlier_total)
        rows.append(Row("all", "Alla", total_cells, RowWeight.SUM))
        years = (f"Svar {self.now.year}", f"Svar {self.before.year}")
        columns = ("Grupp", *years, "Kvinnor", "Män", "Tillfrågade", "Andel som svarat", "Riket")
        return Table("svar", "Svarsfrekvens", columns, tuple(rows), _FEW_LEFT_OUT)

    def _build_charts(self) -> Iterator[Chart | str]:
        for group, group_label, figures in self._iter_groups():
            if not any(figure.share for figure in figures):
                yield f"{group_label}: för få svar för att visas, eller svar som röjer var och en."
                continue
            rows = []
            for index, figure in enumerate(figures):
                share, counts, previous, _, change, riket, _ = self._build_row_cells(figure, Gender.ALL)
                label = _format_numbered_question(figure.ask)
                rows.append(Row(str(index), label, (share, counts, previous, change, riket)))
            year, last_year = str(self.now.year), str(self.before.year)
            columns = ("Fråga", year, "Svar", last_year, f"Mot {last_year}", "Riket")
            series = tuple(column for column in (0, 2, 4) if any(row.cells[column] != _NONE for row in rows))
            description = f"Andel som har valt de högsta svaren på varje fråga. Grupp: {group_label}."
            yield Chart(Table(f"grupp-{group}", group_label, columns, tuple(rows)), series, description)

    def _build_row_cells(self, figure: KeyFigure, margin: Margin) -> tuple[Cell, ...]:
        current, previous = (_map_shares_by_margin(figure), _map_shares_by_margin(self.before.figures.get(figure.ask)))
        riket = None if isinstance(margin, Origin) else figure.national.get(margin)
        return (
            *_build_result_cells(current, margin),
            *_build_result_cells(previous, margin),
            _trend_cell(current.get(margin), previous.get(margin), "Oförändrat"),
            build_per_cent_cell(riket),
            _trend_cell(current.get(margin), riket, "I nivå"),
        )

    def _build_question_table(self, key: str, figure: KeyFigure) -> Table:
        ask, year, last_year = figure.ask, self.now.year, self.before.year
        shares = _map_shares_by_margin(figure)
        margins = [margin for margin, share in shares.items() if share or margin is Gender.ALL]
        rows = [
            Row(str(index), _margin_label(margin), self._build_row_cells(figure, margin))
            for index, margin in enumerate(margins)
        ]
        columns = (str(year), f"Svar {year}", str(last_year), f"Svar {last_year}", f"Mot {last_year}")
        highest = join_words((f"”{answer}”" for answer in ask.answers[-ask.positive :]), "eller")
        remark = f"Andel som har svarat {highest}." if highest else ""
        if ask.indicator and ask not in entries.NATIONAL_QUESTIONS.values():
            remark += " Frågan är inte den nationella och jämförs därför inte med riket."
        previous_asks = [earlier.ask for earlier in self.before.answered if earlier.ask.key == ask.key]
        if previous_asks and ask not in previous_asks:
            remark += f" Frågan ställdes eller räknades på ett annat sätt {last_year} och jämförs inte."
        if figure.some_left_out:
            remark += f" {_LEFT_OUT}"
        hidden_labels = [_margin_label(margin) for margin in shares if margin not in margins]
        if hidden_labels and figure.share:
            remark += f" Resultatet är {HIDDEN} för: {', '.join(hidden_labels)}."
        return Table(key, _format_caption(ask), ("Vilka", *columns, "Riket", "Mot riket"), tuple(rows), remark)

    def _build_distribution_chart(self, key: str, figure: KeyFigure) -> Chart | str:
        ask, whole = figure.ask, sum(figure.spread)
        if not whole:
            return f"{_format_caption(ask)} För få svar, eller svar som röjer var och en."
        rows = []
        for index, (answer, count) in enumerate(zip(ask.answers, figure.spread, strict=True)):
            share, counts = compute_percent(count, whole), f"{format_count(count)} av {format_count(whole)}"
            rows.append(Row(str(index), answer, (build_per_cent_cell(share), Cell(counts))))
        table = Table(key, f"{_format_caption(ask)} Alla svar", ("Svar", "Andel", "Antal"), tuple(rows))
        return Chart(table, (0,), "Hur svaren fördelar sig.")


def build_workbook_tables(chapters: Iterable[Chapter]) -> list[Table]:
    """Return the tables for a workbook, merging the question tables onto one sheet."""
    tables = list(exhibits.iter_tables(chapters))
    question_tables = [table for table in tables if table.key.startswith(_QUESTION_KEY_PREFIX)]
    rows = tuple(
        row
        for table in question_tables
        for row in (Row(table.key, f"{table.caption} {table.remark}", weight=RowWeight.HEADING), *table.rows)
    )
    combined = [Table("fragor", "Per kön och insats", table.columns, rows) for table in question_tables[:1]]
    return [*(table for table in tables if table not in question_tables), *combined]


def _format_caption(ask: Question) -> str:
    return f"{ask.group_word}: {ask.text}"


def _describe_trends(
    lead: str, unchanged_label: str, pairs: Iterable[tuple[Share, Share | int | None]]
) -> Sequence[str]:
    trend_counts = Counter(compute_trend(current, other) for current, other in pairs if other is not None)
    labels = {Trend.UP: "högre", Trend.SAME: unchanged_label, Trend.DOWN: "lägre"}
    parts = [
        f"{label} i {pluralize(trend_counts[direction], 'en fråga', 'frågor')}"
        for direction, label in labels.items()
        if trend_counts[direction]
    ]
    return [f"{lead} är resultatet {join_words(parts)}."] if parts else []


def _build_turnout_cells(turnout: Turnout, earlier: Turnout | None, margin: Margin) -> tuple[Cell, ...]:
    def count_answers(year_turnout: Turnout | None, of_margin: Margin) -> Cell:
        if year_turnout and of_margin is Gender.ALL:
            return exhibits.build_count_cell(year_turnout.answers)
        if year_turnout and of_margin in year_turnout.parts:
            return exhibits.build_count_cell(year_turnout.parts[of_margin])
        return _NONE

    answers_cell, is_total = count_answers(turnout, margin), margin is Gender.ALL
    answers, asked_count = answers_cell.value or 0, turnout.invited.get(margin)
    # With more answers than people asked, a link was passed on: there is no rate.
    rate = compute_percent(answers, asked_count) if asked_count and answers <= asked_count else None
    return (
        answers_cell,
        count_answers(earlier, margin),
        *(count_answers(turnout, gender) if is_total else Cell("") for gender in (Gender.WOMEN, Gender.MEN)),
        _NONE if asked_count is None else exhibits.build_count_cell(asked_count),
        build_per_cent_cell(rate),
        build_per_cent_cell(turnout.national) if is_total else Cell(""),
    )


def _label_comment(comment: str) -> str:
    """Put "Kommentar:" in bold first in the opening paragraph, or above anything else."""
    label = "Kommentar:"
    if not has_own_blocks(comment):
        return f"**{label}** {comment}"
    opening: Block = {"stycke": label, "utseende": [{"fran": 0, "till": len(label), "fet": True}]}
    blocks = list(comment.blocks)
    if "stycke" in blocks[0] and "tabell" not in blocks[0]:
        first = blocks.pop(0)
        opening["stycke"] += f" {first['stycke']}"
        opening["utseende"] += shift_formats(first.get("utseende", ()), len(label) + 1)
    return RichText.from_blocks([opening, *blocks])
