"""Announcing the meeting that adopts the budget on the notice boards (rule F19)."""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.budget_meeting import domain, notifications, queries
from app.decisions.budget_meeting.models import MeetingAnnouncement
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import absolute_url, has_public_address
from app.kernel.database import audit_log, db
from app.meetings.agenda import queries as agenda_queries

if TYPE_CHECKING:
    from app.association.organisation.models import NoticeBoard
    from app.meetings.agenda.domain.meeting.change_notices import Channel, Resumption
    from app.meetings.agenda.models import Meeting

PROPOSAL_PATH = "/anslagstavla/budget/{day}"

_record_audit = audit_log.Recorder("budget_meeting")


def build_notice_text(session: Session, meeting: Meeting, occasion: str) -> str:
    url = absolute_url(PROPOSAL_PATH.format(day=meeting.day.slug))
    return domain.format_notice(
        association=organisation.get_association(session).name,
        body_name=meeting.body.name,
        occasion=occasion,
        address=url if has_public_address() else "",
    )


def on_summons_sent(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Create, renew or withdraw a meeting's announcements, and e-mail the registrars.

    After a summons that was sent outside Klubba, the office chooses whether registrars are mailed.
    """
    summons = agenda_queries.find_last_summons(session, meeting.id)
    is_outside = summons is not None and summons.outside is not None
    occasion = queries.get_announced_occasion(session, meeting)
    announcements = queries.map_announcements_by_board(session, meeting.id)
    if not occasion:
        if announcements:
            _withdraw_announcements(session, actor, meeting, announcements, is_outside=is_outside)
        return
    for board in queries.list_boards(session, clock.today()):
        earlier = announcements.get(board.id)
        if earlier is not None and earlier.occasion == occasion:
            continue
        _save_announcement(session, meeting, board, occasion, posted_on=None)
        if board.registrar_email and not is_outside:
            _request_posting(session, actor, meeting, board, occasion)


def on_change_notice(session: Session, actor: Actor | None, meeting: Meeting, channel: Channel) -> None:
    """Renew the announcements of a meeting whose time or place has changed since the summons."""
    occasion = queries.get_announced_occasion(session, meeting)
    for board, recipient in queries.map_recipients_by_board(session, meeting).items() if occasion else ():
        if recipient.channel == channel:
            _save_announcement(session, meeting, board, occasion, posted_on=None)
            if recipient.is_emailed:
                _request_posting(session, actor, meeting, board, occasion)


def on_resumption(session: Session, actor: Actor | None, meeting: Meeting, resumption: Resumption) -> None:
    """Announce the day that the budget is adjourned to, or withdraw the announcements if that day is called off."""
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    if summons is None or resumption.item_ids.isdisjoint(summons.data.get("budgetarenden", ())):
        return
    announcements = queries.map_announcements_by_board(session, meeting.id)
    if resumption.is_called_off:
        if resumption.is_emailed and announcements:
            _withdraw_announcements(session, actor, meeting, announcements, is_outside=summons.outside is not None)
        return
    occasion = queries.get_announced_occasion(session, meeting)
    for board, recipient in queries.map_recipients_by_board(session, meeting).items():
        earlier = announcements.get(board.id)
        if earlier is not None and earlier.occasion == occasion and earlier.posted_on:
            continue
        _save_announcement(session, meeting, board, occasion, posted_on=None)
        if resumption.is_emailed and recipient.is_emailed:
            _request_posting(session, actor, meeting, board, occasion)


def _withdraw_announcements(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    announcements: dict[int, MeetingAnnouncement],
    *,
    is_outside: bool,
) -> None:
    """Delete a meeting's announcements, notify the registrars and log it."""
    requested = notifications.get_latest_requests(session, meeting.id)
    addresses = {board.id: board.registrar_email for board in organisation.list_notice_boards(session)}
    for board_id, announcement in announcements.items():
        if addresses[board_id] and (not is_outside or addresses[board_id] in requested):
            notifications.queue_withdrawal(
                session, meeting_id=meeting.id, recipient=addresses[board_id], occasion=announcement.occasion
            )
        session.delete(announcement)
    sentence = "återkallade tillkännagivandet om att sammanträdet är offentligt"
    _record_audit(session, actor, meeting, "withdrawn", sentence)


def send_to_registrar(session: Session, *, actor: Actor | None, meeting: Meeting, board_id: int) -> None:
    """Send the announcement to a board's registrar, for the first time or again."""
    board, occasion = _lock_board_and_occasion(session, meeting, board_id)
    if not board.registrar_email:
        raise DomainError("budget_meeting.no_registrar", board=board.name)
    if board_id not in queries.map_announcements_by_board(session, meeting.id):
        _save_announcement(session, meeting, board, occasion, posted_on=None)
    _request_posting(session, actor, meeting, board, occasion)


def register_posting(
    session: Session, *, actor: Actor | None, meeting: Meeting, board_id: int, posted_on: date
) -> None:
    """Register the day when the announcement went up on a board."""
    board, occasion = _lock_board_and_occasion(session, meeting, board_id)
    domain.check_posted_on(posted_on, held_on=meeting.hours.get_next_day(clock.today()), today=clock.today())
    _save_announcement(session, meeting, board, occasion, posted_on=posted_on)
    sentence = f"registrerade att sammanträdet tillkännagavs på {board.name} {posted_on}"
    _record_audit(session, actor, meeting, "posted", sentence)


def _lock_board_and_occasion(session: Session, meeting: Meeting, board_id: int) -> tuple[NoticeBoard, str]:
    """Lock the meeting and return the board and occasion; raise if it is not announced."""
    agenda_queries.lock_meeting(session, meeting.id)
    occasion = queries.get_announced_occasion(session, meeting)
    if not occasion:
        raise DomainError("budget_meeting.not_announced")
    boards = {board.id: board for board in queries.list_boards(session, clock.today())}
    return db.or_404(boards.get(board_id)), occasion


def _save_announcement(
    session: Session, meeting: Meeting, board: NoticeBoard, occasion: str, *, posted_on: date | None
) -> None:
    session.merge(
        MeetingAnnouncement(meeting_id=meeting.id, notice_board_id=board.id, occasion=occasion, posted_on=posted_on)
    )


def _request_posting(
    session: Session, actor: Actor | None, meeting: Meeting, board: NoticeBoard, occasion: str
) -> None:
    notifications.queue_request(
        session,
        meeting_id=meeting.id,
        recipient=board.registrar_email,
        notice=build_notice_text(session, meeting, occasion),
    )
    sentence = f"begärde tillkännagivande på {board.name} hos {board.registrar_email}"
    _record_audit(session, actor, meeting, "requested", sentence)
