"""A rättelse that is signed on paper, and signed minutes that never leave without their rättelser (rule UNL)."""

from dataclasses import replace
from datetime import date
from io import BytesIO
from zipfile import ZipFile

import pytest
from sqlalchemy import select

from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register.models import Record, RecordFile
from app.documents.files.services import read_content
from app.documents.pdf import to_pdf
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.models import PaperCheck
from app.kernel.database import secrecy
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.queries.items.agenda import list_annexes, load_agenda
from app.meetings.agenda.services.annexes.annex_offers import accept_offer, list_offers
from app.meetings.corrections.models import Correction, CorrectionProposal
from app.meetings.minutes.queries import find_current_version, load_minutes
from app.records.record_requests.services.answers import list_files
from app.site.messages.domain import Enclosures
from app.site.messages.services.attachments import choose_case_files
from tests.factories import cycle, immediately
from tests.factories.deciding import mark_secret
from tests.factories.people import PASSWORD
from tests.factories.signatures import small_pdf
from tests.support import scans
from tests.support.second_factor import build_signing_credentials

DAY = "/sammantraden/2016-11-18"
HEADING = {"was": "tre insatser", "should_be": "en insats"}
DECISION = {"was": "31 mars 2017", "should_be": "30 april 2017"}


@pytest.fixture
def meeting(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), signs_on_paper=True))
    return meeting


@pytest.fixture
def office(as_user, world):
    return as_user(world.director)


@pytest.fixture
def url(db_session, meeting):
    return f"{DAY}/paragraf/{immediately.get_case_paragraph(db_session, meeting).number}/ratta"


def print_out(office, url, wording):
    review = office.post(url, data=office.get(url).form(url) | {"reason": "Felskrivning."} | wording)
    assert office.post(f"{url}/skriv-ut", data=review.form(f"{url}/skriv-ut")).status_code == 303


def register(office, url, users, content=None, **more):
    form = office.get(f"{url}/vantar").form(f"{url}/papper")
    form["papper-file"] = (BytesIO(content or small_pdf("Rättelse")), "rattelse.pdf")
    form["papper-person_ids"] = [user.person_id for user in users]
    return office.post(f"{url}/papper", data=form | more)


def correct_heading(office, url, world):
    print_out(office, url, HEADING)
    assert register(office, url, [world.director]).status_code == 303


def test_rule_unl_a_decision_is_corrected_when_chair_and_justerare_have_signed_the_paper(
    db_session, world, office, url, clock, outbox
):
    chair, director, attester = cycle.signers(world)
    sent_before = len(outbox())
    print_out(office, url, DECISION)
    assert len(outbox()) == sent_before
    assert "Registrera den undertecknade rättelsen av §" in office.get("/oversikt/att-gora").words
    assert office.get(f"{url}/papper.docx").status_code == 200

    for too_few in ([], [chair], [chair, director]):
        assert register(office, url, too_few).status_code == 422
    for wrong_day in ("2016-11-20", "2016-11-22"):
        assert register(office, url, [chair, attester], **{"papper-signed_on": wrong_day}).status_code == 422
    assert db_session.scalars(select(Correction)).all() == []
    assert register(office, url, [chair, attester]).location == f"{DAY}/rattelser/1"

    correction = db_session.scalars(select(Correction)).one()
    assert correction.made_by == f"{chair.person.name}, ordförande, och {attester.person.name}, justerare"
    assert correction.signed_on == date(2016, 11, 21)
    assert office.get(f"{DAY}/rattelser/1/underskrift").data == small_pdf("Rättelse")
    assert db_session.scalars(select(RecordFile).filter_by(file_version_id=correction.scan_id)).all()
    assert {mail.recipient for mail in outbox()[sent_before:]} == {chair.person.email, attester.person.email}
    assert db_session.scalars(select(WaitingMatter).filter_by(correction_id=correction.id)).one()
    assert "på papper den 21 november 2016" in office.get(f"{DAY}/rattelser/1").words
    assert office.post(f"{url}/papper").location == f"{url}/vantar"  # a second click


def test_the_director_alone_signs_a_slip_outside_the_decision(db_session, world, office, url):
    print_out(office, url, HEADING)

    assert register(office, url, [world.board_users[2]]).status_code == 422
    assert register(office, url, [world.director, world.chair]).status_code == 422
    assert register(office, url, [world.director]).status_code == 303

    assert db_session.scalars(select(Correction.made_by)).one() == f"{world.director.person.name}, förbundschef"


def test_a_printout_is_made_once_and_is_called_off_without_e_mail(db_session, office, url, outbox):
    sent_before = len(outbox())
    print_out(office, url, DECISION)
    print_out(office, url, DECISION)

    office.post(f"{url}/avbryt", data=office.get(f"{url}/vantar").form(f"{url}/avbryt"))

    assert db_session.scalars(select(CorrectionProposal)).one().closed_at is not None
    assert len(outbox()) == sent_before


def test_minutes_that_were_signed_in_klubba_are_not_corrected_on_paper(db_session, office, url):
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), signs_on_paper=False))

    assert office.post(f"{url}/skriv-ut", data=HEADING | {"reason": "Felskrivning."}).status_code == 404


@pytest.mark.libreoffice
def test_the_scan_is_compared_with_the_printout(db_session, world, office, url):
    print_out(office, url, HEADING)
    printout = office.get(f"{url}/papper.docx").data

    other = to_pdf(scans.edit(printout, {">en insats": ">fyra insatser"}), suffix=".docx")
    assert register(office, url, [world.director], other).status_code == 422
    assert register(office, url, [world.director], to_pdf(printout, suffix=".docx")).status_code == 303

    assert db_session.scalars(select(PaperCheck.outcome)).one() in {Outcome.SAME, Outcome.PARTLY}


def test_the_printout_and_the_scan_are_as_secret_as_their_paragraph(db_session, world, office, url, meeting):
    correct_heading(office, url, world)

    mark_secret(db_session, immediately.get_case_paragraph(db_session, meeting).case_id)

    file_ids = {db_session.scalar(select(column)) for column in (Correction.scan_id, CorrectionProposal.printout_id)}
    assert secrecy.map_grounds(db_session, secrecy.FILES, file_ids).keys() == file_ids


def test_a_corrected_name_offers_to_correct_the_person(db_session, world, office, meeting):
    url, person = f"{DAY}/paragraf/0/ratta", load_minutes(db_session, meeting.id).attendees[1]
    print_out(office, url, {"page_1_name": "Ylva Brattfors"})
    register(office, url, [world.chair, world.board_users[2]])

    links = office.get(f"{DAY}/rattelser/1").tree.xpath("//a[contains(., 'Ylva Brattfors')]/@href")

    assert links == [f"/forbundet/personer/{person.person_id}/andra"]


@pytest.mark.parametrize("path", ["protokoll.docx", "justering/last.docx", "justering/justerat.docx"])
def test_rule_unl_signed_minutes_are_downloaded_unchanged_with_their_rattelse(db_session, world, office, url, path):
    as_signed = office.get(f"{DAY}/{path}").data

    correct_heading(office, url, world)

    correction = db_session.scalars(select(Correction)).one()
    with ZipFile(BytesIO(office.get(f"{DAY}/{path}").data)) as archive:
        assert [archive.read(name) for name in archive.namelist()] == [as_signed, read_content(correction.file_version)]


def test_rule_unl_a_message_and_an_answer_to_a_request_enclose_the_rattelse(db_session, world, office, url, meeting):
    correct_heading(office, url, world)
    signed = find_current_version(db_session, meeting.id).file_version
    record = db_session.scalars(
        select(Record).join(Record.files).where(RecordFile.file_version_id == signed.id)
    ).first()
    both = [signed, db_session.scalars(select(Correction)).one().file_version]

    assert choose_case_files(db_session, meeting.case_id, Enclosures(file_ids=[signed.id])) == both
    assert list_files(record) == both


@pytest.mark.parametrize("is_corrected_first", [True, False])
def test_rule_unl_annexed_minutes_have_their_rattelse_beside_them(db_session, world, office, url, is_corrected_first):
    later = cycle.create_summoned_meeting(db_session, world, date(2016, 12, 16))
    if is_corrected_first:
        correct_heading(office, url, world)
    (offer,) = list_offers(db_session, later, load_agenda(db_session, later.id))
    accept_offer(db_session, actor=cycle.office(world), meeting=later, key=offer.key)
    if not is_corrected_first:
        correct_heading(office, url, world)

    titles = [annex.title for annex in list_annexes(db_session, later.id)]

    assert titles[0] == "Protokoll 2016-11-18"
    assert titles[1:] == [db_session.scalars(select(Correction)).one().file_version.document.title]


def test_nobody_is_asked_by_email_to_sign_a_rattelse_on_paper(db_session, world, as_user, url, outbox):
    chair = as_user(world.chair)
    sent = len(outbox())
    review = chair.post(url, data=chair.get(url).form(url) | {"reason": "Felskrivning."} | DECISION)

    form = review.form(f"{url}/underteckna") | build_signing_credentials(db_session, world.chair, PASSWORD)
    db_session.commit()
    assert chair.post(f"{url}/underteckna", data=form).status_code == 303

    assert len(db_session.scalars(select(CorrectionProposal)).one().signatures) == 1
    assert len(outbox()) == sent


def test_minutes_annexed_to_no_item_get_no_rattelse_beside_them(db_session, world, office, url):
    later = cycle.create_summoned_meeting(db_session, world, date(2016, 12, 16))
    (offer,) = list_offers(db_session, later, load_agenda(db_session, later.id))
    accept_offer(db_session, actor=cycle.office(world), meeting=later, key=offer.key)
    later.annexes[0].agenda_item_id = None

    correct_heading(office, url, world)

    assert [annex.title for annex in list_annexes(db_session, later.id)] == ["Protokoll 2016-11-18"]
