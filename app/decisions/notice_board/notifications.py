"""The notice that a member's registrar is asked to post, and the e-mail that carries it."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.models import NotifiedDay
from app.kernel.core.settings import absolute_url, has_public_address
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templating import Email, queue_rendered, render_email, render_text
from app.meetings.minutes.domain.freezing import AttestedMinutes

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
    """Queue an e-mail that gives a registrar a new last day, or asks to keep the notice up until further notice."""
    email = render_email(
        "decisions/notice_board/email/last_day.txt",
        association=organisation.get_association(session),
        board=board.name,
        minutes=minutes,
        last_day=last_day,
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
