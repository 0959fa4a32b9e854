"""A message that is typed but not sent is not lost without a question."""

from app.kernel.core.actor import Role
from tests.factories.people import create_world


def test_leaving_asks_and_sending_does_not(open_house, enter, clock):
    office = open_house(create_world).visitor()
    enter(office.page, Role.DIRECTOR)
    office.goto("/meddelande/grupp/1")
    questions = []
    office.page.on("dialog", lambda dialog: (questions.append(dialog.type), dialog.dismiss()))
    office.page.locator("[name=subject]").fill("Parkering")
    office.page.locator("textarea[name=text]").press_sequentially("Kom i tid.")

    with office.page.expect_event("dialog"):
        office.page.evaluate("setTimeout(() => location.reload())")
    assert office.page.locator("textarea[name=text]").input_value() == "Kom i tid."
    office.press("Skicka meddelandet")

    assert questions == ["beforeunload"]
    assert "/meddelande" not in office.page.url
