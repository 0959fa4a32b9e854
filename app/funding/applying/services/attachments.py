"""Let an attachment of a registered e-mail become a file of the case's application."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.saved_mail.domain import Destination
from app.documents.files.domain import choose_annex_title
from app.funding.applications import queries
from app.funding.applications.domain.states import SETTLED
from app.funding.applications.models import Application
from app.funding.applications.policies import READ_APPLICATION
from app.funding.applying.services import drafts
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy

if TYPE_CHECKING:
    from app.association.register.models import Record
    from app.documents.files.models import FileVersion

_PREFIX = f"{Application.__tablename__}:"


def list_applications(session: Session, actor: Actor, case_id: int) -> list[Destination]:
    """Offer the case's application until it is decided."""
    application = queries.find_application_for_case(session, case_id)
    if application is None or application.state in SETTLED:
        return []
    access = queries.load_access(session, application)
    if not actor.may(READ_APPLICATION, access):
        return []
    when = ", och den ingår när kompletteringen skickas in" if access.completion_open else ""
    file_ids = frozenset(file.file_version_id for file in queries.list_attachments(session, application.id))
    return [Destination(f"{_PREFIX}{application.id}", f"Ansökan (sökanden ser filen{when})", True, file_ids)]


def on_attachment_sent(session: Session, actor: Actor, key: str, record: Record, file: FileVersion) -> None:
    """What was submitted stays as it was; the file is listed beside it."""
    if not key.startswith(_PREFIX):
        return
    application = queries.get_application_for_update(session, int(key.removeprefix(_PREFIX)))
    attach_from_record(session, actor, application, record, file)


def attach_from_record(
    session: Session, actor: Actor, application: Application, record: Record, file: FileVersion
) -> None:
    grounds = {*secrecy.list_grounds(session, record), *secrecy.list_grounds(session, file)}
    if grounds - {*secrecy.list_grounds(session, application)}:  # its readers know what makes it secret itself
        raise DomainError("saved_mail.marked")
    drafts.check_new_file(session, application.id, file.filename)
    drafts.attach_and_log(session, actor, application, choose_annex_title("", file.filename), file)
