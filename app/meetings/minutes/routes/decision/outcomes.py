"""What happens at a § besides its text: outcome, adjournment, doors, election, recusal."""

from collections.abc import Iterable, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.offices import Office, list_named_offices
from app.association.register.domain.matters import RecusalHint
from app.association.register.services.hooks import list_recusal_hints
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.minutes import queries, routes, services
from app.meetings.minutes.domain.attendance.attendance_checks import PARTIAL_MATTER_ADVICE
from app.meetings.minutes.domain.attendance.presence import Attendee, Change, PresenceTable
from app.meetings.minutes.domain.attendance.recusal_text import format_recusal_ground, list_recusals_at
from app.meetings.minutes.domain.attendance.substitutes import left_after_serving, list_available_substitutes
from app.meetings.minutes.domain.decision.outcomes import describe_outcome
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, format_question_suffix
from app.meetings.minutes.domain.lifecycle.adjournment_days import format_day_break
from app.meetings.minutes.domain.lifecycle.breaks import format_break
from app.meetings.minutes.domain.voting.election_clause import election_clause
from app.meetings.minutes.forms.attendance import RecusalForm
from app.meetings.minutes.forms.deliberation import AdjournmentForm, ElectionForm, OutcomeForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.locking.text_notes import build_chair_note
from app.meetings.minutes.routes.paragraphs.editor_page import render_in_paragraph
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.decision import chair_election, outcomes
from app.meetings.minutes.services.lifecycle import breaks
from app.meetings.minutes.services.locking import minutes_lock

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import AttendanceChange


def build_course_panel(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    """Build the editor's panel on a §'s outcome, adjournments and other packages' panels."""
    is_election = paragraph.kind is ItemKind.ELECTION and paragraph.standing is StandingPart.NONE
    return {
        "ending": describe_outcome(facts, paragraph),
        "breaks": [
            (adjournment.id, format_break(adjournment))
            for adjournment in facts.breaks
            if adjournment.place == paragraph.place
        ],
        "day_breaks": [(each.id, format_day_break(each)) for each in facts.day_breaks if each.place == paragraph.place],
        "quorum": facts.table.quorum(paragraph.place).reached,
        "election": is_election,
        "chair_note": build_chair_note(facts, paragraph, {"oppen": paragraph.place}),
        "panels": services.paragraph_panels(db.session(), facts, paragraph, require_actor()),
    }


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/utfall", methods=GET_POST)
@requires(WRITE_MINUTES)
def outcome(day: date, place: int) -> ViewResponse:
    """Show and save a §'s outcome; its att-sats is written into the decision."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph = routes.get_target_paragraph(facts, place)
    quorum = facts.table.quorum(paragraph.place)
    chosen = request.args.get("utfall", "")  # what the chair has just found
    form = OutcomeForm.of(facts, paragraph, _list_coming_meeting_days(meeting), quorum=quorum.reached, chosen=chosen)
    if form.run_on_submit(outcomes.set_outcome, meeting=meeting, paragraph_id=paragraph.id):
        message = f"Utfallet av {paragraph.label} är angivet. Läs igenom beslutet."
        return routes.redirect_to_paragraph(message, day, paragraph.place)
    return render_in_paragraph(
        "meetings/minutes/outcome.html",
        form,
        meeting,
        facts,
        paragraph,
        quorum=quorum,
        body_name=facts.body_name,
        returns=paragraph.draft.ruling is not None,
    )


def _list_coming_meeting_days(meeting: Meeting) -> Sequence[date]:
    """Return the days of the body's coming meetings, the nearest first."""
    rows = agenda_queries.list_meetings_with_open_agenda(db.session(), meeting.day)
    return [row.held_on for row in rows if row.body_id == meeting.body_id and row.held_on > meeting.day]


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/ajournering", methods=GET_POST)
@requires(WRITE_MINUTES)
def adjourn(day: date, place: int) -> ViewResponse:
    """Record an adjournment of the meeting at a §."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph = routes.get_target_paragraph(facts, place)
    form = AdjournmentForm(paragraph=paragraph.id)
    if form.run_on_submit(breaks.adjourn, meeting=meeting, paragraph_id=paragraph.id):
        return routes.redirect_to_paragraph("Ajourneringen är antecknad.", day, paragraph.place)
    return render_in_paragraph("meetings/minutes/adjournment.html", form, meeting, facts, paragraph)


@routes.pages.post(f"{routes.PARAGRAPH_PATH}/ajournering/<int:adjournment_id>/ta-bort")
@requires(WRITE_MINUTES)
def remove_adjournment(day: date, place: int, adjournment_id: int) -> ViewResponse:
    """Take an adjournment out of the minutes."""
    meeting, facts = routes.load_for_writer(day)
    routes.run_in_transaction(breaks.remove_adjournment, meeting, adjournment_id=adjournment_id)
    paragraph = routes.get_target_paragraph(facts, place)
    return routes.redirect_to_paragraph("Ajourneringen är borttagen.", day, paragraph.place)


@routes.pages.post(f"{routes.PARAGRAPH_PATH}/dorrar")
@requires(WRITE_MINUTES)
def closed_doors(day: date, place: int) -> ViewResponse:
    """Mark a § as dealt with behind closed doors, or remove the mark."""
    meeting, facts = routes.load_for_writer(day)
    paragraph = routes.get_target_paragraph(facts, place)
    closed = request.form.get("do") == "close"
    routes.run_in_transaction(outcomes.set_closed_doors, meeting, paragraph_id=paragraph.id, closed=closed)
    return routes.redirect_to_paragraph(
        f"{paragraph.label} behandlas inom {'stängda' if closed else 'öppna'} dörrar.", day, paragraph.place
    )


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/omedelbart", methods=GET_POST)
@requires(WRITE_MINUTES)
def declare_immediate(day: date, place: int) -> ViewResponse:
    """Confirm, then declare a § attested at once. Revoking that needs no confirmation (rules IMM, NUM).

    Declaring it numbers the § and those before it.
    """
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph = routes.get_target_paragraph(facts, place)
    if request.method == "POST":
        should_declare = request.form.get("immediate", "" if paragraph.at_once else "y") == "y"
        if should_declare != paragraph.at_once:  # or somebody else pressed first
            service = minutes_lock.declare_immediate if should_declare else minutes_lock.revoke_immediate
            routes.run_in_transaction(service, meeting, paragraph_id=paragraph.id)
        manner = "omedelbart" if should_declare else "med de andra"
        return routes.redirect_to_paragraph(f"{paragraph.label} justeras {manner}.", day, paragraph.place)
    if paragraph.at_once:
        return routes.see_other(routes.build_editor_url(day, paragraph.place))
    to_number = [p for p in facts.paragraphs if p.place <= paragraph.place and not p.numbered]
    span = facts.span_of(to_number[0].place, paragraph.place) if to_number else ""
    earlier_problems = minutes_lock.warn_of_earlier_meetings(db.session(), facts) if to_number else []
    earlier_warnings = [problem.sentence for problem in earlier_problems if problem.code == "freeze.earlier_not_frozen"]
    return render_in_paragraph(
        "meetings/minutes/declare_immediate.html",
        Form(),
        meeting,
        facts,
        paragraph,
        span=span,
        earlier=earlier_warnings,
    )


@routes.pages.route(f"{routes.PARAGRAPH_PATH}/val", methods=GET_POST)
@requires(WRITE_MINUTES)
def election(day: date, place: int) -> ViewResponse:
    """Compose the att-sats of an election and add it to the decision."""
    meeting, facts = routes.load_writable_or_redirect(day)
    paragraph = routes.get_target_paragraph(facts, place)
    item = queries.get_paragraph(db.session(), paragraph.id).agenda_item
    prefill = {"office": item.election_of, "term": item.election_term} if item else {}
    eligible = {person.id: person.with_where for person in chair_election.list_eligible(meeting, facts)}
    named = list_named_offices(prefill.get("office", ""))
    if eligible and len(named) == 1 and request.method == "GET":
        prefill["board_office"] = str(named.pop())
    form = ElectionForm(data=prefill, paragraph=paragraph.id)
    form.offer(eligible)
    held_on = facts.day_of(paragraph.place)
    if form.validate_on_submit() and form.run_service(_record_election, meeting, paragraph.id, held_on, form):
        return routes.redirect_to_paragraph("Valet är antecknat i beslutet.", day, paragraph.place)
    return render_in_paragraph(
        "meetings/minutes/election.html", form, meeting, facts, paragraph, has_offices=bool(eligible)
    )


def _record_election(session: Session, meeting: Meeting, paragraph_id: int, held_on: date, form: ElectionForm) -> None:
    where: dict[str, Any] = {"actor": require_actor(), "meeting": meeting, "paragraph_id": paragraph_id}
    period: dict[str, Any] = {"first": form.first.data, "last": form.last.data, "term": form.term.data or ""}
    if form.last.data and not form.first.data:
        period["first"] = held_on
    names = (form.people.data or "").splitlines()
    if form.board_office.data and (form.attendance_id.data or not names):
        office = Office(form.board_office.data)
        chair_election.record_office_election(
            session, **where, attendance_id=form.attendance_id.data, office=office, **period
        )
    else:
        services.add_clause(session, **where, clause=election_clause(names, office=form.office.data or "", **period))


@routes.pages.route("/<day:day>/narvaro/jav", methods=GET_POST)
@requires(WRITE_MINUTES)
def recusal(day: date) -> ViewResponse:
    """Record a question of recusal and who serves instead, or change one.

    A link chooses the person, the § and, as ``andra``, the recusal to change.
    """
    meeting, facts = routes.load_writable_or_redirect(day)
    if not facts.paragraphs:
        return redirect_to("minutes.edit", day=meeting.day)
    person = facts.attendee(request.args.get("person", type=int))
    paragraph = facts.paragraph(request.args.get("paragraf", 0, type=int)) or facts.paragraphs[0]
    hints = list_recusal_hints(db.session(), paragraph.case_id) if paragraph.case_id else ()
    offered = _build_substitute_choices(facts.table, paragraph, person, hints)
    recusals = [change for other, change in list_recusals_at(facts, paragraph.place) if other == person]
    stored = next((change for change in recusals if change.id == request.args.get("andra", type=int)), None)
    if person and stored:
        form = RecusalForm.of_stored(facts, offered, person, stored)
    else:
        form = RecusalForm.of(facts, offered, person=person.id if person else 0, from_paragraph=paragraph.id)
    if form.validate_on_submit() and (saved := form.run_for_result(_save_recusal, meeting, form, person, stored)):
        return _redirect_after_recusal(meeting, form, saved.question)
    context = {
        "hints": hints,
        "person": person,
        "stored": stored,
        "recusals": list_recusal_rows(facts, paragraph.place),
    }
    return render_in_paragraph("meetings/minutes/recusal.html", form, meeting, facts, paragraph, **context)


def _save_recusal(
    session: Session, meeting: Meeting, form: RecusalForm, person: Attendee | None, stored: Change | None
) -> AttendanceChange:
    if person and stored:
        presence_changes.remove_change(
            session, actor=require_actor(), meeting=meeting, attendance_id=person.id, change_id=stored.id
        )
    return presence_changes.recuse(session, actor=require_actor(), meeting=meeting, **form.service_kwargs)


def _build_substitute_choices(
    table: PresenceTable, paragraph: ParagraphFacts, person: Attendee | None, hints: Iterable[RecusalHint]
) -> list[tuple[int, str]]:
    """Return who may serve, the one next in turn first (rule SUB)."""
    regular = person or table.attendees[0]
    available = [p for p in list_available_substitutes(table, paragraph.place, regular) if p != person]
    hinted_ids = {hint.person_id for hint in hints}
    choices = []
    for substitute in available:
        label = describe_substitute(table, substitute, paragraph.place, first=substitute is available[0])
        if substitute.person_id in hinted_ids:
            label += ", kan också vara jävig"
        choices.append((substitute.id, label))
    return choices


def describe_substitute(table: PresenceTable, person: Attendee, place: int, *, first: bool) -> str:
    """Return "Ulla Marklén (Arbetsförmedlingen), närmast i tur", with a warning (rule SUB)."""
    turn_note = ", närmast i tur" if first else ""
    warning = ", har lämnat sammanträdet tidigare" if left_after_serving(table, person, place) else ""
    return f"{person.with_where}{turn_note}{warning}"


def _redirect_after_recusal(meeting: Meeting, form: RecusalForm, question: str) -> ViewResponse:
    """Redirect to the §, with messages on who chairs it and on partial recusal."""
    facts = queries.load_minutes(db.session(), meeting.id)
    paragraph = facts.by_id(form.from_paragraph.data)
    table = facts.table
    chair = table.chair(paragraph.place, question)
    message = f"Frågan om jäv är antecknad vid {paragraph.label}."
    response = routes.redirect_to_paragraph(message, meeting.day, paragraph.place)
    if chair is None:
        flash(f"Ingen leder {paragraph.label}. Ange i närvaron vem som leder.", "warning")
    elif not chair.chairs:
        flash(f"{chair.name} leder {paragraph.label}{format_question_suffix(question)}.", "info")
    for service in table.serving(paragraph.place, question):
        if service.replaces and service.replaces.id == form.person.data and service.person.id != form.substitute.data:
            reason = f"{service.person.name} tjänstgör i stället, eftersom det är angivet för hela sammanträdet."
            flash(f"{reason} Ändra det under Närvaro om det inte stämmer.", "warning")
    if question:
        flash(PARTIAL_MATTER_ADVICE, "warning")
    if facts.secretary is not None and table.secretary(paragraph.place) is None:
        flash(f"Ingen för protokollet vid {paragraph.label}. Ange i närvaron vem.", "warning")
    return response


def list_recusal_rows(facts: MinutesFacts, place: int) -> list[dict[str, Any]]:
    """List the recusals that are recorded at a §, each with a link to its form."""
    url_values: dict[str, Any] = {"day": facts.held_on, "paragraf": facts.at(place).id, **routes.get_origin_args()}
    rows = []
    for person, change in list_recusals_at(facts, place):
        note = ", ".join(filter(None, (format_question_suffix(change.question).strip(), format_recusal_ground(change))))
        href = url_for("minutes.recusal", person=person.id, andra=change.id, **url_values)
        rows.append({"name": person.name, "note": note, "takes_out": change.takes_out, "href": href})
    return rows
