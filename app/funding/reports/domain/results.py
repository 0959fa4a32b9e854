"""Participant totals across reports, for a year or since the start. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.funding.figures import domain
from app.funding.figures.domain import BreakdownChoice, FigureCount, Gender, Listing, Measure
from app.funding.figures.domain.showing import (
    change,
    is_small,
    is_unanimous,
    number,
    percent,
    share,
    why_hidden,
    without_small,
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

    lines: Mapping[int, Counted]
    whole: Counted
    reasons: Sequence[Bar]
    referrers: Sequence[Bar]
    least: int

    @property
    def charts(self) -> dict[str, Sequence[Bar]]:
        """Return the charts that have something to show, by heading."""
        both = {Listing.REASON: self.reasons, Listing.REFERRER: self.referrers}
        return {domain.LISTING_WORDS[listing]: bars for listing, bars in both.items() if bars}

    @property
    def hidden_note(self) -> str:
        """The note that explains hidden groups; empty when nothing is hidden."""
        values = [line[name] for line in self.lines.values() for name in COLUMNS]
        if None not in [*values, *(one.value for one in (*self.reasons, *self.referrers))]:
            return ""
        return why_hidden(self.least)

    def summary(self, before: int | None = None) -> str:
        """Summarise the table in Swedish sentences; ``before`` is last year's total."""
        everybody, women = self.whole["participants"], self.whole["women"]
        ended, to_work = self.whole["ended"], self.whole["to_work"]
        volume = self.whole["volume"]
        if not everybody:
            return f"{number(volume)} deltagare räknas bara som antal." if volume else ""
        compared = (
            f", mot {number(before)} året innan ({change(everybody, before)})" if before else ""
        )
        said = [f"Rapporterna omfattar {number(everybody)} deltagare{compared}."]
        if women:
            said.append(f"{share(women, everybody, 'deltagare')} är kvinnor.")
        if ended and to_work is not None:
            said.append(f"{share(to_work, ended, 'avslutade')} gick till arbete eller studier.")
        if volume:
            said.append(f"Ytterligare {number(volume)} räknas bara som antal.")
        return " ".join(said)


def _line(
    before: Sequence[FigureCount], during: Sequence[FigureCount], work: set[str]
) -> dict[str, int]:
    women, men, not_stated = (
        domain.ongoing(before, gender)
        + domain.total(during, Measure.CARRIED, Measure.NEW, gender=gender)
        for gender in (Gender.WOMEN, Gender.MEN, Gender.NOT_STATED)
    )
    volume, ended = domain.total(during, Measure.VOLUME), domain.total(during, Measure.ENDED)
    to_work = domain.total(during, Measure.ENDED, among=work)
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


def results(
    counts: Mapping[int, Sequence[FigureCount]],
    choices: Sequence[BreakdownChoice],
    *,
    year: int | None = None,
    least: int = 0,
) -> ParticipantResults:
    """Sum some initiatives' participants, hiding groups under ``least`` (rule SMALL).

    A year's participants are those who were there when it began and those who joined.
    """
    work = domain.keys_of(choices, domain.WORK_OR_STUDIES)
    before = {key: [c for c in own if c.ends_on.year < (year or 0)] for key, own in counts.items()}
    during = {
        key: [c for c in own if year in {None, c.ends_on.year}] for key, own in counts.items()
    }
    every = [one for own in during.values() for one in own]
    lines: dict[int | str, dict[str, int]] = {
        key: _line(before[key], during[key], work) for key in counts
    }
    lines["all"] = _line([one for own in before.values() for one in own], every, work)

    cells: dict[_Key, int] = {
        (key, name): n for key, line in lines.items() for name, n in line.items()
    }
    cells |= {
        ("by", one.key): domain.total(every, Measure.ENDED, Measure.REFERRED, among={one.key})
        for one in choices
    }
    cells["all", "new"] = domain.total(every, Measure.NEW)
    reasons = [one for one in choices if one.listing is Listing.REASON]
    referrers = [one for one in choices if one.listing is Listing.REFERRER]
    sums: list[tuple[_Key, Sequence[_Key]]] = [
        (("all", "to_work"), [("by", one.key) for one in reasons if one.key in work]),
        (("all", "elsewhere"), [("by", one.key) for one in reasons if one.key not in work]),
        (("all", "new"), [("by", one.key) for one in referrers]),
    ]
    sums += [
        ((key, whole), [(key, one) for one in parts]) for key in lines for whole, parts in _SUMS
    ]
    sums += [(("all", name), [(key, name) for key in counts]) for name in lines["all"]]
    # That none of two went to work tells how it went for both.
    few = [
        (key, "to_work")
        for key, line in lines.items()
        if is_small(line["ended"], least) or is_unanimous(line["to_work"], line["ended"], least)
    ]
    shown = without_small(cells, sums, least, telling=few)
    return ParticipantResults(
        lines={key: {name: shown[key, name] for name in COLUMNS} for key in counts},
        whole={name: shown["all", name] for name in COLUMNS},
        reasons=_bars({one.name: shown["by", one.key] for one in reasons}),
        referrers=_bars({one.name: shown["by", one.key] for one in referrers}),
        least=least,
    )


def _bars(values: Mapping[str, int | None]) -> list[Bar]:
    """Build a chart's bars; none if all are hidden, as the labels would reveal those few."""
    longest = max(value or 0 for value in values.values())
    return [
        Bar(label, value, (percent(value or 0, longest),), (number(value),))
        for label, value in values.items()
        if longest and value != 0
    ]
