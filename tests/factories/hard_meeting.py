"""A meeting where everything happens, played through the services; every name is invented.

Six seats, one of them vacant, so that the votes can be equal. What the minutes are to say about it
stands in tests/data/hard_meeting.txt, § by §.
"""

from dataclasses import dataclass, field
from datetime import date, time
from pathlib import Path
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.models import Setting
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import edit_conflicts
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision import decision
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import (
    BallotFacts,
    CandidateFacts,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    Option,
    PropositionFacts,
    StatementFacts,
)
from app.meetings.minutes.domain.terms import (
    BallotKind,
    ChangeKind,
    Choice,
    Mode,
    MotionKind,
    OptionKind,
    Outcome,
    RecusalGround,
    Ruling,
    StatementKind,
)
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION, TODAY
from app.meetings.minutes.services.attendance import presence_changes, roll_call
from app.meetings.minutes.services.attendance.roll_call import ModeMark, RosterMark
from app.meetings.minutes.services.decision import outcomes, rulings
from app.meetings.minutes.services.lifecycle.breaks import adjourn
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting, open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures.officers import set_duties
from app.meetings.minutes.services.voting import deliberation
from tests.factories.cycle import office
from tests.factories.people import World
from tests.support.snapshots import snapshot

HELD = date(2017, 2, 24)
SEATS = 6
_SAID = Path(__file__).parents[1] / "data" / "hard_meeting.txt"
YES, NO, ABSTAINS = Choice.YES, Choice.NO, Choice.ABSTAINS

# Heading, kind and proposal of the meeting's own items.
ITEMS: tuple[tuple[str, ItemKind, tuple[str, ...]], ...] = (
    (
        "Förlängning av insatsen Språnget",
        ItemKind.DECISION,
        ("förlänga insatsen Språnget till och med den 31 december 2017",),
    ),
    ("Budget för grundutbildningen", ItemKind.DECISION, ("anslå 120 000 kr till grundutbildningen 2017",)),
    ("Ansökan om Växthuset", ItemKind.DECISION, ("bevilja Växthuset medfinansiering med högst 300 000 kr för 2017",)),
    ("Val av representant i länsnätverket", ItemKind.ELECTION, ("välja en representant i länsnätverket för 2017",)),
    (
        "Yttrande över regionens rapport",
        ItemKind.DECISION,
        ("avge kansliets förslag till yttrande som förbundets eget",),
    ),
    ("Ny lokal för kansliet", ItemKind.DECISION, ("ge förbundschefen i uppdrag att säga upp kansliets lokal",)),
)


@dataclass
class MeetingScript:
    """A meeting in progress, with lookups of attendees and paragraphs."""

    session: Session
    world: World
    meeting: Meeting
    actor: Actor
    rows: dict[str, int] = field(default_factory=dict)  # given name: id on the roster

    def at(self, heading: str) -> int:
        """Return the id of the § with a heading."""
        return next(paragraph.id for paragraph in self.facts.paragraphs if paragraph.heading == heading)

    @property
    def facts(self) -> MinutesFacts:
        """Return the current minutes."""
        return queries.load_minutes(self.session, self.meeting.id)

    def do(self, service: Any, **values: Any) -> Any:
        """Call a meeting service with this session, actor and meeting."""
        return service(self.session, actor=self.actor, meeting=self.meeting, **values)


@snapshot
def play_meeting(session: Session, world: World) -> MeetingScript:
    """Plan, summon, hold and close the meeting."""
    play = plan_meeting(session, world)
    play.do(send_summons.send_summons, after_version=0, late_accepted=True)
    play.do(open_meeting)
    play.rows = {attendee.name.partition(" ")[0]: attendee.id for attendee in play.facts.attendees}
    record_attendance(play)
    for record_item in (
        record_extension_item,
        record_budget_item,
        record_application_item,
        record_election_item,
        record_opinion_item,
        record_premises_item,
    ):
        record_item(play)
    play.do(close_meeting, closed_at=time(14, 30))
    record_dissent_reasons(play)
    return play


def set_board_seats(session: Session) -> None:
    """Let the charter say how many seats the board has."""
    session.add(Setting(name="board_seats", value=SEATS, changed_at=clock.now()))


@snapshot
def plan_meeting(session: Session, world: World) -> MeetingScript:
    """Plan the meeting with its own items, in a board of six seats."""
    set_board_seats(session)
    actor = office(world)
    meeting = agenda_services.create_meeting(
        session,
        actor=actor,
        body_id=world.board.id,
        held_on=HELD,
        starts_at=time(9),
        ends_at=time(15),
        place="Kansliet, Storgatan 1, Älvby",
    )
    for heading, kind, clauses in ITEMS:
        agenda.add_item(session, actor=actor, meeting=meeting, heading=heading, kind=kind, clauses=clauses)
    return MeetingScript(session, world, meeting, actor)


def record_attendance(play: MeetingScript) -> None:
    """Seats, a vacant one, distance, duties, and who comes and goes."""
    rows = play.rows
    play.do(
        roll_call.set_attendance,
        marks=[
            RosterMark(rows["Kent"], present=True),
            RosterMark(rows["Rut"], present=True),
            RosterMark(rows["Jon"], present=True),
            RosterMark(rows["Hans"], present=True),
            RosterMark(rows["Britt"], present=False),
            RosterMark(rows["Asta"], present=False),
        ],
    )
    play.do(
        roll_call.set_distance,
        basis="styrelsens beslut den 18 november 2016, § 62",
        marks=[
            ModeMark(rows["Mats"], Mode.VIDEO),
            ModeMark(rows["Jon"], Mode.AUDIO, "att kameran på mötesplatsen har gått sönder"),
        ],
    )
    play.do(
        set_duties,
        chair_id=rows["Bo"],
        secretary_id=rows["Maj"],
        attester_ids=[rows["Ann"], rows["Kent"]],
        attestation_place="Kansliet i Älvby",
        attestation_on=date(2017, 3, 6),
        attestation_time=time(13),
    )


def record_extension_item(play: MeetingScript) -> None:
    """Record two recusals in one §, and a third that is examined and rejected."""
    paragraph_id, rows = play.at(ITEMS[0][0]), play.rows
    span = {"from_paragraph_id": paragraph_id, "to_paragraph_id": paragraph_id}
    play.do(
        presence_changes.recuse,
        attendance_id=rows["Kent"],
        ground_kind=RecusalGround.REPRESENTS,
        substitute_id=rows["Hans"],
        **span,
    )
    play.do(
        presence_changes.recuse,
        attendance_id=rows["Mia"],
        ruling=Ruling.RECUSED,
        ground_kind=RecusalGround.PARTY,
        raised_by_id=rows["Ann"],
        substitute_id=rows["Jon"],
        **span,
    )
    play.do(
        presence_changes.recuse,
        attendance_id=rows["Mats"],
        ruling=Ruling.NOT_RECUSED,
        ground_kind=RecusalGround.OTHER,
        raised_by_id=rows["Bo"],
        **span,
    )
    decide(play, paragraph_id, ITEMS[0][2])


def decide(play: MeetingScript, paragraph_id: int, clauses: tuple[str, ...]) -> None:
    """Type the att-satser of a §, and confirm them if that is asked for."""
    facts = play.facts
    paragraph = facts.by_id(paragraph_id)
    play.do(
        paragraph_edits.save_paragraph,
        paragraph_id=paragraph_id,
        version=paragraph.version,
        heading=paragraph.heading,
        background=paragraph.background,
        clauses=clauses,
        keys=[clause.key for clause in decision.compute_decision(facts, paragraph).typed],
        notes=paragraph.notes,
        dispatch_to=paragraph.dispatch_to,
        confirmed=True,
    )
    play.do(rulings.confirm_text, paragraph_id=paragraph_id)


def record_budget_item(play: MeetingScript) -> None:
    """A substitute in the vacant seat for this § only; equal votes, decided by the chair."""
    paragraph_id, rows = play.at(ITEMS[1][0]), play.rows
    play.do(
        presence_changes.add_change,
        attendance_id=rows["Rut"],
        kind=ChangeKind.SERVING,
        from_paragraph_id=paragraph_id,
        to_paragraph_id=paragraph_id,
        vacant=True,
    )
    motions = [
        MotionFacts(0, MotionKind.APPROVAL, (rows["Kent"], rows["Mia"])),
        MotionFacts(0, MotionKind.REJECTION, (rows["Mats"],)),
        MotionFacts(0, MotionKind.AMENDMENT, (rows["Ann"],), "beloppet är 100 000 kr", True),
    ]
    for motion in motions:
        play.do(deliberation.save_motion, paragraph_id=paragraph_id, motion=motion)
    record_proposition(play, paragraph_id, PROPOSAL, REJECTION)
    votes = {"Bo": YES, "Kent": YES, "Mia": YES, "Ann": NO, "Mats": NO, "Rut": NO}
    record_ballot(play, paragraph_id, votes, yes=PROPOSAL, no=REJECTION, casting=YES)
    decide(play, paragraph_id, ITEMS[1][2])
    rejection_motion_id = next(
        motion.id
        for paragraph in play.facts.paragraphs
        if paragraph.id == paragraph_id
        for motion in paragraph.deliberation.motions
        if motion.kind is MotionKind.REJECTION
    )
    play.do(
        deliberation.save_dissent,
        paragraph_id=paragraph_id,
        dissent=DissentFacts(0, rows["Mats"], motion_id=rejection_motion_id),
    )
    adjourned = {"starts_at": time(11, 30), "ends_at": time(12, 30)}
    play.do(adjourn, paragraph_id=paragraph_id, **adjourned)


def record_proposition(play: MeetingScript, paragraph_id: int, winner: Option, loser: Option) -> None:
    proposition = PropositionFacts(0, winner=winner, loser=loser)
    play.do(deliberation.save_proposition, paragraph_id=paragraph_id, proposition=proposition)


def record_ballot(
    play: MeetingScript,
    paragraph_id: int,
    votes: dict[str, Choice],
    *,
    yes: Option,
    no: Option,
    labels: tuple[str, str] = ("", ""),
    casting: Choice | None = None,
) -> None:
    """Take a vote by name."""
    ballot = BallotFacts(
        0,
        yes=yes,
        no=no,
        yes_means=labels[0],
        no_means=labels[1],
        votes=tuple((play.rows[name], choice) for name, choice in votes.items()),
        casting=casting,
    )
    play.do(deliberation.save_ballot, paragraph_id=paragraph_id, ballot=ballot)


def record_application_item(play: MeetingScript) -> None:
    """Two ballots in one §; in the second a yes is for rejection. One abstains, one stays out."""
    paragraph_id, rows = play.at(ITEMS[2][0]), play.rows
    referral_motion = MotionFacts(
        0, MotionKind.REFERRAL_BACK, (rows["Ann"],), ending=Ending(Outcome.REFERRED_BACK, "budgeten ska förtydligas")
    )
    saved = play.do(deliberation.save_motion, paragraph_id=paragraph_id, motion=referral_motion)
    referral = Option(OptionKind.MOTION, saved.id)
    rejection = MotionFacts(0, MotionKind.REJECTION, (rows["Kent"],))
    play.do(deliberation.save_motion, paragraph_id=paragraph_id, motion=rejection)
    play.do(deliberation.set_not_taking_part, paragraph_id=paragraph_id, attendance_ids=[rows["Mia"]])
    record_proposition(play, paragraph_id, TODAY, referral)
    first_votes = {"Bo": YES, "Kent": YES, "Mats": YES, "Ann": NO}
    record_ballot(play, paragraph_id, first_votes, yes=TODAY, no=referral)
    record_proposition(play, paragraph_id, REJECTION, PROPOSAL)
    second_votes = {"Bo": YES, "Kent": YES, "Mats": NO, "Ann": ABSTAINS}
    labels = ("avslag på ansökan", "bifall till ansökan")
    record_ballot(play, paragraph_id, second_votes, yes=REJECTION, no=PROPOSAL, labels=labels)
    reasons = "motivera avslaget med att insatsen inte bygger på ett gemensamt behov"
    decide(play, paragraph_id, (reasons,))
    statement = StatementFacts(
        0,
        StatementKind.PARTICULAR,
        "Jag hade velat se en fördjupad beredning innan styrelsen tog ställning.",
        rows["Ann"],
    )
    play.do(deliberation.save_statement, paragraph_id=paragraph_id, statement=statement)


def record_election_item(play: MeetingScript) -> None:
    """An election by slips, where the votes are equal and the lot decides."""
    paragraph_id = play.at(ITEMS[3][0])
    ballot = BallotFacts(
        0,
        kind=BallotKind.ELECTION,
        secret=True,
        abstain_count=1,
        candidates=(CandidateFacts("Kent Arvidsson", 2), CandidateFacts("Mia Brolin", 2)),
        lot_fell_on="Mia Brolin",
    )
    play.do(deliberation.save_ballot, paragraph_id=paragraph_id, ballot=ballot)
    decide(play, paragraph_id, ("välja Mia Brolin till representant i länsnätverket för 2017",))


def record_opinion_item(play: MeetingScript) -> None:
    """Another chair and another secretary for one §, behind closed doors, attested at once."""
    paragraph_id, rows = play.at(ITEMS[4][0]), play.rows
    span = {"from_paragraph_id": paragraph_id, "to_paragraph_id": paragraph_id}
    play.do(presence_changes.add_change, attendance_id=rows["Ann"], kind=ChangeKind.CHAIRING, **span)
    play.do(outcomes.set_closed_doors, paragraph_id=paragraph_id, closed=True)
    decide(play, paragraph_id, ITEMS[4][2])
    play.do(minutes_lock.declare_immediate, paragraph_id=paragraph_id)


def record_premises_item(play: MeetingScript) -> None:
    """The matter is tabled until the meeting in June."""
    paragraph_id = play.at(ITEMS[5][0])
    play.do(outcomes.set_outcome, paragraph_id=paragraph_id, outcome=Outcome.TABLED, until=date(2017, 6, 16))


def record_dissent_reasons(play: MeetingScript) -> None:
    """Add the dissenter's written reasons before the attestation."""
    paragraph_id = play.at(ITEMS[1][0])
    paragraph = next(candidate for candidate in play.facts.paragraphs if candidate.id == paragraph_id)
    dissent = paragraph.deliberation.dissents[0]
    play.do(
        deliberation.save_dissent,
        paragraph_id=paragraph_id,
        version=edit_conflicts.content_version(dissent),
        dissent=DissentFacts(
            dissent.id, dissent.attendee_id, dissent.motion_id, "Utbildningen bör bekostas av medlemmarna var för sig."
        ),
    )


def read_expected_text() -> dict[str, list[str]]:
    """Return the expected lines of the minutes by paragraph heading."""
    lines_by_heading: dict[str, list[str]] = {}
    for line in _SAID.read_text(encoding="utf-8").splitlines():
        if line.startswith("# "):
            lines_by_heading[line.removeprefix("# ")] = []
        elif line:
            lines_by_heading[list(lines_by_heading)[-1]].append(line)
    return lines_by_heading
