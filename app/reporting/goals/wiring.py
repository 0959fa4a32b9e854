"""Registers the goals package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.kernel.core.hooks import tasks
from app.kernel.http import menu
from app.reporting.goals import domain, routes
from app.reporting.goals.routes import documents, examples, figures
from app.reporting.indicators.services import public_offers


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    blueprints = [part.pages for part in (routes, documents, examples, figures)]
    for one in blueprints:
        app.register_blueprint(one)
    tasks.subscribe(examples.example_tasks)
    public_offers.subscribe(documents.offers)
    menu.add_item(
        app,
        "Verksamhetsår",
        "Mål",
        "social_accounts.this_year",
        order=59,
        permission=domain.SEE_GOALS,
        lists=(
            "social_accounts.year",
            "social_documents.page",
            "social_figures.index",
            "social_figures.scb",
            "good_examples.index",
        ),
        covers=tuple(f"{one.name}." for one in blueprints),
    )
