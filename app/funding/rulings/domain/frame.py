"""The year's frame, and what room is left in it (rule FRAME). Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from app.kernel.core.money import format_kronor

SENTENCES = {
    "frame.year": "Skriv ett år mellan 2004 och 2100.",
    "frame.budgeted": (
        "Ramen för {year} följer den fastställda budgeten ({decision}). Ändra den med en ny version under Budget."
    ),
    "frame.negative": "Ramen kan inte vara mindre än noll.",
    "frame.no_amount": "Ange ramens belopp.",
}

YEARS_SHOWN = 4  # this one and the next three


@dataclass(frozen=True, slots=True)
class FrameFacts:
    """What the frame is counted from.

    ``reserved`` is what pending applications that the office has reserved for apply for, those on
    an agenda left out; ``on_agenda`` what the proposals on agendas would grant; ``here`` what the
    application on the page would take, when it is not on an agenda itself.
    """

    frames: Mapping[int, int] = field(default_factory=dict)
    decided: Mapping[int, int] = field(default_factory=dict)
    reserved: Mapping[int, int] = field(default_factory=dict)
    reserved_on_agenda: Mapping[int, int] = field(default_factory=dict)
    on_agenda: Mapping[int, int] = field(default_factory=dict)
    here: Mapping[int, int] = field(default_factory=dict)
    here_reserved: Mapping[int, int] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class FrameYear:
    """One year of the frame; what needs a frame is None where the year has none."""

    year: int
    frame: int | None
    decided: int
    reserved: int
    elsewhere: int  # reserved for others that are being prepared, those on agendas left out
    on_agenda: int
    here: int
    # The frame less what is decided and reserved.
    room: int | None
    # What is left if every proposal on an agenda is granted.
    if_agenda: int | None
    # What is left if the application being viewed is granted too.
    if_here: int | None

    @property
    def warning(self) -> str:
        """A Swedish warning if the frame is missing, exceeded or short (rule FRAME)."""
        if self.frame is None:
            return "Ram saknas" if self.decided or self.on_agenda or self.here else ""
        if self.room is not None and self.room < 0:
            return "Överskriden"
        lowest = min(ore for ore in (self.if_agenda, self.if_here, 0) if ore is not None)
        return "Räcker inte" if lowest < 0 else ""

    def describe_shortfall(self, *, with_here: bool) -> str:
        """Explain a ``warning``. ``with_here``: the page shows an application, which is counted too."""
        if self.room is None or self.if_agenda is None or self.if_here is None:
            return "ingen ram är registrerad."
        if self.room < 0:
            return f"{format_kronor(-self.room)} mer är beslutat och reserverat än ramen."
        if with_here and self.if_here < 0:
            return f"{format_kronor(-self.if_here)} saknas om allt på dagordningen och det här beviljas."
        return f"{format_kronor(-self.if_agenda)} saknas om allt på dagordningen beviljas."

    def compute_returned(self, granted: Iterable[int]) -> int:
        """Return the öre, as a negative amount, that have come back to the frame of what the decisions granted."""
        return self.decided - sum(granted)


def compute_frame_years(facts: FrameFacts, *, first: int, years: Iterable[int] = ()) -> list[FrameYear]:
    """Compute the frame for this year, the next three, and any further years given.

    room = frame − decided − reserved for pending; ``if_agenda`` what is left when all on the
    agenda is granted; ``if_here`` when the application on the page is granted too (rule FRAME).
    """
    shown_years = {first + step for step in range(YEARS_SHOWN)} | set(years)
    return [_compute_frame_year(facts, year) for year in sorted(shown_years)]


def _compute_frame_year(facts: FrameFacts, year: int) -> FrameYear:
    frame = facts.frames.get(year)
    decided, on_agenda = facts.decided.get(year, 0), facts.on_agenda.get(year, 0)
    waiting = facts.reserved.get(year, 0)
    reserved = waiting + facts.reserved_on_agenda.get(year, 0)
    here = facts.here.get(year, 0)
    elsewhere = waiting - facts.here_reserved.get(year, 0)
    room = if_agenda = if_here = None
    if frame is not None:
        room = frame - decided - reserved
        # What is granted is no longer reserved: each amount is counted once.
        if_agenda = frame - decided - waiting - on_agenda
        if_here = frame - decided - elsewhere - on_agenda - here
    return FrameYear(year, frame, decided, reserved, elsewhere, on_agenda, here, room, if_agenda, if_here)


def tabulate_frame(years: Sequence[FrameYear], *, with_here: bool = False) -> list[list[str]]:
    """Lay out the table of money that the office, the group and the board see: headings, and then kronor by year."""
    columns: dict[str, list[int | None]] = {
        "Ram": [row.frame for row in years],
        "Beslutat": [row.decided for row in years],
        "Reserverat": [row.reserved for row in years],
        "Kvar att fördela": [row.room for row in years],
        "Om allt på dagordningen beviljas": [row.if_agenda for row in years],
    }
    if not any(columns["Reserverat"]):
        del columns["Reserverat"]
    if with_here:
        columns["Om också det här beviljas"] = [row.if_here for row in years]
    table = [["År", *columns]]
    for row, *amounts in zip(years, *columns.values(), strict=True):
        table.append([str(row.year), *("—" if ore is None else format_kronor(ore, unit=False) for ore in amounts)])
    return table


@dataclass(frozen=True, slots=True)
class FrameImpact:
    """What one year's frame has left before an application, and what that would take of it.

    What is decided, reserved or on an agenda for others is deducted in ``before``. ``proposed`` is
    None while there is no proposal.
    """

    year: int
    frame: int | None
    before: int | None
    applied: int
    proposed: int | None

    @property
    def after_proposal(self) -> int | None:
        return None if self.before is None or self.proposed is None else self.before - self.proposed

    @property
    def after_full_grant(self) -> int | None:
        return None if self.before is None else self.before - self.applied

    @property
    def warning(self) -> str:
        if self.before is None:
            return "Ram saknas"
        if self.before < 0:
            return "Överskriden"
        return "Räcker inte" if self.before < (self.applied if self.proposed is None else self.proposed) else ""
