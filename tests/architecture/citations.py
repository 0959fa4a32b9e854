"""Finds the citations of statutes in every text that can reach a user."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from zipfile import ZipFile

from app.kernel.core.statutes import STATUTES
from tests.architecture import syntax

FOLDERS = ("app", "templates", "static/js", "docs_templates", "docs/handbok", "demonstration")
TABLE = "app/kernel/core/statutes.py"
COMPUTED = "\N{OBJECT REPLACEMENT CHARACTER}"  # stands for a value that is filled in later
NO_STATUTE = "no statute of the table"

_TITLE_BY_NAME = {name: statute.title for statute in STATUTES for name in statute.names}
_NAME = "|".join(map(re.escape, sorted(_TITLE_BY_NAME, key=len, reverse=True)))
_NUMBER = rf"(?:\d+(?: [a-z]\b)?|{COMPUTED})"
_NUMBERS = rf"{_NUMBER}(?:(?:, | och | eller |[–-]){_NUMBER})*"
_PROVISION = re.compile(
    rf"(?<![\w:.-])(?!\d{{4}}-)"  # not the end of a date
    rf"(?:(?:(?P<chapter>{_NUMBER}) kap\.? )?(?P<sections>{_NUMBERS}) §§?(?: (?P<points>{_NUMBERS}))?"
    rf"|(?P<whole_chapter>{_NUMBER}) kap\b\.?|(?P<article>artikel \d+(?:\.\d+(?: [a-h]\b)?)?))"
)
_SINGLE = re.sub(r"\?P<\w+>", "?:", _PROVISION.pattern)
_RUN = re.compile(rf"{_SINGLE}(?:(?:, | och | samt ){_SINGLE})*")
_NAME_AFTER = re.compile(rf" (?:i )?({_NAME})(?!\w)")
_NAME_BEFORE = re.compile(rf"\b({_NAME}) $")
_KNOWN_NAME = re.compile(rf"\b(?:{_NAME})(?: \(\d{{4}}:\d+\))?(?!\w)")
_ANY_NAME = re.compile(
    r"\b\w+(?:lagen|balken|förordningen)\b|\bregeringsformen|\blagen om \w+|\((?:19|20)\d\d:\d+\)|\(e[ug]\) [\d/]+"
)
_ORDINARY_WORD = re.compile(
    r"\w*(?:underlagen|bolagen|förslagen|anslagen)|(?:av|upp|ned|på|in|ut|om|till|före|klock|kostnads)?slagen"
)
_MAY_CITE = re.compile(r"§|kap\b|rtikel|[Ll]ag(?:en)?\b|balken|örordning|formen\b|OSL|\d:\d+\)")
_GDPR = _TITLE_BY_NAME["dataskyddsförordningen"]


def find_citations(text: str) -> Iterator[tuple[str, str]]:
    """Yield (statute's title, provision); the provision is empty where a statute is only named."""
    text = " ".join(text.replace("&nbsp;", " ").replace("&shy;", "").lower().split())
    for run in _RUN.finditer(text):
        name = _NAME_AFTER.match(text, run.end()) or _NAME_BEFORE.search(text[max(0, run.start() - 99) : run.start()])
        if not name and COMPUTED in run[0] and "kap" not in run[0]:
            continue  # a § of the minutes, or a count of them
        title = _TITLE_BY_NAME[name[1]] if name else _GDPR if run[0].startswith("artikel") else NO_STATUTE
        for match in _PROVISION.finditer(run[0]):
            yield from ((title, provision) for provision in _list_provisions(match))
    for name in _KNOWN_NAME.findall(text):
        title = _TITLE_BY_NAME.get(name) or _TITLE_BY_NAME[name.rpartition(" (")[0]]
        number = re.search(r"\(\d{4}:\d+\)", name)
        yield (title, "") if number is None or number[0] in title else (NO_STATUTE, name)
    for name in _ANY_NAME.findall(_KNOWN_NAME.sub("", text)):
        if not _ORDINARY_WORD.fullmatch(name):
            yield NO_STATUTE, name


def _list_provisions(match: re.Match[str]) -> list[str]:
    if not match["sections"]:
        return [match["article"] or f"{match['whole_chapter']} kap."]
    chapter = f"{match['chapter']} kap. " if match["chapter"] else ""
    points = [f" {point}" for point in _expand(match["points"])] if match["points"] else [""]
    return [f"{chapter}{section} §{point}" for section in _expand(match["sections"]) for point in points]


def _expand(numbers: str) -> Iterator[str]:
    for part in re.split(r", | och | eller ", numbers):
        span = re.fullmatch(r"(\d+)[–-](\d+)", part)
        yield from map(str, range(int(span[1]), int(span[2]) + 1)) if span else [part]


def list_citations(root: Path) -> set[tuple[str, str, str]]:
    """Return (file, statute's title, provision) for everything that the project's texts cite."""
    paths = (path for folder in FOLDERS for path in (root / folder).rglob("*") if path != root / TABLE)
    return {
        (path.relative_to(root).as_posix(), *citation)
        for path in paths
        for text in _read_texts(path)
        if _MAY_CITE.search(text)
        for citation in find_citations(text)
    }


def _read_texts(path: Path) -> list[str]:
    if path.suffix == ".py":
        source = path.read_text("utf-8")
        return list(_list_strings(syntax.parse(source))) if _MAY_CITE.search(source) else []
    if path.suffix == ".docx":
        with ZipFile(path) as package:
            xml = "".join(package.read(name).decode() for name in package.namelist() if name.endswith(".xml"))
        text = re.sub(r"<[^>]*>", "", xml.replace("</w:p>", "\n\n"))
    elif path.suffix in {".html", ".txt", ".md", ".json", ".toml", ".js"}:
        text = re.sub(r"(?s)\{#.*?#\}|/\*.*?\*/", "", path.read_text("utf-8")).replace("\\\n", "")
    else:
        return []
    # A template's expression is both a computed value and a place for strings of its own.
    expression = r"(?s)\{\{.*?\}\}"
    return [*re.sub(expression, COMPUTED, text).split("\n\n"), *re.findall(expression, text)]


def _list_strings(node: ast.AST) -> Iterator[str]:
    """Yield a module's strings, without docstrings."""
    match node:
        case ast.Expr(value=ast.Constant()):
            return
        case ast.Constant(value=str(text)):
            yield re.sub(r"\{\w*\}", COMPUTED, text)
        case ast.JoinedStr(values=parts):
            yield "".join(part.value if isinstance(part, ast.Constant) else COMPUTED for part in parts)
            for part in parts:
                if isinstance(part, ast.FormattedValue):
                    yield from _list_strings(part.value)
        case _:
            for child in ast.iter_child_nodes(node):
                yield from _list_strings(child)
