"""Pages of questions between an applicant and the office."""

from flask import flash

from app.funding.applications import domain, models, policies
from app.funding.applications.routes import ONE, opened, see_page, view
from app.funding.applying import queries
from app.funding.applying.forms.completions import AnswerForm, QuestionForm
from app.funding.applying.services import questions as services
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import format_day

_ALL = f"{ONE}/fragor"


@view(_ALL, policies.READ_QUESTIONS, GET_POST)
def questions(found: models.Application, access: domain.Access) -> ViewResponse:
    """List the questions to the office; on POST, the applicant asks a new one."""
    form = QuestionForm()
    if form.is_submitted():
        opened(found.id, policies.ASK_OFFICE)
    day = services.last_day(db.session(), found)
    if day is None:
        del form.wanted_until
    else:
        form.wanted_until.description = f"Fyll bara i om ni inte hinner till den {format_day(day)}."
    if form.saves(services.ask, found):
        told = "Frågan är skickad. Ni får svaret med e-post, och det står här."
        return see_page("applications.questions", found.id, told)
    return form.render(
        "funding/applying/questions.html",
        found=queries.questions(db.session(), found.id),
        **_around(found, access),
    )


def _around(application: models.Application, access: domain.Access) -> dict[str, object]:
    """Build the context that both pages share; of a draft the office sees only the name."""
    actor = require_actor()
    return {
        "application": application,
        "reads": actor.may(policies.READ_APPLICATION, access),
        "asks": actor.may(policies.ASK_OFFICE, access),
        "answers": actor.may(policies.ANSWER_QUESTION, access),
    }


@view(f"{_ALL}/<int:question_id>", policies.ANSWER_QUESTION, GET_POST)
def question(found: models.Application, access: domain.Access, question_id: int) -> ViewResponse:
    """Let the office answer a question, optionally extending the deadline."""
    asked = queries.question(db.session(), found.id, question_id)
    if asked.answered_at is not None:
        flash("Frågan är besvarad.", "info")
        return see_page("applications.questions", found.id)
    day = services.last_day(db.session(), found)
    form = AnswerForm(given_until=asked.wanted_until)
    if day is None:
        del form.given_until
    if form.saves(services.answer, found, question_id=question_id):
        return see_page("applications.questions", found.id, "Svaret är skickat.")
    return form.render(
        "funding/applying/question.html", asked=asked, last_day=day, **_around(found, access)
    )
