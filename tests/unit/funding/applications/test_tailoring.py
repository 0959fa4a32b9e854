"""What a form asks: by its version, by what a call has changed, and by other answers."""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import pytest

from app.funding.agreements.domain import usual_reports
from app.funding.applications.domain.differences import shown
from app.funding.applications.domain.tailoring import (
    FILES,
    OwnQuestion,
    Start,
    TailoredForm,
    always_asked,
    attachments_missing,
    cost_categories,
    read,
    ready,
    section,
    sections,
    stored,
)
from app.funding.applying.domain.checks import missing
from app.funding.calls.domain import questions


def words(form, content):
    return [one.words for page in shown(form, content) for one in page.answers]


def test_an_answer_about_sus_keeps_its_question():
    content = {"follow_up": {"method": "sus"}}
    assert words(read(1, None), content) == ["SUS, med registrering av deltagare"]
    assert words(TailoredForm(), content) == ["Uppföljning Finsam, med uppgifter om deltagarna"]


@pytest.mark.parametrize(
    ("form", "direction", "asked"),
    [
        (TailoredForm(), "individual", True),
        (TailoredForm(), "structural", False),
        (TailoredForm(1), "structural", True),
    ],
)
def test_ages_and_genders_are_asked_where_there_are_participants(form, direction, asked):
    group = {"description": "Chefer", "age_to": 70}
    content = {"initiative": {"direction": direction}, "target_group": group}
    lacks = missing(form, content, today=date(2017, 2, 15), goes_on=False)
    fields = {one.field for one in lacks if one.section == "target_group"}
    assert fields == ({"age_from", "women", "men"} if asked else set())
    assert ("70" in words(form, content)) is asked


@pytest.mark.parametrize("start", Start)
def test_a_ready_form_asks_what_is_needed_and_survives_being_saved_as_shown(start):
    form = ready(start)
    asked = {(page.key, one.name) for page in sections(form) for one in page.fields}
    assert always_asked(start) <= asked
    assert read(form.version, stored(form)) == form
    assert questions.with_parts(form, questions.answers_about_parts(form)) == form
    for page in questions.parts(form):
        assert questions.with_part(form, page, questions.answers_about_part(form, page)) == form


def test_the_budget_takes_no_questions_that_its_page_would_not_show():
    page = questions.about_part(TailoredForm(), section(TailoredForm(), "budget"))
    assert [one.label for one in page.fields] == ["Kostnader", "Andra som betalar"]


def test_only_required_attachments_are_missed():
    own = [OwnQuestion("Stadgar"), OwnQuestion("Avtal"), OwnQuestion("Bild", required=False)]
    form = replace(TailoredForm(), own=tuple((FILES, one) for one in own))
    assert attachments_missing(form, ["Avtal"]) == own[:1]


def test_what_is_no_form_is_refused():
    with pytest.raises(ValueError, match="short"):
        read(1, {"start": "short"})


def test_the_agreement_begins_with_the_calls_kinds_of_costs_and_rhythm():
    form = questions.with_parts(
        TailoredForm(), {"categories": "Löner\n\n Hyra \nlöner", "reports": "quarter"}
    )
    assert list(cost_categories(form).values()) == ["Löner", "Hyra"]
    reports = usual_reports(date(2017, 1, 1), date(2017, 12, 31), form.reports)
    assert [one.due_on.month for one in reports] == [4, 7, 10, 3]
