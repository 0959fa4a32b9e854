"""An application that meets several groups, is completed or is referred back; and what its readers are shown."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation.queries.seats import get_person_roles
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register.models import Record
from app.funding.applications.domain.states import ApplicationState, DecisionKind, Stance
from app.funding.applications.queries import find_section_row
from app.funding.applying.services import completions, drafts
from app.funding.preparation.domain import Ground
from app.funding.preparation.services.board import agenda, briefs
from app.funding.preparation.services.group_meeting import meetings
from app.funding.preparation.services.opinions import member_opinions, rounds
from app.funding.reports.queries.running_results import describe_results_so_far
from app.funding.rulings.domain.ruling import get_cell_field_name
from app.funding.rulings.queries import find_decision_in_effect
from app.funding.rulings.queries.history import load_history
from app.kernel.core.actor import Role
from tests.factories import board, reports
from tests.factories.applications import create_application, full_answers
from tests.factories.meetings import create_meeting
from tests.factories.people import create_body, create_seat, create_world
from tests.integration.funding.preparation.preparing_acts import (
    director_actor,
    get_latest_round,
    member,
    page_url,
    send_opinion_for_member,
    snapshot_opinion,
)
from tests.integration.funding.preparation.test_meeting_page import TODAY, URL, assign, post, read_proposal

pytestmark = pytest.mark.usefixtures("clock")
NEXT_URL = "/ansokningar/grupper/2"
NO = {"round1-ore_2017": "0", "round1-text": "Finns redan."}


def build_budget(staff_kronor):
    costs = [
        {"category": "staff", "text": "Personal", "amounts": {"2017": staff_kronor * 100}},
        {"category": "premises", "text": "Lokaler", "amounts": {"2017": 40_000_00}},
    ]
    return {"costs": costs, "applied": {"2017": staff_kronor * 100 + 40_000_00}}


@pytest.fixture
def application(client, sign_in, db_session, world):
    """An application for 310 000 kr, co-written by the group's last member, at today's meeting."""
    answers = full_answers() | {"budget": build_budget(270_000)}
    created = create_application(
        db_session, state=ApplicationState.REGISTERED, answers=answers, applicant=world.group_users[4].person
    )
    assign(db_session, world, created)
    sign_in(client, world.director)
    return created


def complete(session, world, application, staff_kronor):
    session.expire_all()
    actor = director_actor(world)
    request = completions.request_completion(
        session, actor=actor, application_id=application.id, points=[("budget", "Räkna om.")], due_on=date(2017, 3, 1)
    )
    find_section_row(session, application.id, "budget").content = build_budget(staff_kronor)
    session.flush()
    completions.close_with_answer(session, actor, request, "")
    session.flush()


def plain(text):
    return " ".join(text.split())


def read_events(page):
    return [plain(row.text_content()) for row in page.tree.xpath("//*[@data-history-event]")]


def read_brief(session, application, field="stallningstagande_skal"):
    session.expire_all()
    return [plain(block["stycke"]) for block in briefs.build_brief(session, application)[field] if "stycke" in block]


def add_second_group(session, world):
    group = create_body(session, "Utvecklingsgruppen", kind=world.group.kind)
    for index in (0, 1):
        create_seat(session, world.group_users[index].person, Role.MEMBER, body=group, member=world.members[index])
    meetings.create_meeting(session, actor=director_actor(world), body_id=group.id, held_on=TODAY)
    return group


@pytest.mark.parametrize("action", ["save", "report", "agenda:{}"])
def test_one_click_passes_it_on_and_the_board_gets_both_positions(client, db_session, world, application, action):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    add_second_group(db_session, world)
    page = post(client, NO | {"do": action.format(meeting.id)}, follow_redirects=True)
    pass_on = f"{page_url(application)}/beredning/vidare"

    for _ in range(2):  # a double click
        client.post(pass_on, data=page.form(pass_on))

    second = client.get(NEXT_URL)
    no = "15 februari 2017: LSG avstyrkte ansökan om 310 000 kr."
    yes = "15 februari 2017: Utvecklingsgruppen tillstyrkte ansökan om 310 000 kr."
    assert read_events(second) == [f"{no} Finns redan."]
    client.post(NEXT_URL, data=second.form(NEXT_URL) | {"round2-ore_2017": "310 000", "do": f"agenda:{meeting.id}"})
    assert read_proposal(db_session, application).kind is DecisionKind.GRANT
    assert read_brief(db_session, application) == [no, "Finns redan.", yes]
    (item,) = (item for item in meeting.items if item.case_id == application.case_id)
    assert plain(item.background).endswith(f"{no} {yes}")


def test_an_opinion_is_still_told_after_a_change_of_group(db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    group = add_second_group(db_session, world)

    rounds.assign_to_group(db_session, actor=director_actor(world), application_id=application.id, body_id=group.id)

    (event,) = read_brief(db_session, application)
    assert "LSG" in event
    assert "1 tillstyrker" in event


@pytest.mark.parametrize("recused_round", [1, 2])
def test_rule_k12_a_recusal_in_any_round_hides_the_earlier_position(
    client, sign_in, db_session, world, application, recused_round
):
    group = add_second_group(db_session, world)
    post(client, NO)
    for number in (1, 2):
        if number == 2:
            client.post(f"{page_url(application)}/beredning/vidare", data={"body_id": group.id})
        if number == recused_round:
            own = snapshot_opinion(db_session, application, 0)
            member_opinions.submit_opinion(db_session, actor=member(world, 0), opinion_id=own.id, ground=Ground.OTHER)

    for index, sees in enumerate((False, True)):
        sign_in(client, world.group_users[index])
        assert ["Finns redan" in client.get(url).text for url in (NEXT_URL, page_url(application))] == [sees] * 2


@pytest.mark.parametrize(
    ("supported", "staff", "stance", "proposed"),
    [("310 000", 390_000, Stance.GRANT, 310_000_00), ("240 000", 200_000, Stance.GRANT_IN_PART, 240_000_00)],
)
def test_a_position_stays_with_the_version_that_the_group_saw(
    client, clock, db_session, world, application, supported, staff, stance, proposed
):
    post(client, {"round1-ore_2017": supported, "round1-text": "Rimligt."})
    clock.stop("2017-02-15T12:10")
    complete(db_session, world, application, staff)

    page = post(client, {"do": "report"}, follow_redirects=True)

    round_ = get_latest_round(db_session, application)
    assert (round_.position, round_.seen_ore) == (stance, 310_000_00)
    assert plain(round_.meeting.file_version.data["arenden"][0]["sokande"]).endswith("söker 310 000 kr.")
    for text in (round_.sentence, agenda.build_default_background(db_session, application)):
        assert text.endswith("LSG har inte tagit ställning till den kompletterade ansökan.")
    client.post(page.request.path, data=page.form() | {"do": "save"})
    assert read_proposal(db_session, application).total == proposed


def test_a_late_entry_is_about_the_meetings_version_and_a_new_meeting_keeps_it(
    client, clock, sign_in, db_session, world, application
):
    clock.stop("2017-02-17T12:00")
    complete(db_session, world, application, 390_000)
    sign_in(client, world.director)
    post(client, {"round1-ore_2017": "310 000"})
    db_session.expire_all()
    rounds.reschedule_round(
        db_session, actor=director_actor(world), application_id=application.id, meets_on=date(2017, 2, 17), due_on=None
    )
    client.post(NEXT_URL, data=client.get(NEXT_URL).form(NEXT_URL) | {"round2-ore_2017": "430 000"})

    assert read_brief(db_session, application) == [
        "15 februari 2017: LSG tillstyrkte ansökan om 310 000 kr.",
        "17 februari 2017: Ansökan kompletterades. Det sökta beloppet ändrades från 310 000 kr till 430 000 kr.",
        "17 februari 2017: LSG tillstyrkte ansökan om 430 000 kr.",
    ]


@pytest.mark.parametrize("is_secret", [False, True])
def test_the_boards_question_follows_the_application_unless_it_is_secret(db_session, outbox, is_secret):
    world = create_world(db_session)
    application = board.create_decided_application(db_session, world, DecisionKind.REFER_BACK, refer_to="utreda hyran")
    if is_secret:
        record = db_session.get_one(Record, find_decision_in_effect(db_session, application.id).record_id)
        record.confidentiality_provision, record.confidentiality_authority = "26 kap. 1 § OSL", "Förbundet"
        record.confidentiality_marked_on = TODAY
    rounds.assign_to_group(
        db_session, actor=director_actor(world), application_id=application.id, body_id=world.group.id, notify=True
    )

    question = "Ärendet återremitterades för att utreda hyran."
    assert [event.is_referral for event in load_history(db_session, application).events] == [True]
    assert (question in read_brief(db_session, application)) is not is_secret
    assert sum(question in plain(mail.body) for mail in outbox()) == (0 if is_secret else 5)


def test_a_person_divides_a_reduced_amount_and_adds_a_condition(client, db_session, application):
    page = post(
        client, {"round1-ore_2017": "270 000", "round1-text": "Ej lokal.", "do": "report"}, follow_redirects=True
    )
    values = page.form() | {"do": "save", "conditions": "lokalen betalas av sökanden"}
    assert client.post(page.request.path, data=values).status_code == 422
    assert read_proposal(db_session, application) is None

    client.post(page.request.path, data=values | {get_cell_field_name(2017, 2): "0"})

    proposal = read_proposal(db_session, application)
    assert (proposal.amounts, proposal.conditions) == ({(2017, 1): 270_000_00}, ("lokalen betalas av sökanden",))


@pytest.mark.parametrize("amount", ["310 000", ""])
def test_a_member_without_an_opinion_reads_the_report_which_names_a_writer(
    client, sign_in, db_session, world, application, amount
):
    send_opinion_for_member(db_session, world, application, 4)
    post(client, {"round1-ore_2017": amount, "do": "report"})
    sign_in(client, world.group_users[0])

    assert client.get(f"{URL}/rapport").status_code == 200
    (item,) = get_latest_round(db_session, application).meeting.file_version.data["arenden"]
    assert (
        item["berorda"][-1]
        == f"{world.group_users[4].person.name} medverkar i ansökan och har lämnat ett yttrande om den."
    )


def test_a_group_member_becomes_an_applicant_by_beginning(client, sign_in, db_session, world):
    sign_in(client, world.group_users[0])
    assert client.get("/ansokningar/ny").status_code == 200

    drafts.create_draft(db_session, actor=member(world, 0))

    assert (Role.APPLICANT, None) in get_person_roles(db_session, world.group_users[0].person_id, TODAY)


def test_the_note_of_a_postponement_does_not_follow_to_the_next_meeting(client, db_session, world, application):
    meetings.create_meeting(db_session, actor=director_actor(world), body_id=world.group.id, held_on=date(2017, 3, 1))
    post(client, {"round1-notes": "Hanns inte med."})

    page = client.post(f"{NEXT_URL}/arende", data={"do": "add:1"}, follow_redirects=True)

    assert not get_latest_round(db_session, application).notes
    assert page.tree.xpath("//*[@data-wording='round1-notes']//*[@data-words]/text()") == ["Hanns inte med."]


def test_an_extension_shows_the_accepted_results_without_small_counts(client, clock, sign_in, db_session, world):
    actor = director_actor(world)
    initiative = reports.create_initiative(db_session, actor)
    clock.stop("2017-08-15T12:00")
    reports.send_report(db_session, actor, initiative, {("Personal", 2017): 37_400_00}, accept=True)
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), smallest_group=20))
    extension = create_application(db_session, state=ApplicationState.REGISTERED, extends_id=initiative.application_id)
    assign(db_session, world, extension, date(2017, 8, 15))
    sign_in(client, world.group_users[0])

    paragraphs = [plain(text) for text in describe_results_so_far(db_session, extension)]

    assert paragraphs[0] == "Förbundet har betalat ut 0 kr av beviljade 200 000 kr."
    assert paragraphs[2:5] == [
        "Insatsen har använt 37 400 kr.",
        "Rapporterna omfattar 31 deltagare.",
        "Tal som kan röja en grupp på färre än 20 personer visas inte.",
    ]
    assert read_brief(db_session, extension, "sammanfattning")[-len(paragraphs) :] == paragraphs
    for page in map(client.get, (URL, page_url(extension))):
        assert " ".join(paragraphs) in plain(page.words)
        assert f"/ansokningar/{initiative.application_id}" not in page.tree.xpath("//a/@href")
