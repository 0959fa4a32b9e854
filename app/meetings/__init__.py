"""Meetings, agendas and summonses."""

from flask import Flask

from app.association.services import seat_used
from app.documents.services import register_renderer
from app.kernel import errors, menu, worker
from app.kernel.hooks import tasks
from app.meetings import domain, policies, queries, routes, services
from app.meetings.domain import by_link, replying
from app.meetings.queries.meetings import own_cases
from app.meetings.routes.agenda import author_tasks
from app.meetings.routes.tasks import reply_tasks, summons_tasks
from app.meetings.routes.workspace import meeting_panel
from app.meetings.services import agenda, waiting
from app.meetings.services.replying import ask_after_lost_seats
from app.meetings.services.summoning import remind_unopened
from app.registry.services import (
    case_panels,
    matter_meetings,
    matter_placed,
    matter_taken_off,
    meeting_cases,
    meetings_ahead,
)


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    errors.add_sentences(replying.SENTENCES)
    errors.add_sentences(by_link.SENTENCES)
    routes.init_app(app)
    register_renderer("kallelse", services.render_summons)
    case_panels.subscribe(meeting_panel)
    meeting_cases.subscribe(own_cases)
    meetings_ahead.subscribe(waiting.ahead)
    matter_meetings.subscribe(waiting.meetings_of)
    matter_placed.subscribe(waiting.place)
    matter_taken_off.subscribe(waiting.take_off)
    seat_used.subscribe(queries.called_by_seat)
    tasks.subscribe(summons_tasks)
    tasks.subscribe(author_tasks)
    tasks.subscribe(reply_tasks)
    worker.now_and_then.subscribe(remind_unopened)
    worker.now_and_then.subscribe(worker.seldom(ask_after_lost_seats))
    menu.add_place(
        app,
        "Möten",
        "Sammanträden",
        "meetings.index",
        order=20,
        needed=policies.READ_MEETINGS,
        covers=(  # their pages are parts of a meeting
            *("meetings.", "minutes.", "packets.", "publication.", "dispatch.", "reading."),
            *("review.", "signing.", "correction.", "disclosure.", "earlier."),
        ),
    )
