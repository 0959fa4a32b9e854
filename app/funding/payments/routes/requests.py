"""Pages of one request: writing it, reading it, and each step up to its payment."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import timedelta
from hashlib import sha256
from typing import TYPE_CHECKING, Any

from flask import Blueprint, abort, flash, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts.queries import load_second_factors
from app.association.register.domain.permissions import READ_REGISTER
from app.documents.files.domain import DOCX
from app.funding.applications.queries.doubts import IN_DOUBT, list_doubts
from app.funding.initiatives import queries as initiatives
from app.funding.payments import documents, forms, queries, routes
from app.funding.payments.domain import requests as request_rules
from app.funding.payments.domain.account import Account, Key, spread_over_lines
from app.funding.payments.domain.debt import Debt
from app.funding.payments.domain.payment_plan import Due, compute_ahead_of_plan
from app.funding.payments.domain.requests import RequestEvent, RequestState
from app.funding.payments.domain.review import describe_early_money
from app.funding.payments.models import PaymentRequest
from app.funding.payments.policies import withhold_conditions
from app.funding.payments.queries import debts, plans
from app.funding.payments.queries.costs import read_balance
from app.funding.payments.queries.payees import resolve_payee_name
from app.funding.payments.services import confirmations, requests
from app.funding.rulings.queries.conditions import DecidedConditions, list_conditions_in_effect, list_conditions_of
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.database import audit_log, db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download, download_stored, flash_and_redirect, redirect_to
from app.kernel.text.cleaning import clean_line

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

pages = Blueprint("requisitions", __name__, url_prefix="/insatser/<int:initiative_id>")

_E = RequestEvent


@dataclass(frozen=True, slots=True)
class _Step:
    """A step offered on the request's page; with ``opens``, it is folded under that label."""

    form: type[forms.StepForm]
    act: Callable[..., None]
    button: str
    done: str
    opens: str = ""


_STEPS = {
    _E.SEND: _Step(forms.SendForm, requests.submit_request, "Skicka in rekvisitionen på {}", "inskickad"),
    _E.CHECK: _Step(forms.CheckForm, requests.mark_request_checked, "Lämna {} till attest", "granskad"),
    _E.APPROVE: _Step(forms.ApprovalForm, requests.approve_strongly, "Attestera {}", "attesterad"),
    _E.RECONFIRM: _Step(forms.ReconfirmForm, confirmations.reconfirm_conditions, "Bekräfta villkoren", "bekräftad"),
    _E.PAY: _Step(forms.PaidForm, requests.mark_paid, "Registrera som betald", "utbetald", "Beloppet har betalats"),
    _E.RETURN: _Step(
        forms.NoteForm,
        requests.return_request,
        "Skicka tillbaka rekvisitionen",
        "tillbakaskickad",
        "Be insatsägaren ändra något",
    ),
    _E.REFUSE: _Step(forms.NoteForm, requests.refuse_request, "Avslå rekvisitionen", "avslagen", "Avslå"),
    _E.STOP: _Step(forms.StopForm, requests.stop_payment, "Stoppa utbetalningen", "stoppad", "Stoppa"),
    _E.REDATE: _Step(forms.PaidDayForm, requests.correct_paid_day, "Rätta dagen", "rättad", "Rätta betalningsdagen"),
    _E.UNPAY: _Step(
        forms.NoteForm,
        requests.mark_unpaid,
        "Registrera som obetald",
        "registrerad som obetald",
        "Betalningen gick inte igenom",
    ),
    _E.WITHDRAW: _Step(forms.StepForm, requests.withdraw_request, "Återta rekvisitionen", "återtagen", "Återta"),
}


def _get_request_or_404(initiative_id: int, number: int, permission: Permission) -> PaymentRequest:
    """Return a request that the user may access; an unsent one is private to its writers."""
    session = db.session()
    if permission is not request_rules.ACT_ON_REQUEST:
        for payment_request in queries.list_requests(session, initiatives.get_initiative(session, initiative_id)):
            if payment_request.number == number and _is_former_payee(payment_request):
                return payment_request
    initiative = initiatives.get_permitted_grant(session, require_actor(), initiative_id, permission)
    payment_request = queries.get_request(session, initiative, number)
    if not payment_request.sent_on and not routes.can_write_request(session, require_actor(), initiative):
        raise NotFound
    return payment_request


def _is_former_payee(payment_request: PaymentRequest) -> bool:
    return any(
        person.id == require_actor().person_id for person in queries.list_former_payees(db.session(), payment_request)
    )


def _is_text_withheld(payment_request: PaymentRequest) -> bool:
    """Return whether a confidential request's texts are hidden from the user (rule O3)."""
    session, actor = db.session(), require_actor()
    awaits_review = payment_request.state in request_rules.NEXT_STEP or confirmations.needs_reconfirmation(
        session, payment_request
    )
    is_approver = awaits_review and actor.may(request_rules.APPROVE_REQUEST)
    is_on_owner_side = routes.can_write_request(session, actor, payment_request.initiative) or _is_former_payee(
        payment_request
    )
    return not (is_approver or is_on_owner_side or actor.may(READ_REGISTER)) and queries.is_request_confidential(
        session, payment_request
    )


@pages.route("/rekvirera", methods=GET_POST)
@requires(request_rules.WRITE_REQUEST)
def write(initiative_id: int) -> ViewResponse:
    """Write a new payment request, prefilled from the agreement, or edit the payee's open one."""
    session, actor = db.session(), require_actor()
    initiative = initiatives.get_permitted_grant(session, actor, initiative_id, request_rules.WRITE_REQUEST)
    if not routes.can_write_request(session, actor, initiative):
        abort(403)
    typed_name = clean_line(request.args.get("mottagare", ""))[: forms.MAX_NAME_LENGTH]
    payee = queries.load_payee(session, initiative, resolve_payee_name(session, initiative, typed_name))
    is_other_party = payee.name != initiative.owner
    open_request = queries.find_open_request(session, initiative, payee.name)
    if open_request and open_request.state not in request_rules.WITH_OWNER and request.method != "POST":
        flash(format_error(DomainError("payment.one_at_a_time", number=open_request.number)), "info")
        return redirect_to(".show", initiative_id=initiative.id, number=open_request.number)
    account = queries.get_account(session, initiative)
    unreserved = queries.get_unreserved_account(session, initiative)
    expected_account = unreserved.with_usage(queries.map_reported_usage(session, initiative))
    due = queries.compute_due_now(session, initiative, expected_account)
    debt = debts.get_debt_before_set_off(session, initiative) if account.owed else Debt(account, [])
    due = Due() if account.unknown or is_other_party else due._replace(ore=min(due.ore, debt.net_left))
    has_plan = plans.has_agreed_plan(session, initiative)
    due_by_line = spread_over_lines(expected_account, due.ore)
    proposed = due_by_line
    if not has_plan:  # only the unpaid costs of closed years are known
        unpaid = 0 if account.unknown or is_other_party else sum(expected_account.unpaid_by_closed_year.values())
        proposed = spread_over_lines(expected_account, unpaid - debt.unclaimed)
    if owner_from := initiatives.get_current_owner_application(initiative).owner_from:
        proposed = {key: ore for key, ore in proposed.items() if key.year >= owner_from.year}  # not the old owner's
        due = due._replace(ore=sum(proposed.values())) if has_plan else due
    form = _build_request_form(open_request, unreserved, due_by_line, payee, proposed=proposed)
    form.file.flags.optional = not (is_other_party or actor.may(request_rules.HANDLE_MONEY))
    entry_form = forms.OfficeEntryForm(prefix="entry", project_code=_get_last_project_code(session, initiative))
    may_check = actor.may(request_rules.HANDLE_MONEY) and actor.may(request_rules.APPROVE_REQUEST)
    if form.validate_on_submit() and form.add_errors_and_check(
        queries.check_amounts(session, initiative, form.amounts, open_request)
    ):
        saved = form.run_for_result(
            requests.save_request,
            actor=actor,
            initiative=initiative,
            content_entered=replace(form.asked, payee=typed_name),
            uploads=_list_new_uploads(form, open_request),
            removed=form.removed.data or (),
            **form.service_kwargs,
        )
        if saved:
            if may_check and request.form.get("do") == _E.CHECK:
                _submit_and_check(saved, entry_form, was_plan_shown=open_request is None)
            return redirect_to(".show", initiative_id=initiative.id, number=saved.number)
        form.version.data = open_request.version_id if open_request else 0
    conditions = list_conditions_in_effect(session, initiative.application_ids)
    entry_form.show_conditions(confirmations.compute_conditions_version(conditions))
    return form.render(
        "funding/payments/write.html",
        entry_form=entry_form if may_check else None,
        initiative=initiative,
        row=open_request,
        payee=payee,
        is_other_party=is_other_party,
        reserved=sum(queries.map_reserved(session, initiative).values()),
        due=due,
        has_plan=has_plan,
        next_day=None if due.ore else plans.find_next_payment_day(session, initiative, expected_account),
        money=account,
        balance=read_balance(session, initiative),
        debt=debt,
        conditions=withhold_conditions(session, actor, initiative, conditions),
        holds=_build_error_links(initiative.id, queries.list_holds(session, initiative)),
    )


@pages.route("/rekvisitioner/<int:number>/ratta", methods=GET_POST)
@requires(request_rules.HANDLE_MONEY)
def correct(initiative_id: int, number: int) -> ViewResponse:
    """Correct a request that the office has typed, or say what to do instead."""
    session, actor = db.session(), require_actor()
    row = _get_request_or_404(initiative_id, number, request_rules.ACT_ON_REQUEST)
    if row.state in request_rules.WITH_ASSOCIATION:
        participants = queries.load_participants(session, row, actor.person_id)
        refusals = request_rules.REQUEST_MACHINE.blocking_reasons(row.state, _E.CORRECT, participants)
    else:
        codes = {
            request_rules.RequestState.APPROVED: "payment.approved",
            request_rules.RequestState.PAID: "payment.already_paid",
        }
        refusals = [codes.get(row.state, "payment.changed")]
    if refusals:
        flash(format_error(DomainError(refusals[0])), "info")
        return redirect_to(".show", initiative_id=initiative_id, number=number)
    account = queries.get_unreserved_account(session, row.initiative, before=row)
    due = spread_over_lines(account, queries.compute_due_now(session, row.initiative, account).ore)
    payee = queries.load_payee(session, row.initiative, row.payee)
    form = _build_request_form(row, account, due, payee, proposed={}, form_class=forms.RequestCorrectionForm)
    if form.validate_on_submit() and form.run_service(
        requests.correct_request,
        actor=actor,
        row=row,
        content_entered=replace(form.asked, payee=form["payee"].data),
        uploads=_list_new_uploads(form, row),
        removed=form.removed.data or (),
        **form.service_kwargs,
    ):
        message = "Rekvisitionen är rättad och ska granskas på nytt."
        return flash_and_redirect(message, ".show", initiative_id=initiative_id, number=number)
    return form.render("funding/payments/correct.html", initiative=row.initiative, row=row)


def _get_last_project_code(session: Session, initiative: Initiative) -> str:
    codes = (other.project_code for other in queries.list_requests(session, initiative))
    return next(filter(None, codes), "")


def _submit_and_check(payment_request: PaymentRequest, form: forms.OfficeEntryForm, *, was_plan_shown: bool) -> None:
    """Take a saved request as far towards approval as it can go. Its page then offers the step that is left.

    Each step has its own transaction, so a refusal loses neither the files nor the step before it.
    """
    session, actor = db.session(), require_actor()
    if not form.validate() or not form.run_service(
        requests.submit_request, actor=actor, row=payment_request, version=payment_request.version_id
    ):
        form.flash_errors()
        return
    account = queries.get_account(session, payment_request.initiative)
    warnings = set(list_approver_warnings(session, actor, payment_request, account))
    warnings.discard(_describe_new_account(payment_request))  # the approver confirms what the checker has entered
    if was_plan_shown:
        warnings.difference_update(_iter_plan_warnings(session, payment_request, account))
    if warnings:
        flash("Rekvisitionen är registrerad. Läs varningarna innan du lämnar den till attest.", "warning")
        return
    values = {**form.service_kwargs, "version": payment_request.version_id}
    if form.run_service(requests.mark_request_checked, actor=actor, row=payment_request, **values):
        flash("Rekvisitionen är registrerad och lämnad till attest.", "success")
    form.flash_errors()


def _list_new_uploads(form: forms.RequestForm, payment_request: PaymentRequest | None) -> list[tuple[str, bytes]]:
    """Return the uploads that are not already attached, as after a double submit."""
    attached = payment_request.files if payment_request else ()
    removed_ids = form.removed.data or ()
    attached_hashes = {attachment.file_version.sha256 for attachment in attached if attachment.id not in removed_ids}
    files = [(upload.filename, upload.read()) for upload in form.uploads]
    return [(name, content) for name, content in files if sha256(content).hexdigest() not in attached_hashes]


def _build_request_form(
    payment_request: PaymentRequest | None,
    account: Account,
    due: dict[Key, int],
    payee: queries.Payee,
    *,
    proposed: dict[Key, int],
    form_class: type[forms.RequestForm] = forms.RequestForm,
) -> forms.RequestForm:
    amounts = payment_request.amounts if payment_request else proposed
    # A coming year's money is offered once the plan has reached it.
    last_year = max([clock.today().year, *(key.year for key in (*amounts, *due))])
    years = {year for year in account.years if account.compute_requestable(year)}
    previous_year = clock.today().year - 1
    if account.left and not account.is_final and account.compute_room(previous_year):
        years.add(previous_year)  # a late invoice belongs to its own year, and a refusal says what to do
    lines = [
        line
        for line in account.lines
        if line.key.year <= last_year
        and (line.key.year in years or line.key in amounts or request.form.get(line.key.field))
    ]
    initial: dict[str, Any] = {"signatory": payee.signatory}
    initial |= forms.split_giro_account(payee.proposed_giro)
    if payment_request:
        initial |= {
            "owner_id": payment_request.id,
            "version": payment_request.version_id,
            "purpose": payment_request.purpose,
            "reference": payment_request.reference,
        }
        initial |= {"invoice_number": payment_request.invoice_number, "vat": payment_request.vat_ore or None}
    if payment_request and payment_request.is_other_party:
        initial["organisation_number"] = payment_request.organisation_number
    if payment_request and payment_request.payee == payee.name and not payment_request.account_warning:
        initial |= {"signatory": payment_request.signatory, **forms.split_giro_account(payment_request.giro)}
    form = forms.build_lines_form(form_class, lines, amounts, payee=payee.name, **initial)
    form.removed.choices = {
        str(attachment.id): attachment.file_version.filename
        for attachment in (payment_request.files if payment_request else ())
    }
    return form


@pages.get("/rekvisitioner/<int:number>")
@requires(request_rules.READ_MONEY)
def show(initiative_id: int, number: int) -> ViewResponse:
    """Show a payment request, with the steps that the user can take."""
    return _render_request_page(_get_request_or_404(initiative_id, number, request_rules.READ_MONEY))


@pages.post("/rekvisitioner/<int:number>")
@requires(request_rules.ACT_ON_REQUEST)
def step(initiative_id: int, number: int) -> ViewResponse:
    """Apply the step that the pressed button names to a payment request."""
    payment_request = _get_request_or_404(initiative_id, number, request_rules.ACT_ON_REQUEST)
    event = next((candidate for candidate in _STEPS if candidate == request.form.get("do")), None)
    if event is None or event not in _list_permitted_events(payment_request):
        abort(403)
    chosen_step = _STEPS[event]
    form = chosen_step.form(prefix=event)
    if form.run_on_submit(chosen_step.act, row=payment_request):
        message = f"Rekvisitionen är {chosen_step.done}."
        return flash_and_redirect(message, ".show", initiative_id=initiative_id, number=number)
    form.version.data = payment_request.version_id
    return _render_request_page(payment_request, {event: form})


def _list_permitted_events(payment_request: PaymentRequest) -> set[RequestEvent]:
    """Return the steps that the user's roles allow, whatever the request's state."""
    session, actor = db.session(), require_actor()
    events: set[RequestEvent] = set()
    if routes.can_write_request(session, actor, payment_request.initiative):
        events |= {_E.SEND, _E.WITHDRAW}
    if actor.may(request_rules.APPROVE_REQUEST):
        events |= {_E.CHECK, _E.APPROVE, _E.RETURN, _E.REFUSE, _E.STOP, _E.RECONFIRM}
    if actor.may(request_rules.HANDLE_MONEY):
        events |= {_E.PAY, _E.UNPAY, _E.REDATE}
    return events


def _render_request_page(
    payment_request: PaymentRequest, submitted_forms: dict[RequestEvent, forms.StepForm] | None = None
) -> ViewResponse:
    session, actor, initiative = db.session(), require_actor(), payment_request.initiative
    submitted_forms = submitted_forms or {}
    is_open, account = (payment_request.state in request_rules.OPEN, queries.get_account(session, initiative))
    is_unpaid = is_open or payment_request.state is RequestState.APPROVED
    errors = queries.check_request(session, payment_request) if is_unpaid else []
    holds = queries.list_holds(session, initiative) if is_open else []
    participants = queries.load_participants(session, payment_request, actor.person_id)
    reasons = {
        event: request_rules.REQUEST_MACHINE.blocking_reasons(payment_request.state, event, participants)
        for event in _list_permitted_events(payment_request).intersection(
            request_rules.REQUEST_MACHINE.allowed_events(payment_request.state)
        )
    }
    if (
        payment_request.state in request_rules.WITH_OWNER
        and not payment_request.files
        and (payment_request.is_other_party or actor.person_id not in participants.owner_side)
    ):
        errors += [DomainError("payment.no_original")] if _E.SEND in reasons else []
    needs_reconfirmation = confirmations.needs_reconfirmation(session, payment_request)
    if not needs_reconfirmation or errors:
        reasons.pop(_E.RECONFIRM, None)
    hindrances = [error for error in errors + holds if error.code != IN_DOUBT]  # a doubt has its own notice
    blockers_by_event = {_E.SEND: errors, _E.CHECK: errors + holds, _E.APPROVE: errors + holds}
    paid_on = payment_request.payment and payment_request.payment.paid_on
    initial = {"version": payment_request.version_id, "day": paid_on or clock.today()}
    if _E.CHECK in reasons:
        initial["project_code"] = _get_last_project_code(session, initiative)
    offered = [
        (event, step_spec, submitted_forms.get(event) or step_spec.form(formdata=None, prefix=event, data=initial))
        for event, step_spec in _STEPS.items()
        if reasons.get(event) == [] and not blockers_by_event.get(event)
    ]
    can_read_money = actor.may(request_rules.READ_MONEY, initiatives.load_access(session, initiative))
    conditions = _list_conditions(session, payment_request) if can_read_money else []
    for _, _, step_form in offered:
        if isinstance(step_form, forms.AccountForm):
            step_form.show_conditions(confirmations.compute_conditions_version(conditions))
    grants = documents.list_paying_decisions(session, payment_request)
    is_reviewing = payment_request.state in request_rules.NEXT_STEP and _E.RETURN in reasons
    new_giro = is_reviewing and requests.must_confirm_account(session, actor, payment_request)
    return next(iter(submitted_forms.values()), forms.StepForm(formdata=None)).render(
        "funding/payments/request.html",
        initiative=initiative,
        row=payment_request,
        money=account,
        d=payment_request.frozen
        if payment_request.payment
        else documents.build_request_table(account, payment_request.amounts),
        steps=_build_step_rows(payment_request),
        offered=offered,
        factors=load_second_factors(session, actor.user_id) if _E.APPROVE in reasons else None,
        is_unconfirmed=actor.person_id in participants.unconfirmed,
        edits=_E.SEND in reasons,
        confirms=new_giro or bool(payment_request.payment and payment_request.payment.listed),
        hindrances=_build_error_links(initiative.id, hindrances) if can_read_money else [],
        doubts=list_doubts(session, initiative.application_ids) if can_read_money and is_unpaid else [],
        is_held=bool(holds),
        cautions=list_approver_warnings(session, actor, payment_request, account) if is_reviewing else [],
        why_not=list(dict.fromkeys(format_error(DomainError(codes[0])) for codes in reasons.values() if codes)),
        in_turn=queries.list_next_approvers(session, payment_request)
        if payment_request.state in request_rules.NEXT_STEP or needs_reconfirmation
        else [],
        reserved=sum(queries.map_reserved(session, initiative, payment_request).values()) if is_open else 0,
        needs_reconfirmation=needs_reconfirmation,
        conditions=withhold_conditions(session, actor, initiative, conditions),
        conditions_note=_describe_confirmation(session, payment_request, conditions) if can_read_money else "",
        asks_early_reason=is_reviewing and confirmations.needs_early_reason(payment_request),
        grants=grants,
        places=routes.map_places(grants),
        reads_files=actor.may(request_rules.READ_EVIDENCE, initiatives.load_access(session, initiative))
        or _is_former_payee(payment_request),
        inside=can_read_money,
        balance=read_balance(session, initiative) if can_read_money and is_unpaid else None,
        closed=_is_text_withheld(payment_request),
        events=audit_log.list_entries(session, payment_request),
    )


def _list_conditions(session: Session, payment_request: PaymentRequest) -> list[DecidedConditions]:
    """List the conditions in effect while a request can be paid, and afterwards those that its approver confirmed."""
    if payment_request.state in {*request_rules.OPEN, RequestState.APPROVED}:
        return list_conditions_in_effect(session, payment_request.initiative.application_ids)
    return list_conditions_of(
        session, payment_request.reconfirmed_conditions or payment_request.approved_conditions or ()
    )


def _describe_confirmation(
    session: Session, payment_request: PaymentRequest, conditions: list[DecidedConditions]
) -> str:
    """Say whether the latest reviewer confirmed the conditions that the page shows."""
    reviewer = payment_request.approved_by or payment_request.checked_by
    if reviewer is None or not conditions:
        return ""
    confirmed = f"{reviewer.name} bekräftade villkoren vid {confirmations.name_latest_review(payment_request)}."
    if payment_request.reconfirmed_conditions:
        confirmed = "Villkoren är bekräftade på nytt efter attesten."
    return confirmations.describe_unconfirmed(session, payment_request, conditions) or confirmed


def _build_error_links(initiative_id: int, errors: list[DomainError]) -> list[dict[str, str]]:
    """Format errors as page rows, each linked to where it can be fixed."""
    return [{"text": format_error(error), "href": _build_remedy_url(initiative_id, error)} for error in errors]


def _build_remedy_url(initiative_id: int, error: DomainError) -> str:
    if error.code == "payment.earlier_unknown" and require_actor().may(request_rules.HANDLE_MONEY):
        return url_for("money.earlier", initiative_id=initiative_id)
    number = error.details.get("number")
    return url_for("reports.report", initiative_id=initiative_id, number=number) if number else ""


def _build_step_rows(payment_request: PaymentRequest) -> list[dict[str, str]]:
    if payment_request.state in {RequestState.REFUSED, RequestState.WITHDRAWN}:
        return []
    days = {
        "Skicka in": None if payment_request.state in request_rules.WITH_OWNER else payment_request.sent_on,
        "Granskning": payment_request.checked_on,
        "Attest": payment_request.approved_on,
        "Utbetalning": payment_request.payment.paid_on if payment_request.payment else None,
    }
    dates = {label: day.isoformat() if day else "" for label, day in days.items()}
    return ui.stepper(dates, now=sum(map(bool, days.values())))


@pages.get("/rekvisitioner/<int:number>/rekvisition.docx")
@requires(request_rules.READ_MONEY)
def word(initiative_id: int, number: int) -> ViewResponse:
    """Download a payment request in Word."""
    payment_request = _get_request_or_404(initiative_id, number, request_rules.READ_MONEY)
    if _is_text_withheld(payment_request):
        abort(403)
    name, content = requests.render_request_document(db.session(), payment_request)
    return download(content, filename=name, media_type=DOCX)


@pages.get("/rekvisitioner/<int:number>/underlag/<int:file_id>")
@requires(request_rules.READ_EVIDENCE)
def evidence(initiative_id: int, number: int, file_id: int) -> ViewResponse:
    """Download one of a payment request's supporting files."""
    payment_request = _get_request_or_404(initiative_id, number, request_rules.READ_EVIDENCE)
    if _is_text_withheld(payment_request):
        abort(403)
    matches = (attachment.file_version for attachment in payment_request.files if attachment.id == file_id)
    return download_stored(db.or_404(next(matches, None)))


_OVERDUE = timedelta(days=30)


def list_approver_warnings(
    session: Session, actor: Actor, payment_request: PaymentRequest, account: Account
) -> list[str]:
    """List the warnings about payee, amount and evidence for whoever reviews a request."""
    return [
        *_iter_payee_warnings(session, actor, payment_request),
        *_iter_amount_warnings(session, payment_request, account),
        *_iter_closed_year_warnings(payment_request, account),
        *_iter_plan_warnings(session, payment_request, account),
        *_iter_earlier_payment_warnings(session, payment_request.initiative, account),
        *_iter_evidence_warnings(session, payment_request),
    ]


def _describe_new_account(payment_request: PaymentRequest) -> str:
    confirmation = "Det stäms av med mottagaren av någon annan än den som registrerade det."
    if confirmer := payment_request.account_confirmed_by:
        confirmation = f"{confirmer.name} har stämt av det."
    return f"{payment_request.giro} är inte registrerat för mottagaren i den här insatsen. {confirmation}"


def _iter_account_warnings(session: Session, payment_request: PaymentRequest) -> Iterator[str]:
    """Yield warnings on an account that is new to the payee, not its latest, or known as another party's."""
    initiative, giro = payment_request.initiative, payment_request.giro
    known = queries.load_payee(session, initiative, payment_request.payee).giros
    if giro in known:
        if giro != known[0]:
            yield f"{payment_request.payee} har flera konton. Senast angavs {known[0].lower()}."
        return
    yield _describe_new_account(payment_request)
    names = {other.account_holder or other.payee for other in queries.list_requests(session, initiative)}
    for name in sorted(names | {initiative.owner}):
        if giro in queries.load_payee(session, initiative, name).giros:
            yield f"{giro} är registrerat för {name}, men mottagare är {payment_request.payee}."


def _iter_payee_warnings(session: Session, actor: Actor, payment_request: PaymentRequest) -> Iterator[str]:
    """Yield warnings on a former owner, a new account, possible recusal and open claims."""
    initiative = payment_request.initiative
    if payment_request.payee != initiative.owner and not payment_request.is_other_party:
        yield f"Medlen går till {payment_request.payee}, men insatsägare är nu {initiative.owner}."
    yield from _iter_account_warnings(session, payment_request)
    for seat in queries.list_presidium(session):
        member = (seat.member_organisation or "").casefold()
        if seat.person_id == actor.person_id and member and member in payment_request.payee.casefold():
            yield (
                f"Du företräder {seat.member_organisation}, som får medlen. Lämna rekvisitionen "
                "till någon annan om du är jävig."
            )
    for claim in queries.list_outstanding_claims(session, initiative):
        yield f"Insatsägaren har {claim.amount_words} kvar att betala tillbaka."


def _iter_amount_warnings(session: Session, payment_request: PaymentRequest, account: Account) -> Iterator[str]:
    """Yield warnings on early money, pending cuts and reported usage."""
    initiative = payment_request.initiative
    if early := describe_early_money(payment_request.amounts, clock.today().year):
        yield f"Rekvisitionen gäller {early}, som betalas ut i förskott."
    for change, years in queries.map_lowering_changes(session, initiative).items():
        for year in sorted(years & {key.year for key in payment_request.amounts}):
            yield f"En ansökan om {change.kind_words.lower()} sänker beloppen för {year}."
    for key, used in queries.map_reported_usage(session, initiative).items():
        total_paid = account.get_line(key).taken + payment_request.amounts.get(key, 0)
        if key in payment_request.amounts and total_paid > used:
            usage = "använts och godtagits" if account.get_line(key).disallowed else "använts"
            yield (
                f"{key}: enligt senaste rapporten har {format_kronor(used)} {usage}, "
                "men sammanlagt "
                f"{format_kronor(total_paid)} skulle bli utbetalt."
            )
    for line in map(account.get_line, payment_request.amounts):
        if line.disallowed:
            yield f"{line.key}: kostnader på {format_kronor(line.disallowed)} har inte godtagits och ska inte ingå."


def _iter_closed_year_warnings(payment_request: PaymentRequest, account: Account) -> Iterator[str]:
    """Yield a warning for each closed year whose costs stay unpaid while the request uses a later year."""
    requested = sum_by_key((key.year, ore) for key, ore in payment_request.amounts.items())
    for year, unpaid in account.unpaid_by_closed_year.items():
        if unpaid > requested[year] and year < max(requested):
            yield (
                f"{format_kronor(unpaid - requested[year])} av de godtagna kostnaderna för {year} är inte utbetalt. "
                f"Kontrollera att beloppet för {max(requested)} inte gäller {year}."
            )


def _iter_plan_warnings(session: Session, payment_request: PaymentRequest, account: Account) -> Iterator[str]:
    if not plans.has_agreed_plan(session, payment_request.initiative):
        return
    due = queries.compute_due_now(session, payment_request.initiative, account)
    for year, ore in compute_ahead_of_plan(account, due, payment_request.amounts).items():
        yield f"Beloppet för {year} är {format_kronor(ore)} mer än utbetalningsplanen anger hittills."


def _iter_earlier_payment_warnings(session: Session, initiative: Initiative, account: Account) -> Iterator[str]:
    if unclaimed := debts.get_debt_before_set_off(session, initiative).unclaimed:
        remedy = "Slutreglera först." if account.is_final else "Återkräv eller räkna av beloppet först."
        yield f"{format_kronor(unclaimed)} för mycket är redan utbetalt till insatsen. {remedy}"
    if account.parts or initiative.payments_missing is False:  # the office has answered
        return
    due = queries.compute_due_now(session, initiative, account)
    if due.day and clock.today() - due.day > _OVERDUE:
        missing = "Ingen tidigare utbetalning är registrerad."
        if plans.has_agreed_plan(session, initiative):
            missing = f"Planens första utbetalning var {due.day}, men ingen är registrerad."
        yield f"{missing} Kontrollera i bokföringen att beloppet inte redan har betalats."


def _iter_evidence_warnings(session: Session, payment_request: PaymentRequest) -> Iterator[str]:
    """Yield warnings on missing attachments, and on duplicates of sent or approved requests."""
    file_hashes = {attachment.file_version.sha256 for attachment in payment_request.files}
    if not file_hashes:
        yield "Inget underlag är bifogat."
    for other in queries.list_requests(session, payment_request.initiative):
        shared_files = file_hashes & {attachment.file_version.sha256 for attachment in other.files}
        is_identical = (other.amounts, other.purpose) == (payment_request.amounts, payment_request.purpose)
        if other is payment_request or other.state not in request_rules.STANDING:
            continue
        if shared_files or (is_identical and payment_request.has_payee_of(other)):
            duplicate_kind = "underlag" if shared_files else "belopp och text"
            yield f"Rekvisition {other.number} hade samma {duplicate_kind}."
