"""Money in and planned: members' contributions, the budget, samråd, and the table of the year."""

from flask import Flask

from app.books.services import line_users, planned_initiatives
from app.budget import domain, queries, routes
from app.budget.routes import consulting, contributions, versions
from app.budget.services import adopting
from app.kernel import errors, menu
from app.kernel.hooks import tasks
from app.registry.services import case_panels, decision_recorded
from app.rulings.queries.frame import budgeted

_PLACES = (
    ("Läget", "outlook", 36, ()),
    ("Budget", "budget", 37, ("consultation.",)),
    ("Bidrag", "contributions", 38, ()),
)


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    for part in (routes, versions, contributions, consulting):
        app.register_blueprint(part.pages)
    budgeted.subscribe(queries.adopted_words)
    decision_recorded.subscribe(adopting.follow_decision)
    line_users.subscribe(queries.line_used)
    planned_initiatives.subscribe(queries.planned)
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
