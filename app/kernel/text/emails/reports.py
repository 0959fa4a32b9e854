"""What a server or a mail program says by itself: automatic replies (RFC 3834) and bounces (RFC 3464)."""

import re
from collections.abc import Callable, Iterator

from app.kernel.text.emails.message import Failure, Message
from app.kernel.text.emails.quoting import is_forward_subject

HEADERS = {
    "auto-submitted", "precedence", "return-path", "x-autoreply", "x-autorespond", "x-failed-recipients",
    "x-ms-exchange-inbox-rules-loop",
}  # fmt: skip
STATUS_TYPES = {"message/delivery-status", "message/global-delivery-status"}

_MAX_LENGTH = 200_000  # characters that are looked through
_FIELD = re.compile(r"^([\w-]{1,40}):[ \t]*(.*)", re.MULTILINE)
_FOLD = re.compile(r"\r?\n[ \t]+")
_STATUS = re.compile(r"[45]\.\d{1,3}\.\d{1,3}", re.ASCII)
_HARMLESS_ACTIONS = ("delayed", "deliver", "relayed", "expanded")
_QUOTED_ID = re.compile(r"^Message-ID:\s{0,20}(<[!-;=?-~]{1,500}>)", re.IGNORECASE | re.MULTILINE)


def is_automatic_reply(get_header: Callable[[str], str], message: Message) -> bool:
    """``auto-generated`` is not enough: decisions from an e-service and post that a rule passes on have it too."""
    if message.sender.email.lower().startswith(("mailer-daemon", "postmaster@")):  # it may tell of a bounce in words
        return False
    submitted = get_header("auto-submitted")
    if submitted.startswith("auto-replied") or get_header("precedence") == "auto_reply":
        return True
    if {get_header("x-autoreply"), get_header("x-autorespond")} - {"", "no"}:
        return True
    if not submitted.startswith("auto-generated") or is_forward_subject(message.subject):
        return False
    is_senders_rule = get_header("x-ms-exchange-inbox-rules-loop") == message.sender.email.lower() != ""
    return is_senders_rule or (get_header("return-path") == "<>" and bool(message.in_reply_to))


def is_delay_or_delivery(status: str) -> bool:
    """Whether a delivery report has recipients, and has given up on none of them."""
    fields = _FIELD.findall(_FOLD.sub(" ", status[:_MAX_LENGTH]).lower())
    actions = [value for name, value in fields if name == "action"]
    return bool(actions) and all(action.startswith(_HARMLESS_ACTIONS) for action in actions)


def iter_failures(status: str) -> Iterator[Failure]:
    """Yield the addresses that a delivery report has given up on. One that is only delayed is not among them."""
    for block in re.split(r"\r?\n\r?\n", _FOLD.sub(" ", status[:_MAX_LENGTH])):
        fields = {name.lower(): value.strip() for name, value in _FIELD.findall(block)}
        if not fields.get("action", "").lower().startswith(("fail", "expired")):
            continue
        code = _STATUS.match(fields.get("status", ""))
        for name in ("original-recipient", "final-recipient"):
            if address := fields.get(name, "").rpartition(";")[2].strip("<> "):
                yield Failure(address.lower(), code[0] if code else "")


def list_returned_ids(bounce: Message) -> list[str]:
    """List the Message-IDs that may be that of the message which a bounce returns, the likeliest first."""
    texts = [*(file.content[:_MAX_LENGTH].decode("latin-1") for file in bounce.attachments), bounce.text[:_MAX_LENGTH]]
    attached = [inner.message_id for inner in bounce.forwarded]
    quoted = [match[1] for text in texts if (match := _QUOTED_ID.search(text))]
    return list(filter(None, [*attached, *quoted])) or list(filter(None, [bounce.in_reply_to, *bounce.references[-1:]]))
