"""Which typed sentences describe something that the attendance or the decision lacks."""

import pytest

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.locking.typed_text_checks import list_unrecorded_events, list_unrecorded_outcomes
from app.meetings.minutes.domain.terms import ChangeKind, ClauseSource
from tests.unit.meetings.minutes.people import KARIN, VICE, board, change, minutes, paragraph, person


def list_named_ids(facts, text, **values):
    events = list_unrecorded_events(facts, paragraph(1, background=text, **values))
    return [attendee.id for event in events for attendee in event.people]


def test_a_recusal_that_is_declared_at_the_opening_may_be_recorded_at_any_paragraph():
    facts = minutes(board(person(KARIN, change(ChangeKind.RECUSED, 6, 6))))

    assert list_named_ids(facts, "Karin anmäler jäv.", standing=StandingPart.OPENING) == []
    assert list_named_ids(facts, "Karin anmäler jäv.") == [KARIN]


def test_the_vice_chair_is_recognised_by_the_title():
    assert list_named_ids(minutes(board()), "Vice ordföranden anmäler jäv.") == [VICE]


@pytest.mark.parametrize(
    ("clause", "sources"),
    [
        ("uppdra åt LSG att kartlägga behovet", [ClauseSource.ASSIGNMENT]),
        ("ge LSG i uppdrag att kartlägga behovet", [ClauseSource.ASSIGNMENT]),
        ("ge LSG ett bidrag", []),
        ("godkänna redovisningen av ett uppdrag", []),
    ],
)
def test_a_commission_is_recognised_in_both_its_usual_wordings(clause, sources):
    decision = compute_decision(minutes(board()), paragraph(1, clauses=(clause,)))

    assert [source for _, source in list_unrecorded_outcomes(decision)] == sources
