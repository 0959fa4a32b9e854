"""Adapt the HTML of a document that Klubba has generated, for embedding among a meeting's annexes. Pure."""

import re
from itertools import count

# Regular expressions are enough, since the markup is Klubba's own and everything typed in it is escaped.
_HEADING = re.compile(r"(</?h)([1-6])\b")
_ID = re.compile(r'(\s(?:id="|aria-labelledby="|href="#))')
_LINK_WITHIN_KLUBBA = re.compile(r'<a href="/[^>]*>(.*?)</a>', re.DOTALL)
_TABLE = re.compile(r"<table\b.*?</table>", re.DOTALL)
_CAPTION = re.compile(r"<caption[^>]*>([^<]*)")
_CELL = re.compile(r"<t[hd]\b")
_CHAPTER = re.compile(r'<h2(?: id="([^"]*)")?>([^<]+)</h2>')
_CHAPTER_LEVEL = 2
_LOWEST_LEVEL = 6
# A document gets a table of contents if it has this many chapters and characters of markup.
_MIN_CHAPTERS = 3
_LONG_DOCUMENT = 6000
_MAX_NARROW_COLUMNS = 3


def embed(html: str, prefix: str, level: int) -> str:
    """Return the markup with its chapters at heading ``level``, and its ids made unique by ``prefix``.

    Links to other pages of Klubba are dropped: they depend on who reads, and lead nowhere offline.
    """
    html = _add_table_of_contents(html)
    html = _HEADING.sub(lambda match: f"{match[1]}{min(int(match[2]) + level - _CHAPTER_LEVEL, _LOWEST_LEVEL)}", html)
    html = _ID.sub(rf"\g<1>{prefix}-", html)
    html = _LINK_WITHIN_KLUBBA.sub(r"\1", html)
    html = _TABLE.sub(_let_wide_table_scroll, html)
    return re.sub(r"\n\s+", "\n", html)  # drop the template's indentation, to make the page smaller


def _add_table_of_contents(html: str) -> str:
    """Begin a long document with links to its chapters."""
    if len(html) < _LONG_DOCUMENT or len(_CHAPTER.findall(html)) < _MIN_CHAPTERS:
        return html
    numbers, links = count(1), []

    def add_anchor(match: re.Match[str]) -> str:
        anchor = match[1] or f"avsnitt-{next(numbers)}"
        links.append(f'<li><a href="#{anchor}">{match[2]}</a></li>')
        return f'<h2 id="{anchor}">{match[2]}</h2>'

    html = _CHAPTER.sub(add_anchor, html)
    return f'<ul class="reading-chapters" aria-label="Avsnitt">{"".join(links)}</ul>{html}'


def _let_wide_table_scroll(match: re.Match[str]) -> str:
    table = match[0]
    if len(_CELL.findall(table.partition("</tr>")[0])) <= _MAX_NARROW_COLUMNS:
        return table
    caption = _CAPTION.search(table)
    caption_text = caption[1].strip() if caption else ""
    name = caption_text or "Tabell"
    return f'<div class="exhibit-wide" role="group" aria-label="{name}" tabindex="0">{table}</div>'
