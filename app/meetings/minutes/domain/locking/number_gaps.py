"""Why § numbers are missing in the year's list of decisions (rule NUM). Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date

from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain.meeting.states import MeetingState


@dataclass(frozen=True, slots=True)
class UnlistedNumber:
    """A § number left out of the list of decisions, because its minutes are unfinished."""

    body_id: int
    number: int
    held_on: date
    state: MeetingState
    unlocked: bool  # the minutes have been frozen and opened again


@dataclass(frozen=True, slots=True)
class Gap:
    """A run of a body's § numbers that are missing for the same reason."""

    body_id: int
    first: int
    last: int
    reason: str


_REASON_BEFORE_KLUBBA = "Numren gavs innan protokollen började föras här."
_REASON_NOT_IN_MINUTES = (
    "Numret finns inte i något protokoll här. Ett nummer som har getts används aldrig en gång till."
)


def find_number_gaps(listed: Iterable[tuple[int, int]], unlisted: Iterable[UnlistedNumber]) -> list[Gap]:
    """List the gaps in each body's series of § numbers, with the reason for each (NUM).

    ``listed`` is (body id, number) of every § in the list.
    """
    listed_by_body: dict[int, set[int]] = {}
    for body_id, number in listed:
        listed_by_body.setdefault(body_id, set()).add(number)
    reasons_by_body: dict[int, dict[int, str]] = {}
    for unlisted_number in unlisted:
        reasons = reasons_by_body.setdefault(unlisted_number.body_id, {})
        reasons[unlisted_number.number] = _describe_unlisted(unlisted_number)
    gaps = []
    for body_id in sorted({*listed_by_body, *reasons_by_body}):
        gaps += _find_body_gaps(body_id, listed_by_body.get(body_id, set()), reasons_by_body.get(body_id, {}))
    return gaps


def _describe_unlisted(unlisted: UnlistedNumber) -> str:
    subject = f"Protokollet från den {format_day(unlisted.held_on)}"
    if unlisted.state is MeetingState.FROZEN:
        return f"{subject} är låst men inte justerat."
    if unlisted.unlocked:
        return f"{subject} är upplåst och skrivs igen. Paragraferna behåller sina nummer."
    return (
        f"{subject} skrivs. Numren gavs när en paragraf skulle justeras omedelbart, tillsammans med dem som står före."
    )


def _find_body_gaps(body_id: int, listed_numbers: set[int], reasons_by_number: Mapping[int, str]) -> list[Gap]:
    known_numbers = listed_numbers | set(reasons_by_number)
    body_gaps: list[Gap] = []
    for number in range(1, max(known_numbers) + 1):
        if number in listed_numbers:
            continue
        reason = reasons_by_number.get(number) or (
            _REASON_BEFORE_KLUBBA if number < min(known_numbers) else _REASON_NOT_IN_MINUTES
        )
        if body_gaps and body_gaps[-1].last == number - 1 and body_gaps[-1].reason == reason:
            body_gaps[-1] = Gap(body_id, body_gaps[-1].first, number, reason)
        else:
            body_gaps.append(Gap(body_id, number, number, reason))
    return body_gaps
