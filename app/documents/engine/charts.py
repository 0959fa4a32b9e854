"""Bar charts as Word's own, in the font and colour of the template's style *Diagram*.

The series are dark, light, white and grey, each with an edge, so a grey copy tells them apart.
"""

from collections.abc import Mapping, Sequence
from itertools import cycle
from typing import Any
from xml.sax.saxutils import escape, quoteattr

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT

from app.documents.engine.package import Parts, relations_of
from app.documents.engine.vocabulary import KEEP, Run, clean

_DRAWING = "http://schemas.openxmlformats.org/drawingml/2006"
_NAMES = (
    f'xmlns:a="{_DRAWING}/main" xmlns:c="{_DRAWING}/chart" '
    'xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"'
)
_STRENGTHS = (1, 0.35, 0, 0.65)  # how much of the colour each series has
_EMU = 635  # to the twip
_BAR, _BETWEEN, _AROUND, _LETTER, _HIGHEST = 220, 210, 100, 92, 9000  # twips
_TALL = 3500  # twips
_ROOM = 0.22  # of the scale, beyond the longest bar
_LONGEST = 95  # letters of a label; the table has all of it
_TYPES = "[Content_Types].xml"


def chart_xml(chart: Mapping[str, Any], run: Run) -> str:
    """Return the paragraph of a chart, whose part is left with the run."""
    run.charts.append(_part(chart, run))
    run.pictures += 1
    number = len(run.charts)
    said = quoteattr(clean(chart["beskrivning"]))
    parted = '<w:keepNext w:val="0"/>' if is_tall(chart) else ""
    return (_key(chart, run) if chart["nyckel"] else "") + (
        f"<w:p><w:pPr>{run.look.style('Diagram')}{parted}</w:pPr><w:r><w:drawing>"
        f'<wp:inline xmlns:wp="{_DRAWING}/wordprocessingDrawing" {_NAMES}>'
        f'<wp:extent cx="{run.look.width * _EMU}" cy="{_height(chart) * _EMU}"/>'
        f'<wp:docPr id="{run.pictures}" name="Diagram {number}" descr={said}/>'
        f'<a:graphic><a:graphicData uri="{_DRAWING}/chart"><c:chart r:id="diagram{number}"/>'
        "</a:graphicData></a:graphic></wp:inline></w:drawing></w:r></w:p>"
    )


def _key(chart: Mapping[str, Any], run: Run) -> str:
    """Return the key as a line of text: LibreOffice turns a chart's own the other way round."""
    colour, runs = run.look.colour("Diagram"), ""
    for one, strength in zip(chart["serier"], cycle(_STRENGTHS)):
        square = f'<w:rPr><w:color w:val="{_shade(colour, strength or 1)}"/></w:rPr>'
        runs += f"<w:r>{square}{KEEP}{'■' if strength else '□'}</w:t></w:r>"
        runs += f"<w:r>{KEEP}\u00a0{escape(clean(one['rubrik']))}\u2003</w:t></w:r>"
    style = run.look.style("Tabelltext")
    return f'<w:p><w:pPr>{style}<w:keepNext/><w:jc w:val="center"/></w:pPr>{runs}</w:p>'


def is_tall(chart: Mapping[str, Any]) -> bool:
    """Say whether a chart may end a page, and its table begin the next."""
    return _height(chart) > _TALL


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


def _shade(colour: str, strength: float) -> str:
    return bytes(255 - round((255 - one) * strength) for one in bytes.fromhex(colour)).hex().upper()


def _fill(colour: str, strength: float = 1) -> str:
    return f'<a:solidFill><a:srgbClr val="{_shade(colour, strength)}"/></a:solidFill>'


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


def _letters(font: str) -> str:
    return (
        f'<c:txPr><a:bodyPr rot="0" vert="horz"/><a:p><a:pPr><a:defRPr sz="850">{font}</a:defRPr>'
        '</a:pPr><a:endParaRPr lang="sv-SE"/></a:p></c:txPr>'
    )


def _shown(*, value: bool) -> str:
    return "".join(
        f'<c:show{what} val="{int(value and what == "Val")}"/>'
        for what in ("LegendKey", "Val", "CatName", "SerName", "Percent", "BubbleSize")
    )


def _labels(texts: Sequence[str], font: str) -> str:
    """Return the table's own words beside the bars: a number would be written the reader's way."""
    labels = "".join(
        f'<c:dLbl><c:idx val="{place}"/><c:tx><c:rich><a:bodyPr wrap="none"/><a:p>'
        f'<a:pPr><a:defRPr sz="850">{font}</a:defRPr></a:pPr><a:r>'
        f'<a:rPr lang="sv-SE" sz="850">{font}</a:rPr><a:t>{escape(clean(text)) or " "}</a:t></a:r>'
        f'</a:p></c:rich></c:tx><c:dLblPos val="outEnd"/>{_shown(value=True)}</c:dLbl>'
        for place, text in enumerate(texts)
    )
    return f"<c:dLbls>{labels}{_letters(font)}{_shown(value=False)}</c:dLbls>"


def _series(place: int, chart: Mapping[str, Any], colour: str, font: str) -> str:
    one, last = chart["serier"][place], len(chart["etiketter"]) + 1
    column = chr(ord("B") + place)
    return (
        f'<c:ser><c:idx val="{place}"/><c:order val="{place}"/>'
        f"<c:tx>{_texts(f'${column}$1', [one['rubrik']])}</c:tx>"
        f"<c:spPr>{_fill(colour, _STRENGTHS[place % len(_STRENGTHS)])}"
        f'<a:ln w="6350">{_fill(colour)}</a:ln></c:spPr><c:invertIfNegative val="0"/>'
        f"{_labels(one['texter'], font)}"
        f"<c:cat>{_texts(f'$A$2:$A${last}', chart['etiketter'])}</c:cat>"
        f"<c:val><c:numRef><c:f>Blad1!${column}$2:${column}${last}</c:f><c:numCache>"
        f"<c:formatCode>General</c:formatCode>{_points(one['varden'])}"
        "</c:numCache></c:numRef></c:val></c:ser>"
    )


def _height(chart: Mapping[str, Any]) -> int:
    series = len(chart["serier"])
    return min(_HIGHEST, _AROUND + len(chart["etiketter"]) * (_BAR * series + _BETWEEN))


def _plot(chart: Mapping[str, Any], width: int) -> str:
    """Return where the bars are: after their labels, which get at most half of the width."""
    left = min(0.5, (_LETTER * max(map(len, chart["etiketter"])) + 2 * _AROUND) / width)
    top = _AROUND / _height(chart)
    sides = {"x": left, "y": top, "w": 0.99 - left, "h": 0.99 - top}
    return (
        '<c:layout><c:manualLayout><c:layoutTarget val="inner"/><c:xMode val="edge"/>'
        '<c:yMode val="edge"/>'
        + "".join(f'<c:{side} val="{share:.3f}"/>' for side, share in sides.items())
        + "</c:manualLayout></c:layout>"
    )


def _ends(chart: Mapping[str, Any]) -> str:
    """Return a scale from zero, with room for the words beyond the longest bars."""
    values = [0, *(value or 0 for one in chart["serier"] for value in one["varden"])]
    least, most = min(values), max(*values, 100 * chart["procent"])
    room = (most - least) * _ROOM * (1.5 if least else 1)
    return f'<c:max val="{most + room:.2f}"/><c:min val="{least and least - room:.2f}"/>'


def _part(chart: Mapping[str, Any], run: Run) -> str:
    colour, places = run.look.colour("Diagram"), range(len(chart["serier"]))
    font = f"{_fill(run.look.colour('Tabelltext'))}<a:latin typeface={quoteattr(run.look.font)}/>"
    letters = _letters(font)
    return (
        '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
        f'<c:chartSpace {_NAMES}><c:roundedCorners val="0"/><c:chart>'
        f'<c:autoTitleDeleted val="1"/><c:plotArea>{_plot(chart, run.look.width)}'
        '<c:barChart><c:barDir val="bar"/><c:grouping val="clustered"/><c:varyColors val="0"/>'
        f"{''.join(_series(place, chart, colour, font) for place in places)}"
        '<c:gapWidth val="70"/><c:axId val="1"/><c:axId val="2"/></c:barChart>'
        '<c:catAx><c:axId val="1"/><c:scaling><c:orientation val="maxMin"/></c:scaling>'
        '<c:delete val="0"/><c:axPos val="l"/><c:majorTickMark val="none"/>'
        '<c:minorTickMark val="none"/><c:tickLblPos val="low"/>'
        f'<c:spPr><a:ln w="6350">{_fill(colour)}</a:ln></c:spPr>{letters}<c:crossAx val="2"/>'
        '<c:crosses val="autoZero"/><c:tickLblSkip val="1"/></c:catAx>'
        f'<c:valAx><c:axId val="2"/><c:scaling>{_ends(chart)}</c:scaling>'
        '<c:delete val="1"/><c:axPos val="t"/><c:crossAx val="1"/><c:crosses val="autoZero"/>'
        '<c:crossBetween val="between"/></c:valAx><c:spPr><a:noFill/></c:spPr></c:plotArea>'
        '<c:plotVisOnly val="1"/></c:chart>'
        "<c:spPr><a:noFill/><a:ln><a:noFill/></a:ln></c:spPr></c:chartSpace>"
    )
