"""Freezing and unlocking the minutes (rules NUM, K6, UNL)."""

import hashlib
import threading
import time as time_module
from datetime import date, time

import pytest
from sqlalchemy import select

from app.association.register.models import Record
from app.documents.files import services as files
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries, services
from app.meetings.minutes.domain.terms import ChangeKind, SignerRole
from app.meetings.minutes.models import Attestation, MinutesVersion, Paragraph
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.locking.close_and_freeze import close_and_freeze
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories import cycle


def list_paragraph_numbers(session, meeting):
    return [row.number for row in cycle.load_minutes_facts(session, meeting).paragraphs]


def test_rule_num_the_paragraphs_get_numbers_when_the_minutes_are_frozen(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    stored = select(Paragraph.number).where(Paragraph.meeting_id == meeting.id)
    assert set(db_session.scalars(stored)) == {None}

    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)

    assert list_paragraph_numbers(db_session, meeting) == list(range(1, 9))
    assert all(row.numbered for row in cycle.load_minutes_facts(db_session, meeting).paragraphs)


def test_rule_num_numbering_continues_through_the_year_and_restarts_the_next(db_session, world):
    first, _ = cycle.create_frozen_minutes(db_session, world, date(2016, 9, 8))
    second, _ = cycle.create_frozen_minutes(db_session, world, date(2016, 10, 18))
    third, _ = cycle.create_frozen_minutes(db_session, world, date(2017, 2, 24))

    assert list_paragraph_numbers(db_session, first) == list(range(1, 9))
    assert list_paragraph_numbers(db_session, second) == list(range(9, 17))
    assert list_paragraph_numbers(db_session, third) == list(range(1, 9))


def test_freezing_keeps_the_document_its_sha256_its_data_and_who_signs(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    db_session.commit()

    stored_version = queries.find_current_version(db_session, meeting.id)
    content = files.read_content(stored_version.file_version)
    assert stored_version.id == version.id
    assert hashlib.sha256(content).hexdigest() == stored_version.sha256 == stored_version.file_version.sha256
    assert stored_version.file_version.data["paragrafspann"] == "§§ 1–8"
    assert [(s.name, s.role) for s in stored_version.signers] == [
        ("Bo Almqvist", SignerRole.CHAIR),
        ("Maj Lindell", SignerRole.SECRETARY),
        ("Kent Arvidsson", SignerRole.ATTESTER),
    ]
    assert meeting.state is MeetingState.FROZEN


def test_freezing_is_registered_and_logged(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    db_session.flush()

    record = db_session.scalars(select(Record).where(Record.content.contains("låst"))).one()
    assert record.content == "Protokoll §§ 1–8, låst för justering"
    assert [file.file_version_id for file in record.files] == [version.file_version_id]
    assert audit_log.list_entries(db_session, meeting)[0].sentence == "låste protokollet §§ 1–8"
    assert audit_log.list_state_changes(db_session, meeting)[-1].event == "freeze"


def test_freezing_again_changes_nothing(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    again = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)

    assert again.id == version.id
    assert db_session.scalars(select(MinutesVersion)).all() == [version]
    assert list_paragraph_numbers(db_session, meeting) == list(range(1, 9))


def test_rule_k6_incomplete_minutes_are_refused_with_all_reasons(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    actor = cycle.office(world)
    rows = {p.person_id: p.id for p in cycle.load_minutes_facts(db_session, meeting).attendees}
    set_duties(
        db_session,
        actor=actor,
        meeting=meeting,
        chair_id=rows[world.chair.person_id],
        secretary_id=rows[world.director.person_id],
        attester_ids=[],
    )
    fifth = cycle.load_minutes_facts(db_session, meeting).paragraphs[4]
    paragraph_edits.save_paragraph(
        db_session,
        actor=actor,
        meeting=meeting,
        paragraph_id=fifth.id,
        version=fifth.version,
        heading=fifth.heading,
        clauses=[],
    )

    with pytest.raises(DomainError) as refused:
        minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)

    assert refused.value.code == "freeze.incomplete"
    assert [str(reason)[:30] for reason in refused.value.details["reasons"]] == [
        "Ingen är utsedd att justera. A",
        "§ 5: beslutet saknas. Skriv mi",
    ]
    assert meeting.state is MeetingState.MINUTES_DRAFTING
    stored = select(Paragraph.number).where(Paragraph.meeting_id == meeting.id)
    assert set(db_session.scalars(stored)) == {None}


def test_nobody_freezes_a_text_that_has_changed_since_it_was_read(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    actor = cycle.office(world)
    stale_fingerprint = minutes_lock.compute_fingerprint(db_session, cycle.load_minutes_facts(db_session, meeting))
    first = cycle.load_minutes_facts(db_session, meeting).paragraphs[0]
    paragraph_edits.save_paragraph(
        db_session,
        actor=actor,
        meeting=meeting,
        paragraph_id=first.id,
        version=first.version,
        heading=first.heading,
        background="En mening till.",
    )

    with pytest.raises(DomainError) as refused:
        minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting, version=stale_fingerprint)
    assert refused.value.code == "freeze.changed"

    current_fingerprint = minutes_lock.compute_fingerprint(db_session, cycle.load_minutes_facts(db_session, meeting))
    frozen = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting, version=current_fingerprint)
    assert frozen.number == 1


def test_minutes_of_a_meeting_that_is_not_closed_cannot_be_frozen(db_session, world):
    meeting = cycle.create_summoned_meeting(db_session, world)
    open_meeting(db_session, actor=cycle.office(world), meeting=meeting)

    with pytest.raises(DomainError) as refused:
        minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)

    assert refused.value.code == "freeze.not_drafting"


def test_rule_unl_unlocking_voids_the_version_and_the_signatures_and_keeps_the_numbers(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.chair)
    actor = cycle.office(world)

    services.unlock_minutes(db_session, actor=actor, meeting=meeting, reason="Fel datum i § 5")
    db_session.commit()

    assert meeting.state is MeetingState.MINUTES_DRAFTING
    assert queries.find_current_version(db_session, meeting.id) is None
    assert version.void_reason == "Fel datum i § 5"
    assert list_paragraph_numbers(db_session, meeting) == list(range(1, 9))
    assert "Fel datum i § 5" in [entry.details.get("note") for entry in audit_log.list_entries(db_session, meeting)]
    assert len(db_session.scalars(select(Attestation)).all()) == 1

    again = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)
    assert again.number == 2
    assert queries.find_current_version(db_session, meeting.id).attestations == []
    assert again.file_version.document_id == version.file_version.document_id
    assert [voided.number for voided in queries.list_voided_versions(db_session, meeting.id)] == [1]


def test_rule_num_a_paragraph_added_after_unlocking_comes_last_with_the_next_number(db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)
    other, _ = cycle.create_frozen_minutes(db_session, world, date(2016, 12, 9))
    actor = cycle.office(world)
    services.unlock_minutes(db_session, actor=actor, meeting=meeting, reason="En paragraf saknas")
    added = paragraph_edits.add_paragraph(db_session, actor=actor, meeting=meeting, heading="Ny fråga", after_id=None)
    paragraph_edits.save_paragraph(
        db_session,
        actor=actor,
        meeting=meeting,
        paragraph_id=added.id,
        version=added.version_id,
        heading="Ny fråga",
        clauses=["bordlägga ärendet"],
    )

    version = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)

    assert list_paragraph_numbers(db_session, other) == list(range(9, 17))
    assert list_paragraph_numbers(db_session, meeting) == [*range(1, 9), 17]
    assert version.file_version.data["paragrafspann"] == "§§ 1–8, 17"


@pytest.mark.both_databases
def test_nobody_writes_into_minutes_that_are_being_frozen(app, db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    first = cycle.load_minutes_facts(db_session, meeting).paragraphs[0]
    db_session.commit()
    freezing, refused = threading.Event(), []

    def freeze():
        with app.app_context(), db.new_session() as thread_session, db.committing(thread_session):
            minutes_lock.freeze_minutes(thread_session, actor=None, meeting=thread_session.get_one(Meeting, meeting.id))
            freezing.set()
            time_module.sleep(0.2)

    def write():
        freezing.wait()
        with app.app_context(), db.new_session() as thread_session:
            stale = thread_session.get_one(Meeting, meeting.id)
            try:
                paragraph_edits.save_paragraph(
                    thread_session,
                    actor=None,
                    meeting=stale,
                    paragraph_id=first.id,
                    version=first.version,
                    heading="Skrivet för sent",
                )
            except DomainError as error:
                refused.append(error.code)

    threads = [threading.Thread(target=act) for act in (freeze, write)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert refused == ["minutes.not_open"]


@pytest.mark.parametrize(("reason", "code"), [("", "unlock.no_reason"), ("   ", "unlock.no_reason")])
def test_rule_unl_unlocking_needs_a_reason(db_session, world, reason, code):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    with pytest.raises(DomainError) as refused:
        services.unlock_minutes(db_session, actor=None, meeting=meeting, reason=reason)

    assert (refused.value.code, refused.value.field) == (code, "reason")
    assert version.voided_at is None


def test_rule_unl_after_everybody_has_signed_nothing_is_unlocked(db_session, world):
    meeting, version = cycle.create_attested_minutes(db_session, world)

    with pytest.raises(DomainError) as refused:
        services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Ångrar mig")

    assert refused.value.code == "unlock.attested"
    assert version.voided_at is None


def test_rule_unl_a_draft_cannot_be_unlocked(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)

    with pytest.raises(DomainError) as refused:
        services.unlock_minutes(db_session, actor=None, meeting=meeting, reason="Varför inte")

    assert refused.value.code == "unlock.not_frozen"


def test_the_document_is_the_same_bytes_when_it_is_made_twice(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)

    first = minutes_lock.render_minutes(db_session, meeting.held_on, None)
    second = minutes_lock.render_minutes(db_session, meeting.held_on, None)

    assert first.rendered.sha256 == second.rendered.sha256
    assert first.filename == "utkast-protokoll-2016-11-18.docx"
    assert first.rendered.gaps == ()


def test_the_command_line_gives_the_frozen_bytes(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)

    document = minutes_lock.render_minutes(db_session, meeting.held_on, None)

    assert (document.filename, document.rendered.sha256) == ("protokoll-2016-11-18.docx", version.sha256)


def test_frozen_data_records_presence_and_a_decision_that_differs_from_the_proposal(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    actor = cycle.office(world)
    rows = cycle.load_minutes_facts(db_session, meeting)
    vice = next(p for p in rows.attendees if p.person_id == world.vice_chair.person_id)
    presence_changes.add_change(
        db_session,
        actor=actor,
        meeting=meeting,
        attendance_id=vice.id,
        kind=ChangeKind.ARRIVED,
        from_paragraph_id=rows.paragraphs[4].id,
        at=time(10, 15),
    )
    fifth = rows.paragraphs[4]
    paragraph_edits.save_paragraph(
        db_session,
        actor=actor,
        meeting=meeting,
        paragraph_id=fifth.id,
        version=fifth.version,
        heading=fifth.heading,
        background="Tre insatser behöver mer tid.\n- En\n- Två",
        clauses=["förlänga insatsen till och med den 31 maj 2017"],
        dispatch_to="Insatsägarna\nLSG",
    )

    data = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting).file_version.data

    late = next(p for p in data["beslutande"] if p["namn"] == "Ann Edvall")
    assert late["paragrafer"] == "§§ 5–8"
    paragraph_data = data["paragrafer"][4]
    assert paragraph_data["narvaro"] == ["Ann Edvall anländer kl. 10.15, före § 5."]
    assert paragraph_data["bakgrund"] == [
        {"stycke": "Tre insatser behöver mer tid."},
        {"punkt": "En"},
        {"punkt": "Två"},
    ]
    assert paragraph_data["forslag"] == ["förlänga insatsen Aktivitetscoach till och med den 31 mars 2017"]
    assert paragraph_data["forslag_inledning"] == "Styrelsen föreslås besluta"
    assert paragraph_data["expedieras"] == ["Insatsägarna", "LSG"]
    assert data["paragrafer"][3]["forslag"] == []


def test_a_second_click_on_closing_and_locking_changes_nothing(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    form = {"closed_at": time(15), "closed_on": None, "version": "läst före låsningen"}

    close_and_freeze(
        db_session, actor=cycle.office(world), meeting=meeting, without_unsaved=False, without_left_out=False, **form
    )

    assert db_session.scalars(select(MinutesVersion.id)).all() == [version.id]
    assert cycle.load_minutes_facts(db_session, meeting).closed_at == time(14)
