"""The minutes as one page: a row for each §, with presence and what is missing at the side."""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from flask import request

from app.association.register.services.hooks import map_recusal_hints
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import documents, routes
from app.meetings.minutes.domain import standing_item_text
from app.meetings.minutes.domain.attendance import arrivals, attendance_sentences
from app.meetings.minutes.domain.attendance.earlier_recusals import list_earlier_recusals
from app.meetings.minutes.domain.attendance.presence import Attendee, has_recusal, was_ruled_not_recused
from app.meetings.minutes.domain.decision import quick_outcomes
from app.meetings.minutes.domain.decision.paragraph_status import ProgressMark, compute_progress_mark
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, Severity
from app.meetings.minutes.domain.voting.deliberation_context import list_acts
from app.meetings.minutes.forms import NewParagraphForm
from app.meetings.minutes.policies import FREEZE_MINUTES
from app.meetings.minutes.routes.locking.problem_links import list_problem_links
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import private_notes
from app.meetings.reader.routes.note_form import NoteForm
from app.meetings.review import queries as review

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_PRESENCE_CHANGE_KINDS = frozenset({ChangeKind.ARRIVED, ChangeKind.LEFT, ChangeKind.PRESENT, ChangeKind.ABSENT})


@dataclass(frozen=True, slots=True)
class Row:
    """A § as the editor shows it while collapsed."""

    paragraph: ParagraphFacts
    mark: ProgressMark
    shortcut: quick_outcomes.Shortcut | None
    is_as_proposed: bool
    may_take_back: bool
    sentences: list[str]  # generated sentences: arrivals, recusals, breaks
    acts: list[str]
    candidates: list[Attendee]  # for attester, in the § where one is elected
    attester_clause: int | None  # the index of the att-sats that names the attesters


def render_sheet(
    template: str,
    form: Form,
    meeting: Meeting,
    facts: MinutesFacts,
    paragraph: ParagraphFacts | None,
    /,
    **context: Any,
) -> ViewResponse:
    """Render the minutes editor, or a template that extends it, with ``paragraph`` open."""
    # Checking a ruling against its matter takes queries, so an unchanged one waits for the lock.
    checked = [other for other in facts.paragraphs if other is paragraph or _has_changed_ruling(other)]
    problems = minutes_lock.list_freezing_problems(db.session(), facts, only=checked)
    faulty_places = {problem.position for problem in problems if problem.field.startswith(FIELD_PREFIX)}
    rows = [_build_row(facts, other, is_faulty=other.place in faulty_places) for other in facts.paragraphs]
    unfinished = [row.paragraph for row in rows if row.mark.state != "done"]
    current = paragraph or next(iter([*unfinished, *facts.paragraphs]), None)
    with_shortcut = [row.paragraph for row in rows if row.shortcut]
    reminded = [row.paragraph for row in rows if row.shortcut or row.paragraph is paragraph]
    earlier_recusals = _map_earlier_recusals(facts, reminded)
    hinted_places = [other.place for other in with_shortcut if earlier_recusals.get(other.id)]
    notes = private_notes.map_notes(db.session(), facts, require_actor())
    sheet = {
        "notes": {paragraph_id: note.text for paragraph_id, note in notes.items() if note.text},
        "note_form": paragraph and NoteForm.of(notes.get(paragraph.id), formdata=None),
        "earlier_recusals": earlier_recusals,
        "hinted_span": facts.spans(hinted_places) if hinted_places else "",
        "rows": rows,
        "done": len(rows) - len(unfinished),
        "unfinished": facts.spans(other.place for other in unfinished) if unfinished else "",
        "first_unfinished": unfinished[0].place if unfinished else None,
        "quick": with_shortcut,
        "quick_span": facts.spans(other.place for other in with_shortcut) if with_shortcut else "",
        "quick_sentences": {
            row.paragraph.label: quick_outcomes.SENTENCES_BY_SHORTCUT[row.shortcut]
            for row in rows
            if row.shortcut and row.shortcut in quick_outcomes.SENTENCES_BY_SHORTCUT
        },
        "just_finished": request.args.getlist("klar", type=int),
        "presence": current and _build_presence_panel(facts, current),
        "must": list_problem_links(facts.held_on, problems, Severity.ERROR),
        "should": list_problem_links(facts.held_on, problems, Severity.WARNING, in_session=facts.closed_at is None),
        "new_form": NewParagraphForm.of(facts, formdata=None),
        "comments": review.open_comments_by_paragraph(db.session(), meeting.id),
        "draft_requests": review.list_draft_requests(db.session(), meeting.id),
        "in_session": meeting.state is MeetingState.IN_SESSION,
        "may_freeze": require_actor().may(FREEZE_MINUTES, meeting),
    }
    return form.render(template, meeting=meeting, facts=facts, paragraph=paragraph, sheet=sheet, **context)


def render_in_paragraph(
    template: str, form: Form, meeting: Meeting, facts: MinutesFacts, paragraph: ParagraphFacts, /, **context: Any
) -> ViewResponse:
    """Render a form inside its § in the editor, or alone when opened from a room page."""
    context["back"] = routes.build_return_url(meeting.day, paragraph.place)
    if routes.get_origin_args():
        return form.render(template, meeting=meeting, facts=facts, paragraph=paragraph, **context)
    return render_sheet(template, form, meeting, facts, paragraph, has_task=True, **context)


def _map_earlier_recusals(
    facts: MinutesFacts, paragraphs: list[ParagraphFacts]
) -> dict[int, list[tuple[Attendee, str]]]:
    hints = map_recusal_hints(db.session(), {each.case_id for each in paragraphs if each.case_id})
    return {
        each.id: list_earlier_recusals(facts, each.place, hints[each.case_id]) for each in paragraphs if each.case_id
    }


def _has_changed_ruling(paragraph: ParagraphFacts) -> bool:
    ruling = paragraph.ruling
    return ruling is not None and not ruling.has_same_effect(paragraph.proposed_ruling)


def _build_row(facts: MinutesFacts, paragraph: ParagraphFacts, *, is_faulty: bool) -> Row:
    elects_attesters = paragraph.standing is StandingPart.ATTESTERS and not paragraph.immediate_version
    clause = standing_item_text.attesters_clause([person.name for person in facts.attesters] or ["…"])
    default_clauses = {clause} if facts.attesters else set(paragraph.proposal)
    naming_indexes = (index for index, text in enumerate(paragraph.clauses) if text in default_clauses)
    mark = ProgressMark("missing", "beslutet behöver rättas") if is_faulty else compute_progress_mark(facts, paragraph)
    return Row(
        paragraph=paragraph,
        mark=mark,
        shortcut=None if is_faulty else quick_outcomes.find_shortcut(facts, paragraph),
        is_as_proposed=quick_outcomes.is_decided_as_proposed(paragraph),
        may_take_back=quick_outcomes.can_undo_shortcut(paragraph),
        sentences=documents.list_generated_sentences(facts, paragraph.place),
        acts=[act.text for act in list_acts(facts, paragraph.place)],
        candidates=_list_attester_candidates(facts, paragraph.place) if elects_attesters else [],
        attester_clause=next(naming_indexes, None) if elects_attesters else None,
    )


def _list_attester_candidates(facts: MinutesFacts, place: int) -> list[Attendee]:
    """Return the current attesters, and those serving at the § except chair and secretary."""
    serving_ids = {service.person.id for service in facts.table.serving(place)}
    return [
        person
        for person in facts.attendees
        if person.attests or (person.id in serving_ids and not person.chairs and not person.takes_minutes)
    ]


def _build_presence_panel(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    table, place = facts.table, paragraph.place
    tick_place = arrivals.find_tick_place(facts, place)
    groups: dict[str, list[tuple[Attendee, str]]] = {"Ledamöter": [], "Ersättare": [], "Övriga": []}
    for person in facts.attendees:
        group = "Ledamöter" if person.seated else "Ersättare" if person.substitute else "Övriga"
        groups[group].append((person, ", ".join(_list_presence_notes(facts, person, place))))
    return {
        "paragraph": paragraph,
        "ticks_from": facts.at(tick_place),
        "attending": [person for person in facts.attendees if arrivals.is_attending(person, tick_place)],
        "just_moved": [person for person in facts.attendees if arrivals.has_first_movement_at(person, tick_place)],
        "quorum": table.quorum(place),
        "questions": [(question, table.quorum(place, question)) for question in table.questions_at(place)[1:]],
        "groups": groups,
    }


def _list_presence_notes(facts: MinutesFacts, person: Attendee, place: int) -> list[str]:
    """List the notes shown beside a person's tick at a §: duties, recusal, exceptions."""
    table = facts.table
    service = next((candidate for candidate in table.serving(place) if candidate.person.id == person.id), None)
    chair_label = "ordförande" if person.capacity is Capacity.CHAIR else "leder paragrafen"
    is_idle = (
        person.substitute
        and person in table.present(place)
        and not any(person in table.servers(place, question) for question in table.questions_at(place))
    )
    notes = {
        chair_label: person == table.chair(place),
        "sekreterare": person == table.secretary(place),
        "justerare": person.attests,
        "jäv": has_recusal(person, place),
        "prövat, ej jäv": was_ruled_not_recused(person, place),
        "tjänstgör inte": is_idle,
    }
    if service and person.substitute:
        notes[f"för {service.replaces.name}" if service.replaces else "på vakant plats"] = True
    change_notes = (
        attendance_sentences.describe_change(facts, change)
        for change in person.changes
        if change.kind in _PRESENCE_CHANGE_KINDS or (change.question and change.first == place)
    )
    return [*(text for text, applies in notes.items() if applies), *change_notes]
