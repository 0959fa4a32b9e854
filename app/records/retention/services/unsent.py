"""Delete drafts and self-made logins that never became part of a case."""

from datetime import timedelta
from typing import TYPE_CHECKING

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.database import audit_log, erasure
from app.kernel.database.erasure_log import ERASED_NAME, Erasure
from app.kernel.mail import outbox
from app.records.erasure import services as erasure_services
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.retention import services
from app.records.retention.domain.kinds import UNUSED_LOGIN_MONTHS
from app.records.retention.queries import unsent as queries

if TYPE_CHECKING:
    from app.association.accounts.models import Person, User
    from app.association.organisation.models import Seat
    from app.funding.applications.models import Application

_UNUSED_FOR = timedelta(days=366 * UNUSED_LOGIN_MONTHS / 12)
_ALL_ENTRIES = 100_000


def delete_unused_logins(session: Session) -> None:
    """Delete idle self-registered logins with their person, empty drafts and log texts.

    Run by the worker.
    """
    for user, drafts in queries.list_unused_logins(session, clock.now() - _UNUSED_FOR):
        ground = Ground(GroundKind.NEVER_SENT, "")
        act = erasure_services.record_act(session, None, f"oanvänt konto nr {user.id}", ground)
        for draft in drafts:
            delete_draft(session, act, draft)
        for entry in queries.list_log_entries_by(session, user):
            erasure.blank_log_entry(session, act, entry)
            erasure.overwrite(session, act, entry, actor_name=ERASED_NAME)
        for message in queries.list_account_emails(session, user):
            session.delete(message)
        person = user.person
        for seat in queries.list_seats(session, user):
            _blank_log_and_record_deletion(session, act, seat)
        for row in (user, person):
            _blank_log_and_record_deletion(session, act, row)
            _delete_with_owned_rows(session, row)
        erasure.request_compaction(session)


def delete_draft(session: Session, act: Erasure, draft: Application) -> None:
    """Delete a draft, erase its files and blank its audit log entries.

    What the association e-mailed about it stays, as all sent e-mail does, but no longer points at
    an id that SQLite may give to another application.
    """
    file_ids = queries.list_file_ids(session, draft)
    for message in outbox.messages_about(session, subject_type=draft.__tablename__, subject_id=draft.id):
        message.subject_id = 0
    _blank_log_and_record_deletion(session, act, draft)
    _delete_with_owned_rows(session, draft)
    erasure_services.erase_unsent_files(session, None, file_ids)


def _blank_log_and_record_deletion(session: Session, act: Erasure, row: Application | Person | Seat | User) -> None:
    for entry in audit_log.list_entries(session, row, limit=_ALL_ENTRIES):
        erasure.blank_log_entry(session, act, entry)
    services.record_audit(session, None, row, "deleted", f"tog bort {act.subject}", gone=True)


def _delete_with_owned_rows(session: Session, row: Application | Person | User) -> None:
    session.flush()
    for column in queries.list_owned_columns(type(row)):
        session.execute(delete(column.table).where(column == row.id))
    session.delete(row)  # through the session, which tells the search index
    session.flush()
