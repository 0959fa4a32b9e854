"""An application as a whole: its page, the list, tasks, reminders and the JSON file."""

from flask import Flask

from app.applications import policies
from app.casework import cli
from app.casework.queries.tasks import cases_to_register
from app.casework.routes import applicant_page, intake, lists, open_data, tasks, workspace
from app.casework.services.reminders import awaited
from app.kernel import hooks, menu
from app.kernel.authz import PUBLIC
from app.registry import services as registry
from app.reminders import services as reminders


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    app.register_blueprint(open_data.grants)
    cli.init_app(app)
    registry.decision_unstated.subscribe(workspace.unstated)
    registry.matter_panels.subscribe(workspace.matter_panel)
    registry.case_panels.subscribe(workspace.application_panel)
    registry.case_deadlines.subscribe(tasks.deadlines)
    registry.unregistered_cases.subscribe(cases_to_register)
    hooks.tasks.subscribe(tasks.preparation_tasks)
    hooks.tasks.subscribe(tasks.handling_tasks)
    hooks.tasks.subscribe(tasks.board_tasks)
    hooks.tasks.subscribe(tasks.applicant_tasks)
    reminders.awaited.subscribe(awaited)
    menu.add_item(
        app,
        "Insatser",
        "Ansökningar",
        "applications.index",
        order=30,
        permission=policies.SEE_APPLICATIONS,
        covers=("applications.",),
    )
    menu.add_item(
        app,
        "Ekonomi",
        "Statistik",
        "applications.statistics",
        order=41,
        permission=policies.FOLLOW_MONEY,
    )
    menu.add_item(
        app,
        menu.PUBLIC_PAGES,
        "Beviljat",
        "grants.index",
        order=85,
        permission=PUBLIC,
        covers=("grants.", "initiatives."),
    )
