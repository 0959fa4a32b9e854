"""Registers the public package with the application."""

from flask import Flask

from app.association.personal_links.services import link_kinds
from app.association.register.services.hooks import decisions_published
from app.decisions.notice_board.services.postings import decided_at, read_at
from app.decisions.public_minutes.services import decided_in
from app.kernel.core import errors
from app.kernel.jobs import worker
from app.site.public import domain, routes, services
from app.site.public.routes import (
    decision_lines,
    decision_pages,
    subscriptions,  # adds its pages
)


def init_app(app: Flask) -> None:
    link_kinds.subscribe(services.list_link_kinds)
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.front)
    app.register_blueprint(routes.pages)
    read_at.provide(decision_lines.map_notice_links)
    decided_at.provide(decision_lines.list_notice_decisions)
    decided_in.provide(decision_lines.list_minutes_decisions)
    decisions_published.subscribe(decision_lines.map_announced_grant_urls)
    worker.periodic_tasks.subscribe(services.queue_notice_emails)
    worker.periodic_tasks.subscribe(services.delete_lapsed_subscriptions)
