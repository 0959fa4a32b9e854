"""Pages of applications: the list, one application's workspace, and each step of its way."""

from flask import Flask

from app.applications.domain.changing import applied_words
from app.applications.domain.preparing import GROUND_WORDS
from app.applications.domain.states import STANCE_WORDS
from app.applications.routes import (
    agreement,
    applicant_page,
    applying,
    asking,
    board,
    changing,
    completing,
    drafting,
    opinions,
    paper,
    preparation,
    submitting,
    talking,
    workspace,
)
from app.applications.routes.calls import funding
from app.applications.routes.listing import grants
from app.applications.routes.loading import pages


def init_app(app: Flask) -> None:
    """Add the pages, and the words that their macros say."""
    for blueprint in (pages, funding, grants):
        app.register_blueprint(blueprint)
    app.jinja_env.globals.update(stance_words=STANCE_WORDS, ground_words=GROUND_WORDS)
    app.add_template_filter(applied_words, "applied")
