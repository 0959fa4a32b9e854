"""The page behind the link in an invitation to an application."""

from flask import Blueprint, Response, render_template, request, url_for

from app.association.accounts import queries as accounts
from app.association.accounts.routes import continue_login, start_session
from app.funding.applications.domain import PART_WORDS
from app.funding.applications.routes import see_page
from app.funding.applying.forms import NewLoginForm
from app.funding.applying.services import invitations
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse

pages = Blueprint("application_invitation", __name__, url_prefix=invitations.PATH)


@pages.after_request
def _keep_address_private(response: Response) -> Response:
    # Not "no-referrer": the CSRF check needs the origin.
    response.headers["Referrer-Policy"] = "strict-origin"
    response.headers["X-Robots-Tag"] = "noindex, nofollow"
    return response


@pages.route("/<token>", methods=GET_POST)
@requires(PUBLIC)
def answer(token: str) -> ViewResponse:
    """A GET changes nothing, since mail scanners follow links."""
    try:
        invitation = invitations.get_open_invitation(db.session(), token)
    except DomainError as error:
        return render_template("errors/_lapsed.html", reason=format_error(error)), 410
    application_id = invitation.application_id
    user, actor = accounts.user_by_email(db.session(), invitation.email), current_actor()
    has_login = user is not None and user.password_hash is not None
    is_invitee = user is not None and actor is not None and actor.user_id == user.id
    declines = request.form.get("do") == "decline"
    form = Form() if has_login or declines else NewLoginForm(obj=invitation)
    if form.validate_on_submit():
        if declines:
            form.run_service(invitations.decline, token=token)
            return render_template("funding/applying/invitation_declined.html")
        if not has_login:
            if login := form.run_for_result(
                invitations.accept_with_new_login,
                token=token,
                user_agent=request.user_agent.string,
                **form.service_kwargs_except("again"),
            ):
                start_session(login)
                target = url_for("applications.workspace", application_id=application_id)
                return continue_login(target)
        elif actor is None:
            form.add_domain_error(DomainError("invitation.other_login"))
        elif form.run_service(invitations.accept_signed_in, actor=actor, token=token):
            return see_page("applications.workspace", application_id, "Du medverkar nu i ansökan.")
    return form.render(
        "funding/applying/invitation.html",
        invitation=invitation,
        part=PART_WORDS[invitation.part],
        has_login=has_login,
        is_invitee=is_invitee,
    )
