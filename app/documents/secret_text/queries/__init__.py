"""Check outgoing text for copies of confidential passages, before it is e-mailed, published or released.

A passage is a piece of confidential text, such as a sentence from a marked row. A match is a place in the checked text
that repeats one. The passages are read from their own rows in each transaction, so there is no stored copy that would
need erasing.
"""

from collections.abc import Collection, Iterable
from functools import cache, cached_property, partial
from textwrap import shorten
from typing import Any

from sqlalchemy.orm import Session

from app.documents.secret_text.domain import Index, Match, Passage, PassageKind
from app.documents.secret_text.domain.words import is_distinctive, iter_strings, list_keys
from app.documents.secret_text.queries import fields
from app.kernel.core.hooks import Hook
from app.kernel.database import memo, secrecy
from app.kernel.database.audit_log import HasIdentity
from app.kernel.mail.templates import case_numbers
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind, mask_personal_numbers, scan_data

other_passages: Hook[[Session], Collection[Passage]] = Hook()
"""Subscribers return passages that are not from a marked field: masked words, and the names of secret initiatives."""

_MAX_QUOTE_LENGTH = 80  # characters
_MAX_QUOTES = 8


class Check:
    """Finds copies of some passages, apart from the association's standard phrases and its own names."""

    def __init__(self, session: Session, passages: Iterable[Passage]) -> None:
        self.session = session
        self.index = Index(passages)
        self._is_standard: dict[str, bool] = {}  # by sentence
        self._is_written_by_others = cache(partial(fields.is_written_by_others, session))

    def list_matches(self, text: str) -> list[Match]:
        matches = self.index.search(text)
        self._classify_standard_phrases(match.passage for match in matches)
        return [match for match in matches if not self._is_harmless(match)]

    def list_certain_sources(self, text: str) -> list[Passage]:
        """List the passages that the text has too much of to have by chance."""
        return [match.passage for match in self.list_matches(text) if match.passage.is_unmistakable]

    def _classify_standard_phrases(self, passages: Iterable[Passage]) -> None:
        """Look up whether each new sentence is a standard phrase. If it recurs in one field, it is standard in all."""
        first_by_field: dict[tuple[str, str], Passage] = {}
        for passage in sorted(passages, key=lambda passage: passage.row_id):
            if passage.field and passage.text not in self._is_standard:
                first_by_field.setdefault((passage.field, passage.text), passage)
        for passage in first_by_field.values():
            if not self._is_standard.get(passage.text):
                self._is_standard[passage.text] = fields.is_recurring(self.session, passage)

    def _is_harmless(self, match: Match) -> bool:
        """Return whether a match is a standard phrase, or has only the names of the association and its people."""
        # ``has_context`` means that the match stands between the same words as a masked passage does in the minutes.
        if match.has_context or match.passage.kind is PassageKind.NAME:
            return False
        if match.passage.field and self._is_standard[match.passage.text]:
            return True
        if match.passage.senders and self._is_written_by_others(match.passage, match.text):
            return True
        words = set(filter(is_distinctive, list_keys(match.text)))
        return bool(words) and words <= self._own_name_words

    @cached_property
    def _own_name_words(self) -> set[str]:
        return fields.list_own_name_words(self.session)


def load_check(session: Session) -> Check:
    """Return a check against every passage that is confidential at present."""

    def load() -> Check:
        session.flush()
        passages = list(fields.iter_secret_passages(session))
        for answer in other_passages(session):
            passages += answer
        return Check(session, passages)

    return memo.memoize_in_batch(session, "secret text", load)


def list_marks(session: Session, passage: Passage) -> list[secrecy.Ground]:
    """Return the marks on a passage's row. A mask does not count: the rest of its § is published."""
    grounds = secrecy.list_grounds_of(session, passage.table, passage.row_id)
    return [ground for ground in grounds if ground.table != "masking"]


def describe_source(session: Session, passage: Passage) -> str:
    """Return the Swedish end of a sentence that says where the quoted words come from."""
    if passage.kind is PassageKind.NAME:
        return "är namnet på en ansökan eller insats med sekretess"
    number = case_numbers(session, passage.table, passage.row_id)
    case = f" i ärende {number}" if number else ""
    if passage.kind is PassageKind.MASK:
        return f"har maskats i protokollet{case}"
    return f"står också i en sekretessmarkerad text{case}"


def list_text_findings(
    check: Check, data: Any, *, place: str, where: str, about: HasIdentity | None = None
) -> list[SensitiveFinding]:
    """Find personnummer and confidential words. All typed text and file names pass this before they are e-mailed."""
    numbers = scan_data(data, place=place, where=where)
    return [*numbers, *list_copy_findings(check, data, place=place, where=where, about=about)]


def list_copy_findings(
    check: Check, data: Any, *, place: str, where: str, about: HasIdentity | None = None, is_file: bool = False
) -> list[SensitiveFinding]:
    """Compare a text, or every string in a document's data. All matches make one finding, and so one question.

    The finding's key depends on the matching words, so the user's answer lasts until other words match. There is no
    finding if the text is ``about`` a secret row, since that row's mark already withholds the text.
    """
    matches = [match for text in dict.fromkeys(iter_strings(data)) for match in check.list_matches(text)]
    if is_file:  # ENCLOSED sentences come from received files, and another file may just share their template
        matches = [match for match in matches if match.passage.kind is not PassageKind.ENCLOSED]
    if not matches or (about and secrecy.list_grounds(check.session, about)):
        return []
    longest = max(matches, key=lambda match: len(match.text))
    description = f"{_quote(longest.text)} {describe_source(check.session, longest.passage)}"
    if others := list(dict.fromkeys(_quote(match.text) for match in matches if match.text not in longest.text)):
        description += f". Pröva också: {', '.join(others[:_MAX_QUOTES])}{' …' if others[_MAX_QUOTES:] else ''}"
    wordings = sorted({" ".join(list_keys(match.text)) for match in matches})
    return [SensitiveFinding(SensitiveKind.SECRECY, place, where, description, "\n".join(wordings))]


def build_source_finding(source: Passage) -> SensitiveFinding:
    """Stand for a passage wherever it is copied. Its approval tells since when typed text has been asked about it."""
    return SensitiveFinding(SensitiveKind.SECRECY, "source", "en kopierad mening", whole=source.text)


def _quote(words: str) -> str:
    return f"”{shorten(mask_personal_numbers(words), _MAX_QUOTE_LENGTH, placeholder=' …')}”"
