"""Signing frozen minutes, making extracts, and verifying signatures (ATT, K7).

Begin with ``sign_version``, and follow the last signature to ``record_decision``. The rest can be read separately.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import ROLE_WORDS
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage
from app.association.register.services import hooks as register_hooks
from app.association.register.services import records as register_records
from app.documents import kinds
from app.documents.files import services as files
from app.documents.word.marks import Mark
from app.kernel.core import clock, days
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import audit_log, db, memo
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import format_day, pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import MeetingEvent
from app.meetings.corrections.services import notes as corrections
from app.meetings.minutes import queries
from app.meetings.minutes.documents import Context, build_extract_context
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.postponed_matters import list_returning
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes
from app.meetings.minutes.domain.terms import ATTESTED, METHOD_SHORT, AttestationMethod
from app.meetings.minutes.models import Attestation, Extract, MinutesVersion, Signer
from app.meetings.minutes.queries import frozen_versions
from app.meetings.minutes.services.access import build_secrecy_marks, lock_and_refresh_meeting, record_audit
from app.meetings.minutes.services.decision import postponed_matters, rulings
from app.meetings.minutes.services.paragraphs import added_files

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


def sign_version(
    session: Session, *, actor: Actor | None, version_id: int, person_id: int, sha256: str, proof: Proof
) -> Attestation:
    """Add one signature to a frozen version, and complete it if it was the last (rule ATT).

    ``sha256`` is what the signer saw. Everything that can be signed comes through here: the whole
    minutes and a § attested at once, by every method.

    Raises:
        DomainError: ``attest.not_frozen``, ``attest.done``, ``attest.not_signer``,
            ``attest.twice``, ``attest.other_bytes``; on ``attested_on``.
        NotFound: when there is no such version.
    """
    version = db.or_404(session.get(MinutesVersion, version_id))
    # The lock makes one of two concurrent last signers see the other's signature.
    meeting = lock_and_refresh_meeting(session, version.meeting_id)
    session.expire(version, ["voided_at", "attestations"])
    _require_signable(version)
    signer = get_pending_signer(actor, version, person_id)
    if version.is_transcript and proof.method is not AttestationMethod.ON_PAPER:
        raise DomainError("attest.transcript")
    _check_bytes_and_day(version, sha256, proof.attested_on)
    attestation = Attestation(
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
    session.add(attestation)
    _audit_signature(session, actor, version, signer, attestation)
    _finish_when_all_have_signed(session, actor, meeting, version)
    return attestation


def _audit_signature(
    session: Session, actor: Actor | None, version: MinutesVersion, signer: Signer, attestation: Attestation
) -> None:
    document_name = "protokollet" if version.paragraph_id is None else "en omedelbart justerad paragraf"
    is_own_signature = actor is not None and actor.person_id == signer.person_id
    sentence = f"registrerade att {signer.name} har justerat {document_name} {METHOD_SHORT[attestation.method]}"
    if is_own_signature and attestation.method is not AttestationMethod.ON_PAPER:
        sentence = f"justerade {document_name}"
    record_audit(session, actor, version.meeting, "attested", sentence, **_attestation_log_details(attestation))


def _attestation_log_details(attestation: Attestation) -> dict[str, Any]:
    details = {name: getattr(attestation, name) for name in ("sha256", "method", "assurance", "person_id")}
    return details | {"attested_on": attestation.attested_on.isoformat()}


def audit_imported_signatures(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Write an audit entry for each imported signature, so that it can be verified later."""
    for version in frozen_versions.list_all_versions(session):
        if version.meeting_id != meeting.id:
            continue
        for signer, attestation in zip(version.signers, version.signatures, strict=True):
            if attestation is not None:
                sentence = f"läste in underskriften av {signer.name} från en fil"
                record_audit(session, actor, meeting, "attested", sentence, **_attestation_log_details(attestation))
    session.flush()


def get_signable_version(session: Session, version_id: int) -> MinutesVersion:
    """Return a version that can be signed.

    Raises:
        DomainError: ``attest.not_frozen`` when it has been unlocked, ``attest.done``.
    """
    version = queries.get_version(session, version_id)
    _require_signable(version)
    return version


def _require_signable(version: MinutesVersion) -> None:
    if version.voided_at is not None:
        raise DomainError("attest.not_frozen")
    if not version.waiting:
        raise DomainError("attest.done")


def get_pending_signer(actor: Actor | None, version: MinutesVersion, person_id: int) -> Signer:
    """Return the person's Signer row, if they are to sign and have not yet (rule ATT).

    Raises:
        DomainError: ``attest.not_signer``, ``attest.twice``.
    """
    signer = next((candidate for candidate in version.signers if candidate.person_id == person_id), None)
    if signer is None:
        name = actor.name if actor and actor.person_id == person_id else "Personen"
        raise DomainError("attest.not_signer", name=name)
    if version.signature_of(person_id):
        raise DomainError("attest.twice", name=signer.name)
    return signer


def _check_bytes_and_day(version: MinutesVersion, sha256: str, attested_on: date) -> None:
    """Refuse a signature on other bytes, or dated in the future or before the signed text existed."""
    if sha256 != version.sha256:
        raise DomainError("attest.other_bytes")
    frozen_on = clock.local_date(version.frozen_at)
    if version.is_transcript and attested_on < version.meeting.hours.last_day:
        raise DomainError("attest.before_meeting", field="attested_on")
    if not version.is_transcript and attested_on < frozen_on:
        raise DomainError("attest.before_freezing", field="attested_on", day=frozen_on.isoformat())
    if attested_on > clock.today():
        raise DomainError("attest.in_future", field="attested_on")


def _finish_when_all_have_signed(
    session: Session, actor: Actor | None, meeting: Meeting, version: MinutesVersion
) -> None:
    """Once all have signed, mark the minutes attested, register them and call the hook.

    For a § attested at once, only its hook is called.
    """
    session.flush()
    session.expire(version, ["attestations"])
    if version.waiting:
        return
    attested_minutes = build_attested_minutes(session, version)
    if version.paragraph_id is not None:
        attested_immediately(session, actor, attested_minutes)  # a hook
        return
    facts = queries.load_minutes(session, version.meeting_id)
    agenda_services.transition_meeting(
        session,
        actor=actor,
        meeting=meeting,
        event=MeetingEvent.ATTEST,
        sentence=f"justerade sist. Protokollet {facts.span} är justerat",
    )
    with memo.batch(session):
        _register_minutes(session, actor, facts, version)
        attested(session, actor, attested_minutes)  # a hook


def build_attested_minutes(session: Session, version: MinutesVersion) -> AttestedMinutes:
    """Summarize a fully signed version, of the minutes or one §, for other packages."""
    meeting = agenda_queries.get_meeting(session, version.meeting_id)
    frozen = version.data
    return AttestedMinutes(
        version_id=version.id,
        meeting_id=meeting.id,
        case_id=meeting.case_id,
        case_number=meeting.case.number,
        body_name=meeting.body.name,
        meeting_on=meeting.held_on,
        paragraphs=frozen["paragrafspann"],
        attested_on=max(attestation.attested_on for attestation in version.attestations),
        kept_at=frozen["anslag"]["forvaras"],
        sha256=version.sha256,
        signers=tuple(f"{signer.name}, {signer.title}" for signer in version.signers),
        letterhead=frozen["forbund"],
        dates=frozen["sammantradesdatum"],
        paragraph_id=version.paragraph_id,
        is_transcript=version.is_transcript,
    )


def _register_minutes(session: Session, actor: Actor | None, facts: MinutesFacts, version: MinutesVersion) -> None:
    """Register the attested minutes, and record each decision in its case as signed."""
    register_records.register_record(
        session,
        actor=None,  # the last signer did not do this
        case_id=facts.case_id,
        dated=max(attestation.attested_on for attestation in version.attestations),
        content=f"Protokoll {facts.span}, justerat",
        is_public=True,
        file_version_ids=[version.original_id or version.file_version_id],
    )
    added_files.register_files(session, facts)
    clauses = _signed_clauses(version)
    for paragraph in facts.paragraphs:
        # A § that was attested at once is already recorded (rule IMM).
        if clauses[paragraph.number] and paragraph.immediate_version is None:
            record_decision(session, actor, facts, paragraph, version)
    postponed_matters.queue_untreated(session, facts)
    for case_id in sorted({other.case_id for other in facts.paragraphs if other.case_id}):
        agenda_services.notify_case_of_agenda_change(session, actor=actor, case_id=case_id)


def record_decision(
    session: Session, actor: Actor | None, facts: MinutesFacts, paragraph: ParagraphFacts, version: MinutesVersion
) -> None:
    """Let an attested § take effect in its case, and queue what it postponed (rule DEC)."""
    # ``store_decision`` saved the ruling whenever the § was edited. A § that an earlier release froze has only
    # text, so its tabling or referral, if any, must be computed.
    text_only = paragraph.stored_draft is None
    ruling = compute_decision(facts, paragraph).ruling if text_only else paragraph.ruling
    # Asked here, before the hook changes the matter.
    is_postponed = bool(list_returning(facts, paragraph))
    must_queue = is_postponed and not _matter_handles_postponement(session, facts, paragraph, ruling)
    if paragraph.case_id is not None:
        record = register_records.register_decision(
            session,
            actor=None,
            case_id=paragraph.case_id,
            meeting_on=facts.day_of(paragraph.place),
            body_name=facts.body_name,
            paragraph_label=paragraph.label,
            file_version_id=version.file_version_id,
        )
        queries.get_paragraph(session, paragraph.id).record_id = record.id
        event = DecisionRecorded(
            case_id=paragraph.case_id,
            record_id=record.id,
            meeting_on=facts.day_of(paragraph.place),
            body_id=facts.body_id,
            body_name=facts.body_name,
            paragraph_label=paragraph.label,
            clauses=tuple(_signed_clauses(version)[paragraph.number]),
            paragraph_id=paragraph.id,
            ruling=ruling,
            text_only=text_only,
        )
        register_hooks.decision_recorded(session, actor, event)
    if must_queue:
        postponed_matters.queue_postponed(session, facts, paragraph)


def _matter_handles_postponement(
    session: Session, facts: MinutesFacts, paragraph: ParagraphFacts, ruling: MatterRuling | None
) -> bool:
    """Check whether the §'s matter takes care of a postponement, so that the § must not also be queued.

    A tabled application returns to the next agenda by itself, with its proposal and papers. A tabled plain item, such
    as a question about the premises, has no matter and must be queued.
    """
    matter = rulings.find_matter(session, facts.body_id, paragraph.case_id)
    is_pending = matter is not None and matter.stage in {MatterStage.WAITING, MatterStage.ON_AGENDA}
    if not is_pending and paragraph.proposed_ruling is None:
        return False  # the § is not about a matter that is up for decision
    if paragraph.stored_draft is None:
        return True  # an earlier release's plain text: the ruling that is found or entered for it settles this
    return ruling is not None and ruling.verdict.postpones


def _signed_clauses(version: MinutesVersion) -> dict[int, list[str]]:
    """Return the att-satser of a frozen version by § number. Its keys are the fields in docs/reference/mallar.md."""
    return {row["tal"]: row["beslut"] for row in version.data["paragrafer"]}


notice_sentence: QuestionHook[[Session, int], str] = QuestionHook()
"""Answers, for a minutes version's id, with a sentence on when it was announced, or nothing."""


def prepare_extract(
    session: Session, *, actor: Actor | None, meeting: audit_log.HasIdentity, numbers: Sequence[int]
) -> tuple[MinutesVersion, Context]:
    """Return the frozen version and the template context for an extract of some §§.

    Before the whole minutes are attested, a § that was attested at once is extracted from its own
    version (rule IMM).

    Raises:
        DomainError: ``extract.not_attested``; on ``numbers`` when none or an unknown is chosen.
    """
    meeting_row = agenda_queries.get_meeting(session, meeting.id)
    version = _choose_extract_version(session, meeting_row, numbers)
    # A § that was frozen alone gets the heading of the minutes that it is part of.
    frozen = {**version.data, "rubrik": version.data.get("protokollets_rubrik", version.data["rubrik"])}
    if not numbers:
        raise DomainError("extract.no_paragraphs", field="numbers")
    for number in numbers:
        if number not in [row["tal"] for row in frozen["paragrafer"]]:
            raise DomainError("extract.unknown", field="numbers", number=number)
    signature_days = [attestation.attested_on for attestation in version.signatures if attestation]
    town = organisation.get_association(session).town
    context = build_extract_context(
        frozen,
        numbers=sorted(set(numbers)),
        pattern=settings_queries.get_charter(session).get_paragraph_pattern(
            meeting_row.body_id, meeting_row.held_on.year
        ),
        year=meeting_row.held_on.year,
        attested=signature_days,
        posted=notice_sentence(session, version.id),
        certified_by=_get_certifier(actor),
        town_and_day=f"{town} den {format_day(clock.today())}",
    )
    labels = {row["tal"]: row["nummer"] for row in frozen["paragrafer"] if row["tal"] in numbers}
    rows = queries.list_paragraphs(session, meeting.id)
    context |= build_secrecy_marks(session, {row.id: labels[row.number] for row in rows if row.number in labels})
    context["rattelser"] = list(corrections.list_extract_texts(session, meeting_row.id, numbers))
    if version.paragraph_id is not None:
        context["justerat"] = f"Paragrafen justerades omedelbart den {format_day(max(signature_days))}."
    return version, context


def list_extractable_versions(session: Session, meeting: Meeting) -> Sequence[MinutesVersion]:
    """Return the versions that extracts are taken of: the minutes, else the §§ attested at once."""
    version = queries.find_current_version(session, meeting.id)
    if version is not None and meeting.state in ATTESTED:
        return [version]
    immediate_versions = queries.list_immediate_versions(session, meeting.id)
    return [immediate_version for immediate_version in immediate_versions if not immediate_version.waiting]


def _choose_extract_version(session: Session, meeting: Meeting, numbers: Sequence[int]) -> MinutesVersion:
    """Return the attested minutes, else the one chosen §'s own version; or refuse."""
    versions = list_extractable_versions(session, meeting)
    if not versions:
        raise DomainError("extract.not_attested")
    if versions[0].paragraph_id is None or not numbers:
        return versions[0]
    if len(set(numbers)) > 1:
        raise DomainError("extract.one_immediate", field="numbers")
    versions_by_number = {version.paragraph_number: version for version in versions}
    return versions_by_number.get(numbers[0], versions[0])


def make_extract(
    session: Session, *, actor: Actor | None, meeting: audit_log.HasIdentity, numbers: Sequence[int]
) -> Extract:
    """Make a certified extract of one or several §§ as a Word document and register it.

    Raises:
        DomainError: as :func:`prepare_extract`.
    """
    version, context = prepare_extract(session, actor=actor, meeting=meeting, numbers=numbers)
    meeting_row = agenda_queries.get_meeting(session, meeting.id)
    span = str(context["paragrafspann"])
    files.require_whole_template(session, kinds.PROTOKOLLSUTDRAG, context)
    file_version = register_records.register_document(
        session,
        kinds.PROTOKOLLSUTDRAG,
        context,
        actor=actor,
        filename=extract_filename(meeting_row.day, numbers),
        mark=_mark_extract(version),
        case_id=meeting_row.case_id,
        content=f"Protokollsutdrag {span}",
        is_public=True,
    )
    extract = Extract(
        minutes_version_id=version.id,
        file_version_id=file_version.id,
        paragraphs=span,
        made_at=clock.now(),
        made_by=actor.name if actor else audit_log.SYSTEM_NAME,
    )
    session.add(extract)
    sentence = f"gjorde ett protokollsutdrag, {span}"
    record_audit(session, actor, meeting, "extract", sentence, sha256=file_version.sha256)
    return extract


def render_extract(session: Session, day: date, paragraph: int | None) -> files.RenderedFile:
    """Return an extract for the command line, of one § or of all; nothing is kept.

    Raises:
        DomainError: as :func:`prepare_extract`.
        NotFound: when there is no meeting that day.
    """
    meeting = agenda_queries.get_meeting_on(session, day)
    versions = list_extractable_versions(session, meeting)
    rows = versions[0].data["paragrafer"] if versions else []
    numbers = [paragraph] if paragraph is not None else [row["tal"] for row in rows]
    version, context = prepare_extract(session, actor=None, meeting=meeting, numbers=numbers)
    rendered = files.render_document(session, kinds.PROTOKOLLSUTDRAG, context, mark=_mark_extract(version))
    return files.RenderedFile(extract_filename(day, numbers), rendered)


def _mark_extract(version: MinutesVersion) -> Mark:
    return files.mark_copy("Utdrag ur", version.file_version)


def extract_filename(day: date, numbers: Sequence[int]) -> str:
    """Return "protokollsutdrag-2016-11-18-p62.docx"."""
    chosen = sorted(set(numbers))
    last = f"-{chosen[-1]}" if len(chosen) > 1 else ""
    return f"protokollsutdrag-{days.date_slug(day)}-p{chosen[0]}{last}.docx"


def _get_certifier(actor: Actor | None) -> tuple[str, str]:
    """Return the name and first role of the user who certifies; empty without a user."""
    if actor is None:
        return "", ""
    roles = [role for role in Role if role in actor.roles]
    return actor.name, ROLE_WORDS[roles[0]] if roles else ""


def verify_minutes(session: Session) -> list[Verification]:
    """Verify that all frozen versions and signatures are unaltered (rule ATT)."""
    versions, attestations = frozen_versions.list_all_versions(session), frozen_versions.list_all_attestations(session)
    version_findings = (*_check_versions(session, versions, attestations), *_check_attested_have_version(versions))
    return [
        Verification(pluralize(len(versions), "1 låst protokoll", "låsta protokoll"), version_findings),
        Verification(
            pluralize(len(attestations), "1 underskrift", "underskrifter"),
            tuple(_check_signatures(session, versions, attestations)),
        ),
    ]


def _check_versions(
    session: Session, versions: Sequence[MinutesVersion], attestations: Sequence[Attestation]
) -> Iterator[Finding]:
    """Report versions whose file or logged checksum differs, or that lack a signature."""
    by_version, by_paragraph = (
        {row.subject_id: row.details.get("sha256") for row in frozen_versions.list_audit_entries(session, action)}
        for action in ("minutes.frozen", "minutes.frozen_at_once")
    )
    redacted_ids = frozen_versions.list_redacted_version_ids(session)
    for version in versions:
        is_redacted = version.id in redacted_ids
        place, is_current = f"minutes_version {version.id}", version.voided_at is None
        kind = "Den omedelbart justerade paragrafen" if version.paragraph_id else "Protokollet"
        subject = f"{kind} från {version.meeting.day.isoformat()}, version {version.number},"
        if version.file_version.sha256 != version.sha256 and not is_redacted:
            yield Finding(place, f"{subject} avser en annan fil än den som låstes.")
        logged_sha256 = by_version.get(version.id, version.sha256)
        if version.paragraph_id and is_current:  # a voided one may have come by file, without its log
            logged_sha256 = by_paragraph.get(version.paragraph_id, version.sha256)
        if logged_sha256 != version.sha256:
            yield Finding(place, f"{subject} har en annan kontrollsumma än den som loggen har.")
        if files.describe_file_damage(version.file_version.sha256 if is_redacted else version.sha256):
            yield Finding(place, f"{subject}: filen är inte längre den som undertecknades.")
        missing_count = len(version.signers) - sum(
            attestation.minutes_version_id == version.id for attestation in attestations
        )
        if is_current and not version.paragraph_id and version.meeting.state in ATTESTED and missing_count > 0:
            yield Finding(place, f"{subject} är justerat, men {missing_count} underskrift saknas.")


def _check_attested_have_version(versions: Sequence[MinutesVersion]) -> Iterator[Finding]:
    """Report meetings whose minutes are attested although every version is void (rule UNL)."""
    full_versions = [version for version in versions if not version.paragraph_id]
    valid_meeting_ids = {version.meeting_id for version in full_versions if version.voided_at is None}
    meetings = {version.meeting_id: version.meeting for version in full_versions}
    for meeting_id, meeting in sorted(meetings.items()):
        if meeting.state in ATTESTED and meeting_id not in valid_meeting_ids:
            sentence = f"Protokollet från {meeting.day.isoformat()} är justerat, men dess version är upphävd."
            yield Finding(f"meeting {meeting_id}", sentence)


def _check_signatures(
    session: Session, versions: Sequence[MinutesVersion], attestations: Sequence[Attestation]
) -> Iterator[Finding]:
    """Compare the signatures with their versions, and with what the log says was signed."""
    log_entries = {
        (row.subject_id, row.details.get("person_id"), row.details.get("sha256")): row
        for row in frozen_versions.list_audit_entries(session, "minutes.attested")
    }
    versions_by_id = {version.id: version for version in versions}
    # Imports used to log only their files. Minutes imported as attested were not signed here.
    imported_signed: dict[tuple[int, str], Mapping[str, Any]] = {
        (row.subject_id, sha256): {}
        for row in frozen_versions.list_audit_entries(session, "minutes.import")
        if row.details.get("state") in ATTESTED and "signatures" not in row.details
        for sha256 in row.details.get("sha256", ())
    }
    for attestation in (candidate for candidate in attestations if candidate.minutes_version_id in versions_by_id):
        version = versions_by_id[attestation.minutes_version_id]
        row = log_entries.pop((version.meeting_id, attestation.person_id, attestation.sha256), None)
        logged_details = row.details if row else imported_signed.get((version.meeting_id, attestation.sha256))
        for fault in _describe_signature_faults(version, attestation, logged_details):
            yield Finding(f"attestation {attestation.id}", fault)
    for row in log_entries.values():
        place = f"audit_entry {row.id}"
        yield Finding(place, "Enligt loggen har någon undertecknat, men underskriften finns inte.")


def _describe_signature_faults(
    version: MinutesVersion, attestation: Attestation, logged_details: Mapping[str, Any] | None
) -> Iterator[str]:
    name = next((signer.name for signer in version.signers if signer.person_id == attestation.person_id), "")
    subject = f"{name or 'Någon'}s underskrift på protokollet från {version.meeting.day.isoformat()}"
    expected = {"method": attestation.method, "attested_on": attestation.attested_on.isoformat()}
    if not name:
        yield f"{subject}: personen är inte bland dem som ska underteckna."
    if attestation.sha256 != version.sha256:
        yield f"{subject} gäller en annan fil än protokollet."
    if logged_details is None:
        yield f"{subject} finns inte i loggen."
    elif mismatches := [
        str(logged_details[key]) for key, value in expected.items() if logged_details.get(key, value) != value
    ]:
        yield f"{subject}: loggen säger {', '.join(mismatches)}."
