"""Undelivered e-mails and the office's task about them, and the files that e-mails have carried."""

from datetime import date
from uuid import UUID

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.bounces import queries, services
from app.association.register import queries as register
from app.documents.files.domain import PDF
from app.kernel.core.actor import Actor, is_office, is_signed_in, permission
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect
from app.kernel.mail.outbox import get_status, has_become_secret
from app.kernel.text.swedish import pluralize

SEND_AGAIN = permission("letters.send_again", is_office)
FETCH_WORD_FILE = permission("letters.fetch_word_file", is_signed_in)
pages = Blueprint("letters", __name__, url_prefix="/brev")


@pages.route("", methods=GET_POST)
@requires(SEND_AGAIN)
def index() -> ViewResponse:
    """List undelivered e-mails with the server's reply, and what went to a wrong one."""
    session, form = db.session(), Form()
    misaddressed = services.map_misaddressed(session)
    chosen = misaddressed.get(request.form.get("send", ""))
    if chosen and form.run_on_submit(lambda _session, actor: chosen.send(actor=actor)):
        return flash_and_redirect(f"Meddelandet skickas igen till {', '.join(chosen.addresses)}.", "letters.index")
    messages = queries.list_undelivered(session, limit=services.MAX_LISTED)
    people = queries.map_people_by_email(session, (message.recipient for message in messages))
    rows = []
    for message in messages:
        address_url = next(filter(None, (subscriber(session, message) for subscriber in services.addressed_at)), None)
        person = people.get(message.recipient.lower())
        status = get_status(message)
        is_secret = status.is_stopped and has_become_secret(session, message)
        rows.append(
            {
                "letter": message,
                "told": status,
                "person": person,
                "at": address_url,
                "is_secret": is_secret,
                "is_written_anew": services.is_written_anew(session, message),
            }
        )
    total, _ = queries.count_undelivered(session)
    return form.render("association/bounces/index.html", rows=rows, number=total, misaddressed=misaddressed)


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


@pages.get("/diarium/<int:case_id>/<int:serial>/<int:file_version_id>")
@requires(SEND_AGAIN)
def sent_file(case_id: int, serial: int, file_version_id: int) -> ViewResponse:
    """Show who got a record's file by e-mail, and in what form; with ``pdf``, download what that e-mail carried."""
    session = db.session()
    file = register.get_record_file(session, case_id=case_id, serial=serial, file_version_id=file_version_id)
    rows = [] if file.is_erased else queries.list_mailings(session, file.sha256)
    if message_id := request.args.get("pdf"):
        row = db.or_404(next((row for row in rows if str(row.message.id) == message_id and row.pdf_sha256), None))
        return download(get_storage().get(row.pdf_sha256), filename=row.filename, media_type=PDF)
    record = register.get_record(session, case_id=case_id, serial=serial)
    return render_template("association/bounces/sent_file.html", file=file, record=record, rows=rows)


@pages.get("/word/<uuid:key>/<int:number>")
@requires(FETCH_WORD_FILE)
def word_file(key: UUID, number: int) -> ViewResponse:
    """Download the Word file of a PDF that was e-mailed to this user."""
    user_id = require_actor().user_id
    file = db.or_404(queries.find_word_file(db.session(), key=str(key), number=number, user_id=user_id))
    return download(get_storage().get(file.sha256), filename=file.filename, media_type=file.media_type)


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
