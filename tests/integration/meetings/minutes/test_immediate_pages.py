"""The pages of immediate attestation and of voided versions (rules IMM, UNL)."""

import re

import pytest

from app.meetings.minutes import services
from app.meetings.minutes.services import access
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories import cycle, immediately

DAY = "/sammantraden/2016-11-18"


def get_paragraph_url(session, meeting):
    return f"{DAY}/paragraf/{immediately.get_case_paragraph(session, meeting).number}/omedelbar"


def test_rule_imm_the_office_reads_the_paragraph_and_freezes_it(as_user, db_session, world, counting):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    url = get_paragraph_url(db_session, meeting)
    office = as_user(world.director)
    editor = office.get(f"{DAY}/protokoll/skriv?oppen={paragraph.place}")
    assert "Lås paragrafen för justering" in editor.text

    paragraph_page = office.get(url)
    assert f"Lås {paragraph.label} för justering" in paragraph_page.text
    assert "Inte låst ännu" in paragraph_page.text
    version_match = re.search(r'name="version"[^>]* value="(\w+)"', paragraph_page.text)
    response = office.post(url, data={"version": version_match[1]})
    assert response.status_code == 303

    with counting() as statements:
        paragraph_page = office.get(url)
    assert len(statements) <= 24
    assert "Låst för justering" in paragraph_page.text
    assert world.chair.person.name in paragraph_page.text
    editor = office.get(f"{DAY}/protokoll/skriv?oppen={paragraph.place}")
    assert "kan inte ändras medan den är låst" in editor.text
    assert 'name="background"' not in editor.text
    assert office.get(f"{url}.docx").status_code == 200


def test_rule_imm_missing_attester_is_shown_with_a_link(as_user, db_session, world):
    meeting, _one = immediately.create_immediate_paragraph(db_session, world)
    rows = {p.person_id: p.id for p in cycle.load_minutes_facts(db_session, meeting).attendees}
    set_duties(
        db_session,
        actor=None,
        meeting=meeting,
        chair_id=rows[world.chair.person_id],
        secretary_id=rows[world.director.person_id],
    )
    url = get_paragraph_url(db_session, meeting)

    office = as_user(world.director)
    paragraph_page = office.get(url)

    assert "Ingen justerare är vald" in paragraph_page.text
    assert f'href="{DAY}/narvaro/uppgifter"' in paragraph_page.text or "uppdrag" in paragraph_page.text
    assert office.post(url, data={"version": "x"}).status_code == 422


def test_rule_unl_office_unlocks_the_paragraph_and_the_old_version_is_marked_void(as_user, db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    version_id = version.id
    url = get_paragraph_url(db_session, meeting)
    office = as_user(world.director)

    refused = office.post(f"{url}/las-upp", data={"las-upp-reason": " "})
    assert refused.status_code == 422
    response = office.post(f"{url}/las-upp", data={"las-upp-reason": "Fel belopp"})
    assert response.status_code == 303

    paragraph_page = office.get(url)
    assert "gäller inte" in paragraph_page.text
    old = office.get(f"{DAY}/lydelse/{version_id}")
    assert "Gäller inte" in old.text
    assert "Fel belopp" in old.text
    assert office.get(f"{DAY}/lydelse/{version_id}.docx").status_code == 200
    assert as_user(world.chair).get(f"{DAY}/lydelse/{version_id}").status_code == 200
    assert as_user(world.board_users[4]).get(f"{DAY}/lydelse/{version_id}").status_code == 404
    assert office.get(f"/sammantraden/2016-11-17/lydelse/{version_id}").status_code == 404


def test_rule_unl_voided_minutes_are_read_with_their_reason(as_user, db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    version_id = version.id
    services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Fel namn")
    office = as_user(world.director)

    minutes_page = office.get(f"{DAY}/protokoll")
    assert f"{DAY}/lydelse/{version_id}" in minutes_page.text
    old = office.get(f"{DAY}/lydelse/{version_id}")
    assert "Gäller inte" in old.text
    assert "Fel namn" in old.text
    again = minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)
    db_session.commit()
    assert office.get(f"{DAY}/lydelse/{again.id}").status_code == 404


@pytest.mark.parametrize("who", ["chair", "auditor"])
def test_rule_imm_who_reads_the_paragraph_before_and_after_it_is_attested(as_user, db_session, world, who):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    url = get_paragraph_url(db_session, meeting)
    browser = as_user(getattr(world, who))
    assert browser.get(url).status_code == (200 if who == "chair" else 404)

    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)
    db_session.commit()

    paragraph_page = browser.get(url)
    assert "Justerad av alla" in paragraph_page.text


def test_rule_imm_a_paragraph_that_nobody_declared_has_no_such_page(as_user, db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    office = as_user(world.director)

    assert office.get(f"{DAY}/paragraf/{paragraph.number + 100}/omedelbar").status_code == 404
    assert office.get(f"{DAY}/paragraf/{paragraph.number - 1}/omedelbar").status_code == 404
    assert office.get(f"{get_paragraph_url(db_session, meeting)}.docx").status_code == 404


def test_rule_imm_meeting_mode_shows_the_frozen_paragraph_and_goes_on(as_user, db_session, world):
    meeting, _version = immediately.create_frozen_paragraph(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    access.set_current_paragraph(db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id)
    following = cycle.load_minutes_facts(db_session, meeting).at(paragraph.place + 1)
    office = as_user(world.director)

    page = office.get(f"{DAY}/motet")
    assert "kan inte ändras medan den är låst" in page.text
    response = office.post(f"{DAY}/motet", data={"paragraph": paragraph.id, "do": "next"})

    assert response.status_code == 303
    assert following.label in office.get(f"{DAY}/motet").text


def test_rule_imm_an_extract_is_taken_of_it_before_the_minutes_are_attested(as_user, db_session, world):
    meeting, _ = immediately.create_attested_paragraph(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    office = as_user(world.director)

    page = office.get(f"{DAY}/utdrag/{paragraph.number}")
    assert "Paragrafen justerades omedelbart den" in page.text
    _, data = services.prepare_extract(
        db_session, actor=cycle.office(world), meeting=meeting, numbers=[paragraph.number]
    )
    assert data["rubrik"].startswith("Utdrag ur protokoll från styrelsens")
    response = office.post(f"{DAY}/utdrag", data={"numbers": paragraph.number})
    assert response.status_code == 303
    assert office.get(f"{DAY}/utdrag/{paragraph.number + 1}").status_code == 404


def test_rule_imm_pending_signers_get_a_task(as_user, db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)
    label = immediately.get_case_paragraph(db_session, meeting).label
    immediately.sign(db_session, version, world.chair)
    db_session.commit()

    attester = as_user(world.board_users[2])
    assert f"Justera {label} från den" in attester.get("/oversikt").text
    assert "Omedelbar justering" in attester.get(f"{DAY}/efter").text
    office = as_user(world.director)
    pending_text = f"{world.board_users[2].person.name} har inte justerat {label}"
    assert pending_text in office.get("/oversikt").text
    chair = as_user(world.chair).get("/oversikt").text
    assert f"Justera {label}" not in chair
    assert pending_text not in chair


def test_rule_imm_the_minutes_lead_to_the_paragraph_as_it_was_attested(as_user, db_session, world):
    meeting, _ = immediately.create_attested_paragraph(db_session, world)
    number = immediately.get_case_paragraph(db_session, meeting).number
    minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)
    db_session.commit()

    page = as_user(world.director).get(f"{DAY}/protokoll")

    assert f"{DAY}/paragraf/{number}/omedelbar" in page.text
