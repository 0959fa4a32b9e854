"""Who chairs and minutes each §, what they sign, and the attendance notes (ATT, F16)."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, time
from typing import Any

import pytest

from app.meetings.minutes.domain.attending import check_roster
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.freezing import (
    format_signed_spans,
    freezing_problems,
    is_chair_and_secretary,
    list_signers,
)
from app.meetings.minutes.domain.presence import Attendee
from app.meetings.minutes.domain.roster import build_roster
from app.meetings.minutes.domain.sentences import describe_vacant_seats, presence_sentences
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


def facts(*people: Attendee, **values: Any) -> MinutesFacts:
    """Build complete minutes of three §§ where Helena is secretary and Karin attests."""
    given = [person(HELENA, takes_minutes=True), person(KARIN, attests=True)]
    rows = [paragraph(place, clauses=("bevilja",)) for place in (1, 2, 3)]
    made = minutes(board(*given, *people), paragraphs=rows)
    whole = {
        "closed_at": time(14),
        "attestation_place": "Kansliet",
        "attestation_on": date(2016, 11, 28),
        "attestation_time": time(13),
    }
    return replace(made, **{**whole, **values})


def codes(made: MinutesFacts) -> list[str]:
    """Return the codes of the errors and warnings before freezing."""
    return [one.code for one in freezing_problems(made)]


def told(made: MinutesFacts, place: int) -> list[str]:
    return presence_sentences(made, place)


def signed(made: MinutesFacts) -> dict[str, tuple[SignerRole, str]]:
    """Map each signer's name to their role and §§."""
    return {one.name: (one.role, format_signed_spans(made, one)) for one in list_signers(made)}


def test_rule_att_whoever_is_chosen_leads_the_paragraph_and_signs_it() -> None:
    made = facts(person(GORAN, change(K.CHAIRING, 2, 2)))

    assert told(made, 2) == ["Göran Lidgren inträder som ordförande under § 58."]
    assert told(made, 3) == []
    assert signed(made) == {
        "Ingrid Sandahl": (SignerRole.CHAIR, "§§ 57, 59"),
        "Göran Lidgren": (SignerRole.CHAIR, "§ 58"),
        "Helena Rosvall": (SignerRole.SECRETARY, ""),
        "Karin Wallmark": (SignerRole.ATTESTER, ""),
    }
    assert codes(made) == []


def test_rule_att_whoever_writes_a_paragraph_signs_it_and_the_secretary_the_rest() -> None:
    max_writes = person(MAX, change(K.WRITING, 2, 3))
    made = facts(max_writes)

    assert told(made, 2) == ["Max Boberg för protokollet vid §§ 58–59."]
    assert told(made, 3) == []
    assert signed(made)["Helena Rosvall"] == (SignerRole.SECRETARY, "§ 57")
    assert signed(made)["Max Boberg"] == (SignerRole.SECRETARY, "§§ 58–59")


def test_rule_att_somebody_who_leads_and_writes_signs_once_for_both() -> None:
    made = facts(person(GORAN, change(K.CHAIRING, 2, 2), change(K.WRITING, 3, 3)))
    goran = next(one for one in list_signers(made) if one.name == "Göran Lidgren")

    assert signed(made)["Göran Lidgren"] == (SignerRole.CHAIR, "§§ 58–59")
    assert is_chair_and_secretary(made, goran)
    assert not is_chair_and_secretary(made, list_signers(made)[0])


def test_rule_att_an_attester_who_leads_or_writes_a_paragraph_does_not_attest_it_alone() -> None:
    for kind in (K.CHAIRING, K.WRITING):
        made = facts(person(KARIN, change(kind, 2, 2), attests=True))

        assert codes(made) == ["freeze.nobody_to_attest"]
        assert signed(made)["Karin Wallmark"] == (SignerRole.ATTESTER, "")
        assert codes(facts(person(ANNELI, attests=True), made.attendees[2])) == []


@pytest.mark.parametrize(
    ("kind", "why"),
    [
        (K.ABSENT, "är inte med"),
        (K.RECUSED, "är jävig"),
    ],
)
def test_rule_att_nobody_leads_while_away_or_recused(kind: ChangeKind, why: str) -> None:
    ruling = Ruling.UNDISPUTED if kind is K.RECUSED else None
    goran = person(GORAN, change(K.CHAIRING, 2, None), change(kind, 2, 2, ruling=ruling))
    made = facts(goran)
    found = freezing_problems(made)

    assert made.table.chair(2) == made.attendee(CHAIR)
    assert made.table.chair(3) == goran
    assert [one.code for one in found] == ["freeze.duty_while_away"]
    assert found[0].sentence == (
        f"Göran Lidgren ska leda § 58 men {why} då. "
        "Välj någon annan eller ta bort närvaroändringen."
    )
    assert found[0].place is FixLocation.ATTENDANCE


def test_rule_att_a_paragraph_that_the_secretary_left_needs_another_who_writes() -> None:
    left = person(HELENA, change(K.ABSENT, 2, 2), takes_minutes=True)
    found = freezing_problems(facts(left))
    helped = facts(left, person(MAX, change(K.WRITING, 2, 2)))

    assert [(one.code, one.position) for one in found] == [("freeze.nobody_wrote", 2)]
    assert codes(helped) == []
    assert signed(helped)["Helena Rosvall"] == (SignerRole.SECRETARY, "§§ 57, 59")


def test_the_latest_choice_holds_where_two_were_chosen() -> None:
    first, second = change(K.CHAIRING, 2, 2), change(K.CHAIRING, 2, 2)
    made = facts(person(GORAN, second), person(ANNELI, first))

    assert made.table.chair(2) == made.attendee(GORAN)


def test_rule_f16_distance_needs_the_decision_that_allows_it_and_sound_only_a_reason() -> None:
    video = person(GORAN, mode=Mode.VIDEO)
    heard = person(ANNELI, mode=Mode.AUDIO)
    away = person(VICE, mode=Mode.AUDIO, present=False)

    bare = facts(video, heard, away)
    assert codes(bare) == ["freeze.distance_basis", "freeze.mode_reason"]
    assert {one.place for one in check_roster(bare)} == {FixLocation.DISTANCE}
    reasoned = replace(heard, mode_reason="att bilden bröts.")
    whole = facts(video, reasoned, away, distance_basis="styrelsens beslut § 8/2016.")
    assert codes(whole) == []
    assert told(whole, 1) == [
        "Göran Lidgren deltar på distans med ljud och bild.",
        "Anneli Nyhlén deltar på distans med enbart ljud med hänvisning till att bilden bröts.",
        "Deltagandet på distans sker med stöd av styrelsens beslut § 8/2016.",
    ]


def test_rule_f16_several_at_distance_are_told_together_from_where_they_come() -> None:
    people = [person(who, mode=Mode.VIDEO) for who in (GORAN, ANNELI)]
    late = person(VICE, change(K.ARRIVED, 3), mode=Mode.VIDEO)
    made = facts(*people, late, distance_basis="arbetsordningen")

    assert told(made, 1) == [
        "Göran Lidgren och Anneli Nyhlén deltar på distans med ljud och bild.",
        "Deltagandet på distans sker med stöd av arbetsordningen.",
    ]
    assert told(made, 3)[1:] == ["Östen Forsmark deltar på distans med ljud och bild."]
    assert told(facts(distance_basis="arbetsordningen"), 1) == []


def test_rule_f13_vacant_seats_are_told_first_and_count_in_the_total() -> None:
    one, three = facts(seats=6), facts(seats=8)

    assert told(one, 1) == ["Styrelsen har 6 platser, varav en är vakant."]
    assert told(three, 1) == ["Styrelsen har 8 platser, varav tre är vakanta."]
    assert told(three, 2) == []
    assert three.table.quorum(1).text == "5 av 8, beslutsför"
    assert (describe_vacant_seats(1), describe_vacant_seats(12)) == (
        "en vakant plats",
        "12 vakanta platser",
    )


def serving(*others: Attendee, last: int | None = 2, **values: Any) -> MinutesFacts:
    """Return minutes where Rolf, who was not ticked as present, is to serve for Anneli at § 58."""
    served = change(K.SERVING, 2, last, replaces_id=ANNELI)
    return facts(person(ROLF, served, *values.pop("more", ()), present=False), *others)


def test_rule_sub_whoever_is_set_to_serve_was_there_and_counts() -> None:
    made = serving(person(ANNELI, change(K.ABSENT, 2, 2)))
    table = made.table
    rolf = made.attendee(ROLF)
    assert rolf is not None

    assert [bool(table.presence_of(rolf, place)) for place in (1, 2, 3)] == [False, True, False]
    assert [service.person for service in table.serving(2) if service.replaces] == [rolf]
    assert table.quorum(2) == table.quorum(1)
    assert [(one.name, one.spans) for one in build_roster(made).deciding if one.replaces] == [
        ("Rolf Hedqvist", "§ 58")
    ]
    assert codes(made) == []


def test_rule_sub_somebody_who_serves_in_vain_is_pointed_out() -> None:
    away = person(ANNELI, present=False)

    def told_of(made: MinutesFacts) -> list[str]:
        return [one.sentence for one in freezing_problems(made)]

    ends = "Ange vem som inte var med, eller ta bort närvaroändringen."
    assert told_of(serving()) == [
        f"Rolf Hedqvist ska tjänstgöra vid § 58 men Anneli Nyhlén är själv med då. {ends}"
    ]
    also = person(ULLA, change(K.SERVING, 2, 2, replaces_id=ANNELI))
    assert told_of(serving(away, also)) == [
        f"Ulla Marklén ska tjänstgöra vid § 58 men platsen är inte ledig då. {ends}"
    ]
    (gone,) = told_of(serving(away, more=[change(K.LEFT, 1)]))
    assert gone.startswith("Rolf Hedqvist ska tjänstgöra vid § 58 men är inte med då.")


def test_rule_sub_a_substitute_may_leave_or_be_recused_while_serving() -> None:
    away = person(ANNELI, present=False)
    recusal = change(K.RECUSED, 2, 2, ruling=Ruling.UNDISPUTED)
    assert codes(serving(away, more=[recusal])) == []
    assert codes(serving(away, last=None, more=[change(K.LEFT, 2)])) == []
