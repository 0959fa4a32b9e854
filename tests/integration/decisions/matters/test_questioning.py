"""A planted fault for each of the invariants of motions and of the lock's advice (ADR 52)."""

import os
from dataclasses import replace
from random import Random

import pytest

from app.finance.budget.domain import amendments
from app.meetings.minutes.domain.decision import decision, decision_checks
from app.meetings.minutes.domain.voting import omitted_motions, question_results
from app.meetings.minutes.services.decision import ruling_annex
from tests.integration.decisions.matters.actions import ACTIONS
from tests.integration.decisions.matters.model import BrokenInvariant
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.test_machine import HELD, do_nothing, play
from tests.support import snapshots

pytestmark = pytest.mark.sqlite_only

BUDGET = ["propose_budget", "send", "hold"]
WINS_AND_FALLS = [*HELD, "move", "put_any_question", ("put_any_question", {"pair": 2})]


def demand_the_proposal(paragraph, *_):
    yield replace(paragraph.problem("ballot_against", "Återgå till förslaget."), field="ruling_verdict")


PLANTED = {
    "the proposal returns": ("I14", (question_results, "_find_loss", do_nothing), WINS_AND_FALLS),
    "advice in a circle": ("I15", (decision_checks, "_ruling_conflicts", demand_the_proposal), HELD),
    "an amendment in words": (
        "I16",
        (decision_checks, "_changes_nothing", do_nothing),
        [*HELD, ("move", {"percent": 100}), "find"],
    ),
    "a proviso": (
        "I16",
        (omitted_motions, "list_unprinted_motions", lambda *_, **__: ()),
        [*HELD, "approve_with_proviso"],
    ),
    "a condition": (
        "I17",
        (decision._Parts, "add_conditions", do_nothing),
        [*HELD, "move_condition", ("find", {"second_wins": False})],
    ),
    "a version of sums": ("I1", (amendments, "compute_digest", lambda *_: ""), [*BUDGET, "move_within_line"]),
    "an old annex": ("I1", (ruling_annex, "describe_fault", do_nothing), [*BUDGET, "amend_budget", "find"]),
}


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
@pytest.mark.parametrize(("name", "fault", "script"), PLANTED.values(), ids=PLANTED)
def test_a_planted_fault_breaks_its_invariant(db_session, clock, new_client, name, fault, script):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()

    def lock_sign_and_check():
        if office.do("lock"):
            play(office, ["mend_and_lock"])
        play(office, ["sign"])
        office.check()

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(*fault)
        play(office, script)
        with pytest.raises(BrokenInvariant) as broken:
            lock_sign_and_check()

    assert name in broken.value.names


IN_PARAGRAPH = {
    **dict.fromkeys(("move", "put_any_question", "find", "amend_budget"), 4),
    **dict.fromkeys(("vote", "undo", "edit_motion", "withdraw_motion", "enter_ruling", "table"), 1),
    **dict.fromkeys(("move_condition", "approve_with_proviso", "move_within_line", "add_free_clause"), 1),
}
FIRST_SEED, PARAGRAPHS = int(os.environ.get("MACHINE_SEED", "0")), int(os.environ.get("MACHINE_PARAGRAPHS", "1"))


@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + PARAGRAPHS))
def test_whatever_happens_in_a_paragraph_the_advice_leads_to_a_sound_lock(db_session, clock, new_client, seed):
    """The machine's actions in one §, which is locked and unlocked four times."""
    office, random = Office(db_session, new_client, clock, create_association(db_session)), Random(seed)
    snapshots.forget()
    play(office, BUDGET if seed % 3 == 2 else HELD)
    try:
        for _ in range(4):
            for _ in range(5):
                targets = {name: count for name in IN_PARAGRAPH if (count := len(ACTIONS[name].list_targets(office)))}
                (name,) = random.choices([*targets], [IN_PARAGRAPH[name] for name in targets])
                arguments = {key: random.choice(values) for key, values in ACTIONS[name].choices.items()}
                office.do(name, random.randrange(targets[name]), **arguments)
            if office.do("lock"):
                play(office, [("mend_and_lock", {"yes": random.random() < 0.5})])
            office.check()
            play(office, ["unlock"])
    except AssertionError as error:
        error.add_note(f"{office.script}\n{office.paragraphs[0].answers}\n{office.paragraphs[0].motions}")
        raise
