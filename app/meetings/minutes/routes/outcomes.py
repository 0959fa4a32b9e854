"""What happens at a § besides its text: outcome, adjournment, doors, election, recusal."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, request, url_for

from app.association.register.domain import RecusalHint
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import ItemKind, StandingPart
from app.meetings.minutes import queries, routes, services
from app.meetings.minutes.domain.attending import SILENT
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts, about
from app.meetings.minutes.domain.motions import election_clause
from app.meetings.minutes.domain.outcomes import break_words, course_words
from app.meetings.minutes.domain.presence import Attendee, Change, PresenceTable, broke_off, offered
from app.meetings.minutes.domain.roster import ground_words, recusals_at
from app.meetings.minutes.domain.sentences import change_words
from app.meetings.minutes.domain.terms import Ruling
from app.meetings.minutes.forms.attendance import LONG_GROUND, RecusalForm
from app.meetings.minutes.forms.deliberating import AdjournmentForm, ElectionForm, OutcomeForm
from app.meetings.minutes.policies import WRITE_MINUTES
from app.meetings.minutes.routes.sheet import render_in_paragraph
from app.meetings.minutes.services import changes, freezing, outcomes
from app.meetings.minutes.services import session as session_services

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def course_panel(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    """Build the editor's panel on a §'s outcome, adjournments and other packages' panels."""
    election = paragraph.kind is ItemKind.ELECTION and paragraph.standing is StandingPart.NONE
    return {
        "ending": course_words(facts, paragraph),
        "breaks": [
            (one.id, break_words(one)) for one in facts.breaks if one.place == paragraph.place
        ],
        "quorum": facts.table.quorum(paragraph.place).reached,
        "election": election,
        "panels": services.paragraph_panels(db.session(), facts, paragraph, require_actor()),
    }


def _chosen(facts: MinutesFacts, place: int) -> ParagraphFacts:
    """Return the § that the form names, or else the one at the URL's place."""
    return routes.paragraph_sent(facts) or routes.paragraph_at(facts, place)


@routes.pages.route(f"{routes.ONE}/utfall", methods=GET_POST)
@requires(WRITE_MINUTES)
def outcome(day: date, place: int) -> ViewResponse:
    """Show and save a §'s outcome; its att-sats is written into the decision."""
    meeting, facts = routes.being_written(day)
    one = _chosen(facts, place)
    quorum = facts.table.quorum(one.place)
    chosen = request.args.get("utfall", "")  # what the chair has just found
    form = OutcomeForm.of(facts, one, _coming(meeting), quorum=quorum.reached, chosen=chosen)
    if form.run_on_submit(outcomes.set_outcome, meeting=meeting, paragraph_id=one.id):
        sentence = f"Utfallet av {one.label} är angivet. Läs igenom beslutet."
        return routes.back_to_paragraph(sentence, day, one.place)
    return render_in_paragraph(
        "meetings/minutes/outcome.html",
        form,
        meeting,
        facts,
        one,
        quorum=quorum,
        body_name=facts.body_name,
        returns=one.draft.ruling is not None,
    )


def _coming(meeting: Meeting) -> Sequence[date]:
    """Return the days of the body's coming meetings, the nearest first."""
    rows = agenda_queries.meetings_with_open_agenda(db.session(), meeting.day)
    return [
        row.held_on for row in rows if row.body_id == meeting.body_id and row.held_on > meeting.day
    ]


@routes.pages.route(f"{routes.ONE}/ajournering", methods=GET_POST)
@requires(WRITE_MINUTES)
def adjourn(day: date, place: int) -> ViewResponse:
    """Record an adjournment of the meeting at a §."""
    meeting, facts = routes.being_written(day)
    one = _chosen(facts, place)
    form = AdjournmentForm(paragraph=one.id)
    if form.run_on_submit(session_services.adjourn, meeting=meeting, paragraph_id=one.id):
        return routes.back_to_paragraph("Ajourneringen är antecknad.", day, one.place)
    return render_in_paragraph("meetings/minutes/adjournment.html", form, meeting, facts, one)


@routes.pages.post(f"{routes.ONE}/ajournering/<int:adjournment_id>/ta-bort")
@requires(WRITE_MINUTES)
def remove_adjournment(day: date, place: int, adjournment_id: int) -> ViewResponse:
    """Take an adjournment out of the minutes."""
    meeting, facts = routes.opened(day)
    routes.do(session_services.remove_adjournment, meeting, adjournment_id=adjournment_id)
    return routes.back_to_paragraph("Ajourneringen är borttagen.", day, _chosen(facts, place).place)


@routes.pages.post(f"{routes.ONE}/dorrar")
@requires(WRITE_MINUTES)
def closed_doors(day: date, place: int) -> ViewResponse:
    """Mark a § as dealt with behind closed doors, or remove the mark."""
    meeting, facts = routes.opened(day)
    one = _chosen(facts, place)
    closed = request.form.get("do") == "close"
    routes.do(outcomes.set_closed_doors, meeting, paragraph_id=one.id, closed=closed)
    return routes.back_to_paragraph(
        f"{one.label} behandlas inom {'stängda' if closed else 'öppna'} dörrar.", day, one.place
    )


@routes.pages.route(f"{routes.ONE}/omedelbart", methods=GET_POST)
@requires(WRITE_MINUTES)
def declare_immediate(day: date, place: int) -> ViewResponse:
    """Confirm, then declare a § attested at once; it is numbered now (rules IMM, NUM)."""
    meeting, facts = routes.being_written(day)
    one = _chosen(facts, place)
    if request.method == "POST":
        wanted = request.form.get("immediate", "" if one.at_once else "y") == "y"
        if wanted != one.at_once:  # or somebody else pressed first
            act = freezing.declare_immediate if wanted else freezing.revoke_immediate
            routes.do(act, meeting, paragraph_id=one.id)
        word = "omedelbart" if wanted else "med de andra"
        return routes.back_to_paragraph(f"{one.label} justeras {word}.", day, one.place)
    numbered = [p for p in facts.paragraphs if p.place <= one.place and not p.numbered]
    span = facts.span_of(numbered[0].place, one.place) if numbered else ""
    first = freezing.to_freeze_first(db.session(), facts) if numbered else []
    earlier = [each.sentence for each in first if each.code == "freeze.earlier_not_frozen"]
    return render_in_paragraph(
        "meetings/minutes/declare_immediate.html",
        Form(),
        meeting,
        facts,
        one,
        span=span,
        earlier=earlier,
    )


@routes.pages.route(f"{routes.ONE}/val", methods=GET_POST)
@requires(WRITE_MINUTES)
def election(day: date, place: int) -> ViewResponse:
    """Compose the att-sats of an election and add it to the decision."""
    meeting, facts = routes.being_written(day)
    one = _chosen(facts, place)
    item = queries.paragraph(db.session(), one.id).agenda_item
    asked = {"office": item.election_of, "term": item.election_term} if item else {}
    form = ElectionForm(data=asked, paragraph=one.id)
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            names = (form.people.data or "").splitlines()
            clause = election_clause(names, **form.service_kwargs_except("paragraph", "people"))
            services.add_clause(
                session, actor=require_actor(), meeting=meeting, paragraph_id=one.id, clause=clause
            )
        if not form.summary_errors:
            return routes.back_to_paragraph("Valet är antecknat i beslutet.", day, one.place)
    return render_in_paragraph("meetings/minutes/election.html", form, meeting, facts, one)


@routes.pages.route("/<day:day>/narvaro/jav", methods=GET_POST)
@requires(WRITE_MINUTES)
def recusal(day: date) -> ViewResponse:
    """Record a question of recusal and who serves instead; links prefill the form."""
    meeting, facts = routes.being_written(day)
    person, paragraph = _asked(facts)
    form = RecusalForm.of(
        facts,
        _substitutes(facts.table, paragraph, person),
        person=person.id if person else 0,
        from_paragraph=paragraph.id if paragraph else 0,
        ground=request.args.get("grund", "")[:LONG_GROUND],
    )
    if form.validate_on_submit() and (
        made := form.run_for_result(
            changes.recuse, actor=require_actor(), meeting=meeting, **form.service_kwargs
        )
    ):
        return _recused(meeting, form, made.question)
    return _page(meeting, facts, paragraph, form)


def _asked(facts: MinutesFacts) -> tuple[Attendee | None, ParagraphFacts | None]:
    """Return the person and the § that the link asks for."""
    person = facts.attendee(request.args.get("person", type=int))
    paragraph = facts.paragraph(request.args.get("paragraf", type=int) or 0)
    return person, paragraph or (facts.paragraphs[0] if facts.paragraphs else None)


def _substitutes(
    table: PresenceTable, paragraph: ParagraphFacts | None, person: Attendee | None
) -> list[tuple[int, str]]:
    """Return who may serve, the one next in turn first (rule SUB)."""
    if paragraph is None:
        return []
    regular = person or table.attendees[0]
    free = [p for p in offered(table, paragraph.place, regular) if p != person]
    return [
        (one.id, substitute_words(table, one, paragraph.place, first=one is free[0]))
        for one in free
    ]


def substitute_words(table: PresenceTable, person: Attendee, place: int, *, first: bool) -> str:
    """Return "Ulla Marklén (Arbetsförmedlingen), närmast i tur", with a warning (rule SUB)."""
    turn = ", närmast i tur" if first else ""
    left = ", har lämnat sammanträdet tidigare" if broke_off(table, person, place) else ""
    return f"{person.with_where}{turn}{left}"


def _recused(meeting: Meeting, form: RecusalForm, question: str) -> ViewResponse:
    """Redirect to the §, with messages on who chairs it and on partial recusal."""
    facts = queries.minutes_whole(db.session(), meeting.id)
    paragraph = facts.by_id(form.from_paragraph.data)
    table = facts.table
    leader = table.chair(paragraph.place, question)
    sentence = f"Frågan om jäv är antecknad vid {paragraph.label}."
    back = routes.back_to_paragraph(sentence, meeting.day, paragraph.place)
    if leader is None:
        flash(f"Ingen leder {paragraph.label}. Ange i närvaron vem som leder.", "warning")
    elif not leader.chairs:
        flash(f"{leader.name} leder {paragraph.label}{about(question)}.", "info")
    if question:
        flash(SILENT, "warning")
    if facts.secretary is not None and table.secretary(paragraph.place) is None:
        flash(f"Ingen för protokollet vid {paragraph.label}. Ange i närvaron vem.", "warning")
    return back


def _page(
    meeting: Meeting, facts: MinutesFacts, paragraph: ParagraphFacts | None, form: RecusalForm
) -> ViewResponse:
    if paragraph is None:
        return redirect_to("minutes.edit", day=meeting.day)
    recusals = _written(facts, paragraph.place)
    return render_in_paragraph(
        "meetings/minutes/recusal.html", form, meeting, facts, paragraph, recusals=recusals
    )


def _written(facts: MinutesFacts, place: int) -> list[dict[str, Any]]:
    return [
        {
            "name": person.name,
            "words": change_words(facts, change),
            "attendance_id": person.id,
            "change_id": change.id,
        }
        for person, change in recusals_at(facts, place)
    ]


def recusal_panel(
    facts: MinutesFacts, place: int, hints: Iterable[RecusalHint]
) -> list[dict[str, str]]:
    """Build the rows beside a §: recorded recusals, then the people that the case hints at."""
    found = recusals_at(facts, place)
    known = {person.person_id for person, _ in found}
    rows = [_row(facts, person, change) for person, change in found]
    return rows + [_hint(facts, place, hint) for hint in hints if hint.person_id not in known]


def _row(facts: MinutesFacts, person: Attendee, change: Change) -> dict[str, str]:
    tried = change.ruling is Ruling.NOT_RECUSED
    return {
        "name": person.name,
        "note": ", ".join(filter(None, (about(change.question).strip(), ground_words(change)))),
        "state": "Prövat, ej jäv" if tried else "Jäv",
        "kind": "done" if tried else "warning",
        "href": url_for("minutes.exceptions", day=facts.held_on, attendance_id=person.id),
        "link": "Ändra",
    }


def _hint(facts: MinutesFacts, place: int, hint: RecusalHint) -> dict[str, str]:
    person = next((p for p in facts.attendees if p.person_id == hint.person_id), None)
    href = person and url_for(
        "minutes.recusal",
        day=facts.held_on,
        person=person.id,
        paragraf=facts.at(place).id,
        grund=hint.reason,
    )
    return {
        "name": hint.name,
        "note": hint.reason,
        "state": "Kan vara jävig",
        "kind": "coming",
        "href": href or "",
        "link": "Anteckna",
    }
