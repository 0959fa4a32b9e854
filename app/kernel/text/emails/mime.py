"""Read a message in Internet format (RFC 5322, MIME and S/MIME)."""

import email.errors
import email.message
import email.parser
import mimetypes
import re
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Any, cast

from app.kernel.text.emails import decoding, reports
from app.kernel.text.emails.events import read_event
from app.kernel.text.emails.markup import html_to_text
from app.kernel.text.emails.message import (
    MAX_DEPTH,
    Address,
    Attachment,
    Budget,
    Cause,
    Event,
    Failure,
    Message,
    UnreadableMessage,
)

_MAX_HEADER_LENGTH = 50_000
_MAX_CONTENT_HEADER_LENGTH, _MAX_PARAMETERS = 2000, 40  # the standard library's time for them is quadratic
_ATTACHED_MESSAGE = "application/x-attached-message"
_PKCS7 = {"application/pkcs7-mime", "application/x-pkcs7-mime"}
_SIGNATURES = {"application/pkcs7-signature", "application/x-pkcs7-signature", "application/pgp-signature"}
_META_CHARSET = re.compile(rb"""charset=["']?([\w-]{1,40})""", re.IGNORECASE)
_SOFT_BREAK = re.compile(r"(?<!^--) \r?\n(?!>|\r?\n)", re.MULTILINE)
_WORD = re.compile(r"\w+(?:[-+.,]\w+)*")
_FOLD = re.compile(rb"[\r\n]+")


class Part(email.message.Message):
    """A MIME part that stops the parser at the limits, and leaves an attached message unparsed."""

    depth = 0

    def attach(self, payload: Any) -> None:
        payload.depth = self.depth + 1
        if payload.depth > MAX_DEPTH:
            raise UnreadableMessage(Cause.TOO_DEEP)
        super().attach(payload)

    def set_raw(self, name: str, value: str) -> None:
        if name.lower().startswith("content-"):
            value = ";".join(value[:_MAX_CONTENT_HEADER_LENGTH].split(";")[:_MAX_PARAMETERS])
        if name.lower() in _HEADERS and name not in self:
            # As Latin-1, raw bytes pass the standard library's functions unchanged.
            super().set_raw(name, value[:_MAX_HEADER_LENGTH].encode("ascii", "surrogateescape").decode("latin-1"))

    def get_content_type(self) -> str:
        content_type = super().get_content_type()
        if content_type in {"message/rfc822", "message/global"}:  # which may be encoded, against the standard
            return _ATTACHED_MESSAGE
        return "text/plain" if content_type.startswith("message/") else content_type

    def get_declared_type(self) -> str:
        return super().get_content_type()

    def get_raw(self, name: str) -> bytes:
        return _FOLD.sub(b"", str(self.get(name, "")).encode("latin-1"))

    def get_text_param(self, name: str, header: str = "content-type") -> str:
        value = self.get_param(name, "", header)
        if isinstance(value, tuple):  # RFC 2231
            return decoding.clean_line(decoding.decode(value[2].encode("latin-1", "replace"), value[0] or ""))
        return decoding.decode_header(_FOLD.sub(b"", value.encode("latin-1", "replace")))


_MESSAGE_HEADERS = {"from", "to", "cc", "date", "subject", "message-id", "in-reply-to", "references"}
_CONTENT_HEADERS = {"content-type", "content-disposition", "content-transfer-encoding", "content-id"}
_HEADERS = {*_MESSAGE_HEADERS, *_CONTENT_HEADERS, *reports.HEADERS, "reply-to", "received"}


def parse(content: bytes, budget: Budget, depth: int = 0) -> Part:
    def build_part() -> Part:
        budget.spend_part()
        part = Part()
        part.depth = depth
        return part

    if depth > MAX_DEPTH:
        raise UnreadableMessage(Cause.TOO_DEEP)
    budget.spend_bytes(len(content))
    budget.spend_lines(content.count(b"\n") + content.count(b"\r") - content.count(b"\r\n"))
    content = content.removeprefix(b"\xef\xbb\xbf").lstrip(b"\r\n")
    return email.parser.BytesParser(build_part).parsebytes(content)


@dataclass
class Body:
    """Collects a message's text and attachments. ``read_attached`` reads a message within it."""

    budget: Budget
    read_attached: Callable[[bytes], Message]
    texts: list[str] = field(default_factory=list)
    plain_texts: list[str] = field(default_factory=list)
    other_versions: list[str] = field(default_factory=list)
    attachments: list[Attachment] = field(default_factory=list)
    forwarded: list[Message] = field(default_factory=list)
    is_signed: bool = False
    is_encrypted: bool = False
    event: Event | None = None
    failures: list[Failure] = field(default_factory=list)
    is_report: bool = False

    def complete(self, headers: Message) -> Message:
        text = decoding.clean_body("\n\n".join(self.texts))
        named_failures = tuple(dict.fromkeys(failure for failure in self.failures if failure.address))
        return replace(
            headers,
            text=text,
            plain_text=decoding.clean_body("\n\n".join(self.plain_texts)),
            other_versions=decoding.clean_body("\n\n".join(self.other_versions)),
            attachments=tuple(self.attachments),
            forwarded=tuple(self.forwarded),
            event=self.event or headers.event,
            failures=named_failures or headers.failures or tuple(self.failures[:1]),
            is_report=self.is_report or headers.is_report,
            is_signed=self.is_signed,
            is_encrypted=self.is_encrypted or text.startswith("-----BEGIN PGP MESSAGE-----"),
        )

    def add_part(self, part: Part) -> None:
        content_type = part.get_content_type()
        if content_type == "multipart/encrypted":
            self.is_encrypted = True
        elif part.is_multipart():
            self._add_multipart(content_type, cast("list[Part]", part.get_payload()))
            if any(isinstance(defect, email.errors.CloseBoundaryNotFoundDefect) for defect in part.defects):
                raise UnreadableMessage(Cause.BROKEN)  # cut off: its last attachment would pass for whole
        elif content_type.startswith("multipart/"):
            raise UnreadableMessage(Cause.BROKEN)
        else:
            self._add_leaf(part, content_type)

    def _add_multipart(self, content_type: str, parts: list[Part]) -> None:
        if content_type == "multipart/signed":
            self.is_signed = True
            parts = [part for part in parts if part.get_content_type() not in _SIGNATURES]
        before = len(self.texts)
        for part in parts:
            start = len(self.texts)
            self.add_part(part)
            if content_type == "multipart/alternative":
                self.texts[start:] = ["\n\n".join(self.texts[start:])]
        if content_type == "multipart/alternative":
            self.choose_version(before)

    def choose_version(self, first: int) -> None:
        """Of the texts from ``first``, keep the last, as e-mail programs do. Set aside those with other words."""
        versions = [text.strip() for text in self.texts[first:] if text.strip()]
        self.texts[first:] = versions[-1:]
        self.other_versions += [text for text in versions[:-1] if _WORD.findall(text) != _WORD.findall(versions[-1])]

    def _add_leaf(self, part: Part, content_type: str) -> None:
        content = cast("bytes", part.get_payload(decode=True) or b"")
        filename = part.get_text_param("filename", "content-disposition") or part.get_text_param("name")
        is_attached = part.get_content_disposition() == "attachment"
        self._note_report(part.get_declared_type(), content)
        if content_type == "text/calendar":
            self.event = self.event or read_event(content)
        if content_type in _PKCS7 or filename.lower() == "smime.p7m":
            self.add_pkcs7(content, part.depth)
        elif content_type in {"text/plain", "text/html"} and not (filename or is_attached):
            self._add_text(part, content)
        elif content_type == _ATTACHED_MESSAGE:
            self.add_file(filename or "meddelande.eml", content, is_message=True)
        else:
            is_inline = content_type.startswith("image/") and "content-id" in part and not is_attached
            extension = mimetypes.guess_extension(content_type) or ""
            self.add_file(filename or f"bilaga{extension}", content, is_inline=is_inline)

    def _note_report(self, declared_type: str, content: bytes) -> None:
        if declared_type in reports.STATUS_TYPES:
            status = decoding.decode(content)
            if reports.is_delay_or_delivery(status):
                self.is_report = True
            else:  # a report that names nobody, or is not understood, must also be read
                self.failures += list(reports.iter_failures(status)) or [Failure(address="")]
        self.is_report |= declared_type == "message/disposition-notification"

    def _add_text(self, part: Part, content: bytes) -> None:
        charset = part.get_text_param("charset")
        if part.get_content_subtype() == "html":
            self.add_html(content, charset)
            return
        self.budget.spend_text(len(content))
        text = decoding.decode(content, charset)
        if part.get_text_param("format").lower() == "flowed":  # RFC 3676
            text = _SOFT_BREAK.sub("" if part.get_text_param("delsp").lower() == "yes" else " ", text)
        self.texts.append(text)
        self.plain_texts.append(text)

    def add_html(self, content: bytes, charset: str) -> None:
        self.budget.spend_text(len(content))
        if not charset and (declared := _META_CHARSET.search(content[:2000])):
            charset = "" if b"16" in declared[1] else declared[1].decode()  # then the tag would not be legible
        self.texts.append(html_to_text(decoding.decode(content, charset)))

    def add_file(self, filename: str, content: bytes, *, is_inline: bool = False, is_message: bool = False) -> None:
        """Add an attachment. A message among them is read, or stays a file if it is broken."""
        self.budget.spend_attachment()
        self.is_encrypted |= filename.lower().endswith(".rpmsg")  # Microsoft's rights management
        if filename.lower().endswith(".ics"):
            self.event = self.event or read_event(content)
        if is_message or filename.lower().endswith((".eml", ".msg")):
            try:
                self.forwarded.append(self.read_attached(content))
            except UnreadableMessage as refusal:
                if refusal.cause not in {Cause.BROKEN, Cause.NOT_A_MESSAGE}:
                    raise
            else:
                return
        self.attachments.append(Attachment(filename, content, is_inline))

    def add_pkcs7(self, content: bytes, depth: int = 0) -> None:
        """Unwrap what S/MIME has signed opaquely, or note that it is encrypted."""
        from asn1crypto import cms  # type: ignore[import-untyped]  # noqa: PLC0415 -- large, and seldom needed

        envelope = cms.ContentInfo.load(content)
        if envelope["content_type"].native != "signed_data":
            self.is_encrypted = True
            return
        self.is_signed = True
        signed = envelope["content"]["encap_content_info"]["content"].native
        self.add_part(parse(signed or b"", self.budget, depth + 1))


def read_headers(part: Part) -> Message:
    def list_identifiers(name: str) -> tuple[str, ...]:
        return decoding.parse_identifiers(str(part.get(name, "")))

    def get_header(name: str) -> str:
        return part.get_raw(name).decode("latin-1").strip().lower()

    failed = decoding.parse_addresses(part.get_raw("x-failed-recipients"))
    message = Message(
        sender=next(iter(decoding.parse_addresses(part.get_raw("from"))), Address()),
        to=decoding.parse_addresses(part.get_raw("to")),
        cc=decoding.parse_addresses(part.get_raw("cc")),
        sent_at=decoding.parse_date(str(part.get("date", ""))),
        subject=decoding.decode_header(part.get_raw("subject")),
        message_id=next(iter(list_identifiers("message-id")), ""),
        in_reply_to=next(iter(list_identifiers("in-reply-to")), ""),
        references=list_identifiers("references"),
        reply_to=decoding.parse_addresses(part.get_raw("reply-to")),
        received_at=decoding.parse_date(str(part.get("received", "")).rpartition(";")[2].strip()),
        failures=tuple(Failure(address.email.lower()) for address in failed if address.email),
    )
    return replace(message, is_automatic_reply=reports.is_automatic_reply(get_header, message))


def read(content: bytes, body: Body) -> Message:
    root = parse(content, body.budget)
    if not any(name in root for name in _MESSAGE_HEADERS):
        raise UnreadableMessage(Cause.NOT_A_MESSAGE)
    body.add_part(root)
    return body.complete(read_headers(root))
