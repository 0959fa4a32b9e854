"""An association that has turned the form on, on 2017-02-15, and questions to its board."""

from datetime import date

import pytest

from app.association.organisation.models import Setting
from app.decisions.per_capsulam import services
from app.decisions.per_capsulam.domain import FormAnswer, MatterAnswer
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.decisions.per_capsulam.services import QuestionFacts
from app.kernel.core import clock as kernel_clock
from tests.factories.people import PASSWORD, actor_for, create_world
from tests.support.second_factor import code_for
from tests.support.snapshots import snapshot

FACTS = {
    "heading": "Medfinansiering av föräldrakurs",
    "reason": "Kommunen behöver besked före den 1 mars.",
    "clauses": ["att bevilja 180 000 kr"],
    "deadline": date(2017, 2, 22),
    "considered": True,
}


@pytest.fixture
def world(db_session, clock):
    """An association with office, board, group and auditor; the form is on."""
    return create_world_with_the_form(db_session)


@snapshot
def create_world_with_the_form(session):
    association = create_world(session)
    session.add(Setting(name="per_capsulam", value=True, changed_at=kernel_clock.now()))
    session.flush()
    return association


@pytest.fixture
def draft(db_session, director):
    """``draft(heading="…")`` prepares a question."""

    def prepare(**values):
        facts = QuestionFacts(**(FACTS | values))
        return services.create_question(db_session, actor=director, facts=facts)

    return prepare


@pytest.fixture
def sent_question(db_session, director, draft):
    """A question that the five regulars have been sent."""
    question = draft()
    services.send_question(db_session, actor=director, decision_id=question.id, nobody_recused=True)
    return question


@pytest.fixture
def submit_answer(db_session):
    """``submit_answer(user, question)`` answers yes to both, unless ``form=`` or ``matter=``."""

    def submit(user, question, form=FormAnswer.YES, matter=MatterAnswer.YES, **values):
        credentials = {"password": PASSWORD, "code": code_for(db_session, user)} | values
        services.record_answer(
            db_session, actor=actor_for(user), decision_id=question.id, form=form, matter=matter, **credentials
        )
        return db_session.get_one(PerCapsulamDecision, question.id)

    return submit
