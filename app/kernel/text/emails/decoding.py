"""Turn an e-mail's bytes into text, whatever character set they claim to have."""

import binascii
import codecs
import re
from datetime import UTC, datetime
from email.utils import parsedate_to_datetime

from app.kernel.core import clock
from app.kernel.text import charsets, cleaning
from app.kernel.text.emails.message import Address

_MAX_LINE_LENGTH = 1000  # characters of a subject, a name or an address
_YEARS = range(1980, 2200)
_SEVEN_BIT_OR_WIDE = re.compile(r"utf-(7|16|32)|iso2022")
# Python has codecs that are no character sets, such as punycode. Latin-1 is read as its superset Windows-1252.
_CHARACTER_SETS = re.compile(r"iso8859-|cp\d|mac-|koi8|gb|big5|euc|shift_jis|tis")
_STRAY_BYTE = re.compile("[\udc80-\udcff]")
_ENCODED_WORD = re.compile(rb"=\?([^?\s*]{1,40})(?:\*[\w-]{1,20})?\?([bq])\?([^?]*)\?=", re.IGNORECASE)
_ADDRESS_TOKEN = re.compile(rb'"(?:[^"\\]|\\.){0,500}"|<[^<>]*>|=\?[^?\s]+\?[bBqQ]\?[^?]*\?=|.', re.DOTALL)
_ANGLE_ADDRESS = re.compile(rb"<([^<>]*)>")
_BARE_ADDRESS = re.compile(rb"(?<![^\s():])[^\s():@]+@[^\s()]+")
_IDENTIFIER = re.compile(r"<[!-;=?-~]{1,500}>")
_BLANK_LINES = re.compile(r"\n{3,}")
_DIRECTION_ISOLATES = dict.fromkeys(range(0x2066, 0x206A))


def decode(content: bytes, charset: str = "") -> str:
    """Decode by the declared character set, unless there is none or the bytes show that it is wrong."""
    try:
        name = codecs.lookup(charset).name
    except LookupError, ValueError:
        name = ""
    if _SEVEN_BIT_OR_WIDE.match(name):
        return content.decode(name, "replace")
    if content.isascii():  # as most headers are
        return content.decode()
    if name == "utf-8" and not content.decode("utf-8", "ignore").isascii():  # a gateway may add a footer of its own
        text = content.decode("utf-8-sig", "surrogateescape")
        return _STRAY_BYTE.sub(lambda stray: bytes([ord(stray[0]) & 0xFF]).decode("cp1252", "replace"), text)
    encoding = charsets.detect_encoding(content)
    if _CHARACTER_SETS.match(name) and not encoding.startswith("utf-8"):  # other text is UTF-8 only by rare chance
        encoding = "cp1252" if name == "iso8859-1" else name
    return content.decode(encoding, "replace")


def clean_body(text: str) -> str:
    lines = cleaning.clean_text(cleaning.remove_unprintable(text.translate(_DIRECTION_ISOLATES))).split("\n")
    return _BLANK_LINES.sub("\n\n", "\n".join(line.rstrip() for line in lines))


def clean_line(text: str) -> str:
    return " ".join(clean_body(text[: 4 * _MAX_LINE_LENGTH]).split())[:_MAX_LINE_LENGTH]


def decode_header(raw: bytes) -> str:
    """Decode encoded words (RFC 2047) and raw bytes. A letter may be divided between two words."""
    runs: list[tuple[str, bytearray]] = []
    position = 0
    for word in _ENCODED_WORD.finditer(raw):
        between = raw[position : word.start()]
        if between.strip() or not runs:
            runs.append(("", bytearray(between)))
        charset = word[1].decode("ascii", "replace").lower()
        if runs[-1][0] != charset:
            runs.append((charset, bytearray()))
        runs[-1][1].extend(_decode_word(word[2].lower(), word[3]))
        position = word.end()
    runs.append(("", bytearray(raw[position:])))
    return clean_line("".join(decode(bytes(content), charset) for charset, content in runs))


def _decode_word(encoding: bytes, encoded: bytes) -> bytes:
    try:
        return binascii.a2b_qp(encoded, header=True) if encoding == b"q" else binascii.a2b_base64(encoded + b"==")
    except binascii.Error:
        return encoded


def parse_addresses(raw: bytes) -> tuple[Address, ...]:
    """Parse a list of addresses. An unquoted "Berg, Åsa <…>" is one address, where the standard library sees two."""
    entries: list[list[bytes]] = [[]]
    has_address = False
    for token in _ADDRESS_TOKEN.findall(raw):
        if token in {b",", b";"} and (has_address or not entries[-1]):
            entries.append([])
            has_address = False
        else:
            entries[-1].append(token)
            has_address = has_address or token == b"@" or token.startswith(b"<")
    addresses = (_parse_address(b"".join(tokens)) for tokens in entries)
    return tuple(address for address in addresses if str(address))


def _parse_address(raw: bytes) -> Address:
    matches = list(_ANGLE_ADDRESS.finditer(raw)) or list(_BARE_ADDRESS.finditer(raw))
    if not matches:
        is_empty_group = raw.rstrip(b"; ").endswith(b":")
        return Address("" if is_empty_group else decode_header(raw).strip('" '))
    match = matches[-1]
    name = decode_header(raw[: match.start()]) or decode_header(raw[match.end() :]).strip("()")
    return build_address(re.sub(r'\\(.)|"', r"\1", name), decode(match[0].strip(b"<>")))


def build_address(name: str, email: str) -> Address:
    name = clean_line(name).strip("' ")
    email = clean_line(email)
    return Address("" if name.lower() == email.lower() else name, email)


def parse_identifiers(text: str) -> tuple[str, ...]:
    return tuple(_IDENTIFIER.findall(text))


def parse_date(text: str) -> datetime | None:
    """Parse a Date header to UTC; a time without a zone is taken as Swedish."""
    try:
        sent_at = parsedate_to_datetime(text)
    except ValueError, OverflowError, TypeError, IndexError:
        return None
    zone = sent_at.tzinfo or (UTC if "-0000" in text else clock.STOCKHOLM)
    return sent_at.replace(tzinfo=zone).astimezone(UTC) if sent_at.year in _YEARS else None
