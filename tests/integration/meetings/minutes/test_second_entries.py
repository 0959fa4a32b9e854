"""A corrected arrival, a moved § or a moved meeting leaves no contradiction in the minutes."""

from datetime import date, time

import pytest
from sqlalchemy import select, update

from app.association.organisation.models import Seat
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes.domain.attendance.arrivals import is_attending
from app.meetings.minutes.domain.attendance.attendance_sentences import presence_sentences
from app.meetings.minutes.domain.attendance.presence import has_recusal, list_movements
from app.meetings.minutes.domain.locking.freeze_checks import filter_blocking
from app.meetings.minutes.domain.signatures.immediate_attestation import list_paragraph_signers
from app.meetings.minutes.domain.signatures.signers import format_signed_spans, list_signers
from app.meetings.minutes.domain.terms import ChangeKind, Outcome, SignerRole
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.attendance.roster import sync_roster_with_seats
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle import adjournment_days, date_correction
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories import meetings as make
from tests.factories.minutes import add_change

DAY = "/sammantraden/2016-11-18"
ARRIVED, LEFT = ChangeKind.ARRIVED, ChangeKind.LEFT


def act(seed, service, **values):
    return service(seed.session, actor=seed.actor, meeting=seed.meeting, **values)


def list_karins(opened):
    moves = list_movements(opened.facts.attendee(opened.attendee("karin")))
    return [(move.kind, move.first, move.clock) for move in moves]


def collect_ids(opened, holds):
    facts = opened.facts
    karin = facts.attendee(opened.attendee("karin"))
    return {paragraph.id for paragraph in facts.paragraphs if holds(karin, paragraph.place)}


@pytest.mark.parametrize(("movement", "kind"), [("came", ARRIVED), ("left_after", LEFT)])
@pytest.mark.parametrize("place", [3, 5, 7])
def test_a_second_entry_corrects_the_first_on_both_pages(office, opened, movement, kind, place):
    karin = opened.attendee("karin")
    office.post(f"{DAY}/narvaro/{karin}", data={"kind": kind, "from_paragraph": opened.paragraph(61), "at": "10.00"})
    assert list_karins(opened) == [(kind, 5, time(10))]

    values = {"person": karin, "movement": movement, "at": "10.15"}
    office.post(f"{DAY}/protokoll/skriv/{place}/kom-eller-gick", data=values)
    assert list_karins(opened) == [(kind, place, time(10, 15))]

    office.post(f"{DAY}/narvaro/{karin}", data={"kind": kind, "from_paragraph": opened.paragraph(62)})
    assert list_karins(opened) == [(kind, 6, None)]


def test_somebody_can_leave_and_come_back_twice(opened):
    for kind, number in ((LEFT, 59), (ARRIVED, 61), (LEFT, 63), (ARRIVED, 65), (ARRIVED, 66)):
        add_change(opened, "karin", kind, number)
    assert list_karins(opened) == [(LEFT, 3, None), (ARRIVED, 5, None), (LEFT, 7, None), (ARRIVED, 10, None)]


@pytest.mark.parametrize(
    ("kind", "number", "step"), [(ARRIVED, 62, 1), (ARRIVED, 63, -1), (LEFT, 62, -1), (LEFT, 61, 1)]
)
def test_a_move_changes_nobodys_presence(opened, kind, number, step):
    add_change(opened, "karin", kind, 62)
    before = collect_ids(opened, is_attending)
    act(opened, paragraph_edits.move_paragraph, paragraph_id=opened.paragraph(number), step=step)
    assert collect_ids(opened, is_attending) == before


@pytest.mark.parametrize(
    ("kind", "number", "step"), [(ARRIVED, 62, -1), (ARRIVED, 61, 1), (LEFT, 62, 1), (LEFT, 63, -1)]
)
def test_a_paragraph_is_not_moved_past_an_arrival_or_a_departure(opened, kind, number, step):
    add_change(opened, "karin", kind, 62)
    with pytest.raises(DomainError, match=r"minutes\.breaks_attendance"):
        act(opened, paragraph_edits.move_paragraph, paragraph_id=opened.paragraph(number), step=step)


def test_both_pages_tell_where_a_second_arrival_leaves_the_person(office, opened):
    karin = opened.attendee("karin")
    first = {"kind": ARRIVED, "from_paragraph": opened.paragraph(59)}
    assert "närvarande vid §§ 59–70" in office.post(f"{DAY}/narvaro/{karin}", data=first, follow_redirects=True).words

    second, url = {"person": karin, "movement": "came"}, f"{DAY}/protokoll/skriv/8/kom-eller-gick"
    assert "närvarande vid §§ 64–70" in office.post(url, data=second, follow_redirects=True).words


def test_a_recusal_keeps_its_own_paragraphs(opened):
    first, last = opened.paragraph(61), opened.paragraph(62)
    span = {"from_paragraph_id": first, "to_paragraph_id": last}
    act(opened, presence_changes.recuse, attendance_id=opened.attendee("karin"), ground="Egen sak", **span)

    act(opened, paragraph_edits.move_paragraph, paragraph_id=opened.paragraph(63), step=-1)
    assert collect_ids(opened, has_recusal) == {first, last}
    assert [each.ground for each in opened.facts.attendee(opened.attendee("karin")).changes] == ["Egen sak"] * 2


def test_an_inserted_paragraph_gets_no_recusal(opened):
    first, last = opened.paragraph(61), opened.paragraph(62)
    act(
        opened,
        presence_changes.recuse,
        attendance_id=opened.attendee("karin"),
        from_paragraph_id=first,
        to_paragraph_id=last,
    )
    act(opened, paragraph_edits.add_paragraph, heading="Ny lokal", after_id=first)
    assert collect_ids(opened, has_recusal) == {first, last}


def test_a_paragraph_within_a_recusal_is_not_removed(opened):
    """It would be restored without the recusal."""
    span = {"from_paragraph_id": opened.paragraph(62), "to_paragraph_id": opened.paragraph(64)}
    act(opened, presence_changes.recuse, attendance_id=opened.attendee("karin"), **span)
    with pytest.raises(DomainError, match=r"minutes\.used_in_attendance"):
        act(opened, paragraph_edits.remove_paragraph, paragraph_id=opened.paragraph(63))


def test_a_move_that_would_change_the_presence_at_another_paragraph_is_refused(opened):
    add_change(opened, "karin", ARRIVED, 62, partly=True)
    with pytest.raises(DomainError, match=r"minutes\.breaks_attendance"):
        act(opened, paragraph_edits.move_paragraph, paragraph_id=opened.paragraph(62), step=1)


def test_a_divided_paragraph_keeps_its_attendance_in_both_parts(opened):
    shared = opened.paragraph(61)
    add_change(opened, "karin", ARRIVED, 61)
    add_change(opened, "karin", LEFT, 61)
    act(
        opened,
        presence_changes.recuse,
        attendance_id=opened.attendee("karin"),
        from_paragraph_id=shared,
        to_paragraph_id=shared,
    )
    part = act(opened, paragraph_edits.add_paragraph, heading="Team Norr", after_id=shared, divided_id=shared)
    assert collect_ids(opened, has_recusal) == collect_ids(opened, is_attending) == {shared, part.id}


@pytest.mark.parametrize(("step", "place"), [(1, 6), (-1, 7)])
def test_a_move_keeps_the_day_of_the_other_paragraphs(opened, step, place):
    days = {"starts_on": date(2016, 11, 18), "resumes_on": date(2016, 11, 25)}
    first_id = opened.paragraph(62)
    act(
        opened,
        adjournment_days.adjourn_to_day,
        first_paragraph_id=first_id,
        starts_at=time(12),
        resumes_at=time(9),
        **days,
    )
    act(opened, paragraph_edits.move_paragraph, paragraph_id=first_id, step=step)
    assert [day_break.place for day_break in opened.facts.day_breaks] == [place]


def test_a_recused_attester_gets_a_second_one_for_that_paragraph_alone(held_meeting):
    before, paragraph = held_meeting.facts, held_meeting.about("Förlängning")
    [elected] = before.attesters
    second = next(person for person in before.table.servers(paragraph.place) if not (person.attests or person.chairs))
    span = {"from_paragraph_id": paragraph.id, "to_paragraph_id": paragraph.id}
    act(held_meeting, presence_changes.recuse, attendance_id=elected.id, **span)
    assert "freeze.nobody_to_attest" in list_codes(held_meeting)

    act(held_meeting, presence_changes.add_change, attendance_id=second.id, kind=ChangeKind.ATTESTING, **span)

    facts = held_meeting.facts
    others = facts.spans(place for place in facts.table.every if place != paragraph.place)
    signers = [signer for signer in list_signers(facts) if signer.role is SignerRole.ATTESTER]
    spans = {signer.name: format_signed_spans(facts, signer) for signer in signers}
    assert spans == {elected.name: others, second.name: paragraph.label}
    assert list_paragraph_signers(facts, paragraph.place)[-1].name == second.name
    assert f"{second.name} utses att justera {paragraph.label}." in presence_sentences(facts, paragraph.place)
    assert [each.clauses for each in facts.paragraphs] == [each.clauses for each in before.paragraphs]
    assert filter_blocking(minutes_lock.list_freezing_problems(held_meeting.session, facts)) == []
    assert second.name in [signer.name for signer in act(held_meeting, minutes_lock.freeze_minutes).signers]


def list_codes(held_meeting):
    return [problem.code for problem in minutes_lock.list_freezing_problems(held_meeting.session, held_meeting.facts)]


@pytest.fixture
def later(held_meeting):
    """The meeting that a matter is tabled to."""
    meeting = make.create_meeting(held_meeting.session, held_meeting.world, held_on=date(2017, 3, 16))
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=meeting.held_on)
    assert "freeze.tabled_to_moved" not in list_codes(held_meeting)
    return meeting


def move(session, meeting, day):
    values = {"starts_at": meeting.starts_at, "ends_at": meeting.ends_at, "place": meeting.place}
    planning.edit_meeting(session, actor=None, meeting=meeting, version=meeting.version_id, held_on=day, **values)
    session.flush()


def test_a_tabled_matter_follows_its_meeting_before_and_after_the_signing(db_session, held_meeting, later):
    move(db_session, later, date(2017, 3, 9))
    assert "freeze.tabled_to_moved" in list_codes(held_meeting)
    held_meeting.attested()
    matter = db_session.scalars(select(WaitingMatter)).one()
    assert matter.not_before == date(2017, 3, 9)

    for day in (date(2017, 3, 2), date(2017, 3, 16), date(2017, 3, 23)):
        move(db_session, later, day)
        assert matter.not_before == day


def test_the_lock_asks_about_a_matter_tabled_to_a_cancelled_meeting(db_session, held_meeting, later):
    send_summons.cancel_meeting(db_session, actor=held_meeting.actor, meeting=later, reason="Storm.")
    assert "freeze.tabled_to_moved" in list_codes(held_meeting)


def test_the_day_is_not_corrected_to_one_before_the_summons(db_session, world):
    meeting = make.create_meeting(db_session, world)
    make.send_summons(db_session, world, meeting)
    cycle.open_with_duties(db_session, world, meeting)
    with pytest.raises(DomainError, match=r"meeting\.before_summons"):
        date_correction.correct_day(db_session, actor=None, meeting=meeting, held_on=date(2016, 10, 3))


def test_a_new_departure_leaves_two_older_arrivals_for_the_secretary_to_choose_between(opened):
    add_change(opened, "karin", ARRIVED, 59)
    row = opened.session.get_one(Attendance, opened.attendee("karin"))
    row.changes.append(  # as earlier releases stored it
        presence_changes.build_change(
            opened.session, opened.meeting, kind=ARRIVED, from_paragraph_id=opened.paragraph(61), to_paragraph_id=None
        )
    )

    add_change(opened, "karin", LEFT, 63)

    assert list_karins(opened) == [(ARRIVED, 3, None), (ARRIVED, 5, None), (LEFT, 7, None)]


def test_a_substitute_who_serves_from_a_paragraph_does_not_become_a_ledamot_in_the_roster(opened):
    add_change(opened, "rolf", ChangeKind.SERVING, 57, replaces_id=opened.attendee("anneli"))
    opened.session.execute(update(Seat).filter_by(person_id=opened.user("rolf").person_id).values(role=Role.REGULAR))

    with pytest.raises(DomainError, match=r"attendance\.still_serves"):
        act(opened, sync_roster_with_seats)
