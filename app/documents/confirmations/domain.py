"""The subjects that a margin note's confirmation can belong to, and the permission to give one. Pure.

A margin note asks the office to confirm a value that Klubba has assumed in a document. Its subject is that document,
such as "minutes:12", or the whole association.
"""

import re

from app.kernel.core.actor import is_office, permission

CONFIRM = permission("confirmations.confirm", is_office)
"""One permission is enough, since only the office edits and sends the kinds of document in ``_SUBJECT``."""

ASSOCIATION = "association"
"""The subject of an answer that holds for later meetings too."""

_SUBJECT = re.compile(rf"{ASSOCIATION}|(?:summons|minutes|agreement|letter):[0-9]{{1,12}}")
_KEY = re.compile(r"[A-Za-z0-9_:.-]{1,100}")
_DIGEST = re.compile(r"[0-9a-f]{64}")


def is_confirmable(subject: str, key: str, digest: str) -> bool:
    """Return whether the posted values are well formed, so that no free text can be stored in them."""
    return bool(_SUBJECT.fullmatch(subject) and _KEY.fullmatch(key) and _DIGEST.fullmatch(digest))
