"""The guide that leads a visitor through the demonstration, in Swedish and English.

Its page starts it, and a bar on every page then shows the step to take. The texts are in ``site/trial/_guide.html``.
"""

from typing import NamedTuple

from flask import Blueprint, abort, g, make_response, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain.demonstration import ATTESTER, CHAIR, DIRECTOR, DemoRole
from app.association.accounts.services import demonstration
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import ViewResponse, redirect_to
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import ATTESTED
from app.site.trial.queries import guide as queries

pages = Blueprint("guide", __name__, url_prefix="/demonstration")

_COOKIE = "guide"  # holds the language. The login's session would not do: it is cleared at each change of role


class Step(NamedTuple):
    """Who does a step, and where. A step that is only read has nothing to click on its page."""

    name: str
    role: DemoRole
    url: str
    is_done: bool
    is_only_read: bool = False


class Bar(NamedTuple):
    """The step that the bar describes, and the one that its button opens. It has no button while the page has it."""

    language: str
    number: int
    step_count: int
    step: Step
    opens: Step | None


@pages.get("", defaults={"language": "sv"})
@pages.get("/en", defaults={"language": "en"})
@requires(PUBLIC)
def show(language: str) -> ViewResponse:
    """Start the guide and list its steps, or with ``avsluta`` close its bar."""
    session = db.session()
    if not demonstration.is_open(session):
        abort(404)
    if "avsluta" in request.args:
        response = make_response(redirect_to("front.start"))
        response.delete_cookie(_COOKIE)
        return response
    g.guide_language = language
    response = make_response(render_template("site/trial/guide.html", language=language, steps=_list_steps(session)))
    response.set_cookie(_COOKIE, language, httponly=True, samesite="Lax", secure=request.is_secure)
    return response


def build_bar() -> Bar | None:
    """Describe the unfinished step whose page is open, or else the first one. None until the guide is started."""
    language = g.get("guide_language") or request.cookies.get(_COOKIE, "")
    steps = _list_steps(db.session()) if language in {"sv", "en"} else []
    unfinished = [step for step in steps if not step.is_done]
    if not unfinished:
        return None
    step = unfinished[0]
    opens: Step | None = step
    for open_step, following in zip(unfinished, [*unfinished[1:], None], strict=True):
        if _is_open(open_step):
            step = open_step
            opens = following if step.is_only_read else None
            break
        if not open_step.is_only_read:
            break  # the later steps wait for this one
    return Bar(language, steps.index(step) + 1, len(steps), step, opens)


def _is_open(step: Step) -> bool:
    """Say whether this request is for the step's page, in the step's role."""
    actor = current_actor()
    if actor is None or request.path != step.url.partition("#")[0]:
        return False
    return accounts.get_user(db.session(), actor.user_id).email == step.role.email


def _list_steps(session: Session) -> list[Step]:
    """List the steps. The group met and the summons was sent before today, so the first two are only read."""
    story = queries.find_story(session)
    if story is None:
        return []
    meeting = story.meeting
    is_locked = meeting.state not in WRITING_STATES
    opinions_url = url_for("applications.workspace", application_id=story.application_id, _anchor="beredning")
    papers_url = url_for("reading.papers", day=meeting.day, _anchor=f"arende-{story.agenda_item_id}")
    signing_url = url_for("signing.attestation", day=meeting.day, _anchor="justera")
    steps = [
        Step("opinions", DIRECTOR, opinions_url, is_locked, is_only_read=True),
        Step("papers", ATTESTER, papers_url, is_locked, is_only_read=True),
        Step("lock", DIRECTOR, url_for("minutes.freeze", day=meeting.day), is_locked),
    ]
    for name, role in (("secretary", DIRECTOR), ("chair", CHAIR), ("attester", ATTESTER)):
        is_done = meeting.state in ATTESTED or queries.has_signed(session, meeting, role)
        steps.append(Step(name, role, signing_url, is_done))
    return [*steps, Step("download", ATTESTER, url_for("minutes.read", day=meeting.day), is_done=False)]
