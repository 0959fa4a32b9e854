"""The page of undelivered e-mails, and the office's task about them."""

from datetime import date

from flask import Blueprint, render_template, url_for
from sqlalchemy.orm import Session

from app.association.bounces import queries, services
from app.kernel.core.actor import Actor, is_office, permission
from app.kernel.core.hooks import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect
from app.kernel.mail.outbox import get_status, has_become_secret
from app.kernel.text.swedish import pluralize

SEND_AGAIN = permission("letters.send_again", is_office)
MAX_LISTED = 50
pages = Blueprint("letters", __name__, url_prefix="/brev")


@pages.get("")
@requires(SEND_AGAIN)
def index() -> ViewResponse:
    """List undelivered e-mails with the server's reply and where to correct the address."""
    session = db.session()
    messages = queries.list_undelivered(session, limit=MAX_LISTED)
    people = queries.map_people_by_email(session, (message.recipient for message in messages))
    rows = []
    for message in messages:
        address_url = next(filter(None, (subscriber(session, message) for subscriber in services.addressed_at)), None)
        person = people.get(message.recipient.lower())
        status = get_status(message)
        is_secret = status.is_stopped and has_become_secret(session, message)
        rows.append({"letter": message, "told": status, "person": person, "at": address_url, "is_secret": is_secret})
    total, _ = queries.count_undelivered(session)
    return render_template("association/bounces/index.html", rows=rows, number=total)


@pages.post("/<int:message_id>/igen")
@requires(SEND_AGAIN)
def again(message_id: int) -> ViewResponse:
    """Resend an undelivered e-mail to the address now in the register."""
    with db.transaction() as session:
        address = services.resend_email(session, actor=require_actor(), message_id=message_id)
    return flash_and_redirect(f"Meddelandet skickas igen till {address}.", "letters.index")


@pages.post("/<int:message_id>/behovs-inte")
@requires(SEND_AGAIN)
def not_needed(message_id: int) -> ViewResponse:
    """Dismiss an undelivered e-mail from the list."""
    with db.transaction() as session:
        services.dismiss_email(session, actor=require_actor(), message_id=message_id)
    return flash_and_redirect("Meddelandet är borttaget från listan.", "letters.index")


def list_undelivered_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """Return one task for the e-mails that a mark has stopped, and one for all other undelivered ones."""
    total, stopped = queries.count_undelivered(session) if actor.may(SEND_AGAIN) else (0, 0)
    texts = (
        (stopped, "Ta hand om {} som en sekretessmarkering stoppade"),
        (total - stopped, "Skicka om {} som inte kom fram"),
    )
    return [
        Task(text.format(pluralize(count, "ett meddelande", "meddelanden")), url_for("letters.index"))
        for count, text in texts
        if count
    ]
