"""The office's page of reminders: what is awaited, what was sent, and how to send or stop one."""

import re

from flask import Blueprint, flash, render_template, request

from app.association.reminders import queries, services
from app.association.reminders.domain import OBSTACLE_WORDS, SEND_REMINDERS, Key
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, redirect_to
from app.kernel.text.swedish import pluralize

MAX_LISTED = 50
_KEY = re.compile(r"(\w+):(\d{1,10})(?::(\d{1,10}))?")
pages = Blueprint("reminders", __name__, url_prefix="/paminnelser")


@pages.get("")
@requires(SEND_REMINDERS)
def index() -> ViewResponse:
    """Show the awaited items and the latest reminders."""
    session, today = db.session(), clock.today()
    states = services.list_awaited_states(session)
    obstacles = {state.awaited.key: OBSTACLE_WORDS[code] for state in states if (code := state.find_obstacle(session))}
    late = [state for state in states if state.awaited.due_on < today and not state.stopped]
    return render_template(
        "association/reminders/index.html",
        states=states,
        obstacles=obstacles,
        no_address=OBSTACLE_WORDS["reminder.no_address"],
        late=[_format_key(state) for state in late if state.awaited.key not in obstacles],
        key_of=_format_key,
        sent=queries.list_sent_reminders(session, limit=MAX_LISTED),
        today=today,
    )


def _format_key(state: services.AwaitedState) -> str:
    return ":".join(map(str, state.awaited.key))


def _parse_posted_keys() -> list[Key]:
    """Parse the posted keys of awaited items, such as "initiative:3:2", separated by commas."""
    matches = map(_KEY.fullmatch, request.form.get("om", "").split(","))
    return [Key(match[1], int(match[2]), int(match[3] or 0)) for match in matches if match]


@pages.post("/skicka")
@requires(SEND_REMINDERS)
def send() -> ViewResponse:
    """Send reminders about the selected items now."""
    form = Form()
    if recipient_count := form.run_for_result(
        services.send_reminders, actor=require_actor(), keys=_parse_posted_keys()
    ):
        flash(f"Påminnelsen är skickad till {pluralize(recipient_count, 'en person', 'personer')}.", "success")
    form.flash_errors()
    return redirect_to("reminders.index")


@pages.post("/stoppa")
@requires(SEND_REMINDERS)
def stop() -> ViewResponse:
    """Stop or resume automatic reminders about the selected items."""
    should_stop = request.form.get("stoppad") == "ja"
    form = Form()
    concerned = form.run_for_result(
        services.set_reminders_stopped, actor=require_actor(), keys=_parse_posted_keys(), should_stop=should_stop
    )
    outcome = "stoppade" if should_stop else "påslagna"
    for pending in concerned or ():
        flash(f"{pending.title}: påminnelserna till {pending.who} om {pending.thing} är {outcome}.", "success")
    form.flash_errors()
    return redirect_to("reminders.index")
