"""The words of the log's entries. They are kept beside the sealed rows, which hold only their hash (ADR 66)."""

import hashlib
import json
import re
import secrets
from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple

from sqlalchemy import insert
from sqlalchemy.orm import Mapped, Session, mapped_column

from app.kernel.database import holds
from app.kernel.database.append_only import REDACTED, append_only
from app.kernel.database.db import Base, get_table
from app.kernel.text.sensitive_content import mask_personal_numbers

# Nobody typed a checksum or a UUID, but some of its digits may look like a personnummer.
_MACHINE_MADE = re.compile(r"([0-9a-f]{32,}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})")
_LOOK = "_blocks"  # the detail "notes_blocks" holds the text of "notes" again, cut up by its formatting

SENTENCE = holds.typed("Händelse i loggen", personal=True)
DETAILS = holds.typed("Uppgifter om en händelse i loggen")


class AuditText(Base):
    """The sentence and the details of the audit entry with the same id. Only an erasure changes them."""

    __tablename__ = "audit_text"

    id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    salt: Mapped[str] = mapped_column(info=holds.NO_TEXT)  # goes with the text, so that its hash confirms no guess
    sentence: Mapped[str] = mapped_column(info=SENTENCE)
    details: Mapped[dict[str, Any]] = mapped_column(info=DETAILS)


append_only(AuditText, sealed=False, erasable=dict.fromkeys(("salt", "sentence", "details"), REDACTED))


class SaltedText(NamedTuple):
    """An entry's words as they are stored."""

    salt: str
    sentence: str
    details: dict[str, Any]

    @property
    def sha256(self) -> str:
        return hash_text(self.salt, self.sentence, json.dumps(self.details))


def hash_text(salt: str, sentence: str, details_json: str) -> str:
    return hashlib.sha256(json.dumps([salt, sentence, details_json], default=repr).encode()).hexdigest()


def prepare_text(sentence: str, details: Mapping[str, Any]) -> SaltedText:
    """Mask every personnummer (rule GDPR) and draw a salt. All that the log stores passes here."""
    masked = (change_words(words, mask_personal_numbers) for words in (sentence, details))
    return SaltedText(secrets.token_hex(16), *masked)


def change_words(value: Any, change: Callable[[str], str]) -> Any:
    """Apply ``change`` to every string of a JSON value, except to keys and checksums.

    A text that changes loses its formatting, where the same words may be spread over several strings.
    """
    if isinstance(value, str):
        return "".join(part if n % 2 else change(part) for n, part in enumerate(_MACHINE_MADE.split(value)))
    if isinstance(value, list | tuple):
        return [change_words(item, change) for item in value]
    if not isinstance(value, Mapping):
        return value
    changed = {key: change_words(item, change) for key, item in value.items()}
    outdated = {f"{key}{_LOOK}" for key in value if changed[key] != value[key]}
    return {key: None if key in outdated else item for key, item in changed.items()}


# If somebody has removed the last entry, SQLite gives its id to the next, and logging must go on.
_INSERT_TEXTS = insert(get_table(AuditText)).prefix_with("OR REPLACE", dialect="sqlite")


def store_texts(session: Session, texts: Sequence[tuple[int, SaltedText]]) -> None:
    """Store the text of each entry id."""
    session.connection().execute(_INSERT_TEXTS, [{"id": entry_id, **text._asdict()} for entry_id, text in texts])
