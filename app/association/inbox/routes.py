"""The list Inkommet, the page of one message, and the office's task about them."""

from datetime import date

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.inbox import domain, queries, services
from app.association.inbox.domain import HANDLE_POST
from app.association.inbox.services.refetching import request_refetch
from app.association.register import queries as register
from app.association.register.domain import compute_registration_deadline
from app.association.register.routes import build_filing_form
from app.association.saved_mail.queries import screen_message
from app.association.saved_mail.queries.kinship import find_kinship
from app.documents.files.domain import format_size
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import Task
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect, redirect_to
from app.kernel.text import emails
from app.kernel.text.swedish import pluralize

pages = Blueprint("inbox", __name__, url_prefix="/diarium/inkommet")

_MESSAGE = "/<int:message_id>"
_MAX_ID = 2**31


@pages.get("")
@requires(HANDLE_POST)
def index() -> ViewResponse:
    """List the messages that wait to be registered."""
    return _render_list(is_dismissed=False)


@pages.get("/bortsorterat")
@requires(HANDLE_POST)
def dismissed() -> ViewResponse:
    """List the dismissed messages that are still kept."""
    return _render_list(is_dismissed=True)


def _render_list(*, is_dismissed: bool) -> ViewResponse:
    session, mailbox = db.session(), settings().imap
    if mailbox is None and not queries.has_taken_any(session):
        raise NotFound
    counts = queries.count_messages(session)
    last_page = max(1, -(-(counts.dismissed if is_dismissed else counts.waiting) // queries.PAGE))
    page = min(max(1, request.args.get("sida", 1, type=int)), last_page)
    return render_template(
        "association/inbox/index.html",
        rows=queries.list_messages(session, dismissed=is_dismissed, page=page),
        is_dismissed=is_dismissed,
        counts=counts,
        page=page,
        last_page=last_page,
        address=mailbox and mailbox.username,
        cursor=queries.find_cursor(session) if mailbox else None,
        kept_days=domain.KEPT_AFTER_DISMISSAL.days,
    )


@pages.route(_MESSAGE, methods=GET_POST)
@requires(HANDLE_POST)
def message(message_id: int) -> ViewResponse:
    """Show a message beside its proposed record, and register it."""
    session = db.session()
    row = queries.find_message(session, message_id)
    if row is None:
        if not queries.was_taken(session, message_id):
            raise NotFound
        flash(domain.SENTENCES["inbox.handled"], "info")
        return redirect_to("inbox.index")
    content = services.read_message(row)
    kinship = find_kinship(session, row.sha256, content)
    case_id = kinship.case_id or register.find_case_id_in_text(session, content.subject)
    form = build_filing_form(services.propose_record(session, row, content), case_id)
    if form.validate_on_submit() and (
        record := form.run_for_result(
            services.register_message,
            actor=require_actor(),
            message_id=message_id,
            case_id=form.case_id.data,
            facts=form.to_facts(),
            without_mark=form.without_mark.data,
            provision=form.provision.data or "",
        )
    ):
        return flash_and_redirect(
            f"Meddelandet är diariefört som handling {record.number}.", "registry.case", case_id=record.case_id
        )
    return form.render(
        "association/inbox/message.html",
        row=row,
        message=content,
        kinship=kinship,
        screening=screen_message(session, content, sha256=row.sha256, size=row.size),
        format_size=format_size,
        kept_days=domain.KEPT_AFTER_DISMISSAL.days,
    )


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
    return redirect_to("inbox.index")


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


def list_post_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """Return one task for all waiting messages, due when the oldest must be registered (rule O1)."""
    if settings().imap is None or not actor.may(HANDLE_POST):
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
