"""The demonstration's budgets and contributions: 2023 and 2024, the years around now, a samråd."""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from sqlalchemy.orm import Session

from app.devtools.demo import earlier_years, find_day_without_meeting, frozen_on, office_day
from app.devtools.demo.people import Cast
from app.devtools.seed_files import read_seed
from app.finance.books.domain.lines import INDIVIDUAL, STATE
from app.finance.budget import queries, services
from app.finance.budget.domain import plan as rules
from app.finance.budget.domain.consultation import Answer, Stance
from app.finance.budget.domain.contribution_shares import Basis, Request, parse_key
from app.finance.budget.domain.plan import YEAR_OFFSETS, Amounts, BudgetItem
from app.finance.budget.models import Budget, Consultation
from app.finance.budget.services import consultation as consultation_services
from app.finance.budget.services import contributions as contribution_services
from app.finance.budget.services import outside_adoption, proposal
from app.finance.ledger import queries as ledger_queries
from app.funding.ledger.queries import build_initiative_activity
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.meetings.agenda.models import Meeting

_SEED = read_seed("budgets")
_TEAMS, _FREED = BudgetItem(INDIVIDUAL, "Samverkansteamen"), 1_250_000_00


def get_frame(*, is_this_year: bool) -> int:
    """Return the öre that the budgets will leave for applications. Papers that are played earlier print it."""
    (kronor,) = (kronor for line, name, kronor in _SEED["later"]["rows"] if (line, name) == (INDIVIDUAL, ""))
    return 100 * int(kronor) + (0 if is_this_year else _FREED)


def play_outside_budgets(session: Session, actor: Actor, today: date, last_year: int, reference: str) -> None:
    """Record the budgets up to ``last_year`` as adopted in minutes that Klubba does not hold."""
    past_years = (*earlier_years.YEARS, today.year - 1) if earlier_years.are_seed_years_past() else ()
    for year in (*past_years, *range(today.year, last_year + 1)):
        desk = BudgetPlayer(session, actor, year, today.year)
        decided, granted = office_day(date(year - 1, 11, 24)), _load_original_grants(session, year)
        with frozen_on(decided + timedelta(days=12)):
            desk.adopt(desk.draft(granted), decided, reference)
            desk.enter_state_contribution()
        if year in past_years:
            with frozen_on(date(year, 3, 1)):
                desk.receive()


def bring_before_board(cast: Cast, meeting: Meeting, year: int, today: date) -> None:
    """Draft a year's budget, consult the members, and put it on a meeting's agenda."""
    desk = BudgetPlayer(cast.session, cast.director, year, today.year)
    with frozen_on(clock.today() - timedelta(days=35)):
        budget = desk.draft_proposal()
        consultation = desk.consult()
    consultation_services.close_consultation(**cast.office, consultation=consultation)
    proposal.propose_budget(cast.session, budget=budget, meeting_id=meeting.id, **desk.budget_args)


def play_next_budget(session: Session, actor: Actor, today: date) -> None:
    """Draft next year's budget unless the board has adopted it. The members are consulted in the autumn."""
    desk = BudgetPlayer(session, actor, today.year + 1, today.year)
    if queries.find_adopted_version(session, desk.year):
        return
    day = min(today - timedelta(days=16), date(today.year, 10, 1))
    with frozen_on(day):
        desk.draft_proposal()
        if day < date(today.year, 8, 15):
            return
        consultation = desk.consult()
    if consultation.due_on < today:
        with frozen_on(office_day(consultation.due_on + timedelta(days=1), later=True)):
            consultation_services.close_consultation(session, actor=actor, consultation=consultation)


def _load_original_grants(session: Session, year: int) -> Amounts:
    """Return the grants of 2023 and 2024 as they were before any money was returned."""
    initiatives_by_name = earlier_years.map_initiatives_by_name(session)
    if not (initiatives_by_name and year in earlier_years.YEARS):
        return {}
    first = earlier_years.YEARS.index(year)
    return {
        BudgetItem.of(build_initiative_activity(initiatives_by_name[seed["name"]])): tuple(
            100 * kronor for kronor in [*seed["granted"][first:], 0, 0][: len(YEAR_OFFSETS)]
        )
        for seed in earlier_years.SEED["initiatives"]
    }


def _invent_email(member: str) -> str:
    name = member.split()[-1 if member.startswith("Region") else 0].lower()
    return f"registrator@{name.translate(str.maketrans('åäö', 'aao'))}.example"


@dataclass(frozen=True, slots=True)
class BudgetPlayer:
    """Plays the office's budget actions for one year."""

    session: Session
    actor: Actor
    year: int
    present: int  # the year in which the demonstration is loaded

    @property
    def seed(self) -> Any:
        return _SEED.get(str(self.year), _SEED["later"])

    @property
    def budget_args(self) -> dict[str, Any]:
        budget_year = db.require(queries.find_budget_year(self.session, self.year))
        return {"actor": self.actor, "version": budget_year.version_id}

    @property
    def contribution_args(self) -> dict[str, Any]:
        contribution_year = queries.find_contribution_year(self.session, self.year)
        version = contribution_year.version_id if contribution_year else 0
        return {"actor": self.actor, "year": self.year, "version": version}

    def draft(self, granted: Amounts, comment: str = "") -> Budget:
        """Split the members' contributions, and save a draft budget from seed and grants."""
        session, basis = self.session, Basis.PER_CENT
        members = {member.name: member.id for member in queries.list_members(session, self.year)}
        keys = {members[name]: parse_key(key, basis) for name, key in _SEED["keys"].items()}
        ore = 100 * self.seed["contributions"]
        contribution_services.split_contributions(session, ore=ore, basis=basis, keys=keys, **self.contribution_args)
        row = services.create_draft(session, actor=self.actor, year=self.year)
        seed_amounts: Amounts = {
            BudgetItem(line, name): tuple(100 * kronor for _ in YEAR_OFFSETS)
            for line, name, kronor in self.seed["rows"]
        }
        paid = {
            contribution.line: contribution.decided for contribution in queries.list_shares_for_year(session, self.year)
        }
        amounts = rules.apply_contributions(rules.apply_grants(self.free_team_funds(seed_amounts), granted), paid)
        budget_fields = {"amounts": amounts, "comment": comment, "reserved": _SEED["reserved"]}
        services.save_draft(session, budget=row, **budget_fields, **self.budget_args)
        return row

    def draft_proposal(self) -> Budget:
        return self.draft(ledger_queries.map_committed_by_item(self.session, self.year), self.seed["comment"])

    def free_team_funds(self, amounts: Amounts) -> Amounts:
        """From next year, move part of the teams' money to what can be applied for."""
        freed = [_FREED * (self.year + offset > self.present) for offset in YEAR_OFFSETS]
        return dict(amounts) | {
            item: tuple(ore + sign * freed_ore for ore, freed_ore in zip(amounts[item], freed, strict=True))
            for item, sign in ((_TEAMS, -1), (BudgetItem(INDIVIDUAL), 1))
            if _TEAMS in amounts
        }

    def adopt(self, row: Budget, day: date, reference: str) -> None:
        day = find_day_without_meeting(self.session, day)
        outside_adoption.record_external_adoption(
            self.session, budget=row, day=day, reference=reference, **self.budget_args
        )

    def enter_state_contribution(self) -> None:
        for contribution in queries.list_shares_for_year(self.session, self.year):
            if contribution.line == STATE and (kronor := self.seed.get("from_the_state")):
                contribution_services.record_member_decision(
                    self.session,
                    member_id=contribution.member_id,
                    decided=100 * kronor,
                    reference="Försäkringskassans beslut om tilldelning",
                    **self.contribution_args,
                )

    def request(self) -> None:
        """Request a half-year instalment of each member's contribution."""
        contributions = queries.list_shares_for_year(self.session, self.year)
        requests_by_member = {
            contribution.member_id: (contribution.next_instalment(2), _invent_email(contribution.name))
            for contribution in contributions
        }
        request = Request(requests_by_member, clock.today() + timedelta(days=30), "Bankgiro", _SEED["giro"])
        contribution_services.request_contributions(self.session, payment_request=request, **self.contribution_args)

    def receive(self) -> None:
        """Record each member's outstanding contribution as paid today."""
        for contribution in queries.list_shares_for_year(self.session, self.year):
            ore = (contribution.requested or contribution.decided) - contribution.received
            if ore:
                contribution_services.record_payment(
                    self.session, member_id=contribution.member_id, ore=ore, day=clock.today(), **self.contribution_args
                )

    def consult(self) -> Consultation:
        """Send the budget proposal to the members, and enter their seeded answers."""
        session = self.session
        emails = {member.id: _invent_email(member.name) for member in queries.list_members(session, self.year)}
        due_on = clock.today() + timedelta(days=28)
        consultation = consultation_services.send_proposal(
            session, actor=self.actor, year=self.year, due_on=due_on, message="", emails=emails
        )
        views = {view.member.name: view for view in consultation.views}
        for member, stance, answered_by, text in _SEED["consultation"]["views"]:
            answer = Answer(Stance(stance), text, answered_by, clock.today())
            consultation_services.save_answer(session, actor=None, view=views[member], version=0, answer=answer)
        return consultation


def play_contributions(session: Session, actor: Actor, today: date) -> None:
    """Request and receive this year's contributions by halves."""
    desk = BudgetPlayer(session, actor, today.year, today.year)
    for month in (1, 7):
        if (day := date(desk.year, month, 15)) < today:
            with frozen_on(day):
                desk.request()
        if (day := date(desk.year, month + 1, 10)) < today:
            with frozen_on(day):
                desk.receive()
