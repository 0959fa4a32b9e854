"""Registers the dashboard package with the application."""

from flask import Flask

from app.kernel.http import menu
from app.site.dashboard import routes
from app.site.dashboard.domain import FOLLOW_OTHERS, REMIND_OTHERS, SEE_OVERVIEW


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
    for order, label, endpoint, permission, covers in (
        (10, "Att göra", "overview.index", SEE_OVERVIEW, ("overview.", "letters.")),
        (11, "Väntar på andra", "overview.waiting", REMIND_OTHERS, ()),
        (13, "Senaste händelser", "overview.news", FOLLOW_OTHERS, ()),
    ):
        menu.add_item(app, "Översikt", label, endpoint, order=order, permission=permission, covers=covers)
