"""Sample URLs for per capsulam decisions and second factors."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Passkey
from app.decisions.per_capsulam.models import (
    PerCapsulamDecision,
    PerCapsulamPaper,
    PerCapsulamVoter,
)

Values = dict[str, Any]


def _questions(session: Session) -> Iterator[Values]:
    for number in session.scalars(select(PerCapsulamDecision.id)):
        yield {"decision_id": number}


def _papers(session: Session) -> Iterator[Values]:
    for row in session.scalars(select(PerCapsulamPaper)):
        yield {"decision_id": row.decision_id, "paper_id": row.id}


def _places(session: Session) -> Iterator[Values]:
    for row in session.scalars(select(PerCapsulamVoter)):
        yield {"decision_id": row.decision_id, "voter_id": row.id}


def _passkeys(session: Session) -> Iterator[Values]:
    for number in session.scalars(select(Passkey.id)):
        yield {"passkey_id": number}


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "accounts.remove_passkey": _passkeys,
    # The demonstration has no providers; association/test_outside_logins.py looks at these.
    **{
        f"accounts.{name}": lambda _session: []
        for name in ("outside_answer", "outside_keys", "review_identity", "unbind_identity")
    },
    "per_capsulam.edit": _questions,
    "per_capsulam.papers": _questions,
    "per_capsulam.paper": _papers,
    "per_capsulam.decision": _questions,
    "per_capsulam.decision_file": _questions,
    "per_capsulam.send": _questions,
    "per_capsulam.answer": _questions,
    "per_capsulam.call_in": _places,
    "per_capsulam.withdraw": _questions,
}
