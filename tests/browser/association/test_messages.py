"""A message that is typed but not sent is not lost without a question, also where ``beforeunload`` never fires."""

from playwright.sync_api import expect

from app.kernel.core.actor import Role
from tests.factories.people import create_world


def test_leaving_asks_and_sending_does_not(open_house, enter, clock):
    office = open_house(create_world).visitor()
    enter(office.page, Role.DIRECTOR)
    office.goto("/meddelande/grupp/1")
    page, questions = office.page, []
    message = page.locator("textarea[name=text]")
    page.on("dialog", lambda dialog: (questions.append(dialog.type), dialog.dismiss()))
    message.press_sequentially("Kom i tid.")

    page.get_by_role("link", name="Hjälp").last.click()
    with page.expect_event("dialog"):
        page.evaluate("setTimeout(() => location.reload())")
    assert (questions, message.input_value()) == (["confirm", "beforeunload"], "Kom i tid.")

    page.evaluate("Event.prototype.preventDefault = () => {}")  # iOS reloads without asking
    page.reload()
    expect(message).to_have_value("Kom i tid.")
    page.locator("[name=subject]").fill("Parkering")
    office.press("Skicka meddelandet")

    assert len(questions) == 2
    assert "/meddelande" not in page.url
