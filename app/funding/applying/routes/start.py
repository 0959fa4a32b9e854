"""Beginning an application."""

from flask import request

from app.funding.agreements.queries import in_force
from app.funding.applications import policies, routes
from app.funding.applications.domain.states import GRANTED, ApplicationKind
from app.funding.applications.models import Application
from app.funding.applications.queries import calls as call_queries
from app.funding.applying import queries
from app.funding.applying.forms import StartForm
from app.funding.applying.routes.changes import get_changeable_or_404
from app.funding.applying.services import drafts
from app.kernel.core import clock
from app.kernel.core.actor import is_office
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse

_LARGEST_ID = 2_147_483_647  # no row has a larger one


@routes.pages.route("/ny", methods=GET_POST)
@requires(policies.BEGIN_APPLICATION)
def start() -> ViewResponse:
    """Begin an application; the office writes for one that came on paper or by e-mail."""
    session, on_paper = db.session(), is_office(require_actor(), None)
    earlier = _find_earlier_application()
    if earlier and in_force.check_change_allowed(session, earlier, in_force.find_in_force_in_chain(session, earlier)):
        return routes.redirect_to_page("applications.change", earlier.id)  # which says why not
    calls = [call for call in call_queries.list_open_calls(session, clock.today()) if on_paper or call.open_to_all]
    if on_paper:  # what came in time may be entered after the last day
        calls += call_queries.list_recently_closed_calls(session, clock.today())
    form = StartForm.with_choices(
        calls,
        inherits=earlier is not None,
        without_call=on_paper or earlier is not None,
        chosen_call_id=request.args.get("utlysning", 0, type=int),
    )
    if form.validate_on_submit() and (
        draft := form.run_for_result(
            drafts.create_draft,
            actor=require_actor(),
            call_id=form.call_id.data or None,
            kind=ApplicationKind(form.kind.data),
            extends_id=earlier.id if earlier else None,
            on_paper=on_paper,
            as_last_time=not on_paper,
        )
    ):
        message = "Ansökan är påbörjad. Allt sparas medan du skriver."
        if draft.organisation and earlier is None:
            message += " Organisation och kontakter kommer från er förra ansökan. Kontrollera att de stämmer."
        return routes.redirect_to_page("applications.workspace", draft.id, message)
    return form.render(
        "funding/applying/start.html",
        calls=calls,
        earlier=earlier,
        on_paper=on_paper,
        may_begin=calls or on_paper or earlier,
        own_drafts=() if earlier or on_paper else queries.list_own_drafts(session, require_actor()),
        extendable=() if earlier or on_paper else queries.list_changeable_applications(session, require_actor()),
    )


def _find_earlier_application() -> Application | None:
    """Return the granted application named by ``utgar_fran``, if any; 404 for another's."""
    earlier_id = request.args.get("utgar_fran", 0, type=int)
    if not earlier_id:
        return None
    if not 0 < earlier_id <= _LARGEST_ID:
        raise NotFound
    application, _ = get_changeable_or_404(earlier_id)
    return application if application.outcome in GRANTED else None
