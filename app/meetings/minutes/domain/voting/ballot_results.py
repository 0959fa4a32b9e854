"""Ballots: their results, and the wording of those (rules K1, F14, F15, OPEN). Pure.

The result is computed from the votes every time. Only what the votes cannot give is stored: the
chair's casting vote and the outcome of the lot.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from app.association.organisation.domain.bodies import strip_abbreviation
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import BallotFacts, MinutesFacts, format_question_suffix
from app.meetings.minutes.domain.terms import BallotKind, Choice, Majority
from app.meetings.minutes.domain.voting import majorities, motions, proposition_text, question_wording

CHOICE_WORDS = {Choice.YES: "Ja", Choice.NO: "Nej", Choice.ABSTAINS: "Avstår"}
MAJORITY_WORDS = {
    Majority.SIMPLE: "Enkel majoritet av de avgivna rösterna",
    Majority.TWO_THIRDS: "Två tredjedelar av de närvarande röstberättigade",
    Majority.THREE_QUARTERS: "Tre fjärdedelar av de närvarande röstberättigade",
    Majority.UNANIMOUS: "Alla närvarande röstberättigade",
}
OPEN_VOTE_RULE = (
    "En omröstning ska vara öppen, utom i ärenden om val eller anställning av personal "
    "(5 kap. 54 § och 6 kap. 33 § kommunallagen)."
)


@dataclass(frozen=True, slots=True)
class BallotResult:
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


def compute_result(facts: MinutesFacts, place: int, ballot: BallotFacts) -> BallotResult:
    """Compute a ballot's result, with its sentence for the minutes (rules K1, F14, F15)."""
    if ballot.kind is BallotKind.ELECTION:
        return _compute_election_result(ballot)
    return _compute_question_result(facts, place, ballot)


def _compute_question_result(facts: MinutesFacts, place: int, ballot: BallotFacts) -> BallotResult:
    votes = majorities.count_choices(ballot)
    yes, no, abstains = (votes[choice] for choice in Choice)
    required_yes = majorities.compute_required_yes(facts, place, ballot)
    tie = required_yes is None and yes == no and yes + no + abstains > 0
    passed = majorities.has_passed(facts, place, ballot)
    yes_side, no_side = describe_sides(facts, place, ballot)
    winning_side = yes_side if passed else no_side
    winner = winning_side.means if passed is not None else ""
    sentences = [f"Resultat: {format_tally(yes, no, abstains)}."]
    sentences += _describe_qualified_majority(facts, place, ballot, required_yes, reached=bool(passed))
    if tie:
        sentences.append("Vid lika röstetal avgör ordförandens utslagsröst.")
    if tie and ballot.casting:
        sentences.append(f"Ordföranden röstar {CHOICE_WORDS[ballot.casting].lower()}.")
    if winner:
        sentences.append(f"{strip_abbreviation(facts.body_name)} har därmed beslutat {winning_side.decided}.")
    return BallotResult(yes, no, abstains, passed, tie, winner, " ".join(sentences))


def describe_sides(facts: MinutesFacts, place: int, ballot: BallotFacts) -> list[question_wording.Wording]:
    """Return the wording for yes and for no; a custom label never changes what was decided."""
    paragraph = facts.at(place)
    question = proposition_text.name_question(
        facts, paragraph, question_wording.find_question(paragraph, ballot.yes, ballot.no), ballot
    )
    sides = []
    for option, label in ((ballot.yes, ballot.yes_means), (ballot.no, ballot.no_means)):
        if question and option and question != question_wording.POINT_OF_ORDER:
            standard = question_wording.word_option(facts, paragraph, question, option)
            sides.append(replace(standard, means=label or standard.means))
        else:
            decided = f"i enlighet med det vinnande förslaget: {label}"
            sides.append(question_wording.Wording(label, "", decided))
    return sides


def format_tally(yes: int, no: int, abstains: int) -> str:
    """Return "5 ja, 3 nej, 1 avstår"."""
    return f"{yes} ja, {no} nej" + (f", {abstains} avstår" if abstains else "")


def _describe_qualified_majority(
    facts: MinutesFacts, place: int, ballot: BallotFacts, required_yes: int | None, *, reached: bool
) -> list[str]:
    if required_yes is None:
        return []
    voter_count = majorities.count_voters(facts, place, ballot)
    votes = f"{required_yes} ja-röst" if required_yes == 1 else f"{required_yes} ja-röster"
    share = {
        Majority.TWO_THIRDS: f"två tredjedelar av de {voter_count} närvarande röstberättigade",
        Majority.THREE_QUARTERS: f"tre fjärdedelar av de {voter_count} närvarande röstberättigade",
        Majority.UNANIMOUS: f"att alla {voter_count} närvarande röstberättigade är eniga",
    }[ballot.majority]
    verdict = "Kravet är uppfyllt." if reached else "Kravet är inte uppfyllt."
    return [f"För bifall krävs {share}, det vill säga {votes}. {verdict}"]


def _compute_election_result(ballot: BallotFacts) -> BallotResult:
    votes = sum(candidate.votes for candidate in ballot.candidates)
    blank = (ballot.abstain_count or 0) if ballot.secret else 0
    top_votes = max((candidate.votes for candidate in ballot.candidates), default=0)
    leaders = tuple(candidate.name for candidate in ballot.candidates if candidate.votes == top_votes and top_votes > 0)
    tie = len(leaders) > 1
    lot = ballot.lot_fell_on if ballot.lot_fell_on in leaders else ""
    winner = lot if tie else next(iter(leaders), "")
    sentences = [f"Resultat: {_format_candidate_votes(ballot, blank)}."] if ballot.candidates else []
    if tie:
        lot_text = f", som utfaller på {lot}" if lot else ""
        sentences.append(f"Vid lika röstetal avgörs valet genom lottning{lot_text}.")
    if winner:
        sentences.append(f"{winner} är därmed vald.")
    passed = True if winner else None
    return BallotResult(votes, 0, blank, passed, tie, winner, " ".join(sentences), leaders if tie else ())


def _format_candidate_votes(ballot: BallotFacts, blank: int) -> str:
    parts = [f"{name} {votes}" for name, votes in _rank_candidates(ballot)]
    if blank:
        parts.append(pluralize(blank, "1 blank sedel", "blanka sedlar"))
    return ", ".join(parts)


def _rank_candidates(ballot: BallotFacts) -> list[tuple[str, str]]:
    """Return (name, "4 röster") for each candidate, the most votes first."""
    ordered = sorted(ballot.candidates, key=lambda candidate: -candidate.votes)
    return [(candidate.name, pluralize(candidate.votes, "1 röst", "röster")) for candidate in ordered]


def chair_abstains_at_tie(facts: MinutesFacts, place: int, ballot: BallotFacts) -> bool:
    """Return whether the chair abstained in a tied ballot, which is not allowed (rule K1)."""
    chair = facts.table.chair(place, ballot.question)
    chair_abstained = chair is not None and (chair.id, Choice.ABSTAINS) in ballot.votes
    return chair_abstained and not ballot.secret and compute_result(facts, place, ballot).tie


def is_secret_question(ballot: BallotFacts) -> bool:
    """Return whether a ballot is secret without being an election (rule OPEN)."""
    return ballot.secret and ballot.kind is not BallotKind.ELECTION


def describe_ballot_question(facts: MinutesFacts, place: int, ballot: BallotFacts) -> str:
    """Return the minutes' introduction to a ballot: how it is held and what votes mean."""
    if ballot.kind is BallotKind.ELECTION:
        method_text = "med slutna sedlar" if ballot.secret else "genom öppen omröstning"
        return f"Valet{format_question_suffix(ballot.question)} sker {method_text}."
    method_text = (
        f"{'Sluten votering' if ballot.secret else 'Votering'} begärs{format_question_suffix(ballot.question)}"
    )
    yes, no = (side.means or "–" for side in describe_sides(facts, place, ballot))
    return f"{method_text} och verkställs. Ja-röst innebär {yes}; nej-röst innebär {no}."


@dataclass(frozen=True, slots=True)
class VoteRow:
    """One line of the table of a ballot: a person's vote, or a candidate's votes."""

    name: str
    where: str
    vote: str


def list_vote_rows(facts: MinutesFacts, ballot: BallotFacts) -> list[VoteRow]:
    """Return the table of a ballot in the order of the roster; a secret question has none."""
    if ballot.kind is BallotKind.ELECTION:
        organisations_by_name = {person.name: person.where for person in facts.attendees}
        return [VoteRow(name, organisations_by_name.get(name, ""), votes) for name, votes in _rank_candidates(ballot)]
    choices = {} if ballot.secret else dict(ballot.votes)
    return [
        VoteRow(person.name, person.where, CHOICE_WORDS[choices[person.id]])
        for person in facts.attendees
        if person.id in choices
    ]


def abstention_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return sentences naming who abstained in each open ballot of a § (K1)."""
    ballots = facts.at(place).deliberation.ballots
    sentences = []
    for index, ballot in enumerate(ballots):
        names = facts.names({attendee_id for attendee_id, choice in ballot.votes if choice is Choice.ABSTAINS})
        ballot_text = f" i den {motions.format_ordinal(index)} voteringen" if len(ballots) > 1 else ""
        if names:
            sentences.append(f"{join_words(names)} avstår från att rösta{ballot_text}.")
    return sentences


def not_taking_part_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return sentences naming who takes no part in a §'s decision; not abstentions (K1)."""
    names_by_question: dict[str, list[str]] = {}
    for person in facts.attendees:
        for question in majorities.list_opted_out_questions(person, place):
            names_by_question.setdefault(question, []).append(person.name)
    return [
        *describe_whole_opt_outs(facts, place),
        *(describe_opt_out(people, question) for question, people in names_by_question.items()),
    ]


def describe_whole_opt_outs(facts: MinutesFacts, place: int) -> list[str]:
    """Return a sentence naming who takes no part in the whole decision of a §, if anybody."""
    names = facts.names(facts.at(place).deliberation.not_taking_part)
    return [describe_opt_out(names)] if names else []


def describe_opt_out(names: Sequence[str], question: str = "") -> str:
    """Return "Karin Wallmark deltar inte i beslutet i frågan om lokalen."."""
    return f"{join_words(names)} deltar inte i beslutet{format_question_suffix(question)}."


def list_missing_voters(facts: MinutesFacts, place: int, ballot: BallotFacts) -> list[Attendee]:
    """Return who serves and takes part but has no vote in an open ballot (rule K6)."""
    if ballot.secret or ballot.kind is BallotKind.ELECTION:
        return []
    voted_ids = {attendee_id for attendee_id, _ in ballot.votes}
    voters = majorities.list_ballot_voters(facts, place, ballot)
    return [person for person in voters if person.id not in voted_ids]


def list_ineligible_voters(facts: MinutesFacts, place: int, ballot: BallotFacts) -> list[Attendee]:
    """Return who has a vote without serving at the place, or takes no part in the decision."""
    voter_ids = {person.id for person in majorities.list_ballot_voters(facts, place, ballot)}
    ineligible_ids = {attendee_id for attendee_id, _ in ballot.votes} - voter_ids
    return [person for person in facts.attendees if person.id in ineligible_ids]


def has_too_many_votes(facts: MinutesFacts, place: int, ballot: BallotFacts) -> bool:
    """Return whether more votes were counted than there are voters."""
    return compute_result(facts, place, ballot).given > majorities.count_voters(facts, place, ballot)
