"""The wording of the agenda item "Meddelanden", which reports records from the register to the board.

An e-mail's subject may reveal anything, so a record is cited only by its number until the office has approved its
title. The title then goes on the record's annexes, which can be marked secret or erased one by one. A record without a
file gets a bullet in the item's text instead.
"""

import re
from datetime import date

from app.kernel.text.swedish import format_day

HEADING = "Meddelanden"
OTHER_HEADING = "Anmälda handlingar"  # used when the office has written its own item with HEADING
UNQUOTED = "läses hos kansliet"  # in place of a title that may not be shown
CLAUSES = ("lägga meddelandena till handlingarna",)

SENTENCES = {
    "reported.record_gone": "Handlingen är gallrad, flyttad eller makulerad och kan inte anmälas.",
    "reported.meeting_opened": "Sammanträdet har öppnats, så anmälan kan inte längre återkallas.",
}


def name_record(number: str) -> str:
    return f"Handling {number}"


def format_title(words: str, number: str) -> str:
    return f"{words} ({number})"


def format_citation(number: str, position: int) -> str:
    """Return an annex title that cites a record's file by numbers only. ``position`` counts from 1."""
    return name_record(number) if position == 1 else f"{name_record(number)}, fil {position}"


def is_citation(title: str) -> bool:
    """Return whether an annex's title is one that :func:`format_citation` makes."""
    return re.fullmatch(r"Handling \S+-\d+(, fil \d+)?", title) is not None


def format_bullet(number: str, content: str, *, is_secret: bool, is_approved: bool) -> str:
    if is_secret:
        return f"{name_record(number)}: har sekretessmarkering och {UNQUOTED}"
    return f"{name_record(number)}: {content if is_approved else UNQUOTED}"


def is_bullet_of(text: object, name: str) -> bool:
    return str(text).startswith(f"{name}:")


def describe_report(held_on: date | None) -> str:
    """Return a reported record's status. ``held_on`` is the day of the meeting that has it on its agenda, if any."""
    if held_on is None:
        return "Ska anmälas till styrelsen, men står ännu inte på någon dagordning."
    return f"Anmäld till styrelsens sammanträde den {format_day(held_on)}."
