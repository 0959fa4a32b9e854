"""Links from a matter to its §, and the page where two people state a signed §'s ruling."""

from dataclasses import replace
from datetime import date

from flask import Blueprint, flash, request, url_for
from sqlalchemy.orm import Session

from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling
from app.decisions.delegated.domain import READ_DELEGATED
from app.decisions.matters import queries
from app.decisions.matters.domain import CONFIRM_RULING, READ_RULING, STATE_RULING
from app.decisions.matters.forms import StateRulingForm
from app.decisions.matters.queries.between_meetings import Note, list_notes
from app.decisions.matters.services import audit, late_rulings, lifecycle
from app.decisions.matters.services.between_meetings import find_undecided_matter
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.corrections.services import notes as corrections
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import ATTESTED, label_to_anchor
from app.meetings.minutes.forms.rulings import RulingFields
from app.meetings.minutes.queries.frozen_versions import find_frozen_row

pages = Blueprint("matters", __name__, url_prefix="/sammantraden/beslut/arende/<int:case_id>")


def find_paragraph_url(session: Session, case_id: int | None) -> str | None:
    """Return the URL of the § that decides a matter, or of the last one that did."""
    matter = find_matter(session, case_id)
    if matter is None:
        return None
    if awaiting := matter.find_awaiting():
        return url_for("matters.ruling", case_id=case_id, record_id=awaiting.record_id)
    for treatment in lifecycle.list_deciding(matter):
        meeting, paragraph = treatment.meeting, treatment.paragraph
        if paragraph is None:
            return url_for("meetings.agenda", day=meeting.day)
        if meeting.state not in WRITING_STATES:
            return url_for("minutes.read", day=meeting.day)
        return url_for("minutes.edit", day=meeting.day, oppen=paragraph.position, _anchor="ruling_verdict")
    signed = [
        candidate
        for candidate in queries.list_signed(session, matter.case_id)
        if matter.is_decided_by(candidate.body_id)
    ]
    return _build_signed_url(session, signed[-1]) if signed else None


def _build_signed_url(session: Session, signed: DecisionRecorded) -> str | None:
    if signed.paragraph_id is None:
        return None
    paragraph = minutes.get_paragraph(session, signed.paragraph_id)
    meeting = agenda_queries.get_meeting(session, paragraph.meeting_id)
    if meeting.state in ATTESTED:
        return url_for("minutes.read", day=meeting.day, _anchor=label_to_anchor(signed.paragraph_label))
    return url_for("minutes.immediate", day=meeting.day, number=paragraph.number)


def list_between_notes(session: Session, case_id: int | None) -> list[Note]:
    """List what a pending matter's page says of questions and decisions between meetings."""
    notes = list_notes(session, case_id) if case_id and require_actor().may(READ_DELEGATED) else []
    return notes if notes and find_undecided_matter(session, case_id) else []


@pages.route("/<int:record_id>", methods=GET_POST)
@requires(READ_RULING)
def ruling(case_id: int, record_id: int) -> ViewResponse:
    """Show a signed § beside its ruling, and let the office state one."""
    session, actor = db.session(), require_actor()
    matter, signed = _load_signed_matter(case_id, record_id)
    unconfirmed = next(iter(queries.list_unconfirmed(session, record_id)), None)
    stated = MatterRuling.from_json(unconfirmed.content) if unconfirmed else None
    in_effect = matter.find_ruling_in_effect(record_id)
    no_ruling = "Avgör inte ärendet" if late_rulings.is_awaiting(matter, signed) else ""
    fields = RulingFields(matter, signed.meeting_on, stated, base=in_effect, no_ruling=no_ruling)
    # Nothing is preselected: the signed text is what is to be read.
    form = StateRulingForm.with_fields(fields.fields, data=replace(fields, no_ruling="").data)
    if request.method == "POST":
        authorize(STATE_RULING, None)
    if form.validate_on_submit() and form.run_service(_state_ruling_from_form, form, signed):
        message = "Beslutet är angivet. Det gäller när en annan person har bekräftat det."
        return flash_and_redirect(message, "matters.ruling", case_id=case_id, record_id=record_id)
    return form.render(
        "decisions/matters/ruling.html",
        matter=matter,
        signed=signed,
        # Of a shared §, the reader also needs the att-satser that the case does not carry out.
        clauses=minutes.get_paragraph(session, signed.paragraph_id).texts if signed.paragraph_id else signed.clauses,
        frozen=find_frozen_row(session, signed.paragraph_id),
        signed_url=_build_signed_url(session, signed),
        corrections=corrections.list_paragraph_notes(session, [signed.paragraph_id or 0]),
        in_effect=in_effect,
        history=queries.list_applied(session, case_id, record_id),
        waiting=unconfirmed,
        stated=stated,
        obstacle=late_rulings.describe_obstacle(matter, signed),
        may_state=actor.may(STATE_RULING),
        may_confirm=unconfirmed and late_rulings.may_confirm(session, actor, unconfirmed),
    )


def _load_signed_matter(case_id: int, record_id: int) -> tuple[Matter, DecisionRecorded]:
    """Load a matter and its signed §, requiring permission to read the meeting."""
    session = db.session()
    matter, signed = late_rulings.load_signed(session, case_id, record_id)
    if signed.paragraph_id is not None:
        meeting_id = minutes.get_paragraph(session, signed.paragraph_id).meeting_id
        authorize(READ_MEETINGS, agenda_queries.get_meeting(session, meeting_id))
    return matter, signed


def _state_ruling_from_form(session: Session, form: StateRulingForm, signed: DecisionRecorded) -> None:
    if not form.ruling.is_answered:
        raise DomainError("decision.no_verdict", field="ruling_verdict")
    actor, stated = require_actor(), form.ruling.read(form)
    if stated is not None:
        form.ruling.check(form, stated, actor)
    late_rulings.state_ruling(session, actor=actor, case_id=signed.case_id, record_id=signed.record_id, ruling=stated)


@pages.post("/<int:record_id>/bekrafta")
@requires(CONFIRM_RULING)
def confirm(case_id: int, record_id: int) -> ViewResponse:
    """Confirm the stated ruling that the page showed."""
    matter, signed = _load_signed_matter(case_id, record_id)
    ids = {"case_id": case_id, "record_id": record_id}
    try:
        with db.transaction() as session:
            ruling_id = request.form.get("ruling", 0, type=int)
            late_rulings.confirm_ruling(session, actor=require_actor(), ruling_id=ruling_id, **ids)
    except DomainError as error:
        flash(format_error(error), "error")
    else:
        audit.recheck_case(case_id)
        flash(f"Beslutet om {matter.title} är bekräftat.", "success")
        for row in queries.list_unconfirmed(db.session()):  # go on to the next one from the same §
            if (
                row.paragraph_id == signed.paragraph_id
                and row.clause_positions
                and late_rulings.may_confirm(db.session(), require_actor(), row)
            ):
                return redirect_to("matters.ruling", case_id=row.case_id, record_id=row.record_id)
    return redirect_to("matters.ruling", **ids)


def list_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the stated rulings that this person could confirm."""
    if not actor.may(CONFIRM_RULING):
        return []
    return [
        Task(
            f"Bekräfta beslutet om {matter.title}, som {row.stated_by} har angett",
            url_for("matters.ruling", case_id=row.case_id, record_id=row.record_id),
        )
        for row in queries.list_unconfirmed(session)
        if late_rulings.may_confirm(session, actor, row) and (matter := find_matter(session, row.case_id))
    ]
