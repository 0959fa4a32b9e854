"""The year at a glance on Ekonomi, on Översikt and as an annex."""

import json
from dataclasses import replace
from datetime import date

import pytest

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.documents.files.queries import get_file_version
from app.finance.books.models import TypedYear
from app.finance.statements.domain.checks import check_frozen_is_current
from app.finance.statements.domain.tables import Frozen, PaperKind
from app.finance.statements.queries import build_money_statements
from app.funding.figures.domain.exhibits import Chapter, WholeDocument
from app.funding.figures.services import build_word_data
from app.kernel.core.actor import Role
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.items import agenda as agenda_services
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make
from tests.factories.economy import create_financed_initiative
from tests.integration.finance.budget.test_outlook import import_books

pytestmark = pytest.mark.slow

AGENDA = "/sammantraden/2017-09-22/dagordning"
# Budget: 400 000 − 100 000 granted − 200 000 unallocated − 12 000 rent = 88 000. The forecast leaves out the 200 000.
# Equity: 48 000 from 2016 and those 288 000, where a fifth of the contributions is 80 000.
SENTENCE = (
    "År 2017 väntas ge ett överskott på 288 000 kr om inget mer beviljas, mot ett överskott på 88 000 kr i budgeten; "
    "det egna kapitalet blir då 336 000 kr (48 000 kr vid årets början), vilket är 256 000 kr över förbundets gräns, "
    "och 200 000 kr är kvar att fördela."
)


def read_text(element):
    return " ".join("".join(element.itertext()).split())


@pytest.fixture
def initiative(desk, clock, sign_in):
    """August 2017, with a budget, a grant, and the books of 2016."""
    granted, _ = create_financed_initiative(desk.session, desk.world)
    clock.stop("2017-08-10T12:00")
    sign_in(desk.client, desk.world.director)
    desk.draft(2017, frame="200 000", state="400 000", rent="12 000")
    desk.enter(2017)
    import_books(desk, date(2016, 12, 31), "Lotsen")
    return granted


def test_a_member_reads_the_figures_on_the_page_and_the_sentence_on_the_start_page(
    desk, initiative, new_client, sign_in
):
    member, applicant = new_client(), new_client()
    sign_in(member, desk.world.chair)
    sign_in(applicant, Role.APPLICANT)

    page = member.get("/ekonomi")

    assert SENTENCE not in read_text(page.tree)
    amounts = [read_text(amount) for amount in page.tree.iterfind(".//dd[@class='headline-amount']")]
    assert amounts == ["288 000 kr", "336 000 kr", "200 000 kr"]
    room = desk.client.get("/ansokningar/ram").tree.find(".//td[@data-label='Kvar att fördela']")
    assert read_text(room) == "200 000"
    years = [[*map(read_text, row[:3])] for row in page.tree.iterfind(".//section[@id='fem-ar']//tbody/tr")]
    assert years == [["2016", "48 000", "48 000"], ["2017, prognos", "288 000", "336 000"]]
    assert not page.tree.xpath("//tr[th='Driftbidrag från staten']/td[@data-label='Beviljat']")
    assert SENTENCE in read_text(member.get("/oversikt").tree.find(".//section[@id='ekonomi']"))
    assert "överskott" not in applicant.get("/oversikt", follow_redirects=True).words
    desk.draft(2018, frame="350 000", state="400 000", rent="")
    equity = read_text(member.get("/ekonomi/2018").tree.find(".//div[@id='nyckeltal-equity']"))
    assert "736 000 kr" in equity
    assert "är en prognos för 2017" in equity
    desk.draft(2019, frame="350 000", state="400 000", rent="")
    years = member.get("/ekonomi/2019").tree.iterfind(".//section[@id='fem-ar']//tbody/tr")
    assert [read_text(row[2]) for row in years] == ["48 000", "336 000", "736 000", "1 136 000"]


def test_an_earlier_year_has_the_figures_that_were_entered(desk, initiative):
    desk.session.add(TypedYear(year=2014, result=-500_000, equity=7_000_000))
    desk.session.flush()

    page = desk.client.get("/ekonomi/2014")

    assert [read_text(amount) for amount in page.tree.find_class("headline-amount")[:2]] == [
        "\N{MINUS SIGN}5 000 kr",
        "70 000 kr",
    ]
    assert "Inga belopp" not in page.words


def add_item(desk, meeting, heading):
    item = agenda_services.add_item(
        desk.session, actor=desk.actor, meeting=meeting, heading=heading, kind=ItemKind.INFORMATION
    )
    return item.id


def read_offers(desk, address=AGENDA):
    buttons = desk.client.get(address).tree.xpath("//button[@name='offer'][contains(@value, 'foljning')]")
    return {read_text(button): button.get("value") for button in buttons}


def press(desk, meeting, key):
    """Return the page that follows, and the meeting's annexes with their files."""
    page = desk.send(f"{AGENDA}/bifoga", {"offer": key})
    desk.session.expire_all()
    annexes = agenda.list_annexes(desk.session, meeting.id)
    return page, [(annex.title, get_file_version(desk.session, annex.file_version_id)) for annex in annexes]


def read_data(version):
    return json.dumps(version.data, ensure_ascii=False).replace("\xa0", " ")


@pytest.mark.both_databases
def test_the_annex_is_made_once_and_renewed_only_by_a_press(desk, initiative, clock, sign_in):
    meeting = make.create_meeting(desk.session, desk.world, held_on=date(2017, 9, 22))
    add_item(desk, meeting, "Ekonomisk rapport")
    ((label, key),) = read_offers(desk).items()
    assert label == "Bifoga Budgetuppföljning"

    _, [(title, first)] = press(desk, meeting, key)

    assert (title, first.document.kind) == ("Budgetuppföljning 2017 per 2017-08-10", "rapport")
    assert SENTENCE in read_data(first)
    summons = send_summons.send_summons(desk.session, actor=desk.actor, meeting=meeting, after_version=0)
    clock.stop("2017-08-11T12:00")
    sign_in(desk.client, desk.world.director)
    page, annexes = press(desk, meeting, key)
    assert annexes == [(title, first)]
    assert "redan de senaste" in page.words

    import_books(desk, date(2017, 6, 30))
    assert read_offers(desk) == {"Uppdatera Budgetuppföljning (uppgifterna har ändrats)": key}
    page, [(title, second)] = press(desk, meeting, key)

    assert (title, second.document_id, second.number) == ("Budgetuppföljning 2017 per 2017-08-11", first.document_id, 2)
    # 1 April to 30 June is 91 of the initiative's 275 days.
    assert '["Vägen vidare", "", "100 000", "42 000", "42 %", "33 %"]' in read_data(second)
    assert "när du skickar en ny kallelse" in page.words
    assert first.sha256 in json.dumps(summons.data)
    assert read_offers(desk) == {"Uppdatera Budgetuppföljning": key}
    import_books(desk, date(2017, 6, 30), "Lotsen")  # a corrected file for the same period
    assert read_offers(desk) == {"Uppdatera Budgetuppföljning (uppgifterna har ändrats)": key}


def test_sent_annexes_read_as_tables_and_are_listed_before_a_mark(desk, initiative):
    import_books(desk, date(2017, 6, 30))
    meeting = make.create_meeting(desk.session, desk.world, held_on=date(2017, 9, 22))
    add_item(desk, meeting, "Budgetuppföljning och insatsuppföljning 2017")
    for key in read_offers(desk).values():
        press(desk, meeting, key)
    send_summons.send_summons(desk.session, actor=desk.actor, meeting=meeting, after_version=0)

    papers = desk.client.get("/sammantraden/2017-09-22/las-handlingar").tree

    (total,) = papers.xpath("//table[caption='Mål och ekonomi']/tfoot/tr")
    assert [*map(read_text, total)] == ["Summa", "", "100 000 kr", "–", "100 000 kr"]
    (gauge,) = papers.xpath("//div[contains(@class, 'exhibit-gauges')]//td[@class='chart-bars']")
    assert [bar.get("width") for bar in gauge.iterfind(".//{*}rect")] == ["100", "42"]
    assert gauge.find(".//{*}path[@class='bar-mark']").get("d").startswith("M33 ")
    assert papers.xpath("//table[starts-with(caption, 'Resultat och eget')]//th[.='År']")
    assert "Bilaga 1 och 2 till sammanträdet" in desk.client.get(f"/diarium/{initiative.case_id}/sekretess").words


def test_both_annexes_hide_a_secret_name_and_a_year_without_figures_is_refused(desk, initiative):
    import_books(desk, date(2017, 6, 30))
    register_marks.mark_case(
        desk.session,
        actor=desk.actor,
        case_id=initiative.case_id,
        mark=Confidentiality("28 kap. 12 § OSL", "Förbundet", date(2017, 8, 10)),
    )
    meeting = make.create_meeting(desk.session, desk.world, held_on=date(2017, 9, 22))
    item_id = add_item(desk, meeting, "Förbundschefen informerar")
    assert read_offers(desk) == {}

    for key in [*read_offers(desk, f"{AGENDA}?oppen={item_id}").values()] * 2:
        _, annexes = press(desk, meeting, key)

    assert sorted(version.document.kind for _, version in annexes) == ["laget", "rapport"]
    for _, version in annexes:
        assert version.number == 1
        assert "Vägen vidare" not in read_data(version)
        assert "Insats med sekretess" in read_data(version)
    add_item(desk, meeting, "Budgetuppföljning och insatsuppföljning 2012")
    for key in read_offers(desk).values():
        page, unchanged = press(desk, meeting, key)
        assert "för 2012, så det finns ingen" in page.words
        assert unchanged == annexes


def test_the_annual_report_draws_its_years_and_its_costs_against_the_budget(desk, initiative, clock):
    clock.stop("2018-02-01T12:00")
    import_books(desk, date(2017, 12, 31))
    statements = build_money_statements(desk.session, PaperKind.ANNUAL, 2017, signed=())
    chapter = Chapter("År", (statements.exhibits["overview"][1], statements.exhibits["costs"][0]))

    blocks = build_word_data(desk.session, WholeDocument("", "", date(2018, 2, 1), (chapter,)))["kapitel"]

    history, costs = (block["uppstallning"] for block in blocks if "uppstallning" in block)
    assert [series["varden"] for series in history["diagram"]["serier"]] == [[48_000, 48_000]] * 2
    # 42 000 of 100 000 kr and 5 000 of 200 000 kr, where the width is 200 000 kr. Then Lotsen of 2016, and the sum.
    assert [row.get("stapel") for row in costs["rader"]] == [[0, 21, 50, 0], [0, 3, 100, 0], None, None]
    by_name = [replace(table, rows=table.rows[::-1]) for table in statements.tables if table.key != "history"]
    assert list(check_frozen_is_current(Frozen("Årsredovisning 2017", "", tuple(by_name)), statements.tables)) == []
