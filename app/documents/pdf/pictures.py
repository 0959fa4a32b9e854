"""Converts TIFF and HEIC, which few browsers show, to PDF. The decoders run in a process of their own."""

import signal
import subprocess
import sys
import sysconfig
from importlib.util import find_spec
from pathlib import Path

from app.documents.pdf import picture_decoder, sandbox
from app.documents.pdf.libreoffice import (
    KILLED,
    ConversionError,
    ConversionKilledError,
    ConversionTimeoutError,
    ConverterUnavailableError,
)

_CRASHES = (signal.SIGSEGV, signal.SIGABRT, signal.SIGFPE)
_ERROR_CODES = {
    picture_decoder.TOO_LARGE: "documents.picture_too_large",
    picture_decoder.UNREADABLE: "documents.picture_damaged",
    **{status: "documents.picture_damaged" for crash in _CRASHES for status in (-crash, 128 + crash)},
}


def picture_to_pdf(content: bytes, *, timeout: float = 120) -> bytes:
    """Return a PDF with one page, at most A4, for each picture in the file. Raises ConversionError."""
    libraries = _list_library_folders()
    # Without symbolic links, which may lead through folders that the sandbox lacks.
    paths = (sys.executable, sysconfig.get_path("stdlib"), f"{sys.base_prefix}/lib")
    interpreter = [str(Path(path).resolve()) for path in paths]
    command = [interpreter[0], "-I", "-S", picture_decoder.__file__, *libraries]
    try:
        process = subprocess.run(  # noqa: S603 -- a fixed command
            sandbox.confine(command, readable=[*interpreter, *libraries, picture_decoder.__file__]),
            input=content,
            capture_output=True,
            timeout=timeout,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise ConversionTimeoutError("documents.pdf_too_slow") from None
    except OSError as error:
        raise ConverterUnavailableError("documents.picture_program_down") from error
    if process.returncode in KILLED:
        raise ConversionKilledError("documents.pdf_killed")
    if process.returncode in _ERROR_CODES:
        raise ConversionError(_ERROR_CODES[process.returncode])
    if process.returncode:
        raise ConverterUnavailableError("documents.picture_program_down")
    return process.stdout


def _list_library_folders() -> list[str]:
    """Return where the decoders are installed, without loading them into this process."""
    specs = (find_spec(name) for name in ("PIL", "pillow_heif"))
    return sorted({str(Path(spec.origin).resolve().parents[1]) for spec in specs if spec and spec.origin})
