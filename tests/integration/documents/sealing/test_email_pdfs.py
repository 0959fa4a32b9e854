"""A final document leaves as its PDF, and no e-mail waits long for one."""

from datetime import date
from email.message import EmailMessage
from io import BytesIO

import pytest
from pypdf import PdfReader
from sqlalchemy import select

from app.association.register.domain.records import RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.files.domain import DOCX, PDF
from app.documents.kinds import FORMS, KINDS
from app.documents.pdf import ConversionError, libreoffice
from app.documents.sealing import queries
from app.documents.sealing import services as sealing
from app.documents.sealing.models import PdfExport
from app.documents.sealing.services import export_job
from app.documents.sealing.services.email_pdfs import order_pdf
from app.kernel.database import erasure
from app.kernel.jobs import worker
from app.kernel.mail import outbox as mail
from app.kernel.mail import pdfs
from app.kernel.mail.message import Mailer
from app.kernel.mail.statuses import MailState
from app.kernel.mail.transport import create_mailer
from app.records.erasure.services.files import erase_file_everywhere
from tests.factories import cycle
from tests.support import smtp


class Postbox(Mailer):
    def __init__(self):
        self.received: list[EmailMessage] = []

    def send(self, message):
        self.received.append(message)


def list_files(message):
    parts = (part for part in message.iter_attachments() if part.get_filename() != "kalender.ics")
    return [(part.get_filename(), part.get_content_type()) for part in parts]


@pytest.fixture
def deliver(app, db_session):
    """Send what is due, and return the messages that left."""

    def run():
        db_session.commit()
        postbox = Postbox()
        worker.deliver_due_mail(app.extensions["settings"], postbox)
        db_session.expire_all()
        return postbox.received

    return run


@pytest.fixture
def convert(db_session, monkeypatch):
    """Pretend that LibreOffice is there; the function runs the queued conversions."""
    monkeypatch.setattr(libreoffice, "find_executable", lambda: "soffice")
    monkeypatch.setattr(export_job, "find_unprintable_characters", lambda _content: "")

    def run(converter=lambda content, **_: b"%PDF-1.7 of " + content):
        monkeypatch.setattr(export_job, "to_archival_pdf", converter)
        db_session.commit()
        while export_job.run_next_export(is_awaited=True):
            pass

    return run


def store(session, kind="beslutsmeddelande", *, name="Beslut.docx", is_upload=False, media_type=DOCX):
    content, data = f"{kind} {name}".encode(), None if is_upload else {}
    about = {"kind": kind, "title": "Beslut", "filename": name, "media_type": media_type}
    return files.store(session, actor=None, content=content, data=data, **about)


def queue(session, *attachments, to="siv@example.se"):
    about = {"heading": "Beslut", "body": "Hej\n", "subject_type": "x", "subject_id": 1}
    return mail.queue_mail(session, recipient=to, attachments=attachments, **about)


@pytest.mark.libreoffice
def test_a_real_server_gets_the_summons_as_one_pdf_made_once(app, db_session, world, tmp_path):
    cycle.create_summoned_meeting(db_session, world)
    db_session.commit()
    with smtp.serving(tmp_path, security="starttls") as box:
        settings = smtp.build_smtp_settings(app, box)
        mailer = create_mailer(settings)
        worker.deliver_due_mail(settings, mailer)
        assert not box.received
        assert (export_job.run_next_export(is_awaited=True), export_job.run_next_export()) == (True, False)
        worker.deliver_due_mail(settings, mailer)

    parts = [next(message.iter_attachments()) for message in box.received]
    assert len(parts) > 3
    assert {(part.get_content_type(), part.get_filename()[-4:]) for part in parts} == {(PDF, ".pdf")}
    (content,) = {part.get_content() for part in parts}
    assert "Kallelse" in PdfReader(BytesIO(content)).pages[0].extract_text()


def test_no_kind_gets_round_the_rule_however_it_is_attached(db_session, deliver, convert):
    for kind in KINDS:
        file = store(db_session, kind, name=f"{kind}.docx")
        queue(db_session, {"sha256": file.sha256, "filename": file.filename, "media_type": DOCX})

    at_once = deliver()
    convert()

    assert sorted(map(list_files, at_once)) == [[(f"{kind}.docx", DOCX)] for kind in sorted(FORMS)]
    assert [*map(list_files, deliver())] == [[(f"{kind}.pdf", PDF)] for kind in KINDS if kind not in FORMS]


def test_uploads_released_records_and_other_mail_do_not_wait(db_session, deliver, convert):
    letter = store(db_session)
    held = queue(db_session, mail.to_attachment(letter))
    queue(db_session, mail.to_attachment(letter, as_stored=True))
    queue(db_session, mail.to_attachment(store(db_session, "protokoll", name="Eget.docx", is_upload=True)))
    queue(db_session)

    assert [*map(list_files, deliver())] == [[("Beslut.docx", DOCX)], [("Eget.docx", DOCX)], []]
    assert (mail.get_status(held).sentence, held.attempts) == ("Skickas strax. Bilagan görs om till PDF.", 0)


def test_the_sealed_pdf_is_awaited_and_takes_no_other_files_name(db_session, deliver, convert, monkeypatch):
    letter, scan = store(db_session), store(db_session, name="beslut.pdf", is_upload=True, media_type=PDF)
    sealing.request_pdf(db_session, source=letter, sealed=True)
    queue(db_session, mail.to_attachment(letter), mail.to_attachment(scan))
    monkeypatch.setattr(export_job, "_seal_and_verify", lambda content, _key: content + b" sealed")

    assert deliver() == []
    convert()

    (message,) = deliver()
    assert list_files(message) == [("Beslut 2.pdf", PDF), ("beslut.pdf", PDF)]
    assert next(message.iter_attachments()).get_content().endswith(b" sealed")
    assert db_session.scalars(select(PdfExport.sealed)).all() == [True]


def fail(*_args, **_kwargs):
    raise ConversionError("documents.pdf_text_missing")


@pytest.mark.parametrize("cause", ["inte gick att skapa", "inte blev klar i tid", "var för stor för e-post"])
def test_without_its_pdf_the_word_file_leaves_and_the_status_says_why(db_session, deliver, convert, clock, cause):
    message = queue(db_session, mail.to_attachment(store(db_session)))
    assert deliver() == []

    if "tid" in cause:
        clock.move(seconds=pdfs.LONGEST_WAIT.total_seconds() - 1)
        assert deliver() == []
        clock.move(seconds=1)
    else:
        convert(fail if "skapa" in cause else lambda *_, **__: bytes(pdfs.MAX_ATTACHED_BYTES + 1))

    assert [*map(list_files, deliver())] == [[("Beslut.docx", DOCX)]]
    status = mail.get_status(message)
    assert (status.state, status.why) == (MailState.SENT, f"Bilagan är en Word-fil, eftersom PDF:en {cause}.")


def test_without_libreoffice_the_word_file_leaves_at_once(db_session, deliver):
    message = queue(db_session, mail.to_attachment(store(db_session)))

    assert [*map(list_files, deliver())] == [[("Beslut.docx", DOCX)]]
    assert (mail.get_status(message).sentence, db_session.scalar(select(PdfExport))) == ("Skickat", None)


@pytest.fixture
def registered(db_session, director):
    """A letter, and the record that it went out as."""
    letter, case = store(db_session), register_cases.open_case(db_session, actor=director, heading="Ansökan")
    about = {"content": "Beslut", "direction": RecordDirection.OUT, "counterpart": "Siv"}
    return letter, register_records.register_record(
        db_session, actor=director, case_id=case.id, file_version_ids=[letter.id], **about
    )


def test_a_mark_during_the_wait_stops_the_pdf(db_session, deliver, convert, registered):
    letter, record = registered
    message = queue(db_session, mail.to_attachment(letter))
    deliver()
    convert()

    record.confidentiality_provision, record.confidentiality_authority = "28 kap. 1 § OSL", "Förbundschefen"
    record.confidentiality_marked_on = date(2017, 2, 15)

    assert deliver() == []
    assert mail.get_status(message).is_stopped


def test_a_mark_stops_a_letter_without_waiting_for_its_pdf(db_session, deliver, registered):
    letter, record = registered
    message = queue(db_session, mail.to_attachment(letter))
    record.confidentiality_provision, record.confidentiality_authority = "28 kap. 1 § OSL", "Förbundschefen"
    record.confidentiality_marked_on = date(2017, 2, 15)

    assert deliver() == []
    assert mail.get_status(message).is_stopped


@pytest.mark.slow
def test_the_register_shows_the_pdf_and_a_login_gives_the_word_file_until_it_is_erased(
    db_session, deliver, convert, registered, office, world, as_user
):
    letter, record = registered
    reader, other = cycle.signers(world)[:2]
    message = queue(db_session, mail.to_attachment(letter), to=reader.email)
    queue(db_session, mail.to_attachment(letter))
    deliver()
    convert()

    assert [sent.get_body().get_content() for sent in deliver()] == ["Hej\n", "Hej\n"]
    path = f"/brev/word/{message.message_id[1:37]}/1"  # e-mails from earlier releases have this link
    reader_client = as_user(reader)
    assert reader_client.get(path).data == files.read_content(letter)
    assert as_user(other).get(path).status_code == 404

    pdf = db_session.scalars(select(PdfExport)).one().file_version
    direct = queue(db_session, mail.to_attachment(pdf), to=reader.email)
    direct_path = f"/brev/word/{direct.message_id[1:37]}/1"
    deliver()
    assert reader_client.get(direct_path).data == files.read_content(letter)

    page = f"/brev/diarium/{record.case_id}/{record.serial}/{letter.id}"
    assert page in office.get(f"/diarium/{record.case_id}").text
    assert "siv@example.se Bilaga: Beslut.pdf" in office.get(page).words
    assert office.get(f"{page}?pdf={message.id}").data == b"%PDF-1.7 of " + files.read_content(letter)

    pdf_sha256 = message.attachments[0]["pdf_sha256"]
    erase_file_everywhere(db_session, erasure.record_withdrawal(db_session, "Helena", "fil"), letter)
    assert pdf_sha256 not in str(message.attachments)
    assert reader_client.get(path).status_code == office.get(f"{page}?pdf={message.id}").status_code == 404


def test_a_later_message_tries_a_failed_pdf_again(db_session, deliver, convert):
    letter = mail.to_attachment(store(db_session))
    for converter, name in ((fail, "Beslut.docx"), (fail, "Beslut.docx"), (lambda *_, **__: b"%PDF", "Beslut.pdf")):
        queue(db_session, letter)
        assert deliver() == []
        convert(converter)
        assert [list_files(message)[0][0] for message in deliver()] == [name]


def test_no_pdf_is_ordered_of_a_file_that_is_erased_meanwhile(db_session, clock, monkeypatch):
    file = store(db_session)
    monkeypatch.setattr(queries, "lock_unless_erased", lambda *_: None)

    order_pdf(db_session, file.sha256)

    assert db_session.scalars(select(PdfExport)).all() == []
