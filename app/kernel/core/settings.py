"""Access to the current application's settings, for code outside the HTTP layer."""

from typing import cast

from flask import current_app

from app import environment
from app.config import Settings


def settings() -> Settings:
    return cast("Settings", current_app.extensions["settings"])


def absolute_url(path: str) -> str:
    """Prefix a path with the configured base URL, for links in e-mails."""
    return settings().base_url.rstrip("/") + path


def has_public_address() -> bool:
    """Say whether the public pages can be reached from outside this machine and its network."""
    return environment.is_public(settings().base_url)


def get_extension(name: str) -> object:
    """Return what a package's ``init_app`` has stored for the current application."""
    return current_app.extensions[name]
