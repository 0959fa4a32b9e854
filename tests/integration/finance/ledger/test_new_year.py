"""One initiative across New Year: after each step, every place shows what the ledger says."""

import json
from datetime import date
from functools import partial

import pytest

from app.finance.books import queries as book_queries
from app.finance.books import services as books
from app.finance.books.domain.states import AccountChart
from app.finance.budget import queries as budgets
from app.finance.budget import services as drafting
from app.finance.budget.services import outside_adoption
from app.finance.ledger import cli
from app.finance.ledger.queries import list_accruals, read_ledger
from app.finance.statements import queries as statements
from app.finance.statements.domain.tables import PaperKind
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import build_initiative_activity
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import Key
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import adjustments, requests
from app.funding.payments.services.confirmations import confirm_as_shown
from app.kernel.core import clock
from app.reporting.annual_report.services import build_draft, drafts
from app.reporting.year_end.queries.exports import build_export
from tests.factories.changes import KR, Story
from tests.factories.reports import send_report
from tests.support import measures

pytestmark = pytest.mark.thorough(reason="done once a year; CI's whole year does it once")

THIS, NEXT = Key("Medfinansiering", 2017), Key("Medfinansiering", 2018)
SIE = """#FLAGGA 0
#FORMAT PC8
#SIETYP 3
#RAR 0 20170101 20171231
#KONTO 1930 Bank
#KONTO 3980 "Driftbidrag från staten"
#KONTO 4010 "Individinriktade insatser"
#OBJEKT 6 1 "Vägen vidare"
#UB 0 1930 {bank}
#RES 0 3980 -500000
#RES 0 4010 {cost}
#OUB 0 4010 {{6 1}} {cost}
"""


class NewYear(Story):
    """Vägen vidare, with 150 000 kr a year."""

    def __init__(self, *args):
        super().__init__(*args)
        self.seen = set()

    def adopt_budget(self):
        which = {"actor": self.actor, "budget": drafting.create_draft(self.session, actor=None, year=2017)}
        self.session.flush()
        version = budgets.find_budget_year(self.session, 2017).version_id
        outside_adoption.record_external_adoption(
            self.session, version=version, day=clock.today(), reference="9", **which
        )

    def pay(self, kronor):
        session, initiative = self.session, self.initiative
        owner = self.sign_in(self.owner, self.user)
        clerk = self.sign_in(self.office, self.world.administrator)
        director = self.sign_in(self.office, self.world.director)
        giro = payments.load_payee(session, initiative).giros[0].split()
        request_values = RequestContent(self.in_ore(kronor), "Löner", *giro, "Gunvor Hedlund")
        row = requests.save_request(
            session, actor=owner, initiative=initiative, version=0, content_entered=request_values
        )
        review = confirm_as_shown(session, row, "Enligt planen")
        steps = (
            (requests.submit_request, owner),
            (partial(requests.mark_request_checked, review=review), clerk),
            (partial(requests.approve_request, review=review), director),
        )
        for step, actor in steps:
            step(session, actor=actor, row=row, version=row.version_id)
            session.commit()
        requests.mark_paid(session, actor=director, row=row, version=row.version_id, day=clock.today())

    def in_ore(self, kronor):
        return {key: amount * KR for key, amount in kronor.items()}

    def adjust(self, act, kronor, **more):
        version = payments.get_account_version(self.session, self.initiative)
        entry = adjustments.Adjustment(self.actor, self.initiative, version, "Enligt samtal")
        act(self.session, entry, amounts=self.in_ore(kronor), **more)

    def report(self, kronor, *, accept=True, statement=None):
        send_report(self.session, self.actor, self.initiative, {THIS: kronor * KR}, accept=accept, statement=statement)

    def book(self, kronor, ends_on=date(2017, 12, 31)):
        content = SIE.format(cost=kronor, bank=500_000 - kronor).encode("cp437")
        book = books.add_book(self.session, actor=self.actor, upload=books.parse_upload("bok.se", content))
        which = {"actor": self.actor, "book": book}
        period = books.Period(ends_on, AccountChart.BAS, book.dimension)
        books.confirm_period(self.session, version=book.version_id, period=period, **which)
        places = book_queries.suggest_placements(self.session, book)
        books.place_accounts(self.session, version=book.version_id, places=places, **which)
        books.use_book(self.session, version=book.version_id, **which)

    def amounts(self, year, as_of=None):
        """Return each measure in thousands of kronor."""
        ledger, activity = (read_ledger(self.session, year, as_of), build_initiative_activity(self.initiative))
        ore = (ledger.amount(measure, year, activity) for measure in Measure)
        return tuple(None if value is None else value / KR / 1000 for value in ore)

    def check_places(self, *years, files=False):
        self.session.commit()
        for year in years:
            places = measures.list_places(self.initiative, year)
            places |= measures.list_files(self.initiative, year) if files else {}
            compared = measures.compare_with_ledger(self.session, self.office, self.initiative, year, places)
            assert {place: pair for place, pair in compared.items() if pair[0] != pair[1]} == {}
            self.seen |= {(address, measure) for address, measure in compared if year == 2017}

    def list_differences(self):
        faults = statements.build_closing_statements(self.session, 2017).faults
        return [int(fault.key.split(":")[-1]) // KR for fault in faults if fault.rule == "PAID"]


@pytest.mark.both_databases
def test_every_place_shows_the_ledger_across_new_year(db_session, clock, new_client, sign_in, app):
    story = NewYear(db_session, clock, new_client, sign_in)
    story.run("2017-04-03")
    story.adopt_budget()
    story.pay({THIS: 100_000})
    story.on("2017-08-10")
    story.report(40_000)
    # budget, granted, returned, paid for, paid in, used, booked, forecast
    assert story.amounts(2017)[:7] == (150, 150, 0, 100, 100, 40, None)
    story.check_places(2017)

    story.on("2018-01-08")
    story.book(60_000, date(2017, 8, 31))
    story.report(125_000)
    story.book(100_000)
    assert story.amounts(2017) == (150, 150, 0, 100, 100, 125, 100, 100)
    assert story.list_differences() == [-25_000]
    story.check_places(2017)

    story.on("2018-01-20")  # December's work is paid together with the first of the new year
    story.pay({THIS: 25_000, NEXT: 60_000})
    assert story.amounts(2017)[3:5] == (125, 100)
    story.check_places(2017, 2018)

    story.on("2018-01-25")
    story.adjust(adjustments.record_repayment, {THIS: 5_000}, day=date(2018, 1, 25), to_frame=True)
    story.adjust(adjustments.release_to_frame, {THIS: 20_000})
    story.book(125_000)
    assert story.amounts(2017) == (150, 150, 25, 120, 100, 125, 125, 125)
    assert story.list_differences() == []
    assert [accrual.accrued for accrual in list_accruals(db_session, 2017)] == [25_000 * KR]

    cut = {"ore_2018_1": "75 000", "ore_2019_1": "0", "ore_2020_1": "0"}
    change = story.send(story.write("end", cut, ends_on="2018-06-30"))
    story.decide(change)
    assert story.amounts(2018)[:7] == (None, 75, 0, 60, 80, None, None)
    assert story.frame == {2017: 125_000, 2018: 75_000}
    story.check_places(2017, 2018, files=True)
    assert change.paragraph_label in story.owner.get(f"/beviljade-insatser/{story.initiative.id}").words
    audit = " ".join(story.office.get("/aret/2017/revision").words.split())
    assert "Betalt under 2017 100 000 kr Utbetalt för 2017 120 000 kr" in audit
    values = build_export(db_session, "finsam", 2017).values
    assert [value.fact.value for key, value in values.items() if "outcome" in key] == [0, 125_000 * KR]

    # Every place and every measure but one has been compared; that one has no row by initiative.
    everywhere = measures.list_places(story.initiative, 2017) | measures.list_files(story.initiative, 2017)
    assert {address for address, _ in story.seen} == everywhere.keys()
    assert {measure for _, measure in story.seen} == set(Measure) - {Measure.PAID_IN_YEAR}

    check_earlier_days(story)
    check_command(story, app)


def check_earlier_days(story):
    """Assert that past amounts are unchanged and a document ignores later periods."""
    db_session = story.session
    assert story.amounts(2018, date(2018, 1, 31))[1] == 150
    assert story.amounts(2017, date(2017, 8, 31))[:7] == (150, 150, 0, 100, 100, 40, 60)
    interim = statements.build_statements(db_session, PaperKind.INTERIM, 2017)
    annual = statements.build_statements(db_session, PaperKind.ANNUAL, 2017)
    participants = [int(paper.fields["deltagare"].value) for paper in (interim, annual)]
    assert participants[0] < participants[1]

    document = drafts.create_document(db_session, actor=story.actor, kind=PaperKind.ANNUAL, year=2017)
    (page,) = build_draft(db_session, document).pages
    printed = {row.label: row.cells[0].value for row in page.amounts.rows}
    assert printed == {"Beviljat": 150_000 * KR, "Avgår: inte förbrukat": -25_000 * KR, "Förbrukat": 125_000 * KR}


def check_command(story, app):
    story.session.commit()
    output = app.test_cli_runner().invoke(cli.command, ["2017", "--as-of", "2017-12-31", "--json"]).output
    assert json.loads(output) == {
        "year": 2017,
        "as_of": "2017-12-31",
        "known_on": str(clock.today()),
        "activities": [
            {
                "name": "Vägen vidare",
                "id": f"initiative-{story.initiative.id}",
                "kind": "funded",
                "budget": 150_000 * KR,
                "granted": 150_000 * KR,
                "returned": 0,
                "paid_for_year": 100_000 * KR,
                "paid_in_year": 100_000 * KR,
                "used": 125_000 * KR,
                "booked": 125_000 * KR,
                "forecast": 125_000 * KR,
                "approved_unpaid": 0,
                "receivable": 0,
            }
        ],
    }
