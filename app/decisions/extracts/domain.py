"""Recipients, delivery methods, states and e-mail text of extracts. Pure."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from enum import StrEnum

from app.decisions.circulation.domain import Recipient
from app.kernel.core.actor import is_auditor, is_office, permission
from app.kernel.mail.statuses import AWAITING_PDF_NOTE
from app.kernel.text import parsing
from app.kernel.text.swedish import join_words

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
class Register:
    """The recipients that "Expedieras till" offers, with today's addresses."""

    groups: Mapping[str, Sequence[Recipient]]  # all members, and the auditors

    @property
    def addresses(self) -> dict[str, str]:
        """Each member's and auditor's address by name; "" if the register has none."""
        return {each.name: each.email.lower() for group in self.groups.values() for each in group}


@dataclass(frozen=True, slots=True)
class Suggestion:
    """How a recipient gets the extract unless the office chooses otherwise."""

    way: DeliveryMethod
    address: str = ""  # e-mail addresses, or the reason why no extract is needed
    group: Sequence[Recipient] = ()  # those whom the line stands for, who get one each

    def describe(self) -> str:
        if self.way is DeliveryMethod.NOT_NEEDED:
            return f"Skickas inte. {self.address}"
        names = [f"{each.name} ({each.email or 'adress saknas'})" for each in self.group]
        return f"Till {join_words(names or self.address.split())}."


def suggest_delivery(name: str, register: Register) -> Suggestion:
    """Return the address of a recipient who was chosen from the register, or else those that the line itself has.

    No other name is looked up. A line that only means the association's own file is not sent anywhere.
    """
    if _normalize(name) in _OWN_FILE:
        return Suggestion(DeliveryMethod.NOT_NEEDED, "Utdraget finns i ärendets akt.")
    address = register.addresses.get(name) or _read_addresses(name)
    return Suggestion(DeliveryMethod.MAIL, address, register.groups.get(name, ()))


def _read_addresses(line: str) -> str:
    """Return the e-mail addresses in a line; "" if it has none, or if one is mistyped."""
    try:
        return " ".join(parsing.parse_emails(" ".join(word for word in re.split(r"[\s,;]", line) if "@" in word)))
    except parsing.ParseError:
        return ""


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
    return "" if suggestion.address or suggestion.group else "Adress saknas."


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
