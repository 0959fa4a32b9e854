"""Entries from grants, returns, requests, payments, claims and reports. ``finance.ledger`` adds budget and books."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from datetime import date, datetime
from enum import Enum, auto
from typing import Any

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Date,
    Integer,
    Label,
    Select,
    Text,
    case,
    cast,
    extract,
    func,
    literal,
    literal_column,
    null,
    or_,
    select,
    true,
    union_all,
)
from sqlalchemy.orm import Session, aliased

from app.association.register.models import Case
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.applications.models import Application
from app.funding.figures.domain.measures import Measure as ReportedMeasure
from app.funding.figures.models import Figure, FigureBatch
from app.funding.initiatives.domain import FINISHED_STATES
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.ledger.domain.activities import Activity, EarlyEnd, build_funded_activity, build_project_activity
from app.funding.ledger.domain.entries import UNKNOWN_YEAR, Ending, Entry, Ledger, Measure, Stage
from app.funding.payments.domain.requests import KIND_WORDS, WITH_ASSOCIATION, PaymentKind
from app.funding.payments.models import (
    CarryOver,
    ClaimYear,
    LineChange,
    Payment,
    PaymentPart,
    PaymentRequest,
    RepaymentClaim,
    RequestLine,
    UndonePayment,
    Waiver,
)
from app.funding.reports.models import CorrectedYear, DisallowedCost, ProgressReport, ReportVersion
from app.funding.rulings.domain.ruling import GRANTING
from app.funding.rulings.models import ApplicationDecision, GrantLine, RecordedDecision
from app.funding.rulings.queries import CARRYING_RECORD
from app.kernel.core import clock
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, prepared

whole_ledger: QuestionHook[[Session, int], Ledger] = QuestionHook()
"""Answered by ``finance.ledger`` with a year's ledger, which has budget, books and forecast too."""

project_ledgers: QuestionHook[[Session, Activity], dict[int, tuple[Ledger, int]]] = QuestionHook()
"""Answered by ``finance.ledger`` with an own project's ledger and booked income, for each year that has any."""


class _Scope(Enum):
    ALL = auto()
    YEARS = auto()
    APPLICATIONS = auto()


_GRANT_FACTS = (
    Initiative.payments_missing,
    Initiative.payments_known_on,
    Initiative.moved_in,
    Initiative.budgeted_from,
    Initiative.agreed_ends_on,
    Initiative.state.label("grant_state"),
    Initiative.starts_on.label("grant_starts_on"),
    Initiative.ends_on.label("grant_ends_on"),
)


def add_activity_columns(statement: Select[*tuple[Any, ...]]) -> Select[*tuple[Any, ...]]:
    """Add the columns that :func:`to_activity` reads to a statement that joins Application.

    A change belongs to the initiative that it continues, even before its agreement is signed.
    """
    own_and_earlier = [Application.id, Application.extends_id]
    original = aliased(Initiative)
    initiative_id = func.coalesce(
        select(func.min(original.id)).where(original.application_id.in_(own_and_earlier)).scalar_subquery(),
        select(func.min(InitiativeExtension.initiative_id))
        .where(InitiativeExtension.application_id.in_(own_and_earlier))
        .scalar_subquery(),
    )
    first_id = func.coalesce(Initiative.application_id, Application.extends_id, Application.id)
    return statement.outerjoin(Initiative, Initiative.id == initiative_id).add_columns(
        _select_case_number(func.coalesce(Initiative.case_id, Application.case_id)),
        Initiative.id.label("initiative_id"),
        *_GRANT_FACTS,
        first_id.label("first_application_id"),
        func.coalesce(Initiative.name, Application.name).label("activity_name"),
        func.coalesce(Initiative.direction, Application.direction).label("activity_direction"),
    )


def _select_case_number(case_id: Any) -> Label[str]:
    return select(Case.number).where(Case.id == case_id).scalar_subquery().label("case_number")


def to_activity(row: Any) -> Activity:
    """Build a funded activity from a row with the ``add_activity_columns`` columns."""
    return build_funded_activity(
        row.activity_name,
        initiative_id=row.initiative_id,
        application_id=row.first_application_id,
        direction=row.activity_direction or InitiativeDirection.INDIVIDUAL,
        case_number=row.case_number or "",
        payments_missing=bool(row.payments_missing),
        payments_known_on=row.payments_known_on,
        is_registered=bool(row.moved_in),
        budgeted_from=row.budgeted_from,
        ends_on=row.grant_ends_on if row.budgeted_from and row.grant_state in FINISHED_STATES else None,
        early_end=EarlyEnd(row.grant_starts_on, row.grant_ends_on, row.agreed_ends_on) if row.agreed_ends_on else None,
    )


def build_initiative_activity(initiative: Initiative) -> Activity:
    if initiative.is_own:
        ends_on = initiative.ends_on if initiative.is_described else None
        return build_project_activity(
            initiative.name, initiative.activity_id, initiative.direction, initiative.former_names, ends_on
        )
    return build_funded_activity(
        initiative.name,
        initiative_id=initiative.id,
        application_id=initiative.application_id,
        direction=initiative.direction,
        payments_missing=bool(initiative.payments_missing),
        payments_known_on=initiative.payments_known_on,
    )


def _build_scope_filter(scope: _Scope, keys: Any, year: Any, *application_ids: Any) -> ColumnElement[bool]:
    if scope is _Scope.APPLICATIONS:
        return or_(*(column.in_(keys) for column in application_ids))
    return year.in_(keys) if scope is _Scope.YEARS else true()


_OPTIONAL_COLUMNS: dict[str, Any] = {
    # When Klubba learnt of the entry, as a day or as a time.
    "known_on": Date(),
    "known_at": ApplicationDecision.written_at.type,
    # The day of a ruling that replaced it, and when Klubba learnt of that ruling.
    "ended_on": Date(),
    "end_known_on": Date(),
    "end_known_at": ApplicationDecision.written_at.type,
    "withdrawn_on": Date(),  # it was right until then
    "voided_on": Date(),  # it was a mistake
    "undone_id": Integer(),
    "payment_kind": Text(),
    "budget_cited": Text(),
    "request_number": Integer(),
    "claim_id": Integer(),
    "disallowed": BigInteger(),
    "in_doubt": Integer(),
    "carried_from": Integer(),
}


def _select_entries(
    stage: Stage, source_id: Any, application_id: Any, year: Any, ore: Any, day: Any, **optional: Any
) -> Select[*tuple[Any, ...]]:
    """Select the columns that every source of entries has, with null for the optional ones that it leaves out."""
    columns = {name: cast(null(), column_type) for name, column_type in _OPTIONAL_COLUMNS.items()} | optional
    return select(
        literal(stage.value, Text).label("stage"),
        source_id.label("source_id"),
        application_id.label("application_id"),
        year.label("year"),
        cast(func.sum(ore), BigInteger).label("ore"),
        day.label("day"),
        *(column.label(name) for name, column in columns.items()),
    )


def _select_grants(scope: _Scope, keys: Any) -> Select[*tuple[Any, ...]]:
    """Select every decision that has been in effect, once for each later decision that revises it."""
    decision, later, recorded = ApplicationDecision, aliased(ApplicationDecision), RecordedDecision
    is_revised_by_later = (
        (later.application_id == decision.application_id)
        & (later.id > decision.id)
        & (later.cause != "")
        & decision.former_record_id.is_not(None)
    )
    return (
        _select_entries(
            Stage.GRANTED,
            decision.id,
            Application.id,
            GrantLine.year,
            GrantLine.ore,
            func.coalesce(decision.meeting_on, Application.decided_on),
            # 0.1.0 and 0.2.0 wrote a decision before its § was signed.
            known_at=case(
                (recorded.recorded_at > decision.written_at, recorded.recorded_at), else_=decision.written_at
            ),
            budget_cited=case((decision.moved_in, decision.reasons)),
            ended_on=later.meeting_on,
            end_known_at=later.written_at,
            withdrawn_on=func.coalesce(decision.declined_on, Application.declined_on),
        )
        .join_from(GrantLine, decision, decision.id == GrantLine.decision_id)
        .join(Application, Application.id == decision.application_id)
        .outerjoin(recorded, recorded.record_id == CARRYING_RECORD)
        .outerjoin(later, is_revised_by_later)
        .where(decision.kind.in_(sorted(GRANTING)), CARRYING_RECORD.is_not(None) | decision.moved_in)
        .where(_build_scope_filter(scope, keys, GrantLine.year, Application.id, Application.extends_id))
        .group_by(decision.id, Application.id, GrantLine.year, recorded.id, later.id)
    )


def _select_carried(scope: _Scope, keys: Any, year: Any, ore: Any) -> Select[*tuple[Any, ...]]:
    """Select one side of the carry-overs, as amounts that the extension's § has granted or taken away."""
    row = CarryOver
    facts = {"known_on": row.made_on, "carried_from": row.year}
    return (
        _select_entries(Stage.GRANTED, func.min(row.id), row.application_id, year, ore, row.applies_on, **facts)
        .where(_build_scope_filter(scope, keys, year, row.application_id))
        .group_by(row.application_id, row.year, row.applies_on, row.made_on)
    )


def _select_returns(scope: _Scope, keys: Any) -> Select[*tuple[Any, ...]]:
    """Select the office's releases to the frame. One that followed a repayment is voided with it."""
    change, application_id = LineChange, Initiative.application_id
    return (
        _select_entries(
            Stage.RETURNED,
            change.id,
            application_id,
            change.year,
            change.ore,
            change.made_on,
            known_on=func.coalesce(change.entered_on, change.made_on),
            ended_on=change.overruled_on,
            end_known_on=change.struck_on,
            voided_on=case((change.overruled_on.is_(None), change.struck_on), else_=Payment.struck_on),
            claim_id=Payment.claim_id,
        )
        .join_from(change, Initiative, Initiative.id == change.initiative_id)
        .outerjoin(Payment, Payment.id == change.payment_id)
        .where(change.target.is_(None))
        .where(_build_scope_filter(scope, keys, change.year, application_id))
        .group_by(change.id, application_id, Payment.id)
    )


def _select_paid_parts(
    scope: _Scope, keys: Any, period: tuple[Any, Any], paid_on: Any, **optional: Any
) -> Select[*tuple[Any, ...]]:
    """Select one row per payment, application and year; a scope of years also takes what was paid in ``period``."""
    part = PaymentPart
    within = _build_scope_filter(scope, keys, part.year, part.application_id)
    return (
        _select_entries(
            Stage.PAID,
            Payment.id,
            part.application_id,
            part.year,
            part.ore,
            paid_on,
            payment_kind=cast(Payment.kind, Text),
            request_number=PaymentRequest.number,
            claim_id=Payment.claim_id,
            **optional,
        )
        .join_from(Payment, part, part.payment_id == Payment.id)
        .outerjoin(PaymentRequest, PaymentRequest.id == Payment.request_id)
        .where(within | paid_on.between(*period) if scope is _Scope.YEARS else within)
        .group_by(Payment.id, PaymentRequest.number, part.application_id, part.year)
    )


def _select_payments(scope: _Scope, keys: Any, period: tuple[Any, Any]) -> Select[*tuple[Any, ...]]:
    known_on = func.coalesce(Payment.marked_paid_on, Payment.made_on)
    paid = _select_paid_parts(scope, keys, period, Payment.paid_on, known_on=known_on, voided_on=Payment.struck_on)
    return paid.where(Payment.paid_on.is_not(None))


def _select_undone_payments(scope: _Scope, keys: Any, period: tuple[Any, Any]) -> Select[*tuple[Any, ...]]:
    undone = UndonePayment
    days = {"known_on": undone.marked_paid_on, "voided_on": undone.undone_on}
    paid = _select_paid_parts(scope, keys, period, undone.paid_on, undone_id=undone.id, **days)
    return paid.join(undone, undone.payment_id == Payment.id).group_by(undone.id)


def _select_requested(scope: _Scope, keys: Any) -> Select[*tuple[Any, ...]]:
    """Select the requests that wait for the association, one row per request and year."""
    request, line, application_id = PaymentRequest, RequestLine, Initiative.application_id
    return (
        _select_entries(
            Stage.REQUESTED,
            request.id,
            application_id,
            line.year,
            line.ore,
            request.sent_on,
            request_number=request.number,
        )
        .join_from(request, line, line.request_id == request.id)
        .join(Initiative, Initiative.id == request.initiative_id)
        .where(or_(*(request.state == state for state in sorted(WITH_ASSOCIATION))))
        .where(_build_scope_filter(scope, keys, line.year, application_id))
        .group_by(request.id, application_id, line.year)
    )


def _select_approved(scope: _Scope, keys: Any) -> Select[*tuple[Any, ...]]:
    """Select approved requests, each until it was stopped. One that is voided after it was paid has been moved."""
    part = PaymentPart
    return (
        _select_entries(
            Stage.APPROVED,
            Payment.id,
            part.application_id,
            part.year,
            part.ore,
            Payment.made_on,
            known_on=Payment.made_on,
            withdrawn_on=Payment.struck_on,
            voided_on=case((Payment.paid_on.is_not(None), Payment.struck_on)),
            request_number=PaymentRequest.number,
        )
        .join_from(Payment, part, part.payment_id == Payment.id)
        .join(PaymentRequest, PaymentRequest.id == Payment.request_id)
        .where(_build_scope_filter(scope, keys, part.year, part.application_id))
        .group_by(Payment.id, PaymentRequest.number, part.application_id, part.year)
    )


def _concerns_years(claim_id: Any, years: Any) -> ColumnElement[bool]:
    """Build the condition that a claim asks for money of these years, or has been repaid for one of them."""
    claim_year, payment, part = aliased(ClaimYear), aliased(Payment), aliased(PaymentPart)
    is_for_years = select(part.id).where(part.payment_id == payment.id, part.year.in_(years)).exists()
    repaid = select(payment.claim_id).where(payment.claim_id.is_not(None), is_for_years)
    return or_(claim_id.in_(select(claim_year.claim_id).where(claim_year.year.in_(years))), claim_id.in_(repaid))


def _select_repayments_for_other_years(_scope: _Scope, years: Any) -> Select[*tuple[Any, ...]]:
    """Select the rest of what is repaid on some years' claims, since a claim follows its repayments."""
    repayment = aliased(Payment)
    ids = select(repayment.id).where(repayment.claim_id.is_not(None), _concerns_years(repayment.claim_id, years))
    return _select_payments(_Scope.ALL, years, (None, None)).where(Payment.id.in_(ids), ~PaymentPart.year.in_(years))


def _select_claims(scope: _Scope, keys: Any) -> Select[*tuple[Any, ...]]:
    """Select claims by the year that they concern, each until it was withdrawn. A scope of years takes them whole."""
    claim, application_id = RepaymentClaim, Initiative.application_id
    within = _build_scope_filter(scope, keys, ClaimYear.year, application_id)
    return (
        _select_entries(
            Stage.CLAIMED,
            claim.id,
            application_id,
            func.coalesce(ClaimYear.year, literal_column(str(UNKNOWN_YEAR), Integer)),
            func.coalesce(ClaimYear.ore, claim.ore),
            claim.made_on,
            known_on=claim.made_on,
            withdrawn_on=claim.struck_on,
            claim_id=claim.id,
            disallowed=func.max(case((ClaimYear.taken_over_on.is_(None), ClaimYear.disallowed_ore), else_=0)),
            in_doubt=func.max(cast(ClaimYear.is_in_doubt, Integer)),
        )
        .join_from(claim, Initiative, Initiative.id == claim.initiative_id)
        .outerjoin(ClaimYear, ClaimYear.claim_id == claim.id)
        .where(_concerns_years(ClaimYear.claim_id, keys) if scope is _Scope.YEARS else within)
        .group_by(claim.id, application_id, ClaimYear.year)
    )


def _select_waivers(scope: _Scope, keys: Any) -> Select[*tuple[Any, ...]]:
    waiver = Waiver
    application_id = Initiative.application_id
    days = {"known_on": waiver.made_on, "voided_on": waiver.struck_on}
    return (
        _select_entries(Stage.WAIVED, waiver.id, application_id, waiver.year, waiver.ore, waiver.made_on, **days)
        .join_from(waiver, Initiative, Initiative.id == waiver.initiative_id)
        .where(_build_scope_filter(scope, keys, waiver.year, application_id))
        .group_by(waiver.id, application_id)
    )


_Selector = Callable[[_Scope, Any], Select[*tuple[Any, ...]]]
_DEBTS: tuple[_Selector, ...] = (_select_requested, _select_approved, _select_claims, _select_waivers)


@prepared
def _select_money(
    scope: _Scope, more: tuple[_Selector, ...], *, keys: Sequence[int], first: date, last: date
) -> Statement:
    """Select the non-zero grant, return and payment rows in a scope by date, and those of ``more``."""
    rows = union_all(
        _select_grants(scope, keys),
        _select_carried(scope, keys, CarryOver.year, -CarryOver.ore),
        _select_carried(scope, keys, CarryOver.year + literal_column("1", Integer), CarryOver.ore),
        _select_returns(scope, keys),
        _select_payments(scope, keys, (first, last)),
        _select_undone_payments(scope, keys, (first, last)),
        *(select_more(scope, keys) for select_more in more),
    ).subquery()
    statement = select(rows, Application.paragraph_label).join_from(
        rows, Application, Application.id == rows.c.application_id
    )
    return add_activity_columns(statement).where(rows.c.ore != 0).order_by(rows.c.day, rows.c.source_id)


def _pair_with_activities(rows: Iterable[Any]) -> Iterator[tuple[Any, Activity]]:
    """Yield each row with its activity. Until it is an initiative, each application gives it its own name."""
    activities: dict[int, Activity] = {}
    for row in rows:
        activity = activities.get(row.initiative_id) or to_activity(row)
        if activity.initiative_id:
            activities[activity.initiative_id] = activity
        yield row, activity


def _to_entries(rows: Iterable[Any]) -> list[Entry]:
    """Build one entry of the rows that differ only in how it ended."""
    entries: dict[tuple[Any, ...], Entry] = {}
    for row, activity in _pair_with_activities(rows):
        key = (row.stage, row.source_id, row.undone_id, row.carried_from, row.application_id, row.year)
        entry = _to_entry(row, activity)
        entries[key] = entry._replace(endings=entries[key].endings + entry.endings) if key in entries else entry
    return list(entries.values())


def _iter_endings(row: Any) -> Iterator[Ending]:
    if row.ended_on:
        yield Ending(row.ended_on, row.end_known_on or clock.local_date(row.end_known_at))
    if row.withdrawn_on:
        yield Ending(row.withdrawn_on, row.withdrawn_on)
    if row.voided_on:
        yield Ending.voided(row.voided_on)


def _to_entry(row: Any, activity: Activity) -> Entry:
    stage, href = Stage(row.stage), f"/insatser/{row.initiative_id}/pengar"
    if stage is Stage.GRANTED:
        text, href = row.budget_cited or f"Beslut {row.paragraph_label}", f"/ansokningar/{row.application_id}"
        if row.carried_from:
            text += f", oförbrukat som förs över från {row.carried_from} till {row.carried_from + 1}"
    elif stage is Stage.RETURNED:
        text = "Återföring till ramen"
    elif stage is Stage.CLAIMED:
        text = RepaymentClaim.name
    elif stage is Stage.WAIVED:
        text = Waiver.name
    elif row.request_number:
        text = f"Rekvisition {row.request_number}"
    else:
        text = KIND_WORDS[PaymentKind(row.payment_kind)]
    return Entry(
        stage,
        activity,
        row.year,
        row.ore,
        text,
        row.day,
        href,
        known_on=clock.local_date(row.known_at) if row.known_at else row.known_on,
        endings=tuple(_iter_endings(row)),
        application_id=row.application_id,
        claim_id=row.claim_id,
        disallowed=row.disallowed,
        is_in_doubt=bool(row.in_doubt),
        request_number=row.request_number,
    )


@prepared
def _select_reported(scope: _Scope, *, keys: Sequence[Any]) -> Statement:
    """Select the sum of each money figure in each accepted version of a report, the oldest first."""
    report, version, initiative = ProgressReport, ReportVersion, Initiative
    disallowed = select(cast(func.sum(DisallowedCost.ore), BigInteger)).where(
        DisallowedCost.report_version_id == version.id,
        DisallowedCost.year == extract("year", Figure.ends_on),
        DisallowedCost.replaced_on.is_(None),
    )
    # The correction of a finished year comes after the later reports that had repeated its costs.
    replaces_number = select(CorrectedYear.replaces_number).where(
        CorrectedYear.report_version_id == version.id, CorrectedYear.year == extract("year", Figure.ends_on)
    )
    return (
        select(
            initiative.id.label("initiative_id"),
            initiative.application_id.label("first_application_id"),
            initiative.name.label("activity_name"),
            initiative.direction.label("activity_direction"),
            *_GRANT_FACTS,
            _select_case_number(initiative.case_id),
            (report.final & (report.ends_on >= initiative.ends_on)).label("is_last"),
            report.number,
            report.starts_on,
            report.ends_on,
            version.accepted_at,
            FigureBatch.source,
            FigureBatch.given_at,
            Figure.measure,
            Figure.ends_on.label("year_end"),
            cast(func.sum(Figure.value), BigInteger).label("ore"),
            func.count().label("line_count"),
            disallowed.scalar_subquery().label("disallowed"),
        )
        .join_from(report, initiative, initiative.id == report.initiative_id)
        .join(version, version.report_id == report.id)
        .join(FigureBatch, FigureBatch.id == version.batch_id)
        .join(Figure, Figure.batch_id == FigureBatch.id)
        .where(Figure.measure.in_([ReportedMeasure.USED, ReportedMeasure.FORECAST]), version.accepted_at.is_not(None))
        .where(_build_scope_filter(scope, keys, Figure.ends_on, initiative.application_id))
        .group_by(initiative.id, report.id, version.id, FigureBatch.id)
        .group_by(Figure.measure, Figure.ends_on)
        .order_by(func.coalesce(replaces_number.scalar_subquery(), report.number), version.id)
    )


def _iter_reported_entries(rows: Sequence[Any]) -> Iterator[Entry]:
    """Yield ledger entries from reports, dated by the period covered, not by arrival.

    A report states what is used so far in each year, so each later report or version ends its entry.
    """
    used: dict[tuple[int, int], list[Entry]] = defaultdict(list)
    for row, activity in _pair_with_activities(rows):
        closes_year = row.is_last or row.ends_on >= row.year_end
        if (row.measure is ReportedMeasure.USED) == bool(closes_year):
            yield _to_reported_entry(row, activity, Stage.OWNER_ESTIMATE, row.given_at)
        if row.measure is ReportedMeasure.USED:
            used[row.initiative_id, row.year_end.year].append(
                _to_reported_entry(row, activity, Stage.USED, row.accepted_at)
            )
    for entries in used.values():
        endings = tuple(Ending(db.require(entry.day), db.require(entry.known_on)) for entry in entries)
        yield from (entry._replace(endings=endings[place:]) for place, entry in enumerate(entries, 1))


def _to_reported_entry(row: Any, activity: Activity, stage: Stage, known_at: datetime) -> Entry:
    sent_on, known_on = clock.local_date(row.given_at), clock.local_date(known_at)
    day = min(row.ends_on, row.year_end, sent_on)
    if row.starts_on > row.year_end:  # it restates an earlier year, whose amounts at the time stay as they were
        day = known_on
    return Entry(
        stage,
        activity,
        row.year_end.year,
        row.ore,
        f"{row.source}, inskickad {sent_on}",
        day,
        f"/insatser/{row.initiative_id}/rapporter/{row.number}",
        known_on=known_on,
        covers_to=date.max if row.is_last else row.ends_on,
        has_several_lines=row.line_count > 1,
        disallowed=row.disallowed if row.measure is ReportedMeasure.USED else None,
    )


def _load_entries(session: Session, scope: _Scope, keys: Sequence[int], *, reports: bool) -> list[Entry]:
    years = keys if scope is _Scope.YEARS else [1]
    days = {"first": date(min(years), 1, 1), "last": date(max(years), 12, 31)}
    debts = (*_DEBTS, _select_repayments_for_other_years) if scope is _Scope.YEARS else _DEBTS
    statement = _select_money(scope, debts if reports else (), keys=keys, **days)
    entries = _to_entries(db.fetch_tuples(session, statement))
    if reports:
        figure_keys = [date(year, 12, 31) for year in keys] if scope is _Scope.YEARS else keys
        rows = db.fetch_tuples(session, _select_reported(scope, keys=figure_keys))
        entries += _iter_reported_entries(rows)
    return entries


def read_entries(session: Session, years: Collection[int] | None = None, *, reports: bool = True) -> list[Entry]:
    """Load the entries of some years or all, whatever their dates, in two queries at most.

    Without ``reports``, unpaid requests and claims are left out too.
    """
    scope, keys = (_Scope.ALL, []) if years is None else (_Scope.YEARS, sorted(years))
    return memo.memoize(
        session, f"entries {scope} {keys} {reports}", lambda: _load_entries(session, scope, keys, reports=reports)
    )


def read_grants(session: Session, years: Collection[int] | None = None, as_of: date | None = None) -> Ledger:
    """Load a ledger with only granted, returned and paid amounts."""
    return Ledger.on(read_entries(session, years, reports=False), as_of)


@prepared
def _select_granted_here(*, years: Sequence[int]) -> Statement:
    grants = _select_grants(_Scope.YEARS, years).where(~Application.moved_in).subquery()
    return (
        select(grants.c.year, cast(func.sum(grants.c.ore), BigInteger).label("ore"))
        .where(grants.c.ended_on.is_(None), grants.c.withdrawn_on.is_(None))
        .group_by(grants.c.year)
        .order_by(grants.c.year)
    )


def sum_granted_here(session: Session, years: Collection[int]) -> dict[int, int]:
    """Sum the öre granted per year, excluding imported grants."""
    rows = db.fetch_rows(session, _select_granted_here(years=sorted(years)))
    return {row.year: row.ore for row in rows if row.ore}


def read_initiative(
    session: Session, initiative: Initiative, as_of: date | None = None, *, reports: bool = False
) -> Ledger:
    """Return the ledger of one initiative in all its years, without budget and books."""
    ids = initiative.application_ids
    entries = memo.memoize(
        session,
        f"entries of applications {ids} {reports}",
        lambda: _load_entries(session, _Scope.APPLICATIONS, ids, reports=reports),
    )
    return Ledger.on(entries, as_of)


def sum_granted(session: Session, initiative: Initiative) -> int:
    """Sum the öre granted to an initiative over all its years."""
    return read_initiative(session, initiative).total(Measure.GRANTED)


def map_granted_totals(session: Session, initiatives: Collection[Initiative]) -> dict[int, int]:
    """Map initiative ids to the öre granted over all their years."""
    extended = select(InitiativeExtension.application_id).where(
        InitiativeExtension.initiative_id.in_({initiative.id for initiative in initiatives})
    )
    ids = {*filter(None, (initiative.application_id for initiative in initiatives)), *session.scalars(extended)}
    entries = _load_entries(session, _Scope.APPLICATIONS, sorted(ids), reports=False)
    return Ledger.on(entries, None).by_initiative(Measure.GRANTED)


def read_year(session: Session, year: int) -> Ledger:
    """Return a year's ledger with every measure."""
    return whole_ledger(session, year)
