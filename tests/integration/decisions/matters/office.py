"""An office that takes the machine's actions, and keeps the model beside the product.

An action that the product refuses is rolled back, and leaves the model as it was.
"""

from collections import Counter

from app.association.organisation.domain.bodies import BodyKind
from app.association.register.domain.rulings import Verdict
from app.decisions.matters.services import find_matter
from app.finance.budget import queries as budget_queries
from app.funding.applications.domain.states import DecisionKind
from app.funding.applications.models import Application
from app.funding.initiatives import queries as initiatives
from app.funding.payments import queries as payments
from app.funding.rulings import queries as rulings
from app.funding.rulings.domain.ruling import get_full_amounts
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ATTESTED
from tests.conftest import NOON
from tests.factories import board, cycle
from tests.factories.people import create_body, create_login, create_person, create_seat, create_world
from tests.integration.decisions.matters import checks, model
from tests.integration.decisions.matters.actions import ACTIONS
from tests.integration.decisions.matters.checks import BUDGET_YEAR, YEAR
from tests.integration.decisions.matters.model import BrokenInvariant, Grant
from tests.support.people import sign_in
from tests.support.snapshots import snapshot


@snapshot
def create_association(session):
    """Return an association with a presidium, an applicant, and her application."""
    world = create_world(session)
    presidium = create_body(session, "Presidiet", BodyKind.COMMITTEE)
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
        self.users = {user.person_id: user for user in (self.world.director, *self.world.board_users)}
        self.tenures = [
            model.Tenure(turn % model.SEATS, user.person_id, is_substitute=turn >= model.SEATS)
            for turn, user in enumerate(self.world.board_users)
        ]
        self.departures = []  # with the tenures as they were before each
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

    def list_serving(self, meeting):
        return model.list_serving(self.tenures, meeting.decided_on, meeting.present)

    def find_initiative(self):
        first = self.cases[0]
        return initiatives.find_initiative_for_application(self.session, first.application_id)

    def list_requests(self):
        return payments.list_requests(self.session, self.find_initiative()) if self.requested else []

    def about_meeting(self, meeting):
        return {"actor": self.actor, "meeting": self.get_meeting(meeting)}

    def about_paragraph(self, paragraph):
        return self.about_meeting(paragraph.meeting) | {"paragraph_id": paragraph.id}

    def about_application(self, case):
        return {"actor": self.actor, "application_id": case.application_id}

    def read_paragraph(self, paragraph):
        facts = minutes.load_minutes(self.session, paragraph.meeting.id)
        return facts, facts.by_id(paragraph.id)

    def choose_amounts(self, case, percent):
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

    def build_ruling(self, case, percent):
        if case.is_budget:
            verdict = Verdict.ADOPT if percent else Verdict.REJECT
            ruling = find_matter(self.session, case.case_id).build_ruling(verdict, {})
            return case.proposal if percent else model.REJECTED, ruling
        grant, values = self.choose_amounts(case, percent)
        return grant, board.build_ruling(self.session, self.get_application(case), **values)
