"""Signing frozen minutes, making extracts, and verifying signatures (ATT, K7)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation import domain
from app.association.organisation import queries as organisation
from app.association.register import services as register
from app.association.register.domain import DecisionRecorded
from app.association.register.domain.rulings import MatterStage
from app.documents import kinds
from app.documents.files import services as files
from app.documents.word import Value
from app.kernel.core import clock, days
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import MeetingEvent
from app.meetings.minutes import queries
from app.meetings.minutes.documents import Context, extract_context
from app.meetings.minutes.domain.decision import decide
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.freezing import AttestedMinutes
from app.meetings.minutes.domain.terms import (
    ATTESTED,
    METHOD_SHORT,
    SIGNER_WORDS,
    AttestationMethod,
)
from app.meetings.minutes.models import Attestation, Extract, MinutesVersion, Signer
from app.meetings.minutes.queries.frozen import frozen_versions, logged, signatures
from app.meetings.minutes.services import returning, rulings
from app.meetings.minutes.services.access import locked_meeting, note, notes_of

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

attested: Hook[[Session, Actor | None, AttestedMinutes], None] = Hook()
"""Called in the same transaction when the last one has signed the whole minutes."""

attested_immediately: Hook[[Session, Actor | None, AttestedMinutes], None] = Hook()
"""Called in the same transaction when the last one has signed one § at once (rule IMM)."""


@dataclass(frozen=True, slots=True)
class Proof:
    """How a person signed: the method, the date and the evidence.

    ``assurance`` is how the person authenticated, ``scan_id`` the signed page and ``evidence_id``
    the file of a signature made elsewhere.
    """

    method: AttestationMethod
    attested_on: date
    assurance: str = ""
    scan_id: int | None = None
    evidence_id: int | None = None


def sign(
    session: Session,
    *,
    actor: Actor | None,
    version_id: int,
    person_id: int,
    sha256: str,
    proof: Proof,
) -> Attestation:
    """Add one signature to a frozen version, and complete it if it was the last (rule ATT).

    ``sha256`` is what the signer saw. Everything that can be signed comes through here: the whole
    minutes and a § attested at once, by every method.

    Raises:
        DomainError: ``attest.not_frozen``, ``attest.done``, ``attest.not_signer``,
            ``attest.twice``, ``attest.other_bytes``; on ``attested_on``.
        NotFound: when there is no such version.
    """
    # The lock makes one of two concurrent last signers see the other's signature.
    locked_meeting(session, queries.version(session, version_id).meeting_id)
    version = open_version(session, version_id)
    signer = own_signer(actor, version, person_id)
    _check_bytes_and_day(version, sha256, proof.attested_on)
    made = Attestation(
        minutes_version_id=version.id,
        person_id=person_id,
        sha256=sha256,
        method=proof.method,
        attested_on=proof.attested_on,
        registered_at=clock.now(),
        registered_by=actor.name if actor else audit_log.SYSTEM_NAME,
        scan_id=proof.scan_id,
        assurance=proof.assurance,
        evidence_id=proof.evidence_id,
    )
    session.add(made)
    _note_signature(session, actor, version, signer, made)
    _finish_when_all_have_signed(session, actor, version.id)
    return made


def _note_signature(
    session: Session,
    actor: Actor | None,
    version: MinutesVersion,
    signer: Signer,
    made: Attestation,
) -> None:
    what = "protokollet" if version.paragraph_id is None else "en omedelbart justerad paragraf"
    own = actor is not None and actor.person_id == signer.person_id
    sentence = f"registrerade att {signer.name} har justerat {what} {METHOD_SHORT[made.method]}"
    if own and made.method is not AttestationMethod.ON_PAPER:
        sentence = f"justerade {what}"
    note(session, actor, version.meeting, "attested", sentence, **_as_logged(made))


def _as_logged(one: Attestation) -> dict[str, Any]:
    kept = {name: getattr(one, name) for name in ("sha256", "method", "assurance", "person_id")}
    return kept | {"attested_on": one.attested_on.isoformat()}


def note_imported(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Write an audit entry for each imported signature, so that it can be verified later."""
    for version in (one for one in frozen_versions(session) if one.meeting_id == meeting.id):
        for signer, one in zip(version.signers, version.signatures, strict=True):
            if one is not None:
                sentence = f"läste in underskriften av {signer.name} från en fil"
                note(session, actor, meeting, "attested", sentence, **_as_logged(one))
    session.flush()


def open_version(session: Session, version_id: int) -> MinutesVersion:
    """Return a version that can be signed.

    Raises:
        DomainError: ``attest.not_frozen`` when it has been unlocked, ``attest.done``.
    """
    version = queries.version(session, version_id)
    if version.voided_at is not None:
        raise DomainError("attest.not_frozen")
    if not version.waiting:
        raise DomainError("attest.done")
    return version


def own_signer(actor: Actor | None, version: MinutesVersion, person_id: int) -> Signer:
    """Return the person's Signer row, if they are to sign and have not yet (rule ATT).

    Raises:
        DomainError: ``attest.not_signer``, ``attest.twice``.
    """
    found = next((one for one in version.signers if one.person_id == person_id), None)
    if found is None:
        name = actor.name if actor and actor.person_id == person_id else "Personen"
        raise DomainError("attest.not_signer", name=name)
    if version.signature_of(person_id):
        raise DomainError("attest.twice", name=found.name)
    return found


def _check_bytes_and_day(version: MinutesVersion, sha256: str, attested_on: date) -> None:
    if sha256 != version.sha256:
        raise DomainError("attest.other_bytes")
    frozen_on = clock.local_date(version.frozen_at)
    if attested_on < frozen_on:
        raise DomainError("attest.before_freezing", field="attested_on", day=frozen_on.isoformat())
    if attested_on > clock.today():
        raise DomainError("attest.in_future", field="attested_on")


def _finish_when_all_have_signed(session: Session, actor: Actor | None, version_id: int) -> None:
    session.flush()
    version = queries.version(session, version_id)
    if version.waiting:
        return
    told = attested_version(session, version)
    if version.paragraph_id is not None:
        attested_immediately(session, actor, told)
        return
    facts = queries.minutes_whole(session, version.meeting_id)
    agenda_services.step(
        session,
        actor=actor,
        meeting=agenda_queries.meeting(session, version.meeting_id),
        event=MeetingEvent.ATTEST,
        sentence=f"justerade som den sista, och protokollet {facts.span} är därmed justerat",
    )
    _register(session, actor, facts, version)
    attested(session, actor, told)


def attested_version(session: Session, version: MinutesVersion) -> AttestedMinutes:
    """Summarize a fully signed version, of the minutes or one §, for other packages."""
    held = agenda_queries.meeting(session, version.meeting_id)
    frozen = version.data
    return AttestedMinutes(
        version_id=version.id,
        meeting_id=held.id,
        case_id=held.case_id,
        case_number=held.case.number,
        body_name=held.body.name,
        meeting_on=held.held_on,
        paragraphs=frozen["paragrafspann"],
        attested_on=max(one.attested_on for one in version.attestations),
        kept_at=frozen["anslag"]["forvaras"],
        sha256=version.sha256,
        signers=tuple(f"{one.name}, {SIGNER_WORDS[one.role]}" for one in version.signers),
        letterhead=frozen["forbund"],
        dates=frozen["sammantradesdatum"],
        paragraph_id=version.paragraph_id,
    )


def _register(
    session: Session, actor: Actor | None, facts: MinutesFacts, version: MinutesVersion
) -> None:
    """Register the attested minutes, and record each decision in its case as signed."""
    register.register_record(
        session,
        actor=actor,
        case_id=facts.case_id,
        dated=max(one.attested_on for one in version.attestations),
        content=f"Protokoll {facts.span}, justerat",
        is_public=True,
        file_version_ids=[version.file_version_id],
    )
    clauses = _signed_clauses(version)
    for paragraph in facts.paragraphs:
        # A § that was attested at once is already recorded (rule IMM).
        if clauses[paragraph.number] and paragraph.immediate_version is None:
            record_decision(session, actor, facts, paragraph, version)
    for case_id in sorted({each.case_id for each in facts.paragraphs if each.case_id}):
        agenda_services.update_case(session, actor=actor, case_id=case_id)


def record_decision(
    session: Session,
    actor: Actor | None,
    facts: MinutesFacts,
    paragraph: ParagraphFacts,
    version: MinutesVersion,
) -> None:
    """Let an attested § take effect in its case, and queue what it postponed (rule DEC)."""
    text_only = paragraph.stored_draft is None
    ruling = decide(facts, paragraph).ruling if text_only else paragraph.ruling
    matter = rulings.find_matter(session, facts.body_id, paragraph.case_id)
    is_pending = matter is not None and matter.stage in {MatterStage.WAITING, MatterStage.ON_AGENDA}
    # A matter that is postponed comes back with its own proposal and papers.
    returns_itself = (is_pending or paragraph.proposed_ruling) and (
        text_only or (ruling and ruling.verdict.postpones)
    )
    if paragraph.case_id is not None:
        record = register.register_decision(
            session,
            actor=actor,
            case_id=paragraph.case_id,
            meeting_on=facts.held_on,
            body_name=facts.body_name,
            paragraph_label=paragraph.label,
            file_version_id=version.file_version_id,
        )
        queries.paragraph(session, paragraph.id).record_id = record.id
        signed = DecisionRecorded(
            case_id=paragraph.case_id,
            record_id=record.id,
            meeting_on=facts.held_on,
            body_id=facts.body_id,
            body_name=facts.body_name,
            paragraph_label=paragraph.label,
            clauses=tuple(_signed_clauses(version)[paragraph.number]),
            paragraph_id=paragraph.id,
            ruling=ruling,
            text_only=text_only,
        )
        register.decision_recorded(session, actor, signed)
    if not returns_itself:
        returning.queue_postponed(session, facts, paragraph)


def _signed_clauses(version: MinutesVersion) -> dict[int, list[str]]:
    return {row["tal"]: row["beslut"] for row in version.data["paragrafer"]}


notice_sentence: Hook[[Session, int], str] = Hook()
"""Answers, for a minutes version's id, with a sentence on when it was announced, or nothing."""


def extract_data(
    session: Session, *, actor: Actor | None, meeting: audit_log.HasIdentity, numbers: Sequence[int]
) -> tuple[MinutesVersion, Context]:
    """Return the frozen version and the template context for an extract of some §§.

    Before the whole minutes are attested, a § that was attested at once is extracted from its own
    version (rule IMM).

    Raises:
        DomainError: ``extract.not_attested``; on ``numbers`` when none or an unknown is chosen.
    """
    held = agenda_queries.meeting(session, meeting.id)
    version = _version_of(session, held, numbers)
    frozen = _as_minutes(version)
    _check_numbers(numbers, [row["tal"] for row in frozen["paragrafer"]])
    days = [one.attested_on for one in version.signatures if one]
    town = organisation.get_association(session).town
    context = extract_context(
        frozen,
        numbers=sorted(set(numbers)),
        pattern=organisation.get_charter(session).get_paragraph_pattern(
            held.body_id, held.held_on.year
        ),
        year=held.held_on.year,
        attested=days,
        posted=" ".join(filter(None, notice_sentence(session, version.id))),
        certified_by=_certifier(actor),
        town_and_day=f"{town} den {format_day(clock.today())}",
    )
    context["rattelser"] = _notes(session, held, numbers)
    if version.paragraph_id is not None:
        context["justerat"] = f"Paragrafen justerades omedelbart den {format_day(max(days))}."
    return version, context


def _notes(session: Session, held: Meeting, numbers: Sequence[int]) -> list[Value]:
    """Return the rättelser of the §§ in one sentence each (rule UNL)."""
    ids = [row.id for row in queries.paragraphs_of(session, held.id) if row.number in set(numbers)]
    return [note.text for notes in notes_of(session, ids).values() for note in notes]


def extractable(session: Session, meeting: Meeting) -> Sequence[MinutesVersion]:
    """Return the versions that extracts are taken of: the minutes, else the §§ attested at once."""
    version = queries.current_version(session, meeting.id)
    if version is not None and meeting.state in ATTESTED:
        return [version]
    immediate = queries.immediate_versions(session, meeting.id)
    return [one for one in immediate if not one.waiting]


def _version_of(session: Session, held: Meeting, numbers: Sequence[int]) -> MinutesVersion:
    versions = extractable(session, held)
    if not versions:
        raise DomainError("extract.not_attested")
    if versions[0].paragraph_id is None or not numbers:
        return versions[0]
    if len(set(numbers)) > 1:
        raise DomainError("extract.one_immediate", field="numbers")
    known = {one.paragraph_number: one for one in versions}
    return known.get(numbers[0], versions[0])


def _as_minutes(version: MinutesVersion) -> Mapping[str, Any]:
    """Return the frozen data; that of a § alone with the heading of the minutes it is part of."""
    frozen = version.data
    return {**frozen, "rubrik": frozen.get("protokollets_rubrik", frozen["rubrik"])}


def make_extract(
    session: Session, *, actor: Actor | None, meeting: audit_log.HasIdentity, numbers: Sequence[int]
) -> Extract:
    """Make a certified extract of one or several §§ as a Word document and register it.

    Raises:
        DomainError: as :func:`extract_data`.
    """
    version, context = extract_data(session, actor=actor, meeting=meeting, numbers=numbers)
    held = agenda_queries.meeting(session, meeting.id)
    span = str(context["paragrafspann"])
    file_version = register.register_document(
        session,
        kinds.PROTOKOLLSUTDRAG,
        context,
        actor=actor,
        filename=extract_filename(held.day, numbers),
        case_id=held.case_id,
        content=f"Protokollsutdrag {span}",
        is_public=True,
    )
    made = Extract(
        minutes_version_id=version.id,
        file_version_id=file_version.id,
        paragraphs=span,
        made_at=clock.now(),
        made_by=actor.name if actor else audit_log.SYSTEM_NAME,
    )
    session.add(made)
    sentence = f"gjorde ett protokollsutdrag, {span}"
    note(session, actor, meeting, "extract", sentence, sha256=file_version.sha256)
    return made


def render_extract(session: Session, day: date, paragraph: int | None) -> files.RenderedFile:
    """Return an extract for the command line, of one § or of all; nothing is kept.

    Raises:
        DomainError: as :func:`extract_data`.
        NotFound: when there is no meeting that day.
    """
    meeting = agenda_queries.meeting_on(session, day)
    versions = extractable(session, meeting)
    rows = versions[0].data["paragrafer"] if versions else []
    numbers = [paragraph] if paragraph is not None else [row["tal"] for row in rows]
    _, context = extract_data(session, actor=None, meeting=meeting, numbers=numbers)
    rendered = files.render_document(session, kinds.PROTOKOLLSUTDRAG, context)
    return files.RenderedFile(extract_filename(day, numbers), rendered)


def extract_filename(day: date, numbers: Sequence[int]) -> str:
    """Return "protokollsutdrag-2016-11-18-p62.docx"."""
    chosen = sorted(set(numbers))
    last = f"-{chosen[-1]}" if len(chosen) > 1 else ""
    return f"protokollsutdrag-{days.date_slug(day)}-p{chosen[0]}{last}.docx"


def _check_numbers(numbers: Sequence[int], known: Sequence[int]) -> None:
    if not numbers:
        raise DomainError("extract.no_paragraphs", field="numbers")
    for number in numbers:
        if number not in known:
            raise DomainError("extract.unknown", field="numbers", number=number)


def _certifier(actor: Actor | None) -> tuple[str, str]:
    if actor is None:
        return "", ""
    held = [role for role in Role if role in actor.roles]
    return actor.name, domain.ROLE_WORDS[held[0]] if held else ""


def verify_minutes(session: Session) -> list[Verification]:
    """Verify that all frozen versions and signatures are unaltered (rule ATT)."""
    versions, given = frozen_versions(session), signatures(session)
    wrong = (*_wrong_versions(session, versions, given), *_without_version(versions))
    return [
        Verification(f"{len(versions)} låsta protokoll", wrong),
        Verification(
            f"{len(given)} underskrifter", tuple(_wrong_signatures(session, versions, given))
        ),
    ]


def _wrong_versions(
    session: Session, versions: Sequence[MinutesVersion], given: Sequence[Attestation]
) -> Iterator[Finding]:
    by_version, by_paragraph = (
        {row.subject_id: row.details.get("sha256") for row in logged(session, action)}
        for action in ("minutes.frozen", "minutes.frozen_at_once")
    )
    for one in versions:
        place, holds = f"minutes_version {one.id}", one.voided_at is None
        kind = "Den omedelbart justerade paragrafen" if one.paragraph_id else "Protokollet"
        what = f"{kind} från {one.meeting.day.isoformat()}, version {one.number},"
        if one.file_version.sha256 != one.sha256:
            yield Finding(place, f"{what} avser en annan fil än den som låstes.")
        in_log = by_version.get(one.id, one.sha256)
        if one.paragraph_id and holds:  # a voided one may have come by file, without its log
            in_log = by_paragraph.get(one.paragraph_id, one.sha256)
        if in_log != one.sha256:
            yield Finding(place, f"{what} har en annan kontrollsumma än den som loggen har.")
        if files.describe_file_damage(one.sha256):
            yield Finding(place, f"{what}: filen är inte längre den som undertecknades.")
        lacking = len(one.signers) - sum(each.minutes_version_id == one.id for each in given)
        if holds and not one.paragraph_id and one.meeting.state in ATTESTED and lacking > 0:
            yield Finding(place, f"{what} är justerat, men {lacking} underskrift saknas.")


def _without_version(versions: Sequence[MinutesVersion]) -> Iterator[Finding]:
    """Report meetings whose minutes are attested although every version is void (rule UNL)."""
    whole = [one for one in versions if not one.paragraph_id]
    held = {one.meeting_id for one in whole if one.voided_at is None}
    lost = {one.meeting_id: one.meeting for one in whole if one.meeting.state in ATTESTED}
    for meeting_id in sorted(lost.keys() - held):
        day = lost[meeting_id].day.isoformat()
        sentence = f"Protokollet från {day} är justerat, men dess version är upphävd."
        yield Finding(f"meeting {meeting_id}", sentence)


def _wrong_signatures(
    session: Session, versions: Sequence[MinutesVersion], given: Sequence[Attestation]
) -> Iterator[Finding]:
    """Compare the signatures with their versions, and with what the log says was signed."""
    in_log = {
        (row.subject_id, row.details.get("person_id"), row.details.get("sha256")): row
        for row in logged(session, "minutes.attested")
    }
    by_id = {version.id: version for version in versions}
    # Imports used to log only their files. Minutes imported as attested were not signed here.
    came_signed: dict[tuple[int, str], Mapping[str, Any]] = {
        (row.subject_id, sha256): {}
        for row in logged(session, "minutes.import")
        if row.details.get("state") in ATTESTED and "signatures" not in row.details
        for sha256 in row.details.get("sha256", ())
    }
    for one in (each for each in given if each.minutes_version_id in by_id):
        version = by_id[one.minutes_version_id]
        row = in_log.pop((version.meeting_id, one.person_id, one.sha256), None)
        log = row.details if row else came_signed.get((version.meeting_id, one.sha256))
        for fault in _faults(version, one, log):
            yield Finding(f"attestation {one.id}", fault)
    for row in in_log.values():
        place = f"audit_entry {row.id}"
        yield Finding(place, "Enligt loggen har någon undertecknat, men underskriften finns inte.")


def _faults(
    version: MinutesVersion, one: Attestation, log: Mapping[str, Any] | None
) -> Iterator[str]:
    name = next((each.name for each in version.signers if each.person_id == one.person_id), "")
    who = f"{name or 'Någon'}s underskrift på protokollet från {version.meeting.day.isoformat()}"
    given = {"method": one.method, "attested_on": one.attested_on.isoformat()}
    if not name:
        yield f"{who}: personen är inte bland dem som ska underteckna."
    if one.sha256 != version.sha256:
        yield f"{who} gäller en annan fil än protokollet."
    if log is None:
        yield f"{who} finns inte i loggen."
    elif other := [str(log[key]) for key, value in given.items() if log.get(key, value) != value]:
        yield f"{who}: loggen säger {', '.join(other)}."
