"""The seal key, the trust roots for verification, and a self-issued certificate authority."""

import os
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import lru_cache
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.types import PrivateKeyTypes
from cryptography.hazmat.primitives.serialization import pkcs12
from cryptography.x509.oid import NameOID

from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import storage

_CURVE = ec.SECP256R1()
_SEAL_VALIDITY = timedelta(days=2 * 365)
# The CA must be valid at any time that a test or the demo freezes the clock at.
_CA_VALID_FROM, _CA_VALID_UNTIL = datetime(2000, 1, 1, tzinfo=UTC), datetime(2080, 1, 1, tzinfo=UTC)
_MAX_NAME_BYTES = 64  # for an organisation name or common name (X.520)
_CA_FILENAME = "authority.pem"
_SEAL_FILENAME = "seal.pem"
_AUTHORITY_NOTE = "seal-authority.crt"  # only the certificate: no key leaves the nodes
_KeyPair = tuple[ec.EllipticCurvePrivateKey, x509.Certificate]


@dataclass(frozen=True, slots=True)
class SealKey:
    """A private key, its certificate and the rest of the chain (``others``)."""

    key: PrivateKeyTypes
    certificate: x509.Certificate
    others: tuple[x509.Certificate, ...]

    @property
    def holder(self) -> str:
        """The certificate's organisation, or its common name if it has none."""
        return get_holder(self.certificate)

    @property
    def expires_at(self) -> datetime:
        """When the certificate expires, in UTC."""
        return self.certificate.not_valid_after_utc


def load_ca_certificate(folder: Path) -> x509.Certificate | None:
    """Return the self-issued CA's certificate, or None if it has not been created."""
    file = folder / _CA_FILENAME
    return _load_key_pair(file)[1] if file.exists() else None


def ensure_self_issued_key(folder: Path, name: str, now: datetime, ahead: timedelta) -> SealKey:
    """Return the self-issued seal key, creating the CA and issuing a certificate as needed.

    The certificate is renewed ``ahead`` of its expiry. Safe to call from two processes at once.
    """
    storage.make_directory(folder)
    authority_key, authority = _load_or_create(folder / _CA_FILENAME, lambda: _new_authority(name))
    file = folder / _SEAL_FILENAME

    def issue() -> _KeyPair:
        return _new_seal(name, authority_key, authority, now)

    key, certificate = _load_or_create(file, issue)
    if not certificate.not_valid_before_utc <= now < certificate.not_valid_after_utc - ahead:
        key, certificate = issue()
        _write_temp_file(file, key, certificate).replace(file)
        storage.fsync_directory(folder)
    return SealKey(key, certificate, (authority,))


def _load_or_create(file: Path, create: Callable[[], _KeyPair]) -> _KeyPair:
    """Load the key pair, creating the file if it is missing. In a race the first process wins."""
    if not file.exists():
        temp_file = _write_temp_file(file, *create())
        try:
            os.link(temp_file, file)
        except FileExistsError:
            pass
        finally:
            temp_file.unlink()
        storage.fsync_directory(file.parent)
    return _load_key_pair(file)


def _write_temp_file(file: Path, key: ec.EllipticCurvePrivateKey, certificate: x509.Certificate) -> Path:
    """Write a key and certificate to an owner-only temporary file next to ``file``."""
    handle, name = tempfile.mkstemp(dir=file.parent)
    with os.fdopen(handle, "wb") as stream:
        stream.write(
            key.private_bytes(
                serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
            )
        )
        stream.write(certificate.public_bytes(serialization.Encoding.PEM))
        stream.flush()
        os.fsync(stream.fileno())
    return Path(name)


def _load_key_pair(file: Path) -> _KeyPair:
    content = file.read_bytes()
    key = serialization.load_pem_private_key(content, None)
    if not isinstance(key, ec.EllipticCurvePrivateKey):
        raise TypeError(f"{file.name} holds another kind of key")
    return key, x509.load_pem_x509_certificate(content)


def _x509_name(organisation: str, common_name: str) -> x509.Name:
    return x509.Name(
        [
            x509.NameAttribute(NameOID.COUNTRY_NAME, "SE"),
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, _truncate(organisation)),
            x509.NameAttribute(NameOID.COMMON_NAME, _truncate(common_name)),
        ]
    )


def _truncate(name: str) -> str:
    return name.encode()[:_MAX_NAME_BYTES].decode(errors="ignore")  # the limit counts bytes


def _new_authority(name: str) -> _KeyPair:
    key = ec.generate_private_key(_CURVE)
    subject = _x509_name(name, f"Egen utfärdare för {name}")
    certificate = (
        _certificate_builder(subject, subject, key, _CA_VALID_FROM, _CA_VALID_UNTIL)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_key_usage(authority=True), critical=True)
        .sign(key, hashes.SHA256())
    )
    return key, certificate


def _new_seal(
    name: str, authority_key: ec.EllipticCurvePrivateKey, authority: x509.Certificate, now: datetime
) -> _KeyPair:
    key = ec.generate_private_key(_CURVE)
    issuer = x509.AuthorityKeyIdentifier.from_issuer_public_key(authority_key.public_key())
    valid_from = now - timedelta(days=1)  # clocks of those who check may be a little slow
    certificate = (
        _certificate_builder(
            _x509_name(name, f"{name}, sigill"), authority.subject, key, valid_from, valid_from + _SEAL_VALIDITY
        )
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_key_usage(authority=False), critical=True)
        .add_extension(issuer, critical=False)
        .sign(authority_key, hashes.SHA256())
    )
    return key, certificate


def _certificate_builder(
    subject: x509.Name, issuer: x509.Name, key: ec.EllipticCurvePrivateKey, since: datetime, until: datetime
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(since)
        .not_valid_after(until)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
    )


def _key_usage(*, authority: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=not authority,
        content_commitment=not authority,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        key_cert_sign=authority,
        crl_sign=authority,
        encipher_only=False,
        decipher_only=False,
    )


RENEWAL_MARGIN = timedelta(days=60)


def get_holder(certificate: x509.Certificate) -> str:
    """Return the certificate's organisation, else its common name, else ""."""
    for oid in (NameOID.ORGANIZATION_NAME, NameOID.COMMON_NAME):
        attributes = certificate.subject.get_attributes_for_oid(oid)
        if attributes:
            return str(attributes[0].value)
    return ""


def get_seal_key(name: str) -> SealKey:
    """Return the configured key, or else a self-issued one, creating or renewing it.

    ``name`` is the association's name, for a self-issued certificate.

    Raises:
        DomainError: ``sealing.no_key`` in production without a key, ``sealing.key_unreadable``
            if the file or its password is wrong, ``sealing.key_expired`` outside its validity.
    """
    file = settings().seal.key_file
    key = load_key_file(file) if file else _self_issued_key(name)
    if not key.certificate.not_valid_before_utc <= clock.now() < key.expires_at:
        raise DomainError("sealing.key_expired")
    return key


def get_trust_roots() -> tuple[x509.Certificate, ...]:
    """Return the root certificates that the association's seals must chain to.

    These are the trust file's certificates, else the top of the key file's chain, else the
    self-issued CA if it exists.
    """
    config = settings().seal
    if config.trust_file:
        return tuple(x509.load_pem_x509_certificates(config.trust_file.read_bytes()))
    if config.key_file:
        return (_find_root(load_key_file(config.key_file)),)
    authority = load_ca_certificate(_key_dir())
    return (authority,) if authority else ()


def get_expected_holder() -> str:
    """Return the signer name that seals must have; "" if any trusted signer is accepted."""
    file = settings().seal.key_file
    return load_key_file(file).holder if file else ""


def _self_issued_key(name: str) -> SealKey:
    """Load or create the self-issued key if allowed, and share its CA through the bucket."""
    config = settings()
    if config.production and not config.seal.self_made:
        raise DomainError("sealing.no_key")
    if has_other_authority():
        raise DomainError("sealing.other_authority")
    key = ensure_self_issued_key(_key_dir(), name, clock.now(), RENEWAL_MARGIN)
    if config.s3 and _read_shared_authority() is None:
        certificate = key.others[0].public_bytes(serialization.Encoding.PEM)
        storage.get_storage().write_note(_AUTHORITY_NOTE, certificate)
    return key


def has_other_authority() -> bool:
    """Return whether the S3 bucket names a self-issued CA that this node does not have.

    It would otherwise make one of its own, and the nodes would reject each other's seals.
    """
    shared = _read_shared_authority() if settings().s3 else None
    return shared is not None and shared != load_ca_certificate(_key_dir())


def _read_shared_authority() -> x509.Certificate | None:
    try:
        return x509.load_pem_x509_certificate(storage.get_storage().read_note(_AUTHORITY_NOTE))
    except FileNotFoundError:
        return None


def _key_dir() -> Path:
    return settings().storage_dir.parent / "seal"


def load_key_file(file: Path) -> SealKey:
    """Load a PEM or PKCS #12 key file, cached until the file changes."""
    try:
        return _parse_key_file(file, file.stat().st_mtime_ns, settings().seal.password)
    except (OSError, ValueError, TypeError) as error:
        raise DomainError("sealing.key_unreadable") from error


@lru_cache(maxsize=256)
def _parse_key_file(file: Path, _mtime_ns: int, password: str) -> SealKey:
    content = file.read_bytes()
    parse = _from_pem if b"-----BEGIN" in content else _from_p12
    return parse(content, password.encode() or None)


def _from_pem(content: bytes, password: bytes | None) -> SealKey:
    key = serialization.load_pem_private_key(content, password)
    certificates = x509.load_pem_x509_certificates(content)
    own = next((cert for cert in certificates if cert.public_key() == key.public_key()), None)
    if own is None:
        raise ValueError("no certificate belongs to the key")
    return SealKey(key, own, tuple(cert for cert in certificates if cert != own))


def _from_p12(content: bytes, password: bytes | None) -> SealKey:
    key, certificate, others = pkcs12.load_key_and_certificates(content, password)
    if key is None or certificate is None:
        raise ValueError("the file holds no key with a certificate")
    return SealKey(key, certificate, tuple(others))


def _find_root(key: SealKey) -> x509.Certificate:
    """Follow the issuer chain as far as the key file has it."""
    current = key.certificate
    for _ in key.others:
        if current.issuer == current.subject:
            break
        current = next((other for other in key.others if other.subject == current.issuer), current)
    return current
