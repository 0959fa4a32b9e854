"""``klubba import KIND FILE…``: what the page Flytta in does, from a terminal."""

import json
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any

import click
from flask.cli import AppGroup
from sqlalchemy.exc import DBAPIError

from app.documents.files.domain import MAX_UPLOAD_SIZE
from app.imports.existing_data import documents, queries
from app.imports.existing_data.domain import drafts
from app.imports.existing_data.domain.minutes import decision_rows
from app.imports.existing_data.domain.rows import Context, ImportRow, format_row_fields
from app.imports.existing_data.domain.source import comparison_key, is_same_text
from app.imports.existing_data.domain.unread import Unread
from app.imports.existing_data.services import KINDS, save
from app.imports.existing_data.services import drafts as draft_services
from app.imports.existing_data.services.file_reader import Reading, explain_no_rows, read_file
from app.imports.existing_data.services.kind import Kind, SaveContext
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.money import format_kronor
from app.kernel.database import db


class _ImportGroup(AppGroup):
    def resolve_command(self, ctx: click.Context, args: list[str]) -> Any:
        """Explain the usage if the first argument is a file instead of an import kind."""
        if args[0] not in self.commands and Path(args[0]).exists():
            ctx.fail(
                f"Say first what it holds: {', '.join(KINDS)}. Klubba's own JSON is read by "
                "'meeting import' and 'application import'."
            )
        return super().resolve_command(ctx, args)


commands = _ImportGroup("import", help="Import an office's existing lists and documents; all or nothing.")

_MIN_ROWS_FOR_SUMMARY = 4  # rows with the same mark
_NOTHING_SAVED_MESSAGE = "Ingenting har sparats. Rätta eller utelämna filen, eller använd sidan Importera."


def _add_command(kind: Kind) -> None:
    """Register the ``klubba import`` subcommand for one kind of import."""

    @commands.command(kind.name, help=f"Read the {kind.name} in each FILE or folder. - is standard input.")
    @click.argument(
        "files",
        metavar="FILE...",
        nargs=-1,
        required=True,
        type=click.Path(exists=True, allow_dash=True, path_type=Path),
    )
    @click.option("--check", is_flag=True, help="Preview the import without saving.")
    @click.option("--json", "as_json", is_flag=True, help="Show it as JSON; implies --check.")
    @click.option(
        "--column",
        "columns",
        multiple=True,
        metavar="NAME=MEANING",
        help="Map a column to a field, or 'none'. --check shows the suggestions.",
    )
    @click.option(
        "--value",
        "values",
        multiple=True,
        metavar="TEXT=MEANING",
        help="Map a status, a heading or a sheet's name to its meaning.",
    )
    def command(
        files: Sequence[Path],
        columns: Sequence[str],
        values: Sequence[str],
        *,
        check: bool,
        as_json: bool,
        days: Sequence[datetime] = (),
    ) -> None:
        context = _load_context()
        pairs = [option.rpartition("=")[::2] for option in (*columns, *values)]
        answers = {comparison_key(text): meaning.strip() for text, meaning in (*kind.command_answers.items(), *pairs)}
        readings = [read_file(name, content, context, kind, answers) for name, content in _read_files(files)]
        _require_valid_mappings(pairs, readings)
        if as_json and all(reading.rows for reading in readings):
            payloads = [_build_json(kind, reading) for reading in readings]
            click.echo(json.dumps(payloads if payloads[1:] else payloads[0], ensure_ascii=False, indent=2))
        if context.association:
            readings = [_add_conflicts(kind, reading) for reading in readings]
        is_valid_by_file = [_print_reading(kind, reading, whole=check and not as_json) for reading in readings]
        is_confirmed = kind.name != "minutes" or _print_assumptions(kind, readings, days, context)
        if not all(is_valid_by_file):
            raise click.ClickException(_NOTHING_SAVED_MESSAGE)
        if check or as_json:
            return
        if not is_confirmed:
            raise click.ClickException(
                "Ingenting har sparats. Bekräfta datumen med --day, eller använd sidan Importera."
            )
        _save_readings(kind, readings, context)

    if kind.name == "minutes":
        day_type = click.DateTime(["%Y-%m-%d"])
        help_text = "Confirm a meeting's day that the file gives only as that of its printing. Repeat for each."
        command.params.append(click.Option(["--day", "days"], type=day_type, multiple=True, help=help_text))


def _print_assumptions(
    kind: Kind, readings: Sequence[Reading], confirmed: Sequence[datetime], context: Context
) -> bool:
    """Print what is only read from the text of minutes; return whether every day that needs it is confirmed."""
    confirmed_days = {moment.date() for moment in confirmed}
    is_confirmed = True
    for reading in readings:
        for row in reading.rows:
            for text in decision_rows.list_assumptions(row):
                click.echo(f"{reading.name}: Obekräftat. {text}", err=True)
            day = decision_rows.find_day_to_confirm(row)
            if day and day not in confirmed_days and not (context.association and _is_imported(kind, reading, row)):
                is_confirmed = False
                advice = f"Datumet gäller en utskrift. Hölls mötet den dagen bekräftar du det med --day {day}."
                click.echo(f"{reading.name}: {advice}", err=True)
    return is_confirmed


def _is_imported(kind: Kind, reading: Reading, row: ImportRow) -> bool:
    with db.new_session(read_only=True) as session:
        return bool(kind.describe_duplicate(SaveContext(session, None, reading.name, reading.content), row))


def _load_context() -> Context:
    """Load the association's existing data; empty if there is no association yet."""
    with suppress(DBAPIError), db.new_session(read_only=True) as session:
        return queries.load_import_context(session)
    return Context()


def _add_conflicts(kind: Kind, reading: Reading) -> Reading:
    with db.new_session(read_only=True) as session:
        save_context = SaveContext(session, None, reading.name)
        return replace(reading, rows=[kind.add_conflicts(save_context, row) for row in reading.rows])


def _read_files(paths: Sequence[Path]) -> Iterator[tuple[str, bytes]]:
    """Yield the name and bytes of each file, walking folders; "-" is standard input."""
    for path in paths:
        if str(path) == "-":
            yield documents.PASTED, sys.stdin.buffer.read(MAX_UPLOAD_SIZE + 1)
        elif path.is_dir():
            children = [
                child
                for child in sorted(path.rglob("*"))
                if child.is_file() and not any(map(documents.is_system_file, child.relative_to(path).parts))
            ]
            if not children:
                raise click.ClickException(f"Det finns inga filer i {click.format_filename(path)}.")
            yield from _read_files(children)
        else:
            with path.open("rb") as file:
                yield path.name, file.read(MAX_UPLOAD_SIZE + 1)


def _require_valid_mappings(pairs: Sequence[tuple[str, str]], readings: Sequence[Reading]) -> None:
    """Refuse a --column or --value that names nothing in the files, or no possible meaning."""
    choices = [choice for reading in readings for choice in reading.choices]
    for text, meaning in pairs if not all(reading.refusal for reading in readings) else ():
        matching_choices = [choice for choice in choices if text and is_same_text(choice.text, text)]
        if not matching_choices:
            names = ", ".join(dict.fromkeys(choice.text for choice in choices))
            raise click.UsageError(f"Write NAME=MEANING, where NAME is one of: {names}.")
        if not any(choice.find_option(meaning) for choice in matching_choices):
            options = ", ".join(f"{code} ({label})" for code, label in matching_choices[0].options.items())
            raise click.UsageError(f"The meaning of '{text}' is one of: {options}.")


def _build_json(kind: Kind, reading: Reading) -> dict[str, Any]:
    """Return a file's rows, and under ``unread`` all that will not be saved."""
    unread = list(reading.unread)
    for row in (row for top_row in reading.rows for row in top_row.with_children() if row.left_out):
        totals = kind.totals([replace(row, left_out=False)]) if kind.totals else {}
        unread.append(Unread(row.where, row.read, sum(totals.values())))
    return kind.as_json(reading.rows) | {"unread": [entry.as_json() for entry in unread]}


def _print_reading(kind: Kind, reading: Reading, *, whole: bool) -> bool:
    """Print warnings, faults and, if ``whole``, rows; return whether it can be saved."""
    if reading.refusal:
        click.echo(reading.refusal, err=True)
        return False
    if whole:
        _print_rows(kind, reading)
    for text in filter(None, (*reading.remarks, *(choice.doubt for choice in reading.choices))):
        click.echo(f"{reading.name}: Osäkert. {text}", err=True)
    for entry in reading.unread:
        click.echo(f"{reading.name}: Läses inte in. {entry}", err=True)
    _print_doubts_and_faults(kind, reading)
    if not reading.rows:
        click.echo(f"{explain_no_rows(reading.name, kind)} Ange kolumnerna med --column.", err=True)
    faults = (fault for row in reading.rows for fault in drafts.list_faults(kind.by_name, row))
    return bool(reading.rows) and not any(faults)


def _print_rows(kind: Kind, reading: Reading) -> None:
    for choice in reading.choices:
        meaning = choice.options.get(choice.meaning, "Inte angivet")
        topic = "Kolumn" if choice.table else choice.topic
        click.echo(f"{topic} ”{choice.text}”: {meaning} ({choice.meaning or '?'})")
    for top_row in reading.rows:
        for row in top_row.with_children():
            group = kind.by_name[row.group]
            facts = (
                f"{field.label}: {field.choices.get(text, text)}"
                for field, text in zip(group.fields, format_row_fields(group, row).values(), strict=True)
                if text
            )
            aside = "" if drafts.will_be_saved(kind.by_name, row) else " (tas inte med)"
            click.echo(f"{'' if row is top_row else '  '}{group.label}{aside}: {'; '.join(facts)}")
    for year, ore in (kind.totals(reading.rows) if kind.totals else {}).items():
        click.echo(f"Summa {year}: {format_kronor(ore)}")


def _print_doubts_and_faults(kind: Kind, reading: Reading) -> None:
    """Print each doubt and fault at its row, but only once when every row of its sort has it."""
    groups = kind.by_name
    rows = [row for top in reading.rows for row in top.with_children()]
    marks: dict[tuple[str, str], list[ImportRow]] = defaultdict(list)
    for row in rows:
        labels = {field.name: f"{field.label}: " for field in groups[row.group].fields}
        for severity, messages in (("Osäkert", row.doubts), ("Fel", row.faults)):
            for name, message in messages.items():
                marks[row.group, f"{severity}. {labels.get(name, '')}{message}"].append(row)
    sizes = Counter(row.group for row in rows)
    for (group, text), marked in marks.items():
        if len(marked) == sizes[group] >= _MIN_ROWS_FOR_SUMMARY:
            click.echo(f"{reading.name}, alla {len(marked)} rader: {text}", err=True)
        else:
            for row in marked:
                click.echo(f"{_format_row_location(kind, reading, row)}: {text}", err=True)


def _format_row_location(kind: Kind, reading: Reading, row: ImportRow) -> str:
    group = replace(kind.by_name[row.group], title_prefix="")  # scripts read these lines
    parts = (reading.name, row.where, drafts.format_row_title(group, row))
    return ", ".join(dict.fromkeys(filter(None, parts)))


def _save_readings(kind: Kind, readings: Sequence[Reading], context: Context) -> None:
    """Save all readings in one transaction and print the outcome or the refused rows."""
    if not context.association:
        raise click.ClickException("Förbundet är inte skapat ännu. Gör det först, i webbläsaren.")
    readings_by_part_id: dict[int, Reading] = {}
    try:
        with db.new_transaction() as session:
            move = draft_services.add_to_draft(session, actor=None, readings=readings)
            readings_by_part_id = {part.id: reading for part, reading in zip(move.parts, readings, strict=True)}
            hidden = not sys.stderr.isatty()
            with click.progressbar(length=save.count_rows(move), file=sys.stderr, hidden=hidden) as bar:
                save.save_import(session, actor=None, move=move, on_progress=lambda _done: bar.update(1))
    except save.RowsRefusedError as rows_error:
        for (part_id, row_index), errors in rows_error.refusals.items():
            reading = readings_by_part_id[part_id]
            where = _format_row_location(kind, reading, reading.rows[row_index])
            click.echo(f"{where}: Fel. {' '.join(errors.values())}", err=True)
        raise click.ClickException(_NOTHING_SAVED_MESSAGE) from None
    except DomainError as error:
        raise click.ClickException(format_error(error)) from None
    for part in move.parts:
        click.echo(f"{part.name}: {drafts.describe_outcome(part.saved, part.known)}")


for _kind in KINDS.values():
    _add_command(_kind)
