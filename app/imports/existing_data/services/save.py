"""Save an import atomically, recording every row that it creates."""

import logging
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from sqlalchemy import event
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services.sessions import build_actor
from app.imports.existing_data import queries
from app.imports.existing_data.domain import drafts
from app.imports.existing_data.models import Move, MovePart
from app.imports.existing_data.services import register
from app.imports.existing_data.services.drafts import get_draft_for_update, list_parts_in_save_order
from app.imports.existing_data.services.kind import Kind, SaveContext
from app.imports.existing_data.services.progress import Progress
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error, format_reasons
from app.kernel.database import audit_log, bell, db, outages
from app.kernel.text.swedish import join_words, pluralize

log = logging.getLogger(__name__)
record_audit = audit_log.Recorder("moving_in")

Refusals = Mapping[tuple[int, int], Mapping[str, str]]
"""By part and row: the sentence for each field, "" for the whole row."""


class RowsRefusedError(DomainError):
    """Some rows cannot be saved, so none is."""

    def __init__(self, refusals: Refusals) -> None:
        super().__init__("moving_in.rows_refused")
        self.refusals = refusals


@contextmanager
def track_created_rows(session: Session) -> Iterator[dict[str, list[Any]]]:
    """Collect the keys, by table, of the rows that are inserted inside the block."""
    created_keys: dict[str, list[Any]] = {}

    def record_new_rows(_session: Session, _context: object) -> None:
        for row in session.new:
            if not queries.is_derived_table(row.__table__.name):
                created_keys.setdefault(row.__table__.name, []).append(queries.get_primary_key(row))

    session.flush()
    event.listen(session, "after_flush", record_new_rows)
    entry_ids = audit_log.get_inserted_ids(session)
    before = len(entry_ids)
    try:
        yield created_keys
        session.flush()
        if entry_ids[before:]:
            created_keys[queries.LOG] = entry_ids[before:]
    finally:
        event.remove(session, "after_flush", record_new_rows)


def count_rows(move: Move) -> int:
    """Return how many rows a draft has, children not counted."""
    return sum(len(part.rows) for part in move.parts)


def _is_large(move: Move) -> bool:
    return sum(1 + len(row["children"]) for part in move.parts for row in part.rows) > drafts.MAX_SYNCHRONOUS_ROWS


def blocks_others(move: Move) -> bool:
    """Say whether the import is large and on SQLite, so that saving blocks other writes."""
    return _is_large(move) and db.engine().dialect.name == "sqlite"


def save_or_enqueue(session: Session, *, actor: Actor, move_id: int) -> None:
    """Save a draft at once, or queue a large one for the worker.

    Raises:
        DomainError: it is no draft, or has nothing to save.
        RowsRefusedError: with every row that cannot be saved.
    """
    move = get_draft_for_update(session, move_id)
    move.user_id = actor.user_id
    if _is_large(move):
        move.state = drafts.MoveState.SAVING
        bell.ring_after_commit(session)
    else:
        save_import(session, actor=actor, move=move)


def save_import(
    session: Session, *, actor: Actor | None, move: Move, on_progress: Callable[[int], None] = lambda _done: None
) -> None:
    """Save the new, included rows and clear the draft's data; raise if any row fails."""
    queries.get_import(session, move.id, locked=True)
    refusals: dict[tuple[int, int], Mapping[str, str]] = {}
    counter, created_by_part = Progress(session, move.id, count_rows(move)), {}
    with track_created_rows(session) as created_keys:
        for part, kind in list_parts_in_save_order(move):
            with track_created_rows(session) as part_keys:
                refusals |= _save_part(session, actor, part, kind, lambda: on_progress(counter.advance()))
            created_by_part[part] = part_keys
        if refusals:
            raise RowsRefusedError(refusals)
        if not any(part.saved or part.known for part in move.parts):
            raise DomainError("moving_in.nothing_to_save")
        saved = sum(part.saved for part in move.parts)
        record_audit(session, actor, move, "save", f"importerade {describe_contents(move)}", rows=saved)
    move.state, move.made = drafts.MoveState.SAVED, created_keys
    for part in move.parts:
        part.rows, part.content, part.made = [], b"", created_by_part.get(part, {})
        part.source, part.mapping = {}, {}


def _save_part(
    session: Session, actor: Actor | None, part: MovePart, kind: Kind, advance: Callable[[], None]
) -> Refusals:
    """Save a file's rows; all are tried, so that every error is reported at once."""
    saving, groups = SaveContext(session, actor, part.name, part.content), kind.by_name
    refusals: dict[tuple[int, int], Mapping[str, str]] = {}
    saved_count = duplicate_count = 0  # not on the part: each change would write its whole file of rows again
    new_cases = register.NewCaseBatch(saving) if kind is register.KIND else None
    for n, stored_row in enumerate(part.rows):
        advance()
        row = drafts.deserialize_row(groups, {**stored_row, "refused": {}})
        if not drafts.will_be_saved(groups, row):
            continue
        try:
            if any(drafts.list_faults(groups, row)):
                refusals[part.id, n] = {}
            elif conflicts := kind.add_conflicts(saving, row).faults:
                refusals[part.id, n] = conflicts
            elif new_cases and new_cases.take(row):
                saved_count += groups[row.group].counted
            elif kind.describe_duplicate(saving, row):
                duplicate_count += groups[row.group].counted
            else:
                kind.save(saving, row)
                saved_count += groups[row.group].counted
        except DomainError as error:
            name = error.field if error.field in row.values else ""
            refusals[part.id, n] = {name or "": " ".join(format_reasons(error))}
    if new_cases:
        new_cases.flush()
    part.saved, part.known = part.saved + saved_count, part.known + duplicate_count
    return refusals


def describe_contents(move: Move) -> str:
    """Describe an import's contents for the log, without revealing file names."""
    rows: Counter[str] = Counter()
    for part, kind in list_parts_in_save_order(move):
        rows[kind.label.lower()] += part.saved
    return join_words([f"{label} ({pluralize(n, 'en ny rad', 'nya rader')})" for label, n in rows.items()])


def store_save_errors(session: Session, *, move_id: int, error: DomainError) -> None:
    """Return the import to draft, with the errors that prevented saving it."""
    move = queries.get_import(session, move_id, locked=True)
    if move.state not in {drafts.MoveState.DRAFT, drafts.MoveState.SAVING}:
        return
    refusals = error.refusals if isinstance(error, RowsRefusedError) else {}
    move.state, move.trouble = drafts.MoveState.DRAFT, format_error(error)
    for part in move.parts:
        part.rows = [{**row, "refused": refusals.get((part.id, n), {})} for n, row in enumerate(part.rows)]


def save_next_queued_import() -> bool:
    """Save the oldest queued import; False if there is none. If the worker is killed, none of it is saved."""
    with db.new_session(read_only=True) as session:
        queued_ids = [queued_import.id for queued_import in queries.list_imports(session, drafts.MoveState.SAVING)]
    if not queued_ids:
        return False
    move_id = queued_ids[-1]
    try:
        _save_queued_import(move_id)
    except Exception as error:
        if outages.explain_error(error, None):  # A server outage: retried in the next round
            raise
        if not isinstance(error, DomainError):
            log.exception("Import %s kunde inte sparas.", move_id)
        domain_error = error if isinstance(error, DomainError) else DomainError("moving_in.failed")
        with db.new_transaction() as session:
            store_save_errors(session, move_id=move_id, error=domain_error)
    return True


def _save_queued_import(move_id: int) -> None:
    with db.new_transaction() as session:
        move = queries.get_import(session, move_id, locked=True)
        if move.state is drafts.MoveState.SAVING:
            actor = build_actor(accounts.get_user(session, db.require(move.user_id)))
            save_import(session, actor=actor, move=move)
