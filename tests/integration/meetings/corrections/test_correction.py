"""Corrections (rättelser) of attested minutes: services and database (rule UNL, FL 36 §)."""

import hashlib
import threading
from datetime import timedelta

import pytest
from sqlalchemy import delete, insert, select, update
from sqlalchemy.exc import DBAPIError

from app.association.organisation.models import Seat
from app.association.register.domain.records import Confidentiality
from app.association.register.models import Record
from app.association.register.services import marks as register_marks
from app.documents.files import services as files
from app.documents.sealing.models import PdfExport
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, db
from app.meetings.agenda.models import Meeting, WaitingMatter
from app.meetings.agenda.services.items.waiting_matters import take_up_matter
from app.meetings.corrections import queries
from app.meetings.corrections.domain.correction import CorrectionRequest, validate_text_correction
from app.meetings.corrections.models import Correction, CorrectionProposal
from app.meetings.corrections.services import drafts, registration, signatures, signers
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.services.attendance import presence_changes
from tests.factories import cycle, immediately
from tests.factories.deciding import mark_secret
from tests.factories.meetings import create_meeting
from tests.factories.people import PASSWORD, actor_for
from tests.support.second_factor import build_signing_credentials
from tests.unit.meetings.minutes.matters import grant

CORRECTION = CorrectionRequest.of("tre insatser", "en insats", "Rubriken blev fel när det skrevs.")


def chair(world):
    return world.actor(world.chair, Role.CHAIR)


def get_paragraph_number(session, meeting):
    return immediately.get_case_paragraph(session, meeting).number


def prepare_correction(session, world, meeting, correction=CORRECTION):
    return drafts.prepare_correction(
        session, actor=chair(world), meeting=meeting, number=get_paragraph_number(session, meeting), request=correction
    )


def sign_correction(session, world, meeting, correction=CORRECTION, **values):
    return signatures.sign_correction(
        session,
        **{
            "actor": chair(world),
            "meeting": meeting,
            "number": get_paragraph_number(session, meeting),
            "request": correction,
            "sha256": prepare_correction(session, world, meeting, correction).sha256,
            "credentials": build_signing_credentials(session, world.chair, PASSWORD),
            **values,
        },
    )


def is_refused(session, statement) -> bool:
    """Return whether the database refuses a statement that bypasses the services."""
    savepoint = session.begin_nested()
    try:
        session.execute(statement)
        session.flush()
    except DBAPIError:
        savepoint.rollback()
        return True
    savepoint.rollback()
    return False


def test_rule_unl_a_rattelse_is_a_signed_note_and_the_attested_bytes_stay(db_session, world):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    before = files.read_content(version.file_version)

    correction = sign_correction(db_session, world, meeting)

    assert (correction.number, correction.was, correction.should_be) == (1, CORRECTION.was, CORRECTION.should_be)
    assert correction.made_by == f"{world.chair.person.name}, ordförande"
    assert correction.assurance.startswith("password_")
    content = files.read_content(correction.file_version)
    assert hashlib.sha256(content).hexdigest() == correction.sha256
    current_version = minutes.find_current_version(db_session, meeting.id)
    assert (current_version.id, current_version.sha256) == (version.id, hashlib.sha256(before).hexdigest())
    assert files.read_content(current_version.file_version) == before
    assert correction.minutes_version_id == version.id
    label = immediately.get_case_paragraph(db_session, meeting).label
    log_messages = [entry.sentence for entry in audit_log.list_entries(db_session, meeting)]
    assert f"rättade {label}: ”{CORRECTION.was}” ska vara ”{CORRECTION.should_be}”" in log_messages


def test_rule_unl_a_rattelse_is_registered_on_both_cases_and_its_seal_is_asked_for(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    correction = sign_correction(db_session, world, meeting)

    paragraph = immediately.get_case_paragraph(db_session, meeting)
    content = f"Rättelse 1 av {paragraph.label} den 2016-11-18"
    cases = list(db_session.scalars(select(Record.case_id).where(Record.content == content)))
    assert sorted(cases) == sorted([meeting.case_id, paragraph.case_id])
    sealed = select(PdfExport.sealed).where(PdfExport.source_id == correction.file_version_id)
    assert list(db_session.scalars(sealed)) == [True]


def test_rule_unl_a_second_rattelse_gets_the_next_number(db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    sign_correction(db_session, world, meeting)
    clock.move(minutes=2)

    second = sign_correction(
        db_session, world, meeting, CorrectionRequest.of("Förlängning", "Förlängningen", "Stavfel.")
    )

    assert second.number == 2
    rows = queries.list_meeting_corrections(db_session, meeting.id)
    assert [row.number for row in rows] == [1, 2]
    by_paragraph = queries.map_corrections_by_paragraph(db_session, [second.paragraph_id, 0])
    assert [row.number for row in by_paragraph[second.paragraph_id]] == [1, 2]
    assert queries.map_corrections_by_paragraph(db_session, []) == {}
    assert queries.get_correction(db_session, meeting_id=meeting.id, number=2).id == second.id
    with pytest.raises(NotFound):
        queries.get_correction(db_session, meeting_id=meeting.id, number=3)


def test_rule_unl_one_person_does_not_correct_an_att_sats(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    waiting = sign_correction(db_session, world, meeting, CorrectionRequest.of("31 mars", "31 maj", "Fel dag."))

    assert signers.list_awaited_roles(waiting) == ["attester"]
    assert queries.list_meeting_corrections(db_session, meeting.id) == []


def test_rule_unl_director_signs_a_correction_as_director(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    actor = world.actor(world.director, Role.DIRECTOR)
    number = get_paragraph_number(db_session, meeting)
    draft = drafts.prepare_correction(db_session, actor=actor, meeting=meeting, number=number, request=CORRECTION)

    assert draft.context["underskrift"]["roll"] == "förbundschef"
    again = drafts.prepare_correction(db_session, actor=actor, meeting=meeting, number=number, request=CORRECTION)
    assert again.sha256 == draft.sha256  # what is shown is what is signed


def test_rule_k12_recused_chair_cannot_correct_the_paragraph(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    facts, paragraph = (
        cycle.load_minutes_facts(db_session, meeting),
        immediately.get_case_paragraph(db_session, meeting),
    )
    presence_changes.recuse(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        attendance_id=facts.chair.id,
        from_paragraph_id=paragraph.id,
        to_paragraph_id=paragraph.id,
    )
    version = cycle.freeze_and_sign(db_session, world, meeting)
    (vice,) = version.waiting
    acting_chair = next(user for user in world.board_users if user.person_id == vice.person_id)
    cycle.sign(db_session, meeting, version, acting_chair)

    with pytest.raises(DomainError, match=r"correction\.recused"):
        prepare_correction(db_session, world, meeting)
    correctors = signers.map_correctors(db_session, meeting, get_paragraph_number(db_session, meeting))
    assert [seat.person_id for seat, role in correctors.items() if role == "chair"] == [vice.person_id]


def test_rule_unl_nothing_is_corrected_before_everybody_has_signed(db_session, world):
    meeting, _ = cycle.create_frozen_minutes(db_session, world)

    with pytest.raises(DomainError) as refusal:
        prepare_correction(db_session, world, meeting)

    assert refusal.value.code == "correction.not_attested"
    with pytest.raises(NotFound):
        signers.get_attested_paragraph(db_session, meeting, 999)


def test_rule_unl_a_paragraph_attested_at_once_is_corrected_before_the_whole_minutes(db_session, world):
    meeting, version = immediately.create_attested_paragraph(db_session, world)

    correction = sign_correction(db_session, world, meeting)

    assert correction.minutes_version_id == version.id


def test_rule_unl_text_that_the_paragraph_does_not_say_is_not_corrected(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    with pytest.raises(DomainError) as refusal:
        prepare_correction(db_session, world, meeting, CorrectionRequest.of("något annat", "x", "y"))

    assert refusal.value.code == "correction.not_said"


def test_rule_unl_nobody_signs_another_rattelse_than_was_read(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    with pytest.raises(DomainError) as refusal:
        sign_correction(db_session, world, meeting, sha256="0" * 64)

    assert refusal.value.code == "correction.changed"


def test_rule_unl_a_rattelse_needs_strong_login(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    wrong = {**build_signing_credentials(db_session, world.chair, PASSWORD), "password": "fel"}

    with pytest.raises(DomainError) as refusal:
        sign_correction(db_session, world, meeting, credentials=wrong)

    assert refusal.value.code == "accounts.wrong_password"
    assert queries.list_meeting_corrections(db_session, meeting.id) == []


def test_rule_unl_an_extract_made_afterwards_holds_the_rattelse(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    number = get_paragraph_number(db_session, meeting)
    values = {"actor": cycle.office(world), "meeting": meeting}
    _, before = minutes_services.prepare_extract(db_session, **values, numbers=[number])
    assert before["rattelser"] == []

    sign_correction(db_session, world, meeting)

    _, after = minutes_services.prepare_extract(db_session, **values, numbers=[number])
    assert "ska rätteligen vara ”en insats”" in after["rattelser"][0]
    _, other = minutes_services.prepare_extract(db_session, **values, numbers=[number - 1])
    assert other["rattelser"] == []


def build_insert(correction: Correction, **values):
    columns = {c.name: getattr(correction, c.name) for c in Correction.__table__.columns}
    del columns["id"]
    return insert(Correction).values({**columns, "number": 2, **values})


@pytest.mark.both_databases
def test_rule_unl_the_database_keeps_a_rattelse_as_it_was_signed(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    correction = sign_correction(db_session, world, meeting)

    assert is_refused(db_session, update(Correction).values(should_be="annat"))
    assert is_refused(db_session, delete(Correction))
    assert is_refused(db_session, build_insert(correction, number=1))
    assert is_refused(db_session, build_insert(correction, was=""))
    assert is_refused(db_session, build_insert(correction, should_be=correction.was))
    assert not is_refused(db_session, build_insert(correction))


@pytest.mark.both_databases
def test_rule_unl_the_database_takes_no_rattelse_of_minutes_that_are_not_attested(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    correction = sign_correction(db_session, world, meeting)
    other, version = cycle.create_frozen_minutes(db_session, world, cycle.HELD + timedelta(days=1))
    other_paragraph = immediately.get_case_paragraph(db_session, other)
    unattested_ids = {"meeting_id": other.id, "paragraph_id": other_paragraph.id, "minutes_version_id": version.id}

    assert is_refused(db_session, build_insert(correction, **unattested_ids))
    assert is_refused(db_session, build_insert(correction, paragraph_id=other_paragraph.id))
    assert is_refused(db_session, build_insert(correction, meeting_id=other.id))
    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)
    assert not is_refused(db_session, build_insert(correction, **unattested_ids))


def test_rule_unl_verification_reports_a_tampered_correction_file(app, db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    correction = sign_correction(db_session, world, meeting)
    assert registration.verify_corrections(db_session)[0].findings == ()

    folder = app.extensions["settings"].storage_dir
    (folder / correction.sha256[:2] / correction.sha256).write_bytes(b"something else")

    findings = registration.verify_corrections(db_session)[0].findings
    assert [finding.place for finding in findings] == [f"correction {correction.id}"]


@pytest.mark.both_databases
def test_rule_unl_second_of_two_concurrent_corrections_is_refused(app, db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    number, meeting_id = get_paragraph_number(db_session, meeting), meeting.id
    people = [world.chair, world.director]
    attempts = []
    for user in people:
        actor = world.actor(user, Role.DIRECTOR)
        draft = drafts.prepare_correction(db_session, actor=actor, meeting=meeting, number=number, request=CORRECTION)
        attempts.append((actor, draft.sha256, build_signing_credentials(db_session, user, PASSWORD)))
    db_session.commit()
    barrier, codes = threading.Barrier(2), []

    def run(actor, sha256, proof):
        with app.app_context(), db.new_session() as thread_session:
            barrier.wait()
            try:
                with db.committing(thread_session):
                    signatures.sign_correction(
                        thread_session,
                        actor=actor,
                        meeting=thread_session.get_one(Meeting, meeting_id),
                        number=number,
                        request=CORRECTION,
                        sha256=sha256,
                        credentials=proof,
                    )
            except DomainError as error:
                codes.append(error.code)

    threads = [threading.Thread(target=run, args=thread_args) for thread_args in attempts]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    assert codes == ["correction.changed"]
    assert [row.number for row in queries.list_meeting_corrections(db_session, meeting_id)] == [1]
    assert kernel_clock.today() == cycle.AFTERNOON.date()


OF_DECISION = CorrectionRequest.of("31 mars", "31 maj", "Fel dag.")


def countersign_as_attester(session, world, meeting, sha256):
    attester = cycle.signers(world)[2]
    return signatures.countersign_correction(
        session,
        actor=actor_for(attester),
        meeting=meeting,
        number=get_paragraph_number(session, meeting),
        sha256=sha256,
        credentials=build_signing_credentials(session, attester, PASSWORD),
    )


def test_rule_unl_no_rattelse_is_begun_of_a_ruling_that_is_not_there_or_without_two_signers(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)

    with pytest.raises(DomainError, match=r"decision\.no_matter"):
        prepare_correction(db_session, world, meeting, CorrectionRequest("", "", "Fel belopp.", grant(400)))

    for seat in db_session.scalars(select(Seat).where(Seat.body_id == meeting.body_id, Seat.role != "chair")):
        seat.valid_to = cycle.HELD
    with pytest.raises(DomainError, match=r"correction\.nobody_signs"):
        prepare_correction(db_session, world, meeting, OF_DECISION)


def test_rule_unl_a_waiting_rattelse_survives_a_second_click_and_gives_way_to_another(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    first = sign_correction(db_session, world, meeting, OF_DECISION)

    assert sign_correction(db_session, world, meeting, OF_DECISION) is first
    assert (len(first.signatures), first.closed_at) == (1, None)

    second = sign_correction(db_session, world, meeting, CorrectionRequest.of("31 mars", "30 juni", "Fel dag."))

    assert (first.closed_at, first.correction_id) == (kernel_clock.now(), None)
    assert queries.find_open_proposal(db_session, first.paragraph_id) is second
    with pytest.raises(DomainError, match=r"correction\.changed"):
        countersign_as_attester(db_session, world, meeting, first.sha256)


def test_rule_unl_a_rattelse_that_no_longer_reads_as_it_was_signed_gets_no_signature(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    signed = prepare_correction(db_session, world, meeting, OF_DECISION)
    texts = {"was": OF_DECISION.was, "should_be": "30 juni", "reason": OF_DECISION.reason}
    proposal = CorrectionProposal(paragraph_id=signed.paragraph.id, ruling={}, sha256=signed.sha256, **texts)
    db_session.add(proposal)

    with pytest.raises(DomainError, match=r"correction\.overtaken"):
        countersign_as_attester(db_session, world, meeting, signed.sha256)

    assert proposal.signatures == []


def test_rule_o3_a_rattelse_in_a_secret_case_is_reported_to_the_board_without_its_words(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    proposal = sign_correction(db_session, world, meeting, OF_DECISION)
    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", cycle.HELD)
    register_marks.mark_case(db_session, actor=None, case_id=proposal.paragraph.case_id, mark=mark)

    correction = countersign_as_attester(db_session, world, meeting, proposal.sha256)

    reported = db_session.scalars(select(WaitingMatter).filter_by(correction_id=correction.id)).one()
    assert reported.told == f"gjord den 2016-11-21 av {correction.made_by}"


def test_rule_o3_the_agenda_names_a_secret_rattelse_by_its_paragraph_alone(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    proposal = sign_correction(db_session, world, meeting, OF_DECISION)
    correction = countersign_as_attester(db_session, world, meeting, proposal.sha256)
    mark_secret(db_session, proposal.paragraph.case_id)
    matter = db_session.scalars(select(WaitingMatter).filter_by(correction_id=correction.id)).one()

    item = take_up_matter(db_session, actor=None, meeting=create_meeting(db_session, world), waiting_id=matter.id)

    assert item.background.blocks == [
        {"punkt": f"Rättelse av § {proposal.paragraph.number} den 2016-11-18, som läses efter inloggning"}
    ]


def test_rule_unl_a_rattelse_does_not_move_a_paragraph_to_another_case():
    row = {"nummer": "§ 5", "rubrik": "Inköp", "dnr": "2016-14"}

    with pytest.raises(DomainError, match=r"correction\.of_case"):
        validate_text_correction(CorrectionRequest("2016-14", "2016-15", "Fel ärende."), row)
