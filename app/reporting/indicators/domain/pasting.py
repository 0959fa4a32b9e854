"""Parse a pasted table of survey results: identify each row's question and figures. Pure."""

import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from app.funding.figures.domain import Gender
from app.kernel.text import cleaning, table_reader, unread
from app.kernel.text.parsing import ParseError
from app.kernel.text.swedish import join_words
from app.reporting.indicators.domain import Ask, columns, values
from app.reporting.indicators.domain.columns import OPTIONS, YEAR, Column
from app.reporting.indicators.domain.entries import (
    ASKS,
    LABELS,
    REGISTER,
    RESPONSES,
    FigureEntry,
    Source,
)
from app.reporting.indicators.domain.values import Written

MOST_ROWS = 500
_GROUPS = {
    "ongoing": "pågående",
    "ended": "avslut",
    "staff": "personal",
    "managers": "chef",
    "referrers": "remittent",
    "board": "styrelse",
}
_ABOUT_RESPONSES = ("svarsfrekvens", "antal svar")
_NO_HEADINGS = "Klubba känner inte igen någon rubrik över en kolumn med resultat."
_CORNER = re.compile(r"(?i)(?:fråga|indikator) (\d{1,2})(?!\d)")  # "Fråga 1" above the groups
_ANSWERS = re.compile(r"\bn ?[=:]? ?(\d+)")  # "n 25" in a title
_SPACED = re.compile(r"%\)? +\d+ ?%")
_RIKET = re.compile(r"(?i)riket|riks+nitt(?:et)?|hela (?:landet|riket)|nationellt|sverige")
_TOTAL = r"(?i)total|summa"
_ALIKE = 0.7  # of their words, for two wordings to be the same question
_LONGEST_NAME = 5  # words; what is longer is a question
_Cells = Mapping[Column, str]


@dataclass
class Understood:
    """A parsed paste: accepted entries, rejected rows (``left``), remarks and unread content."""

    entries: dict[str, FigureEntry] = field(default_factory=dict)
    left: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    unread: list[str] = field(default_factory=list)  # rows and columns about something else


def understand(text: str, source: Source, year: int) -> Understood:
    """Parse a pasted table of results; raises ParseError if it has no usable rows."""
    rows = _rows(text)
    reader = _Reader(source, year, values.are_fractions(cell for row in rows for cell in row))
    reader.whose_at = _riket_at(rows)
    for number, row in _by_rows(rows):
        reader.read(number, row)
    found = reader.finish()
    if not found.entries and _SPACED.search(text):
        raise ParseError(
            "Texten har mellanslag i stället för kolumner, som när den kommer från en PDF. Kopiera "
            "tabellen från Excel eller Word, eller registrera talen under gruppens flik."
        )
    if not (found.entries or found.left):
        whose = "Riket" if source is Source.NATIONAL else "Positiva svar, Antal svar"
        lacks = f"Inga tal för {year} hittades." if reader.columns else _NO_HEADINGS
        raise ParseError(
            f"{lacks} Kopiera tabellen med sin rubrikrad, till exempel Grupp, Fråga, {whose}. "
            f"{' '.join(found.remarks)}".strip()
        )
    return found


def _rows(text: str) -> list[list[str]]:
    if text.count("\n") > MOST_ROWS:
        raise ParseError(f"Tabellen har fler än {MOST_ROWS} rader. Klistra in en del i taget.")
    rows = table_reader.parse_pasted(text, "\t;|,")
    return [[cleaning.clean_line(cleaning.fold_for_search(cell)) for cell in row] for row in rows]


def _by_rows(rows: Sequence[list[str]]) -> Iterator[tuple[int, list[str]]]:
    """Yield numbered rows, turning a table with a column per group into one row per figure."""
    groups: dict[int, str] = {}
    for number, row in enumerate(rows, start=1):
        named = {at: one for at, one in enumerate(row) if at and "?" not in one and _group_in(one)}
        if len(named) > 1 and not any(map(values.is_figure, row)):
            groups = named
            yield number, [row[0] or "Indikator", *row[1 : min(groups)], "Grupp", "Resultat"]
        elif groups:
            # The other columns go last in the first row, where they are listed as unread.
            rest = [cell for at, cell in enumerate(row) if at > min(groups) and at not in groups]
            for at in (at for at in groups if at < len(row)):
                yield number, [*row[: min(groups)], groups[at], row[at], *rest]
                rest = []
        else:
            yield number, row


def _riket_at(rows: Sequence[Sequence[str]]) -> int | None:
    """Return the column that names riket, in a table where it is a row beside others."""
    with_figures = (row for row in rows if any(map(_is_result, row)))
    named = (at for row in with_figures for at, one in enumerate(row) if _RIKET.fullmatch(one))
    return next(named, None)


def _is_result(cell: str) -> bool:
    return values.is_figure(cell) and not YEAR.fullmatch(cell)


def _likeness(one: str, other: str) -> float:
    ones, others = (set(re.findall(r"[^\W\d]+", text.lower())) for text in (one, other))
    return len(ones & others) / len(ones | others)


def _group_in(words: str) -> str:
    return next((key for key, word in _GROUPS.items() if word in words.lower()), "")


@dataclass(frozen=True, slots=True)
class _About:
    """The group, question and indicator that a row refers to."""

    group: str = ""
    question: str = ""
    indicator: int | None = None

    @classmethod
    def named(cls, name: str, *, numbered: bool) -> "_About":
        words = name.lower()
        if words in LABELS or words.startswith(_ABOUT_RESPONSES):
            return cls(_group_in(words), words)
        number = re.match(r"(?:indikator\s*)?(\d{1,2})(?!\d)", words)
        indicator = int(number[1]) if number and (numbered or words.startswith("ind")) else None
        if "?" in name:  # it may speak of "personalen": its group stands after it, if anywhere
            return cls(_group_in(name.rpartition("?")[2]), name.partition("?")[0], indicator)
        if len(words.split()) > _LONGEST_NAME:
            return cls("", "" if indicator else name, indicator)
        return cls(_group_in(words), "", indicator)

    def then(self, other: "_About") -> "_About":
        """Overlay another row's labels; an empty cell, as under a merged one, keeps these."""
        stays = other.indicator in {None, self.indicator}
        return _About(
            other.group or self.group,
            other.question or (self.question if stays else ""),
            other.indicator or self.indicator,
        )

    def key(self) -> str:
        """Return the key of the single figure that the row matches; raises ParseError."""
        if self.question in LABELS:
            return self.question
        if self.question.startswith(_ABOUT_RESPONSES) or not (self.question or self.indicator):
            keys = [RESPONSES + one for one in _GROUPS if self.group in {"", one}]
        else:
            keys = self._questions()
        if len(keys) > 1:
            lacking = "frågan" if self.group else "gruppen"
            raise ParseError(f"Raden passar på flera frågor. Skriv {lacking} också.")
        if not keys:
            raise ParseError("Frågan finns inte bland gruppens nationella indikatorer.")
        return keys[0]

    def _questions(self) -> list[str]:
        asks = [one for one in ASKS.values() if self.group in {"", one.group} or one is REGISTER]
        likeness = {one.key: _likeness(one.text, self.question) for one in asks}
        best = max(likeness.values())
        if best >= _ALIKE:
            return [key for key, one in likeness.items() if one == best]
        near = [one.key for one in asks if one.indicator == self.indicator]
        # Another wording under the same indicator is the one that is most like it.
        return [max(near, key=likeness.__getitem__)] if near and best and self.group else near


@dataclass
class _Reader:
    """Parses a pasted table row by row."""

    source: Source
    year: int
    fractions: bool
    found: Understood = field(default_factory=Understood)
    columns: Sequence[Column] = ()
    about: _About = field(default_factory=_About)
    whose_at: int | None = None  # the column that says whose each row is
    whose: str = ""  # what it said last
    guessed: bool = False  # the indicator is a bare number under "Fråga"
    above: Sequence[str] = ()  # the row before, when it is headings
    title: str = ""  # the row before, when it is a question by itself
    answers: str = ""  # how many the table's title says that they are
    of_questions: bool = False  # the table's headings show that it is not about responses
    written: dict[str, tuple[str, Written]] = field(default_factory=dict)  # with where it stood
    headings: Sequence[str] = ()
    spare: dict[tuple[int, str], list[str]] = field(default_factory=dict)  # by place and heading

    def read(self, number: int, row: Sequence[str]) -> None:
        """Parse one row as headings, a title or figures."""
        figures = any(map(_is_result, row))
        if not any(row):
            return
        above, self.above = self.above, ()
        if not figures and (headed := columns.columns_of(row)):
            self.above, headed = row, columns.columns_of(columns.under(above, row)) or headed
            self.headings = columns.under(above, row)
            self._begin_table(row[0], headed)
            others = [f"”{one.heading}”" for one in headed if one not in self.columns]
            if others:
                self._remark(f"Kolumner som inte tas med: {join_words(others)}.")
        elif self.columns:
            self._read_row(number, row)
        elif figures:
            self.found.unread.append(unread.describe_row(number, row))
        elif (years := YEAR.findall(" ".join(row))) and str(self.year) not in years:
            self._remark(f"Rubriken nämner {years[0]}, men talen sparas på {self.year}.")
        first, *others = filter(None, row)
        self.title = first if "?" in first and not others else ""

    def _begin_table(self, corner: str, headed: Sequence[Column]) -> None:
        """Start a new table; a printed one has its question above it and its number first."""
        headed = [one for one in headed if one.at != self.whose_at or not one.has_figures]
        self.columns = columns.ours(headed, self.source, self.year)
        self.of_questions = any(
            one.role == "indicator" or "positiv" in one.heading.lower() for one in headed
        )
        number, answers = _CORNER.match(corner), _ANSWERS.search(self.title)
        about = _About.named(re.sub(r"(?i)^tabell \d+\W*", "", self.title), numbered=False)
        self.about = replace(about, indicator=int(number[1])) if number else about
        self.answers = answers[1] if answers else ""

    def finish(self) -> Understood:
        for key, (where, written) in self.written.items():
            with self._leaving(where):
                entry = written.entry(self.source)
                if entry is None:
                    raise ParseError("Resultatet saknas.")
                self.found.entries[key] = entry
                self.found.remarks += [f"{where}: {one}" for one in written.remarks]
                if written.dropped:
                    self._remark("Andelar för kvinnor och män tas bara med där antalet svar står.")
        self.found.unread += [
            unread.describe_column(heading, cells) for (_, heading), cells in self.spare.items()
        ]
        return self.found

    @contextmanager
    def _leaving(self, where: str) -> Iterator[None]:
        """Record a ParseError raised in the block as a rejected row."""
        try:
            yield
        except ParseError as error:
            self.found.left.append(f"{where}: {error}")

    def _remark(self, said: str) -> None:
        self.found.remarks += [] if said in self.found.remarks else [said]

    def _read_row(self, number: int, row: Sequence[str]) -> None:
        roles = {one.at: one for one in self.columns}
        if (at := self.whose_at) is not None and at < len(row) and row[at]:
            self.whose = row[at]
            if _RIKET.fullmatch(row[at]) or at not in roles:
                row = [*row[:at], "", *row[at + 1 :]]
        cells = [
            (roles.get(at) or Column(at, "", "text"), one) for at, one in enumerate(row) if one
        ]
        given = {column: one for column, one in cells if column.has_figures and values.plain(one)}
        numbered = any(one.role == "indicator" for one in self.columns)
        names = [
            ("indicator" if not numbered and column.numbers(one) else column.role, one)
            for column, one in cells
            if not column.has_figures
        ]
        names = [
            (role, one)
            for role, one in names
            if role != "comment" and (role != "text" or not values.is_figure(one))
        ]
        said = _About()
        for role, name in names:
            own = _About.named(name, numbered=role == "indicator")
            keeps = said.question if said.question in LABELS else own.question or said.question
            said = replace(said.then(own), question=keeps)
        self.about = self.about.then(said)
        if said.indicator:
            self.guessed = not numbered and any(column.numbers(one) for column, one in cells)
        called = textwrap.shorten(", ".join(name for _, name in names), 50, placeholder=" …")
        where = f"Rad {number} ({called or 'utan namn'})"
        if self.whose and bool(_RIKET.fullmatch(self.whose)) != (self.source is Source.NATIONAL):
            self._remark(f"Rader som gäller ”{self.whose[:40]}” tas inte med.")
            self.found.unread.append(unread.describe_row(number, [self.whose, *row]))
            return
        if given:
            with self._leaving(where):
                self._take(where, names, given, known=said != _About() or bool(self.whose))
        self._note_spare_cells(cells)

    def _note_spare_cells(self, cells: Sequence[tuple[Column, str]]) -> None:
        """Keep comments, and figures in columns that are not read."""
        for column, cell in cells:
            is_stray = column.role == "text" and values.is_figure(cell) and not column.numbers(cell)
            if (is_stray or column.role == "comment") and values.plain(cell):
                heading = "".join(self.headings[column.at : column.at + 1])
                self.spare.setdefault((column.at, heading), []).append(cell)

    def _take(
        self, where: str, names: Sequence[tuple[str, str]], given: _Cells, *, known: bool
    ) -> None:
        for role, name in names:
            if not re.match(_TOTAL, name):
                self._check_name(role, name)
        short = [name.lower() for _, name in names if name.count(" ") <= 1]  # "varav män"
        gender = columns.gender_in(" ".join(short))
        if not known and gender is Gender.ALL:
            if not self._check_total(names, given):
                self.found.unread.append(f"{where}: {unread.quote_all(given.values())}.")
            return
        written = self._written(self.about.key(), given)
        ask, wording = ASKS.get(written.key), self.about.question
        if not (ask or wording) and self.of_questions:
            raise ParseError("Indikatorn eller frågan saknas.")
        if ask and self.guessed and not wording:
            _check_number(ask)
        if ask and wording and wording not in LABELS and _likeness(ask.text, wording) < _ALIKE:
            written.remarks.append(f"Frågan har andra ord och läses som ”{ask.text}”")
        if gender is not Gender.ALL:  # a row for each gender, and not a column
            written.parts = {gender: written.parts.get(Gender.ALL, "")}
            written.wholes = {gender: "" if self.answers else written.wholes.get(Gender.ALL, "")}
        first, kept = self.written.setdefault(written.key, (where, written))
        if kept is not written and kept.parts.keys() & written.parts.keys():
            raise ParseError(f"Samma fråga står redan på {first.partition(' (')[0].lower()}.")
        kept.parts, kept.wholes = {**kept.parts, **written.parts}, {**kept.wholes, **written.wholes}

    def _check_name(self, role: str, name: str) -> None:
        """Reject a row about something else, so that it is not taken for the one above."""
        if role == "group" and not _group_in(name) and name != REGISTER.group_word:
            raise ParseError(f"Gruppen ”{name[:40]}” finns inte i indikatorerna.")
        if role == "indicator" and _About.named(name, numbered=True) == _About():
            raise ParseError(f"”{name[:40]}” är inget nummer på en indikator.")
        if role == "initiative" or (role == "year" and name != str(self.year)):
            raise ParseError(f"Raden gäller {name[:40]}, inte hela {self.year}.")

    def _check_total(self, names: Sequence[tuple[str, str]], given: _Cells) -> bool:
        """Return whether a total row matches the groups above; raise if it contradicts them."""
        if not any(re.match(_TOTAL, name) for _, name in names):
            raise ParseError("Det går inte att se vilken grupp och fråga raden gäller.")
        groups = [one for key, (_, one) in self.written.items() if key not in ASKS]
        if self.source is Source.OWN and groups:
            said, *parts = (
                values.count(values.plain(one.parts[Gender.ALL]) or "0")
                for one in (self._written(RESPONSES, given), *groups)
            )
            if said != sum(parts):
                raise ParseError(f"Summan är {said}, men grupperna blir {sum(parts)}.")
            return True
        return False

    def _written(self, key: str, given: _Cells) -> Written:
        parts, wholes, asked, rate = (
            {one.gender: cell for one, cell in given.items() if one.role == role}
            for role in ("part", "whole", "asked", "rate")
        )
        if key in ASKS:
            if not parts and all(" av " in one for one in wholes.values()):  # "Svar: 2 av 3"
                parts, wholes = wholes, {}
            options = {one.role: cell for one, cell in given.items() if one.role in OPTIONS}
            heading = next((one.heading.lower() for one in given if one.role == "part"), "antal")
            if options and (Gender.ALL not in parts or re.match(f"{_TOTAL}|alla", heading)):
                if self.source is Source.NATIONAL and "%" in "".join(options.values()):
                    raise ParseError("Lägg ihop de högsta svarens andelar i en kolumn, Riket.")
                parts[Gender.ALL] = _added(key, options)
            counted = bool(re.search(r"^(?!.*(?:andel|%|procent)).*(?:antal|positiv)", heading))
            wholes = {Gender.ALL: self.answers} | wholes
            return Written(key, parts, wholes, counted, self.fractions)
        if self.source is Source.NATIONAL:
            share = (parts | rate).get(Gender.ALL, "")
            return Written(key, {Gender.ALL: share}, fractions=self.fractions)
        if rate and not asked:
            self._remark("Svarsfrekvensen räknas ut av antalet tillfrågade, som inte står med.")
        beside = asked or (wholes if Gender.ALL in parts else {})
        answers = {Gender.ALL: ""} | wholes | parts
        return Written(key, answers, {Gender.ALL: beside.get(Gender.ALL, "")})


def _check_number(ask: Ask) -> None:
    """Reject a number that means one question as an indicator and another on the form."""
    on_form = [one for one in ASKS.values() if one.group == ask.group]
    if dict[int | None, Ask](enumerate(on_form, 1)).get(ask.indicator, ask) is not ask:
        raise ParseError(
            f"Fråga {ask.indicator} på blanketten är inte indikator {ask.indicator}. Skriv frågans "
            "ord, eller kalla kolumnen Indikator."
        )


def _added(key: str, options: dict[str, str]) -> str:
    """Return "20 av 25" from how many gave each answer."""
    ask = ASKS[key]
    words = [one.lower() for one in ask.answers]
    if strange := options.keys() - set(words):
        raise ParseError(f"Frågan har inte svaret ”{min(strange)}”.")
    counts = [values.count(values.plain(options.get(word, "0"))) for word in words]
    return f"{sum(counts[-ask.positive :])} av {sum(counts)}"
