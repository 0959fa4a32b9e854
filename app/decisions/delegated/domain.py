"""Decisions outside meetings: kinds, numbers, what each has to say (rules F17/K16). Pure."""

from collections.abc import Sequence
from datetime import date, timedelta
from enum import StrEnum

from app.kernel.core.actor import is_auditor, is_board, is_office, is_signed_in, permission
from app.kernel.core.errors import DomainError


class DecisionKind(StrEnum):
    """On what ground somebody decides for the board."""

    DELEGATED = "delegated"
    URGENT = "urgent"  # cannot wait; it too rests on a delegation (FinsamL 10 §)


KIND_WORDS = {DecisionKind.DELEGATED: "Delegationsbeslut", DecisionKind.URGENT: "Ordförandebeslut"}
KIND_HELP = {
    DecisionKind.DELEGATED: "Den som enligt delegationsordningen får besluta i ärendet.",
    DecisionKind.URGENT: "Ordföranden eller en annan ledamot, när ärendet inte kan vänta "
    "och styrelsen har delegerat sådana ärenden.",
}
MAX_BACKDATING = timedelta(days=183)  # a correction that goes further back has a mistyped year

SENTENCES = {
    "delegation.long_before": "Dagen ligger mer än ett halvår före ärendet och det rättade beslutet. Se över årtalet.",
    "delegation.no_heading": "Fyll i vad beslutet gäller.",
    "delegation.no_decision": "Skriv minst en att-sats.",
    "delegation.no_ground": (
        "Skriv vilken punkt i delegationsordningen, eller vilket styrelsebeslut, som ger rätt att "
        "besluta. Det behövs också för ett brådskande beslut."
    ),
    "delegation.no_urgency": "Skriv varför beslutet inte kunde vänta till nästa sammanträde.",
    "delegation.in_future": "Beslutsdagen ligger framåt i tiden. Ange dagen då det beslutades.",
    "delegation.not_on_board": (
        "{name} var inte ledamot i styrelsen den dagen. Ett brådskande beslut fattas av ordföranden "
        "eller en annan ledamot som styrelsen har utsett."
    ),
    "delegation.no_mandate": (
        "{name} var inte ledamot, ersättare eller tjänsteman hos förbundet den dagen, och styrelsen kan inte "
        "delegera till någon annan. Kontrollera beslutsdatumet och personens uppdrag under Förbundet."
    ),
    "delegation.replaced": "{label} kan inte rättas här. Öppna det senaste beslutet i ärendet och rätta det.",
    "delegation.twice": "Beslutet är redan registrerat som {label}.",
}


def check_decision(
    kind: DecisionKind,
    decided_on: date,
    heading: str,
    clauses: Sequence[str],
    ground: str,
    urgency: str,
    *,
    today: date,
) -> None:
    """Refuse a decision that lacks what its notification has to say (rules F17/K16); ``clauses`` without "att".

    Raises:
        DomainError: on ``heading``, ``clauses``, ``ground``, ``urgency`` or ``decided_on``.
    """
    if not heading.strip():
        raise DomainError("delegation.no_heading", field="heading")
    if not clauses:
        raise DomainError("delegation.no_decision", field="clauses")
    if not ground.strip():
        raise DomainError("delegation.no_ground", field="ground")
    if kind is DecisionKind.URGENT and not urgency.strip():
        raise DomainError("delegation.no_urgency", field="urgency")
    if decided_on > today:
        raise DomainError("delegation.in_future", field="decided_on")


def build_counter_name(kind: DecisionKind, year: int) -> str:
    """Return the name of the number series of a kind and year: each has its own (F17/K16)."""
    return f"delegation:{kind}:{year}"


def format_label(kind: DecisionKind, number: int, year: int) -> str:
    """Return "Delegationsbeslut 3/2017"."""
    return f"{KIND_WORDS[kind]} {number}/{year}"


READ_DELEGATED = permission("delegation.read", is_office, is_board, is_auditor)
FOLLOW_DELEGATED = permission("delegation.follow", is_signed_in)  # an e-mail's link; the view checks the rest
REGISTER_DELEGATED = permission("delegation.register", is_office)
