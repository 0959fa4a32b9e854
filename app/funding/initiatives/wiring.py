"""Registers the initiatives package with the application."""

from flask import Flask

from app.association.register.services import case_panels
from app.funding.agreements.queries.in_force import initiative_in_force
from app.funding.agreements.services import agreement_signed, leads_to, shown_at
from app.funding.initiatives import domain, queries, routes, services
from app.funding.rulings.queries.frame import never_used
from app.kernel.core import errors
from app.kernel.http import menu


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.register_blueprint(routes.public)
    shown_at.subscribe(routes.public_addresses)
    agreement_signed.subscribe(services.begin_or_extend)
    initiative_in_force.subscribe(queries.in_force)
    never_used.subscribe(queries.unused)
    leads_to.subscribe(routes.initiative_link)
    case_panels.subscribe(routes.initiative_panel)
    menu.add_item(
        app,
        "Insatser",
        "Beviljade insatser",
        "followup.index",
        order=31,
        permission=domain.SEE_INITIATIVES,
        covers=("followup.", "reports."),
    )
