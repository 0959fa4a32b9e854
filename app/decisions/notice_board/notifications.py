"""The notice that a member's registrar is asked to post, the e-mail that carries it, and the reminder."""

from datetime import date
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.association.reminders.services import Awaited, ReminderEmail
from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.models import NotifiedDay
from app.kernel.core import clock
from app.kernel.core.settings import absolute_url, has_public_address
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templates import Email, queue_rendered, render_email, render_text
from app.kernel.text.swedish import format_day
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

if TYPE_CHECKING:
    from app.association.organisation.models import NoticeBoard

_SUBJECT_TYPE = "notice_request"  # about a version of minutes


def format_notice(session: Session, minutes: AttestedMinutes) -> str:
    """Return the text that a member puts on its notice board (rules F7, K19)."""
    immediate = minutes.paragraphs if minutes.paragraph_id else ""
    return render_text(
        "decisions/notice_board/email/_notice.txt",
        minutes=minutes,
        title=domain.format_notice_title(minutes.body_name, minutes.meeting_on, immediate=immediate),
        how_to_appeal=settings_queries.get_charter(session).how_to_appeal,
    )


def queue_request(session: Session, minutes: AttestedMinutes, *, board: NoticeBoard, due: date) -> None:
    """Queue an e-mail that asks a member's registrar to post the notice.

    Nobody knows the last day yet, so every registrar gets the one that follows if the last of them posts on ``due``.
    """
    last_day = domain.last_day_to_appeal(due)
    postings = queries.list_version_postings(session, minutes.version_id)
    email = render_email(
        "decisions/notice_board/email/request.txt",
        association=organisation.get_association(session),
        board=board.name,
        due_on=due,
        last_day=last_day,
        is_repost=any(posting.notice_board_id == board.id and posting.broken_at for posting in postings),
        notice=format_notice(session, minutes),
        link=absolute_url(domain.BOARD_PATH) if has_public_address() else "",
    )
    _queue(session, minutes, board, email, last_day)


def queue_last_day(session: Session, minutes: AttestedMinutes, *, board: NoticeBoard, last_day: date | None) -> None:
    """Queue an e-mail that tells a registrar how long the notice must stay up, or that it can come down."""
    email = render_email(
        "decisions/notice_board/email/last_day.txt",
        association=organisation.get_association(session),
        board=board.name,
        minutes=minutes,
        last_day=last_day,
        is_over=last_day is not None and last_day < clock.today(),
        instruction=domain.describe_instruction(last_day, clock.today()),
    )
    _queue(session, minutes, board, email, last_day)


def _queue(session: Session, minutes: AttestedMinutes, board: NoticeBoard, email: Email, last_day: date | None) -> None:
    session.add(NotifiedDay(minutes_version_id=minutes.version_id, notice_board_id=board.id, last_day=last_day))
    queue_rendered(
        session,
        email,
        sender=organisation.get_association(session).name,
        address=board.registrar_email,
        subject_type=_SUBJECT_TYPE,
        subject_id=minutes.version_id,
    )


def get_latest_requests(session: Session, version_id: int) -> dict[str, OutboxMessage]:
    """Return the latest request about a version of minutes to each address."""
    messages = outbox.messages_about(session, subject_type=_SUBJECT_TYPE, subject_id=version_id)
    return {message.recipient: message for message in messages}


def list_awaited(session: Session, today: date) -> list[Awaited]:
    """List the registrars who were asked to post a notice and have not said when it went up."""
    rows = [row for row in queries.list_waiting_boards(session, today) if row.is_requested]
    boards = {board.id: board for board in organisation.list_notice_boards(session, today)} if rows else {}
    awaited = []
    for row in rows:
        board = boards[row.board_id]
        meeting = minutes_queries.get_version(session, row.version_id).meeting
        awaited.append(
            Awaited(
                subject=board,
                part=row.version_id,
                title=f"Anslag från sammanträdet den {format_day(row.held_on)}",
                thing="anslaget",
                who=board.name,
                since=row.attested_on,
                due_on=domain.compute_posting_deadline(row.attested_on),
                days=(1,),
                place=f"/sammantraden/{meeting.day.slug}/efter#anslag",
                build_email=partial(_build_reminder, session, row.version_id, board),
                filed_under=meeting,
            )
        )
    return awaited


def _build_reminder(session: Session, version_id: int, board: NoticeBoard, _today: date) -> ReminderEmail:
    minutes = minutes_services.build_attested_minutes(session, minutes_queries.get_version(session, version_id))
    email = render_email(
        "decisions/notice_board/email/reminder.txt",
        association=organisation.get_association(session),
        board=board.name,
        notice=format_notice(session, minutes),
    )
    return ReminderEmail([(board.name, board.registrar_email)], email)
