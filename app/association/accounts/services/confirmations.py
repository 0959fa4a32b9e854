"""Confirming a signature with e-ID, and the evidence that it leaves."""

import json
from datetime import datetime
from typing import TYPE_CHECKING, Any, NoReturn

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain import external_identities
from app.association.accounts.domain.providers import Provider, ProviderKind
from app.association.accounts.models import OutsideAttempt
from app.association.accounts.services import attempts
from app.documents.files import services as files
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.database.storage import get_storage
from app.kernel.text.swedish import pluralize

if TYPE_CHECKING:
    from app.association.accounts.services.oidc import VerifiedToken

_FORMAT = "klubba-eid-1"
_ACTION = "accounts.confirm_with_eid"


def request_confirmation(session: Session, actor: Actor, choice: str, bound_to: str, statement: str) -> NoReturn:
    """Check the chosen e-ID and document, then raise ConfirmationNeeded to redirect.

    ``choice`` is "provider:SHA-256", as the page showed.
    """
    provider_id, _, shown_sha256 = choice.partition(":")
    providers = {provider.id: provider for provider in queries.list_eids(session, actor.user_id)}
    if provider_id not in providers:
        raise DomainError("outside.not_bound")
    if not bound_to or shown_sha256 != bound_to:
        raise DomainError("outside.other_document")
    text = external_identities.format_signing_statement(statement, bound_to)
    raise external_identities.ConfirmationNeeded(providers[provider_id], bound_to, text)


def store_pending_evidence(
    session: Session,
    attempt: OutsideAttempt,
    provider: Provider,
    identity: external_identities.Identity,
    token: VerifiedToken,
) -> None:
    """Check that the e-ID is the signer's, and keep its answer encrypted until signing."""
    _refuse_other_person(session, attempt, provider.issuer, identity.subject)
    evidence = {
        "format": _FORMAT,
        "issuer": provider.issuer,
        "client": provider.client,
        "levels": provider.levels,
        "level_claim": provider.level_claim,
        "time_claim": provider.time_claim,
        "subject": identity.subject,
        "document_sha256": attempt.bound_to,
        "statement": attempt.statement,
        "salt": attempt.salt,
        "begun_at": attempt.created_at.isoformat(),
        "confirmed_at": clock.now().isoformat(),
        "id_token": token.text,
        "key": token.key,
    }
    attempt.pending_evidence = attempts.encrypt(json.dumps(evidence, ensure_ascii=False, indent=2))


def _refuse_other_person(session: Session, attempt: OutsideAttempt, issuer: str, subject: str) -> None:
    binding = queries.find_binding(session, issuer, subject)
    if binding is None or binding.user_id != attempt.user_id or binding.accepted_at is None:
        raise DomainError("outside.other_person")


def consume_confirmation(session: Session, actor: Actor, reference: str, bound_to: str) -> None:
    """Consume an e-ID confirmation of exactly this document hash, and store its evidence."""
    attempt = attempts.find_attempt(session, reference)
    if attempt is None or attempt.user_id != actor.user_id:
        raise DomainError("outside.not_confirmed")
    session.refresh(attempt, with_for_update=True)
    if attempt.used_at is not None:
        raise DomainError("outside.attempt_used")
    if not attempt.pending_evidence:
        if reason := attempts.read_continuation(attempt).refusal:
            raise DomainError("outside.confirmation_refused", reason=reason)
        raise DomainError("outside.not_confirmed")
    attempts.refuse_expired(attempt)
    if attempt.bound_to != bound_to:
        raise DomainError("outside.other_document")
    content = attempts.decrypt(attempt.pending_evidence)
    evidence = json.loads(content)
    _refuse_other_person(session, attempt, evidence["issuer"], evidence["subject"])
    file = files.store(
        session,
        actor=actor,
        kind="underskrift",
        title="Bevis om bekräftelse med e-legitimation",
        filename=f"e-legitimering-{attempt.id}.json",
        media_type="application/json",
        content=content.encode(),
    )
    attempt.evidence_id = file.id
    attempts.consume_attempt(attempt)
    audit_log.record(
        session,
        actor=actor,
        action=_ACTION,
        subject=attempt,
        sentence="bekräftade med e-legitimation",
        document_sha256=bound_to,
        evidence_sha256=file.sha256,
    )


def verify_evidence(session: Session) -> list[Verification]:
    """Verify every e-ID confirmation in the sealed audit log, as of the day it was made."""
    entries = queries.list_log_entries(session, _ACTION)
    findings = tuple(
        Finding(
            f"outside_attempt {entry.subject_id}",
            f"Beviset för att {entry.actor_name} bekräftade med e-legitimation {problem}.",
        )
        for entry in entries
        if (problem := _describe_evidence_problem(entry.details))
    )
    summary = pluralize(len(entries), "1 bekräftelse med e-legitimation", "bekräftelser med e-legitimation")
    return [Verification(summary, findings)] if entries else []


def _describe_evidence_problem(log_details: dict[str, Any]) -> str:
    """Verify a stored e-ID confirmation again; return its fault in Swedish, or ""."""
    from app.association.accounts.services import oidc  # noqa: PLC0415 -- see that module

    try:
        evidence = json.loads(get_storage().get(log_details["evidence_sha256"]))
        provider = Provider(
            id="bevis",
            name=evidence["issuer"],
            kind=ProviderKind.EID,
            issuer=evidence["issuer"],
            client=evidence["client"],
            levels=tuple(evidence["levels"]),
            level_claim=evidence.get("level_claim", "acr"),  # 0.3.0 recorded neither
            time_claim=evidence.get("time_claim", "auth_time"),
        )
        confirmed_at = datetime.fromisoformat(evidence["confirmed_at"])
        token = oidc.verify_token(provider, evidence["id_token"], evidence["key"], confirmed_at)
        identity = external_identities.validate_claims(
            provider,
            token.claims,
            nonce=external_identities.compute_nonce(evidence["salt"], log_details["document_sha256"]),
            begun_at=datetime.fromisoformat(evidence["begun_at"]),
        )
        return "" if identity.subject == evidence["subject"] else "gäller en annan person"
    except FileNotFoundError, ValueError, KeyError, TypeError:
        return "saknas eller går inte att läsa"
    except DomainError as error:
        is_other = error.code == "outside.wrong_nonce"
        return "gäller ett annat dokument" if is_other else "har inget giltigt svar från tjänsten"
