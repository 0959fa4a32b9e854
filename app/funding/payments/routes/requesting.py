"""Pages of one request: writing it, reading it, and each step up to its payment."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import timedelta
from hashlib import sha256
from typing import Any

from flask import Blueprint, abort, flash, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts.queries import load_second_factors
from app.association.register.domain import READ_REGISTER
from app.documents.files.domain import DOCX
from app.funding.initiatives import queries as initiatives
from app.funding.payments import documents, domain, forms, queries, routes
from app.funding.payments.domain import RequestEvent, RequestState
from app.funding.payments.domain.account import Account, Due, Key, ahead, spread, unpayable
from app.funding.payments.models import PaymentRequest
from app.funding.payments.services import requesting
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download,
    download_stored,
    flash_and_redirect,
    redirect_to,
)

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
    _E.SEND: _Step(forms.SendForm, requesting.send, "Skicka in rekvisitionen på {}", "inskickad"),
    _E.CHECK: _Step(forms.CheckForm, requesting.check, "Lämna {} till attest", "granskad"),
    _E.APPROVE: _Step(
        forms.ApprovalForm, requesting.approve_strongly, "Attestera {}", "attesterad"
    ),
    _E.PAY: _Step(
        forms.PaidForm,
        requesting.mark_paid,
        "Registrera som betald",
        "utbetald",
        "Beloppet har betalats",
    ),
    _E.RETURN: _Step(
        forms.NoteForm,
        requesting.send_back,
        "Skicka tillbaka rekvisitionen",
        "tillbakaskickad",
        "Be insatsägaren ändra något",
    ),
    _E.REFUSE: _Step(forms.NoteForm, requesting.refuse, "Avslå rekvisitionen", "avslagen", "Avslå"),
    _E.STOP: _Step(forms.StopForm, requesting.stop, "Stoppa utbetalningen", "stoppad", "Stoppa"),
    _E.UNPAY: _Step(
        forms.NoteForm,
        requesting.mark_unpaid,
        "Registrera som obetald",
        "registrerad som obetald",
        "Betalningen gick inte igenom, eller dagen är fel",
    ),
    _E.WITHDRAW: _Step(
        forms.StepForm, requesting.withdraw, "Återta rekvisitionen", "återtagen", "Återta"
    ),
}


def _load(initiative_id: int, number: int, needed: Permission) -> PaymentRequest:
    """Return a request that the user may access; an unsent one is private to its writers."""
    session = db.session()
    if needed is not domain.ACT_ON_REQUEST:
        for row in queries.requests(session, initiatives.initiative(session, initiative_id)):
            if row.number == number and _was_mine(row):
                return row
    found = initiatives.initiative_for(session, require_actor(), initiative_id, needed)
    row = queries.request(session, found, number)
    if not row.sent_on and not routes.writes(session, require_actor(), found):
        raise NotFound
    return row


def _was_mine(row: PaymentRequest) -> bool:
    return any(
        one.id == require_actor().person_id for one in queries.former_payees(db.session(), row)
    )


def _is_closed(row: PaymentRequest) -> bool:
    """Return whether a confidential request's texts are hidden from the user (rule O3)."""
    session, actor = db.session(), require_actor()
    judges = row.state in domain.NEXT_STEP and actor.may(domain.APPROVE_REQUEST)
    own = routes.writes(session, actor, row.initiative) or _was_mine(row)
    return not (judges or own or actor.may(READ_REGISTER)) and queries.is_marked(session, row)


@pages.route("/rekvirera", methods=GET_POST)
@requires(domain.WRITE_REQUEST)
def write(initiative_id: int) -> ViewResponse:
    """Write a new payment request, prefilled from the agreement, or edit the open one."""
    session, actor = db.session(), require_actor()
    found = initiatives.initiative_for(session, actor, initiative_id, domain.WRITE_REQUEST)
    if not routes.writes(session, actor, found):
        abort(403)
    row = queries.open_request(session, found)
    if row and row.state not in domain.WITH_OWNER and request.method != "POST":
        flash(format_error(DomainError("payment.one_at_a_time", number=row.number)), "info")
        return redirect_to(".show", initiative_id=found.id, number=row.number)
    money = queries.account(session, found)
    likely = money.if_used(queries.reported(session, found))
    due = queries.due_now(session, found, likely)
    due = Due() if money.unknown else due._replace(ore=min(due.ore, money.net_left))
    form = _request_form(
        row, money, spread(likely, due.ore), queries.payee(session, found), found.owner
    )
    form.file.flags.optional = not actor.may(domain.HANDLE_MONEY)
    if form.validate_on_submit() and form.fits(unpayable(money, form.amounts)):
        saved = form.run_for_result(
            requesting.save,
            actor=actor,
            found=found,
            asked=form.asked,
            uploads=_new_files(form, row),
            removed=form.removed.data or (),
            **form.service_kwargs,
        )
        if saved:
            return redirect_to(".show", initiative_id=found.id, number=saved.number)
        form.version.data = row.version_id if row else 0
    return form.render(
        "funding/payments/write.html",
        initiative=found,
        row=row,
        due=due,
        money=money,
        waits=_listed(found.id, queries.list_holds(session, found, money)),
    )


def _new_files(form: forms.RequestForm, row: PaymentRequest | None) -> list[tuple[str, bytes]]:
    """Return the uploads that are not already attached, as after a double submit."""
    staying = [one for one in (row.files if row else ()) if one.id not in (form.removed.data or ())]
    known = {one.file_version.sha256 for one in staying}
    files = [(one.filename, one.read()) for one in form.uploads]
    return [one for one in files if sha256(one[1]).hexdigest() not in known]


def _request_form(
    row: PaymentRequest | None,
    money: Account,
    due: dict[Key, int],
    known: queries.Payee,
    owner: str,
) -> forms.RequestForm:
    amounts = row.amounts if row else due
    # A coming year's money is offered once the plan has reached it.
    last = max([clock.today().year, *(key.year for key in (*amounts, *due))])
    lines = [
        one
        for one in money.lines
        if one.key.year <= last
        and (money.left_in(one.key.year) or one.key in amounts or request.form.get(one.key.field))
    ]
    data: dict[str, Any] = {"signatory": known.signatory}
    data |= forms.giro_fields(next(iter(known.giros), ""))
    if row:
        data |= {"version": row.version_id, "purpose": row.purpose, "reference": row.reference}
        data |= {"invoice_number": row.invoice_number, "vat": row.vat_ore or None}
    if row and row.payee == owner:
        data |= {"signatory": row.signatory, **forms.giro_fields(row.giro)}
    form = forms.with_lines(forms.RequestForm, lines, amounts, **data)
    form.removed.choices = {
        str(one.id): one.file_version.filename for one in (row.files if row else ())
    }
    return form


@pages.get("/rekvisitioner/<int:number>")
@requires(domain.READ_MONEY)
def show(initiative_id: int, number: int) -> ViewResponse:
    """Show a payment request, with the steps that the user can take."""
    return _page(_load(initiative_id, number, domain.READ_MONEY))


@pages.post("/rekvisitioner/<int:number>")
@requires(domain.ACT_ON_REQUEST)
def step(initiative_id: int, number: int) -> ViewResponse:
    """Apply the step that the pressed button names to a payment request."""
    row = _load(initiative_id, number, domain.ACT_ON_REQUEST)
    event = next((one for one in _STEPS if one == request.form.get("do")), None)
    if event is None or event not in _permitted(row):
        abort(403)
    chosen = _STEPS[event]
    form = chosen.form(prefix=event)
    if form.run_on_submit(chosen.act, row=row):
        told = f"Rekvisitionen är {chosen.done}."
        return flash_and_redirect(told, ".show", initiative_id=initiative_id, number=number)
    form.version.data = row.version_id
    return _page(row, {event: form})


def _permitted(row: PaymentRequest) -> set[RequestEvent]:
    session, actor = db.session(), require_actor()
    found: set[RequestEvent] = set()
    if routes.writes(session, actor, row.initiative):
        found |= {_E.SEND, _E.WITHDRAW}
    if actor.may(domain.APPROVE_REQUEST):
        found |= {_E.CHECK, _E.APPROVE, _E.RETURN, _E.REFUSE, _E.STOP}
    if actor.may(domain.HANDLE_MONEY):
        found |= {_E.PAY, _E.UNPAY}
    return found


def _page(
    row: PaymentRequest, sent: dict[RequestEvent, forms.StepForm] | None = None
) -> ViewResponse:
    session, actor, found, sent = db.session(), require_actor(), row.initiative, sent or {}
    is_open, money = row.state in domain.OPEN, queries.account(session, found)
    faults = queries.faults(session, row) if is_open or row.state is RequestState.APPROVED else []
    waits = queries.list_holds(session, found, money) if is_open else []
    hands = queries.hands(session, row, actor.person_id)
    reasons = {
        event: domain.REQUEST_MACHINE.blocking_reasons(row.state, event, hands)
        for event in _permitted(row).intersection(domain.REQUEST_MACHINE.allowed_events(row.state))
    }
    if row.state in domain.WITH_OWNER and not row.files and actor.person_id not in hands.owner_side:
        faults += [DomainError("payment.no_original")] if _E.SEND in reasons else []
    held = {_E.SEND: faults, _E.CHECK: faults + waits, _E.APPROVE: faults + waits}
    fresh = {"version": row.version_id, "day": clock.today()}
    if _E.CHECK in reasons:
        codes = (other.project_code for other in queries.requests(session, found))
        fresh["project_code"] = next(filter(None, codes), "")
    offered = [
        (event, one, sent.get(event) or one.form(formdata=None, prefix=event, data=fresh))
        for event, one in _STEPS.items()
        if reasons.get(event) == [] and not held.get(event)
    ]
    inside = actor.may(domain.READ_MONEY, initiatives.access(session, found))
    grants = documents.grants_of(session, row)
    judged = row.state in domain.NEXT_STEP and _E.RETURN in reasons
    new_giro = judged and requesting.must_confirm_account(session, actor, row)
    return next(iter(sent.values()), forms.StepForm(formdata=None)).render(
        "funding/payments/request.html",
        initiative=found,
        row=row,
        d=row.frozen if row.payment else documents.table(money, row.amounts),
        steps=_progress(row),
        offered=offered,
        factors=load_second_factors(session, actor.user_id) if _E.APPROVE in reasons else None,
        is_unconfirmed=actor.person_id in hands.unconfirmed,
        edits=_E.SEND in reasons,
        confirms=new_giro or bool(row.payment and row.payment.listed),
        hindrances=_listed(found.id, faults + waits) if inside else [],
        cautions=cautions(session, actor, row, money) if judged else [],
        why_not=[format_error(DomainError(codes[0])) for codes in reasons.values() if codes],
        in_turn=queries.in_turn(session, row) if row.state in domain.NEXT_STEP else [],
        grants=grants,
        places=routes.places(grants),
        reads_files=actor.may(domain.READ_EVIDENCE, initiatives.access(session, found))
        or _was_mine(row),
        inside=inside,
        closed=_is_closed(row),
        events=audit_log.list_entries(session, row),
    )


def _listed(initiative_id: int, faults: list[DomainError]) -> list[dict[str, str]]:
    """Format errors as page rows, each linked to where it can be fixed."""
    return [
        {"text": format_error(fault), "href": _remedy(initiative_id, fault)} for fault in faults
    ]


def _remedy(initiative_id: int, fault: DomainError) -> str:
    if fault.code == "payment.earlier_unknown" and require_actor().may(domain.HANDLE_MONEY):
        return url_for("money.earlier", initiative_id=initiative_id)
    number = fault.details.get("number")
    return url_for("reports.report", initiative_id=initiative_id, number=number) if number else ""


def _progress(row: PaymentRequest) -> list[dict[str, str]]:
    if row.state in {RequestState.REFUSED, RequestState.WITHDRAWN}:
        return []
    days = {
        "Skicka in": None if row.state in domain.WITH_OWNER else row.sent_on,
        "Granskning": row.checked_on,
        "Attest": row.approved_on,
        "Utbetalning": row.payment.paid_on if row.payment else None,
    }
    dates = {label: day.isoformat() if day else "" for label, day in days.items()}
    return ui.stepper(dates, now=sum(map(bool, days.values())))


@pages.get("/rekvisitioner/<int:number>/rekvisition.docx")
@requires(domain.READ_MONEY)
def word(initiative_id: int, number: int) -> ViewResponse:
    """Download a payment request in Word."""
    row = _load(initiative_id, number, domain.READ_MONEY)
    if _is_closed(row):
        abort(403)
    name, content = requesting.in_word(db.session(), row)
    return download(content, filename=name, media_type=DOCX)


@pages.get("/rekvisitioner/<int:number>/underlag/<int:file_id>")
@requires(domain.READ_EVIDENCE)
def evidence(initiative_id: int, number: int, file_id: int) -> ViewResponse:
    """Download one of a payment request's supporting files."""
    row = _load(initiative_id, number, domain.READ_EVIDENCE)
    if _is_closed(row):
        abort(403)
    own = (one.file_version for one in row.files if one.id == file_id)
    return download_stored(db.or_404(next(own, None)))


_OVERDUE = timedelta(days=30)


def cautions(session: Session, actor: Actor, row: PaymentRequest, money: Account) -> list[str]:
    """List the warnings about payee, amount and evidence for whoever reviews a request."""
    return [*_payee(session, actor, row), *_amount(session, row, money), *_evidence(session, row)]


def _payee(session: Session, actor: Actor, row: PaymentRequest) -> Iterator[str]:
    found = row.initiative
    if row.payee != found.owner:
        yield f"Medlen går till {row.payee}, men insatsägare är nu {found.owner}."
    elif row.giro not in queries.payee(session, found).giros:
        confirmer = row.account_confirmed_by
        checked = (
            f"{confirmer.name} har stämt av det."
            if confirmer
            else "Det stäms av med insatsägaren av någon annan än den som registrerade det."
        )
        yield f"{row.giro} står inte i ansökan och har inte använts förut. {checked}"
    for seat in queries.presidium(session):
        member = (seat.member_organisation or "").casefold()
        if seat.person_id == actor.person_id and member and member in row.payee.casefold():
            yield (
                f"Du företräder {seat.member_organisation}, som får medlen. Lämna rekvisitionen "
                "till någon annan om du är jävig."
            )
    for claim in queries.claims(session, found):
        yield f"Insatsägaren har {format_kronor(claim.outstanding)} kvar att betala tillbaka."


def _amount(session: Session, row: PaymentRequest, money: Account) -> Iterator[str]:
    found = row.initiative
    for change, years in queries.lowering(session, found).items():
        for year in sorted(years & {key.year for key in row.amounts}):
            yield f"En ansökan om {change.kind_words.lower()} sänker beloppen för {year}."
    for key, used in queries.reported(session, found).items():
        if key in row.amounts and (after := money.line(key).taken + row.amounts[key]) > used:
            yield (
                f"{key}: enligt senaste rapporten har {format_kronor(used)} använts, "
                "men sammanlagt "
                f"{format_kronor(after)} skulle bli utbetalt."
            )
    due = queries.due_now(session, found, money)
    for year, ore in ahead(money, due, row.amounts).items():
        yield (
            f"Beloppet för {year} är {format_kronor(ore)} mer än utbetalningsplanen anger hittills."
        )
    if money.owed and not queries.claims(session, found):
        yield (
            f"{format_kronor(money.owed)} för mycket är utbetalt för "
            "andra kostnader. Slutreglera först."
        )
    if not money.parts and due.day and clock.today() - due.day > _OVERDUE:
        yield (
            f"Planens första utbetalning var {due.day}, men ingen är registrerad. Kontrollera i "
            "bokföringen att beloppet inte redan har betalats."
        )


def _evidence(session: Session, row: PaymentRequest) -> Iterator[str]:
    own = {one.file_version.sha256 for one in row.files}
    if not own:
        yield "Inget underlag är bifogat."
    for other in queries.requests(session, row.initiative):
        same = own & {one.file_version.sha256 for one in other.files}
        alike = (other.amounts, other.purpose) == (row.amounts, row.purpose)
        if other.payment and not other.payment.struck_on and (same or alike):
            what = "underlag" if same else "belopp och text"
            yield f"Rekvisition {other.number} hade samma {what}."
