"""A text's formatting is preserved from the agenda to the minutes and to other meetings."""

from __future__ import annotations

import json
import tarfile
from datetime import date, time

import pytest
from sqlalchemy import select

from app.association.organisation import queries as organisation
from app.association.organisation.models import MemberOrganisation
from app.documents.word import parse_prose
from app.documents.word.prose import parse_table
from app.kernel.text.rich_text import RichText
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.services import agenda, restoring, waiting
from app.meetings.minutes import exchange, queries
from app.meetings.minutes.documents import build_minutes_context
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.queries.frozen import list_versions
from app.meetings.minutes.services import outcomes, writing
from app.meetings.minutes.services.session import open_meeting
from tests.factories import cycle
from tests.integration.meetings.minutes.exchange_help import emptied
from tests.support import releases

NEXT = date(2017, 2, 24)
TABLE = "Utfallet är **gott**.\nPost\tBudget\nLön\t100"
OLD = "*Lön* till __alla__ i lokal_a_b\n# 5 och #6\n[x](https://x.se)\nLön\t100\nHyra\t200\n1. Ett"
OLD_READING = [
    {"stycke": "*Lön* till __alla__ i lokal_a_b"},
    {"mellanrubrik": "5 och #6"},
    {"stycke": "[x](https://x.se)"},
    {"stycke": "Lön\t100"},
    {"stycke": "Hyra\t200"},
    {"stycke": "1. Ett"},
]


def read(session, meeting) -> list[list[dict]]:
    """Return the backgrounds of the minutes as they are laid out now."""
    facts = queries.load_minutes(session, meeting.id)
    context = build_minutes_context(facts, organisation.get_association(session))
    return [one["bakgrund"] for one in context["paragrafer"]]


def of(held, heading="Förlängning"):
    return read(held.session, held.meeting)[held.about(heading).place - 1]


def write(held, background=None, clauses=(), notes=None):
    one = held.about("Förlängning")
    writing.save_paragraph(
        held.session,
        actor=held.actor,
        meeting=held.meeting,
        paragraph_id=one.id,
        version=one.version,
        heading=one.heading,
        background=one.background if background is None else background,
        clauses=clauses or one.clauses,
        notes=one.notes if notes is None else notes,
    )


def store_before(held):
    """Give a § a background stored before markup was supported."""
    row = held.row()
    row.background, row.marked_up = OLD, False
    held.session.flush()


def test_a_table_on_the_agenda_is_one_in_the_minutes(db_session, world):
    meeting, actor = cycle.summoned(db_session, world), cycle.office(world)
    item = item_queries.list_item_entities(db_session, meeting.id)[0]
    item.background, item.marked_up = TABLE, True
    open_meeting(db_session, actor=actor, meeting=meeting)

    words, table = read(db_session, meeting)[0]

    assert words["stycke"] == "Utfallet är gott."
    assert parse_table(table).heads


def test_text_stored_before_keeps_its_reading_until_it_is_written_anew(held):
    store_before(held)
    assert of(held) == OLD_READING

    write(held, OLD, clauses=["godkänna något annat"])
    assert of(held) == OLD_READING

    write(held, f"{OLD}\n2. Två")
    assert of(held)[0]["stycke"] == "Lön till alla i lokal_a_b"


@pytest.mark.parametrize("before", [True, False], ids=["stored before", "written now"])
def test_what_is_tabled_is_read_alike_at_the_next_meeting(held, before):
    if before:
        store_before(held)
    else:
        write(held, OLD)
    reading = of(held)
    assert (reading == OLD_READING) is before
    held.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT)
    held.attested()
    coming = agenda_services.create_meeting(
        held.session,
        actor=held.actor,
        body_id=held.meeting.body_id,
        held_on=NEXT,
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    [matter] = held.session.scalars(select(WaitingMatter))
    item = waiting.take_up_matter(
        held.session, actor=held.actor, meeting=coming, waiting_id=matter.id
    )
    copy = waiting.copy_item(held.session, actor=held.actor, meeting=coming, item_id=item.id)
    agenda.remove_item(held.session, actor=held.actor, meeting=coming, item_id=item.id)
    [entry] = item_queries.list_removal_entries(held.session, coming.id)
    restoring.restore_removed(held.session, actor=held.actor, meeting=coming, entry_id=entry.id)

    rows = [
        row for row in item_queries.load_agenda(held.session, coming.id) if row.background == OLD
    ]
    assert copy.id in {row.id for row in rows}
    assert [row.blocks for row in rows] == [reading, reading]


def test_the_minutes_that_release_1_froze_are_read_as_it_read_them(app, held, shared_database):
    """The draft text parses to the frozen blocks, even with markup characters in it."""
    with tarfile.open(releases.ALL[0]) as packed:
        file = packed.extractfile("./meeting-2016-11-18.json")
        assert file is not None
        document = json.loads(file.read())
    document["paragraphs"][0]["background"] = OLD
    session = emptied(app, held.session, shared_database)
    members = {one["member_organisation"] for one in document["attendance"]} - {None}
    present = {member.name for member in organisation.list_members(session)}
    session.add_all(
        MemberOrganisation(name=name, party_type="municipality", position=place)
        for place, name in enumerate(sorted(members - present), 100)
    )
    session.flush()
    meeting = exchange.import_meeting(session, actor=None, content=json.dumps(document).encode())
    [version] = list_versions(session, meeting.id)
    frozen = [one["bakgrund"] for one in version.file_version.data["paragrafer"]]

    now = queries.load_minutes(session, meeting.id).paragraphs
    blocks = [parse_prose(one.background) for one in now]
    assert blocks == [OLD_READING, *frozen[1:]]


def notes_of(held):
    facts = queries.load_minutes(held.session, held.meeting.id)
    context = build_minutes_context(facts, organisation.get_association(held.session))
    return context["paragrafer"][held.about("Förlängning").place - 1]["anteckningar"]


def test_notes_hold_points_tables_and_words_with_a_look(held, as_user, world):
    write(held, notes=f"{TABLE}\n- Svar **i maj**")

    assert [line["text"] for line in notes_of(held)] == [
        "Utfallet är gott.",
        "Post\tBudget\nLön\t100",
        "Svar i maj",
    ]
    held.attested()
    page = as_user(world.director).get(f"/sammantraden/{held.meeting.day}/protokoll")
    assert "Svar <strong>i maj</strong>" in page.text
    assert "Tabell: Post, Budget" in page.text


def test_notes_and_background_stored_before_keep_their_reading_when_the_other_is_written(held):
    store_before(held)
    held.row().notes_words = OLD
    held.session.flush()
    assert notes_of(held) == OLD.split("\n")

    write(held, "Ny **bakgrund**")
    assert notes_of(held) == OLD.split("\n")

    store_before(held)
    write(held, notes="Nya **ord**")
    assert of(held) == OLD_READING


LETTERS = [
    {"stycke": "Kansliet förordar b", "utseende": [{"fran": 18, "till": 19, "fet": True}]},
    {"punkt": "Förlänga", "nummer": 1, "bokstav": True},
    {"punkt": "Avsluta", "nummer": 2, "bokstav": True},
    {"stycke": "- 120 000 kr"},
]
WRITTEN = RichText.from_blocks(LETTERS)


def test_blocks_follow_the_paragraph_into_the_file_and_must_fit_its_words(held):
    write(held, WRITTEN, notes=WRITTEN)
    document = json.loads(exchange.export_meeting(held.session, held.meeting.held_on))
    paragraph = document["paragraphs"][held.about("Förlängning").place - 1]
    assert paragraph["background_blocks"] == paragraph["notes_blocks"] == {"blocks": LETTERS}
    assert list(exchange._check_rich_texts(document)) == []

    paragraph["background"], paragraph["notes_blocks"] = "Andra ord", {"blocks": [5]}
    assert len(list(exchange._check_rich_texts(document))) == 2


def test_blocks_follow_an_item_that_is_copied_or_put_back(db_session, world):
    meeting, actor = cycle.summoned(db_session, world), cycle.office(world)
    at = {"actor": actor, "meeting": meeting}
    item = agenda.add_item(db_session, **at, heading="Lokal", background=WRITTEN)
    waiting.copy_item(db_session, **at, item_id=item.id)
    agenda.remove_item(db_session, **at, item_id=item.id)
    [entry] = item_queries.list_removal_entries(db_session, meeting.id)
    restoring.restore_removed(db_session, **at, entry_id=entry.id)

    rows = item_queries.load_agenda(db_session, meeting.id)
    assert [row.blocks for row in rows if row.heading == "Lokal"] == [LETTERS, LETTERS]
    open_meeting(db_session, **at)
    assert read(db_session, meeting).count(LETTERS) == 2
