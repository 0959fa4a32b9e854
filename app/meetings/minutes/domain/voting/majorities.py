"""Who may vote, and which side of a ballot has won (rules K1, F14, F15). Pure."""

from collections import Counter
from fractions import Fraction
from math import ceil

from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import BallotFacts, MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind, Choice, Majority, OptionKind

_SHARES = {
    Majority.TWO_THIRDS: Fraction(2, 3),
    Majority.THREE_QUARTERS: Fraction(3, 4),
    Majority.UNANIMOUS: Fraction(1),
}


def list_voters(facts: MinutesFacts, place: int, question: str = "") -> list[Attendee]:
    """Return who may vote at a §, or on one question in it: those serving and taking part.

    A recused person does not serve (rule K12); guests and co-opted people never do (rule K10).
    """
    services = facts.table.serving(place, question)
    opted_out_ids = facts.at(place).deliberation.not_taking_part
    people = [service.person for service in services if service.person.id not in opted_out_ids]
    return [person for person in people if question not in list_opted_out_questions(person, place)]


def list_opted_out_questions(person: Attendee, place: int) -> list[str]:
    """Return the questions of a § in which the person takes no part in the decision (rule K1)."""
    opt_outs = [c for c in person.changes if c.kind is ChangeKind.ASIDE and c.first == place]
    return [change.question for change in opt_outs]


def count_choices(ballot: BallotFacts) -> Counter[Choice]:
    """Count yes, no and abstain: from an open ballot's votes or a secret one's totals."""
    if ballot.secret:
        counts = (ballot.yes_count, ballot.no_count, ballot.abstain_count)
        return Counter({choice: count or 0 for choice, count in zip(Choice, counts, strict=True)})
    return Counter(choice for _, choice in ballot.votes)


def compute_required_yes(facts: MinutesFacts, place: int, ballot: BallotFacts) -> int | None:
    """Return how many yes a qualified majority needs; None for a simple one (rule F15)."""
    share = _SHARES.get(ballot.majority)
    return None if share is None else max(1, ceil(share * count_voters(facts, place, ballot)))


def count_voters(facts: MinutesFacts, place: int, ballot: BallotFacts) -> int:
    """Return how many may vote in a ballot."""
    return len(list_ballot_voters(facts, place, ballot))


def is_about_postponing(ballot: BallotFacts) -> bool:
    return any(side and side.kind is OptionKind.TODAY for side in (ballot.yes, ballot.no))


def list_ballot_voters(facts: MinutesFacts, place: int, ballot: BallotFacts) -> list[Attendee]:
    """Return who may vote in a ballot. One may vote on postponing, and then stand aside."""
    voters = list_voters(facts, place, ballot.question)
    voted_ids = set(dict(ballot.votes)) if is_about_postponing(ballot) else set()
    aside_ids = voted_ids.intersection(facts.at(place).deliberation.not_taking_part)
    serving = facts.table.servers(place, ballot.question)
    return [person for person in serving if person in voters or person.id in aside_ids] if aside_ids else voters


def has_passed(facts: MinutesFacts, place: int, ballot: BallotFacts) -> bool | None:
    """Return whether yes won; None without votes, or while a tie lacks a casting vote."""
    votes, required_yes = count_choices(ballot), compute_required_yes(facts, place, ballot)
    yes, no, abstains = (votes[choice] for choice in Choice)
    if yes + no + abstains == 0:
        return None
    if required_yes is not None:
        return yes >= required_yes
    if yes != no:
        return yes > no
    return None if ballot.casting is None else ballot.casting is Choice.YES  # rule F14
