"""Signatures made elsewhere: over a digest (detached CMS) and inside a PDF (PAdES), verified.

Nothing is fetched from the network, and no issuer is checked (ADR 36).
"""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from io import BytesIO
from typing import Any

from asn1crypto import cms  # type: ignore[import-untyped]
from asn1crypto import x509 as asn1_x509
from pyhanko.pdf_utils.misc import PdfError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.diff_analysis import ModificationLevel
from pyhanko.sign.general import SigningError
from pyhanko.sign.validation import async_validate_pdf_signature
from pyhanko.sign.validation.errors import SignatureValidationError
from pyhanko.sign.validation.settings import KeyUsageConstraints
from pyhanko_certvalidator import ValidationContext

from app.meetings.signing.domain import SignatureCheck, Unreadable

_DIGEST = "message_digest"
_ANY_USE = KeyUsageConstraints(key_usage={"non_repudiation", "digital_signature"})
_HARMLESS_CHANGES = {ModificationLevel.NONE, ModificationLevel.LTA_UPDATES, ModificationLevel.FORM_FILLING}
_UNREADABLE = (ValueError, TypeError, KeyError, IndexError, PdfError, SigningError)


def signed_digest(signature: bytes) -> str:
    """Return the SHA-256 in hex that a detached signature (CMS, DER) covers; else empty."""
    try:
        signed = cms.ContentInfo.load(signature, strict=True)["content"]
        [signer] = signed["signer_infos"]
        digests = [a["values"][0] for a in signer["signed_attrs"] if a["type"].native == _DIGEST]
        return str(digests[0].native.hex())
    except _UNREADABLE:
        return ""


def check_pdf(content: bytes, *, moment: datetime) -> list[SignatureCheck]:
    """Check every signature in a PDF, in the order they were made.

    A signature is ``whole`` when nothing but later signatures has been added after it.

    Raises:
        Unreadable: when it is no PDF that can be read.
    """
    try:
        signatures = PdfFileReader(BytesIO(content)).embedded_regular_signatures
        return [_to_signature_check(_validate_pdf_signature(signature, moment)) for signature in signatures]
    except (*_UNREADABLE, SignatureValidationError) as error:
        raise Unreadable(str(error)) from error


def _validate_pdf_signature(embedded: Any, moment: datetime) -> Any:
    context = ValidationContext(trust_roots=[], moment=moment, allow_fetching=False)
    validation = async_validate_pdf_signature(embedded, signer_validation_context=context, key_usage_settings=_ANY_USE)
    with ThreadPoolExecutor(1) as pool:  # in its own thread, since the caller may already have an event loop
        return pool.submit(asyncio.run, validation).result()


def _to_signature_check(status: Any) -> SignatureCheck:
    return SignatureCheck(
        name=_get_subject_name(status.signing_cert),
        whole=bool(status.intact) and status.modification_level in _HARMLESS_CHANGES,
        valid=bool(status.valid and status.intact),
    )


def _get_subject_name(certificate: asn1_x509.Certificate) -> str:
    """Return the person's name: given name and surname, or else the common name."""
    subject: dict[str, Any] = certificate.subject.native
    parts = [subject.get("given_name", ""), subject.get("surname", "")]
    return " ".join(parts) if all(parts) else str(subject.get("common_name", ""))
