"""A budget from its first draft to the board's §, and the frame that follows from it."""

from datetime import date

import pytest

from app.association.register.domain.rulings import Verdict
from app.association.register.services import cases as register_cases
from app.decisions.matters.services import find_matter, late_rulings
from app.finance.budget import queries
from app.finance.budget.domain.plan import BudgetItem, BudgetState
from app.finance.budget.services import effects, outside_adoption, proposal
from app.funding.ledger.domain.activities import build_project_activity
from app.funding.rulings.queries.frame import list_frames
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda.queries.items.agenda import find_item_about_case, list_item_annexes
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.summons import send_summons
from tests.factories import board, cycle, decisions, earlier_release
from tests.factories.meetings import create_meeting
from tests.integration.decisions.matters.sitting import Sitting, hold
from tests.integration.finance.budget.test_amounts import FRAME, KR, Treasurer

WRITE = "/budget/2018/1/andra"


def propose_budget(desk):
    meeting = create_meeting(desk.session, desk.world)
    desk.draft(state="6 000 000")
    page = desk.fill("/budget/2018/1/styrelsen", meeting=meeting.id)
    assert "står på dagordningen för sammanträdet den 24 februari" in page.words
    return meeting


def get_case_id(desk):
    return queries.find_budget_year(desk.session, 2018).case_id


def decide(desk, meeting, **ruling):
    """Hold the meeting, enter the ruling in the budget's § and attest it."""
    hold(desk.session, desk.world, meeting)
    sitting = Sitting(desk.session, desk.world, desk.client, meeting, get_case_id(desk))
    sitting.save(**ruling)
    sitting.attest()


def test_rule_frame_is_read_from_the_budget_that_an_attested_paragraph_adopts(desk, clock, sign_in):
    meeting = propose_budget(desk)
    assert desk.client.get(WRITE).status_code == 303
    assert "inte längre ett utkast" in desk.send(WRITE, {"individual-0": "1"}).words
    assert "inte längre ett utkast" in desk.enter().words
    assert desk.frames() == {}

    clock.stop("2017-02-24T15:00")
    board.close_and_attest(desk.session, desk.world, board.summon_and_open(desk.session, desk.world, meeting))

    plan = desk.plan()
    assert (plan.adopted, plan.decided_on) == (True, date(2017, 2, 24))
    assert desk.frames() == {2018: 5_000_000}
    assert desk.duties() == {"budget": plan.reference}
    sign_in(desk.client, desk.world.director)
    link = desk.client.get("/budget/2018").tree.find(".//div[@class='lead']//a")
    assert link.text == plan.reference
    assert "kan ångras" in desk.press("ta-tillbaka").words
    typed = desk.fill("/ansokningar/ram?ar=2018", ore="1")
    assert "följer den fastställda budgeten" in typed.words
    desk.fill("/ansokningar/ram?ar=2019", ore="7")
    assert desk.frames() == {2018: 5_000_000, 2019: 7}


def test_a_proposal_that_the_board_turns_down_is_a_draft_again(desk):
    decide(desk, propose_budget(desk), ruling_verdict="reject")

    assert (desk.plan().state, desk.frames()) == ("draft", {})
    assert "står på dagordningen" not in desk.client.get("/budget/2018").words


def test_a_tabled_proposal_says_so_until_it_is_proposed_again(desk):
    decide(desk, propose_budget(desk), ruling_verdict="table")
    assert desk.plan().state == "proposed"
    page_text = desk.client.get("/budget/2018").words
    assert "§ 5, 2017-02-24, att bordlägga ärendet" in page_text
    assert "Förslaget står inte längre" in page_text
    later = create_meeting(desk.session, desk.world, held_on=date(2017, 3, 24))
    again = desk.fill("/budget/2018/1/styrelsen", meeting=later.id).words
    assert ("står på dagordningen för" in again, "beslutade i" in again) == (True, False)


def test_a_paragraph_that_was_signed_as_text_waits_for_two_people(desk):
    meeting = board.summon_and_open(desk.session, desk.world, propose_budget(desk))
    case_id, clauses = get_case_id(desk), ["fastställa budgeten med 4 miljoner till insatser"]
    earlier_release.attest_as_text(desk.session, desk.world, meeting, case_id, clauses)
    assert not desk.plan().adopted
    assert "Ange om § 5 fastställer budgeten för 2018" in desk.client.get("/oversikt").words

    desk.press("las-upp")
    assert "har ändrats" in desk.press("las-upp").words
    desk.fill(WRITE, {"individual-0": "4 miljoner"})
    adoption = decisions.build_ruling(desk.session, case_id)
    decisions.state_and_confirm(desk.session, desk.world, case_id, adoption)
    desk.session.commit()

    assert (desk.plan().reference, desk.frames()) == ("§ 5", {2018: 4_000_000})
    decisions.record_paragraph(desk.session, case_id, ["lägga ärendet till handlingarna"])
    assert desk.plan().adopted
    case = desk.client.get("/budget/2018").tree.find(".//main//dl//a").get("href")
    assert "Budget 2018, version 1" in desk.client.get(case, follow_redirects=True).words


def test_versions_are_entered_revised_and_taken_back_with_their_frames(desk):
    desk.send("/budget/2018", {})
    assert "inga belopp" in desk.enter().words
    assert "redan ett utkast" in desk.send("/budget/2018", {}).words
    desk.fill(WRITE, {"individual-0": "500", "structural-0": "100", "individual-1": "700"})
    assert "dagens datum eller ett tidigare" in desk.enter(day="2017-02-16").words
    desk.enter()
    assert (desk.frames(), desk.duties()) == ({2018: 600, 2019: 700}, {"budget": "§ 4"})
    assert "har ändrats" in desk.enter().words

    desk.draft(2019, frame="900")
    desk.enter(2019)
    desk.draft(frame="300")
    assert queries.find_plan(desk.session, 2018).number == 1
    assert "fastställdes 2017-02-10" in desk.enter(number=2, day="2017-02-09").words
    desk.enter(number=2, day="2017-02-14", reference="§ 8")
    assert desk.frames() == {2018: 400, 2019: 900, 2020: 700, 2021: 700}
    assert "Version 2 gäller nu" in desk.client.get("/budget/2018/1").words
    assert "kan ångras" in desk.press("ta-tillbaka").words

    desk.press("ta-tillbaka", number=2)
    desk.press("ta-bort", number=2)
    assert (desk.frames()[2018], desk.plan().number) == (600, 1)
    desk.press("ta-tillbaka")
    assert (desk.duties(), 2018 in desk.frames()) == ({}, False)
    assert "är sparad" in desk.fill("/ansokningar/ram?ar=2018", ore="1").words


def test_a_table_from_excel_fills_known_rows_and_asks_where_the_others_belong(desk):
    desk.draft(audit="5")
    table = "Tkr\t2018\t2019\nStaten\t4 000\t4 100\nlokalhyra\t75-\t\nVäxtplats\t-300\t1\nResultat\t9"
    for heading in ("\t2016", 'Post\t"Budget\r\n2016"', "Post\tUtfall\tBudget"):
        refused = desk.fill(WRITE, do="paste", pasted=f"{heading}\r\nHyra\t1")
        assert "nämner inte 2018" in refused.words
    assert "högst 100000 tecken" in desk.fill(WRITE, do="paste", pasted="x" * 100_001).words

    page = desk.fill(WRITE, do="save", pasted=table)  # whichever button: it is shown first
    assert "Inget är sparat ännu" in page.words
    assert desk.plan().frame() == 5_000_000_00
    page = desk.send(WRITE, page.form())
    assert "vilken rad i årsredovisningen som ”Växtplats”" in page.words
    assert page.value("new-1-name") == "Resultat"  # not what the rows give, so it is asked about
    emptied = {"new-1-name": "", "new-1-0": ""}
    page = desk.send(WRITE, page.form() | {"new-0-line": "structural", "new-0-own": "y"} | emptied)

    assert "hade resultatet 9 000 kr för 2018, men budgeten ger 3 625 000" in " ".join(page.words.split())
    assert (desk.plan().for_initiatives(), desk.plan().frame()) == (300_000_00, 0)
    assert desk.plan().amounts == {
        BudgetItem("state"): (4_000_000_00, 4_100_000_00, 0),
        BudgetItem("rent"): (75_000_00, 0, 0),
        BudgetItem("structural", "Växtplats", build_project_activity("Växtplats", 1)): (300_000_00, 1_000_00, 0),
    }
    new = {"new-0-0": "1", "new-0-line": "individual"}
    assert "vad den nya raden heter" in desk.fill(WRITE, new).words
    assert "finns redan" in desk.fill(WRITE, new | {"new-0-name": "växtplats"}).words
    assert "personnummer" in desk.fill(WRITE, comment="Lön till 19121212-1212").words
    assert "Lokalhyra 2019: Skriv hela" in desk.fill(WRITE, {"rent-1": "-1"}).words
    desk.send(WRITE, desk.fill(WRITE, do="paste", pasted="Växtplats Nord\t7", whole="").form())
    assert (desk.plan().for_initiatives(), desk.plan().frame()) == (300_007_00, 0)
    assert desk.fill(WRITE, do="add").value("new-3-name") is not None
    for kind in ("xlsx", "docx"):
        assert desk.client.get(f"/budget/2018/1/budget.{kind}").data.startswith(b"PK")


def test_concurrent_budget_edits_show_both_amounts(desk):
    desk.draft()
    stale = desk.client.get(WRITE).form()
    desk.fill(WRITE, {"rent-0": "100"}, comment="Ny lokal")
    assert "är sparad" in desk.send(WRITE, desk.sent).words

    page = desk.send(WRITE, stale | {"rent-0": "200"})

    assert (page.status_code, "Lokalhyra 2018" in page.words) == (409, True)
    assert "har ändrats" in desk.send("/budget/2018/1", stale | {"do": "ta-bort"}).words
    assert desk.plan().by_line()["rent"] == 100_00


def test_the_paragraph_that_adopts_the_verksamhetsplan_adopts_the_version_that_it_held(desk):
    session, actor_kwarg = desk.session, {"actor": desk.actor}
    assert proposal.hold_open_version(session, year=2018, **actor_kwarg) is None
    desk.draft()
    budget_id = proposal.hold_open_version(session, year=2018, **actor_kwarg)
    assert "Lås upp dokumentet först" in desk.press("las-upp").words
    proposal.release_held_version(session, budget_id=budget_id, **actor_kwarg)
    assert desk.plan().state == "draft"

    proposal.hold_open_version(session, year=2018, **actor_kwarg)
    case = register_cases.open_case(session, heading="Verksamhetsplan", **actor_kwarg)
    decision = decisions.record_paragraph(session, case.id, ["anta planen"], label="§ 9")
    for _ in range(2):
        effects.adopt_with_plan(session, actor=None, budget_id=budget_id, decision=decision)
    proposal.release_held_version(session, budget_id=budget_id, **actor_kwarg)

    assert (desk.plan().words, desk.frames()) == ("version 1, fastställd 2017-02-15, § 9", {2018: 5_000_000})


def test_services_refuse_unknown_meeting_and_blank_reference(desk):
    desk.draft()
    kwargs = {"actor": desk.actor, "budget": queries.get_version(desk.session, 2018, 1), "version": None}
    with pytest.raises(DomainError, match=r"budget\.no_meeting"):
        proposal.propose_budget(desk.session, meeting_id=99, **kwargs)
    with pytest.raises(DomainError, match=r"budget\.no_reference"):
        outside_adoption.record_external_adoption(desk.session, day=date(2017, 1, 1), reference=" ", **kwargs)


def test_the_board_reads_and_only_the_office_writes(desk, new_client, sign_in):
    desk.draft()
    desk.share()
    reader = new_client()
    sign_in(reader, Role.REGULAR)

    for address in ("/ekonomi/2018", "/budget/2018", "/bidrag/2018", "/samrad/2018", "/budget"):
        assert reader.get(address).tree.find(".//main//form") is None
    assert reader.get(WRITE).status_code == 403
    assert reader.get("/budget/2999").status_code == 404


def test_a_proposal_keeps_its_mark_and_added_annex_after_a_cancelled_meeting(desk):
    session = desk.session
    meeting = propose_budget(desk)
    item = find_item_about_case(session, meeting_id=meeting.id, case_id=get_case_id(desk))
    item.secrecy = "19 kap. 3 § OSL"
    annex_files.add_annex(session, actor=None, meeting=meeting, item_id=item.id, filename="Kalkyl.txt", content=b"1")
    send_summons.cancel_meeting(session, actor=cycle.office(desk.world), meeting=meeting, reason="Snöoväder")
    later = create_meeting(session, desk.world, held_on=date(2017, 3, 24))

    desk.fill("/budget/2018/1/styrelsen", meeting=later.id)

    item = find_item_about_case(session, meeting_id=later.id, case_id=get_case_id(desk))
    titles = [annex.title for annex in list_item_annexes(session, item)]
    assert (item.secrecy, titles) == ("19 kap. 3 § OSL", ["Förslag till budget för 2018, version 1", "Kalkyl"])


@pytest.mark.parametrize(
    ("verdict", "state", "frames"),
    [(Verdict.ADOPT, BudgetState.ADOPTED, [4_000_000 * KR]), (Verdict.REJECT, BudgetState.DRAFT, [])],
)
def test_the_frame_follows_when_two_people_correct_what_an_old_paragraph_decided(
    db_session, world, director, verdict, state, frames
):
    treasurer = Treasurer(db_session, world, director)
    budget = treasurer.draft({FRAME: (5_000_000, 0, 0)})
    meeting = create_meeting(db_session, world)
    treasurer.act(proposal.propose_budget, budget, meeting_id=meeting.id)
    board.summon_and_open(db_session, world, meeting)
    matter = find_matter(db_session, queries.find_budget_year(db_session, 2018).case_id)
    earlier_release.attest_as_text(db_session, world, meeting, matter.case_id, ["följa ordförandens förslag"])
    decisions.state_and_confirm(db_session, world, matter.case_id, matter.build_ruling(Verdict.ADOPT, {}))
    assert (matter.path, treasurer.frames) == ("/budget/2018", {2018: 5_000_000})
    assert "ändra beloppen i beslutets fält" in matter.remedy
    (amount,) = (field for field in matter.fields if field.default == 5_000_000 * KR)
    paragraph = {"case_id": matter.case_id, "record_id": budget.adopted_by_id}

    ruling = matter.build_ruling(verdict, {amount.name: 4_000_000 * KR})
    stated = late_rulings.state_ruling(db_session, actor=director, ruling=ruling, **paragraph)
    late_rulings.confirm_ruling(
        db_session, actor=world.actor(world.chair, Role.CHAIR), ruling_id=stated.id, **paragraph
    )

    assert (budget.state, [frame.ore for frame in list_frames(db_session)]) == (state, frames)
