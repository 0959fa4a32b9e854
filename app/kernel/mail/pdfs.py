"""Decide, just before an e-mail is sent, whether each Word attachment goes as a PDF or as it is (ADR 81).

The worker claims a message and calls ``hold``. If a PDF is still being made, the message goes back to the outbox with
``AWAITING_PDF_NOTE`` in ``last_error``, until ``resume`` or ``LONGEST_WAIT`` makes it due. ``choose_forms`` then stores
each attachment's ``Form``: PDF, or the reason why not.
"""

from datetime import timedelta
from typing import NamedTuple

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.mail import outbox
from app.kernel.mail.attachments import Attachment, Form, get_form, with_form
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.statuses import AWAITING_PDF_NOTE, UNCERTAIN_NOTE

LONGEST_WAIT = timedelta(minutes=5)
MAX_ATTACHED_BYTES = 15 * 1024**2  # base64 makes it about 20 MB, which common mail servers still take


class PdfOffer(NamedTuple):
    """The form in which a stored file can be sent now. ``LATE`` means that its PDF is still being made."""

    form: Form
    size: int  # of the stored file
    pdf_sha256: str = ""
    pdf_size: int = 0


offers: QuestionHook[[Session, str], PdfOffer] = QuestionHook()
"""Returns the form in which the file with this SHA-256 can be sent now. It writes nothing."""

pdf_wanted: Hook[[Session, str], None] = Hook()
"""Called with a file's SHA-256 to have its PDF made, even if the conversion failed for an earlier e-mail."""


def _get_offer(session: Session, attachment: Attachment) -> PdfOffer:
    return offers(session, attachment["sha256"])


def _list_undecided(session: Session, attachments: list[Attachment], *offered: Form) -> list[str]:
    """List the SHA-256 of the undecided attachments whose current offer is one of the ``offered`` forms."""
    undecided = (attachment for attachment in attachments if get_form(attachment) is Form.UNDECIDED)
    return [attachment["sha256"] for attachment in undecided if _get_offer(session, attachment).form in offered]


def hold(session: Session, message: OutboxMessage) -> bool:
    """Request the PDFs that a claimed message lacks. Return True if it went back to the outbox to wait for them."""
    # A message is held only once, and never if an earlier attempt may have delivered it (``UNCERTAIN_NOTE``).
    if message.last_error in {AWAITING_PDF_NOTE, UNCERTAIN_NOTE}:
        return False
    for sha256 in _list_undecided(session, message.attachments, Form.LATE, Form.FAILED):
        pdf_wanted(session, sha256)
    awaited = _list_undecided(session, message.attachments, Form.LATE)
    if awaited:
        outbox.release(message, AWAITING_PDF_NOTE, retry_after=LONGEST_WAIT)
    return bool(awaited)


def list_ready_ids(session: Session) -> list[int]:
    """List the held messages whose PDFs have been made or have failed."""
    held = select(OutboxMessage.id, OutboxMessage.attachments).where(*outbox.held_filters())
    return [row.id for row in session.execute(held).all() if not _list_undecided(session, row.attachments, Form.LATE)]


def resume(session: Session, message_ids: list[int]) -> None:
    """Make held messages due. They keep their note, so that none is held twice for a PDF that fails."""
    held = update(OutboxMessage).where(OutboxMessage.id.in_(message_ids), *outbox.held_filters())
    session.execute(held.values(next_try_at=clock.now()))


def choose_forms(session: Session, message: OutboxMessage) -> None:
    """Note in a claimed message the form of each Word file in this attempt."""
    if message.last_error == AWAITING_PDF_NOTE:
        message.last_error = None  # or ``resume`` would make it due again while it is being sent
    if all(get_form(attachment) is Form.KEPT for attachment in message.attachments):
        return
    offered = [(attachment, _get_offer(session, attachment)) for attachment in message.attachments]
    # The bytes by which the attachments may grow when PDFs replace Word files.
    room = max(0, MAX_ATTACHED_BYTES - sum(offer.size for _, offer in offered))
    chosen = []
    for attachment, offer in offered:
        if get_form(attachment) is Form.KEPT:  # always sent as it is stored, such as an uploaded file
            chosen.append(attachment)
        elif offer.form is not Form.PDF:
            chosen.append(with_form(attachment, offer.form))
        elif offer.pdf_size - offer.size > room:
            chosen.append(with_form(attachment, Form.TOO_LARGE))
        else:
            room -= offer.pdf_size - offer.size
            chosen.append(with_form(attachment, Form.PDF, offer.pdf_sha256))
    message.attachments = chosen
