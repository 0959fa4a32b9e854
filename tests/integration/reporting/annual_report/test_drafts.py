"""Writing a document of the year, and what stops it from being frozen."""

from io import BytesIO

import pytest
from docx import Document

from app.finance.statements.domain.tables import PaperKind
from app.kernel.database import audit_log
from app.reporting.annual_report import queries, services
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.services import adoption, drafts
from tests.factories import year_documents as make
from tests.integration.reporting.annual_report.conftest import REPORT

JSON = {"Accept": "application/json"}


def section_url(document, key):
    return f"{document.path}/avsnitt/{next(section.id for section in document.sections if section.key == key)}"


def read_docx_text(response):
    body = Document(BytesIO(response.data)).element.body
    words = "".join(node.text or "" for node in body.iter() if node.tag.endswith("}t"))
    return " ".join(words.split())


def test_a_document_is_begun_once_and_a_draft_is_the_offices_own(office, browser_of, world):
    assert "Årsredovisning 2016 Inte påbörjad" in office.get("/aret/dokument").words
    assert "de vanliga rubrikerna" in office.get(REPORT).words
    assert office.post(REPORT).status_code == office.post(REPORT).status_code == 303
    page = office.get(REPORT)
    assert page.words.count("började på årsredovisning 2016") == 1
    assert "Förväntad utveckling: Texten saknas." in page.words
    assert "för tidigt" in office.post("/aret/2018/arsredovisning").words
    chair = browser_of(world.chair)
    assert "Dokumentet är inte klart" in chair.get(REPORT).words
    for answer in (chair.get(f"{REPORT}/text"), chair.post("/aret/2017/delarsrapport")):
        assert answer.status_code == 403
    assert "All text" in office.get(f"{REPORT}/ta-bort").words
    office.post(f"{REPORT}/ta-bort")
    assert "Skapa utkast" in office.get(REPORT).words


def test_section_autosaves_and_reports_bad_fields_and_typed_figures(office, db_session, world):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    url = section_url(document, "events")
    form = office.get(url).form()
    text = "Resultatet blev {{ Resultat }}, {{resultt}} eller 99 000 kr."
    remarks = office.post(url, data=form | {"text": text}, headers=JSON).json["told"]
    assert remarks["wrong"] == "Fältet {{resultt}} finns inte. Menar du {{resultat}}?"
    assert remarks["typed"].startswith("Skrivet för hand: 99 000 kr.")
    assert "Resultatet blev 100 000 kr" in office.get(url).words
    assert "Rätta ett fält" in office.get(REPORT).words
    assert "{{resultt}} finns inte" in office.post(f"{REPORT}/las").words

    late = office.post(url, data=form | {"text": "Min text"})
    assert late.status_code == 409
    assert "Resultatet blev" in late.words
    form = office.get(url).form()
    autosave_json = office.post(url, data=form | {"heading": "", "text": "Ny"}, headers=JSON).json
    assert [error["name"] for error in autosave_json["wrong"]] == ["heading"]
    assert office.get(url).value("text") == "Ny"


def test_the_log_has_one_row_for_a_sitting_and_keeps_a_text_that_is_lost(db_session, world):
    document = make.create_written_document(db_session, world)
    for text in ("En lång", "En lång och god text", "Kort"):
        make.write_section(db_session, world, document, "foreword", text)
    rows = audit_log.list_entries(db_session, document.sections[0])
    assert [row.details["replaced"] for row in rows] == [[["Text", "En lång och god text"]], [["Text", ""]]]


def test_own_sections_are_added_moved_and_removed(office, db_session, world, refusal):
    document = make.create_written_document(db_session, world)
    first = document.sections[0].id
    open_elsewhere = office.get(section_url(document, "foreword")).form()
    new = {"heading": "Goda exempel", "after_id": first, "level": "1"}
    own_section_url = office.post(f"{REPORT}/avsnitt/nytt", data=new).location
    assert "nyss sparat samma" in office.post(f"{REPORT}/avsnitt/nytt", data=new).words
    office.post(own_section_url, data=office.get(own_section_url).form() | {"text": "Ett exempel.", "do": "save"})
    office.post(f"{REPORT}/ordning", data={"do": f"down:{first}"})
    saved = office.post(section_url(document, "foreword"), data=open_elsewhere | {"text": "Förord."})
    assert saved.status_code == 303
    assert "Goda exempel Ett exempel. Ordföranden har ordet" in office.get(f"{REPORT}/text").words
    stale = office.post(f"{REPORT}/ordning", data={"order": f"{first}"}, headers=JSON)
    assert stale.status_code == 422
    assert "Goda exempel" in office.get(f"{own_section_url}/ta-bort").heading
    office.post(f"{own_section_url}/ta-bort")
    assert "Tidigare lydelse Text Ett exempel." in office.get(REPORT).words
    assert refusal(drafts.remove_section, document, section_id=first) == "usual_section"
    assert refusal(drafts.add_section, document, heading=" ", level=1, after_id=first) == "no_heading"


def test_last_years_text_is_the_start_and_is_marked_until_touched(office, db_session, world):
    make.create_written_document(db_session, world, year=2015)
    office.post("/aret/2015/arsredovisning/bilagor", data={"annexes": ["social", "indicators", "scorecard"]})
    assert "Texten från 2015 följer med" in office.get(REPORT).words
    office.post(REPORT)
    document = queries.find_document(db_session, PaperKind.ANNUAL, 2016)
    page = office.get(REPORT).words
    assert page.count("Från 2015") == 8
    assert "Tomma bilagor kommer inte med: Indikatorrapport, Socialt bokslut och Styrkort." in page
    url = section_url(document, "events")
    assert "Om händelser av väsentlig betydelse 2016." in office.get(url).words
    office.post(url, data=office.get(url).form() | {"do": "save"})
    assert office.get(REPORT).words.count("Från 2015") == 8
    onward = office.post(url, data=office.get(url).form() | {"do": "next"})
    assert onward.location == section_url(document, "governance")
    assert office.get(REPORT).words.count("Från 2015") == 7
    office.post(f"{REPORT}/bilagor", data=office.get(f"{REPORT}/bilagor").form() | {"annexes": []})
    assert "Inga bilagor är valda" in office.get(REPORT).words


def test_rule_add_nothing_is_frozen_without_books(db_session, world, refusal):
    assert refusal(adoption.freeze_document, make.create_written_document(db_session, world)) == "flawed"


def test_rule_last_a_failed_check_is_explained_in_a_note_that_is_printed(
    office, db_session, world, clock, refusal, sign_in
):
    make.create_signed_report(db_session, world)
    clock.stop("2018-02-15T12:00")
    make.import_books(db_session, world, costs=950_000)
    make.import_books(db_session, world, 2017, equity=250_000)
    document = make.create_written_document(db_session, world, year=2017)
    sign_in(office, world.director)
    page = office.get(f"{document.path}/avvikelser")
    assert "950 000" in page.words
    for text in ("Fel.", "", "En faktura för {{ar}} kom sent."):
        form = office.get(f"{document.path}/avvikelser").form()
        office.post(f"{document.path}/avvikelser", data=form | {"text": text})
    older = office.post(f"{document.path}/avvikelser", data=page.form() | {"text": "Annat."})
    assert "”Förklaring” har ändrats till ”En faktura" in older.words
    assert "En faktura för 2017 kom sent." in read_docx_text(office.get(f"{document.path}/dokument.docx"))
    assert refusal(drafts.explain_check, document, key="annan", text="Nej") == "check_gone"


def test_rule_gdpr_a_personnummer_is_not_frozen_without_a_reason(office, db_session, world):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    make.write_section(db_session, world, document, "events", "Hon, 121212-1212, fick arbete.")
    refused = office.post(f"{REPORT}/las")
    assert refused.status_code == 422
    (link,) = [a for a in refused.tree.iter("a") if "121212-…" in "".join(a.itertext())]
    assert "121212-… ser ut som ett personnummer" in office.get(link.get("href")).words
    assert office.post(f"{REPORT}/las", data={"release_reason": "Ett testnummer"}).status_code == 303


@pytest.mark.both_databases
def test_frozen_document_is_unchanged_until_reopened(office, browser_of, db_session, world, refusal):
    document = make.create_frozen_report(db_session, world)
    auditor = browser_of(world.auditor)
    before = auditor.get(f"{REPORT}/dokument.docx")
    assert "Resultatet blev 100 000 kr." in read_docx_text(before)
    assert "Bo Almqvist" in read_docx_text(before)
    assert "Siffrorna har ändrats" not in office.get(REPORT).words
    assert auditor.get(f"{REPORT}/tabeller.xlsx").data.startswith(b"PK")
    url = section_url(document, "events")
    assert office.get(url).location == REPORT
    late = office.post(url, data={"heading": "Händelser", "text": "Min sena text", "version": 3})
    assert (late.status_code, late.value("text")) == (422, "Min sena text")

    make.import_books(db_session, world, costs=950_000)
    assert "Resultaträkning" in office.get(REPORT).words.partition("Siffrorna har ändrats")[2]
    assert auditor.get(f"{REPORT}/dokument.docx").data == before.data
    assert "Resultatet blev 100 000 kr." in auditor.get(f"{REPORT}/text").words
    assert "blir ett utkast" in office.get(f"{REPORT}/las-upp").words
    office.post(f"{REPORT}/las-upp")
    assert "Resultatet blev 50 000 kr." in office.get(f"{REPORT}/text").words
    assert refusal(drafts.discard_draft, document) == "has_case"
    assert refusal(adoption.reopen_document, document) == "not_proposed"
    assert document.state is DocumentState.DRAFTING


def test_two_people_at_the_same_moment_begin_one_document(db_session, director, monkeypatch):
    which = {"actor": director, "kind": PaperKind.ANNUAL, "year": 2016}
    first = drafts.create_document(db_session, **which)
    lookups = iter([None, first])  # the second one looked before the first had saved
    monkeypatch.setattr(queries, "find_document", lambda *_: next(lookups))

    assert drafts.create_document(db_session, **which) is first
    assert len(audit_log.list_entries(db_session, first)) == 1


def test_the_members_get_no_plan_that_is_unfinished_or_adopted(db_session, director):
    document = drafts.create_document(db_session, actor=director, kind=PaperKind.PLAN, year=2017)
    assert services.find_plan_for_consultation(db_session, 2017) is None
    document.state = DocumentState.ADOPTED
    with db_session.no_autoflush:
        assert services.find_plan_for_consultation(db_session, 2017) is None


def test_a_text_written_after_the_page_was_opened_is_not_locked(office, db_session, world):
    make.import_books(db_session, world)
    document, address = make.create_written_document(db_session, world), f"{REPORT}/las"
    older = office.get(address).form()
    make.write_section(db_session, world, document, "events", "En ny händelse.")

    refused = office.post(address, data=older)

    assert document.state is DocumentState.DRAFTING
    assert office.post(address, data=refused.form()).status_code == 303


def test_continuing_skips_the_sections_that_are_only_computed(office, db_session, world):
    document = make.create_written_document(db_session, world)
    keys = {f"{document.path}/avsnitt/{section.id}": section.key for section in document.sections}
    address, visited = next(iter(keys)), set()

    while address in keys:
        visited.add(keys[address])
        address = office.post(address, data=office.get(address).form() | {"do": "next"}).location

    assert "events" in visited
    assert "income_statement" in set(keys.values()) - visited
