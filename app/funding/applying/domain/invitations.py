"""Invitations to work on an application: their states and limits. Pure."""

from datetime import timedelta
from enum import StrEnum

from app.kernel.core.errors import DomainError

LIFETIME = timedelta(days=14)
RETENTION = timedelta(days=30)  # then the row and its e-mail are deleted
WINDOW = timedelta(hours=24)
MAX_WAITING_PER_APPLICATION = 10
MAX_PER_LOGIN = 20  # within WINDOW
MAX_PER_INSTALLATION = 200  # within WINDOW


class InvitationState(StrEnum):
    WAITING = "waiting"
    ACCEPTED = "accepted"
    DECLINED = "declined"
    WITHDRAWN = "withdrawn"


def require_within_limits(*, waiting: int, by_login: int, by_everybody: int, is_office: bool) -> None:
    """Refuse another invitation when a limit is reached; the office has no daily limit.

    Strangers must not be able to use up the office's share.
    """
    if waiting >= MAX_WAITING_PER_APPLICATION:
        raise DomainError("invitation.too_many_waiting", limit=MAX_WAITING_PER_APPLICATION)
    if is_office:
        return
    if by_login >= MAX_PER_LOGIN:
        raise DomainError("invitation.too_many_by_login", limit=MAX_PER_LOGIN)
    if by_everybody >= MAX_PER_INSTALLATION:
        raise DomainError("invitation.too_many_today", limit=MAX_PER_INSTALLATION)


SENTENCES = {
    "invitation.too_many_waiting": (
        "Högst {limit} inbjudningar per ansökan kan vänta på svar. Återkalla någon av dem först."
    ),
    "invitation.too_many_by_login": ("Du kan skicka högst {limit} inbjudningar per dygn. Försök igen i morgon."),
    "invitation.too_many_today": (
        "Förbundet skickar högst {limit} inbjudningar per dygn, och gränsen är nådd. Försök igen "
        "i morgon, eller kontakta kansliet."
    ),
    "invitation.already_waiting": (
        "Adressen har redan en inbjudan som väntar på svar. Återkalla den om du vill skicka en ny."
    ),
    "invitation.unusable": ("Inbjudan är besvarad, återkallad eller har gått ut. Be den som bjöd in dig om en ny."),
    "invitation.office": "Den som arbetar på förbundets kansli kan inte medverka i en ansökan.",
    "invitation.other_login": "Logga in med adressen som inbjudan gäller för att tacka ja.",
}
