"""The application and the form for an opinion behind a member's personal link."""

from flask import Blueprint, Response, render_template, request, url_for

from app.funding.applications import queries as application_queries
from app.funding.applications.domain import OpinionState, differences
from app.funding.applications.models import Opinion
from app.funding.preparation import queries
from app.funding.preparation.domain import can_see_opinions
from app.funding.preparation.forms import LinkOpinionForm
from app.funding.preparation.services import links, rounds
from app.funding.rulings import queries as ruling_queries
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, redirect_to

pages = Blueprint("opinion_link", __name__, url_prefix=f"{links.PATH}/<token>")

_GONE = 410


class _RefusedLinkError(Exception):
    """The link is refused. With a ``login_url`` it is valid, but the case is confidential."""

    def __init__(self, login_url: str = "") -> None:
        super().__init__()
        self.login_url = login_url


@pages.errorhandler(_RefusedLinkError)
def _show_refusal(error: _RefusedLinkError) -> ViewResponse:
    page = render_template(
        "funding/preparation/link_refused.html", login_url=error.login_url, typed=request.form.get("text", "")
    )
    return page, _GONE


@pages.after_request
def _keep_url_private(response: Response) -> Response:
    """Keep the token in the URL out of referrer headers and search engines."""
    # Not "no-referrer": the CSRF check needs the origin.
    response.headers["Referrer-Policy"] = "strict-origin"
    response.headers["X-Robots-Tag"] = "noindex, nofollow"
    return response


def _require_valid_link(token: str) -> links.LinkAccess:
    """Return a link's access; refuse an invalid link or a confidential application."""
    link = links.resolve_link(db.session(), token)
    if link is None:
        raise _RefusedLinkError
    application = link.round.application
    if queries.is_confidential(db.session(), application):
        raise _RefusedLinkError(url_for("applications.opinion", application_id=application.id))
    return link


def _choose_opinion(link: links.LinkAccess) -> Opinion:
    """Return the opinion of the member named in the URL, or else the first open one."""
    if (member_id := request.args.get("medlem", type=int)) is not None:
        return db.or_404({row.member_organisation_id: row for row in link.opinions}.get(member_id))
    return min(link.opinions, key=lambda row: row.state is not OpinionState.OPEN)


@pages.route("", methods=GET_POST)
@requires(PUBLIC)
def opinion(token: str) -> ViewResponse:
    """Show the application behind a personal link, and submit the opinion on POST.

    A GET changes nothing, since mail scanners follow links.
    """
    session, link = db.session(), _require_valid_link(token)
    chosen_opinion, application = _choose_opinion(link), link.round.application
    form = LinkOpinionForm.for_opinion(chosen_opinion)
    if form.validate_on_submit() and form.run_service(
        links.submit_opinion, holder=link.holder, opinion=chosen_opinion, **form.service_kwargs
    ):
        return redirect_to(".opinion", token=token, medlem=chosen_opinion.member_organisation_id)
    answers = application_queries.get_effective_answers(session, application.id)
    files, withheld = links.list_files(session, link.round)
    return form.render(
        "funding/preparation/opinion_by_link.html",
        token=token,
        link=link,
        chosen=chosen_opinion,
        application=application,
        answers=answers,
        sections=differences.format_answers(application.form, answers),
        comparison=ruling_queries.build_comparison(session, application),
        years=queries.list_applied_years(session, application.id),
        files=files,
        has_withheld=bool(withheld),
        visible=can_see_opinions(unbound=False, own_states=[row.state for row in link.opinions], others_open=True),
        hints=rounds.list_own_recusal_hints(
            session,
            access=application_queries.load_access(session, application),
            person_id=link.holder.person_id,
            member=chosen_opinion.organisation,
        ),
    )


@pages.get("/bilaga/<int:file_id>")
@requires(PUBLIC)
def attachment(token: str, file_id: int) -> ViewResponse:
    """Download an attachment through a personal link, unless it is withheld."""
    files, _ = links.list_files(db.session(), _require_valid_link(token).round)
    return download_stored(db.or_404({file.id: file.file_version for file in files}.get(file_id)))
