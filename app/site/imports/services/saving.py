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
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error, format_reasons
from app.kernel.database import audit_log, db, outages
from app.kernel.text.swedish import join_words, pluralize
from app.site.imports import queries
from app.site.imports.domain import moves
from app.site.imports.models import Move, MovePart
from app.site.imports.services import register
from app.site.imports.services.drafting import draft, in_order
from app.site.imports.services.kind import Kind, Saving
from app.site.imports.services.progress import Progress, count_done

log = logging.getLogger(__name__)
note = audit_log.Recorder("moving_in")

Refusals = Mapping[tuple[int, int], Mapping[str, str]]
"""By part and row: the sentence for each field, "" for the whole row."""


class RowsRefusedError(DomainError):
    """Some rows cannot be saved, so none is."""

    def __init__(self, refusals: Refusals) -> None:
        super().__init__("moving_in.rows_refused")
        self.refusals = refusals


@contextmanager
def noting(session: Session) -> Iterator[dict[str, list[Any]]]:
    """Collect the keys, by table, of the rows that are inserted inside the block."""
    made: dict[str, list[Any]] = {}

    def notice(_session: Session, _context: object) -> None:
        for row in session.new:
            if not queries.follows_by_itself(row.__table__.name):
                made.setdefault(row.__table__.name, []).append(queries.key_of(row))

    session.flush()
    event.listen(session, "after_flush", notice)
    batched = audit_log.get_batched_ids(session)
    before = len(batched)
    try:
        yield made
        session.flush()
        if batched[before:]:
            made[queries.LOG] = sorted([*made.get(queries.LOG, ()), *batched[before:]])
    finally:
        event.remove(session, "after_flush", notice)


def size(move: Move) -> int:
    """Return how many rows a draft has, children not counted."""
    return sum(len(part.rows) for part in move.parts)


def progress(move_id: int) -> int:
    """Return how many rows the worker has been through."""
    return count_done(move_id)


def _is_long(move: Move) -> bool:
    return sum(1 + len(row["children"]) for part in move.parts for row in part.rows) > moves.AT_ONCE


def blocks_others(move: Move) -> bool:
    """Say whether others will notice the saving: SQLite has one writer at a time."""
    return _is_long(move) and db.engine().dialect.name == "sqlite"


def ask(session: Session, *, actor: Actor, move_id: int) -> None:
    """Save a draft at once, or queue a large one for the worker.

    Raises:
        DomainError: it is no draft, or has nothing to save.
        RowsRefusedError: with every row that cannot be saved.
    """
    move = draft(session, move_id)
    move.user_id = actor.user_id
    if _is_long(move):
        move.state = moves.MoveState.SAVING
    else:
        save(session, actor=actor, move=move)


def save(
    session: Session,
    *,
    actor: Actor | None,
    move: Move,
    advanced: Callable[[int], None] = lambda _done: None,
) -> None:
    """Save every included row that does not already exist, reporting progress per row."""
    queries.move(session, move.id, locked=True)
    refusals: dict[tuple[int, int], Mapping[str, str]] = {}
    counter, shares = Progress(session, move.id, size(move)), {}
    with noting(session) as made:
        for part, kind in in_order(move):
            with noting(session) as part_made:
                refusals |= _save_part(
                    session, actor, part, kind, lambda: advanced(counter.advance())
                )
            shares[part] = part_made
        if refusals:
            raise RowsRefusedError(refusals)
        if not any(part.saved or part.known for part in move.parts):
            raise DomainError("moving_in.nothing_to_save")
        saved = sum(part.saved for part in move.parts)
        note(session, actor, move, "save", f"importerade {brought(move)}", rows=saved)
    move.state, move.made = moves.MoveState.SAVED, made
    for part in move.parts:
        part.rows, part.content, part.made = [], b"", shares.get(part, {})
        part.source, part.mapping = {}, {}


def _save_part(
    session: Session, actor: Actor | None, part: MovePart, kind: Kind, advance: Callable[[], None]
) -> Refusals:
    """Save a file's rows; all are tried, so that every error is reported at once."""
    saving, groups = Saving(session, actor, part.name, part.content), kind.by_name
    refusals: dict[tuple[int, int], Mapping[str, str]] = {}
    saved = known = 0  # not on the part: each change would write its whole file of rows again
    new_cases = register.NewCases(saving) if kind is register.KIND else None
    for n, data in enumerate(part.rows):
        advance()
        row = moves.restored(groups, {**data, "refused": {}})
        if not moves.to_save(groups, row):
            continue
        try:
            if any(moves.faults(groups, row)):
                refusals[part.id, n] = {}
            elif new_cases and new_cases.take(row):
                saved += groups[row.group].counted
            elif kind.known(saving, row):
                known += groups[row.group].counted
            else:
                kind.save(saving, row)
                saved += groups[row.group].counted
        except DomainError as error:
            name = error.field if error.field in row.values else ""
            refusals[part.id, n] = {name or "": " ".join(format_reasons(error))}
    if new_cases:
        new_cases.flush()
    part.saved, part.known = part.saved + saved, part.known + known
    return refusals


def brought(move: Move) -> str:
    """Describe an import's contents for the log, without revealing file names."""
    rows: Counter[str] = Counter()
    for part, kind in in_order(move):
        rows[kind.label.lower()] += part.saved
    return join_words(
        [f"{label} ({pluralize(n, 'en ny rad', 'nya rader')})" for label, n in rows.items()]
    )


def keep_refusals(session: Session, *, move_id: int, error: DomainError) -> None:
    """Return the import to draft, with the errors that prevented saving it."""
    move = queries.move(session, move_id, locked=True)
    if move.state not in {moves.MoveState.DRAFT, moves.MoveState.SAVING}:
        return
    refusals = error.refusals if isinstance(error, RowsRefusedError) else {}
    move.state, move.trouble = moves.MoveState.DRAFT, format_error(error)
    for part in move.parts:
        part.rows = [
            {**row, "refused": refusals.get((part.id, n), {})} for n, row in enumerate(part.rows)
        ]


def save_next() -> None:
    """Save the oldest queued import. If the worker is killed, none of it is saved."""
    with db.new_session(read_only=True) as session:
        waiting = [one.id for one in queries.moves(session, moves.MoveState.SAVING)]
    if not waiting:
        return
    move_id = waiting[-1]
    try:
        _save_waiting(move_id)
    except Exception as error:
        if outages.explain_error(error, None):  # the server lacks something: tried again next round
            raise
        if not isinstance(error, DomainError):
            log.exception("Import %s kunde inte sparas.", move_id)
        why = error if isinstance(error, DomainError) else DomainError("moving_in.failed")
        with db.new_transaction() as session:
            keep_refusals(session, move_id=move_id, error=why)


def _save_waiting(move_id: int) -> None:
    with db.new_transaction() as session:
        move = queries.move(session, move_id, locked=True)
        if move.state is moves.MoveState.SAVING:
            actor = build_actor(accounts.get_user(session, db.or_404(move.user_id)))
            save(session, actor=actor, move=move)
