"""The Word form: its questions as printed, and parsing of a filled-in copy. Pure.

A filled-in form is read by its text alone, since nothing hidden in a file survives every word
processor. A part begins at its title; a table holds questions beside or above their answers, or
rows under its column names. Anything that is not imported is always reported.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import accumulate
from typing import Any

from app.funding.applications.domain import answers, budget, call_form, error_messages
from app.funding.applications.domain.form import BUDGET, Answers, Content, Field, FieldType, Section
from app.funding.applications.domain.states import INHERITING
from app.funding.calls.domain import printed_answers
from app.funding.calls.domain.printed_answers import PrintedRow
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text import cleaning, parsing, skipped_content
from app.kernel.text.rich.apply_edits import fold_line, measure_likeness, reword
from app.kernel.text.rich.stored_text import BLOCKS_SUFFIX, count_characters

SENTENCES = {
    "paper.not_word": ("Bara Word-filer (.docx) kan läsas in. Öppna blanketten och spara den i det formatet."),
    "paper.not_the_form": (
        "Filen har inte blankettens rubriker och frågor. Hämta den tomma blanketten och fyll i "
        "den, eller lägg filen som en bilaga."
    ),
    "paper.other_document": (
        "Filen är inte blanketten, och inget har lästs in. Välj ”Hämta blanketten med era svar” och gör "
        "ändringarna i den filen."
    ),
    "paper.other_application": (
        "Blanketten är hämtad från en annan ansökan, och inget har lästs in. Välj ”Hämta blanketten med era svar” "
        "och gör ändringarna i den filen."
    ),
    "paper.changed": "Ansökan har ändrats sedan ändringarna visades, och inget är sparat. Läs in filen igen.",
    "paper.too_long": "{cause}",
    "paper.empty": "Blanketten är tom. Spara den när den är ifylld, och välj den sparade filen.",
}
OPTIONAL = " (valfritt)"

# Forms that were handed out before the wording changed must still be read.
_RENAMED_LABELS = {"Huvudman för insatsen": "Insatsägare", "Slag": "Typ"}
_FORMER_HELP = (
    "Den organisation som söker och som svarar för pengarna.",
    "De som vi kan fråga, och den som får skriva under för organisationen.",
    "Högst 1 500 tecken. Visas öppet om insatsen beviljas.",
)

Table = Sequence[Sequence[str]]


@dataclass(frozen=True, slots=True)
class Notice:
    """Text in the block before it that the applicant is asked to look at."""

    text: str
    why: str


@dataclass(frozen=True, slots=True)
class Unread:
    """A sentence on something in the file that is no text of its body, such as a footnote."""

    text: str


Block = str | Table | Notice | Unread
"""A paragraph, a table as the texts of its cells, or a notice about them or about the file."""

_AMOUNT = Field("ore", "Belopp i kronor", FieldType.WHOLE)
_KEYS = {"period", "year", "financier"}  # rows are put together by these: half of one is another
_ALIKE = 0.3  # the share of common words that makes a text an edit of the earlier one
_BUDGET_HELP = {
    "costs": "En rad för varje kostnad och år eller fas. Summor räknas ut när blanketten läses in.",
    "financing": "Egna medel, andra finansiärer och bidrag i annat än pengar.",
    "applied": "Vad ni söker, kalenderår för kalenderår.",
}


def list_printed_pages(form: call_form.TailoredForm, places: Sequence[str]) -> tuple[Section, ...]:
    """List the pages with all choices and columns spelt out; ``places`` are kommuner."""
    return tuple(
        replace(page, fields=tuple(_expand_question(page, question, places) for question in page.fields))
        for page in call_form.list_sections(form)
    )


def _expand_question(page: Section, question: Field, places: Sequence[str]) -> Field:
    """Spell out a question's choices or budget columns; omit extension and change."""
    if page.key == BUDGET:
        return replace(question, fields=_get_budget_columns(question), help=_BUDGET_HELP[question.name])
    if question.sort is FieldType.YES_NO:
        return replace(question, choices=answers.YES_NO_WORDS)
    if question.sort is FieldType.MUNICIPALITIES and places:
        return replace(question, sort=FieldType.CHOICES, choices={name: name for name in places})
    if question.name == "kind":
        kinds = (question.choices or {}).items()
        return replace(question, choices={key: label for key, label in kinds if key not in INHERITING})
    return question


def _get_budget_columns(table: Field) -> tuple[Field, ...]:
    return {
        "costs": (
            Field("category", "Slag", FieldType.CHOICE, choices=table.choices),
            Field("text", "Vad kostnaden är", FieldType.LINE, required=False, limit=answers.COST_TEXT.limit),
            Field("financier", "Betalas av", FieldType.LINE, required=False),
            Field("period", "År eller fas", FieldType.LINE),
            _AMOUNT,
        ),
        "financing": (
            answers.FINANCIER,
            Field("form", "Form", FieldType.CHOICE, choices=budget.FINANCING_FORMS),
            _AMOUNT,
        ),
        "applied": (Field("year", "År", FieldType.LINE), _AMOUNT),
    }[table.name]


@dataclass(frozen=True, slots=True)
class ImportNote:
    """Something that was skipped or guessed in an import: its page, where, and why."""

    key: str
    where: str
    why: str


@dataclass(slots=True)
class FormImport:
    """The complete answers of each page that the file answers, and notes on the rest."""

    content: dict[str, dict[str, Any]] = field(default_factory=dict)
    # What was skipped or guessed.
    left: list[ImportNote] = field(default_factory=list)


def map_answer_texts(pages: Sequence[Section], blocks: Iterable[Block]) -> dict[str, str]:
    """Return what is written under each question that the file has, by "page.name", in a form for comparing."""
    readers = {_normalise(page.title): _PageReader(page, [], {}, wanted=()) for page in pages}
    reader = None
    for block in blocks:
        if isinstance(block, str):
            reader = readers.get(_normalise(block), reader)
        elif reader and not isinstance(block, Notice | Unread):
            reader.read_table(block, ())
    return {path: "\n".join(lines) for reader in readers.values() for path, lines in reader.lines.items()}


def is_other_document(pages: Sequence[Section], blocks: Iterable[Block], texts: Collection[str]) -> bool:
    """Say whether the long questions are headings and not boxes, as in the application's own Word file."""
    long = {f"{page.key}.{each.name}": each for page in pages for each in page.fields if each.sort is FieldType.TEXT}
    labels = {_normalise_label(question.label) for question in long.values()} - {
        _normalise(page.title) for page in pages
    }
    return long.keys().isdisjoint(texts) and any(
        isinstance(each, str) and _normalise(each) in labels for each in blocks
    )


def parse_filled_form(
    pages: Sequence[Section],
    filled: Iterable[Block],
    *,
    blank: Iterable[Block],
    before: Content,
    wanted: Collection[str] | None = None,
) -> FormImport:
    """Parse a filled-in form, and overlay its answers on those in ``before``.

    ``blank`` is the empty form: text that it also has was not written by the applicant. ``wanted`` limits the
    reading to some questions, by "page.name"; one of those that is empty in the file loses its answer.

    Raises:
        DomainError: on ``file``: ``paper.not_the_form``, ``paper.empty``.
    """
    form_import = FormImport()
    readers = {
        _normalise(page.title): _PageReader(page, form_import.left, before.get(page.key, {}), wanted) for page in pages
    }
    blank = list(blank)
    template_lines = {"", *readers, *map(_normalise, [*_iter_lines(blank), *_FORMER_HELP])}
    current_reader = None
    for block in (
        candidate for candidate in filled if not (isinstance(candidate, Notice | Unread) and candidate in blank)
    ):
        current_reader = readers.get(_normalise(block), current_reader) if isinstance(block, str) else current_reader
        if isinstance(block, Unread):
            form_import.left.append(ImportNote(pages[0].key, skipped_content.HEADING, block.text))
        elif isinstance(block, Notice):
            (current_reader or next(iter(readers.values()))).add_note(_quote(block.text), block.why)
        elif current_reader and not isinstance(block, str):
            current_reader.read_table(block, template_lines)
        elif text := _quote_applicant_text(_iter_lines([block]), template_lines):
            (current_reader or next(iter(readers.values()))).add_note(text, "Texten står utanför svarsrutorna.")
    if not any(reader.recognised for reader in readers.values()):
        raise DomainError("paper.not_the_form", field="file")
    for reader in readers.values():
        reader.clear_emptied()
        if (answers := reader.overlay()) is not None:
            form_import.content[reader.page.key] = answers
    is_written = any(lines for reader in readers.values() for lines in reader.lines.values())
    if not (form_import.content or form_import.left or (is_written and wanted is not None)):
        raise DomainError("paper.empty", field="file")
    return form_import


def _iter_lines(blocks: Iterable[Block]) -> Iterator[str]:
    for block in blocks:
        if isinstance(block, str):
            yield from block.splitlines()
        elif not isinstance(block, Notice | Unread):
            yield from (line for row in block for cell in row for line in cell.splitlines())


def _quote_applicant_text(lines: Iterable[str], template_lines: Collection[str]) -> str:
    """Quote the lines that the blank form does not have; empty if there are none."""
    text = " ".join(line for line in lines if _normalise(line) not in template_lines)
    return _quote(text) if text else ""


@dataclass(slots=True)
class _PageReader:
    """Collects the answers of one form page while the file is read."""

    page: Section
    notes: list[ImportNote]
    before: Answers
    wanted: Collection[str] | None
    answers: dict[str, Any] = field(default_factory=dict)
    # What is written under each question, by "page.name".
    lines: dict[str, list[str]] = field(default_factory=dict)
    # The file has at least one of this page's questions.
    recognised: bool = False

    def add_note(self, where: str, why: str) -> None:
        self.notes.append(ImportNote(self.page.key, f"{self.page.title}: {where}", why))

    def _keep_lines(self, question: Field, lines: Iterable[str]) -> bool:
        """Keep what is written under a question, and say whether it is to be read."""
        path = f"{self.page.key}.{question.name}"
        untouched = {_normalise(f"{_BOX} {label}") for label in (question.choices or {}).values()}
        written = (line for line in lines if _normalise(line).strip("-") and _normalise(line) not in untouched)
        self.lines.setdefault(path, []).extend(map(fold_line, written))
        return self.wanted is None or path in self.wanted

    def clear_emptied(self) -> None:
        for question in self.page.fields:
            path = f"{self.page.key}.{question.name}"
            if path in (self.wanted or ()) and self.lines.get(path) == []:
                self.answers[question.name] = None

    def read_table(self, table: Table, template_lines: Collection[str]) -> None:
        """Read the answers in one table: rows under headings, or question and answer pairs."""
        headings = [_normalise_label(cell) for cell in table[0]]
        for question in self.page.fields:
            if headings == [_normalise_label(column.label) for column in question.fields]:
                self._read_rows(question, table[1:])
                return
        if len(headings) == 1:  # the question above its answer
            table = [[cell for row in table for cell in row]]
        for label, *cells in table:
            self._read_answer(label, "\n".join(cells).strip(" \n"), template_lines)

    def _read_answer(self, label: str, text: str, template_lines: Collection[str]) -> None:
        """Store one question's answer, noting stray, unticked or duplicate text."""
        question_by_label = {
            _normalise_label(candidate.label): candidate for candidate in self.page.fields if not candidate.fields
        }
        question = question_by_label.get(_normalise_label(label))
        self.recognised |= question is not None
        marked = _list_marked_lines(text, question.choices if question else None)
        if question or not marked:
            lines = label.strip().splitlines()[1 if question else 0 :]
            if applicant_text := _quote_applicant_text(lines, template_lines):
                self.add_note(applicant_text, "Texten står i frågans ruta, inte i svarsrutan.")
        if question and not self._keep_lines(question, text.splitlines()):
            return
        if question and question.choices:
            unticked = [line for line in text.splitlines() if line not in marked]
            expected_lines = {
                *template_lines,
                *(_normalise(f"{_BOX} {choice_label}") for choice_label in question.choices.values()),
            }
            if applicant_text := _quote_applicant_text(unticked, expected_lines):
                self.add_note(question.label, f"{applicant_text} är inte ikryssat, och är inte med.")
        if not marked:
            return
        if question is None:
            self.add_note(_quote(label), "Frågan eller tabellen finns inte i den här ansökan.")
        elif question.name in self.answers:
            self.add_note(question.label, "Frågan är besvarad två gånger. Det första svaret är med.")
        else:
            self.answers |= self._reword(question, text) or self._parse_value(question, text.strip(), question.label)

    def _reword(self, question: Field, text: str) -> dict[str, Any]:
        """Return an edited running text with the look that it has in Klubba; {} for any other answer."""
        if question.sort is not FieldType.TEXT or question.is_list:
            return {}
        earlier = printed_answers.read_running_text(question, self.before)
        shares_line = not set(map(fold_line, earlier.split("\n"))).isdisjoint(
            filter(None, map(fold_line, text.split("\n")))
        )
        if not shares_line and measure_likeness(earlier, text) < _ALIKE:
            return {}
        reworded = reword(earlier, text.splitlines(), has_all_labels=True)
        return {question.name: reworded} if count_characters(reworded) <= question.limit else {}

    def _read_rows(self, question: Field, rows: Table) -> None:
        """Store a table's rows, skipping empty ones and the budget's sum rows."""
        self.recognised = True
        if not self._keep_lines(question, map(_fold_row, rows)):
            return
        printed = {_fold_row(row.cells): row for row in printed_answers.list_printed_rows(question, self.before)}
        edited = [printed[text] for text in printed if text not in set(map(_fold_row, rows))]
        for number, cells in enumerate(rows, start=1):
            where = f"{question.label}, rad {number}"
            if unchanged := printed.get(_fold_row(cells)):
                self.answers.setdefault(question.name, []).append(unchanged.values)
                continue
            if self.page.key == BUDGET and _SUM.match(_normalise(" ".join(cells))):
                row_description = f"{_quote(next(filter(str.strip, cells)))} ({_first_line(cells[-1])})"
                if not re.search(r"\d", cells[-1]):
                    continue
                if _is_subtotal(cells[-1], self.answers.get(question.name, [])):
                    self.add_note(where, f"{row_description} är en summa av raderna ovanför, och är inte med.")
                    continue
                where = f"{where}, {row_description}"
            if "".join(cells).strip() and (row := self._parse_row(question.fields, cells, where, edited)):
                self.answers.setdefault(question.name, []).append(row)

    def _parse_row(
        self, columns: Sequence[Field], cells: Sequence[str], where: str, edited: Sequence[PrintedRow]
    ) -> dict[str, Any]:
        """Parse a row; empty, with a note, if it is misshapen or a partial budget row.

        A cell that reads as in one of the ``edited`` rows keeps its stored value.
        """
        is_budget = self.page.key == BUDGET
        if len(cells) != len(columns):
            self.add_note(where, "Raden har fler eller färre rutor än tabellen har kolumner.")
            return {}
        row: dict[str, Any] = {}
        for index, (column, cell) in enumerate(zip(columns, cells, strict=True)):
            same = (each.values for each in edited if cell.strip() and fold_line(each.cells[index]) == fold_line(cell))
            if earlier := next(same, None):
                row[column.name] = earlier[column.name]
            else:
                row |= self._parse_value(column, cell.strip(), f"{where}, {column.label}")
        if is_budget and columns[0].name == "category" and row.keys() >= {"period", "ore"}:
            row = self._with_category(row, columns[0].choices or {}, cells[0].strip(), where)
        missing_labels = [
            f"”{candidate.label}”" for candidate in columns if candidate.required and candidate.name not in row
        ]
        if is_budget and missing_labels:  # a budget keeps no half rows
            amount = f" Beloppet är {format_kronor(row['ore'])}." if "ore" in row else ""
            self.add_note(where, f"Raden är inte med, eftersom {' och '.join(missing_labels)} saknas.{amount}")
            return {}
        return row

    def _with_category(
        self, row: dict[str, Any], categories: Mapping[str, str], category_text: str, where: str
    ) -> dict[str, Any]:
        """Give a cost a category so its amount is kept: the row above's, or the last one."""
        if "category" in row:
            return row
        earlier_costs = self.answers.get("costs")
        category = earlier_costs[-1]["category"] if earlier_costs and not category_text else list(categories)[-1]
        self.add_note(where, f"Raden är med, som ”{categories[category]}”. Ändra slaget om det är fel.")
        return {"text": _join_lines(category_text), **row, "category": category}

    def _parse_value(self, question: Field, text: str, where: str) -> dict[str, Any]:
        """Parse a cell to ``{name: value}`` or {}; note truncation, guesses and errors."""
        is_text = question.sort in {FieldType.TEXT, FieldType.LINE} and question.name not in _KEYS
        if (
            is_text
            and len(full_text := cleaning.clean_text(_READERS.get(question.sort, _join_lines)(text))) > question.limit
        ):
            text = _truncate(full_text, question.limit)
            length_note = f"Svaret är {len(full_text)} tecken och får vara högst {question.limit}."
            self.add_note(where, (f"{length_note} Början är med. Korta svaret, och ta bort {answers.TRUNCATION_MARK}."))
        try:
            value = _parse_answer(question, text) if _normalise(text).strip("-–—") else None
        except parsing.ParseError as error:
            self.add_note(where, str(error))
            return {}
        if question.choices and value:
            for entered, key in _list_guesses(question.choices, text):
                guess = f"{_quote(entered)} har lästs som ”{question.choices[key]}”."
                self.add_note(where, f"{guess} Ändra svaret om det är fel.")
        return {} if value is None else {question.name: value}

    def overlay(self) -> dict[str, Any] | None:
        """Overlay the parsed answers on the earlier ones, dropping any that cause errors."""
        if not self.answers:
            return None
        before = {
            name: value for name, value in self.before.items() if name.removesuffix(BLOCKS_SUFFIX) not in self.answers
        }
        parsed = self.answers | (
            _pivot_costs(self.answers["costs"] or (), self.before) if "costs" in self.answers else {}
        )
        merged, errors = answers.parse_answers(
            self.page, {**before, **parsed}, answers.list_personal_numbers(self.before)
        )
        if not errors:
            return merged
        name = "costs" if errors[0].path[0] == "periods" else str(errors[0].path[0])
        if name not in self.answers:
            self.add_note("hela delen", f"Svaren går inte ihop med det som redan står. {errors[0].text}")
            return None
        self.add_note(next(question.label for question in self.page.fields if question.name == name), errors[0].text)
        del self.answers[name]
        return self.overlay()


def _is_subtotal(amount: str, above: Sequence[Answers]) -> bool:
    """Say whether an amount is the sum of the nearest rows, or of one period, kind or payer."""
    try:
        ore = parsing.parse_ore(amount)
    except parsing.ParseError:
        return False
    above = [row for row in above if "ore" in row]
    groups = sum_by_key(((column, row[column]), row["ore"]) for row in above for column in row.keys() - {"ore"})
    return ore in {0, *accumulate(row["ore"] for row in reversed(above)), *groups.values()}


def _fold_row(cells: Iterable[str]) -> str:
    return "\t".join(" ".join(cleaning.fold_for_search(cell).split()) for cell in cells)


def _pivot_costs(rows: Sequence[Answers], before: Answers) -> dict[str, Any]:
    """Pivot rows of one amount each into budget costs with a column per period.

    The earlier periods keep their order, and one that had no amount, and so no row, stays.
    """
    costs: dict[tuple[str, str, str], dict[str, int]] = {}
    for row in rows:
        cost_key = (row["category"], row.get("text", ""), budget.parse_financier(row.get("financier", "")))
        amounts = costs.setdefault(cost_key, {})
        if "ore" in row:
            amounts[row["period"]] = amounts.get(row["period"], 0) + row["ore"]
    periods = list(dict.fromkeys(row["period"] for row in rows if "ore" in row))
    printed = {period for cost in before.get("costs", ()) for period in cost["amounts"]}
    kept = [period for period in before.get("periods", ()) if period in periods or period not in printed]
    return {
        "periods": kept if set(periods) <= set(kept) else periods,
        "costs": [
            {"category": category, "text": text, "financier": payer, "amounts": amounts}
            for (category, text, payer), amounts in costs.items()
        ],
    }


def _truncate(text: str, limit: int) -> str:
    """Cut text between words to the limit, and mark it so it cannot be submitted as is."""
    prefix = text[: limit - len(answers.TRUNCATION_MARK) - 1]
    return f"{prefix.rpartition(' ')[0].rstrip() or prefix} {answers.TRUNCATION_MARK}"


def _join_lines(text: str) -> str:
    return ", ".join(filter(None, (" ".join(line.split()).rstrip(",") for line in text.splitlines())))


_READERS: Mapping[FieldType, Callable[[str], Any]] = {
    FieldType.TEXT: str,
    FieldType.DAY: lambda text: parsing.parse_date(text).isoformat(),
    FieldType.WHOLE: parsing.parse_integer,
    FieldType.EURO: parsing.parse_euro,
    FieldType.MUNICIPALITIES: lambda text: re.split(r"[,;\n]| och ", text),
}


def _parse_answer(question: Field, text: str) -> Any:
    """Parse an answer's text to its stored form; raises ParseError with the cause."""
    if question is _AMOUNT:
        return parsing.parse_ore(text)
    if question.choices:
        marked = _list_marked_lines(text, question.choices)
        chosen_keys = (key for line in marked for _, key in _match_choices(question.choices, line))
        chosen = list(dict.fromkeys(chosen_keys))
        if question.sort is FieldType.CHOICES:
            return chosen
        if len(chosen) != 1:
            message = "Välj ett av alternativen, och bara ett."
            raise parsing.ParseError(message)
        return chosen[0]
    errors = error_messages.AnswerErrorList()
    value = answers.parse_answer(question, _READERS.get(question.sort, _join_lines)(text), (), errors)
    if errors:
        raise parsing.ParseError(errors[0].text)
    return value


_BOX = "☐"
_CROSS = re.compile(r"[☒☑✓✔✗✘×]|[\[(]x[\])]|^[\s☐]*x\b|\bx\s*$", re.IGNORECASE)
_LIST = re.compile(r"[,;/+&]| och | samt ")
_SUM = re.compile(r"(summa|totalt?|s:a)\b")  # only proposes a sum; the amounts decide
_MAX_QUOTE_LENGTH = 60  # characters


def _list_marked_lines(text: str, choices: Mapping[str, str] | None) -> list[str]:
    """Return the lines that are ticked, or written without a box."""
    untouched = {"", *(_normalise(f"{_BOX} {label}") for label in (choices or {}).values())}
    lines = (line for line in text.splitlines() if _normalise(line) not in untouched)
    return [line for line in lines if _BOX not in line or _CROSS.search(line)]


def _match_choices(choices: Mapping[str, str], line: str) -> list[tuple[str, str]]:
    """Return (text, key) for the choice on a line, or each one listed: "Norsjö och Malå"."""
    try:
        return [(line, _match_choice(choices, line))]
    except parsing.ParseError:
        parts = [part for part in _LIST.split(line) if part.strip()]
        if len(parts) <= 1:
            raise
        return [(part, _match_choice(choices, part)) for part in parts]


def _list_guesses(choices: Mapping[str, str], text: str) -> list[tuple[str, str]]:
    """Return (text, key) for the choices that were matched by only part of their label."""
    chosen = (pair for line in _list_marked_lines(text, choices) for pair in _match_choices(choices, line))
    return [(entered, key) for entered, key in chosen if not _is_exact(entered, choices[key])]


def _strip_marks(line: str) -> str:
    return cleaning.strip_list_marker(_normalise(_CROSS.sub("", line, count=1).replace(_BOX, "")))


def _is_exact(line: str, alternative: str) -> bool:
    return _normalise(alternative) in {_strip_marks(line), _normalise(line)}


def _is_abbreviation(entered: str, alternative: str) -> bool:
    """Return whether text abbreviates a choice's label.

    A word may be cut short. A number must be whole and first: 18 is not "Under 18".
    """
    if re.search(r"\d", entered):
        end = r"(?![ ,.]?\d)" if entered[-1].isdecimal() else ""
        return re.match(re.escape(entered) + end, alternative) is not None
    return f" {entered}" in f" {alternative}"


def _match_choice(choices: Mapping[str, str], line: str) -> str:
    """Return the key of the one choice that a line equals or abbreviates."""
    entered = _strip_marks(line)
    exact_keys = [key for key, label in choices.items() if _is_exact(line, label)]
    candidates = exact_keys or [key for key, label in choices.items() if _is_abbreviation(entered, _normalise(label))]
    if len(candidates) != 1:
        message = f"{_quote(line)} är inget av alternativen: {'; '.join(choices.values())}."
        raise parsing.ParseError(message)
    return candidates[0]


def _normalise(text: str) -> str:
    return " ".join(cleaning.fold_for_search(text).casefold().split())


def _first_line(text: str) -> str:
    return text.strip().partition("\n")[0]


def _normalise_label(cell: str) -> str:
    """Normalise a cell's first line, dropping "(valfritt)" and updating old labels."""
    label = _normalise(_first_line(cell)).replace(OPTIONAL, "")
    return next((_normalise(new) for old, new in _RENAMED_LABELS.items() if _normalise(old) == label), label)


def _quote(text: str) -> str:
    """Return the text's first line in Swedish quotation marks, cut to 60 characters."""
    line = _first_line(text)
    return f"”{line[:_MAX_QUOTE_LENGTH]}{'…' if len(line) > _MAX_QUOTE_LENGTH else ''}”"
