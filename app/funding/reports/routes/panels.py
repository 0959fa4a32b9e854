"""Report panels for an initiative's pages, and report tasks for "Att göra"."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from flask import url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain import READ_REGISTER
from app.funding.figures.domain.showing import number
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativePanel
from app.funding.reports import documents, notifications, queries
from app.funding.reports.domain import HANDLE_REPORTS, WRITE_REPORT, ReportState, results
from app.funding.reports.queries import Schedule, SoFar, openly, so_far
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Task
from app.kernel.text import sensitive

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative

_RESULTS, _REPORTS = 40, 50  # in the places of the page's own goals and report days


def tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's reports to review or chase, or an owner's reports to send."""
    if actor.may(HANDLE_REPORTS):
        late = [
            one.deadline
            for own in queries.behind(session, today)
            for one in own.periods
            if one.unsent and one.late(today)
        ]
        text = "En rapport är sen" if len(late) == 1 else f"{len(late)} rapporter är sena"
        remind = [Task(text, url_for("results.index"), min(late), others=True)] if late else []
        return remind + [
            Task(
                f"Granska {row.period.name.lower()}en om {name}",
                url_for("reports.report", initiative_id=row.initiative_id, number=row.number),
            )
            for row, name in queries.to_review(session)
        ]
    own = (
        initiatives.initiatives(session, actor, everything=False) if actor.may(WRITE_REPORT) else ()
    )
    return _to_send(session, actor, queries.schedules(session, own), today) if own else []


def _writes(session: Session, actor: Actor, found: Initiative) -> bool:
    return actor.may(WRITE_REPORT, queries.writers(session, found))


def _to_send(session: Session, actor: Actor, every: Iterable[Schedule], today: date) -> list[Task]:
    own = [one for one in every if _writes(session, actor, one.initiative)]
    corrections = [
        Task(
            f"Slutför rättelsen av {period.title.lower()} om {one.initiative.name}",
            url_for("reports.report", initiative_id=one.initiative.id, number=period.number),
        )
        for one in own
        for period in one.periods
        if period.state is ReportState.CORRECTING
    ]
    return corrections + [
        Task(f"Skicka in {one.thing} om {one.title}", one.place, one.due_on, mine=True)
        for one in notifications.iter_awaited(session, own, today)
    ]


def reports_panel(session: Session, found: Initiative, actor: Actor) -> InitiativePanel:
    """Build the panel that lists an initiative's reports with their states."""
    own, today = queries.schedule(session, found), clock.today()
    to_do = () if actor.may(HANDLE_REPORTS) else tuple(_to_send(session, actor, [own], today))
    return InitiativePanel(
        _REPORTS, "funding/reports/_reports.html", {"periods": own.periods, "today": today}, to_do
    )


def results_panel(session: Session, found: Initiative, actor: Actor) -> InitiativePanel | None:
    """Build the panel of results since the start; small groups are hidden if secret."""
    own = queries.schedule(session, found)
    opens = actor.may(READ_REGISTER) or _writes(session, actor, found)
    secret = not opens and queries.is_marked(session, found, list(own.sent.values()))
    least = organisation.get_charter(session).smallest_group if secret else 0
    return _results(so_far(session, own, own.sent, least=least))


def public_panel(session: Session, found: Initiative) -> InitiativePanel | None:
    """Build the public results panel, without small groups (rule SMALL) or secrets (rule O3)."""
    least = organisation.get_charter(session).smallest_group
    return _results(openly(session, queries.schedule(session, found), least=least))


def _results(found: SoFar | None) -> InitiativePanel | None:
    if found is None:
        return None
    # An owner's text about a goal can identify a few people, which no program can detect.
    shown = {"mal", "varde", "bedomning"} | (
        set() if found.results.least else {"resultat", "kommentar"}
    )
    goals = [
        {name: sensitive.mask_personal_numbers(row[name]) for name in shown}
        for row in map(documents.goal_row, found.goals)
    ]
    if found.results.least:
        # Reasons for ending reveal health, even in a large group and from one report to the next.
        found = replace(found, results=replace(found.results, reasons=(), referrers=()))
    labels = results.COLUMNS | ({"ongoing": "Kvar när insatsen slutade"} if found.final else {})
    counted = {labels[name]: number(n) for name, n in found.results.whole.items() if n != 0}
    return InitiativePanel(
        _RESULTS,
        "funding/reports/_results.html",
        {"so_far": found, "goals": goals, "counted": counted},
    )
