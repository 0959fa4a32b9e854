"""Recipients, delivery methods, states and e-mail text of extracts. Pure."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum

from app.kernel.core.actor import is_auditor, is_office, permission
from app.kernel.mail.statuses import AWAITING_PDF_NOTE

SENTENCES = {
    "dispatch.nothing_chosen": "Välj minst en paragraf att expediera.",
    "dispatch.nothing_left": ("Alla mottagare av paragrafen har redan fått sitt utdrag eller behöver det inte."),
    "dispatch.no_address": "Skriv e-postadressen till {name}, eller välj ett annat sätt.",
    "dispatch.not_email": "{why}",
    "dispatch.no_reason": "Skriv varför {name} inte behöver något utdrag.",
    "dispatch.not_letter": "Utdraget har skickats med e-post. Inget brev behöver postas.",
    "dispatch.already_posted": "Det är redan registrerat att brevet är postat.",
    "dispatch.posted_in_future": "Datumet ligger i framtiden. Ange den dag då brevet postades.",
    "dispatch.posted_too_early": ("Utdraget gjordes den {day}. Brevet kan inte ha postats tidigare."),
    "dispatch.secret": (
        "Något i utdraget behöver prövas innan det skickas med vanlig e-post. Välj brev, eller "
        "ange skäl för att ändå skicka."
    ),
    "dispatch.annex_gone": "En bilaga kan inte längre bifogas. Välj bilagorna igen.",
    "dispatch.too_large": "Bilagorna är för stora för att skickas med e-post. Välj färre.",
    "dispatch.is_letter": "Utdraget är ett brev. Skriv ut det och posta det på nytt.",
    "dispatch.replaced": "Utskicket gäller inte längre. Se på sidan Efter mötet vem som ska ha utdraget.",
}
CHECK_RECIPIENTS = "Paragrafen har en rättelse som kan gälla mottagarna. Välj vilka som ska ha utdraget."

_APPLICANT = ("sökande", "sökanden", "den sökande")
_OWN_FILE = ("akt", "akten", "diariet", "till handlingarna", "ad acta")


class DeliveryMethod(StrEnum):
    """How a recipient gets the extract, or that it is not needed."""

    MAIL = "mail"
    LETTER = "letter"
    NOT_NEEDED = "not_needed"


WAY_WORDS = {DeliveryMethod.MAIL: "E-post", DeliveryMethod.LETTER: "Brev", DeliveryMethod.NOT_NEEDED: "Behövs inte"}


class DeliveryState(StrEnum):
    """The delivery state for one recipient."""

    OPEN = "open"
    QUEUED = "queued"
    RETRYING = "retrying"
    SENT = "sent"
    FAILED = "failed"
    PRINTED = "printed"
    POSTED = "posted"
    NOT_NEEDED = "not_needed"
    DECISION_LETTER = "decision_letter"


WAITING = frozenset({DeliveryState.OPEN, DeliveryState.FAILED, DeliveryState.PRINTED})
"""What somebody at the office has to do something about."""

MARKS = {  # E-mail states use the marks of the outbox message
    DeliveryState.OPEN: "missing",
    DeliveryState.PRINTED: "missing",
    DeliveryState.POSTED: "done",
    DeliveryState.NOT_NEEDED: "skipped",
    DeliveryState.DECISION_LETTER: "done",
}


@dataclass(frozen=True, slots=True)
class DeliveryFacts:
    """The known facts about one dispatch."""

    way: DeliveryMethod
    sent_at: datetime | None = None
    failed_at: datetime | None = None
    last_error: str = ""
    posted_on: date | None = None


def derive_state(facts: DeliveryFacts | None, *, not_needed: str = "", by_letter: bool = False) -> DeliveryState:
    """Derive the delivery state; ``by_letter`` if the applicant gets a decision letter."""
    if not_needed:
        return DeliveryState.NOT_NEEDED
    if facts is None:
        return DeliveryState.DECISION_LETTER if by_letter else DeliveryState.OPEN
    if facts.way is DeliveryMethod.LETTER:
        return DeliveryState.POSTED if facts.posted_on else DeliveryState.PRINTED
    if facts.sent_at:
        return DeliveryState.SENT
    if facts.failed_at:
        return DeliveryState.FAILED
    return DeliveryState.QUEUED if facts.last_error in {"", AWAITING_PDF_NOTE} else DeliveryState.RETRYING


@dataclass(frozen=True, slots=True)
class Contact:
    """A person in the register with an e-mail address."""

    name: str
    organisation: str
    email: str


@dataclass(frozen=True, slots=True)
class Suggestion:
    """A suggested delivery method and address for a recipient line, and its source."""

    way: DeliveryMethod
    address: str = ""
    others: tuple[str, ...] = ()  # further addresses of the same name
    note: str = ""

    def offers(self, address: str) -> bool:
        return address.lower() in {known.lower() for known in (self.address, *self.others)}


def suggest_delivery(line: str, contacts: Iterable[Contact]) -> Suggestion:
    """Suggest a delivery method and address for a recipient line by matching names.

    The whole line is tried, then each comma-separated part, first as a person's name and then as an
    organisation's. A line that only means the association's own file is not sent anywhere. A person
    makes the final choice.
    """
    if _normalize(line) in _OWN_FILE:
        return Suggestion(DeliveryMethod.NOT_NEEDED, note="Utdraget finns i ärendets akt.")
    all_contacts = list(contacts)
    for part in (line, *line.split(",")):
        matches = _match_contacts(_normalize(part), all_contacts)
        if matches:
            first, *others = list(dict.fromkeys(contact.email for contact in matches))
            return Suggestion(DeliveryMethod.MAIL, first, tuple(others), note=_describe_contact(matches[0]))
    return Suggestion(DeliveryMethod.MAIL)


def choose_next_address(used: str, suggestion: Suggestion, *, is_typed: bool | None) -> str:
    """Return where a recipient is e-mailed next, or "" if somebody has to choose.

    A typed address stays, and any other follows the register. If it is not known whether the ``used`` one was typed, it
    stays only where the register has no single address.
    """
    if is_typed or suggestion.offers(used):
        return used
    if suggestion.address and not suggestion.others:
        return suggestion.address.lower()
    return used if is_typed is None else ""


def correct_line(line: str, wordings: Mapping[str, str]) -> str:
    """Return a recipient line as it reads with rättelser. ``wordings`` maps each quoted text to its replacement."""
    for was, should_be in wordings.items():
        is_applied = was in should_be and should_be in line
        if was in " ".join(line.split()) and not is_applied:
            line = " ".join(line.split()).replace(was, should_be)
    return line


def find_obstacle(suggestion: Suggestion, *, is_held: bool) -> str:
    """Say why somebody has to choose how an extract is sent; "" if the suggestion will do."""
    if suggestion.way is not DeliveryMethod.MAIL:
        return ""
    if is_held:
        return "Något i paragrafen behöver prövas innan den skickas med e-post."
    if not suggestion.address:
        return "Välj vilka adresser utdraget ska gå till. Registret har ingen för det namnet."
    return "Flera adresser i registret passar mottagaren." if suggestion.others else ""


def _match_contacts(name: str, contacts: Sequence[Contact]) -> list[Contact]:
    if not name:
        return []
    people = [contact for contact in contacts if _normalize(contact.name) == name]
    return people or [contact for contact in contacts if _normalize(contact.organisation) == name]


def _describe_contact(contact: Contact) -> str:
    return ", ".join(filter(None, (contact.name, contact.organisation)))


def _normalize(text: str) -> str:
    return " ".join(text.split()).strip(" .;,:").casefold()


def is_applicant(line: str, organisation: str) -> bool:
    """Say whether a line means the applicant, by the word or by the organisation's name."""
    plain = _normalize(line)
    return plain in _APPLICANT or bool(organisation and plain == _normalize(organisation))


@dataclass(frozen=True, slots=True)
class DecidedParagraph:
    """A frozen §, with the parts that the e-mail quotes."""

    label: str  # "§ 62"
    heading: str
    lead: str  # "Styrelsen beslutar"
    clauses: tuple[str, ...]  # without the word "att"


@dataclass(frozen=True, slots=True)
class ExtractEmail:
    """The subject and body of an e-mail with an extract."""

    heading: str
    body: str


# See whom each § has been sent to, and how it went.
READ_DISPATCHES = permission("dispatch.read", is_office, is_auditor)
# Send extracts, and note what was posted or is not needed.
SEND_EXTRACTS = permission("dispatch.send", is_office)
