"""The public notice board and what the public may see."""

from flask import Flask

from app.association.services import board_used
from app.documents.services import register_renderer
from app.kernel import audit, errors, hooks, menu, worker
from app.kernel.authz import PUBLIC
from app.meetings.services import workspace_panels
from app.minutes.services import attested, attested_immediately, notice_sentence
from app.publication import domain, queries, routes, services
from app.publication.routes import public
from app.publication.services import proving
from app.registry.services import appeal_ends


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(public.site)
    app.register_blueprint(public.notices)
    app.register_blueprint(routes.pages)
    attested.subscribe(services.announce)
    attested_immediately.subscribe(services.announce)
    notice_sentence.subscribe(services.announced_sentence)
    board_used.subscribe(queries.has_notices)
    appeal_ends.subscribe(services.appeal_ends)
    worker.periodic_tasks.subscribe(services.take_down_due)
    worker.periodic_tasks.subscribe(proving.queue_warning_when_unseen)
    public.init_app(app)
    register_renderer("anslagsbevis", proving.render_proof)
    workspace_panels.subscribe(routes.notice_panel)
    hooks.tasks.subscribe(routes.notice_tasks)
    audit.verifications.subscribe(services.verify_postings)
    menu.add_item(
        app,
        menu.PUBLIC_PAGES,
        "Anslagstavla",
        "notices.index",
        order=90,
        permission=PUBLIC,
        covers=("notices.",),
    )
