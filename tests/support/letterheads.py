"""Letterheads as offices have them, beside those in tests/data/moving_in."""

import re
import zipfile
from io import BytesIO
from pathlib import Path

import docx
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from docx.shared import Cm, Pt
from PIL import Image

DATA = Path(__file__).parents[1] / "data" / "moving_in"
LOGOTYPE = DATA / "6-logotyp" / "logga_genomskinlig.png"
FIRST_PAGE = DATA / "7-brevmall" / "Brevmall.docx"
WITH_TABLE = DATA / "7-brevmall" / "Mall tjänsteskrivelse med tabell i sidhuvudet.docx"
YELLOW = (255, 200, 0)
_PREFIXES = (
    f"{nsdecls('w', 'wp', 'a', 'r', 'pic')} xmlns:v='urn:schemas-microsoft-com:vml' "
    "xmlns:wps='http://schemas.microsoft.com/office/word/2010/wordprocessingShape' "
    "xmlns:mc='http://schemas.openxmlformats.org/markup-compatibility/2006'"
)


def to_docx_bytes(document) -> bytes:
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def replace_in_part(content: bytes, part: str, old: bytes, new: bytes) -> bytes:
    """The file with something else in one of its parts."""
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as before, zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED) as after:
        assert old in before.read(part)
        for name in before.namelist():
            blob = before.read(name)
            after.writestr(name, blob.replace(old, new) if name == part else blob)
    return stream.getvalue()


def add(paragraph, xml: str) -> None:
    paragraph._p.extend(parse_xml(f"<all {_PREFIXES}>{xml}</all>"))


def field(code: str, display_text: str) -> str:
    return (
        f'<w:r><w:fldChar w:fldCharType="begin"/></w:r><w:r><w:instrText>{code[:4]}</w:instrText>'
        f"</w:r><w:r><w:instrText>{code[4:]}</w:instrText></w:r><w:r><w:fldChar w:fldCharType="
        f'"separate"/></w:r><w:r><w:t>{display_text}</w:t></w:r>'
        '<w:r><w:fldChar w:fldCharType="end"/></w:r>'
    )


def _a4():
    document = docx.Document()
    page = document.sections[0]
    page.page_width, page.page_height = Cm(21), Cm(29.7)
    page.left_margin, page.right_margin = Cm(3), Cm(2)
    return document, page


def _anchor(place: tuple[float, float], size: tuple[float, float], graphic: str) -> str:
    return (
        '<w:drawing><wp:anchor simplePos="0" relativeHeight="1" behindDoc="0" locked="0" '
        'layoutInCell="1" allowOverlap="1"><wp:simplePos x="0" y="0"/>'
        f'<wp:positionH relativeFrom="page"><wp:posOffset>{Cm(place[0])}</wp:posOffset>'
        f'</wp:positionH><wp:positionV relativeFrom="page"><wp:posOffset>{Cm(place[1])}'
        f'</wp:posOffset></wp:positionV><wp:extent cx="{Cm(size[0])}" cy="{Cm(size[1])}"/>'
        f'<wp:wrapNone/><wp:docPr id="1" name="Form"/>{graphic}</wp:anchor></w:drawing>'
    )


def _shape(size: tuple[float, float]) -> str:
    return (
        f'<a:xfrm><a:off x="0" y="0"/><a:ext cx="{Cm(size[0])}" cy="{Cm(size[1])}"/></a:xfrm>'
        '<a:prstGeom prst="rect"><a:avLst/></a:prstGeom>'
    )


def _picture(named: str, place: tuple[float, float]) -> str:
    graphic = (
        '<a:graphic><a:graphicData uri="http://schemas.openxmlformats.org/drawingml/2006/picture">'
        '<pic:pic><pic:nvPicPr><pic:cNvPr id="0" name="l"/><pic:cNvPicPr/></pic:nvPicPr>'
        f"<pic:blipFill><a:blip {named}/><a:stretch><a:fillRect/></a:stretch></pic:blipFill>"
        f"<pic:spPr>{_shape((6, 2))}</pic:spPr></pic:pic></a:graphicData></a:graphic>"
    )
    return f"<w:r>{_anchor(place, (6, 2), graphic)}</w:r>"


def _box(text: str, place: tuple[float, float], size: tuple[float, float]) -> str:
    inside = f"<w:txbxContent><w:p><w:r><w:t>{text}</w:t></w:r></w:p></w:txbxContent>"
    graphic = (
        '<a:graphic><a:graphicData uri="http://schemas.microsoft.com/office/word/2010/'
        f'wordprocessingShape"><wps:wsp><wps:cNvSpPr txBox="1"/><wps:spPr>{_shape(size)}'
        '<a:solidFill><a:srgbClr val="F3E8EE"/></a:solidFill></wps:spPr>'
        f"<wps:txbx>{inside}</wps:txbx><wps:bodyPr/></wps:wsp></a:graphicData></a:graphic>"
    )
    return (
        f'<w:r><mc:AlternateContent><mc:Choice Requires="wps">{_anchor(place, size, graphic)}'
        f"</mc:Choice><mc:Fallback><w:pict><v:rect><v:textbox>{inside}</v:textbox></v:rect>"
        "</w:pict></mc:Fallback></mc:AlternateContent></w:r>"
    )


def build_floating_letterhead() -> bytes:
    """A logotype and text boxes that float, and fonts and colours from the theme."""
    document, page = _a4()
    key, _ = page.header.part.get_or_add_image(str(LOGOTYPE))
    add(page.header.paragraphs[0], _picture(f'r:embed="{key}"', (13, 1.2)))
    add(page.header.paragraphs[0], _box("Tillsammans för arbete och hälsa", (3, 1.4), (7, 1.2)))
    add(page.footer.paragraphs[0], _box("Storgatan 4, 900 00 Björkå", (3, 26.6), (16, 1.2)))
    themed = replace_in_part(to_docx_bytes(document), "word/theme/theme1.xml", b"4F81BD", b"A02060")
    return replace_in_part(themed, "word/theme/theme1.xml", b'"Cambria"', b'"Times New Roman"')


def build_even_odd_letterhead() -> bytes:
    """Other headers on even pages, and a page number and a date of its own."""
    document, page = _a4()
    document.settings.odd_and_even_pages_header_footer = True
    document.styles["Normal"].font.name = "Arial"
    page.header.paragraphs[0].text = "Udda sidor\t\tDatum 2024-03-01"
    page.even_page_header.paragraphs[0].text = "Jämna sidor"
    line = page.footer.paragraphs[0]
    line.text = "Box 12, 900 00 Björkå · Sida "
    add(line, f"{field('PAGE', '1')}<w:r><w:t> av </w:t></w:r>{field('NUMPAGES', '1')}")
    return to_docx_bytes(document)


def without_header(*, logotype: bool = False) -> bytes:
    """Nothing but an old letter, written in another font than its style has."""
    document, _page = _a4()
    if logotype:
        document.add_picture(str(LOGOTYPE), width=Cm(4.5))
    run = document.add_paragraph().add_run("Hej Berit! Här kommer svaret på din fråga om budgeten.")
    run.font.name, run.font.size = "Times New Roman", Pt(12)
    return to_docx_bytes(document)


def build_letterhead_with_external_links() -> bytes:
    """A linked picture, a link, and fields that fetch when the file is opened."""
    document, page = _a4()
    part, line = page.header.part, page.header.paragraphs[0]
    picture = part.relate_to("https://bilder.example/logga.png", RT.IMAGE, is_external=True)
    link = part.relate_to("https://forbundet.example/", RT.HYPERLINK, is_external=True)
    add(line, _picture(f'r:link="{picture}"', (13, 1)))
    add(line, f'<w:hyperlink r:id="{link}"><w:r><w:t>Vår webbplats </w:t></w:r></w:hyperlink>')
    add(line, field('INCLUDETEXT "G:/mallar/adress.docx"', "Storgatan"))
    add(line, '<w:fldSimple w:instr="FILENAME \\p"><w:r><w:t>G:/brev</w:t></w:r></w:fldSimple>')
    return to_docx_bytes(document)


def as_dotx(content: bytes) -> bytes:
    return replace_in_part(content, "[Content_Types].xml", b"document.main", b"template.main")


def in_landscape(template: bytes) -> bytes:
    """A template that the office has turned."""
    upright, lying = b'w:w="11906" w:h="16838"', b'w:w="16838" w:h="11906" w:orient="landscape"'
    return replace_in_part(template, "word/document.xml", upright, lying)


WRAPS = {
    "none": "<wp:wrapNone/>",
    "square": '<wp:wrapSquare wrapText="bothSides"/>',
    "top and bottom": "<wp:wrapTopAndBottom/>",
}


def build_letterhead_with_picture(
    *,
    side: str = "header",
    wrap: str = "top and bottom",
    origin: str = "paragraph",
    top: float | str = 0,
    height: float = 2.5,
    after: str = "",
    text: str = "",
    is_vml: bool = False,
) -> bytes:
    """A floating yellow picture, ``top`` cm from its ``origin`` or aligned in it, ``after`` something else."""
    document, page = _a4()
    story = getattr(page, side)
    Image.new("RGB", (60, 25), YELLOW).save(image := BytesIO(), "PNG")
    key, _ = story.part.get_or_add_image(image)
    paragraph = story.paragraphs[0]
    if after == "space":
        paragraph.paragraph_format.space_before = Cm(2)
        paragraph = story.add_paragraph()
    elif after:
        table = story.add_table(3, 1, Cm(16))
        paragraph = table.cell(2, 0).paragraphs[0] if after == "rows" else story.add_paragraph()
    if is_vml:
        place = f"mso-position-vertical:{top}" if isinstance(top, str) else f"margin-top:{top}cm"
        xml = (
            f'<w:r><w:pict><v:shape style="position:absolute;margin-left:0;{place};width:6cm;height:{height}cm;'
            f'mso-position-vertical-relative:{origin}"><v:imagedata r:id="{key}"/></v:shape></w:pict></w:r>'
        )
    else:
        place = f"<wp:align>{top}</wp:align>" if isinstance(top, str) else f"<wp:posOffset>{Cm(top)}</wp:posOffset>"
        position = f'<wp:positionV relativeFrom="{origin}">{place}</wp:positionV>'
        xml = re.sub("<wp:positionV.*</wp:positionV>", position, _picture(f'r:embed="{key}"', (0, 0)))
        xml = xml.replace('H relativeFrom="page"', 'H relativeFrom="column"').replace("<wp:wrapNone/>", WRAPS[wrap])
        xml = xml.replace(f'cy="{Cm(2)}"', f'cy="{Cm(height)}"')
    add(paragraph, xml)
    paragraph.add_run(text)
    return to_docx_bytes(document)
