"""Access to the current application's settings, for code outside the HTTP layer."""

from typing import cast

from flask import current_app

from app.config import Settings


def settings() -> Settings:
    return cast("Settings", current_app.extensions["settings"])


def absolute_url(path: str) -> str:
    """Prefix a path with the configured base URL, for links in e-mails."""
    return settings().base_url.rstrip("/") + path
