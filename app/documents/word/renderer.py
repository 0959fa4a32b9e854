"""Render a template: look up, sanitise and escape values, and report the missing ones."""

import hashlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import lru_cache

from lxml import etree

from app.documents.word import charts, compiler, marks, ooxml, page_sections, pictures
from app.documents.word.compiler import Numbering, Step
from app.documents.word.preprocessor import Preprocessor
from app.documents.word.signature_lines import remove_signature_lines
from app.documents.word.template_tables import fit_tables
from app.documents.word.vocabulary import RenderState, Shape, TemplateStyles, Value, Vocabulary

_XML_DECLARATION = "<?xml version='1.0' encoding='UTF-8' standalone='yes'?>\n"


@dataclass(frozen=True, slots=True)
class Rendered:
    """A rendered .docx file, with the paths of the fields that had no value."""

    content: bytes
    sha256: str
    gaps: tuple[str, ...]  # "paragrafer[3].rubrik": printed as "—" or "[saknas: …]"


@dataclass(frozen=True, slots=True)
class _CompiledTemplate:
    parts: ooxml.Parts
    numbering: Numbering
    look: TemplateStyles
    programs: Mapping[str, list[Step]]
    margins: frozenset[str]  # the names of the headers and footers


def render(
    template: bytes,
    context: Mapping[str, Value],
    *,
    properties: ooxml.Properties,
    vocabulary: Vocabulary,
    mark: marks.Mark | None = None,
    read_picture: Callable[[str], bytes] | None = None,
) -> Rendered:
    """Render a template. The same template, context, properties and mark give identical bytes.

    ``vocabulary`` says which fields are lists, and which may be empty without counting as a gap.
    ``mark`` is printed on every page; only a trial that nobody is given may lack one.
    ``read_picture`` returns the bytes with a SHA-256; a context with pictures needs it.

    Raises:
        NotWordError: if the template is not a Word document.
        TemplateError: if a block in it has no start or no end marker.
    """
    shape = vocabulary.shape
    compiled = _compile_template(template, shape, is_marked=mark is not None, is_draft=bool(mark and mark.is_draft))
    state = RenderState(
        vocabulary.complete(context),
        shape,
        compiled.numbering.next_num_id,
        look=compiled.look,
        has_lists=bool(compiled.parts.names_by_type("numbering+xml")),
    )
    changed: dict[str, bytes] = {}
    running_heads: dict[str, page_sections.RunningHead] = {}
    for name, steps in compiled.programs.items():
        rels_name = ooxml.rels_part_name(name)
        rels_xml = compiled.parts.blobs.get(rels_name)
        state.links = None if rels_xml is None else {}
        state.out = []
        state.paragraph_spans = []
        compiler.run_steps(steps, state)
        running_heads |= page_sections.break_pages(state)
        changed[name] = fit_tables("".join(state.out).encode(), compiled.look, state.printed_tables)
        if mark and name in compiled.margins:
            changed[name] = marks.fill_placeholder(changed[name], mark)
        if rels_xml and state.links:
            changed[rels_name] = ooxml.add_hyperlinks(rels_xml, state.links)
    if state.new_lists:
        numbering = compiled.numbering.build_part(state.new_lists)
        changed |= dict.fromkeys(compiled.parts.names_by_type("numbering+xml"), numbering)
    parts = charts.add_chart_parts(compiled.parts.with_blobs(changed), state.charts)
    if read_picture:
        parts = pictures.add_picture_parts(parts, state.images, read_picture)
    parts = page_sections.add_header_parts(parts, running_heads)
    content = ooxml.build_docx(parts, properties)
    return Rendered(content, hashlib.sha256(content).hexdigest(), tuple(state.gaps))


@lru_cache(maxsize=64)
def _compile_template(template: bytes, shape: Shape, *, is_marked: bool, is_draft: bool) -> _CompiledTemplate:
    parts = compiler.clamp_tab_stops(ooxml.open_parts(template))
    if is_draft:
        parts = remove_signature_lines(parts)
    if is_marked:
        parts = marks.add_placeholders(parts)
    numbering, stories = preprocess_stories(parts, shape)
    programs = {name: compiler.compile_steps(_XML_DECLARATION + xml, shape) for name, xml in stories.items()}
    margins = frozenset(parts.names_by_type("header+xml", "footer+xml"))
    return _CompiledTemplate(parts, numbering, compiler.read_styles(parts), programs, margins)


def preprocess_stories(parts: ooxml.Parts, shape: Shape) -> tuple[Numbering, dict[str, str]]:
    """Preprocess each story (body, header, footer, notes).

    Return the template's numbering and, by part name, the XML with its processing instructions.
    """
    numbering, stories = (Numbering(parts.blob_by_type("styles+xml"), parts.blob_by_type("numbering+xml")), {})
    for name in parts.stories:
        root = ooxml.parse_story(parts.blobs[name])
        Preprocessor(shape, numbering.for_paragraph).process_part(root)
        stories[name] = etree.tostring(root, encoding="unicode")
    return numbering, stories
