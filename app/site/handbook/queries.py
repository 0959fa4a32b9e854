"""Reads the handbook's files when they are first asked for."""

from functools import cache

from app.config import ROOT
from app.site.handbook.domain.chapters import INDEX, Chapter, parse_chapter
from app.site.handbook.domain.search import IndexEntry, index_section

FOLDER = ROOT / "docs" / "handbok"
PICTURE_FOLDER = FOLDER / "bilder"


def list_chapter_names() -> list[str]:
    """List the chapters, without the index."""
    return sorted(path.stem for path in FOLDER.glob("*.md") if path.stem != INDEX)


@cache
def load_chapter(name: str) -> Chapter:
    return parse_chapter(name, (FOLDER / f"{name}.md").read_text("utf-8"))


@cache
def load_search_index() -> tuple[IndexEntry, ...]:
    return tuple(
        index_section(section, chapter.title)
        for chapter in map(load_chapter, list_chapter_names())
        for section in (chapter.introduction, *chapter.sections)
    )
