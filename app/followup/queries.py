"""Every question about initiatives, with a deterministic order."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import ColumnElement, case, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.accounts.models import Person
from app.applications.domain import agreeing
from app.applications.domain.agreeing import GrantedLine, counting
from app.applications.domain.budget import budget_of
from app.applications.models import (
    Agreement,
    AgreementPayment,
    AgreementReport,
    Application,
    Collaborator,
)
from app.applications.queries import deciding
from app.followup.domain import InitiativeAccess, InitiativeState
from app.followup.models import Initiative, InitiativeExtension
from app.kernel.actor import Actor, Permission
from app.kernel.errors import NotFound
from app.kernel.hooks import Hook
from app.registry.models import Case

committed: Hook[[Session, Initiative], Mapping[tuple[str, int], int]] = Hook("followup.committed")
"""Answers with öre by granted line (text, year) that no change can take away: it has been paid."""


def initiative(session: Session, initiative_id: int) -> Initiative:
    """Return one initiative with its application and extensions; raises NotFound."""
    found = session.get(
        Initiative,
        initiative_id,
        options=[
            joinedload(Initiative.application),
            joinedload(Initiative.case),
            selectinload(Initiative.extensions).joinedload(InitiativeExtension.application),
        ],
    )
    if found is None:
        raise NotFound
    return found


def initiatives(session: Session, actor: Actor, *, everything: bool) -> Sequence[Initiative]:
    """Return the initiatives, running ones first; only the person's own unless ``everything``."""
    ended = case((Initiative.state == InitiativeState.ENDED, 1), else_=0)
    statement = select(Initiative).order_by(
        ended, Initiative.ends_on.desc(), Initiative.name, Initiative.id
    )
    if not everything:
        statement = statement.where(owned_by(actor.person_id))
    return session.scalars(statement.options(joinedload(Initiative.case))).all()


def owned_by(person_id: int) -> ColumnElement[bool]:
    """Hold for the initiatives on whose owner's side somebody is."""
    own = select(Collaborator.application_id).where(Collaborator.person_id == person_id)
    extended = select(InitiativeExtension.initiative_id).where(
        InitiativeExtension.application_id.in_(own)
    )
    return Initiative.application_id.in_(own) | Initiative.id.in_(extended)


def initiative_of(session: Session, application_id: int) -> Initiative | None:
    """Return the initiative that an application began or has been added to, or None."""
    extended = select(InitiativeExtension.initiative_id).where(
        InitiativeExtension.application_id == application_id
    )
    return session.scalar(
        select(Initiative).where(
            (Initiative.application_id == application_id) | Initiative.id.in_(extended)
        )
    )


def open_initiatives(session: Session) -> dict[int, int]:
    """Return the initiative of each application, but none with a confidential case (rule O2)."""
    parts = (
        select(Initiative.application_id, Initiative.id.label("initiative_id"))
        .union_all(select(InitiativeExtension.application_id, InitiativeExtension.initiative_id))
        .subquery()
    )
    rows = session.execute(
        select(parts.c.application_id, parts.c.initiative_id, Case.confidentiality_provision)
        .join(Application, Application.id == parts.c.application_id)
        .join(Case, Case.id == Application.case_id)
    ).all()
    marked = {row.initiative_id for row in rows if row.confidentiality_provision}
    return {
        row.application_id: row.initiative_id for row in rows if row.initiative_id not in marked
    }


def access(session: Session, found: Initiative) -> InitiativeAccess:
    """Return the facts that the policies look at."""
    people = session.scalars(
        select(Collaborator.person_id).where(
            Collaborator.application_id.in_(application_ids(found))
        )
    )
    return InitiativeAccess(frozenset(people))


def initiative_for(
    session: Session, actor: Actor, initiative_id: int, needed: Permission
) -> Initiative:
    """Return the initiative for one who may; raises NotFound also for somebody else's."""
    found = initiative(session, initiative_id)
    if not actor.may(needed, access(session, found)):
        raise NotFound
    return found


def owners(session: Session, found: Initiative) -> Sequence[Person]:
    """Return the persons on the owner's side today, to whom letters about the initiative go."""
    side = access(session, found).owner_side
    return session.scalars(select(Person).where(Person.id.in_(side)).order_by(Person.id)).all()


def application_ids(found: Initiative) -> list[int]:
    """Return the applications that the initiative's money comes from, the first one first."""
    return [found.application_id, *(one.application_id for one in found.extensions)]


def granted_by_year(session: Session, found: Initiative) -> dict[int, int]:
    """Return what attested §§ have granted it in all, in öre by calendar year."""
    return deciding.granted_by_year(session, application_ids(found))


def _counting(session: Session, found: Initiative) -> Sequence[Agreement]:
    """Return its signed agreements that still say something, in the order they were signed."""
    ids = [found.agreement_id, *(one.agreement_id for one in found.extensions)]
    rows = session.scalars(
        select(Agreement)
        .where(Agreement.id.in_(ids))
        .options(selectinload(Agreement.reports), selectinload(Agreement.payments))
    )
    known = {one.id: one for one in rows}
    return counting([known[one] for one in ids])


def report_days(session: Session, found: Initiative) -> list[AgreementReport]:
    """Return the reports that are to be made, by day, after all changes: the only place for it."""
    return agreeing.report_days([(one, one.reports) for one in _counting(session, found)])


def planned_payments(session: Session, found: Initiative) -> list[AgreementPayment]:
    """Return the payments that are planned, by day, after all changes: the only place for it."""
    rows = (payment for one in _counting(session, found) for payment in one.payments)
    return sorted(rows, key=lambda one: (one.due_on, one.id))


def granted_lines(session: Session, found: Initiative) -> tuple[GrantedLine, ...]:
    """Return what is granted by cost and year after all changes: the only place for it.

    It is the budget that both parties have signed; each year adds up to what §§ have granted.
    """
    return agreeing.granted_lines(budget_of(one.budget) for one in _counting(session, found))


@dataclass(frozen=True, slots=True)
class GrantRow:
    """One grant of the initiative: which application, which §, which agreement."""

    application: Application
    agreement: Agreement
    granted_ore: int
    ends_on: date | None


def grants(session: Session, found: Initiative) -> list[GrantRow]:
    """Return each grant with its agreement, the first one first."""
    agreements = {
        one.id: one
        for one in session.scalars(
            select(Agreement)
            .where(Agreement.application_id.in_(application_ids(found)))
            .options(selectinload(Agreement.reports), joinedload(Agreement.signed_file))
        )
    }
    first = GrantRow(
        found.application,
        agreements[found.agreement_id],
        found.application.granted_ore or 0,
        found.application.ends_on,
    )
    return [
        first,
        *(
            GrantRow(one.application, agreements[one.agreement_id], one.granted_ore, one.ends_on)
            for one in found.extensions
        ),
    ]
