"""A team that a member runs gets its money from each year's adopted budget."""

from datetime import date

import pytest

from app.association.register.services.cases import open_case
from app.finance.budget.services.standing_initiatives import make_standing
from app.finance.ledger.queries import read_outlook
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.agreements.queries.in_force import check_change_allowed, find_in_force
from app.funding.initiatives import services as initiatives
from app.funding.initiatives.queries import list_all_initiatives
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import build_initiative_activity, read_initiative
from app.funding.payments import queries as payments
from app.funding.payments.queries.citations import map_citations
from app.funding.reports.queries.schedules import get_schedule
from app.funding.rulings.domain.ruling import WHOLE_AMOUNT
from app.funding.rulings.queries.frame import load_frame_year
from app.funding.rulings.queries.invariants import list_money_violations
from app.kernel.core.errors import DomainError
from tests.factories.reports import send_report

NAME, OWNER = "Lotsteamet", "Norrsele kommun"


def adopt_first_budget(desk, *, is_applied_for=False):
    row = {"new-0-name": NAME, "new-0-line": "individual", "new-0-own": "" if is_applied_for else "y"}
    amounts = {f"new-0-{offset}": "900 000" for offset in range(3)}
    desk.fill(desk.send("/budget/2017", {}).request.path, row | amounts | {"individual-0": "200 000"})
    desk.enter(2017, day="2016-11-20")


def adopt(desk, year, kronor):
    path = desk.send(f"/budget/{year}", {}).request.path
    (item,) = (item for item in desk.plan(year).amounts if item.name == NAME)
    desk.fill(path, {item.field(0): kronor, "individual-0": "200 000"})
    desk.enter(year, desk.plan(year).number, reference="9")


def row_path(desk):
    desk.session.expire_all()
    (row,) = (row for row in read_outlook(desk.session, 2017).rows if row.item.activity and row.budget)
    return f"/ekonomi/2017/rader/{row.item.key}"


def granted(desk, team, as_of=None):
    desk.session.expire_all()
    by_year = read_initiative(desk.session, team, as_of).by_year(Measure.GRANTED)
    return {year: ore // 100 for year, ore in by_year.items()}


def room(desk, year):
    desk.session.expire_all()
    return load_frame_year(desk.session, year).room // 100


def import_team(desk):
    case = open_case(desk.session, actor=desk.actor, heading=NAME)
    grant = EarlierGrant(NAME, OWNER, {2017: 850_000_00}, date(2017, 1, 1), date(2017, 12, 31))
    team = initiatives.import_initiative(desk.session, actor=desk.actor, grant=grant, case_id=case.id)
    desk.session.commit()
    return team


def enter_amount(desk, path, kronor):
    (line,) = (name for name in desk.client.get(path).form() if name.startswith("line-2017"))
    assert desk.fill(path, {line: kronor}, day="2017-01-31", note="Januari").status_code == 200


@pytest.fixture
def team(desk):
    adopt_first_budget(desk)
    assert desk.send(f"{row_path(desk)}/staende", {"owner": OWNER}).status_code == 200
    return list_all_initiatives(desk.session)[-1]


def test_rule_frame_each_adopted_budget_grants_its_own_year_outside_the_frame(desk, team):
    assert (team.owner, granted(desk, team), room(desk, 2017)) == (OWNER, {2017: 900_000}, 200_000)

    adopt(desk, 2018, "950 000")

    assert (granted(desk, team), room(desk, 2018)) == ({2017: 900_000, 2018: 950_000}, 200_000)
    assert [amounts[2] for item, amounts in desk.plan().amounts.items() if item.name] == [900_000_00]
    assert [period.final for period in get_schedule(desk.session, team).periods] == [False] * 4
    assert [line.agreed for line in payments.get_account(desk.session, team).lines] == [900_000_00, 950_000_00]
    assert list_money_violations(desk.session, team.application) == []
    current = find_in_force(desk.session, team.application_id)
    assert check_change_allowed(desk.session, team.application, current).code == "initiative.standing"

    desk.press("ta-tillbaka")

    assert (granted(desk, team), team.ends_on) == ({2017: 900_000}, date(2017, 12, 31))


def test_a_request_without_a_plan_starts_empty(desk, team):
    desk.send(f"/insatser/{team.id}/pengar/tidigare", {"do": "nothing", "version": team.account_version})
    desk.session.expire_all()
    assert not team.payments_missing

    form = desk.client.get(f"/insatser/{team.id}/rekvirera").form()

    assert [value for name, value in form.items() if name.startswith("line-")] == [""]


def test_an_accepted_year_is_capped_at_its_cost_and_ends_nothing(desk, team, clock):
    clock.stop("2018-01-10T12:00")
    for kronor, left in ((300_000, 900_000), (700_000, 700_000)):
        send_report(desk.session, desk.actor, team, {(WHOLE_AMOUNT, 2017): kronor * 100}, accept=True)
        assert payments.get_account(desk.session, team).left == left * 100
    assert payments.map_unsettled_initiatives(desk.session) == {}

    initiatives.end_initiative(desk.session, actor=desk.actor, initiative_id=team.id)

    assert list_finals(desk, team) == [False, False, True]


def test_a_team_is_offered_neither_an_application_nor_the_frame(desk, team):
    home = f"/insatser/{team.id}"
    ending = desk.send(home, {"do": "end"}).words

    assert ("Avsluta ändå" in ending, "Ansök om avslut" in ending) == (True, False)
    assert desk.client.get(f"{home}/pengar/aterbetalning").form()["goes_to"] == "initiative"


def list_finals(desk, team):
    desk.session.commit()
    desk.session.expire_all()
    return [period.final for period in get_schedule(desk.session, team).periods]


def test_a_budget_that_drops_the_team_makes_its_last_report_final(desk, team):
    adopt(desk, 2018, "0")
    assert list_finals(desk, team) == [False, True]

    desk.press("ta-tillbaka")

    assert list_finals(desk, team) == [False, False]


def test_a_draft_that_was_begun_earlier_has_a_row_for_the_team(desk):
    path = desk.send("/budget/2018", {}).request.path
    adopt_first_budget(desk)
    desk.send(f"{row_path(desk)}/staende", {"owner": OWNER})
    team = list_all_initiatives(desk.session)[-1]
    field = f"individual-{team.id}-0"
    assert field in desk.client.get(path).form()

    desk.fill(path, {field: "950 000", "individual-0": "200 000"})
    desk.enter(2018, reference="9")

    assert (granted(desk, team)[2018], room(desk, 2018)) == (950_000, 200_000)


def test_a_revised_budget_counts_from_its_day_and_replaces_a_release(desk, team):
    enter_amount(desk, f"/insatser/{team.id}/pengar/tidigare", "100 000")
    ((citation,),) = map_citations(desk.session, payments.list_payments(desk.session, team)).values()
    assert citation.decision_words == "Budget 2017, § 4, 2016-11-20"
    enter_amount(desk, f"/insatser/{team.id}/pengar/aterfor", "50 000")
    assert room(desk, 2017) == 200_000

    adopt(desk, 2017, "700 000")

    assert granted(desk, team, date(2017, 1, 31)) == {2017: 900_000}
    assert read_initiative(desk.session, team).committed(2017) == 700_000_00
    assert payments.get_account(desk.session, team).left == 600_000_00


def test_an_ended_team_gets_nothing_until_the_end_is_taken_back(desk, team):
    desk.send("/budget/2018", {})
    desk.send(f"/insatser/{team.id}", {"do": "end", "fragat": "y", "last_day": "2017-01-31"})
    desk.enter()
    assert granted(desk, team) == {2017: 900_000}
    assert read_outlook(desk.session, 2018).ledger.total(Measure.FORECAST, 2018) == 0

    desk.send(f"/insatser/{team.id}", {"do": "reopen"})

    assert granted(desk, team) == {2017: 900_000, 2018: 900_000}


@pytest.mark.parametrize(("ticked", "kronor", "left"), [("y", 900_000, 200_000), ("", 850_000, -650_000)])
def test_an_imported_grant_becomes_standing_when_it_is_joined(desk, ticked, kronor, left):
    adopt_first_budget(desk)
    team = import_team(desk)

    desk.send(row_path(desk), {"same_as": f"initiative-{team.id}", "is_standing": ticked})

    assert (granted(desk, team), room(desk, 2017)) == ({2017: kronor}, left)
    assert desk.send(row_path(desk), {"same_as": ""}).status_code == (422 if ticked else 200)


def test_an_imported_grant_leaves_the_frame_of_a_draft(desk):
    team = import_team(desk)
    desk.draft(2017, "200 000")

    desk.send(f"{row_path(desk)}/staende", {})
    desk.enter(2017)

    assert (granted(desk, team), desk.frames()[2017], room(desk, 2017)) == ({2017: 850_000}, 200_000, 200_000)


def test_a_row_within_an_adopted_frame_is_refused(desk):
    adopt_first_budget(desk, is_applied_for=True)

    assert desk.send(f"{row_path(desk)}/staende", {"owner": OWNER}).status_code == 422
    assert all(initiative.is_own for initiative in list_all_initiatives(desk.session))


def get_activity(desk):
    (item,) = (item for item in desk.plan(2017).amounts if item.name == NAME)
    return item.activity


def test_an_own_project_is_not_handed_over_before_its_budget_is_adopted(desk):
    row = {"new-0-name": NAME, "new-0-line": "individual", "new-0-own": "y", "new-0-0": "900 000"}
    desk.fill(desk.send("/budget/2017", {}).request.path, row)

    with pytest.raises(DomainError, match=r"standing\.not_adopted"):
        make_standing(desk.session, actor=desk.actor, year=2017, activity=get_activity(desk), owner=OWNER)


def test_an_initiative_that_is_already_standing_is_refused(desk, team):
    with pytest.raises(DomainError, match=r"initiative\.cannot_stand"):
        make_standing(desk.session, actor=desk.actor, year=2017, activity=build_initiative_activity(team))
