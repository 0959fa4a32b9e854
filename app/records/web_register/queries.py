"""A year's records, for the office's review and for everybody."""

from datetime import date

from sqlalchemy import extract, select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.models import Case, Record
from app.funding.applications.models import Application
from app.funding.figures.domain.secrecy import mask_names
from app.funding.initiatives.queries.names import list_secret_names
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, prepared
from app.records.web_register.domain import PublicRow, RegisterRow, to_public_row


def list_years(session: Session) -> list[int]:
    """Return the years that have records, the latest first."""
    return sorted(map(int, db.fetch_rows(session, _select_years()).scalars()), reverse=True)


@prepared
def _select_years() -> Statement:
    # The days first: there are fewer of them than records to take the year of.
    days = select(Record.dated).where(Record.struck_at.is_(None)).distinct().subquery()
    return select(extract("year", days.c.dated)).distinct()


def list_rows(session: Session, year: int) -> list[RegisterRow]:
    """List a year's non-voided records with all their fields, newest first."""
    statement = _select_rows(first=date(year, 1, 1), last=date(year, 12, 31))
    return db.fetch_all(session, RegisterRow, statement)


@prepared
def _select_rows(*, first: date, last: date) -> Statement:
    applicant = select(Application.organisation).where(Application.case_id == Case.id)
    is_marked = secrecy.is_secret(Record.id)
    return (
        select(
            Record.id,
            Case.number.label("case_number"),
            Record.serial,
            Record.dated,
            Record.direction,
            Record.counterpart,
            Record.content,
            Record.is_public,
            is_marked.label("is_marked"),
            Record.erased_at.is_not(None).label("is_erased"),
            applicant.order_by(Application.id).limit(1).scalar_subquery().label("applicant"),
        )
        .join(Record.case)
        .where(Record.struck_at.is_(None), Record.dated.between(first, last))
        .order_by(Record.dated.desc(), Record.id.desc())
    )


def list_member_names(session: Session) -> frozenset[str]:
    return frozenset(member.name for member in organisation.list_members(session))


def list_public_rows(session: Session, year: int) -> list[PublicRow]:
    """List a year's records with only the fields that the public page and export may show."""
    members = list_member_names(session)
    rows = [to_public_row(row, members) for row in list_rows(session, year)]
    names = list_secret_names(session)  # a record in another case may name one (rule O3)
    return [row._replace(content=mask_names(row.content, names)) for row in rows]
