"""Wording and checks for a §'s motions, ballots and statements (rules K1, K2, K6). Pure."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from app.kernel.text.clauses import join_clauses
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.facts import (
    NO_DELIBERATION,
    ActFacts,
    ActKind,
    BallotFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
    split_nonblank_lines,
)
from app.meetings.minutes.domain.terms import BallotKind, Problem, StatementKind
from app.meetings.minutes.domain.voting import ballots, motions, question_results, question_wording, vote_count
from app.meetings.minutes.domain.voting.reservations import dissent_lines, list_possible_dissenters


def build_deliberation_context(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    """Build the context of a §'s motions, propositions and ballots, in order (rule K3).

    A proposition put after a ballot is appended to that ballot's result, so that templates of any
    age keep the order.
    """
    sentences = iter(question_results.proposition_sentences(facts, paragraph.place))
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
        "inledning": ballots.describe_ballot_question(facts, place, ballot),
        "roster": [
            {"namn": row.name, "organisation": row.where, "rost": row.vote}
            for row in ballots.list_vote_rows(facts, ballot)
        ],
        "resultat": ballots.compute_result(facts, place, ballot).sentence,
    }


STATEMENT_WORDS = {StatementKind.PARTICULAR: "Särskilt yttrande", StatementKind.NOTE: "Protokollsanteckning"}
_ANNEX = re.compile(r"bilaga \d+( [a-zåäö])?", re.IGNORECASE)


def statement_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the lines of all statements and notes at a §."""
    return [line for statement in facts.at(place).deliberation.statements for line in statement_lines(facts, statement)]


def statement_lines(facts: MinutesFacts, statement: StatementFacts) -> Iterable[str]:
    """Return the lines of one statement: its kind and author, then its text."""
    first, *rest = split_nonblank_lines(statement.text) or ["–"]
    author = facts.attendee(statement.attendee_id)
    if statement.kind is StatementKind.PARTICULAR:
        lead = f"{author.name} lämnar ett särskilt yttrande" if author else "Särskilt yttrande"
        if author and not rest and _ANNEX.fullmatch(first.rstrip(".")):
            return [f"{lead}, {first[:1].lower()}{first[1:].rstrip('.')}."]
        return [f"{lead}: {first}", *rest]
    lead = f"{author.name} lämnar en protokollsanteckning" if author else "Protokollsanteckning"
    return [f"{lead}: {first}", *rest]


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
    whole_opt_outs = [Act("Deltar inte", text) for text in ballots.describe_whole_opt_outs(facts, place)]
    question_opt_outs = [
        Act("Deltar inte", ballots.describe_opt_out([person.name], question), id=person.id)
        for person in facts.attendees
        for question in vote_count.list_opted_out_questions(person, place)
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
        return question_results.proposition_sentences(facts, place)[propositions.index(proposition)]
    return question_results.word_proposition(facts, facts.at(place), proposition)


def _describe_ballot(facts: MinutesFacts, place: int, ballot: BallotFacts) -> str:
    votes = ", ".join(f"{row.name} {row.vote.lower()}" for row in ballots.list_vote_rows(facts, ballot))
    sentences = [
        ballots.describe_ballot_question(facts, place, ballot),
        ballots.compute_result(facts, place, ballot).sentence,
    ]
    return " ".join(filter(None, [*sentences, f"({votes})" if votes else ""]))


def check_deliberation(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Yield what is missing or wrong in a §'s motions, ballots and dissents (rules K1, K2, K6)."""
    if paragraph.deliberation == NO_DELIBERATION:
        return
    yield from _check_movers(facts, paragraph)
    has_several = len(paragraph.deliberation.ballots) > 1
    for number, ballot in enumerate(paragraph.deliberation.ballots, start=1):
        ballot_name = f"omröstning {number}" if has_several else "omröstningen"
        yield from _check_ballot(facts, paragraph, ballot, ballot_name)
    yield from _check_non_participants(facts, paragraph)
    for dissent in paragraph.deliberation.dissents:
        yield from _check_dissent(facts, paragraph, dissent)


def warn_of_missing_propositions(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Warn of a ballot on a question that the chair is not recorded to have put (rule K3)."""
    if paragraph.immediate_version is not None:
        return
    deliberation = paragraph.deliberation
    put = {question_results.question_of(paragraph, proposition) for proposition in deliberation.propositions}
    for question in dict.fromkeys(question_results.question_of(paragraph, ballot) for ballot in deliberation.ballots):
        if question and question not in put and question != question_wording.POINT_OF_ORDER:
            wording = question_wording.word_question(facts, paragraph, question)
            sentence = f"omröstningen saknar proposition. Lägg till propositionen på {wording}."
            yield paragraph.warning("proposition_missing", sentence)


def _check_movers(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Yield a problem for each mover who is not entitled to move at the §."""
    active_motions = paragraph.deliberation.active_motions
    allowed_ids = {person.id for person in motions.list_possible_movers(facts.table, paragraph.place)}
    invalid_ids = {mover_id for motion in active_motions for mover_id in motion.movers} - allowed_ids
    for name in facts.names(invalid_ids):
        sentence = f"{name} har ett yrkande men tjänstgör inte vid ärendet."
        yield paragraph.problem("mover_not_serving", f"{sentence} Rätta närvaron eller yrkandet.")


def _check_ballot(
    facts: MinutesFacts, paragraph: ParagraphFacts, ballot: BallotFacts, ballot_name: str
) -> Iterator[Problem]:
    """Yield a ballot's problems: no votes, an open tie, too many votes, wrong voters."""
    outcome = ballots.compute_result(facts, paragraph.place, ballot)
    if outcome.given == 0:
        yield paragraph.problem("ballot_empty", f"{ballot_name} saknar röster. Anteckna dem eller ta bort.")
    elif outcome.undecided:
        yield paragraph.problem("ballot_tied", f"{ballot_name} slutade lika. {describe_tie_action(ballot)}")
    if ballots.chair_abstains_at_tie(facts, paragraph.place, ballot):
        yield paragraph.problem(
            "chair_abstains",
            (f"{ballot_name} slutade lika, och då kan ordföranden inte avstå. Ange ordförandens röst."),
        )
    if ballots.has_too_many_votes(facts, paragraph.place, ballot):
        yield paragraph.problem(
            "ballot_too_many", f"{ballot_name} har fler röster än det finns röstande. Rätta rösterna eller närvaron."
        )
    yield from _check_voters(facts, paragraph, ballot, ballot_name)
    if ballots.is_secret_question(ballot):  # only a warning: the minutes must tell what happened
        yield paragraph.warning(
            "ballot_secret",
            f"{ballot_name} är antecknad som sluten. {ballots.OPEN_VOTE_RULE} "
            "Ändra bara om den i själva verket var öppen.",
        )


def describe_tie_action(ballot: BallotFacts) -> str:
    """Return the instruction for a tie: enter the lot or the casting vote (rule F14)."""
    if ballot.kind is BallotKind.ELECTION:
        return "Ange vem lotten föll på."
    return "Ange ordförandens utslagsröst."


def _check_voters(
    facts: MinutesFacts, paragraph: ParagraphFacts, ballot: BallotFacts, ballot_name: str
) -> Iterator[Problem]:
    """Check that every voter serves at the §, and that everyone serving voted (rule K6)."""
    missing_names = [p.name for p in ballots.list_missing_voters(facts, paragraph.place, ballot)]
    if missing_names and ballot.votes:
        yield paragraph.problem(
            "vote_missing",
            (f"i {ballot_name} saknas hur {join_words(missing_names)} röstade. Ange ja, nej eller avstår."),
        )
    ineligible_names = [p.name for p in ballots.list_ineligible_voters(facts, paragraph.place, ballot)]
    if ineligible_names:
        votes = "en röst" if len(ineligible_names) == 1 else "röster"
        yield paragraph.problem(
            "vote_not_serving",
            f"i {ballot_name} har {join_words(ineligible_names)} {votes} men deltar inte i "
            "beslutet. Rätta närvaron "
            "eller rösterna.",
        )


def _check_non_participants(facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Yield a problem for each person marked as not taking part who does not serve."""
    serving_ids = {person.id for person in facts.table.servers(paragraph.place)}
    for name in facts.names(set(paragraph.deliberation.not_taking_part) - serving_ids):
        yield paragraph.problem(
            "not_taking_part_absent",
            f"{name} har markeringen Deltar inte i beslutet men tjänstgör inte vid ärendet. "
            "Rätta närvaron eller ta bort markeringen.",
        )


def _check_dissent(facts: MinutesFacts, paragraph: ParagraphFacts, dissent: DissentFacts) -> Iterator[Problem]:
    """Check that the dissenter took part in the decision (rule K2)."""
    person = facts.attendee(dissent.attendee_id)
    name = person.name if person else "–"
    if person not in list_possible_dissenters(facts, paragraph.place):
        yield paragraph.problem(
            "dissent_not_taking_part",
            f"{name} har reserverat sig men deltog inte i beslutet. Rätta närvaron eller ta bort reservationen.",
        )
