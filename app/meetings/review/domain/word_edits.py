"""The input and the result of comparing minutes that were edited in Word with the original (ADR 82). Pure.

``word_comparison.list_edits`` takes a :class:`Comparison` and yields an :class:`Edit` for each difference. An edit
that stays within one text field of a § has that field as its :class:`Target`, and can be applied with one click.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from app.kernel.text.rich.apply_edits import fold_line
from app.kernel.text.word.word_lines import Line, Remark
from app.meetings.review.domain.word_layout import Keys, Layout

SENTENCES = {
    "review.not_word": (
        "Bara Word-filer (.docx) kan läsas in. Spara filen i det formatet, eller skriv kommentarer vid paragraferna."
    ),
    "review.other_file": (
        "Filen går inte att känna igen som det här protokollet, och inget har lästs in. Välj ”Hämta som Word” och "
        "gör ändringarna i den filen, eller skriv kommentarer vid paragraferna."
    ),
    "review.too_long": (
        "Filen har mer än {limit} MB text och formatering, och inget har lästs in. Ta bort inklistrade bilagor, "
        "eller skriv kommentarer vid paragraferna."
    ),
    "review.attested": "Protokollet är justerat och kan inte ändras. Ett skrivfel rättas under Rättelser.",
    "review.locked": "Protokollet är låst. Lås upp det under Justering, och för sedan in ändringen.",
    "review.not_applicable": "Den här kommentaren kan inte föras in i texten. Ändra i paragrafen.",
    "review.text_changed": "Samma ord har redan ändrats, så ändringen är inte införd. Ändra i paragrafen.",
}


class Target(StrEnum):
    """The field that a change can be applied to, or else the page where the secretary makes it by hand."""

    HEADING = "heading"
    BACKGROUND = "background"
    NOTES = "notes"
    DISPATCH = "dispatch_to"
    CLAUSE = "clause"
    PARAGRAPH = "paragraph"  # by hand, in the §
    ATTENDANCE = "attendance"  # by hand, in the attendance, duties or times
    REMARK = "remark"  # a comment in Word's margin


FIELD_LABELS = {
    Target.HEADING: "Rubrik",
    Target.BACKGROUND: "Bakgrund",
    Target.NOTES: "Anteckningar",
    Target.DISPATCH: "Expedieras till",
    Target.CLAUSE: "Att-sats",
}


@dataclass(frozen=True, slots=True)
class Edit:
    """One change or comment in the file, which will become a review comment."""

    paragraph_id: int
    target: Target
    text: str  # of the review comment that describes it
    identity: str  # depends only on the file, so that a repeated upload is recognised
    old: str = ""
    new: str = ""
    author: str = ""
    field_text: str | None = None  # all the lines of the target field today
    remark: Remark | None = None


@dataclass(frozen=True, slots=True)
class Present:
    """A § as it is in Klubba today."""

    lines: Sequence[Line] = ()  # as it would be printed
    fields: Mapping[Target, Sequence[str]] = field(default_factory=dict)  # the lines of each editable field
    parts: Mapping[str, str] = field(default_factory=dict)  # all its text, by labels such as "Beslut"
    is_attested: bool = False  # signed by itself, before the rest (rule IMM)
    has_ruling: bool = False  # it decides a matter, such as an application, with generated att-satser
    proposal: Sequence[str] = ()  # as printed: the lead-in, then the att-satser


@dataclass(frozen=True, slots=True)
class Comparison:
    """Everything that an uploaded file is compared with."""

    layout: Layout  # the keys (hashes) of the lines that the file had when it was downloaded
    keys: Keys  # computes a line's key
    known: Mapping[str, Line]  # the line for each key whose text is known
    present: Mapping[int, Present]  # by § id
    secret_ids: Collection[int]  # of the confidential §§
    generated: Collection[str]  # sentences that Klubba keeps up to date inside typed text
    untracked: Sequence[Line] = ()  # the file as it was before its tracked changes
    decision_words: str = ""  # the association's words that introduce a decision, such as "Styrelsen beslutar"


def replace_lines(lines: Sequence[str], old: Sequence[str], new: Sequence[str]) -> list[str] | None:
    """Return a field's lines with ``old`` replaced by ``new``, or None unless ``old`` occurs exactly once."""
    if not old:  # a pure addition goes last
        return [*lines, *new]
    folded_lines = [fold_line(line) for line in lines]
    folded_old = [fold_line(line) for line in old]
    starts = [start for start in range(len(lines) + 1) if folded_lines[start : start + len(old)] == folded_old]
    if len(starts) != 1:
        return None
    return [*lines[: starts[0]], *new, *lines[starts[0] + len(old) :]]
