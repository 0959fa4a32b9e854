"""Who may sign an adopted årsredovisning, and who has yet to (rule F22). "Regulars" are the board's ledamöter."""

from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import seats as seat_queries
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core import clock
from app.kernel.database import db
from app.meetings.minutes.domain.terms import Capacity
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import load_minutes
from app.reporting.annual_report.domain import states
from app.reporting.annual_report.domain.states import Signatory
from app.reporting.annual_report.models import YearDocument


def list_board_regulars(session: Session, day: date) -> list[Signatory]:
    """Return the board's regulars on a day, the chair first."""
    seats = seat_queries.list_seats_on(session, body_id=organisation.get_board(session).id, day=day)
    regulars = [seat for seat in seats if seat.role in states.REGULARS]
    regulars.sort(key=lambda seat: states.REGULARS.index(seat.role))
    return [Signatory(seat.person_id, seat.name, seat.role_word, seat.member_organisation or "") for seat in regulars]


def _list_serving_substitutes(session: Session, document: YearDocument) -> list[Signatory]:
    """List the substitutes who served at the § that adopted the document."""
    paragraph = session.scalar(select(Paragraph).filter_by(record_id=db.require(document.record_id)))
    if paragraph is None:  # decided without minutes in Klubba
        return []
    facts = load_minutes(session, paragraph.meeting_id)
    place = next(row.place for row in facts.paragraphs if row.id == paragraph.id)
    substitutes = []
    for service in facts.table.serving(place):
        person = service.person
        if person.capacity is Capacity.SUBSTITUTE:
            replaces_id = service.replaces.person_id if service.replaces else None
            function = "tjänstgörande ersättare"
            substitutes.append(
                Signatory(person.person_id, person.name, function, person.member_organisation, replaces_id)
            )
    return substitutes


def _is_being_signed(document: YearDocument) -> bool:
    return document.kind is PaperKind.ANNUAL and document.adopted_on is not None and document.signed_on is None


def list_awaited_signers(session: Session, document: YearDocument) -> list[Signatory]:
    """List the regulars who have yet to sign an adopted årsredovisning."""
    if not _is_being_signed(document):
        return []
    regulars = list_board_regulars(session, db.require(document.adopted_on))
    answered_ids = {signature.person_id for signature in document.signatures}
    successor_ids = answered_ids - {regular.person_id for regular in regulars}
    if successor_ids:  # some may be substitutes instead, which only the minutes tell
        for substitute in _list_serving_substitutes(session, document):
            if substitute.person_id in successor_ids and substitute.replaces_id:
                successor_ids.remove(substitute.person_id)
                answered_ids.add(substitute.replaces_id)
    return states.list_awaited_signers(
        holders=regulars,
        current_regulars=list_board_regulars(session, clock.today()),
        answered_ids=answered_ids,
        successors_members=[row.member for row in document.signatures if row.person_id in successor_ids],
    )


def list_excusable_signers(session: Session, document: YearDocument) -> list[Signatory]:
    """List the people whose absence can be recorded: those who are awaited, and the regulars whom they succeed."""
    awaited = list_awaited_signers(session, document)
    succeeded_ids = {signer.replaces_id for signer in awaited}
    return [
        *awaited,
        *(signer for signer in list_paper_signers(session, document) if signer.person_id in succeeded_ids),
    ]


def list_paper_signers(session: Session, document: YearDocument) -> list[Signatory]:
    """List the people whose signature on paper can be registered, with their function on the day of the decision.

    The paper may be registered weeks after it was signed, so a term that has ended since does not matter.
    """
    if not _is_being_signed(document):
        return []
    regulars = list_board_regulars(session, db.require(document.adopted_on))
    answered = {signature.person_id for signature in document.signatures}
    signers: dict[int, Signatory] = {}
    for signer in (*regulars, *_list_serving_substitutes(session, document), *list_awaited_signers(session, document)):
        if signer.person_id not in answered:
            signers.setdefault(signer.person_id, signer)
    return list(signers.values())
