"""Take the next step for an application that the office has just registered from a file or an e-mail.

On the same form (``Routing``), the office can record a position that a preparatory group has already taken, and choose
where the application goes: to a group, onto a board meeting's agenda, or into a § of minutes that already exist.
"""

from sqlalchemy.orm import Session

from app.association.register.services import hooks as register_hooks
from app.funding.applications.domain.states import ApplicationEvent, DecisionKind, Stance
from app.funding.applications.models import Application
from app.funding.applications.queries import get_case_id
from app.funding.applications.services import advance_application
from app.funding.casework.domain.registration import Destination, GivenPosition, Routing
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings.domain.positions import needs_division, place_years
from app.funding.rulings.domain.ruling import Ruling, get_full_amounts
from app.funding.rulings.queries import list_applied_lines
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.agenda.queries import get_meeting
from app.meetings.agenda.services.items.case_links import drop_typed_proposal, link_matter
from app.meetings.minutes.services.paragraphs.case_links import set_case


def send_on(session: Session, actor: Actor, application: Application, routing: Routing) -> None:
    """Take the step that the office chose. An application for an agenda waits if it lacks a meeting or a proposal."""
    if routing.position:
        _record_position(session, actor, application, routing.position)
    if routing.destination is Destination.GROUP:
        _ask_group(session, actor, application, routing)
    is_proposed = False
    if routing.destination is Destination.AGENDA:
        _end_preparation(session, actor, application, routing)
        is_proposed = _propose(session, actor, application, routing)
    if routing.meeting_id is None:
        return
    session.flush()
    meeting = get_meeting(session, routing.meeting_id)
    case_id = get_case_id(application)
    arrived_on = clock.local_date(db.require(application.submitted_at))
    is_too_late = arrived_on > meeting.held_on and not application.is_board_initiated
    if routing.paragraph_id and is_too_late:  # the § cannot have dealt with it
        raise DomainError("registering.after_meeting", field="received_on", day=str(meeting.held_on))
    if routing.paragraph_id:
        set_case(session, actor=actor, meeting=meeting, paragraph_id=routing.paragraph_id, case_id=case_id)
    elif routing.item_id:  # the agenda already has an item for it
        if is_proposed:
            drop_typed_proposal(session, actor=actor, meeting=meeting, item_id=routing.item_id)
        link_matter(session, actor=actor, meeting=meeting, item_id=routing.item_id, case_id=case_id)
    elif is_proposed:  # the hook puts the application on the meeting's agenda, as a new item
        register_hooks.matter_called(session, actor, case_id, meeting.id)


def _record_position(session: Session, actor: Actor, application: Application, position: GivenPosition) -> None:
    round_ = rounds.assign_to_group(
        session,
        actor=actor,
        application_id=application.id,
        body_id=position.body_id,
        meets_on=position.taken_on,
        meeting_only=True,
    )
    rounds.set_position(
        session,
        actor=actor,
        application_id=application.id,
        version=round_.version_id,
        stance=position.stance,
        ore=position.ore,
        text=position.text,
    )


def _ask_group(session: Session, actor: Actor, application: Application, routing: Routing) -> None:
    if routing.position and routing.position.body_id == routing.body_id:
        raise DomainError("registering.same_group", field="body_id")
    rounds.assign_together(
        session,
        actor=actor,
        application_ids=[application.id],
        body_id=db.require(routing.body_id),
        meets_on=routing.meets_on,
        due_on=None,
        meeting_only=routing.meeting_only,
    )


def _end_preparation(session: Session, actor: Actor, application: Application, routing: Routing) -> None:
    if routing.position:
        rounds.close_round(session, actor=actor, application_id=application.id)
    elif application.is_board_initiated:
        advance_application(session, actor, application, ApplicationEvent.MAKE_READY, "lämnade ärendet till styrelsen")
    else:
        rounds.skip_preparation(session, actor=actor, application_id=application.id, reason="valt vid registreringen")


def _propose(session: Session, actor: Actor, application: Application, routing: Routing) -> bool:
    """Save the chosen proposal, or else a full grant. Return False if the office is to write it on the next page."""
    applied = get_full_amounts(list_applied_lines(session, application.id))
    is_opposed = routing.position and routing.position.stance is not Stance.GRANT
    if given := routing.proposal:
        ruling = Ruling(given.kind, place_years(given.years, applied), given.conditions, given.reasons)
        if needs_division(ruling):
            raise DomainError("registering.part", field="proposal")
    elif (routing.item_id and not application.is_board_initiated) or routing.writes_proposal or is_opposed:
        return False
    else:
        ruling = Ruling(DecisionKind.GRANT, applied)
    proposals.save_proposal(session, actor=actor, application_id=application.id, version=0, proposed_ruling=ruling)
    return True
