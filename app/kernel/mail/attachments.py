"""Record the format in which each e-mail attachment is sent. A final Word document is sent as a PDF (ADR 81). Pure.

An entry of ``OutboxMessage.attachments`` always names the stored document by sha256, filename and media_type, so that
secrecy, screening and erasure can find it. A Word file's entry also has a ``form`` (the format that it is sent in), and
``pdf_sha256`` if it was sent as a PDF.
"""

from collections.abc import Iterator, Sequence
from enum import StrEnum
from itertools import count
from pathlib import PurePosixPath
from typing import NamedTuple

from app.kernel.mail import statuses

Attachment = dict[str, str]

_DOCX = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
_PDF = "application/pdf"


class Form(StrEnum):
    """Whether a Word file is attached as a PDF, or else why not. An entry without a form is sent as it is stored."""

    UNDECIDED = "undecided"  # no attempt has been made to send it
    PDF = "pdf"
    KEPT = "kept"  # uploaded, meant to be filled in, or released as it is
    NO_CONVERTER = "no_converter"
    FAILED = "failed"
    LATE = "late"  # the PDF was not ready in time
    TOO_LARGE = "too_large"


_CAUSES = {
    Form.FAILED: "PDF:en inte gick att skapa",
    Form.LATE: "PDF:en inte blev klar i tid",
    Form.TOO_LARGE: "PDF:en var för stor för e-post",
}


class Part(NamedTuple):
    """A file as the recipient gets it."""

    sha256: str
    filename: str
    media_type: str


def get_form(attachment: Attachment) -> Form:
    return Form(attachment.get("form", Form.KEPT))


def with_form(attachment: Attachment, form: Form, pdf_sha256: str = "") -> Attachment:
    updated = {key: value for key, value in attachment.items() if key != "pdf_sha256"}
    updated["form"] = form.value
    if pdf_sha256:
        updated["pdf_sha256"] = pdf_sha256
    return updated


def mark_undecided(attachment: Attachment) -> Attachment:
    """Let a Word file's form be chosen at sending, if it has none yet or its PDF failed last time."""
    needs_choice = attachment["media_type"] == _DOCX and ("form" not in attachment or attachment["form"] == Form.FAILED)
    return with_form(attachment, Form.UNDECIDED) if needs_choice else attachment


def list_checksums(attachments: Sequence[Attachment]) -> list[str]:
    """List the SHA-256 of each document, and of each PDF that was sent instead of one."""
    return [attachment[key] for attachment in attachments for key in ("sha256", "pdf_sha256") if key in attachment]


def iter_parts(attachments: Sequence[Attachment]) -> Iterator[Part]:
    """Yield each attachment as it is sent. A PDF has its document's name, numbered if another file has that.

    Its SHA-256 is empty after an erasure.
    """
    taken = {attachment["filename"].casefold() for attachment in attachments}
    for attachment in attachments:
        if get_form(attachment) is not Form.PDF:
            yield Part(attachment["sha256"], attachment["filename"], attachment["media_type"])
            continue
        stem = PurePosixPath(attachment["filename"]).stem
        names = (f"{stem} {number}.pdf" if number > 1 else f"{stem}.pdf" for number in count(1))
        name = next(name for name in names if name.casefold() not in taken)
        taken.add(name.casefold())
        yield Part(attachment.get("pdf_sha256", ""), name, _PDF)


def explain_word_files(attachments: Sequence[Attachment]) -> str:
    """Return a Swedish note on why a document was sent as Word instead of PDF; "" if there is nothing to explain."""
    for form in map(get_form, attachments):
        if form in _CAUSES:
            return f"{statuses.WORD_FILE_PREFIX}{_CAUSES[form]}."
    return ""
