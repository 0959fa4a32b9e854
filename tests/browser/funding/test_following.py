"""From the start page to a decision, and new ones by mail, on a telephone."""

import re

from playwright.sync_api import expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.mail.outbox import OutboxMessage
from tests.factories import board
from tests.factories.people import create_world


def load_announced_grant(session):
    """A grant that has been announced today."""
    world = create_world(session)
    board.post_decision(session, world, board.create_decided_application(session, world))


def test_citizen_finds_a_decision_and_subscribes_to_new_ones(app, live_server, open_page, axe, clock):
    clock.stop("2017-02-24T12:00")
    page = open_page(live_server(load_announced_grant), width=320)
    page.goto("/")
    axe(page)
    assert page.context.cookies() == []
    page.get_by_role("link", name=re.compile("^Vägen vidare får 600")).click()
    expect(page.get_by_role("heading", level=1)).to_have_text(re.compile("^Vägen vidare får 600"))
    expect(page.get_by_text("Överklagandet ska ha kommit in till")).to_be_visible()
    axe(page)
    page.goto("/beslut")
    page.get_by_role("link", name="Prenumerera").click()
    page.get_by_label("Din e-postadress").fill("eva@post.example")
    page.get_by_role("button", name="Prenumerera").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Kontrollera din e-post")

    with app.app_context(), Session(app.extensions["engine"]) as session:
        [body] = session.scalars(select(OutboxMessage.body).where(OutboxMessage.recipient == "eva@post.example"))
    link = re.search(r"/beslut/med-e-post/\S+", body)[0]
    for button, confirmation in (
        ("Bekräfta", "Klart. Du får ett e-postmeddelande"),
        ("Avsluta prenumerationen", "Du får inga fler meddelanden"),
    ):
        page.goto(link)
        axe(page)
        page.get_by_role("button", name=button).click()
        expect(page.get_by_text(confirmation)).to_be_visible()
    page.goto(link)
    expect(page.get_by_role("heading", level=1)).to_have_text("Länken gäller inte längre")
