"""Pages of medlemssamråd: the office's, and the one that a member's link opens."""

from collections.abc import Callable
from datetime import timedelta

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import map_member_addresses
from app.documents.files.domain import DOCX
from app.documents.files.services import name_as_draft
from app.documents.secrecy.queries import list_secret_files
from app.finance.budget import documents, forms, queries, routes
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET
from app.finance.budget.domain.consultation import STANCE_LABELS, summarize_answers
from app.finance.budget.models import Consultation, MemberView
from app.finance.budget.services import consultation as consultation_services
from app.funding.figures.domain.secrecy import mask_names
from app.funding.figures.services import render_word
from app.funding.figures.services.contents_pages import measures_pages
from app.funding.initiatives.queries.names import list_secret_names
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download, download_stored, flash_and_redirect, redirect_to
from app.kernel.mail.outbox import OutboxMessage

pages = Blueprint("consultation", __name__, url_prefix="/samrad")
_MEMBER = "/<int:year>/medlemmar/<int:member_id>"
_DEFAULT_ANSWER_PERIOD = timedelta(days=21)


def _get_consultation_or_404(year: int) -> Consultation:
    return db.or_404(queries.find_consultation(db.session(), queries.require_budget_year(year)))


@pages.get("/<int:year>")
@requires(SEE_BUDGET)
def year(year: int) -> ViewResponse:
    """Show the members' answers, or the form for sending the proposal if it is not sent."""
    session = db.session()
    consultation = queries.find_consultation(session, queries.require_budget_year(year))
    if consultation is None:
        return _render_send_page(year, _build_send_form(year))
    return render_template(
        "finance/budget/consultation.html",
        year=year,
        consultation=consultation,
        summary=summarize_answers([view.answer for view in consultation.views]),
        changed=queries.describe_changes_since_consultation(session, consultation),
        decided=queries.find_adopted_version(session, year),
        day=clock.today(),
        may_manage=require_actor().may(HANDLE_BUDGET),
        events=audit_log.list_entries(session, consultation),
    )


def _build_send_form(year: int) -> forms.SendOutForm:
    session = db.session()
    members, emails = queries.list_members(session, year), map_member_addresses(session)
    draft = queries.find_open_version(session, year)
    budget_version = draft and (draft.id, db.or_404(queries.find_budget_year(session, year)).version_id)
    version = edit_conflicts.content_version((budget_version, consultation_services.plan_papers(session, year)))
    return forms.build_send_out_form(members, emails, due_on=clock.today() + _DEFAULT_ANSWER_PERIOD, version=version)


def _render_send_page(year: int, form: forms.SendOutForm) -> ViewResponse:
    return form.render(
        "finance/budget/send_out.html",
        year=year,
        has_plan=consultation_services.plan_papers(db.session(), year) is not None,
        draft=queries.find_open_version(db.session(), year),
        members=form.members,
        may_manage=require_actor().may(HANDLE_BUDGET),
    )


@pages.post("/<int:year>")
@requires(HANDLE_BUDGET)
@measures_pages
def send_out(year: int) -> ViewResponse:
    """Send the budget proposal to the members for consultation."""
    form = _build_send_form(queries.require_budget_year(year))
    if form.run_on_submit(consultation_services.send_proposal, year=year):
        recipients_text = f"{sum(map(bool, form.service_kwargs['emails'].values()))} av {len(form.members)} medlemmar"
        return flash_and_redirect(
            f"Förslaget är diariefört och skickas med e-post till {recipients_text}.", ".year", year=year
        )
    return _render_send_page(year, form)


_BUTTON_ACTIONS: dict[str, tuple[str, Callable[..., None]]] = {
    "avsluta": ("Samrådet är avslutat, och svaren är samlade i en bilaga.", consultation_services.close_consultation),
    "oppna": ("Samrådet är öppet igen.", consultation_services.reopen_consultation),
    "ta-tillbaka": ("Samrådet är återkallat, och länkarna gäller inte.", consultation_services.cancel_consultation),
}


@pages.post("/<int:year>/andra")
@requires(HANDLE_BUDGET)
def act(year: int) -> ViewResponse:
    """Close, reopen or cancel the samråd, depending on the button pressed."""
    success_message, service = db.or_404(_BUTTON_ACTIONS.get(request.form.get("do", "")))
    routes.run_button_action(success_message, service, versioned=False, consultation=_get_consultation_or_404(year))
    return redirect_to(".year", year=year)


@pages.get("/<int:year>/forslag.docx")
@requires(SEE_BUDGET)
def proposal(year: int) -> ViewResponse:
    """Download the budget proposal as it was sent to the members."""
    return download_stored(_get_consultation_or_404(year).proposal)


@pages.get("/<int:year>/svar.docx")
@requires(SEE_BUDGET)
def annex(year: int) -> ViewResponse:
    """Download the members' answers: the registered annex if closed, else the current ones."""
    consultation = _get_consultation_or_404(year)
    if consultation.closed_on and consultation.annex:
        return download_stored(consultation.annex)
    document = documents.build_member_views_document(db.session(), year)
    filename = name_as_draft(f"{document.title}.docx")
    return download(render_word(db.session(), document), filename=filename, media_type=DOCX)


def _save_answer(form: forms.AnswerForm, view: MemberView, actor: Actor | None) -> bool:
    """Save a submitted answer, and return whether it was saved.

    The form gets the current version, so that it can be resubmitted after a conflict.
    """
    is_saved = form.validate_on_submit() and form.run_service(
        consultation_services.save_answer, actor=actor, view=view, version=form.expected_version, answer=form.answer
    )
    form.version.data = view.version_id
    return is_saved


@pages.route(_MEMBER, methods=GET_POST)
@requires(HANDLE_BUDGET)
def type_answer(year: int, member_id: int) -> ViewResponse:
    """Enter a member's answer that came by post or at a meeting."""
    view = queries.get_member_view(_get_consultation_or_404(year), member_id)
    form = forms.TypedAnswerForm(obj=view.answer, version=view.version_id, owner_id=view.id, answered_on=clock.today())
    if _save_answer(form, view, require_actor()):
        return flash_and_redirect(f"Svaret från {view.member.name} är registrerat.", ".year", year=year)
    return form.render("finance/budget/type_answer.html", year=year, view=view)


@pages.route(f"{_MEMBER}/lank", methods=GET_POST)
@requires(HANDLE_BUDGET)
def send_again(year: int, member_id: int) -> ViewResponse:
    """E-mail one member a new answer link."""
    view = queries.get_member_view(_get_consultation_or_404(year), member_id)
    form = forms.AddressForm(email=map_member_addresses(db.session())[member_id] or view.email, version=view.version_id)
    if form.run_on_submit(consultation_services.resend_link, view=view):
        return flash_and_redirect(f"En ny länk skickas med e-post till {view.member.name}.", ".year", year=year)
    form.version.data = view.version_id
    return form.render("finance/budget/send_again.html", year=year, view=view)


@pages.route("/svar/<token>", methods=GET_POST)
@requires(PUBLIC)
def by_link(token: str) -> ViewResponse:
    """Let a member read the proposal and answer, without a login."""
    view = queries.get_member_view_by_token(db.session(), token)
    form = forms.AnswerForm(obj=view.answer, version=view.version_id, owner_id=view.id)
    if _save_answer(form, view, None):
        return flash_and_redirect("Tack, svaret har kommit fram till förbundet.", ".by_link", token=token)
    plan = queries.load_consulted_plan(db.session(), view.consultation)
    proposal = mask_names(plan.table, list_secret_names(db.session()))
    return form.render(
        "finance/budget/answer.html",
        view=view,
        has_expired=consultation_services.has_link_expired(view.consultation),
        proposal=proposal,
        is_file_secret=bool(list_secret_files(db.session(), [view.consultation.proposal.sha256])),
        token=token,
        words=STANCE_LABELS,
    )


@pages.get("/svar/<token>/forslag.docx")
@requires(PUBLIC)
def proposal_by_link(token: str) -> ViewResponse:
    """Download the budget proposal through a member's link, without a login."""
    proposal = queries.get_member_view_by_token(db.session(), token).consultation.proposal
    if list_secret_files(db.session(), [proposal.sha256]):
        raise NotFound
    return download_stored(proposal)


def find_address_page_url(session: Session, message: OutboxMessage) -> str | None:
    """Subscribes to ``addressed_at``."""
    view = queries.find_addressed_view(session, message)
    return url_for("consultation.send_again", year=view.consultation.year, member_id=view.member_id) if view else None
