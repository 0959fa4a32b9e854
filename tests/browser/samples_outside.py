"""Sample URLs for per capsulam decisions and second factors."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Passkey
from app.decisions.per_capsulam.models import PerCapsulamDecision, PerCapsulamPaper, PerCapsulamVoter

Values = dict[str, Any]


def _sample_decisions(session: Session) -> Iterator[Values]:
    for decision_id in session.scalars(select(PerCapsulamDecision.id)):
        yield {"decision_id": decision_id}


def _sample_papers(session: Session) -> Iterator[Values]:
    for paper in session.scalars(select(PerCapsulamPaper)):
        yield {"decision_id": paper.decision_id, "paper_id": paper.id}


def _sample_voters(session: Session) -> Iterator[Values]:
    for voter in session.scalars(select(PerCapsulamVoter)):
        yield {"decision_id": voter.decision_id, "voter_id": voter.id}


def _sample_passkeys(session: Session) -> Iterator[Values]:
    for passkey_id in session.scalars(select(Passkey.id)):
        yield {"passkey_id": passkey_id}


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "accounts.remove_passkey": _sample_passkeys,
    # The demonstration has no providers; association/test_outside_logins.py looks at these.
    **{
        f"accounts.{name}": lambda _session: []
        for name in ("outside_answer", "outside_keys", "review_identity", "unbind_identity")
    },
    "per_capsulam.edit": _sample_decisions,
    "per_capsulam.papers": _sample_decisions,
    "per_capsulam.paper": _sample_papers,
    "per_capsulam.decision": _sample_decisions,
    "per_capsulam.decision_file": _sample_decisions,
    "per_capsulam.send": _sample_decisions,
    "per_capsulam.answer": _sample_decisions,
    "per_capsulam.call_in": _sample_voters,
    "per_capsulam.withdraw": _sample_decisions,
}
