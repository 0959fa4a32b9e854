"""The years of ``figures`` with what came of them, put in through the services.

Each year gets an accepted final report with participants and goals from every initiative, two own
projects with theirs, a published survey with answers, and the association's own goals. The last year
is not settled yet, and gets public results, and a draft of its årsredovisning with the computed annexes.
"""

from datetime import date
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.devtools.bench import figures
from app.devtools.demo import following_goals, frozen_on
from app.devtools.demo.reporting import invented
from app.devtools.demo.surveys import invent_counts
from app.finance.activities.services import store_activity
from app.finance.statements.domain.tables import PaperKind
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.initiatives import queries as initiative_queries
from app.funding.initiatives import services as initiative_services
from app.funding.initiatives.domain import OwnAnswers, OwnDescription
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain.activities import build_project_activity
from app.funding.payments.queries import get_account_version
from app.funding.payments.services import adjustments
from app.funding.reports import services as reports
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.reporting.annual_report.domain.outline import AnnexKind
from app.reporting.annual_report.services import contents, drafts
from app.reporting.indicators import services as indicators
from app.reporting.surveys import services as surveys
from app.reporting.surveys.domain import catalogue
from app.reporting.surveys.domain.survey import SurveyEvent
from app.reporting.surveys.services import answers as answer_services

_OWN_PROJECTS = {"Kunskapsdagar": InitiativeDirection.STRUCTURAL, "Hälsolyftet": InitiativeDirection.INDIVIDUAL}
_GOALS = (
    {"goal": "Deltagarna går till arbete eller studier", "indicator": "Andel av de avslutade", "target": "40 %"},
    {"goal": "Deltagarna upplever bättre hälsa", "indicator": "Enkät vid avslut", "target": "70 %"},
)
_ANNEXES = (AnnexKind.INITIATIVES, AnnexKind.INDICATORS, AnnexKind.SOCIAL)
_LINKS_TO_INITIATIVES = 4
_ASKED = 40


def seed_years(session: Session, actor: Actor, years: range, initiatives: int = figures.INITIATIVES) -> None:
    """Seed past years with their money, reports, own projects, surveys and goals."""
    figures.seed_years(session, actor, years, initiatives)
    for year in years:
        granted = session.scalars(
            select(Initiative).filter_by(starts_on=date(year, 1, 1)).order_by(Initiative.id)
        ).all()
        for initiative in granted:
            if schedules.get_schedule(session, initiative).rows:  # the others are late
                _report_on_grant(session, actor, initiative)
                if year != years[-1]:
                    version = get_account_version(session, initiative)
                    entry = adjustments.Adjustment(actor, initiative, version, "Beloppet är litet.")
                    adjustments.settle_initiative(session, entry, claim=None, waives=True)
        for name, direction in list(_OWN_PROJECTS.items())[:initiatives]:
            _run_own_project(session, actor, f"{name} {year}", direction, year)
        _run_survey(session, actor, year, list(granted[:_LINKS_TO_INITIATIVES]))
        following_goals.begin_goal_year(session, actor, year)
    indicators.choose_public(session, actor=actor, year=years[-1], keys=indicators.map_offers(session, years[-1]))
    report = drafts.create_document(session, actor=actor, kind=PaperKind.ANNUAL, year=years[-1])
    contents.choose_annexes(session, actor=actor, document_id=report.id, annexes=_ANNEXES)


def _report_on_grant(session: Session, actor: Actor, initiative: Initiative) -> None:
    """Give an imported initiative goals, and accept its final report."""
    reports.delete_imported_reports(session, initiative)
    initiative_services.describe_grant(
        session, actor=actor, initiative_id=initiative.id, direction=initiative.direction, goals=list(_GOALS)
    )
    _send_final_report(session, actor, initiative)


def _run_own_project(session: Session, actor: Actor, name: str, direction: InitiativeDirection, year: int) -> None:
    activity_id = db.require(store_activity(session, build_project_activity(name, direction=direction)))
    project = db.require(initiative_queries.find_own_project(session, activity_id))
    answers = OwnAnswers("Förbundet ordnar träffar för parterna.", "Unga vuxna", 20, 20, "own")
    description = OwnDescription(name, direction, date(year, 1, 1), date(year, 12, 31), year, answers, list(_GOALS))
    initiative_services.describe_own_project(session, actor=actor, initiative_id=project.id, description=description)
    _send_final_report(session, actor, project)


def _send_final_report(session: Session, actor: Actor, initiative: Initiative) -> None:
    """Waive the earlier reports, so that the last one covers the whole year, and have it accepted."""
    *earlier, final = schedules.get_schedule(session, initiative).periods
    for period in earlier:
        reports.waive_report(session, actor=actor, initiative=initiative, number=period.number, reason="Kort insats.")
    report_args: dict[str, Any] = {"actor": actor, "initiative": initiative, "number": final.number}
    with frozen_on(final.due_on):
        sheet = build_sheet(session, schedules.get_schedule(session, initiative), final.number)
        row = reports.save_report(session, version=0, answers=invented(sheet, initiative.id % 5), **report_args)
        reports.send_report(session, version=row.version_id, **report_args)
        if not initiative.is_own:
            reports.accept_report(session, version=row.version_id, **report_args)


def _run_survey(session: Session, actor: Actor, year: int, initiatives: list[Initiative]) -> None:
    """Ask the national questions of every group, and the participants by initiative."""
    survey = surveys.create_survey(
        session,
        actor=actor,
        year=year,
        title=f"Indikatorenkät {year}",
        groups=catalogue.GROUPS,
        questions=catalogue.QUESTIONS,
    )
    for initiative in initiatives:
        surveys.add_link(survey, "ongoing", initiative.id, initiative.name)
    for group in sorted({question.group for question in catalogue.QUESTIONS} - {"ongoing"}):
        surveys.add_link(survey, group, None, "")
    for link in survey.invitations:
        link.asked = _ASKED
    surveys.transition_survey(session, actor=actor, survey=survey, event=SurveyEvent.OPEN)
    for link in list(survey.invitations):
        sheets = (16, 12, 0)[: len(survey.groups[link.group].genders)]
        answer_services.add_bundle(session, actor=actor, link=link, counts=invent_counts(link, sheets))
    for event in (SurveyEvent.CLOSE, SurveyEvent.PUBLISH):
        surveys.transition_survey(session, actor=actor, survey=survey, event=event)
