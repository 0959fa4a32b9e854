"""Immediate attestation of a single § (rules IMM, ATT, UNL): services and database."""

from dataclasses import replace
from datetime import date, time

import pytest
from sqlalchemy import select, update

from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.association.register.models import Record
from app.documents.files import services as files
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import WaitingMatter
from app.meetings.minutes import queries, services
from app.meetings.minutes.domain.signatures.immediate_attestation import immediate_problems, list_paragraph_signers
from app.meetings.minutes.domain.terms import Outcome, RecusalGround, SignerRole
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import frozen_versions
from app.meetings.minutes.routes.signatures.immediate_attestation import build_signer_rows
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories import cycle, immediately


def map_attendance_ids_by_person(session, meeting):
    return {p.person_id: p.id for p in cycle.load_minutes_facts(session, meeting).attendees}


def list_record_texts(session, prefix):
    return [text for text in session.scalars(select(Record.content).order_by(Record.id)) if text.startswith(prefix)]


def test_rule_imm_one_paragraph_is_frozen_by_itself_with_its_own_signers(db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)

    paragraph = immediately.get_case_paragraph(db_session, meeting)
    assert (version.paragraph_id, version.number) == (paragraph.id, 1)
    assert [(s.person_id, s.role) for s in version.signers] == [
        (world.chair.person_id, SignerRole.CHAIR),
        (world.director.person_id, SignerRole.SECRETARY),
        (world.board_users[2].person_id, SignerRole.ATTESTER),
    ]
    assert meeting.state is MeetingState.MINUTES_DRAFTING
    assert queries.find_current_version(db_session, meeting.id) is None
    assert [v.id for v in queries.list_immediate_versions(db_session, meeting.id)] == [version.id]
    assert list_record_texts(db_session, "Omedelbart") == [f"Omedelbart justerad {paragraph.label}, låst"]
    content = files.read_content(version.file_version)
    assert content[:2] == b"PK"
    data = version.file_version.data
    assert [row["nummer"] for row in data["paragrafer"]] == [paragraph.label]
    assert data["beslutsforhet"].endswith("beslutsför")
    assert data["beslutande"]


def test_rule_imm_freezing_the_same_paragraph_twice_changes_nothing(db_session, world):
    meeting, version = immediately.create_frozen_paragraph(db_session, world)

    again = minutes_lock.freeze_immediate(db_session, actor=None, meeting=meeting, paragraph_id=version.paragraph_id)

    assert again.id == version.id
    assert len(frozen_versions.list_versions(db_session, meeting.id, version.paragraph_id)) == 1


def test_rule_imm_paragraph_can_be_frozen_during_the_meeting(db_session, world):
    meeting = cycle.create_summoned_meeting(db_session, world)
    actor = cycle.office(world)
    open_meeting(db_session, actor=actor, meeting=meeting, opened_at=time(9, 5))
    rows = map_attendance_ids_by_person(db_session, meeting)
    set_duties(
        db_session,
        actor=actor,
        meeting=meeting,
        chair_id=rows[world.chair.person_id],
        secretary_id=rows[world.director.person_id],
        attester_ids=[rows[world.board_users[2].person_id]],
    )
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    minutes_lock.declare_immediate(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)

    version = minutes_lock.freeze_immediate(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)

    assert meeting.state is MeetingState.IN_SESSION
    assert version.file_version.data["plats_och_tid"].endswith("öppnat kl. 09.05")


def test_rule_imm_freezing_requires_an_elected_attester(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    rows = map_attendance_ids_by_person(db_session, meeting)
    set_duties(
        db_session,
        actor=None,
        meeting=meeting,
        chair_id=rows[world.chair.person_id],
        secretary_id=rows[world.director.person_id],
        is_slip=True,
    )

    with pytest.raises(DomainError) as refusal:
        minutes_lock.freeze_immediate(db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id)

    assert refusal.value.code == "immediate.incomplete"
    facts = cycle.load_minutes_facts(db_session, meeting)
    codes = [problem.code for problem in immediate_problems(facts, facts.at(paragraph.place))]
    assert codes == ["immediate.no_attester"]


def test_rule_imm_a_paragraph_that_was_not_declared_is_not_frozen_by_itself(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)

    with pytest.raises(DomainError) as refusal:
        minutes_lock.freeze_immediate(db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id)

    assert refusal.value.code == "immediate.incomplete"


def test_rule_imm_nobody_freezes_a_text_that_was_changed_since_it_was_read(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    facts = cycle.load_minutes_facts(db_session, meeting)
    context = minutes_lock.build_current_immediate_context(db_session, facts, facts.at(paragraph.place))
    fingerprint = minutes_lock.hash_context(context)
    services.add_clause(db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id, clause="be om en rapport")

    with pytest.raises(DomainError) as refusal:
        minutes_lock.freeze_immediate(
            db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id, version=fingerprint
        )

    assert refusal.value.code == "immediate.changed"


def test_rule_imm_decision_is_registered_on_its_case_once(db_session, world):
    meeting, _version = immediately.create_attested_paragraph(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)

    decision = f"Beslut {paragraph.label}, {world.board.name} {meeting.held_on}"
    assert list_record_texts(db_session, "Beslut") == [decision]
    assert list_record_texts(db_session, "Omedelbart")[-1] == f"Omedelbart justerad {paragraph.label}, justerad"
    log_messages = [e.sentence for e in audit_log.list_entries(db_session, db_session.get(Paragraph, paragraph.id))]
    assert any(
        sentence.startswith("justerade sist. §") and "är omedelbart justerad" in sentence for sentence in log_messages
    )

    minutes_version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    for user in cycle.signers(world):
        immediately.sign(db_session, minutes_version, user)

    assert meeting.state is not MeetingState.FROZEN
    assert list_record_texts(db_session, decision) == [decision]
    assert list_record_texts(db_session, "Protokoll §§")[-1].endswith(", justerat")


def test_rule_imm_full_minutes_repeat_the_text_and_note_the_attestation(db_session, world):
    meeting, version = immediately.create_attested_paragraph(db_session, world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    charter = replace(settings_queries.get_charter(db_session), decision_words="Förbundet beslutar:")
    association_services.change_settings(db_session, actor=None, charter=charter)  # the signed § keeps its lead-in

    minutes_version = minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    row = minutes_version.file_version.data["paragrafer"][paragraph.place - 1]
    immediate_row = version.file_version.data["paragrafer"][0]
    attestation_note = row.pop("omedelbart_justerad")
    assert immediate_row["omedelbart_justerad"] == "Paragrafen justeras omedelbart."
    immediate_row = {name: value for name, value in immediate_row.items() if name != "omedelbart_justerad"}
    assert row == immediate_row
    assert attestation_note.startswith("Paragrafen justeras omedelbart. Den justerades den ")
    assert len(minutes_version.signers) == 3


def test_rule_imm_the_whole_minutes_wait_until_the_paragraph_is_attested(db_session, world):
    meeting, _version = immediately.create_frozen_paragraph(db_session, world)

    with pytest.raises(DomainError) as refusal:
        minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    assert refusal.value.code == "freeze.incomplete"
    assert "alla har inte justerat" in refusal.value.details["reasons"][0]


def test_rule_imm_the_whole_minutes_are_refused_when_the_paragraph_differs(db_session, world):
    meeting, version = immediately.create_attested_paragraph(db_session, world)
    db_session.execute(
        update(Paragraph).where(Paragraph.id == version.paragraph_id).values(heading="Ändrad bakom ryggen")
    )
    db_session.expire_all()

    with pytest.raises(DomainError) as refusal:
        minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    assert "rubriken skiljer sig" in " ".join(refusal.value.details["reasons"])


def test_rule_imm_a_declared_paragraph_that_is_not_frozen_is_pointed_out(db_session, world):
    meeting, _one = immediately.create_immediate_paragraph(db_session, world)

    codes = [
        p.code for p in minutes_lock.list_freezing_problems(db_session, cycle.load_minutes_facts(db_session, meeting))
    ]

    assert "freeze.immediate_not_frozen" in codes


def test_rule_imm_a_tabled_matter_waits_once_the_paragraph_is_attested(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    actor = cycle.office(world)
    paragraph = immediately.get_case_paragraph(db_session, meeting)
    outcomes.set_outcome(
        db_session,
        actor=actor,
        meeting=meeting,
        paragraph_id=paragraph.id,
        outcome=Outcome.TABLED,
        until=date(2016, 12, 9),
    )
    minutes_lock.declare_immediate(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)
    version = minutes_lock.freeze_immediate(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)
    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)

    waiting = select(WaitingMatter.paragraph_id)
    assert list(db_session.scalars(waiting)) == [paragraph.id]
    minutes_version = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)
    for user in cycle.signers(world):
        immediately.sign(db_session, minutes_version, user)
    assert list(db_session.scalars(waiting)) == [paragraph.id]


def test_rule_att_an_attester_who_is_recused_does_not_sign_the_paragraph(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    facts = cycle.load_minutes_facts(db_session, meeting)
    attester = facts.attesters[0]
    presence_changes.recuse(
        db_session,
        actor=None,
        meeting=meeting,
        attendance_id=attester.id,
        from_paragraph_id=paragraph.id,
        to_paragraph_id=paragraph.id,
        ground_kind=RecusalGround.PARTY,
    )
    facts = cycle.load_minutes_facts(db_session, meeting)

    assert [s.role for s in list_paragraph_signers(facts, paragraph.place)] == [SignerRole.CHAIR, SignerRole.SECRETARY]
    codes = [problem.code for problem in immediate_problems(facts, facts.at(paragraph.place))]
    assert codes == ["freeze.nobody_to_attest"]
    data = minutes_lock.build_current_immediate_context(db_session, facts, facts.at(paragraph.place))
    assert [row["namn"] for row in data["javiga"]] == [attester.name]


def test_rule_att_chair_who_is_also_secretary_signs_once(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    facts = cycle.load_minutes_facts(db_session, meeting)
    people = tuple(replace(p, takes_minutes=p.chairs) for p in facts.attendees)
    changed_facts = replace(facts, attendees=people)

    roles = [s.role for s in list_paragraph_signers(changed_facts, paragraph.place)]

    assert roles == [SignerRole.CHAIR, SignerRole.ATTESTER]
    data = minutes_lock.build_current_immediate_context(db_session, changed_facts, changed_facts.at(paragraph.place))
    assert data["underskrifter"][0]["roll"] == "ordförande och sekreterare"


def test_rule_imm_a_paragraph_without_a_case_is_attested_at_once_too(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    actor = cycle.office(world)
    paragraph = next(
        candidate
        for candidate in cycle.load_minutes_facts(db_session, meeting).paragraphs
        if candidate.clauses and candidate.case_id is None
    )
    minutes_lock.declare_immediate(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)
    version = minutes_lock.freeze_immediate(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph.id)

    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)

    assert list_record_texts(db_session, "Beslut") == []
    assert list_record_texts(db_session, "Omedelbart")[-1].endswith(", justerad")


def test_rule_imm_an_extract_holds_one_such_paragraph_at_a_time(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    values = {"actor": None, "meeting": meeting}
    with pytest.raises(DomainError) as refusal:
        services.prepare_extract(db_session, **values, numbers=[paragraph.number])
    assert refusal.value.code == "extract.not_attested"
    version = minutes_lock.freeze_immediate(db_session, actor=None, meeting=meeting, paragraph_id=paragraph.id)
    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)

    for numbers, code in (
        ([paragraph.number, paragraph.number + 1], "extract.one_immediate"),
        ([], "extract.no_paragraphs"),
        ([paragraph.number + 1], "extract.unknown"),
    ):
        with pytest.raises(DomainError) as refusal:
            services.prepare_extract(db_session, **values, numbers=numbers)
        assert (refusal.value.code, refusal.value.field) == (code, "numbers")


def test_rule_att_without_anybody_who_led_it_nobody_signs_as_chair(db_session, world):
    meeting, paragraph = immediately.create_immediate_paragraph(db_session, world)
    facts = cycle.load_minutes_facts(db_session, meeting)
    people = tuple(p for p in facts.attendees if p.takes_minutes)

    roles = [s.role for s in list_paragraph_signers(replace(facts, attendees=people), paragraph.place)]

    assert roles == [SignerRole.SECRETARY]


def test_rule_imm_the_secretary_has_signed_and_the_others_have_attested(db_session, world):
    _, version = immediately.create_attested_paragraph(db_session, world)

    assert [row["state"].split()[0] for row in build_signer_rows(version)] == ["Justerat", "Undertecknat", "Justerat"]
