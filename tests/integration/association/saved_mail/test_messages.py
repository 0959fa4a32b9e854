"""A saved e-mail as a record: dropping, reading, searching, screening, passing on and erasing it."""

from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select

from app.association.organisation.queries import get_association
from app.association.register.domain.records import Confidentiality, RecordDirection, RecordFacts
from app.association.register.models import Case, Record
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.saved_mail import services
from app.documents.files import services as files
from app.documents.files.models import FileVersion
from app.documents.screening.queries import list_upload_findings
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationState
from app.kernel.core.errors import DomainError
from app.kernel.text import emails
from app.meetings.agenda.models import Annex
from app.meetings.agenda.services.items import agenda
from app.records.erasure import services as erasure
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.site.search import wiring as search
from tests.factories import applications, meetings, saved_mail
from tests.support import traces
from tests.support.emails import build_eml, build_msg

FILES = {"Plan för växthus.txt": b"Tomatodling", "Kalkyl.csv": b"Gurkodling;1"}
MESSAGE = build_eml("Vi tillstyrker rabarberprojektet.", date="Mon, 13 Feb 2017 23:30:00 +0000", files=FILES)
GROUND = Ground(GroundKind.NOT_A_RECORD, "Skickat av misstag")
MARK = Confidentiality("21 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))


def drop(office, content, name="brev.eml", query=""):
    return office.post(f"/diarium/e-post{query}", data={"message": (BytesIO(content), name)}, follow_redirects=True)


def url_of(record, action="las"):
    return f"/diarium/{record.case_id}/handling/{record.serial}/fil/{record.files[0].file_version_id}/{action}"


def list_contents(record):
    return [(link.file_version.filename, files.read_content(link.file_version)) for link in record.files]


def read_files(session):
    session.commit()
    while search.read_files():
        pass


@pytest.mark.both_databases
def test_a_dropped_message_is_registered_once_and_found_by_its_text_and_attachments(db_session, world, office, as_user):
    page = drop(office, MESSAGE)
    proposed, address = page.form(""), page.request.path
    assert office.post(address, data=proposed | {"dated": "2017-03-01"}).status_code == 422
    assert db_session.scalars(select(Case)).all() == []

    assert [office.post(address, data=proposed).status_code for _ in range(2)] == [303, 303]

    record = db_session.scalars(select(Record)).one()
    facts = (record.direction, record.dated, record.counterpart, record.content)
    assert facts == (RecordDirection.IN, date(2017, 2, 14), "Åsa Öberg", "Yttrande över förslaget")
    assert (record.case.heading, record.is_public) == ("Yttrande över förslaget", False)
    assert list_contents(record) == [("brev.eml", MESSAGE), *FILES.items()]
    assert f"Samma fil finns i handling {record.number}" in drop(office, MESSAGE).words
    read_files(db_session)
    for word, filename in {"rabarberprojektet": "brev.eml", "gurkodling": "Kalkyl.csv"}.items():
        assert f"{record.number} {filename}" in office.get(f"/sok?q={word}").words
        assert record.number not in as_user(world.chair).get(f"/sok?q={word}").words


def test_the_case_is_the_one_dropped_on_or_else_the_one_that_the_subject_names(db_session, office, director):
    named, other = (register_cases.open_case(db_session, actor=director, heading=name) for name in ("Remiss", "Annat"))
    reply = build_msg({0x0037: f"SV: Remiss (dnr {named.number})", 0x0C1A: "Bo Ek"})

    assert drop(office, reply, "svar.msg").form("")["case_id"] == str(named.id)
    assert drop(office, reply, "svar.msg", f"?arende={other.id}").form("")["case_id"] == str(other.id)


@pytest.mark.parametrize(
    ("headers", "facts"),
    [
        ({"sender": "KANSLIET@forbund.example", "to": "Bo <b@x.example>, c@x.example"}, ("out", "Bo, c@x.example")),
        ({"sender": "Kansliet <kansliet@forbund.example>"}, ("internal", "Kansliet")),
        ({"sender": "kansliet@forbund.example.org"}, ("in", "kansliet@forbund.example.org")),
    ],
)
def test_the_headers_propose_direction_and_counterpart_but_no_personnummer(db_session, world, headers, facts):
    get_association(db_session).email = "kansliet@forbund.example"
    message = emails.read_message(build_eml(subject="Om 19121212-1212", **headers))  # dated in the future

    direction, counterpart = facts
    expected = RecordFacts(RecordDirection(direction), date(2017, 2, 15), counterpart, "Om [maskat: personnummer]")
    assert services.propose_record(db_session, message).facts == expected


def test_a_file_that_is_no_readable_message_is_refused_with_its_cause_and_not_kept(db_session, office):
    assert "Filen är inte ett e-postmeddelande" in drop(office, b"%PDF-1.7").words
    assert "Meddelandet är skadat" in drop(office, MESSAGE[:-30]).words
    two = {"message": [(BytesIO(MESSAGE), "a.eml"), (BytesIO(MESSAGE), "b.eml")]}
    assert "ett i taget" in office.post("/diarium/e-post", data=two, follow_redirects=True).words
    assert db_session.scalars(select(FileVersion)).all() == []


def test_the_ordinary_form_takes_out_attachments_too_and_keeps_a_broken_message(db_session, office, director):
    case = register_cases.open_case(db_session, actor=director, heading="Remiss")
    uploads = [(BytesIO(MESSAGE[:-30]), "trasigt.eml"), (BytesIO(MESSAGE), "helt.eml")]
    facts = {"direction": "in", "dated": "2017-02-14", "counterpart": "Åsa", "content": "Svar", "file": uploads}

    office.post(f"/diarium/{case.id}/ny-handling", data=facts)

    record = db_session.scalars(select(Record)).one()
    assert list_contents(record) == [("trasigt.eml", MESSAGE[:-30]), ("helt.eml", MESSAGE), *FILES.items()]
    assert "Meddelandet är skadat" in office.get(url_of(record)).words


def test_a_message_that_is_not_registered_is_erased_on_cancel_or_after_a_day(db_session, office, director, clock):
    cancelled, _ = (drop(office, build_eml(word)).request.path for word in ("Rabarber", "Krusbar"))
    kept = saved_mail.register(db_session, director, MESSAGE)
    office.post(f"{cancelled}/avbryt")
    office.post(f"/diarium/e-post/{kept.files[0].file_version_id}/avbryt")

    def list_erased():
        erasure.erase_unsent_files(db_session)
        return [file.is_erased for file in db_session.scalars(select(FileVersion).order_by(FileVersion.id))]

    assert list_erased() == [True, False, False, False, False]
    clock.move(hours=25)
    assert list_erased() == [True, True, False, False, False]


def test_a_message_that_was_cancelled_or_registered_meanwhile_opens_no_case(db_session, director):
    cancelled = services.store_original(db_session, actor=director, content=build_eml("Rabarber"))
    services.discard_message(db_session, actor=director, file_version_id=cancelled.id)
    record = saved_mail.register(db_session, director, MESSAGE)
    facts = services.propose_record(db_session, emails.read_message(MESSAGE)).facts

    for file_id, code in ((cancelled.id, "gone"), (record.files[0].file_version_id, "registered")):
        with pytest.raises(DomainError, match=f"saved_mail.{code}"):
            services.register_message(db_session, actor=director, file_version_id=file_id, case_id=None, facts=facts)

    assert (db_session.scalars(select(Case)).all(), db_session.scalars(select(Record)).all()) == (
        [record.case],
        [record],
    )


def test_a_senders_markup_is_shown_as_text(db_session, office, director):
    html = b'<p>&lt;b&gt;Fet&lt;/b&gt; <a href="https://x.example/a">hit</a><img src="https://x.example/i"><script>x()'
    head = b'From: "<i>Bo</i>" <b@x.example>\nSubject: <h1>Hej\nContent-Type: text/html\n\n'
    record = saved_mail.register(db_session, director, head + html)

    (shown,) = office.get(url_of(record)).tree.findall(".//*[@class='email']")

    assert {element.tag for element in shown.iter()} == {"div", "dl", "dt", "dd", "p"}
    assert shown.find("p").text == "<b>Fet</b> hit <https://x.example/a>"


def test_screening_reads_the_text_every_version_of_it_and_the_attachments(db_session, office, director):
    number = "19121212-1212"
    inner = build_eml(files={"lista.txt": number.encode(), "arkiv.zip": b"PK\x03\x04"})
    only_in_html = (
        b"From: a@x\nContent-Type: multipart/alternative; boundary=b\n\n--b\n\nSe hur det ligger till.\n"
        b"--b\nContent-Type: text/html\n\n<p>Se %s.\n--b--\n" % number.encode()
    )

    def scan(content):
        return [(found.what.name, found.where) for found in list_upload_findings(content, emails.EML, "Brev")]

    assert scan(MESSAGE) == []
    assert scan(build_eml(number)) == scan(only_in_html) == [("PERSONAL_NUMBER", "Brev")]
    assert scan(build_eml(forwarded=inner)) == [("PERSONAL_NUMBER", "Brev, bilaga 1"), ("UNREAD", "Brev, bilaga 2")]
    assert scan(b"From: a@x\nContent-Type: multipart/encrypted; boundary=b\n\n--b\n\nx\n--b--") == [("UNREAD", "Brev")]
    page = office.get(url_of(saved_mail.register(db_session, director, inner)))
    assert "19121212-… (meddelandet, bilaga 1)" in page.words


def test_an_attachment_becomes_an_annex_once_and_takes_the_records_mark(db_session, world, office, director):
    record = saved_mail.register(db_session, director, build_eml(files=FILES | {"makro.docm": b"PK"}))
    register_marks.mark_case(db_session, actor=director, case_id=record.case_id, serial=1, mark=MARK)
    meeting = meetings.create_meeting(db_session, world)
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Annat")
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Växthus")
    item.case_id = record.case_id
    original, plan, _, macros = (link.file_version_id for link in record.files)
    proposed = office.get(url_of(record)).form(url_of(record, "bifoga"))

    for data in (proposed, proposed, proposed | {"file": macros}, proposed | {"destination": "agenda_item:999"}):
        assert office.post(url_of(record, "bifoga"), data=data).status_code == 303
    assert office.post(url_of(record, "bifoga"), data=proposed | {"file": original}).status_code == 404

    annex = db_session.scalars(select(Annex)).one()
    assert (annex.agenda_item_id, annex.file_version_id) == (item.id, plan)
    assert (annex.title, annex.secrecy) == ("Plan för växthus", MARK.provision)


def test_an_attachment_becomes_an_applications_file_unless_the_record_is_marked(db_session, office, director):
    application = applications.create_application(db_session, state=ApplicationState.SUBMITTED)
    record = saved_mail.register(db_session, director, MESSAGE, application.case_id)

    def attach_next():
        address = url_of(record, "bifoga")
        office.post(address, data=office.get(url_of(record)).form(address))
        return [file.title for file in application_queries.list_attachments(db_session, application.id)]

    assert attach_next() == ["Plan för växthus"]
    assert "Plan för växthus" in office.get(f"/ansokningar/{application.id}").words
    register_marks.mark_case(db_session, actor=director, case_id=record.case_id, serial=record.serial, mark=MARK)
    assert attach_next() == ["Plan för växthus"]


@pytest.mark.parametrize(
    ("position", "left"), [(None, []), (0, []), (1, ["Kalkyl.csv"])], ids=["record", "original", "attachment"]
)
def test_erasure_reaches_the_original_its_attachments_and_their_text(db_session, office, director, position, left):
    record = saved_mail.register(db_session, director, MESSAGE)
    read_files(db_session)
    words = ("rabarberprojektet", "Tomatodling", "växthus", "VG9tYXRvZGxpbmc")  # the last is its base64
    assert all(traces.find_traces(word) for word in words)
    assert traces.find_traces_in_new_backup("Tomatodling")

    if position is None:
        erasure.erase_record(db_session, actor=director, record_id=record.id, ground=GROUND)
    else:
        file_id = record.files[position].file_version_id
        assert "Filen Meddelande.eml, med" in office.get(f"/diarium/{record.case_id}/fil/{file_id}/gallra").words
        erasure.erase_file(db_session, actor=director, record_id=record.id, file_version_id=file_id, ground=GROUND)
    db_session.commit()

    assert [link.file_version.filename for link in record.files if not link.file_version.is_erased] == left
    assert office.get(url_of(record)).status_code == 404
    db_session.commit()
    traces.assert_erased(*words)


def test_an_oversized_message_is_refused_with_the_limit(app, office, monkeypatch):
    monkeypatch.setitem(app.config, "MAX_CONTENT_LENGTH", 100)

    page = drop(office, MESSAGE)

    assert (page.status_code, "Meddelandet är större än 25 MB" in page.words) == (413, True)


def test_the_page_has_both_versions_of_the_text_and_then_accounts_for_every_attachment(db_session, office, director):
    attached = [(b"Svar.txt", b"Ett"), (b"svar.txt", b"Tva"), (b"tom.pdf", b""), (b"tid.ics", b"BEGIN:VCALENDAR")]
    content = (
        b"From: a@x\nContent-Type: multipart/mixed; boundary=m\n\n"
        b"--m\nContent-Type: multipart/alternative; boundary=b\n"
        b"\n--b\n\nVi avstyrker.\n--b\nContent-Type: text/html\n\n<p>Vi tillstyrker.\n--b--\n"
        + b"".join(b"--m\nContent-Disposition: attachment; filename=%s\n\n%s\n" % file for file in attached)
        + b"--m--\n"
    )
    record = saved_mail.register(db_session, director, content)

    words = office.get(url_of(record)).words

    assert list_contents(record)[1:3] == [("Svar.txt", b"Ett"), ("svar (2).txt", b"Tva")]
    shown = ["Vi tillstyrker.", "Vi avstyrker.", "tom.pdf", "svar (2).txt", "tid.ics", "går att hämta, men inte"]
    assert sorted(shown, key=words.index) == shown
    assert "skadad" not in words
