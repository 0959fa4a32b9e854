"""Telling the office by mail what has come, several things in one letter.

A package calls :func:`arrived` in the transaction that takes something in.
"""

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.reminders import queries
from app.association.reminders.domain import is_time_for_news
from app.association.reminders.models import Arrival
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.days import is_office_hours
from app.kernel.mail.templating import queue_rendered, render_email


def arrived(session: Session, *, actor: Actor | None, text: str, place: str) -> None:
    """Remember that something has come; what the office did itself is no news.

    ``text`` is the line of the letter, and ``place`` the path of the page that deals with it.
    """
    if actor is None or not is_office(actor, None):
        session.add(Arrival(came_at=clock.now(), text=text, place=place))


def mail_office(session: Session) -> None:
    """Mail the office what has come since the last letter; what the worker does now and then.

    What comes at night or on a day off waits until somebody is at work.
    """
    now = clock.now()
    found = queries.arrivals(session)
    if (
        not found
        or not is_office_hours(now)
        or not is_time_for_news([one.came_at for one in found], now)
    ):
        return
    if organisation.charter(session).arrivals_by_mail:
        association = organisation.get_association(session).name
        email = render_email(
            "association/reminders/email/arrivals.txt", association=association, arrivals=found
        )
        office = organisation.office_at(session, now.date())
        for address, name in {
            seat.email.lower(): seat.name for seat in office if seat.email
        }.items():
            queue_rendered(
                session,
                email,
                sender=association,
                address=address,
                name=name,
                subject_type=Arrival.__tablename__,
                subject_id=found[0].id,
            )
    for one in found:
        session.delete(one)
