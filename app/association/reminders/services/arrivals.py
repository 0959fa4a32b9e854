"""E-mail digests that notify the office of incoming items.

A package calls :func:`record_arrival` in the transaction that receives something.
"""

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.reminders import queries
from app.association.reminders.domain import is_digest_due
from app.association.reminders.models import Arrival
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.days import is_office_hours
from app.kernel.database.audit_log import HasIdentity
from app.kernel.mail.templates import find_secret_case, queue_rendered, render_email


def record_arrival(session: Session, *, actor: Actor | None, about: HasIdentity, text: str, path: str) -> None:
    """Record an incoming item for the office's digest, unless the office itself acted.

    ``text`` is its line in the e-mail, and ``path`` the page where it is handled. If the row that it is ``about``
    belongs to a confidential case, the line gives only the case's number (rule O3).
    """
    if actor is None or not is_office(actor, None):
        if case := find_secret_case(session, about.__tablename__, about.id):
            text = f"Nytt i ärende {case.number}" if case.number else "Nytt i ett ärende med sekretessmarkering"
        session.add(Arrival(came_at=clock.now(), text=text, place=path))


def forget_arrivals(session: Session, *, actor: Actor | None, path: str) -> None:
    """Drop what is still to be e-mailed about a page, if it is the office that has now acted there."""
    if actor is not None and is_office(actor, None):
        session.execute(delete(Arrival).filter_by(place=path))


def send_arrival_digest(session: Session) -> None:
    """When a digest is due, e-mail the office its arrivals (if enabled) and delete them.

    A periodic task of the worker. Arrivals at night or on a day off wait until office hours.
    """
    now = clock.now()
    arrivals = queries.lock_arrivals(session)
    if not arrivals or not is_office_hours(now) or not is_digest_due([arrival.came_at for arrival in arrivals], now):
        return
    if settings_queries.get_charter(session).arrivals_by_mail:
        association = organisation.get_association(session).name
        email = render_email("association/reminders/email/arrivals.txt", association=association, arrivals=arrivals)
        office = seat_queries.list_office_seats(session, now.date())
        for address, name in {seat.email.lower(): seat.name for seat in office if seat.email}.items():
            queue_rendered(
                session,
                email,
                sender=association,
                address=address,
                name=name,
                subject_type=Arrival.__tablename__,
                subject_id=arrivals[0].id,
            )
    for arrival in arrivals:
        session.delete(arrival)
