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
from app.funding.applications.domain import (
    Access,
    differences,
    merging,
    refusals,
    tailoring,
)
from app.funding.applications.domain.budget import disagreement
from app.funding.applications.domain.changes import AMOUNTS, Change, amount_name, by_year
from app.funding.applications.domain.form import BUDGET, Answers, Section, Sort
from app.funding.applications.domain.tailoring import FILES, TailoredForm, as_answered, attachments
from app.funding.applications.forms.rows import moved_form
from app.funding.applications.forms.section import SectionForm, form_of, pack_fingerprints
from app.funding.applications.models import Application, ApplicationSection
from app.funding.applications.policies import (
    COMMENT_APPLICATION,
    READ_APPLICATION,
    WRITE_APPLICATION,
)
from app.funding.applying import queries, routes
from app.funding.applying.domain.checks import Progress, SectionState, progress
from app.funding.applying.domain.completions import titles
from app.funding.applying.forms import AttachmentForm
from app.funding.applying.forms.budget import BudgetForm, budget_form
from app.funding.applying.routes import collaborators
from app.funding.applying.services import drafts
from app.funding.applying.services.submissions import check
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, autosave_failed, autosave_ok, wants_json

Rows = Mapping[str, ApplicationSection]

_WORDS = {
    SectionState.UNTOUCHED: "inte påbörjad",
    SectionState.MISSING: "något saknas",
    SectionState.WARNED: "klar, med en påminnelse",
    SectionState.DONE: "klar",
}


@dataclass(frozen=True)
class Parts:
    """Data shared by an application's form pages: titles, progress and what is editable."""

    application: Application
    titles: Mapping[str, str]
    states: Mapping[str, SectionState]
    lacks: Sequence[refusals.Lack]
    writable: bool
    asked: Mapping[str, str]
    waiting: Mapping[str, int]
    files: int

    @property
    def progress(self) -> Progress:
        """Return how many parts are done."""
        return progress(self.states)

    def of(self, key: str) -> list[refusals.Lack]:
        """List the problems on one page."""
        return [lack for lack in self.lacks if lack.section == key]

    def around(self, key: str) -> dict[str, Any]:
        """Build the template context around one page: menu, comments and neighbour links."""
        keys = [None, *self.titles, None]
        at = keys.index(key)
        return {
            "application": self.application,
            "parts": self,
            "items": [self._item(one, current=one == key) for one in self.titles],
            "remarks": collaborators.remarks_on(self.application.id, key),
            "asked": self.asked.get(key, ""),
            "previous": self._link(keys[at - 1]),
            "following": self._link(keys[at + 1]),
        }

    def _link(self, key: str | None) -> tuple[str, str] | None:
        """Return (URL, title) of a page, or None without a key."""
        return (
            (application_routes.part_address(self.application.id, key), self.titles[key])
            if key
            else None
        )

    def _item(self, key: str, *, current: bool) -> dict[str, Any]:
        kind, word = self._mark(key)
        if number := self.waiting.get(key, 0):
            word = f"{word}, {number} {'kommentar' if number == 1 else 'kommentarer'}"
        address = application_routes.part_address(self.application.id, key)
        text = self.titles[key]
        return {"href": address, "text": text, "state": kind, "word": word, "current": current}

    def _mark(self, key: str) -> tuple[str, str]:
        if self.asked:
            return ("missing", "ska kompletteras") if key in self.asked else ("locked", "låst")
        if key == FILES and self.of(FILES):
            return "missing", "något saknas"
        if key == FILES:
            word = "en bilaga" if self.files == 1 else f"{self.files} bilagor"
            return ("done", word) if self.files else ("coming", "valfritt")
        return str(self.states[key]), _WORDS[self.states[key]]


def _parts(application: Application, access: Access, rows: Rows) -> Parts:
    """Load the current state of an application's pages for the form's navigation."""
    session = db.session()
    checked = check(session, application, {key: row.content for key, row in rows.items()})
    asked = (
        application_queries.open_request(session, application.id)
        if access.completion_open
        else None
    )
    return Parts(
        application=application,
        titles=titles(application.form),
        states=checked.states,
        lacks=checked.lacks,
        writable=access.can_be_written,
        asked={point.key: point.text for point in asked.points} if asked else {},
        waiting=queries.unsettled_comments(session, application.id),
        files=len(application_queries.attached_files(session, application.id)),
    )


_PAGE = f"{application_routes.ONE}/del/<key>"


@application_routes.view(_PAGE, COMMENT_APPLICATION)
def section(found: Application, access: Access, key: str) -> ViewResponse:
    """Show one form page: editable for those who may write, otherwise read-only."""
    rows = application_queries.section_rows(db.session(), found.id)
    page = db.or_404(tailoring.section(_asked(found, rows), key))
    parts = _parts(found, access, rows)
    if access.opens(key) and require_actor().may(WRITE_APPLICATION, access):
        return _shown(page, parts, _form(found, page, rows))
    return render_template(
        "funding/applying/section_read.html",
        page=page,
        answers=differences.shown_section(page, _answers(rows, key)),
        **parts.around(key),
    )


@application_routes.pages.post(_PAGE)
@requires(WRITE_APPLICATION)
def save_section(application_id: int, key: str) -> ViewResponse:
    """Save one form page, manually or by autosave; also handles the row buttons."""
    found, access = application_routes.opened(application_id, COMMENT_APPLICATION)
    authorize(WRITE_APPLICATION, access)
    rows = application_queries.section_rows(db.session(), found.id)
    page = db.or_404(tailoring.section(_asked(found, rows), key))
    form = _form(found, page, rows)
    act = request.form.get("do", "")
    if moved := moved_form(form, MultiDict(request.form), act):
        return _shown(page, _parts(found, access, rows), moved)
    if form.validate_on_submit() and (
        row := form.run_for_result(
            drafts.save_section,
            actor=require_actor(),
            application_id=application_id,
            key=key,
            version=form.version.data or 0,
            content=form.content(),
            seen=form.seen_answers,
            no_personal_numbers=form.no_personal_numbers.data or (),
            what_number=form.what_number.data or "",
        )
    ):
        if wants_json():
            return _kept(form, row)
        flash(f"Delen {page.title} är sparad.", "success")
        return _onwards(found, access, key) if act == "next" else routes.see_part(found.id, key)
    if wants_json():
        return autosave_failed(form)
    return _shown(page, _parts(found, access, rows), form)


def _asked(application: Application, rows: Rows) -> TailoredForm:
    return as_answered(application.form, {key: row.content for key, row in rows.items()})


def _answers(rows: Rows, key: str) -> Answers:
    return rows[key].content if key in rows else {}


def _form(application: Application, page: Section, rows: Rows) -> SectionForm:
    answers = _answers(rows, page.key)
    version = rows[page.key].version_id if page.key in rows else 0
    if page.key == BUDGET:
        return budget_form(page, answers, version, _answers(rows, "initiative"))
    if page.key == "initiative" and not answers:
        answers = {"kind": str(application.kind)}
    asks_places = any(field.sort is Sort.MUNICIPALITIES for field in page.fields)
    places = queries.places(db.session(), clock.today()) if asks_places else []
    asked = _asked(application, rows)
    return form_of(asked, page.key, places=places, answers=answers, version=version)


def _kept(form: SectionForm, row: ApplicationSection) -> ViewResponse:
    """Build the autosave response.

    If someone else's edits were merged in, they are not on this screen, so the next save still
    builds on the old version.
    """
    seen = form.seen_after_saving()
    is_current = seen == merging.fingerprints(row.content)
    version = row.version_id if is_current else form.version.data or 0
    return autosave_ok(form, version=version, hidden={"seen": pack_fingerprints(seen)})


def _onwards(application: Application, access: Access, key: str) -> ViewResponse:
    """Redirect to the next editable page, or after the last to the completion request."""
    session, keys = db.session(), list(titles(application.form))

    for following in keys[keys.index(key) + 1 :]:
        if following == FILES and application.topic and not access.handed_in:  # none is asked for
            return application_routes.see_page("applications.check", application.id)
        if access.opens(following):
            return routes.see_part(application.id, following)
    number = db.or_404(application_queries.open_request(session, application.id)).number
    return application_routes.see_page("applications.completion", application.id, number=number)


def _shown(page: Section, parts: Parts, form: SectionForm) -> ViewResponse:
    if not form.summary_errors:
        form.point_out(parts.of(page.key))
    around = parts.around(page.key)
    if page.key == AMOUNTS and (change := parts.application.form.change):
        now = in_force.in_force(db.session(), parts.application)
        around |= {
            "change": change,
            "now": now,
            "paid": {**now.released, **now.paid} if now else {},
            "years": _years(change, parts.application, form),
        }
    if not isinstance(form, BudgetForm):
        return form.render("funding/applying/section.html", page=page, **around)
    budget = form.counted()
    return form.render(
        "funding/applying/budget.html",
        page=page,
        budget=budget,
        columns=form.column_sums(),
        disagreement=disagreement(budget),
        **around,
    )


def _years(change: Change, application: Application, form: SectionForm) -> dict[int, int]:
    """Sum the entered amounts per visible year: the requested period, and any in use."""
    last = max(
        (application.ends_on or change.before.ends_on).year, *by_year(change.before.amounts), 0
    )
    columns = {
        year: [form[amount_name(year, row)] for row, _ in change.rows] for year in change.years
    }
    return {
        year: sum(one.data or 0 for one in column)
        for year, column in columns.items()
        if year <= last or any(one.data or one.errors for one in column)
    }


_FILES = f"{application_routes.ONE}/bilagor"
_FILE = f"{_FILES}/<int:file_id>"


@application_routes.view(_FILES, COMMENT_APPLICATION)
def files(found: Application, access: Access) -> ViewResponse:
    """Show the attachments and the upload form."""
    return _files_page(found, access, AttachmentForm.wanting(attachments(found.form)))


@application_routes.pages.post(_FILES)
@requires(WRITE_APPLICATION)
def add_files(application_id: int) -> ViewResponse:
    """Attach several uploaded files, either all of them or none."""
    found, access = application_routes.opened(application_id, COMMENT_APPLICATION)
    authorize(WRITE_APPLICATION, access)
    form = AttachmentForm.wanting(attachments(found.form))
    if (
        form.validate_on_submit()
        and _can_be_kept(form)
        and form.run_service(
            form.explaining(drafts.names_place(found.id), _add_files), form, found.id
        )
    ):
        told = "Bilagan är tillagd." if len(form.file.data) == 1 else "Bilagorna är tillagda."
        return application_routes.see_page("applications.files", found.id, told)
    return _files_page(found, access, form)


def _add_files(session: Session, form: AttachmentForm, application_id: int) -> None:
    for one in form.file.data:
        drafts.add_file(
            session,
            actor=require_actor(),
            application_id=application_id,
            filename=one.filename or "",
            content=one.read(),
            title=form.titled(one.filename or ""),
        )


def _can_be_kept(form: AttachmentForm) -> bool:
    """Validate every upload before any is stored, so that all errors are shown at once."""
    for one in form.file.data:
        with form.catch_domain_errors():
            file_services.validate_upload(one.filename or "", one.read())
        one.seek(0)
    return not form.summary_errors


@application_routes.view(_FILE, READ_APPLICATION)
def file(found: Application, access: Access, file_id: int) -> ViewResponse:
    """Download an attachment; an unsubmitted one is private to the writers."""
    shown = application_queries.counting_files(db.session(), access)
    if require_actor().may(COMMENT_APPLICATION, access):
        shown += application_queries.attached_files(db.session(), found.id)
    return application_routes.stored({one.id: one.file_version for one in shown}.get(file_id))


@application_routes.pages.route(f"{_FILE}/ta-bort", methods=GET_POST)
@requires(WRITE_APPLICATION)
def remove_file(application_id: int, file_id: int) -> ViewResponse:
    """Ask for confirmation, then remove an attachment."""
    found, access = application_routes.opened(application_id, COMMENT_APPLICATION)
    authorize(WRITE_APPLICATION, access)
    if not access.opens(FILES):
        raise NotFound
    attached = queries.attachment(db.session(), application_id, file_id)
    if request.method == "POST":
        message = f"Bilagan ”{attached.title}” är borttagen."
        with db.transaction() as session:
            drafts.remove_file(
                session, actor=require_actor(), application_id=application_id, file_id=file_id
            )
        return application_routes.see_page("applications.files", application_id, message)
    return render_template(
        "funding/applying/remove_file.html", application=found, attached=attached
    )


def _files_page(application: Application, access: Access, form: AttachmentForm) -> ViewResponse:
    session = db.session()
    parts = _parts(application, access, application_queries.section_rows(session, application.id))
    return form.render(
        "funding/applying/files.html",
        files=application_queries.attached_files(session, application.id),
        wanted=attachments(application.form),
        may_write=access.opens(FILES) and require_actor().may(WRITE_APPLICATION, access),
        **parts.around(FILES),
    )
