"""The rules about members, seats, terms and settings."""

from dataclasses import replace
from datetime import date
from itertools import product
from types import SimpleNamespace

import pytest

from app.association.organisation.domain.board_size import BoardSize
from app.association.organisation.domain.bodies import PartyType
from app.association.organisation.domain.charter import (
    SETTING_NAMES,
    Charter,
    compute_term,
    diff_from_defaults,
    to_display_patterns,
    to_stored_patterns,
)
from app.association.organisation.domain.departures import find_successor_id
from app.association.organisation.domain.seats import (
    SeatFacts,
    check_returns,
    check_seat,
    group_ending_seats,
    list_shortcomings,
    normalize_organisation_number,
)
from app.association.organisation.domain.settings import BY_HEADING, SETTINGS, check_charter
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError

DAY = date(2017, 2, 24)
MEMBERS = {
    1: ("Arbetsförmedlingen", PartyType.STATE_AF),
    2: ("Försäkringskassan", PartyType.STATE_FK),
    3: ("Region Älvlandet", PartyType.REGION),
    4: ("Älvby kommun", PartyType.MUNICIPALITY),
}


def build_seat(person: int, role: Role, member: int | None, **values: object) -> SeatFacts:
    name = MEMBERS[member][0] if member else ""
    base_seat = SeatFacts(
        person_id=person,
        name=f"Person {person}",
        role=role,
        member_organisation_id=member,
        member_organisation=name,
        valid_from=date(2015, 4, 1),
        valid_to=date(2019, 3, 31),
    )
    return replace(base_seat, **values)  # type: ignore[arg-type]


def build_full_board() -> list[SeatFacts]:
    regular = {1: Role.CHAIR, 2: Role.VICE_CHAIR}
    return [build_seat(member, regular.get(member, Role.REGULAR), member) for member in MEMBERS] + [
        build_seat(10 + member, Role.SUBSTITUTE, member) for member in MEMBERS
    ]


def list_warnings(members: dict[int, tuple[str, PartyType]], seats: list[SeatFacts]) -> list[str]:
    return [f"{s.rule}: {s.text}" for s in list_shortcomings(members, seats, Charter(), DAY)]


def test_a_whole_association_lacks_nothing() -> None:
    assert list_warnings(MEMBERS, build_full_board()) == []


def test_rule_f1_all_four_party_types_are_members() -> None:
    lines = list_warnings({}, [])
    assert lines == [
        "F1: Bland medlemmarna saknas Arbetsförmedlingen.",
        "F1: Bland medlemmarna saknas Försäkringskassan.",
        "F1: Bland medlemmarna saknas en region.",
        "F1: Bland medlemmarna saknas en kommun.",
    ]


def test_rule_f9_every_member_has_a_regular_and_a_substitute() -> None:
    seats = [s for s in build_full_board() if s.member_organisation_id != 4 and s.person_id not in {3, 13}]
    assert list_warnings(MEMBERS, seats) == [
        "F9: Region Älvlandet saknar ledamot och ersättare i styrelsen.",
        "F9: Älvby kommun saknar ledamot och ersättare i styrelsen.",
    ]


def test_rule_f9_as_many_substitutes_as_regulars() -> None:
    seats = [*build_full_board(), build_seat(30, Role.REGULAR, 4)]
    assert list_warnings(MEMBERS, seats) == [
        "F9: Styrelsen har 5 ordinarie ledamöter och 4 ersättare. De ska vara lika många."
    ]


def test_rule_f13_vacant_seats_are_reported_when_the_charter_sets_the_number() -> None:
    [line] = list_shortcomings(MEMBERS, build_full_board(), Charter(), DAY, size=BoardSize(6, is_confirmed=True))
    assert (line.rule, line.text) == ("F13", "4 av styrelsens 6 ordinarie platser är besatta.")


def test_rule_f9_nobody_sits_for_two_members() -> None:
    seats = [*build_full_board()[:-1], build_seat(1, Role.SUBSTITUTE, 4)]
    assert list_warnings(MEMBERS, seats) == [
        "F9: Person 1 har uppdrag för flera medlemmar: Arbetsförmedlingen och Älvby kommun."
    ]


def test_rule_f9_a_seat_without_a_member_is_no_seat_for_two() -> None:
    group = [build_seat(1, Role.CHAIR, None), build_seat(1, Role.SUBSTITUTE, None)]
    assert not any("flera medlemmar" in line for line in list_warnings(MEMBERS, group))


def test_rule_f11_whole_board_beyond_its_term_gives_one_warning() -> None:
    seats = [replace(board_seat, valid_to=date(2019, 12, 31)) for board_seat in build_full_board()]
    (line,) = list_warnings(MEMBERS, seats)
    assert line.startswith(f"F11: {len(seats)} uppdrag i styrelsen gäller längre")


def test_rule_f11_nobody_sits_beyond_the_term_of_office() -> None:
    late = build_seat(4, Role.REGULAR, 4, valid_from=date(2012, 5, 1), valid_to=None)
    coming = build_seat(3, Role.REGULAR, 3, valid_to=date(2020, 1, 1))
    seats = [s for s in build_full_board() if s.person_id not in {3, 4}] + [coming, late]
    assert list_warnings(MEMBERS, seats) == [
        (
            "F11: Mandatperioden för Person 3 går ut 2019-03-31, men uppdraget gäller "
            "från 2015-04-01 till och med 2020-01-01."
        ),
        ("F11: Mandatperioden för Person 4 gick ut 2015-03-31, men uppdraget gäller från 2012-05-01 tills vidare."),
    ]


@pytest.mark.parametrize(
    ("day", "charter", "first", "last"),
    [
        # Lag (2003:1210) 13 §: four years from 1 April in the year after a general election (2022, 2026).
        ("2027-01-19", Charter(), "2023-04-01", "2027-03-31"),
        ("2027-03-31", Charter(), "2023-04-01", "2027-03-31"),
        ("2027-04-01", Charter(), "2027-04-01", "2031-03-31"),
        ("2016-12-24", Charter(), "2015-04-01", "2019-03-31"),
        # The förbundsordning may name another day, or a shorter term.
        ("2026-12-31", Charter(term_starts="01-01"), "2023-01-01", "2026-12-31"),
        ("2027-01-19", Charter(term_starts="11-01"), "2026-11-01", "2030-10-31"),
        ("2026-06-01", Charter(term_years=1), "2026-04-01", "2027-03-31"),
        ("2026-06-01", Charter(term_years=2), "2025-04-01", "2027-03-31"),
        ("2026-06-01", Charter(term_years=3), "2026-04-01", "2027-03-31"),
        ("2026-06-01", Charter(term_years=5), "2023-04-01", "2027-03-31"),  # stored by an earlier release
    ],
)
def test_rule_f11_terms_follow_the_general_elections(day, charter, first, last):
    assert compute_term(date.fromisoformat(day), charter) == (date.fromisoformat(first), date.fromisoformat(last))


def test_a_seat_that_ends_before_it_starts_is_refused_beside_its_last_day() -> None:
    with pytest.raises(DomainError) as refused:
        check_seat(build_seat(1, Role.REGULAR, 1, valid_to=date(2015, 3, 31)), [])
    assert refused.value.field == "valid_to"
    assert "2015-04-01 eller senare" in format_message(refused.value)


def format_message(error: DomainError) -> str:
    from app.association.organisation.domain.error_messages import SENTENCES

    return SENTENCES[error.code].format_map(error.details)


def test_one_day_seat_is_valid() -> None:
    check_seat(build_seat(1, Role.REGULAR, 1, valid_to=date(2015, 4, 1)), [])


def test_nobody_sits_twice_in_the_same_body_at_the_same_time() -> None:
    other = build_seat(1, Role.SUBSTITUTE, 1, valid_to=None)
    with pytest.raises(DomainError) as refused:
        check_seat(build_seat(1, Role.REGULAR, 1), [other])
    assert refused.value.code == "association.seat_overlaps"
    assert "Person 1 har redan ett uppdrag här som ersättare" in format_message(refused.value)


@pytest.mark.parametrize(("role", "lacking"), [(Role.CHAIR, "ordförande"), (Role.VICE_CHAIR, "vice ordförande")])
def test_rule_f10_a_board_without_chair_or_vice_chair_says_so(role: Role, lacking: str) -> None:
    seats = [replace(seat, role=Role.REGULAR) if seat.role is role else seat for seat in build_full_board()]
    assert list_warnings(MEMBERS, seats) == [f"F10: Styrelsen saknar {lacking}. Styrelsen väljer bland sina ledamöter."]


def test_rule_f10_a_second_vice_chair_may_outlast_two_who_follow_each_other() -> None:
    first = build_seat(2, Role.VICE_CHAIR, 2, valid_to=date(2016, 12, 31))
    check_seat(
        build_seat(1, Role.VICE_CHAIR, 1), [first, build_seat(3, Role.VICE_CHAIR, 3, valid_from=date(2017, 1, 1))]
    )


@pytest.mark.parametrize(
    ("role", "most", "code"), [(Role.CHAIR, 1, "chair_taken"), (Role.VICE_CHAIR, 2, "vice_chairs_taken")]
)
def test_rule_f10_there_is_one_chair_and_at_most_two_vice_chairs_at_a_time(role: Role, most: int, code: str) -> None:
    others = [build_seat(person, role, person) for person in range(2, 2 + most)]
    check_seat(build_seat(1, role, 1), others[1:])
    with pytest.raises(DomainError) as refused:
        check_seat(build_seat(1, role, 1), others)
    assert refused.value.code == f"association.{code}"
    assert refused.value.field == "role"


def test_others_may_sit_at_the_same_time_and_a_successor_takes_over_the_day_after() -> None:
    before = build_seat(2, Role.CHAIR, 2, valid_to=date(2015, 3, 31), valid_from=date(2011, 4, 1))
    check_seat(build_seat(1, Role.CHAIR, 1), [before, build_seat(3, Role.REGULAR, 3)])


def test_seats_overlap_when_they_share_a_day() -> None:
    days = [date(2015, 1, d) for d in range(1, 6)]
    for a, b, c, d in product(range(5), repeat=4):
        if a > b or c > d:
            continue
        first = build_seat(1, Role.REGULAR, 1, valid_from=days[a], valid_to=days[b])
        second = build_seat(2, Role.REGULAR, 1, valid_from=days[c], valid_to=days[d])
        assert first.overlaps(second) == bool(set(range(a, b + 1)) & set(range(c, d + 1)))
        endless = replace(first, valid_to=None)
        assert endless.overlaps(second) == second.overlaps(endless) == (d >= a)


@pytest.mark.parametrize("text", ["222000-0000", "2220000000", " 556036-0793 ", "212000–0142"])
def test_a_right_organisation_number_is_written_with_its_hyphen(text: str) -> None:
    number = normalize_organisation_number(text)
    assert len(number) == 11
    assert number[6] == "-"


@pytest.mark.parametrize("text", ["222000-0001", "22200000", "222000-00000", "22200A-0000", "", "٢٢٢٠٠٠٠٠٠٠"])
def test_a_wrong_check_digit_is_refused_beside_the_number(text: str) -> None:
    with pytest.raises(DomainError) as refused:
        normalize_organisation_number(text)
    assert refused.value.field == "organisation_number"


def test_every_setting_has_a_source() -> None:
    listed_names = [name for settings in BY_HEADING.values() for name in settings]
    assert sorted(listed_names) == sorted(SETTING_NAMES)
    assert all(setting.source for setting in SETTINGS.values())


def test_the_defaults_are_settings_that_work() -> None:
    check_charter(Charter())
    assert diff_from_defaults(Charter()) == {}


def test_only_settings_that_differ_are_stored() -> None:
    assert diff_from_defaults(Charter(summons_days=10)) == {"summons_days": 10}


@pytest.mark.parametrize(
    ("values", "field", "words"),
    [
        ({"summons_days": 61}, "summons_days", "från 0 till 60"),
        ({"term_years": 0}, "term_years", "från 1 till 4"),
        ({"attestation_days": 15}, "attestation_days", "från 1 till 14"),
        ({"attestation_days": 12, "attestation_reminder_days": 13}, "attestation_reminder_days", "högst 12 dagar"),
        ({"paragraph_pattern": "§ 7"}, "paragraph_pattern", "{nummer}"),
        ({"paragraph_pattern": "§ {nummer}"}, "paragraph_pattern", "{nummer} eller {år}"),
        ({"paragraph_pattern": "§ {number"}, "paragraph_pattern", "går inte att läsa"),
        ({"paragraph_pattern": "§ {number:%%}"}, "paragraph_pattern", "går inte att läsa"),
        ({"paragraph_pattern": "§ {number.real}"}, "paragraph_pattern", "går inte att läsa"),
        ({"paragraph_pattern": "§ {}"}, "paragraph_pattern", "går inte att läsa"),
        ({"case_pattern": "{year}"}, "case_pattern", "{nummer}"),
        ({"term_starts": "13-01"}, "term_starts", "04-01"),
        ({"term_starts": "02-29"}, "term_starts", "04-01"),
    ],
)
def test_invalid_setting_is_refused_with_a_field_error(values: dict[str, object], field: str, words: str) -> None:
    with pytest.raises(DomainError) as refused:
        check_charter(replace(Charter(), **values))  # type: ignore[arg-type]
    assert refused.value.field == field
    assert words in format_message(refused.value)


@pytest.mark.parametrize(
    ("stored", "expected"),
    [
        (Charter(), ("§ {nummer}", "{år}/{nummer:4}")),
        (replace(Charter(), case_pattern="SF-{year}-{serial}"), ("§ {nummer}", "SF-{år}-{nummer}")),
        (replace(Charter(), paragraph_pattern="§ {number:03d}"), ("§ {nummer:3}", "{år}/{nummer:4}")),
    ],
)
def test_patterns_convert_between_swedish_display_and_stored_form(stored: Charter, expected: tuple[str, str]) -> None:
    displayed = to_display_patterns(stored)
    assert (displayed.paragraph_pattern, displayed.case_pattern) == expected
    assert to_stored_patterns(displayed) == stored


def test_an_unreadable_pattern_is_left_to_be_refused() -> None:
    wrong = replace(Charter(), paragraph_pattern="§ {nummer", case_pattern="{}/{annat}")
    assert to_stored_patterns(wrong) == to_display_patterns(wrong) == wrong


@pytest.mark.parametrize("pattern", ["§ {number}/{year}", "Nvsf {number}", "§ {number:03d}"])
def test_rule_num_the_pattern_of_paragraph_numbers_is_the_associations_own(pattern: str) -> None:
    check_charter(Charter(paragraph_pattern=pattern))


@pytest.mark.parametrize("who", ["Styrelsen", "Förbundsstyrelsen", "Samordningsförbundet", "Förbundet"])
def test_a_committee_speaks_for_itself(who):
    charter = Charter(decision_words=f"{who} beslutar:", proposal_words=f"{who} föreslås besluta:")
    spoken = charter.adapt_to_body("Arbetsutskottet")
    assert spoken.decision_words == "Arbetsutskottet beslutar:"
    assert spoken.proposal_words == "Arbetsutskottet föreslås besluta:"


def test_rule_f11_ending_seat_with_a_successor_is_not_flagged():
    """Rule F11."""
    last = date(2019, 1, 31)
    leaving = [build_seat(member, Role.REGULAR, member, valid_to=last) for member in (1, 2)]
    heir = build_seat(9, Role.REGULAR, 2, valid_from=date(2019, 2, 1), valid_to=date(2023, 3, 31))
    assert group_ending_seats([*leaving, heir], date(2019, 1, 15)) == {last: ["Person 1"]}
    late = replace(heir, valid_from=date(2019, 2, 2))
    assert group_ending_seats([*leaving, late], date(2019, 1, 15)) == {last: ["Person 1", "Person 2"]}


@pytest.mark.parametrize(("last_day", "rules"), [(date(2019, 3, 30), ["F11"]), (date(2019, 3, 31), [])])
def test_rule_f11_a_return_after_a_break_is_pointed_out_only_if_she_left_early(last_day, rules):
    earlier = build_seat(1, Role.REGULAR, 1, valid_to=last_day)
    coming = build_seat(1, Role.REGULAR, 1, valid_from=date(2019, 6, 1), valid_to=None)

    assert [shortcoming.rule for shortcoming in check_returns([earlier, coming], Charter(), DAY)] == rules


@pytest.mark.parametrize(("role", "successor_id"), [(Role.ADMINISTRATOR, 2), (Role.APPLICANT, None)])
def test_a_colleague_is_proposed_as_successor_but_never_another_applicant(role, successor_id):
    own, other = (
        SimpleNamespace(person_id=person_id, role=role, body_id=None, member_organisation_id=None, valid_from=DAY)
        for person_id in (1, 2)
    )

    assert find_successor_id(own, [own, other], DAY) == successor_id
