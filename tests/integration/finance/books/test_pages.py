"""The bookkeeping pages: imported by the office, read by the board and the auditor."""

import io
import json
import re
from dataclasses import replace
from datetime import date

import openpyxl
import pytest
from werkzeug.datastructures import FileStorage
from werkzeug.test import encode_multipart

from app.finance.activities.queries import list_projects
from app.finance.books import queries, services
from app.finance.books.domain.lines import StatementSection
from app.finance.books.domain.outcome import LinePlacement
from app.finance.books.models import Book
from app.finance.budget import services as drafting
from app.finance.budget.domain.plan import BudgetItem
from app.finance.ledger.queries import read_ledger
from app.finance.statements import queries as statements
from app.finance.statements.domain.tables import PaperKind
from app.funding.ledger.domain.entries import Measure
from app.funding.payments import queries as payments
from app.funding.payments.services import adjustments
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.reporting.year_end import queries as year_end
from tests.factories.books import BUREAU, DATA, KOMMUN, OPEN, build_rows_from_outcomes, printed_rows, sie
from tests.factories.economy import STAFF, create_financed_initiative
from tests.factories.people import create_world
from tests.factories.statements import get_row_texts

# The year after OPEN, with one account more.
NEXT_YEAR_RECORDS = """
#KONTO 6420 Revision
#IB 0 1930 400
#IB 0 2067 -400
#UB 0 1930 350
#UB 0 2067 -400
#RES 0 4010 20
#RES 0 6420 30
"""


class Office:
    """The office's browser, with shortcuts for the steps of importing books."""

    def __init__(self, session, client, sign_in):
        self.session, self.client = session, client
        self.world = create_world(session)
        self.actor = sign_in(client, self.world.administrator)

    def bring(self, content, name="bok.se"):
        """Upload a bookkeeping file and return the resulting page."""
        # Put together here: for a large file the client would leave a temporary one open.
        boundary, body = encode_multipart({"file": FileStorage(io.BytesIO(content), name)})
        content_type = f"multipart/form-data; boundary={boundary}"
        return self.client.post("/bokforing", data=body, content_type=content_type, follow_redirects=True)

    def send(self, page, action=None, **form_values):
        """Post the page's form; ``rad_x`` and ``insats_x`` stand for ``rad-x`` and ``insats-x``."""
        data = page.form(action) | {
            re.sub("^(rad|insats)_", r"\1-", name): field_value for name, field_value in form_values.items()
        }
        return self.client.post(action or page.request.full_path, data=data, follow_redirects=True)

    def fill(self, url, **form_values):
        return self.send(self.client.get(url), **form_values)

    def press(self, book_id, action):
        url = f"/bokforing/filer/{book_id}"
        return self.send(self.client.get(url), f"{url}/{action}")

    def use(self, content, ends_on=None, **places):
        """Upload a file, confirm its period, place its accounts and put it in use."""
        page = self.send(self.bring(content), **({"ends_on": ends_on} if ends_on else {}))
        if page.request.path.endswith("/konton"):
            page = self.send(page, **places)
        return self.send(page, f"{page.request.path}/anvand")


@pytest.fixture
def office(db_session, client, sign_in, clock):
    clock.stop("2019-02-15T12:00")
    return Office(db_session, client, sign_in)


@pytest.mark.both_databases
def test_the_kommuns_file_gives_the_printed_tables_of_2018(office):
    period_page = office.bring((DATA / KOMMUN).read_bytes())
    assert period_page.heading == "Är det här förbundets bokföring för 2018?"
    assert "222000-0001, som inte är förbundets" in period_page.words

    placing = office.send(period_page)
    assert placing.heading == "15 konton, 15 nya: vart hör de?"
    own_line_keys = ("14711", "14712", "2991", "2992", "20_58_10", "20_58_20", "20_58_30")
    kommun = f"member-{office.world.members[3].id}"
    summary_page = office.send(placing, rad_3513=kommun, **{f"rad_{key}": "new" for key in own_line_keys})
    assert queries.find_outcome(office.session, 2018) is None
    assert queries.find_pending_book(office.session, 2018).unplaced == []

    year = office.send(summary_page, f"{summary_page.request.path}/anvand")
    assert "Årets resultat −431 372 205 645" in year.words

    keys = {line.name: key for key, line in queries.load_lines(office.session).items()}
    notes = {
        **{f"note_2.{key}": key for key in ("administration", "audit", "education", "staff")},
        "note_2.structural": "structural",
        "balance_sheet.suppliers": "suppliers",
        "note_1.state": "state",
        "note_1.lulea": kommun,
        "note_1.region": keys["Driftbidrag från Region Älvlandet"],
        "note_2.arena": keys["Arena Ungdom"],
        "note_2.pa_ratt_vag": keys["På rätt väg"],
        "note_2.rehab": keys["Rehab Team 30+"],
        "note_3.vat_2017": keys["Momsfordran 2017"],
        "note_3.vat_2018": keys["Momsfordran 2018"],
        "note_5.rent": keys["Upplupna hyreskostnader"],
        "note_5.salaries": keys["Upplupna löner"],
    }
    years = queries.map_outcomes_by_year(office.session, [2017, 2018])
    assert build_rows_from_outcomes([years[2018], years[2017]], notes).items() >= printed_rows(KOMMUN).items()

    behind = office.client.get(f"/bokforing/2018/rader/{keys['Arena Ungdom']}").words
    assert "4631 Köp av verksamhet, Arena Ungdom 421 789,00 365 682,70" in behind
    assert "Summa 2 031 371,80" in office.client.get("/bokforing/2018/rader/cost").words
    assert "jämförelsetal" in office.client.get("/bokforing/2017").words
    sheets = openpyxl.load_workbook(io.BytesIO(office.client.get("/bokforing/2018/bokforing.xlsx").data))
    assert any(row[0] == "1951 Bank" and row[-1] == 858376.3 for row in sheets.worksheets[-1].values)


def test_next_year_only_the_new_account_is_asked_about(office):
    office.use(sie(), rad_4010="structural")

    placing = office.send(office.bring(sie(NEXT_YEAR_RECORDS, year=2017)))
    assert placing.heading == "4 konton, 1 nytt: vart hör det?"
    assert (placing.value("rad-6420"), placing.value("rad-4010")) == ("audit", "structural")

    assert "också i" not in office.send(placing, rad_4010="staff").words
    assert queries.find_outcome(office.session, 2016).lines["structural"] == 70_000
    response = office.fill(placing.request.path, rad_4010="individual", everywhere="y")
    assert "ändrad också i bokföringen för 2016" in response.words
    version = queries.find_book_version(office.session, 2)
    office.fill(placing.request.path)
    assert queries.find_book_version(office.session, 2) == version
    assert queries.find_outcome(office.session, 2016).lines["individual"] == 70_000


def test_an_account_that_has_another_name_is_asked_about_again(office):
    office.use(sie())
    renamed = '#KONTO 4010 "Tolkar"\n#KONTO 1930 "FÖRETAGSKONTO"\n#KONTO 2067 ""'
    office.send(office.bring(sie(renamed + NEXT_YEAR_RECORDS, year=2017)))
    assert queries.get_book(office.session, 2).new == ["4010", "6420"]


def test_own_lines_that_read_the_same_are_one(office):
    office.fill("/bokforing/egna-rader", name="Tolk\xa0& språk")
    assert "redan en rad" in office.fill("/bokforing/egna-rader", name="tolk & språk").words


def test_rule_place_a_book_is_used_only_when_every_account_has_a_line(office):
    placing = office.send(office.bring(sie(OPEN.replace("4010", "9010"))))
    again = office.send(placing)
    assert "Ett konto saknar ännu rad" in again.text
    assert again.heading == "4 konton, 1 nytt: vart hör det?"
    assert "Koppla nya konton" in office.client.get("/bokforing/filer/1").words
    assert office.client.post("/bokforing/filer/1/anvand", data=again.form()).status_code == 422
    assert office.send(again, rad_9010="cash").status_code == 422

    assert "Använd bokföringen" in office.send(again, rad_9010="staff").words
    assert "har ändrats till" in office.send(again, rad_9010="rent").words
    unmarked = office.send(again, rad_9010="rent", version="0")
    assert "Bokföringen har ändrats under tiden" in unmarked.words
    assert "2067 måste ha en rad" in office.fill(again.request.path, rad_2067="").words


def test_a_place_is_refused_by_the_service_too(office):
    brought = services.parse_upload("bok.se", sie())
    book = services.add_book(office.session, actor=office.actor, upload=brought)
    on = {"actor": office.actor, "book": book}
    with pytest.raises(DomainError, match=r"books\.unconfirmed"):
        services.place_accounts(office.session, **on, version=1, places={})
    period = services.Period(date(2016, 12, 31), book.chart, "")
    services.confirm_period(office.session, **on, version=1, period=period)

    with pytest.raises(DomainError, match=r"transition\.not_allowed"):
        services.confirm_period(office.session, **on, version=2, period=replace(period, year_index=-1))
    for line in ("cash", "new"):
        places = {"1930" if line == "new" else "4010": LinePlacement(line)}
        with pytest.raises(DomainError, match=r"books\.wrong_line"):
            services.place_accounts(office.session, **on, version=book.version_id, places=places)


def test_a_corrected_file_replaces_the_former_which_can_be_used_again(office):
    office.use(sie())
    office.use(sie(OPEN.replace("700", "600").replace("400", "500")))
    states = lambda: [book.state for book in queries.list_books(office.session)]  # noqa: E731
    assert (states(), queries.find_outcome(office.session, 2016).result) == (["in_use", "replaced"], 40_000)
    assert "Ersatta filer" in office.client.get("/bokforing").words
    assert "Nu används bok.se" in office.client.get("/bokforing/filer/1").words
    assert office.client.get("/bokforing/filer/2/period").status_code == 303
    version = {"version": queries.find_book_version(office.session, 2)}
    assert office.client.post("/bokforing/filer/2/ta-bort", data=version).status_code == 422

    office.press(2, "sluta-anvanda")
    assert "Filen är inläst men används inte" in office.client.get("/bokforing/2016").words
    office.press(2, "ta-bort")
    assert "Ingen bokföring för året" in office.client.get("/bokforing/2016/rader/state").words
    office.press(1, "anvand")
    assert (states(), queries.find_outcome(office.session, 2016).result) == (["in_use"], 30_000)


def test_partial_years_coexist_and_latest_one_counts(office):
    assert "Skriv en dag under den tiden" in office.send(office.bring(sie()), ends_on="2017-01-01").words
    assert "finns sedan 2004" in office.send(office.bring(sie(year=1999))).words
    assert "Datumet ligger i framtiden" in office.send(office.bring(sie(year=2019))).words

    office.use(sie(), "30/4 2016")
    year = office.use(sie(OPEN.replace("700", "600").replace("400", "500")), "2016-08-31")

    assert year.heading == "Bokföring 2016 till och med 31 augusti"
    assert "Årets resultat 300" in office.client.get("/bokforing/2016?till=2016-04-30").words
    assert queries.find_outcome(office.session, 2016).result == 40_000
    assert not queries.map_key_figures_by_year(office.session, [2016])[2016].booked


def test_the_year_before_and_another_dimension_can_be_chosen(office):
    before = "#RAR -1 20150101 20151231" + OPEN.replace(" 0 ", " -1 ")
    objects = "#OUB -1 4010 {6 a} 5\n#OUB -1 4010 {1 b} 7"
    period_page = office.bring(sie(NEXT_YEAR_RECORDS + before + objects))
    assert office.client.get("/bokforing/filer/1/konton").location.endswith("/period")
    assert "Ange vilket år" in office.client.get("/bokforing/filer/1").words
    office.send(office.send(period_page, year_index="-1"))

    placing = office.fill("/bokforing/filer/1/period", dimension="1")
    assert placing.heading == "1 nytt objekt: vart hör det?"
    office.send(placing)
    office.press(1, "anvand")

    assert queries.map_outcomes_by_year(office.session, [2015, 2016]).keys() == {2015}
    posts = queries.find_outcome(office.session, 2015).posts
    assert {post.object_name: post.ore for post in posts if post.object_name} == {"b": 700}
    assert office.bring(sie(NEXT_YEAR_RECORDS + before + objects)).value("dimension") is not None
    assert queries.list_books(office.session)[0].dimension == "1"


def test_comparison_figures_never_displace_the_years_own_books(office):
    january = sie(NEXT_YEAR_RECORDS + "#RAR -1 20160101 20161231" + OPEN.replace(" 0 ", " -1 "), year=2017)
    office.use(january, "2017-01-08")
    assert get_booked_to(office, 2016) is None
    assert "/bokforing/filer/1" in office.client.get("/bokforing/2016").text
    office.press(1, "jamforelsetal")
    assert get_booked_to(office, 2016) == date(2016, 12, 31)
    assert queries.find_outcome(office.session, 2016).compared
    office.press(1, "jamforelsetal")
    assert get_booked_to(office, 2016) is None
    office.press(1, "jamforelsetal")

    office.use(sie(), "2016-11-30")

    booked = queries.find_outcome(office.session, 2016)
    assert (booked.ends_on, booked.whole_year) == (date(2016, 11, 30), False)
    assert get_booked_to(office, 2016) == booked.ends_on


def get_booked_to(office, year):
    """Return the date a year is booked to, asserting that Året and the annual report agree."""
    office.session.commit()
    day = year_end.load_year(office.session, year).facts.booked_to
    books = statements.build_money_statements(office.session, PaperKind.ANNUAL, year, signed=())
    assert any(lack.stops for lack in books.lacks) is (day != date(year, 12, 31))
    return day


def test_office_is_warned_when_file_is_older_or_shorter_than_it_seems(office):
    office.use(sie(f"#GEN 20170420{OPEN}"))

    january = office.bring(sie(f"#GEN 20170105{OPEN}"))
    assert january.value("ends_on") == ""
    assert "är äldre än bok.se (2017-04-20)" in office.send(january, ends_on="2016-12-31").words
    autumn = office.send(office.bring(sie(f"#GEN 20161005{OPEN}")), ends_on="2016-12-31")
    assert "skapades 2016-10-05, men den anges gälla till och med 2016-12-31" in autumn.words
    assert queries.find_outcome(office.session, 2016).book_id == 1


def test_rule_books_opening_balance_differing_from_last_closing_is_flagged(office):
    office.use(sie())
    year = office.use(sie(NEXT_YEAR_RECORDS.replace("400", "410").replace("350", "360"), year=2017))

    warning = "1930 Företagskonto slutade förra året på 400 kr men börjar året på 410 kr."
    assert f"{warning} Det skiljer 10 kr." in year.words
    assert [gap.account for gap in queries.list_opening_gaps_for_year(office.session, 2017)] == ["1930"]

    office.use(sie("#KPTYP KOMMUNBAS" + NEXT_YEAR_RECORDS.replace("1930", "1951"), year=2018))
    (cash_gap,) = queries.list_opening_gaps_for_year(office.session, 2018)
    assert (cash_gap.name, cash_gap.closed, cash_gap.opened) == ("Kassa och bank", 36_000, 40_000)


def test_a_list_without_a_period_is_asked_for_it_and_sent_twice_is_one_book(office):
    content = b"Konto;Saldo\n1930;300\n3980;-1000\n4010;700"
    assert "Välj en fil" in office.client.post("/bokforing").words
    assert office.bring(content).heading == "Är det här förbundets bokföring, och för vilket år?"
    assert office.send(office.bring(content)).status_code == 422

    office.use(content, "2016-12-31")

    assert len(queries.list_books(office.session)) == 1
    assert (
        queries.find_outcome(office.session, 2016).result,
        queries.list_opening_gaps_for_year(office.session, 2016),
    ) == (30_000, [])


def test_garbled_account_names_are_taken_from_earlier_file(office):
    office.use(sie())
    office.bring(sie(NEXT_YEAR_RECORDS, year=2017).decode(errors="replace").encode())

    assert queries.list_books(office.session)[0].parsed.names["1930"] == "Företagskonto"


def booked_by_initiative(session):
    return read_ledger(session, 2017).by_initiative(Measure.BOOKED, 2017)


def test_rule_paid_an_object_on_an_initiative_is_compared_with_what_was_paid(db_session, client, sign_in, clock):
    office = Office(db_session, client, sign_in)
    initiative, _ = create_financed_initiative(db_session, office.world)
    clock.stop("2017-09-15T12:00")
    office.actor = sign_in(client, office.world.administrator)
    entry = adjustments.Adjustment(office.actor, initiative, payments.get_account_version(db_session, initiative), "A1")
    adjustments.record_earlier_payment(db_session, entry, amounts={STAFF: 45_000}, day=date(2017, 4, 3))
    project = f'#OBJEKT 6 1 "{initiative.name}"\n#OUB 0 4010 {{6 1}} 500'

    year = office.use(sie(OPEN + project, year=2017), "2017-08-31")
    assert f"{initiative.name} 500 – 450 50 kr mer bokfört än utbetalt" in year.words
    assert booked_by_initiative(db_session) == {initiative.id: 50_000}
    assert "Summa 500,00" in client.get(f"/bokforing/2017/insatser/{initiative.id}").words
    assert "Stämmer" in office.use(sie(OPEN + project.replace("500", "450"), year=2017), "2017-08-31").words

    office.fill("/bokforing/filer/2/konton", insats_6_58_1="")
    assert booked_by_initiative(db_session) == {}

    own_account = sie(OPEN.replace("4010", "4011") + f'#KONTO 4011 "{initiative.name}"', year=2017)
    office.use(own_account, "2017-08-31")
    booked = queries.find_outcome(db_session, 2017)
    assert booked_by_initiative(db_session) == {initiative.id: 70_000}
    assert booked.lines["individual"] == 70_000


def test_own_lines_are_added_renamed_and_removed_only_when_unused(office):
    lines, line = "/bokforing/egna-rader", "/bokforing/egna-rader/1"
    assert "finns redan" in office.fill(lines, name="lokalhyra").words
    office.fill(lines, name="Individinriktade insatser, ESF")
    office.fill(line)
    assert "ESF-projekt Verksamhetens kostnader" in office.fill(line, name="ESF-projekt").words
    office.use(sie(OPEN + "#KONTO 4010 esf-projekt"), rad_4010="new")

    assert "används i bokföringen för 2016" in office.client.post(f"{line}/ta-bort").words
    office.fill("/bokforing/filer/1/konton", rad_4010="individual")
    office.client.post(f"{line}/ta-bort")
    assert queries.list_own_lines(office.session) == []


def test_an_own_line_that_a_budget_uses_is_not_removed(office):
    session, actor = office.session, office.actor
    key = services.add_line(session, actor=actor, name="Tolkar", section=StatementSection.COST)
    budget, amounts = drafting.create_draft(session, actor=actor, year=2018), {BudgetItem(key): (100_00, 0, 0)}
    version = drafting.lock_budget_year(session, 2018).version_id
    drafting.save_draft(session, actor=actor, budget=budget, version=version, amounts=amounts)

    assert "används i budgeten för 2018" in office.client.post("/bokforing/egna-rader/1/ta-bort").words
    assert [line.name for line in queries.list_own_lines(session)] == ["Tolkar"]


def test_a_year_before_that_the_file_lacks_cannot_be_confirmed(office):
    session, actor = office.session, office.actor
    book = services.add_book(session, actor=actor, upload=services.parse_upload("bok.se", sie()))

    with pytest.raises(DomainError, match=r"transition\.not_allowed"):
        services.confirm_previous_year(session, actor=actor, book=book, version=book.version_id, confirmed=True)

    assert not book.previous_year_confirmed


@pytest.mark.both_databases
def test_pledges_are_asked_for_until_both_days_of_the_balance_sheet_have_them(office):
    def read_closing():
        office.session.expire_all()
        closing = statements.build_closing_statements(office.session, 2016)
        return closing.tables, [lack.href for lack in closing.lacks if "panter" in lack.href]

    office.use(sie())
    this_year, last_year = read_closing()[1]
    assert "utan minus" in office.fill(last_year, pledges="-1").words
    assert office.fill(last_year, other_obligations="25 000").request.path == "/aret/2016/bokslut"
    tables, asked = read_closing()
    assert (get_row_texts(tables, "balance_sheet.obligations"), asked) == (["–", "25 000"], [this_year])

    stale = office.client.get(this_year)
    office.fill(this_year, pension_obligations="4 000")  # last year's amount is filled in
    assert office.client.post(this_year, data=stale.form() | {"pledges": "7"}).status_code == 409
    office.fill(this_year)  # unchanged, so it is not logged again
    record = queries.find_latest_contingency_record(office.session, date(2016, 12, 31))
    assert len(audit_log.list_entries(office.session, record)) == 1
    tables, asked = read_closing()
    assert (get_row_texts(tables, "balance_sheet.obligations"), asked) == (["29 000", "25 000"], [])
    for day in ("2016-02-30", "2020-12-31", "1999-12-31"):
        assert office.client.get(f"/bokforing/panter?till={day}").status_code == 404


def test_earlier_years_are_typed_until_their_books_come(office):
    address = "/bokforing/nyckeltal/2016"
    typed = {"income": "1 600 000", "cost": "-1 394 355", "equity": "500", "assets": "1 tkr"}
    assert "500 kr större" in office.fill(address, **typed | {"equity": "1 500"}).words
    assert "skiljer 411 290 kr" in office.fill(address, **typed, result="-205 645").words
    assert "utan minus" in office.fill(address, staff="-1").words
    assert "till exempel 3 800 tkr" in office.fill(address, income="3800").words
    stale = office.client.get(address)
    typed["result"] = "205 645"
    assert "2016 1 600 000 1 394 355 205 645 500 50 %" in office.fill(address, **typed).words
    assert office.send(stale, staff="3").status_code == 409
    assert "1 600 000 1 394 355 205 645 500 50 % 3" in office.fill(address, staff="3").words
    office.fill(address)

    office.use(sie())
    assert office.client.get(address).value("income") is None
    assert "2016 1 000 700 300 400 100 % 2 Bokföringen" in office.fill(address, staff="2").words
    assert office.client.get("/bokforing/nyckeltal/2020").status_code == 404


def test_the_auditor_reads_and_changes_nothing(office, new_client, sign_in):
    office.use(sie())
    sign_in(auditor := new_client(), office.world.auditor)
    sign_in(applicant := new_client(), Role.APPLICANT)

    for address in ("", "/2016", "/2016/rader/equity", "/filer/1", "/nyckeltal"):
        page = auditor.get(f"/bokforing{address}")
        assert (page.status_code, page.tree.find(".//main//form")) == (200, None)
    assert auditor.get("/bokforing/2016/rader/ingen").status_code == 404
    assert auditor.post("/bokforing/filer/1/sluta-anvanda").status_code == 403
    assert applicant.get("/bokforing/2016").status_code == 403


def test_page_and_command_refuse_the_broken_and_the_too_large_alike(office, app, tmp_path):
    file, run = tmp_path / "bok.se", app.test_cli_runner().invoke
    broken, large = sie(OPEN.replace("700", "710")), b"#" * (25 * 1024**2 + 1)

    for content, status, error in ((broken, 422, "det skiljer 10"), (large, 413, "större än 25 MB")):
        file.write_bytes(content)
        page, command = office.bring(content), run(args=["books", "read", str(file), "--json"])
        assert (page.status_code, command.exit_code, command.stdout) == (status, 1, "")
        assert error in page.words
        assert error in command.stderr
    assert queries.list_books(office.session) == []


def test_the_command_prints_what_was_understood(app):
    run, args = app.test_cli_runner().invoke, ["books", "read", str(DATA / BUREAU)]

    parsed = json.loads(run(args=[*args, "--json"]).stdout)
    year = parsed["years"]["0"]
    assert (parsed["accounts"], parsed["vouchers"], parsed["booked_to"]) == (29, 12, "2024-12-31")
    assert (year["sum_ub"], year["sum_res"], year["state"]) == ("423486.30", "-423486.30", "open")
    assert {balance["account"]: balance for balance in year["balances"]}["4020"]["objects"]["6:203"] == "596000.00"
    assert "varav 203 SÖKA" in run(args=args).stdout


def test_key_figures_for_ten_years_take_five_queries(office, counting):
    for year in range(2009, 2019):
        book = services.add_book(
            office.session, actor=office.actor, upload=services.parse_upload("bok.se", sie(year=year))
        )
        kwargs = {"actor": office.actor, "book": book}
        period = services.Period(date(year, 12, 31), book.chart, "")
        services.confirm_period(office.session, **kwargs, version=book.version_id, period=period)
        places = queries.suggest_placements(office.session, book)
        services.place_accounts(office.session, **kwargs, version=book.version_id, places=places)
        services.use_book(office.session, **kwargs, version=book.version_id)
    office.session.flush()
    office.session.expire_all()

    with counting() as statements_run:
        figures_by_year = queries.map_key_figures_by_year(office.session, range(2009, 2019))

    assert [year_figures.result for year_figures in figures_by_year.values()] == [30_000] * 10
    assert len(statements_run) == 5


def test_the_office_and_the_auditor_fetch_the_file_until_it_is_weeded_out(office, new_client, sign_in):
    office.use(sie())
    auditor, member = new_client(), new_client()
    sign_in(auditor, Role.AUDITOR)
    sign_in(member, Role.REGULAR)
    assert "Hämta filen" not in auditor.get("/bokforing/2016").words  # nobody asked to keep it
    sent = {"file": (io.BytesIO(sie(year=2017)), "bok.se"), "keep": "y"}
    office.client.post("/bokforing", data=sent)
    address = f"/bokforing/filer/{queries.list_books(office.session)[0].id}/fil"

    assert auditor.get(address).data == sie(year=2017)
    assert member.get(address).status_code == 403
    office.press(address.split("/")[3], "gallra")
    assert auditor.get(address).status_code == 404


def test_a_project_is_placed_on_a_row_of_the_budget_and_takes_its_name(office):
    session, names = office.session, ("Samordnare", "Lotsen")
    row = drafting.create_draft(session, actor=None, year=2016)
    amounts = {BudgetItem("structural", name): (500_00, 0, 0) for name in names}
    drafting.save_draft(session, actor=None, budget=row, version=1, amounts=amounts)
    projects_by_name = {project.name: project for project in list_projects(session)}
    projects = """#OBJEKT 6 1 "Samordnare 50 %"
#OBJEKT 6 2 "P-17"
#PSALDO 0 201606 4010 {6 1} 100
#PSALDO 0 201606 4010 {6 2} 200
"""

    office.use(sie(OPEN + projects), insats_6_58_2=projects_by_name["Lotsen"].key, rad_6_58_2="structural")

    booked = queries.find_outcome(session, 2016)
    assert {post.activity: post.ore for post in booked.posts if post.activity} == {
        projects_by_name["Samordnare"]: 100_00,
        projects_by_name["Lotsen"]: 200_00,
    }
    assert booked.lines["structural"] == 200_00  # the account calls the other one individinriktad


def test_an_account_that_only_this_year_has_changes_no_other_year(office):
    office.use(sie(), rad_4010="structural")
    placing = office.send(office.bring(sie(NEXT_YEAR_RECORDS, year=2017)))
    office.send(placing)
    earlier = queries.find_outcome(office.session, 2016).lines

    response = office.fill(placing.request.path, rad_6420="staff", everywhere="y")

    assert "ändrad också i" not in response.words
    assert queries.load_placements(office.session, office.session.get_one(Book, 2))["6420"].line == "staff"
    assert queries.find_outcome(office.session, 2016).lines == earlier
