"""Who reads drafts and frozen minutes, and who may sign and unlock them (rule O5)."""

import pytest

from app.meetings.minutes import queries as minutes
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.factories.people import PASSWORD

DAY = "/sammantraden/2016-11-18"


ROUTES = ("/protokoll", "/protokoll.docx", "/justering", "/las")


@pytest.mark.parametrize(
    ("who", "draft", "frozen"),
    [
        ("director", (200, 200, 404, 200), (200, 200, 200, 303)),
        ("chair", (200, 200, 404, 403), (200, 200, 200, 403)),
        ("member", (404, 404, 404, 403), (200, 200, 200, 403)),
        ("auditor", (404, 404, 404, 403), (404, 404, 404, 403)),
        ("group", (403, 403, 403, 403), (403, 403, 403, 403)),
    ],
)
def test_rule_o5_draft_is_hidden_from_users_who_cannot_edit_it(db_session, world, as_user, who, draft, frozen):
    meeting = cycle.create_closed_meeting(db_session, world)
    users = {
        "director": world.director,
        "chair": world.chair,
        "member": world.board_users[3],
        "auditor": world.auditor,
        "group": world.group_users[0],
    }
    browser = as_user(users[who])

    assert tuple(browser.get(DAY + path).status_code for path in ROUTES) == draft
    minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)
    assert tuple(browser.get(DAY + path).status_code for path in ROUTES) == frozen


def test_rule_o5_the_public_is_asked_to_log_in(db_session, world, client):
    cycle.create_attested_minutes(db_session, world)

    for path in (*ROUTES, "/utdrag", "/efter"):
        answer = client.get(DAY + path)
        assert answer.status_code == 303
        assert answer.location.startswith("/logga-in")


def test_the_auditor_reads_attested_minutes(db_session, world, as_user):
    cycle.create_attested_minutes(db_session, world)

    assert as_user(world.auditor).get(f"{DAY}/protokoll").status_code == 200


def test_only_a_signer_signs_and_only_the_office_unlocks_and_registers(db_session, world, as_user):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    member, signer = as_user(world.board_users[3]), as_user(world.chair)
    attempt = {"sha256": version.sha256, "password": PASSWORD}

    assert member.post(f"{DAY}/justering", data=attempt).status_code == 403
    assert signer.post(f"{DAY}/justering/papper", data={}).status_code == 403
    assert signer.post(f"{DAY}/justering/las-upp", data={}).status_code == 403
    assert signer.post(f"{DAY}/las", data={}).status_code == 403
    assert minutes.find_current_version(db_session, meeting.id).attestations == []
