"""Annexes, including Office files, are shown inline as page images."""

from __future__ import annotations

from io import BytesIO

import pytest
from PIL import Image

from app.devtools.seed_minutes_play import one_page_pdf
from app.documents.files import services as files
from app.documents.kinds import KALLELSE
from app.documents.pdf import page_images
from app.kernel.database.storage import get_storage
from app.meetings.agenda.services import agenda, annexes
from app.meetings.packets.models import PdfCopy
from tests.factories import meetings as make

PAGE = "/sammantraden/2017-02-24/las-handlingar"


@pytest.fixture
def annex(db_session, world, meeting):
    """``annex("rapport.pdf", innehåll)`` adds an annex and sends the summons."""

    def do(filename, content):
        item = agenda.add_item(db_session, actor=None, meeting=meeting, heading="Rapporten")
        found = annexes.add_annex(
            db_session,
            actor=make.director(world),
            meeting=meeting,
            item_id=item.id,
            filename=filename,
            content=content,
        )
        make.send_summons(db_session, world, meeting)
        return found

    return do


def pictures(page, number):
    """Return the pictures of the pages of one annex."""
    return [i for i in page.tree.iter("img") if f"/bilaga/{number}/sida/" in (i.get("src") or "")]


def test_the_pages_of_a_pdf_stand_under_its_item(member, annex):
    number = annex("rapport.pdf", one_page_pdf("Rapport")).number

    (one,) = pictures(member.get(PAGE), number)

    assert one.get("alt") == f"Bilaga {number}, sida 1 av 1"
    answer = member.get(one.get("src"))
    drawn = Image.open(BytesIO(answer.data))
    assert (drawn.format, drawn.width, drawn.height) == (
        "WEBP",
        int(one.get("width")),
        int(one.get("height")),
    )
    assert drawn.convert("L").getextrema()[0] < 100, "the page is empty"


def test_a_word_file_is_read_on_the_page_once_it_has_become_pdf(member, db_session, annex):
    added = annex("underlag.docx", files.read_disk_template(KALLELSE))
    assert not pictures(member.get(PAGE), added.number)

    copy = get_storage().put(one_page_pdf("Underlag"))
    db_session.add(PdfCopy(source_sha256=added.file_version.sha256, pdf_sha256=copy))

    (one,) = pictures(member.get(PAGE), added.number)
    assert member.get(one.get("src")).status_code == 200


def test_a_pdf_that_cannot_be_drawn_has_no_pages():
    assert page_images.get_page_sizes(b"%PDF-1.7 trasig") == ()


def test_there_is_no_page_after_the_last(member, annex):
    number = annex("rapport.pdf", one_page_pdf("Rapport")).number

    assert member.get(f"{PAGE}/bilaga/{number}/sida/2.webp").status_code == 404


def test_what_is_to_be_decided_stands_before_why(member, db_session, world, meeting):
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


def test_a_roll_is_no_higher_than_can_be_shown():
    assert page_images._image_size(100, 100_000) == (5, 5000)
