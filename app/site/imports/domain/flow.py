"""Clean running text of line wrapping and e-mail headers and signatures. Pure."""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace

from app.site.imports.domain.source import Source, SourceParagraph, SourceTable

_CUT = re.compile(r"(?:\w[-–]|\d/)$")
_MARKED = re.compile(r"•|[-–*] |\d\d?[.)] ")
_ENVELOPE = re.compile(
    r"(?i)(?:från|from):\s+\D|(?:skickat|sent):\s|datum: .*\d:\d\d|.* skrev .*:$"
)
_FAREWELL = re.compile(
    r"(?i)(?:(?:(?:med|många|bästa|varma|vänliga?) )*(?:hälsning(?:ar)?|vänligen)|m\.?vh)\b"
)
_SIGNATURE = 10  # lines


def is_cut(line: str) -> bool:
    """Say whether a line ends inside a word, an address or a number."""
    return _CUT.search(line) is not None


def together(line: str, following: str) -> str:
    """Join two lines, removing the hyphen of "samord-ning" but not of "Lars-Erik".

    The hyphen also stays in an e-mail address and in "hälso- och sjukvård".
    """
    if not is_cut(line) or re.match(r"(?:och|eller|samt)\b", following):
        return f"{line} {following}"
    address = "@" in line.rpartition(" ")[2] + following.partition(" ")[0]
    divided = line[-2].islower() and following[0].islower() and not address
    return (line[:-1] if divided else line) + following


def flowed(source: Source, anew: Callable[[str, str], object]) -> Source:
    """Join a PDF's wrapped lines into paragraphs, except where ``starts_paragraph``."""
    found: list[SourceParagraph | SourceTable] = []
    for one in source.blocks:
        last = found[-1] if found else None
        if isinstance(last, SourceParagraph) and isinstance(one, SourceParagraph) and last.wrapped:
            apart = last.bold != one.bold or "\t" in one.text or _MARKED.match(one.text)
            if not apart and not anew(last.text, one.text):
                found[-1] = replace(one, text=together(last.text, one.text))
                continue
        found.append(one)
    return replace(source, blocks=tuple(found))


def unwrapped(source: Source) -> Source:
    """Return the source without e-mail headers and signature."""
    return replace(source, blocks=tuple(_letter(source.blocks)))


def _letter(
    blocks: Iterable[SourceParagraph | SourceTable],
) -> Iterator[SourceParagraph | SourceTable]:
    left = 0  # lines that may still be of a signature
    for one in blocks:
        text = one.text if isinstance(one, SourceParagraph) else ""
        envelope = _ENVELOPE.match(text)  # also of a mail that is quoted below the signature
        left = max(left - 1, 0) if text and not envelope else 0
        left = _SIGNATURE if _FAREWELL.match(text) else left
        if not left and not envelope:
            yield one
