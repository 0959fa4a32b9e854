"""Queries for governing documents (styrdokument): which version applies when, and who may read it.

A ``reader`` of None is the public.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import Session, joinedload

from app.association.register.domain.matters import DecisionCited
from app.association.register.domain.permissions import READ_REGISTER
from app.decisions.governing.domain import GoverningKind, Period, compute_periods
from app.decisions.governing.models import GoverningDocument, GoverningVersion
from app.decisions.matters.domain import DoubtKind, classify_appeal
from app.decisions.matters.models import Appeal
from app.documents.files.models import FileVersion
from app.documents.screening import queries as screening
from app.documents.screening.domain import FileFinding
from app.kernel.core.actor import Actor
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.models import AgendaItem, Annex
from app.meetings.agenda.queries import get_meeting
from app.meetings.agenda.queries.annexes.shared_annexes import list_shared_annexes, list_withdrawn_file_ids
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import load_minutes


@dataclass(frozen=True, slots=True)
class VersionRow:
    document: GoverningDocument
    version: GoverningVersion
    period: Period | None  # when the version applies
    is_readable: bool  # by the reader for whom the row was listed
    court_status: str  # empty unless a court has annulled or stayed the § that adopted it

    @property
    def cited(self) -> DecisionCited | None:
        return DecisionCited(self.version.record_id, self.version.paragraph_label) if self.version.record_id else None

    def applies(self, first: date, last: date | None = None) -> bool:
        return self.period is not None and self.period.overlaps(first, last or first)


@prepared
def _select_documents() -> Statement:
    versions = joinedload(GoverningDocument.versions).joinedload(GoverningVersion.file)
    return select(GoverningDocument).order_by(GoverningDocument.kind, GoverningDocument.id).options(versions)


def list_documents(session: Session, reader: Actor | None, *conditions: ColumnElement[bool]) -> list[GoverningDocument]:
    """List the documents that the reader may see. Confidential ones require access to the register (rule O3)."""
    documents = execute(session, _select_documents().where(*conditions)).unique().scalars().all()
    ids_to_check = [] if READ_REGISTER.allows(reader) else [document.id for document in documents]
    secret = secrecy.map_grounds(session, GoverningDocument, ids_to_check)
    return [document for document in documents if document.id not in secret]


def get_document(session: Session, reader: Actor, document_id: int) -> GoverningDocument:
    return db.or_404(next(iter(list_documents(session, reader, GoverningDocument.id == document_id)), None))


def find_by_case(session: Session, case_id: int) -> GoverningDocument | None:
    return session.scalar(select(GoverningDocument).filter_by(case_id=case_id))


def list_waiting(session: Session) -> Sequence[GoverningDocument]:
    """List the documents whose proposed version is waiting to be put on an agenda."""
    statement = select(GoverningDocument).filter_by(meeting_on=None, awaiting_record_id=None)
    statement = statement.where(GoverningDocument.proposed_file_id.is_not(None))
    return session.scalars(statement.order_by(GoverningDocument.id)).all()


def is_proposal(session: Session, annex: Annex) -> bool:
    """Say whether the annex is the proposed file, under the item that would adopt it."""
    statement = select(AgendaItem).join(GoverningDocument, GoverningDocument.case_id == AgendaItem.case_id)
    conditions = AgendaItem.id == annex.agenda_item_id, GoverningDocument.proposed_file_id == annex.file_version_id
    item = session.scalar(statement.where(*conditions))
    return bool(item and item.ruling)  # ``ruling`` is set if the item proposes a decision on the document


def is_adopted_as_sent(session: Session, document: GoverningDocument, paragraph_id: int) -> bool:
    """Return whether the § adopted the proposed file exactly as it was sent out with the last summons.

    The file must be the §'s only annex, and no text may have been added to the § at the meeting.
    """
    meeting = get_meeting(session, session.get_one(Paragraph, paragraph_id).meeting_id)
    facts = load_minutes(session, meeting.id)
    (paragraph,) = (row for row in facts.paragraphs if row.id == paragraph_id)
    item = session.get(AgendaItem, paragraph.agenda_item_id or 0)
    sent_ids = {annex.row.file_version_id for annex in list_shared_annexes(session, meeting) if annex.is_in_newest}
    return (
        [annex.file_version_id for annex in paragraph.annexes] == [document.proposed_file_id]
        and document.proposed_file_id in sent_ids - list_withdrawn_file_ids(session, meeting.id)
        and item is not None
        and str(paragraph.background) == str(item.background)
        and not paragraph.notes
        and not compute_decision(facts, paragraph).has_own_words
    )


def list_versions(session: Session, reader: Actor | None, documents: Sequence[GoverningDocument]) -> list[VersionRow]:
    """List each document's versions, latest first. A version whose § a court has stayed or annulled has no period."""
    checksums = {version.file.sha256 for document in documents for version in document.versions}
    secret_files = {} if READ_REGISTER.allows(reader) else secrecy.map_file_grounds(session, checksums)
    appeals = select(Appeal).where(Appeal.record_id.in_(select(GoverningVersion.record_id)))
    court_statuses = {
        appeal.record_id: appeal.course.status
        for appeal in (session.scalars(appeals) if checksums else ())  # no query if there are no versions
        if classify_appeal(appeal.course) in {DoubtKind.ANNULLED, DoubtKind.STAYED}
    }
    rows = []
    for document in documents:
        versions = sorted(document.versions, key=lambda version: (version.decided_on, version.applies_from, version.id))
        first_days = {version: version.applies_from for version in versions if version.record_id not in court_statuses}
        periods = dict(zip(first_days, compute_periods(list(first_days.values()), document.repealed_on), strict=True))
        for version in reversed(versions):
            # A file that may differ from the wording that the board adopted is shown only to readers of the register.
            is_withheld = document.has_other_wording(version) and not READ_REGISTER.allows(reader)
            is_readable = version.file.sha256 not in secret_files and not is_withheld
            rows.append(
                VersionRow(
                    document, version, periods.get(version), is_readable, court_statuses.get(version.record_id, "")
                )
            )
    return rows


def list_applying(
    session: Session, reader: Actor | None, first: date, last: date, *conditions: ColumnElement[bool]
) -> list[VersionRow]:
    rows = list_versions(session, reader, list_documents(session, reader, *conditions))
    return [row for row in rows if row.applies(first, last)]


def list_delegation_rules(session: Session, reader: Actor, day: date) -> list[VersionRow]:
    return list_applying(session, reader, day, day, GoverningDocument.kind == GoverningKind.DELEGATION)


def list_published(session: Session, today: date) -> list[VersionRow]:
    """List the versions to show on the web: public, in force, readable by anybody, and with no unapproved finding."""
    rows = list_applying(session, None, today, today, GoverningDocument.is_public.is_(True))
    return [row for row in rows if row.is_readable and not list_findings(session, [row.version.file])]


def list_findings(session: Session, files: Iterable[FileVersion]) -> list[FileFinding]:
    """List the sensitive data that screening has found in the files, and that nobody has approved for publishing."""
    findings = screening.list_file_findings(session, {file.sha256: file.filename for file in files})
    return screening.list_unapproved_findings(session, findings)


def select_public_file_ids() -> Select[int]:
    return select(GoverningVersion.file_version_id).join(GoverningDocument).where(GoverningDocument.is_public)
