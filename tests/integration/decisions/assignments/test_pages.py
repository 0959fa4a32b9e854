"""Pages of commissions: given at a §, listed, reported, as a Word list."""

from datetime import timedelta
from io import BytesIO

import docx
import pytest

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.decisions.assignments import queries
from app.documents.files.domain import DOCX
from app.documents.secret_text.queries.files import read_text
from app.kernel.core import clock as kernel_clock
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.factories.people import create_login, create_person

DAY = "/sammantraden/2016-11-18/protokoll/skriv"


@pytest.fixture
def meeting(db_session, world):
    drafted = cycle.create_closed_meeting(db_session, world)
    db_session.commit()
    return drafted


def find_place(session, meeting, heading="Förlängning"):
    rows = cycle.load_minutes_facts(session, meeting).paragraphs
    return next(paragraph.place for paragraph in rows if paragraph.heading.startswith(heading))


def post_commission(browser, place, **values):
    page = browser.get(f"{DAY}/{place}/uppdrag")
    form = page.form() | {"to_words": "kansliet", "what": "ta fram en plan", **values}
    return browser.post(f"{DAY}/{place}/uppdrag", data=form)


def attest(session, world, meeting):
    version = minutes_lock.freeze_minutes(session, actor=cycle.office(world), meeting=meeting)
    for user in cycle.signers(world):
        cycle.sign(session, meeting, version, user)
    session.commit()


def get_only_commission(session):
    session.expire_all()
    [row] = queries.list_commissions(session)
    return row


def test_a_withdrawn_paragraph_is_not_locked_while_it_gives_a_commission(db_session, world, meeting, as_user):
    browser, url = as_user(world.director), f"{DAY}/{find_place(db_session, meeting)}"
    post_commission(browser, find_place(db_session, meeting))

    form = browser.get(f"{url}/utfall").form()
    browser.post(f"{url}/utfall", data=form | {"outcome": "withdrawn"})

    problems = minutes_lock.list_freezing_problems(db_session, cycle.load_minutes_facts(db_session, meeting))
    place = find_place(db_session, meeting)
    codes = [problem.code for problem in problems if problem.position == place]
    assert codes == ["freeze.withdrawn_decides"]
    browser.post(f"/uppdrag/{get_only_commission(db_session).id}/ta-bort")
    attest(db_session, world, meeting)
    assert queries.list_commissions(db_session) == []


def test_a_commission_is_given_at_a_paragraph_and_shown_there(db_session, world, meeting, as_user):
    browser = as_user(world.director)
    place = find_place(db_session, meeting)
    assert "Ge ett uppdrag" in browser.get(f"{DAY}?oppen={place}").words
    page = post_commission(browser, place, due_on="2017-01-31", person=str(world.chair.person_id))
    assert page.location.endswith(f"#rad-{place}")
    page = browser.get(f"{DAY}?oppen={place}")
    assert "uppdra till kansliet att ta fram en plan" in page.text
    assert "senast 2017-01-31" in page.words
    assert "/uppdrag/" in page.text
    assert "/uppdrag/" not in as_user(world.chair).get(f"{DAY}?oppen={place}").text  # not hers to read yet
    row = get_only_commission(db_session)
    page = browser.get(f"/uppdrag/{row.id}")
    assert "Väntar på justering" in page.words
    page = browser.post(f"/uppdrag/{row.id}/ta-bort", data=page.form(f"/uppdrag/{row.id}/ta-bort"))
    assert page.status_code == 303
    db_session.expire_all()
    assert queries.list_commissions(db_session) == []


def test_invalid_commission_shows_field_errors(db_session, world, meeting, as_user):
    browser = as_user(world.director)
    place = find_place(db_session, meeting)
    page = post_commission(browser, place, what="", to_words="")
    assert page.status_code == 422
    assert "Skriv vad som ska göras." in page.words
    page = post_commission(browser, place, to_words="", person="x")
    assert "Skriv vem som får uppdraget" in page.words
    assert browser.get(f"{DAY}/99/uppdrag").status_code == 404


def test_only_minute_writers_may_give_commissions(db_session, world, meeting, as_user):
    place = find_place(db_session, meeting)
    assert as_user(world.board_users[2]).get(f"{DAY}/{place}/uppdrag").status_code == 403
    attest(db_session, world, meeting)
    page = as_user(world.director).get(f"{DAY}/{place}/uppdrag")
    assert page.status_code == 303


def test_list_shows_members_only_attested_commissions_and_can_be_filtered(db_session, world, meeting, as_user, clock):
    office, member = as_user(world.director), as_user(world.board_users[2])
    assert "Inga uppdrag ännu" in office.get("/uppdrag").words
    place = find_place(db_session, meeting)
    post_commission(office, place, due_on="2016-11-30")
    assert "Ta fram en plan" in office.get("/uppdrag").words
    assert "Inga uppdrag ännu" in member.get("/uppdrag").words
    attest(db_session, world, meeting)
    clock.stop(kernel_clock.now() + timedelta(days=20))
    member = as_user(world.board_users[2])
    page = member.get("/uppdrag")
    assert "1 uppdrag är försenat" in page.words
    assert "§ 5, 2016-11-18" in page.words
    assert "Ta fram en plan" in member.get("/uppdrag?visa=late&person=Kansliet").words
    assert "Inga uppdrag matchar urvalet" in member.get("/uppdrag?visa=reported").words
    assert "Inga uppdrag matchar urvalet" in member.get("/uppdrag?visa=alla&person=Någon").words
    assert "Ta fram en plan" in member.get("/uppdrag?visa=annat").words


def test_assignee_can_report_and_outsiders_cannot_see_the_commission(db_session, world, meeting, as_user):
    guest = create_login(db_session, create_person(db_session))
    other = create_login(db_session, create_person(db_session, "Bo Ek"))
    db_session.commit()
    office = as_user(world.director)
    post_commission(office, find_place(db_session, meeting), person=str(guest.person_id))
    row = get_only_commission(db_session)
    browser = as_user(guest)
    assert browser.get(f"/uppdrag/{row.id}").status_code == 404
    attest(db_session, world, meeting)
    assert as_user(other).get(f"/uppdrag/{row.id}").status_code == 404
    assert "Redovisa uppdraget" not in as_user(world.board_users[2]).get(f"/uppdrag/{row.id}").words

    url = f"/uppdrag/{row.id}"
    page = browser.get(url)
    empty_response = browser.post(url, data=page.form() | {"text": ""})
    assert "Skriv vad som har gjorts." in empty_response.words
    early_response = browser.post(url, data=page.form() | {"text": "Klart", "reported_on": "2016-11-01"})
    assert "Uppdraget gavs den 18 november 2016" in early_response.words
    response = browser.post(url, data=page.form() | {"text": "Klart\n\nMed råge", "register": "y"})
    assert response.status_code == 303
    page = browser.get(url)
    assert "Med råge" in page.words
    assert "Redovisat" in page.words
    assert get_only_commission(db_session).report == "Klart\n\nMed råge"


def test_word_list_contains_attested_commissions(db_session, world, meeting, as_user):
    office = as_user(world.director)
    post_commission(office, find_place(db_session, meeting), due_on="2017-01-31")
    attest(db_session, world, meeting)
    response = office.get("/uppdrag/uppdragslista.docx")
    document = docx.Document(BytesIO(response.data))
    cells = [cell.text for table in document.tables for row in table.rows for cell in row.cells]
    assert "Ta fram en plan" in cells
    assert "Kansliet" in cells
    assert "2017-01-31" in cells


def test_rule_o3_the_word_list_names_a_secret_paragraph_and_does_not_quote_it(db_session, world, meeting, as_user):
    office = as_user(world.director)
    post_commission(office, find_place(db_session, meeting))
    attest(db_session, world, meeting)
    row = get_only_commission(db_session)
    mark = Confidentiality("39 kap. 2 § OSL", "Förbundet", meeting.held_on)
    register_marks.mark_case(db_session, actor=cycle.office(world), case_id=row.case_id, mark=mark)

    text = read_text(office.get("/uppdrag/uppdragslista.docx").data, DOCX)

    assert ("fram en plan" in text, str(meeting.held_on) in text) == (False, True)
