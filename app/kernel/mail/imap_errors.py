"""Turn an IMAP server's refusals into Swedish errors that say what to do, and when to try again.

Exchange Online sends no error codes, so its replies are recognised by their wording.
"""

import re
from collections.abc import Sequence
from datetime import timedelta

from app.config import ImapSettings

_RETRY_DELAY = timedelta(minutes=5)
LOGIN_RETRY_DELAY = timedelta(minutes=30)  # repeating a wrong password can lock the account
_MIN_BACKOFF, _MAX_BACKOFF = timedelta(minutes=1), timedelta(days=1)
_THROTTLED = re.compile(r"is throttled|\[THROTTLED\]", re.IGNORECASE)
_BACKOFF = re.compile(r"Backoff Time: (\d{1,15}) milliseconds", re.IGNORECASE)
_UNAVAILABLE = re.compile(r"Server Unavailable|\[UNAVAILABLE\]", re.IGNORECASE)
_MICROSOFT_DOMAINS = (".office365.com", ".office.com", ".outlook.com")
_MAX_NAMED_FOLDERS = 30


class MailboxError(Exception):
    """The mailbox cannot be read now. The message is Swedish, and says why and what to do."""

    def __init__(self, reason: str, retry_after: timedelta = _RETRY_DELAY) -> None:
        super().__init__(reason)
        self.retry_after = retry_after


class ThrottledError(MailboxError):
    """The server has asked to be left alone for ``retry_after``."""


def recognise_reply(reply: str, mailbox: ImapSettings) -> MailboxError | None:
    """Return the error for a refusal that means the same whichever command it answers; None for any other reply."""
    quotation = f"Svaret var: {reply}"
    if _THROTTLED.search(reply):
        backoff = _BACKOFF.search(reply)
        delay = timedelta(milliseconds=int(backoff[1])) if backoff else _RETRY_DELAY
        reason = f"{mailbox.host} begränsar trafiken och har bett Klubba att vänta. {quotation}"
        return ThrottledError(reason, min(max(delay, _MIN_BACKOFF), _MAX_BACKOFF))
    if "authenticated but not connected" in reply:
        return MailboxError(
            f"{mailbox.host} godtog inloggningen men öppnar inte brevlådan {mailbox.username}. Kontrollera att appen "
            "eller kontot har rätt till brevlådan (FullAccess), och att IMAP är påslaget för den. "
            f"Felet kan också vara tillfälligt. {quotation}"
        )
    if _UNAVAILABLE.search(reply):
        return MailboxError(f"{mailbox.host} har ett tillfälligt fel. Klubba försöker igen. {quotation}")
    return None


def explain_refused_login(reply: str, mailbox: ImapSettings, client_id: str) -> MailboxError:
    if not mailbox.password:  # the login used OAuth, as the app ``client_id``
        advice = f"Kontrollera att appen {client_id} har behörigheten IMAP.AccessAsApp och rätt till brevlådan."
    elif mailbox.host.casefold().rstrip(".").endswith(_MICROSOFT_DOMAINS):
        advice = (
            "Microsoft 365 tar inte emot lösenord för IMAP. Ta bort lösenordet och använd OAuth "
            "(KLUBBA_IMAP_OAUTH_CLIENT_ID, se docs/operations/mailbox.md)."
        )
    else:
        advice = "Kontrollera KLUBBA_IMAP_USERNAME och KLUBBA_IMAP_PASSWORD."
    reason = f"{mailbox.host} tog inte emot inloggningen för {mailbox.username}. {advice} Svaret var: {reply}"
    return MailboxError(reason, LOGIN_RETRY_DELAY)


def explain_refused_folder(reply: str, mailbox: ImapSettings, folders: Sequence[str]) -> MailboxError:
    """Name the server's folders, first those that end like the one asked for: Outlook translates "INBOX"."""
    last_part = re.split(r"[/.\\]", mailbox.folder)[-1].casefold()
    names = sorted(folders, key=lambda name: (not name.casefold().endswith(last_part), name != "INBOX", name))
    advice = "Kontrollera KLUBBA_IMAP_FOLDER."
    if names:
        more = " med flera" if len(names) > _MAX_NAMED_FOLDERS else ""
        advice = f"Ange serverns namn på mappen i KLUBBA_IMAP_FOLDER: {', '.join(names[:_MAX_NAMED_FOLDERS])}{more}."
    return MailboxError(
        f"Mappen {mailbox.folder} går inte att öppna i brevlådan {mailbox.username}. {advice} Svaret var: {reply}"
    )
