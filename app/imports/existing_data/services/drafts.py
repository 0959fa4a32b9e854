"""An import before it is saved: its files are mapped and its rows corrected."""

from collections import Counter
from collections.abc import Iterable, Mapping
from datetime import timedelta

from sqlalchemy.orm import Session

from app.imports.existing_data import queries
from app.imports.existing_data.domain import drafts
from app.imports.existing_data.domain.rows import ImportRow
from app.imports.existing_data.domain.stored_source import dump_source, load_source
from app.imports.existing_data.models import Move, MovePart
from app.imports.existing_data.services import KINDS
from app.imports.existing_data.services.file_reader import Reading, read_source
from app.imports.existing_data.services.kind import Kind, SaveContext
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import join_words


def get_draft_for_update(session: Session, move_id: int) -> Move:
    """Lock a draft, mark it changed and clear its error; refuse other states."""
    move = queries.get_import(session, move_id, locked=True)
    if move.state is not drafts.MoveState.DRAFT:
        raise DomainError("moving_in.no_draft")
    move.changed_at, move.trouble = clock.now(), ""
    return move


def add_to_draft(
    session: Session, *, actor: Actor | None, readings: Iterable[Reading], move_id: int | None = None
) -> Move:
    """Add parsed files to a draft import, creating one unless ``move_id`` is given."""
    if move_id is None:
        move = Move(user_id=actor.user_id if actor else None, changed_at=clock.now())
        session.add(move)
    else:
        move = get_draft_for_update(session, move_id)
    for reading in readings:
        groups = reading.kind.by_name if reading.kind else {}
        part = MovePart(
            name=reading.name,
            kind=reading.kind.name if reading.kind else "",
            refusal=reading.refusal,
            rows=[drafts.serialize_row(groups, row) for row in reading.rows],
            content=reading.content,
            source=dump_source(reading.source) if reading.source and reading.choices else {},
            mapping=reading.dump_mapping(),
        )
        move.parts.append(part)
    if len(move.parts) > drafts.MAX_FILES:
        raise DomainError("moving_in.too_many", most=drafts.MAX_FILES)
    session.flush()
    return move


def list_parts_in_save_order(move: Move) -> list[tuple[MovePart, Kind]]:
    """List an import's readable files with their kinds, in the order they are saved."""
    return [(part, kind) for kind in KINDS.values() for part in move.parts if part.kind == kind.name]


def save_corrections(
    session: Session,
    *,
    move_id: int,
    corrections: Mapping[str, drafts.RowCorrection],
    dropped_part_id: int | None = None,
) -> None:
    """Store corrections by row place ("12-0", a child "12-0-3"), and drop one part."""
    move = get_draft_for_update(session, move_id)
    changed_part_ids = {place.partition("-")[0] for place in corrections}
    for part, kind in list_parts_in_save_order(move):
        if str(part.id) in changed_part_ids:
            part.rows = [
                drafts.apply_corrections(kind.by_name, row, f"{part.id}-{n}", corrections)
                for n, row in enumerate(part.rows)
            ]
    move.parts = [part for part in move.parts if part.id != dropped_part_id]


def remap(session: Session, *, move_id: int, answers: Mapping[int, Mapping[str, str]]) -> None:
    """Read parts again with changed answers, given by part. Corrections of rows are kept."""
    context = queries.load_import_context(session)
    for part, kind in list_parts_in_save_order(get_draft_for_update(session, move_id)):
        if not (answers.get(part.id) and part.source):
            continue
        source, previous_answers = load_source(part.source), part.mapping["answers"]
        readings = [
            read_source(source, context, kind, answer_set)
            for answer_set in (previous_answers, {**previous_answers, **answers[part.id]})
        ]
        before, after = ([drafts.serialize_row(kind.by_name, row) for row in reading.rows] for reading in readings)
        orphans = part.mapping.get("orphans", [])  # in case a later mapping brings them back
        before += [old for old, _ in orphans]
        edited = [*part.rows, *(new for _, new in orphans)]
        part.rows = drafts.carry_over_corrections(before, edited, after)
        part.mapping = readings[-1].dump_mapping() | {"orphans": drafts.list_orphans(before, edited, after)}


def total_by_year(move: Move) -> dict[int, int]:
    """Return the öre for each year in all the files of a draft."""
    totals: Counter[int] = Counter()
    for part, kind in list_parts_in_save_order(move):
        if kind.totals:
            totals.update(kind.totals([drafts.deserialize_row(kind.by_name, row) for row in part.rows]))
    return dict(sorted(totals.items()))


def require_confirmed(session: Session, *, move_id: int, confirmed_totals: str) -> None:
    """Require that every status is mapped, and that the minutes and exactly these totals are confirmed."""
    move = get_draft_for_update(session, move_id)
    for part in move.parts:
        choices = part.mapping.get("choices", ())
        if texts := [f"”{choice['text']}”" for choice in choices if choice["required"] and not choice["meaning"]]:
            raise DomainError("moving_in.unanswered", texts=join_words(texts), name=part.name)
    parts = list_parts_in_save_order(move)
    if names := [part.name for part, kind in parts if _needs_confirmation(session, part, kind)]:
        raise DomainError("moving_in.minutes_unchecked", names=join_words(names))
    if (totals := total_by_year(move)) and confirmed_totals != drafts.format_totals(totals):
        raise DomainError("moving_in.unconfirmed")


def _needs_confirmation(session: Session, part: MovePart, kind: Kind) -> bool:
    """Say whether a file that will be kept has facts that nobody has compared with it."""
    if not kind.keeps_file:
        return False
    saving = SaveContext(session, None, part.name, part.content)
    rows = (drafts.deserialize_row(kind.by_name, row) for row in part.rows)
    return any(not (row.left_out or row["confirmed"] or kind.describe_duplicate(saving, row)) for row in rows)


def add_child(session: Session, *, move_id: int, place: str, group: str) -> str:
    """Add an empty child to a row, for something the parser missed; return its place."""
    for part, kind in list_parts_in_save_order(get_draft_for_update(session, move_id)):
        for n, row in enumerate(part.rows):
            if f"{part.id}-{n}" == place and group in kind.by_name[row["group"]].adds:
                child = drafts.serialize_row(kind.by_name, ImportRow(group, {}, where="Ny rad"))
                extended_row = {**row, "children": [*row["children"], child]}
                part.rows = [*part.rows[:n], extended_row, *part.rows[n + 1 :]]
                return f"{place}-{len(row['children'])}"
    return place


def copy_answers_to_other_rows(session: Session, *, move_id: int, place: str) -> None:
    """Copy a row's values to the same file's rows that have the same open questions."""
    part_id, _, number = place.partition("-")
    for part, kind in list_parts_in_save_order(get_draft_for_update(session, move_id)):
        if str(part.id) == part_id and number.isdecimal() and int(number) < len(part.rows):
            part.rows = drafts.fill_shared_answers(kind.by_name, part.rows, part.rows[int(number)])


def convert_row(session: Session, *, move_id: int, place: str) -> None:
    """Convert a row to its alternative type, such as another day into a meeting."""
    for part, _ in list_parts_in_save_order(get_draft_for_update(session, move_id)):
        part.rows = [
            {**row, **row["extra"].get("rather", {})} if f"{part.id}-{n}" == place else row
            for n, row in enumerate(part.rows)
        ]


def discard_draft(session: Session, *, move_id: int) -> None:
    session.delete(get_draft_for_update(session, move_id))


def discard_stale_drafts(session: Session) -> None:
    """Delete abandoned drafts, since they hold names and addresses (rule GDPR)."""
    for move in queries.list_stale_drafts(session, clock.now() - timedelta(days=drafts.DRAFT_DAYS)):
        session.delete(move)
