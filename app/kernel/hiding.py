"""Encrypting what must be read again, with keys that come from SECRET_KEY."""

import base64
import re
from functools import lru_cache

from cryptography.fernet import Fernet, InvalidToken
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from sqlalchemy import Dialect, Text
from sqlalchemy.types import TypeDecorator

from app.kernel.settings import settings

_KEY = 32  # bytes
_LETTERS = b"klubba: links in letters, 1"
# What opens something, as the end of an address: 32 random bytes in base64url.
_SECRET = re.compile(r"(?<=/)[A-Za-z0-9_-]{43}(?![A-Za-z0-9_-])")
_HIDDEN = re.compile(r"⟦(gAAAA[A-Za-z0-9_=-]+)⟧")
_LOST = "(länken går inte att läsa, för installationens hemliga nyckel är bytt)"


@lru_cache(maxsize=16)
def box(secret_key: str, about: bytes) -> Fernet:
    """Return what encrypts; the key is of no use for anything else that SECRET_KEY signs."""
    derived = HKDF(SHA256(), _KEY, salt=None, info=about).derive(secret_key.encode())
    return Fernet(base64.urlsafe_b64encode(derived))


class LetterText(TypeDecorator[str]):
    """A letter's text, whose secret links nobody reads in the database or in a copy of it."""

    impl = Text
    cache_ok = True

    def process_bind_param(self, value: str | None, dialect: Dialect) -> str | None:  # noqa: ARG002
        """Encrypt what opens something; the rest can be searched and read as before."""
        return value and _SECRET.sub(_hide, value)

    def process_result_value(self, value: str | None, dialect: Dialect) -> str | None:  # noqa: ARG002
        """Give the text back as it was written."""
        return value and _HIDDEN.sub(_show, value)


def _hide(found: re.Match[str]) -> str:
    return f"⟦{box(settings().secret_key, _LETTERS).encrypt(found[0].encode()).decode()}⟧"


def _show(found: re.Match[str]) -> str:
    try:
        return box(settings().secret_key, _LETTERS).decrypt(found[1].encode()).decode()
    except InvalidToken:
        return _LOST
