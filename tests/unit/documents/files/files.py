"""Small files of every kind, true and false, for the tests of uploads."""

import zipfile
from functools import cache
from io import BytesIO

from docx import Document

PDF = b"%PDF-1.7\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"
PNG = b"\x89PNG\r\n\x1a\n" + bytes(32)
JPG = b"\xff\xd8\xff\xe0" + bytes(32)
OLE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(512)
TEXT = "Närvarande: Åsa Öberg\n".encode()
CSV = "Namn;Belopp\nÅsa;1\u00a0000\n".encode("cp1252")

_TYPES = "http://schemas.openxmlformats.org/package/2006/content-types"
_PACKAGE = "http://schemas.openxmlformats.org/package/2006/relationships"
_OFFICE = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_SLIDES = "http://schemas.openxmlformats.org/presentationml/2006/main"
_DRAWING = "http://schemas.openxmlformats.org/drawingml/2006/main"
_OPEN = "application/vnd.openxmlformats-officedocument."
MAIN = {
    "docx": f"{_OPEN}wordprocessingml.document.main+xml",
    "xlsx": f"{_OPEN}spreadsheetml.sheet.main+xml",
    "pptx": f"{_OPEN}presentationml.presentation.main+xml",
    "docm": "application/vnd.ms-word.document.macroEnabled.main+xml",
    "dotx": f"{_OPEN}wordprocessingml.template.main+xml",
}


def archive(parts: dict[str, bytes | str]) -> bytes:
    """Return a zip with these parts."""
    out = BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as zip_file:
        for name, content in parts.items():
            zip_file.writestr(name, content)
    return out.getvalue()


def office(kind: str, extra: dict[str, bytes | str] | None = None) -> bytes:
    """Return the least that an Office file of this kind can be."""
    types = f'<Types xmlns="{_TYPES}"><Override PartName="/main.xml" ContentType="{MAIN[kind]}"/>'
    parts = {"[Content_Types].xml": f"{types}</Types>", "main.xml": "<a/>", **(extra or {})}
    return archive(parts)


def opendocument(kind: str, extra: dict[str, bytes | str] | None = None) -> bytes:
    """Return the least that an OpenDocument file of this kind can be."""
    name = {"odt": "text", "ods": "spreadsheet", "odp": "presentation"}[kind]
    mimetype = f"application/vnd.oasis.opendocument.{name}"
    return archive({"mimetype": mimetype, "content.xml": "<a/>", **(extra or {})})


@cache
def word(text: str = "Bilaga") -> bytes:
    """Return a real Word document."""
    document = Document()
    document.add_paragraph(text)
    out = BytesIO()
    document.save(out)
    return out.getvalue()


@cache
def presentation(text: str = "Bilaga", notes: str = "") -> bytes:
    """Return a presentation of one picture with a text, and what the speaker has noted."""
    kinds = {"presentation": "presentation.main", "slides/slide1": "slide"}
    types = "".join(
        f'<Override PartName="/ppt/{name}.xml" ContentType="{_OPEN}presentationml.{kind}+xml"/>'
        for name, kind in kinds.items()
    )
    parts: dict[str, bytes | str] = {
        "[Content_Types].xml": f'<Types xmlns="{_TYPES}"><Default Extension="rels" ContentType='
        f'"application/vnd.openxmlformats-package.relationships+xml"/>{types}</Types>',
        "_rels/.rels": _relation("officeDocument", "ppt/presentation.xml"),
        "ppt/_rels/presentation.xml.rels": _relation("slide", "slides/slide1.xml"),
        "ppt/presentation.xml": f'<p:presentation xmlns:p="{_SLIDES}" xmlns:r="{_OFFICE}">'
        '<p:sldIdLst><p:sldId id="256" r:id="rId1"/></p:sldIdLst>'
        '<p:sldSz cx="9144000" cy="6858000"/></p:presentation>',
        "ppt/slides/slide1.xml": _slide("sld", text),
    }
    if notes:
        parts["ppt/notesSlides/notesSlide1.xml"] = _slide("notes", notes)
    return archive(parts)


def _relation(kind: str, target: str) -> str:
    relation = f'<Relationship Id="rId1" Type="{_OFFICE}/{kind}" Target="{target}"/>'
    return f'<Relationships xmlns="{_PACKAGE}">{relation}</Relationships>'


def _slide(kind: str, text: str) -> str:
    return (
        f'<p:{kind} xmlns:p="{_SLIDES}" xmlns:a="{_DRAWING}"><p:cSld><p:spTree><p:nvGrpSpPr>'
        '<p:cNvPr id="1" name=""/><p:cNvGrpSpPr/><p:nvPr/></p:nvGrpSpPr><p:grpSpPr/><p:sp>'
        '<p:nvSpPr><p:cNvPr id="2" name="Text"/><p:cNvSpPr txBox="1"/><p:nvPr/></p:nvSpPr><p:spPr>'
        '<a:xfrm><a:off x="900000" y="900000"/><a:ext cx="5000000" cy="900000"/></a:xfrm>'
        '<a:prstGeom prst="rect"><a:avLst/></a:prstGeom></p:spPr><p:txBody><a:bodyPr/><a:p><a:r>'
        f"<a:t>{text}</a:t></a:r></a:p></p:txBody></p:sp></p:spTree></p:cSld></p:{kind}>"
    )
