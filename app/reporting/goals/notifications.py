"""Letters about a good example. They never hold its text, which may point somebody out."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.association.accounts.services.entry_links import issue_link
from app.association.organisation import queries as organisation
from app.association.reminders.services import ReminderLetter, queue_letter
from app.kernel.core import clock, settings
from app.kernel.core.actor import Actor
from app.reporting.goals.models import GoodExample

_ASKED = """{name} ber dig läsa ett gott exempel till det sociala bokslutet för {year}. Det får \
inte visas förrän någon som inte har skrivit det har svarat på frågan: kan någon kännas igen?

Läs och svara här:"""

_RETURNED = """{name} har läst ditt goda exempel för {year} och tror att någon kan kännas igen.

Läs kommentaren och skriv om exemplet här:
{link}"""


def _path(example: GoodExample) -> str:
    return f"/mal/{example.year}/goda-exempel/{example.id}"


def _text(words: str, actor: Actor, example: GoodExample) -> str:
    link = settings.absolute_url(_path(example))
    return words.format(name=actor.name, year=example.year, link=link)


def mail_asked(
    session: Session, actor: Actor, example: GoodExample, readers: Sequence[organisation.SeatRow]
) -> None:
    """Ask those who may be the second reader."""
    text, why = _text(_ASKED, actor, example), "kansliet har bett dig läsa exemplet"
    links = {
        seat.email.lower(): issue_link(
            session, actor=actor, person_id=seat.person_id, target=_path(example)
        )
        for seat in readers
    }
    people = [(seat.name, seat.email) for seat in readers]
    queue_letter(session, ReminderLetter(people, "Läs ett gott exempel", text, why, links), example)


def mail_returned(session: Session, actor: Actor, example: GoodExample) -> None:
    """Tell the writers that somebody can be recognised."""
    seats = organisation.office_at(session, clock.today())
    writers = [(one.name, one.email) for one in seats if one.person_id in example.access.writers]
    text, why = _text(_RETURNED, actor, example), "du har skrivit i exemplet"
    queue_letter(
        session, ReminderLetter(writers, "Ett gott exempel behöver skrivas om", text, why), example
    )
