"""No link or form of the demonstration answers with a server error, or stores a contradiction."""

import os
import secrets
import socket
import sys
from http import HTTPStatus
from itertools import count

import pytest
from sqlalchemy import func, select, text

from app.association.accounts.models import User
from app.decisions.matters.services.invariants import list_violations
from app.kernel.database import db
from tests.support.contradictions import QUERIES_AT_LOCK, find_contradictions
from tests.support.walker import ANONYMOUS, LOCK, Check, Submission, Walker

_submissions = count(1)


def check_decisions(session, _submission):
    """I1–I7 take 0.2 s on the demonstration, so only every 40th submission is followed by them."""
    if next(_submissions) % 40 == 0:
        assert list_violations(session) == []


def build_checks(app) -> tuple[Check, ...]:
    """They run after every submission, with a session of their own. Add invariants of the stored data here."""
    with app.app_context():
        original = previous = find_contradictions(db.session())

    def check_contradictions(session, submission):
        nonlocal previous
        if submission.status == HTTPStatus.UNPROCESSABLE_CONTENT:  # what a refusal wrote is seen after the next one
            return
        known, previous = original | previous, find_contradictions(session)
        new = {name for name, _row_id in previous - known}
        if submission.route != LOCK:
            new -= QUERIES_AT_LOCK.keys()
        if new:
            raise AssertionError(", ".join(sorted(new)))

    return check_decisions, check_contradictions


SEED, STEPS = 1, 330
ERRAND_SHARE = 0.4  # of the steps in CI; a longer walk has seen most pages early, and gives its errands more
LONG_ERRAND_SHARE = 0.75
IN_SESSION, BEING_WRITTEN, SUMMONED = (f"/sammantraden/2018-10-{day}" for day in (17, 12, 26))
EDITOR = f"{IN_SESSION}/protokoll/skriv"
# A narrow subject makes it likely that two entries concern the same person, § or payment.
SUBJECTS = (
    tuple(f"{EDITOR}/{place}/kom-eller-gick" for place in (2, 5, 6)),
    ("/insatser/1/pengar", "/insatser/1/rekvisitioner/1"),
    (f"{EDITOR}?oppen=5", f"{EDITOR}/5"),
    (BEING_WRITTEN, "/ansokningar/4"),
    tuple(f"/ansokningar/grupper/{number}" for number in (2, 4, 6, 7)),
    (IN_SESSION,),
    ("/insatser/1", "/ansokningar/1", "/utbetalningar"),
    (EDITOR, f"{IN_SESSION}/narvaro"),
    (f"{IN_SESSION}/ratta-dag", f"{SUMMONED}/andra", *(f"{EDITOR}/5/{page}" for page in ("utfall", "reservation"))),
    (SUMMONED, "/sammantraden/2018-11-23"),
    ("/ansokningar/6", "/ansokningar/8", "/ansokningar/grupper"),
    (f"{IN_SESSION}/narvaro",),
    ("/insatser/2", "/ansokningar/2", "/utbetalningar"),
    ("/sammantraden/2018-10-02", "/sammantraden/2018-09-14", "/sammantraden/beslut", "/delegationsbeslut"),
)
WEIGHTS = {
    "helena": 12,  # director
    "jonas": 3,  # administrator
    "ingrid": 2,  # chair
    "osten": 1,  # vice chair
    "karin": 1,  # regular member
    "rolf": 1,  # substitute
    "lena": 1,  # member of a preparatory group
    "margareta": 1,  # auditor
    "fatima": 3,  # applicant
    ANONYMOUS: 1,
}


@pytest.fixture(autouse=True)
def offline(monkeypatch):
    """Some buttons contact other servers, and the walk must never reach one."""

    def refuse(*_args, **_kwargs):
        raise OSError("the walk has no network")

    monkeypatch.setattr(socket, "getaddrinfo", refuse)
    monkeypatch.setattr(socket.socket, "connect", refuse)


@pytest.mark.parametrize("run", range(int(os.environ.get("WALK_RUNS", "1"))))
def test_no_page_or_form_gives_a_server_error_or_a_contradiction(demonstrated, capsys, run):
    is_long, seed = "WALK_STEPS" in os.environ, os.environ.get("WALK_SEED")
    steps = int(os.environ.get("WALK_STEPS", STEPS))
    errand_steps = int(steps * (LONG_ERRAND_SHARE if is_long else ERRAND_SHARE))
    first_seed = int(seed or (secrets.randbelow(10**6) if is_long else SEED))
    walker = Walker(demonstrated, first_seed + run, WEIGHTS, build_checks(demonstrated))

    walker.run_errands(errand_steps, "helena", SUBJECTS)
    report = walker.walk(steps - errand_steps)

    with capsys.disabled():
        sys.stdout.write(f"\n{report}\n")
    assert not report.faults, "\n\n".join([str(report), *map("\n".join, report.faults.items())])
    assert len(report.form_routes) >= report.steps**0.5 * 2  # the walk got past the start pages
    assert report.locks > 0
    assert report.repeats > 0
    with demonstrated.app_context():
        assert list_violations(db.session()) == []


def test_the_walk_finds_a_planted_error_and_a_failed_check(demonstrated, monkeypatch):
    def fail_on_post(*_args, **_kwargs):
        raise ZeroDivisionError

    def expect_no_users(session, _submission):
        assert not session.scalar(select(func.count(User.id)))

    monkeypatch.setattr("app.kernel.http.forms.Form.validate", fail_on_post)

    report = Walker(demonstrated, SEED, {ANONYMOUS: 1}, [expect_no_users]).walk(40)

    assert {title.partition(" at ")[0].partition(":")[0] for title in report.faults} == {
        "500 ZeroDivisionError",
        "expect_no_users",
    }


def list_findings(app, check, *statements):
    """Write past the product, and return what the check then says."""
    with app.app_context():
        session = db.session()
        for statement in statements:
            session.execute(text(statement))
        session.commit()
        try:
            check(session, Submission("helena", "/", LOCK, {}, 303))
        except AssertionError as error:
            return str(error).split(", ")
    return []


def test_only_a_new_contradiction_is_a_finding(demonstrated):
    with demonstrated.app_context():
        db.session().execute(text("UPDATE meeting SET held_on = '2016-01-01' WHERE held_on = '2016-11-18'"))
        db.session().commit()
    _, check = build_checks(demonstrated)
    postpone = "UPDATE group_meeting SET held_on = '2017-03-01' WHERE held_on = '2017-02-10'"

    assert list_findings(demonstrated, check) == []
    assert list_findings(demonstrated, check, postpone) == ["a group meets after the decision"]
    assert list_findings(demonstrated, check) == []


@pytest.mark.parametrize(
    ("question", "findings"), [("time", []), ("annex", ["somebody arrives or leaves outside the meeting's hours"])]
)
def test_a_contradiction_that_the_user_has_confirmed_is_no_finding(demonstrated, question, findings):
    _, check = build_checks(demonstrated)
    leave_late = """
        INSERT INTO attendance_change (attendance_id, kind, from_paragraph_id, partly, clock, ground, question)
        SELECT min(id), 'left', 1, 0, '23:00:00.000000', '', '' FROM attendance"""
    confirm = f"""
        INSERT INTO note_confirmation (subject, key, digest, confirmed_by, confirmed_at)
        VALUES ('minutes:1', '{question}:1', '', 'Helena Rosvall', '2018-10-17 07:30:00')"""

    assert list_findings(demonstrated, check, leave_late, confirm) == findings


@pytest.mark.parametrize(("year", "findings"), [(2017, ["a claim is stored twice"]), (2018, [])])
def test_the_same_amount_may_be_claimed_for_another_year(demonstrated, year, findings):
    _, check = build_checks(demonstrated)
    claim = """
        INSERT INTO repayment_claim (initiative_id, ore, giro, note, made_on, due_on)
        VALUES (1, 500000, '5050-1055', 'Oanvänt', '2018-10-17', '2018-11-16')"""
    years = f"INSERT INTO claim_year (claim_id, year, ore) VALUES (1, 2017, 500000), (2, {year}, 500000)"

    assert list_findings(demonstrated, check, claim, claim, years) == findings
