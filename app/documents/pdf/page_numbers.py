"""Find the page numbers for a report's table of contents (ADR 46).

Only a word processor knows on which page a heading lands. So the caller renders a probe, a copy of the report with
markers around each page reference. LibreOffice converts it to PDF, and the numbers are read from between the markers.
Results are cached by the probe's checksum.
"""

import hashlib
import logging
import re
from threading import Lock

from app.documents.pdf import libreoffice
from app.documents.pdf.completeness import read_pdf_text
from app.documents.word.exhibits import PROBE_MARKS
from app.kernel.core.app_state import get_state
from app.kernel.core.workload import Workload, announce

log = logging.getLogger(__name__)

_TIMEOUT = 30  # seconds; a person is waiting
_MAX_CACHED = 64
# The PDF's text may have white space between any two characters of a marker.
_OPENING, _CLOSING = (r"\s*".join(map(re.escape, marker)) for marker in PROBE_MARKS)
_PROBED_NUMBER = re.compile(rf"{_OPENING}\s*(\w+)\s*{_CLOSING}")
_LOCK = Lock()  # some reports are public, so a process converts one at a time


def read_page_numbers(probe: bytes) -> list[str]:
    """Return the numbers that a Word file prints between ``PROBE_MARKS``; none if it cannot be converted now."""
    cache = get_state("page_numbers", dict[bytes, list[str]])
    key = hashlib.sha256(probe).digest()
    if (numbers := cache.get(key)) is not None:
        return numbers
    announce(Workload.CONVERSION)
    if not _LOCK.acquire(timeout=_TIMEOUT):
        return []
    try:
        if key not in cache:
            pdf = libreoffice.to_pdf(probe, suffix=".docx", timeout=_TIMEOUT)
            if len(cache) >= _MAX_CACHED:
                cache.clear()
            cache[key] = _PROBED_NUMBER.findall(read_pdf_text(pdf))
        return cache[key]
    except libreoffice.ConversionError as error:
        log.warning("En rapport fick inga sidnummer i innehållsförteckningen (%s).", error.code)
        return []
    finally:
        _LOCK.release()
