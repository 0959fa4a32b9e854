"""Queries for personal links that have been revoked, and for the files that remain to be searched for links.

A personal link lets its recipient act without logging in. If it is quoted in incoming mail, others can read it there,
so it is revoked. It is then called "returned", and the hash of its secret key is stored as a ``ReturnedLink``. An
``UncheckedPost`` is a stored message or file that the worker has yet to search.
"""

from collections.abc import Collection
from typing import NamedTuple

from sqlalchemy import Select, exists, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.domain.login_limits import hash_token
from app.association.personal_links.models import ReturnedLink, UncheckedPost
from app.kernel.core import clock


class LinkStatus(NamedTuple):
    is_returned: bool
    # Files that were stored before Klubba searched for links are still unsearched (``stops_links``). They could quote
    # any link, so none works until that is done.
    awaits_check: bool


def get_link_status(session: Session, key: str) -> LinkStatus:
    statement = select(
        exists().where(ReturnedLink.key_hash == hash_token(key)), exists().where(UncheckedPost.stops_links)
    )
    return LinkStatus(*session.execute(statement).one())


def select_returned_hashes() -> Select[str]:
    return select(ReturnedLink.key_hash)


def filter_returned(session: Session, keys: Collection[str]) -> set[str]:
    """Return the keys that have been revoked."""
    keys_by_hash = {hash_token(key): key for key in keys}
    hashes = session.scalars(select_returned_hashes().where(ReturnedLink.key_hash.in_(keys_by_hash)))
    return {keys_by_hash[key_hash] for key_hash in hashes}


def is_hash_returned(session: Session, key_hash: str) -> bool:
    return session.scalar(select(ReturnedLink.id).filter_by(key_hash=key_hash)) is not None


def find_next_to_search(session: Session, *, lock: bool = False) -> UncheckedPost | None:
    """Return the next file to search that no worker has leased. Files that block all links come first."""
    is_due = or_(UncheckedPost.leased_until.is_(None), UncheckedPost.leased_until <= clock.now())
    statement = select(UncheckedPost).where(is_due).order_by(UncheckedPost.stops_links.desc()).limit(1)
    return session.scalar(statement.with_for_update(skip_locked=True) if lock else statement)
