"""Split, request and record the members' contributions."""

from collections.abc import Mapping
from datetime import date
from itertools import takewhile

from sqlalchemy.orm import Session

from app.association.organisation.queries import map_member_addresses
from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.documents.kinds.year import MEDLEMSBIDRAG
from app.finance.budget import documents, notifications, queries, services
from app.finance.budget.domain import contribution_shares
from app.finance.budget.domain.contribution_shares import Basis, EntryKind, Request
from app.finance.budget.models import Contribution, ContributionEntry, ContributionYear
from app.funding.payments.domain.requests import format_giro_account
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, db

_record_audit = audit_log.Recorder("contribution")


def _lock_contribution_year(session: Session, year: int, version: int) -> ContributionYear | None:
    """Lock and return a year's contributions, if any; reject a stale ``version``."""
    services.lock_year(session, year)
    contribution_year = queries.find_contribution_year(session, year)
    if version != (contribution_year.version_id if contribution_year else 0):
        raise DomainError("budget.changed")
    return contribution_year


def _record_change(
    session: Session, actor: Actor | None, contribution_year: ContributionYear, action: str, message: str
) -> None:
    """Write an audit entry and bump the year's version, so that open pages become stale."""
    contribution_year.version_id += 1
    _record_audit(session, actor, contribution_year, action, message)


def _require_decided_covers_entries(contribution: Contribution, covered: int, field: str) -> None:
    """Reject a decided amount that is below what was already ``covered`` by requests and payments."""
    if covered > contribution.ore:
        raise DomainError(
            "contribution.below", field=field, member=contribution.member.name, taken=format_kronor(covered)
        )


def split_contributions(
    session: Session, *, actor: Actor | None, year: int, version: int, ore: int, basis: Basis, keys: Mapping[int, int]
) -> ContributionYear:
    """Split a year's total between the members (rule SPLIT), and update any budget draft.

    Raises:
        DomainError: on ``total`` or a key; when a member has been asked for more than its share.
    """
    contribution_year = _lock_contribution_year(session, year, version) or ContributionYear(year=year, version_id=0)
    shares = contribution_shares.split_contributions(ore, queries.list_members(session, year), basis, keys)
    covered = {share.member_id: share.covered for share in queries.list_member_shares(contribution_year)}
    nearest_year = queries.find_nearest_contribution_year(session, year)
    contribution_year.ore, contribution_year.basis = ore, basis
    contribution_year.giro = nearest_year.giro if nearest_year else ""
    existing_member_ids = {contribution.member_id for contribution in contribution_year.contributions}
    contribution_year.contributions += [
        Contribution(member_id=member_id) for member_id in shares if member_id not in existing_member_ids
    ]
    for contribution in contribution_year.contributions:
        contribution.key = keys.get(contribution.member_id, 0)
        contribution.by_key_ore = shares.get(contribution.member_id, 0)
    session.add(contribution_year)
    session.flush()
    for contribution in contribution_year.contributions:
        _require_decided_covers_entries(contribution, covered.get(contribution.member_id, 0), "total")
    shares_text = ", ".join(
        f"{share.name} {format_kronor(share.by_key)}" for share in queries.list_member_shares(contribution_year)
    )
    _record_change(
        session, actor, contribution_year, "shared", f"fördelade {format_kronor(ore)} för {year}: {shares_text}"
    )
    services.sync_draft_contributions(session, actor, year)
    return contribution_year


def record_member_decision(
    session: Session, *, actor: Actor | None, year: int, version: int, member_id: int, decided: int, reference: str
) -> None:
    """Record the amount that a member has decided on, and update any budget draft.

    An amount other than the key's needs a reference.
    """
    contribution_year = db.or_404(_lock_contribution_year(session, year, version))
    contribution = queries.get_contribution(contribution_year, member_id)
    if decided < 0 or decided % 100:
        raise DomainError("contribution.total", field="decided")
    if decided != contribution.by_key_ore and not reference:
        raise DomainError("contribution.why", field="reference")
    covered = queries.build_member_share(contribution_year, contribution).covered
    contribution.own_ore, contribution.reference = (None if decided == contribution.by_key_ore else decided, reference)
    _require_decided_covers_entries(contribution, covered, "decided")
    message = f"registrerade att {contribution.member.name} bidrar med {format_kronor(decided)}"
    _record_change(session, actor, contribution_year, "decided", f"{message}: {reference}" if reference else message)
    services.sync_draft_contributions(session, actor, year)


def _is_repeat(contribution: Contribution, kind: EntryKind, ore: int, day: date, due_on: date | None = None) -> bool:
    """Say whether a request or a payment is entered already, with none of the other kind after it."""
    standing = (entry for entry in reversed(contribution.entries) if not entry.struck_on)
    latest = takewhile(lambda entry: entry.kind is kind, standing)
    return any((entry.ore, entry.dated, entry.due_on) == (ore, day, due_on) for entry in latest)


def request_contributions(
    session: Session, *, actor: Actor | None, year: int, version: int, payment_request: Request
) -> None:
    """Create and register a request letter per member, e-mailing those with an address.

    Raises:
        DomainError: on a member's amount, ``due_on``, ``giro`` or ``message``.
    """
    contribution_year = db.or_404(_lock_contribution_year(session, year, version))
    if not payment_request.by_member:
        raise DomainError("contribution.nothing")
    if payment_request.due_on < clock.today():
        raise DomainError("contribution.due", field="due_on")
    check_typed_text(session, contribution_year, message=payment_request.message)
    contribution_year.giro = format_giro_account(payment_request.giro_kind, payment_request.giro)
    contributions = [queries.get_contribution(contribution_year, member_id) for member_id in payment_request.by_member]
    amounts = ((each, payment_request.by_member[each.member_id][0]) for each in contributions)
    if all(_is_repeat(each, EntryKind.REQUESTED, ore, clock.today(), payment_request.due_on) for each, ore in amounts):
        raise DomainError("contribution.requested_twice", field="due_on")
    for contribution in contributions:
        ore, field = (payment_request.by_member[contribution.member_id][0], f"ore-{contribution.member_id}")
        contribution_shares.require_within_remaining(
            EntryKind.REQUESTED, ore, queries.build_member_share(contribution_year, contribution), field
        )
    heading = f"Medlemsbidrag {year}"
    contribution_year.case = contribution_year.case or register_cases.open_case(session, actor=actor, heading=heading)
    session.flush()
    for contribution in contributions:
        _send_request(session, actor, contribution_year, contribution, payment_request)


def _send_request(
    session: Session,
    actor: Actor | None,
    contribution_year: ContributionYear,
    contribution: Contribution,
    payment_request: Request,
) -> None:
    """Register one member's request letter, record and audit the entry, and e-mail it."""
    member = queries.build_member_share(contribution_year, contribution)
    ore, email = payment_request.by_member[contribution.member_id]
    _remember_address(session, contribution, email)
    context = documents.build_request_context(
        session, contribution_year, member, payment_request, actor.name if actor else ""
    )
    file = register_records.register_document(
        session,
        MEDLEMSBIDRAG,
        context,
        actor=actor,
        filename=f"{context['rubrik']}, {member.name}.docx",
        case_id=db.require(contribution_year.case_id),
        content=f"{context['rubrik']}: {format_kronor(ore)}",
        is_public=True,
        direction=RecordDirection.OUT,
        counterpart=member.name,
    )
    entry = ContributionEntry(
        kind=EntryKind.REQUESTED,
        ore=ore,
        dated=clock.today(),
        due_on=payment_request.due_on,
        sent_to=email,
        file_version_id=file.id,
    )
    contribution.entries.append(entry)
    _record_change(session, actor, contribution_year, "requested", f"begärde {format_kronor(ore)} av {member.name}")
    notifications.queue_contribution_request(session, contribution_year, entry, file)


def _remember_address(session: Session, contribution: Contribution, email: str) -> None:
    """Keep an invoice address only if it is not the register's, so that the register's can still be corrected."""
    contribution.email = "" if email == map_member_addresses(session)[contribution.member_id] else email


def send_reminder(
    session: Session, *, actor: Actor | None, year: int, version: int, member_id: int, email: str
) -> None:
    """E-mail a member its overdue amount, attaching the latest request that is past due."""
    contribution_year = db.or_404(_lock_contribution_year(session, year, version))
    contribution = queries.get_contribution(contribution_year, member_id)
    today = clock.today()
    ore = queries.build_member_share(contribution_year, contribution).overdue(today)
    if not ore:
        raise DomainError("budget.changed")
    requests = contribution.list_active_entries(EntryKind.REQUESTED)
    *_, entry = (request for request in requests if request.due_on and request.due_on < today)
    _remember_address(session, contribution, email)
    _record_change(
        session, actor, contribution_year, "reminded", f"påminde {contribution.member.name} om {format_kronor(ore)}"
    )
    notifications.queue_contribution_reminder(session, contribution_year, email, db.require(entry.file_version), ore)


def record_payment(
    session: Session, *, actor: Actor | None, year: int, version: int, member_id: int, ore: int, day: date
) -> None:
    """Record a payment, requested or not; raises DomainError on ``ore`` or ``day``."""
    contribution_year = db.or_404(_lock_contribution_year(session, year, version))
    contribution = queries.get_contribution(contribution_year, member_id)
    if _is_repeat(contribution, EntryKind.RECEIVED, ore, day):
        raise DomainError("contribution.paid_twice", field="ore")
    contribution_shares.require_within_remaining(
        EntryKind.RECEIVED, ore, queries.build_member_share(contribution_year, contribution), "ore"
    )
    if day > clock.today():
        raise DomainError("budget.future", field="day")
    if day.year < year - 1:  # the autumn before, it may be paid in advance
        raise DomainError("contribution.too_early", field="day", year=year)
    contribution.entries.append(ContributionEntry(kind=EntryKind.RECEIVED, ore=ore, dated=day))
    message = f"registrerade att {contribution.member.name} betalade {format_kronor(ore)} {day}"
    _record_change(session, actor, contribution_year, "received", message)


def void_entry(
    session: Session, *, actor: Actor | None, year: int, version: int, member_id: int, entry_id: int
) -> None:
    """Void a request or payment, keeping it visible; notify the member if it was e-mailed."""
    contribution_year = db.or_404(_lock_contribution_year(session, year, version))
    contribution = queries.get_contribution(contribution_year, member_id)
    entry = db.or_404(next((row for row in contribution.entries if row.id == entry_id and not row.struck_on), None))
    entry.struck_on = clock.today()
    description = f"{entry.name.lower()} {entry.dated} på {format_kronor(entry.ore)}, {contribution.member.name}"
    _record_change(session, actor, contribution_year, "struck", f"makulerade {description}")
    notifications.queue_contribution_withdrawn(session, contribution_year, entry, contribution.member.name)
