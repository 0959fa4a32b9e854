"""Serves an agreement (överenskommelse) as a PDF once it has been offered, so that the parties can print and sign."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents.sealing import services as sealing
from app.funding.agreements import queries
from app.funding.agreements.domain.states import AgreementState
from app.funding.applications import routes
from app.funding.applications.domain.access import Access
from app.funding.applications.policies import READ_APPLICATION
from app.funding.applications.queries import get_application, load_access
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.web import ViewResponse, redirect_to

if TYPE_CHECKING:
    from app.documents.sealing.models import PdfExport
    from app.funding.applications.models import Application


@routes.application_view(f"{routes.ONE}/overenskommelse/pdf", READ_APPLICATION, routes.POST)
def agreement_pdf(application: Application, _: Access) -> ViewResponse:
    """Order the PDF, unless it is made already, and show it."""
    agreement = db.or_404(queries.find_agreement(db.session(), application.id))
    if agreement.state is AgreementState.DRAFT:
        raise NotFound
    with db.transaction() as session:
        export = sealing.request_pdf(session, source=db.or_404(agreement.file_version), sealed=False, is_awaited=True)
    return redirect_to("sealing.pdf", export_id=export.id)


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Answer the sealing hook: readers of the application may read the PDF of its offered or signed agreement."""
    application_id = queries.find_application_id_by_file(session, export.source_id)
    if application_id is None:
        return False
    return READ_APPLICATION.allows(actor, load_access(session, get_application(session, application_id)))
