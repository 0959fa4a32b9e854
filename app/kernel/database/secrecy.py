"""Work out which database rows are confidential, and on what legal ground (rule O3; ADR 71).

Secrecy is a graph that the packages declare beside their models. A ``mark`` is a source, such as a case with a
confidentiality provision. A ``link`` says that one row is secret while another is, because its text or bytes may reveal
the other: a case's records, a record's files. Rows are grouped by kind, which is usually their table's name.

One recursive SQL query starts at the marks and follows the links. Nothing derived is stored, so a new mark also covers
older rows. ``secrecy_cache`` runs the query and keeps its result until the data changes.

The module has three parts: the declarations, the building of the query, and the functions that use its result, of which
``is_secret`` and ``list_grounds`` are the most common.
"""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from functools import cache, partial
from typing import Any, NamedTuple

import sqlalchemy as sa
from sqlalchemy import ColumnElement, FromClause, Select, Subquery, func, select
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.orm import QueryableAttribute, Session
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from app.kernel.database import db, memo, secrecy_cache
from app.kernel.database.prepared_statements import Statement, prepared

CLOSED_DOORS = "stängda dörrar"
"""Stands in for the provision when the board has met in closed session without naming one."""
FILES = "file_version"
_FEW_LINKS = 2  # a kind that depends on no more links than this is cheap to query

Column = ColumnElement[Any] | QueryableAttribute[Any]
Kind = str | type[db.Base]
"""A model or its table's name, or a name for something that has no table of its own."""


class Ground(NamedTuple):
    """Why something is secret: the provision, and the row that has the mark."""

    provision: str
    table: str
    row_id: int


class Approval(NamedTuple):
    """A recorded approval to e-mail, publish or release a confidential item. Only ``documents.secrecy`` makes one."""

    provisions: tuple[str, ...]


class GroundColumns(NamedTuple):
    """The row that has the mark, for a link that lets only some marks through."""

    table: ColumnElement[str]
    row_id: ColumnElement[int]


class FileFilter(NamedTuple):
    """An optimisation for a link from files to another kind: it selects the files that the link may depend on.

    The query then skips all other files. The filter may admit too many, but never too few.
    """

    admits: Callable[[ColumnElement[int]], ColumnElement[bool]]  # given a file's id
    unrelated_kinds: frozenset[str]  # kinds whose files the link never depends on, such as summonses


@dataclass(frozen=True, slots=True)
class Mark:
    kind: str  # of the row that becomes secret
    table: str  # of the row that stores the mark, whose id is ``own_id``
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
    through_files: FileFilter | None


# Declarations

MARKS: list[Mark] = []
LINKS: list[Link] = []


def mark(
    marked_id: Column,
    provision: Column | str,
    *conditions: ColumnElement[bool],
    by: Column | None = None,
    kind: str = "",
) -> None:
    """Declare a source of secrecy. If ``provision`` is a column, only the rows where it is not empty are marked.

    ``by`` is the id of the row that has the mark, if that is not the marked row itself. ``kind`` is as for a link.
    """
    if isinstance(provision, str):
        provision_column: ColumnElement[Any] = _text(provision)
    else:
        provision_column = provision.expression
        conditions = (*conditions, provision_column != "")
    own_id = marked_id if by is None else by
    kind = kind or _find_kind(marked_id)
    table = _find_kind(own_id)
    MARKS.append(Mark(kind, table, marked_id.expression, provision_column, own_id.expression, conditions))


def link(
    source_id: Column,
    target_id: Column,
    *conditions: ColumnElement[bool],
    source: str = "",
    target: str = "",
    unless: Callable[[GroundColumns], ColumnElement[bool]] | None = None,
    only_own_mark: bool = False,
    through_files: FileFilter | None = None,
) -> None:
    """Declare that one row is secret while another is. Each is given by its id, or by a foreign key to it.

    ``source`` and ``target`` name a kind that has no table of its own. With ``only_own_mark``, only a mark on the
    source row itself is passed on. ``unless`` builds a condition for marks that are not passed on. The query looks rows
    up by ``source_id``, so that column needs an index.

    A link from a file to another kind must give ``through_files``, so that other queries can skip most files.
    """
    source = source or _find_kind(source_id)
    target = target or _find_kind(target_id)
    if source == FILES and target != FILES and through_files is None:
        raise ValueError(f"the link from files to {target} needs through_files")
    ids = (source_id.expression, target_id.expression)
    LINKS.append(Link(source, target, *ids, conditions, unless, only_own_mark, through_files))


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


# Building the recursive query
#
# Files are the most numerous secret rows, and secrecy mostly ends at them. So a query about other kinds leaves out the
# "file-only" kinds: the files, and the kinds that lead only to files. It keeps just the files that a ``FileFilter``
# admits, since secrecy may pass on from those, as from a confidential e-mail to the office's reply.


def _list_links_to(*targets: str) -> list[Link]:
    """Return the links by which secrecy can reach some kinds. The query need not follow the others."""
    kinds = set(targets)
    while True:  # follow the links backwards until no new kind turns up
        sources = {step.source for step in LINKS if step.target in kinds and not step.only_own_mark}
        if sources <= kinds:
            return [step for step in LINKS if step.target in kinds]
        kinds |= sources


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
    """Build the recursive step: a UNION with one SELECT for each link, from the rows that were found last."""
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
    """Build the recursive step: for each row, concatenate its targets into a JSON object, and expand that into rows.

    The object looks like ``{"":0,"record":7,"record":8}``, where the first member only absorbs the leading comma.
    SQLite has no LATERAL, and a UNION opens every link's tables for every row, which takes nine times as long.
    """
    known_id: ColumnElement[int] = sa.literal_column("secret.id")
    ground = GroundColumns(sa.literal_column("secret.mark_table"), sa.literal_column("secret.mark_id"))
    json_by_source: dict[str, ColumnElement[str]] = {}
    for step in links:
        member = sa.literal(f',"{step.target}":').concat(step.target_id)
        conditions = _list_conditions(step, known_id, ground)
        members = select(func.coalesce(func.group_concat(member, ""), "")).where(*conditions).scalar_subquery()
        json_by_source[step.source] = json_by_source.get(step.source, sa.literal('{"":0')).concat(members)
    json_object = sa.case(json_by_source, value=secret.c.kind).concat("}")
    targets = func.json_each(json_object).table_valued("key", "value")
    columns = (targets.c.key, targets.c.value, secret.c.provision, secret.c.mark_table, secret.c.mark_id)
    return _select_row(*columns).select_from(secret.join(targets, targets.c.key != ""))


def _build_recursive_cte(
    start_rows: Sequence[Select[*tuple[Any, ...]]], links: Sequence[Link], dialect: str, *, all_files: bool = True
) -> sa.CTE:
    """Build the CTE of the start rows and all rows that the links lead to, each once for every ground."""
    secret = select(sa.union_all(*start_rows).subquery()).cte("secret", recursive=True, nesting=True)
    select_next = _select_next_on_sqlite if dialect == "sqlite" else _select_next_on_postgresql
    following = select_next(secret, links)
    if not all_files and (filters := _list_file_filters(links)):
        row = following.selected_columns
        following = following.where(sa.or_(row.kind != FILES, *(file_filter.admits(row.id) for file_filter in filters)))
    return secret.union(following)


def _list_file_filters(links: Sequence[Link]) -> list[FileFilter]:
    return list(dict.fromkeys(step.through_files for step in links if step.through_files))


def _list_file_only_kinds() -> set[str]:
    """Return the files, and the kinds that pass secrecy only to files that no ``FileFilter`` needs."""
    leading_elsewhere = {step.source for step in LINKS if step.target != FILES}
    unrelated = list_kinds().intersection(*(file_filter.unrelated_kinds for file_filter in _list_file_filters(LINKS)))
    return (unrelated - leading_elsewhere) | {FILES}


def _get_query(kind: str, dialect_name: str) -> secrecy_cache.Query:
    declarations = len(MARKS) + len(LINKS)  # part of the cache keys, since an import may declare more
    return _write_query(_choose_kinds(kind, declarations), dialect_name, declarations)


@cache
def _choose_kinds(kind: str, _declarations: int) -> frozenset[str]:
    """Choose which kinds to query together with this one, so that three queries serve all callers.

    The first has only the cheap kinds. The second has all but the file-only kinds, since they depend on each other and
    one costs nearly as much as all. The third adds the files, which are the most numerous.
    """
    kinds = frozenset(list_kinds())
    cheap_kinds = frozenset(other for other in kinds if len(_list_links_to(other)) <= _FEW_LINKS)
    if kind in cheap_kinds:
        return cheap_kinds
    return kinds if kind in _list_file_only_kinds() else kinds - _list_file_only_kinds()


@cache  # writing it takes a hundred times as long as running it
def _write_query(kinds: frozenset[str], dialect_name: str, _declarations: int) -> secrecy_cache.Query:
    """Compile the SQL that selects the secret rows of some kinds, from only the marks and links that they need."""
    dialect = sa.make_url("sqlite://" if dialect_name == "sqlite" else "postgresql+psycopg://").get_dialect()()
    skipped = _list_file_only_kinds() - kinds - {FILES}  # files are filtered one by one instead
    links = [step for step in _list_links_to(*kinds) if not skipped & {step.source, step.target}]
    sources = kinds | {step.source for step in links}
    start_rows = [
        _select_row(
            _text(declared.kind), declared.marked_id, declared.provision, _text(declared.table), declared.own_id
        ).where(*declared.conditions)
        for declared in MARKS
        if declared.kind in sources
    ]
    secret = _build_recursive_cte(start_rows, links, dialect_name, all_files=FILES in kinds)
    statement = select(secret).where(secret.c.kind.in_(sorted(kinds)))
    compiled = statement.compile(dialect=dialect, compile_kwargs={"literal_binds": True})
    return secrecy_cache.Query(str(compiled), kinds)


# Using the result


class _SecretRows(FunctionElement[Any]):
    """The secret rows of one kind, or their ids: a subquery over the JSON that ``secrecy_cache`` fills in."""

    name = "secret_rows"
    inherit_cache = True


# DISTINCT makes SQLite store and index the rows, instead of reading the JSON again for each row of a join.
_FROM_JSON = {
    ("sqlite", "ids"): "SELECT value FROM json_each({})",
    ("sqlite", "grounds"): """SELECT DISTINCT CAST(json_extract(value, '$[0]') AS integer) AS id,
        json_extract(value, '$[1]') AS provision, json_extract(value, '$[2]') AS mark_table,
        json_extract(value, '$[3]') AS mark_id FROM json_each({})""",
    ("postgresql", "ids"): "SELECT CAST(value AS integer) FROM jsonb_array_elements(CAST({} AS jsonb))",
    ("postgresql", "grounds"): """SELECT CAST(value -> 0 AS integer) AS id, value ->> 1 AS provision,
        value ->> 2 AS mark_table, CAST(value -> 3 AS integer) AS mark_id
        FROM jsonb_array_elements(CAST({} AS jsonb))""",
}


@compiles(_SecretRows)
def _compile_secret_rows(element: _SecretRows, compiler: SQLCompiler, **options: Any) -> str:
    kind, shape = map(str, element.clauses)
    placeholder = secrecy_cache.Placeholder(kind, shape == "ids", _get_query)
    parameter = compiler.process(sa.bindparam(f"secret_{kind}_{shape}", placeholder, sa.Text), **options)
    dialect_name = "sqlite" if compiler.dialect.name == "sqlite" else "postgresql"
    return f"({_FROM_JSON[dialect_name, shape].format(parameter)} {secrecy_cache.MARKER})"


def _build_secret_rows(kind: Kind, shape: str) -> _SecretRows:
    if _name(kind) not in list_kinds():
        raise ValueError(f"no mark and no link leads to {_name(kind)}")
    return _SecretRows(sa.literal_column(_name(kind)), sa.literal_column(shape))


def select_grounds(kind: Kind) -> FromClause:
    """Return ``id``, ``provision``, ``mark_table`` and ``mark_id`` for each secret row of a kind and each ground."""
    return _build_secret_rows(kind, "grounds").table_valued(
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
    return key.bool_op("IN")(_build_secret_rows(kind or _find_kind(key), "ids"))


@prepared
def _select_to_refresh(kind: str) -> Statement:
    """Ask about an id that no row has, only to bring the cache up to date."""
    return select(is_secret(sa.literal_column("0"), kind))


def map_grounds(session: Session, kind: Kind, ids: Collection[int] | None = None) -> dict[int, list[Ground]]:
    """Return the grounds of the secret rows of a kind, by id: of all, or of those among ``ids``."""
    if ids is not None and not ids:
        return {}
    session.flush()
    if session.get_bind().dialect.name == "postgresql" and not db.is_read_only(session):
        grounds = _load_grounds(session, _name(kind))  # a writer must see a mark that another has just committed
    else:
        serial = secrecy_cache.get_cache(session.connection()).serial  # keeps an outdated memo from being used
        grounds = memo.memoize(session, f"secret {_name(kind)} {serial}", lambda: _load_grounds(session, _name(kind)))
    return grounds if ids is None else {row_id: grounds[row_id] for row_id in ids if row_id in grounds}


def _load_grounds(session: Session, kind: str) -> dict[int, list[Ground]]:
    db.fetch_rows(session, _select_to_refresh(kind)).close()
    grounds: dict[int, list[Ground]] = {}
    for row in secrecy_cache.get_cache(session.connection()).rows[kind]:
        grounds.setdefault(row.id, []).append(Ground(row.provision, row.mark_table, row.mark_id))
    for row_id, row_grounds in grounds.items():
        if len(row_grounds) > 1:
            row_grounds.sort(key=partial(_rank_ground, kind, row_id))
    return grounds


def _rank_ground(kind: str, row_id: int, ground: Ground) -> tuple[bool, bool, str, int]:
    """Sort a row's own mark first, then its case's."""
    is_own = ground.table == kind and ground.row_id == row_id
    return not is_own, ground.table != "case_file", ground.table, ground.row_id


def list_grounds(session: Session, row: Any) -> list[Ground]:
    """Return why a row is secret; nothing if it is not. Its own mark comes first, then its case's."""
    return list_grounds_of(session, row.__tablename__, row.id)


def list_grounds_of(session: Session, table: str, row_id: int) -> list[Ground]:
    """Return :func:`list_grounds` for a row of any table. One that no link leads to is never secret."""
    return map_grounds(session, table).get(row_id, []) if table in list_kinds() else []


def find_provision(session: Session, row: Any) -> str:
    """Return the provision by which a row is secret, or ""."""
    return next((ground.provision for ground in list_grounds(session, row)), "")


@prepared
def _select_secret_files(*, checksums: Sequence[str]) -> Statement:
    files = db.Base.metadata.tables[FILES]
    return select(files.c.id, files.c.sha256).where(files.c.sha256.in_(checksums), is_secret(files.c.id))


def map_file_grounds(session: Session, checksums: Collection[str]) -> dict[str, list[Ground]]:
    """Return the grounds of the secret ones among some stored files, by SHA-256."""
    if not checksums:
        return {}
    session.flush()
    files = db.fetch_rows(session, _select_secret_files(checksums=sorted(checksums)))
    checksum_by_id = {file.id: file.sha256 for file in files}
    rows = [row for row in secrecy_cache.get_cache(session.connection()).rows[FILES] if row.id in checksum_by_id]
    grounds: dict[str, list[Ground]] = {}
    for row in sorted(rows, key=lambda row: (row.mark_table, row.mark_id)):
        grounds.setdefault(checksum_by_id[row.id], []).append(Ground(row.provision, row.mark_table, row.mark_id))
    return {sha256: list(dict.fromkeys(of_file)) for sha256, of_file in grounds.items()}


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
    covered = _build_recursive_cte([_select_row(table, row_id, _text(""), table, row_id)], LINKS, dialect_name)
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
