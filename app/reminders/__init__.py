"""What the program writes by itself: reminders to those who are awaited, news to the office."""

from flask import Flask

from app.kernel import errors, menu, worker
from app.reminders import domain, routes, services
from app.reminders.services import arriving


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    worker.now_and_then.subscribe(services.send_due)
    worker.now_and_then.subscribe(arriving.mail_office)
    menu.add_place(
        app, "Insatser", "Påminnelser", "reminders.index", order=33, needed=domain.SEND_REMINDERS
    )
