"""The secrets in personal links. A link belongs to the address that it was sent to.

A token is a key, which names the person and the meeting, and a seal, which names the address.
0.1.0 and 0.2.0 sent the key alone. A key that comes back in post is followed by one that is derived from it.
"""

import hmac
from base64 import urlsafe_b64encode
from collections.abc import Mapping

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain.names import normalize_email
from app.association.personal_links.queries import filter_returned
from app.kernel.core.settings import settings
from app.meetings.agenda.queries.summons.addresses import list_addressees

_SEPARATOR = "."
_SEAL_LENGTH = 16


def sign(text: str) -> str:
    """Return an HMAC of the text under the installation's secret, as URL-safe base64."""
    digest = hmac.digest(settings().secret_key.encode(), text.encode(), "sha256")
    return urlsafe_b64encode(digest).rstrip(b"=").decode()


def _list_successions[OwnerT](session: Session, first_keys: Mapping[OwnerT, str]) -> dict[OwnerT, list[str]]:
    """Return each owner's keys, oldest first. All but the last have come back in post."""
    successions = {owner: [key] for owner, key in first_keys.items()}
    while successions and (returned := filter_returned(session, [keys[-1] for keys in successions.values()])):
        for keys in successions.values():
            if keys[-1] in returned:
                keys.append(sign(f"after:{keys[-1]}"))
    return successions


def map_current_keys[OwnerT](session: Session, first_keys: Mapping[OwnerT, str]) -> dict[OwnerT, str]:
    """Return the key to put in a link today, given each owner's first."""
    return {owner: keys[-1] for owner, keys in _list_successions(session, first_keys).items()}


def find_owner[OwnerT](session: Session, first_keys: Mapping[OwnerT, str], key: str) -> OwnerT | None:
    """Return whose key it is or has been. Before any view, ``personal_links`` refuses one that has come back."""
    for owner, first_key in first_keys.items():
        if hmac.compare_digest(first_key.encode(), key.encode()):
            return owner
    for owner, keys in _list_successions(session, first_keys).items():
        if any(hmac.compare_digest(later.encode(), key.encode()) for later in keys[1:]):
            return owner
    return None


def seal(key: str, email: str) -> str:
    """Bind a link key to an e-mail address, and return the complete token."""
    return key + _SEPARATOR + sign(f"address:{key}:{normalize_email(email)}")[:_SEAL_LENGTH]


def get_key(token: str) -> str:
    """Return the key part of a token, without the seal that binds it to an address."""
    return token.partition(_SEPARATOR)[0]


def matches_current_address(session: Session, token: str, *, meeting_id: int, person_id: int) -> bool:
    """Return whether a token with this person's key is valid for their current address."""
    expected = seal(get_key(token), accounts.get_person_entity(session, person_id).email)
    if hmac.compare_digest(expected.encode(), token.encode()):
        return True
    addressee = list_addressees(session, meeting_id).get(person_id)
    if addressee is None or not addressee.is_unchanged:
        return False
    # The key alone, or a seal from before the e-mail was redirected to a corrected address.
    return len(token) in {len(get_key(token)), len(expected)}
