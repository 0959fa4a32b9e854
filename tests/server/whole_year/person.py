"""A person at a browser, who can only follow the links and fill in the fields that a page offers."""

import io
import re
from copy import deepcopy
from dataclasses import dataclass
from typing import Any
from urllib.parse import urljoin

from lxml.html import HtmlElement

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.services.authentication import compute_totp_code
from app.kernel.core.clock import now
from tests.server.whole_year.installation import Installation
from tests.support.html_client import Page, form_values
from tests.support.page_lint import text_of

PASSWORD = "sju blåa båtar gungar"


@dataclass(frozen=True)
class File:
    name: str
    content: bytes


def build_address(name: str) -> str:
    return "{}@{}.example".format(*name.lower().split())


class Person:
    """Links, buttons and choices are named by a pattern for the beginning of their words."""

    def __init__(self, klubba: Installation, name: str) -> None:
        self.klubba = klubba
        self.name = name
        self.email = build_address(name)
        self.client = klubba.app.test_client()
        self.page: Page
        self.app_secret = ""

    def _arrive(self, page: Page) -> Person:
        self.page = page
        problems = page.tree.xpath(
            "//*[contains(@class, 'error-summary') or (contains(@class, 'notice-late') and @role='alert')]"
        )
        assert page.status_code == 200, f"{self._place}: {text_of(problems[0]) if problems else page.words}"
        assert not problems, f"{self._place}: {text_of(problems[0])}"
        return self

    @property
    def _place(self) -> str:
        return f"{self.name} on {self.page.request.path}"

    def open(self, address: str) -> Person:
        """Go to an address, and log in if the page asks for it."""
        self._arrive(self.client.get(urljoin(self.klubba.address, address), follow_redirects=True))
        if self.page.request.path == "/logga-in":
            self.press("Logga in$", email=self.email, password=PASSWORD)
        if self.page.request.path == "/logga-in/andra-steget":
            self.press("Logga in|Fortsätt", code=self.read_code())
        return self

    def start(self, first: str, *others: str) -> Person:
        """Follow links from the menu of the present page, or else from the overview."""
        menu = self.page.tree.xpath(
            "//nav[@aria-label='Huvudmeny' or @aria-label='Min meny']//a[normalize-space()=$text]/@href", text=first
        )
        return self.open(menu[0]).follow(*others) if menu else self.open("/oversikt").follow(first, *others)

    def open_mail(self, path: str) -> Person:
        return self.open(self.klubba.find_link(self.email, path))

    def _list_matches(self, tag: str, text: str) -> list[HtmlElement]:
        elements = [*self.page.tree.xpath(f"//main//{tag}"), *self.page.tree.xpath(f"//{tag}[not(ancestor::main)]")]
        return [element for element in elements if re.match(text, text_of(element).replace("\u00ad", ""))]

    def has(self, tag: str, text: str) -> bool:
        return bool(self._list_matches(tag, text))

    def find(self, tag: str, text: str, within: str = "") -> HtmlElement:
        """Return the first such element, in the main part if it has one. ``within`` is in its row or section."""
        matches = self._list_matches(tag, text)
        if within:
            matches = sorted(matches, key=lambda element: _measure_context(element, within))
        assert matches, f"{self._place}: no {tag} {text!r} in {self.page.words}"
        return matches[0]

    def follow(self, *links: str, within: str = "") -> Person:
        for text in links:
            self.open(urljoin(self.page.request.url, self.find("a", text, within).get("href")))
        return self

    def download(self, text: str, within: str = "") -> bytes:
        address = urljoin(self.page.request.url, self.find("a", text, within).get("href"))
        response = self.client.get(address, follow_redirects=True)
        assert (response.status_code, response.mimetype != "text/html") == (200, True), address
        return response.data

    def press(self, text: str, fields: dict[str, Any] | None = None, /, *, within: str = "", **more: Any) -> Person:
        """Send a button's form as it is offered, but for the given fields. ``True`` ticks a box."""
        button = self.find("button[not(@disabled) and not(@type='button')]", text, within)
        (form,) = button.xpath("//form[@id=$id]", id=button.get("form", "")) or button.xpath("ancestor::form")
        outside = form.xpath("//*[@form=$id]", id=form.get("id", ""))
        values = form_values(_gather(form, outside))
        for name, value in ((fields or {}) | more).items():
            controls = [control for control in (*form.iter(), *outside) if control.get("name") == name]
            assert controls, f"{self._place}: no field {name} among {list(values)}"
            values[name] = [self._enter(controls, each) for each in (value if isinstance(value, list) else [value])]
        if button.get("name"):
            values[button.get("name")] = button.get("value", "")
        action = urljoin(self.page.request.url, button.get("formaction") or form.get("action") or "")
        if form.get("method", "get") == "get":
            return self._arrive(self.client.get(action.partition("?")[0], query_string=values, follow_redirects=True))
        return self._arrive(self.client.post(action, data=values, without_token=True, follow_redirects=True))

    def _enter(self, controls: list[HtmlElement], value: Any) -> Any:
        """Return what the browser sends for a typed text, a chosen file, or a choice with this label."""
        if isinstance(value, File):
            return io.BytesIO(value.content), value.name
        if value is True:
            return controls[-1].get("value", "on")
        choices = {option.get("value"): text_of(option) for control in controls for option in control.iter("option")}
        choices |= {box.get("value"): _get_label(box) for box in controls if box.get("type") in {"radio", "checkbox"}}
        if not choices:
            return str(value)
        chosen = [key for key, label in choices.items() if re.match(value, label)]
        assert chosen, f"{self._place}: no choice {value!r} among {choices}"
        return chosen[0]

    def find_field(self, label: str) -> str:
        """Return the name of the field with this label."""
        controls = self.page.tree.xpath("//main//*[self::input or self::select or self::textarea]")
        names = [control.get("name") for control in controls if re.match(label, _get_label(control))]
        assert names, f"{self._place}: no field {label!r} among {[_get_label(control) for control in controls]}"
        return names[0]

    def list_choices(self, name: str) -> list[str]:
        return [_get_label(box) for box in self.page.tree.xpath("//main//input[@name=$name]", name=name)]

    def list_tasks(self) -> list[str]:
        tasks = self.open("/oversikt").page.tree.xpath("//*[contains(@class, 'todo-group')]//li//a")
        return [text_of(task) for task in tasks]

    def choose_password(self, button: str = "Spara lösenordet") -> Person:
        return self.press(button, password=PASSWORD, again=PASSWORD)

    def read_code(self) -> str:
        """Wait for the authenticator app's next code, since each can be used once."""
        self.klubba.clock.move(seconds=30)
        return compute_totp_code(self.app_secret, compute_totp_counter(now()))

    def confirm(self, button: str, /, **fields: Any) -> Person:
        """Press a button that takes the password and a code. The first time, the page offers the app's key."""
        if keys := self.page.tree.xpath("//*[@class='secret-key']/code"):
            self.app_secret = keys[0].text.replace(" ", "")
        proof = {self.find_field("Ditt lösenord"): PASSWORD} if self.has("label", "Ditt lösenord") else {}
        return self.press(button, proof | {self.find_field("Kod från"): self.read_code()}, **fields)


def _get_label(control: HtmlElement) -> str:
    labels = control.xpath("//label[@for=$id] | ancestor::label", id=control.get("id", ""))
    return control.get("aria-label") or (text_of(labels[0]) if labels else "")


def _measure_context(element: HtmlElement, text: str) -> int:
    """Return the length of the smallest part of the page that holds both the element and the text."""
    return next(len(words) for part in element.iterancestors() if text in (words := text_of(part)))


def _gather(form: HtmlElement, outside: list[HtmlElement]) -> HtmlElement:
    """Return a copy of the form with the controls that belong to it, wherever they are on the page."""
    whole = HtmlElement()
    inside = form.xpath(".//*[@name and not(@form) and not(ancestor::template)]")
    whole.extend(deepcopy(control) for control in (*inside, *outside))
    return whole
