"""What the owner and the office do with a grant. Each action changes the model only if Klubba accepts it."""

from collections import Counter
from copy import deepcopy
from dataclasses import replace
from datetime import date, timedelta

from app.funding.agreements.queries import find_agreement
from app.funding.agreements.queries.in_force import find_in_force
from app.funding.initiatives import services as initiatives
from app.funding.payments import queries
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import adjustments, confirmations, moves, requests
from app.funding.reports import services as reports
from app.funding.reports.domain.acceptance import Refusal
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories.changes import Story
from tests.factories.economy import KR, create_financed_initiative
from tests.factories.people import actor_for, create_world
from tests.factories.reports import send_report
from tests.integration.funding.payments.machine.model import (
    COSTS,
    FIRST_DAY,
    GRANTED,
    LINES,
    YEARS,
    Model,
    Report,
    list_lines,
    spread,
)
from tests.integration.funding.payments.test_debts import regrant
from tests.integration.funding.payments.test_payees import AGENCY, AGENCY_GIRO, OWN_GIRO

WEIGHTS = {
    "pay": 6, "overpay": 2, "wait": 2, "report": 3, "restate": 2, "claim": 3, "repay": 3,
    "end": 0.7, "reopen": 1, "settle": 2, "settle_short": 1, "waive": 6, "take_back_waiver": 1,
    "move": 3, "cut": 6, "extend": 2, "add_money": 0.6, "move_year": 3, "correct": 3, "deduct": 4,
    "move_payment": 3,
}  # fmt: skip


class Office:
    """An action returns what it did, or None if there was nothing to do it with."""

    def __init__(self, session, clock, random, new_client, sign_in):
        self.session, self.clock, self.random = session, clock, random
        self.world = create_world(session)
        self.initiative, self.owner_login = create_financed_initiative(session, self.world, 2018)
        self.owner = actor_for(self.owner_login)
        self.clerk = self.world.actor(self.world.administrator, Role.ADMINISTRATOR)
        self.director = self.world.actor(self.world.director, Role.DIRECTOR)
        self.model = Model()
        self.reports = {}  # each accepted report's row, and the kronor that it last stated
        self.stated_by = {}  # the row whose costs apply, by year
        self.paid_to = Counter()
        begun = (self.world, self.owner_login, self.initiative.application)
        self.story = Story(session, clock, new_client, sign_in, begun=lambda _: begun, day=FIRST_DAY)
        self.story.signatories = {"our_signatory": "Maj Ek", "owner_signatory": "Gunvor Hedlund"}
        self.go_to(FIRST_DAY)
        initiatives.start_initiative(session, actor=self.director, initiative_id=self.initiative.id)
        session.commit()

    def go_to(self, day):
        self.today = day
        self.clock.stop(f"{day}T12:00")

    @property
    def _period(self):
        return schedules.get_schedule(self.session, self.initiative).owed

    def _adjust(self, service, actor=None, **values):
        version = queries.get_account_version(self.session, self.initiative)
        adjustment = adjustments.Adjustment(actor or self.clerk, self.initiative, version, f"Ver {version}")
        service(self.session, adjustment, **values)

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
        sender, uploads = self.owner, []
        if self.random.random() < 0.3:
            content = replace(content, payee=AGENCY, giro=AGENCY_GIRO)
            sender, uploads = self.clerk, [("Faktura.csv", b"88")]
        row = requests.save_request(
            self.session, actor=sender, initiative=self.initiative, version=0, content_entered=content, uploads=uploads
        )
        self.session.flush()
        requests.submit_request(self.session, actor=sender, row=row, version=row.version_id)
        for step, actor in ((requests.mark_request_checked, self.clerk), (requests.approve_request, self.director)):
            self.session.flush()
            review = confirmations.confirm_as_shown(self.session, row, "Hyran betalas i förskott.")
            step(
                self.session, actor=actor, row=row, version=row.version_id, review=review, confirmed=bool(content.payee)
            )
        self.session.flush()
        requests.mark_paid(self.session, actor=self.clerk, row=row, version=row.version_id, day=self.today)
        self.paid_to[content.payee or self.initiative.owner, AGENCY_GIRO if content.payee else OWN_GIRO] += kronor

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
        most = max(self.model.compute_limit(line) - self.model.paid[line], 0)
        return line, self._require_refusal(lambda: self._pay(line, most + 1))

    def _move_payment(self, row, target):
        self._adjust(moves.request_move, row=row, target=self.initiative, amounts={Key(*target): row.ore})
        self._adjust(moves.confirm_move, self.director, row=row)

    def move_payment(self):
        """Move a whole payment to another line, on the day that it was paid."""
        model = self.model
        rows = [row for row in queries.list_payments(self.session, self.initiative) if row.is_movable]
        if not rows or model.is_settled:
            return None
        row = self.random.choice(rows)
        (source,), kronor, day = row.amounts, row.ore // KR, row.paid_on
        target = self.random.choice([line for line in LINES if line != source])
        after = deepcopy(model)
        after.pay(day, tuple(source), -kronor)
        fits = kronor <= min(after.compute_budget(target) - after.paid[target], after.compute_room(target[1]))
        after.pay(day, target, kronor)
        claimed = model.sum_claimed(source.year)
        is_backed = after.sum_paid(source.year) >= min(claimed, model.sum_paid(source.year))
        if not (fits and is_backed and after.paid[source] >= 0):
            return self._require_refusal(lambda: self._move_payment(row, target))
        self._move_payment(row, target)
        after.waived = after.waived_in_effect
        self.model = after
        return source, target, kronor

    def wait(self):
        self.go_to(self.today + timedelta(days=self.random.choice((1, 9, 40))))
        return self.today

    def _state_refusals(self, used):
        refused = {line: min(self.random.choice((0, 0, 3_000, 12_000)), kronor) for line, kronor in used.items()}
        statement = {line: Refusal(kronor * KR, "Hör inte hit." if kronor else "") for line, kronor in refused.items()}
        return refused, statement

    def report(self):
        """Send and accept the next report. For an open year it may say less than the last."""
        period = self._period
        if period is None:
            return None
        self.go_to(max(self.today, period.ends_on + timedelta(days=8)))
        sheet = build_sheet(self.session, schedules.get_schedule(self.session, self.initiative), period.number)
        lines = [(line.text, line.year) for line in sheet.lines.values()]
        used = {line: self._invent_cost(line) for line in lines}
        used |= {line: self.model.report.used.get(line, 0) for line in lines if self.model.covers(line[1])}
        refused, statement = self._state_refusals(used)
        in_ore = {line: kronor * KR for line, kronor in used.items()}
        row = send_report(self.session, self.owner, self.initiative, in_ore)
        return self._judge(
            reports.accept_report, row, statement, Report(period.ends_on, period.final, used, refused), used
        )

    def _invent_cost(self, line):
        return COSTS[line[0]] * self.random.choice((30, 60, 90, 100, 110)) // 100

    def correct(self):
        """Change one cost in a report. In an earlier report, only a finished year counts."""
        if not self.reports or self.model.is_settled:
            return None
        row = self.random.choice(list(self.reports))
        line = self.random.choice(list(self.reports[row]))
        which = {"actor": self.owner, "initiative": self.initiative, "number": row.number}
        reports.begin_correction(self.session, version=row.version_id, **which)
        self.session.flush()
        sheet = build_sheet(self.session, schedules.get_schedule(self.session, self.initiative), row.number)
        names = {(each.text, each.year): name for name, each in sheet.lines.items()}
        used = {each: self.reports[row].get(each, 0) for each in names}
        if (
            line in used and line[1] <= row.ends_on.year
        ):  # a reopened grant's former final report also shows later years
            used[line] = self._invent_cost(line)
        answers = {names[each]: kronor * KR for each, kronor in used.items()}
        answers = row.answers | answers | {"reason": "Fel belopp.", "forecast": 200_000 * KR}
        reports.save_report(self.session, version=row.version_id, answers=answers, **which)
        reports.send_report(self.session, version=row.version_id, **which)
        years = self._list_stated_years(row)
        if row is list(self.reports)[-1]:
            years = YEARS
        elif used.get(line, 0) != self.reports[row][line] and date(line[1], 12, 31) <= row.ends_on:
            years.append(line[1])
        return self._judge(reports.accept_report, row, *self._restate_years(used, years), used)

    def _list_stated_years(self, row):
        return [year for year, stating in self.stated_by.items() if stating is row]

    def _restate_years(self, used, years):
        """Return a new statement about some years' costs, and the report that then applies."""
        used = {line: kronor for line, kronor in used.items() if line[1] in years}
        refused, statement = self._state_refusals({line: kronor for line, kronor in used.items() if kronor})
        report = self.model.report
        return statement, replace(
            report, used=report.used | used, refused=report.refused | dict.fromkeys(used, 0) | refused
        )

    def _judge(self, service, row, statement, report, stated=None):
        """Let a report apply, unless it takes away a debt that is waived."""
        after = deepcopy(self.model)
        after.waived = after.waived_in_effect
        after.report = report
        if stated:
            after.carry(self.today)
        if after.waived != after.waived_in_effect:
            return self._require_refusal(lambda: self._decide(service, row, statement))
        self._decide(service, row, statement)
        self.model = after
        if stated:
            self.reports[row] = stated
            self.stated_by |= {year: row for _, year in statement}
        return row.number, report

    def _decide(self, service, row, statement):
        self.session.flush()
        which = {"initiative": self.initiative, "number": row.number, "version": row.version_id}
        service(self.session, actor=self.director, statement=statement, **which)

    def restate(self):
        if not self.model.report:
            return None
        row = self.random.choice(list(self.stated_by.values()))
        statement, report = self._restate_years(self.model.report.used, self._list_stated_years(row))
        if self.model.is_settled:
            return self._require_refusal(lambda: self._decide(reports.restate_costs, row, statement))
        return self._judge(reports.restate_costs, row, statement, report)

    @property
    def _may_change(self):
        model = self.model
        is_overdrawn = any(model.paid[line] > model.compute_budget(line) for line in LINES)
        return not (model.is_ended or model.is_final or is_overdrawn) and self.today < model.agreed_day

    def _change(self, topic, differences, **answers):
        """Take a change from an application, a proposal or signed words to its agreement or its letter."""
        model, story = self.model, self.story
        story.on(self.today)
        texts = find_in_force(self.session, self.initiative.application_id).grant.texts
        amounts = {
            f"ore_{year}_{texts.index(text) + 1}": str(model.compute_granted((text, year)) + kronor)
            for (text, year), kronor in differences.items()
        }
        origin = self.random.choice(("application", "proposal", "words"))
        if origin == "words" and not model.cut:  # the cut has no signed §, which the check of decisions would find
            application = story.carry_out_words(**amounts, **answers)
        else:
            is_applied_for = origin == "application"
            application = (
                story.send(story.write(topic, amounts, **answers))
                if is_applied_for
                else story.propose(**amounts, **answers)
            )
            story.decide(application)
        if topic != "money" and self.random.random() < 0.5:
            story.apply_by_letter(application)
        else:
            story.agree(application)
        self.session.expire_all()
        self.go_to(story.meeting.held_on)
        model.added.update(model.moved)
        model.moved, model.is_changed = Counter(), True

    def _follow_agreement(self):
        self.model.carry(self.today)
        self.model.waived = self.model.waived_in_effect

    def extend(self):
        model = self.model
        if not self._may_change or model.carrying_years:
            return None
        model.carrying_years = range(self.today.year, YEARS[-1])
        model.last_day = model.agreed_day = date(YEARS[-1], 12, 31)
        self._change("time", {}, ends_on=str(model.last_day))
        self._follow_agreement()
        return model.carrying_years

    def add_money(self):
        if not self._may_change:
            return None
        line = self.random.choice([line for line in LINES if line[1] <= self.model.last_day.year])
        self._change("money", {line: 15_000})
        self.model.added[line] += 15_000
        self._follow_agreement()
        return line

    def move_year(self):
        """Let the board move unused money, paid or not, to the next year."""
        model = self.model
        source = self.random.choice(LINES[:4])
        target = (self.random.choice(list(COSTS)), source[1] + 1)
        used = model.report.used.get(source, 0) if model.report else 0
        kronor = (model.compute_budget(source) - used) // self.random.choice((1, 2))
        if not self._may_change or model.claimed or kronor <= 0 or target[1] > model.last_day.year:
            return None
        if not used:  # the model needs both costs to stay in the budget
            kronor = (kronor + 1) // 2
        if model.released[source] and model.paid[source] > model.compute_budget(source) - kronor:
            return None  # refused: an advance does not follow until the office has voided its release on the line
        self._change("years", {source: -kronor, target: kronor})
        model.shift(self.today, source, target, kronor)
        self._follow_agreement()
        return source, target, kronor

    def cut(self):
        """Lower the first line below what it has been paid, once, and withdraw the claim that follows."""
        model, line = self.model, LINES[0]
        is_changed = model.is_changed or model.cut or model.moved[line] or model.released[line]
        if is_changed or model.claimed or model.is_settled or model.paid[line] <= 70_000:
            return None
        regrant(self.session, find_agreement(self.session, self.initiative.application_id).application, 70_000)
        for claim in queries.list_outstanding_claims(self.session):
            self._adjust(adjustments.void_entry, row=claim)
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

    def start_with_extension(self):
        """Begin with advances that an extension has carried over the first New Year."""
        for step in (self.pay, self.pay, self.report, self.extend, self.report):
            step()
            self.session.commit()

    def move(self):
        if self.model.is_settled:
            return None
        source, target = self.random.sample(list_lines(self.random.choice((YEARS[0], *YEARS))), 2)
        if not self.model.compute_granted(target):
            return None
        kronor = self.random.choice((1_000, 4_000, 7_000))
        move = {"source": Key(*source), "target": Key(*target), "ore": kronor * KR}
        after = deepcopy(self.model)
        if not after.move(source, target, kronor):
            return self._require_refusal(lambda: self._adjust(adjustments.move_between_lines, **move))
        self._adjust(adjustments.move_between_lines, **move)
        self.model = after
        return source, target, kronor

    def _build_claim(self, kronor, year=None):
        return adjustments.Claim(kronor * KR, self.today + timedelta(days=30), "Bankgiro", "670-6600", year)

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
        claim = self._build_claim(kronor, year)
        self._adjust(adjustments.claim_repayment, claim=replace(claim, may_exceed_debt=kronor > model.unclaimed))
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
        self._adjust(adjustments.record_repayment, amounts={line.key: kronor * KR}, day=self.today, to_frame=to_frame)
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
        if self.today < model.agreed_day:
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
        model.is_ended, model.last_day = False, model.agreed_day
        return model.last_day

    def settle_short(self):
        """Try to settle with a krona neither claimed nor waived."""
        model = self.model
        if not model.is_final or model.is_settled or not model.unclaimed:
            return None
        claim = self._build_claim(model.unclaimed - 1) if model.unclaimed > 1 else None
        return self._require_refusal(lambda: self._adjust(adjustments.settle_initiative, claim=claim))

    def settle(self):
        model = self.model
        if not model.is_final or model.is_settled:
            return None
        model.set_off(self.today)
        model.is_settled = True
        years = model.unclaimed_by_year
        waives = bool(years) and self.random.random() < 0.4
        claim = self._build_claim(years.total()) if years and not waives else None
        self._adjust(adjustments.settle_initiative, claim=claim, waives=waives)
        if waives:
            model.waived += model.unclaimed_by_line
        else:
            model.claims += [(self.today, year, kronor) for year, kronor in years.items()]
        return years, waives

    def deduct(self):
        model = self.model
        if not model.unclaimed:
            return None
        if model.is_final or not any(model.left_by_year.values()):
            return self._require_refusal(lambda: self._adjust(adjustments.deduct_debt))
        self._adjust(adjustments.deduct_debt)
        order = [tuple(line.key) for line in queries.get_account(self.session, self.initiative).lines]
        return model.set_off(self.today, order)

    def waive(self):
        model = self.model
        if not model.unclaimed:
            return None
        shares = spread(max(model.unclaimed // self.random.choice((1, 1, 2)), 1), model.unclaimed_by_line)
        self._adjust(adjustments.waive_debt, ore=shares.total() * KR)
        model.waived += shares
        return shares

    def take_back_waiver(self):
        if not self.model.waived:
            return None
        for (kind, _), row in queries.map_voidable_entries(self.session, self.initiative).items():
            if kind == "eftergift":
                self._adjust(adjustments.void_entry, row=row)
        self.model.waived = Counter()
        return self.model.unclaimed
