"""Key figures: a part of a whole, for a question and those who answered it. Pure."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from app.funding.figures.domain.exhibits import Chapter
from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.small_groups import compute_percent
from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.kernel.core.panels import PanelLink

SEE_RESULTS = permission("indicators.see", is_office, is_board, is_auditor)
EDIT_RESULTS = permission("indicators.edit", is_office)

MIN_ANSWERS = 3  # answers; not even the office sees a smaller group
YEARS = range(2000, 2101)
# The parts of the report that can be made public.
OVERVIEW, DETAILS, COMMENTS = "indikatorer", "indikatorer.delar", "indikatorer.kommentarer"


@dataclass(frozen=True, slots=True)
class Share:
    """The number who gave one of the highest answers, of all who answered (rule SHARE)."""

    part: int = 0
    whole: int = 0

    def __add__(self, other: Share) -> Share:
        return Share(self.part + other.part, self.whole + other.whole)

    @property
    def percent(self) -> int:
        """The share in whole per cent. There must be at least one answer."""
        return compute_percent(self.part, self.whole)


@dataclass(frozen=True, slots=True)
class Question:
    """A question to one group; two are equal when they are worded and counted alike."""

    key: str = field(compare=False)
    group: str
    group_word: str = field(compare=False)
    text: str
    indicator: int | None = None  # None for a question of the association's own
    answers: tuple[str, ...] = ()  # from the lowest to the highest
    positive: int = 0  # how many of the highest the key figure counts


@dataclass(frozen=True, slots=True)
class KeyFigure:
    """A year's result for one question. Groups without answers are omitted; None is hidden."""

    ask: Question
    genders: Mapping[Gender, Share | None] = field(default_factory=dict)  # ALL, WOMEN, MEN
    initiatives: Mapping[str, Share | None] = field(default_factory=dict)  # by name
    national: Mapping[Gender, int] = field(default_factory=dict)  # per cent
    spread: tuple[int, ...] = ()  # how many gave each answer, where that is known and shown
    some_left_out: bool = False  # another survey has too few answers to be added

    @property
    def share(self) -> Share | None:
        """The result for all respondents, or None if it is hidden."""
        return self.genders.get(Gender.ALL)


@dataclass(frozen=True, slots=True)
class Offer:
    """Something of a year that the association may choose to show on its public page."""

    key: str
    title: str
    note: str  # what it holds, for the one who chooses and for the public
    chapters: Callable[[], Sequence[Chapter]] = tuple  # without small groups (rule SMALL)
    links: tuple[PanelLink, ...] = ()  # To public URLs, which check ``is_public``.
    # Set if publishing the offer adds to its chapters.
    preview: Callable[[], Sequence[Chapter]] | None = None
    # A cheaper test than building the chapters.
    has_chapters: Callable[[], bool] | None = None

    @property
    def is_empty(self) -> bool:
        """Whether the public would find nothing under it."""
        return not (self.links or (self.has_chapters or self.chapters)())
