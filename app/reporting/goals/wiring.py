"""Registers the goals package with the application."""

from flask import Flask

from app.kernel.core import errors
from app.kernel.core.hooks import tasks
from app.kernel.http import menu
from app.reporting.goals import domain, routes
from app.reporting.goals.routes import documents, examples, figures, pictures
from app.reporting.indicators.services import public_offers


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    blueprints = [module.pages for module in (routes, documents, examples, figures, pictures)]
    for blueprint in blueprints:
        app.register_blueprint(blueprint)
    tasks.subscribe(examples.list_example_tasks)
    public_offers.subscribe(documents.list_public_offers)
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
        covers=tuple(f"{blueprint.name}." for blueprint in blueprints),
    )
