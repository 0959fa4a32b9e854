"""Who chairs and minutes each §, what they sign, and the attendance notes (ATT, F16)."""

from dataclasses import replace
from datetime import date, time
from typing import Any

import pytest

from app.meetings.minutes.domain.attendance.attendance_checks import check_roster
from app.meetings.minutes.domain.attendance.attendance_lists import build_roster
from app.meetings.minutes.domain.attendance.attendance_sentences import describe_vacant_seats, presence_sentences
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.locking.freeze_checks import freezing_problems
from app.meetings.minutes.domain.signatures.signers import format_signed_spans, is_chair_and_secretary, list_signers
from app.meetings.minutes.domain.terms import ChangeKind, FixLocation, Mode, Ruling, SignerRole
from tests.unit.meetings.minutes.people import (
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
    paragraph,
    person,
)

K = ChangeKind


def build_facts(*people: Attendee, **values: Any) -> MinutesFacts:
    """Build complete minutes of three §§ where Helena is secretary and Karin attests."""
    officers = [person(HELENA, takes_minutes=True), person(KARIN, attests=True)]
    rows = [paragraph(place, clauses=("bevilja",)) for place in (1, 2, 3)]
    base_facts = minutes(board(*officers, *people), paragraphs=rows)
    defaults = {
        "closed_at": time(14),
        "attestation_place": "Kansliet",
        "attestation_on": date(2016, 11, 28),
        "attestation_time": time(13),
    }
    return replace(base_facts, **{**defaults, **values})


def list_problem_codes(minutes_facts: MinutesFacts) -> list[str]:
    """Return the codes of the errors and warnings before freezing."""
    return [problem.code for problem in freezing_problems(minutes_facts)]


def list_presence_notes(minutes_facts: MinutesFacts, place: int) -> list[str]:
    return presence_sentences(minutes_facts, place)


def map_signers(minutes_facts: MinutesFacts) -> dict[str, tuple[SignerRole, str]]:
    """Map each signer's name to their role and §§."""
    return {
        signer.name: (signer.role, format_signed_spans(minutes_facts, signer)) for signer in list_signers(minutes_facts)
    }


def test_rule_att_stand_in_chair_leads_and_signs_the_paragraph() -> None:
    minutes_facts = build_facts(person(GORAN, change(K.CHAIRING, 2, 2)))

    assert list_presence_notes(minutes_facts, 2) == ["Göran Lidgren inträder som ordförande under § 58."]
    assert list_presence_notes(minutes_facts, 3) == []
    assert map_signers(minutes_facts) == {
        "Ingrid Sandahl": (SignerRole.CHAIR, "§§ 57, 59"),
        "Göran Lidgren": (SignerRole.CHAIR, "§ 58"),
        "Helena Rosvall": (SignerRole.SECRETARY, ""),
        "Karin Wallmark": (SignerRole.ATTESTER, ""),
    }
    assert list_problem_codes(minutes_facts) == []


def test_rule_att_stand_in_secretary_signs_own_paragraphs_and_secretary_the_rest() -> None:
    max_writes = person(MAX, change(K.WRITING, 2, 3))
    minutes_facts = build_facts(max_writes)

    assert list_presence_notes(minutes_facts, 2) == ["Max Boberg för protokollet vid §§ 58–59."]
    assert list_presence_notes(minutes_facts, 3) == []
    assert map_signers(minutes_facts)["Helena Rosvall"] == (SignerRole.SECRETARY, "§ 57")
    assert map_signers(minutes_facts)["Max Boberg"] == (SignerRole.SECRETARY, "§§ 58–59")


def test_rule_att_somebody_who_leads_and_writes_signs_once_for_both() -> None:
    minutes_facts = build_facts(person(GORAN, change(K.CHAIRING, 2, 2), change(K.WRITING, 3, 3)))
    goran = next(signer for signer in list_signers(minutes_facts) if signer.name == "Göran Lidgren")

    assert map_signers(minutes_facts)["Göran Lidgren"] == (SignerRole.CHAIR, "§§ 58–59")
    assert is_chair_and_secretary(minutes_facts, goran)
    assert not is_chair_and_secretary(minutes_facts, list_signers(minutes_facts)[0])


def test_rule_att_an_attester_who_leads_or_writes_a_paragraph_does_not_attest_it_alone() -> None:
    for kind in (K.CHAIRING, K.WRITING):
        minutes_facts = build_facts(person(KARIN, change(kind, 2, 2), attests=True))

        assert list_problem_codes(minutes_facts) == ["freeze.nobody_to_attest"]
        assert map_signers(minutes_facts)["Karin Wallmark"] == (SignerRole.ATTESTER, "")
        assert list_problem_codes(build_facts(person(ANNELI, attests=True), minutes_facts.attendees[2])) == []


@pytest.mark.parametrize(("kind", "why"), [(K.ABSENT, "är inte med"), (K.RECUSED, "är jävig")])
def test_rule_att_nobody_leads_while_away_or_recused(kind: ChangeKind, why: str) -> None:
    ruling = Ruling.UNDISPUTED if kind is K.RECUSED else None
    goran = person(GORAN, change(K.CHAIRING, 2, None), change(kind, 2, 2, ruling=ruling))
    minutes_facts = build_facts(goran)
    problems = freezing_problems(minutes_facts)

    assert minutes_facts.table.chair(2) == minutes_facts.attendee(CHAIR)
    assert minutes_facts.table.chair(3) == goran
    assert [problem.code for problem in problems] == ["freeze.duty_while_away"]
    assert problems[0].sentence == (
        f"Göran Lidgren ska leda § 58 men {why} då. Välj någon annan eller ta bort närvaroändringen."
    )
    assert problems[0].place is FixLocation.ATTENDANCE


def test_rule_att_a_paragraph_that_the_secretary_left_needs_another_who_writes() -> None:
    absent_secretary = person(HELENA, change(K.ABSENT, 2, 2), takes_minutes=True)
    problems = freezing_problems(build_facts(absent_secretary))
    with_stand_in = build_facts(absent_secretary, person(MAX, change(K.WRITING, 2, 2)))

    assert [(problem.code, problem.position) for problem in problems] == [("freeze.nobody_wrote", 2)]
    assert list_problem_codes(with_stand_in) == []
    assert map_signers(with_stand_in)["Helena Rosvall"] == (SignerRole.SECRETARY, "§§ 57, 59")


def test_latest_stand_in_chair_wins_when_two_overlap() -> None:
    first, second = change(K.CHAIRING, 2, 2), change(K.CHAIRING, 2, 2)
    minutes_facts = build_facts(person(GORAN, second), person(ANNELI, first))

    assert minutes_facts.table.chair(2) == minutes_facts.attendee(GORAN)


def test_rule_f16_distance_needs_the_decision_that_allows_it_and_sound_only_a_reason() -> None:
    video = person(GORAN, mode=Mode.VIDEO)
    heard = person(ANNELI, mode=Mode.AUDIO)
    away = person(VICE, mode=Mode.AUDIO, present=False)

    bare = build_facts(video, heard, away)
    assert list_problem_codes(bare) == ["freeze.distance_basis", "freeze.mode_reason"]
    assert {problem.place for problem in check_roster(bare)} == {FixLocation.DISTANCE}
    reasoned = replace(heard, mode_reason="att bilden bröts.")
    whole = build_facts(video, reasoned, away, distance_basis="styrelsens beslut § 8/2016.")
    assert list_problem_codes(whole) == []
    assert list_presence_notes(whole, 1) == [
        "Göran Lidgren deltar på distans med ljud och bild.",
        "Anneli Nyhlén deltar på distans med enbart ljud med hänvisning till att bilden bröts.",
        "Deltagandet på distans sker med stöd av styrelsens beslut § 8/2016.",
    ]


def test_rule_f16_remote_attendees_are_noted_together_where_they_join() -> None:
    people = [person(who, mode=Mode.VIDEO) for who in (GORAN, ANNELI)]
    late = person(VICE, change(K.ARRIVED, 3), mode=Mode.VIDEO)
    minutes_facts = build_facts(*people, late, distance_basis="arbetsordningen")

    assert list_presence_notes(minutes_facts, 1) == [
        "Göran Lidgren och Anneli Nyhlén deltar på distans med ljud och bild.",
        "Deltagandet på distans sker med stöd av arbetsordningen.",
    ]
    assert list_presence_notes(minutes_facts, 3)[1:] == ["Östen Forsmark deltar på distans med ljud och bild."]
    assert list_presence_notes(build_facts(distance_basis="arbetsordningen"), 1) == []


def test_rule_f13_vacant_seats_are_noted_first_and_count_in_the_total() -> None:
    one_vacant, three_vacant = build_facts(seats=6), build_facts(seats=8)

    assert list_presence_notes(one_vacant, 1) == ["Styrelsen har 6 platser, varav en är vakant."]
    assert list_presence_notes(three_vacant, 1) == ["Styrelsen har 8 platser, varav tre är vakanta."]
    assert list_presence_notes(three_vacant, 2) == []
    assert three_vacant.table.quorum(1).text == "5 av 8, beslutsför"
    assert (describe_vacant_seats(1), describe_vacant_seats(12)) == ("en vakant plats", "12 vakanta platser")


def build_with_substitute(*others: Attendee, last: int | None = 2, **values: Any) -> MinutesFacts:
    """Return minutes where Rolf, who was not ticked as present, is to serve for Anneli at § 58."""
    served = change(K.SERVING, 2, last, replaces_id=ANNELI)
    return build_facts(person(ROLF, served, *values.pop("more", ()), present=False), *others)


def test_rule_sub_serving_substitute_counts_as_present() -> None:
    minutes_facts = build_with_substitute(person(ANNELI, change(K.ABSENT, 2, 2)))
    table = minutes_facts.table
    rolf = minutes_facts.attendee(ROLF)
    assert rolf is not None

    assert [bool(table.presence_of(rolf, place)) for place in (1, 2, 3)] == [False, True, False]
    assert [service.person for service in table.serving(2) if service.replaces] == [rolf]
    assert table.quorum(2) == table.quorum(1)
    assert [(entry.name, entry.spans) for entry in build_roster(minutes_facts).deciding if entry.replaces] == [
        ("Rolf Hedqvist", "§ 58")
    ]
    assert list_problem_codes(minutes_facts) == []


def test_rule_sub_substitution_without_effect_is_flagged() -> None:
    away = person(ANNELI, present=False)

    def list_problem_messages(minutes_facts: MinutesFacts) -> list[str]:
        return [problem.sentence for problem in freezing_problems(minutes_facts)]

    ends = "Ange vem som inte var med, eller ta bort närvaroändringen."
    assert list_problem_messages(build_with_substitute()) == [
        f"Rolf Hedqvist ska tjänstgöra vid § 58 men Anneli Nyhlén är själv med då. {ends}"
    ]
    also = person(ULLA, change(K.SERVING, 2, 2, replaces_id=ANNELI))
    assert list_problem_messages(build_with_substitute(away, also)) == [
        f"Ulla Marklén ska tjänstgöra vid § 58 men platsen är inte ledig då. {ends}"
    ]
    (gone,) = list_problem_messages(build_with_substitute(away, more=[change(K.LEFT, 1)]))
    assert gone.startswith("Rolf Hedqvist ska tjänstgöra vid § 58 men är inte med då.")


def test_rule_sub_a_substitute_may_leave_or_be_recused_while_serving() -> None:
    away = person(ANNELI, present=False)
    recusal = change(K.RECUSED, 2, 2, ruling=Ruling.UNDISPUTED)
    assert list_problem_codes(build_with_substitute(away, more=[recusal])) == []
    assert list_problem_codes(build_with_substitute(away, last=None, more=[change(K.LEFT, 2)])) == []
