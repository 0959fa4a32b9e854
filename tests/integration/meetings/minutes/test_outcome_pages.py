"""Pages for a §'s outcome, adjournment, closed doors, immediate attestation and election."""

from datetime import date, time
from typing import Any

import pytest

from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import AgendaItem
from app.meetings.minutes.domain.terms import ChangeKind, Outcome
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import board, cycle

WRITE = "/sammantraden/2016-11-18/protokoll/skriv"
NEXT = date(2017, 2, 24)


@pytest.fixture
def meeting(db_session, world):
    drafted_meeting = cycle.create_closed_meeting(db_session, world)
    db_session.commit()
    return drafted_meeting


@pytest.fixture
def office(world, meeting, as_user):
    return as_user(world.director)


def get_paragraph(session, meeting, heading="Förlängning"):
    session.expire_all()
    rows = cycle.load_minutes_facts(session, meeting).paragraphs
    return next(paragraph for paragraph in rows if paragraph.heading.startswith(heading))


def submit_form(browser: Any, url: str, **values: Any) -> Any:
    """Fill in the form of a page and send it."""
    page = browser.get(url)
    return browser.post(url, data=page.form() | values)


def test_tabling_until_a_coming_meeting_is_chosen_in_a_list(db_session, world, meeting, office):
    agenda_services.create_meeting(
        db_session,
        actor=cycle.office(world),
        body_id=world.board.id,
        held_on=NEXT,
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    db_session.commit()
    place = get_paragraph(db_session, meeting).place
    page = submit_form(office, f"{WRITE}/{place}/utfall", outcome="tabled", meeting="2017-02-24")
    assert page.location.endswith(f"#rad-{place}")
    page = office.get(f"{WRITE}?oppen={place}")
    assert "Ärendet bordläggs till sammanträdet den 24 februari 2017." in page.words
    assert "bordlägga ärendet till sammanträdet den 24 februari 2017" in page.text
    again = office.get(f"{WRITE}/{place}/utfall")
    assert again.form()["meeting"] == "2017-02-24"
    assert again.form()["until"] == ""


def test_typed_date_overrides_the_meeting_list_and_is_shown_again(db_session, meeting, office):
    place = get_paragraph(db_session, meeting).place
    submit_form(office, f"{WRITE}/{place}/utfall", outcome="tabled", until="2017-03-01", meeting="skräp")
    assert get_paragraph(db_session, meeting).tabled_until == date(2017, 3, 1)
    assert office.get(f"{WRITE}/{place}/utfall").form()["until"] == "2017-03-01"


def test_a_tabled_point_leaves_the_others_and_comes_back_in_the_form(db_session, world, meeting, office):
    paragraph = get_paragraph(db_session, meeting)
    paragraph_edits.save_paragraph(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading=paragraph.heading,
        clauses=["godkänna planen", "anta budgeten", "hyra lokaler"],
    )
    db_session.commit()
    url = f"{WRITE}/{paragraph.place}/utfall"
    _, budget, premises = get_paragraph(db_session, meeting).draft.parts
    submit_form(office, url, outcome="tabled", until="2017-03-01", part=[premises])
    after = get_paragraph(db_session, meeting)
    assert after.clauses[:2] == ("godkänna planen", "anta budgeten")
    assert (after.outcome, after.tabled_until) == (Outcome.TABLED, date(2017, 3, 1))
    assert office.get(url).form()["part"] == str(premises)

    submit_form(office, url, part=[budget])
    assert get_paragraph(db_session, meeting).clauses == (
        "godkänna planen",
        "bordlägga ärendet till den 1 mars 2017 i den del som gäller att anta budgeten",
        after.draft.parts[premises],
    )
    assert "En del av ärendet bordläggs till den 1 mars 2017." in office.get(f"{WRITE}?oppen={paragraph.place}").words


def test_invalid_outcome_shows_a_field_error(db_session, meeting, office):
    place = get_paragraph(db_session, meeting).place
    page = submit_form(office, f"{WRITE}/{place}/utfall", outcome="referred_back")
    assert page.status_code == 422
    assert "Skriv till vem eller varför ärendet återremitteras." in page.words
    page = submit_form(office, f"{WRITE}/{place}/utfall", outcome="")
    assert "Välj ett utfall." in page.words
    assert office.get(f"{WRITE}/99/utfall").status_code == 404


def test_rule_f13_without_quorum_the_page_offers_what_is_allowed(db_session, world, meeting, office):
    facts = cycle.load_minutes_facts(db_session, meeting)
    for attendee in facts.attendees:
        if attendee.seated and not attendee.chairs:
            presence_changes.add_change(
                db_session,
                actor=cycle.office(world),
                meeting=meeting,
                attendance_id=attendee.id,
                kind=ChangeKind.ABSENT,
                from_paragraph_id=facts.at(1).id,
                to_paragraph_id=None,
            )
    db_session.commit()
    place = get_paragraph(db_session, meeting).place
    page = office.get(f"{WRITE}/{place}/utfall")
    assert "är inte beslutsför i ärendet" in page.words
    radios = [element for element in page.tree.iter("input") if element.get("name") == "outcome"]
    offered = {radio.get("value") for radio in radios}
    assert offered == {"none", "tabled", "noted"}
    assert "Justera omedelbart" not in office.get(f"{WRITE}?oppen={place}").words
    page = submit_form(office, f"{WRITE}/{place}/omedelbart")
    assert page.status_code == 422
    assert "kan inte justeras omedelbart" in page.words


def test_the_form_knows_its_paragraph_when_the_order_changes_meanwhile(db_session, world, meeting, office):
    paragraph = get_paragraph(db_session, meeting, "Förstudie")
    form = office.get(f"{WRITE}/{paragraph.place}/utfall").form() | {"outcome": "noted"}
    paragraph_edits.move_paragraph(
        db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id, step=-1
    )
    db_session.commit()
    office.post(f"{WRITE}/{paragraph.place}/utfall", data=form)
    assert get_paragraph(db_session, meeting, "Förstudie").outcome is Outcome.NOTED
    page = office.get(f"{WRITE}?oppen={paragraph.place - 1}")
    assert "Ärende 6 på dagordningen behandlas före ärende 5." in page.words


def test_an_adjournment_is_noted_from_the_paragraph_and_removed_again(db_session, meeting, office):
    place = get_paragraph(db_session, meeting).place
    url = f"{WRITE}/{place}/ajournering"
    assert f'href="{url}"' in office.get(f"{WRITE}?oppen={place}").text
    form = office.get(url).form()
    page = office.post(url, data=form | {"starts_at": "11.30", "ends_at": "12.30"})
    assert page.status_code == 303
    page = office.get(f"{WRITE}?oppen={place}")
    assert "Sammanträdet ajourneras kl. 11.30–12.30." in page.words
    [adjournment] = cycle.load_minutes_facts(db_session, meeting).breaks
    remove = f"{url}/{adjournment.id}/ta-bort"
    assert office.post(remove, data=page.form(remove)).status_code == 303
    assert "ajourneras kl." not in office.get(f"{WRITE}?oppen={place}").words


def test_adjournment_outside_the_meeting_hours_shows_an_error(db_session, meeting, office):
    place = get_paragraph(db_session, meeting).place
    page = submit_form(office, f"{WRITE}/{place}/ajournering", starts_at="08.00", ends_at="09.30")
    assert page.status_code == 422
    assert "Sammanträdet öppnades kl. 09.00." in page.words
    page = submit_form(office, f"{WRITE}/{place}/ajournering", starts_at="13.30", ends_at="15.00")
    assert "Sammanträdet avslutades kl. 14.00." in page.words


def test_doors_are_closed_and_opened_from_the_paragraph(db_session, meeting, office):
    place = get_paragraph(db_session, meeting).place
    url = f"{WRITE}/{place}/dorrar"
    page = office.get(f"{WRITE}?oppen={place}")
    office.post(url, data=page.form(url))
    page = office.get(f"{WRITE}?oppen={place}")
    assert "Ärendet behandlas inom stängda dörrar." in page.words
    office.post(url, data=page.form(url))
    assert not get_paragraph(db_session, meeting).behind_closed_doors


def test_rule_imm_confirmation_page_shows_which_numbers_become_fixed(db_session, meeting, office):
    place = get_paragraph(db_session, meeting).place
    url = f"{WRITE}/{place}/omedelbart"
    page = office.get(url)
    assert "Numren på §§ 1–5 ligger fast från nu." in page.words
    for _ in range(2):  # the second press does not undo the first
        assert office.post(url, data=page.form()).status_code == 303
    page = office.get(f"{WRITE}?oppen={place}")
    assert "Paragrafen justeras omedelbart." in page.words
    assert f"{WRITE}/{place}/flytta" not in page.text
    page = office.get(f"{WRITE}?oppen={place + 1}")
    assert page.form(f"{WRITE}/{place + 1}/flytta")["do"] == "down"

    page = office.get(url, follow_redirects=True)
    (button,) = page.tree.xpath('//button[contains(., "Justera med övriga paragrafer")]')
    office.post(button.get("formaction"), data={button.get("name"): button.get("value")})
    paragraph = get_paragraph(db_session, meeting)
    assert (paragraph.at_once, paragraph.numbered) == (False, True)
    assert "ligger fast från nu" not in office.get(url).words


def test_an_election_is_composed_and_added_to_the_decision(db_session, world, meeting, office):
    paragraph_edits.add_paragraph(
        db_session, actor=cycle.office(world), meeting=meeting, heading="Val av vice ordförande", kind=ItemKind.ELECTION
    )
    db_session.commit()
    place = get_paragraph(db_session, meeting, "Val av vice").place
    assert "Anteckna valet" in office.get(f"{WRITE}?oppen={place}").words
    page = submit_form(office, f"{WRITE}/{place}/val", people="", office="")
    assert page.status_code == 422
    assert "Skriv namnet på den som utses." in page.words
    values = {"people": "Karin Wallmark", "office": "vice ordförande", "last": "2018-12-31"}
    assert submit_form(office, f"{WRITE}/{place}/val", **values).status_code == 303
    page = submit_form(office, f"{WRITE}/{place}/val", **values, first="2017-01-01")
    assert page.status_code == 303
    assert get_paragraph(db_session, meeting, "Val av vice").clauses == (
        "utse Karin Wallmark till vice ordförande för tiden 18 november 2016–31 december 2018",
        "utse Karin Wallmark till vice ordförande för tiden 1 januari 2017–31 december 2018",
    )


def test_election_form_is_prefilled_from_the_agenda(db_session, world, meeting, office):
    paragraph = get_paragraph(db_session, meeting)
    row = get_agenda_item(db_session, paragraph.agenda_item_id)
    row.election_of, row.election_term = "ombud", "för 2017"
    db_session.commit()
    form = office.get(f"{WRITE}/{paragraph.place}/val").form()
    assert (form["office"], form["term"]) == ("ombud", "för 2017")


def get_agenda_item(session, item_id):
    item = session.get(AgendaItem, item_id)
    assert item is not None
    return item


def test_outcome_page_refers_application_rulings_to_the_paragraph(db_session, world, as_user):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    db_session.commit()
    rows = cycle.load_minutes_facts(db_session, meeting).paragraphs
    paragraph = next(p for p in rows if p.case_id == application.case_id)
    day = meeting.held_on.isoformat()
    page = as_user(world.director).get(f"/sammantraden/{day}/protokoll/skriv/{paragraph.place}/utfall")
    assert "Bifall och avslag anger du i paragrafen" in page.words


def test_outcome_pages_redirect_once_the_minutes_are_frozen(db_session, world, meeting, office):
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    db_session.commit()
    place = get_paragraph(db_session, meeting).place
    for page in ("utfall", "ajournering", "omedelbart", "val"):
        assert office.get(f"{WRITE}/{place}/{page}").status_code == 303
