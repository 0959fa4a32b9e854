"""Lists the e-mail that a trial installation has saved as files, having no mail server, so that it can be read online.

It is read from the outbox rather than from the files, so an erasure applies here too. E-mail that really was sent is
left out: a server's backup may have been restored on this machine, and its personal links still work on the server.
"""

from collections.abc import Sequence

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage, pending_filters
from app.kernel.mail.statuses import SAVED_AS_FILE_NOTE


def _select_saved() -> Select[OutboxMessage]:
    """Select the messages that were saved as files. The outbox notes that in ``last_error``."""
    return select(OutboxMessage).where(OutboxMessage.last_error.startswith(SAVED_AS_FILE_NOTE))


def list_saved(session: Session, *, offset: int, limit: int) -> Sequence[OutboxMessage]:
    return session.scalars(_select_saved().order_by(OutboxMessage.id.desc()).offset(offset).limit(limit)).all()


def get_saved(session: Session, message_id: int) -> OutboxMessage:
    return db.or_404(session.scalar(_select_saved().where(OutboxMessage.id == message_id)))


def count_pending(session: Session) -> int:
    return session.execute(select(func.count(OutboxMessage.id)).where(*pending_filters())).scalar_one()
