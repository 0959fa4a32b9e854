"""Report panels for an initiative's pages, and report tasks for "Att göra"."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.permissions import READ_REGISTER
from app.funding.figures.domain.small_groups import format_count
from app.funding.initiatives import queries as initiatives
from app.funding.reports import documents, notifications
from app.funding.reports.domain import results
from app.funding.reports.domain.periods import HANDLE_REPORTS, WRITE_REPORT, ReportState
from app.funding.reports.queries import access
from app.funding.reports.queries.results import InitiativeResults, compute_initiative_results, compute_public_results
from app.funding.reports.queries.schedules import (
    Schedule,
    get_schedule,
    list_possibly_late_schedules,
    list_reports_to_review,
    load_schedules,
)
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.text import sensitive_content

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def _list_late_report_tasks(session: Session, today: date) -> list[Task]:
    """Return one task for all the late reports, if there are any."""
    late = [
        (period.deadline, schedule.initiative.name)
        for schedule in list_possibly_late_schedules(session, today)
        for period in schedule.periods
        if period.is_late(today)
    ]
    if not late:
        return []
    deadline, name = min(late)
    text = f"En rapport är sen: {name}" if len(late) == 1 else f"{len(late)} rapporter är sena"
    return [Task(text, url_for("results.index"), deadline, others=True)]


def list_report_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's reports to review or chase, or an owner's reports to send."""
    if actor.may(HANDLE_REPORTS):
        return _list_late_report_tasks(session, today) + [
            Task(
                f"Granska {row.period.name.lower()}en om {name}",
                url_for("reports.report", initiative_id=row.initiative_id, number=row.number),
            )
            for row, name in list_reports_to_review(session)
        ]
    own_initiatives = initiatives.list_initiatives(session, actor, everything=False) if actor.may(WRITE_REPORT) else ()
    if not own_initiatives:
        return []
    return _list_owner_tasks(session, actor, load_schedules(session, own_initiatives), today)


def _list_owner_tasks(session: Session, actor: Actor, schedules: Iterable[Schedule], today: date) -> list[Task]:
    own_schedules = [schedule for schedule in schedules if access.can_write(session, actor, schedule.initiative)]
    corrections = [
        Task(
            f"Slutför rättelsen av {period.title.lower()} om {schedule.initiative.name}",
            url_for("reports.report", initiative_id=schedule.initiative.id, number=period.number),
        )
        for schedule in own_schedules
        for period in schedule.periods
        if period.state is ReportState.CORRECTING
    ]
    return corrections + [
        Task(
            f"Skicka in {awaited_report.thing} om {awaited_report.title}",
            awaited_report.place,
            awaited_report.due_on,
            mine=True,
        )
        for awaited_report in notifications.iter_awaited(session, own_schedules, today)
    ]


def list_initiative_tasks(session: Session, initiative: Initiative, actor: Actor) -> list[Task]:
    """List the reports that the actor has to send for one initiative, as its owner."""
    if actor.may(HANDLE_REPORTS):
        return []
    return _list_owner_tasks(session, actor, [get_schedule(session, initiative)], clock.today())


def build_results_panel(session: Session, initiative: Initiative, actor: Actor) -> dict[str, Any] | None:
    """Build the panel of results since the start; small groups are hidden if secret."""
    schedule = get_schedule(session, initiative)
    can_read_secret = actor.may(READ_REGISTER) or access.can_write(session, actor, initiative)
    is_secret = not can_read_secret and access.is_confidential(session, initiative, list(schedule.sent.values()))
    least = settings_queries.get_charter(session).smallest_group if is_secret else 0
    return _build_panel(compute_initiative_results(session, schedule, schedule.sent, least=least))


def build_public_panel(session: Session, initiative: Initiative) -> dict[str, Any] | None:
    """Build the public results panel, without small groups (rule SMALL) or secrets (rule O3)."""
    least = settings_queries.get_charter(session).smallest_group
    return _build_panel(compute_public_results(session, get_schedule(session, initiative), least=least))


def _build_panel(totals: InitiativeResults | None) -> dict[str, Any] | None:
    """Build the results panel; with small groups hidden, omit reasons and goal texts."""
    if totals is None:
        return None
    # An owner's text about a goal can identify a few people, which no program can detect.
    visible_columns = {"mal", "varde", "bedomning"} | (set() if totals.results.least else {"resultat", "kommentar"})
    goals = [
        {name: sensitive_content.mask_personal_numbers(row[name]) for name in visible_columns}
        for row in map(documents.build_goal_row, totals.goals)
    ]
    if totals.results.least:
        # Reasons for ending reveal health, even in a large group and from one report to the next.
        totals = replace(totals, results=replace(totals.results, reasons=(), referrers=()))
    labels = results.COLUMNS | ({"ongoing": "Kvar när insatsen slutade"} if totals.final else {})
    counted = {labels[name]: format_count(count) for name, count in totals.results.whole.items() if count != 0}
    return {"totals": totals, "goals": goals, "counted": counted}
