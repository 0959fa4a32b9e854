"""Imported meetings go into the plan, and can be undone until the plan is adopted."""

from __future__ import annotations

import pytest
from sqlalchemy import func, select

from app.meetings.agenda.models import Meeting
from app.meetings.calendar.models import MeetingPlan, PlannedMeeting
from tests.factories.moving import DATA, bring, press

FOLDER = DATA / "5-sammantradesplan"


def count(session, model):
    return session.scalar(select(func.count(model.id)))


@pytest.mark.both_databases
def test_the_days_come_once_and_go_again_until_the_plan_is_adopted(db_session, office):
    done = press(office, bring(office, FOLDER / "Kalender.ics"))
    assert (count(db_session, PlannedMeeting), count(db_session, Meeting)) == (5, 0)
    assert "2026-06-12 finns redan" in bring(office, FOLDER / "outlook_kalender.csv").words
    office.post(f"{done.request.path}/ta-tillbaka")
    assert (count(db_session, PlannedMeeting), count(db_session, MeetingPlan)) == (0, 0)

    done = press(office, bring(office, FOLDER / "Sammanträdesplan 2026.docx"))
    assert "Fastställ sammanträdesplanen för" not in office.get("/oversikt").words
    (way,) = (
        one for one in done.tree.iter("a") if "fastställ sammanträdesplanen" in (one.text or "")
    )
    plan = office.get(way.get("href"), follow_redirects=True)
    assert "Tallviks kommunhus" in plan.words
    office.post(f"{plan.request.path}/faststall")
    refused = office.post(f"{done.request.path}/ta-tillbaka", follow_redirects=True)
    assert "2026-02-13 har blivit ett sammanträde" in refused.words
    assert count(db_session, Meeting) == 5


def test_another_day_may_be_a_meeting_after_all(db_session, office):
    text = "Styrelsemöte 2026-02-13 kl 9–12, Kansliet\nPlaneringsdag 2026-03-06 kl 9–15, Herrgården"
    review = bring(office, text=text, kind="calendar")
    (turn,) = (
        one.get("value") for one in review.tree.iter("button") if "turn:" in one.get("value", "")
    )

    press(office, press(office, review, turn))

    days = db_session.scalars(select(PlannedMeeting).order_by(PlannedMeeting.held_on))
    assert [(one.ends_at.hour, one.place) for one in days] == [(12, "Kansliet"), (15, "Herrgården")]


def test_a_plan_that_waits_is_a_task_when_its_first_day_draws_near(office):
    press(office, bring(office, text="Styrelsemöte 2025-12-12 kl 9–12, Kansliet", kind="calendar"))

    assert "Fastställ sammanträdesplanen för 2025" in office.get("/oversikt").words


def test_the_first_agenda_begins_with_the_headings_of_the_minutes_that_were_moved_in(office):
    press(office, bring(office, FOLDER / "Kalender.ics"))
    office.post(f"{office.get('/sammantraden/plan/senaste').location}/faststall")
    path = "/sammantraden/2026-02-13/dagordning/som-forra"
    assert "Ingen tidigare dagordning" in office.get(path).words
    press(office, bring(office, DATA / "2-tidigare-protokoll" / "Protokoll 2025-02-14.docx"))

    assert (
        "har hållits"
        in bring(office, text="Styrelsemöte 2025-02-14 kl 9–12, Kansliet", kind="calendar").words
    )

    agenda = office.post(path, data={"items": ["4", "6"]}, follow_redirects=True).words

    assert "Årsredovisning 2024" in agenda
    assert "Information från kansliet" in agenda
    offered = [
        one.get("value")
        for one in office.get(path).tree.iter("input")
        if one.get("name") == "items"
    ]
    assert offered == ["5"]
