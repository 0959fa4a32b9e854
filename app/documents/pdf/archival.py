"""Converts Word files to PDF/A-2b and PDF/UA-1, adding what LibreOffice leaves out.

The output is reproducible for the same file, LibreOffice and fonts: values that LibreOffice takes
from the clock or at random (dates, identifiers, the colour profile's date) are derived from the
file instead. LibreOffice also marks whole headers as artifacts and drops the alt text of header
images and charts; that text is restored for screen readers.
"""

import base64
import hashlib
import json
import re
import unicodedata
import zipfile
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from io import BytesIO
from typing import TYPE_CHECKING, Any

from lxml import etree

from app.documents.pdf.libreoffice import ConversionError, find_missing_characters, to_pdf
from app.documents.pdf.word_text import UNREADABLE, find_main_part
from app.kernel.text.office_archive import copy_archive
from app.kernel.text.safe_xml import parse_untrusted_xml
from app.kernel.text.word.word_runs import read_typed_paragraph

if TYPE_CHECKING:
    import pikepdf

EXPORT_OPTIONS = json.dumps(
    {
        "SelectPdfVersion": {"type": "long", "value": "2"},
        "UseTaggedPDF": {"type": "boolean", "value": "true"},
        "PDFUACompliance": {"type": "boolean", "value": "true"},
        "ExportBookmarks": {"type": "boolean", "value": "true"},
        # Export form fields as plain text, and leave comments out.
        "ExportFormFields": {"type": "boolean", "value": "false"},
        "ExportNotes": {"type": "boolean", "value": "false"},
    }
)
_W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_WP = "{http://schemas.openxmlformats.org/drawingml/2006/wordprocessingDrawing}"
_EMU_PER_POINT = 12700  # English Metric Units
_SIZE_TOLERANCE = 2  # points
_MAX_LOGO_ASPECT = 12  # an image with this aspect ratio or more is a rule, not a logo
_CREATED = "{http://purl.org/dc/terms/}created"
_TITLE = "{http://purl.org/dc/elements/1.1/}title"
_CORE_PART = "docProps/core.xml"
_HEADER_PART = re.compile(r"word/header\w*\.xml")
_UA_NAMESPACE = "http://www.aiim.org/pdfua/ns/id/"
_EXTENSION_NAMESPACE = "http://www.aiim.org/pdfa/ns/extension/"
_TIMESTAMP = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ")
_ICC_DATE = slice(24, 36)  # ICC.1, 7.2.8: six numbers of 16 bits
_PREFIX_LENGTH = 40  # leading characters of the source that must appear in the PDF

# LibreOffice 7.4 uses the PDF/UA schema without the description that PDF/A-2 requires
# (ISO 19005-2, 6.6.2.3); later releases describe it themselves.
_UA_SCHEMA_XMP = """<rdf:Description rdf:about=""
   xmlns:pdfaExtension="http://www.aiim.org/pdfa/ns/extension/"
   xmlns:pdfaSchema="http://www.aiim.org/pdfa/ns/schema#"
   xmlns:pdfaProperty="http://www.aiim.org/pdfa/ns/property#">
   <pdfaExtension:schemas><rdf:Bag><rdf:li rdf:parseType="Resource">
    <pdfaSchema:schema>PDF/UA identification</pdfaSchema:schema>
    <pdfaSchema:namespaceURI>http://www.aiim.org/pdfua/ns/id/</pdfaSchema:namespaceURI>
    <pdfaSchema:prefix>pdfuaid</pdfaSchema:prefix>
    <pdfaSchema:property><rdf:Seq><rdf:li rdf:parseType="Resource">
     <pdfaProperty:name>part</pdfaProperty:name>
     <pdfaProperty:valueType>Integer</pdfaProperty:valueType>
     <pdfaProperty:category>internal</pdfaProperty:category>
     <pdfaProperty:description>The part of ISO 14289 that is followed</pdfaProperty:description>
    </rdf:li></rdf:Seq></pdfaSchema:property>
   </rdf:li></rdf:Bag></pdfaExtension:schemas>
  </rdf:Description>
 </rdf:RDF>"""


@dataclass(frozen=True, slots=True)
class _Source:
    """What is read from the Word file; a value that it lacks is empty."""

    title: str
    created: str  # "2016-11-18T09:00:00Z"
    beginning: str  # the first words, without spaces
    text: str
    headers: tuple[etree._Element, ...]
    charts: tuple[str, ...]  # the alt text of each
    has_borders: bool  # whether a paragraph in the body has its own


def to_archival_pdf(content: bytes, *, suffix: str = ".docx", title: str = "", timeout: float = 120) -> bytes:
    """Convert a Word file to PDF/A-2b and PDF/UA-1, with title, language and bookmarks.

    ``title`` is used if the file has none; ``timeout`` is in seconds. LibreOffice's output is
    checked: it must contain the file's title and first words.

    Raises:
        ConversionError: as :func:`to_pdf`, and ``documents.pdf_not_whole`` if that check fails.
    """
    source, docx = _read_source(content), content
    if title and not source.title:
        docx = _set_docx_title(content, title)
        source = _read_source(docx)
    pdf = postprocess(to_pdf(docx, suffix=suffix, timeout=timeout, options=EXPORT_OPTIONS), content)
    if not _matches_source(pdf, source):
        raise ConversionError("documents.pdf_not_whole")
    return pdf


def find_unprintable_characters(content: bytes) -> str:
    """Return the characters in a Word file's body that the server's fonts cannot show."""
    return find_missing_characters(_read_source(content).text)


def _set_docx_title(content: bytes, title: str) -> bytes:
    """Set the title in a Word file's properties; PDF/UA requires one."""
    with zipfile.ZipFile(BytesIO(content)) as archive:
        if _CORE_PART not in archive.namelist():
            return content
        properties = _parse_xml(archive.read(_CORE_PART))
        element = properties.find(_TITLE)
        if element is None:
            element = etree.SubElement(properties, _TITLE)
        element.text = title
        core = etree.tostring(properties, xml_declaration=True, encoding="UTF-8", standalone=True)
        return copy_archive(archive, {_CORE_PART: core})


def _read_source(content: bytes) -> _Source:
    """Read the title, date, first words, headers and charts; raises if it is not a Word file."""
    try:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            names = archive.namelist()
            core = archive.read(_CORE_PART) if _CORE_PART in names else b"<no/>"
            body = archive.read(find_main_part(archive))
            headers = [archive.read(name) for name in names if _HEADER_PART.fullmatch(name)]
    except (*UNREADABLE, OSError) as error:
        raise ConversionError("documents.pdf_failed") from error
    properties, document = _parse_xml(core), _parse_xml(body)
    created = properties.findtext(_CREATED) or ""
    return _Source(
        title=" ".join((properties.findtext(_TITLE) or "").split()),
        created=created if _TIMESTAMP.fullmatch(created) else "",
        beginning=_first_words(document),
        text="".join(map(read_typed_paragraph, document.iter(f"{_W}p"))),
        headers=tuple(map(_parse_xml, headers)),
        charts=_chart_alt_texts(document),
        has_borders=document.find(f".//{_W}pBdr") is not None,
    )


def _parse_xml(xml: bytes) -> etree._Element:
    try:
        return parse_untrusted_xml(xml)
    except etree.XMLSyntaxError as error:
        raise ConversionError("documents.pdf_failed") from error


def _first_words(document: etree._Element) -> str:
    """Return the normalized start of the first paragraph that has text."""
    for paragraph in document.iter(f"{_W}p"):
        text = _normalize(read_typed_paragraph(paragraph))
        if text:
            return text[:_PREFIX_LENGTH]
    return ""


def _normalize(text: str) -> str:
    """Keep only letters and digits, since LibreOffice changes hyphens, spaces and ligatures."""
    return "".join(c for c in unicodedata.normalize("NFKC", text).casefold() if c.isalnum())


def postprocess(raw_pdf: bytes, content: bytes) -> bytes:
    """Make LibreOffice's PDF reproducible and accessible, using the Word file ``content``.

    The first half of the identifier is the start of the Word file's SHA-256. The PDF/UA schema is
    described in the metadata if LibreOffice has not done so.
    """
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    from app.documents.pdf.annotations import repair_links  # noqa: PLC0415 -- loads pikepdf
    from app.documents.pdf.borders import mark_borders  # noqa: PLC0415 -- loads pikepdf

    source, identifier = _read_source(content), hashlib.sha256(content).digest()[:16]
    with pikepdf.open(BytesIO(raw_pdf)) as pdf:
        _set_metadata(pdf, source)
        _tag_logo(pdf, source.headers)
        _set_chart_alt_texts(pdf, source.charts)
        if source.has_borders:
            mark_borders(pdf)
        repair_links(pdf, raw_pdf)
        for page in (candidate for candidate in pdf.pages if "/Annots" in candidate.obj):
            page.obj.Tabs = pikepdf.Name.S  # tab in reading order; LibreOffice 7.4 misspells it
        if source.created:
            _set_dates(pdf, source.created)
        if "/DocChecksum" in pdf.trailer:  # LibreOffice's own, outdated by these changes
            del pdf.trailer["/DocChecksum"]
        pdf.trailer.ID = pikepdf.Array([pikepdf.String(identifier)] * 2)
        stream = BytesIO()
        pdf.save(
            stream,
            deterministic_id=True,
            fix_metadata_version=False,
            object_stream_mode=pikepdf.ObjectStreamMode.preserve,
        )
    return _fix_stream_endings(stream.getvalue())


def _fix_stream_endings(content: bytes) -> bytes:
    """Re-encode streams that end with a carriage return, so that their length is unambiguous.

    A validator would read that CR and the LF after the stream as a single line break.
    """
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    with pikepdf.open(BytesIO(content)) as pdf:
        streams = [stream for stream in pdf.objects if isinstance(stream, pikepdf.Stream)]
        ambiguous = [stream for stream in streams if stream.read_raw_bytes().endswith(b"\r")]
        for stream in ambiguous:
            encoded = base64.a85encode(stream.read_raw_bytes()) + b"~>"
            old_filter: Any = stream.get("/Filter", [])
            filters = [old_filter] if isinstance(old_filter, pikepdf.Name) else list(old_filter)
            old_parms: Any = stream.get("/DecodeParms", [])
            parms = [old_parms] if isinstance(old_parms, pikepdf.Dictionary) else list(old_parms)
            stream.write(
                encoded,
                filter=pikepdf.Array([pikepdf.Name.ASCII85Decode, *filters]),
                decode_parms=pikepdf.Array([None, *parms]) if parms else None,
            )
        if not ambiguous:
            return content
        return save_without_recompressing(pdf)


def save_without_recompressing(pdf: pikepdf.Pdf) -> bytes:
    """Serialize without recompressing, which could end a stream with a CR and break PDF/A."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    stream = BytesIO()
    pdf.save(
        stream,
        deterministic_id=True,
        fix_metadata_version=False,
        compress_streams=False,
        stream_decode_level=pikepdf.StreamDecodeLevel.none,
        object_stream_mode=pikepdf.ObjectStreamMode.preserve,
    )
    return stream.getvalue()


def _set_metadata(pdf: pikepdf.Pdf, source: _Source) -> None:
    """Add the PDF/UA schema to the XMP if missing, and set its dates to the source's."""
    original = pdf.Root.Metadata.read_bytes().decode()
    xmp = original
    if _UA_NAMESPACE in original and _EXTENSION_NAMESPACE not in original:
        xmp = xmp.replace("</rdf:RDF>", _UA_SCHEMA_XMP, 1)
    if source.created:
        xmp = _TIMESTAMP.sub(source.created, xmp)
    if xmp != original:
        pdf.Root.Metadata.write(xmp.encode())


def _set_dates(pdf: pikepdf.Pdf, created: str) -> None:
    """Set the dates of the PDF and of its colour profile."""
    digits = re.sub(r"\D", "", created)
    for name in ("/CreationDate", "/ModDate"):
        if name in pdf.docinfo:
            pdf.docinfo[name] = f"D:{digits}Z"
    numbers = (digits[:4], *(digits[index : index + 2] for index in range(4, 14, 2)))
    stamp = b"".join(int(number).to_bytes(2, "big") for number in numbers)
    for intent in pdf.Root.get("/OutputIntents", ()):
        profile = bytearray(intent.DestOutputProfile.read_bytes())
        profile[_ICC_DATE] = stamp
        intent.DestOutputProfile.write(bytes(profile))


def _matches_source(pdf: bytes, source: _Source) -> bool:
    """Tell whether the PDF contains the source's title and first words."""
    import pypdf  # noqa: PLC0415 -- only the worker reads PDFs

    reader = pypdf.PdfReader(BytesIO(pdf))
    title = _normalize(reader.metadata.title or "") if reader.metadata else ""
    first_page = _normalize(reader.pages[0].extract_text()) if reader.pages else ""
    return title == _normalize(source.title) and source.beginning in first_page


def _header_images(headers: Iterable[etree._Element]) -> Iterator[tuple[float, float, str]]:
    """Yield (width, height, alt text) for header images with alt text; sizes are in points."""
    for header in headers:
        for size in header.iter(f"{_WP}extent"):
            properties = next(size.itersiblings(f"{_WP}docPr"), size)
            sides = (size.get(side, "") for side in ("cx", "cy"))
            width, height = (int(side) / _EMU_PER_POINT if side.isdecimal() else 0 for side in sides)
            if (alt_text := properties.get("descr")) and width < _MAX_LOGO_ASPECT * height:
                yield width, height, alt_text


def _image_artifacts(instructions: list[Any]) -> Iterator[tuple[int, float, float]]:
    """Yield (instruction index, width, height) for each artifact that is one image, no text."""
    operators = [str(instruction.operator) for instruction in instructions]
    for index, operator in enumerate(operators):
        if operator == "BMC" and instructions[index].operands[0] == "/Artifact":
            inside = operators[index + 1 : operators.index("EMC", index)]
            if inside.count("Do") == 1 and "cm" in inside and not {"BT", "BMC", "BDC"} & {*inside}:
                width, _, _, height, _, _ = instructions[index + 1 + inside.index("cm")].operands
                yield index, float(width), float(height)


def _tag_logo(pdf: pikepdf.Pdf, headers: Iterable[etree._Element]) -> None:
    """Tag the logo in the first page's header as a figure with alt text, to be read first."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    images, page = list(_header_images(headers)), pdf.pages[0]
    if not images or page.obj.get("/StructParents") != 0:
        return
    instructions: list[Any] = list(pikepdf.parse_content_stream(page))
    matches = (
        (index, alt_text)
        for index, width, height in _image_artifacts(instructions)
        for image_width, image_height, alt_text in images
        if abs(width - image_width) + abs(height - image_height) < _SIZE_TOLERANCE
    )
    index, alt_text = next(matches, (0, ""))
    if not alt_text:
        return
    tree: Any = pdf.Root.StructTreeRoot
    document, parents = tree.K[0], tree.ParentTree.Nums[1]  # the page's elements, by MCID
    figure, mcid = pikepdf.Name.Figure, len(parents)
    element = pikepdf.Dictionary(Type=pikepdf.Name.StructElem, S=figure, P=document, Pg=page.obj, K=mcid, Alt=alt_text)
    parents.append(pdf.make_indirect(element))
    document.K = pikepdf.Array([parents[mcid], *document.K])
    instructions[index] = ([figure, pikepdf.Dictionary(MCID=mcid)], pikepdf.Operator("BDC"))
    page.obj.Contents = pdf.make_stream(pikepdf.unparse_content_stream(instructions))


def _chart_alt_texts(body: etree._Element) -> tuple[str, ...]:
    """Return the alt text of each chart in a Word document, in order."""
    return tuple(
        properties.get("descr", "")
        for properties in body.iter(f"{_WP}docPr")
        if any(next(sibling.iter("{*}chart"), None) is not None for sibling in properties.itersiblings())
    )


def _descendants(element: Any) -> Iterator[Any]:
    """Yield all descendants of a structure element, in reading order."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    kids = element.get("/K", ())
    for child in kids if isinstance(kids, pikepdf.Array) else [kids]:
        if isinstance(child, pikepdf.Dictionary) and "/S" in child:
            yield child
            yield from _descendants(child)


def _set_chart_alt_texts(pdf: pikepdf.Pdf, charts: Sequence[str]) -> None:
    """Set the charts' alt text, if there are exactly as many figures without one."""
    elements = _descendants(pdf.Root.StructTreeRoot) if charts else ()
    unlabelled = [element for element in elements if element.S == "/Figure" and not str(element.get("/Alt", ""))]
    if len(unlabelled) == len(charts):
        for figure, alt_text in zip(unlabelled, charts, strict=True):
            figure.Alt = alt_text
