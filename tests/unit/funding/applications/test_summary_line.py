"""The applicant's one sentence, and what stands in for it in older applications."""

from datetime import date

import pytest

from app.funding.applications.domain.call_form import TailoredForm
from app.funding.applications.domain.summary_line import describe_in_sentences, describe_in_short, get_one_sentence
from app.funding.applying.domain.checks import check_application
from tests.factories.applications import full_answers


@pytest.mark.parametrize(
    ("typed", "shown"), [("Unga får praktik", "Unga får praktik."), ("Varför?", "Varför?"), (None, "")]
)
def test_the_sentence_ends_with_one_stop(typed, shown):
    assert get_one_sentence({"initiative": {"in_short": typed, "summary": "Om."}}) == shown


@pytest.mark.parametrize(
    ("content", "line"),
    [
        ({"initiative": {"in_short": "Kort.", "summary": "Långt."}}, "Kort."),
        ({"initiative": {"summary": "ord\n" * 300}}, "ord " * 50 + "…"),
        ({"initiative": {"in_short": "Kort."}, "change": {"reason": "Starten dröjer."}}, "Starten dröjer."),
        ({}, ""),
    ],
)
def test_a_list_gets_one_line_about_any_application(content, line):
    assert describe_in_short(content) == line


@pytest.mark.parametrize(("version", "missing"), [(1, []), (2, []), (3, ["in_short"])])
def test_only_a_draft_of_the_latest_form_must_have_the_sentence(version, missing):
    answers = full_answers(initiative={"in_short": None})

    problems = check_application(TailoredForm(version), answers, today=date(2016, 10, 1), continues_grant=False)

    assert [problem.field for problem in problems if problem.level == "error"] == missing


def test_a_document_gets_whole_sentences():
    long = "Vi når " + "många " * 50 + "i bl.a. Älvby."

    assert (
        describe_in_sentences({"initiative": {"summary": f"Unga får stöd. Det är nytt. {long}"}})
        == "Unga får stöd. Det är nytt."
    )
    assert describe_in_sentences({"initiative": {"summary": f"{long} Det är nytt."}}) == long
