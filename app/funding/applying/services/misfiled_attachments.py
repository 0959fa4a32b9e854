"""Let the office detach a misfiled attachment from an application, or put it back.

A detached file cannot be read through the application. It stays in the register, and submitted versions do not
change. When a record is marked as confidential or moved, ``list_exposures`` shows who can still read its files through
an application.
"""

from collections.abc import Sequence
from functools import partial

from sqlalchemy.orm import Session

from app.association.register.services.readers import Exposure, Rows, Withdrawal
from app.documents.files.domain import EMAIL_ATTACHMENT_KIND
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.access import Access
from app.funding.applications.models import Application, ApplicationFile, DetachedAttachment
from app.funding.applications.services import record_audit
from app.funding.applying import queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db, secrecy
from app.kernel.text.swedish import join_words

_PAGE = "applications.handled_files"


def list_handled_attachments(session: Session, access: Access) -> list[ApplicationFile]:
    """List the attachments that the office may detach or has detached. An applicant's unsent upload stays private."""
    current = application_queries.list_effective_attachments(session, access)
    return [
        attachment
        for attachment in application_queries.list_all_attachments(session, access.application_id)
        if attachment in current or attachment.detachment or (came_by_email(attachment) and not attachment.removed_at)
    ]


def get_handled_attachment(session: Session, access: Access, file_id: int) -> ApplicationFile:
    return db.or_404({row.id: row for row in list_handled_attachments(session, access)}.get(file_id))


def map_own_provisions(session: Session, application: Application, files: Sequence[ApplicationFile]) -> dict[int, str]:
    """Map attachment ids to the legal provision that makes each secret, where it is not the application's own."""
    application_grounds = secrecy.list_grounds(session, application)
    provisions: dict[int, str] = {}
    for attachment in files:
        for ground in secrecy.list_grounds_of(session, secrecy.FILES, attachment.file_version_id):
            if ground not in application_grounds:
                provisions.setdefault(attachment.id, ground.provision)
    return provisions


def came_by_email(attachment: ApplicationFile) -> bool:
    """Return whether the file came by e-mail, and was not uploaded in the form."""
    return attachment.file_version.document.kind == EMAIL_ATTACHMENT_KIND


def set_detached(session: Session, actor: Actor | None, *, application_id: int, file_id: int, detached: bool) -> None:
    """Detach an attachment, or put it back; doing so twice changes nothing.

    Raises:
        NotFound: when the office handles no such attachment of this application.
    """
    application = application_queries.get_application_for_update(session, application_id)
    attachment = get_handled_attachment(session, application_queries.load_access(session, application), file_id)
    if detached == (attachment.detachment is not None):
        return
    if attachment.detachment is None:
        # Remember whether the applicant had already removed it, so that putting it back does not undo her removal.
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
    """List who can read ``rows`` (ids by table) through an application. Subscribes to the register's ``exposures``.

    Only a file that came by e-mail gets a checkbox for detaching it. The box is ticked in advance, except when the
    whole application is among the rows: its readers then stay the same.
    """
    file_ids = rows.get("file_version", ())
    exposures = []
    for application in queries.list_applications_with(session, rows.get("application", ()), file_ids):
        access = application_queries.load_access(session, application)
        readers = f"{_name_readers(access)} kan fortfarande läsa den."
        url_values = {"application_id": application.id}
        attachments = [
            attachment
            for attachment in list_handled_attachments(session, access)
            if attachment.file_version_id in file_ids and not attachment.detachment
        ]
        is_whole_application = application.id in rows.get("application", ())
        for attachment in filter(came_by_email, attachments):
            withdrawal = Withdrawal(
                f"attachment:{attachment.id}",
                f"Koppla bort ”{attachment.title}” från ansökan",
                is_advised=not is_whole_application,
                run=partial(set_detached, application_id=application.id, file_id=attachment.id, detached=True),
            )
            label = f"Bilagan ”{attachment.title}” till ansökan {application.title}"
            exposures.append(Exposure(label, readers, withdrawal, _PAGE, url_values))
        if is_whole_application or not all(map(came_by_email, attachments)):
            exposures.append(Exposure(f"Ansökan {application.title} med bilagor", readers, None, _PAGE, url_values))
    return exposures


def _name_readers(access: Access) -> str:
    readers = ["Den sökande"]
    if access.body_ids:  # the preparatory groups that it is assigned to
        readers.append("gruppen som bereder ansökan")
    if access.has_reached_board:
        readers.append("styrelsen")
    return join_words([*readers, "revisorerna"])
