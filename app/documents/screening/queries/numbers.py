"""Search the stored files for a personnummer.

Each file is screened once for sensitive content, and the result is a ``FileScan``. Its ``numbers`` are pairs of a place
in the file and a keyed hash of a personnummer, so a search hashes the number and looks for that in the JSON.
"""

import hmac
from collections.abc import Collection, Sequence

from sqlalchemy import ColumnElement, SQLColumnExpression, Text, cast, select
from sqlalchemy.orm import Session

from app.documents.screening.models import FileScan
from app.kernel.core.settings import settings
from app.kernel.text.sensitive_content import SensitiveKind

_HASH_LENGTH = 32  # hexadecimal digits


def hash_number(digits: str) -> str:
    """Hash a personnummer, with or without its century. Without the secret key it cannot be guessed."""
    digest = hmac.digest(settings().secret_key.encode(), f"number\n{digits[-10:]}".encode(), "sha256")
    return digest.hex()[:_HASH_LENGTH]


def compute_key_id() -> str:
    """Return a fingerprint of the secret key. A scan with another fingerprint has to be repeated."""
    return hash_number("")


def is_outdated() -> ColumnElement[bool]:
    """Build the condition that a scan is stale, or found personnummer but has no hashes made with the current key."""
    has_numbers = cast(FileScan.finds, Text).contains(SensitiveKind.PERSONAL_NUMBER.value)
    return FileScan.is_stale.is_(True) | (FileScan.key_id.is_distinct_from(compute_key_id()) & has_numbers)


def awaits_scan(sha256: SQLColumnExpression[str]) -> ColumnElement[bool]:
    """Build the condition that a file has no current scan, so that its personnummer cannot be searched for."""
    return ~select(FileScan.sha256).where(FileScan.sha256 == sha256, ~is_outdated()).exists()


def map_places_of_numbers(session: Session, numbers: Sequence[str]) -> dict[str, Collection[str]]:
    """Map the SHA-256 of each file with all these personnummer to their places in it, such as "bilaga 1" or ""."""
    hashes = [hash_number(digits) for digits in numbers]
    has_each = [cast(FileScan.numbers, Text).contains(hashed) for hashed in hashes]
    rows = session.execute(select(FileScan.sha256, FileScan.numbers).where(*has_each))
    places: dict[str, Collection[str]] = {}
    for sha256, stored_numbers in rows:
        places[sha256] = dict.fromkeys(place for place, hashed in stored_numbers or () if hashed in hashes)
    return places
