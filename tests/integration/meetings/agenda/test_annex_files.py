"""Annexes: numbering, titles and invalid files."""

import pytest

from app.kernel.core.errors import DomainError, NotFound
from app.meetings.agenda import services
from app.meetings.agenda.domain.meeting.states import MeetingEvent
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from tests.factories import meetings as make


@pytest.fixture
def items(db_session, director, meeting):
    return [
        agenda.add_item(db_session, actor=director, meeting=meeting, heading=heading)
        for heading in ("Budget", "Ansökan")
    ]


@pytest.fixture
def attach(db_session, director, meeting):
    def add_annex(item, filename="underlag.pdf", content=make.PDF, **values):
        return annex_files.add_annex(
            db_session,
            actor=director,
            meeting=meeting,
            item_id=item.id if item else None,
            filename=filename,
            content=content,
            **values,
        )

    return add_annex


def list_numbered_titles(db_session, meeting):
    return [f"{annex.number} {annex.title}" for annex in item_queries.list_annexes(db_session, meeting.id)]


def test_annexes_are_numbered_in_the_order_of_the_agenda(db_session, meeting, items, attach):
    attach(items[1], title="Ansökan")
    attach(items[0], title="Budget")
    attach(items[0], title="Plan")
    attach(None, title="Övrigt")

    assert list_numbered_titles(db_session, meeting) == ["1 Budget", "2 Plan", "3 Ansökan", "4 Övrigt"]


def test_the_numbers_follow_when_the_agenda_is_reordered(db_session, director, meeting, items, attach):
    attach(items[0], title="Budget")
    attach(items[1], title="Ansökan")

    agenda.move_item(db_session, actor=director, meeting=meeting, item_id=items[1].id, step=-1)

    assert list_numbered_titles(db_session, meeting) == ["1 Ansökan", "2 Budget"]


def test_annex_numbers_are_fixed_and_not_reused_after_the_summons(db_session, world, director, meeting, items, attach):
    attach(items[0], title="Budget")
    attach(items[1], title="Ansökan")
    make.send_summons(db_session, world, meeting)

    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=2)
    agenda.move_item(db_session, actor=director, meeting=meeting, item_id=items[1].id, step=-1)
    attach(items[1], title="Ny ansökan")

    assert list_numbered_titles(db_session, meeting) == ["1 Budget", "3 Ny ansökan"]


def test_a_removed_annex_closes_the_gap_before_the_summons(db_session, director, meeting, items, attach):
    attach(items[0], title="Budget")
    attach(items[1], title="Ansökan")

    annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1)

    assert list_numbered_titles(db_session, meeting) == ["1 Ansökan"]


@pytest.mark.parametrize(
    ("filename", "title"), [("arsredovisning_2016.pdf", "arsredovisning 2016"), ("_.pdf", "Bilaga")]
)
def test_without_a_title_the_files_name_is_used(items, attach, filename, title):
    assert attach(items[0], filename).title == title


def test_an_annex_can_get_another_title(db_session, director, meeting, items, attach):
    attach(items[0], title="Budget")

    for title in ("Budget 2018", " ", "Budget 2018"):
        annex_files.edit_annex(db_session, actor=director, meeting=meeting, number=1, title=title)

    assert list_numbered_titles(db_session, meeting) == ["1 Budget 2018"]
    renamed = [e for e in deliveries.load_history(db_session, meeting) if "döpte om" in e.sentence]
    assert len(renamed) == 1


@pytest.mark.parametrize(
    ("filename", "content"),
    [
        ("protokoll.pdf", b"MZ\x90\x00\x03\x00\x00\x00\x04\x00"),
        ("protokoll.exe", b"MZ\x90\x00"),
        ("budget.docm", b"PK\x03\x04"),
        ("tom.pdf", b""),
    ],
)
def test_unreadable_or_unsafe_file_is_refused(db_session, meeting, items, attach, filename, content):
    with pytest.raises(DomainError) as refusal:
        attach(items[0], filename, content)

    assert refusal.value.field == "file"
    assert item_queries.list_annexes(db_session, meeting.id) == ()


def test_unknown_item_or_annex_number_raises_not_found(db_session, director, meeting, attach):
    class Unknown:
        id = 999

    with pytest.raises(NotFound):
        attach(Unknown)
    for act in (annex_files.remove_annex,):
        with pytest.raises(NotFound):
            act(db_session, actor=director, meeting=meeting, number=7)
    with pytest.raises(NotFound):
        item_queries.get_annex(db_session, meeting_id=meeting.id, number=7)


def test_annexes_cannot_change_after_the_meeting_has_begun(db_session, world, director, meeting, items, attach):
    attach(items[0])
    make.send_summons(db_session, world, meeting)
    services.transition_meeting(db_session, actor=None, meeting=meeting, event=MeetingEvent.OPEN, sentence="öppnade")

    for act, code in (
        (lambda: attach(items[0]), "meeting.agenda_closed"),
        (
            lambda: annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=1),
            "meeting.annexes_closed",
        ),
    ):
        with pytest.raises(DomainError) as refusal:
            act()
        assert refusal.value.code == code
