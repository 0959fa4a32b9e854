"""Bar charts as Word's own, in the font and colour of the template's style *Diagram*.

The series are dark, light, white and grey, each with an edge, so a grey copy tells them apart.
"""

from collections.abc import Mapping, Sequence
from typing import Any
from xml.sax.saxutils import escape, quoteattr

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT

from app.documents.engine.package import Parts, relations_of
from app.documents.engine.vocabulary import Run, clean

_DRAWING = "http://schemas.openxmlformats.org/drawingml/2006"
_NAMES = (
    f'xmlns:a="{_DRAWING}/main" xmlns:c="{_DRAWING}/chart" '
    'xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"'
)
_STRENGTHS = (1, 0.35, 0, 0.65)  # how much of the colour each series has
_EMU = 635  # to the twip
_BAR, _BETWEEN, _AROUND, _KEY, _HIGHEST = 230, 190, 300, 380, 9000  # twips
_LONGEST = 48  # letters of a label; the table has all of it
_TYPES = "[Content_Types].xml"


def chart_xml(chart: Mapping[str, Any], run: Run) -> str:
    """Return the paragraph of a chart, whose part is left with the run."""
    run.charts.append(_part(chart, run))
    run.pictures += 1
    series, number = len(chart["serier"]), len(run.charts)
    high = _AROUND + _KEY * (series > 1) + len(chart["etiketter"]) * (_BAR * series + _BETWEEN)
    said = quoteattr(clean(chart["beskrivning"]))
    return (
        f"<w:p><w:pPr>{run.look.style('Diagram')}</w:pPr><w:r><w:drawing>"
        f'<wp:inline xmlns:wp="{_DRAWING}/wordprocessingDrawing" {_NAMES}>'
        f'<wp:extent cx="{run.look.width * _EMU}" cy="{min(high, _HIGHEST) * _EMU}"/>'
        f'<wp:docPr id="{run.pictures}" name="Diagram {number}" descr={said}/>'
        f'<a:graphic><a:graphicData uri="{_DRAWING}/chart"><c:chart r:id="diagram{number}"/>'
        "</a:graphicData></a:graphic></wp:inline></w:drawing></w:r></w:p>"
    )


def with_charts(parts: Parts, changed: Mapping[str, bytes], charts: Sequence[str]) -> Parts:
    """Return the parts as they are changed, with one more for each chart."""
    blobs = {**parts.blobs, **changed}
    relations = relations_of(parts.named("document.main+xml")[0])
    for number, xml in enumerate(charts, start=1):
        name = f"word/charts/diagram{number}.xml"
        blobs[name] = xml.encode()
        known = f'<Override PartName="/{name}" ContentType="{CT.DML_CHART}"/></Types>'
        blobs[_TYPES] = blobs[_TYPES].replace(b"</Types>", known.encode())
        target = name.removeprefix("word/")
        related = f'<Relationship Id="diagram{number}" Type="{RT.CHART}" Target="{target}"/>'
        blobs[relations] = blobs[relations].replace(
            b"</Relationships>", f"{related}</Relationships>".encode()
        )
    return Parts(blobs, parts.types)


def _fill(colour: str, strength: float = 1) -> str:
    shares = (255 - round((255 - one) * strength) for one in bytes.fromhex(colour))
    return f'<a:solidFill><a:srgbClr val="{bytes(shares).hex().upper()}"/></a:solidFill>'


def _points(values: Sequence[object]) -> str:
    points = "".join(
        f'<c:pt idx="{place}"><c:v>{escape(clean(str(value)))}</c:v></c:pt>'
        for place, value in enumerate(values)
        if value is not None
    )
    return f'<c:ptCount val="{len(values)}"/>{points}'


def _texts(cells: str, texts: Sequence[str]) -> str:
    short = [text if len(text) <= _LONGEST else f"{text[: _LONGEST - 1]}…" for text in texts]
    return f"<c:strRef><c:f>Blad1!{cells}</c:f><c:strCache>{_points(short)}</c:strCache></c:strRef>"


def _series(place: int, chart: Mapping[str, Any], colour: str, letters: str) -> str:
    one, last = chart["serier"][place], len(chart["etiketter"]) + 1
    column = chr(ord("B") + place)
    # Spaces that are written out: a comma would follow the language of the reader's program.
    shown = "0\\ \\%" if chart["procent"] else "[&gt;999999]0\\ 000\\ 000;[&gt;999]0\\ 000;0"
    if any((value or 0) < 0 for value in one["varden"]):
        shown = "#,##0"
    hidden = "".join(
        f'<c:show{what} val="{int(what == "Val")}"/>'
        for what in ("LegendKey", "Val", "CatName", "SerName", "Percent", "BubbleSize")
    )
    return (
        f'<c:ser><c:idx val="{place}"/><c:order val="{place}"/>'
        f"<c:tx>{_texts(f'${column}$1', [one['rubrik']])}</c:tx>"
        f"<c:spPr>{_fill(colour, _STRENGTHS[place % len(_STRENGTHS)])}"
        f'<a:ln w="6350">{_fill(colour)}</a:ln></c:spPr><c:invertIfNegative val="0"/>'
        f'<c:dLbls><c:numFmt formatCode="{shown}" sourceLinked="0"/>{letters}'
        f'<c:dLblPos val="outEnd"/>{hidden}</c:dLbls>'
        f"<c:cat>{_texts(f'$A$2:$A${last}', chart['etiketter'])}</c:cat>"
        f"<c:val><c:numRef><c:f>Blad1!${column}$2:${column}${last}</c:f><c:numCache>"
        f"<c:formatCode>General</c:formatCode>{_points(one['varden'])}"
        "</c:numCache></c:numRef></c:val></c:ser>"
    )


def _part(chart: Mapping[str, Any], run: Run) -> str:
    colour, places = run.look.colour("Diagram"), range(len(chart["serier"]))
    letters = (
        f'<c:txPr><a:bodyPr/><a:lstStyle/><a:p><a:pPr><a:defRPr sz="850">{_fill("1B1F23")}'
        f"<a:latin typeface={quoteattr(run.look.font)}/></a:defRPr></a:pPr>"
        '<a:endParaRPr lang="sv-SE"/></a:p></c:txPr>'
    )
    key = f'<c:legend><c:legendPos val="t"/><c:overlay val="0"/>{letters}</c:legend>'
    values = [value or 0 for one in chart["serier"] for value in one["varden"]]
    ends = '<c:max val="110"/>' if chart["procent"] and max(values) <= 100 else ""  # noqa: PLR2004
    ends += '<c:min val="0"/>' if min(values) >= 0 else ""
    return (
        '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
        f'<c:chartSpace {_NAMES}><c:roundedCorners val="0"/><c:chart>'
        '<c:autoTitleDeleted val="1"/><c:plotArea><c:layout/><c:barChart><c:barDir val="bar"/>'
        '<c:grouping val="clustered"/><c:varyColors val="0"/>'
        f"{''.join(_series(place, chart, colour, letters) for place in places)}"
        '<c:gapWidth val="70"/><c:axId val="1"/><c:axId val="2"/></c:barChart>'
        '<c:catAx><c:axId val="1"/><c:scaling><c:orientation val="maxMin"/></c:scaling>'
        '<c:delete val="0"/><c:axPos val="l"/><c:majorTickMark val="none"/>'
        '<c:minorTickMark val="none"/><c:tickLblPos val="low"/>'
        f'<c:spPr><a:ln w="6350">{_fill(colour)}</a:ln></c:spPr>{letters}<c:crossAx val="2"/>'
        '<c:crosses val="autoZero"/><c:tickLblSkip val="1"/></c:catAx>'
        f'<c:valAx><c:axId val="2"/><c:scaling><c:orientation val="minMax"/>{ends}</c:scaling>'
        '<c:delete val="1"/><c:axPos val="t"/><c:crossAx val="1"/><c:crosses val="autoZero"/>'
        '<c:crossBetween val="between"/></c:valAx><c:spPr><a:noFill/></c:spPr></c:plotArea>'
        f'{key if len(places) > 1 else ""}<c:plotVisOnly val="1"/></c:chart>'
        "<c:spPr><a:noFill/><a:ln><a:noFill/></a:ln></c:spPr></c:chartSpace>"
    )
