"""The notes that a page shows in a document's margin: assumptions, warnings and blocking problems (ADR 77). Pure."""

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from enum import StrEnum

_COUNTS = ("En", "Två", "Tre", "Fyra", "Fem", "Sex", "Sju", "Åtta", "Nio", "Tio", "Elva", "Tolv")


class NoteKind(StrEnum):
    """Why a passage is marked. A blocking note prevents the next step, such as locking or sending, until it is fixed.

    A remark is only shown. It cannot be confirmed, and is not counted as an unanswered question.
    """

    BLOCKING = "blocking"
    ASSUMED = "assumed"
    WARNING = "warning"
    REMARK = "remark"


@dataclass(frozen=True, slots=True)
class Answer:
    """A way to resolve a note: a link to the field, or a button that posts ``fields`` to ``href``."""

    label: str
    href: str
    is_post: bool = False
    fields: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class Confirmed:
    """Who answered a note by confirming its value, and when."""

    by: str
    at: datetime


@dataclass(frozen=True, slots=True)
class Note:
    """A question or a warning about a passage.

    A *subject* names the document that the note is about, such as "minutes:12". Confirmations are stored under it.

    ``key``: identifies the note within its subject. It is stable, and has no spaces or typed text.
    ``passages``: the printed words to highlight. The note is shown beside the first that is found.
    ``within``: the id of the HTML element to look in, or of its heading. Without a passage the note is shown beside
    that heading, and without either above the document.
    ``confirm_label``: the label of a button that confirms ``value``. The confirmation holds until the value changes.
    ``subject``: set only if the confirmation is stored under another subject than the page's own.
    """

    key: str
    kind: NoteKind
    title: str
    text: str = ""
    passages: tuple[str, ...] = ()
    within: str = ""
    answers: tuple[Answer, ...] = ()
    confirm_label: str = ""
    value: str = ""
    confirms_last: bool = False  # show the confirm button after the answers, since one of them is likelier
    is_named_at_button: bool = False  # while it is open, its title is repeated at the page's submit button
    is_required: bool = False  # the next step waits until it is fixed or confirmed
    subject: str = ""
    confirmed: Confirmed | None = None

    @property
    def digest(self) -> str:
        return digest_value(self.value)

    @property
    def can_be_confirmed(self) -> bool:
        return bool(self.confirm_label) and self.kind in {NoteKind.ASSUMED, NoteKind.WARNING}

    @property
    def is_open(self) -> bool:
        return self.confirmed is None

    @property
    def is_awaited(self) -> bool:
        return self.is_required and self.is_open


def digest_value(value: str) -> str:
    """Return the hash that is stored instead of a confirmed value, since the value may contain typed text."""
    return hashlib.sha256(value.encode()).hexdigest()


def format_notes_heading(count: int) -> str:
    """Format as "Tre punkter att kontrollera"."""
    return f"{_spell_count(count)} {'punkt' if count == 1 else 'punkter'} att kontrollera"


def format_unanswered(count: int) -> str:
    """Format as "Tre frågor är obesvarade."."""
    return f"{_spell_count(count)} {'fråga är obesvarad' if count == 1 else 'frågor är obesvarade'}."


def _spell_count(count: int) -> str:
    return _COUNTS[count - 1] if 0 < count <= len(_COUNTS) else str(count)
