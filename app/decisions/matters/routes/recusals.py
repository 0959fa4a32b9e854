"""The page that lists the recusals (jäv) in a case, and the panel that links to it from the case's page.

A recorded recusal keeps a person from acting in the case. Here the office can *release* one that has ceased or was
recorded by mistake, and undo such a release.
"""

from typing import TYPE_CHECKING

from flask import Blueprint, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.register import queries as register
from app.association.register.domain.matters import CasePanel
from app.decisions.matters.domain import RELEASE_RECUSAL
from app.decisions.matters.forms import ReleaseForm
from app.decisions.matters.queries.recusals import list_recusals, list_releases
from app.decisions.matters.services import recusals
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect

if TYPE_CHECKING:
    from app.association.register.models import Case

pages = Blueprint("recusals", __name__, url_prefix="/sammantraden/beslut/arende/<int:case_id>/jav")


@pages.route("", methods=GET_POST)
@requires(RELEASE_RECUSAL)
def index(case_id: int) -> ViewResponse:
    session = db.session()
    case = register.get_case(session, case_id)
    if release_id := request.form.get("undo", type=int):
        with db.transaction():
            recusals.undo_release(session, actor=require_actor(), case_id=case.id, release_id=release_id)
        return flash_and_redirect("Jävet gäller igen.", "recusals.index", case_id=case.id)
    recorded = list_recusals(session, [case.id])
    form = ReleaseForm()
    form.person_id.choices = {str(recusal.person_id): recusal.name for recusal in recorded}
    if form.run_on_submit(recusals.release_recusal, case_id=case.id):
        return flash_and_redirect("Det är registrerat att jävet inte gäller.", "recusals.index", case_id=case.id)
    releases = [(accounts.get_person(session, row.person_id).name, row) for row in list_releases(session, [case.id])]
    return form.render("decisions/matters/recusals.html", case=case, recusals=recorded, releases=releases)


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    if not actor.may(RELEASE_RECUSAL):
        return CasePanel()
    notes = [recusal.sentence for recusal in list_recusals(session, [case.id])]
    if not notes and not list_releases(session, [case.id]):  # a release keeps the panel, so that it can be undone
        return CasePanel()
    note = " ".join(notes) or "Inget jäv gäller längre."
    return CasePanel("Jäv", (PanelLink("Jäv i ärendet", url_for("recusals.index", case_id=case.id), note),))
