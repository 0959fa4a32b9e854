"""Routes to list, write, sign and read rättelser."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING, Any, TypeVar

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import domain
from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.association.register.domain import CasePanel
from app.documents.sealing import queries as sealing
from app.kernel.core.actor import (
    Actor,
    Role,
    has_meeting_seat,
    has_role,
    is_auditor,
    is_office,
    permission,
)
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, download_stored, flash_and_redirect
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import Panel
from app.meetings.agenda.policies import chairs_its_body, in_its_body
from app.meetings.corrections import queries, services
from app.meetings.corrections.domain import title
from app.meetings.corrections.forms import CorrectionForm, SignCorrectionForm, wanted
from app.meetings.corrections.models import Correction
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ATTESTED, anchor, label
from app.meetings.minutes.forms.rulings import SETTLING, RulingFields
from app.meetings.minutes.services.rulings import FIELD_PREFIX

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.meetings.agenda.models import Meeting

pages = Blueprint("correction", __name__, url_prefix="/sammantraden/<day:day>")

# Correct an obvious clerical error: the chair of the body, or the director (FL 36 §).
MAKE_CORRECTIONS = permission("correction.make", has_role(Role.DIRECTOR), chairs_its_body)
# Read the rättelser of attested minutes, which are public records (rule O5).
READ_CORRECTIONS = permission(
    "correction.read", is_office, (has_meeting_seat, in_its_body), is_auditor
)


F = TypeVar("F", bound=Form)

_ONE = "/rattelser/<int(max=999999):number>"
_NEW = "/paragraf/<int(max=999999):number>/ratta"


def _meeting(day: date) -> Meeting:
    """Return the day's meeting if at least one § is attested; else raise 404 (rule O5)."""
    session = db.session()
    meeting = agenda_queries.meeting_on(session, day)
    authorize(READ_CORRECTIONS, meeting)
    if not _numbers(session, meeting):
        raise NotFound
    return meeting


def _numbers(session: Session, meeting: Meeting) -> set[int]:
    """Return the numbers of the fully signed §§, whether in the minutes or attested alone."""
    if meeting.state in ATTESTED:
        rows = minutes.paragraphs_of(session, meeting.id)
        return {row.number for row in rows if row.number is not None}
    immediate = minutes.immediate_versions(session, meeting.id)
    return {one.paragraph_number or 0 for one in immediate if not one.waiting}


@pages.get("/rattelser")
@requires(READ_CORRECTIONS)
def index(day: date) -> ViewResponse:
    """List a meeting's rättelser, and the §§ that can be corrected."""
    meeting = _meeting(day)
    session = db.session()
    charter = organisation.get_charter(session)
    pattern = charter.get_paragraph_pattern(meeting.body_id, day.year)
    known = _numbers(session, meeting)
    rows = [row for row in minutes.paragraphs_of(session, meeting.id) if row.number in known]
    return render_template(
        "meetings/corrections/index.html",
        meeting=meeting,
        made=[
            {
                "href": url_for("correction.correction", day=day, number=row.number),
                "text": f"{title(row.number)} av {services.paragraph_label(charter, row)}",
                "note": f"”{row.was}” ska vara ”{row.should_be}”, {row.made_by}",
                "when": ui.full_date(row.made_at),
            }
            for row in queries.of_meeting(session, meeting.id)
        ],
        paragraphs=[
            {
                "href": url_for("correction.new", day=day, number=row.number),
                "text": f"{label(pattern, row.number or 0, day.year)} {row.heading}",
            }
            for row in rows
        ],
        may_make=require_actor().may(MAKE_CORRECTIONS, meeting),
    )


@pages.get(_NEW)
@requires(MAKE_CORRECTIONS)
def new(day: date, number: int) -> ViewResponse:
    """Show an attested § with the form for correcting it."""
    meeting = _correctable(day, number)
    return _form_page(meeting, number, _build(CorrectionForm, meeting, number, formdata=None))


@pages.post(_NEW)
@requires(MAKE_CORRECTIONS)
def review(day: date, number: int) -> ViewResponse:
    """Preview the rättelse for signing, or show the form's errors."""
    meeting = _correctable(day, number)
    form = _build(CorrectionForm, meeting, number)
    if form.validate_on_submit():
        with form.catch_domain_errors():
            said = wanted(form)
            made = services.prepare(
                db.session(), actor=require_actor(), meeting=meeting, number=number, wanted=said
            )
            signing = SignCorrectionForm(
                formdata=None,
                was=said.was,
                should_be=said.should_be,
                reason=said.reason,
                leaves_ruling="y" if said.leaves_ruling else "",
                sha256=made.sha256,
            )
            return _review_page(meeting, number, made, signing)
    return _form_page(meeting, number, form)


@pages.post(f"{_NEW}/underteckna")
@requires(MAKE_CORRECTIONS)
def sign(day: date, number: int) -> ViewResponse:
    """Sign the rättelse."""
    meeting = _correctable(day, number)
    form = _build(SignCorrectionForm, meeting, number)
    for row in queries.of_meeting(db.session(), meeting.id):
        if row.sha256 == form.sha256.data:
            sentence = f"{title(row.number)} är redan undertecknad."
            return flash_and_redirect(sentence, "correction.correction", day=day, number=row.number)
    if form.validate_on_submit() and (
        kept := form.run_for_result(
            services.correct,
            actor=require_actor(),
            meeting=meeting,
            number=number,
            wanted=wanted(form),
            sha256=form.sha256.data or "",
            strong=form.credentials,
        )
    ):
        sentence = f"{title(kept.number)} är undertecknad och registrerad i diariet."
        return flash_and_redirect(sentence, "correction.correction", day=day, number=kept.number)
    made = services.prepare(
        db.session(), actor=require_actor(), meeting=meeting, number=number, wanted=wanted(form)
    )
    form.sha256.data = made.sha256
    return _review_page(meeting, number, made, form)


def _build(form_class: type[F], meeting: Meeting, number: int, **how: Any) -> F:
    """Return a form, with the fields of the §'s ruling if that is in effect."""
    paragraph = services.attested_paragraph(db.session(), meeting, number)[0]
    matter, in_effect = services.find_ruling(db.session(), paragraph) or (None, None)
    if matter is None or not matter.accepts_ruling:
        return form_class(**how)
    fields = RulingFields(matter, meeting.held_on, in_effect, verdicts=SETTLING)
    return form_class.with_fields(fields.fields, data=fields.data, **how)


def _correctable(day: date, number: int) -> Meeting:
    """Return the meeting whose § may be corrected; 404 before everybody has signed it."""
    meeting = _meeting(day)
    authorize(MAKE_CORRECTIONS, meeting)
    if number not in _numbers(db.session(), meeting):
        raise NotFound
    return meeting


def _form_page(meeting: Meeting, number: int, form: CorrectionForm) -> ViewResponse:
    paragraph, version, row = services.attested_paragraph(db.session(), meeting, number)
    form.was.flags.optional = form.should_be.flags.optional = (
        False  # unless the ruling is corrected
    )
    return form.render(
        "meetings/corrections/new.html",
        meeting=meeting,
        number=number,
        row=row,
        has_ruling=services.find_ruling(db.session(), paragraph) is not None,
        decision_first=version.data["beslut_forst"],
    )


def _review_page(
    meeting: Meeting, number: int, made: services.Prepared, form: SignCorrectionForm
) -> ViewResponse:
    session = db.session()
    return form.render(
        "meetings/corrections/review.html",
        meeting=meeting,
        number=number,
        d=made.context,
        sha256=made.sha256,
        follows=made.wanted.ruling is not None,
        terms=[pair for pair in request.form.items() if pair[0].startswith(FIELD_PREFIX)],
        has=accounts.load_second_factors(session, require_actor().user_id),
    )


def _made(day: date, number: int) -> Correction:
    meeting = _meeting(day)
    return queries.correction(db.session(), meeting_id=meeting.id, number=number)


@pages.get(_ONE)
@requires(READ_CORRECTIONS)
def correction(day: date, number: int) -> ViewResponse:
    """Show a rättelse as it was signed, with its § and the hash of its bytes."""
    made = _made(day, number)
    return render_template(
        "meetings/corrections/correction.html",
        made=made,
        meeting=made.meeting,
        d=made.file_version.data,
        strong=domain.describe_assurance(made.assurance),
        sealed=sealing.find_export(db.session(), made.file_version_id, sealed=True),
        href=_paragraph_address(made),
    )


def _paragraph_address(made: Correction) -> str:
    """Return the URL of the corrected §: in the minutes, or alone until they are attested."""
    day, number = made.meeting.day, made.paragraph.number or 0
    if made.meeting.state not in ATTESTED:
        return url_for("minutes.immediate", day=day, number=number)
    return url_for(
        "minutes.read", day=day, _anchor=anchor((made.file_version.data or {})["paragraf"])
    )


@pages.get(f"{_ONE}.docx")
@requires(READ_CORRECTIONS)
def word(day: date, number: int) -> ViewResponse:
    """Download a rättelse as a Word document, exactly as it was signed."""
    return download_stored(_made(day, number).file_version)


@pages.get(f"{_ONE}.pdf")
@requires(READ_CORRECTIONS)
def sealed_pdf(day: date, number: int) -> ViewResponse:
    """Download a rättelse as a sealed PDF, once the worker has created it."""
    made = _made(day, number)
    export = sealing.find_export(db.session(), made.file_version_id, sealed=True)
    return download_stored(db.or_404(db.or_404(export).file_version))


def meeting_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Return the link to the rättelser on the meeting's page, once the minutes are attested."""
    if meeting.state not in ATTESTED or not actor.may(READ_CORRECTIONS, meeting):
        return Panel()
    made = queries.of_meeting(session, meeting.id)
    if not made and not actor.may(MAKE_CORRECTIONS, meeting):
        return Panel()
    words = f"Rättelser ({len(made)})" if made else "Rätta ett skrivfel"
    link = PanelLink(words, url_for("correction.index", day=meeting.day))
    return Panel(heading="Rättelser", links=(link,))


def case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel with the rättelser of its §§ that the user may read."""
    rows = [
        row
        for row in queries.of_case(session, case.id)
        if actor.may(READ_CORRECTIONS, agenda_queries.meeting(session, row.meeting_id))
    ]
    if not rows:
        return CasePanel()
    charter = organisation.get_charter(session)
    links = tuple(
        PanelLink(
            f"{title(row.number)} av {services.paragraph_label(charter, row)}",
            url_for("correction.correction", day=row.held_on, number=row.number),
            note=f"”{row.was}” ska vara ”{row.should_be}”",
        )
        for row in rows
    )
    return CasePanel("Rättelser", links)
