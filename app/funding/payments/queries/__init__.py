"""Queries for payment requests and payments, in a deterministic order."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from sqlalchemy import ColumnElement, Select, exists, func, select
from sqlalchemy.orm import Session, aliased, defaultload, joinedload, selectinload

from app.association.accounts.models import Person
from app.association.organisation import queries as organisation
from app.association.organisation.queries import SeatRow
from app.association.register.models import RecordFile
from app.decisions.matters.queries.recusals import list_recusals
from app.documents.files.models import FileVersion
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.domain import AgreementState
from app.funding.applications import queries as applications
from app.funding.applications.domain import ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.queries.doubts import list_doubt_errors
from app.funding.approvers.queries import find_handlers, find_unconfirmed, list_approvers
from app.funding.figures import queries as figures
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import FINISHED_STATES, InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import build_initiative_activity, read_grants, read_initiative
from app.funding.payments import domain, models
from app.funding.payments.domain import PaymentKind, RequestParticipants, RequestState
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Account, Due, GrantedPart, Key, LineAccount
from app.funding.payments.domain.ending import compute_ceiling
from app.funding.payments.domain.years import YearAccount, summarize_year
from app.funding.payments.models import LineChange, Payment, PaymentList, PaymentPart, PaymentRequest
from app.funding.payments.queries import claimed_costs
from app.funding.reports import queries as reports
from app.funding.reports.domain import sheet
from app.funding.reports.domain.acceptance import ClaimedCost, ReportedCosts, compute_accepted
from app.funding.reports.models import ProgressReport, ReportVersion
from app.funding.reports.queries import acceptance
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.funding.rulings.queries import IN_EFFECT
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.database import db, secrecy
from app.kernel.text.swedish import format_day


def lock_initiative(session: Session, initiative: Initiative) -> None:
    """Lock the initiative's row for a change to its money, and expire cached objects."""
    session.flush()
    session.execute(select(Initiative.id).where(Initiative.id == initiative.id).with_for_update())
    session.expire_all()


def get_account(session: Session, initiative: Initiative) -> Account:
    """Return an initiative's balances per budget line; memoized."""
    return db.memoize(session, f"account {initiative.id}", lambda: _compute_account(session, initiative))


def _compute_account(session: Session, initiative: Initiative) -> Account:
    sums: defaultdict[Key, Counter[str]] = defaultdict(Counter)
    for line in initiatives.list_granted_lines(session, initiative):
        sums[Key(line.text, line.year)]["agreed"] += line.ore
    signed_ids = initiative.application_ids
    unsigned_ids = _list_unsigned_change_ids(session, signed_ids)
    for change in (line_change for line_change in list_line_changes(session, initiative) if not line_change.struck_on):
        if change.target is None:
            sums[change.key]["released"] += change.ore
        else:
            sums[change.key]["moved"] -= change.ore
            sums[Key(change.target, change.year)]["moved"] += change.ore
    for line_key, ore in initiatives.sum_signed_moves(session, initiative).items():
        sums[Key(*line_key)]["moved"] -= ore
    parts = []
    has_claimed_costs = False
    claims_disallow = claimed_costs.select_whether_any(initiative).label("claims_disallow")
    for row in session.execute(
        select(PaymentPart, Payment.paid_on, Payment.kind, claims_disallow)
        .join(Payment)
        .where(Payment.initiative_id == initiative.id, Payment.struck_on.is_(None))
        .order_by(PaymentPart.id)
    ):
        part = row.PaymentPart
        sums[part.key]["paid" if row.paid_on else "approved"] += part.ore
        sums[part.key]["repaid"] -= part.ore if row.kind is PaymentKind.REPAID else 0
        parts.append(GrantedPart(part.key, part.application_id, part.ore))
        has_claimed_costs = row.claims_disallow
    for waiver in list_waivers(session, initiative) if parts else ():
        sums[waiver.key]["waived"] += 0 if waiver.struck_on else waiver.ore
    _apply_unsigned_cuts(sums, _sum_decided_lines(session, unsigned_ids))
    costs = acceptance.load_reported_costs(session, initiative, always=has_claimed_costs)
    claimed: list[ClaimedCost] = []
    if has_claimed_costs:
        paid = {key: amounts["paid"] for key, amounts in sums.items()}
        costs, claimed = claimed_costs.add_claimed_costs(session, initiative, costs, paid)
    last_unknown = clock.today().year if initiative.payments_missing else 0
    lines = [
        _apply_costs(LineAccount(key, unknown=key.year <= last_unknown, **sums[key]), costs)
        for key in sorted(sums, key=lambda key: key.year)
        if any(ore for name, ore in sums[key].items() if name != "repaid")
    ]
    lines = [replace(line, ceiling=_find_ceiling(initiative, line)) for line in lines]
    raised = +_sum_decided_lines(session, signed_ids[1:])
    return Account(
        lines, _load_remaining_grants(session, signed_ids, unsigned_ids), parts, raised, claimed_costs=claimed
    )


def _apply_costs(line: LineAccount, costs: ReportedCosts) -> LineAccount:
    accepted = costs.get_accepted(line.key)
    disallowed = costs.disallowed.get(line.key, 0)
    return replace(
        line,
        reported=costs.reported.get(line.key, 0),
        disallowed=disallowed,
        used=accepted if costs.is_final else None,
        accepted_for_year=accepted if disallowed and costs.covers(line.key.year) else None,
    )


def sum_beyond_lines(session: Session, initiative: Initiative, year: int) -> int:
    """Sum a year's accepted costs beyond what each line has. They are not paid unless money is moved."""
    account = get_account(session, initiative)
    reported = acceptance.load_reported_costs(session, initiative, always=True).reported
    lines = {account.get_line(Key(*key)): ore for key, ore in reported.items() if key[1] == year}
    return sum(max(compute_accepted(ore, line.disallowed) - max(line.in_force, 0), 0) for line, ore in lines.items())


def list_claimed_costs(session: Session, initiative: Initiative) -> Sequence[ClaimedCost]:
    """List the costs that claims disallow and that no statement has taken over."""
    if not session.scalar(select(claimed_costs.select_whether_any(initiative))):
        return ()
    return get_account(session, initiative).claimed_costs


def is_settled_against(session: Session, version: ReportVersion) -> bool:
    return bool(session.scalar(select(exists().where(models.Settlement.report_version_id == version.id))))


def _find_ceiling(initiative: Initiative, line: LineAccount) -> int | None:
    if agreed := initiative.agreed_ends_on:
        return compute_ceiling(line, starts_on=initiative.starts_on, last_day=initiative.ends_on, agreed_ends_on=agreed)
    # Earlier versions ended an initiative without asking for its last day. Its money waits for that day.
    lacks_last_day = initiative.state is InitiativeState.ENDED and clock.today() < initiative.ends_on
    return 0 if lacks_last_day and line.used is None else None


def _list_unsigned_change_ids(session: Session, signed_ids: Sequence[int]) -> list[int]:
    """Return the changes that the board has granted and that wait for their agreement."""
    return [
        change.id for change in agreement_queries.list_changes_under_way(session, signed_ids) if change.awaits_agreement
    ]


def _sum_decided_lines(session: Session, change_ids: Sequence[int]) -> Counter[tuple[int, Key]]:
    """Sum what the decisions on some changes add to or take from each line."""
    ore_by_line: Counter[tuple[int, Key]] = Counter()
    for decision in filter(
        None, (ruling_queries.find_decision_in_effect(session, application_id) for application_id in change_ids)
    ):
        for line in decision.lines:
            ore_by_line[decision.application_id, Key(line.text, line.year)] += line.ore
    return ore_by_line


def _apply_unsigned_cuts(sums: Mapping[Key, Counter[str]], decided: Counter[tuple[int, Key]]) -> None:
    """Add unsigned changes' cuts to ``sums``; an advance that only changes line is not owed."""
    raised = sum_by_key((key.year, ore) for (_, key), ore in (+decided).items())
    for (_, key), ore in (-decided).items():
        if line := sums.get(key):  # a cut that names no line is felt in its year
            unpaid = line["agreed"] + line["moved"] - line["released"] - line["paid"]
            follows = min(max(ore - max(unpaid, 0), 0), raised[key.year])
            raised[key.year] -= follows
            line["cut"] += ore - follows


def _load_remaining_grants(
    session: Session, signed_ids: Sequence[int], unsigned_ids: Sequence[int]
) -> dict[tuple[int, int], int]:
    """Return each decision's funding: increases count once signed (rule AGR), cuts at once."""
    decided = [
        (application_id, ruling_queries.sum_granted_by_year(session, [application_id]))
        for application_id in (*signed_ids, *unsigned_ids)
    ]
    return rules.compute_remaining_grants(
        (application_id, {year: ore for year, ore in years.items() if ore < 0 or application_id in signed_ids})
        for application_id, years in decided
    )


def map_committed_by_line(session: Session, initiative: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre taken or released per line, which no change may remove."""
    return dict(rules.compute_committed(get_account(session, initiative)).items())


def map_moved_by_line(session: Session, initiative: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre per line that the office has moved and no agreement includes yet."""
    lines = get_account(session, initiative).lines if list_line_changes(session, initiative) else ()
    return {line.key: line.moved for line in lines if line.moved}


def map_released_by_line(session: Session, initiative: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre per line that the office has released to the frame."""
    lines = get_account(session, initiative).lines if list_line_changes(session, initiative) else ()
    return {line.key: line.released for line in lines}


def sum_already_returned_by_year(
    session: Session, application_id: int, change: Mapping[tuple[str, int], int]
) -> dict[int, int]:
    """Return the öre per year that a change would return to the frame a second time.

    ``application_id`` is the application that the change continues, and ``change`` is each line's
    increase or decrease.
    """
    initiative = initiatives.find_initiative_for_application(session, application_id)
    if initiative is None or not list_line_changes(session, initiative):
        return {}
    return rules.sum_overruled_releases(
        get_account(session, initiative), {Key(*line): ore for line, ore in change.items()}
    )


def has_offered_change_agreement(session: Session, initiative: Initiative) -> bool:
    """Return whether a change's agreement, with a new budget, is waiting to be signed."""
    changes = agreement_queries.list_changes_under_way(session, initiative.application_ids)
    agreements = (agreement_queries.find_agreement(session, change.id) for change in changes if change.topic)
    return any(agreement and agreement.state is AgreementState.OFFERED for agreement in agreements)


def may_have_unrecorded_payments(session: Session, initiative: Initiative, balances: Account) -> bool:
    """Return whether payments may be missing; the office's own statement takes precedence."""
    if initiative.payments_missing is not None:
        return initiative.payments_missing
    return rules.is_probably_paid_elsewhere(balances, compute_due_now(session, initiative, balances), clock.today())


def list_with_missing_payments(session: Session) -> Sequence[Initiative]:
    """List initiatives whose earlier payments are not entered, except finished imports."""
    return db.execute(session, _select_payments_missing()).scalars().all()


@db.prepared
def _select_payments_missing() -> db.Statement:
    is_finished_import = Initiative.moved_in & Initiative.state.in_(FINISHED_STATES)  # its own page still says so
    return (
        select(Initiative)
        .where(Initiative.payments_missing.is_(True), ~is_finished_import)
        .order_by(Initiative.name, Initiative.id)
    )


def list_payments_to_void(session: Session) -> Sequence[Payment]:
    """List the entered payments that somebody has asked to have voided."""
    return db.execute(session, _select_doubted()).scalars().unique().all()


@db.prepared
def _select_doubted() -> db.Statement:
    return _select_payments(Payment.doubted_by_id.is_not(None), Payment.struck_on.is_(None))


def find_last_ruling_day(session: Session, initiative: Initiative) -> date | None:
    """Return the day of the latest ruling on an initiative, also on a change that is not yet signed."""
    ids = initiative.application_ids
    last_day = select(func.max(Application.decided_on))
    return session.scalar(last_day.where(Application.id.in_(ids) | Application.extends_id.in_(ids)))


def list_lowered_initiatives(session: Session, case_id: int | None = None) -> list[Initiative]:
    """List the initiatives with a decided cut whose agreement is not yet signed."""
    cuts = _select_cuts()
    if case_id:
        cuts = cuts.where(Application.case_id == case_id)
    ids = db.fetch_rows(session, cuts).scalars()
    lowered_initiatives = (
        initiatives.find_initiative_for_application(session, application_id)
        for application_id in sorted(set(filter(None, ids)))
    )
    return list(filter(None, lowered_initiatives))


@db.prepared
def _select_cuts() -> db.Statement:
    """Select the application continued by each unsigned cut, one row per lowered line."""
    return (
        select(Application.extends_id)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .join(GrantLine)
        .where(Application.state == ApplicationState.DECIDED, IN_EFFECT, GrantLine.ore < 0)
    )


def map_lowering_changes(session: Session, initiative: Initiative) -> dict[Application, set[int]]:
    """Map each pending change to the years in which it would lower a line."""
    return {
        change: {
            year
            for line in ruling_queries.list_applied_lines(session, change.id)
            for year, ore in line.years.items()
            if ore < 0
        }
        for change in agreement_queries.list_changes_under_way(session, initiative.application_ids)
    }


def map_reported_usage(session: Session, initiative: Initiative) -> dict[Key, int]:
    """Return the öre per line of the latest report, for the years it fully covers, less what is not accepted.

    Until that report is accepted, the statement about the one before it stands.
    """
    schedule = reports.get_schedule(session, initiative)
    if not schedule.sent:
        return {}
    report, batch_id = schedule.rows[max(schedule.sent)], schedule.sent[max(schedule.sent)].batch_id
    account = get_account(session, initiative)
    return {
        Key(text, year): compute_accepted(ore, account.get_line(Key(text, year)).disallowed)
        for (text, year), ore in sheet.map_used_by_line(
            figures.map_counts_by_batch(session, [batch_id])[batch_id]
        ).items()
        if report.final or date(year, 12, 31) <= report.ends_on
    }


def list_year_accounts(session: Session, initiative: Initiative, balances: Account) -> list[YearAccount]:
    """Return an initiative's money year by year."""
    ledger, activity = read_initiative(session, initiative), build_initiative_activity(initiative)
    years = sorted({*balances.years, *ledger.by_year(Measure.GRANTED)})
    return [summarize_year(ledger, activity, year, balances.list_year_lines(year)) for year in years]


def list_accounts_for_year(session: Session, year: int) -> list[tuple[Application, str, YearAccount]]:
    """List (first application, owner, sums) for each activity with money for a year."""
    ledger, rows = read_grants(session, [year]), []
    for activity in ledger.list_activities(year, [Measure.GRANTED, Measure.PAID_FOR_YEAR]):
        application = session.get_one(Application, activity.application_id)
        initiative = session.get(Initiative, activity.initiative_id or 0)
        lines = get_account(session, initiative).list_year_lines(year) if initiative else []
        owner = initiative.owner if initiative else application.organisation
        if lines or ledger.total(Measure.GRANTED, year, activity):
            rows.append((application, owner, summarize_year(ledger, activity, year, lines)))
    return rows


def build_confidential_filter() -> ColumnElement[bool]:
    """Build the SQL condition for requests with a confidential case or record (rule O3)."""
    documents = select(FileVersion.document_id).join(RecordFile).where(secrecy.is_secret(RecordFile.record_id))
    frozen = aliased(FileVersion)
    versions = select(frozen.id).where(frozen.document_id.in_(documents))
    return secrecy.is_secret(Initiative.id) | PaymentRequest.file_version_id.in_(versions)


def is_request_confidential(session: Session, payment_request: PaymentRequest) -> bool:
    """Say whether one request may be secret (rule O3)."""
    query = select(PaymentRequest.id).join(Initiative).where(PaymentRequest.id == payment_request.id)
    return session.scalar(query.where(build_confidential_filter())) is not None


def compute_due_now(session: Session, initiative: Initiative, balances: Account) -> Due:
    """Return the amount that the payment plan lets the owner request today."""
    plan = [(payment.due_on, payment.ore) for payment in initiatives.list_planned_payments(session, initiative)]
    return rules.compute_due(balances, plan, clock.today())


def find_next_payment_day(session: Session, initiative: Initiative, balances: Account) -> date | None:
    plan = [(payment.due_on, payment.ore) for payment in initiatives.list_planned_payments(session, initiative)]
    return rules.find_next_payment_day(balances, plan, clock.today())


def get_account_version(session: Session, initiative: Initiative) -> int:
    """Return a counter that grows with each money entry, to detect a double submit."""
    return session.scalars(select(Initiative.account_version).filter_by(id=initiative.id)).one()


def list_line_changes(session: Session, initiative: Initiative) -> Sequence[LineChange]:
    """List the office's moves and releases for an initiative, oldest first."""
    query = select(LineChange).where(LineChange.initiative_id == initiative.id)
    return session.scalars(query.order_by(LineChange.id)).all()


def list_waivers(session: Session, initiative: Initiative) -> list[models.Waiver]:
    """List an initiative's waivers, oldest first, including voided ones. They are rare, so all are read at once."""
    query = select(models.Waiver).order_by(models.Waiver.id)
    waivers = db.memoize(session, "waivers", lambda: session.scalars(query).all())
    return [waiver for waiver in waivers if waiver.initiative_id == initiative.id]


def list_requests(session: Session, initiative: Initiative) -> Sequence[PaymentRequest]:
    """Return an initiative's requests, the latest first."""
    query = select(PaymentRequest).where(PaymentRequest.initiative_id == initiative.id)
    return session.scalars(query.order_by(PaymentRequest.number.desc())).all()


def get_request(session: Session, initiative: Initiative, number: int) -> PaymentRequest:
    """Return one request; raises NotFound."""
    payment_request = session.scalar(select(PaymentRequest).filter_by(initiative_id=initiative.id, number=number))
    return db.or_404(payment_request)


def find_open_request(session: Session, initiative: Initiative) -> PaymentRequest | None:
    """Return the request that is being written or dealt with; there is one at most."""
    return next(
        (
            payment_request
            for payment_request in list_requests(session, initiative)
            if payment_request.state in domain.OPEN
        ),
        None,
    )


def list_requests_in_states(session: Session, states: Collection[RequestState]) -> Sequence[PaymentRequest]:
    """Return all requests in some states, the one that has waited longest first."""
    return db.execute(session, _select_requests_in(states=list(states))).scalars().all()


@db.prepared
def _select_requests_in(*, states: list[RequestState]) -> db.Statement:
    return (
        select(PaymentRequest)
        .where(PaymentRequest.state.in_(states))
        .order_by(PaymentRequest.sent_on, PaymentRequest.id)
        .options(joinedload(PaymentRequest.initiative), joinedload(PaymentRequest.payment))
    )


def check_overdue_reports(session: Session, initiative: Initiative) -> list[DomainError]:
    """Return an error for each overdue report, since it holds up payments (rule PAY)."""
    return [
        DomainError(
            "payment.report_due",
            report=f"{report.name.lower()}en",
            day=format_day(report.deadline),
            number=report.number,
        )
        for report in reports.list_overdue_reports(session, initiative, clock.today())
    ]


def check_costs_decided(session: Session, initiative: Initiative, balances: Account) -> list[DomainError]:
    """Return an error while nobody has said whether the latest report includes what an old claim disallows."""
    if not balances.undecided:
        return []
    number, _ = db.require(acceptance.find_governing(reports.get_schedule(session, initiative)))
    return [DomainError("payment.undecided", amount=format_kronor(balances.undecided), number=number)]


def list_holds(session: Session, initiative: Initiative, balances: Account) -> list[DomainError]:
    """List the errors that now block checking or approving any request (rule PAY)."""
    unknown = [DomainError("payment.earlier_unknown")] if balances.unknown else []
    return [
        *list_doubt_errors(session, initiative.application_ids),
        *unknown,
        *check_costs_decided(session, initiative, balances),
        *check_overdue_reports(session, initiative),
    ]


def check_request(session: Session, payment_request: PaymentRequest) -> list[DomainError]:
    """Return the errors of an unpaid request against today's balances and owner."""
    initiative, balances = (payment_request.initiative, get_account(session, payment_request.initiative))
    if payment_request.state is RequestState.APPROVED:
        return rules.check_payable(balances.without_approved(payment_request.amounts), payment_request.amounts)
    if payment_request.state in domain.WITH_OWNER and payment_request.payee != initiative.owner:
        return [DomainError("payment.other_owner", owner=initiative.owner)]
    return rules.check_payable(balances, payment_request.amounts)


def list_former_payees(session: Session, payment_request: PaymentRequest) -> list[Person]:
    """List the people of a request's payee, if it has since handed the initiative over."""
    former = initiatives.list_former_owners(session, payment_request.initiative) if payment_request.sent_on else ()
    return [person for owner, person in former if owner == payment_request.payee != payment_request.initiative.owner]


def load_participants(session: Session, payment_request: PaymentRequest, person_id: int) -> RequestParticipants:
    """Load the facts about who has handled a request, for the state machine's guards."""
    owner_side_ids = initiatives.load_access(session, payment_request.initiative).owner_side
    unconfirmed = find_unconfirmed(session) if payment_request.state in domain.NEXT_STEP else {}
    writers = _get_writer_ids(session, payment_request)
    handlers = find_handlers(session, writers & owner_side_ids) if writers & owner_side_ids else {}
    helpers = frozenset[int]().union(*handlers.values())
    recused = _get_recused_ids(session, payment_request)
    return RequestParticipants(
        person_id, owner_side_ids, writers, payment_request.checked_by_id, unconfirmed, helpers, recused
    )


def _get_recused_ids(session: Session, payment_request: PaymentRequest) -> frozenset[int]:
    """Return who is recused in the case of the initiative, or of a change to it, while a step awaits."""
    if payment_request.state not in domain.NEXT_STEP:
        return frozenset()
    initiative = payment_request.initiative
    case_ids = [initiative.case_id, *(extension.application.case_id for extension in initiative.extensions)]
    return frozenset(recusal.person_id for recusal in list_recusals(session, case_ids))


def _get_writer_ids(session: Session, payment_request: PaymentRequest) -> frozenset[int]:
    """Return the ids of everyone who saved or sent a request that awaits the association."""
    if payment_request.state not in domain.WITH_ASSOCIATION:
        return frozenset()
    writers = select(models.RequestWriter.person_id).filter_by(request_id=payment_request.id)
    return frozenset({payment_request.written_by_id, *session.scalars(writers)})


def list_presidium(session: Session) -> list[SeatRow]:
    """Return the chair and the vice chairs of the board, not those of a committee."""
    seats = organisation.list_seats_on(session, body_id=organisation.get_board(session).id, day=clock.today())
    return [seat for seat in seats if seat.role in domain.PRESIDIUM]


def list_next_approvers(session: Session, payment_request: PaymentRequest) -> list[SeatRow]:
    """List who should check or approve next: the office, or else the chairs."""
    owner_side_ids, step = (
        initiatives.load_access(session, payment_request.initiative).owner_side,
        domain.NEXT_STEP[payment_request.state],
    )
    writers = _get_writer_ids(session, payment_request) if step is domain.RequestEvent.APPROVE else frozenset()

    recused = _get_recused_ids(session, payment_request)

    def can_take_step(person_id: int) -> bool:
        facts = RequestParticipants(person_id, owner_side_ids, writers, payment_request.checked_by_id, recused=recused)
        return not domain.REQUEST_MACHINE.blocking_reasons(payment_request.state, step, facts)

    return _list_eligible_approvers(session, can_take_step)


def list_void_confirmers(session: Session, payment: Payment) -> list[SeatRow]:
    """List who can be the second person to confirm voiding a payment."""
    owner_side_ids = initiatives.load_access(session, payment.initiative).owner_side
    return _list_eligible_approvers(
        session, lambda person_id: person_id not in {*owner_side_ids, payment.doubted_by_id}
    )


def _list_eligible_approvers(session: Session, is_eligible: Callable[[int], bool]) -> list[SeatRow]:
    """List the confirmed, eligible office staff; if there are none, such board chairs."""
    confirmed_ids = {row.person_id for row in list_approvers(session) if row.is_established}

    def filter_seats(seats: list[SeatRow]) -> list[SeatRow]:
        seat_by_person = {candidate.person_id: candidate for candidate in seats}
        return [
            seat for person_id, seat in seat_by_person.items() if person_id in confirmed_ids and is_eligible(person_id)
        ]

    return filter_seats(organisation.list_office_seats(session, clock.today())) or filter_seats(list_presidium(session))


@dataclass(frozen=True, slots=True)
class Payee:
    """An owner's known payment details; the account to suggest comes first."""

    organisation_number: str
    giros: tuple[str, ...]
    signatory: str


def load_payee(session: Session, initiative: Initiative, owner: str = "") -> Payee:
    """Collect an owner's payment details from its applications and approved requests.

    ``owner`` defaults to the current one.
    """
    owner = owner or initiative.owner
    approved = [
        payment_request
        for payment_request in list_requests(session, initiative)
        if payment_request.payee == owner and payment_request.state in {RequestState.APPROVED, RequestState.PAID}
    ]
    giros, signatories = (
        [payment_request.giro for payment_request in approved],
        [payment_request.signatory for payment_request in approved],
    )
    organisation_number = ""
    for grant in reversed(initiatives.list_grants(session, initiative)):
        organisation_answers = applications.get_answers(session, grant.application.id).get("organisation", {})
        if grant.application.organisation == owner:
            giros += [
                f"{kind} {organisation_answers[kind.lower()]}"
                for kind in domain.GIROS
                if organisation_answers.get(kind.lower())
            ]
            signatories.append(grant.agreement.owner_signatory)
            organisation_number = organisation_number or organisation_answers.get("organisation_number") or ""
    return Payee(organisation_number, tuple(giros), next(filter(None, signatories), ""))


def _list_payments_where(session: Session, *where: ColumnElement[bool]) -> Sequence[Payment]:
    return session.scalars(_select_payments(*where)).unique().all()


def _select_payments(*where: ColumnElement[bool]) -> Select[Payment]:
    return (
        select(Payment)
        .where(*where)
        .order_by(func.coalesce(Payment.paid_on, Payment.made_on), Payment.id)
        .options(
            joinedload(Payment.initiative),
            joinedload(Payment.request).joinedload(PaymentRequest.checked_by),
            joinedload(Payment.request).joinedload(PaymentRequest.approved_by),
            joinedload(Payment.parts).joinedload(PaymentPart.application),
        )
    )


def list_payments(session: Session, initiative: Initiative) -> Sequence[Payment]:
    """List an initiative's payments by date, including voided ones."""
    return _list_payments_where(session, Payment.initiative_id == initiative.id)


def list_paid_in_year(session: Session, year: int) -> Sequence[Payment]:
    """List the payments and repayments made during a year, including voided ones."""
    during = Payment.paid_on.between(date(year, 1, 1), date(year, 12, 31))
    return _list_payments_where(session, during)


def list_paid_in_or_for_year(session: Session, year: int) -> Sequence[Payment]:
    """List the payments made during a year, or at another time from that year's grants, with what a list shows."""
    during = Payment.paid_on.between(date(year, 1, 1), date(year, 12, 31))
    of_grants = Payment.paid_on.is_not(None) & Payment.parts.any(PaymentPart.year == year)
    citation = Application.decision_record_id, Application.paragraph_label, Application.decided_on, Application.moved_in
    statement = _select_payments(during | of_grants).options(
        defaultload(Payment.initiative).load_only(Initiative.name, Initiative.owner),
        defaultload(Payment.parts).defaultload(PaymentPart.application).load_only(*citation),
    )
    return session.scalars(statement).unique().all()


def list_payments_for_case(session: Session, case_id: int) -> Sequence[Payment]:
    """List the non-zero, unvoided payments funded by a decision in a case."""
    payment_ids = select(PaymentPart.payment_id).join(Application).where(Application.case_id == case_id)
    case_payments = _list_payments_where(session, Payment.id.in_(payment_ids), Payment.struck_on.is_(None))
    return [payment for payment in case_payments if payment.ore]


def get_payment_list(session: Session, number: int) -> PaymentList:
    """Return a payment list by number; raises NotFound."""
    row = session.scalar(select(PaymentList).filter_by(number=number))
    return db.or_404(row)


def list_payment_lists(session: Session, year: int) -> Sequence[PaymentList]:
    """Return the lists of a year and all that are not yet paid, the latest first."""
    unpaid = PaymentList.payments.any(Payment.paid_on.is_(None) & Payment.struck_on.is_(None))
    return session.scalars(
        select(PaymentList)
        .where(PaymentList.made_on.between(date(year, 1, 1), date(year, 12, 31)) | unpaid)
        .order_by(PaymentList.number.desc())
        .options(selectinload(PaymentList.payments))
    ).all()


def list_outstanding_claims(session: Session, initiative: Initiative | None = None) -> list[models.RepaymentClaim]:
    """List the repayment claims not yet fully repaid, for one initiative or all."""
    statement = _select_claims()
    if initiative:
        statement = statement.where(models.RepaymentClaim.initiative_id == initiative.id)
    key = f"claims {initiative and initiative.id}"
    claims = db.memoize(session, key, lambda: db.execute(session, statement).scalars().all())
    return [claim for claim in claims if claim.outstanding]


@db.prepared
def _select_claims() -> db.Statement:
    return select(models.RepaymentClaim).filter_by(struck_on=None).order_by(models.RepaymentClaim.id)


def map_voidable_entries(session: Session, initiative: Initiative) -> dict[tuple[str, int], models.VoidableEntry]:
    """Map (URL kind, id) to each of the office's own entries that can still be voided."""
    manual_kinds = {PaymentKind.EARLIER, PaymentKind.REPAID}
    last_signed_day = initiatives.get_last_signed_move_day(initiative)
    changes = [
        line_change
        for line_change in list_line_changes(session, initiative)
        if not line_change.target or line_change.made_on > last_signed_day
    ]
    entries: dict[tuple[str, int], models.VoidableEntry] = {
        **{
            ("betalning", payment.id): payment
            for payment in list_payments(session, initiative)
            if payment.kind in manual_kinds
        },
        **{("andring", line_change.id): line_change for line_change in changes},
        **{("eftergift", waiver.id): waiver for waiver in list_waivers(session, initiative)},
        **{("aterkrav", claim.id): claim for claim in list_outstanding_claims(session, initiative)},
    }
    return {key: entry for key, entry in entries.items() if not entry.struck_on}


def get_association_giro(session: Session) -> str:
    """Return the account that the association named in its latest claim."""
    latest = select(models.RepaymentClaim.giro).order_by(models.RepaymentClaim.id.desc()).limit(1)
    return session.scalar(latest.where(models.RepaymentClaim.giro != "")) or ""


def map_unsettled_initiatives(session: Session) -> dict[Initiative, int]:
    """Map each initiative that awaits settlement to its final report's version id."""
    return {initiative: version for initiative, version, settled in list_ending_initiatives(session) if not settled}


def list_ending_initiatives(session: Session) -> list[tuple[Initiative, int, bool]]:
    """List initiatives with an accepted final report that await settlement or closing.

    Each comes with that report's version id, and whether it is settled.
    """
    rows = db.execute(session, _select_ending())
    return [(initiative, version, bool(is_settled)) for initiative, version, is_settled in rows]


@db.prepared
def _select_ending() -> db.Statement:
    """Select grants with an accepted final report that are unsettled or unfinished."""
    later = aliased(ReportVersion)
    settled = exists().where(models.Settlement.report_version_id == ReportVersion.id)
    return (
        select(Initiative, ReportVersion.id, settled)
        .join(ProgressReport, ProgressReport.initiative_id == Initiative.id)
        .join(ReportVersion, ReportVersion.report_id == ProgressReport.id)
        .where(
            Initiative.application_id.is_not(None),
            ProgressReport.final,
            ProgressReport.ends_on >= Initiative.ends_on,  # or it has been extended since
            ReportVersion.accepted_at.is_not(None),
            ~exists().where(later.report_id == ProgressReport.id, later.id > ReportVersion.id),
            ~settled | Initiative.state.not_in(sorted(FINISHED_STATES)),
        )
        .order_by(ReportVersion.id)
    )


def list_payment_years(session: Session) -> list[int]:
    """Return this year and those with something granted or paid, the latest first."""
    days = (clock.today(), *session.scalars(select(Payment.paid_on).distinct()))
    granted = ruling_queries.select_granted_years().distinct()
    return sorted({*session.scalars(granted), *(day.year for day in days if day)}, reverse=True)
