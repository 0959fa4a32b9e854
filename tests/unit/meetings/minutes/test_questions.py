"""Who takes part in one question of a § and not in the rest of it (rules K10, K12, K14, ATT)."""

from __future__ import annotations

from typing import Any

import pytest

from app.meetings.minutes.domain.acts import list_possible_dissenters, reservation_sentences
from app.meetings.minutes.domain.attending import check_paragraph_duties, check_roster
from app.meetings.minutes.domain.ballots import (
    describe_ballot_question,
    list_ineligible_voters,
    list_missing_voters,
    list_voters,
)
from app.meetings.minutes.domain.facts import BallotFacts, MinutesFacts, strip_question_prefix
from app.meetings.minutes.domain.freezing import format_signed_spans, list_signers
from app.meetings.minutes.domain.immediate import list_paragraph_signers
from app.meetings.minutes.domain.motions import list_possible_movers
from app.meetings.minutes.domain.presence import Attendee, Change, Presence
from app.meetings.minutes.domain.roster import (
    build_roster,
    build_roster_at,
    describe_quorum,
    format_presence_spans,
    list_quorum_runs,
    list_recused_at,
    recusal_sentences,
)
from app.meetings.minutes.domain.sentences import describe_change, presence_sentences
from app.meetings.minutes.domain.terms import ChangeKind, Choice, Ruling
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
WAY = "stödet till Vägen vidare"
AT = 8  # § 64


def only(kind: ChangeKind, **values: Any) -> Change:
    """Build an attendance change limited to one question of § 64."""
    return change(kind, AT, AT, question=WAY, **values)


def recused(**values: Any) -> Change:
    """Return a recusal from the question."""
    return only(K.RECUSED, ruling=Ruling.UNDISPUTED, **values)


@pytest.fixture
def facts() -> MinutesFacts:
    """Karin is recused in one question of § 64, and Ulla serves for her there alone."""
    return made(
        person(KARIN, recused(ground="ordförande i föreningen")),
        person(ULLA, only(K.SERVING, replaces_id=KARIN), present=False),
    )


def made(*people: Attendee) -> MinutesFacts:
    """Return the minutes of a board with these people."""
    return minutes(board(*people, person(HELENA, takes_minutes=True)))


def ids(people: Any) -> set[int]:
    """Return the attendee ids of attendees or of entries that refer to them."""
    return {getattr(one, "person", one).id for one in people}


def test_rule_k12_who_is_recused_in_one_question_serves_in_the_rest(facts: MinutesFacts) -> None:
    table = facts.table
    assert KARIN in ids(table.serving(AT))
    assert ULLA not in ids(table.serving(AT))
    assert ids(table.serving(AT, WAY)) == {CHAIR, VICE, GORAN, ANNELI, ULLA}
    assert table.quorum(AT, WAY).text == "5 av 5, beslutsför"
    karin, ulla = facts.attendee(KARIN), facts.attendee(ULLA)
    assert karin
    assert ulla
    assert (table.presence_of(karin, AT), table.presence_of(karin, AT, WAY)) == (
        Presence.WHOLE,
        Presence.AWAY,
    )
    assert (table.presence_of(ulla, AT), table.presence_of(ulla, AT, WAY)) == (
        Presence.AWAY,
        Presence.WHOLE,
    )
    assert table.serving(AT + 1, WAY) == table.serving(AT + 1)


def test_the_front_page_and_an_extract_say_that_it_was_a_part(facts: MinutesFacts) -> None:
    entries = {one.person.id: one for one in build_roster(facts).deciding}
    assert entries[KARIN].spans == "§§ 57–63, 65–70, del av § 64"
    assert entries[ULLA].spans == "del av § 64"
    assert entries[ULLA].replaces == (("Karin Wallmark", ""),)
    assert entries[GORAN].spans == ""
    there = {one.person.id: one.spans for one in build_roster_at(facts, AT).deciding}
    assert (there[KARIN], there[ULLA], there[GORAN]) == ("del av § 64", "del av § 64", "")
    assert ULLA not in ids(build_roster_at(facts, AT + 1).deciding)
    ulla = facts.attendee(ULLA)
    assert ulla
    assert format_presence_spans(facts, ulla) == "del av § 64"


def test_what_happened_is_told_at_the_paragraph_once(facts: MinutesFacts) -> None:
    assert recusal_sentences(facts, AT) == [
        (
            f"Karin Wallmark anmäler jäv (ordförande i föreningen) i frågan om {WAY} och lämnar "
            "sammanträdet medan frågan handläggs. Ulla Marklén tjänstgör i frågan."
        )
    ]
    assert presence_sentences(facts, AT) == []


def test_somebody_who_was_out_for_a_question_and_the_one_who_served() -> None:
    facts = made(
        person(KARIN, only(K.ABSENT)),
        person(ULLA, only(K.SERVING, replaces_id=KARIN), present=False),
    )
    assert presence_sentences(facts, AT) == [
        f"Karin Wallmark är inte närvarande i frågan om {WAY}.",
        f"Ulla Marklén (Arbetsförmedlingen) tjänstgör för Karin Wallmark i frågan om {WAY}.",
    ]
    karin, ulla = facts.attendee(KARIN), facts.attendee(ULLA)
    assert karin
    assert ulla
    assert describe_change(facts, karin.changes[0]) == f"inte med i frågan om {WAY}, § 64"
    assert describe_change(facts, ulla.changes[0]) == (
        f"tjänstgör för Karin Wallmark i frågan om {WAY}, § 64"
    )


def test_rule_k14_each_question_has_its_own_quorum() -> None:
    facts = made(*(person(who, recused()) for who in (KARIN, GORAN, ANNELI)))
    table = facts.table
    assert describe_quorum(table, AT) == (
        f"5 av 5, beslutsför; 2 av 5, inte beslutsför i frågan om {WAY}"
    )
    assert [(words, quorum.serving) for words, quorum, _ in list_quorum_runs(facts)] == [
        ("§§ 57–70", 5),
        (f"§ 64 i frågan om {WAY}", 2),
    ]
    assert presence_sentences(facts, AT) == [
        f"Styrelsen är inte beslutsför i frågan om {WAY}: 2 av 5 platser är besatta."
    ]


def test_those_who_take_part_in_a_question_vote_in_it(facts: MinutesFacts) -> None:
    table = facts.table
    votes = tuple((who, Choice.YES) for who in (CHAIR, VICE, GORAN, ANNELI, KARIN))
    ballot = BallotFacts(1, yes_means="bifall", no_means="avslag", votes=votes, question=WAY)
    assert ids(list_voters(facts, AT, WAY)) == {CHAIR, VICE, GORAN, ANNELI, ULLA}
    assert ids(list_ineligible_voters(facts, AT, ballot)) == {KARIN}
    assert ids(list_missing_voters(facts, AT, ballot)) == {ULLA}
    assert describe_ballot_question(facts, AT, ballot).startswith(
        f"Votering begärs i frågan om {WAY} och verkställs."
    )
    assert {KARIN, ULLA} <= ids(list_possible_movers(table, AT)) & ids(
        list_possible_dissenters(facts, AT)
    )


def test_rule_k1_somebody_may_take_no_part_in_the_decision_of_one_question() -> None:
    facts = made(person(KARIN, only(K.ASIDE)))
    table = facts.table
    assert table.quorum(AT, WAY).serving == 5
    assert KARIN not in ids(list_voters(facts, AT, WAY))
    assert KARIN in ids(list_voters(facts, AT))
    assert reservation_sentences(facts, AT) == [
        f"Karin Wallmark deltar inte i beslutet i frågan om {WAY}."
    ]
    assert reservation_sentences(facts, AT + 1) == []


def test_rule_att_whoever_leads_one_question_signs_the_paragraph_too() -> None:
    facts = made(person(CHAIR, recused()))
    table = facts.table
    chair, vice = facts.attendee(CHAIR), facts.attendee(VICE)
    assert (table.chair(AT), table.chair(AT, WAY)) == (chair, vice)
    assert recusal_sentences(facts, AT) == [
        (
            f"Ingrid Sandahl anmäler jäv i frågan om {WAY} och lämnar sammanträdet medan frågan "
            "handläggs."
        ),
        f"Östen Forsmark inträder som ordförande i frågan om {WAY}.",
    ]
    spans = {one.name: format_signed_spans(facts, one) for one in list_signers(facts)}
    assert spans == {"Ingrid Sandahl": "", "Östen Forsmark": "§ 64", "Helena Rosvall": ""}
    assert "Östen Forsmark" in {one.name for one in list_paragraph_signers(facts, AT)}
    assert "Östen Forsmark" not in {one.name for one in list_paragraph_signers(facts, AT + 1)}
    entries = {one.person.id: one.role for one in build_roster(facts).deciding}
    assert entries[VICE] == "vice ordförande, ordförande del av § 64"


def test_the_law_is_silent_about_a_part_of_a_matter_and_the_secretary_is_told(
    facts: MinutesFacts,
) -> None:
    (warning,) = check_paragraph_duties(facts, facts.at(AT))
    assert warning.sentence.startswith("§ 64: olika personer deltar i olika frågor.")
    assert list(check_paragraph_duties(facts, facts.at(AT + 1))) == []
    assert list(check_roster(facts)) == []


def test_who_serves_in_vain_in_a_question_is_pointed_out() -> None:
    facts = made(person(ULLA, only(K.SERVING, replaces_id=KARIN)))
    (problem,) = check_roster(facts)
    assert "Karin Wallmark är själv med" in problem.sentence


def test_who_is_recused_is_named_with_the_question(facts: MinutesFacts) -> None:
    assert [(one.id, where) for one, where in list_recused_at(facts, AT)] == [
        (KARIN, f" i frågan om {WAY}")
    ]


@pytest.mark.parametrize(
    ("typed", "kept"),
    [
        ("  i frågan om  stödet till X. ", "stödet till X"),
        ("Frågan om lokalen", "lokalen"),
        ("om lokalen", "lokalen"),
        ("Omställningsstödet", "Omställningsstödet"),
        ("", ""),
    ],
)
def test_a_question_is_what_follows_the_words_that_are_always_there(typed: str, kept: str) -> None:
    assert strip_question_prefix(typed) == kept


def test_rule_att_another_may_take_the_minutes_of_one_question() -> None:
    facts = made(person(KARIN, only(K.WRITING)))
    assert f"Karin Wallmark för protokollet i frågan om {WAY}." in presence_sentences(facts, AT)
