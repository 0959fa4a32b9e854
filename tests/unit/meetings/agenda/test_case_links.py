"""Which application a typed agenda item is about, and whether its att-satser add anything."""

from dataclasses import replace

from app.association.register.domain.funding_cases import FundingCase
from app.meetings.agenda.domain.items.case_links import list_named_applications, only_repeats
from tests.unit.meetings.minutes.matters import grant


def test_only_an_application_that_waits_for_a_decision_is_suggested():
    waiting = FundingCase(
        1, "2017/0001", "Tidig kontakt", None, None, None, is_granted=False, is_waiting=True, is_imported=False
    )
    granted = replace(waiting, case_id=2, number="2016/0007", is_granted=True, is_waiting=False)

    assert list_named_applications([granted, waiting], "Tidig kontakt", []) == [waiting]


def test_an_att_sats_that_the_ruling_has_word_for_word_only_repeats_it():
    assert only_repeats("bevilja 600 kr", grant(600))
    assert not only_repeats("bevilja 600 kr, om lokal finns", grant(600))
