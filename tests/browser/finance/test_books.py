"""Import a dropped SIE file and drill down from an amount to its accounts."""

from playwright.sync_api import expect

from app.kernel.core.actor import Role
from tests.factories.books import sie
from tests.factories.people import create_world

FILE = """([bytes, size]) => {
  const dropped = new DataTransfer();
  dropped.items.add(new File([Uint8Array.from(bytes), new Uint8Array(size)], "bok.se"));
  return dropped;
}"""


def load_association_without_logins(session):
    create_world(session, logins=False)


def drop_file(page, content: bytes, extra_size: int = 0) -> None:
    dropped = page.evaluate_handle(FILE, [list(content), extra_size])
    page.dispatch_event("h1", "drop", {"dataTransfer": dropped})


def test_a_dropped_file_is_placed_and_used(live_server, open_page, enter, axe):
    address = live_server(load_association_without_logins)
    page = open_page(address, width=320)
    enter(page, Role.DIRECTOR)
    page.goto(f"{address}/bokforing", wait_until="networkidle")

    drop_file(page, b"", extra_size=26 * 1024**2)
    expect(page.locator("[data-upload-status]")).to_contain_text("större än 25 MB")
    drop_file(page, sie())
    page.get_by_role("button", name="Ja, gå vidare").click()
    page.get_by_label("Rad för 4010").select_option(label="Strukturövergripande insatser")
    axe(page)
    page.get_by_role("button", name="Spara kopplingen").click()
    page.get_by_role("button", name="Använd bokföringen").click()
    page.get_by_role("link", name="−700").click()

    expect(page.locator("h1")).to_have_text("Strukturövergripande insatser 2016")
    expect(page.locator("main")).to_contain_text("4010 Individinriktade insatser")
