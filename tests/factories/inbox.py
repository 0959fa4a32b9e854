"""Messages in Inkommet, without a mailbox."""

import hashlib

from sqlalchemy.orm import Session

from app.association.inbox.models import InboxMessage
from app.association.inbox.services import download
from app.kernel.core import clock
from app.kernel.database.storage import get_storage


def create_inbox_message(session: Session, content: bytes, *, shortfall: str = "") -> InboxMessage:
    fetched = download.Fetched(clock.now(), content, hashlib.sha256(content).hexdigest(), shortfall)
    message = download.build_row(fetched, pass_number=1)
    session.add(message)
    session.flush()
    get_storage().put(content)
    return message
