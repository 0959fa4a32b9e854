"""Causes and wording for a meeting that was due but could not be held. It is stored as cancelled. Pure."""

from collections.abc import Sequence
from enum import StrEnum

from app.kernel.text.swedish import join_words

NOT_HELD_WORD = "Kunde inte hållas"


class NotHeldCause(StrEnum):
    """Why a meeting could not be held."""

    NOBODY_CAME = "nobody_came"
    NO_QUORUM = "no_quorum"
    OTHER = "other"


CAUSE_WORDS = {
    NotHeldCause.NOBODY_CAME: "Ingen kom",
    NotHeldCause.NO_QUORUM: "För få kom för att beslut skulle kunna fattas",
    NotHeldCause.OTHER: "Annat skäl",
}


def describe_cause(cause: NotHeldCause, note: str) -> str:
    """Return the cause and the office's note as running text."""
    return note if cause is NotHeldCause.OTHER else f"{CAUSE_WORDS[cause]}. {note}".strip()


def describe_comers(names: Sequence[str]) -> str:
    """Return the sentence on who came; empty if nobody is recorded."""
    return f"Närvarande: {join_words(names)}." if names else ""
