"""Signing: its states, settings, types shared by all methods, and signature checks. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from enum import StrEnum
from itertools import groupby
from typing import TYPE_CHECKING, Any, Protocol, TypeVar
from urllib.parse import urlsplit

from app.association.accounts.domain import describe_assurance, matches_certified_name
from app.kernel.core.clock import STOCKHOLM
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.terms import METHOD_WORDS, AttestationMethod, SignerRole, group_into_runs

if TYPE_CHECKING:
    from app.meetings.minutes.models import Attestation

EXTERNAL_METHODS = (AttestationMethod.REMOTE, AttestationMethod.UPLOADED)
_RETRY_MINUTES = (1, 1, 2, 5, 15, 30, 60)  # minutes between the times that a service is asked


class SigningState(StrEnum):
    """The state of a request to an external signing service."""

    STARTED = "started"  # asked for; the service does not have it yet
    WAITING = "waiting"  # the service has it and the person is to sign there
    DONE = "done"
    FAILED = "failed"
    CANCELLED = "cancelled"


OPEN_STATES = (SigningState.STARTED, SigningState.WAITING)


def retry_delay(tries: int) -> timedelta:
    """Return how long to wait before polling a service again: from a minute up to an hour."""
    return timedelta(minutes=_RETRY_MINUTES[min(tries, len(_RETRY_MINUTES) - 1)])


_SHA256_GROUP_LENGTH = 8  # hex digits that are read together

# Explains each method to the user who chooses, without overstating what it proves.
METHOD_EXPLAINED = {
    AttestationMethod.IN_TOOL: "Justeringen visar att du har loggat in och bekräftat din "
    "identitet på nytt. Klubba sparar kontrollsumman, tiden och sättet. Det är inte en avancerad "
    "elektronisk underskrift av dig som person.",
    AttestationMethod.ON_PAPER: "Originalet undertecknas för hand och förvaras hos förbundet. "
    "Klubba sparar en skannad bild av det.",
    AttestationMethod.REMOTE: "E-underskriftstjänsten legitimerar dig och undertecknar "
    "kontrollsumman i ditt namn. Protokollet lämnar inte Klubba. Klubba kontrollerar "
    "underskriften och sparar den.",
    AttestationMethod.UPLOADED: (
        "Ni lägger in protokollet som PDF hos en e-underskriftstjänst som ni väljer själva. Klubba "
        "jämför filen som ni får tillbaka med den låsta, sida för sida, och sparar den med de "
        "sidor som tjänsten har lagt till."
    ),
}


def describe_signature(attestation: Attestation, role: SignerRole | None = None) -> str:
    """Return the signature in words: "Justerat i Klubba 2016-11-21 kl. 14.00, med lösenord …".

    The secretary signs the minutes, but only the others attest them.
    """
    is_secretary_in_tool = role is SignerRole.SECRETARY and attestation.method is AttestationMethod.IN_TOOL
    how = "Undertecknat i Klubba" if is_secretary_in_tool else METHOD_WORDS[attestation.method]
    description = f"{how} {attestation.attested_on.isoformat()}"
    if attestation.method is not AttestationMethod.IN_TOOL:
        return description
    clock_time = attestation.registered_at.astimezone(STOCKHOLM).strftime("kl. %H.%M")
    return ", ".join(filter(None, (f"{description} {clock_time}", describe_assurance(attestation.assurance))))


def initials(name: str) -> str:
    """Return the initials of a name: "Anna-Karin af Geijer" gives "AKAG"."""
    return "".join(word[0].upper() for word in name.replace("-", " ").split())


def sha256_groups(sha256: str) -> list[str]:
    """Return the SHA-256 in groups that can be read aloud and compared."""
    return [sha256[start : start + _SHA256_GROUP_LENGTH] for start in range(0, len(sha256), _SHA256_GROUP_LENGTH)]


@dataclass(frozen=True, slots=True)
class ToSign:
    """A person whose signature is requested; the e-mail is for services that invite."""

    person_id: int
    name: str
    email: str = ""


@dataclass(frozen=True, slots=True)
class Order:
    """What is to be signed and by whom.

    ``sha256`` is that of ``content``: the frozen Word file, or for a service that is sent the
    document the PDF that was made of it. ``return_to`` is the URL that the service responds to.
    """

    reference: str
    title: str
    filename: str
    sha256: str
    content: bytes
    signers: tuple[ToSign, ...]
    return_to: str = ""
    file_id: int = 0  # of the file version that the content is


@dataclass(frozen=True, slots=True)
class ServiceRedirect:
    """The form that the signer's browser posts to a signing service."""

    send_to: str
    form: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Evidence:
    """A file that shows a signature, as it was received."""

    filename: str
    media_type: str
    content: bytes


@dataclass(frozen=True, slots=True)
class VerifiedSignatures:
    """The verified signatures: each signer's date, and the evidence."""

    days: Mapping[int, date]
    assurance: str = ""
    evidence: Evidence | None = None


# The methods that need no connection to an external service.
_LOCAL_METHODS = (AttestationMethod.IN_TOOL, AttestationMethod.ON_PAPER, AttestationMethod.UPLOADED)
_LOCAL_METHOD_NAMES = ", ".join(_LOCAL_METHODS)
S = TypeVar("S")

_LOOPBACK = {"127.0.0.1", "localhost", "::1"}


@dataclass(frozen=True, slots=True)
class RemoteSettings:
    """A service that signs the digest: where it is, who we are to it, and whom we trust.

    The files are PEM: ``trust`` holds the issuers of the signers' certificates, ``service`` those
    of the service's own answers, ``key`` and ``certificate`` are what we sign requests with.
    """

    name: str
    address: str
    entity: str
    trust: str
    service: str
    key: str
    certificate: str


@dataclass(frozen=True, slots=True)
class UploadSettings:
    """A service that is sent the document; ``ca`` is the issuer of its web certificate, if own."""

    name: str
    address: str
    trust: str
    ca: str = ""


@dataclass(frozen=True, slots=True)
class SigningOptions:
    """The signing methods on offer, in display order, with the services' settings."""

    methods: tuple[AttestationMethod, ...] = _LOCAL_METHODS
    remote: RemoteSettings | None = None
    upload: UploadSettings | None = None
    faults: tuple[str, ...] = field(default=(), compare=False)

    @property
    def asks_outside(self) -> bool:
        """Whether an external signing service is configured and offered."""
        configured = (self.remote, self.upload)
        return any(
            service_settings and method in self.methods
            for method, service_settings in zip(EXTERNAL_METHODS, configured, strict=True)
        )

    def __contains__(self, method: str) -> bool:
        return method in self.methods


def parse_signing_options(table: Mapping[str, Any]) -> SigningOptions:
    """Parse the signing settings; ``faults`` in the result lists what is wrong with them.

    Without ``methods``, the local methods and every configured service are offered.
    """
    remote = _parse_service_settings(RemoteSettings, table.get("remote"))
    upload = _parse_service_settings(UploadSettings, table.get("uploaded"))
    settings_by_method = {AttestationMethod.REMOTE: remote, AttestationMethod.UPLOADED: upload}
    default_methods = [
        *_LOCAL_METHODS,
        *(method for method, service_settings in settings_by_method.items() if service_settings),
    ]
    # A signed PDF can be uploaded by hand, so that method needs no settings.
    need_settings = {AttestationMethod.REMOTE, *(method for method in settings_by_method if method in table)}
    method_names = table.get("methods", default_methods)
    chosen_methods = [method for method in AttestationMethod if method in method_names]
    faults = (
        *(
            f"{method_name} är inget sätt att underteckna. Skriv {_LOCAL_METHOD_NAMES} i methods."
            for method_name in method_names
            if method_name not in chosen_methods
        ),
        *(
            f"[{method}] saknar en inställning, eller har en för mycket."
            for method in chosen_methods
            if method in need_settings and not settings_by_method[method]
        ),
        *_check_service_urls(remote, upload),
    )
    return SigningOptions(tuple(chosen_methods), remote, upload, faults)


def _parse_service_settings(settings_class: Callable[..., S], table: object) -> S | None:
    """Build a service's settings from a table of strings; None if missing or malformed."""
    if not isinstance(table, dict) or not all(isinstance(value, str) for value in table.values()):
        return None
    try:
        return settings_class(**table)
    except TypeError:
        return None


def _check_service_urls(*services: RemoteSettings | UploadSettings | None) -> Iterator[str]:
    """Yield an error for each service URL that is not https, except on loopback."""
    for configured in (service for service in services if service):
        parts = urlsplit(configured.address)
        if parts.scheme != "https" and (parts.scheme != "http" or parts.hostname not in _LOOPBACK):
            yield f"{configured.address} är ingen säker adress. Skriv en som börjar med https://."


class Unreadable(Exception):  # noqa: N818 -- an answer: the bytes are no signature
    """The bytes hold no signature that can be read."""


@dataclass(frozen=True, slots=True)
class SignatureCheck:
    """The result of checking one signature.

    ``whole`` when the signed bytes are those that were given, ``valid`` when the signature fits
    them, ``trusted`` when the certificate leads to a trusted issuer, ``in_force`` when it was
    valid at the moment; ``at`` is when the signer's machine says that it was made.
    """

    name: str
    whole: bool
    valid: bool
    trusted: bool
    in_force: bool
    at: datetime | None


def require_valid_signature(checked: SignatureCheck, *, expected_name: str, service: str) -> None:
    """Refuse a signature that is not over our bytes, valid, in force, trusted and the person's.

    Raises:
        DomainError: ``signing.…`` naming what is wrong (rule ATT).
    """
    if not checked.whole:
        raise DomainError("signing.other_bytes", service=service)
    if not checked.valid:
        raise DomainError("signing.invalid", name=expected_name, service=service)
    if not checked.in_force:
        raise DomainError("signing.expired", name=checked.name)
    if not checked.trusted:
        raise DomainError("signing.untrusted", name=checked.name)
    if not matches_certified_name(expected_name, checked.name):
        raise DomainError("signing.other_person", found=checked.name, wanted=expected_name)


_MAX_EXCERPT_CHARS = 600  # enough of an added page to recognize it


class Page(Protocol):
    """What became of one page of what was sent."""

    @property
    def number(self) -> int:
        """Return its number, from 1."""

    @property
    def come(self) -> tuple[str, ...]:
        """The words that have been added to the page."""

    @property
    def more(self) -> bool:
        """Whether anything has been drawn on the page."""


@dataclass(frozen=True, slots=True)
class ReturnedFileReport:
    """What a returned PDF confirms, what a person must check, and who is named in it."""

    confirmed: tuple[str, ...]
    look: tuple[str, ...]
    named: tuple[int, ...]


def assess_returned_file(
    pages: Sequence[Page], added: Sequence[str], seals: Sequence[SignatureCheck], people: dict[int, str]
) -> ReturnedFileReport:
    """Assess a PDF from a signing service, given that every sent page is intact in it."""
    added_text = " ".join([*added, *(" ".join(page.come) for page in pages)]).casefold()
    named_ids = tuple(person_id for person_id, name in people.items() if _contains_name(name, added_text))
    intact_seals = [seal for seal in seals if seal.whole and seal.valid]
    sent_pages = format_page_numbers([page.number for page in pages]).capitalize()
    confirmed = [
        f"{sent_pages} har samma text och utseende som i den fil som låstes.",
        *(f"Filen är förseglad av {seal.name} och har inte ändrats sedan dess." for seal in intact_seals),
        *(f"{people[person_id]} är namngiven i det som är tillagt." for person_id in named_ids),
    ]
    to_check = [
        *_describe_page_additions(pages),
        *(
            f"Sidan {number} är tillagd. Där står: ”{_shorten(text)}”"
            for number, text in enumerate(added, start=len(pages) + 1)
        ),
        *(
            f"Sigillet från {seal.name} kunde inte bekräftas. Kontrollera filen hos tjänsten."
            for seal in seals
            if seal not in intact_seals
        ),
        *(
            f"{name} är inte namngiven i det som är tillagt."
            for person_id, name in people.items()
            if person_id not in named_ids
        ),
    ]
    if not seals:
        to_check.append("Filen har inget sigill som visar att den är oförändrad.")
    return ReturnedFileReport(tuple(confirmed), tuple(to_check), named_ids)


def _contains_name(name: str, text: str) -> bool:
    """Return whether a name occurs in a text, perhaps with other given names between."""
    words = [re.escape(word) for word in name.casefold().split()]
    return re.search(r"\b" + r"\b(?:\W+[\w-]+){0,3}\W+".join(words) + r"\b", text) is not None


def _describe_page_additions(pages: Iterable[Page]) -> Iterator[str]:
    """Yield a sentence on what was written or drawn on the sent pages, each text once."""
    changed = sorted((page for page in pages if page.more or page.come), key=lambda page: page.come)
    for words, same_pages in groupby(changed, key=lambda page: page.come):
        pages_text = format_page_numbers([page.number for page in same_pages])
        if words:
            yield f"På {pages_text} står också: ”{_shorten(' '.join(words))}”"
        else:
            yield f"På {pages_text} har grafik lagts till."


def _shorten(text: str) -> str:
    return text if len(text) <= _MAX_EXCERPT_CHARS else f"{text[:_MAX_EXCERPT_CHARS].rsplit(' ', 1)[0]} …"


def format_page_numbers(numbers: Sequence[int]) -> str:
    """Return pages in words: "sidan 4", "sidorna 1–3 och 5"."""
    ranges = [f"{first}–{last}" if last > first else str(first) for first, last in group_into_runs(numbers)]
    return f"sid{'an' if len(numbers) == 1 else 'orna'} {join_words(ranges)}"


SENTENCES = {
    "signing.nobody_chosen": "Välj minst en person som har undertecknat.",
    "signing.no_pdf": "Skapa först den PDF som skickas till e-underskriftstjänsten.",
    "signing.returned_kind": "Välj den PDF som ni fick tillbaka från e-underskriftstjänsten.",
    "signing.returned_other": "Filen är inte det protokoll som låstes. Välj den PDF som ni fick "
    "tillbaka från e-underskriftstjänsten.",
    "signing.returned_changed": "{where} är inte som i den fil som låstes. Kontrollera att "
    "den PDF som finns här var den som skickades till e-underskriftstjänsten.",
    "signing.replace_reason": "Skriv varför filen byts.",
    "signing.last_on_paper": "De här underskrifterna är de sista, och {what} blir slutligt när de "
    "registreras. Kontrollera sidorna, kryssa i rutan och välj filen igen.",
    "signing.sent_to_service": "Protokollet har skickats till e-underskriftstjänsten för "
    "underskrift. Underteckna där, eller återkalla begäran först.",
    "signing.not_open": "Begäran om underskrift är redan avslutad.",
    "signing.not_offered": "Det här sättet att underteckna är inte aktiverat.",
    "signing.unreadable": "Svaret från {service} går inte att läsa. Försök igen.",
    "signing.not_from_service": "Svaret är inte undertecknat av {service} och tas därför inte emot.",
    "signing.other_request": "Svaret från {service} gäller en annan begäran. Börja om från protokollets sida.",
    "signing.too_old": "Svaret från {service} är för gammalt. Underteckna på nytt.",
    "signing.refused_there": "Underskriften avbröts hos {service}: {message}",
    "signing.other_bytes": "Underskriften från {service} gäller en annan fil än protokollet.",
    "signing.changed": "Filen från {service} är inte det protokoll som skickades dit.",
    "signing.changed_after": "Filen från {service} har ändrats efter det att den undertecknades.",
    "signing.invalid": "Underskriften av {name} från {service} är inte giltig.",
    "signing.untrusted": "Underskriften av {name} bygger på ett certifikat som förbundet inte litar på.",
    "signing.expired": "Certifikatet för {name} gällde inte när underskriften gjordes.",
    "signing.other_person": "Underskriften är gjord av {found}, men ska vara gjord av {wanted}.",
    "signing.wrong_number": "Filen från {service} har {found} underskrifter men ska ha {wanted}.",
    "signing.missing_person": "Underskriften av {wanted} saknas i filen från {service}.",
    "signing.service_down": "{service} svarar inte. Klubba försöker igen om en stund.",
    "signing.service_refused": "{service} tog inte emot protokollet ({message}).",
}
