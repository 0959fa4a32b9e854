"""Confirm an approver's login, and notify the others when one awaits confirmation."""

from datetime import date
from functools import partial

from sqlalchemy.orm import Session

from app.association.accounts.domain.second_factors import INTERVENTION_ACTIONS
from app.association.accounts.queries import get_person_entity
from app.association.accounts.services import expire_invitations
from app.association.organisation import queries as organisation
from app.association.organisation.services.duties import Duty
from app.association.reminders.services import Awaited
from app.funding.approvers import notifications, queries
from app.funding.approvers.domain import Approver
from app.funding.approvers.models import ApproverConfirmation
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.features import Feature
from app.kernel.core.panels import PanelLink
from app.kernel.database import audit_log, db

_record_audit = audit_log.Recorder("approvers")
_OPERATOR = "Den som sköter driften"
_WATCHED_ACTIONS = {*INTERVENTION_ACTIONS, *queries.SEAT_ACTIONS, "accounts.use_invitation"}
_DAYS_BETWEEN_REMINDERS = 7


def confirm_approver(session: Session, *, actor: Actor, person_id: int, last_entry_id: int) -> None:
    """Confirm a login, expire its invitations and e-mail the approvers.

    ``last_entry_id`` is the audit entry that the page showed. A confirmer who has no confirmation
    on record gets one too.

    Raises:
        DomainError: the login does not wait, has changed, or is not this actor's to confirm.
    """
    approvers = queries.list_approvers(session)
    candidate = _get_unconfirmed(approvers, person_id)
    confirmers = queries.find_confirmers(session, approvers)[person_id]
    confirmer = next((row for row in confirmers if row.person_id == actor.person_id), None)
    if confirmer is None:
        raise DomainError("approvers.not_confirmer")
    if candidate.last_entry_id != last_entry_id:
        raise DomainError("approvers.changed")
    if confirmer.confirmed_on is None:
        _add_confirmation(session, confirmer, None)
    _confirm_and_notify(session, actor, candidate, approvers)


def confirm_as_operator(session: Session, *, email: str) -> str:
    """Confirm a waiting login as operator and notify; return the person's name."""
    approvers, address = queries.list_approvers(session), email.strip().lower()
    person_id = next((row.person_id for row in approvers if row.email == address), None)
    candidate = _get_unconfirmed(approvers, person_id)
    _confirm_and_notify(session, None, candidate, approvers)
    return candidate.name


def _get_unconfirmed(approvers: list[Approver], person_id: int | None) -> Approver:
    for approver in approvers:
        if approver.person_id == person_id and not approver.is_established:
            return approver
    raise DomainError("approvers.not_waiting")


def _add_confirmation(session: Session, approver: Approver, actor: Actor | None) -> None:
    session.add(
        ApproverConfirmation(
            person_id=approver.person_id,
            confirmed_by_id=actor.person_id if actor else None,
            confirmed_at=clock.now(),
            last_entry_id=approver.last_entry_id,
        )
    )


def _confirm_and_notify(session: Session, actor: Actor | None, candidate: Approver, approvers: list[Approver]) -> None:
    """Record a confirmation, expire the login's invitations and e-mail the approvers."""
    _add_confirmation(session, candidate, actor)
    person = get_person_entity(session, candidate.person_id)
    expire_invitations(session, db.require(person.user))  # whoever sent one may have kept it
    _record_audit(session, actor, person, "confirm", f"bekräftade {candidate.name} som attestant")
    notifications.queue_confirmed(session, candidate, approvers, actor.name if actor else _OPERATOR)


def announce_waiting(session: Session, entry: audit_log.AuditEntry, subject: object) -> None:
    """Notify the approvers when a logged action leaves an approver's login unconfirmed."""
    person_id = queries.get_person_id(subject) if entry.action in _WATCHED_ACTIONS else None
    if person_id is None:
        return
    approvers = queries.list_approvers(session)
    confirmers = queries.find_confirmers(session, approvers).get(person_id)
    if confirmers is not None and _is_paying(session):
        notifications.queue_waiting(session, _get_unconfirmed(approvers, person_id), approvers, confirmers)


def list_awaited(session: Session, today: date) -> list[Awaited]:
    """List the logins that somebody can confirm; each is reminded of once a week."""
    approvers = queries.list_approvers(session) if queries.has_payments(session) else []
    return [
        _build_awaited(session, _get_unconfirmed(approvers, person_id), confirmers, today)
        for person_id, confirmers in queries.find_confirmers(session, approvers).items()
        if confirmers
    ]


def _build_awaited(session: Session, candidate: Approver, confirmers: list[Approver], today: date) -> Awaited:
    since = candidate.handled_on or today
    return Awaited(
        subject=get_person_entity(session, candidate.person_id),
        part=candidate.last_entry_id,  # a stop does not cover a later change of the login
        title=candidate.name,
        thing="att bekräfta attestanten",
        who=" eller ".join(confirmer.name for confirmer in confirmers),
        since=since,
        due_on=candidate.compute_due_day(today),
        days=range(0, (today - since).days + 1, _DAYS_BETWEEN_REMINDERS),
        place=notifications.PATH,
        build_email=partial(notifications.build_reminder, candidate, confirmers),
        responsible_ids=[confirmer.person_id for confirmer in confirmers],
    )


def announce_renaming(session: Session, entry: audit_log.AuditEntry, _subject: object) -> None:
    """Notify the approvers when one of them is renamed, since documents show the name."""
    if entry.action != "accounts.edit_person":
        return
    before = entry.details["before"]
    if before.keys().isdisjoint({"given_name", "family_name"}):
        return
    approvers = queries.list_approvers(session)
    renamed = next((row for row in approvers if row.person_id == entry.subject_id), None)
    if renamed and _is_paying(session):
        person = get_person_entity(session, renamed.person_id)
        given_name = before.get("given_name", person.given_name)
        old_name = f"{given_name} {before.get('family_name', person.family_name)}".strip()
        notifications.queue_renamed(session, renamed, approvers, old_name, entry.actor_name)


def _is_paying(session: Session) -> bool:
    """Say whether approvers matter yet. Until then an unconfirmed login has nothing that it could approve."""
    return Feature.APPLICATIONS not in organisation.get_hidden_features(session) and queries.has_payments(session)


def list_duties() -> list[Duty]:
    return [
        Duty(
            "approver",
            "Attest",
            queries.select_confirmed_by_person,
            lambda _row: PanelLink("Attestanter", notifications.PATH),
            advice="Bekräftelsen är personlig. Efterträdaren måste bekräftas av en annan attestant.",
            is_task=False,
        )
    ]
