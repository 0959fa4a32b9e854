"""An application on its way through a real meeting of the board: proposed, decided, attested."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import time
from typing import Any

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling
from app.funding.applications.domain import ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.preparation.services import agenda
from app.funding.rulings import queries
from app.funding.rulings.domain import Ruling
from app.funding.rulings.services import proposals
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.decision import Decision
from app.meetings.minutes.queries import list_open_treatments
from app.meetings.minutes.services import set_ruling
from app.meetings.minutes.services.session import close_meeting, open_meeting, set_duties
from tests.factories import cycle
from tests.factories.applications import create_application
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import World
from tests.support.kept import kept

HALF = {(year, 0): 7_500_000 for year in (2017, 2018, 2019, 2020)}


@kept
def ready(session: Session, world: World, **values: Any) -> Application:
    """Make an application that is ready for the board, 600 000 kr for 2017–2020."""
    values.setdefault("state", ApplicationState.READY_FOR_BOARD)
    return create_application(session, actor=cycle.office(world), **values)


def propose(
    session: Session,
    world: World,
    application: Application,
    kind: DecisionKind = DecisionKind.GRANT,
    **values: Any,
) -> None:
    """Write the office's proposal."""
    row = queries.find_proposal(session, application.id)
    proposals.save_proposal(
        session,
        actor=cycle.office(world),
        application_id=application.id,
        version=row.version_id if row else 0,
        wanted=Ruling(kind, **values),
    )


def placed(
    session: Session, world: World, application: Application, meeting: Meeting | None = None
) -> Meeting:
    """Propose to grant everything and put the case on the agenda of a meeting."""
    held = meeting or create_meeting(session, world)
    if queries.find_proposal(session, application.id) is None:
        propose(session, world, application)
    agenda.put_on_agenda(
        session,
        actor=cycle.office(world),
        application_id=application.id,
        meeting_id=held.id,
        papers=agenda.list_application_papers(session, application),
    )
    return held


@kept
def opened(session: Session, world: World, meeting: Meeting) -> Meeting:
    """Send the summons and open the meeting with chair, secretary and an attester."""
    actor = cycle.office(world)
    send_summons(session, world, meeting)
    open_meeting(session, actor=actor, meeting=meeting)
    rows = {one.person_id: one.id for one in cycle.facts(session, meeting).attendees}
    set_duties(
        session,
        actor=actor,
        meeting=meeting,
        chair_id=rows[world.chair.person_id],
        secretary_id=rows[world.director.person_id],
        attester_ids=[rows[world.board_users[2].person_id]],
        attestation_place="Kansliet i Älvby",
        attestation_on=meeting.held_on,
        attestation_time=time(16),
    )
    return meeting


def ruling(
    session: Session,
    application: Application,
    kind: DecisionKind = DecisionKind.GRANT,
    **values: Any,
) -> MatterRuling:
    """Return a checked ruling as a § or a motion holds it."""
    checked = proposals.validate_proposed_ruling(session, application, Ruling(kind, **values))
    return proposals.to_matter_ruling(session, application, checked)


def state(
    session: Session,
    world: World,
    application: Application,
    kind: DecisionKind = DecisionKind.GRANT,
    **values: Any,
) -> Decision:
    """Enter the ruling in the open § about the application."""
    treatment = next(
        each for each in list_open_treatments(session, application.case_id) if each.paragraph
    )
    return set_ruling(
        session,
        actor=cycle.office(world),
        meeting=treatment.meeting,
        paragraph_id=treatment.paragraph.id,
        ruling=ruling(session, application, kind, **values),
    )


def attested(session: Session, world: World, meeting: Meeting) -> None:
    """Read every decision, close the meeting, freeze the minutes and let everybody sign."""
    actor = cycle.office(world)
    cycle.read_every_decision(session, world, meeting)
    close_meeting(session, actor=actor, meeting=meeting, closed_at=time(14))
    cycle.freeze_and_sign(session, world, meeting)


@kept
def decided(
    session: Session,
    world: World,
    kind: DecisionKind = DecisionKind.GRANT,
    *,
    application: Application | None = None,
    **values: Any,
) -> Application:
    """Take an application the whole way to an attested decision."""
    found = application or ready(session, world)
    meeting = opened(session, world, placed(session, world, found))
    state(session, world, found, kind, **values)
    attested(session, world, meeting)
    session.refresh(found)
    return found


def clauses_of(session: Session, meeting: Meeting, case_id: int | None) -> Sequence[str]:
    """Return the att-satser of the § about a case as the minutes have them."""
    facts = cycle.facts(session, meeting)
    return next(one.clauses for one in facts.paragraphs if one.case_id == case_id)


def announced(session: Session, world: World, application: Application) -> None:
    """Let every kommun and the region post the minutes that decided an application."""
    meeting = agenda_queries.get_meeting_on(session, application.decided_on)
    cycle.post_at_members(session, world, meeting)
