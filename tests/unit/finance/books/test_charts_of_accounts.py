"""Which chart a file follows, and the lines that its accounts are offered."""

import pytest

from app.finance.books.domain import charts_of_accounts
from app.finance.books.domain.bookkeeping_file import Balances, ParsedFile, is_balance_account
from app.finance.books.domain.lines import all_lines, build_member_line
from app.finance.books.domain.states import AccountChart
from app.finance.books.domain.suggestions import suggest_placement

LINES = all_lines([build_member_line(1, "Norrlandsregionen", is_region=True), build_member_line(2, "Norsjö kommun")])
# The account in Kommun-Bas and in BAS, its name, the sign of its balance, and its line.
ACCOUNTS = [
    ("1010", "1010", "Verksamhetssystem", 1, "intangible"),
    ("1019", "1019", "Ack avskrivningar system", -1, "intangible"),
    ("1119", "1119", "Ack avskrivningar byggnader", -1, "buildings"),
    ("1220", "1220", "Inventarier", 1, "acquisition"),
    ("1229", "1229", "Ack avskrivningar inventarier", -1, "accumulated"),
    ("1259", "1259", "Datorer", -1, "accumulated"),
    ("1330", "1350", "Obligationer", 1, "financial_assets"),
    ("1655", "1655", "Fordran Svenska ESF-rådet", 1, "other_receivables"),
    ("1670", "1650", "Ingående moms", 1, "vat"),
    ("1660", "1640", "Skattekonto", 1, "other_receivables"),
    ("1710", "1710", "Förutbetalda hyror", 1, "accrued_income"),
    ("1820", "1820", "Räntefond", 1, "placements"),
    ("2210", "2210", "Avsättning för pensioner", -1, "pensions"),
    ("2280", "2290", "Övriga avsättningar", -1, "provisions"),
    ("2340", "2350", "Banklån", -1, "long_debt"),
    ("2410", "2440", "Leverantörsskulder", -1, "suppliers"),
    ("2710", "2710", "Personalens källskatt", -1, "taxes"),
    ("2641", "2641", "Debiterad ingående moms", 1, "vat"),
    ("2650", "2650", "Redovisningskonto", 1, "vat"),
    ("2611", "2611", "Utgående moms", -1, "taxes"),
    ("1679", "1659", "Moms att betala", -1, "taxes"),
    ("2730", "2730", "Avräkning sociala avgifter", 1, "other_receivables"),
    ("2920", "2920", "Upplupna semesterlöner", -1, "other_accrued"),
    ("2980", "2970", "Förutbetalda bidrag ESF", -1, "prepaid"),
    ("3511", "3981", "Driftbidrag Arbetsförmedlingen", -1, "state"),
    ("3520", "3982", "Driftbidrag landstinget", -1, "member-1"),
    ("3531", "3983", "Driftbidrag Norsjö kommun", -1, "member-2"),
    ("3580", "3985", "EU-bidrag", -1, "other_income"),
    ("3810", "3973", "Vinst vid avyttring av inventarier", -1, "sale_gains"),
    ("4538", "4020", "Bidrag till samverkansprojekt", 1, "individual"),
    ("5020", "6410", "Arvoden förtroendevalda", 1, "board"),
    ("5100", "7210", "Löner", 1, "staff"),
    ("5610", "7510", "Arbetsgivaravgifter", 1, "staff"),
    ("5730", "7410", "Pensionskostnader", 1, "staff"),
    ("6010", "5010", "Lokalhyra", 1, "rent"),
    ("7050", "5800", "Resor", 1, "other_cost"),
    ("7451", "6420", "Revision", 1, "audit"),
    ("7453", "6421", "Kostnad för räkenskapsrevision", 1, "financial_audit"),
    ("7650", "7610", "Kurser och konferenser", 1, "education"),
    ("7810", "7973", "Förlust vid avyttring av inventarier", 1, "sale_losses"),
    ("7920", "7832", "Avskrivning inventarier", 1, "depreciation"),
    ("7980", "7730", "Nedskrivning av inventarier", 1, "impairment"),
    ("8570", "8370", "Nedskrivning av kortfristiga placeringar", 1, "unrealised_losses"),
    ("8440", "8310", "Ränteintäkter", -1, "fin_income"),
    ("8470", "8321", "Orealiserad vinst värdepapper", -1, "unrealised_gains"),
    ("8469", "8329", "Återföring av orealiserad vinst", 1, "unrealised_reversed"),
    ("8482", "8331", "Orealiserade valutakursvinster", -1, "fin_income"),
    ("8570", "8451", "Orealiserad förlust värdepapper", 1, "unrealised_losses"),
    ("8520", "8410", "Räntekostnader", 1, "fin_cost"),
]
COLUMNS = {AccountChart.KOMMUN_BAS: 0, AccountChart.BAS: 1}


def ledger_of(chart, rows=ACCOUNTS, *, declared="", named=True):
    amounts = {row[COLUMNS[chart]]: row[3] * 100 for row in rows}
    year = Balances(
        closing={account: ore for account, ore in amounts.items() if is_balance_account(account)},
        results={account: ore for account, ore in amounts.items() if not is_balance_account(account)},
    )
    names = {row[COLUMNS[chart]]: row[2] for row in rows if named}
    return ParsedFile("SIE 4", chart=declared, names=names, years={0: year})


@pytest.mark.parametrize("chart", COLUMNS)
def test_every_account_is_offered_its_line(chart):
    parsed = ledger_of(chart)
    expected = {row[COLUMNS[chart]]: row[4] for row in ACCOUNTS}
    assert {key: charts_of_accounts.suggest_line(parsed, chart, key, LINES) for key in expected} == expected


@pytest.mark.parametrize("chart", COLUMNS)
@pytest.mark.parametrize("declared", ["", "EUBAS97", "BAS2010"])
@pytest.mark.parametrize("named", [True, False])
def test_the_accounts_tell_the_chart_whatever_the_file_calls_it(chart, declared, named):
    assert charts_of_accounts.detect_chart(ledger_of(chart, declared=declared, named=named)) is chart


def test_contributions_on_an_unusual_account_do_not_decide_the_chart():
    rows = [row for row in ACCOUNTS if row[4] in {"staff", "rent"}]
    rows.append(("3980", "3510", "Driftbidrag", -1, ""))
    assert [charts_of_accounts.detect_chart(ledger_of(chart, rows)) for chart in COLUMNS] == [*COLUMNS]


def test_a_file_shares_its_accounts_only_with_one_that_names_them_alike():
    bas, kommun_bas = ledger_of(AccountChart.BAS), ledger_of(AccountChart.KOMMUN_BAS)
    assert charts_of_accounts.shares_most_accounts(bas, ledger_of(AccountChart.BAS, ACCOUNTS[5:]))
    assert not charts_of_accounts.shares_most_accounts(bas, kommun_bas)


@pytest.mark.parametrize("chart", COLUMNS)
def test_other_money_from_the_state_is_no_members_contribution(chart):
    rows = [
        ("3510", "3980", "Driftbidrag från Försäkringskassan", -1_875_000, "state"),
        ("3512", "3981", "Arbetsförmedlingens andel", -1_875_000, "state"),
        ("3511", "3982", "Statsbidrag Svenska ESF-rådet", -1_700_000, "other_income"),
        ("3540", "3983", "Lönebidrag Arbetsförmedlingen", -84_000, "other_income"),
        ("3520", "3984", "Driftbidrag från regioner", -1_875_000, "member-1"),
        ("3530", "3985", "Bidrag från kommunerna", -1_875_000, "member-2"),
        ("3550", "3986", "Bidrag från kommun och region", -1_000, "contributions"),
        ("3551", "3987", "Driftbidrag", -1_000, "contributions"),
        ("3552", "3988", "Bidrag från Europeiska socialfonden", -1_000, "other_income"),
        ("3553", "3989", "Driftbidrag från Allmänna arvsfonden", -1_000, "other_income"),
        ("3554", "3990", "Bidrag från Regionalfonden", -1_000, "other_income"),
        ("3555", "3991", "Bidrag till kommunikation", -1_000, "other_income"),
    ]
    parsed = ledger_of(chart, rows)
    assert [charts_of_accounts.suggest_line(parsed, chart, row[COLUMNS[chart]], LINES) for row in rows] == [
        row[4] for row in rows
    ]


def test_a_tax_account_without_a_balance_is_offered_the_debts():
    parsed = ledger_of(AccountChart.BAS, [("2710", "2710", "Personalens källskatt", 0, "")])
    assert charts_of_accounts.suggest_line(parsed, AccountChart.BAS, "2710", LINES) == "taxes"


@pytest.mark.parametrize(
    ("key", "name", "account", "project"),
    [
        ("6:1", "Bron", "7210", "Bron"),
        ("1:1", "Bron", "4020", "Bron"),
        ("1:1", "Kontoret", "7210", None),
        ("6:1", "Revision", "7210", None),
    ],
)
def test_an_object_is_offered_as_a_project_unless_it_is_a_part_of_the_office(key, name, account, project):
    parsed = ledger_of(AccountChart.BAS)
    parsed.names[key], parsed.years[0].parts[key] = name, {account: 100}

    activity = suggest_placement(parsed, AccountChart.BAS, key, LINES, []).activity

    assert (activity and activity.name) == project
