"""Both checks of typed text and file names, in the e-mail that the markers of erasure do not cause.

``records/erasure/markers`` shows that every other field passes the same function, and that its page can answer.
"""

from datetime import date
from io import BytesIO

import pytest

from app.association.outgoing.services import check_typed_text
from app.association.register.services import cases as register_cases
from app.documents.files import services as files
from app.funding.applications.notifications import screen_attachment
from app.kernel.core.errors import DomainError
from app.kernel.mail import review
from app.meetings.agenda.services.meeting import change_notices
from app.meetings.minutes.services.locking import minutes_lock
from app.records.record_requests import services as requests
from app.records.record_requests.domain import Answer, Delivery, Outcome, Upload
from app.records.record_requests.services import answers
from app.reporting.annual_report.services import dispatch, drafts
from tests.factories import cycle, meetings, office_files, saved_mail
from tests.factories import year_documents as years
from tests.factories.applications import create_application
from tests.integration.documents.secret_text.test_copies import SECRET, Desk
from tests.integration.meetings.agenda.test_replies import edit_meeting
from tests.integration.site.search.test_files import run_worker
from tests.support.emails import build_eml

NUMBER = "19811228-9874"
REFUSALS = {f"Det gäller {NUMBER}": "outgoing.personal_number", SECRET: "outgoing.needs_review"}
NAMES = [f"Brev om {NUMBER}", SECRET]


def mark_secret(session, world):
    desk = Desk(session, world)
    desk.mark()
    return desk


def test_the_words_are_asked_about_when_the_number_has_been_removed(db_session, world, director):
    desk = Desk(db_session, world)
    typed = f"Tuva Rönnqvist ({NUMBER}) har diskbråck och panikångest"
    case = desk.run(register_cases.open_case, heading="Brev")
    message = build_eml(f"Hej!\n{typed}.", date="10 Nov 2016 10:00 +0100")
    desk.mark(saved_mail.register(db_session, director, message, case.id))
    run_worker(db_session)
    shortened = typed.replace(f" ({NUMBER})", "")

    with pytest.raises(DomainError) as refusal:
        check_typed_text(db_session, desk.record, subject="Till gruppen", text=typed)
    with pytest.raises(review.UnreviewedTextError) as question:
        check_typed_text(db_session, desk.record, subject="Till gruppen", text=shortened)

    assert (refusal.value.code, refusal.value.field) == ("outgoing.personal_number", "text")
    (finding,) = question.value.findings.values()
    assert finding.text.startswith(f"”{shortened}”")


def test_an_answer_holds_for_the_same_words_about_the_same_row(db_session, world, director):
    desk = mark_secret(db_session, world)
    first, second = desk.register("Brev"), desk.register("Annat brev")
    with pytest.raises(review.UnreviewedTextError) as question:
        check_typed_text(db_session, first, text=SECRET)

    review.set_answer(db_session, review.Answer(director, list(question.value.findings)))
    check_typed_text(db_session, first, text=SECRET)
    review.set_answer(db_session, review.Answer())

    check_typed_text(db_session, first, reason=f"Som sagt: {SECRET}.")
    with pytest.raises(review.UnreviewedTextError):
        check_typed_text(db_session, second, text=SECRET)


@pytest.mark.parametrize("text", REFUSALS)
def test_the_reason_for_unlocking_is_checked_only_if_somebody_has_signed(db_session, world, text):
    meeting, _version = cycle.create_frozen_minutes(db_session, world)
    desk = mark_secret(db_session, world)
    desk.run(minutes_lock.unlock_minutes, meeting=meeting, reason=text)
    version = desk.run(minutes_lock.freeze_minutes, meeting=meeting)
    cycle.sign(db_session, meeting, version, world.chair)

    with pytest.raises(DomainError, match=REFUSALS[text]):
        desk.run(minutes_lock.unlock_minutes, meeting=meeting, reason=text)


@pytest.mark.parametrize("text", REFUSALS)
def test_a_meetings_details_are_checked_in_the_summons_and_in_a_notice_of_change(db_session, world, text):
    desk = mark_secret(db_session, world)
    meeting = desk.plan("Lokaler", date(2017, 3, 17)).meeting
    edit_meeting(db_session, world, meeting, details=text)
    with pytest.raises(DomainError, match=REFUSALS[text]):
        meetings.send_summons(db_session, world, meeting)
    edit_meeting(db_session, world, meeting, details="")
    meetings.send_summons(db_session, world, meeting)
    edit_meeting(db_session, world, meeting, details=text, place="Stadshuset")

    with pytest.raises(DomainError, match=REFUSALS[text]):
        desk.run(change_notices.notify_recipients, meeting=meeting)


@pytest.mark.parametrize("text", REFUSALS)
def test_an_annual_reports_cover_note_and_the_reason_for_correcting_it_are_checked(db_session, world, text):
    document = years.create_signed_report(db_session, world)
    desk = mark_secret(db_session, world)
    values = {"document_id": document.id, "recipients": [dispatch.Recipient("Revisorn", "revisor@example.org")]}

    with pytest.raises(DomainError, match=REFUSALS[text]):
        desk.run(dispatch.send_document, message=text, **values)
    desk.run(dispatch.send_document, **values)
    with pytest.raises(DomainError, match=REFUSALS[text]):
        desk.run(drafts.begin_correction, document_id=document.id, reason=text)


@pytest.mark.parametrize("name", NAMES)
def test_the_name_of_an_audit_report_needs_a_reason(office, db_session, world, outbox, name):
    document = years.create_signed_report(db_session, world)
    desk = mark_secret(db_session, world)
    form = {"auditor": "Staten", "day": "2017-02-15", "file": (BytesIO(office_files.pdf("Tillstyrker")), f"{name}.pdf")}
    office.post("/aret/2016/arsredovisning/revisionsberattelse", data=form)
    db_session.expire_all()
    values = {"document_id": document.id, "recipients": [dispatch.Recipient("Revisorn", "revisor@example.org")]}

    with pytest.raises(DomainError, match="audit_not_sendable"):
        desk.run(dispatch.send_document, **values)
    desk.run(dispatch.send_document, release_reason="Prövat.", **values)

    assert outbox()[-1].attachments[-1]["filename"] == f"{name}.pdf"


@pytest.mark.parametrize("name", NAMES)
def test_the_name_of_a_released_file_needs_a_reason(db_session, world, name):
    desk = mark_secret(db_session, world)
    content = office_files.pdf("Tack för senast")
    values = {"kind": "bilaga", "title": "Brev", "media_type": "application/pdf", "content": content}
    record = desk.register("Brev", file_version_ids=[desk.run(files.store, filename=f"{name}.pdf", **values).id])
    request = desk.run(requests.receive_request, received_on=date(2016, 11, 1), subject="Brevet")
    answer = Answer(Outcome.GIVEN, Delivery.EMAIL, "press@tidningen.example", frozenset())

    (finding,) = answers.list_findings(db_session, record)
    with pytest.raises(DomainError, match=r"record_request\.unapproved"):
        desk.run(answers.answer_request, request_id=request.id, answer=answer, uploads=[Upload(f"{name}.pdf", content)])
    desk.run(answers.answer_request, request_id=request.id, answer=answer, uploads=[Upload("Brev.pdf", content)])

    assert finding.where == f"Handling {record.number}, namnet"
    assert request.outcome is Outcome.GIVEN


@pytest.mark.parametrize("name", NAMES)
def test_an_upload_is_not_attached_to_an_applicants_email_under_such_a_name(db_session, world, name):
    desk = mark_secret(db_session, world)
    application = create_application(db_session)
    values = {"kind": "bilaga", "title": "Brev", "media_type": "application/pdf", "content": office_files.pdf("Tack")}
    named, plain = (desk.run(files.store, filename=filename, **values) for filename in (f"{name}.pdf", "Brev.pdf"))

    assert screen_attachment(db_session, application, named) == []
    assert len(screen_attachment(db_session, application, plain)) == 1
