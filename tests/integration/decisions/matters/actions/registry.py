"""How an action is registered, and the preconditions and choices that many of them share."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date

from app.funding.agreements import queries as agreement_queries
from app.funding.applications.domain.states import ApplicationState
from tests.integration.decisions.matters.checks import YEAR
from tests.integration.decisions.matters.model import find_in_effect

KR = 100
FIRST_DAY = date(YEAR, 2, 24)
PERCENTS = (100, 80, 60, 40, 20, 0)  # of what is applied for in the first year; 0 rejects it all
BOOLEANS = (False, True)
WRITERS = (0, 1)
MOTIONS = (
    *("amendment",) * 3,
    "addition",
    "rejection",
    "tabling",
    "referral_back",
    "tabling of the ruling",
    "tabling of the rest",
)
BEFORE_OPENING = ("planned", "drafting", "summoned")
WRITING = ("in_session", "minutes_drafting")


@dataclass(frozen=True)
class Action:
    """``list_targets`` is its precondition: it can be taken on each thing in that list."""

    weight: int
    list_targets: Callable
    choices: dict[str, tuple]
    take: Callable


ACTIONS: dict[str, Action] = {}


def action(weight, list_targets, **choices):
    """Register a function of the office as an action. A script that omits an argument gets its first choice."""

    def register(method):
        ACTIONS[method.__name__] = Action(weight, list_targets, choices, method)
        return method

    return register


def meetings_in(*states, where=lambda _meeting: True):
    return lambda office: [m for m in office.meetings if m.state in states and where(m)]


def paragraphs(where):
    return lambda office: [p for p in office.paragraphs if where(p)]


def open_paragraphs(where=lambda _paragraph: True):
    return paragraphs(lambda p: p.is_open and p.meeting.decides and not p.is_untreated and where(p))


def cases(where):
    return lambda office: [case for case in office.applications if where(office, case)]


def requests(where):
    return lambda office: list(filter(where, office.list_requests()))


def is_waiting(office, case):
    state = office.get_application(case).state
    return case.proposal is not None and state is ApplicationState.READY_FOR_BOARD


def is_pending(office, case):
    return find_in_effect(office.paragraphs, case) is None


def is_granted(office, case):
    effect = find_in_effect(office.paragraphs, case)
    return effect is not None and effect[1].total > 0


def has_agreement(office, case, *states):
    agreement = agreement_queries.find_agreement(office.session, case.application_id)
    return (agreement.state if agreement else None) in states
