"""Fills a template with data: looked up, cleaned, escaped, and reported when missing."""

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache

from lxml import etree

from app.documents.engine import charts, package, program
from app.documents.engine.markup import Layout
from app.documents.engine.program import Numbering, Step
from app.documents.engine.vocabulary import Look, Run, Shape, Value, Vocabulary

_HEAD = "<?xml version='1.0' encoding='UTF-8' standalone='yes'?>\n"


@dataclass(frozen=True, slots=True)
class Rendered:
    """A filled document."""

    content: bytes
    sha256: str
    gaps: tuple[str, ...]  # "paragrafer[3].rubrik": printed as "—" or "[saknas: …]"


@dataclass(frozen=True, slots=True)
class _Prepared:
    parts: package.Parts
    numbering: Numbering
    look: Look
    programs: Mapping[str, list[Step]]


def render(
    template: bytes,
    context: Mapping[str, Value],
    *,
    properties: package.Properties,
    vocabulary: Vocabulary,
) -> Rendered:
    """Fill a template; the same template, data and properties give the same bytes.

    ``vocabulary`` says which fields may be empty without that being a gap, and which are lists.

    Raises:
        NotWordError: when the template is no Word document.
        TemplateError: when a block in it has no end or no start.
    """
    shape = vocabulary.shape
    prepared = _prepare(template, shape)
    run = Run(
        context,
        shape,
        prepared.numbering.first_free,
        look=prepared.look,
        has_lists=bool(prepared.parts.named("numbering+xml")),
    )
    changed: dict[str, bytes] = {}
    for name, steps in prepared.programs.items():
        relations = package.relations_of(name)
        known = prepared.parts.blobs.get(relations)
        run.links = None if known is None else {}
        run.out = []
        program.write(steps, run)
        changed[name] = "".join(run.out).encode()
        if known and run.links:
            changed[relations] = package.with_links(known, run.links)
    if run.new_lists:
        numbering = prepared.numbering.part(run.new_lists)
        changed |= dict.fromkeys(prepared.parts.named("numbering+xml"), numbering)
    filled = charts.with_charts(prepared.parts, changed, run.charts)
    content = package.written(filled, properties)
    return Rendered(content, hashlib.sha256(content).hexdigest(), tuple(run.gaps))


@lru_cache(maxsize=64)
def _prepare(template: bytes, shape: Shape) -> _Prepared:
    parts = program.keep_within(package.open_parts(template))
    numbering, stories = marked(parts, shape)
    programs = {name: program.read(_HEAD + xml, shape) for name, xml in stories.items()}
    return _Prepared(parts, numbering, program.look_of(parts), programs)


def marked(parts: package.Parts, shape: Shape) -> tuple[Numbering, dict[str, str]]:
    """The lists, and by each story's name its text with the layout as processing instructions."""
    numbering, stories = Numbering(parts.first("styles+xml"), parts.first("numbering+xml")), {}
    for name in parts.stories:
        root = package.parse_story(parts.blobs[name])
        Layout(shape, numbering.of).part(root)
        stories[name] = etree.tostring(root, encoding="unicode")
    return numbering, stories
