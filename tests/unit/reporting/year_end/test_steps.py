"""How far a year has come, and which year has something to do."""

from datetime import date

import pytest

from app.finance.books.domain.book_tables import build_balances_table
from app.finance.statements.domain.tables import PaperKind
from app.meetings.calendar.domain import NOT_OURS, DutyKind, build_duties
from app.reporting.annual_report.domain.states import DocumentState as State
from app.reporting.year_end.domain import year_steps
from app.reporting.year_end.domain.year_steps import DocumentStatus, Facts, Stage, Step, choose_year_tag
from tests.factories.statements import build_outcome, get_row_texts

DAY = date(2025, 11, 20)
BOOKED = {"booked_to": date(2026, 12, 31)}
BUDGET = {"has_budget": True, "budget_adopted_on": DAY}
SIGNS = {"done": "✓", "current": "●", "coming": "·", "skipped": "–"}


def build_year_facts(today, *, year=2026, done=None, began=date.min, **fields):
    duties_by_kind = {
        duty.kind: duty
        for during in (year - 1, year + 1)
        for duty in build_duties(during, {kind: (DAY, why) for kind, why in (done or {}).items()}, began)
        if year_steps.duty_year(year, duty.kind) == during
    }
    documents = {kind: fields.pop(kind) for kind in PaperKind if kind in fields}
    return Facts(year, date.fromisoformat(today), duties_by_kind, documents, **fields)


def annual(state, *days):
    return {"annual": DocumentStatus(state, *days), **BUDGET, **BOOKED}


DRAFT = DocumentStatus(State.DRAFTING)
TALKED = {DutyKind.CONSULTATION: "Ärende 1"}


@pytest.mark.parametrize(
    ("year_facts", "stepper", "first"),
    [
        (build_year_facts("2025-09-01"), "●·······", "Påbörja budgeten"),
        (build_year_facts("2025-09-01", has_budget=True), "●·······", "Skriv planen"),
        (build_year_facts("2025-09-01", has_budget=True, plan=DRAFT), "✓●······", "Skicka förslaget på samråd"),
        (build_year_facts("2025-10-01", has_budget=True, consulting=True), "✓●······", "Följ samrådet"),
        (build_year_facts("2025-11-01", has_budget=True, consulting=True, done=TALKED), "✓✓●·····", "Skriv planen"),
        (build_year_facts("2026-01-10", done={DutyKind.BUDGET: "§ 39"}), "✓–✓●····", "Läs in bokföringen"),
        (
            build_year_facts("2025-12-01", has_budget=True, consulting=True, done={DutyKind.BUDGET: "§ 39"}),
            "✓●······",
            "Följ samrådet",
        ),
        (build_year_facts("2026-01-10", has_budget=True, plan=DRAFT), "✓–●·····", None),
        (build_year_facts("2026-02-01", **BUDGET), "✓–✓●····", "Läs in bokföringen"),
        (build_year_facts("2026-09-01", booked_to=date(2026, 8, 31), **BUDGET), "✓–✓●····", "Skriv delårsrapporten"),
        (build_year_facts("2026-09-01", wants_interim=False, **BUDGET), "✓–✓–●···", "Läs in bokföringen"),
        (
            build_year_facts("2026-11-01", interim=DocumentStatus(State.ADOPTED, DAY), **BUDGET),
            "✓–✓✓●···",
            "Läs in bokföringen",
        ),
        (build_year_facts("2027-02-01", disagrees=True, **BOOKED), "––––●···", "Visa avvikelserna"),
        (build_year_facts("2027-02-01", **BOOKED), "––––✓●··", "Skriv årsredovisningen"),
        (build_year_facts("2027-03-01", disagrees=True, **annual(State.PROPOSED)), "✓–✓–✓●··", None),
        (build_year_facts("2027-04-01", **annual(State.SIGNED, DAY, DAY)), "✓–✓–✓✓●·", None),
        (build_year_facts("2027-05-01", **annual(State.AUDITED, DAY, DAY, DAY)), "✓–✓–✓✓✓●", None),
        (build_year_facts("2027-07-01", **annual(State.CLOSED, DAY, DAY, DAY)), "✓–✓–✓✓✓✓", None),
        (build_year_facts("2027-07-01", done={DutyKind.ANNUAL_REPORT: "§ 12"}), "––––✓✓––", None),
        (build_year_facts("2027-07-01", began=date(2027, 6, 1)), "––––––––", None),
        (build_year_facts("2027-07-01", began=date(2027, 6, 1), annual=DRAFT), "––––●···", "Läs in bokföringen"),
        (build_year_facts("2027-02-01", done={DutyKind.ANNUAL_REPORT: NOT_OURS}), "––––––––", None),
        (build_year_facts("2025-10-01", done={DutyKind.BUDGET: NOT_OURS}), "–––●····", "Läs in bokföringen"),
    ],
)
def test_the_steps_follow_what_there_is(year_facts, stepper, first):
    all_steps = year_steps.build_steps(year_facts)
    now = year_steps.find_current_step(all_steps)
    assert "".join(SIGNS[step.state] for step in all_steps) == stepper
    assert (
        next((action.label for action in (year_steps.list_missing_items(year_facts, now.stage) if now else ())), None)
        == first
    )


def test_a_step_says_its_last_day_until_it_is_done():
    dates = {step.label: step.date for step in year_steps.build_steps(build_year_facts("2026-02-01", **BUDGET))}
    assert (dates["Budget"], dates["Delår"]) == ("2025-11-20", "")
    assert dates["Årsredovisning"] == "senast 2027-03-31"


@pytest.mark.parametrize(
    ("today", "last", "expected"),
    [
        ("2026-02-01", {}, 2025),
        ("2026-06-01", annual(State.CLOSED, DAY, DAY, DAY), 2026),
        ("2026-06-01", annual(State.AUDITED, DAY, DAY, DAY), 2025),
        ("2026-10-01", annual(State.AUDITED, DAY, DAY, DAY), 2027),
    ],
)
def test_most_pressing_year_is_the_one_with_work_to_do(today, last, expected):
    years = [
        build_year_facts(today, year=2025, **last),
        build_year_facts(today, **BUDGET),
        build_year_facts(today, year=2027),
    ]
    assert year_steps.find_most_urgent_year(years, date.fromisoformat(today)) == expected


def test_only_what_is_not_begun_can_be_waived():
    begun = build_year_facts("2025-10-01", has_budget=True, done={DutyKind.CONSULTATION: NOT_OURS})
    assert [stage for stage in Stage if year_steps.can_be_waived(begun, stage)] == [Stage.CLOSING, Stage.REPORT]
    assert year_steps.list_waived_stages(begun) == [Stage.CONSULTATION]


def test_the_auditor_gets_every_account_as_it_is_booked():
    table = build_balances_table(build_outcome(2024, cash=900, state=900, opening=build_outcome(2023, cash=0)))
    assert get_row_texts([table], "balances.0-cash") == ["Kassa och bank", "0,00", "900,00"]
    assert get_row_texts([table], "balances.1-state") == ["Driftbidrag från staten", "–", "−900,00"]
    assert get_row_texts([table], "balances.total")[2] == "0,00"


def test_a_budget_without_a_plan_wants_both_and_leaves_the_rest_to_a_begun_plan():
    actions = year_steps.list_missing_items(build_year_facts("2026-01-10", has_budget=True), Stage.BUDGET)
    assert [action.text for action in actions] == [
        "Verksamhetsplanen är inte påbörjad.",
        "Budgeten för 2026 är inte fastställd.",
    ]
    assert not list(
        year_steps.list_missing_items(build_year_facts("2026-01-10", has_budget=True, plan=DRAFT), Stage.BUDGET)
    )


@pytest.mark.parametrize(
    ("step", "tag"),
    [
        (Step(Stage.AUDIT, "current", day=date(2017, 3, 9)), ("late", "Revision: försenat")),
        (Step(Stage.AUDIT, "current", day=date(2017, 3, 10), opens_on=date(2017, 3, 10)), ("current", "Revision")),
        (Step(Stage.AUDIT, "current", opens_on=date(2017, 3, 11)), ("coming", "Revision")),
        (Step(Stage.DISCHARGE, "done"), ("done", "Avslutat")),
        (Step(Stage.DISCHARGE, "done", note="Nekad"), ("warning", "Avslutat: alla har inte beviljat ansvarsfrihet")),
        (Step(Stage.DISCHARGE, "skipped"), ("skipped", "Inget att göra")),
    ],
)
def test_the_years_tag_follows_the_current_step_or_else_the_last(step, tag):
    earlier = [Step(Stage.PLAN, "done"), Step(Stage.BUDGET, "coming")]

    assert choose_year_tag([*earlier, step], date(2017, 3, 10)) == tag
