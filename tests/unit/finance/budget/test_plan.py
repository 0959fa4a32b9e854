"""A budget's sums, how the next one begins, and what is pasted into it."""

from collections import Counter, defaultdict
from dataclasses import replace
from datetime import date

import pytest

from app.finance.books.domain.lines import INDIVIDUAL, STATE, STRUCTURAL, all_lines, build_member_line
from app.finance.budget.domain import analysis, pasted_budget
from app.finance.budget.domain import plan as rules
from app.finance.budget.domain.plan import BudgetItem, BudgetPlan, BudgetState
from app.funding.ledger.domain.activities import build_funded_activity
from app.kernel.core.errors import DomainError

LINES = all_lines([build_member_line(4, "Älvby kommun")])
STEPS, FREE = (BudgetItem.of(build_funded_activity("Stegen", initiative_id=7)), BudgetItem(INDIVIDUAL))


def plan(amounts):
    return BudgetPlan(1, 2026, 1, BudgetState.ADOPTED, "§ 4", date(2025, 11, 20), amounts, LINES)


def test_the_table_adds_up_with_financial_costs_taken_off():
    budget_plan = plan(
        {
            BudgetItem(STATE): (900_00, 800_00, 0),
            STEPS: (300_00, 0, 0),
            BudgetItem(STRUCTURAL, "Kartläggning"): (200_00, 100_00, 0),
            BudgetItem("rent"): (50_00, 50_00, 0),
            BudgetItem("fin_cost"): (10_00, 0, 0),
        }
    )
    rows = {row.label: [cell.text for cell in row.cells] for row in budget_plan.table.rows}

    assert rows["Summa insatser"] == ["500", "100", "0"]
    assert rows["Summa kostnader"] == ["550", "150", "0"]
    assert rows["Finansiella kostnader"] == ["−10", "0", "0"]
    assert rows["Resultat"] == ["340", "650", "0"]
    assert (budget_plan.for_initiatives(), budget_plan.for_initiatives(2027)) == (500_00, 100_00)
    assert (budget_plan.frame(2027), budget_plan.by_line(2029)) == (100_00, {})


def test_next_year_begins_as_its_plan_and_an_initiative_ends_with_it():
    before = plan({BudgetItem("rent"): (1, 2, 3), STEPS: (30, 20, 10), FREE: (0, 5, 15)})

    assert rules.roll_forward(before, 2027) == {BudgetItem("rent"): (2, 3, 3), STEPS: (20, 10, 0), FREE: (5, 15, 25)}
    assert rules.roll_forward(plan({BudgetItem("rent"): (4, 0, 0)}), 2027) == {BudgetItem("rent"): (4, 4, 4)}


def test_what_is_granted_is_taken_from_what_was_not_shared_out_and_counted_once():
    planned = {BudgetItem(STRUCTURAL, "Planerad", STEPS.activity): (100_00, 0, 50_00), FREE: (100_00, 100_00, 100_00)}
    planned[BudgetItem(STRUCTURAL)] = (500_00, 0, 0)

    amounts = rules.apply_grants(planned, {STEPS: (300_00, 149_50, 0)})

    assert amounts == {STEPS: (300_00, 150_00, 50_00), FREE: (0, 0, 100_00), BudgetItem(STRUCTURAL): (400_00, 0, 0)}


def test_contributions_take_the_place_of_a_lump_sum_but_not_of_a_plan_that_differs():
    amounts = rules.apply_contributions({BudgetItem("contributions"): (8, 8, 9)}, {STATE: 5, "member-4": 5})

    assert amounts == {
        BudgetItem("contributions"): (0, 0, 9),
        BudgetItem(STATE): (5, 5, 0),
        BudgetItem("member-4"): (5, 5, 0),
    }


@pytest.mark.parametrize(
    ("amounts", "code"),
    [
        ({FREE: (0, -100, 0)}, "budget.negative"),
        ({FREE: (150, 0, 0)}, "budget.ore"),
        ({BudgetItem("cash"): (100, 0, 0)}, "budget.no_line"),
        ({BudgetItem(INDIVIDUAL, str(n)): (100, 0, 0) for n in range(201)}, "budget.many"),
    ],
)
def test_what_no_budget_has_is_refused(amounts, code):
    with pytest.raises(DomainError, match=code):
        rules.require_valid_amounts(amounts, rules.filter_budget_lines(LINES))


def read(text):
    return pasted_budget.parse_pasted_table([line.split("\t") for line in text.split("\n")], 2026)


def sum_pasted_kronor(text):
    kronor_by_label = defaultdict(Counter)
    for row in read(text).rows:
        kronor_by_label[row.label].update({year_index: abs(ore) // 100 for year_index, ore in row.amounts.items()})
    return {name: dict(years) for name, years in kronor_by_label.items()}


@pytest.mark.parametrize(
    "text",
    [
        "Hyra\t75 000\t76000\t-",
        "Hyra\t−75 000,40 kr\t(76 000)\t\n\nSumma kostnader\t75 000\nÅrets resultat\t-75 000",
        "Budget 2026, tkr\n\n\t2026\t2027\t2028\nKOSTNADER\nHyra\t75\t76",
        ("Konto\tTkr\tPrognos 2025\tPlan 2027\tBudget 2026\tUtfall 2026\tPlan 2028\n5010\tHyra\t70\t76\t75\t12\t0"),
        "Mkr\tBudget -25\tBudget -26\tPlan -27\tPlan 28\nHyra\t1\t0,075\t0,076",
        "Kostnader\t75\t76\t0\nHyra\t75\t76\t0\nBelopp i tusental kronor",
        "Hyra\t70 000\t76 000\t0\nHyra\t5 000\nKostnader totalt\t75 000",
    ],
)
def test_a_budget_is_read_as_offices_lay_it_out(text):
    assert sum_pasted_kronor(text) == {"Hyra": {0: 75_000, 1: 76_000, 2: 0}}


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("100\t200", "budget.paste_nothing"),
        ("Post\t2023\t2024\nHyra\t1\t2", "budget.paste_years"),
        ("Hyra\t1\t2\t3\t4", "budget.paste_columns"),
        ("Hyra\tcirka 12 st", "budget.paste_amount"),
        ("\n".join(f"Rad {n}\t100" for n in range(201)), "budget.many"),
        ("Summa\t0\n" * 401, "budget.many"),
    ],
    ids=range(6),
)
def test_what_cannot_be_read_is_named(text, code):
    with pytest.raises(DomainError, match=code):
        sum_pasted_kronor(text)


def test_a_row_is_known_by_the_member_alone():
    items_by_name = pasted_budget.map_items_by_name([BudgetItem("member-4"), FREE], LINES)

    assert items_by_name["älvby kommun"] == BudgetItem("member-4")
    assert items_by_name["individinriktade insatser"] == items_by_name["individinriktade insatser, ej fördelat"]


@pytest.mark.parametrize(
    ("text", "odd"),
    [
        ("Bidrag\t9\nHyra\t-2\nÅterbetalning\t1\nResor\t-4", {"Återbetalning": "other_income"}),
        ("Intäkter\nBidrag\t9\nÅterkrav\t-1\nKostnader\nHyra\t2", {"Återkrav": "other_cost"}),
        ("Kostnader\nRänta\t1\nHyra\t-2\nResor\t-3\nTom\t0", {"Ränta": "fin_income"}),
        ("Bidrag\t9\nMer\t1\nHyra\t-2\nSumma\t8\nResultat\t8", {}),
        ("Stat\t8\nSumma intäkter\t8\nA\t-5\nB\t-7\nÅter\t1\nKansli\t-4", {"Åter": "other_income"}),
    ],
    ids=range(5),
)
def test_a_row_with_another_sign_than_its_neighbours_is_named_and_put_on_the_other_side(text, odd):
    table = read(f"{text}\nBelopp i tkr")

    assert {row.label: pasted_budget.guess_budget_item(row, [], LINES).line for row in table.rows if row.odd} == odd
    assert len(table.remarks) == len(odd)


def test_a_row_of_an_unknown_name_gets_a_likely_place():
    known_item = BudgetItem(INDIVIDUAL, "Orangeriet Boden", 7)
    rows = read(
        "Kansli\t1\nOkänt\t1\nIntäkter\nStaten (FK/AF)\t1\nKommunerna\t1\nRänta\t1\nGåva\t1\n"
        "Insatser\nOrangeriet\t1\nLotsen\t1\nKostnader\nEkonomitjänst\t1\nÖvrigt\t1\nArena\t1"
    ).rows

    assert [pasted_budget.guess_budget_item(row, [FREE, known_item], LINES) for row in rows] == [
        BudgetItem("administration"),
        None,
        *map(BudgetItem, ("state", "member-4", "fin_income", "other_income")),  # the only kommun
        known_item,
        *map(BudgetItem, (INDIVIDUAL, "accounting", "other_cost")),
        None,
    ]


def test_rule_frame_what_nobody_applies_for_is_no_room_for_applications():
    own_project, granted = (BudgetItem("structural", "Samordnare"), {BudgetItem(INDIVIDUAL, "Lotsen"): (400_00, 0, 0)})
    amounts = {own_project: (900_00, 0, 0), FREE: (300_00, 0, 0)}
    draft = rules.BudgetPlan(1, 2026, 1, BudgetState.DRAFT, "", None, amounts, LINES, ["Samordnare"])

    assert (draft.for_initiatives(), draft.frame()) == (1_200_00, 300_00)
    assert draft.outside_frame() == 900_00
    over, lacking = (text for _, text in analysis.list_grant_warnings(draft, granted))
    assert ("ram är 300" in over, "ingen egen rad" in lacking) == (True, True)
    assert not [*analysis.list_grant_warnings(replace(draft, state=BudgetState.ADOPTED, reserved=()), granted)]


def test_plan_years_that_only_grants_have_filled_are_no_plan():
    amounts = {BudgetItem("rent"): (70_00, 0, 0), BudgetItem(INDIVIDUAL, "Lotsen"): (400_00, 100_00, 0)}
    draft = rules.BudgetPlan(1, 2026, 1, BudgetState.DRAFT, "", None, amounts, LINES)

    assert draft.planned_years == [2026]
    assert rules.roll_forward(draft, 2027)[BudgetItem("rent")] == (70_00, 70_00, 70_00)
    assert "Lotsen räknas som tillgängliga för ansökningar" in next(analysis.list_grant_warnings(draft, {}))[1]


def test_a_groups_own_row_is_not_counted_beside_its_parts():
    table = read(
        "Staten\t8\nRegionen\t4\nKommunerna\t4\nInsatser\t15\nArena\t9\nLotsen\t6\n"
        "Administration\t5\nLöner\t4\nRevision\t1\nHyra\t20\nEl\t10\nVärme\t10"
    )

    assert [row.label for row in table.rows][2:6] == ["Kommunerna", "Arena", "Lotsen", "Löner"]
    assert pasted_budget.guess_budget_item(table.rows[3], [], LINES) == FREE
    assert [remark.split()[0] for remark in table.remarks] == [
        "”Hyra”", "”Administration”", "”Insatser”", "Beloppen",
    ]  # fmt: skip


@pytest.mark.parametrize(
    "label",
    [
        "Pågående insatser",
        "Resultat- och effektutvärdering",
        "Genomgående kompetensutveckling",
        "Total rehabilitering Norr",
    ],
)
def test_a_row_is_a_sum_only_when_its_amount_is_one(label):
    rows = [["Administration", "560 000"], [label, "4 500 000"], ["Summa", "5 060 000"]]

    table = pasted_budget.parse_pasted_table(rows, 2026)

    assert [row.amounts[0] for row in table.rows] == [560_000_00, 4_500_000_00]
    assert table.passed_over == ["”Summa” (5 060 000)"]


@pytest.mark.parametrize("label", ["Resultat", "Eget kapital", "Total rehabilitering"])
def test_a_row_that_is_no_sum_is_kept_whatever_it_is_called(label):
    table = read(f"Kostnader\nHyra\t560 000\nResor\t90 000\n{label}\t4 500 000")

    assert (table.rows[-1].amounts, table.passed_over) == ({0: 4_500_000_00}, [])
    assert len(table.remarks) == 1


def test_a_result_and_closing_equity_are_sums_and_opening_equity_is_asked_about():
    table = read(
        "Tkr\nBidrag\t900\nSumma intäkter\t900\nHyra\t200\nLöner\t650\nSumma kostnader\t850\n"
        "Ränteintäkter\t30\nRäntekostnader\t7\nÅrets resultat\t73\n"
        "Ingående eget kapital\t410\nUtgående eget kapital\t483\n\t17"
    )

    assert table.passed_over[2:] == ["”Årets resultat” (73)", "”Utgående eget kapital” (483)"]
    assert table.rows[-1].label == "Ingående eget kapital"
    assert pasted_budget.guess_budget_item(table.rows[-1], [], LINES) is None
    assert table.unread == ["Rad 12: ”17”."]


def test_other_years_and_notes_are_listed_and_a_repeated_heading_is_no_amount():
    table = read(
        "Intäkter\tUtfall 2025\t2026\nBidrag\t800 000\t900 000\nKostnader\tUtfall 2025\t2026\n"
        "Hyra\t\t70 000\nLöner\t\t600 000\n\t\t670 000\nResor\t\tsom i fjol"
    )

    assert [row.label for row in table.rows] == ["Bidrag", "Hyra", "Löner"]
    assert table.passed_over == ["rad 6 (670 000)"]
    assert table.unread == ["Rad 7: ”Resor” och ”som i fjol”.", "Kolumnen ”Utfall 2025”: ”800 000”."]


def test_a_sum_of_nothing_is_passed_over():
    table = read("Hyra\t70 000\nSumma räntor\t0")

    assert ([row.label for row in table.rows], table.passed_over) == (["Hyra"], ["”Summa räntor” (0)"])


def test_a_row_that_equals_those_above_it_is_kept_and_asked_about():
    table = read("Hyra\t70 000\nResor\t20 000\nÖvrigt\t90 000")

    assert [row.label for row in table.rows] == ["Hyra", "Resor", "Övrigt"]
    assert "”Övrigt” är lika med raderna ovanför. Töm raden om den är deras summa." in table.remarks


def test_rule_frame_a_grant_is_in_the_frame_although_a_project_outside_it_has_its_name():
    amounts = {BudgetItem(STRUCTURAL, STEPS.name): (900_00, 0, 0), STEPS: (400_00, 0, 0), FREE: (300_00, 0, 0)}

    assert replace(plan(amounts), reserved=[STEPS.name]).frame() == 700_00
