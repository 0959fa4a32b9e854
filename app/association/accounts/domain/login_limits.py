"""How long sessions and links last, how many attempts are allowed, and how a device is described. Pure."""

import hashlib
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum

from app.kernel.core.limits import DAY, HOUR, Limit

ABSOLUTE_LIFE = timedelta(days=14)
IDLE_LIFE = timedelta(hours=8)
LAST_SEEN_INTERVAL = timedelta(minutes=10)  # a session's last use is written at most this often
INVITATION_LIFE = timedelta(days=14)
NEW_PASSWORD_LIFE = timedelta(hours=24)  # a link that anybody may ask for
MIN_LINK_INTERVAL = timedelta(minutes=10)  # keeps a third party from flooding a mailbox
RESETS_PER_NETWORK = Limit("reset", 20, HOUR, "För många nya lösenord har begärts från ditt nätverk.")
# never shown, since the login may be unknown
RESETS_PER_LOGIN = Limit("reset-login", 10, DAY, "")
FAILURE_WINDOW = timedelta(minutes=15)
FAILURES_PER_ACCOUNT = 5
FAILURES_PER_ADDRESS = 20
CHALLENGE_LIFE = timedelta(minutes=5)
FRESH_LOGIN = timedelta(minutes=30)  # a first signature does not ask for the password again
PENDING_LIFE = timedelta(minutes=10)  # from the right password to the second factor


@dataclass(frozen=True, slots=True)
class KnownBrowser:
    """A browser, identified by a random name, and the users who have logged in with it."""

    name: str
    users: tuple[int, ...] = ()


class Purpose(StrEnum):
    """What a passkey challenge is for; an assertion is valid for that purpose only."""

    REGISTER = "register"
    LOGIN = "login"
    MANAGE = "manage"  # one's own second factors
    SIGN = "sign"  # bound to the SHA-256 of what is signed


def hash_token(token: str) -> str:
    """Return the SHA-256 of a token; only this is ever stored."""
    return hashlib.sha256(token.encode()).hexdigest()


_BROWSERS = (("Edg", "Edge"), ("OPR", "Opera"), ("Firefox", "Firefox"), ("Chrome", "Chrome"), ("Safari", "Safari"))
_MACHINES = (
    ("iPhone", "Iphone"),
    ("iPad", "Ipad"),
    ("Android", "Android"),
    ("Windows", "Windows"),
    ("Mac OS", "Mac"),
    ("CrOS", "Chromebook"),
    ("Linux", "Linux"),
)


def describe_device(user_agent: str) -> str:
    """Describe a user agent for the session list, e.g. "Firefox på Windows"."""
    browser = next((label for marker, label in _BROWSERS if marker in user_agent), "Okänd webbläsare")
    machine = next((label for marker, label in _MACHINES if marker in user_agent), "")
    return f"{browser} på {machine}" if machine else browser
