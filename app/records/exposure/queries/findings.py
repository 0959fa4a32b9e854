"""What is secret and has left without a person's reason (rule O3).

It is found if it has been on the web, or if 1.0.0 or earlier e-mailed it. Later e-mail has passed the outbox's own
question, and the page that sets a mark names who has received it.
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

_TO_THE_APPLICANT = frozenset({"application", "initiative"})  # the subjects of e-mail to the party itself


def list_findings(session: Session, today: date) -> list[Finding]:
    return list(_Check(session, today).iter_findings())


@dataclass(slots=True)
class _Check:
    """One pass. Each ground of a file or a published version is reported once, under its § if it has one."""

    session: Session
    today: date
    file_grounds: dict[str, set[Ground]] = field(default_factory=dict)  # by SHA-256
    claimed: set[tuple[str | int, Ground]] = field(default_factory=set)  # with a SHA-256, or a published version's id

    def iter_findings(self) -> Iterator[Finding]:
        session = self.session
        of_files = secrecy.map_grounds(session, FileVersion)
        files = select(FileVersion.id, FileVersion.sha256).where(FileVersion.id.in_(of_files))
        for file_id, sha256 in session.execute(files):
            self.file_grounds.setdefault(sha256, set()).update(of_files[file_id])
        of_versions = secrecy.map_grounds(session, PublishedVersion)
        listed = web.list_secret_listed_grounds(session)
        rows = {kind: secrecy.map_grounds(session, kind) for kind in ("summons", "minutes_version", "extract")}
        receipts = list_receipts(session, rows | {FileVersion.__tablename__: of_files})
        earlier = [receipt for receipt in receipts if receipt.clearance is None and _is_in_question(receipt)]
        # Tracing is slow, so it is done only for marks of which something has left. Blanked e-mail may have had any.
        sent = {sha256 for receipt in earlier for sha256 in receipt.checksums or self.file_grounds}
        of_sent = (self.file_grounds.get(sha256, ()) for sha256 in sent)
        wanted = {ground for grounds in (*of_sent, *of_versions.values(), *listed.values()) for ground in grounds}
        for topic in (*topics.iter_topics(session, wanted), *topics.iter_removed_topics(session)):
            if finding := self._check_topic(topic, listed):
                yield finding
        yield from self._iter_other_versions(of_versions)
        yield from self._iter_other_files(earlier)

    def _check_topic(self, topic: Topic, listed: dict[int, set[Ground]]) -> Finding | None:
        showings = web.list_showings(self.session, topic.paragraph)
        exposed = [row.version for row in showings if not row.is_wholly_masked and row.grounds & topic.grounds]
        self.claimed.update((version.id, ground) for version in exposed for ground in topic.grounds)
        # A ground that does not keep an unmasked § off the web has been set aside by a person.
        set_aside = {ground for row in showings if not row.has_masks for ground in topic.grounds - row.grounds}
        receipts = self._list_unexplained(topic, topic.grounds - set_aside)
        record_id = topic.paragraph.record_id if topic.paragraph else None
        listing = None
        if record_id and listed.get(record_id, set()) & topic.grounds:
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

    def _list_unexplained(self, topic: Topic, grounds: frozenset[Ground]) -> list[Receipt]:
        session = self.session
        files = select(FileVersion.sha256).where(FileVersion.id.in_(topic.rows["file_version"]))
        checksums = set(session.scalars(files))
        for sha256 in checksums:
            self.claimed.update((sha256, ground) for ground in topic.grounds or self.file_grounds.get(sha256, set()))
        receipts = [receipt for receipt in list_receipts(session, topic.rows) if _is_in_question(receipt)]
        summonses = {receipt: reasons.find_summons(session, receipt) for receipt in receipts}
        # A summons that had the mark was attached only if the sender gave a reason.
        place = f"agenda_item:{topic.item_id}"
        if any(place in topics.list_marked_places(summons) for summons in set(summonses.values()) if summons):
            receipts = [receipt for receipt in receipts if summonses[receipt] is None]
        paragraph_id = topic.paragraph.id if topic.paragraph else None
        return [
            receipt
            for receipt in receipts
            if not topic.grounds or self._has_told(receipt, grounds, checksums)
            if not reasons.has_approval(session, receipt, topic.grounds, checksums, paragraph_id)
        ]

    def _has_told(self, receipt: Receipt, grounds: frozenset[Ground], checksums: set[str]) -> bool:
        """Say whether the e-mail had what one of the grounds covers."""
        if carried := receipt.checksums & checksums:
            grounds = grounds.intersection(ground for sha256 in carried for ground in self.file_grounds.get(sha256, ()))
        return any(not reasons.is_before_ground(self.session, receipt, ground) for ground in grounds)

    def _iter_other_versions(self, of_versions: dict[int, list[Ground]]) -> Iterator[Finding]:
        """Yield the published minutes that are secret for something else than a §, such as their own case."""
        for version_id, grounds in sorted(of_versions.items()):
            if any((version_id, ground) not in self.claimed for ground in grounds):
                version = self.session.get_one(PublishedVersion, version_id)
                yield Finding(
                    key=f"published_version:{version_id}",
                    reference=f"Protokollet den {format_day(version.meeting_on)}, version {version.number}",
                    meeting_id=version.minutes_version.meeting_id,
                    on_web=web.get_period(version, self.today),
                )

    def _iter_other_files(self, receipts: Sequence[Receipt]) -> Iterator[Finding]:
        """Yield the records and annexes that 1.0.0 attached."""
        message_ids: dict[Finding, set[int]] = {}
        for receipt in receipts:
            for sha256, ground in self._iter_unexplained_files(receipt):
                message_ids.setdefault(_name_file(self.session, sha256, ground), set()).add(receipt.message_id)
        for finding, ids in message_ids.items():
            yield replace(finding, message_ids=frozenset(ids))

    def _iter_unexplained_files(self, receipt: Receipt) -> Iterator[tuple[str, Ground]]:
        session = self.session
        summons = reasons.find_summons(session, receipt)
        for sha256 in sorted(receipt.checksums):
            for ground in sorted(self.file_grounds.get(sha256, ())):
                is_explained = (
                    (sha256, ground) in self.claimed
                    or (summons and any(place.startswith("file:") for place in topics.list_marked_places(summons)))
                    or reasons.is_before_ground(session, receipt, ground)
                    or reasons.has_approval(session, receipt, [ground], [sha256], None)
                )
                if not is_explained:
                    yield sha256, ground


def _is_in_question(receipt: Receipt) -> bool:
    """A queued e-mail is not, since the outbox stops it."""
    is_explained = receipt.clearance is Clearance.APPROVED or receipt.subject[0] in _TO_THE_APPLICANT
    return receipt.sent_at is not None and not is_explained


def _name_file(session: Session, sha256: str, ground: Ground) -> Finding:
    """Name a file by what has the mark, or else by its record."""
    key = f"{ground.table}:{ground.row_id}"
    if ground.table == Annex.__tablename__:
        annex = session.get_one(Annex, ground.row_id)
        day = format_day(session.get_one(Meeting, annex.meeting_id).held_on)
        return Finding(key, f"Bilaga {annex.number} till sammanträdet den {day}", meeting_id=annex.meeting_id)
    if ground.table == Case.__tablename__:
        case = session.get_one(Case, ground.row_id)
        return Finding(key, f"En handling i ärende {case.number}", case_id=case.id)
    holders = select(Record).join(RecordFile).join(FileVersion).where(FileVersion.sha256 == sha256).order_by(Record.id)
    is_marked_record = ground.table == Record.__tablename__
    record = session.get_one(Record, ground.row_id) if is_marked_record else session.scalar(holders.limit(1))
    if record is None:
        return Finding(key, "En fil som inte är diarieförd")
    return Finding(f"record:{record.id}", f"Handling {record.number}", case_id=record.case_id)
