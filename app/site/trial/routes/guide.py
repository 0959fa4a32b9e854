"""The page that leads a visitor through the demonstration, in Swedish and English."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from flask import Blueprint, abort, render_template, url_for
from sqlalchemy.orm import Session

from app.association.accounts.domain.demonstration import ATTESTER, CHAIR, DIRECTOR, GROUP_MEMBER, DemoRole
from app.association.accounts.services import demonstration
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.web import ViewResponse
from app.meetings.agenda.domain import MeetingState
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.site.trial.queries import guide as queries

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("guide", __name__, url_prefix="/demonstration")


class Step(NamedTuple):
    """Who does a step, and where. It has no URL while it waits for an earlier step."""

    role: DemoRole
    url: str
    is_done: bool = False


@pages.get("", defaults={"language": "sv"})
@pages.get("/en", defaults={"language": "en"})
@requires(PUBLIC)
def show(language: str) -> ViewResponse:
    """Show the steps from an application to signed minutes, each with a button that logs in and leads there."""
    session = db.session()
    if not demonstration.is_open(session):
        abort(404)
    steps = {}
    if opinion := queries.find_opinion(session):
        url = url_for("applications.opinion", application_id=opinion.application_id)
        steps["opinion"] = Step(GROUP_MEMBER, url, is_done=not opinion.waits)
    latest_meeting, next_meeting = queries.find_latest_and_next_meeting(session)
    if next_meeting:
        url = url_for("meetings.summons", day=next_meeting.day)
        steps["summons"] = Step(DIRECTOR, url, is_done=next_meeting.state is MeetingState.SUMMONED)
    if latest_meeting:
        steps |= _build_minutes_steps(session, latest_meeting)
    return render_template(f"site/trial/guide_{language}.html", steps=steps)


def _build_minutes_steps(session: Session, meeting: Meeting) -> dict[str, Step]:
    is_locked = meeting.state not in WRITING_STATES
    reading_url = url_for("minutes.read", day=meeting.day)
    if is_locked:
        steps = {"lock": Step(DIRECTOR, reading_url, is_done=True)}
        signing_url = url_for("signing.attestation", day=meeting.day, _anchor="justera")
    else:
        steps = {"lock": Step(DIRECTOR, url_for("minutes.freeze", day=meeting.day))}
        signing_url = ""
    for name, role in (("secretary", DIRECTOR), ("chair", CHAIR), ("attester", ATTESTER)):
        steps[name] = Step(role, signing_url, is_done=queries.has_signed(session, meeting, role))
    is_signed = is_locked and meeting.state is not MeetingState.FROZEN  # FROZEN: locked, but awaiting signatures
    steps["download"] = Step(DIRECTOR, reading_url if is_signed else "")
    steps["after"] = Step(DIRECTOR, url_for("after.index", day=meeting.day) if is_signed else "")
    return steps
