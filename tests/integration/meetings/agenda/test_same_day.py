"""Two meetings on one day are kept apart, and e-mailed links stay valid."""

from datetime import date, time

import pytest

from app.association.register import queries as register_queries
from app.kernel.core.days import MeetingDate
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries
from app.meetings.agenda.queries import list_meetings_ahead
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY, NEW

SECOND = f"{DAY}-2"
LATER = {"starts_at": time(16), "ends_at": time(17)}


@pytest.fixture
def second(db_session, world, meeting):
    return make.create_meeting(db_session, world, **LATER)


def test_the_office_plans_another_meeting_of_the_day(office, db_session, meeting):
    answer = office.post("/sammantraden/nytt", data=NEW | {"starts_at": "16", "ends_at": "17"})

    assert answer.headers["Location"] == f"{SECOND}/dagordning#nytt-arende"
    assert "kl. 16.00–17.00" in office.get(SECOND).words
    assert "kl. 09.00–15.00" in office.get(DAY).words
    listed = office.get("/sammantraden").words
    assert "2017-02-24 (2)" in listed


def test_each_page_leads_to_its_own_papers(office, db_session, meeting, second):
    for page in (DAY, SECOND):
        assert f'href="{page}/las-handlingar"' in office.get(page).text


def test_cancelling_one_meeting_leaves_the_other(office, db_session, meeting, second):
    office.post(f"{SECOND}/stall-in", data={"reason": "Hann inte"})

    assert "Sammanträdet är inställt" in office.get(SECOND).words
    assert "Sammanträdet är inställt" not in office.get(DAY).words
    assert second.case.heading == "Styrelsens sammanträde 2017-02-24 (2)"


def test_filename_and_email_subject_identify_the_second_meeting(db_session, world, second, outbox):
    summons = make.send_summons(db_session, world, second)

    assert summons.file_version.filename == "Kallelse 2017-02-24-2.docx"
    assert outbox()[-1].heading == "Kallelse: Styrelsens sammanträde 2017-02-24 (2)"


def test_the_second_one_names_the_first_as_the_one_before(db_session, world, meeting, second):
    clauses = [item.clauses for item in item_queries.load_agenda(db_session, second.id)]

    assert ("lägga protokollet från den 24 februari 2017 kl. 09.00 till handlingarna",) in clauses


def test_the_next_one_says_which_meeting_of_the_day_came_before(db_session, world, meeting):
    march = make.create_meeting(db_session, world, held_on=date(2017, 3, 24))

    def get_previous_minutes_clauses():
        return item_queries.load_agenda(db_session, march.id)[2].clauses

    assert get_previous_minutes_clauses() == ("lägga protokollet från den 24 februari 2017 till handlingarna",)
    make.create_meeting(db_session, world, **LATER)
    assert get_previous_minutes_clauses() == (
        "lägga protokollet från den 24 februari 2017 kl. 16.00 till handlingarna",
    )


def test_a_body_does_not_meet_twice_at_the_same_time(db_session, world, meeting):
    with pytest.raises(DomainError) as refusal:
        make.create_meeting(db_session, world, starts_at=time(14), ends_at=time(16))

    assert refusal.value.code == "meeting.same_day"


@pytest.mark.parametrize(("summons_sent", "slug"), [(True, "2017-02-24-2"), (False, "2017-02-24")])
def test_emailed_link_follows_a_moved_meeting_when_its_old_date_is_reused(
    office, db_session, world, director, meeting, summons_sent, slug
):
    if summons_sent:
        make.send_summons(db_session, world, meeting)
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=meeting,
        version=meeting.version_id,
        held_on=date(2017, 3, 3),
        starts_at=meeting.starts_at,
        ends_at=meeting.ends_at,
        place=meeting.place,
    )
    new = make.create_meeting(db_session, world)
    db_session.commit()

    assert new.day.slug == slug
    moved = "/sammantraden/2017-03-03/dagordning"
    assert office.get(f"{DAY}/dagordning").location == (moved if summons_sent else None)


def test_another_body_may_meet_the_same_day_with_its_own_case_and_urls(db_session, world, meeting):
    other = make.create_meeting(db_session, world, body_id=world.group.id)

    assert other.day.slug == "2017-02-24-lsg"
    assert queries.get_meeting_on(db_session, MeetingDate.from_slug("2017-02-24-lsg")).id == other.id
    assert register_queries.get_case(db_session, other.case_id).heading == "LSG:s sammanträde 2017-02-24"
    assert queries.get_meeting_on(db_session, other.held_on).id == meeting.id
    assert queries.get_meeting_on(db_session, other.held_on, world.group.id).id == other.id


def test_upcoming_meetings_on_the_same_day_have_distinct_slugs(db_session, meeting, second):
    upcoming = list_meetings_ahead(db_session, date(2017, 2, 1))

    assert [upcoming_meeting.held_on.slug for upcoming_meeting in upcoming] == ["2017-02-24", "2017-02-24-2"]


def test_an_item_is_copied_from_either_of_them(office, db_session, world, director, meeting, second):
    for source_meeting, heading in ((meeting, "Förmiddagens ärende"), (second, "Kvällens ärende")):
        agenda.add_item(db_session, actor=director, meeting=source_meeting, heading=heading)
    make.create_meeting(db_session, world, held_on=date(2017, 3, 24))
    path = "/sammantraden/2017-03-24/dagordning/kopiera"

    offered = {option.text: option.get("value") for option in office.get(path).tree.iter("option")}

    assert "Förmiddagens ärende" in office.get(f"{path}?fran={offered['24 februari 2017']}").words
    assert "Kvällens ärende" in office.get(f"{path}?fran={offered['24 februari 2017 (2)']}").words
