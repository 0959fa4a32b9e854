"""Signing requests that an earlier release started at an external service."""

from __future__ import annotations

import secrets
from typing import Any

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import MinutesVersion
from app.meetings.signing.domain import SigningState
from app.meetings.signing.models import SigningRequest


def create_digest_request(session: Session, version: MinutesVersion, user: User) -> SigningRequest:
    """Create one signer's request to the service that signs a digest."""
    return _create_request(
        session,
        version,
        method=AttestationMethod.REMOTE,
        state=SigningState.WAITING,
        person_id=user.person_id,
        people=[user.person_id],
    )


def create_document_request(session: Session, version: MinutesVersion) -> SigningRequest:
    """Create a request to the service that signs the document, for all remaining signers."""
    sealing.request_pdf(session, source=version.file_version, sealed=False)
    people = [signer.person_id for signer in version.waiting]
    request = _create_request(
        session, version, method=AttestationMethod.UPLOADED, state=SigningState.STARTED, person_id=None, people=people
    )
    session.commit()
    return request


def _create_request(session: Session, version: MinutesVersion, **values: Any) -> SigningRequest:
    now = clock.now()
    request = SigningRequest(
        minutes_version_id=version.id,
        reference=secrets.token_urlsafe(24),
        started_at=now,
        started_by="Helena Bergvall",
        next_at=now,
        links={},
        **values,
    )
    session.add(request)
    session.flush()
    return request
