"""``klubba upgrade`` replaces its own process with the new version's installer, since only that knows the steps."""

import os
import sys
import zipfile
from pathlib import Path

import click

_INSTALLER = "app/server/__main__.py"


@click.command("upgrade")
@click.argument("source", type=click.Path(exists=True, resolve_path=True, path_type=Path))
@click.option("--dry-run", is_flag=True, help="Show the plan, and change nothing.")
@click.option("--yes", is_flag=True, help="Do not ask.")
def upgrade(source: Path, *, dry_run: bool, yes: bool) -> None:
    """Back up this server, and upgrade it to the checkout or wheel SOURCE."""
    contents: zipfile.Path | Path = zipfile.Path(source) if zipfile.is_zipfile(source) else source
    if not (contents / _INSTALLER).exists():
        raise click.ClickException(f"{source} är varken källkod eller en wheel-fil för en nyare version av Klubba.")
    # Python runs the ``__main__.py`` of a folder, even if the folder is inside a zip file such as a wheel.
    command = [sys.executable, str((source / _INSTALLER).parent), "upgrade"]
    if dry_run:
        command.append("--dry-run")
    if yes:
        command.append("--yes")
    os.execv(sys.executable, command)  # noqa: S606 -- the source that the operator has named
