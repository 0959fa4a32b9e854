"""``klubba import KIND FILE…``: what the page Flytta in does, from a terminal."""

import json
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

import click
from flask.cli import AppGroup
from sqlalchemy.exc import DBAPIError

from app.documents.files.domain import MAX_UPLOAD_SIZE
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.site.imports import documents, queries
from app.site.imports.domain import moves
from app.site.imports.domain.rows import Context, ImportRow, texts
from app.site.imports.services import KINDS, drafting, saving
from app.site.imports.services.kind import Kind


class _Kinds(AppGroup):
    def resolve_command(self, ctx: click.Context, args: list[str]) -> Any:
        """Tell whoever begins with the file what goes before it."""
        if args[0] not in self.commands and Path(args[0]).exists():
            ctx.fail(
                f"Say first what it holds: {', '.join(KINDS)}. Klubba's own JSON is read by "
                "'meeting import' and 'application import'."
            )
        return super().resolve_command(ctx, args)


commands = _Kinds("import", help="Move in an office's own lists and papers; all or nothing.")

_NOTHING = "Ingenting har sparats. Rätta eller utelämna filen, eller använd sidan Flytta in."


def _add_command(kind: Kind) -> None:
    @commands.command(
        kind.name, help=f"Read the {kind.name} in each FILE or folder. - is standard input."
    )
    @click.argument(
        "files",
        metavar="FILE...",
        nargs=-1,
        required=True,
        type=click.Path(exists=True, allow_dash=True, path_type=Path),
    )
    @click.option("--check", is_flag=True, help="Show what was understood, and save nothing.")
    @click.option("--json", "as_json", is_flag=True, help="Show it as JSON; implies --check.")
    def command(files: Sequence[Path], *, check: bool, as_json: bool) -> None:
        context = _context()
        readings = [drafting.read(name, content, context, kind) for name, content in _files(files)]
        if as_json:
            found = [kind.as_json(one.rows) for one in readings if not one.refusal]
            if len(found) == len(readings):
                shown = found[0] if len(found) == 1 else found
                click.echo(json.dumps(shown, ensure_ascii=False, indent=2))
        sound = [_print_reading(kind, one, whole=check and not as_json) for one in readings]
        if not all(sound):
            raise click.ClickException(_NOTHING)
        if not (check or as_json):
            _save(kind, readings, context)


def _context() -> Context:
    """Return what the association has; a file can be checked before there is one."""
    with suppress(DBAPIError), db.new_session(read_only=True) as session:
        return queries.context(session)
    return Context()


def _files(paths: Sequence[Path]) -> Iterator[tuple[str, bytes]]:
    for path in paths:
        if str(path) == "-":
            yield documents.PASTED, sys.stdin.buffer.read(MAX_UPLOAD_SIZE + 1)
        elif path.is_dir():
            inside = [
                one
                for one in sorted(path.rglob("*"))
                if one.is_file()
                and not any(map(documents.is_left_over, one.relative_to(path).parts))
            ]
            if not inside:
                raise click.ClickException(f"Det finns inga filer i {click.format_filename(path)}.")
            yield from _files(inside)
        else:
            with path.open("rb") as file:
                yield path.name, file.read(MAX_UPLOAD_SIZE + 1)


def _print_reading(kind: Kind, reading: drafting.Reading, *, whole: bool) -> bool:
    """Tell what is unsure and what is wrong, and all the rest if asked; False when it is wrong."""
    if reading.refusal:
        click.echo(reading.refusal, err=True)
        return False
    groups = kind.by_name
    for top in reading.rows:
        for row in top.family():
            group = groups[row.group]
            labels = {one.name: f"{one.label}: " for one in group.fields}
            if whole:
                choices = {one.name: one.choices for one in group.fields}
                facts = (
                    labels[n] + choices[n].get(t, t) for n, t in texts(group, row).items() if t
                )
                aside = "" if moves.to_save(groups, row) else " (tas inte med)"
                click.echo(f"{'' if row is top else '  '}{group.label}{aside}: {'; '.join(facts)}")
            for word, said in (("Osäkert", row.doubts), ("Fel", row.faults)):
                for name, told in said.items():
                    line = f"{_where(kind, reading, row)}: {word}. {labels.get(name, '')}{told}"
                    click.echo(line, err=True)
    return not any(fault for row in reading.rows for fault in moves.faults(groups, row))


def _where(kind: Kind, reading: drafting.Reading, row: ImportRow) -> str:
    words = (reading.name, row.where, moves.title(kind.by_name[row.group], row))
    return ", ".join(dict.fromkeys(filter(None, words)))


def _save(kind: Kind, readings: Sequence[drafting.Reading], context: Context) -> None:
    if not context.association:
        raise click.ClickException("Förbundet är inte upplagt ännu. Gör det först, i webbläsaren.")
    by_part: dict[int, drafting.Reading] = {}
    try:
        with db.new_transaction() as session:
            move = drafting.add(session, actor=None, readings=readings)
            by_part = {part.id: one for part, one in zip(move.parts, readings, strict=True)}
            hidden = not sys.stderr.isatty()
            with click.progressbar(length=saving.size(move), file=sys.stderr, hidden=hidden) as bar:
                saving.save(session, actor=None, move=move, advanced=lambda _done: bar.update(1))
    except saving.RowsRefusedError as refused:
        for (part_id, n), said in refused.refusals.items():
            where = _where(kind, by_part[part_id], by_part[part_id].rows[n])
            click.echo(f"{where}: Fel. {' '.join(said.values())}", err=True)
        raise click.ClickException(_NOTHING) from None
    except DomainError as error:
        raise click.ClickException(format_error(error)) from None
    for part in move.parts:
        click.echo(f"{part.name}: {moves.outcome(part.saved, part.known)}")


for _kind in KINDS.values():
    _add_command(_kind)
