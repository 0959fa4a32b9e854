"""The course of the meeting: items out of their order, closed doors, adjournments, elections."""

from dataclasses import replace
from datetime import date, time

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.minutes.domain.decision.outcomes import course_sentences
from app.meetings.minutes.domain.facts import Break
from app.meetings.minutes.domain.lifecycle.breaks import break_sentences, check_break, format_sitting_hours
from app.meetings.minutes.domain.voting.election_clause import election_clause
from tests.unit.meetings.minutes.people import board, minutes, paragraph

DAY = Hours(date(2016, 11, 18), time(9), time(14))


def map_order_notes(order, added=()):
    """Return the notes at each place when the agenda items are taken in this order."""
    rows = [
        paragraph(place, agenda_position=item, agenda_number=str(item or ""), added=item in added)
        for place, item in enumerate(order, start=1)
    ]
    facts = minutes(board(), paragraphs=rows)
    notes_by_place = {place: course_sentences(facts, place) for place in range(1, len(rows) + 1)}
    return {place: words for place, words in notes_by_place.items() if words}


@pytest.mark.parametrize(
    ("order", "sentences"),
    [
        ([1, 2, 3], {}),
        ([], {}),
        ([1, 4, 2, 3], {2: ["Ärende 4 på dagordningen behandlas före ärende 2."]}),
        ([1, 3, 4, 2, 5], {4: ["Ärende 2 på dagordningen behandlas efter ärende 4."]}),
        ([1, 3, 2], {2: ["Ärende 3 på dagordningen behandlas före ärende 2."]}),
        ([1, None, 3, 2, None], {3: ["Ärende 3 på dagordningen behandlas före ärende 2."]}),
    ],
)
def test_item_out_of_order_is_noted_where_it_was_taken_up(order, sentences):
    assert map_order_notes(order) == sentences


def test_item_added_at_the_meeting_is_never_out_of_order():
    assert map_order_notes([1, 4, 2, 3], added={4}) == {}


@given(st.permutations(list(range(1, 9))))
def test_as_few_items_as_possible_are_said_to_be_out_of_order(order):
    notes_by_place = map_order_notes(order)
    items_in_order = [item for place, item in enumerate(order, 1) if place not in notes_by_place]
    assert items_in_order == sorted(items_in_order)
    assert bool(notes_by_place) is (order != sorted(order))
    assert all(len(words) == 1 for words in notes_by_place.values())


def test_closed_doors_and_adjournments_are_noted_at_their_paragraph():
    rows = [paragraph(1), paragraph(2, behind_closed_doors=True)]
    facts = minutes(board(), paragraphs=rows, breaks=(Break(1, 2, time(11, 30), time(12, 30)),))
    assert course_sentences(facts, 1) == break_sentences(facts, 1) == []
    assert course_sentences(facts, 2) == ["Ärendet behandlas inom stängda dörrar."]
    assert break_sentences(facts, 2) == ["Sammanträdet ajourneras kl. 11.30–12.30."]


@pytest.mark.parametrize(
    ("start", "end", "code"),
    [
        (time(11), time(12), ""),
        (time(9), time(14), ""),
        (time(12), time(12), "break.backwards"),
        (time(8, 59), time(10), "break.before_opening"),
        (time(13), time(14, 1), "break.after_closing"),
    ],
)
def test_an_adjournment_lies_within_the_meetings_times(start, end, code):
    assert check_break(DAY, Break(0, 0, start, end), ended=True) == code


def test_adjournments_cannot_overlap_and_an_open_meeting_has_no_end():
    others = [Break(1, 1, time(11), time(12))]
    for start, end in ((time(11, 30), time(12, 30)), (time(10), time(11, 1))):
        fault = check_break(DAY, Break(0, 0, start, end), ended=False, others=others)
        assert fault == "break.overlaps"
    assert not check_break(DAY, Break(0, 0, time(12), time(23)), ended=False, others=others)


@pytest.mark.parametrize(
    ("start", "end", "code"),
    [
        (time(23, 45), time(0, 15), ""),
        (time(0, 30), time(0, 40), ""),
        (time(0, 30), time(0, 20), "break.backwards"),
        (time(1), time(1, 45), "break.after_closing"),
        (time(17), time(17, 30), "break.before_opening"),
    ],
)
def test_an_adjournment_may_come_past_midnight(start, end, code):
    night = Hours.of(date(2017, 2, 24), time(18), time(1, 30))
    assert check_break(night, Break(0, 0, start, end), ended=True) == code


def test_a_meeting_of_two_days_says_the_hours_of_each():
    facts = replace(
        minutes(board(), places=2),
        held_on=date(2017, 2, 24),
        opened_at=time(10),
        closed_at=time(15),
        closed_on=date(2017, 2, 25),
    )
    assert format_sitting_hours(facts) == "kl. 10.00 till lördag den 25 februari kl. 15.00"

    pause = Break(1, 1, time(16), time(9))
    facts = replace(facts, breaks=(pause,))
    assert format_sitting_hours(facts) == ("den 24 februari kl. 10.00–16.00 och den 25 februari kl. 09.00–15.00")
    assert not check_break(facts.hours, pause, ended=True)
    assert break_sentences(facts, 1) == ["Sammanträdet ajourneras kl. 16.00 till nästa dag kl. 09.00."]


@pytest.mark.parametrize(
    ("values", "clause"),
    [
        (
            {"first": date(2017, 4, 1), "last": date(2021, 3, 31)},
            "utse Karin Wallmark och Bo Ek till ombud för tiden 1 april 2017–31 mars 2021",
        ),
        (
            {"first": date(2017, 4, 1), "term": "för alltid"},
            "utse Karin Wallmark och Bo Ek till ombud från och med den 1 april 2017",
        ),
        (
            {"term": "för  mandatperioden 2019–2022"},
            "utse Karin Wallmark och Bo Ek till ombud för mandatperioden 2019–2022",
        ),
        ({}, "utse Karin Wallmark och Bo Ek till ombud"),
    ],
)
def test_an_election_says_who_to_what_and_for_which_term(values, clause):
    people = ["Karin  Wallmark", " ", "Bo Ek"]
    assert election_clause(people, office=" ombud ", **values) == clause


@pytest.mark.parametrize(
    ("people", "values", "code", "field"),
    [
        ([" "], {"office": "ombud"}, "election.nobody", "people"),
        (["Bo Ek"], {"office": " "}, "election.no_office", "office"),
        (["Bo Ek"], {"office": "x", "last": date(2017, 1, 1)}, "election.no_first", "first"),
        (["Bo Ek"], {"office": "x", "first": date(2017, 1, 2), "last": date(2017, 1, 1)}, "election.backwards", "last"),
    ],
)
def test_an_election_that_lacks_something_is_refused(people, values, code, field):
    with pytest.raises(DomainError) as refused:
        election_clause(people, **values)
    assert (refused.value.code, refused.value.field) == (code, field)
