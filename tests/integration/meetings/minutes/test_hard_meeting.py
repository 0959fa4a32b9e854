"""A meeting with every complication: Word output, export, freezing and signing."""

import json
from io import BytesIO
from pathlib import Path
from typing import Any

import docx
import pytest
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import exchange, queries
from app.meetings.minutes.documents import build_minutes_context
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import hard_meeting as hard
from tests.factories import people
from tests.integration.meetings.minutes.exchange_help import reset_database

FILE = Path(__file__).parents[3] / "data" / "hard_meeting.json"
RELEASE_2 = FILE.with_name("hard_meeting_release_2.json")
AFTER = "2017-02-27T13:00"
EXPECTED_LINES = hard.read_expected_text()


@pytest.fixture
def play(db_session, clock):
    clock.stop(AFTER)
    return hard.play_meeting(db_session, people.create_world(db_session))


@pytest.fixture
def imported(app, db_session, shared_database, clock, file) -> tuple[Session, MinutesFacts]:
    """The file of the same meeting, read into an association that has only bodies and members."""
    clock.stop(AFTER)
    people.create_world(db_session)
    session = reset_database(app, db_session, shared_database)
    people.create_association(session)
    hard.set_board_seats(session)
    exchange.import_meeting(session, actor=None, content=file.read_bytes())
    session.commit()
    return session, queries.load_minutes(session, agenda_queries.get_meeting_on(session, hard.HELD).id)


def map_lines_by_heading(session: Any, facts: MinutesFacts) -> dict[str, list[str]]:
    """Return each §'s lines of text in the minutes, keyed by its heading."""
    context = build_minutes_context(facts, organisation.get_association(session))
    return {str(paragraph["rubrik"]): list(_iter_lines(paragraph)) for paragraph in context["paragrafer"]}


def _iter_lines(node: Any) -> Any:
    if isinstance(node, str):
        yield from node.splitlines()
    elif isinstance(node, dict):
        for child in node.values():
            yield from _iter_lines(child)
    elif isinstance(node, list):
        for child in node:
            yield from _iter_lines(child)


def test_the_minutes_say_what_happened(db_session, play):
    lines_by_heading = map_lines_by_heading(db_session, play.facts)

    for heading in EXPECTED_LINES:
        actual_lines = lines_by_heading[heading]
        assert [line for line in EXPECTED_LINES[heading] if line not in actual_lines] == [], heading


def test_word_document_contains_every_expected_line(db_session, play):
    minutes_file = minutes_lock.render_minutes(db_session, hard.HELD, None)

    document = docx.Document(BytesIO(minutes_file.rendered.content))
    cells = [cell.text for table in document.tables for row in table.rows for cell in row.cells]
    words = {paragraph.text for paragraph in document.paragraphs} | set(cells)
    missing = [line for lines in EXPECTED_LINES.values() for line in lines if not any(line in text for text in words)]
    assert missing == []
    assert {"Ja", "Nej", "Avstår", "2 röster"} <= set(cells)
    assert minutes_file.rendered.gaps == ()


def test_minutes_are_complete_and_every_chair_and_secretary_signs(db_session, play):
    errors = [
        problem for problem in minutes_lock.list_freezing_problems(db_session, play.facts) if problem.weight == "error"
    ]
    assert errors == []

    play.do(minutes_lock.freeze_minutes)

    context = build_minutes_context(play.facts, organisation.get_association(db_session))
    assert [(signer["namn"], signer["roll"], signer["paragrafer"]) for signer in context["underskrifter"]] == [
        ("Bo Almqvist", "ordförande", "§§ 1–8, 10–12"),
        ("Maj Lindell", "sekreterare", ""),
        ("Ann Edvall", "justerare", ""),
        ("Kent Arvidsson", "justerare", "§§ 1–4, 6–12"),
    ]
    assert [paragraph.number for paragraph in play.facts.paragraphs] == list(range(1, 13))


def test_export_matches_the_stored_file(db_session, play):
    """``klubba meeting export`` wrote the file; what the minutes say has not changed since."""
    lines_by_heading = map_lines_by_heading(db_session, play.facts)
    document = json.loads(exchange.export_meeting(db_session, hard.HELD))
    stored_document = json.loads(FILE.read_bytes())

    for part in ("agenda", "attendance", "minutes", "paragraphs", "people"):
        assert document[part] == stored_document[part], part
    assert set(lines_by_heading) >= set(EXPECTED_LINES)


@pytest.mark.parametrize("file", [FILE], ids=["today"])
def test_imported_file_gives_the_expected_minutes(imported):
    lines_by_heading = map_lines_by_heading(*imported)

    for heading, lines in EXPECTED_LINES.items():
        assert [line for line in lines if line not in lines_by_heading[heading]] == []


@pytest.mark.parametrize("file", [FILE, RELEASE_2], ids=["today", "release 2"])
def test_imported_file_exports_identically(imported, file):
    session, _ = imported

    in_todays_version = json.loads(file.read_bytes()) | {"version": exchange.MEETING.version}
    assert json.loads(exchange.export_meeting(session, hard.HELD)) == in_todays_version


@pytest.mark.parametrize("file", [RELEASE_2], ids=["release 2"])
def test_legacy_file_without_options_keeps_its_text_and_blocks_freezing(imported):
    printed = map_lines_by_heading(*imported)
    missing = [line for heading in EXPECTED_LINES for line in EXPECTED_LINES[heading] if line not in printed[heading]]
    application = printed["Ansökan om Växthuset"]

    # The winning side of a ballot is quoted, and that rejection was typed by hand.
    assert missing.pop() == "Ordföranden avslutar sammanträdet kl. 14.30."  # that release added the chair's thanks
    assert [line for line in missing if not line.startswith("Resultat")] == [
        "avslå förslaget",
        "motivera avslaget med att insatsen inte bygger på ett gemensamt behov",
    ]
    assert len(missing) == 2 + 3
    assert (
        "Resultat: 2 ja, 1 nej, 1 avstår. Styrelsen har därmed beslutat i enlighet med det "
        "vinnande förslaget: avslag på ansökan."
    ) in application
    assert ("avslå ansökan med motiveringen att insatsen inte bygger på ett gemensamt behov") in application
    error_codes = [
        problem.code for problem in minutes_lock.list_freezing_problems(*imported) if problem.weight == "error"
    ]
    assert error_codes.count("freeze.question_unknown") == 6
