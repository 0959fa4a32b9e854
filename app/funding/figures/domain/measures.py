"""What is counted and how it is broken down. Pure."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.kernel.core.actor import is_office, permission

EDIT_BREAKDOWNS = permission("figures.breakdowns", is_office)


class Measure(StrEnum):
    """What a figure counts. Totals, shares and those who are ongoing are never stored."""

    CARRIED = "carried"  # participants who were there before the first report
    NEW = "new"
    ENDED = "ended"  # by reason
    REFERRED = "referred"  # by who referred
    VOLUME = "volume"  # participants who are a number only
    ATTENDED = "attended"  # at the activities of a structural initiative
    USED = "used"  # öre so far in a year, by granted line
    FORECAST = "forecast"  # öre for a whole year

    @property
    def is_money(self) -> bool:
        """Whether it is in öre; the latest batch then applies, while counts are summed."""
        return self in {Measure.USED, Measure.FORECAST}


MEASURE_WORDS = {
    Measure.CARRIED: "Pågående före första rapporten",
    Measure.NEW: "Nya",
    Measure.ENDED: "Avslutade",
    Measure.REFERRED: "Remitterade",
    Measure.VOLUME: "Deltagare som bara räknas som antal",
    Measure.ATTENDED: "Deltagare i utbildningar och andra aktiviteter",
    Measure.USED: "Använt hittills under året",
    Measure.FORECAST: "Prognos för året",
}


class Gender(StrEnum):
    """Whom a figure is about; ``ALL`` only where the source gives no parts."""

    WOMEN = "women"
    MEN = "men"
    NOT_STATED = "not_stated"
    ALL = "all"


GENDERS = {Gender.WOMEN: "Kvinnor", Gender.MEN: "Män", Gender.NOT_STATED: "Annat eller okänt"}


class Listing(StrEnum):
    """The dimension that a breakdown belongs to: reason for ending, or referrer."""

    REASON = "reason"
    REFERRER = "referrer"


LISTING_WORDS = {Listing.REASON: "Avslutsorsak", Listing.REFERRER: "Remittent"}


class Common(StrEnum):
    """The standard class of an association's own reason, so that years can be compared."""

    WORK = "work"
    STUDIES = "studies"
    JOB_SEEKING = "job_seeking"
    OTHER_LASTING = "other_lasting"
    HEALTH = "health"
    BACK_TO_REFERRER = "back_to_referrer"
    OTHER = "other"


COMMON_WORDS = {
    Common.WORK: "Arbete",
    Common.STUDIES: "Studier",
    Common.JOB_SEEKING: "Aktivt arbetssökande",
    Common.OTHER_LASTING: "Annan varaktig insats",
    Common.HEALTH: "Sjukdom eller vård",
    Common.BACK_TO_REFERRER: "Åter till remittenten",
    Common.OTHER: "Annat",
}
WORK_OR_STUDIES = frozenset({Common.WORK, Common.STUDIES})


@dataclass(frozen=True, slots=True)
class BreakdownChoice:
    """One breakdown option: a reason for ending, or a referrer."""

    key: str
    listing: Listing
    name: str
    common: Common = Common.OTHER
    first_year: int | None = None
    last_year: int | None = None

    def is_asked_in(self, year: int) -> bool:
        """Say whether the reports of a year ask for it."""
        return (self.first_year or year) <= year <= (self.last_year or year)


UNKNOWN = {
    choice.key: choice
    for choice in (
        BreakdownChoice("unknown_reason", Listing.REASON, "Okänd"),
        BreakdownChoice("unknown_referrer", Listing.REFERRER, "Okänd"),
    )
}
_DEFAULT_CHOICES = (
    *(BreakdownChoice(common.value, Listing.REASON, word, common) for common, word in COMMON_WORDS.items()),
    BreakdownChoice("af", Listing.REFERRER, "Arbetsförmedlingen"),
    BreakdownChoice("fk", Listing.REFERRER, "Försäkringskassan"),
    BreakdownChoice("municipality", Listing.REFERRER, "Kommunen"),
    BreakdownChoice("region", Listing.REFERRER, "Regionen"),
    BreakdownChoice("own_wish", Listing.REFERRER, "Eget initiativ"),
)


def merge_with_default_choices(custom_choices: Iterable[BreakdownChoice]) -> list[BreakdownChoice]:
    """Merge the association's own and edited breakdowns with the defaults and "Okänd"."""
    return list({choice.key: choice for choice in (*_DEFAULT_CHOICES, *custom_choices, *UNKNOWN.values())}.values())


def get_keys_in_classes(choices: Iterable[BreakdownChoice], classes: Collection[Common]) -> set[str]:
    """Return the keys of the reasons that belong to any of the standard classes."""
    return {choice.key for choice in choices if choice.common in classes}


@dataclass(frozen=True, slots=True)
class FigureCount:
    """One figure; ``breakdown`` is the key of a choice, or the text of a granted line."""

    measure: Measure
    starts_on: date
    ends_on: date
    value: int
    gender: Gender = Gender.ALL
    breakdown: str = ""


def sum_figures(
    counts: Iterable[FigureCount],
    *measures: Measure,
    gender: Gender | None = None,
    breakdowns: Collection[str] | None = None,
) -> int:
    """Sum the figures of some measures, optionally for one gender or some breakdowns."""
    return sum(
        count.value
        for count in counts
        if count.measure in measures
        and gender in {None, count.gender}
        and (breakdowns is None or count.breakdown in breakdowns)
    )


def count_ongoing(counts: Collection[FigureCount], gender: Gender | None = None) -> int:
    """Count the participants who have joined and not ended (rule FLOW)."""
    joined = sum_figures(counts, Measure.CARRIED, Measure.NEW, gender=gender)
    return joined - sum_figures(counts, Measure.ENDED, gender=gender)
