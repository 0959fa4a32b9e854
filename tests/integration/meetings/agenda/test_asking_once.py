"""A correct annex number raises no question, and an answer or a choice is not asked for again."""

from datetime import date

import pytest

from app.meetings.agenda.queries.items.agenda import load_agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY
from tests.integration.meetings.agenda.test_annex_references import Desk
from tests.integration.meetings.agenda.test_summons_notes import press, read_notes

PROPOSAL = "Förslag till beslut:\natt godkänna bokslutet"


@pytest.fixture
def desk(db_session, office, director, meeting):
    return Desk(db_session, office, director, meeting)


def paste(desk, text):
    (url,) = desk.client.get(f"{DAY}/dagordning").tree.xpath("//form[.//*[@name='headings']]/@action")
    desk.client.post(url, data={"headings": f"5. Bokslut\n{text}"})
    return next(row.id for row in load_agenda(desk.session, desk.meeting.id) if row.heading == "Bokslut")


def list_item_notes(desk):
    return [note for key, note in read_notes(desk.client).items() if key.startswith(("item:", "annexes:"))]


@pytest.mark.parametrize("minutes_at", [0, 1, 2])
def test_pasted_numbers_find_their_annexes_in_any_order_and_then_follow(desk, minutes_at):
    item_id = paste(desk, f"Se bokslutet (bilaga 2) och styrkortet (bilaga 3).\n{PROPOSAL}")
    uploads = [(item_id, "Bokslut"), (item_id, "Styrkort")]
    uploads.insert(minutes_at, (load_agenda(desk.session, desk.meeting.id)[0].id, "Protokoll"))
    for upload in uploads:
        desk.attach(*upload)
    assert desk.row(item_id).remarks == []

    desk.attach_first("Karta")

    assert desk.row(item_id).background == "Se bokslutet (bilaga 3) och styrkortet (bilaga 4)."
    assert list_item_notes(desk) == []


@pytest.mark.parametrize("text", ["Se bilaga 2.", "Läs bilaga 2 i förväg."])
def test_a_number_that_may_match_by_chance_is_asked_about_only_when_it_moves(desk, text):
    item_id = paste(desk, f"{text}\n{PROPOSAL}")
    desk.attach(item_id, "Bokslut")
    desk.attach(item_id, "Styrkort")
    assert list_item_notes(desk) == []

    desk.attach_first("Protokoll")

    assert (desk.row(item_id).background, len(list_item_notes(desk))) == (text, 1)


def test_answers_at_the_summons_hold_on_every_page_until_the_text_changes(desk, world):
    item_id = paste(desk, "Indelningen finns i bilaga 7. Summorna framgår av bilaga 7.")
    (annex,) = list_item_notes(desk)
    press(desk.client, annex.presses["Låt det stå"])
    desk.add("Budget", index=0, clauses=["anta budgeten"])
    assert list_item_notes(desk) == []

    make.send_summons(desk.session, world, desk.meeting)
    for path in (DAY, f"{DAY}/dagordning"):
        assert desk.client.get(path).tree.xpath("//a[starts-with(., 'Ärende 6 ')]") == []
    cycle.hold(desk.session, world, desk.meeting)
    assert desk.list_lock_warnings() == []

    paragraphs = cycle.load_minutes_facts(desk.session, desk.meeting).paragraphs
    paragraph = next(each for each in paragraphs if each.agenda_item_id == item_id)
    texts = {"heading": "Bokslut", "background": "Styrelsen läste bilaga 7.", "clauses": paragraph.clauses}
    desk.run(paragraph_edits.save_paragraph, paragraph_id=paragraph.id, version=paragraph.version, **texts)
    assert len(desk.list_lock_warnings()) == 1


def test_a_number_that_is_kept_on_the_agenda_is_not_asked_about_in_other_words(desk):
    desk.press(paste(desk, f"Se bilaga 7.\n{PROPOSAL}"), "Behåll texten")

    assert list_item_notes(desk) == []


@pytest.mark.parametrize("is_person", [True, False])
def test_a_chosen_convener_is_not_asked_about_and_carries_to_later_meetings(desk, world, is_person):
    later = make.create_meeting(desk.session, world, held_on=date(2017, 4, 7), convener_id=None)
    desk.meeting.convener_id = world.chair.person_id
    desk.session.commit()
    chosen = str(world.director.person_id if is_person else 0)

    desk.client.post(f"{DAY}/andra", data=desk.client.get(f"{DAY}/andra").form() | {"convener_id": chosen})

    assert desk.client.get("/sammantraden/nytt").form()["convener_id"] == chosen
    hours = later.hours.as_planned | {"held_on": date(2017, 6, 2)}
    planning.create_meeting(desk.session, actor=desk.actor, body_id=later.body_id, place="Kansliet", **hours)
    for day in ("2017-02-24", "2017-04-07", "2017-06-02"):
        assert f"convener:{later.body_id}" not in read_notes(desk.client, f"/sammantraden/{day}/kallelse")


def test_the_packet_and_the_reminder_are_as_at_the_last_meeting(desk, world):
    meeting = desk.meeting
    for month, is_wanted in ((4, True), (5, False)):
        meeting.remind_unopened = is_wanted
        make.send_summons(desk.session, world, meeting, with_packet=is_wanted)
        meeting = make.create_meeting(desk.session, world, held_on=date(2017, month, 7))

        page = desk.client.get(f"/sammantraden/{meeting.day.slug}/kallelse")
        assert (page.tree.get_element_by_id("with_packet").checked, meeting.remind_unopened) == (is_wanted, is_wanted)
