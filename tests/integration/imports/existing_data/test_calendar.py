"""Imported meetings go into the plan, and can be undone until the plan is adopted."""

import pytest
from sqlalchemy import func, select

from app.meetings.agenda.models import Meeting
from app.meetings.calendar.models import MeetingPlan, PlannedMeeting
from tests.factories.moving import DATA, submit_review, upload_for_import

FOLDER = DATA / "5-sammantradesplan"


def count(session, model):
    return session.scalar(select(func.count(model.id)))


@pytest.mark.both_databases
def test_days_are_imported_once_and_can_be_undone_until_the_plan_is_adopted(db_session, office):
    result_page = submit_review(office, upload_for_import(office, FOLDER / "Kalender.ics"))
    assert (count(db_session, PlannedMeeting), count(db_session, Meeting)) == (5, 0)
    assert "2026-06-12 finns redan" in upload_for_import(office, FOLDER / "outlook_kalender.csv").words
    office.post(f"{result_page.request.path}/ta-tillbaka")
    assert (count(db_session, PlannedMeeting), count(db_session, MeetingPlan)) == (0, 0)

    result_page = submit_review(office, upload_for_import(office, FOLDER / "Sammanträdesplan 2026.docx"))
    assert "Fastställ sammanträdesplanen för" not in office.get("/oversikt").words
    (plan_link,) = (
        anchor for anchor in result_page.tree.iter("a") if "fastställ sammanträdesplanen" in (anchor.text or "")
    )
    plan = office.get(plan_link.get("href"), follow_redirects=True)
    assert "Tallviks kommunhus" in plan.words
    office.post(f"{plan.request.path}/faststall")
    refused = office.post(f"{result_page.request.path}/ta-tillbaka", follow_redirects=True)
    assert "2026-02-13 har blivit ett sammanträde" in refused.words
    assert count(db_session, Meeting) == 5


def test_other_day_can_be_converted_to_a_meeting(db_session, office):
    text = "Styrelsemöte 2026-02-13 kl 9–12, Kansliet\nPlaneringsdag 2026-03-06 kl 9–15, Herrgården"
    review = upload_for_import(office, text=text, kind="calendar")
    (convert_action,) = (
        button.get("value") for button in review.tree.iter("button") if "turn:" in button.get("value", "")
    )

    submit_review(office, submit_review(office, review, convert_action))

    days = db_session.scalars(select(PlannedMeeting).order_by(PlannedMeeting.held_on))
    assert [(planned_meeting.ends_at.hour, planned_meeting.place) for planned_meeting in days] == [
        (12, "Kansliet"),
        (15, "Herrgården"),
    ]


def test_unadopted_plan_becomes_a_task_when_its_first_day_is_near(office):
    submit_review(office, upload_for_import(office, text="Styrelsemöte 2025-12-12 kl 9–12, Kansliet", kind="calendar"))

    assert "Fastställ sammanträdesplanen för 2025" in office.get("/oversikt").words


def test_first_agenda_can_reuse_headings_from_imported_minutes(office):
    submit_review(office, upload_for_import(office, FOLDER / "Kalender.ics"))
    office.post(f"{office.get('/sammantraden/plan/senaste').location}/faststall")
    path = "/sammantraden/2026-02-13/dagordning/som-forra"
    assert "Ingen tidigare dagordning" in office.get(path).words
    submit_review(office, upload_for_import(office, DATA / "2-tidigare-protokoll" / "Protokoll 2025-02-14.docx"))

    assert (
        "har hållits"
        in upload_for_import(office, text="Styrelsemöte 2025-02-14 kl 9–12, Kansliet", kind="calendar").words
    )

    agenda = office.post(path, data={"items": ["4", "6"]}, follow_redirects=True).words

    assert "Årsredovisning 2024" in agenda
    assert "Information från kansliet" in agenda
    offered = [field.get("value") for field in office.get(path).tree.iter("input") if field.get("name") == "items"]
    assert offered == ["5"]
