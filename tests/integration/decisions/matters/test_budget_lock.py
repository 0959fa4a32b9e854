"""A budget between the lock of the § that adopts it and the last signature."""

import ast
import re
from pathlib import Path

import pytest
from sqlalchemy import select

from app.association.organisation.domain.bodies import PartyType
from app.association.register.domain.rulings import Verdict
from app.decisions.matters.domain import SENTENCES
from app.finance.budget import queries as budgets
from app.finance.budget import services as drafting
from app.finance.budget.domain.contribution_shares import Basis
from app.finance.budget.services import contributions, proposal
from app.funding.initiatives.models import Initiative
from app.kernel.core.errors import DomainError
from tests.factories import cycle, decisions
from tests.integration.decisions.matters.sitting import KR
from tests.integration.decisions.matters.test_budget_rulings import MOVED, OPEN, BudgetSitting, propose_and_hold

pytestmark = pytest.mark.slow


@pytest.fixture
def sitting(db_session, world, as_user):
    budget, meeting = propose_and_hold(db_session, world)
    return BudgetSitting(db_session, world, as_user(world.director), budget, meeting)


@pytest.mark.parametrize("action", ["withdraw_proposal", "save_draft", "discard_draft"])
def test_a_budget_stays_as_it_is_while_its_adoption_is_locked(db_session, world, sitting, action):
    is_draft = action != "withdraw_proposal"
    if is_draft:
        sitting.change_budget("1 000 000", "3 000 000")
    sitting.lock()
    service = getattr(drafting if is_draft else proposal, action)
    arguments = {"amounts": {}} if action == "save_draft" else {}
    version = budgets.find_budget_year(db_session, 2018).version_id

    with pytest.raises(DomainError, match=r"matter\.adoption_locked"):
        service(db_session, actor=cycle.office(world), budget=sitting.budget, version=version, **arguments)
    sitting.sign()

    assert sitting.read_effect() == (1_000_000, [1_000_000, 3_000_000])


def test_two_people_put_only_the_signed_amounts_into_effect(db_session, world, sitting):
    sitting.lock()
    comment = sitting.budget.comment
    sitting.budget.comment = "Ändrad efter låsningen, vilket 1.0.0 tillät."
    cycle.freeze_and_sign(db_session, world, sitting.meeting)
    (amount,) = (field.name for field in sitting.matter.fields if field.label == OPEN)

    def state(terms):
        decisions.state_and_confirm(
            db_session, world, sitting.case_id, sitting.matter.build_ruling(Verdict.ADOPT, terms)
        )

    with pytest.raises(DomainError, match=r"authority\.other_version"):
        state({})
    sitting.budget.comment = comment
    with pytest.raises(DomainError, match=r"authority\.beyond_paragraph"):
        state({amount: 1_500_000 * KR})
    state({})

    assert sitting.read_effect() == (1_000_000, [1_000_000, 3_000_000])


def test_new_contributions_and_names_leave_a_draft_whose_adoption_is_locked(db_session, world, sitting):
    sitting.change_budget("1 000 000", "3 000 000")
    sitting.lock()
    actor, members = cycle.office(world), budgets.list_members(db_session, 2018)
    keys = {each.id: 1000 for each in members if each.party_type is PartyType.MUNICIPALITY}

    contributions.split_contributions(
        db_session, actor=actor, year=2018, version=0, ore=4_000_000 * KR, basis=Basis.INHABITANTS, keys=keys
    )
    db_session.scalars(select(Initiative)).one().name = "Teamen"
    drafting.update_draft_names(db_session, actor, sitting.budget)
    sitting.sign()

    assert sitting.read_effect() == (1_000_000, [1_000_000, 3_000_000])
    assert {row.name for row in sitting.budget.lines} == {"", "Samverkansteamen"}


def test_a_new_version_waits_for_the_signatures_on_a_second_adoption(db_session, sitting):
    decisions.record_paragraph(db_session, sitting.case_id, ruling=sitting.matter.build_ruling(Verdict.ADOPT, {}))
    sitting.lock()

    page = sitting.office.post("/budget/2018", follow_redirects=True)

    assert page.status_code == 200
    assert SENTENCES["matter.adoption_locked"] in page.words
    assert len(budgets.list_versions(db_session, 2018)) == 1


@pytest.mark.parametrize("is_adopted", [False, True])
def test_a_plan_cannot_lock_amounts_that_a_locked_paragraph_changes(db_session, world, sitting, is_adopted):
    if is_adopted:
        decisions.record_paragraph(db_session, sitting.case_id, ruling=sitting.matter.build_ruling(Verdict.ADOPT, {}))
    sitting.save(do="annex", **sitting.fill(MOVED))
    sitting.lock()

    shown = " ".join(sitting.office.get("/budget/2018").words.split())
    assert "1 500 000" in shown
    assert "blir 1 000 000" not in shown
    with pytest.raises(DomainError, match=r"budget\.amended"):
        proposal.hold_open_version(db_session, actor=cycle.office(world), year=2018)
    sitting.sign()

    assert sitting.read_effect() == (1_500_000, [1_500_000, 2_500_000])


def test_a_locked_draft_offers_no_change_and_takes_no_decision_from_outside(sitting):
    home = "/budget/2018/1"
    changes = f"//main//a[@href='{home}/andra' or @href='{home}/beslut'] | //main//form[@action='{home}']"
    sitting.change_budget("1 000 000", "3 000 000")
    assert len(sitting.office.get(home).tree.xpath(changes)) == 3
    sitting.lock()

    form = sitting.office.get(f"{home}/beslut").form() | {"day": "2017-01-02", "reference": "§ 8"}
    refusal = sitting.office.post(f"{home}/beslut", data=form)

    assert SENTENCES["matter.adoption_locked"] in refusal.words
    assert sitting.office.get(home).tree.xpath(changes) == []
    assert sitting.office.get(f"{home}/andra").location == home


def test_whatever_writes_a_budget_asks_about_the_lock():
    writes = re.compile(
        r"_set_amounts\(|_write_cells\(|BudgetLine\(|(budget|draft|row)\.(lines|comment|reserved)\b.* = "
    )
    asks = re.compile(r"is_editable\(|require_editable\(|require_no_locked_adoption\(")
    sources = {
        f"{path.stem}.{node.name}": ast.unparse(node)
        for path in Path(budgets.__file__).parent.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.FunctionDef)
    }

    unasked = {name for name, source in sources.items() if writes.search(source) and not asks.search(source)}

    by_signed_paragraph = {"effects._write_cells", "effects.adopt_by_paragraph", "effects.revoke_adoption"}
    assert unasked == {"__init__._set_amounts", *by_signed_paragraph}


@pytest.mark.parametrize("verdict", ["reject", "table"])
def test_another_locked_decision_is_shown_and_lets_the_work_go_on(sitting, verdict):
    sitting.save(ruling_verdict=verdict)
    sitting.lock()

    page = sitting.office.get("/budget/2018")

    assert sitting.paragraph.ruling.clauses[0] in page.words
    assert page.tree.xpath("//main//input[@name='do']/@value") == ["las-upp"]


@pytest.mark.parametrize(("verdict", "left"), [("adopt", 1), ("reject", 0)])
def test_a_draft_that_the_board_has_ruled_on_is_not_deleted_before_the_signatures(db_session, sitting, verdict, left):
    def delete():
        form = {"do": "ta-bort", "version": budgets.find_budget_year(db_session, 2018).version_id}
        sitting.office.post("/budget/2018/1", data=form)
        return len(budgets.list_versions(db_session, 2018))

    sitting.change_budget("1 000 000", "3 000 000")
    sitting.save(ruling_verdict=verdict)

    assert delete() == 1
    sitting.attest()
    assert delete() == left
