"""Queries for surveys. Only :func:`load_counted_surveys` returns answers (rule ANON)."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session, contains_eager, selectinload

from app.funding.applications.domain.states import InitiativeDirection
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import build_owned_filter
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.reporting.surveys.domain.counts import Answered, Counted, count_forms, max_web_answers, merge_counts
from app.reporting.surveys.domain.survey import COUNTED_STATES, Questionnaire, SurveyState, filter_group_questions
from app.reporting.surveys.models import Survey, SurveyInvitation, SurveyQuestion


def list_surveys(session: Session) -> Sequence[Survey]:
    """Return all surveys, the latest year first."""
    return session.scalars(select(Survey).order_by(Survey.year.desc(), Survey.id.desc())).all()


def get_survey(session: Session, survey_id: int) -> Survey:
    """Return a survey; raises NotFound."""
    return db.or_404(session.get(Survey, survey_id))


def lock_survey_row(session: Session, survey: Survey) -> None:
    """Lock a survey's row and expire loaded data; raises NotFound if it was deleted."""
    db.or_404(session.scalar(select(Survey.id).where(Survey.id == survey.id).with_for_update()))
    session.flush()
    session.expire_all()


def find_survey_by_title(session: Session, year: int, title: str) -> Survey | None:
    """Return the year's survey with a title."""
    return session.scalar(select(Survey).where(Survey.year == year, Survey.title == title))


def find_last_year_asked(session: Session, key: str, before_year: int) -> int | None:
    """Return the latest year before another that has a question with this key."""
    statement = select(func.max(Survey.year)).join(Survey.question_rows)
    return session.scalar(statement.where(SurveyQuestion.key == key, Survey.year < before_year))


def list_overdue_surveys(session: Session) -> Sequence[Survey]:
    """Return the surveys that are open after their last day."""
    return execute(session, _select_overdue(today=clock.today())).scalars().all()


@prepared
def _select_overdue(*, today: date) -> Statement:
    return select(Survey).where(Survey.state == SurveyState.OPEN, Survey.last_day < today)


@dataclass(frozen=True, slots=True)
class Link:
    """A survey link as respondents see it, with its survey's current texts and state."""

    id: int
    code: str
    name: str
    group: str
    survey_id: int
    state: SurveyState
    last_day: date | None
    intro: str
    translations: dict[str, dict[str, str]]
    initiative_name: str | None


def find_link_by_code(session: Session, code: str) -> Link | None:
    return db.fetch_first(session, Link, _select_link(code=code))


@prepared
def _select_link(*, code: str) -> Statement:
    link = SurveyInvitation
    link_columns = (link.id, link.code, link.name, link.group.label("group"), link.survey_id)
    survey_columns = (Survey.state, Survey.last_day, Survey.intro, Survey.translations)
    return (
        select(*link_columns, *survey_columns, Initiative.name.label("initiative_name"))
        .select_from(link)
        .join(Survey)
        .outerjoin(Initiative, Initiative.id == link.initiative_id)
        .where(link.code == code)
    )


@prepared
def _select_counts(*, code: str) -> Statement:
    return select(SurveyInvitation.counts, SurveyInvitation.asked_by_office).filter_by(code=code)


def is_full(session: Session, code: str) -> bool:
    """Say whether a link has reached its ceiling of answers on the web."""
    counts, asked_by_office = db.or_404(db.fetch_rows(session, _select_counts(code=code)).first())
    return count_forms(counts) >= max_web_answers(asked_by_office)


def load_questionnaire(session: Session, survey_id: int, group: str) -> Questionnaire:
    """Return a group with its questions, in their order."""
    stored_survey = get_survey(session, survey_id)
    return Questionnaire(stored_survey.groups[group], tuple(filter_group_questions(group, stored_survey.questions)))


def list_open_links(session: Session, initiative_id: int) -> Sequence[SurveyInvitation]:
    """Return an initiative's links to surveys that are open."""
    return session.scalars(
        select(SurveyInvitation)
        .join(Survey)
        .where(SurveyInvitation.initiative_id == initiative_id, Survey.state == SurveyState.OPEN)
        .order_by(SurveyInvitation.id)
    ).all()


def list_overused_links(session: Session, survey: Survey) -> list[SurveyInvitation]:
    """Return the links that are full, or have more web answers than the office says were asked."""
    statement = select(SurveyInvitation.id, SurveyInvitation.counts).filter_by(survey_id=survey.id)
    form_counts = {row.id: count_forms(row.counts) for row in session.execute(statement)}
    return [
        link
        for link in survey.invitations
        if form_counts[link.id] >= link.max_web_answers
        or (link.asked_by_office is not None and form_counts[link.id] > link.asked_by_office)
    ]


def list_links_to_hand_out(session: Session, person_id: int) -> Sequence[SurveyInvitation]:
    """Return the open links of a person's initiatives that lack the number who were asked."""
    return session.scalars(
        select(SurveyInvitation)
        .join(Survey)
        .join(Initiative)
        .where(Survey.state == SurveyState.OPEN, SurveyInvitation.asked.is_(None))
        .where(build_owned_filter(person_id))
        .options(contains_eager(SurveyInvitation.survey))
        .order_by(SurveyInvitation.id)
    ).all()


def list_initiatives_with_participants(session: Session, year: int) -> Sequence[Initiative]:
    """Return the individinriktade initiatives that run during a year, by name."""
    return session.scalars(
        select(Initiative)
        .where(Initiative.direction == InitiativeDirection.INDIVIDUAL)
        .where(Initiative.starts_on <= date(year, 12, 31), Initiative.ends_on >= date(year, 1, 1))
        .order_by(Initiative.name, Initiative.id)
    ).all()


def list_counted_years(session: Session) -> list[int]:
    """Return the years that have a survey that has closed, the latest first."""
    years = select(Survey.year).where(Survey.state.in_(COUNTED_STATES)).distinct()
    return list(session.scalars(years.order_by(Survey.year.desc())))


def load_counted_surveys(session: Session, *years: int) -> list[Counted]:
    """Return the surveys of some years that have closed, with their counts (rule ANON)."""
    load_links = selectinload(Survey.invitations)
    closed_surveys = session.scalars(
        select(Survey)
        .where(Survey.year.in_(years), Survey.state.in_(COUNTED_STATES))
        .options(selectinload(Survey.question_rows), load_links.selectinload(SurveyInvitation.bundles))
        .order_by(Survey.year, Survey.id)
    ).all()
    statement = select(SurveyInvitation.id, SurveyInvitation.counts, SurveyInvitation.counts_at_closing).where(
        SurveyInvitation.survey_id.in_([survey.id for survey in closed_surveys])
    )
    counts_by_link = {row.id: row for row in session.execute(statement)} if closed_surveys else {}

    def to_answered(link: SurveyInvitation) -> Answered:
        row, paper = (counts_by_link[link.id], merge_counts(*(bundle.counts for bundle in link.bundles)))
        return Answered(
            link.group,
            link.initiative_id,
            link.name,
            link.asked,
            merge_counts(row.counts, paper),
            paper_counts=paper,
            counts_at_closing=row.counts_at_closing,
            is_left_out=link.left_out_on is not None,
        )

    return [
        Counted(
            survey.id,
            survey.year,
            survey.title,
            survey.state,
            tuple(survey.groups.values()),
            tuple(survey.questions),
            tuple(map(to_answered, survey.invitations)),
        )
        for survey in closed_surveys
    ]
