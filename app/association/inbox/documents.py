"""Builds previews of the attachments of a message in the inbox (Inkommet).

Previews are made for each request and never stored, so erasing a message leaves no copies behind.
"""

import time
from base64 import b64encode
from collections.abc import Sequence
from dataclasses import dataclass, replace

from app.documents.file_text.domain.uploads import FileText
from app.documents.files import domain as files
from app.documents.pdf import libreoffice, page_images
from app.documents.pdf.pictures import picture_to_pdf
from app.kernel.core.errors import format_error
from app.kernel.text.emails import Attachment
from app.kernel.text.emails.pictures import is_signature

MAX_PAGES = 20
PICTURES = (files.JPEG, files.PNG)
_SECONDS_OF_READING = 2  # for each request; any remaining attachments get a button that opens them
_SECONDS_OF_CONVERTING = 20


@dataclass(frozen=True, slots=True)
class Preview:
    """An attachment as text, a picture or pages. The pages of a converted file are in ``page_sources``."""

    number: int  # the attachment's position in the message, from 1
    file: Attachment
    media_type: str = ""  # empty if there was no time to look at it
    text: FileText | None = None
    page_sizes: page_images.PageSizes = ()
    page_sources: tuple[str, ...] = ()  # a data URL for each page's image
    problem: str = ""  # why the file cannot be shown

    @property
    def is_picture(self) -> bool:
        return self.media_type in PICTURES

    @property
    def is_signature(self) -> bool:
        """Whether it is a small inline picture, such as the logotype in an e-mail signature."""
        return is_signature(self.file)

    @property
    def can_be_opened(self) -> bool:
        """Whether the page offers a button that reads the file, or converts it to page images."""
        is_unread = self.media_type == ""
        is_convertible = self.media_type in files.COPIED_TYPES  # the types that are shown through a PDF copy
        return (is_unread or is_convertible) and not (self.page_sizes or self.problem)


def list_previews(attachments: Sequence[Attachment], opened: int | None) -> list[Preview]:
    """Preview the attachments. Conversion takes seconds, so only the one that the user ``opened`` is converted."""
    deadline = time.thread_time() + _SECONDS_OF_READING
    previews = []
    for number, file in enumerate(attachments, start=1):
        preview = Preview(number, file)
        if number == opened or time.thread_time() < deadline:
            preview = _read(replace(preview, media_type=files.detect_incoming_type(file.filename, file.content)))
        previews.append(_convert(preview) if number == opened and preview.can_be_opened else preview)
    return previews


def _read(preview: Preview) -> Preview:
    from app.documents.file_text.documents import read_file  # noqa: PLC0415 -- the parsers are large

    if preview.media_type == files.PDF:
        sizes = page_images.get_page_sizes(preview.file.content)
        return replace(preview, page_sizes=sizes, problem="" if sizes else "Filen är skadad eller låst med lösenord.")
    text = read_file(preview.file.content, preview.media_type)
    if text and text.blocks:
        return replace(preview, text=text)
    if preview.is_picture or preview.can_be_opened:
        return preview
    if files.get_extension(preview.file.filename) == "ics":
        return replace(preview, problem="Filen öppnas i en kalender.")
    return replace(preview, problem="Filen kan inte visas här. Öppna den bara om du litar på avsändaren.")


def _convert(preview: Preview) -> Preview:
    content = preview.file.content
    try:
        if preview.media_type in files.CONVERTED_PICTURES:
            pdf = picture_to_pdf(content, timeout=_SECONDS_OF_CONVERTING)
        else:
            pdf = libreoffice.to_pdf(
                content, suffix=files.get_suffix(preview.media_type), timeout=_SECONDS_OF_CONVERTING
            )
    except libreoffice.ConversionError as error:
        return replace(preview, problem=format_error(error))
    sizes = page_images.get_page_sizes(pdf)
    images = (page_images.render_page(pdf, number) for number in range(1, min(len(sizes), MAX_PAGES) + 1))
    sources = tuple(_embed(image or b"", "image/webp") for image in images)
    return replace(preview, text=None, page_sizes=sizes, page_sources=sources)


def list_picture_sources(pictures: Sequence[Attachment]) -> list[str]:
    """Return the small inline pictures as data URLs. Most are logotypes, but one may be a pasted table."""
    typed = ((files.detect_incoming_type(file.filename, file.content), file.content) for file in pictures)
    return [_embed(content, media_type) for media_type, content in typed if media_type in PICTURES]


def _embed(image: bytes, media_type: str) -> str:
    return f"data:{media_type};base64,{b64encode(image).decode()}"


def render_page(file: Attachment, number: int) -> tuple[bytes, str] | None:
    """Return (image, media type) for a picture, or for page ``number`` of a PDF. Anything else gives None."""
    media_type = files.detect_incoming_type(file.filename, file.content)
    if media_type in PICTURES:
        return file.content, media_type
    is_readable = media_type == files.PDF and page_images.get_page_sizes(file.content)
    image = page_images.render_page(file.content, number) if is_readable else None
    return (image, "image/webp") if image else None
