"""Rechecking published minutes and sent e-mail against text that has become confidential (rule O3)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.outgoing.queries import Receipt, find_case_number, list_receipts
from app.association.register.services.readers import COPIED_TO_WEB, Rows
from app.decisions.public_minutes import domain as minutes
from app.decisions.public_minutes import services as publishing
from app.documents.screening import queries as screening
from app.documents.secret_text import queries as secret_text
from app.documents.secret_text.domain import PassageKind
from app.documents.secret_text.queries.fields import iter_passages_of
from app.kernel.database import memo, secrecy
from app.kernel.mail.outbox import Clearance, OutboxMessage
from app.kernel.text.swedish import format_day, join_words
from app.records.exposure.domain import Finding
from app.records.exposure.queries import copies, list_exposures, reasons, web
from app.records.exposure.queries.copies import PublishedCopy, SentCopy

if TYPE_CHECKING:
    from app.decisions.public_minutes.models import PublishedVersion

_IN_MINUTES = "copy:minutes_version:"


def map_rows_with_copies(session: Session, rows: Rows) -> Rows:
    """Return the minutes and e-mails that have the words of some rows, for the page where those get a mark."""
    passages = [passage for passage in iter_passages_of(session, rows) if passage.kind is PassageKind.SENTENCE]
    published = copies.map_published_copies(session, passages)
    titles = [copy.source for of_version in published.values() for copy in of_version]
    linked_ids = rows.get("published_version", ())
    return {
        COPIED_TO_WEB: {version.id for version in published if version.id not in linked_ids},
        OutboxMessage.__tablename__: {copy.message_id for copy in copies.list_sent_copies(session, passages + titles)},
    }


def map_unreviewed_copies(session: Session) -> dict[PublishedVersion, list[PublishedCopy]]:
    """Return the confidential text in published minutes that no person has decided to show."""
    passages = secret_text.load_check(session).index.passages
    unreviewed = {}
    for version, found in copies.map_published_copies(session, passages).items():
        marked = [copy for copy in found if copies.has_unreviewed_ground(session, version, copy.source)]
        if marked:
            review = publishing.load_masking_review(session, version.minutes_version.meeting_id)
            if left := [copy for copy in marked if not review.lets_stand(copy.path, copy.text)]:
                unreviewed[version] = left
    return unreviewed


def unpublish_copies(session: Session) -> None:
    """Take those minutes off the web in the transaction that sets a mark. The worker then reports them."""
    with memo.memoizing(session):
        versions = list(map_unreviewed_copies(session))
    publishing.unpublish_as_secret(session, versions)


def list_findings(
    session: Session, published: Mapping[PublishedVersion, Sequence[PublishedCopy]], today: date
) -> list[Finding]:
    findings = [_describe_version(session, version, found, today) for version, found in published.items()]
    reported_ids = {message_id for finding in findings for message_id in finding.message_ids}
    for exposure in list_exposures(session):  # it stays after the office has let the words stand
        if exposure.key.startswith(_IN_MINUTES):
            reported_ids.update(email.message_id for email in exposure.emails)
    return [*findings, *_iter_email_findings(session, reported_ids)]


def _describe_version(
    session: Session, version: PublishedVersion, found: Sequence[PublishedCopy], today: date
) -> Finding:
    sent = copies.list_sent_copies(session, [copy.source for copy in found])
    rows = {
        OutboxMessage.__tablename__: {copy.message_id for copy in sent},
        "minutes_version": {version.minutes_version_id},  # for e-mail that has been blanked
    }
    places = dict.fromkeys(minutes.describe_path(version.data, copy.path).partition(",")[0] for copy in found)
    return Finding(
        key=f"{_IN_MINUTES}{version.minutes_version_id}",
        reference=f"Text med sekretess i {join_words(places).lower()} den {format_day(version.meeting_on)}",
        last_version_id=version.id,
        meeting_id=version.minutes_version.meeting_id,
        on_web=web.get_period(version, today),
        message_ids=frozenset(receipt.message_id for receipt in list_receipts(session, rows)),
    )


def _iter_email_findings(session: Session, reported_ids: Collection[int]) -> Iterator[Finding]:
    """Yield one finding for each mark whose text has been e-mailed in a copy, without a person's reason."""
    passages = secret_text.load_check(session).index.passages
    sentences = [passage for passage in passages if passage.kind is PassageKind.SENTENCE and passage.is_unmistakable]
    sent = copies.list_sent_copies(session, sentences)
    message_ids = {copy.message_id for copy in sent}.difference(reported_ids)
    receipts = list_receipts(session, {OutboxMessage.__tablename__: message_ids}) if message_ids else []
    receipt_by_id = {receipt.message_id: receipt for receipt in receipts}
    linked = secrecy.map_file_grounds(session, {copy.sha256 for copy in sent})
    by_ground: dict[secrecy.Ground, set[int]] = {}
    for copy in sent:
        receipt = receipt_by_id.get(copy.message_id)
        if receipt is None or copy.sha256 in linked or _is_explained(session, receipt, copy):
            continue
        for ground in secret_text.list_marks(session, copy.source)[:1]:
            if not reasons.is_before_ground(session, receipt, ground):
                by_ground.setdefault(ground, set()).add(copy.message_id)
    for ground, ids in by_ground.items():
        number = find_case_number(session, ground.table, ground.row_id)
        reference = f"Text med sekretess ur ärende {number}" if number else "Text med sekretess"
        yield Finding(f"copy:{ground.table}:{ground.row_id}", reference, message_ids=frozenset(ids))


def _is_explained(session: Session, receipt: Receipt, copy: SentCopy) -> bool:
    """E-mail about the marked matter itself is no copy, and neither are Klubba's own notices of it."""
    if receipt.clearance is Clearance.APPROVED or secrecy.list_grounds_of(session, *receipt.subject):
        return True
    if copy.sha256:
        return bool(screening.list_copy_approvals(session, copy.sha256))
    return receipt.subject[0] != "office_message"
