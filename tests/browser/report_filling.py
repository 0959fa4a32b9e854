"""An owner who fills in a report."""

import re

from playwright.sync_api import Page, expect


def fill_and_send(page: Page) -> None:
    """Send the open form of an individual initiative: twelve new, 1 000 kr used on each line."""
    for label, value in {"Nya, kvinnor": "7", "Nya, män": "5", "Kommunen": "12"}.items():
        page.get_by_label(label, exact=True).fill(value)
    expect(page.locator("html.js-ready")).to_be_attached()  # the editors have replaced the text areas
    for start, value in {
        "Resultat sedan": "9 av 10 svarande",
        "Använt: ": "1 000",
        "Prognos för": "100 000",
        "Vad (har|tar) ": "Den första gruppen har startat.",
    }.items():
        for field in page.get_by_label(re.compile(f"^{start}")).locator("visible=true").all():
            field.fill(value)
    for choice in page.get_by_label("Uppnått", exact=True).all():
        choice.check()
    page.get_by_role("button", name="Granska och skicka in").click()
    page.get_by_role("button", name="Skicka in rapporten").click()
    expect(page.get_by_text("Rapporten är inskickad och diarieförd.")).to_be_visible()
