"""What an application is about, in a line. Pure."""

import textwrap

from app.funding.applications.domain.changes import CHANGE
from app.funding.applications.domain.form import IN_SHORT, Content


def end_sentence(text: str) -> str:
    """Add the full stop that a line may lack."""
    return f"{text}." if text and not text.endswith((".", "!", "?", "…")) else text


def get_one_sentence(content: Content) -> str:
    """Return the applicant's sentence on the initiative; empty if it was not asked for."""
    return end_sentence((content.get("initiative") or {}).get(IN_SHORT.name) or "")


def describe_in_short(content: Content) -> str:
    """Return a line for lists and tables: a change's reason, the one sentence, or the summary's beginning."""
    reason = (content.get(CHANGE) or {}).get("reason")
    summary = (content.get("initiative") or {}).get("summary")
    text = reason or get_one_sentence(content) or summary or ""
    return textwrap.shorten(text, IN_SHORT.limit + 1, placeholder=" …")
