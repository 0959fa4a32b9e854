"""How Alembic runs: with the address the application gives it, one transaction per migration."""

from functools import partial
from typing import Any

from alembic import context, op
from sqlalchemy import Connection, Enum

from app import PACKAGES
from app.kernel.database import append_only
from app.kernel.database.db import UTCDateTime
from app.kernel.database.engines import make_engine
from app.kernel.ops import schema


def _same_type(_context: Any, _inspected: Any, _metadata: Any, found: Any, wanted: Any) -> bool | None:
    # SQLite knows no time zones, so its column type never says that the moment is UTC.
    return False if isinstance(wanted, UTCDateTime) and "DATETIME" in str(found).upper() else None


def _render(kind: str, item: Any, _context: Any) -> str | bool:
    """Write types as the databases know them, so that a migration never imports the models."""
    if kind == "type" and isinstance(item, UTCDateTime):
        return "sa.DateTime(timezone=True)"
    if kind == "type" and isinstance(item, Enum):
        return f"sa.String(length={item.length})"
    return False


def _listed(*heads: str) -> list[append_only.MigrationTriggers]:
    """Return what the migrations up to these heads say about triggers, the first one first."""
    revisions = context.script.iterate_revisions(heads, "base") if heads else ()
    return [getattr(revision.module, "TRIGGERS", {}) for revision in revisions][::-1]


def _migrate(connection: Connection) -> None:
    def after_migration(**_: Any) -> None:
        # The first migration makes its triggers itself, and the next may rebuild their tables.
        append_only.drop_triggers(connection, known)
        if on_applied := context.config.attributes.get("on_applied"):
            on_applied()

    sqlite = connection.dialect.name == "sqlite"
    if sqlite:
        # A table that is rebuilt with foreign keys on takes its children's rows with it, silently;
        # the switch has no effect inside a transaction.
        connection.exec_driver_sql("COMMIT")
        connection.exec_driver_sql("PRAGMA foreign_keys=OFF")
        connection.exec_driver_sql("BEGIN IMMEDIATE")
    context.configure(
        connection=connection,
        target_metadata=schema.load_metadata(PACKAGES),
        render_as_batch=sqlite,
        compare_type=_same_type,
        render_item=_render,
        transaction_per_migration=False,
        on_version_apply=after_migration,
    )
    dialect = connection.dialect.name
    known = append_only.list_names(_listed(*context.script.get_heads()), dialect)
    append_only.drop_triggers(connection, known)
    with context.begin_transaction():
        context.run_migrations()
    reached = context.get_context().get_current_heads()
    append_only.create_triggers(connection, append_only.ddl_from_migrations(_listed(*reached), dialect), known)
    if sqlite:
        broken = connection.exec_driver_sql("PRAGMA foreign_key_check").fetchall()
        if broken:
            raise RuntimeError(f"the migration leaves rows that point at nothing: {broken[:5]}")


# Rebuilding a SQLite table would otherwise reflect every table that it leads to: half the time.
op.batch_alter_table = partial(op.batch_alter_table, reflect_kwargs={"resolve_fks": False})
engine = make_engine(context.config.attributes["url"])
with engine.begin() as opened:
    _migrate(opened)
engine.dispose()
