"""Find the forwarded or quoted message in an e-mail's text, by its block of Swedish or English header lines.

Mail programs write such blocks in many ways, so the result is a guess that is only used for suggestions.
"""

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
_HEADER_NAMES = {
    "från": "from", "from": "from", "till": "to", "to": "to", "kopia": "cc", "cc": "cc", "ämne": "subject",
    "subject": "subject", "skickat": "date", "datum": "date", "sent": "date", "date": "date",
    "svara till": "reply-to", "reply-to": "reply-to",
}  # fmt: skip
_HEADER = rf"^[> *]{{0,10}}({'|'.join(_HEADER_NAMES)}):[*| \t]{{0,10}}(.{{0,5000}})"
_HEADER_LINE = re.compile(_HEADER, re.IGNORECASE | re.MULTILINE)
_HEADER_BLOCK = re.compile(rf"(?:{_HEADER}(?:\n[> ]{{0,10}}$)?(?:\n|\Z)){{2,8}}", re.IGNORECASE | re.MULTILINE)
# Mail programs add "mailto:" links: one that repeats the address before it, or one in place of the address.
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
    """Return the first message that is quoted in the text with a sender among its headers, or None."""
    text = message.text.replace(" <\n", " <")  # Gmail breaks a long line there
    outer_subject = _FORWARD.sub("", message.subject, count=1)
    for block in _HEADER_BLOCK.finditer(text[:_MAX_LENGTH]):
        headers: dict[str | None, str] = {}
        for name, value in _HEADER_LINE.findall(block[0]):
            headers.setdefault(_HEADER_NAMES.get(name.lower()), value.strip())
        if senders := _parse_addresses(headers.get("from", "")):
            subject = headers.get("subject", "")
            if outer_subject.startswith(subject):  # the quoted subject may have been cut by a line break
                subject = outer_subject
            return Message(
                sender=senders[0],
                to=_parse_addresses(headers.get("to", "")),
                cc=_parse_addresses(headers.get("cc", "")),
                sent_at=_parse_day(headers.get("date", "")),
                subject=subject,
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
    hour = int(match[1])
    minute = int(match[2])
    half_of_day = match[3]  # "A" for AM, "P" for PM, or None
    if half_of_day == "A":
        hour %= 12
    elif half_of_day == "P":
        hour = hour % 12 + 12
    return time(hour, minute)
