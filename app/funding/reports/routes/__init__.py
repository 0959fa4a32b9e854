"""Pages to write, check, send, read, accept or return one report."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from http import HTTPStatus
from typing import Any

from flask import Blueprint, make_response, request

from app.association.organisation import queries as organisation
from app.funding.figures.domain.measures import GENDERS
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import READ_INITIATIVE
from app.funding.payments.queries import get_account
from app.funding.reports import documents, services
from app.funding.reports.domain.error_messages import SENTENCES
from app.funding.reports.domain.periods import HANDLE_REPORTS, WRITE_REPORT, ReportState, get_write_blocker
from app.funding.reports.domain.questions import build_live_texts, check_report, list_changed_answers
from app.funding.reports.forms import (
    ExtensionForm,
    ReportActionForm,
    StatementForm,
    build_report_form,
    build_statement_form,
)
from app.funding.reports.queries import access, schedules
from app.funding.reports.queries.acceptance import Review, find_overtaken_year, load_review
from app.funding.reports.queries.schedules import Schedule
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core import clock
from app.kernel.core.errors import format_error
from app.kernel.database import audit_log, db
from app.kernel.http import web
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.autosave import list_invalid_fields
from app.kernel.http.forms import Form
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    autosave_failed,
    autosave_ok,
    flash_and_redirect,
    redirect_to,
    wants_json,
)

pages = Blueprint("reports", __name__, url_prefix="/insatser/<int:initiative_id>/rapporter/<int:number>")

_EXTENSION = "extension"


def _get_schedule_or_404(initiative_id: int, *, to_write: bool = False) -> Schedule:
    """Return an initiative's report schedule; 404 if the user may not read it."""
    session = db.session()
    initiative = initiatives.get_permitted_initiative(session, require_actor(), initiative_id, READ_INITIATIVE)
    if to_write:
        authorize(WRITE_REPORT, access.load_writer_access(session, initiative))
    return schedules.get_schedule(session, initiative)


def _get_write_blocker(schedule: Schedule, number: int) -> str:
    return get_write_blocker(schedule.period(number), schedule.periods, clock.today())


def _get_row_version(schedule: Schedule, number: int) -> int:
    return schedule.rows[number].version_id if number in schedule.rows else 0


def _run_report_service(
    form: Form, service: Callable[..., None], schedule: Schedule, number: int, **kwargs: Any
) -> bool:
    return form.run_service(service, actor=require_actor(), initiative=schedule.initiative, number=number, **kwargs)


@pages.get("")
@requires(READ_INITIATIVE)
def report(initiative_id: int, number: int) -> ViewResponse:
    """Show a report; an owner who owes it is redirected to the form."""
    schedule = _get_schedule_or_404(initiative_id)
    is_awaited = schedule.period(number).owed and not _get_write_blocker(schedule, number)
    if (
        is_awaited
        and access.can_write(db.session(), require_actor(), schedule.initiative)
        and not require_actor().may(HANDLE_REPORTS)
    ):
        return redirect_to("reports.write", initiative_id=initiative_id, number=number)
    return _render_report_page(schedule, number, ReportActionForm())


def _find_review(schedule: Schedule, number: int) -> Review | None:
    if not require_actor().may(HANDLE_REPORTS):
        return None
    return load_review(db.session(), schedule, number, to_accept=schedule.period(number).state is ReportState.SENT)


def _render_report_page(
    schedule: Schedule,
    number: int,
    form: ReportActionForm,
    extension: ExtensionForm | None = None,
    costs: StatementForm | None = None,
) -> ViewResponse:
    session, period, row = db.session(), schedule.period(number), schedule.rows.get(number)
    versions = access.list_readable_versions(session, require_actor(), schedule, number)
    can_write = access.can_write(session, require_actor(), schedule.initiative)
    form.version.data = _get_row_version(schedule, number)
    form.require_reason("Varför behövs den inte?" if period.unsent else "Vad behöver ändras?")
    review = _find_review(schedule, number)
    costs = costs or build_statement_form(review.questions if review else (), formdata=None)
    costs.version.data = form.version.data
    changed = []
    if len(versions) > 1:
        sheet = replace(build_sheet(session, schedule, number), answers=versions[-1].answers)
        changed = list_changed_answers(sheet, versions[-2].answers)
    return form.render(
        "funding/reports/report.html",
        initiative=schedule.initiative,
        owners=initiatives.describe_owners(schedule.initiative, period.starts_on, period.ends_on),
        period=period,
        row=row,
        extension=extension or ExtensionForm(formdata=None, prefix=_EXTENSION),
        review=review,
        money=get_account(session, schedule.initiative) if review else None,
        costs=costs,
        versions=versions,
        changes=changed,
        corrections=schedule.map_corrections(number, versions[-1]) if versions else {},
        unfinished_year=find_overtaken_year(session, schedule, number) if changed else None,
        outdated=versions
        and any(
            report_number < number and version.id > versions[-1].id for report_number, version in schedule.sent.items()
        ),
        first=next((candidate for candidate in schedule.periods if candidate.unsent), None),
        closed=SENTENCES.get(_get_write_blocker(schedule, number)),
        writes=can_write,
        may_manage=require_actor().may(HANDLE_REPORTS),
        events=audit_log.list_entries(session, row) if row and (can_write or versions) else (),
        today=clock.today(),
    )


@pages.route("/skriv", methods=GET_POST)
@requires(WRITE_REPORT)
def write(initiative_id: int, number: int) -> ViewResponse:
    """Edit a report; each save responds with its sums and any mismatches."""
    schedule = _get_schedule_or_404(initiative_id, to_write=True)
    url_args = {"initiative_id": initiative_id, "number": number}
    if request.method != "POST" and _get_write_blocker(schedule, number):
        return redirect_to("reports.report", **url_args)
    sheet = build_sheet(db.session(), schedule, number)
    report_id = schedule.rows[number].id if number in schedule.rows else None
    form, row = build_report_form(sheet, _get_row_version(schedule, number), report_id), None
    if form.validate_on_submit():
        for _ in form.save_attempts():
            row = form.run_for_result(
                services.save_report,
                actor=require_actor(),
                initiative=schedule.initiative,
                number=number,
                version=form.expected_version,
                answers=form.data,
            )
    parse_errors = {
        invalid_field["name"]: invalid_field["text"]
        for invalid_field in (*form.skipped_fields, *list_invalid_fields(form))
    }
    if row and wants_json():
        live = build_live_texts(replace(sheet, answers=row.answers), parse_errors)
        outdated_message = "Någon annan har ändrat rapporten. Ladda om sidan."
        live["others-wrong"] = outdated_message if form.is_page_outdated else ""
        return autosave_ok(form, version=row.version_id, told=live)
    if row and request.form.get("do") == "check":
        return redirect_to("reports.check", **url_args)
    if row:
        return flash_and_redirect("Rapporten är sparad, men inte inskickad.", "reports.write", **url_args)
    if wants_json():
        return autosave_failed(form)
    valid_answers = {name: value for name, value in form.data.items() if value is not None and not form[name].errors}
    return form.render(
        "funding/reports/write.html",
        initiative=schedule.initiative,
        period=sheet.period,
        row=schedule.rows.get(number),
        sheet=sheet,
        live_texts=build_live_texts(replace(sheet, answers=valid_answers), parse_errors),
        genders=GENDERS,
    )


@pages.route("/skicka", methods=GET_POST)
@requires(WRITE_REPORT)
def check(initiative_id: int, number: int) -> ViewResponse:
    """Preview a report with its errors; on POST, send it."""
    schedule = _get_schedule_or_404(initiative_id, to_write=True)
    url_args = {"initiative_id": initiative_id, "number": number}
    if _get_write_blocker(schedule, number):
        return redirect_to("reports.report", **url_args)
    form = ReportActionForm()
    if form.validate_on_submit() and _run_report_service(
        form, services.send_report, schedule, number, version=form.expected_version
    ):
        return flash_and_redirect("Rapporten är inskickad och diarieförd.", "reports.report", **url_args)
    session, today = db.session(), clock.today()
    sheet, association = (build_sheet(session, schedule, number), organisation.get_association(session))
    serial = schedule.sent[number].number + 1 if number in schedule.sent else 1
    form.version.data = _get_row_version(schedule, number)
    return form.render(
        "funding/reports/check.html",
        initiative=schedule.initiative,
        period=sheet.period,
        faults=[(error.field, format_error(error)) for error in check_report(sheet)],
        d=documents.build_report_context(
            sheet, schedule.initiative, association, by=require_actor().name, serial=serial, today=today
        ),
        today=today,
    )


@pages.post("/ratta")
@requires(WRITE_REPORT)
def correct(initiative_id: int, number: int) -> ViewResponse:
    """Begin a correction of a sent report, or cancel it."""
    schedule, form = _get_schedule_or_404(initiative_id, to_write=True), ReportActionForm()
    is_cancelling = request.form.get("do") == "drop"
    service = services.drop_correction if is_cancelling else services.begin_correction
    if not _run_report_service(form, service, schedule, number, version=form.expected_version):
        return _render_report_page(schedule, number, form)
    return redirect_to(
        "reports.report" if is_cancelling else "reports.write", initiative_id=initiative_id, number=number
    )


@pages.post("")
@requires(HANDLE_REPORTS)
def handle(initiative_id: int, number: int) -> ViewResponse:
    """Accept, return or waive a report, change which costs are accepted, or request a waived one again."""
    schedule = _get_schedule_or_404(initiative_id)
    if request.form.get("do") in {"accept", "restate"}:
        return _state_costs(schedule, number, to_accept=request.form["do"] == "accept")
    form = ReportActionForm()
    version_args, reason_args = {"version": form.expected_version}, {"reason": form.reason.data}
    actions: dict[str, tuple[Callable[..., None], Mapping[str, object], str]] = {
        "return": (services.return_report, {**version_args, **reason_args}, "är återsänd"),
        "waive": (services.waive_report, reason_args, "väntas inte längre"),
        "ask": (services.request_waived_report, version_args, "väntas igen"),
    }
    service, values, outcome_text = db.or_404(actions.get(request.form.get("do", "")))
    if form.validate_on_submit() and _run_report_service(form, service, schedule, number, **values):
        return flash_and_redirect(
            f"{schedule.period(number).name}en om {schedule.initiative.name} {outcome_text}.", "results.index"
        )
    return _render_report_page(schedule, number, form)


def _state_costs(schedule: Schedule, number: int, *, to_accept: bool) -> ViewResponse:
    review = load_review(db.session(), schedule, number, to_accept=to_accept)
    form = build_statement_form(review.questions if review else ())
    service = services.accept_report if to_accept else services.restate_costs
    if form.validate_on_submit() and _run_report_service(
        form, service, schedule, number, version=form.expected_version, statement=form.statement
    ):
        if to_accept:
            message = f"{schedule.period(number).name}en om {schedule.initiative.name} är godkänd."
            return flash_and_redirect(message, "results.index")
        return flash_and_redirect(
            "Bedömningen är sparad.", "reports.report", initiative_id=schedule.initiative.id, number=number
        )
    response = make_response(_render_report_page(schedule, number, ReportActionForm(formdata=None), costs=form))
    response.status_code = HTTPStatus.UNPROCESSABLE_ENTITY
    return response


@pages.post("/mer-tid")
@requires(HANDLE_REPORTS)
def extend(initiative_id: int, number: int) -> ViewResponse:
    """Extend a report's deadline."""
    schedule, form = _get_schedule_or_404(initiative_id), ExtensionForm(prefix=_EXTENSION)
    if form.validate_on_submit() and _run_report_service(
        form, services.extend_deadline, schedule, number, day=form.day.data, reason=form.reason.data
    ):
        return flash_and_redirect(
            "Sista dagen är flyttad.", "reports.report", initiative_id=initiative_id, number=number
        )
    response = make_response(_render_report_page(schedule, number, ReportActionForm(formdata=None), form))
    response.status_code = HTTPStatus.UNPROCESSABLE_ENTITY
    return response


@pages.get("/version-<int:serial>.docx")
@requires(READ_INITIATIVE)
def word(initiative_id: int, number: int, serial: int) -> ViewResponse:
    """Download one sent version of a report, as it was registered."""
    schedule = _get_schedule_or_404(initiative_id)
    versions = access.list_readable_versions(db.session(), require_actor(), schedule, number)
    files = {version.number: version.file_version for version in versions}
    return web.download_stored(db.or_404(files.get(serial)))
