"""Scans of paper signatures, and clients and settings for external signing services."""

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
from app.documents.files import services as files
from app.documents.files.domain import JPEG, PDF, PNG
from app.kernel.core import clock, tls
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.meetings.signing import domain
from app.meetings.signing.domain import (
    Checked,
    Evidence,
    Offered,
    Order,
    Proven,
    SigningState,
    Unreadable,
)

SCANS = frozenset({PDF, JPEG, PNG})


def check_scan(filename: str, content: bytes) -> str:
    """Return the media type of a scan; raises DomainError on ``file`` for other files."""
    media_type = files.validate_upload(filename, content)
    if media_type not in SCANS:
        raise DomainError("attest.scan_kind", field="file")
    return media_type


CMS = "application/pkcs7-signature"
_LATEST = timedelta(minutes=10)  # how old an answer may be, and how far clocks may differ
_ATTRIBUTES = ("name", "personIdentifier")


@dataclass(frozen=True, slots=True)
class Remote:
    """A service that signs a digest; it is called and answers by form, with no polling."""

    settings: domain.RemoteSettings

    def start(self, order: Order) -> domain.Begun:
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

        own = {"key": Path(self.settings.key), "certificate": Path(self.settings.certificate)}
        form = {
            "request": b64encode(request).decode(),
            "signature": b64encode(cms.sign_detached(request, **own)).decode(),
        }
        return domain.Begun(self.settings.address, form)

    def callback(self, order: Order, answer: Mapping[str, Any]) -> Proven:
        """Verify what the service sent back (rule ATT).

        The service itself has answered this exact request, just now. The signature is over our
        bytes, by the expected signer, with a certificate that we trust and that is in force.

        Raises:
            DomainError: ``signing.…`` naming what is wrong.
        """
        from app.meetings.signing.services import cms  # noqa: PLC0415

        told = self._checked_answer(order, answer)
        if told.get("status") != "signed":
            raise self._no("refused_there", message=str(told.get("message") or "inget skäl angavs"))
        if told.get("digest") != {"algorithm": "SHA-256", "value": order.sha256}:
            raise self._no("other_bytes")
        signature = self._decoded(told.get("signature"))
        try:
            checked = cms.check_detached(
                order.content, signature, trust=Path(self.settings.trust), moment=clock.now()
            )
        except Unreadable as error:
            raise self._no("unreadable") from error
        [signer] = order.signers
        domain.refuse_faulty(checked, wanted=signer.name, service=self.settings.name)
        evidence = Evidence(f"underskrift-{order.reference[:8]}.p7s", CMS, signature)
        return Proven({signer.person_id: clock.today()}, "certificate", evidence)

    def _checked_answer(self, order: Order, answer: Mapping[str, Any]) -> dict[str, Any]:
        """Return the response's payload if it is the service's, for this request, and fresh."""
        from app.meetings.signing.services import cms  # noqa: PLC0415

        content = self._decoded(answer.get("response"))
        signature = self._decoded(answer.get("signature"))
        trust = Path(self.settings.service)
        try:
            seal = cms.check_detached(content, signature, trust=trust, moment=clock.now())
            told = json.loads(content)
            issued = datetime.fromisoformat(told["issuedAt"])
            age = abs(clock.now() - issued)
        except (Unreadable, ValueError, TypeError, KeyError) as error:
            raise self._no("unreadable") from error
        if not (seal.whole and seal.valid and seal.trusted and seal.in_force):
            raise self._no("not_from_service")
        if told.get("request") != order.reference:
            raise self._no("other_request")
        if age > _LATEST:
            raise self._no("too_old")
        return dict(told)

    def _decoded(self, text: object) -> bytes:
        try:
            return b64decode(str(text or ""), validate=True)
        except (binascii.Error, ValueError) as error:
            raise self._no("unreadable") from error

    def _no(self, code: str, **details: str) -> DomainError:
        return DomainError(f"signing.{code}", service=self.settings.name, **details)


_TIMEOUT = 30  # seconds
_OK = range(200, 300)
_MOST = 100 * 1024 * 1024  # bytes of an answer
_STATES = {"waiting": SigningState.WAITING, "signed": SigningState.DONE}


class ServiceDown(DomainError):  # noqa: N818 -- an answer, like NotFound
    """The service is unreachable or failing; the call should be retried later."""


@dataclass(frozen=True, slots=True)
class Upload:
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
                {"id": str(one.person_id), "name": one.name, "email": one.email}
                for one in order.signers
            ],
        }
        told = self._json("PUT", self._path(order), body)
        try:
            links = {int(one["id"]): str(one["link"]) for one in told["signers"]}
        except (KeyError, TypeError, ValueError) as error:
            raise self._no("unreadable") from error
        good = all(urlsplit(link).scheme in {"https", "http"} for link in links.values())
        if links.keys() != {one.person_id for one in order.signers} or not good:
            raise self._no("unreadable")
        return links

    def status(self, order: Order) -> SigningState:
        """Return whether the order is still waiting or has been signed.

        Raises:
            ServiceDown: try again later.
            DomainError: ``signing.refused_there`` when somebody declined or the time went out.
        """
        told = self._json("GET", self._path(order))
        state = _STATES.get(str(told.get("status")))
        if state is None:
            message = str(told.get("message") or "inget skäl angavs")
            raise self._no("refused_there", message=message)
        return state

    def fetch(self, order: Order) -> Proven:
        """Fetch the signed PDF and verify it: our bytes, the right people, as many (rule ATT).

        Raises:
            ServiceDown: try again later.
            DomainError: ``signing.…`` naming what is wrong.
        """
        from app.meetings.signing.services import cms  # noqa: PLC0415 -- large libraries, seldom used

        content = self._call("GET", f"{self._path(order)}/signed")
        if hashlib.sha256(content[: len(order.content)]).hexdigest() != order.sha256:
            raise self._no("changed")
        try:
            found = cms.check_pdf(content, trust=Path(self.settings.trust), moment=clock.now())
        except Unreadable as error:
            raise self._no("unreadable") from error
        if len(found) != len(order.signers):
            raise self._no("wrong_number", found=str(len(found)), wanted=str(len(order.signers)))
        days = dict(self._matched(one, found) for one in order.signers)
        evidence = Evidence(_signed_name(order.filename), PDF, content)
        return Proven(days, "certificate", evidence)

    def _matched(self, wanted: domain.ToSign, found: list[Checked]) -> tuple[int, date]:
        """Find and validate a signer's one signature, and return their id and its date."""
        own = [one for one in found if domain.matches_certified_name(wanted.name, one.name)]
        if len(own) != 1:
            raise self._no("missing_person", wanted=wanted.name)
        [checked] = own
        if not checked.whole:
            raise self._no("changed_after")
        domain.refuse_faulty(checked, wanted=wanted.name, service=self.settings.name)
        return wanted.person_id, _day(checked)

    def _path(self, order: Order) -> str:
        return f"/documents/{order.reference}"

    def _json(self, method: str, path: str, body: object = None) -> dict[str, Any]:
        try:
            told = json.loads(self._call(method, path, body))
        except ValueError as error:
            raise self._no("unreadable") from error
        if not isinstance(told, dict):
            raise self._no("unreadable")
        return told

    def _call(self, method: str, path: str, body: object = None) -> bytes:
        parts = urlsplit(self.settings.address)
        sent = None if body is None else json.dumps(body).encode()
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        connection = self._connection(parts.scheme, parts.netloc)
        try:
            connection.request(method, parts.path.rstrip("/") + path, body=sent, headers=headers)
            answer = connection.getresponse()
            content, status = answer.read(_MOST), answer.status
        except (OSError, HTTPException) as error:
            raise ServiceDown("signing.service_down", service=self.settings.name) from error
        finally:
            connection.close()
        if status in _OK:
            return content
        if status >= 500 or status == 429:  # noqa: PLR2004 -- not well, or too often
            raise ServiceDown("signing.service_down", service=self.settings.name)
        raise self._no("service_refused", message=f"svarskod {status}")

    def _connection(self, scheme: str, place: str) -> HTTPConnection:
        if scheme == "http":
            return HTTPConnection(place, timeout=_TIMEOUT)
        context = tls.create_client_context(self.settings.ca)
        return HTTPSConnection(place, timeout=_TIMEOUT, context=context)

    def _no(self, code: str, **details: str) -> DomainError:
        return DomainError(f"signing.{code}", service=self.settings.name, **details)


def _day(checked: Checked) -> date:
    """Return the date that the signature states, but never a future one."""
    told = clock.local_date(checked.at) if checked.at else clock.today()
    return min(told, clock.today())


def _signed_name(filename: str) -> str:
    return f"{filename.removesuffix('.pdf')}-undertecknat.pdf"


_FILES = ("trust", "service", "key", "certificate", "ca")


@dataclass(frozen=True, slots=True)
class Configured:
    """The signing methods on offer, and our secret token for the upload service."""

    offered: Offered
    token: str = ""


def configured() -> Configured:
    """Return the running installation's signing configuration."""
    return read(settings())


def read(found: Settings) -> Configured:
    """Load the signing configuration from the settings; raises SettingsError if it is wrong."""
    return Configured(_from_file(found.signing_file), found.signing_token)


@lru_cache(maxsize=256)
def _from_file(path: Path | None) -> Offered:
    if path is None:
        return Offered()
    try:
        offered = domain.offered_from(tomllib.loads(path.read_text("utf-8")))
    except (OSError, ValueError) as error:
        raise SettingsError(
            f"KLUBBA_SIGNING={path}: filen går inte att läsa som TOML ({error}). Rätta den."
        ) from error
    if offered.faults:
        raise SettingsError(f"KLUBBA_SIGNING={path}: {' '.join(offered.faults)}")
    return replace(
        offered,
        remote=offered.remote and _with_files(offered.remote, path.parent),
        upload=offered.upload and _with_files(offered.upload, path.parent),
    )


S = TypeVar("S", domain.RemoteSettings, domain.UploadSettings)


def _with_files(section: S, folder: Path) -> S:
    """Resolve a section's file paths against the settings' folder; refuse missing files."""
    names = {name: getattr(section, name, "") for name in _FILES}
    paths = {name: folder / file for name, file in names.items() if file}
    missing = [str(path) for path in paths.values() if not path.is_file()]
    if missing:
        raise SettingsError(
            f"KLUBBA_SIGNING anger filer som inte finns: {', '.join(missing)}. Rätta sökvägarna."
        )
    return replace(section, **{name: str(path) for name, path in paths.items()})
