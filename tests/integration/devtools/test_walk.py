"""No link or form of the demonstration answers with a server error."""

import os
import secrets
import socket
import sys
from itertools import count

import pytest
from sqlalchemy import func, select

from app.association.accounts.models import User
from app.decisions.matters.services.invariants import list_violations
from app.kernel.database import db
from tests.support.walker import ANONYMOUS, Check, Walker

_submissions = count(1)


def check_decisions(session, _submission):
    """I1–I7 take 0.2 s on the demonstration, so only every 40th submission is followed by them."""
    if next(_submissions) % 40 == 0:
        assert list_violations(session) == []


# Run after every submission, with a session of their own. Add invariants of the stored data here.
CHECKS: tuple[Check, ...] = (check_decisions,)

SEED, STEPS = 1, 500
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


def test_no_page_or_form_gives_a_server_error(demonstrated, capsys):
    steps, seed = os.environ.get("WALK_STEPS"), os.environ.get("WALK_SEED")
    default_seed = secrets.randbelow(10**6) if steps else SEED
    walker = Walker(demonstrated, int(seed or default_seed), WEIGHTS, CHECKS)

    report = walker.walk(int(steps or STEPS))

    with capsys.disabled():
        sys.stdout.write(f"\n{report}\n")
    assert not report.faults, "\n\n".join([str(report), *map("\n".join, report.faults.items())])
    assert len(report.form_routes) >= report.steps**0.5 * 2  # the walk got past the start pages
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
