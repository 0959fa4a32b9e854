"""Recognise automatic replies (RFC 3834) and read delivery reports, or bounces (RFC 3464)."""

import re
from collections.abc import Callable, Iterator

from app.kernel.text.emails.message import Failure, Message
from app.kernel.text.emails.quotations import is_forward_subject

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
    """Return whether a message is an automatic reply, such as an out-of-office notice.

    ``Auto-Submitted: auto-generated`` is not enough, since an e-service's decisions and mail that a rule forwards have
    it too. It counts only if the sender's own Exchange rule sent the message, or if it is a reply with an empty return
    path. ``get_header`` returns "" for a missing header.
    """
    if message.sender.email.lower().startswith(("mailer-daemon", "postmaster@")):  # may be a bounce in plain text
        return False
    submitted = get_header("auto-submitted")
    if submitted.startswith("auto-replied") or get_header("precedence") == "auto_reply":
        return True
    if any(get_header(name) not in {"", "no"} for name in ("x-autoreply", "x-autorespond")):
        return True
    if not submitted.startswith("auto-generated") or is_forward_subject(message.subject):
        return False
    rule_owner = get_header("x-ms-exchange-inbox-rules-loop")
    is_senders_rule = bool(rule_owner) and rule_owner == message.sender.email.lower()
    return is_senders_rule or (get_header("return-path") == "<>" and bool(message.in_reply_to))


def is_delay_or_delivery(status: str) -> bool:
    """Whether a delivery report's ``status`` part names recipients, and reports a failure for none of them."""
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
            if address := fields.get(name, "").rpartition(";")[2].strip("<> "):  # "rfc822; <address>"
                yield Failure(address.lower(), code[0] if code else "")


def list_returned_ids(bounce: Message) -> list[str]:
    """List the candidates for the Message-ID of the message that bounced, the likeliest first."""
    ids = [inner.message_id for inner in bounce.forwarded if inner.message_id]
    texts = [file.content[:_MAX_LENGTH].decode("latin-1") for file in bounce.attachments]
    texts.append(bounce.text[:_MAX_LENGTH])
    ids += [match[1] for text in texts if (match := _QUOTED_ID.search(text))]
    if ids:
        return ids
    return [message_id for message_id in (bounce.in_reply_to, *bounce.references[-1:]) if message_id]
