"""A desk with a real server, whose pages a test may tamper with to plant a fault."""

from contextlib import ExitStack

import pytest
from sqlalchemy.orm import Session
from werkzeug import Response

from app.kernel.core.actor import Role
from tests.browser.meetings.test_minutes_editor import get_secretary_user
from tests.browser.writing.desk import Desk, load_two_meetings
from tests.support import browser, people


@pytest.fixture
def open_desk(app, live_server, open_page, enter, clock):
    """``open_desk(without='…')`` gives a new browser profile, whose pages lack that text."""
    clock.stop("2016-11-18T10:00")
    live_server(load_two_meetings)
    colleague, secretary = app.test_client(), get_secretary_user(app)
    with app.app_context(), Session(app.extensions["engine"]) as session:
        people.sign_in(session, colleague, Role.DIRECTOR)

    with ExitStack() as stack:

        def make(*, without="", **options):
            def tampered(environ, start_response):
                response = Response.from_app(app, environ, buffered=True)
                if response.mimetype == "text/html":
                    response.data = response.get_data(as_text=True).replace(without, "")
                return response(environ, start_response)

            address = stack.enter_context(browser.serving(tampered if without else app))
            page = open_page(address, service_workers="block", **options)
            stack.callback(page.context.close)
            return Desk(app, page, lambda tab: enter(tab, secretary), colleague)

        yield make
