"""OOXML helpers: XPath, template tokens, and reading and reproducibly writing .docx files."""

import re
import zipfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import lru_cache
from io import BytesIO
from typing import cast
from xml.sax.saxutils import escape, quoteattr

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.opc.exceptions import PackageNotFoundError
from docx.oxml import parse_xml
from docx.oxml.ns import nsmap, qn
from docx.package import Package
from lxml import etree

from app.kernel.text.cleaning import remove_unprintable

type Element = etree._Element  # noqa: SLF001  lxml has no public name for it

PARAGRAPH: str = qn("w:p")
TEXT: str = qn("w:t")
TABLE: str = qn("w:tbl")
ROW: str = qn("w:tr")
CONTROL: str = qn("w:sdt")
CONTROL_CONTENT: str = qn("w:sdtContent")
NAMESPACES = {
    **{key: nsmap[key] for key in ("w", "wp", "a", "r", "pic")},
    "mc": "http://schemas.openxmlformats.org/markup-compatibility/2006",
    "wps": "http://schemas.microsoft.com/office/word/2010/wordprocessingShape",
    "v": "urn:schemas-microsoft-com:vml",
    "o": "urn:schemas-microsoft-com:office:office",
}


def qname(prefixed: str) -> str:
    """Expand a prefixed name such as ``w:tag`` to lxml's ``{namespace}tag``."""
    return str(qn(prefixed))


def find(element: Element, path: str) -> list[Element]:
    """Return all elements that match an XPath."""
    return cast("list[Element]", _compile_xpath(path)(element))


def find_text(element: Element, path: str) -> str:
    """Return the string value of an XPath's first match, or ""."""
    return str(_compile_xpath(f"string({path})")(element))


def parse_part(xml: bytes | None) -> Element:
    """Parse a part. A missing part gives an empty placeholder element."""
    return cast("Element", parse_xml(xml or b"<none/>"))


@lru_cache(maxsize=512)
def _compile_xpath(path: str) -> etree.XPath:
    return etree.XPath(path, namespaces=NAMESPACES)


def enclosing_paragraph(element: Element) -> Element | None:
    return next(element.iterancestors(PARAGRAPH), None)


def text_elements(paragraph: Element) -> list[Element]:
    """Return a paragraph's text elements, excluding those of text boxes anchored in it."""
    return [text for text in paragraph.iter(TEXT) if enclosing_paragraph(text) is paragraph]


def row_cells(row: Element) -> list[Element]:
    """Return a row's cells, including those inside content controls."""
    return find(row, "./w:tc | ./w:sdt/w:sdtContent/w:tc")


def make_instruction(command: str) -> Element:
    """Create a processing instruction, which carries template logic through serialisation."""
    return etree.ProcessingInstruction("klubba", command)


def wrap(command: str, first: Element, last: Element | None = None) -> None:
    """Surround ``first`` to ``last`` with an opening and a closing instruction."""
    first.addprevious(make_instruction(f"open {command}"))
    (first if last is None else last).addnext(make_instruction("close"))


def remove(element: Element) -> None:
    cast("Element", element.getparent()).remove(element)


def unwrap(element: Element, content: Element | None = None) -> None:
    """Replace an element with its children, or with the children of ``content``."""
    for child in list(element if content is None else content):
        element.addprevious(child)
    remove(element)


_COMMENT_RANGES = ".//w:commentRangeStart | .//w:commentRangeEnd"
_COMMENT_REFERENCES = ".//w:commentReference"
_DELETIONS = ".//w:del[w:r] | .//w:moveFrom[w:r]"
_INSERTIONS = ".//w:ins[*] | .//w:moveTo[*]"
_REVISION_MARKS = (
    ".//w:ins | .//w:del | .//w:moveFrom | .//w:moveTo | .//w:moveFromRangeStart "
    "| .//w:moveFromRangeEnd | .//w:moveToRangeStart | .//w:moveToRangeEnd"
    "| .//*[substring(local-name(), string-length(local-name()) - 5) = 'Change']"
)


def accept_changes(root: Element) -> None:
    """Accept all tracked changes and remove comments, as Word does before printing."""
    for row in find(root, ".//w:tr[w:trPr/w:del]"):
        remove(row)
    for element in find(root, f"{_COMMENT_RANGES} | {_DELETIONS}"):
        remove(element)
    for reference in find(root, _COMMENT_REFERENCES):
        run = reference.getparent()
        remove(reference if run is None or run.tag != qname("w:r") else run)
    for insertion in find(root, _INSERTIONS):
        unwrap(insertion)
    for mark in find(root, _REVISION_MARKS):
        remove(mark)


def find_revision_faults(root: Element) -> Iterator[tuple[int, str]]:
    """Yield (paragraph number, Swedish message) for each comment and tracked change."""
    for number, paragraph in enumerate(root.iter(PARAGRAPH), start=1):
        excerpt = f"”{paragraph_text(paragraph).strip()[:60]}”"
        if find(paragraph, _COMMENT_REFERENCES):
            yield number, f"kommentar vid {excerpt} – ta bort den"
        if find(paragraph, _REVISION_MARKS):
            yield number, f"spårad ändring i {excerpt} – godta eller avvisa den i Word"


_EFFECTS = "http://schemas.microsoft.com/office/2007/relationships/stylesWithEffects"
_MICROSOFT = "http://schemas.microsoft.com/office"
_COMMENT_RELS = (  # including their authors and the parts that newer Word versions add
    RT.COMMENTS,
    f"{_MICROSOFT}/2011/relationships/commentsExtended",
    f"{_MICROSOFT}/2011/relationships/people",
    f"{_MICROSOFT}/2016/09/relationships/commentsIds",
    f"{_MICROSOFT}/2018/08/relationships/commentsExtensible",
)
_DROPPED_RELS = (_EFFECTS, RT.THUMBNAIL, RT.CUSTOM_XML, *_COMMENT_RELS)
_EDITING_ARTEFACTS = ".//w:proofErr | .//w:lastRenderedPageBreak"
_EDITING_ATTRIBUTE = re.compile(r"\}(rsid\w*|paraId|textId)$")
_XML_DECLARATION = b'<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
_APP_PROPERTIES = _XML_DECLARATION + (
    b'<Properties xmlns="http://schemas.openxmlformats.org/officeDocument/2006/'
    b'extended-properties"><Application>Klubba</Application></Properties>'
)
_ZIP_EPOCH = datetime(1980, 1, 1, tzinfo=UTC)  # the earliest timestamp a zip can store
_OPEN_ERRORS = (
    PackageNotFoundError,
    zipfile.BadZipFile,
    RuntimeError,  # an encrypted file
    KeyError,
    ValueError,
    SyntaxError,  # broken XML
)
LANGUAGE = "sv-SE"
MAX_UNPACKED_SIZE = 60_000_000  # bytes; no real template unpacks to more


@dataclass(frozen=True, slots=True)
class Properties:
    """The document's core properties (metadata)."""

    title: str
    subject: str
    keywords: str
    author: str
    created: datetime  # aware, UTC; also the timestamp of every entry in the zip
    identifier: str = ""  # the case number
    language: str = LANGUAGE  # of the text, as a BCP 47 tag


class NotWordError(Exception):
    """The bytes are not a usable Word document. The message is in Swedish."""


@dataclass(frozen=True, slots=True)
class Parts:
    """The parts of a Word file and their content types, by part name."""

    blobs: Mapping[str, bytes]
    types: Mapping[str, str]  # content type by name

    def names_by_type(self, *suffixes: str) -> list[str]:
        """Return the names of the parts whose content type has one of the suffixes, in order."""
        return [name for name in self.blobs if self.types.get(name, "").endswith(suffixes)]

    def blob_by_type(self, suffix: str) -> bytes | None:
        """Return the content of the first part whose content type has the suffix."""
        return next((self.blobs[name] for name in self.names_by_type(suffix)), None)

    def with_blobs(self, changed: Mapping[str, bytes]) -> Parts:
        return Parts({**self.blobs, **changed}, self.types)

    @property
    def stories(self) -> list[str]:
        """Names of the parts that contain text: body, headers, footers and notes."""
        kinds = ("document.main", "header", "footer", "footnotes", "endnotes")
        return self.names_by_type(*(f"{kind}+xml" for kind in kinds))


def open_parts(template: bytes) -> Parts:
    """Open a Word file, dropping the parts that no generated document needs.

    Raises:
        NotWordError: if the file is unreadable, too large, or contains macros.
    """
    package = _open_package(template)
    for rels in (package.rels, package.main_document_part.rels):
        for key in [key for key, rel in rels.items() if rel.reltype in _DROPPED_RELS]:
            del rels[key]
    package.core_properties.title = ""  # creates the part if the template has none
    stream = BytesIO()
    package.save(stream)
    types = {part.partname.membername: part.content_type for part in package.iter_parts()}
    with zipfile.ZipFile(stream) as archive:
        return Parts({name: archive.read(name) for name in archive.namelist()}, types)


def _open_package(template: bytes) -> Package:
    try:
        with zipfile.ZipFile(BytesIO(template)) as archive:
            if sum(entry.file_size for entry in archive.infolist()) > MAX_UNPACKED_SIZE:
                raise NotWordError("filen är för stor för att vara en mall")
        package: Package = Package.open(BytesIO(template))
        content_type = package.main_document_part.content_type
    except _OPEN_ERRORS as error:
        raise NotWordError("filen är inget Word-dokument (.docx)") from error
    if content_type != CT.WML_DOCUMENT_MAIN:
        raise NotWordError("filen ska vara ett Word-dokument utan makron (.docx)")
    return package


def parse_story(blob: bytes) -> Element:
    """Parse a part, accepting tracked changes and dropping comments and editing marks."""
    root = parse_part(blob)
    accept_changes(root)
    for artefact in find(root, _EDITING_ARTEFACTS):
        remove(artefact)
    for element in root.iter():
        for key in [key for key in element.attrib if _EDITING_ATTRIBUTE.search(str(key))]:
            del element.attrib[key]
    return root


def rels_part_name(part: str) -> str:
    """Return the name of a part's relationships (.rels) part."""
    folder, _, name = part.rpartition("/")
    return f"{folder}/_rels/{name}.rels"


def add_part(parts: Parts, name: str, blob: bytes, content_type: str, rel_type: str, rel_id: str) -> Parts:
    """Return the parts with a new one, which the main document refers to by ``rel_id``."""
    [main] = parts.names_by_type("document.main+xml")
    target = name.removeprefix(f"{main.rpartition('/')[0]}/")
    override = f'<Override PartName="/{name}" ContentType="{content_type}"/></Types>'
    relationship = f'<Relationship Id="{rel_id}" Type="{rel_type}" Target="{target}"/></Relationships>'
    blobs = {**parts.blobs, name: blob}
    blobs["[Content_Types].xml"] = blobs["[Content_Types].xml"].replace(b"</Types>", override.encode())
    blobs[rels_part_name(main)] = blobs[rels_part_name(main)].replace(b"</Relationships>", relationship.encode())
    return Parts(blobs, {**parts.types, name: content_type})


def add_hyperlinks(rels_xml: bytes, links: Mapping[str, str]) -> bytes:
    """Add external hyperlinks to a .rels part. ``links`` maps URL to relationship id."""
    added = "".join(
        f'<Relationship Id="{rel_id}" Type="{RT.HYPERLINK}" Target={quoteattr(url)} TargetMode="External"/>'
        for url, rel_id in links.items()
    )
    return rels_xml.replace(b"</Relationships>", f"{added}</Relationships>".encode())


def build_docx(parts: Parts, properties: Properties) -> bytes:
    """Build the .docx file. The same parts and properties give identical bytes."""
    generated = {
        **dict.fromkeys(parts.names_by_type("core-properties+xml"), _core_properties_xml(properties)),
        **dict.fromkeys(parts.names_by_type("extended-properties+xml"), _APP_PROPERTIES),
    }
    if properties.language != LANGUAGE:
        for name in parts.names_by_type("styles+xml"):
            generated[name] = _set_language(parts.blobs[name], properties.language)
    timestamp = max(properties.created.astimezone(UTC), _ZIP_EPOCH).timetuple()[:6]
    stream = BytesIO()
    with zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED, compresslevel=6) as archive:
        for name, blob in parts.blobs.items():
            entry = zipfile.ZipInfo(name, timestamp)
            entry.compress_type = zipfile.ZIP_DEFLATED
            entry.create_system = 0  # the same on every system
            archive.writestr(entry, generated.get(name, blob))
    return stream.getvalue()


def _set_language(styles: bytes, language: str) -> bytes:
    """Set the styles' language for every script: Word has one each for Latin, East Asian and complex ones."""
    root = parse_part(styles)
    for element in find(root, ".//w:lang"):
        for attribute in ("w:val", "w:eastAsia", "w:bidi"):
            element.set(qname(attribute), language)
    return _XML_DECLARATION + etree.tostring(root, encoding="unicode").encode()


def _core_properties_xml(properties: Properties) -> bytes:
    timestamp = properties.created.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    fields = {
        "dc:title": properties.title,
        "dc:subject": properties.subject,
        "dc:creator": properties.author,
        "cp:keywords": properties.keywords,
        "dc:identifier": properties.identifier,
        "dc:language": properties.language,
        "cp:lastModifiedBy": properties.author,
    }
    xml = "".join(f"<{tag}>{escape(remove_unprintable(text))}</{tag}>" for tag, text in fields.items() if text)
    dates = "".join(
        f'<dcterms:{tag} xsi:type="dcterms:W3CDTF">{timestamp}</dcterms:{tag}>' for tag in ("created", "modified")
    )
    core = (
        '<cp:coreProperties xmlns:cp="http://schemas.openxmlformats.org/package/2006/metadata/'
        'core-properties" xmlns:dc="http://purl.org/dc/elements/1.1/" '
        'xmlns:dcterms="http://purl.org/dc/terms/" '
        'xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">'
        f"{xml}{dates}<cp:revision>1</cp:revision></cp:coreProperties>"
    )
    return _XML_DECLARATION + core.encode()


TOKEN = re.compile(r"\{\{\s*([#?^/]?)\s*([\w.]+)\s*\}\}")


_XML_SPACE = "{http://www.w3.org/XML/1998/namespace}space"


@dataclass(frozen=True, slots=True)
class Token:
    """A ``{{…}}`` tag. ``mark`` is "" for a field, # each, ? if any, ^ if none, / end."""

    mark: str
    path: str


def paragraph_text(paragraph: Element) -> str:
    return "".join(text.text or "" for text in text_elements(paragraph))


def parse_tokens(string: str) -> list[Token]:
    return [Token(*match.groups()) for match in TOKEN.finditer(string)]


def field_paths(paragraph: Element) -> list[str]:
    """Return the paths of a paragraph's fields in order, excluding block markers."""
    return [token.path for token in parse_tokens(paragraph_text(paragraph)) if not token.mark]


def parse_block_marker(element: Element) -> Token | None:
    """Return the token of a paragraph that contains only a block's start or end marker."""
    match = TOKEN.fullmatch(paragraph_text(element).strip()) if element.tag == PARAGRAPH else None
    return Token(*match.groups()) if match and match[1] else None


def parse_lone_field(paragraph: Element) -> str | None:
    """Return the field's path if the paragraph contains one field and nothing else."""
    match = TOKEN.fullmatch(paragraph_text(paragraph).strip())
    return match[2] if match and not match[1] else None


def join_split_tokens(paragraph: Element) -> None:
    """Move each token that Word has split across runs into the first of those runs."""
    elements = text_elements(paragraph)
    text = "".join(element.text or "" for element in elements)
    if "{{" not in text:
        return
    owners = [index for index, element in enumerate(elements) for _ in element.text or ""]
    for match in TOKEN.finditer(text):
        first, span = owners[match.start()], match.end() - match.start()
        owners[match.start() : match.end()] = [first] * span
    for index, element in enumerate(elements):
        element.text = "".join(char for char, owner in zip(text, owners, strict=True) if owner == index)
        element.set(_XML_SPACE, "preserve")
