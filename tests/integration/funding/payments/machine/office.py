"""What the owner and the office do with a grant. Each action changes the model only if Klubba accepts it."""

from __future__ import annotations

from collections import Counter
from copy import deepcopy
from dataclasses import replace
from datetime import timedelta

from app.funding.agreements.queries import find_agreement
from app.funding.initiatives import services as initiatives
from app.funding.payments import queries
from app.funding.payments.domain import RequestContent
from app.funding.payments.domain.account import Key
from app.funding.payments.services import adjusting, requesting, reviewing
from app.funding.reports import queries as report_queries
from app.funding.reports import services as reports
from app.funding.reports.domain.acceptance import Refusal
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories.economy import KR, create_financed_initiative
from tests.factories.people import actor_for, create_world
from tests.factories.reports import send_report
from tests.integration.funding.payments.machine.model import (
    FIRST_DAY,
    GRANTED,
    LAST_DAY,
    LINES,
    YEARS,
    Model,
    Report,
    list_lines,
    spread,
)
from tests.integration.funding.payments.test_debts import regrant

WEIGHTS = {
    "pay": 6, "overpay": 2, "wait": 2, "report": 3, "restate": 2, "claim": 3, "repay": 3,
    "end": 0.7, "reopen": 1, "settle": 2, "settle_short": 1, "waive": 6, "take_back_waiver": 1,
    "move": 3, "cut": 6,
}  # fmt: skip


class Office:
    """An action returns what it did, or None if there was nothing to do it with."""

    def __init__(self, session, clock, random):
        self.session, self.clock, self.random = session, clock, random
        self.world = create_world(session)
        self.initiative, self.owner_login = create_financed_initiative(session, self.world, 2018)
        self.owner = actor_for(self.owner_login)
        self.clerk = self.world.actor(self.world.administrator, Role.ADMINISTRATOR)
        self.director = self.world.actor(self.world.director, Role.DIRECTOR)
        self.model = Model()
        self.go_to(FIRST_DAY)
        initiatives.start_initiative(session, actor=self.director, initiative_id=self.initiative.id)
        session.commit()

    def go_to(self, day):
        self.today = day
        self.clock.stop(f"{day}T12:00")

    @property
    def _period(self):
        return report_queries.get_schedule(self.session, self.initiative).owed

    def _adjust(self, service, **values):
        version = queries.get_account_version(self.session, self.initiative)
        service(self.session, adjusting.Adjustment(self.clerk, self.initiative, version, "Enligt samtal"), **values)

    def _require_refusal(self, step):
        try:
            step()
        except DomainError as error:
            self.session.rollback()
            return error.code
        raise AssertionError("Klubba allowed what the model refuses")

    def _pay(self, line, kronor):
        giro = queries.load_payee(self.session, self.initiative).giros[0].split()
        content = RequestContent({Key(*line): kronor * KR}, "Löner", *giro, "Gunvor Hedlund")
        row = requesting.save_request(
            self.session, actor=self.owner, initiative=self.initiative, version=0, content_entered=content
        )
        self.session.flush()
        requesting.submit_request(self.session, actor=self.owner, row=row, version=row.version_id)
        for step, actor in ((requesting.mark_request_checked, self.clerk), (requesting.approve_request, self.director)):
            self.session.flush()
            review = reviewing.confirm_as_shown(self.session, row, "Hyran betalas i förskott.")
            step(self.session, actor=actor, row=row, version=row.version_id, review=review)
        self.session.flush()
        requesting.mark_paid(self.session, actor=self.clerk, row=row, version=row.version_id, day=self.today)

    def pay(self):
        model, period = self.model, self._period
        lines = [line for line in LINES if model.compute_left(line)]
        is_held = model.claimed or model.owed or (period and period.is_late(self.today))
        if not lines or is_held or model.is_settled:
            return None
        line = self.random.choice(lines[:2] + lines)
        kronor = max(model.compute_left(line) // self.random.choice((1, 1, 2)), 1)
        self._pay(line, kronor)
        model.pay(self.today, line, kronor)
        return line, kronor

    def overpay(self):
        if self.model.is_settled:
            return None
        line = self.random.choice(LINES)
        return line, self._require_refusal(lambda: self._pay(line, self.model.compute_left(line) + 1))

    def wait(self):
        self.go_to(self.today + timedelta(days=self.random.choice((1, 9, 40))))
        return self.today

    def _state_refusals(self, used):
        refused = {line: min(self.random.choice((0, 0, 3_000, 12_000)), kronor) for line, kronor in used.items()}
        statement = {line: Refusal(kronor * KR, "Hör inte hit." if kronor else "") for line, kronor in refused.items()}
        return refused, statement

    def report(self):
        """Send and accept the next report. It may say less than the last, as when a cost is left out."""
        period = self._period
        if period is None:
            return None
        self.go_to(max(self.today, period.ends_on + timedelta(days=8)))
        sheet = build_sheet(self.session, report_queries.get_schedule(self.session, self.initiative), period.number)
        lines = [(line.text, line.year) for line in sheet.lines.values()]
        used = {line: GRANTED[line] * self.random.choice((30, 60, 90, 100, 110)) // 100 for line in lines}
        refused, statement = self._state_refusals(used)
        in_ore = {line: kronor * KR for line, kronor in used.items()}
        row = send_report(self.session, self.owner, self.initiative, in_ore)
        return self._judge(reports.accept_report, row, statement, Report(period.ends_on, period.final, used, refused))

    def _judge(self, service, row, statement, report):
        """Let a report apply, unless it takes away a debt that is waived."""
        after = deepcopy(self.model)
        after.waived = after.waived_in_effect
        after.report = report
        if after.waived != after.waived_in_effect:
            return self._require_refusal(lambda: self._decide(service, row, statement))
        self._decide(service, row, statement)
        self.model, self.row = after, row
        return report

    def _decide(self, service, row, statement):
        self.session.flush()
        which = {"initiative": self.initiative, "number": row.number, "version": row.version_id}
        service(self.session, actor=self.director, statement=statement, **which)

    def restate(self):
        if not self.model.report:
            return None
        refused, statement = self._state_refusals(self.model.report.used)
        if self.model.is_settled:
            return self._require_refusal(lambda: self._decide(reports.restate_costs, self.row, statement))
        return self._judge(reports.restate_costs, self.row, statement, replace(self.model.report, refused=refused))

    def cut(self):
        """Lower the first line below what it has been paid, once, and withdraw the claim that follows."""
        model, line = self.model, LINES[0]
        is_changed = model.cut or model.moved[line] or model.released[line]
        if is_changed or model.claimed or model.is_settled or model.paid[line] <= 70_000:
            return None
        regrant(self.session, find_agreement(self.session, self.initiative.application_id).application, 70_000)
        for claim in queries.list_outstanding_claims(self.session):
            self._adjust(adjusting.void_entry, row=claim)
        model.waived = model.waived_in_effect
        model.cut[line] = 10_000
        return model.cut

    def start_with_waived_cut(self):
        """Begin where chance seldom leads: with a waiver above a line's grant."""
        self._pay(LINES[0], GRANTED[LINES[0]])
        self.model.pay(self.today, LINES[0], GRANTED[LINES[0]])
        self.cut()
        self.waive()
        self.session.commit()

    def move(self):
        if self.model.is_settled:
            return None
        source, target = self.random.sample(list_lines(self.random.choice((YEARS[0], *YEARS))), 2)
        kronor = self.random.choice((1_000, 4_000, 7_000))
        move = {"source": Key(*source), "target": Key(*target), "ore": kronor * KR}
        after = deepcopy(self.model)
        if not after.move(source, target, kronor):
            return self._require_refusal(lambda: self._adjust(adjusting.move_between_lines, **move))
        self._adjust(adjusting.move_between_lines, **move)
        self.model = after
        return source, target, kronor

    def _build_claim(self, kronor, year=None):
        return adjusting.Claim(kronor * KR, self.today + timedelta(days=30), "Bankgiro", "670-6600", year)

    def claim(self):
        """Claim some of what is owed, or an advance."""
        model = self.model
        years = model.unclaimed_by_year
        if not years and not model.is_final and not model.claimed and self.random.random() < 0.3:
            years = {year: 4_000 for year in YEARS if model.sum_paid(year) >= 4_000}
        if not years:
            return None
        year = self.random.choice(list(years))
        kronor = max(years[year] // self.random.choice((1, 3)), 1)
        self._adjust(adjusting.claim_repayment, claim=self._build_claim(kronor, year))
        model.claims.append((self.today, year, kronor))
        return year, kronor

    def repay(self):
        """Repay on a line that Klubba shows as owing, or else on the one with most paid. It may be of another year."""
        model = self.model
        years = [year for year in YEARS if model.sum_claimed(year)]
        if not years:
            return None
        year = claimed_year = self.random.choice(years)
        unclaimed_years = [line[1] for line in model.owed_by_line if line[1] not in years]
        if unclaimed_years and self.random.random() < 0.7:
            year = unclaimed_years[0]
        lines = queries.get_account(self.session, self.initiative).list_year_lines(year)
        line = max(lines, key=lambda line: (line.owed, line.paid))
        share = max(model.sum_claimed(claimed_year) // self.random.choice((1, 1, 2)), 1)
        kronor = min(share, (line.owed or line.paid) // KR)
        to_frame = self.random.random() < 0.5 and (bool(line.owed) or not model.is_settled)
        self._adjust(adjusting.record_repayment, amounts={line.key: kronor * KR}, day=self.today, to_frame=to_frame)
        model.claims += [(self.today, claimed_year, -kronor), (self.today, year, kronor)]
        model.repay(self.today, tuple(line.key), kronor, to_frame=to_frame)
        return line.key, kronor, to_frame

    def _end(self, last_day):
        initiatives.end_initiative(
            self.session, actor=self.director, initiative_id=self.initiative.id, last_day=last_day
        )

    def end(self):
        model = self.model
        if model.is_ended:
            return None
        if self.today < LAST_DAY:
            month_end = self.today.replace(day=1) - timedelta(days=1)
            model.last_day = self.random.choice((self.today, max(month_end, FIRST_DAY)))
            self._end(model.last_day)
        elif model.unclaimed:
            return self._require_refusal(lambda: self._end(None))
        else:
            self._end(None)
        model.is_ended = True
        return model.last_day

    def _reopen(self):
        initiatives.reopen_initiative(self.session, actor=self.director, initiative_id=self.initiative.id)

    def reopen(self):
        model = self.model
        if not model.is_ended:
            return None
        if model.is_settled:
            return self._require_refusal(self._reopen)
        self._reopen()
        model.is_ended, model.last_day = False, LAST_DAY
        if model.report and model.report.covers_to < LAST_DAY:
            model.report.is_final = False
        return model.last_day

    def settle_short(self):
        """Try to settle with a krona neither claimed nor waived."""
        model = self.model
        if not model.is_final or model.is_settled or not model.unclaimed:
            return None
        claim = self._build_claim(model.unclaimed - 1) if model.unclaimed > 1 else None
        return self._require_refusal(lambda: self._adjust(adjusting.settle_initiative, claim=claim))

    def settle(self):
        model = self.model
        if not model.is_final or model.is_settled:
            return None
        model.set_off(self.today)
        years = model.unclaimed_by_year
        waives = bool(years) and self.random.random() < 0.4
        claim = self._build_claim(years.total()) if years and not waives else None
        self._adjust(adjusting.settle_initiative, claim=claim, waives=waives)
        if waives:
            model.waived += model.unclaimed_by_line
        else:
            model.claims += [(self.today, year, kronor) for year, kronor in years.items()]
        return years, waives

    def waive(self):
        model = self.model
        if not model.unclaimed:
            return None
        shares = spread(max(model.unclaimed // self.random.choice((1, 1, 2)), 1), model.unclaimed_by_line)
        self._adjust(adjusting.waive_debt, ore=shares.total() * KR)
        model.waived += shares
        return shares

    def take_back_waiver(self):
        if not self.model.waived:
            return None
        for (kind, _), row in queries.map_voidable_entries(self.session, self.initiative).items():
            if kind == "eftergift":
                self._adjust(adjusting.void_entry, row=row)
        self.model.waived = Counter()
        return self.model.unclaimed
