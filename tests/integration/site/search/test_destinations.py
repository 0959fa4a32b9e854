"""The search finds pages and help by everyday words, a grant once, and the groups' and the office's own things."""

from dataclasses import replace
from datetime import date

import pytest
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.domain.settings import SETTINGS
from app.association.organisation.models import Association, Body
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.decisions.governing.domain import GoverningKind
from app.decisions.governing.models import GoverningDocument
from app.decisions.own_duties.domain import Recurrence
from app.decisions.own_duties.models import OwnDuty
from app.funding.applications.models import GroupMeeting
from app.funding.initiatives.models import Initiative
from app.funding.preparation.models import GroupPoint
from app.kernel.core.actor import Role
from app.site.handbook import queries as handbook
from app.site.navigation.queries import read_catalogue
from app.site.search.domain import Kind
from app.site.search.queries import results
from tests.factories.meetings import create_meeting
from tests.integration.site.search.test_files import MARK
from tests.support import people
from tests.support.html_client import Page


def list_hits(browser, text):
    return browser.get(f"/sok?q={text}").tree.xpath("//*[@class='search-hits']/li/a/@href")


@pytest.mark.slow
def test_the_catalogue_names_only_views_settings_and_sections_that_exist(app):
    catalogue = read_catalogue()
    chapters = map(handbook.load_chapter, handbook.list_chapter_names())
    sections = [section for chapter in chapters for section in (chapter.introduction, *chapter.sections)]
    arguments = {"this year": "year", "last year": "year", "next meeting": "day", "latest minutes": "day"}

    for page in catalogue["pages"].values():
        expected = {arguments[page["subject"]]} if "subject" in page else set()
        rules = [rule for rule in app.url_map.iter_rules(page["view"]) if "GET" in rule.methods]
        assert expected in [rule.arguments - set(rule.defaults or ()) for rule in rules], page
    headings = {(chapter, heading) for chapter, words in catalogue["help"].items() for heading in words}
    assert headings - {(section.chapter, section.heading) for section in sections} == set()
    assert set(catalogue["help_views"]) - {section.path.removeprefix("/hjalp/") for section in sections} == set()
    assert set(catalogue["help_views"].values()) - set(app.view_functions) == set()
    assert set(catalogue["settings"]) <= set(SETTINGS)


@pytest.mark.slow
def test_everyday_words_lead_to_the_pages_that_the_user_may_open(office, as_user, world, new_client):
    member, visitor = as_user(world.chair), new_client()
    expected = {
        "hur byter jag lösenordet?": "/mitt-konto",
        "lösenordsbyte": "/mitt-konto",
        "instälningar": "/forbundet/installningar",
        "ny suppleant": "/forbundet/personer/ny",
        "arkivmyndigheten": "/forbundet/installningar?visa=archive_authority#archive_authority",
        "avboka styrelsemötet": "/hjalp/andringar#sammanträdet-ställs-in",
    }

    assert {text: list_hits(office, text)[0] for text in expected} == expected
    assert {href for text, href in expected.items() if href in list_hits(member, text)} == {"/mitt-konto"}
    assert {href for text, href in expected.items() if href in list_hits(visitor, text)} == set()
    assert list_hits(visitor, "överklaga")[0] == "/anslagstavla"


def test_a_name_comes_first_beside_a_word_that_it_lacks(office, as_user, world, db_session):
    case = register_cases.open_case(db_session, actor=None, heading="Zebraavtal för kansliet")
    person = people.make_person(db_session, "Karin", "Zetterlund")
    create_meeting(db_session, world, held_on=date(2017, 3, 21))
    db_session.commit()
    expected = {
        "Zetterlund telefon": f"/forbundet/personer/{person.id}",
        "zebraavtalet uppsägning": f"/diarium/{case.id}",
        "fika styrelsen 21 mars": "/sammantraden/2017-03-21",
    }

    assert {text: list_hits(office, text)[0] for text in expected} == expected
    assert f"/forbundet/personer/{person.id}" not in list_hits(as_user(world.chair), "Zetterlund telefon")


def test_at_most_two_pages_stand_above_the_content(office, db_session):
    assert len(list_hits(office, "lösenord")) > 2
    case = register_cases.open_case(db_session, actor=None, heading="Lösenord")

    assert list_hits(office, "lösenord")[2:] == [f"/diarium/{case.id}"]


def test_a_part_that_is_turned_off_leads_only_the_office_to_its_switch(office, as_user, world, db_session):
    switch = "/forbundet/installningar/delar"
    assert switch not in list_hits(office, "årsredovisning")

    office.post(switch, data={"features": ["meetings", "applications"], "confirmed": "money year"})

    assert list_hits(office, "årsredovisning")[0] == switch
    assert switch not in list_hits(as_user(world.chair), "årsredovisning")


def test_a_member_finds_the_office_and_what_to_do_about_recusal(as_user, world, new_client, db_session):
    db_session.scalars(select(Association)).one().telephone = "0910-555 01 10"
    member = as_user(world.chair)

    assert list_hits(member, "kontakta ordföranden")[0] == "/forbundet/styrdokument#kontakt"
    contact = member.get("/forbundet/styrdokument").tree.get_element_by_id("kontakt")
    assert "0910-555 01 10" in contact.text_content()
    assert list_hits(member, "jäv")[0] == "/hjalp/ledamot#anmäl-jäv"
    assert list_hits(new_client(), "kontakt")[0] == "/#kontakt"
    assert "/#kontakt" not in list_hits(member, "kontakt")


@pytest.mark.slow
def test_suggestions_have_a_limit_of_their_own(world, new_client):
    visitor = new_client()

    answers = [visitor.get("/sok/forslag?q=anslagst") for _ in range(301)]

    assert answers[0].json["suggestions"][0]["href"] == "/anslagstavla"
    assert [answer.status_code for answer in answers] == [200] * 300 + [429]
    assert visitor.get("/sok?q=anslag").status_code == 200


@pytest.mark.slow
def test_a_grant_is_one_hit_that_comes_first(demonstrated):
    office = FlaskClient(demonstrated, Page)
    with demonstrated.app_context(), Session(demonstrated.extensions["engine"]) as session:
        user = session.scalars(select(User).filter_by(email="jonas@klubba.example")).one()
        actor = people.sign_in(session, office, user)
        grant = session.scalars(select(Initiative).filter_by(name="Vägen vidare")).one()
        home, number = f"/insatser/{grant.id}", grant.case.number
        addresses = {home, f"/ansokningar/{grant.application_id}", f"/diarium/{grant.case_id}"}
        counts = results.search_index(session, actor, results.parse_query(session, number)).numbers

    assert [counts[kind] for kind in (Kind.INITIATIVE, Kind.APPLICATION, Kind.CASE)] == [1, 0, 0]
    for text in ("Vägen vidare", '"Vägen vidare"', number, "attestera Vägen vidare"):
        first, *others = list_hits(office, text)
        assert (first, addresses.intersection(others)) == (home, set()), text


@pytest.mark.both_databases
def test_notes_styrdokument_and_duties_follow_seats_and_secrecy(db_session, director):
    case = register_cases.open_case(db_session, actor=None, heading="Samverkan")
    group, other_group = (Body(name=name, kind=BodyKind.PREPARATORY) for name in ("Norr", "Söder"))
    meeting = GroupMeeting(body=group, held_on=date(2017, 3, 1), case=case)
    document = GoverningDocument(name="Zebrapolicy", kind=GoverningKind.OTHER, case=case, is_public=False)
    duty = OwnDuty(heading="Räkna zebran", due_on=date(2017, 3, 1), recurrence=Recurrence.YEARLY)
    db_session.add_all([other_group, meeting, document, duty])
    db_session.commit()
    db_session.add(GroupPoint(meeting_id=meeting.id, position=1, heading="Läget", note="Zebran mår bra."))
    member, outsider = (replace(director, seats=frozenset({(Role.MEMBER, body.id)})) for body in (group, other_group))

    def find_kinds(actor):
        db_session.commit()
        kinds = set(results.search_index(db_session, actor, results.parse_query(db_session, "zebra")).numbers)
        if actor:  # a search by name finds the same, but for duties
            named = results.list_by_heading(db_session, actor, results.parse_query(db_session, "zebrapolicy 1 mars"))
            assert {kind for kind, _ in named} == kinds - {Kind.DUTY}
        return kinds

    assert find_kinds(member) == {Kind.GROUP_MEETING, Kind.GOVERNING}
    assert find_kinds(outsider) == {Kind.GOVERNING}
    assert find_kinds(replace(member, seats=frozenset())) == find_kinds(None) == set()

    register_marks.mark_case(db_session, actor=director, case_id=case.id, mark=MARK)

    assert find_kinds(member) == set()
    assert find_kinds(director) == {Kind.GROUP_MEETING, Kind.GOVERNING, Kind.DUTY}
