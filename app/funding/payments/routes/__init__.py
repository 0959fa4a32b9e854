"""Shared helpers for the money pages, and money tasks and panels on other pages."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import url_for
from sqlalchemy.orm import Session

from app.association.register.domain.matters import CasePanel, DecisionCited
from app.association.register.services.hooks import map_decision_urls
from app.funding.applications.queries.doubts import list_doubt_errors
from app.funding.approvers.queries import find_confirmers, has_payments, list_approvers
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import has_applicant_role
from app.funding.payments import queries
from app.funding.payments.domain.debt import Debt
from app.funding.payments.domain.requests import (
    APPROVE_REQUEST,
    HANDLE_MONEY,
    NEXT_STEP,
    OPEN,
    SEE_PAYMENTS,
    STEP_WORDS,
    WITH_ASSOCIATION,
    WITH_OWNER,
    WRITE_REQUEST,
    RequestState,
)
from app.funding.payments.domain.years import list_columns
from app.funding.payments.models import PaymentRequest
from app.funding.payments.notifications import find_due_day, is_held_up
from app.funding.payments.policies import withhold_conditions, withhold_notes
from app.funding.payments.queries import debts
from app.funding.payments.queries.citations import Citation, map_citations
from app.funding.payments.queries.costs import read_balance
from app.funding.payments.queries.payees import list_doubtful_accounts
from app.funding.payments.services.confirmations import needs_reconfirmation
from app.funding.reports.queries import access
from app.funding.rulings.queries.conditions import list_conditions_in_effect
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.money import format_kronor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.funding.applications.models import Application
    from app.funding.initiatives.models import Initiative


def can_write_request(session: Session, actor: Actor, initiative: Initiative) -> bool:
    """Return whether the actor may write payment requests; a mere commenter may not."""
    return actor.may(WRITE_REQUEST, access.load_writer_access(session, initiative))


def map_places(*groups: Iterable[Application | Citation]) -> dict[DecisionCited, str]:
    """Map decisions to the URL where the user can read each one's §."""
    return map_decision_urls(db.session(), require_actor(), {each.decision_cited for group in groups for each in group})


def list_payment_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the actor's tasks about payments, for the association or as an owner."""
    own_initiatives = (
        initiatives.list_initiatives(session, actor, everything=False) if has_applicant_role(actor, None) else ()
    )
    if actor.may(APPROVE_REQUEST) and has_payments(session):
        tasks = [
            replace(task, about=(url_for("followup.initiative", initiative_id=initiative_id),))
            for initiative_id, task in _iter_association_tasks(session, actor)
        ]
        links = {task.href for task in tasks}
        tasks += [task for task in _iter_confirmation_tasks(session, actor) if task.href not in links]
    else:  # nothing can wait for approval, and an unconfirmed login has nothing to approve
        tasks = [task for _, task in _iter_office_tasks(session)] if actor.may(HANDLE_MONEY) else []
    return [*tasks, *(task for initiative in own_initiatives for task in _iter_owner_tasks(session, actor, initiative))]


def _iter_association_tasks(session: Session, actor: Actor) -> Iterator[tuple[int, Task]]:
    """Yield the tasks of the office and the chairs, each with its initiative's id."""
    if not actor.may(APPROVE_REQUEST):
        return
    handles = actor.may(HANDLE_MONEY)
    states = WITH_ASSOCIATION | {RequestState.APPROVED}
    for payment_request in queries.list_requests_in_states(session, states):
        if task := _build_request_task(session, actor, payment_request):
            yield payment_request.initiative_id, task
    for payment in queries.list_payments_to_void(session):
        if any(seat.person_id == actor.person_id for seat in queries.list_void_confirmers(session, payment)):
            url_args: dict[str, Any] = {"initiative_id": payment.initiative_id, "entry_id": payment.id}
            action = "flytten" if payment.proposed_move else "makuleringen"
            text = f"Ta ställning till {action} av {payment.amount_words} för {payment.initiative.name}"
            href = url_for("money.strike", kind="betalning", **url_args)
            yield payment.initiative_id, Task(text, href, mine=True)
    for row in list_doubtful_accounts(session) if handles else ():
        href = url_for("payees.account_holder", initiative_id=row.initiative_id, number=row.number)
        yield row.initiative_id, Task(f"Ange vem {row.giro.lower()} tillhör i {row.initiative.name}", href)
    yield from _iter_office_tasks(session) if handles else ()


def _iter_office_tasks(session: Session) -> Iterator[tuple[int, Task]]:
    """Yield (initiative id, task) for earlier payments, settling, closing and claims."""
    for initiative in queries.list_with_missing_payments(session):
        href = url_for("money.earlier", initiative_id=initiative.id)
        yield (initiative.id, Task(f"Registrera vad som redan är utbetalt till {initiative.name}", href))
    unclaimed = dict(debts.list_unclaimed(session))
    unsettled = set()
    for initiative, _, settled in queries.list_ending_initiatives(session):
        if not settled:
            unsettled.add(initiative)
            if debts.awaits_extension(session, initiative):
                continue
            href = url_for("money.settle", initiative_id=initiative.id)
            yield initiative.id, Task(f"Slutreglera {initiative.name}", href)
        elif initiative not in unclaimed and _is_fully_settled(session, initiative):
            href = url_for("followup.initiative", initiative_id=initiative.id)
            yield (initiative.id, Task(f"Avsluta {initiative.name}: allt är redovisat och betalt", href))
    for initiative, ore in unclaimed.items():
        if initiative not in unsettled and not debts.awaits_move_to_later_year(session, initiative):
            can_deduct = debts.get_debt(session, initiative).deductible
            verb, page = ("Återkräv eller räkna av", "money.show") if can_deduct else ("Återkräv", "money.claim")
            href = url_for(page, initiative_id=initiative.id)
            yield initiative.id, Task(f"{verb} {format_kronor(ore)} för {initiative.name}", href)
    yield from _iter_debt_tasks(session)


def _iter_debt_tasks(session: Session) -> Iterator[tuple[int, Task]]:
    """Yield (initiative id, task) for debts that cannot be computed yet, and for open claims."""
    for initiative, number in debts.list_undecided(session):
        href = url_for("reports.report", initiative_id=initiative.id, number=number)
        yield initiative.id, Task(f"Ange om återkrävda kostnader ingår i rapporten för {initiative.name}", href)
    for initiative in debts.list_with_outdated_claim(session):
        href = url_for("money.show", initiative_id=initiative.id)
        yield initiative.id, Task(f"Se över återkravet för {initiative.name}: bedömningen är ändrad", href)
    for initiative, number, ore in debts.list_unreported(session):
        text = f"Begär slutrapporten igen för {initiative.name}: {format_kronor(ore)} är inte slutredovisat"
        yield initiative.id, Task(text, url_for("reports.report", initiative_id=initiative.id, number=number))
    for claim in queries.list_outstanding_claims(session):
        text = f"Bevaka återbetalningen av {claim.amount_words} för {claim.initiative.name}"
        text += "" if claim.giro else ", och meddela vilket konto som gäller"
        href = url_for("money.show", initiative_id=claim.initiative_id)
        yield claim.initiative_id, Task(text, href, claim.due_on, others=bool(claim.giro))


def _is_fully_settled(session: Session, initiative: Initiative) -> bool:
    """Return whether nothing remains to be requested, paid or repaid."""
    states = {payment_request.state for payment_request in queries.list_requests(session, initiative)}
    unpaid = RequestState.APPROVED in states or states & OPEN
    return not (
        unpaid or queries.list_outstanding_claims(session, initiative) or queries.get_account(session, initiative).left
    )


def _iter_confirmation_tasks(session: Session, actor: Actor) -> Iterator[Task]:
    """Yield a task for each new or changed approver's login that the user can confirm."""
    approvers = list_approvers(session)
    confirmers = find_confirmers(session, approvers)
    for candidate in approvers:
        if any(row.person_id == actor.person_id for row in confirmers.get(candidate.person_id, ())):
            href = url_for("approvers.confirm", person_id=candidate.person_id)
            yield Task(
                f"Bekräfta {candidate.name} som attestant", href, candidate.compute_due_day(clock.today()), mine=True
            )


def _find_approver_task(session: Session, actor: Actor, request_name: str) -> Task | None:
    """Return the user's task, if any, for a request that nobody can check or approve."""
    if confirmation := next(_iter_confirmation_tasks(session, actor), None):
        return Task(f"{confirmation.text} för {request_name}", confirmation.href, confirmation.due)
    task = Task(f"Utse ytterligare en attestant för {request_name}", url_for("approvers.index"))
    return task if actor.may(HANDLE_MONEY) else None


def _build_request_task(session: Session, actor: Actor, payment_request: PaymentRequest) -> Task | None:
    """Build the actor's next task for a sent or approved request, or None.

    A request whose decision is in doubt has a task only if the accounting firm may already have it.
    """
    name = f"rekvisition {payment_request.number} för {payment_request.initiative.name}"
    if list_doubt_errors(session, payment_request.initiative.application_ids):
        if not (actor.may(HANDLE_MONEY) and payment_request.payment and payment_request.payment.listed):
            return None
        text = f"Be ekonomibyrån vänta med {name}, eller registrera att den redan är betald"
        return Task(text, payment_request.place, clock.today())
    if payment_request.payment is None:
        return _build_review_task(session, actor, payment_request, name)
    if needs_reconfirmation(session, payment_request) and not queries.check_request(session, payment_request):
        return _build_conditions_task(session, actor, payment_request, name)
    return _build_paying_task(session, payment_request, name) if actor.may(HANDLE_MONEY) else None


def _build_conditions_task(session: Session, actor: Actor, payment_request: PaymentRequest, name: str) -> Task | None:
    due = clock.today() if db.require(payment_request.payment).listed else None  # it may be paid any day
    if any(seat.person_id == actor.person_id for seat in queries.list_next_approvers(session, payment_request)):
        return Task(f"Bekräfta nya villkor för {name}", payment_request.place, due, mine=True)
    if actor.may(HANDLE_MONEY):
        return Task(f"Be en attestant bekräfta nya villkor för {name}", payment_request.place, due)
    return None


def _build_paying_task(session: Session, payment_request: PaymentRequest, name: str) -> Task:
    if queries.check_request(session, payment_request):
        return Task(f"Stoppa {name}: beloppet ryms inte längre", payment_request.place, mine=True)
    if payment_list := db.require(payment_request.payment).listed:
        href = url_for("payments.show_list", number=payment_list.number)
        return Task(f"Registrera när utbetalningslista {payment_list.number} är betald", href)
    return Task("Skapa en utbetalningslista till ekonomibyrån", url_for("payments.index"))


def _build_review_task(session: Session, actor: Actor, payment_request: PaymentRequest, name: str) -> Task | None:
    next_approvers = queries.list_next_approvers(session, payment_request)
    if not next_approvers:
        return _find_approver_task(session, actor, name)
    is_actors_turn = any(seat.person_id == actor.person_id for seat in next_approvers)
    if not is_actors_turn or is_held_up(session, payment_request):
        return None
    if errors := queries.check_request(session, payment_request):
        is_repeated = errors[0].code == "payment.same_invoice"
        reason = "fakturan är redan rekvirerad" if is_repeated else "beloppet ryms inte längre"
        return Task(f"Skicka tillbaka eller avslå {name}: {reason}", payment_request.place)
    text = f"{STEP_WORDS[NEXT_STEP[payment_request.state]]} {name}, {payment_request.amount_words}"
    is_personal = payment_request.state is RequestState.CHECKED
    return Task(text, payment_request.place, find_due_day(payment_request), mine=is_personal)


def _iter_owner_tasks(session: Session, actor: Actor, initiative: Initiative) -> Iterator[Task]:
    """Yield a writer's tasks for an initiative: repay, request money, or send a request."""
    if actor.person_id not in access.load_writer_access(session, initiative).owner_side:
        return
    for claim in queries.list_outstanding_claims(session, initiative):
        text = f"Återbetala {claim.amount_words} för {initiative.name}"
        yield Task(text, url_for("money.show", initiative_id=initiative.id), claim.due_on, mine=True)
    open_requests = [row for row in queries.list_requests(session, initiative) if row.state in OPEN]
    if all(row.is_other_party for row in open_requests):
        get_account = queries.get_unreserved_account if open_requests else queries.get_account
        account = get_account(session, initiative)
        due = queries.compute_due_now(session, initiative, account)
        is_uncertain = account.owed or queries.may_have_unrecorded_payments(session, initiative, account)
        if due.ore and not is_uncertain and not _may_be_lowered(session, initiative):
            href = url_for("requisitions.write", initiative_id=initiative.id)
            yield Task(f"Rekvirera upp till {format_kronor(due.ore)} för {initiative.name}", href, mine=True)
    for row in open_requests:
        if row.state in WITH_OWNER and queries.is_owners_to_send(session, row) and not is_held_up(session, row):
            verb = "Ändra och skicka in" if row.sent_on else "Skicka in"
            yield Task(
                f"{verb} rekvisition {row.number} för {initiative.name}", row.place, find_due_day(row), mine=True
            )


def _may_be_lowered(session: Session, initiative: Initiative) -> bool:
    is_changing = any(queries.map_lowering_changes(session, initiative).values())
    return is_changing or bool(list_doubt_errors(session, initiative.application_ids))


def _explain_no_request(
    session: Session, initiative: Initiative, open_request: PaymentRequest | None, debt: Debt
) -> str:
    """Say why the form would have nothing to offer, or return "" if it has."""
    if open_request:
        return f"En ny rekvisition för insatsägaren kan göras när rekvisition {open_request.number} är avslutad."
    account = debt.account
    if not account.left:
        return "Det finns inga medel kvar att rekvirera."
    if any(account.compute_requestable(year) for year in account.years if year <= clock.today().year):
        return ""
    expected_account = account.with_usage(queries.map_reported_usage(session, initiative))
    if not account.unknown and queries.compute_due_now(session, initiative, expected_account).ore:
        return ""
    return "Kommande års medel kan rekvireras när året har börjat, eller 30 dagar före dagen i utbetalningsplanen."


def build_money_summary(session: Session, initiative: Initiative, actor: Actor) -> dict[str, Any]:
    """Build the template values shared by the initiative's page and its money page."""
    account, payment_requests = (queries.get_account(session, initiative), queries.list_requests(session, initiative))
    can_write = can_write_request(session, actor, initiative)
    conditions = list_conditions_in_effect(session, initiative.application_ids)
    open_request = next((each for each in payment_requests if each.state in OPEN and not each.is_other_party), None)
    debt = debts.get_debt(session, initiative)
    why_no_request = _explain_no_request(session, initiative, open_request, debt) if can_write else ""
    return {
        "money": account,
        "balance": read_balance(session, initiative),
        "conditions": withhold_conditions(session, actor, initiative, conditions),
        "debt": debt,
        "awaits_move": bool(debt.unclaimed) and debts.awaits_move_to_later_year(session, initiative),
        "has_outdated_claim": debts.has_outdated_claim(session, initiative),
        "waiting": sum(
            payment_request.ore for payment_request in payment_requests if payment_request.state in WITH_ASSOCIATION
        ),
        "claims": withhold_notes(session, actor, queries.list_outstanding_claims(session, initiative)),
        "may_request": can_write and not why_no_request,
        "may_request_for_others": can_write and bool(open_request and account.left),
        "why_no_request": why_no_request,
        "requests": [
            _build_request_link(payment_request)
            for payment_request in payment_requests
            if payment_request.sent_on or (can_write and payment_request.state in OPEN)
        ],
    }


def _build_request_link(payment_request: PaymentRequest) -> PanelLink:
    note = payment_request.amount_words + (f", inskickad {payment_request.sent_on}" if payment_request.sent_on else "")
    if payment_request.is_other_party:
        note = f"{payment_request.payee}, {note}"
    kind, state = payment_request.tag
    return PanelLink(f"Rekvisition {payment_request.number}", payment_request.place, note, state, kind)


def list_former_request_links(session: Session, application_id: int, actor: Actor) -> list[PanelLink]:
    """List links to the requests that were the actor's before the initiative changed owner."""
    initiative = initiatives.find_initiative_for_application(session, application_id)
    return [
        _build_request_link(payment_request)
        for payment_request in (queries.list_requests(session, initiative) if initiative else ())
        if any(person.id == actor.person_id for person in queries.list_former_payees(session, payment_request))
    ]


def build_money_overview(session: Session, initiative: Initiative, actor: Actor) -> dict[str, Any]:
    """Build the amounts, the warnings and the user's tasks for a grant's summary."""
    values = build_money_summary(session, initiative, actor)
    values |= {"years": queries.list_year_accounts(session, initiative, values["money"]), "columns": list_columns()}
    values["tasks"] = [
        *(task for initiative_id, task in _iter_association_tasks(session, actor) if initiative_id == initiative.id),
        *_iter_owner_tasks(session, actor, initiative),
    ]
    return values


def build_payments_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel of payments funded by the case's decisions."""
    links = []
    is_visible = actor.may(SEE_PAYMENTS) and initiatives.find_application_id_for_case(session, case.id)
    payments = queries.list_payments_for_case(session, case.id) if is_visible else ()
    citations = map_citations(session, payments) if payments else {}
    for payment in payments:
        case_parts = [part for part in payment.parts if part.application.case_id == case.id]
        application_ids = {part.application_id for part in case_parts}
        decisions = [each.decision_cited for each in citations[payment.id] if each.application_id in application_ids]
        cited = ", ".join(dict.fromkeys(decision.paragraph_label for decision in decisions))
        account_url = url_for("money.show", initiative_id=payment.initiative_id)
        links.append(
            PanelLink(
                payment.name,
                payment.request.place if payment.request else account_url,
                f"{format_kronor(sum(part.ore for part in case_parts))} enligt {cited}",
                f"Betald {payment.paid_on}" if payment.paid_on else "Attesterad",
                "done" if payment.paid_on else "current",
            )
        )
    return CasePanel("Betalningar", tuple(links))
