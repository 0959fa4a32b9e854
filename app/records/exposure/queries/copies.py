"""Finds confidential passages that were copied into published minutes or into e-mail.

The database has no reference from a text to its copies, so they are found by comparing words.
"""

from collections.abc import Collection, Iterator, Sequence
from datetime import datetime
from functools import cache
from typing import NamedTuple

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from app.association.outgoing.queries import MAY_ARRIVE
from app.config import ROOT
from app.decisions.public_minutes.domain import public_text
from app.decisions.public_minutes.domain.masking import shows_between
from app.decisions.public_minutes.models import Masking, PublishedVersion, ShownParagraph
from app.documents.secret_text import queries as secret_text
from app.documents.secret_text.domain import Passage, PassageKind
from app.documents.secret_text.domain.words import iter_strings, list_keys
from app.documents.secret_text.queries.fields import list_own_name_words
from app.documents.secret_text.queries.files import map_stored_words
from app.funding.applications.models import Application
from app.funding.initiatives.models import Initiative
from app.kernel.database import secrecy
from app.kernel.mail.attachments import list_checksums
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.items.reported_records import is_citation
from app.meetings.agenda.models import Annex
from app.meetings.minutes.models import Paragraph


class PublishedCopy(NamedTuple):
    """Text at ``path`` in the JSON of published minutes that matches the confidential passage ``source``."""

    path: str
    text: str
    source: Passage


class SentCopy(NamedTuple):
    message_id: int
    queued_at: datetime
    sha256: str  # of the attachment; empty for the e-mail's own text
    text: str
    source: Passage


def _list_open_versions(session: Session, **filters: int) -> Sequence[PublishedVersion]:
    versions = select(PublishedVersion).filter_by(**filters).where(~secrecy.is_secret(PublishedVersion.id))
    return session.scalars(versions.order_by(PublishedVersion.id)).all()


def iter_shown_masks(session: Session, passages: Sequence[Passage]) -> Iterator[tuple[PublishedVersion, PublishedCopy]]:
    """Yield the versions of a mask's own minutes that show its words, or any part of them."""
    for passage in passages:
        mask = session.get_one(Masking, passage.row_id)
        for version in _list_open_versions(session, minutes_version_id=mask.minutes_version_id):
            if shows_between(public_text.get_text(version.data, mask.path), passage.before, passage.after):
                yield version, PublishedCopy(mask.path, passage.text, passage)


def map_published_copies(
    session: Session, passages: Collection[Passage]
) -> dict[PublishedVersion, list[PublishedCopy]]:
    """Find the passages in all minutes that have been published, except minutes already known to be confidential."""
    check = secret_text.Check(session, [passage for passage in passages if passage.is_unmistakable])
    if not check.index.passages:  # none is distinctive enough to act on without asking
        return {}
    annex_ids = {passage.row_id for passage in passages if passage.table == Annex.__tablename__}
    annexes = session.scalars(select(Annex).where(Annex.id.in_(annex_ids))).all()
    by_version = {}
    for version in _list_open_versions(session):
        own_annexes = [annex for annex in annexes if annex.meeting_id == version.minutes_version.meeting_id]
        copies = list(_iter_annex_titles(version, own_annexes))
        for path, text in public_text.iter_texts(version.data):
            copies += [PublishedCopy(path, match.text, match.passage) for match in check.list_matches(text)]
        if copies:
            by_version[version] = copies
    return by_version


def _iter_annex_titles(version: PublishedVersion, annexes: Sequence[Annex]) -> Iterator[PublishedCopy]:
    """Yield the annex titles that the minutes list. These are matched exactly, so even a short title counts."""
    for annex in annexes:
        if is_citation(annex.title):  # the title is only a record's number, and reveals nothing
            continue
        source = Passage(PassageKind.NAME, annex.title, Annex.__tablename__, annex.id)
        for path, text in public_text.iter_texts(version.data):
            if ".bilagor." in path and text == f"Bilaga {annex.number}, {annex.title}":
                yield PublishedCopy(path, annex.title, source)


def has_unreviewed_ground(session: Session, version: PublishedVersion, source: Passage) -> bool:
    """Return whether any of the passage's confidentiality marks lacks an approval to publish from this meeting.

    A ``ShownParagraph`` records that a person chose to publish a § in spite of one mark. A masked passage counts only
    if it was masked in other minutes, since ``iter_shown_masks`` finds those that matter in these.
    """
    if source.kind is PassageKind.MASK:
        return session.get_one(Masking, source.row_id).minutes_version_id != version.minutes_version_id
    statement = select(ShownParagraph.mark_table, ShownParagraph.mark_id).join(Paragraph)
    shown = session.execute(statement.where(Paragraph.meeting_id == version.minutes_version.meeting_id)).all()
    return any((ground.table, ground.row_id) not in shown for ground in secret_text.list_marks(session, source))


def list_sent_copies(session: Session, passages: Collection[Passage], *filters: ColumnElement[bool]) -> list[SentCopy]:
    """Find the passages in the outbox's messages and attachments. An uploaded file is searched once it is indexed."""
    if not passages:
        return []
    check = secret_text.Check(session, passages)
    statement = select(OutboxMessage.id, OutboxMessage.heading, OutboxMessage.body, OutboxMessage.attachments)
    messages = session.execute(statement.add_columns(OutboxMessage.created_at).where(MAY_ARRIVE, *filters)).all()
    checksums = {sha256 for message in messages for sha256 in list_checksums(message.attachments)}
    files = map_stored_words(session, checksums)

    search = cache(check.list_matches)  # the recipients of a sending get the same paragraphs
    copies: list[SentCopy] = []
    for message in messages:
        # By the attachment's SHA-256, with "" for the message itself.
        parts: dict[str, object] = {"": [message.heading, *message.body.split("\n\n")]}
        parts |= {sha256: files[sha256].data for sha256 in list_checksums(message.attachments) if sha256 in files}
        for sha256, data in parts.items():
            matches = (match for text in iter_strings(data) for match in search(text))
            copies += dict.fromkeys(
                SentCopy(message.id, message.created_at, sha256, match.text, match.passage) for match in matches
            )
    return copies


def list_fixed_words(session: Session) -> set[str]:
    """Return the words that Klubba itself writes in e-mail: those of its templates, and the names that it fills in."""
    texts = [path.read_text("utf-8") for path in (ROOT / "templates").rglob("*.txt")]
    texts += session.scalars(select(Application.name).union(select(Initiative.name)))
    return {*list_keys("\n".join(texts)), *list_own_name_words(session)}
