"""Reads the text of a scanned page with Tesseract. Nothing is written to disk."""

import os
import shutil
import subprocess
from contextlib import suppress

from app.documents.pdf import sandbox

PAGE_TIMEOUT = 120  # seconds
_PROGRAM, _LANGUAGE = "tesseract", "swe"


class OcrError(Exception):
    """Tesseract failed on a page, or did not finish in time."""


def list_missing_packages() -> list[str]:
    """Return the Debian packages that must be installed before scans can be read."""
    if program := shutil.which(_PROGRAM):
        with suppress(OSError, subprocess.SubprocessError):
            languages = _run([program, "--list-langs"], b"", timeout=5).split()
            return [] if _LANGUAGE in languages else ["tesseract-ocr-swe"]
    return ["tesseract-ocr", "tesseract-ocr-swe"]


def read_image(image: bytes) -> str:
    """Return the Swedish text in an image. Raises OcrError."""
    # Page segmentation mode 1 also turns a page that was scanned sideways.
    command = [_PROGRAM, "stdin", "stdout", "-l", _LANGUAGE, "--psm", "1"]
    try:
        return _run(command, image, timeout=PAGE_TIMEOUT)
    except (OSError, subprocess.SubprocessError) as error:
        raise OcrError from error


def _run(command: list[str], stdin: bytes, *, timeout: float) -> str:
    process = subprocess.run(  # noqa: S603 -- a fixed command
        sandbox.confine(command),
        input=stdin,
        capture_output=True,
        timeout=timeout,
        check=True,
        env=os.environ | {"OMP_THREAD_LIMIT": "1"},  # leave the other cores to the web server
    )
    return process.stdout.decode(errors="replace")
