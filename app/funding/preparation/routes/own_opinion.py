"""The opinion that a logged-in member writes beside the application."""

from flask import request, url_for
from sqlalchemy.orm import Session

from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import OpinionState
from app.funding.applications.models import Opinion, Preparation
from app.funding.preparation import queries
from app.funding.preparation.forms import OpinionForm, SendOpinionForm, StanceForm
from app.funding.preparation.routes.application_page import OpinionTask, Stop
from app.kernel.core import clock
from app.kernel.http.authz import require_actor


def choose_opinion(own_opinions: list[Opinion]) -> Opinion:
    """Return the opinion of the member named in the URL, or else the first open one."""
    member_id = request.args.get("medlem", type=int)
    return min(own_opinions, key=lambda o: (o.member_organisation_id != member_id, o.state is not OpinionState.OPEN))


def list_stops(session: Session, round_: Preparation, chosen: Opinion) -> list[Stop]:
    """List the user's opinions in this round, and in the other open ones for the same meeting."""
    requested = queries.list_requested_opinions(session, require_actor().person_id, clock.today())
    return [
        Stop(
            name=row.name,
            organisation=row.organisation,
            href=url_for("applications.opinion", application_id=row.application_id, medlem=row.member_id),
            waits=row.waits,
            is_current=(row.preparation_id, row.member_id) == (round_.id, chosen.member_organisation_id),
        )
        for row in sorted(requested, key=lambda row: row.preparation_id)
        if row.preparation_id == round_.id
        or (row.open and (row.group, row.meets_on) == (round_.group, round_.meets_on))
    ]


def build_task(session: Session, access: Access, round_: Preparation, form: StanceForm | None) -> OpinionTask | None:
    """Return the user's opinion in a round, with ``form`` if it was just posted; None if she has none."""
    person_id = require_actor().person_id
    own_opinions = queries.list_own_opinions(session, round_, person_id)
    if not own_opinions:
        return None
    chosen = choose_opinion(own_opinions)
    is_asked = not round_.meeting_only or chosen.state is not OpinionState.OPEN or chosen.reopened_for
    if not (is_asked or form or "medlem" in request.args):
        return None
    member_id = chosen.member_organisation_id
    return OpinionTask(
        round=round_,
        opinion=chosen,
        form=form or (OpinionForm if chosen.state is OpinionState.OPEN else SendOpinionForm).for_opinion(chosen),
        action=url_for("applications.opinion", application_id=round_.application_id, medlem=member_id),
        stops=list_stops(session, round_, chosen),
        access=access,
        person_id=person_id,
    )
