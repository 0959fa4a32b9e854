"""Queries for who writes an initiative's reports, who is e-mailed about them, and who may read them."""

from collections.abc import Sequence

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from app.association.organisation.queries.departures import may_email
from app.association.register.domain.permissions import READ_REGISTER
from app.association.register.models import Record, RecordFile
from app.funding.applications import queries as applications
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Collaborator
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativeAccess
from app.funding.initiatives.models import Initiative
from app.funding.reports.domain.periods import READ_EARLIER_VERSIONS, WRITE_REPORT
from app.funding.reports.models import ProgressReport, ReportVersion
from app.funding.reports.queries.schedules import Schedule
from app.kernel.core.actor import Actor
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, prepared


def _list_writers(session: Session, initiative_rows: Sequence[Initiative]) -> dict[int, list[Collaborator]]:
    """Map initiative ids to the owner's collaborator rows that may write or submit."""
    sides = initiatives.list_owner_sides(session, initiative_rows)
    return {key: [row for row in side if row.part is not WriterPart.COMMENT] for key, side in sides.items()}


def load_writer_access(session: Session, initiative: Initiative) -> InitiativeAccess:
    """Return access facts for those on the owner's side who may do more than comment."""
    return InitiativeAccess(frozenset(row.person_id for row in _list_writers(session, [initiative])[initiative.id]))


def can_write(session: Session, actor: Actor, initiative: Initiative) -> bool:
    return actor.may(WRITE_REPORT, load_writer_access(session, initiative))


def list_initiative_recipients(session: Session, initiative: Initiative) -> list[tuple[str, str]]:
    """List (name, e-mail) of the report writers, or else of the application's contacts."""
    return list_recipients(session, [initiative])[initiative.id]


def list_recipients(session: Session, initiative_rows: Sequence[Initiative]) -> dict[int, list[tuple[str, str]]]:
    """Return :func:`list_initiative_recipients` for several initiatives, by id."""
    if not initiative_rows:
        return {}
    people = {
        key: {row.person.email: row.person.name for row in rows}
        for key, rows in _list_writers(session, initiative_rows).items()
    }
    without_writers = [row.id for row in initiative_rows if not (people[row.id] or row.is_own)]
    latest = initiatives.map_by_owner_application(session, without_writers) if without_writers else {}
    answers = applications.map_answers_by_application(session, list(latest)) if latest else {}
    for application_id, sections in answers.items():
        contacts = sections.get("contacts", {}).get("people") or ()
        people[latest[application_id]] = {
            row.get("email"): row.get("name") for row in contacts if row.get("role") == "contact"
        }
    return {
        key: [(name or "", email) for email, name in names.items() if may_email(session, email)]
        for key, names in people.items()
    }


def list_named_only(session: Session, table_name: str, row_id: int) -> set[str]:
    """Return the addresses of the contacts who get e-mail about an initiative since it has no report writer."""
    initiative = session.get(Initiative, row_id) if table_name == Initiative.__tablename__ else None
    if initiative is None or _list_writers(session, [initiative])[row_id]:
        return set()
    return {email.lower() for _, email in list_initiative_recipients(session, initiative)}


def list_readable_versions(session: Session, actor: Actor, schedule: Schedule, number: int) -> list[ReportVersion]:
    """List the sent versions of a report that one of its readers may see, oldest first (rule O3).

    A correction may have removed text, so the board and the groups get only the latest, and none of a secret report.
    """
    initiative = schedule.initiative
    versions = schedule.rows[number].versions if number in schedule.rows else []
    is_secret = not actor.may(READ_REGISTER) and is_confidential(session, initiative, versions)
    if is_secret and not can_write(session, actor, initiative):
        return []
    if len(versions) > 1 and not actor.may(READ_EARLIER_VERSIONS, initiatives.load_access(session, initiative)):
        return versions[-1:]
    return versions


def is_confidential(session: Session, initiative: Initiative, versions: Sequence[ReportVersion]) -> bool:
    """Say whether the case, or the record of one of the versions, may be secret (rule O3)."""
    file_ids = [version.file_version_id for version in versions]
    statement = _select_if_marked(initiative_id=initiative.id, file_ids=file_ids)
    return db.fetch_rows(session, statement).scalar() is not None


@prepared
def _select_if_marked(*, initiative_id: int, file_ids: list[int]) -> Statement:
    marked = (
        select(Record.id).join(RecordFile).where(RecordFile.file_version_id.in_(file_ids), secrecy.is_secret(Record.id))
    )
    is_secret = secrecy.is_secret(Initiative.id) | marked.exists()
    return select(Initiative.id).filter_by(id=initiative_id).where(is_secret)


def build_confidential_filter() -> ColumnElement[bool]:
    """Build the SQL condition for confidential reports; requires a join to the initiative."""
    records = (
        select(ReportVersion.report_id)
        .join(RecordFile, RecordFile.file_version_id == ReportVersion.file_version_id)
        .join(Record)
        .where(secrecy.is_secret(Record.id))
    )
    return secrecy.is_secret(Initiative.id) | ProgressReport.id.in_(records)
