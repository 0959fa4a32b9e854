"""Finds confidential items that were disclosed without anybody's approval (rule O3).

An item is reported if it has been on the web, or was e-mailed by release 1.0.0 or earlier. Later releases check e-mail
as it is queued. A ground is the mark that makes something confidential, and a receipt is one e-mail to one recipient.

The check has three steps. It first reports each confidential agenda item or § (a ``Topic``), with the published minutes
and e-mails that contained it. It then reports the published minutes, and last the e-mailed files, that are confidential
on a ground which no topic has covered.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.outgoing.queries import Receipt, list_receipts
from app.association.register.models import Case, Record, RecordFile
from app.decisions.public_minutes.models import PublishedVersion
from app.documents.files.models import FileVersion
from app.kernel.database import secrecy
from app.kernel.database.secrecy import Ground
from app.kernel.mail.outbox import Clearance
from app.kernel.text.swedish import format_day
from app.meetings.agenda.models import Annex, Meeting
from app.records.exposure.domain import Finding, span
from app.records.exposure.queries import reasons, topics, web
from app.records.exposure.queries.topics import Topic

_TO_THE_APPLICANT = frozenset({"application", "initiative"})  # e-mail about such a row goes to the applicant itself


def list_findings(session: Session, today: date) -> list[Finding]:
    return list(_Check(session, today).iter_findings())


@dataclass(slots=True)
class _Check:
    """The state of one run of the check."""

    session: Session
    today: date
    file_grounds: dict[str, set[Ground]] = field(default_factory=dict)  # by SHA-256
    # The grounds that a topic has covered, each with a file's SHA-256 or a published version's id.
    covered: set[tuple[str | int, Ground]] = field(default_factory=set)

    def iter_findings(self) -> Iterator[Finding]:
        session = self.session
        grounds_by_file_id = self._load_file_grounds()
        # The three ways of disclosure: published minutes, the public lists of grants, and e-mail.
        version_grounds = secrecy.map_grounds(session, PublishedVersion)
        listed_grounds = web.list_secret_listed_grounds(session)
        old_receipts = self._list_old_receipts(grounds_by_file_id)

        # Building a topic is slow, so it is done only for the grounds of something that was sent or shown.
        suspect_grounds: set[Ground] = set()
        for receipt in old_receipts:
            # An erased e-mail has no checksums left, and may have had any of the confidential files.
            for sha256 in receipt.checksums or self.file_grounds.keys():
                suspect_grounds.update(self.file_grounds.get(sha256, ()))
        suspect_grounds.update(*version_grounds.values(), *listed_grounds.values())

        for topic in (*topics.iter_topics(session, suspect_grounds), *topics.iter_removed_topics(session)):
            if finding := self._check_topic(topic, listed_grounds):
                yield finding
        yield from self._iter_other_versions(version_grounds)
        yield from self._iter_other_files(old_receipts)

    def _load_file_grounds(self) -> dict[int, list[Ground]]:
        """Fill in ``file_grounds``, and return the same grounds by file id."""
        grounds_by_file_id = secrecy.map_grounds(self.session, FileVersion)
        files = select(FileVersion.id, FileVersion.sha256).where(FileVersion.id.in_(grounds_by_file_id))
        for file_id, sha256 in self.session.execute(files):
            self.file_grounds.setdefault(sha256, set()).update(grounds_by_file_id[file_id])
        return grounds_by_file_id

    def _list_old_receipts(self, grounds_by_file_id: dict[int, list[Ground]]) -> list[Receipt]:
        """List the e-mails with a confidential document that were sent by release 1.0.0 or earlier.

        Later releases store the result of their secrecy check with each e-mail, as its ``clearance``. These have none.
        """
        rows = {kind: secrecy.map_grounds(self.session, kind) for kind in ("summons", "minutes_version", "extract")}
        receipts = list_receipts(self.session, rows | {FileVersion.__tablename__: grounds_by_file_id})
        return [receipt for receipt in receipts if receipt.clearance is None and _needs_checking(receipt)]

    def _check_topic(self, topic: Topic, listed_grounds: dict[int, set[Ground]]) -> Finding | None:
        """Return a finding if the topic was in published minutes, in the lists of grants, or in an old e-mail."""
        # A showing is the § in one published version of the minutes, with the grounds on which that version is secret.
        showings = web.list_showings(self.session, topic.paragraph)
        exposed = [
            showing.version for showing in showings if not showing.is_wholly_masked and showing.grounds & topic.grounds
        ]
        self.covered.update((version.id, ground) for version in exposed for ground in topic.grounds)
        # Minutes that show the § unmasked are confidential on all its grounds, except those that a person has waived.
        waived_grounds = {
            ground for showing in showings if not showing.has_masks for ground in topic.grounds - showing.grounds
        }
        receipts = self._list_unapproved_receipts(topic, topic.grounds - waived_grounds)
        record_id = topic.paragraph.record_id if topic.paragraph else None
        listing = None  # the period in which the §'s decision was in the public lists of grants
        if record_id and listed_grounds.get(record_id, set()) & topic.grounds:
            listing = web.get_listing_period(self.session, record_id, showings, self.today)
        if not (exposed or listing or any(receipt.clearance is None for receipt in receipts)):
            return None
        return Finding(
            key=topic.key,
            reference=topic.reference,
            last_version_id=max((version.id for version in exposed), default=0),
            meeting_id=topic.meeting.id,
            on_web=span(web.get_period(version, self.today) for version in exposed),
            in_grant_list=listing,
            message_ids=frozenset(receipt.message_id for receipt in receipts),
        )

    def _list_unapproved_receipts(self, topic: Topic, unwaived_grounds: frozenset[Ground]) -> list[Receipt]:
        """List the e-mails that disclosed the topic without approval, and mark the topic's files as covered."""
        session = self.session
        files = select(FileVersion.sha256).where(FileVersion.id.in_(topic.rows["file_version"]))
        checksums = set(session.scalars(files))
        for sha256 in checksums:
            self.covered.update((sha256, ground) for ground in topic.grounds or self.file_grounds.get(sha256, set()))
        receipts = [receipt for receipt in list_receipts(session, topic.rows) if _needs_checking(receipt)]
        summonses = {receipt: reasons.find_summons(session, receipt) for receipt in receipts}
        # If the item was already marked in a summons, sending that required approval, so skip e-mails with a summons.
        place = f"agenda_item:{topic.item_id}"
        if any(place in topics.list_marked_places(summons) for summons in set(summonses.values()) if summons):
            receipts = [receipt for receipt in receipts if summonses[receipt] is None]
        paragraph_id = topic.paragraph.id if topic.paragraph else None
        unapproved = []
        for receipt in receipts:
            # A topic that was removed from the agenda has no grounds left, so none of its e-mails is skipped here.
            if topic.grounds and not self._disclosed_any(receipt, unwaived_grounds, checksums):
                continue
            if not reasons.has_approval(session, receipt, topic.grounds, checksums, paragraph_id):
                unapproved.append(receipt)
        return unapproved

    def _disclosed_any(self, receipt: Receipt, grounds: frozenset[Ground], checksums: set[str]) -> bool:
        """Return whether the e-mail contained something that was already confidential on one of the grounds."""
        if attached := receipt.checksums & checksums:  # then only the grounds of the attached files count
            grounds = grounds.intersection(
                ground for sha256 in attached for ground in self.file_grounds.get(sha256, ())
            )
        return any(not reasons.is_before_ground(self.session, receipt, ground) for ground in grounds)

    def _iter_other_versions(self, version_grounds: dict[int, list[Ground]]) -> Iterator[Finding]:
        """Yield the published minutes with a ground that no topic covered, such as a mark on their own case."""
        for version_id, grounds in sorted(version_grounds.items()):
            if any((version_id, ground) not in self.covered for ground in grounds):
                version = self.session.get_one(PublishedVersion, version_id)
                yield Finding(
                    key=f"published_version:{version_id}",
                    reference=f"Protokollet den {format_day(version.meeting_on)}, version {version.number}",
                    meeting_id=version.minutes_version.meeting_id,
                    on_web=web.get_period(version, self.today),
                )

    def _iter_other_files(self, receipts: Sequence[Receipt]) -> Iterator[Finding]:
        """Yield the confidential records and annexes that were attached to the e-mails, and that no topic covered."""
        message_ids: dict[Finding, set[int]] = {}
        for receipt in receipts:
            for sha256, ground in self._iter_unapproved_files(receipt):
                message_ids.setdefault(_build_file_finding(self.session, sha256, ground), set()).add(receipt.message_id)
        for finding, ids in message_ids.items():
            yield replace(finding, message_ids=frozenset(ids))

    def _iter_unapproved_files(self, receipt: Receipt) -> Iterator[tuple[str, Ground]]:
        session = self.session
        summons = reasons.find_summons(session, receipt)
        for sha256 in sorted(receipt.checksums):
            for ground in sorted(self.file_grounds.get(sha256, ())):
                is_accounted_for = (
                    (sha256, ground) in self.covered
                    or (summons and any(place.startswith("file:") for place in topics.list_marked_places(summons)))
                    or reasons.is_before_ground(session, receipt, ground)
                    or reasons.has_approval(session, receipt, [ground], [sha256], None)
                )
                if not is_accounted_for:
                    yield sha256, ground


def _needs_checking(receipt: Receipt) -> bool:
    """Skip approved e-mail, e-mail to the applicant, and queued e-mail, which the outbox stops by itself."""
    subject_type, _ = receipt.subject  # the row that the e-mail is about
    is_permitted = receipt.clearance is Clearance.APPROVED or subject_type in _TO_THE_APPLICANT
    return receipt.sent_at is not None and not is_permitted


def _build_file_finding(session: Session, sha256: str, ground: Ground) -> Finding:
    """Build a finding that names a file by its marked annex or case, or else by a record that contains it."""
    key = f"{ground.table}:{ground.row_id}"
    if ground.table == Annex.__tablename__:
        annex = session.get_one(Annex, ground.row_id)
        day = format_day(session.get_one(Meeting, annex.meeting_id).held_on)
        return Finding(key, f"Bilaga {annex.number} till sammanträdet den {day}", meeting_id=annex.meeting_id)
    if ground.table == Case.__tablename__:
        case = session.get_one(Case, ground.row_id)
        return Finding(key, f"En handling i ärende {case.number}", case_id=case.id)
    records = select(Record).join(RecordFile).join(FileVersion).where(FileVersion.sha256 == sha256).order_by(Record.id)
    is_marked_record = ground.table == Record.__tablename__
    record = session.get_one(Record, ground.row_id) if is_marked_record else session.scalar(records.limit(1))
    if record is None:
        return Finding(key, "En fil som inte är diarieförd")
    return Finding(f"record:{record.id}", f"Handling {record.number}", case_id=record.case_id)
