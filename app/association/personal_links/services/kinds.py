"""The interface by which a package declares the personal links (URLs with a secret token) that it issues.

A link that is quoted in incoming mail is revoked. Its ``LinkKind`` says how to recognise it, and how to replace it.
"""

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from sqlalchemy.orm import Session

from app.association.accounts.domain.login_limits import hash_token
from app.association.personal_links.domain import LinkShape
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database.audit_log import HasIdentity


@dataclass(frozen=True, slots=True)
class Holder:
    """The owner of a link that would still work if it had not been revoked."""

    name: str  # empty if the name is unverified, as when it came from a public form
    address: str
    filed_under: HasIdentity  # the row that the outbox ties the e-mail with the new link to
    renew: Callable[[], str]  # creates a new link with the same access and expiry, and returns its URL


@dataclass(frozen=True, slots=True)
class LinkKind:
    """One kind of personal link. Its functions receive the token of a revoked link."""

    shape: LinkShape
    purpose: str  # completes "Här är din nya länk …"
    find_holder: Callable[[Session, str], Holder | None] | None  # None: such a link is never e-mailed
    # Returns the path of an equivalent page behind the login, to redirect to; "" if there is none.
    find_onward: Callable[[Session, str, Actor | None], str] | None = None
    advice: str = "Behöver du en ny hjälper kansliet dig."  # shown when no new link can be sent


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
    """Create one token, store its hash on every row in place of the old one, and return its URL under ``path``."""
    token = secrets.token_urlsafe(32)
    for row in rows:
        setattr(row, "token_hash", hash_token(token))  # noqa: B010 -- the column is nullable in some tables only
    return absolute_url(f"{path}/{token}")
