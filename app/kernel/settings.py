"""The settings of the running application, for those who know no HTTP."""

from typing import cast

from flask import current_app

from app.config import Settings


def settings() -> Settings:
    """Return the current application's settings."""
    return cast("Settings", current_app.extensions["settings"])


def full_address(path: str) -> str:
    """Return the address of a page as it is written in a letter, by the installation's name."""
    return settings().base_url.rstrip("/") + path
