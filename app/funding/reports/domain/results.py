"""Participant totals across reports, for a year or since the start. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.funding.figures import domain
from app.funding.figures.domain import BreakdownChoice, FigureCount, Gender, Listing, Measure
from app.funding.figures.domain.display import (
    compute_percent,
    describe_hidden_groups,
    format_count,
    format_percent_change,
    format_share,
    hide_small_groups,
    is_small,
    is_unanimous,
)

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
# Also what is not printed: "12 av 13" tells of one person.
_SUMS = (
    ("participants", ("women", "men", "others")),
    ("participants", ("ended", "ongoing")),
    ("ended", ("to_work", "elsewhere")),
)
_Key = tuple[int | str, str]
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

    @property
    def charts(self) -> dict[str, Sequence[Bar]]:
        """Return the charts that have something to show, by heading."""
        bars_by_listing = {Listing.REASON: self.reasons, Listing.REFERRER: self.referrers}
        return {domain.LISTING_WORDS[listing]: bars for listing, bars in bars_by_listing.items() if bars}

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


def _count_participants(
    before: Sequence[FigureCount], during: Sequence[FigureCount], work_keys: set[str]
) -> dict[str, int]:
    women, men, not_stated = (
        domain.count_ongoing(before, gender) + domain.sum_figures(during, Measure.CARRIED, Measure.NEW, gender=gender)
        for gender in (Gender.WOMEN, Gender.MEN, Gender.NOT_STATED)
    )
    volume, ended = (domain.sum_figures(during, Measure.VOLUME), domain.sum_figures(during, Measure.ENDED))
    to_work = domain.sum_figures(during, Measure.ENDED, breakdowns=work_keys)
    return {
        "participants": women + men + not_stated,
        "women": women,
        "men": men,
        "others": not_stated,
        "volume": volume,
        "ended": ended,
        "to_work": to_work,
        "elsewhere": ended - to_work,
        "ongoing": women + men + not_stated - ended,
    }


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
    work_keys = domain.get_keys_in_classes(choices, domain.WORK_OR_STUDIES)
    before = {
        key: [count for count in initiative_counts if count.ends_on.year < (year or 0)]
        for key, initiative_counts in counts.items()
    }
    during = {
        key: [count for count in initiative_counts if year in {None, count.ends_on.year}]
        for key, initiative_counts in counts.items()
    }
    all_counts = [count for initiative_counts in during.values() for count in initiative_counts]
    lines: dict[int | str, dict[str, int]] = {
        key: _count_participants(before[key], during[key], work_keys) for key in counts
    }
    lines["all"] = _count_participants(
        [count for initiative_counts in before.values() for count in initiative_counts], all_counts, work_keys
    )

    cells: dict[_Key, int] = {(key, name): value for key, line in lines.items() for name, value in line.items()}
    cells |= {
        ("by", choice.key): domain.sum_figures(all_counts, Measure.ENDED, Measure.REFERRED, breakdowns={choice.key})
        for choice in choices
    }
    cells["all", "new"] = domain.sum_figures(all_counts, Measure.NEW)
    reasons = [choice for choice in choices if choice.listing is Listing.REASON]
    referrers = [choice for choice in choices if choice.listing is Listing.REFERRER]
    sums: list[tuple[_Key, Sequence[_Key]]] = [
        (("all", "to_work"), [("by", choice.key) for choice in reasons if choice.key in work_keys]),
        (("all", "elsewhere"), [("by", choice.key) for choice in reasons if choice.key not in work_keys]),
        (("all", "new"), [("by", choice.key) for choice in referrers]),
    ]
    sums += [((key, whole), [(key, part) for part in parts]) for key in lines for whole, parts in _SUMS]
    sums += [(("all", name), [(key, name) for key in counts]) for name in lines["all"]]
    # That none of two went to work tells how it went for both.
    revealing_cells = [
        (key, "to_work")
        for key, line in lines.items()
        if is_small(line["ended"], least) or is_unanimous(line["to_work"], line["ended"], least)
    ]
    visible_cells = hide_small_groups(cells, sums, least, also_hidden=revealing_cells)
    return ParticipantResults(
        lines={key: {name: visible_cells[key, name] for name in COLUMNS} for key in counts},
        whole={name: visible_cells["all", name] for name in COLUMNS},
        reasons=_build_bars({choice.name: visible_cells["by", choice.key] for choice in reasons}),
        referrers=_build_bars({choice.name: visible_cells["by", choice.key] for choice in referrers}),
        least=least,
    )


def _build_bars(values: Mapping[str, int | None]) -> list[Bar]:
    """Build a chart's bars; none if all are hidden, as the labels would reveal those few."""
    longest = max(value or 0 for value in values.values())
    return [
        Bar(label, value, (compute_percent(value or 0, longest),), (format_count(value),))
        for label, value in values.items()
        if longest and value != 0
    ]
