"""The page that erases a record, a file or a case's earlier wording, and the list of erasures."""

from flask import Blueprint, render_template, request

from app.association.accounts import queries as accounts
from app.association.register import queries as register
from app.association.register.domain import READ_REGISTER
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.records.erasure import notifications, queries, services
from app.records.erasure.domain import ERASE_RECORDS, GROUND_LABELS
from app.records.erasure.forms import ErasureForm
from app.records.erasure.queries import preview

pages = Blueprint("erasure", __name__, url_prefix="/diarium")

_PAGE_SIZE, _LAST_PAGE = 100, 10_000


@pages.get("/gallrat")
@requires(READ_REGISTER)
def index() -> ViewResponse:
    """List what has been erased, by whom and on what ground."""
    page = min(max(1, request.args.get("sida", 1, type=int)), _LAST_PAGE)
    offset = (page - 1) * _PAGE_SIZE
    erasures = queries.list_erasures(db.session(), offset=offset, limit=_PAGE_SIZE + 1)
    return render_template(
        "records/erasure/index.html",
        erasures=erasures[:_PAGE_SIZE],
        next_page=page + 1 if len(erasures) > _PAGE_SIZE else None,
        ground_labels=GROUND_LABELS,
    )


@pages.route("/<int:case_id>/handling/<int:serial>/gallra", methods=GET_POST)
@requires(ERASE_RECORDS)
def record(case_id: int, serial: int) -> ViewResponse:
    """Erase a record with its files."""
    session = db.session()
    row = register.get_record(session, case_id=case_id, serial=serial)
    if row.erased_at is not None:
        return _redirect_to_case(case_id, f"Handling {row.number} är redan gallrad.")
    return _handle_erasure_form(queries.plan_record_erasure(session, row))


@pages.route("/<int:case_id>/fil/<int:file_version_id>/gallra", methods=GET_POST)
@requires(ERASE_RECORDS)
def file(case_id: int, file_version_id: int) -> ViewResponse:
    """Erase one file of a case."""
    session = db.session()
    plan = queries.plan_file_erasure(session, register.get_case(session, case_id), file_version_id)
    if plan.files[0].is_erased:
        return _redirect_to_case(case_id, f"Fil {file_version_id} är redan gallrad.")
    return _handle_erasure_form(plan)


@pages.route("/<int:case_id>/tidigare-lydelser/gallra", methods=GET_POST)
@requires(ERASE_RECORDS)
def wording(case_id: int) -> ViewResponse:
    """Erase a case's earlier headings and counterparts from the log."""
    return _handle_erasure_form(queries.plan_wording_erasure(register.get_case(db.session(), case_id)))


def _handle_erasure_form(plan: queries.Plan) -> ViewResponse:
    """Show the erasure's preview and form, or confirm and erase on a valid POST."""
    session, actor, form = db.session(), require_actor(), ErasureForm()
    if form.validate_on_submit() and form.run_service(
        services.confirm_and_erase, actor=actor, plan=plan, ground=form.to_ground(), credentials=form.credentials
    ):
        return _redirect_to_case(plan.case.id, f"Du har gallrat {plan.subject}.")
    return form.render(
        "records/erasure/erase.html",
        plan=plan,
        preview=preview.build_preview(session, plan),
        recipients=list(notifications.list_recipients(session).values()),
        factors=accounts.load_second_factors(session, actor.user_id),
    )


def _redirect_to_case(case_id: int, message: str) -> ViewResponse:
    return flash_and_redirect(message, "registry.case", case_id=case_id)
