"""What gives the office a task about something secret that has left. tests/releases has the cases of 1.0.0."""

from datetime import UTC, date, datetime

import pytest
from sqlalchemy import select, update

from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.decisions.circulation import services as circulation
from app.decisions.circulation.domain import Audience
from app.decisions.public_minutes import services as public_minutes
from app.documents.files import services as files
from app.kernel.mail.outbox import OutboxMessage, queue_mail
from app.meetings.agenda.models import AgendaItem
from app.meetings.minutes.models import Paragraph
from app.records.exposure import queries, routes
from app.records.exposure.queries.findings import list_findings
from app.records.exposure.services import copies, disclosure_check
from app.records.record_requests import services as requests
from app.records.record_requests.domain import Answer, Delivery, Outcome
from app.records.record_requests.services.answers import answer_request
from tests.factories import cycle, immediately
from tests.integration.after_the_meeting import world
from tests.integration.documents.secret_text.test_copies import SECRET, Desk

__all__ = ["world"]
PROVISION = "39 kap. 2 § OSL"
TODAY = date(2016, 11, 21)


def mark_item(session):
    session.scalars(select(AgendaItem).where(AgendaItem.case_id.is_not(None))).one().secrecy = PROVISION
    session.commit()


def deliver(session):
    session.execute(update(OutboxMessage).values(sent_at=OutboxMessage.created_at))
    session.commit()


def send_as_release_4(session):
    session.execute(update(OutboxMessage).values(clearance=None, sent_at=OutboxMessage.created_at))
    session.commit()


@pytest.mark.both_databases
def test_rule_o3_minutes_that_leave_the_web_for_a_later_mark_give_a_task(app, db_session, world, clock, counting):
    office = cycle.office(world)
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    circulation.send_minutes(db_session, actor=office, meeting_id=meeting.id, audience=Audience.AUDITORS)
    sha256 = public_minutes.load_masking_review(db_session, meeting.id).sha256
    public_minutes.publish_minutes(db_session, actor=office, meeting_id=meeting.id, sha256=sha256, unpublish_on=None)
    deliver(db_session)
    disclosure_check.run_check_if_due()
    assert queries.list_exposures(db_session) == []

    clock.move(hours=1)
    mark_item(db_session)
    public_minutes.unpublish_secret(db_session)
    db_session.commit()
    disclosure_check.run_check_if_due()

    (exposure,) = queries.list_exposures(db_session)
    assert (exposure.reference, exposure.on_web_from) == ("§ 5 den 18 november 2016", TODAY)
    sendings = queries.map_sendings(db_session, [exposure])[exposure.id]
    assert [(sending.what, len(sending.receipts)) for sending in sendings] == [("Kallelse", 12), ("Protokoll", 1)]
    with app.test_request_context(), counting() as statements:
        (task,) = routes.list_tasks(db_session, office, TODAY)
    assert (task.text.endswith("och 10 andra"), task.due) == (True, TODAY)
    assert len([statement for statement in statements if statement.startswith("SELECT")]) == 1


def test_email_alone_gives_a_task_only_if_an_earlier_release_sent_it(db_session, world):
    cycle.create_summoned_meeting(db_session, world)
    deliver(db_session)
    mark_item(db_session)
    assert list_findings(db_session, TODAY) == []

    send_as_release_4(db_session)

    (finding,) = list_findings(db_session, TODAY)
    assert (finding.reference, len(finding.message_ids)) == ("Ärende 5 i kallelsen till den 18 november 2016", 12)


@pytest.mark.parametrize(("is_marked_first", "references"), [(False, ["Handling 2016/0001-1"]), (True, [])])
def test_a_released_record_is_found_unless_a_reason_was_given(db_session, world, is_marked_first, references):
    office = cycle.office(world)
    case = register_cases.open_case(db_session, actor=office, heading="Intyg")
    file = files.store_message(db_session, actor=office, title="Intyg", filename="a.txt", content=b"Sjuk", sources=[])
    record = register_records.register_record(
        db_session, actor=office, case_id=case.id, content="Intyg", file_version_ids=[file.id]
    )
    db_session.flush()
    mark = {"actor": office, "case_id": case.id, "serial": 1, "mark": Confidentiality(PROVISION, "Förbundet", TODAY)}
    if is_marked_first:
        register_marks.mark_case(db_session, **mark)
    request = requests.receive_request(db_session, actor=office, received_on=TODAY, subject="Intyget")
    requests.add_records(db_session, actor=office, request_id=request.id, record_ids=[record.id])
    answer = Answer(Outcome.GIVEN, Delivery.EMAIL, "press@tidningen.example", frozenset({record.id}))
    answer_request(db_session, actor=office, request_id=request.id, answer=answer, release_reason="Prövat.")
    register_marks.mark_case(db_session, **mark)

    send_as_release_4(db_session)

    assert [finding.reference for finding in list_findings(db_session, TODAY)] == references


@pytest.mark.parametrize(("subject_type", "count"), [("office_message", 1), ("reminder", 1)])
def test_secret_words_in_an_email_are_found_whoever_wrote_it(db_session, world, subject_type, count):
    desk = Desk(db_session, world)
    about = {"subject_type": subject_type, "subject_id": 1}
    queue_mail(db_session, recipient="siv@example.se", heading="Hej", body=f"{SECRET}.", **about)
    deliver(db_session)

    desk.mark()

    reference = f"Text med sekretess ur ärende {desk.record.case.number}"
    assert [finding.reference for finding in copies.list_findings(db_session, {}, TODAY)] == [reference] * count


@pytest.mark.parametrize(("sent_on", "count"), [(1, 0), (21, 1)])
def test_an_email_copies_a_closed_session_only_if_it_was_sent_after_the_meeting(db_session, world, sent_on, count):
    words = "Folke Rundqvist utreds för dyslexi"
    about = {"subject_type": "office_message", "subject_id": 1}
    mail = queue_mail(db_session, recipient="siv@example.se", heading="Hej", body=f"{words}.", **about)
    mail.sent_at = datetime(2016, 11, sent_on, 9, tzinfo=UTC)
    meeting = cycle.create_closed_meeting(db_session, world)
    paragraph = db_session.get_one(Paragraph, immediately.get_case_paragraph(db_session, meeting).id)
    paragraph.heading, paragraph.behind_closed_doors = words, True
    db_session.commit()

    assert len(copies.list_findings(db_session, {}, TODAY)) == count
