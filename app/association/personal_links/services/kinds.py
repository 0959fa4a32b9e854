"""What a package tells about the personal links that it issues."""

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from sqlalchemy.orm import Session

from app.association.accounts.domain import hash_token
from app.association.personal_links.domain import LinkShape
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database.audit_log import HasIdentity


@dataclass(frozen=True, slots=True)
class Holder:
    """The owner of a link that would work, had it not come back."""

    name: str  # empty if anybody could have typed it
    address: str
    filed_under: HasIdentity  # the e-mail with the new link
    renew: Callable[[], str]  # returns the URL of a link that opens the same, until the same day


@dataclass(frozen=True, slots=True)
class LinkKind:
    """One kind of personal link. Its functions are given the token of a link that has come back."""

    shape: LinkShape
    purpose: str  # completes "Här är din nya länk …"
    find_holder: Callable[[Session, str], Holder | None] | None  # None: such a link is never e-mailed
    # A page to go on to instead, which asks for a login by itself; "" if there is none.
    find_onward: Callable[[Session, str, Actor | None], str] | None = None
    advice: str = "Behöver du en ny hjälper kansliet dig."  # when none can be sent


link_kinds: Hook[[], list[LinkKind]] = Hook()
"""Subscribers return the kinds of personal links that their package issues."""


def list_kinds() -> list[LinkKind]:
    return [kind for kinds in link_kinds() for kind in kinds]


def find_kind(rule: str) -> LinkKind | None:
    """Return the kind of link that a URL rule belongs to."""
    return next((kind for kind in list_kinds() if rule.startswith(kind.shape.rule)), None)


class _HasTokenHash(Protocol):
    @property
    def token_hash(self) -> str | None: ...


def replace_token(path: str, *rows: _HasTokenHash) -> str:
    """Give the rows one new token, and return its URL under ``path``."""
    token = secrets.token_urlsafe(32)
    for row in rows:
        setattr(row, "token_hash", hash_token(token))  # noqa: B010 -- the column is nullable in some tables only
    return absolute_url(f"{path}/{token}")
