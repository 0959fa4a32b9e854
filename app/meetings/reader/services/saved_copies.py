"""The receipt that comes with the page of papers, by which a device asks whether its copy may stay (ADR 19).

It is signed, and names the login, the meeting and what the page showed. It opens nothing, so it may outlive
the session.
"""

from __future__ import annotations

import hmac
from base64 import urlsafe_b64encode
from collections.abc import Iterable
from hashlib import sha256
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.queries.meetings import SentPapers
from app.meetings.agenda.queries.sent import find_sent_papers
from app.meetings.agenda.services import tokens
from app.meetings.reader import domain, queries

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_MARK_LENGTH = 4  # characters for each annex: a proxy limits the size of a header


def may_be_saved(meeting: Meeting) -> bool:
    is_ahead = domain.may_keep_offline(meeting.hours.last_day, clock.today())
    return is_ahead and meeting.state is not MeetingState.CANCELLED


def build_receipt(meeting: Meeting, papers: agenda_queries.Papers, *, user_id: int, login_id: int) -> str:
    version = papers.sent.version if papers.sent else 0
    marks = "".join(_list_marks(papers.annexes, papers.sent))
    content = f"{user_id}.{login_id}.{meeting.id}.{meeting.day.slug}.{version}.{marks}"
    return f"{content}.{_sign(content)}"


def may_stay(session: Session, receipt: str) -> bool:
    """Return whether the reader could still open everything in the copy, after logging in.

    A session that has lapsed changes nothing, but one that has been closed does. So does what has been withdrawn
    or erased, but not what a later summons has added or replaced.
    """
    content, _, signature = receipt.rpartition(".")
    if not hmac.compare_digest(_sign(content).encode(), signature.encode()):
        return False
    user_id, login_id, meeting_id, day, version, marks = content.split(".")
    person_id = queries.find_person_of_login(session, login_id=int(login_id), user_id=int(user_id))
    meeting = queries.find_meeting(session, int(meeting_id))
    if person_id is None or meeting is None or meeting.day.slug != day or not may_be_saved(meeting):
        return False
    actor = seat_queries.load_seats(session, Actor(int(user_id), person_id, ""), clock.today())
    if not (actor.may(READ_MEETINGS, meeting) and actor.may(READ_AGENDA, meeting)):
        return False
    papers = agenda_queries.load_papers(session, meeting, as_draft=actor.may(PLAN_MEETINGS, meeting))
    sent = find_sent_papers(session, meeting, int(version)) if int(version) else None
    readable = _list_marks((*papers.annexes, *(sent.annexes if sent else ())), sent)
    return {marks[start : start + _MARK_LENGTH] for start in range(0, len(marks), _MARK_LENGTH)} <= set(readable)


def _list_marks(annexes: Iterable[AnnexRow], sent: SentPapers | None) -> list[str]:
    """Mark each annex, and the text of the summons, which only an erasure changes."""
    parts = [f"{annex.file_version_id}:{annex.sha256}" for annex in annexes]
    if sent:
        parts.append(repr([(item.heading, item.presenter, item.background, item.clauses) for item in sent.items]))
    return [urlsafe_b64encode(sha256(part.encode()).digest())[:_MARK_LENGTH].decode() for part in parts]


def _sign(content: str) -> str:
    return tokens.sign(f"saved papers:{content}")
