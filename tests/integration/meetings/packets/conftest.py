"""The meeting of 2017-02-24 with papers that become a packet."""

from io import BytesIO

import pytest

from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.annexes import annex_files
from tests.factories import meetings as make
from tests.unit.meetings.packets.test_concatenation import build_pdf


@pytest.fixture
def meeting(db_session, world):
    """A planned meeting with the fixed items."""
    return make.create_meeting(db_session, world)


@pytest.fixture
def add(db_session, director, meeting):
    """``add("Ansökan.pdf", content)`` puts an annex on the first item."""

    def add_annex(filename: str, content: bytes = b"") -> None:
        annex_files.add_annex(
            db_session,
            actor=director,
            meeting=meeting,
            item_id=agenda.list_item_entities(db_session, meeting.id)[0].id,
            filename=filename,
            content=content or build_pdf(f"Innehållet i {filename}"),
        )

    return add_annex


def build_word_file(text: str) -> bytes:
    """Return a Word file with a text."""
    import docx

    document = docx.Document()
    document.add_paragraph(text)
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()
