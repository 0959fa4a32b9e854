"""Attendance services: marking presence, attendance changes, guests and duties."""

from datetime import date, time
from typing import Any

import pytest
from sqlalchemy.orm import Session

from app.association.organisation.models import Seat
from app.association.organisation.services.board_size import confirm_board_seats
from app.kernel.core.errors import DomainError, NotFound
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, Mode, Ruling
from app.meetings.minutes.services.attendance import presence_changes, roll_call
from app.meetings.minutes.services.attendance.roll_call import RosterMark
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures import officers
from tests.factories.minutes import SeedMeeting, add_change, mark_present, seed_minutes_summoned


def test_opening_makes_the_roster_from_the_seats_of_the_day_f11(db_session: Session) -> None:
    seed_meeting = seed_minutes_summoned(db_session)
    former_member = seed_meeting.cast.people["karin"]
    for seat in db_session.query(Seat).filter_by(person_id=former_member.id, valid_to=date(2019, 3, 31)):
        seat.valid_to = date(2016, 11, 17)
    db_session.flush()
    open_and_close.open_meeting(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting)
    people = {p.name: p for p in seed_meeting.facts.attendees}
    assert "Karin Wallmark" not in people
    assert people["Ingrid Sandahl"].present
    assert people["Ingrid Sandahl"].chairs
    assert not people["Rolf Hedqvist"].present
    assert people["Helena Rosvall"].takes_minutes
    assert seed_meeting.meeting.state is MeetingState.IN_SESSION


def test_opening_twice_is_refused_and_changes_nothing(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"transition\.not_allowed"):
        open_and_close.open_meeting(opened.session, actor=opened.actor, meeting=opened.meeting)


def test_the_roster_is_marked_in_one_go(opened: SeedMeeting) -> None:
    mark_present(opened, "anneli", present=False)
    mark_present(opened, "rolf", present=True, replaces_id=opened.attendee("anneli"))
    assert opened.facts.table.quorum(1).serving == 5


def test_only_a_substitute_serves_for_a_regular_k10(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"attendance\.only_substitutes"):
        mark_present(opened, "helena", present=True, replaces_id=opened.attendee("anneli"))
    with pytest.raises(DomainError, match=r"attendance\.only_substitutes"):
        mark_present(opened, "rolf", present=True, replaces_id=opened.attendee("ulla"))
    with pytest.raises(DomainError, match=r"attendance\.only_substitutes"):
        add_change(opened, "helena", ChangeKind.SERVING, 57, replaces_id=opened.attendee("anneli"))


def test_two_substitutes_cannot_have_the_same_seat(opened: SeedMeeting) -> None:
    anneli = opened.attendee("anneli")
    marks = [RosterMark(opened.attendee(key), present=True, replaces_id=anneli) for key in ("rolf", "ulla")]
    with pytest.raises(DomainError) as refused:
        roll_call.set_attendance(opened.session, actor=opened.actor, meeting=opened.meeting, marks=marks)
    absent = [RosterMark(mark.attendance_id, present=False, replaces_id=anneli) for mark in marks]
    roll_call.set_attendance(opened.session, actor=opened.actor, meeting=opened.meeting, marks=absent)
    assert refused.value.details == {"other": "Rolf Hedqvist", "regular": "Anneli Nyhlén"}


def test_somebody_of_another_meeting_is_not_found(opened: SeedMeeting) -> None:
    with pytest.raises(NotFound):
        presence_changes.remove_change(
            opened.session, actor=opened.actor, meeting=opened.meeting, attendance_id=99999, change_id=1
        )
    with pytest.raises(NotFound):
        presence_changes.add_change(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            attendance_id=opened.attendee("karin"),
            kind=ChangeKind.ABSENT,
            from_paragraph_id=99999,
        )


def test_a_span_that_ends_before_it_begins_is_refused(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"attendance\.span_backwards"):
        add_change(opened, "karin", ChangeKind.ABSENT, 63, last=62)


def test_a_substitute_who_serves_says_for_whom_or_in_a_vacant_seat(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"attendance\.replaces_whom"):
        add_change(opened, "rolf", ChangeKind.SERVING, 57)
    add_change(opened, "rolf", ChangeKind.SERVING, 57, vacant=True)


def test_removing_an_attendance_change_is_idempotent(opened: SeedMeeting) -> None:
    add_change(opened, "karin", ChangeKind.LEFT, 60, at=time(10, 5))
    attendee = opened.facts.attendee(opened.attendee("karin"))
    assert attendee is not None
    assert attendee.changes[0].clock == time(10, 5)
    for _ in range(2):
        presence_changes.remove_change(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            attendance_id=attendee.id,
            change_id=attendee.changes[0].id,
        )
    opened.session.flush()
    assert not opened.facts.attendee(attendee.id).changes  # type: ignore[union-attr]


def add_guest(seed_meeting: SeedMeeting, **values: Any) -> Any:
    """Add a guest to the attendance list."""
    fields = {"capacity": Capacity.GUEST, "family_name": "Ytterström", **values}
    return roll_call.add_person(seed_meeting.session, actor=seed_meeting.actor, meeting=seed_meeting.meeting, **fields)


def test_a_guest_may_be_new_to_the_register_and_there_for_one_paragraph(opened: SeedMeeting) -> None:
    row = add_guest(
        opened,
        given_name="Moa",
        title="forskare",
        organisation="Universitetet",
        from_paragraph_id=opened.paragraph(63),
        partly=True,
    )
    person = opened.facts.attendee(row.id)
    assert person is not None
    assert (person.name, person.title, person.organisation) == ("Moa Ytterström", "forskare", "Universitetet")
    assert [c.partly for c in person.changes] == [True]


def test_nobody_is_on_the_roster_twice(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"attendance\.already_there"):
        add_guest(opened, person_id=opened.cast.people["karin"].id)


def test_a_seat_in_the_board_cannot_be_given_on_the_roster_f11(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"attendance\.only_outsiders"):
        add_guest(opened, capacity=Capacity.REGULAR)
    row = add_guest(opened)
    with pytest.raises(DomainError, match=r"attendance\.only_outsiders"):
        roll_call.edit_person(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            attendance_id=row.id,
            title="",
            organisation="",
            capacity=Capacity.SUBSTITUTE,
        )


def test_a_new_guest_needs_a_name(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"attendance\.name_missing"):
        add_guest(opened, family_name=" ")


def test_what_is_printed_after_a_guests_name_can_be_changed(opened: SeedMeeting) -> None:
    row = add_guest(opened)
    for _ in range(2):
        roll_call.edit_person(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            attendance_id=row.id,
            title="adjunkt",
            organisation="Gymnasiet",
            capacity=Capacity.PRESENTER,
            mode=Mode.VIDEO,
        )
    person = opened.facts.attendee(row.id)
    assert person is not None
    assert (person.title, person.capacity) == ("adjunkt", Capacity.PRESENTER)
    assert person.mode is Mode.VIDEO


def test_a_guest_can_be_taken_off_but_not_the_secretary_or_a_regular(opened: SeedMeeting) -> None:
    row = add_guest(opened, from_paragraph_id=opened.paragraph(63))

    def remove(attendance_id: int) -> None:
        roll_call.remove_person(opened.session, actor=opened.actor, meeting=opened.meeting, attendance_id=attendance_id)

    remove(row.id)
    for key in ("helena", "karin"):
        with pytest.raises(DomainError, match=r"attendance\.cannot_remove"):
            remove(opened.attendee(key))
    assert "Ytterström" not in str([p.name for p in opened.facts.attendees])


def assign_duties(seed_meeting: SeedMeeting, **values: Any) -> None:
    """Assign the duties; by default Ingrid chairs and Helena takes the minutes."""
    fields = {
        "chair_id": seed_meeting.attendee("ingrid"),
        "secretary_id": seed_meeting.attendee("helena"),
        "attester_ids": [seed_meeting.attendee("karin")],
        **values,
    }
    officers.set_duties(seed_meeting.session, actor=seed_meeting.actor, meeting=seed_meeting.meeting, **fields)


def test_the_elected_attester_is_written_into_the_paragraph_until_it_is_touched(opened: SeedMeeting) -> None:
    assign_duties(opened, attestation_on=date(2016, 11, 28), attestation_place="kansliet")
    assert opened.facts.at(4).clauses == ("utse Karin Wallmark att tillsammans med ordföranden justera protokollet",)
    assert opened.facts.at(4).background == ("Justeringen äger rum den 28 november 2016, kansliet.")

    def write(**values):
        row = opened.facts.at(4)
        paragraph_edits.save_paragraph(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            paragraph_id=row.id,
            version=row.version,
            **{"heading": row.heading, "clauses": row.clauses} | values,
        )

    write(background=f"Karin står på tur. {opened.facts.at(4).background}")
    assign_duties(opened, attestation_on=date(2016, 11, 29), attestation_place="kansliet")
    assert opened.facts.at(4).background == ("Karin står på tur. Justeringen äger rum den 29 november 2016, kansliet.")
    assign_duties(opened, attestation_on=None)
    assign_duties(opened, attestation_on=date(2016, 11, 30))
    assert opened.facts.at(4).background.strip() == "Karin står på tur."
    write(clauses=["välja Karin"])
    assign_duties(opened, attester_ids=[opened.attendee("goran")])
    assert opened.facts.at(4).clauses == ("välja Karin",)


@pytest.mark.parametrize(
    ("values", "code"),
    [
        ({"attesters": ["ingrid"]}, "minutes.chair_attests"),
        ({"chair": "osten", "secretary": "karin"}, "minutes.secretary_attests"),
        ({"attesters": ["helena"]}, "minutes.only_board_attests"),
        ({"chair": "helena"}, "minutes.only_board_attests"),
        ({"attesters": ["rolf"]}, "minutes.attester_absent"),
    ],
)
def test_nobody_signs_twice_and_only_the_board_signs_att(
    opened: SeedMeeting, values: dict[str, Any], code: str
) -> None:
    duty_ids: dict[str, Any] = {}
    if "attesters" in values:
        duty_ids["attester_ids"] = [opened.attendee(key) for key in values["attesters"]]
    for name in ("chair", "secretary"):
        if name in values:
            duty_ids[f"{name}_id"] = opened.attendee(values[name])
    with pytest.raises(DomainError) as refused:
        assign_duties(opened, **duty_ids)
    assert refused.value.code == code


def test_an_attester_who_comes_later_may_be_elected(opened: SeedMeeting) -> None:
    mark_present(opened, "karin", present=False)
    add_change(opened, "karin", ChangeKind.ARRIVED, 59)
    assign_duties(opened)
    assert [p.name for p in opened.facts.attesters] == ["Karin Wallmark"]


def test_times_and_place_can_be_corrected(opened: SeedMeeting) -> None:
    def set_times(**values: Any) -> None:
        fields = {"opened_at": time(9, 5), "closed_at": None, "place": "Björnen", **values}
        open_and_close.set_times(opened.session, actor=opened.actor, meeting=opened.meeting, **fields)

    set_times()
    set_times()
    assert (opened.facts.opened_at, opened.facts.closed_at) == (time(9, 5), None)
    assert opened.facts.place == "Björnen"
    open_and_close.close_meeting(opened.session, actor=opened.actor, meeting=opened.meeting, closed_at=time(13))
    set_times(closed_at=time(14))
    assert opened.facts.closed_at == time(14)
    last = opened.facts.paragraphs[-1]
    assert f"{last.background}{last.notes}".count("avslutar sammanträdet kl. ") == 1
    assert "avslutar sammanträdet kl. 14.00." in f"{last.background}{last.notes}"
    with pytest.raises(DomainError, match=r"minutes\.closed_before_opened"):
        set_times(closed_at=time(9))


def test_nothing_can_be_marked_before_the_opening(db_session: Session) -> None:
    seed_meeting = seed_minutes_summoned(db_session)
    with pytest.raises(DomainError, match=r"minutes\.not_open"):
        roll_call.set_attendance(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting, marks=[])


def test_rule_k12_guest_who_raised_a_recusal_cannot_be_removed(opened: SeedMeeting) -> None:
    row = add_guest(opened)
    presence_changes.recuse(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        attendance_id=opened.attendee("goran"),
        from_paragraph_id=opened.paragraph(64),
        to_paragraph_id=None,
        raised_by_id=row.id,
    )
    with pytest.raises(DomainError, match=r"attendance\.raised_recusal"):
        roll_call.remove_person(opened.session, actor=opened.actor, meeting=opened.meeting, attendance_id=row.id)


def test_rule_sub_a_substitute_who_serves_elsewhere_or_for_one_who_keeps_the_seat_is_refused(
    opened: SeedMeeting,
) -> None:
    mark_present(opened, "rolf", present=True)
    mark_present(opened, "ulla", present=True)
    mark_present(opened, "anneli", present=False)
    add_change(opened, "ulla", ChangeKind.SERVING, 65, replaces_id=opened.attendee("anneli"))

    def recuse(recused_key: str, substitute: str, **values: Any) -> None:
        fields = {"to_paragraph_id": opened.paragraph(66), **values}
        presence_changes.recuse(
            opened.session,
            actor=opened.actor,
            meeting=opened.meeting,
            attendance_id=opened.attendee(recused_key),
            from_paragraph_id=opened.paragraph(64),
            substitute_id=opened.attendee(substitute),
            **fields,
        )

    with pytest.raises(DomainError, match=r"attendance\.substitute_busy") as refused:
        recuse("goran", "ulla")
    assert refused.value.details["span"] == "§ 65"
    with pytest.raises(DomainError, match=r"attendance\.substitute_busy"):
        recuse("goran", "karin")
    with pytest.raises(DomainError, match=r"attendance\.nobody_to_replace"):
        recuse("helena", "rolf")
    with pytest.raises(DomainError, match=r"attendance\.keeps_seat"):
        recuse("goran", "rolf", ruling=Ruling.NOT_RECUSED)
    recuse("goran", "rolf", to_paragraph_id=None)
    assert opened.facts.table.quorum(14).serving == 5


def test_rule_sub_recused_substitute_in_a_vacant_seat_can_be_replaced(opened: SeedMeeting) -> None:
    confirm_board_seats(opened.session, actor=opened.actor, seats=6, valid_from=opened.meeting.held_on)
    for key in ("rolf", "ulla"):
        mark_present(opened, key, present=True)
    add_change(opened, "rolf", ChangeKind.SERVING, 57, vacant=True)
    assert opened.facts.table.quorum(8).text == "6 av 6, beslutsför"
    presence_changes.recuse(
        opened.session,
        actor=opened.actor,
        meeting=opened.meeting,
        attendance_id=opened.attendee("rolf"),
        from_paragraph_id=opened.paragraph(64),
        to_paragraph_id=opened.paragraph(64),
        substitute_id=opened.attendee("ulla"),
    )
    served = [s.person.name for s in opened.facts.table.serving(8) if s.person.substitute]
    assert served == ["Ulla Marklén"]
