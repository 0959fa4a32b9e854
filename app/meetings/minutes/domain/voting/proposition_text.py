"""The sentences that record which questions the chair put, and what the body found (rule K3). Pure."""

from dataclasses import replace
from itertools import takewhile

from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, PropositionFacts
from app.meetings.minutes.domain.voting import motions, question_wording
from app.meetings.minutes.domain.voting.question_results import Act, find_standing, question_of
from app.meetings.minutes.domain.voting.question_wording import MAIN_QUESTION, Question


def name_question(
    facts: MinutesFacts, paragraph: ParagraphFacts, question: Question | None, act: Act | None = None
) -> Question | None:
    """Return the main question with what stood when ``act`` put it, or stands now; others as they are."""
    has_rivals = any(map(motions.replaces_parts, paragraph.deliberation.active_motions))
    if question != MAIN_QUESTION or not has_rivals or facts.keeps_old_wording(paragraph):
        return question
    before = takewhile(
        lambda other: not act or (other.part, other.id) != (act.part, act.id), paragraph.deliberation.in_turn
    )
    standing = find_standing(facts, paragraph, [other for other in before if question_of(paragraph, other) != question])
    is_renewed = standing.has_lapsed or standing.rejected
    return replace(MAIN_QUESTION, amended_by=tuple(standing.replacing), is_renewed=is_renewed)


def word_proposition(
    facts: MinutesFacts, paragraph: ParagraphFacts, proposition: PropositionFacts, order: str = ""
) -> str:
    """Return the minutes' sentence for a proposition; a custom finding gets the standard too."""
    question = name_question(facts, paragraph, question_of(paragraph, proposition), proposition)
    question_text, finding = proposition.asked, proposition.found
    if question and question != question_wording.POINT_OF_ORDER and proposition.winner:
        standard = question_wording.word_option(facts, paragraph, question, proposition.winner).finding
        question_text = question_text or question_wording.word_question(facts, paragraph, question)
        finding = f"{finding}, det vill säga att {standard}" if finding else standard
    return f"Ordföranden ställer {order}proposition på {question_text or '–'} och finner att {finding or '–'}."


def proposition_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return how the chair put the questions at a §, in order (rule K3)."""
    paragraph = facts.at(place)
    propositions = paragraph.deliberation.propositions
    orders = [""] if len(propositions) == 1 else ["först ", *["därefter "] * len(propositions)]
    return [word_proposition(facts, paragraph, *pair) for pair in zip(propositions, orders, strict=False)]
