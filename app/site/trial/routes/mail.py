"""Pages that show the e-mail that Klubba would have sent.

A trial is an installation for trying Klubba out. Without a mail server it saves its e-mail instead of sending it.
"""

from flask import Blueprint, abort, render_template, request

from app import environment
from app.association.accounts.services import demonstration
from app.kernel.core.actor import is_office
from app.kernel.core.days import fold_calendar_lines
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.http.authz import SIGNED_IN, current_actor, requires
from app.kernel.http.web import ViewResponse, download
from app.kernel.mail.attachments import iter_parts
from app.kernel.mail.message import CALENDAR_FILENAME
from app.site.trial.queries import mail as queries

pages = Blueprint("sent_mail", __name__, url_prefix="/skickad-e-post")

_PAGE_SIZE = 50
_LOOPBACK_ADDRESSES = ("127.0.0.1", "::1", "::ffff:127.0.0.1")
_PROXY_HEADERS = ("Forwarded", "X-Forwarded-For", "X-Real-IP")


def may_read_mail() -> bool:
    """E-mail has secret links, so outside the demonstration only the office reads it, on Klubba's own computer."""
    if not settings().is_trial or settings().smtp_host:
        return False
    return demonstration.is_open(db.session()) or (is_office(current_actor(), None) and _is_local_visit())


def _is_local_visit() -> bool:
    # Through a proxy on the same computer, every visitor would seem local.
    if settings().proxies or any(header in request.headers for header in _PROXY_HEADERS):
        return False
    has_local_address = environment.is_local(settings().base_url) and environment.is_local(request.host_url)
    return has_local_address and request.remote_addr in _LOOPBACK_ADDRESSES


@pages.before_request
def require_mail_reader() -> None:
    if not may_read_mail():
        abort(404)


@pages.get("")
@pages.get("/sida/<int(min=1, max=9999):page>")
@requires(SIGNED_IN)
def index(page: int = 1) -> ViewResponse:
    """List the saved e-mail, the newest first."""
    messages = queries.list_saved(db.session(), offset=(page - 1) * _PAGE_SIZE, limit=_PAGE_SIZE + 1)
    return render_template(
        "site/trial/mail.html",
        messages=messages[:_PAGE_SIZE],
        older_page=page + 1 if len(messages) > _PAGE_SIZE else None,
        pending=queries.count_pending(db.session()),
    )


@pages.get("/<int:message_id>")
@requires(SIGNED_IN)
def show(message_id: int) -> ViewResponse:
    """Show a saved e-mail with its links and attachments."""
    session = db.session()
    message = queries.get_saved(session, message_id)
    login = demonstration.is_open(session) and demonstration.find_published_login(session, message.recipient)
    return render_template(
        "site/trial/message.html",
        message=message,
        parts=list(iter_parts(message.attachments)),
        has_published_login=bool(login),  # the recipient is a demonstration account that any visitor may use
    )


@pages.get("/<int:message_id>/bilaga/<int:number>")
@requires(SIGNED_IN)
def attachment(message_id: int, number: int) -> ViewResponse:
    """Download an attachment as the recipient would have got it."""
    message = queries.get_saved(db.session(), message_id)
    parts = dict(enumerate(iter_parts(message.attachments), start=1))
    part = parts.get(number)
    if part is None or not part.sha256:  # an erased PDF has none
        abort(404)
    return download(get_storage().get(part.sha256), filename=part.filename, media_type=part.media_type)


@pages.get("/<int:message_id>/kalender.ics")
@requires(SIGNED_IN)
def calendar(message_id: int) -> ViewResponse:
    """Download an e-mail's calendar invitation."""
    invitation = db.or_404(queries.get_saved(db.session(), message_id).calendar)
    return download(fold_calendar_lines(invitation).encode(), filename=CALENDAR_FILENAME, media_type="text/calendar")
