"""A document of Klubba's own among other documents."""

from app.meetings.reader.domain.reports import ReportPart, iter_report_parts
from app.meetings.reader.domain.texts import embed


def test_a_long_document_begins_with_links_to_its_chapters():
    html = embed("".join(f"<h2>{name}</h2><p>{'ord ' * 600}</p>" for name in ("Behov", "Mål", "Budget")), "b", 4)

    assert html.index('<a href="#b-avsnitt-3">Budget</a>') < html.index('<h4 id="b-avsnitt-3">Budget</h4>')


def test_an_embedded_document_keeps_its_own_anchors():
    html = '<h2 id="p1">Ett</h2><h5>Fem</h5><a href="#p1">upp</a><a href="/diarium">2017/1</a>'

    assert embed(html, "b", 4) == '<h4 id="b-p1">Ett</h4><h6>Fem</h6><a href="#b-p1">upp</a>2017/1'


def test_a_picture_in_a_report_is_read_as_its_description():
    blocks = [{"bild": {"id": 1}, "stycke": "Karta över länet"}, {"bild": {"id": 2}}]

    assert list(iter_report_parts(blocks, {})) == [
        ReportPart(picture="Karta över länet"),
        ReportPart(picture="utan beskrivning"),
    ]
