"""Parses a chapter's Markdown into sections, with links that work under /hjalp."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from markdown_it import MarkdownIt
from markdown_it.token import Token
from markupsafe import Markup

PATH = "/hjalp"
INDEX = "README"
PICTURE_WIDTH, PICTURE_HEIGHT = 1200, 760

_CHAPTER_LINK = re.compile(r"([\w-]+)\.md(#.*)?")


@dataclass(frozen=True)
class Section:
    """A second-level heading and its text, or a chapter's introduction, which has no anchor."""

    chapter: str
    anchor: str
    heading: str
    html: Markup
    text: str
    labels: tuple[str, ...]  # what is in bold: the names of buttons, menu items and fields

    @property
    def path(self) -> str:
        return build_path(f"{self.chapter}#{self.anchor}" if self.anchor else self.chapter)


@dataclass(frozen=True)
class Chapter:
    name: str
    introduction: Section
    sections: tuple[Section, ...]

    @property
    def title(self) -> str:
        return self.introduction.heading


def build_path(target: str) -> str:
    """Turn "diarium#anchor" into a URL path."""
    return PATH + target.removeprefix(INDEX) if target.startswith(INDEX) else f"{PATH}/{target}"


def parse_chapter(name: str, source: str) -> Chapter:
    """Parse a chapter, which must begin with its title. HTML in the source is escaped."""
    markdown = MarkdownIt("commonmark", {"html": False})
    tokens = markdown.parse(source)
    starts = [index for index, token in enumerate(tokens) if token.type == "heading_open" and token.tag in {"h1", "h2"}]
    sections = []
    for start, end in pairwise([*starts, len(tokens)]):
        opening, title, _closing, *body = tokens[start:end]
        for token in body:
            if token.children:
                token.children = list(_rewrite_targets(token.children))
        html = markdown.renderer.render(body, markdown.options, {})
        sections.append(
            Section(
                chapter=name,
                anchor=_slugify(title.content) if opening.tag == "h2" else "",
                heading=title.content,
                html=Markup(html),  # noqa: S704 -- the renderer escapes
                text=" ".join(_extract_text(token.children) for token in body if token.children),
                labels=tuple(_list_bold_texts(body)),
            )
        )
    return Chapter(name, sections[0], tuple(sections[1:]))


def _slugify(heading: str) -> str:
    # The same anchor as a repository's web view makes, so that links work there too.
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def _rewrite_targets(tokens: Sequence[Token]) -> Iterator[Token]:
    """Point links and pictures at their URLs, and link each picture to itself in full size."""
    for token in tokens:
        if token.type == "image":
            url = f"{PATH}/{token.attrs['src']}"
            # With its size known, a picture that loads late does not move the page off its anchor.
            token.attrs |= {"src": url, "width": PICTURE_WIDTH, "height": PICTURE_HEIGHT, "loading": "lazy"}
            yield Token("link_open", "a", 1, attrs={"href": url, "class": "handbook-picture"})
            yield token
            yield Token("link_close", "a", -1)
            continue
        if link := _CHAPTER_LINK.fullmatch(str(token.attrs.get("href", ""))):
            token.attrs["href"] = build_path(link[1] + (link[2] or ""))
        yield token


def _extract_text(tokens: Sequence[Token]) -> str:
    return "".join(" " if token.type == "softbreak" else token.content for token in tokens if token.type != "image")


def _list_bold_texts(blocks: Sequence[Token]) -> Iterator[str]:
    for block in blocks:
        tokens, start = block.children or [], 0
        for index, token in enumerate(tokens):
            if token.type == "strong_open":
                start = index
            elif token.type == "strong_close":
                yield _extract_text(tokens[start:index])
