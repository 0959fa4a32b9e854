"""The catalogue, what a question must be, and how counts add up."""

from dataclasses import replace

import pytest

from app.funding.figures.domain.measures import Gender
from app.kernel.core.errors import DomainError
from app.reporting.surveys.domain import catalogue, counts, wording
from app.reporting.surveys.domain.survey import (
    SURVEY_MACHINE,
    Readiness,
    SurveyEvent,
    SurveyState,
    list_steps,
    require_valid_question,
)
from app.reporting.surveys.models import SurveyBundle, SurveyInvitation

FIRST, SECOND = catalogue.QUESTIONS[:2]


def test_fifteen_indicators_are_measured_by_survey_and_the_eleventh_is_not():
    assert {question.indicator for question in catalogue.QUESTIONS} == set(range(1, 17)) - {11}
    assert len(catalogue.NATIONAL) == len(catalogue.QUESTIONS) == 41
    assert {question.indicator for question in catalogue.QUESTIONS if question.positive == 3} == {7}
    for question in catalogue.QUESTIONS:
        require_valid_question(question, catalogue.QUESTIONS)


@pytest.mark.parametrize(
    "change", [{"text": "Är det bra?"}, {"answers": ("Nej", "Ja")}, {"positive": 3}, {"key": "own"}]
)
def test_what_the_association_has_changed_is_not_called_national(change):
    assert catalogue.is_national(replace(FIRST, help="Tänk på hösten."))
    assert not catalogue.is_national(replace(FIRST, **change))


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({"answers": ("Ja",)}, "survey.answers"),
        ({"answers": ("Ja", "Nej", "ja")}, "survey.answers"),
        ({"answers": tuple("abcdefghijk")}, "survey.answers"),
        ({"positive": 6}, "survey.positive"),
        ({"text": SECOND.text.upper()}, "survey.question_twice"),
    ],
)
def test_a_question_that_cannot_be_counted_is_refused(change, code):
    with pytest.raises(DomainError, match=code):
        require_valid_question(replace(FIRST, **change), catalogue.QUESTIONS)


def test_rule_anon_nothing_but_a_draft_can_be_opened():
    assert [transition.source for transition in SURVEY_MACHINE if transition.target == "open"] == [SurveyState.DRAFT]
    assert not [transition for transition in SURVEY_MACHINE if transition.target == "draft"]


def test_a_survey_opens_with_questions_links_and_time():
    def reasons(asked_groups, linked_groups, overdue=False):
        facts = Readiness(frozenset(asked_groups), frozenset(linked_groups), overdue)
        return SURVEY_MACHINE.blocking_reasons(SurveyState.DRAFT, SurveyEvent.OPEN, facts)

    assert reasons("ab", "a") == []
    assert reasons("a", "ab") == ["survey.no_questions"]
    assert reasons("", "", overdue=True) == ["survey.no_questions", "survey.no_links", "survey.overdue"]


def test_rule_anon_the_counts_do_not_tell_who_came_first_or_what_went_together():
    def counted(*sheets):
        added = (counts.build_single_form_counts(Gender.MEN, sheet) for sheet in sheets)
        return repr(counts.merge_counts(counts.build_zero_counts(catalogue.GROUPS[0], [FIRST, SECOND]), *added))

    a, b = FIRST.key, SECOND.key
    assert counted({a: 0, b: 0}, {a: 5, b: 5}) == counted({b: 0, a: 5}, {a: 0, b: 5})
    assert counted({a: 0}) != counted({a: 1})


def test_only_the_latest_forms_are_remembered():
    marks = ""
    for number in range(counts.MAX_REMEMBERED_TICKETS + 1):
        marks = counts.add_ticket_mark(marks, str(number))

    assert counts.add_ticket_mark(marks, "1") is None
    assert counts.add_ticket_mark(marks, "0")


@pytest.mark.parametrize("row", [[0, 0, 0, 0, 2, 2], [0, 0, 0, 0, -1, 1], [1, 1]])
def test_counts_that_cannot_be_are_pointed_out(row):
    right = {"sheets": [3], SECOND.key: [0, 0, 1, 0, 1, 1]}

    assert counts.find_invalid_rows({"men": {**right, FIRST.key: row}}, [FIRST, SECOND]) == [("men", FIRST.key)]


def test_a_language_is_offered_to_the_groups_that_have_a_question_in_it():
    translations = {"ar": {FIRST.text: "سؤال"}, "fi": {"Ja": "Kyllä"}}

    assert [language.code for language in wording.list_offered_languages(translations, [FIRST])] == ["sv", "ar"]
    assert [language.code for language in wording.list_offered_languages(translations, [SECOND])] == ["sv"]


@pytest.mark.parametrize(
    ("state", "marks"),
    [
        (SurveyState.DRAFT, ["current", "coming", "coming", "coming"]),
        (SurveyState.CLOSED, ["done", "done", "current", "coming"]),
        (SurveyState.PUBLISHED, ["done", "done", "done", "done"]),
    ],
)
def test_the_steps_before_the_state_are_done(state, marks):
    labels = ["Utkast", "Öppen", "Stängd", "Publicerad"]

    assert [(step["label"], step["state"]) for step in list_steps(state)] == list(zip(labels, marks, strict=True))


def test_a_links_paper_forms_are_those_of_all_its_bundles():
    bundles = [SurveyBundle(counts={"women": {"sheets": [number]}}) for number in (7, 5)]

    assert SurveyInvitation(bundles=bundles).paper_forms == 12
