"""A meeting with every complication: Word output, export, freezing and signing."""

from __future__ import annotations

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
from app.meetings.minutes.services import freezing
from tests.factories import hard_meeting as hard
from tests.factories import people
from tests.integration.meetings.minutes.exchange_help import emptied

FILE = Path(__file__).parents[3] / "data" / "hard_meeting.json"
RELEASE_2 = FILE.with_name("hard_meeting_release_2.json")
AFTER = "2017-02-27T13:00"
SAID = hard.said()


@pytest.fixture
def play(db_session, clock):
    clock.stop(AFTER)
    return hard.played(db_session, people.create_world(db_session))


@pytest.fixture
def imported(app, db_session, shared_database, clock, file) -> tuple[Session, MinutesFacts]:
    """The file of the same meeting, read into an association that has only bodies and members."""
    clock.stop(AFTER)
    people.create_world(db_session)
    session = emptied(app, db_session, shared_database)
    people.create_association(session)
    hard.settle_seats(session)
    exchange.import_meeting(session, actor=None, content=file.read_bytes())
    session.commit()
    return session, queries.load_minutes(
        session, agenda_queries.get_meeting_on(session, hard.HELD).id
    )


def said(session: Any, facts: MinutesFacts) -> dict[str, list[str]]:
    """Return each §'s lines of text in the minutes, keyed by its heading."""
    context = build_minutes_context(facts, organisation.get_association(session))
    return {str(one["rubrik"]): list(_lines(one)) for one in context["paragrafer"]}


def _lines(value: Any) -> Any:
    if isinstance(value, str):
        yield from value.splitlines()
    elif isinstance(value, dict):
        for one in value.values():
            yield from _lines(one)
    elif isinstance(value, list):
        for one in value:
            yield from _lines(one)


def test_the_minutes_say_what_happened(db_session, play):
    told = said(db_session, play.facts)

    for heading in SAID:
        found = told[heading]
        assert [line for line in SAID[heading] if line not in found] == [], heading


def test_word_says_it_all(db_session, play):
    made = freezing.render_minutes(db_session, hard.HELD, None)

    document = docx.Document(BytesIO(made.rendered.content))
    cells = [cell.text for table in document.tables for row in table.rows for cell in row.cells]
    words = {paragraph.text for paragraph in document.paragraphs} | set(cells)
    missing = [
        line
        for lines in SAID.values()
        for line in lines
        if not any(line in found for found in words)
    ]
    assert missing == []
    assert {"Ja", "Nej", "Avstår", "2 röster"} <= set(cells)
    assert made.rendered.gaps == ()


def test_nothing_is_left_out_and_all_who_led_or_wrote_sign(db_session, play):
    stopping = [
        one
        for one in freezing.list_freezing_problems(db_session, play.facts)
        if one.weight == "error"
    ]
    assert stopping == []

    play.do(freezing.freeze_minutes)

    context = build_minutes_context(play.facts, organisation.get_association(db_session))
    assert [(one["namn"], one["roll"], one["paragrafer"]) for one in context["underskrifter"]] == [
        ("Bo Almqvist", "ordförande", "§§ 1–8, 10–12"),
        ("Maj Lindell", "sekreterare", ""),
        ("Ann Edvall", "justerare", ""),
        ("Kent Arvidsson", "justerare", "§§ 1–4, 6–12"),
    ]
    assert [one.number for one in play.facts.paragraphs] == list(range(1, 13))


def test_the_file_holds_the_same_meeting(db_session, play):
    """``flask meeting export`` wrote the file; what the minutes say has not changed since."""
    told = said(db_session, play.facts)
    document = json.loads(exchange.export_meeting(db_session, hard.HELD))
    kept = json.loads(FILE.read_bytes())

    for part in ("agenda", "attendance", "minutes", "paragraphs", "people"):
        assert document[part] == kept[part], part
    assert set(told) >= set(SAID)


@pytest.mark.parametrize("file", [FILE], ids=["today"])
def test_the_file_says_the_same_where_it_is_read(imported):
    found = said(*imported)

    for heading, lines in SAID.items():
        assert [line for line in lines if line not in found[heading]] == []


@pytest.mark.parametrize("file", [FILE, RELEASE_2], ids=["today", "release 2"])
def test_the_file_comes_out_as_it_went_in(imported, file):
    session, _ = imported

    assert exchange.export_meeting(session, hard.HELD) == file.read_bytes()


@pytest.mark.parametrize("file", [RELEASE_2], ids=["release 2"])
def test_a_file_without_options_prints_its_words_and_asks_what_they_were_about(imported):
    printed = said(*imported)
    missing = [line for heading in SAID for line in SAID[heading] if line not in printed[heading]]
    application = printed["Ansökan om Växthuset"]

    # The winning side of a ballot is quoted, and that rejection was typed by hand.
    assert [line for line in missing if not line.startswith("Resultat")] == [
        "avslå förslaget",
        "motivera avslaget med att insatsen inte bygger på ett gemensamt behov",
    ]
    assert len(missing) == 2 + 3
    assert (
        "Resultat: 2 ja, 1 nej, 1 avstår. Styrelsen har därmed beslutat i enlighet med det "
        "vinnande förslaget: avslag på ansökan."
    ) in application
    assert (
        "avslå ansökan med motiveringen att insatsen inte bygger på ett gemensamt behov"
    ) in application
    stopping = [
        each.code for each in freezing.list_freezing_problems(*imported) if each.weight == "error"
    ]
    assert stopping.count("freeze.question_unknown") == 6
