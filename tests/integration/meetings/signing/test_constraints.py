"""Database constraints for rule ATT, tested by bypassing the services."""

from datetime import date

import pytest
from sqlalchemy import delete, insert, update
from sqlalchemy.exc import DBAPIError

from app.kernel.core import clock as kernel_clock
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.terms import AttestationMethod, RecusalGround, SignerRole
from app.meetings.minutes.models import Attestation, Signer
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.signing.domain import SigningState
from app.meetings.signing.models import AttestedDocument, SigningRequest
from app.meetings.signing.queries import find_attested_document
from tests.factories import cycle, immediately


def is_refused(session, statement):
    """Return whether the database refuses the statement; the session stays usable."""
    try:
        with session.begin_nested():
            session.execute(statement)
    except DBAPIError:
        return True
    return False


def build_signature_insert(version, person_id, **values):
    return insert(Attestation).values(
        {
            "minutes_version_id": version.id,
            "person_id": person_id,
            "sha256": version.sha256,
            "method": AttestationMethod.IN_TOOL,
            "attested_on": date(2016, 11, 22),
            "registered_at": kernel_clock.now(),
            "registered_by": "någon",
            "assurance": "password_totp",
            **values,
        }
    )


def build_signer_insert(version, person_id):
    row = {"minutes_version_id": version.id, "person_id": person_id}
    return insert(Signer).values({**row, "role": SignerRole.ATTESTER, "name": "Någon"})


def test_rule_unl_unlocked_version_cannot_be_signed(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    minutes_services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Skrivfel")
    db_session.flush()

    assert is_refused(db_session, build_signature_insert(version, world.chair.person_id))


def test_rule_att_nobody_joins_the_signers_when_somebody_has_signed(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    late, later = world.vice_chair.person_id, world.board_users[3].person_id

    assert not is_refused(db_session, build_signer_insert(version, late))
    db_session.execute(build_signature_insert(version, world.chair.person_id))
    assert is_refused(db_session, build_signer_insert(version, later))


def test_rule_att_nobody_signs_a_paragraph_by_itself_that_they_were_recused_from(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    recused = world.vice_chair
    row = next(p for p in cycle.load_minutes_facts(db_session, meeting).attendees if p.person_id == recused.person_id)
    presence_changes.recuse(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        attendance_id=row.id,
        from_paragraph_id=paragraph.id,
        to_paragraph_id=paragraph.id,
        ground_kind=RecusalGround.PARTY,
    )
    minutes_lock.declare_immediate(db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id)
    version = minutes_lock.freeze_immediate(
        db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id
    )
    db_session.flush()

    assert is_refused(db_session, build_signer_insert(version, recused.person_id))
    assert not is_refused(db_session, build_signer_insert(version, world.board_users[3].person_id))


@pytest.mark.parametrize(
    "values",
    [
        {"method": AttestationMethod.REMOTE},
        {"method": AttestationMethod.UPLOADED},
        {"assurance": ""},
        {"sha256": "0" * 64},
    ],
)
def test_rule_att_signature_needs_evidence_assurance_and_the_right_digest(db_session, world, values):
    _, version = cycle.create_frozen_minutes(db_session, world)
    assert is_refused(db_session, build_signature_insert(version, world.chair.person_id, **values))


def build_request_insert(version, **values):
    now = kernel_clock.now()
    return insert(SigningRequest).values(
        {
            "minutes_version_id": version.id,
            "people": [],
            "method": AttestationMethod.REMOTE,
            "state": SigningState.WAITING,
            "reference": f"r{len(values)}{sorted(values)}",
            "started_at": now,
            "started_by": "någon",
            "links": {},
            "next_at": now,
            "tries": 0,
            "claims": 0,
            "trouble": "",
            "failed_because": "",
            **values,
        }
    )


def test_only_one_open_request_per_person_and_one_for_all_signers(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    chair = {"person_id": world.chair.person_id}
    for_all = {"method": AttestationMethod.UPLOADED}
    db_session.execute(build_request_insert(version, **chair, reference="a"))
    db_session.execute(build_request_insert(version, **for_all, reference="b"))

    assert is_refused(db_session, build_request_insert(version, **chair, reference="c"))
    assert is_refused(db_session, build_request_insert(version, **for_all, reference="d"))
    closed = {"state": SigningState.CANCELLED, "finished_at": kernel_clock.now()}
    assert not is_refused(db_session, build_request_insert(version, **chair, **closed, reference="e"))
    director = {"person_id": world.director.person_id}
    assert is_refused(db_session, build_request_insert(version, **director, reference="a"))


def test_a_request_that_contradicts_itself_is_refused(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    chair, now = {"person_id": world.chair.person_id}, kernel_clock.now()

    for wrong in (
        {},  # by nobody
        {**chair, "method": AttestationMethod.UPLOADED},
        {**chair, "method": AttestationMethod.IN_TOOL},
        {"person_id": world.vice_chair.person_id},  # no signer
        {**chair, "finished_at": now},
        {**chair, "state": SigningState.CANCELLED},
        {**chair, "state": SigningState.DONE, "finished_at": now},
        {**chair, "state": SigningState.FAILED, "finished_at": now},
        {**chair, "failed_because": "Fel."},
    ):
        assert is_refused(db_session, build_request_insert(version, **wrong)), wrong


def test_the_document_with_signatures_is_made_once_and_stays(db_session, world):
    _, version = cycle.create_attested_minutes(db_session, world)
    db_session.flush()
    signed_file = find_attested_document(db_session, version.id)
    row = {"minutes_version_id": version.id, "file_version_id": signed_file.id}

    assert is_refused(db_session, delete(AttestedDocument))
    assert is_refused(db_session, update(AttestedDocument).values(minutes_version_id=version.id))
    assert is_refused(db_session, insert(AttestedDocument).values(row))
