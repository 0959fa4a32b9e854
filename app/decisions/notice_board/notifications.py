"""The notice that a member's registrar is asked to post, and the e-mail that carries it."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.notice_board import domain
from app.kernel.core.settings import absolute_url, has_public_address
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.swedish import format_day
from app.meetings.minutes.domain.freezing import AttestedMinutes

_SUBJECT_TYPE = "notice_request"  # about a version of minutes

_NOTICE = """{association}
{title}

Organ: {body}
Sammanträdesdatum: {dates}
Paragrafer: {paragraphs}
Justeringsdatum: {attested_on}
Protokollet förvaras hos: {kept_at}

{how_to_appeal}"""

_REQUEST = """Till registratorn

Sätt upp anslaget nedan på {board} senast den {due}, och ange på det vilket datum det sätts upp.

Anslaget ska vara uppe i tre veckor efter den dagen. Slutar tiden på en lördag, en helgdag eller \
midsommar-, jul- eller nyårsafton ska det vara uppe till och med nästa vardag. Sätts det upp den \
{due} tas det ned tidigast den {take_down_on}.

Meddela {contact} vilket datum anslaget sattes upp, och senare vilket datum det togs ned.

ANSLAG

{notice}
{link}
--
Du får det här meddelandet eftersom justeringen ska tillkännages hos varje kommun och region som \
är medlem i förbundet (19 § lagen om finansiell samordning av rehabiliteringsinsatser).
"""


def _title(minutes: AttestedMinutes) -> str:
    immediate = minutes.paragraphs if minutes.paragraph_id else ""
    return domain.notice_title(minutes.body_name, minutes.meeting_on, immediate=immediate)


def format_notice(session: Session, minutes: AttestedMinutes) -> str:
    """Return the text that a member puts on its notice board (rules F7, K19)."""
    return _NOTICE.format(
        association=minutes.letterhead["namn"],
        title=_title(minutes),
        body=minutes.body_name,
        dates=minutes.dates,
        paragraphs=minutes.paragraphs,
        attested_on=minutes.attested_on.isoformat(),
        kept_at=minutes.kept_at,
        how_to_appeal=organisation.charter(session).how_to_appeal,
    )


def queue_request(
    session: Session, minutes: AttestedMinutes, *, board_name: str, recipient: str, due: date
) -> None:
    association = organisation.get_association(session)
    link = f"\nFörbundets anslagstavla: {absolute_url(domain.BOARD_PATH)}\n"
    outbox.queue_mail(
        session,
        recipient=recipient,
        heading=f"Anslag från {association.name}, sätt upp senast {format_day(due)}",
        body=_REQUEST.format(
            board=board_name,
            due=format_day(due),
            take_down_on=format_day(domain.period(due).take_down_on),
            contact=association.email or "förbundets kansli",
            notice=format_notice(session, minutes),
            link=link if has_public_address() else "",
        ),
        subject_type=_SUBJECT_TYPE,
        subject_id=minutes.version_id,
    )


def latest_requests(session: Session, version_id: int) -> dict[str, OutboxMessage]:
    """Return the latest request about a version of minutes to each address."""
    messages = outbox.messages_about(session, subject_type=_SUBJECT_TYPE, subject_id=version_id)
    return {message.recipient: message for message in messages}
