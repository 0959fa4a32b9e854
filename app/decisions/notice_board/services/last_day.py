"""Keeps all notices (anslag) of the same minutes posted until a common last day (rule K20).

The notices go up on several members' boards, often on different days, and all must stay up to the end of the appeal
period. This module e-mails that day to the members' registrars, and reports notices that were taken down too early.
A ``version`` is one of signed minutes, and a ``Posting`` is its notice on one board.
"""

from collections.abc import Iterator
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.notice_board import domain, notifications, queries
from app.decisions.notice_board.models import Posting
from app.kernel.core import clock, clock_jumps
from app.kernel.database import audit_log
from app.kernel.text.swedish import format_day, join_words
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes_services

if TYPE_CHECKING:
    from app.association.organisation.models import NoticeBoard

INVARIANT = "I21"  # the audit's name for the rule that every notice stays up through the last day to appeal


def notify_registrars(session: Session, version_id: int) -> None:
    """E-mail the registrars who would otherwise take a version's notice down too early."""
    period = queries.get_appeal_period(session, version_id)
    for board in _list_boards_to_notify(session, version_id, period):
        version = minutes_queries.get_version(session, version_id)
        minutes = minutes_services.build_attested_minutes(session, version)
        notifications.queue_last_day(session, minutes, board=board, last_day=period.last_day)
        instruction = domain.describe_instruction(period.last_day, clock.today())
        sentence = f"meddelade {board.registrar_email} att anslaget om {minutes.paragraphs} {instruction}"
        audit_log.Recorder("publication")(session, None, version.meeting, "requested", sentence)


def notify_all_registrars(session: Session) -> None:
    """Notify registrars periodically, for cases with no triggering event: a member that never posts, or an upgrade."""
    if not clock_jumps.is_steady():  # the system clock has just jumped, so today's date may be wrong
        return
    for version_id, period in queries.map_appeal_periods(session, only_active=True).items():
        if _list_boards_to_notify(session, version_id, period):
            agenda_queries.lock_meeting(session, minutes_queries.get_version(session, version_id).meeting_id)
            notify_registrars(session, version_id)


def _list_boards_to_notify(session: Session, version_id: int, period: domain.AppealPeriod) -> list[NoticeBoard]:
    """List the notice boards whose registrar expects another last day than the period's, and must be notified."""
    if not period.by_members:  # the period is not counted from the members' boards
        return []
    # The last day that each board's registrar expects, by board id. None means until further notice.
    expected_days: dict[int, date | None] = queries.map_notified_days(session, version_id)
    for posting in queries.list_version_postings(session, version_id):
        if posting.broken_at:  # it was not shown for the whole time, and does not count
            continue
        if posting.taken_down_at:
            expected_days.pop(posting.notice_board_id, None)
        else:  # a registrar who was given no day counts three weeks from her own notice
            expected_days.setdefault(posting.notice_board_id, posting.last_day)
    today = clock.today()
    board_ids = {
        board_id for board_id, day in expected_days.items() if domain.must_notify_registrar(day, period.last_day, today)
    }
    boards = organisation.list_notice_boards(session, today) if board_ids else []
    return [board for board in boards if board.id in board_ids and board.registrar_email]


def iter_early_notices(session: Session) -> Iterator[tuple[str, int]]:
    """Yield a sentence and the id of the meeting's case, for each version with notices that came down early.

    A period that has expired on the members' boards is left out, whenever the association's own notice came down.
    """
    for period in queries.map_appeal_periods(session).values():
        has_expired = period.last_day is not None and period.last_day < clock.today()
        if period.early_ids and not has_expired:
            first = session.get_one(Posting, period.early_ids[0])
            yield describe_early_notices(session, period), first.minutes_version.meeting.case_id


def describe_early_notices(session: Session, period: domain.AppealPeriod) -> str:
    postings = [session.get_one(Posting, posting_id) for posting_id in period.early_ids]
    if not postings:
        return ""
    boards = join_words(posting.notice_board.name for posting in postings)
    subject = f"Anslaget om {postings[0].paragraphs} från den {format_day(postings[0].meeting_on)}"
    return f"{subject} togs ned för tidigt på {boards}."
