"""Collect a §'s motions, propositions, ballots and reservations, for the document and for the pages. Pure."""

from dataclasses import dataclass
from typing import Any

from app.kernel.text.clauses import join_clauses
from app.meetings.minutes.domain.facts import (
    ActFacts,
    ActKind,
    BallotFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.voting import ballot_results, majorities, motions, proposition_text
from app.meetings.minutes.domain.voting.reservations import dissent_lines
from app.meetings.minutes.domain.voting.statements import statement_lines


def build_deliberation_context(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    """Build the context of a §'s motions, propositions and ballots, in order (rule K3).

    A proposition put after a ballot is appended to that ballot's result, so that templates of any
    age keep the order.
    """
    sentences = iter(proposition_text.proposition_sentences(facts, paragraph.place))
    before_ballots: list[str] = []
    ballot_contexts: list[dict[str, Any]] = []
    for act in paragraph.deliberation.in_turn:
        if isinstance(act, BallotFacts):
            ballot_contexts.append(_build_ballot_context(facts, paragraph.place, act))
        elif ballot_contexts:
            ballot_contexts[-1]["resultat"] += f"\n{next(sentences)}"
        else:
            before_ballots.append(next(sentences))
    return {
        "yrkanden": [*_describe_changed_proposal(paragraph), *motions.motion_sentences(facts, paragraph.place)],
        "propositionsordning": before_ballots,
        "omrostningar": ballot_contexts,
    }


def _describe_changed_proposal(paragraph: ParagraphFacts) -> list[str]:
    """Return a sentence if the proposal was changed or withdrawn after the summons.

    A proposal to change an earlier decision may get its terms at the meeting. If it fell, they are printed here.
    """
    draft = paragraph.draft
    if draft.upholding:
        typed = (clause.text for clause in draft.clauses if clause.key in draft.parts)
        fallen = (*(draft.ruling.clauses if draft.ruling else ()), *typed)
        if fallen and fallen != tuple(paragraph.proposal):
            return [f"Förslaget lyder vid sammanträdet: {join_clauses(fallen)}."]
    if paragraph.summoned_proposal is None:
        return []
    if not paragraph.proposal:
        return ["Förslaget i kallelsen har dragits tillbaka före sammanträdet."]
    clauses = join_clauses(paragraph.proposal)
    return [f"Förslaget har ändrats efter kallelsen och lyder vid sammanträdet: {clauses}."]


def _build_ballot_context(facts: MinutesFacts, place: int, ballot: BallotFacts) -> dict[str, Any]:
    """Return one ballot: what yes and no meant, who voted how, the result (rules K1, F14, F15)."""
    return {
        "inledning": ballot_results.describe_ballot_question(facts, place, ballot),
        "roster": [
            {"namn": row.name, "organisation": row.where, "rost": row.vote}
            for row in ballot_results.list_vote_rows(facts, ballot)
        ],
        "resultat": ballot_results.compute_result(facts, place, ballot).sentence,
    }


ACT_WORDS = {
    ActKind.MOTION: "Yrkande",
    ActKind.PROPOSITION: "Proposition",
    ActKind.BALLOT: "Omröstning",
    ActKind.DISSENT: "Reservation",
    ActKind.STATEMENT: "Yttrande",
}


@dataclass(frozen=True, slots=True)
class Act:
    """A labelled event at a §; ``part`` is None for a note that people did not take part.

    ``id`` is then the attendee's id, if the note is one of their attendance exceptions.
    """

    word: str
    text: str
    part: ActKind | None = None
    id: int = 0


def list_acts(facts: MinutesFacts, place: int) -> list[Act]:
    """Return everything that happened at a §, withdrawn motions too, as the minutes order it."""
    deliberation = facts.at(place).deliberation
    entries: list[ActFacts] = [
        *deliberation.motions,
        *deliberation.in_turn,
        *deliberation.dissents,
        *deliberation.statements,
    ]
    recorded_acts = [Act(ACT_WORDS[act.part], describe_act(facts, place, act), act.part, act.id) for act in entries]
    whole_opt_outs = [Act("Deltar inte", text) for text in ballot_results.describe_whole_opt_outs(facts, place)]
    question_opt_outs = [
        Act("Deltar inte", ballot_results.describe_opt_out([person.name], question), id=person.id)
        for person in facts.attendees
        for question in majorities.list_opted_out_questions(person, place)
    ]
    return [*recorded_acts, *whole_opt_outs, *question_opt_outs]


def describe_act(facts: MinutesFacts, place: int, act: ActFacts) -> str:
    """Return one motion, question, ballot, dissent or statement in a few sentences."""
    if isinstance(act, MotionFacts):
        if act.withdrawn:
            return motions.withdrawn_sentence(facts, act)
        return motions.motion_sentence(facts, place, act)
    if isinstance(act, PropositionFacts):
        return _describe_proposition(facts, place, act)
    if isinstance(act, BallotFacts):
        return _describe_ballot(facts, place, act)
    if isinstance(act, DissentFacts):
        return "\n".join(dissent_lines(facts, place, [act]))
    return "\n".join(statement_lines(facts, act))


def _describe_proposition(facts: MinutesFacts, place: int, proposition: PropositionFacts) -> str:
    propositions = facts.at(place).deliberation.propositions
    if proposition in propositions:
        return proposition_text.proposition_sentences(facts, place)[propositions.index(proposition)]
    return proposition_text.word_proposition(facts, facts.at(place), proposition)


def _describe_ballot(facts: MinutesFacts, place: int, ballot: BallotFacts) -> str:
    votes = ", ".join(f"{row.name} {row.vote.lower()}" for row in ballot_results.list_vote_rows(facts, ballot))
    sentences = [
        ballot_results.describe_ballot_question(facts, place, ballot),
        ballot_results.compute_result(facts, place, ballot).sentence,
    ]
    return " ".join(filter(None, [*sentences, f"({votes})" if votes else ""]))
