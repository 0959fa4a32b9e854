"""The lock page shows the minutes, and marks what Klubba filled in or wonders about."""

import io
import zipfile
from datetime import time

import pytest
from flask import get_template_attribute
from lxml import html
from sqlalchemy import update

from app.association.organisation.models import Setting
from app.documents.files import services as files
from app.documents.kinds import PROTOKOLL
from app.meetings.minutes.domain.terms import Capacity
from app.meetings.minutes.models import Attendance
from app.meetings.minutes.services import access
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.support.page_lint import text_of
from tests.support.paper import map_notes

pytestmark = pytest.mark.slow

DAY = "/sammantraden/2016-11-18"
LOCK = f"{DAY}/las"


def press(office, note, label):
    url, fields = note.presses[label]
    return map_notes(office.post(url, data=fields, follow_redirects=True).text)


def test_an_ordinary_meeting_is_asked_about_attendance_and_closing_time(db_session, world, as_user, clock):
    meeting = cycle.create_summoned_meeting(db_session, world)
    db_session.add(Setting(name="appeal_court", value="Förvaltningsrätten i Umeå", changed_at=cycle.AFTERNOON))
    cycle.open_with_duties(db_session, world, meeting)
    cycle.read_every_decision(db_session, world, meeting)
    clock.stop(f"2016-11-18T{meeting.starts_at:%H}:50")
    closing = f"{meeting.starts_at:%H}.50"
    office = as_user(world.director)

    page = office.get(LOCK)
    shown = {key: note for key, note in map_notes(page.text).items() if not key.startswith("empty")}

    assert {key: note.kind for key, note in shown.items()} == {"attendance": "assumed", "closed_at": "assumed"}
    assert {world.chair.person.name, f"{meeting.starts_at:%H.%M}"} <= set(shown["attendance"].marked)
    assert shown["closed_at"].title == "Sluttiden är klockan just nu"
    assert shown["closed_at"].marked == ("Plats och tid", closing, f"Ordföranden avslutar sammanträdet kl. {closing}.")
    assert page.form()["closed_at"] == closing
    assert page.tree.xpath("//*[@data-final-button]//*[self::a or self::button]/@href") == ["#attendance"]
    cover_marks = page.tree.xpath("//*[@class='document-present']//mark[@data-marks='attendance']")
    assert len(cover_marks) == len(page.tree.xpath("//*[@class='document-present']//tbody/tr")) + 1  # and the heading
    assert "closed_at" not in press(office, shown["closed_at"], "Det stämmer")
    assert f"Ordföranden avslutar sammanträdet kl. {closing}." in office.get(LOCK).words
    assert "attendance" not in press(office, shown["attendance"], "Det stämmer")
    assert office.get(LOCK).tree.xpath("//*[@data-final-button]//button")

    db_session.execute(update(Attendance).where(Attendance.capacity == Capacity.REGULAR).values(present=False))
    db_session.commit()
    assert "attendance" in map_notes(office.get(LOCK).text)


def test_a_whole_sentence_is_marked(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    worded = cycle.load_minutes_facts(db_session, meeting).at(5)
    texts = {"heading": worded.heading, "clauses": ["Styrelsen antar planen."]}
    paragraph_edits.save_paragraph(
        db_session, actor=None, meeting=meeting, paragraph_id=worded.id, version=worded.version, **texts
    )

    note = map_notes(as_user(world.director).get(LOCK).text)[f"whole_sentence:{worded.id}"]

    assert note.kind == "remark"
    assert note.marked[0].startswith("Styrelsen antar planen")


@pytest.mark.parametrize("is_blocked", [False, True])
def test_the_planned_end_is_marked_in_minutes_begun_the_day_after(db_session, world, as_user, clock, is_blocked):
    meeting = cycle.create_summoned_meeting(db_session, world)
    clock.stop("2016-11-19T10:00")
    cycle.open_with_duties(db_session, world, meeting)
    cycle.read_every_decision(db_session, world, meeting)
    if is_blocked:
        db_session.execute(update(Attendance).values(attests=False))

    shown = map_notes(as_user(world.director).get(LOCK).text)

    assert any(note.kind == "blocking" for note in shown.values()) == is_blocked
    closing = f"{meeting.ends_at:%H.%M}"
    assert shown["closed_at"].marked == ("Plats och tid", closing, f"Ordföranden avslutar sammanträdet kl. {closing}.")
    assert shown["closed_at"].text.startswith("Tiden är kallelsens.")


def test_a_refused_lock_keeps_the_corrected_start(db_session, world, as_user, clock):
    meeting = cycle.create_summoned_meeting(db_session, world)
    clock.stop("2016-11-18T07:00")
    cycle.open_with_duties(db_session, world, meeting)
    db_session.execute(update(Attendance).values(attests=False))
    db_session.commit()

    refused = as_user(world.director).post(LOCK, data={"opened_at": "06.00", "closed_at": "07.00"})

    db_session.expire_all()
    facts = cycle.load_minutes_facts(db_session, meeting)
    assert (refused.status_code, facts.opened_at, facts.closed_at) == (422, time(6), None)


def test_the_att_satser_are_printed_before_the_conditions(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    context = access.build_current_context(db_session, cycle.load_minutes_facts(db_session, meeting))
    stored = ["bevilja medlen", "Villkor:\xa0Lokalen är klar.", "förklara paragrafen omedelbart justerad"]
    context["paragrafer"][4]["beslut"] = list(stored)

    word = files.render_document(db_session, PROTOKOLL, context).content

    text = zipfile.ZipFile(io.BytesIO(word)).read("word/document.xml").decode()
    assert text.index("bevilja medlen") < text.index("förklara paragrafen") < text.index("Lokalen är klar")
    assert context["paragrafer"][4]["beslut"] == stored


def test_the_page_prints_the_label_once_over_several_conditions(app):
    clauses = ["bevilja medlen", "Villkor:\xa0Lokalen är klar.", {"text": "Villkor:\xa0Planen är antagen."}]
    with app.test_request_context():
        decision = html.fromstring(str(get_template_attribute("documents/kinds/_parts.html", "att")(clauses)))

    assert text_of(decision) == "att bevilja medlen Villkor: Lokalen är klar. Planen är antagen."
    assert decision.xpath(".//ul/li/text()") == ["Lokalen är klar.", "Planen är antagen."]
