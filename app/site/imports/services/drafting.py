"""An import before it is saved: its files are mapped and its rows corrected."""

from collections import Counter
from collections.abc import Iterable, Mapping
from datetime import timedelta

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import join_words
from app.site.imports import queries
from app.site.imports.domain import moves
from app.site.imports.domain.rows import ImportRow
from app.site.imports.domain.stored_source import dump_source, load_source
from app.site.imports.models import Move, MovePart
from app.site.imports.services import KINDS
from app.site.imports.services.kind import Kind
from app.site.imports.services.reading import Reading, read_source


def draft(session: Session, move_id: int) -> Move:
    """Lock a draft import and mark it as changed; raise DomainError if not a draft."""
    move = queries.move(session, move_id, locked=True)
    if move.state is not moves.MoveState.DRAFT:
        raise DomainError("moving_in.no_draft")
    move.changed_at, move.trouble = clock.now(), ""
    return move


def add(
    session: Session,
    *,
    actor: Actor | None,
    readings: Iterable[Reading],
    move_id: int | None = None,
) -> Move:
    """Add parsed files to a draft import, creating one unless ``move_id`` is given."""
    if move_id is None:
        move = Move(user_id=actor.user_id if actor else None, changed_at=clock.now())
        session.add(move)
    else:
        move = draft(session, move_id)
    for one in readings:
        groups = one.kind.by_name if one.kind else {}
        part = MovePart(
            name=one.name,
            kind=one.kind.name if one.kind else "",
            refusal=one.refusal,
            rows=[moves.stored(groups, row) for row in one.rows],
            content=one.content,
            source=dump_source(one.source) if one.source and one.choices else {},
            mapping=one.dump_mapping(),
        )
        move.parts.append(part)
    if len(move.parts) > moves.MOST_FILES:
        raise DomainError("moving_in.too_many", most=moves.MOST_FILES)
    session.flush()
    return move


def in_order(move: Move) -> list[tuple[MovePart, Kind]]:
    """List an import's readable files with their kinds, in the order they are saved."""
    return [
        (part, kind) for kind in KINDS.values() for part in move.parts if part.kind == kind.name
    ]


def correct(
    session: Session,
    *,
    move_id: int,
    given: Mapping[str, moves.RowCorrection],
    without: int | None = None,
) -> None:
    """Store corrections by row place ("12-0", a child "12-0-3"), and drop one part."""
    move = draft(session, move_id)
    touched = {place.partition("-")[0] for place in given}
    for part, kind in in_order(move):
        if str(part.id) in touched:
            part.rows = [
                moves.corrected(kind.by_name, row, f"{part.id}-{n}", given)
                for n, row in enumerate(part.rows)
            ]
    move.parts = [part for part in move.parts if part.id != without]


def remap(session: Session, *, move_id: int, answers: Mapping[int, Mapping[str, str]]) -> None:
    """Read parts again with changed answers, given by part. Corrections of rows are kept."""
    context = queries.context(session)
    for part, kind in in_order(draft(session, move_id)):
        if not (answers.get(part.id) and part.source):
            continue
        source, earlier = load_source(part.source), part.mapping["answers"]
        readings = [
            read_source(source, context, kind, a)
            for a in (earlier, {**earlier, **answers[part.id]})
        ]
        before, after = ([moves.stored(kind.by_name, row) for row in r.rows] for r in readings)
        orphans = part.mapping.get("orphans", [])  # in case a later mapping brings them back
        before += [old for old, _ in orphans]
        edited = [*part.rows, *(new for _, new in orphans)]
        part.rows = moves.carry_over(before, edited, after)
        part.mapping = readings[-1].dump_mapping() | {
            "orphans": moves.list_orphans(before, edited, after)
        }


def total_by_year(move: Move) -> dict[int, int]:
    """Return the öre for each year in all the files of a draft."""
    totals: Counter[int] = Counter()
    for part, kind in in_order(move):
        if kind.totals:
            totals.update(kind.totals([moves.restored(kind.by_name, row) for row in part.rows]))
    return dict(sorted(totals.items()))


def check_answered(session: Session, *, move_id: int, confirmed_totals: str) -> None:
    """Require that every status is mapped and that exactly these totals are confirmed."""
    move = draft(session, move_id)
    for part in move.parts:
        choices = part.mapping.get("choices", ())
        if texts := [f"”{c['text']}”" for c in choices if c["required"] and not c["meaning"]]:
            raise DomainError("moving_in.unanswered", texts=join_words(texts), name=part.name)
    if (totals := total_by_year(move)) and confirmed_totals != moves.format_totals(totals):
        raise DomainError("moving_in.unconfirmed")


def add_child(session: Session, *, move_id: int, place: str, group: str) -> str:
    """Add an empty child to a row, for something the parser missed; return its place."""
    for part, kind in in_order(draft(session, move_id)):
        for n, row in enumerate(part.rows):
            if f"{part.id}-{n}" == place and group in kind.by_name[row["group"]].adds:
                child = moves.stored(kind.by_name, ImportRow(group, {}, where="Ny rad"))
                longer = {**row, "children": [*row["children"], child]}
                part.rows = [*part.rows[:n], longer, *part.rows[n + 1 :]]
                return f"{place}-{len(row['children'])}"
    return place


def fill_in_the_rest(session: Session, *, move_id: int, place: str) -> None:
    """Copy a row's values to the same file's rows that have the same open questions."""
    part_id, _, number = place.partition("-")
    for part, kind in in_order(draft(session, move_id)):
        if str(part.id) == part_id and number.isdecimal() and int(number) < len(part.rows):
            part.rows = moves.filled_in(kind.by_name, part.rows, part.rows[int(number)])


def turn(session: Session, *, move_id: int, place: str) -> None:
    """Convert a row to its alternative type, such as another day into a meeting."""
    for part, _ in in_order(draft(session, move_id)):
        part.rows = [
            {**row, **row["extra"].get("rather", {})} if f"{part.id}-{n}" == place else row
            for n, row in enumerate(part.rows)
        ]


def discard(session: Session, *, move_id: int) -> None:
    session.delete(draft(session, move_id))


def discard_forgotten(session: Session) -> None:
    """Delete abandoned drafts, since they hold names and addresses (rule GDPR)."""
    for move in queries.drafts_before(session, clock.now() - timedelta(days=moves.DRAFT_DAYS)):
        session.delete(move)
