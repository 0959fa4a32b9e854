"""What is read from an e-mail, the limits on it, and the causes of a refusal."""

import hashlib
import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta
from enum import StrEnum
from posixpath import splitext

from app.kernel.core import clock
from app.kernel.text.parsing import ParseError
from app.kernel.text.swedish import format_datetime, format_time

MAX_SIZE = 25 * 1024 * 1024  # bytes, as for any upload
MAX_ATTACHMENTS = 100  # with pictures in the text and those of forwarded messages
MAX_FORWARDS = 5  # messages within messages
MAX_DEPTH = 20  # MIME parts within parts
MAX_PARTS = 500
MAX_LINES = 1_500_000  # the parser's time goes by lines; 25 MB of base64 has 350 000
MAX_TEXT_SIZE = 4 * 1024 * 1024  # bytes of text and HTML
_MAX_DECORATION_SIZE = 20 * 1024  # bytes; a smaller picture in the text is taken for a logotype


class Cause(StrEnum):
    NOT_A_MESSAGE = "not_a_message"
    BROKEN = "broken"
    TOO_LARGE = "too_large"
    TOO_MUCH_TEXT = "too_much_text"
    TOO_MANY_ATTACHMENTS = "too_many_attachments"
    TOO_MANY_PARTS = "too_many_parts"
    TOO_DEEP = "too_deep"


_SENTENCES = {
    Cause.NOT_A_MESSAGE: "Filen är inte ett e-postmeddelande (.eml eller .msg).",
    Cause.BROKEN: "Meddelandet är skadat och går inte att läsa.",
    Cause.TOO_LARGE: f"Meddelandet är större än {MAX_SIZE // 1024**2} MB.",
    Cause.TOO_MUCH_TEXT: "Meddelandets text är för lång för att läsas.",
    Cause.TOO_MANY_ATTACHMENTS: f"Meddelandet har fler än {MAX_ATTACHMENTS} bilagor.",
    Cause.TOO_MANY_PARTS: f"Meddelandet består av fler än {MAX_PARTS} delar.",
    Cause.TOO_DEEP: "Meddelandet har för många nivåer av bifogade meddelanden eller delar.",
}


class UnreadableMessage(ParseError):  # noqa: N818 -- reads as what it is
    """A refusal. Its text is a Swedish sentence that holds none of the sender's words."""

    def __init__(self, cause: Cause) -> None:
        super().__init__(_SENTENCES[cause])
        self.cause = cause


@dataclass(frozen=True, slots=True)
class Address:
    """What a header claims; either part may be empty."""

    name: str = ""
    email: str = ""

    @property
    def plain_name(self) -> str:
        """Exchange's "Berg, Åsa" as "Åsa Berg", where the address confirms the order."""
        family, _, given = self.name.partition(", ")
        initials = unicodedata.normalize("NFKD", given).encode("ascii", "ignore").decode().lower()[:2]
        is_reversed = given.isalpha() and initials and self.email.lower().startswith(initials)
        return f"{given} {family}" if is_reversed else self.name

    def __str__(self) -> str:
        return f"{self.name} <{self.email}>" if self.name and self.email else self.name or self.email


@dataclass(frozen=True, slots=True)
class Attachment:
    """``filename`` is the sender's, on one line; clean it before it names a file."""

    filename: str
    content: bytes
    is_inline: bool = False  # a picture that the text shows


class Kind(StrEnum):
    """What a message's headers and parts say that it is."""

    LETTER = "letter"
    AUTOMATIC = "automatic"  # out of office, a receipt, or word of a delay
    BOUNCE = "bounce"
    CALENDAR_ANSWER = "calendar_answer"


@dataclass(frozen=True, slots=True)
class Failure:
    """An address, in lower case, that a server could not deliver to. ``status`` is as in RFC 3463, or empty."""

    address: str
    status: str = ""


ACCEPTED, DECLINED, TENTATIVE = "ACCEPTED", "DECLINED", "TENTATIVE"
_ANSWER_WORDS = {ACCEPTED: "Tackar ja", DECLINED: "Tackar nej", TENTATIVE: "Preliminärt ja"}


@dataclass(frozen=True, slots=True)
class Event:
    """A meeting in a calendar. Its times have a zone; whole days end with the day after the last."""

    start: date | None = None
    end: date | None = None
    place: str = ""
    uid: str = ""
    answer: str = ""
    is_cancelled: bool = False
    is_recurring: bool = False
    doubt: str = ""  # about its time

    @property
    def rows(self) -> list[tuple[str, str]]:
        when = self._format_time() + (", återkommande" if self.is_recurring and self.start else "")
        return [
            ("Inställt möte" if self.is_cancelled else "Mötets tid", when),
            ("Osäkert", self.doubt),
            ("Mötets plats", self.place),
            ("Svar på inbjudan", _ANSWER_WORDS.get(self.answer, "")),
        ]

    def _format_time(self) -> str:
        if self.start is None:
            return ""
        if not isinstance(self.start, datetime):
            has_more_days = self.end and self.end.toordinal() > self.start.toordinal() + 1
            return f"{self.start} – {self.end - timedelta(days=1)}" if self.end and has_more_days else str(self.start)
        start = format_datetime(self.start)
        if not isinstance(self.end, datetime) or self.end <= self.start:
            return start
        if clock.local_date(self.end) != clock.local_date(self.start):
            return f"{start} – {format_datetime(self.end)}"
        return f"{start}–{format_time(self.end.astimezone(clock.STOCKHOLM).time())}"


@dataclass(frozen=True, slots=True)
class Message:
    """Identifiers have their angle brackets. An encrypted message has its headers, but no text."""

    sender: Address = Address()
    to: tuple[Address, ...] = ()
    cc: tuple[Address, ...] = ()
    sent_at: datetime | None = None
    subject: str = ""
    message_id: str = ""
    in_reply_to: str = ""
    references: tuple[str, ...] = ()
    text: str = ""
    attachments: tuple[Attachment, ...] = ()
    forwarded: tuple[Message, ...] = ()  # messages that are attached
    other_versions: str = ""  # the text of the alternatives whose words differ
    plain_text: str = field(default="", compare=False)  # its text/plain parts, which keep a list's lines and tabs
    is_signed: bool = False  # the signature is not checked
    is_encrypted: bool = False
    reply_to: tuple[Address, ...] = ()
    received_at: datetime | None = None  # by the last server on its way
    event: Event | None = None
    failures: tuple[Failure, ...] = ()
    is_report: bool = False  # on the delivery or reading of another message
    is_automatic_reply: bool = False

    @property
    def kind(self) -> Kind:
        """An automatic reply that brings a file is a letter, since somebody has to look at it."""
        if self.failures:
            return Kind.BOUNCE
        if self.event and self.event.answer:
            return Kind.CALENDAR_ANSWER
        brings_more = self.forwarded or any(not file.is_inline for file in self.attachments)
        return Kind.AUTOMATIC if self.is_report or (self.is_automatic_reply and not brings_more) else Kind.LETTER

    def walk(self) -> Iterator[Message]:
        """Yield this message and every message within it."""
        yield self
        for message in self.forwarded:
            yield from message.walk()

    @property
    def files(self) -> list[Attachment]:
        """The attachments, also of forwarded messages, without empty files and logotypes. No two have one name."""
        files: dict[str, Attachment] = {}
        for attachment in (attachment for message in self.walk() for attachment in message.attachments):
            if len(attachment.content) > (_MAX_DECORATION_SIZE if attachment.is_inline else 0):
                name, number = attachment.filename, 1
                stem, extension = splitext(name)
                while name.casefold() in files:
                    number += 1
                    name = f"{stem} ({number}){extension}"
                files[name.casefold()] = replace(attachment, filename=name)
        return list(files.values())

    @property
    def small_pictures(self) -> list[Attachment]:
        """The pictures in the text that are not among the files."""
        inline = (file for message in self.walk() for file in message.attachments if file.is_inline)
        return [file for file in inline if 0 < len(file.content) <= _MAX_DECORATION_SIZE]

    @property
    def empty_filenames(self) -> list[str]:
        return [file.filename for message in self.walk() for file in message.attachments if not file.content]

    @property
    def headers(self) -> list[tuple[str, str]]:
        """The Swedish labels and values of the headers that it has."""
        rows = (
            ("Från", str(self.sender)),
            ("Till", ", ".join(map(str, self.to))),
            ("Kopia", ", ".join(map(str, self.cc))),
            ("Skickat", f"{self.sent_at.astimezone(clock.STOCKHOLM):%Y-%m-%d %H:%M}" if self.sent_at else ""),
            ("Ämne", self.subject),
            *(self.event.rows if self.event else ()),
        )
        return [(label, value) for label, value in rows if value]

    @property
    def full_text(self) -> str:
        """All words outside the attachments' contents, for searching and screening."""
        pieces = []
        for message in self.walk():
            pieces += [f"{label}: {value}" for label, value in message.headers]
            pieces += [message.text, *(f"Bilaga: {attachment.filename}" for attachment in message.attachments)]
        pieces += [message.other_versions for message in self.walk()]
        return "\n".join(filter(None, pieces))


def hash_message_id(identifier: str) -> str | None:
    """Return what is stored of a Message-ID, which may hold a name."""
    return hashlib.sha256(identifier.encode(errors="backslashreplace")).hexdigest() if identifier else None


class Budget:
    """What is left of the limits, shared by a message and all messages within it."""

    def __init__(self) -> None:
        self._left = {
            "attachments": MAX_ATTACHMENTS,
            "parts": MAX_PARTS,
            "lines": MAX_LINES,
            "text": MAX_TEXT_SIZE,
            "bytes": (MAX_FORWARDS + 1) * MAX_SIZE,
        }

    def spend_attachment(self) -> None:
        self._spend("attachments", 1, Cause.TOO_MANY_ATTACHMENTS)

    def spend_part(self) -> None:
        self._spend("parts", 1, Cause.TOO_MANY_PARTS)

    def spend_lines(self, count: int) -> None:
        self._spend("lines", count, Cause.TOO_MUCH_TEXT)

    def spend_text(self, size: int) -> None:
        self._spend("text", size, Cause.TOO_MUCH_TEXT)

    def spend_bytes(self, size: int) -> None:
        self._spend("bytes", size, Cause.TOO_LARGE)

    def _spend(self, name: str, amount: int, cause: Cause) -> None:
        self._left[name] -= amount
        if self._left[name] < 0:
            raise UnreadableMessage(cause)
