"""The applications and the forms for opinions behind a member's personal link."""

from http import HTTPStatus

from flask import Blueprint, flash, make_response, redirect, render_template, request, url_for

from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import OpinionState
from app.funding.applications.models import Opinion, Preparation
from app.funding.applications.routes import send_attachment
from app.funding.preparation.forms import SendOpinionForm
from app.funding.preparation.routes import application_page
from app.funding.preparation.routes.application_page import OpinionTask, Stop
from app.funding.preparation.services.opinions import member_opinions, personal_links
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.web import GET_POST, ViewResponse

pages = Blueprint("opinion_link", __name__, url_prefix=f"{personal_links.PATH}/<token>")


class _RefusedLinkError(Exception):
    """The link is refused. With a ``login_url`` it is valid, but the case is confidential."""

    def __init__(self, login_url: str = "") -> None:
        super().__init__()
        self.login_url = login_url


@pages.errorhandler(_RefusedLinkError)
def _show_refusal(error: _RefusedLinkError) -> ViewResponse:
    token = (request.view_args or {})["token"]
    page = render_template(
        "funding/preparation/link_refused.html",
        login_url=error.login_url,
        typed=request.form.get("text", ""),
        drafts=personal_links.describe_drafts(token, personal_links.resolve_link(db.session(), token)),
    )
    return page, HTTPStatus.GONE


def _require_valid_link(token: str) -> personal_links.LinkAccess:
    link = personal_links.resolve_link(db.session(), token)
    if link is None:
        raise _RefusedLinkError
    return link


def _choose_round(link: personal_links.LinkAccess) -> Preparation:
    """Return the round named in the URL; refuse one that is closed or confidential.

    A link from an e-mail names none, and opens the first that waits.
    """
    rounds_by_id = {round_.id: round_ for round_ in (*link.rounds, *link.secret_rounds)}
    if "omgang" in request.args:
        round_id = request.args.get("omgang", type=int)
    else:
        waiting = (row.preparation_id for row in link.opinions if row.state is OpinionState.OPEN)
        round_id = next(waiting, next(iter(rounds_by_id)))
    if round_id not in rounds_by_id:
        raise _RefusedLinkError
    round_ = rounds_by_id[round_id]
    if round_ in link.secret_rounds:
        raise _RefusedLinkError(url_for("applications.opinion", application_id=round_.application_id))
    return round_


def _choose_opinion(own_opinions: list[Opinion]) -> Opinion:
    """Return the opinion of the member named in the URL, or else the first open one."""
    if (member_id := request.args.get("medlem", type=int)) is not None:
        return db.or_404({row.member_organisation_id: row for row in own_opinions}.get(member_id))
    return min(own_opinions, key=lambda row: row.state is not OpinionState.OPEN)


def _build_url(token: str, row: Opinion) -> str:
    return url_for(".opinion", token=token, omgang=row.preparation_id, medlem=row.member_organisation_id)


def _list_stops(token: str, link: personal_links.LinkAccess, chosen: Opinion) -> list[Stop]:
    return [
        Stop(
            name=link.get_round(row).application.title,
            organisation=row.organisation,
            href=_build_url(token, row),
            waits=row.state is OpinionState.OPEN,
            is_current=row is chosen,
        )
        for row in link.opinions
    ]


@pages.route("", methods=GET_POST)
@requires(PUBLIC)
def opinion(token: str) -> ViewResponse:
    """Show an application behind a personal link; on POST, submit the opinion and go on to the next.

    A GET changes nothing, since mail scanners follow links.
    """
    session = db.session()
    link = _require_valid_link(token)
    round_ = _choose_round(link)
    own_opinions = [row for row in link.opinions if row.preparation_id == round_.id]
    chosen = _choose_opinion(own_opinions)
    stops, action = _list_stops(token, link, chosen), _build_url(token, chosen)
    form = SendOpinionForm.for_opinion(chosen)
    if form.send(link.holder, chosen):
        name = round_.application.title
        what = f"Jävet i {name} är anmält." if form.recused else f"Yttrandet om {name} är lämnat."
        following = application_page.find_next_stop(stops)
        rest = "Här är nästa." if following else "Inget mer väntar på dig här."
        flash(f"{what} Du får ett kvitto med e-post. {rest}", "success")
        return make_response(redirect(following.href if following else action, HTTPStatus.SEE_OTHER))
    application = round_.application
    access = application_queries.load_access(session, application)
    files, withheld = personal_links.list_files(session, access)
    urls = {file: url_for(".attachment", token=token, file_id=file.id, omgang=round_.id) for file in files}
    content = application_queries.get_effective_answers(session, application.id)
    return form.render(
        "funding/preparation/by_link.html",
        link=link,
        document=application_page.build_document(session, application, content, application_page.list_file_rows(urls)),
        task=OpinionTask(round_, chosen, form, action, stops, access, link.holder.person_id, link.name_draft(chosen)),
        drafts=personal_links.describe_drafts(token, link),
        background=application_page.map_backgrounds(session, link.holder, [application])[application.id],
        completions=application_queries.list_completion_requests(session, application.id),
        has_withheld=bool(withheld),
        visible=member_opinions.can_members_see_opinions(round_, {row.member_organisation_id for row in own_opinions}),
    )


@pages.get("/bilaga/<int:file_id>")
@requires(PUBLIC)
def attachment(token: str, file_id: int) -> ViewResponse:
    """Send an attachment through a personal link, unless it is withheld."""
    application = _choose_round(_require_valid_link(token)).application
    files, _ = personal_links.list_files(db.session(), application_queries.load_access(db.session(), application))
    return send_attachment({file.id: file.file_version for file in files}.get(file_id))
