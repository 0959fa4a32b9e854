"""One log format for web server, worker and commands, and the id that ties a page to its lines."""

import logging
import re
import secrets
import time
from collections.abc import Mapping
from urllib.parse import quote

from flask import current_app, g, has_app_context, has_request_context, request

from app.kernel.text.sensitive_content import mask_personal_numbers

REQUEST_ID_HEADER = "X-Request-ID"
_REQUEST_ID_KEY = "klubba.request_id"
_EMAIL_ADDRESS = re.compile(r"(?<![\w.+-])[\w.+-]+@[\w-]+(?:\.[\w-]+)+")
_TOKEN = re.compile(r"(?:(?<![\w-])|(?<=%2[Ff]))[A-Za-z0-9_-]{43}(?![\w-]|\.py)")  # 32 random bytes in base64url
_MASKED = "[maskat]"


def get_request_id() -> str:
    """Return this request's id. It is never taken from a header, which anybody can write."""
    if _REQUEST_ID_KEY not in request.environ:
        request.environ[_REQUEST_ID_KEY] = secrets.token_hex(6)
    return str(request.environ[_REQUEST_ID_KEY])


class LogFormatter(logging.Formatter):
    """``time LEVEL logger[pid] request= method= route= user= message``; further lines are indented.

    Our own messages hold nothing personal, but those of exceptions and of mail servers may quote
    what they were given. What has a recognisable form is masked.
    """

    converter = staticmethod(time.gmtime)
    default_time_format = "%Y-%m-%dT%H:%M:%S"
    default_msec_format = "%s.%03dZ"

    def format(self, record: logging.LogRecord) -> str:
        """Format a record, masking e-mail addresses, tokens and personal numbers."""
        fields = [self.formatTime(record), record.levelname, f"{record.name}[{record.process}]"]
        message = super().format(record)
        if name := getattr(record, "association", "") or _get_fleet_name():
            fields.append(f"association={name}")
        if has_request_context():
            fields.append(_describe_request())
            message = _replace_path(message)
        message = _TOKEN.sub(_MASKED, _EMAIL_ADDRESS.sub(_MASKED, message))
        return " ".join([*fields, "\n    ".join(mask_personal_numbers(message).splitlines())])


def _get_fleet_name() -> str:
    settings = current_app.extensions.get("settings") if has_app_context() else None
    return settings.fleet_name if settings else ""


def _describe_request() -> str:
    # Not current_actor(), which would query a database that may be the very trouble.
    actor = getattr(g.get("_login_user"), "actor", None)
    route = request.url_rule.rule.replace(" ", "") if request.url_rule else "-"
    user_id = actor.user_id if actor else "-"
    return f"request={get_request_id()} method={request.method} route={route} user={user_id}"


def _replace_path(message: str) -> str:
    """Put the route in place of the path, which may hold a secret. Flask logs it in some errors."""
    if not (request.url_rule and request.view_args):
        return message
    for path in (request.path, quote(request.path)):
        message = message.replace(path, request.url_rule.rule)
    return message


def configure(env: Mapping[str, str]) -> None:
    """Log to standard error from ``LOG_LEVEL`` up, unless the process has set up logging itself."""
    if logging.getLogger().handlers:
        return
    level = logging.getLevelNamesMapping().get(env.get("LOG_LEVEL", "").upper()) or logging.WARNING
    handler = logging.StreamHandler()
    handler.setFormatter(LogFormatter())
    # Below warnings, libraries log the data that they handle.
    logging.basicConfig(level=max(level, logging.WARNING), handlers=[handler])
    logging.getLogger("app").setLevel(level)
    logging.captureWarnings(capture=True)
