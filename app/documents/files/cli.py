"""Commands that check, copy and import Word templates, and render a meeting's documents."""

import datetime as dt
import re
from pathlib import Path

import click
from flask.cli import AppGroup

from app.documents.files import services
from app.documents.files.services import templates
from app.documents.kinds import KINDS, DocumentKind
from app.kernel.core.days import MeetingDate
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db
from app.kernel.text import parsing

commands = AppGroup("documents", help="Render Word documents and manage their templates.")
_MEETING_SLUG = re.compile(r"(\d{4}-\d\d-\d\d)-[a-z0-9-]+")

_AFTER_IMPORT = (
    "Mallar från version 0.1.0 kan ha inaktuell text, som Klubba inte kan upptäcka. Gå igenom "
    "avsnittet ”Mallar från en tidigare version” i docs/reference/mallar.md. "
    "Ta bort en importerad fil om du vill använda standardmallen."
)


class MeetingDay(click.ParamType[dt.date]):
    """A date on the command line, with the same error messages as in a form.

    The slug from a meeting's URL, such as 2017-02-24-2, selects a later meeting of that day.
    """

    name = "date"

    def convert(self, value: object, param: click.Parameter | None, ctx: click.Context | None) -> dt.date:
        text = str(value)
        slug = _MEETING_SLUG.fullmatch(text)
        try:
            day = parsing.parse_date(slug[1] if slug else text)
        except parsing.ParseError as error:
            self.fail(str(error), param, ctx)
        return MeetingDate.from_slug(text) if slug else day


@commands.command("check")
def check() -> None:
    """Validate the Word templates; exit 1 on an error.

    Fields that the delivered template prints and yours lacks are warnings, and do not fail.
    """
    faults_by_kind = {kind: templates.list_template_errors(kind) for kind in KINDS.values()}
    for kind, faults in faults_by_kind.items():
        path = templates.find_folder_template(kind) or kind.template
        click.echo(f"{path}: {'behöver rättas' if faults else 'i ordning'}")
        for fault in faults:
            click.echo(f"  {fault}")
        if not faults:
            _print_warnings(kind)
    if any(faults_by_kind.values()):
        raise click.ClickException("Rätta mallarna och kör kommandot igen.")


def _print_warnings(kind: DocumentKind) -> None:
    for warning in templates.list_template_warnings(kind):
        click.echo(f"  Varning: {warning}")


@commands.command("import")
@click.argument("checkout", type=click.Path(exists=True, file_okay=False, path_type=Path))
def import_templates(checkout: Path) -> None:
    """Copy the Word templates that you have changed in CHECKOUT/docs_templates to your own folder.

    Templates that are as Klubba delivered them are left out, and nothing is overwritten. Exits 1
    when a changed template could not be imported.
    """
    folder = checkout / "docs_templates"
    try:
        if not any((folder / kind.template).exists() for kind in KINDS.values()):
            raise click.ClickException(
                f"Det finns inga Word-mallar i {folder}. Ange mappen som innehåller docs_templates."
            )
        outcomes = [
            _import_template(kind, docx)
            for kind in KINDS.values()
            if (docx := templates.read_changed_template(checkout, kind)) is not None
        ]
    except OSError as error:
        raise click.ClickException(f"Mallarna kan inte importeras: {error}.") from None
    if not outcomes:
        click.echo(f"Ingen mall i {folder} är ändrad. Det finns inget att importera.")
    if any(outcomes):
        click.echo(_AFTER_IMPORT)
    if not all(outcomes):
        raise click.ClickException("Alla ändrade mallar har inte importerats. Se orsakerna ovan.")


def _import_template(kind: DocumentKind, docx: bytes) -> bool:
    """Import one changed template, print the outcome, and return whether it succeeded."""
    # A faulty template in the folder would keep the server from starting.
    if faults := templates.list_template_errors(kind, docx):
        click.echo(f"{kind.template}: inte importerad. Rätta mallen och kör kommandot igen.")
        for fault in faults:
            click.echo(f"  {fault}")
        return False
    try:
        path = templates.add_folder_template(kind, docx)
    except FileExistsError as error:
        click.echo(
            f"{kind.template}: inte importerad, eftersom det redan finns en annan mall i "
            f"{error.filename}. Flytta den och kör kommandot igen om den ska ersättas."
        )
        return False
    click.echo(f"{kind.template}: importerad till {path}")
    _print_warnings(kind)
    return True


@commands.command("restyle")
@click.argument("kinds", nargs=-1, type=click.Choice(sorted(KINDS)), metavar="[KIND]...")
def restyle(kinds: tuple[str, ...]) -> None:
    """Copy Word templates to a folder of your own, to be restyled in Word.

    KIND is for instance "protokoll"; without one, all are copied. A template in that folder is
    used instead of the delivered one. Existing files are not overwritten.
    """
    try:
        for name in kinds or KINDS:
            click.echo(str(templates.copy_template_to_folder(KINDS[name])))
    except OSError as error:
        raise click.ClickException(f"Mallen kan inte kopieras: {error}.") from None


@commands.command("render")
@click.argument("kind")
@click.option("--meeting", "day", type=MeetingDay(), required=True, help="The date of the meeting.")
@click.option("--paragraph", type=int, help="The number of one §.")
@click.option("--out", type=click.Path(file_okay=False, path_type=Path), required=True)
def render(kind: str, day: dt.date, paragraph: int | None, out: Path) -> None:
    """Write the document KIND of a meeting as a Word file in a directory."""
    with db.new_session(read_only=True) as session:
        try:
            document = services.render_for_meeting(session, kind, day=day, paragraph=paragraph)
        except NotFound:
            raise click.ClickException(f"Det finns inget sammanträde den {day}.") from None
        except DomainError as error:
            raise click.ClickException(format_error(error)) from error
    out.mkdir(parents=True, exist_ok=True)
    path = out / document.filename
    path.write_bytes(document.rendered.content)
    click.echo(str(path))
    for gap in document.rendered.gaps:
        click.echo(f"Saknas: {gap}", err=True)
