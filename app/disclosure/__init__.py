"""Published minutes: masked by a person, shown to everybody."""

from flask import Flask

from app.disclosure import domain, routes, services
from app.disclosure.routes import (
    marked_panel,
    published_decisions,
    published_panel,
    publishing_tasks,
)
from app.kernel import audit, errors, menu, worker
from app.kernel.authz import PUBLIC
from app.kernel.hooks import tasks
from app.meetings.services import workspace_panels
from app.registry.services import case_panels, decisions_published


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    app.register_blueprint(routes.public)
    app.register_blueprint(routes.pages)
    worker.now_and_then.subscribe(services.unpublish_ended)
    worker.now_and_then.subscribe(services.seal_published)
    audit.verifications.subscribe(services.verify_published)
    workspace_panels.subscribe(published_panel)
    case_panels.subscribe(marked_panel)
    decisions_published.subscribe(published_decisions)
    tasks.subscribe(publishing_tasks)
    menu.add_place(
        app,
        menu.PUBLIC_PAGES,
        "Protokoll",
        "published.index",
        order=91,
        needed=PUBLIC,
        covers=("published.",),
    )
