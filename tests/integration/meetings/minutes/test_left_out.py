"""Text that a custom template omits must be confirmed before freezing (rule K6)."""

from io import BytesIO

import docx
import pytest

from app.documents.files import services as files
from app.documents.kinds import PROTOKOLL
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries
from app.meetings.minutes.services.access import build_current_context
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.factories.people import create_world

DAY = "/sammantraden/2016-11-18"


@pytest.fixture
def world_and_meeting(db_session, clock, tmp_path, monkeypatch):
    # The office's templates are stored there.
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path))
    clock.stop(cycle.AFTERNOON)
    world = create_world(db_session)
    return world, cycle.create_closed_meeting(db_session, world)


def drop_field_from_template(field):
    """Customise the minutes template by removing the paragraphs that use a field."""
    path = files.copy_template_to_folder(PROTOKOLL)
    file = docx.Document(BytesIO(path.read_bytes()))
    for paragraph in [candidate for candidate in file.paragraphs if field in candidate.text]:
        paragraph._p.getparent().remove(paragraph._p)
    file.save(path)


def test_a_template_that_only_looks_otherwise_leaves_nothing_out(db_session, world_and_meeting):
    files.copy_template_to_folder(PROTOKOLL)
    facts = queries.load_minutes(db_session, world_and_meeting[1].id)
    assert minutes_lock.list_texts_missing_from_word(db_session, facts, build_current_context(db_session, facts)) == []


def test_text_omitted_by_the_template_needs_confirmation(db_session, world_and_meeting, as_user):
    world, meeting = world_and_meeting
    drop_field_from_template("paragrafer.bakgrund.stycke")
    office = as_user(world.director)

    page = office.get(f"{DAY}/las")
    background = next(
        paragraph.background
        for paragraph in queries.load_minutes(db_session, meeting.id).paragraphs
        if paragraph.background
    )
    assert "Text som saknas i Word-dokumentet" in page.words
    assert background.split("\n")[0][:60] in page.words
    with pytest.raises(DomainError, match=r"freeze\.left_out"):
        minutes_lock.freeze_minutes(db_session, actor=None, meeting=meeting)

    fields = {"version": page.value("version")}
    assert office.post(f"{DAY}/las", data=fields).status_code == 422
    response = office.post(f"{DAY}/las", data={**fields, "without_left_out": "y"})
    assert response.status_code == 303
