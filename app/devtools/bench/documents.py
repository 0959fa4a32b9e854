"""How long the Word documents take, beside the floor and beside docxtpl.

The floor is what any way of making the file has to do: serialise the same XML with lxml and zip it.
docxtpl gets a template of the same layout, with its loops already between the elements.
"""

import re
import zipfile
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from io import BytesIO
from typing import Any

from lxml import etree

from app.devtools.bench import DOCUMENT_BUDGET, BenchRow
from app.devtools.bench.pages import measure_medians
from app.documents.files.services import TEMPLATES, load_sample
from app.documents.kinds import KALLELSE, PROTOKOLL, DocumentKind
from app.documents.word import Properties, compiler, marks, ooxml, render, renderer
from app.documents.word.vocabulary import ValuePath

_ROUNDS = 4  # in each turn
_PROPERTIES = Properties("Mätning", "", "", "Klubba", datetime(2026, 1, 1, tzinfo=UTC))


def measure() -> list[BenchRow]:
    """Benchmark rendering minutes of 20 and 100 §§, and a summons with 60 annexes."""
    return [
        _measure_document("protokoll, 20 §§", PROTOKOLL, _build_minutes_data(20)),
        _measure_document("protokoll, 100 §§", PROTOKOLL, _build_minutes_data(100)),
        _measure_document("kallelse, 25 ärenden, 60 bilagor", KALLELSE, _build_summons_data(25, 60)),
    ]


def render_sample_minutes() -> bytes:
    """Return minutes of 20 §§ as a Word file."""
    return _render_with_klubba(PROTOKOLL, (TEMPLATES / PROTOKOLL.template).read_bytes(), _build_minutes_data(20))


def _build_minutes_data(paragraph_count: int) -> dict[str, Any]:
    sample: dict[str, Any] = load_sample(PROTOKOLL)
    sample_paragraphs = sample["paragrafer"]
    return {**sample, "paragrafer": [sample_paragraphs[n % len(sample_paragraphs)] for n in range(paragraph_count)]}


def _build_summons_data(item_count: int, annex_count: int) -> dict[str, Any]:
    sample: dict[str, Any] = load_sample(KALLELSE)
    sample_items = sample["arenden"]
    annexes_by_item: list[list[dict[str, str]]] = [[] for _ in range(item_count)]
    for n in range(annex_count):
        text = f"Bilaga {n + 1}, Underlag"
        annexes_by_item[n % item_count].append({"nr": str(n + 1), "titel": "Underlag", "text": text})
    items = [{**sample_items[n % len(sample_items)], "bilagor": annexes_by_item[n]} for n in range(item_count)]
    return {**sample, "arenden": items}


def _measure_document(name: str, kind: DocumentKind, data: dict[str, Any]) -> BenchRow:
    """Time one document with Klubba's engine, with docxtpl, and as the floor."""
    template = (TEMPLATES / kind.template).read_bytes()
    content = _render_with_klubba(kind, template, data)
    jinja_template = convert_template_to_docxtpl(kind, template)
    dicts = wrap_list_strings(kind.complete(data))
    calls = (
        _build_floor_work(content),
        lambda: _render_with_klubba(kind, template, data),
        lambda: render_with_docxtpl(jinja_template, dicts),
    )
    floor_ms, klubba_ms, docxtpl_ms = measure_medians(calls, _ROUNDS)
    return BenchRow.relative(name, floor_ms, klubba_ms, DOCUMENT_BUDGET, f"docxtpl {docxtpl_ms:.1f} ms")


def _render_with_klubba(kind: DocumentKind, template: bytes, data: dict[str, Any]) -> bytes:
    mark = marks.mark_locked("Låst version 1", "K7MA-XR9P")
    return render(template, data, properties=_PROPERTIES, vocabulary=kind.vocabulary, mark=mark).content


def _build_floor_work(content: bytes) -> Callable[[], object]:
    """Return the baseline work: serialise each XML part of the file and zip them."""
    with zipfile.ZipFile(BytesIO(content)) as archive:
        parts = {name: etree.fromstring(archive.read(name)) for name in archive.namelist()}

    def work() -> bytes:
        stream = BytesIO()
        with zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED, compresslevel=6) as archive:
            for name, root in parts.items():
                archive.writestr(name, etree.tostring(root, encoding="UTF-8", standalone=True))
        return stream.getvalue()

    return work


def render_with_docxtpl(template: bytes, data: Mapping[str, Any]) -> bytes:
    """Fill a template in the way docxtpl is meant to be used."""
    from docxtpl import DocxTemplate  # noqa: PLC0415  only developers have it installed

    document = DocxTemplate(BytesIO(template))
    document.render({"d": data}, autoescape=True)
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def wrap_list_strings(value: Any) -> Any:
    """Wrap plain strings in lists as {"text": ...}, as Klubba's engine reads them."""
    if isinstance(value, dict):
        return {key: wrap_list_strings(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [{"text": element} if isinstance(element, str) else wrap_list_strings(element) for element in value]
    return value


def convert_template_to_docxtpl(kind: DocumentKind, template: bytes) -> bytes:
    """Convert a Klubba template to docxtpl's Jinja syntax."""
    parts = ooxml.open_parts(template)
    _, xml = renderer.preprocess_stories(parts, kind.vocabulary.shape)
    lists = kind.vocabulary.shape.lists
    changed = {name: _convert_to_jinja(text, lists).encode() for name, text in xml.items()}
    return ooxml.build_docx(ooxml.Parts({**parts.blobs, **changed}, parts.types), _PROPERTIES)


def _convert_to_jinja(xml: str, lists: frozenset[str]) -> str:
    closing_tags: list[str] = []

    def tag(match: re.Match[str]) -> str:
        if match[2]:
            return match[2].split(":")[1] if ":" in match[2] else "1"
        word, *rest = match[1].split(" ")
        if word == "close":
            return closing_tags.pop()
        if word == "field":
            return f"{{{{ {_format_jinja_expression(rest[0], lists)} }}}}"
        start, end = _build_jinja_block_tags(rest[0], rest[1:], lists)
        closing_tags.append(end)
        return start

    return compiler.INSTRUCTION.sub(tag, xml)


def _build_jinja_block_tags(kind: str, paths: list[str], lists: frozenset[str]) -> tuple[str, str]:
    expressions = [_format_jinja_expression(path, lists) for path in paths]
    if kind in ("each", "rows"):
        return f"{{% for {_format_loop_variable(paths[0])} in {expressions[0]} %}}", "{% endfor %}"
    if kind in ("when", "any", "unless"):
        condition = " or ".join(expressions)
        negated = f"not ({condition})" if kind == "unless" else condition
        return f"{{% if {negated} %}}", "{% endif %}"
    return "", ""


def _format_jinja_expression(path: str, lists: frozenset[str]) -> str:
    place = ValuePath.parse(path, lists)
    return ".".join([_format_loop_variable(place.anchor) if place.anchor else "d", *place.keys])


def _format_loop_variable(path: str) -> str:
    return "i_" + path.replace(".", "_")
