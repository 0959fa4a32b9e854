"""Pages of questions per capsulam: preparing one, answering it; tasks and panels."""

from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, abort, flash, render_template, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.domain import second_factors
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.matters import CasePanel
from app.association.register.domain.rulings import MatterRuling
from app.decisions.delegated.services import build_case_choices
from app.decisions.matters.routes import between_meetings
from app.decisions.matters.services.between_meetings import find_undecided_matter, review_ruling
from app.decisions.per_capsulam import forms, policies, queries, services
from app.decisions.per_capsulam.domain import FORM_WORDS, MATTER_WORDS, SENTENCES, STATE_WORDS, PcState, describe_votes
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.documents.sealing import queries as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_reasons
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, flash_and_redirect, redirect_to
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.attendance.attendance_sentences import describe_vacant_seats
from app.meetings.minutes.domain.decision.decision_list import ListedDecision

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.sealing.models import PdfExport

pages = Blueprint("per_capsulam", __name__, url_prefix="/per-capsulam")

QUESTION_PATH = "/<int:decision_id>"
_KIND = "per-capsulam"  # in the list of decisions


@pages.get(f"{QUESTION_PATH}/handlingar/<int:paper_id>")
@requires(policies.READ_PER_CAPSULAM)
def paper(decision_id: int, paper_id: int) -> ViewResponse:
    """Download one paper of a question."""
    question = queries.get_question(db.session(), decision_id)
    authorize(policies.READ_PER_CAPSULAM, question)
    return download_stored(queries.get_paper(question, paper_id).file_version)


@pages.get(QUESTION_PATH)
@requires(policies.FOLLOW_PER_CAPSULAM)
def decision(decision_id: int) -> ViewResponse:
    """Show a question: what is asked, the papers, who has answered and how it ended.

    E-mails link here, also for a voter whose seat has since ended.
    """
    session, actor = db.session(), require_actor()
    question = queries.get_question(session, decision_id)
    own_voter_ids = {voter.id for voter in question.voters if voter.person_id == actor.person_id}
    if own_voter_ids and not actor.may(policies.READ_PER_CAPSULAM, question):
        return _render_former_voter(question, own_voter_ids)
    authorize(policies.READ_PER_CAPSULAM, question)
    answered = {given_answer.voter_id: given_answer for given_answer in question.answers}
    is_open = question.state is PcState.ASKED
    places = queries.load_places(session, question) if is_open else None
    holder_ids = {voter.id for voter in (places.seated if places else question.holders)}
    file_id = question.file_version_id
    # Nobody is led by the others: answers show when one has answered, or when it is over.
    show_answers = not is_open or bool(own_voter_ids & answered.keys())
    # 0.1.0–0.3.0 logged what was answered.
    entries = audit_log.list_entries(session, question)
    entries = [entry for entry in entries if show_answers or entry.action != "per_capsulam.answered"]
    return render_template(
        "decisions/per_capsulam/decision.html",
        decision=question,
        state=STATE_WORDS[question.state],
        answered=answered,
        may_answer=actor.may(policies.ANSWER_PER_CAPSULAM, question)
        and not own_voter_ids & holder_ids & answered.keys(),
        may_prepare=actor.may(policies.PREPARE_PER_CAPSULAM),
        places=places,
        problems_by_seat={seat.id: queries.find_missing_prerequisite(session, seat) for seat, _ in places.new}
        if places
        else {},
        holder_ids=holder_ids,
        show_answers=show_answers,
        form_words=FORM_WORDS,
        matter_words=MATTER_WORDS,
        shown_by=second_factors.describe_assurance,
        votes=describe_votes(queries.list_counted_answers(question)) if question.number else "",
        export=sealing.find_export(session, file_id, sealed=True) if file_id else None,
        entries=entries,
        blockers=_describe_blockers(session, question),
    )


def _describe_blockers(session: Session, question: PerCapsulamDecision) -> list[str]:
    """Return in words what stops a draft from being sent."""
    if question.state is not PcState.DRAFT:
        return []
    reasons = services.list_blockers(session, question)
    return format_reasons(DomainError("transition.blocked", reasons=reasons))


def _render_former_voter(question: PerCapsulamDecision, own_voter_ids: set[int]) -> ViewResponse:
    """Show a voter whose seat has ended what that means for their answer."""
    return render_template(
        "decisions/per_capsulam/left.html",
        decision=question,
        state=STATE_WORDS[question.state],
        answer=next(
            (given_answer for given_answer in reversed(question.answers) if given_answer.voter_id in own_voter_ids),
            None,
        ),
        counted=any(given_answer.voter_id in own_voter_ids for given_answer in question.counted),
        successor=next((voter for voter in question.voters if voter.replaces_id in own_voter_ids), None),
    )


@pages.get(f"{QUESTION_PATH}/beslut.docx")
@requires(policies.READ_PER_CAPSULAM)
def decision_file(decision_id: int) -> ViewResponse:
    """Download the decision's Word document, exactly as it was registered."""
    question = queries.get_question(db.session(), decision_id)
    authorize(policies.READ_PER_CAPSULAM, question)
    file = question.file_version
    if file is None:
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    return download_stored(file)


@pages.route(f"{QUESTION_PATH}/svara", methods=GET_POST)
@requires(policies.FOLLOW_PER_CAPSULAM)
def answer(decision_id: int) -> ViewResponse:
    """Answer, about the form and about the matter, after strong login."""
    session, actor = db.session(), require_actor()
    question = queries.get_question(session, decision_id)
    own_voter_ids = {voter.id for voter in question.voters if voter.person_id == actor.person_id}
    if own_voter_ids and not actor.may(policies.ANSWER_PER_CAPSULAM, question):
        code = "not_yours" if question.state is PcState.ASKED else "not_asked"
        if any(given_answer.voter_id in own_voter_ids for given_answer in question.counted):
            code = "answered"
        flash(SENTENCES[f"per_capsulam.{code}"], "info")
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    authorize(policies.ANSWER_PER_CAPSULAM, question)
    form = forms.AnswerForm()
    if form.run_on_submit(services.record_answer, decision_id=decision_id):
        return flash_and_redirect("Ditt svar är sparat.", "per_capsulam.decision", decision_id=decision_id)
    return form.render(
        "decisions/per_capsulam/answer.html",
        decision=question,
        factors=accounts.load_second_factors(session, actor.user_id),
    )


@pages.route(f"{QUESTION_PATH}/platser/<int:voter_id>", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def call_in(decision_id: int, voter_id: int) -> ViewResponse:
    """Choose the substitute who answers for a regular whose seat has ended."""
    session = db.session()
    question = queries.get_question(session, decision_id)
    places = queries.load_places(session, question)
    departed_voter = next((voter for voter in places.vacant if voter.id == voter_id), None)
    if question.state is not PcState.ASKED or departed_voter is None:
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    form = forms.CallInForm()
    form.offer(places.substitutes, member=departed_voter.member)
    if form.run_on_submit(services.call_in_substitute, decision_id=decision_id, voter_id=voter_id):
        message = "Ersättaren får frågan nu."
        return flash_and_redirect(message, "per_capsulam.decision", decision_id=decision_id)
    return form.render("decisions/per_capsulam/call_in.html", decision=question, before=departed_voter)


@pages.get("")
@requires(policies.READ_PER_CAPSULAM)
def index() -> ViewResponse:
    """Open the list of decisions at those made per capsulam."""
    if not settings_queries.get_charter(db.session()).per_capsulam:
        flash(SENTENCES["per_capsulam.off"], "info")
    return redirect_to("minutes.latest_decisions", slag=_KIND)


def list_years(session: Session) -> set[tuple[str, int]]:
    return {(_KIND, day.year) for day in queries.list_days(session)}


def list_decisions(session: Session, actor: Actor, year: int) -> list[ListedDecision]:
    """List a year's questions, and all that are unfinished. Only the office sees drafts."""
    questions = queries.list_questions(session, drafts=actor.may(policies.PREPARE_PER_CAPSULAM))
    rows = [_build_list_row(question) for question in questions if actor.may(policies.READ_PER_CAPSULAM, question)]
    return [row for row in rows if not row.is_finished or (row.day and row.day.year == year)]


def _build_list_row(question: PerCapsulamDecision) -> ListedDecision:
    word, mark = STATE_WORDS[question.state]
    lines = [f"{len(question.counted)} av {len(question.holders)} har svarat"] if question.voters else []
    if question.number:
        lines.append(f"Anmält, {question.notified_in}" if question.notified_in else "Inte anmält")
    awaits_notification = bool(question.number and not question.notified_in)
    return ListedDecision(
        kind=_KIND,
        name=question.heading,
        href=url_for("per_capsulam.decision", decision_id=question.id),
        source=question.label,
        day=question.decided_on or question.deadline,
        status=(mark, word),
        lines=lines,
        case_number=question.case.number if question.case else "",
        case_id=question.case_id,
        is_finished=question.state not in {PcState.DRAFT, PcState.ASKED} and not awaits_notification,
    )


@pages.route("/ny", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def new() -> ViewResponse:
    """Warn that the form is legally uncertain, and create a draft question."""
    if not settings_queries.get_charter(db.session()).per_capsulam:
        return redirect_to("per_capsulam.index")
    form = between_meetings.build_form(forms.QuestionForm, {})
    form.prevent_double_submit = True
    if _is_submitted_and_valid(form) and (question := form.run_for_result(_create_from_form, form)):
        return redirect_to("per_capsulam.papers", decision_id=question.id)
    return between_meetings.render_form(form, "decisions/per_capsulam/question.html", decision=None)


def _create_from_form(session: Session, form: forms.QuestionForm) -> PerCapsulamDecision:
    return services.create_question(
        session, actor=require_actor(), facts=form.to_facts(**between_meetings.read_ruling(form))
    )


def _edit_from_form(session: Session, form: forms.QuestionForm, decision_id: int) -> None:
    facts = form.to_facts(**between_meetings.read_ruling(form))
    services.edit_question(session, actor=require_actor(), decision_id=decision_id, facts=facts)


def _is_submitted_and_valid(form: forms.QuestionForm) -> bool:
    """Fill the case choices; return True for a valid submit, False for a row edit or a next step."""
    form.case_id.choices = build_case_choices(db.session())
    return form.edit_rows_or_validate() and between_meetings.is_complete(form)


def _get_draft_or_redirect(decision_id: int) -> PerCapsulamDecision:
    """Return a draft question; abort with a redirect to its page if it is not a draft."""
    question = queries.get_question(db.session(), decision_id)
    if question.state is not PcState.DRAFT:
        abort(redirect_to("per_capsulam.decision", decision_id=decision_id))
    return question


@pages.route(f"{QUESTION_PATH}/andra", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def edit(decision_id: int) -> ViewResponse:
    """Change a draft."""
    question = _get_draft_or_redirect(decision_id)
    values, ruling = forms.QuestionForm.read_draft(question), MatterRuling.from_json(question.ruling)
    form = between_meetings.build_form(
        forms.QuestionForm, values, ruling, leaves_matter=question.leaves_matter, owner_id=question.id
    )
    if _is_submitted_and_valid(form) and form.run_service(_edit_from_form, form, decision_id):
        return flash_and_redirect("Frågan är sparad.", "per_capsulam.decision", decision_id=decision_id)
    return between_meetings.render_form(form, "decisions/per_capsulam/question.html", decision=question)


@pages.route(f"{QUESTION_PATH}/handlingar", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def papers(decision_id: int) -> ViewResponse:
    """Add the papers of a draft."""
    question = _get_draft_or_redirect(decision_id)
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
            message = "Handlingarna är tillagda."
            return flash_and_redirect(message, "per_capsulam.papers", decision_id=decision_id)
    return form.render("decisions/per_capsulam/papers.html", decision=question)


@pages.post(f"{QUESTION_PATH}/handlingar/<int:paper_id>/ta-bort")
@requires(policies.PREPARE_PER_CAPSULAM)
def remove_paper(decision_id: int, paper_id: int) -> ViewResponse:
    """Take a paper from a draft."""
    with db.transaction() as session:
        services.remove_paper(session, actor=require_actor(), decision_id=decision_id, paper_id=paper_id)
    return redirect_to("per_capsulam.papers", decision_id=decision_id)


@pages.route(f"{QUESTION_PATH}/skicka", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def send(decision_id: int) -> ViewResponse:
    """Show who will be asked, and send the question."""
    question = _get_draft_or_redirect(decision_id)
    form = forms.SendForm(
        version=edit_conflicts.content_version([question.version_id, [attached.id for attached in question.papers]])
    )
    if form.is_stale():
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    voters = queries.list_regulars(db.session(), question.body_id)
    if form.validate_on_submit() and form.run_service(
        services.send_question, actor=require_actor(), decision_id=decision_id, **form.service_kwargs_except("version")
    ):
        message = f"Frågan skickas nu till {len(voters)} ledamöter."
        return flash_and_redirect(message, "per_capsulam.decision", decision_id=decision_id)
    vacant = settings_queries.count_board_seats(db.session(), clock.today()).seats - len(voters)
    vacancy_text = describe_vacant_seats(vacant) if vacant > 0 else ""
    review = review_ruling(
        find_undecided_matter(db.session(), question.case_id), MatterRuling.from_json(question.ruling)
    )
    return form.render(
        "decisions/per_capsulam/send.html", decision=question, voters=voters, empty=vacancy_text, review=review
    )


@pages.route(f"{QUESTION_PATH}/aterta", methods=GET_POST)
@requires(policies.PREPARE_PER_CAPSULAM)
def withdraw(decision_id: int) -> ViewResponse:
    """Ask for a reason and withdraw the question."""
    question = queries.get_question(db.session(), decision_id)
    if question.state not in {PcState.DRAFT, PcState.ASKED}:
        return redirect_to("per_capsulam.decision", decision_id=decision_id)
    form = forms.WithdrawForm()
    if form.run_on_submit(services.withdraw_question, decision_id=decision_id):
        return flash_and_redirect("Frågan är återtagen.", "per_capsulam.decision", decision_id=decision_id)
    return form.render("decisions/per_capsulam/withdraw.html", decision=question)


def list_per_capsulam_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the questions the actor must answer, and what the office must follow up."""
    tasks = []
    if actor.may(policies.ANSWER_PER_CAPSULAM):
        tasks += [
            Task(
                text=f"Svara på frågan per capsulam, {question.heading}",
                href=url_for("per_capsulam.answer", decision_id=question.id),
                due=question.deadline,
                rule="sista dag att svara",
                mine=True,
            )
            for question in queries.list_unanswered_by(session, actor.person_id)
            if actor.may(policies.ANSWER_PER_CAPSULAM, question)  # she may no longer answer for the place
        ]
    if actor.may(policies.PREPARE_PER_CAPSULAM):
        for question in queries.list_unfinished(session):
            if question.state is PcState.ASKED:
                tasks += _list_missing_voter_tasks(session, question)
            else:
                href = url_for("per_capsulam.decision", decision_id=question.id)
                tasks.append(Task(f"Anmäl {question.label}, {question.heading}", href, rule="nästa sammanträde"))
    return tasks


def _list_missing_voter_tasks(session: Session, question: PerCapsulamDecision) -> list[Task]:
    """Return a task for the office if a place is vacant or its holder cannot answer."""
    places = queries.load_places(session, question)
    names = [voter.name for voter in places.vacant]
    lacking = [seat.name for seat, _ in places.new if queries.find_missing_prerequisite(session, seat)]
    if names:
        text = f"Utse vem som svarar i stället för {join_words(names)}"
    elif lacking:
        text = f"Se till att {join_words(lacking)} kan svara"
    else:
        return []
    return [
        Task(
            text=f"{text} på frågan per capsulam, {question.heading}",
            href=url_for("per_capsulam.decision", decision_id=question.id),
            due=question.deadline,
            rule="sista dag att svara",
        )
    ]


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Return the questions per capsulam in a case, for the case's page."""
    if not actor.may(policies.READ_PER_CAPSULAM):
        return CasePanel()
    links = tuple(
        PanelLink(
            text=question.label,
            href=url_for("per_capsulam.decision", decision_id=question.id),
            note=f"{question.heading}, {ui.iso_date(question.decided_on or question.deadline)}",
        )
        for question in queries.list_for_case(session, case.id)
    )
    return CasePanel("Per capsulam", links)


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Say whether somebody may read the sealed PDF of a decision."""
    question = queries.find_by_file_version(session, export.source_id)
    return question is not None and policies.READ_PER_CAPSULAM.allows(actor, question)
