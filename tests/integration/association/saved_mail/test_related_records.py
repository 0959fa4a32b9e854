"""A message that repeats or answers another: its case, its mark of secrecy, and the copies that erasure reaches."""

from io import BytesIO

import pytest
from sqlalchemy import select

from app.association.inbox.models import InboxMessage
from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.kernel.database import secrecy
from app.records.erasure import services as erasure
from tests.factories import meetings, saved_mail
from tests.factories.inbox import create_inbox_message
from tests.integration.association.saved_mail.test_messages import GROUND, MARK, drop
from tests.support import traces
from tests.support.emails import build_eml

FIRST = b"Message-ID: <1@x.example>\n" + build_eml("Om flamingodansen.", files={"Intyg.txt": b"Ett"})
RELAYED = b"Received: by mx.example\n" + FIRST
REPLY = b"Message-ID: <2@x.example>\nIn-Reply-To: <1@x.example>\n" + build_eml("Tack.")


@pytest.fixture(params=["dropped", "fetched"])
def open_page(request, office, db_session):
    def open_fetched(content):
        return office.get(f"/diarium/inkommet/{create_inbox_message(db_session, content).id}")

    return open_fetched if request.param == "fetched" else lambda content: drop(office, content)


def get_newest(session):
    return session.scalars(select(Record).order_by(Record.id.desc())).first()


def read_form(page):
    return page.form(page.request.path if "inkommet" in page.request.path else "")


def submit(office, session, page, **changes):
    """Return the new record's case, its mark and the case's mark."""
    assert office.post(page.request.path, data=read_form(page) | changes).status_code == 303
    record = get_newest(session)
    return record.case_id, record.confidentiality_provision, record.case.confidentiality_provision


def test_the_case_of_a_secret_record_is_proposed_and_its_mark_follows(db_session, office, director, open_page):
    first = saved_mail.register(db_session, director, FIRST)
    register_marks.mark_case(db_session, actor=director, case_id=first.case_id, serial=1, mark=MARK)
    warnings = {FIRST: "är redan diariefört", RELAYED: "kan redan vara diariefört", REPLY: "besvarar"}

    for content, warning in (warnings | {build_eml(forwarded=FIRST): "vidarebefordrar"}).items():
        page = open_page(content)
        assert warning in page.words
        assert f"som har sekretessmarkering ({MARK.provision})" in page.words
        assert submit(office, db_session, page) == (first.case_id, MARK.provision, "")


@pytest.mark.both_databases
def test_a_mark_reaches_a_new_case_and_can_be_declined_unless_the_file_is_the_same(
    db_session, office, director, open_page
):
    first = saved_mail.register(db_session, director, FIRST)
    opened_before_the_mark = open_page(REPLY)
    register_marks.mark_case(db_session, actor=director, case_id=first.case_id, mark=MARK)
    declined, both = {"case_id": "", "without_mark": "y"}, (MARK.provision, MARK.provision)

    assert submit(office, db_session, opened_before_the_mark, case_id="")[1:] == both
    assert submit(office, db_session, open_page(FIRST), **declined)[1:] == both
    assert submit(office, db_session, open_page(RELAYED), **declined)[1:] == ("", "")


def test_a_reply_to_klubbas_email_takes_the_cases_mark(db_session, world, office, director, outbox, open_page):
    meeting = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)
    register_marks.mark_case(db_session, actor=director, case_id=meeting.case_id, mark=MARK)

    page = open_page(f"In-Reply-To: {outbox()[0].message_id}\n".encode() + build_eml())

    assert read_form(page)["case_id"] == str(meeting.case_id)
    assert submit(office, db_session, page, case_id="")[1:] == (MARK.provision, MARK.provision)


def test_the_ordinary_form_passes_on_the_mark_of_the_same_file(db_session, office, director):
    first = saved_mail.register(db_session, director, FIRST)
    register_marks.mark_case(db_session, actor=director, case_id=first.case_id, mark=MARK)
    other = register_cases.open_case(db_session, actor=director, heading="Annat")
    facts = {"direction": "in", "dated": "2017-02-14", "counterpart": "Åsa", "content": "Svar"}

    office.post(f"/diarium/{other.id}/ny-handling", data=facts | {"file": (BytesIO(FIRST), "brev.eml")})

    assert (get_newest(db_session).case, get_newest(db_session).confidentiality_provision) == (other, MARK.provision)


@pytest.mark.both_databases
def test_erasure_takes_the_copy_in_inkommet_and_names_those_with_the_same_id(db_session, office, director):
    record, relayed = (saved_mail.register(db_session, director, content) for content in (FIRST, RELAYED))
    _, similar = (create_inbox_message(db_session, content).id for content in (FIRST, b"X-A: b\n" + FIRST))

    words = office.get(f"/diarium/{record.case_id}/handling/1/gallra").words
    erasure.erase_record(db_session, actor=director, record_id=record.id, ground=GROUND)

    erased, kept = words.split("Uppgifter som bevaras")
    assert erased.count("Kopian av meddelandet i Inkommet") == kept.count("med samma id finns i Inkommet") == 1
    assert kept.count("med samma id finns i handling") == kept.count(f"id finns i handling {relayed.number}") == 1
    assert db_session.scalars(select(InboxMessage.id)).all() == [similar]
    assert record.files[0].file_version.document.message_id_hash is None


def test_nothing_is_left_of_an_erased_message_that_was_also_fetched(db_session, office, director):
    record = saved_mail.register(db_session, director, FIRST)
    create_inbox_message(db_session, FIRST)
    found = office.post("/diarium/text", data={"text": "pelikanjournal"})
    assert "Bilagor och oläsbart innehåll i ett meddelande i Inkommet" in found.words

    erasure.erase_record(db_session, actor=director, record_id=record.id, ground=GROUND)
    db_session.commit()

    traces.assert_erased("flamingodansen")


def test_a_reply_in_the_marked_case_is_secret_without_a_mark_of_its_own(db_session, director):
    first = saved_mail.register(db_session, director, FIRST)
    register_marks.mark_case(db_session, actor=director, case_id=first.case_id, mark=MARK)

    reply = saved_mail.register(db_session, director, REPLY, first.case_id)

    assert (reply.confidentiality_provision, secrecy.find_provision(db_session, reply)) == ("", MARK.provision)
