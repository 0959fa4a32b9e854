"""Pages of questions between an applicant and the office."""

from flask import flash

from app.funding.applications import models, policies
from app.funding.applications.domain.access import Access
from app.funding.applications.routes import ONE, application_view, get_application_or_404, redirect_to_page
from app.funding.applying import queries
from app.funding.applying.forms.completions import AnswerForm, QuestionForm
from app.funding.applying.services import questions as services
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import format_day

_ALL = f"{ONE}/fragor"


@application_view(_ALL, policies.READ_QUESTIONS, GET_POST)
def questions(application: models.Application, access: Access) -> ViewResponse:
    """List the questions to the office; on POST, the applicant asks a new one."""
    form = QuestionForm()
    if form.is_submitted():
        get_application_or_404(application.id, policies.ASK_OFFICE)
    deadline = services.find_current_deadline(db.session(), application)
    if deadline is None:
        del form.wanted_until
    else:
        form.wanted_until.description = f"Fyll bara i om ni inte hinner till den {format_day(deadline)}."
    if form.save_on_submit(services.ask_question, application):
        message = "Frågan är skickad. Ni får svaret med e-post, och det står här."
        return redirect_to_page("applications.questions", application.id, message)
    return form.render(
        "funding/applying/questions.html",
        questions=queries.list_questions(db.session(), application.id),
        **_build_page_context(application, access),
    )


def _build_page_context(application: models.Application, access: Access) -> dict[str, object]:
    """Build the context that both pages share; of a draft the office sees only the name."""
    actor = require_actor()
    return {
        "application": application,
        "reads": actor.may(policies.READ_APPLICATION, access),
        "may_ask": actor.may(policies.ASK_OFFICE, access),
        "answers": actor.may(policies.ANSWER_QUESTION, access),
    }


@application_view(f"{_ALL}/<int:question_id>", policies.ANSWER_QUESTION, GET_POST)
def question(application: models.Application, access: Access, question_id: int) -> ViewResponse:
    """Let the office answer a question, optionally extending the deadline."""
    open_question = queries.get_question(db.session(), application.id, question_id)
    if open_question.answered_at is not None:
        flash("Frågan är besvarad.", "info")
        return redirect_to_page("applications.questions", application.id)
    deadline = services.find_current_deadline(db.session(), application)
    form = AnswerForm(given_until=open_question.wanted_until)
    if deadline is None:
        del form.given_until
    if form.save_on_submit(services.answer_question, application, question_id=question_id):
        return redirect_to_page("applications.questions", application.id, "Svaret är skickat.")
    return form.render(
        "funding/applying/question.html",
        question=open_question,
        last_day=deadline,
        **_build_page_context(application, access),
    )
