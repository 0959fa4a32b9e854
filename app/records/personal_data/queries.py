"""All that is stored about one person, from every table that names people (rule GDPR)."""

import json
from base64 import urlsafe_b64decode
from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from typing import Any

from sqlalchemy import Column, ColumnElement, FromClause, Label, Select, String, Table, and_, func, or_, select
from sqlalchemy.orm import Session

from app.association.accounts.models import OutsideAttempt, Person, User
from app.documents.files.models import FileVersion
from app.funding.casework.queries.lists import find_contact_entries
from app.kernel.core.money import format_kronor
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.db import Base, get_table
from app.kernel.database.prepared_statements import BoundStatement, Statement, prepared
from app.kernel.database.storage import get_storage
from app.kernel.database.text_search import contains
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.cleaning import fold_for_search
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.records.personal_data import domain
from app.records.personal_data.domain import ExportRow, PersonalDataSource

Facts = tuple[tuple[str, Any], ...]
_ALL_SOURCES = [source for parts in domain.PARTS.values() for source in parts]
_SUBJECT = ("subject_type", "subject_id")
Hop = tuple[Column[Any], Column[Any]]  # a column that points, and the key that it points at

_PERSON, _USER = get_table(Person), get_table(User)


def list_person_data(session: Session, person: Person, *, is_own_request: bool) -> list[ExportRow]:
    """List all data that names a person; private data only on their own request."""
    # A name may match a namesake, so only the office searches by name.
    contacts = _list_contact_facts(session, _list_person_emails(session, person), "" if is_own_request else person.name)
    email = person.email.lower()
    statements: dict[PersonalDataSource, Statement | BoundStatement] = {
        source: _select_person_rows(source, person_id=person.id, email=email)
        for source in _ALL_SOURCES
        if is_own_request or not source.private
    }
    if former_email_conditions := list(_build_former_email_conditions(session, person)):
        recipient = get_table(OutboxMessage).c.recipient
        was_recipient = or_(_build_person_condition(recipient, person.id, email), *former_email_conditions)
        for source in statements:
            if _get_person_column(source) is recipient:
                statements[source] = _select_rows(source).where(was_recipient)
    more = {domain.APPLICATIONS: contacts, domain.ACCOUNT: _list_eid_facts(session, person)}
    return list(_list_export_rows(session, statements, more))


def _list_eid_facts(session: Session, person: Person) -> Iterator[Facts]:
    """Yield what the provider's token says in each stored evidence of a confirmation with e-ID."""
    files = session.scalars(
        select(FileVersion)
        .join(OutsideAttempt, OutsideAttempt.evidence_id == FileVersion.id)
        .join(User, User.id == OutsideAttempt.user_id)
        .where(User.person_id == person.id)
        .order_by(FileVersion.id)
    )
    for file in files:
        facts: Facts = (("Bevis från e-legitimation", file.filename), ("Sparat", file.created_at))
        try:
            _, payload, _ = json.loads(get_storage().get(file.sha256))["id_token"].split(".")
            claims = json.loads(urlsafe_b64decode(f"{payload}=="))
        except FileNotFoundError, KeyError, ValueError:  # ``klubba audit verify`` reports it
            yield (*facts, ("Uppgifter i beviset", "går inte att läsa"))
            continue
        words = ", ".join(f"{name}: {value}" for name, value in claims.items())
        yield (*facts, ("Uppgifter i beviset", mask_personal_numbers(words)))


@prepared
def _select_person_rows(source: PersonalDataSource, /, *, person_id: int, email: str) -> Statement:
    return _select_rows(source).where(_build_person_condition(_get_person_column(source), person_id, email))


def _build_former_email_conditions(session: Session, person: Person) -> Iterator[ColumnElement[bool]]:
    """Yield a condition for e-mails to each former address while it was the person's."""
    changes = select(AuditEntry.details["before"]["email"].as_string(), AuditEntry.at).where(
        _build_person_condition(get_table(AuditEntry).c.subject_id, person.id, person.email.lower())
    )
    since = None
    for address, until in session.execute(changes.order_by(AuditEntry.id)):
        if address is not None:
            created_at = OutboxMessage.created_at
            during = created_at.between(since, until) if since else created_at <= until
            yield and_(func.lower(OutboxMessage.recipient) == address.lower(), during)
            since = until


def list_unregistered_person_data(session: Session, *, name: str, email: str) -> list[ExportRow]:
    """List data about someone with no person record, by e-mail or name in applications."""
    lowered_email = email.lower()
    email_sources = [
        source for source in _ALL_SOURCES if lowered_email and _is_email_column(_get_person_column(source))
    ]
    statements = {
        source: _select_rows(source).where(func.lower(_get_person_column(source)) == lowered_email)
        for source in email_sources
    }
    contacts = _list_contact_facts(session, {lowered_email} - {""}, name)
    return list(_list_export_rows(session, statements, {domain.APPLICATIONS: contacts}))


def _list_export_rows(
    session: Session,
    statements: Mapping[PersonalDataSource, Statement | BoundStatement],
    more: Mapping[str, Iterable[Facts]],
) -> Iterator[ExportRow]:
    """Yield the export rows section by section; ``more`` has further rows by heading."""
    for heading, sources in domain.PARTS.items():
        for source in (source for source in sources if source in statements):
            yield from (ExportRow(heading, facts) for facts in _fetch_facts(session, source, statements[source]))
        yield from (ExportRow(heading, facts) for facts in more.get(heading, ()))


def search_people(session: Session, *, name: str, email: str) -> Sequence[Person]:
    """Find the people with an e-mail address, or with every word of a name."""
    words, names = fold_for_search(name).split(), (Person.given_name, Person.family_name)
    conditions = [and_(*(contains(session, word, *names) for word in words))] if words else []
    if email:
        user_person_ids = select(User.person_id).where(func.lower(User.email) == email.lower())
        conditions += [func.lower(Person.email) == email.lower(), Person.id.in_(user_person_ids)]
    statement = select(Person).where(or_(*conditions))
    return session.scalars(statement.order_by(Person.family_name, Person.given_name, Person.id)).all()


def get_column(source: PersonalDataSource, name: str) -> Column[Any]:
    table, _, column = name.rpartition(".")
    return Base.metadata.tables[table or source.table].c[column]


def _get_person_column(source: PersonalDataSource) -> Column[Any]:
    return get_column(source, source.by)


def _is_email_column(column: Column[Any]) -> bool:
    """Say whether a column identifies people by e-mail address rather than by key."""
    return column.table is not _PERSON and isinstance(column.type, String)


def _select_rows(source: PersonalDataSource) -> Select[*tuple[Any, ...]]:
    """Select each row's exported columns, followed by its subject if the table has one."""
    table = Base.metadata.tables[source.table]
    subject = [table.c[name] for name in _SUBJECT if name in table.c]
    targets = [Base.metadata.tables[name] for name in source.about]
    targets += [get_column(source, name).table for name in (source.by, *source.fields)]
    return (
        select(*(column for _, column in _list_export_columns(source)), *subject)
        .select_from(_join_tables(table, *targets))
        .order_by(*table.primary_key)
    )


def _fetch_facts(
    session: Session, source: PersonalDataSource, statement: Statement | BoundStatement
) -> Iterator[Facts]:
    """Run a source's query and yield each row's non-empty values with their labels."""
    rows = list(map(tuple, db.fetch_rows(session, statement).all()))
    if not rows:
        return
    columns = _list_export_columns(source)
    subjects = _map_subject_names(session, {row[len(columns) :] for row in rows} - {()})
    formats = [(label, _get_formatter(column)) for label, column in columns]
    own_columns = slice(len(source.about), len(columns))
    for row in rows:
        facts = [
            (label, format_value(value) if format_value else value)
            for (label, format_value), value in zip(formats, row, strict=False)
            if value not in (None, "")
        ]
        if facts and source.alone and all(value in (None, "") for value in row[own_columns]):
            facts[0] = (source.alone, facts[0][1])
        if facts:
            yield (*facts, *subjects.get(row[len(columns) :], ()))


def _get_formatter(column: Column[Any] | Label[Any]) -> Callable[[Any], Any] | None:
    """Return what puts a column's values into words, unless they are shown as stored."""
    if column.name == "ore":
        return format_kronor
    labels = domain.WORDS.get((column.table.name, column.name)) if isinstance(column, Column) else None
    return (lambda value: labels.get(value, value)) if labels else None


def _join_tables(table: Table, *targets: Table) -> FromClause:
    """Outer-join a table with every table on the foreign key paths to the targets."""
    joined: FromClause = table
    joined_tables = {table}
    for target in targets:
        for column, key in find_join_path(table, target):
            if key.table not in joined_tables:
                joined_tables.add(key.table)
                joined = joined.outerjoin(key.table, column == key)
    return joined


def _map_subject_names(session: Session, subjects: Collection[tuple[Any, ...]]) -> dict[tuple[Any, ...], Facts]:
    """Map each (table, id) subject to its labelled display name."""
    ids_by_table: defaultdict[str | None, list[int]] = defaultdict(list)
    for kind, number in subjects:
        if number is not None:
            ids_by_table[kind].append(number)
    names_by_subject: dict[tuple[Any, ...], Facts] = {}
    for kind, numbers in ids_by_table.items():
        subject = Base.metadata.tables.get(kind or "")
        target = None if subject is None else find_naming_table(subject)
        if subject is None or target is None:
            continue
        (key,) = subject.primary_key
        column, label = domain.ABOUT[target.name]
        rows = session.execute(
            select(key, target.c[column])
            .select_from(_join_tables(subject, target))
            .where(key.between(min(numbers), max(numbers)))  # too many for a list of values
        )
        names_by_subject |= {(kind, number): ((label, name),) for number, name in rows if name}
    return names_by_subject


@cache
def find_naming_table(table: Table) -> Table | None:
    """Return the nearest table that says what a row belongs to, itself included."""
    if len(table.primary_key) != 1:
        return None
    candidates = []
    for name in domain.ABOUT:
        target = Base.metadata.tables[name]
        with suppress(LookupError):
            candidates.append((len(find_join_path(table, target)), target))
    return min(candidates, key=lambda candidate: candidate[0])[1] if candidates else None


def _list_person_emails(session: Session, person: Person) -> set[str]:
    login_emails = select(_USER.c.email).where(_USER.c.person_id == person.id)
    return {address.lower() for address in (person.email, *session.scalars(login_emails)) if address}


def _list_contact_facts(session: Session, emails: Collection[str], name: str) -> Iterator[Facts]:
    """Yield the applications' contact entries that match the e-mails or the name."""
    for application, answers in find_contact_entries(session, emails, name=name):
        facts = [
            (label, domain.WORDS[domain.CONTACT].get(answers[name], answers[name]))
            for name, label in domain.CONTACT_FIELDS.items()
            if answers.get(name)
        ]
        yield (("Ansökan", application), *facts)


def _list_export_columns(source: PersonalDataSource) -> list[tuple[str, Column[Any]]]:
    """List the labelled columns to export: what a row belongs to, then its own."""
    tables = Base.metadata.tables
    parent_columns = [(domain.ABOUT[name][1], tables[name].c[domain.ABOUT[name][0]]) for name in source.about]
    # The log's sentences are in a table of their own, and the model reads them from there.
    if source.table == AuditEntry.__tablename__:
        return parent_columns + [(label, AuditEntry.__mapper__.columns[name]) for name, label in source.fields.items()]
    return parent_columns + [(label, get_column(source, name)) for name, label in source.fields.items()]


def _build_person_condition(column: Column[Any], person_id: int, email: str) -> ColumnElement[bool]:
    """Build a condition that a column refers to the person, by key or lower-case e-mail."""
    users = select(_USER.c.id).where(_USER.c.person_id == person_id)
    key = find_referenced_key(column)
    if column.table is _PERSON or (key is not None and key.table is _PERSON):
        return column == person_id
    if column.name == "subject_id":
        return and_(column.table.c.subject_type == _PERSON.name, column == person_id)
    if column.name == "user_id":
        return column.in_(users)
    if key is None:
        login_emails = select(func.lower(_USER.c.email)).where(_USER.c.person_id == person_id)
        lowered = func.lower(column)
        return (lowered != "") & or_(lowered == email, lowered.in_(login_emails))
    return column.in_(select(key).where(key.table.c.person_id == person_id))


def find_referenced_key(column: Column[Any]) -> Column[Any] | None:
    """Return the primary key that a column refers to, directly or through other tables."""
    for foreign in column.foreign_keys:
        target = foreign.column
        if list(target.table.primary_key) == [target]:
            return target
        return find_referenced_key(target)
    return None


@cache
def find_join_path(table: Table, target: Table) -> tuple[Hop, ...]:
    """Find the shortest foreign key path from one table to another.

    Raises:
        LookupError: when there is none.
    """
    queue: deque[tuple[Table, tuple[Hop, ...]]] = deque([(table, ())])
    visited = {table, _PERSON, _USER}
    while queue:
        current, hops = queue.popleft()
        if current is target:
            return hops
        for column in current.columns:
            key = find_referenced_key(column)
            if key is not None and key.table not in visited:
                visited.add(key.table)
                queue.append((key.table, (*hops, (column, key))))
    raise LookupError(f"{table} does not lead to {target}")
