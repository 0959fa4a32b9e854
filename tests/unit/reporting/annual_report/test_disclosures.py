"""Which disclosures the figures call for."""

from dataclasses import replace

import pytest

from app.finance.statements.domain.tables import PaperKind, Statements
from app.funding.figures.domain.exhibits import Caption, Cell, Row, Table
from app.reporting.annual_report.domain.disclosures import list_disclosures
from app.reporting.annual_report.domain.outline import Draft, DraftSection
from app.reporting.annual_report.domain.progress import choose_check_tag, choose_disclosure_tag


def build_statements(rows, kind=PaperKind.ANNUAL):
    """``rows`` maps "table.row" to its values, the newest year first."""
    exhibits = {"income_statement": (), "balance_sheet": (), "budget": ()}
    for name, values in rows.items():
        table_key, row_key = name.split(".")
        table = Table(table_key, "", ("",), (Row(row_key, "", tuple(Cell("", value) for value in values)),))
        exhibits[table_key] = (*exhibits.get(table_key, ()), table)
    return Statements(kind, 2026, exhibits)


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        ({"balance_requirement.total": (0, -49)}, []),  # prints as 0 kr
        ({"balance_requirement.total": (-100, 100), "overview.result": (100, -100)}, ["deficit"]),
        ({"balance_requirement.total": (100, -100), "overview.result": (-100, 100)}, ["earlier_deficit"]),
        ({"balance_requirement.total": (100, None), "overview.result": (100, -100)}, ["earlier_deficit"]),
        ({"overview.result": (1, 1, 1, -100, 1)}, ["earlier_deficit"]),
        ({"overview.result": (1, 1, 1, 1, -100)}, []),
        ({"overview.staff": (12, 8, 40)}, []),
        ({"overview.staff": (9, 12)}, ["sick_leave"]),
        ({"overview.staff": (11, None)}, ["sick_leave"]),
        ({"overview.staff": (None, None)}, []),
        ({"balance_sheet.fixed_assets": (1, 0), "balance_sheet.tangible": (1, 0)}, ["valuation", "useful_life"]),
        ({"balance_sheet.fixed_assets": (1, 2), "balance_sheet.tangible": (0, 1)}, ["valuation"]),
        ({"balance_sheet.provisions": (1, 0)}, ["valuation"]),
        ({"balance_sheet.placements": (0, 1)}, []),
    ],
)
def test_the_figures_decide(rows, expected):
    asked = list_disclosures(build_statements(rows))

    assert [disclosure.key.removeprefix("disclosure:") for disclosure in asked] == expected
    assert all(disclosure.stops for disclosure in asked)
    assert list_disclosures(build_statements(rows, PaperKind.INTERIM)) == []


def test_a_planned_deficit_is_asked_about_and_stops_nothing():
    (asked,) = list_disclosures(build_statements({"budget.resultat": (0, -500, -700)}, PaperKind.PLAN))

    assert "underskott 2027 (−5 kr) och 2028 (−7 kr)." in " ".join(asked.question.split())
    assert not asked.stops


@pytest.mark.parametrize(
    ("results", "is_asked"), [((5, 5, -500, 5), True), ((-500, -500, 0, -500), False), ((-500, 5, None, 5), False)]
)
def test_a_delarsrapport_is_asked_about_a_forecast_deficit_only(results, is_asked):
    disclosures = list_disclosures(build_statements({"income_statement.result": results}, PaperKind.INTERIM))

    expected = [("disclosure:forecast_deficit", "forecast", False)] if is_asked else []
    assert [(disclosure.key, disclosure.section_key, disclosure.stops) for disclosure in disclosures] == expected


def test_no_text_answers_a_disclosure_and_an_answer_goes_with_its_reason():
    section = DraftSection(1, "balance", "Balanskrav", 2, "Underskottet regleras 2027.")
    draft = Draft([section], build_statements({"balance_requirement.total": (-100,)}), None, {}, {})
    answered = replace(draft, explanations={"disclosure:deficit": "Det regleras 2027."})
    with_surplus = replace(answered, computed=build_statements({"balance_requirement.total": (100,)}))

    assert [flaw.stops for flaw in draft.flaws] == [True]
    assert answered.flaws == []
    assert answered.parts(section)[-2:] == (Caption("Årets underskott"), "Det regleras 2027.")
    assert "Det regleras 2027." not in with_surplus.parts(section)


def test_an_unknown_field_in_an_answer_stops_the_lock_and_a_typed_amount_does_not():
    draft = Draft([], build_statements({"balance_requirement.total": (-100,)}), None, {}, {})

    (flaw,) = replace(draft, explanations={"disclosure:deficit": "Vi reglerar 5 000 kr {{snart}}."}).flaws

    assert (flaw.stops, flaw.check) == (True, True)
    assert flaw.text.startswith("Årets underskott: Fältet {{snart}} finns inte.")


@pytest.mark.parametrize(
    ("stops", "answered", "outdated", "mark", "of_disclosure", "of_check"),
    [
        (True, True, True, "warning", "Nya siffror", "Nya siffror"),
        (True, True, False, "done", "Lämnad", "Förklarad"),
        (True, False, False, "missing", "Hindrar låsning", "Hindrar låsning"),
        (False, False, False, "warning", "Bör lämnas", "Bör ses över"),
    ],
)
def test_an_answer_is_done_until_its_figures_change(stops, answered, outdated, mark, of_disclosure, of_check):
    assert choose_disclosure_tag(stops=stops, answered=answered, outdated=outdated) == (mark, of_disclosure)
    assert choose_check_tag(stops=stops, answered=answered, outdated=outdated) == (mark, of_check)
