"""When a decision may be its proposal in other words."""

from app.meetings.minutes.domain.decision.decision_draft import draft_from_proposal
from app.meetings.minutes.domain.decision.printed_proposal import may_be_reworded
from app.meetings.minutes.domain.terms import ClauseSource
from tests.unit.meetings.minutes.matters import grant, matter


def decide_in_other_words(ruling):
    draft = draft_from_proposal(ruling.clauses, ruling).with_clause("följa upp insatsen", ClauseSource.FREE)
    return matter(proposal=("följa upp",), ruling=grant(600), draft=draft)


def test_other_words_beside_a_ruling_may_be_a_rewording_only_if_the_ruling_is_as_proposed():
    assert may_be_reworded(*decide_in_other_words(grant(600)))
    assert not may_be_reworded(*decide_in_other_words(grant(200)))
