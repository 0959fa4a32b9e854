"""The questions that the chair can put at a §, and their standard wording (rule K3). Pure."""

from dataclasses import dataclass, field
from itertools import combinations

from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.facts import MinutesFacts, MotionFacts, Option, ParagraphFacts
from app.meetings.minutes.domain.terms import MotionKind, OptionKind
from app.meetings.minutes.domain.voting import motions

PROPOSAL = Option(OptionKind.PROPOSAL)
REJECTION = Option(OptionKind.REJECTION)
TODAY = Option(OptionKind.TODAY)


@dataclass(frozen=True, slots=True)
class Question:
    """Two options against each other. Either may be the yes side of a ballot."""

    first: Option
    second: Option
    # Of the main question, where it is put: the amendments that stand in the proposal's place,
    amended_by: tuple[MotionFacts, ...] = field(default=(), compare=False)
    # and whether the proposal has lost, so that only this question can bring it back.
    is_renewed: bool = field(default=False, compare=False)

    @property
    def sides(self) -> tuple[Option, Option]:
        return self.first, self.second

    @property
    def token(self) -> str:
        return f"{self.first.token}-{self.second.token}"

    def opposite(self, option: Option) -> Option:
        return self.second if option == self.first else self.first


MAIN_QUESTION = Question(PROPOSAL, REJECTION)
POINT_OF_ORDER = Question(Option(OptionKind.ORDER_FOR), Option(OptionKind.ORDER_AGAINST))


def option_of(motion: MotionFacts) -> Option:
    return Option(OptionKind.MOTION, motion.id)


def motion_of(paragraph: ParagraphFacts, option: Option) -> MotionFacts | None:
    """Return the standing motion behind an option; None for other options."""
    standing = paragraph.deliberation.active_motions
    return next((motion for motion in standing if motion.id == option.motion_id), None)


def list_questions(paragraph: ParagraphFacts) -> list[Question]:
    """List every question that the standing motions allow, in the usual order of putting."""
    standing = paragraph.deliberation.active_motions
    postponing = [option_of(motion) for motion in standing if motion.kind in motions.POSTPONING]
    competing = [motion for motion in standing if motions.replaces_parts(motion)]
    return [
        *(Question(TODAY, option) for option in postponing),
        *(Question(PROPOSAL, option_of(motion)) for motion in competing),
        *(
            Question(option_of(first), option_of(second))
            for first, second in combinations(competing, 2)
            if motions.overlap(first.keys, second.keys)
        ),
        MAIN_QUESTION,
        *(Question(option_of(motion), REJECTION) for motion in standing if motion.kind in motions.NEEDS_TEXT),
        POINT_OF_ORDER,
    ]


def find_question(paragraph: ParagraphFacts, side: Option | None, other: Option | None) -> Question | None:
    """Return the question between two options, if it can be put."""
    return next((q for q in list_questions(paragraph) if set(q.sides) == {side, other}), None)


def is_rejection_moved(paragraph: ParagraphFacts) -> bool:
    """Return whether a standing motion asks to reject the whole proposal."""
    return any(map(rejects_proposal, paragraph.deliberation.active_motions))


def rejects_proposal(motion: MotionFacts) -> bool:
    return motion.kind is MotionKind.REJECTION and not motion.keys and motion.target_id is None


@dataclass(frozen=True, slots=True)
class Wording:
    """The standard words for one side of a question."""

    means: str  # "Ja-röst innebär bifall till förslaget"
    finding: str  # "Ordföranden finner att styrelsen bifaller förslaget"
    decided: str  # "Styrelsen har därmed beslutat att bifalla förslaget"


def word_option(facts: MinutesFacts, paragraph: ParagraphFacts, question: Question, option: Option) -> Wording:
    """Return the standard wording for one side of a question; empty for a point of order."""
    body = motions.format_body_name(facts)
    if question == POINT_OF_ORDER:
        return Wording("", "", "")
    if question.first == TODAY:
        return _word_postponement(facts, paragraph, question, option)
    if option == REJECTION:
        name = name_side(facts, paragraph, question, question.first)
        return Wording(f"avslag på {name}", f"{body} avslår {name}", f"att avslå {name}")
    name = name_side(facts, paragraph, question, option)
    if name == _word_standing_decision(paragraph):
        return Wording(name, name.removeprefix("att "), name)
    return Wording(f"bifall till {name}", f"{body} bifaller {name}", f"att bifalla {name}")


def _word_postponement(facts: MinutesFacts, paragraph: ParagraphFacts, question: Question, option: Option) -> Wording:
    motion = motion_of(paragraph, question.second)
    parts = standard_clauses.format_parts(motions.list_part_texts(paragraph, motion.keys if motion else ()))
    if option == TODAY:
        finding = f"ärendet ska avgöras i dag{parts}"
        return Wording("avgörande i dag", finding, f"att avgöra ärendet i dag{parts}")
    tables = motion is not None and motion.kind is MotionKind.TABLING
    noun, verb = ("bordläggning", "bordlägga") if tables else ("återremiss", "återremittera")
    return Wording(
        noun + _name_postponer(facts, paragraph, question), f"ärendet ska {verb}s{parts}", f"att {verb} ärendet{parts}"
    )


def name_side(facts: MinutesFacts, paragraph: ParagraphFacts, question: Question, option: Option) -> str:
    """Name a motion, or the proposal as it stands at this question."""
    if motion := motion_of(paragraph, option):
        return motions.name_motion(facts, paragraph, motion)
    if not question.amended_by:
        return _word_standing_decision(paragraph) or "förslaget"
    names = join_words(motions.name_motion(facts, paragraph, amendment) for amendment in question.amended_by)
    return f"förslaget med ändring enligt {names}" if question.amended_by[0].keys else names


def _word_standing_decision(paragraph: ParagraphFacts) -> str:
    """Word the side that a motion stands against, if the § has no proposal but a decision to reconsider."""
    rulings = [motion.ruling for motion in paragraph.deliberation.active_motions if not paragraph.draft.ruling]
    return next((f"att {ruling.replaces} står fast" for ruling in rulings if ruling and ruling.replaces), "")


def _name_postponer(facts: MinutesFacts, paragraph: ParagraphFacts, question: Question) -> str:
    """Return " enligt Karin Wallmarks yrkande" if several motions ask for this postponement."""
    motion, standing = motion_of(paragraph, question.second), paragraph.deliberation.active_motions
    if motion is None or facts.keeps_old_wording(paragraph):
        return ""
    is_one_of_several = any(other != motion and other.kind is motion.kind for other in standing)
    return f" enligt {motions.name_motion(facts, paragraph, motion)}" if is_one_of_several else ""


def word_question(facts: MinutesFacts, paragraph: ParagraphFacts, question: Question) -> str:
    """Word a question as it follows "ställer proposition på" in the minutes."""
    if question == POINT_OF_ORDER:
        return "en ordningsfråga"
    name = name_side(facts, paragraph, question, question.first)
    if question == MAIN_QUESTION and not (is_rejection_moved(paragraph) or question.is_renewed):
        return f"bifall till {name}"
    if question == MAIN_QUESTION and not (question.amended_by or question.is_renewed):
        return "bifall respektive avslag"
    if question.first == TODAY:
        noun = word_option(facts, paragraph, question, question.second).means
        return f"{noun} mot avgörande i dag"
    if question.second == REJECTION:
        return f"bifall respektive avslag på {name}"
    return " mot ".join(name_side(facts, paragraph, question, option) for option in question.sides)
