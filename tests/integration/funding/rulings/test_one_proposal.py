"""The agenda item, its brief and the pages show one proposal."""

import ast
from dataclasses import replace
from datetime import timedelta
from io import BytesIO
from pathlib import Path

import docx
import pytest
from sqlalchemy import select

import app
from app.association.organisation.domain.bodies import BodyKind
from app.association.register.domain.wording import word_as_release_3
from app.decisions.matters.services import find_matter
from app.documents import kinds
from app.documents.files import services as files
from app.documents.screening import queries as screening
from app.funding.applications.domain.states import DecisionKind, Stance
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.documents import build_official_letter
from app.funding.preparation.services.board import briefs
from app.funding.rulings import queries
from app.funding.rulings.models import FundFrame
from app.funding.rulings.queries.agenda import find_attached_brief, find_difference, find_placement
from app.funding.rulings.queries.frame import load_frame_facts
from app.funding.rulings.services import agenda_updates, letters
from app.kernel.core.clock import now
from app.kernel.core.errors import DomainError
from app.meetings.agenda.queries import find_last_summons_with_document, list_items_about_case
from app.meetings.agenda.queries.items.agenda import list_removal_entries
from app.meetings.agenda.services.items import agenda, restore_item
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons as summons_services
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import create_body, create_world
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation
from tests.integration.funding.preparation.test_brief import use_own_template

pytestmark = pytest.mark.usefixtures("clock")
KR = 100
REASON = "Ramen räcker inte till mer."


@pytest.fixture
def world(db_session):
    db_session.add(FundFrame(year=2017, ore=850_000 * KR))
    world = create_world(db_session)
    use_own_template(db_session, world, kinds.BEREDNINGSUNDERLAG)  # so that the briefs have the table of money
    return world


def propose_part(session, world, application, kronor):
    amounts = {(2017, 0): kronor * KR}
    board.propose(session, world, application, DecisionKind.GRANT_IN_PART, amounts=amounts, reasons=REASON)


def place(session, world, meeting, kronor):
    """Put an application for 150 000 kr a year on an agenda with its brief; without kronor, to be rejected."""
    application = board.create_ready_application(session, world)
    if kronor:
        propose_part(session, world, application, kronor)
    else:
        board.propose(session, world, application, DecisionKind.REJECT, reasons=REASON)
    find_matter(session, application.case_id).call_up(cycle.office(world), meeting.id)
    return application


def get_item(session, application):
    return find_placement(session, application).item


def read_money(session, application):
    """Return the row for 2017 in the Word file that is the item's annex, in kronor by heading."""
    brief = find_attached_brief(session, get_item(session, application).id)
    head, row = docx.Document(BytesIO(files.read_content(brief))).tables[-1].rows[:2]
    cells = zip(head.cells[1:], row.cells[1:], strict=True)
    return {label.text: int("".join(cell.text.split())) for label, cell in cells}


def test_the_item_and_its_brief_follow_the_proposal_until_the_summons(db_session, world):
    application = place(db_session, world, create_meeting(db_session, world), 140_000)

    propose_part(db_session, world, application, 120_000)

    assert get_item(db_session, application).ruling["terms"]["ore_2017_0"] == 120_000 * KR
    assert find_difference(db_session, application) is None
    assert read_money(db_session, application) == {
        "Ram": 850_000,
        "Beslutat": 0,
        "Kvar att fördela": 850_000,
        "Om allt på dagordningen beviljas": 730_000,
    }


def test_the_briefs_of_one_summons_leave_the_same_money(db_session, world, clock):
    meeting = create_meeting(db_session, world)
    applications = [place(db_session, world, meeting, kronor) for kronor in (140_000, 90_000, 0)]

    def list_left():
        return [read_money(db_session, application)["Om allt på dagordningen beviljas"] for application in applications]

    assert list_left() == [710_000, 620_000, 620_000]  # adding one remakes no other
    clock.stop(now() + timedelta(days=1))
    send_summons(db_session, world, meeting)

    assert list_left() == [620_000] * 3
    assert [briefs.find_sent_brief(db_session, application).number for application in applications] == [2, 1, 1]

    # A proposal that has not reached the agenda is in no brief of a revised summons.
    propose_part(db_session, world, applications[0], 10_000)
    propose_part(db_session, world, applications[1], 50_000)
    assert list_left() == [620_000] * 3
    assert load_frame_facts(db_session).on_agenda == {2017: 230_000 * KR}
    (row,) = build_official_letter(db_session, applications[0])["ram"]
    assert [row[name].replace("\xa0", " ") for name in ("andra", "forslag", "kvar")] == [
        "90 000 kr",
        "10 000 kr",
        "750 000 kr",
    ]
    agenda_updates.update_item(db_session, actor=cycle.office(world), application_id=applications[1].id)
    send_summons(db_session, world, meeting, after_version=1)

    assert list_left() == [660_000] * 3


@pytest.mark.parametrize(("choice", "kronor"), [("till-dagordningen", 120_000), ("aterga", 140_000)])
def test_after_the_summons_readers_see_what_was_sent_and_the_office_must_choose(
    db_session, world, new_client, sign_in, choice, kronor
):
    meeting = create_meeting(db_session, world)
    application = place(db_session, world, meeting, 140_000)
    send_summons(db_session, world, meeting)
    propose_part(db_session, world, application, 120_000)
    db_session.commit()
    office, member = new_client(), new_client()
    sign_in(office, world.director)
    sign_in(member, world.board_users[2])
    address, day = f"/ansokningar/{application.id}", f"/sammantraden/{meeting.held_on}"

    def list_told():
        return [
            f'href="{address}/forslag"' in office.get(page).text
            for page in ("/oversikt/att-gora", day, f"{day}/kallelse")
        ]

    def list_read():
        pages = [member.get(page).words.replace("\xa0", " ") for page in (address, f"{address}/beredning/underlag")]
        return [("högst 140 000 kr" in page, "120 000" in page) for page in pages]

    assert list_told() == [True] * 3
    assert list_read() == [(True, False)] * 2
    (panel,) = member.get(address).tree.xpath("//section[h2='Inför beslutet']")
    assert "högst 140 000 kr" in " ".join("".join(panel.itertext()).split())
    assert "710 000" in office.get("/ansokningar/ram").words.replace("\xa0", " ")

    version = queries.find_proposal(db_session, application.id).version_id
    office.post(f"{address}/forslag/{choice}", data={"version": version + 1})
    assert f"{address}/forslag/{choice}" in office.get(f"{address}/forslag").text
    office.post(f"{address}/forslag/{choice}", data={"version": version})

    db_session.expire_all()
    assert get_item(db_session, application).ruling["terms"]["ore_2017_0"] == kronor * KR
    assert queries.read_ruling(queries.find_proposal(db_session, application.id)).total == kronor * KR
    assert list_told() == [False] * 3
    assert list_read() == [(True, False)] * 2


def test_the_board_decides_what_was_sent_with_its_reason_and_year(db_session, world):
    meeting = create_meeting(db_session, world)
    application = place(db_session, world, meeting, 140_000)
    board.summon_and_open(db_session, world, meeting)
    propose_part(db_session, world, application, 120_000)
    with pytest.raises(DomainError, match=r"board\.meeting_begun"):
        agenda_updates.update_item(db_session, actor=cycle.office(world), application_id=application.id)

    board.close_and_attest(db_session, world, meeting)

    clause, reasons = board.get_case_clauses(db_session, meeting, application.case_id)
    assert reasons == "Skäl:\xa0Ramen räcker inte till mer."
    assert clause.replace("\xa0", " ").endswith(
        "med högst 140 000 kr under perioden 2017–2020, varav hela beloppet avser 2017, och i övrigt avslå den"
    )
    assert application.granted_ore == 140_000 * KR
    assert letters.get_decision_and_letter(db_session, application)[1]["beslut"] == [clause, reasons]


def test_a_ruling_in_the_words_of_release_3_is_signed_and_read_as_it_was(db_session, world):
    meeting = create_meeting(db_session, world)
    application = place(db_session, world, meeting, 140_000)
    matter = find_matter(db_session, application.case_id)
    proposed = matter.find_proposed_ruling()
    former = replace(proposed, clauses=word_as_release_3(proposed.clauses, REASON))
    assert former.clauses[0].endswith("140\xa0000\xa0kr under perioden 2017–2020, och i övrigt avslå den")
    item = get_item(db_session, application)
    item.ruling, item.clauses[0].text = former.to_json(), former.clauses[0]
    del item.clauses[1:]  # the paragraph Skäl
    assert not find_difference(db_session, application).can_be_restored  # the office is asked to add the reason

    board.close_and_attest(db_session, world, board.summon_and_open(db_session, world, meeting))

    assert application.granted_ore == 140_000 * KR
    assert matter.find_ruling_in_effect(application.decision_record_id) == former


def test_no_ruling_takes_effect_with_an_amount_that_its_words_do_not_show(db_session, world):
    application = place(db_session, world, create_meeting(db_session, world), 140_000)
    matter = find_matter(db_session, application.case_id)
    proposed = matter.find_proposed_ruling()
    matter.check_ruling(proposed)

    with pytest.raises(DomainError, match=r"matter\.outdated"):
        matter.check_ruling(replace(proposed, terms={**proposed.terms, "ore_2017_0": 40_000 * KR}))


def test_the_brief_shows_both_when_the_office_differs_from_the_group(db_session, world):
    application = create_application_in_preparation(db_session, world)
    round_ = preparation_queries.find_latest_round(db_session, application.id)
    round_.position_at = now()
    round_.position, round_.position_ore = Stance.GRANT_IN_PART, 140_000 * KR
    propose_part(db_session, world, application, 140_000)
    assert briefs.build_brief(db_session, application)["avvikelse"] == ""

    propose_part(db_session, world, application, 120_000)

    brief = briefs.make_brief(db_session, actor=cycle.office(world), application_id=application.id)
    texts = [paragraph.text for paragraph in docx.Document(BytesIO(files.read_content(brief))).paragraphs]
    deviation = texts[texts.index("Förslag till beslut") + 1].replace("\xa0", " ")
    assert "140 000 kr. Kansliet föreslår: Bevilja delvis, 120 000 kr." in deviation
    assert [row["ar"] for row in brief.data["ram"]] == ["2017", "2018", "2019", "2020"]


def test_an_item_that_is_put_back_follows_the_proposal(db_session, world):
    meeting, actor = create_meeting(db_session, world), cycle.office(world)
    application = place(db_session, world, meeting, 140_000)
    agenda.remove_item(db_session, actor=actor, meeting=meeting, item_id=get_item(db_session, application).id)
    propose_part(db_session, world, application, 120_000)

    (entry,) = list_removal_entries(db_session, meeting.id)
    restore_item.restore_removed(db_session, actor=actor, meeting=meeting, entry_id=entry.id)

    assert get_item(db_session, application).ruling["terms"]["ore_2017_0"] == 120_000 * KR
    assert read_money(db_session, application)["Om allt på dagordningen beviljas"] == 850_000 - 120_000


def test_the_item_of_a_reinstated_meeting_follows_the_proposal(db_session, world):
    meeting, actor = create_meeting(db_session, world), cycle.office(world)
    application = place(db_session, world, meeting, 140_000)
    summons_services.cancel_meeting(db_session, actor=actor, meeting=meeting, reason="Snöoväder")
    propose_part(db_session, world, application, 120_000)

    planning.reinstate_meeting(db_session, actor=actor, meeting=meeting)

    assert get_item(db_session, application).ruling["terms"]["ore_2017_0"] == 120_000 * KR


def edit_clauses(session, world, item, clauses):
    about = {"meeting": item.meeting, "item_id": item.id, "version": item.version_id}
    agenda.edit_item(session, actor=cycle.office(world), clauses=clauses, **about)


def test_a_preparing_bodys_advice_follows_the_proposal_until_somebody_rewords_it(db_session, world):
    committee = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)
    meeting = create_meeting(db_session, world, body_id=committee.id)
    application = place(db_session, world, meeting, 140_000)
    (item,) = list_items_about_case(db_session, application.case_id)
    advice = item.free_texts
    edit_clauses(db_session, world, item, [*advice, "kalla sökanden"])

    propose_part(db_session, world, application, 120_000)

    assert "140\xa0000" in "".join(advice)
    assert item.free_texts == (*(text.replace("140\xa0000", "120\xa0000") for text in advice), "kalla sökanden")
    assert item.ruling is None

    edit_clauses(db_session, world, item, ["avstyrka ansökan"])
    propose_part(db_session, world, application, 100_000)
    assert item.free_texts == ("avstyrka ansökan",)


def test_an_item_of_release_2_gets_the_new_proposal_as_a_ruling(db_session, world):
    application = place(db_session, world, create_meeting(db_session, world), 140_000)
    item = get_item(db_session, application)
    item.ruling = None
    db_session.flush()

    propose_part(db_session, world, application, 120_000)

    assert (item.ruling["terms"]["ore_2017_0"], item.free_texts) == (120_000 * KR, ())


def test_an_item_that_only_informs_the_board_gets_no_proposal(db_session, world):
    application = create_application_in_preparation(db_session, world)
    values = {"heading": "Information om ansökan", "case_id": application.case_id, "clauses": ["notera informationen"]}
    item = agenda.add_item(db_session, actor=cycle.office(world), meeting=create_meeting(db_session, world), **values)

    for kronor in (140_000, 120_000):
        propose_part(db_session, world, application, kronor)

    assert (item.ruling, item.free_texts) == (None, ("notera informationen",))


def test_only_the_gate_writes_a_proposal():
    """Find the callers of write_ruling: each must pass the gate, or write what is on no agenda."""
    root = Path(app.__file__).parent
    callers = {}
    for path in root.rglob("*.py"):
        source = path.read_text()
        functions = ast.walk(ast.parse(source)) if "write_ruling(" in source else ()
        for function in (node for node in functions if isinstance(node, ast.FunctionDef)):
            calls = [ast.unparse(node) for node in ast.walk(function) if isinstance(node, ast.Call)]
            if any("write_ruling(" in call and "Stage.DECISION" not in call for call in calls):
                callers[function.name] = any("follow_proposal(" in call for call in calls)

    assert callers == {"save_proposal": True, "_propose_again": False}  # a tabled matter has left its agenda


@pytest.mark.parametrize("is_outdated", [True, False])
def test_the_page_of_a_revised_summons_lists_the_changes_that_are_sent(db_session, world, office, is_outdated):
    meeting = create_meeting(db_session, world)
    item = get_item(db_session, place(db_session, world, meeting, 140_000))
    send_summons(db_session, world, meeting)
    if is_outdated:
        db_session.scalars(select(FundFrame)).one().ore = 500_000 * KR
    agenda.add_item(db_session, actor=None, meeting=meeting, heading="Hyran", clauses=["betala hyran"])
    url = f"/sammantraden/{meeting.day.slug}/kallelse"

    page = office.get(url)
    draft = summons_services.build_draft_context(db_session, meeting)
    assert office.post(url, data=page.form() | {"late_accepted": "y"}).status_code == 303

    sent = find_last_summons_with_document(db_session, meeting.id).data
    renewed = [f"Ärende {item.sent_as}, {item.heading}: bilagorna är ändrade."] * is_outdated
    assert draft["andringar"] == sent["andringar"] == [*renewed, f"Ärende {item.sent_as} a, Hyran, är nytt."]
    assert [row["andrad"] for row in draft["arenden"]] == [row["andrad"] for row in sent["arenden"]]
    assert [line.text_content() for line in page.tree.xpath("//*[@class='document-change']//li")] == sent["andringar"]
    assert ("Klubba gör om en bilaga när du skickar" in page.words) is is_outdated
    assert [title.text for title in page.tree.find_class("document-title")] == ["Kallelse till styrelsens sammanträde"]


def test_the_senders_reason_does_not_release_what_is_new_in_a_brief_made_at_the_sending(db_session, world):
    meeting = create_meeting(db_session, world)
    application = place(db_session, world, meeting, 140_000)
    application.name = "Stöd till Anna 121212-1212"

    send_summons(db_session, world, meeting, release_reason="Jag har läst bilagorna")

    brief = find_attached_brief(db_session, get_item(db_session, application).id)
    findings = screening.list_file_findings(db_session, {brief.sha256: "Beredningsunderlag"})
    assert findings
    assert list(screening.list_unapproved_findings(db_session, findings)) == findings
