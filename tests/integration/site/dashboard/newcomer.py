"""A person who uses the pages by their links, labels and buttons, and notes what warns or asks on the way."""

import re
from typing import Any
from urllib.parse import urljoin

from tests.support.html_client import HtmlClient, Page, form_values
from tests.support.page_lint import text_of

_ALARMS = ("warning", "late")  # the mark "missing" is the empty box of a checklist


def _has_class(*names: str) -> str:
    return " or ".join(f"contains(concat(' ', @class, ' '), ' {name} ')" for name in names)


# Every warning is drawn with a mark, and its words are in the nearest of these.
_ALARM_MARKS = f"//svg[{_has_class(*(f'mark-{kind}' for kind in _ALARMS))}]"
_MARKED = f"ancestor::*[self::li or self::p or self::td or {_has_class('notice', 'tag')}][1]"
_TASKS = f"//*[{_has_class('todo-group')}]//li//a | //*[{_has_class('today-due')}]//h2"


def list_warnings(page: Page) -> list[str]:
    marked = [(mark.xpath(_MARKED) or [mark.getparent()])[0] for mark in page.tree.xpath(_ALARM_MARKS)]
    return [text_of(element) for element in marked]


class Newcomer:
    """Looks at the overview after every step, as somebody does who wonders what comes next."""

    def __init__(self, client: HtmlClient) -> None:
        self.client = client
        self.page: Page
        self.warnings: list[tuple[str, str]] = []  # with the path, once for each page
        self.tasks: list[str] = []
        self.read: list[tuple[str, str]] = []  # each page's path and words

    def _note(self, page: Page) -> Page:
        assert page.status_code == 200, page.words
        seen = set(self.warnings)
        self.warnings += [found for text in list_warnings(page) if (found := (page.request.path, text)) not in seen]
        self.tasks += [text for task in page.tree.xpath(_TASKS) if (text := text_of(task)) not in self.tasks]
        self.read.append((page.request.path, page.words))
        return page

    def open(self, address: str) -> None:
        self.page = self._note(self.client.get(address, follow_redirects=True))

    def _find(self, xpath: str, text: str) -> Any:
        found = [element for element in self.page.tree.xpath(xpath) if re.match(text, text_of(element))]
        assert found, f"no {text!r} on {self.page.request.path}: {self.page.words}"
        return found[0]

    def follow(self, text: str) -> None:
        self.open(urljoin(self.page.request.path, self._find("//main//a", text).get("href")))

    def press(self, text: str, /, **values: Any) -> None:
        """Send a button's form as it is offered, but for ``values``."""
        button = self._find("//main//button", text)
        (form,) = button.xpath("//form[@id=$id]", id=button.get("form", "")) or button.xpath("ancestor::form")
        pressed = {button.get("name"): button.get("value", "")} if button.get("name") else {}
        action = urljoin(self.page.request.full_path, button.get("formaction") or form.get("action") or "")
        data = form_values(form) | pressed | values
        self.page = self._note(self.client.post(action, data=data, follow_redirects=True))
        if self.page.tree.xpath("//a[@href='/oversikt']"):
            self._note(self.client.get("/oversikt"))

    def find_option(self, text: str) -> str:
        return self._find("//main//option", text).get("value")

    def list_open_steps(self) -> list[str]:
        """List the first steps on the overview that are not done."""
        self.open("/oversikt")
        steps = self.page.tree.xpath("//section[.//form[contains(@action, 'forsta-stegen')]]//li")
        return [text_of(step) for step in steps if not step.xpath(f".//svg[{_has_class('mark-done')}]")]
