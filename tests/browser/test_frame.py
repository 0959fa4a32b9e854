"""The browser fixtures themselves: a server that answers, and a check that can fail."""

import socket
import struct
import threading
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import expect

from app.kernel.core.actor import Role
from tests.support import browser
from tests.support.people import make_association

LACKING = '<img src="/static/borta.svg">'
RESET_WHEN_CLOSED = struct.pack("ii", 1, 0)  # as chromium does with what it no longer wants


def test_the_live_server_answers_in_chromium(live_server, open_page):
    page = open_page(live_server(), width=320)

    response = page.goto("/halsa")

    assert response.status == 200
    assert page.inner_text("body").strip() == "ok"


def test_axe_refuses_a_page_with_faults(live_server, open_page, axe):
    page = open_page(live_server())
    page.set_content("<title>x</title><h1>x</h1><input name=y>")

    with pytest.raises(AssertionError, match="label"):
        axe(page)


def test_a_static_file_that_is_missing_is_noticed(live_server, chromium):
    address = live_server(make_association)
    with chromium.new_page(java_script_enabled=False) as page:
        troubles = browser.collect_page_errors(page)
        page.route("**/sida", lambda route: route.fulfill(body=LACKING, content_type="text/html"))

        page.goto(f"{address}/sida")

        assert [trouble.split(": ")[0] for trouble in troubles] == [f"{address}/static/borta.svg"]


def test_a_browser_can_be_signed_in_without_the_login_page(live_server, open_page, enter):
    address = live_server()
    page = open_page(address)

    actor = enter(page, Role.CHAIR)

    assert actor.roles == {Role.CHAIR}
    assert [cookie["name"] for cookie in page.context.cookies()] == ["klubba"]


class SlowResponseApp:
    """A WSGI app whose response ends when the test signals, and records being closed."""

    def __init__(self):
        self.gone = threading.Event()
        self.closed = threading.Event()

    def __call__(self, _environ, start_response):
        start_response("200 OK", [("Content-Length", "1")])
        return self

    def __iter__(self):
        yield b"x"
        self.gone.wait(10)

    def close(self):
        self.closed.set()


def test_response_is_closed_when_the_browser_disconnects():
    app = SlowResponseApp()
    with browser.serving(app) as address:
        url_parts = urlsplit(address)
        with socket.create_connection((url_parts.hostname, url_parts.port)) as connection:
            connection.sendall(b"GET / HTTP/1.1\r\nHost: test\r\n\r\n")
            received = b""
            while not received.endswith(b"x") and (chunk := connection.recv(4096)):
                received += chunk
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_WHEN_CLOSED)

        app.gone.set()

        assert app.closed.wait(10)


def test_tabs_are_one_row_on_a_telephone_with_the_present_one_in_sight(live_server, open_page, enter, axe):
    page = open_page(live_server(make_association), width=320)
    enter(page, Role.DIRECTOR)
    page.goto("/arkiv")

    links = page.get_by_role("navigation", name="Diarium", exact=True).get_by_role("link")
    expect(links.filter(has_text="Arkiv och kontroll")).to_be_in_viewport(ratio=1)
    assert len({link.bounding_box()["y"] for link in links.all()}) == 1
    axe(page)
