"""Meeting mode: the current §, saving while navigating, and what the page shows."""

from typing import Any

import pytest
from sqlalchemy.orm import Session

from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.meetings.agenda.models import AgendaItem
from app.meetings.minutes.models import Room
from app.meetings.minutes.services import access
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories.minutes import SeedMeeting, seed_minutes_closed, seed_minutes_opened, seed_minutes_summoned
from tests.support.html_client import HtmlClient, get_version_number

PAGE = "/sammantraden/2016-11-18/motet"
WALL = f"{PAGE}/vagg"
JSON = {"Accept": "application/json"}
ROOM_STATEMENTS = 18
POLL_STATEMENTS = 4  # who asks (two), the meeting, whether there is something new


@pytest.fixture
def opened(db_session: Session, clock: Any) -> SeedMeeting:
    clock.stop("2016-11-18T09:00")
    return seed_minutes_opened(db_session)


@pytest.fixture
def member(new_client: Any, sign_in: Any, opened: SeedMeeting) -> HtmlClient:
    browser: HtmlClient = new_client()
    sign_in(browser, opened.user("anneli"))
    return browser


def go_to_paragraph(opened: SeedMeeting, number: int) -> None:
    """Make a § the meeting's current one."""
    access.set_current_paragraph(
        opened.session, actor=opened.actor, meeting=opened.meeting, paragraph_id=opened.paragraph(number)
    )


def find_current_number(opened: SeedMeeting) -> int | None:
    """Return the number of the meeting's current §, or None."""
    opened.session.expire_all()
    room = opened.session.get(Room, opened.meeting.id)
    paragraph = opened.facts.paragraph(room.paragraph_id) if room else None
    return paragraph.number if paragraph else None


def get_current_form(office: HtmlClient) -> dict[str, Any]:
    """Return the form fields of the current §."""
    return office.get(PAGE).form(PAGE)


def test_reselecting_the_current_paragraph_keeps_its_start_time(opened: SeedMeeting, clock: Any) -> None:
    go_to_paragraph(opened, 60)
    began = clock.move(minutes=0)
    clock.move(minutes=5)
    go_to_paragraph(opened, 60)
    assert opened.session.get_one(Room, opened.meeting.id).since == began
    go_to_paragraph(opened, 61)
    assert opened.session.get_one(Room, opened.meeting.id).since == clock.move(minutes=0)
    assert find_current_number(opened) == 61


def test_the_room_goes_to_no_paragraph_of_another_meeting(opened: SeedMeeting) -> None:
    with pytest.raises(NotFound):
        access.set_current_paragraph(opened.session, actor=opened.actor, meeting=opened.meeting, paragraph_id=999_999)


def test_the_room_does_not_move_before_the_meeting_is_opened(db_session: Session) -> None:
    seed_meeting = seed_minutes_summoned(db_session)
    with pytest.raises(DomainError) as refused:
        access.set_current_paragraph(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting, paragraph_id=1)
    assert refused.value.code == "minutes.not_open"


def test_removing_the_current_paragraph_leaves_none_current(opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 62)
    paragraph_edits.remove_paragraph(
        opened.session, actor=opened.actor, meeting=opened.meeting, paragraph_id=opened.paragraph(62)
    )
    assert find_current_number(opened) is None


def test_before_any_paragraph_the_first_one_waits_to_be_begun(office: HtmlClient, opened: SeedMeeting) -> None:
    page = office.get(PAGE)
    assert "§ 57" in page.words
    assert "Inte påbörjad" in page.words
    form = page.form(PAGE) | {"do": f"go:{opened.paragraph(57)}"}
    assert office.post(PAGE, data=form).location.endswith(PAGE)
    assert find_current_number(opened) == 57
    assert "Pågått mindre än en minut" in office.get(PAGE).words


def test_looking_at_the_page_does_not_move_the_room(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 60)
    for address in (PAGE, f"{PAGE}/paragrafer.json", WALL, f"{WALL}.json"):
        assert office.get(address).status_code == 200
    assert office.get(f"{PAGE}/ga").status_code == 405
    assert find_current_number(opened) == 60


def test_next_saves_what_is_written_and_takes_up_the_next_paragraph(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 61)
    form = get_current_form(office) | {"clauses-0": "godkänna budgeten", "notes": "Frågor besvarades."}
    office.post(PAGE, data=form | {"do": "next"})
    assert find_current_number(opened) == 62
    paragraph = opened.facts.at(5)
    assert paragraph.clauses[0] == "godkänna budgeten"
    assert paragraph.notes == "Frågor besvarades."
    assert not paragraph.from_proposal
    office.post(PAGE, data=get_current_form(office) | {"do": "previous"})
    assert find_current_number(opened) == 61
    assert opened.facts.at(6).from_proposal  # going back says nothing about having read it


def test_any_paragraph_of_the_list_is_one_button_away(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 61)
    form = get_current_form(office) | {"notes": "Påbörjat", "do": f"go:{opened.paragraph(68)}"}
    office.post(PAGE, data=form)
    assert find_current_number(opened) == 68
    assert opened.facts.at(5).notes == "Påbörjat"
    office.post(PAGE, data=get_current_form(office) | {"do": "go:999999"})
    assert find_current_number(opened) == 68
    office.post(PAGE, data=get_current_form(office) | {"do": "save"})
    assert find_current_number(opened) == 68


def test_the_first_and_the_last_paragraph_have_nothing_beyond(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 57)
    office.post(PAGE, data=get_current_form(office) | {"do": "previous"})
    assert find_current_number(opened) == 57
    go_to_paragraph(opened, 70)
    page = office.get(PAGE)
    assert "Nästa" not in page.words
    office.post(PAGE, data=page.form(PAGE) | {"do": "next"})
    assert find_current_number(opened) == 70


def test_invalid_form_keeps_the_input_and_the_current_paragraph(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 61)
    page = office.post(PAGE, data=get_current_form(office) | {"heading": "", "notes": "kvar", "do": "next"})
    assert page.status_code == 422
    assert page.value("notes") == "kvar"
    assert "Skriv en rubrik för paragrafen." in page.words
    assert find_current_number(opened) == 61
    response = office.post(PAGE, data=get_current_form(office) | {"heading": ""}, headers=JSON)
    assert [error["text"] for error in response.json["wrong"]] == ["Skriv en rubrik för paragrafen."]


def test_autosave_saves_and_never_moves_the_room(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 62)
    form = get_current_form(office) | {"notes": "Under tiden"}
    answer = office.post(PAGE, data=form | {"do": f"go:{opened.paragraph(65)}"}, headers=JSON)
    assert answer.json.keys() == {"saved_at", "version", "parts", "hidden"}
    assert (answer.json["saved_at"], get_version_number(answer.json)) == ("09.00", get_version_number(form) + 1)
    assert opened.facts.at(6).from_proposal
    assert find_current_number(opened) == 62
    form |= {"version": answer.json["version"], "do": "save"}
    assert office.post(PAGE, data=form, headers=JSON).status_code == 200
    assert not opened.facts.at(6).from_proposal


def test_rows_are_added_without_script(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 62)
    page = office.post(PAGE, data=get_current_form(office) | {"do": "add", "notes": "inte sparat än"})
    assert page.value("clauses-3") == ""
    assert page.value("notes") == "inte sparat än"


def test_json_request_selects_a_paragraph_and_returns_its_current_form(office: HtmlClient, opened: SeedMeeting) -> None:
    paragraph_id = opened.paragraph(63)
    response = office.post(f"{PAGE}/ga", data={"paragraph": paragraph_id}, headers=JSON)
    assert list(response.json["sheets"]) == [str(paragraph_id)]
    sheet = response.json["sheets"][str(paragraph_id)]
    assert opened.facts.at(7).heading in sheet
    assert f'name="version" value="{opened.facts.at(7).version} ' in sheet.replace("\n", "")
    assert 'data-elapsed="0"' in sheet
    assert response.json["rows"].count("data-room-go") == 14
    assert find_current_number(opened) == 63
    assert office.post(f"{PAGE}/ga", data={"paragraph": paragraph_id}).location.endswith(PAGE)
    assert office.post(f"{PAGE}/ga", data={"paragraph": 999_999}).status_code == 404


def test_json_lists_every_paragraph_for_offline_use(office: HtmlClient, opened: SeedMeeting) -> None:
    response = office.get(f"{PAGE}/paragrafer.json")
    assert set(response.json["sheets"]) == {str(paragraph.id) for paragraph in opened.facts.paragraphs}


def test_two_secretaries_see_both_texts(office: HtmlClient, new_client: Any, sign_in: Any, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 62)
    chair = new_client()
    sign_in(chair, opened.user("ingrid"))
    office_form, chair_form = get_current_form(office), get_current_form(chair)
    chair.post(PAGE, data=chair_form | {"notes": "Ordförandens rader", "do": "save"})
    conflicting_edit = office_form | {"notes": "Kansliets rader", "do": "next"}
    assert office.post(PAGE, data=conflicting_edit, headers=JSON).status_code == 409
    page = office.post(PAGE, data=conflicting_edit)
    assert page.status_code == 409
    for text in ("Ordförandens rader", "Kansliets rader"):
        assert text in page.words
    assert f'data-forget="paragraf-{opened.paragraph(62)}"' in page.text
    assert find_current_number(opened) == 62
    settled = page.form() | {"notes": "Bådas rader"}
    assert office.post(PAGE, data=settled).status_code == 303
    assert opened.facts.at(6).notes == "Bådas rader"
    assert find_current_number(opened) == 63  # the button that was pressed still holds


def test_saving_a_removed_paragraph_shows_the_unsaved_text(office: HtmlClient, opened: SeedMeeting) -> None:
    go_to_paragraph(opened, 62)
    form = get_current_form(office) | {"notes": "Det jag skrev"}
    paragraph_edits.remove_paragraph(
        opened.session, actor=opened.actor, meeting=opened.meeting, paragraph_id=opened.paragraph(62)
    )
    opened.session.commit()
    page = office.post(PAGE, data=form)
    assert page.status_code == 409
    assert page.value("notes") == "Det jag skrev"


def test_the_page_shows_planned_time_quorum_who_serves_recusal_and_annexes(
    office: HtmlClient, opened: SeedMeeting, clock: Any
) -> None:
    item = opened.session.get_one(AgendaItem, opened.facts.at(5).agenda_item_id)
    item.planned_minutes = 15
    go_to_paragraph(opened, 61)
    clock.move(minutes=7)
    page = office.get(PAGE)
    assert "Pågått 7 min" in page.words
    assert "Planerat 15 min" in page.words
    assert "Sedan kl. 09.00" in page.words
    assert opened.facts.at(5).annexes[0].title in page.words
    assert "beslutsför" in page.words
    assert "Ingrid Sandahl , leder paragrafen" in page.words


def test_the_room_page_costs_a_fixed_number_of_statements(
    office: HtmlClient, opened: SeedMeeting, counting: Any
) -> None:
    go_to_paragraph(opened, 61)
    office.get(PAGE)
    for url in (PAGE, f"{PAGE}/paragrafer.json"):
        with counting() as statements:
            office.get(url)
        assert len(statements) <= ROOM_STATEMENTS, "\n".join(statements)


def test_meeting_mode_redirects_before_the_meeting_is_opened(
    client: HtmlClient, sign_in: Any, db_session: Session
) -> None:
    seed_meeting = seed_minutes_summoned(db_session)
    sign_in(client, seed_meeting.user("helena"))
    assert client.get(PAGE).location.endswith("/narvaro")


def test_meeting_mode_requires_permission_to_edit_the_minutes(
    member: HtmlClient, opened: SeedMeeting, client: HtmlClient, sign_in: Any
) -> None:
    for url in (PAGE, f"{PAGE}/paragrafer.json"):
        assert member.get(url).status_code in {403, 404}
    assert member.post(f"{PAGE}/ga", data={"paragraph": 1}).status_code in {403, 404}
    sign_in(client, Role.APPLICANT)
    assert client.get(WALL).status_code == 403


def test_meeting_mode_goes_on_while_the_minutes_are_drafted_until_they_are_frozen(
    client: HtmlClient, sign_in: Any, db_session: Session
) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    sign_in(client, seed_meeting.user("helena"))
    assert "Protokoll skrivs" in client.get(PAGE).words
    minutes_lock.freeze_minutes(
        db_session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        version=minutes_lock.compute_fingerprint(db_session, seed_meeting.facts),
    )
    assert client.get(PAGE).location.endswith("/justering")


def test_a_meeting_without_paragraphs_asks_for_the_first_one(office: HtmlClient, opened: SeedMeeting) -> None:
    for row in opened.facts.paragraphs:
        paragraph_edits.remove_paragraph(
            opened.session, actor=opened.actor, meeting=opened.meeting, paragraph_id=row.id
        )
    assert office.get(PAGE).location.endswith("/protokoll/skriv/ny")
