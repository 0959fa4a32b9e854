"""The OpenID Connect client, and the only module that imports Authlib, joserfc and requests.

Import it only when there is a provider. Call it outside any transaction: it waits for the network.
"""

import base64
import json
import logging
import threading
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future
from dataclasses import dataclass
from datetime import datetime, timedelta
from http import HTTPStatus
from typing import Any

import requests
from authlib.common.errors import AuthlibBaseError
from authlib.common.urls import add_params_to_uri
from authlib.integrations.requests_client import OAuth2Session
from authlib.oauth2.rfc7523 import PrivateKeyJWT
from authlib.oauth2.rfc7636 import create_s256_code_challenge
from authlib.oidc.core import CodeIDToken
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import load_pem_private_key
from joserfc import jwk, jws, jwt
from joserfc.errors import InvalidKeyIdError, JoseError

from app.association.accounts.domain.external_identities import CLOCK_SKEW
from app.association.accounts.domain.providers import Provider, is_secure_url
from app.kernel.core import clock
from app.kernel.core.errors import DomainError

log = logging.getLogger(__name__)

TIME_LIMIT = 4.0  # seconds for one call; the two of a health check fit in its ten
_CACHE_LIFE = timedelta(hours=1)  # so long may a key that the provider has withdrawn be believed
_RETRY_AFTER = timedelta(minutes=1)
_REQUEST_SECONDS = 300
_MIN_RSA_BITS = 2048
_ALGORITHMS = ("RS256", "PS256", "ES256")
_ENDPOINTS = ("authorization_endpoint", "token_endpoint", "jwks_uri")
_SWEDISH = "https://id.oidc.se/"
_NAME_SCOPE = f"{_SWEDISH}scope/naturalPersonInfo"
_SIGN_SCOPE, _APPROVAL_SCOPE = f"{_SWEDISH}scope/sign", f"{_SWEDISH}scope/signApproval"
_MALFORMED = (JoseError, ValueError, TypeError, KeyError)


class UnavailableError(DomainError):
    """The provider is unreachable or misbehaves. ``cause`` is for the operator."""

    def __init__(self, provider: Provider, cause: str) -> None:
        super().__init__("outside.unavailable", provider=provider.name)
        self.cause = cause


@dataclass(frozen=True, slots=True)
class VerifiedToken:
    text: str
    key: dict[str, Any]  # the provider's public key, as a JWK
    claims: Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class _Discovery:
    metadata: Mapping[str, Any]
    keys: jwk.KeySet
    fetched_at: datetime


def load_private_key(pem: bytes) -> jwk.RSAKey | jwk.ECKey | None:
    """Return the key with its algorithm and id; None unless it is RSA of 2048 bits up, or P-256."""
    try:
        raw = load_pem_private_key(pem, None)
    except ValueError, TypeError, UnsupportedAlgorithm:
        return None
    key: jwk.RSAKey | jwk.ECKey
    if isinstance(raw, rsa.RSAPrivateKey) and raw.key_size >= _MIN_RSA_BITS:
        key = jwk.RSAKey.import_key(raw, {"alg": "RS256", "use": "sig"})
    elif isinstance(raw, ec.EllipticCurvePrivateKey) and isinstance(raw.curve, ec.SECP256R1):
        key = jwk.ECKey.import_key(raw, {"alg": "ES256", "use": "sig"})
    else:
        return None
    key.ensure_kid()
    return key


def verify_token(provider: Provider, text: str, key: dict[str, Any], at: datetime) -> VerifiedToken:
    """Check signature, issuer, audience and lifetime as of a moment, without network."""
    registry = jws.JWSRegistry(algorithms=_ALGORITHMS, strict_check_header=False)
    try:
        token = jwt.decode(text, jwk.import_key(key), registry=registry)
        claims = CodeIDToken(
            token.claims,
            token.header,
            {"iss": {"essential": True, "value": provider.issuer}},
            {"client_id": provider.client},
        )
        claims.validate(now=int(at.timestamp()), leeway=CLOCK_SKEW.seconds)
    except _MALFORMED as error:
        raise _refuse_token(provider, error) from error
    return VerifiedToken(text, key, claims)


def _refuse_token(provider: Provider, error: Exception) -> DomainError:
    """Log why a token was rejected, and return the DomainError to raise."""
    log.warning("Ett svar från [%s] underkändes: %r", provider.id, error)
    return DomainError("outside.bad_token", provider=provider.name)


class Client:
    """One association's registration at one provider, with what it has fetched from there."""

    def __init__(self, provider: Provider, return_url: str, credential: jwk.RSAKey | jwk.ECKey | str) -> None:
        self.provider, self.return_url = provider, return_url
        self._credential = credential
        self._discovery: _Discovery | None = None
        self._failure: tuple[datetime, str] | None = None

    def list_public_keys(self) -> list[Any]:
        key = self._credential
        return [] if isinstance(key, str) else [key.as_dict(private=False)]

    def build_authorization_url(
        self,
        *,
        state: str,
        nonce: str,
        verifier: str,
        bound_to: str = "",
        statement: str = "",
        subjects: Sequence[str] = (),
    ) -> str:
        """Build the authorization URL. The last three arguments are given for a signature."""
        # A recent answer shows that the provider is up; if not, the browser's own error is shown.
        metadata = self._get_discovery(_RETRY_AFTER).metadata
        parameters: dict[str, Any] = {
            "client_id": self.provider.client,
            "response_type": "code",
            "redirect_uri": self.return_url,
            "scope": "openid profile",
            "prompt": "select_account",
            "state": state,
            "nonce": nonce,
            "code_challenge": create_s256_code_challenge(verifier),
            "code_challenge_method": "S256",
        }
        scopes = metadata.get("scopes_supported") or ()
        if self.provider.is_eid:
            parameters |= self._build_eid_parameters(metadata, subjects)
        if isinstance(self._credential, str) or not metadata.get("request_parameter_supported"):
            query = {name: value if isinstance(value, str) else json.dumps(value) for name, value in parameters.items()}
        else:
            if bound_to:
                parameters |= _build_signature_parameters(scopes, parameters["scope"], bound_to, statement)
            query = {name: parameters[name] for name in ("client_id", "response_type", "scope")}
            sender = {"iss": self.provider.client, "aud": self.provider.issuer}
            key = self._credential
            header = {"alg": key.alg, "kid": key.kid}
            query["request"] = jwt.encode(header, parameters | sender | _build_lifetime_claims(), key, _ALGORITHMS)
        return str(add_params_to_uri(metadata["authorization_endpoint"], query))

    def _build_eid_parameters(self, metadata: Mapping[str, Any], subjects: Sequence[str]) -> dict[str, Any]:
        provider, scopes = self.provider, metadata.get("scopes_supported") or ()
        claims: dict[str, Any] = dict.fromkeys(("name", "given_name", "family_name"))
        claims[provider.time_claim] = {"essential": True}
        claims[provider.level_claim] = {"essential": True}
        # Only an essential claim's values bind the provider. OpenID Connect Core 5.5.1.1 leaves open what
        # happens when acr_values names levels too, so the request does one or the other.
        is_standard = metadata.get("claims_parameter_supported") and provider.level_claim == "acr"
        asked_level = {}
        if is_standard and not provider.acr_values:
            claims["acr"]["values"] = list(provider.levels)
        else:
            asked_level = {"acr_values": provider.acr_values or " ".join(provider.levels)}
        if len(subjects) == 1:
            claims["sub"] = {"value": subjects[0]}
        return {
            "scope": f"openid {_NAME_SCOPE if _NAME_SCOPE in scopes else 'profile'}",
            "prompt": "login",
            "claims": {"id_token": claims},
            **asked_level,
        }

    def redeem_code(self, code: str, verifier: str) -> VerifiedToken:
        """Exchange an authorization code for an ID token, and verify the token."""
        endpoint = self._get_discovery().metadata["token_endpoint"]
        session = OAuth2Session(
            self.provider.client,
            self._credential,
            token_endpoint_auth_method=self._choose_authentication(),
            redirect_uri=self.return_url,
            default_timeout=TIME_LIMIT,
            trust_env=False,
        )
        session.register_compliance_hook("access_token_response", _raise_if_refused)
        # Optional beside a signed assertion (RFC 7521, 4.2), but some providers demand it.
        client: dict[str, Any] = {} if isinstance(self._credential, str) else {"client_id": self.provider.client}

        def fetch_token() -> Any:
            with session:
                return session.fetch_token(
                    endpoint,
                    grant_type="authorization_code",
                    code=code,
                    code_verifier=verifier,
                    allow_redirects=False,
                    **client,
                )

        try:
            text = str(self._call(endpoint, fetch_token).get("id_token", ""))
        except AuthlibBaseError as error:
            log.warning("[%s] lämnade inte ut något svar: %r", self.provider.id, error)
            raise DomainError("outside.refused", provider=self.provider.name) from error
        try:
            key = self._find_key(jws.extract_compact(text.encode()).headers().get("kid"))
        except _MALFORMED as error:
            raise _refuse_token(self.provider, error) from error
        return verify_token(self.provider, text, dict(key.as_dict(private=False)), clock.now())

    def _choose_authentication(self) -> Any:
        metadata = self._get_discovery().metadata
        if not isinstance(self._credential, str):
            endpoint = metadata["token_endpoint"]
            return PrivateKeyJWT(endpoint, claims=_build_lifetime_claims(), alg=self._credential.alg)
        methods = metadata.get("token_endpoint_auth_methods_supported") or ()
        return "client_secret_post" if "client_secret_post" in methods else "client_secret_basic"

    def _find_key(self, kid: str | None) -> jwk.Key:
        try:
            return self._get_discovery().keys.get_by_kid(kid, {"use": "sig"})
        except InvalidKeyIdError:  # the provider may have changed its keys
            return self._get_discovery(_RETRY_AFTER).keys.get_by_kid(kid, {"use": "sig"})

    def _get_discovery(self, max_age: timedelta = _CACHE_LIFE) -> _Discovery:
        """Return cached or newly fetched metadata; fail at once after a recent failure."""
        discovery, failure, now = self._discovery, self._failure, clock.now()
        if discovery and now - discovery.fetched_at < max_age:
            return discovery
        # Or everybody who presses its button would hold one of the server's threads.
        if failure and now - failure[0] < _RETRY_AFTER:
            raise UnavailableError(self.provider, failure[1])
        return self.discover()

    def discover(self) -> _Discovery:
        """Fetch the provider's metadata and keys, bypassing the cache."""
        try:
            metadata = self._fetch_metadata()
            self._discovery = _Discovery(metadata, self._fetch_keys(metadata), clock.now())
        except UnavailableError as error:
            self._failure = clock.now(), error.cause
            raise
        self._failure = None
        return self._discovery

    def _fetch_metadata(self) -> dict[str, Any]:
        issuer = self.provider.issuer
        metadata = self._fetch_json(f"{issuer.rstrip('/')}/.well-known/openid-configuration")
        if metadata.get("issuer") != issuer:
            raise self._log_unavailable(f"Tjänsten anger issuer {metadata.get('issuer')!r}, inte {issuer!r}.")
        is_loopback = issuer.startswith("http://")  # judged at start
        for name in _ENDPOINTS:
            if not is_secure_url(str(metadata.get(name)), allow_loopback=is_loopback):
                raise self._log_unavailable(f"Tjänstens {name} är ingen adress som börjar med https://.")
        return metadata

    def _fetch_keys(self, metadata: Mapping[str, Any]) -> jwk.KeySet:
        keys: Any = self._fetch_json(metadata["jwks_uri"])
        try:
            return jwk.KeySet.import_key_set(keys)
        except _MALFORMED as error:
            raise self._log_unavailable(f"{metadata['jwks_uri']} har inga nycklar som går att läsa.") from error

    def _fetch_json(self, url: str) -> dict[str, Any]:
        def fetch() -> dict[str, Any]:
            with requests.Session() as session:
                session.trust_env = False
                response = session.get(url, timeout=TIME_LIMIT, allow_redirects=False)
                response.raise_for_status()
                return dict(response.json())

        return self._call(url, fetch)

    def _call[T](self, url: str, work: Callable[[], T]) -> T:
        """Run a call for at most ``TIME_LIMIT``; requests' timeout is per read and skips DNS."""
        future: Future[T] = Future()

        def run() -> None:
            try:
                future.set_result(work())
            except Exception as error:  # noqa: BLE001 -- raised again in the caller's thread
                future.set_exception(error)

        threading.Thread(target=run, name=f"provider {self.provider.id}", daemon=True).start()
        try:
            return future.result(TIME_LIMIT)
        except (TimeoutError, requests.Timeout) as error:
            raise self._log_unavailable(f"{url} svarar inte i tid.") from error
        except requests.exceptions.SSLError as error:
            raise self._log_unavailable(f"{url} har ett certifikat som inte går att lita på.") from error
        except requests.ConnectionError as error:
            raise self._log_unavailable(f"{url} går inte att nå.") from error
        except (requests.RequestException, ValueError, TypeError) as error:
            raise self._log_unavailable(f"{url} svarar inte enligt OpenID Connect ({error}).") from error

    def _log_unavailable(self, cause: str) -> UnavailableError:
        """Log the cause, and return the UnavailableError to raise."""
        log.warning("[%s] %s", self.provider.id, cause)
        return UnavailableError(self.provider, cause)


def _raise_if_refused(response: requests.Response) -> requests.Response:
    """A refusal is no outage, even if it lacks the JSON that should explain it."""
    if response.status_code in {HTTPStatus.BAD_REQUEST, HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}:
        try:
            response.json()["error"]
        except ValueError, LookupError, TypeError:
            raise AuthlibBaseError(error=f"HTTP {response.status_code}") from None
    return response


def _build_lifetime_claims() -> dict[str, int]:
    now = int(clock.now().timestamp())
    return {"iat": now, "exp": now + _REQUEST_SECONDS}


def _build_signature_parameters(
    supported_scopes: Sequence[str], scope: str, bound_to: str, statement: str
) -> dict[str, Any]:
    """Use the Swedish Signature Extension where it is offered, so that the signer sees a text."""
    sign_scope = next((name for name in (_SIGN_SCOPE, _APPROVAL_SCOPE) if name in supported_scopes), None)
    if sign_scope is None:
        return {}
    message = base64.b64encode(statement.encode()).decode()
    request: dict[str, Any] = {"sign_message": {"message#sv": message, "mime_type": "text/plain"}}
    if sign_scope == _SIGN_SCOPE:
        request["tbs_data"] = base64.b64encode(bytes.fromhex(bound_to)).decode()
    return {"scope": f"{scope} {sign_scope}", "prompt": "login consent", f"{_SWEDISH}param/signRequest": request}
