"""Which files can be compared, and which a comparison holds for."""

from io import BytesIO

import pytest
from PIL import Image, ImageDraw, ImageFont
from sqlalchemy import select

from app.documents.signed_papers.domain import Comparison, Outcome
from app.documents.signed_papers.models import PaperCheck
from app.documents.signed_papers.services import CheckedScan, accept_scan, check_scan
from app.kernel.core.errors import DomainError
from tests.integration.documents.files.test_files import store
from tests.unit.association.personal_links.test_finding import build_pdf, build_word

TEXT = "Styrelsen beviljar kommunen medel till insatsen under hela perioden."


def test_a_paper_is_not_compared_with_an_erased_text():
    outcomes = [
        check_scan(locked, "papper.pdf", build_pdf(TEXT)).comparison.outcome for locked in (build_word(TEXT), b"")
    ]

    assert outcomes == [Outcome.SAME, Outcome.NOT_COMPARED]


@pytest.mark.tesseract
def test_a_changed_word_is_found_in_a_tiff(monkeypatch):
    for limit in ("_READING_SECONDS", "_CONVERSION_SECONDS"):  # for a busy machine
        monkeypatch.setattr(f"app.documents.signed_papers.services.{limit}", 600)
    page = Image.new("L", (1650, 300), "white")
    printed = TEXT.replace("hela", "halva").replace(" ", "  ")  # the font has too narrow a space for OCR
    ImageDraw.Draw(page).text((100, 120), printed, "black", ImageFont.load_default(36))
    page.save(tiff := BytesIO(), "TIFF", dpi=(200, 200))

    comparison = check_scan(build_word(TEXT), "papper.tif", tiff.getvalue()).comparison

    assert [(difference.locked, difference.paper) for difference in comparison.differences] == [("hela", "halva")]


def test_a_comparison_holds_only_for_the_two_files_that_were_compared(db_session, clock):
    locked, scan, other = (store(db_session, content=build_pdf(text)) for text in ("Text", "Papper", "Annat"))
    check = CheckedScan(Comparison(Outcome.SAME), locked.sha256, scan.sha256)

    for files in ({"locked": other, "scan": scan}, {"locked": locked, "scan": other}):
        with pytest.raises(DomainError, match=r"signed_paper\.changed"):
            accept_scan(db_session, actor=None, check=check, **files)
    accept_scan(db_session, actor=None, check=check, locked=locked, scan=scan)

    assert db_session.scalars(select(PaperCheck.scan_id)).all() == [scan.id]
