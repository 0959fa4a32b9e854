"""Collects what Klubba produces and shows after a correction, as text by place.

A place is ``file:KIND``, ``mail:SUBJECT``, ``recipient:SUBJECT`` or ``page:ENDPOINT``. Feeds and the documents that
are downloaded count as pages.
"""

import io
import re
import zipfile
from collections import Counter
from typing import NamedTuple
from urllib.parse import urljoin, urlsplit

import lxml.html
from sqlalchemy import func, select
from werkzeug.exceptions import HTTPException

from app.documents.files.models import FileVersion
from app.kernel.database.storage import get_storage
from app.kernel.mail.outbox import OutboxMessage
from tests.integration.meetings.corrections.slips.visitor import Visitor

PAGES_PER_ENDPOINT = 3
_TEXT_PARTS = re.compile(r"word/(document|header\d*|footer\d*)\.xml|xl/(sharedStrings|worksheets/sheet\d+)\.xml")
# Labelled history: a list of events, and the pages' own scripts and icons, which nobody reads.
_NOT_READ = "//*[contains(@class, 'event-list')] | //script | //svg"


class Text(NamedTuple):
    place: str
    source: str  # which one, for the message of a failure
    words: str


def read_bytes(content: bytes) -> str:
    """Return the words of a Word file, a workbook or a text. A PDF is made from a Word file that is read instead."""
    if content.startswith(b"PK"):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            xml = " ".join(archive.read(name).decode() for name in archive.namelist() if _TEXT_PARTS.fullmatch(name))
        text = re.sub(r"<[^>]+>", "", re.sub(r"</w:p>|<w:tab/>|<w:br/>|</c>|</si>", " ", xml))
    elif content.startswith((b"%PDF", b"\x89PNG", b"RIFF")):
        text = ""
    else:
        text = re.sub(r"\r\n ", "", content.decode(errors="replace"))  # a calendar folds its lines
    return " ".join(text.split())


def read_stored(sha256: str) -> str:
    return read_bytes(get_storage().get(sha256))


class Search:
    """Begins at the moment of a correction."""

    def __init__(self, visitor: Visitor):
        self.visitor, self.session = visitor, visitor.session
        self.last_file, self.last_mail = (
            self.session.scalar(select(func.max(model.id))) or 0 for model in (FileVersion, OutboxMessage)
        )
        self.pages: list[Text] = []

    def list_texts(self) -> list[Text]:
        texts = list(self.pages)
        for file in self.session.scalars(select(FileVersion).where(FileVersion.id > self.last_file)):
            words = f"{file.filename} {read_stored(file.sha256)}"
            texts.append(Text(f"file:{file.document.kind}", file.filename, words))
        for mail in self.session.scalars(select(OutboxMessage).where(OutboxMessage.id > self.last_mail)):
            parts = [mail.heading, mail.body, read_bytes((mail.calendar or "").encode())]
            parts += [f"{each['filename']} {read_stored(each['sha256'])}" for each in mail.attachments]
            texts.append(Text(f"mail:{mail.subject_type}", mail.heading, " ".join(" ".join(parts).split())))
            texts.append(Text(f"recipient:{mail.subject_type}", mail.heading, mail.recipient))
        return texts

    def crawl(self, who: str, starts: list[str], within: str) -> None:
        """Read the pages that a person reaches by links, among the addresses that match ``within``."""
        client, waiting, seen, counts = self.visitor.get_client(who), list(starts), set(starts), Counter()
        while waiting:
            address = waiting.pop(0)
            try:
                endpoint = self.visitor.find_endpoint(address)
            except HTTPException:
                continue
            counts[endpoint] += 1
            if counts[endpoint] > PAGES_PER_ENDPOINT and address not in starts and "bilaga" not in address:
                continue
            response = client.get(address)
            assert response.status_code < 500, f"{who}: {address}"
            words, links = _read_response(response)
            self.pages.append(Text(f"page:{endpoint}", f"{who} {address}", words))
            for link in links:
                parts = urlsplit(urljoin(address, link))
                if not parts.netloc and parts.path not in seen and re.match(within, parts.path):
                    seen.add(parts.path)
                    waiting.append(parts.path)


def _read_response(response) -> tuple[str, list[str]]:
    """Return the words of a response, with what its fields are filled in with, and its links."""
    if response.location:
        return "", [response.location]
    if response.status_code != 200:
        return "", []
    if response.mimetype != "text/html":
        return read_bytes(response.data), []
    tree = lxml.html.fromstring(response.text)
    for element in tree.xpath(_NOT_READ):
        element.drop_tree()
    (main,) = tree.xpath("//main") or [tree]
    values = main.xpath(".//input[not(@type='hidden' or @type='checkbox' or @type='radio')]/@value")
    return " ".join(" ".join([*main.itertext(), *values]).split()), main.xpath(".//a/@href")
