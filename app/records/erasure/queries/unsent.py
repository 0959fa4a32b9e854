"""Find the uploads that were taken off a draft, or went with it, without ever being sent."""

from collections.abc import Collection
from datetime import datetime, timedelta

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from app.documents.files.domain import EMAIL_KIND, ERASED_SHA256, RECEIVED_KIND
from app.documents.files.models import Document, FileVersion
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application, ApplicationFile, Submission
from app.kernel.core import clock
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.items.agenda import ITEM_REMOVED
from app.records.erasure.queries.protection import list_referring_columns

_DROPPED_KINDS = (EMAIL_KIND, RECEIVED_KIND)
_DRAFT_UPLOAD_KINDS = ("bilaga", "underlag", "per_capsulam_paper", *_DROPPED_KINDS)
_DROPPED_FOR = timedelta(days=1)  # an e-mail or an application waits this long to be registered
_RESTORABLE_FOR = timedelta(days=30)  # after the meeting


def list_unsent_files(session: Session, among: Collection[int] | None = None) -> list[FileVersion]:
    """List the draft uploads that were never sent and that nothing refers to.

    Without ``among``, the annexes of removed agenda items that can still be restored are left out, and so is
    a file that was dropped less than a day ago.
    """
    if among is None:
        files = execute(session, _select_swept(dropped_since=clock.now() - _DROPPED_FOR)).scalars().all()
        restorable = _list_restorable_annexes(session) if files else []
        files = [file for file in files if file.id not in restorable]
    else:
        files = session.scalars(_select_unreferenced().where(FileVersion.id.in_(among))).all()
    return [file for file in files if not _was_submitted(session, file)]


@prepared
def _select_swept(*, dropped_since: datetime) -> Statement:
    is_waiting = Document.kind.in_(_DROPPED_KINDS) & (FileVersion.created_at > dropped_since)
    return _select_unreferenced().where(~is_waiting)


def _select_unreferenced() -> Select[FileVersion]:
    is_abandoned = (Application.state == ApplicationState.WITHDRAWN) & Application.case_id.is_(None)
    attached = (
        select(ApplicationFile.file_version_id)
        .join(Application, Application.id == ApplicationFile.application_id)
        .where(ApplicationFile.removed_at.is_(None), ~is_abandoned)
    )
    unreferenced = [
        FileVersion.id.not_in(select(column).where(column.is_not(None)))
        for column in list_referring_columns(FileVersion)
        if column.table is not ApplicationFile.__table__
    ]
    return (
        select(FileVersion)
        .join(Document)
        .where(Document.kind.in_(_DRAFT_UPLOAD_KINDS), FileVersion.sha256 != ERASED_SHA256)
        .where(FileVersion.id.not_in(attached), *unreferenced)
        .order_by(FileVersion.id)
    )


def _list_restorable_annexes(session: Session) -> list[int]:
    """List the files of removed agenda items that the office may still want to put back."""
    meeting_ids = select(Meeting.id).where(Meeting.held_on >= clock.today() - _RESTORABLE_FOR)
    statement = select(AuditEntry.details).where(
        AuditEntry.subject_type == Meeting.__tablename__,
        AuditEntry.subject_id.in_(meeting_ids),
        AuditEntry.action == ITEM_REMOVED,
    )
    return [file_id for details in session.scalars(statement) for _, file_id, _ in details.get("papers", ())]


def _was_submitted(session: Session, file: FileVersion) -> bool:
    """Tell whether any submission of its application lists the file.

    An imported application may have submissions without records.
    """
    statement = (
        select(Submission.content)
        .join(ApplicationFile, ApplicationFile.application_id == Submission.application_id)
        .where(ApplicationFile.file_version_id == file.id)
        .where(Submission.submitted_at >= ApplicationFile.added_at)
    )
    return any(listed["sha256"] == file.sha256 for content in session.scalars(statement) for listed in content["files"])
