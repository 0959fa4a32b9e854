"""An e-mail is recorded as the answer to a request for completion."""

from datetime import UTC, date, datetime

import pytest

from app.association.saved_mail.services.follow_ups import IncomingEmail
from app.funding.applications.domain.states import CompletionState
from app.funding.applications.queries import list_attachments
from app.funding.applying.services import attachments, completions, completions_by_mail
from app.kernel.text.emails import read_message
from tests.factories import saved_mail
from tests.support.effects import refused
from tests.support.emails import build_eml
from tests.support.post import with_headers

ARRIVED = "Thu, 16 Feb 2017 08:30:00 +0000"
LETTER = with_headers(build_eml(date=ARRIVED, files={"Intyg.txt": b"Intyg"}), Received=f"by post.example; {ARRIVED}")


@pytest.fixture
def completion(make, ask):
    return ask(make())


@pytest.fixture
def record(db_session, office_actor, completion, clock):
    clock.stop("2017-02-17T12:00")
    return saved_mail.register(db_session, office_actor, LETTER, completion.application.case_id)


def list_follow_ups(session, actor, record):
    post = IncomingEmail(read_message(LETTER), record.files[0].file_version.sha256, (), record.case_id)
    return completions_by_mail.list_follow_ups(session, actor, post)


def test_the_answer_counts_from_its_arrival_and_attaches_no_file_twice(db_session, office_actor, completion, record):
    file = record.files[1].file_version
    attachments.attach_from_record(db_session, office_actor, completion.application, record, file)
    with_changes, _ = list_follow_ups(db_session, office_actor, record)

    with_changes.run(db_session, office_actor, record)

    assert completion.answered_at == datetime(2017, 2, 16, 8, 30, tzinfo=UTC)
    attached = [row.file_version.sha256 for row in list_attachments(db_session, completion.application_id)]
    assert (len(attached), attached.count(file.sha256)) == (2, 1)


def test_half_made_changes_are_not_submitted_with_the_answer(db_session, office_actor, completion, record, change):
    change(completion.application, men=None, women=None)
    with_changes, _ = list_follow_ups(db_session, office_actor, record)

    with refused(db_session, "completion.half_changed"):
        with_changes.run(db_session, office_actor, record)


def test_an_answered_request_is_closed_until_it_is_reopened_with_time_to_answer(
    db_session, office_actor, completion, record, clock
):
    request = {"actor": office_actor, "application_id": completion.application_id, "number": 1}
    (follow_up,) = list_follow_ups(db_session, office_actor, record)
    follow_up.run(db_session, office_actor, record)

    with refused(db_session, "completion.none_open"):
        follow_up.run(db_session, office_actor, record)
    with refused(db_session, "completion.none_open"):
        completions.move_due_date(db_session, **request, due_on=date(2017, 4, 3))
    clock.stop("2017-03-01T12:00")
    completions_by_mail.reopen_request(db_session, **request)

    assert (completion.state, completion.due_on) == (CompletionState.OPEN, date(2017, 3, 15))


def test_a_record_that_lacks_the_email_does_not_answer_the_request(db_session, office_actor, completion, record):
    other = saved_mail.register(db_session, office_actor, build_eml("Annat.", date=ARRIVED), record.case_id)
    follow_up = list_follow_ups(db_session, office_actor, record)[0]

    with refused(db_session, "completion.nothing_to_attach"):
        follow_up.run(db_session, office_actor, other)

    assert completion.state is CompletionState.OPEN
