"""Who takes part in one question of a § and not in the rest of it (rules K10, K12, K14, ATT)."""

from typing import Any

import pytest

from app.meetings.minutes.domain.attendance.attendance_checks import check_paragraph_duties, check_roster
from app.meetings.minutes.domain.attendance.attendance_lists import (
    build_roster,
    build_roster_at,
    describe_quorum,
    format_presence_spans,
    list_quorum_runs,
)
from app.meetings.minutes.domain.attendance.attendance_sentences import describe_change, presence_sentences
from app.meetings.minutes.domain.attendance.presence import Attendee, Change, Presence
from app.meetings.minutes.domain.attendance.recusal_text import list_recused_at, recusal_sentences
from app.meetings.minutes.domain.facts import BallotFacts, MinutesFacts, strip_question_prefix
from app.meetings.minutes.domain.signatures.immediate_attestation import list_paragraph_signers
from app.meetings.minutes.domain.signatures.signers import format_signed_spans, list_signers
from app.meetings.minutes.domain.terms import ChangeKind, Choice, Ruling
from app.meetings.minutes.domain.voting.ballot_results import (
    describe_ballot_question,
    list_ineligible_voters,
    list_missing_voters,
)
from app.meetings.minutes.domain.voting.majorities import list_voters
from app.meetings.minutes.domain.voting.motions import list_possible_movers
from app.meetings.minutes.domain.voting.reservations import list_possible_dissenters, reservation_sentences
from tests.unit.meetings.minutes.people import (
    ANNELI,
    CHAIR,
    GORAN,
    HELENA,
    KARIN,
    ULLA,
    VICE,
    board,
    change,
    minutes,
    person,
)

K = ChangeKind
QUESTION = "stödet till Vägen vidare"
PLACE = 8  # § 64


def change_in_question(kind: ChangeKind, **values: Any) -> Change:
    """Build an attendance change limited to one question of § 64."""
    return change(kind, PLACE, PLACE, question=QUESTION, **values)


def recusal_from_question(**values: Any) -> Change:
    """Return a recusal from the question."""
    return change_in_question(K.RECUSED, ruling=Ruling.UNDISPUTED, **values)


@pytest.fixture
def facts() -> MinutesFacts:
    """Karin is recused in one question of § 64, and Ulla serves for her there alone."""
    return build_minutes(
        person(KARIN, recusal_from_question(ground="ordförande i föreningen")),
        person(ULLA, change_in_question(K.SERVING, replaces_id=KARIN), present=False),
    )


def build_minutes(*people: Attendee) -> MinutesFacts:
    """Return the minutes of a board with these people."""
    return minutes(board(*people, person(HELENA, takes_minutes=True)))


def collect_ids(people: Any) -> set[int]:
    """Return the attendee ids of attendees or of entries that refer to them."""
    return {getattr(entry, "person", entry).id for entry in people}


def test_rule_k12_member_recused_from_one_question_serves_in_the_rest(facts: MinutesFacts) -> None:
    table = facts.table
    assert KARIN in collect_ids(table.serving(PLACE))
    assert ULLA not in collect_ids(table.serving(PLACE))
    assert collect_ids(table.serving(PLACE, QUESTION)) == {CHAIR, VICE, GORAN, ANNELI, ULLA}
    assert table.quorum(PLACE, QUESTION).text == "5 av 5, beslutsför"
    karin, ulla = facts.attendee(KARIN), facts.attendee(ULLA)
    assert karin
    assert ulla
    assert (table.presence_of(karin, PLACE), table.presence_of(karin, PLACE, QUESTION)) == (
        Presence.WHOLE,
        Presence.AWAY,
    )
    assert (table.presence_of(ulla, PLACE), table.presence_of(ulla, PLACE, QUESTION)) == (Presence.AWAY, Presence.WHOLE)
    assert table.serving(PLACE + 1, QUESTION) == table.serving(PLACE + 1)


def test_front_page_and_extract_show_partial_participation(facts: MinutesFacts) -> None:
    entries = {entry.person.id: entry for entry in build_roster(facts).deciding}
    assert entries[KARIN].spans == "§§ 57–63, 65–70, del av § 64"
    assert entries[ULLA].spans == "del av § 64"
    assert entries[ULLA].replaces == (("Karin Wallmark", ""),)
    assert entries[GORAN].spans == ""
    spans_by_id = {entry.person.id: entry.spans for entry in build_roster_at(facts, PLACE).deciding}
    assert (spans_by_id[KARIN], spans_by_id[ULLA], spans_by_id[GORAN]) == ("del av § 64", "del av § 64", "")
    assert ULLA not in collect_ids(build_roster_at(facts, PLACE + 1).deciding)
    ulla = facts.attendee(ULLA)
    assert ulla
    assert format_presence_spans(facts, ulla) == "del av § 64"


def test_recusal_from_a_question_is_noted_once(facts: MinutesFacts) -> None:
    assert recusal_sentences(facts, PLACE) == [
        (
            f"Karin Wallmark anmäler jäv (ordförande i föreningen) i frågan om {QUESTION} "
            "och lämnar "
            "sammanträdet medan frågan handläggs. Ulla Marklén tjänstgör i frågan."
        )
    ]
    assert presence_sentences(facts, PLACE) == []


def test_absence_and_substitution_in_one_question_are_noted() -> None:
    facts = build_minutes(
        person(KARIN, change_in_question(K.ABSENT)),
        person(ULLA, change_in_question(K.SERVING, replaces_id=KARIN), present=False),
    )
    assert presence_sentences(facts, PLACE) == [
        f"Karin Wallmark är inte närvarande i frågan om {QUESTION}.",
        f"Ulla Marklén (Arbetsförmedlingen) tjänstgör för Karin Wallmark i frågan om {QUESTION}.",
    ]
    karin, ulla = facts.attendee(KARIN), facts.attendee(ULLA)
    assert karin
    assert ulla
    assert describe_change(facts, karin.changes[0]) == f"inte med i frågan om {QUESTION}, § 64"
    assert describe_change(facts, ulla.changes[0]) == (f"tjänstgör för Karin Wallmark i frågan om {QUESTION}, § 64")


def test_rule_k14_each_question_has_its_own_quorum() -> None:
    facts = build_minutes(*(person(who, recusal_from_question()) for who in (KARIN, GORAN, ANNELI)))
    table = facts.table
    assert describe_quorum(table, PLACE) == (f"5 av 5, beslutsför; 2 av 5, inte beslutsför i frågan om {QUESTION}")
    assert [(words, quorum.serving) for words, quorum, _ in list_quorum_runs(facts)] == [
        ("§§ 57–70", 5),
        (f"§ 64 i frågan om {QUESTION}", 2),
    ]
    assert presence_sentences(facts, PLACE) == [
        f"Styrelsen är inte beslutsför i frågan om {QUESTION}: 2 av 5 platser är besatta."
    ]


def test_only_participants_in_a_question_vote_on_it(facts: MinutesFacts) -> None:
    table = facts.table
    votes = tuple((who, Choice.YES) for who in (CHAIR, VICE, GORAN, ANNELI, KARIN))
    ballot = BallotFacts(1, yes_means="bifall", no_means="avslag", votes=votes, question=QUESTION)
    assert collect_ids(list_voters(facts, PLACE, QUESTION)) == {CHAIR, VICE, GORAN, ANNELI, ULLA}
    assert collect_ids(list_ineligible_voters(facts, PLACE, ballot)) == {KARIN}
    assert collect_ids(list_missing_voters(facts, PLACE, ballot)) == {ULLA}
    assert describe_ballot_question(facts, PLACE, ballot).startswith(
        f"Votering begärs i frågan om {QUESTION} och verkställs."
    )
    assert {KARIN, ULLA} <= collect_ids(list_possible_movers(table, PLACE)) & collect_ids(
        list_possible_dissenters(facts, PLACE)
    )


def test_rule_k1_somebody_may_take_no_part_in_the_decision_of_one_question() -> None:
    facts = build_minutes(person(KARIN, change_in_question(K.ASIDE)))
    table = facts.table
    assert table.quorum(PLACE, QUESTION).serving == 5
    assert KARIN not in collect_ids(list_voters(facts, PLACE, QUESTION))
    assert KARIN in collect_ids(list_voters(facts, PLACE))
    assert reservation_sentences(facts, PLACE) == [f"Karin Wallmark deltar inte i beslutet i frågan om {QUESTION}."]
    assert reservation_sentences(facts, PLACE + 1) == []


def test_rule_att_chair_of_one_question_also_signs_the_paragraph() -> None:
    facts = build_minutes(person(CHAIR, recusal_from_question()))
    table = facts.table
    chair, vice = facts.attendee(CHAIR), facts.attendee(VICE)
    assert (table.chair(PLACE), table.chair(PLACE, QUESTION)) == (chair, vice)
    assert recusal_sentences(facts, PLACE) == [
        (f"Ingrid Sandahl anmäler jäv i frågan om {QUESTION} och lämnar sammanträdet medan frågan handläggs."),
        f"Östen Forsmark inträder som ordförande i frågan om {QUESTION}.",
    ]
    spans = {signer.name: format_signed_spans(facts, signer) for signer in list_signers(facts)}
    assert spans == {"Ingrid Sandahl": "", "Östen Forsmark": "§ 64", "Helena Rosvall": ""}
    assert "Östen Forsmark" in {signer.name for signer in list_paragraph_signers(facts, PLACE)}
    assert "Östen Forsmark" not in {signer.name for signer in list_paragraph_signers(facts, PLACE + 1)}
    entries = {entry.person.id: entry.role for entry in build_roster(facts).deciding}
    assert entries[VICE] == "vice ordförande, ordförande del av § 64"


def test_different_participants_per_question_give_a_warning(facts: MinutesFacts) -> None:
    (warning,) = check_paragraph_duties(facts, facts.at(PLACE))
    assert warning.sentence.startswith("§ 64: olika personer deltar i olika frågor.")
    assert list(check_paragraph_duties(facts, facts.at(PLACE + 1))) == []
    assert list(check_roster(facts)) == []


def test_substitution_for_a_present_member_in_a_question_is_flagged() -> None:
    facts = build_minutes(person(ULLA, change_in_question(K.SERVING, replaces_id=KARIN)))
    (problem,) = check_roster(facts)
    assert "Karin Wallmark är själv med" in problem.sentence


def test_recused_member_is_listed_with_the_question(facts: MinutesFacts) -> None:
    assert [(attendee.id, where) for attendee, where in list_recused_at(facts, PLACE)] == [
        (KARIN, f" i frågan om {QUESTION}")
    ]


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("  i frågan om  stödet till X. ", "stödet till X"),
        ("Frågan om lokalen", "lokalen"),
        ("om lokalen", "lokalen"),
        ("Omställningsstödet", "Omställningsstödet"),
        ("", ""),
    ],
)
def test_standard_prefix_is_stripped_from_a_question(typed: str, expected: str) -> None:
    assert strip_question_prefix(typed) == expected


def test_rule_att_another_may_take_the_minutes_of_one_question() -> None:
    facts = build_minutes(person(KARIN, change_in_question(K.WRITING)))
    assert f"Karin Wallmark för protokollet i frågan om {QUESTION}." in presence_sentences(facts, PLACE)
