"""Renders the busiest pages once before the web server forks, and throws them away.

That compiles their SQL statements for every web process, which is most of a first view.
"""

import logging
import os
from contextlib import suppress

from flask import Flask, g, request
from sqlalchemy.exc import SQLAlchemyError
from werkzeug.exceptions import HTTPException

from app.association.accounts.queries import find_open_session
from app.association.organisation import queries as organisation
from app.association.organisation.queries.seats import load_seats
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.days import date_slug
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import SessionUser
from app.meetings.agenda.queries.meeting.meetings import find_latest_meeting, list_meetings_in_states
from app.meetings.minutes.domain.facts import WRITING_STATES

log = logging.getLogger(__name__)

# The suggestions index the menu and the handbook, which is most of a first search. The search itself may write.
_PAGES = ("/oversikt", "/sammantraden", "/diarium", "/ansokningar", "/sok/forslag?q=protokoll")
_WARM_UP_ACTOR = Actor(user_id=0, person_id=0, name="", seats=frozenset({(Role.DIRECTOR, None)}))


def render_pages(app: Flask) -> list[str]:
    """Render the busiest pages, close the connections, and return the rendered paths.

    No failure here keeps the server from starting.
    """
    rendered = []
    try:
        _run_login_queries(app)
        rendered = [path for path in _list_paths(app) if _render(app, path)]
    except SQLAlchemyError, NotFound:
        pass  # the checks at the start have said so, or there is no board yet
    except Exception:
        log.exception("En sida gick inte att förbereda.")
    finally:
        app.extensions["engine"].dispose()  # a connection must not be shared by processes
    return rendered


def warm_up_forked_process(app: Flask) -> None:
    """Render the overview page once in a forked web process, ignoring any error.

    That opens the process's connection, and copies the memory that a page writes to.
    """
    with suppress(Exception):  # ``render_pages`` has logged it
        if _PAGES[0] in _list_paths(app):
            _render(app, _PAGES[0])


def _run_login_queries(app: Flask) -> None:
    """Compile the queries that load a request's user. ``_render`` does not run them, since it skips the login."""
    with app.app_context(), db.new_session(read_only=True) as session:
        find_open_session(session, "no token", now=clock.now())
        load_seats(session, _WARM_UP_ACTOR, clock.today())


def _list_paths(app: Flask) -> list[str]:
    """Return the paths of the pages to warm up; none before the association is set up."""
    with app.app_context(), db.new_session(read_only=True) as session:
        if organisation.find_page_head(session) is None:
            return []
        paths = list(_PAGES)
        if latest := find_latest_meeting(session, body_id=organisation.get_board(session).id):
            paths.append(f"/sammantraden/{date_slug(latest.day)}")
        if being_written := list_meetings_in_states(session, WRITING_STATES):
            paths.append(f"/sammantraden/{date_slug(being_written[0].day)}/protokoll/skriv?oppen=1")
    return paths


def _render(app: Flask, path: str) -> bool:
    """Call the view as a stand-in director; return False if it refuses the request.

    Only the view is called, so that nothing counts it as a visit.
    """
    base_url = f"http://localhost{os.environ.get('SCRIPT_NAME', '')}"  # addresses get cached
    with app.app_context(), app.test_request_context(path, base_url):
        g._login_user = SessionUser("", _WARM_UP_ACTOR)  # noqa: SLF001 -- where Flask-Login looks first
        try:
            app.view_functions[str(request.endpoint)](**(request.view_args or {}))
        except HTTPException, NotFound:  # such as a feature that is turned off
            return False
    return True
