"""What has been decided, as the public meets it: pages, and letters to those who want them."""

from flask import Flask

from app.decisions import domain, routes, services
from app.decisions.routes import reading
from app.disclosure.services import decided_in
from app.kernel import errors, menu, worker
from app.kernel.authz import PUBLIC
from app.publication.services import decided_at, read_at
from app.registry.services import decisions_published


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    app.register_blueprint(routes.front)
    app.register_blueprint(routes.pages)
    read_at.subscribe(reading.read_at)
    decided_at.subscribe(reading.decided_at)
    decided_in.subscribe(reading.decided_in)
    decisions_published.subscribe(reading.granted_pages)
    services.announced_grants.subscribe(reading.announced_grants)
    worker.now_and_then.subscribe(services.queue_letters)
    worker.now_and_then.subscribe(services.tidy)
    for door, label, order in (
        (menu.OWN, menu.PUBLIC_PAGES, 74),
        (menu.PUBLIC_PAGES, "Beslut", 75),
    ):
        menu.add_place(
            app,
            door,
            label,
            "decisions.index",
            order=order,
            needed=PUBLIC,
            lists=("decisions.of_year",),
            covers=("decisions.",),
        )
