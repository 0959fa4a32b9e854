"""Whatever people do, and in whatever order, the invariants of decisions hold (ADR 52)."""

import os
import secrets
import sqlite3
import sys
from collections import Counter
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from random import Random

import pytest
from hypothesis import HealthCheck, Phase, seed, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, invariant, rule, run_state_machine_as_test

from app.decisions.assignments import services as assignments
from app.decisions.public_minutes import services as public_minutes
from app.funding.ledger import queries as ledger
from app.funding.payments.services import revisions
from app.funding.preparation.services.board.matter import ApplicationMatter
from app.funding.rulings import documents
from app.funding.rulings.services import decisions
from app.kernel.http.forms import EditForm
from app.meetings.agenda import services as agenda
from app.meetings.minutes.domain.decision import decision, decision_checks
from app.meetings.minutes.services.decision import rulings
from tests.integration.decisions.matters.actions import ACTIONS
from tests.integration.decisions.matters.checks import DATED_STAGES
from tests.integration.decisions.matters.model import BrokenInvariant
from tests.integration.decisions.matters.office import Office, create_association
from tests.support import snapshots

pytestmark = pytest.mark.sqlite_only

SEED, RUNS, STEPS = 1, 3, 50
BIASES = (0.4, 1, 1, 1, 3)
MILESTONES = {"lock": {"lock", "mend_and_lock", "lock_at_once"}, "sign": {"sign", "sign_at_once"}, "pay": {"pay"}}


class DecisionMachine(RuleBasedStateMachine):
    """One rule draws among the actions whose preconditions hold, by their weights.

    Hypothesis cannot weight rules, and switches a random share of them off in each run. With a
    rule for each action, hardly any run would have all the dozen that lead to a payment.
    """

    def __init__(self, office, salt):
        super().__init__()
        self.weights = {}
        self.office, self.salt = office, salt  # Hypothesis begins with zeros, whatever its seed

    @rule(number=st.integers(0, 2**16))
    def act(self, number):
        random = Random(f"{self.salt} {self.office.script} {number}")
        if not self.office.script:  # each run has its own habits, such as signing late
            self.weights = {name: a.weight * random.choice(BIASES) for name, a in ACTIONS.items()}
        targets = {name: len(action.list_targets(self.office)) for name, action in ACTIONS.items()}
        names = [name for name, count in targets.items() if count]
        (name,) = random.choices(names, [self.weights[name] for name in names])
        arguments = {key: random.choice(values) for key, values in ACTIONS[name].choices.items()}
        refusal = self.office.do(name, random.randrange(targets[name]), **arguments)
        if refusal in {"freeze.incomplete", "immediate.incomplete"} and name != "mend_and_lock":
            for target in reversed(range(len(ACTIONS["mend_and_lock"].list_targets(self.office)))):
                self.office.do("mend_and_lock", target, yes=random.random() < 0.5)

    @invariant()
    def invariants_hold(self):
        self.office.check()

    def teardown(self):
        self.office.error = sys.exception()
        if self.office.error is None:
            self.office.read_documents()


def summarize(machine_seed, offices, *, is_detailed):
    offices = [office for office in offices if office.script]
    reached = ", ".join(
        f"{name} {sum(not actions.isdisjoint(+office.counts) for office in offices)}"
        for name, actions in MILESTONES.items()
    )
    counts = sum((office.counts for office in offices), Counter())
    refusals = sum((office.refusals for office in offices), Counter())
    summary = (
        f"\nseed {machine_seed}: {sum(len(office.script) for office in offices)} steps in "
        f"{len(offices)} runs, of which reached {reached}\n"
    )
    details = (
        f"done: {dict(counts.most_common())}\nrefused: {dict(refusals.most_common())}\n"
        f"never done: {sorted(ACTIONS.keys() - counts.keys())}\n"
    )
    return summary + details if is_detailed else summary


def test_the_invariants_hold_after_every_action(db_session, clock, new_client, capsys):
    runs, given_seed = os.environ.get("MACHINE_RUNS"), os.environ.get("MACHINE_SEED")
    machine_seed = int(given_seed or (secrets.randbelow(10**6) if runs else SEED))
    association, offices = create_association(db_session), []
    snapshots.forget()

    def get_connection():
        db_session.rollback()
        connection = db_session.connection().connection.driver_connection
        db_session.commit()
        return connection

    with closing(sqlite3.connect(":memory:")) as beginning:
        get_connection().backup(beginning)

        @seed(machine_seed)
        def start_run():
            beginning.backup(get_connection())
            offices.append(Office(db_session, new_client, clock, association))
            return DecisionMachine(offices[-1], machine_seed)

        try:
            run_state_machine_as_test(
                start_run,
                settings=settings(
                    max_examples=int(runs or RUNS),
                    stateful_step_count=int(os.environ.get("MACHINE_STEPS", STEPS)),
                    phases=[Phase.generate],
                    report_multiple_bugs=False,
                    suppress_health_check=list(HealthCheck),
                ),
            )
        except Exception as error:
            # Hypothesis replays a failed run, and hides the first error if the replay differs.
            failed = next((o for o in offices if isinstance(o.error, Exception)), offices[-1])
            error.add_note("\n".join([repr(failed.error), *(f"{step}," for step in failed.script)]))
            raise
        finally:
            with capsys.disabled():
                sys.stdout.write(summarize(machine_seed, offices, is_detailed=bool(runs)))

    signed = [office for office in offices if office.counts["sign"]]
    assert len(signed) * 2 >= int(runs or RUNS)  # the weights still lead somewhere


def play(office, script):
    """Take the actions of a script, each a name or (name, arguments); none may be refused."""
    for step in script:
        name, arguments = (step, {}) if isinstance(step, str) else step
        assert office.do(name, **arguments) is None, step


def do_nothing(*_args, **_kwargs):
    return ()


def apply_another_amount(session, actor, application, ruling, *rest, apply=decisions.apply_ruling):
    halved = {cell: ore // 2 for cell, ore in ruling.amounts.items()}
    apply(session, actor, application, replace(ruling, amounts=halved), *rest)


def forget_what_has_ended(row, activity, to_entry=ledger._to_entry):
    entry = to_entry(row, activity)
    return entry._replace(ore=0) if entry.endings else entry


def know_at_once(row, activity, to_entry=ledger._to_entry):
    return to_entry(row, activity)._replace(known_on=row.day)


HELD = ["propose", "place", "send", "hold"]
SIGNED = [*HELD, "lock", "sign"]
PAID = [*SIGNED, "offer_agreement", "sign_agreement", "request", "approve", "list_payments", "pay"]
REVOKED = ["reconsider", "send", "hold", ("enter_ruling", {"percent": 0}), "confirm", "lock", "sign"]
FELL = ["reconsider", "send", "hold", ("enter_ruling", {"percent": 40}), ("move", {"kind": "rejection"}), "vote"]
PLANTED = [
    ("I1", (decisions, "apply_ruling", apply_another_amount), [("propose", {"percent": 80}), *SIGNED[1:]]),
    ("I2", (revisions, "_update_claim", do_nothing), [*PAID, ("correct", {"percent": 20})]),
    ("I3", (ApplicationMatter, "on_revised", do_nothing), [*SIGNED, *REVOKED]),
    ("I4", (decision, "_apply_motions", do_nothing), [*HELD, "move", "vote", "lock"]),
    ("I5", (decision_checks, "_question_problems", do_nothing), [*HELD, "move", "find", "withdraw_motion", "lock"]),
    ("I6", (agenda, "take_case_off_agenda", do_nothing), ["propose", "place", ("place_again", {"another": True})]),
    ("I7", (assignments.minutes, "remove_clause", do_nothing), [*HELD, "assign", "take_back_assignment", "lock"]),
    ("I8", (documents, "format_day", lambda _day: "1 april 2017"), SIGNED),
    ("I9", (EditForm, "_is_linked", do_nothing), [*HELD, "open_editors", "save_amount", "save_amount"]),
    (
        "I10",
        (public_minutes, "count_withdrawals", lambda _versions: 0),
        [*SIGNED, "open_previews", "publish", "withdraw_minutes", "publish"],
    ),
    ("I18", (rulings, "keeps_earlier_decision", do_nothing), [*SIGNED, *FELL, *REVOKED[3:6]]),
    ("I19", (ledger, "_to_entry", forget_what_has_ended), [*PAID[:-2], *REVOKED[:3], "stop_payment"]),
    ("I19", (ledger, "_to_entry", know_at_once), [*HELD, "lock", "wait", "sign"]),
]


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
@pytest.mark.parametrize(("name", "fault", "script"), PLANTED, ids=[row[0] for row in PLANTED])
def test_a_planted_fault_breaks_its_invariant(db_session, clock, new_client, name, fault, script):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()

    def play_and_check():
        play(office, script)
        office.check()
        office.read_documents()

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(*fault)
        with pytest.raises(BrokenInvariant) as broken:
            play_and_check()

    assert broken.value.names == {name}


LATE = [
    *("report", "accept_report", "enter_earlier_payment", "request", "approve", ("pay", {"is_late": True})),
    *("mark_unpaid", "pay", "claim", "enter_repayment", ("void", {"target": 1}), "void", "correct_report"),
    *("accept_report", ("release", {"kronor": 11_000}), "release", "void", ("correct", {"percent": 80})),
]
ABOUT_MONEY = sorted({step if isinstance(step, str) else step[0] for step in LATE} | {"stop_payment", "wait"})


def test_late_entries_corrections_and_voidings_leave_what_was_known(db_session, clock, new_client):
    """A run of the machine seldom gets this far. Each step has a day of its own, and then chance takes over."""
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    play(office, [*HELD, "lock", "wait", "sign", "offer_agreement", "sign_agreement", ("wait", {"days": 70})])
    for step in LATE:
        play(office, ["wait", step])
    office.check()

    random = Random(os.environ.get("MACHINE_SEED", str(SEED)))
    for _ in range(int(os.environ.get("MACHINE_STEPS", "20"))):
        name = random.choice(ABOUT_MONEY)
        if targets := len(ACTIONS[name].list_targets(office)):
            arguments = {key: random.choice(values) for key, values in ACTIONS[name].choices.items()}
            office.do(name, random.randrange(targets), **arguments)
            office.check()
            office.test_clock.stop(f"{max(office.amounts_by_day) + timedelta(days=random.randrange(2))}T17:00")

    days = office.amounts_by_day.values()
    assert {stage for stage in DATED_STAGES if len({amounts[stage] for amounts in days}) > 1} == set(DATED_STAGES)


def test_locked_ruling_blocks_conflicting_changes_until_it_is_signed(db_session, clock, new_client):
    """Each of these would leave the later § signed but without effect."""
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    play(office, [*SIGNED, "offer_agreement", *REVOKED[:-1]])
    assert office.do("sign_agreement") == "decision.awaits_signatures"
    assert office.do("correct", percent=40) == "decision.awaits_signatures"
    play(office, ["unlock", "sign_agreement", "lock"])
    assert office.do("ask_for_more") == "change.not_sent"

    play(office, ["sign"])

    office.check()
    assert office.get_application(office.cases[0]).granted_ore == 0


AGREED = ["offer_agreement", "sign_agreement"]


@pytest.mark.parametrize(
    "script",
    [
        [*SIGNED, *AGREED, "propose_more", *SIGNED[1:], *AGREED],
        [*HELD, "raise_in_words", "lock", "sign", *AGREED, "carry_out_words", *AGREED],
    ],
    ids=["proposed", "in words"],
)
def test_more_money_without_an_application_keeps_the_invariants(db_session, clock, new_client, script):
    """A run of the machine seldom gets this far."""
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()

    play(office, script)

    office.check()
    office.read_documents()
    assert [case.is_agreed for case in office.cases] == [True, True]


def test_an_adjourned_meeting_that_voted_without_a_quorum_has_a_way_out(db_session, clock, new_client):
    office = Office(db_session, new_client, clock, create_association(db_session))
    play(office, ["propose", "place", "send", ("hold", {"away": 3, "substitutes_come": False}), "adjourn"])
    play(
        office, [("move", {"kind": "tabling", "percent": 60}), ("move", {"kind": "tabling of the rest", "percent": 80})]
    )
    play(office, [("find", {"second_wins": False}), ("vote", {"second_wins": False, "yes_wins": False, "again": True})])
    play(office, [("move", {"kind": "tabling of the ruling", "percent": 80})])

    assert office.do("lock") is not None
    play(office, [("mend_and_lock", {"yes": True})])
