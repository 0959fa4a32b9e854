"""What an application is about, in a line. Pure."""

import re
import textwrap

from app.funding.applications.domain.form import IN_SHORT, Content
from app.funding.applications.domain.grant_changes import CHANGE

_SENTENCE_BREAK = re.compile(r"(?<=[^\s.]{2}[.!?])(?<!\.ex\.) (?=[A-ZÅÄÖ])")  # not after "bl.a." or "t.ex."


def end_sentence(text: str) -> str:
    """Add the full stop that a line may lack."""
    return f"{text}." if text and not text.endswith((".", "!", "?", "…")) else text


def get_one_sentence(content: Content) -> str:
    """Return the applicant's sentence on the initiative; empty if it was not asked for."""
    return end_sentence((content.get("initiative") or {}).get(IN_SHORT.name) or "")


def describe_in_short(content: Content) -> str:
    """Return a line for lists and tables: a change's reason, the one sentence, or the summary's beginning."""
    return textwrap.shorten(_get_description(content), IN_SHORT.limit + 1, placeholder=" …")


def describe_in_sentences(content: Content) -> str:
    """Return the same for a document: as many whole sentences as fit a line, and at least one."""
    text, *others = _SENTENCE_BREAK.split(" ".join(_get_description(content).split()))
    for sentence in others:
        if len(text) + len(sentence) > IN_SHORT.limit:
            break
        text += f" {sentence}"
    return text


def _get_description(content: Content) -> str:
    reason = (content.get(CHANGE) or {}).get("reason")
    summary = (content.get("initiative") or {}).get("summary")
    return reason or get_one_sentence(content) or summary or ""
