"""Recognises personal links (URLs with a secret key) in text, however mail software has wrapped or escaped them.

The text is decoded in every plausible way: as HTML, RTF, iCalendar and UTF-7, and as links rewritten by a security
gateway. From each reading, all characters that cannot occur in a link's path are removed, which rejoins a link that was
broken across lines. The result is searched for each kind of link's path, followed by a key of the right length.
"""

import binascii
import html
import re
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from urllib.parse import unquote

from app.kernel.core.limits import DAY, Limit

NEW_LINKS = Limit("new_link", 3, DAY, "Flera nya länkar har redan skickats i dag.")
SENTENCES = {"personal_link.lapsed": "Det går inte att skicka någon ny länk härifrån."}

_ARGUMENT = re.compile(r"<[^<>]+>")  # in a Flask URL rule, such as <token>
_TAG = re.compile(r"<[^<>]{1,2000}>")
_RTF_WORD = re.compile(r"\\'([0-9a-fA-F]{2})|\\(?:[a-z]{1,32}-?\d{0,10} ?)")  # a hex escape or a control word
_UTF7_SIGNS = re.compile(r"\+A[A-Za-z0-9+/]{2,10}-")  # punctuation as UTF-7 encodes it
_PROOFPOINT = re.compile(r"https?-3A__[\w.-]+", re.ASCII)  # this gateway writes "/" as "_" and "%" as "-"
_BASE64_URL = re.compile(r"aHR0c[\w+/-]+", re.ASCII)  # aHR0c is how "http" begins in base64
_MAX_ESCAPES = 4  # a link that is forwarded through several gateways is escaped by each
_ALPHABET = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-/"
_OUTSIDE_ALPHABET = bytes(set(range(256)) - set(_ALPHABET))
_GAPS = bytes([*range(33), *b">|"])  # whitespace, control characters, and the marks that quote a line in a reply


@dataclass(frozen=True, slots=True)
class LinkShape:
    """The URL rule of a link up to and including its secret, and the length of the secret's key."""

    rule: str
    key_length: int = 43  # 32 random bytes in base64url

    @property
    def argument(self) -> str:
        return str(_ARGUMENT.findall(self.rule)[-1].strip("<>"))

    @property
    def path_pattern(self) -> str:
        """A regular expression for the path before the secret. Any earlier argument is a number."""
        *fixed_parts, _ = _ARGUMENT.split(self.rule)
        return r"\d+".join(map(re.escape, fixed_parts))

    @property
    def pattern(self) -> str:
        """A regular expression for the path. A lookahead captures the key, so a cut-off one cannot hide a next link."""
        return rf"{self.path_pattern}(?=([A-Za-z0-9_-]{{{self.key_length}}}))"


def has_link(url: str, shapes: tuple[LinkShape, ...]) -> bool:
    """Return whether a URL is a personal link, even a mistyped one, or carries one in its query."""
    return bool(_compile_paths(shapes).search(unquote(url)))


@cache
def _compile_paths(shapes: tuple[LinkShape, ...]) -> re.Pattern[str]:
    paths = "|".join(shape.path_pattern for shape in shapes)
    return re.compile(f"(^|=)({paths})", re.IGNORECASE)


def get_key(token: str) -> str:
    """Return the secret key in a token. A summons' token also has a signature, after a full stop."""
    return token.partition(".")[0]


def find_keys(text: bytes, shapes: Collection[LinkShape]) -> set[str]:
    """Return the keys of what looks like personal links, in any character set that contains ASCII or in UTF-16."""
    keys: set[str] = set()
    for reading in _iter_readings(text.replace(b"\0", b"").decode("ascii", "ignore")):
        bare = _remove(reading, _OUTSIDE_ALPHABET)
        for shape in shapes:
            keys.update(re.findall(shape.pattern, bare))
    return keys


def _remove(text: str, characters: bytes) -> str:
    return text.encode("ascii", "ignore").translate(None, characters).decode()


def _iter_readings(text: str) -> Iterator[str]:
    """Yield the text with and without its markup, since a link may stand in a tag or be divided by one."""
    versions = {text, _TAG.sub("", text), _UTF7_SIGNS.sub(_decode_utf7, text)}
    if "\\" in text:
        versions.add(text.replace("\n ", "").replace("\\n", ""))  # iCalendar
        versions.add(_RTF_WORD.sub(_decode_rtf_word, _TAG.sub("", text)))
    for version in versions:
        reading = _unescape(version)
        yield reading
        for link in _PROOFPOINT.findall(reading):
            yield unquote(link.replace("_", "/").replace("-", "%"))
        for link in _BASE64_URL.findall(reading):
            encoded = link.replace("-", "+").replace("_", "/")
            with suppress(binascii.Error):  # "A==" makes the length decodable, wherever the link was cut off
                yield _unescape(binascii.a2b_base64(encoded + "A==").decode("ascii", "ignore"))


def _unescape(text: str) -> str:
    """Join the lines, and decode HTML entities and percent escapes, repeatedly."""
    text = _remove(text, _GAPS)
    for _ in range(_MAX_ESCAPES):
        plainer = _remove(unquote(_decode_entities(text)), _GAPS)
        if plainer == text:
            break
        text = plainer
    return text


def _decode_entities(text: str) -> str:
    try:
        return html.unescape(text)
    except ValueError:  # a number with thousands of digits
        return text


def _decode_utf7(match: re.Match[str]) -> str:
    return match[0].encode().decode("utf-7", "ignore")


def _decode_rtf_word(match: re.Match[str]) -> str:
    return chr(int(match[1], 16)) if match[1] else ""
