"""Applications for co-financing: from the first draft to the board's decision and agreement."""

from importlib import import_module
from pkgutil import iter_modules
from types import ModuleType

from flask import Flask

from app.applications import cli, domain, policies, queries, routes
from app.applications.domain.changing import applied_words
from app.applications.domain.preparing import GROUND_WORDS
from app.applications.routes import listing, tasks, workspace
from app.applications.routes.calls import funding
from app.applications.services import calls, changing, deciding, paper, preparing, proposing
from app.applications.services.reminding import awaited
from app.kernel import errors, hooks, menu, worker
from app.kernel.authz import PUBLIC
from app.registry import services as registry
from app.reminders import services as reminders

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
    for module in _imported(domain):
        errors.add_sentences(getattr(module, "SENTENCES", {}))
    _imported(routes)  # each module adds its pages
    for blueprint in (routes.pages, funding, listing.grants):
        app.register_blueprint(blueprint)
    app.jinja_env.globals.update(stance_words=domain.STANCE_WORDS, ground_words=GROUND_WORDS)
    app.add_template_filter(applied_words, "applied")
    cli.init_app(app)
    registry.decision_recorded.subscribe(deciding.record)
    registry.matter_lost.subscribe(proposing.lost)
    registry.matter_moved.subscribe(proposing.moved)
    registry.matter_regained.subscribe(proposing.regained)
    registry.matters_waiting.subscribe(proposing.waiting)
    registry.matter_called.subscribe(proposing.call_up)
    registry.matters_waiting.subscribe(changing.declines_waiting)
    registry.matter_called.subscribe(changing.call_up_decline)
    registry.decision_unstated.subscribe(workspace.unstated)
    registry.returns_itself.subscribe(deciding.returns_itself)
    registry.matter_panels.subscribe(workspace.matter_panel)
    registry.recusal_hints.subscribe(preparing.board_hints)
    hooks.tasks.subscribe(tasks.preparation_tasks)
    registry.case_panels.subscribe(workspace.application_panel)
    registry.case_deadlines.subscribe(tasks.deadlines)
    registry.unregistered_cases.subscribe(queries.cases_to_register)
    hooks.tasks.subscribe(tasks.handling_tasks)
    hooks.tasks.subscribe(tasks.board_tasks)
    hooks.tasks.subscribe(tasks.applicant_tasks)
    reminders.awaited.subscribe(awaited)
    worker.now_and_then.subscribe(calls.tidy)
    worker.now_and_then.subscribe(worker.seldom(paper.queue_pdfs))
    for door, label, endpoint, order, needed, covers in _PLACES:
        menu.add_place(app, door, label, endpoint, order=order, needed=needed, covers=covers)


def _imported(package: ModuleType) -> list[ModuleType]:
    found = iter_modules(package.__path__, f"{package.__name__}.")
    return [import_module(one.name) for one in found]
