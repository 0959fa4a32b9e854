"""The templates of the repository, filled with everything, nothing and the worst."""

import hashlib
import itertools
import json
import re
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from datetime import UTC, datetime
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any

import docx
import pytest
from docx.document import Document
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml.ns import qn
from docx.shared import Pt
from lxml import etree
from openxml_audit import OpenXmlValidator

from app.devtools.bench.documents import convert_template_to_docxtpl, render_with_docxtpl, wrap_list_strings
from app.documents.kinds import ANSLAGSBEVIS, KALLELSE, KINDS, PROTOKOLL, PROTOKOLLSUTDRAG, DocumentKind
from app.documents.word import Properties, Rendered, parse_prose, render, validate_template
from app.documents.word.validation import find_leftover_braces
from tests.support import processes

ROOT = Path(__file__).parents[4]
HOSTILE = "åäö 🙂 </w:t> & <x> \x00\x0b\ufffe {{dnr}} " + "ord " * 2_500
TEXT_TAGS = (qn("w:t"), qn("w:noBreakHyphen"))
validator = cache(OpenXmlValidator)
every_kind = pytest.mark.parametrize("kind", KINDS.values(), ids=list(KINDS))
every_data = pytest.mark.parametrize("data", ["full", "minimal", "hostile", "empty_lists"])


def template(kind: DocumentKind) -> bytes:
    return (ROOT / "docs_templates" / kind.template).read_bytes()


def sample(kind: DocumentKind) -> dict[str, Any]:
    data: dict[str, Any] = json.loads((ROOT / "docs_templates" / kind.sample).read_text())
    return data


def make_hostile(value: Any) -> Any:
    """The same shape, every text made hostile."""
    if isinstance(value, dict):
        return {key: make_hostile(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [make_hostile(inner) for inner in value]
    return f"{value} {HOSTILE[:40]}" if isinstance(value, str) else value


def without_lists(value: Any) -> Any:
    """The same data, every list empty."""
    if isinstance(value, dict):
        return {key: without_lists(inner) for key, inner in value.items()}
    return [] if isinstance(value, list) else value


def build_context(kind: DocumentKind, data: str) -> dict[str, Any]:
    full = sample(kind)
    contexts: dict[str, dict[str, Any]] = {
        "full": full,
        "minimal": {},
        "hostile": {**make_hostile(full), "rubrik": HOSTILE},
        "empty_lists": without_lists(full),
    }
    return contexts[data]


@cache
def render_sample(kind: DocumentKind, data: str = "full") -> Rendered:
    return fill_template(kind, template(kind), build_context(kind, data))


def fill_template(kind: DocumentKind, file: bytes, values: dict[str, Any]) -> Rendered:
    properties = Properties(kind.title, "Styrelsen", "möte", "Förbundet", datetime(2016, 11, 18, 13, tzinfo=UTC), "1/2")
    return render(file, values, properties=properties, vocabulary=kind.vocabulary)


def open_docx(content: bytes) -> Document:
    return docx.Document(BytesIO(content))


def extract_text(document: Document) -> str:
    """All text of the body, tables included."""
    return "\n".join(
        "".join(text.text or "" if text.tag == qn("w:t") else "-" for text in paragraph.iter(*TEXT_TAGS))
        for paragraph in document.element.body.iter(qn("w:p"))
    )


def stories(content: bytes) -> Iterator[etree._Element]:
    with zipfile.ZipFile(BytesIO(content)) as archive:
        for name in archive.namelist():
            if name.startswith(("word/document", "word/header", "word/footer")):
                yield etree.fromstring(archive.read(name))


@every_kind
def test_the_template_passes_its_own_check(kind: DocumentKind) -> None:
    faults = validate_template(
        template(kind),
        kind.vocabulary,
        required=kind.required,
        styles=kind.styles,
        signed_footer=kind.signed_footer,
        sample=sample(kind),
    )
    assert faults == []


@every_kind
@every_data
def test_the_document_opens_again_with_nothing_left_of_the_template(kind: DocumentKind, data: str) -> None:
    content = render_sample(kind, data).content
    assert open_docx(content).sections
    assert find_leftover_braces(content) == [] or data == "hostile"
    assert "None" not in extract_text(open_docx(content))


@every_kind
@every_data
def test_the_document_is_valid_open_xml(kind: DocumentKind, data: str, tmp_path: Path) -> None:
    path = tmp_path / f"{kind.name}.docx"
    path.write_bytes(render_sample(kind, data).content)
    result = validator().validate(path)
    assert result.is_valid, result.errors


@every_kind
@every_data
def test_fields_are_balanced_and_numbers_of_pictures_are_unique(kind: DocumentKind, data: str) -> None:
    for root in stories(render_sample(kind, data).content):
        kinds = [e.get(qn("w:fldCharType")) for e in root.iter(qn("w:fldChar"))]
        assert kinds.count("begin") == kinds.count("separate") == kinds.count("end")
        pictures = [e.get("id") for e in root.iter("{*}docPr")]
        assert len(set(pictures)) == len(pictures)


@every_kind
def test_full_data_have_no_gaps(kind: DocumentKind) -> None:
    assert render_sample(kind).gaps == ()


@every_kind
def test_every_text_of_the_data_is_in_the_document(kind: DocumentKind) -> None:
    file = open_docx(render_sample(kind).content)
    section = file.sections[0]
    margins = [section.header, section.footer, section.first_page_header, section.first_page_footer]
    everything = extract_text(file) + "".join(text for margin in margins for text in margin._element.itertext())
    for text in _texts(sample(kind), kind):
        pieces = re.split(r"[\n\t]", text.replace("\u00a0", " "))
        assert all(piece in everything.replace("\u00a0", " ") for piece in pieces), text


def _texts(value: Any, kind: DocumentKind, path: str = "") -> Iterator[str]:
    unused = {"nr", "titel", "text", "organisation", "roll", "namn", "initialer", "utseende"}
    unused |= {"diagram"}  # a part of its own
    unused |= {"justeras_senast", "tavla"}  # for an office's own template
    if kind.name == "beredningsunderlag":
        unused.add("ram")  # likewise; Klubba's template prints the same years from "medel"
    if isinstance(value, dict):
        for key, inner in value.items():
            if key not in unused and path + key not in {"forbund", "organ", "datum"}:
                yield from _texts(inner, kind, f"{path}{key}.")
    elif isinstance(value, list):
        for inner in value:
            yield from _texts(inner, kind, path)
    elif isinstance(value, str):
        yield value


@every_kind
def test_missing_data_are_visible_and_reported(kind: DocumentKind) -> None:
    empty = render_sample(kind, "minimal")
    assert set(empty.gaps) >= {"rubrik", "forbund.namn"}
    assert "[saknas: rubrik]" in extract_text(open_docx(empty.content))


@every_kind
def test_hostile_text_is_there_as_text(kind: DocumentKind) -> None:
    text = extract_text(open_docx(render_sample(kind, "hostile").content))
    assert "åäö 🙂 </w:t> & <x>" in text
    assert "{{dnr}}" in text
    assert text.count("ord ") >= 2_500


def print_checksums() -> None:
    sys.stdout.write(json.dumps({name: render_sample(kind).sha256 for name, kind in KINDS.items()}))


def test_the_same_data_give_the_same_bytes_also_in_another_process() -> None:
    other_checksums = json.loads(processes.run(print_checksums).stdout)
    for name, kind in KINDS.items():
        again = fill_template(kind, template(kind), sample(kind)).content
        assert again == render_sample(kind).content, name
        assert other_checksums[name] == render_sample(kind).sha256 == hashlib.sha256(again).hexdigest(), name


@every_kind
def test_the_document_says_what_it_is(kind: DocumentKind) -> None:
    about = open_docx(render_sample(kind).content).core_properties
    assert (about.title, about.subject, about.keywords) == (kind.title, "Styrelsen", "möte")
    assert (about.identifier, about.language) == ("1/2", "sv-SE")
    assert about.created == about.modified == datetime(2016, 11, 18, 13, tzinfo=UTC)


@every_kind
def test_headings_come_in_order_without_gaps(kind: DocumentKind) -> None:
    body = open_docx(render_sample(kind).content).element.body
    styles = [e.get(qn("w:val")) for e in body.iter(qn("w:pStyle"))]
    levels = [int(s[-1]) for s in styles if re.fullmatch(r"(Heading|Bilagerubrik)\d", s)]
    assert levels[0] == 1
    assert (styles.count("Title") or levels.count(1)) == 1  # a front page has the title
    assert all(after - before <= 1 for before, after in itertools.pairwise(levels))


@every_kind
def test_no_borders_on_paragraphs_and_every_list_table_repeats_its_header(kind: DocumentKind) -> None:
    file = open_docx(render_sample(kind).content)
    with zipfile.ZipFile(BytesIO(render_sample(kind).content)) as archive:
        assert b"<w:pBdr" not in archive.read("word/styles.xml")
        assert "word/stylesWithEffects.xml" not in archive.namelist()
    for table in file.element.body.iter(qn("w:tbl")):
        if table.tblPr.style == "Tabell":
            assert table.find(qn("w:tr")).find(f"{qn('w:trPr')}/{qn('w:tblHeader')}") is not None


def test_each_paragraph_restarts_its_att_sats_numbering() -> None:
    body = open_docx(render_sample(PROTOKOLL).content).element.body
    numbers = [(p.find(f".//{qn('w:numId')}").get(qn("w:val"))) for p in body.iter(qn("w:p")) if p.style == "Attsats"]
    lists = [par[key] for par in sample(PROTOKOLL)["paragrafer"] for key in ("forslag", "beslut")]
    expected = [n for n, clauses in enumerate(filter(None, lists)) for _ in clauses]
    assert [sorted(set(numbers), key=int).index(n) for n in numbers] == expected


def test_every_footer_of_the_minutes_has_a_place_for_each_signer() -> None:
    for kind in (PROTOKOLL, PROTOKOLLSUTDRAG):
        footer = "".join(open_docx(render_sample(kind).content).sections[0].footer._element.itertext())
        assert "Justering (sign)" in footer
        assert "Utdragsbestyrkande" in footer
        assert all(signer["namn"] in footer for signer in sample(kind)["signatarer"])


def test_the_decision_is_last_or_by_choice_first() -> None:
    data = sample(PROTOKOLL)
    for first in (False, True):
        text = extract_text(
            open_docx(fill_template(PROTOKOLL, template(PROTOKOLL), {**data, "beslut_forst": first}).content)
        )
        background, decision = (
            "Medlemssamråd har hållits",
            "fastställa verksamhetsplan och budget för 2017 med plan för 2018–2019, med",
        )
        assert text.count(decision) == 1
        assert (text.index(decision) < text.index(background)) is first


def test_the_first_summons_does_not_say_revised() -> None:
    data = {**sample(KALLELSE), "reviderad": "", "andringar": []}
    text = extract_text(open_docx(fill_template(KALLELSE, template(KALLELSE), data).content))
    assert "Reviderad" not in text
    assert "För kännedom" in text


def test_prose_from_a_text_field_becomes_paragraphs_and_bullets() -> None:
    data = sample(PROTOKOLL)
    data["paragrafer"] = [{**data["paragrafer"][0], "bakgrund": parse_prose("Först.\n- en\n- två")}]
    file = open_docx(fill_template(PROTOKOLL, template(PROTOKOLL), data).content)
    bullets = [p.text for p in file.paragraphs if p.style and p.style.name == "List Bullet"]
    assert bullets == ["en", "två"]


def test_a_proof_keeps_places_to_write_in() -> None:
    data = {**sample(ANSLAGSBEVIS), "anslaget_tas_ned": "", "underskrift": {"namn": "", "roll": ""}}
    rendered = fill_template(ANSLAGSBEVIS, template(ANSLAGSBEVIS), data)
    assert rendered.gaps == ()
    assert "Anslaget tas ned" in extract_text(open_docx(rendered.content))


def test_a_template_that_the_office_restyled_still_fills() -> None:
    file = docx.Document(BytesIO(template(PROTOKOLL)))
    for name in ("Body Text", "Att-sats", "Heading 2"):
        file.styles[name].font.name, file.styles[name].font.size = "Georgia", Pt(12)
    file.styles["Heading 1"].paragraph_format.alignment = WD_ALIGN_PARAGRAPH.CENTER
    people = next(p._p for p in file.paragraphs if "{{beslutande.namn}}" in p.text)
    people.getparent().append(people)  # those who decide, last in the document
    people.addnext(file.element.body.sectPr)
    _split_every_token(file)
    stream = BytesIO()
    file.save(stream)
    restyled = stream.getvalue()
    assert validate_template(restyled, PROTOKOLL.vocabulary, required=PROTOKOLL.required) == []
    rendered = fill_template(PROTOKOLL, restyled, sample(PROTOKOLL))
    text = extract_text(open_docx(rendered.content))
    assert find_leftover_braces(rendered.content) == []
    assert text.index("§ 70") < text.index("vice ordförande")
    assert sorted(text.split()) == sorted(extract_text(open_docx(render_sample(PROTOKOLL).content)).split())


def _split_every_token(file: Document) -> None:
    """Cut each run in three, as Word does when somebody has edited it."""
    for text in list(file.element.body.iter(qn("w:t"))):
        whole, run = text.text or "", text.getparent()
        third = max(1, len(whole) // 3)
        for piece in (whole[2 * third :], whole[third : 2 * third]):
            copy = docx.oxml.parse_xml(etree.tostring(run))
            copy.find(qn("w:t")).text = piece
            run.addnext(copy)
        text.text = whole[:third]


soffice = shutil.which("soffice")


@pytest.mark.libreoffice
@pytest.mark.slow
def test_libreoffice_opens_every_document(tmp_path: Path) -> None:
    phrases_by_kind = {
        KALLELSE: ["Vägen vidare", "600 000 kr", "1 (5)", "Bilaga 5"],
        PROTOKOLL: ["§ 57", "§ 70", "180 000 kr", "10 (10)", "Justering (sign)", "att"],
        PROTOKOLLSUTDRAG: ["§ 61", "§ 68", "Utdragets överensstämmelse"],
        ANSLAGSBEVIS: ["2016-12-20", "laglighetsprövning"],
    }
    for kind in KINDS.values():  # test_archival opens each with its example
        if kind in phrases_by_kind:
            (tmp_path / f"{kind.name}.docx").write_bytes(render_sample(kind).content)
        # The heading of 2 500 words takes most of the time, and is the same in all of them.
        worst = build_context(kind, "hostile") if kind in phrases_by_kind else make_hostile(sample(kind))
        hostile = fill_template(kind, template(kind), worst)
        (tmp_path / f"{kind.name}-hostile.docx").write_bytes(hostile.content)
    profile = f"-env:UserInstallation=file://{tmp_path}/profile"
    files = [str(path) for path in tmp_path.glob("*.docx")]
    subprocess.run(
        [str(soffice), "--headless", profile, "--convert-to", "pdf", "--outdir", tmp_path, *files],
        check=True,
        capture_output=True,
        timeout=120,
    )
    for kind, texts in phrases_by_kind.items():
        text = _pdf_text(tmp_path / f"{kind.name}.pdf")
        assert [phrase for phrase in texts if phrase not in text] == []
        assert "åäö" in _pdf_text(tmp_path / f"{kind.name}-hostile.pdf")
    assert len(list(tmp_path.glob("*.pdf"))) == len(files)


def _pdf_text(path: Path) -> str:
    run = subprocess.run(["pdftotext", "-layout", str(path), "-"], capture_output=True, text=True, check=True)
    return run.stdout.replace("\u00a0", " ")


def test_docxtpl_is_measured_with_a_template_that_gives_the_same_text() -> None:
    theirs = render_with_docxtpl(
        convert_template_to_docxtpl(PROTOKOLL, template(PROTOKOLL)),
        wrap_list_strings(PROTOKOLL.complete(sample(PROTOKOLL))),
    )
    ours = render_sample(PROTOKOLL).content
    assert _text_without_whitespace(theirs) == _text_without_whitespace(ours)


def _text_without_whitespace(content: bytes) -> str:
    return "".join(extract_text(open_docx(content)).split())
