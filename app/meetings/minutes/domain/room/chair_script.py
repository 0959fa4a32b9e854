"""What the chair says next at a §. Pure."""

from dataclasses import dataclass

from app.meetings.minutes.domain.facts import MinutesFacts, Option, ParagraphFacts, PropositionFacts
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.domain.voting import motions, question_results, question_wording
from app.meetings.minutes.domain.voting.question_results import is_settled
from app.meetings.minutes.domain.voting.question_wording import Question

SIDES = ("yes", "no")
"""The values of the chair's buttons for a question's first and second option."""


@dataclass(frozen=True, slots=True)
class ChairPrompt:
    """The next question in the chair's words, and what the chair may find."""

    question: Question
    words: str
    vote: str  # what yes and no mean, should somebody ask for a vote
    answers: tuple[tuple[str, str], ...]  # the side, and its words

    def option(self, side: str) -> Option:
        """Return the option that a button's value ("yes" or "no") stands for."""
        return self.question.sides[SIDES.index(side)]


def build_chair_prompt(facts: MinutesFacts, place: int) -> ChairPrompt | None:
    """Build the next question for the chair to put at a §; None if the § is settled."""
    paragraph = facts.at(place)
    if is_settled(facts, paragraph):
        return None
    question = question_results.list_pending(facts, paragraph)[0]
    yes, no = (question_wording.word_option(facts, paragraph, question, side) for side in question.sides)
    answers = tuple(zip(SIDES, (yes.finding, no.finding), strict=True))
    question_text = f"Jag ställer proposition på {question_wording.word_question(facts, paragraph, question)}."
    if question_results.is_plain_approval(paragraph, question):
        name = question_wording.name_side(facts, paragraph, question, question.first)
        question_text, answers = (f"Kan {motions.format_body_name(facts)} besluta enligt {name}?", answers[:1])
    findings_text = " Eller: ".join(f"Jag finner att {finding}." for _, finding in answers)
    vote = f"Begärs votering: ja är {yes.means}, nej är {no.means}."
    return ChairPrompt(question, f"{question_text} … {findings_text}", vote, answers)


def has_stated_outcome(paragraph: ParagraphFacts) -> bool:
    """Return whether the draft has an outcome or a postponement that was stated directly.

    An approval counts only until the proposal is put as a question, whose answer replaces it.
    """
    put = {question_results.question_of(paragraph, act) for act in paragraph.deliberation.in_turn}
    unstated = {Outcome.NONE, Outcome.DECIDED} if question_wording.MAIN_QUESTION in put else {Outcome.NONE}
    return paragraph.draft.outcome not in unstated or bool(paragraph.draft.postponements)


def may_undo(paragraph: ParagraphFacts) -> bool:
    """Return whether the chair has made a finding that can be undone; a vote cannot."""
    last = paragraph.deliberation.in_turn[-1:]
    return has_stated_outcome(paragraph) or any(isinstance(act, PropositionFacts) for act in last)
