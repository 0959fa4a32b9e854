"""Agenda wording: standing items, numbering, clauses (att-satser) and positions."""

from types import SimpleNamespace

import pytest

from app.association.organisation.domain.charter import Charter
from app.kernel.text.cleaning import split_att_clauses
from app.meetings.agenda.domain.items.agenda import (
    ItemDetails,
    ItemKind,
    StandingPart,
    build_standing_items,
    classify_standing_heading,
    compute_item_labels,
    default_proposal,
    describe_election,
    index_for_new_item,
    move_in_order,
    strip_heading_number,
)


@pytest.mark.parametrize(
    ("heading", "standing"),
    [
        ("Sammanträdet öppnas", StandingPart.OPENING),
        ("Mötets öppnande", StandingPart.OPENING),
        ("Godkännande av dagordning", StandingPart.AGENDA),
        ("Val av justerare", StandingPart.ATTESTERS),
        ("Föregående protokoll", StandingPart.PREVIOUS_MINUTES),
        ("Genomgång av protokoll från föregående möte", StandingPart.PREVIOUS_MINUTES),
        ("Övriga frågor", StandingPart.OTHER_QUESTIONS),
        ("Sammanträdet avslutas", StandingPart.CLOSING),
        ("Informationsärenden", StandingPart.NONE),
    ],
)
def test_standing_items_are_recognised_by_heading(heading, standing):
    assert classify_standing_heading(heading) is standing


def test_the_usual_fixed_items_get_their_usual_kinds_and_proposals():
    charter = Charter()
    lines = f"{charter.opening_items}\n\n{charter.closing_items}"

    items = build_standing_items(lines, "den 18 november 2016")

    assert [(i.heading, i.kind, i.clauses) for i in items] == [
        ("Sammanträdet öppnas", ItemKind.INFORMATION, ()),
        ("Godkännande av dagordning", ItemKind.DECISION, ("godkänna dagordningen",)),
        ("Föregående protokoll", ItemKind.DECISION, ("lägga protokollet från den 18 november 2016 till handlingarna",)),
        (
            "Val av justerare",
            ItemKind.ELECTION,
            ("utse en ledamot att tillsammans med ordföranden justera protokollet",),
        ),
        ("Informationsärenden", ItemKind.INFORMATION, ()),
        ("Övriga frågor", ItemKind.INFORMATION, ()),
    ]


def test_an_own_fixed_item_is_for_decision():
    (item,) = build_standing_items("Ekonomisk uppföljning", "")

    assert item.kind is ItemKind.DECISION


def test_the_first_meeting_names_no_day_for_earlier_minutes():
    assert default_proposal(StandingPart.PREVIOUS_MINUTES, "") == ("lägga föregående protokoll till handlingarna",)


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("att bevilja ansökan", "bevilja ansökan"),
        ("Att bevilja ansökan", "bevilja ansökan"),
        ("  att\tatt bevilja", "bevilja"),
        ("att\u00a0bevilja", "bevilja"),
        ("attestera fakturan", "attestera fakturan"),
        ("bevilja att", "bevilja att"),
    ],
)
def test_a_leading_att_is_dropped_since_the_document_writes_it(typed, expected):
    assert split_att_clauses([typed]) == (expected,)


def test_empty_att_satser_are_dropped():
    assert split_att_clauses(["", "  ", "att ", "godkänna"]) == ("godkänna",)


def test_items_are_numbered_from_one_and_subordinate_ones_lettered():
    assert compute_item_labels([False, False, True, True, False]) == ("1", "2", "2 a", "2 b", "3")


def test_a_subordinate_item_with_nothing_above_gets_a_number():
    assert compute_item_labels([True, True]) == ("1", "1 a")


def test_sub_item_letters_continue_after_z():
    assert compute_item_labels([False] + [True] * 28)[-2:] == ("1 aa", "1 ab")


def build_items(headings):
    return [SimpleNamespace(heading=h, standing=StandingPart.NONE, subordinate=False, is_close=False) for h in headings]


def test_a_new_item_goes_before_the_fixed_ones_at_the_end():
    headings = ["Sammanträdet öppnas", "Ansökan", "Informationsärenden", "övriga frågor"]

    assert index_for_new_item(build_items(headings), ["Informationsärenden", "Övriga frågor"]) == 2


def test_a_new_item_goes_last_when_nothing_is_fixed_at_the_end():
    assert index_for_new_item(build_items(["A", "Övriga frågor", "B"]), ["Övriga frågor"]) == 3
    assert index_for_new_item([], ["Övriga frågor"]) == 0


def test_a_new_item_goes_before_a_single_fixed_one():
    assert index_for_new_item(build_items(["A", "Övriga frågor"]), ["Övriga frågor"]) == 1


@pytest.mark.parametrize(
    ("step", "order"), [(-1, (2, 1, 3)), (1, (1, 3, 2)), (-9, (2, 1, 3)), (9, (1, 3, 2)), (0, (1, 2, 3))]
)
def test_an_item_moves_as_far_as_it_goes(step, order):
    assert move_in_order([1, 2, 3], 2, step) == order


def test_an_election_says_what_how_many_and_for_what_term():
    assert describe_election(ItemDetails(None, "revisorer", 2, "för 2018")) == "Väljs: två revisorer, för 2018"
    assert describe_election(ItemDetails(None, "delegater", 15, "")) == "Väljs: 15 delegater"
    assert describe_election(ItemDetails(None, "ombud till NNS", 1, "")) == "Väljs: ett ombud till NNS"
    assert describe_election(ItemDetails(None, "ordförande", None, "för 2018")) == "Väljs: ordförande, för 2018"
    assert describe_election(ItemDetails(None, "", 2, "för 2018")) == ""


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("§ 8 Ekonomi", "Ekonomi"),
        ("§ 8/2017. Ekonomi", "Ekonomi"),
        ("8. Ekonomi", "Ekonomi"),
        ("§ 8", "§ 8"),
        ("8 § Ekonomi", "Ekonomi"),
        ("Ärende 8: Ekonomi", "Ekonomi"),
        ("Punkt 3 Ekonomi", "Ekonomi"),
        ("Punkt 3 i handlingsplanen", "Punkt 3 i handlingsplanen"),
        ("Ärende 2017/12 Ansökan", "Ärende 2017/12 Ansökan"),
        ("7 § lagen om finansiell samordning", "7 § lagen om finansiell samordning"),
        ("2017 års budget", "2017 års budget"),
        ("3 nya insatser", "3 nya insatser"),
        ("§ 8-ärenden", "§ 8-ärenden"),
    ],
)
def test_leading_item_number_is_stripped_from_a_heading(typed, expected):
    assert strip_heading_number(typed) == expected
