"""Read a message that Outlook has saved ([MS-OXMSG]): properties in the streams of a compound file."""

import struct
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from io import BytesIO
from typing import Any
from uuid import UUID

import compressed_rtf
import olefile

from app.kernel.text.emails import decoding, mime
from app.kernel.text.emails.markup import rtf_to_text
from app.kernel.text.emails.message import (
    ACCEPTED,
    DECLINED,
    MAX_SIZE,
    TENTATIVE,
    Address,
    Budget,
    Cause,
    Event,
    Failure,
    Message,
    UnreadableMessage,
)

_MAX_ENTRIES = 30_000  # in the file's directory; a recipient or an attachment has about twenty
_MAX_RTF_SIZE = 512 * 1024  # bytes, compressed; unpacked it can be eight times as large
_SECTOR_SIZES = (512, 4096)
_PROPERTIES = "__properties_version1.0"
_EMBEDDED_MESSAGE = "__substg1.0_3701000d"
# The bytes before the properties, by the kind of storage.
_TOP_HEADER, _EMBEDDED_HEADER, _CHILD_HEADER = 32, 24, 8
_FILETIME_EPOCH = datetime(1601, 1, 1, tzinfo=UTC)
_FILETIME_RANGE = range(119 * 10**15, 189 * 10**15)  # about 1980 to 2200

# Property ids, from [MS-OXPROPS].
_MESSAGE_CLASS, _SUBJECT, _TRANSPORT_HEADERS = 0x001A, 0x0037, 0x007D
_SUBMIT_TIME, _DELIVERY_TIME = 0x0039, 0x0E06
_SENDER_NAMES, _SENDER_ADDRESSES = (0x0042, 0x0C1A), (0x5D02, 0x0065, 0x5D01, 0x0C1F)
_MESSAGE_ID, _REFERENCES, _IN_REPLY_TO = 0x1035, 0x1039, 0x1042
_BODY, _RTF, _HTML = 0x1000, 0x1009, 0x1013
_INTERNET_CODE_PAGE, _MESSAGE_CODE_PAGE = 0x3FDE, 0x3FFD
_RECIPIENT_TYPE, _DISPLAY_NAME, _RECIPIENT_ADDRESSES = 0x0C15, 0x3001, (0x39FE, 0x3003)
_TO, _CC = 1, 2
_ATTACHMENT_DATA, _ATTACHMENT_NAMES, _ATTACHMENT_FLAGS = 0x3701, (0x3707, 0x3704, _DISPLAY_NAME), 0x3714
_SHOWN_IN_HTML = 4
_CREATOR_NAME, _CREATOR_ADDRESS = 0x3FF8, 0x5D0A
_START, _END = 0x0060, 0x0061

# A meeting's properties have names, which each file maps to ids of its own.
_NAME_MAP = "__nameid_version1.0"
_NAME_SETS, _NAME_ENTRIES = 0x0002, 0x0003
_FIRST_LISTED_SET, _FIRST_NAMED_ID = 3, 0x8000
_APPOINTMENT_SET = UUID("00062002-0000-0000-c000-000000000046").bytes_le
_NAMED_PLACE, _NAMED_START, _NAMED_END, _NAMED_RECURRING = 0x8208, 0x820D, 0x820E, 0x8223
_ANSWERS = {"pos": ACCEPTED, "neg": DECLINED, "tent": TENTATIVE}  # by the end of the message's class


def _check_header(content: bytes) -> None:
    sector_size = 1 << struct.unpack_from("<H", content, 30)[0]
    (fat_sectors,) = struct.unpack_from("<I", content, 44)
    mini_fat_sectors, _, difat_sectors = struct.unpack_from("<III", content, 64)
    sectors = len(content) // sector_size
    if sector_size not in _SECTOR_SIZES or fat_sectors > sectors // 64 + 16:
        raise UnreadableMessage(Cause.BROKEN)
    if max(mini_fat_sectors, difat_sectors) > sectors:
        raise UnreadableMessage(Cause.BROKEN)


class _CompoundFile(olefile.OleFileIO):  # type: ignore[misc]
    """olefile trusts the sizes that a file states, and its search for duplicate streams is quadratic."""

    def __init__(self, content: bytes) -> None:
        self.entries_seen = 0
        super().__init__(BytesIO(content))
        self.bytes_left = 2 * len(content)  # streams may share their sectors
        if self.root.size > len(content):
            raise UnreadableMessage(Cause.BROKEN)

    def _check_duplicate_stream(self, *_args: Any, **_kwargs: Any) -> None:
        self.entries_seen += 1
        if self.entries_seen > _MAX_ENTRIES:
            raise UnreadableMessage(Cause.TOO_MANY_PARTS)

    def read_entry(self, entry: Any) -> bytes:
        self.bytes_left -= entry.size
        if self.bytes_left < 0 or entry.size > MAX_SIZE:
            raise UnreadableMessage(Cause.BROKEN)
        content: bytes = self._open(entry.isectStart, entry.size).read() if entry.size else b""
        if len(content) != entry.size:
            raise UnreadableMessage(Cause.BROKEN)
        return content


class _Storage:
    """The properties of a message, a recipient or an attachment."""

    def __init__(self, file: _CompoundFile, entry: Any, header_size: int, charset: str = "") -> None:
        self._file = file
        self._children = entry.kids_dict
        table = self._read(_PROPERTIES)[header_size:]
        rows = struct.iter_unpack("<HHIQ", table[: len(table) // 16 * 16])
        self._numbers = {property_id: value for _, property_id, _, value in rows}
        self.charset = self.get_charset(_MESSAGE_CODE_PAGE) or charset

    def _read(self, name: str) -> bytes:
        return self._file.read_entry(self._children[name]) if name in self._children else b""

    def get_number(self, property_id: int) -> int:
        return int(self._numbers.get(property_id, 0) & 0xFFFFFFFF)

    def get_charset(self, property_id: int) -> str:
        code_page = self.get_number(property_id)
        return f"cp{code_page}" if code_page else ""

    def get_time(self, property_id: int) -> datetime | None:
        ticks = self._numbers.get(property_id, 0)
        return _FILETIME_EPOCH + timedelta(seconds=ticks // 10**7) if ticks in _FILETIME_RANGE else None

    def get_bytes(self, property_id: int) -> bytes:
        return self._read(f"__substg1.0_{property_id:04x}0102")

    def get_text(self, property_id: int) -> str:
        name = f"__substg1.0_{property_id:04x}"
        text = self._read(f"{name}001f").decode("utf-16-le", "replace")
        return (text or decoding.decode(self._read(f"{name}001e"), self.charset)).rstrip("\0")

    def get_line(self, *property_ids: int) -> str:
        """Return the first of these properties that has a value."""
        return decoding.clean_line(next(filter(None, map(self.get_text, property_ids)), ""))

    def get_address(self, names: tuple[int, ...], addresses: tuple[int, ...]) -> Address:
        """Within one organisation Exchange has addresses of its own, without "@"; they are left out."""
        email = next((text for text in map(self.get_line, addresses) if "@" in text), "")
        return decoding.build_address(self.get_line(*names), email)

    def list_children(self, prefix: str) -> Iterator[_Storage]:
        for name in sorted(self._children):
            if name.startswith(prefix):
                yield _Storage(self._file, self._children[name], _CHILD_HEADER, self.charset)

    def map_appointment_ids(self) -> dict[int, int]:
        """Return the ids that the file has given to a meeting's properties, by their names."""
        if _NAME_MAP not in self._file.root.kids_dict:
            return {}
        names = _Storage(self._file, self._file.root.kids_dict[_NAME_MAP], 0)
        position = names.get_bytes(_NAME_SETS).find(_APPOINTMENT_SET)
        entries = names.get_bytes(_NAME_ENTRIES) if position >= 0 else b""
        numbered_in_set = (_FIRST_LISTED_SET + position // 16) << 1
        rows = struct.iter_unpack("<IHH", entries[: len(entries) // 8 * 8])
        return {name: _FIRST_NAMED_ID + index for name, kind, index in rows if kind == numbered_in_set}

    def find_embedded_message(self) -> _Storage | None:
        entry = self._children.get(_EMBEDDED_MESSAGE)
        if entry is None or _PROPERTIES not in entry.kids_dict:  # or an OLE object, such as a pasted picture
            return None
        return _Storage(self._file, entry, _EMBEDDED_HEADER, self.charset)


def read(content: bytes, build_body: Callable[[int], mime.Body], level: int) -> Message:
    """``build_body`` gives the collector for a message at a level of forwarding."""
    _check_header(content)
    with _CompoundFile(content) as file:
        if _PROPERTIES not in file.root.kids_dict:
            raise UnreadableMessage(Cause.NOT_A_MESSAGE)
        return _read_message(_Storage(file, file.root, _TOP_HEADER), build_body, level)


def _read_message(storage: _Storage, build_body: Callable[[int], mime.Body], level: int) -> Message:
    body = build_body(level)
    message_class = storage.get_line(_MESSAGE_CLASS).lower()
    attachments = storage.list_children("__attach_version1.0_")
    if ".smime" in message_class and (wrapper := next(attachments, None)):  # it holds the whole body ([MS-OXOSMIME])
        content = wrapper.get_bytes(_ATTACHMENT_DATA)
        if message_class.endswith(".multipartsigned"):
            body.add_part(mime.parse(content, body.budget))
        else:
            body.add_pkcs7(content)
    else:
        _add_text(storage, body)
    for attachment in attachments:
        if embedded := attachment.find_embedded_message():
            body.budget.spend_attachment()
            body.forwarded.append(_read_message(embedded, build_body, level + 1))
        else:
            is_inline = bool(attachment.get_number(_ATTACHMENT_FLAGS) & _SHOWN_IN_HTML)
            filename = attachment.get_line(*_ATTACHMENT_NAMES) or "bilaga"
            body.add_file(filename, attachment.get_bytes(_ATTACHMENT_DATA), is_inline=is_inline)
    return body.complete(_read_headers(storage, body.budget, message_class))


def _add_text(storage: _Storage, body: mime.Body) -> None:
    first = len(body.texts)
    if (text := storage.get_text(_BODY)).strip():
        body.budget.spend_text(len(text))
        body.texts.append(text)
    if html := storage.get_bytes(_HTML) or storage.get_text(_HTML).encode():
        body.add_html(html, storage.get_charset(_INTERNET_CODE_PAGE))
    elif not text.strip() and (packed := storage.get_bytes(_RTF)):
        if len(packed) > _MAX_RTF_SIZE:
            raise UnreadableMessage(Cause.TOO_MUCH_TEXT)
        rtf = compressed_rtf.decompress(packed)
        body.budget.spend_text(len(rtf))
        body.texts.append(rtf_to_text(rtf))
    body.choose_version(first)


def _read_event(storage: _Storage, message_class: str) -> Event | None:
    if not message_class.startswith(("ipm.appointment", "ipm.schedule.meeting")):
        return None
    ids = storage.map_appointment_ids()
    return Event(
        start=storage.get_time(ids.get(_NAMED_START, 0)) or storage.get_time(_START),
        end=storage.get_time(ids.get(_NAMED_END, 0)) or storage.get_time(_END),
        place=storage.get_line(ids.get(_NAMED_PLACE, 0)),
        answer=_ANSWERS.get(message_class.rpartition(".")[2], ""),
        is_cancelled=message_class.endswith(".canceled"),
        is_recurring=bool(storage.get_number(ids.get(_NAMED_RECURRING, 0)) & 1),
    )


def _read_sender(storage: _Storage, arrived: Message) -> Address:
    """A message that never left Exchange may have its sender's address only as that of its creator."""
    sender = storage.get_address(_SENDER_NAMES, _SENDER_ADDRESSES)
    creator = storage.get_address((_CREATOR_NAME,), (_CREATOR_ADDRESS,))
    own_address = creator.email if creator.name in {"", sender.name} else ""
    return Address(sender.name or arrived.sender.name, sender.email or arrived.sender.email or own_address)


def _read_headers(storage: _Storage, budget: Budget, message_class: str) -> Message:
    """Read the properties; the headers that the message arrived with fill what they lack."""
    arrived = mime.read_headers(mime.parse(storage.get_text(_TRANSPORT_HEADERS).encode(), budget))
    recipients = [
        (recipient.get_number(_RECIPIENT_TYPE) & 0xF, recipient.get_address((_DISPLAY_NAME,), _RECIPIENT_ADDRESSES))
        for recipient in storage.list_children("__recip_version1.0_")
    ]
    is_bounce = message_class.endswith(".ndr")  # its recipients are those that were not reached
    failures = tuple(Failure(address.email.lower()) for _, address in recipients if is_bounce and address.email)
    return Message(
        sender=_read_sender(storage, arrived),
        to=tuple(address for kind, address in recipients if kind == _TO) or arrived.to,
        cc=tuple(address for kind, address in recipients if kind == _CC) or arrived.cc,
        sent_at=storage.get_time(_SUBMIT_TIME) or arrived.sent_at or storage.get_time(_DELIVERY_TIME),
        subject=storage.get_line(_SUBJECT) or arrived.subject,
        message_id=next(iter(decoding.parse_identifiers(storage.get_line(_MESSAGE_ID))), arrived.message_id),
        in_reply_to=next(iter(decoding.parse_identifiers(storage.get_line(_IN_REPLY_TO))), arrived.in_reply_to),
        references=decoding.parse_identifiers(storage.get_text(_REFERENCES)) or arrived.references,
        reply_to=arrived.reply_to,
        received_at=arrived.received_at or storage.get_time(_DELIVERY_TIME),
        event=_read_event(storage, message_class),
        failures=failures or arrived.failures,
        is_report=message_class.startswith("report.") and not is_bounce,
        is_automatic_reply=arrived.is_automatic_reply or ".rules.ooftemplate" in message_class,
    )
