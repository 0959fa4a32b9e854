"""Fills the application form as an applicant does: page by page, by the words of its questions."""

from collections.abc import Mapping
from typing import Any

from playwright.sync_api import Locator, expect

from app.funding.applications.domain.budget import FINANCIER_WORDS
from app.funding.applications.domain.call_form import TailoredForm, list_sections
from app.funding.applications.domain.form import BUDGET, COST_CATEGORIES, LATEST_FORM, Field, FieldType, Section
from tests.browser.acts import Visitor

Answers = Mapping[str, Any]


def fill_form(visitor: Visitor, answers: Mapping[str, Answers]) -> None:
    """Answer every page, beginning on the first one."""
    pages = list_sections(TailoredForm(LATEST_FORM))
    for page, following in zip(pages, [*pages[1:], None], strict=True):
        fill_page(visitor, page, answers[page.key])
        visitor.press("Spara och fortsätt", following.title if following else "")


def fill_page(visitor: Visitor, page: Section, answers: Answers) -> None:
    """Answer one page without saving it."""
    if page.key == BUDGET:
        fill_budget(visitor, answers)
        return
    for question in page.fields:
        value = answers.get(question.name)
        if question.sort is FieldType.ROWS:
            _fill_rows(visitor, question, value or [])
        elif value is not None:
            _fill_answer(visitor.page.get_by_role("main"), question, value)


def _fill_rows(visitor: Visitor, question: Field, rows: list[Answers]) -> None:
    for number, row in enumerate(rows, 1):
        group = visitor.page.get_by_role("group", name=_row_name(question, number), exact=True)
        if group.count() == 0:
            _press_add_row(visitor, f"Lägg till {question.row_word}")
        for column in question.fields:
            if (value := row.get(column.name)) is not None:
                _fill_answer(group, column, value)


def _row_name(question: Field, number: int) -> str:
    word = question.row_word
    return f"{word[:1].upper()}{word[1:]} {number}"


def _press_add_row(visitor: Visitor, name: str) -> None:
    """Press a button that adds a row: at once with scripts, a new page without."""
    button = visitor.page.get_by_role("button", name=name, exact=True)
    if visitor.scripted:
        button.click()
    else:
        with visitor.page.expect_navigation():
            button.click()


def _fill_answer(scope: Locator, question: Field, value: Any) -> None:
    if question.sort in {FieldType.CHOICES, FieldType.MUNICIPALITIES} or question.sort is FieldType.YES_NO:
        _check_choices(scope, question, value)
        return
    label = scope.get_by_label(_label(question), exact=True)
    if question.sort is FieldType.CHOICE:
        _choose(scope, label, (question.choices or {})[value])
    else:
        label.fill(str(value))


def _choose(scope: Locator, label: Locator, option_label: str) -> None:
    """Choose an option from a select list or from radio buttons."""
    if label.count() and label.first.evaluate("e => e.tagName") == "SELECT":
        label.select_option(label=option_label)
    else:
        scope.get_by_label(option_label, exact=True).check()


def _check_choices(scope: Locator, question: Field, value: Any) -> None:
    labels = {"yes": "Ja", "no": "Nej"} if question.sort is FieldType.YES_NO else question.choices
    box = scope.get_by_label(_label(question), exact=True)
    if question.sort is FieldType.MUNICIPALITIES and box.count():
        box.fill("\n".join(value))
        return
    for choice in [value] if isinstance(value, str) else value:
        scope.get_by_label((labels or {}).get(choice, choice), exact=True).check()


def _label(question: Field) -> str:
    return question.label if question.required else f"{question.label} (valfritt)"


def fill_budget(visitor: Visitor, budget: Answers) -> None:
    """Write costs, what is applied for and who else pays; the page says that they agree."""
    page = visitor.page.get_by_role("main")
    for number, period in enumerate(budget["periods"], 1):
        if page.get_by_label(f"Period {number}", exact=True).count() == 0:
            with visitor.page.expect_navigation():
                page.get_by_role("button", name="Lägg till en period").click()
        page.get_by_label(f"Period {number}", exact=True).fill(period)
    with visitor.page.expect_navigation():
        page.get_by_role("button", name="Spara och räkna om").click()
    _fill_costs(visitor, budget)
    for number, (year, ore) in enumerate(budget["applied"].items(), 1):
        _add_row_if_missing(visitor, f"År, rad {number}", "Lägg till ett år")
        page.get_by_label(f"År, rad {number}", exact=True).fill(year)
        page.get_by_label(f"Sökt belopp i kronor, rad {number}", exact=True).fill(str(ore // 100))
    if visitor.scripted:
        expect(page.locator("[data-balance-text]")).to_contain_text("stämmer överens")


def _fill_costs(visitor: Visitor, budget: Answers) -> None:
    page = visitor.page.get_by_role("main")
    for number, cost in enumerate(budget["costs"], 1):
        _add_row_if_missing(visitor, f"Slag, rad {number}", "Lägg till en kostnad")
        page.get_by_label(f"Slag, rad {number}", exact=True).select_option(label=COST_CATEGORIES[cost["category"]])
        page.get_by_label(f"Beskrivning, rad {number}", exact=True).fill(cost["text"])
        payer = FINANCIER_WORDS.get(cost["financier"], cost["financier"])
        page.get_by_label(f"Betalas av, rad {number}", exact=True).fill(payer)
        for period, ore in cost["amounts"].items():
            label = f"{period} i kronor, rad {number}"
            page.get_by_label(label, exact=True).fill(str(ore // 100))


def _add_row_if_missing(visitor: Visitor, label: str, button: str) -> None:
    if visitor.page.get_by_role("main").get_by_label(label, exact=True).count() == 0:
        _press_add_row(visitor, button)
