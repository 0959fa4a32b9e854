"""Office files to PDF by LibreOffice, and whether the server has what that takes."""

import os
import re
import shutil
import signal
import subprocess
import zipfile
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from threading import Lock

from app.config import ROOT
from app.kernel import health, storage
from app.kernel.errors import DomainError
from app.kernel.health import Condition, HealthState
from app.kernel.machine import Passing, Uncertain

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


PROGRAM, FONTS = "LibreOffice", "Teckensnitt"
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
    program = found_program()
    missing = missing_parts(program) if program else list(_MODULES)
    packages = " ".join(f"libreoffice-{name}-nogui" for name in missing)
    advice = f"Installera {packages}. Det som väntar görs sedan av sig själv."
    if program is None:
        sentence = "LibreOffice saknas: inga PDF:er kan göras."
        yield Condition(PROGRAM, HealthState.STOPPED, sentence, advice)
    elif missing:
        files = " och ".join(_MODULES[name] for name in missing)
        state = HealthState.STOPPED if "writer" in missing else HealthState.WARNING
        sentence = f"LibreOffice kan inte göra PDF:er av filer från {files}."
        yield Condition(PROGRAM, state, sentence, advice)
    else:
        sentence = "LibreOffice kan läsa filer från Word, Excel och PowerPoint."
        yield Condition(PROGRAM, HealthState.RIGHT, sentence)


@health.part(FONTS)
def fonts() -> Iterator[Condition]:
    """Say whether the letters of Word and of the templates are here, or others as wide."""
    if not shutil.which("fc-match"):
        sentence = "Det gick inte att se vilka teckensnitt som finns."
        yield Condition(FONTS, HealthState.WARNING, sentence, "Installera fontconfig.")
        return
    named = _named((ROOT / "docs_templates").glob("*/*.docx")) | set(_SAME_WIDTHS)
    taken = {name: _match(name) for name in sorted(named)}
    missing = {name: found for name, found in taken.items() if not _as_wide(name, found)}
    if not missing:
        sentence = "De vanliga teckensnitten i Word och mallarna finns, eller andra lika breda."
        yield Condition(FONTS, HealthState.RIGHT, sentence)
        return
    words = ", ".join(f"{name} blir {found}" for name, found in missing.items())
    packages = {_SAME_WIDTHS.get(name, (f"teckensnittet {name}",))[0] for name in missing}
    sentence = f"Rader och sidor bryts inte i PDF som i Word: {words}."
    yield Condition(
        FONTS, HealthState.WARNING, sentence, f"Installera {' '.join(sorted(packages))}."
    )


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
