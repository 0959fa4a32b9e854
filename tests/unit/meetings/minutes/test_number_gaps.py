"""Why numbers are missing in the year's list of decisions (rule NUM)."""

from datetime import date

from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.domain.locking.number_gaps import Gap, UnlistedNumber, find_number_gaps
from app.meetings.minutes.domain.terms import format_label, format_span_label

HELD = date(2026, 10, 18)


def unlisted(*numbers, state=MeetingState.MINUTES_DRAFTING, unlocked=False, body=1):
    return [UnlistedNumber(body, number, HELD, state, unlocked) for number in numbers]


def list_reasons(number_gaps):
    return [(gap.first, gap.last, gap.reason) for gap in number_gaps]


def test_rule_num_a_list_without_gaps_has_nothing_to_explain():
    assert find_number_gaps([(1, 1), (1, 2), (2, 1)], []) == []
    assert find_number_gaps([], []) == []


def test_rule_num_pre_klubba_numbers_and_missing_numbers_have_different_reasons():
    number_gaps = find_number_gaps([(1, 58), (1, 60), (1, 61)], [])

    assert list_reasons(number_gaps) == [
        (1, 57, "Numren gavs innan protokollen började föras här."),
        (59, 59, ("Numret finns inte i något protokoll här. Ett nummer som har getts används aldrig en gång till.")),
    ]


def test_rule_num_an_unlocked_version_keeps_its_numbers():
    number_gaps = find_number_gaps([(1, 1), (1, 4)], unlisted(2, 3, unlocked=True))

    assert number_gaps == [
        Gap(
            1,
            2,
            3,
            "Protokollet från den 18 oktober 2026 är upplåst och skrivs igen. Paragraferna behåller sina nummer.",
        )
    ]


def test_rule_imm_a_paragraph_attested_at_once_took_its_number_early():
    (gap,) = find_number_gaps([(1, 1)], unlisted(2, 3))

    assert (gap.first, gap.last) == (2, 3)
    assert "justeras omedelbart" in gap.reason


def test_rule_o5_gap_from_frozen_unattested_minutes_is_explained():
    (gap,) = find_number_gaps([(1, 3)], unlisted(1, 2, state=MeetingState.FROZEN))

    assert gap.reason == "Protokollet från den 18 oktober 2026 är låst men inte justerat."


def test_rule_num_each_body_has_its_own_series():
    number_gaps = find_number_gaps([(2, 2)], [*unlisted(1, body=1), *unlisted(1, body=2)])

    assert [(gap.body_id, gap.first) for gap in number_gaps] == [(1, 1), (2, 1)]


def test_rule_num_a_pattern_may_ask_for_a_number_of_digits():
    assert format_label("§ {number:03d}", 7, 2026) == "§ 007"
    assert format_span_label("§ {number:03d}/{year}", 7, 9, 2026) == "§§ 007–009/2026"
