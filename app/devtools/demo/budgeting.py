"""The demonstration's budgets and contributions: 2023 and 2024, the years around now, a samråd."""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from sqlalchemy.orm import Session

from app.devtools.demo import at, earlier_years
from app.devtools.seed_files import read
from app.finance.books.domain.lines import INDIVIDUAL, STATE
from app.finance.budget import queries, services
from app.finance.budget.domain import plan as rules
from app.finance.budget.domain.consulting import Answer, Stance
from app.finance.budget.domain.plan import YEAR_OFFSETS, Amounts, BudgetItem
from app.finance.budget.domain.sharing import Basis, Request, parse_key
from app.finance.budget.models import Budget
from app.finance.budget.services import adopting, consulting, contributing
from app.finance.ledger import queries as ledger_queries
from app.funding.ledger.queries import build_initiative_activity
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db

_WRITTEN = read("budgets")
_RAISED = 150_000_00
_TEAMS, _FREED = BudgetItem(INDIVIDUAL, "Samverkansteamen"), 1_250_000_00


def keep_budgets(session: Session, actor: Actor, today: date) -> None:
    """Play the budgets of past years, this year so far, and next year's as a draft."""
    over = (*earlier_years.YEARS, today.year - 1) if earlier_years.are_over() else ()
    for year in (*over, today.year):
        desk = _Desk(session, actor, year, today.year)
        decided, granted = date(year - 1, 11, 24), _granted_then(session, year)
        with at(decided + timedelta(days=12)):
            desk.adopt(desk.draft(granted), decided, "§ 48")
            desk.hear_from_the_state()
        if year in over:
            with at(date(year, 3, 1)):
                desk.receive()
    _go_on(_Desk(session, actor, today.year, today.year), today)
    with at(today - timedelta(days=16)):
        following = _Desk(session, actor, today.year + 1, today.year)
        following.draft(
            ledger_queries.map_committed_by_item(session, following.year),
            _WRITTEN["later"]["comment"],
        )
        following.consult()


def _granted_then(session: Session, year: int) -> Amounts:
    """Return the grants of 2023 and 2024 as they were before any money was returned."""
    known = earlier_years.initiatives(session)
    if not (known and year in earlier_years.YEARS):
        return {}
    first = earlier_years.YEARS.index(year)
    return {
        BudgetItem.of(build_initiative_activity(known[one["name"]])): tuple(
            100 * kronor for kronor in [*one["granted"][first:], 0, 0][: len(YEAR_OFFSETS)]
        )
        for one in earlier_years.WRITTEN["initiatives"]
    }


def _address(member: str) -> str:
    name = member.split()[-1 if member.startswith("Region") else 0].lower()
    return f"registrator@{name.translate(str.maketrans('åäö', 'aao'))}.example"


@dataclass(frozen=True, slots=True)
class _Desk:
    """Plays the office's budget actions for one year."""

    session: Session
    actor: Actor
    year: int
    present: int  # the year in which the demonstration is loaded

    @property
    def written(self) -> Any:
        return _WRITTEN.get(str(self.year), _WRITTEN["later"])

    @property
    def of_budget(self) -> dict[str, Any]:
        found = db.or_404(queries.find_budget_year(self.session, self.year))
        return {"actor": self.actor, "version": found.version_id}

    @property
    def of_contributions(self) -> dict[str, Any]:
        found = queries.find_contribution_year(self.session, self.year)
        return {"actor": self.actor, "year": self.year, "version": found.version_id if found else 0}

    def draft(self, granted: Amounts, comment: str = "") -> Budget:
        session, basis = self.session, Basis.PER_CENT
        members = {one.name: one.id for one in queries.list_members(session, self.year)}
        keys = {members[name]: parse_key(key, basis) for name, key in _WRITTEN["keys"].items()}
        ore = 100 * self.written["contributions"]
        contributing.split_contributions(
            session, ore=ore, basis=basis, keys=keys, **self.of_contributions
        )
        row = services.create_draft(session, actor=self.actor, year=self.year)
        own: Amounts = {
            BudgetItem(line, name): tuple(100 * kronor for _ in YEAR_OFFSETS)
            for line, name, kronor in self.written["rows"]
        }
        paid = {one.line: one.decided for one in queries.list_shares_for_year(session, self.year)}
        amounts = rules.apply_contributions(rules.apply_grants(self.opened(own), granted), paid)
        written = {"amounts": amounts, "comment": comment, "reserved": _WRITTEN["reserved"]}
        services.save_draft(session, row=row, **written, **self.of_budget)
        return row

    def opened(self, own: Amounts) -> Amounts:
        """From next year, move part of the teams' money to what can be applied for."""
        freed = [_FREED * (self.year + at > self.present) for at in YEAR_OFFSETS]
        return dict(own) | {
            item: tuple(ore + sign * more for ore, more in zip(own[item], freed, strict=True))
            for item, sign in ((_TEAMS, -1), (BudgetItem(INDIVIDUAL), 1))
            if _TEAMS in own
        }

    def adopt(self, row: Budget, day: date, reference: str) -> None:
        adopting.record_external_adoption(
            self.session, row=row, day=day, reference=reference, **self.of_budget
        )

    def hear_from_the_state(self) -> None:
        for one in queries.list_shares_for_year(self.session, self.year):
            if one.line == STATE and (kronor := self.written.get("from_the_state")):
                contributing.record_member_decision(
                    self.session,
                    member_id=one.member_id,
                    decided=100 * kronor,
                    reference="Försäkringskassans beslut om tilldelning",
                    **self.of_contributions,
                )

    def request(self) -> None:
        every = queries.list_shares_for_year(self.session, self.year)
        asked = {one.member_id: (one.next_instalment(2), _address(one.name)) for one in every}
        asking = Request(asked, clock.today() + timedelta(days=30), "Bankgiro", _WRITTEN["giro"])
        contributing.request_contributions(
            self.session, payment_request=asking, **self.of_contributions
        )

    def receive(self, *, but: str = "") -> None:
        for one in queries.list_shares_for_year(self.session, self.year):
            if one.name != but:
                contributing.record_payment(
                    self.session,
                    member_id=one.member_id,
                    ore=(one.requested or one.decided) - one.received,
                    day=clock.today(),
                    **self.of_contributions,
                )

    def consult(self) -> None:
        session = self.session
        found = consulting.send_proposal(
            session,
            actor=self.actor,
            year=self.year,
            due_on=clock.today() + timedelta(days=28),
            message="",
            emails={one.id: _address(one.name) for one in queries.list_members(session, self.year)},
        )
        views = {one.member.name: one for one in found.views}
        for member, stance, who, text in _WRITTEN["consultation"]["views"]:
            said = Answer(Stance(stance), text, who, clock.today())
            consulting.save_answer(session, actor=None, view=views[member], version=0, answer=said)


def _go_on(desk: _Desk, today: date) -> None:
    """Request this year's contributions by halves, and revise its budget in the summer."""
    for month, late in ((1, ""), (7, "Norsjö kommun")):
        if (day := date(desk.year, month, 15)) < today:
            with at(day):
                desk.request()
        if (day := date(desk.year, month + 1, 10)) < today:
            with at(day):
                desk.receive(but=late)
    if (day := date(desk.year, 6, 12)) < today:
        with at(day):
            session = desk.session
            row = services.create_draft(session, actor=desk.actor, year=desk.year)
            amounts = dict(queries.load_plan(session, row).amounts)
            first, *planned = amounts[BudgetItem(INDIVIDUAL)]
            amounts[BudgetItem(INDIVIDUAL)] = (first + _RAISED, *planned)
            granted = {
                item: (ore, 0, 0)
                for item, (ore, *_) in ledger_queries.map_committed_by_item(
                    session, desk.year
                ).items()
            }
            amounts, comment = rules.apply_grants(amounts, granted), desk.written["revised"]
            written = {"amounts": amounts, "comment": comment, "reserved": row.reserved}
            services.save_draft(session, row=row, **written, **desk.of_budget)
            desk.adopt(row, day, "§ 21")
