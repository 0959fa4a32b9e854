"""The minutes editor: all §§, with the open one autosaved as it is typed."""

from collections.abc import Callable
from datetime import date
from typing import TYPE_CHECKING

from flask import flash, jsonify, render_template, request
from sqlalchemy.orm import Session

from app.association.register.services import hooks as register_hooks
from app.kernel.core.errors import EditConflict
from app.kernel.database import audit_log, db, secrecy
from app.kernel.http.authz import require_actor, requires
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
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import queries, routes
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.standing_item_text import agenda_clause, list_added_paragraphs
from app.meetings.minutes.forms import NewParagraphForm, ParagraphForm
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.decision import decision_fields, outcomes
from app.meetings.minutes.routes.paragraphs.editor_page import render_sheet
from app.meetings.minutes.routes.signatures import immediate_attestation
from app.meetings.minutes.routes.voting import deliberation
from app.meetings.minutes.services.access import paragraph_autosaved
from app.meetings.minutes.services.decision.decision_clauses import LockedMinutes, lock_and_read
from app.meetings.minutes.services.paragraphs import paragraph_edits, sub_items

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_TEMPLATE = "meetings/minutes/editor.html"


def open_for_saving(day: date) -> tuple[Meeting, LockedMinutes]:
    """Load the meeting and its minutes once, locking the § that the form names."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES, lock=True)
    paragraph_id = request.form.get("paragraph", 0, type=int)
    is_autosave = wants_json() and not request.form.get("do")  # its response shows no other §
    return meeting, lock_and_read(db.session(), meeting, paragraph_id, alone=is_autosave)


def save_paragraph_form(
    meeting: Meeting,
    paragraph: ParagraphFacts,
    form: ParagraphForm,
    *,
    confirmed: bool,
    after_save: Callable[[Session], object],
    locked: LockedMinutes,
) -> Paragraph | None:
    """Save a § from its form and return it; if refused, keep the text and return None.

    Text that could not be saved is stored, and asked about before the minutes are frozen (rule K6).
    The same goes for an edit conflict, where the writer has two texts to merge.
    """
    typed_text = form.whole_text
    if form.validate_on_submit():
        try:
            with form.catch_domain_errors(), db.transaction() as session:
                row = paragraph_edits.save_paragraph(
                    session,
                    actor=require_actor(),
                    meeting=meeting,
                    paragraph_id=paragraph.id,
                    confirmed=confirmed,
                    locked=locked,
                    **form.service_kwargs,
                    **decision_fields.ruling_arguments(form, by_hand=not wants_json()),
                )
                paragraph_edits.delete_own_unsaved_text(session, actor=require_actor(), paragraph_id=paragraph.id)
                if form.skipped_fields:
                    paragraph_edits.store_unsaved_text(
                        session, actor=require_actor(), paragraph_id=paragraph.id, text=typed_text
                    )
                if wants_json():
                    paragraph_autosaved(session, paragraph.id)
                after_save(session)
        except EditConflict:
            _store_unsaved_text(paragraph, typed_text)
            raise
        if not form.summary_errors:
            return row
    _store_unsaved_text(paragraph, typed_text)
    return None


def _store_unsaved_text(paragraph: ParagraphFacts, typed_text: str) -> None:
    with db.transaction() as session:
        paragraph_edits.store_unsaved_text(session, actor=require_actor(), paragraph_id=paragraph.id, text=typed_text)


@routes.pages.get(routes.EDITOR_PATH)
@requires(WRITE_MINUTES)
def edit(day: date) -> ViewResponse:
    """Show every §, with the one at the place ``oppen`` open for writing."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    if meeting.state is MeetingState.SUMMONED:
        return redirect_to("minutes.attendance", day=day)
    facts = queries.load_minutes(db.session(), meeting.id)
    if not facts.writable:
        return redirect_to("signing.attestation", day=day)
    place = request.args.get("oppen", 0, type=int)
    if place not in facts.table.every:
        return render_sheet(_TEMPLATE, Form(), meeting, facts, None)
    paragraph = facts.at(place)
    return _render_editor(meeting, facts, paragraph, ParagraphForm.of(facts, paragraph))


@routes.pages.post(routes.PARAGRAPH_PATH)
@requires(WRITE_MINUTES)
def save(day: date, place: int) -> ViewResponse:
    """Save the posted §, by hand or by autosave, and run the pressed button's action."""
    del place  # the order may have changed since the page was shown
    meeting, locked = open_for_saving(day)
    facts = locked.facts
    paragraph = routes.find_posted_paragraph(facts)
    if paragraph is None:
        return render_paragraph_gone(meeting, ParagraphForm())
    form = ParagraphForm.of(facts, paragraph)
    action = request.form.get("do", "")
    if form.apply_row_action(action):
        return _render_editor(meeting, facts, paragraph, form)
    moves_on = action in {"next", decision_fields.AS_PROPOSED}

    def apply_pressed_button(session: Session) -> None:
        nonlocal moves_on
        if not wants_json() and not decision_fields.apply_button(session, meeting, paragraph):
            moves_on = False

    row = save_paragraph_form(
        meeting, paragraph, form, confirmed=not wants_json(), after_save=apply_pressed_button, locked=locked
    )
    if row is not None and wants_json():
        return autosave_ok(form, version=row.version_id, **decision_fields.autosave_parts(facts, row))
    if row is not None:
        if action == "save":
            flash(f"{paragraph.label} är sparad.", "success")
        return routes.see_other(_build_next_url(facts, paragraph, moves_on=moves_on))
    if wants_json():
        return autosave_failed(form)
    return _render_editor(meeting, facts, paragraph, form)


def _build_next_url(facts: MinutesFacts, paragraph: ParagraphFacts, *, moves_on: bool) -> str:
    target = facts.beside(paragraph, 1) if moves_on else paragraph
    if target is None:
        return routes.build_editor_url(facts.held_on, None, f"rad-{paragraph.place}")
    return routes.build_editor_url(facts.held_on, target.place)


def render_paragraph_gone(meeting: Meeting, form: ParagraphForm) -> ViewResponse:
    """Show what was typed in a § that somebody else has removed meanwhile, with status 409."""
    if wants_json():
        return jsonify(error=409), 409
    return render_template("meetings/minutes/editor_gone.html", meeting=meeting, form=form), 409


def _render_editor(
    meeting: Meeting, facts: MinutesFacts, paragraph: ParagraphFacts, form: ParagraphForm
) -> ViewResponse:
    return render_sheet(
        _TEMPLATE,
        form,
        meeting,
        facts,
        paragraph,
        untouched=_list_untouched_clause_rows(paragraph, form),
        decision=decision_fields.build_decision_view(facts, paragraph, form.ruling),
        following=facts.beside(paragraph, 1),
        happened=deliberation.build_deliberation_section(facts, paragraph),
        beside=register_hooks.list_matter_panels(db.session(), paragraph.case_id, require_actor()),
        is_presenter_missing=bool(paragraph.presented_by)
        and not any(person.name in paragraph.presented_by for person in facts.table.present(paragraph.place)),
        recusals=outcomes.list_recusal_rows(facts, paragraph.place),
        additions=_suggest_agenda_clause(facts, paragraph),
        movable_up=paragraph.place > 1 and not facts.at(paragraph.place - 1).numbered,
        course=outcomes.build_course_panel(facts, paragraph),
        entries=audit_log.list_entries_for_row(db.session(), Paragraph.__tablename__, paragraph.id),
        immediate=immediate_attestation.build_immediate_panel(db.session(), meeting, paragraph),
    )


def _list_untouched_clause_rows(paragraph: ParagraphFacts, form: ParagraphForm) -> set[int]:
    """Return the indexes of att-satser still as proposed and never saved by hand."""
    if not paragraph.from_proposal:
        return set()
    rows = enumerate(form.clauses.data)
    return {index for index, text in rows if text and text in paragraph.proposal}


def _suggest_agenda_clause(facts: MinutesFacts, paragraph: ParagraphFacts) -> str:
    """Return an att-sats naming the added items, if the § on the agenda lacks one."""
    added = list_added_paragraphs(facts.paragraphs)
    if paragraph.standing is not StandingPart.AGENDA or not added:
        return ""
    secret = secrecy.map_grounds(db.session(), Paragraph)
    clause = agenda_clause(added, facts.paragraphs, secret)
    written = " ".join(paragraph.clauses)
    if any(addition.id in secret for addition in added):
        return "" if clause in written and paragraph.id not in secret else clause
    return "" if all(addition.heading in written for addition in added) else clause


@routes.pages.route(f"{routes.EDITOR_PATH}/ny", methods=GET_POST)
@requires(WRITE_MINUTES)
def add_paragraph(day: date) -> ViewResponse:
    """Add a § for something that came up at the meeting; its form is the page's last row."""
    meeting, facts = routes.load_for_writer(day)
    form = NewParagraphForm.of(facts)
    if form.validate_on_submit() and (
        added := form.run_for_result(
            paragraph_edits.add_paragraph,
            actor=require_actor(),
            meeting=meeting,
            heading=form.heading.data or "",
            kind=form.kind.data,
            after_id=form.after.data,
        )
    ):
        return routes.redirect_to_paragraph("Paragrafen är tillagd.", day, added.position)
    if form.is_submitted():
        return render_sheet(_TEMPLATE, form, meeting, facts, None, refused_new_form=form)
    return routes.see_other(routes.build_editor_url(day, None, "ny-rubrik"))


@routes.pages.post(f"{routes.EDITOR_PATH}/tillagg")
@requires(WRITE_MINUTES)
def name_additions(day: date) -> ViewResponse:
    """Write the items added at the meeting into the decision on the agenda."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    row = routes.run_in_transaction(paragraph_edits.write_additions_to_agenda_decision, meeting)
    message = "Tilläggen är inskrivna i beslutet om dagordningen."
    return routes.redirect_to_paragraph(message, day, row.position)


@routes.pages.post(f"{routes.PARAGRAPH_PATH}/flytta")
@requires(WRITE_MINUTES)
def move_paragraph(day: date, place: int) -> ViewResponse:
    """Move a § one place up or down."""
    meeting, facts = routes.load_for_writer(day)
    paragraph = routes.get_target_paragraph(facts, place)
    step = -1 if request.form.get("do") == "up" else 1
    routes.run_in_transaction(paragraph_edits.move_paragraph, meeting, paragraph_id=paragraph.id, step=step)
    moved_paragraph = queries.load_minutes(db.session(), meeting.id).paragraph(paragraph.id)
    return routes.see_other(routes.build_editor_url(day, moved_paragraph.place if moved_paragraph else place))


@routes.pages.post(f"{routes.PARAGRAPH_PATH}/egen-paragraf")
@requires(WRITE_MINUTES)
def separate_sub_item(day: date, place: int) -> ViewResponse:
    """Give a sub-item a § of its own."""
    meeting, facts = routes.load_for_writer(day)
    paragraph = routes.get_target_paragraph(facts, place)
    item_id = request.form.get("do", 0, type=int)
    routes.run_in_transaction(sub_items.separate_sub_item, meeting, paragraph_id=paragraph.id, item_id=item_id)
    flash("Underpunkten har fått en egen paragraf.", "success")
    return routes.see_other(routes.build_editor_url(day, paragraph.place))


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/ta-bort", methods=GET_POST)
@requires(WRITE_MINUTES)
def remove_paragraph(day: date, place: int) -> ViewResponse:
    """Remove a § that has no number yet. A GET leads to the §, where the button is."""
    meeting, facts = routes.load_for_writer(day)
    has_paragraph_id = "paragraph" in request.form  # another § may have taken its place meanwhile
    paragraph = routes.find_posted_paragraph(facts) if has_paragraph_id else routes.get_paragraph_or_404(facts, place)
    if paragraph is None:
        return flash_and_redirect("Paragrafen är redan borttagen.", "minutes.edit", day=day)
    if request.method != "POST":
        return routes.see_other(routes.build_editor_url(day, paragraph.place))
    routes.run_in_transaction(paragraph_edits.remove_paragraph, meeting, paragraph_id=paragraph.id)
    message = f"Paragrafen ”{paragraph.heading}” är borttagen. Kansliet kan återställa den under Borttaget."
    return flash_and_redirect(message, "minutes.edit", day=day, _anchor=f"rad-{max(1, place - 1)}")
