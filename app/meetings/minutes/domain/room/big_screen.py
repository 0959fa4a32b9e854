"""What the room's big screen shows of the current §. Pure.

The screen never shows drafts, notes or the secretary's background. The proposal is the one that was
sent, and a secret ballot shows only its totals.
"""

from dataclasses import dataclass

from app.association.organisation.domain.quorum import Quorum
from app.meetings.minutes.domain.attendance.presence import is_recused_in_any_part
from app.meetings.minutes.domain.attendance.recusal_text import list_recused_at
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.domain.voting.ballot_results import compute_result, describe_ballot_question
from app.meetings.minutes.domain.voting.motions import motion_sentences
from app.meetings.minutes.domain.voting.question_results import is_settled

_CHANGED_PROPOSAL_LEAD = "Förslaget, ändrat efter kallelsen:"
_MAX_MOTIONS_IN_LARGE_TYPE = 2  # however short, each takes a line
_MAX_CHARS_IN_LARGE_TYPE = 420  # characters that fit in large type on a screen of 1080 lines


@dataclass(frozen=True, slots=True)
class WallBallot:
    """One ballot as it is read out: what was voted on, and what it came to."""

    about: str
    outcome: str


@dataclass(frozen=True, slots=True)
class WallLine:
    """One § in the screen's list of all §§."""

    label: str
    heading: str
    place: int
    current: bool


# What the room reads of a matter that is settled.
_OUTCOME_LABELS = {
    Outcome.DECIDED: "Beslutat",
    Outcome.TABLED: "Bordlagt",
    Outcome.REFERRED_BACK: "Återremitterat",
    Outcome.WITHDRAWN: "Utgår",
    Outcome.UNTREATED: "Behandlas inte",
    Outcome.FILED: "Lagt till handlingarna",
    Outcome.NOTED: "Antecknat",
}


@dataclass(frozen=True, slots=True)
class Wall:
    """What the room's big screen shows for one §."""

    label: str
    heading: str
    case_number: str
    quorum: Quorum
    closed_doors: bool
    chair: str
    lead: str  # "Styrelsen föreslås besluta"
    proposal: tuple[str, ...]
    motions: tuple[str, ...]
    recused: tuple[str, ...]
    ballots: tuple[WallBallot, ...]
    ended: str = ""  # "Beslutat", once it has been said what became of the matter
    decision: tuple[str, ...] = ()
    agenda: tuple[WallLine, ...] = ()

    @property
    def long(self) -> bool:
        """Whether there is so much text that the screen needs smaller type."""
        ballot_texts = [text for ballot in self.ballots for text in (ballot.about, ballot.outcome)]
        return len(self.motions) > _MAX_MOTIONS_IN_LARGE_TYPE or (
            sum(map(len, [*(self.decision if self.ended else self.proposal), *self.motions, *ballot_texts]))
            > _MAX_CHARS_IN_LARGE_TYPE
        )


def build_wall(facts: MinutesFacts, place: int, reader_id: int | None = None) -> Wall:
    """Build the big screen's view of a §; behind closed doors it shows only that fact.

    A reader (``reader_id``, a person id) who is recused cannot follow the deliberation on their own
    device either (rule K12).
    """
    paragraph = facts.at(place)
    closed_doors = paragraph.behind_closed_doors
    reader_is_recused = any(p.person_id == reader_id and is_recused_in_any_part(p, place) for p in facts.attendees)
    chair = facts.table.chair(place)
    hidden = closed_doors or reader_is_recused or not is_settled(facts, paragraph)
    ended = "" if hidden else _OUTCOME_LABELS.get(paragraph.outcome, "")
    return Wall(
        label=paragraph.label,
        heading=_public_heading(paragraph),
        case_number="" if closed_doors else paragraph.case_number,
        quorum=facts.table.quorum(place),
        closed_doors=closed_doors,
        chair=chair.name if chair else "",
        lead=facts.charter.proposal_words if paragraph.summoned_proposal is None else _CHANGED_PROPOSAL_LEAD,
        proposal=() if closed_doors else paragraph.proposal,
        motions=() if closed_doors or reader_is_recused else tuple(motion_sentences(facts, place)),
        recused=list_recused_names(facts, place),
        ballots=() if closed_doors or reader_is_recused else _build_wall_ballots(facts, paragraph),
        ended=ended,
        decision=paragraph.clauses if ended else (),  # until then it is a draft
        agenda=tuple(
            WallLine(other.label, _public_heading(other), other.place, other is paragraph) for other in facts.paragraphs
        ),
    )


def _public_heading(paragraph: ParagraphFacts) -> str:
    return "" if paragraph.behind_closed_doors else paragraph.heading


def list_recused_names(facts: MinutesFacts, place: int) -> tuple[str, ...]:
    """Return the names of those who are recused at a place (rule K12)."""
    return tuple(f"{person.name}{where}" for person, where in list_recused_at(facts, place))


def _build_wall_ballots(facts: MinutesFacts, paragraph: ParagraphFacts) -> tuple[WallBallot, ...]:
    paragraph_ballots = paragraph.deliberation.ballots
    wall_ballots = (
        WallBallot(
            describe_ballot_question(facts, paragraph.place, held_ballot),
            compute_result(facts, paragraph.place, held_ballot).sentence,
        )
        for held_ballot in paragraph_ballots
    )
    return tuple(ballot for ballot in wall_ballots if ballot.outcome)
