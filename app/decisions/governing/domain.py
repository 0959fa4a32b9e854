"""Rules for governing documents (styrdokument): when each version applies, and who may read them. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum

from app.kernel.core.actor import has_meeting_seat, is_auditor, is_board, is_office, is_preparatory_member, permission

FIRST_YEAR, LAST_YEAR = 1990, 2199  # a date outside these years is refused as mistyped


class GoverningKind(StrEnum):
    CHARTER = "charter"  # the members adopt it, never the board
    DELEGATION = "delegation"
    OTHER = "other"


KIND_LABELS = {
    GoverningKind.CHARTER: "Förbundsordning",
    GoverningKind.DELEGATION: "Delegationsordning",
    GoverningKind.OTHER: "Annat styrdokument",
}


@dataclass(frozen=True, slots=True)
class Period:
    first_day: date
    last_day: date | None

    def overlaps(self, first: date, last: date) -> bool:
        return self.first_day <= last and first <= (self.last_day or date.max)


def compute_periods(first_days: Sequence[date], repealed_on: date | None) -> list[Period | None]:
    """Return the period in which each version applies. ``first_days`` are in the order of the versions' decisions.

    A version ends when any that was decided later begins.
    """
    periods: list[Period | None] = []
    for index, first_day in enumerate(first_days):
        replaced_on = min(filter(None, [*first_days[index + 1 :], repealed_on]), default=None)
        if replaced_on is None:
            periods.append(Period(first_day, None))
        elif first_day < replaced_on:
            periods.append(Period(first_day, replaced_on - timedelta(days=1)))
        else:
            periods.append(None)
    return periods


SENTENCES = {
    "governing.day": "Ange ett datum, till exempel 2027-01-01.",
    "governing.day_passed": (
        "Versionen föreslås gälla från den {day}, före sammanträdet. "
        "Välj Byt ut förslaget under Styrdokument, och ange dag och sammanträde där."
    ),
    "governing.no_proposal": "Välj en fil.",
    "governing.future": "Ange dagens datum eller ett tidigare.",
    "governing.no_reference": "Skriv vem som beslutade, och var det står.",
    "governing.no_file": "Välj filen, eller lämna uppgifterna om beslutet tomma.",
    "governing.by_members": "Förbundsordningen antas av medlemmarna och kan inte fastställas av styrelsen.",
    "governing.repealed": "Dokumentet är upphävt. Lägg till ett nytt, eller ta bort datumet om det var ett misstag.",
    "governing.proposed": "En ny version är föreslagen. Återta förslaget först.",
    "governing.proposed_annex": "Bilagan är den version som ska fastställas. Välj Byt ut förslaget under Styrdokument.",
    "governing.in_minutes": "Styrelsen behandlade dokumentet den dagen. Det är den justerade paragrafen som gäller.",
    "governing.adopted": "Versionen är fastställd i en justerad paragraf och kan inte tas bort.",
}

READ_GOVERNING = permission("governing.read", is_office, has_meeting_seat, is_auditor, is_preparatory_member)
SEE_IN_MENU = permission("governing.menu", is_office, is_board, is_auditor)  # other readers get a link on Översikt
KEEP_GOVERNING = permission("governing.keep", is_office)
