"""The notice that a member's registrar is asked to post, and the e-mail that carries it."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.notice_board import domain
from app.kernel.core.settings import absolute_url, has_public_address
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templating import queue_rendered, render_email, render_text
from app.meetings.minutes.domain.freezing import AttestedMinutes

_SUBJECT_TYPE = "notice_request"  # about a version of minutes


def format_notice(session: Session, minutes: AttestedMinutes) -> str:
    """Return the text that a member puts on its notice board (rules F7, K19)."""
    immediate = minutes.paragraphs if minutes.paragraph_id else ""
    return render_text(
        "decisions/notice_board/email/_notice.txt",
        minutes=minutes,
        title=domain.format_notice_title(minutes.body_name, minutes.meeting_on, immediate=immediate),
        how_to_appeal=organisation.get_charter(session).how_to_appeal,
    )


def queue_request(session: Session, minutes: AttestedMinutes, *, board_name: str, recipient: str, due: date) -> None:
    """Queue an e-mail that asks a member's registrar to post the notice."""
    association = organisation.get_association(session)
    email = render_email(
        "decisions/notice_board/email/request.txt",
        association=association,
        board=board_name,
        due_on=due,
        take_down_on=domain.compute_period(due).take_down_on,
        notice=format_notice(session, minutes),
        link=absolute_url(domain.BOARD_PATH) if has_public_address() else "",
    )
    queue_rendered(
        session,
        email,
        sender=association.name,
        address=recipient,
        subject_type=_SUBJECT_TYPE,
        subject_id=minutes.version_id,
    )


def get_latest_requests(session: Session, version_id: int) -> dict[str, OutboxMessage]:
    """Return the latest request about a version of minutes to each address."""
    messages = outbox.messages_about(session, subject_type=_SUBJECT_TYPE, subject_id=version_id)
    return {message.recipient: message for message in messages}
