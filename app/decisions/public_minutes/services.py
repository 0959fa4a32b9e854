"""Masking, publishing, unpublishing and verifying public minutes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.notice_board.domain import DecisionLine
from app.decisions.public_minutes import domain, queries
from app.decisions.public_minutes.documents import (
    bare_properties,
    title_of,
    without_metadata,
    word_context,
)
from app.decisions.public_minutes.domain import (
    Data,
    Decision,
    Kind,
    SecrecyFinding,
    Verdict,
    masking,
)
from app.decisions.public_minutes.domain.masking import masked
from app.decisions.public_minutes.models import Masking, PublishedParagraph, PublishedVersion
from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.kinds import PUBLICERAT_PROTOKOLL
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.kernel.database.audit_chain import Finding as Fault
from app.kernel.database.audit_chain import Verification
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections import queries as corrections
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ATTESTED

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.files.models import FileVersion
    from app.meetings.minutes.models import MinutesVersion


@dataclass(frozen=True)
class Treatment:
    """Attested minutes being prepared for publication: texts, findings and decisions."""

    version: MinutesVersion
    data: Data  # nothing masked
    found: list[SecrecyFinding]
    held: dict[str, Decision]

    @cached_property
    def masked(self) -> Data:
        """What the public would read now."""
        return masked(self.data, self.held)

    @cached_property
    def sha256(self) -> str:
        """The SHA-256 of what the public would read now."""
        return masking.snapshot_sha256(self.masked)

    @property
    def left(self) -> list[SecrecyFinding]:
        """The findings that nobody has decided about."""
        return masking.undecided(self.found, self.held)

    @property
    def by_hand(self) -> list[Decision]:
        """The passages that were masked by hand, in the order they were."""
        known = {one.key for one in self.found}
        return [one for one in self.held.values() if one.key not in known]

    def finding(self, key: str) -> SecrecyFinding:
        """Return the finding with a key; raises DomainError ``disclosure.unknown``."""
        for one in self.found:
            if one.key == key:
                return one
        raise DomainError("disclosure.unknown")


def gather(session: Session, meeting_id: int) -> Treatment:
    """Load a meeting's signed minutes with their findings and masking decisions.

    Raises:
        DomainError: ``disclosure.not_attested`` before that (rule O5).
    """
    version = minutes.find_current_version(session, meeting_id)
    if version is None or agenda_queries.get_meeting(session, meeting_id).state not in ATTESTED:
        raise DomainError("disclosure.not_attested")
    frozen = version.file_version.data or {}
    data = domain.public_data(
        frozen, signed=_signed(version), corrections=_corrections(session, meeting_id)
    )
    marks = queries.marks(session, [data["dnr"], *(one["dnr"] for one in data["paragrafer"])])
    held = masking.in_force(queries.decisions(session, version.id))
    return Treatment(
        version, data, masking.findings(data, marks, queries.list_marked_names(session)), held
    )


def _signed(version: MinutesVersion) -> list[tuple[str, str, str, str]]:
    """Return name, role, §§ when they are not all, and day of each signature."""
    days = {one.person_id: one.attested_on.isoformat() for one in version.attestations}
    rows = (version.file_version.data or {})["underskrifter"]
    return [
        (signer.name, row["roll"], row["paragrafer"], days[signer.person_id])
        for signer, row in zip(version.signers, rows, strict=True)
    ]


def _corrections(session: Session, meeting_id: int) -> dict[int, list[str]]:
    """Return the rättelser as sentences, by the number of the §."""
    numbers = queries.paragraph_numbers(session, meeting_id)
    told: dict[int, list[str]] = {}
    for row in corrections.list_meeting_corrections(session, meeting_id):
        told.setdefault(numbers[row.paragraph_id], []).append(_correction(row))
    return told


def _correction(row: corrections.CorrectionRow) -> str:
    day = format_day(clock.local_date(row.made_at))
    return (
        f"Rättelse den {day} av {row.made_by}: ”{row.was}” ska vara ”{row.should_be}”. "
        f"Skäl: {row.reason}"
    )


_note = audit_log.Recorder("disclosure")
_LOGGED = {
    Verdict.MASK: "maskade {what} i {where} inför publiceringen",
    Verdict.STAND: "lät {what} stå kvar i {where} inför publiceringen",
    Verdict.UNDONE: "ångrade ett beslut om {what} i {where} inför publiceringen",
}


def decide(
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
    treatment = _locked(session, meeting_id)
    finding = treatment.finding(key)
    masking.check_verdict(finding, verdict, reason=reason, provision=provision)
    made = Decision(key, finding.kind, verdict, finding.passage, provision.strip(), reason.strip())
    _write(session, actor, treatment, made, finding.where)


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
            ``provision`` when what is secret lacks one, and what :func:`check_words` raises.
    """
    treatment = _locked(session, meeting_id)
    found = masking.occurrences(treatment.data, place=place, part=part, text=text)
    if kind is Kind.CONFIDENTIALITY:
        masking.check_provision(provision)
    masking.check_words(text.strip(), reason=reason, provision=provision)
    for passage in found:
        key = f"hand:{passage.path}:{passage.start}-{passage.end}"
        made = Decision(key, kind, Verdict.MASK, passage, provision.strip(), reason.strip())
        _write(session, actor, treatment, made, domain.where(treatment.data, passage.path))
    return len(found)


def undo(session: Session, *, actor: Actor, meeting_id: int, key: str) -> None:
    """Undo a masking decision; versions already published are unchanged.

    Raises:
        DomainError: ``disclosure.not_attested``, ``disclosure.unknown``.
    """
    treatment = _locked(session, meeting_id)
    held = treatment.held.get(key)
    if held is None:
        raise DomainError("disclosure.unknown")
    made = Decision(key, held.kind, Verdict.UNDONE, held.passage)
    _write(session, actor, treatment, made, domain.where(treatment.data, held.passage.path))


def _locked(session: Session, meeting_id: int) -> Treatment:
    """Lock the meeting and load its masking review, so that decisions are serialised."""
    agenda_queries.lock_meeting(session, meeting_id)
    return gather(session, meeting_id)


def _write(
    session: Session, actor: Actor, treatment: Treatment, made: Decision, place: str
) -> None:
    session.add(
        Masking(
            minutes_version_id=treatment.version.id,
            key=made.key,
            kind=made.kind,
            verdict=made.verdict,
            path=made.passage.path,
            starts_at=made.passage.start,
            ends_at=made.passage.end,
            provision=made.provision,
            reason=made.reason,
            decided_at=clock.now(),
            decided_by=actor.name,
        )
    )
    sentence = _LOGGED[made.verdict].format(what=domain.IN_THE_LOG[made.kind], where=place)
    details = {"kind": made.kind, "provision": made.provision, "reason": made.reason}
    _note(session, actor, treatment.version, made.verdict, sentence, **details)


decided_in: Hook[[Session, queries.NewestRow], tuple[DecisionLine, ...]] = Hook()
"""Asked with published minutes: the decisions in them, a line each."""

REPLACED = "Ersatt av version {number}, som maskar mer."
ENDED = "Tiden för publiceringen har gått ut."


def default_end(session: Session) -> date | None:
    """Return the default unpublish day for minutes published today; None for never."""
    return domain.last_day_default(
        clock.today(), organisation.get_charter(session).published_months
    )


def publish(
    session: Session,
    *,
    actor: Actor,
    meeting_id: int,
    sha256: str,
    unpublish_on: date | None,
    withdrawals: int = 0,
) -> PublishedVersion:
    """Publish a meeting's minutes as previewed, as its next version (rule GDPR).

    ``sha256`` is what the preview showed, and ``withdrawals`` how many versions had been
    unpublished when it was opened. An earlier version that shows more than this one is unpublished;
    any other stays at its URL and links to the new one. A PDF is requested.

    Raises:
        DomainError: ``disclosure.not_attested``, ``disclosure.undecided``,
            ``disclosure.number_left``, ``disclosure.changed``, ``disclosure.same``,
            ``disclosure.withdrawn``; on ``unpublish_on`` when the day has passed.
    """
    treatment = _locked(session, meeting_id)
    masking.check_publishable(treatment.masked, treatment.found, treatment.held)
    if treatment.sha256 != sha256:
        raise DomainError("disclosure.changed")
    if unpublish_on is not None and unpublish_on <= clock.today():
        raise DomainError("disclosure.past", field="unpublish_on")
    earlier = queries.versions(session, treatment.version.id)
    if earlier and earlier[0].unpublished_at is None and earlier[0].sha256 == sha256:
        raise DomainError("disclosure.same")
    if count_withdrawals(earlier) != withdrawals:
        raise DomainError("disclosure.withdrawn")
    made = _make(session, actor, treatment, earlier, unpublish_on)
    for one in earlier:
        if one.unpublished_at is None and masking.hides_more(one.data, made.data):
            _take_away(one, actor, REPLACED.format(number=made.number))
    return made


def count_withdrawals(versions: Sequence[PublishedVersion]) -> int:
    return sum(version.unpublished_at is not None for version in versions)


def _make(
    session: Session,
    actor: Actor,
    treatment: Treatment,
    earlier: Sequence[PublishedVersion],
    unpublish_on: date | None,
) -> PublishedVersion:
    data, number = treatment.masked, len(earlier) + 1
    word = _word(session, actor, data, number, earlier)
    held = treatment.version.meeting
    made = PublishedVersion(
        minutes_version_id=treatment.version.id,
        number=number,
        supersedes_id=earlier[0].id if earlier else None,
        body_name=data["organ"],
        meeting_on=held.held_on,
        paragraphs=data["paragrafspann"],
        data=data,
        sha256=treatment.sha256,
        word_id=word.id,
        published_at=clock.now(),
        published_by=actor.name,
        unpublish_on=unpublish_on,
        published_paragraphs=_paragraphs(data),
    )
    session.add(made)
    session.flush()
    sealing.request_pdf(session, source=word, sealed=True)
    sentence = f"publicerade protokollet, version {number}"
    _note(
        session,
        actor,
        held,
        "published",
        sentence,
        published_version_id=made.id,
        sha256=made.sha256,
    )
    return made


def _word(
    session: Session,
    actor: Actor,
    data: Data,
    number: int,
    earlier: Sequence[PublishedVersion],
) -> FileVersion:
    """Store the masked minutes as Word, without metadata."""
    context = word_context(data, number=number, published_on=clock.today())
    filled = files.render_document(session, PUBLICERAT_PROTOKOLL, context, bare_properties(data))
    title = title_of(data)
    return files.store(
        session,
        actor=actor,
        kind=PUBLICERAT_PROTOKOLL.name,
        title=f"{title}, publicerat",
        filename=f"protokoll-{data['datum']}-version-{number}.docx",
        media_type=DOCX,
        content=without_metadata(filled.content, title=title),
        after=earlier[0].word if earlier else None,
    )


def _paragraphs(data: Data) -> list[PublishedParagraph]:
    return [
        PublishedParagraph(
            position=at,
            label=one["nummer"],
            anchor=domain.anchor(one["nummer"]),
            heading=one["rubrik"],
            text=domain.plain(one),
        )
        for at, one in enumerate(data["paragrafer"])
    ]


def unpublish(session: Session, *, actor: Actor, meeting_id: int, reason: str) -> None:
    """Unpublish every version of a meeting's minutes, with a reason.

    Raises:
        DomainError: ``disclosure.not_attested``, ``disclosure.not_published``; on ``reason``.
    """
    version = _locked(session, meeting_id).version
    shown = [one for one in queries.versions(session, version.id) if one.unpublished_at is None]
    if not shown:
        raise DomainError("disclosure.not_published")
    if not reason.strip():
        raise DomainError("disclosure.no_unpublish_reason", field="reason")
    for one in shown:
        _take_away(one, actor, reason.strip())
    _note_unpublished(session, actor, shown[0], f"avpublicerade protokollet: {reason.strip()}")


def list_titles_for_case(session: Session, case: Case) -> list[str]:
    return [
        f"{row.body_name} den {format_day(row.meeting_on)}, {label}"
        for row, label in queries.list_telling_of(session, case.number, clock.today())
    ]


def unpublish_for_case(session: Session, actor: Actor, case: Case) -> None:
    """Unpublish the minutes that mention a case; republishing asks about its mark."""
    paragraphs = queries.list_telling_of(session, case.number, clock.today())
    reason = f"Ärende {case.number} har fått en sekretessmarkering."
    for meeting_id in sorted({row.meeting_id for row, _ in paragraphs}):
        unpublish(session, actor=actor, meeting_id=meeting_id, reason=reason)


def unpublish_ended(session: Session) -> None:
    """Unpublish the versions whose period has ended. A periodic task of the worker."""
    for one in queries.ended(session, clock.today()):
        _take_away(one, None, ENDED)
        _note_unpublished(
            session, None, one, f"avpublicerade protokollet, version {one.number}: tiden är ute"
        )


def seal_published(session: Session) -> None:
    """Have a sealed PDF made of what was published without one; run by the worker."""
    for one in queries.unsealed(session):
        sealing.request_pdf(session, source=one.word, sealed=True)


def _take_away(one: PublishedVersion, actor: Actor | None, reason: str) -> None:
    one.unpublished_at = clock.now()
    one.unpublished_by = actor.name if actor else audit_log.SYSTEM_NAME
    one.unpublish_reason = reason


def _note_unpublished(
    session: Session, actor: Actor | None, one: PublishedVersion, sentence: str
) -> None:
    meeting = one.minutes_version.meeting
    _note(session, actor, meeting, "unpublished", sentence, published_version_id=one.id)


def verify_published(session: Session) -> list[Verification]:
    """Verify every version ever published against its hash and the audit log."""
    logged = queries.logged(session)
    every = queries.every(session)
    found = [Fault(_place(one), said) for one in every for said in _faults(session, one, logged)]
    there = {one.id for one in every}
    found += [
        Fault(f"published_version {one}", "Loggen nämner en publicerad version som inte finns.")
        for one in sorted(logged.keys() - there)
    ]
    return [Verification(f"{len(every)} publicerade versioner", tuple(found))]


def _place(one: PublishedVersion) -> str:
    return f"published_version {one.id}"


def _faults(session: Session, one: PublishedVersion, logged: dict[int, str]) -> Iterator[str]:
    own = masking.snapshot_sha256(one.data)
    if own != one.sha256:
        yield "Texten har ändrats sedan den publicerades."
    if one.id not in logged:
        yield "Loggen nämner inte publiceringen."
    elif logged[one.id] != own:
        yield "Texten är en annan än den som loggen säger publicerades."
    shown = {row.anchor: row.text for row in one.published_paragraphs}
    if shown != {row.anchor: row.text for row in _paragraphs(one.data)}:
        yield "Sökindexet stämmer inte med den publicerade texten."
    if masking.numbers_left(one.data):
        ever = queries.decisions(session, one.minutes_version_id)
        stood = {row.key: row for row in ever if row.verdict is Verdict.STAND}
        for place in masking.numbers_left(one.data, stood.values()):
            yield f"Något som liknar ett personnummer står i {place}."
