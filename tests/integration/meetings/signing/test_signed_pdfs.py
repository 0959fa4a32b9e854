"""A PDF signed at a service of the office's choice: compared, read, registered (rule ATT)."""

from io import BytesIO

import pytest
from reportlab.pdfgen.canvas import Canvas

from app.documents.pdf.comparison import UnreadablePdf, compare_pdfs
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing.services.signed_pdfs import _check_seals, accept_signed
from tests.factories import cycle
from tests.factories.signatures import small_pdf

PAGE = "/sammantraden/2016-11-18/justering"
NAMES = ("Bo Almqvist", "Maj Lindell", "Kent Arvidsson")


def build_returned_pdf(*pages, mark="Transaktion 0922", width=595):
    """Build a PDF like a signing service's: one text per page, each with a stamp."""
    out = BytesIO()
    canvas = Canvas(out, pagesize=(width, 842), invariant=1)
    for text in pages:
        canvas.drawString(72, 720, text)
        canvas.drawString(72, 20, mark)
        canvas.showPage()
    canvas.save()
    return out.getvalue()


@pytest.fixture
def sent(db_session, world, as_user, printed):
    """Frozen minutes whose PDF has been fetched by the office."""
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    office.post(f"{PAGE}/pdf", data=office.get(PAGE).form(f"{PAGE}/pdf"))
    printed(version)
    return meeting, version, office


def upload_signed_pdf(office, content, name="undertecknat.pdf"):
    form = office.get(PAGE).form(f"{PAGE}/undertecknad")
    form["undertecknad-file"] = (BytesIO(content), name)
    return office.post(f"{PAGE}/undertecknad", data=form, content_type="multipart/form-data")


def test_rule_att_a_signed_pdf_is_compared_read_and_registered(sent, world, as_user):
    meeting, version, office = sent
    content = build_returned_pdf("Protokoll", f"Undertecknat av {', '.join(NAMES)}")

    uploaded = upload_signed_pdf(office, content)
    page = office.get(uploaded.location)

    assert "Sidan 1 har samma text och utseende som i den fil som låstes." in page.words
    assert "På sidan 1 står också: ”Transaktion 0922”" in page.words
    assert "Sidan 2 är tillagd. Där står: ”Undertecknat av Bo Almqvist" in page.words
    assert version.attestations == []

    form = page.form()
    unread = office.post(uploaded.location, data=form)
    assert unread.status_code == 422
    assert "Läs filen och kryssa i rutan." in unread.words
    assert office.post(uploaded.location, data=form | {"checked": "y"}).status_code == 303
    assert {attestation.method for attestation in version.attestations} == {AttestationMethod.UPLOADED}
    assert meeting.state.value == "attested"
    after = office.get(PAGE)
    assert "Undertecknat hos en extern e-underskriftstjänst 2016-11-21, registrerat av" in after.words
    assert uploaded.location in [link.get("href") for link in after.tree.iter("a")]
    reader = as_user(world.chair)
    assert "Registrera underskrifterna" not in reader.get(uploaded.location).words
    assert reader.get(f"{uploaded.location}/fil.pdf").data == content


@pytest.mark.parametrize(
    ("content", "words"),
    [
        (build_returned_pdf("Protokoll!", "Intyg"), "Sidan 1 är inte som i den fil som låstes."),
        (build_returned_pdf("Protokoll", width=500), "Sidan 1 är inte som i den fil som låstes."),
        (b"%PDF-1.4\n%%EOF\n", "Filen är inte det protokoll som låstes."),
        (b"hej", ""),
    ],
)
def test_a_file_that_is_not_the_frozen_one_is_refused_with_its_pages(sent, content, words):
    _, version, office = sent

    answer = upload_signed_pdf(office, content)

    assert answer.status_code == 422
    assert words in answer.words
    assert version.attestations == []


def test_a_picture_is_no_signed_pdf_and_without_a_pdf_nothing_can_be_compared(db_session, world, sent, as_user):
    _, version, office = sent
    png = b"\x89PNG\r\n\x1a\n" + b"\x00" * 24
    assert "Välj den PDF som ni fick tillbaka" in upload_signed_pdf(office, png, "bild.png").words
    meeting = cycle.create_frozen_minutes(db_session, world, held_on=cycle.HELD.replace(day=11))[0]
    form = {"undertecknad-file": (BytesIO(small_pdf()), "a.pdf")}
    early = office.post(
        f"/sammantraden/{meeting.held_on}/justering/undertecknad", data=form, content_type="multipart/form-data"
    )
    assert "Skapa först den PDF som skickas" in early.words
    assert version.attestations == []


def test_only_chosen_signers_are_registered_and_other_files_are_not_found(db_session, world, sent):
    _, version, office = sent
    uploaded = upload_signed_pdf(office, build_returned_pdf("Protokoll", "Undertecknat av Bo Almqvist"))
    form = office.get(uploaded.location).form() | {"checked": "y"}

    assert form["person_ids"] == str(world.chair.person_id)
    with pytest.raises(DomainError, match=r"signing\.nobody_chosen"):
        accept_signed(
            db_session,
            actor=cycle.office(world),
            version_id=version.id,
            file_id=int(uploaded.location.rpartition("/")[2]),
            person_ids=[],
            attested_on=cycle.AFTERNOON.date(),
            sha256=version.sha256,
        )
    assert office.post(uploaded.location, data=form).status_code == 303
    assert [attestation.person_id for attestation in version.attestations] == [world.chair.person_id]
    assert office.get(f"{PAGE}/undertecknad/{version.file_version_id}").status_code == 404
    current = minutes.find_current_version(db_session, version.meeting_id)
    assert current.waiting


def test_covered_word_is_detected_although_the_text_remains():
    covered = BytesIO()
    canvas = Canvas(covered, invariant=1)
    canvas.drawString(72, 720, "Protokoll")
    canvas.setFillGray(1)
    canvas.rect(72, 715, 20, 20, stroke=0, fill=1)
    canvas.save()

    (page,) = compare_pdfs(small_pdf(), covered.getvalue()).pages

    assert (page.gone, page.same) == ((), False)


def test_pdf_with_fewer_pages_is_refused():
    with pytest.raises(UnreadablePdf):
        compare_pdfs(build_returned_pdf("a", "b"), build_returned_pdf("a"))


def test_a_file_whose_seals_cannot_be_read_has_none():
    assert _check_seals(b"%PDF-1.4\n%%EOF\n") == []
