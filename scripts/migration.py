"""Writes the next numbered migration from the models: migration.py MESSAGE [TABLE.OLD:NEW …]."""

from __future__ import annotations

import os
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from alembic import command
from alembic.operations import ops
from alembic.script import ScriptDirectory
from sqlalchemy.exc import OperationalError

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT))
os.chdir(ROOT)

from app import PACKAGES  # noqa: E402 -- the root must be on the path first
from app.devtools import migrations  # noqa: E402
from app.kernel.database import append_only  # noqa: E402
from app.kernel.database.db import make_engine  # noqa: E402
from app.kernel.ops import schema  # noqa: E402
from app.kernel.ops.schema import alembic_config  # noqa: E402

VERSIONS = ROOT / "migrations" / "versions"
HEAD = ROOT / "migrations" / ".current-alembic-head"


def main(message: str, renamed: Sequence[str]) -> None:
    """Write the migration against an empty database that has all the earlier ones."""
    if not message:
        sys.exit('Say what it does: make migration m="add the number of a case"')
    models = schema.load_metadata(PACKAGES)
    said: list[str] = []
    risks: list[str] = []

    def complete(_context: Any, _revision: Any, scripts: list[ops.MigrationScript]) -> None:
        risks.extend(migrations.risks(scripts[0]))
        said.extend(migrations.give_values(scripts[0], models))
        migrations.rename(scripts[0], renames)

    with tempfile.TemporaryDirectory() as folder:
        address = f"sqlite:///{folder}/empty.sqlite3"
        config = alembic_config(address)
        config.set_main_option("file_template", "%%(rev)s_%%(slug)s")
        number = f"{len(list(VERSIONS.glob('*.py'))) + 1:03d}"
        earlier = _listed(ScriptDirectory.from_config(config))
        command.upgrade(config, "head")
        try:
            renames = [migrations.Rename.read(one) for one in renamed]
            _apply(renames, address)
            command.revision(
                config,
                message,
                autogenerate=True,
                rev_id=number,
                process_revision_directives=complete,
            )
        except migrations.Undecidable as error:
            sys.exit("\n".join([str(error), *risks]))
    HEAD.write_text(f"{number}\n")
    path = next(VERSIONS.glob(f"{number}_*.py"))
    path.write_text(_with_triggers(path.read_text(), earlier))
    print(f"Wrote {path.relative_to(ROOT)}. Read it before you keep it.")
    if said:
        print("Rows that are there get:", *said, sep="\n  ")
    if risks:
        print("Think of databases with rows:", *risks, sep="\n  ")


def _apply(renames: Sequence[migrations.Rename], address: str) -> None:
    engine = make_engine(address)
    try:
        with engine.begin() as connection:
            for one in renames:
                connection.exec_driver_sql(one.statement())
    except OperationalError as error:
        raise migrations.Undecidable(f"Nothing can be renamed so: {error.orig}") from error
    finally:
        engine.dispose()


def _listed(script: ScriptDirectory) -> list[append_only.MigrationTriggers]:
    return [getattr(r.module, "TRIGGERS", {}) for r in script.walk_revisions()][::-1]


def _with_triggers(text: str, earlier: list[append_only.MigrationTriggers]) -> str:
    """Add the triggers that are new, changed or gone; migrations/env.py makes them so."""
    lines = []
    for dialect in append_only.DRIVERS:
        before = append_only.ddl_from_migrations(earlier, dialect)
        after = append_only.ddl_from_models(schema.load_metadata(PACKAGES), dialect)
        if changed := append_only.diff_ddl(before, after):
            lines += [f'    "{dialect}": [', *(f'        """{s}""",' for s in changed), "    ],"]
    if not lines:
        return text
    return text.replace(
        "def upgrade()", "\n".join(["TRIGGERS = {", *lines, "}", "", "", "def upgrade()"]), 1
    )


if __name__ == "__main__":
    main(sys.argv[1].strip() if sys.argv[1:] else "", sys.argv[2:])
