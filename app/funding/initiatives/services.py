"""What happens to initiatives: begun by a signed agreement, extended by a later one, ended."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.funding.agreements import exchange as agreement_exchange
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreement_services
from app.funding.agreements.domain import SignedAgreement
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.applications import queries as applications
from app.funding.applications.domain import GRANTED, INHERITING, InitiativeDirection
from app.funding.applications.domain.changes import Topic
from app.funding.initiatives import domain, queries
from app.funding.initiatives.domain import (
    InitiativeEvent,
    InitiativeFacts,
    InitiativePanel,
    InitiativeState,
)
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.ledger.queries import total_granted
from app.funding.reports import queries as report_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log

if TYPE_CHECKING:
    from app.funding.applications.models import Application

initiative_panels: Hook[[Session, Initiative, Actor], InitiativePanel | None] = Hook()
"""Answers with a part of an initiative's page, which its owner reads too, for this reader."""


_note = audit_log.Recorder("initiative")
_advance = audit_log.Transitioner(domain.INITIATIVE_MACHINE)


def begin_or_extend(session: Session, actor: Actor, signed: SignedAgreement) -> None:
    """Create an initiative from a signed agreement, or extend the earlier one (rule AGR).

    Idempotent: an application that already has its initiative changes nothing.

    Raises:
        DomainError: ``agreement.no_initiative`` for an extension of something that has none;
            ``initiative.other_direction`` when it would change the direction (rule TYPE);
            ``change.paid`` (rule CHANGE).
    """
    application = applications.application(session, signed.application_id)
    if queries.initiative_of(session, application.id) is not None:
        return
    if application.kind in INHERITING and application.extends_id is not None:
        _extend(session, actor, application, signed)
    else:
        _begin(session, actor, application, signed)


def _begin(
    session: Session, actor: Actor, application: Application, signed: SignedAgreement
) -> None:
    if (
        application.case_id is None
        or application.direction is None
        or application.starts_on is None
        or application.ends_on is None
    ):
        raise DomainError("initiative.incomplete")
    made = Initiative(
        application_id=application.id,
        case_id=application.case_id,
        agreement_id=signed.agreement_id,
        agreement_signed_on=signed.signed_on,
        name=application.name,
        owner=application.organisation,
        direction=application.direction,
        starts_on=application.starts_on,
        ends_on=application.ends_on,
        goals=_goals(session, application),
        state=InitiativeState.AGREED,
    )
    session.add(made)
    did = f"skapade insatsen: överenskommelsen undertecknades {signed.signed_on}"
    _note(session, actor, made, "begun", did)


def _goals(session: Session, application: Application) -> list[Any]:
    return list(applications.answers(session, application.id).get("goals", {}).get("goals") or ())


def _extend(
    session: Session, actor: Actor, application: Application, signed: SignedAgreement
) -> None:
    found = _extended(session, application)
    if application.direction is not found.direction:
        raise DomainError("initiative.other_direction")
    session.refresh(found, with_for_update=True)  # no payment is approved meanwhile
    agreement = agreement_queries.agreement(session, application.id)
    for fault in agreement_services.overdrawn(session, agreement) if agreement else ():
        raise fault
    ends_on = max(filter(None, (found.ends_on, application.ends_on)))
    if application.topic:  # A short change restates everything; the full form only adds.
        found.owner = application.organisation
        found.starts_on = application.starts_on or found.starts_on
        ends_on = application.ends_on or ends_on
    granted = application.granted_ore or 0
    session.add(
        InitiativeExtension(
            initiative_id=found.id,
            application_id=application.id,
            agreement_id=signed.agreement_id,
            agreement_signed_on=signed.signed_on,
            ends_on=ends_on,
            granted_ore=granted,
            added_at=clock.now(),
        )
    )
    found.ends_on, found.goals = ends_on, _goals(session, application)
    did = (
        f"registrerade beslutet i {application.paragraph_label} om {application.kind_words.lower()}"
    )
    now = f"{format_kronor(total_granted(session, found))} till och med {ends_on}"
    _note(session, actor, found, "extended", f"{did}: {now}")
    if application.topic is Topic.CANCEL:
        _step(session, actor, found.id, InitiativeEvent.CANCEL, "ställde in insatsen")
    session.flush()
    session.expire(found, ["extensions"])


def _extended(session: Session, application: Application) -> Initiative:
    for one in applications.chain(session, application)[1:]:
        found = queries.initiative_of(session, one.id)
        if found is not None:
            return found
    raise DomainError("agreement.no_initiative")


def follow_revision(
    session: Session, actor: Actor | None, initiative: Initiative, cause: str
) -> None:
    """Log the grant after a revision; revoking the first one ends the initiative."""
    granted_ore = total_granted(session, initiative)
    sentence = f"registrerade ett ändrat beslut ({cause}): {format_kronor(granted_ore)} är beviljat"
    _note(session, actor, initiative, "revised", sentence)
    if initiative.application.outcome in GRANTED or initiative.state in domain.OVER:
        return
    is_running = initiative.state is InitiativeState.RUNNING
    event = InitiativeEvent.END if is_running else InitiativeEvent.CANCEL
    _step(session, actor, initiative.id, event, "avslutade insatsen: medlen är återkallade")


def move_in(
    session: Session, *, actor: Actor | None, grant: EarlierGrant, case_id: int
) -> Initiative:
    """Create an initiative for an imported grant; ended if its final report was due."""
    agreement = agreement_exchange.carry(session, actor=actor, grant=grant, case_id=case_id)
    today = clock.today()
    state = InitiativeState.AGREED if today < grant.starts_on else InitiativeState.RUNNING
    made = Initiative(
        moved_in=True,
        application_id=agreement.application_id,
        case_id=case_id,
        agreement_id=agreement.id,
        agreement_signed_on=grant.paid_from,
        name=grant.name,
        owner=grant.owner,
        direction=grant.direction,
        starts_on=grant.starts_on,
        ends_on=grant.ends_on,
        goals=[],
        payments_missing=True if grant.starts_on <= today else None,
        state=InitiativeState.ENDED if grant.terms.reports[-1].due_on < today else state,
    )
    session.add(made)
    session.flush()
    # Logged on the case: if the import is undone, the initiative's id may be reused.
    sentence = f"importerade insatsen {grant.name}, {format_kronor(total_granted(session, made))}"
    _note(session, actor, made.case, "moved_in", sentence)
    return made


def move_out(session: Session, *, actor: Actor | None, found: Initiative) -> None:
    """Undo an initiative's import; the database refuses if anything references it."""
    carrier, sentence = found.application, f"ångrade importen av insatsen {found.name}"
    _note(session, actor, found.case, "moved_out", sentence)
    session.delete(found)
    session.flush()
    agreement_exchange.drop(session, carrier)


def can_be_described(session: Session, found: Initiative) -> bool:
    """Return whether an imported initiative's direction and goals may change (rule TYPE).

    They may until a report, an extension or a change depends on them.
    """
    if not found.moved_in or found.extensions or report_queries.has_begun_reporting(session, found):
        return False
    own = [found.application_id]
    return not (
        agreement_queries.list_changes_under_way(session, own)
        or agreement_queries.list_draft_changes(session, own)
    )


def describe(
    session: Session,
    *,
    actor: Actor,
    initiative_id: int,
    direction: InitiativeDirection,
    goals: list[Any],
) -> None:
    """Set an imported initiative's direction and goals.

    Raises:
        DomainError: ``initiative.described``.
    """
    found = queries.initiative(session, initiative_id)
    if not can_be_described(session, found):
        raise DomainError("initiative.described")
    found.direction, found.goals = direction, goals
    agreement_exchange.describe(
        session, actor=actor, carrier=found.application, direction=direction, goals=goals
    )
    sentence = "angav insatsens inriktning och mål"
    _note(session, actor, found, "described", sentence)


def start(session: Session, *, actor: Actor, initiative_id: int) -> Initiative:
    """Start an initiative on its first day or later (rule AGR).

    Raises:
        DomainError: what the machine says no to.
    """
    return _step(session, actor, initiative_id, InitiativeEvent.START, "startade insatsen")


def end(session: Session, *, actor: Actor, initiative_id: int) -> Initiative:
    """End a running initiative.

    Raises:
        DomainError: when it is not running.
    """
    return _step(session, actor, initiative_id, InitiativeEvent.END, "avslutade insatsen")


def _step(
    session: Session, actor: Actor | None, initiative_id: int, event: InitiativeEvent, sentence: str
) -> Initiative:
    found = queries.initiative(session, initiative_id)
    _advance(session, actor, found, event, sentence, facts(session, found))
    return found


def facts(session: Session, found: Initiative) -> InitiativeFacts:
    """Load the facts that the initiative's state machine guards check (rule AGR)."""
    changes = agreement_queries.list_changes_under_way(session, queries.application_ids(found))
    return InitiativeFacts(
        agreement_signed=found.agreement_signed_on <= clock.today(),
        starts_on=found.starts_on,
        today=clock.today(),
        being_changed=bool(changes),
        being_cancelled=any(one.topic is Topic.CANCEL for one in changes),
    )
