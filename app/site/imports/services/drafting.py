"""An import before it is saved: files are read, recognised and corrected. Nothing else changes."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy.orm import Session

from app.documents.files.domain import clean_filename
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.text.sensitive import mask_personal_numbers
from app.site.imports import documents, queries
from app.site.imports.domain import moves, strays
from app.site.imports.domain.rows import Context, ImportRow
from app.site.imports.domain.source import Source, SourceFormat
from app.site.imports.models import Move, MovePart
from app.site.imports.services import KINDS
from app.site.imports.services.kind import Kind

_SURE_ENOUGH = 0.3


@dataclass(frozen=True, slots=True)
class Reading:
    """What one file gave: rows of a kind, or the sentence that says why not."""

    name: str
    kind: Kind | None = None
    rows: Sequence[ImportRow] = ()
    content: bytes = b""
    refusal: str = ""


def read(filename: str, content: bytes, context: Context, kind: Kind | None = None) -> Reading:
    """Read a file as a kind, or as the one that it looks most like."""
    name = mask_personal_numbers(clean_filename(filename))
    try:
        source = documents.read(name, content)
        chosen, kind = kind, kind or _recognised(source)
        rows = kind.rows(source, context) if kind else ()
        if kind and not (chosen or kind.keeps_file) and strays.is_mostly_unread(source, rows):
            kind = None
        if not kind or not rows:
            raise _nothing_in(source, kind)
    except DomainError as error:
        return Reading(name, refusal=format_error(error))
    return Reading(name, kind, rows, content if kind.keeps_file else b"")


def too_large(filename: str, size: int) -> Reading:
    """Return the refusal of a file that was never sent."""
    name = mask_personal_numbers(clean_filename(filename))
    return Reading(name, refusal=format_error(documents.too_large(name, size)))


def _recognised(source: Source) -> Kind | None:
    beginning = source.beginning()
    sure, _, kind = max((one.recognise(beginning), one.name, one) for one in KINDS.values())
    return kind if sure >= _SURE_ENOUGH and not strays.has_another_title(beginning) else None


def _nothing_in(source: Source, kind: Kind | None) -> DomainError:
    if source.form is SourceFormat.PDF and not source.blocks:
        return DomainError("moving_in.scanned", name=source.name)
    if kind is None:
        return DomainError("moving_in.not_recognised", name=source.name)
    name, what = source.name, kind.label.lower()
    if (other := _recognised(source)) and other is not kind:
        return DomainError("moving_in.other_kind", name=name, what=what, other=other.label.lower())
    return DomainError("moving_in.no_rows", name=name, what=what, hint=kind.hint)


def draft(session: Session, move_id: int) -> Move:
    """Return an import that may still be changed; raises DomainError for any other."""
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
    """Put what files gave into a draft, a new one unless it is named."""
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
        )
        move.parts.append(part)
    if len(move.parts) > moves.MOST_FILES:
        raise DomainError("moving_in.too_many", most=moves.MOST_FILES)
    session.flush()
    return move


def in_order(move: Move) -> list[tuple[MovePart, Kind]]:
    """Return the parts that were read, in the order in which they are saved."""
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
    """Keep corrections, each by its row's place ("12-0", a child "12-0-3"); drop one part."""
    move = draft(session, move_id)
    touched = {place.partition("-")[0] for place in given}
    for part, kind in in_order(move):
        if str(part.id) in touched:
            part.rows = [
                moves.corrected(kind.by_name, row, f"{part.id}-{n}", given)
                for n, row in enumerate(part.rows)
            ]
    move.parts = [part for part in move.parts if part.id != without]


def add_child(session: Session, *, move_id: int, place: str, group: str) -> str:
    """Give the row at a place an empty child, for what the reader has missed; return its place."""
    for part, kind in in_order(draft(session, move_id)):
        for n, row in enumerate(part.rows):
            if f"{part.id}-{n}" == place and group in kind.by_name[row["group"]].adds:
                child = moves.stored(kind.by_name, ImportRow(group, {}, where="Ny rad"))
                longer = {**row, "children": [*row["children"], child]}
                part.rows = [*part.rows[:n], longer, *part.rows[n + 1 :]]
                return f"{place}-{len(row['children'])}"
    return place


def fill_in_the_rest(session: Session, *, move_id: int, place: str) -> None:
    """Give a file's other rows what this one has, in the fields that they too are asked about."""
    part_id, _, number = place.partition("-")
    for part, kind in in_order(draft(session, move_id)):
        if str(part.id) == part_id and number.isdecimal() and int(number) < len(part.rows):
            part.rows = moves.filled_in(kind.by_name, part.rows, part.rows[int(number)])


def turn(session: Session, *, move_id: int, place: str) -> None:
    """Make the row at a place the other thing that it may be."""
    for part, _ in in_order(draft(session, move_id)):
        part.rows = [
            {**row, **row["extra"].get("rather", {})} if f"{part.id}-{n}" == place else row
            for n, row in enumerate(part.rows)
        ]


def discard(session: Session, *, move_id: int) -> None:
    """Throw a draft away."""
    session.delete(draft(session, move_id))


def discard_forgotten(session: Session) -> None:
    """Throw away drafts that have been left: they hold names and addresses (rule GDPR)."""
    for move in queries.drafts_before(session, clock.now() - timedelta(days=moves.DRAFT_DAYS)):
        session.delete(move)
