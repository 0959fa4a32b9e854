"""The tables of years unlike the printed ones, the other checks, the annex and the fields."""

from dataclasses import replace
from datetime import date

import pytest

from app.finance.books.domain.checks import OpeningGap
from app.finance.books.domain.outcome import AccountPost, KeyFigures
from app.finance.budget.domain.contribution_shares import MemberShare
from app.finance.ledger.domain.reconciliation import reconcile
from app.finance.statements.domain import budget_comparison, cash_flow, checks, notes, prose_fields
from app.finance.statements.domain.initiatives import (
    Participation,
    PreviousParticipation,
    ReportedInitiative,
    build_annex,
    list_incomplete_reports,
)
from app.finance.statements.domain.tables import Frozen, PaperKind, Statements
from app.funding.figures.domain.goals import GoalVerdict
from app.funding.figures.domain.goals import JudgedGoal as Goal
from app.funding.figures.domain.measures import FigureCount, Gender, Measure, merge_with_default_choices
from app.funding.ledger.domain.activities import build_project_activity
from app.funding.ledger.domain.entries import Entry, Stage
from app.funding.reports.domain.results import compute_participant_results
from tests.factories import statements
from tests.factories.statements import (
    KR,
    LINES,
    NAMES,
    build_initiative_post,
    build_outcome,
    build_tables,
    get_row_texts,
    initiative,
    replace_nbsp,
)

LAST = build_outcome(2023, state=900, rent=800, cash=500)
NOW = build_outcome(2024, build_initiative_post(1, 600), state=1000, rent=100, cash=900, suppliers=100)
ACTIVITIES = {"Växthuset": initiative(1), "Samkraft": initiative(2), "Ny": build_project_activity("Ny", 3)}


def expected(heading, **named):
    kronor = {("individual", ACTIVITIES[name]): value for name, value in named.items()}
    return statements.build_expected(heading, {"state": 1000, **kronor})


def list_fault_texts(faults):
    return [replace_nbsp(fault.text) for fault in faults]


def map_field_values(document_fields):
    return {field.name: field.value and replace_nbsp(field.value) for field in document_fields}


def test_assets_and_loans_appear_in_cash_flow_and_investments():
    before = build_outcome(2023, fixed_assets=100, cash=500, provisions=10)
    now = build_outcome(2024, state=1000, depreciation=30, fixed_assets=270, cash=1470, provisions=30, long_debt=50)
    all_tables = build_tables(now, before)
    rows = ("non_cash", "investing", "financing", "direct", "change")
    assert [get_row_texts(all_tables, f"cash_flow.{row}")[0] for row in rows] == ["50", "−200", "50", "100", "970"]
    assert get_row_texts(all_tables, "investments.invested") == ["200", "–"]
    assert get_row_texts(all_tables, "note_5.direct") == ["100", "0"]
    assert checks.check_sums(all_tables) == []


def test_without_investments_there_is_one_sentence():
    sentence = cash_flow.build_investments(cash_flow.Books(NOW, None, LINES))
    assert sentence == "Förbundet har inte gjort några investeringar under 2024."


def test_a_first_year_has_dashes_for_last_year_and_says_what_cannot_be_counted():
    all_tables = build_tables(NOW)
    assert get_row_texts(all_tables, "income_statement.result") == ["300", "–"]
    assert get_row_texts(all_tables, "costs.initiative-1") == ["600", "–"]
    assert "ingående balanser saknas" in checks.Cells(all_tables).tables["cash_flow"].remark
    assert checks.check_sums(all_tables) == []


def test_a_part_of_a_year_is_set_against_the_budget_by_its_forecast():
    part = build_outcome(2024, build_initiative_post(1, 300), month=8, state=500, cash=700)
    budget, forecast = (expected("Budget 2024", Växthuset=650, Ny=50), expected("Prognos 2024", Växthuset=690))
    all_tables = build_tables(part, LAST, budget=budget, forecast=forecast)
    assert all_tables[0].columns[1:] == (
        "Utfall jan–aug 2024",
        "Budget 2024",
        "Prognos 2024",
        "Avvikelse",
        "Utfall 2023",
    )
    assert get_row_texts(all_tables, "operating.result") == ["200", "300", "310", "10", "100"]
    assert get_row_texts(all_tables, "costs.initiative-1") == ["300", "650", "690", "−40", "0"]
    assert get_row_texts(all_tables, "costs.named-ny") == ["0", "50", "0", "50", "0"]
    assert get_row_texts(all_tables, "costs.initiative-2") == []
    assert checks.check_sums(all_tables) == []


def test_amounts_lead_to_their_accounts():
    cells = checks.Cells(build_tables(NOW, LAST))
    assert cells.at("note_2.rent", 1).href == "/bokforing/2023/rader/rent"
    assert cells.at("income_statement.cost").href == "/bokforing/2024/rader/cost"
    assert cells.at("costs.initiative-1").href == "/bokforing/2024/insatser/1"
    assert cells.at("balance_sheet.liabilities", 1).href == ""


def test_rule_add_stops_a_year_that_begins_with_other_cash_than_the_last_ended_with():
    now = build_outcome(2024, state=1000, cash=1400, opening=build_outcome(2023, cash=400))
    assert list_fault_texts(checks.check_sums(build_tables(now, LAST)))[0] == (
        "”Likvida medel vid årets början” (Kassaflödesanalys, 2024) är 400 kr, men "
        "”Kassa och bank” (Balansräkning, 2023-12-31) är 500 kr. Skillnaden är 100 kr."
    )


def test_typed_equity_that_does_not_follow_from_the_year_before_is_a_warning():
    years = [KeyFigures(2022, result=-50 * KR, equity=400 * KR), KeyFigures(2021, equity=500 * KR)]
    table = budget_comparison.build_overview_table([*years, KeyFigures(2020)])
    (fault,) = checks.check_sums([table])
    assert table.columns[1:] == ("2022", "2021")
    assert (fault.stops, fault.href) == (False, "/bokforing/nyckeltal")
    assert replace_nbsp(fault.text).endswith("blir 450 kr. Skillnaden är 50 kr.")


def test_rule_last_reports_each_change_from_signed_report_once():
    signed = build_tables(build_outcome(2023, state=900, audit=40, rent=760, cash=500))
    assert list_fault_texts(checks.check_against_signed(build_tables(NOW, LAST), signed, 2024)) == [
        f"”{row}” (Not 2. Verksamhetens kostnader, 2023) är nu {now} kr, men i den undertecknade "
        f"årsredovisningen för 2023 står {then} kr. Skillnaden är 40 kr."
        for row, now, then in (("Lokalhyra", 800, 760), ("Revisionsarvoden", 0, 40))
    ]
    assert not [*checks.check_against_signed(build_tables(NOW, LAST), build_tables(LAST), 2024)]
    assert not [*checks.check_against_signed(build_tables(NOW, LAST), [], 2024)]
    assert not [*checks.check_against_signed(build_tables(NOW), signed, 2024)]


def test_rule_paid_sets_what_is_paid_against_what_is_booked():
    def faults(books, ore):
        paid = [Entry(Stage.PAID, initiative(key), books.year, value) for key, value in ore.items()]
        return [*checks.check_initiatives_booked(reconcile(books, paid))]

    assert not faults(NOW, {1: 600 * KR + 40, 2: 0})
    assert list_fault_texts(faults(NOW, {1: 600 * KR, 2: 75 * KR})) == [
        "Samkraft: 0 kr är bokfört, men 75 kr är utbetalt för 2024. Skillnaden är 75 kr."
    ]
    assert [fault.key for fault in faults(LAST, {1: KR, 2: KR})] == ["PAID:all:200"]


def test_rule_books_and_rule_place_name_the_accounts():
    (fault,) = checks.report_opening_gaps(2024, [OpeningGap("1930", "Bank", 500 * KR, 400 * KR)])
    assert (fault.rule, fault.stops, "1930 Bank" in fault.text) == ("BOOKS", False, True)
    many = checks.build_pending_file_check([*"abcdefg"], "/fil")
    assert many.stops
    assert many.text.endswith("a, b, c, d, e och 2 till.")
    assert not checks.build_pending_file_check([], "/fil").stops


def test_rule_eq_points_out_equity_over_its_share_of_the_contributions():
    all_tables = build_tables(NOW, LAST)
    assert not [*checks.check_equity_limit(all_tables, 80)]
    assert list_fault_texts(checks.check_equity_limit(all_tables, 20))[0].endswith(
        "600 kr över förbundets gräns på 20 %."
    )
    assert not [*checks.check_equity_limit(build_tables(build_outcome(2024, cash=5)), 20)]


def test_fields_say_what_the_tables_say():
    all_tables = build_tables(NOW, LAST, budget=expected("Budget 2024", Växthuset=650))
    field_values = map_field_values(
        [
            *prose_fields.build_book_fields(all_tables),
            *prose_fields.build_annual_report_fields(all_tables),
            *prose_fields.build_year_fields(2024),
        ]
    )
    assert (
        field_values.items()
        >= {
            "kostnader": "700 kr",
            "resultat.i_fjol": "100 kr",
            "soliditet": "89 %",
            "andel.insatser": "86 % av verksamhetens kostnader",
            "avvikelse": "−50 kr",
            "anstallda": None,
            "ar.nasta": "2025",
        }.items()
    )
    assert set(map_field_values(prose_fields.build_book_fields([])).values()) == {None}


def build_participation(women, men, *, goal_result=("", "10 av 10, bland dem Åsa", 10, 10)):
    day = date(2024, 12, 31)
    counts = [
        FigureCount(Measure.NEW, day, day, women, Gender.WOMEN),
        FigureCount(Measure.NEW, day, day, men, Gender.MEN),
        FigureCount(Measure.ENDED, day, day, 10, Gender.WOMEN, "work"),
    ]
    goals = [Goal("Fler i arbete", "Andel", "40 %", *goal_result, GoalVerdict.REACHED, "")]
    initiatives = [
        ReportedInitiative(1, "Växthuset", "", goals, True),
        ReportedInitiative(2, "Samkraft", "", (), False),
    ]
    return Participation(
        2024,
        initiatives,
        compute_participant_results({1: counts}, merge_with_default_choices([]), year=2024, least=5),
        "",
        (),
    )


def test_the_annex_has_participants_reasons_and_goals_and_names_who_has_not_reported():
    parts = build_annex(build_participation(20, 8))
    annex_tables = Statements(PaperKind.ANNUAL, 2024, {"initiatives": parts}).tables
    assert parts[0] == "Utan rapport för året: Samkraft."
    assert get_row_texts(annex_tables, "participants.total") == ["28", "20", "8", "10", "10", "18"]
    assert get_row_texts(annex_tables, "reasons.Arbete") == ["10"]
    assert get_row_texts(annex_tables, "goals-1.goal-1") == ["Andel: 40 %", "10 av 10 (100 %)", "Uppnått"]
    assert (
        map_field_values(prose_fields.build_participation_fields(build_participation(20, 8)))["andel.kvinnor"]
        == "20 av 28 deltagare (71 %)"
    )


def test_rule_small_holds_in_the_annex_and_in_the_fields():
    annex_tables = Statements(PaperKind.ANNUAL, 2024, {"initiatives": build_annex(build_participation(20, 3))}).tables
    assert get_row_texts(annex_tables, "participants.total")[:3] == ["23", "dolt", "dolt"]
    assert checks.Cells(annex_tables).value("participants.total", 2) is None
    field_values = map_field_values(prose_fields.build_participation_fields(build_participation(20, 3)))
    assert [field_values[name] for name in ("deltagare.kvinnor", "deltagare.man", "andel.man")] == [None] * 3


@pytest.mark.parametrize(
    ("men", "goal_result", "expected"),
    [
        (8, ("work", "10 av 10 avslutade (100 %)", 10, 10), "10 av 10 avslutade (100 %)"),
        (3, ("work", "10 av 10 avslutade (100 %)", 10, 10), "10 av 10 avslutade (100 %)"),  # as in the table
        (3, ("", "20", 20, None), "dolt"),
        (8, ("", "21 av 24 svarande", 21, 24), "dolt"),
        (8, ("", "2", 2, None), "dolt"),
        (8, ("", "12", 12, None), "12"),
        (3, ("things", "3 av 4 kurser med Åsa", 3, 4), "3 av 4 (75 %)"),
        (3, ("things", "2", 2, None), "2"),
        (8, ("", "Åsa har fått arbete", None, None), "–"),
    ],
)
def test_rule_small_no_goal_gives_away_what_the_table_hides(men, goal_result, expected):
    assert (
        get_row_texts(build_annex(build_participation(20, men, goal_result=goal_result))[-1:], "goals-1.goal-1")[1]
        == expected
    )


@pytest.mark.parametrize(
    "row",
    [
        *(f"operating.{row_key}" for row_key in ("initiatives", "administration", "fees", "other_income")),
        *(f"cash_flow.{row_key}" for row_key in ("receivables_change", "liabilities_change", "financing")),
        *("costs.total", "balance_sheet.equity", "note_5.total", "operating.equity"),
        *(f"balance_sheet.{row_key}" for row_key in ("tangible", "equipment", "other_provisions")),
    ],
)
def test_an_amount_that_is_no_line_leads_to_accounts_whose_sum_it_is(row):
    more = {"other_income": 7, "depreciation": 3, "other_receivables": 40, "long_debt": 9}
    more |= {
        "administration": 11,
        "buildings": 50,
        "acquisition": 20,
        "accumulated": -5,
        "pensions": 6,
        "provisions": 2,
    }
    now = build_outcome(2024, build_initiative_post(1, 600), state=1000, rent=100, suppliers=100, **more)
    cell = checks.Cells(build_tables(now, LAST)).at(row)
    amount = budget_comparison.AMOUNTS[cell.href.removeprefix("/aret/2024/bokslut/")]
    accounts_total = (
        budget_comparison.build_accounts_table(cash_flow.Books(now, LAST, LINES), amount).rows[-1].cells[-1].value
    )
    assert accounts_total == (-cell.value if row == "costs.total" else cell.value)


def test_without_last_years_books_the_balances_are_those_that_the_year_began_with():
    all_tables = build_tables(build_outcome(2024, state=100, cash=600, opening=build_outcome(2023, cash=500)))
    assert get_row_texts(all_tables, "balance_sheet.equity") == ["600", "500"]
    assert get_row_texts(all_tables, "balance_sheet.result") == ["100", "–"]
    assert checks.check_sums(all_tables) == []


def test_books_without_projects_do_not_say_that_an_initiative_cost_nothing():
    all_tables = build_tables(NOW, build_outcome(2023, individual=450))
    assert get_row_texts(all_tables, "costs.initiative-1") == ["600", "–"]
    assert get_row_texts(all_tables, "costs.total") == ["600", "450"]
    assert all_tables[-1].remark == "Bokföringen för 2023 är inte uppdelad på insatser."
    assert map_field_values(prose_fields.build_book_fields(all_tables))["insatser.med_kostnad"] == "1"


def test_costs_on_no_initiative_are_pointed_out_when_a_budgeted_one_has_none():
    def list_warnings(**named):
        now, budget = (build_outcome(2024, build_initiative_post(1, 600), individual=70), expected("Budget", **named))
        return list_fault_texts(checks.check_unallocated_costs(build_tables(now, budget=budget), 2024))

    assert list_warnings(Växthuset=650) == []
    assert "70 kr av" in list_warnings(Växthuset=650, Samkraft=80)[0]
    assert "på Samkraft är ingenting bokfört" in list_warnings(Samkraft=80)[0]


def test_rule_paid_sets_the_decided_contributions_against_those_that_are_booked():
    def list_warnings(books, kronor):
        return list_fault_texts(
            checks.check_contributions_booked(books, [MemberShare(1, "FK", "", 0, kronor * KR, 0, "state")])
        )

    assert list_warnings(NOW, 1000) == list_warnings(build_outcome(2024, contributions=400, state=600), 1000) == []
    (warning,) = list_warnings(NOW, 1200)
    assert warning.startswith("Bidrag från FK: 1 000 kr är bokfört, men 1 200 kr är beslutat för 2024")


def test_main_amounts_changed_since_freezing_are_reported():
    moved = checks.describe_changed_key_amounts(
        build_tables(LAST), build_tables(build_outcome(2023, state=900, rent=850, cash=500))
    )
    assert [*map(replace_nbsp, moved)] == [
        "Verksamhetens kostnader: −800 kr i dokumentet, −850 kr i dag.",
        "Årets resultat: 100 kr i dokumentet, 50 kr i dag.",
    ]


def test_an_initiative_that_has_not_reported_the_whole_year_is_pointed_out():
    both = [
        ReportedInitiative(1, "Bron", "Ingen rapport.", (), False, date(2024, 6, 30)),
        *build_participation(20, 8).initiatives,
    ]
    participation = replace(build_participation(20, 8), initiatives=both)
    assert not [*list_incomplete_reports(participation, date(2024, 6, 30))]
    assert "tiden till den 31 augusti" in next(list_incomplete_reports(participation, date(2024, 8, 31))).text
    participation = replace(participation, initiatives=[replace(both[0], reportable_to=date(2024, 6, 30))])
    assert not [*list_incomplete_reports(participation, date(2024, 8, 31))]  # it reports by half-year
    (lack,) = list_incomplete_reports(participation, date(2024, 12, 31))
    assert (lack.text.startswith("Bron saknar godkänd rapport för hela 2024"), lack.stops) == (True, False)


def test_a_table_says_when_its_kronor_are_rounded_apart():
    def remark(ore):
        more = build_outcome(2023, rent=1, audit=1)
        costs = replace(more, posts=tuple(post._replace(ore=post.ore + ore) for post in more.posts))
        return checks.add_rounding_note(notes.build_notes(cash_flow.Books(costs, None, LINES))[1]).remark

    assert (remark(40), remark(10)) == (checks.ROUNDING_NOTE, "")


@pytest.mark.parametrize(
    ("opening_ore", "cost_ore", "budget_ore", "is_noted"),
    [(0, 40, 0, False), (0, 50, 0, True), (0, 40, 80, True), (40, -40, 0, True), (10, -10, 0, False)],
)
def test_the_driftredovisning_notes_rounding_across_a_row_and_from_last_year(
    opening_ore, cost_ore, budget_ore, is_noted
):
    def build_post(line, ore):
        return AccountPost(line, line, LINES[line], ore)

    opening, cost = 500 * KR + opening_ore, 100 * KR + cost_ore
    now = build_outcome(2024, build_post("cash", opening - cost), build_post("rent", cost))
    budget = statements.build_expected("Budget 2024", {"rent": 200})
    budget = replace(budget, entries=[entry._replace(ore=entry.ore + budget_ore) for entry in budget.entries])
    books = cash_flow.Books(now, build_outcome(2023, build_post("cash", opening)), LINES)

    table = checks.add_rounding_note(budget_comparison.build_operating_table(books, budget, None))

    assert table.remark.endswith(checks.ROUNDING_NOTE) is is_noted


def test_a_part_of_a_year_has_the_same_part_of_the_last_beside_it():
    part, same = build_outcome(2024, month=8, state=500), build_outcome(2023, month=8, state=450)
    all_tables = notes.build_notes(cash_flow.Books(part, LAST, LINES, same))
    assert all_tables[0].columns[1:] == ("jan–aug 2024", "jan–aug 2023", "Helår 2023")
    assert get_row_texts(all_tables, "note_1.total") == ["500", "450", "900"]
    assert all_tables[2].columns[1:] == ("2024-08-31", "2023-12-31")
    link = checks.Cells(all_tables).at("note_1.state", 1).href
    assert link == "/bokforing/2023/rader/state?till=2023-08-31"


def test_the_annex_has_last_years_participants_also_of_initiatives_that_ended_then():
    day = date(2023, 12, 31)
    counts = {key: [FigureCount(Measure.NEW, day, day, n, Gender.MEN)] for key, n in ((1, 9), (3, 6))}
    last = compute_participant_results(counts, merge_with_default_choices([]), year=2023, least=5)
    annex_tables = build_annex(
        replace(build_participation(20, 8), before=PreviousParticipation({**NAMES, 3: "Bron"}, last))
    )[1:2]
    assert annex_tables[0].columns[-1] == "Deltagare 2023"
    assert get_row_texts(annex_tables, "participants.initiative-3") == [*"––––––", "6"]
    assert get_row_texts(annex_tables, "participants.total")[::6] == ["28", "15"]


def test_contributions_that_are_booked_together_leave_each_members_unknown():
    all_tables = build_tables(build_outcome(2024, contributions=900), LAST)
    assert get_row_texts(all_tables, "note_1.state") == ["–", "900"]


def test_rule_last_reports_changed_result_first():
    signed = build_tables(build_outcome(2023, state=900, rent=760, cash=540))
    messages = list_fault_texts(checks.check_against_signed(build_tables(NOW, LAST), signed, 2024))
    assert [message.partition(" (")[0] for message in messages[:2]] == [
        "”Årets resultat”",
        "”Eget kapital vid årets slut”",
    ]


def test_moved_costs_make_frozen_document_stale():
    frozen = Frozen("Årsredovisning 2023", "/", tuple(build_tables(LAST)))
    assert not [*checks.check_frozen_is_current(frozen, build_tables(LAST))]
    (fault,) = checks.check_frozen_is_current(frozen, build_tables(build_outcome(2023, state=900, audit=800, cash=500)))
    assert fault.text.endswith("Det gäller Not 2. Verksamhetens kostnader.")


@pytest.mark.parametrize(
    ("starts_on", "stops"), [(date(2024, 1, 1), []), (None, []), (date(2023, 7, 1), [True]), (date(2024, 4, 1), [True])]
)
def test_books_that_do_not_begin_with_the_year_must_be_explained(starts_on, stops):
    assert [fault.stops for fault in checks.check_calendar_year(replace(NOW, starts_on=starts_on))] == stops


@pytest.mark.parametrize(
    ("kronor", "keys"),
    [
        ({"fin_income": -108, "fin_cost": 5}, ["fin_income:-10800"]),
        ({"taxes": -410, "suppliers": 660}, ["taxes:-41000"]),
        ({"cash": -5, "pensions": -7, "own-vat": -9}, ["cash:-500", "pensions:-700", "own-vat:-900"]),
        ({"acquisition": 90, "accumulated": 30}, ["accumulated:-3000"]),
        ({"acquisition": 90, "accumulated": -30, "equity_brought": -50, "rent": -1}, []),
    ],
)
def test_a_line_with_the_wrong_sign_is_pointed_out(kronor, keys):
    assert [fault.key.removeprefix("PLACE:") for fault in checks.check_signs(build_outcome(2024, **kronor))] == keys


def test_a_vat_receivable_is_pointed_out_also_when_other_taxes_outweigh_it():
    vat = AccountPost("2641", "Ingående moms", LINES["taxes"], -310 * KR)
    assert list_fault_texts(checks.check_signs(build_outcome(2024, vat, taxes=500))) == [
        (
            "”Konto 2641 Ingående moms” har omvänt tecken den 31 december 2024, med 310 kr. "
            "Kontrollera att kontona är kopplade till rätt rad."
        )
    ]


def test_fixed_assets_of_no_stated_kind_are_pointed_out():
    (failed,) = checks.check_fixed_assets_split(build_outcome(2024, fixed_assets=700, acquisition=50))

    assert replace_nbsp(failed.text).startswith("Anläggningstillgångar för 700 kr är inte uppdelade")
    assert list(checks.check_fixed_assets_split(build_outcome(2024, acquisition=50))) == []


def test_a_projects_salaries_are_not_compared_in_silence_with_a_year_that_was_not_split():
    now = build_outcome(2024, AccountPost("7210", "Löner", LINES["staff"], 600 * KR, initiative(1)), state=1000)

    def read_remark(before):
        return budget_comparison.build_operating_table(cash_flow.Books(now, before, LINES), None, None).remark

    assert "Bokföringen för 2023 är inte uppdelad på insatser" in read_remark(LAST)
    assert "inte uppdelad" not in read_remark(build_outcome(2023, build_initiative_post(1, 500)))


def test_only_a_project_with_income_of_its_own_is_shown_net():
    grant = AccountPost("3985", "ESF", LINES["other_income"], 450 * KR, initiative(1))
    now = build_outcome(2024, grant, build_initiative_post(1, 600), build_initiative_post(2, 70), state=1000)

    table = budget_comparison.build_project_results_table(cash_flow.Books(now, None, LINES))

    assert [(row.label, *(cell.value // KR for cell in row.cells)) for row in table.rows] == [
        ("Växthuset", 450, -600, -150),
        ("Summa", 450, -600, -150),
    ]
