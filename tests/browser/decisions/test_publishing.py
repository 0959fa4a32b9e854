"""From attested minutes to the public archive, in chromium."""

from app.kernel.core.actor import Role
from tests.factories import cycle
from tests.factories.people import create_world
from tests.integration.decisions.public_minutes.minutes import SECRET, attest_with_background
from tests.support import browser

OFFICE = "/sammantraden/2016-11-18/publicering"


def load_unmasked_minutes(session):
    """Create attested minutes that still need masking."""
    world = create_world(session)
    attest_with_background(session, world, f"{SECRET}. Sekretess råder.", doors=True)


def test_rule_gdpr_published_minutes_show_only_masked_text(live_server, open_page, enter, axe, clock):
    clock.stop(cycle.AFTERNOON)
    page = open_page(live_server(load_unmasked_minutes), width=1280)
    enter(page, Role.DIRECTOR)
    page.goto(OFFICE)
    check_at_every_width(page, axe)
    page.get_by_label("Bestämmelse").first.fill("26 kap. 1 § OSL")
    page.get_by_role("button", name="Maska hela paragrafen").click()
    page.get_by_role("button", name="Maska", exact=True).click()
    page.get_by_role("button", name="Publicera protokollet").wait_for()
    axe(page)
    page.get_by_role("button", name="Publicera protokollet").click()
    page.get_by_text("Protokollet är publicerat, version 1.").wait_for()

    page.set_viewport_size({"width": 320, "height": 900})
    page.goto("/protokoll")
    axe(page)
    page.get_by_label("Sök i publicerade protokoll").fill("aktivitetscoach")
    page.get_by_role("main").get_by_role("button", name="Sök").click()
    axe(page)
    page.goto("/protokoll/2016/2016-11-18")
    assert SECRET not in page.content()
    assert page.get_by_text("[maskat: sekretess, 26 kap. 1 § OSL]").count() >= 2
    check_at_every_width(page, axe)


def check_at_every_width(page, axe):
    for width in browser.WIDTHS:
        page.set_viewport_size({"width": width, "height": 900})
        axe(page)
