"""Pages of meetings: the year, one meeting's workspace, its agenda and its summons."""

from flask import Flask

from app.meetings.queries import MovedMeeting
from app.meetings.routes import agenda, planning, replying, summons, workspace  # add their pages
from app.meetings.routes.by_link import pages as linked_pages
from app.meetings.routes.day import DayConverter, lead_on, pages
from app.meetings.routes.tabs import tabs_of


def init_app(app: Flask) -> None:
    """Teach the application what a day in an address is, and add the pages."""
    app.url_map.converters["day"] = DayConverter
    app.register_blueprint(pages)
    app.register_blueprint(linked_pages)
    app.add_template_global(tabs_of, "meeting_tabs")
    app.register_error_handler(MovedMeeting, lead_on)
