"""Agenda editing services: order, numbering, edit conflicts and the audit log."""

import pytest
from sqlalchemy import select

from app.kernel.core.errors import DomainError, EditConflict, NotFound
from app.kernel.database import audit_log
from app.kernel.database.audit_log import AuditEntry, StateChange
from app.meetings.agenda import services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items.agenda import add_item, edit_item, move_item, order_items, remove_item
from tests.factories import meetings as make


@pytest.fixture
def add(db_session, director, meeting):
    def add_agenda_item(heading, **values):
        return add_item(db_session, actor=director, meeting=meeting, heading=heading, **values)

    return add_agenda_item


@pytest.fixture
def edit(db_session, director, meeting):
    def edit_agenda_item(item, **values):
        defaults = {"version": item.version_id, "heading": item.heading, "kind": item.kind}
        return edit_item(db_session, actor=director, meeting=meeting, item_id=item.id, **{**defaults, **values})

    return edit_agenda_item


def list_headings(db_session, meeting):
    return [f"{i.label} {i.heading}" for i in agenda.load_agenda(db_session, meeting.id)]


def test_a_matter_under_other_questions_is_lettered(db_session, meeting, add):
    add("Nationell konferens", subordinate=True)
    add("Nästa möte", subordinate=True)

    assert list_headings(db_session, meeting)[-3:] == ["6 Övriga frågor", "6 a Nationell konferens", "6 b Nästa möte"]


def test_new_items_go_before_the_fixed_ones_at_the_end_and_the_first_begins_the_agenda(db_session, meeting, add):
    add("Budget 2018")
    assert meeting.state is MeetingState.DRAFTING

    add("Ansökan")
    assert db_session.scalars(
        select(StateChange.event).filter_by(subject_type="meeting", subject_id=meeting.id)
    ).all() == [MeetingEvent.BEGIN_AGENDA]
    assert list_headings(db_session, meeting)[3:] == [
        "4 Val av justerare",
        "5 Budget 2018",
        "6 Ansökan",
        "7 Informationsärenden",
        "8 Övriga frågor",
    ]


def test_an_item_keeps_its_proposal_without_att_and_without_empty_rows(db_session, meeting, add):
    item = add("Budget", clauses=["att fastställa budgeten", "", "Att anslå 600 000 kr"])

    assert [clause.text for clause in item.clauses] == ["fastställa budgeten", "anslå 600 000 kr"]


def test_an_item_without_a_heading_is_refused(add):
    with pytest.raises(DomainError) as refusal:
        add("   ")

    assert (refusal.value.code, refusal.value.field) == ("agenda.no_heading", "heading")


def test_an_edit_keeps_the_earlier_wording_in_the_log(db_session, add, edit):
    item = add("Budget", background="Förr", clauses=["fastställa"])

    edit(item, background="Nu", clauses=["fastställa budgeten", "anslå medel"])

    entry = db_session.scalars(select(AuditEntry).where(AuditEntry.action == "agenda_item.edited")).one()
    assert entry.details["before"]["background"] == "Förr"
    assert entry.details["clauses"] == ["fastställa"]
    assert [clause.text for clause in item.clauses] == ["fastställa budgeten", "anslå medel"]


def test_a_changed_proposal_alone_is_a_new_version(db_session, add, edit):
    item = add("Budget", clauses=["fastställa"])
    before = item.version_id

    edit(item, clauses=["avslå"])
    db_session.flush()

    assert item.version_id == before + 1


def test_saving_the_same_thing_again_is_no_conflict_even_from_an_old_page(db_session, add, edit):
    item = add("Budget", clauses=["fastställa"])
    stale = item.version_id
    edit(item, background="Nu", clauses=["fastställa"])
    db_session.flush()

    edit(item, version=stale, background="Nu", clauses=["fastställa"])

    assert item.background == "Nu"


def test_concurrent_edit_raises_a_conflict_with_both_texts(db_session, director, add, edit):
    item = add("Budget", clauses=["fastställa", "anslå"])
    stale = item.version_id
    edit(item, background="Kollegans text", clauses=["fastställa budgeten", "anslå"])
    db_session.flush()

    with pytest.raises(EditConflict) as conflict:
        edit(item, version=stale, background="Min text", clauses=["avslå"])

    assert conflict.value.fields == (
        ("heading", "Rubrik", "Budget", "Budget"),
        ("background", "Bakgrund", "Min text", "Kollegans text"),
        ("presenter", "Föredragande", "", ""),
        ("clauses-0", "Att-sats 1", "avslå", "fastställa budgeten"),
        ("clauses-1", "Att-sats 2", "", "anslå"),
    )
    assert conflict.value.other_person == director.name
    assert conflict.value.other_time is not None


def test_a_conflict_with_somebody_unknown_still_shows_the_texts(db_session, meeting, edit):
    item = agenda.list_item_entities(db_session, meeting.id)[0]

    with pytest.raises(EditConflict) as conflict:
        edit(item, version=item.version_id + 5, background="Min")

    assert (conflict.value.other_person, conflict.value.other_time) == ("", None)


def test_autosave_is_not_listed_among_the_meeting_events(db_session, meeting, add, edit):
    item = add("Budget")
    events = len(deliveries.load_history(db_session, meeting))

    edit(item, background="Halvvägs", autosaved=True)

    assert len(deliveries.load_history(db_session, meeting)) == events
    assert next(iter(audit_log.list_entries(db_session, item))).action == agenda.AUTOSAVED


def test_editing_another_meetings_item_raises_not_found(db_session, world, meeting, edit):
    from datetime import date

    other = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))

    with pytest.raises(NotFound):
        edit(agenda.list_item_entities(db_session, other.id)[0], background="X")


def test_moving_changes_the_order_but_no_version(db_session, director, meeting, add):
    item = add("Budget")
    version = item.version_id

    move_item(db_session, actor=director, meeting=meeting, item_id=item.id, step=-1)

    assert list_headings(db_session, meeting)[3:5] == ["4 Budget", "5 Val av justerare"]
    db_session.refresh(item)
    assert item.version_id == version


def test_moving_the_first_item_up_changes_nothing(db_session, director, meeting, add):
    add("Budget")
    first = agenda.list_item_entities(db_session, meeting.id)[0]
    before = deliveries.load_history(db_session, meeting)

    move_item(db_session, actor=director, meeting=meeting, item_id=first.id, step=-1)

    assert deliveries.load_history(db_session, meeting) == before


def test_an_unknown_item_cannot_be_moved(db_session, director, meeting):
    with pytest.raises(DomainError) as refusal:
        move_item(db_session, actor=director, meeting=meeting, item_id=999, step=1)

    assert refusal.value.code == "agenda.item_unknown"


def test_an_order_that_leaves_out_an_item_is_refused(db_session, director, meeting):
    order = [item.id for item in agenda.list_item_entities(db_session, meeting.id)]

    with pytest.raises(DomainError) as refusal:
        order_items(db_session, actor=director, meeting=meeting, order=order[1:])

    assert refusal.value.code == "agenda.order_unknown"


def test_a_dragged_order_is_kept(db_session, director, meeting):
    order = [item.id for item in agenda.list_item_entities(db_session, meeting.id)]

    order_items(db_session, actor=director, meeting=meeting, order=order[::-1])

    assert [item.id for item in agenda.list_item_entities(db_session, meeting.id)] == order[::-1]


def test_removed_items_text_is_kept_in_the_audit_log(db_session, director, meeting, add):
    item = add("Budget", background="Text", clauses=["fastställa"])
    annex_files.add_annex(
        db_session, actor=director, meeting=meeting, item_id=item.id, filename="budget.pdf", content=make.PDF
    )

    remove_item(db_session, actor=director, meeting=meeting, item_id=item.id)

    entry = db_session.scalars(select(AuditEntry).where(AuditEntry.action == "agenda.item_removed")).one()
    assert entry.details.items() >= {"background": "Text", "clauses": ["fastställa"], "annexes": ["budget"]}.items()
    assert agenda.list_annexes(db_session, meeting.id) == ()
    assert "Budget" not in " ".join(list_headings(db_session, meeting))


def test_when_the_meeting_has_begun_only_late_items_are_added(db_session, world, director, meeting, add):
    make.send_summons(db_session, world, meeting)
    services.transition_meeting(db_session, actor=None, meeting=meeting, event=MeetingEvent.OPEN, sentence="öppnade")

    with pytest.raises(DomainError) as refusal:
        add("Budget")
    assert refusal.value.code == "meeting.agenda_closed"

    late = add("Väckt vid mötet", added_late=True, kind=ItemKind.DECISION)
    assert late.added_late


def test_a_conflict_over_text_that_no_page_has_numbered_quotes_both_as_they_are(add, edit):
    item = add("Budget")
    version = item.version_id
    edit(item, background="Se bilaga 1.")

    with pytest.raises(EditConflict) as conflict:
        edit(item, background="Se bilaga 2.", version=version)

    assert [field[2:] for field in conflict.value.fields if field[0] == "background"] == [
        ("Se bilaga 2.", "Se bilaga 1.")
    ]
    assert item.background == "Se bilaga 1."


def test_removing_the_annex_of_a_ruling_takes_no_other_annex(db_session, director, meeting, add):
    where = {"actor": director, "meeting": meeting, "item_id": add("Budget").id}
    annex = annex_files.add_annex(db_session, filename="Budget.txt", content=b"Budget", **where)

    annex_files.set_ruling_annex(db_session, paper=None, **where)

    assert [row.id for row in agenda.list_annexes(db_session, meeting.id)] == [annex.id]
