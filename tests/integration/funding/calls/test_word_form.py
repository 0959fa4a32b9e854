"""The public list of questions, and downloading and uploading the Word form."""

import subprocess
from datetime import date
from io import BytesIO

import docx
import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls, qn
from pypdf import PdfReader
from sqlalchemy import select

from app.documents.pdf.libreoffice import find_executable
from app.documents.sealing.models import PdfExport
from app.documents.sealing.services.export_job import run_next_export
from app.funding.applications import queries
from app.funding.applications.domain.answers import parse_answers
from app.funding.applications.domain.budget import format_financier_input
from app.funding.applications.domain.call_form import TailoredForm, list_sections
from app.funding.applying.queries import list_municipality_names
from app.funding.calls.domain.form_blocks import read_blocks
from app.funding.calls.domain.word_form import list_printed_pages
from app.funding.calls.services.word_form import queue_pdfs
from app.kernel.core.actor import Role
from app.kernel.core.money import format_kronor
from tests.factories.applications import full_answers
from tests.integration.funding.applying.applicant_acts import PDF, open_call
from tests.integration.funding.calls.test_own_forms import ALL, create_published_call, start_application, submit_form


@pytest.fixture
def answers(db_session, world):
    """The answers of a whole application, in one of this association's kommuner."""
    sample_answers = full_answers()
    sample_answers["initiative"]["municipalities"] = list_municipality_names(db_session, date(2017, 2, 15))[:1]
    return sample_answers


def docx_to_bytes(document) -> bytes:
    file = BytesIO()
    document.save(file)
    return file.getvalue()


def fill_in_word_form(blank: bytes, answers) -> bytes:
    """Write the answers of the whole form in its boxes."""
    document, pages = (
        docx.Document(BytesIO(blank)),
        {section.title: section for section in list_printed_pages(TailoredForm(), [])},
    )
    for block in document.iter_inner_content():
        if block.style.name == "Heading 2":
            page = pages.get(block.text)
        elif hasattr(block, "rows"):
            section_answers = answers[page.key]
            _fill_table(block, page, _flatten_budget(section_answers) if page.key == "budget" else section_answers)
    return docx_to_bytes(document)


def _flatten_budget(budget):
    return {
        "costs": [
            {**cost, "financier": format_financier_input(cost["financier"]), "period": period, "ore": ore}
            for cost in budget["costs"]
            for period, ore in cost["amounts"].items()
        ],
        "financing": budget["financing"],
        "applied": [{"year": year, "ore": ore} for year, ore in budget["applied"].items()],
    }


def _fill_table(table, page, answers):
    cells = [cell for row in table.rows for cell in row.cells]
    labels = [cell.paragraphs[0].text.removesuffix(" (valfritt)") for cell in cells]
    for field in page.fields:
        if field.fields and field.fields[0].label == labels[0]:
            for row in answers.get(field.name, ()):
                for cell, column in zip(table.add_row().cells, field.fields, strict=True):
                    _write_cell(cell, column, row.get(column.name))
        elif not field.fields and field.label in labels:
            _write_cell(cells[labels.index(field.label) + 1], field, answers.get(field.name))


def _write_cell(cell, question, value):
    if value is None:
        return
    values = value if isinstance(value, list) else [value]
    labels = [(question.choices or {}).get(choice, str(choice)) for choice in values]
    if not cell.text:
        cell.text = format_kronor(value) if question.name == "ore" else ", ".join(labels)
        return
    for line in cell.paragraphs:
        if line.text.strip() in labels:  # as a click in Word does
            line._p.find(f".//{qn('w14:checked')}").set(qn("w14:val"), "1")
            line._p.find(f".//{qn('w:t')}").text = "☒"


def upload_word_form(browser, application, content, name="blankett.docx"):
    url = f"/ansokningar/{application.id}/blankett"
    data = {**browser.get(url).form(), "file": (BytesIO(content), name)}
    return browser.post(url, data=data, content_type="multipart/form-data")


def save_shown_changes(browser, application, page):
    url = f"/ansokningar/{application.id}/blankett/spara"
    return browser.post(url, data=page.form(url))


@pytest.mark.libreoffice
def test_everybody_reads_the_questions_as_page_word_and_pdf(client, office, db_session):
    call = create_published_call(office, db_session, "short")
    public_url, own_questions_url = f"/sok-medel/{call.id}", f"{ALL}/{call.id}/fragor/more"
    submit_form(office, own_questions_url, **{"own-0-label": "Vem tipsade er?"})
    submit_form(office, f"{ALL}/{call.id}/fragor/files", **{"own-0-label": "Stadgar"})
    assert "Hämta som PDF" not in client.get(f"{public_url}/fragor").words

    queue_pdfs(db_session)
    queue_pdfs(db_session)
    assert len(db_session.scalars(select(PdfExport)).all()) == 1
    db_session.commit()
    assert run_next_export()

    page = client.get(f"{public_url}/fragor").words
    word = str(read_blocks(client.get(f"{public_url}/blankett.docx").data))
    sheets = PdfReader(BytesIO(client.get(f"{public_url}/blankett.pdf").data)).pages
    pdf = " ".join(word for sheet in sheets for word in sheet.extract_text().split())
    labels = [field.label for part in list_sections(call.form) for field in part.fields]
    assert "Hämta som PDF" in page
    for text in (page, word, pdf):
        assert [label for label in (*labels, "Vem tipsade er?", "Stadgar") if label not in text] == []
        assert "Risker" not in text

    submit_form(office, own_questions_url, **{"own-0-label": "Varför nu?"})
    assert client.get(f"{public_url}/blankett.pdf").location == f"{public_url}/fragor"
    office.post(f"{ALL}/{call.id}/avpublicera")
    for tail in ("fragor", "blankett.docx", "blankett.pdf"):
        assert client.get(f"{public_url}/{tail}").status_code == 404
    assert "Varför nu?" in office.get(f"{public_url}/fragor").words


@pytest.mark.libreoffice
def test_the_office_brings_in_a_mailed_form_that_libreoffice_saved(office, db_session, tmp_path, answers):
    call = open_call(db_session)
    file = tmp_path / "ansokan.docx"
    file.write_bytes(fill_in_word_form(office.get(f"/sok-medel/{call.id}/blankett.docx").data, answers))
    program = [find_executable(), f"-env:UserInstallation={(tmp_path / 'profile').as_uri()}"]
    convert_args = ["--headless", "--convert-to", "docx", "--outdir", tmp_path / "saved"]
    subprocess.run([*program, *convert_args, file], check=True, capture_output=True)
    mailed = (tmp_path / "saved" / file.name).read_bytes()
    application = start_application(office, db_session, call)
    url = f"/ansokningar/{application.id}"
    assert "Läs in en ifylld blankett" in office.get(url).words

    response = save_shown_changes(office, application, upload_word_form(office, application, mailed))

    assert response.location == f"{url}/kontroll", response.words
    saved_answers = queries.get_answers(db_session, application.id)
    answers["purpose"]["purposes"].sort(key=saved_answers["purpose"]["purposes"].index)  # ticks have no order
    assert saved_answers == {
        page.key: parse_answers(page, answers[page.key])[0] for page in list_sections(TailoredForm())
    }
    scan = (BytesIO(mailed), file.name)
    submit_form(office, f"{url}/skicka-in", received_on="2017-02-14", confirmed="y", scan=scan)
    assert office.get(f"{url}/blankett").status_code == 404


def test_word_form_upload_reports_answers_that_were_not_imported(
    client, new_client, sign_in, db_session, fatima, answers
):
    application = start_application(client, db_session, open_call(db_session))
    url = f"/ansokningar/{application.id}"
    blank = client.get(f"{url}/blankett.docx").data
    assert "Blanketten är tom" in upload_word_form(client, application, blank).words
    assert "Bara Word-filer" in upload_word_form(client, application, PDF, "blankett.pdf").words
    assert "inte blankettens rubriker" in upload_word_form(client, application, docx_to_bytes(docx.Document())).words

    submit_form(client, f"{url}/del/organisation", name="Förut", bankgiro="670-6600")
    answers["organisation"] |= {"name": "Nytt", "bankgiro": "123"}
    answers["initiative"]["direction"] = "structural"
    page = upload_word_form(client, application, fill_in_word_form(blank, answers))
    save_shown_changes(client, application, page)

    assert "Organisation: Bankgiro." in page.tree.xpath("//main//li/strong/text()")
    saved_answers = queries.get_answers(db_session, application.id)["organisation"]
    assert (saved_answers["name"], saved_answers["bankgiro"]) == ("Nytt", "670-6600")
    assert "Antal kvinnor" not in client.get(f"{url}/del/target_group").words
    submit_form(client, f"{url}/del/target_group", description="Handläggare")
    assert "Inget saknas" in client.get(f"{url}/kontroll").words

    another = new_client()
    sign_in(another, Role.APPLICANT)
    assert another.get(f"{url}/blankett").status_code == 404


def test_text_is_read_through_what_word_wraps_it_in():
    document = docx.Document()
    cell = document.add_table(1, 1).cell(0, 0)
    point = f"""<w:p {nsdecls("w")}><w:pPr><w:numPr><w:numId w:val="1"/></w:numPr></w:pPr>
        <w:r><w:t>ESF</w:t><w:noBreakHyphen/></w:r><w:proofErr w:type="spellStart"/>
        <w:del><w:r><w:delText>bidrag</w:delText><w:br/></w:r></w:del>
        <w:moveFrom><w:r><w:t>flyttat</w:t></w:r></w:moveFrom>
        <w:ins><w:r><w:t>st</w:t></w:r></w:ins><w:hyperlink><w:r><w:t>öd</w:t></w:r></w:hyperlink>
        <w:r><w:instrText>PAGE</w:instrText><w:sym w:font="Wingdings" w:char="F0FE"/></w:r></w:p>"""
    cell._tc.append(parse_xml(point))
    first, second = cell.add_table(1, 2).rows[0].cells
    first.text, second.text = "Kvinnor", "12"
    assert read_blocks(docx_to_bytes(document)) == [[["\n- ESF-stöd☑\nKvinnor\t12\n"]]]
    assert read_blocks(docx_to_bytes(document)[:-100]) == []
