"""Signatures made elsewhere: over a digest (detached CMS) and inside a PDF (PAdES), verified.

Nothing is fetched from the network: an issuer is trusted when its certificate is in a file.
"""

import asyncio
from collections.abc import Coroutine, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from io import BytesIO
from pathlib import Path
from typing import Any

from asn1crypto import cms, pem  # type: ignore[import-untyped]
from asn1crypto import x509 as asn1_x509
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ec import EllipticCurvePrivateKey
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key
from cryptography.hazmat.primitives.serialization.pkcs7 import PKCS7Options, PKCS7SignatureBuilder
from pyhanko.pdf_utils.misc import PdfError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.diff_analysis import ModificationLevel
from pyhanko.sign.general import SigningError
from pyhanko.sign.validation import async_validate_detached_cms, async_validate_pdf_signature
from pyhanko.sign.validation.errors import SignatureValidationError
from pyhanko.sign.validation.settings import KeyUsageConstraints
from pyhanko_certvalidator import ValidationContext

from app.meetings.signing.domain import SignatureCheck, Unreadable

_DIGEST = "message_digest"
_ANY_USE = KeyUsageConstraints(key_usage={"non_repudiation", "digital_signature"})
_UNREADABLE = (ValueError, TypeError, KeyError, IndexError, PdfError, SigningError)


def sign_detached(content: bytes, *, key: Path, certificate: Path) -> bytes:
    """Return a detached signature (CMS, DER) over the content by a key of our own."""
    private_key = load_pem_private_key(key.read_bytes(), password=None)
    if not isinstance(private_key, (RSAPrivateKey, EllipticCurvePrivateKey)):
        raise TypeError("the key must be RSA or an elliptic curve")
    own_certificate = x509.load_pem_x509_certificate(certificate.read_bytes())
    builder = PKCS7SignatureBuilder().set_data(content).add_signer(own_certificate, private_key, SHA256())
    options = [PKCS7Options.DetachedSignature, PKCS7Options.Binary]
    return builder.sign(Encoding.DER, options)


def check_detached(content: bytes, signature: bytes, *, trust: Path, moment: datetime) -> SignatureCheck:
    """Check a detached signature (CMS, DER) of one signer over the content.

    Raises:
        Unreadable: when it is no such signature.
    """
    try:
        signed = cms.ContentInfo.load(signature, strict=True)["content"]
        status = _run_coroutine(
            async_validate_detached_cms(
                content,
                signed,
                signer_validation_context=_build_validation_context(trust, moment),
                key_usage_settings=_ANY_USE,
            )
        )
    except (*_UNREADABLE, SignatureValidationError) as error:
        raise Unreadable(str(error)) from error
    return _to_signature_check(status, moment)


def signed_digest(signature: bytes) -> str:
    """Return the SHA-256 in hex that a detached signature (CMS, DER) covers; else empty."""
    try:
        signed = cms.ContentInfo.load(signature, strict=True)["content"]
        [signer] = signed["signer_infos"]
        digests = [a["values"][0] for a in signer["signed_attrs"] if a["type"].native == _DIGEST]
        return str(digests[0].native.hex())
    except _UNREADABLE:
        return ""


def check_pdf(content: bytes, *, trust: Path | None, moment: datetime) -> list[SignatureCheck]:
    """Check every signature in a PDF, in the order they were made.

    A signature is ``whole`` when nothing but later signatures has been added after it. Without
    ``trust`` none is trusted.

    Raises:
        Unreadable: when it is no PDF that can be read.
    """
    try:
        signatures = PdfFileReader(BytesIO(content)).embedded_regular_signatures
        return [
            _to_signature_check(
                _validate_pdf_signature(signature, _build_validation_context(trust, moment)), moment, in_pdf=True
            )
            for signature in signatures
        ]
    except (*_UNREADABLE, SignatureValidationError) as error:
        raise Unreadable(str(error)) from error


def _run_coroutine(coroutine: Coroutine[Any, Any, Any]) -> Any:
    """Run a coroutine in its own thread, since the caller may already have an event loop."""
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(asyncio.run, coroutine).result()


def _validate_pdf_signature(embedded: Any, context: ValidationContext) -> Any:
    return _run_coroutine(
        async_validate_pdf_signature(embedded, signer_validation_context=context, key_usage_settings=_ANY_USE)
    )


def _to_signature_check(status: Any, moment: datetime, *, in_pdf: bool = False) -> SignatureCheck:
    certificate: asn1_x509.Certificate = status.signing_cert
    is_intact = bool(status.intact)
    if in_pdf:
        allowed = status.modification_level in {
            ModificationLevel.NONE,
            ModificationLevel.LTA_UPDATES,
            ModificationLevel.FORM_FILLING,
        }
        is_intact = is_intact and allowed
    return SignatureCheck(
        name=_get_subject_name(certificate),
        whole=is_intact,
        valid=bool(status.valid and status.intact),
        trusted=bool(status.trusted),
        in_force=certificate.not_valid_before <= moment <= certificate.not_valid_after,
        at=status.signer_reported_dt,
    )


def _get_subject_name(certificate: asn1_x509.Certificate) -> str:
    """Return the person's name: given name and surname, or else the common name."""
    subject: dict[str, Any] = certificate.subject.native
    parts = [subject.get("given_name", ""), subject.get("surname", "")]
    return " ".join(parts) if all(parts) else str(subject.get("common_name", ""))


def _build_validation_context(trust: Path | None, moment: datetime) -> ValidationContext:
    return ValidationContext(
        trust_roots=list(_load_certificates(trust)) if trust else [], moment=moment, allow_fetching=False
    )


def _load_certificates(file: Path) -> Iterator[asn1_x509.Certificate]:
    for kind, _, der in pem.unarmor(file.read_bytes(), multiple=True):
        if kind == "CERTIFICATE":
            yield asn1_x509.Certificate.load(der)
