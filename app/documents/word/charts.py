"""Native Word bar charts, in the font and colour of the template's *Diagram* style.

The series are dark, light, white and grey, each outlined, so they differ in a greyscale copy too.
"""

from collections.abc import Mapping, Sequence
from itertools import cycle
from typing import Any
from xml.sax.saxutils import escape, quoteattr

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT

from app.documents.word.ooxml import Parts, add_part
from app.documents.word.vocabulary import TEXT_TAG, RenderState
from app.kernel.text.cleaning import remove_unprintable

_DRAWING = "http://schemas.openxmlformats.org/drawingml/2006"
_XMLNS = (
    f'xmlns:a="{_DRAWING}/main" xmlns:c="{_DRAWING}/chart" '
    'xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"'
)
_SHADES = (1, 0.35, 0, 0.65)  # colour intensity of each series
_EMU = 635  # per twip
_BAR_HEIGHT, _BAR_GAP, _PADDING, _CHAR_WIDTH, _MAX_HEIGHT = 220, 210, 100, 92, 9000  # twips
_LABEL_SHARE = 0.22  # share of the scale left free beyond the longest bar
MAX_LABEL_CHARS = 95  # longer labels are cut


def chart_xml(chart: Mapping[str, Any], state: RenderState, *, keep_next: bool) -> str:
    """Return the paragraph that shows a chart, and add the chart's part to ``state.charts``."""
    state.charts.append(_chart_part_xml(chart, state))
    state.pictures += 1
    number = len(state.charts)
    alt_text = quoteattr(remove_unprintable(chart["beskrivning"]))
    allow_break = "" if keep_next else '<w:keepNext w:val="0"/>'
    return (_legend_xml(chart, state) if chart["nyckel"] else "") + (
        f"<w:p><w:pPr>{state.look.style_xml('Diagram')}{allow_break}</w:pPr><w:r><w:drawing>"
        f'<wp:inline xmlns:wp="{_DRAWING}/wordprocessingDrawing" {_XMLNS}>'
        f'<wp:extent cx="{state.look.width * _EMU}" cy="{_height(chart) * _EMU}"/>'
        f'<wp:docPr id="{state.pictures}" name="Diagram {number}" descr={alt_text}/>'
        f'<a:graphic><a:graphicData uri="{_DRAWING}/chart"><c:chart r:id="diagram{number}"/>'
        "</a:graphicData></a:graphic></wp:inline></w:drawing></w:r></w:p>"
    )


def _legend_xml(chart: Mapping[str, Any], state: RenderState) -> str:
    """Render the legend as a line of text, because LibreOffice reverses a chart's own legend."""
    colour, runs = state.look.colour("Diagram"), ""
    for series, strength in zip(chart["serier"], cycle(_SHADES)):
        square = f'<w:rPr><w:color w:val="{_shade(colour, strength or 1)}"/></w:rPr>'
        runs += f"<w:r>{square}{TEXT_TAG}{'■' if strength else '□'}</w:t></w:r>"
        runs += f"<w:r>{TEXT_TAG}\u00a0{escape(remove_unprintable(series['rubrik']))}\u2003</w:t></w:r>"
    style = state.look.style_xml("Tabelltext")
    return f'<w:p><w:pPr>{style}<w:keepNext/><w:jc w:val="center"/></w:pPr>{runs}</w:p>'


def add_chart_parts(parts: Parts, charts: Sequence[str]) -> Parts:
    """Return the parts with a new one for each chart."""
    for number, xml in enumerate(charts, start=1):
        name = f"diagram{number}"
        parts = add_part(parts, f"word/charts/{name}.xml", xml.encode(), CT.DML_CHART, RT.CHART, name)
    return parts


def _shade(colour: str, strength: float) -> str:
    return bytes(255 - round((255 - channel) * strength) for channel in bytes.fromhex(colour)).hex().upper()


def _fill(colour: str, strength: float = 1) -> str:
    return f'<a:solidFill><a:srgbClr val="{_shade(colour, strength)}"/></a:solidFill>'


def _points(values: Sequence[object]) -> str:
    points = "".join(
        f'<c:pt idx="{index}"><c:v>{escape(remove_unprintable(str(value)))}</c:v></c:pt>'
        for index, value in enumerate(values)
        if value is not None
    )
    return f'<c:ptCount val="{len(values)}"/>{points}'


def _str_ref_xml(cells: str, texts: Sequence[str]) -> str:
    short = [text if len(text) <= MAX_LABEL_CHARS else f"{text[: MAX_LABEL_CHARS - 1]}…" for text in texts]
    return f"<c:strRef><c:f>Blad1!{cells}</c:f><c:strCache>{_points(short)}</c:strCache></c:strRef>"


def _text_props_xml(font: str) -> str:
    return (
        f'<c:txPr><a:bodyPr rot="0" vert="horz"/><a:p><a:pPr><a:defRPr sz="850">{font}</a:defRPr>'
        '</a:pPr><a:endParaRPr lang="sv-SE"/></a:p></c:txPr>'
    )


def _show_flags(*, value: bool) -> str:
    return "".join(
        f'<c:show{flag} val="{int(value and flag == "Val")}"/>'
        for flag in ("LegendKey", "Val", "CatName", "SerName", "Percent", "BubbleSize")
    )


def _data_labels_xml(texts: Sequence[str], font: str) -> str:
    """Label the bars with the table's text; plain numbers would follow the reader's locale."""
    labels = "".join(
        f'<c:dLbl><c:idx val="{index}"/><c:tx><c:rich><a:bodyPr wrap="none"/><a:p>'
        f'<a:pPr><a:defRPr sz="850">{font}</a:defRPr></a:pPr><a:r>'
        f'<a:rPr lang="sv-SE" sz="850">{font}</a:rPr>'
        f"<a:t>{escape(remove_unprintable(text)) or ' '}</a:t></a:r>"
        f'</a:p></c:rich></c:tx><c:dLblPos val="outEnd"/>{_show_flags(value=True)}</c:dLbl>'
        for index, text in enumerate(texts)
    )
    return f"<c:dLbls>{labels}{_text_props_xml(font)}{_show_flags(value=False)}</c:dLbls>"


def _series_xml(index: int, chart: Mapping[str, Any], colour: str, font: str) -> str:
    series, last_row = chart["serier"][index], len(chart["etiketter"]) + 1
    column = chr(ord("B") + index)
    return (
        f'<c:ser><c:idx val="{index}"/><c:order val="{index}"/>'
        f"<c:tx>{_str_ref_xml(f'${column}$1', [series['rubrik']])}</c:tx>"
        f"<c:spPr>{_fill(colour, _SHADES[index % len(_SHADES)])}"
        f'<a:ln w="6350">{_fill(colour)}</a:ln></c:spPr><c:invertIfNegative val="0"/>'
        f"{_data_labels_xml(series['texter'], font)}"
        f"<c:cat>{_str_ref_xml(f'$A$2:$A${last_row}', chart['etiketter'])}</c:cat>"
        f"<c:val><c:numRef><c:f>Blad1!${column}$2:${column}${last_row}</c:f><c:numCache>"
        f"<c:formatCode>General</c:formatCode>{_points(series['varden'])}"
        "</c:numCache></c:numRef></c:val></c:ser>"
    )


def _height(chart: Mapping[str, Any]) -> int:
    series_count = len(chart["serier"])
    return min(_MAX_HEIGHT, _PADDING + len(chart["etiketter"]) * (_BAR_HEIGHT * series_count + _BAR_GAP))


def _plot_layout_xml(chart: Mapping[str, Any], width: int) -> str:
    """Position the plot area right of the category labels, which get at most half the width."""
    left_share = min(0.5, (_CHAR_WIDTH * max(map(len, chart["etiketter"])) + 2 * _PADDING) / width)
    top_share = _PADDING / _height(chart)
    sides = {"x": left_share, "y": top_share, "w": 0.99 - left_share, "h": 0.99 - top_share}
    return (
        '<c:layout><c:manualLayout><c:layoutTarget val="inner"/><c:xMode val="edge"/>'
        '<c:yMode val="edge"/>'
        + "".join(f'<c:{side} val="{share:.3f}"/>' for side, share in sides.items())
        + "</c:manualLayout></c:layout>"
    )


def _axis_limits(chart: Mapping[str, Any]) -> str:
    """Return axis limits that include zero and leave room for labels beyond the longest bars."""
    values = [0, *(value or 0 for series in chart["serier"] for value in series["varden"])]
    low, high = min(values), max(*values, 100 * chart["procent"])
    padding = (high - low) * _LABEL_SHARE * (1.5 if low else 1)
    return f'<c:max val="{high + padding:.2f}"/><c:min val="{low and low - padding:.2f}"/>'


def _chart_part_xml(chart: Mapping[str, Any], state: RenderState) -> str:
    colour, indexes = state.look.colour("Diagram"), range(len(chart["serier"]))
    font = f"{_fill(state.look.colour('Tabelltext'))}<a:latin typeface={quoteattr(state.look.font)}/>"
    text_props = _text_props_xml(font)
    return (
        '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
        f'<c:chartSpace {_XMLNS}><c:roundedCorners val="0"/><c:chart>'
        f'<c:autoTitleDeleted val="1"/><c:plotArea>{_plot_layout_xml(chart, state.look.width)}'
        '<c:barChart><c:barDir val="bar"/><c:grouping val="clustered"/><c:varyColors val="0"/>'
        f"{''.join(_series_xml(index, chart, colour, font) for index in indexes)}"
        '<c:gapWidth val="70"/><c:axId val="1"/><c:axId val="2"/></c:barChart>'
        '<c:catAx><c:axId val="1"/><c:scaling><c:orientation val="maxMin"/></c:scaling>'
        '<c:delete val="0"/><c:axPos val="l"/><c:majorTickMark val="none"/>'
        '<c:minorTickMark val="none"/><c:tickLblPos val="low"/>'
        f'<c:spPr><a:ln w="6350">{_fill(colour)}</a:ln></c:spPr>{text_props}<c:crossAx val="2"/>'
        '<c:crosses val="autoZero"/><c:tickLblSkip val="1"/></c:catAx>'
        f'<c:valAx><c:axId val="2"/><c:scaling>{_axis_limits(chart)}</c:scaling>'
        '<c:delete val="1"/><c:axPos val="t"/><c:crossAx val="1"/><c:crosses val="autoZero"/>'
        '<c:crossBetween val="between"/></c:valAx><c:spPr><a:noFill/></c:spPr></c:plotArea>'
        '<c:plotVisOnly val="1"/></c:chart>'
        "<c:spPr><a:noFill/><a:ln><a:noFill/></a:ln></c:spPr></c:chartSpace>"
    )
