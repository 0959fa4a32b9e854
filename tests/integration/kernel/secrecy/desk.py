"""The director at her desk: the services, and a browser that sends each form as the page offers it."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from flask import Flask
from lxml.html import HtmlElement
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import Meeting
from tests.factories import cycle
from tests.factories.people import World
from tests.support.html_client import HtmlClient, Page, form_values
from tests.support.page_lint import text_of


class Browser(HtmlClient):
    """Other tests lint these pages."""

    def __init__(self, app: Flask, session: Session) -> None:
        super().__init__(app, use_cookies=True)
        self.prepared = lambda: session

    def _lint_page(self, response: Page) -> None:
        pass


@dataclass
class Desk:
    session: Session
    world: World
    browser: Browser
    meeting: Meeting
    next_meeting: Meeting

    def do(self, service: Callable[..., Any], /, **arguments: Any) -> Any:
        return service(self.session, actor=cycle.office(self.world), **arguments)

    def attempt(self, service: Callable[..., Any], /, **arguments: Any) -> None:
        """Call a service, and give up if it asks for a reason."""
        self.session.commit()
        try:
            self.do(service, **arguments)
        except DomainError as refusal:
            self.session.rollback()
            if refusal.field != "release_reason":
                raise

    def open(self, address: str) -> Page:
        page = self.browser.get(address)
        assert page.status_code == 200, f"{address} answers {page.status_code}"
        return page

    def fill(self, address: str, **typed: Any) -> None:
        """Send the first form of a page, which must be accepted."""
        answer = self.browser.post(address, data=self.open(address).form() | typed)
        assert answer.status_code == 303, f"{address} refuses: {answer.words[:600]}"

    def send(self, page: Page, button: HtmlElement, **typed: Any) -> Page:
        """Press a button, and return the answer even if it is a refusal."""
        (form,) = button.xpath("ancestor::form")
        pressed = {button.get("name"): button.get("value", "")} if button.get("name") else {}
        action = button.get("formaction") or form.get("action") or page.request.full_path
        answer = self.browser.post(action, data=form_values(form) | pressed | typed, without_token=True)
        assert answer.status_code in {200, 302, 303, 422}, f"{action} answers {answer.status_code}"
        return answer

    def press(self, page: Page, label: str, **typed: Any) -> None:
        """Press the first button whose words match, which must be accepted."""
        buttons = list_buttons(page, label)
        assert buttons, f"{page.request.path} has no button {label!r}: {page.words}"
        answer = self.send(page, buttons[0], **typed)
        assert answer.status_code == 303, f"{page.request.path} refuses {label!r}: {answer.words[:600]}"


def list_buttons(page: Page, label: str) -> list[HtmlElement]:
    return [button for button in page.tree.xpath("//main//form//button") if re.match(label, text_of(button))]


def list_boxes(page: Page, name: str) -> list[str]:
    return page.tree.xpath("//main//input[@type='checkbox' and @name=$name]/@value", name=name)


def get_address(meeting: Meeting, page: str) -> str:
    return f"/sammantraden/{meeting.held_on}/{page}"
