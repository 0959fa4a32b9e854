"""Reads the text of a scanned page with Tesseract. Nothing is written to disk."""

import os
import re
import shutil
import subprocess
from collections.abc import Sequence
from contextlib import suppress
from typing import NamedTuple

from app.documents.pdf import sandbox

PAGE_TIMEOUT = 120  # seconds
_PROGRAM, _LANGUAGE = "tesseract", "swe"
_WORD_LEVEL = "5"  # in Tesseract's table


class OcrError(Exception):
    """Tesseract failed on a page, or did not finish in time."""


class Word(NamedTuple):
    text: str
    confidence: float  # 0–100


Line = Sequence[Word]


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
    return _read(image, ["-l", _LANGUAGE, "--psm", "1"], timeout=PAGE_TIMEOUT)


def read_lines(image: bytes, *, timeout: float) -> list[Line]:
    """Return the words of an upright page, line by line across any columns. Raises OcrError."""
    table = _read(image, ["-l", _LANGUAGE, "--psm", "6", "-c", "tessedit_create_tsv=1"], timeout=timeout)
    lines: dict[tuple[str, ...], list[Word]] = {}
    for row in table.splitlines()[1:]:
        cells = row.split("\t")
        if cells[0] == _WORD_LEVEL and cells[-1].strip():
            lines.setdefault(tuple(cells[1:5]), []).append(Word(cells[-1].strip(), float(cells[-2])))
    return list(lines.values())


def find_rotation(image: bytes, *, timeout: float) -> int:
    """Return the degrees clockwise that would turn a page upright; 0 if that cannot be told."""
    with suppress(OcrError):
        if match := re.search(r"Rotate: (\d+)", _read(image, ["--psm", "0"], timeout=timeout)):
            return int(match[1])
    return 0


def _read(image: bytes, options: list[str], *, timeout: float) -> str:
    try:
        return _run([_PROGRAM, "stdin", "stdout", *options], image, timeout=timeout)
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
