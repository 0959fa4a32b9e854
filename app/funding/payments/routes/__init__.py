"""Shared helpers for the money pages, and money tasks and panels on other pages."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import url_for
from sqlalchemy.orm import Session

from app.association.register.domain import CasePanel
from app.association.register.services import map_decision_urls
from app.funding.approvers.queries import find_confirmers, list_approvers
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativePanel, owner
from app.funding.payments import domain, queries
from app.funding.payments.domain import APPROVE_REQUEST, HANDLE_MONEY, WRITE_REQUEST, RequestState
from app.funding.payments.domain.years import list_columns
from app.funding.payments.models import PaymentRequest
from app.funding.payments.policies import withhold_notes
from app.funding.reports import queries as reports
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.core.money import format_kronor
from app.kernel.database import db
from app.kernel.http.authz import require_actor

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.funding.applications.models import Application
    from app.funding.initiatives.models import Initiative


def writes(session: Session, actor: Actor, found: Initiative) -> bool:
    """Return whether the actor may write payment requests; a mere commenter may not."""
    return actor.may(WRITE_REQUEST, reports.writers(session, found))


def places(grants: Iterable[Application]) -> dict[int, str]:
    """Map application ids to the URL where the user can read each one's §."""
    cited = {one.id: one.decision_cited for one in grants}
    found = map_decision_urls(db.session(), require_actor(), set(cited.values()))
    return {application_id: found.get(one, "") for application_id, one in cited.items()}


def tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the actor's tasks about payments, for the association or as an owner."""
    own = initiatives.initiatives(session, actor, everything=False) if owner(actor, None) else ()
    return [
        *(task for _, task in _of_association(session, actor)),
        *(task for found in own for task in _of_owner(session, actor, found)),
    ]


def _of_association(session: Session, actor: Actor) -> Iterator[tuple[int, Task]]:
    """Yield the tasks of the office and the chairs, each with its initiative's id."""
    if not actor.may(APPROVE_REQUEST):
        return
    handles = actor.may(HANDLE_MONEY)
    states = (
        domain.WITH_ASSOCIATION | {RequestState.APPROVED} if handles else domain.WITH_ASSOCIATION
    )
    for row in queries.requests_in(session, states):
        if task := _of_request(session, actor, row):
            yield row.initiative_id, task
    for one in queries.doubted(session):
        if any(seat.person_id == actor.person_id for seat in queries.second_persons(session, one)):
            own: dict[str, Any] = {"initiative_id": one.initiative_id, "entry_id": one.id}
            text = (
                f"Ta ställning till makuleringen av {format_kronor(abs(one.ore))} "
                f"för {one.initiative.name}"
            )
            href = url_for("money.strike", kind="betalning", **own)
            yield one.initiative_id, Task(text, href, mine=True)
    yield from _of_office(session) if handles else ()


def _of_office(session: Session) -> Iterator[tuple[int, Task]]:
    for initiative in queries.payments_missing(session):
        href = url_for("money.earlier", initiative_id=initiative.id)
        yield (
            initiative.id,
            Task(f"Registrera vad som redan är utbetalt till {initiative.name}", href),
        )
    for initiative, _, settled in queries.ending(session):
        if not settled:
            href = url_for("money.settle", initiative_id=initiative.id)
            yield initiative.id, Task(f"Slutreglera {initiative.name}", href)
        elif _squared(session, initiative):
            href = url_for("followup.initiative", initiative_id=initiative.id)
            yield (
                initiative.id,
                Task(f"Avsluta {initiative.name}: allt är redovisat och betalt", href),
            )
    for initiative in dict.fromkeys([*queries.lowered(session), *queries.list_revised(session)]):
        if (ore := queries.account(session, initiative).owed) and not queries.claims(
            session, initiative
        ):
            href = url_for("money.claim", initiative_id=initiative.id)
            yield (
                initiative.id,
                Task(f"Återkräv {format_kronor(ore)} för {initiative.name}", href),
            )
    for claim in queries.claims(session):
        text = (
            f"Bevaka återbetalningen av {format_kronor(claim.outstanding)} "
            f"för {claim.initiative.name}"
        )
        href = url_for("money.show", initiative_id=claim.initiative_id)
        yield claim.initiative_id, Task(text, href, claim.due_on, others=True)


def _squared(session: Session, found: Initiative) -> bool:
    """Return whether nothing remains to be requested, paid or repaid."""
    states = {one.state for one in queries.requests(session, found)}
    unpaid = RequestState.APPROVED in states or queries.open_request(session, found)
    return not (unpaid or queries.claims(session, found) or queries.account(session, found).left)


def _find_approver_task(session: Session, actor: Actor, request_name: str) -> Task | None:
    """Return the user's task, if any, for a request that nobody can check or approve."""
    approvers = list_approvers(session)
    confirmers = find_confirmers(session, approvers)
    for candidate in approvers:
        if any(row.person_id == actor.person_id for row in confirmers.get(candidate.person_id, ())):
            href = url_for("approvers.confirm", person_id=candidate.person_id)
            return Task(f"Bekräfta {candidate.name} som attestant för {request_name}", href)
    task = Task(f"Utse ytterligare en attestant för {request_name}", url_for("approvers.index"))
    return task if actor.may(HANDLE_MONEY) else None


def _of_request(session: Session, actor: Actor, row: PaymentRequest) -> Task | None:
    name = f"rekvisition {row.number} för {row.initiative.name}"
    if row.payment is None:
        in_turn = queries.in_turn(session, row)
        if not in_turn:
            return _find_approver_task(session, actor, name)
        asked = any(one.person_id == actor.person_id for one in in_turn)
        if not asked or queries.awaited_reports(session, row.initiative):
            return None
        text = f"{domain.STEP_WORDS[domain.NEXT_STEP[row.state]]} {name}, {row.amount_words}"
        return Task(text, row.place, mine=row.state is RequestState.CHECKED)
    if queries.faults(session, row):
        return Task(f"Stoppa {name}: beloppet ryms inte längre", row.place, mine=True)
    if listed := row.payment.listed:
        href = url_for("payments.show_list", number=listed.number)
        return Task(f"Registrera när utbetalningslista {listed.number} är betald", href)
    return Task("Skapa en utbetalningslista till ekonomibyrån", url_for("payments.index"))


def _of_owner(session: Session, actor: Actor, found: Initiative) -> Iterator[Task]:
    if actor.person_id not in reports.writers(session, found).owner_side:
        return
    for claim in queries.claims(session, found):
        text = f"Återbetala {format_kronor(claim.outstanding)} för {found.name}"
        yield Task(text, url_for("money.show", initiative_id=found.id), claim.due_on, mine=True)
    row = queries.open_request(session, found)
    if row is None:
        money = queries.account(session, found)
        due = queries.due_now(session, found, money)
        unsure = money.owed or queries.unrecorded(session, found, money)
        if due.ore and not unsure and not any(queries.lowering(session, found).values()):
            href = url_for("requisitions.write", initiative_id=found.id)
            yield Task(
                f"Rekvirera upp till {format_kronor(due.ore)} för {found.name}", href, mine=True
            )
    elif row.state in domain.WITH_OWNER:
        verb = "Ändra och skicka in" if row.sent_on else "Skicka in"
        yield Task(f"{verb} rekvisition {row.number} för {found.name}", row.place, mine=True)


def summary(session: Session, found: Initiative, actor: Actor) -> dict[str, Any]:
    """Build the template values shared by the initiative's page and its money page."""
    money, rows = queries.account(session, found), queries.requests(session, found)
    writer = writes(session, actor, found)
    return {
        "money": money,
        "waiting": sum(one.ore for one in rows if one.state in domain.WITH_ASSOCIATION),
        "claims": withhold_notes(session, actor, queries.claims(session, found)),
        "may_request": writer and money.left and not any(one.state in domain.OPEN for one in rows),
        "requests": [
            _link(one) for one in rows if one.sent_on or (writer and one.state in domain.OPEN)
        ],
    }


def _link(row: PaymentRequest) -> PanelLink:
    note = row.amount_words + (f", inskickad {row.sent_on}" if row.sent_on else "")
    kind, state = row.tag
    return PanelLink(f"Rekvisition {row.number}", row.place, note, state, kind)


def former_requests(session: Session, application_id: int, actor: Actor) -> list[PanelLink]:
    """List links to the requests that were the actor's before the initiative changed owner."""
    found = initiatives.initiative_of(session, application_id)
    return [
        _link(row)
        for row in (queries.requests(session, found) if found else ())
        if any(one.id == actor.person_id for one in queries.former_payees(session, row))
    ]


def initiative_panel(session: Session, found: Initiative, actor: Actor) -> InitiativePanel:
    """Build the initiative page's panel with yearly amounts, requests and the user's tasks."""
    to_do = (
        *(task for of, task in _of_association(session, actor) if of == found.id),
        *_of_owner(session, actor, found),
    )
    values = summary(session, found, actor)
    values |= {
        "years": queries.list_year_accounts(session, found, values["money"]),
        "columns": list_columns(),
    }
    return InitiativePanel(20, "funding/payments/_panel.html", values, to_do)


def case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel of payments funded by the case's decisions."""
    links = []
    shown = actor.may(domain.SEE_PAYMENTS) and initiatives.granted_in(session, case.id)
    for one in queries.paid_by_case(session, case.id) if shown else ():
        own = [part for part in one.parts if part.application.case_id == case.id]
        cited = ", ".join(dict.fromkeys(part.application.paragraph_label for part in own))
        page = url_for("money.show", initiative_id=one.initiative_id)
        links.append(
            PanelLink(
                one.name,
                one.request.place if one.request else page,
                f"{format_kronor(sum(part.ore for part in own))} enligt {cited}",
                f"Betald {one.paid_on}" if one.paid_on else "Attesterad",
                "done" if one.paid_on else "current",
            )
        )
    return CasePanel("Betalningar", tuple(links))
