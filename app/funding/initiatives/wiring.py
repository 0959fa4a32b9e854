"""Registers the initiatives package with the application."""

from flask import Flask

from app.association.register.services.readers import files_naming
from app.association.saved_mail.queries import initiative_names
from app.decisions.matters.queries.recusals import grant_cases
from app.decisions.public_minutes.queries import case_names, related_cases
from app.documents.secret_text.queries import other_passages
from app.funding.agreements.services import agreement_signed
from app.funding.initiatives import domain, queries, routes, services
from app.funding.initiatives.queries import names as name_queries
from app.kernel.core import errors
from app.kernel.jobs import worker


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.register_blueprint(routes.public)
    agreement_signed.subscribe(services.on_agreement_signed)
    worker.periodic_tasks.subscribe(services.hand_over_grants)
    case_names.provide(name_queries.list_case_names)
    initiative_names.provide(name_queries.list_names_with_case_ids)
    files_naming.provide(name_queries.list_files_naming)
    related_cases.provide(queries.list_related_cases)
    grant_cases.provide(queries.list_grant_cases)
    other_passages.subscribe(name_queries.list_name_passages)
