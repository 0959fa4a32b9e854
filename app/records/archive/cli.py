"""Commands: make the archive package of a year, and verify one."""

from pathlib import Path

import click
from flask.cli import AppGroup

from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.settings import get_home
from app.kernel.database import db
from app.kernel.ops.progress import show_progress
from app.kernel.text.swedish import pluralize
from app.records.archive import services

commands = AppGroup("archive", help="Export and verify archive packages.")


@commands.command("export")
@click.argument("year", type=click.IntRange(1990, 2200))
@click.option(
    "--out", type=click.Path(file_okay=False, path_type=Path),
    default=lambda: get_home() / "arkiv", show_default="arkiv/ among the data",
    help="The output directory.",
)  # fmt: skip
@click.option("--incomplete", is_flag=True, help="Write it even if PDFs are missing, and note that in it.")
def export(year: int, out: Path, incomplete: bool) -> None:  # noqa: FBT001 -- click gives it so
    """Write the archive package for YEAR, creating missing PDFs first."""
    with show_progress() as progress:
        pdf_count = services.generate_missing_pdfs(year, progress)
        progress("Skriver och kontrollerar arkivpaketet")
    if pdf_count:
        click.echo(f"Gjorde {pdf_count} arkivexemplar.")
    try:
        with db.new_session(read_only=True) as session:
            exported = services.export_package(session, year=year, out=out, incomplete=incomplete)
    except DomainError as error:
        raise click.ClickException(format_error(error)) from error
    with db.new_transaction() as session:
        services.log_export(session, actor=None, exported=exported)
    _print_export_summary(exported)


def _print_export_summary(exported: services.ExportedPackage) -> None:
    package = exported.package
    record_count = sum(len(aggregation.records) for aggregation in package.aggregations)
    registered_count = sum(len(case.records) for case in package.cases)
    contents = (
        f"{pluralize(record_count, 'en justerad handling', 'justerade handlingar')} och "
        f"{pluralize(registered_count, 'en diarieförd', 'diarieförda')} "
        f"i {pluralize(len(package.files), 'en fil', 'filer')}"
    )
    click.echo(f"{exported.path}: {contents}, kontrollerat.")
    click.echo(f"Kontrollsummor: {exported.checksums}")
    for missing in package.missing:
        click.echo(f"Saknas: {missing}", err=True)


@commands.command("verify")
@click.argument("path", type=click.Path(path_type=Path))
def verify(path: Path) -> None:
    """Verify the package in PATH against its schemas and checksums; exit 1 if not.

    PATH may also be the directory that packages were put in: each of them is verified.
    """
    packages = services.list_package_dirs(path)
    faults = [(package, fault) for package in packages for fault in services.verify_package(package)]
    for package, fault in faults:
        click.echo(f"FEL {fault}" if len(packages) == 1 else f"FEL {package.name}: {fault}")
    if faults:
        raise SystemExit(1)
    if len(packages) > 1:
        click.echo(f"Kontrollerat: {', '.join(package.name for package in packages)}.")
    click.echo("Paketet följer sina scheman, och varje fil har sin kontrollsumma.")
