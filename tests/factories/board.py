"""An application on its way through a real meeting of the board: proposed, decided, attested."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import time
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register.domain.rulings import MatterRuling
from app.documents.confirmations.domain import ASSOCIATION
from app.documents.confirmations.models import NoteConfirmation
from app.documents.confirmations.queries import is_confirmed
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.preparation.services.board import agenda
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.text.margin_notes import digest_value
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.decision.decision_result import Decision
from app.meetings.minutes.queries import list_open_treatments
from app.meetings.minutes.services import set_ruling
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting, open_meeting
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories import cycle
from tests.factories.applications import create_application
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import World
from tests.support.snapshots import snapshot

HALF = {(year, 0): 7_500_000 for year in (2017, 2018, 2019, 2020)}


@snapshot
def create_ready_application(session: Session, world: World, **values: Any) -> Application:
    """Make an application that is ready for the board, 600 000 kr for 2017–2020."""
    values.setdefault("state", ApplicationState.READY_FOR_BOARD)
    return create_application(session, actor=cycle.office(world), **values)


def propose(
    session: Session, world: World, application: Application, kind: DecisionKind = DecisionKind.GRANT, **values: Any
) -> None:
    """Write the office's proposal."""
    row = queries.find_proposal(session, application.id)
    proposals.save_proposal(
        session,
        actor=cycle.office(world),
        application_id=application.id,
        version=row.version_id if row else 0,
        proposed_ruling=Ruling(kind, **values),
    )


@snapshot
def place_on_agenda(
    session: Session, world: World, application: Application, meeting: Meeting | None = None
) -> Meeting:
    """Propose to grant everything and put the case on the agenda of a meeting."""
    target_meeting = meeting or create_meeting(session, world)
    if queries.find_proposal(session, application.id) is None:
        propose(session, world, application)
    agenda.put_on_agenda(
        session,
        actor=cycle.office(world),
        application_id=application.id,
        meeting_id=target_meeting.id,
        papers=agenda.list_application_papers(session, application),
    )
    return target_meeting


@snapshot
def summon_and_open(session: Session, world: World, meeting: Meeting) -> Meeting:
    """Send the summons and open the meeting with chair, secretary and an attester."""
    actor = cycle.office(world)
    send_summons(session, world, meeting)
    open_meeting(session, actor=actor, meeting=meeting)
    attendance_ids = {
        attendee.person_id: attendee.id for attendee in cycle.load_minutes_facts(session, meeting).attendees
    }
    set_duties(
        session,
        actor=actor,
        meeting=meeting,
        chair_id=attendance_ids[world.chair.person_id],
        secretary_id=attendance_ids[world.director.person_id],
        attester_ids=[attendance_ids[world.board_users[2].person_id]],
        attestation_place="Kansliet i Älvby",
        attestation_on=meeting.held_on,
        attestation_time=time(16),
    )
    return meeting


def build_ruling(
    session: Session, application: Application, kind: DecisionKind = DecisionKind.GRANT, **values: Any
) -> MatterRuling:
    """Return a checked ruling as a § or a motion holds it."""
    checked = proposals.validate_proposed_ruling(session, application, Ruling(kind, **values))
    return queries.build_matter_ruling(session, application, checked)


def enter_ruling(
    session: Session, world: World, application: Application, kind: DecisionKind = DecisionKind.GRANT, **values: Any
) -> Decision:
    """Enter the ruling in the open § about the application."""
    treatment = next(
        candidate for candidate in list_open_treatments(session, application.case_id) if candidate.paragraph
    )
    return set_ruling(
        session,
        actor=cycle.office(world),
        meeting=treatment.meeting,
        paragraph_id=treatment.paragraph.id,
        ruling=build_ruling(session, application, kind, **values),
    )


def close_and_attest(session: Session, world: World, meeting: Meeting) -> None:
    """Read every decision, close the meeting, freeze the minutes and let everybody sign."""
    actor = cycle.office(world)
    cycle.read_every_decision(session, world, meeting)
    close_meeting(session, actor=actor, meeting=meeting, closed_at=time(14))
    cycle.freeze_and_sign(session, world, meeting)


@snapshot
def create_decided_application(
    session: Session,
    world: World,
    kind: DecisionKind = DecisionKind.GRANT,
    *,
    application: Application | None = None,
    **values: Any,
) -> Application:
    """Take an application the whole way to an attested decision."""
    decided_application = application or create_ready_application(session, world)
    meeting = summon_and_open(session, world, place_on_agenda(session, world, decided_application))
    enter_ruling(session, world, decided_application, kind, **values)
    close_and_attest(session, world, meeting)
    session.refresh(decided_application)
    return decided_application


def get_case_clauses(session: Session, meeting: Meeting, case_id: int | None) -> Sequence[str]:
    """Return the att-satser of the § about a case as the minutes have them."""
    facts = cycle.load_minutes_facts(session, meeting)
    return next(paragraph.clauses for paragraph in facts.paragraphs if paragraph.case_id == case_id)


def post_decision(session: Session, world: World, application: Application) -> None:
    """Let every kommun and the region post the minutes that decided an application."""
    meeting = agenda_queries.get_meeting_on(session, application.decided_on)
    cycle.post_at_members(session, world, meeting)


def choose_to_pay_in_advance(session: Session) -> None:
    """Answer how the association pays and when it wants reports, so that the pages offer to send an agreement."""
    change_settings(session, actor=None, charter=replace(get_charter(session), payment_rhythm="year_in_advance"))
    confirm_report_dates(session)


def confirm_report_dates(session: Session) -> None:
    if not is_confirmed(session, ASSOCIATION, "report_dates", ""):
        answer = {"subject": ASSOCIATION, "key": "report_dates", "digest": digest_value("")}
        session.add(NoteConfirmation(**answer, confirmed_by="Kansliet", confirmed_at=clock.now()))
        session.flush()
