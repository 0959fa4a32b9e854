"""Read the page numbers of a table of contents from LibreOffice's layout (ADR 46)."""

import hashlib
import logging
import re
from threading import Lock

from app.documents.pdf import libreoffice
from app.documents.pdf.completeness import read_pdf_text
from app.documents.word.exhibits import PROBE_MARKS
from app.kernel.core.app_state import get_state

log = logging.getLogger(__name__)

_TIMEOUT = 30  # seconds; a person is waiting
_MAX_REMEMBERED = 64
_PROBED_NUMBER = re.compile(r"\s*(\w+)\s*".join(r"\s*".join(map(re.escape, mark)) for mark in PROBE_MARKS))
_LOCK = Lock()  # some reports are public, so a process converts one at a time


def read_page_numbers(probe: bytes) -> list[str]:
    """Return the numbers that a Word file prints between ``PROBE_MARKS``; none if it cannot be converted now."""
    remembered = get_state("page_numbers", dict[bytes, list[str]])
    key = hashlib.sha256(probe).digest()
    if (numbers := remembered.get(key)) is not None:
        return numbers
    if not _LOCK.acquire(timeout=_TIMEOUT):
        return []
    try:
        if key not in remembered:
            pdf = libreoffice.to_pdf(probe, suffix=".docx", timeout=_TIMEOUT)
            if len(remembered) >= _MAX_REMEMBERED:
                remembered.clear()
            remembered[key] = _PROBED_NUMBER.findall(read_pdf_text(pdf))
        return remembered[key]
    except libreoffice.ConversionError as error:
        log.warning("En rapport fick inga sidnummer i innehållsförteckningen (%s).", error.code)
        return []
    finally:
        _LOCK.release()
