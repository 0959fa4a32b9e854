"""Compare a transcript with the signed document that it was retyped from.

The two have different layouts, so each retyped passage is looked for by itself, word for word.
"""

from collections.abc import Sequence
from difflib import SequenceMatcher

from app.documents.pdf.paper_text import PaperPage
from app.documents.signed_papers.domain import Comparison, Difference, Outcome, Passage
from app.documents.signed_papers.services.locked_text import split_words


def compare_transcript(passages: Sequence[Passage], pages: Sequence[PaperPage]) -> Comparison:
    """List the passages that the pages lack. If nothing is legible that is all of them, for a person to compare."""
    read = " ".join(word.text for page in pages for line in page.lines or () for word in line)
    words = list(split_words(read))
    keys = [key for key, _ in words]
    matcher = SequenceMatcher(b=keys, autojunk=False)
    differences, paragraphs = [], set()
    for passage in passages:
        wanted = [key for key, _ in split_words(passage.text)]
        matcher.set_seq1(wanted)
        match = matcher.find_longest_match()
        if match.size < len(wanted):
            start = max(match.b - match.a, 0)
            closest = words[start : start + len(wanted)] if match.size else []
            differences.append(Difference(f"§ {passage.paragraph}", passage.text, "".join(text for _, text in closest)))
            paragraphs.add(passage.paragraph)
    if not words:
        return Comparison(Outcome.NOT_COMPARED, tuple(differences))
    return Comparison(Outcome.DIFFERS if differences else Outcome.PARTLY, tuple(differences), tuple(sorted(paragraphs)))
