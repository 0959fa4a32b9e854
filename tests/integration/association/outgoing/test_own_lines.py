"""A sender's own lines go with the e-mail, are registered, and pass the gates for typed text."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.register.domain.records import Confidentiality
from app.association.register.models import Record
from app.association.register.services.marks import mark_case
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState
from app.meetings.agenda.queries.summons.sent_papers import find_sent_papers
from app.meetings.agenda.services.summons import resend_summons
from tests.factories import board, meetings, people
from tests.factories.applications import create_application
from tests.integration.records.erasure.test_texts import MARKED, erase_and_assert_no_trace

MARK = Confidentiality("26 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))
NUMBER = "811228-9874"


@pytest.fixture
def director(client, sign_in, world):
    return sign_in(client, world.director)


def list_cover_notes(session):
    session.expire_all()
    return session.scalars(select(Record).where(Record.content.startswith("Följebrev")).order_by(Record.id)).all()


def prepare_summons(session, world):
    meeting = meetings.create_meeting(session, world)
    return "/sammantraden/2017-02-24/kallelse", {"late_accepted": "y"}, [meeting.case_id]


def prepare_letter(session, world):
    application = board.create_ready_application(session, world, applicant=people.create_applicant(session))
    board.create_decided_application(session, world, application=application)
    return f"/ansokningar/{application.id}/beslutsmeddelande", {}, [application.case_id]


def prepare_request(session, world):
    first, second = (create_application(session, state=ApplicationState.REGISTERED) for _ in range(2))
    values = {"others": [str(second.id)], "meets_on": "2017-02-24"}
    return f"/ansokningar/{first.id}/beredning/ny", values, [first.case_id, second.case_id]


@pytest.mark.parametrize("prepare", [prepare_summons, prepare_letter, prepare_request])
def test_the_lines_are_screened_sent_registered_and_erasable(client, db_session, world, director, outbox, prepare):
    url, values, case_ids = prepare(db_session, world)
    count, form = len(outbox()), client.get(url).form() | values

    refused = client.post(url, data=form | {"own_lines": f"Det gäller {NUMBER}."})

    assert (refused.status_code, refused.form()["own_lines"]) == (422, f"Det gäller {NUMBER}.")
    assert (outbox()[count:], list_cover_notes(db_session)) == ([], [])

    assert client.post(url, data=form | {"own_lines": MARKED}).status_code in {302, 303}

    openings = {mail.body.partition("\n\n")[2].partition("\n/Maj Lindell\n\n")[0] for mail in outbox()[count:]}
    assert openings == {MARKED}
    records = list_cover_notes(db_session)
    assert [record.case_id for record in records] == case_ids
    assert {files.read_content(record.files[0].file_version).decode() for record in records} == {f"{MARKED}\n"}
    erase_and_assert_no_trace(db_session, director, *records)


@pytest.mark.parametrize("prepare", [prepare_letter, prepare_request])
def test_rule_o3_no_lines_go_in_a_marked_case(client, db_session, world, director, outbox, prepare):
    url, values, case_ids = prepare(db_session, world)
    mark_case(db_session, actor=None, case_id=case_ids[-1], mark=MARK)
    count = len(outbox())

    refused = client.post(url, data=client.get(url).form() | values | {"own_lines": "Ring mig."})

    assert (refused.status_code, refused.form()["own_lines"], outbox()[count:]) == (422, "Ring mig.", [])
    assert "omfattas av sekretess, och" in refused.words


def test_lines_that_no_email_would_carry_are_refused(client, db_session, world, director):
    url, values, _ = prepare_request(db_session, world)

    refused = client.post(url, data=client.get(url).form() | values | {"own_lines": "Hej.", "meeting_only": "y"})

    assert (refused.status_code, list_cover_notes(db_session)) == (422, [])


def test_a_summons_to_a_corrected_address_has_the_lines_and_they_are_no_annex(db_session, world, director, outbox):
    meeting = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting, own_lines=MARKED)
    world.chair.person.email = "bo@annan.example"

    resend_summons.resend_summons(db_session, actor=director, meeting=meeting, link="")

    assert (outbox()[-1].recipient, MARKED in outbox()[-1].body) == ("bo@annan.example", True)
    assert find_sent_papers(db_session, meeting).annexes == ()
    erase_and_assert_no_trace(db_session, director, *list_cover_notes(db_session))
