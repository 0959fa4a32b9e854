"""The pages on which an application is written, one part at a time, with its attachments."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from flask import flash, render_template, request
from sqlalchemy.orm import Session
from werkzeug.datastructures import MultiDict

from app.documents.files import services as file_services
from app.funding.agreements.queries import in_force
from app.funding.applications import queries as application_queries
from app.funding.applications import routes as application_routes
from app.funding.applications.domain import answer_diff, call_form, concurrent_edits, error_messages
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.budget import describe_imbalance
from app.funding.applications.domain.call_form import FILES, TailoredForm
from app.funding.applications.domain.form import BUDGET, Answers, FieldType, Section
from app.funding.applications.domain.grant_changes import AMOUNTS, Change, get_amount_field_name, sum_by_year
from app.funding.applications.forms.rows import rebuild_form_after_row_action
from app.funding.applications.forms.section import SectionForm, build_section_form, pack_fingerprints
from app.funding.applications.models import Application, ApplicationSection
from app.funding.applications.policies import (
    COMMENT_APPLICATION,
    HANDLE_APPLICATION,
    READ_APPLICATION,
    WRITE_APPLICATION,
)
from app.funding.applying import queries, routes
from app.funding.applying.domain.checks import Progress, SectionState, compute_progress
from app.funding.applying.domain.completions import map_section_titles
from app.funding.applying.forms import AttachmentForm
from app.funding.applying.forms.budget import BudgetForm, build_budget_form
from app.funding.applying.routes import collaborators, misfiled_attachments
from app.funding.applying.services import drafts
from app.funding.applying.services.submissions import check_answers
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.database.wordings import Owner
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, autosave_failed, autosave_ok, wants_json
from app.kernel.text.swedish import pluralize

Rows = Mapping[str, ApplicationSection]

_STATE_LABELS = {
    SectionState.UNTOUCHED: "inte påbörjad",
    SectionState.MISSING: "något saknas",
    SectionState.WARNED: "klar, med en påminnelse",
    SectionState.DONE: "klar",
}


@dataclass(frozen=True)
class FormNavigation:
    """Data shared by an application's form pages: titles, progress and what is editable."""

    application: Application
    titles: Mapping[str, str]
    states: Mapping[str, SectionState]
    # The errors and warnings on all pages.
    lacks: Sequence[error_messages.FormProblem]
    writable: bool
    completion_requests: Mapping[str, str]
    # The number of unsettled comments, by page key.
    waiting: Mapping[str, int]
    # The number of attachments.
    files: int

    @property
    def progress(self) -> Progress:
        """Return how many parts are done."""
        return compute_progress(self.states)

    def list_problems(self, key: str) -> list[error_messages.FormProblem]:
        """List the problems on one page."""
        return [problem for problem in self.lacks if problem.section == key]

    def build_page_context(self, key: str) -> dict[str, Any]:
        """Build the template context around one page: menu, comments and neighbour links."""
        keys = [None, *self.titles, None]
        index = keys.index(key)
        return {
            "application": self.application,
            "parts": self,
            "items": [self._build_menu_item(page_key, current=page_key == key) for page_key in self.titles],
            "remarks": collaborators.load_comments_context(self.application.id, key),
            "requested_change": self.completion_requests.get(key, ""),
            "previous": self._build_link(keys[index - 1]),
            "following": self._build_link(keys[index + 1]),
        }

    def _build_link(self, key: str | None) -> tuple[str, str] | None:
        """Return (URL, title) of a page, or None without a key."""
        return (application_routes.build_section_url(self.application.id, key), self.titles[key]) if key else None

    def _build_menu_item(self, key: str, *, current: bool) -> dict[str, Any]:
        kind, label = self._get_status(key)
        if comment_count := self.waiting.get(key, 0):
            label = f"{label}, {pluralize(comment_count, '1 kommentar', 'kommentarer')}"
        url = application_routes.build_section_url(self.application.id, key)
        text = self.titles[key]
        return {"href": url, "text": text, "state": kind, "word": label, "current": current}

    def _get_status(self, key: str) -> tuple[str, str]:
        """Return a page's state key and Swedish label for the menu."""
        if self.completion_requests:
            return ("missing", "ska kompletteras") if key in self.completion_requests else ("locked", "låst")
        if key == FILES and self.list_problems(FILES):
            return "missing", "något saknas"
        if key == FILES:
            label = pluralize(self.files, "en bilaga", "bilagor")
            return ("done", label) if self.files else ("coming", "valfritt")
        return str(self.states[key]), _STATE_LABELS[self.states[key]]


def _load_navigation(application: Application, access: Access, rows: Rows) -> FormNavigation:
    """Load the current state of an application's pages for the form's navigation."""
    session = db.session()
    checked = check_answers(session, application, {key: row.content for key, row in rows.items()})
    open_request = (
        application_queries.find_open_completion_request(session, application.id) if access.completion_open else None
    )
    return FormNavigation(
        application=application,
        titles=map_section_titles(application.form),
        states=checked.states,
        lacks=checked.lacks,
        writable=access.can_be_written,
        completion_requests={point.key: point.text for point in open_request.points} if open_request else {},
        waiting=queries.count_unsettled_comments(session, application.id),
        files=len(application_queries.list_attachments(session, application.id)),
    )


_PAGE = f"{application_routes.ONE}/del/<key>"


@application_routes.application_view(_PAGE, COMMENT_APPLICATION)
def section(application: Application, access: Access, key: str) -> ViewResponse:
    """Show one form page: editable for those who may write, otherwise read-only."""
    rows = application_queries.map_section_rows_by_key(db.session(), application.id)
    page = db.or_404(call_form.find_section(_get_narrowed_form(application, rows), key))
    navigation = _load_navigation(application, access, rows)
    if access.can_edit_page(key) and require_actor().may(WRITE_APPLICATION, access):
        return _render_section_page(page, navigation, _build_page_form(application, page, rows))
    return render_template(
        "funding/applying/section_read.html",
        page=page,
        answers=answer_diff.format_section_answers(page, _get_section_answers(rows, key)),
        **navigation.build_page_context(key),
    )


@application_routes.pages.post(_PAGE)
@requires(WRITE_APPLICATION)
def save_section(application_id: int, key: str) -> ViewResponse:
    """Save one form page, manually or by autosave; also handles the row buttons."""
    application, access = application_routes.get_application_or_404(application_id, COMMENT_APPLICATION)
    authorize(WRITE_APPLICATION, access)
    rows = application_queries.map_section_rows_by_key(db.session(), application.id)
    page = db.or_404(call_form.find_section(_get_narrowed_form(application, rows), key))
    form = _build_page_form(application, page, rows)
    action = request.form.get("do", "")
    if rebuilt_form := rebuild_form_after_row_action(form, MultiDict(request.form), action):
        return _render_section_page(page, _load_navigation(application, access, rows), rebuilt_form)
    if form.validate_on_submit() and (
        row := form.run_for_result(
            drafts.save_section,
            actor=require_actor(),
            application_id=application_id,
            key=key,
            version=form.version.data or 0,
            content=form.content(),
            base_fingerprints=form.seen_answers,
            no_personal_numbers=form.no_personal_numbers.data or (),
            what_number=form.what_number.data or "",
        )
    ):
        if wants_json():
            return _build_autosave_response(form, row)
        flash(f"Delen {page.title} är sparad.", "success")
        if action == "next":
            return _redirect_to_next_page(application, access, key)
        return routes.redirect_to_section(application.id, key)
    if wants_json():
        return autosave_failed(form)
    return _render_section_page(page, _load_navigation(application, access, rows), form)


def _get_narrowed_form(application: Application, rows: Rows) -> TailoredForm:
    """Return the application's form, without participant questions if it is structural."""
    return call_form.narrow_form_to_answers(application.form, {key: row.content for key, row in rows.items()})


def _get_section_answers(rows: Rows, key: str) -> Answers:
    return rows[key].content if key in rows else {}


def _build_page_form(application: Application, page: Section, rows: Rows) -> SectionForm:
    answers = _get_section_answers(rows, page.key)
    version = rows[page.key].version_id if page.key in rows else 0
    owner = Owner(SectionForm.text_owner, application.id, f"section:{page.key}")
    if page.key == BUDGET:
        return build_budget_form(page, answers, version, _get_section_answers(rows, "initiative"), owner)
    if page.key == "initiative" and not answers:
        answers = {"kind": str(application.kind)}
    asks_places = any(field.sort is FieldType.MUNICIPALITIES for field in page.fields)
    places = queries.list_municipality_names(db.session(), clock.today()) if asks_places else []
    tailored_form = _get_narrowed_form(application, rows)
    return build_section_form(tailored_form, page.key, places=places, answers=answers, version=version, owner=owner)


def _build_autosave_response(form: SectionForm, row: ApplicationSection) -> ViewResponse:
    """Build the autosave response.

    If someone else's edits were merged in, they are not on this screen, so the next save still
    builds on the old version.
    """
    fingerprints = form.compute_saved_fingerprints()
    is_current = fingerprints == concurrent_edits.compute_fingerprints(row.content)
    version = row.version_id if is_current else form.version.data or 0
    return autosave_ok(form, version=version, hidden={"seen": pack_fingerprints(fingerprints)})


def _redirect_to_next_page(application: Application, access: Access, key: str) -> ViewResponse:
    """Redirect to the next editable page, a change's check, or the completion request."""
    session, keys = db.session(), list(map_section_titles(application.form))

    for next_key in keys[keys.index(key) + 1 :]:
        if next_key == FILES and application.topic and not access.handed_in:  # none is asked for
            return application_routes.redirect_to_page("applications.check", application.id)
        if access.can_edit_page(next_key):
            return routes.redirect_to_section(application.id, next_key)
    number = db.or_404(application_queries.find_open_completion_request(session, application.id)).number
    return application_routes.redirect_to_page("applications.completion", application.id, number=number)


def _render_section_page(page: Section, navigation: FormNavigation, form: SectionForm) -> ViewResponse:
    if not form.summary_errors:
        form.show_kind_problems(navigation.list_problems(page.key))
    context = navigation.build_page_context(page.key)
    if page.key == AMOUNTS and (change := navigation.application.form.change):
        current = in_force.find_in_force_in_chain(db.session(), navigation.application)
        ore_by_year = _sum_visible_years(change, navigation.application, form)
        context |= {
            "change": change,
            "now": current,
            "paid": {**current.released, **current.paid} if current else {},
            "years": list(ore_by_year),
            "total": sum(ore_by_year.values()),
        }
    if not isinstance(form, BudgetForm):
        return form.render("funding/applying/section.html", page=page, **context)
    budget = form.to_budget()
    return form.render(
        "funding/applying/budget.html",
        page=page,
        budget=budget,
        columns=form.column_sums(),
        disagreement=describe_imbalance(budget),
        **context,
    )


def _sum_visible_years(change: Change, application: Application, form: SectionForm) -> dict[int, int]:
    """Sum the entered amounts per visible year: the requested period, and any in use."""
    last_year = max((application.ends_on or change.before.ends_on).year, *sum_by_year(change.before.amounts), 0)
    columns = {year: [form[get_amount_field_name(year, row)] for row, _ in change.rows] for year in change.years}
    return {
        year: sum(field.data or 0 for field in column)
        for year, column in columns.items()
        if year <= last_year or any(field.data or field.errors for field in column)
    }


_FILES = f"{application_routes.ONE}/bilagor"
_FILE = f"{_FILES}/<int:file_id>"


@application_routes.application_view(_FILES, COMMENT_APPLICATION)
def files(application: Application, access: Access) -> ViewResponse:
    """Show the attachments and the upload form."""
    return _render_files_page(
        application, access, AttachmentForm.for_requested(call_form.list_requested_attachments(application.form))
    )


@application_routes.pages.post(_FILES)
@requires(WRITE_APPLICATION)
def add_files(application_id: int) -> ViewResponse:
    """Attach several uploaded files, either all of them or none."""
    application, access = application_routes.get_application_or_404(application_id, COMMENT_APPLICATION)
    authorize(WRITE_APPLICATION, access)
    form = AttachmentForm.for_requested(call_form.list_requested_attachments(application.form))
    if (
        form.validate_on_submit()
        and _validate_uploads(form)
        and form.run_service(
            form.with_number_explanation(drafts.get_attachment_names_place(application.id), _add_files),
            form,
            application.id,
        )
    ):
        message = "Bilagan är tillagd." if len(form.file.data) == 1 else "Bilagorna är tillagda."
        return application_routes.redirect_to_page("applications.files", application.id, message)
    return _render_files_page(application, access, form)


def _add_files(session: Session, form: AttachmentForm, application_id: int) -> None:
    for upload in form.file.data:
        drafts.add_file(
            session,
            actor=require_actor(),
            application_id=application_id,
            filename=upload.filename or "",
            content=upload.read(),
            title=form.build_title(upload.filename or ""),
        )


def _validate_uploads(form: AttachmentForm) -> bool:
    """Validate every upload before any is stored, so that all errors are shown at once."""
    for upload in form.file.data:
        with form.catch_domain_errors():
            file_services.validate_upload(upload.filename or "", upload.read())
        upload.seek(0)
    return not form.summary_errors


@application_routes.application_view(_FILE, READ_APPLICATION)
def file(application: Application, access: Access, file_id: int) -> ViewResponse:
    """Download an attachment; an unsubmitted one is private to the writers."""
    visible_files = application_queries.list_effective_attachments(db.session(), access)
    if require_actor().may(COMMENT_APPLICATION, access):
        visible_files += application_queries.list_attachments(db.session(), application.id)
    return application_routes.send_attachment(
        {attachment.id: attachment.file_version for attachment in visible_files}.get(file_id)
    )


@application_routes.pages.route(f"{_FILE}/ta-bort", methods=GET_POST)
@requires(WRITE_APPLICATION)
def remove_file(application_id: int, file_id: int) -> ViewResponse:
    """Ask for confirmation, then remove an attachment. The office detaches one from a submitted application."""
    application = application_queries.get_application(db.session(), application_id)
    access = application_queries.load_access(db.session(), application)
    may_write = require_actor().may(WRITE_APPLICATION, access) and access.can_edit_page(FILES)
    if require_actor().may(HANDLE_APPLICATION, access) and not may_write and not application.moved_in:
        return misfiled_attachments.detach_file(application, access, file_id)
    application, access = application_routes.get_application_or_404(application_id, COMMENT_APPLICATION)
    authorize(WRITE_APPLICATION, access)
    if not access.can_edit_page(FILES):
        raise NotFound
    attachment = queries.get_attachment(db.session(), application_id, file_id)
    if request.method == "POST":
        message = f"Bilagan ”{attachment.title}” är borttagen."
        with db.transaction() as session:
            drafts.remove_file(session, actor=require_actor(), application_id=application_id, file_id=file_id)
        return application_routes.redirect_to_page("applications.files", application_id, message)
    return render_template("funding/applying/remove_file.html", application=application, attached=attachment)


def _render_files_page(application: Application, access: Access, form: AttachmentForm) -> ViewResponse:
    session = db.session()
    navigation = _load_navigation(
        application, access, application_queries.map_section_rows_by_key(session, application.id)
    )
    return form.render(
        "funding/applying/files.html",
        files=application_queries.list_attachments(session, application.id),
        requested_attachments=call_form.list_requested_attachments(application.form),
        may_write=access.can_edit_page(FILES) and require_actor().may(WRITE_APPLICATION, access),
        **navigation.build_page_context(FILES),
    )
