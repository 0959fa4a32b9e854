"""What a signer is asked to sign, and where stale pages and e-mail links redirect."""

from app.meetings.minutes import services
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.factories.people import PASSWORD
from tests.support.second_factor import build_signing_credentials, enrol

DAY = "/sammantraden/2016-11-18"


def test_rule_unl_signing_from_a_stale_page_shows_the_unlock_reason(db_session, world, as_user):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    enrol(db_session, world.chair)
    signer, other = as_user(world.chair), as_user(world.board_users[3])
    page = signer.get(f"{DAY}/justering")
    services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Fel belopp i § 5")
    data = page.form() | build_signing_credentials(db_session, world.chair, PASSWORD)

    response = signer.post(f"{DAY}/justering", data=data)

    assert (response.status_code, response.location) == (303, f"{DAY}/granskning")
    page_text = signer.get(response.location).words
    assert "Inget är sparat, eftersom protokollet har låsts upp." in page_text
    assert "Skäl: Fel belopp i § 5" in page_text
    assert signer.get(f"{DAY}/justering").location == f"{DAY}/granskning"
    assert other.get(f"{DAY}/justering").status_code == 404

    again = minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    old = signer.get(f"{DAY}/granskning/{version.id}")
    assert "Det finns en nyare lydelse" in old.words
    assert f"{DAY}/granskning/{again.id}" in old.text


def test_rule_att_each_signer_is_shown_the_paragraphs_that_the_signature_is_for(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    fifth = cycle.load_minutes_facts(db_session, meeting).paragraphs[4]
    chair = next(p for p in cycle.load_minutes_facts(db_session, meeting).attendees if p.chairs)
    presence_changes.recuse(
        db_session,
        actor=None,
        meeting=meeting,
        attendance_id=chair.id,
        from_paragraph_id=fifth.id,
        to_paragraph_id=fifth.id,
    )
    minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)
    enrol(db_session, world.chair)

    page = as_user(world.chair).get(f"{DAY}/justering").words

    assert "Justera protokollet §§ 1–4, 6–8" in page
    assert "ordförande, §§ 1–4, 6–8" in page
