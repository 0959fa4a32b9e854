"""Let a device check whether it may keep its offline copy of a meeting's documents (ADR 19).

The page comes with a signed *receipt*, which names the login, the meeting and a short hash of each thing shown. The
device later sends the receipt back, and deletes its copy if the reader has lost access to any of it. The receipt gives
access to nothing, so it may outlive the session.
"""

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
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.queries.meeting.meetings import SentPapers
from app.meetings.agenda.queries.summons.sent_papers import find_sent_papers
from app.meetings.agenda.services.summons import link_tokens
from app.meetings.reader import queries
from app.meetings.reader.domain import read_state

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_HASH_LENGTH = 4  # characters for each annex: a proxy limits the size of a header


def may_be_saved(meeting: Meeting) -> bool:
    """Return whether a device may keep the meeting's documents: through its last day, unless it is cancelled."""
    is_not_over = read_state.may_keep_offline(meeting.hours.last_day, clock.today())
    return is_not_over and meeting.state is not MeetingState.CANCELLED


def build_receipt(meeting: Meeting, papers: agenda_queries.Papers, *, user_id: int, login_id: int) -> str:
    version = papers.sent.version if papers.sent else 0  # of the summons that is shown; 0 for an unsent agenda
    hashes = "".join(_list_hashes(papers.annexes, papers.sent))
    content = f"{user_id}.{login_id}.{meeting.id}.{meeting.day.slug}.{version}.{hashes}"
    return f"{content}.{_sign(content)}"


def may_stay(session: Session, receipt: str) -> bool:
    """Return whether the reader could still open everything in the copy, after logging in.

    The copy must go if the login has been closed, or something in it has been withdrawn or erased. It may stay if the
    session has only expired, or a later summons has added or replaced annexes.
    """
    content, _, signature = receipt.rpartition(".")
    if not hmac.compare_digest(_sign(content).encode(), signature.encode()):
        return False
    user_id, login_id, meeting_id, day, version, hashes = content.split(".")
    person_id = queries.find_person_of_login(session, login_id=int(login_id), user_id=int(user_id))
    meeting = queries.find_meeting(session, int(meeting_id))
    if person_id is None or meeting is None or meeting.day.slug != day or not may_be_saved(meeting):
        return False
    # The device may have no session, so the reader's present rights are rebuilt from the receipt's ids.
    actor = seat_queries.load_seats(session, Actor(int(user_id), person_id, ""), clock.today())
    if not (actor.may(READ_MEETINGS, meeting) and actor.may(READ_AGENDA, meeting)):
        return False
    papers = agenda_queries.load_papers(session, meeting, as_draft=actor.may(PLAN_MEETINGS, meeting))
    # The copy may be of an earlier version of the summons, whose annexes count as long as they can still be read.
    sent = find_sent_papers(session, meeting, int(version)) if int(version) else None
    sent_annexes = sent.annexes if sent else ()
    readable_hashes = set(_list_hashes((*papers.annexes, *sent_annexes), sent))
    saved_hashes = {hashes[start : start + _HASH_LENGTH] for start in range(0, len(hashes), _HASH_LENGTH)}
    return saved_hashes <= readable_hashes


def _list_hashes(annexes: Iterable[AnnexRow], sent: SentPapers | None) -> list[str]:
    """Return a short hash of each annex, and one of the summons's text, which only an erasure changes."""
    parts = [f"{annex.file_version_id}:{annex.sha256}" for annex in annexes]
    if sent:
        parts.append(repr([(item.heading, item.presenter, item.background, item.clauses) for item in sent.items]))
    return [urlsafe_b64encode(sha256(part.encode()).digest())[:_HASH_LENGTH].decode() for part in parts]


def _sign(content: str) -> str:
    return link_tokens.sign(f"saved papers:{content}")
