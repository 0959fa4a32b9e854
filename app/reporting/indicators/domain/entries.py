"""Figures that are entered or pasted: their keys, and their validation. Pure."""

import hashlib
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum

from app.funding.figures.domain import small_groups
from app.funding.figures.domain.measures import Gender
from app.kernel.core.money import NBSP
from app.reporting.indicators.domain.key_figures import Question, Share
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.survey import AskedQuestion

GROUP_LABELS = {group.key: group.name for group in catalogue.GROUPS}
GROUPS_WITH_GENDER = {group.key for group in catalogue.GROUPS if group.asks_gender}
RESPONSES_PREFIX = "svar."  # with a group's key after it: how many answered, of those who were asked
HUNDRED_PER_CENT = 100


class Source(StrEnum):
    """Whose figures they are."""

    OWN = "own"
    NATIONAL = "national"


def to_result_question(question: AskedQuestion, group_label: str) -> Question:
    """Convert a survey's question to the form that results use."""
    return Question(
        question.key,
        question.group,
        group_label,
        question.text,
        question.indicator,
        question.answers,
        question.positive,
    )


REGISTER = Question(
    str(catalogue.REGISTER_STUDY),
    "register",
    "Registerstudie",
    "Andel enligt registerstudien",
    catalogue.REGISTER_STUDY,
    positive=1,
)
NATIONAL_QUESTIONS = {
    question.key: to_result_question(question, GROUP_LABELS[question.group]) for question in catalogue.QUESTIONS
}
NATIONAL_QUESTIONS[REGISTER.key] = REGISTER
LABELS = {RESPONSES_PREFIX + key: f"{group_label}: svarsfrekvens" for key, group_label in GROUP_LABELS.items()} | {
    key: f"Indikator {question.indicator}, {question.group_word.lower()}: {question.text}"
    for key, question in NATIONAL_QUESTIONS.items()
}


@dataclass(frozen=True, slots=True)
class FigureEntry:
    """The figures of one question, or of one group's responses.

    Riket's parts are ready-made per cent, the only shares without a whole (rule SHARE).
    """

    key: str
    part: int
    whole: int | None = None
    women_part: int | None = None
    women_whole: int | None = None
    men_part: int | None = None
    men_whole: int | None = None

    @property
    def is_responses(self) -> bool:
        """Whether the entry is a response rate rather than a question's result."""
        return self.key.startswith(RESPONSES_PREFIX)

    @property
    def pairs(self) -> dict[Gender, tuple[int, int | None]]:
        """The (part, whole) of the total and of each gender that is given."""
        all_pairs = {
            Gender.ALL: (self.part, self.whole),
            Gender.WOMEN: (self.women_part, self.women_whole),
            Gender.MEN: (self.men_part, self.men_whole),
        }
        return {key: (part, whole) for key, (part, whole) in all_pairs.items() if part is not None}

    @property
    def shares(self) -> dict[Gender, Share]:
        """The association's own counts, split into women, men and not stated."""
        by_gender = {
            gender: Share(part, part if self.is_responses else whole or 0)
            for gender, (part, whole) in self.pairs.items()
        }
        everybody, stated = by_gender.pop(Gender.ALL), sum(by_gender.values(), Share())
        rest = Share(everybody.part - stated.part, everybody.whole - stated.whole)
        return by_gender | {Gender.NOT_STATED: rest}

    def words(self, source: Source, gender: Gender) -> str:
        """Format one gender's figure as it would be typed."""
        part, whole = self.pairs.get(gender, ("", None))
        if part != "" and source is Source.NATIONAL:
            return format_per_cent(part)
        return f"{part} av {whole}" if whole else str(part)


def fingerprint(stored: Mapping[str, FigureEntry], keys: Iterable[str]) -> str:
    """Hash the stored figures of some keys, to detect concurrent changes."""
    return hashlib.sha256(repr([stored.get(key) for key in sorted(keys)]).encode()).hexdigest()


def format_per_cent(percentage: object) -> str:
    """Write "87 %"."""
    return f"{percentage}{NBSP}%"


def describe_impossible_entry(entry: FigureEntry, source: Source) -> str:
    """Return why an entry cannot be true, or "" (rule SHARE)."""
    return next(_iter_entry_errors(entry, source), "")


def _iter_entry_errors(entry: FigureEntry, source: Source) -> Iterator[str]:
    if entry.key not in LABELS:
        yield "Frågan finns inte bland de nationella indikatorerna."
    for part, whole in entry.pairs.values():
        if source is Source.NATIONAL:
            if not 0 <= part <= HUNDRED_PER_CENT:
                yield (f"{format_per_cent(part)} kan inte stämma. En andel är mellan 0 och 100 procent.")
        elif part < 0:
            yield f"{part} kan inte stämma. Ett antal är aldrig mindre än noll."
        elif whole is not None and part > whole:
            yield f"{part} av {whole} kan inte stämma: delen är större än helheten."
        elif not whole and not entry.is_responses:
            yield "Antalet svar saknas. Skriv till exempel 20 av 25."
    rest = entry.shares[Gender.NOT_STATED]
    if source is Source.OWN and not 0 <= rest.part <= rest.whole:
        everybody, women, men = (
            entry.words(source, each_gender) or "0" for each_gender in (Gender.ALL, Gender.WOMEN, Gender.MEN)
        )
        yield f"Kvinnor ({women}) och män ({men}) är tillsammans fler än alla ({everybody})."


def describe_total_outside_genders(everybody: int, women: int | None, men: int | None) -> str:
    """Return a warning if the total lies outside both women's and men's results, or ""."""
    if women is None or men is None or min(women, men) <= everybody <= max(women, men):
        return ""
    return (
        f"Alla ({format_per_cent(everybody)}) ligger utanför både kvinnor ({format_per_cent(women)}) och män "
        f"({format_per_cent(men)}). Det går bara om de som inte anger kön svarar mycket annorlunda."
    )


def list_counts_for_percentage(share: int, whole: int) -> list[int]:
    """Return the counts out of ``whole`` that give a percentage, rounded or else truncated."""
    candidates = range(max(0, (share - 1) * whole // 100), min(whole, (share + 1) * whole // 100) + 1)
    rounded = [part for part in candidates[:HUNDRED_PER_CENT] if small_groups.compute_percent(part, whole) == share]
    return rounded or [part for part in candidates[:HUNDRED_PER_CENT] if 100 * part // whole == share]
