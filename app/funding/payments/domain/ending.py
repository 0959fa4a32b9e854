"""How much of a grant belongs to the time before an early end. Pure, in öre."""

from datetime import date

from app.funding.payments.domain.account import LineAccount


def compute_ceiling(line: LineAccount, *, starts_on: date, last_day: date, agreed_ends_on: date) -> int | None:
    """Return the most that may be paid on a line, or None if the early end sets no limit.

    Until the final report says what was used, the last year counts by its share of the agreed days.
    """
    year = line.key.year
    if year > last_day.year:
        return 0
    if year < last_day.year or line.used is not None:
        return None
    first_day = max(starts_on, date(year, 1, 1))
    days_run = (last_day - first_day).days + 1
    days_agreed = (min(agreed_ends_on, date(year, 12, 31)) - first_day).days + 1
    return None if days_run == days_agreed else line.granted * days_run // days_agreed // 100 * 100
