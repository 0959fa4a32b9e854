"""The texts sent to the requester: the answer, and the decision with its cover note."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.letterhead import build_letterhead
from app.documents.word import parse_prose
from app.kernel.mail.templates import Email, format_body, render_email
from app.kernel.text.swedish import format_day, join_words
from app.records.record_requests import domain, queries
from app.records.record_requests.domain import Answer, Decision, Outcome
from app.records.record_requests.models import RecordRequest

_OPENINGS = {
    Outcome.GIVEN: "Vi lämnar ut det som du har begärt.",
    Outcome.PARTLY_GIVEN: "Vi lämnar ut en del av det som du har begärt. Resten lämnas inte ut.",
    Outcome.REFUSED: "Vi lämnar inte ut det som du har begärt.",
    Outcome.NOT_HELD: "Det som du har begärt finns inte som allmän handling hos förbundet.",
}


def format_sender(session: Session) -> str:
    association = organisation.get_association(session)
    return "\n".join(filter(None, (association.name, association.email, association.telephone)))


def _describe_withheld_records(session: Session, request: RecordRequest, outcome: Outcome | None) -> str:
    numbers = [record.number for record in queries.list_withheld_records(session, request.id)]
    if not numbers:
        return ""
    extent = ", eller bara delvis" if outcome is Outcome.PARTLY_GIVEN else ""
    return f"Följande handlingar lämnas inte ut{extent}: {join_words(numbers)}."


def _describe_earlier_answer(session: Session, request: RecordRequest) -> str:
    """Describe for the court what was refused, and when."""
    if request.answered_on is None or request.outcome is None:
        return ""
    return (
        f"Förbundet svarade den {format_day(request.answered_on)}: {_OPENINGS[request.outcome]} "
        f"{_describe_withheld_records(session, request, request.outcome)}"
    ).rstrip()


def build_answer(session: Session, request: RecordRequest, answer: Answer, numbers: Sequence[str]) -> Email:
    """Build the answer's text, naming records by number only so erasure leaves no trace."""
    return render_email(
        "records/record_requests/email/answer.txt",
        request=request,
        answer=answer,
        outcome=_OPENINGS[answer.outcome],
        numbers=numbers,
        withheld=_describe_withheld_records(session, request, answer.outcome),
    )


def format_answer(session: Session, answer: Email) -> str:
    """Lay out the answer for the register. It may be posted, so it has no e-mail footer."""
    return format_body(replace(answer, reason=""), sender=format_sender(session))


def build_cover_note(request: RecordRequest) -> Email:
    return render_email("records/record_requests/email/decision.txt", request=request)


def build_decision(session: Session, request: RecordRequest, decision: Decision, reasons: str) -> dict[str, Any]:
    """Build the template context of the written decision (UTLAMNANDEBESLUT)."""
    association = organisation.get_association(session)
    appeal = domain.format_appeal_instructions(
        court=request.court,
        association=association.name,
        addresses=(*association.postal_address.splitlines(), association.email),
    )
    return {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Beslut",
        "organ": organisation.get_board(session).name,
        "datum": decision.decided_on.isoformat(),
        "dnr": request.case.number,
        "rubrik": "Beslut om utlämnande av allmän handling",
        "beteckning": decision.label,
        "beslutsdag": format_day(decision.decided_on),
        "beslutsfattare": decision.decided_by,
        "stod": decision.ground,
        "inkom": format_day(request.received_on),
        "begaran": [*parse_prose(request.subject), *parse_prose(_describe_earlier_answer(session, request))],
        "att": list(decision.clauses),
        "bestammelse": request.provision,
        "skal": parse_prose(reasons),
        "overklagande": list(appeal),
    }
