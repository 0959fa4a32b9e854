"""The sentence on when the meeting was closed, and the § that gets it. Pure.

Both the preview before locking and the stored minutes use this, so that they read the same.
"""

from collections.abc import Sequence
from datetime import date, time
from typing import NamedTuple, Protocol

from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.swedish import format_day, format_time
from app.meetings.agenda.domain.items.agenda import StandingPart


def closing_sentence(at: time, day: date | None = None) -> str:
    """Return the sentence with the time when the chair closes the meeting.

    ``day`` is the last one, of a meeting that is held for several.
    """
    when = f"den {format_day(day)} " if day else ""
    return f"Ordföranden avslutar sammanträdet {when}kl. {format_time(at)}."


def list_closing_wordings(sentence: str) -> tuple[str, str]:
    """Return a closing sentence, and the same as earlier releases wrote it into drafts."""
    return sentence, sentence.replace("Ordföranden ", "Ordföranden tackar för visat intresse och ", 1)


class ParagraphText(Protocol):
    """The text of a §, from either a ``Paragraph`` row or ``ParagraphFacts``."""

    @property
    def standing(self) -> StandingPart: ...
    @property
    def background(self) -> str: ...
    @property
    def notes(self) -> str: ...


class ClosingText(NamedTuple):
    """The index (``offset``) of the § that gets the sentence, and its texts with the sentence in them."""

    offset: int
    background: str
    notes: str


def place_closing(paragraphs: Sequence[ParagraphText], sentence: str) -> ClosingText:
    """Put the sentence in the standard closing § if that is empty, else after the last §'s notes. There must be a §.

    A § about a matter never gets it, since it would follow into the extract. The front page has the time anyway.
    """
    for offset, paragraph in enumerate(paragraphs):
        if paragraph.standing is StandingPart.CLOSING and not paragraph.background:
            return ClosingText(offset, sentence, paragraph.notes)
    last = paragraphs[-1]
    if last.standing is StandingPart.NONE:
        return ClosingText(len(paragraphs) - 1, last.background, last.notes)
    if isinstance(last.notes, RichText):  # a str with formatting, which concatenation would lose; stycke is paragraph
        return ClosingText(len(paragraphs) - 1, last.background, last.notes.append({"stycke": sentence}))
    return ClosingText(len(paragraphs) - 1, last.background, f"{last.notes}\n{sentence}".strip())
