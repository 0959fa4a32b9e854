"""Application lists, counts and sums, limited to what the viewer may see.

Each is bounded by a year, so that a page of recent years costs the same after twenty.
"""

import json
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, Text, and_, case, cast, false, func, or_, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.association.register import queries as register
from app.association.register.models import Case
from app.funding.applications import models, queries
from app.funding.applications.domain.states import (
    GRANTED,
    ONGOING,
    ApplicationKind,
    ApplicationState,
    CompletionState,
    InitiativeDirection,
)
from app.funding.applications.models import Application, AppliedYear, Call, Submission
from app.funding.applications.queries import build_visibility_filter
from app.funding.applications.queries.calls import list_open_calls
from app.funding.casework.domain.lists import (
    OUTCOMES_BY_GROUP,
    STATES_BY_GROUP,
    ApplicationFilter,
    ApplicationListRow,
    StateGroup,
)
from app.funding.casework.domain.own_answers import Submitted
from app.funding.casework.models import SavedView
from app.funding.casework.queries.after_decision import list_awaiting_letter
from app.funding.initiatives.domain import FINISHED_STATES, sees_only_own
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.initiatives.queries import build_owned_filter, list_initiatives, select_signed_applications
from app.funding.ledger.queries import sum_granted_here
from app.funding.rulings.models import ApplicationDecision
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db, text_search
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text import cleaning, search_terms

PAGE_SIZE = 50


def _select_list_columns(actor: Actor) -> Select[*tuple[Any, ...]]:
    is_its_initiative = or_(
        Initiative.application_id == Application.id, Initiative.id == InitiativeExtension.initiative_id
    )
    if sees_only_own(actor):
        is_its_initiative &= build_owned_filter(actor.person_id)
    columns = select(
        Application.id,
        func.coalesce(Case.number, "").label("number"),
        Application.name,
        Application.organisation,
        Application.organisation_number,
        Application.kind,
        Application.direction,
        Application.state,
        Application.outcome,
        Application.applied_ore,
        Application.granted_ore,
        Application.submitted_at,
        Application.starts_on,
        Application.ends_on,
        Application.decided_on,
        Application.paragraph_label,
        select(models.CompletionRequest.id)
        .where(
            models.CompletionRequest.application_id == Application.id,
            models.CompletionRequest.state == CompletionState.OPEN,
        )
        .exists()
        .label("completion_open"),
        Application.declined_on,
        select(ApplicationDecision.kind)
        .where(ApplicationDecision.application_id == Application.id, ApplicationDecision.record_id.is_not(None))
        .order_by(ApplicationDecision.round.desc())
        .limit(1)
        .scalar_subquery()
        .label("last_decision"),
        queries.TOPIC.label("topic"),
        queries.ADDS_TIME.label("adds_time"),
        Initiative.id.label("initiative_id"),
        Initiative.state.label("initiative_state"),
        Initiative.starts_on.label("initiative_starts_on"),
        Initiative.ends_on.label("initiative_ends_on"),
        Application.extends_id,
    )
    return (
        columns.outerjoin_from(Application, Case, Case.id == Application.case_id)
        .outerjoin(InitiativeExtension, InitiativeExtension.application_id == Application.id)
        .outerjoin(Initiative, is_its_initiative)
    )


def list_applications(
    session: Session, actor: Actor, filters: ApplicationFilter, *, page: int | None = 1
) -> list[ApplicationListRow]:
    """List one page of applications, latest first, plus one row if more pages exist.

    With ``page=None``, list them all.
    """
    query = _select_page(actor, replace(filters, text=""), page).where(*_iter_search_conditions(session, filters.text))
    return db.fetch_all(session, ApplicationListRow, query)


@prepared
def _select_page(actor: Actor, filters: ApplicationFilter, page: int | None) -> Statement:
    statement = (
        _select_list_columns(actor)
        .where(build_visibility_filter(actor), *_iter_filter_conditions(filters))
        .order_by(Application.submitted_at.desc().nulls_first(), Application.id.desc())
    )
    return statement if page is None else statement.offset((page - 1) * PAGE_SIZE).limit(PAGE_SIZE + 1)


def _iter_search_conditions(session: Session, text: str) -> Iterator[ColumnElement[bool]]:
    columns = (Application.name, Application.organisation, Case.number)
    for word in search_terms.split_query(register.resolve_search_text(session, text)) if text else ():
        yield text_search.contains_any_spelling(session, word, *columns)


def _iter_filter_conditions(filters: ApplicationFilter) -> Iterator[ColumnElement[bool]]:
    if filters.year is not None:
        yield Application.submitted_at >= clock.start_of_year(filters.year)
        yield Application.submitted_at < clock.start_of_year(filters.year + 1)
    if filters.standing in STATES_BY_GROUP:
        yield Application.state.in_(STATES_BY_GROUP[filters.standing])
    if filters.standing is StateGroup.ENDED:  # an application is closed as soon as its initiative begins
        yield Initiative.id.is_(None) | Initiative.state.in_(FINISHED_STATES)
    if filters.standing in OUTCOMES_BY_GROUP:
        yield Application.outcome.in_(OUTCOMES_BY_GROUP[filters.standing])
    if filters.kind is not None:
        yield Application.kind == filters.kind
    if filters.direction is not None:
        yield Application.direction == filters.direction
    if filters.municipality:
        is_in_municipality = models.ApplicationPlace.municipality == filters.municipality
        yield Application.id.in_(select(models.ApplicationPlace.application_id).where(is_in_municipality))


def list_other_initiatives(session: Session, actor: Actor, filters: ApplicationFilter) -> Sequence[Initiative]:
    """List the matching initiatives that no listed application stands for: own projects and imported grants.

    They have no type or kommun, and their year is one in which they run.
    """
    if filters.kind or filters.municipality or filters.standing not in {None, StateGroup.GRANTED, StateGroup.ENDED}:
        return []
    imported = select(Application.id).where(Application.moved_in)
    conditions: list[ColumnElement[bool]] = [
        Initiative.application_id.is_(None) | Initiative.application_id.in_(imported)
    ]
    words = search_terms.split_query(filters.text)
    conditions += [
        text_search.contains_any_spelling(session, word, Initiative.name, Initiative.owner) for word in words
    ]
    if filters.year:
        conditions.append(Initiative.starts_on <= date(filters.year, 12, 31))
        conditions.append(Initiative.ends_on >= date(filters.year, 1, 1))
    if filters.direction:
        conditions.append(Initiative.direction == filters.direction)
    if filters.standing is StateGroup.GRANTED:
        conditions.append(Initiative.application_id.is_not(None))
    matches = list_initiatives(session, actor, *conditions, everything=not sees_only_own(actor))
    return [row for row in matches if filters.standing is not StateGroup.ENDED or row.is_over(clock.today())]


def map_own_forms(session: Session, application_ids: Collection[int]) -> dict[int, Submitted]:
    """Return the form and answers last submitted, for those that came with a call's own form."""
    latest = select(func.max(Submission.id)).group_by(Submission.application_id)
    submissions = session.scalars(
        select(Submission).where(Submission.id.in_(latest), Submission.application_id.in_(application_ids))
    )
    return {row.application_id: (row.form, row.content["sections"]) for row in submissions if row.own_form}


def list_in_progress(session: Session, actor: Actor) -> list[ApplicationListRow]:
    """List the unfinished applications that the actor sees, latest first."""
    query = _select_page(actor, ApplicationFilter(), None).where(_is_in_progress(session))
    return db.fetch_all(session, ApplicationListRow, query)


def list_finished(session: Session, actor: Actor, page: int) -> list[ApplicationListRow]:
    """List a page of the other applications, except those that the actor sees as an initiative."""
    query = _select_page(actor, ApplicationFilter(), page).where(~_is_in_progress(session), Initiative.id.is_(None))
    return db.fetch_all(session, ApplicationListRow, query)


def _is_in_progress(session: Session) -> ColumnElement[bool]:
    """Hold for an application that is undecided, or whose decision letter or agreement is still to come."""
    is_signed = Application.id.in_(select(select_signed_applications().c.application_id))
    is_granted = Application.outcome.is_not(None) & Application.outcome.in_(sorted(GRANTED)) & _NOT_DECLINED
    awaits_letter = Application.id.in_([row.application_id for row in list_awaiting_letter(session)])
    is_pending = (Application.state == ApplicationState.DECIDED) & ~is_signed & (is_granted | awaits_letter)
    return Application.state.in_(sorted(ONGOING)) | is_pending


def list_submission_years(session: Session) -> tuple[int, ...]:
    """Return the years in which anything was submitted, the latest first."""
    return db.list_years(session, Application.submitted_at)


def list_municipalities(session: Session) -> Sequence[str]:
    """Return the kommuner that applications name."""
    name = models.ApplicationPlace.municipality
    return session.scalars(select(name).distinct().order_by(name)).all()


def list_public_calls(session: Session, today: date) -> list[Call]:
    """List the calls that are open to all, earliest closing date first."""
    calls = [call for call in list_open_calls(session, today) if call.open_to_all]
    return sorted(calls, key=lambda call: (call.closes_on or date.max, call.id))


def list_saved_views(session: Session, person_id: int) -> Sequence[SavedView]:
    """Return a person's saved views by name."""
    statement = select(SavedView).filter_by(person_id=person_id)
    return session.scalars(statement.order_by(SavedView.name, SavedView.id)).all()


def get_saved_view(session: Session, *, person_id: int, view_id: int) -> SavedView:
    """Return one of a person's own views; raises NotFound."""
    return db.or_404(session.scalar(select(SavedView).filter_by(id=view_id, person_id=person_id)))


_YEARS_AHEAD = 20  # more than any application spans
_IS_SUBMITTED = Application.case_id.is_not(None)
_APPLIED = func.sum(case((Application.applied_ore > 0, Application.applied_ore), else_=0)).label("applied")
_NOT_DECLINED = Application.declined_on.is_(None)
_GRANTED = func.sum(case((_NOT_DECLINED, func.coalesce(Application.granted_ore, 0)), else_=0)).label("granted")


class KindSum(NamedTuple):
    """What applications of one kind and direction sum to, in öre."""

    kind: ApplicationKind
    direction: InitiativeDirection | None
    applied: int
    granted: int


def sum_applied_since(session: Session, first_year: int) -> dict[str, int]:
    """Sum the öre in submitted applications by the calendar year that they are for."""
    rows = session.execute(
        select(AppliedYear.year, func.sum(AppliedYear.ore))
        .join(Application, Application.id == AppliedYear.application_id)
        .where(_IS_SUBMITTED, AppliedYear.year >= first_year)
        .group_by(AppliedYear.year)
        .order_by(AppliedYear.year)
    )
    return {str(year): int(ore) for year, ore in rows}


def sum_granted_since(session: Session, first_year: int) -> dict[str, int]:
    """Sum the öre granted by decisions made in Klubba, by the money's calendar year."""
    years = range(first_year, clock.today().year + _YEARS_AHEAD)
    return {str(year): ore for year, ore in sum_granted_here(session, years).items()}


def _submitted_since(first_year: int) -> ColumnElement[bool]:
    return and_(_IS_SUBMITTED, Application.submitted_at >= clock.start_of_year(first_year))


def sum_by_kind(session: Session, first_year: int) -> list[KindSum]:
    """Sum öre applied for and granted per kind and direction, from a submission year on.

    Declined grants count as nothing granted.
    """
    group_columns = (Application.kind, Application.direction)
    statement = (
        select(*group_columns, _APPLIED, _GRANTED)
        .where(_submitted_since(first_year))
        .group_by(*group_columns)
        .order_by(*group_columns)
    )
    return db.fetch_all(session, KindSum, statement)


def sum_by_municipality(session: Session, first_year: int) -> list[tuple[str, int, int]]:
    """List (kommun, applied, granted) in öre; an application counts fully in each kommun."""
    name = models.ApplicationPlace.municipality
    rows = session.execute(
        select(name, _APPLIED, _GRANTED)
        .join(Application, Application.id == models.ApplicationPlace.application_id)
        .where(_submitted_since(first_year))
        .group_by(name)
        .order_by(name)
    )
    return [(name, int(applied), int(granted)) for name, applied, granted in rows]


_CONTACTS = "contacts"


def find_contact_entries(
    session: Session, emails: Collection[str], *, name: str = ""
) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield (application name, contact answers) for each distinct mention of a person.

    A contact matches when its e-mail address is one of ``emails``, or its name has every word of
    ``name``.
    """
    name_words = set(cleaning.fold_for_search(name).lower().split())
    lowered_emails = {email.lower() for email in emails}
    current = session.execute(
        select(Application.id, Application.name, models.ApplicationSection.content)
        .join(models.ApplicationSection, models.ApplicationSection.application_id == Application.id)
        .where(models.ApplicationSection.key == _CONTACTS)
        .where(_may_contain(models.ApplicationSection.content, lowered_emails, name_words))
        .order_by(Application.id)
    )
    rows: list[tuple[int, str, Mapping[str, Any]]] = [*current]
    submitted = session.execute(
        select(Application.id, Application.name, Submission.content)
        .join(Submission, Submission.application_id == Application.id)
        .where(_may_contain(Submission.content, lowered_emails, name_words))
        .order_by(Application.id, Submission.number.desc())
    )
    for application_id, application_name, submission in submitted:
        rows.append((application_id, application_name, submission["sections"].get(_CONTACTS) or {}))
    yielded: list[tuple[int, Mapping[str, Any]]] = []
    for application_id, application_name, content in rows:
        for contact in content.get("people") or ():
            email_matches = (contact.get("email") or "").lower() in lowered_emails
            contact_words = cleaning.fold_for_search(contact.get("name") or "").lower().split()
            name_matches = name_words and name_words.issubset(contact_words)
            if (email_matches or name_matches) and (application_id, contact) not in yielded:
                yielded.append((application_id, contact))
                yield application_name, contact


def _may_contain(
    column: InstrumentedAttribute[dict[str, Any]], emails: Collection[str], words: Collection[str]
) -> ColumnElement[bool]:
    """Build a coarse SQL prefilter for JSON answers that may hold an e-mail or name."""
    text = func.lower(cast(column, Text))
    needles = [json.dumps(email)[1:-1].lower() for email in emails if email]
    # JSON escapes å, and differently in upper case, so only the ASCII parts are searched.
    ascii_parts = [part for word in words for part in re.findall("[a-z]+", word)]
    if words:
        needles.append(max(ascii_parts, key=len, default=""))
    return or_(false(), *(text.contains(needle, autoescape=True) for needle in needles))


def has_imported_grants(session: Session) -> bool:
    """Return whether any imported grants exist; application lists do not show them."""
    return session.scalar(select(Application.id).where(Application.moved_in).limit(1)) is not None
