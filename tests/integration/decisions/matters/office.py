"""All that people do with a decision, through the real services and pages, noted in the model.

An action that the product refuses is rolled back, and leaves the model as it was.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date, time, timedelta

from sqlalchemy import select

from app.association.organisation.domain import BodyKind
from app.association.register.domain.rulings import Verdict
from app.decisions.assignments import services as assignments
from app.decisions.matters.services import find_matter
from app.decisions.public_minutes import services as public_minutes
from app.finance.budget import queries as budget_queries
from app.finance.budget import services as budgets
from app.finance.budget.domain.plan import BudgetItem, BudgetState
from app.finance.budget.services import adopting
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreements
from app.funding.agreements.domain import AgreementState, SignedBy
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain import ApplicationEvent, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.services import advance_application
from app.funding.initiatives import queries as initiatives
from app.funding.payments import queries as payments
from app.funding.payments.domain import RequestContent, RequestState
from app.funding.payments.domain.account import Key
from app.funding.payments.services import adjusting, requesting
from app.funding.preparation.services.agenda import put_on_agenda
from app.funding.rulings import queries as rulings
from app.funding.rulings.domain import get_full_amounts
from app.funding.rulings.services import letters
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database.editing import content_version
from app.meetings.agenda.domain import ItemKind
from app.meetings.agenda.models import AgendaItem, Meeting, WaitingMatter
from app.meetings.agenda.queries import agenda as agenda_queries
from app.meetings.agenda.services import agenda, planning, restoring, summoning, waiting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain import questions
from app.meetings.minutes.domain.drafts import RULING_KEY
from app.meetings.minutes.domain.endings import Ending
from app.meetings.minutes.domain.facts import ActKind, BallotFacts, MotionFacts, Option, PropositionFacts
from app.meetings.minutes.domain.terms import ATTESTED, Choice, MotionKind, OptionKind, Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services import decisions, deliberating, freezing, outcomes
from app.meetings.minutes.services.session import close_meeting, open_meeting, set_duties
from tests.conftest import NOON
from tests.factories import board, cycle, immediately
from tests.factories.decisions import countersign_correction, propose_correction
from tests.factories.meetings import PDF, create_meeting, send_summons
from tests.factories.people import actor_for, create_body, create_login, create_person, create_seat, create_world
from tests.integration.decisions.matters import checks, model
from tests.integration.decisions.matters.checks import BUDGET_YEAR, YEAR
from tests.integration.decisions.matters.model import BrokenInvariant, Grant, find_in_effect
from tests.support.people import sign_in
from tests.support.snapshots import snapshot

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
    return paragraphs(lambda p: p.is_open and p.meeting.decides and where(p))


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


@snapshot
def create_association(session):
    """Return an association with a presidium, an applicant, and her application."""
    world = create_world(session)
    presidium = create_body(session, "Presidiet", BodyKind.PRESIDIUM)
    roles = (Role.CHAIR, Role.VICE_CHAIR, Role.REGULAR)
    for user, role in zip(world.board_users, roles, strict=False):
        create_seat(session, user.person, role, body=presidium)
    person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
    create_seat(session, person, Role.APPLICANT)
    applicant = create_login(session, person)
    return (world, presidium, applicant, board.create_ready_application(session, world, applicant=person))


class Office:
    def __init__(self, session, new_client, test_clock, association):
        self.session, self.new_client, self.test_clock = session, new_client, test_clock
        test_clock.stop(NOON)
        self.world, self.presidium, self.applicant, application = association
        self.actor, self.visitor = cycle.office(self.world), new_client()
        self.cases = [model.Case(application.id, application.case_id)]
        self.meetings, self.paragraphs = [], []
        self.requested = {}  # öre by request
        self.entered_payments = {}  # öre by id of the earlier payments and repayments that stand
        self.reported_ore, self.accepted_ore = {}, {}  # used so far, by the number of the report
        self.paid_while_held = set()
        self.amounts_by_day = {}  # as the last action of each day left them
        self.answers_by_day = {}  # what the ledger then said about each day
        self.restated_days = set()  # whose payments have been entered late or taken back
        self.questions = []  # per capsulam, sent and not answered
        self.error = None  # what ended the run
        self.editors, self.ballot_forms, self.previews = {}, {}, {}  # open pages by writer
        self.browsers, self.signed_in = {}, {}
        self.script, self.counts, self.refusals = [], Counter(), Counter()

    def do(self, name, target=-1, **arguments):
        """Take an action on one of its targets, and return the code of the refusal if any."""
        self.script.append((name, {"target": target, **arguments}))
        defaults = {key: values[0] for key, values in ACTIONS[name].choices.items()}
        try:
            ACTIONS[name].take(self, ACTIONS[name].list_targets(self)[target], **defaults | arguments)
        except DomainError as error:
            self.session.rollback()
            self.refusals[name, error.code] += 1
            return error.code
        self.session.commit()
        self.counts[name] += 1
        for meeting in self.meetings:
            state = self.get_meeting(meeting).state
            meeting.state = "attested" if state in ATTESTED else str(state)
        checks.note_amounts(self)
        return None

    def check(self):
        if findings := list(checks.check_stored(self)) or [*checks.check_ledger(self), *checks.check_past(self)]:
            raise BrokenInvariant(findings)

    def read_documents(self):
        if findings := [*checks.check_documents(self), *checks.check_measures(self)]:
            raise BrokenInvariant(findings)

    @property
    def applications(self):
        return [case for case in self.cases if not case.is_budget]

    def find_budget(self):
        return next(iter(budget_queries.list_versions(self.session, BUDGET_YEAR)), None)

    def get_application(self, case):
        return self.session.get_one(Application, case.application_id)

    def get_meeting(self, meeting):
        return self.session.get_one(Meeting, meeting.id)

    def get_browser(self, user):
        if user.id not in self.browsers:
            self.browsers[user.id] = self.new_client()
        if self.signed_in.get(user.id) != clock.now():
            self.signed_in[user.id] = clock.now()
            sign_in(self.session, self.browsers[user.id], user)
        return self.browsers[user.id]

    def get_writer(self, writer):
        return self.get_browser((self.world.director, self.world.administrator)[writer])

    def find_initiative(self):
        first = self.cases[0]
        return initiatives.find_initiative_for_application(self.session, first.application_id)

    def list_requests(self):
        return payments.list_requests(self.session, self.find_initiative()) if self.requested else []

    def _meeting_arguments(self, meeting):
        return {"actor": self.actor, "meeting": self.get_meeting(meeting)}

    def _paragraph_arguments(self, paragraph):
        return self._meeting_arguments(paragraph.meeting) | {"paragraph_id": paragraph.id}

    def _application_arguments(self, case):
        return {"actor": self.actor, "application_id": case.application_id}

    def _read(self, paragraph):
        facts = minutes.load_minutes(self.session, paragraph.meeting.id)
        return facts, facts.by_id(paragraph.id)

    def _choose(self, case, percent):
        """Return a share of what is applied for, for the model and for the factories."""
        if not percent:
            return model.REJECTED, {"kind": DecisionKind.REJECT, "reasons": "Ramen är slut."}
        amounts = {
            cell: ore * percent // 100 if cell[0] == YEAR else ore
            for cell, ore in get_full_amounts(rulings.list_applied_lines(self.session, case.application_id)).items()
        }
        first_year = sum(ore for (year, _), ore in amounts.items() if year == YEAR)
        kind = DecisionKind.GRANT if percent == 100 else DecisionKind.GRANT_IN_PART
        return Grant(first_year, sum(amounts.values())), {"kind": kind, "amounts": amounts}

    def _build_ruling(self, case, percent):
        if case.is_budget:
            verdict = Verdict.ADOPT if percent else Verdict.REJECT
            ruling = find_matter(self.session, case.case_id).build_ruling(verdict, {})
            return case.proposal if percent else model.REJECTED, ruling
        grant, values = self._choose(case, percent)
        return grant, board.build_ruling(self.session, self.get_application(case), **values)

    # Before the meeting

    def _find_meeting(self, *, decides=True, another=False):
        """Return a meeting whose agenda is open, or plan one after all the others."""
        ahead = meetings_in(*BEFORE_OPENING, where=lambda m: m.day >= clock.today())(self)
        candidates = [meeting for meeting in ahead if meeting.decides == decides]
        if len(candidates) > another:
            return candidates[-1 if another else 0]
        body = self.world.board if decides else self.presidium
        day = max(FIRST_DAY, clock.today(), *(m.day + timedelta(days=4) for m in self.meetings))
        row = create_meeting(self.session, self.world, body_id=body.id, held_on=day)
        self.session.commit()
        self.meetings.append(model.Meeting(row.id, day, body.name, decides))
        return self.meetings[-1]

    def _needs_proposal(self, case):
        state = self.get_application(case).state
        return is_pending(self, case) and (case.proposal is None or state is ApplicationState.REGISTERED)

    @action(60, cases(_needs_proposal), percent=(100, 100, 80, *PERCENTS))
    def propose(self, case, percent):
        application = self.get_application(case)
        if application.state is ApplicationState.REGISTERED:
            advance_application(self.session, self.actor, application, ApplicationEvent.MAKE_READY, "beredde")
        self.revise_proposal(case, percent)

    @action(3, cases(lambda o, case: case.proposal and is_pending(o, case)), percent=PERCENTS)
    def revise_proposal(self, case, percent):
        grant, values = self._choose(case, percent)
        board.propose(self.session, self.world, self.get_application(case), **values)
        case.proposal = grant
        for meeting in meetings_in(*BEFORE_OPENING)(self):
            meeting.follow(case)

    @action(40, cases(is_waiting))
    def place(self, case, **which):
        meeting = self._find_meeting(**which)
        put_on_agenda(self.session, meeting_id=meeting.id, **self._application_arguments(case))
        meeting.proposals[case] = case.proposal
        meeting.sent.discard(case)

    @action(3, cases(lambda o, case: case.proposal and is_pending(o, case)), another=BOOLEANS)
    def place_again(self, case, another):
        self.place(case, another=another)

    @action(2, cases(lambda o, case: case.proposal and is_pending(o, case)))
    def place_at_presidium(self, case):
        self.place(case, decides=False)

    def _list_budget(self, *states):
        budget = self.find_budget()
        return [budget] if (budget.state if budget else None) in states else []

    @action(2, lambda o: o._list_budget(None, BudgetState.DRAFT), percent=PERCENTS[:-1])
    def propose_budget(self, budget, percent):
        session, meeting, ore = self.session, self._find_meeting(), percent * 50_000 * KR
        budget = budget or budgets.create_draft(session, actor=self.actor, year=BUDGET_YEAR)
        session.flush()
        year = budget_queries.find_budget_year(session, BUDGET_YEAR)
        about, amounts = ({"actor": self.actor, "budget": budget}, {BudgetItem("individual"): (ore, 0, 0)})
        budgets.save_draft(session, version=year.version_id, amounts=amounts, **about)
        session.flush()
        adopting.propose_budget(session, version=year.version_id, meeting_id=meeting.id, **about)
        if len(self.cases) == len(self.applications):
            self.cases.append(model.Case(None, year.case_id))
        (case,) = (case for case in self.cases if case.is_budget)
        case.proposal = meeting.proposals[case] = Grant(ore, ore)
        case.versions[find_matter(session, case.case_id).version] = case.proposal

    @action(4, lambda o: o._list_budget(BudgetState.PROPOSED), another=BOOLEANS)
    def place_budget(self, budget, another):
        (case,) = (case for case in self.cases if case.is_budget)
        meeting = self._find_meeting(another=another)
        version = budget_queries.find_budget_year(self.session, BUDGET_YEAR).version_id
        adopting.propose_budget(self.session, actor=self.actor, budget=budget, version=version, meeting_id=meeting.id)
        meeting.proposals[case] = case.proposal

    @action(2, lambda office: office._list_budget(BudgetState.PROPOSED))
    def withdraw_budget(self, budget):
        version = budget_queries.find_budget_year(self.session, BUDGET_YEAR).version_id
        adopting.withdraw_proposal(self.session, actor=self.actor, budget=budget, version=version)

    def _list_decided(self):
        is_busy = len(meetings_in(*BEFORE_OPENING, *WRITING)(self)) > 1
        return [] if is_busy else [case for case in self.cases if not is_pending(self, case)]

    @action(6, _list_decided, decides=(True, True, True, False))
    def reconsider(self, case, decides):
        """Put a decided case on an agenda, for a later § that may revoke or change it."""
        agenda.add_item(
            self.session,
            heading="Omprövning",
            kind=ItemKind.DECISION,
            case_id=case.case_id,
            clauses=["underrätta sökanden"],
            **self._meeting_arguments(self._find_meeting(decides=decides)),
        )

    def _list_queued(self):
        rows = self.session.scalars(select(WaitingMatter).where(WaitingMatter.case_id.is_not(None)))
        return [row for row in rows if row.waits and row.body_id == self.world.board.id]

    @action(4, _list_queued)
    def take_up(self, queued):
        waiting.take_up_matter(self.session, waiting_id=queued.id, **self._meeting_arguments(self._find_meeting()))

    @action(30, meetings_in("planned", "drafting"))
    def send(self, meeting):
        send_summons(self.session, self.world, self.get_meeting(meeting))
        meeting.sent = {case for sent_in, case, _ in self._list_items() if sent_in is meeting}

    @action(3, meetings_in(*BEFORE_OPENING), days=(5, -3))
    def move_meeting(self, meeting, days):
        row, day = self.get_meeting(meeting), meeting.day + timedelta(days=days)
        if day > clock.today() and day not in {other.day for other in self.meetings}:
            same = {name: getattr(row, name) for name in ("starts_at", "ends_at", "place")}
            planning.edit_meeting(
                self.session, version=row.version_id, held_on=day, **same, **self._meeting_arguments(meeting)
            )
            meeting.day = day

    @action(3, meetings_in(*BEFORE_OPENING))
    def cancel_meeting(self, meeting):
        summoning.cancel_meeting(self.session, reason="Snöoväder", **self._meeting_arguments(meeting))

    @action(4, meetings_in("cancelled"))
    def reinstate_meeting(self, meeting):
        planning.reinstate_meeting(self.session, **self._meeting_arguments(meeting))
        meeting.sent.clear()
        for case in meeting.proposals:
            meeting.follow(case)

    def _list_items(self):
        ahead = {meeting.id: meeting for meeting in meetings_in(*BEFORE_OPENING)(self)}
        by_id = {case.case_id: case for case in self.cases}
        rows = select(AgendaItem).where(AgendaItem.meeting_id.in_(ahead)).order_by(AgendaItem.id)
        return [
            (ahead[item.meeting_id], by_id[item.case_id], item)
            for item in (self.session.scalars(rows) if ahead else ())
            if item.case_id in by_id
        ]

    @action(4, _list_items)
    def remove_item(self, target):
        meeting, case, item = target
        proposed = meeting.proposals[case] if item.ruling else None
        agenda.remove_item(self.session, item_id=item.id, **self._meeting_arguments(meeting))
        self.session.flush()
        entry = agenda_queries.list_removal_entries(self.session, meeting.id)[0]
        meeting.removed.append((entry.id, case, proposed))

    @action(15, meetings_in(*BEFORE_OPENING, where=lambda meeting: meeting.removed))
    def put_back_item(self, meeting):
        entry_id, case, proposed = meeting.removed.pop()
        restoring.restore_removed(self.session, entry_id=entry_id, **self._meeting_arguments(meeting))
        if proposed:
            meeting.proposals[case] = proposed
            meeting.follow(case)

    @action(30, meetings_in("summoned"))
    def hold(self, meeting):
        """Open the meeting and get through its standing items."""
        session, world, at = self.session, self.world, self._meeting_arguments(meeting)
        self.test_clock.stop(f"{max(meeting.day, clock.today())}T17:00")
        open_meeting(session, **at)
        people = {p.person_id: p.id for p in minutes.load_minutes(session, meeting.id).attendees}
        chair, secretary, attester = (people[user.person_id] for user in cycle.signers(world))
        set_duties(
            session,
            chair_id=chair,
            secretary_id=secretary,
            attester_ids=[attester],
            attestation_place="Kansliet i Älvby",
            attestation_on=meeting.day,
            attestation_time=time(16),
            **at,
        )
        close_meeting(session, closed_at=time(14), **at)
        by_id = {case.case_id: case for case in self.cases}
        for row in minutes.load_minutes(session, meeting.id).paragraphs:
            if case := by_id.get(row.case_id):
                proposed = meeting.proposals[case] if row.proposed_ruling else None
                self.paragraphs.append(model.Paragraph(row.id, row.place, meeting, case, proposed, entered=proposed))
            elif row.kind in {ItemKind.DECISION, ItemKind.ELECTION} and not row.clauses:
                decisions.add_clause(session, paragraph_id=row.id, clause="godkänna det", **at)

    # In the §

    @action(4, paragraphs(lambda paragraph: paragraph.is_open), percent=PERCENTS)
    def enter_ruling(self, paragraph, percent):
        self._enter(paragraph, *self._build_ruling(paragraph.case, percent))

    def _enter(self, paragraph, grant, ruling):
        minutes_services.set_ruling(self.session, ruling=ruling, **self._paragraph_arguments(paragraph))
        paragraph.enter(grant)

    @action(30, open_paragraphs(lambda p: not (p.entered or p.answers)), percent=PERCENTS)
    def enter_new_ruling(self, paragraph, percent):
        self.enter_ruling(paragraph, percent)

    @action(4, open_paragraphs())
    def add_free_clause(self, paragraph):
        clause = f"beloppet dock ska vara högst {len(self.script)} kr"
        decisions.add_clause(self.session, clause=clause, **self._paragraph_arguments(paragraph))

    @action(2, paragraphs(lambda paragraph: paragraph.is_open))
    def confirm(self, paragraph):
        minutes_services.confirm_text(self.session, **self._paragraph_arguments(paragraph))

    @action(3, open_paragraphs())
    def assign(self, paragraph):
        task, person_id = f"utreda fråga {len(self.script)}", self.world.director.person_id
        due_on = paragraph.meeting.day + timedelta(days=30 + len(self.script))
        row = assignments.give_commission(
            self.session, what=task, person_id=person_id, due_on=due_on, **self._paragraph_arguments(paragraph)
        )
        self.session.flush()
        paragraph.assignments[row.id] = (task, person_id, due_on)

    @action(2, open_paragraphs(lambda paragraph: paragraph.assignments))
    def take_back_assignment(self, paragraph):
        row_id = min(paragraph.assignments)
        assignments.remove_commission(self.session, actor=self.actor, commission_id=row_id)
        del paragraph.assignments[row_id]

    @action(30, open_paragraphs(lambda p: len(p.motions) < 3), kind=MOTIONS, percent=PERCENTS[1:])
    def move(self, paragraph, kind, percent):
        facts, row = self._read(paragraph)
        mover = facts.table.servers(row.place)[1 + len(paragraph.motions)]
        motion, verdict = MotionFacts(0, MotionKind(kind.split()[0]), (mover.id,)), None
        if kind == "amendment":
            verdict, ruling = self._build_ruling(paragraph.case, percent)
            motion = replace(motion, keys=(RULING_KEY,), ruling=ruling)
        elif kind == "addition":
            motion = replace(motion, text="beloppet ändras till 200 000 kr")
        elif kind == "referral_back":
            verdict = model.POSTPONED
            motion = replace(motion, ending=Ending(Outcome.REFERRED_BACK, "till kansliet"))
        elif kind == "tabling of the rest" and row.draft.ruling and len(row.draft.parts) > 1:
            motion = replace(motion, keys=tuple(row.draft.parts)[1:])
        elif kind != "rejection":
            keys = (RULING_KEY,) if kind == "tabling of the ruling" else ()
            motion, verdict = replace(motion, keys=keys), model.POSTPONED
        saved = deliberating.save_motion(self.session, motion=motion, **self._paragraph_arguments(paragraph))
        paragraph.motions[saved.id] = model.Motion(saved.id, kind, verdict)

    def _list_motions(self):
        return [(p, motion) for p in open_paragraphs()(self) for motion in p.motions.values()]

    def _change_motion(self, paragraph, motion, **changes):
        stored = self._read(paragraph)[1].deliberation.find(ActKind.MOTION, motion.id)
        deliberating.save_motion(
            self.session,
            motion=replace(stored, **changes),
            version=content_version(stored),
            **self._paragraph_arguments(paragraph),
        )

    @action(5, lambda o: [t for t in o._list_motions() if t[1].kind == "amendment"], percent=PERCENTS)
    def edit_motion(self, target, percent):
        paragraph, motion = target
        grant, ruling = self._build_ruling(paragraph.case, percent)
        self._change_motion(paragraph, motion, ruling=ruling)
        motion.verdict = grant

    @action(3, _list_motions)
    def withdraw_motion(self, target):
        """Withdraw it, or let a withdrawn one stand again."""
        paragraph, motion = target
        self._change_motion(paragraph, motion, withdrawn=not motion.withdrawn)
        motion.withdrawn = not motion.withdrawn

    def _find_sides(self, paragraph, *, again=False):
        """Return the sides of the next question, or else of the last one if it is put ``again``."""
        pending = questions.list_pending(*self._read(paragraph))
        if paragraph.answers and (again or not pending):
            last = paragraph.answers[-1]
            return [last.winner, last.loser]
        return [side.motion_id or str(side.kind) for side in pending[0].sides] if pending else []

    def _has_question(paragraph):  # noqa: N805
        return len(paragraph.answers) < len(paragraph.motions)

    @action(25, open_paragraphs(_has_question), second_wins=(True, False))
    def find(self, paragraph, second_wins):
        """The chair puts the next question and finds who won."""
        pending = questions.list_pending(*self._read(paragraph))
        if pending:
            winner, loser = pending[0].sides[:: -1 if second_wins else 1]
            row = deliberating.save_proposition(
                self.session,
                proposition=PropositionFacts(0, winner=winner, loser=loser),
                **self._paragraph_arguments(paragraph),
            )
            sides = (side.motion_id or str(side.kind) for side in (winner, loser))
            paragraph.answers.append(model.Answer(row.id, False, *sides))

    @action(
        14,
        open_paragraphs(lambda paragraph: paragraph.motions),
        second_wins=(True, False),
        yes_wins=BOOLEANS,
        again=BOOLEANS,
    )
    def vote(self, paragraph, second_wins, yes_wins, again):
        """Vote 3–2, with the winner as the ja or the nej side."""
        sides = self._find_sides(paragraph, again=again)[:: -1 if second_wins else 1]
        if not sides:
            return
        yes, no = (
            Option(OptionKind.MOTION, side) if side in paragraph.motions else Option(OptionKind(side))
            for side in sides[:: 1 if yes_wins else -1]
        )
        facts, row = self._read(paragraph)
        votes = tuple(
            (person.id, Choice.YES if (seat < 3) == yes_wins else Choice.NO)
            for seat, person in enumerate(facts.table.servers(row.place))
        )
        ballot = BallotFacts(0, votes=votes, yes=yes, no=no)
        saved = deliberating.save_ballot(self.session, ballot=ballot, **self._paragraph_arguments(paragraph))
        paragraph.answers.append(model.Answer(saved.id, True, *sides))

    @action(2, open_paragraphs(lambda p: not p.answers), outcome=("tabled", "referred_back"))
    def table(self, paragraph, outcome):
        outcomes.set_outcome(
            self.session, outcome=Outcome(outcome), reason="till kansliet", **self._paragraph_arguments(paragraph)
        )
        paragraph.is_tabled, paragraph.is_dropped = True, False

    @action(1, open_paragraphs(lambda paragraph: not paragraph.answers))
    def drop(self, paragraph):
        outcomes.set_outcome(self.session, outcome=Outcome.WITHDRAWN, **self._paragraph_arguments(paragraph))
        paragraph.is_tabled, paragraph.is_dropped = False, True

    @action(4, open_paragraphs(lambda p: p.answers or p.is_tabled or p.is_dropped))
    def undo(self, paragraph):
        if paragraph.is_tabled or paragraph.is_dropped:
            outcomes.set_outcome(self.session, outcome=Outcome.NONE, **self._paragraph_arguments(paragraph))
            paragraph.is_tabled = paragraph.is_dropped = False
            return
        last = paragraph.answers[-1]
        part = ActKind.BALLOT if last.is_ballot else ActKind.PROPOSITION
        deliberating.remove_from_paragraph(
            self.session, part=part, row_id=last.id, **self._paragraph_arguments(paragraph)
        )
        paragraph.answers.pop()

    # Two writers, who keep their pages open while other things happen

    def _build_editor_url(self, paragraph):
        return f"/sammantraden/{paragraph.meeting.day}/protokoll/skriv/{paragraph.place}"

    @action(6, open_paragraphs(lambda p: not (p.case.is_change or p.case.is_budget)))
    def open_editors(self, paragraph):
        address = self._build_editor_url(paragraph)
        for writer in WRITERS:
            form = self.get_writer(writer).get(address, follow_redirects=True).form(address)
            if f"ruling_ore_{YEAR}_0" in form:
                self.editors[writer] = (paragraph, form)

    @action(25, lambda o: [w for w, (p, _) in o.editors.items() if p.is_open], kronor=(50_000, 110_000))
    def save_amount(self, writer, kronor):
        """Each writer changes the amount of another year."""
        paragraph, form = self.editors.pop(writer)
        form |= {"ruling_verdict": "adopt", f"ruling_ore_{YEAR + writer}_0": str(kronor)}
        cells = {
            name.removeprefix("ruling_"): int("".join(text.split()) or 0) * KR
            for name, text in form.items()
            if name.startswith("ruling_ore_")
        }
        row = self.session.get_one(Paragraph, paragraph.id)
        before = row.ruling
        self._post(writer, self._build_editor_url(paragraph), form)
        if row.ruling != before:
            if not cells.items() <= row.ruling["terms"].items():
                raise BrokenInvariant([("I9", f"sent {cells}, saved {row.ruling['terms']}")])
            paragraph.enter(Grant(cells[f"ore_{YEAR}_0"], sum(cells.values())))

    def _post(self, writer, address, form):
        page = self.get_writer(writer).post(address, data=form)
        assert page.status_code < 500, address
        self.counts["conflicts shown"] += page.status_code == 409
        return page

    def _list_ballots(self):
        return [(p, a) for p in open_paragraphs()(self) for a in p.answers if a.is_ballot]

    @action(8, _list_ballots)
    def open_ballot_forms(self, target):
        paragraph, answer = target
        address = f"{self._build_editor_url(paragraph)}/omrostning/{answer.id}"
        for writer in () if paragraph.is_void(answer) else WRITERS:
            form = self.get_writer(writer).get(address).form()
            self.ballot_forms[writer] = (paragraph, answer, address, form)

    def _list_ballot_writers(self):
        ballots = [answer for _, answer in self._list_ballots()]
        return [w for w, open_form in self.ballot_forms.items() if any(open_form[1] is b for b in ballots)]

    @action(25, _list_ballot_writers)
    def reverse_ballot(self, writer):
        """One writer swaps what ja and nej mean, the other swaps the votes."""
        paragraph, answer, address, form = self.ballot_forms.pop(writer)
        choices = [name for name in form if name.endswith("-choice")]
        if writer:
            form |= {name: "nej" if form[name] == "ja" else "ja" for name in choices}
        else:
            form["sides"] = "-".join(reversed(form["sides"].split("-")))

        def read_ballot():
            ballot = self._read(paragraph)[1].deliberation.find(ActKind.BALLOT, answer.id)
            ayes = {key for key, choice in ballot.votes if choice is Choice.YES}
            return f"{ballot.yes.token}-{ballot.no.token}", ayes

        before = read_ballot()
        self._post(writer, address, form)
        ayes = {int(form[n.replace("choice", "person")]) for n in choices if form[n] == "ja"}
        if (after := read_ballot()) != before:
            if after != (form["sides"], ayes):
                raise BrokenInvariant([("I9", f"sent {form['sides']} {ayes}, saved {after}")])
            token = form["sides"].split("-")[0 if len(ayes) * 2 > len(choices) else 1]
            if token != (f"motion{answer.winner}" if answer.winner in paragraph.motions else answer.winner):
                answer.winner, answer.loser = answer.loser, answer.winner

    # Locking and signing

    @action(14, meetings_in(*WRITING, where=lambda meeting: not meeting.is_blocked))
    def lock(self, meeting):
        meeting.is_blocked = True
        freezing.freeze_minutes(self.session, without_unsaved=True, **self._meeting_arguments(meeting))
        meeting.is_blocked = False
        self._check_reconsidered(p for p in self.paragraphs if p.meeting is meeting and not p.at_once)

    def _check_reconsidered(self, locked):
        if any(model.is_overturned_by_fall(self.paragraphs, paragraph) for paragraph in locked):
            raise BrokenInvariant([("I18", "a proposal fell, and the § changes the earlier decision")])

    @action(4, meetings_in("frozen"))
    def unlock(self, meeting):
        freezing.unlock_minutes(self.session, reason="Ett skrivfel", **self._meeting_arguments(meeting))

    def _sign(self, meeting, paragraph_id=None):
        version = minutes.find_current_version(self.session, meeting.id, paragraph_id)
        try:
            for user in cycle.signers(self.world):
                immediately.sign(self.session, version, user)
        except DomainError as error:
            raise AssertionError("what is locked cannot be signed") from error

    @action(40, meetings_in("frozen"))
    def sign(self, meeting):
        self._sign(meeting)

    @action(5, open_paragraphs())
    def lock_at_once(self, paragraph):
        freezing.declare_immediate(self.session, **self._paragraph_arguments(paragraph))
        self.confirm(paragraph)
        paragraph.meeting.is_blocked = True
        freezing.freeze_immediate(self.session, **self._paragraph_arguments(paragraph))
        paragraph.at_once, paragraph.meeting.is_blocked = "locked", False
        self._check_reconsidered([paragraph])

    @action(8, paragraphs(lambda paragraph: paragraph.at_once == "locked"))
    def unlock_at_once(self, paragraph):
        freezing.unlock_immediate(self.session, reason="Ett skrivfel", **self._paragraph_arguments(paragraph))
        paragraph.at_once = ""

    @action(40, paragraphs(lambda paragraph: paragraph.at_once == "locked"))
    def sign_at_once(self, paragraph):
        self._sign(paragraph.meeting, paragraph.id)
        paragraph.at_once = "signed"

    # After the signatures

    @action(9, paragraphs(lambda p: p.is_signed and isinstance(p.verdict, Grant)), percent=PERCENTS)
    def correct(self, paragraph, percent):
        grant, ruling = self._build_ruling(paragraph.case, percent)
        where = (self.get_meeting(paragraph.meeting), self.session.get_one(Paragraph, paragraph.id).number)
        sha256 = propose_correction(self.session, self.world, *where, ruling)
        before = paragraph.corrected or paragraph.verdict
        if not paragraph.case.is_budget and self.get_application(paragraph.case).granted_ore != before.total:
            raise BrokenInvariant([("I11", f"one person changed {before} to {grant}")])
        countersign_correction(self.session, self.world, *where, sha256)
        if not paragraph.may_be_corrected_to(grant):
            raise BrokenInvariant([("I11", f"a rättelse changed {paragraph.verdict} to {grant}")])
        paragraph.corrected = grant

    @action(3, cases(lambda office, case: not is_pending(office, case)))
    def send_letter(self, case):
        letters.send_letter(self.session, **self._application_arguments(case))

    def _lacks_agreement(self, case):
        return is_granted(self, case) and has_agreement(self, case, None, AgreementState.DRAFT)

    @action(40, cases(_lacks_agreement))
    def offer_agreement(self, case):
        session, about = self.session, self._application_arguments(case)
        row = agreement_queries.find_agreement(session, case.application_id)
        row = row or agreements.begin_agreement(session, **about)
        terms = replace(read_terms(row), our_signatory="Maj Ek")
        agreements.save_agreement(session, version=row.version_id, terms=terms, **about)
        agreements.offer_agreement(session, **about)
        case.offered_for = find_in_effect(self.paragraphs, case)

    @action(40, cases(lambda office, case: has_agreement(office, case, AgreementState.OFFERED)))
    def sign_agreement(self, case):
        agreements.sign_agreement(
            self.session,
            signed_on=clock.today(),
            signed_by=SignedBy.ON_PAPER,
            filename="sida.pdf",
            content=PDF,
            **self._application_arguments(case),
        )
        case.is_agreed = True

    def _may_change(self, case):
        return case.is_agreed and is_granted(self, case) and len(self.applications) == 1

    @action(5, cases(_may_change))
    def ask_for_more(self, case):
        """The owner applies for 50 000 kr more in the first year."""
        owner = self.get_browser(self.applicant)
        owner.post(f"/ansokningar/{case.application_id}/andra", data={"topic": "money"})
        change = self.session.scalars(select(Application).order_by(Application.id.desc())).first()
        if change.id == case.application_id:
            return
        kronor = find_in_effect(self.paragraphs, case)[1].first_year // KR + 50_000
        parts = {"change": {"reason": "Fler deltagare."}, "amounts": {f"ore_{YEAR}_1": str(kronor)}}
        for part, entered in parts.items():
            address = f"/ansokningar/{change.id}/del/{part}"
            prefilled = {i.get("name"): i.get("value", "") for i in owner.get(address).tree.iter("input")}
            owner.post(address, data=prefilled | entered)
        page = owner.post(f"/ansokningar/{change.id}/skicka-in", data={"confirmed": "y"})
        assert page.status_code < 500
        if change.state is ApplicationState.DRAFT:
            raise DomainError("change.not_sent")
        advance_application(self.session, self.actor, change, ApplicationEvent.REGISTER, "registrerade")
        self.cases.append(model.Case(change.id, change.case_id, is_change=True))

    def _may_request(self, case):
        is_busy = any(row.state is RequestState.CHECKED for row in self.list_requests())
        is_first = case is self.cases[0]
        return is_first and case.is_agreed and not is_busy and self._find_unrequested() > 0

    def _find_unrequested(self):
        live = {RequestState.APPROVED, RequestState.PAID}
        taken = sum(self.requested[row.id] for row in self.list_requests() if row.state in live)
        return checks.sum_agreed(self) - taken - sum(self.entered_payments.values())

    @action(20, cases(_may_request), percent=(50, 70, 100, 100, 110))
    def request(self, _case, percent):
        session, owner = self.session, actor_for(self.applicant)
        ore = self._find_unrequested() * percent // 100
        request_values = RequestContent({Key("Medfinansiering", YEAR): ore}, "Lön", "Bankgiro", "670-6600", "Bo")
        row = requesting.save_request(
            session, actor=owner, initiative=self.find_initiative(), version=0, content_entered=request_values
        )
        requesting.submit_request(session, actor=owner, row=row, version=row.version_id)
        requesting.mark_request_checked(session, actor=self.actor, row=row, version=row.version_id)
        self.requested[row.id] = ore

    @action(40, requests(lambda row: row.state is RequestState.CHECKED))
    def approve(self, row):
        chair = actor_for(self.world.chair)
        requesting.approve_request(self.session, actor=chair, row=row, version=row.version_id)

    @action(3, requests(lambda row: row.state is RequestState.CHECKED))
    def refuse(self, row):
        chair, version = actor_for(self.world.chair), row.version_id
        requesting.refuse_request(self.session, actor=chair, row=row, version=version, note="Nej")

    @action(30, requests(lambda r: r.state is RequestState.APPROVED and not r.payment.listed))
    def list_payments(self, _row):
        requesting.create_payment_list(self.session, actor=self.actor)

    @action(20, requests(lambda row: row.state is RequestState.APPROVED), is_late=BOOLEANS)
    def pay(self, row, is_late):
        if checks.measure_payments(self)[0] > 0:
            self.paid_while_held.add(row.id)
        day = row.payment.made_on if is_late else clock.today()
        requesting.mark_paid(self.session, actor=self.actor, row=row, version=row.version_id, day=day)
        self.restate_from(day)

    def restate_from(self, first_day):
        self.restated_days |= {day for day in self.amounts_by_day if first_day <= day < clock.today()}

    @action(2, requests(lambda row: row.state is RequestState.APPROVED))
    def stop_payment(self, row):
        arguments = {"row": row, "version": row.version_id, "note": "Fel", "confirmed": True}
        requesting.stop_payment(self.session, actor=self.actor, **arguments)

    @action(20, lambda o: [o] if o.paid_while_held and checks.measure_payments(o)[0] > 0 else [])
    def claim_back(self, _office):
        session, initiative = self.session, self.find_initiative()
        entry = adjusting.Adjustment(
            self.actor, initiative, payments.get_account_version(session, initiative), "Beslutet är ändrat"
        )
        ore, due_on = checks.measure_payments(self)[0], clock.today() + timedelta(days=30)
        claim = adjusting.Claim(ore, due_on, "Bankgiro", "670-6600")
        adjusting.claim_repayment(session, entry, claim=claim)
        self.paid_while_held.clear()

    # On the web

    @action(3, meetings_in("attested", where=lambda meeting: not meeting.is_public))
    def open_previews(self, meeting):
        address = f"/sammantraden/{self.get_meeting(meeting).day.slug}/publicering/forhandsgranska"
        if public_minutes.load_masking_review(self.session, meeting.id).left:
            return  # the page has no button until every finding is decided
        for writer in WRITERS:
            form = self.get_writer(writer).get(address.removesuffix("/forhandsgranska")).form(address)
            self.previews[writer] = (meeting, meeting.withdrawals, address, form)

    def _list_publishers(self):
        return [writer for writer, preview in self.previews.items() if not preview[0].is_public]

    @action(15, _list_publishers)
    def publish(self, writer):
        meeting, withdrawals, address, form = self.previews.pop(writer)
        self._post(writer, address, form)
        slug = self.get_meeting(meeting).day.slug
        meeting.is_public = self.visitor.get(f"/protokoll/{YEAR}/{slug}").status_code == 200
        if meeting.is_public and withdrawals != meeting.withdrawals:
            raise BrokenInvariant([("I10", "published from a page older than the withdrawal")])
        self.counts["published"] += meeting.is_public

    @action(8, meetings_in("attested", where=lambda meeting: meeting.is_public))
    def withdraw_minutes(self, meeting):
        public_minutes.unpublish_meeting(self.session, actor=self.actor, meeting_id=meeting.id, reason="Fel")
        meeting.is_public, meeting.withdrawals = False, meeting.withdrawals + 1
