"""What is announced of the meeting that adopts the budget (rule F19). Pure."""

from collections.abc import Mapping
from datetime import date

from app.kernel.core.actor import is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.meetings.agenda.domain.meeting.change_notices import REMOTE_PLACE

ANNOUNCE_MEETING = permission("budget_meeting.announce", is_office)

SENTENCES = {
    "budget_meeting.not_announced": ("Sammanträdet tillkännages när en kallelse med budgetärendet är skickad."),
    "budget_meeting.no_registrar": ("Registratorns e-postadress saknas för {board}. Ange den under Förbundet."),
    "budget_meeting.posted_out_of_range": "Ange ett datum senast den {last_day}.",
}


def describe_occasion(time: Mapping[str, str], *, is_remote: bool = False) -> str:
    """Return when and where a meeting is held, from that part of its summons."""
    place = REMOTE_PLACE if is_remote else mask_personal_numbers(time["plats"])
    return f"{time['dag']} {time['klockslag']}, {place}"


def format_notice(*, association: str, body_name: str, occasion: str, address: str) -> str:
    """Format the notice board text; ``address`` is the proposal's URL, or ""."""
    proposal = f"finns på {address}" if address else "finns hos förbundets kansli."
    return (
        f"{association}\n{body_name} sammanträder {occasion}.\n"
        "Sammanträdet är offentligt, och budgeten ska fastställas.\n"
        f"Förslaget till budget {proposal}"
    )


def check_posted_on(posted_on: date, *, held_on: date, today: date) -> None:
    """Refuse a day that is yet to come, or that is after the meeting."""
    last_day = min(held_on, today)
    if posted_on > last_day:
        raise DomainError("budget_meeting.posted_out_of_range", field="posted_on", last_day=last_day.isoformat())
