"""Registers the handbook with the application."""

from flask import Flask, request

from app.kernel.http.authz import current_actor
from app.site.handbook import routes
from app.site.handbook.domain.chapters import PATH, build_path
from app.site.handbook.domain.page_sections import find_section


def init_app(app: Flask) -> None:
    app.register_blueprint(routes.pages)
    app.jinja_env.globals.update(help_url=get_help_url)


def get_help_url() -> str:
    """Return the URL of the section about the current page, or else of the index."""
    section = find_section(request.endpoint or "", current_actor())
    return build_path(section) if section else PATH
