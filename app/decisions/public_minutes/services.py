"""Masking, publishing, unpublishing and verifying public minutes."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.services.readers import COPIED_TO_WEB, Exposure, Rows, mark_set
from app.decisions.notice_board.domain import DecisionLine
from app.decisions.public_minutes import queries
from app.decisions.public_minutes.documents import (
    build_anonymous_properties,
    build_word_context,
    format_title,
    strip_metadata,
)
from app.decisions.public_minutes.domain import copies, masking, public_text, publication
from app.decisions.public_minutes.domain.attendees import find_secret_attendees
from app.decisions.public_minutes.domain.findings import LOG_LABELS, Decision, Kind, SecrecyFinding, Verdict
from app.decisions.public_minutes.domain.masking import apply_masks
from app.decisions.public_minutes.domain.public_text import Data
from app.decisions.public_minutes.models import Masking, PublishedParagraph, PublishedVersion, ShownParagraph
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import PUBLICERAT_PROTOKOLL
from app.documents.sealing import services as sealing
from app.documents.secret_text.domain import Passage, PassageKind
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import audit_log, secrecy, write_lock
from app.kernel.database.audit_chain import Finding as Fault
from app.kernel.database.audit_chain import Verification
from app.kernel.text.swedish import format_day, pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.items.agenda import list_annexes
from app.meetings.corrections import queries as corrections
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ATTESTED

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.files.models import FileVersion
    from app.meetings.minutes.models import MinutesVersion


@dataclass(frozen=True)
class MaskingReview:
    """Attested minutes being prepared for publication: texts, findings and decisions."""

    version: MinutesVersion
    data: Data  # nothing masked
    findings: list[SecrecyFinding]
    decisions: dict[str, Decision]

    @cached_property
    def masked(self) -> Data:
        """What the public would read now."""
        return apply_masks(self.data, self.decisions)

    @cached_property
    def sha256(self) -> str:
        """The SHA-256 of what the public would read now."""
        return masking.snapshot_sha256(self.masked)

    @property
    def left(self) -> list[SecrecyFinding]:
        """The findings that nobody has decided about."""
        return masking.list_undecided(self.findings, self.decisions)

    @property
    def by_hand(self) -> list[Decision]:
        """The passages that were masked by hand, in the order they were."""
        finding_keys = {finding.key for finding in self.findings}
        return [decision for decision in self.decisions.values() if decision.key not in finding_keys]

    def lets_stand(self, path: str, words: str) -> bool:
        """Say whether a person has decided that these words may be shown at this path."""
        text = public_text.get_text(self.data, path)
        for decision in self.decisions.values():
            passage = decision.passage
            if (
                decision.verdict is Verdict.STAND
                and passage.path == path
                and words in text[passage.start : passage.end]
            ):
                return True
        return False

    def finding(self, key: str) -> SecrecyFinding:
        """Return the finding with a key; raises DomainError ``disclosure.unknown``."""
        for candidate in self.findings:
            if candidate.key == key:
                return candidate
        raise DomainError("disclosure.unknown")


def load_masking_review(session: Session, meeting_id: int) -> MaskingReview:
    """Load a meeting's signed minutes with their findings and masking decisions.

    Raises:
        DomainError: ``disclosure.not_attested`` before that (rule O5).
    """
    version = minutes.find_current_version(session, meeting_id)
    if version is None or agenda_queries.get_meeting(session, meeting_id).state not in ATTESTED:
        raise DomainError("disclosure.not_attested")
    return build_masking_review(
        session, version, has_corrections=True, has_secret_annexes=True, has_secret_paragraphs=True
    )


def build_masking_review(
    session: Session,
    version: MinutesVersion,
    *,
    has_corrections: bool,
    has_secret_annexes: bool,
    has_secret_paragraphs: bool,
) -> MaskingReview:
    """Build the review of a version that everybody has signed. What it is known not to have is not loaded."""
    meeting = version.meeting
    frozen = version.file_version.data or {}
    sentences = _map_correction_sentences(session, meeting.id) if has_corrections else {}
    snapshot = public_text.build_public_snapshot(frozen, signed=_list_signatures(version), corrections=sentences)
    marks = queries.map_confidentiality_marks(
        session, [snapshot["dnr"], *(paragraph["dnr"] for paragraph in snapshot["paragrafer"])]
    )
    decisions = masking.map_decisions_in_force(queries.list_masking_decisions(session, version.id))
    annexes = list_annexes(session, meeting.id) if has_secret_annexes else ()
    provisions = {annex.number: annex.secrecy for annex in annexes}
    names = queries.list_marked_names(session, meeting.held_on)
    secret_annexes = masking.find_secret_annexes(frozen, provisions)
    grounds = queries.list_paragraph_grounds(session, meeting.id) if has_secret_paragraphs else []
    findings = masking.list_findings(snapshot, marks, names, secret_annexes, grounds)
    findings += find_secret_attendees(frozen, grounds)
    findings += copies.list_findings(snapshot, queries.iter_copies(session, snapshot, grounds), findings, decisions)
    record_marks = {number: marks[number] for number in queries.list_open_case_numbers(session, list(marks))}
    return MaskingReview(version, snapshot, masking.reword_record_marks(findings, record_marks), decisions)


def list_masked_passages(session: Session, which: queries.MaskSelection = "chosen") -> list[Passage]:
    """Read the masked words from the frozen minutes, since a mask only says where they stand."""
    passages = []
    for mask in queries.list_masks(session, which):
        corrections = _map_correction_sentences(session, mask.meeting_id) if "rattelser" in mask.path else {}
        text = public_text.get_text(
            public_text.build_public_snapshot(mask.data, signed=(), corrections=corrections), mask.path
        )
        passages.append(
            Passage(
                PassageKind.MASK,
                text[mask.starts_at : mask.ends_at],
                Masking.__tablename__,
                mask.id,
                provision=mask.provision,
                before=text[: mask.starts_at],
                after=text[mask.ends_at :],
            )
        )
    return passages


def _list_signatures(version: MinutesVersion) -> list[tuple[str, str, str, str]]:
    """Return name, role, §§ when they are not all, and day of each signature."""
    days = {attestation.person_id: attestation.attested_on.isoformat() for attestation in version.attestations}
    rows = (version.file_version.data or {})["underskrifter"]
    return [
        (signer.name, row["roll"], row["paragrafer"], days[signer.person_id])
        for signer, row in zip(version.signers, rows, strict=True)
    ]


def _map_correction_sentences(session: Session, meeting_id: int) -> dict[int, list[str]]:
    """Return the rättelser as sentences, by the number of the §."""
    sentences_by_number: dict[int, list[str]] = {}
    for row in corrections.list_meeting_corrections(session, meeting_id):
        sentences_by_number.setdefault(row.paragraph_number, []).append(_describe_correction(row))
    return sentences_by_number


def _describe_correction(row: corrections.CorrectionRow) -> str:
    day = format_day(row.made_on)
    title = "Rättelse av protokollets första sida" if row.is_first_page else "Rättelse"
    return f"{title} den {day} av {row.made_by}: ”{row.was}” ska vara ”{row.should_be}”. Skäl: {row.reason}"


_record_audit = audit_log.Recorder("disclosure")
_LOGGED = {
    Verdict.MASK: "maskade {what} i {where} inför publiceringen",
    Verdict.STAND: "lät {what} stå kvar i {where} inför publiceringen",
    Verdict.UNDONE: "ångrade ett beslut om {what} i {where} inför publiceringen",
}


def decide_finding(
    session: Session,
    *,
    actor: Actor,
    meeting_id: int,
    key: str,
    verdict: Verdict,
    reason: str = "",
    provision: str = "",
) -> None:
    """Decide to mask a finding, or to leave it visible with a reason (rules GDPR, O3).

    Raises:
        DomainError: ``disclosure.not_attested``, ``disclosure.unknown`` and what
            :func:`check_verdict` raises.
    """
    review = _lock_and_load_review(session, meeting_id)
    finding = review.finding(key)
    masking.check_verdict(finding, verdict, reason=reason, provision=provision)
    decision = Decision(key, finding.kind, verdict, finding.passage, provision.strip(), reason.strip())
    _store_decision(session, actor, review, decision, finding.where)


def mask_by_hand(
    session: Session,
    *,
    actor: Actor,
    meeting_id: int,
    place: int | None,
    part: str,
    text: str,
    kind: Kind,
    reason: str = "",
    provision: str = "",
) -> int:
    """Mask every occurrence of a text in a § or on the front page; return the count.

    ``place`` is the index of the §, None for the front page; ``part`` a field of it, or nothing.

    Raises:
        DomainError: ``disclosure.not_attested``; on ``text`` when it does not stand there, on
            ``provision`` when what is secret lacks one, and what :func:`check_no_leak` raises.
    """
    review = _lock_and_load_review(session, meeting_id)
    passages = masking.find_occurrences(review.data, place=place, part=part, text=text)
    if kind is Kind.CONFIDENTIALITY:
        masking.check_provision(provision)
    masking.check_no_leak(text.strip(), reason=reason, provision=provision)
    for passage in passages:
        key = f"hand:{passage.path}:{passage.start}-{passage.end}"
        decision = Decision(key, kind, Verdict.MASK, passage, provision.strip(), reason.strip())
        _store_decision(session, actor, review, decision, public_text.describe_path(review.data, passage.path))
    return len(passages)


def undo_masking_decision(session: Session, *, actor: Actor, meeting_id: int, key: str) -> None:
    """Undo a masking decision; versions already published are unchanged.

    Raises:
        DomainError: ``disclosure.not_attested``, ``disclosure.unknown``.
    """
    review = _lock_and_load_review(session, meeting_id)
    current = review.decisions.get(key)
    if current is None:
        raise DomainError("disclosure.unknown")
    reversal = Decision(key, current.kind, Verdict.UNDONE, current.passage)
    _store_decision(session, actor, review, reversal, public_text.describe_path(review.data, current.passage.path))


def _lock_and_load_review(session: Session, meeting_id: int) -> MaskingReview:
    """Lock the meeting and load its masking review, so that decisions are serialised."""
    agenda_queries.lock_meeting(session, meeting_id)
    return load_masking_review(session, meeting_id)


def _store_decision(session: Session, actor: Actor, review: MaskingReview, decision: Decision, place: str) -> None:
    session.add(
        Masking(
            minutes_version_id=review.version.id,
            key=decision.key,
            kind=decision.kind,
            verdict=decision.verdict,
            path=decision.passage.path,
            starts_at=decision.passage.start,
            ends_at=decision.passage.end,
            provision=decision.provision,
            reason=decision.reason,
            decided_at=clock.now(),
            decided_by=actor.name,
        )
    )
    sentence = _LOGGED[decision.verdict].format(what=LOG_LABELS[decision.kind], where=place)
    details = {"kind": decision.kind, "provision": decision.provision, "reason": decision.reason}
    _record_audit(session, actor, review.version, decision.verdict, sentence, **details)
    if decision.verdict is Verdict.MASK:
        mark_set(session)  # a hook: its subscribers recheck what is public (rule O3)


decided_in: QuestionHook[[Session, queries.NewestRow], tuple[DecisionLine, ...]] = QuestionHook()
"""Asked with published minutes: the decisions in them, a line each."""

ENDED = "Tiden för publiceringen har gått ut."


def get_default_unpublish_day(session: Session) -> date | None:
    """Return the default unpublish day for minutes published today; None for never."""
    return publication.compute_unpublish_day(clock.today(), settings_queries.get_charter(session).published_months)


def publish_minutes(
    session: Session, *, actor: Actor, meeting_id: int, sha256: str, unpublish_on: date | None, withdrawals: int = 0
) -> PublishedVersion:
    """Publish the previewed minutes (rule GDPR).

    ``sha256`` is what the preview showed, and ``withdrawals`` how many versions had been
    unpublished when it was opened. An earlier version that no mask or mark has withdrawn
    stays at its URL and links to the new one. A PDF is requested.

    Raises:
        DomainError: ``disclosure.not_attested``, ``disclosure.undecided``,
            ``disclosure.number_left``, ``disclosure.changed``, ``disclosure.same``,
            ``disclosure.withdrawn``; on ``unpublish_on`` when the day has passed.
    """
    review = _lock_and_load_review(session, meeting_id)
    masking.check_publishable(review.masked, review.findings, review.decisions)
    if review.sha256 != sha256:
        raise DomainError("disclosure.changed")
    if unpublish_on is not None and unpublish_on <= clock.today():
        raise DomainError("disclosure.past", field="unpublish_on")
    earlier = queries.list_versions(session, review.version.id)
    secret = [version for version in queries.list_secret_versions(session) if version in earlier]
    if earlier and earlier[0].unpublished_at is None and earlier[0] not in secret and earlier[0].sha256 == sha256:
        raise DomainError("disclosure.same")
    if count_withdrawals(earlier) != withdrawals:
        raise DomainError("disclosure.withdrawn")
    unpublish_as_secret(session, secret)
    _record_shown(session, review)
    published = _create_version(session, actor, review, earlier, unpublish_on)
    for ground in secrecy.list_grounds(session, published):  # on the whole minutes; the first page's finding named it
        _show_every_paragraph(session, published, ground)
    return published


def _record_shown(session: Session, review: MaskingReview) -> None:
    """Store that the secret §§ which are not wholly masked may be shown. The review has asked about each."""
    shown = {paragraph["tal"] for paragraph in review.masked["paragrafer"] if not masking.is_wholly_masked(paragraph)}
    for ground in queries.list_paragraph_grounds(session, review.version.meeting_id):
        if ground.number in shown:
            session.merge(
                ShownParagraph(paragraph_id=ground.paragraph_id, mark_table=ground.mark_table, mark_id=ground.mark_id)
            )


def count_withdrawals(versions: Sequence[PublishedVersion]) -> int:
    """Count the versions that have been unpublished."""
    return sum(version.unpublished_at is not None for version in versions)


def _create_version(
    session: Session,
    actor: Actor,
    review: MaskingReview,
    earlier: Sequence[PublishedVersion],
    unpublish_on: date | None,
) -> PublishedVersion:
    """Store the next version with its Word file, request a sealed PDF, and log it."""
    snapshot, number = review.masked, len(earlier) + 1
    word = _store_word_file(session, actor, snapshot, number, earlier)
    meeting = review.version.meeting
    published = PublishedVersion(
        minutes_version_id=review.version.id,
        number=number,
        supersedes_id=earlier[0].id if earlier else None,
        body_name=snapshot["organ"],
        meeting_on=meeting.held_on,
        paragraphs=snapshot["paragrafspann"],
        data=snapshot,
        sha256=review.sha256,
        word_id=word.id,
        published_at=clock.now(),
        published_by=actor.name,
        unpublish_on=unpublish_on,
        published_paragraphs=_build_search_rows(snapshot),
    )
    session.add(published)
    session.flush()
    sealing.request_pdf(session, source=word, sealed=True, is_awaited=True)
    sentence = f"publicerade protokollet, version {number}"
    _record_audit(
        session, actor, meeting, "published", sentence, published_version_id=published.id, sha256=published.sha256
    )
    return published


def _store_word_file(
    session: Session, actor: Actor, snapshot: Data, number: int, earlier: Sequence[PublishedVersion]
) -> FileVersion:
    """Store the masked minutes as Word, without metadata."""
    context = build_word_context(public_text.word_signatures(snapshot), number=number, published_on=clock.today())
    mark = files.mark_version(context, number, label="Publicerad")  # the minutes' own code is of the unmasked text
    rendered = files.render_document(
        session, PUBLICERAT_PROTOKOLL, context, build_anonymous_properties(snapshot), mark=mark
    )
    title = format_title(snapshot)
    return files.store(
        session,
        actor=actor,
        kind=PUBLICERAT_PROTOKOLL.name,
        title=f"{title}, publicerat",
        filename=f"protokoll-{snapshot['datum']}-version-{number}.docx",
        media_type=DOCX,
        content=strip_metadata(rendered.content, title=title),
        after=earlier[0].word if earlier else None,
    )


def _build_search_rows(snapshot: Data) -> list[PublishedParagraph]:
    return [
        PublishedParagraph(
            position=position,
            label=paragraph["nummer"],
            anchor=public_text.build_anchor(paragraph["nummer"]),
            heading=paragraph["rubrik"],
            text=public_text.build_search_text(paragraph),
        )
        for position, paragraph in enumerate(snapshot["paragrafer"])
    ]


def unpublish_meeting(session: Session, *, actor: Actor, meeting_id: int, reason: str) -> None:
    """Unpublish every version of a meeting's minutes, with a reason.

    Raises:
        DomainError: ``disclosure.not_attested``, ``disclosure.not_published``; on ``reason``.
    """
    version = _lock_and_load_review(session, meeting_id).version
    live_versions = [
        published for published in queries.list_versions(session, version.id) if published.unpublished_at is None
    ]
    if not live_versions:
        raise DomainError("disclosure.not_published")
    if not reason.strip():
        raise DomainError("disclosure.no_unpublish_reason", field="reason")
    for published in live_versions:
        _mark_unpublished(published, actor, reason.strip())
    _record_unpublished(session, actor, live_versions[0], f"avpublicerade protokollet: {reason.strip()}")


def list_titles_for_case(session: Session, case: Case) -> list[str]:
    """List the meeting and label of each published § that is about or names the case, and what else its mark covers."""
    mentions = queries.list_paragraphs_mentioning(session, case.number, clock.today())
    covered_ids = queries.list_covered_minutes_ids(session, case) - {row.minutes_version_id for row, _ in mentions}
    published = queries.list_published_minutes(session, clock.today()) if covered_ids else ()
    covered = [row for row in published if row.minutes_version_id in covered_ids]
    return [
        *(f"{row.body_name} den {format_day(row.meeting_on)}, {label}" for row, label in mentions),
        *(f"{row.body_name} den {format_day(row.meeting_on)}" for row in covered),
    ]


def unpublish_for_case(session: Session, actor: Actor, case: Case) -> None:
    """Unpublish the minutes that mention a case; republishing asks about its mark."""
    paragraphs = queries.list_paragraphs_mentioning(session, case.number, clock.today())
    reason = f"Ärende {case.number} har fått en sekretessmarkering."
    for meeting_id in sorted({row.meeting_id for row, _ in paragraphs}):
        unpublish_meeting(session, actor=actor, meeting_id=meeting_id, reason=reason)
    unpublish_secret(session)  # those that only tell of the case through something made from it


def keep_published(session: Session, _actor: Actor, case: Case) -> None:
    """Store the office's choice to leave on the web the minutes that the case's mark covers."""
    for version in queries.list_secret_versions(session):
        for ground in secrecy.list_grounds(session, version):
            if (ground.table, ground.row_id) == (case.__tablename__, case.id):
                _show_every_paragraph(session, version, ground)


def _show_every_paragraph(session: Session, version: PublishedVersion, ground: secrecy.Ground) -> None:
    for paragraph in minutes.list_paragraphs(session, version.minutes_version.meeting_id):
        session.merge(ShownParagraph(paragraph_id=paragraph.id, mark_table=ground.table, mark_id=ground.row_id))


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the published minutes that a mark would take off the web. For a case's own §§ its page offers a choice."""
    version_ids = () if "case_file" in rows else rows.get(PublishedVersion.__tablename__, ())
    version_ids = {*version_ids, *rows.get(COPIED_TO_WEB, ())}
    versions = (session.get_one(PublishedVersion, version_id) for version_id in sorted(version_ids))
    readers = (
        "Alla kan läsa det på webben. En markering tar bort det därifrån tills du har prövat och publicerat det igen."
    )
    return [
        Exposure(f"Protokollet från den {format_day(version.meeting_on)}", readers)
        for version in versions
        if version.unpublished_at is None
    ]


def unpublish_secret(session: Session) -> None:
    """Note as unpublished the versions that a mark keeps off the web. A periodic task of the worker."""
    unpublish_as_secret(session, queries.list_secret_versions(session))


def unpublish_as_secret(session: Session, versions: Sequence[PublishedVersion]) -> None:
    for version in versions:
        if version.unpublished_at is not None:
            continue
        _mark_unpublished(version, None, queries.WITHDRAWN)
        sentence = f"avpublicerade protokollet, version {version.number}: sekretess eller maskning"
        _record_unpublished(session, None, version, sentence)


def unpublish_expired(session: Session) -> None:
    """Unpublish the versions whose period has ended. A periodic task of the worker."""
    for version in queries.list_expired_versions(session, clock.today()):
        _mark_unpublished(version, None, ENDED)
        _record_unpublished(
            session, None, version, f"avpublicerade protokollet, version {version.number}: tiden är ute"
        )


def seal_published(session: Session) -> None:
    """Have a sealed PDF made of what was published without one; run by the worker."""
    for version in queries.list_unsealed_versions(session):
        sealing.request_pdf(session, source=version.word, sealed=True)
        if write_lock.is_batch_over(session):
            return  # the next round continues


def _mark_unpublished(version: PublishedVersion, actor: Actor | None, reason: str) -> None:
    version.unpublished_at = clock.now()
    version.unpublished_by = actor.name if actor else audit_log.SYSTEM_NAME
    version.unpublish_reason = reason


def _record_unpublished(session: Session, actor: Actor | None, version: PublishedVersion, sentence: str) -> None:
    meeting = version.minutes_version.meeting
    _record_audit(session, actor, meeting, "unpublished", sentence, published_version_id=version.id)


def verify_published(session: Session) -> list[Verification]:
    """Verify every version ever published against its hash and the audit log."""
    logged = queries.map_logged_hashes(session)
    versions = queries.list_all_versions(session)
    faults = [
        Fault(f"published_version {version.id}", problem)
        for version in versions
        for problem in _iter_problems(session, version, logged)
    ]
    existing_ids = {version.id for version in versions}
    faults += [
        Fault(f"published_version {version_id}", "Loggen nämner en publicerad version som inte finns.")
        for version_id in sorted(logged.keys() - existing_ids)
    ]
    return [Verification(pluralize(len(versions), "1 publicerad version", "publicerade versioner"), tuple(faults))]


def _iter_problems(session: Session, version: PublishedVersion, logged: dict[int, str]) -> Iterator[str]:
    """Yield a version's mismatches with its hash, log and search rows, and personnummer."""
    actual_sha256 = masking.snapshot_sha256(version.data)
    if actual_sha256 != version.sha256:
        yield "Texten har ändrats sedan den publicerades."
    if version.id not in logged:
        yield "Loggen nämner inte publiceringen."
    elif logged[version.id] != actual_sha256:
        yield "Texten är en annan än den som loggen säger publicerades."
    search_texts = {row.anchor: row.text for row in version.published_paragraphs}
    if search_texts != {row.anchor: row.text for row in _build_search_rows(version.data)}:
        yield "Sökindexet stämmer inte med den publicerade texten."
    if masking.list_remaining_personal_numbers(version.data):
        decisions = queries.list_masking_decisions(session, version.minutes_version_id)
        cleared = {row.key: row for row in decisions if row.verdict is Verdict.STAND}
        for place in masking.list_remaining_personal_numbers(version.data, cleared.values()):
            yield f"Något som liknar ett personnummer står i {place}."
