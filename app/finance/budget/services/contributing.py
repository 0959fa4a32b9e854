"""Split, request and record the members' contributions."""

from collections.abc import Mapping
from datetime import date

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.documents.kinds.year import MEDLEMSBIDRAG
from app.finance.budget import documents, notifications, queries, services
from app.finance.budget.domain import sharing
from app.finance.budget.domain.sharing import Basis, EntryKind, Request
from app.finance.budget.models import Contribution, ContributionEntry, ContributionYear
from app.funding.payments.domain import format_giro_account, require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, db

_note = audit_log.Recorder("contribution")


def _locked(session: Session, year: int, version: int) -> ContributionYear | None:
    """Lock and return a year's contributions, if any; reject a stale ``version``."""
    services.wait_for(session, year)
    found = queries.contribution_year(session, year)
    if version != (found.version_id if found else 0):
        raise DomainError("budget.changed")
    return found


def _log(
    session: Session, actor: Actor | None, found: ContributionYear, action: str, did: str
) -> None:
    found.version_id += 1
    _note(session, actor, found, action, did)


def _check_covered(found: ContributionYear, row: Contribution, field: str) -> None:
    """Reject a decided amount that is below what is already requested or received."""
    one = queries.standing(found, row)
    if (taken := max(one.requested, one.received)) > one.decided:
        raise DomainError(
            "contribution.below", field=field, member=one.name, taken=format_kronor(taken)
        )


def share_out(
    session: Session,
    *,
    actor: Actor | None,
    year: int,
    version: int,
    ore: int,
    basis: Basis,
    keys: Mapping[int, int],
) -> ContributionYear:
    """Split a year's total between the members (rule SPLIT), and update any budget draft.

    Raises:
        DomainError: on ``total`` or a key; when a member has been asked for more than its share.
    """
    found = _locked(session, year, version) or ContributionYear(year=year, version_id=0)
    shares = sharing.split(ore, queries.members(session, year), basis, keys)
    before = queries.nearest_contributions(session, year)
    found.ore, found.basis, found.giro = ore, basis, before.giro if before else ""
    had = {one.member_id for one in found.contributions}
    found.contributions += [Contribution(member_id=one) for one in shares if one not in had]
    for row in found.contributions:
        row.key, row.by_key_ore = keys.get(row.member_id, 0), shares.get(row.member_id, 0)
    session.add(found)
    session.flush()
    for row in found.contributions:
        _check_covered(found, row, "total")
    each = ", ".join(f"{one.name} {format_kronor(one.by_key)}" for one in queries.standings(found))
    _log(session, actor, found, "shared", f"fördelade {format_kronor(ore)} för {year}: {each}")
    services.follow_contributions(session, actor, year)
    return found


def decide(
    session: Session,
    *,
    actor: Actor | None,
    year: int,
    version: int,
    member_id: int,
    decided: int,
    reference: str,
) -> None:
    """Record a member's own decision; an amount other than the key's needs a reference."""
    found = db.or_404(_locked(session, year, version))
    row = queries.contribution(found, member_id)
    if decided < 0 or decided % 100:
        raise DomainError("contribution.total", field="decided")
    if decided != row.by_key_ore and not reference:
        raise DomainError("contribution.why", field="reference")
    row.own_ore, row.reference = None if decided == row.by_key_ore else decided, reference
    _check_covered(found, row, "decided")
    did = f"registrerade att {row.member.name} bidrar med {format_kronor(decided)}"
    _log(session, actor, found, "decided", f"{did}: {reference}" if reference else did)
    services.follow_contributions(session, actor, year)


def request(
    session: Session, *, actor: Actor | None, year: int, version: int, asking: Request
) -> None:
    """Create and register a request letter per member, e-mailing those with an address.

    Raises:
        DomainError: on a member's amount, ``due_on``, ``giro`` or ``message``.
    """
    found = db.or_404(_locked(session, year, version))
    if not asking.asked:
        raise DomainError("contribution.nothing")
    if asking.due_on < clock.today():
        raise DomainError("contribution.due", field="due_on")
    require_no_personal_numbers(message=asking.message)
    found.giro = format_giro_account(asking.giro_kind, asking.giro)
    rows = [queries.contribution(found, member_id) for member_id in asking.asked]
    for row in rows:
        ore, field = asking.asked[row.member_id][0], f"ore-{row.member_id}"
        sharing.check_entry(EntryKind.REQUESTED, ore, queries.standing(found, row), field)
    heading = f"Medlemsbidrag {year}"
    found.case = found.case or register.open_case(session, actor=actor, heading=heading)
    session.flush()
    for row in rows:
        _ask(session, actor, found, row, asking)


def _ask(
    session: Session,
    actor: Actor | None,
    found: ContributionYear,
    row: Contribution,
    asking: Request,
) -> None:
    member, (ore, row.email) = queries.standing(found, row), asking.asked[row.member_id]
    context = documents.request_context(session, found, member, asking, actor.name if actor else "")
    file = register.register_document(
        session,
        MEDLEMSBIDRAG,
        context,
        actor=actor,
        filename=f"{context['rubrik']}, {member.name}.docx",
        case_id=db.or_404(found.case_id),
        content=f"{context['rubrik']}: {format_kronor(ore)}",
        is_public=True,
        direction=RecordDirection.OUT,
        counterpart=member.name,
    )
    made = ContributionEntry(
        kind=EntryKind.REQUESTED,
        ore=ore,
        dated=clock.today(),
        due_on=asking.due_on,
        sent_to=row.email,
        file_version_id=file.id,
    )
    row.entries.append(made)
    _log(session, actor, found, "requested", f"begärde {format_kronor(ore)} av {member.name}")
    notifications.queue_contribution_request(session, found, made, file)


def remind(
    session: Session, *, actor: Actor | None, year: int, version: int, member_id: int, email: str
) -> None:
    """E-mail a member its overdue amount, attaching the latest request that is past due."""
    found = db.or_404(_locked(session, year, version))
    row = queries.contribution(found, member_id)
    today = clock.today()
    ore = queries.standing(found, row).overdue(today)
    if not ore:
        raise DomainError("budget.changed")
    *_, entry = (
        one for one in row.standing(EntryKind.REQUESTED) if one.due_on and one.due_on < today
    )
    row.email = email
    _log(session, actor, found, "reminded", f"påminde {row.member.name} om {format_kronor(ore)}")
    notifications.queue_contribution_reminder(
        session, found, email, db.or_404(entry.file_version), ore
    )


def receive(
    session: Session,
    *,
    actor: Actor | None,
    year: int,
    version: int,
    member_id: int,
    ore: int,
    day: date,
) -> None:
    """Record a payment, requested or not; raises DomainError on ``ore`` or ``day``."""
    found = db.or_404(_locked(session, year, version))
    row = queries.contribution(found, member_id)
    sharing.check_entry(EntryKind.RECEIVED, ore, queries.standing(found, row), "ore")
    if day > clock.today():
        raise DomainError("budget.future", field="day")
    if day.year < year - 1:  # the autumn before, it may be paid in advance
        raise DomainError("contribution.too_early", field="day", year=year)
    row.entries.append(ContributionEntry(kind=EntryKind.RECEIVED, ore=ore, dated=day))
    did = f"registrerade att {row.member.name} betalade {format_kronor(ore)} {day}"
    _log(session, actor, found, "received", did)


def strike(
    session: Session, *, actor: Actor | None, year: int, version: int, member_id: int, entry_id: int
) -> None:
    """Void a request or payment, keeping it visible; notify the member if it was e-mailed."""
    found = db.or_404(_locked(session, year, version))
    row = queries.contribution(found, member_id)
    entry = db.or_404(next((e for e in row.entries if e.id == entry_id and not e.struck_on), None))
    entry.struck_on = clock.today()
    what = f"{entry.name.lower()} {entry.dated} på {format_kronor(entry.ore)}, {row.member.name}"
    _log(session, actor, found, "struck", f"makulerade {what}")
    notifications.queue_contribution_withdrawn(session, found, entry, row.member.name)
