"""Reversible encryption with keys derived from SECRET_KEY."""

import base64
import re
from functools import lru_cache

from cryptography.fernet import Fernet, InvalidToken
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from sqlalchemy import Dialect, Text
from sqlalchemy.types import TypeDecorator

from app.kernel.core.settings import settings

_KEY_LENGTH = 32  # bytes
_EMAIL_PURPOSE = b"klubba: links in letters, 1"
# An access token at the end of a URL: 32 random bytes in base64url.
_TOKEN = re.compile(r"(?<=/)[A-Za-z0-9_-]{43}(?![A-Za-z0-9_-])")
ENCRYPTED_TOKEN = re.compile(r"⟦(gAAAA[A-Za-z0-9_=-]+)⟧")
UNREADABLE_LINK = "(länken går inte att läsa, för installationens hemliga nyckel är bytt)"


@lru_cache(maxsize=1024)
def get_fernet(secret_key: str, purpose: bytes) -> Fernet:
    """Derive a Fernet key for one purpose, useless for anything else that SECRET_KEY signs."""
    derived = HKDF(SHA256(), _KEY_LENGTH, salt=None, info=purpose).derive(secret_key.encode())
    return Fernet(base64.urlsafe_b64encode(derived))


class EmailBody(TypeDecorator[str]):
    """An e-mail body whose link tokens are encrypted in the database and in its backups."""

    impl = Text
    cache_ok = True

    def process_bind_param(self, value: str | None, dialect: Dialect) -> str | None:  # noqa: ARG002
        """Encrypt only the tokens, so that the rest stays readable and searchable."""
        return value and _TOKEN.sub(_encrypt_token, value)

    def process_result_value(self, value: str | None, dialect: Dialect) -> str | None:  # noqa: ARG002
        return value and ENCRYPTED_TOKEN.sub(_decrypt_token, value)


def hide_tokens(text: str) -> str:
    return _TOKEN.sub("…", text)


def _encrypt_token(match: re.Match[str]) -> str:
    fernet = get_fernet(settings().secret_key, _EMAIL_PURPOSE)
    return f"⟦{fernet.encrypt(match[0].encode()).decode()}⟧"


def _decrypt_token(match: re.Match[str]) -> str:
    try:
        return get_fernet(settings().secret_key, _EMAIL_PURPOSE).decrypt(match[1].encode()).decode()
    except InvalidToken:
        return UNREADABLE_LINK
