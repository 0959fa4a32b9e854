"""The minutes as one page: a row for each §, with presence and what is missing at the side."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from flask import request

from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse
from app.meetings.agenda.domain import MeetingState, StandingPart
from app.meetings.minutes import documents, routes
from app.meetings.minutes.domain import sentences, shortcuts
from app.meetings.minutes.domain.acts import acts
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.presence import Attendee, recused, tried
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, Weight
from app.meetings.minutes.domain.wall import Mark, mark_of
from app.meetings.minutes.forms import NewParagraphForm
from app.meetings.minutes.policies import FREEZE_MINUTES
from app.meetings.minutes.routes.problems import listed
from app.meetings.minutes.services import freezing
from app.meetings.minutes.services.rulings import FIELD_PREFIX
from app.meetings.review import queries as review

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_COMINGS = frozenset({ChangeKind.ARRIVED, ChangeKind.LEFT, ChangeKind.PRESENT, ChangeKind.ABSENT})


@dataclass(frozen=True, slots=True)
class Row:
    """A § as the editor shows it while collapsed."""

    paragraph: ParagraphFacts
    mark: Mark
    shortcut: shortcuts.Shortcut | None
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
    """Render the page, or a template that extends it, with ``paragraph`` open."""
    # Checking a ruling against its matter takes queries, so an unchanged one waits for the lock.
    checked = [each for each in facts.paragraphs if each is paragraph or _has_changed_ruling(each)]
    problems = freezing.missing(db.session(), facts, only=checked)
    faulty = {each.position for each in problems if each.field.startswith(FIELD_PREFIX)}
    rows = [_describe_row(facts, each, is_faulty=each.place in faulty) for each in facts.paragraphs]
    unfinished = [row.paragraph for row in rows if row.mark.state != "done"]
    current = paragraph or next(iter([*unfinished, *facts.paragraphs]), None)
    quick = [row.paragraph for row in rows if row.shortcut]
    sheet = {
        "rows": rows,
        "done": len(rows) - len(unfinished),
        "unfinished": facts.spans(each.place for each in unfinished) if unfinished else "",
        "first_unfinished": unfinished[0].place if unfinished else None,
        "quick": quick,
        "quick_span": facts.spans(each.place for each in quick) if quick else "",
        "just_finished": request.args.getlist("klar", type=int),
        "presence": current and _describe_presence(facts, current),
        "must": listed(facts.held_on, problems, Weight.ERROR),
        "should": listed(facts.held_on, problems, Weight.WARNING),
        "new_form": NewParagraphForm.of(facts, formdata=None),
        "comments": review.open_comments_by_paragraph(db.session(), meeting.id),
        "draft_requests": review.list_draft_requests(db.session(), meeting.id),
        "in_session": meeting.state is MeetingState.IN_SESSION,
        "may_freeze": require_actor().may(FREEZE_MINUTES, meeting),
    }
    return form.render(
        template, meeting=meeting, facts=facts, paragraph=paragraph, sheet=sheet, **context
    )


def render_in_paragraph(
    template: str,
    form: Form,
    meeting: Meeting,
    facts: MinutesFacts,
    paragraph: ParagraphFacts,
    /,
    **context: Any,
) -> ViewResponse:
    """Render a form inside its § in the editor, or alone when opened from a room page."""
    context["back"] = routes.paragraph_address(meeting.day, paragraph.place)
    if routes.origin():
        return form.render(template, meeting=meeting, facts=facts, paragraph=paragraph, **context)
    return render_sheet(template, form, meeting, facts, paragraph, has_task=True, **context)


def _has_changed_ruling(paragraph: ParagraphFacts) -> bool:
    ruling = paragraph.ruling
    return ruling is not None and not ruling.has_same_effect(paragraph.proposed_ruling)


def _describe_row(facts: MinutesFacts, paragraph: ParagraphFacts, *, is_faulty: bool) -> Row:
    elects = paragraph.standing is StandingPart.ATTESTERS and not paragraph.immediate_version
    clause = sentences.attesters_clause([person.name for person in facts.attesters] or ["…"])
    usual = {clause} if facts.attesters else set(paragraph.proposal)
    naming = (index for index, text in enumerate(paragraph.clauses) if text in usual)
    return Row(
        paragraph=paragraph,
        mark=Mark("missing", "beslutet behöver rättas") if is_faulty else mark_of(facts, paragraph),
        shortcut=None if is_faulty else shortcuts.find_shortcut(facts, paragraph),
        is_as_proposed=shortcuts.is_decided_as_proposed(paragraph),
        may_take_back=shortcuts.may_take_back(paragraph),
        sentences=documents.composed_sentences(facts, paragraph.place),
        acts=[act.text for act in acts(facts, paragraph.place)],
        candidates=_list_candidates(facts, paragraph.place) if elects else [],
        attester_clause=next(naming, None) if elects else None,
    )


def _list_candidates(facts: MinutesFacts, place: int) -> list[Attendee]:
    serving = {service.person.id for service in facts.table.serving(place)}
    return [
        person
        for person in facts.attendees
        if person.attests
        or (person.id in serving and not person.chairs and not person.takes_minutes)
    ]


def _describe_presence(facts: MinutesFacts, paragraph: ParagraphFacts) -> dict[str, Any]:
    table, place = facts.table, paragraph.place
    groups: dict[str, list[tuple[Attendee, str]]] = {"Ledamöter": [], "Ersättare": [], "Övriga": []}
    for person in facts.attendees:
        group = "Ledamöter" if person.seated else "Ersättare" if person.substitute else "Övriga"
        groups[group].append((person, ", ".join(_list_notes(facts, person, place))))
    return {
        "paragraph": paragraph,
        "quorum": table.quorum(place),
        "questions": [(each, table.quorum(place, each)) for each in table.asked(place)[1:]],
        "groups": groups,
    }


def _list_notes(facts: MinutesFacts, person: Attendee, place: int) -> list[str]:
    """List the notes shown beside a person's tick at a §: duties, recusal, exceptions."""
    table = facts.table
    service = next((each for each in table.serving(place) if each.person.id == person.id), None)
    leads = "ordförande" if person.capacity is Capacity.CHAIR else "leder paragrafen"
    is_idle = (
        person.substitute
        and person in table.present(place)
        and not any(person in table.servers(place, each) for each in table.asked(place))
    )
    notes = {
        leads: person == table.chair(place),
        "sekreterare": person == table.secretary(place),
        "justerare": person.attests,
        "jäv": recused(person, place),
        "prövat, ej jäv": tried(person, place),
        "tjänstgör inte": is_idle,
    }
    if service and person.substitute:
        notes[f"för {service.replaces.name}" if service.replaces else "på vakant plats"] = True
    others = (
        sentences.change_words(facts, change)
        for change in person.changes
        if change.kind in _COMINGS or (change.question and change.first == place)
    )
    return [*(text for text, holds in notes.items() if holds), *others]
