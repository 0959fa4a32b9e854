"""Choose the reader by a file's content, and turn every failure into a refusal."""

import re
from functools import partial

from app.kernel.core.read_ahead import reusable
from app.kernel.text.emails import mime
from app.kernel.text.emails.message import MAX_FORWARDS, MAX_SIZE, Budget, Cause, Message, UnreadableMessage
from app.kernel.text.spreadsheets.table_reader import OLE_MAGIC

MAX_HEADERS_SIZE = 256 * 1024  # bytes
_END_OF_HEADERS = re.compile(rb"\n\r?\n")


@reusable
def read_message(content: bytes) -> Message:
    """Read an .eml or .msg file. Raises UnreadableMessage, and nothing else."""
    if len(content) > MAX_SIZE:
        raise UnreadableMessage(Cause.TOO_LARGE)
    return _read(Budget(), 0, content)


def read_headers(content: bytes) -> Message:
    """Read only the headers of an Internet message, to list one that is unreadable. Never raises."""
    head = _END_OF_HEADERS.split(content[:MAX_HEADERS_SIZE], maxsplit=1)[0]
    try:
        return mime.read_headers(mime.parse(head, Budget()))
    except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
        return Message()


def _read(budget: Budget, level: int, content: bytes) -> Message:
    try:
        if content.startswith(OLE_MAGIC):
            from app.kernel.text.emails import outlook  # noqa: PLC0415 -- keeps olefile out of every start

            budget.spend_bytes(len(content))
            return outlook.read(content, partial(_build_body, budget), level)
        return mime.read(content, _build_body(budget, level))
    except UnreadableMessage:
        raise
    except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
        raise UnreadableMessage(Cause.BROKEN) from None


def _build_body(budget: Budget, level: int) -> mime.Body:
    if level > MAX_FORWARDS:
        raise UnreadableMessage(Cause.TOO_DEEP)
    return mime.Body(budget, partial(_read, budget, level + 1))
