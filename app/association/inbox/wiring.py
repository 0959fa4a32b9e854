"""Registers the inbox package with the application."""

from flask import Flask

from app.association.inbox import domain, routes, services
from app.association.inbox.services import fetch_job, health_check, retries, screening_job
from app.kernel.core import errors, todo
from app.kernel.health import conditions
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    errors.register_messages(retries.SENTENCES)
    app.register_blueprint(routes.pages)
    todo.tasks.subscribe(routes.list_post_tasks)
    worker.long_jobs.subscribe(fetch_job.fetch_post)
    worker.punctual_jobs.add(fetch_job.fetch_post)
    worker.long_jobs.subscribe(screening_job.screen_next_message)
    worker.periodic_tasks.subscribe(worker.throttle(services.delete_dismissed, worker.SWEEP_INTERVAL))
    conditions.health_checks.subscribe(health_check.check_mailbox)
