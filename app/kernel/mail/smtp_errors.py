"""Mail errors, and pure functions that classify SMTP replies as such errors.

The exception class says whether one message or the whole installation is affected. Its text says,
in Swedish, what happened and what to do about it.
"""

import re
from dataclasses import dataclass
from datetime import timedelta

_MAX_REPLY_LENGTH = 300  # characters
_ENHANCED_STATUS = re.compile(r"\b([245]\.\d{1,3}\.\d{1,3})\b")
_UNKNOWN_RECIPIENT = re.compile(
    r"unknown|no such|not found|does ?n.?t exist|not exist|no mailbox|invalid (recipient|mailbox)", re.IGNORECASE
)
_TOO_BIG = re.compile(r"size|too (big|large)|exceed", re.IGNORECASE)
_RELAY_DENIED = re.compile(r"\brelay", re.IGNORECASE)
_SENDER_DENIED = re.compile(r"sendas|send as|5\.7\.60|5\.2\.252", re.IGNORECASE)
_MAILBOX_FULL = re.compile(r"quota|full|over ?limit", re.IGNORECASE)
# Exchange Online names the exception when the sender's own mailbox cannot submit.
_SUBMISSION_FAILED = "STOREDRV.Submission"
_SENDING_LIMIT_REACHED = "SubmissionQuotaExceeded"
_SENDER_BLOCKED = "OutboundSpam"


class MailError(Exception):
    """A message could not be sent. The text is a Swedish sentence."""


class RefusedError(MailError):
    """Permanent failure: a retry is pointless unless the message or its address changes."""


class TemporaryError(MailError):
    """Temporary failure: the message may be accepted on a retry."""


class UncertainError(MailError):
    """The whole message was transmitted, but the server never confirmed or rejected it."""


class HaltedError(MailError):
    """The installation cannot send, through no fault of the message.

    All messages wait for ``retry_after``. With ``only_this_message``, the server may still accept
    other messages, so only the current one waits.
    """

    def __init__(
        self, reason: str, *, retry_after: timedelta = timedelta(minutes=5), only_this_message: bool = False
    ) -> None:
        super().__init__(reason)
        self.retry_after = retry_after
        self.only_this_message = only_this_message


@dataclass(frozen=True, slots=True)
class Reply:
    """An SMTP server's reply."""

    code: int
    text: str

    @classmethod
    def parse(cls, code: int, text: bytes | str) -> Reply:
        """Decode the text, collapse it to one line and truncate it."""
        decoded = text.decode("utf-8", "replace") if isinstance(text, bytes) else text
        return cls(code, " ".join(decoded.split())[:_MAX_REPLY_LENGTH])

    def __str__(self) -> str:
        return f"{self.code} {self.text}".strip()

    @property
    def is_positive(self) -> bool:
        """True for 2xx and for the intermediate 3xx replies."""
        return 200 <= self.code < 400  # noqa: PLR2004 -- RFC 5321 4.2.1

    @property
    def is_permanent_failure(self) -> bool:
        """True for 5xx replies, where a retry is pointless."""
        return self.code >= 500  # noqa: PLR2004 -- RFC 5321 4.2.1

    @property
    def enhanced_status(self) -> str:
        """The enhanced status code (RFC 3463) without its class: "1.1" for 5.1.1, or ""."""
        match = _ENHANCED_STATUS.search(self.text)
        return match[1].partition(".")[2] if match else ""

    @property
    def demands_oauth(self) -> bool:
        """True for Exchange Online's reply once it has stopped accepting passwords."""
        return self.enhanced_status == "7.30" and "authentication" in self.text.lower()

    @property
    def is_too_big(self) -> bool:
        """True if the message exceeds the server's size limit."""
        return self.enhanced_status in {"3.4", "2.3"} or (
            self.code == 552 and self.enhanced_status != "2.2" and bool(_TOO_BIG.search(self.text))  # noqa: PLR2004
        )


def classify_sender_reply(reply: Reply, sender: str, host: str) -> MailError:
    """Classify a failed MAIL FROM.

    Every message has the same sender, so any failure except the size limit halts all sending.
    """
    if reply.is_too_big:
        return RefusedError(_explain_too_big(reply))
    if not reply.is_permanent_failure:
        return HaltedError(f"{host} tar inte emot e-post just nu. {_quote_reply(reply)}")
    if halted := _classify_account_reply(reply, sender, host):
        return halted
    if reply.code == 530 or reply.enhanced_status == "7.57":  # noqa: PLR2004 -- RFC 4954
        return HaltedError(
            f"{host} kräver inloggning. Ange SMTP_USERNAME och SMTP_PASSWORD. {_quote_reply(reply)}",
            retry_after=timedelta(minutes=30),
        )
    return _sender_refused_error(reply, sender, host)


def explain_oauth_demand(host: str) -> str:
    """Return the Swedish message for a server that accepts only OAuth, not passwords."""
    return (
        f"{host} tar inte längre emot lösenord. Använd OAuth i stället (SMTP_OAUTH_CLIENT_ID, "
        "se docs/operations/email.md)."
    )


def _classify_account_reply(reply: Reply, sender: str, host: str) -> HaltedError | None:
    """Recognise a permanent failure that concerns the sender's account, and so every message."""
    status = reply.enhanced_status
    if reply.demands_oauth:
        reason = explain_oauth_demand(host)
    elif _SENDING_LIMIT_REACHED in reply.text or status == "4.5":
        reason = (
            f"{sender} har skickat så mycket e-post som {host} tillåter. Meddelandena skickas "
            "när servern tar emot dem igen, oftast inom ett dygn."
        )
    elif _SUBMISSION_FAILED in reply.text and status == "2.2":
        reason = f"Avsändarens brevlåda {sender} är full. Töm den, även mappen Skickat."
    elif _SENDER_BLOCKED in reply.text:
        reason = f"{host} har spärrat avsändaren {sender}. Be den som sköter e-posten häva spärren."
    else:
        return None
    return HaltedError(f"{reason} {_quote_reply(reply)}", retry_after=timedelta(minutes=30))


def _sender_refused_error(reply: Reply, sender: str, host: str) -> HaltedError:
    return HaltedError(
        f"{host} godtar inte avsändaren {sender}. Ange i MAIL_FROM en adress som servern får "
        f"skicka från. {_quote_reply(reply)}",
        retry_after=timedelta(minutes=30),
    )


def classify_recipient_reply(reply: Reply, address: str, host: str) -> MailError:
    """Classify a failed RCPT TO."""
    if not reply.is_permanent_failure:
        return TemporaryError(f"Servern kunde inte ta emot e-post till {address} just nu. {_quote_reply(reply)}")
    if _RELAY_DENIED.search(reply.text) or reply.enhanced_status == "7.54":
        return HaltedError(
            f"{host} skickar inte vidare e-post till {address.rpartition('@')[2]}. Den som sköter "
            f"e-postservern behöver tillåta det för Klubba. {_quote_reply(reply)}",
            retry_after=timedelta(minutes=30),
            only_this_message=True,
        )
    return RefusedError(f"{_explain_refusal(reply, address)} {_quote_reply(reply)}")


def _explain_refusal(reply: Reply, address: str) -> str:
    domain, detail, code = address.rpartition("@")[2], reply.enhanced_status, reply.code
    is_unknown = detail.startswith("1.") or _UNKNOWN_RECIPIENT.search(reply.text)
    reasons = (
        (detail in {"1.2", "4.4"}, f"Det finns ingen e-postserver för {domain}."),
        (detail == "2.2" or code == 552, f"Brevlådan {address} är full."),  # noqa: PLR2004
        (detail == "2.1", f"Brevlådan {address} är stängd."),
        (detail == "1.3" or code in {501, 553}, f"Adressen {address} är felskriven."),
        (is_unknown, f"Mottagarens server känner inte adressen {address}."),
        (_MAILBOX_FULL.search(reply.text), f"Brevlådan {address} är full."),
        (detail.startswith("7."), f"Mottagarens server vill inte ta emot e-post till {address}."),
        (True, f"Mottagarens server tar inte emot e-post till {address}."),
    )
    return next(reason for applies, reason in reasons if applies)


def classify_data_reply(reply: Reply, sender: str, host: str) -> MailError:
    """Classify a failed DATA command or a rejection of the message content."""
    if not reply.is_permanent_failure:
        return TemporaryError(f"Servern kunde inte ta emot meddelandet just nu. {_quote_reply(reply)}")
    if halted := _classify_account_reply(reply, sender, host):
        return halted
    if _SENDER_DENIED.search(reply.text) or reply.enhanced_status in {"1.7", "1.8"}:
        return _sender_refused_error(reply, sender, host)
    if reply.is_too_big:
        return RefusedError(_explain_too_big(reply))
    return RefusedError(f"Servern avvisade meddelandet. {_quote_reply(reply)}")


def size_limit_error(size: int, limit: int) -> RefusedError:
    """Build the error for a message above the server's advertised SIZE limit, in bytes."""
    return RefusedError(
        f"Meddelandet är för stort: {_format_megabytes(size)} med bilagor, och e-postservern tar "
        f"emot högst {_format_megabytes(limit)}."
    )


def _format_megabytes(size: int) -> str:
    return f"{size / 1_000_000:.1f} MB".replace(".", ",")


def _explain_too_big(reply: Reply) -> str:
    return f"Meddelandet är för stort för e-postservern. {_quote_reply(reply)}"


def _quote_reply(reply: Reply) -> str:
    return f"Svaret var: {reply}"
