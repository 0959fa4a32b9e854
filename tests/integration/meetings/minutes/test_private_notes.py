"""The private note beside a §."""

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits, private_notes
from tests.integration.meetings.minutes.test_editor_page import BUDGET_PLACE, WRITE

NOTE = "Hyran diskuterades <länge>\n- 5 platser *kvar*"


@pytest.fixture(params=["from the agenda", "added"])
def paragraph(request, opened, db_session):
    if request.param == "from the agenda":
        return opened.facts.at(BUDGET_PLACE)
    row = paragraph_edits.add_paragraph(db_session, actor=None, meeting=opened.meeting, heading="Lokaler")
    db_session.commit()
    return opened.facts.by_id(row.id)


def read_form(client, paragraph):
    url = f"{WRITE}/anteckning/{paragraph.id}"
    return url, client.get(f"{WRITE}?oppen={paragraph.place}").form(url)


def test_a_note_is_its_writers_alone_and_leaves_the_minutes_unchanged(office, opened, paragraph, sign_in):
    fingerprint = minutes_lock.compute_fingerprint(opened.session, opened.facts)
    url, form = read_form(office, paragraph)

    office.post(url, data=form | {"text": NOTE})

    assert read_form(office, paragraph)[1]["text"].strip() == NOTE
    assert "Hyran diskuterades <länge>" in office.get("/sammantraden/2016-11-18/las-handlingar").words
    assert minutes_lock.compute_fingerprint(opened.session, opened.facts) == fingerprint
    sign_in(office, opened.user("ingrid"))
    assert read_form(office, paragraph)[1]["text"].strip() == ""


def test_one_click_moves_the_note_into_the_text_once(office, opened, paragraph):
    url, form = read_form(office, paragraph)

    statuses = [office.post(url, data=form | {"text": NOTE, "do": "move"}).status_code for _ in range(2)]

    moved = opened.facts.by_id(paragraph.id)
    assert statuses == [303, 409]
    assert moved.background.words == f"{paragraph.background.words}\n\n{NOTE}".strip()
    assert (moved.clauses, moved.from_proposal) == (paragraph.clauses, paragraph.from_proposal)
    assert read_form(office, paragraph)[1]["text"].strip() == ""


def test_a_note_outlives_its_paragraph(office, opened, paragraph):
    url, form = read_form(office, paragraph)
    office.post(url, data=form | {"text": NOTE})

    office.post(f"{WRITE}/{paragraph.place}/ta-bort", data={"paragraph": paragraph.id})

    assert opened.facts.paragraph(paragraph.id) is None
    assert "Hyran diskuterades" in office.get("/sammantraden/2016-11-18/las-handlingar").words


def test_a_note_whose_paragraph_is_removed_is_shown_beside_no_other(office, opened, paragraph):
    url, form = read_form(office, paragraph)
    office.post(url, data=form | {"text": NOTE})
    assert list(private_notes.map_notes(opened.session, opened.facts, opened.actor)) == [paragraph.id]

    office.post(f"{WRITE}/{paragraph.place}/ta-bort", data={"paragraph": paragraph.id})

    assert private_notes.map_notes(opened.session, opened.facts, opened.actor) == {}


def test_an_empty_note_is_not_moved_into_the_text(opened, paragraph):
    about = {"actor": opened.actor, "meeting": opened.meeting, "paragraph": paragraph}

    with pytest.raises(DomainError, match=r"minutes\.note_empty"):
        private_notes.move_into_text(opened.session, text=" ", version=0, **about)
