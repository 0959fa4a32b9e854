"""The previous-minutes item follows when meetings are moved, added or cancelled."""

from datetime import date

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.items.agenda import add_item, edit_item
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes import queries as minutes
from tests.factories import cycle
from tests.factories import meetings as make
from tests.factories.people import create_body
from tests.integration.meetings.agenda.samples import DAY

JUNE, AUGUST, SEPTEMBER = date(2017, 6, 2), date(2017, 8, 25), date(2017, 9, 15)


@pytest.fixture
def autumn(db_session, world, meeting):
    """The meeting of September, planned after those of February and June."""
    make.create_meeting(db_session, world, held_on=JUNE)
    return make.create_meeting(db_session, world, held_on=SEPTEMBER)


def get_previous_minutes_clause(db_session, meeting):
    rows = agenda.load_agenda(db_session, meeting.id)
    return next(row for row in rows if row.standing is StandingPart.PREVIOUS_MINUTES).clauses[0]


def move_meeting(db_session, director, meeting, day):
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=meeting,
        version=meeting.version_id,
        held_on=day,
        starts_at=meeting.starts_at,
        ends_at=meeting.ends_at,
        place=meeting.place,
    )


def test_after_a_cancelled_moved_or_added_meeting_the_previous_one_is_named(db_session, world, director, autumn):
    june = queries.get_meeting_on(db_session, JUNE)
    assert get_previous_minutes_clause(db_session, autumn) == "lägga protokollet från den 2 juni 2017 till handlingarna"

    move_meeting(db_session, director, june, date(2017, 6, 9))
    assert get_previous_minutes_clause(db_session, autumn) == "lägga protokollet från den 9 juni 2017 till handlingarna"

    make.create_meeting(db_session, world, held_on=AUGUST)
    assert "från den 25 augusti 2017" in get_previous_minutes_clause(db_session, autumn)

    for day in (AUGUST, date(2017, 6, 9)):
        send_summons.cancel_meeting(
            db_session, actor=director, meeting=queries.get_meeting_on(db_session, day), reason="Inga ärenden"
        )
    assert "från den 24 februari 2017" in get_previous_minutes_clause(db_session, autumn)


def test_manually_edited_clause_is_not_updated(db_session, world, director, autumn):
    rows = agenda.load_agenda(db_session, autumn.id)
    item = next(row for row in rows if row.standing is StandingPart.PREVIOUS_MINUTES)
    edited_clause = "lägga protokollet från den 24 februari 2017 till handlingarna"
    edit_item(
        db_session,
        actor=director,
        meeting=autumn,
        item_id=item.id,
        version=item.version,
        heading=item.heading,
        kind=item.kind,
        clauses=[edited_clause, "tacka sekreteraren"],
    )

    make.create_meeting(db_session, world, held_on=AUGUST)

    assert get_previous_minutes_clause(db_session, autumn) == edited_clause


def test_a_summons_that_is_sent_already_asks_for_a_revised_one(office, db_session, world, director, meeting):
    january = make.create_meeting(db_session, world, held_on=date(2017, 2, 17))
    make.send_summons(db_session, world, meeting)
    send_summons.cancel_meeting(db_session, actor=director, meeting=january, reason="Sjukdom")

    assert "Skicka en reviderad kallelse" in office.get(DAY).words


def test_draft_minutes_also_name_the_new_previous_meeting(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    previous_meeting = make.create_meeting(db_session, world, held_on=date(2016, 10, 7))

    def get_decision_text():
        rows = minutes.list_paragraphs(db_session, meeting.id)
        paragraph = next(row for row in rows if row.standing is StandingPart.PREVIOUS_MINUTES)
        return paragraph.clauses[0].text

    assert get_decision_text() == "lägga protokollet från den 7 oktober 2016 till handlingarna"
    send_summons.cancel_meeting(db_session, actor=None, meeting=previous_meeting, reason="Hölls aldrig")
    assert "7 oktober" not in get_decision_text()


def test_committee_meeting_gets_a_previous_minutes_item_when_an_earlier_one_is_added(db_session, world):
    committee = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)

    def planned(day):
        return make.create_meeting(db_session, world, held_on=day, body_id=committee.id)

    def headings(meeting):
        return [row.heading for row in agenda.load_agenda(db_session, meeting.id)]

    september = planned(SEPTEMBER)
    assert "Föregående protokoll" not in headings(september)
    august = planned(AUGUST)
    assert "Föregående protokoll" not in headings(august)
    assert get_previous_minutes_clause(db_session, september) == (
        "lägga protokollet från den 25 augusti 2017 till handlingarna"
    )
    later = planned(date(2017, 10, 20))
    assert headings(september) == headings(later)


def test_a_committee_gets_no_second_item_on_the_previous_minutes(db_session, world, director):
    body = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)
    later = make.create_meeting(db_session, world, body_id=body.id, held_on=SEPTEMBER)
    previous_minutes = StandingPart.PREVIOUS_MINUTES
    add_item(db_session, actor=director, meeting=later, heading="Protokoll", standing=previous_minutes)

    make.create_meeting(db_session, world, body_id=body.id, held_on=JUNE)

    rows = agenda.load_agenda(db_session, later.id)
    assert [row.heading for row in rows if row.standing is previous_minutes] == ["Protokoll"]
