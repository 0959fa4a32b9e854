"""Find the text of a Word file that its PDF lacks.

Words and numbers are counted on both sides, so a lost row is found even if its amount also stands
elsewhere. Their order is ignored, since a page break puts headers, notes and other cells in the
middle of a sentence. So are case, accents, signs and scripts other than Latin.
"""

import re
import unicodedata
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import islice

from app.documents.pdf.page_images import open_pdf
from app.documents.pdf.word_text import read_paragraphs

_WORD = re.compile(r"[a-z]+|[0-9]+")
_UNSEEN = re.compile(r"[\u0300-\u036f\u00ad\u200b-\u200d\u2060]")  # accents, soft hyphens and joiners
_MAX_MISSING_WORDS = 50  # enough to say where; each costs a search of the whole text
_MAX_PIECE = 80  # characters of a word on one line


def find_missing_text(docx: bytes, pdf: bytes) -> list[str]:
    """Return paragraphs of the Word file that have lost words in the PDF; empty if it is complete.

    Only the beginning of a large loss is listed. ``word_text`` says which text is expected.
    """
    paragraphs = read_paragraphs(docx)
    if not paragraphs:
        return []
    written, printed = _split_words("\n".join(paragraphs)), _split_words(read_pdf_text(pdf))
    missing = set(islice(_iter_missing_words(written, printed), _MAX_MISSING_WORDS))
    return _locate(missing, paragraphs) if missing else []


def read_pdf_text(content: bytes) -> str:
    """Return the text that lies within the pages; "" if the file cannot be read."""
    return "\n".join(read_page_texts(content))


def read_page_texts(content: bytes) -> list[str]:
    from pypdfium2 import PdfiumError  # noqa: PLC0415 -- loaded only where it is needed

    texts = []
    try:
        with open_pdf(content) as document:
            for page in document:
                texts.append(page.get_textpage().get_text_bounded())
                page.close()
    except PdfiumError:
        return []
    return texts


def _split_words(text: str) -> list[str]:
    return _WORD.findall(_UNSEEN.sub("", unicodedata.normalize("NFD", text.casefold())))


def _iter_missing_words(written: Sequence[str], printed: Sequence[str]) -> Iterator[str]:
    """Yield the words that are printed too few times, also when divided and joined ones are counted."""
    written_counts, printed_counts = Counter(written), Counter(printed)
    spare = printed_counts - written_counts
    written_letters, printed_letters = "".join(written), "".join(printed)
    for word, count in (written_counts - printed_counts).items():
        # Divided at the end of a line or page, or else joined to a note's number or a field.
        if all(_take_pieces(word, spare) for _ in range(count)):
            continue
        if printed_letters.count(word) < written_letters.count(word):
            yield word


def _take_pieces(word: str, spare: Counter[str]) -> bool:
    """Remove from ``spare`` the fewest pieces that make up the word, if it has them."""
    ways: dict[int, tuple[str, ...]] = {0: ()}  # by the number of letters that they cover
    for start in range(len(word)):
        for end in range(start + 1, min(len(word), start + _MAX_PIECE) + 1) if start in ways else ():
            piece = word[start:end]
            is_shorter = end not in ways or len(ways[start]) + 1 < len(ways[end])
            if piece in spare and is_shorter and spare[piece] > ways[start].count(piece):
                ways[end] = (*ways[start], piece)
    spare.subtract(ways.get(len(word), ()))
    return len(word) in ways


def _locate(missing: set[str], paragraphs: Sequence[str]) -> list[str]:
    """Return, for each missing word, the paragraph with it that consists most of missing words."""
    best: dict[str, tuple[float, int]] = {}
    for index, paragraph in enumerate(paragraphs):
        words = _split_words(paragraph)
        lost = [word for word in words if word in missing]
        for word in lost:
            best[word] = max(best.get(word, (0.0, 0)), (len(lost) / len(words), index))
    return [" ".join(paragraphs[index].split()) for index in sorted({index for _, index in best.values()})]
