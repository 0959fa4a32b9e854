"""Wording and checks for a §'s motions, ballots and dissents (rules K1, K2, K6). Pure."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import time
from typing import Any

from app.kernel.text.swedish import join_words
from app.meetings.agenda.domain import minutes_after
from app.meetings.minutes.domain import ballots, motions, options
from app.meetings.minutes.domain.facts import (
    NOTHING,
    ActKind,
    BallotFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
    Thing,
    lines_of,
)
from app.meetings.minutes.domain.presence import Attendee
from app.meetings.minutes.domain.terms import BallotKind, Problem, StatementKind


def deliberation_data(facts: MinutesFacts, one: ParagraphFacts) -> dict[str, Any]:
    """Build the context of a §'s motions, propositions and ballots, in order (rule K3).

    A proposition put after a ballot is appended to that ballot's result, so that templates of any
    age keep the order.
    """
    sentences = iter(options.proposition_sentences(facts, one.place))
    first: list[str] = []
    voted: list[dict[str, Any]] = []
    for each in one.deliberation.in_turn:
        if isinstance(each, BallotFacts):
            voted.append(_ballot_data(facts, one.place, each))
        elif voted:
            voted[-1]["resultat"] += f"\n{next(sentences)}"
        else:
            first.append(next(sentences))
    return {
        "yrkanden": [*_changed_proposal(one), *motions.motion_sentences(facts, one.place)],
        "propositionsordning": first,
        "omrostningar": voted,
    }


def _changed_proposal(paragraph: ParagraphFacts) -> list[str]:
    if paragraph.summoned_proposal is None:
        return []
    if not paragraph.proposal:
        return ["Förslaget i kallelsen har dragits tillbaka före sammanträdet."]
    clauses = "; ".join(f"att {text}" for text in paragraph.proposal)
    return [f"Förslaget har ändrats efter kallelsen och lyder vid sammanträdet: {clauses}."]


def _ballot_data(facts: MinutesFacts, place: int, ballot: BallotFacts) -> dict[str, Any]:
    """Return one ballot: what yes and no meant, who voted how, the result (rules K1, F14, F15)."""
    return {
        "inledning": ballots.introduction(facts, place, ballot),
        "roster": [
            {"namn": row.name, "organisation": row.where, "rost": row.vote}
            for row in ballots.vote_rows(facts, ballot)
        ],
        "resultat": ballots.result(facts, place, ballot).sentence,
    }


STATEMENT_WORDS = {
    StatementKind.PARTICULAR: "Särskilt yttrande",
    StatementKind.NOTE: "Protokollsanteckning",
}
_ANNEX = re.compile(r"bilaga \d+( [a-zåäö])?", re.IGNORECASE)


def may_dissent(facts: MinutesFacts, place: int) -> list[Attendee]:
    """Return the people who took part in a §'s decision, and so may dissent (rule K2).

    They serve at the §, are not recused, and have not opted out of the decision.
    """
    there = facts.table
    found = [one for each in there.asked(place) for one in ballots.entitled(facts, place, each)]
    return [person for person in facts.attendees if person in found]


def in_time(facts: MinutesFacts, notified_at: time) -> bool:
    """Return whether a dissent was notified during the meeting (rule K2).

    Always true for a meeting of several days, where a time alone does not identify the day.
    """
    if facts.hours.several_days:
        return True
    opened_at = facts.opened_at or time()
    after = minutes_after(opened_at, notified_at)
    end = minutes_after(opened_at, facts.closed_at) if facts.closed_at else None
    return after is not None and (end is None or after <= end)


def dissent_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the text of a §'s dissents: identical ones share a sentence, motivations follow."""
    told: list[str] = []
    done: set[int] = set()
    dissents = facts.at(place).deliberation.dissents
    for one in dissents:
        if one.id in done:
            continue
        alike = [one, *(other for other in dissents if _alike(one, other))]
        done |= {other.id for other in alike}
        told += dissent_lines(facts, place, alike)
    return told


def dissent_lines(facts: MinutesFacts, place: int, alike: Sequence[DissentFacts]) -> list[str]:
    """Return one sentence for a group of identical dissents, then the first one's motivation."""
    people = [one.attendee_id for one in alike]
    favour = _in_favour(facts, place, alike[0], people)
    sentence = f"{motions.names(facts, people)} reserverar sig mot beslutet{favour}."
    return [sentence, *_motivation(alike[0])]


def _alike(one: DissentFacts, other: DissentFacts) -> bool:
    """Return whether two dissents can share a sentence: same motion, and no motivations."""
    return (
        one.id != other.id
        and one.motion_id == other.motion_id
        and not (one.motivation or other.motivation)
    )


def _in_favour(facts: MinutesFacts, place: int, one: DissentFacts, people: Sequence[int]) -> str:
    standing = facts.at(place).deliberation.standing_motions
    motion = next((motion for motion in standing if motion.id == one.motion_id), None)
    if motion is None:
        return ""
    if set(people) <= set(motion.movers):
        own = "sitt eget" if len(people) == 1 else "sitt gemensamma"
        return f" till förmån för {own} yrkande"
    return f" till förmån för {motions.owner(motions.names(facts, motion.movers))} yrkande"


def _motivation(one: DissentFacts) -> list[str]:
    first, *rest = lines_of(one.motivation) or [""]
    return [f"Motivering till reservationen: {first}", *rest] if first else []


def reservation_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return dissents, then who takes no part in the decision and who abstained (rules K1, K2)."""
    return [
        *dissent_sentences(facts, place),
        *ballots.not_taking_part_sentences(facts, place),
        *ballots.abstention_sentences(facts, place),
    ]


def reservation_heading(facts: MinutesFacts, place: int) -> str:
    """Return the heading for :func:`reservation_sentences`; abstaining is no dissent (K1)."""
    others = [
        *ballots.not_taking_part_sentences(facts, place),
        *ballots.abstention_sentences(facts, place),
    ]
    if not facts.at(place).deliberation.dissents:
        return "Deltagande i beslutet" if others else ""
    return "Reservationer och deltagande i beslutet" if others else "Reservationer"


def statement_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the lines of all statements and notes at a §."""
    return [
        line
        for one in facts.at(place).deliberation.statements
        for line in statement_lines(facts, one)
    ]


def statement_lines(facts: MinutesFacts, one: StatementFacts) -> Iterable[str]:
    """Return the lines of one statement: its kind and author, then its text."""
    first, *rest = lines_of(one.text) or ["–"]
    who = facts.attendee(one.attendee_id)
    if one.kind is StatementKind.PARTICULAR:
        lead = f"{who.name} lämnar ett särskilt yttrande" if who else "Särskilt yttrande"
        if who and not rest and _ANNEX.fullmatch(first.rstrip(".")):
            return [f"{lead}, {first[:1].lower()}{first[1:].rstrip('.')}."]
        return [f"{lead}: {first}", *rest]
    lead = f"{who.name} lämnar en protokollsanteckning" if who else "Protokollsanteckning"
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


def acts(facts: MinutesFacts, place: int) -> list[Act]:
    """Return everything that happened at a §, withdrawn motions too, as the minutes order it."""
    happened = facts.at(place).deliberation
    things: list[Thing] = [
        *happened.motions,
        *happened.in_turn,
        *happened.dissents,
        *happened.statements,
    ]
    found = [
        Act(ACT_WORDS[one.part], act_words(facts, place, one), one.part, one.id) for one in things
    ]
    out = [Act("Deltar inte", text) for text in ballots.outside_decision(facts, place)]
    apart = [
        Act("Deltar inte", ballots.aside_sentence([person.name], question), id=person.id)
        for person in facts.attendees
        for question in ballots.aside(person, place)
    ]
    return [*found, *out, *apart]


def act_words(facts: MinutesFacts, place: int, thing: Thing) -> str:
    """Return one motion, question, ballot, dissent or statement in a few sentences."""
    if isinstance(thing, MotionFacts):
        if thing.withdrawn:
            return motions.withdrawn_sentence(facts, thing)
        return motions.motion_sentence(facts, place, thing)
    if isinstance(thing, PropositionFacts):
        return _put(facts, place, thing)
    if isinstance(thing, BallotFacts):
        return _ballot(facts, place, thing)
    if isinstance(thing, DissentFacts):
        return "\n".join(dissent_lines(facts, place, [thing]))
    return "\n".join(statement_lines(facts, thing))


def _put(facts: MinutesFacts, place: int, thing: PropositionFacts) -> str:
    put = facts.at(place).deliberation.propositions
    if thing in put:
        return options.proposition_sentences(facts, place)[put.index(thing)]
    return options.word_proposition(facts, facts.at(place), thing)


def _ballot(facts: MinutesFacts, place: int, ballot: BallotFacts) -> str:
    votes = ", ".join(f"{row.name} {row.vote.lower()}" for row in ballots.vote_rows(facts, ballot))
    told = [
        ballots.introduction(facts, place, ballot),
        ballots.result(facts, place, ballot).sentence,
    ]
    return " ".join(filter(None, [*told, f"({votes})" if votes else ""]))


def deliberation_problems(facts: MinutesFacts, one: ParagraphFacts) -> Iterator[Problem]:
    """Yield what is missing or wrong in a §'s motions, ballots and dissents (rules K1, K2, K6)."""
    if one.deliberation == NOTHING:
        return
    yield from _motions(facts, one)
    several = len(one.deliberation.ballots) > 1
    for number, ballot in enumerate(one.deliberation.ballots, start=1):
        which = f"omröstning {number}" if several else "omröstningen"
        yield from _ballot_problems(facts, one, ballot, which)
    yield from _not_taking_part(facts, one)
    for dissent in one.deliberation.dissents:
        yield from _dissent(facts, one, dissent)


def _motions(facts: MinutesFacts, one: ParagraphFacts) -> Iterator[Problem]:
    standing = one.deliberation.standing_motions
    may = {person.id for person in motions.may_move(facts.table, one.place)}
    wrong = {key for motion in standing for key in motion.movers} - may
    for name in facts.names(wrong):
        sentence = f"{name} har ett yrkande men tjänstgör inte vid ärendet."
        yield one.problem("mover_not_serving", f"{sentence} Rätta närvaron eller yrkandet.")


def _ballot_problems(
    facts: MinutesFacts, one: ParagraphFacts, ballot: BallotFacts, which: str
) -> Iterator[Problem]:
    found = ballots.result(facts, one.place, ballot)
    if found.given == 0:
        yield one.problem("ballot_empty", f"{which} saknar röster. Anteckna dem eller ta bort.")
    elif found.undecided:
        yield one.problem("ballot_tied", f"{which} slutade lika. {tie_words(ballot)}")
    if ballots.chair_abstains_at_tie(facts, one.place, ballot):
        yield one.problem(
            "chair_abstains",
            f"{which} slutade lika, och då kan ordföranden inte avstå. Ange ordförandens röst.",
        )
    if ballots.too_many(facts, one.place, ballot):
        yield one.problem(
            "ballot_too_many",
            f"{which} har fler röster än det finns röstande. Rätta rösterna eller närvaron.",
        )
    yield from _voters(facts, one, ballot, which)


def tie_words(ballot: BallotFacts) -> str:
    """Return the instruction for a tie: enter the lot or the casting vote (rule F14)."""
    if ballot.kind is BallotKind.ELECTION:
        return "Ange vem lotten föll på."
    return "Ange ordförandens utslagsröst."


def _voters(
    facts: MinutesFacts, one: ParagraphFacts, ballot: BallotFacts, which: str
) -> Iterator[Problem]:
    """Check that every voter serves at the §, and that everyone serving voted (rule K6)."""
    missing = [p.name for p in ballots.without_vote(facts, one.place, ballot)]
    if missing and ballot.votes:
        yield one.problem(
            "vote_missing",
            f"i {which} saknas hur {join_words(missing)} röstade. Ange ja, nej eller avstår.",
        )
    wrong = [p.name for p in ballots.not_entitled(facts, one.place, ballot)]
    if wrong:
        votes = "en röst" if len(wrong) == 1 else "röster"
        yield one.problem(
            "vote_not_serving",
            f"i {which} har {join_words(wrong)} {votes} men deltar inte i beslutet. Rätta närvaron "
            "eller rösterna.",
        )


def _not_taking_part(facts: MinutesFacts, one: ParagraphFacts) -> Iterator[Problem]:
    serving = {person.id for person in facts.table.servers(one.place)}
    for name in facts.names(set(one.deliberation.not_taking_part) - serving):
        yield one.problem(
            "not_taking_part_absent",
            f"{name} har markeringen Deltar inte i beslutet men tjänstgör inte vid ärendet. "
            "Rätta närvaron eller ta bort markeringen.",
        )


def _dissent(facts: MinutesFacts, one: ParagraphFacts, dissent: DissentFacts) -> Iterator[Problem]:
    """Check that the dissenter took part, and dissented before the meeting closed (rule K2)."""
    person = facts.attendee(dissent.attendee_id)
    name = person.name if person else "–"
    if person not in may_dissent(facts, one.place):
        yield one.problem(
            "dissent_not_taking_part",
            f"{name} har reserverat sig men deltog inte i beslutet. Rätta närvaron eller ta bort "
            "reservationen.",
        )
    if not in_time(facts, dissent.notified_at):
        yield one.problem(
            "dissent_late",
            f"{name} reserverade sig utanför sammanträdets tid. Rätta klockslaget eller ta bort "
            "reservationen.",
        )
