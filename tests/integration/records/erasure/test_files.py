"""A certificate that was sent in with something else goes from every place that it reached."""

import pytest
from sqlalchemy import select

from app.documents.files import services as files
from app.documents.files.domain import ERASED_TITLE, PDF
from app.documents.files.models import PdfCopy
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.screening.services.scan_job import scan_next_file
from app.funding.applications import queries as applications
from app.funding.applying.services import drafts, submissions
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import requests
from app.funding.reports.domain.questions import is_prose
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import JobState
from app.kernel.database import audit_chain, wordings
from app.kernel.database.storage import get_storage
from app.kernel.mail import outbox
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.packets import services as packets
from app.meetings.packets.models import Packet
from app.records.erasure import queries, services
from app.records.erasure.domain.grounds import Ground, GroundKind, Protection
from tests.factories import cycle, economy, meetings
from tests.factories import reports as report_factories
from tests.factories.applications import create_application
from tests.factories.people import PASSWORD, actor_for, create_login, create_person
from tests.integration.records.erasure.conftest import CERTIFICATE, DIAGNOSIS, FILENAME, GROUND, NAME, TITLE
from tests.support import traces
from tests.support.second_factor import build_signing_credentials

UPLOAD = {"filename": FILENAME, "content": CERTIFICATE, "title": TITLE}


def erase(session, office, actor, file, ground=GROUND):
    """Seal, look at both pages and erase; returns the record that held the file."""
    audit_chain.seal_new_rows(session)
    record = queries.list_holding_records(session, file.id)[0]
    case_url = f"/diarium/{record.case_id}"
    assert office.get(f"{case_url}/handling/{record.serial}/gallra").status_code == 200
    assert office.get(f"{case_url}/fil/{file.id}/gallra").status_code == 200
    services.erase_file(session, actor=actor, record_id=record.id, file_version_id=file.id, ground=ground)
    session.commit()
    return record


@pytest.mark.both_databases
def test_attachment_is_erased_from_a_submitted_application_and_its_word_file(db_session, office, world, director):
    user = create_login(db_session, create_person(db_session, email="asa@sokande.example"))
    applicant = actor_for(user, (Role.APPLICANT, None))
    application = create_application(db_session, applicant=user.person)
    draft_args = {"actor": applicant, "application_id": application.id}
    certificate = drafts.add_file(db_session, **draft_args, **UPLOAD)
    budget = drafts.add_file(db_session, **draft_args, filename="Budget.txt", content=b"100 kr")
    submission = submissions.submit_application(db_session, **draft_args)
    receipt, answers = submission.sha256, submission.content["sections"]
    meeting = meetings.create_meeting(db_session, world)
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Ansökan")
    papers = [("Ansökan", submission.file_version_id, "")]
    annex_files.attach_stored_files(db_session, actor=director, meeting=meeting, item_id=item.id, papers=papers)
    summons = meetings.send_summons(db_session, world, meeting)
    db_session.commit()
    assert {"application_submission.content", "word files"} <= traces.find_traces(NAME)

    erase(db_session, office, director, certificate.file_version)

    traces.assert_erased(NAME, DIAGNOSIS)
    assert (submission.sha256, submission.content["sections"]) == (receipt, answers)
    annex_titles = [annex["titel"] for annex in submission.file_version.data["bilagor"]]
    assert annex_titles == [ERASED_TITLE, "Budget"]
    summons_annexes = [annex for item in summons.data["arenden"] for annex in item["bilagor"]]
    assert [annex["sha256"] for annex in summons_annexes] == [submission.file_version.sha256]
    assert applications.list_submitted_attachments(db_session, submission) == [certificate, budget]
    assert office.get(f"/ansokningar/{application.id}").status_code == 200
    erase(db_session, office, director, budget.file_version)  # the same rows a second time
    assert traces.verify_audit() == []


@pytest.mark.both_databases
def test_annex_is_erased_from_summons_packet_copies_and_emails(db_session, office, world, director):
    meeting = meetings.create_seed_meeting(db_session, world)
    upload = UPLOAD | {"content": CERTIFICATE + b" 19121212-1212"}
    annex = annex_files.add_annex(db_session, actor=director, meeting=meeting, item_id=None, **upload)
    file = annex.file_version
    db_session.commit()
    while scan_next_file():
        pass
    findings = screening_queries.list_file_findings(db_session, {file.sha256: TITLE})
    screening.approve_findings(db_session, actor=director, findings=findings, reason="Behövs")
    meetings.send_summons(db_session, world, meeting)
    # What LibreOffice and the worker would have made of it.
    pdf = b"%PDF-1.4 " + CERTIFICATE
    db_session.add(PdfCopy(source_sha256=file.sha256, pdf_sha256=get_storage().put(pdf + b"copy")))
    packet = packets.request_packet(db_session, actor=director, meeting=meeting)
    names = {"kind": "handlingspaket", "title": "Paket", "filename": "Paket.pdf", "media_type": PDF}
    stored = files.store(db_session, actor=None, content=pdf, **names)
    packet.state, packet.file_version, packet.finished_at = JobState.DONE, stored, stored.created_at
    outbox.queue_mail(
        db_session,
        recipient="ledamot@example.org",
        heading="Handlingar",
        body="Se bilagorna.",
        subject_type="meeting",
        subject_id=meeting.id,
        attachments=[outbox.to_attachment(file), outbox.to_attachment(stored)],
    )
    db_session.commit()
    assert {"release.found_in", "file_version.data"} <= traces.find_traces(NAME)

    record = erase(db_session, office, director, file)

    traces.assert_erased(NAME, DIAGNOSIS, "121212")
    assert db_session.scalars(select(Packet)).all() == []
    assert queries.plan_record_erasure(db_session, record).protection is Protection.MEETING_AHEAD
    assert office.get(f"/sammantraden/{meeting.day.slug}/bilaga/1").status_code == 200


def test_attachment_is_erased_but_its_payment_request_is_kept_seven_years(db_session, office, world, director, clock):
    initiative, owner = economy.create_financed_initiative(db_session, world)
    clock.stop("2017-04-10T10:00")
    actor = actor_for(owner, (Role.APPLICANT, None))
    request_values = RequestContent({economy.STAFF: 1_000_000}, "Löner", "Bankgiro", "670-6600", "Gunvor Hedlund")
    request = requests.save_request(
        db_session,
        actor=actor,
        initiative=initiative,
        version=0,
        content_entered=request_values,
        uploads=[(FILENAME, CERTIFICATE)],
    )
    db_session.flush()
    requests.submit_request(db_session, actor=actor, row=request, version=request.version_id)
    file = request.files[0].file_version
    record = queries.list_holding_records(db_session, file.id)[0]
    erase_args = {"actor": director, "record_id": record.id}
    by_plan = Ground(GroundKind.PLAN, "Rekvisitioner")

    with pytest.raises(DomainError, match="bookkeeping_by_plan"):
        services.erase_file(db_session, file_version_id=file.id, ground=by_plan, **erase_args)
    services.erase_file(db_session, file_version_id=file.id, ground=GROUND, **erase_args)
    db_session.commit()

    traces.assert_erased(NAME, DIAGNOSIS)
    clock.stop("2024-12-31T23:00")
    assert queries.plan_record_erasure(db_session, record).protection is Protection.BOOKKEEPING
    clock.stop("2025-01-01T00:00")
    services.erase_record(db_session, ground=by_plan, **erase_args)
    assert (request.file_version.is_erased, request.ore) == (True, 1_000_000)


def test_a_report_loses_its_running_text_and_keeps_its_figures(db_session, office, director, monkeypatch):
    initiative = report_factories.create_initiative(db_session, director, year=2016)
    invented = report_factories.invented
    monkeypatch.setattr(
        report_factories,
        "invented",
        lambda sheet: {
            name: f"{NAME} har {DIAGNOSIS}" if is_prose(name) and "-result" not in name else value
            for name, value in (
                dict.fromkeys(sheet.texts) | {f"{key}-comment": "" for key in sheet.goals} | invented(sheet)
            ).items()
        },
    )
    report = report_factories.send_report(db_session, director, initiative)
    version = report.versions[-1]
    participants = version.file_version.data["deltagare"]
    replaced = wordings.Text("events", "Viktiga händelser", f"Tidigare stod här att {NAME} har {DIAGNOSIS}")
    wordings.keep(db_session, wordings.Owner("progress_report", report.id), [replaced], user_id=None)
    db_session.commit()
    assert {"goal.comment", "report_version.answers", "earlier_wording.words"} <= traces.find_traces(NAME)

    erase(db_session, office, director, version.file_version)

    traces.assert_erased(NAME, DIAGNOSIS)
    assert version.file_version.data["deltagare"] == participants
    assert office.get(f"/insatser/{initiative.id}/rapporter/{report.number}").status_code == 200


def test_an_annex_that_came_after_the_summons_is_erased_from_the_meetings_case(
    db_session, office, world, director, letter
):
    meeting = cycle.create_summoned_meeting(db_session, world)
    late = {"filename": "Sent intyg.txt", "content": b"Eftersand uppgift"}
    annex = annex_files.add_annex(db_session, actor=director, meeting=meeting, item_id=None, **late)
    cycle.open_with_duties(db_session, world, meeting)
    url = f"/diarium/{meeting.case_id}/fil/{annex.file_version_id}/gallra"
    answers = {"kind": "not_a_record", "reference": "Fel fil"}
    answers |= build_signing_credentials(db_session, world.director, PASSWORD)

    links = office.get(f"/diarium/{meeting.case_id}/handling/1/gallra").tree.iter("a")
    assert url in {link.get("href") for link in links}
    other_case_url = f"/diarium/{letter.case_id}/fil/{annex.file_version_id}/gallra"
    assert office.post(other_case_url, data=answers).status_code == 404
    assert office.post(url, data=answers).status_code == 303
    db_session.commit()
    traces.assert_erased("Sent intyg", "Eftersand")
