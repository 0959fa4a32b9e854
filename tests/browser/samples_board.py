"""Sample URLs for closed postings and for dispatches."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.decisions.extracts.domain import DeliveryMethod
from app.decisions.extracts.models import Dispatch, DispatchRecipient
from app.decisions.notice_board.models import Posting
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Extract, MinutesVersion

Values = dict[str, Any]


def _sample_closed_postings(session: Session) -> Iterator[Values]:
    """Yield notices with the closing proof that only earlier releases made."""
    rows = select(Posting).where(Posting.closing_proof_id.is_not(None))
    for posting in session.scalars(rows.order_by(Posting.id.desc()).limit(2)):
        yield {"day": posting.meeting_on, "posting_id": posting.id}


def _sample_meetings_with_recipients(session: Session) -> Iterator[Values]:
    """Yield the meetings whose paragraphs have dispatch recipients."""
    rows = select(Meeting.held_on).join(DispatchRecipient, DispatchRecipient.meeting_id == Meeting.id)
    for day in session.scalars(rows.distinct().order_by(Meeting.held_on)):
        yield {"day": day}


def _sample_dispatches(*ways: DeliveryMethod) -> Callable[[Session], Iterator[Values]]:
    """Build a sampler for the first unposted dispatch sent by one of these channels."""

    def make(session: Session) -> Iterator[Values]:
        rows = (
            select(Meeting.held_on, Dispatch.id)
            .join(MinutesVersion, MinutesVersion.meeting_id == Meeting.id)
            .join(Extract, Extract.minutes_version_id == MinutesVersion.id)
            .join(Dispatch, Dispatch.extract_id == Extract.id)
            .where(Dispatch.way.in_(ways), Dispatch.posted_on.is_(None))
        )
        for day, dispatch_id in session.execute(rows.order_by(Dispatch.id).limit(1)):
            yield {"day": day, "dispatch_id": dispatch_id}

    return make


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "publication.closing": _sample_closed_postings,
    "publication.closing_file": _sample_closed_postings,
    "dispatch.send": _sample_meetings_with_recipients,
    "dispatch.extract_file": _sample_dispatches(DeliveryMethod.MAIL, DeliveryMethod.LETTER),
    "dispatch.again": _sample_dispatches(DeliveryMethod.MAIL),
    "dispatch.posted": _sample_dispatches(DeliveryMethod.LETTER),
}
WITH_A_QUESTION = {"dispatch.send": ("?p=61&p=62",)}
