"""A payment request from draft, through two approvals (rule PAY) and a list, to payment."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.accounts.services.strong import append_interventions, confirm_strongly
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.association.reminders.services.arrivals import record_arrival
from app.documents.files import services as files
from app.documents.files.domain import clean_filename_part
from app.documents.kinds.reports import REKVISITION
from app.funding.initiatives import queries as initiatives
from app.funding.payments import documents, domain, notifications, queries
from app.funding.payments.domain import Asked, PaymentKind, RequestEvent, RequestState, account
from app.funding.payments.models import (
    Payment,
    PaymentList,
    PaymentRequest,
    RequestFile,
    RequestLine,
)
from app.funding.payments.services import (
    add_payment,
    advance,
    lock_request,
    raise_first,
    register_letter,
)
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log, counters
from app.kernel.mail.templating import render_email
from app.kernel.text.sensitive import mask_personal_numbers

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_note = audit_log.Recorder("payment_request")


def save(
    session: Session,
    *,
    actor: Actor,
    found: Initiative,
    version: int,
    asked: Asked,
    uploads: Sequence[tuple[str, bytes]] = (),
    removed: Collection[int] = (),
) -> PaymentRequest:
    """Save the owner's open request, or with ``version`` 0 create the next one.

    Raises:
        DomainError: on an amount, the account, a text or a file; while another is dealt with.
    """
    queries.lock(session, found)
    row = queries.open_request(session, found)
    if row and row.state not in domain.WITH_OWNER:
        raise DomainError("payment.one_at_a_time", number=row.number)
    if version != (row.version_id if row else 0):
        raise DomainError("payment.changed")
    raise_first(account.unpayable(queries.account(session, found), asked.amounts))
    domain.check_vat(asked.vat_ore, sum(asked.amounts.values()))
    texts = {"purpose": asked.purpose, "reference": asked.reference, "signatory": asked.signatory}
    texts["invoice_number"] = asked.invoice_number
    domain.refuse_personal_numbers(**texts)
    values = texts | {
        "vat_ore": asked.vat_ore,
        "giro": domain.account_number(asked.giro_kind, asked.giro),
        "payee": found.owner,
        "organisation_number": queries.payee(session, found).organisation_number,
    }
    row = row or PaymentRequest(
        initiative_id=found.id,
        number=len(queries.requests(session, found)) + 1,
        state=RequestState.DRAFT,
    )
    for name, value in values.items():
        setattr(row, name, value)
    row.written_by_id = actor.person_id
    row.lines = [
        RequestLine(text=key.text, year=key.year, ore=ore)
        for key, ore in asked.amounts.items()
        if ore
    ]
    detached = [file.file_version_id for file in row.files if file.id in removed]
    row.files = [one for one in row.files if one.id not in removed]
    session.add(row)
    flag_modified(row, "purpose")  # other lines or files alone are a new version too
    if detached:
        files.files_detached(session, actor, detached)
    for filename, content in uploads:
        _attach(session, actor, row, filename, content)
    _note(session, actor, row, "saved", f"sparade {row.amount_words} till {row.giro.lower()}")
    return row


def _attach(session: Session, actor: Actor, row: PaymentRequest, name: str, content: bytes) -> None:
    media_type = files.validate_upload(name, content)
    domain.refuse_personal_numbers(file=name)
    if hashlib.sha256(content).hexdigest() not in {file.file_version.sha256 for file in row.files}:
        stored_file = files.store_applicant_upload(
            session,
            actor=actor,
            kind="underlag",
            title=f"Underlag till rekvisition {row.number}",
            filename=name,
            media_type=media_type,
            content=content,
        )
        row.files.append(RequestFile(file_version=stored_file))


def send(session: Session, *, actor: Actor, row: PaymentRequest, version: int) -> None:
    """Freeze a request and register it as received; an overdue report only delays it.

    Raises:
        DomainError: when it no longer fits, or the office enters it without the owner's paper.
    """
    lock_request(session, row, version)
    found = row.initiative
    own = actor.person_id in initiatives.access(session, found).owner_side
    raise_first(queries.faults(session, row))
    did = "skickade in" if own else "registrerade"
    advance(session, actor, row, RequestEvent.SEND, f"{did} rekvisitionen på {row.amount_words}")
    if not own and not row.files:
        raise DomainError("payment.no_original")
    row.sent_on = clock.today()
    sent = f"{row.sent_on} av {actor.name}" + ("" if own else ", kansliet, efter bifogat original")
    _register(session, actor, row, sent, RecordDirection.IN)
    name = mask_personal_numbers(found.name)
    record_arrival(
        session, actor=actor, text=f"Rekvisition {row.number} för {name}", path=row.place
    )
    email = render_email(
        "funding/payments/email/request_received.txt",
        initiative=row.initiative,
        request=row,
        obstacles=map(format_error, queries.awaited_reports(session, found)),
    )
    notifications.queue_to_payees(session, row, email)
    if not any(one.role in OFFICE_ROLES for one in queries.in_turn(session, row)):
        notifications.queue_approval_request(session, row)


def _filename(row: PaymentRequest) -> str:
    return f"Rekvisition {row.number} {clean_filename_part(row.initiative.name)}.docx"


def _register(
    session: Session, actor: Actor, row: PaymentRequest, sent: str, direction: RecordDirection
) -> None:
    """Store the request as a Word document, and register it in the case (rule O2)."""
    context, received = (
        documents.request_context(session, row, sent),
        direction is RecordDirection.IN,
    )
    made = row.file_version = files.render_and_store(
        session,
        REKVISITION,
        context,
        actor=actor,
        filename=_filename(row),
        after=row.file_version,
    )
    register.register_record(
        session,
        actor=actor,
        case_id=row.initiative.case_id,
        direction=direction,
        counterpart=row.payee if received else actor.name,
        content=(
            f"Rekvisition {row.number}, {row.amount_words}{'' if received else ', attesterad'}"
        ),
        file_version_ids=[made.id, *(one.file_version_id for one in row.files if received)],
    )


def in_word(session: Session, row: PaymentRequest) -> tuple[str, bytes]:
    """Return the file name and bytes of the request as last frozen, or of the draft.

    One that is paid, or will not be, says so; the register keeps it as it was.
    """
    if row.file_version and row.state in {*domain.WITH_ASSOCIATION, RequestState.APPROVED}:
        return row.file_version.filename, files.read_content(row.file_version)
    done = row.file_version and row.state not in domain.WITH_OWNER
    context = documents.afterwards(row) if done else documents.request_context(session, row)
    return _filename(row), files.render_document(session, REKVISITION, context).content


def _refuse_hindered(session: Session, row: PaymentRequest) -> None:
    holds = queries.list_holds(session, row.initiative, queries.account(session, row.initiative))
    raise_first([*queries.faults(session, row), *holds])


def must_confirm_account(session: Session, actor: Actor, row: PaymentRequest) -> bool:
    """Return whether the actor's step includes verifying a new account with the owner.

    The checker does so, unless she may have entered it. Then it falls to the approver.
    """
    known = queries.payee(session, row.initiative, row.payee).giros
    if row.account_confirmed_by_id or row.giro in known:
        return False
    is_approval = row.state is RequestState.CHECKED
    return is_approval or queries.hands(session, row, actor.person_id).may_confirm_account


def _confirm_account(
    session: Session, actor: Actor, row: PaymentRequest, *, confirmed: bool
) -> str:
    """Record who confirmed a new account, and return the words that the log adds about it."""
    if not must_confirm_account(session, actor, row):
        return ""
    if not confirmed:
        raise DomainError("payment.new_account", field="confirmed")
    row.account_confirmed_by_id = actor.person_id
    return f" och stämde av {row.giro.lower()} med insatsägaren"


def check(
    session: Session,
    *,
    actor: Actor,
    row: PaymentRequest,
    version: int,
    confirmed: bool = False,
    project_code: str | None = None,
) -> None:
    """Record the first person's check, and ask a second person to approve (rule PAY).

    Raises:
        DomainError: when it is held, does not fit, or a new account is not ``confirmed``.
    """
    lock_request(session, row, version)
    _refuse_hindered(session, row)
    also = _confirm_account(session, actor, row, confirmed=confirmed)
    advance(session, actor, row, RequestEvent.CHECK, f"granskade rekvisitionen{also}")
    row.checked_by_id, row.checked_on = actor.person_id, clock.today()
    row.project_code = project_code or ""
    session.flush()
    notifications.queue_approval_request(session, row)


def approve(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, confirmed: bool = False
) -> None:
    """Approve a request as the second person, creating its payment by § (rule PAY).

    Raises:
        DomainError: for the same person or an unconfirmed login, when it is held or does not
            fit, or when a new account is not ``confirmed``.
    """
    lock_request(session, row, version)
    _refuse_hindered(session, row)
    told = f"attesterade {row.amount_words} för {row.initiative.name} till {row.giro.lower()}"
    told += _confirm_account(session, actor, row, confirmed=confirmed)
    advance(session, actor, row, RequestEvent.APPROVE, append_interventions(session, actor, told))
    row.approved_by_id, row.approved_on = actor.person_id, clock.today()
    session.flush()
    _register(session, actor, row, row.frozen["inskickad"], RecordDirection.INTERNAL)
    parts = account.drawn(queries.account(session, row.initiative), row.amounts)
    add_payment(session, actor, row.initiative, PaymentKind.REQUESTED, parts, request=row)
    text = (
        f"Rekvisition {row.number} för {mask_personal_numbers(row.initiative.name)} är attesterad"
    )
    record_arrival(session, actor=actor, text=text, path="/utbetalningar")


def approve_strongly(
    session: Session,
    *,
    actor: Actor,
    row: PaymentRequest,
    version: int,
    confirmed: bool,
    credentials: Mapping[str, str],
) -> None:
    """Approve after the password and a second factor, bound to the request's frozen document."""
    lock_request(session, row, version)
    statement = f"Jag attesterar rekvisition {row.number} för insats {row.initiative_id}"
    confirm_strongly(
        session, actor=actor, bound_to=row.frozen_sha256, statement=statement, **credentials
    )
    approve(session, actor=actor, row=row, version=version, confirmed=confirmed)


def send_back(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str
) -> None:
    """Return a request to its owner; when resubmitted, it is checked again."""
    lock_request(session, row, version)
    _answer(session, actor, row, RequestEvent.RETURN, note)
    row.checked_by_id, row.checked_on, row.returned_on = None, None, clock.today()
    row.account_confirmed_by_id = None


def refuse(session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str) -> None:
    """Refuse a request; the money can be requested again."""
    lock_request(session, row, version)
    _answer(session, actor, row, RequestEvent.REFUSE, note)


def stop(
    session: Session,
    *,
    actor: Actor,
    row: PaymentRequest,
    version: int,
    note: str,
    confirmed: bool = False,
) -> None:
    """Stop an approved payment; a listed one needs the accounting firm's confirmation."""
    lock_request(session, row, version)
    payment = _payment(row)
    if payment.listed and not confirmed:
        raise DomainError("payment.listed", field="confirmed", number=payment.listed.number)
    _answer(session, actor, row, RequestEvent.STOP, note)
    payment.struck_on = clock.today()


_ANSWERS = {
    RequestEvent.RETURN: ("skickade tillbaka rekvisitionen", "behöver ändras"),
    RequestEvent.REFUSE: ("avslog rekvisitionen", "är avslagen"),
    RequestEvent.STOP: ("stoppade utbetalningen", "är stoppad"),
}


def _answer(
    session: Session, actor: Actor, row: PaymentRequest, event: RequestEvent, note: str
) -> None:
    domain.refuse_personal_numbers(note=note)
    did, what = _ANSWERS[event]
    advance(session, actor, row, event, f"{did}: {note}")
    row.remark = note
    register_letter(session, actor, row.initiative, f"Rekvisition {row.number} {what}", note)
    email = render_email(
        "funding/payments/email/request_answered.txt",
        initiative=row.initiative,
        request=row,
        status=what,
        note=note,
    )
    notifications.queue_to_payees(session, row, email)


def withdraw(session: Session, *, actor: Actor, row: PaymentRequest, version: int) -> None:
    """Withdraw a request that is not yet approved."""
    lock_request(session, row, version)
    advance(session, actor, row, RequestEvent.WITHDRAW, "återtog rekvisitionen")
    if row.sent_on:
        email = render_email(
            "funding/payments/email/request_withdrawn.txt",
            initiative=row.initiative,
            request=row,
            withdrawn_by=actor.name,
        )
        notifications.queue_to_payees(session, row, email)


def _lock_all(session: Session, rows: list[PaymentRequest]) -> None:
    for row in sorted(rows, key=lambda one: one.initiative_id):  # one order, so no deadlock
        queries.lock(session, row.initiative)


def _payment(row: PaymentRequest) -> Payment:
    if row.payment is None:
        raise DomainError("transition.not_allowed")
    return row.payment


def can_be_listed(session: Session, row: PaymentRequest) -> bool:
    """Return whether a request is approved, unlisted and within the grant (rule PAY)."""
    waits = row.state is RequestState.APPROVED and _payment(row).list_id is None
    return waits and not queries.faults(session, row)


def make_list(session: Session, *, actor: Actor) -> PaymentList:
    """Put all payable requests on a new list; raises DomainError if there are none."""
    rows = list(queries.requests_in(session, {RequestState.APPROVED}))
    _lock_all(session, rows)
    rows = [one for one in rows if can_be_listed(session, one)]
    if not rows:
        raise DomainError("payment.none_to_list")
    number = counters.allocate(session, "payment_list")
    made = PaymentList(number=number, made_on=clock.today(), made_by=actor.name)
    session.add(made)
    for row in rows:
        _payment(row).listed = made
        flag_modified(row, "state")  # a page that showed it as unlisted is out of date
        _note(session, actor, row, "listed", f"satte upp den på utbetalningslista {number}")
    return made


def mark_paid(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, day: date
) -> None:
    """Record that a request is paid and notify the owner; DomainError on ``day``."""
    lock_request(session, row, version)
    _paid(session, actor, row, day)


def mark_list_paid(session: Session, *, actor: Actor, listed: PaymentList, day: date) -> None:
    """Record that a payment list's remaining requests have been paid.

    Raises:
        DomainError: on ``day``; when nothing is left; when one of them is not to be paid.
    """
    rows = [one.request for one in listed.payments if one.request]
    _lock_all(session, rows)
    rows = [one for one in rows if one.state is RequestState.APPROVED]
    if not rows:
        raise DomainError("payment.changed")
    for row in rows:
        if queries.faults(session, row):
            raise DomainError("payment.held", number=row.number, name=row.initiative.name)
        _paid(session, actor, row, day)


def _paid(session: Session, actor: Actor, row: PaymentRequest, day: date) -> None:
    payment = _payment(row)
    if day > clock.today():
        raise DomainError("payment.future", field="day")
    if day < payment.made_on:
        raise DomainError("payment.before_approval", field="day", day=payment.made_on)
    advance(session, actor, row, RequestEvent.PAY, f"registrerade att den betalades {day}")
    payment.paid_on = day
    email = render_email(
        "funding/payments/email/request_paid.txt",
        initiative=row.initiative,
        request=row,
        paid_on=day,
    )
    notifications.queue_to_payees(session, row, email)


def mark_unpaid(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str
) -> None:
    """Undo the paid mark, as when the bank refused; the payment stays on its list."""
    lock_request(session, row, version)
    domain.refuse_personal_numbers(note=note)
    advance(session, actor, row, RequestEvent.UNPAY, f"registrerade att den inte är betald: {note}")
    _payment(row).paid_on = None
    for line in queries.account(session, row.initiative).lines:
        if line.paid < 0:
            raise DomainError("payment.needed", line=line.key)
    email = render_email(
        "funding/payments/email/request_unpaid.txt",
        initiative=row.initiative,
        request=row,
        note=note,
    )
    notifications.queue_to_payees(session, row, email)
