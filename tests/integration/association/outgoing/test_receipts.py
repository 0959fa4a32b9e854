"""Who has received something by e-mail."""

import pytest

from app.association.outgoing.domain import WITHHELD_SENTENCE
from app.association.outgoing.queries import list_receipts, list_telling_receipts
from app.kernel.mail.outbox import mark_refused, mark_sent
from app.kernel.mail.statuses import UNCERTAIN_NOTE
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items import agenda
from tests.factories import meetings
from tests.integration.kernel.mail.test_outbox import queue_email


def trace(summons):
    return {"summons": {summons.id}, "file_version": {summons.file_version_id}}


@pytest.mark.both_databases
def test_a_summons_is_received_unless_the_server_refused_it(db_session, world, outbox):
    summons = meetings.send_summons(db_session, world, meetings.create_meeting(db_session, world))
    sent, refused, uncertain, *queued = outbox()
    mark_sent(sent)
    mark_refused(refused, "550 okänd mottagare")
    mark_refused(uncertain, UNCERTAIN_NOTE)

    receipts = list_receipts(db_session, trace(summons))

    assert [(receipt.address, receipt.sent_at) for receipt in receipts] == [
        (sent.recipient, sent.sent_at),
        (uncertain.recipient, uncertain.failed_at),
        *((message.recipient, None) for message in queued),
    ]
    assert (receipts[0].name, receipts[0].what) == (summons.recipients[0].name, "Kallelse")
    assert list_receipts(db_session, {"file_version": {summons.file_version_id + 1}}) == []


def test_a_summons_that_is_read_after_login_is_not_received(db_session, world, outbox):
    meeting = meetings.create_meeting(db_session, world)
    item = agenda.add_item(db_session, actor=None, meeting=meeting, heading="Personal", kind=ItemKind.INFORMATION)
    item.secrecy = "39 kap. 1 § OSL"
    summons = meetings.send_summons(db_session, world, meeting)

    assert outbox()
    assert list_receipts(db_session, trace(summons)) == []


@pytest.mark.both_databases
def test_the_text_is_received_unless_it_was_withheld(db_session):
    whole, withheld, other = (queue_email(db_session) for _ in range(3))
    for message, subject_id in ((whole, 7), (withheld, 7), (other, 8)):
        message.subject_type = "application"
        message.subject_id = subject_id
        message.clearance = None
    withheld.body = f"Hej\n\n{WITHHELD_SENTENCE} Logga in."
    db_session.flush()

    assert [receipt.message_id for receipt in list_receipts(db_session, {"application": {7}})] == [whole.id]


def test_a_sent_request_for_an_opinion_tells_of_the_application_and_not_of_other_records(db_session):
    sent, queued = (queue_email(db_session) for _ in range(2))
    for message in (sent, queued):
        message.subject_type = "preparation"
        message.subject_id = 7
    mark_sent(sent)
    db_session.flush()

    def list_ids(**rows):
        return [receipt.message_id for receipt in list_telling_receipts(db_session, {"preparation": {7}, **rows})]

    assert (list_ids(record={1}), list_ids(application={1})) == ([queued.id], [sent.id, queued.id])
