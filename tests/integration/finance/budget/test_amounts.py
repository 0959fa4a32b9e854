"""The amounts, limits and audit entries of budgets and contributions, through the services alone."""

from datetime import date

import pytest

from app.finance.budget import queries, services
from app.finance.budget.domain.contribution_shares import Basis, Request
from app.finance.budget.domain.plan import BudgetItem, BudgetState
from app.finance.budget.services import contributions, outside_adoption, proposal
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.services.frame import set_frame
from tests.support.effects import record_effects, refused

KR = 100
TODAY = date(2017, 2, 15)
FRAME, RENT = BudgetItem("individual"), BudgetItem("rent")
PERSONAL_NUMBER = "19121212-1212"


class Treasurer:
    """Calls the services for 2018 with the present versions. Amounts are kronor."""

    def __init__(self, session, world, actor):
        self.session, self.actor = session, actor
        self.first_id, self.member_id = (member.id for member in world.members[3:])

    def contribute(self, service, **values):
        contribution_year = queries.find_contribution_year(self.session, 2018)
        values.setdefault("version", contribution_year.version_id if contribution_year else 0)
        service(self.session, actor=self.actor, year=2018, **values)
        self.session.flush()

    def split(self, kronor=8_000_000):
        """The last member pays a fortieth."""
        keys = {self.first_id: 900_000, self.member_id: 100_000}
        self.contribute(contributions.split_contributions, ore=kronor * KR, basis=Basis.PER_CENT, keys=keys)

    def decide(self, kronor, reference=""):
        values = {"member_id": self.member_id, "decided": round(kronor * KR), "reference": reference}
        self.contribute(contributions.record_member_decision, **values)

    def request(self, kronor, due_on=TODAY, message=""):
        by_member = {self.member_id: (kronor * KR, "kassa@norrsele.example")} if kronor else {}
        request = Request(by_member, due_on, "Bankgiro", "670-6600", message)
        self.contribute(contributions.request_contributions, payment_request=request)

    def receive(self, kronor, day=TODAY):
        self.contribute(contributions.record_payment, member_id=self.member_id, ore=kronor * KR, day=day)

    @property
    def contribution(self):
        return queries.get_contribution(queries.find_contribution_year(self.session, 2018), self.member_id)

    def act(self, service, budget, **values):
        values.setdefault("version", queries.find_budget_year(self.session, budget.year).version_id)
        service(self.session, actor=self.actor, budget=budget, **values)
        self.session.flush()

    def draft(self, amounts=None, year=2018):
        budget = services.create_draft(self.session, actor=self.actor, year=year)
        self.session.flush()
        if amounts is not None:
            self.save(budget, amounts)
        return budget

    def save(self, budget, amounts, **values):
        ore = {item: tuple(kronor * KR for kronor in years) for item, years in amounts.items()}
        self.act(services.save_draft, budget, amounts=ore, **values)

    def adopt(self, budget, day=TODAY, reference="4"):
        self.act(outside_adoption.record_external_adoption, budget, day=day, reference=reference)
        return budget

    def read(self, budget):
        amounts = queries.load_plan(self.session, budget).amounts
        return {item: tuple(ore // KR for ore in years) for item, years in amounts.items()}

    @property
    def frames(self):
        return {frame.year: frame.ore // KR for frame in frame_queries.list_frames(self.session)}


@pytest.fixture
def treasurer(db_session, world, director):
    return Treasurer(db_session, world, director)


def test_a_members_own_amount_needs_a_reference_and_reaches_the_draft(db_session, treasurer):
    treasurer.split()
    draft = treasurer.draft()
    for kronor, code in ((-1, "contribution.total"), (0.5, "contribution.total"), (1, "contribution.why")):
        with refused(db_session, code):
            treasurer.decide(kronor)

    with record_effects(db_session, "contribution.", "budget.") as effects:
        treasurer.decide(0, "KF § 3")

    assert (treasurer.contribution.own_ore, treasurer.contribution.reference) == (0, "KF § 3")
    assert queries.load_plan(db_session, draft).contributions() == 7_800_000 * KR
    assert effects.audit == [
        ("contribution.decided", "registrerade att Norrsele kommun bidrar med 0 kr: KF § 3"),
        ("budget.written", "registrerade medlemmarnas bidrag i version 1"),
    ]
    treasurer.decide(200_000)
    assert treasurer.contribution.own_ore is None


def test_a_new_split_is_logged_and_leaves_an_adopted_budget(db_session, treasurer):
    treasurer.split()
    budget = treasurer.adopt(treasurer.draft())

    with record_effects(db_session, "contribution.", "budget.") as effects:
        treasurer.split(4_000_000)

    assert (treasurer.contribution.key, treasurer.contribution.by_key_ore) == (100_000, 100_000 * KR)
    assert queries.find_contribution_year(db_session, 2018).ore == 4_000_000 * KR
    assert queries.load_plan(db_session, budget).contributions() == 8_000_000 * KR
    ((action, sentence),) = effects.audit
    assert (action, sentence.partition(":")[0]) == ("contribution.shared", "fördelade 4 000 000 kr för 2018")


def test_a_contribution_is_never_below_what_is_requested_or_received(db_session, treasurer):
    treasurer.split()
    treasurer.receive(150_000)

    with refused(db_session, "contribution.below"):
        treasurer.decide(149_999, "KF § 3")
    with refused(db_session, "contribution.below"):
        treasurer.split(4_000_000)
    with refused(db_session, "budget.changed"):
        treasurer.contribute(contributions.record_payment, version=1, member_id=treasurer.member_id, ore=1, day=TODAY)
    treasurer.decide(150_000, "KF § 3")

    assert treasurer.contribution.own_ore == 150_000 * KR


def test_requests_and_payments_keep_their_limits_and_are_logged(db_session, treasurer):
    treasurer.split()
    for code, act in (
        ("contribution.nothing", lambda: treasurer.request(0)),
        ("contribution.due", lambda: treasurer.request(1, date(2017, 2, 14))),
        ("outgoing.personal_number", lambda: treasurer.request(1, message=PERSONAL_NUMBER)),
        ("contribution.over_request", lambda: treasurer.request(200_001)),
        ("contribution.over_receipt", lambda: treasurer.receive(200_001)),
        ("budget.future", lambda: treasurer.receive(1, date(2017, 2, 16))),
        ("contribution.too_early", lambda: treasurer.receive(1, date(2016, 12, 31))),
    ):
        with refused(db_session, code):
            act()

    with record_effects(db_session, "contribution.") as effects:
        treasurer.request(120_000)
        treasurer.receive(70_000, date(2017, 1, 1))
        request, payment = treasurer.contribution.entries
        treasurer.contribute(contributions.void_entry, member_id=treasurer.member_id, entry_id=payment.id)

    assert [(entry.ore // KR, entry.struck_on) for entry in (request, payment)] == [(120_000, None), (70_000, TODAY)]
    assert queries.find_contribution_year(db_session, 2018).giro == "Bankgiro 670-6600"
    assert effects.audit == [
        ("contribution.requested", "begärde 120 000 kr av Norrsele kommun"),
        ("contribution.received", "registrerade att Norrsele kommun betalade 70 000 kr 2017-01-01"),
        ("contribution.struck", "makulerade inbetalning 2017-01-01 på 70 000 kr, Norrsele kommun"),
    ]


def test_a_first_draft_takes_the_entered_frames(db_session, treasurer, director):
    for year, kronor in ((2018, 5_000), (2019, 6_000)):
        set_frame(db_session, actor=director, year=year, ore=kronor * KR)

    with record_effects(db_session, "budget.") as effects:
        draft = treasurer.draft()

    assert treasurer.read(draft) == {FRAME: (5_000, 6_000, 5_000)}
    assert effects.audit == [("budget.begun", "påbörjade version 1 av budgeten för 2018")]
    with refused(db_session, "budget.open"):
        treasurer.draft()


def test_a_draft_keeps_a_row_with_an_amount_in_any_year_and_logs_only_changes(db_session, treasurer):
    draft = treasurer.draft()
    amounts = {FRAME: (0, 7, 0), RENT: (0, 0, 9), BudgetItem("individual", "Steget"): (5, 0, 0)}
    with refused(db_session, "budget.negative"):
        treasurer.save(draft, {RENT: (-1, 0, 0)})
    with refused(db_session, "payment.personal_number"):
        treasurer.save(draft, amounts, comment=PERSONAL_NUMBER)

    with record_effects(db_session, "budget.") as effects:
        treasurer.save(draft, amounts)
        amounts = treasurer.read(draft)
        treasurer.save(draft, amounts)
        treasurer.save(draft, amounts, comment="Ny")
        treasurer.save(draft, amounts, comment="Ny", reserved=["Steget", "Okänd"])

    assert sorted(amounts.values()) == [(0, 0, 9), (0, 7, 0), (5, 0, 0)]
    assert (draft.comment, draft.reserved) == ("Ny", ["Steget"])
    assert effects.audit == [("budget.written", "ändrade version 1 av budgeten för 2018")] * 3


def test_only_a_draft_is_changed_or_discarded_and_the_next_starts_from_the_adopted(db_session, treasurer):
    first = treasurer.adopt(treasurer.draft({FRAME: (5, 6, 7)}))
    with refused(db_session, "budget.locked"):
        treasurer.save(first, {FRAME: (1, 1, 1)})
    with refused(db_session, "budget.locked"):
        treasurer.act(services.discard_draft, first)
    second = treasurer.draft()
    assert (second.number, treasurer.read(second)) == (2, {FRAME: (5, 6, 7)})
    with refused(db_session, "budget.changed"):
        treasurer.act(services.discard_draft, second, version=1)

    with record_effects(db_session, "budget.") as effects:
        treasurer.act(services.discard_draft, second)

    assert list(queries.list_versions(db_session, 2018)) == [first]
    assert effects.audit == [("budget.discarded", "tog bort utkastet till version 2")]


def test_next_years_draft_starts_from_the_plan_and_keeps_what_is_reserved(treasurer):
    first = treasurer.draft()
    amounts = {RENT: (1, 2, 3), BudgetItem("individual", "Steget"): (5, 5, 5)}
    treasurer.save(first, amounts, reserved=["Steget"])
    treasurer.adopt(first)

    following = treasurer.draft(year=2019)

    assert (treasurer.read(following)[RENT][:2], following.reserved) == ((2, 3), ["Steget"])


def test_rule_frame_a_plan_year_without_initiatives_sets_no_frame(treasurer):
    treasurer.adopt(treasurer.draft({FRAME: (5, 0, 0), RENT: (1, 1, 1)}))

    assert treasurer.frames == {2018: 5}


def test_a_new_split_keeps_the_years_account_and_case_and_reaches_the_draft(db_session, treasurer):
    treasurer.split()
    treasurer.request(1_000)
    contribution_year, draft = queries.find_contribution_year(db_session, 2018), treasurer.draft()
    case_id = contribution_year.case_id

    treasurer.split(4_000_000)
    assert contribution_year.giro == "Bankgiro 670-6600"
    treasurer.request(2_000)

    assert (contribution_year.case_id, queries.load_plan(db_session, draft).contributions()) == (
        case_id,
        4_000_000 * KR,
    )


def test_rule_frame_adoption_sets_the_frames_and_undoing_it_removes_them(db_session, treasurer):
    budget = treasurer.draft({FRAME: (5, 6, 0)})
    with refused(db_session, "budget.future"):
        treasurer.adopt(budget, date(2017, 2, 16))
    with refused(db_session, "budget.stands"):
        treasurer.act(outside_adoption.undo_external_adoption, budget)

    with record_effects(db_session, "budget.", "frame.") as effects:
        treasurer.adopt(budget)
        assert (budget.state, budget.reference, budget.decided_on) == (BudgetState.ADOPTED, "§ 4", TODAY)
        assert treasurer.frames == {2018: 5, 2019: 6}
        with refused(db_session, "budget.changed"):
            treasurer.adopt(budget)
        with refused(db_session, "budget.changed"):
            treasurer.act(outside_adoption.undo_external_adoption, budget, version=1)
        treasurer.act(outside_adoption.undo_external_adoption, budget)

    assert (budget.state, budget.reference, budget.decided_on, treasurer.frames) == (BudgetState.DRAFT, "", None, {})
    assert effects.audit == [
        ("budget.adopted", "registrerade att version 1 fastställdes 2017-02-15, § 4"),
        ("frame.set", "satte ramen för 2018 till 5 kr"),
        ("frame.set", "satte ramen för 2019 till 6 kr"),
        ("budget.taken_back", "ångrade registreringen av att version 1 fastställdes 2017-02-15, § 4"),
        ("frame.removed", "tog bort ramen för 2018, som kom från Budget 2018, § 4, 2017-02-15"),
        ("frame.removed", "tog bort ramen för 2019, som kom från Plan i budget 2018, § 4, 2017-02-15"),
    ]


def test_rule_frame_a_plan_year_leaves_a_later_budget_and_an_entered_frame(db_session, treasurer, director):
    set_frame(db_session, actor=director, year=2020, ore=3 * KR)
    treasurer.adopt(treasurer.draft({FRAME: (0, 0, 0), RENT: (1, 0, 0)}, year=2019))

    first = treasurer.adopt(treasurer.draft({FRAME: (5, 6, 7), RENT: (1, 1, 0)}))
    assert treasurer.frames == {2018: 5, 2019: 0, 2020: 3}

    second = treasurer.draft({FRAME: (8, 0, 0)})
    with refused(db_session, "budget.before"):
        treasurer.adopt(second, date(2017, 2, 14))
    treasurer.adopt(second)
    assert treasurer.frames == {2018: 8, 2019: 0, 2020: 3}
    with refused(db_session, "budget.stands"):
        treasurer.act(outside_adoption.undo_external_adoption, first)


def test_a_held_version_is_locked_until_it_is_released(db_session, treasurer, director):
    assert proposal.hold_open_version(db_session, actor=director, year=2018) is None
    budget = treasurer.draft()
    with refused(db_session, "budget.empty"):
        proposal.hold_open_version(db_session, actor=director, year=2018)
    treasurer.save(budget, {FRAME: (5, 0, 0)})

    with record_effects(db_session, "budget.") as effects:
        proposal.hold_open_version(db_session, actor=director, year=2018)
        assert (budget.state, budget.held) == (BudgetState.PROPOSED, True)
        with refused(db_session, "budget.held"):
            treasurer.act(proposal.withdraw_proposal, budget)
        with refused(db_session, "budget.locked"):
            treasurer.adopt(budget)
        proposal.release_held_version(db_session, actor=director, budget_id=budget.id)

    assert (budget.state, budget.held) == (BudgetState.DRAFT, False)
    assert [action for action, _ in effects.audit] == ["budget.held", "budget.released"]
