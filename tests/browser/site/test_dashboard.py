"""The dashboard in chromium with many overdue tasks and a stopped service."""

from datetime import date
from typing import Any

from playwright.sync_api import expect
from sqlalchemy import insert
from sqlalchemy.orm import Session

from app.decisions.assignments import services
from app.decisions.assignments.models import Commission
from app.kernel.core.actor import Role
from app.kernel.health import heartbeat
from app.kernel.health.conditions import CheckResult, HealthState
from app.meetings.minutes.services.locking import minutes_lock
from tests.browser.looks import PageChecker
from tests.factories import cycle
from tests.factories.people import create_world

FOUND = [
    CheckResult("Databas", HealthState.OK, "PostgreSQL 16.4 svarar och har rätt schema (002)."),
    CheckResult(
        "LibreOffice",
        HealthState.STOPPED,
        "LibreOffice saknas: inga PDF:er kan göras.",
        "Installera libreoffice-writer-nogui libreoffice-calc-nogui libreoffice-impress-nogui.",
    ),
    CheckResult("Disk", HealthState.WARNING, "900 MB är ledigt i /srv/klubba.", "Ge mer plats."),
]


def load_late_commissions(session: Session) -> None:
    """Load an office with four thousand commissions that nobody has reported in time."""
    world = create_world(session)
    actor, meeting = cycle.office(world), cycle.create_closed_meeting(session, world)
    paragraph = cycle.load_minutes_facts(session, meeting).paragraphs[-1]
    commission_fields = {"what": "ta fram en plan", "to_words": "kansliet", "due_on": date(2017, 1, 31)}
    services.give_commission(session, actor=actor, meeting=meeting, paragraph_id=paragraph.id, **commission_fields)
    version = minutes_lock.freeze_minutes(session, actor=actor, meeting=meeting)
    for user in cycle.signers(world):
        cycle.sign(session, meeting, version, user)
    session.flush()
    row_fields = {"paragraph_id": paragraph.id, "given_at": cycle.AFTERNOON, "given_by": "Maj", **commission_fields}
    rows = [{**row_fields, "what": f"ta fram en plan {number}"} for number in range(3999)]
    session.execute(insert(Commission), rows)


def test_dashboard_shows_overdue_tasks_and_failed_health_checks(
    live_server: Any, open_page: Any, enter: Any, looks_with_scripts: PageChecker, clock: Any, app: Any
) -> None:
    address = live_server(load_late_commissions)
    with app.app_context(), Session(app.extensions["engine"]) as session:
        heartbeat.save_report(session, FOUND)
        session.commit()
    page = open_page(address)
    enter(page, Role.DIRECTOR)

    page.goto("/oversikt")
    expect(page.get_by_text("Klubba kan inte göra PDF:er.")).to_be_visible()
    page.get_by_text("Teknisk information").first.click()
    expect(page.get_by_text("LibreOffice saknas: inga PDF:er kan göras.")).to_be_visible()
    looks_with_scripts(page)
    page.get_by_role("link", name="Visa driftstatus").click()
    expect(page.get_by_role("button", name="Kontrollera nu")).to_be_visible()
    looks_with_scripts(page)

    page.goto("/oversikt")
    page.get_by_role("link", name="Redovisa uppdraget: ta fram en plan …").click()
    expect(page.get_by_text("Sida 1 av 80")).to_be_visible()
    looks_with_scripts(page)
