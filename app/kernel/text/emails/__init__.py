"""Read a saved e-mail, in Internet format (.eml) or Outlook's (.msg). Pure: nothing is fetched or verified."""

from app.kernel.text.emails.message import (
    ACCEPTED,
    DECLINED,
    MAX_ATTACHMENTS,
    MAX_FORWARDS,
    MAX_SIZE,
    Address,
    Attachment,
    Cause,
    Kind,
    Message,
    UnreadableMessage,
    hash_message_id,
)
from app.kernel.text.emails.reader import MAX_HEADERS_SIZE, read_headers, read_message

__all__ = [
    "ACCEPTED",
    "DECLINED",
    "EML",
    "MAX_ATTACHMENTS",
    "MAX_FORWARDS",
    "MAX_HEADERS_SIZE",
    "MAX_SIZE",
    "MEDIA_TYPES",
    "MSG",
    "Address",
    "Attachment",
    "Cause",
    "Kind",
    "Message",
    "UnreadableMessage",
    "hash_message_id",
    "read_headers",
    "read_message",
]

EML, MSG = "message/rfc822", "application/vnd.ms-outlook"
MEDIA_TYPES = (EML, MSG)
