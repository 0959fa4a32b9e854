"""Clients and settings for the retired external signing services, which only complete existing requests (ADR 36)."""

import binascii
import hashlib
import json
import tomllib
from base64 import b64decode, b64encode
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import lru_cache
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import urlsplit

from app.config import Settings, SettingsError
from app.documents.files.domain import PDF
from app.kernel.core import clock, tls
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.meetings.signing import domain
from app.meetings.signing.domain import (
    Evidence,
    Order,
    SignatureCheck,
    SigningOptions,
    SigningState,
    Unreadable,
    VerifiedSignatures,
)

CMS = "application/pkcs7-signature"
_MAX_RESPONSE_AGE = timedelta(minutes=10)  # how old an answer may be, and how far clocks may differ
_ATTRIBUTES = ("name", "personIdentifier")


@dataclass(frozen=True, slots=True)
class RemoteSigningClient:
    """A service that signs a digest; it is called and answers by form, with no polling."""

    settings: domain.RemoteSettings

    def start(self, order: Order) -> domain.ServiceRedirect:
        """Return the form that the browser posts to the service, signed with our key.

        The digest is hexadecimal, the moment ISO 8601 in UTC.
        """
        [signer] = order.signers
        request = json.dumps(
            {
                "version": 1,
                "request": order.reference,
                "requester": self.settings.entity,
                "issuedAt": clock.now().isoformat(),
                "document": order.title,
                "digest": {"algorithm": "SHA-256", "value": order.sha256},
                "signer": {"name": signer.name},
                "attributes": list(_ATTRIBUTES),
                "returnAddress": order.return_to,
            },
            sort_keys=True,
        ).encode()
        from app.meetings.signing.services import cms  # noqa: PLC0415 -- large libraries, seldom used

        credentials = {"key": Path(self.settings.key), "certificate": Path(self.settings.certificate)}
        form = {
            "request": b64encode(request).decode(),
            "signature": b64encode(cms.sign_detached(request, **credentials)).decode(),
        }
        return domain.ServiceRedirect(self.settings.address, form)

    def callback(self, order: Order, answer: Mapping[str, Any]) -> VerifiedSignatures:
        """Verify what the service sent back (rule ATT).

        The service itself has answered this exact request, just now. The signature is over our
        bytes, by the expected signer, with a certificate that we trust and that is in force.

        Raises:
            DomainError: ``signing.…`` naming what is wrong.
        """
        from app.meetings.signing.services import cms  # noqa: PLC0415

        payload = self._verify_response(order, answer)
        if payload.get("status") != "signed":
            raise self._error("refused_there", message=str(payload.get("message") or "inget skäl angavs"))
        if payload.get("digest") != {"algorithm": "SHA-256", "value": order.sha256}:
            raise self._error("other_bytes")
        signature = self._decode_base64(payload.get("signature"))
        try:
            checked = cms.check_detached(order.content, signature, trust=Path(self.settings.trust), moment=clock.now())
        except Unreadable as error:
            raise self._error("unreadable") from error
        [signer] = order.signers
        domain.require_valid_signature(checked, expected_name=signer.name, service=self.settings.name)
        evidence = Evidence(f"underskrift-{order.reference[:8]}.p7s", CMS, signature)
        return VerifiedSignatures({signer.person_id: clock.today()}, "certificate", evidence)

    def _verify_response(self, order: Order, answer: Mapping[str, Any]) -> dict[str, Any]:
        """Return the response's payload if it is the service's, for this request, and fresh."""
        from app.meetings.signing.services import cms  # noqa: PLC0415

        content = self._decode_base64(answer.get("response"))
        signature = self._decode_base64(answer.get("signature"))
        trust = Path(self.settings.service)
        try:
            seal = cms.check_detached(content, signature, trust=trust, moment=clock.now())
            payload = json.loads(content)
            issued = datetime.fromisoformat(payload["issuedAt"])
            age = abs(clock.now() - issued)
        except (Unreadable, ValueError, TypeError, KeyError) as error:
            raise self._error("unreadable") from error
        if not (seal.whole and seal.valid and seal.trusted and seal.in_force):
            raise self._error("not_from_service")
        if payload.get("request") != order.reference:
            raise self._error("other_request")
        if age > _MAX_RESPONSE_AGE:
            raise self._error("too_old")
        return dict(payload)

    def _decode_base64(self, text: object) -> bytes:
        try:
            return b64decode(str(text or ""), validate=True)
        except (binascii.Error, ValueError) as error:
            raise self._error("unreadable") from error

    def _error(self, code: str, **details: str) -> DomainError:
        return DomainError(f"signing.{code}", service=self.settings.name, **details)


_TIMEOUT = 30  # seconds
_OK = range(200, 300)
_MAX_RESPONSE_BYTES = 100 * 1024 * 1024  # bytes of an answer
_STATES = {"waiting": SigningState.WAITING, "signed": SigningState.DONE}


class ServiceDown(DomainError):  # noqa: N818 -- an answer, like NotFound
    """The service is unreachable or failing; the call should be retried later."""


@dataclass(frozen=True, slots=True)
class UploadSigningClient:
    """A service that is sent the document through its HTTP API; every call can be repeated."""

    settings: domain.UploadSettings
    token: str

    def start(self, order: Order) -> dict[int, str]:
        """Send the document with the list of signers, and return the link of each.

        Raises:
            ServiceDown: try again later.
            DomainError: ``signing.service_refused``, ``signing.unreadable``.
        """
        body = {
            "title": order.title,
            "filename": order.filename,
            "sha256": order.sha256,
            "content": b64encode(order.content).decode(),
            "returnAddress": order.return_to,
            "signers": [
                {"id": str(signer.person_id), "name": signer.name, "email": signer.email} for signer in order.signers
            ],
        }
        payload = self._call_json("PUT", self._path(order), body)
        try:
            links = {int(signer["id"]): str(signer["link"]) for signer in payload["signers"]}
        except (KeyError, TypeError, ValueError) as error:
            raise self._error("unreadable") from error
        links_are_valid = all(urlsplit(link).scheme in {"https", "http"} for link in links.values())
        if links.keys() != {signer.person_id for signer in order.signers} or not links_are_valid:
            raise self._error("unreadable")
        return links

    def status(self, order: Order) -> SigningState:
        """Return whether the order is still waiting or has been signed.

        Raises:
            ServiceDown: try again later.
            DomainError: ``signing.refused_there`` when somebody declined or the time went out.
        """
        payload = self._call_json("GET", self._path(order))
        state = _STATES.get(str(payload.get("status")))
        if state is None:
            message = str(payload.get("message") or "inget skäl angavs")
            raise self._error("refused_there", message=message)
        return state

    def fetch(self, order: Order) -> VerifiedSignatures:
        """Fetch the signed PDF and verify it: our bytes, the right people, as many (rule ATT).

        Raises:
            ServiceDown: try again later.
            DomainError: ``signing.…`` naming what is wrong.
        """
        from app.meetings.signing.services import cms  # noqa: PLC0415 -- large libraries, seldom used

        content = self._call("GET", f"{self._path(order)}/signed")
        if hashlib.sha256(content[: len(order.content)]).hexdigest() != order.sha256:
            raise self._error("changed")
        try:
            checks = cms.check_pdf(content, trust=Path(self.settings.trust), moment=clock.now())
        except Unreadable as error:
            raise self._error("unreadable") from error
        if len(checks) != len(order.signers):
            raise self._error("wrong_number", found=str(len(checks)), wanted=str(len(order.signers)))
        days_by_person = dict(self._match_signature(signer, checks) for signer in order.signers)
        evidence = Evidence(_signed_filename(order.filename), PDF, content)
        return VerifiedSignatures(days_by_person, "certificate", evidence)

    def _match_signature(self, signer: domain.ToSign, checks: list[SignatureCheck]) -> tuple[int, date]:
        """Find and validate a signer's one signature, and return their id and its date."""
        matching = [check for check in checks if domain.matches_certified_name(signer.name, check.name)]
        if len(matching) != 1:
            raise self._error("missing_person", wanted=signer.name)
        [checked] = matching
        if not checked.whole:
            raise self._error("changed_after")
        domain.require_valid_signature(checked, expected_name=signer.name, service=self.settings.name)
        return signer.person_id, _signature_day(checked)

    def _path(self, order: Order) -> str:
        return f"/documents/{order.reference}"

    def _call_json(self, method: str, path: str, body: object = None) -> dict[str, Any]:
        try:
            payload = json.loads(self._call(method, path, body))
        except ValueError as error:
            raise self._error("unreadable") from error
        if not isinstance(payload, dict):
            raise self._error("unreadable")
        return payload

    def _call(self, method: str, path: str, body: object = None) -> bytes:
        """Call the service and return the response body; raise unless the status is 2xx.

        No answer, 5xx and 429 raise ServiceDown, to be retried; other statuses raise DomainError.
        """
        parts = urlsplit(self.settings.address)
        request_body = None if body is None else json.dumps(body).encode()
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        connection = self._connection(parts.scheme, parts.netloc)
        try:
            connection.request(method, parts.path.rstrip("/") + path, body=request_body, headers=headers)
            response = connection.getresponse()
            content, status = response.read(_MAX_RESPONSE_BYTES), response.status
        except (OSError, HTTPException) as error:
            raise ServiceDown("signing.service_down", service=self.settings.name) from error
        finally:
            connection.close()
        if status in _OK:
            return content
        if status >= 500 or status == 429:  # noqa: PLR2004 -- not well, or too often
            raise ServiceDown("signing.service_down", service=self.settings.name)
        raise self._error("service_refused", message=f"svarskod {status}")

    def _connection(self, scheme: str, netloc: str) -> HTTPConnection:
        if scheme == "http":
            return HTTPConnection(netloc, timeout=_TIMEOUT)
        context = tls.create_client_context(self.settings.ca)
        return HTTPSConnection(netloc, timeout=_TIMEOUT, context=context)

    def _error(self, code: str, **details: str) -> DomainError:
        return DomainError(f"signing.{code}", service=self.settings.name, **details)


def _signature_day(checked: SignatureCheck) -> date:
    """Return the date that the signature states, but never a future one."""
    reported_day = clock.local_date(checked.at) if checked.at else clock.today()
    return min(reported_day, clock.today())


def _signed_filename(filename: str) -> str:
    return f"{filename.removesuffix('.pdf')}-undertecknat.pdf"


_FILE_SETTINGS = ("trust", "service", "key", "certificate", "ca")


@dataclass(frozen=True, slots=True)
class SigningConfig:
    """The signing methods on offer, and our secret token for the upload service."""

    offered: SigningOptions
    token: str = ""


def get_signing_config() -> SigningConfig:
    """Return the running installation's signing configuration."""
    return load_signing_config(settings())


def load_signing_config(app_settings: Settings) -> SigningConfig:
    """Load the signing configuration from the settings; raises SettingsError if it is wrong."""
    return SigningConfig(_load_options_file(app_settings.signing_file), app_settings.signing_token)


@lru_cache(maxsize=256)
def _load_options_file(path: Path | None) -> SigningOptions:
    """Load and cache the signing options from a TOML file; the defaults without a path."""
    if path is None:
        return SigningOptions()
    try:
        options = domain.parse_signing_options(tomllib.loads(path.read_text("utf-8")))
    except (OSError, ValueError) as error:
        raise SettingsError(f"KLUBBA_SIGNING={path}: filen går inte att läsa som TOML ({error}). Rätta den.") from error
    if options.faults:
        raise SettingsError(f"KLUBBA_SIGNING={path}: {' '.join(options.faults)}")
    return replace(
        options,
        remote=options.remote and _resolve_file_paths(options.remote, path.parent),
        upload=options.upload and _resolve_file_paths(options.upload, path.parent),
    )


S = TypeVar("S", domain.RemoteSettings, domain.UploadSettings)


def _resolve_file_paths(section: S, folder: Path) -> S:
    """Resolve a section's file paths against the settings' folder; refuse missing files."""
    names = {name: getattr(section, name, "") for name in _FILE_SETTINGS}
    paths = {name: folder / file for name, file in names.items() if file}
    missing = [str(path) for path in paths.values() if not path.is_file()]
    if missing:
        raise SettingsError(f"KLUBBA_SIGNING anger filer som inte finns: {', '.join(missing)}. Rätta sökvägarna.")
    return replace(section, **{name: str(path) for name, path in paths.items()})
