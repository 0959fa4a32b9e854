"""The rows of a year in every table that the retention table preserves. A new table is included by itself.

A row belongs to the year of its first date, or else to the year of the row that it is a part of. Rows with neither
are in every year's package.
"""

from collections.abc import Iterator, Mapping
from datetime import date
from typing import Any

from sqlalchemy import Column, ColumnElement, Date, Table, Text, and_, func, select, type_coerce
from sqlalchemy.orm import Session

from app.association.register.models import Case, Record, RecordFile
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.encryption import ENCRYPTED_TOKEN, EmailBody
from app.records.retention.queries.holdings import find_kind

REFERENCES = "Uppgifter som de andra hänvisar till"
_REFERENCE_TABLES = {
    *("body", "member_organisation", "notice_board", "budget_year", "typed_year", "contingency_record"),
    *("indicator_year", "earlier_decision"),
}
# They last for several years, and an own project may have no period.
_IN_EVERY_YEAR = {"seat", "initiative", "own_duty", "governing_document", "governing_version"}
_DEADLINES = {"due_on", "deadline"}  # they say nothing of when a row was made

LEFT_OUT_TABLES: Mapping[str, str] = {
    "document": "the package's list of files has its title; the others are drafts and copies",
    "file_version": "the same",
    "packet": "a copy of a summons and its annexes",
    "section_comment": "only an application's writers may read it, and it is never submitted",
    "survey_bundle": "its counts would reveal small groups (rule SMALL); the indicator report has the results",
}
_OPENS = "it opens a page or a signing without a login"
_LOGIN = "a part of the exchange with the e-ID service; the evidence is a file"
LEFT_OUT_COLUMNS: Mapping[str, str] = {
    **dict.fromkeys(("member_view.token_hash", "opinion_link.token_hash", "reply.token_hash"), _OPENS),
    "group_recipient.token_hash": _OPENS,
    **dict.fromkeys(("survey_invitation.code", "signing_request.links", "signing_request.reference"), _OPENS),
    **dict.fromkeys(("outside_attempt.reference_hash", "outside_attempt.verifier", "outside_attempt.salt"), _LOGIN),
    **dict.fromkeys(("outside_attempt.continuation", "outside_attempt.pending_evidence"), _LOGIN),
    **dict.fromkeys(
        ("survey_invitation.counts", "survey_invitation.counts_at_closing", "survey_invitation.marks"),
        LEFT_OUT_TABLES["survey_bundle"],
    ),
}

Row = dict[str, Any]


def list_tables() -> Iterator[tuple[str, Table]]:
    """Yield each table of the package with the name of its kind of record."""
    for name, table in sorted(db.Base.metadata.tables.items()):
        kind = find_kind(table)
        if kind and kind.is_preserved and name not in LEFT_OUT_TABLES:
            yield kind.name, table
        elif name in _REFERENCE_TABLES:
            yield REFERENCES, table


def list_rows(session: Session, table: Table, year: int) -> list[Row]:
    """List a table's rows of the year. The links in e-mail lose their tokens."""
    columns = [column for column in table.c if f"{table.name}.{column.name}" not in LEFT_OUT_COLUMNS]
    bodies = {column.name for column in columns if isinstance(column.type, EmailBody)}
    stored = (type_coerce(column, Text).label(column.name) if column.name in bodies else column for column in columns)
    conditions = (_build_year_condition(table, year), _build_record_condition(table))
    statement = select(*stored).where(*(condition for condition in conditions if condition is not None))
    rows = [dict(row) for row in session.execute(statement.order_by(*table.primary_key)).mappings()]
    for row in rows:
        row.update({name: ENCRYPTED_TOKEN.sub("…", row[name] or "") for name in bodies})
    return rows


def is_dated(table: Table) -> bool:
    return _build_year_condition(table, clock.today().year) is not None


def list_file_ids(table: Table, rows: list[Row]) -> set[int]:
    """Return the files that the rows refer to."""
    names = [key.parent.name for key in table.foreign_keys if key.column.table.name == "file_version"]
    return {row[name] for row in rows for name in names if row[name] is not None}


def _list_filled_columns(table: Table) -> list[ColumnElement[Any]]:
    """List what every archived row has a value for, and so can be dated by."""
    if table.name == "payment_request":  # approval gives it its final Word file, and its payment
        return [func.coalesce(table.c.approved_on, table.c.sent_on)]
    if table.name == "attached_file":  # it goes with the first record that holds the e-mail
        days = select(func.min(Record.dated)).join(RecordFile).where(Record.struck_at.is_(None))
        return [days.where(RecordFile.file_version_id == table.c.message_id).label("dated")]
    return [column for column in table.c if not column.nullable and column.name not in _DEADLINES]


def _build_year_condition(table: Table, year: int) -> ColumnElement[bool] | None:
    if table.name in _IN_EVERY_YEAR | _REFERENCE_TABLES or table.name == "file_version":
        return None
    for column in _list_filled_columns(table):
        if column.name == "year":
            return column == year
        if isinstance(column.type, Date):
            return column.between(date(year, 1, 1), date(year, 12, 31))
        if isinstance(column.type, db.UTCDateTime):
            return and_(column >= clock.start_of_year(year), column < clock.start_of_year(year + 1))
    for column, parent_key in _list_parents(table):
        if (condition := _build_year_condition(parent_key.table, year)) is not None:
            return column.in_(select(parent_key).where(condition))
    return None


def _build_record_condition(table: Table) -> ColumnElement[bool] | None:
    """Leave out what never became a record, with all its parts: drafts, voided imports and abandoned logins."""
    conditions: list[ColumnElement[bool]] = []
    match table.name:
        case "application":
            conditions.append(table.c.case_id.is_not(None) | table.c.submitted_at.is_not(None))
        case "application_file" | "group_point_file":
            conditions.append(table.c.file_version_id.in_(select(RecordFile.file_version_id)))
        case "payment_request":
            conditions.append(table.c.sent_on.is_not(None))
        case "outside_attempt":
            conditions.append(table.c.evidence_id.is_not(None))
        case Case.__tablename__:
            conditions.append(table.c.struck_at.is_(None))
        case Record.__tablename__:  # one that was moved stays, since its old case shows that
            moves = db.Base.metadata.tables["record_move"]
            conditions.append(table.c.struck_at.is_(None) | table.c.id.in_(select(moves.c.from_record_id)))
    for column, parent_key in _list_parents(table):
        if (condition := _build_record_condition(parent_key.table)) is not None:
            conditions.append(column.in_(select(parent_key).where(condition)))
    return and_(*conditions) if conditions else None


def _list_parents(table: Table) -> Iterator[tuple[Column[Any], Column[Any]]]:
    """Yield the columns that must refer to a row of another table, each with that table's key."""
    if table.name == "audit_text":
        yield table.c.id, db.Base.metadata.tables["audit_entry"].c.id
    for column in (column for column in table.c if not column.nullable):
        for key in sorted(column.foreign_keys, key=str):
            if key.column.table is not table and key.column.primary_key and len(key.column.table.primary_key) == 1:
                yield column, key.column
