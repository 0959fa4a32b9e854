"""Queries for payment requests and payments, in a deterministic order."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import ColumnElement, Select, exists, func, select
from sqlalchemy.orm import Session, aliased, joinedload, selectinload

from app.association.accounts.models import Person, User
from app.association.organisation import queries as organisation
from app.association.organisation.queries import SeatRow
from app.association.register.models import Record, RecordFile
from app.documents.files.models import FileVersion
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.domain import AgreementState
from app.funding.applications import queries as applications
from app.funding.applications.domain import ApplicationState
from app.funding.applications.models import Application
from app.funding.approvers.queries import find_handlers, find_unconfirmed, list_approvers
from app.funding.figures import queries as figures
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import OVER
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import activity_of, read_grants, read_initiative
from app.funding.payments import domain, models
from app.funding.payments.domain import Hands, PaymentKind, RequestState
from app.funding.payments.domain import account as rules
from app.funding.payments.domain.account import Account, Due, GrantedPart, Key, LineAccount
from app.funding.payments.domain.years import YearAccount, summarize_year
from app.funding.payments.models import (
    LineChange,
    Payment,
    PaymentList,
    PaymentPart,
    PaymentRequest,
)
from app.funding.reports import queries as reports
from app.funding.reports.domain import sheet
from app.funding.reports.models import ProgressReport, ReportVersion
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.funding.rulings.queries import IN_EFFECT
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.money import sum_by_key
from app.kernel.database import db
from app.kernel.database.audit_log import AuditEntry
from app.kernel.text.swedish import format_day


def lock(session: Session, found: Initiative) -> None:
    """Lock the initiative's row for a change to its money, and expire cached objects."""
    session.flush()
    session.execute(select(Initiative.id).where(Initiative.id == found.id).with_for_update())
    session.expire_all()


def account(session: Session, found: Initiative) -> Account:
    """Return an initiative's balances per budget line; memoized."""
    return db.memoize(session, f"account {found.id}", lambda: _compute_account(session, found))


def _compute_account(session: Session, found: Initiative) -> Account:
    sums: defaultdict[Key, Counter[str]] = defaultdict(Counter)
    for line in initiatives.granted_lines(session, found):
        sums[Key(line.text, line.year)]["agreed"] += line.ore
    signed = initiatives.application_ids(found)
    unsigned = _unsigned(session, signed)
    for change in (one for one in line_changes(session, found) if not one.struck_on):
        if change.target is None:
            sums[change.key]["released"] += change.ore
        else:
            sums[change.key]["moved"] -= change.ore
            sums[Key(change.target, change.year)]["moved"] += change.ore
    for line_key, ore in initiatives.signed_moves(session, found).items():
        sums[Key(*line_key)]["moved"] -= ore
    parts = []
    for part, paid_on in session.execute(
        select(PaymentPart, Payment.paid_on)
        .join(Payment)
        .where(Payment.initiative_id == found.id, Payment.struck_on.is_(None))
        .order_by(PaymentPart.id)
    ):
        sums[part.key]["paid" if paid_on else "approved"] += part.ore
        parts.append(GrantedPart(part.key, part.application_id, part.ore))
    _cut(sums, _decided_lines(session, unsigned))
    used = reports.used_by_final_report(session, found)
    last_unknown = clock.today().year if found.payments_missing else 0
    lines = [
        LineAccount(
            key,
            used=None if used is None else used.get(key, 0),
            unknown=key.year <= last_unknown,
            **sums[key],
        )
        for key in sorted(sums, key=lambda key: key.year)
        if any(sums[key].values())
    ]
    raised = +_decided_lines(session, signed[1:])
    return Account(lines, _grants(session, signed, unsigned), parts, raised)


def _unsigned(session: Session, signed: Sequence[int]) -> list[int]:
    """Return the changes that the board has granted and that wait for their agreement."""
    return [
        one.id
        for one in agreement_queries.list_changes_under_way(session, signed)
        if one.awaits_agreement
    ]


def _decided_lines(session: Session, changes: Sequence[int]) -> Counter[tuple[int, Key]]:
    """Sum what the decisions on some changes add to or take from each line."""
    found: Counter[tuple[int, Key]] = Counter()
    for decision in filter(
        None, (ruling_queries.latest_in_effect(session, one) for one in changes)
    ):
        for line in decision.lines:
            found[decision.application_id, Key(line.text, line.year)] += line.ore
    return found


def _cut(sums: Mapping[Key, Counter[str]], decided: Counter[tuple[int, Key]]) -> None:
    """Add unsigned changes' cuts to ``sums``; an advance that only changes line is not owed."""
    raised = sum_by_key((key.year, ore) for (_, key), ore in (+decided).items())
    for (_, key), ore in (-decided).items():
        if line := sums.get(key):  # a cut that names no line is felt in its year
            unpaid = line["agreed"] + line["moved"] - line["released"] - line["paid"]
            follows = min(max(ore - max(unpaid, 0), 0), raised[key.year])
            raised[key.year] -= follows
            line["cut"] += ore - follows


def _grants(
    session: Session, signed: Sequence[int], unsigned: Sequence[int]
) -> dict[tuple[int, int], int]:
    """Return each decision's funding: increases count once signed (rule AGR), cuts at once."""
    decided = [
        (one, ruling_queries.granted_by_year(session, [one])) for one in (*signed, *unsigned)
    ]
    return rules.standing_grants(
        (one, {year: ore for year, ore in years.items() if ore < 0 or one in signed})
        for one, years in decided
    )


def committed_by_line(session: Session, found: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre that each line must keep, whatever is changed."""
    return dict(rules.committed(account(session, found)).items())


def moved_by_line(session: Session, found: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre per line that the office has moved and no agreement includes yet."""
    lines = account(session, found).lines if line_changes(session, found) else ()
    return {one.key: one.moved for one in lines if one.moved}


def released_by_line(session: Session, found: Initiative) -> dict[tuple[str, int], int]:
    """Return the öre per line that the office has released to the frame."""
    lines = account(session, found).lines if line_changes(session, found) else ()
    return {one.key: one.released for one in lines}


def already_returned_by_year(
    session: Session, application_id: int, change: Mapping[tuple[str, int], int]
) -> dict[int, int]:
    """Return the öre per year that a change would return to the frame a second time.

    ``application_id`` is the application that the change continues, and ``change`` is each line's
    increase or decrease.
    """
    found = initiatives.initiative_of(session, application_id)
    if found is None or not line_changes(session, found):
        return {}
    return rules.given_way(
        account(session, found), {Key(*line): ore for line, ore in change.items()}
    )


def agreement_is_out(session: Session, found: Initiative) -> bool:
    """Return whether a change's agreement, with a new budget, is waiting to be signed."""
    changes = agreement_queries.list_changes_under_way(session, initiatives.application_ids(found))
    rows = (agreement_queries.agreement(session, one.id) for one in changes if one.topic)
    return any(one and one.state is AgreementState.OFFERED for one in rows)


def unrecorded(session: Session, found: Initiative, money: Account) -> bool:
    """Return whether payments may be missing; the office's own statement takes precedence."""
    if found.payments_missing is not None:
        return found.payments_missing
    return rules.unrecorded(money, due_now(session, found, money), clock.today())


def payments_missing(session: Session) -> Sequence[Initiative]:
    """List the initiatives whose earlier payments the office has yet to enter."""
    return db.execute(session, _select_payments_missing()).scalars().all()


@db.prepared
def _select_payments_missing() -> db.Statement:
    history = Initiative.moved_in & Initiative.state.in_(OVER)  # its own page still says so
    return (
        select(Initiative)
        .where(Initiative.payments_missing.is_(True), ~history)
        .order_by(Initiative.name, Initiative.id)
    )


def doubted(session: Session) -> Sequence[Payment]:
    """List the entered payments that somebody has asked to have voided."""
    return db.execute(session, _select_doubted()).scalars().all()


@db.prepared
def _select_doubted() -> db.Statement:
    return _select_payments(Payment.doubted_by_id.is_not(None), Payment.struck_on.is_(None))


def lowered(session: Session, case_id: int | None = None) -> list[Initiative]:
    """List the initiatives with a decided cut whose agreement is not yet signed."""
    cuts = _select_cuts()
    if case_id:
        cuts = cuts.where(Application.case_id == case_id)
    ids = db.fetch_rows(session, cuts).scalars()
    found = (initiatives.initiative_of(session, one) for one in sorted(set(filter(None, ids))))
    return list(filter(None, found))


@db.prepared
def _select_cuts() -> db.Statement:
    return (
        select(Application.extends_id)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .join(GrantLine)
        .where(Application.state == ApplicationState.DECIDED, IN_EFFECT, GrantLine.ore < 0)
    )


def list_revised(session: Session) -> list[Initiative]:
    """Return the initiatives with a decision that was revised after its agreement was signed."""
    return list(db.execute(session, _select_revised()).scalars())


@db.prepared
def _select_revised() -> db.Statement:
    signed = initiatives.signed_applications()
    revised = select(ApplicationDecision.application_id).where(ApplicationDecision.signed_for)
    ids = select(signed.c.initiative_id).where(signed.c.application_id.in_(revised))
    return select(Initiative).where(Initiative.id.in_(ids)).order_by(Initiative.id)


def lowering(session: Session, found: Initiative) -> dict[Application, set[int]]:
    """Map each pending change to the years in which it would lower a line."""
    return {
        one: {
            year
            for line in ruling_queries.lines_of(session, one.id)
            for year, ore in line.years.items()
            if ore < 0
        }
        for one in agreement_queries.list_changes_under_way(
            session, initiatives.application_ids(found)
        )
    }


def reported(session: Session, found: Initiative) -> dict[Key, int]:
    """Return the öre used per line by the latest report, for the years it fully covers."""
    own = reports.schedule(session, found)
    if not own.sent:
        return {}
    row, batch = own.rows[max(own.sent)], own.sent[max(own.sent)].batch_id
    return {
        Key(text, year): ore
        for (text, year), ore in sheet.used(figures.counts(session, [batch])[batch]).items()
        if row.final or date(year, 12, 31) <= row.ends_on
    }


def list_year_accounts(
    session: Session, initiative: Initiative, money: Account
) -> list[YearAccount]:
    """Return an initiative's money year by year."""
    ledger, activity = read_initiative(session, initiative), activity_of(initiative)
    years = sorted({*money.years, *ledger.by_year(Measure.GRANTED)})
    return [summarize_year(ledger, activity, year, money.of(year)) for year in years]


def of_year(session: Session, year: int) -> list[tuple[Application, str, YearAccount]]:
    """List (first application, owner, sums) for each activity with money for a year."""
    ledger, rows = read_grants(session, [year]), []
    for activity in ledger.list_activities(year, [Measure.GRANTED, Measure.PAID_FOR_YEAR]):
        application = session.get_one(Application, activity.application_id)
        initiative = session.get(Initiative, activity.initiative_id or 0)
        lines = account(session, initiative).of(year) if initiative else []
        owner = initiative.owner if initiative else application.organisation
        if lines or ledger.total(Measure.GRANTED, year, activity):
            rows.append((application, owner, summarize_year(ledger, activity, year, lines)))
    return rows


def marked() -> ColumnElement[bool]:
    """Build the SQL condition for requests with a confidential case or record (rule O3)."""
    documents = (
        select(FileVersion.document_id)
        .join(RecordFile)
        .join(Record)
        .where(Record.confidentiality_provision != "")
    )
    frozen = aliased(FileVersion)
    versions = select(frozen.id).where(frozen.document_id.in_(documents))
    return initiatives.is_marked_case() | PaymentRequest.file_version_id.in_(versions)


def is_marked(session: Session, row: PaymentRequest) -> bool:
    """Say whether one request may be secret (rule O3)."""
    own = select(PaymentRequest.id).join(Initiative).where(PaymentRequest.id == row.id)
    return session.scalar(own.where(marked())) is not None


def due_now(session: Session, found: Initiative, money: Account) -> Due:
    """Return the amount that the payment plan lets the owner request today."""
    plan = [(one.due_on, one.ore) for one in initiatives.planned_payments(session, found)]
    return rules.due(money, plan, clock.today())


def version(session: Session, found: Initiative) -> int:
    """Return a counter that grows with each money entry, to detect a double submit."""
    entries = select(func.count()).where(
        AuditEntry.subject_type == Initiative.__tablename__,
        AuditEntry.subject_id == found.id,
        AuditEntry.action.startswith("economy."),
    )
    return session.scalar(entries) or 0


def line_changes(session: Session, found: Initiative) -> Sequence[LineChange]:
    """List the office's moves and releases for an initiative, oldest first."""
    own = select(LineChange).where(LineChange.initiative_id == found.id)
    return session.scalars(own.order_by(LineChange.id)).all()


def requests(session: Session, found: Initiative) -> Sequence[PaymentRequest]:
    """Return an initiative's requests, the latest first."""
    own = select(PaymentRequest).where(PaymentRequest.initiative_id == found.id)
    return session.scalars(own.order_by(PaymentRequest.number.desc())).all()


def request(session: Session, found: Initiative, number: int) -> PaymentRequest:
    """Return one request; raises NotFound."""
    row = session.scalar(select(PaymentRequest).filter_by(initiative_id=found.id, number=number))
    return db.or_404(row)


def open_request(session: Session, found: Initiative) -> PaymentRequest | None:
    """Return the request that is being written or dealt with; there is one at most."""
    return next((one for one in requests(session, found) if one.state in domain.OPEN), None)


def requests_in(session: Session, states: Collection[RequestState]) -> Sequence[PaymentRequest]:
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


def awaited_reports(session: Session, found: Initiative) -> list[DomainError]:
    """Return an error for each overdue report, since it holds up payments (rule PAY)."""
    return [
        DomainError(
            "payment.report_due",
            report=f"{one.name.lower()}en",
            day=format_day(one.deadline),
            number=one.number,
        )
        for one in reports.overdue(session, found, clock.today())
    ]


def list_holds(session: Session, found: Initiative, money: Account) -> list[DomainError]:
    """List the errors that now block checking or approving any request (rule PAY)."""
    unknown = [DomainError("payment.earlier_unknown")] if money.unknown else []
    return [*unknown, *awaited_reports(session, found)]


def faults(session: Session, row: PaymentRequest) -> list[DomainError]:
    """Return the errors of an unpaid request against today's balances and owner."""
    found, money = row.initiative, account(session, row.initiative)
    if row.state is RequestState.APPROVED:
        return rules.unpayable(money.before(row.amounts), row.amounts)
    if row.state in domain.WITH_OWNER and row.payee != found.owner:
        return [DomainError("payment.other_owner", owner=found.owner)]
    return rules.unpayable(money, row.amounts)


def former_payees(session: Session, row: PaymentRequest) -> list[Person]:
    """List the people of a request's payee, if it has since handed the initiative over."""
    former = initiatives.former_owners(session, row.initiative) if row.sent_on else ()
    return [person for owner, person in former if owner == row.payee != row.initiative.owner]


def hands(session: Session, row: PaymentRequest, person_id: int) -> Hands:
    """Load the facts about who has handled a request, for the state machine's guards."""
    side = initiatives.access(session, row.initiative).owner_side
    unconfirmed = find_unconfirmed(session) if row.state in domain.NEXT_STEP else {}
    writers = _writers(session, row)
    handlers = find_handlers(session, writers & side) if writers & side else {}
    helpers = frozenset[int]().union(*handlers.values())
    return Hands(person_id, side, writers, row.checked_by_id, unconfirmed, helpers)


def _writers(session: Session, row: PaymentRequest) -> frozenset[int]:
    """Return the ids of everyone who saved or sent a request that awaits the association."""
    if row.state not in domain.WITH_ASSOCIATION:
        return frozenset()
    logged = (
        select(User.person_id)
        .join(AuditEntry, AuditEntry.user_id == User.id)
        .where(AuditEntry.subject_type == row.__tablename__, AuditEntry.subject_id == row.id)
        .where(AuditEntry.action.in_(["payment_request.saved", "payment_request.send"]))
    )
    return frozenset({row.written_by_id, *session.scalars(logged)})


def presidium(session: Session) -> list[SeatRow]:
    """Return the chair and the vice chairs of the board, not those of a committee."""
    seats = organisation.list_seats_on(
        session, body_id=organisation.get_board(session).id, day=clock.today()
    )
    return [one for one in seats if one.role in domain.PRESIDIUM]


def in_turn(session: Session, row: PaymentRequest) -> list[SeatRow]:
    """List who should check or approve next: the office, or else the chairs."""
    side, step = initiatives.access(session, row.initiative).owner_side, domain.NEXT_STEP[row.state]
    writers = _writers(session, row) if step is domain.RequestEvent.APPROVE else frozenset()

    def able(person_id: int) -> bool:
        facts = Hands(person_id, side, writers, row.checked_by_id)
        return not domain.REQUEST_MACHINE.blocking_reasons(row.state, step, facts)

    return _asked(session, able)


def second_persons(session: Session, row: Payment) -> list[SeatRow]:
    """List who can be the second person to confirm voiding a payment."""
    side = initiatives.access(session, row.initiative).owner_side
    return _asked(session, lambda person_id: person_id not in {*side, row.doubted_by_id})


def _asked(session: Session, able: Callable[[int], bool]) -> list[SeatRow]:
    present = {row.person_id for row in list_approvers(session) if row.is_established}

    def of(seats: list[SeatRow]) -> list[SeatRow]:
        each = {one.person_id: one for one in seats}
        return [seat for person, seat in each.items() if person in present and able(person)]

    return of(organisation.list_office_seats(session, clock.today())) or of(presidium(session))


@dataclass(frozen=True, slots=True)
class Payee:
    """An owner's known payment details; the account to suggest comes first."""

    organisation_number: str
    giros: tuple[str, ...]
    signatory: str


def payee(session: Session, found: Initiative, owner: str = "") -> Payee:
    """Collect an owner's payment details from its applications and approved requests.

    ``owner`` defaults to the current one.
    """
    owner = owner or found.owner
    approved = [
        one
        for one in requests(session, found)
        if one.payee == owner and one.state in {RequestState.APPROVED, RequestState.PAID}
    ]
    giros, names = [one.giro for one in approved], [one.signatory for one in approved]
    number = ""
    for grant in reversed(initiatives.grants(session, found)):
        said = applications.answers(session, grant.application.id).get("organisation", {})
        if grant.application.organisation == owner:
            giros += [
                f"{kind} {said[kind.lower()]}" for kind in domain.GIROS if said.get(kind.lower())
            ]
            names.append(grant.agreement.owner_signatory)
            number = number or said.get("organisation_number") or ""
    return Payee(number, tuple(giros), next(filter(None, names), ""))


def _payments(session: Session, *where: ColumnElement[bool]) -> Sequence[Payment]:
    return session.scalars(_select_payments(*where)).all()


def _select_payments(*where: ColumnElement[bool]) -> Select[Payment]:
    return (
        select(Payment)
        .where(*where)
        .order_by(func.coalesce(Payment.paid_on, Payment.made_on), Payment.id)
        .options(
            joinedload(Payment.initiative),
            joinedload(Payment.request).joinedload(PaymentRequest.checked_by),
            joinedload(Payment.request).joinedload(PaymentRequest.approved_by),
            selectinload(Payment.parts).joinedload(PaymentPart.application),
        )
    )


def payments(session: Session, found: Initiative) -> Sequence[Payment]:
    """List an initiative's payments by date, including voided ones."""
    return _payments(session, Payment.initiative_id == found.id)


def paid_in(session: Session, year: int) -> Sequence[Payment]:
    """List the payments and repayments made during a year, including voided ones."""
    during = Payment.paid_on.between(date(year, 1, 1), date(year, 12, 31))
    return _payments(session, during)


def paid_in_or_for(session: Session, year: int) -> Sequence[Payment]:
    """List the payments made during a year, or at another time from that year's grants."""
    during = Payment.paid_on.between(date(year, 1, 1), date(year, 12, 31))
    of_grants = Payment.paid_on.is_not(None) & Payment.parts.any(PaymentPart.year == year)
    return _payments(session, during | of_grants)


def paid_by_case(session: Session, case_id: int) -> Sequence[Payment]:
    """List the non-zero payments funded by a decision in a case."""
    own = select(PaymentPart.payment_id).join(Application).where(Application.case_id == case_id)
    found = _payments(session, Payment.id.in_(own), Payment.struck_on.is_(None))
    return [one for one in found if one.ore]


def payment_list(session: Session, number: int) -> PaymentList:
    """Return a payment list by number; raises NotFound."""
    row = session.scalar(select(PaymentList).filter_by(number=number))
    return db.or_404(row)


def payment_lists(session: Session, year: int) -> Sequence[PaymentList]:
    """Return the lists of a year and all that are not yet paid, the latest first."""
    unpaid = PaymentList.payments.any(Payment.paid_on.is_(None) & Payment.struck_on.is_(None))
    return session.scalars(
        select(PaymentList)
        .where(PaymentList.made_on.between(date(year, 1, 1), date(year, 12, 31)) | unpaid)
        .order_by(PaymentList.number.desc())
        .options(selectinload(PaymentList.payments))
    ).all()


def claims(session: Session, found: Initiative | None = None) -> list[models.RepaymentClaim]:
    """List the repayment claims not yet fully repaid, for one initiative or all."""
    statement = _select_claims()
    if found:
        statement = statement.where(models.RepaymentClaim.initiative_id == found.id)
    return [claim for claim in db.execute(session, statement).scalars() if claim.outstanding]


@db.prepared
def _select_claims() -> db.Statement:
    return (
        select(models.RepaymentClaim).filter_by(struck_on=None).order_by(models.RepaymentClaim.id)
    )


def strikable(session: Session, found: Initiative) -> dict[tuple[str, int], models.Strikable]:
    """Map (URL kind, id) to each of the office's own entries that can still be voided."""
    entered = {PaymentKind.EARLIER, PaymentKind.REPAID}
    signed_for = initiatives.moves_signed_until(found)
    changes = [
        one for one in line_changes(session, found) if not one.target or one.made_on > signed_for
    ]
    every: dict[tuple[str, int], models.Strikable] = {
        **{("betalning", one.id): one for one in payments(session, found) if one.kind in entered},
        **{("andring", one.id): one for one in changes},
        **{("aterkrav", one.id): one for one in claims(session, found)},
    }
    return {name: one for name, one in every.items() if not one.struck_on}


def own_giro(session: Session) -> str:
    """Return the account that the association named in its latest claim."""
    latest = select(models.RepaymentClaim.giro).order_by(models.RepaymentClaim.id.desc()).limit(1)
    return session.scalar(latest.where(models.RepaymentClaim.giro != "")) or ""


def unsettled(session: Session) -> dict[Initiative, int]:
    """Map each initiative that awaits settlement to its final report's version id."""
    return {found: version for found, version, settled in ending(session) if not settled}


def ending(session: Session) -> list[tuple[Initiative, int, bool]]:
    """List initiatives with an accepted final report that await settlement or closing.

    Each comes with that report's version id, and whether it is settled.
    """
    rows = db.execute(session, _select_ending())
    return [(found, version, bool(done)) for found, version, done in rows]


@db.prepared
def _select_ending() -> db.Statement:
    later = aliased(ReportVersion)
    settled = exists().where(models.Settlement.report_version_id == ReportVersion.id)
    return (
        select(Initiative, ReportVersion.id, settled)
        .join(ProgressReport, ProgressReport.initiative_id == Initiative.id)
        .join(ReportVersion, ReportVersion.report_id == ProgressReport.id)
        .where(
            ProgressReport.final,
            ProgressReport.ends_on >= Initiative.ends_on,  # or it has been extended since
            ReportVersion.accepted_at.is_not(None),
            ~exists().where(later.report_id == ProgressReport.id, later.id > ReportVersion.id),
            ~settled | Initiative.state.not_in(sorted(OVER)),
        )
        .order_by(ReportVersion.id)
    )


def years(session: Session) -> list[int]:
    """Return this year and those with something granted or paid, the latest first."""
    days = (clock.today(), *session.scalars(select(Payment.paid_on).distinct()))
    granted = ruling_queries.select_granted_years().distinct()
    return sorted({*session.scalars(granted), *(day.year for day in days if day)}, reverse=True)
