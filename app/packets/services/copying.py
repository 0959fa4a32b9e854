"""Office files of a sent summons made into PDF at once, so that they are read on the page."""

import logging
import math
import time

from app.documents import services as documents
from app.documents.domain import extension_of
from app.documents.pdf import PdfLater, PdfUnavailable
from app.kernel import clock, db, errors
from app.packets import queries
from app.packets.domain import OFFICE
from app.packets.services.making import office_pdf

log = logging.getLogger(__name__)

_AGAIN = 600.0  # seconds, when the machine is at fault and not the file
_left_alone: dict[str, float] = {}  # SHA-256: until when; the file itself can be had all the while


def copy_next() -> None:
    """Make one office file that readers wait for into PDF."""
    now = time.monotonic()
    but = [sha256 for sha256, until in _left_alone.items() if until > now]
    with db.new_session(read_only=True) as session:
        found = queries.not_copied(session, OFFICE, but, clock.today())
        if found is None:
            return
        sha256, suffix = found.sha256, f".{extension_of(found.filename)}"
        content = documents.content(found)
    try:
        office_pdf(content, suffix)
    except PdfUnavailable as error:
        _left_alone[sha256] = now + _AGAIN if isinstance(error, PdfLater) else math.inf
        log.warning("En bilaga kan inte visas bland handlingarna. %s", errors.sentence(error))
