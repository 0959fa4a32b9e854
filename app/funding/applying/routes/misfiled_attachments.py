"""The pages on which the office detaches a misfiled attachment from a submitted application, or puts it back."""

from flask import render_template, request

from app.association.register.services import readers
from app.funding.applications import routes as application_routes
from app.funding.applications.domain.access import Access
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applying.services import misfiled_attachments
from app.funding.preparation.services.board.proposal_updates import refreshing_agendas
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import ViewResponse

_REATTACH = f"{application_routes.ONE}/bilagor/<int:file_id>/lagg-tillbaka"


@application_routes.application_view(f"{application_routes.ONE}/koppla-bort-bilaga", HANDLE_APPLICATION)
def handled_files(application: Application, access: Access) -> ViewResponse:
    """List the attachments that can be detached, and those that have been."""
    files = misfiled_attachments.list_handled_attachments(db.session(), access)
    provisions = misfiled_attachments.map_own_provisions(db.session(), application, files)
    return render_template(
        "funding/applying/handled_files.html", application=application, files=files, provisions=provisions
    )


@application_routes.application_view(_REATTACH, HANDLE_APPLICATION, application_routes.POST)
def reattach_file(application: Application, _access: Access, file_id: int) -> ViewResponse:
    """Put a detached attachment back."""
    with db.transaction() as session, refreshing_agendas(session, require_actor(), application):
        misfiled_attachments.set_detached(
            session, require_actor(), application_id=application.id, file_id=file_id, detached=False
        )
    return application_routes.redirect_to_page("applications.handled_files", application.id, "Bilagan är tillbaka.")


def detach_file(application: Application, access: Access, file_id: int) -> ViewResponse:
    """Show where else an attachment can be read; on POST, detach it and end the access that the user has ticked.

    It has no route. ``drafts.remove_file`` calls it, after checking that the user may handle the application.
    """
    attachment = misfiled_attachments.get_handled_attachment(db.session(), access, file_id)
    # An exposure is one place where the file can be read from outside the office, such as an agenda's annex.
    exposures = readers.list_exposures(db.session(), {"file_version": {attachment.file_version_id}})
    elsewhere = [exposure for exposure in exposures if exposure.url_values.get("application_id") != application.id]
    if request.method == "POST":
        actor = require_actor()
        message = f"Bilagan ”{attachment.title}” är bortkopplad från ansökan."
        with db.transaction() as session, refreshing_agendas(session, actor, application):
            misfiled_attachments.set_detached(
                session, actor, application_id=application.id, file_id=file_id, detached=True
            )
            if readers.withdraw_ticked(session, actor=actor, among=elsewhere, ticked=request.form.getlist("withdraw")):
                message += " Det som du kryssade för är återkallat."
        return application_routes.redirect_to_page("applications.handled_files", application.id, message)
    return render_template(
        "funding/applying/detach_file.html", application=application, attached=attachment, elsewhere=elsewhere
    )
