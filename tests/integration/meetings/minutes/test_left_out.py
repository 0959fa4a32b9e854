"""Text that a custom template omits must be confirmed before freezing (rule K6)."""

from __future__ import annotations

from io import BytesIO

import docx
import pytest

from app.documents.files import services as files
from app.documents.kinds import PROTOKOLL
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.services import freezing
from tests.factories import cycle
from tests.factories.people import create_world

DAY = "/sammantraden/2016-11-18"


@pytest.fixture
def written(db_session, clock, tmp_path, monkeypatch):
    # The office's templates are stored there.
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path))
    clock.stop(cycle.AFTERNOON)
    world = create_world(db_session)
    return world, cycle.drafted(db_session, world)


def leave_out(field):
    """Customise the minutes template by removing the paragraphs that use a field."""
    path = files.copy_template_to_folder(PROTOKOLL)
    file = docx.Document(BytesIO(path.read_bytes()))
    for paragraph in [one for one in file.paragraphs if field in one.text]:
        paragraph._p.getparent().remove(paragraph._p)
    file.save(path)


def test_a_template_that_only_looks_otherwise_leaves_nothing_out(db_session, written):
    files.copy_template_to_folder(PROTOKOLL)
    facts = queries.load_minutes(db_session, written[1].id)
    assert freezing.list_texts_missing_from_word(db_session, facts) == []


def test_text_that_the_signed_document_would_lack_is_asked_about(db_session, written, as_user):
    world, meeting = written
    leave_out("paragrafer.bakgrund.stycke")
    office = as_user(world.director)

    page = office.get(f"{DAY}/las")
    background = next(
        one.background
        for one in queries.load_minutes(db_session, meeting.id).paragraphs
        if one.background
    )
    assert "Text som saknas i Word-dokumentet" in page.words
    assert background.split("\n")[0][:60] in page.words
    with pytest.raises(DomainError, match=r"freeze\.left_out"):
        freezing.freeze_minutes(db_session, actor=None, meeting=meeting)

    read = {"version": page.value("version")}
    assert office.post(f"{DAY}/las", data=read).status_code == 422
    done = office.post(f"{DAY}/las", data={**read, "without_left_out": "y"})
    assert done.status_code == 303
