"""The receipt's text and expected dates, and short place names. Pure."""

import re
from dataclasses import dataclass
from datetime import date

from app.kernel.text.swedish import format_day

_OWN_S = re.compile(r"(ås|äs|fors|ums)$")
"""Endings that keep their s: Borås, Bollnäs, Degerfors, Grums."""


def shorten_municipality_name(kommun: str) -> str:
    """Return "Norsjö" for "Norsjö kommun", "Älvsbyn" for "Älvsbyns kommun"."""
    name = re.sub(r" (kommun|stad)$", "", kommun.strip())
    if name == kommun.strip() or not name.endswith("s") or _OWN_S.search(name):
        return name
    return name[:-1]


@dataclass(frozen=True, slots=True)
class ExpectedSchedule:
    """When the meeting plan expects preparation and decision; unknown parts are empty.

    ``is_prepared`` is true once the group is done. Dates before ``said_on`` are not announced as
    upcoming.
    """

    prepared_by: str = ""
    prepared_on: date | None = None
    board_on: date | None = None
    is_prepared: bool = False
    said_on: date = date.min


def build_receipt_sentences(case_number: str, schedule: ExpectedSchedule) -> tuple[str, ...]:
    """Build a receipt's sentences: received, the case number, and any known dates."""
    sentences = ["Vi har tagit emot er ansökan.", f"Den har fått diarienummer {case_number}."]
    return (*sentences, next_steps) if (next_steps := describe_next_steps(schedule)) else tuple(sentences)


def describe_next_steps(schedule: ExpectedSchedule) -> str:
    """Return "Den bereds av LSG den … och väntas tas upp av styrelsen den ….", or nothing."""
    verb = "har beretts" if schedule.is_prepared else "bereds"
    prepared = f"{verb} av {schedule.prepared_by}" if schedule.prepared_by else ""
    is_upcoming = schedule.prepared_on and schedule.prepared_on >= schedule.said_on
    if prepared and schedule.prepared_on and (is_upcoming or schedule.is_prepared):
        prepared += f" den {format_day(schedule.prepared_on)}"
    board = (
        f"väntas tas upp av styrelsen den {format_day(schedule.board_on)}"
        if schedule.board_on and schedule.board_on >= schedule.said_on
        else ""
    )
    steps = " och ".join(part for part in (prepared, board) if part)
    return f"Den {steps}." if steps else ""


def build_own_contact(name: str, email: str) -> dict[str, list[dict[str, str]]]:
    """Build the answers about contacts that a new draft gets from the one who signed up."""
    return {"people": [{"role": "contact", "name": name, "email": email}]}
