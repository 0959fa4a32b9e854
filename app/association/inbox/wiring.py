"""Registers the inbox package with the application."""

from flask import Flask

from app.association.inbox import domain, routes, services
from app.association.inbox.services import checking, fetching, refetching, screening
from app.kernel.core import errors, todo
from app.kernel.health import conditions
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    errors.register_messages(refetching.SENTENCES)
    app.register_blueprint(routes.pages)
    todo.tasks.subscribe(routes.list_post_tasks)
    worker.long_jobs.subscribe(fetching.fetch_post)
    worker.punctual_jobs.add(fetching.fetch_post)
    worker.long_jobs.subscribe(screening.screen_next_message)
    worker.periodic_tasks.subscribe(worker.throttle(services.delete_dismissed, worker.SWEEP_INTERVAL))
    conditions.health_checks.subscribe(checking.check_mailbox)
