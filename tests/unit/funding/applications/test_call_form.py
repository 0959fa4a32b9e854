"""What a form asks: by its version, by what a call has changed, and by other answers."""

from dataclasses import replace
from datetime import date

import pytest

from app.funding.agreements.domain.default_schedule import build_default_reports
from app.funding.applications.domain.answer_diff import format_answers
from app.funding.applications.domain.call_form import (
    FILES,
    CustomQuestion,
    FormPreset,
    TailoredForm,
    build_preset_form,
    deserialize_form,
    find_section,
    get_form_cost_categories,
    get_mandatory_questions,
    list_missing_attachments,
    list_sections,
    serialize_form,
)
from app.funding.applying.domain.checks import check_application
from app.funding.calls.domain import questions


def list_answer_texts(form, content):
    return [answer.words for page in format_answers(form, content) for answer in page.answers]


def test_an_answer_about_sus_keeps_its_question():
    content = {"follow_up": {"method": "sus"}}
    assert list_answer_texts(deserialize_form(1, None), content) == ["SUS, med registrering av deltagare"]
    assert list_answer_texts(TailoredForm(), content) == ["Uppföljning Finsam, med uppgifter om deltagarna"]


@pytest.mark.parametrize(
    ("form", "direction", "is_asked"),
    [
        (TailoredForm(), "individual", True),
        (TailoredForm(), "structural", False),
        (TailoredForm(1), "structural", True),
    ],
)
def test_ages_and_genders_are_asked_where_there_are_participants(form, direction, is_asked):
    group = {"description": "Chefer", "age_to": 70}
    content = {"initiative": {"direction": direction}, "target_group": group}
    lacks = check_application(form, content, today=date(2017, 2, 15), continues_grant=False)
    fields = {lack.field for lack in lacks if lack.section == "target_group"}
    assert fields == ({"age_from", "women", "men"} if is_asked else set())
    assert ("70" in list_answer_texts(form, content)) is is_asked


@pytest.mark.parametrize("start", FormPreset)
def test_a_ready_form_asks_what_is_needed_and_survives_being_saved_as_shown(start):
    form = build_preset_form(start)
    asked_fields = {(page.key, field.name) for page in list_sections(form) for field in page.fields}
    assert get_mandatory_questions(start) <= asked_fields
    assert deserialize_form(form.version, serialize_form(form)) == form
    assert questions.apply_overview_answers(form, questions.get_overview_answers(form)) == form
    for page in questions.list_editable_parts(form):
        assert questions.apply_part_answers(form, page, questions.get_part_answers(form, page)) == form


def test_the_budget_takes_no_questions_that_its_page_would_not_show():
    page = questions.build_part_editor(TailoredForm(), find_section(TailoredForm(), "budget"))
    assert [field.label for field in page.fields] == ["Kostnader", "Andra som betalar"]


def test_only_required_attachments_are_missed():
    attachments = [CustomQuestion("Stadgar"), CustomQuestion("Avtal"), CustomQuestion("Bild", required=False)]
    form = replace(TailoredForm(), custom_questions=tuple((FILES, attachment) for attachment in attachments))
    assert list_missing_attachments(form, ["Avtal"]) == attachments[:1]


def test_what_is_no_form_is_refused():
    with pytest.raises(ValueError, match="short"):
        deserialize_form(1, {"start": "short"})


def test_the_agreement_begins_with_the_calls_kinds_of_costs_and_rhythm():
    form = questions.apply_overview_answers(
        TailoredForm(), {"categories": "Löner\n\n Hyra \nlöner", "reports": "quarter"}
    )
    assert list(get_form_cost_categories(form).values()) == ["Löner", "Hyra"]
    reports = build_default_reports(date(2017, 1, 1), date(2017, 12, 31), form.reports)
    assert [report.due_on.month for report in reports] == [4, 7, 10, 3]
