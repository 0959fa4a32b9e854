"""The minutes say why an item in the summons was not treated."""

from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.agenda.services.items.agenda import remove_item
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from tests.integration.meetings.minutes.test_interrupted_meeting import act, summon


def test_an_item_without_a_case_is_named_by_its_number_alone(db_session, world):
    due = summon(db_session, world)
    item = next(row for row in list_item_entities(db_session, due.meeting.id) if row.heading.startswith("Förstudie"))
    label = item.sent_as
    act(due, remove_item, item_id=item.id)

    act(due, open_meeting)

    assert [row.notes for row in due.facts.paragraphs if row.standing is StandingPart.AGENDA] == [
        f"Ärende {label} i kallelsen behandlas inte. Det togs från dagordningen före sammanträdet."
    ]


def test_a_meeting_whose_items_are_all_taken_off_can_be_opened(db_session, world):
    due = summon(db_session, world)
    for item in list_item_entities(db_session, due.meeting.id):
        act(due, remove_item, item_id=item.id)

    act(due, open_meeting)

    assert (due.meeting.state, due.facts.paragraphs) == ("in_session", ())
