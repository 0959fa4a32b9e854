"""An application's answers in the order and shape in which those who judge it read them. Pure."""

from dataclasses import dataclass, replace

from app.funding.applications.domain.answer_diff import format_section_answers
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.call_form import TailoredForm, list_sections, narrow_form_to_answers
from app.funding.applications.domain.form import BUDGET, IN_SHORT, Content, DisplayAnswer, FieldType, Section
from app.funding.applications.domain.grant_changes import AMOUNTS
from app.funding.applications.domain.summary_line import get_one_sentence

_OPENING = "initiative"
_ABOUT_APPLICANT = ("organisation", "contacts")
# The page's heading, its first sentence and its list of contacts show these.
_SHOWN_ELSEWHERE = {(_OPENING, "name"), (_OPENING, IN_SHORT.name), ("contacts", "people")}
_LONG = {FieldType.TEXT, FieldType.ROWS, FieldType.CHOICES}


@dataclass(frozen=True, slots=True)
class Chapter:
    """One page of the form: its texts and tables, and its short answers as (question, answer)."""

    key: str
    title: str
    passages: tuple[DisplayAnswer, ...]
    facts: tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class Reading:
    """The chapters on the initiative, the summary first, and those on who applies."""

    chapters: tuple[Chapter, ...]
    about_applicant: tuple[Chapter, ...]
    applied_ore: int


def arrange_for_reading(form: TailoredForm, content: Content) -> Reading:
    """Arrange every answer. A change's amounts are left to its table of before and after."""
    pages = [page for page in list_sections(narrow_form_to_answers(form, content)) if page.key != AMOUNTS]
    chapters = [_build_chapter(page, content) for page in sorted(pages, key=lambda page: page.key != _OPENING)]
    return Reading(
        tuple(chapter for chapter in chapters if chapter.key not in _ABOUT_APPLICANT),
        tuple(chapter for chapter in chapters if chapter.key in _ABOUT_APPLICANT),
        applied_ore=read_budget(content.get(BUDGET)).total_applied,
    )


def _build_chapter(page: Section, content: Content) -> Chapter:
    answers = content.get(page.key)
    if page.key == BUDGET:
        return Chapter(page.key, page.title, format_section_answers(page, answers), ())
    fields = [field for field in page.fields if (page.key, field.name) not in _SHOWN_ELSEWHERE]
    long = replace(page, fields=tuple(field for field in fields if field.sort in _LONG))
    short = replace(page, fields=tuple(field for field in fields if field.sort not in _LONG))
    return Chapter(
        page.key,
        "Sammanfattning" if page.key == _OPENING else page.title,
        tuple(
            answer for answer in format_section_answers(long, answers) if not _repeats_sentence(page, answer, content)
        ),
        tuple((answer.label, answer.text) for answer in format_section_answers(short, answers)),
    )


def _repeats_sentence(page: Section, answer: DisplayAnswer, content: Content) -> bool:
    return page.key == _OPENING and answer.words == get_one_sentence(content)
