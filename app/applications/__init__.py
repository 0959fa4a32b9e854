"""Applications for co-financing: from the first draft to the board's decision and agreement."""

from flask import Flask

from app.applications import cli, domain, policies, routes
from app.applications.queries.applications import cases_to_register
from app.applications.routes.tasks import (
    applicant_tasks,
    board_tasks,
    deadlines,
    handling_tasks,
    preparation_tasks,
)
from app.applications.routes.workspace import application_panel, matter_panel
from app.applications.services import (
    calls,
    changing,
    deciding,
    paper,
    preparing,
    proposing,
    reminding,
)
from app.kernel import errors, menu, worker
from app.kernel.authz import PUBLIC
from app.kernel.hooks import tasks
from app.registry.services import (
    case_deadlines,
    case_panels,
    decision_recorded,
    matter_called,
    matter_lost,
    matter_moved,
    matter_panels,
    matter_regained,
    matters_waiting,
    recusal_hints,
    returns_itself,
    unregistered_cases,
)
from app.reminders.services import awaited

_PLACES = (
    (
        "Insatser",
        "Ansökningar",
        "applications.index",
        30,
        policies.SEE_APPLICATIONS,
        ("applications.",),
    ),
    (
        "Insatser",
        "Utlysningar",
        "applications.calls",
        32,
        policies.MANAGE_CALLS,
        ("applications.call",),
    ),
    ("Ekonomi", "Ram", "applications.frame", 40, policies.FOLLOW_MONEY, ()),
    ("Ekonomi", "Statistik", "applications.statistics", 41, policies.FOLLOW_MONEY, ()),
    (menu.PUBLIC_PAGES, "Sök medel", "funding.public_calls", 80, PUBLIC, ("funding.",)),
    (menu.PUBLIC_PAGES, "Beviljat", "grants.index", 85, PUBLIC, ("grants.", "initiatives.")),
)


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    routes.init_app(app)
    cli.init_app(app)
    decision_recorded.subscribe(deciding.record)
    matter_lost.subscribe(proposing.lost)
    matter_moved.subscribe(proposing.moved)
    matter_regained.subscribe(proposing.regained)
    matters_waiting.subscribe(proposing.waiting)
    matter_called.subscribe(proposing.call_up)
    matters_waiting.subscribe(changing.declines_waiting)
    matter_called.subscribe(changing.call_up_decline)
    returns_itself.subscribe(deciding.returns_itself)
    matter_panels.subscribe(matter_panel)
    recusal_hints.subscribe(preparing.board_hints)
    tasks.subscribe(preparation_tasks)
    case_panels.subscribe(application_panel)
    case_deadlines.subscribe(deadlines)
    unregistered_cases.subscribe(cases_to_register)
    tasks.subscribe(handling_tasks)
    tasks.subscribe(board_tasks)
    tasks.subscribe(applicant_tasks)
    awaited.subscribe(reminding.awaited)
    worker.now_and_then.subscribe(calls.tidy)
    worker.now_and_then.subscribe(worker.seldom(paper.queue_pdfs))
    for door, label, endpoint, order, needed, covers in _PLACES:
        menu.add_place(app, door, label, endpoint, order=order, needed=needed, covers=covers)
