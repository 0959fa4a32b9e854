"""The navigation on every page of a meeting: its five steps, linked where the user may go."""

from typing import TYPE_CHECKING, NamedTuple

from flask import url_for

from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.http.authz import current_actor, url_if_allowed
from app.kernel.text.stepper import Step
from app.meetings.agenda.domain.meeting.states import NOT_OVER, OPENED, UNSENT, MeetingState
from app.meetings.agenda.domain.summons.deadline import last_summons_day
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries.meeting.meetings import get_outline
from app.meetings.minutes.domain.lifecycle.progress_bar import StepFacts, build_steps
from app.meetings.minutes.policies import READ_MINUTES, WRITE_MINUTES

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_WRITING = frozenset({MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING})


class StepLink(NamedTuple):
    """A step; ``href`` is empty if it has not begun or the user may not open it."""

    key: str
    step: Step
    href: str


def list_step_links(meeting: Meeting) -> list[StepLink]:
    """List the steps; none for a guest, such as a signer whose seat has ended."""
    actor = current_actor()
    if actor is None or not actor.may(READ_MEETINGS, meeting):
        return []
    urls = _map_urls(meeting, actor)
    return [StepLink(key, step, urls.get(key, "")) for key, step in build_steps(_load_facts(meeting, actor)).items()]


def _map_urls(meeting: Meeting, actor: Actor) -> dict[str, str]:
    day = meeting.day
    urls = {}
    if actor.may(READ_AGENDA, meeting):
        urls["agenda"] = url_for("meetings.agenda", day=day)
        urls["summons"] = url_for("meetings.summons", day=day)
    if meeting.state in _WRITING:
        if actor.may(WRITE_MINUTES, meeting):
            urls["minutes"] = url_for("minutes.edit", day=day)
    elif meeting.state in OPENED and actor.may(READ_MINUTES, meeting):  # the minutes are locked or signed
        urls["minutes"] = url_for("minutes.read", day=day)
        urls["signing"] = url_if_allowed("signing.attestation", day=day)
    has_been_held = meeting.state in OPENED and meeting.state not in NOT_OVER
    if has_been_held:
        urls["after"] = url_for("after.index", day=day)
    return urls


def _load_facts(meeting: Meeting, actor: Actor) -> StepFacts:
    session = db.session()
    today = clock.today()
    outline = get_outline(session, meeting.id)
    sent_on = clock.local_date(outline.summons_sent_at) if outline.summons_sent_at else None
    summon_by = None
    if meeting.state in UNSENT and today <= meeting.held_on:
        summon_by = last_summons_day(meeting.held_on, settings_queries.get_charter(session).summons_days)
    is_adjourned = meeting.resumes_at and today < meeting.hours.last_day
    return StepFacts(
        meeting.state,
        meeting.held_on,
        item_count=outline.item_count if actor.may(PLAN_MEETINGS, meeting) else None,
        summoned_on=outline.summons_outside_on or sent_on,  # the former is for a summons sent outside Klubba
        summon_by=summon_by,
        resumes_on=meeting.ends_on if is_adjourned else None,
    )
