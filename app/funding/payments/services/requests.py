"""A payment request from draft, through two approvals (rule PAY) and a list, to payment."""

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import flag_modified

from app.association.accounts.services.authentication import append_interventions, confirm_strongly
from app.association.outgoing.services import check_typed_text
from app.association.register.domain.change_log import diff_fields
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.association.reminders.services.arrivals import record_arrival
from app.documents.files import services as files
from app.documents.files.domain import clean_filename_part
from app.documents.kinds.reports import REKVISITION
from app.documents.word import marks
from app.funding.applications.queries.doubts import list_doubt_errors
from app.funding.initiatives import queries as initiatives
from app.funding.payments import documents, notifications, queries
from app.funding.payments.domain import account, requests
from app.funding.payments.domain.requests import PaymentKind, RequestContent, RequestEvent, RequestState
from app.funding.payments.domain.review import Review
from app.funding.payments.models import (
    Payment,
    PaymentList,
    PaymentRequest,
    RequestFile,
    RequestLine,
    RequestWriter,
    UndonePayment,
)
from app.funding.payments.queries.payees import resolve_payee_name
from app.funding.payments.services import (
    add_payment,
    advance_request,
    keeping_returns_backed,
    lock_request,
    raise_first,
    register_outgoing_text,
)
from app.funding.payments.services.confirmations import accept_review, needs_reconfirmation
from app.kernel.core import clock
from app.kernel.core.actor import OFFICE_ROLES, Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, counters, db
from app.kernel.mail.templates import render_email
from app.kernel.text.sensitive_content import mask_personal_numbers

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_record_audit = audit_log.Recorder("payment_request")


def save_request(
    session: Session,
    *,
    actor: Actor,
    initiative: Initiative,
    version: int,
    content_entered: RequestContent,
    uploads: Sequence[tuple[str, bytes]] = (),
    removed: Collection[int] = (),
) -> PaymentRequest:
    """Save a payee's open request, or with ``version`` 0 create the next one.

    Raises:
        DomainError: on an amount, the account, a text or a file; while another is dealt with.
    """
    queries.lock_initiative(session, initiative)
    requests.require_no_personal_numbers(payee=content_entered.payee)
    payee = resolve_payee_name(session, initiative, content_entered.payee)
    payment_request = queries.find_open_request(session, initiative, payee)
    if payment_request and payment_request.state not in requests.WITH_OWNER:
        raise DomainError("payment.one_at_a_time", number=payment_request.number)
    if version != (payment_request.version_id if payment_request else 0):
        raise DomainError("payment.changed")
    payment_request = payment_request or PaymentRequest(
        initiative_id=initiative.id,
        number=len(queries.list_requests(session, initiative)) + 1,
        state=RequestState.DRAFT,
    )
    _write_content(session, actor, initiative, payment_request, content_entered)
    _replace_evidence(session, actor, payment_request, uploads, removed)
    sentence = f"sparade {payment_request.amount_words} till {payment_request.giro.lower()}"
    _record_audit(session, actor, payment_request, "saved", sentence)
    return payment_request


def _write_content(
    session: Session, actor: Actor, initiative: Initiative, payment_request: PaymentRequest, content: RequestContent
) -> None:
    """Validate and store what a request says, with the actor as one of its writers."""
    raise_first(queries.check_amounts(session, initiative, content.amounts, payment_request))
    requests.validate_vat(content.vat_ore, sum(content.amounts.values()))
    texts = {name: getattr(content, name) for name in ("purpose", "reference", "signatory", "invoice_number")}
    requests.require_no_personal_numbers(**texts)
    payee = queries.load_payee(session, initiative, resolve_payee_name(session, initiative, content.payee))
    values = texts | {
        "vat_ore": content.vat_ore,
        "giro": requests.format_giro_account(content.giro_kind, content.giro),
        "payee": payee.name,
        "is_other_party": payee.name != initiative.owner,
        "organisation_number": content.organisation_number or payee.organisation_number,
        "is_account_in_doubt": False,
        "account_holder": None,
    }
    for name, value in values.items():
        setattr(payment_request, name, value)
    payment_request.written_by_id = actor.person_id
    payment_request.lines = [
        RequestLine(text=key.text, year=key.year, ore=ore) for key, ore in content.amounts.items() if ore
    ]
    session.add(payment_request)
    flag_modified(payment_request, "purpose")  # other lines or files alone are a new version too
    _add_writer(session, actor, payment_request)
    raise_first(queries.check_invoice(session, payment_request))


def _replace_evidence(
    session: Session, actor: Actor, row: PaymentRequest, uploads: Sequence[tuple[str, bytes]], removed: Collection[int]
) -> None:
    detached = [file.file_version_id for file in row.files if file.id in removed]
    row.files = [attachment for attachment in row.files if attachment.id not in removed]
    if detached:
        session.flush()
        files.files_detached(session, actor, detached)
    for filename, content in uploads:
        _attach_evidence(session, actor, row, filename, content)


def correct_request(
    session: Session,
    *,
    actor: Actor,
    row: PaymentRequest,
    version: int,
    content_entered: RequestContent,
    uploads: Sequence[tuple[str, bytes]] = (),
    removed: Collection[int] = (),
) -> None:
    """Correct a sent request that the office typed. It is checked again, and the actor cannot approve it (rule PAY).

    The owner gets a new receipt only for another payee or account, so that a false one is still noticed.
    """
    lock_request(session, row, version)
    requests.require_no_personal_numbers(payee=content_entered.payee)
    payee = resolve_payee_name(session, row.initiative, content_entered.payee)
    other = queries.find_open_request(session, row.initiative, payee)
    if other and other is not row:
        raise DomainError("payment.payee_taken", field="payee", number=other.number)
    if payee != row.payee and content_entered.organisation_number == row.organisation_number:
        content_entered = replace(content_entered, organisation_number="")  # it is the former payee's
    before, destination = _describe_content(row), (row.payee, row.giro)
    purpose, evidence = row.purpose, list(row.files)
    _write_content(session, actor, row.initiative, row, content_entered)
    _replace_evidence(session, actor, row, uploads, removed)
    if not row.files:
        raise DomainError("payment.no_original", field="file")
    changes = [
        f"{name} från {old or '–'} till {new or '–'}"
        for name, (old, new) in diff_fields(before, _describe_content(row)).items()
    ]
    if row.purpose != purpose:
        changes.append("vad beloppet avser")
    if row.files != evidence:
        changes.append("underlaget")
    if not changes:
        raise DomainError("payment.unchanged")
    advance_request(session, actor, row, RequestEvent.CORRECT, f"rättade rekvisitionen: {'; '.join(changes)}")
    _clear_check(row)
    sent_text = f"{row.frozen['inskickad']}, rättad {clock.today()} av {actor.name}"
    _freeze_and_register(session, actor, row, sent_text, RecordDirection.IN, suffix=", rättad")
    if (row.payee, row.giro) != destination:
        check_typed_text(session, row.initiative, payee=row.payee)
        _queue_receipt(session, row)
    _ask_presidium_to_check(session, row)


def _describe_content(row: PaymentRequest) -> dict[str, str]:
    """Return the facts whose old and new values the history shows, by their Swedish names."""
    return {
        "belopp": ", ".join(f"{format_kronor(line.ore)} ({line.key})" for line in row.lines),
        "moms": format_kronor(row.vat_ore),
        "mottagare": row.payee,
        "organisationsnummer": row.organisation_number,
        "konto": row.giro.lower(),
        "referens": row.reference,
        "fakturanummer": row.invoice_number,
        "företrädare": row.signatory,
    }


def _add_writer(session: Session, actor: Actor, payment_request: PaymentRequest) -> None:
    session.flush()  # gives a new request its id
    session.merge(RequestWriter(request_id=payment_request.id, person_id=actor.person_id))


def _attach_evidence(
    session: Session, actor: Actor, payment_request: PaymentRequest, name: str, content: bytes
) -> None:
    """Validate and attach a supporting file, unless the same content is attached."""
    media_type = files.validate_upload(name, content)
    requests.require_no_personal_numbers(file=name)
    if hashlib.sha256(content).hexdigest() not in {file.file_version.sha256 for file in payment_request.files}:
        stored_file = files.store_applicant_upload(
            session,
            actor=actor,
            kind="underlag",
            title=f"Underlag till rekvisition {payment_request.number}",
            filename=name,
            media_type=media_type,
            content=content,
        )
        payment_request.files.append(RequestFile(file_version=stored_file))


def submit_request(session: Session, *, actor: Actor, row: PaymentRequest, version: int) -> None:
    """Freeze and register a request, and notify; an overdue report does not block it.

    Raises:
        DomainError: when it no longer fits, or is entered for a payee without its invoice.
    """
    lock_request(session, row, version)
    initiative = row.initiative
    is_on_owner_side = actor.person_id in initiatives.load_access(session, initiative).owner_side
    raise_first(queries.check_request(session, row))
    verb = "skickade in" if is_on_owner_side else "registrerade"
    advance_request(session, actor, row, RequestEvent.SEND, f"{verb} rekvisitionen på {row.amount_words}")
    if (row.is_other_party or not is_on_owner_side) and not row.files:
        raise DomainError("payment.no_original")
    _add_writer(session, actor, row)
    row.sent_on = clock.today()
    sent_text = f"{row.sent_on} av {actor.name}" + ("" if is_on_owner_side else ", kansliet, efter bifogat original")
    _freeze_and_register(session, actor, row, sent_text, RecordDirection.IN)
    name = mask_personal_numbers(initiative.name)
    record_arrival(
        session, actor=actor, about=row.initiative, text=f"Rekvisition {row.number} för {name}", path=row.place
    )
    _queue_receipt(session, row)
    _ask_presidium_to_check(session, row)


def _queue_receipt(session: Session, row: PaymentRequest) -> None:
    email = render_email(
        "funding/payments/email/request_received.txt",
        initiative=row.initiative,
        request=row,
        obstacles=map(format_error, queries.check_overdue_reports(session, row.initiative)),
    )
    notifications.queue_to_payees(session, row, email)


def _ask_presidium_to_check(session: Session, row: PaymentRequest) -> None:
    """E-mail the chairs if nobody at the office may check the request."""
    if not any(seat.role in OFFICE_ROLES for seat in queries.list_next_approvers(session, row)):
        notifications.queue_approval_request(session, row)


def _build_filename(payment_request: PaymentRequest) -> str:
    return f"Rekvisition {payment_request.number} {clean_filename_part(payment_request.initiative.name)}.docx"


def _freeze_and_register(
    session: Session,
    actor: Actor,
    payment_request: PaymentRequest,
    sent_text: str,
    direction: RecordDirection,
    suffix: str = "",
) -> None:
    """Store the request as a Word document, and register it in the case (rule O2)."""
    context = documents.build_request_context(session, payment_request, sent_text)
    is_incoming = direction is RecordDirection.IN
    document = payment_request.file_version = files.render_and_store(
        session,
        REKVISITION,
        context,
        actor=actor,
        filename=_build_filename(payment_request),
        after=payment_request.file_version,
    )
    register_records.register_record(
        session,
        actor=actor,
        case_id=db.require(payment_request.initiative.case_id),
        direction=direction,
        counterpart=payment_request.payee if is_incoming else actor.name,
        content=f"Rekvisition {payment_request.number}, {payment_request.amount_words}{suffix}",
        file_version_ids=[
            document.id,
            *(attachment.file_version_id for attachment in payment_request.files if is_incoming),
        ],
    )


def render_request_document(session: Session, payment_request: PaymentRequest) -> tuple[str, bytes]:
    """Return the file name and bytes of the request as last frozen, or of the draft.

    One that is paid, or will not be, says so; the register keeps it as it was.
    """
    if payment_request.file_version and payment_request.state in {*requests.WITH_ASSOCIATION, RequestState.APPROVED}:
        return payment_request.file_version.filename, files.read_content(payment_request.file_version)
    filename = _build_filename(payment_request)
    if payment_request.file_version and payment_request.state not in requests.WITH_OWNER:
        context = documents.build_closed_request_context(payment_request)
        mark = marks.mark_printout(clock.now())
        return filename, files.render_document(session, REKVISITION, context, mark=mark).content
    context = documents.build_request_context(session, payment_request)
    return files.name_as_draft(filename), files.render_document(session, REKVISITION, context).content


def _require_no_blockers(session: Session, payment_request: PaymentRequest) -> None:
    holds = queries.list_holds(session, payment_request.initiative)
    raise_first([*queries.check_request(session, payment_request), *holds])


def must_confirm_account(session: Session, actor: Actor, payment_request: PaymentRequest) -> bool:
    """Return whether the actor's step includes verifying a new account with the payee.

    The checker does so, unless she may have entered it. Then it falls to the approver.
    """
    known_giros = queries.load_payee(session, payment_request.initiative, payment_request.payee).giros
    if payment_request.account_confirmed_by_id or payment_request.giro in known_giros:
        return False
    is_approval = payment_request.state is RequestState.CHECKED
    return is_approval or queries.load_participants(session, payment_request, actor.person_id).may_confirm_account


def _confirm_account(session: Session, actor: Actor, payment_request: PaymentRequest, *, confirmed: bool) -> str:
    """Record who confirmed a new account, and return the words that the log adds about it."""
    if not must_confirm_account(session, actor, payment_request):
        return ""
    if not confirmed:
        raise DomainError("payment.new_account", field="confirmed")
    payment_request.account_confirmed_by_id = actor.person_id
    payee = payment_request.payee if payment_request.is_other_party else "insatsägaren"
    return f" och stämde av {payment_request.giro.lower()} med {payee}"


def mark_request_checked(
    session: Session,
    *,
    actor: Actor,
    row: PaymentRequest,
    version: int,
    confirmed: bool = False,
    project_code: str | None = None,
    review: Review | None = None,
) -> None:
    """Record the first person's check, and ask a second person to approve (rule PAY).

    Raises:
        DomainError: when it is held, does not fit, a new account is not ``confirmed``, or the ``review`` falls short.
    """
    lock_request(session, row, version)
    _require_no_blockers(session, row)
    confirmation_text = _confirm_account(session, actor, row, confirmed=confirmed)
    decision_ids = accept_review(session, row, review)
    advance_request(session, actor, row, RequestEvent.CHECK, f"granskade rekvisitionen{confirmation_text}")
    row.checked_conditions = decision_ids
    row.checked_by_id, row.checked_on = actor.person_id, clock.today()
    row.project_code = project_code or ""
    session.flush()
    notifications.queue_approval_request(session, row)


def approve_request(
    session: Session,
    *,
    actor: Actor,
    row: PaymentRequest,
    version: int,
    confirmed: bool = False,
    review: Review | None = None,
) -> None:
    """Approve as the second person, register it and create the payment (rule PAY).

    Raises:
        DomainError: for the same person or an unconfirmed login, when it is held or does not
            fit, when a new account is not ``confirmed``, or when the ``review`` falls short.
    """
    lock_request(session, row, version)
    _require_no_blockers(session, row)
    log_text = f"attesterade {row.amount_words} för {row.initiative.name} till {row.giro.lower()}"
    log_text += _confirm_account(session, actor, row, confirmed=confirmed)
    decision_ids = accept_review(session, row, review)
    advance_request(session, actor, row, RequestEvent.APPROVE, append_interventions(session, actor, log_text))
    row.approved_conditions = decision_ids
    row.approved_by_id, row.approved_on = actor.person_id, clock.today()
    session.flush()
    _freeze_and_register(session, actor, row, row.frozen["inskickad"], RecordDirection.INTERNAL, suffix=", attesterad")
    parts = account.allocate_to_grants(queries.get_account(session, row.initiative), row.amounts)
    add_payment(session, actor, row.initiative, PaymentKind.REQUESTED, parts, request=row)
    text = f"Rekvisition {row.number} för {mask_personal_numbers(row.initiative.name)} är attesterad"
    record_arrival(session, actor=actor, about=row.initiative, text=text, path="/utbetalningar")


def approve_strongly(
    session: Session,
    *,
    actor: Actor,
    row: PaymentRequest,
    version: int,
    confirmed: bool,
    credentials: Mapping[str, str],
    review: Review | None = None,
) -> None:
    """Approve after the password and a second factor, bound to the request's frozen document."""
    lock_request(session, row, version)
    statement = f"Jag attesterar rekvisition {row.number} för insats {row.initiative_id}"
    confirm_strongly(session, actor=actor, bound_to=row.frozen_sha256, statement=statement, **credentials)
    approve_request(session, actor=actor, row=row, version=version, confirmed=confirmed, review=review)


def return_request(session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str) -> None:
    """Return a request to its owner with an e-mailed reason, and clear its check."""
    lock_request(session, row, version)
    _reject_with_note(session, actor, row, RequestEvent.RETURN, note)
    row.returned_on = clock.today()
    _clear_check(row)


def _clear_check(row: PaymentRequest) -> None:
    row.checked_by_id, row.checked_on = None, None
    row.account_confirmed_by_id = None
    row.checked_conditions = None
    row.early_reason = ""


def refuse_request(session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str) -> None:
    """Refuse a request and e-mail the owner why; the money can be requested again."""
    lock_request(session, row, version)
    _reject_with_note(session, actor, row, RequestEvent.REFUSE, note)


def stop_payment(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str, confirmed: bool = False
) -> None:
    """Void an approved payment and e-mail the owner; a listed one needs ``confirmed``."""
    lock_request(session, row, version)
    payment = _require_payment(row)
    if payment.listed and not confirmed:
        raise DomainError("payment.listed", field="confirmed", number=payment.listed.number)
    _reject_with_note(session, actor, row, RequestEvent.STOP, note)
    payment.struck_on = clock.today()


_REJECTION_TEXTS = {
    RequestEvent.RETURN: ("skickade tillbaka rekvisitionen", "behöver ändras"),
    RequestEvent.REFUSE: ("avslog rekvisitionen", "är avslagen"),
    RequestEvent.STOP: ("stoppade utbetalningen", "är stoppad"),
}


def _reject_with_note(
    session: Session, actor: Actor, payment_request: PaymentRequest, event: RequestEvent, note: str
) -> None:
    """Return, refuse or stop a request; register the reason and e-mail the payees."""
    check_typed_text(session, payment_request.initiative, note=note)
    log_text, status_text = _REJECTION_TEXTS[event]
    advance_request(session, actor, payment_request, event, f"{log_text}: {note}")
    payment_request.remark = note
    title = f"Rekvisition {payment_request.number} {status_text}"
    register_outgoing_text(session, actor, payment_request.initiative, title, note, [(payment_request, "remark")])
    email = render_email(
        "funding/payments/email/request_answered.txt",
        initiative=payment_request.initiative,
        request=payment_request,
        status=status_text,
        note=note,
    )
    notifications.queue_to_payees(session, payment_request, email)


def withdraw_request(session: Session, *, actor: Actor, row: PaymentRequest, version: int) -> None:
    """Withdraw a request that is not yet approved; e-mail the payees if it was sent."""
    lock_request(session, row, version)
    advance_request(session, actor, row, RequestEvent.WITHDRAW, "återtog rekvisitionen")
    if row.sent_on:
        email = render_email(
            "funding/payments/email/request_withdrawn.txt",
            initiative=row.initiative,
            request=row,
            withdrawn_by=actor.name,
        )
        notifications.queue_to_payees(session, row, email)


def _lock_all(session: Session, payment_requests: list[PaymentRequest]) -> None:
    """Lock the requests' initiatives in id order: one order, so no deadlock."""
    for payment_request in sorted(payment_requests, key=lambda candidate: candidate.initiative_id):
        queries.lock_initiative(session, payment_request.initiative)


def _require_payment(payment_request: PaymentRequest) -> Payment:
    if payment_request.payment is None:
        raise DomainError("transition.not_allowed")
    return payment_request.payment


def can_be_listed(session: Session, payment_request: PaymentRequest) -> bool:
    """Return whether a request is approved, unlisted, within the grant and held by no doubt or condition (rule PAY)."""
    is_unlisted = payment_request.state is RequestState.APPROVED and _require_payment(payment_request).list_id is None
    return is_unlisted and not (
        queries.check_request(session, payment_request)
        or is_in_doubt(session, payment_request)
        or needs_reconfirmation(session, payment_request)
    )


def is_in_doubt(session: Session, payment_request: PaymentRequest) -> bool:
    return bool(list_doubt_errors(session, payment_request.initiative.application_ids))


def create_payment_list(session: Session, *, actor: Actor) -> PaymentList:
    """Put all payable requests on a new list; raises DomainError if there are none."""
    payment_requests = list(queries.list_requests_in_states(session, {RequestState.APPROVED}))
    _lock_all(session, payment_requests)
    payment_requests = [candidate for candidate in payment_requests if can_be_listed(session, candidate)]
    if not payment_requests:
        raise DomainError("payment.none_to_list")
    number = counters.allocate(session, "payment_list")
    payment_list = PaymentList(number=number, made_on=clock.today(), made_by=actor.name)
    session.add(payment_list)
    for payment_request in payment_requests:
        _require_payment(payment_request).listed = payment_list
        flag_modified(payment_request, "state")  # a page that showed it as unlisted is out of date
        _record_audit(session, actor, payment_request, "listed", f"satte upp den på utbetalningslista {number}")
    return payment_list


def mark_paid(session: Session, *, actor: Actor, row: PaymentRequest, version: int, day: date) -> None:
    """Record that a request is paid and notify the owner; DomainError on ``day``."""
    lock_request(session, row, version)
    _record_paid(session, actor, row, day)


def mark_list_paid(session: Session, *, actor: Actor, listed: PaymentList, day: date) -> None:
    """Mark a payment list's remaining requests as paid, and e-mail their payees.

    The list tells the accounting firm not to pay one whose decision is in doubt, so such a one is left. If it has
    left the bank all the same, :func:`mark_paid` records that.

    Raises:
        DomainError: on ``day``; when nothing is left; when one of them is not to be paid.
    """
    payment_requests = [payment.request for payment in listed.payments if payment.request]
    _lock_all(session, payment_requests)
    payment_requests = [candidate for candidate in payment_requests if candidate.state is RequestState.APPROVED]
    if not payment_requests:
        raise DomainError("payment.changed")
    payment_requests = [candidate for candidate in payment_requests if not is_in_doubt(session, candidate)]
    if not payment_requests:
        raise DomainError("payment.only_in_doubt")
    for payment_request in payment_requests:
        if queries.check_request(session, payment_request):
            raise DomainError("payment.held", number=payment_request.number, name=payment_request.initiative.name)
        _record_paid(session, actor, payment_request, day)


def _set_paid_day(payment: Payment, day: date) -> None:
    if day > clock.today():
        raise DomainError("payment.future", field="day")
    if day < payment.made_on:
        raise DomainError("payment.before_approval", field="day", day=payment.made_on)
    payment.paid_on, payment.marked_paid_on = day, clock.today()


def _undo_paid_day(session: Session, payment: Payment) -> None:
    """Clear the day, and keep it for the ledger, which says what was known at earlier dates."""
    if payment.struck_on:
        raise DomainError("payment.moved", name=payment.name)
    payment.doubted_by_id, payment.doubt, payment.proposed_move = None, "", None  # it was asked on other facts
    days = {"paid_on": payment.paid_on, "marked_paid_on": payment.marked_paid_on, "undone_on": clock.today()}
    session.add(UndonePayment(payment_id=payment.id, **days))
    payment.paid_on = payment.marked_paid_on = None


def _record_paid(session: Session, actor: Actor, payment_request: PaymentRequest, day: date) -> None:
    """Validate the date, mark the request as paid and e-mail the payees."""
    _set_paid_day(_require_payment(payment_request), day)
    advance_request(
        session, actor, payment_request, RequestEvent.PAY, f"registrerade att rekvisitionen betalades {day}"
    )
    email = render_email(
        "funding/payments/email/request_paid.txt",
        initiative=payment_request.initiative,
        request=payment_request,
        paid_on=day,
    )
    notifications.queue_to_payees(session, payment_request, email)


def correct_paid_day(
    session: Session, *, actor: Actor, row: PaymentRequest, version: int, day: date, whole_list: bool = False
) -> None:
    """Correct the day of a payment, or of all on its list that have the same day. Nobody is e-mailed."""
    own = _require_payment(row)
    payments = own.listed.payments if whole_list and own.listed else [own]
    _lock_all(session, [db.require(payment.request) for payment in payments])
    lock_request(session, row, version)
    wrong_day = _require_payment(row).paid_on
    if day == wrong_day:
        raise DomainError("payment.unchanged", field="day")
    for payment in [payment for payment in payments if payment.paid_on == wrong_day]:
        request = db.require(payment.request)
        advance_request(
            session, actor, request, RequestEvent.REDATE, f"rättade betalningsdagen från {wrong_day} till {day}"
        )
        flag_modified(request, "state")  # a page that showed the old day is out of date
        with keeping_returns_backed(session, request.initiative):
            _undo_paid_day(session, payment)
            _set_paid_day(payment, day)


def mark_unpaid(session: Session, *, actor: Actor, row: PaymentRequest, version: int, note: str) -> None:
    """Undo the paid mark and e-mail the payees; the payment stays on its list."""
    lock_request(session, row, version)
    check_typed_text(session, row.initiative, note=note)
    advance_request(session, actor, row, RequestEvent.UNPAY, f"registrerade att rekvisitionen inte är betald: {note}")
    with keeping_returns_backed(session, row.initiative):
        _undo_paid_day(session, _require_payment(row))
    email = render_email("funding/payments/email/request_unpaid.txt", initiative=row.initiative, request=row, note=note)
    notifications.queue_to_payees(session, row, email)
