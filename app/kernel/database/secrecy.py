"""The one query that says what is secret, and on what ground (rule O3; ADR 71).

A package declares its marks and links beside its models. A link from one row to another means that the second one's
own words or bytes may tell of the first. The query follows the links from the marks each time it is asked, so a later
mark reaches back.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy import ColumnElement, FromClause, Select, Subquery, func, select
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.orm import QueryableAttribute, Session
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from app.kernel.database import db

CLOSED_DOORS = "stängda dörrar"
"""Stands in for the provision where the board has closed its doors without naming one."""
FILES = "file_version"

Column = ColumnElement[Any] | QueryableAttribute[Any]
Kind = str | type[db.Base]
"""A model or its table's name, or a name for something that has no table of its own."""


class Ground(NamedTuple):
    """Why something is secret: the provision, and the row that has the mark."""

    provision: str
    table: str
    row_id: int


class Approval(NamedTuple):
    """What lets something secret through a door. Only ``documents.secrecy`` makes one, from a stored reason."""

    provisions: tuple[str, ...]


class GroundColumns(NamedTuple):
    """The row that has the mark, for a link that lets only some marks through."""

    table: ColumnElement[str]
    row_id: ColumnElement[int]


@dataclass(frozen=True, slots=True)
class Mark:
    kind: str  # of what it makes secret
    table: str  # where it stands
    marked_id: ColumnElement[Any]
    provision: ColumnElement[Any]
    own_id: ColumnElement[Any]
    conditions: Sequence[ColumnElement[bool]]


@dataclass(frozen=True, slots=True)
class Link:
    source: str
    target: str
    source_id: ColumnElement[Any]
    target_id: ColumnElement[Any]
    conditions: Sequence[ColumnElement[bool]]
    unless: Callable[[GroundColumns], ColumnElement[bool]] | None
    only_own_mark: bool


MARKS: list[Mark] = []
LINKS: list[Link] = []


def mark(
    marked_id: Column,
    provision: Column | str,
    *conditions: ColumnElement[bool],
    by: Column | None = None,
    kind: str = "",
) -> None:
    """Declare a source of secrecy. A ``provision`` that is an empty column is no mark.

    ``by`` is the id of the row that has the mark, if that is not the marked row itself. ``kind`` is as for a link.
    """
    if isinstance(provision, str):
        words: ColumnElement[Any] = _text(provision)
    else:
        words = provision.expression
        conditions = (*conditions, words != "")
    own_id = marked_id if by is None else by
    kinds = (kind or _find_kind(marked_id), _find_kind(own_id))
    MARKS.append(Mark(*kinds, marked_id.expression, words, own_id.expression, conditions))


def link(
    source_id: Column,
    target_id: Column,
    *conditions: ColumnElement[bool],
    source: str = "",
    target: str = "",
    unless: Callable[[GroundColumns], ColumnElement[bool]] | None = None,
    only_own_mark: bool = False,
) -> None:
    """Declare that one row is secret while another is. Each is given by its id, or by a foreign key to it.

    ``source`` and ``target`` name a kind that has no table of its own. With ``only_own_mark``, what the source
    has inherited does not pass. Index what the query has to look up.
    """
    source = source or _find_kind(source_id)
    target = target or _find_kind(target_id)
    LINKS.append(Link(source, target, source_id.expression, target_id.expression, conditions, unless, only_own_mark))


def index_marks(name: str, condition: str) -> sa.Index:
    """Index the few rows that have a mark, so that the query does not read the others."""
    return sa.Index(f"ix_{name}_marked", "id", sqlite_where=sa.text(condition), postgresql_where=sa.text(condition))


def _find_kind(key: Column) -> str:
    """Return the table whose ids a column holds."""
    column: Any = key.expression
    for foreign_key in column.foreign_keys:
        table, _, name = foreign_key.target_fullname.partition(".")
        if name == "id":
            return str(table)
    return str(next(iter(column.base_columns)).table.name)


def _name(kind: Kind) -> str:
    return kind if isinstance(kind, str) else kind.__tablename__


def _text(value: str) -> ColumnElement[str]:
    return sa.cast(sa.literal(value), sa.Text)  # PostgreSQL wants one type in every part of a recursive query


def list_kinds() -> set[str]:
    """Return every kind of row that can be secret."""
    return {declared.kind for declared in MARKS} | {declared.target for declared in LINKS}


def _list_links_to(kind: str) -> list[Link]:
    """Return the links by which secrecy can reach a kind. The query need not follow the others."""
    kinds = {kind}
    while more := {step.source for step in LINKS if step.target in kinds and not step.only_own_mark} - kinds:
        kinds |= more
    return [step for step in LINKS if step.target in kinds]


def _select_row(*columns: ColumnElement[Any]) -> Select[*tuple[Any, ...]]:
    names = ("kind", "id", "provision", "mark_table", "mark_id")
    return select(*(column.label(name) for column, name in zip(columns, names, strict=True)))


def _list_conditions(step: Link, known_id: ColumnElement[int], ground: GroundColumns) -> list[ColumnElement[bool]]:
    """Return what must hold for a link to lead on from a secret row of its source's kind."""
    conditions = [step.source_id == known_id, step.target_id.is_not(None), *step.conditions]
    if step.only_own_mark:
        conditions += [ground.table == step.source, ground.row_id == known_id]
    if step.unless:
        conditions.append(~step.unless(ground))
    return conditions


def _select_next_on_postgresql(secret: sa.CTE, links: Sequence[Link]) -> Select[*tuple[Any, ...]]:
    latest = select(secret).cte("latest", nesting=True)  # a recursive query may name itself only once
    ground = GroundColumns(latest.c.mark_table, latest.c.mark_id)
    steps = (
        _select_row(_text(step.target), step.target_id, latest.c.provision, *ground).where(
            latest.c.kind == step.source, *_list_conditions(step, latest.c.id, ground)
        )
        for step in links
    )
    return select(sa.union_all(*steps).add_cte(latest, nest_here=True).subquery())


def _select_next_on_sqlite(secret: sa.CTE, links: Sequence[Link]) -> Select[*tuple[Any, ...]]:
    """Gather what a row leads to in a JSON object of kinds and ids, where a key may repeat.

    SQLite has no LATERAL, and a UNION opens every link's tables for every row, which takes nine times as long.
    """
    known_id: ColumnElement[int] = sa.literal_column("secret.id")
    ground = GroundColumns(sa.literal_column("secret.mark_table"), sa.literal_column("secret.mark_id"))
    members: dict[str, ColumnElement[str]] = {}
    for step in links:
        member = sa.literal(f',"{step.target}":').concat(step.target_id)
        of_link = select(func.coalesce(func.group_concat(member, ""), "")).where(
            *_list_conditions(step, known_id, ground)
        )
        members[step.source] = members.get(step.source, sa.literal('{"":0')).concat(of_link.scalar_subquery())
    targets = func.json_each(sa.case(members, value=secret.c.kind).concat("}")).table_valued("key", "value")
    columns = (targets.c.key, targets.c.value, secret.c.provision, secret.c.mark_table, secret.c.mark_id)
    return _select_row(*columns).select_from(secret.join(targets, targets.c.key != ""))


def _follow(first: Sequence[Select[*tuple[Any, ...]]], links: Sequence[Link], dialect: str) -> sa.CTE:
    """Build the rows that the links lead to from the first ones, each once for every ground."""
    secret = select(sa.union_all(*first).subquery()).cte("secret", recursive=True, nesting=True)
    if not links:
        return secret
    select_next = _select_next_on_sqlite if dialect == "sqlite" else _select_next_on_postgresql
    return secret.union(select_next(secret, links))


class _SecretRows(FunctionElement[Any]):
    """Some columns of the secret rows of one kind. Its SQL is written at compilation, to keep cache keys small."""

    name = "secret_rows"
    inherit_cache = True


@compiles(_SecretRows)
def _compile_secret_rows(element: _SecretRows, compiler: SQLCompiler, **_options: Any) -> str:
    kind, *columns = map(str, element.clauses)
    return _write_sql(kind, tuple(columns), compiler.dialect.name, len(MARKS) + len(LINKS))


@cache  # writing it takes a hundred times as long as running it
def _write_sql(kind: str, columns: tuple[str, ...], dialect_name: str, _declarations: int) -> str:
    dialect = sa.make_url("sqlite://" if dialect_name == "sqlite" else "postgresql+psycopg://").get_dialect()()
    links = _list_links_to(kind)
    kinds = {kind, *(step.source for step in links)}
    first = [
        _select_row(
            _text(declared.kind), declared.marked_id, declared.provision, _text(declared.table), declared.own_id
        ).where(*declared.conditions)
        for declared in MARKS
        if declared.kind in kinds
    ]
    secret = _follow(first, links, dialect_name)
    statement = select(*(secret.c[name] for name in columns))
    compiled = statement.where(secret.c.kind == kind).compile(dialect=dialect, compile_kwargs={"literal_binds": True})
    return f"({compiled})"


def _build_secret_rows(kind: Kind, *columns: str) -> _SecretRows:
    if _name(kind) not in list_kinds():
        raise ValueError(f"no mark and no link leads to {_name(kind)}")
    return _SecretRows(*map(sa.literal_column, (_name(kind), *columns)))


def select_grounds(kind: Kind) -> FromClause:
    """Return ``id``, ``provision``, ``mark_table`` and ``mark_id`` for each secret row of a kind and each ground."""
    return _build_secret_rows(kind, "id", "provision", "mark_table", "mark_id").table_valued(
        sa.column("id", sa.Integer),
        sa.column("provision", sa.Text),
        sa.column("mark_table", sa.Text),
        sa.column("mark_id", sa.Integer),
    )


def select_provisions(kind: Kind) -> Subquery:
    """Return ``id`` and ``provision``, once for each secret row. Its own mark comes first, then its case's."""
    grounds = select_grounds(kind)
    own_tables = [declared.table for declared in MARKS if declared.kind == _name(kind)]
    is_own = grounds.c.mark_table.in_(own_tables) & (grounds.c.mark_id == grounds.c.id)
    choices = (
        func.min(sa.case((condition, grounds.c.provision)))
        for condition in (is_own, grounds.c.mark_table == "case_file")
    )
    provision = func.coalesce(*choices, func.min(grounds.c.provision)).label("provision")
    return select(grounds.c.id, provision).group_by(grounds.c.id).subquery()


def is_secret(key: Column, kind: Kind = "") -> ColumnElement[bool]:
    """Build the SQL condition that the row with this id, or behind this foreign key, is secret."""
    return key.bool_op("IN")(_build_secret_rows(kind or _find_kind(key), "id"))


@db.prepared
def _select_all(kind: str) -> db.Statement:
    grounds = select_grounds(kind)
    return select(grounds).order_by(grounds.c.mark_table, grounds.c.mark_id)


def map_grounds(session: Session, kind: Kind, ids: Collection[int] | None = None) -> dict[int, list[Ground]]:
    """Return the grounds of the secret rows of a kind, by id: of all, or of those among ``ids``."""
    if ids is not None and not ids:
        return {}
    grounds = db.memoize(session, f"secret {_name(kind)}", lambda: _load_grounds(session, _name(kind)))
    return grounds if ids is None else {row_id: grounds[row_id] for row_id in ids if row_id in grounds}


def _load_grounds(session: Session, kind: str) -> dict[int, list[Ground]]:
    session.flush()
    grounds: dict[int, list[Ground]] = {}
    for row_id, *ground in db.fetch_rows(session, _select_all(kind)):
        grounds.setdefault(row_id, []).append(Ground(*ground))
    for row_id, own in grounds.items():
        own.sort(key=lambda ground: (ground[1:] != (kind, row_id), ground.table != "case_file"))
    return grounds


def list_grounds(session: Session, row: Any) -> list[Ground]:
    """Return why a row is secret; nothing if it is not. Its own mark comes first, then its case's."""
    return list_grounds_of(session, row.__tablename__, row.id)


def list_grounds_of(session: Session, table: str, row_id: int) -> list[Ground]:
    """Return :func:`list_grounds` for a row of any table. One that no link leads to is never secret."""
    return map_grounds(session, table).get(row_id, []) if table in list_kinds() else []


def find_provision(session: Session, row: Any) -> str:
    """Return the provision by which a row is secret, or ""."""
    return next((ground.provision for ground in list_grounds(session, row)), "")


@db.prepared
def _select_file_grounds(*, checksums: Sequence[str]) -> db.Statement:
    files = db.Base.metadata.tables[FILES]
    grounds = select_grounds(FILES)
    return (
        select(files.c.sha256, grounds.c.provision, grounds.c.mark_table, grounds.c.mark_id)
        .join(grounds, grounds.c.id == files.c.id)
        .where(files.c.sha256.in_(checksums))
        .distinct()
        .order_by(grounds.c.mark_table, grounds.c.mark_id)
    )


def map_file_grounds(session: Session, checksums: Collection[str]) -> dict[str, list[Ground]]:
    """Return the grounds of the secret ones among some stored files, by SHA-256."""
    if not checksums:
        return {}
    session.flush()
    grounds: dict[str, list[Ground]] = {}
    for sha256, *ground in db.fetch_rows(session, _select_file_grounds(checksums=sorted(checksums))):
        grounds.setdefault(sha256, []).append(Ground(*ground))
    return grounds


def trace(session: Session, row: Any) -> dict[str, set[int]]:
    """Return what a mark on this row covers, or would cover, by kind. The row itself is included."""
    statement = _select_covered(row.__tablename__, session.get_bind().dialect.name, len(LINKS))
    rows: dict[str, set[int]] = {}
    for kind, covered_id in session.execute(statement, {"traced_id": row.id}):
        rows.setdefault(kind, set()).add(covered_id)
    return rows


@cache
def _select_covered(table_name: str, dialect_name: str, _declarations: int) -> Select[*tuple[Any, ...]]:
    table = _text(table_name)
    row_id = sa.cast(sa.bindparam("traced_id", type_=sa.Integer), sa.Integer)
    covered = _follow([_select_row(table, row_id, _text(""), table, row_id)], LINKS, dialect_name)
    return select(covered.c.kind, covered.c.id)


class _JsonListHas(FunctionElement[bool]):
    name = "json_list_has"
    type = sa.Boolean()
    inherit_cache = True


def json_list_has(data: Column, name: str, key: str, number: Column) -> ColumnElement[bool]:
    """Build the SQL condition that a list in a document's data has an entry with this number under ``key``."""
    return _JsonListHas(data, sa.literal_column(name), sa.literal_column(key), number).as_comparison(1, 4)


@compiles(_JsonListHas)
def _compile_json_list_has(element: _JsonListHas, compiler: SQLCompiler, **options: Any) -> str:
    data, name, key, number = (compiler.process(clause, **options) for clause in element.clauses)
    if compiler.dialect.name == "sqlite":
        entries = f"json_each({data}, '$.{name}') AS entry WHERE json_extract(entry.value, '$.{key}') = {number}"
    else:
        entries = f"json_array_elements({data} -> '{name}') AS entry WHERE entry ->> '{key}' = CAST({number} AS TEXT)"
    return f"EXISTS (SELECT 1 FROM {entries})"  # noqa: S608 -- names from the models, no input
