"""The plain text of an e-mail body in HTML or RTF."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from itertools import pairwise
from string import ascii_lowercase

from lxml import etree

from app.kernel.text.emails.decoding import decode
from app.kernel.text.emails.message import Cause, UnreadableMessage

_MAX_DEPTH = 1000  # open elements; the parser searches them all for each stray end tag
_CHUNK_SIZE = 32 * 1024  # bytes; the parser is stopped only between chunks
_UNSEEN_TAGS = {"script", "style", "title", "template", "xml"}
_LINE_TAGS = {"div", "li", "tr", "dt", "dd", "hr", "section", "article", "header", "footer", "address", "caption"}
_PARAGRAPH_TAGS = {"p", "table", "ul", "ol", "blockquote", "pre", "h1", "h2", "h3", "h4", "h5", "h6"}
_SPACES = re.compile(r"[ \t\r\n\f]+")
_STRUCK_TAGS = {"s", "strike", "del"}
_MAX_QUOTE_MARKS, _MAX_SPAN = 5, 20  # or a short message could give a huge text


@dataclass(slots=True)
class _Piece:
    text: str
    breaks: int  # line breaks before it
    quote_depth: int


@dataclass(slots=True)
class _List:
    style: str  # "1", "a" or "A"; empty for bullets
    number: int = 1

    def take_marker(self, attributes: Mapping[str, str]) -> str:
        number = _read_number(attributes, "value", self.number)
        self.number = number + 1
        if self.style in {"a", "A"} and 0 < number <= len(ascii_lowercase):
            return f"{chr(ord(self.style) + number - 1)}. "
        return f"{number}. " if self.style else "– "


@dataclass(slots=True)
class _Table:
    """Where the columns of the open row begin among the pieces. A column that a cell spans is empty."""

    starts: list[int] = field(default_factory=list)
    row: int = 0
    spanned_until: dict[int, int] = field(default_factory=dict)  # the first free row, by column
    has_inner_table: bool = False  # in the open row

    def add_cell(self, start: int, attributes: Mapping[str, str]) -> None:
        while self.spanned_until.get(len(self.starts), 0) > self.row:
            self.starts.append(start)
        if len(self.starts) < _MAX_SPAN:
            self.spanned_until[len(self.starts)] = self.row + _read_number(attributes, "rowspan", 1)
        self.starts.append(start)


def _read_number(attributes: Mapping[str, str], name: str, default: int) -> int:
    value = attributes.get(name, "").strip()
    return int(value) if re.fullmatch(r"[0-9]{1,6}", value) else default


class _HtmlText:
    """A parser target that builds no tree. It writes out the markup that has a meaning."""

    def __init__(self) -> None:
        self._pieces: list[_Piece] = []
        self._breaks = 0  # line breaks that are due before the next text
        self._marker = ""  # of a list's item, due before the next text
        self._open: list[Mapping[str, str]] = []  # the attributes of the open elements
        self._unseen = 0
        self._preformatted = 0
        self._quote_depth = 0
        self._struck_depth = 0  # of the outermost element that is struck out
        self._has_struck_text = False
        self._lists = [_List("")]
        self._tables = [_Table()]
        self._link = ("", 0)  # its address, and the index of its first piece
        self._paragraph_breaks = 2

    def start(self, tag: str, attributes: Mapping[str, str]) -> None:
        self._open.append(attributes)
        if len(self._open) > _MAX_DEPTH:
            raise UnreadableMessage(Cause.TOO_DEEP)
        self._count(tag, 1)
        if tag in _STRUCK_TAGS or "line-through" in attributes.get("style", "").lower():
            self._struck_depth = self._struck_depth or len(self._open)
        if tag == "p":  # Outlook makes a paragraph without margins of every line
            self._paragraph_breaks = 1 if attributes.get("class", "").startswith("Mso") else 2
        self._break_at(tag)
        if tag == "br":
            self._breaks += 1
        elif tag in {"ul", "ol"}:
            style = (attributes.get("type") or "1") if tag == "ol" else ""
            self._lists.append(_List(style, _read_number(attributes, "start", 1)))
        elif tag == "li":
            self._marker = self._lists[-1].take_marker(attributes)
        elif tag == "table":
            self._tables[-1].has_inner_table = True
            self._tables.append(_Table())
        elif tag in {"td", "th"}:
            self._breaks = max(self._breaks, 1)
            self._tables[-1].add_cell(len(self._pieces), attributes)
        elif tag == "a":
            self._link = (attributes.get("href", ""), len(self._pieces))

    def end(self, tag: str) -> None:
        if len(self._open) == self._struck_depth:
            if self._has_struck_text:
                text = self._pieces[-1].text
                self._pieces[-1].text = f"{text.rstrip()}]{text[len(text.rstrip()) :]}"
            self._struck_depth, self._has_struck_text = 0, False
        attributes = self._open.pop()
        self._count(tag, -1)
        self._break_at(tag)
        if tag in {"ul", "ol"}:
            self._lists.pop()
        elif tag == "li":
            self._marker = ""
        elif tag in {"td", "th"}:
            table = self._tables[-1]
            width = min(_read_number(attributes, "colspan", 1), _MAX_SPAN - len(table.starts))
            for _ in range(width - 1):
                table.add_cell(len(self._pieces), attributes)
        elif tag == "tr":
            self._end_row(self._tables[-1])
        elif tag == "table":
            self._end_row(self._tables.pop())
        elif tag == "a":
            self._end_link()

    def _count(self, tag: str, step: int) -> None:
        self._unseen += step * (tag in _UNSEEN_TAGS)
        self._preformatted += step * (tag == "pre")
        self._quote_depth += step * (tag == "blockquote")

    def _end_link(self) -> None:
        address, first = self._link
        self._link = ("", 0)
        if address.startswith(("http://", "https://")):
            label = "".join(piece.text for piece in self._pieces[first:]).strip()
            if label and label.rstrip("/") not in address:
                self.data(f" <{address}>")

    def _end_row(self, table: _Table) -> None:
        """Put a row's cells on one line, unless the row is only a frame around a table or some paragraphs."""
        starts, is_frame = table.starts, table.has_inner_table
        table.starts, table.has_inner_table = [], False
        table.row += 1
        if is_frame or not starts[1:]:
            return
        texts = (_join(self._pieces[a:b], self._quote_depth) for a, b in pairwise([*starts, len(self._pieces)]))
        cells = [[line.strip() for line in text.split("\n") if line.strip()] for text in texts]
        filled = [lines for lines in cells if lines]
        if filled[1:] or (filled and not filled[0][1:]):
            line = " | ".join(" / ".join(lines) for lines in cells)
            breaks = 1 if table.row > 1 else 2
            self._pieces[starts[0] :] = [_Piece(_SPACES.sub(" ", line).strip(), breaks, self._quote_depth)]
            self._breaks = 1

    def _break_at(self, tag: str) -> None:
        if tag in _PARAGRAPH_TAGS:
            self._breaks = max(self._breaks, self._paragraph_breaks if tag == "p" else 2)
        elif tag in _LINE_TAGS:
            self._breaks = max(self._breaks, 1)

    def data(self, text: str) -> None:
        if not self._preformatted:
            text = _SPACES.sub(" ", text)
            if self._breaks or not self._pieces or self._pieces[-1].text.endswith(" "):
                text = text.lstrip(" ")
        if not text or self._unseen:
            return
        if self._struck_depth and not self._has_struck_text and text.strip():
            text, self._has_struck_text = f"[överstruket: {text.lstrip()}", True
        self._pieces.append(_Piece(self._marker + text, self._breaks, self._quote_depth))
        self._breaks, self._marker = 0, ""

    def close(self) -> str:
        return _join(self._pieces)


def _join(pieces: list[_Piece], outer_quote_depth: int = 0) -> str:
    texts = []
    for piece in pieces:
        marks = "> " * min(piece.quote_depth - outer_quote_depth, _MAX_QUOTE_MARKS)
        texts += ["\n" * piece.breaks, marks if piece.breaks else "", piece.text.replace("\n", f"\n{marks}")]
    return "".join(texts)


def html_to_text(html: str) -> str:
    """Return the text with its lines, columns, numbers, quotations and deletions. A link's address follows it."""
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
    charset = f"cp{int(declared[1])}" if declared else "cp1252"  # RTF's default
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
