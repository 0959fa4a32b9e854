"""An office that widens the margins still gets its page numbers, also in the PDF."""

import json
from datetime import UTC, datetime
from io import BytesIO

import docx
import pytest
from docx.shared import Cm

from app.config import ROOT
from app.documents.kinds import PROTOKOLL
from app.documents.word import Properties, render

TEMPLATES = ROOT / "docs_templates"


def render_minutes(template):
    saved = BytesIO()
    template.save(saved)
    data = json.loads((TEMPLATES / PROTOKOLL.sample).read_text("utf-8"))
    properties = Properties("Protokoll", "", "", "", created=datetime(2017, 2, 24, tzinfo=UTC))
    minutes = render(saved.getvalue(), data, properties=properties, vocabulary=PROTOKOLL.vocabulary)
    return docx.Document(BytesIO(minutes.content))


@pytest.mark.parametrize("name", ["header", "Header"])  # as Word and LibreOffice write it
@pytest.mark.parametrize(("margin", "edge"), [(Cm(2), 9070), (Cm(4), 8220)])
def test_the_lines_of_a_header_end_where_the_text_does(name, margin, edge):
    word = docx.Document(str(TEMPLATES / PROTOKOLL.template))
    style = word.styles["Header"].element
    style.find("{*}name").set(docx.oxml.ns.qn("w:val"), name)
    word.sections[0].right_margin = margin

    tabs = render_minutes(word).styles.element.xpath("//w:style[@w:styleId='Header']//w:tab/@w:pos")

    assert int(tabs[-1]) == edge
