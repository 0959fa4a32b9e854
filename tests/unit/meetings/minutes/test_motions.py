"""Motions in words (rule K3)."""

from dataclasses import replace
from datetime import date

import pytest

from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import Deliberation, MotionFacts
from app.meetings.minutes.domain.terms import ChangeKind, MotionKind, Outcome
from app.meetings.minutes.domain.voting.election_clause import election_clause
from app.meetings.minutes.domain.voting.motions import (
    format_body_name,
    list_possible_movers,
    motion_sentences,
    to_genitive,
    withdrawn_sentence,
)
from tests.unit.meetings.minutes.matters import grant, matter, motion
from tests.unit.meetings.minutes.people import (
    AKE,
    CHAIR,
    GORAN,
    KARIN,
    MAX,
    ULLA,
    board,
    change,
    minutes,
    paragraph,
    person,
)

K = MotionKind


def build_motion(kind, *movers, text="", withdrawn=False, number=1):
    return MotionFacts(number, kind, movers or (KARIN,), text, withdrawn)


def build_minutes(*motions, **values):
    return minutes(board(), paragraphs=[paragraph(1, deliberation=Deliberation(motions=motions, **values))])


def test_rule_k3_every_kind_of_motion_reads_as_a_secretary_would_write_it():
    motions = [
        build_motion(K.APPROVAL),
        build_motion(K.REJECTION, KARIN, GORAN),
        build_motion(K.AMENDMENT, text="beloppet ändras till 400 000 kr"),
        build_motion(K.ADDITION, text="insatsen följs upp efter ett år"),
        build_motion(K.REFERRAL_BACK),
        build_motion(K.REFERRAL_BACK, text="ärendet återremitteras för att kostnaden ska utredas"),
        build_motion(K.TABLING, KARIN, GORAN, CHAIR),
    ]
    assert motion_sentences(build_minutes(*motions), 1) == [
        "Karin Wallmark yrkar bifall till förslaget.",
        "Karin Wallmark och Göran Lidgren yrkar avslag.",
        "Karin Wallmark yrkar att beloppet ändras till 400 000 kr.",
        "Karin Wallmark yrkar som tillägg att insatsen följs upp efter ett år.",
        "Karin Wallmark yrkar att ärendet återremitteras.",
        "Karin Wallmark yrkar att ärendet återremitteras för att kostnaden ska utredas.",
        "Ingrid Sandahl, Karin Wallmark och Göran Lidgren yrkar att ärendet bordläggs.",
    ]


@pytest.mark.parametrize(
    ("kind", "values", "words"),
    [
        (K.APPROVAL, {"target_id": 1, "by": GORAN}, "bifall till sitt eget yrkande"),
        (K.REJECTION, {"target_id": 1}, "avslag på Göran Lidgrens tilläggsyrkande"),
        (K.REJECTION, {"keys": (2,)}, "avslag på förslaget i den del som gäller att anta budgeten"),
        (K.APPROVAL, {"text": "LSG tackas"}, "bifall till förslaget och att LSG tackas"),
        (K.TABLING, {"keys": (2,)}, "att ärendet bordläggs i den del som gäller att anta budgeten"),
        (
            K.TABLING,
            {"ending": Ending(Outcome.TABLED, until=date(2017, 6, 4))},
            "att ärendet bordläggs till sammanträdet den 4 juni 2017",
        ),
        (
            K.REFERRAL_BACK,
            {"ending": Ending(Outcome.REFERRED_BACK, "att\na) räkna om\nb) höra LSG.")},
            "att ärendet återremitteras för att a) räkna om\nb) höra LSG",
        ),
        (K.AMENDMENT, {"ruling": grant(200)}, "att bevilja 200 kr"),
        (
            K.AMENDMENT,
            {"ruling": grant(200), "text": "stödet minskas"},
            "att stödet minskas. Yrkandet innebär att bevilja 200 kr",
        ),
    ],
)
def test_a_motion_says_what_it_is_about(kind, values, words):
    facts, _ = matter(motion(1, K.ADDITION, "följa upp", by=GORAN), motion(2, kind, **values))

    assert motion_sentences(facts, 1)[1].partition(" yrkar ")[2] == f"{words}."


def test_rule_k3_a_withdrawn_motion_is_kept_and_never_printed():
    gone = build_motion(K.REJECTION, withdrawn=True)
    facts = build_minutes(build_motion(K.APPROVAL), gone)
    assert motion_sentences(facts, 1) == ["Karin Wallmark yrkar bifall till förslaget."]
    assert facts.at(1).deliberation.motions[1] == gone
    assert withdrawn_sentence(facts, gone) == "Karin Wallmark återtar sitt yrkande om avslag."
    both = build_motion(K.AMENDMENT, KARIN, GORAN, text="beloppet sänks", withdrawn=True)
    assert withdrawn_sentence(facts, both) == (
        "Karin Wallmark och Göran Lidgren återtar sitt gemensamma yrkande om ändring: beloppet sänks."
    )


def test_a_mover_who_is_no_longer_on_the_roster_leaves_a_dash():
    assert motion_sentences(build_minutes(build_motion(K.REJECTION, 99)), 1) == ["– yrkar avslag."]


def test_only_serving_or_partly_present_members_may_move_k10():
    people = board(
        person(GORAN, change(ChangeKind.ARRIVED, 1, partly=True)),
        person(KARIN, change(ChangeKind.RECUSED, 1, 1)),
        person(ULLA),
        person(AKE, change(ChangeKind.SERVING, 1, 1, replaces_id=KARIN)),
        person(MAX),
    )
    facts = minutes(people)
    allowed_ids = [attendee.id for attendee in list_possible_movers(facts.table, 1)]
    assert GORAN in allowed_ids
    assert AKE in allowed_ids
    assert not {KARIN, ULLA, MAX} & set(allowed_ids)


def test_names_and_bodies_in_running_text():
    assert to_genitive("Anders Marcus") == "Anders Marcus"
    assert to_genitive("Karin Wallmark") == "Karin Wallmarks"
    assert format_body_name(minutes(board())) == "styrelsen"
    assert format_body_name(replace(minutes(board()), body_name="LSG")) == "LSG"


def test_a_closing_full_stop_is_left_out_of_an_election():
    clause = election_clause(["Eva Ek"], office="firmatecknare.", term="för 2027.")

    assert clause == "utse Eva Ek till firmatecknare för 2027"
