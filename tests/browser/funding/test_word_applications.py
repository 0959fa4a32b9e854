"""A member gives opinions on three Word applications on a phone, from her summons."""

from datetime import time

import pytest
from playwright.sync_api import expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.funding.applications.domain.states import RECEIVED_TITLE
from app.funding.applications.models import Opinion
from app.funding.applications.services import attach_file
from app.funding.preparation.services.group_meeting import send_summons
from app.kernel.mail.outbox import OutboxMessage
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import director_actor, get_latest_round
from tests.integration.funding.preparation.test_application_page import GUN, NAMES, create_in_round
from tests.integration.funding.preparation.test_one_summons import build_word_file
from tests.integration.funding.preparation.test_send_summons import find_link

pytestmark = pytest.mark.usefixtures("clock")


def load_summoned_meeting(session: Session) -> None:
    world = create_world(session, logins=False)
    world.group_users[0].person.email = GUN
    actor = director_actor(world)
    for name in NAMES:
        application = create_in_round(session, world, name)
        content = build_word_file(f"{name} öppnar en vävstuga.")
        about = {"kind": "bilaga", "title": name, "filename": f"{name}.docx", "media_type": DOCX}
        attach_file(
            session, actor, application, RECEIVED_TITLE, files.store(session, actor=actor, content=content, **about)
        )
    meeting = get_latest_round(session, application).meeting
    meeting.starts_at, meeting.ends_at = time(9), time(11)
    send_summons.send_summons(session, actor=actor, meeting_id=meeting.id)


def test_three_word_applications_are_read_on_a_phone_without_a_download(open_house, db_session):
    member = open_house(load_summoned_meeting).visitor()
    page, downloads = member.page, []
    page.on("download", lambda download: downloads.append(download.url))
    page.set_viewport_size({"width": 390, "height": 800})
    link = find_link(db_session.scalar(select(OutboxMessage).filter_by(recipient=GUN)))
    db_session.commit()
    member.goto(link)
    page.get_by_role("link", name=NAMES[0]).click()

    for name in NAMES:
        text = page.get_by_text(f"{name} öppnar en vävstuga.")
        text.scroll_into_view_if_needed()
        expect(text).to_be_in_viewport(ratio=1)
        page.get_by_role("link", name="Lämna yttrande").click()
        page.get_by_label("Tillstyrker", exact=True).check()
        page.get_by_role("button", name="Skicka").click()

    expect(page.get_by_text("Inget mer väntar på dig här.")).to_be_visible()
    assert db_session.scalars(select(Opinion.stance).filter_by(state="sent")).all() == ["grant"] * 3
    assert downloads == []
