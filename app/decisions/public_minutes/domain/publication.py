"""The status of a publication, and the day on which it is taken off the web. Pure."""

from datetime import date

from dateutil.relativedelta import relativedelta


def choose_version_tag(*, is_unpublished: bool, is_latest: bool) -> tuple[str, str]:
    """Return the style and label of a published version's state tag."""
    if is_unpublished:
        return "skipped", "Avpublicerad"
    return ("done", "Publicerad") if is_latest else ("coming", "Ersatt")


def choose_masking_tag(*, is_masked: bool, is_whole: bool) -> tuple[str, str]:
    """Return the style and label of what was decided about a finding."""
    if not is_masked:
        return "done", "Omaskat"
    return "locked", "Hela paragrafen maskad" if is_whole else "Maskat"


def compute_unpublish_day(published_on: date, months: int) -> date | None:
    """Return the day when publication ends, so many months later; None without an end.

    The last day of a shorter month stands in for a day that it lacks.
    """
    return published_on + relativedelta(months=months) if months else None
