"""What an application is about, in a line. Pure."""

import textwrap

from app.funding.applications.domain.changes import CHANGE
from app.funding.applications.domain.form import IN_SHORT, Content


def get_one_sentence(content: Content) -> str:
    """Return the applicant's sentence on the initiative, with its full stop; empty if it was not asked for."""
    sentence: str = (content.get("initiative") or {}).get(IN_SHORT.name) or ""
    return f"{sentence}." if sentence and not sentence.endswith((".", "!", "?", "…")) else sentence


def describe_in_short(content: Content) -> str:
    """Return a line for lists and tables: a change's reason, the one sentence, or the summary's beginning."""
    reason = (content.get(CHANGE) or {}).get("reason")
    summary = (content.get("initiative") or {}).get("summary")
    text = reason or get_one_sentence(content) or summary or ""
    return textwrap.shorten(text, IN_SHORT.limit + 1, placeholder=" …")
