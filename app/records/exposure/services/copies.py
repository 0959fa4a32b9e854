"""Finds confidential text that was copied into published minutes or sent e-mail (rule O3).

Text can be marked as confidential after it has been copied. Minutes with such a copy are unpublished, and both minutes
and e-mail are reported to the office, unless a person has approved the disclosure.

A *passage* is a confidential sentence, a name or some masked words. Names are not sought, since they may occur by
chance. Minutes are searched for the other two kinds, and e-mail for sentences, for words masked for secrecy, and for
what was found in minutes.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from app.association.outgoing.queries import Receipt, find_case_number, list_receipts
from app.association.register.services.readers import COPIED_TO_WEB, Rows
from app.decisions.public_minutes import services as publishing
from app.decisions.public_minutes.domain import public_text
from app.documents.screening import queries as screening
from app.documents.secret_text import queries as secret_text
from app.documents.secret_text.domain import PassageKind
from app.documents.secret_text.domain.words import is_distinctive, list_keys
from app.documents.secret_text.queries.fields import iter_passages_of
from app.kernel.database import secrecy
from app.kernel.mail.outbox import Clearance, OutboxMessage, mark_refused, pending_filters
from app.kernel.mail.statuses import STOPPED_NOTE
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.kernel.text.swedish import format_day, join_words
from app.records.exposure.domain import Finding
from app.records.exposure.queries import copies, list_exposures, reasons, web
from app.records.exposure.queries.copies import PublishedCopy, SentCopy

if TYPE_CHECKING:
    from app.decisions.public_minutes.models import PublishedVersion
    from app.records.exposure.models import Exposure

_KEY_PREFIX = "copy:"
_MINUTES_KEY_PREFIX = f"{_KEY_PREFIX}minutes_version:"


def map_rows_with_copies(session: Session, rows: Rows) -> Rows:
    """Return the ids of the published minutes and e-mails that repeat the rows' text, for the page that sets a mark."""
    passages = [passage for passage in iter_passages_of(session, rows) if passage.kind is PassageKind.SENTENCE]
    published = copies.map_published_copies(session, passages)
    # Besides the passages, that search finds the titles of confidential annexes. Those are sought in the e-mail too.
    sources = [copy.source for version_copies in published.values() for copy in version_copies]
    linked_ids = rows.get("published_version", ())  # the mark covers these anyway, so they do not count as copies
    return {
        COPIED_TO_WEB: {version.id for version in published if version.id not in linked_ids},
        OutboxMessage.__tablename__: {copy.message_id for copy in copies.list_sent_copies(session, passages + sources)},
    }


def map_unreviewed_copies(session: Session) -> dict[PublishedVersion, list[PublishedCopy]]:
    """Return the confidential or masked text in published minutes that no person has decided to show."""
    passages = secret_text.load_check(session).index.passages
    unreviewed = {}
    for version, version_copies in copies.map_published_copies(session, passages).items():
        marked = [copy for copy in version_copies if copies.has_unreviewed_ground(session, version, copy.source)]
        if marked:
            review = publishing.load_masking_review(session, version.minutes_version.meeting_id)
            # The reviewer may have approved these very words when masking the minutes.
            if unapproved := [copy for copy in marked if not review.lets_stand(copy.path, copy.text)]:
                unreviewed[version] = unapproved
    # A mask overrules any earlier decision to show the words.
    masks = publishing.list_masked_passages(session, "secrecy") + publishing.list_masked_passages(session, "late")
    for version, copy in copies.iter_shown_masks(session, masks):
        unreviewed.setdefault(version, []).append(copy)
    return unreviewed


def unpublish_copies(session: Session) -> None:
    """Unpublish minutes with unreviewed copies, in the transaction that sets a mark. The worker reports them later."""
    versions = list(map_unreviewed_copies(session))
    publishing.unpublish_as_secret(session, versions)


def list_findings(
    session: Session, published: Mapping[PublishedVersion, Sequence[PublishedCopy]], today: date
) -> list[Finding]:
    """Return a finding for each of the ``published`` minutes, and for e-mailed copies that those do not cover."""
    exposures = list_exposures(session)
    # The office masks a § that it has been told about. That is the remedy, and not a second disclosure.
    known_ids = {exposure.last_version_id for exposure in exposures if not exposure.key.startswith(_KEY_PREFIX)}
    secret_masks = publishing.list_masked_passages(session, "secrecy")  # a mask on another ground is no incident
    findings = []
    for version, version_copies in published.items():
        marked = [copy for copy in version_copies if copy.source.kind is not PassageKind.MASK]
        masked = [copy for copy in version_copies if copy.source in secret_masks]
        if marked or (masked and version.id not in known_ids):
            findings.append(_build_minutes_finding(session, version, marked + masked, today))
    reported_ids = {message_id for finding in findings for message_id in finding.message_ids}
    for exposure in exposures:  # earlier findings cover their e-mails too
        if exposure.key.startswith(_MINUTES_KEY_PREFIX):
            reported_ids.update(email.message_id for email in exposure.emails)
    return [*findings, *_iter_email_findings(session, reported_ids)]


def map_quotes(session: Session, exposures: Sequence[Exposure]) -> dict[int, list[str]]:
    """Map the exposures' ids to the words that matched. They are sought again, so that erasure leaves no copy."""
    copied = [exposure for exposure in exposures if exposure.key.startswith(_KEY_PREFIX)]
    if not copied:
        return {}
    published = {version.id: [copy.text for copy in found] for version, found in map_unreviewed_copies(session).items()}
    sent = {finding.key: finding.quotes for finding in _iter_email_findings(session, reported_ids=())}
    quotes = {}
    for exposure in copied:
        texts = published.get(exposure.last_version_id) or sent.get(exposure.key, ())
        quotes[exposure.id] = [mask_personal_numbers(text) for text in dict.fromkeys(texts)]
    return quotes


def _build_minutes_finding(
    session: Session, version: PublishedVersion, version_copies: Sequence[PublishedCopy], today: date
) -> Finding:
    sent = copies.list_sent_copies(session, [copy.source for copy in version_copies])
    rows = {
        OutboxMessage.__tablename__: {copy.message_id for copy in sent},
        "minutes_version": {version.minutes_version_id},  # finds the recipients even if the e-mail's text is erased
    }
    places = dict.fromkeys(
        public_text.describe_path(version.data, copy.path).partition(",")[0] for copy in version_copies
    )
    return Finding(
        key=f"{_MINUTES_KEY_PREFIX}{version.minutes_version_id}",
        reference=f"Text med sekretess i {join_words(places).lower()} den {format_day(version.meeting_on)}",
        last_version_id=version.id,
        meeting_id=version.minutes_version.meeting_id,
        on_web=web.get_period(version, today),
        message_ids=frozenset(receipt.message_id for receipt in list_receipts(session, rows)),
    )


def stop_queued_copies(session: Session) -> None:
    """Stop the e-mail that is still queued and would otherwise be reported. The office gets its usual task."""
    if session.scalar(select(OutboxMessage.id).where(*pending_filters()).limit(1)):
        for finding in _iter_email_findings(session, (), *pending_filters()):
            for message_id in finding.message_ids:
                mark_refused(session.get_one(OutboxMessage, message_id), STOPPED_NOTE)


def _iter_email_findings(
    session: Session, reported_ids: Collection[int], *filters: ColumnElement[bool]
) -> Iterator[Finding]:
    """Yield one finding for each mark, or text masked for secrecy, that was e-mailed without approval."""
    passages = secret_text.load_check(session).index.passages
    sentences = [passage for passage in passages if passage.kind is PassageKind.SENTENCE and passage.is_unmistakable]
    masks = [mask for mask in publishing.list_masked_passages(session, "secrecy") if mask in passages]
    sent = copies.list_sent_copies(session, sentences + masks, *filters)
    fixed_words = copies.list_fixed_words(session) if sent else set()
    message_ids = {copy.message_id for copy in sent}.difference(reported_ids)
    receipts = list_receipts(session, {OutboxMessage.__tablename__: message_ids}) if message_ids else []
    receipt_by_id = {receipt.message_id: receipt for receipt in receipts}
    file_grounds = secrecy.map_file_grounds(session, {copy.sha256 for copy in sent})
    copies_by_mark: dict[tuple[str, int], list[SentCopy]] = {}
    for copy in sent:
        receipt = receipt_by_id.get(copy.message_id)
        if receipt is None or _is_permitted(session, receipt, copy, file_grounds.get(copy.sha256, ()), fixed_words):
            continue
        if copy.source.kind is PassageKind.MASK:  # each occurrence has a mask of its own, and the first stands for all
            first = next(mask for mask in masks if mask.text == copy.source.text)
            copies_by_mark.setdefault((first.table, first.row_id), []).append(copy)
            continue
        marks = secret_text.list_marks(session, copy.source)  # a copy is reported once, under its first mark
        # E-mail from before a meeting cannot be a copy of what that meeting later keeps behind closed doors.
        if marks and not reasons.is_before_ground(session, receipt, marks[0]):
            copies_by_mark.setdefault((marks[0].table, marks[0].row_id), []).append(copy)
    for (table, row_id), mark_copies in copies_by_mark.items():
        number = find_case_number(session, table, row_id)
        yield Finding(
            key=f"{_KEY_PREFIX}{table}:{row_id}",
            reference=f"Text med sekretess ur ärende {number}" if number else "Text med sekretess",
            message_ids=frozenset(copy.message_id for copy in mark_copies),
            quotes=tuple(copy.text for copy in mark_copies),
        )


def _is_permitted(
    session: Session, receipt: Receipt, copy: SentCopy, file_grounds: Sequence[secrecy.Ground], fixed_words: set[str]
) -> bool:
    """Return whether the e-mail was approved, is about the confidential matter itself, or has only Klubba's own words.

    A confidential attachment is left to ``queries.findings`` and to the page that sets its mark. Neither tells of
    masked words that a release after 1.0.0 has sent, so there the secrecy that follows from a mask does not count.
    """
    grounds = [*file_grounds, *secrecy.list_grounds_of(session, *receipt.subject)]
    if copy.source.kind is PassageKind.MASK and receipt.sent_at and receipt.clearance:
        grounds = [ground for ground in grounds if ground.table != copy.source.table]
    if receipt.clearance is Clearance.APPROVED or grounds:
        return True
    if copy.sha256:  # the copy is in an attachment
        return bool(screening.list_copy_approvals(session, copy.sha256))
    subject_type, _ = receipt.subject
    if subject_type == "office_message":  # all of it is typed, and only a reason for its recipients permits it
        return False
    is_fixed_text = all(key in fixed_words for key in list_keys(copy.text) if is_distinctive(key))
    return is_fixed_text or reasons.was_reviewed(session, copy.source, copy.queued_at)
