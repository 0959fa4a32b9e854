"""Import old minutes: the file is registered, and the § numbering continues after it."""

from functools import partial

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import counters
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.legacy_minutes import services as legacy_services
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes.domain.terms import counter_name, series_of
from app.site.imports.domain import minutes, source
from app.site.imports.domain.rows import Context, ImportRow
from app.site.imports.services.kind import Kind, Made, Saving


def _body_id(session: Session, row: ImportRow) -> int:
    bodies = organisation.list_bodies(session)
    for body in bodies:
        if source.key(body.name) == source.key(row["body"]):
            return body.id
    known = ", ".join(body.name for body in bodies)
    raise DomainError("moving_in.minutes_body", field="body", body=row["body"], known=known)


def _check(context: Context, row: ImportRow) -> dict[str, str]:
    if not row["body"] or source.key(row["body"]) in map(source.key, context.bodies):
        return {}
    error = DomainError("moving_in.minutes_body", body=row["body"], known=", ".join(context.bodies))
    return {"body": format_error(error)}


def _known(saving: Saving, _row: ImportRow) -> str:
    found = legacy_minutes.find_minutes_by_file_content(saving.session, saving.content)
    return f"Filen finns redan, som protokoll från {found.held_on}." if found else ""


def _save(saving: Saving, row: ImportRow) -> None:
    session, facts = saving.session, minutes.facts_of(row)
    if saving.actor is None and "last_number" in row.doubts:  # a command has nobody to ask
        raise DomainError("moving_in.minutes_unconfirmed")
    body_id, year = _body_id(session, row), facts.held_on.year
    series = counter_name(series_of(body_id, year))
    # No § number may be allocated between the check and the save
    counters.lock(session, series)
    numbers = {one.number for one in facts.paragraphs}
    if given := numbers & minutes_queries.list_used_numbers(session, body_id, year):
        raise DomainError(
            "moving_in.minutes_number", number=min(given), body=row["body"], year=year
        )
    legacy_services.import_minutes(
        session,
        actor=saving.actor,
        body_id=body_id,
        facts=facts,
        filename=saving.name,
        content=saving.content,
    )
    counters.continue_from(session, series, _highest(session, body_id, year))


def _highest(session: Session, body_id: int, year: int) -> int:
    borne = legacy_minutes.list_paragraph_numbers(
        session, body_id, year
    ) | minutes_queries.list_used_numbers(session, body_id, year)
    return max(borne, default=0)


def _take_back(session: Session, _actor: Actor | None, made: Made) -> None:
    found = [legacy_minutes.get_minutes(session, one) for one in made.get("earlier_minutes", ())]
    added = legacy_minutes.list_paragraphs(session, made.get("earlier_paragraph", ()))
    series = sorted({(p.minutes.body_id, p.minutes.held_on.year) for p in added})
    for row in (*added, *found):
        session.delete(row)
    for body_id, year in series:
        name = counter_name(series_of(body_id, year))
        counters.release_imported(session, name, partial(_highest, session, body_id, year))


KIND = Kind(
    name="minutes",
    label="Tidigare protokoll",
    hint="Justerade protokoll i Word eller PDF, en fil för varje sammanträde.",
    groups=minutes.GROUPS,
    read=lambda source, context, _mapper: minutes.read(source, context),
    as_json=minutes.as_json,
    known=_known,
    save=_save,
    check=_check,
    keeps_file=True,
    take_back=_take_back,
    shown_at="minutes.latest_decisions",
)
