"""Undo a mistaken import, as long as nothing depends on it."""

from collections.abc import Iterator
from typing import Any

from sqlalchemy import Table
from sqlalchemy.orm import Session

from app.association.register import services as register
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import append_only, db
from app.site.imports import queries
from app.site.imports.domain.moves import MoveState
from app.site.imports.models import Move
from app.site.imports.services.drafting import in_order
from app.site.imports.services.kind import Kind
from app.site.imports.services.saving import brought, note, noting

_BUILDS = {  # by the table that refers to something that was moved in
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


def _kinds(move: Move) -> list[Kind]:
    """Return the kinds that it has, the last saved first."""
    return list({kind.name: kind for _, kind in reversed(in_order(move))}.values())


def _tables(move: Move) -> list[Table]:
    """Return the tables that it added to, those that refer to others first."""
    tables = reversed(db.Base.metadata.sorted_tables)
    return [one for one in tables if one.name in move.made and one.name != queries.LOG]


def in_the_way(session: Session, move: Move) -> list[str]:
    """List a Swedish message for each thing that depends on a saved import."""
    found = [said for kind in _kinds(move) for said in kind.in_the_way(session, move.made)]
    return list(dict.fromkeys([*found, *_built_on(session, move)]))


def _built_on(session: Session, move: Move) -> Iterator[str]:
    own = queries.key_sets(move.made) | queries.taken_back(session)
    others = [other for other in queries.moves(session, MoveState.SAVED) if other.id != move.id]
    file_names = {
        key: other.parts[0].name for other in others for key in queries.key_sets(other.made)
    }
    file_names |= {
        key: part.name
        for other in others
        for part in other.parts
        for key in queries.key_sets(part.made)
    }
    for table in (other for other in _tables(move) if len(other.primary_key) == 1):
        there = {
            queries.key_of(row): row
            for row in queries.still_there(session, table, move.made[table.name])
        }
        told = set()
        for name, key, target in queries.referring(session, table, list(there)):
            if later := file_names.get((name, key)):
                yield f"Importen av {later} bygger på den här. Ångra den först."
            elif (name, key) in own:
                continue
            elif target not in told:
                how = _BUILDS.get(name, "används på ett annat ställe")
                yield f"{_called(there[target])} {how}."
            told.add(target)
        for entry in queries.logged_since(
            session, table.name, there.keys() - told, min(move.made[queries.LOG])
        ):
            if (queries.LOG, entry.id) not in own and entry.user_id is not None:
                yield f"{entry.actor_name} {entry.sentence}."


def _called(row: Any) -> str:
    return next(
        (str(said) for name in _NAMED_BY if (said := getattr(row, name, None))), "Något av det"
    )


def take_back(session: Session, *, actor: Actor | None, move_id: int) -> None:
    """Delete what an import created; rows that may never be deleted are voided instead.

    Raises:
        DomainError: it is not saved, or something builds on it.
    """
    move = queries.move(session, move_id, locked=True)
    if move.state is not MoveState.SAVED:
        raise DomainError("moving_in.not_saved")
    if reasons := in_the_way(session, move):
        raise DomainError("moving_in.built_on", reasons=reasons)
    with noting(session) as made:
        for kind in _kinds(move):
            kind.take_back(session, actor, move.made)
        for table in _tables(move):
            if table.name not in append_only.SEALED_TABLES:
                _remove(session, actor, table, move.made[table.name])
        cases, records = (move.made.get(name, ()) for name in ("case_file", "record"))
        register.void_imported(session, actor=actor, case_ids=cases, record_ids=records)
        did = f"ångrade importen {clock.local_date(move.changed_at)} av {brought(move)}"
        note(session, actor, move, "take_back", did)
    move.made = {
        name: [*move.made.get(name, ()), *made.get(name, ())] for name in {*move.made, *made}
    }
    move.state, move.changed_at = MoveState.TAKEN_BACK, clock.now()


def take_back_file(session: Session, *, actor: Actor | None, move_id: int, part_id: int) -> None:
    """Undo one file by splitting it into an import of its own; the other files remain.

    Raises:
        DomainError: it is not saved, or something builds on it, another of the files too.
    """
    move = queries.move(session, move_id, locked=True)
    part = db.or_404(next((one for one in move.parts if one.id == part_id and one.made), None))
    own = queries.key_sets(part.made)
    move.made = {
        name: [key for key in keys if not queries.key_sets({name: [key]}) & own]
        for name, keys in move.made.items()
    }
    alone = Move(state=move.state, user_id=move.user_id, changed_at=move.changed_at, made=part.made)
    session.add(alone)
    session.flush()
    part.move_id = alone.id
    session.flush()
    session.expire_all()
    take_back(session, actor=actor, move_id=alone.id)


def _remove(session: Session, actor: Actor | None, table: Table, keys: list[Any]) -> None:
    """Delete the rows, except those that a permanent row refers to."""
    session.flush()
    session.expire_all()
    held = {
        target for name, _, target in queries.referring(session, table, keys) if name != table.name
    }
    rows = queries.still_there(
        session, table, [key for key in keys if isinstance(key, list) or key not in held]
    )
    logged = {
        one.subject_id
        for one in queries.logged_since(
            session, table.name, {getattr(row, "id", 0) for row in rows}, 0
        )
    }
    for row in reversed(rows):
        if getattr(row, "id", None) in logged:
            note(session, actor, row, "remove", "tog bort det som hade importerats", gone=True)
        session.delete(row)
    session.flush()
