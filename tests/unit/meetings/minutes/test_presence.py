"""Who is there, who serves and whether the board has a quorum, at every §."""

from app.association.organisation.domain.quorum import Quorum
from app.meetings.minutes.domain.attendance.attendance_lists import format_presence_spans
from app.meetings.minutes.domain.attendance.presence import Attendee, Presence, build_presence_table
from app.meetings.minutes.domain.attendance.substitutes import list_available_substitutes, list_returned_to_service
from app.meetings.minutes.domain.terms import ChangeKind, group_into_runs
from tests.unit.meetings.minutes.people import (
    AKE,
    ANNELI,
    CHAIR,
    GORAN,
    HELENA,
    KARIN,
    MAX,
    ROLF,
    ULLA,
    VICE,
    board,
    change,
    minutes,
    person,
)

K = ChangeKind


def list_places_fully_present(attendee: Attendee, places: int = 6) -> list[int]:
    """Return the places at which the attendee was present throughout."""
    table = build_presence_table([attendee], places)
    return [n for n, how in enumerate(table.presence[attendee.id], 1) if how is Presence.WHOLE]


def test_attendee_without_changes_is_present_or_absent_throughout() -> None:
    assert list_places_fully_present(person(CHAIR)) == [1, 2, 3, 4, 5, 6]
    assert list_places_fully_present(person(CHAIR, present=False)) == []


def test_somebody_who_arrives_before_a_paragraph_is_there_from_it_on() -> None:
    assert list_places_fully_present(person(VICE, change(K.ARRIVED, 5))) == [5, 6]
    assert list_places_fully_present(person(VICE, change(K.ARRIVED, 5), present=False)) == [5, 6]


def test_somebody_who_leaves_after_a_paragraph_is_there_up_to_it() -> None:
    assert list_places_fully_present(person(VICE, change(K.LEFT, 2))) == [1, 2]


def test_somebody_may_leave_and_come_back_several_times() -> None:
    moves = (change(K.ARRIVED, 5), change(K.LEFT, 1), change(K.LEFT, 5), change(K.ARRIVED, 3))
    assert list_places_fully_present(person(VICE, *moves)) == [1, 3, 4, 5]


def test_a_guest_is_there_for_one_paragraph_only() -> None:
    guest = person(MAX, change(K.PRESENT, 3, 3), present=False)
    assert list_places_fully_present(guest) == [3]


def test_somebody_is_away_for_a_span_or_to_the_end() -> None:
    assert list_places_fully_present(person(KARIN, change(K.ABSENT, 2, 3))) == [1, 4, 5, 6]
    assert list_places_fully_present(person(KARIN, change(K.ABSENT, 4))) == [1, 2, 3]


def test_part_of_a_paragraph_is_presence_but_does_not_count_in_the_quorum_k10() -> None:
    for partly in (change(K.ABSENT, 3, 3, partly=True), change(K.PRESENT, 3, 3, partly=True)):
        karin = person(KARIN, partly, present=partly.kind is K.ABSENT)
        facts = minutes(board(karin), 6)
        table = facts.table
        assert table.presence_of(karin, 3) is Presence.PARTLY
        assert karin in table.present(3)
        assert table.quorum(3).serving == 4
    assert format_presence_spans(facts, karin) == "del av § 59"


def test_arriving_or_leaving_in_the_middle_of_a_paragraph_counts_from_the_next_or_to_the_last() -> None:
    latecomer = person(KARIN, change(K.ARRIVED, 3, partly=True))
    leaver = person(KARIN, change(K.LEFT, 3, partly=True))
    assert list_places_fully_present(latecomer) == [4, 5, 6]
    assert list_places_fully_present(leaver) == [1, 2]
    assert format_presence_spans(minutes([latecomer], 6), latecomer) == ("§§ 60–62, del av § 59")


def test_quorum_is_more_than_half_of_the_seats_f13_k11() -> None:
    assert Quorum(3, 5).reached
    assert not Quorum(2, 5).reached
    assert not Quorum(4, 8).reached
    assert (Quorum(5, 8).mark, Quorum(4, 8).mark) == ("done", "late")
    assert Quorum(7, 8).text == "7 av 8, beslutsför"
    assert Quorum(2, 5).text == "2 av 5, inte beslutsför"


def test_quorum_is_counted_for_each_paragraph_f13_k11() -> None:
    table = build_presence_table(board(person(VICE, change(K.ARRIVED, 5)), person(KARIN, present=False)), 6)
    assert [table.quorum(place).serving for place in range(1, 7)] == [3, 3, 3, 3, 4, 4]


def test_a_vacant_seat_counts_in_the_total_f13_k11() -> None:
    table = build_presence_table(board(), 1, seats=10)
    assert table.quorum(1) == Quorum(5, 10)
    assert not table.quorum(1).reached


def test_a_substitute_may_serve_in_a_vacant_seat() -> None:
    rolf = person(ROLF, change(K.SERVING, 1, 2))
    assert build_presence_table(board(rolf), 3, seats=6).quorum(1).serving == 6
    assert build_presence_table(board(rolf), 3, seats=6).quorum(3).serving == 5
    assert build_presence_table(board(rolf), 3, seats=5).quorum(1).serving == 5


def test_recusal_lowers_the_number_present_without_relief_k14() -> None:
    recusals = [person(who, change(K.RECUSED, 2, 2)) for who in (VICE, KARIN, GORAN)]
    table = build_presence_table(board(*recusals), 3)
    assert table.quorum(1) == Quorum(5, 5)
    assert table.quorum(2) == Quorum(2, 5)
    assert not table.quorum(2).reached


def test_guests_officials_and_idle_substitutes_never_count_k10() -> None:
    table = build_presence_table(board(person(HELENA), person(MAX), person(ROLF)), 1)
    assert table.quorum(1) == Quorum(5, 5)


def test_a_substitute_serves_for_an_absent_regular_the_whole_meeting() -> None:
    table = build_presence_table(board(person(ANNELI, present=False), person(ROLF, replaces_id=ANNELI)), 2)
    served = [s for s in table.serving(1) if s.person.id == ROLF]
    assert served[0].replaces is not None
    assert served[0].replaces.id == ANNELI
    assert table.quorum(1).serving == 5


def test_a_substitute_steps_back_when_the_regular_comes() -> None:
    late = person(ANNELI, change(K.ARRIVED, 3))
    facts = minutes(board(late, person(ROLF, replaces_id=ANNELI)), 4)
    table = facts.table
    assert [table.quorum(place).serving for place in (1, 2, 3, 4)] == [5, 5, 5, 5]
    rolf = facts.attendee(ROLF)
    assert rolf is not None
    assert [place for place, _ in table.places_served(rolf)] == [1, 2]


def test_two_substitutes_never_share_one_seat() -> None:
    people = board(person(ANNELI, present=False), person(ROLF, replaces_id=ANNELI), person(ULLA, replaces_id=ANNELI))
    table = build_presence_table(people, 1)
    assert [s.person.id for s in table.serving(1) if s.replaces] == [ROLF]


def test_substitution_for_a_paragraph_overrides_the_one_for_the_meeting() -> None:
    people = board(
        person(ANNELI, present=False),
        person(GORAN, change(K.RECUSED, 2, 2)),
        person(ROLF, change(K.SERVING, 2, 2, replaces_id=GORAN), replaces_id=ANNELI),
    )
    table = build_presence_table(people, 3)
    replaced_ids = [[s.replaces.id for s in table.serving(p) if s.replaces] for p in (1, 2, 3)]
    assert replaced_ids == [[ANNELI], [GORAN], [ANNELI]]


def test_a_substitute_who_is_away_does_not_serve() -> None:
    people = board(person(ANNELI, present=False), person(ROLF, change(K.LEFT, 1), replaces_id=ANNELI))
    table = build_presence_table(people, 2)
    assert [table.quorum(p).serving for p in (1, 2)] == [5, 4]


def test_the_substitute_of_the_same_member_is_offered_first_then_in_order_of_call_sub() -> None:
    absent = person(GORAN, present=False)
    table = build_presence_table(board(absent, person(ROLF), person(ULLA), person(AKE)), 1)
    assert [p.id for p in list_available_substitutes(table, 1, absent)] == [ULLA, ROLF, AKE]


def test_a_substitute_who_serves_or_is_away_is_not_offered_sub() -> None:
    absent = person(GORAN, present=False)
    people = board(
        absent,
        person(ANNELI, present=False),
        person(ULLA, replaces_id=ANNELI),
        person(ROLF, present=False),
        person(AKE),
    )
    assert [p.id for p in list_available_substitutes(build_presence_table(people, 1), 1, absent)] == [AKE]


def test_somebody_who_left_and_serves_again_is_pointed_out_sub() -> None:
    returner = person(KARIN, change(K.LEFT, 1), change(K.ARRIVED, 3))
    assert [p.id for p in list_returned_to_service(build_presence_table(board(returner), 4))] == [KARIN]


def test_coming_back_after_recusal_is_in_order_sub() -> None:
    recused = person(KARIN, change(K.RECUSED, 2, 2))
    assert list_returned_to_service(build_presence_table(board(recused), 4)) == []


def test_the_vice_chair_leads_when_the_chair_is_away() -> None:
    people = board(person(CHAIR, change(K.RECUSED, 2, 2)))
    table = build_presence_table(people, 3)
    led = [(p.id, spans) for p, spans in table.chairs]
    assert led == [(CHAIR, [(1, 1), (3, 3)]), (VICE, [(2, 2)])]


def test_nobody_leads_when_neither_chair_nor_vice_chair_is_there() -> None:
    people = board(person(CHAIR, present=False), person(VICE, present=False))
    assert build_presence_table(people, 1).chair(1) is None
    assert build_presence_table(people, 1).chairs == []


def test_places_are_grouped_into_consecutive_ranges() -> None:
    assert group_into_runs([5, 1, 2, 3, 7]) == [(1, 3), (5, 5), (7, 7)]
    assert group_into_runs([]) == []
