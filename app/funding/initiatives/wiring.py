"""Registers the initiatives package with the application."""

from flask import Flask

from app.association.register.services import case_panels
from app.association.register.services.readers import files_naming
from app.decisions.public_minutes.queries import case_names, related_cases
from app.documents.secret_text.queries import other_passages
from app.funding.agreements.services import agreement_signed
from app.funding.initiatives import domain, queries, routes, services
from app.funding.reports.domain import SEE_ALL
from app.kernel.core import errors
from app.kernel.core.features import Feature
from app.kernel.http import menu


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.register_blueprint(routes.public)
    agreement_signed.subscribe(services.on_agreement_signed)
    case_panels.subscribe(routes.build_initiative_panel)
    case_names.subscribe(queries.list_case_names)
    files_naming.subscribe(queries.list_files_naming)
    related_cases.subscribe(queries.list_related_cases)
    other_passages.subscribe(queries.list_name_passages)
    menu.add_item(
        app,
        "Ansökningar",
        "Insatser",
        "followup.index",
        order=31,
        permission=domain.SEE_INITIATIVES,
        covers=("followup.", "reports."),
        own_section_for=domain.sees_only_own,
        fallback=menu.Fallback(Feature.MONEY, "Ekonomi", 40, SEE_ALL),  # for the own projects
    )
