"""A request for a public record: its outcomes, what an answer needs, and the appeal text. Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import NamedTuple

from app.association.register.domain.records import PROVISION_EXAMPLE
from app.kernel.core.actor import is_office, permission
from app.kernel.core.errors import DomainError

HEADING = "Begäran om allmän handling"
# Used as counterpart, so that the name appears in one record only
REQUESTER = "Den som begär handlingen"
MAX_ATTACHED_MB = 15  # base64 makes it about 20 MB, which common mail servers still take


class Outcome(StrEnum):
    GIVEN = "given"
    PARTLY_GIVEN = "partly_given"
    REFUSED = "refused"
    NOT_HELD = "not_held"
    WITHDRAWN = "withdrawn"

    @property
    def gives(self) -> bool:
        """Whether the answer releases records, wholly or in part."""
        return self in {Outcome.GIVEN, Outcome.PARTLY_GIVEN}

    @property
    def withholds(self) -> bool:
        """Whether anything is not released, including records that are not held."""
        return self in {Outcome.PARTLY_GIVEN, Outcome.REFUSED, Outcome.NOT_HELD}


class Delivery(StrEnum):
    EMAIL = "email"
    BY_HAND = "by_hand"


class AppealResult(StrEnum):
    FORWARDED = "forwarded"
    DISMISSED = "dismissed"


class Step(StrEnum):
    """What the office has to do next."""

    ANSWER = "answer"
    DECIDE = "decide"
    FORWARD = "forward"


ANSWER_LABELS = {
    Outcome.GIVEN: "Lämnas ut",
    Outcome.PARTLY_GIVEN: "Lämnas ut delvis",
    Outcome.REFUSED: "Lämnas inte ut",
    Outcome.NOT_HELD: "Finns inte hos förbundet",
}
OUTCOME_LABELS = ANSWER_LABELS | {Outcome.WITHDRAWN: "Återtagen"}
DELIVERY_LABELS = {Delivery.EMAIL: "Med e-post", Delivery.BY_HAND: "Med brev eller på plats"}
STEP_LABELS = {Step.ANSWER: "Ska besvaras", Step.DECIDE: "Väntar på beslut", Step.FORWARD: "Överklagad"}
APPEAL_LABELS = {
    AppealResult.FORWARDED: "Överklagad till kammarrätten",
    AppealResult.DISMISSED: "Överklagandet avvisat",
}
COURTS = tuple(f"Kammarrätten i {city}" for city in ("Göteborg", "Jönköping", "Stockholm", "Sundsvall"))

SENTENCES = {
    "record_request.in_future": "Datumet {day} ligger i framtiden.",
    "record_request.too_early": "Datumet kan inte vara före {day}.",
    "record_request.provision_missing": (
        f"Ange bestämmelsen som gör att allt inte lämnas ut, till exempel {PROVISION_EXAMPLE}."
    ),
    "record_request.not_all_given": (
        "Kryssa i alla handlingar, eller välj Lämnas ut delvis. En handling som inte hör till "
        "begäran tar du bort på begärans sida."
    ),
    "record_request.nothing_given": "Kryssa i en handling eller bifoga en fil att lämna ut.",
    "record_request.given_on_refusal": (
        "Du har valt att inget lämnas ut, men också kryssat i en handling eller bifogat en fil."
    ),
    "record_request.already_decided": "Handlingen kan inte tas bort efter ett skriftligt beslut.",
    "record_request.held": (
        "Begäran gäller handlingar som finns i diariet. Välj ett annat svar, eller ta bort dem på "
        "begärans sida om de inte hör dit."
    ),
    "record_request.email_missing": "Fyll i e-postadressen, eller välj Med brev eller på plats.",
    "record_request.no_file": (
        "Handling {number} har ingen fil. Skanna den och bifoga filen, eller lämna ut den med brev eller på plats."
    ),
    "record_request.too_large": (
        f"Filerna är tillsammans större än {MAX_ATTACHED_MB} MB och kan inte skickas med e-post. "
        "Lämna ut dem med brev eller på plats."
    ),
    "record_request.covered": "En bifogad fil har dolt innehåll: övertäckt text som mottagaren kan ta fram.",
    "record_request.unapproved": (
        "Det här behöver prövas innan det skickas med vanlig e-post: {findings}. Ange skäl för "
        "att ändå skicka, eller lämna ut det på annat sätt."
    ),
    "record_request.nothing_withheld": (
        "Ett skriftligt beslut behövs bara när begäran har besvarats och allt inte lämnades ut."
    ),
    "record_request.decision_unknown": "Välj ett av besluten i ärendet.",
    "record_request.not_decided": "Bara ett skriftligt beslut kan överklagas. Skapa det först.",
    "record_request.no_appeal": "Inget överklagande väntar på att överlämnas.",
    "record_request.appeal_waiting": "Ett överklagande väntar redan på att överlämnas.",
    "record_request.nothing_waiting": "Begäran väntar varken på svar eller på beslut.",
}


@dataclass(frozen=True, slots=True)
class Answer:
    """The office's answer. ``record_ids`` are the records that are given whole."""

    outcome: Outcome
    delivery: Delivery
    email: str = ""
    record_ids: frozenset[int] = frozenset()
    provision: str = ""
    message: str = ""


class Upload(NamedTuple):
    filename: str
    content: bytes


class Decision(NamedTuple):
    """A delegated decision or a signed § in the request's case."""

    key: str
    label: str
    decided_on: date
    decided_by: str
    ground: str
    clauses: tuple[str, ...]


def require_valid_day(day: date, *, field: str, today: date, earliest: date = date.min) -> None:
    """Refuse a day in the future or before ``earliest``."""
    if day > today:
        raise DomainError("record_request.in_future", field=field, day=day)
    if day < earliest:
        raise DomainError("record_request.too_early", field=field, day=earliest)


def require_email_for_delivery(delivery: Delivery, email: str) -> None:
    if delivery is Delivery.EMAIL and not email:
        raise DomainError("record_request.email_missing", field="email")


def require_consistent_answer(answer: Answer, *, listed_ids: frozenset[int], has_uploads: bool) -> None:
    """Require files that match the outcome, a provision if withheld, and any address."""
    has_content = bool(answer.record_ids) or has_uploads
    if answer.outcome is Outcome.GIVEN and answer.record_ids != listed_ids:
        raise DomainError("record_request.not_all_given", field="record_ids")
    if answer.outcome.gives and not has_content and answer.delivery is Delivery.EMAIL:
        raise DomainError("record_request.nothing_given", field="record_ids")
    if has_content and not answer.outcome.gives:
        raise DomainError("record_request.given_on_refusal", field="outcome")
    if answer.outcome is Outcome.NOT_HELD and listed_ids:
        raise DomainError("record_request.held", field="outcome")
    if answer.outcome.withholds and not answer.provision.strip():
        raise DomainError("record_request.provision_missing", field="provision")
    require_email_for_delivery(answer.delivery, answer.email)


def list_steps(
    *, outcome: Outcome | None, decision_asked_on: date | None, appealed_on: date | None
) -> tuple[Step, ...]:
    """List the steps that the office still has to take for a request."""
    waiting = {
        Step.ANSWER: outcome is None,
        Step.DECIDE: decision_asked_on is not None,
        Step.FORWARD: appealed_on is not None,
    }
    return tuple(step for step, is_waiting in waiting.items() if is_waiting)


def format_refusal_clause(outcome: Outcome) -> str:
    """Return the refusal's att-sats; it names nobody, as it is reported to the board."""
    return {
        Outcome.PARTLY_GIVEN: "avslå begäran i de delar som inte har lämnats ut",
        Outcome.NOT_HELD: "avslå begäran, eftersom handlingen inte förvaras hos förbundet",
    }.get(outcome, "avslå begäran")


def format_appeal_instructions(*, court: str, association: str, addresses: tuple[str, ...]) -> tuple[str, ...]:
    """Return how to appeal: OSL 6 kap. 7–8 §§ and förvaltningslagen 43–44 §§.

    The association's usual text, about laglighetsprövning, does not apply to these decisions.
    """
    recipient = ", ".join(dict.fromkeys(filter(None, (association, *addresses))))
    return (
        (f"Du kan överklaga beslutet till {court} (6 kap. 7 och 8 §§ offentlighets- och sekretesslagen)."),
        (
            f"Ställ överklagandet till kammarrätten, men skicka eller lämna det till {recipient}. "
            "Det ska ha kommit in till förbundet inom tre veckor från den dag då du fick del av "
            "beslutet (43 och 44 §§ förvaltningslagen)."
        ),
        (
            "Överklagandet ska vara skriftligt. Ange vilket beslut du överklagar, hur du vill att "
            "det ska ändras och varför, och hur domstolen når dig. Om överklagandet har kommit in "
            "i rätt tid överlämnar förbundet det till kammarrätten."
        ),
    )


HANDLE_REQUESTS = permission("record_request.handle", is_office)
