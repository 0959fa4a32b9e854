"""A page for one setting: the administrative court (förvaltningsrätt) that receives appeals.

Pages that need the court link here while it is missing. Once it is set, it is changed under Inställningar.
"""

from dataclasses import replace

from flask import flash, request, url_for

from app.association.accounts.routes.login_pages import redirect_within_site
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.routes import pages
from app.association.organisation.services import association
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, LongTextField
from app.kernel.http.ui import setting_url
from app.kernel.http.web import GET_POST, ViewResponse, sanitize_redirect_url


class CourtForm(Form):
    appeal_court = LongTextField(
        "Förvaltningsrätt",
        "Ange förvaltningsrättens namn och postadress.",
        plain="address",
        limit=300,
        description="Namn och postadress, en rad för varje del.",
    )


@pages.route("/forbundet/forvaltningsratt", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def court() -> ViewResponse:
    """Save a court that is missing, and return to the page that asked for it."""
    charter = settings_queries.get_charter(db.session())
    back = sanitize_redirect_url(request.args.get("next") or url_for("association.index"))
    form = CourtForm()
    if charter.appeal_court and not form.is_submitted():  # it is already set, so lead on to Inställningar
        return redirect_within_site(setting_url("appeal_court", back))
    # Another user may have saved a court since the form was opened. It must not be overwritten unseen.
    if charter.appeal_court and charter.appeal_court != form.appeal_court.data:
        form.general_errors.append("Någon har redan angett förvaltningsrätten. Den ändras under Inställningar.")
    elif form.validate_on_submit():
        changed = replace(charter, appeal_court=form.appeal_court.data or "")
        if form.run_service(association.change_settings, actor=require_actor(), charter=changed):
            flash("Förvaltningsrätten är sparad.", "success")
            return redirect_within_site(back)
    return form.render("association/organisation/court.html", back=back)
