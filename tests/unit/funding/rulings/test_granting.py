"""What can be granted, and the sentences that say it (rules PART, A5)."""

from datetime import date

import pytest

from app.association.register.domain.wording import (
    format_as_subclause,
    format_reasons_paragraph,
    list_wordings,
    word_as_release_2,
)
from app.funding.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost
from app.funding.applications.domain.states import ApplicationKind, DecisionKind
from app.funding.rulings.domain.clauses import build_clauses, describe_application
from app.funding.rulings.domain.ruling import (
    SHARED,
    AppliedLine,
    Ruling,
    Subject,
    build_applied_lines,
    check_amounts,
    get_full_amounts,
    normalise_ruling,
    validate_ruling,
)
from app.kernel.core.errors import DomainError

WHOLE = (AppliedLine(0, "Medfinansiering", {2017: 10_000_000, 2018: 20_000_000}),)
TWO = (AppliedLine(1, "Personal", {2017: 8_000_000, 2018: 8_000_000}), AppliedLine(2, "Lokaler", {2017: 2_000_000}))
SUBJECT = Subject("Älvby kommun", "Vägen ut", starts_on=date(2017, 4, 1), ends_on=date(2018, 12, 31))


def test_without_costs_of_its_own_the_whole_amount_is_one_line():
    budget = ApplicationBudget(costs=(Cost("staff", amounts={"2017": 5}),), applied={2018: 2, 2017: 1, 2019: 0})
    assert build_applied_lines(budget) == (AppliedLine(0, "Medfinansiering", {2017: 1, 2018: 2}),)


def test_costs_that_the_association_pays_are_the_lines_when_they_add_up():
    costs = (
        Cost("staff", "", ASSOCIATION, {"2017": 3}),
        Cost("premises", "Lokal i Älvby", ASSOCIATION, {"2017": 1, "2018": 2}),
        Cost("staff", "Kommunens", "Älvby kommun", {"2017": 9}),
    )
    assert build_applied_lines(ApplicationBudget(costs=costs, applied={2017: 4, 2018: 2})) == (
        AppliedLine(1, "Personal", {2017: 3}),
        AppliedLine(2, "Lokal i Älvby", {2017: 1, 2018: 2}),
    )
    (line,) = build_applied_lines(ApplicationBudget(costs=costs, applied={2017: 4}))
    assert line.text == "Medfinansiering"


def test_what_nobody_is_chosen_to_pay_is_a_line_beside_the_others():
    costs = (
        Cost("staff", "", ASSOCIATION, {"2017": 3}),
        Cost("premises", "Lokal i Älvby", amounts={"2017": 2, "2018": 2}),
    )
    budget = ApplicationBudget(costs=costs, applied={2017: 5, 2018: 1})
    assert build_applied_lines(budget) == (
        AppliedLine(1, "Personal", {2017: 3}),
        AppliedLine(SHARED, "Lokal i Älvby", {2017: 2, 2018: 1}),
    )
    more = ApplicationBudget(costs=(*costs, Cost("travel", amounts={"2018": 1})), applied=budget.applied)
    assert build_applied_lines(more)[-1].text == "Del av övriga kostnader"
    assert build_applied_lines(more, in_one=True) == (AppliedLine(0, "Medfinansiering", {2017: 5, 2018: 1}),)


@pytest.mark.parametrize(
    ("amounts", "codes"),
    [
        ({(2017, 1): 8_000_000, (2017, 2): 2_000_000}, []),
        ({(2017, 1): 8_000_001}, ["grant.above_applied"]),
        ({(2018, 2): 1}, ["grant.no_such_cell"]),
        ({(2018, 2): 0}, []),
        ({(2017, 1): -1, (2017, 2): 9_000_000}, ["grant.negative", "grant.above_applied"]),
    ],
)
def test_rule_part_each_line_and_year_is_held_by_itself(amounts, codes):
    """Rule PART."""
    errors = check_amounts(TWO, amounts)
    assert [error.code for error in errors.values()] == codes


@pytest.mark.parametrize(
    ("ruling", "code", "field"),
    [
        (Ruling(DecisionKind.GRANT_IN_PART), "grant.nothing", "kind"),
        (Ruling(DecisionKind.GRANT_IN_PART, get_full_amounts(WHOLE)), "grant.not_less", "kind"),
        (Ruling(DecisionKind.GRANT_IN_PART, {(2017, 0): 10_000_001}), "grant.above_applied", "ore_2017_0"),
        (Ruling(DecisionKind.REJECT), "grant.no_reasons", "reasons"),
        (Ruling(DecisionKind.REFER_BACK), "grant.no_refer_to", "refer_to"),
    ],
)
def test_rule_part_and_a5_a_ruling_says_what_its_kind_asks_for(ruling, code, field):
    """Rules PART, A5."""
    with pytest.raises(DomainError) as refusal:
        validate_ruling(ruling, WHOLE)
    assert (refusal.value.code, refusal.value.field) == (code, field)


@pytest.mark.parametrize(
    "ruling",
    [
        Ruling(DecisionKind.GRANT, get_full_amounts(WHOLE)),
        Ruling(DecisionKind.GRANT_IN_PART, {(2017, 0): 9_999_999, (2018, 0): 20_000_000}),
        Ruling(DecisionKind.REJECT, reasons="Medel saknas."),
        Ruling(DecisionKind.REFER_BACK, refer_to="till LSG"),
        Ruling(DecisionKind.TABLE, table_to=date(2017, 4, 28)),
    ],
)
def test_a_whole_ruling_passes(ruling):
    validate_ruling(ruling, WHOLE)
    assert normalise_ruling(ruling, WHOLE) == ruling


def test_what_a_kind_has_no_use_for_is_left_out():
    everything = Ruling(
        DecisionKind.GRANT,
        {(2017, 0): 1},
        (" Rapport ", "", "• att slutrapport lämnas"),
        "Skäl",
        "till LSG",
        date(2017, 4, 28),
    )
    assert normalise_ruling(everything, WHOLE) == Ruling(
        DecisionKind.GRANT, get_full_amounts(WHOLE), conditions=("Rapport", "slutrapport lämnas")
    )
    assert Ruling(DecisionKind.REJECT, {(2017, 0): 1}).total == 0


@pytest.mark.parametrize(
    ("ruling", "subject", "lines", "expected_clauses"),
    [
        (
            Ruling(DecisionKind.GRANT, get_full_amounts(WHOLE)),
            SUBJECT,
            WHOLE,
            [
                (
                    "bevilja Älvby kommun medfinansiering med högst 300\xa0000\xa0kr för insatsen "
                    "Vägen ut under perioden 2017–2018, fördelat med 100\xa0000\xa0kr 2017 och "
                    "200\xa0000\xa0kr 2018"
                )
            ],
        ),
        (
            Ruling(DecisionKind.GRANT, {(2017, 0): 100}, ("Att insatsen redovisar.",)),
            Subject("A", "B", starts_on=date(2017, 1, 1), ends_on=date(2017, 2, 1)),
            WHOLE,
            [
                "bevilja A medfinansiering med högst 1\xa0kr för insatsen B under 2017",
                "Villkor:\xa0Att insatsen redovisar.",
            ],
        ),
        (
            Ruling(DecisionKind.GRANT_IN_PART, {(2017, 1): 100, (2017, 2): 200}),
            Subject("A", "B"),
            TWO,
            [
                (
                    "delvis bevilja ansökan från A om medfinansiering av insatsen B, med "
                    "högst 3\xa0kr, varav hela beloppet avser 2017, och i övrigt avslå den"
                ),
                "fördela beloppet på Personal med 1\xa0kr och Lokaler med 2\xa0kr",
            ],
        ),
        (
            Ruling(DecisionKind.GRANT),
            Subject("A", "B", ApplicationKind.EXTENSION, date(2017, 1, 1), date(2017, 5, 31)),
            (),
            ["förlänga insatsen B till och med den 31 maj 2017"],
        ),
        (
            Ruling(DecisionKind.GRANT),
            Subject("A", "B", ApplicationKind.CHANGE),
            (),
            ["godkänna den sökta ändringen av insatsen B"],
        ),
        (
            Ruling(DecisionKind.REJECT, reasons="Insatsen ryms inte i ramen."),
            Subject("A", "B"),
            (),
            ["avslå ansökan från A om medfinansiering av insatsen B", "Skäl:\xa0Insatsen ryms inte i ramen."],
        ),
        (
            Ruling(DecisionKind.REFER_BACK, refer_to="att beskriva målgruppen."),
            Subject("A", "B"),
            (),
            ["återremittera ärendet för att beskriva målgruppen"],
        ),
        (
            Ruling(DecisionKind.REFER_BACK, refer_to="Till LSG för att beskriva målgruppen"),
            Subject("A", "B"),
            (),
            ["återremittera ärendet till LSG för att beskriva målgruppen"],
        ),
        (
            Ruling(DecisionKind.TABLE, table_to=date(2017, 4, 28)),
            Subject("A", "B"),
            (),
            ["bordlägga ärendet till sammanträdet den 28 april 2017"],
        ),
        (Ruling(DecisionKind.TABLE), Subject("A", "B"), (), ["bordlägga ärendet till nästa sammanträde"]),
    ],
)
def test_a_ruling_is_said_in_official_swedish(ruling, subject, lines, expected_clauses):
    assert list(build_clauses(ruling, subject, lines)) == expected_clauses


@pytest.mark.parametrize(
    ("reasons", "quoted", "in_release_2"),
    [
        ("Överlappar annat.", "Överlappar annat", "med motiveringen att Överlappar annat"),
        ("Medel saknas.", "Medel saknas", "med motiveringen att medel saknas"),
        ("Att det är dyrt", "Att det är dyrt", "med motiveringen att det är dyrt"),
        ("Dyrt. Oklart.", "Dyrt. Oklart", "med följande motivering: Dyrt. Oklart"),
        ("Dyrt\nOklart", "Dyrt Oklart", "med följande motivering: Dyrt Oklart"),
    ],
)
def test_rule_a5_reasons_are_quoted_and_the_former_wording_is_known(reasons, quoted, in_release_2):
    """Rule A5."""
    start = "avslå ansökan från A om medfinansiering av insatsen B"
    generated = build_clauses(Ruling(DecisionKind.REJECT, reasons=reasons), Subject("A", "B"))

    assert generated == (start, f"Skäl:\xa0{quoted}.")
    assert list_wordings(generated, reasons)[1] == (f"{start} med följande motivering: {quoted}",)
    assert word_as_release_2(generated, reasons) == (f"{start} {in_release_2}",)


def test_parts_of_sentences():
    assert format_as_subclause("Att  redovisa.") == "redovisa"


@pytest.mark.parametrize(
    ("subject", "ore", "expected_text"),
    [
        (SUBJECT, 100, "ansöker om 1\xa0kr i medfinansiering för insatsen Vägen ut under perioden"),
        (Subject("A", "B"), 0, "A ansöker om beslut för insatsen B."),
        (
            Subject("A", "B", ApplicationKind.EXTENSION, ends_on=date(2017, 5, 31)),
            100,
            "om förlängning av insatsen B till och med den 31 maj 2017 och om 1\xa0kr",
        ),
        (
            Subject("A", "B", ApplicationKind.EXTENSION, ends_on=date(2017, 5, 31)),
            0,
            "om förlängning av insatsen B till och med den 31 maj 2017.",
        ),
    ],
)
def test_what_is_asked_for_is_said_above_the_proposal(subject, ore, expected_text):
    assert expected_text in describe_application(subject, ore)


def test_costs_that_nobody_else_pays_are_lines_of_their_own():
    costs = (Cost("staff", amounts={"2017": 700}), Cost("travel", amounts={"2017": 300}))
    lines = build_applied_lines(ApplicationBudget(("2017",), costs, applied={2017: 1_000}))
    assert [line.text for line in lines] == ["Personal", "Resor och logi"]


def test_a_change_of_content_without_money_is_asked_for_as_a_change():
    subject = Subject("Medlefors", "Bron", ApplicationKind.CHANGE)
    assert describe_application(subject, 0) == "Medlefors ansöker om ändring av insatsen Bron."


def test_conditions_are_still_recognised_as_release_2_worded_them():
    clauses = ("bevilja medel", "Villkor:\xa0Insatsen redovisar.")

    assert word_as_release_2(clauses) == ("bevilja medel", "som villkor ange att insatsen redovisar")
    assert ("bevilja medel", "beslutet gäller på villkor att insatsen redovisar") in list_wordings(clauses)


@pytest.mark.parametrize(
    ("reasons", "worded", "in_release_3"),
    [
        (
            "För:\n• hyra\n• mat\n• resor\nSök igen.",
            "För: hyra, mat och resor. Sök igen",
            "För: • hyra • mat • resor Sök igen",
        ),
        ("- Dyrt.\n- Oklart.", "Dyrt. Oklart", "- Dyrt. - Oklart"),
        ("• hyra och el\n• resor", "hyra och el; resor", "• hyra och el • resor"),
        ("1. hyra\n2. resor", "1. hyra och 2. resor", "1. hyra 2. resor"),
    ],
)
def test_a_list_of_reasons_becomes_a_sentence_and_its_signed_wording_is_still_known(reasons, worded, in_release_3):
    lead = "avslå ansökan med följande motivering: "
    clauses = ("avslå ansökan", format_reasons_paragraph(reasons))

    assert clauses[1] == f"Skäl:\xa0{worded}."
    assert list_wordings(clauses, reasons) == [clauses, (lead + worded,), (lead + in_release_3,)]


def test_a_partial_grant_is_still_recognised_as_release_4_worded_it():
    ruling = Ruling(DecisionKind.GRANT_IN_PART, {(2017, 1): 100, (2017, 2): 200}, ("Projektet rapporterar",), "Dyrt.")
    clauses = build_clauses(ruling, Subject("A", "B"), TWO)

    assert clauses[2:] == ("Skäl:\xa0Dyrt.", "Villkor:\xa0Projektet rapporterar.")
    assert list_wordings(clauses, "Dyrt.")[1] == (
        (
            "bevilja ansökan från A om medfinansiering av insatsen B till en del, med högst 3\xa0kr, varav hela "
            "beloppet avser 2017, och i övrigt avslå den med följande motivering: Dyrt"
        ),
        clauses[1],
        "beslutet gäller på villkor att Projektet rapporterar",
    )
