"""What the editor holds is what is stored, opened again, shown on a page and printed in Word.

The page and the Word file are read back here as a browser and Word would count them.
"""

import json
import random
from collections import Counter
from io import BytesIO

import docx
import pytest
from flask import render_template_string
from lxml import html
from werkzeug.datastructures import MultiDict

from app.kernel.http import forms
from app.kernel.text.rich.editor_tree import parse_tree
from app.kernel.text.rich.rich_text import format_words
from app.meetings.minutes.models import Paragraph
from tests.integration.documents.word.test_running_text import KALLELSE, PROTOKOLL, render_with_text

LINES = ("Personal", "två tjänster", "480 000", "-20 000", "a & <b>", "😀 www.x.se/1", "- 5; 6")
PAGE = '{% from "documents/kinds/_parts.html" import prose %}<div>{{ prose(blocks) }}</div>'
FIRST, LAST = "Här börjar texten", "Här slutar texten"


class TextForm(forms.EditForm):
    text = forms.RichTextField("Text")


def make_lines(chance: random.Random, node_type: str, shown: list, label: str = "") -> dict:
    """Make a node with stray spaces and empty lines, and add what it should show to ``shown``."""
    lines = chance.choices(LINES, k=chance.choice([1, 1, 2, 3]))
    shown.append((label, "\n".join(lines)))
    content: list[dict] = [{"type": "line_break"}] * chance.choice([0, 0, 1])
    for line in lines:
        marks = [{"type": "bold"}] * chance.choice([0, 1])
        content += [{"type": "text", "text": line + chance.choice(["", " "]), "marks": marks}]
        content += [{"type": "line_break", "marks": marks}] * chance.choice([1, 1, 2])
    return {"type": node_type, "content": content}


def make_tree(chance: random.Random) -> tuple[dict, list[tuple[str, str]]]:
    """Return a tree, and the label and text of each of its paragraphs, items and cells."""
    shown: list[tuple[str, str]] = []
    nodes, numbers = [], Counter[tuple[int, str]]()
    for kind in chance.choices(["paragraph", "table", "bullet", "number", "letter"], [2, 1, 1, 5, 2], k=40):
        if kind == "paragraph":
            nodes.append(make_lines(chance, kind, shown))
        elif kind == "table":
            cells = [{"type": "cell", "content": [make_lines(chance, "paragraph", shown)]} for _ in range(4)]
            rows = [{"type": "row", "content": cells[:2]}, {"type": "row", "content": cells[2:]}]
            nodes.append({"type": "table", "attrs": {"head": chance.random() < 0.5}, "content": rows})
        else:
            level = chance.choice([0, 0, 1, 1, 2])
            numbers[level, kind] = chance.choice([numbers[level, kind] + 1] * 3 + [1, 7])
            number = None if kind == "bullet" else numbers[level, kind]
            point = make_lines(chance, "point", shown, f"{kind} {number}" if number else "")
            nodes.append(point | {"attrs": {"level": level, "list": kind, "number": number}})
    first, last = ({"type": "paragraph", "content": [{"type": "text", "text": text}]} for text in (FIRST, LAST))
    return {"type": "doc", "content": [first, *nodes, last]}, shown


def read_page(page: str) -> list[tuple[str, str]]:
    shown = []
    for element in html.fromstring(page.replace("\n", "").replace("<br>", "|")).xpath("//p | //li | //th | //td"):
        kind = "letter" if element.getparent().get("type") == "a" else "number"
        own_text = "".join(element.xpath("text() | *[not(self::ul or self::ol)]//text()")).strip()
        shown.append((f"{kind} {element.get('value')}" if element.get("value") else "", own_text.replace("|", "\n")))
    return shown[1:-1]


def read_word(content: bytes) -> list[tuple[str, str]]:
    """Word counts all instances of a definition together, and starts over where one is first used."""
    document = docx.Document(BytesIO(content))
    numbering = document.part.numbering_part.element
    shown, used, counters = [], set(), {}
    for paragraph in document.element.xpath("//w:p[.//w:t]"):
        label = ""
        for instance in paragraph.xpath("w:pPr/w:numPr[w:ilvl]/w:numId/@w:val"):
            level = int(paragraph.xpath("string(w:pPr/w:numPr/w:ilvl/@w:val)"))
            num = f"w:num[@w:numId={instance}]"
            [definition] = numbering.xpath(f"{num}/w:abstractNumId/@w:val")
            starts = [] if instance in used else numbering.xpath(f"{num}/w:lvlOverride[@w:ilvl={level}]/*/@w:val")
            used.add(instance)
            counts = counters.get(definition, [0, 0, 0])
            number = int(starts[0]) if starts else counts[level] + 1
            counters[definition] = [*counts[:level], number, 0, 0][:3]
            path = f"w:abstractNum[@w:abstractNumId={definition}]/w:lvl[@w:ilvl={level}]/w:numFmt/@w:val"
            kind = {"decimal": "number", "lowerLetter": "letter"}.get(*numbering.xpath(path))
            label = f"{kind} {number}" if kind else ""
        shown.append((label, paragraph.text.replace("\u00a0", " ").replace("\u2060", "")))
    return shown[shown.index(("", FIRST)) + 1 : shown.index(("", LAST))]


@pytest.mark.parametrize(
    ("kind", "released", "field"),
    [(KALLELSE, False, "bakgrund"), (PROTOKOLL, True, "bakgrund"), (PROTOKOLL, False, "anteckningar")],
    ids=["summons", "minutes 1", "notes"],
)
def test_the_editor_the_page_and_word_agree(app, kind, released, field):
    for seed in range(8):
        tree, shown = make_tree(random.Random(f"{field} {released} {seed}"))
        with app.test_request_context():
            posted = MultiDict({"text": format_words(parse_tree(tree)), "text-tree": json.dumps(tree)})
            row = Paragraph()
            row.background = TextForm(posted, meta={"csrf": False}).text.data
            row.background_blocks = json.loads(json.dumps(row.background_blocks))
            reopened = TextForm(data={"text": row.background}, meta={"csrf": False}).text.tree
            page = render_template_string(PAGE, blocks=row.background.blocks)

        assert parse_tree(json.loads(reopened)) == row.background.blocks == parse_tree(tree), seed
        assert read_page(page) == shown, seed
        assert read_word(render_with_text(kind, released, field, row.background)) == shown, seed
