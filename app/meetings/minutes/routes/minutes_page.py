"""Reading the minutes as a page and as Word, and extracts."""

from datetime import date
from typing import TYPE_CHECKING, Any, cast

from flask import render_template

from app.documents.files import domain
from app.documents.files import services as files
from app.kernel.core.actor import is_office
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download, download_stored, flash_and_redirect
from app.meetings.corrections.services import notes as corrections
from app.meetings.minutes import policies, queries, routes, services
from app.meetings.minutes.documents import Context, build_signed_context
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.decision import outcomes
from app.meetings.minutes.forms import ExtractForm
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.queries import frozen_versions
from app.meetings.minutes.queries.case_paragraphs import list_confirmations
from app.meetings.minutes.services import access
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.signatures import attestation
from app.meetings.review.services.word_files import stamp_draft

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_IMMEDIATE_KEY = "omedelbart_justerad"
_EXTRACTS = "/<day:day>/utdrag"


@routes.pages.get("/<day:day>/protokoll")
@requires(policies.READ_MINUTES)
def read(day: date) -> ViewResponse:
    """Show the minutes as frozen, or the current draft to the people who write them."""
    meeting = routes.get_meeting_for_minutes(day, policies.READ_MINUTES)
    session, actor = db.session(), require_actor()
    version = queries.find_current_version(session, meeting.id)
    if version is None:
        context = access.build_current_context(session, queries.load_minutes(session, meeting.id))
    else:
        context = build_signed_context(version)
    return render_template(
        "meetings/minutes/read.html",
        meeting=meeting,
        version=version,
        d=context,
        may_freeze=version is None and actor.may(policies.FREEZE_MINUTES, meeting),
        may_extract=meeting.state in terms.ATTESTED and actor.may(policies.TAKE_EXTRACTS, meeting),
        attested=meeting.state in terms.ATTESTED,
        may_return=version is None
        or (bool(version.waiting) and (is_office(actor, None) or version.is_signer(actor.person_id))),
        signs=version is not None and version.waits_for(actor.person_id),
        notes=corrections.map_meeting_notes(session, meeting.id) if version else {},
        immediate=_list_immediate_numbers(meeting, context),
        earlier=queries.list_voided_versions(session, meeting.id)
        if actor.may(policies.FREEZE_MINUTES, meeting)
        else [],
    )


def confirmations_to_sign(version: MinutesVersion | None) -> dict[int, str]:
    """Return the confirmations about free text by § number, until everybody has signed."""
    is_waiting = version is not None and version.voided_at is None and version.waiting
    return list_confirmations(db.session(), version.meeting_id) if version and is_waiting else {}


def _list_immediate_numbers(meeting: Meeting, context: Context) -> list[int]:
    """Return the numbers of the §§ whose separate attested document exists here (rule IMM)."""
    rows = cast("list[dict[str, Any]]", context["paragrafer"])
    referenced_numbers = {row["tal"] for row in rows if outcomes.OWN_DOCUMENT in row[_IMMEDIATE_KEY]}
    versions = queries.list_immediate_versions(db.session(), meeting.id) if referenced_numbers else ()
    return [number for version in versions if (number := version.paragraph_number) and number in referenced_numbers]


@routes.pages.get("/<day:day>/protokoll.docx")
@requires(policies.READ_MINUTES)
def word(day: date) -> ViewResponse:
    """Download the minutes as Word: signed, as frozen, or the current draft."""
    meeting = routes.get_meeting_for_minutes(day, policies.READ_MINUTES)
    session = db.session()
    if version := queries.find_current_version(session, meeting.id):
        file = access.get_display_file(session, version)
        return download_stored(file, enclosures=files.list_corrections(session, file.id))
    draft_file = minutes_lock.render_minutes(session, meeting.day, None)
    content = stamp_draft(session, meeting, draft_file.rendered.content)
    return download(content, filename=draft_file.filename, media_type=domain.DOCX)


@routes.pages.get(_EXTRACTS)
@requires(policies.TAKE_EXTRACTS)
def extracts(day: date) -> ViewResponse:
    """Show the §§ to choose from and the extracts that have been taken."""
    meeting = _get_extractable_meeting_or_404(day)
    return _render_extracts_page(meeting, _build_extract_form(meeting))


@routes.pages.get(f"{_EXTRACTS}/<int:number>")
@requires(policies.TAKE_EXTRACTS)
def extract(day: date, number: int) -> ViewResponse:
    """Show the extract of one § as it will read, with the button that makes it."""
    meeting = _get_extractable_meeting_or_404(day)
    if number not in {row["tal"] for row in _list_extractable_paragraphs(meeting)}:
        raise NotFound
    _, context = services.prepare_extract(db.session(), actor=require_actor(), meeting=meeting, numbers=[number])
    return render_template("meetings/minutes/extract.html", meeting=meeting, number=number, d=context)


@routes.pages.post(_EXTRACTS)
@requires(policies.TAKE_EXTRACTS)
def make_extract(day: date) -> ViewResponse:
    """Make the extract as a Word document and register it."""
    meeting = _get_extractable_meeting_or_404(day)
    form = _build_extract_form(meeting)
    if form.validate_on_submit() and (
        new_extract := form.run_for_result(
            services.make_extract, actor=require_actor(), meeting=meeting, numbers=form.numbers.data or []
        )
    ):
        message = f"Utdraget av {new_extract.paragraphs} är klart och registrerat i diariet."
        return flash_and_redirect(message, "minutes.extracts", day=day)
    return _render_extracts_page(meeting, form)


@routes.pages.get(f"{_EXTRACTS}/fil/<int:extract_id>.docx")
@requires(policies.TAKE_EXTRACTS)
def extract_file(day: date, extract_id: int) -> ViewResponse:
    """Download an extract that has been made earlier."""
    meeting = _get_extractable_meeting_or_404(day)
    for stored_extract in frozen_versions.list_extracts(db.session(), meeting.id):
        if stored_extract.id == extract_id:
            return download_stored(stored_extract.file_version)
    raise NotFound


def _get_extractable_meeting_or_404(day: date) -> Meeting:
    """Return the meeting with attested minutes, or a § attested at once; 404 before (rule O5)."""
    meeting = routes.get_meeting_for_minutes(day, policies.TAKE_EXTRACTS)
    if not attestation.list_extractable_versions(db.session(), meeting):
        raise NotFound
    return meeting


def _list_extractable_paragraphs(meeting: Meeting) -> list[dict[str, Any]]:
    versions = attestation.list_extractable_versions(db.session(), meeting)
    return [row for version in versions for row in version.data["paragrafer"]]


def _build_extract_form(meeting: Meeting) -> ExtractForm:
    form, rows = ExtractForm(), _list_extractable_paragraphs(meeting)
    form.numbers.choices = [(row["tal"], f"{row['nummer']} {row['rubrik']}") for row in rows]
    return form


def _render_extracts_page(meeting: Meeting, form: ExtractForm) -> ViewResponse:
    return form.render(
        "meetings/minutes/extracts.html", meeting=meeting, taken=frozen_versions.list_extracts(db.session(), meeting.id)
    )
