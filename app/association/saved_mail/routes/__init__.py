"""Pages that take a dropped message, register it and show it."""

from typing import TYPE_CHECKING, Any

from flask import Blueprint, flash, render_template, request, url_for

from app.association.personal_links.services.revocation import read_message_ahead, read_uploads_ahead
from app.association.register import queries as register
from app.association.register.domain.permissions import KEEP_REGISTER, READ_REGISTER
from app.association.saved_mail import queries, services
from app.association.saved_mail.routes.registration import Filing, choose_follow_up, redirect_to_answer
from app.association.saved_mail.services.follow_ups import FollowUp, list_follow_ups
from app.documents.files import services as files
from app.documents.files.domain import KINDS_BY_EXTENSION, format_size, get_extension
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db, secrecy
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, too_large_message
from app.kernel.text import emails

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

pages = Blueprint("saved_mail", __name__, url_prefix="/diarium")

_DROPPED = "/e-post/<int:file_version_id>"
_FILE = "/<int:case_id>/handling/<int:serial>/fil/<int:file_version_id>"
_ANNEX_TYPES = {kind.media_type for kind in KINDS_BY_EXTENSION.values()}


def _get_origin() -> int | None:
    """Return the id of the case that the message was dropped on, if any."""
    case_id = request.args.get("arende", type=int)
    return register.get_case(db.session(), case_id).id if case_id and 0 < case_id < 2**31 else None


def _redirect_to_origin() -> ViewResponse:
    case_id = _get_origin()
    return redirect_to("registry.case", case_id=case_id) if case_id else redirect_to("registry.index")


@pages.post("/e-post")
@requires(KEEP_REGISTER)
@too_large_message(f"{emails.UnreadableMessage(emails.Cause.TOO_LARGE)} Spara bilagorna och diarieför dem var för sig.")
def drop() -> ViewResponse:
    """Keep a dropped message, and go on to the record that it proposes."""
    form, case_id = Form(), _get_origin()
    uploads = [upload for upload in request.files.getlist("message") if upload.filename]
    if form.validate_on_submit():
        with form.catch_domain_errors():
            if len(uploads) != 1:
                raise DomainError("saved_mail.one_file")
            content = uploads[0].read()
            with db.reading_ahead():
                read_message_ahead(content)  # whatever the file is named
            services.check_readable(content)
            with db.transaction() as session:
                filename = uploads[0].filename or ""
                original = services.store_original(session, actor=require_actor(), content=content, filename=filename)
            return redirect_to("saved_mail.propose", file_version_id=original.id, arende=case_id)
    form.flash_errors()
    return _redirect_to_origin()


@pages.route(_DROPPED, methods=GET_POST)
@requires(KEEP_REGISTER)
def propose(file_version_id: int) -> ViewResponse:
    """Show a dropped message beside its proposed record, and register it."""
    session, origin = db.session(), _get_origin()
    original = queries.get_message_file(session, file_version_id)
    if holder := queries.find_holder(session, original):
        message = f"Meddelandet är diariefört som handling {holder.number}."
        return flash_and_redirect(message, "registry.case", case_id=holder.case_id)
    if original.is_erased:
        flash("Meddelandet är borttaget. Släpp det på sidan igen.", "warning")
        return _redirect_to_origin()
    with db.reading_ahead():
        context = _describe(original)
        if request.method == "POST":
            read_uploads_ahead(file.content for file in context["message"].files)
    filing = Filing(context["message"], original.sha256, dropped_on=origin)
    if record := filing.register(services.register_message, file_version_id=file_version_id):
        return redirect_to_answer(record) or redirect_to("registry.case", case_id=record.case_id)
    return filing.form.render(
        "association/saved_mail/propose.html",
        filing=filing,
        discard_url=url_for("saved_mail.discard", file_version_id=file_version_id, arende=origin),
        **context,
    )


@pages.post(f"{_DROPPED}/avbryt")
@requires(KEEP_REGISTER)
def discard(file_version_id: int) -> ViewResponse:
    """Remove a dropped message that is not to be registered."""
    with db.transaction() as session:
        services.discard_message(session, actor=require_actor(), file_version_id=file_version_id)
    return _redirect_to_origin()


@pages.get(f"{_FILE}/las")
@requires(READ_REGISTER)
def show(case_id: int, serial: int, file_version_id: int) -> ViewResponse:
    """Show a registered message as text, with its attachments."""
    session, actor = db.session(), require_actor()
    original = register.get_record_file(session, case_id=case_id, serial=serial, file_version_id=file_version_id)
    if original.media_type not in emails.MEDIA_TYPES:
        raise NotFound
    attachments = queries.list_attachments(session, original)
    usable_ids = {file.id for file in attachments if file.media_type in _ANNEX_TYPES and not file.is_erased}
    may_keep = actor.may(KEEP_REGISTER)
    record = register.get_record(session, case_id=case_id, serial=serial)
    context = _describe(original)
    return render_template(
        "association/saved_mail/show.html",
        follow_ups=_list_follow_ups(original, context["message"], case_id) if may_keep else [],
        record=record,
        provision=secrecy.find_provision(session, record),
        attachments=attachments,
        usable_ids=usable_ids,
        other_type_ids={file.id for file in attachments if get_extension(file.filename) not in KINDS_BY_EXTENSION},
        destinations=services.list_destinations(session, actor, case_id) if may_keep and usable_ids else [],
        may_keep=may_keep,
        **context,
    )


def _list_follow_ups(original: FileVersion, message: emails.Message, case_id: int) -> list[FollowUp]:
    session = db.session()
    return list_follow_ups(
        session, require_actor(), services.propose_record(session, message), original.sha256, case_id
    )


@pages.post(f"{_FILE}/registrera-svar")
@requires(KEEP_REGISTER)
def record_answer(case_id: int, serial: int, file_version_id: int) -> ViewResponse:
    """Record a registered message as a reply to a summons, or as a completion."""
    form = Form()
    record = register.get_record(db.session(), case_id=case_id, serial=serial)
    original = register.get_record_file(db.session(), case_id=case_id, serial=serial, file_version_id=file_version_id)
    if form.validate_on_submit():
        with form.catch_domain_errors():
            follow_ups = _list_follow_ups(original, services.read_leniently(files.read_content(original)), case_id)
            with db.transaction() as session:
                sentence = choose_follow_up(follow_ups, request.form.get("deed", "")).run(
                    session, require_actor(), record
                )
            flash(sentence, "success")
    form.flash_errors()
    return redirect_to("saved_mail.show", case_id=case_id, serial=serial, file_version_id=file_version_id)


@pages.post(f"{_FILE}/bifoga")
@requires(KEEP_REGISTER)
def attach(case_id: int, serial: int, file_version_id: int) -> ViewResponse:
    """Make an attachment of this message an annex or an application's file."""
    form, place = Form(), {"case_id": case_id, "serial": serial}
    original = register.get_record_file(db.session(), file_version_id=file_version_id, **place)
    chosen = {"file_version_id": request.form.get("file", 0, type=int), "key": request.form.get("destination", "")}
    if form.validate_on_submit() and (
        destination := form.run_for_result(services.send_attachment, actor=require_actor(), **place, **chosen)  # type: ignore[arg-type]
    ):
        flash(f"Filen är bifogad: {destination.label}.", "success")
    form.flash_errors()
    return redirect_to("saved_mail.show", file_version_id=original.id, **place)


def _describe(original: FileVersion) -> dict[str, Any]:
    """Read a stored message for a page, with the personnummer that its text and attachments hold."""
    try:
        message, problem = emails.read_message(files.read_content(original)), ""
    except emails.UnreadableMessage as refusal:
        message, problem = emails.Message(), str(refusal)
    return {
        "original": original,
        "message": message,
        "problem": problem,
        "screening": queries.screen_message(db.session(), message, sha256=original.sha256, size=original.size),
        "format_size": format_size,
    }
