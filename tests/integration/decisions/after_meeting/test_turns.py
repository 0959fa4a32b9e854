"""A press that is too large for one transaction, and what may happen between its turns."""

import pytest
from sqlalchemy import select
from sqlalchemy.exc import OperationalError

from app.decisions.after_meeting import domain, services
from app.decisions.circulation.models import Circulation
from app.funding.agreements.models import Agreement
from app.funding.rulings.models import DecisionLetter
from app.kernel.database import db
from tests.integration.decisions.after_meeting import test_press
from tests.integration.decisions.after_meeting.page import fill_press, map_rows, press
from tests.integration.decisions.after_meeting.test_press import PAGE, READY, count, set_court
from tests.integration.decisions.public_minutes.minutes import SECRET

pytestmark = pytest.mark.thorough(reason="only a very large meeting needs several turns")

world = test_press.world
granted = test_press.granted

PRESS = f"{PAGE}/utfor"
ALL_DONE = "Klart: anslag, beslutsmeddelande, överenskommelse och utskick av protokollet."
LINES = "Välkomna till uppstarten."


@pytest.fixture
def office(world, granted, as_user, monkeypatch):
    """The director, whose six rows take a turn each, and two to a request."""
    monkeypatch.setattr(domain, "ORDINARY_ROWS", 0)
    monkeypatch.setattr(domain, "ROWS_PER_TURN", 1)
    monkeypatch.setattr(domain, "ROWS_PER_REQUEST", 2)
    return as_user(world.director)


def fill(office, granted, lines=""):
    return fill_press(
        office.get(PAGE), tick=("notice", "letter", "agreement"), **{f"letter-{granted.id}-own_lines": lines}
    )


def go_on(office, page):
    (form,) = page.tree.xpath(f"//form[@action='{PRESS}']")
    fields = {}
    for field in form.iter("input"):
        fields.setdefault(field.get("name"), []).append(field.get("value"))
    return office.post(PRESS, data=fields, follow_redirects=True)


def count_sent(session):
    offered = session.scalars(select(Agreement.id).filter_by(state="offered")).all()
    return [count(session, DecisionLetter), len(offered), count(session, Circulation)]


def test_a_large_press_shows_its_progress_and_a_repeated_step_sends_nothing(db_session, granted, office, outbox):
    first = office.post(PRESS, data=fill(office, granted, LINES))
    assert ("Utfört: 2 av 6 rader" in first.words, count_sent(db_session)) == (True, [1, 0, 0])
    assert first.tree.xpath("//form[@data-auto-submit]//button/text()") == ["Fortsätt med resten"]
    assert len(map_rows(office.get(PAGE), READY)) == 4

    second = go_on(office, first)
    assert "Utfört: 4 av 6 rader" in second.words
    last = go_on(office, second)

    assert (ALL_DONE in last.words, "utan åtgärd" in last.words) == (True, False)
    assert "Det var redan gjort." in go_on(office, first).words
    assert count_sent(db_session) == [1, 1, 5]
    assert sum(LINES in message.body for message in outbox()) == 1


def test_a_post_that_asks_for_no_progress_is_done_whole_and_holds_no_lock_between_its_turns(
    db_session, granted, office, monkeypatch
):
    form = fill(office, granted)
    del form["progress"]
    is_locked = []
    monkeypatch.setattr(db, "give_way", lambda _seconds: is_locked.append(db.session().in_transaction()))

    after = office.post(PRESS, data=form, follow_redirects=True)

    assert (ALL_DONE in after.words, count_sent(db_session), is_locked) == (True, [1, 1, 5], [False] * 5)


def test_a_turn_whose_time_is_up_leaves_its_other_rows_to_the_next(db_session, granted, office, monkeypatch):
    monkeypatch.setattr(domain, "ROWS_PER_TURN", 6)
    monkeypatch.setattr(services, "_TURN_SECONDS", 0)

    first = office.post(PRESS, data=fill(office, granted))
    assert ("Utfört: 2 av 6 rader" in first.words, count_sent(db_session)) == (True, [1, 0, 0])

    last = go_on(office, go_on(office, first))
    assert (ALL_DONE in last.words, count_sent(db_session)) == (True, [1, 1, 5])


def test_a_letter_that_changes_between_two_turns_is_left_and_its_lines_are_shown(
    db_session, granted, office, monkeypatch
):
    def change_court(_seconds):
        with db.new_transaction() as session:
            set_court(session, "Förvaltningsrätten i Luleå")

    form = fill(office, granted, LINES)
    monkeypatch.setattr(db, "give_way", change_court)

    stopped = office.post(PRESS, data=form)

    assert (LINES in stopped.words, stopped.tree.xpath("//form[@data-auto-submit]")) == (True, [])
    last = go_on(office, go_on(office, stopped))
    assert "Beslutsmeddelande lämnades utan åtgärd. Uppgifterna har ändrats" in last.words
    assert count_sent(db_session) == [0, 0, 5]


def test_a_refusal_in_a_later_turn_says_what_was_done_and_keeps_what_was_typed(db_session, granted, office):
    refused = office.post(PRESS, data=fill(office, granted, f"Om {SECRET}"))

    assert (refused.status_code, refused.value(f"letter-{granted.id}-own_lines")) == (422, f"Om {SECRET}")
    assert "1 av 6 rader är utförda (anslag)" in refused.words
    assert (len(fill_press(refused)["row"]), count_sent(db_session)) == (5, [0, 0, 0])


def test_a_press_that_the_database_stops_goes_on_with_its_lines(db_session, granted, office, monkeypatch, outbox):
    take_turn = services.take_turn

    def fail_after_the_first(session, **arguments):
        if arguments["press"].done:
            raise OperationalError("BEGIN IMMEDIATE", None, Exception("database is locked"))
        return take_turn(session, **arguments)

    monkeypatch.setattr(services, "take_turn", fail_after_the_first)
    stopped = office.post(PRESS, data=fill(office, granted, LINES))
    monkeypatch.setattr(services, "take_turn", take_turn)

    assert ("Utfört: 1 av 6 rader" in stopped.words, stopped.tree.xpath("//form[@data-auto-submit]")) == (True, [])
    go_on(office, stopped)
    assert sum(LINES in message.body for message in outbox()) == 1


def test_lines_for_a_letter_that_a_colleague_has_sent_are_shown(db_session, world, granted, as_user):
    director = as_user(world.director)
    form = fill(director, granted, LINES)
    press(as_user(world.administrator), PAGE, only="letter")

    after = director.post(PRESS, data=form)

    assert (LINES in after.words, "Det var redan gjort." in after.words) == (True, True)
    assert len(db_session.scalars(select(DecisionLetter)).all()) == 1
