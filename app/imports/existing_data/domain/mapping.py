"""Map a file's columns and statuses to meanings: suggested, then user-confirmed. Pure."""

import re
import zlib
from collections.abc import Container, Mapping
from dataclasses import dataclass, field, replace

from app.imports.existing_data.domain.headers import Synonyms, TableHeader, find_header, is_known_column_name
from app.imports.existing_data.domain.origins import Layout
from app.imports.existing_data.domain.source import SourceCell, SourceLine, SourceTable, comparison_key
from app.imports.existing_data.domain.unread import Usage
from app.kernel.core.clock import today
from app.kernel.text.cleaning import clean_line

NOT_READ = "none"
BY_CONTENT = "auto"
_SELF_EVIDENT = {"email", "telephone", "mobile", "amount", "state", "direction"}  # checked by value
_SAMPLES = 3
_FIRST_YEAR = 2004  # of lag (2003:1210)
_YEARS_AHEAD = 3
_SAMPLE_LENGTH = 60


@dataclass(slots=True)
class Choice:
    """A column or distinct status and its assigned meaning; "" while unknown."""

    id: str
    topic: str  # what sort of status it is, or the sheets that have the column
    text: str
    options: dict[str, str]
    meaning: str
    samples: list[str] = field(default_factory=list)  # of a column
    table: str = ""  # shared by the columns of tables with the same head; empty for a status
    doubt: str = ""
    required: bool = False  # the page saves nothing until it has a meaning

    def find_option(self, answer: str) -> str:
        """Return the code of the option that has this code or label, or ""."""
        for code, label in self.options.items():
            if comparison_key(answer) in {comparison_key(code), comparison_key(label)}:
                return code
        return ""


class Mapper(Layout):
    """Applies a person's answers to a reader's suggestions, and keeps both for the page.

    An answer is keyed by its choice's id or, from the command, by ``comparison_key`` of the
    choice's text. It is the code or the label of an option.
    """

    def __init__(self, answers: Mapping[str, str] | None = None) -> None:
        super().__init__()
        self.answers = answers or {}
        self.remarks: list[str] = []  # warnings about the whole file
        self._choices: dict[str, Choice] = {}
        self._columns: dict[str, list[SourceCell]] = {}  # by the choice's id
        self._tables: dict[str, list[TableHeader]] = {}

    def ask(
        self, topic: str, text: str, options: Mapping[str, str], suggestion: str = "", *, required: bool = False
    ) -> str:
        """Register a status as a choice and return its meaning, or "" if there is none yet."""
        choice_id = _make_id(topic, comparison_key(text))
        if choice_id not in self._choices:
            choice = Choice(choice_id, topic, clean_line(text), dict(options), "", required=required)
            choice.meaning = self._get_answer(choice) or suggestion
            self._choices[choice_id] = choice
        return self._choices[choice_id].meaning

    def ask_year(self, suggestion: int | None = None) -> int | None:
        """Ask once for the year of everything in the file that lacks one."""
        years = {*range(_FIRST_YEAR, today().year + _YEARS_AHEAD), *filter(None, [suggestion])}
        options = {str(year): str(year) for year in sorted(years, reverse=True)}
        answer = self.ask("Uppgifter utan årtal", "År", options, str(suggestion or ""))
        return int(answer) if answer else None

    def list_questions(self) -> list[str]:
        """List the texts that have been asked about, other than the names of columns."""
        return [choice.text for choice in self._choices.values() if not choice.table]

    def _get_answer(self, choice: Choice) -> str:
        return choice.find_option(self.answers.get(choice.id) or self.answers.get(comparison_key(choice.text), ""))

    def map_columns(
        self,
        table: SourceTable,
        head: TableHeader | None,
        column_synonyms: Synonyms,
        *,
        names: Mapping[int, str] | None = None,
        years: Mapping[str, str] | None = None,
        guesses: Container[int] = (),
    ) -> TableHeader | None:
        """Return the detected header with the user's column choices applied.

        A table in which the reader found no head is offered too, and gets one if it is answered.
        ``names`` replaces the names in the head's row, ``years`` adds options, and the
        columns in ``guesses`` are marked until they are answered.
        """
        offered = head or _guess_header(table, column_synonyms)
        if offered is None:
            return None
        options = {meaning: words[0][0].upper() + words[0][1:] for meaning, words in column_synonyms.items()}
        choices = self._list_choices(offered, {NOT_READ: "Läses inte in", **(years or {}), **options}, names or {})
        answers = {n: answer for n, choice in choices.items() if (answer := self._get_answer(choice))}
        meanings = {n: meaning for meaning, n in offered.columns.items() if meaning not in answers.values()}
        meanings |= {n: str(year) for n, year in offered.years.items()} | answers
        columns = {meaning: n for n, meaning in sorted(meanings.items(), reverse=True) if meaning in column_synonyms}
        for n, choice in choices.items():
            meaning = meanings.get(n, NOT_READ)
            choice.meaning = meaning if columns.get(meaning, n) == n else NOT_READ
            name = offered.line.at(n).text
            depends_on_name = choice.meaning in column_synonyms.keys() - _SELF_EVIDENT
            is_inexact = depends_on_name and not is_known_column_name(name, column_synonyms)
            if n not in answers and (is_inexact or n in guesses):
                choice.doubt = f"Kolumnen ”{choice.text}” läses som {choice.options[meaning]}."
        if head is None and not answers:
            return None
        if len(meanings) > 1:
            others = {line.number for line in (*offered.above, *offered.below)}
            self.skip_cells(cell for line in table.lines if line.number not in others for cell in line.cells)
        unread = {n for n, answer in answers.items() if answer == NOT_READ}
        below = (_blank_columns(line, unread) for line in offered.below)
        return replace(
            offered,
            columns=columns,
            years={n: int(meaning) for n, meaning in meanings.items() if meaning.isdecimal()},
            below=tuple(line for line in below if line.filled),
        )

    def _list_choices(
        self, head: TableHeader, options: Mapping[str, str], names: Mapping[int, str]
    ) -> dict[int, Choice]:
        """Register and return a choice per filled column, shared by identical headers."""
        table_id = _make_id(*head.line.filled, *names.values())
        self._tables.setdefault(table_id, []).append(head)
        choices = {}
        for n in range(max((len(line.cells) for line in head.below), default=0)):
            if cells := [line.at(n) for line in head.below if line.at(n).text]:
                name = clean_line(names.get(n) or head.line.at(n).text) or f"Kolumn {n + 1}"
                choice = Choice(_make_id(table_id, str(n)), "", name, dict(options), "", table=table_id)
                choices[n] = self._choices.setdefault(choice.id, choice)
                choices[n].options |= options
                self._columns.setdefault(choice.id, []).extend(cells)
                self.column_names |= {cell.origin: name for cell in cells}
        return choices

    def list_choices(self, usage: Usage) -> list[Choice]:
        """List the column and status choices with samples; call this after parsing.

        Tables that were read as text need no mapping and are skipped.
        """
        choices = []
        for choice in self._choices.values():
            heads = self._tables.get(choice.table, [])
            if heads and all(_is_read_as_text(head, usage) for head in heads):
                continue
            if cells := self._columns.get(choice.id):
                choice.topic = ", ".join(dict.fromkeys(head.table.name for head in heads))
                texts = dict.fromkeys(clean_line(cell.text)[:_SAMPLE_LENGTH] for cell in cells[:50])
                choice.samples = list(texts)[:_SAMPLES]
                if choice.meaning == NOT_READ and any(cell.origin in usage.cells for cell in cells):
                    choice.meaning = BY_CONTENT
                    choice.options = {BY_CONTENT: "Läses efter innehållet", **choice.options}
            choices.append(choice)
        return choices


def _is_read_as_text(head: TableHeader, usage: Usage) -> bool:
    return not any(map(usage.is_used, head.below)) and any(usage.has_text(line.text) for line in head.below)


def _make_id(*parts: str) -> str:
    return f"val-{zlib.crc32(repr(parts).encode()):08x}"


def _blank_columns(line: SourceLine, columns: set[int]) -> SourceLine:
    cells = (SourceCell() if n in columns else cell for n, cell in enumerate(line.cells))
    return replace(line, cells=tuple(cells)) if columns else line


def _guess_header(table: SourceTable, column_synonyms: Synonyms) -> TableHeader | None:
    """Guess that the first of the widest rows is the header, unless it looks like data."""
    widest = max(table.lines, key=lambda line: len(line.filled), default=None)
    if widest is None or not widest.filled[1:]:
        return None
    head = find_header(table, column_synonyms, min_columns=1)
    if head and head.line.filled[1:] and not _holds_data(head.line):
        return head
    start = next(n for n, line in enumerate(table.lines) if len(line.filled) > len(widest.filled) / 2)
    line = SourceLine(0, ()) if _holds_data(table.lines[start]) else table.lines[start]
    return TableHeader(table, line, {}, table.lines[:start], table.lines[start + bool(line.cells) :])


def _holds_data(line: SourceLine) -> bool:
    return re.search(r"@|\d[-/ .]\d|\d{5}", line.text) is not None
