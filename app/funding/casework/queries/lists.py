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
from app.funding.applications import domain, models, queries
from app.funding.applications.models import Application, AppliedYear, Call, Submission
from app.funding.applications.queries import visible
from app.funding.casework.domain.lists import COLUMNS, OUTCOMES_OF, STATES_OF, Listed, Wanted
from app.funding.casework.domain.own_answers import Submitted
from app.funding.casework.models import SavedView
from app.funding.ledger.queries import sum_granted_here
from app.funding.rulings.models import ApplicationDecision
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db, text_search
from app.kernel.database.db import Statement, prepared
from app.kernel.text import cleaning, search_terms

PAGE = 50
_ON_THE_BOARD = 200  # more cards than this are found in the table


def _rows() -> Select[*tuple[Any, ...]]:
    return select(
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
            models.CompletionRequest.state == domain.CompletionState.OPEN,
        )
        .exists()
        .label("completion_open"),
        Application.declined_on,
        select(ApplicationDecision.kind)
        .where(
            ApplicationDecision.application_id == Application.id,
            ApplicationDecision.record_id.is_not(None),
        )
        .order_by(ApplicationDecision.round.desc())
        .limit(1)
        .scalar_subquery()
        .label("last_decision"),
        queries.TOPIC.label("topic"),
    ).outerjoin(Case, Case.id == Application.case_id)


def applications(
    session: Session, actor: Actor, wanted: Wanted, *, page: int | None = 1
) -> list[Listed]:
    """List one page of applications, latest first, plus one row if more pages exist.

    With ``page=None``, list them all.
    """
    asked = _listed(actor, replace(wanted, text=""), page).where(*_with_words(session, wanted.text))
    return db.fetch_all(session, Listed, asked)


@prepared
def _listed(actor: Actor, wanted: Wanted, page: int | None) -> Statement:
    statement = (
        _rows()
        .where(visible(actor), *_narrowing(wanted))
        .order_by(Application.submitted_at.desc().nulls_first(), Application.id.desc())
    )
    return statement if page is None else statement.offset((page - 1) * PAGE).limit(PAGE + 1)


def _with_words(session: Session, text: str) -> Iterator[ColumnElement[bool]]:
    columns = (Application.name, Application.organisation, Case.number)
    for word in (
        search_terms.split_query(register.resolve_search_text(session, text)) if text else ()
    ):
        yield text_search.contains_any_spelling(session, word, *columns)


def _narrowing(wanted: Wanted) -> Iterator[ColumnElement[bool]]:
    if wanted.year is not None:
        yield Application.submitted_at >= clock.start_of_year(wanted.year)
        yield Application.submitted_at < clock.start_of_year(wanted.year + 1)
    if wanted.standing in STATES_OF:
        yield Application.state.in_(STATES_OF[wanted.standing])
    if wanted.standing in OUTCOMES_OF:
        yield Application.outcome.in_(OUTCOMES_OF[wanted.standing])
    if wanted.kind is not None:
        yield Application.kind == wanted.kind
    if wanted.direction is not None:
        yield Application.direction == wanted.direction
    if wanted.municipality:
        there = models.ApplicationPlace.municipality == wanted.municipality
        yield Application.id.in_(select(models.ApplicationPlace.application_id).where(there))


def map_own_forms(session: Session, application_ids: Collection[int]) -> dict[int, Submitted]:
    """Return the form and answers last submitted, for those that came with a call's own form."""
    latest = select(func.max(Submission.id)).group_by(Submission.application_id)
    submissions = session.scalars(
        select(Submission).where(
            Submission.id.in_(latest), Submission.application_id.in_(application_ids)
        )
    )
    return {
        row.application_id: (row.form, row.content["sections"])
        for row in submissions
        if row.own_form
    }


def pipeline(session: Session, actor: Actor) -> list[Listed]:
    """List the submitted, undecided applications, oldest first."""
    return db.fetch_all(session, Listed, _in_the_works(actor))


def _in_the_works(actor: Actor) -> Statement:
    return (
        _rows()
        .where(visible(actor), Application.state.in_(COLUMNS))
        .order_by(Application.submitted_at, Application.id)
        .limit(_ON_THE_BOARD)
    )


def years(session: Session) -> tuple[int, ...]:
    """Return the years in which anything was submitted, the latest first."""
    return db.list_years(session, Application.submitted_at)


def municipalities(session: Session) -> Sequence[str]:
    """Return the kommuner that applications name."""
    name = models.ApplicationPlace.municipality
    return session.scalars(select(name).distinct().order_by(name)).all()


class OpenCall(NamedTuple):
    """A published call that can still be answered."""

    id: int
    title: str
    closes_on: date | None
    open_to_all: bool


def open_calls(session: Session, today: date) -> list[OpenCall]:
    """List the published calls that are open, earliest closing date first."""
    return db.fetch_all(session, OpenCall, _open_calls(today=today))


def _open_calls(*, today: date) -> Statement:
    return (
        select(Call.id, Call.title, Call.closes_on, Call.open_to_all)
        .where(
            Call.published_at.is_not(None),
            Call.opens_on <= today,
            or_(Call.closes_on.is_(None), Call.closes_on >= today),
        )
        .order_by(Call.closes_on.nulls_last(), Call.id)
    )


class View(NamedTuple):
    """A saved choice of filters."""

    id: int
    name: str
    query: str


def views(session: Session, person_id: int) -> list[View]:
    """Return a person's saved views by name."""
    return db.fetch_all(
        session,
        View,
        select(SavedView.id, SavedView.name, SavedView.query)
        .where(SavedView.person_id == person_id)
        .order_by(SavedView.name, SavedView.id),
    )


def view(session: Session, *, person_id: int, view_id: int) -> SavedView:
    """Return one of a person's own views; raises NotFound."""
    return db.or_404(session.scalar(select(SavedView).filter_by(id=view_id, person_id=person_id)))


_YEARS_AHEAD = 20  # more than any application spans
_HANDED_IN = Application.case_id.is_not(None)
_APPLIED = func.sum(case((Application.applied_ore > 0, Application.applied_ore), else_=0)).label(
    "applied"
)
_KEPT = Application.declined_on.is_(None)
_GRANTED = func.sum(case((_KEPT, func.coalesce(Application.granted_ore, 0)), else_=0)).label(
    "granted"
)


class KindSum(NamedTuple):
    """What applications of one kind and direction sum to, in öre."""

    kind: domain.ApplicationKind
    direction: domain.InitiativeDirection | None
    applied: int
    granted: int


def applied_by_year(session: Session, first: int) -> dict[str, int]:
    """Sum the öre applied for by the calendar year that the money is for."""
    return {
        str(year): int(ore)
        for year, ore in session.execute(
            select(AppliedYear.year, func.sum(AppliedYear.ore))
            .join(Application, Application.id == AppliedYear.application_id)
            .where(_HANDED_IN, AppliedYear.year >= first)
            .group_by(AppliedYear.year)
            .order_by(AppliedYear.year)
        )
    }


def granted_by_year(session: Session, first: int) -> dict[str, int]:
    """Sum the öre granted by decisions made in Klubba, by the money's calendar year."""
    years = range(first, clock.today().year + _YEARS_AHEAD)
    return {str(year): ore for year, ore in sum_granted_here(session, years).items()}


def _since(first: int) -> ColumnElement[bool]:
    return and_(_HANDED_IN, Application.submitted_at >= clock.start_of_year(first))


def by_kind(session: Session, first: int) -> list[KindSum]:
    """Sum öre applied for and granted per kind and direction, from a submission year on."""
    by = (Application.kind, Application.direction)
    statement = select(*by, _APPLIED, _GRANTED).where(_since(first)).group_by(*by).order_by(*by)
    return db.fetch_all(session, KindSum, statement)


def by_municipality(session: Session, first: int) -> list[tuple[str, int, int]]:
    """List (kommun, applied, granted) in öre; an application counts fully in each kommun."""
    name = models.ApplicationPlace.municipality
    rows = session.execute(
        select(name, _APPLIED, _GRANTED)
        .join(Application, Application.id == models.ApplicationPlace.application_id)
        .where(_since(first))
        .group_by(name)
        .order_by(name)
    )
    return [(name, int(applied), int(granted)) for name, applied, granted in rows]


_CONTACTS = "contacts"


def named_in(
    session: Session, emails: Collection[str], *, name: str = ""
) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield (application name, contact answers) for each distinct mention of a person.

    A contact matches when its e-mail address is one of ``emails``, or its name has every word of
    ``name``.
    """
    words = set(cleaning.fold_for_search(name).lower().split())
    sought = {email.lower() for email in emails}
    rows = [
        *session.execute(
            select(Application.id, Application.name, models.ApplicationSection.content)
            .join(
                models.ApplicationSection,
                models.ApplicationSection.application_id == Application.id,
            )
            .where(
                models.ApplicationSection.key == _CONTACTS,
                _may_contain(models.ApplicationSection.content, sought, words),
            )
            .order_by(Application.id)
        ),
        *(
            (number, called, content["sections"].get(_CONTACTS) or {})
            for number, called, content in session.execute(
                select(Application.id, Application.name, Submission.content)
                .join(Submission, Submission.application_id == Application.id)
                .where(_may_contain(Submission.content, sought, words))
                .order_by(Application.id, Submission.number.desc())
            )
        ),
    ]
    told: list[tuple[int, Mapping[str, Any]]] = []
    for number, called, content in rows:
        for one in content.get("people") or ():
            own = (one.get("email") or "").lower() in sought
            named = words and words <= set(
                cleaning.fold_for_search(one.get("name") or "").lower().split()
            )
            if (own or named) and (number, one) not in told:
                told.append((number, one))
                yield called, one


def _may_contain(
    column: InstrumentedAttribute[dict[str, Any]], emails: Collection[str], words: Collection[str]
) -> ColumnElement[bool]:
    """Build a coarse SQL prefilter for JSON answers that may hold an e-mail or name."""
    text = func.lower(cast(column, Text))
    written = [json.dumps(email)[1:-1].lower() for email in emails if email]
    # JSON escapes å, and differently in upper case, so only the ASCII parts are searched.
    plain = [part for word in words for part in re.findall("[a-z]+", word)]
    if words:
        written.append(max(plain, key=len, default=""))
    return or_(false(), *(text.contains(one, autoescape=True) for one in written))


def any_moved_in(session: Session) -> bool:
    """Return whether any imported grants exist; application lists do not show them."""
    return session.scalar(select(Application.id).where(Application.moved_in).limit(1)) is not None
