"""Update the generated paragraphs of a text that a person may have edited. Pure."""

from difflib import SequenceMatcher
from itertools import zip_longest

from app.kernel.text.rich.editor_tree import get_kind
from app.kernel.text.rich.rich_text import RichText


def follow_paragraphs(own: str, before: str, after: str) -> tuple[str, bool]:
    """Return ``own`` after its source has changed, and whether a changed paragraph had been rewritten and so stays."""
    if own == before:
        return after, False
    if not own:
        return own, False
    text, is_rewritten = RichText.from_text(own), False
    old, new = ([block[get_kind(block)] for block in RichText.from_text(each).blocks] for each in (before, after))
    is_all_own = bool(old) and not any(was in text.words for was in old)  # then it gets nothing new either
    for _, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new).get_opcodes():
        for was, now in zip_longest(old[old_start:old_end], new[new_start:new_end], fillvalue=""):
            if was and was != now and was in text.words:
                text = text.replace(was, now)
            elif not was and not is_all_own and now not in text.words:
                text = text.append({"stycke": now})
            elif was != now and now not in text.words:
                is_rewritten = True
    return text, is_rewritten
