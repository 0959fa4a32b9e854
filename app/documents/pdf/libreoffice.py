"""Converts Office files to PDF with LibreOffice, and checks that the server is able to."""

import os
import re
import shutil
import signal
import subprocess
import time
import unicodedata
import zipfile
from collections.abc import Iterator
from contextlib import suppress
from functools import cache, lru_cache
from itertools import chain
from pathlib import Path

from flask import has_request_context

from app.config import ROOT
from app.documents.pdf import sandbox
from app.documents.pdf.completeness import find_missing_text
from app.documents.pdf.layout_fallbacks import iter_loosened_copies
from app.documents.pdf.sections import put_headers_first
from app.documents.pdf.sheet_fitting import fit_sheets
from app.documents.pdf.spans import join_spans
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import RetryableError, ServiceUnavailableError
from app.kernel.core.workload import Workload, announce
from app.kernel.database import storage
from app.kernel.health import conditions
from app.kernel.health.conditions import CheckResult, HealthState

_MACOS_EXECUTABLE = "Applications/LibreOffice.app/Contents/MacOS/soffice"
# An untrusted file may try to fetch links or run macros; the profile forbids both.
_PROFILE_SETTINGS = (
    ("/org.openoffice.Office.Common/Security/Scripting", "MacroSecurityLevel", "3"),
    ("/org.openoffice.Office.Common/Security/Scripting", "DisableMacrosExecution", "true"),
    ("/org.openoffice.Office.Common/Security/Scripting", "BlockUntrustedRefererLinks", "true"),
    ("/org.openoffice.Office.Writer/Content/Update", "Link", "0"),
    ("/org.openoffice.Office.Calc/Content/Update", "Link", "2"),
    # Skip the graphics self-test that follows an upgrade; it takes two thirds of the run time.
    ("/org.openoffice.Setup/Product", "ooSetupLastVersion", "999.9"),
    ("/org.openoffice.Office.Common/Font/Substitution", "Replacement", "true"),
)
# LibreOffice starts a second time unless its profile is marked with its build id. The real id cannot
# be read through a wrapper script, so the profile and the command line both give this one.
_BUILD_ID = "klubba"
_SETTING_XML = '<item oor:path="{path}"><prop oor:name="{name}" oor:op="fuse"><value>{value}</value></prop></item>'
_FONT_SUBSTITUTES = {  # substitutes for letterhead fonts that servers seldom have
    "Liberation Serif": (
        *("Garamond", "Adobe Garamond Pro", "Book Antiqua", "Palatino Linotype", "Georgia"),
        *("Baskerville Old Face", "Constantia", "Minion Pro"),
    ),
    "Liberation Sans": (
        *("Aptos", "Aptos Display", "Calibri Light", "Candara", "Corbel", "Segoe UI", "Tahoma"),
        *("Century Gothic", "Franklin Gothic Book", "Gill Sans MT", "Trebuchet MS", "Open Sans"),
    ),
}
_FONT_PAIR_XML = (
    '<item oor:path="/org.openoffice.Office.Common/Font/Substitution/FontPairs">'
    '<node oor:name="_{0}" oor:op="replace">'
    '<prop oor:name="Always"><value>true</value></prop>'
    '<prop oor:name="OnScreenOnly"><value>false</value></prop>'
    '<prop oor:name="ReplaceFont"><value>{1}</value></prop>'
    '<prop oor:name="SubstituteFont"><value>{2}</value></prop></node></item>'
)
_LAST_LATIN_1 = "\xff"
_INVISIBLE = {"Cf", "Mn", "Zl", "Zp", "Zs"}  # joiners, variation selectors and spaces
_CODE_POINT_SPAN = re.compile(r"([0-9a-f]+)(?:-([0-9a-f]+))?")  # as fontconfig prints a charset
_PROFILE_XML = (
    '<?xml version="1.0" encoding="UTF-8"?>\n'
    '<oor:items xmlns:oor="http://openoffice.org/2001/registry">{items}</oor:items>\n'
)
# Each LibreOffice component is a separate package in Debian and Ubuntu.
_COMPONENT_SUFFIXES = {
    "writer": (".docx", ".odt", ".doc"),
    "calc": (".xlsx", ".ods", ".xls"),
    "impress": (".pptx", ".odp", ".ppt"),
}
_OUTPUT_MAGIC = {"pdf": b"%PDF-", "docx": b"PK", "xlsx": b"PK", "pptx": b"PK"}
_PROBE_CONTENT = b"Klubba"  # any working installation can convert this
# Exit statuses: negative for the launcher itself, above 128 when it reports on the real program.
KILLED = {-signal.SIGKILL, -signal.SIGTERM, 128 + signal.SIGKILL, 128 + signal.SIGTERM}
_SHORT_TIMEOUT = 60  # seconds, for the probe and for previews


class ConversionError(DomainError):
    """The conversion failed; the error code selects the message that says why."""


class ConverterUnavailableError(ConversionError, ServiceUnavailableError):
    """The server is at fault, not the file, so a retry works once the server is fixed."""


class ConversionTimeoutError(ConversionError, RetryableError):
    """The conversion timed out."""


class ConversionKilledError(ConversionError, RetryableError):
    """Something else ended LibreOffice, as when memory runs out. It says nothing of the file."""


def to_pdf(content: bytes, *, suffix: str, timeout: float = 120, options: str = "") -> bytes:
    """Convert a file to PDF with LibreOffice. ``suffix`` is its extension, such as ".docx".

    Every conversion passes here. The PDF of a Word file is compared with the file's text, and made
    again from a looser copy if some is missing. A spreadsheet's wide sheets are fitted to the page.

    ``timeout`` is in seconds for all copies together, and ``options`` are LibreOffice's PDF export
    options as JSON. Safe to call from several threads and processes at once.

    Raises:
        ConverterUnavailableError: ``documents.pdf_no_program`` if LibreOffice is not installed,
            ``documents.pdf_no_part`` if its component for this file type is not,
            ``documents.pdf_program_down`` if it cannot convert anything.
        ConversionTimeoutError: ``documents.pdf_too_slow`` on timeout.
        ConversionKilledError: ``documents.pdf_killed`` if something else ends LibreOffice.
        ConversionError: ``documents.pdf_failed`` if LibreOffice works but cannot read the file,
            ``documents.pdf_text_missing`` if no copy gives all of a Word file's text.
    """
    program = _require_program(suffix)
    deadline = time.monotonic() + timeout
    component = next((name for name, suffixes in _COMPONENT_SUFFIXES.items() if suffix.lower() in suffixes), "writer")
    target = f"pdf:{component}_pdf_Export:{options}" if options else "pdf"
    if suffix.lower() == ".doc":  # only the text of a .docx can be compared
        content = to_current_format(content, suffix=suffix, timeout=timeout)
    elif suffix.lower() in _COMPONENT_SUFFIXES["calc"]:
        workbook = content if suffix.lower() == ".xlsx" else _convert(program, content, suffix, timeout, "xlsx")
        fitted = fit_sheets(workbook)
        return _convert(program, fitted or content, ".xlsx" if fitted else suffix, deadline - time.monotonic(), target)
    elif suffix.lower() != ".docx":
        return _convert(program, content, suffix, timeout, target)
    ordered = join_spans(put_headers_first(content))
    for copy in chain([ordered], iter_loosened_copies(ordered)):
        pdf = _convert(program, copy, ".docx", deadline - time.monotonic(), target)
        if not find_missing_text(content, pdf):
            return pdf
    raise ConversionError("documents.pdf_text_missing")


def to_current_format(content: bytes, *, suffix: str, timeout: float = 120) -> bytes:
    """Convert a .doc, .xls or .ppt file to .docx, .xlsx or .pptx. Raises as :func:`to_pdf`.

    Unlike a PDF, the result keeps comments, tracked changes, hidden sheets and speaker notes.
    """
    return _convert(_require_program(suffix), content, suffix, timeout, f"{suffix.lower().removeprefix('.')}x")


def _require_program(suffix: str) -> str:
    program = find_executable()
    if program is None:
        raise ConverterUnavailableError("documents.pdf_no_program")
    for component in list_missing_components(program):
        if suffix.lower() in _COMPONENT_SUFFIXES[component]:
            raise ConverterUnavailableError("documents.pdf_no_part", package=f"libreoffice-{component}-nogui")
    return program


def _convert(program: str, content: bytes, suffix: str, timeout: float, target: str) -> bytes:
    """Return LibreOffice's output unchecked, or raise the error that says whose fault it is."""
    announce(Workload.CONVERSION)
    error = ConversionError("documents.pdf_failed")
    for _ in range(2):  # the first run may have been ended by a restart
        try:
            if output := _try_convert(program, content, suffix, timeout, target):
                return output
        except ConversionKilledError as killed:
            error = killed
        except ConversionTimeoutError as timed_out:
            if has_request_context():  # the probe would make the person wait as long again
                raise
            error = timed_out
            break
    raise error if _is_working(program) else ConverterUnavailableError("documents.pdf_program_down")


def _is_working(program: str) -> bool:
    """Tell whether LibreOffice can convert a file that is known to be good."""
    try:
        return bool(_try_convert(program, _PROBE_CONTENT, ".txt", _SHORT_TIMEOUT))
    except ConversionTimeoutError, ConversionKilledError:
        return False


def find_executable() -> str | None:
    """Return the path of the LibreOffice executable, or None. On macOS it is not on the path."""
    for name in ("soffice", "libreoffice", f"/{_MACOS_EXECUTABLE}", f"~/{_MACOS_EXECUTABLE}"):
        if program := shutil.which(os.path.expanduser(name)):  # noqa: PTH111 -- Path raises for a user without a home
            return program
    return None


def list_missing_components(program: str) -> list[str]:
    """Return which of "writer", "calc" and "impress" are not installed.

    Looks for each component's registry file, since asking LibreOffice would take seconds.
    """
    registry = Path(program).resolve().parent.parent / "share" / "registry"
    if not (registry / "main.xcd").exists():  # unknown layout: let the conversion find out
        return []
    return [component for component in _COMPONENT_SUFFIXES if not (registry / f"{component}.xcd").exists()]


def _try_convert(program: str, content: bytes, suffix: str, timeout: float, target: str = "pdf") -> bytes:
    """Run one conversion in a temporary directory; b"" if it produced nothing. ``target`` is for --convert-to."""
    extension = target.partition(":")[0]
    with storage.temp_directory("pdf") as folder:
        source = folder / f"fil{suffix}"
        source.write_bytes(content)
        _write_profile(folder / "profile")
        _run_libreoffice(program, folder, source, timeout, target)
        output = folder / "ut" / f"fil.{extension}"
        # A link could lead out of the sandbox, to another association's file.
        is_own_file = output.resolve().is_relative_to(folder.resolve()) and output.is_file()
        converted = output.read_bytes() if is_own_file else b""
    return converted if converted.startswith(_OUTPUT_MAGIC[extension]) else b""


def _font_substitutions() -> str:
    """Return profile XML that replaces missing fonts with ones of similar width.

    LibreOffice's own fallback font is too wide.
    """
    installed = _installed_fonts()
    pairs = [
        (name, substitute)
        for substitute, names in _FONT_SUBSTITUTES.items()
        for name in names
        if substitute in installed and name not in installed
    ]
    return "".join(_FONT_PAIR_XML.format(index, *pair) for index, pair in enumerate(pairs))


def _list_fonts(attribute: str) -> list[str]:
    """Return a fontconfig attribute of each installed font; empty if that cannot be known."""
    if not shutil.which("fc-list"):
        return []
    command = ["fc-list", "-f", f"%{{{attribute}}}\n"]
    with suppress(OSError, subprocess.TimeoutExpired):
        process = subprocess.run(command, capture_output=True, text=True, timeout=5, check=False)  # noqa: S603
        return process.stdout.splitlines()
    return []


def _installed_fonts() -> set[str]:
    return set(_list_fonts("family[0]"))


def find_missing_characters(text: str) -> str:
    """Return the visible characters that no installed font has, and that become empty boxes."""
    candidates = sorted(
        character
        for character in set(text)
        if character > _LAST_LATIN_1 and unicodedata.category(character) not in _INVISIBLE
    )
    spans = _CODE_POINT_SPAN.findall(" ".join(_list_fonts("charset"))) if candidates else []
    ranges = {(int(first, 16), int(last or first, 16)) for first, last in spans}
    return "".join(
        character
        for character in candidates
        if ranges and not any(first <= ord(character) <= last for first, last in ranges)
    )


def has_font(name: str) -> bool:
    """Tell whether this font, or a metric-compatible one, is installed."""
    return any(_is_metric_compatible(name, family) for family in _installed_fonts())


@lru_cache(maxsize=8)
def to_preview_pdf(content: bytes) -> bytes:
    """Convert a small Word file during a request. The last few results are cached.

    Raises:
        ConversionError: as :func:`to_pdf`.
    """
    return to_pdf(content, suffix=".docx", timeout=_SHORT_TIMEOUT)


def _write_profile(profile: Path) -> None:
    """Write a LibreOffice profile that forbids macros and links, substitutes fonts, and needs no restart."""
    items = "".join(_SETTING_XML.format(path=p, name=n, value=v) for p, n, v in _PROFILE_SETTINGS)
    items += _font_substitutions()
    (profile / "user" / "extensions").mkdir(parents=True)
    (profile / "user" / "extensions" / "buildid").write_text(_BUILD_ID, encoding="utf-8")
    (profile / "user" / "registrymodifications.xcu").write_text(_PROFILE_XML.format(items=items), encoding="utf-8")


def _run_libreoffice(program: str, folder: Path, source: Path, timeout: float, target: str) -> None:
    """Convert ``source`` into ``folder``/ut; raise if it times out or is killed.

    LibreOffice runs in its own process group, so that a timeout also kills its children.
    """
    arguments = [
        program,
        "--headless",
        "--norestore",
        "--nolockcheck",
        f"-env:UserInstallation={(folder / 'profile').as_uri()}",
        f"-env:buildid={_BUILD_ID}",
        "--convert-to",
        target,
        "--outdir",
        str(folder / "ut"),
        str(source),
    ]
    try:
        process = subprocess.Popen(  # noqa: S603 -- a fixed command; the file's name is our own
            sandbox.confine(arguments, folder),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
            env=os.environ | {"TMPDIR": str(folder)},  # or a killed one leaves its copies behind
        )
    except OSError as error:  # being upgraded, or out of memory
        raise ConverterUnavailableError("documents.pdf_program_down") from error
    with process:
        try:
            process.wait(timeout)
        except subprocess.TimeoutExpired:
            raise ConversionTimeoutError("documents.pdf_too_slow") from None
        finally:
            with suppress(ProcessLookupError):  # also kills leftover children
                os.killpg(process.pid, signal.SIGKILL)
    if process.returncode in KILLED:
        raise ConversionKilledError("documents.pdf_killed")


PROGRAM, FONTS = "LibreOffice", "Teckensnitt"
_COMPONENT_LABELS = {"writer": "Word", "calc": "Excel", "impress": "PowerPoint"}
_FONT_NAME = re.compile(r'w:(?:ascii|hAnsi)="([^"]+)"')
# The fonts most annexes use: (Debian package, metric-compatible families). With these, lines and
# pages break as they do in Word.
_METRIC_COMPATIBLE = {
    "Arial": ("fonts-liberation", {"Liberation Sans", "Arimo"}),
    "Times New Roman": ("fonts-liberation", {"Liberation Serif", "Tinos"}),
    "Calibri": ("fonts-crosextra-carlito", {"Carlito"}),
    "Cambria": ("fonts-crosextra-caladea", {"Caladea"}),
}


@conditions.component(PROGRAM)
def check_libreoffice() -> Iterator[CheckResult]:
    """Health check: which file types can be converted to PDF."""
    program = find_executable()
    missing = list_missing_components(program) if program else list(_COMPONENT_LABELS)
    packages = " ".join(f"libreoffice-{name}-nogui" for name in missing)
    advice = f"Installera {packages}. Det som väntar skapas sedan automatiskt."
    if program is None:
        message = "LibreOffice saknas: inga PDF:er kan göras."
        yield CheckResult(PROGRAM, HealthState.STOPPED, message, advice)
    elif missing:
        applications = " och ".join(_COMPONENT_LABELS[name] for name in missing)
        state = HealthState.STOPPED if "writer" in missing else HealthState.WARNING
        message = f"LibreOffice kan inte göra PDF:er av filer från {applications}."
        yield CheckResult(PROGRAM, state, message, advice)
    else:
        message = "LibreOffice kan läsa filer från Word, Excel och PowerPoint."
        yield CheckResult(PROGRAM, HealthState.OK, message)


@conditions.component(FONTS)
def check_fonts() -> Iterator[CheckResult]:
    """Health check: Word's and the templates' fonts, or metric-compatible ones, are installed."""
    if not shutil.which("fc-match"):
        message = "Det gick inte att se vilka teckensnitt som finns."
        yield CheckResult(FONTS, HealthState.WARNING, message, "Installera fontconfig.")
        return
    font_names = _read_template_fonts() | set(_METRIC_COMPATIBLE)
    matches = {name: _match_font(name) for name in sorted(font_names)}
    missing = {name: family for name, family in matches.items() if not _is_metric_compatible(name, family)}
    if not missing and find_missing_characters("☐"):
        message = "Inget teckensnitt har kryssrutor, så blanketter och enkäter blir fel i PDF."
        yield CheckResult(FONTS, HealthState.WARNING, message, "Installera fonts-dejavu-core.")
        return
    if not missing:
        message = "De vanliga teckensnitten i Word och mallarna finns, eller andra lika breda."
        yield CheckResult(FONTS, HealthState.OK, message)
        return
    substitutions = ", ".join(f"{name} blir {family}" for name, family in missing.items())
    packages = {_METRIC_COMPATIBLE.get(name, (f"teckensnittet {name}",))[0] for name in missing}
    message = f"Rader och sidor bryts inte i PDF som i Word: {substitutions}."
    yield CheckResult(FONTS, HealthState.WARNING, message, f"Installera {' '.join(sorted(packages))}.")


@cache  # the built-in templates are part of the program
def _read_template_fonts() -> frozenset[str]:
    names: set[str] = set()
    for path in (ROOT / "docs_templates").glob("*/*.docx"):
        with zipfile.ZipFile(path) as template:
            for part in template.namelist():
                if part.startswith("word/") and part.endswith(".xml"):
                    names.update(_FONT_NAME.findall(template.read(part).decode("utf-8", "replace")))
    return frozenset(names)


def _match_font(name: str) -> str:
    """Return the font family that fontconfig picks for this name."""
    command = ["fc-match", "-f", "%{family[0]}", name]
    process = subprocess.run(command, capture_output=True, text=True, timeout=5, check=False)  # noqa: S603
    return process.stdout.strip()


def _is_metric_compatible(name: str, family: str) -> bool:
    return family == name or (name in _METRIC_COMPATIBLE and family in _METRIC_COMPATIBLE[name][1])
