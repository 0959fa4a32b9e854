"""A summons that was sent outside Klubba, and a meeting that was held without it. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.kernel.core.errors import DomainError


class OutsideMethod(StrEnum):
    EMAIL = "email"
    POST = "post"
    OTHER = "other"


METHOD_WORDS = {OutsideMethod.EMAIL: "med e-post", OutsideMethod.POST: "med post", OutsideMethod.OTHER: "på annat sätt"}
METHOD_CHOICES = {str(method): words.capitalize() for method, words in METHOD_WORDS.items()}

SENTENCES = {
    "summons.outside_too_late": "Ange ett datum senast {last_day}.",
    "summons.outside_too_early": ("Den förra kallelsen skickades {first_day}. Ange det datumet eller ett senare."),
    "meeting.before_summons": "Kallelsen skickades {day}. Ange det datumet eller ett senare.",
    "meeting.not_held_yet": "Sammanträdet har inte börjat. Ändra tiden om den är fel.",
    "meeting.no_members_that_day": (
        "Ingen ledamot har ett uppdrag som gäller {day}. Ändra uppdragens startdatum under Förbundet."
    ),
}


@dataclass(frozen=True, slots=True)
class OutsideSending:
    """When and how the office says that it sent a summons."""

    sent_on: date
    method: OutsideMethod

    @property
    def text(self) -> str:
        """For example "utanför Klubba 2027-02-10, med post"."""
        return f"utanför Klubba {self.sent_on.isoformat()}, {METHOD_WORDS[self.method]}"

    def check(self, *, held_on: date, today: date, previous_on: date | None = None) -> None:
        """Refuse a sending date in the future, after the meeting or before the last summons."""
        last_day = min(held_on, today)
        if self.sent_on > last_day:
            raise DomainError("summons.outside_too_late", field="sent_on", last_day=last_day.isoformat())
        if previous_on is not None and self.sent_on < previous_on:
            raise DomainError("summons.outside_too_early", field="sent_on", first_day=previous_on.isoformat())


def build_sending(sent_on: date | None, method: OutsideMethod | None) -> OutsideSending | None:
    return OutsideSending(sent_on, method) if sent_on and method else None
