"""Access to the current application's settings, for code outside the HTTP layer."""

from pathlib import Path
from typing import cast

from flask import current_app, has_app_context

from app import environment
from app.config import Settings, data_home


def settings() -> Settings:
    return cast("Settings", current_app.extensions["settings"])


def get_home() -> Path:
    """Return the association's data folder, which in a fleet is not the process's."""
    return (settings().home if has_app_context() else None) or data_home()


def absolute_url(path: str) -> str:
    """Prefix a path with the configured base URL, for links in e-mails."""
    return settings().base_url.rstrip("/") + path


def has_public_address() -> bool:
    """Return whether the base URL's host looks reachable from the internet."""
    return environment.is_public(settings().base_url)


def reads_mail_to(address: str) -> bool:
    """Return whether e-mail to this address reaches the mailbox that Klubba reads."""
    mailbox = settings().imap
    return mailbox is not None and mailbox.username.casefold() == address.casefold()


def get_extension(name: str) -> object:
    """Return what a package's ``init_app`` has stored for the current application."""
    return current_app.extensions[name]
