"""What the page of a case says about the meetings that have treated it."""

from datetime import date

import pytest

from app.association.register import queries as register
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.services.items import agenda
from tests.factories import cycle

HELD = date(2016, 11, 18)


@pytest.fixture
def case_page(db_session, as_user, world):
    """``case_page(user)`` returns the page of the case that the meeting's fifth item is about."""

    def read(user=world.director):
        return as_user(user).get(f"/diarium/{get_case_id(db_session)}")

    return read


def get_case_id(session) -> int:
    case = register.find_case(session, "2016/0002")
    assert case is not None
    return case.id


def map_links_by_text(page) -> dict[str, str]:
    return {a.text: a.get("href") for a in page.tree.iter("a") if a.text}


def test_a_case_on_an_agenda_leads_to_the_meeting(db_session, world, case_page):
    cycle.create_summoned_meeting(db_session, world)

    page = case_page()

    assert "Tas upp vid" in page.words
    assert "På dagordningen" in page.words
    assert map_links_by_text(page)["Styrelsen 18 november 2016"] == "/sammantraden/2016-11-18"


def test_draft_minutes_are_labelled_and_have_no_paragraph_number(db_session, world, case_page):
    cycle.create_closed_meeting(db_session, world)

    page = case_page()

    assert "Behandlat vid" in page.words
    assert "Protokollet skrivs" in page.words
    assert map_links_by_text(page)["Styrelsen 18 november 2016"] == "/sammantraden/2016-11-18"


def test_a_decision_leads_to_its_paragraph_in_the_minutes(db_session, world, case_page, as_user):
    cycle.create_attested_minutes(db_session, world)

    page = case_page()

    href = map_links_by_text(page)["Styrelsen 18 november 2016, § 5"]
    assert href == "/sammantraden/2016-11-18/protokoll#p5"
    assert "Justerat" in page.words
    minutes = as_user(world.director).get("/sammantraden/2016-11-18/protokoll")
    assert 'id="p5"' in minutes.text


def test_rule_o5_the_auditor_sees_no_draft_agenda_and_no_number_before_the_attestation(db_session, world, case_page):
    cycle.create_frozen_minutes(db_session, world)
    later = create_draft_meeting_about_case(db_session, world)
    page = case_page(world.auditor)
    office = case_page()

    assert map_links_by_text(page)["Styrelsen 18 november 2016"] == "/sammantraden/2016-11-18"
    assert "§ 5" not in page.words
    assert "2017" not in page.words
    assert "Styrelsen 18 november 2016, § 5" in map_links_by_text(office)
    assert "Styrelsen 24 februari 2017" in map_links_by_text(office)
    assert later.state is MeetingState.DRAFTING


def create_draft_meeting_about_case(session, world):
    actor = cycle.office(world)
    first = agenda_queries.get_meeting_on(session, HELD)
    meeting = agenda_services.create_meeting(
        session,
        actor=actor,
        body_id=world.board.id,
        held_on=date(2017, 2, 24),
        starts_at=first.starts_at,
        ends_at=first.ends_at,
        place="Älvby",
    )
    agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading="Förlängningen igen",
        kind=ItemKind.DECISION,
        case_id=get_case_id(session),
    )
    session.flush()
    return meeting


def test_the_latest_meeting_is_first_and_many_cost_as_few_statements_as_one(db_session, world, as_user, counting):
    cycle.create_attested_minutes(db_session, world)
    browser, address = as_user(world.director), f"/diarium/{get_case_id(db_session)}"
    browser.get(address)
    with counting() as few:
        browser.get(address)
    create_draft_meeting_about_case(db_session, world)
    db_session.commit()

    with counting() as many:
        page = browser.get(address)

    assert page.words.index("24 februari 2017") < page.words.index("18 november 2016, § 5")
    assert len(many) == len(few)


def test_the_case_of_a_meeting_leads_to_it(db_session, world, as_user):
    meeting = cycle.create_summoned_meeting(db_session, world)

    page = as_user(world.director).get(f"/diarium/{meeting.case_id}")

    assert "Behandlat vid" not in page.words
    assert "Tas upp vid" not in page.words
    assert map_links_by_text(page)["Styrelsen 18 november 2016"] == "/sammantraden/2016-11-18"


def test_case_without_meetings_shows_no_meeting_panel(db_session, world, as_user):
    from app.association.register.services import cases as register_cases

    case = register_cases.open_case(db_session, actor=None, heading="Ansökan från Älvby kommun")

    page = as_user(world.director).get(f"/diarium/{case.id}")

    assert "Behandlat vid" not in page.words
    assert "Tas upp vid" not in page.words
