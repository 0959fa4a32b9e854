"""Import old minutes: the file is registered, and the § numbering continues after it."""

from functools import partial

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.imports.existing_data.domain import source
from app.imports.existing_data.domain.minutes import decision_rows
from app.imports.existing_data.domain.rows import Context, ImportRow
from app.imports.existing_data.services.kind import CreatedIds, Kind, SaveContext
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import counters
from app.meetings.agenda.services.items.agenda import syncing_previous_minutes
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.legacy_minutes import services as legacy_services
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes.domain.terms import counter_name, series_of


def _get_body_id(session: Session, row: ImportRow) -> int:
    bodies = organisation.list_bodies(session)
    for body in bodies:
        if source.is_same_text(body.name, row["body"]):
            return body.id
    body_names = ", ".join(body.name for body in bodies)
    raise DomainError("moving_in.minutes_body", field="body", body=row["body"], known=body_names)


def _check_body(context: Context, row: ImportRow) -> dict[str, str]:
    """Return an error for the ``body`` field if the association has no such body."""
    if not row["body"] or source.comparison_key(row["body"]) in map(source.comparison_key, context.bodies):
        return {}
    error = DomainError("moving_in.minutes_body", body=row["body"], known=", ".join(context.bodies))
    return {"body": format_error(error)}


def _describe_duplicate(saving: SaveContext, _row: ImportRow) -> str:
    existing = legacy_minutes.find_minutes_by_file_content(saving.session, saving.content)
    return f"Filen finns redan, som protokoll från {existing.held_on}." if existing else ""


def _save_minutes(saving: SaveContext, row: ImportRow) -> None:
    """Import the minutes and advance the § counter; refuse numbers already in use."""
    session, facts = saving.session, decision_rows.build_minutes_facts(row)
    if saving.actor is None and "last_number" in row.doubts:  # a command has nobody to ask
        raise DomainError("moving_in.minutes_unconfirmed")
    body_id, year = _get_body_id(session, row), facts.held_on.year
    series = counter_name(series_of(body_id, year))
    # No § number may be allocated between the check and the save
    counters.lock(session, series)
    numbers = {paragraph.number for paragraph in facts.paragraphs}
    if taken_numbers := numbers & minutes_queries.list_used_numbers(session, body_id, year):
        raise DomainError("moving_in.minutes_number", number=min(taken_numbers), body=row["body"], year=year)
    legacy_services.import_minutes(
        session, actor=saving.actor, body_id=body_id, facts=facts, filename=saving.name, content=saving.content
    )
    counters.continue_from(session, series, _get_highest_paragraph_number(session, body_id, year))


def _get_highest_paragraph_number(session: Session, body_id: int, year: int) -> int:
    imported_numbers = legacy_minutes.list_paragraph_numbers(session, body_id, year)
    return max(imported_numbers | minutes_queries.list_used_numbers(session, body_id, year), default=0)


def _undo_import(session: Session, actor: Actor | None, created_ids: CreatedIds) -> None:
    """Delete the imported minutes and their §§, and turn the § counters back."""
    imported_minutes = [
        legacy_minutes.get_minutes(session, minutes_id) for minutes_id in created_ids.get("earlier_minutes", ())
    ]
    imported_paragraphs = legacy_minutes.list_paragraphs(session, created_ids.get("earlier_paragraph", ()))
    series = sorted({(paragraph.minutes.body_id, paragraph.minutes.held_on.year) for paragraph in imported_paragraphs})
    for paragraph in imported_paragraphs:
        session.delete(paragraph)
    for row in imported_minutes:
        with syncing_previous_minutes(session, actor=actor, body_id=row.body_id):
            session.delete(row)
    for body_id, year in series:
        name = counter_name(series_of(body_id, year))
        counters.release_imported(session, name, partial(_get_highest_paragraph_number, session, body_id, year))


KIND = Kind(
    name="minutes",
    label="Tidigare protokoll",
    hint="Justerade protokoll i Word eller PDF, en fil för varje sammanträde.",
    groups=decision_rows.GROUPS,
    read=lambda source, context, _mapper: decision_rows.read_minutes(source, context),
    as_json=decision_rows.as_json,
    describe_duplicate=_describe_duplicate,
    save=_save_minutes,
    check=_check_body,
    keeps_file=True,
    prepare_undo=_undo_import,
    shown_at="minutes.latest_decisions",
)
