"""People who leave."""

from datetime import timedelta

from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services import departures, duties
from app.kernel.core import clock


def record_leaving(session, actor, person_id, *, keeps_seats=False, **outcomes):
    """Make yesterday somebody's last day, with an outcome for each duty that is named."""
    seat_ids = set() if keeps_seats else {seat.id for seat in seat_queries.list_person_seats(session, person_id)}
    choices = departures.Choices(
        seat_ids, answers={key: departures.Answer(outcome) for key, outcome in outcomes.items()}
    )
    last_day = clock.today() - timedelta(days=1)
    return departures.record_departure(session, actor=actor, person_id=person_id, last_day=last_day, choices=choices)


def list_handover_links(session, user, key):
    """List what *Någon slutar* shows of one kind of duty, if today is the last day."""
    session.flush()
    rows = duties.list_open_duties(session, user.person_id, clock.today())
    return [link for duty, links in rows if duty.key == key for link in links]
