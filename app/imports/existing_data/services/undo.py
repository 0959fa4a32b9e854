"""Undo a mistaken import, as long as nothing depends on it."""

from collections.abc import Iterator
from typing import Any

from sqlalchemy import Table
from sqlalchemy.orm import Session

from app.association.register.services import cases as register_cases
from app.imports.existing_data import queries
from app.imports.existing_data.domain.drafts import MoveState
from app.imports.existing_data.models import Move
from app.imports.existing_data.services.drafts import list_parts_in_save_order
from app.imports.existing_data.services.kind import Kind
from app.imports.existing_data.services.save import describe_contents, record_audit, track_created_rows
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import append_only, db

_DEPENDENCY_PHRASES = {  # by the table that refers to something that was moved in
    "user_account": "har bjudits in att logga in",
    "seat": "hör till ett uppdrag som har lagts till senare",
    "summons": "har en kallelse som är skickad",
    "summons_recipient": "har fått en kallelse",
    "attendance": "står i ett protokoll",
    "meeting": "hör till ett sammanträde som har lagts till senare",
    "agenda_item": "hör till en punkt på en dagordning",
    "record": "har fått en ny handling",
    "application": "hör till en ansökan",
    "initiative": "hör till en insats",
}
_NAMED_BY = ("name", "number", "heading", "held_on")


def _list_kinds_in_undo_order(move: Move) -> list[Kind]:
    """List the import's kinds in the reverse of their save order."""
    return list({kind.name: kind for _, kind in reversed(list_parts_in_save_order(move))}.values())


def _list_tables_in_delete_order(move: Move) -> list[Table]:
    """Return the tables that it added to, those that refer to others first."""
    tables = reversed(db.Base.metadata.sorted_tables)
    return [table for table in tables if table.name in move.made and table.name != queries.LOG]


def list_undo_blockers(session: Session, move: Move) -> list[str]:
    """List a Swedish message for each thing that depends on a saved import."""
    blockers = [
        message for kind in _list_kinds_in_undo_order(move) for message in kind.list_undo_obstacles(session, move.made)
    ]
    return list(dict.fromkeys([*blockers, *_describe_dependents(session, move)]))


def _describe_dependents(session: Session, move: Move) -> Iterator[str]:
    """Yield a message for each later import, row or user action that uses the import."""
    own_keys = queries.flatten_keys(move.made) | queries.list_sealed_undone_keys(session)
    other_imports = [other for other in queries.list_imports(session, MoveState.SAVED) if other.id != move.id]
    file_names = {key: other.parts[0].name for other in other_imports for key in queries.flatten_keys(other.made)}
    file_names |= {
        key: part.name for other in other_imports for part in other.parts for key in queries.flatten_keys(part.made)
    }
    for table in (other for other in _list_tables_in_delete_order(move) if len(other.primary_key) == 1):
        rows_by_key = {
            queries.get_primary_key(row): row
            for row in queries.list_existing_rows(session, table, move.made[table.name])
        }
        reported_keys = set()
        for name, key, target in queries.list_referring_rows(session, table, list(rows_by_key)):
            if later_file_name := file_names.get((name, key)):
                yield f"Importen av {later_file_name} bygger på den här. Ångra den först."
            elif (name, key) in own_keys:
                continue
            elif target not in reported_keys:
                phrase = _DEPENDENCY_PHRASES.get(name, "används på ett annat ställe")
                yield f"{_format_row_name(rows_by_key[target])} {phrase}."
            reported_keys.add(target)
        unreported_keys = rows_by_key.keys() - reported_keys
        for entry in queries.list_later_log_entries(session, table.name, unreported_keys, min(move.made[queries.LOG])):
            if (queries.LOG, entry.id) not in own_keys and entry.user_id is not None:
                yield f"{entry.actor_name} {entry.sentence}."


def _format_row_name(row: Any) -> str:
    return next((str(label) for name in _NAMED_BY if (label := getattr(row, name, None))), "Något av det")


def undo_import(session: Session, *, actor: Actor | None, move_id: int) -> None:
    """Delete what an import created; rows that may never be deleted are voided instead.

    Raises:
        DomainError: it is not saved, or something builds on it.
    """
    move = queries.get_import(session, move_id, locked=True)
    if move.state is not MoveState.SAVED:
        raise DomainError("moving_in.not_saved")
    if reasons := list_undo_blockers(session, move):
        raise DomainError("moving_in.built_on", reasons=reasons)
    with track_created_rows(session) as created_keys:
        for kind in _list_kinds_in_undo_order(move):
            kind.prepare_undo(session, actor, move.made)
        for table in _list_tables_in_delete_order(move):
            if table.name not in append_only.SEALED_TABLES:
                _delete_rows(session, actor, table, move.made[table.name])
        cases, records = (move.made.get(name, ()) for name in ("case_file", "record"))
        register_cases.void_imported(session, actor=actor, case_ids=cases, record_ids=records)
        sentence = f"ångrade importen {clock.local_date(move.changed_at)} av {describe_contents(move)}"
        record_audit(session, actor, move, "take_back", sentence)
    move.made = {name: [*move.made.get(name, ()), *created_keys.get(name, ())] for name in {*move.made, *created_keys}}
    move.state, move.changed_at = MoveState.TAKEN_BACK, clock.now()


def undo_file_import(session: Session, *, actor: Actor | None, move_id: int, part_id: int) -> None:
    """Undo one file by splitting it into an import of its own; the other files remain.

    Raises:
        DomainError: it is not saved, or something builds on it, another of the files too.
    """
    move = queries.get_import(session, move_id, locked=True)
    part = db.or_404(next((candidate for candidate in move.parts if candidate.id == part_id and candidate.made), None))
    part_keys = queries.flatten_keys(part.made)
    move.made = {
        name: [key for key in keys if not queries.flatten_keys({name: [key]}) & part_keys]
        for name, keys in move.made.items()
    }
    split_import = Move(state=move.state, user_id=move.user_id, changed_at=move.changed_at, made=part.made)
    session.add(split_import)
    session.flush()
    part.move_id = split_import.id
    session.flush()
    session.expire_all()
    undo_import(session, actor=actor, move_id=split_import.id)


def _delete_rows(session: Session, actor: Actor | None, table: Table, keys: list[Any]) -> None:
    """Delete the rows that no other table refers to, auditing those with log entries."""
    session.flush()
    session.expire_all()
    referenced_keys = {
        target for name, _, target in queries.list_referring_rows(session, table, keys) if name != table.name
    }
    unreferenced_keys = [key for key in keys if isinstance(key, list) or key not in referenced_keys]
    rows = queries.list_existing_rows(session, table, unreferenced_keys)
    entries = queries.list_later_log_entries(session, table.name, {getattr(row, "id", 0) for row in rows}, 0)
    logged_ids = {entry.subject_id for entry in entries}
    for row in reversed(rows):
        if getattr(row, "id", None) in logged_ids:
            record_audit(session, actor, row, "remove", "tog bort det som hade importerats", gone=True)
        session.delete(row)
    session.flush()
