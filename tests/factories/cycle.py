"""A meeting of the board taken through its life by the services, as far as a test wants it."""

from datetime import UTC, date, datetime, time

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.register.services import cases as register_cases
from app.decisions.notice_board.models import BoardWatch
from app.decisions.notice_board.services import postings
from app.documents.confirmations.services import confirm
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.routes.locking import margin_notes
from app.meetings.minutes.services import confirm_text
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting, open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures.officers import set_duties
from app.meetings.signing import services as signing
from tests.factories.people import PASSWORD, World, create_member_boards
from tests.support.second_factor import build_signing_credentials
from tests.support.snapshots import snapshot

HELD = date(2016, 11, 18)
AFTERNOON = datetime(2016, 11, 21, 13, 0, tzinfo=UTC)  # the Monday after, in Swedish time 14.00


def office(world: World) -> Actor:
    """Return the director as an actor."""
    return world.actor(world.director, Role.DIRECTOR)


@snapshot
def create_summoned_meeting(session: Session, world: World, held_on: date = HELD) -> Meeting:
    """Make a meeting with two items besides the standing ones and send its summons."""
    actor = office(world)
    meeting = agenda_services.create_meeting(
        session,
        actor=actor,
        body_id=world.board.id,
        held_on=held_on,
        starts_at=time(9),
        ends_at=time(14),
        place="Norrsele kommunhus, lokal Björnen",
    )
    case = register_cases.open_case(session, actor=actor, heading="Förlängning av tre insatser")
    agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading="Förlängning av tre insatser",
        kind=ItemKind.DECISION,
        case_id=case.id,
        clauses=["förlänga insatsen Aktivitetscoach till och med den 31 mars 2017"],
    )
    agenda.add_item(
        session, actor=actor, meeting=meeting, heading="Förstudie om psykisk hälsa", kind=ItemKind.INFORMATION
    )
    send_summons.send_summons(session, actor=actor, meeting=meeting, after_version=0, late_accepted=True)
    return meeting


@snapshot
def create_closed_meeting(session: Session, world: World, held_on: date = HELD) -> Meeting:
    """Hold the meeting: chair, secretary, an attester, every decision read, closed at 14.00."""
    return hold(session, world, create_summoned_meeting(session, world, held_on))


def hold(session: Session, world: World, meeting: Meeting) -> Meeting:
    """Open a meeting that has been summoned, read every decision, close it at 14.00."""
    open_with_duties(session, world, meeting)
    return close(session, world, meeting)


def open_with_duties(session: Session, world: World, meeting: Meeting) -> None:
    """Open a meeting that has been summoned, with a chair, a secretary and an attester."""
    actor, held_on = office(world), meeting.held_on
    open_meeting(session, actor=actor, meeting=meeting)
    attendance_ids = {attendee.person_id: attendee.id for attendee in load_minutes_facts(session, meeting).attendees}
    set_duties(
        session,
        actor=actor,
        meeting=meeting,
        chair_id=attendance_ids[world.chair.person_id],
        secretary_id=attendance_ids[world.director.person_id],
        attester_ids=[attendance_ids[world.board_users[2].person_id]],
        attestation_place="Kansliet i Älvby",
        attestation_on=held_on.replace(day=max(held_on.day, 28)),
        attestation_time=time(13),
    )


def close(session: Session, world: World, meeting: Meeting) -> Meeting:
    """Take the roll, read every decision and close the meeting at 14.00."""
    take_roll(session, world, meeting)
    read_every_decision(session, world, meeting)
    close_meeting(session, actor=office(world), meeting=meeting, closed_at=time(14))
    return meeting


def take_roll(session: Session, world: World, meeting: Meeting) -> None:
    """Store what a roll call stores, so that the lock does not ask about the attendance."""
    facts = load_minutes_facts(session, meeting)
    value = margin_notes._summarize_board(facts)
    confirm(
        session,
        actor=office(world),
        subject=margin_notes.build_subject(facts),
        key=margin_notes._ROLL_TAKEN,
        value=value,
    )


def read_every_decision(session: Session, world: World, meeting: Meeting) -> None:
    """Press save in every §, with a decision where one is asked for, and confirm its free text."""
    minutes = load_minutes_facts(session, meeting)
    for paragraph in minutes.paragraphs:
        needs_decision = paragraph.kind in {ItemKind.DECISION, ItemKind.ELECTION} and not paragraph.clauses
        decision = compute_decision(minutes, paragraph)
        paragraph_args = {"actor": office(world), "meeting": meeting, "paragraph_id": paragraph.id}
        paragraph_edits.save_paragraph(
            session,
            **paragraph_args,
            version=paragraph.version,
            heading=paragraph.heading,
            background=paragraph.background,
            clauses=["godkänna förslaget"] if needs_decision else [clause.text for clause in decision.typed],
            notes=paragraph.notes,
            confirmed=True,
        )
        if paragraph.case_id or paragraph.deliberation.in_turn:
            confirm_text(session, **paragraph_args)


def load_minutes_facts(session: Session, meeting: Meeting) -> MinutesFacts:
    """Return the whole minutes."""
    return queries.load_minutes(session, meeting.id)


@snapshot
def create_frozen_minutes(session: Session, world: World, held_on: date = HELD) -> tuple[Meeting, MinutesVersion]:
    """Hold a meeting and freeze its minutes; return the meeting and the version."""
    meeting = create_closed_meeting(session, world, held_on)
    return meeting, minutes_lock.freeze_minutes(session, actor=office(world), meeting=meeting)


def signers(world: World) -> list[User]:
    """Return the logins of chair, secretary and attester."""
    return [world.chair, world.director, world.board_users[2]]


def sign(session: Session, _meeting: Meeting, version: MinutesVersion, user: User) -> None:
    """Let one person sign in the tool."""
    signing.sign_in_tool(
        session,
        actor=Actor(user.id, user.person_id, user.person.name),
        version_id=version.id,
        sha256=version.sha256,
        **build_signing_credentials(session, user, PASSWORD),
    )


@snapshot
def sign_all(session: Session, world: World, meeting: Meeting, version: MinutesVersion) -> None:
    """Let chair, secretary and attester sign."""
    for user in signers(world):
        sign(session, meeting, version, user)
    session.flush()


@snapshot
def freeze_and_sign(session: Session, world: World, meeting: Meeting) -> MinutesVersion:
    """Take the minutes of a closed meeting to their attestation."""
    version = minutes_lock.freeze_minutes(session, actor=office(world), meeting=meeting)
    for user in signers(world):
        sign(session, meeting, version, user)
    session.flush()
    return version


@snapshot
def create_attested_minutes(session: Session, world: World, held_on: date = HELD) -> tuple[Meeting, MinutesVersion]:
    """Hold a meeting and have its minutes signed; return the meeting and the version."""
    meeting, version = create_frozen_minutes(session, world, held_on)
    sign_all(session, world, meeting, version)
    return meeting, version


def record_board_watch(session: Session, until: datetime, since: datetime = AFTERNOON) -> None:
    """Record that the notice board was served without a break between two moments."""
    session.add(BoardWatch(first_seen_at=since, last_seen_at=until, longest_pause=300))
    session.flush()


def post_at_members(session: Session, world: World, meeting: Meeting) -> None:
    """Give the kommuner and the region their boards, and register the notice on each today."""
    for board in create_member_boards(session, world):
        postings.register_postings(
            session, actor=office(world), meeting_id=meeting.id, board_ids=[board.id], posted_on=clock.today()
        )
    session.flush()


STAGES = (create_summoned_meeting, create_closed_meeting, create_frozen_minutes, create_attested_minutes)
