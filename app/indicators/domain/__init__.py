"""Key figures: a part of a whole, for a question and those who answered it. Pure."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from app.figures.domain import Gender
from app.figures.domain.exhibits import Chapter
from app.figures.domain.showing import percent
from app.kernel.actor import auditor, board, office, permission
from app.kernel.hooks import PanelLink

SEE_RESULTS = permission("indicators.see", office, board, auditor)
EDIT_RESULTS = permission("indicators.edit", office)


@dataclass(frozen=True, slots=True)
class Share:
    """Those who gave one of the highest answers, of all who answered (rule SHARE)."""

    part: int = 0
    whole: int = 0

    def __add__(self, other: "Share") -> "Share":
        return Share(self.part + other.part, self.whole + other.whole)

    @property
    def percent(self) -> int:
        """Return whole per cent; there must be answers."""
        return percent(self.part, self.whole)


@dataclass(frozen=True, slots=True)
class Ask:
    """A question to one group; ``key`` is the same from year to year."""

    key: str
    group: str
    group_word: str
    text: str
    indicator: int | None = None  # None for a question of the association's own
    counts: str = ""  # the answers that the key figure counts, in words


@dataclass(frozen=True, slots=True)
class KeyFigure:
    """A year's result of one question. Who has no answers is left out; None is hidden."""

    ask: Ask
    genders: Mapping[Gender, Share | None] = field(default_factory=dict)  # ALL, WOMEN, MEN
    initiatives: Mapping[int, Share | None] = field(default_factory=dict)
    national: Mapping[Gender, int] = field(default_factory=dict)  # per cent

    @property
    def share(self) -> Share | None:
        """Return the result of all who answered, if it may be shown."""
        return self.genders.get(Gender.ALL)


@dataclass(frozen=True, slots=True)
class Offer:
    """Something of a year that the association may choose to show on its public page."""

    key: str
    title: str
    note: str  # what everybody would get to see, for the one who chooses
    chapters: Callable[[], Sequence[Chapter]] = tuple  # without small groups (rule SMALL)
    links: tuple[PanelLink, ...] = ()  # to public addresses, which ask ``is_public``
