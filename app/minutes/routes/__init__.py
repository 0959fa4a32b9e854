"""Pages of minutes: attendance, the text, freezing, extracts, decisions."""

from __future__ import annotations

from flask import Blueprint, Flask

from app.minutes.routes.access import inside
from app.minutes.routes.attendance import attendance_pages
from app.minutes.routes.deliberating import deliberating_pages
from app.minutes.routes.editor import editor_pages
from app.minutes.routes.immediate import immediate_pages
from app.minutes.routes.leading import leading_pages
from app.minutes.routes.outcomes import outcome_pages
from app.minutes.routes.reading import reading_pages
from app.minutes.routes.room import room_pages
from app.minutes.routes.wall import wall_pages

pages = Blueprint("minutes", __name__, url_prefix="/sammantraden")

attendance_pages(pages)
editor_pages(pages)
outcome_pages(pages)
deliberating_pages(pages)
reading_pages(pages)
immediate_pages(pages)
room_pages(pages)
leading_pages(pages)
wall_pages(pages)


def init_app(app: Flask) -> None:
    """Add the pages."""
    app.register_blueprint(pages)
    app.add_template_global(inside, "inside_meeting")
