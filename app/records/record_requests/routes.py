"""The office's pages for requests for public records, and their tasks."""

from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, abort, render_template, url_for
from flask import request as http_request
from sqlalchemy.orm import Session

from app.association.inbox.queries import find_message
from app.association.inbox.services import read_message
from app.association.register import queries as register
from app.association.register.domain.matters import CasePanel
from app.association.register.domain.records import DIRECTION_WORDS, RecordDirection
from app.association.saved_mail.services import propose_record
from app.decisions.delegated.queries import map_deciders
from app.documents.screening.queries import screen_uploads_ahead
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db, secrecy
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.mail import outbox
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.records.record_requests import domain, forms, queries, services
from app.records.record_requests.domain import HANDLE_REQUESTS, Answer, Delivery, Step
from app.records.record_requests.services import answers
from app.records.record_requests.services import decisions as decision_services

if TYPE_CHECKING:
    from app.association.register.models import Case, Record
    from app.records.record_requests.models import RecordRequest

pages = Blueprint("record_requests", __name__, url_prefix="/diarium/utlamnande")

_REQUEST = "/<int:record_request_id>"
_LABELS = {"outcomes": domain.OUTCOME_LABELS, "steps": domain.STEP_LABELS}
_TASKS = {
    Step.ANSWER: ("Besvara begäran om allmän handling", "genast eller så snart det är möjligt"),
    Step.DECIDE: ("Fatta beslut om utlämnande", "skyndsamt"),
    Step.FORWARD: ("Överlämna överklagandet till kammarrätten", "skyndsamt"),
}
_ACTIONS = {
    "withdraw": (services.withdraw_request, "Begäran är återtagen."),
    "ask": (decision_services.ask_for_decision, "Begäran om skriftligt beslut är diarieförd."),
    "forward": (decision_services.forward_appeal, "Överlämnandet är diariefört."),
    "dismiss": (decision_services.dismiss_appeal, "Avvisningen är diarieförd."),
}


@pages.get("")
@requires(HANDLE_REQUESTS)
def index() -> ViewResponse:
    """List the requests for public records."""
    requests = queries.list_requests(db.session())
    return render_template("records/record_requests/index.html", requests=requests, **_LABELS)


@pages.route("/ny", methods=GET_POST)
@requires(HANDLE_REQUESTS)
def new() -> ViewResponse:
    """Register a new request for public records; with ``meddelande``, one that waits in Inkommet."""
    message_id = coerce_id(http_request.args.get("meddelande"))
    form = forms.RequestForm(data=_read_message(message_id) if message_id else None)
    if form.validate_on_submit() and (
        request := form.run_for_result(
            services.receive_request,
            actor=require_actor(),
            uploads=forms.read_uploads(form.file),
            message_id=message_id,
            **form.service_kwargs_except("file"),
        )
    ):
        return _redirect_to_request(request.id, f"Begäran har diarienummer {request.case.number}.")
    return form.render("records/record_requests/new.html", message_id=message_id)


def _read_message(message_id: int) -> dict[str, Any]:
    """Propose the form's values. A message that is gone gives none, and the service says why."""
    row = find_message(db.session(), message_id)
    if row is None:
        return {}
    proposal = propose_record(db.session(), read_message(row), row.arrived_at)
    letter = proposal.letter
    values = {"subject": letter.text or letter.subject, "received_on": proposal.facts.dated}
    is_sender_known = proposal.facts.direction is RecordDirection.IN and "counterpart" not in proposal.unknown
    return values | ({"name": letter.sender.name, "email": letter.sender.email} if is_sender_known else {})


@pages.get(_REQUEST)
@requires(HANDLE_REQUESTS)
def show(record_request_id: int) -> ViewResponse:
    """Show a request with its records, e-mails and history, and a register search."""
    session = db.session()
    request = queries.get_request(session, record_request_id)
    search = forms.SearchForm(http_request.args, meta={"csrf": False})
    hits = queries.search_records(session, request, search.text.data or "")
    form = forms.RecordsForm()
    form.record_ids.choices = {str(record.id): _format_record_label(record) for record in hits}
    messages = outbox.messages_about(session, subject_type=request.__tablename__, subject_id=request.id)
    return form.render(
        "records/record_requests/show.html",
        secret_ids=secrecy.map_grounds(db.session(), "record").keys(),
        record_request=request,
        records=queries.list_records(session, request.id),
        erased_records=queries.list_erased_records(session, request.id),
        case_records=register.list_records(session, request.case_id),
        emails=[(message, outbox.get_status(message)) for message in messages],
        entries=audit_log.list_entries(session, request.case),
        search=search,
        hit_notes={str(record.id): _describe_record(record) for record in hits},
        has_more_hits=len(hits) == queries.MAX_HITS,
        **_LABELS,
    )


@pages.post(f"{_REQUEST}/handlingar")
@requires(HANDLE_REQUESTS)
def change_records(record_request_id: int) -> ViewResponse:
    """Add records to a request, or remove one."""
    form = forms.RecordsForm()
    arguments: dict[str, Any] = {"actor": require_actor(), "request_id": record_request_id}
    if removed_id := coerce_id(http_request.form.get("remove")):
        form.run_service(services.remove_record, record_id=removed_id, **arguments)
    else:
        form.run_service(services.add_records, record_ids=form.record_ids.data or (), **arguments)
    return redirect_to("record_requests.show", record_request_id=record_request_id)


@pages.post(_REQUEST)
@requires(HANDLE_REQUESTS)
def act(record_request_id: int) -> ViewResponse:
    """Withdraw a request, register a wish for a decision, or forward or dismiss an appeal."""
    service, message = _ACTIONS.get(http_request.form.get("do", "")) or abort(400)
    form = Form()
    if form.run_on_submit(service, request_id=record_request_id):
        return _redirect_to_request(record_request_id, message)
    form.flash_errors()
    return redirect_to("record_requests.show", record_request_id=record_request_id)


@pages.route(f"{_REQUEST}/svar", methods=GET_POST)
@requires(HANDLE_REQUESTS)
def answer(record_request_id: int) -> ViewResponse:
    """Show the form for answering a request, and send the answer."""
    session = db.session()
    request = queries.get_request(session, record_request_id)
    records = queries.list_records(session, request.id)
    form = forms.AnswerForm(data=_suggest_delivery(request))
    form.record_ids.choices = {str(record.id): _format_record_label(record) for record in records}
    uploads = forms.read_uploads(form.file)
    with db.reading_ahead() as reading:
        listed = queries.list_records(reading, record_request_id)
        findings = [finding for record in listed for finding in answers.list_findings(reading, record)]
        covered = answers.list_covered_text(uploads)
        screen_uploads_ahead(reading, uploads)
    if form.validate_on_submit() and form.run_service(
        answers.answer_request,
        actor=require_actor(),
        request_id=request.id,
        answer=form.to_dataclass(Answer, record_ids=frozenset(form.record_ids.data or ())),
        uploads=uploads,
        release_reason=form.release_reason.data or "",
        warned_of=http_request.form.getlist("warned_of"),
    ):
        return _redirect_to_request(request.id, _format_delivery_message("Svaret", form.delivery.data))
    return form.render(
        "records/record_requests/answer.html",
        record_request=request,
        findings=findings,
        notes={str(record.id): _describe_record(record) for record in records},
        covered=covered,
        files_lost=bool(uploads),
    )


@pages.route(f"{_REQUEST}/beslut", methods=GET_POST)
@requires(HANDLE_REQUESTS)
def decide(record_request_id: int) -> ViewResponse:
    """Show the form for a written refusal decision, and send the decision."""
    session = db.session()
    request = queries.get_request(session, record_request_id)
    decisions = queries.list_decisions(session, request.case_id)
    form = forms.DecisionForm(
        data=_suggest_delivery(request),
        decision_key=None if decisions else forms.NEW_DELEGATION,
        decided_by_id=require_actor().person_id,
        provision=request.provision,
        court=request.court or queries.find_last_court(session),
    )
    form.ground.flags.optional = False
    form.decided_by_id.choices = {str(key): name for key, name in map_deciders(session, form.decided_on.data).items()}
    form.decision_key.choices = {decision.key: decision.label for decision in decisions} | {
        forms.NEW_DELEGATION: "Nytt delegationsbeslut"
    }
    if form.validate_on_submit() and form.run_service(_send_decision, request.id, form):
        return _redirect_to_request(request.id, _format_delivery_message("Beslutet", form.delivery.data))
    return form.render(
        "records/record_requests/decide.html",
        record_request=request,
        clauses={decision.key: "att " + "; att ".join(decision.clauses) for decision in decisions},
    )


def _send_decision(session: Session, request_id: int, form: forms.DecisionForm) -> None:
    """Send the form's decision, first registering a new delegated one if chosen."""
    values = {**form.service_kwargs, "actor": require_actor(), "request_id": request_id}
    delegation = {name: values.pop(name) for name in ("decided_on", "decided_by_id", "ground")}
    if values["decision_key"] == forms.NEW_DELEGATION:
        values["decision_key"] = decision_services.decide_by_delegation(
            session, actor=require_actor(), request_id=request_id, **delegation
        )
    decision_services.send_decision(session, **values)


@pages.route(f"{_REQUEST}/overklagande", methods=GET_POST)
@requires(HANDLE_REQUESTS)
def appeal(record_request_id: int) -> ViewResponse:
    """Register an appeal against the decision on a request."""
    request = queries.get_request(db.session(), record_request_id)
    form = forms.AppealForm()
    if form.validate_on_submit() and form.run_service(
        decision_services.receive_appeal,
        actor=require_actor(),
        request_id=request.id,
        uploads=forms.read_uploads(form.file),
        **form.service_kwargs_except("file"),
    ):
        return _redirect_to_request(request.id, "Överklagandet är diariefört.")
    return form.render("records/record_requests/appeal.html", record_request=request)


def _redirect_to_request(request_id: int, message: str) -> ViewResponse:
    return flash_and_redirect(message, "record_requests.show", record_request_id=request_id)


def _suggest_delivery(request: RecordRequest) -> dict[str, Any]:
    delivery = Delivery.EMAIL if request.email else Delivery.BY_HAND
    return {"email": request.email, "delivery": delivery}


def _format_delivery_message(document: str, delivery: Delivery) -> str:
    if delivery is Delivery.EMAIL:
        return f"{document} är diariefört och skickas med e-post."
    return f"{document} är diariefört. Hämta det nedan och lämna det till den som har frågat."


def _format_record_label(record: Record) -> str:
    return f"{record.number} {record.content}"


def _describe_record(record: Record) -> str:
    provision = secrecy.find_provision(db.session(), record)
    files = [f"Fil {number}: {file.filename}" for number, file in enumerate(answers.list_files(record), start=1)]
    parts = (
        f"{DIRECTION_WORDS[record.direction]} {record.dated}",
        record.case.heading,
        mask_personal_numbers(". ".join(files)) or "Ingen fil",
        f"Sekretessmarkering: {provision}" if provision else "",
    )
    return ". ".join(filter(None, parts))


def list_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List a task per pending step, due from its first day (TF 2 kap. 15 and 16 §§)."""
    requests = queries.list_pending_requests(session) if actor.may(HANDLE_REQUESTS) else ()
    return [
        Task(
            f"{_TASKS[step][0]}, dnr {request.case.number}",
            url_for("record_requests.show", record_request_id=request.id),
            _get_due_day(request, step),
            _TASKS[step][1],
            about=(url_for("registry.case", case_id=request.case_id),),
        )
        for request in requests
        for step in request.steps
    ]


def _get_due_day(request: RecordRequest, step: Step) -> date | None:
    days = {Step.DECIDE: request.decision_asked_on, Step.FORWARD: request.appealed_on}
    return days.get(step, request.received_on)


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    # The heading spares every other case a query. A renamed case loses only this link.
    if not (actor.may(HANDLE_REQUESTS) and case.heading.startswith(domain.HEADING)):
        return CasePanel()
    request = queries.find_request_of_case(session, case.id)
    if request is None:
        return CasePanel()
    href = url_for("record_requests.show", record_request_id=request.id)
    return CasePanel("Utlämnande", (PanelLink("Begäran, svar och beslut", href),))
