"""The people whom Klubba knows in a case, a meeting, a call or a body."""

from collections.abc import Iterable
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import seats as seat_queries
from app.association.register import queries as register
from app.association.register.services.hooks import list_recusal_hints
from app.decisions.matters.queries.recusals import list_recusals
from app.funding.applications import notifications
from app.funding.applications import queries as applications
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.queries.calls import get_call
from app.funding.calls.queries import list_call_applications
from app.funding.initiatives import queries as initiatives
from app.funding.preparation import queries as preparation
from app.funding.reports.queries.access import list_initiative_recipients
from app.kernel.core import clock
from app.meetings.agenda import queries as agenda
from app.meetings.agenda.queries.meeting.meetings import find_meeting_of_case
from app.meetings.agenda.queries.summons.deliveries import load_convened
from app.site.messages.domain import Addressee, Audience, Group
from app.site.messages.queries import recusals

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.association.organisation.queries.seats import SeatRow
    from app.association.register.models import Case
    from app.funding.applications.models import Application
    from app.meetings.agenda.models import Meeting

_RECUSED, _SECRET = "jäv i ärendet", "sekretess i ärendet"


def load_for_meeting(session: Session, day: date) -> Audience:
    return _build_for_meeting(session, agenda.get_meeting_on(session, day))


def _build_for_meeting(session: Session, meeting: Meeting) -> Audience:
    reason = f"du är kallad till sammanträdet {meeting.day.text} eller får det för kännedom."
    columns = zip(("Ledamöter", "Ersättare", "Övriga", "För kännedom"), load_convened(session, meeting), strict=True)
    groups = [
        Group(label, reason, [Addressee(person.name, person.email, person.role) for person in people])
        for label, people in columns
    ]
    return Audience(f"{meeting.body.name} {meeting.day.text}", groups, case_id=meeting.case_id)


def load_for_body(session: Session, body_id: int) -> Audience:
    body = organisation.get_body(session, body_id)
    group = _build_body_group(body, map(_to_addressee, _list_seats(session, body)))
    return Audience(f"Meddelanden till {body.name}", [group], body_id=body.id)


def load_for_call(session: Session, call_id: int) -> Audience:
    """Offer the applicants. The message is not about their cases, so a secret one gets it too, unlisted."""
    call = get_call(session, call_id)
    submitted: list[Addressee] = []
    drafting: list[Addressee] = []
    for application in list_call_applications(session, call_id):
        if application.state is not ApplicationState.WITHDRAWN:
            is_draft = application.state is ApplicationState.DRAFT
            is_unlisted = is_draft or notifications.is_secret(session, application)
            people = (replace(person, is_unlisted=is_unlisted) for person in _list_applicants(session, application))
            (drafting if is_draft else submitted).extend(people)
    groups = [
        Group("Har skickat in en ansökan", f"du har sökt medel i utlysningen {call.title}.", submitted),
        Group("Har påbörjat en ansökan", f"du har påbörjat en ansökan i utlysningen {call.title}.", drafting),
    ]
    return Audience(f"Meddelanden om utlysningen {call.title}", groups, call_id=call.id)


def load_for_case(session: Session, case_id: int) -> Audience:
    """Offer the applicant's side, and unticked those who prepare and decide the case."""
    case = register.get_case(session, case_id)
    if meeting := find_meeting_of_case(session, case.id):
        return _build_for_meeting(session, meeting)
    application_id = initiatives.find_application_id_for_case(session, case.id)
    application = applications.get_application(session, application_id) if application_id else None
    groups = _list_deciding_groups(session, case, application)
    if application:
        groups.insert(0, _build_applicant_group(session, case, application))
    return Audience(f"{case.number} {case.heading}", groups, case_id=case.id)


def _build_applicant_group(session: Session, case: Case, application: Application) -> Group:
    """Once there is an initiative, its present owner takes the applicant's place."""
    reason = f"du medverkar i ärende {case.number}."
    if initiative := initiatives.find_initiative_for_application(session, application.id):
        people = list_initiative_recipients(session, initiative)
        return Group("Insatsägaren", reason, [Addressee(name, email) for name, email in people])
    return Group("Sökanden", reason, _list_applicants(session, application))


def _list_applicants(session: Session, application: Application) -> list[Addressee]:
    people = notifications.list_recipients(session, application)
    return [Addressee(person.name, person.email, application.organisation) for person in people]


def _list_deciding_groups(session: Session, case: Case, application: Application | None) -> list[Group]:
    """List the preparing group and the board. A recorded recusal bars a person, and a suspected one is pointed out."""
    round_ = preparation.find_latest_round(session, application.id) if application else None
    recused_ids = {recusal.person_id for recusal in list_recusals(session, [case.id])}
    recused_members = recusals.list_recused_member_ids(session, case.id) if application else set()
    is_secret = application is not None and preparation.is_confidential(session, application)
    hints = {hint.person_id: hint.reason for hint in list_recusal_hints(session, case.id)}

    def judge(seat: SeatRow) -> Addressee:
        person = _to_addressee(seat)
        prepares = round_ is not None and seat.body_id == round_.body_id
        if seat.person_id in recused_ids or (prepares and seat.member_organisation_id in recused_members):
            return replace(person, barred_by=_RECUSED)
        if is_secret:  # a marked record is enough, as in the request for opinions
            return replace(person, barred_by=_SECRET)
        if hint := hints.get(seat.person_id):
            return replace(person, note=f"Kan vara jävig: {hint}")
        return person

    bodies = [*([round_.body] if round_ else []), organisation.get_board(session)]
    return [
        replace(_build_body_group(body, map(judge, _list_seats(session, body))), is_ticked=False) for body in bodies
    ]


def _list_seats(session: Session, body: Body) -> list[SeatRow]:
    return seat_queries.list_seats_on(session, body_id=body.id, day=clock.today())


def _to_addressee(seat: SeatRow) -> Addressee:
    return Addressee(seat.name, seat.email, seat.member_organisation or seat.role_word)


def _build_body_group(body: Body, people: Iterable[Addressee]) -> Group:
    return Group(body.name, f"du har ett uppdrag i {body.name.rstrip('.')}.", list(people))
