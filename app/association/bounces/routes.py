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
from app.kernel.mail.outbox import get_status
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
        rows.append({"letter": message, "told": get_status(message), "person": person, "at": address_url})
    total = queries.count_undelivered(session)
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
    """Return a single task for all undelivered e-mails, if there are any."""
    count = queries.count_undelivered(session) if actor.may(SEND_AGAIN) else 0
    if not count:
        return []
    count_text = pluralize(count, "ett meddelande", "meddelanden")
    return [Task(f"Skicka om {count_text} som inte kom fram", url_for("letters.index"))]
