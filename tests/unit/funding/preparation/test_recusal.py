"""Who may be recused: names, organisations and addresses that meet (rules K12, K13)."""

import pytest

from app.devtools.seed_applications import VAGEN_VIDARE
from app.funding.preparation.domain import (
    InvolvedParties,
    SeatHolder,
    describe_interested_attendees,
    extract_involved_parties,
    is_same_organisation,
    list_member_recusal_reasons,
    list_recusal_reasons,
)

ABOUT = extract_involved_parties(VAGEN_VIDARE)


def test_the_applicant_the_owner_the_financiers_and_the_contacts_are_involved():
    organisation_names = {name for _, name in ABOUT.organisations}

    assert {"Medlefors folkhögskola", "Skellefteå kommun", "Europeiska socialfonden"} <= organisation_names
    assert [contact.task for contact in ABOUT.contacts] == ["kontaktperson", "behörig firmatecknare", "ekonomi"]


def test_an_application_without_answers_involves_nobody():
    assert extract_involved_parties({}) == InvolvedParties()
    assert extract_involved_parties({"contacts": {"people": [{"role": None}]}}).contacts[0].task == "kontaktperson"


@pytest.mark.parametrize(
    "person",
    [
        SeatHolder("Gunvor Hellsing"),
        SeatHolder("gunvor  hellsing"),
        SeatHolder("Annat Namn", email="GUNVOR@medlefors.example"),
    ],
)
def test_rule_k12_a_contact_is_found_by_name_or_address(person):
    assert "står i ansökan som behörig firmatecknare" in list_recusal_reasons(person, ABOUT)


def test_rule_k12_who_works_for_the_applicant_or_a_financier_is_found():
    assert list_recusal_reasons(SeatHolder("Bo Ek", organisation="Medlefors Folkhögskola"), ABOUT) == (
        "arbetar hos Medlefors folkhögskola, som är sökande och insatsägare",
    )
    employer = "Medlefors folkhögskola"
    assert list_recusal_reasons(SeatHolder("Bo Ek", "bo@medlefors.example", employer, (employer,)), ABOUT) == (
        "arbetar hos Medlefors folkhögskola, som är sökande och insatsägare",
    )
    assert list_recusal_reasons(SeatHolder("Bo Ek", organisation="Skellefteå kommun, socialkontoret"), ABOUT) == (
        "arbetar hos Skellefteå kommun, som är medfinansiär",
    )


def test_rule_k12_a_shared_mail_domain_points_to_the_applicant():
    recusal_reasons = list_recusal_reasons(SeatHolder("Bo Ek", email="bo@medlefors.example"), ABOUT)

    assert recusal_reasons == ("har e-postadress hos samma organisation som sökandens kontaktpersoner",)


def test_a_mail_provider_that_everybody_uses_says_nothing():
    about = extract_involved_parties({"organisation": {"name": "Föreningen", "email": "vi@gmail.com"}})

    assert list_recusal_reasons(SeatHolder("Bo Ek", email="bo@gmail.com"), about) == ()
    assert list_recusal_reasons(SeatHolder("Bo Ek"), about) == ()


def test_rule_k13_a_member_that_finances_is_itself_involved():
    assert list_member_recusal_reasons("Skellefteå kommun", ABOUT) == ("Skellefteå kommun är medfinansiär",)
    assert list_member_recusal_reasons("Försäkringskassan", ABOUT) == ("Försäkringskassan är medfinansiär",)
    assert list_member_recusal_reasons("Norsjö kommun", ABOUT) == ()
    assert list_recusal_reasons(SeatHolder("Bo Ek", members=("Skellefteå kommun",)), ABOUT) == (
        "företräder en medlem som berörs: Skellefteå kommun är medfinansiär",
    )


@pytest.mark.parametrize(
    ("first_name", "second_name", "same"),
    [
        ("Norsjö kommun", "norsjö  KOMMUN", True),
        ("Norsjö kommun, arbetsmarknad", "Norsjö kommun", True),
        ("Urkraft AB", "Urkraft", True),
        ("Region Norrbotten", "Region Västerbotten", False),
        ("Region", "Region Västerbotten", False),
        ("Kommun", "Norsjö kommun", False),
        ("AB", "AB", False),
        ("", "Norsjö kommun", False),
        ("IBF", "IBF Kultur", False),
        ("Arbetsförmedlingen Skellefteå", "Arbetsförmedlingen", True),
    ],
)
def test_organisations_match_when_one_name_contains_the_other(first_name, second_name, same):
    assert is_same_organisation(first_name, second_name) is same
    assert is_same_organisation(second_name, first_name) is same


def test_an_attendee_of_the_applicant_is_named_without_a_word_on_jav():
    parties = InvolvedParties(organisations=(("sökande", "Älvby kommun"), ("medfinansiär", "Region Norr")))
    attendees = ["Gun Berg, Älvby kommun", "Bo Ek, Region Norr", "Ann Alm"]
    fact = "Gun Berg företräder Älvby kommun, som är sökande."

    assert describe_interested_attendees(attendees, parties) == [fact]
