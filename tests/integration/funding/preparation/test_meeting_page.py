"""The group's meeting on one page: amounts against the money left, and one press to the board's agenda."""

import os
from datetime import date, timedelta

import pytest
from sqlalchemy import select

from app.association.organisation.queries import get_association
from app.decisions.matters.services import find_matter
from app.funding.applications.domain.states import ApplicationState, DecisionKind, Stance
from app.funding.applications.models import GroupMeeting
from app.funding.applications.queries import find_section_row
from app.funding.applying.services.completions import request_completion
from app.funding.casework.routes.tasks import list_preparation_tasks
from app.funding.preparation import queries
from app.funding.preparation.domain import Ground
from app.funding.preparation.queries import for_board as board_queries
from app.funding.preparation.services.board import send_to_board
from app.funding.preparation.services.group_meeting import meeting_page, meetings
from app.funding.preparation.services.opinions import member_opinions, rounds
from app.funding.rulings import queries as rulings
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.services import frame
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.core.features import Feature
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.queries.items import agenda
from app.records.erasure.domain.passages import Passage
from app.records.erasure.queries.hits import find_passage
from tests.factories import board, decisions
from tests.factories.meetings import create_meeting
from tests.factories.people import create_seat, create_world
from tests.integration.funding.preparation.preparing_acts import (
    create_competing_application,
    director_actor,
    get_latest_round,
    member,
    send_opinion_for_member,
    snapshot_opinion,
)
from tests.integration.funding.preparation.test_brief import read_docx_text
from tests.support.snapshots import snapshot

pytestmark = pytest.mark.usefixtures("clock")
TODAY = date(2017, 2, 15)
URL = "/ansokningar/grupper/1"
JSON = {"Accept": "application/json"}
APPLIED = {
    "Steg för steg": {2017: 250_000, 2018: 350_000},
    "Tidig kontakt": {2017: 380_000},
    "Skapande vardag": {2017: 310_000},
}
TYPED = {
    "round1-ore_2017": "250 000",
    "round1-ore_2018": "350 000",
    "round2-ore_2017": "300 000",
    "round2-text": "Lokalen bör sökanden betala.",
    "round3-ore_2017": "0",
    "round3-text": "Liknar en pågående insats.",
}


def assign(session, world, application, meets_on=TODAY):
    about = {"actor": director_actor(world), "application_id": application.id}
    rounds.assign_to_group(session, **about, body_id=world.group.id, meets_on=meets_on)
    session.flush()
    return application


@snapshot
def create_round_of_three(session, world):
    for year, kronor in {2017: 700_000, 2018: 400_000}.items():
        frame.set_frame(session, actor=None, year=year, ore=kronor * 100)
    return [assign(session, world, create_competing_application(session, *pair)) for pair in APPLIED.items()]


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


@pytest.fixture
def applications(client, sign_in, db_session, world):
    created = create_round_of_three(db_session, world)
    sign_in(client, world.director)
    return created


def post(client, values, **options):
    return client.post(URL, data=client.get(URL).form(URL) | values, **options)


def list_positions(session, applications):
    return [get_latest_round(session, application).position for application in applications]


def read_proposal(session, application):
    session.expire_all()
    row = rulings.find_proposal(session, application.id)
    return row and rulings.read_ruling(row)


def read_money(page):
    shown = page.tree.xpath("//*[@data-money-year]//strong[not(@hidden)]")
    return [" ".join("".join(element.itertext()).split()) for element in shown]


def read_clauses(page):
    shown = page.tree.xpath("//*[@class='share-clause'][not(@hidden)]")
    return [" ".join("".join(element.itertext()).split()) for element in shown]


def list_annexes(session, meeting):
    session.expire_all()
    items = agenda.load_agenda(session, meeting.id, agenda.list_annexes(session, meeting.id))
    return {item.heading: [annex.title for annex in item.annexes] for item in items if item.annexes}


def test_rule_frame_the_money_left_counts_each_amount_once(client, db_session, world, applications):
    applications[1].reserved = True
    create_competing_application(db_session, "Reserverad", {2017: 20_000}, reserved=True)
    placed = create_competing_application(db_session, "På dagordningen", {2017: 30_000})
    placed.state = ApplicationState.READY_FOR_BOARD
    board.place_on_agenda(db_session, world, placed)
    assert read_money(client.get(URL)) == ["650 000 kr kvar", "400 000 kr kvar"]

    page = post(client, TYPED, follow_redirects=True)
    assert read_money(page) == ["100 000 kr kvar", "50 000 kr kvar"]
    assert read_clauses(page) == [
        "att bevilja 600 000 kr",
        "att bevilja 300 000 kr och avslå resten",
        "att avslå ansökan",
    ]
    page = post(client, {"round3-ore_2017": "310 000"}, follow_redirects=True)
    assert read_money(page) == ["210 000 kr för mycket", "50 000 kr kvar"]


def test_one_press_makes_report_briefs_proposals_and_items(client, db_session, world, applications, outbox):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    send_opinion_for_member(db_session, world, applications[1], 0, stance=Stance.GRANT_IN_PART, ore=200_000_00)
    applications[2].case.confidentiality_provision = "26 kap. 1 § OSL"
    applications[2].case.confidentiality_authority = "Förbundet"
    applications[2].case.confidentiality_marked_on = TODAY
    press = {"do": f"agenda:{meeting.id}"}

    page = post(client, TYPED | press, follow_redirects=True)

    assert [read_proposal(db_session, application) for application in applications] == [
        Ruling(DecisionKind.GRANT, {(2017, 0): 250_000_00, (2018, 0): 350_000_00}),
        Ruling(DecisionKind.GRANT_IN_PART, {(2017, 0): 300_000_00}, reasons="Lokalen bör sökanden betala."),
        Ruling(DecisionKind.REJECT, reasons="Liknar en pågående insats."),
    ]
    assert {application.state for application in applications} == {ApplicationState.ON_AGENDA}
    annexes = {
        "Rapport från LSG": ["Rapport från LSG 2017-02-15"],
        **{f"Ansökan om medfinansiering, {name}": ["Beredningsunderlag", "Ansökan"] for name in APPLIED},
    }
    assert list_annexes(db_session, meeting) == annexes
    assert meeting.annexes[0].secrecy == "26 kap. 1 § OSL"
    assert read_money(page) == ["150 000 kr kvar", "50 000 kr kvar"]
    briefs = [board_queries.find_stored_brief(db_session, application.case_id) for application in applications]
    assert [(brief.number, brief.data["medel"]) for brief in briefs] == [(1, [])] * 3
    report = db_session.get_one(GroupMeeting, 1).file_version
    table, by_year, frame = (block["stycke"].replace("\xa0", " ") for block in report.data["sammanstallning"])
    assert table.splitlines()[-1] == "Summa\t\t1 290 000 kr\t900 000 kr"
    assert by_year == "Gruppens förslag innebär 550 000 kr för 2017 och 350 000 kr för 2018."
    assert frame.splitlines() == [
        "År\tRam\tBeslutat\tKvar att fördela\tOm allt på dagordningen beviljas",
        "2017\t700 000\t0\t700 000\t150 000",
        "2018\t400 000\t0\t400 000\t50 000",
    ]
    assert "överstiger" not in page.words
    assert report.data["arenden"][1]["om"] == "Tidig kontakt ger stöd till unga."
    assert report.data["arenden"][1]["yttranden"] == ["Arbetsförmedlingen tillstyrker delvis, med 200\xa0000\xa0kr."]

    assert post(client, press).status_code == 303
    assert (list_annexes(db_session, meeting), meeting.annexes[0].file_version_id) == (annexes, report.id)
    assert post(client, {"do": "report", "place": "Älvby"}).status_code == 303
    assert list_annexes(db_session, meeting) == annexes
    assert meeting.annexes[0].file_version_id == db_session.get_one(GroupMeeting, 1).file_version_id != report.id
    told = [mail for mail in outbox() if mail.heading == "Rapport från mötet i LSG 15 februari"]
    assert len(told) == 5
    assert not any(name in told[0].body for name in APPLIED)

    meeting.annexes[0].title = "Gruppens anteckningar"
    db_session.commit()
    assert post(client, {"do": "report", "place": "Norrsele"}).status_code == 303
    assert list_annexes(db_session, meeting) == annexes | {"Rapport från LSG": ["Gruppens anteckningar"]}


def test_a_press_with_one_left_blank_and_then_too_much_says_so(client, db_session, world, applications):
    press = {"do": f"agenda:{create_meeting(db_session, world, held_on=date(2017, 3, 24)).id}"}

    def read_report():
        db_session.expire_all()
        return read_docx_text(db_session.get_one(GroupMeeting, 1).file_version).replace("\xa0", " ")

    page = post(client, TYPED | press | {"round3-ore_2017": "", "round3-text": ""}, follow_redirects=True)
    detail = " ".join("".join(page.tree.find_class("money-detail")[0].itertext()).split())
    assert detail == "Av 700 000 kr föreslås 550 000 kr. Sökt: 940 000 kr."
    assert "Skapande vardag\nHar inte tagit ställning\n310 000 kr\n–\n" in read_report()

    page = post(client, press | {"round3-ore_2017": "180 001", "round3-text": "Dyr."}, follow_redirects=True)
    excess = "Gruppens förslag överstiger det som finns kvar med 30 001 kr för 2017."
    assert f"{excess} Rapporten är klar." in page.words.replace("\xa0", " ")
    assert page.tree.find_class("notice-success") == []
    assert "År 2017: 30 001 kr saknas om allt på dagordningen beviljas." in read_report()
    briefs = [board_queries.find_stored_brief(db_session, application.case_id) for application in applications]
    assert [brief.number for brief in briefs] == [1, 1, 1]


def test_without_a_board_meeting_everything_waits_and_the_report_finds_its_item(
    client, db_session, world, applications
):
    post(client, {"do": "report", "round1-ore_2017": "1", "round1-refers_back": "y", "round1-text": "Oklart."})

    assert read_proposal(db_session, applications[0]) == Ruling(
        DecisionKind.REFER_BACK, refer_to="för ny beredning, med följande motivering: Oklart."
    )
    assert [application.state for application in applications] == ["ready_for_board", *["in_preparation"] * 2]
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    standing = next(item for item in meeting.items if not item.clauses)
    standing.heading = "Rapport från lsg"
    count = len(meeting.items)
    waiting = db_session.scalars(select(WaitingMatter)).one()
    client.post("/sammantraden/2017-03-24/dagordning/vantar", data={"do": f"take:{waiting.id}"})
    assert list_annexes(db_session, meeting) == {"Rapport från lsg": ["Rapport från LSG 2017-02-15"]}
    assert (len(meeting.items), standing.kind) == (count, ItemKind.GROUP_REPORT)

    post(client, {"do": f"agenda:{meeting.id}"})
    db_session.expire_all()
    assert [application.state for application in applications] == ["on_agenda", *["in_preparation"] * 2]


@pytest.mark.parametrize(("replace", "total"), [({}, 380_000_00), ({"replace": "2"}, 300_000_00)])
def test_the_offices_own_proposal_stays_unless_it_is_replaced(client, db_session, world, applications, replace, total):
    board.propose(db_session, world, applications[1], conditions=("insatsen redovisas varje år",))
    post(client, TYPED | {"do": "report"} | replace)

    proposal = read_proposal(db_session, applications[1])
    assert (proposal.total, proposal.conditions) == (total, ("insatsen redovisas varje år",))
    assert ("Kansliets förslag" in client.get(URL).words) == (not replace)


@pytest.mark.parametrize(
    ("wrong", "anchors"),
    [
        ({"round3-text": ""}, ["#round3-text"]),
        ({"round2-ore_2017": "380 001"}, ["#round2-ore_2017"]),
        ({"round2-ore_2017": "mycket"}, ["#round2-ore_2017"]),
        ({"round2-text": "Se 850709-9805."}, ["#round2-text"]),
        ({"do": "agenda:99"}, []),
    ],
)
def test_a_refused_press_makes_nothing_and_keeps_what_was_typed(client, db_session, applications, wrong, anchors):
    values = TYPED | {"do": "report"} | wrong
    refused = post(client, values)

    assert refused.status_code == 422
    assert refused.tree.xpath("//*[@data-error-summary]//a/@href") == anchors
    assert {name: refused.form(URL)[name].strip() for name in TYPED} == {name: values[name] for name in TYPED}
    assert list_positions(db_session, applications) == [None] * 3
    assert db_session.get_one(GroupMeeting, 1).file_version is None


def test_autosave_keeps_a_draft_and_a_wrong_amount_holds_back_no_other(client, db_session, applications):
    values = client.get(URL).form(URL)

    def autosave(typed):
        values.update(typed)
        saved = client.post(URL, data=values, headers=JSON).json
        values.update(saved["hidden"], version=saved["version"])
        return [field["name"] for field in saved.get("wrong", ())]

    assert autosave({"round2-ore_2017": "300 000", "round3-ore_2017": "x"}) == ["round3-ore_2017"]
    assert list_positions(db_session, applications) == [None] * 3
    assert client.get(URL).form(URL)["round2-ore_2017"] == "300\xa0000"
    assert autosave(TYPED) == []
    assert list_positions(db_session, applications) == [Stance.GRANT, Stance.GRANT_IN_PART, Stance.REJECT]
    assert autosave({"round3-text": ""}) == []
    assert client.get(URL).tree.xpath("//*[@data-wording='round3-text']//*[@data-words]/text()") == [
        "Liknar en pågående insats."
    ]
    assert client.post(URL, data=values | {"do": "report", "round3-text": "Nej."}).status_code == 303


@pytest.mark.parametrize(
    ("typed", "closed", "statuses"),
    [
        ({}, False, (200, 303)),
        ({"do": "report"}, False, (200, 422)),
        ({"round2-ore_2017": "0", "round2-text": "Nej."}, False, (409, 422)),
        ({}, True, (409, 422)),
    ],
)
def test_an_old_page_neither_overwrites_nor_hands_over_a_newer_position(
    client, db_session, world, applications, typed, closed, statuses
):
    values = client.get(URL).form(URL) | typed
    post(client, {"round2-ore_2017": "380 000"})
    if closed:
        db_session.expire_all()
        rounds.close_round(db_session, actor=director_actor(world), application_id=applications[1].id)

    assert tuple(client.post(URL, data=values, headers=headers).status_code for headers in (JSON, {})) == statuses
    assert list_positions(db_session, applications) == [None, Stance.GRANT, None]


def test_text_for_an_application_that_has_left_the_meeting_is_handed_back(client, applications):
    values = client.get(URL).form(URL) | TYPED
    client.post(f"{URL}/arende", data={"do": "remove:3"})

    refused = client.post(URL, data=values)

    assert [element.text for element in refused.tree.find_class("side-text")] == [TYPED["round3-text"]]
    assert client.post(URL, data=refused.form(URL)).status_code == 303


def test_an_older_total_is_kept_until_it_is_divided_over_the_years(client, db_session, world, applications):
    about = {"actor": director_actor(world), "application_id": applications[0].id, "version": 1}
    rounds.set_position(db_session, **about, stance=Stance.GRANT_IN_PART, ore=400_000_00, text="Dyr.")

    post(client, {"round1-notes": "Enig."})
    assert get_latest_round(db_session, applications[0]).position_ore == 400_000_00
    assert "Fördela gruppens belopp på åren." in post(client, {"do": "report"}).words
    post(client, {"do": "report", "round1-ore_2017": "150 000", "round1-ore_2018": "250 000"})
    assert read_proposal(db_session, applications[0]).by_year == {2017: 150_000_00, 2018: 250_000_00}


def test_an_application_that_asks_for_no_money_gets_a_chosen_stance(client, db_session, world, applications):
    fourth = assign(db_session, world, create_competing_application(db_session, "Utan medel", {}))

    post(client, {"round4-stance": "Tillstyrker", "do": "report"})

    assert read_proposal(db_session, fourth) == Ruling(DecisionKind.GRANT, {})


def test_rule_prep_a_member_sees_no_fields_and_only_what_her_opinion_opens(
    client, new_client, sign_in, db_session, world, applications
):
    for application in applications:
        send_opinion_for_member(db_session, world, application, 1, text=f"Om {application.name}:\n- ett\n- två")
    send_opinion_for_member(db_session, world, applications[0], 0)
    own = snapshot_opinion(db_session, applications[1], 0)
    member_opinions.submit_opinion(db_session, actor=member(world, 0), opinion_id=own.id, ground=Ground.OTHER)
    post(client, TYPED | {"round2-notes": "Sagt i rummet.", "round3-ore_2017": ""})
    sign_in(other := new_client(), world.group_users[0])

    page = other.get(URL)
    assert page.tree.xpath("//main//input | //main//textarea | //main//select | //main//button") == []
    assert (read_money(page), read_clauses(page)) == (["450 000 kr kvar", "50 000 kr kvar"], ["att bevilja 600 000 kr"])
    assert len(page.tree.xpath("//*[@class='share-opinions']//br")) == 2
    for hidden in ("Om Tidig", "Om Skapande", "Lokalen", "Liknar", "Sagt i rummet", "30000000", "300\xa0000"):
        assert hidden not in page.text
    client.post(f"{URL}/rapport")
    assert "eftersom ni har anmält jäv i Tidig kontakt" in other.get(URL).words
    assert [other.get(f"{URL}/rapport{end}").status_code for end in ("", ".docx")] == [404, 404]


def test_before_the_meeting_the_amounts_are_the_offices_draft(
    client, new_client, sign_in, db_session, world, applications, outbox
):
    send_opinion_for_member(db_session, world, applications[1], 0)
    get_latest_round(db_session, applications[0]).due_on = date(2017, 3, 9)
    for day in ("2017-03-01", "2017-03-01", "i förrgår eller så"):
        client.post(f"{URL}/flytta", data={"held_on": day})
    assert sum(mail.heading == "Nytt datum för mötet i LSG: 1 mars" for mail in outbox()) == 5
    assert get_latest_round(db_session, applications[0]).due_on == date(2017, 3, 1)

    assert read_money(post(client, TYPED, follow_redirects=True))[0] == "150 000 kr kvar"
    assert list_positions(db_session, applications) == [None] * 3
    assert post(client, {"do": "report"}).status_code == 422
    sign_in(other := new_client(), world.group_users[0])
    page = other.get(URL)
    assert read_money(page)[0] == "700 000 kr kvar"
    for url in (URL, f"/ansokningar/{applications[1].id}", f"/ansokningar/{applications[1].id}/beredning/underlag"):
        page = other.get(url)
        assert (page.status_code, "Lokalen bör" in page.text) == (200, False)


def test_the_statements_do_not_grow_from_one_application_to_twenty(
    client, new_client, sign_in, db_session, world, counting
):
    frame.set_frame(db_session, actor=None, year=2017, ore=700_000_00)
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    sign_in(client, world.director)
    sign_in(other := new_client(), world.group_users[0])

    def add_and_count(numbers):
        for number in numbers:
            application = create_competing_application(db_session, f"Insats {number}", {2017: 10_000})
            board.propose(db_session, world, assign(db_session, world, application))
        counts = []
        for reader in (client, other):
            reader.get(URL)
            with counting() as statements:
                reader.get(URL)
            counts.append(len(statements))
        return counts

    assert add_and_count([1]) == add_and_count(range(2, 21))
    assert client.get(URL).tree.find_class("shares-columns") == []
    count = int(os.environ.get("GROUP_POSITIONS", "1"))
    amounts = {f"round{number}-ore_2017": "10 000" for number in range(1, count + 1)}
    post(client, amounts | {"do": f"agenda:{meeting.id}"})
    assert len(list_annexes(db_session, meeting)) == count + 1


def test_several_applications_go_to_a_chosen_meeting_and_make_one_task(
    app, client, db_session, world, applications, outbox
):
    first, second, left = (create_competing_application(db_session, name, {2017: 1}) for name in "ABC")
    get_latest_round(db_session, applications[0]).due_on = TODAY
    url = f"/ansokningar/{first.id}/beredning/ny"

    assert client.post(url, data=client.get(url).form() | {"others": [str(second.id)]}).location == URL

    assert [get_latest_round(db_session, row).meeting_id for row in (first, second)] == [1, 1]
    assert get_latest_round(db_session, second).due_on == TODAY
    assert queries.list_unassigned(db_session) == [left]
    assert len(outbox()) == 5
    with app.test_request_context():
        tasks = list_preparation_tasks(db_session, director_actor(world), TODAY)
    assert [(task.href, task.rule) for task in tasks] == [(URL, "5 ansökningar")]


def test_the_positions_address_leads_to_the_meeting_and_asks_for_one_first(client, db_session, world, applications):
    application = assign(db_session, world, create_competing_application(db_session, "Sen", {2017: 1}), meets_on=None)
    position, times = (f"/ansokningar/{application.id}/beredning/{end}" for end in ("stallningstagande", "tid"))

    assert client.get(position).location == times
    assert times in client.get("/ansokningar/grupper").tree.xpath("//main//a/@href")
    assert client.post(times, data=client.get(times).form() | {"chosen_meeting": "1"}).location == URL
    assert client.get(position).location == f"{URL}#ansokan-4"


def test_a_registered_application_is_taken_up_without_mail(client, db_session, applications, outbox):
    application = create_competing_application(db_session, "Sen", {2017: 1})
    values = {"preparation_id": f"application-{application.id}"}

    assert client.post(f"{URL}/arende", data=values).status_code == 303
    assert client.post(f"{URL}/arende", data=values).status_code == 422
    round_ = get_latest_round(db_session, application)
    assert (round_.number, round_.meeting_id, round_.meeting_only) == (1, 1, True)
    assert not outbox()


def test_rule_k12_the_proposal_and_the_money_left_give_no_hidden_position_away(
    client, new_client, sign_in, db_session, world, applications
):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    for application in applications:
        send_opinion_for_member(db_session, world, application, 1)
    for index in (0, 3):
        own = snapshot_opinion(db_session, applications[1], index)
        about = {"opinion_id": own.id, "ground": Ground.OTHER}
        member_opinions.submit_opinion(db_session, actor=member(world, index), **about)
    create_seat(db_session, world.group_users[3].person, Role.REGULAR, body=world.board)
    post(client, TYPED | {"do": f"agenda:{meeting.id}"})

    def read(index):
        sign_in(reader := new_client(), world.group_users[index])
        words = " ".join(reader.get(f"/ansokningar/{applications[1].id}").words.split())
        return "300 000" in words, "bör sökanden betala" in words, bool(read_money(reader.get(URL)))

    recused, answered, silent, on_the_board = map(read, range(4))
    assert (recused, silent) == ((False, False, False), (True, True, True))
    assert (answered, on_the_board[:2]) == ((True, True, True), (True, True))


def test_an_opinion_on_an_agenda_is_found_under_its_application(client, db_session, world, applications):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    send_opinion_for_member(db_session, world, applications[1], 0, text="Petra Påhittsdotter behöver stödet.")
    post(client, TYPED | {"do": f"agenda:{meeting.id}"})

    found = find_passage(db_session, director_actor(world), Passage("Påhittsdotter"))

    assert [group.places[0].name for group in found.groups] == ["Ansökan Tidig kontakt"]


def test_an_application_that_awaits_a_completion_stays_with_the_group(client, db_session, world, applications):
    actor, awaiting = director_actor(world), applications[1]
    post(client, TYPED)
    db_session.expire_all()
    request_completion(
        db_session, actor=actor, application_id=awaiting.id, points=[("budget", "Ange hyran.")], due_on=date(2017, 3, 1)
    )

    first, again = (
        send_to_board.hand_over(db_session, actor=actor, meeting_id=1, board_meeting_id=None) for _ in range(2)
    )

    assert first == again
    assert (first.proposed, first.awaiting_completion) == (["Steg för steg", "Skapande vardag"], ["Tidig kontakt"])
    assert [application.state for application in applications] == [
        "ready_for_board",
        "in_preparation",
        "ready_for_board",
    ]
    assert [find_matter(db_session, application.case_id).is_prepared for application in applications] == [
        True,
        False,
        True,
    ]


def test_the_boards_decision_closes_a_round_that_was_left_open(client, db_session, applications):
    post(client, TYPED)
    db_session.expire_all()
    application = applications[0]

    decisions.record_paragraph(db_session, application.case_id, ruling=board.build_ruling(db_session, application))

    assert (get_latest_round(db_session, application).open, application.granted_ore) == (False, 600_000_00)


def test_a_report_of_an_earlier_release_is_not_queued_when_it_is_renewed(client, db_session, world, applications):
    about = {"actor": director_actor(world), "meeting_id": 1}
    post(client, {})
    db_session.expire_all()
    meetings.make_report(db_session, **about)
    post(client, {"place": "Älvby"})
    db_session.expire_all()

    send_to_board.deliver_report(db_session, **about)

    assert db_session.get_one(GroupMeeting, 1).file_version.number == 2
    assert db_session.scalars(select(WaitingMatter)).all() == []


def test_no_money_is_counted_where_the_association_has_turned_it_off(db_session, world, applications):
    get_association(db_session).hidden_features = [Feature.MONEY.value]
    db_session.flush()

    assert (
        meeting_page.load_sheet(db_session, db_session.get_one(GroupMeeting, 1), director_actor(world)).available == {}
    )


def test_nobody_is_told_of_a_move_to_a_day_that_has_passed(client, db_session, applications, outbox):
    for application in applications:
        application.submitted_at -= timedelta(days=10)
    db_session.commit()

    client.post(f"{URL}/flytta", data={"held_on": "2017-02-14"})

    db_session.expire_all()
    assert (db_session.get_one(GroupMeeting, 1).held_on, outbox()) == (date(2017, 2, 14), [])


@pytest.mark.parametrize(("place", "count"), [("", 5), ("Älvby", 0)])
def test_the_times_page_says_before_and_after_that_the_meeting_moves(
    client, db_session, world, applications, outbox, place, count
):
    alone = assign(db_session, world, create_competing_application(db_session, "Sen", {2017: 1}), date(2017, 3, 1))
    get_latest_round(db_session, alone).meeting.place = place
    url = f"/ansokningar/{alone.id}/beredning/tid"
    notice = "5 personer i gruppen får besked med e-post."

    page = client.get(url)
    answer = client.post(url, data=page.form() | {"meets_on": "2017-03-08"}, follow_redirects=True)

    db_session.expire_all()
    assert db_session.get_one(GroupMeeting, 2).held_on == (date(2017, 3, 8) if count else date(2017, 3, 1))
    assert len(outbox()) == count
    assert (notice in page.words) is bool(count)
    assert (f"Tiden är sparad. Gruppens möte är flyttat. {notice}" in answer.words) is bool(count)


def test_a_proposal_that_is_refused_in_the_handover_names_its_application(client, db_session, world, applications):
    post(client, TYPED)
    db_session.expire_all()
    row = find_section_row(db_session, applications[1].id, "purpose")
    row.content = {**row.content, "purposes": []}  # a grant must serve a purpose of the law

    with pytest.raises(DomainError, match=r"group\.not_proposed") as refusal:
        send_to_board.hand_over(db_session, actor=director_actor(world), meeting_id=1, board_meeting_id=None)

    assert refusal.value.details["name"] == "Tidig kontakt"
    assert "7" in refusal.value.details["reasons"]
