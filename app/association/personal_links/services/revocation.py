"""Searches incoming mail and uploaded files for personal links, and revokes those that it finds.

A reply often quotes the secret link in Klubba's e-mail, and others can read the reply once it is registered. A file is
searched briefly as it is stored. If it is too large or time runs out, the worker searches it later.
"""

import hashlib
import logging
from collections.abc import Collection, Iterable
from contextlib import suppress
from datetime import timedelta
from typing import TYPE_CHECKING

from sqlalchemy import delete, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from app.association.accounts.domain.login_limits import hash_token
from app.association.personal_links import queries
from app.association.personal_links.models import ReturnedLink, UncheckedPost
from app.association.personal_links.queries import link_search
from app.association.personal_links.services.kinds import list_kinds
from app.documents.files import queries as files
from app.documents.files.domain import has_macros
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.read_ahead import reusable
from app.kernel.database import audit_log, db
from app.kernel.database.storage import StorageUnavailableError, get_storage
from app.kernel.text import emails
from app.kernel.text.swedish import pluralize

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

log = logging.getLogger(__name__)

_SECONDS_FOR_A_MESSAGE = 2.0
_SECONDS_FOR_AN_UPLOAD = 0.3
_SECONDS_IN_THE_WORKER = 120.0
_LARGEST_UPLOAD_AT_ONCE = 2 * 1024 * 1024  # bytes
_LEASE = timedelta(minutes=5)
_MAX_ATTEMPTS = 3  # a file that has crashed the worker this often is skipped

_record_audit = audit_log.Recorder("personal_link")


def replace_returned_links(session: Session, content: bytes, *, actor: Actor | None) -> None:
    """Revoke the personal links in a received message. Each link's page then offers its owner a new one.

    Nothing is e-mailed, so a bounce or an automatic reply cannot start a loop. If the search times out, the worker
    finishes it.
    """
    _check(session, content, actor, seconds=_SECONDS_FOR_A_MESSAGE)


def _check(session: Session, content: bytes, actor: Actor | None, *, seconds: float) -> None:
    search = _search(content, seconds)
    _revoke_links(session, search.keys, actor)
    if not search.is_complete:
        _leave_to_worker(session, hashlib.sha256(content).hexdigest())


@reusable  # a result computed before the write transaction is reused within it
def _search(content: bytes, seconds: float) -> link_search.Search:
    return link_search.search(content, [kind.shape for kind in list_kinds()], seconds=seconds)


def _build_insert(session: Session, model: type[db.Base]) -> postgresql.Insert | sqlite.Insert:
    """Build an INSERT that skips the rows that exist: two processes may find the same link."""
    if session.get_bind().dialect.name == "postgresql":
        return postgresql.insert(model).on_conflict_do_nothing()
    return sqlite.insert(model).on_conflict_do_nothing()


def _revoke_links(session: Session, keys: Collection[str], actor: Actor | None) -> None:
    if not keys:
        return
    rows = [{"key_hash": key_hash, "returned_at": clock.now()} for key_hash in sorted(map(hash_token, keys))]
    newly_revoked = session.scalars(_build_insert(session, ReturnedLink).returning(ReturnedLink), rows).all()
    if newly_revoked:
        links = pluralize(len(newly_revoked), "en personlig länk", "personliga länkar")
        _record_audit(session, actor, newly_revoked[0], "returned", f"spärrade {links} som stod i mottagen post")


def _leave_to_worker(session: Session, sha256: str) -> None:
    session.execute(_build_insert(session, UncheckedPost).values(sha256=sha256, stops_links=False, attempts=0))


def read_uploads_ahead(contents: Iterable[bytes]) -> None:
    """Check files for macros and links before the write lock is taken. Storing them reuses the cached results."""
    for content in contents:
        has_macros(content)
        if len(content) <= _LARGEST_UPLOAD_AT_ONCE:
            _search(content, _SECONDS_FOR_AN_UPLOAD)


def read_message_ahead(content: bytes) -> None:
    """Like ``read_uploads_ahead``, for a saved e-mail and its attachments."""
    _search(content, _SECONDS_FOR_A_MESSAGE)
    with suppress(emails.UnreadableMessage):
        read_uploads_ahead(file.content for file in emails.read_message(content).files)


def on_file_uploaded(session: Session, version: FileVersion) -> None:
    """Search a small file at once, and leave a large one to the worker. Any file may be a copy of an e-mail."""
    if version.media_type.startswith("image/"):
        return
    content = None
    if version.size <= _LARGEST_UPLOAD_AT_ONCE:
        with suppress(OSError, StorageUnavailableError):
            content = _read(version.sha256)
    if content is None:
        _leave_to_worker(session, version.sha256)
    else:
        _check(session, content, None, seconds=_SECONDS_FOR_AN_UPLOAD)


def _read(sha256: str) -> bytes:
    with get_storage().open_unverified(sha256) as file:
        return file.read()


def check_next_file() -> bool:
    """Search the next waiting file; return False if there is none. No transaction is open during the search."""
    file = _claim_next()
    if file is None:
        return False
    is_this_file = UncheckedPost.sha256 == file.sha256
    reset_attempts = update(UncheckedPost).where(is_this_file).values(attempts=0)
    search = link_search.Search(set(), is_complete=False)
    try:
        if file.attempts <= _MAX_ATTEMPTS:
            search = _search(_read(file.sha256), _SECONDS_IN_THE_WORKER)
    except StorageUnavailableError:
        with db.new_transaction() as session:  # an outage must not make us give up on the file
            session.execute(reset_attempts.values(leased_until=None))
        raise
    except OSError:
        # The file is missing. If a file version still refers to it, it may be restored, so the search is tried again
        # later. Meanwhile it must not block all personal links, as a row with ``stops_links`` does.
        with db.new_transaction() as session:
            is_in_use = bool(files.lock_versions_with(session, file.sha256))
            session.execute(
                reset_attempts.values(stops_links=False) if is_in_use else delete(UncheckedPost).where(is_this_file)
            )
        return True
    with db.new_transaction() as session:
        _revoke_links(session, search.keys, None)
        session.execute(delete(UncheckedPost).where(is_this_file))
    if not search.is_complete:
        log.warning("Filen %s gick inte att söka igenom helt efter personliga länkar.", file.sha256)
    return True


def _claim_next() -> UncheckedPost | None:
    """Lease the next waiting file, so that no other worker takes it, and count the attempt."""
    with db.new_session(read_only=True) as session:  # look first, so that an idle worker takes no write lock
        if queries.find_next_to_search(session) is None:
            return None
    with db.new_transaction() as session:
        if file := queries.find_next_to_search(session, lock=True):
            file.attempts += 1
            file.leased_until = clock.now() + _LEASE
        return file


def check_waiting_files() -> None:
    """Search all waiting files, so that links work as soon as an upgrade or a restore is done."""
    while check_next_file():
        pass
