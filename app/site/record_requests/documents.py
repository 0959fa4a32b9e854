"""The texts that go to whoever has asked: the answer, and the decision with its cover note."""

from collections.abc import Sequence
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import letterhead
from app.documents.word import parse_prose
from app.kernel.text.swedish import format_day, join_words
from app.site.record_requests import domain, queries
from app.site.record_requests.domain import Answer, Decision, Outcome
from app.site.record_requests.models import RecordRequest

_OPENINGS = {
    Outcome.GIVEN: "Vi lämnar ut det som du har begärt.",
    Outcome.PARTLY_GIVEN: "Vi lämnar ut en del av det som du har begärt. Resten lämnas inte ut.",
    Outcome.REFUSED: "Vi lämnar inte ut det som du har begärt.",
    Outcome.NOT_HELD: "Det som du har begärt finns inte som allmän handling hos förbundet.",
}
_RIGHT_TO_DECISION = (
    "Du kan begära att förbundet prövar frågan och fattar ett skriftligt beslut. Ett sådant beslut "
    "krävs för att du ska kunna överklaga (6 kap. 3 § offentlighets- och sekretesslagen)."
)


def _build_letter(session: Session, request: RecordRequest, *paragraphs: str) -> str:
    association = organisation.get_association(session)
    sender = ("Med vänlig hälsning", association.name, association.email, association.telephone)
    opening = (
        f"Den {format_day(request.received_on)} begärde du att få ta del av allmänna handlingar. "
        f"Begäran har diarienummer {request.case.number}."
    )
    parts = ("Hej", opening, *paragraphs, "\n".join(filter(None, sender)))
    return "\n\n".join(filter(None, parts)) + "\n"


def _word_withheld(session: Session, request: RecordRequest, outcome: Outcome | None) -> str:
    numbers = [record.number for record in queries.list_withheld_records(session, request.id)]
    if not numbers:
        return ""
    extent = ", eller bara delvis" if outcome is Outcome.PARTLY_GIVEN else ""
    return f"Följande handlingar lämnas inte ut{extent}: {join_words(numbers)}."


def _word_earlier_answer(session: Session, request: RecordRequest) -> str:
    """Tell the court what was refused, and when."""
    if request.answered_on is None or request.outcome is None:
        return ""
    return (
        f"Förbundet svarade den {format_day(request.answered_on)}: {_OPENINGS[request.outcome]} "
        f"{_word_withheld(session, request, request.outcome)}"
    ).rstrip()


def build_answer(
    session: Session, request: RecordRequest, answer: Answer, numbers: Sequence[str]
) -> str:
    """Name records by number only, so that erasing one leaves nothing of it here."""
    withholds = answer.outcome.withholds
    return _build_letter(
        session,
        request,
        _OPENINGS[answer.outcome],
        f"Ur diariet lämnas ut: {join_words(numbers)}." if numbers else "",
        _word_withheld(session, request, answer.outcome),
        f"Bestämmelse: {answer.provision}" if withholds else "",
        answer.message,
        _RIGHT_TO_DECISION if withholds else "",
    )


def build_cover_note(session: Session, request: RecordRequest) -> str:
    text = "Förbundets beslut är bifogat. Sist i beslutet står hur du överklagar."
    return _build_letter(session, request, text)


def build_decision(
    session: Session, request: RecordRequest, decision: Decision, reasons: str
) -> dict[str, Any]:
    """Return the context of UTLAMNANDEBESLUT."""
    association = organisation.get_association(session)
    appeal = domain.word_appeal(
        court=request.court,
        association=association.name,
        addresses=(*association.postal_address.splitlines(), association.email),
    )
    return {
        "forbund": letterhead(association),
        "dokumenttyp": "Beslut",
        "organ": organisation.board(session).name,
        "datum": decision.decided_on.isoformat(),
        "dnr": request.case.number,
        "rubrik": "Beslut om utlämnande av allmän handling",
        "beteckning": decision.label,
        "beslutsdag": format_day(decision.decided_on),
        "beslutsfattare": decision.decided_by,
        "stod": decision.ground,
        "inkom": format_day(request.received_on),
        "begaran": [
            *parse_prose(request.subject),
            *parse_prose(_word_earlier_answer(session, request)),
        ],
        "att": list(decision.clauses),
        "bestammelse": request.provision,
        "skal": parse_prose(reasons),
        "overklagande": list(appeal),
    }
