"""The pages that erase a record, a file, a case's earlier wording or a passage, and the list of erasures."""

from collections.abc import Sequence

from flask import Blueprint, render_template, request, url_for
from werkzeug.datastructures import MultiDict

from app.association.accounts import queries as accounts
from app.association.register import queries as register
from app.association.register.domain.permissions import READ_REGISTER
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.records.erasure import notifications, queries, services
from app.records.erasure.domain.grounds import ERASE_RECORDS, FIND_TEXT, GROUND_LABELS
from app.records.erasure.domain.passages import MIN_LENGTH
from app.records.erasure.forms import BlankForm, ErasureForm, FindForm
from app.records.erasure.queries import hits, passage_search, preview
from app.records.erasure.queries.links import Ref
from app.records.erasure.services import passages

pages = Blueprint("erasure", __name__, url_prefix="/diarium")

_PAGE_SIZE, _LAST_PAGE = 100, 10_000
_KEY_SEPARATOR = "|"
_MAX_WORDS = 8  # that are offered for a search each
_PLACE_PAGES = {
    "case_file": ("registry.case", "case_id"),
    "meeting": ("meetings.workspace", "day"),
    "application": ("applications.workspace", "application_id"),
    "initiative": ("followup.initiative", "initiative_id"),
    "inbox_message": ("inbox.message", "message_id"),
    "file_version": ("saved_mail.propose", "file_version_id"),
}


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
        return flash_and_redirect(f"Handling {row.number} är redan gallrad.", "registry.case", case_id=case_id)
    return _handle_erasure_form(queries.plan_record_erasure(session, row))


@pages.route("/<int:case_id>/fil/<int:file_version_id>/gallra", methods=GET_POST)
@requires(ERASE_RECORDS)
def file(case_id: int, file_version_id: int) -> ViewResponse:
    """Erase one file of a case."""
    session = db.session()
    plan = queries.plan_file_erasure(session, register.get_case(session, case_id), file_version_id)
    if plan.files[0].is_erased:
        return flash_and_redirect(f"Fil {file_version_id} är redan gallrad.", "registry.case", case_id=case_id)
    return _handle_erasure_form(plan)


@pages.route("/<int:case_id>/tidigare-lydelser/gallra", methods=GET_POST)
@requires(ERASE_RECORDS)
def wording(case_id: int) -> ViewResponse:
    """Erase a case's earlier headings and counterparts from the log."""
    return _handle_erasure_form(queries.plan_wording_erasure(register.get_case(db.session(), case_id)))


@pages.route("/text", methods=GET_POST)
@requires(FIND_TEXT)
def find() -> ViewResponse:
    """Find a text in everything that is stored. It is posted, so that no address or log has it."""
    if "instead" in request.form:  # a button among the hits, whose form has the last text too
        form = FindForm(MultiDict(request.form.to_dict() | {"text": request.form["instead"]}))
        keys = []
    else:
        form, keys = FindForm(), _read_keys()
    return _render_findings(form, _search(form) if form.validate_on_submit() else None, ticked=keys or None)


@pages.post("/text/gallra")
@requires(ERASE_RECORDS)
def blank() -> ViewResponse:
    """Show where a text would be blanked; with a ground and a confirmation, blank it and search again."""
    authorize(FIND_TEXT, None)
    actor, search = require_actor(), FindForm()
    if not search.validate_on_submit():
        return _render_findings(search, None)
    found, keys = _search(search), _read_keys()
    findings = found.only(keys)
    if not findings.blankable:
        if found.choices:
            search.add_domain_error(DomainError("erasure.nothing_chosen"))
        return _render_findings(search, found, ticked=[])
    if "shown" not in request.form:
        if not search.run_service(passages.require_blankable, actor=actor, findings=findings):
            return _render_findings(search, found, ticked=keys)
        form = BlankForm(formdata=None, text=search.text.data, place=_KEY_SEPARATOR.join(keys))
    elif (form := BlankForm()).validate_on_submit() and form.run_service(
        passages.confirm_and_blank,
        actor=actor,
        passage=findings.passage,
        keys=keys,
        shown=form.shown.data or "",
        ground=form.to_ground(),
        credentials=form.credentials,
    ):
        return _render_findings(search, _find_hits(search), ticked=[], blanked_count=len(findings.blankable))
    form.shown.data, session = findings.sha256, db.session()
    return form.render(
        "records/erasure/blank.html",
        findings=findings,
        urls=_map_place_urls(findings),
        blank=ERASED_TEXT,
        bookkeeping=passages.describe_bookkeeping(session, findings),
        recipients=list(notifications.list_recipients(session).values()),
        factors=accounts.load_second_factors(session, actor.user_id),
    )


def _read_keys() -> list[str]:
    """Return the ticked choices. The confirmation carries them all in one field."""
    return [key for value in request.form.getlist("place") for key in value.split(_KEY_SEPARATOR) if key]


def _search(form: FindForm) -> hits.Findings:
    """Log the search and commit, so that no writer waits while everything is read."""
    with db.transaction() as session:
        passages.record_search(session, actor=require_actor())
    return _find_hits(form)


def _find_hits(form: FindForm) -> hits.Findings:
    with db.new_session(read_only=True) as session:
        return hits.find_passage(session, require_actor(), form.to_passage())


def _render_findings(
    form: FindForm, findings: hits.Findings | None, *, ticked: Sequence[str] | None = None, blanked_count: int = 0
) -> ViewResponse:
    text = form.text.data or ""
    words = [word for word in form.to_passage().key_words if len(word) >= MIN_LENGTH and word != text]
    return form.render(
        "records/erasure/find.html",
        findings=findings,
        urls=_map_place_urls(findings) if findings else {},
        blanked_count=blanked_count,
        ticked=findings.suggested_keys if findings and ticked is None else ticked,
        words=words[:_MAX_WORDS],
        unsearched_count=passage_search.count_unsearched_uploads(db.session()) if findings else 0,
    )


def _map_place_urls(findings: hits.Findings) -> dict[Ref, str]:
    urls = {}
    for place in (place for group in findings.groups for place in group.places if place.key):
        endpoint, name = _PLACE_PAGES[place.ref.table]
        urls[place.ref] = url_for(endpoint, **{name: place.key})
    return urls


def _handle_erasure_form(plan: queries.Plan) -> ViewResponse:
    """Show the erasure's preview and form, or confirm and erase on a valid POST."""
    session, actor, form = db.session(), require_actor(), ErasureForm()
    if form.validate_on_submit() and form.run_service(
        services.confirm_and_erase, actor=actor, plan=plan, ground=form.to_ground(), credentials=form.credentials
    ):
        return flash_and_redirect(f"Du har gallrat {plan.subject}.", "registry.case", case_id=plan.case.id)
    return form.render(
        "records/erasure/erase.html",
        plan=plan,
        preview=preview.build_preview(session, plan),
        recipients=list(notifications.list_recipients(session).values()),
        factors=accounts.load_second_factors(session, actor.user_id),
    )
