"""A change of a grant, or a new grant, that nobody has applied for.

It is stored as an application without a file or a submission, and is decided like any other. The office either
proposes it to the board, or enters what a signed § has already decided in words, for a second person to confirm.
"""

from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.funding_cases import list_named_cases
from app.decisions.matters.queries import shared_paragraphs
from app.decisions.matters.services import late_rulings
from app.decisions.matters.services.matter import find_matter
from app.funding.applications import queries, services
from app.funding.applications.domain.call_form import serialize_form
from app.funding.applications.domain.grant_changes import Grant, compute_requested_grant
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState
from app.funding.applications.models import Application
from app.funding.applying.services import corrections, submissions
from app.funding.casework.domain import board_initiative as rules
from app.funding.casework.domain.registration import Destination, Registration, Routing, choose_topic
from app.funding.casework.queries.registration import is_decision_locked
from app.funding.casework.services import intake
from app.funding.casework.services.next_step import send_on
from app.funding.casework.services.registration import create_draft, save_answers
from app.funding.preparation.services.board import agenda
from app.funding.preparation.services.board.proposal_updates import refreshing_agendas
from app.funding.rulings.queries import list_applied_lines
from app.funding.rulings.queries.cases import list_earlier_entries, list_funding_cases
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db

if TYPE_CHECKING:
    from app.meetings.minutes.models import Paragraph


def propose(session: Session, *, actor: Actor, registration: Registration, routing: Routing) -> Application:
    """Open the case with a proposal to adopt the terms, and put it where ``next_step`` says."""
    application = create_draft(session, actor, registration)
    application.is_board_initiated = True
    _save_terms(session, actor, application, registration)
    submissions.open_case(session, actor, application, clock.today())
    log_text = "öppnade ärendet på styrelsens initiativ"
    services.advance_application(session, actor, application, ApplicationEvent.SUBMIT, log_text)
    intake.register_application(session, actor=actor, application_id=application.id)
    send_on(session, actor, application, routing)
    return application


def _save_terms(session: Session, actor: Actor, application: Application, registration: Registration) -> None:
    if change := application.form.change:  # other terms may make it another kind of change
        change = replace(change, topic=choose_topic(change.before, registration.answers))
        application.own_form, application.kind = serialize_form(replace(application.form, change=change)), change.kind
    elif not registration.answers["purpose"]["purposes"]:
        raise DomainError("board_initiative.no_purpose", field="purposes")
    save_answers(session, actor, application, registration)


def _lock_undecided(session: Session, application_id: int) -> Application:
    application = queries.get_application_for_update(session, application_id)
    if is_decision_locked(session, application):
        raise DomainError("board_initiative.locked")
    return application


def correct(session: Session, *, actor: Actor, application_id: int, registration: Registration) -> Application:
    """Replace the terms before they are decided or confirmed. The proposal, the agenda item and an open § follow."""
    application = _lock_undecided(session, application_id)
    with refreshing_agendas(session, actor, application), corrections.following_names(session, actor, application):
        _save_terms(session, actor, application, registration)
    services.record_audit(session, actor, application, "corrected", "rättade uppgifterna")
    return application


def carry_out(
    session: Session,
    *,
    actor: Actor,
    registration: Registration,
    paragraph: Paragraph,
    positions: list[int],
    application_id: int | None,
) -> Application:
    """State that some att-satser of a signed § decide these terms. ``application_id`` corrects an unconfirmed case."""
    if not positions:
        raise DomainError("board_initiative.no_clause", field="clause_positions")
    typed = shared_paragraphs.map_typed_clauses(paragraph, shared_paragraphs.list_corrections(session, paragraph.id))
    clauses = [typed[position] for position in positions]
    rules.require_real_days(clauses)
    if application_id:
        application = correct(session, actor=actor, application_id=application_id, registration=registration)
    else:
        application = propose(session, actor=actor, registration=registration, routing=Routing(Destination.AGENDA))
    case_id = queries.get_case_id(application)
    record_id = late_rulings.share_paragraph(
        session, actor=actor, case_id=case_id, paragraph=paragraph, positions=positions
    )
    matter, signed = late_rulings.load_signed(session, case_id, record_id)
    before, after = _compute_terms(session, application)
    if earlier := list_earlier_entries(session, application):
        link, last = earlier[-1]  # a second entry may correct its day, but its money only after a rättelse
        if not application.extends_id or (
            after.amounts != before.amounts and not shared_paragraphs.is_outdated(session, link)
        ):
            raise DomainError("board_initiative.carried_out", field="clause_positions", number=last.case_number)
        before, _ = _compute_terms(session, earlier[0][1])  # the words count from the grant as it was then
    _require_named_terms(session, application.name, clauses, (before, after), signed.meeting_on)
    matter.on_placed(actor, signed.meeting_on)
    ruling = matter.find_proposed_ruling()
    late_rulings.state_ruling(session, actor=actor, case_id=case_id, record_id=record_id, ruling=ruling)
    return application


def _require_named_terms(
    session: Session, name: str, clauses: list[str], terms: tuple[Grant, Grant], decided_on: date
) -> None:
    """Refuse terms that the att-satser do not give. If they name several grants, an amount may be another's."""
    before, after = terms
    names = [case.name for case in list_named_cases(list_funding_cases(session), clauses)]
    if len(names) <= 1:
        rules.require_named_end(clauses, before, after, decided_on)
        rules.require_named_amount(clauses, before, after)
    elif after.ends_on != before.ends_on:
        others = [other for other in names if other != name]
        own_words = [rules.select_own_words(clause, name, others) for clause in clauses]
        rules.require_named_end(own_words, before, after, decided_on)


def _compute_terms(session: Session, application: Application) -> tuple[Grant, Grant]:
    """Return the grant before and after the decision. A new one has no amounts before."""
    if change := application.form.change:
        return change.before, compute_requested_grant(change, queries.get_answers(session, application.id))
    before = Grant(application.organisation, "", db.require(application.starts_on), db.require(application.ends_on), ())
    lines = list_applied_lines(session, application.id)
    return before, before.plus({(line.text, year): ore for line in lines for year, ore in line.years.items()})


def remove(session: Session, *, actor: Actor, application_id: int) -> None:
    """Close a case that was opened by mistake or is no longer wanted, and take it off its agenda."""
    application = _lock_undecided(session, application_id)
    case_id = queries.get_case_id(application)
    link = shared_paragraphs.find_shared(session, case_id)
    if link and not link.applied_at:
        session.delete(link)
        db.require(find_matter(session, case_id)).on_left(actor)
    elif application.state is ApplicationState.ON_AGENDA:
        agenda.take_off_agenda(session, actor=actor, application_id=application.id)
    reason = "Ärendet öppnades av kansliet och är inte längre aktuellt."
    intake.dismiss_application(session, actor=actor, application_id=application.id, reason=reason, is_own_slip=True)
