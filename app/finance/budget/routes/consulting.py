"""Pages of medlemssamråd: the office's, and the one that a member's link opens."""

from collections.abc import Callable
from datetime import timedelta

from flask import Blueprint, render_template, request

from app.documents.files.domain import DOCX
from app.finance.budget import documents, forms, queries, routes
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET
from app.finance.budget.domain.consulting import STANCE_WORDS, summary
from app.finance.budget.models import Consultation, MemberView
from app.finance.budget.services import consulting
from app.funding.figures.domain.secrecy import mask_names
from app.funding.figures.services import render_word
from app.funding.initiatives.queries import list_secret_names
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log, db, editing
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download,
    download_stored,
    flash_and_redirect,
    redirect_to,
)

pages = Blueprint("consultation", __name__, url_prefix="/samrad")
_MEMBER = "/<int:year>/medlemmar/<int:member_id>"
_TO_ANSWER = timedelta(days=21)


def _found(year: int) -> Consultation:
    return db.or_404(queries.consultation(db.session(), queries.known_year(year)))


@pages.get("/<int:year>")
@requires(SEE_BUDGET)
def year(year: int) -> ViewResponse:
    """Show the members' answers, or the form for sending the proposal if it is not sent."""
    session = db.session()
    found = queries.consultation(session, queries.known_year(year))
    if found is None:
        return _send_page(year, _send_form(year))
    return render_template(
        "finance/budget/consultation.html",
        year=year,
        found=found,
        summary=summary([one.answer for one in found.views]),
        words=STANCE_WORDS,
        changed=queries.since_consulted(session, found),
        decided=queries.adopted(session, year),
        day=clock.today(),
        handles=require_actor().may(HANDLE_BUDGET),
        events=audit_log.list_entries(session, found),
    )


def _send_form(year: int) -> forms.SendOutForm:
    session = db.session()
    members, emails = queries.members(session, year), queries.addresses(session)
    draft = queries.open_version(session, year)
    budget = draft and (draft.id, db.or_404(queries.budget_year(session, year)).version_id)
    version = editing.content_version((budget, consulting.whole_plan(session, year)))
    return forms.send_out_form(members, emails, due_on=clock.today() + _TO_ANSWER, version=version)


def _send_page(year: int, form: forms.SendOutForm) -> ViewResponse:
    return form.render(
        "finance/budget/send_out.html",
        year=year,
        has_plan=consulting.whole_plan(db.session(), year) is not None,
        draft=queries.open_version(db.session(), year),
        members=form.members,
        handles=require_actor().may(HANDLE_BUDGET),
    )


@pages.post("/<int:year>")
@requires(HANDLE_BUDGET)
def send_out(year: int) -> ViewResponse:
    """Send the budget proposal to the members for consultation."""
    form = _send_form(queries.known_year(year))
    if form.run_on_submit(consulting.send_out, year=year):
        mailed = (
            f"{sum(map(bool, form.service_kwargs['emails'].values()))} "
            f"av {len(form.members)} medlemmar"
        )
        return flash_and_redirect(
            f"Förslaget är diariefört och skickas med e-post till {mailed}.", ".year", year=year
        )
    return _send_page(year, form)


_ACTS: dict[str, tuple[str, Callable[..., None]]] = {
    "avsluta": ("Samrådet är avslutat, och svaren är samlade i en bilaga.", consulting.close),
    "oppna": ("Samrådet är öppet igen.", consulting.reopen),
    "ta-tillbaka": ("Samrådet är återkallat, och länkarna gäller inte.", consulting.call_off),
}


@pages.post("/<int:year>/andra")
@requires(HANDLE_BUDGET)
def act(year: int) -> ViewResponse:
    """Close, reopen or cancel the samråd, depending on the button pressed."""
    done, service = db.or_404(_ACTS.get(request.form.get("do", "")))
    routes.press(done, service, versioned=False, found=_found(year))
    return redirect_to(".year", year=year)


@pages.get("/<int:year>/forslag.docx")
@requires(SEE_BUDGET)
def proposal(year: int) -> ViewResponse:
    """Download the budget proposal as it was sent to the members."""
    return download_stored(_found(year).proposal)


@pages.get("/<int:year>/svar.docx")
@requires(SEE_BUDGET)
def annex(year: int) -> ViewResponse:
    """Download the members' answers: the registered annex if closed, else the current ones."""
    found = _found(year)
    if found.closed_on and found.annex:
        return download_stored(found.annex)
    paper = documents.views_paper(db.session(), year)
    return download(
        render_word(db.session(), paper), filename=f"{paper.title}.docx", media_type=DOCX
    )


def _answers(form: forms.AnswerForm, view: MemberView, actor: Actor | None) -> bool:
    """Save a submitted answer, and return whether it was saved.

    The form gets the current version, so that it can be resubmitted after a conflict.
    """
    kept = form.validate_on_submit() and form.run_service(
        consulting.answer, actor=actor, view=view, version=form.expected_version, said=form.answer
    )
    form.version.data = view.version_id
    return kept


@pages.route(_MEMBER, methods=GET_POST)
@requires(HANDLE_BUDGET)
def type_answer(year: int, member_id: int) -> ViewResponse:
    """Enter a member's answer that came by post or at a meeting."""
    view = queries.view(_found(year), member_id)
    form = forms.TypedAnswerForm(
        obj=view.answer, version=view.version_id, answered_on=clock.today()
    )
    if _answers(form, view, require_actor()):
        return flash_and_redirect(
            f"Svaret från {view.member.name} är registrerat.", ".year", year=year
        )
    return form.render("finance/budget/type_answer.html", year=year, view=view)


@pages.route(f"{_MEMBER}/lank", methods=GET_POST)
@requires(HANDLE_BUDGET)
def send_again(year: int, member_id: int) -> ViewResponse:
    """E-mail one member a new answer link."""
    view = queries.view(_found(year), member_id)
    form = forms.AddressForm(email=view.email, version=view.version_id)
    if form.run_on_submit(consulting.send_again, view=view):
        return flash_and_redirect(
            f"En ny länk skickas med e-post till {view.member.name}.", ".year", year=year
        )
    form.version.data = view.version_id
    return form.render("finance/budget/send_again.html", year=year, view=view)


@pages.route("/svar/<token>", methods=GET_POST)
@requires(PUBLIC)
def by_link(token: str) -> ViewResponse:
    """Let a member read the proposal and answer, without a login."""
    view = queries.view_by_link(db.session(), token)
    form = forms.AnswerForm(obj=view.answer, version=view.version_id)
    if _answers(form, view, None):
        return flash_and_redirect(
            "Tack, svaret har kommit fram till förbundet.", ".by_link", token=token
        )
    plan = queries.consulted_plan(db.session(), view.consultation)
    proposal = mask_names(plan.table, list_secret_names(db.session()))
    return form.render(
        "finance/budget/answer.html",
        view=view,
        has_expired=consulting.has_link_expired(view.consultation),
        proposal=proposal,
        token=token,
        words=STANCE_WORDS,
    )


@pages.get("/svar/<token>/forslag.docx")
@requires(PUBLIC)
def proposal_by_link(token: str) -> ViewResponse:
    """Download the budget proposal through a member's link, without a login."""
    return download_stored(queries.view_by_link(db.session(), token).consultation.proposal)
