"""Pages for governing documents (styrdokument): the list, the versions, the office's forms, and the public list.

A document has versions, each in force for a period. The office either registers a version that is already decided, or
proposes one to the board. ``KEEP_GOVERNING`` is the permission to maintain the documents. A public document is
published only while screening has no unapproved finding (possibly sensitive content) in its file.
"""

from collections.abc import Iterable
from datetime import date
from pathlib import PurePath
from types import SimpleNamespace
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.queries import seats as seat_queries
from app.association.register.domain.matters import CasePanel, DecisionCited
from app.association.register.services.hooks import map_decision_urls
from app.decisions.governing import forms, queries
from app.decisions.governing.domain import KEEP_GOVERNING, READ_GOVERNING
from app.decisions.governing.models import GoverningDocument
from app.decisions.governing.queries import VersionRow
from app.decisions.governing.services import document_edits
from app.decisions.own_duties import queries as own_duties
from app.documents.screening.services import approve_findings
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.panels import PanelLink
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import DateField, Form, VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, flash_and_redirect, redirect_to
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.kernel.text.swedish import format_day
from app.meetings.agenda.queries import list_meetings_ahead

if TYPE_CHECKING:
    from app.association.register.models import Case

pages = Blueprint("governing", __name__)
_LIST = "/forbundet/styrdokument"
_DOCUMENT = f"{_LIST}/<int:document_id>"
_VERSION = f"{_DOCUMENT}/version/<int:version_id>"


def _get_document(document_id: int) -> GoverningDocument:
    return queries.get_document(db.session(), require_actor(), document_id)


def _get_version(document_id: int, version_id: int) -> VersionRow:
    rows = queries.list_versions(db.session(), require_actor(), [_get_document(document_id)])
    return db.or_404(next((row for row in rows if row.version.id == version_id and row.is_readable), None))


def _map_decision_urls(rows: Iterable[VersionRow]) -> dict[DecisionCited, str]:
    return map_decision_urls(db.session(), require_actor(), {row.cited for row in rows if row.cited})


@pages.get(_LIST)
@requires(READ_GOVERNING)
def index() -> ViewResponse:
    """List what applies today, or on another day, and who is on the board then."""
    session = db.session()
    today = clock.today()
    form = Form.with_fields({"dag": DateField("Visa vad som gällde den")}, request.args, meta={"csrf": False})
    day = form.dag.data if form.validate() and form.dag.data else today
    documents = queries.list_documents(session, require_actor())
    rows = [row for row in queries.list_versions(session, require_actor(), documents) if row.applies(day)]
    may_keep = require_actor().may(KEEP_GOVERNING)
    withheld = []  # meant to be public but not published, which the office is warned of
    if may_keep and day == today:
        published = {row.document for row in queries.list_published(session, today)}
        withheld = [row.document for row in rows if row.document.is_public and row.document not in published]
    applying = {row.document for row in rows}
    board_id = organisation.get_board(session).id
    seats = seat_queries.list_seats_on(session, body_id=board_id, day=day)
    return form.render(
        "decisions/governing/index.html",
        day=day,
        rows=rows,
        places=_map_decision_urls(rows),
        others=[document for document in documents if document not in applying and (may_keep or document.versions)],
        withheld=withheld,
        board_id=board_id,
        may_change_board=require_actor().may(MANAGE_ASSOCIATION),
        seats=sorted(seats, key=lambda seat: list(Role).index(seat.role)),
        may_keep=may_keep,
    )


@pages.get(_DOCUMENT)
@requires(READ_GOVERNING)
def show(document_id: int) -> ViewResponse:
    return _show_or_release(document_id)


@pages.post(_DOCUMENT)
@requires(KEEP_GOVERNING)
def release(document_id: int) -> ViewResponse:
    """Approve the screening findings that keep the current or a future version from being published."""
    return _show_or_release(document_id)


def _show_or_release(document_id: int) -> ViewResponse:
    session = db.session()
    actor = require_actor()
    today = clock.today()
    document = _get_document(document_id)
    rows = queries.list_versions(session, actor, [document])
    may_keep = actor.may(KEEP_GOVERNING)
    files_to_publish = [row.version.file for row in rows if row.applies(today, date.max)]
    files_to_publish += filter(None, [document.proposed_file])
    findings = queries.list_findings(session, files_to_publish) if may_keep and document.is_public else []
    # The version is a checksum of the findings, so that only those that the user has seen can be approved.
    form = forms.ReleaseForm(
        version=edit_conflicts.content_version([(each.sha256, each.description) for each in findings])
    )
    if form.validate_on_submit() and form.run_service(
        approve_findings, actor=actor, findings=findings, reason=form.release_reason.data or ""
    ):
        return flash_and_redirect("Prövningen är sparad.", ".show", document_id=document_id)
    return form.render(
        "decisions/governing/show.html",
        document=document,
        rows=rows,
        places=_map_decision_urls(rows),
        findings=findings,
        is_published=any(row.document is document for row in queries.list_published(session, today)),
        reviews=own_duties.list_occurrences(session, own_duties.list_for_case(session, document.case_id), today),
        may_keep=may_keep,
        entries=audit_log.list_entries(session, document),
    )


@pages.get(_VERSION)
@requires(READ_GOVERNING)
def file(document_id: int, version_id: int) -> ViewResponse:
    return download_stored(_get_version(document_id, version_id).version.file)


@pages.route(f"{_LIST}/nytt", methods=GET_POST)
@requires(KEEP_GOVERNING)
def new() -> ViewResponse:
    form = forms.NewDocumentForm()
    if form.validate_on_submit():
        document = form.run_for_result(
            document_edits.add_document,
            actor=require_actor(),
            facts=form.to_dataclass(document_edits.DocumentFacts),
            decided=form.to_dataclass(document_edits.DecidedVersion),
            review_on=form.review_on.data,
        )
        if document:
            return flash_and_redirect("Styrdokumentet är tillagt.", ".show", document_id=document.id)
    return form.render("decisions/governing/new.html")


@pages.route(f"{_DOCUMENT}/andra", methods=GET_POST)
@requires(KEEP_GOVERNING)
def edit(document_id: int) -> ViewResponse:
    document = _get_document(document_id)
    form = forms.EditDocumentForm(obj=document)
    if form.validate_on_submit() and form.run_service(
        document_edits.edit_document,
        actor=require_actor(),
        document=document,
        facts=form.to_dataclass(document_edits.DocumentFacts),
    ):
        return flash_and_redirect("Uppgifterna är sparade.", ".show", document_id=document_id)
    return form.render("decisions/governing/edit.html", document=document)


@pages.route(f"{_DOCUMENT}/registrera", methods=GET_POST)
@requires(KEEP_GOVERNING)
def register(document_id: int) -> ViewResponse:
    document = _get_document(document_id)
    form = forms.DecidedForm()
    if form.validate_on_submit():
        decided = form.to_dataclass(document_edits.DecidedVersion)
        if form.run_service(document_edits.register_version, actor=require_actor(), document=document, decided=decided):
            return flash_and_redirect("Versionen är registrerad.", ".show", document_id=document_id)
    return form.render("decisions/governing/register.html", document=document)


@pages.route(f"{_DOCUMENT}/forslag", methods=GET_POST)
@requires(KEEP_GOVERNING)
def propose(document_id: int) -> ViewResponse:
    """Propose a new version to the board, or replace the proposal. With meeting 0 it waits for a later agenda."""
    document = _get_document(document_id)
    meetings = [meeting for meeting in list_meetings_ahead(db.session(), clock.today()) if meeting.is_board]
    chosen_meeting_id = next((meeting.meeting_id for meeting in meetings if meeting.held_on == document.meeting_on), 0)
    form_class = forms.ReplacementForm if document.proposed_file else forms.ProposalForm
    form = form_class(applies_from=document.proposed_from, meeting_id=chosen_meeting_id)
    form.meeting_id.choices = {"0": "Lägg bland väntande ärenden"} | {
        str(meeting.meeting_id): format_day(meeting.held_on) + (" (kallelsen är skickad)" if meeting.summoned else "")
        for meeting in meetings
    }
    if form.run_on_submit(document_edits.propose_version, document=document):
        return flash_and_redirect("Förslaget är sparat.", ".show", document_id=document_id)
    return form.render("decisions/governing/propose.html", document=document)


@pages.post(f"{_DOCUMENT}/forslag/aterta")
@requires(KEEP_GOVERNING)
def withdraw(document_id: int) -> ViewResponse:
    document = _get_document(document_id)
    if VersionForm(version=document.proposed_file_id).is_stale():  # the proposal has changed since the page was shown
        return redirect_to(".show", document_id=document_id)
    with db.transaction() as session:
        document_edits.withdraw_proposal(session, actor=require_actor(), document=document)
    return flash_and_redirect("Förslaget är återtaget. Filen finns kvar i diariet.", ".show", document_id=document_id)


@pages.route(f"{_VERSION}/ratta", methods=GET_POST)
@requires(KEEP_GOVERNING)
def correct(document_id: int, version_id: int) -> ViewResponse:
    row = _get_version(document_id, version_id)
    form = forms.FileForm()
    if form.run_on_submit(document_edits.correct_file, document=row.document, version=row.version):
        return flash_and_redirect("Den rättade filen är sparad.", ".show", document_id=document_id)
    return form.render("decisions/governing/correct.html", document=row.document, version=row.version)


@pages.route(f"{_VERSION}/ta-bort", methods=GET_POST)
@requires(KEEP_GOVERNING)
def remove(document_id: int, version_id: int) -> ViewResponse:
    row = _get_version(document_id, version_id)
    form = Form()
    if form.run_on_submit(document_edits.remove_version, document=row.document, version=row.version):
        return flash_and_redirect("Versionen är borttagen.", ".show", document_id=document_id)
    return form.render("decisions/governing/remove.html", document=row.document, version=row.version)


@pages.get("/styrdokument")
@requires(PUBLIC)
def public_index() -> ViewResponse:
    rows = queries.list_published(db.session(), clock.today())
    links = [
        PanelLink(
            mask_personal_numbers(row.document.name),
            url_for(".public_file", document_id=row.document.id),
            f"Gäller från och med den {format_day(row.version.applies_from)}",
        )
        for row in rows
    ]
    return render_template("decisions/governing/public.html", links=links)


@pages.get("/styrdokument/<int:document_id>")
@requires(PUBLIC)
def public_file(document_id: int) -> ViewResponse:
    """Send today's version. It is named after the document, since the uploaded file's name has not been screened."""
    rows = queries.list_published(db.session(), clock.today())
    row = db.or_404(next((row for row in rows if row.document.id == document_id), None))
    stored = row.version.file
    filename = mask_personal_numbers(row.document.name) + PurePath(stored.filename).suffix
    return download_stored(SimpleNamespace(sha256=stored.sha256, media_type=stored.media_type, filename=filename))


def build_case_panel(session: Session, case: Case, _actor: Actor) -> CasePanel:
    document = queries.find_by_case(session, case.id)
    links = (PanelLink(document.name, url_for("governing.show", document_id=document.id)),) if document else ()
    return CasePanel("Styrdokument", links)
