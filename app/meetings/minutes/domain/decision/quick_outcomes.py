"""One-click outcomes for a § that nobody has edited."""

from enum import StrEnum

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.decision.paragraph_status import compute_progress_mark
from app.meetings.minutes.domain.facts import NO_DELIBERATION, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.lifecycle.closing_sentence import closing_sentence
from app.meetings.minutes.domain.terms import Outcome

NO_OTHER_QUESTIONS = "Inga övriga frågor anmäls."
NO_INFORMATION = "Inga informationsärenden anmäls."
ROLL_CALL = "Närvaron antecknas i protokollet."
ROLL_CALL_HEADINGS = frozenset({"upprop", "närvaro", "närvarande", "upprop och närvaro"})
_INFORMATION_HEADINGS = frozenset({"informationsärenden", "informationspunkter"})


class Shortcut(StrEnum):
    AS_PROPOSED = "as_proposed"
    NO_QUESTIONS = "no_questions"
    NO_INFORMATION = "no_information"
    ROLL_CALL = "roll_call"
    NOTED = "noted"
    AS_WRITTEN = "as_written"


SENTENCES_BY_SHORTCUT = {
    Shortcut.NO_QUESTIONS: NO_OTHER_QUESTIONS,
    Shortcut.NO_INFORMATION: NO_INFORMATION,
    Shortcut.ROLL_CALL: ROLL_CALL,
}


def is_untouched(paragraph: ParagraphFacts) -> bool:
    """Return whether the decision is as the agenda left it, with no motion or vote about it."""
    return (
        paragraph.from_proposal
        and paragraph.deliberation == NO_DELIBERATION
        and paragraph.outcome is Outcome.NONE
        and paragraph.clauses == paragraph.proposal
    )


def is_decided_as_proposed(paragraph: ParagraphFacts) -> bool:
    return paragraph.outcome is Outcome.DECIDED and bool(paragraph.proposal) and paragraph.clauses == paragraph.proposal


def find_shortcut(facts: MinutesFacts, paragraph: ParagraphFacts) -> Shortcut | None:
    """Return the one-click outcome for an untouched § that lacks nothing else, or None."""
    is_open = is_untouched(paragraph) and not paragraph.is_close
    if not is_open or compute_progress_mark(facts, paragraph).state != "draft":
        return None
    if paragraph.proposal:
        return Shortcut.AS_PROPOSED
    # Closing the meeting writes a sentence in the last §'s notes. It says nothing about that §'s matter.
    closing = closing_sentence(facts.closed_at, facts.hours.other_day) if facts.closed_at else ""
    if paragraph.background or paragraph.notes.removesuffix(closing):
        return Shortcut.AS_WRITTEN
    return _find_shortcut_without_text(facts, paragraph)


def _find_shortcut_without_text(facts: MinutesFacts, paragraph: ParagraphFacts) -> Shortcut:
    if paragraph.heading.casefold() in ROLL_CALL_HEADINGS:
        return Shortcut.ROLL_CALL
    if paragraph.heading.casefold() in _INFORMATION_HEADINGS:
        following = next((other for other in facts.paragraphs if other.place == paragraph.place + 1), None)
        is_followed_by_items = following and following.standing is StandingPart.NONE
        return Shortcut.AS_WRITTEN if paragraph.annexes or is_followed_by_items else Shortcut.NO_INFORMATION
    if paragraph.standing is StandingPart.OTHER_QUESTIONS:
        return Shortcut.AS_WRITTEN if paragraph.is_lettered else Shortcut.NO_QUESTIONS
    return Shortcut.NOTED


def can_undo_shortcut(paragraph: ParagraphFacts) -> bool:
    """Return whether the § has only an outcome that a one-click shortcut could have set."""
    is_noted = paragraph.outcome is Outcome.NOTED and not paragraph.proposal
    return (
        (is_noted or is_decided_as_proposed(paragraph))
        and paragraph.deliberation == NO_DELIBERATION
        and paragraph.immediate_version is None
    )
