"""Stored signatures that came from the signing services of release 0.1.0.

The files in ``tests/data/signatures`` were made with that release's adapters, and cannot be made again.
"""

from collections.abc import Sequence
from io import BytesIO
from typing import Any

from reportlab.pdfgen.canvas import Canvas
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.config import ROOT
from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.documents.files.models import FileVersion
from app.kernel.core import clock
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.services import Proof, sign_version
from app.meetings.signing.domain import SigningState
from app.meetings.signing.models import SigningRequest

FOLDER = ROOT / "tests/data/signatures"
SIGNED_DIGEST = "561fbae3976bf991cd30e75cc02ecac07e83115b74f2aba8881dd34aaf2c4c4c"
"""The digest that ``digest.p7s`` signs."""


def add_digest_signature(session: Session, version: MinutesVersion, user: User) -> SigningRequest:
    """Add one signer's detached signature over a digest."""
    evidence = _store(session, "digest.p7s", "application/pkcs7-signature")
    return _sign(session, version, AttestationMethod.REMOTE, [user.person_id], evidence, person_id=user.person_id)


def add_signed_pdf(session: Session, version: MinutesVersion) -> SigningRequest:
    """Add the PDF that a service was sent, and the one that came back signed by all."""
    sent, evidence = _store(session, "sent.pdf", PDF), _store(session, "signed.pdf", PDF)
    people = [signer.person_id for signer in version.waiting]
    return _sign(session, version, AttestationMethod.UPLOADED, people, evidence, sent_id=sent.id)


def small_pdf(text: str = "Protokoll") -> bytes:
    """Return a PDF of one page, the same bytes each time."""
    out = BytesIO()
    page = Canvas(out, invariant=1)
    page.drawString(72, 720, text)
    page.save()
    return out.getvalue()


def _store(session: Session, filename: str, media_type: str) -> FileVersion:
    content = (FOLDER / filename).read_bytes()
    return files.store(
        session,
        actor=None,
        kind="underskrift",
        title="Underskrift från e-underskriftstjänst",
        filename=filename,
        media_type=media_type,
        content=content,
    )


def _sign(
    session: Session,
    version: MinutesVersion,
    method: AttestationMethod,
    people: Sequence[int],
    evidence: FileVersion,
    **values: Any,
) -> SigningRequest:
    now = clock.now()
    request = SigningRequest(
        minutes_version_id=version.id,
        people=list(people),
        method=method,
        state=SigningState.DONE,
        reference=f"reference-{evidence.id}",
        started_at=now,
        started_by="Helena Bergvall",
        next_at=now,
        finished_at=now,
        evidence_id=evidence.id,
        **values,
    )
    session.add(request)
    proof = Proof(method, clock.today(), assurance="certificate", evidence_id=evidence.id)
    for person_id in people:
        sign_version(
            session, actor=None, version_id=version.id, person_id=person_id, sha256=version.sha256, proof=proof
        )
    return request
