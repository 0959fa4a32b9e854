"""Queries for surveys. Only :func:`load_counted_surveys` returns answers (rule ANON)."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session, contains_eager, selectinload

from app.funding.applications.domain import InitiativeDirection
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import build_owned_filter
from app.kernel.core import clock
from app.kernel.database import db
from app.reporting.surveys.domain import COUNTED, Questionnaire, SurveyState, questions_to
from app.reporting.surveys.domain.counting import (
    Answered,
    Counted,
    max_web_answers,
    sheets_in,
    together,
)
from app.reporting.surveys.models import Survey, SurveyInvitation, SurveyQuestion


def every(session: Session) -> Sequence[Survey]:
    """Return all surveys, the latest year first."""
    return session.scalars(select(Survey).order_by(Survey.year.desc(), Survey.id.desc())).all()


def survey(session: Session, survey_id: int) -> Survey:
    """Return a survey; raises NotFound."""
    return db.or_404(session.get(Survey, survey_id))


def lock(session: Session, found: Survey) -> None:
    """Lock a survey's row and expire loaded data; raises NotFound if it was deleted."""
    db.or_404(session.scalar(select(Survey.id).where(Survey.id == found.id).with_for_update()))
    session.flush()
    session.expire_all()


def named(session: Session, year: int, title: str) -> Survey | None:
    """Return the year's survey with a title."""
    return session.scalar(select(Survey).where(Survey.year == year, Survey.title == title))


def last_asked(session: Session, key: str, before: int) -> int | None:
    """Return the latest year before another that has a question with this key."""
    statement = select(func.max(Survey.year)).join(Survey.question_rows)
    return session.scalar(statement.where(SurveyQuestion.key == key, Survey.year < before))


def overdue(session: Session) -> Sequence[Survey]:
    """Return the surveys that are open after their last day."""
    return db.execute(session, _select_overdue(today=clock.today())).scalars().all()


@db.prepared
def _select_overdue(*, today: date) -> db.Statement:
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


def link(session: Session, code: str) -> Link | None:
    return db.fetch_first(session, Link, _link(code=code))


@db.prepared
def _link(*, code: str) -> db.Statement:
    this = SurveyInvitation
    own = (this.id, this.code, this.name, this.group.label("group"), this.survey_id)
    said = (Survey.state, Survey.last_day, Survey.intro, Survey.translations)
    return (
        select(*own, *said, Initiative.name.label("initiative_name"))
        .select_from(this)
        .join(Survey)
        .outerjoin(Initiative, Initiative.id == this.initiative_id)
        .where(this.code == code)
    )


@db.prepared
def _select_counts(*, code: str) -> db.Statement:
    return select(SurveyInvitation.counts, SurveyInvitation.asked_by_office).filter_by(code=code)


def is_full(session: Session, code: str) -> bool:
    """Say whether a link has reached its ceiling of answers on the web."""
    counts, asked_by_office = db.or_404(db.fetch_rows(session, _select_counts(code=code)).first())
    return sheets_in(counts) >= max_web_answers(asked_by_office)


def questionnaire(session: Session, survey_id: int, group: str) -> Questionnaire:
    """Return a group with its questions, in their order."""
    found = survey(session, survey_id)
    return Questionnaire(found.groups[group], tuple(questions_to(group, found.questions)))


def open_links(session: Session, initiative_id: int) -> Sequence[SurveyInvitation]:
    """Return an initiative's links to surveys that are open."""
    return session.scalars(
        select(SurveyInvitation)
        .join(Survey)
        .where(SurveyInvitation.initiative_id == initiative_id, Survey.state == SurveyState.OPEN)
        .order_by(SurveyInvitation.id)
    ).all()


def list_overused_links(session: Session, survey: Survey) -> list[SurveyInvitation]:
    """Return the links that are full, or have more web answers than the office says were asked."""
    own = select(SurveyInvitation.id, SurveyInvitation.counts).filter_by(survey_id=survey.id)
    sheets = {row.id: sheets_in(row.counts) for row in session.execute(own)}
    return [
        link
        for link in survey.invitations
        if sheets[link.id] >= link.max_web_answers
        or (link.asked_by_office is not None and sheets[link.id] > link.asked_by_office)
    ]


def to_hand_out(session: Session, person_id: int) -> Sequence[SurveyInvitation]:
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


def with_participants(session: Session, year: int) -> Sequence[Initiative]:
    """Return the initiatives that have participants in a year."""
    return session.scalars(
        select(Initiative)
        .where(Initiative.direction == InitiativeDirection.INDIVIDUAL)
        .where(Initiative.starts_on <= date(year, 12, 31), Initiative.ends_on >= date(year, 1, 1))
        .order_by(Initiative.name, Initiative.id)
    ).all()


def counted_years(session: Session) -> list[int]:
    """Return the years that have a survey that has closed, the latest first."""
    years = select(Survey.year).where(Survey.state.in_(COUNTED)).distinct()
    return list(session.scalars(years.order_by(Survey.year.desc())))


def counted(session: Session, *years: int) -> list[Counted]:
    """Return the surveys of some years that have closed, with their counts (rule ANON)."""
    links = selectinload(Survey.invitations)
    found = session.scalars(
        select(Survey)
        .where(Survey.year.in_(years), Survey.state.in_(COUNTED))
        .options(selectinload(Survey.question_rows), links.selectinload(SurveyInvitation.bundles))
        .order_by(Survey.year, Survey.id)
    ).all()
    asked = select(
        SurveyInvitation.id, SurveyInvitation.counts, SurveyInvitation.counts_at_closing
    ).where(SurveyInvitation.survey_id.in_([one.id for one in found]))
    by_link = {row.id: row for row in session.execute(asked)} if found else {}

    def answered(link: SurveyInvitation) -> Answered:
        row, paper = by_link[link.id], together(*(bundle.counts for bundle in link.bundles))
        return Answered(
            link.group,
            link.initiative_id,
            link.name,
            link.asked,
            together(row.counts, paper),
            paper_counts=paper,
            counts_at_closing=row.counts_at_closing,
            is_left_out=link.left_out_on is not None,
        )

    return [
        Counted(
            one.id,
            one.year,
            one.title,
            one.state,
            tuple(one.groups.values()),
            tuple(one.questions),
            tuple(map(answered, one.invitations)),
        )
        for one in found
    ]
