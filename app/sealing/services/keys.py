"""The key that seals, the roots that seals are checked against, and an authority of our own."""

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

from app.kernel import clock, storage
from app.kernel.errors import DomainError
from app.kernel.settings import settings

_CURVE = ec.SECP256R1()
_VALID = timedelta(days=2 * 365)
# The authority is older than any clock that a test or a demonstration stops at.
_SINCE, _UNTIL = datetime(2000, 1, 1, tzinfo=UTC), datetime(2080, 1, 1, tzinfo=UTC)
_MOST_NAME = 64  # letters of an organisation's or a common name (X.520)
_AUTHORITY = "authority.pem"
_SEAL = "seal.pem"
_Pair = tuple[ec.EllipticCurvePrivateKey, x509.Certificate]


@dataclass(frozen=True, slots=True)
class SealKey:
    """What seals: the private key, its certificate and those that vouch for it."""

    key: PrivateKeyTypes
    certificate: x509.Certificate
    others: tuple[x509.Certificate, ...]

    @property
    def holder(self) -> str:
        """Return whose seal it is: the organisation, or the name when there is none."""
        return holder_of(self.certificate)

    @property
    def expires_at(self) -> datetime:
        """Return when the certificate stops being valid (UTC)."""
        return self.certificate.not_valid_after_utc


def existing(folder: Path) -> x509.Certificate | None:
    """Return the authority that has been made, if one has."""
    file = folder / _AUTHORITY
    return _load(file)[1] if file.exists() else None


def seal_of(folder: Path, name: str, now: datetime, ahead: timedelta) -> SealKey:
    """Return the seal; makes the authority, and a new seal when the last one is not valid.

    A new one is made ``ahead`` of the last day of the old one. Two processes may do it at once.
    """
    storage.make_directory(folder)
    authority_key, authority = _kept(folder / _AUTHORITY, lambda: _new_authority(name))
    file = folder / _SEAL

    def issue() -> _Pair:
        return _new_seal(name, authority_key, authority, now)

    key, certificate = _kept(file, issue)
    if not certificate.not_valid_before_utc <= now < certificate.not_valid_after_utc - ahead:
        key, certificate = issue()
        _write(file, key, certificate).replace(file)
        storage.flush_names(folder)
    return SealKey(key, certificate, (authority,))


def _kept(file: Path, make: Callable[[], _Pair]) -> _Pair:
    """Return what the file holds; the first process that makes it decides for all."""
    if not file.exists():
        made = _write(file, *make())
        try:
            os.link(made, file)
        except FileExistsError:
            pass
        finally:
            made.unlink()
        storage.flush_names(file.parent)
    return _load(file)


def _write(file: Path, key: ec.EllipticCurvePrivateKey, certificate: x509.Certificate) -> Path:
    """Write a key and its certificate to a new file beside, readable by the owner only."""
    handle, name = tempfile.mkstemp(dir=file.parent)
    with os.fdopen(handle, "wb") as kept:
        kept.write(
            key.private_bytes(
                serialization.Encoding.PEM,
                serialization.PrivateFormat.PKCS8,
                serialization.NoEncryption(),
            )
        )
        kept.write(certificate.public_bytes(serialization.Encoding.PEM))
        kept.flush()
        os.fsync(kept.fileno())
    return Path(name)


def _load(file: Path) -> _Pair:
    content = file.read_bytes()
    key = serialization.load_pem_private_key(content, None)
    if not isinstance(key, ec.EllipticCurvePrivateKey):
        raise TypeError(f"{file.name} holds another kind of key")
    return key, x509.load_pem_x509_certificate(content)


def _named(organisation: str, common: str) -> x509.Name:
    return x509.Name(
        [
            x509.NameAttribute(NameOID.COUNTRY_NAME, "SE"),
            x509.NameAttribute(NameOID.ORGANIZATION_NAME, _cut(organisation)),
            x509.NameAttribute(NameOID.COMMON_NAME, _cut(common)),
        ]
    )


def _cut(name: str) -> str:
    return name.encode()[:_MOST_NAME].decode(errors="ignore")  # the limit counts bytes


def _new_authority(name: str) -> _Pair:
    key = ec.generate_private_key(_CURVE)
    subject = _named(name, f"Egen utfärdare för {name}")
    certificate = (
        _begun(subject, subject, key, _SINCE, _UNTIL)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_usage(authority=True), critical=True)
        .sign(key, hashes.SHA256())
    )
    return key, certificate


def _new_seal(
    name: str, authority_key: ec.EllipticCurvePrivateKey, authority: x509.Certificate, now: datetime
) -> _Pair:
    key = ec.generate_private_key(_CURVE)
    issuer = x509.AuthorityKeyIdentifier.from_issuer_public_key(authority_key.public_key())
    begins = now - timedelta(days=1)  # clocks of those who check may be a little slow
    certificate = (
        _begun(_named(name, f"{name}, sigill"), authority.subject, key, begins, begins + _VALID)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_usage(authority=False), critical=True)
        .add_extension(issuer, critical=False)
        .sign(authority_key, hashes.SHA256())
    )
    return key, certificate


def _begun(
    subject: x509.Name,
    issuer: x509.Name,
    key: ec.EllipticCurvePrivateKey,
    since: datetime,
    until: datetime,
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


def _usage(*, authority: bool) -> x509.KeyUsage:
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


RENEWED_BEFORE = timedelta(days=60)


def holder_of(certificate: x509.Certificate) -> str:
    """Return the organisation that a certificate names, else its common name."""
    for kind in (NameOID.ORGANIZATION_NAME, NameOID.COMMON_NAME):
        found = certificate.subject.get_attributes_for_oid(kind)
        if found:
            return str(found[0].value)
    return ""


def seal_key(name: str) -> SealKey:
    """Return the configured key, or one made here for the association called ``name``.

    Raises:
        DomainError: ``sealing.no_key`` in production without a key, ``sealing.key_unreadable``
            when the file or its password is wrong, ``sealing.key_expired`` outside its validity.
    """
    file = settings().seal.key_file
    found = read(file) if file else _made_here(name)
    if not found.certificate.not_valid_before_utc <= clock.now() < found.expires_at:
        raise DomainError("sealing.key_expired")
    return found


def expires_on() -> datetime | None:
    """Return when the configured certificate stops being valid; None for one made here."""
    file = settings().seal.key_file
    return read(file).expires_at if file else None


def trusted() -> tuple[x509.Certificate, ...]:
    """Return the certificates that a seal of the association leads back to.

    They are those of the trust file, else the last of the key file's chain, else the authority
    made here, if it has been made.
    """
    found = settings().seal
    if found.trust_file:
        return tuple(x509.load_pem_x509_certificates(found.trust_file.read_bytes()))
    if found.key_file:
        return (_root_of(read(found.key_file)),)
    authority = existing(_folder())
    return (authority,) if authority else ()


def known_holder() -> str:
    """Return whose seals are the association's own; empty when all that is trusted is."""
    file = settings().seal.key_file
    return read(file).holder if file else ""


def _made_here(name: str) -> SealKey:
    found = settings()
    if found.production and not found.seal.self_made:
        raise DomainError("sealing.no_key")
    return seal_of(_folder(), name, clock.now(), RENEWED_BEFORE)


def _folder() -> Path:
    return settings().storage_dir.parent / "seal"


def read(file: Path) -> SealKey:
    """Return the key of a file; read again only when the file has changed."""
    try:
        return _parsed(file, file.stat().st_mtime_ns, settings().seal.password)
    except (OSError, ValueError, TypeError) as error:
        raise DomainError("sealing.key_unreadable") from error


@lru_cache(maxsize=1)
def _parsed(file: Path, _changed: int, password: str) -> SealKey:
    content = file.read_bytes()
    parse = _from_pem if b"-----BEGIN" in content else _from_p12
    return parse(content, password.encode() or None)


def _from_pem(content: bytes, password: bytes | None) -> SealKey:
    key = serialization.load_pem_private_key(content, password)
    return _sorted_out(key, x509.load_pem_x509_certificates(content))


def _from_p12(content: bytes, password: bytes | None) -> SealKey:
    key, certificate, others = pkcs12.load_key_and_certificates(content, password)
    if key is None or certificate is None:
        raise ValueError("the file holds no key with a certificate")
    return SealKey(key, certificate, tuple(others))


def _sorted_out(key: PrivateKeyTypes, certificates: list[x509.Certificate]) -> SealKey:
    """Tell the key's own certificate from the others; raises ValueError when it is not there."""
    own = [found for found in certificates if found.public_key() == key.public_key()]
    if not own:
        raise ValueError("no certificate belongs to the key")
    return SealKey(key, own[0], tuple(found for found in certificates if found != own[0]))


def _root_of(key: SealKey) -> x509.Certificate:
    """Follow the issuers as far as the file holds them."""
    found = key.certificate
    for _ in key.others:
        if found.issuer == found.subject:
            break
        found = next((other for other in key.others if other.subject == found.issuer), found)
    return found
