"""Registers the register package with the application."""

from flask import Flask

from app.association.organisation.services import number_series
from app.association.organisation.services.duties import duties
from app.association.register import domain, exchange, routes, services
from app.association.register.routes import moving
from app.association.register.services import handover
from app.kernel.core import errors
from app.kernel.http import menu

_TABS = (
    ("Pågående", "registry.ongoing", ()),
    ("Avslutade", "registry.closed", ()),
    ("Mötesärenden", "registry.of_meetings", ()),
    ("Nya ansökningar", "registry.unregistered", ()),
    ("Alla ärenden", "registry.index", ("registry.", "saved_mail.", "reported_records.")),
)


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    errors.register_messages(domain.SENTENCES)
    errors.register_messages(exchange.SENTENCES)
    number_series.subscribe(services.list_case_series)
    app.register_blueprint(routes.pages)
    for order, (label, endpoint, covers) in enumerate(_TABS, start=60):
        menu.add_item(app, "Diarium", label, endpoint, order=order, permission=domain.READ_REGISTER, covers=covers)
