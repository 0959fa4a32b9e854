"""End the preparation of an application that the board has decided on before the preparation was finished."""

from sqlalchemy.orm import Session

from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.services import advance_application
from app.funding.applying.services import completions
from app.funding.preparation import queries
from app.funding.preparation.services.opinions import change_notices, personal_links
from app.kernel.core import clock
from app.kernel.core.actor import Actor


def end_preparation(session: Session, actor: Actor | None, application: Application) -> None:
    """Make the application ready for the board, and withdraw any open request for completion or for opinions."""
    if completion := application_queries.find_open_completion_request(session, application.id):
        completions.withdraw_request(session, actor=actor, application_id=application.id, number=completion.number)
    if application.state is ApplicationState.SUBMITTED:  # it must be registered before it can be made ready
        advance_application(
            session, actor, application, ApplicationEvent.REGISTER, "registrerade ansökan", completion_open=False
        )
    if round_ := queries.find_open_round_for_update(session, application.id):
        # Take it off the group's meeting, and notify the members who were asked for an opinion.
        change_notices.release_group(session, round_, "Styrelsen har redan behandlat ansökan.")
        round_.closed_at = clock.now()
        personal_links.delete_opinion_links(session, round_)
    log_text = "avslutade beredningen, eftersom styrelsen har behandlat ansökan"
    advance_application(session, actor, application, ApplicationEvent.MAKE_READY, log_text, completion_open=False)
    session.flush()
