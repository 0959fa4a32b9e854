"""Surveys that have closed, for tests of their results."""

from dataclasses import replace

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.reporting.surveys import services
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.survey import AskedQuestion, SurveyEvent
from app.reporting.surveys.services import answers as answer_services

_FIRST = catalogue.NATIONAL["1.ongoing"]
_OWN = AskedQuestion("own.1", "ongoing", "Trivs du?", ("Nej", "Ja"), 1)


def _build_counts(part: int, whole: int) -> dict[str, list[int]]:
    low = whole - part
    return {"sheets": [whole], "1.ongoing": [0, 0, 0, low, part, 0], _OWN.key: [low, part]}


def closed_survey(
    session: Session,
    actor: Actor,
    year: int,
    title: str = "Indikatorer",
    words: str = _FIRST.text,
    **initiatives: tuple[int, int, int, int],
) -> None:
    """Ask 30 participants in each initiative; its numbers are women's part and whole, and men's."""
    questions = [replace(_FIRST, text=words), _OWN]
    survey = services.create_survey(
        session, actor=actor, year=year, title=title, groups=catalogue.GROUPS, questions=questions
    )
    links = {
        name: services.create_invitation(session, actor=actor, survey=survey, group="ongoing", name=name, asked=30)
        for name in initiatives
    }
    services.transition_survey(session, actor=actor, survey=survey, event=SurveyEvent.OPEN)
    for name, answers in initiatives.items():
        counts = {"women": _build_counts(*answers[:2]), "men": _build_counts(*answers[2:])}
        answer_services.add_bundle(session, actor=actor, link=links[name], counts=counts)
    services.transition_survey(session, actor=actor, survey=survey, event=SurveyEvent.CLOSE)
