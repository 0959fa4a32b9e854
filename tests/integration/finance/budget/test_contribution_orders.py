"""A member's requests, reminders and payments add up to its share, in any order. Amounts are kronor."""

from datetime import date, timedelta
from random import Random

import pytest

from app.finance.budget import queries
from app.finance.budget.domain.contribution_shares import Request
from app.finance.budget.services import contributions
from app.kernel.core import clock as klubba_clock
from app.records.retention.domain.kinds import Disposable
from app.records.retention.domain.terms import Term
from app.records.retention.queries import due
from tests.support.effects import refused

YEAR, SHARE, KR = 2018, 200_000, 100
ADDRESS = "kassa@norrsele.example"


class Member:
    """The office's steps for the member whose share is 200 000 kr."""

    def __init__(self, desk):
        desk.share()
        self.session, self.actor, self.id = desk.session, desk.actor, desk.ids[-1]

    @property
    def contribution(self):
        self.session.flush()
        self.session.expire_all()
        return queries.get_contribution(queries.find_contribution_year(self.session, YEAR), self.id)

    @property
    def share(self):
        contribution = self.contribution
        return queries.build_member_share(queries.find_contribution_year(self.session, YEAR), contribution)

    def run(self, service, **values):
        self.session.flush()
        version = queries.find_contribution_year(self.session, YEAR).version_id
        service(self.session, actor=self.actor, year=YEAR, version=version, **values)

    def request(self, kronor, due_on):
        request = Request({self.id: (kronor * KR, ADDRESS)}, due_on, "Bankgiro", "670-6600")
        self.run(contributions.request_contributions, payment_request=request)
        return self.contribution.entries[-1].id

    def pay(self, kronor, day=None):
        self.run(contributions.record_payment, member_id=self.id, ore=kronor * KR, day=day or klubba_clock.today())
        return self.contribution.entries[-1].id

    def void(self, entry_id):
        self.run(contributions.void_entry, member_id=self.id, entry_id=entry_id)

    def remind(self):
        self.run(contributions.send_reminder, member_id=self.id, email=ADDRESS)


@pytest.fixture
def member(desk, clock):
    member = Member(desk)
    clock.stop("2018-01-10T12:00")
    return member


def keep_account(events, today):
    """Return (not yet requested, unpaid, overdue) as the member's own accounts payable would have them.

    An event is (kronor, the last day to pay), without a day for a payment. A payment goes to the open invoice that is
    due first, and any rest to the part of the share that is not invoiced.
    """
    not_invoiced, invoices = SHARE, []
    for kronor, due_on in events:
        if due_on:
            invoices.append([due_on, kronor])
            not_invoiced -= kronor
            continue
        rest = kronor
        for invoice in sorted(invoices):
            part = min(rest, invoice[1])
            invoice[1] -= part
            rest -= part
        not_invoiced -= rest
    return not_invoiced, sum(rest for _, rest in invoices), sum(rest for day, rest in invoices if day < today)


@pytest.mark.parametrize("seed", range(6))
def test_requests_reminders_and_payments_add_up_to_the_share_in_any_order(member, clock, outbox, seed):
    random, events = Random(seed), {}
    for _ in range(12):
        clock.move(days=random.choice((0, 1, 20)))
        today = klubba_clock.today()
        not_invoiced, unpaid, _ = keep_account(events.values(), today)
        step = random.choice(("request", "request", "pay", "pay", "void"))
        if step == "request" and not_invoiced:
            kronor, due_on = max(not_invoiced // random.choice((1, 2, 4)), 1), today + timedelta(days=15)
            events[member.request(kronor, due_on)] = kronor, due_on
        elif step == "pay" and not_invoiced + unpaid:
            kronor = random.choice((unpaid, unpaid // 2, (not_invoiced + unpaid) // 3)) or 1
            if (kronor, None) in events.values():  # on the same day it would be refused as a repeat
                clock.move(days=1)
                today = klubba_clock.today()
            events[member.pay(kronor)] = kronor, None
        elif step == "void" and events:
            member.void(entry_id := random.choice(list(events)))
            del events[entry_id]

        not_invoiced, unpaid, overdue = keep_account(events.values(), today)
        share = member.share
        assert (share.to_request, share.unpaid, share.overdue(today)) == (not_invoiced * KR, unpaid * KR, overdue * KR)
        assert share.to_request + share.unpaid + share.received == SHARE * KR
        tasks = [matter.kind for matter in queries.list_pending_matters(member.session, today)]
        assert ("overdue" in tasks) is bool(overdue)
        if overdue:
            member.remind()
            assert f"{overdue:,} kr av ert".replace(",", " ") in " ".join(outbox()[-1].body.split())


@pytest.mark.both_databases
def test_an_advance_is_not_requested_again_even_if_it_is_entered_anew(member, desk, clock):
    wrong = member.pay(55_000)
    clock.move(days=5)
    member.request(100_000, date(2018, 2, 1))
    member.void(wrong)
    member.pay(50_000, date(2018, 1, 10))

    assert (member.share.to_request, member.share.overdue(date(2018, 2, 2))) == (50_000 * KR, 100_000 * KR)
    assert "overdue" in [matter.kind for matter in queries.list_pending_matters(member.session, date(2018, 2, 2))]
    with refused(member.session, "contribution.over_request"):
        member.request(50_001, date(2018, 8, 1))
    with refused(member.session, "contribution.below"):
        member.run(contributions.record_member_decision, member_id=member.id, decided=149_999 * KR, reference="§ 4")


@pytest.mark.both_databases
@pytest.mark.parametrize(("requested", "paid", "overdue"), [(SHARE, 50_000, 150_000), (100_000, 100_000, 0)])
def test_a_payment_that_the_request_did_not_know_of_pays_it(member, requested, paid, overdue):
    member.request(requested, date(2018, 2, 1))

    member.pay(paid, date(2018, 1, 2))

    late = date(2018, 2, 2)
    assert (member.share.to_request, member.share.overdue(late)) == ((SHARE - requested) * KR, overdue * KR)
    assert ("overdue" in [matter.kind for matter in queries.list_pending_matters(member.session, late)]) is bool(
        overdue
    )


@pytest.mark.both_databases
def test_a_request_is_due_for_disposal_only_when_it_is_paid(member, clock):
    member.pay(100_000)
    member.request(100_000, date(2018, 2, 1))
    clock.stop("2026-01-02T12:00")
    term = Term(7, "Styrelsen, § 12", date(2017, 1, 20))
    assert due.list_due_items(member.session, Disposable.PAYMENTS, term) == []

    member.pay(100_000)

    assert len(due.list_due_items(member.session, Disposable.PAYMENTS, term)) == 1


def test_the_same_request_or_payment_counts_once_but_the_next_instalment_is_taken(member):
    member.request(50_000, date(2018, 2, 1))
    with refused(member.session, "contribution.requested_twice"):
        member.request(50_000, date(2018, 2, 1))
    member.pay(50_000)
    with refused(member.session, "contribution.paid_twice"):
        member.pay(50_000)

    member.request(50_000, date(2018, 2, 1))
    member.request(50_000, date(2018, 8, 1))
    member.pay(50_000)

    assert (member.share.requested, member.share.received) == (150_000 * KR, 100_000 * KR)
