"""Money in and planned: members' contributions, the budget, samråd, and the table of the year."""

from flask import Flask

from app.applications.queries.deciding import budgeted
from app.budget import domain, queries
from app.budget.services import adopting
from app.kernel import errors
from app.registry.services import decision_recorded


def init_app(app: Flask) -> None:  # noqa: ARG001
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    budgeted.subscribe(queries.adopted_words)
    decision_recorded.subscribe(adopting.follow_decision)
