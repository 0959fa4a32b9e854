"""The data of the minutes in the cases that an ordinary meeting does not show."""

from dataclasses import replace
from datetime import UTC, date, datetime, time
from types import SimpleNamespace

import pytest

from app.documents.kinds import PROTOKOLL
from app.meetings.minutes.documents import build_extract_context, build_minutes_context
from app.meetings.minutes.domain.terms import ChangeKind, Ruling
from tests.unit.meetings.minutes.people import (
    ANNELI,
    CHAIR,
    GORAN,
    HELENA,
    KARIN,
    ULLA,
    board,
    change,
    minutes,
    paragraph,
    person,
)

HEAD = SimpleNamespace(
    name="Samordningsförbundet Älvbygden",
    town="Älvby",
    organisation_number="222000-0000",
    postal_address="",
    visiting_address="",
    telephone="",
    email="",
    web_page="",
)


def build_facts(*others, **values):
    people = [person(HELENA, takes_minutes=True), person(KARIN, attests=True), *others]
    base_facts = minutes(board(*people), paragraphs=[paragraph(1, clauses=("bevilja",))])
    return replace(base_facts, closed_at=time(14), **values)


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("Styrelsen", "Protokoll från styrelsens sammanträde den 18 november 2016"),
        ("LSG", "Protokoll från LSG:s sammanträde den 18 november 2016"),
        ("Utvecklingsgrupp Nords", "Protokoll från utvecklingsgrupp Nords sammanträde den 18"),
    ],
)
def test_the_heading_names_the_body_in_swedish(name, words):
    context = build_minutes_context(build_facts(body_name=name), HEAD)

    assert context["rubrik"].startswith(words)


@pytest.mark.parametrize(
    ("values", "words"),
    [
        ({}, ""),
        ({"attestation_place": "Kansliet"}, "Kansliet"),
        ({"attestation_on": date(2016, 11, 28)}, "Måndagen den 28 november 2016"),
        (
            {"attestation_place": "på kansliet", "attestation_on": date(2016, 11, 28), "attestation_time": time(13)},
            "På kansliet, måndagen den 28 november 2016 kl. 13.00",
        ),
    ],
)
def test_rule_k7_the_front_page_tells_when_the_minutes_are_attested(values, words):
    context = build_minutes_context(build_facts(**values), HEAD)

    assert context["justeringens_plats_och_tid"] == words
    assert context["justeras_senast"] == "2016-12-02"


def test_a_chair_who_took_the_minutes_has_one_line_for_both():
    both = build_facts(person(CHAIR, takes_minutes=True), person(HELENA))

    assert [row["roll"] for row in build_minutes_context(both, HEAD)["underskrifter"]] == [
        "ordförande och sekreterare",
        "justerare",
    ]


def test_minutes_without_an_attester_leave_a_gap_and_name_their_paragraphs():
    nobody = build_facts(person(KARIN))

    context = build_minutes_context(nobody, HEAD)

    assert (context["justerare"], context["paragrafspann"]) == ("", "§ 57")


def test_the_properties_name_the_case_and_the_moment():
    moment = datetime(2016, 11, 21, 13, tzinfo=UTC)

    properties = PROTOKOLL.properties(build_minutes_context(build_facts(), HEAD), moment)

    assert (properties.title, properties.identifier, properties.created) == (
        "Protokoll 2016-11-18",
        "2016/0001",
        moment,
    )


def test_rule_f13_the_quorum_of_each_paragraph_is_recorded_in_the_frozen_data():
    away = [person(who, present=False) for who in (GORAN, ANNELI)]
    context = build_minutes_context(build_facts(*away), HEAD)

    assert [row["beslutsforhet"] for row in context["deltagande"]["paragrafer"]] == ["3 av 5, beslutsför"]


def test_rule_att_the_signatures_say_who_led_and_who_wrote_which_paragraphs():
    minutes_facts = build_facts(person(GORAN, change(ChangeKind.CHAIRING, 1, 1), change(ChangeKind.WRITING, 1, 1)))
    context = build_minutes_context(minutes_facts, HEAD)

    assert [signature["text"] for signature in context["underskrifter"]] == [
        "Göran Lidgren, ordförande och sekreterare",
        "Karin Wallmark, justerare",
    ]


def build_extract(people):
    """Return an extract of two of three §§."""
    minutes_facts = minutes(people, paragraphs=[paragraph(place) for place in (1, 2, 3)])
    frozen = build_minutes_context(minutes_facts, HEAD)
    return build_extract_context(
        frozen,
        numbers=[57, 58],
        pattern="§ {number}",
        year=2016,
        attested=[date(2016, 11, 28)] * len(frozen["underskrifter"]),
        posted="",
        certified_by=("Helena Rosvall", "förbundschef"),
        town_and_day="",
    )


def test_extract_has_one_row_for_a_member_recused_from_one_question():
    recusal = change(ChangeKind.RECUSED, 2, 2, ruling=Ruling.UNDISPUTED, question="lokalen")
    people = board(person(CHAIR, recusal), person(KARIN, attests=True))

    extract_data = build_extract(people)

    rows = [(row["namn"], row["roll"], row["paragrafer"]) for row in extract_data["beslutande"]]
    assert rows[:2] == [
        ("Ingrid Sandahl", "ordförande", "§ 57, del av § 58"),
        ("Östen Forsmark", "vice ordförande, ordförande del av § 58", ""),
    ]
    assert len(rows) == len(people)


def test_substitute_serving_in_one_question_is_listed_as_present_for_the_rest_in_an_extract():
    serves = change(ChangeKind.SERVING, 2, 2, replaces_id=KARIN, question="lokalen")
    absence = change(ChangeKind.ABSENT, 2, 2, question="lokalen")

    extract_data = build_extract(board(person(KARIN, absence), person(ULLA, serves), person(CHAIR, attests=True)))

    ulla = [row["paragrafer"] for row in extract_data["beslutande"] if row["namn"] == "Ulla Marklén"]
    assert (ulla, [row["paragrafer"] for row in extract_data["ej_tjanstgorande"]]) == (["del av § 58"], ["§ 57"])


def test_departure_after_a_paragraph_is_noted_after_its_text():
    leaver = person(KARIN, change(ChangeKind.LEFT, 1, clock=time(14)))

    (row,) = build_minutes_context(build_facts(leaver), HEAD)["paragrafer"]

    assert row["narvaro"] == []
    assert row["anteckningar"] == ["Karin Wallmark lämnar sammanträdet kl. 14.00, efter § 57."]


@pytest.mark.parametrize(
    ("decided", "printed"),
    [
        (("bevilja", "följa upp"), []),
        (("bevilja", "följa upp", "informera"), []),
        (("bevilja", "följa upp i maj"), ["följa upp"]),
        (("avslå",), ["bevilja", "följa upp"]),
    ],
)
def test_only_the_proposed_clauses_that_the_decision_does_not_repeat_are_printed(decided, printed):
    paragraphs = (paragraph(1, proposal=("bevilja", "följa upp"), clauses=decided),)

    [row] = build_minutes_context(build_facts(paragraphs=paragraphs), HEAD)["paragrafer"]

    assert (row["forslag"], row["beslut"]) == (printed, list(decided))
