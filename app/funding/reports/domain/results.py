"""Participant totals across reports, for a year or since the start. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.funding.figures.domain.measures import LISTING_WORDS, BreakdownChoice, FigureCount, Gender, Listing
from app.funding.figures.domain.small_groups import (
    compute_percent,
    describe_hidden_groups,
    format_count,
    format_percent_change,
    format_share,
)
from app.funding.reports.domain.participant_counts import Count, choice_count, count_participants

COLUMNS = {
    "participants": "Deltagare",
    "women": "Kvinnor",
    "men": "Män",
    "others": "Annat eller okänt",
    "ended": "Avslutade",
    "to_work": "Till arbete eller studier",
    "ongoing": "Pågående",
    "volume": "Dessutom bara som antal",
}
NOT_PERSONS = "Summan räknar deltaganden: den som är med i två insatser räknas två gånger."
_GENDER_COLUMNS = {"women": Gender.WOMEN, "men": Gender.MEN, "others": Gender.NOT_STATED}
Counted = Mapping[str, int | None]


@dataclass(frozen=True, slots=True)
class Bar:
    """One row of a chart, as the component ``bar_table`` wants it."""

    label: str
    value: int | None
    lengths: tuple[int]
    texts: tuple[str]


@dataclass(frozen=True, slots=True)
class ParticipantResults:
    """Participants by initiative and in all; None is a group that is hidden."""

    # The counts per column, by initiative id.
    lines: Mapping[int, Counted]
    whole: Counted
    reasons: Sequence[Bar]
    referrers: Sequence[Bar]
    # The smallest group that may be shown (rule SMALL).
    least: int
    # Everything that may be printed, of which the fields above are parts.
    counts: Mapping[Count, int | None]

    @property
    def charts(self) -> dict[str, Sequence[Bar]]:
        """Return the charts that have something to show, by heading."""
        bars_by_listing = {Listing.REASON: self.reasons, Listing.REFERRER: self.referrers}
        return {LISTING_WORDS[listing]: bars for listing, bars in bars_by_listing.items() if bars}

    @property
    def hidden_note(self) -> str:
        """The note that explains hidden groups; empty when nothing is hidden."""
        values = [line[name] for line in self.lines.values() for name in COLUMNS]
        if None not in [*values, *(bar.value for bar in (*self.reasons, *self.referrers))]:
            return ""
        return describe_hidden_groups(self.least)

    def summary(self, before: int | None = None) -> str:
        """Summarise the table in Swedish sentences; ``before`` is last year's total."""
        total, women = self.whole["participants"], self.whole["women"]
        ended, to_work = self.whole["ended"], self.whole["to_work"]
        volume = self.whole["volume"]
        if not total:
            return f"{format_count(volume)} deltagare räknas bara som antal." if volume else ""
        compared = f", mot {format_count(before)} året innan ({format_percent_change(total, before)})" if before else ""
        sentences = [f"Rapporterna omfattar {format_count(total)} deltagare{compared}."]
        if women:
            sentences.append(f"{format_share(women, total, 'deltagare')} är kvinnor.")
        if ended and to_work is not None:
            sentences.append(f"{format_share(to_work, ended, 'avslutade')} gick till arbete eller studier.")
        if volume:
            sentences.append(f"Ytterligare {format_count(volume)} räknas bara som antal.")
        return " ".join(sentences)


def compute_participant_results(
    counts: Mapping[int, Sequence[FigureCount]],
    choices: Sequence[BreakdownChoice],
    *,
    year: int | None = None,
    least: int = 0,
) -> ParticipantResults:
    """Sum some initiatives' participants, hiding groups under ``least`` (rule SMALL).

    A year's participants are those who were there when it began and those who joined.
    """
    printable = count_participants(counts, choices, year, least)

    def build_line(initiative_id: int | None) -> Counted:
        by_gender = {name: Count("participants", initiative_id, gender) for name, gender in _GENDER_COLUMNS.items()}
        return {name: printable[by_gender.get(name, Count(name, initiative_id))] for name in COLUMNS}

    def build_chart(listing: Listing) -> list[Bar]:
        listed = (choice for choice in choices if choice.listing is listing)
        return _build_bars({choice.name: printable[choice_count(choice)] for choice in listed})

    return ParticipantResults(
        lines={key: build_line(key) for key in counts},
        whole=build_line(None),
        reasons=build_chart(Listing.REASON),
        referrers=build_chart(Listing.REFERRER),
        least=least,
        counts=printable,
    )


def _build_bars(values: Mapping[str, int | None]) -> list[Bar]:
    """Build a chart's bars; none if all are hidden, as the labels would reveal those few."""
    longest = max(value or 0 for value in values.values())
    return [
        Bar(label, value, (compute_percent(value or 0, longest),), (format_count(value),))
        for label, value in values.items()
        if longest and value != 0
    ]
