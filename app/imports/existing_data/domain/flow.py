"""Clean running text of line wrapping and e-mail headers and signatures. Pure."""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace

from app.imports.existing_data.domain.source import Source, SourceParagraph, SourceTable

_BROKEN_LINE_PATTERN = re.compile(r"(?:\w[-–]|\d/)$")
_LIST_MARKER_PATTERN = re.compile(r"•|[-–*] |\d\d?[.)] ")
_EMAIL_HEADER_PATTERN = re.compile(r"(?i)(?:från|from):\s+\D|(?:skickat|sent):\s|datum: .*\d:\d\d|.* skrev .*:$")
_FAREWELL = re.compile(r"(?i)(?:(?:(?:med|många|bästa|varma|vänliga?) )*(?:hälsning(?:ar)?|vänligen)|m\.?vh)\b")
_MAX_SIGNATURE_LINES = 10  # lines


def ends_mid_word(line: str) -> bool:
    """Say whether a line ends inside a word, an address or a number."""
    return _BROKEN_LINE_PATTERN.search(line) is not None


def join_wrapped_lines(line: str, following: str) -> str:
    """Join two lines, removing the hyphen of "samord-ning" but not of "Lars-Erik".

    The hyphen also stays in an e-mail address and in "hälso- och sjukvård".
    """
    if not ends_mid_word(line) or re.match(r"(?:och|eller|samt)\b", following):
        return f"{line} {following}"
    is_email = "@" in line.rpartition(" ")[2] + following.partition(" ")[0]
    is_hyphenated = line[-2].islower() and following[0].islower() and not is_email
    return (line[:-1] if is_hyphenated else line) + following


def reflow_paragraphs(source: Source, starts_paragraph: Callable[[str, str], object]) -> Source:
    """Join a PDF's wrapped lines into paragraphs, except where ``starts_paragraph``."""
    blocks: list[SourceParagraph | SourceTable] = []
    for block in source.blocks:
        previous = blocks[-1] if blocks else None
        if isinstance(previous, SourceParagraph) and isinstance(block, SourceParagraph) and previous.wrapped:
            is_separate = previous.bold != block.bold or "\t" in block.text or _LIST_MARKER_PATTERN.match(block.text)
            if not is_separate and not starts_paragraph(previous.text, block.text):
                blocks[-1] = replace(block, text=join_wrapped_lines(previous.text, block.text))
                continue
        blocks.append(block)
    return replace(source, blocks=tuple(blocks))


def strip_email_wrapping(source: Source) -> Source:
    """Return the source without e-mail headers and signature."""
    return replace(source, blocks=tuple(_list_email_body_blocks(source.blocks)))


def _list_email_body_blocks(blocks: Iterable[SourceParagraph | SourceTable]) -> Iterator[SourceParagraph | SourceTable]:
    signature_lines_left = 0  # lines that may still be of a signature
    for block in blocks:
        text = block.text if isinstance(block, SourceParagraph) else ""
        is_header = _EMAIL_HEADER_PATTERN.match(text)  # also of a mail that is quoted below the signature
        signature_lines_left = max(signature_lines_left - 1, 0) if text and not is_header else 0
        signature_lines_left = _MAX_SIGNATURE_LINES if _FAREWELL.match(text) else signature_lines_left
        if not signature_lines_left and not is_header:
            yield block
