"""The chair's page while the meeting goes on: what to say, and what was found."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Response, flash, render_template, request

from app.kernel import db
from app.kernel.authz import acting, requires
from app.kernel.errors import DomainError, sentence
from app.kernel.web import Answer, see_other
from app.meetings.domain import MeetingState, Standing
from app.meetings.services import own_notes
from app.minutes import services
from app.minutes.domain.leading import Consequence, Side, may_undo, to_say, unwritten_amendment
from app.minutes.domain.terms import Outcome
from app.minutes.domain.wall import undecided, wall_of
from app.minutes.policies import WRITE_MINUTES
from app.minutes.routes import FROM_LEADING, meeting_with_minutes, opened, pages, paragraph_sent
from app.minutes.routes.room import Room, target_of
from app.minutes.routes.wall import news, seen, tag_of
from app.minutes.services import leading

if TYPE_CHECKING:
    from app.meetings.models import Meeting

_PAGE = "/<day:day>/motet/led"


@pages.get(_PAGE)
@requires(WRITE_MINUTES)
def lead(day: date) -> Answer:
    """Show the chair the § that is dealt with: the proposal, the motions, the words to say."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state is not MeetingState.IN_SESSION:
        return see_other("minutes.room", day=day)
    return render_template(
        "minutes/lead.html", tag=tag_of(meeting), seen=seen(), **_before_the_chair(meeting)
    )


@pages.get(f"{_PAGE}.json")
@requires(WRITE_MINUTES)
def lead_state(day: date) -> Response:
    """Say whether the chair's page has something new, and what."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    return news(meeting, "minutes/_lead.html", _before_the_chair)


def _before_the_chair(meeting: Meeting) -> dict[str, Any]:
    here, actor = Room(meeting), acting()
    facts, paragraph = here.facts, here.paragraph
    notes = [
        note for answer in own_notes(db.session(), meeting.id, actor.person_id) for note in answer
    ]
    return {
        "meeting": meeting,
        "wall": wall_of(facts, paragraph.place),
        "paragraph": paragraph,
        "planned": here.planned.get(paragraph.id),
        "begun": here.at is not None,
        "undecided": [one for one in undecided(facts) if one.place < paragraph.place],
        "amended": unwritten_amendment(facts, paragraph.place),
        "undoable": may_undo(facts, paragraph.place),
        "attesters": [one.name for one in facts.attesters]
        if paragraph.standing is Standing.ATTESTERS
        else [],
        "say": to_say(facts, paragraph.place) if paragraph.proposal else None,
        "notes": [text for item_id, text in notes if item_id == paragraph.agenda_item_id],
        "others": [one for one in facts.paragraphs if one.id != paragraph.id],
        "previous": facts.beside(paragraph, -1),
        "following": facts.beside(paragraph, 1),
    }


@pages.post(_PAGE)
@requires(WRITE_MINUTES)
def lead_on(day: date) -> Answer:
    """Write in what the chair found, or go to another §."""
    meeting, facts = opened(day)
    paragraph = paragraph_sent(facts)
    if paragraph is None:
        return see_other("minutes.lead", day=day)
    act, follows = request.form.get("do", ""), Consequence()
    try:
        with db.transaction() as session:
            at = leading.AtParagraph(session, acting(), meeting, paragraph.id)
            if act in set(Side):
                follows = at.save_finding(Side(act), request.form.get("asked"))
            elif act == "undo":
                follows = at.undo()
            elif act in {Outcome.NOTED, Outcome.DECIDED}:
                at.set_outcome(Outcome(act))
            elif target := target_of(facts, paragraph, act):
                services.go_to(session, actor=acting(), meeting=meeting, paragraph_id=target)
    except DomainError as error:
        flash(sentence(error), "error")
    if not follows.by_hand:
        return see_other("minutes.lead", day=day)
    if follows.outcome is Outcome.REFERRED_BACK:
        flash("Skriv varför ärendet återremitteras.", "info")
        asked = {"utfall": follows.outcome, **FROM_LEADING}
        return see_other("minutes.outcome", day=day, place=paragraph.place, **asked)
    if act == Side.NO:  # an amendment won: the page points it out, and may have more to ask
        return see_other("minutes.lead", day=day)
    flash("Skriv in hur beslutet lyder.", "info")
    return see_other("minutes.room", day=day)
