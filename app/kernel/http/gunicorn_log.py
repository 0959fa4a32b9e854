"""Gunicorn's own messages in Klubba's log format; ``gunicorn.conf.py`` names the class."""

import logging
from typing import Any

from gunicorn import glogging

from app.kernel.http.logs import LogFormatter

# Gunicorn goes on with the URL or the raw request, which may hold a secret.
_CUT_AFTER = ("Error handling request", "Invalid request")


class Logger(glogging.Logger):  # type: ignore[misc]  # gunicorn is not typed
    def setup(self, cfg: Any) -> None:
        super().setup(cfg)
        self.error_log.addFilter(_cut_request)
        for handler in self.error_log.handlers:
            handler.setFormatter(LogFormatter())


def _cut_request(record: logging.LogRecord) -> bool:
    """Strip the URL or raw request from gunicorn's error records; never drop a record."""
    for beginning in _CUT_AFTER:
        if str(record.msg).startswith(beginning):
            record.msg, record.args = beginning, ()
    return True
