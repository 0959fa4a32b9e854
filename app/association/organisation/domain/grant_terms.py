"""The association's standing terms for grants: how it pays, and when reports are due. Pure."""

from datetime import date
from enum import StrEnum

from app.kernel.core.errors import DomainError


class PaymentRhythm(StrEnum):
    """How a year's grant is paid."""

    QUARTER_IN_ARREARS = "quarter_in_arrears"
    HALF_YEAR_IN_ARREARS = "half_year_in_arrears"
    YEAR_IN_ADVANCE = "year_in_advance"


PAYMENT_WORDS: dict[str, str] = {
    PaymentRhythm.QUARTER_IN_ARREARS: "Varje kvartal i efterskott",
    PaymentRhythm.HALF_YEAR_IN_ARREARS: "Varje halvår i efterskott",
    PaymentRhythm.YEAR_IN_ADVANCE: "Varje år i förskott",
}

USUAL_REPORT_DATES = "01-15, 08-15"
USUAL_FINAL_REPORT_DAYS = 60


def parse_report_dates(text: str) -> list[tuple[int, int]]:
    """Read "01-15, 08-15" as pairs of month and day, in the order of the year."""
    try:  # 2001 is not a leap year, so "02-29" is refused: a report date must exist every year
        days = {date.fromisoformat(f"2001-{word}") for word in text.replace(",", " ").split()}
    except ValueError:
        raise DomainError("association.report_dates_unreadable", field="report_dates") from None
    return sorted((day.month, day.day) for day in days)
