"""Recipient suggestions, delivery states and the e-mail text of extracts (rule A5)."""

from datetime import UTC, date, datetime

import pytest

from app.association.organisation.domain.bodies import format_mid_sentence
from app.decisions.circulation.domain import Recipient
from app.decisions.extracts.domain import (
    MARKS,
    WAITING,
    DecidedParagraph,
    DeliveryFacts,
    DeliveryMethod,
    DeliveryState,
    ExtractEmail,
    Register,
    Suggestion,
    derive_state,
    is_applicant,
    suggest_delivery,
)
from app.kernel.mail.templates import format_body, render_email

MEMBERS = [Recipient("Norrsele kommun", "Kommun@norrsele.example"), Recipient("Älvby kommun", "")]
REGISTER = Register({"Förbundets medlemmar": MEMBERS})
NOON = datetime(2016, 11, 21, 12, tzinfo=UTC)


@pytest.mark.parametrize(
    ("line", "address"),
    [
        ("Norrsele kommun", "kommun@norrsele.example"),
        ("Älvby kommun", ""),
        ("Rektor, Norrsele kommun", ""),
        ("Norrsele kommun, eva.lund@norrsele.example", "eva.lund@norrsele.example"),
        ("Eva Lund <Eva@post.example>;bo@post.example.", "eva@post.example bo@post.example"),
        ("Eva Lund, eva@post.example, bo@post", ""),
        (",", ""),
    ],
)
def test_a_chosen_recipient_has_the_registers_address_and_any_other_line_its_own(line, address) -> None:
    assert suggest_delivery(line, REGISTER) == Suggestion(DeliveryMethod.MAIL, address)


def test_what_is_put_in_the_own_file_is_suggested_not_to_be_sent() -> None:
    assert suggest_delivery("Akten.", REGISTER) == Suggestion(
        DeliveryMethod.NOT_NEEDED, "Utdraget finns i ärendets akt."
    )


def test_a_line_for_all_members_says_where_each_extract_goes() -> None:
    assert suggest_delivery("Förbundets medlemmar", REGISTER).describe() == (
        "Till Norrsele kommun (Kommun@norrsele.example) och Älvby kommun (adress saknas)."
    )


@pytest.mark.parametrize(
    ("line", "organisation", "expected"),
    [
        ("Sökanden", "", True),
        ("norrsele kommun", "Norrsele kommun", True),
        ("Norrsele kommun", "Älvby kommun", False),
        ("", "", False),
    ],
)
def test_a_line_means_the_applicant_by_the_word_or_the_name(line, organisation, expected) -> None:
    assert is_applicant(line, organisation) is expected


@pytest.mark.parametrize(
    ("sent", "expected"),
    [
        (None, DeliveryState.OPEN),
        (DeliveryFacts(DeliveryMethod.MAIL), DeliveryState.QUEUED),
        (DeliveryFacts(DeliveryMethod.MAIL, last_error="450"), DeliveryState.RETRYING),
        (DeliveryFacts(DeliveryMethod.MAIL, failed_at=NOON, last_error="550"), DeliveryState.FAILED),
        (DeliveryFacts(DeliveryMethod.MAIL, sent_at=NOON), DeliveryState.SENT),
        (DeliveryFacts(DeliveryMethod.LETTER), DeliveryState.PRINTED),
        (DeliveryFacts(DeliveryMethod.LETTER, posted_on=date(2016, 11, 21)), DeliveryState.POSTED),
    ],
)
def test_delivery_state_is_derived_from_the_delivery_facts(sent, expected) -> None:
    assert derive_state(sent) is expected


def test_what_is_not_needed_or_comes_by_a_decision_letter_is_not_waited_for() -> None:
    assert derive_state(None, not_needed="Har fått det.") is DeliveryState.NOT_NEEDED
    assert derive_state(None, by_letter=True) is DeliveryState.DECISION_LETTER
    assert derive_state(DeliveryFacts(DeliveryMethod.MAIL), by_letter=True) is DeliveryState.QUEUED
    assert {
        DeliveryState.NOT_NEEDED,
        DeliveryState.DECISION_LETTER,
        DeliveryState.SENT,
        DeliveryState.POSTED,
    }.isdisjoint(WAITING)
    by_mail = {
        DeliveryState.QUEUED,
        DeliveryState.RETRYING,
        DeliveryState.SENT,
        DeliveryState.FAILED,
    }  # marked by the letter
    assert set(MARKS) == set(DeliveryState) - by_mail


def build_test_email(*paragraphs: DecidedParagraph, contact: str = "0950-123 45", body: str = "Styrelsen"):
    association = "Samordningsförbundet Älvbygden"
    email = render_email(
        "decisions/extracts/email/extract.txt",
        paragraphs=paragraphs,
        association=association,
        body=format_mid_sentence(body),
        span="§§ 5–6",
        held_on=date(2016, 11, 18),
        attested_on=date(2016, 11, 21),
        how_to_appeal="Skriv till förvaltningsrätten.",
        telephone=contact,
        address="",
        is_corrected=False,
    )
    return ExtractEmail(email.subject, format_body(email, sender=association))


def test_email_states_the_decision_of_each_paragraph() -> None:
    email = build_test_email(
        DecidedParagraph("§ 5", "Val", "Samordningsförbundet beslutar", ("välja Åsa Öberg",)),
        DecidedParagraph("§ 6", "Budget", "Samordningsförbundet beslutar", ("anta budgeten", "återkomma")),
        DecidedParagraph("§ 7", "Information", "", ()),
    )

    assert email.heading == "Protokollsutdrag §§ 5–6, sammanträdet den 18 november 2016"
    assert "§ 5 Val\nSamordningsförbundet beslutar att välja Åsa Öberg.\n" in email.body
    assert "§ 6 Budget\nSamordningsförbundet beslutar\n– att anta budgeten\n– att återkomma" in email.body
    assert "\n§ 7 Information\n" in email.body
    assert "Protokollet justerades den 21 november 2016." in email.body
    assert "Med vänlig hälsning\nSamordningsförbundet Älvbygden\n\n--\n" in email.body


def test_the_mail_about_a_paragraph_without_a_decision_does_not_tell_how_to_appeal() -> None:
    assert "överklagar" not in build_test_email(DecidedParagraph("§ 7", "Information", "", ())).body


def test_rule_a5_email_about_any_decision_explains_how_to_appeal() -> None:
    email = build_test_email(DecidedParagraph("§ 5", "Ansökan", "Förbundet beslutar", ("inte bevilja",)), contact="")

    assert "Så överklagar du\nSkriv till förvaltningsrätten." in email.body
    assert "\n\n\n" not in email.body


def test_abbreviated_body_name_keeps_its_capitals() -> None:
    assert "med LSG i " in build_test_email(body="LSG").body
    assert "med styrelsen i " in build_test_email().body


def test_email_sets_reasons_apart_from_what_is_decided() -> None:
    email = build_test_email(DecidedParagraph("§ 5", "Ansökan", "Styrelsen beslutar", ("avslå", "Skäl:\u00a0Sen.")))

    assert "– att avslå\nSkäl:\u00a0Sen.\n" in email.body
