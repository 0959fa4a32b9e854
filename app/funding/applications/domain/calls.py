"""The state of a call on a given date, and what a change of it means for an application. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.kernel.text.swedish import format_day


class CallState(StrEnum):
    """A call's state: draft, announced, open, closed or called off."""

    DRAFT = "draft"
    COMING = "coming"
    OPEN = "open"
    CLOSED = "closed"
    CALLED_OFF = "called_off"


@dataclass(frozen=True, slots=True)
class CallDays:
    """When a call accepts applications; without a closing date it stays open."""

    opens_on: date
    closes_on: date | None
    published: bool
    is_called_off: bool = False


def compute_call_state(days: CallDays, today: date) -> CallState:
    """Return a call's state on a date; it is still open on its closing date."""
    if days.is_called_off:
        return CallState.CALLED_OFF
    if not days.published:
        return CallState.DRAFT
    if today < days.opens_on:
        return CallState.COMING
    if days.closes_on is not None and today > days.closes_on:
        return CallState.CLOSED
    return CallState.OPEN


def compute_last_day(closes_on: date | None, reopened_until: date | None) -> date | None:
    """Return a draft's last day. More time from the office never shortens what the call gives."""
    return max(closes_on, reopened_until) if closes_on and reopened_until else closes_on


class CriteriaStatus(StrEnum):
    """Whether an application was sent under the criteria that its call has today."""

    SAME = "same"
    CHANGED = "changed"
    UNKNOWN = "unknown"


CRITERIA_SENTENCES = {
    CriteriaStatus.CHANGED: "Kriterierna har ändrats sedan ansökan skickades in.",
    CriteriaStatus.UNKNOWN: "Det är inte känt vilka kriterier som gällde när ansökan skickades in.",
}


def compare_criteria(kept: str | None, current: str) -> CriteriaStatus:
    if kept is None:
        return CriteriaStatus.UNKNOWN
    return CriteriaStatus.SAME if _has_same_words(kept, current) else CriteriaStatus.CHANGED


def _has_same_words(first: str, second: str) -> bool:
    return first.split() == second.split()


@dataclass(frozen=True, slots=True)
class CallTerms:
    """What binds an applicant. The questions are not here: an application keeps those it was begun with."""

    purpose: str
    criteria: str
    opens_on: date
    closes_on: date | None
    is_called_off: bool = False


@dataclass(frozen=True, slots=True)
class CallChanges:
    """What is new for one application; false when nothing is."""

    sentences: tuple[str, ...] = ()
    has_new_purpose: bool = False
    has_new_criteria: bool = False

    def __bool__(self) -> bool:
        return bool(self.sentences)


def compare_terms(
    before: CallTerms, after: CallTerms, *, is_draft: bool, reopened_until: date | None, today: date
) -> CallChanges:
    """Say what has changed for an application. The days concern only a draft."""
    if after.is_called_off:
        consequence = "Ansökan går inte att skicka in." if is_draft else "Förbundet ger besked om ansökan."
        return CallChanges(() if before.is_called_off else (f"Utlysningen är inställd. {consequence}",))
    sentences = ["Utlysningen är inte längre inställd."] if before.is_called_off else []
    if is_draft:
        if before.opens_on != after.opens_on and max(before.opens_on, after.opens_on) > today:
            sentences.append(f"Första ansökningsdag är nu den {format_day(after.opens_on)}.")
        earlier_day = compute_last_day(before.closes_on, reopened_until)
        last_day = compute_last_day(after.closes_on, reopened_until)
        if earlier_day != last_day:
            sentences.append(_describe_last_day(earlier_day, last_day, today))
    has_new_purpose = not _has_same_words(before.purpose, after.purpose)
    if has_new_purpose:
        sentences.append("Ändamålet har ändrats.")
    has_new_criteria = not _has_same_words(before.criteria, after.criteria)
    if has_new_criteria:
        sentences.append("Bedömningskriterierna har ändrats.")
    return CallChanges(tuple(sentences), has_new_purpose, has_new_criteria)


def _describe_last_day(earlier_day: date | None, last_day: date | None, today: date) -> str:
    earlier = f"Tidigare gällde den {format_day(earlier_day)}." if earlier_day else "Tidigare fanns ingen sista dag."
    if last_day is None:
        return f"Ansökningar tas nu emot löpande. {earlier}"
    if last_day < today:
        return f"Utlysningen är stängd. Sista ansökningsdag var den {format_day(last_day)}. {earlier}"
    return f"Sista ansökningsdag är nu den {format_day(last_day)}. {earlier}"
