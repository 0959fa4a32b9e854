"""Convert an annex to the form in which its readers download it."""

from app.documents.files.domain import TXT
from app.kernel.text import emails


def as_shared(content: bytes, filename: str, media_type: str) -> tuple[bytes, str, str]:
    """Return the content, filename and media type to serve. A saved e-mail is converted to plain text.

    The original needs a mail program, and holds attachments that may be secret, withdrawn or unsafe.
    """
    if media_type not in emails.MEDIA_TYPES:
        return content, filename, media_type
    try:
        text = emails.read_message(content).full_text
    except emails.UnreadableMessage as error:  # show the headers, and why the rest cannot be read
        text = f"{emails.read_headers(content).full_text}\n{error}"
    # The byte order mark of "utf-8-sig" lets a text editor recognise the encoding.
    return text.encode("utf-8-sig", "replace"), f"{filename.rpartition('.')[0]}.txt", TXT
