"""What a rättelse may change, and how it reads (rule UNL, FL 36 §)."""

from datetime import date

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.corrections.domain.correction import (
    MAX_TEXT_LENGTH,
    CorrectionRequest,
    build_ruling_correction,
    describe_correction,
    format_correction_title,
    list_changed_parts,
    list_paragraph_texts,
    validate_text_correction,
)
from app.meetings.corrections.domain.first_page import FirstPageChange, PersonChange, describe_change, is_valid_json
from tests.unit.meetings.minutes.matters import grant
from tests.unit.meetings.minutes.people import MAX, board, minutes, person

ROW = {
    "tal": 62,
    "nummer": "§ 62",
    "rubrik": "Förlängning av tre insatser",
    "beslut": ["förlänga insatsen till och med\n den 31 juni 2017", {"text": "utse Bo Ek"}],
    "omrostningar": [],
    "dnr": None,
}


def test_rule_unl_corrected_text_must_occur_in_the_paragraph():
    validate_text_correction(CorrectionRequest.of("den 31 juni 2017", "den 30 juni 2017", "Juni har 30 dagar."), ROW)
    validate_text_correction(CorrectionRequest.of("med den  31 juni", "med den 30 juni", "Juni har 30 dagar."), ROW)
    validate_text_correction(CorrectionRequest.of("Bo Ek", "Bo Eek", "Namnet är felstavat."), ROW)

    with pytest.raises(DomainError) as refused:
        validate_text_correction(CorrectionRequest.of("den 31 maj 2017", "den 30 juni 2017", "Fel."), ROW)

    assert (refused.value.code, refused.value.field) == ("correction.not_said", "was")
    assert refused.value.details["label"] == "§ 62"


def test_rule_unl_the_bare_number_of_the_paragraph_is_no_text_of_it():
    assert "62" not in list_paragraph_texts(ROW)
    assert "§ 62" in list_paragraph_texts(ROW)


@pytest.mark.parametrize(
    ("was", "should_be", "reason", "code", "field"),
    [
        ("  ", "x", "y", "correction.no_was", "was"),
        ("Bo Ek", " ", "y", "correction.no_should_be", "should_be"),
        ("Bo Ek", "Bo  Ek", "y", "correction.same", "should_be"),
        ("Bo Ek", "Bo Eek", " ", "correction.no_reason", "reason"),
        ("Bo Ek", "x" * (MAX_TEXT_LENGTH + 1), "y", "correction.too_long", "should_be"),
        ("x" * (MAX_TEXT_LENGTH + 1), "y", "y", "correction.too_long", "was"),
    ],
)
def test_rule_unl_a_rattelse_says_what_is_wrong_what_it_should_be_and_why(was, should_be, reason, code, field):
    with pytest.raises(DomainError) as refused:
        validate_text_correction(CorrectionRequest.of(was, should_be, reason), ROW)

    assert (refused.value.code, refused.value.field) == (code, field)


def test_rule_unl_the_sentence_names_who_made_it_and_when():
    correction = CorrectionRequest.of("31 juni", "30 juni", "Juni har 30 dagar.")
    made_by = "Bo Almqvist, ordförande"

    text = describe_correction("§ 62", date(2016, 11, 18), correction, made_by=made_by, made_on=date(2016, 12, 5))

    assert text == (
        "Rättelse av § 62 den 18 november 2016: ”31 juni” ska rätteligen vara ”30 juni”. "
        "Rättelsen är gjord av Bo Almqvist, ordförande, den 5 december 2016."
    )
    assert format_correction_title(2) == "Rättelse 2"


@pytest.mark.parametrize(
    ("texts", "code", "field"),
    [
        (("Bo Ek", "", "Fel belopp."), "correction.text_and_ruling", "was"),
        (("", "Bo Eek", "Fel belopp."), "correction.text_and_ruling", "was"),
        (("", "", " "), "correction.no_reason", "reason"),
    ],
)
def test_rule_unl_a_rattelse_of_a_ruling_has_a_reason_and_corrects_no_text(texts, code, field):
    with pytest.raises(DomainError) as refused:
        build_ruling_correction(CorrectionRequest.of(*texts), grant(600), grant(400))

    assert (refused.value.code, refused.value.field) == (code, field)


@pytest.mark.parametrize(
    ("values", "is_valid"),
    [
        ({"opened_at": "09:15", "closed_at": "16:45"}, True),
        ({"closed_at": "kvart i fem"}, False),
        ({"unknown_field": ""}, False),
        ({"people": [{"index": 0, "first": "1"}]}, False),
    ],
)
def test_an_imported_change_of_the_first_page_needs_known_fields_real_times_and_whole_numbers(values, is_valid):
    assert is_valid_json(FirstPageChange().to_json() | values, attendee_count=5) is is_valid


@pytest.mark.parametrize(("capacity", "is_valid"), [("regular", True), ("guest", False), ("kassör", False)])
def test_an_imported_change_gives_a_person_only_a_capacity_on_the_board(capacity, is_valid):
    stored = FirstPageChange(people=(PersonChange(0, capacity=capacity),)).to_json()

    assert is_valid_json(stored, attendee_count=5) is is_valid


def test_a_correction_spells_out_that_a_guest_was_absent():
    facts = minutes(board(person(MAX)))
    absent = PersonChange(index=5, is_present=False, first=1, last=14)

    was, should_be = describe_change(facts, FirstPageChange(people=(absent,)))

    assert "Max Boberg" in was
    assert should_be == "Frånvarande: Max Boberg"


VOTED = ROW | {
    "beslut_inledning": "Styrelsen beslutar",
    "omrostningar": [
        {
            "inledning": "Ja för bifall, Nej för avslag.",
            "roster": [{"namn": "Bo Alm", "organisation": "Älvstads kommun", "rost": "Nej"}],
            "resultat": "Resultat: 3 ja, 2 nej.",
        }
    ],
}


@pytest.mark.parametrize(
    ("was", "should_be", "changed"),
    [
        ("Bo Alm\tÄlvstads kommun\tNej", "Bo Alm Älvstads kommun Ja", ["Nej"]),
        ("Bo Alm Nej", "Bo Alm Ja", ["Nej"]),
        ("Röst Bo Alm Nej Resultat: 3 ja", "Röst Bo Alm Nej Resultat: 4 ja", ["Resultat: 3 ja"]),
        ("§ 62 Förlängning av tre", "§ 62 Förlängning av två", ["Förlängning av tre"]),
        (
            "Styrelsen beslutar: att förlänga insatsen",
            "Styrelsen beslutar: att avsluta insatsen",
            ["förlänga insatsen"],
        ),
        ("att utse Bo Ek", "att inte utse Bo Ek", ["utse Bo Ek"]),
    ],
)
def test_rule_unl_whatever_the_page_shows_can_be_quoted(was, should_be, changed):
    correction = CorrectionRequest.of(was, should_be, "Felskrivning.")

    validate_text_correction(correction, VOTED)

    assert [part.was for part in list_changed_parts(correction, VOTED)] == changed
