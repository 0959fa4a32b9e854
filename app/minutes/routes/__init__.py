"""Pages of minutes: attendance, the text, freezing, extracts, decisions."""

from flask import Flask

from app.minutes.routes import (  # add their pages
    attendance,
    deliberating,
    editor,
    immediate,
    leading,
    outcomes,
    reading,
    room,
    wall,
)
from app.minutes.routes.access import inside, pages


def init_app(app: Flask) -> None:
    """Add the pages."""
    app.register_blueprint(pages)
    app.add_template_global(inside, "inside_meeting")
