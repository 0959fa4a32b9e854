"""Sample URLs for the public decision pages, and for cases by number."""

from collections.abc import Callable, Iterable, Iterator
from datetime import date
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.models import Case
from app.decisions.matters.models import DecisionFinding
from app.decisions.public_minutes.models import PublishedVersion
from app.funding.applications.models import Application
from app.site.public.domain import format_paragraph_slug

Values = dict[str, Any]


def _sample_decisions(session: Session) -> Iterator[Values]:
    """Yield each application's decision, and every § of the latest published minutes."""
    decided = select(Application).where(Application.decided_on.is_not(None))
    for application in session.scalars(decided.order_by(Application.id)):
        yield {"day": application.decided_on, "place": format_paragraph_slug(application.paragraph_label)}
    latest = select(PublishedVersion).order_by(PublishedVersion.meeting_on.desc()).limit(1)
    for version in session.scalars(latest):
        for paragraph in version.data["paragrafer"]:
            yield {"day": version.meeting_on, "place": format_paragraph_slug(paragraph["nummer"])}


def _sample_case_numbers(session: Session) -> Iterator[Values]:
    for number in session.scalars(select(Case.number).order_by(Case.id).limit(1)):
        yield {"number": number}


def _sample_rulings(session: Session) -> Iterator[Values]:
    decided = select(Application).where(Application.decision_record_id.is_not(None))
    for application in session.scalars(decided.order_by(Application.id.desc()).limit(1)):
        yield {"case_id": application.case_id, "record_id": application.decision_record_id}


def _sample_findings(session: Session) -> list[Values]:
    """Without a finding, the address leads to the list."""
    return [{"key": session.scalar(select(DecisionFinding.key).limit(1)) or "0" * 16}]


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "decisions.show": _sample_decisions,
    # Only somebody who has got a letter has a key; test_following goes all the way.
    "decisions.answer": lambda _session: [{"key": "a" * 43}],
    "registry.numbered": _sample_case_numbers,
    "matters.ruling": _sample_rulings,
    "findings.review": _sample_findings,
    # Without an appeal, the address leads to the list of meetings.
    "appeals.show": lambda _session: [{"appeal_id": 1}],
    # Without an election that waits, the address leads to the page after the meeting.
    "elections.enter": lambda _session: [{"day": date(2016, 11, 18), "key": "0"}],
}
