"""A text's formatting is preserved from the agenda to the minutes and to other meetings."""

import json
import tarfile
from datetime import date, time

import pytest
from sqlalchemy import select

from app.association.organisation import queries as organisation
from app.association.organisation.models import MemberOrganisation
from app.documents.word import parse_prose
from app.documents.word.prose import parse_table
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda, restore_item, waiting_matters
from app.meetings.minutes import exchange, queries
from app.meetings.minutes.documents import build_minutes_context
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.queries.frozen_versions import list_versions
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.integration.meetings.minutes.exchange_help import reset_database
from tests.support import releases

NEXT = date(2017, 2, 24)
TABLE = "Utfallet är **gott**.\nPost\tBudget\nLön\t100"
LEGACY_TEXT = "*Lön* till __alla__ i lokal_a_b\n# 5 och #6\n[x](https://x.se)\nLön\t100\nHyra\t200\n1. Ett"
LEGACY_BLOCKS = [
    {"stycke": "*Lön* till __alla__ i lokal_a_b"},
    {"mellanrubrik": "5 och #6"},
    {"stycke": "[x](https://x.se)"},
    {"stycke": "Lön\t100"},
    {"stycke": "Hyra\t200"},
    {"stycke": "1. Ett"},
]


def list_backgrounds(session, meeting) -> list[list[dict]]:
    """Return the backgrounds of the minutes as they are laid out now."""
    facts = queries.load_minutes(session, meeting.id)
    context = build_minutes_context(facts, organisation.get_association(session))
    return [paragraph["bakgrund"] for paragraph in context["paragrafer"]]


def get_background(held_meeting, heading="Förlängning"):
    return list_backgrounds(held_meeting.session, held_meeting.meeting)[held_meeting.about(heading).place - 1]


def save_text(held_meeting, background=None, clauses=(), notes=None):
    paragraph = held_meeting.about("Förlängning")
    paragraph_edits.save_paragraph(
        held_meeting.session,
        actor=held_meeting.actor,
        meeting=held_meeting.meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading=paragraph.heading,
        background=paragraph.background if background is None else background,
        clauses=clauses or paragraph.clauses,
        notes=paragraph.notes if notes is None else notes,
    )


def store_legacy_text(held_meeting):
    """Give a § a background stored before markup was supported."""
    row = held_meeting.row()
    row.background, row.marked_up = LEGACY_TEXT, False
    held_meeting.session.flush()


def test_agenda_table_stays_a_table_in_the_minutes(db_session, world):
    meeting, actor = cycle.create_summoned_meeting(db_session, world), cycle.office(world)
    item = item_queries.list_item_entities(db_session, meeting.id)[0]
    item.background, item.marked_up = TABLE, True
    open_meeting(db_session, actor=actor, meeting=meeting)

    words, table = list_backgrounds(db_session, meeting)[0]

    assert words["stycke"] == "Utfallet är gott."
    assert parse_table(table).heads


def test_legacy_text_keeps_its_formatting_until_edited(held_meeting):
    store_legacy_text(held_meeting)
    assert get_background(held_meeting) == LEGACY_BLOCKS

    save_text(held_meeting, LEGACY_TEXT, clauses=["godkänna något annat"])
    assert get_background(held_meeting) == LEGACY_BLOCKS

    save_text(held_meeting, f"{LEGACY_TEXT}\n2. Två")
    assert get_background(held_meeting)[0]["stycke"] == "Lön till alla i lokal_a_b"


@pytest.mark.parametrize("before", [True, False], ids=["stored before", "written now"])
def test_tabled_text_keeps_its_formatting_at_the_next_meeting(held_meeting, before):
    if before:
        store_legacy_text(held_meeting)
    else:
        save_text(held_meeting, LEGACY_TEXT)
    blocks = get_background(held_meeting)
    assert (blocks == LEGACY_BLOCKS) is before
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT)
    held_meeting.attested()
    next_meeting = agenda_services.create_meeting(
        held_meeting.session,
        actor=held_meeting.actor,
        body_id=held_meeting.meeting.body_id,
        held_on=NEXT,
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    [matter] = held_meeting.session.scalars(select(WaitingMatter))
    item = waiting_matters.take_up_matter(
        held_meeting.session, actor=held_meeting.actor, meeting=next_meeting, waiting_id=matter.id
    )
    copy = waiting_matters.copy_item(
        held_meeting.session, actor=held_meeting.actor, meeting=next_meeting, item_id=item.id
    )
    agenda.remove_item(held_meeting.session, actor=held_meeting.actor, meeting=next_meeting, item_id=item.id)
    [entry] = item_queries.list_removal_entries(held_meeting.session, next_meeting.id)
    restore_item.restore_removed(
        held_meeting.session, actor=held_meeting.actor, meeting=next_meeting, entry_id=entry.id
    )

    rows = [
        row for row in item_queries.load_agenda(held_meeting.session, next_meeting.id) if row.background == LEGACY_TEXT
    ]
    assert copy.id in {row.id for row in rows}
    assert [row.blocks for row in rows] == [blocks, blocks]


def test_release_1_minutes_parse_to_the_blocks_that_were_frozen(app, held_meeting, shared_database):
    """The draft text parses to the frozen blocks, even with markup characters in it."""
    with tarfile.open(releases.ALL[0]) as packed:
        file = packed.extractfile("./meeting-2016-11-18.json")
        assert file is not None
        document = json.loads(file.read())
    document["paragraphs"][0]["background"] = LEGACY_TEXT
    session = reset_database(app, held_meeting.session, shared_database)
    members = {attendee["member_organisation"] for attendee in document["attendance"]} - {None}
    present = {member.name for member in organisation.list_members(session)}
    session.add_all(
        MemberOrganisation(name=name, party_type="municipality", position=place)
        for place, name in enumerate(sorted(members - present), 100)
    )
    session.flush()
    meeting = exchange.import_meeting(session, actor=None, content=json.dumps(document).encode())
    [version] = list_versions(session, meeting.id)
    frozen = [frozen_paragraph["bakgrund"] for frozen_paragraph in version.file_version.data["paragrafer"]]

    paragraphs = queries.load_minutes(session, meeting.id).paragraphs
    blocks = [parse_prose(paragraph.background) for paragraph in paragraphs]
    assert blocks == [LEGACY_BLOCKS, *frozen[1:]]


def get_notes(held_meeting):
    facts = queries.load_minutes(held_meeting.session, held_meeting.meeting.id)
    context = build_minutes_context(facts, organisation.get_association(held_meeting.session))
    return context["paragrafer"][held_meeting.about("Förlängning").place - 1]["anteckningar"]


def test_notes_support_bullets_tables_and_bold_text(held_meeting, as_user, world):
    save_text(held_meeting, notes=f"{TABLE}\n- Svar **i maj**")

    assert [line["text"] for line in get_notes(held_meeting)] == [
        "Utfallet är gott.",
        "Post\tBudget\nLön\t100",
        "Svar i maj",
    ]
    held_meeting.attested()
    page = as_user(world.director).get(f"/sammantraden/{held_meeting.meeting.day}/protokoll")
    assert "Svar <strong>i maj</strong>" in page.text
    assert "Tabell: Post, Budget" in page.text


def test_legacy_notes_or_background_keep_their_formatting_when_the_other_is_edited(held_meeting):
    store_legacy_text(held_meeting)
    held_meeting.row().notes_words = LEGACY_TEXT
    held_meeting.session.flush()
    assert get_notes(held_meeting) == LEGACY_TEXT.split("\n")

    save_text(held_meeting, "Ny **bakgrund**")
    assert get_notes(held_meeting) == LEGACY_TEXT.split("\n")

    store_legacy_text(held_meeting)
    save_text(held_meeting, notes="Nya **ord**")
    assert get_background(held_meeting) == LEGACY_BLOCKS


BLOCKS = [
    {"stycke": "Kansliet förordar b", "utseende": [{"fran": 18, "till": 19, "fet": True}]},
    {"punkt": "Förlänga", "nummer": 1, "bokstav": True},
    {"punkt": "Avsluta", "nummer": 2, "bokstav": True},
    {"stycke": "- 120 000 kr"},
]
RICH_TEXT = RichText.from_blocks(BLOCKS)


def test_blocks_follow_the_paragraph_into_the_file_and_must_fit_its_words(held_meeting):
    save_text(held_meeting, RICH_TEXT, notes=RICH_TEXT)
    document = json.loads(exchange.export_meeting(held_meeting.session, held_meeting.meeting.held_on))
    paragraph = document["paragraphs"][held_meeting.about("Förlängning").place - 1]
    assert paragraph["background_blocks"] == paragraph["notes_blocks"] == {"blocks": BLOCKS}
    assert list(exchange._check_rich_texts(document)) == []

    paragraph["background"], paragraph["notes_blocks"] = "Andra ord", {"blocks": [5]}
    assert len(list(exchange._check_rich_texts(document))) == 2


def test_blocks_follow_an_item_that_is_copied_or_put_back(db_session, world):
    meeting, actor = cycle.create_summoned_meeting(db_session, world), cycle.office(world)
    at = {"actor": actor, "meeting": meeting}
    item = agenda.add_item(db_session, **at, heading="Lokal", background=RICH_TEXT)
    waiting_matters.copy_item(db_session, **at, item_id=item.id)
    agenda.remove_item(db_session, **at, item_id=item.id)
    [entry] = item_queries.list_removal_entries(db_session, meeting.id)
    restore_item.restore_removed(db_session, **at, entry_id=entry.id)

    rows = item_queries.load_agenda(db_session, meeting.id)
    assert [row.blocks for row in rows if row.heading == "Lokal"] == [BLOCKS, BLOCKS]
    open_meeting(db_session, **at)
    assert list_backgrounds(db_session, meeting).count(BLOCKS) == 2
