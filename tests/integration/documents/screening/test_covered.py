"""Files with covered text on their way to members and requesters."""

from io import BytesIO

import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls

from app.documents.screening.models import FileScan
from app.documents.screening.queries import list_file_findings
from app.documents.screening.services import approve_findings
from app.documents.screening.services.scan_job import scan_next_file
from app.documents.secret_text.queries.files import read_text
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.site.search.queries.files import map_indexed_texts
from tests.factories import meetings
from tests.integration.site.search.test_files import run_worker, search
from tests.unit.documents.pdf.test_characters import build, paragraph
from tests.unit.documents.screening.test_covered import NAME, box, make_pdf, text
from tests.unit.documents.screening.test_files import make_docx


@pytest.fixture
def meeting(db_session, world):
    return meetings.create_meeting(db_session, world)


@pytest.fixture
def attach(db_session, director, meeting):
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Lokaler")
    place = {"actor": director, "meeting": meeting, "item_id": item.id}
    return lambda name, content: annex_files.add_annex(db_session, filename=name, content=content, **place).file_version


def describe(session, file):
    return [finding.description for finding in list_file_findings(session, {file.sha256: "Bilagan"})]


def test_a_scan_from_before_the_upgrade_is_not_trusted(db_session, attach):
    file = attach("rapport.pdf", make_pdf(text(), box()))
    scan = FileScan(sha256=file.sha256, looked_at=file.created_at, finds=[], is_stale=True)
    db_session.add(scan)
    assert describe(db_session, file) == ["Bilagan, sidan 1: dolt innehåll (övertäckt text)"]
    db_session.commit()

    assert (scan_next_file(), scan_next_file()) == (True, False)

    db_session.refresh(scan)
    assert scan.finds == [["hidden", "sidan 1", "övertäckt text"]]


@pytest.mark.slow
@pytest.mark.libreoffice
@pytest.mark.parametrize("is_covered", [True, False])
def test_a_box_that_is_drawn_in_word_is_judged_by_the_pages(db_session, world, meeting, as_user, attach, is_covered):
    member = as_user(world.board_users[2])
    style = f"position:absolute;margin-left:0;margin-top:{0 if is_covered else 90}pt;width:99pt;height:18pt;z-index:1"
    shape = f'<rect xmlns="urn:schemas-microsoft-com:vml" style="{style}" fillcolor="black"/>'

    def write(document):
        document.add_paragraph("Växthuset")
        document.add_paragraph(NAME).add_run()._r.append(parse_xml(f"<w:pict {nsdecls('w')}>{shape}</w:pict>"))

    file = attach("rapport.docx", make_docx(write))
    meetings.send_summons(db_session, world, meeting)
    page = f"/sammantraden/{meeting.day}/bilaga/1/las"
    assert describe(db_session, file) == ["Bilagan: inte kontrollerad ännu"]
    assert NAME not in member.get(page).words

    run_worker(db_session)
    assert scan_next_file()

    assert describe(db_session, file) == ["Bilagan, sidan 1: dolt innehåll (övertäckt text)"] * is_covered
    for words in (member.get(page).words, str(search(member, "växthuset"))):
        assert ("Växthuset" in words, NAME in words) == (True, not is_covered)


@pytest.mark.parametrize("delivery", ["email", "by_hand"])
def test_a_badly_masked_copy_is_released_only_after_its_own_warning(office, outbox, delivery):
    request = office.post("/diarium/utlamnande/ny", data={"subject": "Rapporten", "received_on": "2017-02-14"}).location
    content = make_pdf(text(), box())
    form = {"outcome": "partly_given", "provision": "21 kap. 1 § OSL", "release_reason": "Namnen är maskade"}
    form |= {"delivery": delivery, "email": "fragar@annat.example"}

    def answer(values):
        return office.post(f"{request}/svar", data=values | {"file": (BytesIO(content), "maskad.pdf")})

    warning = answer(form)
    assert (warning.status_code, len(outbox())) == (422, 0)
    assert answer(warning.form()).status_code == 303


def test_an_earlier_finding_that_no_longer_holds_stays_only_if_it_was_approved(db_session, director, attach):
    file = attach("rapport.pdf", make_pdf(text()))
    approved, unapproved = ["unread", "bilaga 1", "bild"], ["unread", "bilaga 2", "bild"]
    scan = FileScan(sha256=file.sha256, looked_at=file.created_at, finds=[approved, unapproved])
    db_session.add(scan)
    findings = list_file_findings(db_session, {file.sha256: "Bilagan"})
    approve_findings(db_session, actor=director, findings=findings[:1], reason="En logotyp")
    scan.is_stale = True
    db_session.commit()

    assert scan_next_file()

    db_session.refresh(scan)
    assert scan.finds == [approved]


def test_struck_words_are_not_searched_but_are_kept_for_erasure_and_the_checks_of_secrecy(db_session, office, attach):
    file = attach("rapport.pdf", build(paragraph(f"Växthuset har 28<super>2</super> platser <strike>{NAME}</strike>")))

    run_worker(db_session)

    assert [passage for _, _, passage in search(office, "växthuset 28")] == ["Växthuset har 28² platser"]
    assert search(office, "282") == search(office, "sagolund") == []
    assert map_indexed_texts(db_session, [file.sha256])[file.sha256].endswith(f"platser {NAME}")


def test_struck_words_are_compared_before_the_search_has_read_the_file():
    content = build(paragraph(f"Växthuset har platser <strike>{NAME}</strike>"))

    assert read_text(content, "application/pdf").endswith(NAME)
