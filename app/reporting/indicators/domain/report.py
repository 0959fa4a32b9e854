"""A year's results as tables, charts and chapters, for pages, Word and Excel. Pure."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from app.funding.figures.domain import GENDERS, Gender, exhibits
from app.funding.figures.domain.display import HIDDEN, compute_percent, format_count
from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, Row, RowWeight, Table, Unit
from app.kernel.core.money import NBSP
from app.kernel.text.notation import Block, shift_formats
from app.kernel.text.rich_text import RichText, has_own_blocks
from app.kernel.text.swedish import join_words, pluralize
from app.reporting.indicators.domain import Ask, KeyFigure, Share, entries
from app.reporting.indicators.domain.hiding import Margin, Origin
from app.reporting.indicators.domain.results import Results, Trend, Turnout, trend
from app.reporting.surveys.domain.catalogue import INDICATORS, SOURCE

SUMMARY, OWN = "sammanfattning", "egna"  # the keys of chapters, beside the indicators' numbers
_QUESTION = "indikator-"  # how the key of a question's table begins
_NONE = Cell("–")
_ARROWS = {Trend.UP: f"↑{NBSP}Högre", Trend.DOWN: f"↓{NBSP}Lägre"}
_FEW_LEFT_OUT = "En insats får en egen rad bara när den inte röjer en liten grupp."
_LEFT_OUT = "Några få svar som kom in för sig räknas inte in, eftersom de skulle gå att läsa ut."
_COUNTED = (
    "Andelen är de som har valt något av frågans högsta svar, av alla som har besvarat frågan. En "
    "pil visas när skillnaden är större än två procentenheter och större än ett enda svar väger: "
    "med 11 svar väger en person 9 procentenheter. En fråga jämförs bara med samma fråga, ställd "
    "på samma sätt."
)
_QUOTED = (
    f"De nationella indikatorerna är {len(INDICATORS)}. Den elfte är en registerstudie, de övriga "
    f"mäts med enkäter. Källa: {SOURCE}."
)
_PER_CENT = re.compile(r"(?<![\d,.])(\d{1,3})\s*(?:%|procent\b)")


def chapter_key(ask: Ask) -> str:
    """Return the chapter that a question stands in."""
    return str(ask.indicator or OWN)


def heading(key: str) -> str:
    return {SUMMARY: "Sammanfattning", OWN: "Förbundets egna frågor"}.get(key, f"Indikator {key}")


def _share(value: int | None) -> Cell:
    return _NONE if value is None else Cell(entries.per_cent(value), value, Unit.PER_CENT)


def _result(among: Mapping[Margin, Share | None], margin: Margin) -> tuple[Cell, Cell]:
    """Return the cells for a percentage and the counts that it rests on (rule SHARE)."""
    share = among.get(margin)
    if share is None:
        return (Cell(HIDDEN), Cell(HIDDEN)) if margin in among else (_NONE, _NONE)
    of = f"{format_count(share.part)} av {format_count(share.whole)}".replace(" ", NBSP)
    return _share(share.percent), Cell(of)


def _combine(among: Mapping[Margin, Share | None], margin: Margin) -> Cell:
    """Return per cent and the answers that it rests on in one cell, on two lines."""
    share, answers = _result(among, margin)
    return share if share.value is None else replace(share, text=f"{share.text}\n{answers.text}")


def _number_question(ask: Ask) -> str:
    return ". ".join(filter(None, [str(ask.indicator or ""), ask.text]))


def _arrow(now: Share | None, other: Share | int | None, same: str) -> Cell:
    return _NONE if now is None or other is None else Cell(_ARROWS.get(trend(now, other), same))


def _margins(figure: KeyFigure | None) -> dict[Margin, Share | None]:
    places = {Origin(name): share for name, share in figure.initiatives.items()} if figure else {}
    return dict([*(figure.genders.items() if figure else ()), *places.items()])


def _label(margin: Margin) -> str:
    return margin.name if isinstance(margin, Origin) else GENDERS.get(margin, "Alla")


@dataclass(frozen=True, slots=True)
class Report:
    """A year beside the one before, with the office's comments by chapter."""

    now: Results
    before: Results
    comments: Mapping[str, str] = field(default_factory=dict)

    @property
    def titles(self) -> dict[str, str]:
        """The title of each chapter after the summary, by key."""
        return {
            chapter_key(ask): INDICATORS.get(ask.indicator or 0, "")
            for ask in (one.ask for one in self.now.answered)
        }

    @property
    def is_empty(self) -> bool:
        """Say whether the association has no answers of the year."""
        return self.now.is_empty

    def chapters(self) -> list[Chapter]:
        """Return the whole report."""
        details = [replace(self.chapter(key), level=2) for key in self.titles]
        under = [Chapter("Resultat per indikator")] if details else []
        return [] if self.is_empty else [*self.overview(), *under, *details, self.method()]

    def build_annex(self) -> list[Chapter]:
        """Return the report for an årsredovisning: each result once, and none that is hidden."""
        if self.is_empty:
            return []
        summary, *results = self.overview()
        chapters = [summary, self.method(), *results]
        if tables := tuple(self._build_breakdowns()):
            chapters.append(Chapter("Resultat per kön och insats", tables))
        unscaled = [figure for figure in self.now.answered if not figure.ask.positive]
        if spreads := [self._spread(f"fordelning-{at}", ask) for at, ask in enumerate(unscaled)]:
            chapters.append(Chapter(heading(OWN), tuple(spreads)))
        lines = [
            " ".join([f"**{heading(key)}.**", *[f"{title}."] * bool(title), *self._comment(key)])
            for key, title in self.titles.items()
            if title or self._comment(key)
        ]
        if lines:
            chapters.append(Chapter("Indikatorerna", ("\n".join(lines),)))
        return chapters

    def _build_breakdowns(self) -> Iterator[Table]:
        """Yield a table for each group, with the genders and initiatives that can be shown."""
        figures = [figure for figure in self.now.answered if figure.ask.positive]
        for group, word in {figure.ask.group: figure.ask.group_word for figure in figures}.items():
            shares = {f.ask: _margins(f) for f in figures if f.ask.group == group}
            margins = dict.fromkeys(
                margin
                for by_margin in shares.values()
                for margin, share in by_margin.items()
                if share and margin is not Gender.ALL
            )
            rows = tuple(
                Row(str(at), _number_question(ask), tuple(_combine(by_margin, m) for m in margins))
                for at, (ask, by_margin) in enumerate(shares.items())
                if any(map(by_margin.get, margins))
            )
            if rows:
                yield Table(f"delar-{group}", word, ("Fråga", *map(_label, margins)), rows)

    def overview(self) -> list[Chapter]:
        """Return the summary, the responses, and a chart for each group."""
        said = " ".join(self._summary())
        chapters = [Chapter(heading(SUMMARY), (said, *self._comment(SUMMARY)))]
        if self.now.turnouts:
            chapters.append(Chapter("Svarsfrekvens", (self._responses(),)))
        if charts := tuple(self._charts()):
            chapters.append(Chapter("Resultat per svarsgrupp", charts))
        return chapters

    def chapter(self, key: str) -> Chapter:
        """Return one indicator, or the association's own questions, by gender and initiative."""
        figures = [one for one in self.now.answered if chapter_key(one.ask) == key]
        parts: list[str | Table | Chart] = []
        for at, figure in enumerate(figures, start=1):
            parts += [self._table(f"{_QUESTION}{key}-{at}", figure)] if figure.ask.positive else []
            if key == OWN:
                parts.append(self._spread(f"svar-{at}", figure))
        if key == OWN:
            return Chapter(heading(key), (*parts, *self._comment(key)))
        return Chapter(heading(key), (f"{self.titles[key]}.", *parts, *self._comment(key)))

    def method(self) -> Chapter:
        """Return the chapter that explains how to read the figures."""
        hidden = (
            f"Där det står ”{HIDDEN}” har färre än {self.now.least} svarat, eller så skulle talet "
            "röja en sådan grupp eller vad var och en har svarat. Ett streck betyder att uppgiften "
            "saknas. De som inte har angett kön eller insats ingår i Alla."
        )
        return Chapter("Så läses resultaten", (_COUNTED, hidden, _QUOTED))

    def comment_chapters(self) -> list[Chapter]:
        """Return the comments by themselves, for where the tables stand without them."""
        keys = [key for key in (SUMMARY, *self.titles) if key in self.comments]
        return [Chapter(heading(key), (self.comments[key],)) for key in keys]

    def strange_shares(self, key: str) -> list[str]:
        """List the percentages in a chapter's comment that its tables do not show."""
        named = dict.fromkeys(map(int, _PER_CENT.findall(self.comments.get(key, ""))))
        if not named:
            return []
        chapters = (
            Report(self.now, self.before).chapters() if key == SUMMARY else [self.chapter(key)]
        )
        cells = (
            cell
            for table in exhibits.iter_tables(chapters)
            for row in table.rows
            for cell in row.cells
        )
        shown = {cell.value for cell in cells if cell.unit is Unit.PER_CENT}
        return [entries.per_cent(one) for one in named if one not in shown]

    def _comment(self, key: str) -> list[str]:
        return [_label_comment(self.comments[key])] if self.comments.get(key) else []

    def _summary(self) -> Iterator[str]:
        now, before = self.now, self.before
        answers, earlier = (sum(t.answers for t in one.turnouts.values()) for one in (now, before))
        if answers:
            compared = f", mot {format_count(earlier)} år {before.year}" if earlier else ""
            yield f"År {now.year} kom det in {format_count(answers)} svar{compared}."
        figures = [one for one in now.answered if one.ask.positive]
        shown = [(one, one.share) for one in figures if one.share]
        lasts = [
            (share, _margins(before.figures.get(one.ask)).get(Gender.ALL)) for one, share in shown
        ]
        yield from _trends(f"Jämfört med {before.year}", "oförändrat", lasts)
        yield from _trends(
            "Jämfört med riket",
            "i nivå",
            [(share, one.national.get(Gender.ALL)) for one, share in shown],
        )
        if any(one.some_left_out for one in figures):
            yield _LEFT_OUT
        if few := len(figures) - len(shown):
            questions = pluralize(few, "En fråga", "frågor")
            yield f"{questions} har för få svar för att visas, eller svar som röjer var och en."

    def _responses(self) -> Table:
        rows: list[Row] = []
        for group, turnout in self.now.turnouts.items():
            earlier = self.before.turnouts.get(group)
            places = [
                one
                for one, n in turnout.parts.items()
                if n and isinstance(one, Origin) and one.name
            ]
            rows.append(Row(group, turnout.word, _responded(turnout, earlier, Gender.ALL)))
            rows += [
                Row(f"{group}.{one.name}", f"varav {one.name}", _responded(turnout, earlier, one))
                for one in places
            ]
        now, then = (
            sum(t.answers for t in one.turnouts.values()) for one in (self.now, self.before)
        )
        both = exhibits.build_count_cell(now), exhibits.build_count_cell(then) if then else _NONE
        rows.append(Row("all", "Alla", both, RowWeight.SUM))
        years = (f"Svar {self.now.year}", f"Svar {self.before.year}")
        columns = ("Grupp", *years, "Kvinnor", "Män", "Tillfrågade", "Andel som svarat", "Riket")
        return Table("svar", "Svarsfrekvens", columns, tuple(rows), _FEW_LEFT_OUT)

    def _charts(self) -> Iterator[Chart | str]:
        figures = [one for one in self.now.answered if one.ask.positive]
        for group, word in {one.ask.group: one.ask.group_word for one in figures}.items():
            own = [one for one in figures if one.ask.group == group]
            if not any(one.share for one in own):
                yield f"{word}: för få svar för att visas, eller svar som röjer var och en."
                continue
            rows = []
            for at, figure in enumerate(own):
                share, of, last, _, moved, riket, _ = self._cells(figure, Gender.ALL)
                label = _number_question(figure.ask)
                rows.append(Row(str(at), label, (share, of, last, moved, riket)))
            year, last_year = str(self.now.year), str(self.before.year)
            columns = ("Fråga", year, "Svar", last_year, f"Mot {last_year}", "Riket")
            drawn = tuple(n for n in (0, 2, 4) if any(one.cells[n] != _NONE for one in rows))
            told = f"Andel som har valt de högsta svaren på varje fråga. Grupp: {word}."
            yield Chart(Table(f"grupp-{group}", word, columns, tuple(rows)), drawn, told)

    def _cells(self, figure: KeyFigure, margin: Margin) -> tuple[Cell, ...]:
        now, then = _margins(figure), _margins(self.before.figures.get(figure.ask))
        riket = None if isinstance(margin, Origin) else figure.national.get(margin)
        return (
            *_result(now, margin),
            *_result(then, margin),
            _arrow(now.get(margin), then.get(margin), "Oförändrat"),
            _share(riket),
            _arrow(now.get(margin), riket, "I nivå"),
        )

    def _table(self, key: str, figure: KeyFigure) -> Table:
        ask, year, last = figure.ask, self.now.year, self.before.year
        shares = _margins(figure)
        margins = [one for one, share in shares.items() if share or one is Gender.ALL]
        rows = [
            Row(str(at), _label(one), self._cells(figure, one)) for at, one in enumerate(margins)
        ]
        columns = (str(year), f"Svar {year}", str(last), f"Svar {last}", f"Mot {last}")
        highest = join_words((f"”{one}”" for one in ask.answers[-ask.positive :]), "eller")
        remark = f"Andel som har svarat {highest}." if highest else ""
        if ask.indicator and ask not in entries.ASKS.values():
            remark += " Frågan är inte den nationella och jämförs därför inte med riket."
        earlier = [one.ask for one in self.before.answered if one.ask.key == ask.key]
        if earlier and ask not in earlier:
            remark += f" Frågan ställdes eller räknades på ett annat sätt {last} och jämförs inte."
        if figure.some_left_out:
            remark += f" {_LEFT_OUT}"
        gone = [_label(one) for one in shares if one not in margins]
        if gone and figure.share:
            remark += f" Resultatet är {HIDDEN} för: {', '.join(gone)}."
        return Table(
            key, _caption(ask), ("Vilka", *columns, "Riket", "Mot riket"), tuple(rows), remark
        )

    def _spread(self, key: str, figure: KeyFigure) -> Chart | str:
        ask, whole = figure.ask, sum(figure.spread)
        if not whole:
            return f"{_caption(ask)} För få svar, eller svar som röjer var och en."
        rows = [
            Row(
                str(at),
                word,
                (
                    _share(compute_percent(n, whole)),
                    Cell(f"{format_count(n)} av {format_count(whole)}"),
                ),
            )
            for at, (word, n) in enumerate(zip(ask.answers, figure.spread, strict=True))
        ]
        table = Table(key, f"{_caption(ask)} Alla svar", ("Svar", "Andel", "Antal"), tuple(rows))
        return Chart(table, (0,), "Hur svaren fördelar sig.")


def sheets(chapters: Iterable[Chapter]) -> list[Table]:
    """Return the tables for a workbook, merging the question tables onto one sheet."""
    tables = list(exhibits.iter_tables(chapters))
    questions = [one for one in tables if one.key.startswith(_QUESTION)]
    rows = tuple(
        row
        for one in questions
        for row in (
            Row(one.key, f"{one.caption} {one.remark}", weight=RowWeight.HEADING),
            *one.rows,
        )
    )
    together = [Table("fragor", "Per kön och insats", one.columns, rows) for one in questions[:1]]
    return [*(one for one in tables if one not in questions), *together]


def _caption(ask: Ask) -> str:
    return f"{ask.group_word}: {ask.text}"


def _trends(
    lead: str, same: str, pairs: Iterable[tuple[Share, Share | int | None]]
) -> Sequence[str]:
    found = Counter(trend(now, other) for now, other in pairs if other is not None)
    words = {Trend.UP: "högre", Trend.SAME: same, Trend.DOWN: "lägre"}
    parts = [
        f"{word} i {pluralize(found[one], 'en fråga', 'frågor')}"
        for one, word in words.items()
        if found[one]
    ]
    return [f"{lead} är resultatet {join_words(parts)}."] if parts else []


def _responded(turnout: Turnout, earlier: Turnout | None, margin: Margin) -> tuple[Cell, ...]:
    def answers(one: Turnout | None, of: Margin) -> Cell:
        if one and of is Gender.ALL:
            return exhibits.build_count_cell(one.answers)
        return exhibits.build_count_cell(one.parts[of]) if one and of in one.parts else _NONE

    now, asked, whole = answers(turnout, margin), turnout.asked.get(margin), margin is Gender.ALL
    # With more answers than people asked, a link was passed on: there is no rate.
    rate = compute_percent(now.value or 0, asked) if asked and (now.value or 0) <= asked else None
    return (
        now,
        answers(earlier, margin),
        *(answers(turnout, one) if whole else Cell("") for one in (Gender.WOMEN, Gender.MEN)),
        _NONE if asked is None else exhibits.build_count_cell(asked),
        _share(rate),
        _share(turnout.national) if whole else Cell(""),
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
