"""The budget that is adopted is the one that the signed § and its annex show (ADR 52)."""

import io
import re
from dataclasses import replace
from datetime import date
from zlib import crc32

import pytest
from docx import Document
from sqlalchemy import select

from app.association.organisation.domain.bodies import PartyType
from app.association.register.domain.rulings import MatterStage, Verdict
from app.decisions.matters.queries import list_applied
from app.decisions.matters.services import find_matter, lifecycle
from app.decisions.matters.services.invariants import list_violations
from app.documents.files import services as files
from app.finance.books import queries as book_queries
from app.finance.books import services as books
from app.finance.books.domain.lines import StatementSection
from app.finance.budget import documents
from app.finance.budget import queries as budgets
from app.finance.budget import services as drafting
from app.finance.budget.domain.amendments import compute_digest
from app.finance.budget.domain.contribution_shares import Basis
from app.finance.budget.domain.plan import BudgetItem, BudgetState
from app.finance.budget.services import annex_comparison, contributions, effects, proposal
from app.funding.figures.services import store_as_word
from app.funding.rulings.queries import frame as frames
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import Annex
from app.meetings.minutes.domain.voting import question_results
from app.meetings.minutes.queries import find_current_version
from tests.factories import board, cycle, decisions, earlier_release, immediately
from tests.factories.meetings import create_meeting
from tests.integration.decisions.matters.sitting import KR, PROPOSAL, REJECTION, Sitting, hold
from tests.support.snapshots import snapshot

pytestmark = pytest.mark.thorough(reason="done once a year; CI's whole year does it once")

PAGE = "/budget/2018/1"
OPEN, TEAMS = "Individinriktade insatser, ej fördelat 2018", "Samverkansteamen 2018"
MOVED = {OPEN: "1 500 000", TEAMS: "2 500 000"}


def write_draft(session, world):
    """Return a budget with 1 000 000 kr to apply for, and 3 000 000 kr outside the frame."""
    actor = cycle.office(world)
    budget = drafting.create_draft(session, actor=actor, year=2018)
    amounts = {
        BudgetItem("individual"): (1_000_000 * KR, 900_000 * KR, 800_000 * KR),
        BudgetItem("individual", "Samverkansteamen"): (3_000_000 * KR, 2_900_000 * KR, 2_800_000 * KR),
    }
    version = drafting.lock_budget_year(session, 2018).version_id
    texts = {"comment": "Oförändrad inriktning.", "reserved": ["Samverkansteamen"]}
    drafting.save_draft(session, actor=actor, budget=budget, version=version, amounts=amounts, **texts)
    session.flush()
    return budget


@snapshot
def propose(session, world):
    budget, meeting = write_draft(session, world), create_meeting(session, world)
    version = budgets.find_budget_year(session, 2018).version_id
    proposal.propose_budget(session, actor=cycle.office(world), budget=budget, version=version, meeting_id=meeting.id)
    return budget, meeting


@snapshot
def propose_and_hold(session, world):
    budget, meeting = propose(session, world)
    return budget, hold(session, world, meeting)


def propose_matter(session, world):
    propose(session, world)
    return find_matter(session, budgets.find_budget_year(session, 2018).case_id)


class BudgetSitting(Sitting):
    def __init__(self, session, world, office, budget, meeting):
        super().__init__(session, world, office, meeting, budgets.find_budget_year(session, 2018).case_id)
        self.budget, self.matter = budget, find_matter(session, self.case_id)

    def fill(self, amounts):
        """Return the ruling's fields for amounts by their labels."""
        names = {field.label: f"ruling_{field.name}" for field in self.matter.fields}
        return {"ruling_verdict": "adopt"} | {names[label]: amount for label, amount in amounts.items()}

    def change_budget(self, unallocated, teams):
        if self.budget.state is BudgetState.PROPOSED:
            version = budgets.find_budget_year(self.session, 2018).version_id
            self.office.post(PAGE, data={"do": "las-upp", "version": version})
        row = BudgetItem("individual", "Samverkansteamen").field(0)
        form = self.office.get(f"{PAGE}/andra").form() | {"individual-0": unallocated, row: teams}
        assert self.office.post(f"{PAGE}/andra", data=form).status_code == 303

    def read_annexes(self):
        """Return what each annex gives Samverkansteamen in 2018."""
        found = []
        for annex in self.session.scalars(select(Annex).order_by(Annex.number)):
            tables = Document(io.BytesIO(files.read_content(annex.file_version))).tables
            rows = ([cell.text for cell in row.cells] for table in tables for row in table.rows)
            found += [int(re.sub(r"\D", "", row[1])) for row in rows if row[0] == "Samverkansteamen"]
        return found

    def read_effect(self):
        """Return the frame, and what the budget's rows hold."""
        return frames.find_frame(self.session, 2018).ore // KR, sorted(row.ore // KR for row in self.budget.lines)


@pytest.fixture
def sitting(db_session, world, as_user):
    budget, meeting = propose_and_hold(db_session, world)
    return BudgetSitting(db_session, world, as_user(world.director), budget, meeting)


def squeeze(text):
    return " ".join(text.split())


def test_the_proposal_names_the_frame_and_is_adopted_without_a_further_step(sitting):
    sitting.attest()

    assert "med en ram för ansökningar på 1 000 000 kr" in squeeze(sitting.paragraph.clauses[0])
    assert (sitting.read_effect(), sitting.read_annexes()) == ((1_000_000, [1_000_000, 3_000_000]), [3_000_000])


def test_money_moved_within_a_line_stops_the_lock_until_it_is_moved_back(sitting):
    sitting.vote(PROPOSAL, REJECTION, "jjjnn")
    sitting.change_budget("1 500 000", "2 500 000")
    sitting.assert_lock_refuses("ruling_outdated", "ruling_verdict")

    sitting.change_budget("1 000 000", "3 000 000")
    sitting.attest()

    assert (sitting.read_effect(), sitting.read_annexes()) == ((1_000_000, [1_000_000, 3_000_000]), [3_000_000])


def test_a_budget_that_is_changed_for_the_board_gets_an_annex_that_shows_it(sitting):
    sitting.change_budget("1 500 000", "2 500 000")
    sitting.save()
    sitting.assert_lock_refuses("annex_outdated", "ruling_annex")

    sitting.save(do="annex")
    sitting.attest()

    assert sitting.read_effect() == (1_500_000, [1_500_000, 2_500_000])
    assert sitting.read_annexes() == [3_000_000, 2_500_000]
    assert sitting.paragraph.annexes[1].title == "Budget för 2018, version 1, enligt styrelsens beslut"


def test_an_amendment_in_words_stops_the_lock_until_its_amounts_are_in_its_fields(sitting):
    amendment = sitting.move("amendment", "ramen höjs med 500 000 kr", ruling_verdict="adopt")
    sitting.vote(PROPOSAL, amendment, "jjnnn")
    sitting.save(do="confirm")
    sitting.assert_lock_refuses("motion_changes_nothing")

    sitting.submit(f"yrkande/{amendment.removeprefix('motion')}", **sitting.fill(MOVED))
    sitting.save(do="confirm")
    sitting.save(do="annex")
    sitting.attest()

    adoption, changes = map(squeeze, sitting.paragraph.clauses)
    assert "med en ram för ansökningar på 1 500 000 kr" in adoption
    assert changes == (
        f"därvid ändra {TEAMS} från 3 000 000 kr till 2 500 000 kr och {OPEN} från 1 000 000 kr till 1 500 000 kr"
    )
    assert sitting.read_effect() == (1_500_000, [1_500_000, 2_500_000])
    assert sitting.read_annexes() == [3_000_000, 2_500_000]


def approve(sitting, amounts, against=PROPOSAL):
    amendment = sitting.move("amendment", **sitting.fill(amounts))
    sitting.submit("proposition", finding=f"{amendment}-{against}")
    return amendment


@pytest.mark.parametrize(
    ("way_out", "rows"),
    [("first", [600_000, 3_000_000]), ("second", [1_000_000, 2_500_000]), ("both", [600_000, 2_500_000])],
)
def test_two_amendments_that_each_beat_the_proposal_must_meet_or_be_joined(sitting, way_out, rows):
    first, second = approve(sitting, {OPEN: "600 000"}), approve(sitting, {TEAMS: "2 500 000"})
    sitting.assert_lock_refuses("motion_not_put")
    assert "med båda ändringarna" in sitting._lock().words

    if way_out == "both":
        approve(sitting, {OPEN: "600 000", TEAMS: "2 500 000"})
    else:
        sitting.submit("proposition", finding=f"{first}-{second}" if way_out == "first" else f"{second}-{first}")
    sitting.save(do="annex")
    sitting.attest()

    assert sitting.read_effect() == (rows[0], rows)


def test_minutes_that_were_locked_with_a_winner_left_out_keep_their_decision_and_are_reported(
    db_session, world, sitting
):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(question_results, "map_unmet", lambda *_: {})
        approve(sitting, {OPEN: "600 000"})
        approve(sitting, {TEAMS: "2 500 000"})
        sitting.save(do="annex")
        sitting.lock()
    for user in cycle.signers(world):
        immediately.sign(db_session, find_current_version(db_session, sitting.meeting.id), user)

    assert sitting.read_effect() == (1_000_000, [1_000_000, 2_500_000])
    assert question_results.list_pending(sitting.facts, sitting.paragraph) == []
    assert ["utan att ställas mot varandra" in each.sentence for each in list_violations(db_session)] == [True]


@pytest.mark.parametrize(("is_decided", "teams"), [(False, 3_000_000), (True, 2_900_000)])
def test_a_change_after_an_amendment_has_won_is_taken_back_or_wins_a_question(sitting, is_decided, teams):
    amendment = approve(sitting, {OPEN: "600 000"})
    sitting.change_budget("1 000 000", "2 900 000")
    address = f"{sitting.editor}/yrkande/{amendment.removeprefix('motion')}"
    page = sitting.office.post(address, data=sitting.office.get(address).form())
    assert (page.status_code, "Ta tillbaka ändringen" in page.words) == (422, True)
    sitting.assert_lock_refuses("ruling_outdated")
    assert "Ta tillbaka ändringen" in sitting._lock().words

    if is_decided:
        approve(sitting, {OPEN: "600 000"}, against=amendment)
    else:
        sitting.change_budget("1 000 000", "3 000 000")
    sitting.save(do="annex")
    sitting.attest()

    assert sitting.read_effect() == (600_000, [600_000, teams])


def test_a_change_that_has_no_field_becomes_an_addition_and_keeps_its_vote(sitting):
    motion = sitting.move("amendment", "budgeten följs upp i juni", ruling_verdict="adopt")
    sitting.vote(PROPOSAL, motion, "jjnnn")
    (ballot,) = sitting.paragraph.deliberation.ballots
    assert "gör om yrkandet till ett tillägg" in sitting._lock().words

    sitting.submit(f"yrkande/{motion.removeprefix('motion')}", kind="addition")
    (proposition,) = sitting.paragraph.deliberation.propositions  # the vote's form recorded it
    sitting.submit(f"proposition/{proposition.id}", finding=f"{REJECTION}-{motion}")
    sitting.submit(f"omrostning/{ballot.id}", sides=f"{REJECTION}-{motion}")
    sitting.save(do="confirm")
    sitting.attest()

    assert sitting.paragraph.clauses[-1] == "budgeten följs upp i juni"
    assert sitting.paragraph.deliberation.ballots[0].votes == ballot.votes
    assert sitting.read_effect() == (1_000_000, [1_000_000, 3_000_000])


def test_the_annex_follows_the_ruling_and_goes_when_the_proposal_is_restored(sitting):
    sitting.save(do="annex", **sitting.fill(MOVED))
    sitting.save(**sitting.fill({TEAMS: "2 000 000"}))
    sitting.assert_lock_refuses("annex_outdated")
    sitting.save(do="annex")
    assert sitting.read_annexes() == [3_000_000, 2_000_000]

    sitting.save(do="restore")
    sitting.assert_lock_refuses("annex_outdated")
    sitting.save(do="annex")
    sitting.attest()

    assert (sitting.read_effect(), sitting.read_annexes()) == ((1_000_000, [1_000_000, 3_000_000]), [3_000_000])


def test_a_revoked_adoption_gives_the_draft_its_own_amounts_back(db_session, sitting):
    version = sitting.matter.version
    sitting.save(do="annex", **sitting.fill({TEAMS: "", "Strukturövergripande insatser, ej fördelat 2018": "70 000"}))
    sitting.attest()
    assert sitting.read_effect() == (1_070_000, [0, 70_000, 1_000_000])

    effects.revoke_adoption(db_session, None, sitting.budget, "upphävde")

    assert sorted(row.ore // KR for row in sitting.budget.lines) == [0, 1_000_000, 3_000_000]
    assert sitting.matter.version == version


@pytest.mark.parametrize("amount", ["-1", "100,50"])
def test_an_amount_that_no_budget_can_hold_is_refused_at_its_field(sitting, amount):
    fields = sitting.fill({TEAMS: amount})

    page = sitting.office.post(sitting.editor, data=sitting.read_form() | fields)

    assert page.status_code == 422
    assert page.tree.find(f".//a[@href='#{[*fields][-1]}']") is not None


def test_the_version_changes_with_each_value_of_the_budget_that_the_annex_prints(db_session, world):
    """Sums per line are kept. The forecast of equity and the members' shares are not the board's to adopt."""
    budget, _ = propose(db_session, world)
    matter = find_matter(db_session, budgets.find_budget_year(db_session, 2018).case_id)
    unallocated, teams = sorted(budget.lines, key=lambda row: row.name)
    changes = [
        [(budget, "comment", "Ny inriktning.")],
        [(budget, "reserved", [])],
        [(teams, "name", "Teamen"), (budget, "reserved", ["Teamen"])],
        [(teams, "line", "structural")],
        *(
            [(teams, column, getattr(teams, column) - KR), (unallocated, column, getattr(unallocated, column) + KR)]
            for column in ("ore", "next_ore", "last_ore")
        ),
    ]

    def read():
        printed = (documents.build_budget_document(db_session, budget), budgets.load_plan(db_session, budget).clause)
        return repr(printed), matter.version

    seen = [read()]
    for change in changes:
        before = [(row, name, getattr(row, name)) for row, name, _ in change]
        for values in (change, before):
            for row, name, value in values:
                setattr(row, name, value)
            seen.append(read())

    assert set(seen[::2]) == {seen[0]}
    assert [len(set(column)) for column in zip(*seen, strict=True)] == [len(changes) + 1] * 2


@pytest.fixture
def upgraded(db_session, world, as_user):
    """A budget that was put on the agenda before the upgrade, with the version and words of then."""
    budget, meeting = write_draft(db_session, world), create_meeting(db_session, world)
    budget.state = BudgetState.PROPOSED
    budget.digest_at_upgrade = compute_digest(budgets.load_plan(db_session, budget), budget.comment)
    where = {"version": budgets.find_budget_year(db_session, 2018).version_id, "meeting_id": meeting.id}
    proposal.propose_budget(db_session, actor=cycle.office(world), budget=budget, **where)
    sitting = BudgetSitting(db_session, world, as_user(world.director), budget, hold(db_session, world, meeting))
    sums = [[("individual", kronor * KR)] for kronor in (4_000_000, 3_800_000, 3_600_000)]
    assert sitting.paragraph.ruling.version == f"1:{crc32(repr(sums).encode())}"
    assert squeeze(sitting.paragraph.clauses[0]).endswith("4 000 000 kr till insatser, och planen för 2019–2020")
    return sitting


def test_a_version_from_before_the_upgrade_holds_until_the_budget_is_changed(upgraded):
    assert upgraded.list_problems() == []
    upgraded.change_budget("1 500 000", "2 500 000")
    upgraded.assert_lock_refuses("ruling_outdated")

    upgraded.change_budget("1 000 000", "3 000 000")
    upgraded.assert_lock_refuses("annex_outdated")  # it may also have been unlocked and changed before the upgrade
    upgraded.save(do="annex")
    upgraded.attest()

    assert upgraded.read_effect() == (1_000_000, [1_000_000, 3_000_000])


def test_a_motion_shows_the_frame_and_folds_the_other_amounts(sitting):
    page = sitting.office.get(f"{sitting.editor}/yrkande")

    amounts = "//input[starts-with(@name, 'ruling_ore_')]"
    shown = page.tree.xpath(f"{amounts}[not(ancestor::details[not(@open)])]/@name")
    assert (len(page.tree.xpath(amounts)), [name.split("_")[2] for name in shown]) == (9, ["2018", "2018"])
    assert "Med förslaget: Ramen för ansökningar blir 1 000 000 kr" in squeeze(page.words)

    sitting.move("amendment", **sitting.fill(MOVED))

    assert "Med yrkandet: Ramen för ansökningar blir 1 500 000 kr" in squeeze(sitting.office.get(sitting.opened).words)


def test_the_lock_warns_of_an_amendment_that_leaves_a_members_contribution(db_session, world, office):
    actor, budget, meeting = cycle.office(world), write_draft(db_session, world), create_meeting(db_session, world)
    kommuner = [each for each in budgets.list_members(db_session, 2018) if each.party_type is PartyType.MUNICIPALITY]
    key = {"basis": Basis.INHABITANTS, "keys": {member.id: 1000 for member in kommuner}}
    contributions.split_contributions(db_session, actor=actor, year=2018, version=0, ore=4_000_000 * KR, **key)
    db_session.flush()
    version = budgets.find_budget_year(db_session, 2018).version_id
    proposal.propose_budget(db_session, actor=actor, budget=budget, version=version, meeting_id=meeting.id)
    sitting = BudgetSitting(db_session, world, office, budget, hold(db_session, world, meeting))
    assert "beslutade bidraget" not in office.get(f"{sitting.home}/las").words

    motion = sitting.move("amendment", **sitting.fill({"Driftbidrag från staten 2018": "1 500 000"}))
    sitting.vote(PROPOSAL, motion, "jjnnn")

    words = squeeze(office.get(f"{sitting.home}/las").words)
    assert re.findall(r"budgeteras ([\d ]+) kr .*? bidraget är ([\d ]+) kr", words) == [("1 500 000", "2 000 000")]
    sitting.save(do="annex")
    sitting.attest()
    assert [row.ore for row in budget.lines if row.line == "state"] == [1_500_000 * KR]


def test_the_annex_is_made_once_and_goes_when_the_budget_is_rejected(sitting):
    sitting.save(do="annex", **sitting.fill(MOVED))
    annexes = sitting.paragraph.annexes

    sitting.save(do="annex")
    assert (len(annexes), sitting.paragraph.annexes) == (2, annexes)

    sitting.save(do="annex", ruling_verdict="reject")
    assert sitting.read_annexes() == [3_000_000]


def test_a_ruling_that_empties_the_budget_or_names_an_unknown_amount_is_refused(db_session, world):
    matter = propose_matter(db_session, world)
    emptying = matter.build_ruling(Verdict.ADOPT, {field.name: 0 for field in matter.fields})

    with pytest.raises(DomainError, match=r"budget\.empty"):
        matter.check_ruling(emptying)
    with pytest.raises(DomainError, match=r"matter\.outdated"):
        matter.check_ruling(replace(emptying, terms={"ore_2018_gone": KR}))


def test_a_version_that_a_plan_holds_is_neither_amended_nor_unlocked_by_its_own_paragraph(db_session, world):
    matter = propose_matter(db_session, world)
    proposal.hold_open_version(db_session, actor=None, year=2018)
    rejection = matter.build_ruling(Verdict.REJECT, {})

    with pytest.raises(DomainError, match=r"budget\.held"):
        matter.check_ruling(matter.build_ruling(Verdict.ADOPT, {matter.fields[0].name: KR}))
    signed = decisions.record_paragraph(db_session, matter.case_id, ruling=rejection)

    assert [row.record_id for row in list_applied(db_session, matter.case_id)] == [signed.record_id]
    assert (matter.row.state, matter.row.held, matter.summarize(rejection)) == (BudgetState.PROPOSED, True, "")


def test_an_adopted_budget_is_the_start_of_a_later_ruling_and_ignores_an_outdated_one(db_session, world):
    matter = propose_matter(db_session, world)
    unchanged = matter.build_ruling(Verdict.ADOPT, {})
    amended = matter.build_ruling(Verdict.ADOPT, {field.name: 7 * KR for field in matter.fields if field.label == OPEN})
    assert matter.find_latest_ruling() is None

    decisions.record_paragraph(db_session, matter.case_id, ruling=amended)
    decisions.record_paragraph(db_session, matter.case_id, ruling=replace(unchanged, version="0:0"), label="§ 8")

    assert (matter.find_latest_ruling(), matter.find_awaiting()) == (amended, None)
    assert [matter.needs_annex(ruling, unchanged) for ruling in (amended, unchanged)] == [False, True]
    assert frames.find_frame(db_session, 2018).ore == 7 * KR


def test_a_budget_that_a_paragraph_in_words_did_not_decide_waits_and_is_called_up_again(db_session, world):
    budget, meeting = propose(db_session, world)
    matter = find_matter(db_session, budgets.find_budget_year(db_session, 2018).case_id)
    board.summon_and_open(db_session, world, meeting)
    earlier_release.attest_as_text(db_session, world, meeting, matter.case_id, ["tacka för informationen"])

    decisions.state_and_confirm(db_session, world, matter.case_id, None)

    assert (matter.stage, matter.find_awaiting()) == (MatterStage.WAITING, None)
    later = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    assert lifecycle.call_up_matter(db_session, cycle.office(world), matter.case_id, later.id)
    assert [treatment.meeting for treatment in lifecycle.list_deciding(matter)] == [later]
    assert budget.state is BudgetState.PROPOSED


def test_a_line_that_is_renamed_after_the_decision_still_agrees_with_the_annex(db_session, world):
    actor = cycle.office(world)
    key = books.add_line(db_session, actor=actor, name="Tolkar", section=StatementSection.COST)
    budget = drafting.create_draft(db_session, actor=actor, year=2018)
    version, amounts = drafting.lock_budget_year(db_session, 2018).version_id, {BudgetItem(key): (900 * KR, 0, 0)}
    drafting.save_draft(db_session, actor=actor, budget=budget, version=version, amounts=amounts)
    annex = store_as_word(
        db_session, documents.build_budget_document(db_session, budget), actor=actor, filename="a.docx"
    )

    books.rename_line(db_session, actor=actor, own_line=book_queries.list_own_lines(db_session)[0], name="Tolkning")
    db_session.flush()

    assert annex_comparison.compare_with_annexes(db_session, budget, [annex.data]) == ""
    budget.lines[0].ore += KR
    assert annex_comparison.compare_with_annexes(db_session, budget, [annex.data]).endswith("”Tolkning” och ”Tolkar”.")
