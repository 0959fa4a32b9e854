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

from app.funding.applications.domain import INHERITING, answers, budget, refusals, tailoring
from app.funding.applications.domain.form import BUDGET, Answers, Content, Field, Section, Sort
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text import cleaning, parsing, unread

SENTENCES = {
    "paper.not_word": (
        "Bara Word-filer (.docx) kan läsas in. Öppna blanketten och spara den i det formatet."
    ),
    "paper.not_the_form": (
        "Filen har inte blankettens rubriker och frågor. Hämta den tomma blanketten och fyll i "
        "den, eller lägg filen som en bilaga."
    ),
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

_AMOUNT = Field("ore", "Belopp i kronor", Sort.WHOLE)
_KEYS = {"period", "year", "financier"}  # rows are put together by these: half of one is another
_BUDGET_HELP = {
    "costs": "En rad för varje kostnad och år eller fas. Summor räknas ut när blanketten läses in.",
    "financing": "Egna medel, andra finansiärer och bidrag i annat än pengar.",
    "applied": "Vad ni söker, kalenderår för kalenderår.",
}


def printed(form: tailoring.TailoredForm, places: Sequence[str]) -> tuple[Section, ...]:
    """List the pages with all choices and columns spelt out; ``places`` are kommuner."""
    return tuple(
        replace(page, fields=tuple(_printed(page, one, places) for one in page.fields))
        for page in tailoring.sections(form)
    )


def _printed(page: Section, question: Field, places: Sequence[str]) -> Field:
    if page.key == BUDGET:
        return replace(question, fields=_columns(question), help=_BUDGET_HELP[question.name])
    if question.sort is Sort.YES_NO:
        return replace(question, choices=answers.YES_NO_WORDS)
    if question.sort is Sort.MUNICIPALITIES and places:
        return replace(question, sort=Sort.CHOICES, choices={name: name for name in places})
    if question.name == "kind":
        kinds = (question.choices or {}).items()
        return replace(question, choices={key: one for key, one in kinds if key not in INHERITING})
    return question


def _columns(table: Field) -> tuple[Field, ...]:
    return {
        "costs": (
            Field("category", "Slag", Sort.CHOICE, choices=table.choices),
            Field(
                "text",
                "Vad kostnaden är",
                Sort.LINE,
                required=False,
                limit=answers.COST_TEXT.limit,
            ),
            Field("financier", "Betalas av", Sort.LINE, required=False),
            Field("period", "År eller fas", Sort.LINE),
            _AMOUNT,
        ),
        "financing": (
            answers.FINANCIER,
            Field("form", "Form", Sort.CHOICE, choices=budget.FINANCING_FORMS),
            _AMOUNT,
        ),
        "applied": (Field("year", "År", Sort.LINE), _AMOUNT),
    }[table.name]


@dataclass(frozen=True, slots=True)
class Left:
    """Something that was skipped or guessed in an import: its page, where, and why."""

    key: str
    where: str
    why: str


@dataclass(slots=True)
class Brought:
    """The complete answers of each page that the file answers, and notes on the rest."""

    content: dict[str, dict[str, Any]] = field(default_factory=dict)
    left: list[Left] = field(default_factory=list)


def bring_in(
    pages: Sequence[Section], filled: Iterable[Block], *, blank: Iterable[Block], before: Content
) -> Brought:
    """Parse a filled-in form, and overlay its answers on those in ``before``.

    ``blank`` is the empty form: text that it also has was not written by the applicant.

    Raises:
        DomainError: on ``file``: ``paper.not_the_form``, ``paper.empty``.
    """
    found = Brought()
    parts = {_plain(page.title): _Part(page, found.left) for page in pages}
    blank = list(blank)
    ours = {"", *parts, *map(_plain, [*_iter_lines(blank), *_FORMER_HELP])}
    part = None
    for block in (b for b in filled if not (isinstance(b, Notice | Unread) and b in blank)):
        part = parts.get(_plain(block), part) if isinstance(block, str) else part
        if isinstance(block, Unread):
            found.left.append(Left(pages[0].key, unread.HEADING, block.text))
        elif isinstance(block, Notice):
            (part or next(iter(parts.values()))).leave(_quoted(block.text), block.why)
        elif part and not isinstance(block, str):
            part.read(block, ours)
        elif text := _find_own_text(_iter_lines([block]), ours):
            (part or next(iter(parts.values()))).leave(text, "Texten står utanför svarsrutorna.")
    if not any(one.recognised for one in parts.values()):
        raise DomainError("paper.not_the_form", field="file")
    for one in parts.values():
        if answers := one.laid_over(before.get(one.page.key, {})):
            found.content[one.page.key] = answers
    if not found.content and not found.left:
        raise DomainError("paper.empty", field="file")
    return found


def _iter_lines(blocks: Iterable[Block]) -> Iterator[str]:
    for block in blocks:
        if isinstance(block, str):
            yield from block.splitlines()
        elif not isinstance(block, Notice | Unread):
            yield from (line for row in block for cell in row for line in cell.splitlines())


def _find_own_text(lines: Iterable[str], ours: Collection[str]) -> str:
    """Quote the lines that the blank form does not have; empty if there are none."""
    text = " ".join(line for line in lines if _plain(line) not in ours)
    return _quoted(text) if text else ""


@dataclass(slots=True)
class _Part:
    """Collects the answers of one form page while the file is read."""

    page: Section
    left: list[Left]
    given: dict[str, Any] = field(default_factory=dict)
    recognised: bool = False

    def leave(self, where: str, why: str) -> None:
        self.left.append(Left(self.page.key, f"{self.page.title}: {where}", why))

    def read(self, table: Table, ours: Collection[str]) -> None:
        """Read the answers in one table: rows under headings, or question and answer pairs."""
        heads = [_label(cell) for cell in table[0]]
        for question in self.page.fields:
            if heads == [_label(column.label) for column in question.fields]:
                self._rows(question, table[1:])
                return
        if len(heads) == 1:  # the question above its answer
            table = [[cell for row in table for cell in row]]
        for label, *cells in table:
            self._answer(label, "\n".join(cells).strip(), ours)

    def _answer(self, label: str, text: str, ours: Collection[str]) -> None:
        asked = {_label(one.label): one for one in self.page.fields if not one.fields}
        question = asked.get(_label(label))
        self.recognised |= question is not None
        marked = _marked(text, question.choices if question else None)
        if question or not marked:
            lines = label.strip().splitlines()[1 if question else 0 :]
            if own := _find_own_text(lines, ours):
                self.leave(own, "Texten står i frågans ruta, inte i svarsrutan.")
        if question and question.choices:
            unticked = [line for line in text.splitlines() if line not in marked]
            known = {*ours, *(_plain(f"{_BOX} {words}") for words in question.choices.values())}
            if own := _find_own_text(unticked, known):
                self.leave(question.label, f"{own} är inte ikryssat, och är inte med.")
        if not marked:
            return
        if question is None:
            self.leave(_quoted(label), "Frågan eller tabellen finns inte i den här ansökan.")
        elif question.name in self.given:
            self.leave(question.label, "Frågan är besvarad två gånger. Det första svaret är med.")
        else:
            self.given |= self._value(question, text, question.label)

    def _rows(self, question: Field, rows: Table) -> None:
        self.recognised = True
        for number, cells in enumerate(rows, start=1):
            where = f"{question.label}, rad {number}"
            if self.page.key == BUDGET and _SUM.match(_plain(" ".join(cells))):
                called = f"{_quoted(next(filter(str.strip, cells)))} ({_first_line(cells[-1])})"
                if not re.search(r"\d", cells[-1]):
                    continue
                if _is_sum(cells[-1], self.given.get(question.name, [])):
                    self.leave(where, f"{called} är en summa av raderna ovanför, och är inte med.")
                    continue
                where = f"{where}, {called}"
            if "".join(cells).strip() and (row := self._row(question.fields, cells, where)):
                self.given.setdefault(question.name, []).append(row)

    def _row(self, columns: Sequence[Field], cells: Sequence[str], where: str) -> dict[str, Any]:
        is_money = self.page.key == BUDGET
        if len(cells) != len(columns):
            self.leave(where, "Raden har fler eller färre rutor än tabellen har kolumner.")
            return {}
        row: dict[str, Any] = {}
        for column, cell in zip(columns, cells, strict=True):
            row |= self._value(column, cell.strip(), f"{where}, {column.label}")
        if is_money and columns[0].name == "category" and row.keys() >= {"period", "ore"}:
            row = self._with_category(row, columns[0].choices or {}, cells[0].strip(), where)
        lacking = [f"”{one.label}”" for one in columns if one.required and one.name not in row]
        if is_money and lacking:  # a budget keeps no half rows
            amount = f" Beloppet är {format_kronor(row['ore'])}." if "ore" in row else ""
            self.leave(
                where, f"Raden är inte med, eftersom {' och '.join(lacking)} saknas.{amount}"
            )
            return {}
        return row

    def _with_category(
        self, row: dict[str, Any], kinds: Mapping[str, str], typed: str, where: str
    ) -> dict[str, Any]:
        """Give a cost a category so its amount is kept: the row above's, or the last one."""
        if "category" in row:
            return row
        above = self.given.get("costs")
        kind = above[-1]["category"] if above and not typed else list(kinds)[-1]
        self.leave(where, f"Raden är med, som ”{kinds[kind]}”. Ändra slaget om det är fel.")
        return {"text": _one_line(typed), **row, "category": kind}

    def _value(self, question: Field, text: str, where: str) -> dict[str, Any]:
        """Parse a cell into ``{name: value}``; empty if it is blank or invalid."""
        is_words = question.sort in {Sort.TEXT, Sort.LINE} and question.name not in _KEYS
        if (
            is_words
            and len(whole := cleaning.clean_text(_READERS.get(question.sort, _one_line)(text)))
            > question.limit
        ):
            text = _shortened(whole, question.limit)
            told = f"Svaret är {len(whole)} tecken och får vara högst {question.limit}."
            self.leave(where, f"{told} Början är med. Korta svaret, och ta bort {answers.CUT}.")
        try:
            value = _read(question, text) if _plain(text).strip("-–—") else None
        except parsing.ParseError as error:
            self.leave(where, str(error))
            return {}
        if question.choices and value:
            for typed, key in _list_guesses(question.choices, text):
                guess = f"{_quoted(typed)} har lästs som ”{question.choices[key]}”."
                self.leave(where, f"{guess} Ändra svaret om det är fel.")
        return {} if value is None else {question.name: value}

    def laid_over(self, before: Answers) -> dict[str, Any] | None:
        """Overlay the parsed answers on the earlier ones, dropping any that cause errors."""
        if not self.given:
            return None
        given = self.given | (_costs(self.given["costs"]) if "costs" in self.given else {})
        kept, faults = answers.read_answers(
            self.page, {**before, **given}, answers.numbers_in(before)
        )
        if not faults:
            return kept
        name = "costs" if faults[0].path[0] == "periods" else str(faults[0].path[0])
        if name not in self.given:
            self.leave(
                "hela delen", f"Svaren går inte ihop med det som redan står. {faults[0].text}"
            )
            return None
        self.leave(next(one.label for one in self.page.fields if one.name == name), faults[0].text)
        del self.given[name]
        return self.laid_over(before)


def _is_sum(amount: str, above: Sequence[Answers]) -> bool:
    """Say whether an amount is the sum of the nearest rows, or of one period, kind or payer."""
    try:
        ore = parsing.parse_ore(amount)
    except parsing.ParseError:
        return False
    groups = sum_by_key(
        ((column, row[column]), row["ore"]) for row in above for column in row.keys() - {"ore"}
    )
    return ore in {0, *accumulate(row["ore"] for row in reversed(above)), *groups.values()}


def _costs(rows: Sequence[Answers]) -> dict[str, Any]:
    """Pivot rows of one amount each into budget costs with a column per period."""
    costs: dict[tuple[str, str, str], dict[str, int]] = {}
    for row in rows:
        what = (row["category"], row.get("text", ""), budget.payer_of(row.get("financier", "")))
        amounts = costs.setdefault(what, {})
        amounts[row["period"]] = amounts.get(row["period"], 0) + row["ore"]
    return {
        "periods": list(dict.fromkeys(row["period"] for row in rows)),
        "costs": [
            {"category": category, "text": text, "financier": payer, "amounts": amounts}
            for (category, text, payer), amounts in costs.items()
        ],
    }


def _shortened(text: str, limit: int) -> str:
    """Cut text between words to the limit, and mark it so it cannot be submitted as is."""
    fits = text[: limit - len(answers.CUT) - 1]
    return f"{fits.rpartition(' ')[0].rstrip() or fits} {answers.CUT}"


def _one_line(text: str) -> str:
    return ", ".join(filter(None, (" ".join(one.split()).rstrip(",") for one in text.splitlines())))


_READERS: Mapping[Sort, Callable[[str], Any]] = {
    Sort.TEXT: str,
    Sort.DAY: lambda text: parsing.parse_date(text).isoformat(),
    Sort.WHOLE: parsing.parse_integer,
    Sort.EURO: parsing.parse_euro,
    Sort.MUNICIPALITIES: lambda text: re.split(r"[,;\n]| och ", text),
}


def _read(question: Field, text: str) -> Any:
    """Parse an answer's text to its stored form; raises ParseError with the cause."""
    if question is _AMOUNT:
        return parsing.parse_ore(text)
    if question.choices:
        marked = _marked(text, question.choices)
        named = (key for line in marked for _, key in _listed(question.choices, line))
        chosen = list(dict.fromkeys(named))
        if question.sort is Sort.CHOICES:
            return chosen
        if len(chosen) != 1:
            sentence = "Välj ett av alternativen, och bara ett."
            raise parsing.ParseError(sentence)
        return chosen[0]
    faults = refusals.Faults()
    value = answers.read_value(question, _READERS.get(question.sort, _one_line)(text), (), faults)
    if faults:
        raise parsing.ParseError(faults[0].text)
    return value


_BOX = "☐"
_CROSS = re.compile(r"[☒☑✓✔✗✘×]|[\[(]x[\])]|^[\s☐]*x\b|\bx\s*$", re.IGNORECASE)
_LIST = re.compile(r"[,;/+&]| och | samt ")
_SUM = re.compile(r"(summa|totalt?|s:a)\b")  # only proposes a sum; the amounts decide
_QUOTED = 60  # characters


def _marked(text: str, choices: Mapping[str, str] | None) -> list[str]:
    """Return the lines that are ticked, or written without a box."""
    untouched = {"", *(_plain(f"{_BOX} {words}") for words in (choices or {}).values())}
    lines = (line for line in text.splitlines() if _plain(line) not in untouched)
    return [line for line in lines if _BOX not in line or _CROSS.search(line)]


def _listed(choices: Mapping[str, str], line: str) -> list[tuple[str, str]]:
    """Return (text, key) for the choice on a line, or each one listed: "Norsjö och Malå"."""
    try:
        return [(line, _choice(choices, line))]
    except parsing.ParseError:
        parts = [part for part in _LIST.split(line) if part.strip()]
        if len(parts) <= 1:
            raise
        return [(part, _choice(choices, part)) for part in parts]


def _list_guesses(choices: Mapping[str, str], text: str) -> list[tuple[str, str]]:
    """Return (text, key) for the choices that were matched by only part of their label."""
    chosen = (pair for line in _marked(text, choices) for pair in _listed(choices, line))
    return [(typed, key) for typed, key in chosen if not _is_exact(typed, choices[key])]


def _strip_marks(line: str) -> str:
    return _plain(_CROSS.sub("", line, count=1).replace(_BOX, "")).removeprefix("- ")


def _is_exact(line: str, alternative: str) -> bool:
    return _plain(alternative) in {_strip_marks(line), _plain(line)}


def _is_short_for(typed: str, alternative: str) -> bool:
    """Return whether text abbreviates a choice's label.

    A word may be cut short. A number must be whole and first: 18 is not "Under 18".
    """
    if re.search(r"\d", typed):
        end = r"(?![ ,.]?\d)" if typed[-1].isdecimal() else ""
        return re.match(re.escape(typed) + end, alternative) is not None
    return f" {typed}" in f" {alternative}"


def _choice(choices: Mapping[str, str], line: str) -> str:
    """Return the key of the one choice that a line equals or abbreviates."""
    typed = _strip_marks(line)
    same = [key for key, words in choices.items() if _is_exact(line, words)]
    candidates = same or [
        key for key, words in choices.items() if _is_short_for(typed, _plain(words))
    ]
    if len(candidates) != 1:
        sentence = f"{_quoted(line)} är inget av alternativen: {'; '.join(choices.values())}."
        raise parsing.ParseError(sentence)
    return candidates[0]


def _plain(text: str) -> str:
    return " ".join(cleaning.fold_for_search(text).casefold().split())


def _first_line(text: str) -> str:
    return text.strip().partition("\n")[0]


def _label(cell: str) -> str:
    label = _plain(_first_line(cell)).replace(OPTIONAL, "")
    return next(
        (_plain(new) for old, new in _RENAMED_LABELS.items() if _plain(old) == label), label
    )


def _quoted(text: str) -> str:
    line = _first_line(text)
    return f"”{line[:_QUOTED]}{'…' if len(line) > _QUOTED else ''}”"
