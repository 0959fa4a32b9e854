"""The receipt's text and expected dates, and short place names. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date

from app.kernel.text.swedish import format_day

_OWN_S = re.compile(r"(ås|äs|fors|ums)$")
"""Endings that keep their s: Borås, Bollnäs, Degerfors, Grums."""


def place_name(kommun: str) -> str:
    """Return "Norsjö" for "Norsjö kommun", "Älvsbyn" for "Älvsbyns kommun"."""
    name = re.sub(r" (kommun|stad)$", "", kommun.strip())
    if name == kommun.strip() or not name.endswith("s") or _OWN_S.search(name):
        return name
    return name[:-1]


@dataclass(frozen=True, slots=True)
class Promise:
    """When the meeting plan expects preparation and decision; unknown parts are empty.

    ``is_prepared`` is true once the group is done. Dates before ``said_on`` are not announced as
    upcoming.
    """

    prepared_by: str = ""
    prepared_on: date | None = None
    board_on: date | None = None
    is_prepared: bool = False
    said_on: date = date.min


def receipt_sentences(case_number: str, promise: Promise) -> tuple[str, ...]:
    """Build a receipt's sentences: received, the case number, and any known dates."""
    said = [
        "Vi har tagit emot er ansökan.",
        f"Den har fått diarienummer {case_number}.",
    ]
    return (*said, way) if (way := way_ahead(promise)) else tuple(said)


def way_ahead(promise: Promise) -> str:
    """Return "Den bereds av LSG den … och väntas tas upp av styrelsen den ….", or nothing."""
    verb = "har beretts" if promise.is_prepared else "bereds"
    prepared = f"{verb} av {promise.prepared_by}" if promise.prepared_by else ""
    ahead = promise.prepared_on and promise.prepared_on >= promise.said_on
    if prepared and promise.prepared_on and (ahead or promise.is_prepared):
        prepared += f" den {format_day(promise.prepared_on)}"
    board = (
        f"väntas tas upp av styrelsen den {format_day(promise.board_on)}"
        if promise.board_on and promise.board_on >= promise.said_on
        else ""
    )
    both = " och ".join(part for part in (prepared, board) if part)
    return f"Den {both}." if both else ""
