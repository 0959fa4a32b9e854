"""What a vote with two reservations costs the secretary in clicks."""

import re
from datetime import date

import pytest

from app.kernel.core.actor import Role
from tests.browser.counting import Counter
from tests.factories import cycle
from tests.factories.people import create_world

pytestmark = pytest.mark.thorough(reason="it counts clicks along a journey")

DAY = "/sammantraden/2017-02-24"
OPPONENTS = ("Kent Arvidsson", "Mia Brolin")


def load_opened_meeting(session):
    world = create_world(session)
    cycle.open_with_duties(session, world, cycle.create_summoned_meeting(session, world, date(2017, 2, 24)))


def test_a_vote_with_two_reservations_takes_twelve_clicks(open_house, enter, clock):
    clock.stop("2017-02-24T10:00")
    director = open_house(load_opened_meeting).visitor()
    enter(director.page, Role.DIRECTOR)
    counter = Counter(director)
    director.goto(f"{DAY}/protokoll/skriv")

    director.open_paragraph("Förlängning av tre insatser")
    director.link(re.compile("^Yrkande$"), "Anteckna ett yrkande")
    director.choose(OPPONENTS[0])
    director.choose("Avslag")
    director.press("Spara och anteckna omröstning", "Anteckna en omröstning")
    director.page.get_by_role("button", name="Alla ja").click()
    for name in OPPONENTS:
        director.page.get_by_role("group", name=re.compile(f"^{name} ")).get_by_label("Nej", exact=True).check()
    director.press("Spara och anteckna reservation", "Anteckna en reservation")
    for name in OPPONENTS:
        director.choose(name)
    director.press("Spara reservationen")

    assert counter.total.clicks <= 12
    director.goto(f"{DAY}/protokoll")
    director.expect_text("proposition på bifall respektive avslag och finner att styrelsen bifaller förslaget.")
    director.expect_text("Kent Arvidsson och Mia Brolin reserverar sig mot beslutet till förmån för Kent Arvidssons")
