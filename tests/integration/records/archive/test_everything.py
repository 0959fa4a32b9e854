"""A package with all there can be: a § attested at once, a rättelse, paper, per capsulam."""

from datetime import UTC, date, datetime

import pytest
from lxml import etree

from app.association.organisation.models import Setting
from app.decisions.notice_board import queries as notice_queries
from app.decisions.notice_board.services import postings
from app.decisions.per_capsulam import services as per_capsulam
from app.decisions.per_capsulam.domain import FormAnswer, MatterAnswer
from app.decisions.per_capsulam.services import QuestionFacts
from app.documents.files import services as files
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services import drafts, signatures
from app.meetings.minutes import services as minutes
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.signing import services as signing
from app.meetings.signing.queries import find_attested_document
from app.records.archive import services
from app.records.archive.services.papers import list_bundles
from tests.factories import cycle, immediately
from tests.factories.people import PASSWORD, actor_for, create_member_boards
from tests.integration.records.archive.conftest import make_pdfs
from tests.support import tampering
from tests.support.second_factor import build_signing_credentials, code_for

E = "{https://DILCIS.eu/XML/ERMS}"
CORRECTION = CorrectionRequest.of("tre insatser", "en insats", "Rubriken blev fel när det skrevs.")
PNG = b"\x89PNG\r\n\x1a\n" + b"\0" * 20


def correct_paragraph(session, world, meeting):
    chair = world.actor(world.chair, Role.CHAIR)
    number = immediately.get_case_paragraph(session, meeting).number
    prepared = drafts.prepare_correction(session, actor=chair, meeting=meeting, number=number, request=CORRECTION)
    return signatures.sign_correction(
        session,
        actor=chair,
        meeting=meeting,
        number=number,
        request=CORRECTION,
        sha256=prepared.sha256,
        credentials=build_signing_credentials(session, world.chair, PASSWORD),
    )


def sign_on_paper(session, world, meeting, version):
    """Register each signer's signature on a scanned page of its own."""
    for number, user in enumerate(cycle.signers(world)):
        signing.register_paper(
            session,
            actor=cycle.office(world),
            version_id=version.id,
            person_ids=[user.person_id],
            attested_on=kernel_clock.today(),
            filename="sida.png",
            content=PNG + bytes([number]),
            sha256=version.sha256,
        )


def decide_per_capsulam(session, world):
    session.add(Setting(name="per_capsulam", value=True, changed_at=kernel_clock.now()))
    session.flush()
    facts = QuestionFacts(
        heading="Medfinansiering av föräldrakurs",
        reason="Kommunen behöver besked.",
        clauses=["att bevilja 180 000 kr"],
        deadline=date(2016, 11, 28),
        considered=True,
    )
    actor = cycle.office(world)
    decision = per_capsulam.create_question(session, actor=actor, facts=facts)
    per_capsulam.send_question(session, actor=actor, decision_id=decision.id, nobody_recused=True)
    users = {user.person_id: user for user in world.board_users} | {world.chair.person_id: world.chair}
    for voter in decision.voters:
        user = users[voter.person_id]
        per_capsulam.record_answer(
            session,
            actor=actor_for(user),
            decision_id=decision.id,
            form=FormAnswer.YES,
            matter=MatterAnswer.YES,
            password=PASSWORD,
            code=code_for(session, user),
        )


@pytest.fixture
def year(db_session, world):
    meeting, _ = immediately.create_attested_paragraph(db_session, world)
    version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    sign_on_paper(db_session, world, meeting, version)
    board_ids = [board.id for board in create_member_boards(db_session, world)]
    for attested in notice_queries.list_attested_versions(db_session, meeting.id):
        postings.register_postings(
            db_session,
            actor=None,
            meeting_id=meeting.id,
            board_ids=board_ids,
            posted_on=kernel_clock.today(),
            paragraph_id=attested.paragraph_id,
        )
    correct_paragraph(db_session, world, meeting)
    decide_per_capsulam(db_session, world)
    db_session.commit()
    make_pdfs(db_session, list_bundles(db_session, 2016))
    return meeting


@pytest.mark.slow
def test_package_contains_every_kind_of_document(db_session, year, tmp_path):
    exported = services.export_package(db_session, year=2016, out=tmp_path)

    assert services.verify_package(exported.path) == []
    meeting_aggregation, per_capsulam_aggregation = exported.package.aggregations
    kinds = [str(record.kind) for record in meeting_aggregation.records]
    assert kinds[:3] == ["Protokoll", "Omedelbart justerad paragraf", "Rättelse"]
    assert set(kinds[3:]) == {"Bevis om anslag"}
    assert len(kinds) >= 5  # a notice of the §, and one of the minutes
    names = [file.path.rpartition("/")[2] for file in meeting_aggregation.records[0].files]
    assert names == [
        "arkivexemplar.pdf",
        "original.docx",
        "med-underskrifter.docx",
        "skannad-sida-1.png",
        "skannad-sida-2.png",
        "skannad-sida-3.png",
    ]
    assert (meeting_aggregation.records[0].e_signed, meeting_aggregation.records[1].e_signed) == (False, True)
    assert per_capsulam_aggregation.records[0].title.startswith("Per capsulam 1/2016: Medfinansiering")
    root = etree.parse(str(exported.path / "metadata/descriptive/erms.xml")).getroot()
    [relation] = root.iter(f"{E}relation")
    immediate_record = meeting_aggregation.records[1]
    assert relation.text in {immediate_record.identifier, meeting_aggregation.records[0].identifier}
    assert "Stod: tre insatser" in [note.text for note in root.iter(f"{E}note")]
    assert "Beslut per capsulam" in (exported.path / "index.html").read_text()


def test_other_years_documents_are_excluded(db_session, year):
    assert list_bundles(db_session, 2017) == []


def test_external_signature_files_are_archived_with_the_minutes(db_session, world):
    _, version = cycle.create_frozen_minutes(db_session, world)
    for number, user in enumerate(cycle.signers(world)):
        evidence = files.store(
            db_session,
            actor=None,
            kind="underskrift",
            title="Underskrift",
            filename="underskrift.xml",
            media_type="application/xml",
            content=f"<underskrift nummer='{number}'/>".encode(),
        )
        db_session.flush()
        minutes.sign_version(
            db_session,
            actor=None,
            version_id=version.id,
            person_id=user.person_id,
            sha256=version.sha256,
            proof=minutes.Proof(AttestationMethod.REMOTE, kernel_clock.today(), evidence_id=evidence.id),
        )

    [bundle] = list_bundles(db_session, 2016)

    assert [other.name for other in bundle.papers[0].others] == [
        "original",
        "med-underskrifter",
        "underskrift-1",
        "underskrift-2",
        "underskrift-3",
    ]


def test_missing_signed_document_is_generated_for_old_minutes(db_session, world, monkeypatch):
    _, version = cycle.create_attested_minutes(db_session, world)
    db_session.commit()
    tampering.execute(db_session, "DELETE FROM attested_document")
    [bundle] = list_bundles(db_session, 2016)
    assert [other.name for other in bundle.papers[0].others] == ["original"]
    monkeypatch.setenv("PATH", "")  # no LibreOffice
    db_session.commit()

    services.generate_missing_pdfs(2016)

    db_session.expire_all()
    assert find_attested_document(db_session, version.id) is not None


def test_a_correction_is_dated_by_the_swedish_day(db_session, world, clock):
    meeting, _ = immediately.create_attested_paragraph(db_session, world)
    clock.stop(datetime(2016, 11, 21, 23, 30, tzinfo=UTC))
    correct_paragraph(db_session, world, meeting)

    [bundle] = list_bundles(db_session, 2016)

    days = [paper.decided_on for paper in bundle.papers if paper.title == "Rättelse 1"]
    assert days == [date(2016, 11, 22)]
