"""Readers see the sent summons while the office keeps editing (rule SUM)."""

import copy

import pytest

from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.meetings.agenda import queries, services
from app.meetings.agenda.models import Summons
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY

READER_PATHS = ("", "/dagordning", "/kallelse", "/las-handlingar")


@pytest.fixture
def sent(db_session, world, seed):
    """The summons of the meeting, sent."""
    return make.send_summons(db_session, world, seed)


@pytest.fixture
def item(db_session, seed, sent):
    """An item with annexes, which is in the summons."""
    return next(row for row in item_queries.load_agenda(db_session, seed.id) if row.annexes)


def make_unsent_edits(db_session, director, meeting, item):
    """Change an item, add another and change the place."""
    agenda.edit_item(
        db_session,
        actor=director,
        meeting=meeting,
        item_id=item.id,
        version=item.version,
        heading="Halvfärdig rubrik",
        kind=item.kind,
        background="Halvfärdig bakgrund",
        clauses=["halvfärdigt förslag"],
        autosaved=True,
    )
    agenda.add_item(db_session, actor=director, meeting=meeting, heading="Halvfärdigt ärende")
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=meeting,
        version=meeting.version_id,
        held_on=meeting.held_on,
        starts_at=meeting.starts_at,
        ends_at=meeting.ends_at,
        place="Halvfärdig plats",
    )


@pytest.mark.parametrize("reader", [0, 2, 9, "auditor"], ids=["chair", "member", "substitute", "auditor"])
def test_rule_sum_others_read_the_summons_as_it_was_sent_until_a_revised_one(
    as_user, db_session, world, director, seed, item, reader
):
    user = world.auditor if reader == "auditor" else world.board_users[reader]
    browser = as_user(user)
    make_unsent_edits(db_session, director, seed, item)

    for path in READER_PATHS:
        page = browser.get(f"{DAY}{path}")
        assert "alvfärdig" not in page.text, path
        assert item.heading in page.words, path

    make.send_summons(db_session, world, seed)
    for path in READER_PATHS:
        page = browser.get(f"{DAY}{path}")
        assert "Halvfärdigt ärende" in page.words, path
        assert "Halvfärdig bakgrund" in page.text, path


def test_office_sees_the_draft_with_changes_marked(office, db_session, director, seed, item):
    assert "Skicka en reviderad kallelse" not in office.get(DAY).words
    make_unsent_edits(db_session, director, seed, item)

    for path in ("", "/dagordning", "/las-handlingar"):
        words = office.get(f"{DAY}{path}").words
        assert "Halvfärdig rubrik" in words, path
        assert "Ändrat efter kallelsen" in words, path
        assert "Tillagt efter kallelsen" in words, path


def test_autosaved_change_prompts_a_revised_summons(office, db_session, director, seed, item, clock):
    clock.move(minutes=5)
    agenda.edit_item(
        db_session,
        actor=director,
        meeting=seed,
        item_id=item.id,
        version=item.version,
        heading="Ny rubrik",
        kind=item.kind,
        autosaved=True,
    )

    assert "Skicka en reviderad kallelse" in office.get(DAY).words


def test_every_link_to_an_annex_in_a_sent_summons_gives_the_file_that_was_sent(
    as_user, office, db_session, world, director, seed, sent, item
):
    member, number = as_user(world.board_users[2]), item.annexes[0].number
    before = member.get(f"{DAY}/bilaga/{number}").data
    annex_files.remove_annex(db_session, actor=director, meeting=seed, number=number)

    assert member.get(f"{DAY}/bilaga/{number}").data == before
    assert member.get(f"{DAY}/las-handlingar/bilaga/{number}").data == before
    assert office.get(f"{DAY}/bilaga/{number}").data == before, "it is linked in the summons"

    make.send_summons(db_session, world, seed)
    assert f"{DAY}/bilaga/{number}" not in member.get(f"{DAY}/kallelse").text
    for browser in (member, office):
        page = browser.get(f"{DAY}/kallelse/{sent.version}")
        links = [a.get("href") for a in page.tree.findall(".//article//a")]
        assert len(links) == 8
        assert [browser.get(link).status_code for link in links] == [200] * 8
        originals = [browser.get(link).tree.find(".//a[@download]").get("href") for link in links]
        assert before in [browser.get(link).data for link in originals]


def test_a_file_that_is_replaced_under_the_same_title_is_a_change_to_send(
    as_user, db_session, world, director, seed, item
):
    annex = item_queries.get_annex(db_session, meeting_id=seed.id, number=item.annexes[0].number)
    member, address = as_user(world.board_users[2]), f"{DAY}/bilaga/{annex.number}"
    before = member.get(address).data
    new = annex_files.add_annex(
        db_session, actor=director, meeting=seed, item_id=item.id, filename="ny.pdf", content=make.PDF + b"\n% ny"
    )
    annex.file_version_id = new.file_version_id
    annex_files.remove_annex(db_session, actor=director, meeting=seed, number=new.number)
    assert member.get(address).data == before

    revised = make.send_summons(db_session, world, seed)

    assert f"Ärende {item.label}, {item.heading}: bilagorna är ändrade." in (revised.file_version.data["andringar"])
    assert member.get(address).data == make.PDF + b"\n% ny"


def test_a_summons_of_the_first_release_is_read_with_its_annexes(db_session, director, seed, sent):
    legacy_data = copy.deepcopy(sent.file_version.data)
    del legacy_data["ovriga_bilagor"]
    for item_data in legacy_data["arenden"]:
        del item_data["slag"], item_data["fast"]
        for annex in item_data["bilagor"]:
            del annex["sha256"]
    rows = item_queries.list_annexes(db_session, seed.id)
    file = files.store(
        db_session,
        actor=director,
        kind="kallelse",
        title="Kallelse",
        filename="Kallelse.docx",
        media_type=DOCX,
        content=files.read_content(sent.file_version),
        data=legacy_data,
    )
    register_records.register_record(
        db_session,
        actor=director,
        case_id=seed.case_id,
        direction=RecordDirection.OUT,
        dated=sent.sent_at.date(),
        counterpart="Styrelsen",
        content="Kallelse",
        file_version_ids=(file.id, *(row.file_version_id for row in rows)),
    )
    summons_fields = {"kind": "revised", "sent_at": sent.sent_at, "sent_by": "Kansliet", "late": False}
    db_session.add(Summons(meeting_id=seed.id, version=2, file_version_id=file.id, **summons_fields))

    papers = queries.load_papers(db_session, seed, as_draft=False)

    assert papers.sent.version == 2
    assert [(a.number, a.title, a.sha256) for a in papers.annexes] == [(a.number, a.title, a.sha256) for a in rows]
    assert not services.compute_changes_since_summons(db_session, seed, item_queries.load_agenda(db_session, seed.id))


def test_office_sees_which_sent_item_was_removed(office, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    item = item_queries.list_item_entities(db_session, seed.id)[4]
    heading = item.heading
    agenda.remove_item(db_session, actor=None, meeting=seed, item_id=item.id)

    words = office.get(f"{DAY}/dagordning").words

    assert f"det här ärendet, som är borttaget här: {heading}" in words
