"""The plain text of an e-mail body in HTML or RTF."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, replace

from lxml import etree

from app.kernel.text.emails.decoding import decode
from app.kernel.text.emails.message import Cause, UnreadableMessage

_MAX_DEPTH = 1000  # open elements; the parser searches them all for each stray end tag
_CHUNK_SIZE = 32 * 1024  # bytes; the parser is stopped only between chunks
_UNSEEN_TAGS = {"script", "style", "title", "template", "xml"}
_LINE_TAGS = {"div", "li", "tr", "dt", "dd", "hr", "section", "article", "header", "footer", "address", "caption"}
_PARAGRAPH_TAGS = {"p", "table", "ul", "ol", "blockquote", "pre", "h1", "h2", "h3", "h4", "h5", "h6"}
_SPACES = re.compile(r"[ \t\r\n\f]+")


class _HtmlText:
    """A parser target that builds no tree."""

    def __init__(self) -> None:
        self._pieces: list[str] = []
        self._breaks = 0  # line breaks that are due before the next text
        self._depth = 0
        self._unseen = 0
        self._preformatted = 0
        self._link = ("", 0)  # its address, and the index of its first piece
        self._paragraph_breaks = 2

    def start(self, tag: str, attributes: Mapping[str, str]) -> None:
        self._depth += 1
        if self._depth > _MAX_DEPTH:
            raise UnreadableMessage(Cause.TOO_DEEP)
        self._unseen += tag in _UNSEEN_TAGS
        self._preformatted += tag == "pre"
        if tag == "p":  # Outlook makes a paragraph without margins of every line
            self._paragraph_breaks = 1 if attributes.get("class", "").startswith("Mso") else 2
        self._break_at(tag)
        if tag == "br":
            self._breaks += 1
        elif tag == "li":
            self.data("– ")
        elif tag in {"td", "th"}:
            self.data(" ")
        elif tag == "a":
            self._link = (attributes.get("href", ""), len(self._pieces))

    def end(self, tag: str) -> None:
        self._depth -= 1
        self._unseen -= tag in _UNSEEN_TAGS
        self._preformatted -= tag == "pre"
        self._break_at(tag)
        if tag == "a":
            address, first = self._link
            self._link = ("", 0)
            if address.startswith(("http://", "https://")):
                label = "".join(self._pieces[first:]).strip()
                if label and label.rstrip("/") not in address:
                    self.data(f" <{address}>")

    def _break_at(self, tag: str) -> None:
        if tag in _PARAGRAPH_TAGS:
            self._breaks = max(self._breaks, self._paragraph_breaks if tag == "p" else 2)
        elif tag in _LINE_TAGS:
            self._breaks = max(self._breaks, 1)

    def data(self, text: str) -> None:
        if not self._preformatted:
            text = _SPACES.sub(" ", text)
            if self._breaks or not self._pieces or self._pieces[-1].endswith(" "):
                text = text.lstrip(" ")
        if text and not self._unseen:
            self._pieces.append("\n" * self._breaks + text)
            self._breaks = 0

    def close(self) -> str:
        return "".join(self._pieces)


def html_to_text(html: str) -> str:
    """Return the text with its line breaks. A link's address follows its label."""
    target = _HtmlText()
    if html.strip():
        parser = etree.HTMLParser(target=target, encoding="utf-8", no_network=True, huge_tree=True)  # type: ignore[arg-type]
        content = html.encode("utf-8", "replace")
        for start in range(0, len(content), _CHUNK_SIZE):
            parser.feed(content[start : start + _CHUNK_SIZE])
        parser.close()
    return target.close()


_RTF_TOKEN = re.compile(
    rb"\\([a-z]{1,32})(-?\d{1,10})? ?|((?:\\'[0-9a-f]{2})+)|\\(.)|([{}])|([^\\{}\r\n]+)", re.IGNORECASE | re.DOTALL
)
_RTF_UNSEEN = {b"*", b"fonttbl", b"colortbl", b"stylesheet", b"info", b"pict", b"objdata", b"fldinst"}
_RTF_SIGNS = {
    **dict.fromkeys((b"par", b"line", b"row", b"sect", b"page", b"\n", b"\r"), "\n"),
    **dict.fromkeys((b"tab", b"cell"), "\t"),
    **dict.fromkeys((b"lquote", b"rquote"), "’"),
    **dict.fromkeys((b"ldblquote", b"rdblquote"), "”"),
    **{sign.encode(): sign for sign in "\\{}"},
    b"endash": "–",
    b"emdash": "—",
    b"bullet": "•",
    b"~": "\u00a0",
    b"_": "-",
}


@dataclass(frozen=True, slots=True)
class _RtfGroup:
    is_unseen: bool = False
    fallback_length: int = 1  # characters that follow each \u for readers without Unicode


def rtf_to_text(rtf: bytes) -> str:
    """Return the text in one pass. RTF that wraps HTML keeps the tags in unseen groups, so it reads the same way."""
    declared = re.search(rb"\\ansicpg(\d{1,5})", rtf[:200])
    charset = f"cp{int(declared[1])}" if declared else ""
    groups = [_RtfGroup()]
    pieces = []
    skip = 0
    for token in _RTF_TOKEN.finditer(rtf):
        word, number, escaped, sign, brace, plain = token.groups()
        text = ""
        if brace == b"{":
            groups.append(groups[-1])
        elif brace and len(groups) > 1:
            groups.pop()
        elif (word or sign) in _RTF_UNSEEN:
            groups[-1] = replace(groups[-1], is_unseen=True)
        elif word == b"uc":
            groups[-1] = replace(groups[-1], fallback_length=max(0, int(number or 1)))
        elif word == b"u" and number:
            text = chr(int(number) % 0x10000)
        elif content := plain or (escaped and bytes.fromhex(escaped.replace(b"\\'", b"").decode())):
            text = decode(content[skip:], charset)
        else:
            text = _RTF_SIGNS.get(word or sign, "")
        skip = groups[-1].fallback_length if word == b"u" else 0
        if not groups[-1].is_unseen:
            pieces.append(text)
    return "".join(pieces).encode("utf-16", "surrogatepass").decode("utf-16", "replace")  # joins surrogate pairs
