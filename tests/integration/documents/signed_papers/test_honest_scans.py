"""A flawless scan of the locked text is never said to differ from it."""

import pytest
from sqlalchemy import select

from app.documents.files import services as files
from app.documents.pdf import to_pdf
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.services import check_scan
from app.kernel.database import db
from app.meetings.minutes.models import MinutesVersion
from tests.support import scans

pytestmark = [
    pytest.mark.thorough(reason="it reads every page with OCR"),
    pytest.mark.libreoffice,
    pytest.mark.tesseract,
]


def test_all_minutes_of_the_demonstration(demonstrated):
    with demonstrated.app_context(), db.new_session(read_only=True) as session:
        versions = session.scalars(select(MinutesVersion)).all()
        assert versions
        for version in versions:
            locked = files.read_content(version.file_version)
            scan = scans.save(scans.print_pages(to_pdf(locked, suffix=".docx"), 200), resolution=200)

            check = check_scan(locked, "skannat.pdf", scan, seconds=900)

            assert (check.is_finished, check.comparison.differences) == (True, ()), version.file_version.filename
            assert check.comparison.outcome in {Outcome.SAME, Outcome.PARTLY}
