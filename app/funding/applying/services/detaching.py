"""Who reads an application's files, and taking a misfiled one off it. What was submitted does not change."""

from collections.abc import Sequence
from functools import partial

from sqlalchemy.orm import Session

from app.association.register.services.readers import Exposure, Rows, Withdrawal
from app.documents.files.domain import EMAIL_ATTACHMENT_KIND
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import BOARD_VISIBLE_STATES, Access
from app.funding.applications.models import Application, ApplicationFile, DetachedAttachment
from app.funding.applications.services import record_audit
from app.funding.applying import queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db, secrecy
from app.kernel.text.swedish import join_words

_PAGE = "applications.handled_files"


def list_handled_attachments(session: Session, access: Access) -> list[ApplicationFile]:
    """List what the office may detach, and what it has detached. An upload that is not sent stays private."""
    effective = application_queries.list_effective_attachments(session, access)
    return [
        attachment
        for attachment in application_queries.list_all_attachments(session, access.application_id)
        if attachment in effective or attachment.detachment or (is_from_post(attachment) and not attachment.removed_at)
    ]


def get_handled_attachment(session: Session, access: Access, file_id: int) -> ApplicationFile:
    return db.or_404({row.id: row for row in list_handled_attachments(session, access)}.get(file_id))


def map_own_provisions(session: Session, application: Application, files: Sequence[ApplicationFile]) -> dict[int, str]:
    """Return the provision of each attachment that is secret on another ground than the application, by its id."""
    shared = secrecy.list_grounds(session, application)
    return {
        attachment.id: ground.provision
        for attachment in files
        for ground in reversed(secrecy.list_grounds_of(session, secrecy.FILES, attachment.file_version_id))
        if ground not in shared
    }


def is_from_post(attachment: ApplicationFile) -> bool:
    return attachment.file_version.document.kind == EMAIL_ATTACHMENT_KIND


def set_detached(session: Session, actor: Actor | None, *, application_id: int, file_id: int, detached: bool) -> None:
    """Detach an attachment, or put it back; a second press changes nothing. The file stays in the register.

    Raises:
        NotFound: when the office handles no such attachment of this application.
    """
    application = application_queries.get_application_for_update(session, application_id)
    attachment = get_handled_attachment(session, application_queries.load_access(session, application), file_id)
    if detached == (attachment.detachment is not None):
        return
    if attachment.detachment is None:
        attachment.detachment = DetachedAttachment(was_removed=attachment.removed_at is not None)
        attachment.removed_at = attachment.removed_at or clock.now()
        action, verb = "file_detached", "kopplade bort"
    else:
        if not attachment.detachment.was_removed:
            attachment.removed_at = None
        attachment.detachment = None
        action, verb = "file_reattached", "lade tillbaka"
    session.flush()
    version_id = attachment.file_version_id
    record_audit(
        session, actor, application, action, f"{verb} en bilaga (fil {version_id})", file_version_id=version_id
    )


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the applications' readers of the rows. Subscribes to the register's ``exposures``.

    Only a file that the office took from post is offered for withdrawal. That is advised unless the application's
    whole case is meant, whose readers stay the same.
    """
    file_ids = rows.get("file_version", ())
    found = []
    for application in queries.list_applications_with(session, rows.get("application", ()), file_ids):
        access = application_queries.load_access(session, application)
        readers = f"{_name_readers(application, access)} kan fortfarande läsa den."
        page = {"application_id": application.id}
        attachments = [
            attachment
            for attachment in list_handled_attachments(session, access)
            if attachment.file_version_id in file_ids and not attachment.detachment
        ]
        is_whole = application.id in rows.get("application", ())
        for attachment in filter(is_from_post, attachments):
            withdrawal = Withdrawal(
                f"attachment:{attachment.id}",
                f"Koppla bort ”{attachment.title}” från ansökan",
                not is_whole,
                partial(set_detached, application_id=application.id, file_id=attachment.id, detached=True),
            )
            what = f"Bilagan ”{attachment.title}” till ansökan {application.title}"
            found.append(Exposure(what, readers, withdrawal, _PAGE, page))
        if is_whole or not all(map(is_from_post, attachments)):
            found.append(Exposure(f"Ansökan {application.title} med bilagor", readers, None, _PAGE, page))
    return found


def _name_readers(application: Application, access: Access) -> str:
    readers = ["Den sökande"]
    if access.body_ids:
        readers.append("gruppen som bereder ansökan")
    if application.state in BOARD_VISIBLE_STATES:
        readers.append("styrelsen")
    return join_words([*readers, "revisorerna"])
