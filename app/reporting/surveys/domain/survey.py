"""The building blocks, state machine and permissions of a survey. Pure."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.funding.figures.domain.measures import GENDERS, Gender
from app.funding.initiatives.domain import has_applicant_role, is_on_owner_side
from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import StateMachine, Transition

SEE_SURVEYS = permission("surveys.see", is_office, is_board, is_auditor)
HANDLE_SURVEYS = permission("surveys.handle", is_office)
HAND_OUT = permission("surveys.hand_out", is_office, (has_applicant_role, is_on_owner_side))
MAX_ANSWERS = 10
_NEGATIVE_ANSWER = re.compile(
    r"\b(?:nej|aldrig|sällan|inte|ej|ing(?:en|et|a)|dålig|missnöjd|sämre|sämst|svår|otrygg|lågt?)"
    r"(?:t|a)?\b",
    re.IGNORECASE,
)
_NO_GRADE = re.compile(
    r"\b(?:vet (?:ej|inte)|(?:ej|inte) (?:aktuell|relevant|tillämp)|ingen (?:uppfattning|åsikt)"
    r"|(?:vill|kan) (?:ej|inte) (?:svara|bedöma|uppge|ta ställning)|minns (?:ej|inte)|avstår)",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Group:
    """Respondents who get the same questions. Its key is the same from year to year."""

    key: str
    name: str
    asks_gender: bool = False

    @property
    def genders(self) -> tuple[Gender, ...]:
        """The genders that its answers are counted separately for."""
        return tuple(GENDERS) if self.asks_gender else (Gender.ALL,)


@dataclass(frozen=True, slots=True)
class AskedQuestion:
    """One question to one group; its key is the same from year to year.

    ``answers`` go from the lowest to the highest. The key figure is the share that gave one of the
    ``positive`` highest; with none there is no key figure.
    """

    key: str
    group: str
    text: str
    answers: tuple[str, ...]
    positive: int
    indicator: int | None = None
    help: str = ""

    @property
    def highest(self) -> tuple[str, ...]:
        """The answers that the key figure counts as positive."""
        return self.answers[len(self.answers) - self.positive :]


@dataclass(frozen=True, slots=True)
class Questionnaire:
    """The questions for one group. They are fixed once the survey opens."""

    group: Group
    questions: tuple[AskedQuestion, ...]


class SurveyState(StrEnum):
    """The state of a survey."""

    DRAFT = "draft"
    OPEN = "open"
    CLOSED = "closed"
    PUBLISHED = "published"


class SurveyEvent(StrEnum):
    """What can happen to a survey."""

    OPEN = "open"
    CLOSE = "close"
    PUBLISH = "publish"
    WITHDRAW = "withdraw"


COUNTED_STATES = (SurveyState.CLOSED, SurveyState.PUBLISHED)
STATE_TAGS = {
    SurveyState.DRAFT: ("draft", "Utkast"),
    SurveyState.OPEN: ("current", "Öppen"),
    SurveyState.CLOSED: ("locked", "Stängd"),
    SurveyState.PUBLISHED: ("done", "Publicerad"),
}


def list_steps(state: SurveyState) -> list[dict[str, str]]:
    """Return the steps of the stepper. The last is done as soon as it is reached."""
    labels = [label for _, label in STATE_TAGS.values()]
    done = len(labels) if state is SurveyState.PUBLISHED else list(STATE_TAGS).index(state)
    return [
        {"label": label, "state": "done" if index < done else "current" if index == done else "coming"}
        for index, label in enumerate(labels)
    ]


@dataclass(frozen=True, slots=True)
class Readiness:
    """The facts that decide whether a survey can be opened."""

    with_questions: frozenset[str]  # the groups that have questions
    with_links: frozenset[str]  # the groups that have links
    overdue: bool


def _check_has_links(facts: Readiness) -> str | None:
    return None if facts.with_links else "survey.no_links"


def _check_has_questions(facts: Readiness) -> str | None:
    return None if facts.with_questions and facts.with_links <= facts.with_questions else "survey.no_questions"


def _check_not_overdue(facts: Readiness) -> str | None:
    return "survey.overdue" if facts.overdue else None


# Rule ANON: a survey is never reopened, since comparing two results could reveal one answer.
SURVEY_MACHINE: StateMachine[SurveyState, SurveyEvent, Readiness] = StateMachine(
    "survey",
    SurveyState.DRAFT,
    [
        Transition(
            SurveyState.DRAFT,
            SurveyEvent.OPEN,
            SurveyState.OPEN,
            (_check_has_questions, _check_has_links, _check_not_overdue),
        ),
        Transition(SurveyState.OPEN, SurveyEvent.CLOSE, SurveyState.CLOSED),
        Transition(SurveyState.CLOSED, SurveyEvent.PUBLISH, SurveyState.PUBLISHED),
        Transition(SurveyState.PUBLISHED, SurveyEvent.WITHDRAW, SurveyState.CLOSED),
    ],
)


def is_overdue(last_day: date | None, today: date) -> bool:
    """Say whether the last day to answer has passed."""
    return last_day is not None and last_day < today


def filter_group_questions(group: str, questions: Sequence[AskedQuestion]) -> list[AskedQuestion]:
    """Return a group's questions, in their order."""
    return [question for question in questions if question.group == group]


def seems_best_first(answers: Sequence[str]) -> bool:
    """Return whether the answers seem ordered best first, as in "Ja, Delvis, Nej"."""
    graded = [answer for answer in answers if not _NO_GRADE.search(answer)]
    return bool(graded and _NEGATIVE_ANSWER.search(graded[-1]) and not _NEGATIVE_ANSWER.search(graded[0]))


def require_valid_question(question: AskedQuestion, others: Sequence[AskedQuestion]) -> None:
    """Refuse a question that cannot be answered or counted, or that its group has already."""
    distinct_count = len({answer.casefold() for answer in question.answers})
    if distinct_count != len(question.answers) or not 1 < distinct_count <= MAX_ANSWERS:
        raise DomainError("survey.answers", field="answers")
    if not 0 <= question.positive < distinct_count:
        raise DomainError("survey.positive", field="positive", most=distinct_count - 1)
    if question.positive and (ungraded_answer := next(filter(_NO_GRADE.search, question.answers), "")):
        raise DomainError("survey.no_grade", field="answers", answer=ungraded_answer)
    siblings = [other for other in filter_group_questions(question.group, others) if other.key != question.key]
    if question.text.casefold() in {other.text.casefold() for other in siblings}:
        raise DomainError("survey.question_twice", field="text")
