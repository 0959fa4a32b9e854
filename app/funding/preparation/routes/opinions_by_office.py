"""The office enters an opinion that came by e-mail, telephone or letter, or reopens one that was sent."""

from app.funding.applications import notifications, routes
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import ApplicationState, OpinionState
from app.funding.applications.models import Application, Opinion
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.preparation import queries
from app.funding.preparation.forms import RecordOpinionForm, ReopenOpinionForm
from app.funding.preparation.services.opinions import opinion_requests, opinions_by_office
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse

_OPINION = f"{routes.ONE}/beredning/yttrande/<int:opinion_id>"


def _get_opinion(application: Application, opinion_id: int) -> Opinion:
    """Return an opinion of the application's latest round; raises NotFound."""
    latest = db.or_404(queries.find_latest_round(db.session(), application.id))
    return db.or_404({row.id: row for row in latest.opinions}.get(opinion_id))


@routes.application_view(f"{_OPINION}/registrera", HANDLE_APPLICATION, GET_POST)
def record_opinion(application: Application, _: Access, opinion_id: int) -> ViewResponse:
    """Let the office enter an opinion that it received outside Klubba.

    The form starts empty: a member's draft is not the office's to read.
    """
    opinion = _get_opinion(application, opinion_id)
    form = RecordOpinionForm(data={"received_on": clock.today()})
    record = form.with_number_explanation(
        notifications.get_screening_place(application), opinions_by_office.record_opinion
    )
    if form.run_on_submit(record, opinion_id=opinion.id):
        message = f"Yttrandet från {opinion.organisation} är registrerat. Ingen e-post har skickats."
        return routes.redirect_to_page("applications.workspace", application.id, message)
    return form.render(
        "funding/preparation/record_opinion.html",
        application=application,
        opinion=opinion,
        is_open=opinion.state is OpinionState.OPEN and application.state is ApplicationState.IN_PREPARATION,
    )


@routes.application_view(f"{_OPINION}/angra", HANDLE_APPLICATION, routes.POST)
def undo_opinion(application: Application, _: Access, opinion_id: int) -> ViewResponse:
    opinion = _get_opinion(application, opinion_id)
    with db.transaction() as session:
        opinions_by_office.undo_record(session, actor=require_actor(), opinion_id=opinion.id)
    message = f"Registreringen av yttrandet från {opinion.organisation} är ångrad."
    return routes.redirect_to_page("applications.workspace", application.id, message)


@routes.application_view(f"{_OPINION}/oppna", HANDLE_APPLICATION, GET_POST)
def reopen_opinion(application: Application, _: Access, opinion_id: int) -> ViewResponse:
    """Ask for a reason, then let the member answer again."""
    opinion = _get_opinion(application, opinion_id)
    form = ReopenOpinionForm()
    reopen = form.with_number_explanation(
        notifications.get_screening_place(application), opinion_requests.reopen_opinion
    )
    if form.run_on_submit(reopen, opinion_id=opinion.id):
        message = f"Yttrandet från {opinion.organisation} är öppet igen och behöver skickas på nytt."
        return routes.redirect_to_page("applications.workspace", application.id, message)
    return form.render("funding/preparation/reopen_opinion.html", application=application, opinion=opinion)
