"""Annexes, including Office files, are shown inline as page images."""

from io import BytesIO

import pytest
from PIL import Image

from app.devtools.seed_files import one_page_pdf
from app.documents.files import services as files
from app.documents.files.models import PdfCopy
from app.documents.kinds import KALLELSE
from app.documents.pdf import page_images
from app.kernel.database.storage import get_storage
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from tests.factories import meetings as make

PAGE = "/sammantraden/2017-02-24/las-handlingar"


@pytest.fixture
def annex(db_session, world, meeting):
    """``annex("rapport.pdf", innehåll)`` adds an annex and sends the summons."""

    def add_and_send(filename, content):
        item = agenda.add_item(db_session, actor=None, meeting=meeting, heading="Rapporten")
        added = annex_files.add_annex(
            db_session, actor=make.director(world), meeting=meeting, item_id=item.id, filename=filename, content=content
        )
        make.send_summons(db_session, world, meeting)
        return added

    return add_and_send


def list_page_images(page, number):
    """Return the pictures of the pages of one annex."""
    return [i for i in page.tree.iter("img") if f"/bilaga/{number}/sida/" in (i.get("src") or "")]


def test_pdf_pages_are_shown_under_their_item(member, annex):
    number = annex("rapport.pdf", one_page_pdf("Rapport")).number

    (image_tag,) = list_page_images(member.get(PAGE), number)

    assert image_tag.get("alt") == f"Bilaga {number}, sida 1 av 1"
    response = member.get(image_tag.get("src"))
    drawn = Image.open(BytesIO(response.data))
    assert (drawn.format, drawn.width, drawn.height) == (
        "WEBP",
        int(image_tag.get("width")),
        int(image_tag.get("height")),
    )
    assert drawn.convert("L").getextrema()[0] < 100, "the page is empty"


def test_a_word_file_is_read_on_the_page_once_it_has_become_pdf(member, db_session, annex):
    added = annex("underlag.docx", files.read_disk_template(KALLELSE))
    assert not list_page_images(member.get(PAGE), added.number)

    copy = get_storage().put(one_page_pdf("Underlag"))
    db_session.add(PdfCopy(source_sha256=added.file_version.sha256, pdf_sha256=copy))

    (image_tag,) = list_page_images(member.get(PAGE), added.number)
    assert member.get(image_tag.get("src")).status_code == 200


def test_a_pdf_that_cannot_be_drawn_has_no_pages():
    assert page_images.get_page_sizes(b"%PDF-1.7 trasig") == ()


def test_there_is_no_page_after_the_last(member, annex):
    number = annex("rapport.pdf", one_page_pdf("Rapport")).number

    assert member.get(f"{PAGE}/bilaga/{number}/sida/2.webp").status_code == 404


def test_proposal_is_shown_before_the_background(member, db_session, world, meeting):
    agenda.add_item(
        db_session,
        actor=None,
        meeting=meeting,
        heading="Ny lokal",
        background="Hyresavtalet går ut.",
        clauses=["hyra lokalen"],
    )
    make.send_summons(db_session, world, meeting)

    words = member.get(PAGE).words

    assert words.index("hyra lokalen") < words.index("Hyresavtalet går ut.")


def test_very_tall_page_is_scaled_to_the_maximum_height():
    assert page_images._image_size(100, 100_000) == (5, 5000)
