"""Finds the typed text that is e-mailed, and whether it had passed the check for outgoing text by then."""

from typing import Any

import pytest
from flask import request

from app.documents.secret_text import queries as secret_text
from app.kernel.database.storage import get_storage
from app.kernel.mail import outbox, review
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind
from tests.integration.records.erasure.markers.browser import MARKER
from tests.integration.records.erasure.markers.search import find_markers


def _list_markers(data: Any) -> set[str]:
    return set(map(str.capitalize, MARKER.findall(str(data))))


class Observer:
    """Compares each queued e-mail with what the check has read. Each mapping gives a marker's e-mail by its subject."""

    def __init__(self) -> None:
        self.checked: dict[str, str] = {}
        self.unchecked: dict[str, str] = {}
        self._read: set[str] = set()
        self._asked: set[str] = set()  # endpoints
        self._answered: set[str] = set()

    @property
    def unanswerable(self) -> list[str]:
        """The endpoints that asked about a text, and never got an answer from their page."""
        return sorted(self._asked - self._answered)

    def watch(self, patch: pytest.MonkeyPatch) -> None:
        """Observe the check and the outbox, and raise a question about each marker that a sender has to tick."""
        check, compare = secret_text.list_text_findings, secret_text.list_copy_findings
        build_message, build_error = outbox.OutboxMessage.__init__, review.UnreviewedTextError.__init__
        set_answer = review.set_answer

        def note_check(loaded: Any, data: Any, **kwargs: Any) -> list[SensitiveFinding]:
            self._read |= _list_markers(data)
            return check(loaded, data, **kwargs)

        def add_question(loaded: Any, data: Any, *, place: str, **kwargs: Any) -> list[SensitiveFinding]:
            findings = compare(loaded, data, place=place, **kwargs)
            if place.startswith("text:") and (markers := _list_markers(data)):
                findings.append(SensitiveFinding(SensitiveKind.SECRECY, place, "Texten", "Ord", str(sorted(markers))))
            return findings

        def note_question(error: review.UnreviewedTextError, findings: Any) -> None:
            build_error(error, findings)
            self._asked.add(request.endpoint)

        def note_answer(session: Any, answer: review.Answer) -> None:
            self._answered.add(request.endpoint)
            set_answer(session, answer)

        def note_message(message: outbox.OutboxMessage, **columns: Any) -> None:
            build_message(message, **columns)
            self._note(message)

        patch.setattr(secret_text, "list_text_findings", note_check)
        patch.setattr(secret_text, "list_copy_findings", add_question)
        patch.setattr(review.UnreviewedTextError, "__init__", note_question)
        patch.setattr(review, "set_answer", note_answer)
        patch.setattr(outbox.OutboxMessage, "__init__", note_message)

    def _note(self, message: outbox.OutboxMessage) -> None:
        markers = _list_markers([message.heading, message.body, message.attachments])
        markers |= find_markers((message.calendar or "").encode())
        for attachment in message.attachments:
            markers |= find_markers(get_storage().get(attachment["sha256"]))
        for marker in markers:
            (self.checked if marker in self._read else self.unchecked).setdefault(marker, message.heading)
