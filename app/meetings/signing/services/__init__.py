"""Recording verified signatures from any method, and making the signed document (ATT)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.services.factors import enrol_and_confirm
from app.association.accounts.services.strong import confirm_strongly
from app.documents.files import queries as files
from app.documents.files import services as file_services
from app.documents.kinds import KINDS
from app.documents.sealing import queries as sealing_queries
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.kernel.text.swedish import format_day
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.freezing import AttestedMinutes
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing import queries
from app.meetings.signing.documents import attested_context, attested_properties
from app.meetings.signing.domain import OPEN, Evidence, Proven, SigningState
from app.meetings.signing.models import AttestedDocument, SigningRequest
from app.meetings.signing.services.ways import check_scan

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.documents.sealing.models import PdfExport
    from app.meetings.minutes.models import Attestation, MinutesVersion, Signer

note = audit_log.Recorder("signing")


def cancel(
    session: Session, *, actor: Actor | None, version_id: int, request_id: int
) -> SigningRequest:
    """Cancel a request to a signing service; a signature that comes later is not accepted.

    Raises:
        DomainError: ``signing.not_open``.
        NotFound: when it is not about this version.
    """
    found = queries.request_for_update(session, version_id, request_id)
    if found.state not in OPEN:
        raise DomainError("signing.not_open")
    end(session, found, SigningState.CANCELLED)
    meeting, sentence = found.minutes_version.meeting, "återkallade begäran om underskrift"
    note(session, actor, meeting, "cancelled", sentence, reference=found.reference)
    return found


def cancel_all(session: Session, _actor: Actor | None, version: MinutesVersion) -> None:
    """Cancel all open signing requests for a version that is unlocked (rule UNL)."""
    for one in queries.open_requests(session, version.id):
        end(session, one, SigningState.CANCELLED)


def end(session: Session, request: SigningRequest, state: SigningState, because: str = "") -> None:
    """Finish a signing request; ``failure_reason`` says in Swedish why it failed."""
    request.state = state
    request.failed_because = because
    request.trouble = ""
    request.finished_at = clock.now()
    session.flush()


TITLES = {
    AttestationMethod.ON_PAPER: "Undertecknad sida",
    AttestationMethod.REMOTE: "Underskrift från e-underskriftstjänst",
    AttestationMethod.UPLOADED: "Undertecknat protokoll från e-underskriftstjänst",
}


def refuse_while_sent(session: Session, version_id: int) -> None:
    """Refuse other methods while the document is at a signing service for all to sign.

    Raises:
        DomainError: ``signing.sent_to_service``.
    """
    if queries.open_for_all(session, version_id) is not None:
        raise DomainError("signing.sent_to_service")


def record(
    session: Session,
    *,
    actor: Actor | None,
    version_id: int,
    sha256: str,
    method: AttestationMethod,
    proven: Proven,
    request: SigningRequest | None = None,
    kept: FileVersion | None = None,
) -> list[Attestation]:
    """Store the evidence and add each verified signature to the version (rule ATT).

    ``request`` is the signing request that this completes. ``stored_evidence`` is an evidence file
    that is stored already.

    Raises:
        DomainError: what :func:`minutes_services.sign` raises; then nothing is kept.
    """
    evidence = kept or _keep_evidence(session, actor, method, proven)
    if request is not None and evidence is not None:
        request.evidence_id = evidence.id
        end(session, request, SigningState.DONE)
    on_paper = method is AttestationMethod.ON_PAPER
    made = []
    for person_id, day in proven.days.items():
        proof = minutes_services.Proof(
            method,
            day,
            assurance=proven.assurance,
            scan_id=evidence.id if evidence and on_paper else None,
            evidence_id=evidence.id if evidence and not on_paper else None,
        )
        made.append(
            minutes_services.sign(
                session,
                actor=actor,
                version_id=version_id,
                person_id=person_id,
                sha256=sha256,
                proof=proof,
            )
        )
        for asked in queries.open_requests(session, version_id):
            if asked.person_id == person_id:  # they have now signed by another method
                end(session, asked, SigningState.CANCELLED)
    return made


def _keep_evidence(
    session: Session, actor: Actor | None, method: AttestationMethod, proven: Proven
) -> FileVersion | None:
    """Store the file that shows a signature; None when the method leaves no file."""
    if proven.evidence is None:
        return None
    return file_services.store(
        session,
        actor=actor,
        kind="skanning" if method is AttestationMethod.ON_PAPER else "underskrift",
        title=TITLES[method],
        filename=proven.evidence.filename,
        media_type=proven.evidence.media_type,
        content=proven.evidence.content,
    )


def sign_in_tool(
    session: Session, /, *, actor: Actor, version_id: int, sha256: str, **strong: str
) -> Attestation:
    """Sign a frozen version in Klubba, after strong re-authentication (rule ATT).

    ``sha256`` is what the page showed, ``strong`` what :func:`confirm_strongly` asks for.

    Raises:
        DomainError: what :func:`confirm_strongly` raises, every ``attest.…``,
            ``signing.sent_to_service``.
        NotFound: when there is no such version.
    """
    version = _open_for_signer(session, actor, version_id)
    bytes_ = version.file_version.sha256
    statement = _word_statement(version)
    assurance = confirm_strongly(
        session, actor=actor, bound_to=bytes_, statement=statement, **strong
    )
    return _record_own(session, actor, version, sha256, assurance)


def _word_statement(version: MinutesVersion) -> str:
    meeting, number = version.meeting, version.paragraph_number
    span = version.data.get("paragrafspann", "") if number is None else f"§ {number}"
    minutes = f"Jag justerar protokollet från den {format_day(meeting.held_on)}"
    return ", ".join(filter(None, (minutes, meeting.body.name, span)))


def sign_with_new_app(
    session: Session,
    *,
    actor: Actor,
    version_id: int,
    sha256: str,
    secret: str,
    code: str,
    password: str | None = None,
) -> list[str]:
    """Add the signer's first authenticator app and sign with its code; both or neither.

    Returns the new recovery codes. Raises what :func:`sign_in_tool` and ``enrol_and_confirm`` do.
    """
    version = _open_for_signer(session, actor, version_id)
    assurance, codes = enrol_and_confirm(
        session, actor=actor, secret=secret, code=code, password=password
    )
    _record_own(session, actor, version, sha256, assurance)
    return codes


def _open_for_signer(session: Session, actor: Actor, version_id: int) -> MinutesVersion:
    version = minutes_services.open_version(session, version_id)
    refuse_while_sent(session, version.id)
    # Checked before the code, so that a second tab reports the signature and not a used code.
    minutes_services.own_signer(actor, version, actor.person_id)
    return version


def _record_own(
    session: Session, actor: Actor, version: MinutesVersion, sha256: str, assurance: str
) -> Attestation:
    [attestation] = record(
        session,
        actor=actor,
        version_id=version.id,
        sha256=sha256,
        method=AttestationMethod.IN_TOOL,
        proven=Proven({actor.person_id: clock.today()}, assurance),
    )
    return attestation


def register_paper(
    session: Session,
    *,
    actor: Actor | None,
    version_id: int,
    person_ids: Sequence[int],
    attested_on: date,
    filename: str,
    content: bytes,
    sha256: str,
) -> list[Attestation]:
    """Register that one or several have signed on paper, with one scan of it (rule ATT).

    Raises:
        DomainError: on ``file``, ``person_ids`` or ``attested_on``, and every ``attest.…``.
        NotFound: when there is no such version.
    """
    version = minutes_services.open_version(session, version_id)
    refuse_while_sent(session, version.id)
    scan = Evidence(filename, check_scan(filename, content), content)
    if not person_ids:
        raise DomainError("signing.nobody_chosen", field="person_ids")
    return record(
        session,
        actor=actor,
        version_id=version.id,
        sha256=sha256,
        method=AttestationMethod.ON_PAPER,
        proven=Proven(dict.fromkeys(person_ids, attested_on), evidence=scan),
    )


def scans(session: Session, version: MinutesVersion, person_id: int) -> list[FileVersion]:
    """Return the scans of a person's signature on paper, the current one last.

    Raises:
        NotFound: the person has not signed on paper.
    """
    given = version.signature_of(person_id)
    if given is None or given.scan_id is None:
        raise NotFound
    return list(
        files.list_versions(session, files.get_file_version(session, given.scan_id).document_id)
    )


def replace_scan(
    session: Session,
    *,
    actor: Actor,
    version_id: int,
    person_id: int,
    filename: str,
    content: bytes,
    reason: str,
) -> FileVersion:
    """Store a replacement scan, for all the signatures that the first one showed.

    What was registered stays as it was, and the earlier scan is kept (rule ATT). It can be done
    when all have signed too: the paper is the original.

    Raises:
        DomainError: on ``file``, or on ``reason`` when it is empty.
        NotFound: the person has not signed on paper.
    """
    if not reason.strip():
        raise DomainError("signing.replace_reason", field="reason")
    version = minutes.version(session, version_id)
    earlier = scans(session, version, person_id)
    kept = file_services.store(
        session,
        actor=actor,
        kind=earlier[0].document.kind,
        title=earlier[0].document.title,
        filename=filename,
        media_type=check_scan(filename, content),
        content=content,
        after=earlier[0],
    )
    same = {one.id for one in earlier}
    people = {one.person_id for one in version.attestations if one.scan_id in same}
    names = ", ".join(one.name for one in version.signers if one.person_id in people)
    sentence = f"bytte den skannade sidan med underskrift av {names}: {reason.strip()}"
    shas = {"sha256": kept.sha256, "before": earlier[-1].sha256}
    note(session, actor, version.meeting, "replaced_scan", sentence, **shas)
    return kept


def make_attested_document(
    session: Session, actor: Actor | None, attested: AttestedMinutes
) -> None:
    """Render the document with the signatures, and request its sealed PDF (rules ATT, IMM).

    Safe to run again: what has been made stays, and its PDF is asked for once.
    """
    found = queries.attested_document(session, attested.version_id)
    made = found or _make(session, actor, attested.version_id)
    sealing.request_pdf(session, source=made, sealed=True)


def _make(session: Session, actor: Actor | None, version_id: int) -> FileVersion:
    version = minutes.version(session, version_id)
    source = version.file_version
    kind = KINDS[source.document.kind]
    context = attested_context(version)
    last = max(one.registered_at for one in version.attestations)
    properties = attested_properties(context, title=source.document.title, created=last)
    name = PurePosixPath(source.filename)
    filename = f"{name.stem}-justerat{name.suffix}"
    made = file_services.render_and_store(
        session, kind, context, properties, actor=actor, filename=filename
    )
    session.add(AttestedDocument(minutes_version_id=version.id, file_version_id=made.id))
    sentence = "fyllde i underskrifterna i protokollet"
    note(session, None, version, "attested_document", sentence, sha256=made.sha256)
    return made


def ask_for_print(session: Session, *, version_id: int) -> None:
    """Request a PDF of the frozen file, to print and sign on paper; safe to repeat."""
    version = minutes.version(session, version_id)
    sealing.request_pdf(session, source=version.file_version, sealed=False)
