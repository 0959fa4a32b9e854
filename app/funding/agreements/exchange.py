"""Placeholder rows for an imported grant, so that payments and changes work as usual.

They are marked ``moved_in``: no list shows them as an application, a § or a signed agreement.
"""

from typing import Any

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from app.funding.agreements.domain import AgreementState, earlier_grants
from app.funding.agreements.models import Agreement
from app.funding.agreements.services import write_terms
from app.funding.applications import domain, models, queries
from app.funding.applications.domain import form
from app.funding.rulings import domain as ruling_domain
from app.funding.rulings.domain import Stage
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log


def carry(
    session: Session, *, actor: Actor | None, grant: earlier_grants.EarlierGrant, case_id: int
) -> Agreement:
    """Create the placeholder application, decision and agreement for an imported grant.

    The caller writes the audit log.
    """
    total, by = sum(grant.ore.values()), actor.name if actor else audit_log.SYSTEM_NAME
    carrier = models.Application(
        moved_in=True,
        case_id=case_id,
        form_version=form.LATEST_FORM,
        state=domain.ApplicationState.CLOSED,
        name=grant.name,
        organisation=grant.owner,
        direction=grant.direction,
        starts_on=grant.starts_on,
        ends_on=grant.ends_on,
        created_at=clock.now(),
        outcome=domain.ApplicationOutcome.GRANTED,
        applied_ore=total,
        granted_ore=total,
        paragraph_label=grant.label,
        decided_on=grant.decided_on,
    )
    decision = ApplicationDecision(
        moved_in=True,
        application=carrier,
        round=1,
        stage=Stage.DECISION,
        kind=domain.DecisionKind.GRANT,
        written_at=clock.now(),
        written_by=by,
        lines=[
            GrantLine(year=year, position=0, text=ruling_domain.WHOLE_AMOUNT, ore=ore)
            for year, ore in grant.ore.items()
        ],
    )
    agreement = Agreement(
        moved_in=True,
        application=carrier,
        number=1,
        state=AgreementState.SIGNED,
        signed_on=grant.paid_from,
    )
    write_terms(agreement, grant.terms)
    session.add_all([decision, agreement])
    session.flush()
    about = {
        "name": grant.name,
        "kind": str(domain.ApplicationKind.NEW),
        "direction": str(grant.direction),
        "starts_on": grant.starts_on.isoformat(),
        "ends_on": grant.ends_on.isoformat(),
    }
    _answer(session, by, carrier, "organisation", {"name": grant.owner})
    _answer(session, by, carrier, "initiative", about)
    return agreement


def describe(
    session: Session,
    *,
    actor: Actor,
    carrier: models.Application,
    direction: domain.InitiativeDirection,
    goals: list[Any],
) -> None:
    """Store an imported grant's direction and goals, for a later change to inherit."""
    carrier.direction = direction
    _answer(session, actor.name, carrier, "initiative", {"direction": str(direction)})
    _answer(session, actor.name, carrier, "goals", {"goals": goals})


def _answer(
    session: Session, by: str, carrier: models.Application, key: str, answers: dict[str, Any]
) -> None:
    row = queries.section_row(session, carrier.id, key)
    row = row or models.ApplicationSection(application_id=carrier.id, key=key, content={})
    row.content, row.saved_at, row.saved_by = row.content | answers, clock.now(), by
    session.add(row)


def drop(session: Session, carrier: models.Application) -> None:
    """Delete the rows that :func:`create_imported_grant` made."""
    session.execute(delete(models.ApplicationSection).filter_by(application_id=carrier.id))
    for model in (Agreement, ApplicationDecision):
        session.delete(session.scalars(select(model).filter_by(application_id=carrier.id)).one())
    session.flush()
    session.delete(carrier)
    session.flush()
