"""Office files to PDF by LibreOffice: for reading, and for the archive as PDF/A-2b and PDF/UA-1.

The same file, LibreOffice and fonts give the same bytes: what the program takes from its clock
and from chance (dates, identifiers, the date of the colour profile) is taken from the file.
Another release of LibreOffice, or other fonts, gives other bytes.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import shutil
import signal
import subprocess
import unicodedata
import zipfile
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from io import BytesIO
from pathlib import Path
from threading import Lock
from typing import TYPE_CHECKING, Any

from lxml import etree

from app.config import ROOT
from app.documents.pdf import tagging
from app.kernel import health, storage
from app.kernel.errors import DomainError
from app.kernel.health import Condition, State
from app.kernel.machine import Passing, Uncertain

if TYPE_CHECKING:
    import pikepdf

# A stranger's file may ask the program to fetch things or to run them; the profile says no.
_SETTINGS = (
    ("/org.openoffice.Office.Common/Security/Scripting", "MacroSecurityLevel", "3"),
    ("/org.openoffice.Office.Common/Security/Scripting", "DisableMacrosExecution", "true"),
    ("/org.openoffice.Office.Common/Security/Scripting", "BlockUntrustedRefererLinks", "true"),
    ("/org.openoffice.Office.Writer/Content/Update", "Link", "0"),
    ("/org.openoffice.Office.Calc/Content/Update", "Link", "2"),
    # What takes itself for newly upgraded tests its graphics first: two thirds of the time.
    ("/org.openoffice.Setup/Product", "ooSetupLastVersion", "999.9"),
    ("/org.openoffice.Office.Common/Font/Substitution", "Replacement", "true"),
)
_ITEM = (
    '<item oor:path="{path}"><prop oor:name="{name}" oor:op="fuse">'
    "<value>{value}</value></prop></item>"
)
_ALIKE = {  # fonts of letterheads that servers seldom have
    "Liberation Serif": (
        *("Garamond", "Adobe Garamond Pro", "Book Antiqua", "Palatino Linotype", "Georgia"),
        *("Baskerville Old Face", "Constantia", "Minion Pro"),
    ),
    "Liberation Sans": (
        *("Aptos", "Aptos Display", "Calibri Light", "Candara", "Corbel", "Segoe UI", "Tahoma"),
        *("Century Gothic", "Franklin Gothic Book", "Gill Sans MT", "Trebuchet MS", "Open Sans"),
    ),
}
_PAIR = (
    '<item oor:path="/org.openoffice.Office.Common/Font/Substitution/FontPairs">'
    '<node oor:name="_{0}" oor:op="replace">'
    '<prop oor:name="Always"><value>true</value></prop>'
    '<prop oor:name="OnScreenOnly"><value>false</value></prop>'
    '<prop oor:name="ReplaceFont"><value>{1}</value></prop>'
    '<prop oor:name="SubstituteFont"><value>{2}</value></prop></node></item>'
)
_LOOKING = Lock()
_PROFILE = (
    '<?xml version="1.0" encoding="UTF-8"?>\n'
    '<oor:items xmlns:oor="http://openoffice.org/2001/registry">{items}</oor:items>\n'
)
# Each part of the program is a package of its own in Debian and Ubuntu.
_PARTS = {"writer": (".docx", ".odt"), "calc": (".xlsx", ".ods"), "impress": (".pptx", ".odp")}
_EMPTY = b"Klubba"  # what any program that works makes a PDF of
_SHORT = 60  # seconds for that


class PdfUnavailable(DomainError):  # noqa: N818 -- an answer, like NotFound
    """The file did not become a PDF; the code names the Swedish sentence that says why."""


class PdfLater(PdfUnavailable, Passing):
    """The machine is at fault, not the file: it becomes a PDF once that is mended."""


class PdfSlow(PdfUnavailable, Uncertain):
    """The file took longer than the program was given."""


class _TooSlow(Exception):  # noqa: N818 -- an answer
    """The program did not end in time, and was ended."""


def to_pdf(content: bytes, *, suffix: str, timeout: float = 120, options: str = "") -> bytes:
    """Return the file as PDF, made by LibreOffice; ``suffix`` is the file's own, ".docx".

    ``timeout`` is in seconds; ``options`` are the program's own for what it writes, as JSON.
    Safe to call from several threads and processes at once.

    Raises:
        PdfLater: ``documents.pdf_no_program`` when LibreOffice is not installed,
            ``documents.pdf_no_part`` without its part for such files,
            ``documents.pdf_program_down`` when it cannot make a PDF of anything.
        PdfSlow: ``documents.pdf_too_slow`` after the time.
        PdfUnavailable: ``documents.pdf_failed`` when a program that works cannot read the file.
    """
    program = found_program()
    if program is None:
        raise PdfLater("documents.pdf_no_program")
    for part in missing_parts(program):
        if suffix.lower() in _PARTS[part]:
            raise PdfLater("documents.pdf_no_part", package=f"libreoffice-{part}-nogui")
    try:
        # The first may have been ended from outside, by a restart.
        made = _made(program, content, suffix, timeout, options) or _made(
            program, content, suffix, timeout, options
        )
        if made:
            return made
        fault: PdfUnavailable = PdfUnavailable("documents.pdf_failed")
    except _TooSlow:
        fault = PdfSlow("documents.pdf_too_slow")
    raise fault if _works(program) else PdfLater("documents.pdf_program_down")


def _works(program: str) -> bool:
    """Say whether the program makes a PDF of a file that nothing is wrong with."""
    try:
        return bool(_made(program, _EMPTY, ".txt", _SHORT))
    except _TooSlow:
        return False


def found_program() -> str | None:
    """Return where LibreOffice is, if it is installed."""
    return shutil.which("soffice") or shutil.which("libreoffice")


def missing_parts(program: str) -> list[str]:
    """Return which of "writer", "calc" and "impress" are not installed.

    Each has its list of file types in a file; to ask the program itself would take seconds.
    """
    registry = Path(program).resolve().parent.parent / "share" / "registry"
    if not (registry / "main.xcd").exists():  # put together in another way: the files will tell
        return []
    return [one for one in _PARTS if not (registry / f"{one}.xcd").exists()]


def _made(program: str, content: bytes, suffix: str, timeout: float, options: str = "") -> bytes:
    """Return the PDF that the program makes, or nothing."""
    with storage.folder("pdf") as folder:
        source = folder / f"fil{suffix}"
        source.write_bytes(content)
        _write_profile(folder / "profile")
        _convert(program, folder, source, timeout, options)
        made = folder / "ut" / "fil.pdf"
        found = made.read_bytes() if made.exists() else b""
    return found if found.startswith(b"%PDF-") else b""


def _stand_ins() -> str:
    """Name a font of about the same width for those that are not here; its own choice is wide."""
    here = _families()
    pairs = [
        (name, instead)
        for instead, names in _ALIKE.items()
        for name in names
        if instead in here and name not in here
    ]
    return "".join(_PAIR.format(at, *pair) for at, pair in enumerate(pairs))


def _families() -> set[str]:
    if not shutil.which("fc-list"):
        return set()
    asked = ["fc-list", "-f", "%{family[0]}\n"]
    with suppress(OSError, subprocess.TimeoutExpired):
        done = subprocess.run(asked, capture_output=True, text=True, timeout=5, check=False)  # noqa: S603
        return set(done.stdout.splitlines())
    return set()


def has_font(name: str) -> bool:
    """Say whether PDFs get this font, or another as wide."""
    return bool(({name} | _SAME_WIDTHS.get(name, ("", set()))[1]) & _families())


def to_look_at(content: bytes) -> bytes:
    """Return a small Word file as PDF while somebody waits; the last few are kept.

    Raises:
        PdfUnavailable: as :func:`to_pdf`.
    """
    with _LOOKING:  # the pages of one document are asked for all at once
        return _looked_at(content)


@lru_cache(maxsize=8)
def _looked_at(content: bytes) -> bytes:
    return to_pdf(content, suffix=".docx", timeout=_SHORT)


def _write_profile(profile: Path) -> None:
    items = "".join(_ITEM.format(path=p, name=n, value=v) for p, n, v in _SETTINGS)
    items += _stand_ins()
    (profile / "user").mkdir(parents=True)
    (profile / "user" / "registrymodifications.xcu").write_text(
        _PROFILE.format(items=items), encoding="utf-8"
    )


def _convert(program: str, folder: Path, source: Path, timeout: float, options: str) -> None:
    """Run the program in a group of its own, so that a late one is stopped with its children."""
    arguments = [
        program,
        "--headless",
        "--norestore",
        "--nolockcheck",
        f"-env:UserInstallation={(folder / 'profile').as_uri()}",
        "--convert-to",
        f"pdf:writer_pdf_Export:{options}" if options else "pdf",
        "--outdir",
        str(folder / "ut"),
        str(source),
    ]
    try:
        process = subprocess.Popen(  # noqa: S603 -- a fixed command; the file's name is our own
            arguments,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        )
    except OSError as error:  # being replaced by an upgrade, or no memory
        raise PdfLater("documents.pdf_program_down") from error
    with process:
        try:
            process.wait(timeout)
        except subprocess.TimeoutExpired:
            raise _TooSlow from None
        finally:
            with suppress(ProcessLookupError):  # also what it has left behind
                os.killpg(process.pid, signal.SIGKILL)


OPTIONS = json.dumps(
    {
        "SelectPdfVersion": {"type": "long", "value": "2"},
        "UseTaggedPDF": {"type": "boolean", "value": "true"},
        "PDFUACompliance": {"type": "boolean", "value": "true"},
        "ExportBookmarks": {"type": "boolean", "value": "true"},
        # The pages as they are read: what is filled in is text, and no comment goes along.
        "ExportFormFields": {"type": "boolean", "value": "false"},
        "ExportNotes": {"type": "boolean", "value": "false"},
    }
)
_W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_CREATED = "{http://purl.org/dc/terms/}created"
_TITLE = "{http://purl.org/dc/elements/1.1/}title"
_CORE = "docProps/core.xml"
_HEADER = re.compile(r"word/header\w*\.xml")
_UA = "http://www.aiim.org/pdfua/ns/id/"
_EXTENSIONS = "http://www.aiim.org/pdfa/ns/extension/"
_MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ")
_ICC_DATE = slice(24, 36)  # ICC.1, 7.2.8: six numbers of 16 bits
_LONG_ENOUGH = 40  # letters of the beginning that must be found again

# LibreOffice 7.4 names the PDF/UA schema without describing it, which PDF/A-2 demands
# (ISO 19005-2, 6.6.2.3); later releases describe it themselves.
_DESCRIBED = """<rdf:Description rdf:about=""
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
    """What a Word file says about itself; empty where it says nothing."""

    title: str
    created: str  # "2016-11-18T09:00:00Z"
    beginning: str  # the first words, without spaces
    headers: tuple[etree._Element, ...]
    charts: tuple[str, ...]  # the words of each


def to_archival_pdf(
    content: bytes, *, suffix: str = ".docx", title: str = "", timeout: float = 120
) -> bytes:
    """Return a Word file as PDF/A-2b and PDF/UA-1, with title, language and bookmarks.

    ``title`` is for a file that has none of its own; ``timeout`` is in seconds. The program's word
    is not taken for it: the PDF must hold the file's title and its first words.

    Raises:
        PdfUnavailable: as :func:`to_pdf`, and ``documents.pdf_not_whole`` when the PDF does not
            hold what the file does.
    """
    source, given = _read(content), content
    if title and not source.title:
        given = _titled(content, title)
        source = _read(given)
    made = finish(to_pdf(given, suffix=suffix, timeout=timeout, options=OPTIONS), content)
    if not _is_whole(made, source):
        raise PdfUnavailable("documents.pdf_not_whole")
    return made


def _titled(content: bytes, title: str) -> bytes:
    """Return the file with a title in its properties; PDF/UA wants every document to have one."""
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as before, zipfile.ZipFile(stream, "w") as after:
        for entry in before.infolist():
            part = before.read(entry)
            after.writestr(entry, _with_title(part, title) if entry.filename == _CORE else part)
    return stream.getvalue()


def _with_title(core: bytes, title: str) -> bytes:
    properties = _parsed(core)
    found = properties.find(_TITLE)
    if found is None:
        found = etree.SubElement(properties, _TITLE)
    found.text = title
    return etree.tostring(properties, xml_declaration=True, encoding="UTF-8", standalone=True)


def _read(content: bytes) -> _Source:
    """Read the title, the date and the beginning; a file that is no Word file is refused."""
    try:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            names = archive.namelist()
            core = archive.read(_CORE) if _CORE in names else b"<no/>"
            body = archive.read(_main_part(archive))
            headers = [archive.read(name) for name in names if _HEADER.fullmatch(name)]
    except (zipfile.BadZipFile, KeyError, RuntimeError, OSError, EOFError) as error:
        raise PdfUnavailable("documents.pdf_failed") from error
    properties, document = _parsed(core), _parsed(body)
    created = properties.findtext(_CREATED) or ""
    return _Source(
        title=" ".join((properties.findtext(_TITLE) or "").split()),
        created=created if _MOMENT.fullmatch(created) else "",
        beginning=_beginning(document),
        headers=tuple(map(_parsed, headers)),
        charts=tagging.charts_in(document),
    )


def _main_part(archive: zipfile.ZipFile) -> str:
    """Return the name of the part with the text; Word on the web calls it document2.xml."""
    relations = _parsed(archive.read("_rels/.rels"))
    found = (one for one in relations if (one.get("Type") or "").endswith("/officeDocument"))
    target = next(found, relations).get("Target") or "word/document.xml"
    return target.removeprefix("/")


def _parsed(xml: bytes) -> etree._Element:
    parser = etree.XMLParser(resolve_entities=False, no_network=True, load_dtd=False)
    try:
        return etree.fromstring(xml, parser)
    except etree.XMLSyntaxError as error:
        raise PdfUnavailable("documents.pdf_failed") from error


def _beginning(document: etree._Element) -> str:
    """Return the first paragraph with text, as far as it is to be found again."""
    for paragraph in document.iter(f"{_W}p"):
        text = _plain("".join(part.text or "" for part in paragraph.iter(f"{_W}t")))
        if text:
            return text[:_LONG_ENOUGH]
    return ""


def _plain(text: str) -> str:
    """Return letters and digits only: hyphens, spaces and ligatures are the program's own."""
    return "".join(c for c in unicodedata.normalize("NFKC", text).casefold() if c.isalnum())


def finish(made: bytes, content: bytes) -> bytes:
    """Return LibreOffice's PDF with dates and identifiers taken from the Word file.

    The first half of the identifier is the beginning of the Word file's SHA-256. The schema of
    PDF/UA is described in the metadata when LibreOffice has not done it.
    """
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    source, identity = _read(content), hashlib.sha256(content).digest()[:16]
    with pikepdf.open(BytesIO(made)) as pdf:
        _set_metadata(pdf, source)
        tagging.name_logotype(pdf, source.headers)
        tagging.name_charts(pdf, source.charts)
        tagging.order_links(pdf)
        if source.created:
            _set_dates(pdf, source.created)
        if "/DocChecksum" in pdf.trailer:  # the program's own, of the bytes before these changes
            del pdf.trailer["/DocChecksum"]
        pdf.trailer.ID = pikepdf.Array([pikepdf.String(identity)] * 2)
        stream = BytesIO()
        pdf.save(
            stream,
            deterministic_id=True,
            fix_metadata_version=False,
            object_stream_mode=pikepdf.ObjectStreamMode.preserve,
        )
    return _with_plain_ends(stream.getvalue())


def _with_plain_ends(content: bytes) -> bytes:
    """Write data anew that ends with half a line break, so that its length is read in one way only.

    The line break that follows would be taken for the other half by whoever checks the length.
    """
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    with pikepdf.open(BytesIO(content)) as pdf:
        found = [one for one in pdf.objects if isinstance(one, pikepdf.Stream)]
        unclear = [one for one in found if one.read_raw_bytes().endswith(b"\r")]
        for one in unclear:
            letters = base64.a85encode(one.read_raw_bytes()) + b"~>"
            before: Any = one.get("/Filter", [])
            given = [before] if isinstance(before, pikepdf.Name) else list(before)
            ways: Any = one.get("/DecodeParms", [])
            how = [ways] if isinstance(ways, pikepdf.Dictionary) else list(ways)
            one.write(
                letters,
                filter=pikepdf.Array([pikepdf.Name.ASCII85Decode, *given]),
                decode_parms=pikepdf.Array([None, *how]) if how else None,
            )
        if not unclear:
            return content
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
    found = pdf.Root.Metadata.read_bytes().decode()
    changed = found
    if _UA in found and _EXTENSIONS not in found:
        changed = changed.replace("</rdf:RDF>", _DESCRIBED, 1)
    if source.created:
        changed = _MOMENT.sub(source.created, changed)
    if changed != found:
        pdf.Root.Metadata.write(changed.encode())


def _set_dates(pdf: pikepdf.Pdf, created: str) -> None:
    """Set the date of the file and of its colour profile."""
    digits = re.sub(r"\D", "", created)
    for name in ("/CreationDate", "/ModDate"):
        if name in pdf.docinfo:
            pdf.docinfo[name] = f"D:{digits}Z"
    numbers = (digits[:4], *(digits[at : at + 2] for at in range(4, 14, 2)))
    stamp = b"".join(int(number).to_bytes(2, "big") for number in numbers)
    for intent in pdf.Root.get("/OutputIntents", ()):
        profile = bytearray(intent.DestOutputProfile.read_bytes())
        profile[_ICC_DATE] = stamp
        intent.DestOutputProfile.write(bytes(profile))


def _is_whole(made: bytes, source: _Source) -> bool:
    """Say whether the PDF holds the title and the first words of the file."""
    import pypdf  # noqa: PLC0415 -- only the worker reads PDFs

    reader = pypdf.PdfReader(BytesIO(made))
    titled = _plain(reader.metadata.title or "") if reader.metadata else ""
    first = _plain(reader.pages[0].extract_text()) if reader.pages else ""
    return titled == _plain(source.title) and source.beginning in first


PROGRAM, FONTS = "LibreOffice", "Teckensnitt"
# Each part is a package of its own in Debian and Ubuntu.
_MODULES = {"writer": "Word", "calc": "Excel", "impress": "PowerPoint"}
_NAMED = re.compile(r'w:(?:ascii|hAnsi)="([^"]+)"')
# What annexes are mostly written with, and letters of the same widths, so that lines and pages
# break where they do in Word.
_SAME_WIDTHS = {
    "Arial": ("fonts-liberation", {"Liberation Sans", "Arimo"}),
    "Times New Roman": ("fonts-liberation", {"Liberation Serif", "Tinos"}),
    "Calibri": ("fonts-crosextra-carlito", {"Carlito"}),
    "Cambria": ("fonts-crosextra-caladea", {"Caladea"}),
}


@health.part(PROGRAM)
def libreoffice() -> Iterator[Condition]:
    """Say which kinds of files can become PDFs."""
    program = shutil.which("soffice") or shutil.which("libreoffice")
    missing = missing_parts(program) if program else list(_MODULES)
    packages = " ".join(f"libreoffice-{name}-nogui" for name in missing)
    advice = f"Installera {packages}. Det som väntar görs sedan av sig själv."
    if program is None:
        sentence = "LibreOffice saknas: inga PDF:er kan göras."
        yield Condition(PROGRAM, State.STOPPED, sentence, advice)
    elif missing:
        files = " och ".join(_MODULES[name] for name in missing)
        state = State.STOPPED if "writer" in missing else State.WARNING
        sentence = f"LibreOffice kan inte göra PDF:er av filer från {files}."
        yield Condition(PROGRAM, state, sentence, advice)
    else:
        sentence = "LibreOffice kan läsa filer från Word, Excel och PowerPoint."
        yield Condition(PROGRAM, State.RIGHT, sentence)


@health.part(FONTS)
def fonts() -> Iterator[Condition]:
    """Say whether the letters of Word and of the templates are here, or others as wide."""
    if not shutil.which("fc-match"):
        sentence = "Det gick inte att se vilka teckensnitt som finns."
        yield Condition(FONTS, State.WARNING, sentence, "Installera fontconfig.")
        return
    named = _named((ROOT / "docs_templates").glob("*/*.docx")) | set(_SAME_WIDTHS)
    taken = {name: _match(name) for name in sorted(named)}
    missing = {name: found for name, found in taken.items() if not _as_wide(name, found)}
    if not missing:
        sentence = "De vanliga teckensnitten i Word och mallarna finns, eller andra lika breda."
        yield Condition(FONTS, State.RIGHT, sentence)
        return
    words = ", ".join(f"{name} blir {found}" for name, found in missing.items())
    packages = {_SAME_WIDTHS.get(name, (f"teckensnittet {name}",))[0] for name in missing}
    sentence = f"Rader och sidor bryts inte i PDF som i Word: {words}."
    yield Condition(FONTS, State.WARNING, sentence, f"Installera {' '.join(sorted(packages))}.")


def _named(templates: Iterable[Path]) -> set[str]:
    found: set[str] = set()
    for path in templates:
        with zipfile.ZipFile(path) as template:
            for part in template.namelist():
                if part.startswith("word/") and part.endswith(".xml"):
                    found.update(_NAMED.findall(template.read(part).decode("utf-8", "replace")))
    return found


def _match(name: str) -> str:
    """Return the family that is taken for one of this name."""
    asked = ["fc-match", "-f", "%{family[0]}", name]
    done = subprocess.run(asked, capture_output=True, text=True, timeout=5, check=False)  # noqa: S603
    return done.stdout.strip()


def _as_wide(name: str, found: str) -> bool:
    return found == name or (name in _SAME_WIDTHS and found in _SAME_WIDTHS[name][1])
