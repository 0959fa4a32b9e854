"""The pages of rättelser, and where they are shown (rules UNL, O5)."""

import re

import pytest
from sqlalchemy import select

from app.meetings.corrections.models import Correction
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services import access
from tests.factories import cycle, immediately
from tests.factories.people import PASSWORD
from tests.support.oidc_provider import bind, press_eid
from tests.support.second_factor import build_signing_credentials

DAY = "/sammantraden/2016-11-18"
CORRECTION_FORM = {"was": "tre insatser", "should_be": "en insats", "reason": "Rubriken blev fel."}


def sign_correction(session, world, browser, number):
    """Write, review and sign a correction, and return the response."""
    url = f"{DAY}/paragraf/{number}/ratta"
    review_page = browser.post(url, data=CORRECTION_FORM)
    sha256 = re.search(r'name="sha256"[^>]* value="(\w+)"', review_page.text)[1]
    proof = build_signing_credentials(session, world.chair, PASSWORD)
    session.commit()
    return browser.post(f"{url}/underteckna", data={**CORRECTION_FORM, "sha256": sha256, **proof})


@pytest.fixture
def attested(db_session, world):
    """The number of a § of attested minutes."""
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    number = immediately.get_case_paragraph(db_session, meeting).number
    db_session.commit()
    return number


def test_rule_unl_the_chair_writes_reviews_and_signs_a_rattelse(as_user, db_session, world, attested, counting):
    chair = as_user(world.chair)
    url = f"{DAY}/paragraf/{attested}/ratta"

    form = chair.get(url)
    assert "36 § förvaltningslagen" in form.text
    assert "kräver ett nytt beslut" in form.text
    assert CORRECTION_FORM["was"] in form.text
    wrong = chair.post(url, data={**CORRECTION_FORM, "was": "något annat"})
    assert wrong.status_code == 422
    assert "Texten finns inte i" in wrong.text
    review = chair.post(url, data=CORRECTION_FORM)
    assert "ska rätteligen vara" in review.text

    response = sign_correction(db_session, world, chair, attested)

    assert response.status_code == 303
    again = {**CORRECTION_FORM, "sha256": re.search(r'name="sha256"[^>]* value="(\w+)"', review.text)[1]}
    repeat_text = chair.post(f"{url}/underteckna", data=again, follow_redirects=True).text
    assert "är redan undertecknad" in repeat_text
    with counting() as statements:
        correction_page = chair.get(f"{DAY}/rattelser/1")
    assert len(statements) <= 18
    assert "ska rätteligen vara ”en insats”" in correction_page.text
    assert "förbundets sigill är inte klar" in correction_page.text
    assert f"{DAY}/protokoll#p" in correction_page.text
    assert chair.get(f"{DAY}/rattelser/1.docx").status_code == 200
    assert chair.get(f"{DAY}/rattelser/1.pdf").status_code == 404
    assert chair.get(f"{DAY}/rattelser/2").status_code == 404


def test_rule_unl_a_wrong_code_keeps_what_was_written(as_user, world, attested):
    chair = as_user(world.chair)
    url = f"{DAY}/paragraf/{attested}/ratta"
    review_page = chair.post(url, data=CORRECTION_FORM)
    sha256 = re.search(r'name="sha256"[^>]* value="(\w+)"', review_page.text)[1]

    response = chair.post(
        f"{url}/underteckna", data={**CORRECTION_FORM, "sha256": sha256, "password": "fel", "code": "1"}
    )

    assert response.status_code == 422
    assert CORRECTION_FORM["should_be"] in response.text


def test_rule_unl_a_rattelse_is_shown_at_its_paragraph_in_the_list_and_on_the_case(
    as_user, db_session, world, attested
):
    chair = as_user(world.chair)
    sign_correction(db_session, world, chair, attested)

    title = "Rättelse 1"
    url = f"{DAY}/rattelser/1"
    minutes = chair.get(f"{DAY}/protokoll")
    assert title in minutes.text
    assert url in minutes.text
    assert url in chair.get("/sammantraden/beslut/2016").text
    assert f"{DAY}/rattelser" in chair.get(f"{DAY}/efter").text
    office = as_user(world.director)
    listed = office.get(f"{DAY}/rattelser")
    assert "Skapa en rättelse" in listed.text
    assert url in listed.text
    extract = office.get(f"{DAY}/utdrag/{attested}")
    assert "ska rätteligen vara" in extract.text
    case_id = db_session.scalar(
        select(Paragraph.case_id).where(Paragraph.number == attested, Paragraph.case_id.is_not(None))
    )
    case = office.get(f"/diarium/{case_id}").text
    assert url in case
    assert "Rättelser" in case


def test_rule_unl_who_may_correct_and_who_may_read(as_user, db_session, world, attested):
    member = as_user(world.board_users[4])
    assert member.get(f"{DAY}/paragraf/{attested}/ratta").status_code == 403
    assert as_user(world.administrator).get(f"{DAY}/paragraf/{attested}/ratta").status_code == 403
    sign_correction(db_session, world, as_user(world.chair), attested)

    for user in (world.board_users[4], world.auditor, world.administrator):
        assert as_user(user).get(f"{DAY}/rattelser/1").status_code == 200
    assert as_user(world.group_users[0]).get(f"{DAY}/rattelser/1").status_code == 403


def test_rule_o5_before_the_minutes_are_attested_there_are_no_such_pages(as_user, db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    number = immediately.get_case_paragraph(db_session, meeting).number
    chair = as_user(world.chair)

    assert chair.get(f"{DAY}/rattelser").status_code == 404
    assert chair.get(f"{DAY}/paragraf/{number}/ratta").status_code == 404
    assert "Rättelser" not in chair.get(DAY).text


def test_rule_unl_correction_links_to_the_immediately_attested_paragraph(as_user, db_session, world):
    meeting, _ = immediately.create_attested_paragraph(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    chair = as_user(world.chair)

    sign_correction(db_session, world, chair, paragraph.number)

    page = chair.get(f"{DAY}/rattelser/1")
    assert f"{DAY}/paragraf/{paragraph.number}/omedelbar" in page.text
    assert chair.get(f"{DAY}/paragraf/{paragraph.number + 1}/ratta").status_code == 404
    notes_by_paragraph = access.map_notes_by_paragraph(db_session, [paragraph.id])
    assert notes_by_paragraph[paragraph.id][0].title == "Rättelse 1"


@pytest.mark.oidc
def test_a_correction_is_signed_with_eid(attested, provider, as_user, db_session, world):
    bind(db_session, world.chair)
    chair, path = as_user(world.chair), f"{DAY}/paragraf/{attested}/ratta"

    provider.visit(chair, f"{path}/underteckna", press_eid(chair.post(path, data=CORRECTION_FORM)))

    assert db_session.scalars(select(Correction.assurance)).all() == ["eid"]
