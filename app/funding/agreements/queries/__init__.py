"""The agreements of an application."""

from collections.abc import Sequence
from datetime import date, datetime

from sqlalchemy import Select, and_, func, or_, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.documents.files.models import FileSource, FileVersion
from app.funding.agreements.domain.states import AgreementEvent, AgreementState
from app.funding.agreements.models import Agreement, AgreementReport
from app.funding.applications.domain.states import GRANTED, UNDECIDED, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.queries import list_application_chain
from app.kernel.core.money import sum_by_key
from app.kernel.database import memo
from app.kernel.database.audit_log import StateChange
from app.kernel.database.prepared_statements import execute, prepared


def find_application_id_by_file(session: Session, file_id: int) -> int | None:
    """Return the application whose offered or signed agreement this Word file is."""
    is_out = Agreement.state.in_((AgreementState.OFFERED, AgreementState.SIGNED))
    return session.scalar(select(Agreement.application_id).where(Agreement.file_version_id == file_id, is_out))


def get_last_signatory(session: Session) -> str:
    """Return the association's signatory on the latest signed agreement, or ""."""
    signed = select(Agreement.our_signatory).where(Agreement.signed_on.is_not(None), Agreement.our_signatory != "")
    latest = signed.order_by(Agreement.signed_on.desc(), Agreement.id.desc()).limit(1)
    return memo.memoize(session, "last signatory", lambda: session.scalar(latest) or "")


def list_accepted_signatories(session: Session) -> Sequence[str]:
    """List the association's signatories that the office has chosen, or has sent an agreement with."""
    is_sent = Agreement.state.in_((AgreementState.OFFERED, AgreementState.SIGNED))
    query = select(Agreement.our_signatory).where(or_(is_sent, Agreement.signatory_chosen.is_(True))).distinct()
    return memo.memoize(session, "accepted signatories", lambda: session.scalars(query).all())


def find_agreement(session: Session, application_id: int) -> Agreement | None:
    """Return the application's agreement, unless there is none or it was given up."""
    key = f"agreement of {application_id}"
    return memo.memoize(session, key, lambda: execute(session, _select_agreements(ids=[application_id])).scalar())


def preload_agreements(session: Session, application_ids: Sequence[int]) -> None:
    agreements = execute(session, _select_agreements(ids=application_ids)).scalars()
    by_application = {row.application_id: row for row in agreements}
    memo.preload(session, "agreement of", {key: by_application.get(key) for key in application_ids})


@prepared
def _select_agreements(*, ids: Sequence[int]) -> Select[Agreement]:
    return (
        select(Agreement)
        .where(Agreement.application_id.in_(ids), Agreement.state != AgreementState.GIVEN_UP)
        .options(
            selectinload(Agreement.reports),
            selectinload(Agreement.payments),
            joinedload(Agreement.file_version),
            joinedload(Agreement.signed_file),
        )
    )


def find_return_message(session: Session, agreement: Agreement) -> FileVersion | None:
    """Return the latest message with which a copy of the wording now offered was returned."""
    return session.scalar(
        select(FileVersion)
        .join(FileSource, FileSource.file_version_id == FileVersion.id)
        .where(FileSource.table_name == Agreement.__tablename__, FileSource.row_id == agreement.id)
        .where(FileVersion.id > agreement.file_version_id)
        .order_by(FileVersion.id.desc())
        .limit(1)
    )


def get_last_agreement_number(session: Session, application_id: int) -> int:
    """Return the number of the latest agreement, given up or not; 0 before the first."""
    last = select(func.max(Agreement.number)).filter_by(application_id=application_id)
    return session.scalar(last) or 0


def find_last_earlier_report_day(session: Session, application: Application) -> date | None:
    """Return the last report due date in the agreements that an application continues."""
    earlier_ids = []
    for earlier_application in list_application_chain(session, application)[1:]:
        earlier_ids.append(earlier_application.id)
        if earlier_application.topic:  # its agreement took the place of those before it
            break
    if not earlier_ids:
        return None
    last_day_query = select(func.max(AgreementReport.due_on)).join_from(AgreementReport, Agreement)
    return session.scalar(last_day_query.where(Agreement.application_id.in_(earlier_ids)))


def list_changes_under_way(session: Session, application_ids: Sequence[int]) -> Sequence[Application]:
    """List the submitted changes to these applications that are undecided or unsigned."""
    unsigned = and_(Application.state == ApplicationState.DECIDED, Application.outcome.in_(GRANTED))
    return session.scalars(
        select(Application)
        .where(Application.extends_id.in_(application_ids), or_(Application.state.in_(UNDECIDED), unsigned))
        .order_by(Application.id)
    ).all()


def list_draft_changes(session: Session, application_ids: Sequence[int]) -> Sequence[Application]:
    """List the draft changes to these applications."""
    return session.scalars(
        select(Application)
        .where(Application.extends_id.in_(application_ids), Application.state == ApplicationState.DRAFT)
        .order_by(Application.id)
    ).all()


def find_offered_at(session: Session, agreement: Agreement) -> datetime | None:
    """Return when an agreement was last offered for signing."""
    return session.scalar(
        select(func.max(StateChange.at)).where(
            StateChange.subject_type == Agreement.__tablename__,
            StateChange.subject_id == agreement.id,
            StateChange.event == AgreementEvent.OFFER,
        )
    )


def find_imported_agreement(session: Session, application: Application) -> Agreement | None:
    """Return the placeholder agreement of the imported grant that an application is, or continues."""
    first = list_application_chain(session, application)[-1]
    return find_agreement(session, first.id) if first.moved_in else None


def list_imported_report_days(session: Session, application: Application) -> list[date]:
    """List the report dates that the import generated. Nobody has agreed on them."""
    imported = find_imported_agreement(session, application)
    return [report.due_on for report in imported.reports] if imported else []


def map_imported_payments(session: Session, application: Application) -> dict[date, int]:
    """Map the payment dates that the import generated to their öre. Nobody has agreed on the dates."""
    imported = find_imported_agreement(session, application)
    return sum_by_key((payment.due_on, payment.ore) for payment in imported.payments) if imported else {}
