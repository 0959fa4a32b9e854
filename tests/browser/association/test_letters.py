"""A summons that the receiver's server refused is sent again, in chromium."""

from collections.abc import Callable
from typing import Any

from playwright.sync_api import expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.kernel.core import clock as kernel_clock
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.statuses import OUTAGE_PREFIX, SAVED_AS_FILE_NOTE, UNCERTAIN_NOTE
from tests.browser.acts import House
from tests.factories import meetings as make
from tests.factories.people import actor_for, create_world

REFUSED = (
    "Mottagarens server känner inte adressen. Svaret var: 550 5.1.1 The email account that you "
    "tried to reach does not exist"
)
HELD_BACK = "post.example tar inte emot förbindelser på port 587. Kontrollera SMTP_HOST."


def load_sent_summons(session: Session) -> None:
    """Load a summons whose e-mails cover every delivery status."""
    world = create_world(session)
    make.send_summons(session, world, make.create_meeting(session, world))
    emails = session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)).all()
    now = kernel_clock.now()
    for email in emails[:6]:
        email.sent_at = now
    emails[5].last_error = SAVED_AS_FILE_NOTE
    emails[6].last_error = OUTAGE_PREFIX + HELD_BACK
    emails[7].failed_at, emails[7].last_error = now, REFUSED
    emails[8].failed_at, emails[8].last_error = now, UNCERTAIN_NOTE


def test_office_corrects_an_address_and_resends_the_email(
    app: Any, open_house: Callable[..., House], enter: Callable[..., Any], clock: Any
) -> None:
    office = open_house(load_sent_summons).visitor()
    with Session(app.extensions["engine"]) as session:  # a new director would have to be summoned too
        director = actor_for(session.scalars(select(User).filter_by(email="maj.lindell@alvbygden.example")).one())
    enter(office.page, director)
    office.goto("/sammantraden/2017-02-24/kallelse", "Kallelsen")
    expect(office.page.get_by_text("5 av 12 meddelanden har gått iväg")).to_be_visible()
    office.link("Skicka igen", "E-post som inte kom fram")
    row = office.page.get_by_role("listitem").filter(has_text="känner inte adressen")
    row.get_by_role("link", name="Rätta adressen").click()
    office.wait_for_page()
    office.fill("E-postadress", "ny.adress@alvbygden.example")
    office.press("Spara")
    office.goto("/oversikt")
    office.link("Skicka om 2 meddelanden som inte kom fram", "E-post som inte kom fram")
    office.press("Skicka igen till ny.adress@alvbygden.example", "E-post som inte kom fram")
    expect(office.page.get_by_text("Meddelandet skickas igen till ny.adress")).to_be_visible()
