"""All that is stored about one person, from every table that names people (rule GDPR)."""

from collections import defaultdict, deque
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from typing import Any

from sqlalchemy import (
    Column,
    ColumnElement,
    FromClause,
    Select,
    String,
    Table,
    and_,
    func,
    or_,
    select,
)
from sqlalchemy.orm import Session

from app.association.accounts.models import Person, User
from app.funding.casework.queries.lists import find_contact_entries
from app.kernel.core.money import format_kronor
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.db import Base, get_table
from app.kernel.database.text_search import contains
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.cleaning import fold_for_search
from app.site.personal_data import domain
from app.site.personal_data.domain import Held, Told

Facts = tuple[tuple[str, Any], ...]
_HELD = [held for parts in domain.PARTS.values() for held in parts]
_SUBJECT = ("subject_type", "subject_id")
Hop = tuple[Column[Any], Column[Any]]  # a column that points, and the key that it points at

_PERSON, _USER = get_table(Person), get_table(User)


def about(session: Session, person: Person, *, themselves: bool) -> list[Told]:
    """List all data that names a person; private data only on their own request."""
    # Another may have the same name: the office judges that, and nobody else reads it.
    contacts = _contacts(session, _emails(session, person), "" if themselves else person.name)
    email = person.email.lower()
    statements: dict[Held, db.Statement | db.BoundStatement] = {
        held: _select_of_person(held, person_id=person.id, email=email)
        for held in _HELD
        if themselves or not held.private
    }
    if former := list(_to_former_addresses(session, person)):
        letters = next(held for held in statements if held.table == OutboxMessage.__tablename__)
        names_person = _names(_by(letters), person.id, email)
        statements[letters] = _select_rows(letters).where(or_(names_person, *former))
    return list(_copy(session, statements, contacts))


@db.prepared
def _select_of_person(held: Held, /, *, person_id: int, email: str) -> db.Statement:
    return _select_rows(held).where(_names(_by(held), person_id, email))


def _to_former_addresses(session: Session, person: Person) -> Iterator[ColumnElement[bool]]:
    """Yield a condition for e-mails to each former address while it was the person's."""
    changes = select(AuditEntry.details["before"]["email"].as_string(), AuditEntry.at).where(
        _names(get_table(AuditEntry).c.subject_id, person.id, person.email.lower())
    )
    since = None
    for address, until in session.execute(changes.order_by(AuditEntry.id)):
        if address is not None:
            made = OutboxMessage.created_at
            during = made.between(since, until) if since else made <= until
            yield and_(func.lower(OutboxMessage.recipient) == address.lower(), during)
            since = until


def about_others(session: Session, *, name: str, email: str) -> list[Told]:
    """List data about someone with no person record, by e-mail or name in applications."""
    written = email.lower()
    by_address = [held for held in _HELD if written and _is_address(_by(held))]
    statements = {
        held: _select_rows(held).where(func.lower(_by(held)) == written) for held in by_address
    }
    return list(_copy(session, statements, _contacts(session, {written} - {""}, name)))


def _copy(
    session: Session,
    statements: Mapping[Held, db.Statement | db.BoundStatement],
    contacts: Iterable[Facts],
) -> Iterator[Told]:
    """Yield the export rows section by section; contacts go with the applications."""
    for heading, parts in domain.PARTS.items():
        for held in (held for held in parts if held in statements):
            yield from (Told(heading, facts) for facts in _rows(session, held, statements[held]))
        if heading == domain.APPLICATIONS:
            yield from (Told(heading, facts) for facts in contacts)


def people(session: Session, *, name: str, email: str) -> Sequence[Person]:
    """Find the people with an e-mail address, or with every word of a name."""
    words, names = fold_for_search(name).split(), (Person.given_name, Person.family_name)
    ways = [and_(*(contains(session, word, *names) for word in words))] if words else []
    if email:
        user = select(User.person_id).where(func.lower(User.email) == email.lower())
        ways += [func.lower(Person.email) == email.lower(), Person.id.in_(user)]
    found = select(Person).where(or_(*ways))
    return session.scalars(found.order_by(Person.family_name, Person.given_name, Person.id)).all()


def _by(held: Held) -> Column[Any]:
    return Base.metadata.tables[held.table].c[held.by]


def _is_address(column: Column[Any]) -> bool:
    """Say whether a column identifies people by e-mail address rather than by key."""
    return column.table is not _PERSON and isinstance(column.type, String)


def _select_rows(held: Held) -> Select[*tuple[Any, ...]]:
    """Select each row's exported columns, followed by its subject if the table has one."""
    table = Base.metadata.tables[held.table]
    subject = [table.c[name] for name in _SUBJECT if name in table.c]
    return (
        select(*(column for _, column in _asked(held)), *subject)
        .select_from(_joined(table, *(Base.metadata.tables[name] for name in held.about)))
        .order_by(*table.primary_key)
    )


def _rows(
    session: Session, held: Held, statement: db.Statement | db.BoundStatement
) -> Iterator[Facts]:
    rows = list(map(tuple, db.fetch_rows(session, statement).all()))
    if not rows:
        return
    asked = _asked(held)
    subjects = _subjects(session, {row[len(asked) :] for row in rows} - {()})
    for row in rows:
        told = [
            (label, _said(column, value))
            for (label, column), value in zip(asked, row, strict=False)
            if value not in (None, "")
        ]
        own = row[len(held.about) : len(asked)]
        if told and held.alone and all(value in (None, "") for value in own):
            told[0] = (held.alone, told[0][1])
        if told:
            yield (*told, *subjects.get(row[len(asked) :], ()))


def _said(column: Column[Any], value: Any) -> Any:
    words = domain.WORDS.get((column.table.name, column.name), {})
    return format_kronor(value) if column.name == "ore" else words.get(value, value)


def _joined(table: Table, *targets: Table) -> FromClause:
    """Outer-join a table with every table on the foreign key paths to the targets."""
    joined: FromClause = table
    seen = {table}
    for target in targets:
        for column, key in way(table, target):
            if key.table not in seen:
                seen.add(key.table)
                joined = joined.outerjoin(key.table, column == key)
    return joined


def _subjects(
    session: Session, subjects: Collection[tuple[Any, ...]]
) -> dict[tuple[Any, ...], Facts]:
    """Map each (table, id) subject to its labelled display name."""
    kinds: defaultdict[str | None, list[int]] = defaultdict(list)
    for kind, number in subjects:
        if number is not None:
            kinds[kind].append(number)
    found: dict[tuple[Any, ...], Facts] = {}
    for kind, numbers in kinds.items():
        subject = Base.metadata.tables.get(kind or "")
        target = None if subject is None else named_by(subject)
        if subject is None or target is None:
            continue
        (key,) = subject.primary_key
        column, label = domain.ABOUT[target.name]
        rows = session.execute(
            select(key, target.c[column])
            .select_from(_joined(subject, target))
            .where(key.between(min(numbers), max(numbers)))  # too many for a list of values
        )
        found |= {(kind, number): ((label, name),) for number, name in rows if name}
    return found


@cache
def named_by(table: Table) -> Table | None:
    """Return the nearest table that says what a row belongs to, itself included."""
    if len(table.primary_key) != 1:
        return None
    ways = []
    for name in domain.ABOUT:
        target = Base.metadata.tables[name]
        with suppress(LookupError):
            ways.append((len(way(table, target)), target))
    return min(ways, key=lambda one: one[0])[1] if ways else None


def _emails(session: Session, person: Person) -> set[str]:
    own = select(_USER.c.email).where(_USER.c.person_id == person.id)
    return {address.lower() for address in (person.email, *session.scalars(own)) if address}


def _contacts(session: Session, emails: Collection[str], name: str) -> Iterator[Facts]:
    """Yield where an applicant has named the person as a contact."""
    for application, answers in find_contact_entries(session, emails, name=name):
        told = [
            (label, domain.WORDS[domain.CONTACT].get(answers[name], answers[name]))
            for name, label in domain.CONTACT_FIELDS.items()
            if answers.get(name)
        ]
        yield (("Ansökan", application), *told)


def _asked(held: Held) -> list[tuple[str, Column[Any]]]:
    """List the labelled columns to export: what a row belongs to, then its own."""
    tables = Base.metadata.tables
    belongs = [
        (domain.ABOUT[name][1], tables[name].c[domain.ABOUT[name][0]]) for name in held.about
    ]
    return belongs + [(label, tables[held.table].c[name]) for name, label in held.fields.items()]


def _names(column: Column[Any], person_id: int, email: str) -> ColumnElement[bool]:
    """Build a condition that a column refers to the person, by key or lower-case e-mail."""
    users = select(_USER.c.id).where(_USER.c.person_id == person_id)
    key = pointed_at(column)
    if column.table is _PERSON or (key is not None and key.table is _PERSON):
        return column == person_id
    if column.name == "subject_id":
        return and_(column.table.c.subject_type == _PERSON.name, column == person_id)
    if column.name == "user_id":
        return column.in_(users)
    if key is None:
        own = select(func.lower(_USER.c.email)).where(_USER.c.person_id == person_id)
        written = func.lower(column)
        return (written != "") & or_(written == email, written.in_(own))
    return column.in_(select(key).where(key.table.c.person_id == person_id))


def pointed_at(column: Column[Any]) -> Column[Any] | None:
    """Return the primary key that a column refers to, directly or through other tables."""
    for foreign in column.foreign_keys:
        target = foreign.column
        if list(target.table.primary_key) == [target]:
            return target
        return pointed_at(target)
    return None


@cache
def way(table: Table, target: Table) -> tuple[Hop, ...]:
    """Find the shortest foreign key path from one table to another.

    Raises:
        LookupError: when there is none.
    """
    waiting: deque[tuple[Table, tuple[Hop, ...]]] = deque([(table, ())])
    seen = {table, _PERSON, _USER}
    while waiting:
        at, hops = waiting.popleft()
        if at is target:
            return hops
        for column in at.columns:
            key = pointed_at(column)
            if key is not None and key.table not in seen:
                seen.add(key.table)
                waiting.append((key.table, (*hops, (column, key))))
    raise LookupError(f"{table} does not lead to {target}")
