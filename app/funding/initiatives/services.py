"""What happens to initiatives: begun by a signed agreement, extended by a later one, ended."""

from collections.abc import Sequence
from dataclasses import asdict, replace
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy import ColumnElement
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.services import cases as register_cases
from app.funding.agreements import exchange as agreement_exchange
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.agreements.domain.terms import SignedAgreement
from app.funding.agreements.queries.drafts import check_not_below_paid
from app.funding.applications import queries as applications
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import GRANTED, INHERITING, InitiativeDirection
from app.funding.initiatives import domain, queries
from app.funding.initiatives.domain import InitiativeEvent, InitiativeFacts, InitiativeState
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.ledger.domain.activities import Activity, build_project_activity
from app.funding.ledger.queries import build_initiative_activity, sum_granted
from app.funding.payments.queries import debts, list_payments
from app.funding.reports.queries import schedules
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, counters, db

if TYPE_CHECKING:
    from app.funding.applications.models import Application

survey_links: QuestionHook[[Session, Initiative, Actor], Sequence[object]] = QuestionHook()
"""Answered by ``reporting.surveys`` with the initiative's open survey links that the reader may hand out."""

own_project_named: QuestionHook[[Session, Activity], int | None] = QuestionHook()
"""Answered by ``finance.activities``, which stores the project unless it has that name, with its ``activity_id``."""

own_project_renamed: Hook[[Session, Actor, Activity], None] = Hook()
"""Tells those who keep a copy of an own project's name."""

last_day_changed: Hook[[Session, Actor, Initiative], None] = Hook()
"""Tells that a grant has been ended early, or that this is taken back."""

reopened: Hook[[Session, Actor], None] = Hook()
"""Tells the budget, which gives a standing initiative nothing while it is ended."""

_CASE_HEADING = "Eget projekt: {}"

_record_audit = audit_log.Recorder("initiative")
_transition = audit_log.Transitioner(domain.INITIATIVE_MACHINE)


def on_agreement_signed(session: Session, actor: Actor, signed: SignedAgreement) -> None:
    """Create an initiative from a signed agreement, or extend the earlier one (rule AGR).

    Idempotent: an application that already has its initiative changes nothing.

    Raises:
        DomainError: ``agreement.no_initiative`` for an extension of something that has none;
            ``initiative.other_direction`` when it would change the direction (rule TYPE);
            ``change.paid_since`` (rule CHANGE).
    """
    application = applications.get_application(session, signed.application_id)
    if queries.find_initiative_for_application(session, application.id) is not None:
        return
    if application.kind in INHERITING and application.extends_id is not None:
        _extend_initiative(session, actor, application, signed)
    else:
        _create_initiative(session, actor, application, signed)


def _create_initiative(session: Session, actor: Actor, application: Application, signed: SignedAgreement) -> None:
    if (
        application.case_id is None
        or application.direction is None
        or application.starts_on is None
        or application.ends_on is None
    ):
        raise DomainError("initiative.incomplete")
    initiative = Initiative(
        application_id=application.id,
        case_id=application.case_id,
        agreement_id=signed.agreement_id,
        agreement_signed_on=signed.signed_on,
        name=application.name,
        owner=application.organisation,
        direction=application.direction,
        starts_on=application.starts_on,
        ends_on=application.ends_on,
        goals=_get_goals(session, application),
        state=InitiativeState.AGREED,
    )
    session.add(initiative)
    log_text = f"skapade insatsen: överenskommelsen undertecknades {signed.signed_on}"
    _record_audit(session, actor, initiative, "begun", log_text)


def _get_goals(session: Session, application: Application) -> list[Any]:
    return list(applications.get_answers(session, application.id).get("goals", {}).get("goals") or ())


def _extend_initiative(session: Session, actor: Actor, application: Application, signed: SignedAgreement) -> None:
    """Apply a signed extension or change to its initiative, which it may cancel.

    The initiative is locked, and gets the new period, goals and, from its first day, owner. Another
    direction or an amount below what is paid is refused.
    """
    initiative = _get_extended_initiative(session, application)
    if application.direction is not initiative.direction:
        raise DomainError("initiative.other_direction")
    session.refresh(initiative, with_for_update={"of": Initiative})  # no payment is approved meanwhile
    agreement = agreement_queries.find_agreement(session, application.id)
    for error in check_not_below_paid(session, agreement.application) if agreement else ():
        raise error
    ends_on = max(filter(None, (initiative.ends_on, application.ends_on)))
    if application.topic:  # A short change restates everything; the full form only adds.
        initiative.starts_on = application.starts_on or initiative.starts_on
        ends_on = application.ends_on or ends_on
    else:
        _adopt_contacts(session, actor, application)
    if application.topic is Topic.OWNER:
        application.awaits_takeover = True
        _hand_over_if_due(session, actor, initiative, application)
    granted = application.granted_ore or 0
    session.add(
        InitiativeExtension(
            initiative_id=initiative.id,
            application_id=application.id,
            agreement_id=signed.agreement_id,
            agreement_signed_on=signed.signed_on,
            ends_on=ends_on,
            granted_ore=granted,
            added_at=clock.now(),
        )
    )
    initiative.ends_on, initiative.goals = ends_on, _get_goals(session, application) or initiative.goals
    action_text = f"registrerade beslutet i {application.paragraph_label} om {application.kind_words.lower()}"
    totals_text = f"{format_kronor(sum_granted(session, initiative))} till och med {ends_on}"
    _record_audit(session, actor, initiative, "extended", f"{action_text}: {totals_text}")
    if application.topic is Topic.CANCEL:
        _apply_event(session, actor, initiative.id, InitiativeEvent.CANCEL, "ställde in insatsen")
    session.flush()
    session.expire(initiative, ["extensions"])


def _adopt_contacts(session: Session, actor: Actor, application: Application) -> None:
    """Make the address and the contacts that a signed full form states the grant's own."""
    holder = applications.get_application(session, application.people_id)
    for key, answers in applications.get_owner_answers(session, application.id).items():
        stated = {name: answer for name, answer in answers.items() if name != "name"}
        agreement_exchange.merge_answers(session, actor.name, holder, key, stated)


def _hand_over_if_due(session: Session, actor: Actor | None, initiative: Initiative, change: Application) -> None:
    if change.owner_from is None or change.owner_from <= clock.today():
        initiative.owner, change.awaits_takeover = change.organisation, False
        _record_audit(session, actor, initiative, "handed_over", f"gjorde {change.organisation} till insatsägare")


def hand_over_grants(session: Session) -> None:
    """Let each new owner take over on its first day: its people, its requests and its reports."""
    for change in applications.list_awaiting_takeover(session):
        _hand_over_if_due(session, None, _get_extended_initiative(session, change), change)


def _get_extended_initiative(session: Session, application: Application) -> Initiative:
    for earlier in applications.list_application_chain(session, application)[1:]:
        initiative = queries.find_initiative_for_application(session, earlier.id)
        if initiative is not None:
            return initiative
    raise DomainError("agreement.no_initiative")


def apply_revised_decision(session: Session, actor: Actor | None, initiative: Initiative, cause: str) -> None:
    """Log the grant after a revision; revoking the first one ends the initiative."""
    granted_ore = sum_granted(session, initiative)
    log_text = f"registrerade ett ändrat beslut ({cause}): {format_kronor(granted_ore)} är beviljat"
    _record_audit(session, actor, initiative, "revised", log_text)
    if initiative.first_application.outcome in GRANTED or initiative.state in domain.FINISHED_STATES:
        return
    is_running = initiative.state is InitiativeState.RUNNING
    event = InitiativeEvent.END if is_running else InitiativeEvent.CANCEL
    _apply_event(session, actor, initiative.id, event, "avslutade insatsen: medlen är återkallade")


def resume_after_revocation(session: Session, actor: Actor | None, initiative: Initiative) -> None:
    """Undo the end that a revocation gave. One that was ended early, or whose time is out, stays ended."""
    log_text = "återupptog insatsen: medlen är beviljade på nytt"
    if initiative.state is InitiativeState.CANCELLED:
        _apply_event(session, actor, initiative.id, InitiativeEvent.RESTORE, log_text)
    elif can_be_reopened(session, initiative) and not initiative.agreed_ends_on and clock.today() <= initiative.ends_on:
        _apply_event(session, actor, initiative.id, InitiativeEvent.REOPEN, log_text)


def create_registered_grant(session: Session, *, actor: Actor | None, grant: EarlierGrant, case_id: int) -> Initiative:
    """Create an initiative for a grant without an application; ended if its final report was due."""
    agreement = agreement_exchange.create_imported_grant(session, actor=actor, grant=grant, case_id=case_id)
    today = clock.today()
    state = InitiativeState.AGREED if today < grant.starts_on else InitiativeState.RUNNING
    initiative = Initiative(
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
    session.add(initiative)
    session.flush()
    return initiative


def import_initiative(session: Session, *, actor: Actor | None, grant: EarlierGrant, case_id: int) -> Initiative:
    initiative = create_registered_grant(session, actor=actor, grant=grant, case_id=case_id)
    # Logged on the case: if the import is undone, the initiative's id may be reused.
    log_text = f"importerade insatsen {grant.name}, {format_kronor(sum_granted(session, initiative))}"
    _record_audit(session, actor, db.require(initiative.case), "moved_in", log_text)
    return initiative


def delete_imported_initiative(session: Session, *, actor: Actor | None, initiative: Initiative) -> None:
    """Undo an initiative's import; the database refuses if anything references it."""
    if initiative.budgeted_from:
        raise DomainError("initiative.standing")
    application, log_text = (initiative.first_application, f"ångrade importen av insatsen {initiative.name}")
    _record_audit(session, actor, db.require(initiative.case), "moved_out", log_text)
    session.delete(initiative)
    session.flush()
    agreement_exchange.delete_imported_grant(session, application)


def can_be_described(session: Session, initiative: Initiative) -> bool:
    """Return whether the office may enter goals, and an imported initiative's direction (rule TYPE).

    It may until a report depends on them. For an imported initiative, an extension or a change does so too.
    """
    came_as_file = initiative.application is not None and initiative.application.is_received_file
    lacks_form = came_as_file or is_only_registered(session, initiative)
    return lacks_form and not schedules.has_begun_reporting(session, initiative)


def is_only_registered(session: Session, initiative: Initiative) -> bool:
    """Return whether it is a grant that no application in Klubba is about, not even a draft."""
    if not initiative.moved_in or initiative.extensions:
        return False
    application_ids = initiative.application_ids
    return not (
        agreement_queries.list_changes_under_way(session, application_ids)
        or agreement_queries.list_draft_changes(session, application_ids)
    )


def describe_grant(
    session: Session, *, actor: Actor, initiative_id: int, direction: InitiativeDirection, goals: list[Any]
) -> None:
    """Set a grant's goals and, if it is imported, its direction.

    Raises:
        DomainError: ``initiative.described``.
    """
    initiative = queries.get_initiative(session, initiative_id)
    if not can_be_described(session, initiative):
        raise DomainError("initiative.described")
    initiative.goals = goals
    if initiative.moved_in:
        initiative.direction = direction
        agreement_exchange.set_direction_and_goals(
            session, actor=actor, application=initiative.first_application, direction=direction, goals=goals
        )
    log_text = "angav insatsens inriktning och mål" if initiative.moved_in else "angav insatsens mål"
    _record_audit(session, actor, initiative, "described", log_text)


def create_own_project(session: Session, *, activity_id: int, name: str, direction: InitiativeDirection) -> None:
    """Make the initiative of a name that a budget or the books use, and that no grant has."""
    session.add(
        Initiative(
            activity_id=activity_id,
            name=name,
            owner="",
            direction=direction,
            starts_on=domain.NO_DAY,
            ends_on=domain.NO_DAY,
            goals=[],
            state=InitiativeState.RUNNING,
        )
    )
    session.flush()


def add_own_project(session: Session, *, actor: Actor, description: domain.OwnDescription) -> Initiative:
    """Create and describe an own project. If a budget or the books have only named it, that one is described.

    Raises:
        DomainError: ``initiative.name_taken``, ``initiative.period``.
    """
    _require_free_name(session, description.name, Initiative.case_id.is_not(None))
    activity_id = own_project_named(session, build_project_activity(description.name))
    project = db.require(queries.find_own_project(session, db.require(activity_id)))
    describe_own_project(session, actor=actor, initiative_id=project.id, description=description)
    return project


def suggest_own_direction(session: Session, *, activity_id: int, direction: InitiativeDirection) -> None:
    """Set an own project's direction, unless the office has said what it is."""
    initiative = queries.find_own_project(session, activity_id)
    if initiative and not initiative.is_described:
        initiative.direction = direction


def describe_own_project(
    session: Session, *, actor: Actor, initiative_id: int, description: domain.OwnDescription
) -> None:
    """Save what the office says of an own project, and open the case for its reports.

    Raises:
        DomainError: ``initiative.name_taken``, ``initiative.period``, or ``initiative.reported`` and
            ``initiative.reported_to`` for a change to what its reports rest on (rule TYPE).
    """
    initiative = queries.get_initiative(session, initiative_id)
    if not initiative.is_own:
        raise NotFound
    if description.ends_on < description.starts_on:
        raise DomainError("initiative.period", field="ends_on")
    schedule = schedules.get_schedule(session, initiative)
    for name in ("direction", "starts_on", "first_report_year") if schedule.rows else ():
        if getattr(description, name) != getattr(initiative, name):
            raise DomainError("initiative.reported", field=name)
    for row in reversed(schedule.rows.values()):
        if row.versions and description.ends_on < row.ends_on:
            raise DomainError("initiative.reported_to", field="ends_on", day=row.ends_on)
    if description.name != initiative.name:
        _rename_own_project(session, actor, initiative, description.name)
    if not initiative.is_described:
        heading = _CASE_HEADING.format(initiative.name)
        initiative.case = register_cases.open_case(
            session, actor=actor, heading=heading, responsible_id=actor.person_id
        )
    initiative.owner = organisation.get_association(session).name
    initiative.direction, initiative.first_report_year = description.direction, description.first_report_year
    initiative.starts_on, initiative.ends_on = description.starts_on, description.ends_on
    initiative.own_answers, initiative.goals = asdict(description.answers), list(description.goals)
    _record_audit(session, actor, initiative, "described", "beskrev projektet")
    session.flush()


def _require_free_name(session: Session, name: str, among: ColumnElement[bool]) -> None:
    counters.lock(session, "activities")
    for other in queries.list_with_extensions(session, among):
        if build_initiative_activity(other).is_called(name):
            raise DomainError("initiative.name_taken", field="name", name=other.name)


def _rename_own_project(session: Session, actor: Actor, project: Initiative, name: str) -> None:
    """Rename a project and, unless the office has reworded it, its case. Budgets tell rows apart by name."""
    _require_free_name(session, name, Initiative.id != project.id)
    if project.case:
        headings = (_CASE_HEADING.format(project.name), _CASE_HEADING.format(name))
        register_cases.follow_source(session, actor, project.case, heading=headings)
    log_text = f"bytte namn på projektet från {project.name} till {name}"
    project.name, project.former_names = name, list(dict.fromkeys([*project.former_names, project.name]))
    _record_audit(session, actor, project, "renamed", log_text)
    session.flush()
    own_project_renamed(session, actor, build_initiative_activity(project))


def start_initiative(session: Session, *, actor: Actor, initiative_id: int) -> Initiative:
    """Start an initiative from its first day on, unless being cancelled (rule AGR).

    Raises:
        DomainError: if its state does not allow it.
    """
    return _apply_event(session, actor, initiative_id, InitiativeEvent.START, "startade insatsen")


def end_initiative(session: Session, *, actor: Actor, initiative_id: int, last_day: date | None = None) -> Initiative:
    """End a running initiative. Before its agreed last day, ``last_day`` says when it really ended.

    An early end stops money, and so does not wait for a debt to be claimed or waived.

    Raises:
        DomainError: ``initiative.last_day``, or if its state does not allow it.
    """
    initiative = _lock_initiative(session, initiative_id)
    facts = load_initiative_facts(session, initiative)
    if not is_before_last_day(initiative):
        facts = replace(facts, has_unclaimed_debt=debts.sum_unclaimed(session, initiative) != 0)
        _transition(session, actor, initiative, InitiativeEvent.END, "avslutade insatsen", facts)
        return initiative
    if last_day is None or not initiative.starts_on <= last_day <= facts.today:
        raise DomainError("initiative.last_day", field="last_day", first=initiative.starts_on)
    log_text = f"avslutade insatsen i förtid, med {last_day} som sista dag"
    _transition(session, actor, initiative, InitiativeEvent.END, log_text, facts)
    initiative.agreed_ends_on = initiative.ends_on
    initiative.ends_on = last_day
    last_day_changed(session, actor, initiative)
    return initiative


def list_ending_warnings(session: Session, initiative: Initiative) -> list[str]:
    """List the payments that an early end cannot stop, and the reports that it may contradict."""
    warnings = [
        f"Rekvisition {payment.request.number} på {format_kronor(payment.ore)} står på utbetalningslista "
        f"{payment.listed.number}. Kontakta den som betalar listan, om betalningen ska stoppas."
        for payment in list_payments(session, initiative)
        if payment.request and payment.listed and not (payment.paid_on or payment.struck_on)
    ]
    schedule = schedules.get_schedule(session, initiative)
    if reported_to := max((schedule.rows[number].ends_on for number in schedule.accepted), default=None):
        warnings.append(
            f"Godkända rapporter gäller tiden till och med {reported_to}. Anger du en tidigare sista dag "
            "behöver du kontrollera att slutrapporten inte har kostnader för tiden efter den."
        )
    return warnings


def is_before_last_day(initiative: Initiative) -> bool:
    return clock.today() < initiative.ends_on


def reopen_initiative(session: Session, *, actor: Actor, initiative_id: int) -> Initiative:
    """Take an ending back, until the settlement. The agreement's last day applies again.

    Raises:
        DomainError: if its state does not allow it.
    """
    initiative = _lock_initiative(session, initiative_id)
    facts = _load_reopening_facts(session, initiative)
    _transition(session, actor, initiative, InitiativeEvent.REOPEN, "ångrade avslutet", facts)
    if initiative.agreed_ends_on:
        initiative.ends_on = initiative.agreed_ends_on
        initiative.agreed_ends_on = None
        last_day_changed(session, actor, initiative)
    reopened(session, actor)
    return initiative


def can_be_reopened(session: Session, initiative: Initiative) -> bool:
    if initiative.state is not InitiativeState.ENDED:
        return False
    facts = _load_reopening_facts(session, initiative)
    return not domain.INITIATIVE_MACHINE.blocking_reasons(initiative.state, InitiativeEvent.REOPEN, facts)


def _load_reopening_facts(session: Session, initiative: Initiative) -> InitiativeFacts:
    return InitiativeFacts(
        agreement_signed=True,
        starts_on=initiative.starts_on,
        today=clock.today(),
        is_settled=debts.is_settled(session, initiative),
        is_revoked=initiative.first_application.outcome not in GRANTED,
    )


def _lock_initiative(session: Session, initiative_id: int) -> Initiative:
    """Load an initiative so that no payment is approved and nothing is settled meanwhile."""
    initiative = queries.get_initiative(session, initiative_id)
    session.flush()
    session.refresh(initiative, with_for_update={"of": Initiative})
    return initiative


def _apply_event(
    session: Session, actor: Actor | None, initiative_id: int, event: InitiativeEvent, log_text: str
) -> Initiative:
    initiative = queries.get_initiative(session, initiative_id)
    _transition(session, actor, initiative, event, log_text, load_initiative_facts(session, initiative))
    return initiative


def load_initiative_facts(session: Session, initiative: Initiative) -> InitiativeFacts:
    """Load the facts that the initiative's state machine guards check (rule AGR)."""
    changes = agreement_queries.list_changes_under_way(session, initiative.application_ids)
    return InitiativeFacts(
        agreement_signed=initiative.grant.signed_on <= clock.today(),
        starts_on=initiative.starts_on,
        today=clock.today(),
        being_changed=bool(changes),
        being_cancelled=any(change.topic is Topic.CANCEL for change in changes),
    )


def set_following_group(session: Session, *, actor: Actor, initiative: Initiative, body_id: int) -> None:
    """Let a group read the initiative's approved reports; with 0, no group."""
    group = initiative.following_body = organisation.get_body(session, body_id) if body_id else None
    _record_audit(
        session, actor, initiative, "followed", f"angav att {group.name if group else 'ingen grupp'} följer insatsen"
    )
