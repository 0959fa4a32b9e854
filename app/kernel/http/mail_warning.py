"""Tell the office when an action has queued e-mail that no server can deliver."""

from flask import Flask, Response, flash, g

from app.kernel.core.actor import is_office
from app.kernel.core.settings import settings
from app.kernel.http.authz import current_actor
from app.kernel.mail import outbox

MESSAGE = "Ingen e-postserver är inställd, så e-posten når inte fram. Meddela mottagarna själv."


def init_app(app: Flask) -> None:
    app.after_request(_warn_of_undeliverable_mail)


def _warn_of_undeliverable_mail(response: Response) -> Response:
    session = g.get("db_session")
    if (
        response.location  # only then does the message come on the page that shows the result
        and session is not None
        and not settings().smtp_host
        and outbox.has_queued_mail(session)
        and is_office(current_actor(), None)
    ):
        flash(MESSAGE, "info")
    return response
