"""Recusal: its effect on a § and its wording in the minutes (rules K12, K13, K14)."""

from typing import Any

import pytest

from app.meetings.minutes.domain.attendance.attendance_lists import build_roster, build_roster_at
from app.meetings.minutes.domain.attendance.attendance_sentences import describe_change, presence_sentences
from app.meetings.minutes.domain.attendance.presence import (
    Attendee,
    Change,
    Presence,
    has_recusal,
    was_ruled_not_recused,
)
from app.meetings.minutes.domain.attendance.recusal_text import format_recusal_ground, recusal_sentences
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind, RecusalGround, Ruling
from tests.unit.meetings.minutes.people import (
    ANNELI,
    CHAIR,
    GORAN,
    HELENA,
    KARIN,
    ROLF,
    ULLA,
    VICE,
    board,
    change,
    minutes,
    person,
)

K = ChangeKind


def recusal(first: int = 8, last: int | None = 8, **values: Any) -> Change:
    """Build a recusal, by default undisputed and at § 64."""
    return change(K.RECUSED, first, last, **{"ruling": Ruling.UNDISPUTED, **values})


def list_recusal_notes(*people: Attendee, place: int = 8) -> list[str]:
    """Return the minutes' sentences about recusal at a §."""
    facts: MinutesFacts = minutes(board(*people))
    return recusal_sentences(facts, place)


def test_rule_k12_undisputed_recusal_raised_by_another_is_noted() -> None:
    assert list_recusal_notes(person(GORAN, recusal(raised_by_id=KARIN))) == [
        (
            "Fråga om jäv för Göran Lidgren väcks av Karin Wallmark. Göran Lidgren lämnar "
            "sammanträdet under handläggningen."
        )
    ]


@pytest.mark.parametrize(
    ("raised_by", "begins"),
    [
        (None, "Göran Lidgren anmäler jäv (6 kap. 28 § 2 kommunallagen)."),
        (VICE, "Fråga om jäv för Göran Lidgren (6 kap. 28 § 2 kommunallagen) väcks av Östen Forsmark."),
    ],
)
def test_rule_k12_boards_ruling_of_recusal_is_noted(raised_by: int | None, begins: str) -> None:
    ruled = recusal(ruling=Ruling.RECUSED, raised_by_id=raised_by, ground_kind=RecusalGround.REPRESENTS)
    substitute = person(ULLA, change(K.SERVING, 8, 8, replaces_id=GORAN))
    assert list_recusal_notes(person(GORAN, ruled), substitute) == [
        (
            f"{begins} Styrelsen finner att jäv föreligger. Göran Lidgren lämnar sammanträdet "
            "under handläggningen. Ulla Marklén tjänstgör i ärendet."
        )
    ]


@pytest.mark.parametrize(
    ("raised_by", "begins"),
    [
        (None, "Göran Lidgren väcker fråga om eget jäv."),
        (VICE, "Fråga om jäv för Göran Lidgren väcks av Östen Forsmark."),
    ],
)
def test_rule_k12_member_found_not_recused_keeps_seat_vote_and_signature(raised_by: int | None, begins: str) -> None:
    goran = person(GORAN, recusal(ruling=Ruling.NOT_RECUSED, raised_by_id=raised_by))
    facts = minutes(board(goran))
    table = facts.table
    assert list_recusal_notes(goran) == [f"{begins} Styrelsen finner att jäv inte föreligger."]
    assert not has_recusal(goran, 8)
    assert was_ruled_not_recused(goran, 8)
    assert not was_ruled_not_recused(goran, 9)
    assert table.presence_of(goran, 8) is Presence.WHOLE
    assert table.quorum(8).serving == 5
    assert describe_change(facts, goran.changes[0]) == "prövat, ej jäv vid § 64"


def test_rule_k12_a_later_recusal_at_the_same_paragraph_is_what_counts() -> None:
    goran = person(GORAN, recusal(ruling=Ruling.NOT_RECUSED), recusal())
    assert has_recusal(goran, 8)
    assert not was_ruled_not_recused(goran, 8)


def test_rule_k12_identical_recusals_share_one_sentence() -> None:
    same = {"ground_kind": RecusalGround.PARTY}
    people = [
        person(GORAN, recusal(**same)),
        person(ANNELI, recusal(**same)),
        person(KARIN, recusal(ground_kind=RecusalGround.ASSISTS)),
    ]
    assert list_recusal_notes(*people) == [
        (
            "Karin Wallmark anmäler jäv (6 kap. 28 § 2 eller 4 kommunallagen) och lämnar "
            "sammanträdet under handläggningen."
        ),
        (
            "Göran Lidgren och Anneli Nyhlén anmäler jäv (6 kap. 28 § 1 kommunallagen) och lämnar "
            "sammanträdet under handläggningen."
        ),
    ]


def test_rule_k12_each_substitute_is_named_when_several_are_recused() -> None:
    people = [
        person(GORAN, recusal()),
        person(ANNELI, recusal()),
        person(ULLA, change(K.SERVING, 8, 8, replaces_id=GORAN)),
        person(ROLF, change(K.SERVING, 8, 8, replaces_id=ANNELI)),
    ]
    assert list_recusal_notes(*people) == [
        (
            "Göran Lidgren och Anneli Nyhlén anmäler jäv och lämnar sammanträdet under "
            "handläggningen. I ärendet tjänstgör Ulla Marklén för Göran Lidgren och Rolf Hedqvist "
            "för Anneli Nyhlén."
        )
    ]


def test_rule_k12_recusal_from_several_paragraphs_is_noted_once_with_the_span() -> None:
    goran = person(GORAN, recusal(8, 10))
    assert list_recusal_notes(goran) == [
        "Göran Lidgren anmäler jäv och lämnar sammanträdet under handläggningen av §§ 64–66."
    ]
    assert list_recusal_notes(goran, place=9) == []
    assert list_recusal_notes(person(GORAN, recusal(8, None)))[0].endswith("handläggningen av §§ 64–70.")


def test_ground_combines_the_legal_reference_and_free_text() -> None:
    assert format_recusal_ground(recusal()) == ""
    assert format_recusal_ground(recusal(ground="egen sak")) == "egen sak"
    ground = {"ground_kind": RecusalGround.OTHER}
    assert format_recusal_ground(recusal(**ground)) == "6 kap. 28 § 4 kommunallagen"
    assert format_recusal_ground(recusal(ground="granne", **ground)) == ("6 kap. 28 § 4 kommunallagen, granne")
    legal_reference = "6 kap. 28 § 1 kommunallagen"
    assert format_recusal_ground(recusal(ground=legal_reference, **ground)) == legal_reference


def test_rule_k13_an_official_is_recused_too_and_it_changes_no_seat() -> None:
    helena = person(HELENA, recusal(), takes_minutes=True, title="förbundschef")
    facts = minutes(board(helena))
    table = facts.table
    assert list_recusal_notes(helena) == ["Helena Rosvall anmäler jäv och lämnar sammanträdet under handläggningen."]
    assert table.quorum(8).serving == 5
    assert table.secretary(8) is None
    entry = build_roster(facts).others[0]
    assert entry.spans == "§§ 57–63, 65–70"
    assert build_roster_at(facts, 8).others == ()


def test_rule_k12_recusal_overrides_other_attendance_changes() -> None:
    goran = person(GORAN, recusal(), change(K.PRESENT, 8, 8), change(K.ARRIVED, 8))
    assert minutes(board(goran)).table.presence_of(goran, 8) is Presence.AWAY


def test_rule_k14_recusal_gives_no_relief_from_quorum() -> None:
    people = [person(who, recusal()) for who in (VICE, KARIN, GORAN)]
    facts = minutes(board(*people))
    table = facts.table
    assert (table.quorum(8).serving, table.quorum(8).seats) == (2, 5)
    assert not table.quorum(8).reached
    assert presence_sentences(facts, 8) == ["Styrelsen är inte beslutsför i ärendet: 2 av 5 platser är besatta."]


def test_rule_att_stand_in_chair_and_secretary_are_noted_after_the_recusal() -> None:
    helena = person(HELENA, recusal(), takes_minutes=True)
    people = [person(CHAIR, recusal()), helena, person(KARIN, change(K.WRITING, 8, 8))]
    facts = minutes(board(*people))
    leaves = "anmäler jäv och lämnar sammanträdet under handläggningen."
    assert recusal_sentences(facts, 8) == [
        f"Ingrid Sandahl och Helena Rosvall {leaves}",
        "Östen Forsmark inträder som ordförande under § 64.",
        "Karin Wallmark för protokollet vid § 64.",
    ]
    assert presence_sentences(facts, 8) == []
    assert recusal_sentences(facts, 9) == []


def test_the_paragraphs_of_a_secretary_who_leaves_are_printed_once() -> None:
    facts = minutes(board(person(HELENA, recusal(), takes_minutes=True), person(KARIN, change(K.WRITING, 8, 8))))
    roster = build_roster(facts)
    lines = {line.person.id: (line.role, line.spans) for line in (*roster.deciding, *roster.others)}

    assert lines[HELENA] == ("tjänsteperson, sekreterare", "§§ 57–63, 65–70")
    assert lines[KARIN] == ("ledamot, sekreterare § 64", "")
