"""Pages to write, check, send, read, accept or return one report."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from http import HTTPStatus
from typing import Any

from flask import Blueprint, make_response, request

from app.association.organisation import queries as organisation
from app.association.register.domain import READ_REGISTER
from app.funding.figures.domain import GENDERS
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import READ_INITIATIVE
from app.funding.reports import documents, queries, services
from app.funding.reports.domain import HANDLE_REPORTS, SENTENCES, WRITE_REPORT, closed
from app.funding.reports.domain.sheet import changes, faults, live_texts
from app.funding.reports.forms import ActForm, ExtensionForm, report_form
from app.funding.reports.models import ReportVersion
from app.funding.reports.queries import Schedule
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

pages = Blueprint(
    "reports", __name__, url_prefix="/insatser/<int:initiative_id>/rapporter/<int:number>"
)

_EXTENSION = "extension"


def _opened(initiative_id: int, *, to_write: bool = False) -> Schedule:
    """Return an initiative's report schedule; 404 if the user may not read it."""
    session = db.session()
    found = initiatives.initiative_for(session, require_actor(), initiative_id, READ_INITIATIVE)
    if to_write:
        authorize(WRITE_REPORT, queries.writers(session, found))
    return queries.schedule(session, found)


def _writes(own: Schedule) -> bool:
    return require_actor().may(WRITE_REPORT, queries.writers(db.session(), own.initiative))


def _closed(own: Schedule, number: int) -> str:
    return closed(own.period(number), own.periods, clock.today())


def _version(own: Schedule, number: int) -> int:
    return own.rows[number].version_id if number in own.rows else 0


def _does(form: Form, act: Callable[..., None], own: Schedule, number: int, **more: Any) -> bool:
    return form.run_service(
        act, actor=require_actor(), initiative=own.initiative, number=number, **more
    )


def _readable(own: Schedule, number: int) -> list[ReportVersion]:
    """List a report's sent versions; secret ones only for owner and register (rule O3)."""
    versions = own.rows[number].versions if number in own.rows else []
    opens = require_actor().may(READ_REGISTER) or _writes(own)
    return (
        versions if opens or not queries.is_marked(db.session(), own.initiative, versions) else []
    )


@pages.get("")
@requires(READ_INITIATIVE)
def report(initiative_id: int, number: int) -> ViewResponse:
    """Show a report; an owner who owes it is redirected to the form."""
    own = _opened(initiative_id)
    awaited = own.period(number).owed and not _closed(own, number)
    if awaited and _writes(own) and not require_actor().may(HANDLE_REPORTS):
        return redirect_to("reports.write", initiative_id=initiative_id, number=number)
    return _page(own, number, ActForm())


def _page(
    own: Schedule, number: int, form: ActForm, extension: ExtensionForm | None = None
) -> ViewResponse:
    session, period, row = db.session(), own.period(number), own.rows.get(number)
    versions, writes = _readable(own, number), _writes(own)
    form.version.data = _version(own, number)
    form.asks("Varför behövs den inte?" if period.unsent else "Vad behöver ändras?")
    changed = []
    if len(versions) > 1:
        sheet = replace(build_sheet(session, own, number), answers=versions[-1].answers)
        changed = changes(sheet, versions[-2].answers)
    return form.render(
        "funding/reports/report.html",
        initiative=own.initiative,
        period=period,
        row=row,
        extension=extension or ExtensionForm(formdata=None, prefix=_EXTENSION),
        versions=versions,
        changes=changed,
        outdated=versions
        and any(at < number and one.id > versions[-1].id for at, one in own.sent.items()),
        first=next((one for one in own.periods if one.unsent), None),
        closed=SENTENCES.get(_closed(own, number)),
        writes=writes,
        handles=require_actor().may(HANDLE_REPORTS),
        events=audit_log.list_entries(session, row) if row and (writes or versions) else (),
        today=clock.today(),
    )


@pages.route("/skriv", methods=GET_POST)
@requires(WRITE_REPORT)
def write(initiative_id: int, number: int) -> ViewResponse:
    """Edit a report; each save responds with its sums and any mismatches."""
    own = _opened(initiative_id, to_write=True)
    here = {"initiative_id": initiative_id, "number": number}
    if request.method != "POST" and _closed(own, number):
        return redirect_to("reports.report", **here)
    sheet = build_sheet(db.session(), own, number)
    form, row = report_form(sheet, _version(own, number)), None
    if form.validate_on_submit():
        for _ in form.save_attempts():
            row = form.run_for_result(
                services.save,
                actor=require_actor(),
                initiative=own.initiative,
                number=number,
                version=form.expected_version,
                answers=form.data,
            )
    unread = {
        one["name"]: one["text"] for one in (*form.skipped_fields, *list_invalid_fields(form))
    }
    if row and wants_json():
        told = live_texts(replace(sheet, answers=row.answers), unread)
        others = "Någon annan har ändrat rapporten. Ladda om sidan."
        told["others-wrong"] = others if form.is_page_outdated else ""
        return autosave_ok(form, version=row.version_id, told=told)
    if row and request.form.get("do") == "check":
        return redirect_to("reports.check", **here)
    if row:
        return flash_and_redirect(
            "Rapporten är sparad, men inte inskickad.", "reports.write", **here
        )
    if wants_json():
        return autosave_failed(form)
    typed = {
        name: value
        for name, value in form.data.items()
        if value is not None and not form[name].errors
    }
    return form.render(
        "funding/reports/write.html",
        initiative=own.initiative,
        period=sheet.period,
        row=own.rows.get(number),
        sheet=sheet,
        told=live_texts(replace(sheet, answers=typed), unread),
        genders=GENDERS,
    )


@pages.route("/skicka", methods=GET_POST)
@requires(WRITE_REPORT)
def check(initiative_id: int, number: int) -> ViewResponse:
    """Preview a report with its errors; on POST, send it."""
    own = _opened(initiative_id, to_write=True)
    here = {"initiative_id": initiative_id, "number": number}
    if _closed(own, number):
        return redirect_to("reports.report", **here)
    form = ActForm()
    if form.validate_on_submit() and _does(
        form, services.send, own, number, version=form.expected_version
    ):
        return flash_and_redirect(
            "Rapporten är inskickad och diarieförd.", "reports.report", **here
        )
    session, today = db.session(), clock.today()
    sheet, head = build_sheet(session, own, number), organisation.get_association(session)
    serial = own.sent[number].number + 1 if number in own.sent else 1
    form.version.data = _version(own, number)
    return form.render(
        "funding/reports/check.html",
        initiative=own.initiative,
        period=sheet.period,
        faults=[(one.field, format_error(one)) for one in faults(sheet)],
        d=documents.report_context(
            sheet, own.initiative, head, by=require_actor().name, serial=serial, today=today
        ),
        today=today,
    )


@pages.post("/ratta")
@requires(WRITE_REPORT)
def correct(initiative_id: int, number: int) -> ViewResponse:
    """Begin a correction of a sent report, or cancel it."""
    own, form = _opened(initiative_id, to_write=True), ActForm()
    drops = request.form.get("do") == "drop"
    act = services.drop_correction if drops else services.correct
    if not _does(form, act, own, number, version=form.expected_version):
        return _page(own, number, form)
    return redirect_to(
        "reports.report" if drops else "reports.write", initiative_id=initiative_id, number=number
    )


@pages.post("")
@requires(HANDLE_REPORTS)
def handle(initiative_id: int, number: int) -> ViewResponse:
    """Accept, return or waive a report, or request a waived one again."""
    own, form = _opened(initiative_id), ActForm()
    read, why = {"version": form.expected_version}, {"reason": form.reason.data}
    acts: dict[str, tuple[Callable[..., None], Mapping[str, object], str]] = {
        "accept": (services.accept, read, "är godkänd"),
        "return": (services.send_back, {**read, **why}, "är återsänd"),
        "waive": (services.waive, why, "väntas inte längre"),
        "ask": (services.ask_again, read, "väntas igen"),
    }
    act, values, done = db.or_404(acts.get(request.form.get("do", "")))
    if form.validate_on_submit() and _does(form, act, own, number, **values):
        return flash_and_redirect(
            f"{own.period(number).name}en om {own.initiative.name} {done}.", "results.index"
        )
    return _page(own, number, form)


@pages.post("/mer-tid")
@requires(HANDLE_REPORTS)
def extend(initiative_id: int, number: int) -> ViewResponse:
    """Extend a report's deadline."""
    own, form = _opened(initiative_id), ExtensionForm(prefix=_EXTENSION)
    if form.validate_on_submit() and _does(
        form, services.extend_deadline, own, number, day=form.day.data, reason=form.reason.data
    ):
        return flash_and_redirect(
            "Sista dagen är flyttad.", "reports.report", initiative_id=initiative_id, number=number
        )
    response = make_response(_page(own, number, ActForm(formdata=None), form))
    response.status_code = HTTPStatus.UNPROCESSABLE_ENTITY
    return response


@pages.get("/version-<int:serial>.docx")
@requires(READ_INITIATIVE)
def word(initiative_id: int, number: int, serial: int) -> ViewResponse:
    """Download one sent version of a report, as it was registered."""
    files = {one.number: one.file_version for one in _readable(_opened(initiative_id), number)}
    return web.download_stored(db.or_404(files.get(serial)))
