"""Routes to list, write, sign and read rättelser."""

from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain import second_factors
from app.association.accounts.domain.permissions import MANAGE_PEOPLE
from app.association.organisation.queries import list_members
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.matters import CasePanel
from app.documents.sealing import queries as sealing
from app.documents.signed_papers.queries import describe_scans
from app.documents.signed_papers.services import CheckedScan, compare_upload
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role, has_meeting_seat, has_role, is_auditor, is_office, permission
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, download_stored, flash_and_redirect, redirect_to
from app.kernel.text.word_diff import diff_words
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.panels import Panel
from app.meetings.agenda.policies import chairs_its_body, in_its_body
from app.meetings.corrections import queries
from app.meetings.corrections.domain import first_page
from app.meetings.corrections.domain.correction import (
    CORRECTOR_WORDS,
    FIRST_PAGE,
    FIRST_PAGE_LABEL,
    describe_awaited,
    format_correction_title,
    format_target,
)
from app.meetings.corrections.forms import (
    PAGE_PREFIX,
    CorrectionForm,
    CountersignForm,
    FirstPageFields,
    PaperForm,
    SignCorrectionForm,
    read_correction_request,
)
from app.meetings.corrections.models import Correction, CorrectionProposal
from app.meetings.corrections.services import drafts, notes, signatures, signers
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ATTESTED, format_label, label_to_anchor
from app.meetings.minutes.forms.rulings import RulingFields
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.sealing.models import PdfExport
    from app.meetings.agenda.models import Meeting

pages = Blueprint("correction", __name__, url_prefix="/sammantraden/<day:day>")

# Correct an obvious clerical error: the chair of the body, or the director (FL 36 §).
MAKE_CORRECTIONS = permission("correction.make", has_role(Role.DIRECTOR), chairs_its_body)
# Read the rättelser of attested minutes, which are public records (rule O5).
READ_CORRECTIONS = permission("correction.read", is_office, (has_meeting_seat, in_its_body), is_auditor)
# Sign or call off a proposed rättelse; the service knows whom it waits for.
COUNTERSIGN_CORRECTIONS = permission("correction.countersign", has_role(Role.DIRECTOR), (has_meeting_seat, in_its_body))
# Register a rättelse that was signed on paper.
REGISTER_CORRECTIONS = permission("correction.register", is_office)

_CORRECTION_PATH = "/rattelser/<int(max=999999):number>"
_NEW_CORRECTION_PATH = "/paragraf/<int(max=999999):number>/ratta"


def _get_attested_meeting_or_404(day: date) -> Meeting:
    """Return the day's meeting if at least one § is attested; else raise 404 (rule O5)."""
    session = db.session()
    meeting = agenda_queries.get_meeting_on(session, day)
    authorize(READ_CORRECTIONS, meeting)
    if not _list_attested_numbers(session, meeting):
        raise NotFound
    return meeting


def _list_attested_numbers(session: Session, meeting: Meeting) -> set[int]:
    """Return the numbers of the fully signed §§, whether in the minutes or attested alone."""
    if meeting.state in ATTESTED:
        rows = minutes.list_paragraphs(session, meeting.id)
        return {FIRST_PAGE} | {row.number for row in rows if row.number is not None}
    immediate_versions = minutes.list_immediate_versions(session, meeting.id)
    return {version.paragraph_number or 0 for version in immediate_versions if not version.waiting}


@pages.get("/rattelser")
@requires(READ_CORRECTIONS)
def index(day: date) -> ViewResponse:
    """List a meeting's rättelser, and the §§ that can be corrected."""
    meeting = _get_attested_meeting_or_404(day)
    session = db.session()
    charter = settings_queries.get_charter(session)
    pattern = charter.get_paragraph_pattern(meeting.body_id, day.year)
    attested_numbers = _list_attested_numbers(session, meeting)
    rows = [row for row in minutes.list_paragraphs(session, meeting.id) if row.number in attested_numbers]
    labels = {number: format_label(pattern, number, day.year) for number in attested_numbers}
    labels[FIRST_PAGE] = FIRST_PAGE_LABEL
    return render_template(
        "meetings/corrections/index.html",
        meeting=meeting,
        corrections=[
            {
                "href": url_for("correction.correction", day=day, number=row.number),
                "text": (f"{format_correction_title(row.number)} av {notes.paragraph_label(charter, row)}"),
                "note": f"”{row.was}” ska vara ”{row.should_be}”, {row.made_by}",
                "when": ui.iso_date(row.made_on),
            }
            for row in queries.list_meeting_corrections(session, meeting.id)
        ],
        paragraphs=[
            {
                "href": url_for("correction.new", day=day, number=row.number),
                "text": f"{format_label(pattern, row.number or 0, day.year)} {row.heading}",
            }
            for row in rows
        ],
        waiting=[
            {
                "href": url_for("correction.waiting", day=day, number=proposal.target),
                "text": f"Rättelse av {labels[proposal.target]}",
                "note": f"Väntar på {describe_awaited(signers.list_awaited_roles(proposal))}",
            }
            for proposal in queries.list_open_proposals(session)
            if proposal.paragraph.meeting_id == meeting.id
        ],
        first_page_url=url_for("correction.new", day=day, number=FIRST_PAGE) if meeting.state in ATTESTED else "",
        may_make=require_actor().may(MAKE_CORRECTIONS, meeting),
    )


@pages.get(_NEW_CORRECTION_PATH)
@requires(MAKE_CORRECTIONS)
def new(day: date, number: int) -> ViewResponse:
    """Show an attested § with the form for correcting it."""
    meeting = _get_correctable_meeting(day, number)
    return _render_form_page(meeting, number, _build_form(CorrectionForm, meeting, number, formdata=None))


@pages.post(_NEW_CORRECTION_PATH)
@requires(MAKE_CORRECTIONS)
def review(day: date, number: int) -> ViewResponse:
    """Preview the rättelse for signing, or show the form's errors."""
    meeting = _get_correctable_meeting(day, number)
    form = _build_form(CorrectionForm, meeting, number)
    if form.validate_on_submit():
        with form.catch_domain_errors():
            correction_request = read_correction_request(form)
            prepared = drafts.prepare_correction(
                db.session(), actor=require_actor(), meeting=meeting, number=number, request=correction_request
            )
            sign_form = SignCorrectionForm(
                formdata=None,
                was=correction_request.was,
                should_be=correction_request.should_be,
                reason=correction_request.reason,
                leaves_ruling="y" if correction_request.leaves_ruling else "",
                sha256=prepared.sha256,
            )
            return _render_review_page(meeting, number, prepared, sign_form)
    return _render_form_page(meeting, number, form)


@pages.post(f"{_NEW_CORRECTION_PATH}/skriv-ut")
@requires(MAKE_CORRECTIONS)
def print_out(day: date, number: int) -> ViewResponse:
    """Store the rättelse as a document to sign on paper."""
    meeting = _get_correctable_meeting(day, number)
    form = _build_form(CorrectionForm, meeting, number)
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            wording = read_correction_request(form)
            signatures.propose_on_paper(session, actor=require_actor(), meeting=meeting, number=number, request=wording)
        if not form.summary_errors:
            return flash_and_redirect("Rättelsen är klar att skriva ut.", "correction.waiting", day=day, number=number)
    return _render_form_page(meeting, number, form)


@pages.post(f"{_NEW_CORRECTION_PATH}/underteckna")
@requires(MAKE_CORRECTIONS)
def sign(day: date, number: int) -> ViewResponse:
    """Sign the rättelse after re-authentication; a second submit signs nothing."""
    meeting = _get_correctable_meeting(day, number)
    form = _build_form(SignCorrectionForm, meeting, number)
    for row in queries.list_meeting_corrections(db.session(), meeting.id):
        if row.sha256 == form.sha256.data:
            message = f"{format_correction_title(row.number)} är redan undertecknad."
            return flash_and_redirect(message, "correction.correction", day=day, number=row.number)
    if form.validate_on_submit() and (
        saved_correction := form.run_for_result(
            signatures.sign_correction,
            actor=require_actor(),
            meeting=meeting,
            number=number,
            request=read_correction_request(form),
            sha256=form.sha256.data or "",
            credentials=form.credentials,
        )
    ):
        return _redirect_after_signing(day, number, saved_correction)
    prepared = drafts.prepare_correction(
        db.session(), actor=require_actor(), meeting=meeting, number=number, request=read_correction_request(form)
    )
    form.sha256.data = prepared.sha256
    return _render_review_page(meeting, number, prepared, form)


def _redirect_after_signing(day: date, number: int, signed: Correction | CorrectionProposal) -> ViewResponse:
    if isinstance(signed, CorrectionProposal):
        message = f"Rättelsen gäller när {describe_awaited(signers.list_awaited_roles(signed))} har undertecknat den."
        return flash_and_redirect(message, "correction.waiting", day=day, number=number)
    message = f"{format_correction_title(signed.number)} är undertecknad och registrerad i diariet."
    return flash_and_redirect(message, "correction.correction", day=day, number=signed.number)


@pages.get(f"{_NEW_CORRECTION_PATH}/vantar")
@requires(READ_CORRECTIONS)
def waiting(day: date, number: int) -> ViewResponse:
    """Show the rättelse of a § that waits for the chair or a justerare."""
    return _render_waiting_page(_get_meeting_with_paragraph(day, number), number, CountersignForm())


@pages.post(f"{_NEW_CORRECTION_PATH}/vantar")
@requires(COUNTERSIGN_CORRECTIONS)
def countersign(day: date, number: int) -> ViewResponse:
    """Sign the rättelse that waits, after re-authentication."""
    meeting, form = _get_meeting_with_paragraph(day, number), CountersignForm()
    if form.validate_on_submit() and (
        signed := form.run_for_result(
            signatures.countersign_correction,
            actor=require_actor(),
            meeting=meeting,
            number=number,
            sha256=form.sha256.data or "",
            credentials=form.credentials,
        )
    ):
        return _redirect_after_signing(day, number, signed)
    return _render_waiting_page(meeting, number, form)


@pages.get(f"{_NEW_CORRECTION_PATH}/papper.docx")
@requires(READ_CORRECTIONS)
def printout(day: date, number: int) -> ViewResponse:
    """Download the rättelse that waits, to sign on paper."""
    proposal = db.or_404(_find_proposal(_get_meeting_with_paragraph(day, number), number))
    return download_stored(db.or_404(proposal.printout))


@pages.post(f"{_NEW_CORRECTION_PATH}/papper")
@requires(REGISTER_CORRECTIONS)
def register_paper(day: date, number: int) -> ViewResponse:
    """Register the scan of the rättelse that waits."""
    meeting = _get_meeting_with_paragraph(day, number)
    proposal = _find_proposal(meeting, number)
    if proposal is None or proposal.printout is None:
        return redirect_to("correction.waiting", day=day, number=number)
    form, check = _build_paper_form(meeting, proposal), None
    if form.validate_on_submit():
        check = form.run_unlocked(compare_upload, form.file.data, request.form, locked=proposal.printout)
        if signed := form.run_for_result(
            signatures.register_paper,
            actor=require_actor(),
            meeting=meeting,
            number=number,
            filename=form.file.data.filename,
            content=form.file.data.read(),
            check=check,
            **form.service_kwargs_except("file"),
        ):
            if check and check.warning:
                flash(check.warning, "warning")
            return _redirect_after_signing(day, number, signed)
    return _render_waiting_page(meeting, number, form, check)


def _find_proposal(meeting: Meeting, number: int) -> CorrectionProposal | None:
    paragraph = signers.get_attested_paragraph(db.session(), meeting, number)[0]
    return queries.find_open_proposal(db.session(), paragraph.id, number)


def _build_paper_form(meeting: Meeting, proposal: CorrectionProposal, **form_kwargs: Any) -> PaperForm:
    is_printed_today = proposal.printout and clock.local_date(proposal.printout.created_at) == clock.today()
    signed_on = clock.today() if is_printed_today else None  # then no other day is possible
    form = PaperForm(prefix="papper-", sha256=proposal.sha256, signed_on=signed_on, **form_kwargs)
    roles = signers.map_paper_signers(db.session(), meeting, proposal)
    form.person_ids.choices = {
        str(seat.person_id): f"{seat.name}, som {CORRECTOR_WORDS[role]}" for seat, role in roles.items()
    }
    return form


def may_read_printout(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    is_printout = any(proposal.printout_id == export.source_id for proposal in queries.list_open_proposals(session))
    return is_printout and REGISTER_CORRECTIONS.allows(actor, None)


@pages.post(f"{_NEW_CORRECTION_PATH}/avbryt")
@requires(COUNTERSIGN_CORRECTIONS)
def call_off(day: date, number: int) -> ViewResponse:
    """Close the rättelse that waits, without making it."""
    meeting, form = _get_meeting_with_paragraph(day, number), CountersignForm(formdata=None)
    sha256 = request.form.get("sha256", "")
    if form.run_service(
        signatures.call_off_correction, actor=require_actor(), meeting=meeting, number=number, sha256=sha256
    ):
        return flash_and_redirect("Rättelsen är avbruten. Beslutet gäller som förut.", "correction.index", day=day)
    return _render_waiting_page(meeting, number, form)


def _get_meeting_with_paragraph(day: date, number: int) -> Meeting:
    meeting = _get_attested_meeting_or_404(day)
    if number not in _list_attested_numbers(db.session(), meeting):
        raise NotFound
    return meeting


def _render_waiting_page(
    meeting: Meeting, number: int, form: CountersignForm | PaperForm, check: CheckedScan | None = None
) -> ViewResponse:
    session, actor = db.session(), require_actor()
    paragraph, version, row = signers.get_attested_paragraph(session, meeting, number)
    proposal = queries.find_open_proposal(session, paragraph.id, number)
    if proposal is None:
        return form.render("meetings/corrections/waiting.html", meeting=meeting, row=row, proposal=None)
    sign_form = form if isinstance(form, CountersignForm) else CountersignForm(formdata=None)
    paper_form = form if isinstance(form, PaperForm) else _build_paper_form(meeting, proposal, formdata=None)
    sign_form.sha256.data = paper_form.sha256.data = proposal.sha256
    wording = drafts.read_proposal(proposal)
    return form.render(
        "meetings/corrections/waiting.html",
        meeting=meeting,
        number=number,
        row=row,
        decision_first=version.data["beslut_forst"],
        proposal=proposal,
        sign_form=sign_form,
        paper_form=paper_form if actor.may(REGISTER_CORRECTIONS) else None,
        check=check,
        printed=sealing.find_export(session, proposal.printout_id, sealed=False) if proposal.printout_id else None,
        renamed=_list_renamed(meeting, proposal),
        d=drafts.build_unsigned_context(session, meeting, number, wording),
        difference=diff_words(proposal.was, proposal.should_be),
        quorum_warning=drafts.warn_of_quorum(session, meeting, wording),
        titles=[signers.describe_signer(session, version, signature) for signature in proposal.signatures],
        awaited=describe_awaited(signers.list_awaited_roles(proposal)),
        may_sign=signers.find_awaited_role(session, actor, meeting, proposal) is not None,
        may_call_off=signers.may_call_off(session, actor, meeting, proposal),
        factors=accounts.load_second_factors(session, actor.user_id),
    )


def _list_renamed(meeting: Meeting, row: Correction | CorrectionProposal) -> list[tuple[int, str]]:
    may_rename = require_actor().may(MANAGE_PEOPLE)
    return drafts.list_renamed(db.session(), meeting.id, row.first_page) if may_rename else []


def list_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the rättelser that wait for this person's signature, or for the office to register their scans."""
    tasks = []
    may_register = actor.may(REGISTER_CORRECTIONS)
    for proposal in queries.list_open_proposals(session) if may_register or has_meeting_seat(actor, None) else ():
        meeting, number = agenda_queries.get_meeting(session, proposal.paragraph.meeting_id), proposal.target
        name = f"rättelsen av {format_target(number)} den {ui.long_date(meeting.held_on)}"
        href = url_for("correction.waiting", day=meeting.day, number=number)
        if signers.find_awaited_role(session, actor, meeting, proposal):
            tasks.append(Task(f"Underteckna {name}", href, mine=True))
        elif may_register and proposal.printout_id:
            tasks.append(Task(f"Registrera den undertecknade {name}", href))
    return tasks


def _build_form[F: Form](form_class: type[F], meeting: Meeting, number: int, **form_kwargs: Any) -> F:
    """Return a form, with the fields of the first page, or of the §'s ruling if that is in effect."""
    if number == FIRST_PAGE:
        members = [member.name for member in list_members(db.session(), meeting.held_on)]
        page = FirstPageFields(drafts.load_first_page(db.session(), meeting.id), members)
        return form_class.with_fields(page.fields, data=page.data, **form_kwargs)
    paragraph = signers.get_attested_paragraph(db.session(), meeting, number)[0]
    matter, in_effect = drafts.find_ruling(db.session(), paragraph) or (None, None)
    if matter is None or in_effect is None or not matter.accepts_ruling:
        return form_class(**form_kwargs)
    verdicts = drafts.list_correctable_verdicts(db.session(), paragraph, in_effect)
    fields = RulingFields(matter, meeting.held_on, in_effect, verdicts=verdicts)
    return form_class.with_fields(fields.fields, data=fields.data, **form_kwargs)


def _get_correctable_meeting(day: date, number: int) -> Meeting:
    """Return the meeting whose § may be corrected; 404 before everybody has signed it."""
    meeting = _get_meeting_with_paragraph(day, number)
    authorize(MAKE_CORRECTIONS, meeting)
    return meeting


def _render_form_page(meeting: Meeting, number: int, form: CorrectionForm) -> ViewResponse:
    if form.first_page:
        form.reason.description = "Till exempel: Närvarolistan från sammanträdet visar något annat."
        lines = first_page.list_lines(form.first_page.facts, {person.id for person in form.first_page.facts.attendees})
        return form.render("meetings/corrections/first_page.html", meeting=meeting, number=number, lines=lines)
    paragraph, version, row = signers.get_attested_paragraph(db.session(), meeting, number)
    form.was.flags.optional = form.should_be.flags.optional = False  # unless the ruling is corrected
    return form.render(
        "meetings/corrections/new.html",
        meeting=meeting,
        number=number,
        row=row,
        has_ruling=drafts.find_ruling(db.session(), paragraph) is not None,
        decision_first=version.data["beslut_forst"],
    )


def _render_review_page(
    meeting: Meeting, number: int, prepared: drafts.PreparedCorrection, form: SignCorrectionForm
) -> ViewResponse:
    session = db.session()
    is_on_paper = signatures.is_signed_on_paper(session, prepared.version)
    return form.render(
        "meetings/corrections/review.html",
        meeting=meeting,
        number=number,
        d=prepared.context,
        difference=diff_words(prepared.request.was, prepared.request.should_be),
        sha256=prepared.sha256,
        quorum_warning=drafts.warn_of_quorum(session, meeting, prepared.request),
        awaited=describe_awaited(prepared.needs),
        is_on_paper=is_on_paper,
        replaces=bool(
            (prepared.needs or is_on_paper) and queries.find_open_proposal(session, prepared.paragraph.id, number)
        ),
        terms=[pair for pair in request.form.items() if pair[0].startswith((FIELD_PREFIX, PAGE_PREFIX))],
        factors=accounts.load_second_factors(session, require_actor().user_id),
    )


def _get_correction_or_404(day: date, number: int) -> Correction:
    """Return a meeting's rättelse by number, if the user may read it."""
    meeting = _get_attested_meeting_or_404(day)
    return queries.get_correction(db.session(), meeting_id=meeting.id, number=number)


@pages.get(_CORRECTION_PATH)
@requires(READ_CORRECTIONS)
def correction(day: date, number: int) -> ViewResponse:
    """Show a rättelse as it was signed, with its § and the hash of its bytes."""
    signed_correction = _get_correction_or_404(day, number)
    return render_template(
        "meetings/corrections/correction.html",
        correction=signed_correction,
        meeting=signed_correction.meeting,
        d=signed_correction.file_version.data,
        strong=second_factors.describe_assurance(signed_correction.assurance),
        sealed=sealing.find_export(db.session(), signed_correction.file_version_id, sealed=True),
        href=_build_paragraph_url(signed_correction),
        compared=describe_scans(db.session(), [signed_correction.scan_id] if signed_correction.scan_id else []),
        renamed=_list_renamed(signed_correction.meeting, signed_correction),
    )


def _build_paragraph_url(signed_correction: Correction) -> str:
    """Return the URL of the corrected §: in the minutes, or alone until they are attested."""
    day, number = signed_correction.meeting.day, signed_correction.paragraph.number or 0
    if signed_correction.first_page:
        return url_for("minutes.read", day=day)
    if signed_correction.meeting.state not in ATTESTED:
        return url_for("minutes.immediate", day=day, number=number)
    return url_for(
        "minutes.read", day=day, _anchor=label_to_anchor((signed_correction.file_version.data or {})["paragraf"])
    )


@pages.get(f"{_CORRECTION_PATH}.docx")
@requires(READ_CORRECTIONS)
def word(day: date, number: int) -> ViewResponse:
    """Download a rättelse as a Word document, exactly as it was signed."""
    return download_stored(_get_correction_or_404(day, number).file_version)


@pages.get(f"{_CORRECTION_PATH}.pdf")
@requires(READ_CORRECTIONS)
def sealed_pdf(day: date, number: int) -> ViewResponse:
    """Download a rättelse as a sealed PDF, once the worker has created it."""
    signed_correction = _get_correction_or_404(day, number)
    export = sealing.find_export(db.session(), signed_correction.file_version_id, sealed=True)
    return download_stored(db.or_404(db.or_404(export).file_version))


@pages.get(f"{_CORRECTION_PATH}/underskrift")
@requires(READ_CORRECTIONS)
def scan(day: date, number: int) -> ViewResponse:
    """Download the scan of a rättelse that was signed on paper."""
    return download_stored(db.or_404(_get_correction_or_404(day, number).scan))


def build_meeting_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Return the link to the rättelser on the meeting's page, once the minutes are attested."""
    if meeting.state not in ATTESTED or not actor.may(READ_CORRECTIONS, meeting):
        return Panel()
    corrections = queries.list_meeting_corrections(session, meeting.id)
    if not corrections and not actor.may(MAKE_CORRECTIONS, meeting):
        return Panel()
    link_label = f"Rättelser ({len(corrections)})" if corrections else "Rätta ett skrivfel"
    link = PanelLink(link_label, url_for("correction.index", day=meeting.day))
    return Panel(heading="Rättelser", links=(link,))


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel with the rättelser of its §§ that the user may read."""
    rows = [
        row
        for row in queries.list_case_corrections(session, case.id)
        if actor.may(READ_CORRECTIONS, agenda_queries.get_meeting(session, row.meeting_id))
    ]
    if not rows:
        return CasePanel()
    charter = settings_queries.get_charter(session)
    links = tuple(
        PanelLink(
            f"{format_correction_title(row.number)} av {notes.paragraph_label(charter, row)}",
            url_for("correction.correction", day=row.held_on, number=row.number),
            note=f"”{row.was}” ska vara ”{row.should_be}”",
        )
        for row in rows
    )
    return CasePanel("Rättelser", links)
