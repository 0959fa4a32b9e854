"""Everything that the page of one application shows."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from sqlalchemy import and_, or_, select
from sqlalchemy.orm import Session

from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.models import Agreement
from app.funding.applications import models
from app.funding.applications.domain.access import WRITERS_PRIVATE_ACTIONS
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState
from app.funding.applications.models import Application, CompletionRequest
from app.funding.applying.queries import INVITATION_SUBJECT
from app.funding.preparation.domain import TO_GROUP, TO_GROUP_NO_MORE
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.ruling import Stage
from app.kernel.core import clock
from app.kernel.database import audit_log
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.encryption import hide_tokens
from app.kernel.mail import outbox

MAX_EVENTS = 100


@dataclass(frozen=True, slots=True)
class HandlingProgress:
    """How far the office and the board have come, for the progress and next steps.

    ``taken`` has the latest date of each of the application's events.
    """

    taken: dict[ApplicationEvent, date]
    proposal_made: bool = False
    board_on: date | None = None
    decision_stated: bool = False
    paragraph_without_ruling: str = ""
    letter_sent: bool = False
    agreement: AgreementState | None = None
    agreed_on: date | None = None


def map_event_days(session: Session, application: Application) -> dict[ApplicationEvent, date]:
    """Map each of the application's events to the date that it last happened."""
    days = {
        ApplicationEvent(state_change.event): clock.local_date(state_change.at)
        for state_change in audit_log.list_state_changes(session, application)
    }
    # A revised decision can undo these two steps.
    if application.state is not ApplicationState.CLOSED:
        days.pop(ApplicationEvent.CLOSE, None)
    if application.outcome is None:
        days.pop(ApplicationEvent.DECIDE, None)
    return days


def get_agreement_status(session: Session, application_id: int) -> tuple[AgreementState | None, date | None]:
    """Return the state and signing date of the agreement that is not given up, if any."""
    row = session.execute(
        select(Agreement.state, Agreement.signed_on).where(
            Agreement.application_id == application_id, Agreement.state != AgreementState.GIVEN_UP
        )
    ).first()
    return (row.state, row.signed_on) if row else (None, None)


def load_handling_progress(session: Session, application: Application) -> HandlingProgress:
    """Load how far an application's proposal, decision, letter and agreement have come."""
    rulings = ruling_queries.list_rulings(session, application.id)
    latest_round = [ruling for ruling in rulings if ruling.round == rulings[0].round]
    # What was referred back or tabled is decided; the next proposal begins a round of its own.
    settled = any(ruling.record_id is not None for ruling in latest_round)
    stages = () if settled else [ruling.stage for ruling in latest_round]
    on_agenda = application.state is ApplicationState.ON_AGENDA
    unruled = ruling_queries.find_paragraph_awaiting_ruling(session, application) if on_agenda else None
    agreement, agreed_on = get_agreement_status(session, application.id)
    days = map_event_days(session, application)
    if application.submitted_at is not None:
        days[ApplicationEvent.SUBMIT] = clock.local_date(application.submitted_at)
    if application.decided_on is not None:
        days[ApplicationEvent.DECIDE] = application.decided_on
    return HandlingProgress(
        taken=days,
        proposal_made=Stage.PROPOSAL in stages,
        board_on=ruling_queries.find_treatment_day(session, application) if on_agenda else None,
        decision_stated=Stage.DECISION in stages,
        paragraph_without_ruling=unruled.paragraph_label if unruled else "",
        letter_sent=settled and ruling_queries.find_sent_letter(session, application.id) is not None,
        agreement=agreement,
        agreed_on=agreed_on,
    )


def list_events(session: Session, application_id: int, only: Sequence[str] = ()) -> Sequence[AuditEntry]:
    """List the 100 latest audit entries of an application and its parts, newest first.

    The writers' private actions are left out, unless they are among the actions in ``only``.
    """
    child_ids_by_table: dict[str, Any] = {
        model.__tablename__: select(model.id).filter_by(application_id=application_id)
        for model in (CompletionRequest, models.Preparation, Agreement)
    }
    subject_filters = (
        and_(AuditEntry.subject_type == table, AuditEntry.subject_id.in_(ids))
        for table, ids in {Application.__tablename__: [application_id], **child_ids_by_table}.items()
    )
    action_filter = AuditEntry.action.in_(only) if only else AuditEntry.action.not_in(WRITERS_PRIVATE_ACTIONS)
    query = select(AuditEntry).where(action_filter, or_(*subject_filters)).order_by(AuditEntry.id.desc())
    return session.scalars(query.limit(MAX_EVENTS)).all()


@dataclass(frozen=True, slots=True)
class Message:
    """One e-mail about the application, as the applicant's side received it."""

    heading: str
    at: datetime
    body: str


def list_messages(session: Session, application: Application) -> list[Message]:
    """List the e-mails to the applicant, except invitations, once each, newest first."""
    messages_by_key: dict[tuple[str, str], Message] = {}
    rows = outbox.messages_about(session, subject_type=Application.__tablename__, subject_id=application.id)
    for row in rows:
        if row.heading.startswith((TO_GROUP, TO_GROUP_NO_MORE, INVITATION_SUBJECT)):
            continue
        text = row.body.partition("\n\n")[2].rpartition("\n--\n")[0].strip()
        text = hide_tokens(text)  # a link that creates one recipient's login must not reach her colleagues
        key = (row.heading, text)
        messages_by_key.setdefault(key, Message(row.heading, row.created_at, text))
    return sorted(messages_by_key.values(), key=lambda message: message.at, reverse=True)
