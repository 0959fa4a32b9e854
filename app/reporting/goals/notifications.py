"""E-mails about a good example. They never quote it, since it may identify someone."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.reminders.services import ReminderEmail, queue_reminder_email
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.mail.templates import render_email
from app.reporting.goals.models import GoodExample


def _build_path(example: GoodExample) -> str:
    return f"/mal/{example.year}/goda-exempel/{example.id}"


def queue_review_request(
    session: Session, actor: Actor, example: GoodExample, readers: Sequence[seat_queries.SeatRow]
) -> None:
    """Queue the e-mail asking for a review."""
    email = render_email(
        "reporting/goals/email/review_request.txt", sender=actor.name, year=example.year, path=_build_path(example)
    )
    people = [(seat.name, seat.email) for seat in readers]
    queue_reminder_email(session, ReminderEmail(people, email), example, actor=actor)


def queue_example_returned(session: Session, actor: Actor, example: GoodExample) -> None:
    """Tell the writers that the reader thinks someone can be recognised."""
    email = render_email(
        "reporting/goals/email/example_returned.txt", reader=actor.name, year=example.year, path=_build_path(example)
    )
    seats = seat_queries.list_office_seats(session, clock.today())
    writers = [(seat.name, seat.email) for seat in seats if seat.person_id in example.access.writers]
    queue_reminder_email(session, ReminderEmail(writers, email), example)
