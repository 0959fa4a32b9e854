"""The office writes to the people of a case, a meeting, a call or a group."""

from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import select

from app.association.outgoing.queries import find_case_id_of_sent
from app.association.register.models import Case, Record
from app.association.register.services.cases import close_case, open_case
from app.association.register.services.marks import mark_case
from app.association.register.services.records import register_record
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState, OpinionState
from app.funding.applications.models import Call
from app.kernel.core import clock
from app.meetings.minutes.domain.terms import ChangeKind, Ruling
from app.meetings.minutes.models import Attendance, AttendanceChange, Paragraph
from app.records.retention.queries import due
from app.site.messages import domain
from tests.factories import cycle, meetings, people
from tests.factories.applications import create_application
from tests.integration.association.outgoing.test_own_lines import MARK, NUMBER
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation, get_latest_round
from tests.integration.records.erasure.conftest import NAME
from tests.integration.records.erasure.test_texts import MARKED, erase_and_assert_no_trace
from tests.integration.site.search.test_files import run_worker, search

WORDS = {"subject": "Ny lokal", "text": "Vi ses i <b>växthuset</b>.\n\nVälkomna!"}


@pytest.fixture
def director(client, sign_in, world):
    return sign_in(client, world.director)


@pytest.fixture
def send(client, director):
    return lambda url, **values: client.post(url, data=client.get(url).form() | WORDS | values)


def get_last_record(session):
    session.expire_all()
    return session.scalars(select(Record).order_by(Record.id.desc())).first()


def read(record):
    return files.read_content(record.files[0].file_version).decode()


def list_offered(client, url):
    return client.get(url).tree.xpath("//input[starts-with(@name, 'to_')]/@value")


@pytest.mark.both_databases
def test_each_person_gets_one_email_of_their_own_and_it_is_registered(client, db_session, world, director, outbox):
    meeting = meetings.create_meeting(db_session, world)
    url = client.get("/sammantraden/2017-02-24").tree.xpath("//a[.='Skriv ett meddelande']/@href")[0]
    form = client.get(url).form() | WORDS
    form["to_0"].remove(world.chair.person.email)

    assert [client.post(url, data=form).location for _ in range(2)] == ["/sammantraden/2017-02-24"] * 2

    expected = {user.person.email for user in (*world.board_users[1:], world.director, world.administrator)}
    assert sorted(mail.recipient for mail in outbox()) == sorted(expected)
    mail, record = outbox()[0], get_last_record(db_session)
    assert mail.heading == "Ny lokal"
    assert mail.body.startswith(f"Hej Ann Edvall\n\n{WORDS['text']}\n\nMed vänlig hälsning\nMaj Lindell\nSamordnings")
    assert "@" not in mail.body
    assert (record.case_id, record.serial, record.direction) == (meeting.case_id, 1, "out")
    assert (record.content, record.counterpart, record.is_public) == ("Ny lokal", "11 mottagare", False)
    assert all(address in read(record) for address in expected)
    assert find_case_id_of_sent(db_session, [mail.message_id]) == meeting.case_id
    run_worker(db_session)
    assert [address for address, *_ in search(client)] == [
        f"/diarium/{record.case_id}/handling/1/fil/{record.files[0].file_version_id}"
    ]

    client.post(url, data=client.get(url).form() | WORDS)  # the one who was forgotten

    assert [mail.recipient for mail in outbox()[len(expected) :]] == [world.chair.person.email]


def test_a_groups_messages_share_one_case_a_year(db_session, world, send, outbox, clock, client, sign_in):
    url = f"/meddelande/grupp/{world.group.id}"
    case_ids = []
    for subject, moment in (("A", "2017-02-15T13:00"), ("B", "2017-12-31T12:00"), ("C", "2018-01-01T12:00")):
        clock.stop(moment)
        sign_in(client, world.director)
        send(url, subject=subject)
        case_ids.append(get_last_record(db_session).case_id)

    assert case_ids[0] == case_ids[1] != case_ids[2]
    assert db_session.get(Case, case_ids[0]).heading == "Meddelanden till LSG"
    assert {mail.recipient for mail in outbox()} == {user.person.email for user in world.group_users}
    close_case(db_session, actor=None, case_id=case_ids[0])
    assert len(list(due._find_other_cases(db_session, date(2018, 1, 1)))) == 2  # disposed of like any other case


def test_a_call_reaches_drafts_and_secret_cases_without_naming_them(db_session, send, outbox):
    call = Call(title="Unga", opens_on=date(2017, 1, 1), open_to_all=True)
    db_session.add(call)
    db_session.flush()
    states = {"ek": "registered", "hemlig": "registered", "utkast": "draft", "borta": "draft"}
    rows = {
        name: create_application(
            db_session,
            applicant=people.create_person(db_session, f"Kim {name}", email=f"{name}@example.org"),
            state=ApplicationState(state),
            call_id=call.id,
        )
        for name, state in states.items()
    }
    rows["borta"].state = ApplicationState.WITHDRAWN
    mark_case(db_session, actor=None, case_id=rows["hemlig"].case_id, mark=MARK)

    send(f"/meddelande/utlysning/{call.id}")

    assert [mail.recipient for mail in outbox()] == ["ek@example.org", "hemlig@example.org", "utkast@example.org"]
    record = get_last_record(db_session)
    assert (record.case.heading, record.counterpart) == ("Meddelanden om utlysningen Unga", "3 mottagare")
    assert read(record).splitlines()[1] == "Till: Kim ek <ek@example.org>, 2 mottagare som inte namnges"


def test_a_case_ticks_only_the_applicant_and_erasing_the_record_leaves_nothing(db_session, director, send, outbox):
    applicant = people.create_person(db_session, email="asa@example.org")
    application = create_application(db_session, applicant=applicant, state=ApplicationState.REGISTERED)

    send(f"/meddelande/arende/{application.case_id}", subject=f"Om {NAME}", text=MARKED)

    assert [mail.recipient for mail in outbox()] == ["asa@example.org"]
    assert get_last_record(db_session).counterpart == "Åsa Öberg"
    erase_and_assert_no_trace(db_session, director, get_last_record(db_session))


def test_rule_k12_a_recused_member_of_the_group_cannot_be_written_to(client, db_session, world, send, outbox):
    application = create_application_in_preparation(db_session, world)
    url, recused = f"/meddelande/arende/{application.case_id}", world.group_users[0].person.email
    assert recused in list_offered(client, url)
    opinion = get_latest_round(db_session, application).opinions[0]
    opinion.state, opinion.ground, opinion.sent_at = OpinionState.RECUSED, "party", clock.now()

    refused = send(url, to_0=[recused, world.group_users[1].person.email])

    assert (refused.status_code, outbox()) == (422, [])
    assert len(list_offered(client, url)) == 14
    assert recused not in list_offered(client, url)


def test_rule_k12_a_recusal_in_the_minutes_bars_but_one_that_was_rejected_does_not(client, db_session, world, director):
    meeting = cycle.create_closed_meeting(db_session, world)
    case = open_case(db_session, actor=director, heading="Hyresavtal")
    paragraph = db_session.scalars(select(Paragraph).filter_by(meeting_id=meeting.id, position=5)).one()
    paragraph.case = case
    for user, ruling in zip(world.board_users[2:4], (Ruling.UNDISPUTED, Ruling.NOT_RECUSED), strict=True):
        attendance = db_session.scalars(select(Attendance).filter_by(person_id=user.person_id)).one()
        span = {"from_paragraph_id": paragraph.id, "to_paragraph_id": paragraph.id}
        attendance.changes.append(AttendanceChange(kind=ChangeKind.RECUSED, ruling=ruling, **span))
    db_session.flush()

    offered = list_offered(client, f"/meddelande/arende/{case.id}")

    assert {user.person.email for user in world.board_users} - set(offered) == {world.board_users[2].person.email}


def test_rule_o3_a_marked_record_of_an_application_bars_the_group_and_the_board(
    client, db_session, world, send, outbox
):
    application = create_application_in_preparation(db_session, world)
    url, case_args = f"/meddelande/arende/{application.case_id}", {"actor": None, "case_id": application.case_id}
    deciders = {user.person.email for user in (*world.group_users, *world.board_users)}
    assert deciders <= set(list_offered(client, url))
    record = register_record(db_session, **case_args, content="Intyg")
    mark_case(db_session, **case_args, serial=record.serial, mark=MARK)

    refused = send(url, to_0=[world.group_users[0].person.email])

    assert (refused.status_code, outbox()) == (422, [])
    assert deciders.isdisjoint(list_offered(client, url))


def test_rule_o3_nothing_is_sent_in_a_case_that_was_marked_meanwhile(client, db_session, world, director, outbox):
    case = open_case(db_session, actor=director, heading="Klagomål")
    db_session.flush()
    url = f"/meddelande/arende/{case.id}"
    form = client.get(url).form() | WORDS | {"to_0": world.chair.person.email}
    mark_case(db_session, actor=None, case_id=case.id, mark=MARK)

    refused = client.post(url, data=form)

    assert (refused.status_code, refused.form()["text"], outbox()) == (422, WORDS["text"], [])
    assert list_offered(client, url) == []


@pytest.mark.parametrize(
    "values",
    [{"text": f"Gäller {NUMBER}"}, {"subject": NUMBER}, {"subject": ""}, {"to_0": []}, {"to_7": "x@example.org"}],
)
def test_a_refusal_keeps_the_text_and_leaves_no_case(db_session, world, send, outbox, values):
    refused = send(f"/meddelande/grupp/{world.group.id}", **values)

    assert (refused.status_code, refused.form()["text"]) == (422, (WORDS | values)["text"])
    assert (outbox(), db_session.scalars(select(Case)).all()) == ([], [])


def test_an_account_has_a_daily_limit(world, send, outbox, monkeypatch):
    monkeypatch.setattr(domain, "MESSAGES", replace(domain.MESSAGES, most=1))
    url = f"/meddelande/grupp/{world.group.id}"
    send(url)

    refused = send(url, text="En till.")

    assert (refused.status_code, refused.form()["text"], len(outbox())) == (429, "En till.", 5)
