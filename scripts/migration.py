"""Writes the next numbered migration from the models: migration.py MESSAGE [TABLE.OLD:NEW …]."""

import sys
import tempfile
from collections.abc import Sequence
from typing import Any

from alembic import command
from alembic.operations import ops
from alembic.script import ScriptDirectory
from sqlalchemy.exc import OperationalError

from app import PACKAGES
from app.config import ROOT
from app.kernel.database import append_only
from app.kernel.database.engines import make_engine
from app.kernel.ops import schema
from app.kernel.ops.schema import alembic_config
from scripts import migration_steps

VERSIONS = ROOT / "migrations" / "versions"
HEAD = ROOT / "migrations" / ".current-alembic-head"


def main(message: str, renamed: Sequence[str]) -> None:
    """Write the migration against an empty database that has all the earlier ones."""
    if not message:
        sys.exit('Say what it does: make migration m="add the number of a case"')
    models = schema.load_metadata(PACKAGES)
    backfill_notes: list[str] = []
    risks: list[str] = []

    def complete(_context: Any, _revision: Any, scripts: list[ops.MigrationScript]) -> None:
        risks.extend(migration_steps.list_risks(scripts[0]))
        backfill_notes.extend(migration_steps.add_backfill_steps(scripts[0], models))
        migration_steps.add_rename_steps(scripts[0], renames)

    with tempfile.TemporaryDirectory() as folder:
        database_url = f"sqlite:///{folder}/empty.sqlite3"
        config = alembic_config(database_url)
        config.set_main_option("file_template", "%%(rev)s_%%(slug)s")
        number = f"{len(list(VERSIONS.glob('*.py'))) + 1:03d}"
        earlier_triggers = _list_migration_triggers(ScriptDirectory.from_config(config))
        command.upgrade(config, "head")
        try:
            renames = [migration_steps.Rename.read(spec) for spec in renamed]
            _apply_renames(renames, database_url)
            command.revision(config, message, autogenerate=True, rev_id=number, process_revision_directives=complete)
        except migration_steps.Undecidable as error:
            sys.exit("\n".join([str(error), *risks]))
    HEAD.write_text(f"{number}\n")
    path = next(VERSIONS.glob(f"{number}_*.py"))
    path.write_text(_add_trigger_changes(path.read_text(), earlier_triggers))
    print(f"Wrote {path.relative_to(ROOT)}. Read it before you keep it.")
    if backfill_notes:
        print("Rows that are there get:", *backfill_notes, sep="\n  ")
    if risks:
        print("Think of databases with rows:", *risks, sep="\n  ")


def _apply_renames(renames: Sequence[migration_steps.Rename], database_url: str) -> None:
    engine = make_engine(database_url)
    try:
        with engine.begin() as connection:
            for rename in renames:
                connection.exec_driver_sql(rename.statement())
    except OperationalError as error:
        raise migration_steps.Undecidable(f"Nothing can be renamed so: {error.orig}") from error
    finally:
        engine.dispose()


def _list_migration_triggers(script: ScriptDirectory) -> list[append_only.MigrationTriggers]:
    return [getattr(r.module, "TRIGGERS", {}) for r in script.walk_revisions()][::-1]


def _add_trigger_changes(text: str, earlier: list[append_only.MigrationTriggers]) -> str:
    """Add the triggers that are new, changed or gone; migrations/env.py makes them so."""
    lines = []
    for dialect in append_only.DRIVERS:
        before = append_only.ddl_from_migrations(earlier, dialect)
        after = append_only.ddl_from_models(schema.load_metadata(PACKAGES), dialect)
        if changed := append_only.diff_ddl(before, after):
            lines += [f'    "{dialect}": [', *(f'        """{s}""",' for s in changed), "    ],"]
    if not lines:
        return text
    return text.replace("def upgrade()", "\n".join(["TRIGGERS = {", *lines, "}", "", "", "def upgrade()"]), 1)


if __name__ == "__main__":
    main(sys.argv[1].strip() if sys.argv[1:] else "", sys.argv[2:])
