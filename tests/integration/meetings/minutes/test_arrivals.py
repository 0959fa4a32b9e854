"""A tick in the list beside a § applies from that §."""

import random

import pytest

from app.meetings.minutes.domain.attendance.arrivals import is_attending
from app.meetings.minutes.domain.attendance.attendance_lists import build_roster
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.services.attendance import arrivals, presence_changes
from tests.integration.meetings.minutes.test_editor_page import WRITE, mark_presence, pair

__all__ = ["pair"]

TICKS = f"{WRITE}/narvaro"


def tick(office, place, person_id):
    """Reverse one tick, and post the form as a browser without scripts does."""
    form = office.get(f"{WRITE}?oppen={place}").form(TICKS)
    present = set(form["present"]) ^ {str(person_id)}
    return office.post(TICKS, data=form | {"present": sorted(present)}, follow_redirects=True)


def list_served(opened, person_id):
    facts = opened.facts
    return [place for place, _ in facts.table.places_served(facts.attendee(person_id))]


def recuse(opened, person_id, place, substitute_id=None):
    paragraph_id = opened.facts.at(place).id
    span = {"from_paragraph_id": paragraph_id, "to_paragraph_id": paragraph_id}
    presence_changes.recuse(
        opened.session, actor=None, meeting=opened.meeting, attendance_id=person_id, substitute_id=substitute_id, **span
    )
    opened.session.commit()


def test_a_late_arrival_and_an_early_departure_leave_the_other_paragraphs_alone(office, opened, pair):
    member, substitute = pair
    tick(office, 2, member)
    tick(office, 2, substitute)
    assert list_served(opened, substitute) == [*range(1, 15)]

    tick(office, 5, member)
    tick(office, 12, member)

    assert list_served(opened, member) == [*range(5, 12)]
    assert list_served(opened, substitute) == [1, 2, 3, 4, 12, 13, 14]
    assert not build_roster(opened.facts).absent


def test_a_second_tick_undoes_the_first_and_a_button_extends_it_to_the_whole_meeting(office, opened, pair):
    member, substitute = pair
    tick(office, 1, substitute)
    tick(office, 12, member)
    tick(office, 12, member)
    assert (opened.facts.attendee(member).changes, list_served(opened, substitute)) == ((), [])

    page = tick(office, 12, member)
    (offered,) = page.tree.xpath("//button[@name='from_start']/@value")
    office.post(TICKS, data=page.form(TICKS) | {"from_start": offered})

    assert [line.name for line in build_roster(opened.facts).absent] == ["Karin Wallmark"]
    assert list_served(opened, substitute) == [*range(1, 15)]


@pytest.mark.parametrize("was_replaced", [False, True])
@pytest.mark.parametrize("control", ["tick", "form"])
def test_a_departure_keeps_who_served_at_an_earlier_recusal(office, opened, pair, was_replaced, control):
    member, substitute = pair
    mark_presence(office, substitute, present=True)
    recuse(opened, member, 6, substitute if was_replaced else None)

    if control == "tick":
        tick(office, 12, member)
    else:
        url = f"{WRITE}/12/kom-eller-gick"
        office.post(url, data=office.get(url).form() | {"person": member, "movement": "left_before"})

    assert list_served(opened, substitute) == ([6, 12, 13, 14] if was_replaced else [12, 13, 14])


def test_a_time_is_added_to_the_departure_that_a_tick_entered(office, opened, pair):
    member, _ = pair
    tick(office, 12, member)
    url = f"{WRITE}/12/kom-eller-gick"

    office.post(url, data=office.get(url).form() | {"person": member, "movement": "left_before", "at": "11.05"})

    assert [(each.first, f"{each.clock:%H.%M}") for each in opened.facts.attendee(member).changes] == [(11, "11.05")]


def test_no_tick_changes_who_served_at_an_earlier_paragraph(opened, pair, db_session):
    def list_seats(facts, last):
        return [[(s.person.id, s.replaces and s.replaces.id) for s in row] for row in facts.table.services[:last]]

    recuse(opened, pair[0], 3)
    draw = random.Random(1)
    for _ in range(60):
        before = opened.facts
        person, place = before.attendee(draw.choice(pair)), draw.randint(1, 7)
        present = not is_attending(person, place)

        arrivals.set_presence_from(
            db_session,
            actor=None,
            meeting=opened.meeting,
            attendance_id=person.id,
            paragraph_id=before.at(place).id,
            present=present,
        )

        after = opened.facts
        assert is_attending(after.attendee(person.id), place) == present
        assert list_seats(after, place - 1) == list_seats(before, place - 1)


def test_a_guest_is_added_from_a_paragraph_and_a_tick_does_not_rewrite_her_visit(office, opened):
    url = f"/sammantraden/2016-11-18/narvaro/ny?paragraf={opened.facts.at(6).id}"

    response = office.post(url, data=office.get(url).form() | {"given_name": "Tyra", "family_name": "Almkvarn"})

    assert response.location == f"{WRITE}?oppen=6#rad-6"
    guest = opened.facts.attendees[-1]
    assert tick(office, 6, guest.id).tree.xpath("//*[@id='meddelanden']/*[contains(@class, 'notice-warning')]")
    assert opened.facts.attendee(guest.id) == guest


def move(opened, service, person_id, **values):
    service(opened.session, actor=None, meeting=opened.meeting, attendance_id=person_id, **values)
    opened.session.commit()


def test_marking_somebody_present_who_already_is_records_nothing(opened, pair):
    member, _ = pair
    before = opened.facts.attendees

    move(opened, arrivals.set_presence_from, member, paragraph_id=opened.facts.at(5).id, present=True)

    assert opened.facts.attendees == before


def test_a_substitute_serves_until_the_member_arrives(opened, pair):
    member, substitute = pair
    move(opened, arrivals.set_presence_from, substitute, paragraph_id=opened.facts.at(1).id, present=True)

    move(opened, arrivals.record_change, member, kind=ChangeKind.ARRIVED, from_paragraph_id=opened.facts.at(5).id)

    assert (list_served(opened, substitute), list_served(opened, member)) == ([1, 2, 3, 4], [*range(5, 15)])


def test_nobody_replaces_a_member_who_leaves_after_the_last_paragraph(opened, pair):
    member, substitute = pair
    move(opened, arrivals.set_presence_from, substitute, paragraph_id=opened.facts.at(1).id, present=True)

    move(opened, arrivals.record_change, member, kind=ChangeKind.LEFT, from_paragraph_id=opened.facts.at(14).id)

    assert (list_served(opened, substitute), list_served(opened, member)) == ([], [*range(1, 15)])
