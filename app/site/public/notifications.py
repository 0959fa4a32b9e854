"""The letters to those who want new decisions by mail."""

from datetime import date

from sqlalchemy.orm import Session

from app.decisions.notice_board.queries import NoticeRow
from app.kernel.mail.outbox import queue_mail
from app.kernel.text.swedish import format_day
from app.site.public.models import Subscription

_QUESTION = """Hej!

Någon, förmodligen du, vill ha nya beslut av {association} till den här adressen. Öppna sidan \
nedan och bekräfta, så får du ett brev när ett protokoll är justerat och går att överklaga.

{link}

Gör du inget får du inga fler brev, och adressen glöms efter tre dagar.

Med vänlig hälsning
{association}
"""

_NOTICE = """{title}.

Så läser du protokollet, och så överklagar du:
{notice}

{last_day}

Med vänlig hälsning
{association}

--
Du får det här brevet för att du har bett om nya beslut med e-post.
Sluta få breven: {link}
"""


def send_question(
    session: Session, subscription: Subscription, *, link: str, association: str
) -> None:
    """Ask the owner of an address whether it was she who gave it."""
    text = _QUESTION.format(association=association, link=link)
    _send(session, subscription, f"Vill du ha nya beslut av {association}?", text)


def send_notice(
    session: Session,
    subscription: Subscription,
    notice: NoticeRow,
    *,
    address: str,
    link: str,
    association: str,
) -> None:
    """Tell of one notice: what it is about, where it is read, how long it can be appealed."""
    text = _NOTICE.format(
        title=notice.title,
        notice=address,
        last_day=_last_day_sentence(notice.appeal_until),
        association=association,
        link=link,
    )
    _send(session, subscription, notice.title, text)


def _last_day_sentence(last_day: date | None) -> str:
    if last_day is None:
        return (
            "Sista dagen att överklaga bestäms när justeringen är anslagen hos varje kommun och "
            "region i förbundet. Datumet visas då på sidan ovan."
        )
    return f"Sista dagen att överklaga är den {format_day(last_day)}."


def _send(session: Session, subscription: Subscription, heading: str, text: str) -> None:
    queue_mail(
        session,
        recipient=subscription.email,
        heading=heading,
        body=text,
        subject_type=Subscription.__tablename__,
        subject_id=subscription.id,
    )
