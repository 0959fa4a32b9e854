"""A seeded writer types, goes Back and Forward, loses the network and the session, and shares rows with a colleague."""

import os
import random
import secrets
import sys
import time

import pytest

from app.kernel.http import removed_texts
from tests.browser.writing.desk import BrokenRuleError

pytestmark = pytest.mark.thorough(reason="a random search; CI has the fixed cases in test_rules.py")

SEED, STEPS = 1, 45
MINUTES = float(os.environ.get("WRITING_MINUTES", "0"))
_SECONDS_PER_RUN = 5  # a low guess, since runs that begin too late are skipped
RUNS = int(MINUTES * 60 / _SECONDS_PER_RUN) or 1
_first_seed = int(os.environ.get("WRITING_SEED") or (secrets.randbelow(10**6) if MINUTES else SEED))


@pytest.fixture(scope="module")
def deadline():
    return time.monotonic() + MINUTES * 60


@pytest.fixture(params=range(RUNS))
def seed(request, deadline):
    if request.param and time.monotonic() > deadline:
        pytest.skip("the time is up")
    return _first_seed + request.param


def test_no_order_of_actions_loses_text(seed, open_desk, capsys):
    desk = open_desk()
    dice = random.Random(seed)
    try:
        for _ in range(int(os.environ.get("WRITING_STEPS", STEPS))):
            desk.do(desk.choose(dice))
    except Exception as error:
        error.add_note(f"WRITING_SEED={seed}\ndesk.do(*{desk.history})")
        raise
    with capsys.disabled():
        sys.stdout.write(f"\nseed {seed}: {dict(desk.seen)}\n")
    assert desk.row_of


def test_a_form_that_the_browser_may_refill_is_found(open_desk):
    desk = open_desk(without='autocomplete="off"')
    desk.do(("open", 0), ("type", "clauses-0"), ("open", 1), ("colleague_writes", 0, "clauses-0", False))
    with pytest.raises(BrokenRuleError, match="loading a page changed"):
        desk.do(("back",))


def test_a_save_that_keeps_nothing_is_found(open_desk, monkeypatch):
    monkeypatch.setattr(removed_texts, "removes_much", lambda *_: False)
    desk = open_desk()
    desk.do(("open", 0), ("type", "background"))
    with pytest.raises(BrokenRuleError, match="neither stored nor can be brought back"):
        desk.do(("replace", "background"))


def test_a_final_step_that_knows_of_no_drafts_is_found(open_desk):
    desk = open_desk(without="unsent-drafts")
    desk.do(("open", 0), ("end_session",), ("type", "background"), ("log_in",))
    with pytest.raises(BrokenRuleError, match="does not name the row"):
        desk.do(("try_final_step", 0))
