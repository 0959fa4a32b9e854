"""What the office does on the agenda page, with or without scripts."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from playwright.sync_api import FilePayload, expect

from tests.browser.acts import Visitor


@contextmanager
def expect_agenda_update(visitor: Visitor) -> Iterator[None]:
    """Wait until the page shows the server's response to the enclosed action."""
    if not visitor.scripted:
        with visitor.turning("Dagordning"):
            yield
        return
    visitor.page.locator(".page-actions").evaluate("old => { old.dataset.old = '' }")
    yield
    expect(visitor.page.locator("[data-old], [data-swap-page][aria-busy]")).to_have_count(0)
    visitor.look(visitor.page)


def list_headings(visitor: Visitor) -> list[str]:
    return [field.input_value() for field in visitor.page.locator("[data-heading]").all()]


def press(visitor: Visitor, name: str) -> None:
    with expect_agenda_update(visitor):
        visitor.page.get_by_role("button", name=name, exact=True).click()


def add_heading(visitor: Visitor, heading: str) -> None:
    visitor.fill("Nytt ärende", heading)
    press(visitor, "Lägg till ärendet")


def open_item(visitor: Visitor, heading: str) -> None:
    if not visitor.page.get_by_role("link", name=f"Stäng {heading}", exact=True).count():
        with expect_agenda_update(visitor):
            visitor.page.get_by_role("link", name=f"Öppna {heading}", exact=True).click()


def open_more(visitor: Visitor) -> None:
    """Unfold Fler åtgärder in the open item."""
    for summary in visitor.page.locator(".entry-open .entry-more:not([open]) > summary").all():
        summary.click()


def save(visitor: Visitor) -> None:
    """Save the open item: by leaving its field, or without scripts by its button."""
    if visitor.scripted:
        visitor.page.locator(".entry-open .entry-toggle").focus()
        expect(visitor.page.locator("form[data-unsaved]")).to_have_count(0)
    else:
        press(visitor, "Spara ärendet")


def attach(visitor: Visitor, files: Mapping[str, bytes]) -> None:
    """Choose PDF files, given by name, for the open item."""
    payloads = [FilePayload(name=name, mimeType="application/pdf", buffer=content) for name, content in files.items()]
    with expect_agenda_update(visitor):
        visitor.page.locator("#file").set_input_files(payloads)
        if not visitor.scripted:
            visitor.page.get_by_role("button", name="Spara ärendet").click()
