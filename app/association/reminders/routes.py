"""The office's page of reminders: what is awaited, what was sent, and how to send or stop one."""

from flask import Blueprint, flash, render_template, request

from app.association.reminders import queries, services
from app.association.reminders.domain import SEND_REMINDERS
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import ViewResponse, redirect_to
from app.kernel.text.swedish import pluralize

SHOWN = 50
pages = Blueprint("reminders", __name__, url_prefix="/paminnelser")


@pages.get("")
@requires(SEND_REMINDERS)
def index() -> ViewResponse:
    """Show the awaited items and the latest reminders."""
    session, today = db.session(), clock.today()
    found = services.standings(session)
    return render_template(
        "association/reminders/index.html",
        standings=found,
        late=[_key(one) for one in found if one.awaited.due_on < today and one.last != today],
        key_of=_key,
        sent=queries.sent(session, limit=SHOWN),
        today=today,
    )


def _key(one: services.AwaitedState) -> str:
    return "{}:{}".format(*one.awaited.key)


def _asked() -> list[queries.Key]:
    """Parse the posted keys of awaited items, such as "opinion:3", separated by commas."""
    parts = [one.partition(":") for one in request.form.get("om", "").split(",")]
    return [(table, int(row_id)) for table, _, row_id in parts if row_id.isdecimal()]


@pages.post("/skicka")
@requires(SEND_REMINDERS)
def send() -> ViewResponse:
    """Send reminders about the selected items now."""
    form = Form()
    if number := form.run_for_result(services.send, actor=require_actor(), keys=_asked()):
        flash(
            f"Påminnelsen är skickad till {pluralize(number, 'en person', 'personer')}.", "success"
        )
    form.flash_errors()
    return redirect_to("reminders.index")


@pages.post("/stoppa")
@requires(SEND_REMINDERS)
def stop() -> ViewResponse:
    """Stop or resume automatic reminders about the selected items."""
    wanted = request.form.get("stoppad") == "ja"
    form = Form()
    if form.run_service(services.stop, actor=require_actor(), keys=_asked(), wanted=wanted):
        told = "Inga fler påminnelser skickas automatiskt." if wanted else "Påminnelserna går igen."
        flash(told, "success")
    form.flash_errors()
    return redirect_to("reminders.index")
