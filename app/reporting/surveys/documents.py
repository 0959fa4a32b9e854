"""The paper form of a link, and the sheet that its answers are counted on."""

from collections.abc import Iterable, Sequence
from datetime import date
from itertools import groupby
from typing import Any

from app.association.organisation.domain import Letterhead, build_letterhead
from app.kernel.text.table_writer import Row
from app.reporting.surveys.domain import AskedQuestion, Group, pasting
from app.reporting.surveys.domain.wording import GENDER_ANSWERS, WORDS, Voice

_LINE = 85  # characters; a line that breaks would put the best answer under the worst


def _boxes(answers: Iterable[str], say: Voice) -> list[str]:
    """Format answers as checkboxes, keeping the Swedish word beside a translation for counting."""
    boxes = ["☐ " + " – ".join(dict.fromkeys([say(text), say.mask(text)])) for text in answers]
    # From right to left, boxes on one line would change places with the Swedish words.
    line = "     ".join(one.replace(" ", "\u00a0") for one in boxes)
    below = say.language.direction == "rtl" or len(line) > _LINE
    # One paragraph, which no page break parts. The template has a space without width after the
    # field: a field alone would become a paragraph for each line.
    return ["\n".join(boxes) if below else line]


def _worded(text: str, say: Voice) -> str:
    """Translate a text; a Swedish fallback in a right-to-left form keeps its full stop last."""
    foreign = text and say.lacks(text) and say.language.direction == "rtl"
    text = say(text)
    return "\n".join(f"{line}\u200e" for line in text.splitlines() if line) if foreign else text


def form_context(
    questions: Sequence[AskedQuestion],
    group: Group,
    say: Voice,
    *,
    about: str,
    intro: str,
    association: Letterhead,
    today: date,
) -> dict[str, Any]:
    """Build the ENKAT template context for a paper survey form."""
    asked = [
        (f"{number}. {_worded(one.text, say)}", _worded(one.help, say), one.answers)
        for number, one in enumerate(questions, 1)
    ]
    if group.asks_gender:  # first, since the forms are sorted by it
        asked.insert(0, (_worded(WORDS["gender"], say), "", tuple(GENDER_ANSWERS.values())))
    told = [_worded(WORDS[name], say) for name in ("nameless", "free", "paper")]
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Enkät",
        "organ": say.mask(group.name),
        "datum": today.isoformat(),
        "dnr": "",
        "rubrik": _worded(WORDS["heading"], say),
        "galler": about,
        "fran_hoger": say.language.direction == "rtl",
        "inledning": [*filter(None, _worded(intro, say).splitlines()), *told],
        "fragor": [
            {"fraga": text, "forklaring": explained, "svar": _boxes(answers, say)}
            for text, explained, answers in asked
        ],
    }


def counting_rows(questions: Sequence[AskedQuestion]) -> list[Row]:
    """Build a tally sheet for paper forms, in the format that a bundle's page can parse."""
    rows: list[Row] = [[pasting.SHEETS_WORD]]
    for answers, run in groupby(enumerate(questions, 1), key=lambda one: one[1].answers):
        rows += [["Fråga", *answers], *([f"{number}. {one.text}"] for number, one in run)]
    return rows
