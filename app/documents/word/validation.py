"""Validate a Word template, with errors and suggestions in Swedish, and find what it omits."""

import difflib
import re
import zipfile
from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime
from io import BytesIO
from itertools import compress

from docx import Document
from docx.document import Document as WordDocument

from app.documents.word import ooxml, preprocessor
from app.documents.word.ooxml import Element, NotWordError, Parts, Properties, Token, qname
from app.documents.word.renderer import render
from app.documents.word.vocabulary import Flag, Rows, Text, Value, Vocabulary
from app.kernel.text.word.word_runs import read_typed_paragraph

SIGNING_MARKS = ("Justering (sign)", "Utdragsbestyrkande")
_SINGLE_BRACES = re.compile(r"\{\s*([#?^/]?\w[\w.]*)\s*\}")
_STORY_NAMES = {"main+xml": "brödtexten", "header+xml": "sidhuvud", "footer+xml": "sidfot"}
_PAGE_PREFIXES = {"vanliga sidor": "", "första sidan": "first_page_", "jämna sidor": "even_page_"}
_TRIAL_PROPERTIES = Properties("Prov", "", "", "", datetime(2000, 1, 1, tzinfo=UTC))


def validate_template(
    template: bytes,
    vocabulary: Vocabulary,
    *,
    required: Iterable[str] = (),
    styles: Iterable[str] = (),
    signed_footer: bool = False,
    sample: Mapping[str, Value] | None = None,
) -> list[str]:
    """Return every error in a template; an empty list means that it can be used.

    ``required`` are field paths that it must use and ``styles`` are style names that it must have.
    ``signed_footer`` requires the attestation marks in every footer. With ``sample``, an otherwise
    valid template is also rendered.
    """
    try:
        parts = ooxml.open_parts(template)
    except NotWordError as error:
        return [str(error)]
    document = Document(BytesIO(template))
    faults = [
        f"{place}, stycke {number}: {fault}"
        for place, part in _label_stories(parts)
        for number, fault in ooxml.find_revision_faults(ooxml.parse_part(parts.blobs[part]))
    ]
    faults += _text_faults(parts, vocabulary, required)
    faults += _style_faults(document, parts, styles)
    faults += _page_faults(document, signed_footer=signed_footer)
    if faults or sample is None:
        return faults
    return find_leftover_braces(render(template, sample, properties=_TRIAL_PROPERTIES, vocabulary=vocabulary).content)


def _text_faults(parts: Parts, vocabulary: Vocabulary, required: Iterable[str]) -> Iterator[str]:
    """Report bad tokens, unbalanced blocks and missing required fields."""
    used_paths: set[str] = set()
    for place, part in _label_stories(parts):
        root = ooxml.parse_story(parts.blobs[part])
        for number, paragraph in enumerate(root.iter(ooxml.PARAGRAPH), start=1):
            ooxml.join_split_tokens(paragraph)
            location = f"{place}, stycke {number}"
            yield from (f"{location}: {fault}" for fault in _paragraph_faults(paragraph, vocabulary))
            used_paths.update(token.path for token in ooxml.parse_tokens(ooxml.paragraph_text(paragraph)))
        yield from (f"{place}: {fault}" for fault in _block_faults(root))
    yield from (
        f"fältet {{{{{path}}}}} saknas i mallen men är obligatoriskt" for path in required if path not in used_paths
    )


def _label_stories(parts: Parts) -> Iterator[tuple[str, str]]:
    """Yield the Swedish label and the part name of each story (body, header, footer, notes)."""
    counts: dict[str, int] = {}
    for part in parts.stories:
        kind = next((label for suffix, label in _STORY_NAMES.items() if parts.types[part].endswith(suffix)), "noter")
        counts[kind] = counts.get(kind, 0) + 1
        numbered = kind in ("sidhuvud", "sidfot")
        yield f"{kind} {counts[kind]}" if numbered else kind, part


def _paragraph_faults(paragraph: Element, vocabulary: Vocabulary) -> Iterator[str]:
    text = ooxml.paragraph_text(paragraph)
    remainder = ooxml.TOKEN.sub("", text)  # braces that are left are broken tokens
    if "{{" in remainder or "}}" in remainder:
        yield f"ofullständig klammer i ”{text.strip()[:60]}” – skriv {{{{fältnamn}}}}"
    elif match := _SINGLE_BRACES.search(remainder):
        yield f"enkel klammer kring ”{match[1]}” – skriv {{{{{match[1]}}}}}"
    tokens = ooxml.parse_tokens(text)
    if any(token.mark for token in tokens) and not ooxml.parse_block_marker(paragraph):
        yield f"märket i ”{text.strip()[:60]}” ska stå ensamt i ett eget stycke"
    yield from filter(None, (_token_fault(token, vocabulary) for token in tokens))
    yield from _mixed_list_faults(tokens, vocabulary)


def _token_fault(token: Token, vocabulary: Vocabulary) -> str | None:
    entry = vocabulary.paths.get(token.path)
    if entry is None:
        return f"okänt fält ”{token.path}”{_suggest_name(token.path, vocabulary.paths)}"
    if token.mark or isinstance(entry, Text):
        return None
    if isinstance(entry, Flag):
        return f"”{token.path}” är ett villkor – skriv {{{{#{token.path}}}}} i ett eget stycke"
    first_field = next(iter(entry.entries))
    description = "en lista" if isinstance(entry, Rows) else "en grupp"
    return f"”{token.path}” är {description} – skriv till exempel {{{{{token.path}.{first_field}}}}}"


def _suggest_name(unknown: str, names: Iterable[str]) -> str:
    """Suggest the closest name, by the whole path or else by its last segment."""
    names = list(names)
    matches = difflib.get_close_matches(unknown, names, 1) or [
        path for path in names if path.rpartition(".")[2] == unknown.rpartition(".")[2]
    ]
    return f" – menade du ”{matches[0]}”?" if matches else ""


def _mixed_list_faults(tokens: Iterable[Token], vocabulary: Vocabulary) -> Iterator[str]:
    """Report a paragraph that uses fields from several lists that are not nested."""
    lists = {
        max((p for p in preprocessor.parent_paths(token.path) if p in vocabulary.shape.lists), default="")
        for token in tokens
    } - {""}
    parents = {outer for path in lists for outer in preprocessor.parent_paths(path)}
    innermost = sorted(lists - parents)
    if len(innermost) > 1:
        yield f"stycket blandar fält ur flera listor ({', '.join(innermost)}) – dela upp det"


def _block_faults(root: Element) -> Iterator[str]:
    """Find unbalanced blocks; each must open and close within the same container."""
    for container in ooxml.find(root, ".//w:p/.."):
        open_blocks: list[str] = []
        for mark in filter(None, map(ooxml.parse_block_marker, container)):
            if mark.mark != "/":
                open_blocks.append(mark.path)
            elif open_blocks and open_blocks[-1] == mark.path:
                open_blocks.pop()
            else:
                yield f"slutmärket {{{{/{mark.path}}}}} saknar start"
        yield from (f"blocket ”{path}” har inget slutmärke {{{{/{path}}}}}" for path in open_blocks)


def _style_faults(document: WordDocument, parts: Parts, styles: Iterable[str]) -> Iterator[str]:
    """Report missing styles, and a default language that is not Swedish."""
    style_names = [style.name for style in document.styles if style.name]
    for style in styles:
        if style not in style_names:
            matches = difflib.get_close_matches(style, style_names, 1)
            hint = f" – närmast finns ”{matches[0]}”" if matches else ""
            yield f"formatmallen ”{style}” saknas{hint}"
    language = "w:docDefaults/w:rPrDefault/w:rPr/w:lang/@w:val"
    if ooxml.find_text(ooxml.parse_part(parts.blob_by_type("styles+xml")), language) != ooxml.LANGUAGE:
        yield "språket i dokumentets standardformat ska vara svenska (sv-SE)"


def _page_faults(document: WordDocument, *, signed_footer: bool) -> Iterator[str]:
    """Report missing page number fields and, if required, attestation marks in footers."""
    has_even_pages = document.settings.odd_and_even_pages_header_footer
    for number, section in enumerate(document.sections, start=1):
        has_first_page = section.different_first_page_header_footer
        for kind, prefix in compress(_PAGE_PREFIXES.items(), (True, has_first_page, has_even_pages)):
            location = f"avsnitt {number}, {kind}"
            footer = _header_footer_text(document, number - 1, f"{prefix}footer")
            header = _header_footer_text(document, number - 1, f"{prefix}header")
            for mark in SIGNING_MARKS if signed_footer else ():
                if mark not in footer:
                    yield f"sidfoten ({location}) saknar ”{mark}”"
            for field, meaning in {"PAGE": "sidnummer", "NUMPAGES": "antal sidor"}.items():
                if not re.search(rf"\b{field}\b", header + footer):
                    yield f"sidhuvud och sidfot ({location}) saknar fältet {field} ({meaning})"


def _header_footer_text(document: WordDocument, number: int, attribute: str) -> str:
    """Text and field codes of a header or footer, taken from an earlier section when linked."""
    for section in reversed(list(document.sections)[: number + 1]):
        margin = getattr(section, attribute)
        if not margin.is_linked_to_previous:
            return _all_text(margin._element)  # noqa: SLF001  the only way to fields and tables
    return ""


def _all_text(root: Element) -> str:
    """Join the text and the field codes, with a line break before each paragraph."""
    pieces: list[str] = []
    for element in root.iter(ooxml.PARAGRAPH, ooxml.TEXT, qname("w:instrText"), qname("w:fldSimple")):
        if element.tag == ooxml.PARAGRAPH:
            pieces.append("\n")
        elif element.tag == qname("w:fldSimple"):
            pieces.append(f" {element.get(qname('w:instr'))} ")
        else:
            pieces.append(element.text or "")
    return "".join(pieces)


def list_omitted_fields(template: bytes, reference: bytes) -> list[str]:
    """Return the paths that ``reference`` prints and ``template`` does not.

    A group or list of which nothing is printed is named once, instead of field by field.
    """
    printed = {prefix for path in _printed_paths(template) for prefix in _path_and_parents(path)}
    omitted = (
        next(prefix for prefix in _path_and_parents(path) if prefix not in printed)
        for path in _printed_paths(reference)
        if path not in printed
    )
    return list(dict.fromkeys(omitted))


def _printed_paths(template: bytes) -> Iterator[str]:
    parts = ooxml.open_parts(template)
    for story in parts.stories:
        for paragraph in ooxml.parse_story(parts.blobs[story]).iter(ooxml.PARAGRAPH):
            yield from ooxml.field_paths(paragraph)


def _path_and_parents(path: str) -> list[str]:
    return [*preprocessor.parent_paths(path), path]


def find_leftover_braces(content: bytes) -> list[str]:
    """Report the parts of a rendered document that still contain template braces."""
    with zipfile.ZipFile(BytesIO(content)) as archive:
        return [
            f"klamrar står kvar i {entry} när mallen har fyllts"
            for entry in archive.namelist()
            if entry.endswith(".xml") and b"{{" in archive.read(entry)
        ]


def iter_texts(value: Value) -> Iterable[str]:
    """Yield every line and table cell of the text in a context value, in order."""
    if isinstance(value, str):
        yield from filter(None, map(_collapse_spaces, value.replace("\t", "\n").split("\n")))
    elif isinstance(value, Mapping):
        for child in value.values():
            yield from iter_texts(child)
    elif isinstance(value, (list, tuple)):
        for child in value:
            yield from iter_texts(child)


def iter_field_texts(value: Value, path: str) -> Iterator[str]:
    """Yield the texts that a context has at a field's path. A plain string in a list is its row's ``text``."""
    if isinstance(value, (list, tuple)):
        for row in value:
            yield from iter_field_texts(row, path)
    elif isinstance(value, Mapping) and path:
        name, _, rest = path.partition(".")
        yield from iter_field_texts(value.get(name), rest)
    else:
        yield from iter_texts(value)


def find_missing_texts(texts: Iterable[str], *, document: bytes, reference: bytes) -> list[str]:
    """Return the texts that the reference document contains and the other one lacks."""
    document_text, reference_text = _extract_text(document), _extract_text(reference)
    return [text for text in dict.fromkeys(texts) if text in reference_text and text not in document_text]


def _extract_text(document: bytes) -> str:
    parts = ooxml.open_parts(document)
    paragraphs = (
        read_typed_paragraph(paragraph)
        for story in parts.stories
        for paragraph in ooxml.parse_story(parts.blobs[story]).iter(ooxml.PARAGRAPH)
    )
    return "\n".join(map(_collapse_spaces, paragraphs))


def _collapse_spaces(text: str) -> str:
    return " ".join(text.split())
