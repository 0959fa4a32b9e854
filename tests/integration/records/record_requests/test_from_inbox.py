"""A request for a record that has come by e-mail is registered as one from Inkommet."""

from sqlalchemy import select

from app.association.inbox.models import InboxMessage
from app.association.register.models import Case, Record
from app.records.record_requests.models import RecordRequest
from tests.factories.inbox import create_inbox_message
from tests.support.emails import build_eml


def test_the_message_becomes_the_request_in_one_case_with_its_task(office, db_session):
    message = create_inbox_message(db_session, build_eml())
    url = f"/diarium/utlamnande/ny?meddelande={message.id}"
    assert url in office.get(f"/diarium/inkommet/{message.id}").text
    form = office.get(url).form()

    assert office.post(url, data=form).status_code == 303
    assert office.post(url, data=form | {"subject": "Samma igen"}).status_code == 422

    case, record, request = (db_session.scalars(select(model)).one() for model in (Case, Record, RecordRequest))
    assert (case.heading, request.record_id) == ("Begäran om allmän handling", record.id)
    assert (request.email, record.counterpart) == (form["email"], form["name"])
    assert "@" in request.email
    assert [file.file_version.media_type for file in record.files] == ["message/rfc822"]
    assert db_session.scalars(select(InboxMessage)).all() == []
    assert f"Besvara begäran om allmän handling, dnr {case.number}" in office.get("/oversikt/att-gora").text
