"""The year of meetings: the plan, its deadlines, the annual cycle, calendar feeds."""

from flask import Flask

from app.kernel import errors, hooks, menu
from app.planning import domain, routes


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    hooks.tasks.subscribe(routes.duty_tasks)
    menu.add_place(
        app,
        "Året",
        "Årsplan",
        "planning.this_year",
        order=50,
        needed=domain.SEE_PLAN,
        lists=("planning.year",),
        covers=("planning.",),
    )
