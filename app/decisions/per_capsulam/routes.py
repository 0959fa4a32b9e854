"""Pages of questions per capsulam: preparing one, answering it; tasks and panels."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, abort, flash, render_template, url_for
from sqlalchemy.orm import Session

from app.association.accounts import domain
from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation_queries
from app.association.register.domain import CasePanel
from app.decisions.delegated.services import case_choices
from app.decisions.per_capsulam import forms, policies, queries, services
from app.decisions.per_capsulam.domain import (
    FORM_WORDS,
    MATTER_WORDS,
    SENTENCES,
    STATE_WORDS,
    PcState,
    votes_words,
)
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.documents.sealing import queries as sealing
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_reasons
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.database import audit_log, db, editing
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_stored,
    flash_and_redirect,
    redirect_to,
)
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.sentences import describe_vacant_seats

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.sealing.models import PdfExport

pages = Blueprint("per_capsulam", __name__, url_prefix="/per-capsulam")

ONE = "/<int:decision_id>"


@pages.get(f"{ONE}/handlingar/<int:paper_id>")
@requires(policies.READ_PER_CAPSULAM)
def paper(decision_id: int, paper_id: int) -> ViewResponse:
    """Download one paper of a question."""
    found = queries.decision(db.session(), decision_id)
    authorize(policies.READ_PER_CAPSULAM, found)
    return download_stored(queries.paper(found, paper_id).file_version)


@pages.get(ONE)
@requires(policies.FOLLOW_PER_CAPSULAM)
def decision(decision_id: int) -> ViewResponse:
    """Show a question: what is asked, the papers, who has answered and how it ended.

    E-mails link here, also for a voter whose seat has since ended.
    """
    session, actor = db.session(), require_actor()
    found = queries.decision(session, decision_id)
    own = {voter.id for voter in found.voters if voter.person_id == actor.person_id}
    if own and not actor.may(policies.READ_PER_CAPSULAM, found):
        return _left(found, own)
    authorize(policies.READ_PER_CAPSULAM, found)
    answered = {one.voter_id: one for one in found.answers}
    waits = found.state is PcState.ASKED
    places = queries.places(session, found) if waits else None
    holding = {voter.id for voter in (places.seated if places else found.holders)}
    file_id = found.file_version_id
    return render_template(
        "decisions/per_capsulam/decision.html",
        found=found,
        state=STATE_WORDS[found.state],
        answered=answered,
        may_answer=actor.may(policies.ANSWER_PER_CAPSULAM, found)
        and not own & holding & answered.keys(),
        may_prepare=actor.may(policies.PREPARE_PER_CAPSULAM),
        places=places,
        lacks={seat.id: queries.lacks(session, seat) for seat, _ in places.new} if places else {},
        holding=holding,
        # Nobody is led by the others: answers show when one has answered, or when it is over.
        show_answers=not waits or bool(own & answered.keys()),
        form_words=FORM_WORDS,
        matter_words=MATTER_WORDS,
        shown_by=domain.describe_assurance,
        votes=votes_words(queries.answers_of(found)) if found.number else "",
        export=sealing.find_export(session, file_id, sealed=True) if file_id else None,
        entries=audit_log.list_entries(session, found),
        lacking=_lacking(session, found),
    )


def _lacking(session: Session, found: PerCapsulamDecision) -> list[str]:
    """Return in words what stops a draft from being sent."""
    if found.state is not PcState.DRAFT:
        return []
    reasons = services.lacking(session, found)
    return format_reasons(DomainError("transition.blocked", reasons=reasons))


def _left(found: PerCapsulamDecision, own: set[int]) -> ViewResponse:
    """Show a voter whose seat has ended what that means for their answer."""
    return render_template(
        "decisions/per_capsulam/left.html",
        found=found,
        state=STATE_WORDS[found.state],
        answer=next((one for one in reversed(found.answers) if one.voter_id in own), None),
        counted=any(one.voter_id in own for one in found.counted),
        successor=next((voter for voter in found.voters if voter.replaces_id in own), None),
    )


@pages.get(f"{ONE}/beslut.docx")
@requires(policies.READ_PER_CAPSULAM)
def decision_file(decision_id: int) -> ViewResponse:
    """Download the decision's Word document, exactly as it was registered."""
    found = queries.decision(db.session(), decision_id)
    authorize(policies.READ_PER_CAPSULAM, found)
    file = found.file_version
    if file is None:
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    return download_stored(file)


@pages.route(f"{ONE}/svara", methods=GET_POST)
@requires(policies.FOLLOW_PER_CAPSULAM)
def answer(decision_id: int) -> ViewResponse:
    """Answer, about the form and about the matter, after strong login."""
    session, actor = db.session(), require_actor()
    found = queries.decision(session, decision_id)
    own = {voter.id for voter in found.voters if voter.person_id == actor.person_id}
    if own and not actor.may(policies.ANSWER_PER_CAPSULAM, found):
        why = "not_yours" if found.state is PcState.ASKED else "not_asked"
        if any(one.voter_id in own for one in found.counted):
            why = "answered"
        flash(SENTENCES[f"per_capsulam.{why}"], "info")
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    authorize(policies.ANSWER_PER_CAPSULAM, found)
    form = forms.AnswerForm()
    if form.run_on_submit(services.answer, decision_id=decision_id):
        return flash_and_redirect(
            "Ditt svar är sparat.", "per_capsulam.decision", decision_id=decision_id
        )
    return form.render(
        "decisions/per_capsulam/answer.html",
        found=found,
        has=accounts.load_second_factors(session, actor.user_id),
    )


@pages.route(f"{ONE}/platser/<int:voter_id>", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def call_in(decision_id: int, voter_id: int) -> ViewResponse:
    """Choose the substitute who answers for a regular whose seat has ended."""
    session = db.session()
    found = queries.decision(session, decision_id)
    places = queries.places(session, found)
    before = next((voter for voter in places.vacant if voter.id == voter_id), None)
    if found.state is not PcState.ASKED or before is None:
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    form = forms.CallInForm()
    form.offer(places.substitutes, member=before.member)
    if form.run_on_submit(services.call_in, decision_id=decision_id, voter_id=voter_id):
        told = "Ersättaren får frågan nu."
        return flash_and_redirect(told, "per_capsulam.decision", decision_id=decision_id)
    return form.render("decisions/per_capsulam/call_in.html", found=found, before=before)


@pages.get("")
@requires(policies.READ_PER_CAPSULAM)
def index() -> ViewResponse:
    """List every question, with what is uncertain about the form (rule PC)."""
    session, actor = db.session(), require_actor()
    may_prepare = actor.may(policies.PREPARE_PER_CAPSULAM)
    return render_template(
        "decisions/per_capsulam/index.html",
        decisions=queries.decisions(session, drafts=may_prepare),
        states=STATE_WORDS,
        turned_on=organisation_queries.get_charter(session).per_capsulam,
        may_prepare=may_prepare,
    )


@pages.route("/ny", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def new() -> ViewResponse:
    """Warn that the form is legally uncertain, and create a draft question."""
    if not organisation_queries.get_charter(db.session()).per_capsulam:
        return redirect_to("per_capsulam.index")
    form = forms.QuestionForm()
    form.prevent_double_submit = True
    if _sent(form) and (
        made := form.run_for_result(services.prepare, actor=require_actor(), facts=form.to_facts())
    ):
        return redirect_to("per_capsulam.papers", decision_id=made.id)
    return form.render("decisions/per_capsulam/question.html", found=None)


def _sent(form: forms.QuestionForm) -> bool:
    """Fill the case choices; return True for a valid submit, False for a row edit."""
    form.case_id.choices = case_choices(db.session())
    return form.edit_rows_or_validate()


def _draft(decision_id: int) -> PerCapsulamDecision:
    """Return a draft question; abort with a redirect to its page if it is not a draft."""
    found = queries.decision(db.session(), decision_id)
    if found.state is not PcState.DRAFT:
        abort(redirect_to("per_capsulam.decision", decision_id=decision_id))
    return found


@pages.route(f"{ONE}/andra", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def edit(decision_id: int) -> ViewResponse:
    """Change a draft."""
    found = _draft(decision_id)
    form = forms.QuestionForm.from_question(found)
    if _sent(form) and form.run_service(
        services.edit, actor=require_actor(), decision_id=decision_id, facts=form.to_facts()
    ):
        return flash_and_redirect(
            "Frågan är sparad.", "per_capsulam.decision", decision_id=decision_id
        )
    return form.render("decisions/per_capsulam/question.html", found=found)


@pages.route(f"{ONE}/handlingar", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def papers(decision_id: int) -> ViewResponse:
    """Add the papers of a draft."""
    found = _draft(decision_id)
    form = forms.PapersForm()
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            for file in form.file.data:
                services.add_paper(
                    session,
                    actor=require_actor(),
                    decision_id=decision_id,
                    filename=file.filename or "",
                    content=file.read(),
                    title=(form.title.data or "") if len(form.file.data) == 1 else "",
                )
        if not form.summary_errors:
            told = "Handlingarna är tillagda."
            return flash_and_redirect(told, "per_capsulam.papers", decision_id=decision_id)
    return form.render("decisions/per_capsulam/papers.html", found=found)


@pages.post(f"{ONE}/handlingar/<int:paper_id>/ta-bort")
@requires(policies.PREPARE_PER_CAPSULAM)
def remove_paper(decision_id: int, paper_id: int) -> ViewResponse:
    """Take a paper from a draft."""
    with db.transaction() as session:
        services.remove_paper(
            session, actor=require_actor(), decision_id=decision_id, paper_id=paper_id
        )
    return redirect_to("per_capsulam.papers", decision_id=decision_id)


@pages.route(f"{ONE}/skicka", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def send(decision_id: int) -> ViewResponse:
    """Show who will be asked, and send the question."""
    found = _draft(decision_id)
    form = forms.SendForm(
        version=editing.content_version([found.version_id, [one.id for one in found.papers]])
    )
    if form.is_stale():
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    voters = queries.regulars(db.session(), found.body_id)
    if form.validate_on_submit() and form.run_service(
        services.send,
        actor=require_actor(),
        decision_id=decision_id,
        **form.service_kwargs_except("version"),
    ):
        told = f"Frågan skickas nu till {len(voters)} ledamöter."
        return flash_and_redirect(told, "per_capsulam.decision", decision_id=decision_id)
    vacant = organisation_queries.get_charter(db.session()).board_seats - len(voters)
    empty = describe_vacant_seats(vacant) if vacant > 0 else ""
    return form.render("decisions/per_capsulam/send.html", found=found, voters=voters, empty=empty)


@pages.route(f"{ONE}/aterta", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def withdraw(decision_id: int) -> ViewResponse:
    """Ask for a reason and withdraw the question."""
    found = queries.decision(db.session(), decision_id)
    if found.state not in {PcState.DRAFT, PcState.ASKED}:
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    form = forms.WithdrawForm()
    if form.run_on_submit(services.withdraw, decision_id=decision_id):
        return flash_and_redirect(
            "Frågan är återtagen.", "per_capsulam.decision", decision_id=decision_id
        )
    return form.render("decisions/per_capsulam/withdraw.html", found=found)


def answer_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the questions the actor must answer, and what the office must follow up."""
    found = []
    if actor.may(policies.ANSWER_PER_CAPSULAM):
        found += [
            Task(
                text=f"Svara på frågan per capsulam, {one.heading}",
                href=url_for("per_capsulam.answer", decision_id=one.id),
                due=one.deadline,
                rule="sista dag att svara",
                mine=True,
            )
            for one in _unanswered(session, actor)
        ]
    if actor.may(policies.PREPARE_PER_CAPSULAM):
        for one in queries.unfinished(session):
            found += _missing(session, one) if one.state is PcState.ASKED else [_notify(one)]
    return found


def _unanswered(session: Session, actor: Actor) -> list[PerCapsulamDecision]:
    """Return the questions that wait for this person, who still answers for a place."""
    asked = queries.unanswered_by(session, actor.person_id)
    return [one for one in asked if actor.may(policies.ANSWER_PER_CAPSULAM, one)]


def _notify(one: PerCapsulamDecision) -> Task:
    return Task(
        text=f"Anmäl {one.label}, {one.heading}",
        href=url_for("per_capsulam.decision", decision_id=one.id),
        rule="anmäls vid nästa sammanträde",
    )


def _missing(session: Session, one: PerCapsulamDecision) -> list[Task]:
    """Return a task for the office if a place is vacant or its holder cannot answer."""
    places = queries.places(session, one)
    names = [voter.name for voter in places.vacant]
    lacking = [seat.name for seat, _ in places.new if queries.lacks(session, seat)]
    if names:
        text = f"Utse vem som svarar i stället för {join_words(names)}"
    elif lacking:
        text = f"Se till att {join_words(lacking)} kan svara"
    else:
        return []
    return [
        Task(
            text=f"{text} på frågan per capsulam, {one.heading}",
            href=url_for("per_capsulam.decision", decision_id=one.id),
            due=one.deadline,
            rule="sista dag att svara",
        )
    ]


def decisions_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Return the questions per capsulam in a case, for the case's page."""
    if not actor.may(policies.READ_PER_CAPSULAM):
        return CasePanel()
    links = tuple(
        PanelLink(
            text=one.label,
            href=url_for("per_capsulam.decision", decision_id=one.id),
            note=f"{one.heading}, {ui.full_date(one.decided_on or one.deadline)}",
        )
        for one in queries.of_case(session, case.id)
    )
    return CasePanel("Per capsulam", links)


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Say whether somebody may read the sealed PDF of a decision."""
    found = queries.of_file(session, export.source_id)
    return found is not None and policies.READ_PER_CAPSULAM.allows(actor, found)
