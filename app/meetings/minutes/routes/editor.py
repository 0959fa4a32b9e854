"""The minutes editor: one § at a time, saved as it is typed, with what is missing beside it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import asdict
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, jsonify, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.register import services as register
from app.kernel.core.errors import EditConflict
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    autosave_failed,
    autosave_ok,
    flash_and_redirect,
    redirect_to,
    wants_json,
)
from app.meetings.agenda.domain import MeetingState, StandingPart
from app.meetings.minutes import documents, queries, routes
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.presence import (
    Attendee,
    Presence,
    PresenceTable,
    Service,
    recused,
    tried,
)
from app.meetings.minutes.domain.sentences import additions, agenda_clause
from app.meetings.minutes.domain.terms import CAPACITY_WORDS, Weight
from app.meetings.minutes.domain.wall import first_unfinished, mark_of
from app.meetings.minutes.forms import NewParagraphForm, ParagraphForm
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.policies import FREEZE_MINUTES, WRITE_MINUTES
from app.meetings.minutes.routes import decisions, deliberating, immediate, outcomes
from app.meetings.minutes.routes.problems import listed
from app.meetings.minutes.services import freezing, writing

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def save_typed(
    meeting: Meeting,
    paragraph: ParagraphFacts,
    form: ParagraphForm,
    *,
    confirmed: bool,
    also: Callable[[Session], object],
) -> Paragraph | None:
    """Save a § and return it; None when the form is refused.

    What could not be saved is kept, and asked about before the minutes are locked (rule K6). So it
    is when somebody else saved first, since the writer has both texts to put together then.
    """
    typed = form.whole_text
    if form.validate_on_submit():
        try:
            with form.catch_domain_errors(), db.transaction() as session:
                row = writing.save_paragraph(
                    session,
                    actor=require_actor(),
                    meeting=meeting,
                    paragraph_id=paragraph.id,
                    confirmed=confirmed,
                    **form.service_kwargs,
                    **decisions.ruling_arguments(form, by_hand=not wants_json()),
                )
                writing.forget_unsaved(session, actor=require_actor(), paragraph_id=paragraph.id)
                if form.skipped_fields:
                    writing.keep_unsaved(
                        session, actor=require_actor(), paragraph_id=paragraph.id, text=typed
                    )
                also(session)
        except EditConflict:
            _keep_unsaved(paragraph, typed)
            raise
        if not form.summary_errors:
            return row
    _keep_unsaved(paragraph, typed)
    return None


def _keep_unsaved(paragraph: ParagraphFacts, typed: str) -> None:
    with db.transaction() as session:
        writing.keep_unsaved(session, actor=require_actor(), paragraph_id=paragraph.id, text=typed)


_PAGE = "/<day:day>/protokoll/skriv"


@routes.pages.get(routes.ONE)
@routes.pages.get(_PAGE, defaults={"place": 0})
@requires(WRITE_MINUTES)
def edit(day: date, place: int) -> ViewResponse:
    """Show one § for writing; without a place the first one that is not done."""
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state is MeetingState.SUMMONED:
        return redirect_to("minutes.attendance", day=day)
    facts = queries.minutes_whole(db.session(), meeting.id)
    if not facts.writable:
        return redirect_to("signing.attestation", day=day)
    paragraph = routes.paragraph_at(facts, place or first_unfinished(facts))
    return _page(meeting, facts, paragraph, ParagraphForm.of(facts, paragraph))


@routes.pages.post(routes.ONE)
@requires(WRITE_MINUTES)
def save(day: date, place: int) -> ViewResponse:
    """Save one §, for a person or for autosave; the form says which § it is."""
    del place  # the order may have changed since the page was shown
    meeting, facts = routes.opened(day)
    form = ParagraphForm()
    paragraph = facts.paragraph(form.paragraph.data or 0)
    if paragraph is None:
        return gone(meeting, form)
    form = ParagraphForm.of(facts, paragraph)
    act = request.form.get("do", "")
    if form.apply_row_action(act):
        return _page(meeting, facts, paragraph, form)
    moves_on = act in {"next", decisions.AS_PROPOSED}

    def press(session: Session) -> None:
        nonlocal moves_on
        if not wants_json() and not decisions.apply_button(session, meeting, paragraph):
            moves_on = False

    row = save_typed(meeting, paragraph, form, confirmed=not wants_json(), also=press)
    if row is not None and wants_json():
        return autosave_ok(
            form, version=row.version_id, **decisions.autosave_parts(meeting, row.id)
        )
    if row is not None:
        flash(f"{paragraph.label} är sparad.", "success")
        following = min(paragraph.place + moves_on, len(facts.paragraphs))
        return redirect_to("minutes.edit", day=facts.held_on, place=following)
    if wants_json():
        return autosave_failed(form)
    return _page(meeting, facts, paragraph, form)


def gone(meeting: Meeting, form: ParagraphForm) -> ViewResponse:
    """Show what was typed in a § that somebody else has removed meanwhile; nothing is lost."""
    if wants_json():
        return jsonify(error=409), 409
    return render_template("meetings/minutes/editor_gone.html", meeting=meeting, form=form), 409


def _page(
    meeting: Meeting, facts: MinutesFacts, paragraph: ParagraphFacts, form: ParagraphForm
) -> ViewResponse:
    items = _items(facts, paragraph)
    problems = freezing.missing(db.session(), facts, only=paragraph)
    beside = register.beside(db.session(), paragraph.case_id, require_actor())
    return form.render(
        "meetings/minutes/editor.html",
        meeting=meeting,
        facts=facts,
        paragraph=paragraph,
        number=paragraph.label if paragraph.numbered else f"{paragraph.label} (preliminärt)",
        action=url_for("minutes.save", day=meeting.day, place=paragraph.place),
        untouched=_untouched(paragraph, form),
        decision=decisions.describe_decision(facts, paragraph, form),
        items=items,
        done=sum(item["state"] == "done" for item in items),
        may_freeze=require_actor().may(FREEZE_MINUTES, meeting),
        previous=_neighbour(facts, facts.beside(paragraph, -1), "Föregående"),
        following=_neighbour(facts, facts.beside(paragraph, 1), "Nästa"),
        told=documents.composed_sentences(facts, paragraph.place),
        happened=deliberating.deliberation_section(facts, paragraph),
        quorum=facts.table.quorum(paragraph.place),
        beside=beside,
        recusals=outcomes.recusal_panel(facts, paragraph.place, beside.hints),
        groups=_groups(facts.table, paragraph.place),
        additions=_additions(facts, paragraph),
        lacks_attester=paragraph.standing is StandingPart.ATTESTERS and not facts.attesters,
        in_session=meeting.state is MeetingState.IN_SESSION,
        movable=not paragraph.numbered,
        movable_up=paragraph.place > 1 and not facts.at(paragraph.place - 1).numbered,
        course=outcomes.course_panel(facts, paragraph),
        entries=audit_log.list_entries_for_row(db.session(), Paragraph.__tablename__, paragraph.id),
        must=listed(facts.held_on, problems, Weight.ERROR),
        should=listed(facts.held_on, problems, Weight.WARNING),
        immediate=immediate.immediate_panel(db.session(), meeting, paragraph),
    )


def _untouched(paragraph: ParagraphFacts, form: ParagraphForm) -> set[int]:
    """Return the rows that still read as the proposal did and that nobody has saved by hand."""
    if not paragraph.from_proposal:
        return set()
    rows = enumerate(form.clauses.data)
    return {index for index, text in rows if text and text in paragraph.proposal}


def _items(facts: MinutesFacts, current: ParagraphFacts) -> list[dict[str, Any]]:
    return [
        {
            "href": url_for("minutes.edit", day=facts.held_on, place=one.place),
            "number": one.label,
            "text": one.heading,
            "current": one.id == current.id,
            **asdict(mark_of(facts, one)),
        }
        for one in facts.paragraphs
    ]


def _neighbour(
    facts: MinutesFacts, one: ParagraphFacts | None, word: str
) -> tuple[str, str] | None:
    if one is None:
        return None
    href = url_for("minutes.edit", day=facts.held_on, place=one.place)
    return href, f"{word}: {one.label} {one.heading}"


def _groups(table: PresenceTable, place: int) -> list[tuple[str, list[dict[str, str]]]]:
    chair, serving = table.chair(place), table.serving(place)
    rest = [person for person in table.present(place) if person not in table.servers(place, "")]
    away = [p for p in table.attendees if p.seated and table.of(p, place) is Presence.AWAY]
    groups = {
        "Tjänstgör": [(one.person, _serves(one, chair, place)) for one in serving],
        "Också närvarande": [(person, _note(person, table, place)) for person in rest],
        "Frånvarande": [(person, _away(person, place)) for person in away],
    }
    for one in table.asked(place)[1:]:
        groups[f"Frågan om {one}: {table.quorum(place, one).text}"] = _differing(table, place, one)
    return [
        (heading, [{"name": person.name, "note": note} for person, note in people])
        for heading, people in groups.items()
    ]


def _differing(table: PresenceTable, place: int, question: str) -> list[tuple[Attendee, str]]:
    """Return who serves in one question of a § and not in the rest of it, and the other way."""
    usual, here = table.serving(place), table.serving(place, question)
    leader = table.chair(place, question)
    out = [one.person for one in usual if one.person not in table.servers(place, question)]
    return [
        *([(leader, "leder frågan")] if leader and leader != table.chair(place) else []),
        *((one.person, _serves(one, None, place)) for one in here if one not in usual),
        *((one, "jäv" if recused(one, place, question) else "deltar inte") for one in out),
    ]


def _serves(service: Service, chair: Attendee | None, place: int) -> str:
    """Return "leder paragrafen", "för Anneli Nyhlén", "ledamot, prövat, ej jäv"."""
    word = CAPACITY_WORDS[service.person.capacity]
    if service.replaces:
        word = f"för {service.replaces.name}"
    if service.person == chair:
        word = "leder paragrafen"
    return f"{word}, prövat, ej jäv" if tried(service.person, place) else word


def _away(person: Attendee, place: int) -> str:
    word = CAPACITY_WORDS[person.capacity]
    return f"{word}, jäv" if recused(person, place) else word


def _note(person: Attendee, table: PresenceTable, place: int) -> str:
    word = person.role
    if person == table.secretary(place) and not person.takes_minutes:
        word = f"{word}, för protokollet"
    partly = table.of(person, place) is Presence.PARTLY
    return f"{word}, del av paragrafen" if partly else word


def _additions(facts: MinutesFacts, paragraph: ParagraphFacts) -> str:
    """Return the decision that names what was added, when the § on the agenda lacks it."""
    added = additions(facts.paragraphs)
    if paragraph.standing is not StandingPart.AGENDA or not added:
        return ""
    if all(one.heading in " ".join(paragraph.clauses) for one in added):
        return ""
    return agenda_clause(added, facts.paragraphs)


@routes.pages.route(f"{_PAGE}/ny", methods=GET_POST)
@requires(WRITE_MINUTES)
def add_paragraph(day: date) -> ViewResponse:
    """Add a § for something that came up at the meeting."""
    meeting, facts = routes.opened(day)
    after = request.args.get("efter", type=int) or len(facts.paragraphs)
    form = NewParagraphForm.of(facts, after)
    if form.validate_on_submit() and (
        made := form.run_for_result(
            writing.add_paragraph,
            actor=require_actor(),
            meeting=meeting,
            heading=form.heading.data or "",
            kind=form.kind.data,
            after_id=form.after.data,
        )
    ):
        return flash_and_redirect(
            "Paragrafen är tillagd.", "minutes.edit", day=day, place=made.position
        )
    return form.render("meetings/minutes/editor_new.html", meeting=meeting)


@routes.pages.post(f"{_PAGE}/tillagg")
@requires(WRITE_MINUTES)
def name_additions(day: date) -> ViewResponse:
    """Let the decision on the agenda name what was added at the meeting."""
    meeting = routes.meeting_with_minutes(day, WRITE_MINUTES)
    row = routes.do(
        writing.name_additions,
        meeting,
    )
    sentence = "Tilläggen är inskrivna i beslutet om dagordningen."
    return flash_and_redirect(sentence, "minutes.edit", day=day, place=row.position)


@routes.pages.post(f"{routes.ONE}/flytta")
@requires(WRITE_MINUTES)
def move_paragraph(day: date, place: int) -> ViewResponse:
    """Move a § one place up or down."""
    meeting, facts = routes.opened(day)
    paragraph = routes.paragraph_sent(facts) or routes.paragraph_at(facts, place)
    step = -1 if request.form.get("do") == "up" else 1
    routes.do(writing.move_paragraph, meeting, paragraph_id=paragraph.id, step=step)
    now = queries.minutes_whole(db.session(), meeting.id).paragraph(paragraph.id)
    return redirect_to("minutes.edit", day=day, place=now.place if now else place)


@routes.pages.route(f"{routes.ONE}/ta-bort", methods=GET_POST)
@requires(WRITE_MINUTES)
def remove_paragraph(day: date, place: int) -> ViewResponse:
    """Ask, then remove a § that has no number yet."""
    meeting, facts = routes.opened(day)
    named = "paragraph" in request.form  # another § may have taken its place meanwhile
    paragraph = routes.paragraph_sent(facts) if named else routes.paragraph_at(facts, place)
    if paragraph is None:
        return flash_and_redirect(
            "Paragrafen är redan borttagen.", "minutes.edit", day=day, place=1
        )
    if request.method == "POST":
        routes.do(writing.remove_paragraph, meeting, paragraph_id=paragraph.id)
        sentence = f"Paragrafen ”{paragraph.heading}” är borttagen."
        return flash_and_redirect(sentence, "minutes.edit", day=day, place=max(1, place - 1))
    return render_template(
        "meetings/minutes/editor_remove.html", meeting=meeting, paragraph=paragraph
    )
