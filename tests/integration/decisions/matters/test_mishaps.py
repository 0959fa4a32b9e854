"""The machine's actions for people who leave and meetings that go wrong, in orders that chance seldom finds."""

import pytest

from app.association.organisation.domain.board_size import BoardRegister, BoardSize
from tests.integration.decisions.matters.model import BrokenInvariant
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.test_machine import HELD, play
from tests.support import snapshots

pytestmark = [pytest.mark.sqlite_only, pytest.mark.thorough(reason="rare in an office; CI has the ordinary decision")]

SUMMONED, SIGNED = HELD[:-1], ["lock", "sign"]
TWO_OF_FIVE = ["resign", "resign", *SUMMONED, ("hold", {"away": 1})]
SCRIPTS = {
    "substitutes in vacant seats": ["resign", "resign", *SUMMONED, ("hold", {"away": 1, "substitutes_come": True})],
    "one steps in": [("resign", {"steps_in": True}), "resign", "confirm_seats", *SUMMONED, ("hold", {"away": 1})],
    "abandoned": [*TWO_OF_FIVE, "abandon", "appoint", "place", "send", "hold"],
    "abandoned by mistake": [*HELD, "abandon", "reinstate_meeting", "hold"],
    "left untreated": [*TWO_OF_FIVE, "leave_untreated_and_lock", "sign", "place", "send", "hold"],
    "opened by mistake": [*HELD, "move", "take_back_opening", "hold", "correct_day"],
    "withdrawn at the table": [*HELD, "withdraw_application", *SIGNED, "resume_application", *HELD],
    "resumed at the table": [*HELD, "withdraw_application", "resume_application", "undo", "enter_ruling"],
    "resumed after the lock": [*HELD, "withdraw_application", "lock", "resume_application", "sign", *HELD[1:]],
    "never resumed": [*HELD, "adjourn", "call_off_resumption", *SIGNED, "place", "send", "hold"],
    "adjourned": [*HELD, "adjourn", "lock", "replace_attester", "unlock"],
}


@pytest.fixture
def office(db_session, clock, new_client):
    association = create_association(db_session)
    snapshots.forget()
    return Office(db_session, new_client, clock, association)


@pytest.mark.parametrize("script", SCRIPTS.values(), ids=SCRIPTS)
def test_the_application_is_granted_once_after_a_mishap(office, script):
    for step in [*script, *SIGNED]:
        play(office, [step])
        office.check()

    office.read_documents()
    assert office.get_application(office.cases[0]).granted_ore == 600_000_00


def test_two_of_five_cannot_lock_a_grant(office):
    play(office, TWO_OF_FIVE)

    assert office.do("lock") == "freeze.incomplete"


def test_the_model_notices_a_board_that_forgets_its_vacant_seats(office, monkeypatch):
    play(office, TWO_OF_FIVE)
    monkeypatch.setattr(BoardRegister, "count_seats", lambda _register, _day: BoardSize(0, is_confirmed=True))
    play(office, ["lock"])

    with pytest.raises(BrokenInvariant) as broken:
        office.check()

    assert broken.value.names == {"I20"}


def test_a_decision_after_a_called_off_resumption_is_locked_once_the_adjournment_is_corrected(office):
    play(office, [*HELD, "adjourn", "call_off_resumption", ("enter_ruling", {"percent": 40})])
    office.do("lock")
    assert office.refusals["lock", "freeze.incomplete"] == 1

    play(office, ["mend_and_lock", "sign"])

    assert office.refusals["problem", "freeze.never_reached"] == 1
    assert office.meetings[0].resumed_on
