"""The paper form of a link, and the sheet that its answers are counted on."""

from collections.abc import Iterable, Sequence
from datetime import date
from itertools import groupby
from typing import Any

from app.association.organisation.domain.letterhead import Letterhead, build_letterhead
from app.kernel.text.spreadsheets.table_writer import Row
from app.reporting.surveys.domain import pasted_counts
from app.reporting.surveys.domain.survey import AskedQuestion, Group
from app.reporting.surveys.domain.wording import GENDER_ANSWERS, WORDS, Translator

_MAX_LINE_LENGTH = 85  # characters; a line that breaks would put the best answer under the worst


def _format_checkboxes(answers: Iterable[str], voice: Translator) -> list[str]:
    """Format answers as checkboxes, keeping the Swedish word beside a translation for counting."""
    boxes = ["☐ " + " – ".join(dict.fromkeys([voice(text), voice.mask(text)])) for text in answers]
    # From right to left, boxes on one line would change places with the Swedish words.
    line = "     ".join(box.replace(" ", "\u00a0") for box in boxes)
    is_stacked = voice.language.direction == "rtl" or len(line) > _MAX_LINE_LENGTH
    # One paragraph, so that no page break splits it. The template has a zero-width space after the
    # field: a field alone would become a paragraph for each line.
    return ["\n".join(boxes) if is_stacked else line]


def _translate(text: str, voice: Translator) -> str:
    """Translate a text; a Swedish fallback in a right-to-left form keeps its full stop last."""
    is_swedish_in_rtl = text and voice.lacks(text) and voice.language.direction == "rtl"
    text = voice(text)
    return "\n".join(f"{line}\u200e" for line in text.splitlines() if line) if is_swedish_in_rtl else text


def build_form_context(
    questions: Sequence[AskedQuestion],
    group: Group,
    voice: Translator,
    *,
    about: str,
    intro: str,
    association: Letterhead,
    today: date,
) -> dict[str, Any]:
    """Build the ENKAT template context for a paper survey form."""
    form_questions = [
        (f"{number}. {_translate(question.text, voice)}", _translate(question.help, voice), question.answers)
        for number, question in enumerate(questions, 1)
    ]
    if group.asks_gender:  # first, since the forms are sorted by it
        form_questions.insert(0, (_translate(WORDS["gender"], voice), "", tuple(GENDER_ANSWERS.values())))
    notices = [_translate(WORDS[name], voice) for name in ("nameless", "free", "paper")]
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Enkät",
        "organ": voice.mask(group.name),
        "datum": today.isoformat(),
        "dnr": "",
        "rubrik": _translate(WORDS["heading"], voice),
        "galler": about,
        "fran_hoger": voice.language.direction == "rtl",
        "inledning": [*filter(None, _translate(intro, voice).splitlines()), *notices],
        "fragor": [
            {"fraga": text, "forklaring": help_text, "svar": _format_checkboxes(answers, voice)}
            for text, help_text, answers in form_questions
        ],
    }


def build_tally_rows(questions: Sequence[AskedQuestion]) -> list[Row]:
    """Build a tally sheet for paper forms, in the format that a bundle's page can parse."""
    rows: list[Row] = [[pasted_counts.SHEETS_WORD]]
    for answers, run in groupby(enumerate(questions, 1), key=lambda numbered: numbered[1].answers):
        rows += [["Fråga", *answers], *([f"{number}. {question.text}"] for number, question in run)]
    return rows
