"""Property tests: the printed lists agree with any sequence of attendance changes."""

from dataclasses import replace

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from app.meetings.minutes.domain.attendance.attendance_checks import list_places_away
from app.meetings.minutes.domain.attendance.attendance_lists import (
    build_roster,
    build_roster_at,
    format_presence_spans,
    list_quorum_runs,
)
from app.meetings.minutes.domain.attendance.attendance_sentences import describe_change, presence_sentences
from app.meetings.minutes.domain.attendance.presence import (
    Attendee,
    Change,
    Presence,
    PresenceTable,
    has_recusal,
    was_ruled_not_recused,
)
from app.meetings.minutes.domain.attendance.recusal_text import recusal_sentences
from app.meetings.minutes.domain.attendance.substitutes import list_available_substitutes, list_returned_to_service
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.locking.freeze_checks import freezing_problems
from app.meetings.minutes.domain.signatures.signers import format_signed_spans, list_signers
from app.meetings.minutes.domain.terms import ChangeKind, Mode, RecusalGround, Ruling, SignerRole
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
    change,
    minutes,
    person,
)

pytestmark = pytest.mark.thorough(reason="a random search; CI has fixed cases")

K = ChangeKind
PLACES = 5
ALL_PLACES = range(1, PLACES + 1)
REGULARS = (CHAIR, VICE, KARIN, GORAN, ANNELI)
SUBSTITUTES = (ROLF, ULLA, AKE)
EVERYBODY = (*REGULARS, *SUBSTITUTES, HELENA, MAX)
BOARD = (*REGULARS, *SUBSTITUTES)

spans = st.tuples(st.integers(1, PLACES), st.integers(1, PLACES)).map(sorted)
ends = st.booleans()


@st.composite
def presence_changes(draw: st.DrawFn) -> Change:
    """Draw an arrival, a departure, or a span of presence or absence."""
    first, last = draw(spans)
    kind = draw(st.sampled_from([K.ARRIVED, K.LEFT, K.PRESENT, K.ABSENT]))
    return change(kind, first, None if draw(ends) else last, partly=draw(st.booleans()))


@st.composite
def recusals(draw: st.DrawFn) -> Change:
    """Draw a recusal with any ground and ruling, raised by anybody."""
    first, last = draw(spans)
    return change(
        K.RECUSED,
        first,
        None if draw(ends) else last,
        ground=draw(st.sampled_from(["", "ordförande i föreningen"])),
        ground_kind=draw(st.sampled_from([None, *RecusalGround])),
        raised_by_id=draw(st.sampled_from([None, *EVERYBODY])),
        ruling=draw(st.sampled_from(Ruling)),
    )


@st.composite
def duties(draw: st.DrawFn) -> Change:
    """Draw a span as chair or secretary, regardless of presence."""
    first, last = draw(spans)
    return change(draw(st.sampled_from([K.CHAIRING, K.WRITING])), first, last)


@st.composite
def substitutions(draw: st.DrawFn) -> Change:
    """Draw a substitute's service for any regular or in a vacant seat."""
    first, last = draw(spans)
    return change(K.SERVING, first, last, replaces_id=draw(st.sampled_from([*REGULARS, None])))


@st.composite
def people(draw: st.DrawFn, attendee_id: int) -> Attendee:
    """Draw one attendee with arbitrary attendance changes."""
    change_strategies = [presence_changes(), recusals(), duties()]
    substitute = attendee_id in SUBSTITUTES
    change_strategies += [substitutions()] if substitute else []
    attests = draw(st.booleans()) if attendee_id in {KARIN, ROLF} else False
    return person(
        attendee_id,
        *draw(st.lists(st.one_of(change_strategies), max_size=4)),
        present=draw(st.booleans()),
        replaces_id=draw(st.sampled_from([*REGULARS, None])) if substitute else None,
        attests=attests,
        takes_minutes=attendee_id == HELENA,
        mode=draw(st.sampled_from(Mode)),
    )


def rosters() -> st.SearchStrategy[list[Attendee]]:
    """Return any board with comings and goings, recusals, substitutes, officials and guests."""
    return st.tuples(*(people(who) for who in sorted(EVERYBODY))).map(list)


@st.composite
def meetings(draw: st.DrawFn) -> MinutesFacts:
    """Return any board's meeting, with vacant seats or without."""
    return minutes(draw(rosters()), PLACES, seats=draw(st.integers(0, 8)))


many = settings(max_examples=40, suppress_health_check=[HealthCheck.too_slow], deadline=None)


def serving_ids(table: PresenceTable, place: int) -> list[int]:
    """Return the ids of the attendees serving at a place."""
    return [seat_holder.person.id for seat_holder in table.serving(place)]


@many
@given(meetings())
def test_rule_f13_nobody_serves_while_away_or_in_two_seats_and_no_seat_is_filled_twice(facts: MinutesFacts) -> None:
    table = facts.table
    for place in ALL_PLACES:
        services = table.serving(place)
        ids = serving_ids(table, place)
        assert len(ids) == len(set(ids))
        replaced = [seat_holder.replaces.id for seat_holder in services if seat_holder.replaces]
        assert len(replaced) == len(set(replaced))
        for seat_holder in services:
            assert table.presence_of(seat_holder.person, place) is Presence.WHOLE
            assert seat_holder.person.seated or seat_holder.person.substitute
            if seat_holder.replaces:
                assert table.presence_of(seat_holder.replaces, place) is not Presence.WHOLE
        vacancies = [s for s in services if s.person.substitute and s.replaces is None]
        assert len(vacancies) <= table.vacant


@many
@given(meetings())
def test_rule_k14_quorum_counts_serving_members_of_all_seats_despite_recusals(facts: MinutesFacts) -> None:
    table = facts.table
    assert table.seats == max(facts.seats, len(REGULARS))
    for place in ALL_PLACES:
        quorum = table.quorum(place)
        assert quorum.serving == len(serving_ids(table, place)) <= quorum.seats == table.seats
        assert quorum.reached == (quorum.serving > table.seats / 2)
    counted = [facts.spans([place]) for place in ALL_PLACES]
    quorum_spans = list_quorum_runs(facts)
    assert all(quorum in [table.quorum(place) for place in ALL_PLACES] for _, quorum, _ in quorum_spans)
    assert len(quorum_spans) <= len(counted)


@many
@given(meetings())
def test_rule_k12_recused_member_is_unlisted_and_a_rejected_recusal_changes_nothing(facts: MinutesFacts) -> None:
    table = facts.table
    for place in ALL_PLACES:
        lists = build_roster_at(facts, place)
        printed = [e.person.id for e in (*lists.deciding, *lists.not_serving, *lists.others)]
        for attendee in facts.attendees:
            if has_recusal(attendee, place):
                assert not was_ruled_not_recused(attendee, place)
                assert table.presence_of(attendee, place) is Presence.AWAY
                assert attendee.id not in printed
                assert attendee not in (table.chair(place), table.secretary(place))
                assert attendee not in list_available_substitutes(table, place, attendee)
    freed = without_rejected_recusals(facts).table
    for place in ALL_PLACES:
        assert serving_ids(freed, place) == serving_ids(table, place)
    assert freed.presence == table.presence


def without_rejected_recusals(facts: MinutesFacts) -> MinutesFacts:
    """Return the meeting without the questions that the board found not to be recusal."""
    attendees = tuple(
        replace(attendee, changes=tuple(c for c in attendee.changes if c.ruling is not Ruling.NOT_RECUSED))
        for attendee in facts.attendees
    )
    return replace(facts, attendees=attendees)


@many
@given(meetings())
def test_rule_att_chair_and_secretary_of_each_paragraph_are_present(facts: MinutesFacts) -> None:
    table = facts.table
    for place in ALL_PLACES:
        leader, writer = table.chair(place), table.secretary(place)
        assert leader is None or table.presence_of(leader, place) is Presence.WHOLE
        assert writer is None or table.presence_of(writer, place)
        chosen = [
            attendee
            for attendee in table.attendees
            for c in attendee.changes
            if c.kind is K.CHAIRING and c.covers(place) and place not in list_places_away(table, attendee, c)
        ]
        assert leader in chosen or not chosen
    led = {
        place: attendee
        for attendee, chaired_spans in table.chairs
        for first, last in chaired_spans
        for place in range(first, last + 1)
    }
    assert led == {p: table.chair(p) for p in ALL_PLACES if table.chair(p) is not None}


@many
@given(meetings())
def test_rule_att_everybody_signs_once_what_they_led_or_wrote_and_never_where_recused(facts: MinutesFacts) -> None:
    table = facts.table
    all_signers = list_signers(facts)
    assert len({participant.person_id for participant in all_signers}) == len(all_signers)
    for signer in all_signers:
        participant = next(p for p in facts.attendees if p.person_id == signer.person_id)
        duty_places = [p for p in ALL_PLACES if participant in (table.chair(p), table.secretary(p))]
        places = ALL_PLACES if signer.role is SignerRole.ATTESTER else duty_places
        expected = [place for place in places if not has_recusal(participant, place)]
        whole = len(expected) == PLACES
        assert format_signed_spans(facts, signer) == ("" if whole else facts.spans(expected))
    signed = {participant.person_id for participant in all_signers}
    for place in ALL_PLACES:
        for participant in (table.chair(place), table.secretary(place)):
            assert participant is None or participant.person_id in signed


@many
@given(meetings())
def test_rule_k10_the_printed_lists_agree_with_presence_for_any_sequence(facts: MinutesFacts) -> None:
    table = facts.table
    lists = build_roster(facts)
    printed = [e.person.id for e in (*lists.deciding, *lists.not_serving, *lists.others)]
    assert set(printed) == {p.id for p in facts.attendees if table.ever_present(p)}
    for entry in lists.deciding:
        served = [place for place, _ in table.places_served(entry.person)]
        assert entry.person.seated or entry.person.substitute
        assert entry.spans == ("" if len(served) == PLACES else facts.spans(served))
        assert bool(entry.replaces) <= entry.person.substitute
    for entry in (*lists.not_serving, *lists.others):
        served = {place for place, _ in table.places_served(entry.person)}
        assert printed.count(entry.person.id) == 1 + bool(served)
        if served:
            assert entry in lists.not_serving
            assert entry.spans
            assert any(entry.person in table.present(place) for place in set(ALL_PLACES) - served)
        else:
            assert entry.spans == format_presence_spans(facts, entry.person)


@many
@given(meetings())
def test_the_lists_of_each_paragraph_agree_with_the_table_and_its_sentences_can_be_written(facts: MinutesFacts) -> None:
    table = facts.table
    for place in ALL_PLACES:
        lists = build_roster_at(facts, place)
        printed = [e.person.id for e in (*lists.deciding, *lists.not_serving, *lists.others)]
        assert sorted(printed) == sorted(p.id for p in table.present(place))
        assert {e.person.id for e in lists.deciding} == set(serving_ids(table, place))
        for entry in (*lists.not_serving, *lists.others):
            partly = table.presence_of(entry.person, place) is Presence.PARTLY
            assert entry.spans.startswith("del av") is partly
        texts = presence_sentences(facts, place) + recusal_sentences(facts, place)
        assert all(text.endswith(".") and "  " not in text for text in texts)


@many
@given(meetings())
def test_every_attendance_change_and_problem_has_a_text(facts: MinutesFacts) -> None:
    table = facts.table
    for attendee in facts.attendees:
        assert all(describe_change(facts, c) for c in attendee.changes)
    assert all(problem.sentence for problem in freezing_problems(facts))
    for attendee in list_returned_to_service(table):
        served = [place for place, _ in table.places_served(attendee)]
        assert any(
            table.presence_of(attendee, place) is Presence.AWAY and not has_recusal(attendee, place)
            for place in range(served[0], served[-1])
        )
