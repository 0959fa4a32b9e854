"""Order and format the clauses of a board decision. Pure.

Most clauses are att-satser, which are printed after the word "att" ("that"). A decision may also have labelled
paragraphs: Villkor (conditions) and Skäl (reasons). Those are stored in the same list, so printing, search, masking and
erasure cover them too. A label ends with a no-break space, which distinguishes it from an att-sats that happens to
begin with the same word.
"""

from collections.abc import Iterable, Mapping
from itertools import groupby

CONDITION_LABEL = "Villkor:\N{NO-BREAK SPACE}"
REASONS_LABEL = "Skäl:\N{NO-BREAK SPACE}"


def format_labelled(label: str, text: str) -> str:
    """Return typed text as a Villkor or Skäl clause: the label, the text on one line, and a final full stop."""
    words = " ".join(text.split())
    return f"{label}{words}" if words.endswith((".", "!", "?")) else f"{label}{words}."


def is_labelled(clause: str) -> bool:
    """Return whether a clause is a Villkor or Skäl paragraph, which is printed without "att"."""
    return clause.startswith((CONDITION_LABEL, REASONS_LABEL))


def put_att_first[Part](parts: Iterable[Part]) -> list[Part]:
    """Order a decision for print: the att-satser, then Villkor and Skäl. A part is a text, or holds one as "text"."""
    return sorted(parts, key=lambda part: is_labelled(_get_text(part)))


def group_conditions[Part](parts: Iterable[Part]) -> list[Part | dict[str, str]]:
    """Join conditions that follow each other into one part for print: the label, then a line for each."""
    grouped: list[Part | dict[str, str]] = []
    for is_condition, run in groupby(parts, lambda part: _get_text(part).startswith(CONDITION_LABEL)):
        neighbours = list(run)
        if is_condition and len(neighbours) > 1:
            lines = (_get_text(part).removeprefix(CONDITION_LABEL) for part in neighbours)
            grouped.append({"text": "\n".join([CONDITION_LABEL, *lines])})
        else:
            grouped += neighbours
    return grouped


def list_grouped_conditions(text: str) -> list[str]:
    """Return the conditions of a part that ``group_conditions`` has joined, and none for any other text."""
    label, *lines = text.split("\n")
    return lines if label == CONDITION_LABEL else []


def _get_text(part: object) -> str:
    text = part.get("text") if isinstance(part, Mapping) else part
    return text if isinstance(text, str) else ""


def get_att_word(clause: str) -> str:
    return "" if is_labelled(clause) else "att"


def format_clause(clause: str) -> str:
    return clause if is_labelled(clause) else f"att {clause}"


def list_clause_lines(clauses: Iterable[str]) -> list[str]:
    """Return a decision as lines of plain text, with several conditions as a list under one label."""
    lines = []
    for text in map(_get_text, group_conditions(clauses)):
        conditions = [f"– {condition}" for condition in list_grouped_conditions(text)]
        lines += [CONDITION_LABEL.rstrip(), *conditions] if conditions else [format_clause(text)]
    return lines


def join_clauses(clauses: Iterable[str], separator: str = " ") -> str:
    """Return "att A; att B. Villkor: C", without a last full stop. ``separator`` sets off a labelled paragraph."""
    text = ""
    follows_paragraph = False
    for clause in clauses:
        if text and follows_paragraph:
            text += separator
        elif text:
            text += f".{separator}" if is_labelled(clause) else "; "
        text += format_clause(clause)
        follows_paragraph = is_labelled(clause)
    return text.removesuffix(".") if follows_paragraph else text
