"""Pictures, own annexes, initiatives' pages and several revisionsberättelser, through the pages."""

from dataclasses import replace
from datetime import date
from io import BytesIO

import docx
from PIL import Image

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.domain import snapshots
from app.funding.figures.domain.exhibits import Cell
from app.kernel.core.actor import Role
from app.records.archive.services import papers
from app.reporting.annual_report import documents, queries, services
from app.reporting.annual_report.queries import contents as content_queries
from app.reporting.annual_report.services import adoption, audits, contents, dispatch, drafts
from tests.factories import people, reports
from tests.factories import year_documents as make
from tests.integration.reporting.annual_report.conftest import REPORT

TODAY = date(2017, 2, 15)


def build_png(colour: str, width: int = 900) -> bytes:
    stream = BytesIO()
    Image.new("RGB", (width, 600), colour).save(stream, "PNG")
    return stream.getvalue()


def upload(client, path: str, content: bytes, alt_text: str):
    return client.post(path, data={"file": (BytesIO(content), "bild.png"), "alt_text": alt_text})


def list_alt_texts(content: bytes) -> list[str]:
    return docx.Document(BytesIO(content)).element.xpath("//wp:docPr/@descr")


def test_pictures_and_an_own_annex_are_frozen_archived_corrected_and_carried_over(
    office, db_session, world, director, clock, refusal
):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    annex = office.post(f"{REPORT}/bilagor/ny", data={"heading": "Konferensen"}).location
    office.post(annex, data=office.get(annex).form() | {"text": "Hundra kom."})
    for path, content, alt_text in (
        (f"{annex}/bild", build_png("red"), " "),
        (f"{annex}/bild", b"ingen bild", "Text"),
        (f"{REPORT}/omslag", build_png("red", 300), "Liten"),
    ):
        assert upload(office, path, content, alt_text).status_code == 422
    for colour, alt_text in (("red", "Först"), ("green", "Omslag")):
        upload(office, f"{REPORT}/omslag", build_png(colour), alt_text)
    for colour, alt_text in (("red", "Salen"), ("red", "Salen"), ("blue", "Talaren")):
        upload(office, f"{annex}/bild", build_png(colour), alt_text)
    db_session.expire_all()
    last = f"{REPORT}/bilder/{document.pictures[-1].id}"
    office.post(last, data=office.get(last).form() | {"caption": "Foto: Bo"})
    office.post(last, data={"do": "up"})
    office.post(f"{REPORT}/bilagor/ordning", data={"do": "up:annex-1"})
    assert [office.get(path).status_code for path in (REPORT, annex, f"{REPORT}/omslag")] == [200] * 3
    db_session.expire_all()
    at = {"actor": director, "document_id": document.id}
    assert refusal(contents.order_annexes, document, order=["annex-1"]) == "other_order"

    adoption.freeze_document(db_session, **at)
    assert refusal(contents.remove_picture, document, picture_id=document.pictures[0].id) == "frozen"
    make.place_on_agenda(db_session, world, document)
    make.decide(db_session, document)
    make.sign_on_paper(db_session, world, document, slice(None))

    paper = queries.load_frozen_paper(document)
    assert document.annexes == ["annex-1", "initiatives"]
    assert paper.annexes[0].parts[1].caption == "Foto: Bo"
    assert list_alt_texts(office.get(f"{REPORT}/dokument.docx").data) == ["Omslag", "Talaren", "Salen"]
    assert office.get(paper.cover.href).mimetype == "image/png"
    assert document.final.data["underskrift"].startswith(documents.ATTESTATION)
    assert {row["funktion"] for row in document.final.data["underskrifter"]} == {
        *("Ordförande", "Vice ordförande", "Ledamot")
    }
    archived = papers.list_bundles(db_session, 2017)[-1].papers[0].others
    assert [other.name for other in archived][-3:] == ["bild-1", "bild-2", "bild-3"]

    corrected = drafts.begin_correction(db_session, **at, reason="Fel siffra.")
    assert services.load_paper(db_session, corrected).annexes == paper.annexes
    assert services.load_paper(db_session, corrected).cover == paper.cover
    following = drafts.create_document(db_session, actor=director, kind=PaperKind.ANNUAL, year=2017)
    assert following.pictures == []
    assert services.load_paper(db_session, following).annexes[0].parts == ("Hundra kom.",)

    at["document_id"] = corrected.id
    assert refusal(contents.add_annex, corrected, heading=" ") == "no_heading"
    undescribed = {"file": services.Upload("a.png", build_png("red")), "alt_text": " ", "section_id": None}
    assert refusal(contents.add_picture, corrected, **undescribed) == "no_alt_text"
    drafts.remove_section(db_session, **at, section_id=corrected.sections[-1].id)
    db_session.flush()
    assert (corrected.annexes, len(corrected.pictures)) == (["initiatives"], 1)
    contents.remove_picture(db_session, **at, picture_id=corrected.pictures[0].id)
    assert (services.load_paper(db_session, corrected).cover, len(document.pictures)) == (None, 3)


def test_a_draft_with_the_most_pictures_takes_no_more_and_can_be_discarded(
    db_session, world, director, refusal, monkeypatch
):
    monkeypatch.setattr(contents, "MAX_PICTURES", 1)
    document = drafts.create_document(db_session, actor=director, kind=PaperKind.PLAN, year=2017)
    at = {"actor": director, "document_id": document.id}
    picture = {"file": services.Upload("a.png", build_png("red")), "alt_text": "Röd"}
    contents.add_picture(db_session, **at, **picture, section_id=document.sections[0].id)

    assert refusal(contents.add_picture, document, **picture, section_id=None) == "many_pictures"
    drafts.discard_draft(db_session, **at)
    db_session.flush()


def test_an_auditor_without_a_member_is_listed_with_who_appointed_her(db_session, world):
    auditor = people.create_person(db_session, "Rut Ring")
    people.create_seat(db_session, auditor, Role.AUDITOR, appointed_by="Regionfullmäktige")

    table = content_queries.build_board_table(db_session, 2016)

    (row,) = (row for row in table.rows if row.key == f"person-{auditor.id}")
    assert row.cells[:2] == (Cell("Revisor"), Cell("Regionfullmäktige"))


def test_a_document_frozen_with_other_tables_is_not_said_to_have_changed(db_session, world):
    document = make.create_frozen_report(db_session, world)
    paper = queries.load_frozen_paper(document)
    chapters = tuple(chapter for chapter in paper.chapters if chapter.heading != "Driftredovisning")
    document.figures_sha256 = "of other tables"

    document.chapters = snapshots.serialize_document(replace(paper, chapters=chapters))
    assert services.find_changes_since_freeze(db_session, document) is not None
    document.chapters = snapshots.serialize_document(replace(paper, chapters=chapters, edition=1))
    assert services.find_changes_since_freeze(db_session, document) is None


def test_every_audit_report_is_kept_sent_published_and_archived(
    office, new_client, db_session, world, director, outbox, refusal
):
    document = make.create_signed_report(db_session, world)
    at = {"actor": director, "document_id": document.id}
    texts = {"Staten": "Tillstyrker", "Fel": "Fel fil", "Kommunerna": "Signerat 121212-1212"}
    for auditor, text in texts.items():
        file = (BytesIO(make.one_page_pdf(text)), f"{auditor}.pdf")
        form = {"auditor": auditor, "day": "2017-02-15", "file": file}
        office.post(f"{REPORT}/revisionsberattelse", data=form)
    db_session.expire_all()
    office.post(f"{REPORT}/revisionsberattelse/{document.audits[1].file_id}/ta-bort")
    db_session.expire_all()
    member = world.members[0]
    recipients = [dispatch.Recipient("K", "k@k.example", member.id)]
    assert "Kommunerna.pdf, sidan 1: personnummer" in office.get(f"{REPORT}/skicka").words
    assert refusal(dispatch.send_document, document, recipients=recipients) == "audit_not_sendable"
    dispatch.send_document(db_session, **at, recipients=recipients, release_reason="Medlemmarna ska ha originalet.")
    dispatch.set_published(db_session, **at, public=True)

    assert [report.auditor for report in document.audits] == ["Staten", "Kommunerna"]
    assert [file["filename"] for file in outbox()[-1].attachments[1:]] == [*("Staten.pdf", "Kommunerna.pdf")]
    archived = papers.list_bundles(db_session, 2017)[-1].papers[0].others
    assert [other.file for other in archived[-2:]] == [report.file for report in document.audits]
    visitor, ids = new_client(), [report.file_id for report in document.audits]
    paths = [f"/arsredovisningar/2016/arsredovisning/revisionsberattelse/{key}" for key in ids]
    assert [visitor.get(path).status_code for path in paths] == [200, 404]
    release = f"{REPORT}/revisionsberattelse/{ids[1]}/publicera"
    assert office.post(release).status_code == 422
    office.post(release, data={"release_reason": "Ett påhittat nummer."})
    assert [path in visitor.get("/arsredovisningar").text for path in paths] == [True, True]

    answer = dispatch.DischargeAnswer(TODAY, granted=True)
    dispatch.record_discharge(db_session, **at, member_id=member.id, answer=answer)
    assert refusal(audits.remove_audit, document, file_id=ids[0]) == "audit_stays"
    audits.register_audit_report(db_session, **at, auditor="Regionen", day=TODAY, file=make.AUDIT)
    assert refusal(audits.publish_audit, document, file_id=0) == "audit_came"
    assert [bool(report.published_on) for report in document.audits] == [True, True, False]
    assert {row.sent_on for row in queries.list_discharge_rows(db_session, 2016)} == {None}
    dispatch.set_published(db_session, **at, public=False)
    assert [visitor.get(path).status_code for path in paths] == [404, 404]


def test_an_initiatives_page_has_accepted_words_as_the_office_left_them_and_no_secrets(office, db_session, director):
    initiative = reports.create_initiative(db_session, director, "Bron", year=2016, summary="Kort.")
    accepted = reports.send_report(db_session, director, initiative, accept=True)
    unaccepted = reports.send_report(db_session, director, initiative)
    document = drafts.create_document(db_session, actor=director, kind=PaperKind.ANNUAL, year=2016)
    path = f"{REPORT}/insatser/{initiative.id}"

    (page,) = services.build_draft(db_session, document).pages
    assert unaccepted.ends_on.year == 2016
    assert page.facts.texts["description"] == "Kort."
    assert page.facts.texts["events"] == accepted.answers["happened"]
    assert content_queries.list_initiatives(db_session, date(2016, 6, 29))[0].texts["events"] == ""

    office.post(f"{path}?underlag=aldre", data=office.get(path).form())
    db_session.expire_all()
    assert services.build_draft(db_session, document).pages[0].needs_review
    office.post(path, data=office.get(path).form() | {"events": "Omskrivet.", "target_group": ""})
    db_session.expire_all()
    (page,) = services.build_draft(db_session, document).pages
    assert page.is_reviewed
    assert page.printed_texts == {"description": "Kort.", "events": "Omskrivet."}
    assert office.get(path).value("events") == "Omskrivet."

    mark = {"actor": director, "mark": Confidentiality("26 kap. 1 § OSL", "Förbundet", TODAY)}
    register_marks.mark_case(db_session, **mark, case_id=initiative.case_id, serial=1)
    assert services.build_draft(db_session, document).pages[0].printed_texts == {}
    register_marks.mark_case(db_session, **mark, case_id=initiative.case_id)
    assert "Bron" not in snapshots.serialize_document(services.load_paper(db_session, document))
    assert office.get(path).status_code == 404
