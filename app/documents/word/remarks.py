"""Read the comments and footnotes of a Word file that a reviewer has edited and uploaded again."""

import re
import zipfile
from collections import defaultdict
from dataclasses import replace

from app.documents.word.ooxml import Element
from app.kernel.text.cleaning import clean_line, clean_text
from app.kernel.text.office_archive import parse_part
from app.kernel.text.word.word_lines import Remark
from app.kernel.text.word.word_reader import mark_raised
from app.kernel.text.word.word_runs import iter_runs, name_pictures, read_run
from app.kernel.text.word.word_styles import W

_W14 = "{http://schemas.microsoft.com/office/word/2010/wordml}"
_W15 = "{http://schemas.microsoft.com/office/word/2012/wordml}"
_MAX_MARKED_PIECES = 200  # a range that is never closed would hold the rest of the file
_MAX_OPEN_RANGES = 50


def read_threads(archive: zipfile.ZipFile, body: Element) -> dict[str, list[Remark]]:
    """Map the id of each comment that begins a thread to that comment and its replies.

    Word keeps replies and the resolved state in a separate part, which names a comment by its last paragraph.
    """
    extended = parse_part(archive, "word/commentsExtended.xml").iter(f"{_W15}commentEx")
    extensions = {extension.get(f"{_W15}paraId"): dict(extension.items()) for extension in extended}
    marked = _map_marked_words(body)
    threads: dict[str, list[Remark]] = {}
    by_paragraph: dict[str | bytes | None, list[Remark]] = {}  # each comment's thread, by its last paragraph's id
    for comment in parse_part(archive, "word/comments.xml").iter(f"{W}comment"):
        text = _read_text(comment)
        if not text:
            continue
        comment_id = comment.get(f"{W}id", "")
        paragraph_id = list(comment.iter(f"{W}p"))[-1].get(f"{_W14}paraId", "")
        extension = extensions.get(paragraph_id, {})
        author = clean_line(comment.get(f"{W}author", ""))
        if thread := by_paragraph.get(extension.get(f"{_W15}paraIdParent")):
            thread.append(replace(thread[0], author=author, text=text, replies_to=thread[0].author))
        else:
            is_resolved = extension.get(f"{_W15}done") in {"1", "true", "on"}
            thread = [Remark(author, text, marked.get(comment_id, ()), is_resolved=is_resolved)]
            threads[comment_id] = thread
        by_paragraph[paragraph_id] = thread
    return threads


def _map_marked_words(body: Element) -> dict[str, tuple[str, ...]]:
    """Map each comment's id to the text that it is about. Deleted text counts only if nothing else is left."""
    ranges: dict[str, list[Element]] = defaultdict(list)
    open_ids: set[str] = set()
    for element in body.iter(f"{W}commentRangeStart", f"{W}commentRangeEnd", f"{W}p", f"{W}r"):
        if element.tag == f"{W}commentRangeStart":
            if len(open_ids) < _MAX_OPEN_RANGES:
                open_ids.add(element.get(f"{W}id", ""))
        elif element.tag == f"{W}commentRangeEnd":
            open_ids.discard(element.get(f"{W}id", ""))
        else:
            for comment_id in open_ids:
                ranges[comment_id].append(element)
            open_ids = {comment_id for comment_id in open_ids if len(ranges[comment_id]) < _MAX_MARKED_PIECES}
    marked = {}
    for comment_id, pieces in ranges.items():
        remaining = [piece for piece in pieces if next(piece.iterancestors(f"{W}del"), None) is None]
        marked[comment_id] = tuple((_join_text(remaining) or _join_text(pieces)).splitlines())
    return marked


def read_footnotes(archive: zipfile.ZipFile) -> dict[tuple[str, str], str]:
    """Return the text of each note, by its kind ("footnote" or "endnote") and id."""
    notes = {}
    for kind in ("footnote", "endnote"):
        for note in parse_part(archive, f"word/{kind}s.xml").iter(W + kind):
            if text := _read_text(note):
                notes[kind, note.get(f"{W}id", "")] = text
    return notes


def _read_text(container: Element) -> str:
    pieces: list[Element] = []
    for paragraph in container.iter(f"{W}p"):
        pieces += [paragraph, *iter_runs(paragraph)]
    return _join_text(pieces)


def _join_text(pieces: list[Element]) -> str:
    texts = []
    for piece in pieces:
        if piece.tag == f"{W}p":
            texts.append("\n")
        else:
            texts.append(re.sub("[\t\n]", " ", mark_raised(read_run(piece), [piece])))
    return clean_text(name_pictures("".join(texts)))
