"""A survey with one link, as far in its life as a test wants it."""

from typing import Any

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.reporting.surveys import queries, services
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.counts import Answered
from app.reporting.surveys.domain.survey import SurveyEvent, filter_group_questions
from app.reporting.surveys.models import SurveyInvitation

QUESTIONS = filter_group_questions("ongoing", catalogue.QUESTIONS)
FIRST, YES_OR_NO = QUESTIONS[0], QUESTIONS[3]


def create_draft_survey(session: Session, actor: Actor, year: int = 2017, **link: Any) -> SurveyInvitation:
    """Return the participants' link of a draft with the national questions."""
    survey = services.create_survey(
        session, actor=actor, year=year, title=f"Enkät {year}", groups=catalogue.GROUPS, questions=catalogue.QUESTIONS
    )
    return services.create_invitation(session, actor=actor, survey=survey, group="ongoing", **link)


def create_open_survey(session: Session, actor: Actor, year: int = 2017, **link: Any) -> SurveyInvitation:
    """Create and open a survey with the national questions; return the participants' link."""
    invitation = create_draft_survey(session, actor, year, **link)
    services.transition_survey(session, actor=actor, survey=invitation.survey, event=SurveyEvent.OPEN)
    return invitation


def close_survey(session: Session, actor: Actor, link: SurveyInvitation) -> Answered:
    """Close the link's survey and return the answers received through the link."""
    services.transition_survey(session, actor=actor, survey=link.survey, event=SurveyEvent.CLOSE)
    (survey,) = queries.load_counted_surveys(session, link.survey.year)
    return next(answered for answered in survey.links if (answered.group, answered.name) == (link.group, link.name))


def build_link_path(link: SurveyInvitation) -> str:
    return f"{build_survey_path(link)}/lank/{link.id}"


def build_survey_path(link: SurveyInvitation) -> str:
    return f"/enkater/{link.survey.year}/{link.survey_id}"
