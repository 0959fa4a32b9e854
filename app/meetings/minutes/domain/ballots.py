"""Ballots: counting the votes, and wording the result (rules K1, F14, F15). Pure.

The result is computed from the votes every time. Only what the votes cannot give is stored: the
chair's casting vote and the outcome of the lot.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from math import ceil

from app.association.organisation.domain import strip_abbreviation
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.minutes.domain import options
from app.meetings.minutes.domain.facts import BallotFacts, MinutesFacts, about
from app.meetings.minutes.domain.presence import Attendee
from app.meetings.minutes.domain.terms import BallotKind, ChangeKind, Choice, Majority

CHOICE_WORDS = {Choice.YES: "Ja", Choice.NO: "Nej", Choice.ABSTAINS: "Avstår"}
MAJORITY_WORDS = {
    Majority.SIMPLE: "Enkel majoritet av de avgivna rösterna",
    Majority.TWO_THIRDS: "Två tredjedelar av de närvarande röstberättigade",
    Majority.THREE_QUARTERS: "Tre fjärdedelar av de närvarande röstberättigade",
    Majority.UNANIMOUS: "Alla närvarande röstberättigade",
}
_SHARES = {
    Majority.TWO_THIRDS: Fraction(2, 3),
    Majority.THREE_QUARTERS: Fraction(3, 4),
    Majority.UNANIMOUS: Fraction(1),
}


@dataclass(frozen=True, slots=True)
class Result:
    """A ballot's result; on a tie ``passed`` and ``winner`` await a casting vote or a lot.

    In an election ``passed`` says whether somebody is elected, and ``yes`` is the votes cast.
    """

    yes: int
    no: int
    abstains: int
    passed: bool | None
    tie: bool
    winner: str  # what the winning side meant, or who was elected
    sentence: str
    tied: tuple[str, ...] = ()  # the candidates that lots are drawn between

    @property
    def given(self) -> int:
        """The number of votes cast, including abstentions."""
        return self.yes + self.no + self.abstains

    @property
    def undecided(self) -> bool:
        """Whether a tie still awaits the chair's casting vote or the lot (rule F14)."""
        return self.tie and self.passed is None


def entitled(facts: MinutesFacts, place: int, question: str = "") -> list[Attendee]:
    """Return who may vote at a §, or on one question in it: those serving and taking part.

    A recused person does not serve (rule K12); guests and co-opted people never do (rule K10).
    """
    found = facts.table.serving(place, question)
    out = facts.at(place).deliberation.not_taking_part
    people = [service.person for service in found if service.person.id not in out]
    return [person for person in people if question not in aside(person, place)]


def aside(person: Attendee, place: int) -> list[str]:
    """Return the questions of a § in which the person takes no part in the decision (rule K1)."""
    kept = [c for c in person.changes if c.kind is ChangeKind.ASIDE and c.first == place]
    return [change.question for change in kept]


def result(facts: MinutesFacts, place: int, ballot: BallotFacts) -> Result:
    """Compute a ballot's result, with its sentence for the minutes (rules K1, F14, F15)."""
    if ballot.kind is BallotKind.ELECTION:
        return _election(ballot)
    return _question(facts, place, ballot)


def _choices(ballot: BallotFacts) -> Counter[Choice]:
    """Count yes, no and abstain: from an open ballot's votes or a secret one's totals."""
    if ballot.secret:
        counts = (ballot.yes_count, ballot.no_count, ballot.abstain_count)
        return Counter({choice: count or 0 for choice, count in zip(Choice, counts, strict=True)})
    return Counter(choice for _, choice in ballot.votes)


def _question(facts: MinutesFacts, place: int, ballot: BallotFacts) -> Result:
    votes = _choices(ballot)
    yes, no, abstains = (votes[choice] for choice in Choice)
    need = _needed(facts, place, ballot)
    tie = need is None and yes == no and yes + no + abstains > 0
    passed = _passed(ballot, yes, no, abstains, need)
    yes_side, no_side = word_sides(facts, place, ballot)
    won = yes_side if passed else no_side
    winner = won.means if passed is not None else ""
    told = [f"Resultat: {tally(yes, no, abstains)}."]
    told += _qualified(facts, place, ballot, need, reached=bool(passed))
    told += _cast(ballot) if tie else []
    if winner:
        told.append(f"{strip_abbreviation(facts.body_name)} har därmed beslutat {won.decided}.")
    return Result(yes, no, abstains, passed, tie, winner, " ".join(told))


def word_sides(facts: MinutesFacts, place: int, ballot: BallotFacts) -> list[options.Wording]:
    """Return the wording for yes and for no; a custom label never changes what was decided."""
    paragraph = facts.at(place)
    question = options.find_question(paragraph, ballot.yes, ballot.no)
    sides = []
    for option, label in ((ballot.yes, ballot.yes_means), (ballot.no, ballot.no_means)):
        if question and option and question != options.POINT_OF_ORDER:
            standard = options.word_option(facts, paragraph, question, option)
            sides.append(replace(standard, means=label or standard.means))
        else:
            decided = f"i enlighet med det vinnande förslaget: {label}"
            sides.append(options.Wording(label, "", decided))
    return sides


def _passed(ballot: BallotFacts, yes: int, no: int, abstains: int, need: int | None) -> bool | None:
    if yes + no + abstains == 0:
        return None
    if need is not None:
        return yes >= need
    if yes != no:
        return yes > no
    return None if ballot.casting is None else ballot.casting is Choice.YES  # rule F14


def tally(yes: int, no: int, abstains: int) -> str:
    """Return "5 ja, 3 nej, 1 avstår"."""
    return f"{yes} ja, {no} nej" + (f", {abstains} avstår" if abstains else "")


def _needed(facts: MinutesFacts, place: int, ballot: BallotFacts) -> int | None:
    """Return how many yes a qualified majority needs; None for a simple one (rule F15)."""
    share = _SHARES.get(ballot.majority)
    return None if share is None else max(1, ceil(share * voters(facts, place, ballot)))


def voters(facts: MinutesFacts, place: int, ballot: BallotFacts) -> int:
    """Return how many may vote in a ballot."""
    return len(entitled(facts, place, ballot.question))


def _qualified(
    facts: MinutesFacts, place: int, ballot: BallotFacts, need: int | None, *, reached: bool
) -> list[str]:
    if need is None:
        return []
    number = voters(facts, place, ballot)
    votes = f"{need} ja-röst" if need == 1 else f"{need} ja-röster"
    share = {
        Majority.TWO_THIRDS: f"två tredjedelar av de {number} närvarande röstberättigade",
        Majority.THREE_QUARTERS: f"tre fjärdedelar av de {number} närvarande röstberättigade",
        Majority.UNANIMOUS: f"att alla {number} närvarande röstberättigade är eniga",
    }[ballot.majority]
    done = "Kravet är uppfyllt." if reached else "Kravet är inte uppfyllt."
    return [f"För bifall krävs {share}, det vill säga {votes}. {done}"]


def _cast(ballot: BallotFacts) -> list[str]:
    told = ["Vid lika röstetal avgör ordförandens utslagsröst."]
    return told + (
        [f"Ordföranden röstar {CHOICE_WORDS[ballot.casting].lower()}."] if ballot.casting else []
    )


def _election(ballot: BallotFacts) -> Result:
    votes = sum(one.votes for one in ballot.candidates)
    blank = (ballot.abstain_count or 0) if ballot.secret else 0
    top = max((one.votes for one in ballot.candidates), default=0)
    first = tuple(one.name for one in ballot.candidates if one.votes == top and top > 0)
    tie = len(first) > 1
    lot = ballot.lot_fell_on if ballot.lot_fell_on in first else ""
    winner = lot if tie else next(iter(first), "")
    told = [f"Resultat: {_candidates(ballot, blank)}."] if ballot.candidates else []
    if tie:
        fell = f", som utfaller på {lot}" if lot else ""
        told.append(f"Vid lika röstetal avgörs valet genom lottning{fell}.")
    if winner:
        told.append(f"{winner} är därmed vald.")
    passed = True if winner else None
    return Result(votes, 0, blank, passed, tie, winner, " ".join(told), first if tie else ())


def _candidates(ballot: BallotFacts, blank: int) -> str:
    told = [f"{name} {votes}" for name, votes in _by_votes(ballot)]
    if blank:
        told.append(pluralize(blank, "1 blank sedel", "blanka sedlar"))
    return ", ".join(told)


def _by_votes(ballot: BallotFacts) -> list[tuple[str, str]]:
    """Return (name, "4 röster") for each candidate, the most votes first."""
    ordered = sorted(ballot.candidates, key=lambda one: -one.votes)
    return [(one.name, pluralize(one.votes, "1 röst", "röster")) for one in ordered]


def chair_abstains_at_tie(facts: MinutesFacts, place: int, ballot: BallotFacts) -> bool:
    """Return whether the chair abstained in a tied ballot, which is not allowed (rule K1)."""
    chair = facts.table.chair(place, ballot.question)
    mine = chair is not None and (chair.id, Choice.ABSTAINS) in ballot.votes
    return mine and not ballot.secret and result(facts, place, ballot).tie


def introduction(facts: MinutesFacts, place: int, ballot: BallotFacts) -> str:
    """Return the minutes' introduction to a ballot: how it is held and what votes mean."""
    if ballot.kind is BallotKind.ELECTION:
        how = "med slutna sedlar" if ballot.secret else "genom öppen omröstning"
        return f"Valet{about(ballot.question)} sker {how}."
    how = f"{'Sluten votering' if ballot.secret else 'Votering'} begärs{about(ballot.question)}"
    yes, no = (side.means or "–" for side in word_sides(facts, place, ballot))
    return f"{how} och verkställs. Ja-röst innebär {yes}; nej-röst innebär {no}."


@dataclass(frozen=True, slots=True)
class VoteRow:
    """One line of the table of a ballot: a person's vote, or a candidate's votes."""

    name: str
    where: str
    vote: str


def vote_rows(facts: MinutesFacts, ballot: BallotFacts) -> list[VoteRow]:
    """Return the table of a ballot in the order of the roster; a secret question has none."""
    if ballot.kind is BallotKind.ELECTION:
        where = {person.name: person.where for person in facts.attendees}
        return [VoteRow(name, where.get(name, ""), votes) for name, votes in _by_votes(ballot)]
    choices = {} if ballot.secret else dict(ballot.votes)
    return [
        VoteRow(person.name, person.where, CHOICE_WORDS[choices[person.id]])
        for person in facts.attendees
        if person.id in choices
    ]


_ORDINALS = ("första", "andra", "tredje", "fjärde", "femte", "sjätte")


def abstention_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return sentences naming who abstained in each open ballot of a § (K1)."""
    ballots = facts.at(place).deliberation.ballots
    told = []
    for at, ballot in enumerate(ballots):
        found = facts.names({key for key, choice in ballot.votes if choice is Choice.ABSTAINS})
        where = f" i den {_ordinal(at)} voteringen" if len(ballots) > 1 else ""
        if found:
            told.append(f"{join_words(found)} avstår från att rösta{where}.")
    return told


def _ordinal(at: int) -> str:
    return _ORDINALS[at] if at < len(_ORDINALS) else f"{at + 1}:e"


def not_taking_part_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return sentences naming who takes no part in a §'s decision; not abstentions (K1)."""
    apart: dict[str, list[str]] = {}
    for person in facts.attendees:
        for question in aside(person, place):
            apart.setdefault(question, []).append(person.name)
    return [
        *outside_decision(facts, place),
        *(aside_sentence(people, question) for question, people in apart.items()),
    ]


def outside_decision(facts: MinutesFacts, place: int) -> list[str]:
    """Return a sentence naming who takes no part in the whole decision of a §, if anybody."""
    found = facts.names(facts.at(place).deliberation.not_taking_part)
    return [aside_sentence(found)] if found else []


def aside_sentence(people: Sequence[str], question: str = "") -> str:
    """Return "Karin Wallmark deltar inte i beslutet i frågan om lokalen."."""
    return f"{join_words(people)} deltar inte i beslutet{about(question)}."


def without_vote(facts: MinutesFacts, place: int, ballot: BallotFacts) -> list[Attendee]:
    """Return who serves and takes part but has no vote in an open ballot (rule K6)."""
    if ballot.secret or ballot.kind is BallotKind.ELECTION:
        return []
    voted = {key for key, _ in ballot.votes}
    may = entitled(facts, place, ballot.question)
    return [person for person in may if person.id not in voted]


def not_entitled(facts: MinutesFacts, place: int, ballot: BallotFacts) -> list[Attendee]:
    """Return who has a vote without serving at the place, or takes no part in the decision."""
    may = {person.id for person in entitled(facts, place, ballot.question)}
    wrong = {key for key, _ in ballot.votes} - may
    return [person for person in facts.attendees if person.id in wrong]


def too_many(facts: MinutesFacts, place: int, ballot: BallotFacts) -> bool:
    """Return whether more votes were counted than there are voters."""
    return result(facts, place, ballot).given > voters(facts, place, ballot)
