"""The order in which an application is read."""

from dataclasses import replace

import pytest

from app.funding.applications.domain.call_form import CustomQuestion, TailoredForm
from app.funding.applications.domain.reviewer_view import arrange_for_reading
from tests.factories.applications import full_answers


@pytest.mark.parametrize(("summary", "passages"), [("Unga får praktik.", []), ("Mer om det.", ["Mer om det."])])
def test_the_summary_comes_first_unless_it_only_repeats_the_sentence(summary, passages):
    answers = full_answers(initiative={"in_short": "Unga får praktik", "summary": summary})

    first = arrange_for_reading(TailoredForm(), answers).chapters[0]

    assert (first.title, [passage.text for passage in first.passages]) == ("Sammanfattning", passages)


def test_a_calls_own_question_about_the_contacts_is_read_with_them():
    question = CustomQuestion("Vem svarar i juli?")
    form = replace(TailoredForm(), custom_questions=(("contacts", question),))

    contacts = arrange_for_reading(form, full_answers(contacts={question.name: "Birger"})).about_applicant[-1]

    assert (contacts.passages, contacts.facts) == ((), (("Vem svarar i juli?", "Birger"),))


def test_the_amount_applied_for_is_summed_over_the_years():
    answers = {"budget": {"applied": {"2017": 300_00, "2018": 50_00}}}

    assert arrange_for_reading(TailoredForm(), answers).applied_ore == 350_00
