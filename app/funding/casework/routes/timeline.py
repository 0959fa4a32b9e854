"""Builds the timeline on an initiative's summary page: coming events ("Härnäst") and past ones ("Hittills")."""

from collections.abc import Iterator, Sequence
from datetime import date
from typing import TYPE_CHECKING, NamedTuple

from flask import url_for

from app.association.register.services.hooks import map_decision_urls
from app.funding.applications.domain.grant_changes import describe_applied_amount
from app.funding.applications.domain.states import STANCE_WORDS
from app.funding.applications.models import Application
from app.funding.applications.queries import filter_readable_ids
from app.funding.initiatives.domain import FINISHED_STATES, InitiativeState
from app.funding.initiatives.queries.grants import GrantRow, list_grants
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import PaymentKind
from app.funding.payments.domain.vat import format_with_vat
from app.funding.payments.queries.plans import find_next_payment_day
from app.funding.payments.queries.settlements import find_settlement_day
from app.funding.preparation.queries import list_rounds
from app.funding.reports.domain.periods import ReportState
from app.funding.reports.queries.schedules import get_schedule
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


class Milestone(NamedTuple):
    """A past or coming event. ``href`` is empty if the user may not open it; an imported decision may lack its day."""

    day: date | None
    text: str
    href: str = ""
    note: str = ""
    kind: str = "done"  # or "current", "coming" or "late"

    @property
    def state(self) -> str:
        """The day, which ``link_list`` shows beside the mark."""
        return f"Försenat, {self.day}" if self.kind == "late" else str(self.day or "")


def list_upcoming(initiative: Initiative, tasks: Sequence[Task]) -> list[Milestone]:
    """List the user's tasks, the reports under review, the next report and the next planned payment, earliest first."""
    session = db.session()
    today = clock.today()
    rows = [
        Milestone(task.due, task.text, task.href, task.rule, "late" if task.is_overdue(today) else "current")
        for task in tasks
    ]
    for period in get_schedule(session, initiative).periods:
        href = url_for("reports.report", initiative_id=initiative.id, number=period.number)
        if period.state is ReportState.SENT:
            rows.append(Milestone(None, period.title, href, "Väntar på kansliets granskning"))
        if period.owed:  # unsent, or returned for changes
            if all(task.href != href for task in tasks):  # not already listed as a task
                mark = "late" if period.is_late(today) else "coming"
                rows.append(Milestone(period.deadline, period.title, href, f"Avser {period.span}", mark))
            break
    if not initiative.is_own and initiative.state not in FINISHED_STATES:
        account = payments.get_account(session, initiative)
        if day := find_next_payment_day(session, initiative, account):
            href = url_for("money.show", initiative_id=initiative.id)
            rows.append(Milestone(day, "Nästa utbetalning", href, "Enligt planen, efter rekvisition", "coming"))
    return sorted(rows, key=lambda row: row.day or today)


def list_history(initiative: Initiative) -> list[Milestone]:
    """List the applications, decisions, agreements, payments and accepted reports, latest first."""
    session = db.session()
    rows = [] if initiative.is_own else list(_iter_grants(initiative))
    for payment in payments.list_payments(session, initiative):
        if payment.paid_on and not payment.struck_on and payment.ore:
            href = url_for("money.show", initiative_id=initiative.id)
            text = "Medel betalades tillbaka" if payment.kind is PaymentKind.REPAID else "Medel betalades ut"
            amount = format_with_vat(abs(payment.ore), abs(payment.vat_ore))
            rows.append(Milestone(payment.paid_on, text, href, f"{payment.name}, {amount}"))
    schedule = get_schedule(session, initiative)
    for period in schedule.periods:
        version = schedule.sent.get(period.number)
        if version and version.accepted_at:
            href = url_for("reports.report", initiative_id=initiative.id, number=period.number)
            rows.append(Milestone(clock.local_date(version.accepted_at), f"{period.title} godkändes", href))
            if period is schedule.periods[-1] and (settled_on := find_settlement_day(session, version)):
                href = url_for("money.show", initiative_id=initiative.id)
                rows.append(Milestone(settled_on, "Insatsen slutreglerades", href))
    if initiative.state is InitiativeState.ENDED and initiative.ends_on <= clock.today():
        rows.append(Milestone(initiative.ends_on, "Insatsen upphörde"))
    # Reversed after sorting, so that the later of one day's steps comes first too.
    return sorted(rows, key=lambda row: row.day or date.min)[::-1]


def _iter_grants(initiative: Initiative) -> Iterator[Milestone]:
    session = db.session()
    actor = require_actor()
    grants = list_grants(session, initiative)
    readable_ids = filter_readable_ids(session, actor, initiative.application_ids)
    decision_urls = map_decision_urls(session, actor, {grant.application.decision_cited for grant in grants})
    for grant in grants:
        application = grant.application
        is_readable = application.id in readable_ids
        if is_readable and not application.is_board_initiated:
            yield from _iter_preparation(application)
        if not initiative.budgeted_from:  # for one that each year's budget decides, the page lists the budgets instead
            yield _build_decision(grant, decision_urls.get(application.decision_cited, ""))
        is_imported = grant.agreement.moved_in
        if not is_imported:
            href = url_for("applications.offered_agreement", application_id=application.id) if is_readable else ""
            text = "Ändringen började gälla" if application.letter_suffices else "Överenskommelsen undertecknades"
            yield Milestone(grant.agreement.signed_on, text, href)


def _iter_preparation(application: Application) -> Iterator[Milestone]:
    """Yield the submission and the groups' positions, which all readers of a decided application may see."""
    submitted_on = clock.local_date(application.submitted_at) if application.submitted_at else None
    href = url_for("applications.workspace", application_id=application.id)
    note = f"{application.applicant} sökte {describe_applied_amount(application.applied_ore)}"
    yield Milestone(submitted_on, f"{application.about} kom in", href, note)
    href = url_for("applications.given_opinions", application_id=application.id)
    for round_ in reversed(list_rounds(db.session(), application.id)):
        if application.outcome and round_.position and round_.position_at:
            day = round_.meets_on or clock.local_date(round_.position_at)
            yield Milestone(day, f"{round_.group} tog ställning", href, STANCE_WORDS[round_.position])


def _build_decision(grant: GrantRow, href: str) -> Milestone:
    application = grant.application
    if grant.granted_ore < 0:
        note = f"Beloppet sänktes med {format_kronor(-grant.granted_ore)}"
    else:
        note = f"Beviljat: {describe_applied_amount(grant.granted_ore)}"
    if grant.ends_on:
        note += f", till och med {grant.ends_on}"
    if application.extends_id:
        note = f"{application.kind_words}. {note}"
    label = application.paragraph_label  # an imported one may be any text, such as "Delegationsbeslut"
    return Milestone(application.decided_on, f"Beslut {label}" if label.startswith("§") else label, href, note)
