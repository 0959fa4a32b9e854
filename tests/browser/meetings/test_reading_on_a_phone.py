"""A member reads three applications on a phone, finds a word in them, and reads them offline the next morning."""

import re
from datetime import time
from typing import Any
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Page, expect
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from app.association.organisation.models import Seat
from app.documents.files import services as files
from app.documents.files.services.templates import load_sample
from app.documents.kinds import ANSOKAN, GRUPPRAPPORT, RAPPORT
from app.funding.applications.queries import list_submissions
from app.funding.applying.documents import rebuild_submission_context
from app.funding.preparation.services.board import agenda as placing
from app.funding.preparation.services.board import briefs
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.queries.items.agenda import list_item_entities
from app.meetings.agenda.services.annexes import annex_files
from tests.browser.meetings.test_reading import DAY, HELD, PAGE, READY, get_user, list_paper_caches
from tests.factories import board
from tests.factories import meetings as make
from tests.factories.applications import full_answers
from tests.factories.people import create_world

pytestmark = pytest.mark.thorough(reason="saves a whole meeting's papers in a new browser")

WORDS = {"Ny kurs": "växthusodling", "Språk i köket": "storköksutbildning", "Växtplats": "trädgårdsterapi"}
SMALLEST_TYPE = """() => Math.min(...[...document.querySelectorAll(".reading-text :is(p, li, dd, td)")].map(
  (element) => parseFloat(getComputedStyle(element).fontSize)))"""
# What reaches past the window, or has to be scrolled sideways.
TOO_WIDE = """() => [...document.querySelectorAll(".reading-text *:not(thead *, thead, .visually-hidden)")].filter(
  (element) => element.getBoundingClientRect().right > innerWidth).map((element) => element.outerHTML.slice(0, 120))"""


def load_three_applications(session: Session) -> None:
    world = create_world(session)
    session.execute(update(Seat).values(valid_to=None))
    actor = make.director(world)
    meeting = make.create_meeting(session, world, held_on=HELD, starts_at=time(9))
    for name, word in WORDS.items():
        answers = full_answers(initiative={"name": name}, need={"analysis": f"Här saknas {word}."})
        application = board.create_ready_application(session, world, answers=answers)
        board.propose(session, world, application)
        placing.put_on_agenda(session, actor=actor, application_id=application.id, meeting_id=meeting.id, papers=())
        item = next(item for item in list_item_entities(session, meeting.id) if item.case_id == application.case_id)
        context = rebuild_submission_context(session, application, list_submissions(session, application.id)[0])
        submitted = files.render_and_store(session, ANSOKAN, context, actor=actor, filename="Ansökan.docx")
        brief = briefs.make_brief(session, actor=actor, application_id=application.id)
        papers = [(f"Beredningsunderlag, {name}", brief.id, ""), (f"Ansökan, {name}", submitted.id, "")]
        annex_files.attach_stored_files(session, actor=actor, meeting=meeting, item_id=item.id, papers=papers)
    for kind in (GRUPPRAPPORT, RAPPORT):
        file = files.render_and_store(session, kind, load_sample(kind), actor=actor, filename="Rapport.docx")
        papers = [(kind.title, file.id, "")]
        annex_files.attach_stored_files(session, actor=actor, meeting=meeting, item_id=item.id, papers=papers)
    make.send_summons(session, world, meeting, link=f"https://klubba.example{DAY}")


def expect_everything_readable(page: Page) -> None:
    expect(page.locator("html.js-ready")).to_be_attached()
    expect(page.locator(".reading-text > .document")).to_have_count(8)
    assert page.evaluate(TOO_WIDE) == []
    assert page.evaluate(SMALLEST_TYPE) >= 14
    for word in WORDS.values():
        assert page.evaluate("(word) => window.find(word, false, false, true)", word)


def test_three_applications_are_read_on_a_phone_and_offline_the_next_morning(
    live_server: Any, open_page: Any, enter: Any, app: Any, clock: Any, axe: Any
) -> None:
    page = open_page(live_server(load_three_applications), width=390)
    with app.app_context(), Session(app.extensions["engine"]) as session:
        body = session.scalars(select(OutboxMessage.body).order_by(OutboxMessage.id.desc())).first()
    link = urlsplit(re.search(r"Läs handlingarna: (\S+)", body)[1]).path
    enter(page, get_user(app, "Kent"))

    page.goto(link)
    expect(page.locator("[data-worker]")).to_have_text(READY)
    expect(page.get_by_text("Du läser en sparad kopia")).to_be_hidden()
    expect_everything_readable(page)
    axe(page)

    clock.move(days=1)
    page.goto(link)
    expect(page.get_by_role("heading", level=1)).to_contain_text("Logga in")
    page.goto("/anslagstavla", wait_until="networkidle")
    assert len(list_paper_caches(page)) == 1

    page.context.set_offline(True)
    page.goto(link)
    assert urlsplit(page.url).path == PAGE
    expect(page.locator("[data-saved-copy]")).to_contain_text("Kopian sparades 15 februari 2017 kl. 12.00")
    expect(page.get_by_text("Du läser en sparad kopia")).to_be_visible()
    expect_everything_readable(page)

    page.set_viewport_size({"width": 320, "height": 640})
    page.get_by_role("button", name="Störst text", exact=True).click()
    assert page.evaluate(TOO_WIDE) == []
    assert page.evaluate(SMALLEST_TYPE) >= 21
