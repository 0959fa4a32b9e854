"""An annex of any type is read in place, by those who may fetch the original and nobody else."""

from io import BytesIO

import pypdf
import pytest
from PIL import Image
from sqlalchemy import select

from app.documents.files import services as files
from app.documents.files.models import PdfCopy
from app.documents.files.services import copies
from app.documents.pdf import ConversionError
from app.documents.screening.queries import list_file_findings
from app.documents.screening.services.scan_job import scan_next_file
from app.kernel.core.errors import DomainError
from app.kernel.database.storage import get_storage
from app.kernel.mail import outbox as mail
from app.kernel.ops.backup import find_referenced_files
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.packets.services import build_job
from tests.factories import meetings as make
from tests.factories import office_files, other_formats
from tests.integration.meetings.agenda.test_personal_links import PROVISION, get_papers_link, set_papers_by_link
from tests.integration.site.search.test_files import run_worker, search

DAY = "/sammantraden/2017-02-24"


@pytest.fixture
def add(db_session, director, meeting):
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Växthuset")

    def add_annex(filename, content):
        place = {"actor": director, "meeting": meeting, "item_id": item.id}
        annex = annex_files.add_annex(db_session, filename=filename, content=content, **place)
        db_session.commit()
        return annex

    return add_annex


@pytest.fixture
def send(db_session, world, director, meeting, outbox):
    """``send()`` sends the summons and returns the chair's personal link."""

    def send_summons():
        set_papers_by_link(db_session, director, on=True)
        make.send_summons(db_session, world, meeting, release_reason="Granskat av kansliet")
        db_session.commit()
        return get_papers_link(outbox, world.chair)

    return send_summons


def convert_all(session):
    session.commit()
    while build_job.convert_next_annex():
        pass


def list_images(page):
    return [image.get("src") for image in page.tree.iterfind(".//main//img")]


def read_pdf(response):
    assert response.headers["Content-Disposition"].startswith("inline")
    return [page.extract_text().strip() for page in pypdf.PdfReader(BytesIO(response.data)).pages]


@pytest.mark.libreoffice
@pytest.mark.slow
@pytest.mark.sqlite_only
def test_old_office_files_are_shown_from_a_copy_and_the_originals_kept(db_session, add, office):
    originals = {"brev.doc": other_formats.DOC, "bilder.ppt": other_formats.PPT}
    for name, content in originals.items():
        add(name, content)
    assert "inte omvandlad till PDF ännu" in office.get(f"{DAY}/bilaga/1/las").words
    assert "inte omvandlad till PDF ännu" in office.get(f"{DAY}/las-handlingar").words

    convert_all(db_session)

    texts = [read_pdf(office.get(f"{DAY}/bilaga/{number}/pdf")) for number in (1, 2)]
    assert texts == [["Växthuset hyrs för 48 000 kr."], ["Odlingen i siffror"]]
    assert list_images(office.get(f"{DAY}/bilaga/2/las")) == [f"{DAY}/bilaga/2/sida/1.webp"]
    assert [office.get(f"{DAY}/bilaga/{number}").data for number in (1, 2)] == list(originals.values())


@pytest.mark.libreoffice
@pytest.mark.slow
@pytest.mark.sqlite_only
def test_an_old_workbook_is_searched_and_screened_with_its_hidden_sheet(db_session, add, office):
    names = {add("budget.xls", other_formats.XLS).file_version.sha256: "Budget"}
    (waiting,) = list_file_findings(db_session, names)
    assert waiting.description == "Budget: inte kontrollerad ännu"
    db_session.commit()

    scan_next_file()
    run_worker(db_session)

    findings = {(finding.what, finding.text) for finding in list_file_findings(db_session, names)}
    assert findings == {("hidden", "bladet Deltagare"), ("personal_number", "121212-…")}
    assert [address for address, _, _ in search(office, "trädgårdsmästare")] == [f"{DAY}/bilaga/1"]


@pytest.mark.tesseract
@pytest.mark.slow
@pytest.mark.sqlite_only
def test_a_scan_in_tiff_is_searched(db_session, add, office):
    page = pypdf.PdfReader(BytesIO(office_files.scan("Styrelsen beslutar att hyra växthuset."))).pages[0]
    add("skanning.tif", other_formats.tiff(page.images[0].image))

    run_worker(db_session)

    assert [address for address, _, _ in search(office, "styrelsen hyra")] == [f"{DAY}/bilaga/1"]


def test_a_file_that_cannot_be_converted_is_kept_and_says_what_to_do(db_session, add, office):
    damaged = add("kvitto.heic", other_formats.HEIC[:-600])

    convert_all(db_session)

    for path in ("bilaga/1/las", "las-handlingar", "kallelse"):
        assert "Bilden gick inte att göra om till PDF" in office.get(f"{DAY}/{path}").words, path
    assert "spara den som PDF" in office.get(f"{DAY}/kallelse").words
    assert office.get(f"{DAY}/bilaga/1/pdf").status_code == 404
    assert office.get(f"{DAY}/bilaga/1").data == other_formats.HEIC[:-600]
    assert list(find_referenced_files(db_session.connection())) == [damaged.file_version.sha256]


def test_no_copy_is_kept_of_a_file_that_is_erased_while_it_is_converted(db_session):
    copies.copy_stored_file(other_formats.HEIC, "image/heic")
    with pytest.raises(ConversionError):  # nor a note of why there is none
        copies.copy_stored_file(other_formats.HEIC[:-600], "image/heic")

    assert db_session.scalars(select(PdfCopy)).all() == []


def test_every_form_of_an_annex_is_withheld_with_the_original(app, db_session, add, send, client):
    add("kvitto.heic", other_formats.HEIC)
    secret = add("anbud.docx", office_files.word("Anbud"))
    add("lista.docx", office_files.word("Lista"))
    copy = get_storage().put(office_files.pdf("Anbud"))
    db_session.add(PdfCopy(source_sha256=secret.file_version.sha256, pdf_sha256=copy))
    link = send()
    db_session.commit()
    build_job.convert_next_annex()
    rules = [rule.rule for rule in app.url_map.iter_rules() if rule.endpoint.startswith("by_link.annex")]
    endings = [rule.partition("<int:number>")[2].replace("<int:page>", "1") for rule in rules]

    def get_statuses(base, number):
        return [client.get(f"{base}/bilaga/{number}{ending}").status_code for ending in endings]

    assert get_statuses(link, 1) == get_statuses(link, 2) == [200] * 4
    (image,) = list_images(client.get(f"{link}/bilaga/1/las"))
    red, green, _ = Image.open(BytesIO(client.get(image).data)).getpixel((100, 100))
    assert red - green > 240
    assert "inte omvandlad till PDF ännu" in client.get(f"{link}/bilaga/3/las").words
    secret.secrecy = PROVISION
    assert get_statuses(link, 2) == [404] * 4
    assert get_statuses(link[:-1], 1) == [410] * 4


def test_a_text_stays_text(add, send, client):
    add("brev.txt", "<b>Åsa</b>\nÖberg".encode("cp1252"))

    page = client.get(f"{send()}/bilaga/1/las")

    assert page.tree.find(".//p[@class='annex-text']").text == "<b>Åsa</b>\nÖberg"


@pytest.mark.parametrize("name", ["inkommet.xls", "inkommet.xlsm"])
def test_a_received_file_with_macros_is_kept_but_not_handed_on(db_session, director, meeting, name):
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Skrivelse")

    def hand_on(content):
        names = {"kind": "handling", "title": "Brev", "filename": name}
        file = files.store(
            db_session, actor=None, media_type=files.detect_incoming_type(name, content), content=content, **names
        )
        place = {"actor": director, "meeting": meeting, "item_id": item.id}
        yield lambda: mail.to_attachment(file)
        yield lambda: annex_files.attach_stored_files(db_session, papers=[("Brev", file.id, "")], **place)

    for way in hand_on(other_formats.XLS):
        way()
    for way in hand_on(other_formats.with_vba(other_formats.XLS)):
        with pytest.raises(DomainError) as refusal:
            way()
        assert refusal.value.code == "documents.macros_handed_on"


def test_a_file_with_the_same_name_replaces_an_annex_only_when_asked(add, as_user, world, db_session):
    old, _, new = add("Prognos.pdf", make.PDF), add("Karta.pdf", make.PDF + b" "), add("Prognos.pdf", make.PDF + b"\n")
    office, url = as_user(world.director), f"{DAY}/bilaga/1/ta-bort?ny={new.id}"
    assert url in office.get(f"{DAY}/dagordning").text
    assert "Bilaga 1 och 3" in office.get(f"{DAY}/kallelse").words
    data = office.get(url).form()

    office.post(f"{DAY}/bilaga/1/ta-bort?ny={old.id}", data=data)
    assert office.get(f"{DAY}/bilaga/1").data == make.PDF
    for _ in range(2):
        office.post(url, data=data)

    assert [office.get(f"{DAY}/bilaga/{number}").data for number in (1, 2)] == [make.PDF + b"\n", make.PDF + b" "]
    assert office.get(f"{DAY}/bilaga/3").status_code == 404
