"""Confidential words that are typed, pasted or uploaded somewhere else are asked about at every channel (rule O3)."""

from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select, update

from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.association.register.services.readers import list_exposures_of
from app.decisions.circulation.services.sensitivity import list_sensitive_findings
from app.decisions.public_minutes import services as publishing
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.documents.files import services as files
from app.documents.screening import queries as screening
from app.documents.screening.models import FindingApproval
from app.documents.screening.services import approve_findings
from app.documents.secret_text.queries import load_check
from app.documents.secret_text.queries.fields import FIELDS
from app.kernel.core.errors import DomainError
from app.kernel.database import db, holds, secrecy
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.mail.outbox import OutboxMessage, queue_mail
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import Annex
from app.meetings.agenda.queries.summons.personal_links import compute_withheld
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import erase_record
from app.records.exposure import queries as exposures
from app.records.exposure.services.disclosure_check import run_check, run_check_if_due
from app.records.record_requests import services as requests
from app.records.record_requests.domain import Answer, Delivery, Outcome, Upload
from app.records.record_requests.services import answers
from tests.factories import cycle, meetings, office_files, saved_mail
from tests.integration.after_the_meeting import world
from tests.integration.site.search.test_files import run_worker
from tests.support.emails import build_eml
from tests.support.html_client import form_values

__all__ = ["world"]
SECRET = "Tyra Holmkvist är sjukskriven för utmattning"
MARK = Confidentiality("39 kap. 2 § OSL", "Förbundet", date(2016, 11, 1))
PUBLIC = "/protokoll/2016/2016-11-18"
UPLOADS = {
    "a.docx": lambda: office_files.word("Utkast", SECRET),
    "a.pdf": lambda: office_files.pdf(SECRET),
    "a.xlsx": lambda: office_files.workbook(Lista=[[1, SECRET]]),
    "a.txt": lambda: SECRET.encode("cp1252"),
}


class Desk:
    def __init__(self, session, world):
        self.session = session
        self.world = world
        self.record = self.register(SECRET)

    def run(self, service, **values):
        answer = service(self.session, actor=cycle.office(self.world), **values)
        self.session.commit()
        return answer

    def register(self, content, **values):
        case = self.run(register_cases.open_case, heading="Skrivelse")
        return self.run(register_records.register_record, case_id=case.id, content=content, **values)

    def mark(self, record=None):
        self.run(register_marks.mark_case, case_id=(record or self.record).case_id, serial=1, mark=MARK)

    def store(self, name):
        content = UPLOADS[name]()
        media_type = files.detect_incoming_type(name, content)
        return self.run(files.store, kind="bilaga", title="Brev", filename=name, media_type=media_type, content=content)

    def plan(self, heading, held_on=cycle.HELD):
        meeting = meetings.create_meeting(self.session, self.world, held_on=held_on)
        return self.run(agenda.add_item, meeting=meeting, heading=heading, kind=ItemKind.INFORMATION)

    def sign(self, item):
        meetings.send_summons(self.session, self.world, item.meeting)
        return cycle.freeze_and_sign(self.session, self.world, cycle.hold(self.session, self.world, item.meeting))

    def review(self, item):
        return publishing.load_masking_review(self.session, item.meeting_id)

    def publish(self, item, **values):
        sha256 = self.review(item).sha256
        self.run(publishing.publish_minutes, meeting_id=item.meeting_id, sha256=sha256, unpublish_on=None, **values)

    def list_matches(self, text):
        return [match.text for match in load_check(self.session).list_matches(text)]

    def list_disclosures(self):
        self.session.expire_all()
        return [(bool(row.on_web_from), len(row.emails)) for row in exposures.list_exposures(self.session)]


@pytest.fixture
def desk(db_session, world):
    return Desk(db_session, world)


def test_each_kind_of_secret_row_has_its_fields_listed(app):
    typed = {column.table.name for column, holding in holds.list_holdings(db.Base.metadata) if holding.is_typed}

    assert (secrecy.list_kinds() & typed) - {fields.kind for fields in FIELDS.values()} == {
        *("file_version", "summons", "minutes_version", "published_version", "extract"),  # made from the others
        *("initiative", "governing_document", "recusal_release"),  # a name, or no text about the matter
        "preparation",  # secret with any record of the case, while its position is minuted openly
    }, "list the new kind's text columns in FIELDS"


@pytest.mark.parametrize("name", UPLOADS)
def test_a_file_that_was_clean_has_a_finding_for_as_long_as_the_mark_lasts(desk, name):
    record = desk.register("Brev", file_version_ids=[desk.store(name).id])
    assert answers.list_findings(desk.session, record) == []

    desk.mark(desk.register("Folke Rundqvist utreds för dyslexi"))
    assert answers.list_findings(desk.session, record) == []
    desk.mark()
    assert [finding.what for finding in answers.list_findings(desk.session, record)] == ["secrecy"]

    desk.run(register_marks.unmark_case, case_id=desk.record.case_id, serial=1)
    assert answers.list_findings(desk.session, record) == []


def test_erasure_leaves_neither_the_words_nor_the_reason_for_sending_them(desk):
    file = desk.store("a.txt")
    copy = desk.register("Brev", file_version_ids=[file.id])
    desk.mark()
    findings = screening.list_file_findings(desk.session, {file.sha256: "Om Tyra"})
    desk.run(approve_findings, findings=findings, reason="Tyra har samtyckt.")

    for record in (copy, desk.record):
        desk.run(erase_record, record_id=record.id, ground=Ground(next(iter(GroundKind)), "Punkt 3"))

    approvals = desk.session.execute(select(FindingApproval.found_in, FindingApproval.reason)).all()
    assert (approvals, desk.list_matches(SECRET)) == ([(ERASED_TEXT, ERASED_TEXT)], [])


@pytest.mark.both_databases
def test_earlier_use_makes_a_phrase_standard_and_later_copies_do_not(desk, world):
    phrase = "Månadsbrev från nationella nätverket"
    desk.mark([desk.register(phrase) for _ in range(3)][-1])
    desk.mark(desk.register(f"Skrivelse från {world.chair.person.name}"))
    desk.mark()
    for _ in range(3):
        desk.register(SECRET)

    assert desk.list_matches(f"{phrase}. Skrivelse från {world.chair.person.name}. {SECRET}") == [SECRET]


@pytest.mark.parametrize("place", ["subject", "text", "file"])
def test_a_message_is_sent_once_the_match_has_a_reason(desk, world, as_user, outbox, place):
    desk.mark()
    office, url, content = as_user(world.director), f"/meddelande/grupp/{world.board.id}", UPLOADS["a.docx"]()

    def send(page, **values):
        secret = (BytesIO(content), "a.docx") if place == "file" else SECRET
        return office.post(url, data=page.form() | {"subject": "Hej", "text": "Läs."} | {place: secret} | values)

    question = send(office.get(url), release_reason="Skrivet innan frågan kom.")
    assert (question.status_code, len(outbox())) == (422, 0)
    assert send(question, release_reason="Hon har samtyckt.").status_code == 302
    run_check()
    assert ({mail.clearance for mail in outbox()}, desk.list_disclosures()) == ({"approved"}, [])


def test_own_lines_are_sent_once_those_very_words_are_ticked(desk, world, as_user, outbox):
    desk.mark()
    other = "Folke Rundqvist utreds för dyslexi"
    desk.mark(desk.register(other))
    desk.plan("Lokalen", date(2017, 2, 24))
    office, url = as_user(world.director), "/sammantraden/2017-02-24/kallelse"
    form = form_values(office.get(url).tree.xpath("//form[.//*[@name='own_lines']]")[0]) | {"own_lines": SECRET}

    (key,) = office.post(url, data=form).tree.xpath("//input[@name='reviewed_text']/@value")

    assert office.post(url, data=form | {"reviewed_text": key, "own_lines": other}).status_code == 422
    assert not outbox()
    assert office.post(url, data=form | {"reviewed_text": key}).status_code == 303
    assert {SECRET in mail.body for mail in outbox()} == {True}
    desk.session.commit()
    run_check()
    desk.session.expire_all()
    assert ({mail.failed_at for mail in outbox()}, desk.list_disclosures()) == ({None}, [])


@pytest.mark.parametrize("reason", ["", "Hon har samtyckt."])
def test_a_summons_with_a_copy_needs_a_login_or_a_reason(desk, world, outbox, reason):
    desk.mark()
    item = desk.plan(SECRET)

    summons = meetings.send_summons(desk.session, world, item.meeting, release_reason=reason)

    assert {bool(mail.attachments) for mail in outbox()} == {bool(reason)}
    assert compute_withheld(desk.session, item.meeting, summons.data).items == (set() if reason else {item.id})


@pytest.mark.both_databases
@pytest.mark.parametrize("verdict", [Verdict.MASK, Verdict.STAND])
def test_a_late_mark_takes_the_minutes_off_the_web_until_the_copy_is_reviewed(desk, client, verdict):
    item = desk.plan(SECRET)
    desk.sign(item)
    desk.publish(item)
    desk.session.execute(update(OutboxMessage).values(sent_at=OutboxMessage.created_at))
    announced = list_exposures_of(desk.session, desk.record, with_copies=True)
    assert {exposure.what for exposure in announced} == {"Kallelse", "Protokollet från den 18 november 2016"}

    desk.mark()

    assert client.get(PUBLIC).status_code == 410
    run_check()
    assert desk.list_disclosures() == [(True, 12)]
    (finding,) = desk.review(item).left
    answer = {"verdict": verdict, "reason": "Prövat.", "provision": finding.provision}
    desk.run(publishing.decide_finding, meeting_id=item.meeting_id, key=finding.key, **answer)
    desk.publish(item, withdrawals=1)
    run_check()
    page = client.get(PUBLIC)
    assert (page.status_code, "Holmkvist" in page.text) == (200, verdict is Verdict.STAND)
    assert desk.list_disclosures() == [(True, 12)]


def test_the_worker_reports_a_sent_copy_when_an_item_gets_a_mark(desk, world):
    meetings.send_summons(desk.session, world, desk.plan(SECRET).meeting)
    desk.session.execute(update(OutboxMessage).values(sent_at=OutboxMessage.created_at))
    later = desk.plan(SECRET, date(2017, 2, 24))
    run_check_if_due()
    assert desk.list_disclosures() == []

    later.secrecy = MARK.provision
    desk.session.commit()
    run_check_if_due()

    assert desk.list_disclosures() == [(False, 12)]


def test_a_name_that_was_masked_is_asked_about_at_the_next_meeting(desk, outbox):
    first = desk.plan("Ersättning till Folke Rundqvist", date(2016, 11, 11))
    desk.sign(first)
    place = [row["rubrik"] for row in desk.review(first).data["paragrafer"]].index(first.heading)
    mask = {"place": place, "part": "", "text": "Folke Rundqvist", "kind": Kind.PERSONAL_DATA}
    desk.run(publishing.mask_by_hand, meeting_id=first.meeting_id, **mask)
    assert desk.review(first).left == []
    sent_count = len(outbox())

    second = desk.plan("Folke Rundqvists överklagande")
    version = desk.sign(second)

    assert not [mail for mail in outbox()[sent_count:] if mail.attachments or "Rundqvist" in mail.body]
    assert [(row.kind, row.text) for row in desk.review(second).left] == [(Kind.PERSONAL_DATA, "Folke Rundqvists")]
    assert len(list_sensitive_findings(desk.session, version)) == 1


@pytest.mark.both_databases
def test_the_text_of_a_marked_email_is_found_in_an_indexed_file(desk, world):
    case = desk.run(register_cases.open_case, heading="Brev")
    message = build_eml(f"Hej!\n{SECRET}.", subject="Fråga", date="10 Nov 2016 10:00 +0100")
    desk.mark(saved_mail.register(desk.session, cycle.office(world), message, case.id))
    copy = desk.register("Brev", file_version_ids=[desk.store("a.txt").id])

    run_worker(desk.session)

    (finding,) = answers.list_findings(desk.session, copy)
    assert case.number in finding.text


def test_a_release_names_each_secret_file(desk):
    file_ids = [desk.store(name).id for name in ("a.txt", "a.pdf")]
    desk.mark(desk.register("Brev", file_version_ids=file_ids))
    record = desk.register("Kopior", file_version_ids=file_ids)

    places = [finding.where for finding in answers.list_findings(desk.session, record)]

    assert places == [f"Handling {record.number}, fil {number}" for number in (1, 2)]


@pytest.mark.both_databases
def test_the_text_of_a_marked_attachment_is_found_in_typed_text_only(desk, world):
    case = desk.run(register_cases.open_case, heading="Brev")
    attached = {"Brev.docx": UPLOADS["a.docx"]()}
    message = build_eml("Hej!", subject="Fråga", date="10 Nov 2016 10:00 +0100", files=attached)
    desk.mark(saved_mail.register(desk.session, cycle.office(world), message, case.id))
    other = desk.register("Brev", file_version_ids=[desk.store("a.txt").id])

    run_worker(desk.session)

    assert (desk.list_matches(f"Obs! {SECRET}."), answers.list_findings(desk.session, other)) == ([SECRET], [])


def test_an_uploaded_copy_in_the_answer_to_a_request_needs_a_reason(desk):
    desk.mark()
    request = desk.run(requests.receive_request, received_on=date(2016, 11, 1), subject="Brevet")
    answer = Answer(Outcome.GIVEN, Delivery.EMAIL, "press@tidningen.example", frozenset())
    values = {"request_id": request.id, "answer": answer}

    with pytest.raises(DomainError, match=r"record_request\.unapproved"):
        desk.run(answers.answer_request, uploads=[Upload("a.docx", UPLOADS["a.docx"]())], **values)
    desk.run(answers.answer_request, uploads=[Upload("b.docx", office_files.word("Utkast", "Hej"))], **values)

    assert request.outcome is Outcome.GIVEN


@pytest.mark.both_databases
@pytest.mark.parametrize("marked", ["annex", "item"])
def test_the_text_of_a_marked_annex_is_asked_about_before_publishing(desk, marked):
    later = desk.plan("Bemanning", date(2017, 2, 24))
    papers = [("Underlag", desk.store("a.docx").id, "")]
    desk.run(annex_files.attach_stored_files, meeting=later.meeting, item_id=later.id, papers=papers)
    item = desk.plan(SECRET)
    desk.sign(item)
    run_worker(desk.session)
    assert desk.review(item).left == []

    row = later if marked == "item" else desk.session.scalars(select(Annex).filter_by(agenda_item_id=later.id)).one()
    row.secrecy = MARK.provision
    desk.session.commit()

    assert [(finding.text, finding.provision) for finding in desk.review(item).left] == [(SECRET, MARK.provision)]


def queue_notice(desk, body, *, is_sent=True):
    about = {"subject_type": "budget", "subject_id": 1}
    mail = queue_mail(desk.session, recipient="siv@example.se", heading="Hej", body=body, **about)
    mail.sent_at = mail.created_at if is_sent else None
    return mail


@pytest.mark.both_databases
@pytest.mark.parametrize(("minutes_since_old_tick", "expected"), [(0, []), (5, [(False, 1)])])
def test_a_reason_that_was_emailed_before_the_mark_is_reported(desk, clock, minutes_since_old_tick, expected):
    desk.run(approve_findings, findings=[SensitiveFinding(SensitiveKind.SECRECY, "text", "Texten")], reason="Prövat.")
    clock.move(minutes=minutes_since_old_tick)
    queue_notice(desk, f"Skäl: {SECRET}.")

    desk.mark()
    run_check()

    assert desk.list_disclosures() == expected


def test_a_marked_copy_of_klubbas_own_sentence_reports_no_notice(desk):
    sentence = "Kontakta kansliet genast om du inte har fattat beslutet, eller om du är jävig i ärendet"
    queue_notice(desk, sentence)

    desk.mark(desk.register(sentence))
    run_check()

    assert (len(desk.list_matches(sentence)), desk.list_disclosures()) == (1, [])


def test_a_mark_stops_a_queued_email_that_has_its_words(desk):
    mails = [queue_notice(desk, body, is_sent=False) for body in (f"Skäl: {SECRET}.", "Välkommen.")]

    desk.mark()
    run_check()

    assert ([mail.failed_at is not None for mail in mails], desk.list_disclosures()) == ([True, False], [])
