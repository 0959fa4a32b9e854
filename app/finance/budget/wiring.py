"""Registers the budget package with the application."""

from flask import Flask

from app.association.register.services import case_panels, matter_of_case, matters_waiting
from app.finance.budget import domain, queries, routes
from app.finance.budget.routes import consulting, contributions, versions
from app.finance.budget.services import matter
from app.funding.rulings.queries.frame import budgeted
from app.kernel.core import errors
from app.kernel.core.hooks import tasks
from app.kernel.http import menu
from app.meetings.agenda.queries import budget_cases

_PLACES = (
    ("Budgetuppföljning", "outlook", 36, ()),
    ("Budget", "budget", 37, ("consultation.",)),
    ("Medlemsbidrag", "contributions", 38, ()),
)


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    for part in (routes, versions, contributions, consulting):
        app.register_blueprint(part.pages)
    budgeted.subscribe(queries.adopted_words)
    matter_of_case.subscribe(matter.find_budget_matter)
    matters_waiting.subscribe(matter.list_waiting)
    budget_cases.subscribe(queries.select_budget_cases)
    tasks.subscribe(versions.tasks)
    case_panels.subscribe(versions.case_panel)
    for label, name, order, more in _PLACES:
        menu.add_item(
            app,
            "Ekonomi",
            label,
            f"{name}.index",
            order=order,
            permission=domain.SEE_BUDGET,
            lists=(f"{name}.year",),
            covers=(f"{name}.", *more),
        )
