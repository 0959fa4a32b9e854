"""Post is screened on arrival, the form that registers it can mark it, and a mask counts as its number."""

from io import BytesIO

import pytest
from sqlalchemy import select

from app.association.inbox.services import erase_message, screening_job
from app.association.organisation.queries import get_association
from app.association.register.domain.records import Confidentiality
from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.documents.screening import domain
from app.documents.screening.models import FileScan
from app.documents.screening.queries.scanners import list_found
from app.documents.screening.services.scan_job import scan_next_file
from app.kernel.core import clock
from app.kernel.text.sensitive_content import SensitiveKind
from app.records.web_register import queries as web_register
from tests.factories import saved_mail
from tests.factories.inbox import create_inbox_message
from tests.support import tampering
from tests.support.emails import build_eml
from tests.support.races import overtaken
from tests.unit.documents.screening.test_whole_file import build_logotype_message

NUMBER, PROVISION = "640823-3234", "21 kap. 1 § OSL"
NESTED = build_eml(forwarded=build_eml(files={"lista.txt": NUMBER.encode(), "arkiv.zip": b"PK\x03\x04"}))
FOUND = "lista.txt: 640823-… (meddelandet, bilaga 1)"


@pytest.fixture(params=["fetched", "dropped"])
def receive(request, db_session, office):
    """Take in a message, and return the address of the form that registers it."""

    def take(content):
        if request.param == "fetched":
            return f"/diarium/inkommet/{create_inbox_message(db_session, content).id}"
        return office.post("/diarium/e-post", data={"message": (BytesIO(content), "brev.eml")}).location

    return take


def run_worker(session):
    session.commit()
    while screening_job.screen_next_message() or scan_next_file():
        pass


def file_message(session, office, path, **values):
    office.post(path, data=office.get(path).form("" if "e-post" in path else path) | values)
    return session.scalars(select(Record).order_by(Record.id.desc())).first()


def is_mark_unfolded(page):
    (fold,) = page.tree.xpath("//details[.//input[@name='provision']]")
    return "open" in fold.attrib


def list_headings(page):
    return [heading.text for heading in page.tree.xpath("//p[@class='notice-heading']")]


def test_the_form_and_the_record_say_what_was_found_and_what_was_not_read(db_session, office, receive):
    path = receive(NESTED)

    page = office.get(path)
    record = file_message(db_session, office, path)

    assert FOUND in page.words
    assert "arkiv.zip (bilaga 2: går inte att läsa)" in page.words
    assert is_mark_unfolded(page)
    assert (record.confidentiality_provision, record.case.confidentiality_provision) == ("", "")
    words = office.get(f"/diarium/{record.case_id}").words
    assert "Hittat i bilaga 1." in words
    assert "har inte kontrollerat bilaga 2." in words


def test_a_page_does_not_wait_for_a_slow_scan_and_then_shows_the_kept_result(db_session, office, receive, monkeypatch):
    monkeypatch.setattr(domain, "MAX_BYTES_AT_ONCE", 0)
    path = receive(NESTED)
    waiting = office.get(path).words

    run_worker(db_session)

    assert ("inte kontrollerade efter personnummer ännu" in waiting, FOUND in waiting) == (True, False)
    assert FOUND in office.get(path).words
    scan = db_session.scalars(select(FileScan)).one()
    assert "3234" not in str(scan.finds)
    assert "640823" not in str(scan.numbers)


def test_an_ordinary_message_asks_nothing_more(db_session, office, receive):
    path = receive(build_eml(files={"plan.txt": b"Tomater"}))
    page = office.get(path)
    values = page.form("" if "e-post" in path else path)

    assert (is_mark_unfolded(page), list_headings(page), values.pop("provision")) == (False, [], "")
    assert office.post(path, data=values).status_code == 303


@pytest.mark.parametrize(
    ("line", "kinds"),
    [
        ("COMMENT:Jag kommer.", []),
        (f"COMMENT:Gäller\\n{NUMBER[:4]}\r\n {NUMBER[4:]}", [SensitiveKind.PERSONAL_NUMBER]),
        ("ATTACH;ENCODING=BASE64;VALUE=BINARY:NjQwODIzLTMyMzQ=", [SensitiveKind.UNREAD]),
    ],
)
def test_a_reply_from_a_calendar_is_read_as_text(line, kinds):
    event = f"BEGIN:VEVENT\r\nUID:1@klubba.example\r\nDTSTART:20170224T080000Z\r\n{line}\r\nEND:VEVENT"
    reply = f"BEGIN:VCALENDAR\r\nMETHOD:REPLY\r\n{event}\r\nEND:VCALENDAR\r\n"

    findings = list_found(build_eml(files={"invite.ics": reply.encode()}), "message/rfc822")

    assert [finding.kind for finding in findings] == kinds


@pytest.mark.parametrize("is_new_case", [True, False])
def test_the_form_marks_the_record_and_a_case_that_it_opens(db_session, office, director, receive, is_new_case):
    case_id = "" if is_new_case else register_cases.open_case(db_session, actor=director, heading="Uppföljning").id

    record = file_message(db_session, office, receive(build_eml(NUMBER)), provision=PROVISION, case_id=case_id)

    mark = (record.confidentiality_provision, record.confidentiality_authority, record.confidentiality_marked_on)
    assert mark == (PROVISION, get_association(db_session).name, clock.today())
    assert record.case.confidentiality_provision == (PROVISION if is_new_case else "")


def test_a_subject_with_a_personnummer_is_no_heading_and_not_for_the_public_register(db_session, office, director):
    record = saved_mail.register(db_session, director, build_eml(subject=f"Ang. Berit Lönnmo {NUMBER}"))

    assert (record.case.heading, record.content) == ("E-post 2017-02-15", "Ang. Berit Lönnmo [maskat: personnummer]")
    assert [row.obstacle for row in web_register.list_rows(db_session, 2017)] == ["Personnummer"]
    record.case.heading = record.content  # as 1.0.0 opened it
    assert list_headings(office.get(f"/diarium/{record.case_id}")) == ["Personnummer i ärendemeningen"]


def test_the_case_tells_when_its_heading_is_that_of_a_marked_record(db_session, office, director):
    record = saved_mail.register(db_session, director, build_eml(subject="Ang. Berit Lönnmo"))
    mark = Confidentiality(PROVISION, "Förbundet", clock.today())
    shown = [list_headings(office.get(f"/diarium/{record.case_id}"))]

    for serial in (record.serial, None):
        register_marks.mark_case(db_session, actor=director, case_id=record.case_id, serial=serial, mark=mark)
        shown.append(list_headings(office.get(f"/diarium/{record.case_id}")))

    assert shown == [
        [],
        ["Ärendemeningen är hämtad ur en sekretessmarkerad handling"],
        ["Ärendet har sekretessmarkering"],
    ]


@pytest.mark.both_databases
def test_the_scan_goes_with_an_erased_message_and_stays_with_a_registered_one(db_session, office):
    erased, registered = (create_inbox_message(db_session, build_eml(NUMBER, subject=word)) for word in ("Ett", "Två"))
    kept = registered.sha256
    run_worker(db_session)
    assert len(db_session.scalars(select(FileScan)).all()) == 2

    office.post(f"/diarium/inkommet/{erased.id}/gallra")
    file_message(db_session, office, f"/diarium/inkommet/{registered.id}")

    assert db_session.scalars(select(FileScan.sha256)).all() == [kept]


def test_a_message_that_keeps_ending_the_worker_is_given_up_as_unread(db_session, office):
    row = create_inbox_message(db_session, NESTED)
    row.scan_attempts = screening_job.MAX_ATTEMPTS

    run_worker(db_session)

    assert db_session.scalars(select(FileScan.finds)).all() == [[["unread", "", ""]]]
    assert "Bilagorna gick inte att kontrollera" in office.get(f"/diarium/inkommet/{row.id}").words


def test_the_subject_of_a_damaged_message_is_screened(db_session, office, director):
    damaged = build_eml(subject=f"Om {NUMBER}", files={"a.txt": b"Ett"})[:-30]
    record = file_message(db_session, office, f"/diarium/inkommet/{create_inbox_message(db_session, damaged).id}")

    words = office.get(f"/diarium/{record.case_id}").words

    assert "Hittat i meddelandet." in words
    assert "har inte kontrollerat meddelandet." in words


@pytest.mark.usefixtures("clock")
def test_a_message_whose_file_is_gone_counts_as_unread(db_session):
    sha256 = create_inbox_message(db_session, NESTED).sha256
    tampering.get_stored_path(sha256).unlink()

    run_worker(db_session)

    assert db_session.get_one(FileScan, sha256).finds == [[SensitiveKind.UNREAD, "", ""]]


@pytest.mark.usefixtures("clock")
def test_no_scan_is_kept_of_a_message_that_is_erased_as_the_worker_picks_it(db_session):
    message_id = create_inbox_message(db_session, NESTED).id
    db_session.commit()

    def erase():
        erase_message(db_session, actor=None, message_id=message_id)
        db_session.commit()

    with overtaken(erase, at="after_transaction_end"):
        assert screening_job.screen_next_message()

    assert db_session.scalars(select(FileScan)).all() == []


def test_a_waiting_message_with_a_stale_scan_is_screened_again(db_session):
    message = create_inbox_message(db_session, build_logotype_message())
    scan = FileScan(sha256=message.sha256, looked_at=clock.now(), finds=[["unread", "bilaga 1", "bild"]], is_stale=True)
    db_session.add(scan)

    run_worker(db_session)

    db_session.refresh(scan)
    assert (scan.finds, scan.is_stale) == ([], False)
