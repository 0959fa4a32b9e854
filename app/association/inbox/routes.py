"""The page Inkommet, and the office's task about it."""

from contextlib import suppress
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts.routes import demonstration
from app.association.inbox import documents, domain, queries, services
from app.association.inbox.domain import HANDLE_POST
from app.association.inbox.services.retries import request_refetch
from app.association.personal_links.services.revocation import read_uploads_ahead
from app.association.register import queries as register
from app.association.register.domain.records import compute_registration_deadline
from app.association.saved_mail.queries import screen_message
from app.association.saved_mail.routes.registration import Filing, redirect_to_answer
from app.documents.files.domain import clean_filename, detect_incoming_type, format_size
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.settings import settings
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download, redirect_to, show_inline
from app.kernel.text import emails
from app.kernel.text.swedish import pluralize

if TYPE_CHECKING:
    from app.association.inbox.models import InboxMessage

pages = Blueprint("inbox", __name__, url_prefix="/diarium/inkommet")

_MESSAGE = "/<int:message_id>"
_MAX_ID = 2**31


@pages.get("")
@requires(HANDLE_POST)
def index() -> ViewResponse:
    """Show the messages that wait, with ``nasta`` open if it is among them, or else the oldest."""
    session = db.session()
    listing = _load_list(is_dismissed=False)
    row = queries.find_waiting_message(session, _get_id("nasta")) or next(iter(listing["rows"]), None)
    content = None
    with suppress(OSError, ValueError):  # a stored file that is missing or changed must not hide the list
        content = services.read_message(row) if row else None
    if row is None or content is None:
        return render_template("association/inbox/index.html", **listing)
    return _render_message(row, content, Filing(content, row.sha256, arrived_at=row.arrived_at), listing)


@pages.get("/bortsorterat")
@requires(HANDLE_POST)
def dismissed() -> ViewResponse:
    """List the dismissed messages that are still kept."""
    return render_template("association/inbox/index.html", **_load_list(is_dismissed=True))


def _get_id(name: str) -> int | None:
    number = request.args.get(name, 0, type=int)
    return number if 0 < number < _MAX_ID else None


def _load_list(*, is_dismissed: bool) -> dict[str, Any]:
    session, mailbox = db.session(), settings().imap
    if not is_in_use() and not queries.has_taken_any(session):
        raise NotFound
    counts = queries.count_messages(session)
    total = counts.dismissed if is_dismissed else counts.waiting - counts.automatic
    last_page = max(1, -(-total // queries.PAGE))
    page = min(max(1, request.args.get("sida", 1, type=int)), last_page)
    record_id = _get_id("handling")
    return {
        "rows": queries.list_messages(session, dismissed=is_dismissed, page=page),
        "automatic": [] if is_dismissed else queries.list_automatic_replies(session),
        "registered": register.list_records_by_ids(session, [record_id]) if record_id else [],
        "is_dismissed": is_dismissed,
        "counts": counts,
        "page": page,
        "last_page": last_page,
        "address": mailbox and mailbox.username,
        "cursor": queries.find_cursor(session) if mailbox else None,
        "kept_days": domain.KEPT_AFTER_DISMISSAL.days,
    }


@pages.route(_MESSAGE, methods=GET_POST)
@requires(HANDLE_POST)
def message(message_id: int) -> ViewResponse:
    """Show Inkommet with this message open. Register it, and go on to the next."""
    session = db.session()
    if request.method == "POST":
        with db.reading_ahead() as reading:
            if row := queries.find_message(reading, message_id):
                read_uploads_ahead(file.content for file in services.read_message(row).files)
    row = queries.find_message(session, message_id)
    if row is None:
        if not queries.was_taken(session, message_id):
            raise NotFound
        flash(domain.SENTENCES["inbox.handled"], "info")
        return redirect_to("inbox.index")
    content = services.read_message(row)
    filing = Filing(content, row.sha256, arrived_at=row.arrived_at)
    next_id = queries.find_next_id(session, row)
    if record := filing.register(services.register_message, message_id=message_id):
        return redirect_to_answer(record, nasta=next_id or "") or redirect_to(
            "inbox.index", nasta=next_id, handling=record.id
        )
    return _render_message(row, content, filing, _load_list(is_dismissed=False))


def _render_message(
    row: InboxMessage, content: emails.Message, filing: Filing, listing: dict[str, Any]
) -> ViewResponse:
    return filing.form.render(
        "association/inbox/message.html",
        row=row,
        message=content,
        filing=filing,
        next_id=queries.find_next_id(db.session(), row),
        previews=documents.list_previews(content.files, request.args.get("visa", type=int)),
        small_pictures=documents.list_picture_sources(content.small_pictures),
        max_pages=documents.MAX_PAGES,
        screening=screen_message(db.session(), content, sha256=row.sha256, size=row.size),
        format_size=format_size,
        **listing,
    )


@pages.get(f"{_MESSAGE}/bilaga/<int:number>")
@requires(HANDLE_POST)
def attachment(message_id: int, number: int) -> ViewResponse:
    """Download an attachment, or with ``sida`` show one of its pages as a picture."""
    row = db.or_404(queries.find_message(db.session(), message_id))
    file = db.or_404(dict(enumerate(services.read_message(row).files, start=1)).get(number))
    filename = clean_filename(file.filename)
    if page := request.args.get("sida", type=int):
        image, media_type = db.or_404(documents.render_page(file, page))
        return show_inline(download(image, filename=filename, media_type=media_type))
    return download(file.content, filename=filename, media_type=detect_incoming_type(filename, file.content))


@pages.get(f"{_MESSAGE}/original")
@requires(HANDLE_POST)
def original(message_id: int) -> ViewResponse:
    """Download a message as it was fetched."""
    row = db.or_404(queries.find_message(db.session(), message_id))
    if not row.is_whole:
        raise NotFound
    return download(get_storage().get(row.sha256), filename=f"meddelande-{row.id}.eml", media_type=emails.EML)


@pages.post("/sortera-bort")
@requires(HANDLE_POST)
def dismiss() -> ViewResponse:
    """Dismiss the chosen messages."""
    chosen = [number for number in request.form.getlist("message", type=int) if 0 < number < _MAX_ID]
    with db.transaction() as session:
        count = services.dismiss_messages(session, actor=require_actor(), message_ids=chosen)
    if count:
        flash(pluralize(count, "Meddelandet är bortsorterat.", "meddelanden är bortsorterade."), "success")
    elif not chosen:
        flash("Markera de meddelanden som ska sorteras bort.", "warning")
    return redirect_to("inbox.index", nasta=_get_id("nasta"))


@pages.post(f"{_MESSAGE}/flytta-tillbaka")
@requires(HANDLE_POST)
def restore(message_id: int) -> ViewResponse:
    """Put a dismissed message back in the list."""
    form = Form()
    if form.run_on_submit(services.restore_message, message_id=message_id):
        flash("Meddelandet finns i Inkommet igen.", "success")
    form.flash_errors()
    return redirect_to("inbox.index")


@pages.post(f"{_MESSAGE}/gallra")
@requires(HANDLE_POST)
def erase(message_id: int) -> ViewResponse:
    """Erase Klubba's copy of a message at once."""
    form = Form()
    if form.run_on_submit(services.erase_message, message_id=message_id):
        flash("Klubbas kopia är gallrad. Originalet i brevlådan påverkas inte.", "success")
    form.flash_errors()
    return redirect_to("inbox.index")


def is_in_use() -> bool:
    """Return whether Inkommet is in use: with a mailbox, or with the demonstration's messages."""
    return settings().imap is not None or demonstration.is_open()


def list_post_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """Return one task for all waiting messages, due when the oldest must be registered (rule O1)."""
    if not actor.may(HANDLE_POST) or not is_in_use():
        return []
    counts = queries.count_messages(session)
    if counts.oldest_waiting_at is None:
        return []
    due = compute_registration_deadline(clock.local_date(counts.oldest_waiting_at))
    text = f"Gå igenom {pluralize(counts.waiting, 'ett meddelande', 'meddelanden')} i Inkommet"
    return [Task(text, url_for("inbox.index"), due, rule="diarieförs senast nästa arbetsdag")]


@pages.post(f"{_MESSAGE}/hamta-igen")
@requires(HANDLE_POST)
def refetch(message_id: int) -> ViewResponse:
    """Ask for a new attempt at a message that the server has withheld."""
    form = Form()
    if form.run_on_submit(request_refetch, message_id=message_id):
        flash("Klubba gör ett nytt försök nästa gång brevlådan läses, oftast inom en minut.", "success")
    form.flash_errors()
    return redirect_to("inbox.message", message_id=message_id)
