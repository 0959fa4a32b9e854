"""Makes the sender of an e-mail confirm any text in it that matches something confidential (rule O3).

A service raises ``UnreviewedTextError``, and the form shows the findings with a checkbox. When the form is submitted
again, the answer is stored on the database session, so that the services between the form and the check need no
argument for it.
"""

from collections.abc import Collection, Mapping
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import SensitiveFinding

_KEY = "reviewed text"


class UnreviewedTextError(DomainError):
    """The text has matches that the sender has not reviewed. ``findings`` maps each finding's key to it."""

    def __init__(self, findings: Mapping[str, SensitiveFinding]) -> None:
        super().__init__("outgoing.needs_review")
        self.findings = findings


class Answer(NamedTuple):
    """The confirmation: ``actor`` has reviewed the findings with these keys. The default confirms nothing."""

    actor: Actor | None = None
    keys: Collection[str] = ()


def set_answer(session: Session, answer: Answer) -> None:
    session.info[_KEY] = answer


def get_answer(session: Session) -> Answer:
    answer: Answer = session.info.get(_KEY, Answer())
    return answer
