"""Placeholder rows for an imported grant, so that payments and changes work as usual.

They are marked ``moved_in``: no list shows them as an application, a § or a signed agreement.
"""

from typing import Any

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from app.funding.agreements.domain import earlier_grants
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.models import Agreement
from app.funding.agreements.services import write_terms
from app.funding.applications import models, queries
from app.funding.applications.domain import form
from app.funding.applications.domain.states import (
    ApplicationKind,
    ApplicationOutcome,
    ApplicationState,
    DecisionKind,
    InitiativeDirection,
)
from app.funding.rulings.domain.ruling import WHOLE_AMOUNT, Stage
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log


def create_imported_grant(
    session: Session, *, actor: Actor | None, grant: earlier_grants.EarlierGrant, case_id: int
) -> Agreement:
    """Create the placeholder application, decision and agreement for an imported grant.

    The caller writes the audit log.
    """
    total, author_name = sum(grant.ore.values()), actor.name if actor else audit_log.SYSTEM_NAME
    application = models.Application(
        moved_in=True,
        case_id=case_id,
        form_version=form.LATEST_FORM,
        state=ApplicationState.CLOSED,
        name=grant.name,
        organisation=grant.owner,
        direction=grant.direction,
        starts_on=grant.starts_on,
        ends_on=grant.ends_on,
        created_at=clock.now(),
        outcome=ApplicationOutcome.GRANTED,
        applied_ore=total,
        granted_ore=total,
        paragraph_label=grant.label,
        decided_on=grant.decided_on,
    )
    decision = ApplicationDecision(
        moved_in=True,
        application=application,
        round=1,
        stage=Stage.DECISION,
        kind=DecisionKind.GRANT,
        written_at=clock.now(),
        written_by=author_name,
        lines=[GrantLine(year=year, position=0, text=WHOLE_AMOUNT, ore=ore) for year, ore in grant.ore.items()],
    )
    agreement = Agreement(
        moved_in=True, application=application, number=1, state=AgreementState.SIGNED, signed_on=grant.paid_from
    )
    write_terms(agreement, grant.terms)
    session.add_all([decision, agreement])
    session.flush()
    initiative_answers = {
        "name": grant.name,
        "kind": str(ApplicationKind.NEW),
        "direction": str(grant.direction),
        "starts_on": grant.starts_on.isoformat(),
        "ends_on": grant.ends_on.isoformat(),
    }
    merge_answers(session, author_name, application, "organisation", {"name": grant.owner})
    merge_answers(session, author_name, application, "initiative", initiative_answers)
    return agreement


def set_direction_and_goals(
    session: Session, *, actor: Actor, application: models.Application, direction: InitiativeDirection, goals: list[Any]
) -> None:
    """Store an imported grant's direction and goals, for a later change to inherit."""
    application.direction = direction
    merge_answers(session, actor.name, application, "initiative", {"direction": str(direction)})
    merge_answers(session, actor.name, application, "goals", {"goals": goals})


def merge_answers(
    session: Session, author_name: str, application: models.Application, key: str, answers: dict[str, Any]
) -> None:
    """Merge answers into a section of the application, creating it if needed."""
    section = queries.find_section_row(session, application.id, key)
    section = section or models.ApplicationSection(application_id=application.id, key=key, content={})
    section.content, section.saved_at, section.saved_by = (section.content | answers, clock.now(), author_name)
    session.add(section)


def delete_imported_grant(session: Session, application: models.Application) -> None:
    """Delete the rows that :func:`create_imported_grant` made."""
    session.execute(delete(models.ApplicationSection).filter_by(application_id=application.id))
    for model in (Agreement, ApplicationDecision):
        session.delete(session.scalars(select(model).filter_by(application_id=application.id)).one())
    session.flush()
    session.delete(application)
    session.flush()
