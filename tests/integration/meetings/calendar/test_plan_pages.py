"""The pages of the annual meeting plan and the year's duties."""

from datetime import date
from io import BytesIO

import pytest
from docx import Document

from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.routes import list_duty_tasks
from tests.factories import cycle
from tests.factories import meetings as make

PLAN = "/sammantraden/plan/2017"
DUTY = f"{PLAN}/uppgift/annual_report"


@pytest.fixture
def proposed(office, earlier):
    """A plan for 2017 that the office has had proposed."""
    assert office.post(f"{PLAN}/forslag").status_code == 303


def test_the_office_proposes_adds_to_and_adopts_a_plan(office, earlier):
    page = office.get(office.get("/sammantraden/plan").location)
    assert "Ingen plan för 2017" in page.words
    assert "Föreslå en plan efter 2016" in page.words
    page = office.get(office.post(f"{PLAN}/forslag").location)
    assert "Förslaget är skapat" in page.words

    form = office.get(f"{PLAN}/nytt").form()
    assert (form["starts_at"], form["place"]) == ("09.00", "Folkets hus, Älvby")
    page = office.get(office.post(f"{PLAN}/nytt", data=form | {"held_on": "16 juni"}).location)
    assert "Sammanträdet är med i planen." in page.words
    page = office.get(office.post(f"{PLAN}/faststall").location)

    assert "Planen är fastställd. 3 sammanträden är planerade." in page.words
    assert 'href="/sammantraden/plan"' in office.get("/sammantraden?ar=2017").text


def test_a_day_is_changed_and_taken_out_on_its_page(office, proposed):
    address = next(a.get("href") for a in office.get(PLAN).tree.iter("a") if a.text_content() == "Styrelsen 2017-02-24")
    form = office.get(address).form()
    page = office.get(office.post(address, data=form | {"held_on": "2017-02-23"}).location)
    assert "Styrelsen 2017-02-23" in page.words

    page = office.get(office.post(f"{address}/ta-bort").location)

    assert "Styrelsen 2017-02-23" not in page.words


@pytest.mark.parametrize("page", ["nytt", "day"])
def test_invalid_date_shows_a_field_error_and_keeps_the_input(office, proposed, page):
    links = [a.get("href", "") for a in office.get(PLAN).tree.iter("a")]
    day_url = next(link for link in links if link.startswith(f"{PLAN}/") and link[-1].isdigit())
    url = f"{PLAN}/nytt" if page == "nytt" else day_url
    form = office.get(url).form() | {"held_on": "2018-06-16", "place": "Kommunhuset"}

    response = office.post(url, data=form)

    assert response.status_code == 422
    assert "Välj en dag under 2017." in response.words
    assert response.value("place") == "Kommunhuset"


def test_duty_is_marked_done_and_undone_on_its_page(office, world):
    assert "Årsredovisning för 2016" in office.get(PLAN).words
    form = office.get(DUTY).form()
    wrong = office.post(DUTY, data=form | {"done_on": "2017-02-16", "reference": "§ 12"})
    assert "Ange dagens datum eller ett tidigare." in wrong.words

    page = office.get(office.post(DUTY, data=form | {"done_on": "2017-02-10", "reference": "§ 12"}).location)
    assert "2017-02-10, § 12" in page.words
    assert office.get(DUTY).value("reference") == "§ 12"

    page = office.get(office.post(f"{DUTY}/angra").location)

    assert "§ 12" not in page.words


def test_a_duty_that_is_not_done_is_a_task_after_the_turn_of_the_year(app, db_session, world):
    director = cycle.office(world)

    def list_task_urls_after_marking(kind, day=date(2018, 1, 5)):
        done = {"year": 2017, "kind": kind, "done_on": date(2017, 2, 10), "reference": "§ 3"}
        calendar.mark_duty(db_session, actor=director, **done)
        with app.test_request_context():
            return [task.href for task in list_duty_tasks(db_session, director, day)]

    late = [f"{PLAN}/uppgift/{duty_slug}" for duty_slug in ("consultation", "budget")]
    assert list_task_urls_after_marking(DutyKind.ANNUAL_REPORT) == late
    assert not set(late) & set(list_task_urls_after_marking(DutyKind.ANNUAL_REPORT, date(2018, 10, 1)))
    assert list_task_urls_after_marking(DutyKind.BUDGET) == []


@pytest.mark.parametrize("path", [f"{PLAN}/uppgift/okand", f"{PLAN}/99", f"{PLAN}.docx", PLAN.replace("2017", "0000")])
def test_what_does_not_exist_is_not_found(office, world, path):
    assert office.get(path).status_code == 404


def test_the_plan_is_fetched_as_word(office, proposed):
    answer = office.get(f"{PLAN}.docx")

    assert answer.mimetype.endswith("wordprocessingml.document")
    assert answer.data.startswith(b"PK")


def test_the_board_reads_the_plan_and_changes_nothing(office, new_client, sign_in, world, proposed):
    member = new_client()
    sign_in(member, world.chair)

    page = member.get(PLAN)
    assert "Styrelsen 2017-02-24" in page.words
    assert "Fastställ planen" not in page.words
    assert member.get(f"{PLAN}/nytt").status_code == 403
    assert "när kansliet har gjort den" in member.get("/sammantraden/plan/2018").words


def test_rule_f20_the_office_is_reminded_in_march_and_nobody_else(office, new_client, sign_in, world, clock):
    reminder = "Årsredovisning för 2016"
    assert reminder not in office.get("/oversikt").words
    clock.stop("2017-03-01T09:00")
    sign_in(office, world.director)
    assert reminder in office.get("/oversikt").words
    member = new_client()
    sign_in(member, world.chair)
    assert reminder not in member.get("/oversikt").words


def test_rule_f18_a_cancelled_meeting_does_not_decide_the_budget(office, proposed):
    lacking = "då budgeten för 2018 ska beslutas"
    office.post(f"{PLAN}/faststall")
    assert lacking not in office.get(PLAN).words

    office.post("/sammantraden/2017-11-17/stall-in", data={"reason": "Förhinder"})

    assert lacking in office.get(PLAN).words


def test_plan_page_stays_within_its_statement_budget(office, proposed, counting):
    office.post(f"{PLAN}/faststall")
    office.get(PLAN)
    with counting() as statements:
        office.get(PLAN)
    assert len(statements) <= 13, "\n".join(statements)


def test_separately_planned_meeting_is_listed_in_the_plan(office, db_session, world, proposed):
    office.post(f"{PLAN}/faststall")
    make.create_meeting(db_session, world, held_on=date(2017, 5, 3))
    make.create_meeting(db_session, world, held_on=date(2018, 1, 17))

    page = office.get("/sammantraden")
    assert 'href="/sammantraden/2017-05-03"' in page.text
    assert "Styrelsen 2017-05-03" in page.words
    document = Document(BytesIO(office.get(f"{PLAN}.docx").data))
    cells = [cell.text for table in document.tables for row in table.rows for cell in row.cells]
    assert "ons 3 maj" in cells

    unplanned = office.get(PLAN.replace("2017", "2018"))
    assert "Styrelsen 2018-01-17" in page.words
    assert "Föreslå en plan" in unplanned.words


def test_duty_can_be_marked_not_applicable(office, world):
    page = office.get("/sammantraden/plan/2017/uppgift/annual_report")
    form = next(
        form_element for form_element in page.tree.iter("form") if "galler-inte" in (form_element.get("action") or "")
    )

    response = office.post(form.get("action"))

    assert "Inte aktuellt" in office.get(response.location).words
