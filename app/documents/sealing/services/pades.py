"""Applying and verifying a single PAdES seal with pyHanko.

Baseline B-B, or B-T when a timestamp authority is configured. Long-term validation (B-LT, B-LTA:
revocation lists and renewed timestamps in the file) is not supported.
"""

import logging
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from io import BytesIO

import pikepdf
from asn1crypto import keys as asn1_keys  # type: ignore[import-untyped]
from asn1crypto import x509 as asn1_x509
from asn1crypto.parser import peek  # type: ignore[import-untyped]
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
from pyhanko.pdf_utils.misc import PdfError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.pdf_utils.writer import BasePdfFileWriter
from pyhanko.sign.fields import MDPPerm, SigSeedSubFilter
from pyhanko.sign.general import SigningError
from pyhanko.sign.signers import PdfSignatureMetadata, PdfSigner, SimpleSigner
from pyhanko.sign.signers.pdf_signer import PdfSigningSession
from pyhanko.sign.timestamps import HTTPTimeStamper, TimestampRequestError
from pyhanko.sign.validation import EmbeddedPdfSignature, validate_pdf_signature
from pyhanko.sign.validation.errors import SignatureValidationError
from pyhanko.sign.validation.generic_cms import extract_tst_data_iter
from pyhanko.sign.validation.settings import KeyUsageConstraints
from pyhanko.sign.validation.status import PdfSignatureStatus, SignatureCoverageLevel
from pyhanko_certvalidator import ValidationContext
from pyhanko_certvalidator.registry import SimpleCertificateStore

from app.documents.pdf.annotations import tag_annotation
from app.documents.pdf.archival import save_without_recompressing
from app.documents.sealing.domain import SealCheck
from app.documents.sealing.services.keys import SealKey, get_holder
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import ServiceUnavailableError

FIELD_NAME = "Sigill"
_ACCESSIBLE_NAME = "Förbundets elektroniska sigill"
_ANNOTATION_FLAGS = 132  # Locked | Print, as PDF/A requires of annotations


def add_signature_field(content: bytes) -> bytes:
    """Add an empty, invisible signature field to the first page of a tagged PDF.

    PDF/UA-1 (ISO 14289-1, 7.18) requires every form field to be in the structure tree and its page
    to have a tab order. Signing libraries write neither.

    Raises:
        ValueError: if the file is not tagged, or already has a form or a seal.
    """
    with pikepdf.open(BytesIO(content)) as pdf:
        if "/StructTreeRoot" not in pdf.Root or "/AcroForm" in pdf.Root:
            raise ValueError("the file cannot take a seal")
        page = pdf.pages[0].obj
        field = pdf.make_indirect(
            pikepdf.Dictionary(
                FT=pikepdf.Name.Sig,
                T=pikepdf.String(FIELD_NAME),
                TU=pikepdf.String(_ACCESSIBLE_NAME),
                Type=pikepdf.Name.Annot,
                Subtype=pikepdf.Name.Widget,
                F=_ANNOTATION_FLAGS,
                Rect=pikepdf.Array([0, 0, 0, 0]),
                P=page,
            )
        )
        page.Annots = pikepdf.Array([*page.get("/Annots", ()), field])
        page.Tabs = pikepdf.Name.S
        pdf.Root.AcroForm = pikepdf.Dictionary(Fields=pikepdf.Array([field]), SigFlags=3)
        tag_annotation(pdf, field, page, pikepdf.Name.Form)
        return save_without_recompressing(pdf)


# Uploaded files can be broken in any way. The result says how, so tracebacks are only noise.
logging.getLogger("pyhanko.sign.validation").setLevel(logging.CRITICAL)

# Issuers differ in which of these two usages they give an organisation's seal key.
_KEY_USAGE = KeyUsageConstraints(key_usage={"digital_signature", "non_repudiation"}, match_all_key_usages=False)


class _MetadataPreservingWriter(IncrementalPdfFileWriter):
    """Incremental writer that leaves the metadata alone; rewriting it would break PDF/A."""

    def _update_meta(self) -> None:
        pass


class _Sealer(PdfSigner):
    """Signer that takes the signing time from the application's clock."""

    moment: datetime

    def init_signing_session(
        self,
        pdf_out: BasePdfFileWriter,
        existing_fields_only: bool = False,  # noqa: FBT001, FBT002 -- as in the library
    ) -> PdfSigningSession:
        session = super().init_signing_session(pdf_out, existing_fields_only)
        session.system_time = self.moment
        return session


def seal(content: bytes, *, key: SealKey, moment: datetime, timestamp_url: str = "") -> bytes:
    """Apply an invisible certifying seal to the whole PDF; no later changes are permitted.

    Raises:
        ServiceUnavailableError: ``sealing.no_timestamp`` if the timestamp authority is silent.
        DomainError: ``sealing.not_sealed`` if the file is not tagged or is already sealed.
    """
    sealer = _Sealer(
        PdfSignatureMetadata(
            field_name=FIELD_NAME,
            subfilter=SigSeedSubFilter.PADES,
            md_algorithm="sha256",
            name=key.holder,
            certify=True,
            docmdp_permissions=MDPPerm.NO_CHANGES,
        ),
        build_signer(key),
        timestamper=HTTPTimeStamper(timestamp_url, timeout=20) if timestamp_url else None,
    )
    sealer.moment = moment
    try:
        writer = _MetadataPreservingWriter(BytesIO(add_signature_field(content)))
        sealed = _run_in_thread(lambda: sealer.sign_pdf(writer, existing_fields_only=True))
    except (TimestampRequestError, OSError) as error:
        raise ServiceUnavailableError("sealing.no_timestamp") from error
    except (SigningError, PdfError, ValueError, pikepdf.PdfError) as error:
        raise DomainError("sealing.not_sealed") from error
    return bytes(sealed.getvalue())


def build_signer(key: SealKey) -> SimpleSigner:
    """Convert the key to a pyHanko signer."""
    store = SimpleCertificateStore()  # type: ignore[no-untyped-call]
    store.register_multiple([to_asn1(certificate) for certificate in key.others])
    private_der = key.key.private_bytes(
        serialization.Encoding.DER, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    return SimpleSigner(
        signing_cert=to_asn1(key.certificate),
        signing_key=asn1_keys.PrivateKeyInfo.load(private_der),
        cert_registry=store,
        embed_roots=False,  # verifiers already have the roots they trust; embed nothing unused
    )


def to_asn1(certificate: x509.Certificate) -> asn1_x509.Certificate:
    """Convert a certificate to the asn1crypto type that pyHanko uses."""
    return asn1_x509.Certificate.load(certificate.public_bytes(serialization.Encoding.DER))


def verify(content: bytes, *, roots: tuple[x509.Certificate, ...], holder: str = "") -> SealCheck:
    """Verify a PDF's seal. ``holder`` is the only signer accepted; "" accepts any trusted one.

    The certificate must have been valid at the sealing time: the timestamp's, or without one the
    time that the signer reported. Revocation is not checked.
    """
    try:
        signatures = PdfFileReader(BytesIO(content)).embedded_regular_signatures
        if not signatures:
            return SealCheck(valid=False, fault="Filen har inget sigill.")
        if len(signatures) > 1:
            return SealCheck(valid=False, fault="Filen har mer än ett sigill eller underskrift.")
        return _verify_signature(signatures[0], roots, holder)
    # An uploaded file can be malformed in ways that pyHanko does not expect.
    except Exception:  # noqa: BLE001
        return SealCheck(valid=False, fault="Filen går inte att läsa som en hel PDF.")


def _verify_signature(signature: EmbeddedPdfSignature, roots: tuple[x509.Certificate, ...], holder: str) -> SealCheck:
    signature.compute_integrity_info(skip_diff=True)  # type: ignore[no-untyped-call]
    covers_file = signature.coverage is SignatureCoverageLevel.ENTIRE_FILE
    signer = get_holder(x509.load_der_x509_certificate(signature.signer_cert.dump()))
    sealed_at = _signing_time(signature)

    def verdict(fault: str) -> SealCheck:
        return SealCheck(valid=not fault, signer=signer, at=sealed_at, whole=covers_file, fault=fault)

    if any(signature.pkcs7_content[peek(signature.pkcs7_content) :]):
        return verdict("Något har lagts till i sigillet efter att filen förseglades.")
    if sealed_at is None:
        return verdict("Sigillet anger inte när filen förseglades.")
    try:
        status = _validate_signature(signature, roots, sealed_at)
    except SignatureValidationError, ValueError:
        return verdict("Sigillet är skadat.")
    return verdict(_describe_fault(status, covers_file=covers_file, is_own_seal=holder in {"", signer}))


def _signing_time(signature: EmbeddedPdfSignature) -> datetime | None:
    """Return the timestamp's time, else the signer's self-reported time, else None."""
    token = next(extract_tst_data_iter(signature.signer_info, signed=False), None)
    if token is not None:
        signed_at = token["encap_content_info"]["content"].parsed["gen_time"].native
    else:
        signed_at = signature.self_reported_timestamp
    return signed_at.astimezone(UTC) if isinstance(signed_at, datetime) else None


def _validate_signature(
    signature: EmbeddedPdfSignature, roots: tuple[x509.Certificate, ...], at: datetime
) -> PdfSignatureStatus:
    context = ValidationContext(trust_roots=[to_asn1(root) for root in roots], allow_fetching=False, moment=at)
    return _run_in_thread(
        lambda: validate_pdf_signature(signature, context, key_usage_settings=_KEY_USAGE, skip_diff=True)
    )


def _run_in_thread[R](function: Callable[[], R]) -> R:
    """Run in a separate thread: pyHanko starts an event loop, and a thread can have only one."""
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(function).result()


def _describe_fault(status: PdfSignatureStatus, *, covers_file: bool, is_own_seal: bool) -> str:
    """Return the most serious problem as a Swedish message, or ""."""
    if not status.intact:
        return "Filen har ändrats efter att den förseglades."
    if not status.valid:
        return "Sigillet är inte äkta."
    if not covers_file:
        return "Något har lagts till i filen efter att den förseglades."
    if not status.trusted or not is_own_seal:
        return "Sigillet är gjort av någon annan än förbundet, eller gällde inte då."
    if not status.bottom_line:
        return "Sigillets tidsstämpel kommer från en okänd utfärdare."
    return ""
