"""Commands: make the archive package of a year, and verify one."""

from pathlib import Path

import click
from flask.cli import AppGroup

from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.settings import get_home
from app.kernel.database import db
from app.kernel.text.swedish import pluralize
from app.site.archive import services

commands = AppGroup("archive", help="Export and verify archive packages.")


@commands.command("export")
@click.argument("year", type=click.IntRange(1990, 2200))
@click.option(
    "--out", type=click.Path(file_okay=False, path_type=Path),
    default=lambda: get_home() / "arkiv", show_default="arkiv/ among the data",
    help="The output directory.",
)  # fmt: skip
@click.option(
    "--incomplete", is_flag=True, help="Write it even if PDFs are missing, and note that in it."
)
def export(year: int, out: Path, incomplete: bool) -> None:  # noqa: FBT001 -- click gives it so
    """Write the archive package for YEAR, creating missing PDFs first."""
    made = services.prepare(year)
    if made:
        click.echo(f"Gjorde {made} arkivexemplar.")
    try:
        with db.new_session(read_only=True) as session:
            exported = services.export(session, year=year, out=out, incomplete=incomplete)
    except DomainError as error:
        raise click.ClickException(format_error(error)) from error
    with db.new_transaction() as session:
        services.note_export(session, actor=None, exported=exported)
    _print_exported(exported)


def _print_exported(exported: services.Exported) -> None:
    package = exported.package
    records = sum(len(one.records) for one in package.aggregations)
    files = sum(1 for _ in package.files)
    held = (
        f"{pluralize(records, 'en handling', 'handlingar')} i {pluralize(files, 'en fil', 'filer')}"
    )
    click.echo(f"{exported.path}: {held}, kontrollerat.")
    click.echo(f"Kontrollsummor: {exported.checksums}")
    for missing in package.missing:
        click.echo(f"Saknas: {missing}", err=True)


@commands.command("verify")
@click.argument("path", type=click.Path(path_type=Path))
def verify(path: Path) -> None:
    """Verify the package in PATH against its schemas and checksums; exit 1 if not.

    PATH may also be the directory that packages were put in: each of them is verified.
    """
    packages = services.packages_in(path)
    found = [(one, fault) for one in packages for fault in services.verify_package(one)]
    for one, fault in found:
        click.echo(f"FEL {fault}" if len(packages) == 1 else f"FEL {one.name}: {fault}")
    if found:
        raise SystemExit(1)
    if len(packages) > 1:
        click.echo(f"Kontrollerat: {', '.join(one.name for one in packages)}.")
    click.echo("Paketet följer sina scheman, och varje fil har sin kontrollsumma.")
