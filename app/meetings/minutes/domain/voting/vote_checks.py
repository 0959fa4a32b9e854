"""Checks on a §'s motions, ballots and reservations before the minutes are locked (rules K1, K2, K6). Pure."""

from collections.abc import Iterator

from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.facts import NO_DELIBERATION, BallotFacts, DissentFacts, MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import BallotKind, Problem
from app.meetings.minutes.domain.voting import ballot_results, motions, question_results, question_wording
from app.meetings.minutes.domain.voting.reservations import list_possible_dissenters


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
    outcome = ballot_results.compute_result(facts, paragraph.place, ballot)
    if outcome.given == 0:
        yield paragraph.problem("ballot_empty", f"{ballot_name} saknar röster. Anteckna dem eller ta bort.")
    elif outcome.undecided:
        yield paragraph.problem("ballot_tied", f"{ballot_name} slutade lika. {describe_tie_action(ballot)}")
    if ballot_results.chair_abstains_at_tie(facts, paragraph.place, ballot):
        yield paragraph.problem(
            "chair_abstains",
            (f"{ballot_name} slutade lika, och då kan ordföranden inte avstå. Ange ordförandens röst."),
        )
    if ballot_results.has_too_many_votes(facts, paragraph.place, ballot):
        yield paragraph.problem(
            "ballot_too_many", f"{ballot_name} har fler röster än det finns röstande. Rätta rösterna eller närvaron."
        )
    yield from _check_voters(facts, paragraph, ballot, ballot_name)
    if ballot_results.is_secret_question(ballot):  # only a warning: the minutes must tell what happened
        yield paragraph.warning(
            "ballot_secret",
            f"{ballot_name} är antecknad som sluten. {ballot_results.OPEN_VOTE_RULE} "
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
    missing_names = [p.name for p in ballot_results.list_missing_voters(facts, paragraph.place, ballot)]
    if missing_names and ballot.votes:
        yield paragraph.problem(
            "vote_missing",
            (f"i {ballot_name} saknas hur {join_words(missing_names)} röstade. Ange ja, nej eller avstår."),
        )
    ineligible_names = [p.name for p in ballot_results.list_ineligible_voters(facts, paragraph.place, ballot)]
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
