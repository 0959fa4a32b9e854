"""The earlier message that a mail program has copied into the text, in Swedish or English. It only proposes."""

import re
from contextlib import suppress
from datetime import datetime, time

from app.kernel.core import clock
from app.kernel.text.emails import decoding
from app.kernel.text.emails.message import Address, Message
from app.kernel.text.parsing import parse_date

_MAX_LENGTH = 100_000  # characters that are looked through
_FORWARD = re.compile(r"(?:\[[^\]]{1,30}\]\s*)?(?:vb|fwd?|vs)\s?:\s*", re.IGNORECASE)
_REPLY = re.compile(r"(?:\[[^\]]{1,30}\]\s*)?(?:sv|re)\s?:", re.IGNORECASE)
_NAMES = {
    "från": "from", "from": "from", "till": "to", "to": "to", "kopia": "cc", "cc": "cc", "ämne": "subject",
    "subject": "subject", "skickat": "date", "datum": "date", "sent": "date", "date": "date",
    "svara till": "reply-to", "reply-to": "reply-to",
}  # fmt: skip
_HEADER = rf"^[> *]{{0,10}}({'|'.join(_NAMES)}):[*| \t]{{0,10}}(.{{0,5000}})"
_LINE = re.compile(_HEADER, re.IGNORECASE | re.MULTILINE)
_BLOCK = re.compile(rf"(?:{_HEADER}(?:\n[> ]{{0,10}}$)?(?:\n|\Z)){{2,8}}", re.IGNORECASE | re.MULTILINE)
_LINK_TO_ADDRESS = re.compile(r"(?<=\w) ?[<(]mailto:[^>)]{1,300}[>)](?=\s?[>\]])")
_BRACKETED_ADDRESS = re.compile(r"[\[<(]mailto:([^\]>)]{1,300})[\]>)]")
_DAY = re.compile(r"\d{4}-\d\d-\d\d|\b\d\d? [a-z]{3,9}\.? \d{4}", re.IGNORECASE)
_TIME = re.compile(r"\b(\d\d?)[:.](\d\d)(?::\d\d)?(?:\s?([AP])M)?")
_MONTH_FIRST = re.compile(r"\b([a-z]{3,9}) (\d\d?), (\d{4})", re.IGNORECASE)


def is_forward_subject(subject: str) -> bool:
    return bool(_FORWARD.match(subject))


def is_reply_subject(subject: str) -> bool:
    return bool(_REPLY.match(subject))


def read_quoted(message: Message) -> Message | None:
    """Return the first message whose headers stand in the text."""
    text = message.text.replace(" <\n", " <")  # Gmail breaks a long line there
    outer_subject = _FORWARD.sub("", message.subject, count=1)
    for block in _BLOCK.finditer(text[:_MAX_LENGTH]):
        headers = {_NAMES.get(name.lower()): value.strip() for name, value in reversed(_LINE.findall(block[0]))}
        if senders := _parse_addresses(headers.get("from", "")):
            subject = headers.get("subject", "")
            return Message(
                sender=senders[0],
                to=_parse_addresses(headers.get("to", "")),
                cc=_parse_addresses(headers.get("cc", "")),
                sent_at=_parse_day(headers.get("date", "")),
                subject=outer_subject if outer_subject.startswith(subject) else subject,  # its line may be broken
                text=text[block.end() :].strip(),
            )
    return None


def _parse_addresses(text: str) -> tuple[Address, ...]:
    return decoding.parse_addresses(_BRACKETED_ADDRESS.sub(r"<\1>", _LINK_TO_ADDRESS.sub("", text)).encode())


def _parse_day(text: str) -> datetime | None:
    """A day such as 3/4/2026 is left unread: its order depends on the writer's settings."""
    if match := _DAY.search(_MONTH_FIRST.sub(r"\2 \1 \3", text)):
        with suppress(ValueError):
            return datetime.combine(parse_date(match[0]), _parse_time(text), clock.STOCKHOLM)
    return None


def _parse_time(text: str) -> time:
    if (match := _TIME.search(text)) is None:
        return time()
    hour = int(match[1]) % 12 + (12 if match[3] == "P" else 0) if match[3] else int(match[1])
    return time(hour, int(match[2]))
