"""Replacing a decision that is in effect, so that everything built on it follows."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.decisions.matters.queries.appeals import is_record_annulled
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreement_services
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.exchange import merge_answers
from app.funding.agreements.queries import in_force
from app.funding.applications import queries as application_queries
from app.funding.applications import services as application_services
from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.grant_changes import Line
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applying.services.corrections import correct_applied_amounts, following_names
from app.funding.initiatives import queries as initiative_queries
from app.funding.initiatives import services as initiative_services
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import queries as payment_queries
from app.funding.payments.domain.requests import WITH_ASSOCIATION, RequestState
from app.funding.payments.queries import debts
from app.funding.payments.services import revisions
from app.funding.payments.services.waivers import lower_groundless_waivers
from app.funding.reports.queries.schedules import has_begun_reporting
from app.funding.rulings import queries
from app.funding.rulings.domain.clauses import summarize_ruling
from app.funding.rulings.domain.ruling import GRANTING, OUTCOMES, Ruling, Stage, correct_lines, get_full_amounts
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.funding.rulings.services.proposals import build_grant_lines
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

if TYPE_CHECKING:
    from app.funding.agreements.models import Agreement
    from app.funding.initiatives.models import Initiative

_POSTPONED_STATES = frozenset({ApplicationState.REGISTERED, ApplicationState.READY_FOR_BOARD})


def check_revision(session: Session, application: Application, ruling: Ruling) -> None:
    """Refuse a ruling that cannot safely replace the latest decision in effect. Read-only.

    Other conditions, reasons or another § are never refused for a decision that was made here.

    Raises:
        DomainError: with a message that says what to do instead.
    """
    if application.moved_in:
        raise DomainError("revision.moved_in")
    current, _ = queries.get_decision_with_paragraph(session, application.id)
    if current.kind not in OUTCOMES:
        if ruling.kind in OUTCOMES:
            _check_still_postponed(session, application)
        return
    _check_applicant_and_start(session, application, ruling)
    is_revoked = current.kind in GRANTING and ruling.kind not in GRANTING
    if _find_signed_agreement(session, application):
        _check_signed(session, application, current, ruling)
    elif _revives(application, current, ruling):
        _check_change_is_current(session, application)
    if is_revoked or _get_amounts(current) != _resolve_amounts(session, application, ruling):
        _check_later_changes(session, application, is_revoked=is_revoked)


def revise_decision(
    session: Session,
    actor: Actor | None,
    application: Application,
    ruling: Ruling,
    paragraph: RecordedDecision,
    *,
    clauses: Sequence[str],
    cause: str,
) -> ApplicationDecision:
    """Replace the decision in effect, and adjust agreement, initiative and payments.

    ``paragraph`` now carries ``ruling``, and ``clauses`` are its att-satser after any rättelse.
    ``cause`` is shown to the applicant and the public: "Rättelse 1 av § 5". The old decision keeps
    its letter, and a new letter is due.

    Raises:
        DomainError: see :func:`check_revision`.
    """
    if not cause:
        raise ValueError("A revision needs a cause")
    session.flush()
    application = application_queries.get_application_for_update(session, application.id)
    initiative = _find_initiative(session, application)
    if initiative:
        payment_queries.lock_initiative(session, initiative)
    check_revision(session, application, ruling)
    if initiative:
        lower_groundless_waivers(session, initiative)

    account_before = payment_queries.get_account(session, initiative) if initiative else None
    signed_agreement = _find_signed_agreement(session, application)
    previous, _ = queries.get_decision_with_paragraph(session, application.id)
    decision = _build_row(session, application, ruling, previous.round, Stage.DECISION)
    decision.written_by = actor.name if actor else audit_log.SYSTEM_NAME
    decision.record_id, decision.meeting_on = paragraph.record_id, paragraph.meeting_on
    decision.clauses, decision.cause = list(clauses), cause
    if ruling.kind in GRANTING and application.form.change:
        # The application has taken over the previous end, so a ruling without one keeps that end.
        decision.ends_on = ruling.ends_on or previous.ends_on
    has_same_terms = _get_terms(previous) == _get_terms(decision)
    with agreement_services.following_revision(session, actor, application, only_citation_changes=has_same_terms):
        _supersede(session, previous, is_signed=signed_agreement is not None)
        session.add(decision)
        session.flush()
        log_text = f"registrerade ett ändrat beslut ({cause}): {summarize_ruling(ruling).lower()}"
        application_services.record_audit(
            session, actor, application, "decision_revised", log_text, clauses=list(clauses)
        )
        _update_application(session, actor, decision, paragraph, is_signed=signed_agreement is not None)
        _update_applicant_and_start(session, actor, decision, initiative)
        if decision.applied:
            correct_applied_amounts(session, actor, application, decision.applied)
    _update_next_round(session, decision)
    if initiative and signed_agreement:
        cuts = _get_agreed_amounts(session, application)
        cuts.subtract(_get_amounts(decision))
        revisions.cut_agreement(session, actor, initiative, signed_agreement, +cuts)
        initiative_services.apply_revised_decision(session, actor, initiative, cause)
        if previous.kind not in GRANTING and ruling.kind in GRANTING and application.extends_id is None:
            initiative_services.resume_after_revocation(session, actor, initiative)
    if initiative and account_before:
        revisions.adjust_money_after_revision(session, actor, initiative, before=account_before, cause=cause)
    session.flush()
    return decision


def _find_signed_agreement(session: Session, application: Application) -> Agreement | None:
    agreement = agreement_queries.find_agreement(session, application.id)
    return agreement if agreement and agreement.state is AgreementState.SIGNED else None


def _find_initiative(session: Session, application: Application) -> Initiative | None:
    """Return the initiative that an application belongs to, or would change once it is signed."""
    for chained_application in application_queries.list_application_chain(session, application):
        if initiative := initiative_queries.find_initiative_for_application(session, chained_application.id):
            return initiative
    return None


def _get_amounts(decision: ApplicationDecision) -> Counter[Line]:
    amounts: Counter[Line] = Counter()
    for line in decision.lines:
        amounts[line.text, line.year] += line.ore
    return amounts


def _get_agreed_amounts(session: Session, application: Application) -> Counter[Line]:
    agreed = queries.find_agreed_decision(session, application.id)
    return _get_amounts(agreed) if agreed else Counter()


def _resolve_amounts(session: Session, application: Application, ruling: Ruling) -> Counter[Line]:
    return _get_amounts(ApplicationDecision(lines=build_grant_lines(session, application, ruling)))


def _get_terms(decision: ApplicationDecision) -> Ruling:
    """Return all that an agreement takes from a decision, except the § that it cites."""
    return replace(queries.read_ruling(decision), reasons="", applied={})


def _check_still_postponed(session: Session, application: Application) -> None:
    """Raise if a tabled or referred application has moved on or awaits a completion."""
    awaits_completion = application_queries.find_open_completion_request(session, application.id) is not None
    if application.state not in _POSTPONED_STATES or awaits_completion:
        raise DomainError("revision.moved_on")


def _check_applicant_and_start(session: Session, application: Application, ruling: Ruling) -> None:
    """Raise if a new applicant or start does not fit the ruling, or what has been built on the old one."""
    new_start = ruling.starts_on if ruling.starts_on != application.starts_on else None
    has_new_applicant = ruling.organisation not in {"", application.organisation}
    if new_start or has_new_applicant:
        _check_later_changes(session, application, is_revoked=True)  # any change has inherited them
    initiative = _find_initiative(session, application)
    for request in payment_queries.list_requests(session, initiative) if initiative and has_new_applicant else ():
        if request.state in {*WITH_ASSOCIATION, RequestState.APPROVED} and request.payee == application.organisation:
            raise DomainError(
                "revision.request_waits", field="organisation", number=request.number, payee=request.payee
            )
    if new_start is None:
        return
    ends_on = ruling.ends_on or queries.find_applied_end(application) or new_start
    if new_start > (last := min([ends_on, *(date(year, 12, 31) for year in ruling.by_year)])):
        raise DomainError("revision.start_too_late", field="starts_on", last=last)
    if initiative and (new_start > initiative.ends_on or has_begun_reporting(session, initiative)):
        raise DomainError("revision.start_reported", field="starts_on")


def _update_applicant_and_start(
    session: Session, actor: Actor | None, decision: ApplicationDecision, initiative: Initiative | None
) -> None:
    """Give the application, and what is built on it, the applicant and the start that a revision states."""
    application = decision.application
    if decision.organisation:
        with following_names(session, actor, application):
            application.organisation = decision.organisation
            merge_answers(session, decision.written_by, application, "organisation", {"name": decision.organisation})
    if decision.starts_on:
        application.starts_on = decision.starts_on
        merge_answers(session, decision.written_by, application, "initiative", {"starts_on": str(decision.starts_on)})
        if initiative:
            initiative.starts_on = decision.starts_on


def _check_signed(session: Session, application: Application, current: ApplicationDecision, ruling: Ruling) -> None:
    """Raise unless the ruling keeps or lowers a signed agreement's amounts, and no more.

    Paying less is all that one party can do alone to a signed agreement.
    """
    if ruling.kind not in OUTCOMES:
        raise DomainError("revision.signed_postponed")
    is_granted = ruling.kind in GRANTING
    if is_granted and current.kind not in GRANTING and application.extends_id is None:
        _check_revocation_is_annulled(session, application)
    if is_granted and not application.form.change:
        ends_on = ruling.ends_on or queries.find_applied_end(application)
        if ends_on != application.ends_on:
            raise DomainError("revision.period_agreed", field="ends_on", day=application.ends_on)
    if is_granted:
        alters_initiative = ruling.ends_on not in {None, application.ends_on}
    else:
        alters_initiative = _changes_more_than_money(session, application)
    if alters_initiative:
        raise DomainError("revision.change_carried_out")
    increases = _resolve_amounts(session, application, ruling)
    increases.subtract(_get_agreed_amounts(session, application))
    for text, year in +increases:
        raise DomainError("revision.above_agreement", text=text, year=year)


def _check_revocation_is_annulled(session: Session, application: Application) -> None:
    """A revoked grant comes back only after a court has annulled the revocation, and before the settlement."""
    initiative = _find_initiative(session, application)
    is_settled = initiative is not None and debts.is_settled(session, initiative)
    record_id = application.decision_record_id
    if is_settled or record_id is None or not is_record_annulled(session, record_id):
        raise DomainError("revision.revoked")


def _changes_more_than_money(session: Session, application: Application) -> bool:
    """Return whether a change or extension also altered the owner or the period."""
    if change := application.form.change:
        after = queries.get_grant_after_change(session, application, change)
        return replace(after, lines=()) != replace(change.before, lines=())
    earlier = application.extends
    if earlier is None:
        return False
    initiative = initiative_queries.find_initiative_for_application(session, application.id)
    grants = grant_queries.list_grants(session, initiative) if initiative else []
    ends = [grant.ends_on for grant in grants if grant.application.id < application.id]
    return application.ends_on != (ends[-1] if ends else earlier.ends_on)


def _revives(application: Application, current: ApplicationDecision, ruling: Ruling) -> bool:
    """Return whether a ruling would reopen a rejected or declined application."""
    if ruling.kind is DecisionKind.REJECT:
        return False
    if application.declined_on:
        return ruling.kind not in GRANTING
    return current.kind is DecisionKind.REJECT


def _check_change_is_current(session: Session, application: Application) -> None:
    """Raise if the initiative cannot be changed, or has changed since this was begun."""
    if application.extends is None:
        return
    current = in_force.find_in_force_in_chain(session, application)
    if obstacle := in_force.check_change_allowed(session, application.extends, current):
        raise obstacle
    change = application.form.change
    if change and current:
        before = change.before.plus(current.moved_since(change))
        same_terms = replace(before, lines=()) == replace(current.grant, lines=())
        if not same_terms or grant_changes.compute_difference(before, current.grant):
            raise DomainError("revision.changed_since")


def _check_later_changes(session: Session, application: Application, *, is_revoked: bool) -> None:
    """Refuse new amounts under a later restating change, and revoking under any change."""
    initiative = initiative_queries.find_initiative_for_application(session, application.id)
    ids = initiative.application_ids if initiative else [application.id]
    for later_id in ids[ids.index(application.id) + 1 :]:
        if is_revoked or application_queries.get_application(session, later_id).topic:
            raise DomainError("revision.changed_since")
    for change in agreement_queries.list_changes_under_way(session, ids):
        if is_revoked or change.topic:
            raise DomainError("revision.change_under_way", number=change.case_number)


def _supersede(session: Session, decision: ApplicationDecision, *, is_signed: bool) -> None:
    """Mark a decision as superseded, noting its § and whether it was signed for."""
    agreed = queries.find_agreed_decision(session, decision.application_id)
    decision.signed_for = is_signed and agreed is decision
    decision.stage = Stage.SUPERSEDED
    decision.former_record_id, decision.record_id = decision.record_id, None
    session.flush()  # frees the round for its new decision


def _build_row(
    session: Session, application: Application, ruling: Ruling, round_number: int, stage: Stage
) -> ApplicationDecision:
    return ApplicationDecision(
        application_id=application.id,
        round=round_number,
        stage=stage,
        kind=ruling.kind,
        conditions="\n".join(ruling.conditions),
        reasons=ruling.reasons,
        refer_to=ruling.refer_to,
        table_to=ruling.table_to,
        ends_on=ruling.ends_on,
        organisation=ruling.organisation,
        starts_on=ruling.starts_on,
        applied={str(year): ore for year, ore in ruling.applied.items()} or None,
        written_at=clock.now(),
        lines=build_grant_lines(session, application, ruling),
    )


def _update_application(
    session: Session,
    actor: Actor | None,
    decision: ApplicationDecision,
    paragraph: RecordedDecision,
    *,
    is_signed: bool,
) -> None:
    """Set the application's outcome, amount and state from a revised decision."""
    application = decision.application
    was_decided, is_decided = application.outcome is not None, decision.kind in OUTCOMES
    if not (was_decided or is_decided):
        return  # it waits for the board, as it did before

    def advance(event: ApplicationEvent, log_text: str) -> None:
        facts = {"paragraph_attested": True, "completion_open": False}
        application_services.advance_application(session, actor, application, event, log_text, reason="", **facts)

    if not is_signed:
        _restore_applied_end(session, application, is_granted=decision.kind in GRANTING)
    if decision.kind not in GRANTING:
        for superseded in queries.list_rulings(session, application.id):
            if superseded.stage is Stage.SUPERSEDED:
                superseded.declined_on = superseded.declined_on or application.declined_on
        application.declined_on = None  # there is no grant left to decline
    if application.state is ApplicationState.CLOSED and not (is_signed or application.declined_on):
        advance(ApplicationEvent.REVISE, "öppnade ärendet igen eftersom beslutet är ändrat")

    ruling = queries.read_ruling(decision)
    lines = correct_lines(queries.list_applied_lines(session, application.id), ruling.applied)
    with session.no_autoflush:  # state, outcome and amounts reach the database together
        application.applied_ore = sum(get_full_amounts(lines).values()) if ruling.applied else application.applied_ore
        application.outcome = OUTCOMES.get(decision.kind)
        application.granted_ore = ruling.total if is_decided else None
        application.paragraph_label = paragraph.paragraph_label if is_decided else ""
        application.decided_on = paragraph.meeting_on if is_decided else None
        application.decision_record_id = paragraph.record_id if is_decided else None
        application.ends_on = decision.ends_on or application.ends_on
        if not is_decided:
            advance(ApplicationEvent(decision.kind), "registrerade att ärendet ska tas upp igen")
        elif not was_decided:
            advance(ApplicationEvent.REVISE, "registrerade att ärendet är avgjort")


def _restore_applied_end(session: Session, application: Application, *, is_granted: bool) -> None:
    """Undo the end that the replaced ruling gave. A change that is still granted keeps it."""
    change = application.form.change
    if change is None:
        application.ends_on = queries.find_applied_end(application)
    elif not is_granted:
        answers = application_queries.get_effective_answers(session, application.id)
        application.ends_on = grant_changes.compute_requested_grant(change, answers).ends_on


def _update_next_round(session: Session, decision: ApplicationDecision) -> None:
    """Drop the round that an undone postponement began; give a tabled case its proposal again."""
    rows = queries.list_rulings(session, decision.application_id)
    later_rows = [row for row in rows if row.round > decision.round]
    if decision.kind in OUTCOMES:
        for row in later_rows:
            session.delete(row)
        return
    proposal = queries.find_ruling_row(session, decision.application_id, Stage.PROPOSAL, decision.round)
    if decision.kind is DecisionKind.TABLE and proposal and not later_rows:
        proposed = queries.read_ruling(proposal)
        copy = _build_row(session, decision.application, proposed, decision.round + 1, Stage.PROPOSAL)
        copy.written_at, copy.written_by = proposal.written_at, proposal.written_by
        session.add(copy)
