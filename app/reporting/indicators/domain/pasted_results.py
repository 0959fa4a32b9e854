"""Parse a pasted table of survey results: identify each row's question and figures. Pure."""

import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from app.funding.figures.domain.measures import Gender
from app.kernel.text import cleaning, skipped_content
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets import table_reader
from app.kernel.text.swedish import join_words
from app.reporting.indicators.domain import columns, values
from app.reporting.indicators.domain.columns import ANSWER_WORDS, YEAR, Column
from app.reporting.indicators.domain.entries import (
    LABELS,
    NATIONAL_QUESTIONS,
    REGISTER,
    RESPONSES_PREFIX,
    FigureEntry,
    Source,
)
from app.reporting.indicators.domain.key_figures import Question
from app.reporting.indicators.domain.values import RowFigures

MAX_ROWS = 500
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
_MIN_SIMILARITY = 0.7  # of their words, for two wordings to be the same question
_MAX_NAME_WORDS = 5  # words; what is longer is a question
_Cells = Mapping[Column, str]


@dataclass
class ParsedPaste:
    """A parsed paste: accepted entries, rejected rows (``left``), remarks and unread content."""

    entries: dict[str, FigureEntry] = field(default_factory=dict)
    left: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    unread: list[str] = field(default_factory=list)  # rows and columns about something else


def parse_pasted_results(text: str, source: Source, year: int) -> ParsedPaste:
    """Parse a pasted table of results; raises ParseError if it has no usable rows."""
    rows = _split_rows(text)
    reader = _Reader(source, year, values.are_fractions(cell for row in rows for cell in row))
    reader.whose_at = _find_riket_column(rows)
    for row_number, row in _unpivot_rows(rows):
        reader.read_line(row_number, row)
    parsed = reader.finish()
    if not parsed.entries and _SPACED.search(text):
        raise ParseError(
            "Texten har mellanslag i stället för kolumner, som när den kommer från en PDF. Kopiera "
            "tabellen från Excel eller Word, eller registrera talen under gruppens flik."
        )
    if not (parsed.entries or parsed.left):
        example_headings = "Riket" if source is Source.NATIONAL else "Positiva svar, Antal svar"
        problem = f"Inga tal för {year} hittades." if reader.columns else _NO_HEADINGS
        raise ParseError(
            f"{problem} Kopiera tabellen med sin rubrikrad, till exempel Grupp, Fråga, {example_headings}. "
            f"{' '.join(parsed.remarks)}".strip()
        )
    return parsed


def _split_rows(text: str) -> list[list[str]]:
    if text.count("\n") > MAX_ROWS:
        raise ParseError(f"Tabellen har fler än {MAX_ROWS} rader. Klistra in en del i taget.")
    rows = table_reader.parse_pasted(text, "\t;|,")
    return [[cleaning.clean_line(cleaning.fold_for_search(cell)) for cell in row] for row in rows]


def _unpivot_rows(rows: Sequence[list[str]]) -> Iterator[tuple[int, list[str]]]:
    """Yield numbered rows, turning a table with a column per group into one row per figure."""
    groups: dict[int, str] = {}
    for row_number, row in enumerate(rows, start=1):
        group_columns = {
            column: heading
            for column, heading in enumerate(row)
            if column and "?" not in heading and _find_group_key(heading)
        }
        if len(group_columns) > 1 and not any(map(values.is_figure, row)):
            groups = group_columns
            yield row_number, [row[0] or "Indikator", *row[1 : min(groups)], "Grupp", "Resultat"]
        elif groups:
            # The other columns go last in the first row, where they are listed as unread.
            other_cells = [cell for column, cell in enumerate(row) if column > min(groups) and column not in groups]
            for column in (column for column in groups if column < len(row)):
                yield row_number, [*row[: min(groups)], groups[column], row[column], *other_cells]
                other_cells = []
        else:
            yield row_number, row


def _find_riket_column(rows: Sequence[Sequence[str]]) -> int | None:
    """Return the column that names riket, in a table where it is a row beside others."""
    with_figures = (row for row in rows if any(map(_is_result, row)))
    columns_naming_riket = (column for row in with_figures for column, cell in enumerate(row) if _RIKET.fullmatch(cell))
    return next(columns_naming_riket, None)


def _is_result(cell: str) -> bool:
    return values.is_figure(cell) and not YEAR.fullmatch(cell)


def _word_similarity(first: str, second: str) -> float:
    first_words, second_words = (set(re.findall(r"[^\W\d]+", text.lower())) for text in (first, second))
    return len(first_words & second_words) / len(first_words | second_words)


def _find_group_key(text: str) -> str:
    return next((key for key, word in _GROUPS.items() if word in text.lower()), "")


@dataclass(frozen=True, slots=True)
class _About:
    """The group, question and indicator that a row refers to."""

    group: str = ""
    question: str = ""
    indicator: int | None = None

    @classmethod
    def from_label(cls, name: str, *, numbered: bool) -> _About:
        text = name.lower()
        if text in LABELS or text.startswith(_ABOUT_RESPONSES):
            return cls(_find_group_key(text), text)
        number = re.match(r"(?:indikator\s*)?(\d{1,2})(?!\d)", text)
        indicator = int(number[1]) if number and (numbered or text.startswith("ind")) else None
        # The question may mention "personalen", so look for the group only after it.
        if "?" in name:
            return cls(_find_group_key(name.rpartition("?")[2]), name.partition("?")[0], indicator)
        if len(text.split()) > _MAX_NAME_WORDS:
            return cls("", "" if indicator else name, indicator)
        return cls(_find_group_key(text), "", indicator)

    def updated_with(self, other: _About) -> _About:
        """Overlay another row's labels; an empty cell, as under a merged one, keeps these."""
        is_same_indicator = other.indicator in {None, self.indicator}
        return _About(
            other.group or self.group,
            other.question or (self.question if is_same_indicator else ""),
            other.indicator or self.indicator,
        )

    def resolve_key(self) -> str:
        """Return the key of the single figure that the row matches; raises ParseError."""
        if self.question in LABELS:
            return self.question
        if self.question.startswith(_ABOUT_RESPONSES) or not (self.question or self.indicator):
            keys = [RESPONSES_PREFIX + group_key for group_key in _GROUPS if self.group in {"", group_key}]
        else:
            keys = self._match_question_keys()
        if len(keys) > 1:
            missing_word = "frågan" if self.group else "gruppen"
            raise ParseError(f"Raden passar på flera frågor. Skriv {missing_word} också.")
        if not keys:
            raise ParseError("Frågan finns inte bland gruppens nationella indikatorer.")
        return keys[0]

    def _match_question_keys(self) -> list[str]:
        candidates = [ask for ask in NATIONAL_QUESTIONS.values() if self.group in {"", ask.group} or ask is REGISTER]
        similarities = {ask.key: _word_similarity(ask.text, self.question) for ask in candidates}
        best = max(similarities.values())
        if best >= _MIN_SIMILARITY:
            return [key for key, similarity in similarities.items() if similarity == best]
        same_indicator_keys = [ask.key for ask in candidates if ask.indicator == self.indicator]
        # Another wording under the same indicator is the one that is most like it.
        if same_indicator_keys and best and self.group:
            return [max(same_indicator_keys, key=similarities.__getitem__)]
        return same_indicator_keys


@dataclass
class _Reader:
    """Parses a pasted table row by row."""

    source: Source
    year: int
    fractions: bool
    parsed: ParsedPaste = field(default_factory=ParsedPaste)
    columns: Sequence[Column] = ()
    about: _About = field(default_factory=_About)
    whose_at: int | None = None  # The column that names each row's source, such as riket.
    whose: str = ""  # The latest value in that column.
    guessed: bool = False  # the indicator is a bare number under "Fråga"
    above: Sequence[str] = ()  # the row before, when it is headings
    title: str = ""  # the row before, when it is a question by itself
    answers: str = ""  # The number of answers stated in the table's title.
    of_questions: bool = False  # the table's headings show that it is not about responses
    # By key: the row's location and its figures.
    written: dict[str, tuple[str, RowFigures]] = field(default_factory=dict)
    headings: Sequence[str] = ()
    # Unused cells, by column index and heading.
    spare: dict[tuple[int, str], list[str]] = field(default_factory=dict)

    def read_line(self, row_number: int, row: Sequence[str]) -> None:
        """Parse one row as headings, a title or figures."""
        has_figures = any(map(_is_result, row))
        if not any(row):
            return
        above, self.above = self.above, ()
        if not has_figures and (heading_columns := columns.parse_heading_row(row)):
            self.above, self.headings = row, columns.merge_heading_rows(above, row)
            heading_columns = columns.parse_heading_row(self.headings) or heading_columns
            self._begin_table(row[0], heading_columns)
            others = [f"”{column.heading}”" for column in heading_columns if column not in self.columns]
            if others:
                self._add_remark(f"Kolumner som inte tas med: {join_words(others)}.")
        elif self.columns:
            self._read_row(row_number, row)
        elif has_figures:
            self.parsed.unread.append(skipped_content.describe_row(row_number, row))
        elif (years := YEAR.findall(" ".join(row))) and str(self.year) not in years:
            self._add_remark(f"Rubriken nämner {years[0]}, men talen sparas på {self.year}.")
        first, *others = filter(None, row)
        self.title = first if "?" in first and not others else ""

    def _begin_table(self, corner: str, heading_columns: Sequence[Column]) -> None:
        """Start a new table; a printed one has its question above it and its number first."""
        heading_columns = [column for column in heading_columns if column.at != self.whose_at or not column.has_figures]
        self.columns = columns.select_relevant_columns(heading_columns, self.source, self.year)
        self.of_questions = any(
            column.role == "indicator" or "positiv" in column.heading.lower() for column in heading_columns
        )
        number, answers = _CORNER.match(corner), _ANSWERS.search(self.title)
        about = _About.from_label(re.sub(r"(?i)^tabell \d+\W*", "", self.title), numbered=False)
        self.about = replace(about, indicator=int(number[1])) if number else about
        self.answers = answers[1] if answers else ""

    def finish(self) -> ParsedPaste:
        """Convert the collected rows to entries, noting rejected rows and unused columns."""
        for key, (location, row_figures) in self.written.items():
            with self._rejecting_on_error(location):
                entry = row_figures.entry(self.source)
                if entry is None:
                    raise ParseError("Resultatet saknas.")
                self.parsed.entries[key] = entry
                self.parsed.remarks += [f"{location}: {remark}" for remark in row_figures.remarks]
                if row_figures.dropped:
                    self._add_remark("Andelar för kvinnor och män tas bara med där antalet svar står.")
        self.parsed.unread += [
            skipped_content.describe_column(heading, cells) for (_, heading), cells in self.spare.items()
        ]
        return self.parsed

    @contextmanager
    def _rejecting_on_error(self, location: str) -> Iterator[None]:
        """Record a ParseError raised in the block as a rejected row."""
        try:
            yield
        except ParseError as error:
            self.parsed.left.append(f"{location}: {error}")

    def _add_remark(self, remark: str) -> None:
        self.parsed.remarks += [] if remark in self.parsed.remarks else [remark]

    def _read_row(self, row_number: int, row: Sequence[str]) -> None:
        """Identify a row's group and question, and accept it unless it is another source's."""
        columns_by_index = {known_column.at: known_column for known_column in self.columns}
        if (at := self.whose_at) is not None and at < len(row) and row[at]:
            self.whose = row[at]
            if _RIKET.fullmatch(row[at]) or at not in columns_by_index:
                row = [*row[:at], "", *row[at + 1 :]]
        cells = [(columns_by_index.get(at) or Column(at, "", "text"), cell) for at, cell in enumerate(row) if cell]
        figure_cells = {column: cell for column, cell in cells if column.has_figures and values.normalize_cell(cell)}
        numbered = any(known_column.role == "indicator" for known_column in self.columns)
        labels = [
            ("indicator" if not numbered and column.is_question_number(cell) else column.role, cell)
            for column, cell in cells
            if not column.has_figures
        ]
        labels = [
            (role, label)
            for role, label in labels
            if role != "comment" and (role != "text" or not values.is_figure(label))
        ]
        row_subject = _About()
        for role, name in labels:
            label_subject = _About.from_label(name, numbered=role == "indicator")
            is_key = row_subject.question in LABELS
            question = row_subject.question if is_key else label_subject.question or row_subject.question
            row_subject = replace(row_subject.updated_with(label_subject), question=question)
        self.about = self.about.updated_with(row_subject)
        if row_subject.indicator:
            self.guessed = not numbered and any(column.is_question_number(cell) for column, cell in cells)
        row_label = textwrap.shorten(", ".join(name for _, name in labels), 50, placeholder=" …")
        location = f"Rad {row_number} ({row_label or 'utan namn'})"
        if self.whose and bool(_RIKET.fullmatch(self.whose)) != (self.source is Source.NATIONAL):
            self._add_remark(f"Rader som gäller ”{self.whose[:40]}” tas inte med.")
            self.parsed.unread.append(skipped_content.describe_row(row_number, [self.whose, *row]))
            return
        if figure_cells:
            with self._rejecting_on_error(location):
                self._accept_row(
                    location, labels, figure_cells, is_identified=row_subject != _About() or bool(self.whose)
                )
        self._collect_unused_cells(cells)

    def _collect_unused_cells(self, cells: Sequence[tuple[Column, str]]) -> None:
        """Keep comments, and figures in columns that are not read."""
        for column, cell in cells:
            is_stray = column.role == "text" and values.is_figure(cell) and not column.is_question_number(cell)
            if (is_stray or column.role == "comment") and values.normalize_cell(cell):
                heading = "".join(self.headings[column.at : column.at + 1])
                self.spare.setdefault((column.at, heading), []).append(cell)

    def _accept_row(
        self, location: str, labels: Sequence[tuple[str, str]], figure_cells: _Cells, *, is_identified: bool
    ) -> None:
        """Validate a row and store its figures, merging gender rows; raises ParseError."""
        for role, name in labels:
            if not re.match(_TOTAL, name):
                self._check_name(role, name)
        short_labels = [name.lower() for _, name in labels if name.count(" ") <= 1]  # "varav män"
        gender = columns.detect_gender(" ".join(short_labels))
        if not is_identified and gender is Gender.ALL:
            if not self._check_total(labels, figure_cells):
                self.parsed.unread.append(f"{location}: {skipped_content.quote_all(figure_cells.values())}.")
            return
        row_figures = self._collect_figures(self.about.resolve_key(), figure_cells)
        ask, wording = NATIONAL_QUESTIONS.get(row_figures.key), self.about.question
        if not (ask or wording) and self.of_questions:
            raise ParseError("Indikatorn eller frågan saknas.")
        if ask and self.guessed and not wording:
            _require_unambiguous_number(ask)
        if ask and wording and wording not in LABELS and _word_similarity(ask.text, wording) < _MIN_SIMILARITY:
            row_figures.remarks.append(f"Frågan har andra ord och läses som ”{ask.text}”")
        if gender is not Gender.ALL:  # a row for each gender, and not a column
            row_figures.parts = {gender: row_figures.parts.get(Gender.ALL, "")}
            row_figures.wholes = {gender: "" if self.answers else row_figures.wholes.get(Gender.ALL, "")}
        first_location, existing = self.written.setdefault(row_figures.key, (location, row_figures))
        if existing is not row_figures and existing.parts.keys() & row_figures.parts.keys():
            raise ParseError(f"Samma fråga står redan på {first_location.partition(' (')[0].lower()}.")
        existing.parts = {**existing.parts, **row_figures.parts}
        existing.wholes = {**existing.wholes, **row_figures.wholes}

    def _check_name(self, role: str, name: str) -> None:
        """Reject a row about something else, so that it is not taken for the one above."""
        if role == "group" and not _find_group_key(name) and name != REGISTER.group_word:
            raise ParseError(f"Gruppen ”{name[:40]}” finns inte i indikatorerna.")
        if role == "indicator" and _About.from_label(name, numbered=True) == _About():
            raise ParseError(f"”{name[:40]}” är inget nummer på en indikator.")
        if role == "initiative" or (role == "year" and name != str(self.year)):
            raise ParseError(f"Raden gäller {name[:40]}, inte hela {self.year}.")

    def _check_total(self, labels: Sequence[tuple[str, str]], figure_cells: _Cells) -> bool:
        """Return whether a total row matches the groups above; raise if it contradicts them."""
        if not any(re.match(_TOTAL, name) for _, name in labels):
            raise ParseError("Det går inte att se vilken grupp och fråga raden gäller.")
        groups = [group_row for key, (_, group_row) in self.written.items() if key not in NATIONAL_QUESTIONS]
        if self.source is Source.OWN and groups:
            stated_total, *parts = (
                values.parse_count(values.normalize_cell(row_figures.parts[Gender.ALL]) or "0")
                for row_figures in (self._collect_figures(RESPONSES_PREFIX, figure_cells), *groups)
            )
            if stated_total != sum(parts):
                raise ParseError(f"Summan är {stated_total}, men grupperna blir {sum(parts)}.")
            return True
        return False

    def _collect_figures(self, key: str, figure_cells: _Cells) -> RowFigures:
        """Pick a row's part and whole cells by gender, for a question or a response rate."""
        parts, wholes, asked_cells, rate = (
            {column.gender: cell for column, cell in figure_cells.items() if column.role == role}
            for role in ("part", "whole", "asked", "rate")
        )
        if key in NATIONAL_QUESTIONS:
            if not parts and all(" av " in whole_cell for whole_cell in wholes.values()):  # "Svar: 2 av 3"
                parts, wholes = wholes, {}
            options = {column.role: cell for column, cell in figure_cells.items() if column.role in ANSWER_WORDS}
            heading = next((column.heading.lower() for column in figure_cells if column.role == "part"), "antal")
            if options and (Gender.ALL not in parts or re.match(f"{_TOTAL}|alla", heading)):
                if self.source is Source.NATIONAL and "%" in "".join(options.values()):
                    raise ParseError("Lägg ihop de högsta svarens andelar i en kolumn, Riket.")
                parts[Gender.ALL] = _sum_answer_counts(key, options)
            is_count = bool(re.search(r"^(?!.*(?:andel|%|procent)).*(?:antal|positiv)", heading))
            wholes = {Gender.ALL: self.answers} | wholes
            return RowFigures(key, parts, wholes, is_count, self.fractions)
        if self.source is Source.NATIONAL:
            share = (parts | rate).get(Gender.ALL, "")
            return RowFigures(key, {Gender.ALL: share}, fractions=self.fractions)
        if rate and not asked_cells:
            self._add_remark("Svarsfrekvensen räknas ut av antalet tillfrågade, som inte står med.")
        whole_cells = asked_cells or (wholes if Gender.ALL in parts else {})
        answers = {Gender.ALL: ""} | wholes | parts
        return RowFigures(key, answers, {Gender.ALL: whole_cells.get(Gender.ALL, "")})


def _require_unambiguous_number(ask: Question) -> None:
    """Reject a number that means one question as an indicator and another on the form."""
    on_form = [question for question in NATIONAL_QUESTIONS.values() if question.group == ask.group]
    if dict[int | None, Question](enumerate(on_form, 1)).get(ask.indicator, ask) is not ask:
        raise ParseError(
            f"Fråga {ask.indicator} på blanketten är inte indikator {ask.indicator}. Skriv frågans "
            "ord, eller kalla kolumnen Indikator."
        )


def _sum_answer_counts(key: str, options: dict[str, str]) -> str:
    """Return "20 av 25" from how many gave each answer."""
    ask = NATIONAL_QUESTIONS[key]
    answer_words = [answer.lower() for answer in ask.answers]
    if unknown_answers := options.keys() - set(answer_words):
        raise ParseError(f"Frågan har inte svaret ”{min(unknown_answers)}”.")
    counts = [values.parse_count(values.normalize_cell(options.get(word, "0"))) for word in answer_words]
    return f"{sum(counts[-ask.positive :])} av {sum(counts)}"
